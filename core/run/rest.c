/* Rests: a run that may begin no node lets go of the cluster, and goes on later [SPEC 2.10, 4.8].
 *
 *   Updating ─► Resting: store the report, free the lock, leave the progress ─► Locking
 *
 * It goes on as a successor would: it looks, scans afresh and decides. */
#include "core/run/run.h"

static void enter(struct cau_core *core, cau_msec until)
{
    cau_run_enter(core, CAU_RUN_RESTING);
    core->rest_until = until;
}

bool cau_rest_first(struct cau_core *core)
{
    cau_msec opens = cau_window_first_fit(core, core->now, 0);
    bool waits = core->plan.mode == CAU_MODE_RUN && core->plan.takeover == CAU_TAKEOVER_REFUSE &&
                 opens > core->now && opens != CAU_NEVER;
    if (waits) {
        enter(core, opens);
    }
    return waits;
}

/* No node is in its turn, and none that is out can still be brought back. */
static bool is_quiet(const struct cau_core *core)
{
    for (uint32_t i = 0; i < core->active_count; i++) {
        const struct cau_node *node = cau_node_at(core, cau_active(core)[i]);
        if (!cau_is_left_suspended(node) || cau_resume_may_succeed(core, node)) {
            return false;
        }
    }
    return core->scan_count == 0 && core->doubt_count == 0;
}

/* Keeps what each node has waited for the next window, and ends the watch until then [SPEC 2.14,
 * 11.1]. */
static void close_window(struct cau_core *core)
{
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        struct cau_node *node = cau_node_at(core, i);
        if (node->state == CAU_NODE_WAITING && node->step.blocked_since != CAU_NEVER) {
            enum cau_reason why = cau_guard_admit(core, node);
            cau_wait_carry(node, (uint8_t)why,
                           why != CAU_WHY_NONE ? core->now - node->step.blocked_since : 0);
            node->step.blocked_since = CAU_NEVER;
        } else if (node->state == CAU_NODE_WAITING && core->degraded_count > 0 &&
                   node->epoch.repair_ms + node->epoch.refusal_ms > 0) {
            cau_storage_carry(core, node); /* its attempt has failed during the wait */
        }
        if (node->stored.watch == CAU_WATCH_ON) {
            node->stored.watch = CAU_WATCH_RESTED;
        }
    }
}

void cau_rest_begin(struct cau_core *core, enum cau_reason why, cau_msec until,
                    const struct cau_node *next, struct cau_actions *ret)
{
    if (!is_quiet(core) || cau_bans_are_awaited(core, false)) {
        return;
    }
    enter(core, until);
    core->rest_why = (uint8_t)why;
    core->rests++;
    cau_defer_count(core);
    if (why == CAU_WHY_WINDOW_CLOSED) {
        close_window(core);
    }
    if (next != NULL) {
        cau_window_count_idle(core, next);
    }
    core->let_go = true;
    cau_touch_all(core); /* each says why it waits */
    cau_run_save_report(core, ret);
}

bool cau_rest_reached(const struct cau_core *core)
{
    return core->state == CAU_RUN_RESTING &&
           (core->lock.step == CAU_LOCKS_NONE || core->lock.step == CAU_LOCKS_RELEASED);
}
