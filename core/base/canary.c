/* Which nodes are canaries, and which have to wait for them [SPEC 2.12]. */
#include "core/base/base.h"

/* The nodes on which something was begun, but for one. */
struct canaries {
    uint32_t done, back, under_way;
};

static struct canaries count_canaries(const struct cau_core *core, const struct cau_node *one)
{
    struct canaries ret = {0, 0, 0};
    for (uint32_t i = 0; i < core->plan.node_count && ret.done < cau_canary_count(core); i++) {
        const struct cau_node *node = cau_node_at(core, cau_order(core)[i]);
        bool done = cau_final(node->state), back = node->state == CAU_NODE_POST_GATE;
        if (node != one && (node->stored.begun || node->epoch.in_turn)) {
            ret.done += done;
            ret.back += back;
            ret.under_way += !done && !back;
        }
    }
    return ret;
}

bool cau_canary_is(const struct cau_core *core, const struct cau_node *node)
{
    return node->stored.begun && count_canaries(core, node).done < cau_canary_count(core);
}

bool cau_canary_blocks(const struct cau_core *core, const struct cau_node *node)
{
    struct canaries others = count_canaries(core, node);
    uint32_t wanted = cau_canary_count(core);
    return !node->stored.begun && others.done < wanted &&
           others.done + others.back + others.under_way >= wanted;
}

/* The last canary to come back is the one that keeps the rest waiting. */
bool cau_canary_is_last(const struct cau_core *core, const struct cau_node *node)
{
    struct canaries others = count_canaries(core, node);
    return others.done + others.back + 1 == cau_canary_count(core) &&
           core->done_count + core->turn_count < core->plan.node_count;
}
