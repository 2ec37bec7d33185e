/* Which primary a role follows, according to the scheduler's answers. */
#ifndef SIM_WORLD_PLACEMENT_H
#define SIM_WORLD_PLACEMENT_H

#include "sim/world/truth.h"

/* Returns the promoted role that `role` follows in that place, which may be NONE. Returns NONE if
 * the scheduler separates the two there: another constraint may keep the role down, or it may run
 * without any primary. The role then goes where the place has it. */
uint32_t sim_placement_leader(const struct sim_world *w, uint32_t place, uint32_t role);

/* Does the scheduler start this replica on a spare node in order to promote it, on the way to that
 * place, which may be NONE? A replica that only takes over the node of another one does not count:
 * in the real cluster, the instance there keeps running. */
bool sim_placement_promotes_on_spare(const struct sim_world *w, uint32_t place, uint32_t role);

#endif
