/* Chooses the runs of a study so that rare bad updates are estimated well.
 *
 * The runs with one kind of bad update form a stratum, and so do those without any. The rate of
 * each is known, so each stratum is estimated by itself and weighted by its rate. A study has the
 * plain runs 0 to N - 1, and then later runs that fill up the strata which have too few. All of
 * them are ordinary runs of the seed, which `caucus simulate --run` replays. */
#ifndef SIM_STRATA_H
#define SIM_STRATA_H

#include "scenarios/format/scenario.h"
#include "sim/study/stats/stats.h"

#define SIM_STRATA_SCANNED_MAX 20000000u /* later run numbers; a rarer kind stays short of runs */

/* A stratum is an enum scenario_bad_kind, or BAD_KINDS for no bad update. */
struct sim_strata {
    struct stats_strata stats; /* without `of`; see sim_strata_of */
    uint32_t plain, total;
    uint32_t *later; /* the numbers of the runs after the plain ones */
    uint64_t seed, first;
    double rates[BAD_KINDS];
};

/* Run numbers count from `first`. */
void sim_strata_init(struct sim_strata *ret, const struct scenario *scenario, uint64_t seed,
                     uint64_t first, uint32_t plain);
void sim_strata_clear(struct sim_strata *strata);

/* Weights the same runs as if bad updates were rarer by this factor, which is below 1. */
void sim_strata_reweight(struct sim_strata *strata, double factor);

/* The number of the study's run with this index, from 0 to total - 1. */
static inline uint32_t sim_strata_run(const struct sim_strata *strata, uint32_t index)
{
    return index < strata->plain ? index : strata->later[index - strata->plain];
}

/* The stratum of the study's run with this index. */
uint8_t sim_strata_of(const struct sim_strata *strata, uint32_t index);

/* The number of the study's runs that have a bad update. */
static inline uint32_t sim_strata_bad_runs(const struct sim_strata *strata)
{
    return strata->total - strata->stats.sizes[BAD_KINDS];
}

#endif
