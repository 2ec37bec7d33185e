/* A study gives the same rows whether it recognizes a run or simulates it, and chooses its runs by
 * the kind of their bad update. */
#include "sim/study/known_runs.h"
#include "sim/study/sample.h"
#include "tests/lib/unit.h"

#define RUNS 600u
#define SEED 5u

#define CLUSTER                                                                                    \
    "{\"caucus\": 1, \"cluster\": {\"name\": \"c\"}, \"nodes\": 4, \"roles\": [{\"name\": "        \
    "\"a\", \"node\": \"node1\"}, {\"name\": \"b\", \"node\": \"node2\"}], "
#define KERNEL "\"updates\": [{\"id\": \"kernel\", \"restart\": true, \"failure\": 0.05}]"

static const char noisy[] =
    CLUSTER KERNEL ", \"bad_updates\": {\"fails\": 0.05, \"breaks\": 0.1, \"crashes\": 0.05}, "
                   "\"faults\": [{\"kind\": \"no_return\", \"probability\": 0.03}, {\"kind\": "
                   "\"crash\", \"every\": {\"exponential\": {\"mean\": \"10h\"}}, \"repair\": "
                   "\"5m\"}]}";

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

/* Returns how many of the runs were recognized. Each of those must equal its simulation. */
static uint32_t count_recognized(const char *text)
{
    struct scenario *scenario = parse(text);
    struct sim_known_runs *known = sim_known_runs_new(scenario, SEED, sizeof(struct result));
    uint32_t recognized = 0;
    for (uint64_t number = 0; number < RUNS; number++) {
        const void *row = sim_known_runs_find(known, number);
        const struct sim_run_options options = {.scenario = scenario,
                                                .seed = SEED,
                                                .run = number,
                                                .engine = ENGINE_HEAP,
                                                .draws = sim_known_runs_log(known),
                                                .quiet = true};
        char *why = NULL;
        SIM_MEASUREMENT run;
        CU_ASSERT_TRUE_FATAL(sim_measure_run(&run, options, &why));
        if (row == NULL) {
            sim_known_runs_add(known, &run, &run.result);
        }
        CU_ASSERT_TRUE(row == NULL || memcmp(row, run.result.of, sizeof run.result.of) == 0);
        recognized += row != NULL;
    }
    sim_known_runs_free(known);
    scenario_free(scenario);
    return recognized;
}

static void test_runs_with_fixed_durations(void)
{
    CU_ASSERT_EQUAL(count_recognized(CLUSTER "\"updates\": [{\"id\": \"k\"}]}"), RUNS - 1);
    uint32_t recognized = count_recognized(noisy);
    CU_ASSERT_TRUE(recognized > RUNS / 2 && recognized < RUNS * 9 / 10);
}

static void test_runs_with_random_durations(void)
{
    CU_ASSERT_EQUAL(count_recognized(CLUSTER KERNEL ", \"node_defaults\": {\"boot\": "
                                                    "{\"exponential\": {\"mean\": \"2m\"}}}}"),
                    0);
}

static void test_strata(void)
{
    struct scenario *scenario = parse(noisy);
    struct sim_strata strata;
    uint32_t sizes[STATS_STRATA_MAX] = {0};
    scenario->bad_updates.rates[BAD_FAILS] = 0.001;
    sim_strata_init(&strata, scenario, SEED, 77, RUNS);
    for (uint32_t i = 0; i < strata.total; i++) {
        uint32_t number = sim_strata_run(&strata, i);
        CU_ASSERT_TRUE(i < RUNS ? number == i : number > sim_strata_run(&strata, i - 1));
        CU_ASSERT_EQUAL(sim_strata_of(&strata, i), sim_bad_kind_of(scenario, SEED, 77 + number));
        sizes[sim_strata_of(&strata, i)]++;
    }
    for (uint32_t i = 0; i < STATS_STRATA_MAX; i++) {
        CU_ASSERT_EQUAL(sizes[i], strata.stats.sizes[i]);
        CU_ASSERT_TRUE(sizes[i] >= RUNS * strata.stats.weights[i]);
    }
    CU_ASSERT_TRUE(sizes[BAD_FAILS] >= RUNS / 16);
    CU_ASSERT_EQUAL(sizes[BAD_KILLS], 0);
    CU_ASSERT_DOUBLE_EQUAL(strata.stats.weights[BAD_KINDS], 0.849, 1e-9);
    sim_strata_clear(&strata);

    scenario->bad_updates.given = false;
    sim_strata_init(&strata, scenario, SEED, 0, RUNS);
    CU_ASSERT_EQUAL(strata.total, RUNS);
    sim_strata_clear(&strata);
    scenario_free(scenario);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"runs with fixed durations", test_runs_with_fixed_durations},
        {"runs with random durations", test_runs_with_random_durations},
        {"strata", test_strata},
    };
    return UNIT_MAIN("known_runs", tests);
}
