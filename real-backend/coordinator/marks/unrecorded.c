/* A rollback meets a node that has no record of the run to be undone. The installation may never
 * have begun there, or the record may be lost. A second scan tells these apart: it looks up the
 * run's updates among the node's packages, as it does for suspects. See backend.h. */
#include "real-backend/coordinator/backend.h"
#include "real-backend/coordinator/marks/marks.h"

static void add_ids(struct strv *ids, const struct marks *marks, const struct mark *mark,
                    const char *plugin)
{
    for (uint32_t i = 0; i < marks->update_count; i++) {
        if (mark_state(mark, i) != WIRE_SUSPECT_NONE && streq(marks->updates[i].plugin, plugin)) {
            strv_add(ids, marks->updates[i].id);
        }
    }
}

bool unrecorded_begin(const struct real_backend *backend, struct op *op)
{
    const struct real_options *options = &backend->options;
    const char *node = options->names->nodes[op->action.node];
    const char *plugin = options->plugin_programs[op->action.plugin];
    MARKS changes = {0};
    if (!op->no_record || op->unrecorded.count > 0 ||
        !marks_read_changes(options, node, &changes)) {
        return false;
    }
    const struct marks *marks = real_view_marks(backend->view);
    const struct mark *mark = marks_find(marks, node);
    if (changes.update_count > 0) {
        add_ids(&op->unrecorded, &changes, marks_find(&changes, node), plugin);
    } else if (mark != NULL && !mark_row(mark)->unknown && streq(mark->run, options->rolls_back)) {
        add_ids(&op->unrecorded, marks, mark, plugin); /* no report is left */
    } else {
        op->no_report = true;
    }
    return op->unrecorded.count > 0;
}

char *unrecorded_check(const struct real_backend *backend, const struct op *op)
{
    if (op->no_report) {
        return xasprintf("run %.8s cannot be undone: the node has no record of it, and no other "
                         "node has sent one; try again, or use --exclude to skip the node",
                         backend->options.rolls_back);
    }
    STRV lines = {0};
    strv_split(&lines, wire_text(op->suspect_states), "\n");
    for (uint32_t i = 0; i < op->unrecorded.count; i++) {
        CAU_OWNED char *undone = xasprintf("%c%s", WIRE_SUSPECT_UNDONE, op->unrecorded.list[i]);
        if (!strv_contains(&lines, undone)) {
            return xasprintf(
                "run %.8s cannot be undone: the node has %s or a later version, but no "
                "record of the old packages; restore them by hand, or use --exclude "
                "to skip the node",
                backend->options.rolls_back, op->unrecorded.list[i]);
        }
    }
    return NULL;
}
