/* Starts SimGrid with the scenario's platform. Part of the SimGrid module. */
#ifndef SIM_SIMGRID_SETUP_H
#define SIM_SIMGRID_SETUP_H

#include "sim/engine/engine.h"
#include "sim/engine/simgrid_compat.h"

/* See sim_simgrid_check(). SimGrid must not have been started in this process. */
char *sim_setup_check_platform(const struct scenario *scenario);

/* Starts SimGrid, which a process can do once, and loads the platform. `factory` may be NULL.
 * Returns NULL, or an error message (malloc'd). */
char *sim_setup_simgrid(const struct scenario *scenario, const char *factory);

/* Returns the hosts of all places (malloc'd), with NULL for those that the platform lacks. */
sg_host_t *sim_setup_hosts(const struct scenario *scenario);

#endif
