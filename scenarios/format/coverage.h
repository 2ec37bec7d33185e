/* What `caucus capture --nodes-out` can add to a capture, and the refusals that the model cannot
 * apply. */
#ifndef SCENARIO_COVERAGE_H
#define SCENARIO_COVERAGE_H

#include "core/util/json.h"
#include "scenarios/format/scenario.h"

#define SCENARIO_SETS_MAX 5000 /* of one size; each answer keeps a CIB in memory */

/* Would scenario_placement_is_unasked be false after a capture with that flag? */
bool scenario_placement_can_be_asked(const struct scenario *scenario, uint32_t nodes_out);

/* Do the options `exclude` and `nodes` keep the node out of a run? */
bool scenario_leaves_out(const struct cau_options *options, const char *node);

/* Does a finding of `caucus check` refuse a real run with the scenario's options, but not a
 * simulated one? */
bool scenario_lacks_refusal(const struct scenario *scenario, const cJSON *finding);

/* Returns those in the scenario's `check`, each as "NODE: MESSAGE [RULE]", malloc'd; or NULL. */
char *scenario_list_lacking_refusals(const struct scenario *scenario);

#endif
