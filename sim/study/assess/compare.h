/* Simulates variants of one scenario under the same conditions, as the rows of a choice. */
#ifndef SIM_COMPARE_H
#define SIM_COMPARE_H

#include "sim/study/assess/assess.h"
#include "sim/study/stats/choice.h"
#include "sim/study/verify/costs.h"

struct sim_variant {
    struct scenario *scenario;        /* owned */
    struct sim_requirements required; /* parsed for that scenario */
    struct sim_again again;           /* how a run of it is repeated */
    bool counts_lag; /* lost writes include the usual lag of a replica, which no policy changes */
    /* If the scenario is this one with rarer failures, but with its bad updates; or NULL. The runs
     * with a bad update then count `bad_weight` times as much as their rate says. */
    const struct scenario *at_higher_rates;
    double bad_weight;
    struct sim_estimate estimate;
    struct choice_row row; /* its `sums` are owned */
    uint32_t worst;        /* the service with the most downtime, or CAU_NO_NODE */
    struct sim_assessment assessment;
};

/* Returns `options` with the scenario, the requirements and the command of this variant. */
struct sim_estimate_options sim_variant_options(const struct sim_variant *variant,
                                                struct sim_estimate_options options);

/* Simulates and judges the scenario of each variant, with its engine. Returns 0, or < 0 with a
 * message (malloc'd). sim_variant_done is due in any case. */
int sim_variants_run(struct sim_variant *variants, const enum engine_id *engines, uint32_t count,
                     struct sim_estimate_options options, char **reterr_why);
void sim_variant_done(struct sim_variant *variant);

/* Sets the row's worst case by a quick fault search, and `ret` to all findings unless it is NULL.
 * `ret` starts as all zero. Returns as sim_variants_run does. */
int sim_variant_search(struct sim_variant *variant, const struct sim_estimate_options *options,
                       struct verify_worst *ret, char **reterr_why);

struct choice_worst sim_worst_of(const struct verify_costs *costs);

#endif
