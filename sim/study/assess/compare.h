/* Simulates variants of one scenario under the same conditions, as the rows of a choice. */
#ifndef SIM_COMPARE_H
#define SIM_COMPARE_H

#include "sim/study/assess/assess.h"
#include "sim/study/stats/choice.h"
#include "sim/study/verify/costs.h"

struct sim_variant {
    struct scenario *scenario; /* owned */
    /* If the scenario is this one with rarer failures, but with its bad updates; or NULL. The runs
     * with a bad update then count `bad_weight` times as much as their rate says. */
    const struct scenario *at_higher_rates;
    double bad_weight;
    struct sim_estimate estimate;
    struct choice_row row; /* its `sums` are owned */
    uint32_t worst;        /* the service with the most downtime, or CAU_NO_NODE */
    struct sim_assessment assessment;
};

/* Simulates and judges the scenario of each variant, with its engine. The scenarios may differ only
 * in their policy. Returns 0, or < 0 with a message (malloc'd). sim_variant_done is due in any
 * case. */
int sim_variants_run(struct sim_variant *variants, const enum engine_id *engines, uint32_t count,
                     struct sim_estimate_options options, const struct sim_requirements *required,
                     char **reterr_why);
void sim_variant_done(struct sim_variant *variant);

/* Sets the row's worst case by a quick fault search. Returns as sim_variants_run does. */
int sim_variant_search(struct sim_variant *variant, const struct sim_estimate_options *options,
                       char **reterr_why);

struct choice_worst sim_worst_of(const struct verify_costs *costs);

#endif
