/* `caucus plan`: the check, the dry run, the forecast and the worst cases of one run, on one page,
 * and saved so that `caucus run --plan` does exactly that. */
#include "core/cli/options_notes.h"
#include "core/util/clock.h"
#include "core/util/file.h"
#include "core/util/jobs.h"
#include "scenarios/format/file.h"
#include "sim/cmd/answer.h"
#include "sim/cmd/commands.h"
#include "sim/cmd/inputs.h"
#include "sim/cmd/plan/plan.h"
#include "sim/run/room.h"
#include "sim/study/verify/describe.h"

#include <errno.h>
#include <inttypes.h>
#include <sys/stat.h>
#include <unistd.h>

/* ---- the subject ---- */

static bool is_cluster_file(const char *path)
{
    struct stat status;
    size_t size = 0;
    if (stat(path, &status) != 0 || !S_ISREG(status.st_mode) ||
        (strchr(path, '/') == NULL && !ends_with(path, ".json"))) {
        return false;
    }
    CAU_OWNED char *why = NULL, *text = scn_read_text(path, &size, &why);
    JSON_OWNED *json = text != NULL ? json_parse(text, size, &why) : NULL;
    return json_get(json, "caucus_cluster") != NULL;
}

static int load_cluster(struct plan *plan)
{
    struct question *question = &plan->question;
    cau_jobs_set(question->jobs);
    int code = plan->is_file ? plan_capture_file(plan) : plan_capture(plan);
    if (code != 0) {
        return code;
    }
    question->seed = question->seed_given ? question->seed : question->scenario->seed;
    sim_over_apply(&question->over, question->scenario, PLAN_COMMAND);
    char *why = sim_too_large(question->scenario);
    return why == NULL ? 0 : cau_say_why(PLAN_COMMAND, why, CAU_EXIT_INPUT);
}

/* Nobody plans a crash. Hides the faults that a scenario scripts for some moment of the run, by
 * moving them past the end of the list. Failure rates and faults at the start remain. */
static void hide_scripted_faults(struct plan *plan)
{
    struct scenario *scenario = plan->question.scenario;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        struct scenario_fault fault = scenario->faults[i];
        if (fault.when.repeats || fault.when.at == 0) {
            scenario->faults[i] = scenario->faults[kept];
            scenario->faults[kept++] = fault;
        }
    }
    plan->hidden_faults = scenario->fault_count - kept;
    scenario->fault_count = kept;
    if (plan->question.out != NULL) {
        cau_replace(&plan->question.saved_name, xasprintf("%s/scenario.json", plan->question.out));
    }
    plan->question.is_derived = plan->hidden_faults > 0 || plan->is_file || plan->captured != NULL;
}

/* Validates --skip against the findings that a capture has stored. */
static int check_skipped_rules(const struct plan *plan)
{
    for (uint32_t i = 0; i < plan->skip.count; i++) {
        const char *rule = plan->skip.list[i];
        bool found = false;
        JSON_FOR_EACH (finding, json_get(plan->check, "Findings")) {
            bool matches = streq(json_get_string(finding, "Rule", NULL), rule);
            if (matches && cJSON_IsTrue(json_get(finding, "Mandatory"))) {
                return cau_usage_error(PLAN_COMMAND, "--skip: a run cannot skip the rule %s", rule);
            }
            found |= matches;
        }
        if (!found) {
            cau_say(PLAN_COMMAND, "warning: --skip: %s has no finding of a rule \"%s\"",
                    plan->question.subject, rule);
        }
    }
    return 0;
}

/* Captured and saved scenarios contain the default, so in a file that date is nobody's choice. */
static bool has_start(const struct question *question)
{
    for (size_t i = 0; i < question->over.count; i++) {
        if (starts_with(question->over.settings[i], "start=")) {
            return true;
        }
    }
    return question->scenario->start_ms != SCENARIO_DEFAULT_START_MS;
}

static int load_scenario(struct plan *plan)
{
    struct question *question = &plan->question;
    question->file_only = true;
    question->saves_options = true;
    int code = question_load(question);
    if (code != 0) {
        return code;
    }
    struct scenario *scenario = question->scenario;
    plan->check = cJSON_Parse(scenario->check);
    if (plan->skip.count > 0 && plan->check == NULL) {
        return cau_usage_error(PLAN_COMMAND, "--skip: needs a real cluster, but %s is a scenario",
                               question->subject);
    }
    if (scenario->options.window_count > 0 && !has_start(question)) {
        char now[32];
        scenario->start_ms = clock_wall_ms(); /* so that the page shows the next window */
        CAU_OWNED char *setting = xasprintf("start=%s", cau_word_time(scenario->start_ms, now));
        if ((code = sim_over_set(&question->over, NULL, setting)) != 0) { /* for the examples */
            return code;
        }
    }
    cau_options_note_warnings(PLAN_COMMAND, &scenario->options, scenario->plugin_count);
    return check_skipped_rules(plan);
}

static int load(struct plan *plan)
{
    const struct question *question = &plan->question;
    const char *subject = question->subject;
    bool live = question_is_live(question)
                    ? !question_is_example(question)
                    : starts_with(subject, "ssh://") || is_cluster_file(subject);
    plan->is_file = !live && scn_is_saved_configuration(subject);
    if ((plan->approved != NULL || plan->leave_out_missing || plan->same_options) && !live) {
        return cau_usage_error(PLAN_COMMAND, "%s: needs a real cluster, but %s is a %s",
                               plan->approved != NULL ? "--approved"
                               : plan->same_options   ? "--same-options"
                                                      : "--leave-out-missing",
                               subject, plan->is_file ? "saved configuration" : "scenario");
    }
    if (plan->corosync != NULL && !plan->is_file) {
        return cau_usage_error(
            PLAN_COMMAND, "--corosync-conf: needs a saved configuration, which %s is not", subject);
    }
    int code = required_check_forms(&plan->required, question, REQUIRED_WORST_CASES);
    if (code != 0 ||
        (code = live || plan->is_file ? load_cluster(plan) : load_scenario(plan)) != 0) {
        return code;
    }
    const struct cau_options *options = &question->scenario->options;
    if (options->what_if || options->force_recovery || options->policy.rollback ||
        options->suspend_node != NULL || options->resume_node != NULL) {
        return cau_usage_error(PLAN_COMMAND,
                               "only an update can be planned; remove what_if, rollback, "
                               "force_recovery, suspend_node and resume_node");
    }
    return required_parse(&plan->required, question, REQUIRED_WORST_CASES);
}

/* ---- the decision ---- */

static void put_strings(cJSON *object, const char *key, const struct strv *strings)
{
    cJSON *array = json_set(object, key, cJSON_CreateArray());
    for (uint32_t i = 0; i < strings->count; i++) {
        json_append(array, cJSON_CreateString(strings->list[i]));
    }
}

/* "RequirementArguments" lets a run repeat the judgement, and "ForecastArguments" the forecast. */
static void put_decision(const struct plan *plan)
{
    const struct question *question = &plan->question;
    STRV obstacles = {0}, arguments = {0}, basis = {0};
    strv_add_all(&obstacles, &plan->obstacles);
    for (uint32_t i = 0; i < plan->required.count; i++) {
        const struct sim_judgement *one = &plan->answer.assessment.judgements[i];
        strv_addf(&arguments, "--require=%s", plan->required.texts[i]);
        if (one->verdict != SIM_PASS) {
            strv_addf(&obstacles, "%s: %s: %s%s%s", plan->required.texts[i],
                      sim_verdict_words[one->verdict], one->detail,
                      one->missing != NULL ? "; missing: " : "",
                      one->missing != NULL ? one->missing : "");
        }
    }
    strv_addf(&basis, "--seed=%" PRIu64, question->seed);
    if (question->over.assume != NULL) {
        strv_addf(&basis, "--assume=%s", question->over.assume);
    }
    CAU_OWNED char *durations = sim_durations_format(&question->over.durations);
    if (durations != NULL) {
        strv_addf(&basis, "--durations=%s", durations);
    }
    if (arguments.count > 0) {
        strv_add_all(&arguments, &basis);
        if (plan->runs > 0) {
            strv_addf(&arguments, "--runs=%" PRIu32, plan->runs);
        }
    }
    json_set(plan->json, "Ready", cJSON_CreateBool(obstacles.count == 0));
    put_strings(plan->json, "Obstacles", &obstacles);
    put_strings(plan->json, "RequirementArguments", &arguments);
    put_strings(plan->json, "ForecastArguments", &basis);
}

/* ---- the files ---- */

/* Its "Text" is what a run shows before it asks for confirmation. */
static void put_forecast(const struct plan *plan)
{
    OUTPUT *out = answer_begin(&plan->question);
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    plan_output_changes(out, plan);
    forecast_output_run(out, &plan->answer);
    answer_begin_json(&json, &plan->question, &plan->answer.options);
    forecast_json(&json, &plan->answer);
    json_put_string(&json, "Text", output_text(out));
    json_end(&json);
    json_set(plan->json, "Forecast", cJSON_Parse(text.data));
}

static void put_worst_cases(const struct plan *plan)
{
    STRV cases = {0};
    for (uint32_t i = 0; i < plan->worst.cases.count; i++) {
        CAU_TEXT(text);
        verify_describe_case(&text, plan->question.scenario, &plan->worst.cases.list[i]);
        strv_add_once(&cases, text.data);
    }
    put_strings(plan->json, "WorstCases", &cases);
    json_set(plan->json, "FaultsTried", cJSON_CreateNumber((double)plan->faults_tried));
    json_set(plan->json, "Faults",
             plan->fault_count > 0 ? cJSON_CreateNumber((double)plan->fault_count)
                                   : cJSON_CreateNull());
}

static void make_json(struct plan *plan)
{
    static const char *const captured[] = {"ReachedBy", "SharedProfile",   "Configuration",
                                           "Placement", "OverriddenMarks", "PluginPrograms"};
    static const char *const checked[] = {"PartlyApplied", "NotApplied", "NotCovered"};
    CAU_OWNED char *options = question_options(&plan->question),
                   *skip = strv_join(&plan->skip, ",");
    char now[32];
    cJSON *json = plan->json = xcheck(cJSON_CreateObject());
    json_set(json, "PlanFormat", cJSON_CreateNumber(PLAN_FORMAT));
    json_set_string(json, "Version", CAUCUS_VERSION);
    json_set_string(json, "Created", cau_word_time(clock_wall_ms(), now));
    json_set_string(json, "Cluster",
                    json_get_string(plan->captured, "Cluster", plan->question.scenario->cluster));
    json_set_string(json, "Options", options);
    json_set(json, "IgnoredFaults", cJSON_CreateNumber(plan->hidden_faults));
    put_decision(plan);
    json_set(json, "Updates", cJSON_Duplicate(plan->updates, true));
    if (json_count(plan->old_kernels) > 0) {
        json_set(json, "OldKernels", cJSON_Duplicate(plan->old_kernels, true));
    }
    put_forecast(plan);
    put_worst_cases(plan);
    json_set(json, "BrokenService", plan_reach_to_json(plan));
    if (plan->failback.count > 0) {
        json_set(json, "Failback", plan_failback_to_json(plan));
    }
    if (plan->check != NULL) {
        json_set(json, "Findings", cJSON_Duplicate(plan->findings, true));
        json_set_string(json, "Skip", *skip != '\0' ? skip : NULL);
    }
    for (size_t i = 0; i < ARRAY_SIZE(checked); i++) {
        if (json_get(plan->check, checked[i]) != NULL) {
            json_set(json, checked[i], cJSON_Duplicate(json_get(plan->check, checked[i]), true));
        }
    }
    if (plan->captured != NULL) {
        put_strings(json, "Notes", &plan->notes);
        json_set(json, "LeaveOutMissing", cJSON_CreateBool(plan->leave_out_missing));
        for (size_t i = 0; i < ARRAY_SIZE(captured); i++) {
            json_set(json, captured[i],
                     cJSON_Duplicate(json_get(plan->captured, captured[i]), true));
        }
        plan_file_add(json, PLAN_PROFILE_FILE, json_get_string(plan->captured, "Profile", ""));
        plan_file_add(json, PLAN_UPDATES_FILE, plan->update_records);
    }
    plan_file_seal(json);
}

/* Returns the plan that --out holds now, or NULL. */
static cJSON *read_previous(const struct plan *plan)
{
    size_t size = 0;
    CAU_OWNED char *path = xasprintf("%s/" PLAN_FILE, plan->question.out);
    CAU_OWNED char *why = NULL, *text = cau_read_file(path, &size, &why);
    return text != NULL ? json_parse(text, size, &why) : NULL;
}

struct saved_file {
    const char *name, *text; /* NULL: an earlier plan's file is removed */
    unsigned mode;
    char *path, *staged;
};

/* Replaces no file before all are written, so that a full disk leaves the previous plan whole. If
 * the renaming is interrupted, the digests keep a mixture of two plans from being run. */
static int replace_files(const char *dir, struct saved_file *files, size_t count)
{
    int rc = 0;
    const char *name = NULL;
    for (struct saved_file *file = files; rc == 0 && file < files + count; file++) {
        name = file->name;
        file->path = xasprintf("%s/%s", dir, name);
        if (file->text != NULL) {
            rc = cau_file_stage(file->path, file->mode, file->text, strlen(file->text),
                                &file->staged);
        }
    }
    for (struct saved_file *file = files; file < files + count; file++) {
        if (rc == 0 && file->staged == NULL) {
            unlink(file->path);
        } else if (rc == 0 && rename(file->staged, file->path) < 0) {
            rc = -errno;
            name = file->name;
        }
        if (rc != 0 && file->staged != NULL) {
            unlink(file->staged);
        }
        free(file->staged);
        free(file->path);
    }
    if (rc == 0 && (rc = cau_sync_dir(dir)) == 0) {
        return 0;
    }
    return cau_fail(PLAN_COMMAND, CAU_EXIT_INPUT, "%s/%s: cannot be written: %s", dir, name,
                    strerror(-rc));
}

static int save(const struct plan *plan, const char *json, const char *page)
{
    struct saved_file files[] = {
        {PLAN_FILE, json, .mode = 0644},
        {PLAN_PAGE_FILE, page, .mode = 0644},
        {PLAN_PROFILE_FILE, json_get_string(plan->captured, "Profile", NULL), .mode = 0600},
        {PLAN_UPDATES_FILE, plan->captured != NULL ? plan->update_records : NULL, .mode = 0644},
    };
    JSON_OWNED *previous = read_previous(plan);
    int code = replace_files(plan->question.out, files, ARRAY_SIZE(files));
    if (code != 0 || (code = inputs_save(&plan->question)) != 0) {
        return code;
    }
    if (previous != NULL && !streq(plan_file_digest(previous), plan_file_digest(plan->json))) {
        cau_say(PLAN_COMMAND, "note: replaced the plan %.*s with %.*s", PLAN_SHORT_DIGEST,
                plan_file_digest(previous), PLAN_SHORT_DIGEST, plan_file_digest(plan->json));
    }
    return 0;
}

static int deliver(struct plan *plan)
{
    const struct question *question = &plan->question;
    if (plan->captured == NULL) {
        plan_collect_updates(plan, plan->answer.forecast.timeline.records);
    }
    if (plan->captured == NULL && plan->check != NULL) {
        plan_add_findings(plan);
    }
    plan_add_simulated_obstacles(plan);
    make_json(plan);
    bool lacks_file = false;
    CAU_OWNED char *page = question->out != NULL ? plan_render_page(plan, &lacks_file) : NULL;
    if (page != NULL && plan->captured != NULL) {
        plan_file_add_page(plan->json, page);
    }
    CAU_OWNED char *json = json_print(plan->json), *text = plan_render_screen(plan);
    cau_replace(&json, xasprintf("%s\n", json));
    int code = question->out != NULL ? save(plan, json, page) : 0;
    if (code != 0) {
        return code;
    }
    fputs(question->json ? json : text, stdout);
    if (lacks_file) {
        return CAU_EXIT_INPUT;
    }
    return json_get_bool(plan->json, "Ready") ? 0 : CAU_EXIT_FAILED;
}

/* ---- the command ---- */

static int check_out(const struct plan *plan)
{
    const struct question *question = &plan->question;
    const char *const inputs[] = {plan->approved, plan->corosync, question->over.profile};
    for (size_t i = 0; question->out != NULL && i < ARRAY_SIZE(inputs); i++) {
        CAU_OWNED char *why = cau_output_check_files(question->out, CAU_OUTPUT_PLAN, inputs[i]);
        if (why != NULL) {
            return cau_fail(PLAN_COMMAND, CAU_EXIT_INPUT, "--out %s", why);
        }
    }
    return question_check_out(question, CAU_OUTPUT_PLAN);
}

static int execute(void *arguments)
{
    struct plan *plan = arguments;
    int code;
    umask(umask(0) | 022); /* a run does not trust a directory that others can write to */
    sim_progress_begin(&plan->progress, STDERR_FILENO);
    if ((code = check_out(plan)) != 0 || (code = load(plan)) != 0 ||
        (code = question_create_out(&plan->question, NULL)) != 0 ||
        (plan->captured != NULL && (code = plan_check(plan)) != 0)) {
        return code;
    }
    hide_scripted_faults(plan);
    sim_progress_say(&plan->progress, "simulating the run");
    code =
        forecast_answer_sample(&plan->answer, &plan->question, &plan->required, plan->runs, false);
    sim_progress_say(&plan->progress, NULL);
    if (code == 0 && (code = plan_search(plan)) == 0) {
        plan_measure_reach(plan);
        plan_measure_failback(plan);
        code = deliver(plan);
    }
    verify_worst_done(&plan->worst); /* both borrow the scenario */
    forecast_answer_clear(&plan->answer);
    plan->question.scenario->fault_count += plan->hidden_faults;
    return code;
}

static int add_skip(void *into, const struct cau_flag *flag, const char *text)
{
    (void)flag;
    strv_split(&((struct plan *)into)->skip, text, ",");
    return 0;
}

static const struct cau_flag flag_list[] = {
    QUESTION_SUBJECT,
    {"--out", "DIR", "save the plan in DIR, with the page index.html", CAU_FLAG_TEXT,
     CAU_FLAG_AT(question, out)},
    REQUIRED_FLAG(offsetof(struct plan, required)),
    {"--approved", "FILE",
     "plan only the versions in another cluster's report.json, or in the JSON of a scan",
     CAU_FLAG_TEXT, CAU_FLAG_AT(plan, approved)},
    {"--corosync-conf", "FILE", "with FILE: the cluster's corosync.conf [the one in the archive]",
     CAU_FLAG_TEXT, CAU_FLAG_AT(plan, corosync)},
    {"--skip", "RULE,...", "skip these rules of `caucus check`", CAU_FLAG_CALL, .take = add_skip},
    {"--same-options", NULL, "start from the options of the cluster's last update", CAU_FLAG_TRUTH,
     CAU_FLAG_AT(plan, same_options)},
    {"--leave-out-missing", NULL,
     "let the run leave out and report a planned version that is no longer available [the run is "
     "refused]",
     CAU_FLAG_TRUTH, CAU_FLAG_AT(plan, leave_out_missing)},
    {"--full-search", NULL,
     "try every single fault, however long it takes [a fixed number, which depends on the size of "
     "the cluster]",
     CAU_FLAG_TRUTH, CAU_FLAG_AT(plan, full_search)},
    {"--runs", "N", "number of runs to simulate [as in `caucus forecast`]",
     CAU_FLAG_NUMBER(plan, runs, 10, SIM_RUNS_MAX)},
    QUESTION_FLAGS,
    QUESTION_FORMAT_FLAG,
    CAU_PASSWORD_FLAG_ROW,
};

static const struct cau_command command = {
    .name = PLAN_COMMAND,
    .usage = "plan CLUSTER|FILE|SCENARIO [OPTION]... [--out DIR]",
    .about =
        "Shows whether a run is ready, what it installs, how long it takes, what it interrupts and "
        "what can go wrong. Changes nothing. With --out, it writes one page to approve, and "
        "`caucus run --plan DIR` then uses exactly these options and versions.\n\nCLUSTER is given "
        "as for `caucus run`. FILE is a saved configuration: " CAU_SAVED_FORMS
        ". SCENARIO is a file that describes a cluster, or an installed example "
        "such as shop; for a host of that name, write USER@shop.",
    CAU_FLAGS(flag_list),
    .common =
        "--out --require --approved --corosync-conf --skip --profile --assume --durations --format",
    .print_more = required_print_forms,
    .notes = QUESTION_OPTIONS_HELP,
    .exit_codes = "0 the run can go ahead, and all requirements pass; 1 otherwise; 64 usage error; "
                  "65 invalid file or directory; 69 cluster unreachable; 70 internal error.",
    .option = sim_over_option,
    .run = execute,
};

int sim_cmd_plan(char **argv)
{
    struct plan plan = {0};
    int code = question_run(&command, &plan.question, argv + 1);
    strv_clear(&plan.skip);
    strv_clear(&plan.obstacles);
    strv_clear(&plan.notes);
    cJSON_Delete(plan.captured);
    cJSON_Delete(plan.check);
    cJSON_Delete(plan.findings);
    cJSON_Delete(plan.updates);
    cJSON_Delete(plan.old_kernels);
    cJSON_Delete(plan.releases);
    cJSON_Delete(plan.collations);
    cJSON_Delete(plan.json);
    free(plan.update_records);
    free(plan.worst_down);
    return code;
}
