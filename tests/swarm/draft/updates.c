/* Draws the plug-ins, updates and scripts. */
#include "tests/swarm/draft/draft.h"

#include <string.h>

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

void put_updates(struct draft *d)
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

void put_scripts(struct draft *d)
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
