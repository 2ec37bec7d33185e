/* See find.h. */
#include "real-backend/node/patroni/find.h"

#include "core/util/file.h"
#include "real-backend/node/base/environment.h"
#include "real-backend/node/patroni/process.h"
#include "real-backend/node/patroni/state.h"

#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <sys/stat.h>
#include <unistd.h>

#define TOOL_MS 30000

/* The strings of PATRONI_SAVED. The command follows, then an empty string and the environment. */
enum { SAVED_NAME, SAVED_USER, SAVED_UID, SAVED_DIRECTORY, SAVED_COMMAND };

void patroni_unit_clear(struct patroni_unit *unit)
{
    free(unit->name);
    free(unit->program);
    free(unit->path);
    free(unit->user);
    free(unit->group);
    free(unit->directory);
    strv_clear(&unit->python);
    strv_clear(&unit->environment);
    free(unit->config);
    free(unit->problem);
    *unit = (struct patroni_unit){0};
}

/* ---- the command ---- */

bool patroni_find_python(struct strv *ret, const struct patroni_unit *unit)
{
    strv_add_all(ret, &unit->python);
    if (ret->count == 0 && unit->program != NULL) {
        CAU_OWNED char *text = node_read("%s", unit->program);
        const char *line = wire_text(skip_prefix(wire_text(text), "#!"));
        strv_split_n(ret, line, strcspn(line, "\n"), " ");
    }
    return ret->count > 0 &&
           (patroni_is_python(ret->list[0]) || patroni_is_python(ret->list[ret->count - 1]));
}

static char *make_absolute(const struct patroni_unit *unit, const char *path)
{
    return *path == '/' ? xstrdup(path) : xasprintf("%s/%s", unit->directory, path);
}

/* Sets the program, its interpreter and, if it exists, the configuration. */
static void parse_command(struct patroni_unit *unit, const struct strv *command)
{
    int at = patroni_find_program(command);
    if (at < 0) {
        return;
    }
    unit->program = make_absolute(unit, command->list[at]);
    /* An update may move the program to another Python, so its usual one is looked up each time. */
    STRV usual = {0};
    patroni_find_python(&usual, unit);
    for (int i = 0; i < at && !strv_contains(&usual, command->list[0]); i++) {
        if (!streq(command->list[i], "-m")) {
            strv_add(&unit->python, command->list[i]);
        }
    }
    const char *argument = wire_text(command->list[at + 1]);
    CAU_OWNED char *path = make_absolute(unit, argument);
    unit->path = *argument != '\0' && node_has("%s", path) ? xstrdup(path) : NULL;
}

/* ---- a running Patroni, and its record ---- */

/* `user` is the unit's. If that is root, the process may have dropped its rights by itself. */
static void read_process(struct patroni_unit *ret, const char *pid, const char *user)
{
    CAU_OWNED char *proc = xasprintf("/proc/%s", pid), *status = node_read("%s/status", proc);
    const char *ids = strstr(wire_text(status), "\nUid:");
    ret->uid = ids != NULL ? (uid_t)strtoul(ids + strlen("\nUid:"), NULL, 10) : 0;
    if (ret->uid == 0) {
        return;
    }
    ret->user = streq(user, "root") ? xasprintf("%u", ret->uid) : xstrdup(user);
    CAU_OWNED char *link = node_path("%s/cwd", proc);
    char target[PATH_MAX] = "";
    bool has_own = readlink(link, target, sizeof target - 1) > 1 && node_has("%s", target);
    ret->directory = xstrdup(has_own ? target : "");
    STRV command = {0};
    CAU_OWNED char *arguments = xasprintf("%s/cmdline", proc);
    CAU_OWNED char *variables = xasprintf("%s/environ", proc);
    patroni_read_strings(&command, arguments);
    patroni_read_strings(&ret->environment, variables);
    parse_command(ret, &command);
}

/* The environment may have passwords, so only the name is saved if the unit shows the rest. */
int patroni_save_unit(const struct patroni_unit *unit)
{
    STRV strings = {0};
    strv_add(&strings, wire_text(unit->name));
    if (unit->is_wrapped && unit->path != NULL) {
        strv_add(&strings, unit->user);
        strv_addf(&strings, "%u", unit->uid);
        strv_add(&strings, unit->directory);
        strv_add_all(&strings, &unit->python);
        strv_add(&strings, unit->program);
        strv_add(&strings, unit->path);
        strv_add(&strings, "");
        strv_add_all(&strings, &unit->environment);
    }
    CAU_TEXT(text);
    for (uint32_t i = 0; i < strings.count; i++) {
        cau_text_add(&text, strings.list[i], strlen(strings.list[i]) + 1);
    }
    NODE_FD fd = node_create(PATRONI_SAVED, O_RDONLY); /* creates its directory */
    CAU_OWNED char *path = node_path(PATRONI_SAVED);
    return fd < 0 ? fd : cau_file_replace(path, 0600, text.data, text.size);
}

static void parse_saved(struct patroni_unit *ret, const struct strv *saved)
{
    STRV command = {0};
    struct strv *list = &command;
    for (uint32_t i = SAVED_COMMAND; i < saved->count; i++) {
        if (*saved->list[i] == '\0') {
            list = &ret->environment;
        } else {
            strv_add(list, saved->list[i]);
        }
    }
    ret->user = xstrdup(saved->list[SAVED_USER]);
    ret->uid = (uid_t)strtoul(saved->list[SAVED_UID], NULL, 10);
    ret->directory = xstrdup(saved->list[SAVED_DIRECTORY]);
    parse_command(ret, &command);
}

/* ---- the units ---- */

/* Adds the words of "{ path=... ; argv[]=WORD... ; ... }". A word may be $NAME or ${NAME}. */
static void expand_command(struct strv *ret, const char *value, const struct strv *environment)
{
    const char *start = wire_text(skip_prefix(wire_text(strstr(value, "argv[]=")), "argv[]="));
    const char *end = strstr(start, " ;");
    STRV words = {0};
    strv_split_n(&words, start, end != NULL ? (size_t)(end - start) : 0, " ");
    for (uint32_t i = 0; i < words.count; i++) {
        const char *word = words.list[i], *name = word + strspn(word, "${");
        CAU_OWNED char *variable = xstrndup(name, strcspn(name, "}"));
        bool is_variable = *word == '$' && strlen(name) <= strlen(variable) + 1;
        strv_split(ret, is_variable ? environment_get(environment, variable) : word, " ");
    }
}

/* Parses and adds the properties of one unit, up to an empty line, and the words of its ExecStart.
 * As in systemd, files override `Environment=`. */
static void parse_unit(struct patroni_unit *ret, struct strv *properties, struct strv *command,
                       const char **text)
{
    STRV files = {0};
    const char *start, *value;
    for (size_t size; next_line(text, &start, &size) && size > 0;) {
        CAU_OWNED char *line = xstrndup(start, size);
        strv_add(properties, line);
        if ((value = skip_prefix(line, "EnvironmentFiles=")) != NULL) {
            strv_add_n(&files, value, strcspn(value, " "));
        } else if (starts_with(line, "Environment=")) {
            CAU_OWNED char *section = xasprintf("[Service]\n%s\n", line);
            environment_parse_unit(&ret->environment, &files, section);
        }
    }
    for (uint32_t i = 0; i < files.count; i++) {
        CAU_OWNED char *contents = node_read("%s", files.list[i]);
        environment_parse(&ret->environment, wire_text(contents));
    }
    ret->name = xstrdup(environment_get(properties, "Id"));
    value = environment_get(properties, "User");
    ret->user = xstrdup(*value != '\0' ? value : "root");
    value = strchr(environment_get(properties, "WorkingDirectory"), '/');
    ret->directory = xstrdup(value != NULL && node_has("%s", value) ? value : "");
    expand_command(command, environment_get(properties, "ExecStart"), &ret->environment);
    parse_command(ret, command);
}

/* Returns why Caucus cannot use what a process has shown, malloc'd; or NULL. `declared` is the
 * configuration according to ExecStart, or NULL. */
static char *check_process(const struct patroni_unit *unit, const char *declared)
{
    if (unit->path == NULL) {
        return xasprintf("%s starts Patroni without a configuration file, in which Caucus could "
                         "ban the copy from promotion; name one as Patroni's argument",
                         unit->name);
    }
    if (declared != NULL && !streq(declared, unit->path)) {
        return xasprintf("Patroni runs with %s, but %s would start it with %s; restart Patroni",
                         unit->path, unit->name, declared);
    }
    CAU_OWNED char *path = node_path("%s", unit->path);
    struct stat about;
    if (unit->uid != 0 && (stat(path, &about) < 0 || about.st_uid != unit->uid)) {
        return xasprintf("Caucus may not change Patroni's configuration %s; name it in ExecStart "
                         "of %s, or make the user %s its owner",
                         unit->path, unit->name, unit->user);
    }
    return NULL;
}

/* Replaces a unit as its ExecStart declares it by what its process has shown, and takes that. */
static void adopt_process(struct patroni_unit *unit, struct patroni_unit *shown,
                          const struct strv *command)
{
    const char *declared = unit->is_wrapped ? NULL : unit->path;
    if (declared != NULL || strv_contains(command, wire_text(shown->path))) {
        shown->uid = 0;
    }
    shown->name = xstrdup(unit->name);
    shown->is_running = unit->is_running;
    shown->is_wrapped = unit->is_wrapped;
    shown->problem = check_process(shown, declared);
    if (declared != NULL && shown->problem != NULL) {
        cau_replace(&shown->path, xstrdup(declared));
    }
    patroni_unit_clear(unit);
    *unit = *shown;
    *shown = (struct patroni_unit){0};
}

/* How likely a unit is the node's Patroni. A package may leave a unit beside the one in use. */
enum rank { UNRELATED, UNUSABLE, DISABLED, STOPPED_BY_US, IN_USE };

/* Reads the next unit of `systemctl show`, and completes it from its process or the record. */
static enum rank read_unit(struct patroni_unit *ret, const char **text, const struct strv *pids,
                           const struct strv *saved)
{
    CAU_AT_END(patroni_unit_clear) struct patroni_unit shown = {0};
    STRV properties = {0}, command = {0}, python = {0};
    parse_unit(ret, &properties, &command, text);
    const char *pid = environment_get(&properties, "MainPID");
    bool is_saved = saved->count > 0 && streq(saved->list[SAVED_NAME], ret->name);
    ret->is_running = strv_contains(pids, pid);
    ret->is_wrapped = !patroni_find_python(&python, ret) || ret->path == NULL;
    if (ret->is_running) {
        read_process(&shown, pid, ret->user);
    } else if (ret->is_wrapped && is_saved && saved->count > SAVED_COMMAND && command.count > 0) {
        parse_saved(&shown, saved);
    }
    if (ret->is_running ? shown.program != NULL : shown.path != NULL) {
        adopt_process(ret, &shown, &command);
    }
    if (ret->path != NULL || ret->problem != NULL) {
        bool is_enabled = streq(environment_get(&properties, "UnitFileState"), "enabled");
        return ret->is_running || is_enabled ? IN_USE : is_saved ? STOPPED_BY_US : DISABLED;
    }
    if (ret->program != NULL || command.count == 0 || !ends_with(ret->name, "patroni.service")) {
        return UNRELATED;
    }
    ret->is_running = strtol(pid, NULL, 10) > 0;
    ret->problem = xasprintf("%s starts %s, and Patroni is not running as its main process; Caucus "
                             "does not support Patroni in a container, and a wrapper must start it "
                             "with `exec`",
                             ret->name, command.list[0]);
    return UNUSABLE;
}

/* A pattern of systemctl matches no inactive unit, so those are named that are enabled or drained.
 */
static void add_inactive_units(struct strv *argv)
{
    CAU_OWNED char *pattern = node_path(
        "/etc/systemd/system/{*.wants/*patroni*.service,*.service.d/" PATRONI_DROP_IN "}");
    glob_t found = {0};
    glob(pattern, GLOB_BRACE, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        char *path = found.gl_pathv[i], *drop_in = strstr(path, ".d/" PATRONI_DROP_IN);
        if (drop_in != NULL) {
            *drop_in = '\0';
        }
        strv_add(argv, basename(path));
    }
    globfree(&found);
}

/* Keeps the likeliest unit in the output of `systemctl show`. */
static void choose_unit(struct patroni_unit *best, const char *text, const struct strv *pids,
                        const struct strv *saved)
{
    for (enum rank best_rank = UNRELATED; *text != '\0';) {
        CAU_AT_END(patroni_unit_clear) struct patroni_unit unit = {0};
        enum rank rank = read_unit(&unit, &text, pids, saved);
        if (rank > best_rank) {
            patroni_unit_clear(best);
            *best = unit;
            unit = (struct patroni_unit){0};
            best_rank = rank;
        } else if (rank == best_rank && rank > UNUSABLE && !streq(unit.name, best->name)) {
            best->is_running |= unit.is_running;
            cau_replace(&best->problem,
                        xasprintf("Caucus supports one Patroni on a machine, but there are %s and "
                                  "%s; enable only the one in use",
                                  best->name, unit.name));
        }
    }
}

void patroni_find_unit(struct patroni_unit *ret)
{
    STRV argv = {0}, pids = {0}, saved = {0};
    patroni_list_processes(&pids);
    patroni_read_strings(&saved, PATRONI_SAVED);
    strv_split(&argv,
               "systemctl show -p Id -p User -p MainPID -p WorkingDirectory -p ExecStart "
               "-p UnitFileState -p Environment -p EnvironmentFiles patroni.service",
               " ");
    strv_add(&argv, pids.count > 0 ? "*.service" : "*patroni*.service");
    strv_split(&argv, saved.count > 0 ? saved.list[SAVED_NAME] : "", " ");
    add_inactive_units(&argv);
    CAU_OWNED char *output = node_tool_output(
        (struct node_tool){.argv = (const char *const *)argv.list, .limit_ms = TOOL_MS});
    choose_unit(ret, wire_text(output), &pids, &saved);
    if (!ret->is_running && pids.count > 0 && node_has("/proc/%s/cwd", pids.list[0])) {
        ret->is_running = true;
        cau_replace(&ret->problem,
                    xasprintf("Patroni (process %s) is not the main process of a systemd unit, so "
                              "Caucus could not keep it stopped; start it with ExecStart, or with "
                              "`exec` in a wrapper",
                              pids.list[0]));
    }
    ret->is_unsupported = ret->problem != NULL && output != NULL;
    if (ret->path == NULL) {
        cau_replace(&ret->name, NULL);
    }
}
