/* Draws the policy and the coordinators. */
#include "tests/swarm/draft/draft.h"

#include "tests/swarm/cluster.h"

#include <limits.h>
#include <stdlib.h>

#define WINDOWS                                                                                    \
    "['00:00-00:<10-40> UTC']|['00:0<0-2>-00:<10-25> UTC','00:45-01:10','02:00-04:00']|"           \
    "['00:00-00:<10-20> UTC','00:30-00:<40-50>','01:00-01:20','01:30-01:50']|"                     \
    "['2030-01-01 00:00-00:<10-50> UTC']"

/* With those in put_policy() and faults.c, every option of a simulated run; test_coverage.c fails
 * when one is missing. */
static const struct row policy_rows[] = {
    {3, "cluster_name", "'swarm'"},
    {5, "cau_plugin_name", "['a']|['b','a']|['a','a']"},
    {3, "cau_plugin_arguments", "[{'x':'1'}]"},
    {3, "credential", "'admin'"},
    {50, "max_failed_nodes", "#"},
    {50, "max_retries_per_node", "<0-2>"},
    {10, "node_order", "['@']|['@','@']"},
    {40, "site_aware_updating_order", "['$']|['$','$']|['$','$']"},
    {25, "pre_update_script", "'/pre'"},
    {25, "post_update_script", "'/post'"},
    {4, "configuration_name", "'confined'"},
    {8, "require_all_nodes_online", "true"},
    {8, "warn_after", "<1-30>"},
    {10, "stop_after", "'<30-900>s'|<5-90>"},
    {50, "reboot_timeout_minutes", "<2-15>"},
    {20, "separate_reboots", "true"},
    {15, "run_plugins_serially", "true"},
    {15, "stop_on_plugin_failure", "true"},
    {15, "enable_firewall_rules", "true"},
    {30, "failback_mode", "'Immediate'|'NoFailback'|'Policy'|'KeepPromoted'"},
    {25, "suspend_cluster_node_timeout_minutes", "<0-30>"},
    {5, "force_pause_no_drain", "true"},
    {5, "force_pause_and_drain", "true"},
    {8, "force_pause_drain_and_reboot", "true"},
    {10, "skip_update_checks", "true"},
    {10, "force_self_update", "true"},
    {5, "attempt_soft_reboot", "true"},
    {10, "reboot_mode",
     "'OrchestratorDefault'|'FullReboot'|'ClusProp'|'SoftReboot'|'PluginCustomReboot'"},
    {20, "suspend_retries_per_node", "<0-3>"},
    {25, "wait_for_storage_repair_timeout_minutes", "<0-45>"},
    {5, "force", "true"},
    {3, "confirm", "true"},
    {2, "what_if", "true"},
    {50, "quorum_wait_minutes", "<0-15>"},
    {35, "max_parallel_nodes", "+"},
    {25, "max_lost_nodes", "0|1|#"},
    {15, "begin_until", "<1-20>|<10-120>"},
    {20, "drain_only_for_restart", "true"},
    {20, "soak", "'<10-600>s'"},
    {4, "nodes", "['@']|['@','@']"},
    {6, "exclude", "['@']"},
    {5, "step", "true"},
    {8, "os_rolling_upgrade", "true|true,'update_cluster_functional_level':true"},
    {3, "reason", "'swarm'"},
    {8, "scan_limit", "'<30-300>s'"},
    {8, "stage_limit", "'<5-300>s'"},
    {12, "install_limit", "<2-20>"},
    {10, "script_limit", "'<20-300>s'"},
    {50, "not_now_limit", "<2-30>"},
    {15, "drain_limit", "'<30-600>s'"},
    {15, "resume_limit", "'<30-600>s'"},
    {22, "window", WINDOWS},
    {90, "turn_time", "<1-12>"},
    {15, "window_probability", "0|0.5"},
    {30, "gate", GATES},
    {22, "canary", "1|1|#|'auto'|'auto'"},
    {50, "canary_soak", "<0-12>"},
    {3, "notify", "['journal']"},
    {30, "recover_limit", "<0-10>"},
    {12, "stop_cluster_stack", "'Auto'|'Always'|'Always'|'Never'"},
    {50, "not_now_windows", "<0-3>"},
    {40, "min_spare_votes", "1|1|2|#"},
    {5, "keep_old_packages", "false"},
    {0},
};

/* For a large cluster in which several nodes may be dead at once, and the run still goes on. */
static const struct row tolerant_policy_rows[] = {
    {100, "max_parallel_nodes", "2|2|3"},
    {100, "max_failed_nodes", "1|1|2"},
    {100, "max_lost_nodes", "<3-7>"},
    {0},
};

static const struct row service_policy_rows[] = {
    {20, "may_stop", "['pair']|['db','address','pair']"},
    {15, "min_instances", "['web=1','db=1']|['web=2']|['web=majority']|['db=2']"},
    {0},
};

static const struct row patroni_policy_rows[] = {
    {5, "may_stop", "['db']"},
    {10, "min_instances", "['db=2']|['db=majority']"},
    {0},
};

static void report_path(const struct draft *d, char ret[PATH_MAX])
{
    snprintf(ret, PATH_MAX, "%s/report.json", d->earlier);
}

/* The report that only_failed_of reads. */
static void write_earlier_run(struct draft *d)
{
    const char *tmp = getenv("TMPDIR");
    char path[PATH_MAX];
    FILE *scenario = d->file;
    snprintf(d->earlier, sizeof d->earlier, "%s/caucus-swarm-XXXXXX", tmp != NULL ? tmp : "/tmp");
    bool made = mkdtemp(d->earlier) != NULL;
    report_path(d, path);
    d->file = made ? fopen(path, "w") : NULL;
    if (d->file == NULL) {
        perror(path);
        abort();
    }
    put(d, "{'ClusterResult':{'NodeResults':[");
    for (unsigned i = 0; i < d->nodes; i++) {
        fprintf(d->file, "%s{\"Node\":\"n%u\",\"Status\":", i > 0 ? "," : "", i + 1);
        put(d, "'Succeeded'}|'Canceled'}|'Failed'}|'PartiallyFailed'}");
    }
    put(d, "]}}");
    fclose(d->file);
    d->file = scenario;
}

void remove_earlier_run(struct draft *d)
{
    char path[PATH_MAX];
    if (d->earlier[0] != '\0') {
        report_path(d, path);
        remove(path);
        remove(d->earlier);
        d->earlier[0] = '\0';
    }
}

void put_policy(struct draft *d)
{
    put(d, ",'policy':{");
    bool first = put_rows(d, d->theme->policy, put_rows(d, policy_rows, true));
    if (d->tolerant) {
        first = put_rows(d, tolerant_policy_rows, first);
    }
    if (d->services) {
        first = put_rows(d, d->patroni ? patroni_policy_rows : service_policy_rows, first);
    }
    if (d->may_lose_writes) {
        fprintf(d->file, "%s\"may_lose_writes\":[\"db\"]", first ? "" : ",");
        first = false;
    }
    if (chance(&d->dice, 3)) {
        write_earlier_run(d);
        fprintf(d->file, "%s\"only_failed_of\":\"%s\"", first ? "" : ",", d->earlier);
        first = false;
    }
    if (d->rolls_back) {
        put(d, first ? "'auto_rollback':true" : ",'auto_rollback':true");
        first = false;
    }
    if (d->elects_late && chance(&d->dice, 80)) {
        put(d, first ? "'elects_late':['db']" : ",'elects_late':['db']");
    }
    put(d, "}");
}

void put_coordinators(struct draft *d)
{
    bool on_node = chance(&d->dice, 12);
    put(d, ",'coordinators':[{'name':");
    put(d, on_node ? "'c1'|'" SWARM_ROLE "'" : "'c1'");
    put_rows(d, d->theme->coordinator, false);
    put(d, ",");
    put(d,
        on_node ? "'node':'@'},{'name':'c2','start':'30s','takeover':'expired'}" : "'site':'$'}");
    for (unsigned i = 1; d->nights && i <= SWARM_LATER_RUNS; i++) {
        fprintf(d->file, ",{\"name\":\"night%u\",\"start\":\"%uh\"", i, 12 * i);
        put(d, "|,'cleanup':true");
        put(d, "}|}|}|}|}|,'policy':{'rollback':true}}|,'policy':{'rollback':true}}|"
               ",'policy':{'retry_suspects':true}}|,'policy':{'keep_suspects':['app2']}}|"
               ",'policy':{'rollback':true,'partial':true}}|"
               ",'policy':{'allow_failing_services':true}}");
    }
    put(d, "]");
}
