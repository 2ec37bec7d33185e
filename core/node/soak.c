/* A soak counts for a service only while that runs on an updated node [SPEC 2.1].
 *
 * In an active/passive cluster the first nodes have their soak without the service. So the last
 * node waits after its drain, while it can still take the service back with the old version. */
#include "core/node/node.h"

static uint64_t services_on_updated_nodes(const struct cau_core *core)
{
    uint64_t services = 0;
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node *node = cau_node_at(core, i);
        if ((node->facts.services & ~services) != 0 && cau_node_was_updated(core, node)) {
            services |= node->facts.services;
        }
    }
    return services;
}

void cau_soak_record(struct cau_core *core)
{
    /* The drain of another node may have moved a service only just now. */
    if (core->turn_count == 1) {
        core->soaked_services |= services_on_updated_nodes(core);
    }
}

static bool is_last_unchanged(const struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = core->plan.node_count; i-- > 0;) {
        const struct cau_node *other = cau_node_at(core, cau_order(core)[i]);
        if (!cau_was_worked_on(other) && !cau_final(other->state) && !cau_work_none(core, other)) {
            return false;
        }
    }
    uint32_t succeeded, failed;
    bool retryable;
    cau_count_rows(core, node, &succeeded, &failed, &retryable);
    return succeeded + node->restarts == 0;
}

bool cau_soak_delays_install(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    cau_msec soak_ms = core->plan.policy.soak_ms;
    if (soak_ms == 0 || core->plan.policy.rollback || !is_last_unchanged(core, node) ||
        (services_on_updated_nodes(core) & ~core->soaked_services) == 0) {
        return false;
    }
    node->soak_since = node->soak_since != 0 ? node->soak_since : core->now;
    node->step.limit = cau_msec_add(node->soak_since, soak_ms);
    if (core->now >= node->step.limit) {
        cau_soak_record(core);
        return false;
    }
    cau_service_wait(core, node, CAU_WHY_SOAKING_ELSEWHERE, 0, ret);
    return true;
}
