/* The lines of a forecast that are about services: downtime, restarts in place, the waits of the
 * service guard, and what a simulation cannot know. */
#ifndef SIM_CMD_FORECAST_GUARD_H
#define SIM_CMD_FORECAST_GUARD_H

#include "core/driver/words.h"
#include "core/util/text.h"
#include "sim/study/forecast.h"

/* Each appends whole lines, or none. */
void forecast_append_downtime(struct cau_text *text, const struct scenario *scenario,
                              const struct forecast *forecast);
void forecast_append_waits(struct cau_text *text, const struct scenario *scenario,
                           const struct forecast *forecast, const struct cau_names *names);
void forecast_append_caveats(struct cau_text *text, const struct scenario *scenario,
                             const struct forecast *forecast);

#endif
