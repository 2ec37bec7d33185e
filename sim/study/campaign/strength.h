/* Repeats a campaign at a tenth and at ten times its assumed failure rates, so that the report can
 * say whether its choice holds there. */
#ifndef CAMPAIGN_STRENGTH_H
#define CAMPAIGN_STRENGTH_H

#include "sim/study/campaign/design.h"

#include <signal.h>

#define STRENGTH_CELLS_MAX 100u
#define STRENGTH_RUNS_MAX  2000u /* of a cell */

/* Writes a results.csv into a folder of `dir` for each of sim_rate_scales, unless it is there. Does
 * nothing if no rates are assumed, if the campaign offers no choice, or if it has too many cells.
 * Returns 0, 1 if it was stopped, or < 0 with a message (malloc'd). */
int strength_run(const char *dir, const struct design *design, uint32_t jobs,
                 const volatile sig_atomic_t *stop, char **reterr_why);

#endif
