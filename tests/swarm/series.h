/* Runs many clusters on all processors, and compares their findings with open.txt. */
#ifndef TESTS_SWARM_SERIES_H
#define TESTS_SWARM_SERIES_H

#include "tests/swarm/open_findings.h"
#include "tests/swarm/swarm.h"

#include <time.h>

struct series {
    const char *name;
    uint32_t count, runs; /* of clusters, and of the runs of each */
    /* The clusters: those of these scenario files under each single fault, or else those with these
     * numbers, or else those from `first` on. */
    char *const *paths;
    const uint64_t *numbers;
    uint64_t first;
    enum engine_id engine;
    const struct cau_decider_ops *decider; /* NULL: the core */
    time_t deadline;                       /* no cluster begins after it; 0: none */
};

struct series_result {
    uint64_t clusters, runs;
    uint64_t known, unknown; /* runs with a finding that open.txt has, and lacks */
    uint64_t harmful;        /* of the unknown ones */
    struct sim_checker_counts counts;
    struct option_coverage options;
};

/* Prints the first run of each kind of finding that `open` lacks, in the order of the clusters, and
 * then a row of the table. The output does not depend on the number of processors. */
void series_run(const struct series *series, const struct open_findings *open,
                struct series_result *ret);

void series_print_heading(void);
void series_print_row(const char *name, const struct series_result *result);

#endif
