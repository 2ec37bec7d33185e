/* A simulated run as a Paje trace, the format of SimGrid's tools such as pj_dump and ViTE. */
#ifndef SIM_PAJE_H
#define SIM_PAJE_H

#include "sim/run/run.h"

/* Returns the text (malloc'd). The nodes' update states are those in the report of `coordinator`.
 */
char *sim_paje_trace(const struct sim_outcome *outcome, uint32_t coordinator);

#endif
