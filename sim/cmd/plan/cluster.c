/* What a plan learns from a live cluster or a saved configuration. The simulator can read neither,
 * so it runs the commands that do. The check and the dry run read the very profile that the plan
 * stores. */
#include "core/util/file.h"
#include "core/util/process.h"
#include "sim/cmd/plan/plan.h"

#include <errno.h>
#include <sys/mman.h>
#include <unistd.h>

#define OUTPUT_MAX ((size_t)256 << 20)

struct reply {
    int code; /* as of process_wait */
    char *output, *errors;
};

static void reply_clear(struct reply *reply)
{
    free(reply->output);
    free(reply->errors);
}

static void close_fd(const int *fd)
{
    if (*fd >= 0) {
        close(*fd);
    }
}

/* Without `input`, the command inherits standard input. */
static struct reply call(const struct strv *argv, const char *input)
{
    CAU_AT_END(close_fd)
    int in = memfd_create("input", MFD_CLOEXEC), err = memfd_create("errors", MFD_CLOEXEC);
    struct process process = {(const char *const *)argv->list, .sibling = true,
                              .err = PROCESS_TO(err)};
    struct reply reply = {.code = in < 0 || err < 0 ? -errno : 0};
    if (reply.code == 0 && input != NULL) {
        reply.code = cau_write_all(in, input, strlen(input));
        lseek(in, 0, SEEK_SET);
        process.in = PROCESS_TO(in);
    }
    if (reply.code == 0) {
        reply.code = cau_password_capture(&process, OUTPUT_MAX, &reply.output);
        lseek(err, 0, SEEK_SET);
        reply.errors = cau_read_all(err, OUTPUT_MAX, &(size_t){0});
    }
    reply.output = reply.output != NULL ? reply.output : xstrdup("");
    return reply;
}

/* The messages on standard error, without "caucus COMMAND: ". Other lines only repeat them. */
static struct strv messages_of(const struct reply *reply)
{
    struct strv messages = {0};
    STRV lines = {0};
    strv_split(&lines, reply->errors != NULL ? reply->errors : "", "\n");
    for (uint32_t i = 0; i < lines.count; i++) {
        const char *line = lines.list[i], *colon = strstr(line, ": ");
        if (starts_with(line, "caucus") && colon != NULL) {
            strv_add_once(&messages, colon + 2);
        }
    }
    return messages;
}

static int fail(struct plan *plan, const struct reply *reply)
{
    STRV messages = messages_of(reply);
    sim_progress_say(&plan->progress, NULL);
    for (uint32_t i = 0; i < messages.count; i++) {
        cau_say(PLAN_COMMAND, "%s", messages.list[i]);
    }
    if (reply->code >= CAU_EXIT_USAGE && reply->code < 128) {
        return reply->code;
    }
    return cau_fail(PLAN_COMMAND, CAU_EXIT_INTERNAL, "%s: cannot be inspected: %s",
                    plan->question.subject,
                    reply->code < 0     ? strerror(-reply->code)
                    : reply->code > 128 ? strsignal(reply->code - 128)
                                        : "the answer is incomplete");
}

static struct strv make_command(const struct plan *plan, const char *words, bool scans)
{
    struct strv argv = {0};
    strv_split(&argv, words, " ");
    strv_add(&argv, plan->question.subject);
    if (cau_password_line() != NULL) {
        strv_add(&argv, CAU_PASSWORD_CHILD_FLAG);
    }
    for (uint32_t i = 0; i < plan->skip.count; i++) {
        strv_addf(&argv, "--skip=%s", plan->skip.list[i]);
    }
    if (scans && plan->approved != NULL) {
        strv_addf(&argv, "--approved=%s", plan->approved);
    }
    return argv;
}

/* Runs a form of `caucus capture` with the options of the plan, and reads the scenario in its
 * answer. The caller owns that answer, even after an error. */
static int capture(struct plan *plan, struct strv *argv, cJSON **ret_answer)
{
    const struct sim_over *over = &plan->question.over;
    const char *start = NULL; /* the one setting that is no option of a run */
    if (over->profile != NULL) {
        strv_addf(argv, "--profile=%s", over->profile);
    }
    for (size_t i = 0; i < over->count; i++) {
        if (starts_with(over->settings[i], "start=")) {
            start = over->settings[i];
        } else {
            strv_addf(argv, "--set=%s", over->settings[i]);
        }
    }
    CAU_AT_END(reply_clear) struct reply reply = call(argv, NULL);
    *ret_answer = cJSON_Parse(reply.output);
    if (reply.code != 0 || *ret_answer == NULL) {
        return fail(plan, &reply);
    }
    const char *text = json_get_string(*ret_answer, "Scenario", "");
    const struct scenario_over last = {
        .settings = &start, .setting_count = start != NULL, .assume = over->assume};
    char *why = NULL;
    sim_progress_say(&plan->progress, NULL);
    STRV messages = messages_of(&reply);
    for (uint32_t i = 0; i < messages.count; i++) {
        if ((plan->is_file && starts_with(messages.list[i], "assumed: ")) ||
            starts_with(messages.list[i], "note: ")) {
            cau_say(PLAN_COMMAND, "%s", messages.list[i]);
        }
    }
    plan->question.scenario = scenario_read(text, strlen(text), &last, &why);
    return plan->question.scenario != NULL ? 0 : cau_say_why(PLAN_COMMAND, why, CAU_EXIT_INPUT);
}

int plan_capture(struct plan *plan)
{
    char *why = NULL;
    int code = cau_password_load(&why);
    if (code != 0) {
        return cau_say_why(PLAN_COMMAND, why, code);
    }
    STRV argv = make_command(plan, "caucus capture --for-plan", true);
    if (plan->same_options) {
        strv_add(&argv, "--same-options");
    }
    sim_progress_say(&plan->progress, "reading the cluster, and scanning for updates");
    code = capture(plan, &argv, &plan->captured);
    if (plan->skip.count == 0) {
        strv_split(&plan->skip, json_get_string(plan->captured, "Skip", ""), ",");
    }
    return code;
}

int plan_capture_file(struct plan *plan)
{
    STRV argv = make_command(plan, "caucus capture --for-file", false);
    JSON_OWNED *answer = NULL;
    if (plan->corosync != NULL) {
        strv_addf(&argv, "--corosync-conf=%s", plan->corosync);
    }
    sim_progress_say(&plan->progress, "reading the configuration, and asking the scheduler");
    int code = capture(plan, &argv, &answer);
    plan->check = cJSON_Duplicate(json_get(answer, "Check"), true);
    return code;
}

static int check(struct plan *plan)
{
    STRV argv = make_command(plan, "caucus check --for-plan --format=json --profile=-", false);
    sim_progress_say(&plan->progress, "checking the cluster");
    CAU_AT_END(reply_clear)
    struct reply reply = call(&argv, json_get_string(plan->captured, "Profile", ""));
    plan->check = cJSON_Parse(reply.output);
    if (plan->check == NULL || reply.code == CAU_EXIT_INPUT) { /* also a refused password */
        return fail(plan, &reply);
    }
    plan_add_findings(plan);
    return 0;
}

static bool is_part_of_obstacle(const struct plan *plan, const char *text)
{
    for (uint32_t i = 0; i < plan->obstacles.count; i++) {
        if (strstr(plan->obstacles.list[i], text) != NULL) {
            return true;
        }
    }
    return false;
}

/* Returns whether the run has failed for withheld updates, which are no part of the plan. */
static bool add_failures(struct plan *plan, const char *records)
{
    bool withholds = false;
    const char *line;
    for (size_t size; next_line(&records, &line, &size);) {
        JSON_OWNED *record = cJSON_ParseWithLength(line, size);
        const cJSON *error = json_get_object(record, "ErrorRecordData");
        const char *detail = json_get_string(error, "Detail", "");
        detail = is_part_of_obstacle(plan, detail) ? "" : detail;
        if (streq(json_get_string(error, "FullyQualifiedErrorId", ""),
                  cau_word_reason(CAU_WHY_SUSPECT_UPDATE))) {
            withholds = true;
        } else if (error != NULL && ends_with(json_get_string(record, "Type", ""), "Result") &&
                   ends_with(json_get_string(record, "Status", ""), "Failed")) {
            strv_addf(&plan->obstacles, "%s would fail: %s%s%s",
                      json_get_string(record, "Node", "the run"),
                      json_get_string(error, "Message", ""), *detail != '\0' ? ": " : "", detail);
        }
    }
    return withholds;
}

static bool repeats_finding(const struct plan *plan, const char *message)
{
    JSON_FOR_EACH (finding, plan->findings) {
        if (strstr(message, json_get_string(finding, "Message", "")) != NULL) {
            return true;
        }
    }
    return false;
}

static bool starts_with_node(const struct scenario *scenario, const char *note)
{
    CAU_OWNED char *word = xstrndup(note, strcspn(note, ",:"));
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (streq(scenario->nodes[i].name, word)) {
            return true;
        }
    }
    return false;
}

/* Adds a note, or only its node if another node has the same one: "a, b: TEXT". */
static void add_note(struct plan *plan, const char *note)
{
    const struct scenario *scenario = plan->question.scenario;
    struct strv *notes = &plan->notes;
    for (uint32_t i = 0; i < notes->count && starts_with_node(scenario, note); i++) {
        const char *known = notes->list[i], *text = strchr(known, ':');
        if (text != NULL && streq(text, strchr(note, ':')) && starts_with_node(scenario, known)) {
            cau_replace(&notes->list[i], xasprintf("%.*s, %s", (int)(text - known), known, note));
            return;
        }
    }
    strv_add(notes, note);
}

static int dry_run(struct plan *plan)
{
    STRV argv = make_command(plan, "caucus run --what-if --format=json --profile=-", true);
    sim_progress_say(&plan->progress, "making a dry run");
    CAU_AT_END(reply_clear)
    struct reply reply = call(&argv, json_get_string(plan->captured, "Profile", ""));
    if (reply.code < 0 || (reply.code >= CAU_EXIT_USAGE && reply.code != CAU_EXIT_LOCKED)) {
        return fail(plan, &reply);
    }
    STRV messages = messages_of(&reply);
    for (uint32_t i = 0; i < messages.count; i++) {
        const char *message = messages.list[i], *note = skip_prefix(message, "note: ");
        if (repeats_finding(plan, message)) {
            continue;
        }
        if (note != NULL || reply.code == 0 || starts_with(message, "warning: ")) {
            add_note(plan, note != NULL ? note : message);
        } else {
            strv_add(&plan->obstacles, message);
        }
    }
    bool withholds = add_failures(plan, reply.output);
    if (reply.code != 0 && !withholds && plan->obstacles.count == 0) {
        strv_addf(&plan->obstacles, "`caucus run --what-if` ends with exit code %d", reply.code);
    }
    plan_collect_updates(plan, reply.output);
    return 0;
}

int plan_check(struct plan *plan)
{
    int code;
    if ((code = check(plan)) != 0 || (code = dry_run(plan)) != 0) {
        return code;
    }
    if (json_get_bool(plan->captured, "Unfinished")) {
        strv_add(&plan->obstacles,
                 "an earlier run is unfinished; let it finish, or end it with `caucus recover`");
    }
    const char *failure = json_get_string(plan->captured, "ScanFailure", NULL);
    if (failure != NULL && plan->obstacles.count == 0) {
        strv_addf(&plan->obstacles, "the scan for the forecast failed on %s", failure);
    }
    return 0;
}
