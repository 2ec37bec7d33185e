/* Patroni's rules for the primary, with its default timeouts. A demotion or promotion takes 1 s, a
 * stop 3 s, a start 5 s, and a crashed node is a member again 12 s after its repair. */
#include "core/util/owned.h"
#include "sim/run/run.h"
#include "sim/world/truth.h"
#include "tests/lib/unit.h"

#include <stdio.h>
#include <string.h>

#define FAULT_AT(kind, node, time, keys)                                                           \
    "{'kind':'" kind "','nodes':['" node "'],'at':'" time "'" keys "}"
#define CRASH(node, time) FAULT_AT("crash", node, time, "")
#define LAG(node)         FAULT_AT("replication_lag", node, "1s", "")
#define SYNCHRONOUS       "'synchronous_mode':'on'"
#define ETCD_LOST         CRASH("e1", "10s") "," CRASH("e2", "10s")
#define NOBODY            (-1)

/* Parts of a scenario, in which ' stands for ", and NULL for nothing. The database runs on db1 to
 * db3, with the primary on db1, and etcd on e1 to e3. */
struct setup {
    const char *patroni, *faults;
    const char *policy; /* if it is given, a run starts at once */
};

static struct scenario *scenario;
static struct sim_play *simulation;

static void end(void)
{
    if (simulation != NULL) {
        sim_play_end(simulation, NULL);
        scenario_free(scenario);
        simulation = NULL;
    }
}

static const char *or_empty(const char *text)
{
    return text != NULL ? text : "";
}

static void begin(struct setup setup)
{
#define REPLICA(n, keys)                                                                           \
    "{'name':'pg" #n "','service':'db','node':'db" #n "','promotable':true,'probed':true,"         \
    "'demote':'1s','promote':'1s','stop':'3s','start':'5s','catch_up':'30s'" keys "}"
    CAU_OWNED char *text = xasprintf(
        "{'caucus':1,'cluster':{'name':'c','patroni':{%s}},'node_defaults':{'boot':'10s'},"
        "'nodes':[{'count':3,'name':'db%%','votes':0},{'count':3,'name':'e%%'}],"
        "'roles':[%s,%s,%s],'updates':[{'id':'u','install':'1m'}],'faults':[%s],'policy':{%s},"
        "'coordinators':[{'name':'c','start':'%s'}]}",
        or_empty(setup.patroni), REPLICA(1, ",'promoted':true"), REPLICA(2, ""), REPLICA(3, ""),
        or_empty(setup.faults), or_empty(setup.policy), setup.policy != NULL ? "0s" : "20d");
    char *why = NULL;

    end();
    for (char *c = text; (c = strchr(c, '\'')) != NULL;) {
        *c = '"';
    }
    scenario = scenario_read(text, strlen(text), NULL, &why);
    if (scenario == NULL) {
        printf("\n  %s\n", why);
    }
    CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
    simulation = sim_play_begin(
        &(struct sim_run_options){.scenario = scenario, .engine = ENGINE_HEAP}, &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(simulation);
}

static struct sim_world *world_at(double seconds)
{
    sim_play_until(simulation, (sim_nsec)(seconds * 1e9));
    return sim_play_world(simulation);
}

/* Returns N if clients then reach the primary on dbN. */
static int primary_at(double seconds)
{
    struct sim_service_truth db;

    sim_world_service(world_at(seconds), 0, &db);
    return db.available ? (int)db.node + 1 : NOBODY;
}

static const struct role *replica_at(double seconds, int n)
{
    return &roles(world_at(seconds))[n - 1];
}

static void test_key_expires(void)
{
    begin((struct setup){.faults = CRASH("db1", "10s")});
    CU_ASSERT_EQUAL(primary_at(37.9), NOBODY);
    CU_ASSERT_EQUAL(primary_at(38), 2);
    begin((struct setup){.patroni = "'ttl':'60s','loop_wait':'4s'",
                         .faults = FAULT_AT("isolate", "db1", "10s", "")});
    CU_ASSERT_EQUAL(primary_at(70.9), NOBODY);
    CU_ASSERT_EQUAL(primary_at(71), 2);
    CU_ASSERT_EQUAL(nodes(world_at(300))[0].boot_id, 1 << 20); /* it was not fenced */
}

static void test_holder_keeps_key(void)
{
    begin((struct setup){.faults = FAULT_AT("crash", "db1", "10s", ",'repair':'12s'")});
    CU_ASSERT_EQUAL(primary_at(39), NOBODY);
    CU_ASSERT_EQUAL(primary_at(40), 1);
    begin((struct setup){.faults = FAULT_AT("failed_monitor", "db1", "10s", "")});
    CU_ASSERT_EQUAL(primary_at(19), NOBODY);
    CU_ASSERT_EQUAL(primary_at(20), 1);
}

static void test_shutdown_frees_key(void)
{
    begin((struct setup){.faults = FAULT_AT("power_off", "db1", "10s", "")});
    CU_ASSERT_EQUAL(primary_at(11.9), NOBODY);
    CU_ASSERT_EQUAL(primary_at(12), 2);
}

static void test_most_advanced_wins(void)
{
    begin((struct setup){.faults = LAG("db2") "," CRASH("db1", "10s")});
    CU_ASSERT_EQUAL(primary_at(38), 3);
    CU_ASSERT_EQUAL(sim_world_stale_promotion(world_at(38)), CAU_NO_NODE);
    begin((struct setup){.faults = LAG("db2") "," LAG("db3") "," CRASH("db1", "10s")});
    CU_ASSERT_EQUAL(primary_at(38), 2);
    CU_ASSERT_EQUAL(sim_world_stale_promotion(world_at(38)), 0);
}

static void test_only_synchronous_standby_wins(void)
{
    const char *both_lost = CRASH("db1", "10s") "," CRASH("db2", "10s");

    begin((struct setup){.patroni = SYNCHRONOUS, .faults = both_lost});
    CU_ASSERT_EQUAL(primary_at(600), NOBODY);
    begin(
        (struct setup){.patroni = SYNCHRONOUS ",'synchronous_node_count':2", .faults = both_lost});
    CU_ASSERT_EQUAL(primary_at(38), 3);
    begin((struct setup){.patroni = SYNCHRONOUS, .faults = LAG("db2") "," CRASH("db1", "10s")});
    CU_ASSERT_EQUAL(primary_at(38), 3);
}

static void test_former_primary_returns(void)
{
    begin((struct setup){
        .patroni = SYNCHRONOUS,
        .faults = LAG("db2") "," LAG("db3") "," FAULT_AT("crash", "db1", "10s", ",'repair':'5m'")});
    CU_ASSERT_EQUAL(primary_at(327), NOBODY);
    CU_ASSERT_EQUAL(primary_at(328), 1);
}

static void test_strict_minimum(void)
{
    begin((struct setup){.patroni = SYNCHRONOUS, .faults = LAG("db2") "," LAG("db3")});
    CU_ASSERT_EQUAL(primary_at(5), 1);
    begin((struct setup){.patroni = "'synchronous_mode':'strict','synchronous_node_count':2",
                         .faults = LAG("db2") "," LAG("db3")});
    CU_ASSERT_EQUAL(scenario_service_minimum(scenario, 0, &scenario->options, NULL), 2);
    CU_ASSERT_EQUAL(primary_at(5), NOBODY);
}

static void test_demotion_without_etcd(void)
{
    begin((struct setup){
        .faults = FAULT_AT("power_off", "e1", "10s",
                           ",'repair':'100s'") "," FAULT_AT("power_off", "e2", "10s", "")});
    CU_ASSERT_EQUAL(primary_at(29.9), 1);
    CU_ASSERT_EQUAL(primary_at(30), NOBODY);
    CU_ASSERT_EQUAL(world_at(121)->patroni.leader, 0);
    CU_ASSERT_EQUAL(primary_at(123), 1);
}

static void test_failsafe(void)
{
    begin((struct setup){.patroni = "'failsafe_mode':true",
                         .faults = ETCD_LOST "," CRASH("db3", "100s")});
    CU_ASSERT_EQUAL(primary_at(119.9), 1);
    CU_ASSERT_EQUAL(primary_at(120), NOBODY);
    begin((struct setup){.patroni = "'failsafe_mode':true",
                         .faults = FAULT_AT("standby", "db3", "1s", "") "," ETCD_LOST
                                                                        "," CRASH("db3", "100s")});
    CU_ASSERT_EQUAL(primary_at(600), 1); /* a stopped Patroni is no member */
}

static void test_hung_stop_blocks_nothing(void)
{
    begin((struct setup){.faults = FAULT_AT("failed_stop", "db1", "1s",
                                            "") "," FAULT_AT("standby", "db1", "10s", "")});
    CU_ASSERT_EQUAL(primary_at(12), 2);
    CU_ASSERT_EQUAL(replica_at(30.9, 1)->state, SIM_ROLE_STOPPING);
    CU_ASSERT_EQUAL(replica_at(31, 1)->state, SIM_ROLE_OFF);
}

/* A run drains its first node at 5.24 s. */
static void test_switchover(void)
{
    begin((struct setup){.policy = "'nodes':['db1']"});
    CU_ASSERT_EQUAL(replica_at(5.25, 1)->ban, CAU_BAN_NONE); /* it has no successor yet */
    CU_ASSERT_EQUAL(primary_at(7.2), NOBODY);
    CU_ASSERT_EQUAL(primary_at(7.3), 2);
    CU_ASSERT_EQUAL(replica_at(10, 1)->ban, CAU_BAN_PROMOTION);
    CU_ASSERT_EQUAL(nodes(world_at(7.3))[0].away, 0);
    CU_ASSERT_EQUAL(primary_at(3600), 2);
}

static void test_failback(void)
{
    begin((struct setup){.policy = "'nodes':['db1'],'failback_mode':'Immediate'"});
    CU_ASSERT_EQUAL(primary_at(7.3), 2);
    CU_ASSERT_EQUAL(nodes(world_at(7.3))[0].away, 1);
    CU_ASSERT_EQUAL(primary_at(3600), 1);
}

/* The guard would refuse this drain, so the test begins it. db3 is in sync at 50 s. */
static void test_switchover_needs_replica_in_sync(void)
{
    begin((struct setup){
        .faults = LAG("db2") "," FAULT_AT("replication_lag", "db3", "1s", ",'lasts':'19s'")});
    struct sim_world *w = world_at(10);

    nodes(w)[0].standby = CAU_STANDBY_OURS;
    nodes(w)[0].drained_by = 0;
    sim_roles_disturb(w, 0);
    CU_ASSERT_EQUAL(primary_at(49.9), 1);
    CU_ASSERT_EQUAL(primary_at(52), 3);
}

static void test_drain_waits_for_switchover(void)
{
    begin((struct setup){.patroni = SYNCHRONOUS,
                         .policy = "'nodes':['db1','db2'],'node_order':['db1','db2'],"
                                   "'max_parallel_nodes':2,'min_instances':['db=1']"});
    CU_ASSERT_EQUAL(nodes(world_at(7))[1].standby, CAU_STANDBY_NO);
    CU_ASSERT_EQUAL(primary_at(7.3), 2);
    CU_ASSERT_EQUAL(primary_at(3600), 3);
}

static void test_removed_tag_is_noticed_later(void)
{
    double at = 60;

    begin((struct setup){.policy = "'nodes':['db2']"});
    while (at < 600 && replica_at(at, 2)->ban != CAU_BAN_NONE) {
        at += 0.1;
    }
    CU_ASSERT_FALSE(sim_promotion_is_candidate(world_at(at + 9.8), 1));
    CU_ASSERT_TRUE(sim_promotion_is_candidate(world_at(at + 10.1), 1));
}

static void test_ban_needs_reachable_node(void)
{
    begin((struct setup){.policy = "'nodes':['e1'],'soak':'10m'",
                         .faults = FAULT_AT("isolate", "db3", "10s", ",'lasts':'2m'")});
    CU_ASSERT_EQUAL(replica_at(129, 3)->ban, CAU_BAN_NONE);
    CU_ASSERT_EQUAL(replica_at(150, 3)->ban, CAU_BAN_PROMOTION);
}

static const struct unit_test tests[] = {
    {"a replica is promoted when the leader key has expired", test_key_expires},
    {"a primary that is back in time keeps the key", test_holder_keeps_key},
    {"a shutdown frees the key", test_shutdown_frees_key},
    {"the most advanced replica wins, even if it lags", test_most_advanced_wins},
    {"only a synchronous standby wins in that mode", test_only_synchronous_standby_wins},
    {"a former primary returns if nobody was promoted", test_former_primary_returns},
    {"strict mode needs its standbys", test_strict_minimum},
    {"a primary without etcd demotes itself", test_demotion_without_etcd},
    {"failsafe_mode needs all members", test_failsafe},
    {"a hung stop blocks nothing", test_hung_stop_blocks_nothing},
    {"a drain tags the node and switches over, with no failback", test_switchover},
    {"the failback Immediate returns the primary", test_failback},
    {"a switchover needs a replica that is in sync", test_switchover_needs_replica_in_sync},
    {"a drain waits for a switchover", test_drain_waits_for_switchover},
    {"a removed tag is noticed after loop_wait", test_removed_tag_is_noticed_later},
    {"a ban needs a node that answers", test_ban_needs_reachable_node},
};

int main(void)
{
    int status = UNIT_MAIN("world patroni", tests);

    end();
    return status;
}
