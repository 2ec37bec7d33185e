/* A request to dnf or zypper: its arguments, and the tools that it runs. See rpm.h. */
#include "real-backend/node/rpm/rpm.h"

#include "core/util/clock.h"
#include "real-backend/node/packages/proxy.h"
#include "real-backend/node/packages/restart.h"

#include <errno.h>
#include <fnmatch.h>
#include <poll.h>
#include <strings.h>

#define LOCK_RETRY_MS 1000
#define END_GRACE_MS  1500 /* between SIGTERM and SIGKILL, when a CANCEL is enforced */

const char *const rpm_verbs[] = {"Capabilities", "Scan", "Stage", "Install", "Probe"};

const struct plugin_argument rpm_arguments[] = {
    {"Repositories", "", "patterns of repository ids, separated by commas: use only these", false},
    {"Select", "all", "all, or security: only packages that a security advisory names", false},
    {"Advisory", "", "patterns of advisory ids, separated by commas: only their packages", false},
    {"Severity", "",
     "one or more of critical, important, moderate, low: only security advisories of that severity",
     false},
    {"Query", "", PKG_QUERY, false},
    {"Require", NULL, PKG_REQUIRE, false},
    {"Exclude", "", PKG_EXCLUDE, false},
    {"DeadSource", "auto",
     "skip, fail, or auto (skip only optional ones and media): if a repository cannot be read",
     false},
    {"LockWait", PKG_LOCK_WAIT, "how long to wait while another program installs packages", false},
    {"AllowRemove", "false", "true: updates may remove packages", false},
    {"NeedRestart", "true", "true: ask the package manager whether the node must restart", false},
    {PLUGIN_UNDO, "", UNDO_HELP, false},
    {"UndoAnyway", "", UNDO_ANYWAY_HELP, false},
    {UNDO_PARTLY, "false", UNDO_PARTLY_HELP, false},
    {UNDO_RUNS, "", UNDO_RUNS_HELP, false},
    {"AgreeToLicenses", "false", "true: agree to the licences that updates ask for", false},
};

/* ---- tools ---- */

static void on_line(void *ctx, const char *line, size_t size)
{
    struct rpm_task *task = ctx;
    cau_text_add(&task->output, line, size);
    cau_text_say(&task->output, "\n");
    if (fnmatch(task->manager->progress, line, 0) == 0) {
        task->steps++;
        plugin_say_progress("%s", line);
    }
}

static void run_once(struct rpm_task *task, const struct strv *argv)
{
    const char *const env[] = {task->variable, NULL};
    NODE_TOOL tool = {.argv = (const char *const *)argv->list,
                      .env = env,
                      .limit_ms = task->limit_ms,
                      .grace_ms = END_GRACE_MS,
                      .line = on_line,
                      .ctx = task};
    task->steps = 0;
    cau_text_clear(&task->output);
    int rc = proxy_run_tool(&tool);
    task->status = tool.status;
    cau_replace(&task->errors,
                rc == 0 ? xstrdup(tool.errors)
                        : xasprintf("%s cannot be started: %s", argv->list[0], strerror(-rc)));
}

static bool is_rpm_locked(void)
{
    static const char *const paths[] = {"/var/lib/rpm/.rpm.lock", "/usr/lib/sysimage/rpm/.rpm.lock",
                                        NULL};
    CAU_OWNED char *holder = pkg_find_lock_holder(paths);
    return holder != NULL;
}

/* Returns whether the last tool has failed because of a lock. dnf and zypper have an exit code for
 * their own lock. rpm's lock gives a general error, so its file decides. */
static bool failed_on_lock(const struct rpm_task *task, const struct strv *argv, bool was_locked)
{
    if (task->status == task->manager->locked && streq(argv->list[0], task->manager->name)) {
        return true;
    }
    /* Codes from 100 are information or signals, and every dry run of dnf exits with 1. */
    bool failed = task->status > 0 && task->status < 100 && !strv_contains(argv, "--assumeno");
    /* zypper takes rpm's lock anew for each package: what it has done so far must be reported */
    return failed && task->steps <= task->manager->steps_before_lock &&
           (was_locked || is_rpm_locked());
}

void rpm_call(struct rpm_task *task, const struct strv *argv)
{
    cau_msec until = clock_monotonic_ms() + task->options.lock_wait_ms;
    for (bool told = false;; told = true) {
        bool was_locked = is_rpm_locked(); /* the holder may end just after the tool */
        run_once(task, argv);
        if (!failed_on_lock(task, argv, was_locked) || clock_monotonic_ms() >= until) {
            return;
        }
        if (!told) {
            plugin_say_note("lock", "waiting: another program uses %s or rpm", task->manager->name);
        }
        poll(NULL, 0, LOCK_RETRY_MS);
        if (node_canceled() || pkg_asked_to_end()) {
            return;
        }
    }
}

bool rpm_check(struct rpm_task *task, char *why)
{
    return pkg_keep_first(&task->why, why);
}

bool rpm_fail(struct rpm_task *task, const char *what, const char *complaint)
{
    if (task->why != NULL) {
        return false;
    }
    CAU_OWNED char *words = plugin_words(complaint, strlen(complaint), PLUGIN_CAUSE_MAX, true);
    CAU_OWNED char *both = xasprintf("%s%s", task->output.data, task->errors);
    task->log = plugin_log(both, strlen(both));
    task->error = task->status;
    task->why = *words == '\0' ? xasprintf("%s ended with exit code %d", what, task->status)
                               : xasprintf("%s: %s", what, words);
    return false;
}

/* ---- arguments ---- */

static bool has_severity(const struct strv *severities, const char *severity)
{
    for (uint32_t i = 0; i < severities->count; i++) {
        if (strcasecmp(severities->list[i], severity) == 0) {
            return true;
        }
    }
    return false;
}

bool rpm_selects(const struct rpm_task *task, const char *id, bool security, const char *severity)
{
    return (security || !task->options.security) &&
           (task->advisories.count == 0 || pkg_words_fit(&task->advisories, id)) &&
           (task->severities.count == 0 || has_severity(&task->severities, severity));
}

/* No advisory has a CVE number as its id, so that would select nothing. */
static bool read_advisories(struct rpm_task *task)
{
    pkg_argument_list(&task->advisories, task->request, "Advisory");
    for (uint32_t i = 0; i < task->advisories.count; i++) {
        if (strncasecmp(task->advisories.list[i], "CVE-", 4) == 0) {
            plugin_say_failed(EINVAL, "argument Advisory: is for advisory ids; use `--cve %.40s`",
                              task->advisories.list[i]);
            return false;
        }
    }
    return true;
}

static bool read_severities(struct rpm_task *task)
{
    STRV known = {0};
    strv_split(&known, "critical important moderate low", " ");
    pkg_argument_list(&task->severities, task->request, "Severity");
    for (uint32_t i = 0; i < task->severities.count; i++) {
        if (!has_severity(&known, task->severities.list[i])) {
            plugin_say_failed(
                EINVAL,
                "argument Severity: must be critical, important, moderate or low, is \"%.40s\"",
                task->severities.list[i]);
            return false;
        }
        task->options.security = true;
    }
    return true;
}

static bool read_dead_source(struct rpm_task *task)
{
    static const char *const names[] = {
        [RPM_DEAD_AS_CONFIGURED] = "auto", [RPM_DEAD_SKIP] = "skip", [RPM_DEAD_FAIL] = "fail"};
    const char *value = plugin_argument(task->request, "DeadSource", "auto");
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        if (strcmp(value, names[i]) == 0) {
            task->dead_source = (enum rpm_dead_source)i;
            return true;
        }
    }
    plugin_say_failed(EINVAL, "argument DeadSource: must be auto, skip or fail, is \"%.40s\"",
                      value);
    return false;
}

static void answer_restart(struct rpm_task *task)
{
    bool ask = task->request->verb != PLUGIN_STAGE && task->options.need_restart;
    rpm_recall_sources(task);
    CAU_OWNED char *reason = ask ? task->manager->restart(task) : NULL;
    pkg_answer_restart(task->request, reason);
}

static void list_installed(struct rpm_task *task)
{
    if (!rpm_check(task, rpm_state_read(&task->state))) {
        plugin_say_failed(task->error, "%s", task->why);
        return;
    }
    STRV installed = {0}, unfinished = {0};
    for (uint32_t i = 0; i < task->state.installed.count; i++) {
        const char *id = task->state.installed.list[i].id;
        strv_add(rpm_has(&task->state.unfinished, id) ? &unfinished : &installed, id);
    }
    rpm_recall_sources(task);
    CAU_OWNED char *reason = task->options.need_restart ? task->manager->restart(task) : NULL;
    pkg_report_installed(&installed, &unfinished, reason);
}

void rpm_task_clear(struct rpm_task *task)
{
    pkg_options_clear(&task->options);
    strv_clear(&task->frozen);
    strv_clear(&task->unlicensed);
    rpm_list_done(&task->hidden);
    rpm_list_done(&task->old_versions);
    rpm_list_done(&task->security_fixes);
    strv_clear(&task->advisories);
    strv_clear(&task->severities);
    strv_clear(&task->dead);
    strv_clear(&task->alive);
    rpm_state_done(&task->state);
    cau_text_done(&task->output);
    free(task->errors);
    free(task->why);
    free(task->log);
}

void rpm_answer(const struct rpm_manager *manager, const struct plugin_request *request)
{
    static void (*const answers[PLUGIN_VERBS])(struct rpm_task *) = {[PLUGIN_SCAN] = rpm_scan,
                                                                     [PLUGIN_STAGE] = rpm_stage,
                                                                     [PLUGIN_INSTALL] = rpm_install,
                                                                     [PLUGIN_PROBE] = rpm_probe};
    struct rpm_task task = {
        .manager = manager, .request = request, .state.manager = manager->name, .error = 1};
    cau_text_init(&task.output);
    if (pkg_options_read(&task.options, request) && read_advisories(&task) &&
        read_severities(&task) && read_dead_source(&task) &&
        pkg_one_of(request, "AgreeToLicenses", "false", "true", "false", &task.agree_to_licenses) &&
        (request->verb == PLUGIN_PROBE || pkg_is_root(manager->name))) {
        if (request->packages.list_facts) {
            rpm_report_facts(&task);
        } else if (request->packages.list_installed) {
            list_installed(&task);
        } else if (undo_is_requested(request) && request->verb != PLUGIN_PROBE) {
            struct undo undo = rpm_undo(&task);
            undo_answer(&undo, &task.options);
        } else {
            (pkg_is_restart_request(request) ? answer_restart : answers[request->verb])(&task);
        }
    }
    rpm_task_clear(&task);
}
