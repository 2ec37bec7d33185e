/* Checks that a run does no harm that doing nothing would have avoided (S93).
 *
 * The harm is the promotion of an outdated replica, or a loss of quorum. If a run has one after a
 * fault, its scenario is simulated again. This time all coordinators stop acting at the last fault
 * before the harm, and the cluster goes on by itself. The harm must then happen too. For quorum,
 * they stop only once Corosync can have noticed the fault. */
#ifndef TESTS_SWARM_NO_HARM_H
#define TESTS_SWARM_NO_HARM_H

#include "sim/run/run.h"

enum harm { HARM_LOST_WRITES, HARM_LOST_QUORUM, HARMS };

/* What has happened in one simulation. It starts as all zero. */
struct harm_log {
    uint32_t faults; /* so far */
    struct {
        bool happened;
        uint32_t faults_before;
        sim_nsec at;
    } first[HARMS];
};

void harm_log_event(struct harm_log *log, const struct sim_world *world,
                    const struct sim_event *event);

/* Judges the log of a run with these options. Returns whether the rule applied. If it is broken,
 * `finding` says how; otherwise it stays as it is. */
bool no_harm_check(const struct harm_log *log, const struct sim_run_options *options, char *finding,
                   size_t size);

#endif
