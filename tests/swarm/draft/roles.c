/* Draws the roles. */
#include "tests/swarm/draft/draft.h"

static const struct row role_rows[] = {
    {30, "stop", "'<1-60>s'"}, {30, "start", "'<1-60>s'"},
    {10, "promoted", "true"},  {10, "migrate", "'20s'"},
    {4, "movable", "false"},   {3, "managed", "false"},
    {4, "guarded", "false"},   {0},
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

/* A database with replicas and its address, a web server, and a role that has two places. */
static void put_services(struct draft *d)
{
    unsigned first = between(&d->dice, 0, d->nodes - 1);
    bool probed = chance(&d->dice, 50), rejoins = chance(&d->dice, 90);
    bool all_promoted = chance(&d->dice, 10) && !d->elects_late, clone = chance(&d->dice, 75);
    unsigned monitor = between(&d->dice, 0, 40), replicas = between(&d->dice, 2, 3);
    bool unmeasured = !probed && chance(&d->dice, 25), synchronous = probed && chance(&d->dice, 10);
    d->may_lose_writes = unmeasured && monitor % 3 != 0;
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
        fputs(synchronous ? "\"lag\":\"0s\"," : "", d->file);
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

void put_patroni_roles(struct draft *d)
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

void put_roles(struct draft *d)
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
