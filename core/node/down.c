/* Nodes that are down: lost in our restart, fenced, or dead for another reason [SPEC 3.5, 5.10,
 * 5.11]. */
#include "core/node/node.h"

/* Returns what a node lacks that is not back from its restart, by a current view. */
static enum cau_reason late_return_reason(const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    if (cau_guard_fault(node) == CAU_WHY_NODE_UNREACHABLE) {
        return CAU_WHY_UNREACHABLE_AFTER_RESTART;
    }
    bool booted = facts->reachable && facts->boot_id != 0 && facts->boot_id != node->boot_before;
    return booted && !facts->member ? CAU_WHY_NOT_REJOINED : CAU_WHY_REBOOT_TIMEOUT;
}

/* The time for it is over. A node that is up, and on the boot that was to end, is healthy: it goes
 * back into service and still owes the restart. One that is not back is lost until it is, and more
 * of these than the limit are no accident [SPEC 5.10]. */
void cau_down_overdue(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    bool blind = core->observer_count == 0;
    if (blind && core->plan.node_count > 1) { /* the facts are old: judged later [SPEC 5.6] */
        core->overdue_at = node->step.limit = core->now + CAU_OBSERVE_MS;
        return;
    }
    bool up = !blind && cau_is_up(node);
    node->stored.reboot = CAU_REBOOT_NONE;
    if (up && node->facts.boot_id == node->boot_before) {
        node->restarts--;
        cau_node_fail_attempt(core, node, CAU_WHY_NOT_RESTARTED, ret);
        return;
    }
    if (!up) {
        core->lost_count++;
        node->stored.reboot = CAU_REBOOT_LOST;
        node->stored.no_retry |= blind || !cau_is_there(node); /* a retry would wait once more */
        if (core->lost_count > core->plan.policy.max_lost_nodes) {
            cau_run_stop(core, CAU_WHY_MAX_LOST_NODES_EXCEEDED);
        }
    }
    cau_node_fail_attempt(core, node, blind ? CAU_WHY_REBOOT_TIMEOUT : late_return_reason(node),
                          ret);
}

void cau_down_seen(struct cau_core *core, struct cau_node *node)
{
    if (cau_restart_lost(node) && cau_is_up(node)) { /* however late */
        node->stored.reboot = CAU_REBOOT_NONE;
        core->lost_count--;
        if (node->facts.kernel_failed) {
            cau_run_stop(core, CAU_WHY_KERNEL_FAILED);
            cau_mark_broken(core, node, CAU_WHY_KERNEL_FAILED, 0, 0);
        }
    }
    const struct cau_node_facts *facts = &node->facts;
    bool booted = facts->boot_id != 0 && facts->boot_id != node->boot_before;
    node->local.booted |= booted && (cau_was_worked_on(node) || node->intent == CAU_INTENT_INSTALL);
    if (booted && !facts->restart_needed) {
        /* It has restarted, whoever caused that. */
        node->stored.restart_need = CAU_NEED_NONE;
        /* Our own restart keeps the benefit of the doubt until the node has joined [SPEC 5.8]. */
        uint8_t kept = cau_restart_ordered(node) ? CAU_FOR_EARLIER_RUN : 0;
        node->stored.restart_for &= kept;
        /* Further updates may be offered now. */
        node->epoch.scanned &= node->epoch.in_turn || !cau_was_worked_on(node);
    }
    if (cau_is_there(node) && facts->boot_id == node->boot_before && !node->stored.crashed) {
        node->stored.loss_shared = false; /* it was only cut off */
    }
    if (node->gone_since == CAU_NEVER && node->facts.fenced_at <= node->fenced_told) {
        node->local.fenced = false;
    }
}

/* What was told of a node that is down, now that it is known to be fenced. */
static uint8_t now_known(uint8_t why)
{
    if (why == CAU_WHY_DRAIN_UNCLEAN) {
        return CAU_WHY_DRAIN_FENCED;
    }
    return cau_reason_has(why, CAU_REASON_NODE_DOWN) ? CAU_WHY_FENCED : why;
}

/* Reports, once each time, that only a person can help the node [SPEC 9.21]. */
static void report_need_of_help(struct cau_core *core, struct cau_node *node,
                                struct cau_actions *ret)
{
    if (node->facts.fencing_failed && !node->local.unfenced) {
        cau_emit_status(core, ret, node, node->state, CAU_WHY_NODE_UNFENCED, true);
    }
    if (node->facts.blocked && !node->local.blocked) {
        cau_emit_status(core, ret, node, node->state, CAU_WHY_NODE_BLOCKED, true);
    }
    node->local.unfenced = node->facts.fencing_failed;
    node->local.blocked = node->facts.blocked;
}

/* Once for each fencing since the run began, whoever may have wanted it. */
void cau_down_report_fencing(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (core->state <= CAU_RUN_LOCKING || core->state >= CAU_RUN_REPORTING) {
        return;
    }
    report_need_of_help(core, node, ret);
    cau_msec at = node->facts.fenced_at;
    if (at <= node->fenced_told || at < core->start) {
        return;
    }
    node->fenced_told = at;
    node->local.fenced = true;
    cau_emit_status(core, ret, node, node->state, CAU_WHY_FENCED, true);
    if (node->error == CAU_WHY_DRAIN_UNCLEAN && core->stop_why == CAU_WHY_DRAIN_UNCLEAN) {
        core->stop_why = CAU_WHY_DRAIN_FENCED;
    }
    node->why = now_known(node->why);
    node->error = now_known(node->error);
}
