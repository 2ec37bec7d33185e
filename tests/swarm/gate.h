/* Decides whether a series of the swarm passes.
 *
 * One finding about harm fails it (HARM in sim/checker/rules.def), and so does a crash. The other
 * rules share a ceiling, because new clusters keep finding rare gaps in the model and the checker.
 * The ceiling counts clusters, since an odd one may break a rule in all its runs. */
#ifndef TESTS_SWARM_GATE_H
#define TESTS_SWARM_GATE_H

#include <stdbool.h>
#include <stdint.h>

/* The findings of one series. It starts as all zero. */
struct gate {
    uint64_t harmful_runs;
    uint64_t other_clusters;
    uint64_t last_cluster; /* of those */
};

bool gate_is_harm(const char *finding);

/* Counts a finding. Those of one cluster must follow each other. */
void gate_add(struct gate *gate, uint64_t cluster, const char *finding);

/* Returns how many clusters of a series may have findings other than harm. Code that has five of
 * them in a million runs exceeds that number in under one series of twenty. */
uint64_t gate_ceiling(uint64_t runs);

bool gate_passes(const struct gate *gate, uint64_t runs);

#endif
