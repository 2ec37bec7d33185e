/* Keeps a rollback from restoring a former suspect [SPEC 10.6]. See marks.h. */
#include "real-backend/coordinator/marks/marks.h"

#include <fnmatch.h>
#include <strings.h>

/* Does the argument UndoAnyway list the package, with or without its architecture? */
static bool is_allowed(const char *name, const struct wire_pair *arguments, uint32_t count)
{
    STRV patterns = {0};
    for (uint32_t i = 0; i < count; i++) {
        if (strcasecmp(arguments[i].name, "UndoAnyway") == 0) {
            strv_split(&patterns, arguments[i].value, ", ");
        }
    }
    for (uint32_t i = 0; i < patterns.count; i++) {
        CAU_OWNED char *with_arch = xasprintf("%s[:.]*", patterns.list[i]);
        if (fnmatch(patterns.list[i], name, 0) == 0 || fnmatch(with_arch, name, 0) == 0) {
            return true;
        }
    }
    return false;
}

char *marks_check_restore(const struct marks *marks, const struct wire_update *update,
                          const struct wire_pair *arguments, uint32_t argument_count)
{
    const char *name = wire_text(update->name);
    CAU_OWNED char *id = xasprintf("%s=%s", name, wire_text(update->version));
    uint32_t index = marks_find_update(marks, "", update);
    if (index == marks->update_count || !marks->store->suspects[index].former ||
        is_allowed(name, arguments, argument_count)) {
        return NULL;
    }
    return xasprintf("the rollback would restore %s, which was a suspect until it was replaced",
                     id);
}
