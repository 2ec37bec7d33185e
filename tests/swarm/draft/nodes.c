/* Draws the cluster's settings, its sites and its nodes. */
#include "tests/swarm/draft/draft.h"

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

static const struct row patroni_rows[] = {
    {50, "synchronous_mode", "'on'|'on'|'strict'"},
    {20, "synchronous_node_count", "2"},
    {30, "failsafe_mode", "true"},
    {30, "ttl", "'<20-90>s'"},
    {30, "loop_wait", "'<1-15>s'"},
    {30, "retry_timeout", "'<3-20>s'"},
    {0},
};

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

void put_cluster(struct draft *d)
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
