/* See compare.h. */
#include "sim/study/compare.h"

#include "core/util/alloc.h"
#include "core/util/owned.h"
#include "sim/study/stats/stats.h"

#include <math.h>
#include <stdlib.h>

#define CONFIDENCE 0.995 /* of one comparison: a table has dozens */

struct collector {
    struct sim_variant *variant;
    int64_t *down; /* by service: in the runs in which it was the worst */
};

static void collect(void *ctx, uint32_t run, const struct sim_run_figures *figures)
{
    struct collector *collector = ctx;
    const struct result *result = &figures->result;
    for (enum measure i = 0; i < MEASURES; i++) {
        collector->variant->values[i][run] = measure_of(i, result);
    }
    collector->down[result->worst_service] += result->of[RESULT_WORST_DOWN];
}

static double finite_mean(const double *values, uint32_t count)
{
    double sum = 0, finite = 0;
    for (uint32_t i = 0; i < count; i++) {
        sum += isfinite(values[i]) ? values[i] : 0;
        finite += isfinite(values[i]) != 0;
    }
    return finite > 0 ? sum / finite : INFINITY;
}

static void summarize(struct sim_variant *variant, const int64_t *down)
{
    sim_nsec duration = sim_estimate_length(&variant->estimate, MEASURE_DURATION_QUANTILE);
    int64_t most = 0;
    for (enum measure i = 0; i < MEASURES; i++) {
        variant->figures[i] = variant->means[i] =
            finite_mean(variant->values[i], variant->estimate.runs);
    }
    variant->figures[MEASURE_DURATION] = duration == SIM_NEVER ? INFINITY : (double)duration / 1e6;
    if (variant->scenario->options.window_count == 0) {
        variant->figures[MEASURE_OVERRUN] = NAN;
    }
    variant->verdict = variant->estimate.verdict;
    variant->worst = CAU_NO_NODE;
    for (uint32_t i = 0; i < variant->scenario->service_count; i++) {
        if (down[i] > most) {
            most = down[i];
            variant->worst = i;
        }
    }
}

int sim_variant_run(struct sim_variant *variant, struct sim_estimate_options options,
                    char **reterr_why)
{
    CAU_OWNED int64_t *down = xcalloc(variant->scenario->service_count + 1, sizeof *down);
    struct collector collector = {variant, down};
    for (enum measure i = 0; i < MEASURES; i++) {
        variant->values[i] = xcalloc(options.runs, sizeof *variant->values[i]);
    }
    options.scenario = variant->scenario;
    options.each = collect;
    options.ctx = &collector;
    int rc = sim_estimate_make(&variant->estimate, &options, reterr_why);
    if (rc == 0) {
        summarize(variant, down);
    }
    return rc;
}

void sim_variant_done(struct sim_variant *variant)
{
    for (enum measure i = 0; i < MEASURES; i++) {
        free(variant->values[i]);
    }
    sim_estimate_done(&variant->estimate);
    scenario_free(variant->scenario);
}

bool sim_variant_is_worse(const struct sim_variant *a, const struct sim_variant *b,
                          enum measure measure)
{
    uint32_t runs = a->estimate.runs;
    if (isnan(a->figures[measure]) || isnan(b->figures[measure])) {
        return false;
    }
    if (a->values[measure] == NULL) {
        return measure_matters(measure, a->means[measure] - b->means[measure], b->means[measure]);
    }
    CAU_OWNED double *differences = xcalloc(runs, sizeof *differences);
    for (uint32_t i = 0; i < runs; i++) {
        double difference = a->values[measure][i] - b->values[measure][i];
        differences[i] = isfinite(difference) ? difference : 0; /* MEASURE_ABORTED has those */
    }
    struct stats_interval more = stats_mean(differences, runs, 2 * CONFIDENCE - 1);
    return more.low > 0 && measure_matters(measure, more.value, b->means[measure]);
}

static bool is_left(const struct sim_variant *variant)
{
    return variant->eligible && variant->beaten_in == MEASURES;
}

static bool beats(const struct sim_variant *a, const struct sim_variant *b, enum measure measure)
{
    return a->means[measure] < b->means[measure] &&
           !(measure < MEASURE_UNPATCHED &&
             measure_owed_to_aborts(measure, a->means[measure], a->means[MEASURE_ABORTED],
                                    b->means[measure], b->means[MEASURE_ABORTED])) &&
           sim_variant_is_worse(b, a, measure);
}

static void rule_out(struct sim_variant *variants, uint32_t count, enum measure measure)
{
    for (uint32_t i = 0; i < count; i++) {
        for (uint32_t k = 0; k < count && is_left(&variants[i]); k++) {
            if (variants[k].eligible && variants[k].beaten_in >= measure &&
                beats(&variants[k], &variants[i], measure)) {
                variants[i].beaten_in = (uint8_t)measure;
            }
        }
    }
}

uint32_t sim_variants_choose(struct sim_variant *variants, uint32_t count)
{
    enum sim_verdict best = SIM_FAIL;
    uint32_t choice = count;
    for (uint32_t i = 0; i < count; i++) {
        best = variants[i].verdict < best ? variants[i].verdict : best;
    }
    for (uint32_t i = 0; i < count; i++) {
        variants[i].eligible = variants[i].verdict == best;
        variants[i].beaten_in = MEASURES;
    }
    for (enum measure measure = 0; measure < MEASURES; measure++) {
        rule_out(variants, count, measure);
    }
    for (uint32_t i = 0; i < count; i++) {
        choice = is_left(&variants[i]) && (choice == count || variants[i].preferred) ? i : choice;
    }
    return choice;
}
