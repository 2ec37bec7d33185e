/* CAU's defaults: the core, which is that behaviour, with the options that Invoke-CauRun has where
 * none is given.
 *
 * From its documents (Invoke-CauRun, Windows Server 2025; core/SPEC.md has the rules one by one):
 * one node at a time, fewest roles first; three retries a node; a run stops after more failed nodes
 * than a third; 15 minutes for a restart; drain, quorum guard, failback, a lock.
 * It guards no services, keeps no marks, and never stops the cluster software for an installation.
 * Assumed: nothing. What the policy says besides, node order and sites included, is not looked at,
 * only which nodes are left out of the run. */
#include "core/caucus.h"
#include "core/cli/options.h"
#include "core/util/owned.h"
#include "sim/rivals/all.h"

#include <errno.h>

static int usual_policy(uint32_t node_count, struct cau_policy *ret)
{
    struct cau_options options;
    CAU_OWNED char *why = NULL;
    cau_options_init(&options);
    int rc = cau_options_fit(&options, node_count, &why);
    *ret = options.policy;
    ret->recover_limit_ms = 0;
    ret->retry_suspects = true;
    ret->stop_stack = CAU_STOP_STACK_NEVER;
    ret->restart = (uint8_t)cau_options_restart(&options, false);
    cau_options_done(&options);
    return rc;
}

static int init(void *state, const struct cau_plan *plan, const void *settings,
                const char **reterr_why)
{
    struct cau_plan usual = *plan;
    CAU_OWNED struct cau_plan_node *nodes = xmemdup(plan->nodes, plan->node_count, sizeof *nodes);
    (void)settings;
    if (usual_policy(plan->node_count, &usual.policy) < 0) {
        *reterr_why = "the default options do not fit the cluster";
        return -EINVAL;
    }
    for (uint32_t i = 0; i < plan->node_count; i++) {
        nodes[i].order = nodes[i].site_order = CAU_UNORDERED;
    }
    usual.nodes = nodes;
    return cau_decider_core.init(state, &usual, NULL, reterr_why);
}

const struct rival rival_cau = {
    .name = "cau",
    .what = "Windows' Cluster-Aware Updating, simulated as Caucus with CAU's defaults",
    .init = init,
};
