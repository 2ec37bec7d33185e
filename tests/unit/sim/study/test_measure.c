/* sim/measure: the numbers of a run are those that its report and its truth tell. */
#include "sim/study/meter/measure.h"
#include "tests/lib/measured.h"
#include "tests/lib/unit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static struct scenario *read(const char *name)
{
    char path[256], *why = NULL;
    snprintf(path, sizeof path, "scenarios/%s.json", name);
    struct scenario *scenario = scenario_read_file(path, NULL, &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
    return scenario;
}

static struct result measure(const struct scenario *scenario, enum engine_id engine, uint64_t seed,
                             uint64_t run)
{
    return measured_result(
        (struct sim_run_options){.scenario = scenario, .engine = engine, .seed = seed, .run = run});
}

static struct result of(const char *name)
{
    struct scenario *scenario = read(name);
    struct result ret = measure(scenario, ENGINE_HEAP, scenario->seed, 0);
    scenario_free(scenario);
    return ret;
}

static void test_a_clean_run(void)
{
    struct result m = of("contoso-fc1");
    CU_ASSERT_EQUAL(m.of[RESULT_OUTCOME], RESULT_SUCCEEDED);
    CU_ASSERT_EQUAL(m.of[RESULT_VIOLATIONS], 0);
    CU_ASSERT_EQUAL(m.of[RESULT_FAULTS], 0);
    CU_ASSERT_EQUAL(m.of[RESULT_QUORUM_LOSSES], 0);
    CU_ASSERT_EQUAL(m.of[RESULT_NO_QUORUM], 0);
    CU_ASSERT_TRUE(m.of[RESULT_RESTARTS] > 0);
    CU_ASSERT_TRUE(m.of[RESULT_SUSPENDED] > 0 && m.of[RESULT_SUSPENDED] < m.of[RESULT_LENGTH] * 4);
    CU_ASSERT_EQUAL(result_events(&m), 0);
}

/* Each ending by the scenario that is about it. */
static void test_endings(void)
{
    static const struct {
        const char *scenario;
        enum result_outcome ending;
        uint32_t events;
    } rows[] = {
        {"nothing-to-do", RESULT_SUCCEEDED, 0},
        {"crash-while-another-is-down", RESULT_PARTIALLY_FAILED,
         1u << CAMPAIGN_PARTIALLY_FAILED | 1u << CAMPAIGN_NODE_FAILED},
        {"stop-request", RESULT_CANCELED, 1u << CAMPAIGN_CANCELED | 1u << CAMPAIGN_NODE_FAILED},
        {"lock-held", RESULT_REFUSED, 1u << CAMPAIGN_REFUSED},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct result m = of(rows[i].scenario);
        CU_ASSERT_EQUAL(m.of[RESULT_OUTCOME], rows[i].ending);
        if (result_events(&m) != rows[i].events) {
            fprintf(stderr, "%s: events are %#x, not %#x\n", rows[i].scenario, result_events(&m),
                    rows[i].events);
        }
        CU_ASSERT_EQUAL(result_events(&m), rows[i].events);
        CU_ASSERT_EQUAL(m.of[RESULT_VIOLATIONS], 0);
    }
}

/* Equal runs, and only they, have equal digests. */
static void test_digest(void)
{
    struct scenario *scenario = read("a-bad-night");
    uint64_t digests[40];
    for (uint64_t run = 0; run < 40; run++) {
        struct result m = measure(scenario, ENGINE_HEAP, 1, run);
        struct result again = measure(scenario, ENGINE_HEAP, 1, run);
        CU_ASSERT_EQUAL(memcmp(&m, &again, sizeof m), 0);
        digests[run] = (uint64_t)m.of[RESULT_DIGEST];
        for (uint64_t other = 0; other < run; other++) {
            CU_ASSERT_NOT_EQUAL(digests[other], digests[run]);
        }
    }
    scenario_free(scenario);
}

static void test_what_cannot_be_run(void)
{
    struct scenario *scenario = read("two-nodes-plain");
    const struct sim_run_options options = {.scenario = scenario, .engine = ENGINE_IDS};
    struct sim_measurement run;
    char *why = NULL;
    CU_ASSERT_FALSE(sim_measure_run(&run, options, &why));
    CU_ASSERT_PTR_NOT_NULL(strstr(why, "unknown"));
    free(why);
    sim_measure_clear(&run);
    scenario_free(scenario);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"a clean run", test_a_clean_run},
        {"endings", test_endings},
        {"digest", test_digest},
        {"what cannot be run", test_what_cannot_be_run},
    };
    return UNIT_MAIN("measure", tests);
}
