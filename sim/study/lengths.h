/* The durations of a study's runs, as far as its quantiles need them. */
#ifndef SIM_LENGTHS_H
#define SIM_LENGTHS_H

#include "scenarios/format/scenario.h"
#include "sim/study/stats/result.h"

/* Quantiles of times come from the first runs, so that memory does not grow beyond this many. */
#define SIM_TIMED_RUNS_MAX 100000u

static inline uint32_t sim_timed_runs(uint32_t runs)
{
    return runs < SIM_TIMED_RUNS_MAX ? runs : SIM_TIMED_RUNS_MAX;
}

struct sim_lengths {
    sim_nsec *list; /* SIM_NEVER: the run was aborted */
    uint32_t count, timed;
    uint32_t needed;  /* so many of the longest timed runs decide the lowest quantile */
    sim_nsec longest; /* of all runs */
};

/* No quantile below `least_share` may be asked for, so shorter runs need not be kept. */
void sim_lengths_init(struct sim_lengths *ret, uint32_t runs, double least_share);
void sim_lengths_clear(struct sim_lengths *lengths);

/* Each run from 0 to runs - 1 must be added once, in any order, and then the lengths sorted. */
void sim_lengths_add(struct sim_lengths *lengths, uint32_t run, const struct result *result);
void sim_lengths_sort(struct sim_lengths *lengths);

/* The length that this share of the timed runs does not exceed; for 1, the longest of all. */
sim_nsec sim_lengths_quantile(const struct sim_lengths *lengths, double share);

/* The figure of MEASURE_DURATION in ms, or INFINITY. */
double sim_lengths_figure(const struct sim_lengths *lengths);

#endif
