/* Which nodes are canaries, and which have to wait for them [SPEC 2.12]. */
#include "core/base/base.h"

/* The nodes on which something was begun, but for one. */
struct canaries {
    uint32_t done, back, under_way;
    bool lost; /* one that is done or back has gone down since */
};

static struct canaries count_canaries(const struct cau_core *core, const struct cau_node *one)
{
    struct canaries ret = {0, 0, 0, false};
    for (uint32_t i = 0; i < core->plan.node_count && ret.done < core->plan.policy.canary; i++) {
        const struct cau_node *node = cau_node_at(core, cau_order(core)[i]);
        bool done = cau_final(node->state), back = node->state == CAU_NODE_POST_GATE;
        if (node != one && (node->stored.begun || node->epoch.in_turn)) {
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
    return node->stored.begun && count_canaries(core, node).done < core->plan.policy.canary;
}

bool cau_canary_lost(const struct cau_core *core)
{
    struct canaries all = count_canaries(core, NULL);
    return all.done < core->plan.policy.canary && all.lost;
}

bool cau_canary_blocks(const struct cau_core *core, const struct cau_node *node)
{
    struct canaries others = count_canaries(core, node);
    uint32_t wanted = core->plan.policy.canary;
    return !node->stored.begun && others.done < wanted &&
           others.done + others.back + others.under_way >= wanted;
}

/* The last canary to come back is the one that keeps the rest waiting. */
bool cau_canary_is_last(const struct cau_core *core, const struct cau_node *node)
{
    struct canaries others = count_canaries(core, node);
    return others.done + others.back + 1 == core->plan.policy.canary &&
           core->done_count + core->turn_count < core->plan.node_count;
}

/* May the second node overtake the first? Not against the user's order, and no primary does. */
static bool may_overtake(const struct cau_core *core, uint32_t first, uint32_t second)
{
    const struct cau_plan_node *a = cau_plan_node_at(core, first),
                               *b = cau_plan_node_at(core, second);
    const struct cau_node *node = cau_node_at(core, second);
    return a->site_order == b->site_order && a->order == b->order &&
           node->facts.roles_promoted == 0 &&
           (!core->plan.policy.os_rolling_upgrade ||
            node->feature_seen == cau_node_at(core, first)->feature_seen);
}

static bool is_candidate(const struct cau_core *core, const struct cau_node *node)
{
    return !cau_final(node->state) && !node->stored.begun && !cau_work_none(core, node);
}

/* The self-updating role does not count: the choice would follow it from node to node forever. */
static uint32_t count_roles(const struct cau_core *core, uint32_t index)
{
    uint32_t roles = cau_node_at(core, index)->facts.roles;
    return roles - (roles > 0 && cau_plan_node_at(core, index)->coordinates);
}

/* Moves the candidate with the most roles to that place in the order. */
static void advance_busiest(struct cau_core *core, uint32_t place)
{
    uint32_t *order = cau_order(core), best = place;
    for (uint32_t i = place + 1;
         i < core->plan.node_count && may_overtake(core, order[place], order[i]); i++) {
        const struct cau_node *node = cau_node_at(core, order[i]);
        if (is_candidate(core, node) &&
            count_roles(core, order[i]) > count_roles(core, order[best])) {
            best = i;
        }
    }
    uint32_t chosen = order[best];
    for (; best > place; best--) {
        order[best] = order[best - 1];
    }
    order[place] = chosen;
}

void cau_canary_choose(struct cau_core *core)
{
    struct canaries begun = count_canaries(core, NULL);
    uint32_t count = begun.done + begun.back + begun.under_way;
    for (uint32_t i = 0; i < core->plan.node_count && count < core->plan.policy.canary; i++) {
        if (!is_candidate(core, cau_node_at(core, cau_order(core)[i]))) {
            continue;
        }
        if (i >= core->trial_count) {
            advance_busiest(core, i);
        }
        count++;
    }
}
