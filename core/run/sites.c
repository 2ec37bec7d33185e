/* The order of sites is a barrier: no node starts while an earlier site has a node without a result
 * [SPEC 6.3].
 *
 * The order of nodes is sorted by site, so the first node without a result decides. A successor
 * needs nothing but the results. The wait has no timeout of its own: the limits of the earlier
 * node end it. Only the first node that waits reports it, so that a large site does not fill the
 * log. */
#include "core/run/run.h"

/* Returns the first node in the order that has no result. There must be one. A marked node that
 * waits for a further turn leads the order, and is passed over unless its site is an earlier one.
 */
static uint32_t first_unfinished(struct cau_core *core, const struct cau_node *waiter)
{
    uint32_t site = cau_plan_node_at(core, cau_index(core, waiter))->site_order;
    cau_order_skip_finished(core);
    const uint32_t *next = cau_order(core) + core->order_next;
    while (cau_final(cau_node_at(core, *next)->state) ||
           (cau_node_at(core, *next)->epoch.awaits_verdict &&
            cau_plan_node_at(core, *next)->site_order >= site)) {
        next++;
    }
    return *next;
}

static bool is_blocked(struct cau_core *core, const struct cau_node *node)
{
    /* A predecessor with another order may have begun it. It may hold the only slot, or be the
     * canary, so the earlier site would wait for it in turn. */
    if (cau_was_worked_on(node) || cau_is_suspended(node) || node->local.on_trial ||
        node->epoch.awaits_verdict) {
        return false;
    }
    return cau_plan_node_at(core, first_unfinished(core, node))->site_order <
           cau_plan_node_at(core, cau_index(core, node))->site_order;
}

static void report_wait(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    core->site_waiter = cau_index(core, node);
    core->site_blocker = first_unfinished(core, node);
    node->why = CAU_WHY_SITE_ORDER;
    cau_emit_status(core, ret, node, node->state, node->why, false);
    cau_lock_write_later(core);
}

bool cau_site_holds_back(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (!is_blocked(core, node)) {
        return false;
    }
    if (core->turn_count < core->plan.policy.max_parallel_nodes &&
        cau_node_at(core, core->site_waiter)->why != CAU_WHY_SITE_ORDER) {
        report_wait(core, node, ret);
    }
    return true;
}

void cau_site_update_wait(struct cau_core *core, struct cau_actions *ret)
{
    struct cau_node *node = cau_node_at(core, core->site_waiter);
    /* A damaged progress record can give a finished node any reason. */
    if (node->why != CAU_WHY_SITE_ORDER || cau_final(node->state)) {
        return;
    }
    if (!is_blocked(core, node)) {
        cau_node_unblock(core, node, ret);
        cau_lock_write_later(core);
    } else if (first_unfinished(core, node) != core->site_blocker) {
        report_wait(core, node, ret);
    }
}
