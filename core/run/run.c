/* The run machine: one run's way from preflight to unlock [SPEC 2.2].
 *
 *   New ─► Preflight ─► Locking ─► Scanning ─► Updating ◄─► Paused
 *                          │          ▲            │
 *                          └► Recovering           ├─► Stopping ─┐
 *                                                  └─────────────┴─► Reporting ─► Unlocking ─►
 * Ended
 *
 * Resting comes before Preflight, or leads from Updating back to Locking: see rest.c.
 *
 * Before the lock an abort ends at once: nothing was touched. After it, every node still gets its
 * one result. A lost lock is final: no operation is begun any more, not even a resume. */
#include "core/run/run.h"

#include <assert.h>

void cau_run_start(struct cau_core *core, struct cau_actions *ret)
{
    const struct cau_policy *policy = &core->plan.policy;
    core->started = true;
    core->start = core->own_start = core->now;
    if (cau_rest_first(core)) {
        return;
    }
    core->observer_count = 0; /* what was seen while it waited is old */
    core->warn_at = cau_msec_add(core->now, policy->warn_after_ms);
    core->stop_at = cau_msec_add(core->now, policy->stop_after_ms);
    core->notes |= core->plan.mode == CAU_MODE_WHAT_IF ? CAU_NOTE_WHAT_IF : 0u;
    core->notes |= policy->rollback ? CAU_NOTE_ROLLBACK : 0u;
    cau_run_enter(core, CAU_RUN_PREFLIGHT);
    core->phase_limit = core->now + CAU_PREFLIGHT_MS;
    cau_emit_observe(core, ret);
}

static enum cau_reason preflight_refusal(const struct cau_core *core)
{
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        if (!cau_plan_node_at(core, i)->excluded &&
            cau_node_at(core, i)->facts.kind != CAU_KIND_MEMBER) {
            return CAU_WHY_UNSUPPORTED_NODE_KIND;
        }
    }
    if (core->plan.takeover == CAU_TAKEOVER_REFUSE && cau_run_lacks_required_node(core)) {
        return CAU_WHY_NOT_ALL_NODES_ONLINE;
    }
    return core->cluster_maintenance ? CAU_WHY_CLUSTER_MAINTENANCE : CAU_WHY_NONE;
}

static void preflight(struct cau_core *core, struct cau_actions *ret)
{
    enum cau_reason why = cau_view_obstacle(core);
    if (why != CAU_WHY_NONE) {
        if (core->now >= core->phase_limit) {
            cau_run_abort(core, why == CAU_WHY_NO_VIEW ? CAU_WHY_CLUSTER_UNREACHABLE : why, ret);
        }
        return;
    }
    if (core->plan.mode != CAU_MODE_RECOVER) {
        /* A run that may have begun must take the lock first, to find that out. */
        bool is_new = core->plan.takeover == CAU_TAKEOVER_REFUSE && !core->touched;
        core->stop_service = is_new ? cau_run_find_unprotected(core) : 0;
        why = core->stop_service != 0 ? CAU_WHY_UNPROTECTED : preflight_refusal(core);
    }
    if (why != CAU_WHY_NONE) {
        cau_run_abort(core, why, ret);
        return;
    }
    if (core->plan.node_count == 1) {
        core->notes |= CAU_NOTE_SINGLE_NODE;
    }
    for (uint32_t i = 0; i < core->plan.node_count && core->plan.mode != CAU_MODE_RECOVER; i++) {
        if (cau_guard_never_allows(core, i)) {
            core->notes |= CAU_NOTE_PERMANENT_REFUSAL;
        }
    }
    cau_run_enter(core, CAU_RUN_LOCKING);
    cau_lock_begin(core, ret);
}

/* Every node in its turn, as far as can be told without touching it. */
static void dry_run(struct cau_core *core, struct cau_actions *ret)
{
    for (; core->order_next < core->plan.node_count && !cau_stopping(core); core->order_next++) {
        struct cau_node *node = cau_node_at(core, cau_order(core)[core->order_next]);
        if (ret->capacity - ret->count < CAU_STEP_HEADROOM) {
            core->more = true;
            return;
        }
        if (node->epoch.first_scan) {
            return;
        }
        if (!cau_final(node->state) && node->epoch.scanned && cau_scan_is_outdated(core, node)) {
            cau_run_await_scan(core, node);
            return;
        }
        if (!cau_final(node->state)) {
            cau_work_dry_run(core, node, ret);
            cau_recount(core, node);
        }
    }
}

/* All results are there, and no failed node can still be brought back: settle what is owed, and
 * take the closing look. */
static bool all_settled(struct cau_core *core, struct cau_actions *ret)
{
    if (core->done_count < core->plan.node_count) {
        return false;
    }
    uint32_t i = 0;
    while (i < core->active_count) {
        struct cau_node *node = cau_node_at(core, cau_active(core)[i]);
        if (cau_is_left_suspended(node) && cau_resume_may_succeed(core, node)) {
            i++;
        } else if (ret->capacity - ret->count < CAU_STEP_HEADROOM) {
            core->more = true;
            return false;
        } else {
            assert(node->local.result_owed);
            cau_node_emit_deferred(core, node, ret);
            cau_recount(core, node);
        }
    }
    return core->active_count == 0 && core->owed_count == 0 && cau_closing_advance(core, ret);
}

void cau_run_report_result(struct cau_core *core, const struct cau_result *result)
{
    core->report_op = 0;
    if (core->state != CAU_RUN_RESTING) {
        core->notes |= result->code != CAU_RC_OK ? CAU_NOTE_REPORT_NOT_SAVED : 0u;
        cau_run_enter(core, CAU_RUN_UNLOCKING);
    }
    cau_lock_release(core);
}

static void begin_stopping(struct cau_core *core)
{
    cau_run_enter(core, CAU_RUN_STOPPING);
    cau_touch_all(core);
}

/* A pause does not count against nodes that were being waited for. */
static void forget_patience(struct cau_core *core)
{
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        struct cau_node *node = cau_node_at(core, i);
        if (node->state == CAU_NODE_WAITING && !node->epoch.in_turn) {
            node->step.blocked_since = CAU_NEVER;
            node->epoch.not_now_since =
                node->epoch.not_now_since != CAU_NEVER ? core->now : CAU_NEVER;
        }
    }
}

/* The node that the run is at: the first in its turn, between two turns the one that comes next. */
static const struct cau_node *at_node(const struct cau_core *core)
{
    for (uint32_t i = 0; i < core->active_count; i++) {
        const struct cau_node *node = cau_node_at(core, cau_active(core)[i]);
        if (node->epoch.in_turn) {
            return node;
        }
    }
    uint32_t next = core->order_next;
    return next < core->plan.node_count ? cau_node_at(core, cau_order(core)[next]) : NULL;
}

/* Once in a run, take-overs included: a report that comes with the end would come too late. */
static void warn(struct cau_core *core, struct cau_actions *ret)
{
    const struct cau_node *node = at_node(core);
    core->warn_at = CAU_NEVER;
    if ((core->notes & CAU_NOTE_WARN_AFTER) == 0 && node != NULL) {
        cau_emit_status(core, ret, node, node->state, CAU_WHY_WARN_AFTER, false);
    }
    core->notes |= CAU_NOTE_WARN_AFTER;
    core->lock.tell = true;
}

/* What is due by the clock: before the nodes are looked at, so that a stop stops them in this step.
 */
void cau_run_timers(struct cau_core *core, struct cau_actions *ret)
{
    bool at_work = core->state > CAU_RUN_NEW && core->state < CAU_RUN_REPORTING;
    if (at_work && core->now >= core->warn_at) {
        warn(core, ret);
    }
    /* The lock still names the run while a replay of its journal waits to renew it. */
    bool renews =
        core->state == CAU_RUN_LOCKING && core->after_replay && core->rest_why == CAU_WHY_NONE;
    if (at_work && (cau_lock_held(core) || renews) && core->settled && !core->quorate) {
        core->notes |= CAU_NOTE_QUORUM_LOST;
    }
    if (at_work && core->now >= core->stop_at) {
        core->stop_at = CAU_NEVER;
        cau_run_stop(core, CAU_WHY_STOP_AFTER);
    }
    if (at_work && core->now >= core->observe_at && !cau_rest_reached(core)) {
        cau_emit_observe(core, ret);
    }
}

static bool has_any_node_begun(const struct cau_core *core)
{
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        if (cau_was_worked_on(cau_node_at(core, i))) {
            return true;
        }
    }
    return false;
}

/* After a take-over or a rest, once the cluster has been seen afresh. */
static void go_on(struct cau_core *core)
{
    if (core->rest_why != CAU_WHY_NONE && cau_run_lacks_required_node(core)) {
        cau_run_stop(core, CAU_WHY_NOT_ALL_NODES_ONLINE);
    }
    core->rest_why = CAU_WHY_NONE;
    cau_recover(core);
    if (!has_any_node_begun(core)) {
        cau_marks_check_failing(core); /* [SPEC 10.10] */
    }
    cau_run_begin_scanning(core);
}

static void update(struct cau_core *core, struct cau_actions *ret)
{
    if (core->paused != (core->state == CAU_RUN_PAUSED)) {
        cau_run_enter(core, core->paused ? CAU_RUN_PAUSED : CAU_RUN_UPDATING);
        forget_patience(core);
    }
    cau_feature_set_announce(core, ret);
    if (core->plan.mode == CAU_MODE_WHAT_IF) {
        dry_run(core, ret);
    } else if (!cau_stopping(core)) {
        cau_site_update_wait(core, ret);
        cau_admit(core, ret);
    }
    if (!cau_stopping(core) && all_settled(core, ret)) {
        cau_run_report(core, ret);
    }
}

static void advance_rest(struct cau_core *core, struct cau_actions *ret)
{
    if (!cau_rest_reached(core) || (core->now < core->rest_until && !cau_stopping(core))) {
        return;
    }
    if (core->touched) {
        cau_run_enter(core, CAU_RUN_LOCKING);
        cau_forget_in_flight(core, ret);
    } else {
        cau_run_start(core, ret);
    }
}

void cau_run_advance(struct cau_core *core, struct cau_actions *ret)
{
    /* A run that was taken over may have to stop: then its lock is needed all the more. */
    bool continues = core->lock.took_over || core->after_replay || core->let_go;
    bool lock_idle = core->lock.step <= CAU_LOCKS_WATCHING && !continues;
    switch ((enum cau_run_state)core->state) {
    case CAU_RUN_NEW:
    case CAU_RUN_ENDED:
    case CAU_RUN_STATES:
        break;
    case CAU_RUN_PREFLIGHT:
        if (cau_stopping(core)) {
            cau_run_abort(core, (enum cau_reason)core->stop_why, ret);
        } else {
            preflight(core, ret);
        }
        break;
    case CAU_RUN_LOCKING:
        if (cau_stopping(core) && lock_idle) {
            cau_run_abort(core, (enum cau_reason)core->stop_why, ret);
        } else if (core->plan.mode == CAU_MODE_RECOVER && cau_lock_held(core) &&
                   !cau_bans_are_awaited(core, false)) {
            cau_run_end_recovery(core, ret);
        }
        break;
    case CAU_RUN_RECOVERING:
        if (core->recover_at == 0 && core->settled && core->quorate) {
            go_on(core);
        } else if (core->now >= core->phase_limit) {
            core->notes |= core->settled ? 0u : (uint32_t)CAU_NOTE_UNLOCK_FAILED;
            cau_run_abort(core, core->settled ? CAU_WHY_LOCK_LOST : CAU_WHY_UNSETTLED, ret);
        }
        break;
    case CAU_RUN_SCANNING:
        if (cau_stopping(core)) {
            begin_stopping(core);
        } else if (core->scan_count == 0) {
            if (core->plan.policy.os_rolling_upgrade) {
                cau_feature_set_check_targets(core, ret);
            }
            cau_canary_choose(core);
            cau_run_enter(core, CAU_RUN_UPDATING);
        }
        break;
    case CAU_RUN_UPDATING:
    case CAU_RUN_PAUSED:
        if (cau_stopping(core)) {
            begin_stopping(core);
            break;
        }
        update(core, ret);
        break;
    case CAU_RUN_RESTING:
        advance_rest(core, ret);
        break;
    case CAU_RUN_STOPPING:
        if (core->dirty_head == CAU_NONE && all_settled(core, ret)) {
            cau_run_report(core, ret);
        }
        break;
    case CAU_RUN_REPORTING:
        break;
    case CAU_RUN_UNLOCKING:
        if (core->lock.step == CAU_LOCKS_RELEASED) {
            cau_run_enter(core, CAU_RUN_ENDED);
        }
        break;
    }
}

/* Returns whether the node's timer only repeats a refused drain, with no limit on the repetitions.
 */
static bool polls_forever(const struct cau_core *core, const struct cau_node *node)
{
    if (node->state != CAU_NODE_SUSPENDING || node->step.phase != CAU_PHASE_PAUSE) {
        return false;
    }
    return node->why == CAU_WHY_STORAGE_DEGRADED
               ? core->plan.policy.suspend_timeout_ms == CAU_NEVER
               : node->attempt.refused_since != CAU_NEVER && cau_service_others_out(core, node);
}

bool cau_is_stalled(const struct cau_core *core)
{
    for (uint32_t i = 0; i < core->heap_count; i++) {
        if (!polls_forever(core, cau_node_at(core, cau_heap(core)[i]))) {
            return false;
        }
    }
    bool bans_only_retry =
        core->bans.wake_at == CAU_NEVER || core->bans.wake_at == core->bans.retry_at;
    bool is_at_work = core->state == CAU_RUN_UPDATING || core->state == CAU_RUN_STOPPING;
    return is_at_work && cau_lock_held(core) && core->observer_count > 0 && core->quorate &&
           core->stop_at == CAU_NEVER && core->phase_limit == CAU_NEVER && bans_only_retry &&
           cau_closing_deadline(core) == CAU_NEVER &&
           (cau_begin_until(core) == CAU_NEVER || core->now >= cau_begin_until(core));
}

cau_msec cau_run_deadline(const struct cau_core *core)
{
    if (core->state == CAU_RUN_NEW || core->state >= CAU_RUN_REPORTING) {
        return CAU_NEVER;
    }
    cau_msec at = cau_msec_min(core->warn_at, core->stop_at);
    if (core->now < cau_begin_until(core)) {
        at = cau_msec_min(at, cau_begin_until(core));
    }
    at = cau_msec_min(at, cau_rest_reached(core) ? core->rest_until : core->observe_at);
    at = cau_msec_min(at, cau_closing_deadline(core));
    at = cau_msec_min(at, core->bans.wake_at);
    return cau_msec_min(at, core->phase_limit);
}
