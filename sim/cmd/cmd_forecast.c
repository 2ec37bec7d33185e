/* `caucus forecast`: what the next run will be like, in a dozen lines, or a table that compares
 * values of an option. `caucus run` shows the former before it asks whether to begin. */
#include "core/cli/options_notes.h"
#include "core/cli/run_count.h"
#include "core/cli/talk.h"
#include "core/shell/exit.h"
#include "core/shell/owned.h"
#include "scenarios/format/plan.h"
#include "sim/cmd/commands.h"
#include "sim/cmd/forecast_json.h"
#include "sim/cmd/forecast_table.h"
#include "sim/cmd/forecast_text.h"
#include "sim/cmd/subject.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define COMMAND       "forecast"
#define RUNS          200u
#define RUNS_PRECISE  2000u /* for a comparison or a requirement, on the heap engine */
#define RUNS_VARY_MAX 100000u

struct request {
    struct sim_over over; /* must be first */
    struct required required;
    struct vary vary;
    const char *subject, *engine;
    uint64_t seed;
    uint32_t runs, jobs;
    bool seed_given, json;
};

/* ---- the command line ---- */

static int parse_subject(void *into, const char *word)
{
    struct request *request = into;
    if (request->subject != NULL) {
        cau_say(COMMAND, "%s: only one scenario or cluster can be given", word);
        return CAU_EXIT_USAGE;
    }
    request->subject = word;
    return 0;
}

#define AT(member) CAU_FLAG_AT(request, member)

static const struct cau_flag flag_list[] = {
    SIM_OVER_FLAGS,
    VARY_FLAG(offsetof(struct request, vary)),
    REQUIRED_FLAG(offsetof(struct request, required)),
    {"--runs", "N",
     "how many runs are simulated [200; with --vary or --require 2000, or as many as the "
     "requirements need]",
     CAU_FLAG_NUMBER(request, runs, 10, SIM_RUNS_MAX)},
    {"--seed", "N", "selects the random conditions [the scenario's]",
     .given_offset = offsetof(struct request, seed_given),
     CAU_FLAG_NUMBER(request, seed, 0, UINT64_MAX)},
    {"--engine", "heap|simgrid",
     "simgrid models shared links, heap is faster [simgrid if shared links change the duration by "
     "more than 5 %]",
     CAU_FLAG_WORD, AT(engine)},
    {"--jobs", "N", "processes; the answer does not depend on it [one for each processor]",
     CAU_FLAG_NUMBER(request, jobs, 1, 1024)},
    {"--format", "text|json", "what to print on stdout", CAU_FLAG_SECOND, AT(json)},
};
static const struct cau_flags flags = {.command = COMMAND,
                                       .list = flag_list,
                                       .count = sizeof flag_list / sizeof flag_list[0],
                                       .word = parse_subject,
                                       .option = sim_over_option};

static void help(void)
{
    puts("usage: caucus forecast SCENARIO|CLUSTER [OPTION]...\n\n"
         "Simulates many runs and prints what the next one will be like: the order of nodes, how\n"
         "long it takes, which services are interrupted, what the run waits for, when quorum is\n"
         "tightest, and the worst that one fault of a node, a site or the witness can do. With\n"
         "--vary it compares values of an option instead, and recommends one.\n\n"
         "A name that is no file, has no slash and does not end in .json is a CLUSTER, as for\n"
         "`caucus run`. It is captured first, which changes nothing.\n");
    cau_flags_help(stdout, &flags);
    required_help();
    puts("\nOptions of a run (`caucus policy explain`) work here, too: --max-failed-nodes 1.\n\n"
         "Exit code: 0 all requirements pass (with --vary: in the recommended row), 1 one fails\n"
         "or is inconclusive; 64 wrong use, 65 bad scenario or profile, 69 cluster unreachable,\n"
         "70 internal.");
}

/* ---- both answers ---- */

/* Chooses the engine for this scenario too. `note` gets a line if shared links are left out. */
static void choose_engine(struct sim_estimate_options *options, const struct scenario *scenario,
                          struct cau_text *note)
{
    const char *left_out = NULL;
    if (strcmp(options->engine, "heap") == 0 && note->size == 0) {
        options->engine = sim_estimate_engine(scenario, options->seed, &left_out);
    }
    if (left_out != NULL) {
        cau_text_printf(note, "Note       %s, which is left out: SimGrid is not available\n",
                        left_out);
    }
}

static uint32_t choose_runs(const struct request *request, const char *engine)
{
    bool precise = request->vary.axis_count + request->required.count > 0;
    uint32_t least = precise && strcmp(engine, "heap") == 0 ? RUNS_PRECISE : RUNS;
    return request->runs > 0
               ? request->runs
               : sim_runs_needed(request->required.list, request->required.count, least);
}

static int print(const struct request *request, const struct cau_text *text,
                 const struct cau_text *json, const struct sim_estimate *estimate)
{
    if (text->failed || json->failed) {
        return cau_say_why(COMMAND, NULL, CAU_EXIT_INTERNAL);
    }
    fputs(request->json ? json->data : text->data, stdout);
    return required_overall(&request->required, estimate) == REQUIRED_PASS ? 0 : CAU_EXIT_FAILED;
}

/* ---- one policy ---- */

static int print_forecast(const struct request *request, const struct forecast_answer *answer,
                          const struct cau_text *note)
{
    const struct sim_estimate *estimate = &answer->forecast->estimate;
    CAU_TEXT(text);
    CAU_TEXT(json);
    required_append(&text, &request->required, estimate);
    cau_text_say(&text, text.size > 0 ? "\n" : "");
    forecast_text(&text, answer->scenario, answer->forecast, answer->names, answer->worst->text);
    cau_text_say(&text, note->size > 0 ? note->data : "");
    if (request->json) {
        forecast_json(&json, answer, text.data);
    }
    return print(request, &text, &json, estimate);
}

static int forecast(const struct request *request, struct sim_estimate_options *options)
{
    const struct scenario *scenario = options->scenario;
    struct scenario_plan plan;
    struct forecast made;
    struct forecast_worst worst = {0};
    char *why = NULL;
    CAU_TEXT(note);
    if (scenario_plan_init(&plan, scenario, 0, 0, &why) != 0) {
        return cau_say_why(COMMAND, why, CAU_EXIT_INPUT);
    }
    if (request->engine == NULL) {
        choose_engine(options, scenario, &note);
    }
    options->runs = choose_runs(request, options->engine);
    if (options->runs > RUNS) {
        cau_run_count_begin();
    }
    int rc = forecast_make(&made, options, &why);
    cau_run_count_end();
    rc = rc == 0 ? forecast_worst_make(&worst, options, &made, &why) : rc;
    const struct forecast_answer answer = {scenario,    &made,   &worst,
                                           &plan.names, options, &request->required};
    int code = rc == 0 ? print_forecast(request, &answer, &note)
                       : cau_say_why(COMMAND, why, CAU_EXIT_INTERNAL);
    forecast_worst_done(&worst);
    forecast_done(&made);
    scenario_plan_done(&plan);
    return code;
}

/* ---- --vary ---- */

/* Only the rows with the best verdict on the requirements may be chosen. Among equals, the policy
 * stays as it is. */
static uint32_t choose_row(const struct request *request, const struct scenario *base,
                           struct sim_variant *rows)
{
    const struct vary *vary = &request->vary;
    enum required_verdict best = REQUIRED_FAIL;
    for (uint32_t i = 0; i < vary->row_count; i++) {
        enum required_verdict verdict = required_overall(&request->required, &rows[i].estimate);
        best = verdict < best ? verdict : best;
    }
    for (uint32_t i = 0; i < vary->row_count; i++) {
        rows[i].eligible = required_overall(&request->required, &rows[i].estimate) == best;
        rows[i].preferred = true;
        for (uint32_t k = 0; k < vary->axis_count; k++) {
            rows[i].preferred &=
                cau_option_equal(&rows[i].scenario->options, &base->options, vary->axes[k].option);
        }
    }
    return sim_variants_choose(rows, vary->row_count);
}

static int run_rows(const struct request *request, const struct sim_estimate_options *options,
                    struct sim_variant *rows)
{
    char *why = NULL;
    int rc = 0;
    cau_run_count_begin();
    for (uint32_t i = 0; rc == 0 && i < request->vary.row_count; i++) {
        rc = sim_variant_run(&rows[i], *options, &why);
    }
    cau_run_count_end();
    return rc == 0 ? 0 : cau_say_why(COMMAND, why, CAU_EXIT_INTERNAL);
}

static int compare(struct request *request, struct sim_estimate_options *options)
{
    const struct scenario *base = options->scenario;
    struct vary *vary = &request->vary;
    struct sim_variant rows[VARY_ROWS_MAX] = {0};
    CAU_TEXT(note);
    CAU_TEXT(text);
    CAU_TEXT(json);
    int code = vary_expand(vary, base);
    for (uint32_t i = 0; code == 0 && i < vary->row_count; i++) {
        code = vary_scenario(vary, i, base, &rows[i].scenario);
        if (code == 0 && request->engine == NULL) {
            choose_engine(options, rows[i].scenario, &note);
        }
    }
    options->runs = choose_runs(request, options->engine);
    if (code == 0 && options->runs > RUNS_VARY_MAX) {
        cau_say(COMMAND, "--vary: %u runs a row are %s, and the limit is %u", options->runs,
                request->runs > 0 ? "asked for" : "needed for --require", RUNS_VARY_MAX);
        code = CAU_EXIT_USAGE;
    }
    code = code == 0 ? run_rows(request, options, rows) : code;
    if (code == 0) {
        const struct forecast_table table = {base,
                                             &request->over,
                                             vary,
                                             &request->required,
                                             options,
                                             rows,
                                             choose_row(request, base, rows)};
        forecast_table_text(&text, &table);
        cau_text_say(&text, note.size > 0 ? note.data : "");
        forecast_table_json(&json, &table, text.data);
        code = print(request, &text, &json, &rows[table.choice].estimate);
    }
    for (uint32_t i = 0; i < VARY_ROWS_MAX; i++) {
        sim_variant_done(&rows[i]);
    }
    return code;
}

/* ---- the command ---- */

static int execute(struct request *request)
{
    struct scenario *scenario = NULL;
    if (!CAUCUS_WITH_SIMGRID && request->engine != NULL && strcmp(request->engine, "heap") != 0) {
        cau_say(COMMAND, "--engine simgrid: this build has only the heap engine");
        return CAU_EXIT_INPUT;
    }
    int code = subject_load(COMMAND, request->subject, &request->over, &scenario);
    code = code == 0 ? required_parse(&request->required, scenario) : code;
    if (code == 0) {
        struct sim_estimate_options options = {
            .scenario = scenario,
            .engine = request->engine != NULL ? request->engine : "heap",
            .requirements = request->required.list,
            .requirement_count = request->required.count,
            .seed = request->seed_given ? request->seed : scenario->seed,
            .jobs = request->jobs};
        cau_options_note_warnings(COMMAND, &scenario->options, scenario->plugin_count);
        code =
            request->vary.axis_count > 0 ? compare(request, &options) : forecast(request, &options);
    }
    scenario_free(scenario);
    return code;
}

int sim_cmd_forecast(int argc, char **argv)
{
    long processors = sysconf(_SC_NPROCESSORS_ONLN);
    struct request request = {.required.command = COMMAND,
                              .vary.command = COMMAND,
                              .jobs = processors > 0 ? (uint32_t)processors : 1};
    (void)argc;
    int code = cau_flags_read(&flags, &request, argv + 1);
    if (code == CAU_FLAGS_HELP) {
        help();
        code = 0;
    } else if (code == 0 && request.subject == NULL) {
        cau_say(COMMAND, "a scenario or a cluster must be given; see `caucus forecast --help`");
        code = CAU_EXIT_USAGE;
    } else if (code == 0) {
        code = execute(&request);
    }
    vary_done(&request.vary);
    sim_over_done(&request.over);
    return code;
}
