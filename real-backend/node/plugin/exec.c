/* The plug-in exec: one command is one update. For what has an installer of its own, firmware say.
 *
 * Whether there is something to do is said by Check, or else remembered: an update that was done in
 * this run is not offered again in it, also after a restart. What an exit code means is said as in
 * CAU's hotfix plug-in. Linux has codes from 0 to 255; a larger one in a list means what
 * comes of a script that ends with it, the remainder by 256 (3010 is 194). */
#include "real-backend/node/plugin/exec.h"

#include "core/util/json_cursor.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/base/owner.h"
#include "real-backend/node/plugin/ledger.h"
#include "real-backend/node/plugin/plugin.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define WORDS_MAX 256u
#define GRACE_MS  8000 /* between SIGTERM and SIGKILL; less than the plug-in itself is given */
#define CHECK_MS  600000
#define TIMEOUT   "30m"
#define DONE      "exec-done"

static const struct plugin_argument arguments[] = {
    {"Command", NULL,
     "the absolute path of the program (see also Argument), or the complete command as a JSON list",
     true},
    {"Argument", NULL, "an argument of the command; may be specified more than once", false},
    {"Input", NULL,
     "standard input of the command and of the check, for data that `ps` must not show, such as a "
     "password",
     false},
    {"Id", NULL, "the id of the update (default: the program's name and a digest)", false},
    {"Title", NULL, "the title shown in reports (default: its id)", false},
    {"Check", NULL,
     "a program, or a JSON list with its arguments: exit code 0 means that nothing is to be done",
     false},
    {"Success", "0", "exit codes, separated by commas, that mean success", false},
    {"Success_RebootRequired", "3010,3011", "exit codes: success, a restart is needed", false},
    {"Fail_RebootRequired", "3017", "exit codes: failed, a restart is needed", false},
    {"AlreadyInstalled", "", "exit codes: there was nothing to do", false},
    {"NotApplicable", "", "exit codes: the update does not apply to this node", false},
    {"Timeout", TIMEOUT, "how long the command may take", false},
};

static const char *const verbs[] = {"Capabilities", "Scan", "Install", "Probe"};

struct task {
    const struct plugin_request *request;
    struct strv command, check;
    cau_msec timeout_ms;
    char *id;
    const char *title;
    bool always_restart; /* after Success too */
};

/* ---- the arguments ---- */

/* A path, or a JSON list. Returns NULL, or a sentence. */
static char *read_command(struct strv *ret, const char *name, const char *text)
{
    struct cau_json json;
    cau_json_init(&json, text, strlen(text));
    if (!cau_json_sees(&json, '[')) {
        strv_add(ret, text);
        return NULL;
    }
    bool good = cau_json_expect(&json, '[');
    for (bool more = good && !cau_json_take(&json, ']'); more;) {
        CAU_OWNED char *word = NULL;
        good = cau_json_string(&json, &word) &&
               (ret->count < WORDS_MAX ||
                cau_json_fail(&json, "has more than %u elements", WORDS_MAX));
        strv_add(ret, wire_text(word));
        more = good && cau_json_take(&json, ',');
        good = good && (more || cau_json_expect(&json, ']'));
    }
    if (good && cau_json_end(&json)) {
        return NULL;
    }
    CAU_OWNED char *why = cau_json_sentence(&json);
    return xasprintf("argument %s: not a valid JSON list of strings: %s", name, why);
}

/* Is the code in a list like "3010,3011"? -1: it is no such list. */
static int code_listed(const char *list, int code)
{
    int found = 0;
    while (*list != '\0') {
        size_t digits = strspn(list, "0123456789");
        unsigned long number = strtoul(list, NULL, 10);
        if (digits == 0 || digits > 10 || (list[digits] != ',' && list[digits] != '\0')) {
            return -1;
        }
        found = found != 0 || (int)(number % 256) == code ? 1 : 0;
        list += digits + (list[digits] == ',' ? 1 : 0);
    }
    return found;
}

static const struct {
    const char *name;
    uint8_t outcome;
    bool restart;
    const char *words;
} conditions[] = {
    {"Success", CAU_UPDATE_SUCCEEDED, false, ""},
    {"Success_RebootRequired", CAU_UPDATE_SUCCEEDED, true, ""},
    {"Fail_RebootRequired", CAU_UPDATE_FAILED, true, "it failed, and needs a restart"},
    {"AlreadyInstalled", CAU_UPDATE_SUCCEEDED, false, "there was nothing to do"},
    {"NotApplicable", CAU_UPDATE_SUCCEEDED, false, "it does not apply to this node"},
};

static const char *codes_of(const struct task *task, const char *name)
{
    size_t i = 0;
    while (strcmp(arguments[i].name, name) != 0) { /* each condition is an argument */
        i++;
    }
    return plugin_argument(task->request, name, arguments[i].fallback);
}

/* The program's name and a digest of all words (FNV-1a), the same on every node. */
static char *default_id(const struct strv *command)
{
    uint64_t digest = WIRE_HASH_START;
    for (uint32_t i = 0; i < command->count; i++) {
        digest = wire_hash(digest, command->list[i], strlen(command->list[i]) + 1);
    }
    const char *slash = strrchr(command->list[0], '/');
    return xasprintf("%s-%08" PRIx64, slash == NULL ? command->list[0] : slash + 1, digest >> 32);
}

/* Returns NULL, or a sentence. */
static char *task_init(struct task *task, const struct plugin_request *request)
{
    *task = (struct task){.request = request};
    const char *check = plugin_argument(request, "Check", NULL);
    char *why = read_command(&task->command, "Command", plugin_argument(request, "Command", ""));
    for (uint32_t i = 0; why == NULL && i < request->argument_count; i++) {
        if (strcmp(request->arguments[i].name, "Argument") == 0) {
            strv_add(&task->command, wire_text(request->arguments[i].value));
        }
        if (task->command.count > WORDS_MAX) {
            why = xasprintf("argument Argument: the command has more than %u elements", WORDS_MAX);
        }
    }
    why = why == NULL && check != NULL ? read_command(&task->check, "Check", check) : why;
    if (why == NULL &&
        (task->command.count == 0 || task->command.list[0][0] != '/' ||
         (check != NULL && (task->check.count == 0 || *task->check.list[0] != '/')))) {
        why = xstrdup("arguments Command and Check: must begin with a program's absolute path");
    }
    for (size_t i = 0; why == NULL && i < ARRAY_SIZE(conditions); i++) {
        if (code_listed(codes_of(task, conditions[i].name), 0) < 0) {
            why = xasprintf("argument %s: must be exit codes separated by commas, like 0,3010",
                            conditions[i].name);
        }
    }
    task->timeout_ms = plugin_duration(plugin_argument(request, "Timeout", TIMEOUT));
    if (why == NULL && task->timeout_ms <= 0) {
        why = xstrdup("argument Timeout: must be a duration like 90s or 30m");
    }
    if (why == NULL) {
        const char *id = plugin_argument(request, "Id", NULL);
        task->id = id != NULL ? xstrdup(id) : default_id(&task->command);
        task->title = plugin_argument(request, "Title", task->id);
        bool line = *task->id != '\0' && strchr(task->id, '\n') == NULL;
        why = line ? NULL : xstrdup("argument Id: must be a line that is not empty");
    }
    return why;
}

static void task_done(struct task *task)
{
    strv_clear(&task->command);
    strv_clear(&task->check);
    free(task->id);
}

/* ---- what was done in this run ----
 *
 * The ledger's first line is the run. Each command that succeeded adds two: its id, for scans, and
 * a digest of its arguments, because two instances of the plug-in may share an id. */

/* The ledger's text for this run; "" outside a run. Returns NULL, or a message. */
static char *read_done(const struct task *task, char **ret_text)
{
    const char *run = task->request->run;
    if (*run == '\0') {
        *ret_text = xstrdup("");
        return NULL;
    }
    char *error = ledger_read(DONE, ret_text);
    size_t size = strlen(run);
    if (error == NULL && (strncmp(*ret_text, run, size) != 0 || (*ret_text)[size] != '\n')) {
        cau_replace(ret_text, xasprintf("%s\n", run));
    }
    return error;
}

static bool has_line(const char *text, const char *line)
{
    CAU_OWNED char *whole = xasprintf("\n%s\n", line);
    return strstr(text, whole) != NULL;
}

static char *arguments_digest(const struct plugin_request *request)
{
    CAU_TEXT(text);
    for (uint32_t i = 0; i < request->argument_count; i++) {
        cau_text_quote(&text, request->arguments[i].name);
        cau_text_quote(&text, wire_text(request->arguments[i].value));
    }
    return xasprintf("\t%016" PRIx64, plugin_digest(text.data));
}

/* ---- running ---- */

static void on_line(void *ctx, const char *line, size_t size)
{
    plugin_keep_line(ctx, line, size);
    if (size > 0) {
        plugin_say_progress("%.*s", size < 400 ? (int)size : 400, line);
    }
}

/* Is there something to do? Returns NULL, or a sentence. */
static char *look(struct task *task, bool *ret_due)
{
    CAU_OWNED char *done = NULL;
    char *error = read_done(task, &done);
    *ret_due = error == NULL && !has_line(done, task->id);
    if (error != NULL || task->check.count == 0) {
        return error;
    }
    NODE_TOOL tool = {.argv = (const char *const *)task->check.list,
                      .input = plugin_argument(task->request, "Input", NULL),
                      .limit_ms = CHECK_MS,
                      .grace_ms = GRACE_MS};
    int rc = node_tool_run(&tool);
    char *why = NULL;
    if (rc < 0) {
        why = xasprintf("the check %s cannot be started: %s", task->check.list[0], strerror(-rc));
    } else if (tool.timed_out || tool.status > 128) {
        why = xasprintf("the check %s %s", task->check.list[0],
                        tool.timed_out ? "did not end within 10 minutes" : "was ended by a signal");
    }
    *ret_due = rc == 0 && tool.status != 0;
    return why;
}

/* A probe asks whether it is done: for whoever wants to know after a restart. */
static void scan_or_probe(struct task *task)
{
    bool due;
    CAU_OWNED char *why = look(task, &due);
    if (why != NULL) {
        plugin_say_failed(0, "%s", why);
        return;
    }
    if (task->request->verb == PLUGIN_PROBE) {
        plugin_say_update(&(struct wire_update){
            .id = task->id, .outcome = due ? CAU_UPDATE_FAILED : CAU_UPDATE_SUCCEEDED});
    } else if (due) {
        plugin_say_update(
            &(struct wire_update){.id = task->id, .name = task->id, .title = task->title});
    }
    plugin_say_ok();
}

/* What its end means, into the update, whose log is there. The description is malloc'd. */
static char *judge(const struct task *task, const struct node_tool *tool, int rc,
                   struct wire_update *ret)
{
    ret->outcome = CAU_UPDATE_FAILED;
    ret->error = rc < 0 ? -rc : tool->status;
    if (rc < 0) {
        return xasprintf("%s cannot be started: %s", task->command.list[0], strerror(-rc));
    }
    if (node_canceled()) {
        ret->outcome = CAU_UPDATE_CANCELED;
        return xstrdup("it was canceled before it finished");
    }
    CAU_OWNED char *words = plugin_cause(ret->log);
    if (tool->timed_out) {
        return xasprintf("it did not end within its Timeout%s%s", *words != '\0' ? ": " : "",
                         words);
    }
    for (size_t i = 0; i < ARRAY_SIZE(conditions); i++) {
        if (code_listed(codes_of(task, conditions[i].name), tool->status) == 1) {
            bool failed = conditions[i].outcome == CAU_UPDATE_FAILED;
            ret->outcome = conditions[i].outcome;
            ret->restart = conditions[i].restart || (i == 0 && task->always_restart);
            ret->error = failed ? tool->status : 0;
            return xasprintf("%s%s%s", conditions[i].words, failed ? ": " : "",
                             failed ? words : "");
        }
    }
    return xasprintf("it ended with exit code %d%s%s", tool->status, *words != '\0' ? ": " : "",
                     words);
}

static void report_not_run(const struct task *task, uint8_t outcome, const char *reason)
{
    plugin_say_update(&(struct wire_update){.id = task->id,
                                            .name = task->id,
                                            .title = task->title,
                                            .outcome = outcome,
                                            .description = reason});
}

/* Runs the command and says the update. If it succeeds, `done` becomes the content of the ledger
 * (NULL: none); `*ret_error` is set if that fails. */
static enum cau_update_outcome run_command(struct task *task, const char *ledger, const char *done,
                                           char **ret_error)
{
    CAU_OWNED char *refusal = ledger == NULL ? NULL : ledger_reserve(ledger, done);
    if (refusal != NULL) {
        report_not_run(task, CAU_UPDATE_FAILED, refusal);
        return CAU_UPDATE_FAILED;
    }
    CAU_TEXT(said); /* on standard output, and then on standard error */
    NODE_TOOL tool = {.argv = (const char *const *)task->command.list,
                      .input = plugin_argument(task->request, "Input", NULL),
                      .limit_ms = task->timeout_ms,
                      .grace_ms = GRACE_MS,
                      .line = on_line,
                      .ctx = &said};
    struct wire_update update = {.id = task->id, .name = task->id, .title = task->title};
    int rc = node_tool_run(&tool);
    cau_text_say(&said, rc < 0 ? "" : tool.errors);
    CAU_OWNED char *log = plugin_log(said.data, said.size);
    update.log = log;
    CAU_OWNED char *text = judge(task, &tool, rc, &update);
    if (update.outcome == CAU_UPDATE_SUCCEEDED) {
        *ret_error = ledger == NULL ? NULL : ledger_commit(ledger, done);
        update.log = NULL;
    } else if (ledger != NULL) {
        ledger_cancel(ledger);
    }
    update.description = text;
    plugin_say_update(&update);
    return update.outcome;
}

static void install(struct task *task)
{
    CAU_OWNED char *done = NULL, *digest = arguments_digest(task->request);
    CAU_OWNED char *error = read_done(task, &done);
    enum cau_update_outcome outcome = CAU_UPDATE_SUCCEEDED;
    if (error == NULL && has_line(done, digest)) {
        report_not_run(task, CAU_UPDATE_SUCCEEDED, "it has already succeeded in this run");
    } else if (error == NULL) {
        cau_replace(&done, xasprintf("%s%s\n%s\n", done, task->id, digest));
        outcome = run_command(task, *task->request->run == '\0' ? NULL : DONE, done, &error);
    }
    if (error != NULL) {
        plugin_say_failed(EIO, "%s", error);
    } else if (outcome == CAU_UPDATE_CANCELED) {
        plugin_say_failed(ECANCELED, "it was canceled before it finished");
    } else {
        plugin_say_ok();
    }
}

bool exec_run(const struct wire_pair *given, uint32_t count, bool always_restart,
              const char *ledger, const char *done, char **ret_error)
{
    const struct plugin_request request = {.run = "", .arguments = given, .argument_count = count};
    CAU_AT_END(task_done) struct task task = {0};
    CAU_OWNED char *why = task_init(&task, &request);
    task.always_restart = always_restart;
    *ret_error = NULL;
    if (why != NULL) {
        plugin_say_update(&(struct wire_update){.id = plugin_argument(&request, "Id", ""),
                                                .outcome = CAU_UPDATE_FAILED,
                                                .description = why});
    }
    return why == NULL && run_command(&task, ledger, done, ret_error) == CAU_UPDATE_SUCCEEDED;
}

void exec_list_words(const struct plugin_request *request, struct strv *ret)
{
    CAU_AT_END(task_done) struct task task = {0};
    free(task_init(&task, request));
    strv_add_all(&task.command, &task.check);
    strv_add_all(ret, &task.command);
}

/* Only this one can have been asked for. */
static bool is_asked(const struct task *task)
{
    const struct plugin_request *request = task->request;
    return request->verb == PLUGIN_SCAN ||
           (request->update_count == 1 && strcmp(request->updates[0].id, task->id) == 0);
}

static void answer(const struct plugin_request *request)
{
    struct task task;
    CAU_OWNED char *why = task_init(&task, request);
    why = why == NULL ? node_check_program(task.command.list[0]) : why;
    why = why == NULL && task.check.count > 0 ? node_check_program(task.check.list[0]) : why;
    if (why != NULL) {
        plugin_say_failed(EINVAL, "%s", why);
    } else if (!is_asked(&task)) {
        plugin_say_failed(
            EINVAL, "these arguments describe the update \"%s\", but a different one was requested",
            task.id);
    } else if (request->verb == PLUGIN_INSTALL) {
        install(&task);
    } else {
        scan_or_probe(&task);
    }
    task_done(&task);
}

const struct plugin_builtin plugin_exec = {
    .name = "exec",
    .capabilities = {.verbs = verbs,
                     .verb_count = ARRAY_SIZE(verbs),
                     .arguments = arguments,
                     .argument_count = ARRAY_SIZE(arguments)},
    .answer = answer,
};
