/* The rules of `caucus check`; their table is at the end. */
#include "core/cli/runs_home.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/coordinator/replication.h"
#include "real-backend/coordinator/session_command.h"
#include "real-backend/coordinator/snapshot_xml.h"
#include "real-backend/node/plugin/plugin.h"
#include "real-backend/run/account/commands.h"
#include "real-backend/run/account/past.h"
#include "real-backend/run/check/check.h"
#include "real-backend/run/check/duplicates.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/holder.h"

#include <errno.h>
#include <libgen.h>
#include <limits.h>
#include <unistd.h>

#define CLOCK_MS 10000 /* by which two clocks may differ */

static const char *name_of(const struct check *check, uint32_t node)
{
    return check->snapshot->nodes[node].name;
}

static void ask(struct check *check)
{
    check_ask(check, check->rule->name, "");
}

/* Two rules share this probe. */
static void ask_boot_files(struct check *check)
{
    if (!run_pairs_have(&check->probes, "boot-files", "")) {
        check_ask(check, "boot-files", "");
    }
}

/* ---- the cluster ---- */

static char *maintenance_remedy(const struct check *check, const struct snapshot_node *node)
{
    const struct cib_node *found = cib_find_node(check->cib, node->name);
    bool transient = found != NULL && cib_is_true(cib_get(found->transient, "maintenance"));
    return check_command(transient
                             ? "crm_attribute --delete --name maintenance --lifetime reboot --node"
                             : "crm_attribute --delete --name maintenance --node",
                         node->name);
}

static void available(struct check *check)
{
    if (!check->snapshot->observer.quorate) {
        check_find(check, NULL, "corosync-quorumtool -s", "the cluster has no quorum");
    }
    if (check->snapshot->maintenance && real_kinds[check->snapshot->kind].has_cib) {
        check_find(check, NULL, "crm_attribute --name maintenance-mode --delete",
                   "the cluster is in maintenance mode; end it only when that work is finished");
    }
    EACH_NODE(i)
    {
        const struct cau_node_facts *facts = &check->snapshot->nodes[i].facts;
        if (facts->fencing_failed) { /* that stops recovery everywhere, even if it is excluded */
            check_find_unfenced(check, i);
        } else if (check_covers(check, i) && facts->blocked) {
            CAU_OWNED char *remedy =
                check_command("crm_resource --cleanup --node", name_of(check, i));
            check_find(check, name_of(check, i), remedy,
                       "is blocked by a failed service; make sure that it has stopped before you "
                       "clean it up");
        } else if (check_covers(check, i) && !(facts->member && facts->clean)) {
            CAU_OWNED char *start =
                xasprintf("systemctl start %s", real_kinds[check->snapshot->kind].units);
            check_find(check, name_of(check, i), facts->member ? CHECK_SHOW_FAILURES : start,
                       "is %s",
                       facts->member ? "unclean" : "offline; find out why before you start it");
        } else if (check_covers(check, i) && facts->maintenance &&
                   !check->snapshot->nodes[i].undrained && !check->snapshot->maintenance) {
            CAU_OWNED char *remedy = maintenance_remedy(check, &check->snapshot->nodes[i]);
            check_find(check, name_of(check, i), remedy,
                       "is in maintenance mode, so a run does not update it; end that only when "
                       "the work there is finished");
        }
    }
}

/* The status section grows with every resource and node, and a run that meets the limit stalls. */
static void cib_size(struct check *check)
{
    size_t size = strlen(wire_text(check->answer->look.cluster.cib));
    if (size >= (size_t)NODE_OUTPUT_MAX / 4 * 3) {
        check_find(check, NULL, "",
                   "the CIB with its status has %zu MiB; Caucus reads at most %u MiB", size >> 20,
                   NODE_OUTPUT_MAX >> 20);
    }
}

static void references(struct check *check)
{
    if (check->cib->missing_id != NULL) {
        check_find(check, NULL, "", "%s refers to %s, which the configuration does not have",
                   check->cib->missed_by, check->cib->missing_id);
    }
}

/* sshd's log helps only if the connection got as far as the node. */
static char *login_remedy(const char *failure)
{
    static const char unresolved[] = "Could not resolve hostname ";
    const char *fix = strstr(failure, SESSION_REMEDY), *name = strstr(failure, unresolved);
    if (fix != NULL) {
        return xstrdup(fix + strlen(SESSION_REMEDY));
    }
    if (name != NULL) {
        name += strlen(unresolved);
        CAU_OWNED char *host = xstrndup(name, strcspn(name, ": "));
        return check_command(CHECK_RESOLVE, host);
    }
    bool no_path = strstr(failure, "No route to host") != NULL ||
                   strstr(failure, "Network is unreachable") != NULL;
    return xstrdup(no_path ? "ip address" : "journalctl -e -u ssh -u sshd");
}

static void reachable(struct check *check)
{
    EACH_NODE(i)
    {
        if (check_covers(check, i) && check->told[i].failure != NULL) {
            const char *failure = check->told[i].failure, *fix = strstr(failure, SESSION_REMEDY);
            CAU_OWNED char *remedy = login_remedy(failure);
            check_find(check, name_of(check, i), remedy, "could not be checked: %.*s",
                       fix != NULL ? (int)(fix - failure) : INT_MAX, failure);
        }
    }
    check_said(check);
}

static void services(struct check *check)
{
    EACH_NODE(i)
    {
        const char *units = wire_text(check->told[i].not_at_boot);
        if (check_covers(check, i) && *units != '\0') {
            CAU_OWNED char *remedy = xasprintf("systemctl enable %s", units);
            check_find(check, name_of(check, i), remedy,
                       "the cluster services do not start at boot; leave it so if a fenced node "
                       "must stay out");
        }
    }
}

static void writable(struct check *check)
{
    CAU_OWNED char *home = check->request->out == NULL ? cau_runs_home() : NULL;
    int rc = home != NULL && streq(home, CAU_RUNS_OF_ROOT) ? -ENOENT : 0;
    for (char *path = home; rc == -ENOENT; path = dirname(path)) { /* a run creates it */
        rc = access(path, W_OK) == 0 ? 0 : -errno;
    }
    if (rc != 0) {
        check_find(check, NULL, "caucus help run",
                   CAU_RUNS_OF_ROOT
                   " cannot be written on this machine (%s), so a run cannot start; "
                   "repair that, or name another directory in CAUCUS_RUNS",
                   strerror(-rc));
    }
    check_said(check);
}

static void clocks(struct check *check)
{
    char span[RUN_AGO];
    EACH_NODE(i)
    {
        cau_msec ahead = check->told[i].ahead;
        if (check_heard(check, i) && llabs(ahead) > CLOCK_MS) {
            check_find(check, name_of(check, i), "", "its clock is %s %s this machine's",
                       run_ago(llabs(ahead), span), ahead > 0 ? "ahead of" : "behind");
        }
    }
}

static void check_marks(struct check *check)
{
    MARKS marks = {0};
    marks_adopt(&marks, check->snapshot);
    if (marks.unreadable) {
        check_find(check, NULL, "", MARKS_UNREADABLE);
        check->findings[check->finding_count - 1].why = CAU_WHY_SUSPECT_UPDATE;
    }
    struct run_request request = *check->request;
    request.cluster = check_cluster(check);
    JSON_OWNED *past =
        marks.count > 0 && check->cluster != NULL
            ? past_fetch_options(&request, check->cluster, check->answer, check->told, NULL)
            : NULL;
    for (uint32_t i = 0; i < marks.count; i++) {
        const struct mark *mark = &marks.list[i];
        CAU_OWNED char *description = mark_describe(&marks, mark);
        CAU_OWNED char *advice = mark_advise(&marks, mark, &request, past);
        CAU_OWNED char *command = mark_next_command(&marks, mark, &request, past);
        check_find(check, NULL, command, "%s %s. Next: %s; " MARKS_OVERRIDE, mark->node,
                   description, advice);
    }
}

/* ---- the self-updating role ---- */

static void ask_peers(struct check *check)
{
    EACH_NODE(i)
    {
        if (check_covers(check, i) && check->snapshot->nodes[i].facts.member) {
            check_ask(check, "peers", name_of(check, i));
        }
    }
}

static bool is_disabled(const struct check *check)
{
    return check->role != NULL && streq(cib_get(check->role->meta, "target-role"), "Stopped");
}

static void role_enabled(struct check *check)
{
    if (is_disabled(check)) {
        check_find(check, NULL, "", "the self-updating role is disabled");
    }
}

static void role_owners(struct check *check)
{
    bool runs = false;
    if (is_disabled(check) || check->snapshot->maintenance) {
        return;
    }
    for (uint32_t i = 0; i < check->snapshot->role_count; i++) {
        const struct snapshot_role *role = &check->snapshot->roles[i];
        runs |= strcmp(role->id, ROLE_ID) == 0 && *role->node != '\0';
    }
    if (!runs) {
        check_find(check, NULL, "", "the self-updating role is not running on any node");
    }
    EACH_NODE(i)
    {
        if (snapshot_has_word(check->told[i].stuck, ROLE_ID)) {
            check_find(check, name_of(check, i), "",
                       "no other node can run the self-updating role");
        }
    }
}

/* ---- plug-ins and scripts ---- */

static void ask_plugins(struct check *check)
{
    const struct cau_options *options = &check->request->options;
    if (!check->quick) {
        check_ask(check, "plugins/self", "");
    }
    for (uint32_t i = 0; i < options->plugin_name_count; i++) {
        check_ask(check, "plugins", options->plugin_names[i]);
    }
}

/* The repositories are those of the package manager that the options name, or else the node's. */
static void ask_sources(struct check *check)
{
    const struct cau_options *options = &check->request->options;
    const char *manager = "";
    for (uint32_t i = 0; i < options->plugin_name_count; i++) {
        const char *name = options->plugin_names[i];
        manager =
            streq(name, "apt") || streq(name, "dnf") || streq(name, "zypper") ? name : manager;
    }
    check_ask(check, "sources", manager);
}

static void ask_room(struct check *check)
{
    const struct cau_options *options = &check->request->options;
    const char *removes = "";
    for (uint32_t i = 0; i < options->plugin_argument_count; i++) {
        const struct cau_table *table = &options->plugin_arguments[i];
        for (uint32_t k = 0; k < table->count; k++) {
            if (strcasecmp(table->pairs[k].name, "RemoveOldKernels") == 0) {
                removes = table->pairs[k].value;
            }
        }
    }
    check_ask(check, "room", removes);
}

static bool all_nodes_report(const struct check *check, const struct wire_pair *note)
{
    EACH_NODE(i)
    {
        if (check_heard(check, i) &&
            !run_pairs_have(&check->told[i].notes, note->name, note->value)) {
            return false;
        }
    }
    return true;
}

/* One node that lacks a plug-in must not keep the others from being updated. */
static void plugins_usable(struct check *check)
{
    bool reports = !check->quick;
    EACH_NODE(i)
    {
        const struct run_pairs *notes = &check->told[i].notes;
        for (uint32_t k = 0; check_heard(check, i) && k < notes->count; k++) {
            reports |= streq(notes->list[k].name, check->rule->name) &&
                       all_nodes_report(check, &notes->list[k]);
        }
    }
    if (reports) {
        check_said(check);
    }
}

static void ask_plugin_files(struct check *check)
{
    check_ask(check, "same-plugins", PLUGIN_PACKAGED);
    check_ask(check, "same-plugins", PLUGIN_LOCAL);
}

/* A run sends its scripts to the nodes. Their own copies count only where they coordinate. */
static void ask_script_files(struct check *check)
{
    const struct cau_options *options = &check->request->options;
    const char *const paths[] = {"/etc/caucus/configurations",
                                 check->role != NULL ? options->pre_script : NULL,
                                 check->role != NULL ? options->post_script : NULL};
    check_ask(check, "probes", "/etc/caucus/storage-probe");
    check_ask(check, "probes", REPLICA_PROBES);
    for (size_t i = 0; i < sizeof paths / sizeof *paths; i++) {
        if (*wire_text(paths[i]) == '/') {
            check_ask(check, "same-scripts", paths[i]);
        }
    }
}

/* ---- options ---- */

/* Makes the plan that a run would make. */
static void options_fit(struct check *check)
{
    const struct cau_options *options = &check->request->options;
    struct scenario_plan plan;
    CAU_OWNED char *why = NULL;
    struct scenario *scenario = run_scenario(check->answer, check->told, options, &why);
    if (scenario != NULL && cau_options_fit(&scenario->options, scenario->node_count, &why) == 0 &&
        scenario_plan_init(&plan, scenario, 0, 0, &why) == 0) {
        scenario_plan_done(&plan);
    } else {
        check_find(check, NULL, "", "%s", why);
    }
    scenario_free(scenario);
    EACH_NODE(i)
    {
        if (!check_covers(check, i) && run_takes_part(&check->snapshot->nodes[i], options)) {
            check_find(check, name_of(check, i), "caucus policy explain exclude",
                       "is a remote or guest node, and must be excluded");
        }
    }
}

static void options_work(struct check *check)
{
    const struct cau_options *options = &check->request->options;
    const char *sentences[16];
    size_t count = cau_options_warnings(
        options, options->plugin_name_count > 0 ? options->plugin_name_count : 1, sentences,
        sizeof sentences / sizeof *sentences);
    for (size_t i = 0; i < count; i++) {
        CAU_OWNED char *remedy =
            xasprintf("caucus policy explain %.*s", (int)strcspn(sentences[i], ":"), sentences[i]);
        check_find(check, NULL, remedy, "%s", sentences[i]);
    }
}

/* The 19 after the first are in the order of Test-CauSetup's. The comment above each row states
 * when the rule is satisfied. It is written for users, in Markdown: CHECK-RULES.md is generated
 * from it. */
const struct check_rule check_rules[] = {
    /* A run can [keep the writes](SERVICES.md#services-that-a-run-refuses) of each service, or
     * `may_lose_writes` names it. */
    {"unprotected",
     CHECK_ERROR | CHECK_QUICK | CHECK_REFUSES | CHECK_MANDATORY | CHECK_SEVERAL | CHECK_IN_PART,
     NULL, check_unprotected, NULL},
    /* The cluster has quorum, every node is online, and nothing is in maintenance mode. */
    {"available", CHECK_ERROR | CHECK_BY_STATUS, NULL, available, NULL},
    /* This machine can log in to every node and become root. */
    {"reachable", CHECK_ERROR, ask, reachable, NULL},
    /* Root on each node can log in to the other nodes, by their names or at the addresses in
     * `/etc/caucus/cluster.json`. */
    {"peers", CHECK_ERROR | CHECK_WITH_ROLE, ask_peers, check_said, NULL},
    /* All nodes have the same release of the distribution and of Pacemaker. */
    {"versions", CHECK_WARNING | CHECK_SEVERAL, ask, check_same_settings, "caucus scan CLUSTER"},
    /* Neither dpkg nor rpm has an unfinished package. */
    {"packages", CHECK_ERROR, ask, check_said, NULL},
    /* Corosync and Pacemaker start at boot, or from an enabled timer. */
    {"services", CHECK_WITH_CIB | CHECK_WARNING, NULL, services, NULL},
    /* No timer of unattended-upgrades, dnf-automatic, os-update or transactional-update installs
     * updates. Cron jobs and your own timers are not detected. */
    {"auto-updates", CHECK_ERROR | CHECK_QUICK, ask, check_said, NULL},
    /* All nodes have the same repositories enabled, and the same lock on their release
     * (`releasever`). No repository is contacted. Accounts and queries in URLs are neither compared
     * nor shown. A path component that may be a token (16 characters or more, with a digit or a
     * capital letter) is shown as a checksum. */
    {"sources", CHECK_WARNING | CHECK_QUICK | CHECK_SEVERAL, ask_sources, check_same_settings,
     NULL},
    /* `reboot.target` is not masked, no program inhibits a shutdown, and none is scheduled. */
    {"restart", CHECK_WARNING | CHECK_QUICK, ask, check_said, NULL},
    /* The package managers of all nodes use the same proxy, or none. */
    {"proxy", CHECK_WARNING | CHECK_SEVERAL, ask, check_same_settings, NULL},
    /* Every node has `caucus` and the resource agent of the self-updating role. */
    {"role-installed", CHECK_ERROR | CHECK_WITH_ROLE, ask, check_said, NULL},
    /* The self-updating role is enabled. */
    {"role-enabled", CHECK_WARNING | CHECK_WITH_ROLE | CHECK_OFFLINE, NULL, role_enabled,
     "caucus role enable CLUSTER"},
    /* The plug-ins that the options name can be used on every node, and nothing, such as
     * fapolicyd, keeps the helper from starting the built-in ones. A run is refused if none of its
     * nodes can use a plug-in; if only some cannot, these fail. */
    {"plugins", CHECK_ERROR | CHECK_QUICK | CHECK_REFUSES, ask_plugins, plugins_usable,
     "caucus plugin register CLUSTER FILE"},
    /* All nodes have identical plug-in files. */
    {"same-plugins", CHECK_WARNING | CHECK_QUICK | CHECK_SEVERAL, ask_plugin_files,
     check_same_files, NULL},
    /* The options are valid for this cluster's nodes and sites. If you specify no options, those of
     * the self-updating role are checked. */
    {"options", CHECK_ERROR | CHECK_OFFLINE, NULL, options_fit, "caucus help options"},
    /* The self-updating role is running, and could move if its node were drained. */
    {"role-owners", CHECK_ERROR | CHECK_WITH_ROLE | CHECK_BY_STATUS, NULL, role_owners,
     "crm_resource -r " ROLE_ID " --clear && crm_resource -r " ROLE_ID " --cleanup"},
    /* The pre-update and post-update scripts can be read on this machine, and every node has their
     * interpreter and their configuration. One without a `#!` line must be a shell script. */
    {"scripts", CHECK_ERROR | CHECK_QUICK | CHECK_REFUSES, check_ask_scripts, check_said, NULL},
    /* All nodes have the same script configurations, and the same probes for the services that they
     * can run. With the self-updating role, they also have the same scripts. */
    {"same-scripts", CHECK_WARNING | CHECK_QUICK | CHECK_SEVERAL, ask_script_files,
     check_same_scripts, NULL},
    /* Every option can take effect. For example, `warn_after` is less than `stop_after`. */
    {"unused-options", CHECK_WARNING | CHECK_OFFLINE, NULL, options_work, NULL},
    /* `/boot` has space for one more kernel once the [old kernels](PACKAGES.md#old-kernels) are
       removed, and `/usr` and `/var` have 500 MiB free. */
    {"room", CHECK_WARNING, ask_room, check_said, NULL},
    /* Each node [could come back](NODES.md#before-a-restart) from a restart: Corosync accepts its
     * `corosync.conf`, that file and the key agree with the running cluster, and `/etc/fstab` would
     * not stop the boot. A run does not restart a node whose own files fail this. */
    {"boot-files", CHECK_ERROR | CHECK_QUICK, ask_boot_files, check_said, NULL},
    /* All nodes have the same Corosync key on their disks. Only checksums leave the nodes. */
    {"corosync-key", CHECK_WITH_CIB | CHECK_ERROR | CHECK_QUICK | CHECK_REFUSES | CHECK_SEVERAL,
     ask_boot_files, check_corosync_key, NULL},
    /* `/var/lib/caucus` can be written on every node, and on this machine if it keeps the runs. */
    {"writable", CHECK_ERROR | CHECK_QUICK, ask, writable, NULL},
    /* Only root can change the packages that are kept for a rollback. */
    {"undo-store", CHECK_WARNING, ask, check_said, NULL},
    /* Fencing is enabled, and each node can be fenced by another with a device that is started and
     * responds. No node is really fenced; to prove a device, drain a node and use `stonith_admin
     * --reboot NODE`. SBD without a disk is assumed to work. At the start of a run, Caucus checks
     * only that fencing is enabled. */
    {"fencing", CHECK_WITH_CIB | CHECK_ERROR | CHECK_QUICK | CHECK_SEVERAL | CHECK_IN_PART,
     check_ask_devices, check_fencing, CHECK_SHOW_FAILURES},
    /* Not all fencing devices have failed, or SBD can fence by its watchdog. */
    {"fence-devices",
     CHECK_WITH_CIB | CHECK_ERROR | CHECK_QUICK | CHECK_REFUSES | CHECK_SEVERAL | CHECK_BY_STATUS,
     NULL, check_fence_devices, CHECK_SHOW_FAILURES},
    /* Each node can be fenced while it has no power. A management board such as IPMI cannot do
     * that, and the cluster then recovers nothing until a person confirms the fencing. */
    {"fence-power", CHECK_WITH_CIB | CHECK_NOTE | CHECK_SEVERAL | CHECK_OFFLINE, NULL,
     check_fence_power, "stonith_admin --list-installed"},
    /* In a pair with `two_node`, a delay decides which node wins a race to fence the other. */
    {"fence-race", CHECK_WITH_CIB | CHECK_WARNING | CHECK_SEVERAL | CHECK_OFFLINE, NULL,
     check_fence_race, "stonith_admin --list-registered"},
    /* Every member, even an excluded one, can read a majority of its SBD disks. */
    {"sbd-disks", CHECK_WITH_CIB | CHECK_ERROR | CHECK_QUICK | CHECK_REFUSES | CHECK_MANDATORY,
     NULL, check_sbd_disks, "journalctl -e -u sbd"},
    /* If there is a QDevice, it votes on every member. */
    {"qdevice", CHECK_WITH_CIB | CHECK_WARNING | CHECK_QUICK, NULL, check_qdevice,
     "systemctl status corosync-qdevice; corosync-qdevice-tool -s"},
    /* Each Corosync link of a node connects to all the nodes that its other links reach. */
    {"links", CHECK_WITH_CIB | CHECK_WARNING | CHECK_QUICK | CHECK_SEVERAL, ask, check_links,
     "corosync-cfgtool -s"},
    /* Quorum and the service guard allow each node's drain, with these options. */
    {"drains", CHECK_ERROR | CHECK_SEVERAL | CHECK_IN_PART, NULL, check_drains,
     "crm_simulate --live-check --show-scores"},
    /* No drain would have to wait, for example for a replica. */
    {"drain-waits", CHECK_WARNING | CHECK_SEVERAL | CHECK_IN_PART, NULL, check_drain_waits,
     "crm_mon --one-shot --inactive --show-node-attributes"},
    /* After each drain, the guests fit into the memory of the remaining hosts. Both must declare it
       as the utilization `hv_memory`, `host_memory` or `memory`. */
    {"guest-memory", CHECK_WITH_CIB | CHECK_WARNING | CHECK_SEVERAL | CHECK_OFFLINE, NULL,
     check_guest_memory, "crm_simulate --live-check --show-utilization"},
    /* No systemd unit that Pacemaker manages also starts at boot. */
    {"managed-units", CHECK_WITH_CIB | CHECK_WARNING | CHECK_QUICK, check_ask_units, check_said,
     NULL},
    /* The resource and fence agents that the cluster uses, and the libraries of their providers,
     * are [as their packages installed them](PACKAGES.md#changed-agents). */
    {"changed-agents", CHECK_WITH_CIB | CHECK_WARNING | CHECK_QUICK, check_ask_agent_files,
     check_said, NULL},
    /* Each node's clock is within 10 seconds of this machine's. If all nodes are reported, suspect
     * this machine's clock. */
    {"clocks", CHECK_WARNING, NULL, clocks, "timedatectl set-ntp true"},
    /* Every service is running, and is promoted if it is promotable. Services that were stopped on
     * purpose or lack their ticket are ignored, as are those that depend on them. */
    {"down", CHECK_WARNING | CHECK_QUICK | CHECK_BY_STATUS, NULL, check_services_down, NULL},
    /* No service has a failed start or promotion on record, every promotable service has a replica
     * that can be promoted, and measured replicas are in sync. */
    {"degraded", CHECK_WARNING | CHECK_QUICK | CHECK_IN_PART, NULL, check_services_degraded,
     "crm_mon --one-shot --inactive --show-node-attributes"},
    /* No PostgreSQL has [work in progress](NODES.md#work-in-progress-in-postgresql), such as a
       backup. */
    {"work-in-progress", CHECK_NOTE, NULL, check_work, NULL},
    /* No node has an unmanaged or blocked resource. A run would refuse to drain such a node. */
    {"unmanaged", CHECK_WITH_CIB | CHECK_ERROR | CHECK_SEVERAL | CHECK_BY_STATUS, NULL,
     check_services_unmanaged, NULL},
    /* No `cli-prefer` constraint may promote a returning replica [in a bundle](GUARD.md#bans) while
     * it is still behind. */
    {"preferences", CHECK_WITH_CIB | CHECK_WARNING | CHECK_QUICK | CHECK_SEVERAL | CHECK_OFFLINE,
     NULL, check_preferences, NULL},
    /* No `cli-ban` or `cli-prefer` constraint from moving or banning a service is in effect. */
    {"bans", CHECK_WITH_CIB | CHECK_WARNING | CHECK_QUICK | CHECK_OFFLINE, NULL, check_bans, NULL},
    /* No node is [marked](BAD-UPDATE.md). */
    {"marks", CHECK_WARNING | CHECK_OFFLINE, NULL, check_marks, "caucus status CLUSTER"},
    /* No copy of a database is [banned from promotion](GUARD.md#bans). */
    {"holds", CHECK_WARNING | CHECK_QUICK | CHECK_IN_PART, NULL, check_banned_copies,
     "caucus status CLUSTER"},
    /* Each service with several instances is measured, proven by its agent, or keeps no data. */
    {"score-only", CHECK_WITH_CIB | CHECK_NOTE | CHECK_QUICK | CHECK_RISK | CHECK_SEVERAL, NULL,
     check_score_only, NULL},
    /* The databases that Caucus knows can be measured here. */
    {"unmeasured", CHECK_WARNING | CHECK_QUICK | CHECK_RISK | CHECK_SEVERAL, NULL, check_unmeasured,
     NULL},
    /* Under the agent `rabbitmq-cluster`, each running broker reports a
     * [peer discovery](SERVICES.md#rabbitmq) that lists the others. */
    {"peer-discovery", CHECK_WITH_CIB | CHECK_WARNING | CHECK_QUICK | CHECK_RISK | CHECK_SEVERAL,
     NULL, check_peer_discovery,
     "rabbitmqctl eval 'rabbit_peer_discovery:discover_cluster_nodes().'"},
    /* Each replica probe is named after a clone or bundle. */
    {"unused-probes", CHECK_WARNING | CHECK_QUICK, NULL, check_unused_probes,
     "crm_resource --list"},
    /* Each node can list its units, monitor its fence devices and probe for second copies. This is
       tried only in an idle cluster. */
    {"capabilities", CHECK_NOTE | CHECK_QUICK | CHECK_RISK | CHECK_SEVERAL, check_ask_capabilities,
     check_capabilities, CHECK_SHOW_FAILURES},
    /* No node of the run is one of several in a site of SAP HANA. */
    {"hana-scale-out",
     CHECK_WITH_CIB | CHECK_ERROR | CHECK_QUICK | CHECK_REFUSES | CHECK_MANDATORY | CHECK_OFFLINE,
     NULL, check_hana_scale_out, "crm_mon --one-shot --show-node-attributes"},
    /* No SAP ASCS relies on an ERS, whose copy of the locks Caucus cannot measure. */
    {"sap-locks",
     CHECK_WITH_CIB | CHECK_NOTE | CHECK_QUICK | CHECK_RISK | CHECK_SEVERAL | CHECK_OFFLINE, NULL,
     check_sap_locks, NULL},
    /* SAP HANA has `AUTOMATED_REGISTER=true`, so that a former primary becomes a replica. */
    {"hana-register", CHECK_WITH_CIB | CHECK_NOTE | CHECK_QUICK | CHECK_SEVERAL | CHECK_OFFLINE,
     NULL, check_hana_register, NULL},
    /* No promotable resource uses the agent `pgsql`, whose former primary does not start again
     * without help. */
    {"pgsql-switchover", CHECK_WITH_CIB | CHECK_NOTE | CHECK_QUICK | CHECK_SEVERAL | CHECK_OFFLINE,
     NULL, check_pgsql_switchover, NULL},
    /* The file `PGSQL.lock` of the agent `pgsql` exists only on the primary. */
    {"pgsql-lock", CHECK_WITH_CIB | CHECK_WARNING, check_ask_pgsql_lock, check_pgsql_lock, NULL},
    /* `force_pause_no_drain` is not used where dlm runs, because the node would be fenced. */
    {"dlm", CHECK_WITH_CIB | CHECK_ERROR | CHECK_QUICK | CHECK_SEVERAL | CHECK_OFFLINE, NULL,
     check_dlm, "caucus policy explain force_pause_no_drain"},
    /* No service depends on a ticket. Each site of a booth cluster has its own lock, and cannot
     * test the services whose ticket it does not hold. */
    {"tickets", CHECK_WITH_CIB | CHECK_NOTE | CHECK_QUICK | CHECK_BY_STATUS, NULL, check_tickets,
     "caucus lock take OTHER-SITE -- caucus run CLUSTER"},
    /* No attribute that Caucus writes is defined twice for a node or the self-updating role.
     * `caucus recover` merges duplicates and keeps the value that is in effect. */
    {"duplicates", CHECK_WITH_CIB | CHECK_WARNING | CHECK_QUICK | CHECK_OFFLINE, NULL,
     check_duplicates, "caucus recover CLUSTER"},
    /* Every template, resource and `id-ref` that a resource or constraint names exists. Only a file
       that was edited by hand can fail this. */
    {"references", CHECK_WITH_CIB | CHECK_ERROR | CHECK_OFFLINE, NULL, references, NULL},
    /* The CIB, including its status, is smaller than 48 MiB. Caucus reads at most 64 MiB. */
    {"cib-size", CHECK_WITH_CIB | CHECK_WARNING | CHECK_QUICK | CHECK_BY_STATUS, NULL, cib_size,
     "cibadmin --query | wc -c"},
    /* The Patroni cluster is not paused and is no standby cluster. Its members run version 3 or
     * later, and replicate from the primary. `force_pause_no_drain` is not used. */
    {"patroni", CHECK_PATRONI | CHECK_ERROR | CHECK_QUICK | CHECK_REFUSES | CHECK_MANDATORY, NULL,
     check_patroni_supported, NULL},
    /* Patroni can read its configuration on each of its nodes, and `etcdctl` is installed there. */
    {"patroni-setup", CHECK_PATRONI | CHECK_ERROR | CHECK_QUICK, ask, check_said,
     "systemctl status 'patroni*'"},
    /* Patroni runs on each node that has a configuration for it, unless a run has drained the node.
     */
    {"patroni-runs", CHECK_PATRONI | CHECK_WARNING | CHECK_QUICK, check_ask_patroni_runs,
     check_said, NULL},
    /* No unit of PostgreSQL starts at boot on a node with Patroni. Debian's `postgresql.service`
     * counts only if a cluster in `/etc/postgresql` is set to start automatically. */
    {"postgresql-units", CHECK_PATRONI | CHECK_WARNING | CHECK_QUICK, ask, check_said, NULL},
    /* Each member of a Patroni cluster's etcd answers, and `etcd.service` is not disabled. */
    {"etcd", CHECK_PATRONI | CHECK_ERROR | CHECK_QUICK, check_ask_etcd, check_etcd,
     "systemctl status etcd"},
    /* Names each member of etcd whose machine has the Patroni of another cluster. Runs leave it
     * out.
     */
    {"shared-etcd", CHECK_PATRONI | CHECK_NOTE | CHECK_QUICK, NULL, check_shared_etcd, NULL},
    /* No two nodes of a Patroni cluster are the same machine. */
    {"distinct-machines",
     CHECK_PATRONI | CHECK_ERROR | CHECK_QUICK | CHECK_REFUSES | CHECK_MANDATORY, ask,
     check_distinct_machines, "etcdctl member list"},
    /* Each health check (gate) responds within a minute. A command is run with `CAUCUS_GATE=check`
     * and an empty `CAUCUS_RUN`. "Not now" and firing alerts are accepted. The gates of the
     * self-updating role are tested only by `caucus check local` on a node. */
    {"gates", CHECK_ERROR, NULL, check_gates, "caucus policy explain gate"},
    /* Each receiver of notices is usable: a webhook answers an HTTP OPTIONS request without a
     * redirection, a command has valid syntax and its program exists, `sendmail` or journald is
     * present, and a metrics directory is writable. Only `--send-notice`, which sends a test notice
     * with the event `attention`, proves that an address or token is correct. The receivers of the
     * self-updating role are tested only by `caucus check local` on a node. */
    {"receivers", CHECK_ERROR, NULL, check_receivers, "caucus policy explain notify"},
    {0},
};
