/* See cluster.h. A scenario is written as JSON from tables of keys, and drawn again if the reader
 * refuses it, so the tables need not know which keys go together. */
#include "tests/swarm/cluster.h"

#include "core/util/alloc.h"
#include "core/util/owned.h"
#include "scenarios/format/plan.h"
#include "tests/swarm/dice.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TRIES_MAX 1000

/* With a chance of `percent`, one of the alternatives between the bars. In these, ' stands for ",
 * <A-B> for a number from A to B, # for one below the number of nodes, + for one up to it, @ for a
 * node and $ for a site. Several @ or $ in one text differ, as far as there are enough. */
struct row {
    unsigned percent;
    const char *key, *values;
};

static const struct row quorum_rows[] = {
    {15, "wait_for_all", "true|false"},
    {15, "last_man_standing", "true"},
    {15, "auto_tie_breaker", "true"},
    {4, "allow_downscale", "true"},
    {0},
};

static const struct row cluster_rows[] = {
    {50, "fencing",
     "{'delay':'<1-30>s'}|{'delay':'<1-30>s'}|{'delay':'1m'}|{'enabled':false}|"
     "{'action':'off'}|{'priority_delay':'<5-30>s'}|{'delay':'<20-120>s','watchdog':'<5-20>s'}"},
    {20, "no_quorum_policy", "'freeze'|'ignore'|'demote'|'fence'"},
    {20, "detection", "'<1-4>s'|'<1-4>s'|'<5-30>s'"},
    {15, "enable_soft_reboot", "true"},
    {0},
};

static const struct row node_rows[] = {
    {50, "boot", "'<20-200>s'|{'lognormal':{'median':'<40-200>s','sigma':0.5}}"},
    {6, "restart_needed", "true"},
    {2, "online", "false"},
    {3, "standby", "true"},
    {1, "maintenance", "true"},
    {2, "storage_degraded", "true"},
    {1, "ignores_restart", "true"},
    {2, "votes", "0|2"},
    {4, "fencing_delay", "'<1-60>s'|'<1-60>s'|'never'"},
    {1, "impaired", "'hosting'|'fencing'|'qdevice'|'units'|'second_copy'|'sbd_disk'|'daemon'"},
    {4, "eligible_after", "'<1-90>s'"},
    {2, "feature_set", "'3.19.0'|''"},
    {2, "firewall", "'closed'|'locked_by_policy'"},
    {2, "updating_suspended", "true"},
    {1, "reports_corrupt", "true"},
    {1, "unfit", "true"},
    {1, "access", "'admin'"},
    {70, "configurations", "['confined']"},
    {10, "soft_reboot", "'missing'|'opt_out'"},
    {10, "soft_reboot_failure", "0.5"},
    {0},
};

static const struct row role_rows[] = {
    {30, "stop", "'<1-60>s'"}, {30, "start", "'<1-60>s'"},
    {10, "promoted", "true"},  {10, "migrate", "'20s'"},
    {4, "movable", "false"},   {3, "managed", "false"},
    {4, "guarded", "false"},   {0},
};

static const struct row update_rows[] = {
    {6, "impairs",
     "'hosting'|'hosting'|'fencing'|'qdevice'|'units'|'second_copy'|'sbd_disk'|"
     "'replication_query'|'replication_query'|'daemon'|'daemon'"},
    {50, "impairs_for", "'<10-900>s'"},
    {70, "install", "'<5-600>s'|'<5-90>s'|{'uniform':{'min':'10s','max':'5m'}}"},
    {15, "failure", "0.<1-5>"},
    {6, "failures", "<1-2>"},
    {6, "stage_failure", "0.<1-5>|1"},
    {6, "fate", "'fails'|'aborts'|'loops'|'kills'|'falls_back'"},
    {12, "nodes", "['@']|['@','@']"},
    {8, "size", "'<1-900>MB'"},
    {5, "firmware", "true"},
    {10, "cluster_stack", "true"},
    {0},
};

static const struct row plugin_rows[] = {
    {15, "live", "true"},
    {6, "scan_failure", "0.<1-3>"},
    {20, "scan", "'<1-90>s'"},
    {50, "reboot", "'<10-90>s'"},
    {0},
};

static const struct row script_rows[] = {
    {30, "duration", "'<1-180>s'"},
    {8, "failure", "0.<1-3>"},
    {8, "fails_on", "['@']"},
    {0},
};

static const struct row not_now_rows[] = {
    {35, "not_now",
     "{'nodes':['@']}|{'nodes':['@'],'until':'<1-20>m'}|{'nodes':['@','@'],'until':'<1-180>m'}"},
    {0},
};

#define WINDOWS                                                                                    \
    "['00:00-00:<10-40> UTC']|['00:0<0-2>-00:<10-25> UTC','00:45-01:10','02:00-04:00']|"           \
    "['00:00-00:<10-20> UTC','00:30-00:<40-50>','01:00-01:20','01:30-01:50']|"                     \
    "['2030-01-01 00:00-00:<10-50> UTC']"
#define GATES                                                                                      \
    "['command=check']|['command=check']|['idle','healthy']|['storage','command=check']|"          \
    "['healthy']"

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

/* For Patroni clusters. */
static const struct row patroni_rows[] = {
    {50, "synchronous_mode", "'on'|'on'|'strict'"},
    {20, "synchronous_node_count", "2"},
    {30, "failsafe_mode", "true"},
    {30, "ttl", "'<20-90>s'"},
    {30, "loop_wait", "'<1-15>s'"},
    {30, "retry_timeout", "'<3-20>s'"},
    {0},
};

static const struct row patroni_role_rows[] = {
    {50, "demote", "'<1-10>s'"},
    {50, "promote", "'<1-10>s'"},
    {30, "stop", "'<1-60>s'"},
    {30, "start", "'<1-60>s'"},
    {20, "noticed_after", "'<1-10>s'"},
    {90, "catch_up", "'<0-30>s'|'<0-300>s'"},
    {0},
};

static const struct row patroni_policy_rows[] = {
    {5, "may_stop", "['db']"},
    {10, "min_instances", "['db=2']|['db=majority']"},
    {0},
};

/* A Patroni cluster leaves out the rows of the other tables that have one of these keys. */
static const char *const pacemaker_keys[] = {
    "force_pause_no_drain", "maintenance", "votes",        "fencing_delay", "impaired",
    "eligible_after",       "feature_set", "cluster_stack"};

/* How Pacemaker recovers. See add_recovery_keys(). */
static const struct row recovery_cluster_rows[] = {
    {30, "migration_limit", "1|1|<2-4>"},
    {0},
};

static const struct row recovery_fencing_rows[] = {
    {50, "confirm_after", "'<10-180>s'|'<3-40>m'"},
    {30, "serial", "true"},
    {0},
};

static const struct row recovery_role_rows[] = {
    {25, "stop_timeout", "'<60-120>s'|'<2-20>m'"},
    {25, "start_timeout", "'<60-120>s'|'<2-20>m'"},
    {35, "on_fail",
     "{'stop':'block'}|{'stop':'block'}|{'start':'block'}|{'start':'fence'}|{'monitor':'block'}|"
     "{'monitor':'fence'}|{'stop':'block','start':'block','monitor':'block'}"},
    {0},
};

/* A drain that times out leaves a transition in progress, which delays all that follows. */
static const struct row short_drain_rows[] = {
    {100, "drain_limit", "'<10-30>s'"},
    {100, "suspend_retries_per_node", "<0-3>"},
    {0},
};

static const char *const fence_needs[] = {
    "'node_power'", "'node_power'", "'site_power'",
    "'node_power'|'node_power'|'site_power'|'site_power'|'nothing'|'nothing'|'repair'"};

/* Some options matter only if several rare things coincide. A theme draws those together. */
static const struct theme {
    struct row node[5], plugin[2], update[3], policy[7], coordinator[2];
    bool two_plugins, upgrade;
} themes[] =
    {
        {.node = {{25, "unfit", "true"}, {25, "firewall", "'closed'"}, {15, "access", "'admin'"}},
         .policy = {{70, "skip_update_checks", "true"},
                    {70, "enable_firewall_rules", "true"},
                    {70, "credential", "'admin'"},
                    {85, "force_self_update", "true"},
                    {50, "configuration_name", "'confined'"}},
         .coordinator = {{50, "plugins_outdated", "true"}}},
        {.two_plugins = true,
         .plugin = {{40, "scan_failure", "0.3"}},
         .update = {{30, "failures", "1"}},
         .policy = {{60, "stop_on_plugin_failure", "true"}, {50, "separate_reboots", "true"}}},
        {.upgrade = true,
         .policy = {{90, "os_rolling_upgrade", "true,'update_cluster_functional_level':true"}}},
        {.policy = {{100, "max_parallel_nodes", "+"}, {80, "gate", GATES}}},
        {.policy = {{100, "gate", "['healthy']"}, {100, "recover_limit", "0"}}},
},
  no_theme;

struct draft {
    const struct theme *theme;
    FILE *file;
    struct dice dice;
    unsigned nodes, sites, plugins;
    unsigned
        density; /* percent of the rows' chances: some clusters are plain, some full of quirks */
    bool services, elects_late, tolerant;
    bool rolls_back;          /* auto_rollback */
    bool unstable;            /* updates destabilize services instead of breaking them */
    const char *failure_keys; /* of all roles */
    bool nights;              /* a bad update, and the runs that follow it */
    char earlier[256];        /* the directory of a made-up earlier run, or "" */
    bool takeover;            /* it has SAP's ASCS and ERS with ENSA1 */
    bool patroni;
};

/* Writes one of the alternatives in `values`: see struct row. */
static void put(struct draft *d, const char *values)
{
    unsigned count = 1, node = between(&d->dice, 0, 839), site = between(&d->dice, 0, 5);
    for (const char *p = values; *p != '\0'; p++) {
        count += *p == '|';
    }
    for (unsigned skip = between(&d->dice, 0, count - 1); skip > 0; skip--) {
        values = strchr(values, '|') + 1;
    }
    for (const char *p = values; *p != '\0' && *p != '|'; p++) {
        if (*p == '<') {
            char *end;
            unsigned low = (unsigned)strtoul(p + 1, &end, 10);
            fprintf(d->file, "%u", between(&d->dice, low, (unsigned)strtoul(end + 1, &end, 10)));
            p = end;
        } else if (*p == '#' || *p == '+') {
            fprintf(d->file, "%u", between(&d->dice, 0, d->nodes - 1) + (*p == '+'));
        } else if (*p == '@') {
            fprintf(d->file, "n%u", node++ % d->nodes + 1);
        } else if (*p == '$') {
            fputc("abc"[site++ % d->sites], d -> file);
        } else {
            fputc(*p == '\'' ? '"' : *p, d->file);
        }
    }
}

static bool is_left_out(const struct draft *d, const char *key)
{
    for (size_t i = 0; d->patroni && i < ARRAY_SIZE(pacemaker_keys); i++) {
        if (strcmp(key, pacemaker_keys[i]) == 0) {
            return true;
        }
    }
    return false;
}

/* Further members of an object; `first`: it has none yet. Returns whether that is still so. */
static bool put_rows(struct draft *d, const struct row *rows, bool first)
{
    for (; rows->key != NULL; rows++) {
        unsigned scale = rows->percent < 50 ? d->density : 100;
        if (roll(&d->dice) % 10000 < (uint64_t)rows->percent * scale &&
            !is_left_out(d, rows->key)) {
            fprintf(d->file, "%s\"%s\":", first ? "" : ",", rows->key);
            put(d, rows->values);
            first = false;
        }
    }
    return first;
}

static void put_quorum(struct draft *d)
{
    put(d, "'quorum':{");
    if (chance(&d->dice, 12)) {
        put(d, "'rules':'windows'|'rules':'windows','witness':{'algorithm':'arbitration'}");
        put(d, "||,'dynamic_quorum':false|,'dynamic_witness':false");
    } else if (chance(&d->dice, d->nodes == 2 ? 55 : 30)) {
        put(d, "'witness':{'algorithm':'ffsplit'}|'witness':{'algorithm':'lms'}|"
               "'witness':{'algorithm':'ffsplit','site':'$'}");
    } else if (d->nodes == 2 && chance(&d->dice, 85)) {
        put(d, "'two_node':true|'two_node':true,'wait_for_all':false");
    } else {
        put_rows(d, quorum_rows, true);
    }
    put(d, "}");
}

static void put_cluster(struct draft *d)
{
    put(d, ",'cluster':{'name':'swarm',");
    if (d->patroni) {
        put(d, "'patroni':{");
        put_rows(d, patroni_rows, true);
        put(d, "}");
    } else {
        put_quorum(d);
        put_rows(d, cluster_rows, false);
    }
    put(d, "},'network':{'sharing':'none'");
    put(d, chance(&d->dice, 5) ? ",'message_loss':0.0<1-9>}" : "}");
    put(d, chance(&d->dice, 15) ? ",'storage':{'resync':'<1-5>m'}|,'storage':{'resync':'<5-60>m'}"
                                : "");
    put(d, ",'sites':[");
    for (unsigned i = 0; i < d->sites; i++) {
        fprintf(d->file, "%s{\"name\":\"%c\"}", i > 0 ? "," : "", "abc"[i]);
    }
    put(d, "],'nodes':[");
    unsigned grouped = chance(&d->dice, 15) ? 70 : 8; /* a group matters only with two nodes */
    /* etcd runs on the last nodes, and the database on the first ones. */
    unsigned voters = d->patroni && chance(&d->dice, 60) ? 3 : d->nodes;
    for (unsigned i = 0; i < d->nodes; i++) {
        fprintf(d->file, "%s{\"name\":\"n%u\",\"site\":\"%c\"", i > 0 ? "," : "", i + 1,
                "abc"[i % d->sites]);
        fputs(i + voters < d->nodes ? ",\"votes\":0" : "", d->file);
        put_rows(d, node_rows, false);
        put_rows(d, d->theme->node, false);
        if (chance(&d->dice, grouped)) {
            put(d, ",'conflict_groups':");
            put(d, "[0]|[0]|[1]|[0,1]");
        }
        put(d, "}");
    }
    put(d, "]");
}

/* A database with replicas and its address, a web server, and a role that has two places. */
static void put_services(struct draft *d)
{
    unsigned first = between(&d->dice, 0, d->nodes - 1);
    bool probed = chance(&d->dice, 50), rejoins = chance(&d->dice, 90);
    bool all_promoted = chance(&d->dice, 10) && !d->elects_late, clone = chance(&d->dice, 75);
    unsigned monitor = between(&d->dice, 0, 40), replicas = between(&d->dice, 2, 3);
    bool unmeasured = !probed && chance(&d->dice, 25), synchronous = probed && chance(&d->dice, 10);
    bool outranks = !all_promoted && chance(&d->dice, 25);
    for (unsigned i = 0; i < replicas && i < d->nodes; i++) {
        fprintf(d->file,
                ",{\"name\":\"db%u\",\"service\":\"db\",\"node\":\"n%u\",\"promotable\":true,"
                "\"promoted\":%s,\"monitor\":\"%us\",\"probed\":%s,\"rejoins\":%s,"
                "\"elects_late\":%s,\"in_sync\":%s,",
                i, (first + i) % d->nodes + 1, truth(i == 0 || all_promoted), monitor,
                truth(probed), truth(rejoins), truth(d->elects_late),
                truth(i == 0 || chance(&d->dice, 85)));
        fprintf(d->file, "\"unmeasured\":%s,\"outranks_primary\":%s,\"min_instances\":%d,",
                truth(unmeasured), truth(outranks), synchronous ? 2 : 1);
        /* These depend on an earlier draw, so that the seeds of past findings keep their meaning.
         */
        fprintf(d->file, "\"agent\":\"%s\",\"stateless\":%s,",
                outranks                          ? (probed && monitor % 2 == 1 ? "mysql" : "")
                : monitor % 8 == 3                ? "mariadb"
                : monitor % 8 == 5 && !unmeasured ? "pgsqlms" /* a run always measures it */
                                                  : "",
                truth(monitor == 20));
        put(d, i == 2 && !all_promoted ? "'score':-1000,|'score':50,|'score':100,|'score':150,"
                                       : "'score':0,|'score':50,|'score':100,|'score':150,");
        put(d, chance(&d->dice, 7) ? "'catch_up':'never'}" : "'catch_up':'<0-300>s'}");
    }
    fprintf(d->file, ",{\"name\":\"address\",\"node\":\"n%u\",\"with_promoted\":true}", first + 1);
    first = between(&d->dice, 0, d->nodes - 1);
    unsigned start = between(&d->dice, 1, 60), instances = between(&d->dice, 2, 5);
    for (unsigned i = 0; i < instances && i < d->nodes; i++) {
        fprintf(d->file,
                ",{\"name\":\"web%u\",\"service\":\"web\",\"node\":\"n%u\",\"clone\":%s,"
                "\"start\":\"%us\"}",
                i, (first + i) % d->nodes + 1, truth(clone), start);
    }
    put(d, ",{'name':'pair','node':'n1','nodes':['n1','n2']}");
}

static void put_patroni_roles(struct draft *d)
{
    unsigned count = between(&d->dice, 2, d->nodes < 4 ? d->nodes : 4);
    unsigned primary = between(&d->dice, 0, count - 1);
    bool rejoins = chance(&d->dice, 90);
    put(d, ",'roles':[");
    for (unsigned i = 0; i < count; i++) {
        fprintf(d->file,
                "%s{\"name\":\"db%u\",\"service\":\"db\",\"node\":\"n%u\",\"promotable\":true,"
                "\"probed\":true,\"promoted\":%s,\"rejoins\":%s,\"in_sync\":%s",
                i > 0 ? "," : "", i, i + 1, truth(i == primary), truth(rejoins),
                truth(i == primary || chance(&d->dice, 85)));
        put_rows(d, patroni_role_rows, false);
        put(d, i != primary && chance(&d->dice, 8) ? ",'score':-1}"
                                                   : "}|}|}|,'score':50}|,'score':150}");
    }
    put(d, "]");
}

static void put_roles(struct draft *d)
{
    unsigned count = between(&d->dice, d->services ? 1 : 0, d->nodes + 1);
    put(d, ",'roles':[");
    for (unsigned i = 0; i < count; i++) {
        fprintf(d->file, "%s{\"name\":\"r%u\",", i > 0 ? "," : "", i + 1);
        put(d, "'node':'@'");
        put_rows(d, role_rows, false);
        put(d, "}");
    }
    if (d->services) {
        put_services(d);
    }
    if (d->services && d->takeover) {
        put(d, ",{'name':'ascs','node':'@','takes_over':'ers'},"
               "{'name':'ers','node':'@','monitor':'<1-120>s'}");
    }
    put(d, "]");
}

static void put_updates(struct draft *d)
{
    static const struct row updates[] = {
        {40, "library", ""},
        {25, "later", ",'requires':['kernel']|,'requires':['kernel'],'restart':true"},
        {20, "pacemaker", ",'feature_set':'3.19.0'|,'feature_set':'3.19.0','restart':true"},
        {0, "bad", ",'breaks':['db']|,'breaks':['web']|,'breaks':['pair']|,'breaks':['r1']"},
    };
    put(d, ",'plugins':[");
    for (unsigned i = 0; i < d->plugins; i++) {
        put(d, i == 0 ? "{'name':'a'" : ",{'name':'b'");
        put_rows(d, plugin_rows, false);
        put_rows(d, d->theme->plugin, false);
        put(d, "}");
    }
    put(d, "],'updates':[{'id':'kernel'");
    put(d, chance(&d->dice, 85) ? ",'restart':true" : "");
    put(d, d->tolerant && chance(&d->dice, 35) ? ",'fate':'kills'" : "");
    put_rows(d, update_rows, false);
    put_rows(d, d->theme->update, false);
    for (size_t i = 0; i < sizeof updates / sizeof updates[0]; i++) {
        bool wanted = (d->theme->upgrade && strcmp(updates[i].key, "pacemaker") == 0) ||
                      (d->theme->two_plugins && strcmp(updates[i].key, "library") == 0);
        if (wanted || chance(&d->dice, updates[i].percent > 0 ? updates[i].percent
                                       : d->services          ? 20
                                                              : 0)) {
            fprintf(d->file, "},{\"id\":\"%s\"", updates[i].key);
            bool is_bad = updates[i].percent == 0;
            put(d, d->patroni && is_bad ? ",'breaks':['db']" : updates[i].values);
            put(d, d->plugins > 1 ? "|,'plugin':'b'|,'plugin':'b'" : "");
            put_rows(d, update_rows, false);
        }
    }
    if (d->nights) {
        put(d, "|},{'id':'fix','appears':'6h'");
        put(d, "},{'id':'app2',");
        put(d, d->patroni && chance(&d->dice, 50) ? "'breaks':['db']"
               : d->services && chance(&d->dice, 70)
                   ? "'breaks':['db']|'breaks':['web']|'breaks':['pair']|'breaks':['r1']"
                   : "'fails_gate':true|'fate':'falls_back','restart':true|'fate':'fails'|"
                     "'fate':'kills','restart':true|'impairs':'units'|'impairs':'daemon'");
        put(d, "||||,'undo':'unavailable'|,'undo':'stays_broken'");
        put(d, "||,'used_by':['r1']|,'used_by':['db']|,'withdrawn':'<10-40>h'");
        put(d, "|},{'id':'app3','replaces':['app2'],'restart':true,'appears':'<10-40>h'");
        put(d, "|},{'id':'lib'|},{'id':'lib','undo':'unavailable','restart':true");
        put(d, "|},{'id':'tls','appears':'<10-40>h'|},{'id':'addon','requires':['app2']");
    }
    put(d, "}]");
}

static void put_scripts(struct draft *d)
{
    put(d, ",'scripts':{'pre':{");
    put_rows(d, not_now_rows, put_rows(d, script_rows, true));
    put(d, "},'post':{");
    put_rows(d, script_rows, true);
    put(d, "},'gate':{");
    put(d, "'settle':'0s'|'settle':'0s'|'settle':'<1-5>m'|'settle':'<1-60>m'");
    put_rows(d, script_rows, false);
    put_rows(d, not_now_rows, false);
    put(d, "}}");
}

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

static void remove_earlier_run(struct draft *d)
{
    char path[PATH_MAX];
    if (d->earlier[0] != '\0') {
        report_path(d, path);
        remove(path);
        remove(d->earlier);
        d->earlier[0] = '\0';
    }
}

static void put_policy(struct draft *d)
{
    put(d, ",'policy':{");
    bool first = put_rows(d, d->theme->policy, put_rows(d, policy_rows, true));
    if (d->tolerant) {
        first = put_rows(d, tolerant_policy_rows, first);
    }
    if (d->services) {
        first = put_rows(d, d->patroni ? patroni_policy_rows : service_policy_rows, first);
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

/* One that runs on a node dies with it, so another one waits outside. */
static void put_coordinators(struct draft *d)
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

/* Not inlined: GCC 12 takes the buffer of open_memstream() for a local variable. */
__attribute__((noinline)) static char *draft(struct draft *d, uint64_t number)
{
    char *text = NULL;
    size_t size;
    d->file = open_memstream(&text, &size);
    if (d->file == NULL) {
        abort();
    }
    d->sites = between(&d->dice, 1, d->nodes < 3 ? d->nodes : 3);
    d->plugins = d->theme->two_plugins ? 2 : between(&d->dice, 1, 2);
    d->density = 50 * between(&d->dice, 1, 3);
    d->services = d->patroni || (d->nodes > 1 && chance(&d->dice, 45));
    d->elects_late = d->services && !d->patroni && chance(&d->dice, 20);
    fprintf(d->file, "{\"caucus\":1,\"name\":\"swarm\",\"seed\":%u", (unsigned)(number % 1000000));
    put_cluster(d);
    (d->patroni ? put_patroni_roles : put_roles)(d);
    put_updates(d);
    put_scripts(d);
    put_policy(d);
    put_coordinators(d);
    if (d->services && !d->patroni && chance(&d->dice, 5)) {
        put(d, ",'fail_counts':[{'services':['r1'],'nodes':['@'],'count':<1-4>,'age':'<1-14>h'}]");
    }
    put(d, "}");
    fclose(d->file);
    return text;
}

static bool starts_with(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* Does a role begin here? Not ERS: it fails by design, so a threshold or on_fail would take it down
 * in every run. */
static bool takes_failure_keys(const char *text)
{
    return starts_with(text, "\"name\":") && !starts_with(text, "\"name\":\"ers\"");
}

/* Adds the keys about failed monitors. They depend on the cluster's number alone. */
static char *add_failure_keys(const struct draft *d, char *text)
{
    const char *roles = strstr(text, "\"roles\":"), *end = strstr(roles, "\"plugins\":");
    CAU_TEXT(changed);
    for (const char *p = text; *p != '\0'; p++) {
        if (p > roles && p < end && takes_failure_keys(p)) {
            cau_text_say(&changed, d->failure_keys);
        } else if (d->unstable && starts_with(p, "\"breaks")) {
            cau_text_say(&changed, "\"failure_interval\":\"90s\",\"destabilizes");
            p += strlen("\"breaks");
        }
        cau_text_add(&changed, p, 1);
    }
    free(text);
    return cau_text_take(&changed);
}

static void put_leading_rows(struct draft *d, const struct row *rows)
{
    if (!put_rows(d, rows, true)) {
        fputc(',', d->file);
    }
}

/* Copies `text` to d->file, with further keys before those of the cluster, nodes, roles and
 * policy. */
static void put_with_recovery_keys(struct draft *d, const char *text)
{
    const char *cluster = strstr(text, "\"quorum\":"), *fencing = strstr(text, "\"fencing\":{");
    const char *nodes = strstr(text, "\"nodes\":"), *roles = strstr(text, "\"roles\":");
    const char *end = strstr(roles, "\"plugins\":");
    const char *needs = fence_needs[roll(&d->dice) % ARRAY_SIZE(fence_needs)];
    bool has_devices = chance(&d->dice, 70), has_role_keys = chance(&d->dice, 60);
    const char *policy = strstr(end, "\"policy\":{") + strlen("\"policy\":{");
    bool has_short_drain = chance(&d->dice, 12) && *policy != '}' &&
                           strstr(policy, "drain_limit") == NULL &&
                           strstr(policy, "suspend_retries_per_node") == NULL;
    for (const char *p = text; *p != '\0'; p++) {
        if (p == policy && has_short_drain) {
            put_leading_rows(d, short_drain_rows);
        }
        if (p == cluster) {
            put_leading_rows(d, recovery_cluster_rows);
        }
        if (p == cluster && fencing == NULL) {
            put(d, "'fencing':{");
            put_rows(d, recovery_fencing_rows, true);
            put(d, "},");
        } else if (fencing != NULL && p == fencing + strlen("\"fencing\":{")) {
            put_leading_rows(d, recovery_fencing_rows);
        } else if (has_devices && p > nodes && p < roles && starts_with(p, "\"name\":")) {
            put(d, "'fence_needs':");
            put(d, needs);
            put(d, ",");
        } else if (has_role_keys && p > roles && p < end && takes_failure_keys(p)) {
            put_leading_rows(d, recovery_role_rows);
        }
        fputc(*p, d->file);
    }
}

/* Gives some clusters fence devices that can fail, timeouts and on_fail. These have their own dice,
 * so the other keys do not depend on them. Not inlined, like draft(). */
__attribute__((noinline)) static char *add_recovery_keys(uint64_t number, char *text)
{
    struct draft d = {.dice = {.state = number * 0xA0761D6478BD642Fu + 2},
                      .nodes = 1,
                      .sites = 1,
                      .density = 100};
    char *changed = NULL;
    size_t size;
    if (!chance(&d.dice, 40)) {
        return text;
    }
    d.file = open_memstream(&changed, &size);
    if (d.file == NULL) {
        abort();
    }
    put_with_recovery_keys(&d, text);
    fclose(d.file);
    free(text);
    return changed;
}

static bool can_run(const struct scenario *scenario, char **reterr_why)
{
    struct scenario_plan plan;
    if (scenario_plan_init_quiet(&plan, scenario, 0, 0, reterr_why) < 0) {
        return false;
    }
    scenario_plan_done(&plan);
    return true;
}

/* Gives a cluster that has drawn no detection time a short one, under which more of the brief
 * faults are noticed than under Corosync's default. Frees `text`. */
static char *add_detection(char *text)
{
    const char *name = strstr(strstr(text, "\"cluster\":{"), "\"name\":");
    if (strstr(text, "\"detection\"") == NULL) {
        cau_replace(&text,
                    xasprintf("%.*s\"detection\":\"2.2s\",%s", (int)(name - text), text, name));
    }
    return text;
}

struct scenario *swarm_cluster_with_text(uint64_t number, char **ret_text)
{
    static const char *const failure_keys[] = {
        "\"migration_threshold\":1,", "\"migration_threshold\":2,", "\"failure_timeout\":\"3m\",",
        "\"migration_threshold\":1,\"failure_timeout\":\"20m\",", ""};
    static const unsigned sizes[] = {1, 2, 2, 2, 3, 3, 3, 3, 4, 4, 5, 5, 6, 7, SWARM_NODES_MAX};
    struct draft d = {.dice = {.state = number * 0xD1342543DE82EF95u + 1}};
    char *why = NULL;
    d.nodes = sizes[roll(&d.dice) % (sizeof sizes / sizeof sizes[0])];
    d.patroni = number >= SWARM_FIRST_PATRONI;
    if (d.patroni && d.nodes < 3) { /* with two members of etcd, no node can be restarted */
        d.nodes = d.nodes == 1 ? 2 : 3;
    }
    d.tolerant = d.nodes >= 7 && chance(&d.dice, 30);
    d.unstable = number % 5 == 3;
    d.failure_keys = failure_keys[number % 11 < 4 && !d.patroni ? number % 11 : 4];
    d.takeover = number % 7 == 1;
    d.nights = number % 8 == 7;
    d.rolls_back = number % 16 == 15 || number % 24 == 4;
    d.theme = !d.tolerant && chance(&d.dice, 25)
                  ? &themes[roll(&d.dice) % (sizeof themes / sizeof themes[0])]
                  : &no_theme;
    d.theme = d.patroni && d.theme->upgrade ? &no_theme : d.theme;
    for (unsigned tries = 0; tries < TRIES_MAX; tries++) {
        free(why);
        char *text = add_failure_keys(&d, draft(&d, number));
        text = d.patroni ? text : add_detection(add_recovery_keys(number, text));
        struct scenario *scenario = scenario_read(text, strlen(text), NULL, &why);
        remove_earlier_run(&d);
        if (scenario != NULL && can_run(scenario, &why)) {
            *ret_text = text;
            return scenario;
        }
        free(text);
        scenario_free(scenario);
    }
    fprintf(stderr, "cluster %llu: every draft is refused: %s\n", (unsigned long long)number, why);
    abort();
}

struct scenario *swarm_cluster(uint64_t number)
{
    char *text;
    struct scenario *scenario = swarm_cluster_with_text(number, &text);
    free(text);
    return scenario;
}
