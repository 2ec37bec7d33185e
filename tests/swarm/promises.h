/* Checks promises.def against the table of options and against what a series has judged. */
#ifndef TESTS_SWARM_PROMISES_H
#define TESTS_SWARM_PROMISES_H

#include "sim/checker/checker.h"

/* By option and rule: was the rule judged in a run in which the option was not at its default? */
struct option_coverage {
    bool judged[CAU_OPTIONS_MAX][SIM_RULES];
};

void promises_note_run(struct option_coverage *coverage, const struct scenario *scenario,
                       const struct sim_checker_counts *counts);

void promises_add(struct option_coverage *sum, const struct option_coverage *more);

/* Prints the gaps, and returns their number. Reads files relative to the top of the checkout. */
unsigned promises_check(const struct option_coverage *coverage);

#endif
