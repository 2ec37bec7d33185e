/* Continues the turn of a node that was out when its coordinator was lost [SPEC 4.7]. */
#include "core/node/node.h"

/* An installer may have stopped the cluster stack: the node is not lost for that [SPEC 9.8]. */
static bool may_be_installing(const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    return node->intent == CAU_INTENT_INSTALL && facts->reachable && facts->clean &&
           facts->boot_id == node->boot_before;
}

/* It is there, and neither restarting nor returning: a scan says what is left to do. A drain has to
 * be proved first [SPEC 9.3]. */
static void continue_work(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->stored.watch == CAU_WATCH_OFF) { /* else the watch judges a new boot */
        node->boot_before = node->facts.boot_id;
    }
    node->stored.pre_done = true;
    node->attempt.install_unknown = node->attempt.inherited = true;
    node->stored.stopped = false; /* the scan shows whether the installation was cut short */
    node->gone_since = node->facts.busy ? CAU_NEVER : node->gone_since;
    node->attempt.drain_unproven = node->intent == CAU_INTENT_SUSPEND;
    if (node->attempt.drain_unproven) {
        cau_op_prove_drain(core, node, ret);
    } else {
        cau_work_begin_scan(core, node, ret);
    }
}

/* One node that was out when its coordinator was lost: what is true now, and so what comes next. */
void cau_recover_node(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    const struct cau_node_facts *facts = &node->facts;
    node->epoch.to_recover = false;
    bool there = facts->member && facts->reachable;
    bool suspended = facts->standby == CAU_STANDBY_OURS;
    if (node->intent == CAU_INTENT_SUSPEND && there && !suspended) {
        cau_node_forget_suspend(node);
        node->intent = CAU_INTENT_NONE;
        node->attempts -= node->attempts > 0;
        cau_deactivate(core, node);
        cau_run_await_scan(core, node);
        return;
    }
    if (node->intent == CAU_INTENT_SUSPEND && cau_service_drain_fenced(core, node)) {
        cau_node_error(core, node, cau_service_stop_for_fencing(core, node), ret);
        node->intent = CAU_INTENT_RESUME;
    }
    if (suspended && !cau_is_suspended(node)) { /* it took effect after it was written down */
        cau_node_record_work(core, node, CAU_WORK_DRAIN);
        cau_node_mark_suspended(core, node);
    }
    /* The record is written before the act, so an intent may be all that it shows of the work. */
    bool was_changed = cau_had_work(node, CAU_WORK_INSTALL | CAU_WORK_RESTART);
    if (node->intent == CAU_INTENT_INSTALL) {
        cau_node_record_work(core, node, CAU_WORK_INSTALL);
    }
    node->local.installed_unseen |= cau_had_work(node, CAU_WORK_INSTALL);
    node->epoch.in_turn = true;
    core->turn_count++;
    /* A restart that shows a result is verified first, and the scan after it begins the watch. */
    if (node->intent != CAU_INTENT_SUSPEND && !(node->intent == CAU_INTENT_RESTART && there)) {
        cau_watch_begin_if_returned(core, node);
    }
    if (node->intent == CAU_INTENT_RESTART) {
        node->plugin = (uint8_t)core->plan.plugin_count; /* a scan finds what is left afterwards */
        node->stored.pre_done = true;
        cau_node_record_work(core, node, CAU_WORK_RESTART);
        cau_node_enter(core, node, CAU_NODE_RESTARTING, CAU_WHY_NONE, ret);
        bool counted = cau_restart_ordered(node);
        bool unknown = there && facts->boot_id == 0;
        /* A node that is shutting down is still there, but busy. */
        bool ordered = !there || unknown || facts->busy || facts->boot_id != node->boot_before;
        if (ordered != counted) {
            node->stored.reboot = ordered ? CAU_REBOOT_ORDERED : CAU_REBOOT_NONE;
        }
        node->attempt.touched |= ordered || was_changed;
        node->restarts += (uint32_t)ordered - (uint32_t)counted;
        if (ordered) { /* else it is given again, only for the same boot */
            node->step.limit = cau_msec_add(core->now, core->plan.policy.reboot_timeout_ms);
        }
        if (unknown) { /* should its boot turn out to be the old one, then it was not done */
            node->step.phase = CAU_PHASE_PROOF;
            node->barrier_at = core->now;
            node->restart_cause = CAU_WHY_RESTART_FAILED;
        }
    } else if (node->intent == CAU_INTENT_RESUME || !(there || may_be_installing(node))) {
        if (node->intent != CAU_INTENT_RESUME) {
            cau_node_error(core, node, CAU_WHY_NODE_LOST, ret);
        }
        if (!suspended && node->error == CAU_WHY_NONE) {
            /* Its return is not stored, because a write would delay the start of its services. */
            cau_watch_begin(core, node);
        }
        cau_node_enter(core, node, CAU_NODE_RESUMING, CAU_WHY_NONE, ret);
        node->intent = CAU_INTENT_RESUME;
    } else {
        continue_work(core, node, ret);
    }
}
