/* Many runs on several processes, each measured: the one sampler of all that counts runs.
 *
 * Runs belong to cells: what one has in common with the others of its cell is made once in each
 * process. What a run gives depends on its cell and number alone. */
#ifndef SIM_SAMPLE_H
#define SIM_SAMPLE_H

#include "sim/study/measure.h"
#include "sim/study/pool.h"

struct sim_cell {
    struct scenario *scenario;             /* taken over */
    const struct cau_decider_ops *decider; /* NULL: the core */
    uint64_t first;                        /* its run 0 meets what run `first` of the seed does */
};

struct sim_sample {
    void *ctx;
    const char *engine;
    uint64_t seed;
    const struct sim_requirement *requirements; /* as in struct sim_measure_options */
    uint32_t requirement_count;
    uint32_t jobs;                     /* processes, at least 1 */
    const volatile sig_atomic_t *stop; /* as in struct sim_pool, and so is `next` */
    bool (*next)(void *ctx, struct sim_task *ret);
    /* In a worker: fills `ret`, which is all zero. Or false, with a sentence (malloc'd). */
    bool (*open)(void *ctx, uint32_t cell, struct sim_cell *ret, char **reterr_why);
    /* In a worker, in place of sim_measure_run: for a row of `row_size` bytes that begins with the
     * result. NULL and 0: the result alone. */
    bool (*measure)(void *ctx, struct sim_measure_options *options, void *row);
    size_t row_size;
    /* Here: as in struct sim_pool. */
    bool (*took)(void *ctx, uint32_t cell, uint64_t run, const struct result *result,
                 char **reterr_why);
};

/* As sim_pool_run. */
int sim_sample_run(const struct sim_sample *sample, char **reterr_why);

#endif
