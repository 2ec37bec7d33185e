/* See compare.h. */
#include "sim/study/assess/compare.h"

#include "core/util/alloc.h"
#include "core/util/owned.h"

#include <math.h>
#include <stdlib.h>

struct collector {
    struct sim_variant *variant;
    int64_t *down; /* by service: in the runs in which it was the worst */
};

static void collect(void *ctx, uint32_t index, const struct sim_run_figures *figures)
{
    struct collector *collector = ctx;
    const struct result *result = &figures->result;
    const struct sim_strata *strata = &collector->variant->estimate.strata;
    for (enum measure i = 0; i < MEASURES; i++) {
        float **values = &collector->variant->row.values[i];
        *values = *values != NULL ? *values : xcalloc(strata->total, sizeof **values);
        (*values)[index] = (float)measure_of(i, result);
    }
    if (index < strata->plain && result->of[RESULT_SERVICES_LOST] == 0) {
        collector->down[result->worst_service] += result->of[RESULT_WORST_DOWN];
    }
}

static void summarize(struct sim_variant *variant, const int64_t *down)
{
    sim_nsec duration = sim_estimate_length(&variant->estimate, MEASURE_DURATION_QUANTILE);
    int64_t most = 0;
    variant->row.runs = variant->estimate.strata.total;
    variant->row.strata = &variant->estimate.strata.stats;
    choice_average(&variant->row);
    variant->row.figures[MEASURE_DURATION] =
        duration == SIM_NEVER ? INFINITY : (double)duration / 1e6;
    if (variant->scenario->options.window_count == 0) {
        variant->row.figures[MEASURE_OVERRUN] = NAN;
    }
    variant->worst = CAU_NO_NODE;
    for (uint32_t i = 0; i < variant->scenario->service_count; i++) {
        if (down[i] > most) {
            most = down[i];
            variant->worst = i;
        }
    }
}

int sim_variant_run(struct sim_variant *variant, struct sim_estimate_options options,
                    const struct sim_requirements *required, char **reterr_why)
{
    CAU_OWNED int64_t *down = xcalloc(variant->scenario->service_count + 1, sizeof *down);
    struct collector collector = {variant, down};
    options.scenario = variant->scenario;
    options.each = collect;
    options.ctx = &collector;
    int rc = sim_estimate_make(&variant->estimate, &options, reterr_why);
    if (rc != 0) {
        return rc;
    }
    summarize(variant, down);
    rc = sim_assess_sample(&variant->assessment, &options, &variant->estimate, reterr_why);
    return rc != 0 ? rc
                   : sim_assess_worst(&variant->assessment, &options, required, false, reterr_why);
}

struct choice_worst sim_worst_of(const struct verify_costs *costs)
{
    struct choice_worst worst = {.known = true};
    for (uint32_t i = 0; i < costs->count; i++) {
        worst.quorum_lost += costs->list[i].quorum_lost;
        worst.service_lost += costs->list[i].service_lost;
        worst.downtime = fmax(worst.downtime, (double)costs->list[i].down / 1e6);
    }
    return worst;
}

int sim_variant_search(struct sim_variant *variant, const struct sim_estimate_options *options,
                       char **reterr_why)
{
    struct verify_costs costs;
    struct verify_timings timings;
    struct verify_space_options space = sim_quick_search(variant->scenario, options->seed);
    const struct verify_search search = {
        .faults = 1, .jobs = options->jobs, .ctx = &costs, .report = verify_costs_add};
    if (!variant->estimate.took_node_out) {
        return 0;
    }
    space.costs_only = true;
    if (!verify_timings_init(&timings, variant->scenario, &space, &search, reterr_why)) {
        return -1;
    }
    verify_costs_init(&costs, &timings.search.space->catalog);
    int rc = verify_timings_run(&timings, reterr_why);
    variant->row.worst = sim_worst_of(&costs);
    free(costs.list);
    verify_timings_done(&timings);
    return rc;
}

void sim_variant_done(struct sim_variant *variant)
{
    for (enum measure i = 0; i < MEASURES; i++) {
        free(variant->row.values[i]);
    }
    sim_assessment_clear(&variant->assessment);
    sim_estimate_done(&variant->estimate);
    scenario_free(variant->scenario);
}
