/* The golden layer: what makes a Debian a node of the scenario's cluster.
 *
 * It lies between the base and the nodes' disks and is the same for all of them; what differs from
 * node to node is done by a script that the node's init runs at its first boot. The packages of the
 * scenario's updates are entered into dpkg's database here, in their first version: on every node
 * they look like any package that apt can update. With dnf and zypper, the first boot installs them
 * with rpm instead. */
#include "core/util/file.h"
#include "core/util/strv.h"
#include "real-backend/testbed/base/tree.h"
#include "real-backend/testbed/image/made.h"
#include "real-backend/testbed/image/services.h"
#include "real-backend/testbed/image/suite.h"
#include "real-backend/testbed/testbed.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

static const char sshd_config[] = "HostKey /etc/ssh/ssh_host_ed25519_key\n"
                                  "PermitRootLogin prohibit-password\n"
                                  "PasswordAuthentication no\n"
                                  "UsePAM no\n"
                                  "UseDNS no\n"
                                  "Subsystem sftp internal-sftp\n"
                                  "MaxSessions 50\n"
                                  "MaxStartups 100\n";

/* Nodes reach each other like an administrator reaches them: a coordinator may run on one. A key
 * exchange that hurries costs 0.3 s less a connection. */
static const char ssh_config[] = "Host *\n"
                                 "  User root\n"
                                 "  BatchMode yes\n"
                                 "  HostKeyAlias testbed\n"
                                 "  StrictHostKeyChecking yes\n"
                                 "  KexAlgorithms curve25519-sha256\n";

static const char pacemaker[] = "PCMK_logfile=/var/log/pacemaker/pacemaker.log\n"
                                "PCMK_logfacility=none\n";

/* What an installation does, whether a package's script or the exec plug-in's command. A plain
 * `read` and no command at all where none is needed: a killed installation leaves nothing behind.
 */
static const char update_script[] =
    "#!/bin/sh\n"
    "# update NAME SECONDS FAILURES RESTART - carries an update out: takes its time; fails the\n"
    "# first FAILURES times, or always; wants a restart by `file` or by exit `code`, or `none`.\n"
    "set -e\n"
    "state=/var/lib/testbed\n"
    "mkdir -p $state/installed $state/failed $state/broken\n"
    "sleep \"$2\"\n"
    "failed=0\n"
    "[ ! -e \"$state/failed/$1\" ] || read -r failed <\"$state/failed/$1\"\n"
    "if [ \"$3\" = always ] || [ \"$failed\" -lt \"$3\" ]; then\n"
    "    echo $((failed + 1)) >\"$state/failed/$1\"\n"
    "    echo \"$1: this update fails, says the scenario\" >&2\n"
    "    exit 1\n"
    "fi\n"
    "/usr/lib/testbed/installed \"$1\"\n"
    "[ ! -e \"/" TB_BREAKS "/$1\" ] || cp \"/" TB_BREAKS "/$1\" $state/broken/\n"
    "case $4 in\n"
    "    code) exit " TB_EXEC_RESTART " ;;\n"
    "    file)\n"
    "        echo '*** System restart required ***' >/run/reboot-required\n"
    "        echo \"$1\" >>/run/reboot-required.pkgs\n"
    "        ;;\n"
    "esac\n";

/* Its format arguments are the suffix and the directory of the package manager's sources. */
static const char installed_script[] =
    "#!/bin/sh\n"
    "# installed NAME - remembers it, and opens the sources that have waited for it.\n"
    "set -e\n"
    "state=/var/lib/testbed/installed\n"
    "mkdir -p $state\n"
    ": >\"$state/$1\"\n"
    "for needs in /usr/lib/testbed/after/*.needs; do\n"
    "    [ -e \"$needs\" ] || continue\n"
    "    complete=1\n"
    "    while read -r name; do [ -e \"$state/$name\" ] || complete=; done <\"$needs\"\n"
    "    source=${needs%%.needs}.%s\n"
    "    [ -z \"$complete\" ] || [ ! -e \"$source\" ] || cp \"$source\" /%s/\n"
    "done\n";

/* Exit 0: there is nothing to do. */
static const char check_script[] =
    "#!/bin/sh\n"
    "# check NAME - of an update by command: is there nothing to do (0), or something (1)?\n"
    "[ ! -e \"/var/lib/testbed/installed/$1\" ] || exit 0\n"
    "[ -e \"/usr/lib/testbed/after/$1.needs\" ] || exit 1\n"
    "while read -r name; do [ -e \"/var/lib/testbed/installed/$name\" ] || exit 0; done \\\n"
    "    <\"/usr/lib/testbed/after/$1.needs\"\n"
    "exit 1\n";

struct golden {
    struct tb_tree tree;
    const char *keys;
    const struct scenario *scenario;
    const struct tb_setup *setup;
    char **reterr_why;
};

static int put(const struct golden *g, const char *path, mode_t mode, const char *data)
{
    return tb_tree_put(&g->tree, path, mode, data, strlen(data), g->reterr_why);
}

static int put_text(const struct golden *g, const char *path, mode_t mode,
                    const struct cau_text *text)
{
    return tb_tree_put_text(&g->tree, path, mode, text, g->reterr_why);
}

/* A file of `keys`, copied. */
static int put_key(const struct golden *g, const char *key, const char *path, mode_t mode)
{
    size_t size = 0;
    CAU_OWNED char *place = xasprintf("%s/%s", g->keys, key);
    CAU_OWNED char *data = cau_read_file(place, &size, g->reterr_why);
    return data != NULL ? tb_tree_put(&g->tree, path, mode, data, size, g->reterr_why) : -EIO;
}

/* ---- names, ssh, where the cluster is ---------------------------------------------------- */

static int put_names(const struct golden *g)
{
    const struct scenario *s = g->scenario;
    CAU_TEXT(hosts);
    CAU_TEXT(cluster);
    cau_text_say(&hosts, "127.0.0.1 localhost\n" TB_NET "1 outside\n" TB_NET "2 witness\n");
    for (uint32_t i = 0; i < s->node_count; i++) {
        cau_text_printf(&hosts, TB_NET "%u %s\n", 11 + i, s->nodes[i].name);
    }
    tb_add_cluster_file(&cluster, s, g->setup, false);
    int r = put_text(g, "etc/hosts", 0644, &hosts);
    r = r < 0 ? r : put_text(g, "etc/caucus/cluster.json", 0644, &cluster);
    return r < 0 ? r
                 : tb_put_profiles(&g->tree, "etc/caucus/", "/etc/caucus", s, g->setup,
                                   g->reterr_why);
}

static int put_known_hosts(const struct golden *g)
{
    size_t size = 0;
    CAU_OWNED char *place = xasprintf("%s/host.pub", g->keys);
    CAU_OWNED char *key = cau_read_file(place, &size, g->reterr_why);
    if (key == NULL) {
        return -EIO;
    }
    CAU_TEXT(text);
    cau_text_printf(&text, "testbed %s", key);
    return put_text(g, "root/.ssh/known_hosts", 0644, &text);
}

static int put_ssh(const struct golden *g)
{
    int r = put(g, "etc/ssh/sshd_config", 0644, sshd_config);
    r = r < 0 ? r : put_key(g, "host", "etc/ssh/ssh_host_ed25519_key", 0600);
    r = r < 0 ? r : put(g, "root/.ssh/config", 0600, ssh_config);
    r = r < 0 ? r : put_key(g, "admin.pub", "root/.ssh/authorized_keys", 0600);
    r = r < 0 ? r : put_key(g, "admin", "root/.ssh/id_ed25519", 0600);
    return r < 0 ? r : put_known_hosts(g);
}

/* ---- the cluster -------------------------------------------------------------------------- */

static void append_node_names(struct cau_text *text, const char *variable, const struct scenario *s,
                              uint32_t first, uint32_t end)
{
    cau_text_printf(text, "%s='", variable);
    for (uint32_t i = first; i < end; i++) {
        cau_text_printf(text, "%s%s", s->nodes[i].name, i + 1 < end ? " " : "'\n");
    }
}

/* Writes the variables from which texts/node-patroni configures each node. */
static int put_patroni(const struct golden *g)
{
    const struct scenario *s = g->scenario;
    const struct tb_patroni *patroni = &g->setup->patroni;
    const uint32_t copies = s->node_count - patroni->etcd_hosts;
    const char *mode = patroni->synchronous != NULL ? "true" : "false";
    CAU_TEXT(text);
    cau_text_printf(&text, "SCOPE=%s\nSYNCHRONOUS=%s\nSTRICT=%s\n", s->cluster,
                    streq(patroni->synchronous, "quorum") ? "quorum" : mode,
                    streq(patroni->synchronous, "strict") ? "true" : "false");
    append_node_names(&text, "PATRONI_NODES", s, 0, copies);
    append_node_names(&text, "ETCD_NODES", s,
                      patroni->etcd_hosts < TB_ETCD_HOSTS_ALONE ? 0 : copies, s->node_count);
    int r = put_text(g, "etc/tb-patroni", 0644, &text);
    if (r < 0 || !patroni->bad_update) {
        return r;
    }
    return put(g, TB_BREAKS "/" TB_BAD_UPDATE, 0644, "patroni\n");
}

static int put_pacemaker(const struct golden *g)
{
    static const char cib[] = "var/lib/pacemaker/cib/cib.xml";
    char authkey[256];
    if (getrandom(authkey, sizeof authkey, 0) != (ssize_t)sizeof authkey) {
        return tb_tree_fail("getrandom", errno, g->reterr_why);
    }
    CAU_TEXT(conf);
    CAU_TEXT(first_cib);
    tb_add_corosync(&conf, g->scenario, g->setup);
    tb_add_cib(&first_cib, g->scenario, g->setup);
    int r =
        tb_tree_put(&g->tree, "etc/corosync/authkey", 0400, authkey, sizeof authkey, g->reterr_why);
    r = r < 0 ? r : put_text(g, "etc/corosync/corosync.conf", 0644, &conf);
    r = r < 0 ? r : tb_tree_dir(&g->tree, "var/log/corosync", g->reterr_why);
    r = r < 0 ? r : put(g, "etc/default/pacemaker", 0644, pacemaker);
    r = r < 0 ? r : put_text(g, cib, 0600, &first_cib);
    return r < 0 ? r : tb_tree_own(&g->tree, cib, "var/lib/pacemaker/cib", g->reterr_why);
}

static int put_cluster(const struct golden *g)
{
    return g->setup->patroni.enabled ? put_patroni(g) : put_pacemaker(g);
}

/* ---- packages ----------------------------------------------------------------------------- */

/* The version from before has asked for a restart as the next one will. */
static int put_installed(const struct golden *g, const struct scenario_update *u, const char *name,
                         struct cau_text *status)
{
    cau_text_printf(status,
                    "\nPackage: %s\nStatus: install ok installed\nPriority: optional\n"
                    "Section: misc\nMaintainer: Testbed <testbed@example.invalid>\n"
                    "Architecture: all\nVersion: " TB_OLD "\n"
                    "Description: a package of the testbed\n",
                    name);
    CAU_OWNED char *path = xasprintf("usr/share/%s/version", name);
    CAU_OWNED char *list = xasprintf("/.\n/usr\n/usr/share\n/usr/share/%s\n/%s\n", name, path);
    int r = put(g, path, 0644, TB_OLD "\n");
    cau_replace(&path, xasprintf("var/lib/dpkg/info/%s.list", name));
    r = r < 0 ? r : put(g, path, 0644, list);
    cau_replace(&path, xasprintf("var/lib/dpkg/info/%s.postinst", name));
    return r < 0 || !u->restart ? r : put(g, path, 0755, "#!/bin/sh\n# /run/reboot-required\n");
}

/* Writes the source for the repository at `path`, in the format of the nodes' package manager. */
static int put_source(const struct golden *g, const char *file, const char *id, const char *path)
{
    CAU_TEXT(text);
    if (g->setup->packages == TB_APT) {
        cau_text_printf(&text, "deb [trusted=yes] copy:/srv/repo/%s ./\n", path);
    } else {
        cau_text_printf(
            &text, "[%s]\nname=%s\nbaseurl=http://" TB_HTTP_ADDRESS "/%s\nenabled=1\ngpgcheck=0\n",
            id, id, path);
    }
    return put_text(g, file, 0644, &text);
}

/* Where the updates that wait for others are to be had, and what they wait for. */
static int put_waiting(const struct golden *g, const struct scenario_update *u, const char *name)
{
    if (u->requires_count == 0) {
        return 0;
    }
    CAU_TEXT(needs);
    for (uint32_t i = 0; i < u->requires_count; i++) {
        CAU_OWNED char *other = tb_package(&g->scenario->updates[u->requires[i]]);
        cau_text_printf(&needs, "%s\n", other);
    }
    CAU_OWNED char *path = xasprintf(TB_AFTER "/%s.needs", name);
    int r = put_text(g, path, 0644, &needs);
    if (r < 0 || tb_plugin_is_exec(g->scenario, u->plugin)) {
        return r;
    }
    CAU_OWNED char *id = xasprintf("after-%u", (unsigned)(u - g->scenario->updates));
    CAU_OWNED char *repository = xasprintf(TB_REPO_MAIN "/after/%s", name);
    cau_replace(&path, xasprintf(TB_AFTER "/%s.%s", name, tb_managers[g->setup->packages].suffix));
    return put_source(g, path, id, repository);
}

static int put_breaks(const struct golden *g, const struct scenario_update *u, const char *name)
{
    CAU_TEXT(services);
    for (uint32_t i = 0; i < u->break_count; i++) {
        cau_text_printf(&services, "%s\n", g->scenario->services[u->breaks[i]].name);
    }
    CAU_OWNED char *path = xasprintf(TB_BREAKS "/%s", name);
    return u->break_count == 0 ? 0 : put_text(g, path, 0644, &services);
}

static int put_packages(const struct golden *g)
{
    const struct scenario *s = g->scenario;
    size_t size = 0;
    CAU_OWNED char *place = xasprintf("%s/var/lib/dpkg/status", g->tree.base);
    CAU_OWNED char *base = cau_read_file(place, &size, g->reterr_why);
    if (base == NULL) {
        return -EIO;
    }
    CAU_TEXT(status);
    cau_text_add(&status, base, size);
    int r = 0;
    for (uint32_t i = 0; i < s->update_count && r == 0; i++) {
        CAU_OWNED char *name = tb_package(&s->updates[i]),
                       *line = xasprintf("\nPackage: %s\n", name);
        if (strstr(base, line) != NULL) {
            *g->reterr_why = xasprintf("updates[%u].id: \"%s\" is a package of every node; it "
                                       "must be another one",
                                       i, name);
            r = -EEXIST;
        } else if (g->setup->packages == TB_APT && !tb_plugin_is_exec(s, s->updates[i].plugin)) {
            r = put_installed(g, &s->updates[i], name, &status);
        }
        r = r < 0 ? r : put_waiting(g, &s->updates[i], name);
        r = r < 0 ? r : put_breaks(g, &s->updates[i], name);
    }
    return r < 0 ? r : put_text(g, "var/lib/dpkg/status", 0644, &status);
}

/* Makes the Debian look like a distribution that uses dnf or zypper. */
static int put_rpm(const struct golden *g, const struct tb_manager *manager)
{
    CAU_OWNED char *release =
        xasprintf("NAME=Testbed\nID=testbed\nID_LIKE=%s\nVERSION_ID=1\n", manager->family);
    CAU_OWNED char *source = xasprintf("%s/testbed.%s", manager->sources, manager->suffix);
    int r = put(g, "etc/os-release", 0644, release);
    /* Debian's rpm keeps its database in the home directory. */
    r = r < 0 ? r : put(g, "etc/rpm/macros", 0644, "%_dbpath /var/lib/rpm\n");
    r = r < 0 ? r : put(g, "etc/tb-http", 0644, TB_HTTP_ADDRESS "\n");
    return r < 0 ? r : put_source(g, source, "testbed", TB_REPO_MAIN);
}

static int put_updates(const struct golden *g)
{
    const struct tb_manager *manager = &tb_managers[g->setup->packages];
    CAU_OWNED char *installed = xasprintf(installed_script, manager->suffix, manager->sources);
    int r = g->setup->packages == TB_APT
                ? put_source(g, "etc/apt/sources.list", "testbed", TB_REPO_MAIN)
                : put_rpm(g, manager);
    r = r < 0 ? r : tb_tree_dir(&g->tree, manager->sources, g->reterr_why);
    r = r < 0 ? r : put(g, TB_LIB "/update", 0755, update_script);
    r = r < 0 ? r : put(g, TB_LIB "/installed", 0755, installed);
    r = r < 0 ? r : put(g, TB_LIB "/check", 0755, check_script);
    return r < 0 ? r : put_packages(g);
}

/* ---- what differs from node to node ------------------------------------------------------- */

/* Appends the commands that leave a node with exactly the updates that are meant for it. */
static void append_packages(struct cau_text *text, const struct golden *g, uint32_t node)
{
    const struct scenario *s = g->scenario;
    CAU_TEXT(files);
    for (uint32_t u = 0; u < s->update_count; u++) {
        CAU_OWNED char *name = tb_package(&s->updates[u]), *rpm = tb_rpm_name(name);
        bool wanted = tb_update_on(&s->updates[u], node);
        bool exec = tb_plugin_is_exec(s, s->updates[u].plugin);
        if (exec && !wanted) {
            cau_text_printf(text, "    /" TB_LIB "/installed %s\n", name);
        } else if (!exec && wanted) {
            cau_text_printf(&files, " ./%s-" TB_OLD "-1.noarch.rpm", rpm);
        } else if (!exec && g->setup->packages == TB_APT) {
            cau_text_printf(text, "    dpkg --purge %s\n", name);
        }
    }
    if (g->setup->packages != TB_APT) {
        cau_text_printf(text,
                        "    cd /srv/repo/" TB_REPO_MAIN " && rpm -i " TB_RPM_BASE "-*.rpm%s\n",
                        files.data);
    }
}

static int put_first_boot(const struct golden *g)
{
    const struct scenario *s = g->scenario;
    CAU_TEXT(text);
    cau_text_say(&text, "#!/bin/sh\n"
                        "# What makes this node differ from the others, once.\n"
                        "rm -f \"$0\"\n"
                        ": >/vmlinuz\n"
                        "case $(uname -n) in\n");
    for (uint32_t i = 0; i < s->node_count; i++) {
        cau_text_printf(&text, "%s)\n", s->nodes[i].name);
        if (s->nodes[i].restart_needed) {
            cau_text_say(&text, "    echo '*** System restart required ***' "
                                ">/run/reboot-required\n"
                                "    echo linux-image >>/run/reboot-required.pkgs\n");
        }
        if (s->nodes[i].ignores_restart) {
            cau_text_say(&text, "    : >/etc/tb-ignores-restart\n");
        }
        if (s->nodes[i].soft_reboot == SOFT_REBOOT_MISSING) {
            cau_text_say(&text, "    rm /usr/sbin/kexec\n");
        }
        if (s->nodes[i].soft_reboot_failure >= 1) {
            cau_text_say(&text, "    : >/etc/tb-kexec-fails\n");
        }
        if (!g->setup->bare && tb_plays_services(s)) {
            tb_append_service_seeds(&text, s, i);
        }
        append_packages(&text, g, i);
        cau_text_say(&text, "    ;;\n");
    }
    cau_text_say(&text, g->setup->untidy ? "esac\n: >/etc/tb-untidy\n" : "esac\n");
    return put_text(g, TB_FIRST_BOOT, 0755, &text);
}

int tb_golden(const char *golden, const char *base, const char *keys,
              const struct scenario *scenario, const struct tb_setup *setup, char **reterr_why)
{
    struct golden g = {{golden, base}, keys, scenario, setup, reterr_why};
    static int (*const parts[])(const struct golden *) = {put_names, put_ssh, put_cluster,
                                                          put_updates, put_first_boot};
    int r = 0;
    for (size_t i = 0; i < ARRAY_SIZE(parts) && r == 0; i++) {
        r = parts[i](&g);
    }
    return r;
}
