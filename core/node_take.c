/* The way to a suspend: whether one is needed, and the wait for storage before it [SPEC 1.3, 2.4]. */
#include "core/state.h"

/* Suspends a node that is not out yet, once its storage is whole. */
void cau_out_take(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    bool live = cau_node_live(core, node);
    if (node->suspended || node->was_standby) {
        if (live) {
            cau_node_enter(core, node, CAU_NODE_RESTARTING, CAU_WHY_NONE, ret);
        } else {
            cau_work_begin_pass(core, node, ret);
        }
    } else if (core->degraded_count > 0) {
        cau_node_enter(core, node, CAU_NODE_WAITING_FOR_STORAGE, CAU_WHY_STORAGE_DEGRADED, ret);
    } else {
        cau_node_enter(core, node, CAU_NODE_SUSPENDING, CAU_WHY_NONE, ret);
    }
}

/* Storage repair is waited for, wherever in the cluster it is, and then the update goes on
 * [SPEC 1.3]. */
void cau_out_storage(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    node->limit = cau_msec_add(node->since, core->plan.policy.storage_repair_timeout_ms);
    if (cau_node_lost(core, node)) {
        cau_node_fail_attempt(core, node, CAU_WHY_NODE_LOST, ret);
    } else if (core->degraded_count == 0 || core->now >= node->limit) {
        cau_node_enter(core, node, CAU_NODE_SUSPENDING, CAU_WHY_NONE, ret);
    } else if (!cau_rest_too_late(core, node, ret)) {
        node->limit = cau_msec_min(node->limit, cau_rest_deadline(core, node));
    }
}
