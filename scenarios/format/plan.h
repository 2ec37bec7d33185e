/* From a scenario to what a driver needs: plan and names for one of its coordinators. */
#ifndef SCENARIO_PLAN_H
#define SCENARIO_PLAN_H

#include "core/driver/words.h"
#include "scenarios/format/scenario.h"

struct scenario_plan_update {
    uint64_t id;
    uint32_t index; /* in scenario->updates */
};

/* Stays where it was made: names.data points to it. Borrows the scenario. */
struct scenario_plan {
    struct cau_plan plan;
    struct cau_names names;
    struct cau_plan_node *nodes;
    const char **node_names;
    char **stuck;                         /* by node: roles that cannot leave it */
    const char **service_names;           /* all that may_stop may name */
    char **plugin_names;                  /* of the plan's plug-ins: the second "X" is "X (2)" */
    uint32_t plugin_of[CAU_PLUGINS_MAX];  /* the plan's plug-in to that of the scenario */
    struct scenario_plan_update *updates; /* by rising id */
    const struct scenario *scenario;
};

/* Ids are drawn from (seed, coordinator): each coordinator has a RunId and an OrchestratorGuid of
 * its own, but one that resumes has the OrchestratorGuid of its predecessor. Returns 0, or
 * -EINVAL with a sentence (malloc'd) when the options do not fit the cluster (unknown node in
 * node_order, max_failed_nodes out of range, ...). */
int scenario_plan_init(struct scenario_plan *ret, const struct scenario *scenario,
                       uint32_t coordinator, uint64_t seed, char **reterr_why);
/* The same for a run that keeps no journal: without the policy's digest, unless that is compared.
 */
int scenario_plan_init_quiet(struct scenario_plan *ret, const struct scenario *scenario,
                             uint32_t coordinator, uint64_t seed, char **reterr_why);
void scenario_plan_done(struct scenario_plan *plan);

/* As its plans have it. */
uint32_t scenario_nodes_digest(const struct scenario *scenario);

/* Returns a digest of the options that choose updates and nodes, which is never 0 [SPEC 4.9]. */
uint32_t scenario_selection_digest(const struct cau_options *options);

/* Gives the plan the windows after that moment. Returns 0, or -EINVAL with a sentence: none comes.
 */
int scenario_plan_windows(struct cau_plan *plan, const struct cau_options *options, cau_msec after,
                          char **reterr_why);

/* What cau_options_fit_limits needs: the longest that the move of a role may take. */
cau_msec scenario_longest_move(const struct scenario *scenario);

#endif
