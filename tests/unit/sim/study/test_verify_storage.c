/* The search for degraded storage: no single such fault is worse than the worst that it finds. */
#include "core/util/owned.h"
#include "sim/study/verify/worst.h"
#include "tests/lib/unit.h"

#include <string.h>

#define MINUTE  (60 * VERIFY_SECOND)
#define STORAGE (1u << VERIFY_STORAGE_DEGRADED)

enum { DURATION, DOWNTIME, MEASURES };

/* Both have no limit, and only record the worst value. */
static const struct sim_requirement measures[MEASURES] = {
    [DURATION] = {.quantity = SIM_DURATION, .limit = SIM_NEVER},
    [DOWNTIME] = {.quantity = SIM_DOWNTIME, .service = SIM_ANY_SERVICE, .limit = SIM_NEVER}};

/* The turn of n2 takes longer than a node waits for storage, so its failure shortens the run. */
static struct scenario *read_cluster(const char *policy, const char *more)
{
    CAU_OWNED char *text =
        xasprintf("{\"caucus\": 1, \"cluster\": {\"name\": \"c\"}, \"nodes\": [{\"name\": \"n1\"},"
                  " {\"name\": \"n2\", \"speed\": 0.1}, {\"name\": \"n3\"}, {\"name\": \"n4\"}],"
                  " \"roles\": [{\"name\": \"app\", \"node\": \"n3\", \"start\": \"20s\"}],"
                  " \"updates\": [{\"id\": \"kernel\", \"restart\": true, \"install\": \"2m\"}],"
                  " \"policy\": {\"node_order\": [\"n1\", \"n2\", \"n3\", \"n4\"], %s}%s}",
                  policy, more);
    char *why = NULL;
    struct scenario *scenario = scenario_read(text, strlen(text), NULL, &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
    return scenario;
}

static void search(struct verify_worst *ret, const struct scenario *scenario, bool plain)
{
    const struct verify_space_options options = {.seed = 1, .kinds = STORAGE, .plain = plain};
    const struct verify_search singles = {.faults = 1,
                                          .jobs = 1,
                                          .requirements = measures,
                                          .requirement_count = MEASURES,
                                          .required_faults = 1};
    char *why = NULL;
    CU_ASSERT_EQUAL_FATAL(
        verify_worst_search(ret, scenario, &options, &singles, (struct sim_subject){0}, &why), 0);
    CU_ASSERT_FALSE(ret->defect);
}

static int64_t worst_value(const struct verify_worst *worst, uint32_t measure)
{
    return worst->timings.passes[0].findings->extremes[measure].value;
}

/* Runs one fault from the start of the run, and raises `most` to its duration and downtime. */
static void replay(const struct verify_space *space, struct verify_fault fault,
                   int64_t most[MEASURES])
{
    struct verify_measures result;
    verify_space_replay(space, &(struct verify_placement){{fault}, 1}, &result);
    for (uint32_t i = 0; i < MEASURES; i++) {
        int64_t value = verify_measured(&space->base.scenario, &measures[i], &result);
        most[i] = value > most[i] ? value : most[i];
    }
    free(result.down);
}

/* Compares the search with a grid of targets, times and durations that it knows nothing about. */
static void compare_with_grid(const char *policy)
{
    struct scenario *scenario = read_cluster(policy, "");
    struct verify_worst worst, plain;
    int64_t most[MEASURES] = {0};
    uint32_t runs = 0;
    search(&worst, scenario, false);
    search(&plain, scenario, true);
    const struct verify_space *space = worst.timings.search.space;
    for (sim_nsec at = VERIFY_SECOND; at < space->judge.planned.end; at += 3 * MINUTE) {
        struct verify_fault fault = {.when = {.at = at}, .kind = VERIFY_STORAGE_DEGRADED};
        for (fault.lasts = MINUTE; fault.lasts < 80 * MINUTE; fault.lasts += 47 * VERIFY_SECOND) {
            fault.target = runs++ % scenario->node_count;
            replay(space, fault, most);
        }
        fault.lasts = SIM_NEVER;
        replay(space, fault, most);
    }
    CU_ASSERT_TRUE(most[DURATION] > space->judge.planned.length + MINUTE);
    for (uint32_t i = 0; i < MEASURES; i++) {
        CU_ASSERT_TRUE(most[i] - VERIFY_SECOND <= worst_value(&worst, i));
    }
    CU_ASSERT_EQUAL(memcmp(worst.timings.passes[0].findings->extremes,
                           plain.timings.passes[0].findings->extremes,
                           MEASURES * sizeof(struct verify_extreme)),
                    0);
    verify_worst_done(&worst);
    verify_worst_done(&plain);
    scenario_free(scenario);
}

#define TIMEOUTS                                                                                   \
    "\"wait_for_storage_repair_timeout_minutes\": 10, \"suspend_cluster_node_timeout_minutes\": 5"

static void test_no_fault_is_worse_than_the_search_finds(void)
{
    compare_with_grid(TIMEOUTS);
    compare_with_grid(TIMEOUTS ", \"max_failed_nodes\": 3");
    compare_with_grid(TIMEOUTS ", \"max_parallel_nodes\": 2");
    compare_with_grid(TIMEOUTS ", \"begin_until\": \"8m\"");
    compare_with_grid(TIMEOUTS ", \"gate\": [\"storage\"], \"not_now_limit\": \"12m\"");
}

static void test_a_wait_without_a_timeout_is_no_defect(void)
{
    struct scenario *scenario =
        read_cluster("\"wait_for_storage_repair_timeout_minutes\": \"never\"", "");
    struct verify_worst worst;
    search(&worst, scenario, false);
    CU_ASSERT_TRUE(worst_value(&worst, DURATION) > 360 * MINUTE);
    verify_worst_done(&worst);
    scenario_free(scenario);
}

static bool is_searched(const char *policy, const char *more, uint32_t kinds)
{
    struct scenario *scenario = read_cluster(policy, more);
    struct verify_space space;
    char *why = NULL;
    CU_ASSERT_TRUE_FATAL(
        verify_space_init(&space, scenario, &(struct verify_space_options){.kinds = kinds}, &why));
    bool searched = (space.catalog.kinds & STORAGE) != 0;
    verify_space_done(&space);
    scenario_free(scenario);
    return searched;
}

static void test_it_is_searched_where_the_scenario_has_storage(void)
{
    CU_ASSERT_FALSE(is_searched(TIMEOUTS, "", VERIFY_ALL_KINDS));
    CU_ASSERT_TRUE(is_searched(TIMEOUTS, "", VERIFY_ALL_KINDS | VERIFY_KINDS_NAMED));
    CU_ASSERT_TRUE(is_searched(TIMEOUTS, ", \"storage\": {\"resync\": \"1m\"}", VERIFY_ALL_KINDS));
    CU_ASSERT_TRUE(is_searched("\"gate\": [\"storage\"]", "", VERIFY_ALL_KINDS));
    CU_ASSERT_TRUE(is_searched(TIMEOUTS,
                               ", \"faults\": [{\"kind\": \"storage_degraded\", \"every\": \"90d\","
                               " \"lasts\": \"1h\"}]",
                               VERIFY_ALL_KINDS));
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"no fault is worse than the search finds", test_no_fault_is_worse_than_the_search_finds},
        {"a wait without a timeout is no defect", test_a_wait_without_a_timeout_is_no_defect},
        {"it is searched where the scenario has storage",
         test_it_is_searched_where_the_scenario_has_storage},
    };
    return UNIT_MAIN("verify_storage", tests);
}
