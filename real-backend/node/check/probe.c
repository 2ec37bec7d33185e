/* The verb Check, and the probes that are not about packages: see probe.h. */
#include "real-backend/node/check/probe.h"

#include "core/util/file.h"
#include "core/util/plain.h"
#include "real-backend/node/base/boot_files.h"
#include "real-backend/node/base/distribution.h"
#include "real-backend/node/base/links.h"
#include "real-backend/node/base/self.h"
#include "real-backend/node/base/shutdown.h"
#include "real-backend/node/base/xml.h"
#include "real-backend/node/confine.h"
#include "real-backend/node/packages/packages.h"
#include "real-backend/node/patroni/unit.h"
#include "real-backend/node/replication/upkeep.h"

#include <glob.h>
#include <inttypes.h>
#include <stdarg.h>
#include <unistd.h>

#define AGENT "/usr/lib/ocf/resource.d/caucus/update"

void probe_say(const struct probe *probe, const char *remedy, const char *format, ...)
{
    char line[2000];
    va_list args;
    va_start(args, format);
    vsnprintf(line, sizeof line, format, args);
    va_end(args);
    CAU_OWNED char *text = xasprintf("%s\n%s", cau_plain_line(line), remedy);
    node_say_note(probe->job, probe->rule, text);
}

char *probe_output(const char *const *argv)
{
    return node_tool_output((struct node_tool){.argv = argv, .limit_ms = PROBE_MS});
}

bool probe_is_masked(const char *unit)
{
    char target[16] = "";
    CAU_OWNED char *path = node_path("/etc/systemd/system/%s", unit);
    return readlink(path, target, sizeof target - 1) > 0 && strcmp(target, "/dev/null") == 0;
}

static bool has_program(const char *name)
{
    CAU_OWNED char *found = probe_output(
        (const char *[]){"sh", "-c", "test -x \"$(command -v \"$1\")\"", "sh", name, NULL});
    return found != NULL;
}

static char *install_command(const char *package)
{
    CAU_TEXT(command);
    cau_text_printf(&command, "%s install ", node_package_manager());
    cau_text_word(&command, package);
    return cau_text_take(&command);
}

static bool is_self(const struct probe *probe)
{
    return strcmp(probe->operand, wire_text(probe->job->request->node)) == 0;
}

static void is_root(const struct probe *probe)
{
    if (geteuid() != 0) {
        probe_say(probe, "visudo -f /etc/sudoers.d/zz-caucus", "this account cannot become root");
    }
}

static void peers_by_file(const struct probe *probe)
{
    CAU_OWNED char *output =
        probe_output((const char *[]){"caucus", "role", "test", "local", NULL});
    if (output == NULL) {
        probe_say(probe, "${EDITOR:-vi} " WIRE_ROLE_CLUSTER,
                  "cannot reach the other nodes as specified in " WIRE_ROLE_CLUSTER);
    }
}

static void peer(const struct probe *probe)
{
    bool by_file = node_has(WIRE_ROLE_CLUSTER);
    if (by_file && is_self(probe) && has_program("caucus")) {
        peers_by_file(probe);
    }
    if (by_file || is_self(probe)) {
        return;
    }
    const char *const argv[] = {
        "ssh", "-oBatchMode=yes", "-oConnectTimeout=20", "--", probe->operand, "true", NULL};
    CAU_OWNED char *output = probe_output(argv);
    if (output == NULL) {
        CAU_TEXT(remedy);
        cau_text_say(&remedy, "ssh-copy-id ");
        cau_text_word(&remedy, probe->operand);
        probe_say(probe, remedy.data, "cannot log in to %s", probe->operand);
    }
}

static void versions(const struct probe *probe)
{
    CAU_OWNED char *id = node_os_release("ID"), *version = node_os_release("VERSION_ID");
    CAU_OWNED char *pacemaker = probe_output((const char *[]){"pacemakerd", "--version", NULL});
    probe_say(probe, "", "%s %s", id, version);
    if (pacemaker != NULL) {
        probe_say(probe, "", "%.*s", (int)strcspn(pacemaker, "\n"), pacemaker);
    }
}

static void restart(const struct probe *probe)
{
    if (probe_is_masked("reboot.target")) {
        probe_say(probe, "systemctl unmask reboot.target",
                  "cannot restart: reboot.target is masked");
    }
    CAU_OWNED char *inhibitors = shutdown_inhibitors(), *scheduled = shutdown_scheduled();
    if (inhibitors != NULL) {
        probe_say(probe, "systemd-inhibit --list", "%s inhibits restarts", inhibitors);
    }
    if (scheduled != NULL) {
        probe_say(probe, "shutdown -c",
                  "has scheduled %s, which may come while another node is out", scheduled);
    }
}

static void boot_files(const struct probe *probe)
{
    CAU_OWNED char *key = NULL;
    CAU_OWNED char *corosync =
        probe->job->kind == KIND_PACEMAKER ? corosync_conf_check(&key) : NULL;
    CAU_OWNED char *fstab = fstab_check();
    if (key != NULL) {
        node_say_note(probe->job, "corosync-key", key);
    }
    if (corosync != NULL) {
        probe_say(probe, "${EDITOR:-vi} " COROSYNC_CONF,
                  "will not be restarted, because it might not rejoin: %s", corosync);
    }
    if (fstab != NULL) {
        probe_say(probe, "${EDITOR:-vi} " FSTAB,
                  "will not be restarted, because it would not boot: %s; correct the entry, or "
                  "add the option nofail",
                  fstab);
    }
}

static void role(const struct probe *probe)
{
    CAU_OWNED char *remedy = install_command("caucus");
    if (!has_program("caucus")) {
        probe_say(probe, remedy, "cannot run the role: caucus is missing");
    }
    if (!has_program(AGENT)) {
        probe_say(probe, "caucus role set local", "cannot run the role: " AGENT " is missing");
    }
}

static void plugin(const struct probe *probe)
{
    CAU_OWNED char *why = NULL;
    CAU_OWNED char *program = plugin_find(probe->operand, &why);
    if (program == NULL) {
        probe_say(probe, "", "%s", why);
    }
}

/* The helper executes itself for every built-in plug-in. fapolicyd lets root's shell start an
 * untrusted program, but does not let that program start an untrusted one. */
static void self_exec(const struct probe *probe)
{
    const char *const argv[] = {PLUGIN_SELF, "--version", NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = PROBE_MS};
    int rc = node_tool_run(&tool);
    if (rc < 0) {
        CAU_OWNED char *why = node_self_exec_error(-rc);
        probe_say(probe, "systemctl status fapolicyd", "%s", why);
    }
}

static void interpreter(const struct probe *probe)
{
    if (!has_program(probe->operand)) {
        CAU_OWNED char *remedy = install_command(basename(probe->operand));
        probe_say(probe, remedy, "a script needs %s, which is missing", probe->operand);
    }
}

static void script_file(const struct probe *probe)
{
    if (!node_has("/%s", probe->operand)) {
        probe_say(probe, "caucus role show local", "the role's script %s is missing",
                  probe->operand);
    }
}

static void configuration(const struct probe *probe)
{
    STRV argv = {0};
    CAU_OWNED char *why = confine_read(probe->operand, &argv);
    if (why != NULL) {
        CAU_TEXT(remedy);
        cau_text_say(&remedy, "${EDITOR:-vi} /etc/caucus/configurations/");
        cau_text_word(&remedy, probe->operand);
        probe_say(probe, remedy.data, "%s", why);
    }
}

/* Its path stands in the place of a remedy. */
static void say_file(const struct probe *probe, const char *file)
{
    size_t size = 0;
    CAU_OWNED char *path = node_path("%s", file);
    CAU_OWNED char *data = cau_read_path(path, NODE_OUTPUT_MAX, &size);
    CAU_OWNED char *text = data == NULL ? NULL : wire_base64(data, size);
    if (text != NULL) {
        probe_say(probe, file, "%s (checksum %08" PRIx32 ")", file, (uint32_t)plugin_digest(text));
    }
}

/* A file, or those in a folder. */
static void files(const struct probe *probe)
{
    CAU_OWNED char *path = node_path("%s", probe->operand);
    STRV names = {0};
    if (node_list_dir(path, &names) < 0) {
        say_file(probe, probe->operand);
    }
    for (uint32_t i = 0; i < names.count; i++) {
        CAU_OWNED char *file = xasprintf("%s/%s", probe->operand, names.list[i]);
        if (node_is_name(names.list[i], PLUGIN_NAME_MAX)) {
            say_file(probe, file);
        }
    }
}

/* `node` may be NULL. */
static void list_devices(struct strv *ret, const char *flag, const char *node)
{
    CAU_OWNED char *list =
        probe_output((const char *[]){"stonith_admin", "--output-as=xml", flag, node, NULL});
    for (const char *at = wire_text(list); node_xml_next(&at, "<item name=\"device\">");) {
        strv_add_n(ret, at, strcspn(at, "<"));
    }
}

/* The devices with which this node could fence another one. Nobody is fenced. */
static void fences(const struct probe *probe)
{
    STRV devices = {0};
    if (!is_self(probe)) {
        list_devices(&devices, "--list", probe->operand);
    }
    for (uint32_t i = 0; i < devices.count; i++) {
        probe_say(probe, devices.list[i], "%s", probe->operand);
    }
}

/* The devices that answer. Pacemaker asks one only on the node where it is started. */
static void devices_up(const struct probe *probe)
{
    STRV devices = {0};
    list_devices(&devices, "--list-registered", NULL);
    for (uint32_t i = 0; i < devices.count; i++) {
        CAU_OWNED char *answer =
            probe_output((const char *[]){"stonith_admin", "--query", devices.list[i], NULL});
        if (answer != NULL) {
            node_say_note(probe->job, probe->rule, devices.list[i]);
        }
    }
}

/* The remedy has no --now: the cluster may be running the service here. */
static void report_enabled_unit(const struct probe *probe, const char *unit, const char *problem)
{
    CAU_TEXT(remedy);
    cau_text_say(&remedy, "systemctl disable ");
    cau_text_word(&remedy, unit);
    probe_say(probe, remedy.data, "the unit %s %s", unit, problem);
}

static void managed_unit(const struct probe *probe)
{
    CAU_OWNED char *state =
        probe_output((const char *[]){"systemctl", "is-enabled", probe->operand, NULL});
    if (streq(state, "enabled\n")) {
        report_enabled_unit(
            probe, probe->operand,
            "is enabled although Pacemaker manages it, so a restart starts a second copy");
    }
}

/* Debian's postgresql.service only starts the clusters whose start.conf is missing or says "auto".
 */
static bool has_automatic_cluster(void)
{
    CAU_OWNED char *pattern = node_path("/etc/postgresql/*/*/postgresql.conf");
    CAU_AT_END(globfree) glob_t found = {0};
    glob(pattern, 0, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        const char *file = found.gl_pathv[i];
        CAU_OWNED char *path = xasprintf("%.*sstart.conf", (int)(basename(file) - file), file);
        CAU_OWNED char *text = cau_read_path(path, NODE_OUTPUT_MAX, NULL);
        STRV words = {0};
        for (char *rest = text, *line; (line = strsep(&rest, "\n")) != NULL;) {
            strv_split_n(&words, line, strcspn(line, "#"), " \t\r");
        }
        if (text == NULL || strv_contains(&words, "auto")) {
            return true;
        }
    }
    return false;
}

/* This reads the links, because systemctl does not list the enabled instances of a template. */
static void postgresql_units(const struct probe *probe)
{
    static const char *const patterns[] = {"postgresql.service", "postgresql@*.service",
                                           "postgresql-[0-9]*.service"};
    CAU_OWNED char *path = node_path("/etc/systemd/system/multi-user.target.wants");
    STRV units = {0};
    node_list_dir(path, &units);
    for (uint32_t i = 0; i < units.count; i++) {
        const char *unit = units.list[i];
        bool is_idle = streq(unit, patterns[0]) && node_has("/usr/bin/pg_ctlcluster") &&
                       !has_automatic_cluster();
        if (pkg_fits_one(patterns, ARRAY_SIZE(patterns), unit) && !is_idle &&
            !probe_is_masked(unit) && patroni_is_installed(false)) {
            report_enabled_unit(
                probe, unit,
                "starts PostgreSQL at boot without Patroni, which can make a second primary");
        }
    }
}

/* For the summary of a run. */
static void databases(const struct probe *probe)
{
    upkeep_report(probe->job);
}

static void links(const struct probe *probe)
{
    links_send(probe->job);
}

static void exists(const struct probe *probe)
{
    if (node_has("%s", probe->operand)) {
        node_say_note(probe->job, probe->rule, probe->operand);
    }
}

static const struct {
    const char *name; /* of its notes; "/PART" may follow */
    probe_fn *run;
} probes[] = {
    {"reachable", is_root},
    {"peers", peer},
    {"versions", versions},
    {"packages", probe_packages},
    {"auto-updates", probe_auto_updates},
    {"sources", probe_sources},
    {"restart", restart},
    {"boot-files", boot_files},
    {"proxy", probe_proxy},
    {"role-installed", role},
    {"plugins", plugin},
    {"plugins/self", self_exec},
    {"same-plugins", files},
    {"scripts/interpreter", interpreter},
    {"scripts/file", script_file},
    {"scripts/configuration", configuration},
    {"same-scripts", files},
    {"probes", files},
    {"room", probe_room},
    {"undo-store", probe_undo_store},
    {"writable", probe_state},
    {"fences", fences},
    {"devices-up", devices_up},
    {"managed-units", managed_unit},
    {"postgresql-units", postgresql_units},
    {"databases", databases},
    {"links", links},
    {"changed-agents", probe_changed_agents},
    {"exists", exists},
    {"distinct-machines", probe_identity},
    {"patroni-setup", probe_patroni_setup},
    {"patroni-runs", probe_patroni_runs},
    {"etcd", probe_etcd_unit},
};

void node_check(struct node_job *job)
{
    for (uint32_t i = 0; i < job->request->argument_count; i++) {
        const struct wire_pair *asked = &job->request->arguments[i];
        CAU_OWNED char *rule = xstrndup(asked->name, strcspn(asked->name, "/"));
        for (size_t k = 0; k < ARRAY_SIZE(probes); k++) {
            if (strcmp(probes[k].name, asked->name) == 0) {
                probes[k].run(&(struct probe){job, rule, wire_text(asked->value)});
            }
        }
    }
    node_say_ok(job);
}
