/* CAU's defaults: the core, which is that behaviour, with the options that Invoke-CauRun has where
 * none is given.
 *
 * From its documents (Invoke-CauRun, Windows Server 2025; core/SPEC.md has the rules one by one):
 * one node at a time, fewest roles first; three retries a node; a run stops after more failed nodes
 * than a third; 15 minutes for a restart; drain, quorum guard, failback, a lock.
 * It guards no services, and never stops the cluster software for an installation.
 * Assumed: nothing. What the policy says besides, node order and sites included, is not looked at,
 * only which nodes are left out of the run. */
#include "core/caucus.h"
#include "core/cli/options.h"
#include "core/util/owned.h"
#include "sim/rivals/all.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

static int usual_policy(uint32_t node_count, struct cau_policy *ret)
{
    struct cau_options options;
    CAU_OWNED char *why = NULL;
    int rc = cau_options_init(&options);
    if (rc == 0) {
        rc = cau_options_fit(&options, node_count, &why);
        *ret = options.policy;
        ret->recover_limit_ms = 0;
        ret->stop_stack = CAU_STOP_STACK_NEVER;
        ret->restart = (uint8_t)cau_options_restart(&options, false);
        cau_options_done(&options);
    }
    return rc;
}

static int init(void *state, const struct cau_plan *plan, const void *settings,
                const char **reterr_why)
{
    struct cau_plan usual = *plan;
    CAU_OWNED struct cau_plan_node *nodes = xcalloc(plan->node_count, sizeof *nodes);
    int rc = nodes == NULL ? -ENOMEM : usual_policy(plan->node_count, &usual.policy);
    (void)settings;
    for (uint32_t i = 0; rc == 0 && i < plan->node_count; i++) {
        nodes[i] = plan->nodes[i];
        nodes[i].order = nodes[i].site_order = CAU_UNORDERED;
    }
    usual.nodes = nodes;
    if (rc == 0) {
        rc = cau_decider_core.init(state, &usual, NULL, reterr_why);
    } else {
        *reterr_why = "out of memory";
    }
    return rc;
}

const struct rival rival_cau = {
    .name = "cau",
    .what = "Windows' Cluster-Aware Updating with its defaults: the core, whatever the policy says",
    .init = init,
};
