/* See undo.h. */
#include "core/services/undo.h"

#include <stddef.h>

/* Returns the newest run that has left a suspect, or else the newest of all; or NULL. */
static const struct cau_undo *find_target(const struct cau_undo *list, uint32_t count,
                                          bool nodes_named)
{
    const struct cau_undo *target = NULL;
    for (const struct cau_undo *one = list; one < list + count; one++) {
        bool is_better = target == NULL ||
                         (one->left_suspect != target->left_suspect ? one->left_suspect
                                                                    : one->order > target->order);
        target = is_better && (nodes_named || one->node_is_marked) ? one : target;
    }
    return target;
}

static bool has_suspect(const struct cau_undo *list, uint32_t count, uint32_t node)
{
    for (const struct cau_undo *one = list; one < list + count; one++) {
        if (one->node == node && one->left_suspect) {
            return true;
        }
    }
    return false;
}

enum cau_undo_choice cau_undo_choose(struct cau_undo *list, uint32_t count, bool nodes_named)
{
    const struct cau_undo *target = count > 0 ? find_target(list, count, nodes_named) : NULL;
    if (target == NULL) {
        return CAU_UNDO_NO_RUN;
    }
    bool is_wanted = nodes_named || target->left_suspect;
    for (const struct cau_undo *one = list; one < list + count; one++) {
        is_wanted |= one->run == target->run && one->is_in_mark;
    }
    for (struct cau_undo *one = list; is_wanted && one < list + count; one++) {
        one->chosen =
            one->left_suspect || (one->run == target->run && (nodes_named || one->node_is_marked) &&
                                  !has_suspect(list, count, one->node));
    }
    return is_wanted ? CAU_UNDO_CHOSEN : CAU_UNDO_ALREADY_DONE;
}
