/* Gates: is all well before a node leaves, and after it is back? [SPEC 2.11, 2.12]
 *
 * What a gate looks at is the backend's business. Its answer is OK, REFUSED ("not now") or FAILED
 * ("stop"); no answer counts as "not now". */
#include "core/node/node.h"

static void stop_run(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                     struct cau_actions *ret)
{
    bool after = node->state == CAU_NODE_POST_GATE;
    cau_run_stop(core, why);
    if (after) {
        cau_mark_broken(core, node, why, 0, core->plan.policy.gate_kinds);
    }
    if (node->error != CAU_WHY_NONE) { /* its result keeps the earlier error */
        cau_emit_status(core, ret, node, node->state, (uint8_t)why, true);
    }
    if (cau_was_worked_on(node) || after) {
        cau_node_give_up(core, node, why, ret);
    } else {
        cau_node_finish(core, node, CAU_STATUS_CANCELED, why, ret);
    }
}

/* The node is back in service. It keeps its place, so that no other one begins in it. */
static void answered_after(struct cau_core *core, struct cau_node *node, bool open,
                           struct cau_actions *ret)
{
    const struct cau_policy *policy = &core->plan.policy;
    node->attempt.gates_passed = open;
    node->epoch.not_now_since = open ? CAU_NEVER : cau_postpone_closed_since(core, node);
    cau_msec end =
        open ? cau_msec_add(node->since, node->attempt.watched ? policy->canary_soak_ms : 0)
             : cau_msec_add(node->epoch.not_now_since, policy->not_now_limit_ms);
    if (core->now < end) {
        cau_node_set_reason(core, node, open ? CAU_WHY_CANARY : CAU_WHY_GATE_CLOSED, ret);
        node->step.limit = cau_msec_min(end, core->now + CAU_NOT_NOW_MS);
        node->step.phase = CAU_PHASE_PAUSE;
        if (open) { /* a later wait for evidence begins anew */
            node->step.inactive_since = CAU_NEVER;
        }
    } else if (open && cau_services_in_doubt(node)) {
        node->step.phase = CAU_PHASE_READY; /* they are asked again if the node recovers */
    } else if (open) {
        if (!cau_trial_waits(core, node, ret)) {
            cau_node_end_attempt(core, node, ret);
        }
    } else if (!cau_postpone_post_gate(core, node, ret)) {
        stop_run(core, node, CAU_WHY_GATE_TIMEOUT, ret);
    }
}

void cau_gate_result(struct cau_core *core, struct cau_node *node, const struct cau_result *result,
                     struct cau_actions *ret)
{
    if (result->code == CAU_RC_FAILED) {
        stop_run(core, node, CAU_WHY_GATE_STOPPED, ret);
    } else if (node->state == CAU_NODE_POST_GATE) {
        answered_after(core, node, result->code == CAU_RC_OK, ret);
    } else if (result->code != CAU_RC_OK) {
        cau_postpone_not_now(core, node, CAU_WHY_GATE_CLOSED, CAU_WHY_GATE_TIMEOUT, ret);
    } else {
        if (!core->plan.policy.pre_script) { /* else that has the last word */
            node->epoch.not_now_since = CAU_NEVER;
        }
        cau_work_begin(core, node, ret);
    }
}

void cau_gate_advance(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    bool after = node->state == CAU_NODE_POST_GATE;
    if (cau_node_lost(core, node)) {
        node->epoch.not_now_since = CAU_NEVER;
        node->stored.gates_owed = false; /* a retry asks them in any case */
        cau_node_fail_attempt(core, node, CAU_WHY_NODE_LOST, ret);
        return;
    }
    if (after && (!cau_in_sight(core, node) || cau_services_in_doubt(node))) {
        node->step.limit = CAU_NEVER; /* it either recovers or fails */
        node->step.phase = CAU_PHASE_READY;
        return;
    }
    if (after && node->attempt.watched && node->epoch.op == 0 &&
        cau_watch_interrupts_soak(core, node, ret)) {
        node->step.phase = CAU_PHASE_READY;
        return;
    }
    if (node->epoch.op != 0 || cau_stopping(core) ||
        (node->step.phase == CAU_PHASE_PAUSE && core->now < node->step.limit)) {
        return;
    }
    if (after && cau_trial_waits(core, node, ret)) {
        return;
    }
    if (after && node->local.on_trial && node->epoch.not_now_since == CAU_NEVER &&
        cau_trial_verdict(core, node) != CAU_WHY_NONE) {
        cau_node_end_attempt(core, node, ret);
        return;
    }
    if (!core->plan.policy.gates) {
        answered_after(core, node, true, ret);
        return;
    }
    struct cau_action *action =
        cau_emit(core, ret, CAU_ACT_GATE, cau_index(core, node), core->plan.policy.script_limit_ms);
    action->mode = after;
    action->excused = cau_trial_excused_gates(core, node);
    node->epoch.op = action->id;
    node->step.limit = CAU_NEVER;
}

/* Is the node in its turn, with services that a health check still sees but that are about to move
 * or stop? Without a drain that lasts until its work is done. */
static bool is_about_to_leave(const struct cau_core *core, const struct cau_node *node)
{
    /* A standby that somebody has set since may end, and the node is then drained after all. */
    bool is_out = node->facts.standby != CAU_STANDBY_NO && node->stored.out != CAU_OUT_NO;
    bool drained = is_out && node->stored.pre_done && node->state != CAU_NODE_SUSPENDING &&
                   core->plan.policy.pause != CAU_PAUSE_NO_DRAIN;
    return node->epoch.in_turn && node->state < CAU_NODE_RESUMING && !drained;
}

bool cau_gate_blocks(const struct cau_core *core, const struct cau_node *node)
{
    if (!core->plan.policy.gates || cau_is_suspended(node)) {
        return false;
    }
    for (uint32_t i = 0; i < core->active_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_active(core)[i]);
        bool is_held = other->state == CAU_NODE_POST_GATE && other->why == CAU_WHY_GATE_CLOSED;
        if (is_held || is_about_to_leave(core, other)) {
            return true;
        }
    }
    return false;
}
