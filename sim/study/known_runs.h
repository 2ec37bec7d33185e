/* Recognizes a run that would go exactly as an earlier one, so that it need not be simulated.
 *
 * A run depends on its number only through its draws. Where all durations are fixed, most draws
 * only decide whether something fails, or when a fault would be due. If each such draw of an
 * earlier run has the same effect under another number, both runs have the same events and the same
 * figures. */
#ifndef SIM_KNOWN_RUNS_H
#define SIM_KNOWN_RUNS_H

#include "sim/study/meter/measure.h"
#include "sim/world/chance.h"

/* The runs of one scenario and seed. Processes that are forked later share them, and may use them
 * at the same time. Each run has a row of `row_size` bytes. */
struct sim_known_runs *sim_known_runs_new(const struct scenario *scenario, uint64_t seed,
                                          size_t row_size);
void sim_known_runs_free(struct sim_known_runs *known);

/* Returns the row of a known run that goes as this one would, or NULL. */
const void *sim_known_runs_find(const struct sim_known_runs *known, uint64_t number);

/* Returns an empty log, for the options of the next run. */
struct sim_draw_log *sim_known_runs_log(struct sim_known_runs *known);

/* Adds the finished run that had that log, unless no other run can be the same or there is no
 * space. */
void sim_known_runs_add(struct sim_known_runs *known, const struct sim_measurement *run,
                        const void *row);

#endif
