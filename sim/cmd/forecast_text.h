/* What a forecast says, in a dozen lines. */
#ifndef SIM_CMD_FORECAST_TEXT_H
#define SIM_CMD_FORECAST_TEXT_H

#include "core/driver/words.h"
#include "core/util/text.h"
#include "core/util/units.h"
#include "sim/study/forecast.h"

#define FORECAST_INDENT "           " /* a line that goes on with the one above */

/* Durations that stand for the others; SIM_NEVER: there is none. */
struct forecast_usual {
    sim_nsec restart, install;
};
struct forecast_usual forecast_usual(const struct scenario *scenario);

void forecast_text(struct cau_text *ret, const struct scenario *scenario,
                   const struct forecast *forecast, const struct cau_names *names,
                   const char *worst_case);

/* A line if the scenario has example failure rates from --assume, and one if its first window is
 * cut short by the start. */
void forecast_append_assumptions(struct cau_text *text, const struct scenario *scenario);

/* The lines about services, in forecast_guard.c. Each appends whole lines, or none. */
void forecast_append_downtime(struct cau_text *text, const struct scenario *scenario,
                              const struct forecast *forecast);
void forecast_append_waits(struct cau_text *text, const struct scenario *scenario,
                           const struct forecast *forecast, const struct cau_names *names);
void forecast_append_caveats(struct cau_text *text, const struct scenario *scenario,
                             const struct forecast *forecast);

#endif
