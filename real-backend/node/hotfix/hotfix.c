/* The plug-in hotfix: each file in a folder is an update, and rules say what installs it, as in
 * CAU's HotfixPlugin. An update is called by its path and a digest of its content, and is installed
 * once on each node. The plug-in exec runs the installers. See core/manual/UPDATES.md. */
#include "core/util/file.h"
#include "core/util/json_write.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/base/owner.h"
#include "real-backend/node/hotfix/rules.h"
#include "real-backend/node/packages/packages.h"
#include "real-backend/node/plugin/exec.h"
#include "real-backend/node/plugin/ledger.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <strings.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <unistd.h>

#define FOR_ALL "CAUHotfix_All"
#define DONE    "hotfix-done" /* the ledger: an id a line */

enum { ROOT, CONFIG, TIMEOUT, UNCHECKED, ARGUMENTS };

static const struct plugin_argument arguments[ARGUMENTS] = {
    [ROOT] = {"HotfixRootFolderPath", NULL,
              "the directory with the rules and updates, on each node", true},
    [CONFIG] = {"HotfixConfigFileName", "DefaultHotfixConfig.json",
                "the name of the rules file in that directory", false},
    [TIMEOUT] = {"HotfixInstallerTimeoutMinutes", "30", "how long one installer may take", false},
    [UNCHECKED] = {"DisableAclChecks", "false",
                   "true: also use files that users other than root can change", false},
};

static const char *const verbs[] = {"Capabilities", "Scan", "Install", "Probe"};

struct fix {
    const struct hotfix_rule *rule;
    char *path, *id;
};

struct task {
    const struct plugin_request *request;
    const char *given[ARGUMENTS];
    struct hotfix_rules rules;
    struct cau_pool pool;
    struct fix *fixes; /* in the order of installation */
    uint32_t count;
    struct strv done, ignored;
};

/* ---- reading the folder: each function returns NULL, or a sentence ---- */

static char *check_owner(const struct task *task, const char *path)
{
    return strcasecmp(task->given[UNCHECKED], "true") == 0 ? NULL : node_check_owner(path);
}

/* FNV-1a: it tells one edition of a file from the next, and is no defence against forgery. */
static char *digest_file(const char *path, uint64_t *ret)
{
    FILE *file = fopen(path, "re");
    if (file == NULL) {
        return xasprintf("%s: %s", path, strerror(errno));
    }
    char block[65536];
    *ret = WIRE_HASH_START;
    for (size_t size; (size = fread(block, 1, sizeof block, file)) > 0;) {
        *ret = wire_hash(*ret, block, size);
    }
    char *why = ferror(file) ? xasprintf("%s: %s", path, strerror(errno)) : NULL;
    fclose(file);
    return why;
}

static const char *below_root(const struct task *task, const char *path)
{
    return path + strlen(task->given[ROOT]) + 1;
}

static char *add_fix(struct task *task, const char *path, const struct hotfix_rule *rule)
{
    CAU_OWNED char *program = hotfix_word(rule->command[0], path);
    uint64_t digest = 0;
    if (access(program, X_OK) < 0) {
        return xasprintf("%s cannot be started: %s", program, strerror(errno));
    }
    char *why = check_owner(task, path);
    why = why != NULL ? why : check_owner(task, program);
    why = why != NULL ? why : digest_file(path, &digest);
    if (why == NULL) {
        *ARRAY_APPEND(task->fixes, task->count) = (struct fix){
            .rule = rule,
            .path = xstrdup(path),
            .id = xasprintf("%s@%016" PRIx64, below_root(task, path), digest),
        };
    }
    return why;
}

/* The paths of what is in a folder and not hidden, by name. It need not exist. */
static char *list_folder(const struct task *task, const char *folder, struct strv *ret)
{
    STRV names = {0};
    int rc = node_list_dir(folder, &names);
    if (rc < 0) {
        return rc == -ENOENT ? NULL : xasprintf("%s: %s", folder, strerror(-rc));
    }
    for (uint32_t i = 0; i < names.count; i++) {
        if (*names.list[i] != '.') {
            strv_addf(ret, "%s/%s", folder, names.list[i]);
        }
    }
    return check_owner(task, folder);
}

/* `inherited`: the rule of this folder; NULL for that of a node, or of all. */
static char *read_folder(struct task *task, const char *folder, const struct hotfix_rule *inherited)
{
    STRV paths = {0};
    char *why = list_folder(task, folder, &paths);
    for (uint32_t i = 0; why == NULL && i < paths.count; i++) {
        const char *path = paths.list[i];
        struct stat about;
        if (stat(path, &about) < 0) {
            return xasprintf("%s: %s", path, strerror(errno));
        }
        const struct hotfix_rule *rule =
            inherited != NULL
                ? inherited
                : hotfix_rule_for(&task->rules, strrchr(path, '/') + 1, S_ISDIR(about.st_mode));
        if (rule != NULL && S_ISREG(about.st_mode)) {
            why = add_fix(task, path, rule);
        } else if (rule != inherited && S_ISDIR(about.st_mode)) {
            why = read_folder(task, path, rule);
        } else {
            strv_add(&task->ignored, below_root(task, path));
        }
    }
    return why;
}

static char *read_rules(struct task *task)
{
    CAU_OWNED char *path = xasprintf("%s/%s", task->given[ROOT], task->given[CONFIG]);
    char *why = check_owner(task, path);
    if (why != NULL) {
        return why;
    }
    CAU_OWNED char *text = cau_read_path(path, NODE_OUTPUT_MAX, NULL);
    if (text == NULL) {
        return xasprintf("%s: %s", path, strerror(errno));
    }
    CAU_OWNED char *wrong = hotfix_rules_read(&task->rules, text, &task->pool);
    return wrong == NULL ? NULL : xasprintf("%s: %s", path, wrong);
}

static char *read_arguments(struct task *task)
{
    const char **given = task->given;
    for (size_t i = 0; i < ARGUMENTS; i++) {
        given[i] = plugin_argument(task->request, arguments[i].name, arguments[i].fallback);
    }
    if (*given[ROOT] != '/') {
        return xasprintf("argument %s: must be an absolute path", arguments[ROOT].name);
    }
    if (plugin_duration(given[TIMEOUT]) <= 0) {
        return xasprintf("argument %s: must be a duration like 30 or 90s", arguments[TIMEOUT].name);
    }
    if (strcasecmp(given[UNCHECKED], "true") != 0 && strcasecmp(given[UNCHECKED], "false") != 0) {
        return xasprintf("argument %s: must be false or true", arguments[UNCHECKED].name);
    }
    return NULL;
}

static char *read_all(struct task *task)
{
    struct utsname host;
    uname(&host);
    const char *node = wire_text(task->request->node);
    const char *const folders[] = {FOR_ALL, *node != '\0' ? node : host.nodename};
    CAU_OWNED char *done = NULL;
    char *why = ledger_read(DONE, &done);
    strv_split(&task->done, wire_text(done), "\n");
    why = why != NULL ? why : read_arguments(task);
    why = why != NULL ? why : read_rules(task);
    for (size_t i = 0; why == NULL && i < ARRAY_SIZE(folders); i++) {
        CAU_OWNED char *path = xasprintf("%s/%s", task->given[ROOT], folders[i]);
        why = read_folder(task, path, NULL);
    }
    return why;
}

/* ---- the verbs: likewise ---- */

static char *scan(struct task *task)
{
    pkg_say_names("ignored", "no rule matches these files", &task->ignored);
    for (uint32_t i = 0; i < task->count; i++) {
        const struct fix *fix = &task->fixes[i];
        if (!strv_contains(&task->done, fix->id)) {
            plugin_say_update(&(struct wire_update){.id = fix->id,
                                                    .title = below_root(task, fix->path),
                                                    .restart = fix->rule->always_reboot});
        }
    }
    return NULL;
}

static char *install_fix(struct task *task, const struct fix *fix)
{
    CAU_TEXT(command);
    struct json_writer json = {.out = &command, .layout = JSON_COMPACT};
    json_begin_array(&json, NULL);
    for (uint32_t i = 0; i < fix->rule->word_count; i++) {
        CAU_OWNED char *word = hotfix_word(fix->rule->command[i], fix->path);
        json_put_string(&json, NULL, word);
    }
    json_end(&json);
    struct wire_pair pairs[] = {
        [HOTFIX_CONDITIONS] = {"Command", command.data},
        {"Id", fix->id},
        {"Title", below_root(task, fix->path)},
        {"Timeout", task->given[TIMEOUT]},
    };
    hotfix_conditions(pairs, fix->rule);
    CAU_OWNED char *before = strv_join(&task->done, "\n");
    CAU_OWNED char *after = xasprintf("%s%s%s", before, task->done.count > 0 ? "\n" : "", fix->id);
    char *error;
    if (exec_run(pairs, ARRAY_SIZE(pairs), fix->rule->always_reboot, DONE, after, &error)) {
        strv_add(&task->done, fix->id);
    }
    return error;
}

/* Of an update that is not run now; `otherwise` is the cause if it has not been installed. */
static void report(const struct task *task, const char *id, const char *otherwise)
{
    bool done = strv_contains(&task->done, id);
    plugin_say_update(
        &(struct wire_update){.id = id,
                              .outcome = done ? CAU_UPDATE_SUCCEEDED : CAU_UPDATE_FAILED,
                              .description = done ? NULL : otherwise});
}

static char *install(struct task *task)
{
    STRV there = {0}, due = {0};
    char *why = NULL;
    for (uint32_t i = 0; i < task->count; i++) {
        strv_add(&there, task->fixes[i].id);
    }
    for (uint32_t i = 0; i < task->request->update_count; i++) {
        const char *id = task->request->updates[i].id;
        if (strv_contains(&there, id) && !strv_contains(&task->done, id)) {
            strv_add(&due, id);
        } else {
            report(task, id, "the file was changed or removed after the scan");
        }
    }
    pkg_be_patient();
    for (uint32_t i = 0; why == NULL && i < task->count; i++) {
        if (strv_contains(&due, task->fixes[i].id)) {
            why = pkg_asked_to_end() || node_canceled()
                      ? xstrdup("the installation was canceled before it was complete")
                      : install_fix(task, &task->fixes[i]);
        }
    }
    return why;
}

static char *probe(struct task *task)
{
    for (uint32_t i = 0; i < task->request->update_count; i++) {
        report(task, task->request->updates[i].id, "it has not been installed");
    }
    return NULL;
}

static void answer(const struct plugin_request *request)
{
    static char *(*const answers[PLUGIN_VERBS])(struct task *) = {
        [PLUGIN_SCAN] = scan, [PLUGIN_INSTALL] = install, [PLUGIN_PROBE] = probe};
    struct task task = {.request = request};
    CAU_OWNED char *why = read_all(&task);
    why = why != NULL ? why : answers[request->verb](&task);
    if (why != NULL) {
        plugin_say_failed(1, "%s", why);
    } else {
        plugin_say_ok();
    }
    for (uint32_t i = 0; i < task.count; i++) {
        free(task.fixes[i].path);
        free(task.fixes[i].id);
    }
    free(task.fixes);
    strv_clear(&task.done);
    strv_clear(&task.ignored);
    cau_pool_done(&task.pool);
}

const struct plugin_builtin plugin_hotfix = {
    .name = "hotfix",
    .capabilities = {.verbs = verbs,
                     .verb_count = ARRAY_SIZE(verbs),
                     .arguments = arguments,
                     .argument_count = ARGUMENTS},
    .answer = answer,
};
