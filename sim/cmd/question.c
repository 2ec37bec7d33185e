/* See question.h. The simulator cannot reach a cluster, so `caucus capture` does. */
#include "sim/cmd/question.h"

#include "core/cli/options_unused.h"
#include "core/driver/redact.h"
#include "core/util/file.h"
#include "core/util/jobs.h"
#include "core/util/json.h"
#include "core/util/process.h"
#include "core/util/strv.h"
#include "scenarios/format/file.h"
#include "scenarios/format/write.h"
#include "sim/run/inputs.h"
#include "sim/run/room.h"
#include "sim/run/stage.h"
#include "sim/study/estimate.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#define SCENARIO_BYTES_MAX ((size_t)256 << 20) /* as of a scenario file */
#define SSH_ERRORS_MAX     65536

int question_add_fault(void *into, const struct cau_flag *flag, const char *text)
{
    (void)flag;
    strv_add(&((struct question *)into)->faults.texts, text);
    return 0;
}

/* Looks at the raw arguments, because most commands do not know --decider at all. */
static bool names_program(char *const *args)
{
    for (; *args != NULL; args++) {
        const char *decider =
            streq(*args, "--decider") ? args[1] : skip_prefix(*args, "--decider=");
        if (decider != NULL && (streq(decider, "program") || starts_with(decider, "program:"))) {
            return true;
        }
    }
    return false;
}

int question_run(const struct cau_command *command, struct question *question, char **args)
{
    CAU_OWNED char *name = xstrndup(command->name, strcspn(command->name, " "));
    if (!streq(name, "simulate") && names_program(args)) {
        return cau_usage_error(name, "--decider: this command cannot use a program; only `caucus "
                                     "simulate` and `caucus campaign` can");
    }
    CAU_TEXT(line);
    cau_text_printf(&line, "caucus %s", command->name);
    for (char **arg = args; *arg != NULL; arg++) {
        cau_text_say(&line, " ");
        cau_text_word(&line, *arg);
    }
    question->command_line = line.data;
    question->command = name;
    question->arguments = args;
    question->decider = "core";
    question->jobs = cau_jobs();
    int code = cau_command_run(command, question, args);
    added_faults_clear(&question->faults);
    question->command = question->command_line = NULL;
    free(question->file_name);
    free(question->saved_name);
    scenario_free(question->scenario);
    sim_over_done(&question->over);
    strv_clear(&question->designs);
    return code;
}

static bool is_bare_name(const char *subject)
{
    struct stat status;
    return *subject != '\0' && strcmp(subject, "-") != 0 && strchr(subject, '/') == NULL &&
           !ends_with(subject, ".json") &&
           (lstat(subject, &status) != 0 || S_ISDIR(status.st_mode));
}

bool question_is_live(const struct question *question)
{
    return !question->file_only && is_bare_name(question->subject);
}

bool question_is_example(const struct question *question)
{
    CAU_OWNED char *relative = xasprintf("../share/caucus/scenarios/%s.json", question->subject);
    CAU_OWNED char *path = cau_beside(relative);
    return path != NULL && access(path, R_OK) == 0;
}

/* Asks ssh whether a host has this name, since its configuration can define one. It does not log
 * in. A host that is down or refuses still counts: an example must not answer in its place. */
static bool is_host(const char *name)
{
    const char *const argv[] = {"ssh",
                                "-oBatchMode=yes",
                                "-oConnectTimeout=5",
                                "-oLogLevel=ERROR",
                                "-oPreferredAuthentications=none",
                                "--",
                                name,
                                "true",
                                NULL};
    int errors = memfd_create("ssh", MFD_CLOEXEC);
    if (errors < 0) {
        return true;
    }
    int code = process_run(&(struct process){argv, .in = PROCESS_DEV_NULL, .out = PROCESS_DEV_NULL,
                                             .err = PROCESS_TO(errors)});
    size_t size;
    CAU_OWNED char *message =
        lseek(errors, 0, SEEK_SET) == 0 ? cau_read_all(errors, SSH_ERRORS_MAX, &size) : NULL;
    CAU_OWNED char *unknown = xasprintf("Could not resolve hostname %s:", name);
    close(errors);
    return code != -ENOENT && (message == NULL || strstr(message, unknown) == NULL);
}

/* Decides whether a name such as `shop` means the example or a host. */
static void choose_example_or_host(struct question *question)
{
    const char *name = question->subject;
    question->file_only = !is_host(name);
    if (question->file_only) {
        cau_say(question->command, "note: no host %s was found, so %s.json is used", name, name);
    } else {
        cau_say(question->command, "note: %s is taken for a host; the example is called %s.json",
                name, name);
    }
}

static int capture(const char *command, const char *cluster, const struct sim_over *over,
                   struct scenario **ret)
{
    const char *argv[2 * SIM_OVER_MAX + 8] = {"caucus", "capture", "--for-run", cluster};
    const char *start = NULL; /* the one setting that is no option of a run */
    size_t count = 4;
    char *why = NULL;
    int code = cau_password_load(&why);
    if (code != 0) {
        return cau_say_why(command, why, code);
    }
    if (cau_password_line() != NULL) {
        argv[count++] = CAU_PASSWORD_CHILD_FLAG;
    }
    if (over->profile != NULL) {
        argv[count++] = "--profile";
        argv[count++] = over->profile;
    }
    for (size_t i = 0; i < over->count; i++) {
        if (starts_with(over->settings[i], "start=")) {
            start = over->settings[i];
        } else {
            argv[count++] = "--set";
            argv[count++] = over->settings[i];
        }
    }
    CAU_OWNED char *text = NULL;
    code =
        cau_password_capture(&(struct process){argv, .sibling = true}, SCENARIO_BYTES_MAX, &text);
    if (code < 0 || code > 128) {
        return cau_fail(command, CAU_EXIT_INTERNAL, "%s: cannot be captured: `caucus capture`: %s",
                        cluster, code < 0 ? strerror(-code) : strsignal(code - 128));
    }
    if (code != 0) {
        return code;
    }
    const struct scenario_over last = {
        .settings = &start, .setting_count = start != NULL, .assume = over->assume};
    *ret = scenario_read(text, strlen(text), &last, &why);
    return *ret != NULL ? 0 : cau_say_why(command, why, CAU_EXIT_INPUT);
}

static int read_decider(struct question *question)
{
    CAU_OWNED char *why = NULL;
    if (rival_decider_read(&question->who, question->decider, &why) < 0) {
        return cau_usage_error(question->command, "--decider: %s", why);
    }
    if (question->who.rival != NULL &&
        (question->over.profile != NULL || question->over.count > 0)) {
        return cau_usage_error(
            question->command,
            "--decider: %s ignores profiles and options; its own settings are given as "
            "NAME:SETTING=VALUE",
            question->decider);
    }
    return 0;
}

/* A damaged module must not make question_engine() fall back to the heap engine. */
static int check_simgrid(const struct question *question)
{
    const char *shared = NULL;
    bool needed = question->engine_flag == NULL && sim_simgrid_available() &&
                  scenario_contended(question->scenario, &shared);
    char *error = needed ? sim_simgrid_load() : NULL;
    if (error == NULL) {
        error = sim_simgrid_check(question->scenario);
    }
    return error != NULL ? cau_say_why(question->command, error, CAU_EXIT_INPUT) : 0;
}

/* `simulate` searches no faults, and `verify` says in its answer what the search leaves out. */
static void note_inputs(const struct question *question)
{
    STRV notes = {0};
    sim_note_inputs(&notes, question->scenario);
    sim_note_model(&notes, question->scenario);
    if (question->scenario->platform.given && !streq(question->command, "simulate") &&
        !streq(question->command, "verify")) {
        strv_add(&notes, "fault searches use the heap engine, which " SIM_WITHOUT_PLATFORM);
    }
    if (sim_has_later_update(question->scenario) && !streq(question->command, "simulate") &&
        !streq(question->command, "verify")) {
        strv_add(
            &notes,
            "the scenario has several runs; durations and downtime span them all, but the outcome "
            "and the failed nodes are those of the last one. `caucus simulate` shows each run");
    }
    for (uint32_t i = 0; i < notes.count; i++) {
        cau_say(question->command, "note: %s", notes.list[i]);
    }
}

/* A scenario or profile may have options for its real runs, so only typed ones get a note. The
 * exception is a later rollback's selection, without which the result is another one. */
static void note_unused(const struct question *question)
{
    const struct scenario *scenario = question->scenario;
    struct cau_option_rows typed = {0};
    for (size_t i = 0; i < question->over.count; i++) {
        const struct cau_option *option = sim_over_option_of(question->over.settings[i]);
        if (option != NULL) {
            typed.has[option - cau_option_table] = true;
        }
    }
    cau_options_note_unused(question->command,
                            question_is_live(question) ? CAU_USE_SIMULATE_LIVE
                                                       : CAU_USE_SIMULATE_FILE,
                            &scenario->options, &typed);
    const struct cau_option *arguments = cau_option_find("cau_plugin_arguments");
    for (uint32_t i = 0; i < scenario->coordinator_count; i++) {
        const struct cau_options *options = &scenario->coordinators[i].options;
        if (options->policy.rollback && !cau_option_equal(options, &scenario->options, arguments)) {
            cau_say(question->command,
                    "note: coordinators[%u].policy.%s: has no effect; a simulated rollback undoes "
                    "all updates of the run",
                    i, arguments->name);
        }
    }
}

int question_load(struct question *question)
{
    const char *command = question->command;
    const struct scenario_over settings = sim_over_of(&question->over, command);
    char *why = NULL;
    cau_jobs_set(question->jobs); /* for the capture */
    if (question->out != NULL) {
        cau_replace(&question->saved_name, xasprintf("%s/scenario.json", question->out));
    }
    int code = read_decider(question);
    if (code != 0) {
        return code;
    }
    if (engine_from_name(question->engine_flag) == ENGINE_SIMGRID && !sim_simgrid_available()) {
        return cau_fail(command, CAU_EXIT_INPUT, "%s", SIM_SIMGRID_MISSING);
    }
    if (question_is_live(question) && question_is_example(question)) {
        choose_example_or_host(question);
    }
    if (question->file_only && is_bare_name(question->subject)) {
        cau_replace(&question->file_name, xasprintf("%s.json", question->subject));
    }
    if (question_is_live(question)) {
        code = capture(command, question->subject, &question->over, &question->scenario);
    } else if ((question->scenario = scenario_read_file(question->subject, &settings, &why)) ==
               NULL) {
        sim_over_name_flag(&question->over, &why);
        if (scn_is_saved_configuration(question->subject)) {
            cau_replace(&why, xasprintf("%s; if this is a saved configuration, `caucus capture "
                                        "--cib %s --out FILE` makes a scenario of it",
                                        why, question->subject));
        }
        code = cau_say_why(command, why, CAU_EXIT_INPUT);
    }
    if (code != 0 || question->scenario == NULL ||
        (code = add_faults(&question->scenario, &question->faults)) != 0) {
        return code;
    }
    sim_over_apply(&question->over, question->scenario, command);
    CAU_OWNED char *too_large = sim_too_large(question->scenario);
    if (too_large != NULL) {
        return cau_fail(command, CAU_EXIT_INPUT, "%s: %s", question->subject, too_large);
    }
    const struct cau_options *options = &question->scenario->options;
    if (question->who.rival != NULL && (options->what_if || options->force_recovery)) {
        return cau_usage_error(
            command,
            "--decider: %s can only update; it supports neither what_if nor force_recovery",
            question->who.rival->name);
    }
    if (!question->saves_options) {
        note_unused(question);
    }
    question->seed = question->seed_given ? question->seed : question->scenario->seed;
    code = check_simgrid(question);
    if (code == 0) {
        note_inputs(question);
    }
    return code;
}

static bool is_stream(const char *path)
{
    return path != NULL && (streq(path, "-") || starts_with(path, "/dev/"));
}

struct sim_again question_again(const struct question *question)
{
    if (question->is_derived || question_is_live(question) || is_stream(question->subject) ||
        is_stream(question->over.profile)) {
        return (struct sim_again){.scenario = question->saved_name,
                                  .over = question->saved_name == NULL ? &question->over : NULL};
    }
    const struct strv *faults = &question->faults.texts;
    return (struct sim_again){.scenario = question->file_name != NULL ? question->file_name
                                                                      : question->subject,
                              .over = &question->over,
                              .faults = faults->count > 0 ? faults : NULL};
}

bool question_has_file(const struct question *question)
{
    struct stat status;
    return !question_is_live(question) &&
           (stat(question->subject, &status) != 0 || S_ISREG(status.st_mode));
}

int question_read_file(const struct question *question, const char *path,
                       const struct sim_over *over, const char *context, struct scenario **ret)
{
    const struct scenario_over settings = sim_over_of(over, NULL);
    struct added_faults faults = {.texts = question->faults.texts};
    CAU_OWNED char *why = NULL;
    if ((*ret = scenario_read_file(path, &settings, &why)) == NULL) {
        return cau_fail(question->command, CAU_EXIT_INPUT, "%s: %s", context, why);
    }
    int code = add_faults(ret, &faults);
    free(faults.indexes);
    if (code != 0) {
        return code;
    }
    sim_over_apply(over, *ret, NULL);
    CAU_OWNED char *too_large = sim_too_large(*ret);
    return too_large == NULL
               ? 0
               : cau_fail(question->command, CAU_EXIT_INPUT, "%s: %s", context, too_large);
}

enum engine_id question_engine(const struct question *question, const struct scenario *scenario,
                               char **ret_note)
{
    enum engine_id engine = engine_from_name(question->engine_flag);
    const char *shared = NULL;
    bool left_out;
    if (question->engine_flag == NULL) {
        engine = sim_estimate_engine(scenario, question->seed, &shared);
        left_out = shared != NULL;
    } else {
        left_out = engine == ENGINE_HEAP && scenario_contended(scenario, &shared);
    }
    *ret_note =
        !left_out ? NULL
                  : xasprintf("%s, but this is not simulated: %s", shared,
                              question->engine_flag == NULL ? "SimGrid is not available"
                                                            : "the heap engine does not model it");
    return engine;
}

/* A live cluster's scenario is redacted already. */
static bool has_secrets(const struct scenario *scenario)
{
    CAU_OWNED char *redacted = scenario_write_redacted(scenario);
    return strstr(redacted, CAU_REDACTED) != NULL;
}

struct sim_subject question_subject(const struct question *question)
{
    bool hide = (question->over.count > 0 && has_secrets(question->scenario)) ||
                cau_password_is_exposed_by(question->command_line);
    const char *name = question->file_name != NULL ? question->file_name : question->subject;
    return (struct sim_subject){name, question_is_live(question),
                                hide ? "caucus ..." : question->command_line};
}

char *question_options(const struct question *question)
{
    CAU_OWNED char *brief = scenario_write_brief(question->scenario);
    JSON_OWNED *root = cJSON_Parse(brief);
    CAU_TEXT(text);
    JSON_FOR_EACH (option, json_get(root, "policy")) {
        CAU_OWNED char *value = json_print(option);
        cau_text_item(&text, ", ", "%s=%s", option->string,
                      cJSON_IsString(option) ? option->valuestring : value);
    }
    return xstrdup(text.size > 0 ? text.data : "the defaults");
}

void question_output_origin(struct output *out, const struct question *question)
{
    CAU_OWNED char *options = question_options(question);
    output_field(out, "Options", "%s", options);
    output_field(out, "Version", "Caucus " CAUCUS_VERSION);
}

void question_choose_engine(const struct question *question, const struct scenario *scenario,
                            enum engine_id *engine, struct cau_text *notes)
{
    CAU_OWNED char *note = NULL;
    if (*engine == ENGINE_HEAP && notes->size == 0) {
        *engine = question_engine(question, scenario, &note);
    }
    if (note != NULL) {
        cau_text_say(notes, note);
    }
}

/* ---- the directory of --out ---- */

int question_check_out(const struct question *question, unsigned groups)
{
    if (question->out == NULL) {
        return 0;
    }
    CAU_OWNED char *why = cau_output_check_owner(question->out, question->command);
    if (why == NULL) {
        why = cau_output_check_files(
            question->out, groups | CAU_OUTPUT_SCENARIO | CAU_OUTPUT_COMMAND, question->subject);
    }
    return why == NULL ? 0 : cau_fail(question->command, CAU_EXIT_INPUT, "--out %s", why);
}

/* The lock lasts as long as the process. A file system without locks is used without one. */
static int claim_out(const struct question *question)
{
    int fd = open(question->out, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd >= 0 && flock(fd, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
        close(fd);
        return cau_fail(question->command, CAU_EXIT_INPUT,
                        "--out %s: another command is writing to it", question->out);
    }
    signal(SIGPIPE, SIG_IGN);               /* a reader that goes away must not cost the results */
    return question_check_out(question, 0); /* another one may have finished meanwhile */
}

int question_create_out(const struct question *question, const char *name)
{
    if (question->out == NULL) {
        return 0;
    }
    CAU_OWNED char *dir =
        name != NULL ? xasprintf("%s/%s", question->out, name) : xstrdup(question->out);
    if ((mkdir(dir, 0777) != 0 && errno != EEXIST) || access(dir, W_OK) != 0) {
        return cau_fail(question->command, CAU_EXIT_INPUT, "--out %s: %s", dir, strerror(errno));
    }
    return name == NULL ? claim_out(question) : 0;
}

int question_write(const struct question *question, const char *name, const char *text)
{
    CAU_OWNED char *path = xasprintf("%s/%s", question->out, name);
    int rc = cau_file_replace(path, 0644, text, strlen(text));
    return rc == 0 ? 0
                   : cau_fail(question->command, CAU_EXIT_INPUT, "%s: cannot be written: %s", path,
                              strerror(-rc));
}
