/* Random clusters of 1 to 8 nodes with random services, updates and policies. */
#ifndef TESTS_SWARM_CLUSTER_H
#define TESTS_SWARM_CLUSTER_H

#include "scenarios/format/scenario.h"

#define SWARM_LATER_RUNS 3 /* after a bad update, in some clusters */
#define SWARM_NODES_MAX  8u

/* Clusters from the first number on are Patroni's. From the second on, they are those of
 * ordinary.py, which needs Pacemaker's scheduler and the top of the checkout as the working
 * directory. */
#define SWARM_FIRST_PATRONI  UINT64_C(1000000000000000)
#define SWARM_FIRST_ORDINARY UINT64_C(2000000000000000)

/* The same one for the same number. It has no requests or faults but what its policy needs. */
struct scenario *swarm_cluster(uint64_t number);
/* The same, and the JSON that it was read from (malloc'd). */
struct scenario *swarm_cluster_with_text(uint64_t number, char **ret_text);

/* A first coordinator of this name stands for the self-updating role. In the swarm, though not in
 * `caucus simulate`, it hands the run over before the turn of its own node. */
#define SWARM_ROLE "role"

#endif
