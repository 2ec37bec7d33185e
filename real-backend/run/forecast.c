/* See forecast.h. */
#include "real-backend/run/forecast.h"

#include "core/cli/options_notes.h"
#include "core/driver/exit.h"
#include "core/util/file.h"
#include "core/util/json.h"
#include "core/util/owned.h"
#include "real-backend/capture/capture.h"
#include "real-backend/capture/describe.h"
#include "real-backend/capture/history.h"
#include "real-backend/node/base/job.h"
#include "scenarios/format/write.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define LIMIT_MS 60000

#define REHEARSED "forecast" /* in a run directory: that of its simulation */

/* Runs a program that lies beside this one. Returns its exit code, and what it said; -1 with a
 * sentence: it did not run. */
static int call(const char *name, const char *const *argv, const char *input, char **ret_output,
                char **reterr_why)
{
    char *program = cau_beside(name);
    struct node_tool tool = {
        .program = program, .argv = argv, .input = input, .limit_ms = LIMIT_MS};
    int status = -1;
    if (program == NULL || access(program, X_OK) != 0) {
        *reterr_why = xasprintf("the program %s is not installed", name);
    } else if (node_tool_run(&tool) == 0) {
        status = tool.status;
        *ret_output = tool.output;
        tool.output = NULL;
        if (status != 0) {
            *reterr_why = xasprintf("%.*s", (int)strcspn(tool.errors, "\n"), tool.errors);
        }
        node_tool_done(&tool);
    }
    free(program);
    return status;
}

/* `scenario` has all options of the run: nothing of it is on a command line. */
static char *simulate(const char *scenario, char **reterr_why)
{
    static const char *const argv[] = {"forecast", "-", "--format", "json", NULL};
    char *output = NULL;
    if (call("caucus-sim", argv, scenario, &output, reterr_why) != 0) {
        free(output);
        return NULL;
    }
    return output;
}

/* The dozen lines, and what the expected end is counted from. */
static void take(struct run *run, const char *answer)
{
    char *why = NULL;
    cJSON *json = json_parse(answer, strlen(answer), &why);
    const cJSON *text = json == NULL ? NULL : json_get(json, "Text");
    if (text != NULL && json_kind(text) == JSON_STRING) {
        run->forecast_text = xstrdup(text->valuestring);
    }
    if (json != NULL) {
        run_courses_read(&run->courses, json);
    }
    cJSON_Delete(json);
    free(why);
}

/* The replicas of such a service have no score now, which does not mean that they never will. */
static void assume_late_elections(struct scenario *scenario)
{
    const struct cau_options *options = &scenario->options;
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        struct scenario_role *role = &scenario->roles[i];
        if (role->promotable &&
            scenario_service_is_named(scenario, role->service, options->elects_late,
                                      options->elects_late_count)) {
            role->elects_late = true;
            role->score = role->score < 0 ? 0 : role->score;
        }
    }
}

/* The text again, with the durations of earlier runs and the options of this one. */
static char *with_options(const struct cau_options *options, const struct capture_subject *subject,
                          const char *text, char **reterr_why)
{
    struct scenario *scenario = scenario_read(text, strlen(text), NULL, reterr_why);
    char *whole = NULL;
    CAU_OWNED char *home = run_live_home();
    if (scenario != NULL && capture_history(subject, home, scenario) &&
        run_set_options(options, &subject->answer->snapshot, scenario) == 0 &&
        /* the defaults that depend on the cluster, since all are written out */
        cau_options_fit(&scenario->options, scenario->node_count, reterr_why) == 0 &&
        cau_options_fit(&scenario->coordinators[0].options, scenario->node_count, reterr_why) ==
            0) {
        assume_late_elections(scenario);
        scenario->start_ms = run_now();
        scenario->options.what_if = scenario->coordinators[0].options.what_if = false;
        whole = scenario_write_redacted(scenario);
    }
    scenario_free(scenario);
    return whole;
}

/* The scenario of a run with these options that begins now. `subject` has the cluster and its CIB;
 * `plugin` is the one to ask if the options name none. */
static char *describe(const struct cau_options *options, const char *plugin,
                      struct capture_subject subject, struct cau_text *notes, char **reterr_why)
{
    struct wire_request scans[CAU_PLUGINS_MAX] = {0};
    subject.scans = scans;
    subject.scan_count = options->plugin_name_count > 0 ? options->plugin_name_count : 1;
    for (uint32_t i = 0; i < subject.scan_count; i++) {
        scans[i].verb = WIRE_SCAN;
        scans[i].plugin = i < options->plugin_name_count ? options->plugin_names[i] : plugin;
        if (i < options->plugin_argument_count) {
            scans[i].arguments = run_arguments(options, i, &scans[i].argument_count);
        }
    }
    CAU_OWNED char *text = capture_describe(&subject, notes, reterr_why);
    char *whole = text != NULL ? with_options(options, &subject, text, reterr_why) : NULL;
    for (uint32_t i = 0; i < subject.scan_count; i++) {
        free((void *)(uintptr_t)scans[i].arguments);
    }
    return whole;
}

int run_cmd_capture(struct run_request *request)
{
    struct real_cluster cluster;
    struct real_answer answer;
    char *why = NULL;
    int code = run_reach(request, &cluster, &answer);
    if (code != 0) {
        return code;
    }
    CAU_TEXT(notes);
    CAU_OWNED char *cib = capture_cib_of(&answer, &notes);
    capture_find_sites(&answer.snapshot, cib, &notes);
    const struct capture_subject subject = {.answer = &answer,
                                            .cluster = &cluster,
                                            .cib = cib,
                                            .asking = {.shows_progress = capture_is_slow(cib)}};
    CAU_OWNED char *text =
        describe(&request->options, wire_usual_plugin(&answer.look.node), subject, &notes, &why);
    if (text != NULL) {
        fputs(text, stdout);
        capture_print_notes(notes.data);
        if (cau_options_raise_max_lost(&request->options)) {
            run_say(request, CAU_MAX_LOST_NOTE, request->options.policy.max_failed_nodes);
        }
    }
    real_answer_done(&answer);
    real_cluster_done(&cluster);
    return text != NULL ? 0 : run_say_why(request, why, CAU_EXIT_INPUT);
}

void run_forecast(struct run *run, const struct real_answer *answer)
{
    CAU_TEXT(notes);
    CAU_OWNED char *why = NULL, *cib = capture_cib_of(answer, &notes);
    const struct capture_subject subject = {.answer = answer, .cluster = &run->cluster, .cib = cib};
    run->foreseen =
        describe(&run->request->options, run->scenario->plugins[0].name, subject, &notes, &why);
    if (run->foreseen != NULL) {
        run->forecast = simulate(run->foreseen, &why);
    }
    if (run->forecast != NULL) {
        take(run, run->forecast);
    } else {
        run_say(run->request, "note: no forecast: %s", why == NULL ? "out of memory" : why);
    }
}

void run_forecast_keep(const struct run *run)
{
    char *why = NULL;
    if (run->forecast != NULL && (run_live_write(&run->live, RUN_LIVE_FORECAST, run->foreseen,
                                                 strlen(run->foreseen), &why) != 0 ||
                                  run_live_write(&run->live, RUN_LIVE_EXPECTED, run->forecast,
                                                 strlen(run->forecast), &why) != 0)) {
        run_say(run->request, "note: %s", why);
    }
    free(why);
}

void run_forecast_again(struct run *run)
{
    size_t size = 0;
    char *why = NULL, *text = run_live_read(&run->live, RUN_LIVE_EXPECTED, &size, &why);
    if (text != NULL) {
        take(run, text);
    }
    free(why); /* it had none */
    free(text);
}

/* The dozen lines of before, and where the run went another way: for the report's page. */
static void write_down(struct run *run, const char *compared)
{
    char *why = NULL, *text = xasprintf("%s\nA: the forecast. B: the run.\n\n%s",
                                        wire_text(run->forecast_text), wire_text(compared));
    if (text != NULL) {
        run_live_write(&run->live, RUN_LIVE_WENT, text, strlen(text), &why);
    }
    free(text);
    free(why);
}

char *run_forecast_check(struct run *run)
{
    char *scenario = xasprintf("%s/" RUN_LIVE_FORECAST, run->live.path), *why = NULL,
         *output = NULL, *ret = NULL;
    char *rehearsed = xasprintf("%s/" REHEARSED, run->live.path);
    const char *const again[] = {"simulate", scenario,  "--engine", "heap",
                                 "--out",    rehearsed, NULL};
    const char *const compare[] = {"compare", rehearsed, run->live.path, NULL};
    if (scenario != NULL && rehearsed != NULL && access(scenario, R_OK) == 0) {
        call("caucus-sim", again, NULL, &output, &why); /* any outcome is one */
        free(output);
        free(why);
        output = why = NULL;
        int code = call("caucus-report", compare, NULL, &output, &why);
        if (code == 0 || code == CAU_EXIT_FAILED) {
            write_down(run, output);
            ret =
                xasprintf("%s: caucus compare %s %s",
                          code == 0 ? "every decision was as foreseen" : "the run went differently",
                          rehearsed, run->live.path);
        }
    }
    free(output);
    free(why);
    free(scenario);
    free(rehearsed);
    return ret;
}
