/* Runs random clusters under random faults, and holds each run to the invariants.
 *
 * A seed is CLUSTER.RUN. Run 0 has no fault; runs 1, 2 and 3 have one, two and three, each placed
 * on the course of the run before; run 4 begins again with one. The runs are made in a child
 * process: an assertion costs one run, and another child goes on with the next. */
#ifndef TESTS_SWARM_SWARM_H
#define TESTS_SWARM_SWARM_H

#include "core/driver/turn.h"
#include "tests/swarm/counts.h"
#include "tests/swarm/faults.h"
#include "tests/swarm/promises.h"

#define SWARM_FINDING_MAX 576

struct swarm {
    uint64_t first, clusters;
    uint32_t first_run, runs; /* of each cluster; those before first_run only where needed */
    /* A scenario file, or NULL. Its cluster replaces the random one, and the runs from 1 on have
     * the faults of single_faults.h. They end with the last of those, or at `runs`. */
    const char *path;
    enum engine_id engine;
    const struct cau_decider_ops *decider; /* NULL: the core */
    bool skips_follow_up;                  /* and the comparison with a parallel run: L9 and L10 */
    /* Called in the parent for each run that broke something. False ends the swarm. */
    bool (*found)(void *ctx, uint64_t cluster, uint32_t run, const char *finding);
    void *ctx;
};

struct swarm_result {
    uint64_t runs, broken, hand_overs;
    uint64_t two_alive;                   /* runs with two coordinators alive at once */
    uint64_t sizes[SWARM_NODES_MAX + 1];  /* runs by number of nodes */
    uint64_t faults[PLACED_KINDS];        /* those that happened, by kind */
    uint64_t successors[SUCCESSOR_KINDS]; /* of a coordinator that died */
    struct placement last;                /* of the last run */
    struct sim_checker_counts counts;
    struct option_coverage options;
};

void swarm_run(const struct swarm *swarm, struct swarm_result *ret);

/* Writes the checker's first violation, its first one about harm if that is another, and the
 * labels of further rules about harm. */
void swarm_describe(const struct sim_checker *checker, char ret[SWARM_FINDING_MAX]);

/* The scenario of a seed as JSON; malloc'd. `path` is as in struct swarm. */
char *swarm_scenario(const char *path, uint64_t cluster, uint32_t run,
                     const struct cau_decider_ops *decider);

/* Runs a scenario in a child process. Returns whether it broke something, and what in `ret`. */
bool swarm_try(const char *text, const struct cau_decider_ops *decider,
               char ret[SWARM_FINDING_MAX]);

/* Runs the scenario files that match a pattern, and adds their counts. Prints those that break
 * an invariant, and returns their number. */
unsigned swarm_count_files(const char *pattern, struct sim_checker_counts *counts);

/* Do two findings differ only in times, numbers and nodes? */
bool swarm_same_kind(const char *a, const char *b);

#endif
