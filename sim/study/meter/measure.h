/* The one way in which a command starts a simulated run: with the bad update that the run draws,
 * the checker of invariants, and the meter. Every figure follows from the scenario, the engine, the
 * seed and the run's number alone. */
#ifndef SIM_MEASURE_H
#define SIM_MEASURE_H

#include "sim/checker/checker.h"
#include "sim/run/bad_update.h"
#include "sim/study/meter/meter.h"

/* What a caller can do without, as a set of bits. */
enum sim_measure_omits {
    SIM_MEASURE_ALL = 0,
    SIM_WITHOUT_COSTS = 1 << 0, /* needed for sim_measure_copy */
    SIM_WITHOUT_CHECKER = 1 << 1,
};

/* Points into itself: do not move it. */
struct sim_measurement {
    const struct scenario *scenario; /* with the run's bad update */
    struct sim_play *play;           /* NULL once it is finished */
    struct sim_checker *checker;     /* or NULL; it does not see the aftermath */
    struct sim_meter meter;
    struct sim_outcome outcome; /* these two once it is finished */
    struct result result;

    struct sim_drawn drawn;
    struct sim_watch watch;
    const struct sim_watch *checks, *observer; /* or NULL */
};
#define SIM_MEASUREMENT CAU_AT_END(sim_measure_clear) struct sim_measurement

/* Starts a run. `options.watch` may be NULL, as may any of its functions; it gets each event after
 * the meter. Returns false with a message (malloc'd) as sim_play_begin does. sim_measure_clear is
 * due in any case. */
bool sim_measure_begin(struct sim_measurement *ret, struct sim_run_options options, unsigned omits,
                       char **reterr_why);

/* Copies a run as sim_play_copy does. The copy borrows the bad update from the first original. */
void sim_measure_copy(struct sim_measurement *ret, const struct sim_measurement *from,
                      const struct sim_watch *observer);

/* Plays the rest of the run and its aftermath as sim_play_finish does, and fills in the outcome and
 * the result. */
void sim_measure_finish(struct sim_measurement *run, sim_nsec faults_end);

void sim_measure_clear(struct sim_measurement *run);

/* Begins and finishes a run, and measures everything. */
bool sim_measure_run(struct sim_measurement *ret, struct sim_run_options options,
                     char **reterr_why);

#endif
