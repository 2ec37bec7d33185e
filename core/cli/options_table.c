/* The rows of the option table; see options.h.
 *
 * The order is that of help and man page: CAU's options as its page lists them, then ours. Words in
 * `explain` are shown to people and are the only description of an option in the project. */
#include "core/cli/options.h"

#define LIMIT_MAX (INT64_C(3650) * 86400 * 1000) /* milliseconds */
#define TEXT_MAX  4096

#define PLACE(member) .offset = offsetof(struct cau_options, member)
#define PLACES(member, count)                                                                      \
    .offset = offsetof(struct cau_options, member),                                                \
    .count_offset = offsetof(struct cau_options, count)

/* An option of the run, kept in this member; a switch is off unless somebody says otherwise. */
#define RUN(kind, member)  PLACE(member), .type = CAU_OPTION_##kind, .sets = CAU_SET_RUN
#define RUN_SWITCH(member) .fallback = "false", RUN(SWITCH, member)
#define RUN_NAMES(member, count)                                                                   \
    PLACES(member, count), .type = CAU_OPTION_NAMES, .sets = CAU_SET_RUN
#define RUN_LIMIT(member)  RANGE(1, LIMIT_MAX), RUN(DURATION, member)
#define NOT_GIVEN(said)    .fallback = "", .fallback_said = (said)
#define RANGE(least, most) .min = (least), .max = (most)

static const char *const failback_words[] = {
    [CAU_FAILBACK_IMMEDIATE] = "Immediate",
    [CAU_FAILBACK_NONE] = "NoFailback",
    [CAU_FAILBACK_POLICY] = "Policy",
    [CAU_FAILBACK_KEEP_PROMOTED] = "KeepPromoted",
    NULL,
};

static const char *const reboot_words[] = {
    [CAU_REBOOT_ORCHESTRATOR_DEFAULT] = "OrchestratorDefault",
    [CAU_REBOOT_FULL] = "FullReboot",
    [CAU_REBOOT_CLUS_PROP] = "ClusProp",
    [CAU_REBOOT_SOFT] = "SoftReboot",
    [CAU_REBOOT_PLUGIN_CUSTOM] = "PluginCustomReboot",
    NULL,
};

const struct cau_option cau_option_table[] = {
    {
        .name = "cluster_name",
        .cau = "ClusterName",
        NOT_GIVEN("the local cluster"),
        .explain = "The cluster to update; exactly one. In a simulation it must be the "
                   "scenario's.",
        .cite = "1.2",
        .max = 255,
        PLACE(cluster_name),
        .type = CAU_OPTION_TEXT,
        .sets = CAU_SET_COMMON,
    },
    {
        .name = "cau_plugin_name",
        .cau = "CauPluginName",
        NOT_GIVEN("the nodes' package manager; in a simulation all plug-ins, in order"),
        .explain = "The plug-ins that find and install updates, in order. One that is named "
                   "twice runs twice and is then called X (2).",
        .cite = "7.4",
        RUN_NAMES(plugin_names, plugin_name_count),
    },
    {
        .name = "cau_plugin_arguments",
        .cau = "CauPluginArguments",
        NOT_GIVEN("none"),
        .explain = "Arguments of the plug-ins: the first table belongs to the first plug-in, and "
                   "so on, as many tables as plug-ins. On the command line Name=Value;Name2='a;b', "
                   "once for each plug-in; in a file a list of objects, where a list of texts "
                   "gives a name several times. Simulated plug-ins ignore them.",
        .cite = "1.2",
        PLACES(plugin_arguments, plugin_argument_count),
        .type = CAU_OPTION_TABLES,
        .sets = CAU_SET_RUN,
    },
    {
        .name = "credential",
        .cau = "Credential",
        NOT_GIVEN("the caller's own"),
        .explain = "The account to reach the nodes with, USER or USER:KEYFILE; never a "
                   "password. A node that does not let it in is not managed.",
        .cite = "1.2",
        .max = TEXT_MAX,
        PLACE(credential),
        .type = CAU_OPTION_TEXT,
        .sets = CAU_SET_COMMON,
    },
    {
        .name = "max_failed_nodes",
        .cau = "MaxFailedNodes",
        .fallback_said = "a third of the nodes, rounded down",
        .explain = "How many nodes may fail before the run stops: one more ends it as Failed. From "
                   "0 to one less than the number of nodes. A node that is down counts once its "
                   "turn has come and it has not returned in time.",
        .cite = "3.3",
        .max = CAU_NODES_MAX - 1,
        RUN(COUNT, policy.max_failed_nodes),
    },
    {
        .name = "max_retries_per_node",
        .cau = "MaxRetriesPerNode",
        .fallback = "3",
        .explain = "How often the whole process on a node, scripts included, is repeated after "
                   "a failure. Retries, not attempts: there is one attempt more.",
        .cite = "3.1",
        .max = CAU_RETRIES_MAX,
        RUN(COUNT, policy.max_retries_per_node),
    },
    {
        .name = "node_order",
        .cau = "NodeOrder",
        NOT_GIVEN("by activity"),
        .explain = "The order in which nodes are updated; nodes that are not named follow by "
                   "activity, the least busy first and those with a promoted role last. With "
                   "site_aware_updating_order it applies within each site.",
        .cite = "6.2",
        RUN_NAMES(node_order, node_order_count),
    },
    {
        .name = "site_aware_updating_order",
        .cau = "SiteAwareUpdatingOrder",
        NOT_GIVEN("by activity"),
        .explain = "The order of sites: all nodes of the first come before those of the "
                   "second. Sites that are not named follow.",
        .cite = "6.3",
        RUN_NAMES(site_order, site_order_count),
    },
    {
        .name = "pre_update_script",
        .cau = "PreUpdateScript",
        NOT_GIVEN("none"),
        .explain = "A script that runs on each node before it is suspended; if it fails the "
                   "node is not suspended in this attempt.",
        .cite = "2.1",
        .max = TEXT_MAX,
        RUN(TEXT, pre_script),
    },
    {
        .name = "post_update_script",
        .cau = "PostUpdateScript",
        NOT_GIVEN("none"),
        .explain = "A script that runs on each node after it is back in service; its failure "
                   "is a failure of the attempt.",
        .cite = "2.1",
        .max = TEXT_MAX,
        RUN(TEXT, post_script),
    },
    {
        .name = "configuration_name",
        .cau = "ConfigurationName",
        .fallback = "Microsoft.PowerShell",
        .explain = "The confinement of the two scripts: a named profile on each node (the account, "
                   "PATH and limits they run with). Where a node does not have it, its script "
                   "fails.",
        .cite = "3.2",
        .max = 255,
        RUN(TEXT, configuration_name),
    },
    {
        .name = "require_all_nodes_online",
        .cau = "RequireAllNodesOnline",
        .explain = "Refuse to begin, and touch nothing, while any node is offline.",
        .cite = "1.5",
        RUN_SWITCH(policy.require_all_nodes_online),
    },
    {
        .name = "warn_after",
        .cau = "WarnAfter",
        .fallback = "never",
        .explain = "Say once that the run goes on for longer than this, scripts and take-overs "
                   "included. It goes on.",
        .cite = "2.5",
        RANGE(1, CAU_NEVER),
        RUN(DURATION, policy.warn_after_ms),
    },
    {
        .name = "stop_after",
        .cau = "StopAfter",
        .fallback = "never",
        .explain = "Cancel the run when it is not over after this time, scripts and take-overs "
                   "included.",
        .cite = "2.5",
        RANGE(1, CAU_NEVER),
        RUN(DURATION, policy.stop_after_ms),
    },
    {
        .name = "reboot_timeout_minutes",
        .cau = "RebootTimeoutMinutes",
        .fallback = "15m",
        .explain = "Time for a restart, until the node is a member again and its start-up units "
                   "are up; if it takes longer, the attempt has failed. A node that is down when "
                   "its turn comes is waited for just as long.",
        .cite = "2.3",
        RANGE(1, CAU_NEVER),
        RUN(DURATION, policy.reboot_timeout_ms),
    },
    {
        .name = "separate_reboots",
        .cau = "SeparateReboots",
        .explain = "Restart after each plug-in that wants it, before the next one installs, "
                   "instead of once after all.",
        .cite = "7.4",
        RUN_SWITCH(policy.separate_reboots),
    },
    {
        .name = "run_plugins_serially",
        .cau = "RunPluginsSerially",
        .explain = "Scan and stage plug-in by plug-in instead of all at once on a node. "
                   "Installing is always in order.",
        .cite = "7.4",
        RUN_SWITCH(policy.run_plugins_serially),
    },
    {
        .name = "stop_on_plugin_failure",
        .cau = "StopOnPluginFailure",
        .explain = "After a failure of one plug-in on a node leave out the remaining plug-ins "
                   "on this node.",
        .cite = "7.4",
        RUN_SWITCH(policy.stop_on_plugin_failure),
    },
    {
        .name = "enable_firewall_rules",
        .cau = "EnableFirewallRules",
        .explain =
            "Open the management path in the firewall of each node when the run begins, unless a "
            "policy keeps it shut. For simulated nodes only: real ones are restarted over ssh.",
        .cite = "3.2",
        RUN_SWITCH(enable_firewall_rules),
    },
    {
        .name = "failback_mode",
        .cau = "FailbackMode",
        .fallback = "KeepPromoted",
        .explain = "What becomes of the roles a node gave away: Immediate, CAU's default, brings "
                   "them back and waits for it; KeepPromoted does the same but leaves a role that "
                   "was promoted there, such as a database's primary, where it went, so that it is "
                   "interrupted once and not twice; NoFailback leaves all of them; Policy lets the "
                   "cluster's own rules decide.",
        .cite = "5.4",
        .choices = failback_words,
        RUN(CHOICE, policy.failback),
    },
    {
        .name = "suspend_cluster_node_timeout_minutes",
        .cau = "SuspendClusterNodeTimeoutMinutes",
        .fallback = "30m",
        .explain = "How long to repeat a suspend that is refused because storage is degraded; this "
                   "uses up no retry.",
        .cite = "1.3",
        .max = CAU_NEVER,
        RUN(DURATION, policy.suspend_timeout_ms),
    },
    {
        .name = "force_pause_no_drain",
        .cau = "ForcePauseNoDrain",
        .fallback = "false",
        .explain = "Take the node out without moving its roles: it is set to maintenance. "
                   "Installs only after that. At most one of the three.",
        .cite = "2.4",
        .max = CAU_PAUSE_NO_DRAIN,
        PLACE(policy.pause),
        .type = CAU_OPTION_PAUSE,
        .sets = CAU_SET_COMMON,
    },
    {
        .name = "force_pause_and_drain",
        .cau = "ForcePauseAndDrain",
        .fallback = "false",
        .explain = "Drain the node and stop what cannot move. Installs only after that. At "
                   "most one of the three.",
        .cite = "2.4",
        .max = CAU_PAUSE_AND_DRAIN,
        PLACE(policy.pause),
        .type = CAU_OPTION_PAUSE,
        .sets = CAU_SET_COMMON,
    },
    {
        .name = "force_pause_drain_and_reboot",
        .cau = "ForcePauseDrainAndReboot",
        .fallback = "false",
        .explain = "Drain the node, stop what cannot move, and restart it in any case. "
                   "Installs only after that. At most one of the three.",
        .cite = "2.4",
        .max = CAU_PAUSE_DRAIN_AND_REBOOT,
        PLACE(policy.pause),
        .type = CAU_OPTION_PAUSE,
        .sets = CAU_SET_COMMON,
    },
    {
        .name = "skip_update_checks",
        .cau = "SkipUpdateChecks",
        .fallback = "false",
        .explain = "Leave out the checks of packages and space at a scan; never those of lock, "
                   "quorum and fencing.",
        .cite = "3.2",
        PLACE(skip_update_checks),
        .type = CAU_OPTION_SWITCH,
        .sets = CAU_SET_COMMON,
    },
    {
        .name = "force_self_update",
        .cau = "ForceSelfUpdate",
        .fallback = "false",
        .explain =
            "Bring the plug-ins on the coordinator up to date before the first scan. For simulated "
            "coordinators only: real nodes always get the plug-ins of the coordinator's version.",
        .cite = "3.2",
        PLACE(force_self_update),
        .type = CAU_OPTION_SWITCH,
        .sets = CAU_SET_COMMON,
    },
    {
        .name = "os_rolling_upgrade",
        .cau = "OsRollingUpgrade",
        .explain = "For an upgrade of the operating system, as by the plug-in release-upgrade: "
                   "every node must be offered the same upgrade of the "
                   "feature set, or have it, else the run ends before a node is touched; nodes "
                   "with the oldest feature set come last.",
        .cite = "5.9",
        RUN_SWITCH(policy.os_rolling_upgrade),
    },
    {
        .name = "attempt_soft_reboot",
        .cau = "AttemptSoftReboot",
        .explain = "Restart the kernel alone, without the firmware, where a node can: not where "
                   "kexec is missing, the node opts out, or an update needs the firmware. Falls "
                   "back to a full restart. Goes with reboot_mode OrchestratorDefault only.",
        .cite = "2.7",
        RUN_SWITCH(attempt_soft_reboot),
    },
    {
        .name = "reboot_mode",
        .cau = "RebootMode",
        .fallback = "OrchestratorDefault",
        .explain = "The kind of restart. FullReboot restarts the whole machine; SoftReboot the "
                   "kernel alone, as attempt_soft_reboot does; ClusProp does what the cluster "
                   "property caucus-enable-soft-reboot says; PluginCustomReboot leaves it to the "
                   "first plug-in that has the verb Reboot. OrchestratorDefault is a full restart "
                   "unless attempt_soft_reboot or the property asks for a soft one.",
        .cite = "2.7",
        .choices = reboot_words,
        RUN(CHOICE, reboot_mode),
    },
    {
        .name = "suspend_retries_per_node",
        .cau = "SuspendRetriesPerNode",
        .fallback = "3",
        .explain = "How often a failed suspend is repeated before the node is left and counts "
                   "as failed.",
        .cite = "1.3",
        .max = CAU_RETRIES_MAX,
        RUN(COUNT, policy.suspend_retries_per_node),
    },
    {
        .name = "wait_for_storage_repair_timeout_minutes",
        .cau = "WaitForStorageRepairTimeoutMinutes",
        .fallback = "1h",
        .explain = "How long to wait for storage repair before a node is drained; then the "
                   "update goes on.",
        .cite = "1.3",
        .max = CAU_NEVER,
        RUN(DURATION, policy.storage_repair_timeout_ms),
    },
    {
        .name = "force",
        .cau = "Force",
        .fallback = "false",
        .explain = "Ask nothing. Never overrides a lock.",
        .cite = "1.2",
        PLACE(force),
        .type = CAU_OPTION_SWITCH,
        .sets = CAU_SET_COMMON,
    },
    {
        .name = "confirm",
        .cau = "Confirm",
        .fallback = "false",
        .fallback_said = "true on a terminal, else false",
        .explain = "Ask before anything is touched.",
        .cite = "1.2",
        PLACE(confirm),
        .type = CAU_OPTION_SWITCH,
        .sets = CAU_SET_COMMON,
    },
    {
        .name = "what_if",
        .cau = "WhatIf",
        .explain =
            "Look at the cluster, scan the nodes, say what would be done, and do nothing: no "
            "lock is taken, nothing is staged.",
        .cite = "1.6",
        RUN_SWITCH(what_if),
    },
    {
        .name = "force_recovery",
        .cau = "ForceRecovery",
        .fallback = "false",
        .explain = "Clear what a dead run left behind: lock, progress, requests. Updates nothing "
                   "and resumes no node; cannot be combined with options of a run.",
        .cite = "4.4",
        PLACE(force_recovery),
        .type = CAU_OPTION_SWITCH,
        .sets = CAU_SET_RECOVER,
    },
    {
        .name = "clear_corrupt_reports",
        .cau = "ClearCorruptReports",
        .fallback = "false",
        .explain = "Clear damaged reports on the nodes as well.",
        .cite = "4.4",
        PLACE(policy.clear_corrupt_reports),
        .type = CAU_OPTION_SWITCH,
        .sets = CAU_SET_RECOVER,
    },
    {
        .name = "suspend_node",
        .cau = "SuspendNode",
        NOT_GIVEN("none"),
        .explain = "Leave this node out of all following runs; it is remembered in the cluster. "
                   "Updates nothing, and cannot be combined with options of a run. In a scenario "
                   "the node has `updating_suspended`.",
        .cite = "2.2",
        .max = 255,
        PLACE(suspend_node),
        .type = CAU_OPTION_TEXT,
        .sets = CAU_SET_SUSPEND,
    },
    {
        .name = "resume_node",
        .cau = "ResumeNode",
        NOT_GIVEN("none"),
        .explain = "Take a node that was left out by suspend_node into the following runs again.",
        .cite = "2.2",
        .max = 255,
        PLACE(resume_node),
        .type = CAU_OPTION_TEXT,
        .sets = CAU_SET_RESUME,
    },
    {
        .name = "quorum_wait_minutes",
        .fallback = "15m",
        .explain = "How long to wait while the quorum guard refuses a node, before the attempt "
                   "fails. A refusal that can never end is not waited for.",
        .cite = "5.6",
        .max = CAU_NEVER,
        RUN(DURATION, policy.quorum_wait_ms),
    },
    {
        .name = "max_parallel_nodes",
        .fallback = "1",
        .explain = "How many nodes may be out of service at once. CAU knows only 1.",
        .cite = "15.1",
        RANGE(1, CAU_NODES_MAX),
        RUN(COUNT, policy.max_parallel_nodes),
    },
    {
        .name = "max_lost_nodes",
        .fallback_said = "max_failed_nodes where that is given, else 1",
        .explain = "How many nodes may fail to come back from a restart of this run before it "
                   "stops: one more ends it as Failed, whatever max_failed_nodes still allows. "
                   "This limits what a bad kernel can cost.",
        .cite = "5.10",
        .max = CAU_NODES_MAX,
        RUN(COUNT, policy.max_lost_nodes),
    },
    {
        .name = "begin_until",
        .fallback = "never",
        .explain =
            "Begin no further node once the run has lasted this long, take-overs included. The "
            "nodes in their turn are finished, restart and return to service included, but not "
            "tried again; the others are Canceled, BeginUntil.",
        .cite = "2.5",
        RANGE(1, CAU_NEVER),
        RUN(DURATION, policy.begin_until_ms),
    },
    {
        .name = "drain_only_for_restart",
        .explain = "Install while the node is in service, and drain it only if a restart is "
                   "needed. Without this option, that happens only if every plug-in declares its "
                   "updates safe for it. Cannot be combined with the force_pause options.",
        .cite = "2.4",
        RUN_SWITCH(policy.drain_only_for_restart),
    },
    {
        .name = "soak",
        .fallback = "0s",
        .explain = "Rest after a node is back in service, before its post script and the next "
                   "node.",
        .max = LIMIT_MAX,
        .cite = "2.1",
        RUN(DURATION, policy.soak_ms),
    },
    {
        .name = "nodes",
        NOT_GIVEN("all"),
        .explain = "Update these nodes only; the others are excluded.",
        .cite = "2.2",
        RUN_NAMES(only_nodes, only_node_count),
    },
    {
        .name = "exclude",
        NOT_GIVEN("none"),
        .explain = "Leave these nodes out; their result is Canceled, reason Excluded.",
        .cite = "2.2",
        RUN_NAMES(exclude, exclude_count),
    },
    {
        .name = "only_failed_of",
        NOT_GIVEN("none"),
        .explain = "Update only the nodes that ended as Failed or PartiallyFailed in an earlier "
                   "run, given by its directory. Cannot be combined with `nodes`.",
        .max = TEXT_MAX,
        RUN(TEXT, only_failed_of),
    },
    {
        .name = "step",
        .explain = "Pause after each node until `caucus continue`.",
        .cite = "2.8",
        RUN_SWITCH(policy.step),
    },
    {
        .name = "update_cluster_functional_level",
        .explain =
            "At the end of an os_rolling_upgrade, if every node has succeeded and all are of "
            "one feature set, let the cluster use what only the new software knows, such as "
            "the newest schema of Pacemaker's configuration. It cannot be undone. In "
            "CAU an argument of its rolling upgrade plug-in.",
        .cite = "5.9",
        RUN_SWITCH(policy.raise_level),
    },
    {
        .name = "reason",
        NOT_GIVEN("none"),
        .explain = "Why the run is done; goes into its report.",
        .max = TEXT_MAX,
        PLACE(reason),
        .type = CAU_OPTION_TEXT,
        .sets = CAU_SET_COMMON,
    },
    {
        .name = "scan_limit",
        .fallback = "10m",
        .explain = "How long one plug-in's scan of a node may take; then it has failed.",
        RUN_LIMIT(policy.scan_limit_ms),
    },
    {
        .name = "stage_limit",
        .fallback = "2h",
        .explain = "How long one plug-in's download and preparation on a node may take; then "
                   "it has failed.",
        RUN_LIMIT(policy.stage_limit_ms),
    },
    {
        .name = "install_limit",
        .fallback = "3h",
        .explain = "How long one plug-in's installation on a node may take; then it has "
                   "failed.",
        RUN_LIMIT(policy.install_limit_ms),
    },
    {
        .name = "script_limit",
        .fallback = "30m",
        .explain = "How long a pre or post script may take; then it has failed.",
        RUN_LIMIT(policy.script_limit_ms),
    },
    {
        .name = "not_now_limit",
        .fallback = "2h",
        .explain = "How long a node waits while its pre-update script says \"not now\" (exit code "
                   "75) and others go first; then it has failed.",
        .cite = "2.9",
        RUN_LIMIT(policy.not_now_limit_ms),
    },
    {
        .name = "drain_limit",
        .fallback = "30m",
        .explain = "How long the drain of a node may take; then it has failed.",
        RUN_LIMIT(policy.drain_limit_ms),
    },
    {
        .name = "resume_limit",
        .fallback = "30m",
        .explain = "How long the return of a node to service may take, failback included; then it "
                   "has failed.",
        RUN_LIMIT(policy.resume_limit_ms),
    },
};

const size_t cau_option_count = sizeof cau_option_table / sizeof cau_option_table[0];

_Static_assert(sizeof cau_option_table / sizeof cau_option_table[0] <= 64,
               "one bit of cau_options.given is one row");
