/* Failed live migrations [SPEC 9.19].
 *
 * Pacemaker recovers from one by stopping and starting the service, which then looks healthy. The
 * next migration would probably end the same way, so the run causes no further move. */
#include "core/node/node.h"

/* Until a new run has drained a node, its facts may come from the note of an abandoned run. A run
 * that is continued may have left a note without a record of that drain. */
static bool shows_failure(const struct cau_core *core, const struct cau_node *node)
{
    bool has_own_note = cau_was_worked_on(node) || core->recovered;
    return node->facts.migration_failed != 0 && has_own_note && cau_lock_held(core) &&
           core->state >= CAU_RUN_RECOVERING && core->state < CAU_RUN_REPORTING &&
           core->state != CAU_RUN_RESTING;
}

static bool is_restart_allowed(const struct cau_core *core, const struct cau_node *node)
{
    return node->facts.migration_may_fail || !cau_drains_guarded(core);
}

void cau_migration_check(struct cau_core *core, const struct cau_node *node)
{
    if (shows_failure(core, node) && !is_restart_allowed(core, node) &&
        core->failed_migration == 0) {
        core->failed_migration = node->facts.migration_failed;
        if (core->stop_why == CAU_WHY_MIGRATION_FAILED) { /* a predecessor stored only the reason */
            core->stop_service = core->failed_migration;
        }
        cau_service_stop_run(core, CAU_WHY_MIGRATION_FAILED, core->failed_migration);
        cau_touch_active(core);
    }
}

bool cau_migration_forbids_failback(const struct cau_core *core)
{
    return core->failed_migration != 0 || core->stop_why == CAU_WHY_MIGRATION_FAILED;
}

/* Ends a drain or failback at once, because more services may be queued for migration. */
static void abort_moves(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->state == CAU_NODE_SUSPENDING && node->facts.standby == CAU_STANDBY_OURS) {
        node->service = core->failed_migration;
        cau_node_fail_attempt(core, node, CAU_WHY_MIGRATION_FAILED, ret);
    } else if (node->state == CAU_NODE_RESUMING) {
        node->service = core->failed_migration;
        cau_node_error(core, node, CAU_WHY_MIGRATION_FAILED, ret);
        cau_node_cancel(core, node, ret);
        node->step = CAU_NEW_STEP; /* the next resume removes the failback's constraints */
        node->since = core->now;
    }
}

void cau_migration_advance(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    struct cau_node_events *seen = &node->events;
    cau_migration_check(core, node);
    if (core->failed_migration != 0 && !seen->migration_handled) {
        seen->migration_handled = true;
        abort_moves(core, node, ret);
    } else if (shows_failure(core, node) && is_restart_allowed(core, node) && node->epoch.in_turn &&
               !seen->restart_reported) {
        seen->restart_reported = true;
        cau_emit_status(core, ret, node, node->state, CAU_WHY_COLD_RESTART, true);
        ret->list[ret->count - 1].record.service = node->facts.migration_failed;
    }
}
