/* How often a series of runs has judged each rule and used each exemption. */
#ifndef TESTS_SWARM_COUNTS_H
#define TESTS_SWARM_COUNTS_H

#include "sim/checker/checker.h"

void counts_add(struct sim_checker_counts *sum, const struct sim_checker_counts *more);
void counts_print(const struct sim_checker_counts *counts);

/* Each prints the gaps that it finds, and returns their number. */
unsigned counts_check_rules(const struct sim_checker_counts *counts);
unsigned counts_check_exemptions(const struct sim_checker_counts *counts);

const char *rule_name(enum sim_rule rule);

/* Prints each known limit that a series has met too often, and returns their number. A cluster that
 * meets a limit does so in most of its runs, so each ceiling is raised by the runs of two. */
unsigned counts_check_ceilings(const struct sim_checker_counts *counts, uint64_t runs,
                               uint32_t runs_per_cluster);

#endif
