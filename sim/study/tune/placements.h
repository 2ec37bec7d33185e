/* Tries a sample of the single faults of a policy on several processes, and finds the first
 * placement with each kind of finding. Which one that is does not depend on the processes. */
#ifndef TUNE_PLACEMENTS_H
#define TUNE_PLACEMENTS_H

#include "sim/study/verify/timings.h"

#define TUNE_FINDINGS 2u
#define TUNE_DEFECT   (1u << TUNE_FINDINGS) /* the placement has broken an invariant */

struct tune_sweep {
    struct verify_pass *passes;
    uint32_t pass_count;
    uint64_t budget; /* of each pass, in placements times nodes */
    bool ends_early; /* nothing after the first finding 0 is of interest */
    uint32_t jobs;
    const volatile sig_atomic_t *stop; /* as in struct sim_pool */
    void *ctx;
    /* In a worker: runs the placement, and returns TUNE_DEFECT and a bit for each finding. It may
     * leave out those that are not `wanted`. */
    unsigned (*judge)(void *ctx, struct verify_space *space,
                      const struct verify_placement *placement, unsigned wanted);
    void (*report)(void *ctx, uint64_t runs); /* in the parent, after some runs; may be NULL */
};

struct tune_swept {
    struct {
        struct verify_space *space; /* NULL: no placement has this finding */
        struct verify_placement placement;
    } first[TUNE_FINDINGS]; /* in the first pass that has one, and there at the earliest moment */
    uint64_t tried;         /* exact unless the sweep has ended early */
    bool defect;            /* a placement has broken an invariant, or has crashed */
};

/* Returns as sim_pool_run does. */
int tune_sweep_run(const struct tune_sweep *sweep, struct tune_swept *ret, char **reterr_why);

/* The stride at which so many faults fit into their share of the budget. */
uint64_t tune_stride_for(const struct verify_space *space, uint64_t faults, uint64_t budget);

/* Finds the placement with that number, unless `stride` skips it. Each fault skips other moments,
 * so that together they cover the run. */
bool tune_find_placement(struct verify_space *space, uint64_t number, uint64_t stride,
                         struct verify_placement *ret);

#endif
