/* Many runs on several processes, each measured: the one sampler of all that counts runs.
 *
 * Runs belong to cells: what one has in common with the others of its cell is made once in each
 * process. What a run gives depends on its cell and number alone, so a run that is known to go as
 * an earlier one is not simulated (known_runs.h, shared_runs.h). */
#ifndef SIM_SAMPLE_H
#define SIM_SAMPLE_H

#include "core/driver/turn.h"
#include "sim/program/program.h"
#include "sim/study/pool.h"
#include "sim/study/requirement.h"
#include "sim/study/strata.h"

#define SIM_COURSE_MAX 256u

/* Policies that are compared run by run all get so many runs before any gets more. Only those are
 * kept in memory. */
#define SIM_BLOCK_RUNS 4096u

/* One run. */
struct sim_run_figures {
    struct result result;                      /* must be first */
    uint32_t done_count, done[SIM_COURSE_MAX]; /* with `courses`: when nodes got their result, ms */
};

/* One run, with `explains`. */
struct sim_explained_run {
    struct result result;              /* must be first */
    char violation[PROGRAM_ERROR_MAX]; /* the first one, or "" */
};

struct sim_cell {
    struct scenario *scenario; /* taken over, unless it is lent */
    bool lent;
    const struct cau_decider_ops *decider; /* NULL: the core */
    uint64_t first;                        /* its run 0 meets what run `first` of the seed does */
    const struct sim_strata *strata;       /* numbers the runs after the plain ones; or NULL */
    /* The same scenario and bad updates, with higher rates of all other failures; or NULL. */
    const struct scenario *at_higher_rates;
};

struct sim_sample {
    void *ctx;
    enum engine_id engine;
    uint64_t seed;
    const struct sim_requirement *requirements; /* for each result's `down_too_long` */
    uint32_t requirement_count;
    uint32_t jobs;                     /* processes, at least 1 */
    const volatile sig_atomic_t *stop; /* as in struct sim_pool, and so is `next` */
    bool (*next)(void *ctx, struct sim_task *ret);
    /* In a worker: fills `ret`, which is all zero. Or false, with a sentence (malloc'd). */
    bool (*open)(void *ctx, uint32_t cell, struct sim_cell *ret, char **reterr_why);
    /* The first so many cells are opened before the workers start, and stay open. No worker then
     * simulates a run that another one knows. */
    uint32_t shared_cells;
    bool courses; /* each result is the start of a struct sim_run_figures */
    /* Each result is the start of a struct sim_explained_run. A program needs this, because its
     * error must fit in a row. Not with `courses`. */
    bool explains;
    /* Memory shared with the workers, for the downtime of each service (ms) in each of the first
     * `detailed` runs. */
    int64_t *service_down;
    uint32_t detailed;
    /* Here: as in struct sim_pool. */
    bool (*took)(void *ctx, uint32_t cell, uint64_t run, const struct result *result,
                 char **reterr_why);
};

/* As sim_pool_run. */
int sim_sample_run(const struct sim_sample *sample, char **reterr_why);

#endif
