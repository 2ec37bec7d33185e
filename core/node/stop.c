/* What each state of a node does when the run stops [SPEC 3.5]. */
#include "core/node/node.h"

/* True while a suspend is on its way: a resume could overtake it [SPEC 3.5]. */
static bool recall_suspend(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->state != CAU_NODE_SUSPENDING || node->epoch.op == 0 ||
        node->facts.standby == CAU_STANDBY_OURS) {
        return false;
    }
    if (!node->stored.stopped) {
        cau_emit_cancel(core, ret, cau_index(core, node), node->epoch.op);
        node->stored.stopped = true;
    }
    return true;
}

/* Gives its result to a node that has nothing under way. False: it has to be resumed first. */
static bool stop_at_once(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    enum cau_reason why = (enum cau_reason)core->stop_why;
    bool waits = node->state == CAU_NODE_WAITING;
    if (node->stored.gates_owed) { /* its attempt ends as at the gates */
        node->attempts++;
        cau_node_end_attempt(core, node, ret);
    } else if (waits && cau_was_worked_on(node)) {
        cau_node_give_up(core, node, why, ret); /* between attempts: judged by the last one */
    } else if (waits || !cau_is_suspended(node)) {
        cau_node_finish(core, node,
                        cau_was_worked_on(node) ? CAU_STATUS_FAILED : CAU_STATUS_CANCELED, why,
                        ret);
    } else {
        return false;
    }
    return true;
}

/* A stop, or the failed-node limit: what is under way is brought to a safe end [SPEC 3.5]. */
void cau_node_stop(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->stored.gates_owed ||
        (node->state == CAU_NODE_POST_GATE && node->epoch.not_now_since != CAU_NEVER)) {
        cau_mark_broken(core, node, CAU_WHY_GATE_TIMEOUT, 0, core->plan.policy.gate_kinds);
        node->error = node->error == CAU_WHY_NONE ? core->stop_why : node->error;
    }
    switch ((enum cau_node_state)node->state) {
    case CAU_NODE_RESUMING:
    case CAU_NODE_VERIFYING:
        return; /* on the way back already */
    case CAU_NODE_RESTARTING:
        if (cau_restart_ordered(node)) {
            return;
        }
        node->stored.restart_need = CAU_NEED_POSTPONED;
        node->stored.stopped = cau_work_left(core, node);
        break;
    case CAU_NODE_INSTALLING:
        /* with its old feature set, a node that has left the cluster may not be let in again */
        if (node->epoch.op != 0 && !node->stored.stopped &&
            !(node->step.stack_stopped && cau_misses_feature(core, node))) {
            cau_emit_cancel(core, ret, cau_index(core, node), node->epoch.op);
        }
        node->stored.stopped = true;
        if (node->epoch.op != 0) {
            return; /* its result says what is installed */
        }
        break;
    case CAU_NODE_RESCANNING:
        if (node->attempt.install_unknown || node->error == CAU_WHY_NONE) {
            return; /* its installer may be at it still, or more may be offered: the scan tells */
        }
        break;
    case CAU_NODE_POST_GATE:
    case CAU_NODE_POST_SCRIPT:
    case CAU_NODE_SOAKING:
        if (!cau_in_sight(core, node) && node->error == CAU_WHY_NONE) {
            bool gone = node->gone_since != CAU_NEVER;
            cau_node_error(core, node, gone ? CAU_WHY_NODE_LOST : core->stop_why, ret);
        }
        /* The soak, or the look at the canaries, is cut short [SPEC 11.3]. */
        node->attempt.check_skipped |= node->state == CAU_NODE_SOAKING || node->attempt.watched;
        break; /* everything was installed: judged by what was done */
    case CAU_NODE_WAITING:
    case CAU_NODE_SCANNING:
    case CAU_NODE_STAGING:
    case CAU_NODE_PRE_GATE:
    case CAU_NODE_PRE_SCRIPT:
    case CAU_NODE_WAITING_FOR_STORAGE:
    case CAU_NODE_SUSPENDING:
        if (recall_suspend(core, node, ret) || stop_at_once(core, node, ret)) {
            return;
        }
        cau_service_drain_stopped(core, node, ret);
        node->stored.stopped = true;
        break;
    case CAU_NODE_EXCLUDED:
    case CAU_NODE_SUCCEEDED:
    case CAU_NODE_PARTIALLY_FAILED:
    case CAU_NODE_FAILED:
    case CAU_NODE_CANCELED:
    case CAU_NODE_STATES:
        return;
    }
    cau_node_cancel(core, node, ret);
    cau_node_wind_down(core, node, ret);
}
