/* The digest of a run in progress; see sim/world/digest.h. */
#ifndef SIM_RUN_DIGEST_H
#define SIM_RUN_DIGEST_H

#include "sim/run/run.h"
#include "sim/world/digest.h"

/* Adds the world and the core. A state has a digest only while a single coordinator is updating
 * nodes, and no other is still to start; returns false otherwise. All faults must have begun. */
bool sim_play_digest(const struct sim_play *play, struct sim_digest *digest);

#endif
