/* `caucus forecast`: what the next run will be like, in a dozen lines, or a table that compares
 * values of an option. `caucus run` shows the former before it asks whether to begin. */
#include "core/cli/options_notes.h"
#include "core/cli/run_count.h"
#include "core/util/owned.h"
#include "scenarios/format/plan.h"
#include "sim/cmd/answer.h"
#include "sim/cmd/commands.h"
#include "sim/cmd/forecast_json.h"
#include "sim/cmd/forecast_text.h"

#include <inttypes.h>

#define COMMAND       "forecast"
#define RUNS          200u
#define RUNS_VARY_MAX 100000u

struct request {
    struct question question; /* must be first */
    struct sim_requirements required;
    struct vary vary;
    uint32_t runs;
};

static const struct cau_flag flag_list[] = {
    QUESTION_SUBJECT,
    VARY_FLAG(offsetof(struct request, vary)),
    REQUIRED_FLAG(offsetof(struct request, required)),
    {"--runs", "N",
     "number of runs to simulate [200; with --vary or P(...) 2000 (200 with SimGrid), or as many "
     "as the "
     "requirements need]",
     CAU_FLAG_NUMBER(request, runs, 10, SIM_RUNS_MAX)},
    {"--out", "DIR", "also write the results to DIR, as index.html and as JSON", CAU_FLAG_TEXT,
     CAU_FLAG_AT(question, out)},
    QUESTION_FLAGS,
    QUESTION_ENGINE_FLAG,
    QUESTION_FORMAT_FLAG,
};

static int print_forecast(const struct request *request, const struct forecast_answer *answer,
                          const struct sim_estimate_options *options, const char *notes)
{
    const struct sim_estimate *estimate = &answer->forecast->estimate;
    uint32_t failing = required_failing_run(&request->required, estimate);
    CAU_OWNED char *replay = failing != UINT32_MAX ? sim_estimate_replay(options, failing) : NULL;
    CAU_TEXT(verdicts);
    CAU_TEXT(details);
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    sim_assessment_append(&verdicts, "", answer->assessment, &request->required);
    forecast_text(&details, answer->scenario, answer->forecast, answer->names, answer->worst->text);
    cau_text_say(&details, notes);
    if (replay != NULL) {
        cau_text_printf(&details, "Example    %s\n", replay);
    }
    answer_begin_json(&json, &request->question, options);
    forecast_json(&json, answer);
    const struct answer_parts parts = {verdicts.data, NULL, details.data, &json};
    int code = answer_print(&request->question, &parts);
    return code != 0 ? code : sim_verdict_exit_code(answer->assessment->verdict);
}

static int forecast(struct request *request, struct sim_estimate_options *options)
{
    const struct scenario *scenario = options->scenario;
    struct sim_requirements *required = &request->required;
    struct scenario_plan plan;
    struct forecast made = {0};
    struct forecast_worst worst = {0};
    char *why = NULL;
    CAU_TEXT(notes);
    if (scenario_plan_init(&plan, scenario, 0, 0, &why) != 0) {
        return cau_say_why(COMMAND, why, CAU_EXIT_INPUT);
    }
    CAU_AT_END(sim_assessment_clear) struct sim_assessment assessment = {0};
    bool sampled = required->sampled_count > 0;
    question_choose_engine(&request->question, scenario, &options->engine, &notes);
    options->runs = request->runs > 0 ? request->runs
                    : sampled         ? required_least_runs(options)
                                      : RUNS;
    if (options->runs > RUNS || required->count > 0) {
        cau_run_count_begin();
    }
    int rc = request->runs == 0 && sampled ? sim_assess_plan(options, &why) : 0;
    rc = rc == 0 ? forecast_make(&made, options, &why) : rc;
    rc = rc == 0 ? sim_assess_sample(&assessment, options, &made.estimate, &why) : rc;
    rc = rc == 0 ? sim_assess_worst(&assessment, options, required, false, &why) : rc;
    cau_run_count_end();
    rc = rc == 0 ? forecast_worst_make(&worst, options, &made, &why) : rc;
    const struct forecast_answer answer = {scenario,    &made,    &worst,
                                           &plan.names, required, &assessment};
    int code = rc == 0 ? print_forecast(request, &answer, options, notes.data)
                       : cau_say_why(COMMAND, why, CAU_EXIT_INTERNAL);
    forecast_worst_done(&worst);
    forecast_done(&made);
    scenario_plan_done(&plan);
    return code;
}

static int run_rows(struct vary_table *table, struct sim_estimate_options options)
{
    char *why = NULL;
    int rc = 0;
    options.again.scenario = NULL; /* the command would lack the row's values */
    cau_run_count_begin();
    for (uint32_t i = 0; rc == 0 && i < table->vary->row_count; i++) {
        rc = sim_variant_run(&table->rows[i], options, table->required, &why);
        if (rc == 0 && options.scenario->node_count <= FORECAST_WORST_NODES_MAX) {
            rc = sim_variant_search(&table->rows[i], &options, &why);
        }
    }
    cau_run_count_end();
    return rc == 0 ? 0 : cau_say_why(COMMAND, why, CAU_EXIT_INTERNAL);
}

static int compare(struct request *request, struct sim_estimate_options *options)
{
    const struct sim_requirements *required = &request->required;
    CAU_AT_END(vary_table_clear)
    struct vary_table table = {
        .question = &request->question, .vary = &request->vary, .required = required};
    CAU_TEXT(details);
    int code = vary_table_init(&table, &options->engine, &details);
    options->runs = request->runs > 0 ? request->runs
                                      : sim_runs_needed(required->sampled, required->sampled_count,
                                                        required_least_runs(options));
    if (code == 0 && options->runs > RUNS_VARY_MAX) {
        return cau_usage_error(
            COMMAND, "--vary: %u runs per row are %s, but the limit is %u", options->runs,
            request->runs > 0 ? "asked for" : "needed for --require", RUNS_VARY_MAX);
    }
    if (code != 0 || (code = run_rows(&table, *options)) != 0) {
        return code;
    }
    cau_text_printf(&details,
                    "Based on   %" PRIu32
                    " simulated runs per row, under the same random conditions (engine %s).\n",
                    options->runs, options->engine);
    forecast_append_assumptions(&details, options->scenario);
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    answer_begin_json(&json, &request->question, options);
    return vary_table_answer(&table, details.data, &json);
}

static int execute(void *arguments)
{
    struct request *request = arguments;
    struct question *question = &request->question;
    unsigned groups =
        request->vary.axis_count > 0 ? CAU_OUTPUT_FORECAST_TABLE : CAU_OUTPUT_FORECAST;
    int code;
    if ((code = question_check_out(question, groups)) != 0 ||
        (code = question_load(question)) != 0 ||
        (code = required_parse(&request->required, question, REQUIRED_WORST_CASES)) != 0 ||
        (code = question_create_out(question, NULL)) != 0) {
        return code;
    }
    struct scenario *scenario = question->scenario;
    struct sim_estimate_options options = required_options(&request->required, question);
    scenario->options.max_lost_nodes_given |= vary_pins_max_lost(&request->vary);
    cau_options_note_warnings(COMMAND, &scenario->options, scenario->plugin_count);
    return (request->vary.axis_count > 0 ? compare : forecast)(request, &options);
}

static const struct cau_command command = {
    .name = COMMAND,
    .usage = "forecast SCENARIO|CLUSTER [OPTION]...",
    .about = "Simulates many runs and prints what to expect of the next one: the order of the "
             "nodes, the duration, which services are interrupted, what the run waits for, when "
             "the fewest votes are left, and the worst effect of a single fault of a node, a site "
             "or the witness. With --vary, it compares values of an option instead, and recommends "
             "one.\n\n" QUESTION_CLUSTER_HELP,
    CAU_FLAGS(flag_list),
    .print_flags = required_help,
    .notes =
        QUESTION_OPTIONS_HELP "\n\nExample: caucus forecast shop.json --vary max_failed_nodes=0..2",
    .exit_codes = "0 all requirements pass (with --vary: in the recommended row); 1 a requirement "
                  "fails or is inconclusive; 64 usage error; 65 invalid scenario, profile or "
                  "directory; 69 cluster unreachable; 70 internal error.",
    .option = sim_over_option,
    .run = execute,
};

int sim_cmd_forecast(char **argv)
{
    struct request request = {.vary.command = COMMAND};
    int code = question_run(&command, &request.question, argv + 1);
    vary_done(&request.vary);
    return code;
}
