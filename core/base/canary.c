/* Which nodes are canaries, and which have to wait for them [SPEC 2.12]. */
#include "core/base/base.h"

/* Counts the other nodes that were worked on, until enough of them have passed. */
struct canaries {
    uint32_t done, back, under_way; /* each node is in one of these */
    uint32_t admitted;              /* in their turn, but not worked on yet */
    uint32_t passed, enlisted;
    bool any_missing; /* a canary is overdue, or down between two attempts */
};

static bool is_missing(const struct cau_node *node)
{
    return cau_restart_lost(node) || (node->state == CAU_NODE_WAITING && !cau_is_there(node));
}

static struct canaries count_canaries(const struct cau_core *core, const struct cau_node *one)
{
    struct canaries ret = {0};
    for (uint32_t i = 0; i < core->plan.node_count && ret.passed < cau_canary_count(core); i++) {
        const struct cau_node *node = cau_node_at(core, cau_order(core)[i]);
        bool done = cau_final(node->state), back = node->state == CAU_NODE_POST_GATE;
        if (node != one && cau_was_worked_on(node)) {
            ret.done += done;
            ret.back += back;
            ret.under_way += !done && !back;
            ret.passed += done && !cau_result_counts_as_failed(node);
            ret.enlisted += node->stored.canary;
            ret.any_missing |= node->stored.canary && !done && is_missing(node);
        } else if (node != one) {
            ret.admitted += node->epoch.in_turn;
        }
    }
    return ret;
}

void cau_canary_enlist(const struct cau_core *core, struct cau_node *node)
{
    struct canaries others = count_canaries(core, node);
    uint32_t wanted = cau_canary_count(core);
    node->stored.canary |=
        cau_was_worked_on(node) && others.enlisted < wanted && others.passed < wanted;
}

bool cau_canary_is(const struct cau_core *core, const struct cau_node *node)
{
    return node->stored.canary && count_canaries(core, node).passed < cau_canary_count(core);
}

bool cau_canary_blocks(const struct cau_core *core, const struct cau_node *node)
{
    struct canaries others = count_canaries(core, node);
    uint32_t wanted = cau_canary_count(core);
    /* Of nodes that were admitted together, the first to act gets the place. */
    uint32_t admitted = node->epoch.in_turn ? 0 : others.admitted;
    bool is_full = others.done + others.back + others.under_way + admitted >= wanted;
    /* A suspend that was lost on its way has begun nothing, nor has an earlier run's standby. */
    bool has_begun = cau_had_work(node, CAU_WORK_INSTALL | CAU_WORK_RESTART) ||
                     (cau_was_worked_on(node) && node->facts.standby == CAU_STANDBY_OURS);
    return others.done < wanted &&
           ((others.any_missing && !has_begun) || (is_full && !cau_was_worked_on(node)));
}

/* The last canary to come back is the one that keeps the rest waiting. */
bool cau_canary_is_last(const struct cau_core *core, const struct cau_node *node)
{
    struct canaries others = count_canaries(core, node);
    return others.done + others.back + 1 == cau_canary_count(core) &&
           core->done_count + core->turn_count < core->plan.node_count;
}
