/* See compare.h. */
#include "sim/study/compare.h"

#include "core/shell/owned.h"
#include "sim/engine/memory.h"
#include "sim/study/stats/stats.h"

#include <math.h>
#include <stdlib.h>

#define CONFIDENCE 0.995 /* of one comparison: a table has dozens */

/* A difference matters if it exceeds both: an amount, and a share of the better mean. */
static const struct {
    double amount, share;
} matters[SIM_CRITERIA] = {
    [SIM_BY_QUORUM_LOST] = {0, 0},
    [SIM_BY_SERVICE_LOST] = {0, 0},
    [SIM_BY_NODES_LOST] = {0.05, 0.1},
    [SIM_BY_UNPATCHED] = {0.1, 0.1},
    [SIM_BY_ABORTED] = {0.02, 0.1},
    [SIM_BY_DOWNTIME] = {5 * RESULT_SECOND, 0.1},
    [SIM_BY_EXPOSED] = {RESULT_MINUTE, 0.2},
    [SIM_BY_OVERRUN] = {0.01, 0.1},
    [SIM_BY_DURATION] = {RESULT_MINUTE, 0.02},
};

struct collector {
    struct sim_variant *variant;
    double *lengths; /* of the runs that finished */
    uint32_t finished;
    int64_t *down; /* by service: in the runs in which it was the worst */
};

static void collect(void *ctx, uint32_t run, const struct sim_run_figures *figures)
{
    struct collector *collector = ctx;
    const struct result *result = &figures->result;
    const int64_t *of = result->of;
    bool finished = isfinite(result_through(result));
    bool has_windows = collector->variant->scenario->options.window_count > 0;
    const double values[SIM_CRITERIA] = {
        [SIM_BY_QUORUM_LOST] = of[RESULT_QUORUM_LOSSES] > 0,
        [SIM_BY_SERVICE_LOST] = of[RESULT_SERVICES_LOST] > 0,
        [SIM_BY_NODES_LOST] = figures->lost,
        [SIM_BY_UNPATCHED] = figures->unpatched,
        [SIM_BY_ABORTED] = !finished,
        [SIM_BY_DOWNTIME] = (double)figures->worst_ms,
        [SIM_BY_EXPOSED] = (double)of[RESULT_EXPOSED],
        [SIM_BY_OVERRUN] =
            has_windows && (!finished || of[RESULT_WINDOWS] > 1 || of[RESULT_LATE] > 0),
        [SIM_BY_DURATION] = finished ? result_through(result) : NAN,
    };
    for (uint32_t i = 0; i < SIM_CRITERIA; i++) {
        collector->variant->values[i][run] = values[i];
    }
    if (finished) {
        collector->lengths[collector->finished++] = result_through(result);
    }
    if (figures->worst != CAU_NO_NODE) {
        collector->down[figures->worst] += figures->worst_ms;
    }
}

static void summarize(struct sim_variant *variant, const struct collector *collector)
{
    uint32_t runs = variant->estimate.runs;
    int64_t most = 0;
    for (uint32_t i = 0; i < SIM_BY_DURATION; i++) {
        variant->means[i] = stats_mean(variant->values[i], runs, SIM_CONFIDENCE).value;
    }
    variant->duration = SIM_NEVER;
    variant->means[SIM_BY_DURATION] = 0;
    for (uint32_t i = 0; i < collector->finished; i++) {
        variant->means[SIM_BY_DURATION] += collector->lengths[i] / collector->finished;
    }
    if (collector->finished > 0) {
        double ms =
            stats_quantile(collector->lengths, collector->finished, 0.9, SIM_CONFIDENCE).value;
        variant->duration = (sim_nsec)ms * 1000000;
    }
    variant->worst = CAU_NO_NODE;
    for (uint32_t i = 0; i < variant->scenario->service_count; i++) {
        if (collector->down[i] > most) {
            most = collector->down[i];
            variant->worst = i;
        }
    }
}

int sim_variant_run(struct sim_variant *variant, struct sim_estimate_options options,
                    char **reterr_why)
{
    CAU_OWNED double *lengths = sim_zeroed(options.runs, sizeof *lengths);
    CAU_OWNED int64_t *down = sim_zeroed(variant->scenario->service_count + 1, sizeof *down);
    struct collector collector = {.variant = variant, .lengths = lengths, .down = down};
    for (uint32_t i = 0; i < SIM_CRITERIA; i++) {
        variant->values[i] = sim_zeroed(options.runs, sizeof *variant->values[i]);
    }
    options.scenario = variant->scenario;
    options.each = collect;
    options.ctx = &collector;
    int rc = sim_estimate_make(&variant->estimate, &options, reterr_why);
    if (rc != 0 || (*reterr_why = sim_estimate_defect(&variant->estimate)) != NULL) {
        return -1;
    }
    summarize(variant, &collector);
    return 0;
}

void sim_variant_done(struct sim_variant *variant)
{
    for (uint32_t i = 0; i < SIM_CRITERIA; i++) {
        free(variant->values[i]);
    }
    sim_estimate_done(&variant->estimate);
    scenario_free(variant->scenario);
}

bool sim_variant_is_worse(const struct sim_variant *a, const struct sim_variant *b,
                          enum sim_criterion criterion)
{
    uint32_t runs = a->estimate.runs;
    CAU_OWNED double *differences = sim_zeroed(runs, sizeof *differences);
    for (uint32_t i = 0; i < runs; i++) {
        double difference = a->values[criterion][i] - b->values[criterion][i];
        differences[i] = isnan(difference) ? 0 : difference;
    }
    struct stats_interval more = stats_mean(differences, runs, 2 * CONFIDENCE - 1);
    return more.low > 0 && more.value > matters[criterion].amount &&
           more.value > matters[criterion].share * b->means[criterion];
}

static bool is_left(const struct sim_variant *variant)
{
    return variant->eligible && variant->beaten_in == SIM_CRITERIA;
}

static void rule_out(struct sim_variant *variants, uint32_t count, enum sim_criterion criterion)
{
    const struct sim_variant *best = NULL;
    for (uint32_t i = 0; i < count; i++) {
        if (is_left(&variants[i]) &&
            (best == NULL || variants[i].means[criterion] < best->means[criterion])) {
            best = &variants[i];
        }
    }
    for (uint32_t i = 0; best != NULL && i < count; i++) {
        if (is_left(&variants[i]) && sim_variant_is_worse(&variants[i], best, criterion)) {
            variants[i].beaten_in = (uint8_t)criterion;
        }
    }
}

uint32_t sim_variants_choose(struct sim_variant *variants, uint32_t count)
{
    uint32_t choice = count;
    for (uint32_t i = 0; i < count; i++) {
        variants[i].beaten_in = SIM_CRITERIA;
    }
    for (uint32_t criterion = 0; criterion < SIM_CRITERIA; criterion++) {
        rule_out(variants, count, (enum sim_criterion)criterion);
    }
    for (uint32_t i = 0; i < count; i++) {
        choice = is_left(&variants[i]) && (choice == count || variants[i].preferred) ? i : choice;
    }
    return choice;
}
