/* How many nodes may be out at once, and whether the cluster fits into memory. */
#ifndef SIM_ROOM_H
#define SIM_ROOM_H

#include "scenarios/format/scenario.h"

/* As many nodes of the cluster, those with the fewest votes, as the core's guard lets be out at
 * once, with all that are online there and nothing else wrong, whatever min_spare_votes is. */
uint32_t sim_room(const struct scenario *scenario);

/* A sentence (malloc'd) where the policy's max_parallel_nodes is more, which is rarely meant, or
 * where its min_spare_votes allows fewer or cannot be kept; NULL: none of these, or there are no
 * more nodes to be updated. */
char *sim_room_note(const struct scenario *scenario);

/* Why the simulator has no memory for the scenario (malloc'd), or NULL. */
char *sim_too_large(const struct scenario *scenario);

#endif
