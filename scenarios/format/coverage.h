/* What `caucus capture --nodes-out` can add to a capture. */
#ifndef SCENARIO_COVERAGE_H
#define SCENARIO_COVERAGE_H

#include "scenarios/format/scenario.h"

#define SCENARIO_SETS_MAX 5000 /* of one size; each answer keeps a CIB in memory */

/* Would scenario_placement_is_unasked be false after a capture with that flag? */
bool scenario_placement_can_be_asked(const struct scenario *scenario, uint32_t nodes_out);

#endif
