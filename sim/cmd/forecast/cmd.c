/* `caucus forecast`: what the next run will be like, on one screen, or a table that compares
 * values of an option. `caucus run` shows the former before it asks whether to begin. */
#include "core/cli/options_notes.h"
#include "sim/cmd/answer.h"
#include "sim/cmd/commands.h"
#include "sim/cmd/forecast/answer.h"
#include "sim/cmd/vary/advice.h"
#include "sim/cmd/vary/contrast.h"
#include "sim/cmd/vary/strength.h"
#include "sim/study/shared_runs.h"

#include <inttypes.h>

#define COMMAND       "forecast"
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
    QUESTION_FAULT_FLAG,
    {"--runs", "N",
     "number of runs to simulate [200; with --vary or P(...) 2000 (200 with SimGrid), or as many "
     "as the "
     "requirements need]",
     CAU_FLAG_NUMBER(request, runs, 10, SIM_RUNS_MAX)},
    {"--out", "DIR",
     "also write the results to DIR, as JSON and as the page index.html, with a chart",
     CAU_FLAG_TEXT, CAU_FLAG_AT(question, out)},
    QUESTION_DETAILS_FLAG("comparison"),
    QUESTION_FLAGS,
    QUESTION_ENGINE_FLAG,
    QUESTION_FORMAT_FLAG,
    CAU_PASSWORD_FLAG_ROW,
};

static int forecast(const struct request *request)
{
    const struct question *question = &request->question;
    CAU_AT_END(forecast_answer_clear) struct forecast_answer answer;
    int code = forecast_answer_make(&answer, question, &request->required, request->runs);
    if (code != 0) {
        return code;
    }
    OUTPUT *out = answer_begin(question);
    forecast_output_text(out, &answer);
    if (question->out != NULL) {
        forecast_output_page(out, &answer);
    }
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    answer_begin_json(&json, question, &answer.options);
    forecast_json(&json, &answer);
    code = answer_print(question, out, &json, "forecast.json", NULL);
    return code != 0 ? code : sim_verdict_exit_code(answer.assessment.verdict);
}

static int run_rows(struct vary_table *table, struct sim_estimate_options options)
{
    char *why = NULL;
    uint32_t count = table->vary->row_count;
    int rc = sim_variants_run(table->rows, table->engines, count, options, &why);
    return rc == 0 ? 0 : cau_say_why(COMMAND, why, CAU_EXIT_INTERNAL);
}

static int search_rows(struct vary_table *table, const struct sim_estimate_options *options)
{
    char *why = NULL;
    for (uint32_t i = 0; i < table->vary->row_count; i++) {
        CAU_AT_END(verify_worst_done) struct verify_worst worst = {0};
        if (table->rows[i].scenario->node_count > FORECAST_WORST_NODES_MAX) {
            continue;
        }
        if (sim_variant_search(&table->rows[i], options, table->advises ? NULL : &worst, &why) !=
            0) {
            return cau_say_why(COMMAND, why, CAU_EXIT_INTERNAL);
        }
        vary_keep_worst_cases(table, i, &worst.cases);
    }
    return 0;
}

static int compare(struct request *request, struct sim_estimate_options *options)
{
    const struct sim_requirements *required = &request->required;
    CAU_AT_END(vary_table_clear)
    struct vary_table table = {.question = &request->question,
                               .vary = &request->vary,
                               .required = required,
                               .advises = !vary_has_design(&request->vary)};
    CAU_TEXT(note);
    sim_shared_runs_enable();
    int code = vary_table_init(&table, &options->engine, &note);
    options->runs = request->runs > 0 ? request->runs
                                      : sim_runs_needed(required->sampled, required->sampled_count,
                                                        required_least_runs(options));
    options->runs_max = RUNS_VARY_MAX;
    if (code == 0 && options->runs > RUNS_VARY_MAX) {
        return cau_usage_error(
            COMMAND, "--vary: %u runs per row are %s, but the limit is %u", options->runs,
            request->runs > 0 ? "asked for" : "needed for --require", RUNS_VARY_MAX);
    }
    if (code != 0 || (code = run_rows(&table, *options)) != 0 ||
        (code = search_rows(&table, options)) != 0 ||
        (table.advises && (code = vary_decide(&table, request->runs)) != 0)) {
        return code;
    }
    bool mixed = false;
    for (uint32_t i = 0; i < request->vary.row_count; i++) {
        mixed |= table.engines[i] != options->engine;
    }
    OUTPUT *out = table.advises ? vary_output_advice(&table) : vary_output_contrast(&table);
    CAU_OWNED char *assumed = scenario_assumptions(options->scenario);
    if (table.advises && assumed != NULL &&
        (code = vary_add_strength(out, &table, *options)) != 0) {
        return code;
    }
    output_field(out, "Based on",
                 "%" PRIu32
                 " simulated runs per row, under the same random conditions (engine %s%s).",
                 options->runs, engine_name(options->engine),
                 mixed ? ", or heap where shared links change the duration by 5 % or less" : "");
    if (!table.advises) {
        output_field(out, "Based on",
                     VARY_FAULTS_NOTE
                     " They are permanent losses of a node, a site, a link or the witness.");
    }
    forecast_output_strata(out, &table.rows[0].estimate);
    forecast_output_before(out, &table.rows[0].estimate);
    forecast_output_assumptions(out, options->scenario);
    forecast_output_scripted_faults(out, options->scenario);
    output_field(out, "Note", "%s", note.data);
    if (!table.advises) {
        vary_add_design_notes(out, &table);
    }
    if (options->scenario->node_count > FORECAST_WORST_NODES_MAX) {
        output_field(out, "Note", "worst cases are not compared above %u nodes",
                     FORECAST_WORST_NODES_MAX);
    }
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    answer_begin_json(&json, &request->question, options);
    if (table.advises) {
        vary_put_advice(&json, &table);
    }
    return vary_table_answer(&table, out, &json);
}

static int execute(void *arguments)
{
    struct request *request = arguments;
    struct question *question = &request->question;
    unsigned groups =
        request->vary.axis_count > 0 ? CAU_OUTPUT_FORECAST_TABLE : CAU_OUTPUT_FORECAST;
    int code;
    if ((code = question_check_out(question, groups)) != 0 ||
        (code = required_check_forms(&request->required, question, REQUIRED_WORST_CASES)) != 0 ||
        (code = question_load(question)) != 0 ||
        (code = required_parse(&request->required, question, REQUIRED_WORST_CASES)) != 0 ||
        (code = question_create_out(question, NULL)) != 0) {
        return code;
    }
    struct scenario *scenario = question->scenario;
    struct sim_estimate_options options = required_options(&request->required, question);
    if (request->vary.axis_count > 0) {
        return compare(request, &options);
    }
    cau_options_note_warnings(COMMAND, &scenario->options, scenario->plugin_count);
    return forecast(request);
}

/* --vary scenario=FILES may have set the subject already. */
static int replace_subject(void *into, const char *word)
{
    struct request *request = into;
    if (request->question.subject != request->vary.first_file) {
        return cau_usage_error(COMMAND, "%s: unexpected argument; the scenario or cluster is %s",
                               word, request->question.subject);
    }
    request->question.subject = word;
    return 0;
}

static const struct cau_command command = {
    .name = COMMAND,
    .usage = "forecast SCENARIO|CLUSTER [OPTION]...",
    .about =
        "Simulates many runs and prints what to expect of the next one: the order of the "
        "nodes, the duration, which services are interrupted, what the run waits for, when "
        "the fewest votes are left, and the worst effect of a single fault of a node, a site "
        "or the witness. With --vary, it compares values of an option instead, and recommends "
        "one; or it shows what designs of the cluster gain and cost.\n\n" QUESTION_SUBJECT_HELP,
    .background = QUESTION_CLUSTER_HELP,
    CAU_FLAGS(flag_list),
    .common = "--vary --require --runs --out --details --profile --assume",
    .print_more = required_print_forms,
    .notes = QUESTION_OPTIONS_HELP,
    .exit_codes =
        "0 all requirements pass (with --vary: in the recommended row, or in the current design); "
        "1 a requirement fails or is inconclusive; 64 usage error; 65 invalid scenario, profile or "
        "directory; 69 cluster unreachable; 70 internal error.",
    .word = replace_subject,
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
