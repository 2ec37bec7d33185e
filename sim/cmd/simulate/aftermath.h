/* What happens after a simulated run, which the run's own report cannot know. */
#ifndef SIM_CMD_SIMULATE_AFTERMATH_H
#define SIM_CMD_SIMULATE_AFTERMATH_H

#include "sim/study/meter/measure.h"

/* Describes the aftermath of a finished run (malloc'd), or returns NULL if it is uneventful. */
char *aftermath_describe(const struct sim_measurement *run);

/* The report covers only the last of several runs. Returns a malloc'd line about the service that
 * was down longest since the first one began, or NULL if there was one run or no downtime. */
char *aftermath_total_downtime(const struct sim_measurement *run);

#endif
