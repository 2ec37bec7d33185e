/* Replays the typical run of a forecast, once, for everything that a forecast or plan says about
 * it: the order, the failures, the votes, the services and the timeline. */
#ifndef SIM_TYPICAL_H
#define SIM_TYPICAL_H

#include "sim/study/forecast.h"

/* Completes a forecast that was made with these options; its `timeline` only if that is wanted.
 * The replay uses the options' engine in this process, so no later study can use SimGrid. Returns
 * false with a message (malloc'd). */
bool typical_replay(struct forecast *forecast, const struct sim_estimate_options *options,
                    char **reterr_why);

/* For qsort: orders struct forecast_stretch by start, then by index. */
int forecast_compare_stretches(const void *a, const void *b);

#endif
