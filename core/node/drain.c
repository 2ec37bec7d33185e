/* WaitingForStorage and Suspending: takes a node out of service. The result of a suspend only shows
 * when to look; a view proves the drain [SPEC 1.3, 5.4]. */
#include "core/node/node.h"

static bool awaits_repair(const struct cau_core *core, const struct cau_node *node)
{
    return core->degraded_count > 0 && cau_storage_time_left(core, node, CAU_OBSTACLE_REPAIR) > 0;
}

/* Storage repair is waited for, wherever in the cluster it is, and then the update goes on
 * [SPEC 1.3]. */
void cau_drain_await_storage(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (cau_node_lost(core, node)) {
        cau_node_fail_attempt(core, node, CAU_WHY_NODE_LOST, ret);
        return;
    }
    cau_storage_set_obstacle(core, node, CAU_OBSTACLE_REPAIR);
    if (!awaits_repair(core, node)) {
        cau_node_enter(core, node, CAU_NODE_SUSPENDING, CAU_WHY_NONE, ret);
    } else if (!cau_postpone_if_barred(core, node, ret)) {
        cau_msec left = cau_storage_time_left(core, node, CAU_OBSTACLE_REPAIR);
        node->step.limit =
            cau_msec_min(cau_msec_add(core->now, left), cau_window_deadline(core, node));
    }
}

/* Returns the node to WaitingForStorage if storage has degraded since it left or skipped that
 * state. A node that an earlier suspend has put into standby stays. Returns whether it did. */
static bool return_to_storage_wait(struct cau_core *core, struct cau_node *node,
                                   struct cau_actions *ret)
{
    if ((cau_is_suspended(node) && node->facts.standby == CAU_STANDBY_OURS) ||
        !awaits_repair(core, node)) {
        return false;
    }
    cau_storage_set_obstacle(core, node, CAU_OBSTACLE_NONE);
    node->intent = CAU_INTENT_NONE;
    node->attempt.refused_since = CAU_NEVER;
    cau_node_enter(core, node, CAU_NODE_WAITING_FOR_STORAGE, CAU_WHY_STORAGE_DEGRADED, ret);
    return true;
}

static void suspend_again(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                          struct cau_actions *ret)
{
    if (node->attempt.suspend_tries >= core->plan.policy.suspend_retries_per_node) {
        node->stored.no_retry = true; /* left, and counted as failed */
        cau_node_fail_attempt(core, node, why, ret);
        return;
    }
    node->attempt.suspend_tries++;
    cau_emit_status(core, ret, node, node->state, (uint8_t)why, true);
    cau_emit_set_retry(ret, true);
    cau_op_retry_after(core, node, CAU_RETRY_MS);
}

static void suspend(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    node->step.limit = cau_service_settles_at(core, node);
    if (cau_node_yields(core, node) || cau_postpone_if_barred(core, node, ret)) {
        return;
    }
    if (node->step.barrier == CAU_BARRIER_SHUT && return_to_storage_wait(core, node, ret)) {
        return;
    }
    if (!cau_node_barrier(core, node, cau_guard_suspend, CAU_INTENT_SUSPEND, ret)) {
        if (node->step.barrier == CAU_BARRIER_SHUT) { /* the guard has timeouts of its own */
            cau_storage_set_obstacle(core, node, CAU_OBSTACLE_NONE);
        }
        bool fixed = node->step.barrier == CAU_BARRIER_SHUT && node->why == CAU_WHY_ROLE_FIXED;
        if (fixed || cau_node_wait_expired(core, node)) {
            node->stored.no_retry |= fixed;
            cau_node_fail_attempt(core, node, (enum cau_reason)node->why, ret);
        }
        return;
    }
    struct cau_action *action = cau_emit(core, ret, CAU_ACT_SUSPEND, cau_index(core, node),
                                         core->plan.policy.drain_limit_ms);
    action->mode = core->plan.policy.pause;
    action->others_out = cau_service_must_spare(core, node);
    action->bans_copies = cau_bans_enabled(core);
    cau_trial_direct_drain(core, action);
    node->step.refused_alone = false;
    cau_op_sent(core, node, action->id);
    node->idle_since = CAU_NEVER;
    node->step.others_were_out = cau_service_others_out(core, node);
    if (!cau_is_suspended(node)) {
        node->attempt.drained_before = cau_had_work(node, CAU_WORK_DRAIN);
        cau_node_mark_suspended(core, node);
    }
    cau_node_record_work(core, node, CAU_WORK_DRAIN);
}

static bool is_drained(const struct cau_core *core, const struct cau_node *node)
{
    return core->view_at >= node->barrier_at && node->facts.standby == CAU_STANDBY_OURS &&
           core->idle && (node->facts.roles == 0 || core->plan.policy.pause == CAU_PAUSE_NO_DRAIN);
}

/* Another node's drain hides whether this one is over; it is waited for, but for no longer than a
 * drain may take. */
static cau_msec proof_limit(const struct cau_core *core, const struct cau_node *node)
{
    cau_msec most = core->idle ? 0 : core->plan.policy.drain_limit_ms;
    return cau_msec_add(node->barrier_at, cau_msec_max(most, CAU_PROOF_MS));
}

/* In maintenance mode no service counts as down, so no view proves a drain [SPEC 9.3]. Returns
 * whether the node waits for that, or has failed. */
static bool waits_for_maintenance(struct cau_core *core, struct cau_node *node,
                                  struct cau_actions *ret)
{
    if (!core->cluster_maintenance || !cau_drains_guarded(core)) {
        if (node->why == CAU_WHY_CLUSTER_MAINTENANCE) {
            node->barrier_at = core->view_at; /* the services move on only now */
            cau_node_unblock(core, node, ret);
        }
        return false;
    }
    node->step.limit = node->idle_since = CAU_NEVER;
    cau_node_wait(core, node, CAU_WHY_CLUSTER_MAINTENANCE, ret);
    if (cau_node_wait_expired(core, node)) {
        cau_node_fail_attempt(core, node, CAU_WHY_CLUSTER_MAINTENANCE, ret);
    }
    return true;
}

static void drained(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    node->epoch.op = 0; /* whatever became of the answer */
    node->step.phase = CAU_PHASE_PROOF;
    if (waits_for_maintenance(core, node, ret) || !cau_service_arrived(core, node, ret)) {
        return;
    }
    if (cau_trial_delays_install(core, node, ret) || cau_soak_delays_install(core, node, ret)) {
        node->barrier_at = core->view_at; /* if a service moves meanwhile, the proof begins anew */
        return;
    }
    node->intent = CAU_INTENT_NONE;
    cau_window_mark_used(core, node);
    node->epoch.repair_ms = 0;
    if (node->first_suspended_at == CAU_NEVER) {
        node->first_suspended_at = node->suspended_at;
    }
    if (node->attempt.drain_unproven) {
        node->attempt.drain_unproven = false;
        cau_work_begin_scan(core, node, ret);
    } else if (cau_node_installs_live(core, node)) {
        cau_node_enter(core, node, CAU_NODE_RESTARTING, CAU_WHY_NONE, ret);
    } else {
        cau_work_begin_pass(core, node, ret);
    }
}

void cau_drain_advance(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (cau_is_suspended(node) && cau_service_drain_fenced(core, node)) {
        cau_node_fail_attempt(core, node, cau_service_stop_for_fencing(core, node), ret);
        return;
    }
    if (cau_node_lost(core, node)) {
        cau_node_fail_attempt(core, node, CAU_WHY_NODE_LOST, ret);
        return;
    }
    if (node->attempt.refused_since != CAU_NEVER && node->facts.standby == CAU_STANDBY_OURS) {
        node->attempt.refused_since = CAU_NEVER;
        cau_service_wait(core, node, CAU_WHY_NONE, 0, ret);
    }
    switch ((enum cau_phase)node->step.phase) {
    case CAU_PHASE_PAUSE:
        if (core->now < node->step.limit || cau_service_extend_pause(core, node)) {
            return;
        }
        node->step.phase = CAU_PHASE_READY;
        node->step.limit = CAU_NEVER;
        suspend(core, node, ret);
        return;
    case CAU_PHASE_READY:
        suspend(core, node, ret);
        return;
    case CAU_PHASE_SENT:
        if (is_drained(core, node)) {
            drained(core, node, ret);
        } else if (cau_op_was_lost(core, node, node->facts.standby == CAU_STANDBY_OURS)) {
            cau_touch(core, node);
            if (core->now - node->since >= core->plan.policy.drain_limit_ms) {
                suspend_again(core, node, CAU_WHY_SUSPEND_FAILED, ret);
            }
        }
        return;
    case CAU_PHASE_PROOF:
        if (waits_for_maintenance(core, node, ret)) {
            return;
        }
        node->step.limit = proof_limit(core, node);
        if (is_drained(core, node)) {
            drained(core, node, ret);
            return;
        }
        node->idle_since = CAU_NEVER;
        if (core->now >= node->step.limit) {
            suspend_again(core, node, CAU_WHY_SUSPEND_FAILED, ret);
        }
        return;
    }
}

/* This suspend changed nothing: the node is out only if an earlier one may have reached it. */
static void undo_suspend_mark(struct cau_node *node)
{
    if (node->suspended_at == node->barrier_at) {
        cau_node_forget_suspend(node);
    }
}

/* Repeats a suspend that was refused for degraded storage. That uses up no retry, but the node is
 * left once the timeout is over [SPEC 1.3]. */
static void on_storage_refusal(struct cau_core *core, struct cau_node *node,
                               struct cau_actions *ret)
{
    if (return_to_storage_wait(core, node, ret)) {
        return;
    }
    cau_storage_set_obstacle(core, node, CAU_OBSTACLE_REFUSAL);
    node->attempt.refused_since = CAU_NEVER;
    cau_msec left = cau_storage_time_left(core, node, CAU_OBSTACLE_REFUSAL);
    if (left == 0) {
        node->stored.no_retry = true;
        cau_node_fail_attempt(core, node, CAU_WHY_SUSPEND_TIMEOUT, ret);
        return;
    }
    cau_node_set_reason(core, node, CAU_WHY_STORAGE_DEGRADED, ret);
    cau_op_retry_after(core, node, cau_msec_min(CAU_SUSPEND_POLL_MS, left));
}

void cau_drain_result(struct cau_core *core, struct cau_node *node, const struct cau_result *result,
                      struct cau_actions *ret)
{
    if (result->code != CAU_RC_DEGRADED) {
        /* The suspend may have taken a whole drain, which was no wait for storage. */
        node->step.obstacle = CAU_OBSTACLE_NONE;
        node->step.obstacle_since = CAU_NEVER;
    }
    switch ((enum cau_result_code)(node->stored.stopped ? CAU_RC_UNKNOWN : result->code)) {
    case CAU_RC_OK:
    case CAU_RC_UNKNOWN: /* it may have happened: look */
        cau_op_await_proof(core, node, ret);
        break;
    case CAU_RC_DEGRADED:
        undo_suspend_mark(node);
        on_storage_refusal(core, node, ret);
        break;
    case CAU_RC_REFUSED:
        undo_suspend_mark(node);
        if (result->why == CAU_WHY_ROLE_FIXED ||
            cau_reason_has(result->why, CAU_REASON_DRAIN_REFUSED)) {
            cau_service_refused(core, node, result, ret);
        } else {
            suspend_again(core, node, CAU_WHY_SUSPEND_NOT_BEGUN, ret);
        }
        break;
    case CAU_RC_FAILED:
    case CAU_RC_NO_QUORUM:
    case CAU_RC_STALE:
    case CAU_RC_CANCELED:
    case CAU_RC_KINDS:
        suspend_again(core, node, CAU_WHY_SUSPEND_FAILED, ret);
        break;
    }
}
