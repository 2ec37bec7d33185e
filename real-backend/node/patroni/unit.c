/* See unit.h. */
#include "real-backend/node/patroni/unit.h"

#include "core/util/clock.h"
#include "real-backend/node/base/secrets.h"
#include "real-backend/node/patroni/find.h"

#include <signal.h>

#define TOOL_MS   30000
#define CHANGE_MS 300000 /* systemd has a shorter timeout of its own for a start or stop */
#define RETRY_MS  5000

/* Patroni merges files, directories and environment variables in its own way. PostgreSQL's programs
 * may also be named in the store, of which the data directory has a copy. */
static const char print_config[] =
    "import json, os, sys\n"
    "from patroni.config import Config\n"
    "config = Config(sys.argv[1], validator=None).copy()\n"
    "try:\n"
    "    own = config['postgresql']\n"
    "    own['data_dir'] = os.path.abspath(own['data_dir'])\n"
    "    shared = json.load(open(own['data_dir'] + '/patroni.dynamic.json'))['postgresql']\n"
    "    own.update({k: shared[k] for k in ('bin_dir', 'bin_name') if k in shared and k not in "
    "own})\n"
    "except (OSError, LookupError, TypeError, ValueError):\n"
    "    pass\n"
    "print(json.dumps(config, default=lambda v: dict(v) if hasattr(v, 'items') else str(v)))";

bool patroni_is_installed(bool or_unusable)
{
    CAU_AT_END(patroni_unit_clear) struct patroni_unit unit = {0};
    patroni_find_unit(&unit);
    return unit.name != NULL || (or_unusable && unit.problem != NULL);
}

/* ---- its programs ---- */

/* A variable such as LD_PRELOAD must not reach setpriv, which starts as root, and a password must
 * not be on a command line. So each has another name until `env` restores it. */
void patroni_run(struct node_tool *ret, const struct patroni_unit *unit, const struct strv *command,
                 cau_msec limit_ms)
{
    STRV argv = {0};
    strv_split(&argv, "setpriv --init-groups", " ");
    strv_addf(&argv, "--reuid=%s", unit->user);
    strv_addf(&argv, "--regid=%s", wire_text(unit->group));
    strv_split(&argv, "env --unset=HOME", " "); /* Python then finds the user's home */
    strv_addf(&argv, "--chdir=%s/", wire_text(unit->directory));
    STRV variables = {0};
    CAU_TEXT(references);
    for (uint32_t i = 0; i < unit->environment.count; i++) {
        strv_addf(&variables, "CAUCUS_%u=%s", i, unit->environment.list[i]);
        cau_text_printf(&references, " ${CAUCUS_%u}", i);
    }
    strv_addf(&argv, "--split-string=--%s", wire_text(references.data));
    strv_add_all(&argv, command);
    *ret = (struct node_tool){.argv = (const char *const *)argv.list,
                              .env = (const char *const *)variables.list,
                              .limit_ms = limit_ms};
    if (node_tool_run(ret) != 0) {
        ret->status = 127;
    }
    ret->argv = ret->env = NULL;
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
    int rc = streq(verb, "stop") ? patroni_save_unit(patroni_unit()) : 0;
    if (rc != 0) {
        return xasprintf(PATRONI_SAVED " cannot be written: %s", strerror(-rc));
    }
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

pid_t patroni_main_pid(void)
{
    const char *name = patroni_unit()->name;
    CAU_OWNED char *output = node_tool_output((struct node_tool){
        .argv = (const char *[]){"systemctl", "show", "-p", "MainPID", "--value", name, NULL},
        .limit_ms = TOOL_MS});
    return (pid_t)strtol(wire_text(output), NULL, 10);
}

char *patroni_reload(void)
{
    pid_t pid = patroni_main_pid();
    return pid > 0 && kill(pid, SIGHUP) == 0
               ? NULL
               : xasprintf("%s has no main process", patroni_unit()->name);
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
    STRV command = {0};
    *ret = (struct node_tool){.status = 127};
    if (!patroni_find_python(&command, unit)) {
        return false;
    }
    strv_add(&command, "-c");
    strv_add(&command, script);
    strv_add(&command, argument);
    patroni_run(ret, unit, &command, TOOL_MS);
    return true;
}

/* The program patronictl is not used, since it may be anywhere and have another Python. */
char *patroni_control(const struct strv *arguments, cau_msec limit_ms)
{
    const struct patroni_unit *unit = patroni_unit();
    STRV command = {0};
    if (!patroni_find_python(&command, unit)) {
        return xstrdup("Patroni's Python is missing");
    }
    strv_add(&command, "-c");
    strv_add(&command, "from patroni.ctl import ctl; ctl(prog_name='patronictl')");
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
        *reterr_why = xasprintf("%s is not a Python script, so Caucus cannot have Patroni read its "
                                "configuration; install Patroni from a package or with pip",
                                wire_text(unit->program));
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

static const char change_to_etcd3[] =
    "the two versions do not see each other's keys, so change all members together: run "
    "`patronictl pause --wait`, stop Patroni on each, rename the section etcd to etcd3, start "
    "Patroni again, the primary first, and run `patronictl resume`";

/* Returns what Caucus does not support in a configuration, malloc'd; or NULL. */
static char *find_unsupported(const char *config)
{
    /* Patroni takes the first of these sections that it finds. */
    static const char *const stores[][2] = {
        {"consul", "Consul"},       {"etcd", "version 2 of etcd's API"}, {"etcd3", NULL},
        {"exhibitor", "Exhibitor"}, {"kubernetes", "Kubernetes"},        {"raft", "its own Raft"},
        {"zookeeper", "ZooKeeper"}};
    CAU_OWNED char *citus = node_json_text(node_json(config), "citus");
    if (*citus != '\0') {
        return xstrdup(
            "Caucus does not support Citus clusters of Patroni; update this one by other means");
    }
    for (size_t i = 0; i < ARRAY_SIZE(stores); i++) {
        CAU_OWNED char *section = node_json_text(node_json(config), stores[i][0]);
        if (*section != '\0' && stores[i][1] == NULL) {
            return NULL;
        }
        if (*section != '\0') {
            return xasprintf(
                "Patroni keeps its state in %s, but Caucus supports only the section etcd3; %s",
                stores[i][1],
                streq(stores[i][0], "etcd") ? change_to_etcd3 : "move the cluster to etcd first");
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
    patroni_find_unit(unit);
    if (unit->name == NULL && unit->problem == NULL) {
        unit->problem = xstrdup("Patroni does not run there, and no systemd unit starts it with a "
                                "configuration file; name a node that runs Patroni");
    }
    if (unit->name != NULL) {
        CAU_OWNED char *group = node_tool_output((struct node_tool){
            .argv = (const char *[]){"id", "-g", "--", unit->user, NULL}, .limit_ms = TOOL_MS});
        unit->group = xasprintf("%lu", group != NULL ? strtoul(group, NULL, 10) : 65534);
    }
    if (unit->problem != NULL ||
        (unit->config = patroni_read_config(unit, &unit->problem)) == NULL) {
        return;
    }
    unit->problem = find_unsupported(unit->config);
    if (unit->problem == NULL && !has_etcdctl()) {
        unit->problem = xstrdup("etcdctl is missing, which Caucus needs on each node with Patroni; "
                                "install it (etcd-client on Debian)");
    }
    unit->is_unsupported = unit->problem != NULL;
}

const struct patroni_unit *patroni_unit(void)
{
    static struct patroni_unit unit;
    static cau_msec load_at;
    if (clock_monotonic_ms() >= load_at) {
        patroni_unit_clear(&unit);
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
    CAU_OWNED char *key = xasprintf("postgresql.bin_name.%s", name), *own = patroni_setting(key);
    return xasprintf("%s%s%s", directory, *directory != '\0' ? "/" : "", *own != '\0' ? own : name);
}
