/* See compare.h. */
#include "sim/study/assess/compare.h"

#include "core/util/alloc.h"
#include "core/util/owned.h"

#include <math.h>
#include <stdlib.h>
#include <sys/param.h>

/* The runs that all variants are simulating. */
struct block {
    uint32_t first, end;     /* their indexes */
    uint32_t width;          /* the number of variants */
    struct choice_run *runs; /* by run, and then by variant */
};

struct collector {
    struct sim_estimate_options options;
    struct block *block;
    bool counts_lag;
    uint32_t index; /* of the variant */
    int64_t *down;  /* by service: in the runs in which it was the worst */
};

static struct choice_run *block_at(const struct block *block, uint32_t index)
{
    return block->runs + (size_t)(index - block->first) * block->width;
}

static void collect(void *ctx, uint32_t index, const struct sim_run_figures *figures)
{
    struct collector *collector = ctx;
    const struct result *result = &figures->result;
    struct choice_run *run = block_at(collector->block, index) + collector->index;
    for (enum measure i = 0; i < MEASURES; i++) {
        run->values[i] = (float)measure_of(i, result);
    }
    if (collector->counts_lag) {
        run->values[MEASURE_WRITES_LOST] = (float)result->of[RESULT_WRITES_LOST];
    }
    if (index < collector->options.runs && result->of[RESULT_SERVICES_LOST] == 0) {
        collector->down[result->worst_service] += result->of[RESULT_WORST_DOWN];
    }
}

/* Results arrive in any order. They are summed in that of their indexes, so that the number of
 * processes cannot change the rounding. */
static int run_block(struct sim_variant *variants, const struct collector *collectors,
                     const struct block *block, char **reterr_why)
{
    for (uint32_t i = 0; i < block->width; i++) {
        struct sim_variant *variant = &variants[i];
        uint32_t end = MAX(block->first, MIN(block->end, variant->estimate.strata.total));
        int rc = sim_estimate_add(&variant->estimate, &collectors[i].options, block->first, end,
                                  reterr_why);
        if (rc != 0) {
            return rc;
        }
        for (uint32_t run = block->first; run < end; run++) {
            choice_sums_add(variant->row.sums, sim_strata_of(&variant->estimate.strata, run),
                            block_at(block, run));
        }
    }
    return 0;
}

static void summarize(struct sim_variant *variant, const int64_t *down)
{
    int64_t most = 0;
    variant->row.runs = variant->estimate.strata.total;
    variant->row.strata = &variant->estimate.strata.stats;
    choice_average(&variant->row);
    variant->row.stops = variant->estimate.stops;
    variant->row.figures[MEASURE_DURATION] = sim_lengths_figure(&variant->estimate.lengths);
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

static int finish(struct sim_variant *variant, const struct collector *collector, char **reterr_why)
{
    struct sim_estimate_options options = collector->options;
    options.each = NULL;
    int rc = sim_estimate_finish(&variant->estimate, &options, reterr_why);
    if (rc != 0) {
        return rc;
    }
    summarize(variant, collector->down);
    rc = sim_assess_sample(&variant->assessment, &options, &variant->estimate, reterr_why);
    return rc != 0 ? rc
                   : sim_assess_worst(&variant->assessment, &options, &variant->required, false,
                                      reterr_why);
}

struct sim_estimate_options sim_variant_options(const struct sim_variant *variant,
                                                struct sim_estimate_options options)
{
    options.scenario = variant->scenario;
    options.at_higher_rates = variant->at_higher_rates;
    options.requirements = variant->required.sampled;
    options.requirement_count = variant->required.sampled_count;
    options.again = variant->again;
    return options;
}

int sim_variants_run(struct sim_variant *variants, const enum engine_id *engines, uint32_t count,
                     struct sim_estimate_options options, char **reterr_why)
{
    CAU_OWNED struct collector *collectors = xcalloc(count, sizeof *collectors);
    struct block block = {.width = count};
    uint32_t total = 0;
    options.least_share = MEASURE_DURATION_QUANTILE;
    options.each = collect;
    for (uint32_t i = 0; i < count; i++) {
        options = sim_variant_options(&variants[i], options);
        options.engine = engines[i];
        options.ctx = &collectors[i];
        collectors[i] =
            (struct collector){options, &block, variants[i].counts_lag, i,
                               xcalloc(options.scenario->service_count + 1, sizeof(int64_t))};
        sim_estimate_begin(&variants[i].estimate, &options);
        if (options.at_higher_rates != NULL) {
            sim_strata_reweight(&variants[i].estimate.strata, variants[i].bad_weight);
        }
        variants[i].row.sums = choice_sums_new(i);
        total = MAX(total, variants[i].estimate.strata.total);
    }
    block.runs = xcalloc((size_t)MIN(total, SIM_BLOCK_RUNS) * count, sizeof *block.runs);
    int rc = 0;
    for (; rc == 0 && block.first < total; block.first = block.end) {
        block.end = MIN(block.first + SIM_BLOCK_RUNS, total);
        rc = run_block(variants, collectors, &block, reterr_why);
    }
    free(block.runs);
    for (uint32_t i = 0; i < count; i++) {
        rc = rc != 0 ? rc : finish(&variants[i], &collectors[i], reterr_why);
        free(collectors[i].down);
    }
    return rc;
}

struct choice_worst sim_worst_of(const struct verify_costs *costs)
{
    struct choice_worst worst = {.known = true, .faults = costs->count};
    for (uint32_t i = 0; i < costs->count; i++) {
        worst.by_harm[CHOICE_LOSES_WRITES] += costs->list[i].writes_lost;
        worst.by_harm[CHOICE_ENDS_QUORUM] += costs->list[i].quorum_stays_lost;
        worst.by_harm[CHOICE_ENDS_SERVICE] += costs->list[i].service_lost;
        worst.by_harm[CHOICE_LOSES_QUORUM] += costs->list[i].quorum_lost;
        worst.downtime = fmax(worst.downtime, (double)costs->list[i].down / 1e6);
    }
    return worst;
}

int sim_variant_search(struct sim_variant *variant, const struct sim_estimate_options *options,
                       struct verify_worst *ret, char **reterr_why)
{
    struct verify_costs costs;
    CAU_AT_END(verify_worst_done) struct verify_worst own = {0};
    struct verify_timings *timings = ret != NULL ? &ret->timings : &own.timings;
    struct verify_space_options space = sim_quick_search(variant->scenario, options->seed);
    const struct verify_search search = {
        .faults = 1, .jobs = options->jobs, .ctx = &costs, .report = verify_costs_add};
    if (!variant->estimate.took_node_out) {
        return 0;
    }
    space.costs_only = ret == NULL;
    if (!verify_timings_init(timings, variant->scenario, &space, &search, reterr_why)) {
        return -1;
    }
    verify_costs_init(&costs, &timings->search.space->catalog);
    int rc = verify_timings_run(timings, reterr_why);
    variant->row.worst = sim_worst_of(&costs);
    free(costs.list);
    return rc != 0 || ret == NULL ? rc : verify_worst_conclude(ret, options->subject, reterr_why);
}

void sim_variant_done(struct sim_variant *variant)
{
    free(variant->row.sums);
    sim_assessment_clear(&variant->assessment);
    sim_estimate_done(&variant->estimate);
    scenario_free(variant->scenario);
}
