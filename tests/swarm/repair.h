/* What an administrator does by hand, in a simulation that is under way. */
#ifndef TESTS_SWARM_REPAIR_H
#define TESTS_SWARM_REPAIR_H

#include "sim/run/run.h"

/* Ends all faults that have an end, and cancels the faults and requests that are still to come. */
void repair_end_faults(struct sim_world *world);

/* Removes the defects of nodes, updates, plug-ins, scripts and replicas from the scenario of a
 * simulation. It gets its own arrays for that, which repair_clear() frees. */
void repair_scenario(struct scenario *scenario, struct sim_world *world);
void repair_clear(struct scenario *scenario);

uint32_t repair_newest_feature_set(const struct sim_world *world);
/* Upgrades the cluster software of all nodes to the newest that any of them runs. */
void repair_feature_sets(struct sim_world *world);

/* Switches all nodes on, ends the administrator's own standby and maintenance, cleans up failures,
 * and waits until the cluster is calm. Whatever a run has left stays: the lock, marks, holds,
 * suspended nodes, and pending restarts. */
void repair_cluster(struct sim_play *play);

/* Waives the bans of the services that still have no primary, and rebuilds the copies that may have
 * skipped writes. Returns whether there was one of those. */
bool repair_accept_lost_writes(struct sim_world *w);

#endif
