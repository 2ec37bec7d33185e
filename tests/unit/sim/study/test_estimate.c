/* The figures of a study with more runs than it keeps in memory. */
#include "core/util/owned.h"
#include "sim/study/assess/compare.h"
#include "sim/study/tune/change.h"
#include "sim/study/tune/limit.h"
#include "tests/lib/unit.h"

#include <math.h>

#define RUNS (2 * SIM_BLOCK_RUNS + 100)

#define CLUSTER                                                                                    \
    "{\"caucus\": 1, \"cluster\": {\"name\": \"c\"}, \"nodes\": 3, "                               \
    "\"roles\": [{\"name\": \"a\", \"node\": \"node1\"}], "

static struct scenario *parse(const char *text)
{
    char *why = NULL;
    struct scenario *scenario = scenario_read(text, strlen(text), NULL, &why);
    if (scenario == NULL) {
        fprintf(stderr, "%s\n", why);
    }
    CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
    return scenario;
}

static struct sim_estimate_options options_for(const struct scenario *scenario, uint32_t runs)
{
    return (struct sim_estimate_options){
        .scenario = scenario, .engine = ENGINE_HEAP, .seed = 5, .runs = runs, .jobs = 2};
}

static double estimate_length(const struct sim_estimate_options *options, double share)
{
    struct sim_estimate estimate;
    char *why = NULL;
    CU_ASSERT_EQUAL_FATAL(sim_estimate_make(&estimate, options, &why), 0);
    double length = (double)sim_estimate_length(&estimate, share);
    sim_estimate_done(&estimate);
    return length;
}

static void test_timed_runs_cover_all_paces(void)
{
    struct scenario *scenario = parse(CLUSTER "\"updates\": [{\"id\": \"tls\"}]}");
    scenario->measured = (struct scenario_measured){.runs = 5, .spread = 0.3};
    struct sim_estimate_options few = options_for(scenario, 1000);
    struct sim_estimate_options many = options_for(scenario, SIM_TIMED_RUNS_MAX * 3 / 2);
    CU_ASSERT_DOUBLE_EQUAL(estimate_length(&many, 0.9) / estimate_length(&few, 0.9), 1, 0.01);
    scenario_free(scenario);
}

/* ---- comparisons in blocks, against the same with all runs in memory ---- */

#define NOISY(policy)                                                                              \
    CLUSTER "\"updates\": [{\"id\": \"kernel\", \"restart\": true, \"failure\": 0.05, "            \
            "\"install\": {\"uniform\": {\"min\": \"1m\", \"max\": \"9m\"}}}], "                   \
            "\"bad_updates\": {\"fails\": 0.002, \"breaks\": 0.02}, \"policy\": {" policy "}}"

static const char *const policies[] = {NOISY("\"max_retries_per_node\": 0"), NOISY("")};

static void keep_result(void *ctx, uint32_t index, const struct sim_run_figures *figures)
{
    ((struct result *)ctx)[index] = figures->result;
}

/* Returns the results of all runs, malloc'd. */
static struct result *simulate_all(struct sim_estimate *ret, const struct scenario *scenario)
{
    struct sim_estimate_options options = options_for(scenario, RUNS);
    char *why = NULL;
    options.jobs = 1; /* which must not matter */
    options.each = keep_result;
    options.ctx = xcalloc((size_t)2 * RUNS, sizeof(struct result));
    CU_ASSERT_EQUAL_FATAL(sim_estimate_make(ret, &options, &why), 0);
    return options.ctx;
}

static bool is_same(double a, double b)
{
    return a == b || (isnan(a) && isnan(b));
}

static void check_measure(const struct sim_variant *variants, struct result *const *results,
                          enum measure measure)
{
    static float values[2][2 * RUNS];
    static uint8_t stratum_of[2 * RUNS];
    const struct sim_strata *strata = &variants[0].estimate.strata;
    struct stats_strata stats = strata->stats;
    struct choice_row rows[2];
    stats.of = stratum_of;
    for (size_t i = 0; i < 2; i++) {
        for (uint32_t run = 0; run < strata->total; run++) {
            stratum_of[run] = sim_strata_of(strata, run);
            values[i][run] = (float)measure_of(measure, &results[i][run]);
        }
        rows[i] = (struct choice_row){.runs = strata->total, .strata = &stats};
        rows[i].values[measure] = values[i];
        choice_average(&rows[i]);
        CU_ASSERT(is_same(variants[i].row.means[measure], rows[i].means[measure]));
    }
    for (size_t i = 0; i < 2; i++) {
        double low = choice_difference(&rows[i], &rows[1 - i], measure, 0.95).low;
        CU_ASSERT_DOUBLE_EQUAL(
            choice_difference(&variants[i].row, &variants[1 - i].row, measure, 0.95).low, low,
            1e-9 * fabs(low));
    }
}

static void test_variants_in_blocks(void)
{
    static struct sim_variant variants[2];
    const enum engine_id engines[] = {ENGINE_HEAP, ENGINE_HEAP};
    struct sim_estimate whole[2];
    struct result *results[2];
    char *why = NULL;
    for (size_t i = 0; i < 2; i++) {
        variants[i].scenario = parse(policies[i]);
        results[i] = simulate_all(&whole[i], variants[i].scenario);
    }
    CU_ASSERT_EQUAL_FATAL(sim_variants_run(variants, engines, 2, options_for(NULL, RUNS), &why), 0);
    CU_ASSERT(variants[0].estimate.strata.total > RUNS);
    CU_ASSERT(choice_difference(&variants[0].row, &variants[1].row, MEASURE_UNPATCHED, 0.95).low >
              0);
    CU_ASSERT(isfinite(variants[1].row.figures[MEASURE_DURATION]));
    for (enum measure measure = 0; measure < MEASURES; measure++) {
        check_measure(variants, results, measure);
    }
    for (size_t i = 0; i < 2; i++) {
        CU_ASSERT_EQUAL(variants[i].row.figures[MEASURE_DURATION],
                        sim_lengths_figure(&whole[i].lengths));
        CU_ASSERT(variants[i].estimate.lengths.count < RUNS / 4);
        sim_variant_done(&variants[i]);
        sim_estimate_done(&whole[i]);
        free(results[i]);
    }
}

static void test_change_in_blocks(void)
{
    struct scenario *before = parse(policies[1]), *after = parse(policies[0]);
    const struct sim_estimate_options options = options_for(after, RUNS);
    const struct tune_limit unpatched = {.measure = MEASURE_UNPATCHED};
    CAU_AT_END(tune_change_clear) struct tune_change change = {0};
    CAU_AT_END(sim_estimate_done) struct sim_estimate whole;
    CAU_OWNED struct result *results = simulate_all(&whole, after);
    char *why = NULL;
    CU_ASSERT_EQUAL_FATAL(tune_change_compare(&change, &options, before, &why), 0);
    uint32_t i = 0;
    while (i < change.count && !streq(change.findings[i].key, "NodesUnpatched")) {
        i++;
    }
    CU_ASSERT_FATAL(i < change.count);
    CU_ASSERT_EQUAL(change.findings[i].effect, TUNE_COST);
    CU_ASSERT_EQUAL(change.findings[i].after,
                    tune_mean(&unpatched, (struct tune_sample){.rows = results, .runs = RUNS}));
    scenario_free(before);
    scenario_free(after);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"the timed runs cover all paces", test_timed_runs_cover_all_paces},
        {"variants in blocks", test_variants_in_blocks},
        {"a change in blocks", test_change_in_blocks},
    };
    return UNIT_MAIN("estimate", tests);
}
