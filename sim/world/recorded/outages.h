/* Looks up the recorded outages of a failure trace. All times count from the trace's beginning. */
#ifndef SIM_OUTAGES_H
#define SIM_OUTAGES_H

#include "sim/world/chance.h"

/* Where a run starts in the trace: at its `offset`, or else at a whole second that is drawn. It is
 * the same for all nodes, so that outages which came together stay together. */
sim_nsec sim_trace_offset(const struct scenario_trace *trace, const struct sim_chance *chance);

/* The start of the node's first outage after `at`, or SIM_NEVER. */
sim_nsec sim_outage_next(const struct scenario_trace *trace, uint32_t node, sim_nsec at);

/* The latest end of the node's outages that are in progress at `at`, or -1 if none is. */
sim_nsec sim_outage_end(const struct scenario_trace *trace, uint32_t node, sim_nsec at);

#endif
