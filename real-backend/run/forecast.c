/* See forecast.h. */
#include "real-backend/run/forecast.h"
#include "real-backend/run/audit/selection.h"

#include "core/cli/options_notes.h"
#include "core/cli/wrap.h"
#include "core/driver/exit.h"
#include "core/driver/report/json_tree.h"
#include "core/util/file.h"
#include "core/util/json.h"
#include "core/util/plain.h"
#include "core/util/process.h"
#include "real-backend/capture/capture.h"
#include "real-backend/capture/describe.h"
#include "real-backend/capture/history.h"
#include "real-backend/node/base/tool.h"
#include "real-backend/node/plugin/plugin.h"
#include "real-backend/run/history/approved.h"
#include "real-backend/run/nodes.h"
#include "scenarios/format/write.h"

#include <unistd.h>

#define LIMIT_MS 60000

#define REHEARSED "forecast" /* in a run directory: that of its simulation */

/* Runs a program that lies beside this one. Returns its exit code, or -1 if it did not run.
 * Replaces *ret_output with its output, and *reterr_why with the first line of its errors. */
static int call(const char *name, const char *const *argv, const char *input, cau_msec limit_ms,
                char **ret_output, char **reterr_why)
{
    CAU_OWNED char *program = cau_beside(name);
    uint32_t width = cau_wrap_width(stdout); /* we print the text that it lays out */
    CAU_OWNED char *columns = width != UINT32_MAX ? xasprintf("COLUMNS=%u", width) : NULL;
    CAU_OWNED char *parent = xasprintf(PROCESS_PARENT "=%d", (int)getpid());
    const char *const env[] = {parent, columns, NULL};
    NODE_TOOL tool = {
        .program = program, .argv = argv, .env = env, .input = input, .limit_ms = limit_ms};
    if (program == NULL || access(program, X_OK) != 0) {
        cau_replace(reterr_why, xasprintf("the program %s is not installed", name));
        return -1;
    }
    int rc = node_tool_run(&tool);
    if (rc != 0) {
        cau_replace(reterr_why, xasprintf("%s: cannot be started: %s", name, strerror(-rc)));
        return -1;
    }
    cau_replace(ret_output, xstrdup(tool.output));
    cau_replace(reterr_why, xstrndup(tool.errors, strcspn(tool.errors, "\n")));
    return tool.status;
}

/* `scenario` has all options of the run: nothing of it is on a command line. */
static char *simulate(const char *scenario, char **reterr_why)
{
    static const char *const argv[] = {"forecast", "-", "--format", "json", NULL};
    char *output = NULL;
    if (call("caucus-sim", argv, scenario, LIMIT_MS, &output, reterr_why) != 0) {
        free(output);
        return NULL;
    }
    return output;
}

cJSON *run_ask_simulator(const char *const *argv, const char *scenario, char **reterr_why)
{
    CAU_OWNED char *output = NULL;
    call("caucus-sim", argv, scenario, 0, &output, reterr_why);
    return cJSON_Parse(output);
}

/* The dozen lines, and what the expected end is counted from. */
static void take(struct run *run, const char *answer)
{
    CAU_OWNED char *why = NULL;
    JSON_OWNED *json = json_parse(answer, strlen(answer), &why);
    const char *text = json_get_string(json, "Text", NULL);
    run->forecast_text = text != NULL ? xstrdup(text) : NULL;
    run_courses_read(&run->courses, json);
}

void run_forecast_adopt(struct run *run, char *forecast)
{
    run->forecast = forecast;
    take(run, forecast);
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

/* Returns the malloc'd text of a scenario whose run begins now, or NULL with a message. */
static char *write_run(struct scenario *scenario, char **reterr_why)
{
    /* the defaults that depend on the cluster, since all are written out */
    if (cau_options_fit(&scenario->options, scenario->node_count, reterr_why) != 0 ||
        cau_options_fit(&scenario->coordinators[0].options, scenario->node_count, reterr_why) !=
            0) {
        return NULL;
    }
    assume_late_elections(scenario);
    scenario->start_ms = run_now();
    scenario->options.what_if = scenario->coordinators[0].options.what_if = false;
    return scenario_write_redacted(scenario);
}

/* The text again, with the durations of earlier runs and the options of this one. */
static char *with_options(const struct cau_options *options, const struct capture_subject *subject,
                          const char *text, char **reterr_why)
{
    struct scenario *scenario = scenario_read(text, strlen(text), NULL, reterr_why);
    if (scenario == NULL) {
        return NULL;
    }
    CAU_OWNED char *home = run_live_home();
    capture_history(subject, home, scenario);
    run_set_options(options, &subject->answer->snapshot, scenario);
    char *whole = write_run(scenario, reterr_why);
    scenario_free(scenario);
    return whole;
}

/* The scenario of a run with these options that begins now. `subject` has the cluster and its CIB;
 * `plugin` is the one to ask if the options name none; for `selected`, see audit/selection.h. */
static char *describe(const struct cau_options *options, const struct cau_table *selected,
                      const char *plugin, struct capture_subject subject, struct cau_text *notes,
                      char **reterr_why)
{
    struct wire_request scans[CAU_PLUGINS_MAX] = {0};
    CAU_AT_END(cau_options_done) struct cau_options scanned;
    cau_options_copy(&scanned, options);
    selection_apply(&scanned, selected);
    subject.options = options;
    subject.scans = scans;
    subject.scan_count = options->plugin_name_count > 0 ? options->plugin_name_count : 1;
    for (uint32_t i = 0; i < subject.scan_count; i++) {
        scans[i].verb = WIRE_SCAN;
        scans[i].plugin = i < options->plugin_name_count ? options->plugin_names[i] : plugin;
        if (i < scanned.plugin_argument_count) {
            scans[i].arguments = run_arguments(&scanned, i, &scans[i].argument_count);
        }
        scans[i].name = subject.programs != NULL ? PLUGIN_NOTE_PROGRAM : NULL;
        scans[i].skip_checks = options->skip_update_checks;
        scans[i].packages.keep_old = subject.predicts_undo && options->keep_old_packages;
        scans[i].pin_count = real_texts_pins(subject.approved, (uint8_t)i, &scans[i].pins);
        real_texts_prepare_scan(subject.approved, (uint8_t)i, &scans[i]);
    }
    CAU_OWNED char *text = capture_describe(&subject, notes, reterr_why);
    char *whole = text != NULL ? with_options(options, &subject, text, reterr_why) : NULL;
    for (uint32_t i = 0; i < subject.scan_count; i++) {
        free((void *)(uintptr_t)scans[i].arguments);
    }
    return whole;
}

void run_captured_clear(struct run_captured *captured)
{
    free(captured->scenario);
    free(captured->notes);
    free(captured->why);
    strv_clear(&captured->failures);
    cJSON_Delete(captured->offers);
    cJSON_Delete(captured->programs);
}

void run_adopt_offers(struct run *run, struct run_captured *captured)
{
    cJSON_Delete(run->offers);
    run->offers = captured->offers;
    captured->offers = NULL;
}

/* Returns a copy with the offers of the nodes that take part in the run. */
static cJSON *select_offers(const cJSON *offers, const struct snapshot *snapshot,
                            const struct cau_options *options)
{
    cJSON *selected = xcheck(cJSON_CreateArray());
    JSON_FOR_EACH (offer, offers) {
        const char *node = json_get(offer, "Nodes")->child->valuestring;
        if (run_takes_part(snapshot_find_node(snapshot, node), options)) {
            json_append(selected, cJSON_Duplicate(offer, true));
        }
    }
    return selected;
}

static void capture(struct run_captured *ret, const struct cau_options *options,
                    const struct cau_table *selected, const char *plugin,
                    struct capture_subject subject, struct cau_text *notes)
{
    const struct snapshot *snapshot = &subject.answer->snapshot;
    CAU_OWNED char **failures = xcalloc(snapshot->node_count, sizeof *failures);
    JSON_OWNED *offers = xcheck(cJSON_CreateArray());
    subject.scan_failures = failures;
    subject.offers = offers;
    ret->scenario = describe(options, selected, plugin, subject, notes, &ret->why);
    ret->notes = xstrdup(notes->data);
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (failures[i] != NULL && run_takes_part(&snapshot->nodes[i], options)) {
            strv_addf(&ret->failures, "%s: %s", snapshot->nodes[i].name,
                      cau_plain_line(failures[i]));
        }
        free(failures[i]);
    }
    if (ret->scenario != NULL && ret->failures.count == 0) {
        ret->offers = select_offers(offers, snapshot, options);
    }
}

void run_capture(struct run_captured *ret, const struct run *run, const struct cau_options *options,
                 const struct real_answer *answer, const struct strv *unscanned)
{
    CAU_TEXT(notes);
    CAU_OWNED char *cib = capture_cib_of(answer, &notes);
    ret->programs = run->request->plan.json != NULL ? xcheck(cJSON_CreateArray()) : NULL;
    const struct capture_subject subject = {.answer = answer,
                                            .cluster = &run->cluster,
                                            .programs = ret->programs,
                                            .cib = cib,
                                            .approved = run->texts,
                                            .unscanned = unscanned,
                                            .predicts_undo = run->request->plan.json != NULL};
    capture(ret, options, &run->selected, run->scenario->plugins[0].name, subject, &notes);
}

/* Reads --approved, which needs the names that the plug-ins would have in a run. */
static int load_approved(struct real_texts *texts, struct run_request *request,
                         const struct real_answer *answer)
{
    char *why = NULL;
    const char *plugins[CAU_PLUGINS_MAX];
    struct run run = {.request = request, .texts = texts, .names.plugins = plugins};
    struct scenario *scenario = run_scenario(answer, NULL, &request->options, &why);
    if (scenario == NULL) {
        return run_say_why(request, why, CAU_EXIT_INPUT);
    }
    for (uint32_t i = 0; i < scenario->plugin_count; i++) {
        plugins[run.names.plugin_count++] = scenario->plugins[i].name;
    }
    int code = run_approve(&run, answer);
    scenario_free(scenario);
    return code;
}

/* Validates the options as the simulator will, but on a scenario that needs neither the scheduler
 * nor a scan. Returns NULL, or a malloc'd message. */
static char *validate_options(const struct cau_options *options, const struct real_answer *answer)
{
    char *why = NULL;
    struct scenario *scenario = run_scenario(answer, NULL, options, &why);
    CAU_OWNED char *text = scenario != NULL ? write_run(scenario, &why) : NULL;
    if (text != NULL) {
        scenario_free(scenario_read(text, strlen(text), NULL, &why));
    }
    scenario_free(scenario);
    return why;
}

static bool includes_remote_node(const struct cau_options *options, const struct snapshot *snapshot)
{
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        if (node->facts.kind != CAU_KIND_MEMBER && run_takes_part(node, options)) {
            return true;
        }
    }
    return false;
}

/* Captures the cluster for a command, unless its options are invalid. A plan keeps these options,
 * so it needs no placement if they make the run stop before any role moves. */
static int capture_for_command(struct run_captured *ret, const struct run_request *request,
                               struct capture_subject subject, bool for_plan,
                               struct cau_text *notes)
{
    const struct cau_options *options = &request->options;
    char *why = validate_options(options, subject.answer);
    if (why != NULL) {
        return run_say_why(request, why, CAU_EXIT_INPUT);
    }
    if (for_plan && includes_remote_node(options, &subject.answer->snapshot)) {
        cau_text_say(notes, "placement: a role moves to the least loaded node; Pacemaker's "
                            "scheduler is asked once all remote and guest nodes are excluded\n");
        subject.cib = NULL;
    }
    CAU_AT_END(cau_table_done) struct cau_table selected = {0};
    int code = subject.cluster != NULL
                   ? selection_resolve(&selected, request, subject.cluster, subject.answer, false)
                   : 0;
    if (code != 0) {
        return code;
    }
    subject.programs = ret->programs = for_plan ? xcheck(cJSON_CreateArray()) : NULL;
    capture(ret, options, &selected, wire_usual_plugin(&subject.answer->look.node), subject, notes);
    return ret->scenario != NULL
               ? 0
               : run_say_why(request, xstrdup(wire_text(ret->why)), CAU_EXIT_INPUT);
}

int run_capture_request(struct run_captured *ret, struct run_request *request,
                        const struct real_cluster *cluster, struct real_answer *answer,
                        bool for_plan)
{
    CAU_TEXT(notes);
    if (answer->snapshot.kind == KIND_PATRONI) { /* finds the hosts of other clusters */
        run_nodes_done(run_nodes_ask(cluster, &answer->snapshot, NULL, NULL, NULL, RUN_ASK_MS),
                       &answer->snapshot);
    }
    CAU_OWNED char *cib = capture_cib_of(answer, &notes);
    struct real_texts *approved = real_texts_new();
    int code = request->approved != NULL ? load_approved(approved, request, answer) : 0;
    if (code == 0) {
        const struct capture_subject subject = {.answer = answer,
                                                .cluster = cluster,
                                                .cib = cib,
                                                .approved = approved,
                                                .asking = {.shows_progress = capture_is_slow(cib)}};
        capture_find_sites(&answer->snapshot, &notes);
        code = capture_for_command(ret, request, subject, for_plan, &notes);
    }
    real_texts_free(approved);
    return code;
}

int run_capture_file(struct run_captured *ret, const struct run_request *request,
                     struct capture_file *file)
{
    struct real_texts *approved = real_texts_new(); /* empty: it limits nothing */
    const struct capture_subject subject = {.answer = &file->answer,
                                            .cib = file->cib,
                                            .approved = approved,
                                            .asking = {.drains = file->drains}};
    capture_find_sites(&file->answer.snapshot, &file->notes);
    int code = capture_for_command(ret, request, subject, true, &file->notes);
    real_texts_free(approved);
    return code;
}

int run_cmd_capture(struct run_request *request)
{
    RUN_CLUSTER cluster = {0};
    RUN_ANSWER answer = {0};
    RUN_CAPTURED captured = {0};
    int code = run_reach(request, &cluster, &answer);
    if (code != 0 ||
        (code = run_capture_request(&captured, request, &cluster, &answer, false)) != 0) {
        return code;
    }
    fputs(captured.scenario, stdout);
    capture_print_notes(captured.notes);
    if (cau_options_raise_max_lost(&request->options)) {
        run_say(request, CAU_MAX_LOST_NOTE, request->options.policy.max_failed_nodes);
    }
    return 0;
}

void run_forecast(struct run *run, const struct real_answer *answer)
{
    RUN_CAPTURED captured = {0};
    run_capture(&captured, run, &run->request->options, answer, NULL);
    run_adopt_offers(run, &captured);
    run->foreseen = captured.scenario;
    captured.scenario = NULL;
    if (run->foreseen != NULL) {
        run->forecast = simulate(run->foreseen, &captured.why);
    }
    if (run->forecast != NULL) {
        take(run, run->forecast);
    } else {
        run_say(run->request, "note: no forecast: %s", wire_text(captured.why));
    }
}

void run_forecast_keep(const struct run *run)
{
    CAU_OWNED char *why = NULL;
    if (run->forecast != NULL && run->foreseen != NULL &&
        (run_live_put(&run->live, RUN_LIVE_FORECAST, run->foreseen, &why) != 0 ||
         run_live_put(&run->live, RUN_LIVE_EXPECTED, run->forecast, &why) != 0)) {
        run_say(run->request, "note: %s", why);
    }
}

void run_forecast_again(struct run *run)
{
    CAU_OWNED char *text = run_live_text(&run->live, RUN_LIVE_EXPECTED);
    if (text != NULL) {
        take(run, text);
    }
}

char *run_forecast_check(struct run *run)
{
    CAU_OWNED char *scenario = xasprintf("%s/" RUN_LIVE_FORECAST, run->live.path);
    CAU_OWNED char *rehearsed = xasprintf("%s/" REHEARSED, run->live.path);
    CAU_OWNED char *why = NULL, *simulated = NULL, *compared = NULL;
    const char *const again[] = {"simulate", scenario,  "--engine", "heap",
                                 "--out",    rehearsed, NULL};
    const char *const compare[] = {"compare", rehearsed, run->live.path, NULL};
    if (access(scenario, R_OK) != 0) {
        return NULL;
    }
    call("caucus-sim", again, NULL, LIMIT_MS, &simulated, &why); /* any outcome is one */
    int code = call("caucus-report", compare, NULL, LIMIT_MS, &compared, &why);
    if (code != 0 && code != CAU_EXIT_FAILED) {
        return NULL;
    }
    /* For the report's page: the forecast, and where the run differed from it. */
    CAU_OWNED char *text = xasprintf("%s\nA: the forecast. B: the run.\n\n%s",
                                     wire_text(run->forecast_text), compared);
    cau_replace(&why, NULL);
    run_live_put(&run->live, RUN_LIVE_WENT, text, &why);
    return xasprintf("%s: `caucus compare %s %s`",
                     code == 0 ? "the run made the same decisions as its simulation"
                               : "the run differed from the forecast",
                     rehearsed, run->live.path);
}
