/* Nodes that a run must not take out together, because a role would have no place: Pacemaker's
 * scheduler knows them, and the plan's conflict groups keep them apart. */
#include "real-backend/capture/describe.h"
#include "real-backend/run/drive.h"

static void tell(const struct run *run, uint32_t group)
{
    CAU_TEXT(names);
    for (uint32_t i = 0; i < run->scenario->node_count; i++) {
        const struct scenario_node *node = &run->scenario->nodes[i];
        if ((node->conflict_groups >> group & 1) != 0) {
            cau_text_item(&names, ", ", "%s", node->name);
        }
    }
    if (names.size > 0) {
        run_say(run->request,
                "note: these nodes are updated one at a time, because otherwise a role could not "
                "run anywhere: %s",
                names.data);
    }
}

void run_keep_apart(struct run *run, const struct real_answer *answer)
{
    const struct snapshot *snapshot = &answer->snapshot;
    if (!real_kinds[run->cluster.kind].has_cib ||
        run->scenario->options.policy.max_parallel_nodes < 2) {
        return;
    }
    CAU_TEXT(notes);
    CAU_OWNED uint32_t *groups = capture_keep_apart(answer, &run->cluster, &notes);
    if (groups == NULL) {
        run_say(
            run->request,
            "note: cannot determine which nodes must not be out of service at the same time: %.*s",
            (int)strcspn(notes.data, "\n"), notes.data);
    }
    for (uint32_t i = 0; groups != NULL && i < run->scenario->node_count; i++) {
        struct scenario_node *node = &run->scenario->nodes[i];
        const struct snapshot_node *seen = snapshot_find_node(snapshot, node->name);
        node->conflict_groups = seen == NULL ? 0 : groups[seen->facts.node];
        run->made.nodes[i].conflict_groups = node->conflict_groups;
    }
    for (uint32_t group = 0; groups != NULL && group < 32; group++) {
        tell(run, group);
    }
    const char *merged = strstr(notes.data, CAPTURE_GROUPS_NOTE);
    if (merged != NULL) {
        run_say(run->request, "note: %.*s", (int)strcspn(merged, "\n"), merged);
    }
}
