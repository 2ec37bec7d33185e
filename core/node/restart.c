/* Restarting and Verifying: restarts a node, and proves from views that it is back [SPEC 2.3]. */
#include "core/node/node.h"

/* Refused for good, or for too long, just before the restart: the node goes back into service and
 * the restart is owed to the next run [SPEC 5.7]. Refused because it may come back with an old
 * feature set: a retry that installs what failed makes that good [SPEC 5.8]. */
static void skip_restart(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    uint32_t succeeded, failed;
    bool retryable;
    bool too_old = node->why == CAU_WHY_FEATURE_SET_DOOR;
    cau_count_rows(core, node, &succeeded, &failed, &retryable);
    node->stored.restart_need = CAU_NEED_POSTPONED;
    node->stored.no_retry = !too_old || !retryable;
    /* No further run would help as long as the cause remains. */
    bool needs_repair = too_old || node->why == CAU_WHY_ROLE_FIXED ||
                        node->why == CAU_WHY_SBD_DISK_LOST || node->why == CAU_WHY_INHIBITED;
    cau_node_error(core, node, needs_repair ? (enum cau_reason)node->why : CAU_WHY_RESTART_PENDING,
                   ret);
    cau_node_wind_down(core, node, ret);
}

/* The command failed for certain, and a view younger than that news shows the node as it was: up,
 * on the same boot, nothing under way [SPEC 2.3]. */
static bool was_not_done(const struct cau_core *core, const struct cau_node *node)
{
    return node->step.phase == CAU_PHASE_PROOF && core->view_at >= node->barrier_at &&
           cau_is_there(node) && node->facts.boot_id != 0 &&
           node->facts.boot_id == node->boot_before && !node->facts.busy;
}

void cau_restart_advance(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (!cau_restart_ordered(node)) {
        if (cau_node_lost(core, node) || cau_node_resumed_by_other(node)) {
            cau_node_fail_attempt(
                core, node,
                cau_node_resumed_by_other(node) ? CAU_WHY_STANDBY_ENDED : CAU_WHY_NODE_LOST, ret);
            return;
        }
        if (cau_postpone_if_barred(core, node, ret)) {
            return;
        }
        if (!cau_node_barrier(core, node, cau_guard_restart, CAU_INTENT_RESTART, ret)) {
            if (cau_node_wait_expired(core, node) ||
                (node->step.barrier == CAU_BARRIER_SHUT &&
                 cau_guard_is_permanent(core, node, (enum cau_reason)node->why))) {
                skip_restart(core, node, ret);
            }
            return;
        }
        struct cau_action *action = cau_emit(core, ret, CAU_ACT_RESTART, cau_index(core, node),
                                             core->plan.policy.reboot_timeout_ms);
        action->boot_id = node->facts.boot_id;
        action->mode = core->plan.policy.restart;
        node->epoch.op = action->id;
        node->boot_before = node->facts.boot_id;
        node->stored.reboot = CAU_REBOOT_ORDERED;
        node->attempt.touched = true;
        cau_node_record_work(core, node, CAU_WORK_RESTART);
        node->boot = CAU_BOOT_UNKNOWN;
        node->soft = CAU_SOFT_UNKNOWN;
        node->step.phase = CAU_PHASE_SENT;
        node->restarts++;
        node->step.limit = cau_msec_add(core->now, core->plan.policy.reboot_timeout_ms);
        return;
    }
    const struct cau_node_facts *facts = &node->facts;
    if (facts->reachable && facts->boot_id != 0 && facts->boot_id != node->boot_before) {
        cau_msec limit = node->step.limit; /* start-up units count: one limit for both states */
        node->epoch.op = 0;
        cau_node_enter(core, node, CAU_NODE_VERIFYING, CAU_WHY_NONE, ret);
        node->step.limit = limit;
    } else if (was_not_done(core, node)) {
        node->stored.reboot = CAU_REBOOT_NONE;
        node->restarts--;
        node->stored.no_retry |= node->restart_cause == CAU_WHY_WOULD_NOT_RETURN; /* [SPEC 5.10] */
        cau_node_fail_attempt(core, node, (enum cau_reason)node->restart_cause, ret);
    } else if (core->now >= node->step.limit) {
        cau_down_overdue(core, node, ret);
    }
}

/* A result is a hint about when to look. Only what says for certain that nothing was done can end
 * the wait for a new boot early; STALE means that the lock is lost, and the lock will tell. */
void cau_restart_result(struct cau_core *core, struct cau_node *node,
                        const struct cau_result *result, struct cau_actions *ret)
{
    node->restart_cause = (uint8_t)cau_op_failure_reason(result, CAU_WHY_RESTART_FAILED);
    node->boot = result->boot;
    node->soft = result->soft;
    switch ((enum cau_result_code)result->code) {
    case CAU_RC_FAILED:
    case CAU_RC_REFUSED:
    case CAU_RC_NO_QUORUM:
    case CAU_RC_DEGRADED:
    case CAU_RC_CANCELED:
        cau_op_await_proof(core, node, ret);
        break;
    case CAU_RC_OK:
    case CAU_RC_STALE:
    case CAU_RC_UNKNOWN:
    case CAU_RC_KINDS:
        break;
    }
}

/* It has booted anew: is it back? */
void cau_restart_verify(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (!cau_is_up(node)) {
        if (core->now >= node->step.limit) {
            cau_down_overdue(core, node, ret);
        }
        return;
    }
    /* Without a standby of ours, only an intent shows a successor that the attempt goes on. */
    node->intent = cau_is_suspended(node) ? CAU_INTENT_NONE : CAU_INTENT_INSTALL;
    core->lock.tell = true;
    node->stored.reboot = CAU_REBOOT_PROVED;
    node->stored.restart_need = CAU_NEED_NONE;
    node->stored.restart_for = 0;
    node->attempt.install_unknown = node->attempt.inherited = false;
    node->stored.feature_installed = false;
    node->boot_before = node->facts.boot_id;
    if (node->facts.kernel_failed) { /* the next node may not be so lucky [SPEC 5.10] */
        cau_node_error(core, node, CAU_WHY_KERNEL_FAILED, ret);
        cau_run_stop(core, CAU_WHY_KERNEL_FAILED);
        cau_mark_broken(core, node, CAU_WHY_KERNEL_FAILED, 0, 0);
    }
    if (cau_stopping(core)) {
        cau_work_confirm(core, node, ret);
    } else if (core->plan.policy.separate_reboots && node->plugin < core->plan.plugin_count) {
        cau_node_enter(core, node, CAU_NODE_INSTALLING, CAU_WHY_NONE, ret);
    } else {
        cau_work_begin_scan(core, node, ret);
    }
}
