/* Ends a turn without using an attempt: the window has closed, the canaries go first, or a gate or
 * script reports "not now" [SPEC 2.9, 2.10, 2.12, 2.13]. */
#include "core/node/node.h"

cau_msec cau_postpone_closed_since(const struct cau_core *core, const struct cau_node *node)
{
    if (node->epoch.not_now_since == CAU_NEVER || cau_service_others_out(core, node)) {
        return core->now;
    }
    cau_msec since = node->epoch.not_now_since;
    for (uint32_t i = 0; i < core->active_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_active(core)[i]);
        if (other != node && other->state > CAU_NODE_RESUMING && !cau_final(other->state)) {
            since = cau_msec_max(since, other->since);
        }
    }
    return since;
}

/* The window has closed. True: for the second time on a refusal, so the node has failed. */
static bool fail_if_refused_again(struct cau_core *core, struct cau_node *node,
                                  struct cau_actions *ret)
{
    if (node->attempt.refused_since == CAU_NEVER) {
        return false;
    }
    if (!node->stored.refused_at_close) {
        node->stored.refused_at_close = true;
        return false;
    }
    node->stored.no_retry = true;
    cau_node_fail_attempt(core, node, (enum cau_reason)node->refusal, ret);
    return true;
}

/* Keeps what the node has waited in its turn for the next window [SPEC 2.14]. */
static void carry_wait(const struct cau_core *core, struct cau_node *node)
{
    if (node->step.blocked_since != CAU_NEVER) {
        cau_wait_carry(node, node->why, core->now - node->step.blocked_since);
    } else if (node->step.obstacle != CAU_OBSTACLE_NONE ||
               (core->degraded_count > 0 && node->epoch.repair_ms > 0)) {
        cau_storage_carry(core, node);
    }
}

/* Returns the limit of admission that no longer lets the node begin, or CAU_WHY_NONE. */
static enum cau_reason find_limit(const struct cau_core *core, const struct cau_node *node)
{
    if (core->now >= cau_window_deadline(core, node)) {
        return core->now < cau_begin_until(core) ? CAU_WHY_WINDOW_CLOSED : CAU_WHY_BEGIN_UNTIL;
    }
    return cau_canary_blocks(core, node) ? CAU_WHY_CANARY : CAU_WHY_NONE;
}

bool cau_postpone_if_barred(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    enum cau_reason why = find_limit(core, node);
    if (why == CAU_WHY_NONE) {
        return false;
    }
    if (why != CAU_WHY_CANARY) {
        if (fail_if_refused_again(core, node, ret)) {
            return true;
        }
        carry_wait(core, node);
    }
    node->epoch.scanned &= node->error == CAU_WHY_NONE; /* what failed is tried again */
    node->error = (uint8_t)why;
    cau_node_wind_down(core, node, ret);
    return true;
}

/* A gate, its pre script or an inhibitor says "not now": others go first, and it is asked again.
 * That is no attempt, and no failure before its patience is over [SPEC 2.9]. */
void cau_postpone_not_now(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                          enum cau_reason too_long, struct cau_actions *ret)
{
    if (node->epoch.not_now_since == CAU_NEVER || node->epoch.deferred_until != 0) {
        node->epoch.not_now_since = core->now;
        node->epoch.deferred_until = 0;
    } else if (why == CAU_WHY_GATE_CLOSED) {
        node->epoch.not_now_since = cau_postpone_closed_since(core, node);
    }
    node->held_by = (uint8_t)why;
    cau_msec end = cau_msec_add(node->epoch.not_now_since, core->plan.policy.not_now_limit_ms);
    if (core->now >= end && !cau_defer(core, node)) {
        node->stored.no_retry = true;
        cau_node_fail_attempt(core, node, too_long, ret);
        return;
    }
    node->attempts--;
    cau_node_requeue(core, node, (uint8_t)why, ret);
    node->step.limit = core->now < end ? cau_defer_next_try(core, node, end) : CAU_NEVER;
}

bool cau_postpone_post_gate(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (cau_canary_is(core, node) || node->local.on_trial || !cau_defer(core, node)) {
        return false;
    }
    node->stored.gates_owed = core->gates_owed = true;
    node->held_by = CAU_WHY_GATE_CLOSED;
    node->attempts--;
    core->lock.tell = true;
    cau_node_requeue(core, node, CAU_WHY_GATE_CLOSED, ret);
    return true;
}
