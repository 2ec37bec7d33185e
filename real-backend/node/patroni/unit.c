/* See unit.h. */
#include "real-backend/node/patroni/unit.h"

#include "core/util/clock.h"
#include "real-backend/node/base/environment.h"
#include "real-backend/node/base/secrets.h"
#include "real-backend/node/patroni/state.h"

#include <glob.h>
#include <libgen.h>
#include <signal.h>

#define TOOL_MS   30000
#define CHANGE_MS 300000 /* systemd has a shorter timeout of its own for a start or stop */
#define RETRY_MS  5000

/* Patroni merges files, directories and environment variables in its own way. */
static const char print_config[] =
    "import json, sys; from patroni.config import Config; "
    "print(json.dumps(Config(sys.argv[1], validator=None).copy(), "
    "default=lambda value: dict(value) if hasattr(value, 'items') else str(value)))";

/* ---- the unit ---- */

static void clear_unit(struct patroni_unit *unit)
{
    free(unit->name);
    free(unit->program);
    free(unit->path);
    free(unit->user);
    strv_clear(&unit->environment);
    free(unit->config);
    free(unit->problem);
    *unit = (struct patroni_unit){0};
}

/* `command` is the value of ExecStart: "{ path=... ; argv[]=PROGRAM CONFIGURATION ; ... }". */
static void parse_command(struct patroni_unit *unit, const char *command)
{
    const char *start = strstr(command, "argv[]=");
    const char *end = start != NULL ? strstr(start, " ;") : NULL;
    STRV words = {0};
    if (end != NULL) {
        start += strlen("argv[]=");
        strv_split_n(&words, start, (size_t)(end - start), " ");
    }
    for (uint32_t i = 0; i + 1 < words.count; i++) {
        const char *path = words.list[words.count - 1];
        if (ends_with(words.list[i], "/patroni") && *path == '/' && node_has("%s", path)) {
            cau_replace(&unit->program, xstrdup(words.list[i]));
            cau_replace(&unit->path, xstrdup(path));
        }
    }
}

/* Parses the properties of one unit, up to an empty line. As in systemd, files override
 * `Environment=`. */
static void parse_unit(struct patroni_unit *unit, const char **text)
{
    STRV files = {0};
    const char *start, *value;
    for (size_t size; next_line(text, &start, &size) && size > 0;) {
        CAU_OWNED char *line = xstrndup(start, size);
        if ((value = skip_prefix(line, "Id=")) != NULL) {
            cau_replace(&unit->name, xstrdup(value));
        } else if ((value = skip_prefix(line, "User=")) != NULL) {
            cau_replace(&unit->user, xstrdup(*value != '\0' ? value : "root"));
        } else if ((value = skip_prefix(line, "ExecStart=")) != NULL) {
            parse_command(unit, value);
        } else if ((value = skip_prefix(line, "EnvironmentFiles=")) != NULL) {
            strv_add_n(&files, value, strcspn(value, " "));
        } else if (starts_with(line, "Environment=")) {
            CAU_OWNED char *section = xasprintf("[Service]\n%s\n", line);
            environment_parse_unit(&unit->environment, &files, section);
        }
    }
    for (uint32_t i = 0; i < files.count; i++) {
        CAU_OWNED char *contents = node_read("%s", files.list[i]);
        environment_parse(&unit->environment, wire_text(contents));
    }
}

/* A pattern of systemctl matches no inactive unit, so those are named that are enabled or drained.
 */
static void add_inactive_units(struct strv *argv)
{
    CAU_OWNED char *pattern = node_path(
        "/etc/systemd/system/{*.wants/patroni*.service,patroni*.service.d/" PATRONI_DROP_IN "}");
    glob_t found = {0};
    glob(pattern, GLOB_BRACE, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        char *path = found.gl_pathv[i];
        bool is_drop_in = ends_with(path, PATRONI_DROP_IN);
        const char *name = basename(is_drop_in ? dirname(path) : path);
        strv_add_n(argv, name, strlen(name) - (is_drop_in ? strlen(".d") : 0));
    }
    globfree(&found);
}

/* Finds the unit that starts Patroni with a configuration that exists. */
static void find_unit(struct patroni_unit *ret)
{
    STRV argv = {0};
    strv_split(&argv,
               "systemctl show -p Id -p User -p ExecStart -p Environment -p EnvironmentFiles "
               "patroni.service patroni*.service",
               " ");
    add_inactive_units(&argv);
    CAU_OWNED char *output = node_tool_output(
        (struct node_tool){.argv = (const char *const *)argv.list, .limit_ms = TOOL_MS});
    for (const char *text = wire_text(output); *text != '\0';) {
        struct patroni_unit unit = {0};
        parse_unit(&unit, &text);
        bool is_configured = unit.name != NULL && unit.user != NULL && unit.path != NULL;
        if (is_configured && ret->name == NULL) {
            *ret = unit;
            continue;
        }
        if (is_configured && !ret->is_unsupported && !streq(unit.name, ret->name)) {
            ret->is_unsupported = true;
            ret->problem =
                xasprintf("Caucus supports one Patroni on a machine, but there are %s and %s",
                          ret->name, unit.name);
        }
        clear_unit(&unit);
    }
}

bool patroni_is_installed(void)
{
    CAU_AT_END(clear_unit) struct patroni_unit unit = {0};
    find_unit(&unit);
    return unit.name != NULL;
}

/* ---- its programs ---- */

void patroni_run(struct node_tool *ret, const struct patroni_unit *unit, const struct strv *command,
                 cau_msec limit_ms)
{
    CAU_OWNED char *group = node_tool_output((struct node_tool){
        .argv = (const char *[]){"id", "-g", "--", unit->user, NULL}, .limit_ms = TOOL_MS});
    STRV argv = {0};
    strv_split(&argv, "setpriv --init-groups", " ");
    strv_addf(&argv, "--reuid=%s", unit->user);
    strv_addf(&argv, "--regid=%lu", group != NULL ? strtoul(group, NULL, 10) : 65534);
    strv_split(&argv, "env --unset=HOME --chdir=/", " "); /* Python then finds the user's home */
    strv_add_all(&argv, command);
    *ret = (struct node_tool){.argv = (const char *const *)argv.list,
                              .env = (const char *const *)unit->environment.list,
                              .limit_ms = limit_ms};
    if (node_tool_run(ret) != 0) {
        ret->status = 127;
    }
    ret->argv = NULL;
}

static char *describe_failure(const struct node_tool *tool, const char *config)
{
    static const char *const secrets[] = {"etcd3.password", "restapi.authentication.password",
                                          "ctl.authentication.password"};
    const char *rest = *wire_text(tool->errors) != '\0' ? tool->errors : wire_text(tool->output);
    const char *line;
    char *last = xstrdup(tool->status == 127 ? "the program is missing" : "no answer");
    for (size_t size; next_line(&rest, &line, &size);) {
        if (size > 0) {
            cau_replace(&last, xstrndup(line, size));
        }
    }
    for (size_t i = 0; i < ARRAY_SIZE(secrets); i++) {
        CAU_OWNED char *secret = node_json_text(node_json(config), secrets[i]);
        cau_replace(&last,
                    secrets_remove(last, &(struct wire_pair){"password", secret}, 1, SIZE_MAX));
    }
    return last;
}

char *patroni_describe_failure(const struct node_tool *tool)
{
    return describe_failure(tool, patroni_unit()->config);
}

char *patroni_systemctl(const char *verb)
{
    CAU_OWNED char *name =
        streq(verb, "daemon-reload") ? NULL : xstrdup(wire_text(patroni_unit()->name));
    NODE_TOOL tool = {.argv = (const char *[]){"systemctl", verb, name, NULL},
                      .limit_ms = CHANGE_MS,
                      .steady = true};
    if (node_tool_run(&tool) == 0 && tool.status == 0) {
        return NULL;
    }
    CAU_OWNED char *why = patroni_describe_failure(&tool);
    return xasprintf("`systemctl %s%s%s` failed: %s", verb, name != NULL ? " " : "",
                     wire_text(name), why);
}

char *patroni_reload(void)
{
    const char *name = patroni_unit()->name;
    CAU_OWNED char *output = node_tool_output((struct node_tool){
        .argv = (const char *[]){"systemctl", "show", "-p", "MainPID", "--value", name, NULL},
        .limit_ms = TOOL_MS});
    pid_t pid = (pid_t)strtol(wire_text(output), NULL, 10);
    return pid > 0 && kill(pid, SIGHUP) == 0 ? NULL : xasprintf("%s has no main process", name);
}

char *patroni_unit_state(void)
{
    NODE_TOOL tool = {.argv =
                          (const char *[]){"systemctl", "is-active", patroni_unit()->name, NULL},
                      .limit_ms = TOOL_MS};
    const char *output = node_tool_run(&tool) == 0 ? tool.output : "";
    return xstrndup(output, strcspn(output, "\n"));
}

/* ---- its configuration ---- */

bool patroni_run_python(struct node_tool *ret, const struct patroni_unit *unit, const char *script,
                        const char *argument)
{
    CAU_OWNED char *program = node_read("%s", unit->program);
    const char *interpreter = skip_prefix(wire_text(program), "#!");
    STRV command = {0};
    strv_split_n(&command, wire_text(interpreter), strcspn(wire_text(interpreter), "\n"), " ");
    *ret = (struct node_tool){.status = 127};
    if (command.count == 0 || strstr(command.list[command.count - 1], "sh") != NULL) {
        return false;
    }
    strv_add(&command, "-c");
    strv_add(&command, script);
    strv_add(&command, argument);
    patroni_run(ret, unit, &command, TOOL_MS);
    return true;
}

char *patroni_control(const struct strv *arguments, cau_msec limit_ms)
{
    const struct patroni_unit *unit = patroni_unit();
    CAU_OWNED char *program = xstrdup(unit->program);
    STRV command = {0};
    strv_addf(&command, "%s/patronictl", dirname(program));
    strv_addf(&command, "--config-file=%s", unit->path);
    strv_add_all(&command, arguments);
    NODE_TOOL tool;
    patroni_run(&tool, unit, &command, limit_ms);
    return patroni_describe_failure(&tool);
}

char *patroni_read_config(const struct patroni_unit *unit, char **reterr_why)
{
    NODE_TOOL tool;
    if (!patroni_run_python(&tool, unit, print_config, unit->path)) {
        *reterr_why = xasprintf("%s is not Patroni's own Python program", unit->program);
        return NULL;
    }
    if (tool.status != 0) {
        /* An error of YAML quotes a line, which may have a password. */
        bool is_yaml = strstr(wire_text(tool.errors), "\nyaml.") != NULL;
        CAU_OWNED char *why =
            is_yaml ? xstrdup("it is not valid YAML") : describe_failure(&tool, NULL);
        *reterr_why = xasprintf("Patroni cannot read %s: %s", unit->path, why);
    }
    return node_tool_take(&tool);
}

/* Returns what Caucus does not support in a configuration, malloc'd; or NULL. */
static char *find_unsupported(const char *config)
{
    /* Patroni takes the first of these sections that it finds. */
    static const char *const stores[][2] = {{"consul", "Consul"},
                                            {"etcd", "version 2 of etcd's API (the section etcd)"},
                                            {"etcd3", NULL},
                                            {"exhibitor", "Exhibitor"},
                                            {"kubernetes", "Kubernetes"},
                                            {"raft", "its own Raft"},
                                            {"zookeeper", "ZooKeeper"}};
    CAU_OWNED char *citus = node_json_text(node_json(config), "citus");
    if (*citus != '\0') {
        return xstrdup("Caucus does not support Citus clusters");
    }
    for (size_t i = 0; i < ARRAY_SIZE(stores); i++) {
        CAU_OWNED char *section = node_json_text(node_json(config), stores[i][0]);
        if (*section != '\0') {
            return stores[i][1] == NULL ? NULL
                                        : xasprintf("Patroni keeps its state in %s, but Caucus "
                                                    "supports only the section etcd3",
                                                    stores[i][1]);
        }
    }
    return xstrdup("Patroni's configuration has no section etcd3, which Caucus needs");
}

static bool has_etcdctl(void)
{
    CAU_OWNED char *version =
        node_tool_output((struct node_tool){.argv = (const char *[]){"etcdctl", "version", NULL},
                                            .env = (const char *[]){"ETCDCTL_API=3", NULL},
                                            .limit_ms = TOOL_MS});
    return version != NULL;
}

static void load_unit(struct patroni_unit *unit)
{
    find_unit(unit);
    if (unit->name == NULL) {
        unit->problem = xstrdup("no systemd unit patroni*.service starts Patroni with a "
                                "configuration file there; name a node that runs Patroni");
    }
    if (unit->problem != NULL ||
        (unit->config = patroni_read_config(unit, &unit->problem)) == NULL) {
        return;
    }
    unit->problem = find_unsupported(unit->config);
    if (unit->problem == NULL && !has_etcdctl()) {
        unit->problem = xstrdup("etcdctl is missing, which Caucus needs on each node with Patroni");
    }
    unit->is_unsupported = unit->problem != NULL;
}

const struct patroni_unit *patroni_unit(void)
{
    static struct patroni_unit unit;
    static cau_msec load_at;
    if (clock_monotonic_ms() >= load_at) {
        clear_unit(&unit);
        load_unit(&unit);
        load_at = unit.problem != NULL ? clock_monotonic_ms() + RETRY_MS : CAU_NEVER;
    }
    return &unit;
}

char *patroni_setting(const char *path)
{
    return node_json_text(node_json(patroni_unit()->config), path);
}

char *patroni_postgres_program(const char *name)
{
    CAU_OWNED char *directory = patroni_setting("postgresql.bin_dir");
    return xasprintf("%s%s%s", directory, *directory != '\0' ? "/" : "", name);
}
