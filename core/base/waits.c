/* When a node's wait or doubt ends. What it has waited for the same thing in earlier windows counts
 * [SPEC 2.14, 5.6, 11.2]. */
#include "core/base/base.h"

cau_msec cau_wait_timeout(const struct cau_core *core, uint8_t why)
{
    const struct cau_policy *policy = &core->plan.policy;
    if (cau_reason_has(why, CAU_REASON_NO_TIMEOUT)) {
        return CAU_NEVER;
    }
    if (why == CAU_WHY_INHIBITED) {
        return policy->not_now_limit_ms; /* [SPEC 2.16] */
    }
    return cau_reason_has(why, CAU_REASON_REBOOT_TIMEOUT) ? policy->reboot_timeout_ms
                                                          : policy->quorum_wait_ms;
}

cau_msec cau_wait_credit(const struct cau_node *node, uint8_t why)
{
    uint8_t earlier = node->stored.waited_for;
    /* A dead node is first unclean, then fenced, then no member. */
    bool same = earlier == why || (cau_reason_has(earlier, CAU_REASON_NODE_FAULT) &&
                                   cau_reason_has(why, CAU_REASON_NODE_FAULT));
    return same ? (cau_msec)node->stored.waited_s * 1000 : 0;
}

cau_msec cau_wait_left(cau_msec timeout, cau_msec credit)
{
    return timeout == CAU_NEVER ? CAU_NEVER : cau_msec_max(0, timeout - credit);
}

cau_msec cau_wait_end(const struct cau_core *core, const struct cau_node *node)
{
    cau_msec timeout = cau_wait_timeout(core, node->why);
    cau_msec end = cau_msec_add(node->step.blocked_since,
                                cau_wait_left(timeout, cau_wait_credit(node, node->why)));
    bool is_down = cau_reason_has(node->why, CAU_REASON_NODE_DOWN) && node->gone_since != CAU_NEVER;
    bool is_overdue = cau_reason_has(node->why, CAU_REASON_NODE_FAULT) && cau_restart_lost(node);
    return is_down || is_overdue ? cau_msec_min(end, cau_down_limit(core, node)) : end;
}

void cau_wait_carry(struct cau_node *node, uint8_t why, cau_msec waited)
{
    cau_msec total = cau_msec_add(cau_wait_credit(node, why), waited);
    node->stored.waited_for = why;
    node->stored.waited_s = (uint32_t)cau_msec_min(total / 1000, UINT32_MAX);
}

cau_msec cau_doubt_end(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_policy *policy = &core->plan.policy;
    cau_msec limit = cau_stopping(core) ? CAU_DOWN_MS : CAU_LOST_GRACE_MS;
    if (node->epoch.doubt == CAU_DOUBT_RETURN) {
        return cau_msec_max(node->epoch.doubt_since, cau_down_limit(core, node));
    }
    if (node->epoch.doubt == CAU_DOUBT_SERVICES) {
        limit = cau_msec_min(cau_msec_left(policy->recover_limit_ms, node->epoch.repaired_ms),
                             cau_stopping(core) ? CAU_PROOF_MS : CAU_NEVER);
    } else if (node->epoch.doubt == CAU_DOUBT_OBSERVING) {
        cau_msec left = cau_msec_left(cau_observation_ms(core), node->epoch.observed_ms);
        limit = cau_stopping(core) ? 0 : left;
    }
    return cau_msec_add(node->epoch.doubt_since, limit);
}

cau_msec cau_doubt_next_look(const struct cau_core *core, const struct cau_node *node)
{
    if (node->epoch.doubt_since == CAU_NEVER) {
        return CAU_NEVER;
    }
    cau_msec report_at = node->epoch.doubt_since + CAU_QUIET_MS;
    cau_msec at =
        cau_msec_min(cau_doubt_end(core, node), core->now < report_at ? report_at : CAU_NEVER);
    return at > core->now ? at : CAU_NEVER;
}
