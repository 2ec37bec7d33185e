/* The figures of a study with more runs than it keeps in memory. */
#include "sim/study/estimate.h"
#include "tests/lib/unit.h"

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

int main(void)
{
    static const struct unit_test tests[] = {
        {"the timed runs cover all paces", test_timed_runs_cover_all_paces},
    };
    return UNIT_MAIN("estimate", tests);
}
