/* Gates and canaries: is all well before a node leaves, and after it is back? [SPEC 2.11, 2.12]
 *
 * What a gate looks at is the backend's business. Its answer is OK, REFUSED ("not now") or FAILED
 * ("stop"); no answer counts as "not now". */
#include "core/state.h"

/* ---- canaries ---- */

/* The nodes on which something was begun, but for one. */
struct canaries {
    uint32_t done, back, under_way;
    bool lost; /* one that is done or back has gone down since */
};

static struct canaries canaries_but(const struct cau_core *core, const struct cau_node *one)
{
    struct canaries ret = {0, 0, 0, false};
    for (uint32_t i = 0; i < core->plan.node_count && ret.done < core->plan.policy.canary; i++) {
        const struct cau_node *node = cau_node_at(core, cau_order(core)[i]);
        bool done = cau_final(node->state), back = node->state == CAU_NODE_POST_GATE;
        if (node != one && (node->begun || node->turn)) {
            ret.done += done;
            ret.back += back;
            ret.under_way += !done && !back;
            ret.lost |= (done || back) && cau_node_lost(core, node);
        }
    }
    return ret;
}

bool cau_canary_is(const struct cau_core *core, const struct cau_node *node)
{
    return node->begun && canaries_but(core, node).done < core->plan.policy.canary;
}

bool cau_canary_lost(const struct cau_core *core)
{
    struct canaries all = canaries_but(core, NULL);
    return all.done < core->plan.policy.canary && all.lost;
}

bool cau_canary_bars(const struct cau_core *core, const struct cau_node *node)
{
    struct canaries others = canaries_but(core, node);
    uint32_t wanted = core->plan.policy.canary;
    return !node->begun && others.done < wanted &&
           others.done + others.back + others.under_way >= wanted;
}

/* The last canary to come back is the one that keeps the rest waiting. */
static bool is_last_canary(const struct cau_core *core, const struct cau_node *node)
{
    struct canaries others = canaries_but(core, node);
    return others.done + others.back + 1 == core->plan.policy.canary &&
           core->done_count + core->turn_count < core->plan.node_count;
}

/* ---- gates ---- */

bool cau_gate_before(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    bool due = core->plan.policy.gates && !node->pre_done && !node->suspended &&
               node->state != CAU_NODE_PRE_GATE &&
               (cau_work_left(core, node) || node->restart_wanted);
    if (due) {
        cau_node_enter(core, node, CAU_NODE_PRE_GATE, CAU_WHY_NONE, ret);
    }
    return due;
}

bool cau_gate_after(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (!node->begun || node->error != CAU_WHY_NONE || cau_stopping(core) ||
        node->state == CAU_NODE_POST_GATE) {
        return false;
    }
    node->watched = is_last_canary(core, node);
    if (!node->watched && !core->plan.policy.gates) {
        return false;
    }
    cau_node_enter(core, node, CAU_NODE_POST_GATE, node->watched ? CAU_WHY_CANARY : CAU_WHY_NONE,
                   ret);
    return true;
}

static void stop_run(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                     struct cau_actions *ret)
{
    cau_run_stop(core, why);
    if (node->begun) {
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
    node->not_now_since = open ? CAU_NEVER : cau_msec_min(node->not_now_since, core->now);
    cau_msec end = open ? cau_msec_add(node->since, node->watched ? policy->canary_soak_ms : 0)
                        : cau_msec_add(node->not_now_since, policy->not_now_limit_ms);
    if (core->now < end) {
        cau_node_tell(core, node, open ? CAU_WHY_CANARY : CAU_WHY_GATE_CLOSED, ret);
        node->limit = cau_msec_min(end, core->now + CAU_NOT_NOW_MS);
        node->phase = CAU_PHASE_PAUSE;
    } else if (open) {
        cau_node_end_attempt(core, node, ret);
    } else if (!cau_defer_after(core, node, ret)) {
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
        cau_work_put_off(core, node, CAU_WHY_GATE_CLOSED, CAU_WHY_GATE_TIMEOUT, ret);
    } else {
        if (!core->plan.policy.pre_script) { /* else that has the last word */
            node->not_now_since = CAU_NEVER;
        }
        cau_work_begin(core, node, ret);
    }
}

void cau_gate_advance(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    bool after = node->state == CAU_NODE_POST_GATE;
    if (cau_canary_lost(core)) {
        cau_run_stop(core, CAU_WHY_CANARY_FAILED);
    }
    if (cau_node_lost(core, node)) {
        node->not_now_since = CAU_NEVER;
        node->gates_owed = false; /* a retry asks them in any case */
        cau_node_fail_attempt(core, node, CAU_WHY_NODE_LOST, ret);
        return;
    }
    if (after && !cau_in_sight(core, node)) {
        node->limit = CAU_NEVER; /* it either returns or is lost */
        node->phase = CAU_PHASE_READY;
        return;
    }
    if (node->op != 0 || cau_stopping(core) ||
        (node->phase == CAU_PHASE_PAUSE && core->now < node->limit)) {
        return;
    }
    if (!core->plan.policy.gates) {
        answered_after(core, node, true, ret);
        return;
    }
    struct cau_action *action =
        cau_emit(core, ret, CAU_ACT_GATE, cau_index(core, node), core->plan.policy.script_limit_ms);
    action->mode = after;
    node->op = action->id;
    node->limit = CAU_NEVER;
}
