/* For every shipped scenario, the forms of the summary agree; see tests/lib/forms.h. */
#include "sim/run/context.h"
#include "sim/run/expect.h"
#include "tests/lib/forms.h"
#include "tests/lib/unit.h"

#include <glob.h>

static void check_scenario(const char *path)
{
    char *why = NULL;
    struct scenario *scenario = scenario_read_file(path, NULL, &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
    SIM_HISTORY history = {0};
    const struct sim_watch watch = sim_history_watch(&history);
    const struct sim_run_options options = {
        .scenario = scenario, .seed = scenario->seed, .engine = ENGINE_HEAP, .watch = &watch};
    struct sim_outcome outcome;
    if (sim_run(&options, &outcome, &why) != 0) { /* its platform needs SimGrid */
        CU_ASSERT_PTR_NOT_NULL(strstr(why, "SimGrid"));
        free(why);
        scenario_free(scenario);
        return;
    }
    uint32_t principal = sim_principal(&outcome), closing = sim_closing(&outcome);
    CAU_OWNED char *report = sim_report_of(&outcome, principal, &why);
    CAU_OWNED char *rollback = closing != principal ? sim_report_of(&outcome, closing, &why) : NULL;
    JSON_OWNED *context = sim_context_of(&history, &outcome);
    /* Without its context, the report stands for that of a real run. */
    CAU_OWNED char *simulated =
        forms_find_flaw(&(struct cau_last_screen){report, rollback, context, ""});
    CAU_OWNED char *real = forms_find_flaw(&(struct cau_last_screen){report, NULL, NULL, ""});
    if (simulated != NULL || real != NULL) {
        printf("\n  %s: %s\n", path, simulated != NULL ? simulated : real);
    }
    CU_ASSERT(simulated == NULL && real == NULL);
    sim_outcome_done(&outcome);
    scenario_free(scenario);
}

static void test_all_scenarios(void)
{
    glob_t found;
    CU_ASSERT_EQUAL_FATAL(glob("{scenarios,scenarios/cases,scenarios/testbed,tests/golden}/*.json",
                               GLOB_BRACE, NULL, &found),
                          0);
    CU_ASSERT(found.gl_pathc > 400);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        check_scenario(found.gl_pathv[i]);
    }
    globfree(&found);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"the forms have the same steps, whatever the messages are", test_all_scenarios},
    };
    return UNIT_MAIN("forms", tests);
}
