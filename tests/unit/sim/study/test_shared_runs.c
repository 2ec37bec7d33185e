/* Policies and rates that share runs get the results that they would get alone. */
#include "core/util/owned.h"
#include "sim/study/estimate.h"
#include "sim/study/meter/measure.h"
#include "sim/study/shared_runs.h"
#include "tests/lib/unit.h"

constexpr uint32_t RUNS = 200;
constexpr uint64_t SEED = 5;

static const char noisy[] =
    "{\"caucus\": 1, \"cluster\": {\"name\": \"c\"}, \"nodes\": 5, \"node_defaults\": {\"boot\": "
    "{\"lognormal\": {\"median\": \"2m\", \"sigma\": 0.5}}}, \"roles\": [{\"name\": \"a\", "
    "\"node\": \"node1\"}, {\"name\": \"b\", \"node\": \"node2\"}], \"updates\": [{\"id\": "
    "\"kernel\", \"restart\": true, \"failure\": 0.04}], \"bad_updates\": {\"fails\": 0.02, "
    "\"kills\": 0.02, \"crashes\": 0.02}, \"faults\": [{\"kind\": \"no_return\", \"probability\": "
    "0.04}, {\"kind\": \"crash\", \"every\": {\"exponential\": {\"mean\": \"15h\"}}, \"repair\": "
    "{\"exponential\": {\"mean\": \"15m\"}}}]}";

static struct scenario *read_with(const char *first, const char *second)
{
    const char *const settings[] = {first, second};
    const struct scenario_over over = {.settings = settings, .setting_count = 2};
    char *why = nullptr;
    struct scenario *scenario = scenario_read(noisy, strlen(noisy), &over, &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
    return scenario;
}

static void keep_result(void *ctx, uint32_t index, const struct sim_run_figures *figures)
{
    if (index < RUNS) {
        ((struct result *)ctx)[index] = figures->result;
    }
}

static uint32_t count_stored(const struct scenario *scenario, const struct scenario *rates)
{
    const struct sim_sample sample = {.engine = ENGINE_HEAP, .seed = SEED};
    const struct sim_cell cell = {.scenario = (struct scenario *)scenario};
    const struct sim_run_key key = sim_run_key_of(&sample, &cell, rates);
    uint32_t count = 0;
    for (uint32_t i = 0; i < RUNS; i++) {
        count += sim_shared_runs_find(&key, i) != nullptr;
    }
    return count;
}

/* Checks each run against its own simulation. Returns how many were stored before. */
static uint32_t check_runs(const struct scenario *scenario, const struct scenario *at_higher_rates)
{
    static struct result results[RUNS];
    const struct sim_estimate_options options = {.scenario = scenario,
                                                 .at_higher_rates = at_higher_rates,
                                                 .engine = ENGINE_HEAP,
                                                 .seed = SEED,
                                                 .runs = RUNS,
                                                 .jobs = 2,
                                                 .each = keep_result,
                                                 .ctx = results};
    CAU_AT_END(sim_estimate_done) struct sim_estimate estimate;
    CAU_OWNED char *why = nullptr;
    uint32_t shared = count_stored(scenario, at_higher_rates);
    CU_ASSERT_EQUAL_FATAL(sim_estimate_make(&estimate, &options, &why), 0);
    for (uint32_t i = 0; i < RUNS; i++) {
        const struct sim_run_options alone = {
            .scenario = scenario, .seed = SEED, .run = i, .engine = ENGINE_HEAP, .quiet = true};
        SIM_MEASUREMENT run;
        CU_ASSERT_TRUE_FATAL(sim_measure_run(&run, alone, &why));
        CU_ASSERT_TRUE(memcmp(run.result.of, results[i].of, sizeof run.result.of) == 0);
    }
    return shared;
}

static uint32_t check_policy(const char *first, const char *second)
{
    struct scenario *scenario = read_with(first, second);
    uint32_t shared = check_runs(scenario, nullptr);
    scenario_free(scenario);
    return shared;
}

static void test_limits(void)
{
    static const char *const limits[] = {"max_failed_nodes=1", "max_failed_nodes=0",
                                         "max_lost_nodes=0", "max_retries_per_node=0",
                                         "max_retries_per_node=1"};
    static const char *const others[] = {"max_parallel_nodes=1", "max_parallel_nodes=2",
                                         "canary=1"};
    for (size_t i = 0; i < ARRAY_SIZE(others); i++) {
        CU_ASSERT_EQUAL(check_policy("max_failed_nodes=3", others[i]), 0);
        for (size_t k = 0; k < ARRAY_SIZE(limits); k++) {
            CU_ASSERT_TRUE(check_policy(limits[k], others[i]) > RUNS / 3);
        }
    }
}

static void test_lower_rates(void)
{
    struct scenario *usual = read_with("soak=1m", "max_failed_nodes=1");
    struct scenario *rare = read_with("soak=1m", "max_failed_nodes=1");
    scenario_scale_rates(rare, 0.1);
    rare->bad_updates = usual->bad_updates;
    CU_ASSERT_EQUAL(check_policy("soak=1m", "max_failed_nodes=2"), 0);
    CU_ASSERT_TRUE(check_runs(rare, usual) > RUNS / 3);
    scenario_free(usual);
    scenario_free(rare);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"limits", test_limits},
        {"lower rates", test_lower_rates},
    };
    sim_shared_runs_enable();
    return UNIT_MAIN("shared_runs", tests);
}
