/* The swarm's part of the release gate. Its seeds are fixed, so it gives the same answer each time.
 */
#ifndef TESTS_SWARM_GATE_H
#define TESTS_SWARM_GATE_H

#include "tests/swarm/series.h"

/* The gate begins with these clusters. swarm.mutants shows that they catch each planted fault. */
#define GATE_CLUSTERS 5000u
#define GATE_RUNS     10u

/* Runs the fixed seeds, the stored findings, and every single fault on the cluster of each. Prints
 * a table, and returns the number of failures. */
uint64_t gate_run(const struct open_findings *open);

/* Replays the stored findings, and returns the number of failures. A scenario must break no rule,
 * unless it is open. Then it must still break the rule that is listed. */
uint64_t gate_replay_findings(const struct open_findings *open);

#endif
