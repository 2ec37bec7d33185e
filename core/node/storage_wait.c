/* The account of how long storage has held up a node's drain [SPEC 1.3, 2.14].
 *
 * A node first waits for the repair, and then has its suspends refused; each has a timeout. At
 * every try the drain names its present obstacle, and the time since the last try is added to the
 * total of the previous one. So it does not matter when storage degrades, or what else the node
 * waits for in between. */
#include "core/node/node.h"

void cau_storage_set_obstacle(const struct cau_core *core, struct cau_node *node,
                              enum cau_obstacle obstacle)
{
    if (node->step.obstacle == CAU_OBSTACLE_REPAIR) {
        node->epoch.repair_ms += core->now - node->step.obstacle_since;
    } else if (node->step.obstacle == CAU_OBSTACLE_REFUSAL) {
        node->epoch.refusal_ms += core->now - node->step.obstacle_since;
    }
    node->step.obstacle = (uint8_t)obstacle;
    node->step.obstacle_since = obstacle != CAU_OBSTACLE_NONE ? core->now : CAU_NEVER;
}

/* A node that itself waits for its drain does not count, or two would excuse each other forever. */
static bool may_degrade_storage(const struct cau_node *node)
{
    return node->epoch.in_turn && node->attempt.touched &&
           node->state != CAU_NODE_WAITING_FOR_STORAGE && node->state != CAU_NODE_SUSPENDING;
}

static bool awaits_other(const struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = 0; i < core->active_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_active(core)[i]);
        if (other != node && may_degrade_storage(other)) {
            return true;
        }
    }
    return cau_service_others_out(core, node);
}

cau_msec cau_storage_time_left(const struct cau_core *core, const struct cau_node *node,
                               enum cau_obstacle obstacle)
{
    const struct cau_policy *policy = &core->plan.policy;
    /* Earlier windows have left one sum, which counts for the repair first. */
    cau_msec credit = cau_wait_credit(node, CAU_WHY_STORAGE_DEGRADED);
    cau_msec for_repair = cau_msec_min(credit, policy->storage_repair_timeout_ms);
    cau_msec left =
        obstacle == CAU_OBSTACLE_REPAIR
            ? cau_wait_left(policy->storage_repair_timeout_ms, for_repair + node->epoch.repair_ms)
            : cau_wait_left(policy->suspend_timeout_ms,
                            credit - for_repair + node->epoch.refusal_ms);
    return left == 0 && awaits_other(core, node) ? CAU_SUSPEND_POLL_MS : left;
}

void cau_storage_carry(const struct cau_core *core, struct cau_node *node)
{
    cau_storage_set_obstacle(core, node, CAU_OBSTACLE_NONE);
    cau_wait_carry(node, CAU_WHY_STORAGE_DEGRADED, node->epoch.repair_ms + node->epoch.refusal_ms);
    node->epoch.repair_ms = node->epoch.refusal_ms = 0;
}

void cau_storage_restart_waits(struct cau_core *core, const struct cau_node *leaving)
{
    if (core->degraded_count == 0 || !may_degrade_storage(leaving)) {
        return;
    }
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        struct cau_node *node = cau_node_at(core, i);
        if (node == leaving) {
            continue;
        }
        cau_storage_set_obstacle(core, node, (enum cau_obstacle)node->step.obstacle);
        node->epoch.repair_ms = node->epoch.refusal_ms = 0;
        if (node->stored.waited_for == CAU_WHY_STORAGE_DEGRADED) {
            node->stored.waited_s = 0;
        }
    }
}
