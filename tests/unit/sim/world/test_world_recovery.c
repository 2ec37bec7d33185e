/* How the simulated Pacemaker recovers: one transition at a time, and with fencing and operations
 * that can fail. A loss is noticed after 2 s, fencing takes 10 s, and a stop or start 1 s. */
#include "core/util/owned.h"
#include "sim/run/run.h"
#include "sim/world/truth.h"
#include "tests/lib/unit.h"

#include <stdio.h>
#include <string.h>

#define ROLE(name, node, keys) "{'name':'" name "','node':'" node "'," keys "}"
#define QUICK                  "'stop':'1s','start':'1s'"
#define WEB(keys)              ROLE("web", "node1", QUICK keys)
#define FAULT_AT(kind, node, time, keys)                                                           \
    "{'kind':'" kind "','nodes':['" node "'],'at':'" time "'" keys "}"
#define CRASH1 FAULT_AT("crash", "node1", "10s", "")
#define DAY    86400.0

/* Parts of a scenario, in which ' stands for ". Site a has node1, and site b four more nodes. */
struct setup {
    const char *roles, *faults;
    const char *fence_needs; /* NULL: "nothing" */
    const char *fencing;     /* further keys, each after a comma; or NULL */
    const char *cluster;     /* likewise */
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

static void begin_scenario(const char *quoted)
{
    CAU_OWNED char *text = xstrdup(quoted);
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

static void begin(struct setup setup)
{
    const char *needs = setup.fence_needs != NULL ? setup.fence_needs : "nothing";
    CAU_OWNED char *text = xasprintf(
        "{'caucus':1,'cluster':{'name':'c','detection':'2s','fencing':{'delay':'10s'%s}%s},"
        "'sites':[{'name':'a'},{'name':'b'}],"
        "'nodes':[{'name':'node1','site':'a','fence_needs':'%s'},{'name':'node2','site':'b'},"
        "{'name':'node3','site':'b'},{'name':'node4','site':'b'},{'name':'node5','site':'b'}],"
        "'roles':[%s],'faults':[%s],'coordinators':[{'name':'c','start':'20d'}]}",
        setup.fencing != NULL ? setup.fencing : "", setup.cluster != NULL ? setup.cluster : "",
        needs, setup.roles, setup.faults);

    begin_scenario(text);
}

static struct sim_world *world_at(double seconds)
{
    sim_play_until(simulation, (sim_nsec)(seconds * 1e9));
    return sim_play_world(simulation);
}

static struct sim_node_truth node_at(double seconds, uint32_t node)
{
    struct sim_node_truth state;

    sim_world_node(world_at(seconds), node, &state);
    return state;
}

static struct sim_role_truth role_at(double seconds, uint32_t role)
{
    struct sim_role_truth state;

    sim_world_role(world_at(seconds), role, &state);
    return state;
}

/* Of the first service. */
static bool is_available_at(double seconds)
{
    struct sim_service_truth state;

    sim_world_service(world_at(seconds), 0, &state);
    return state.available;
}

static bool returns_at(double seconds)
{
    return !is_available_at(seconds - 0.1) && is_available_at(seconds + 0.1);
}

/* ---- transitions ---- */

/* From 5 s until 66 s, node2 restarts a slow role. */
#define SLOW(keys)   ROLE("slow", "node2", keys)
#define RESTART_SLOW FAULT_AT("failed_monitor", "node2", "5s", "")

static void test_fencing_waits_for_an_action(void)
{
    begin((struct setup){.roles = WEB(""), CRASH1});
    CU_ASSERT(returns_at(10 + 2 + 10 + 1));
    begin((struct setup){.roles = WEB("") "," SLOW("'stop':'1s','start':'60s'"),
                         RESTART_SLOW "," CRASH1});
    CU_ASSERT(!node_at(75.9, 0).clean && node_at(76.1, 0).clean);
    CU_ASSERT(returns_at(66 + 10 + 1));

    /* The actions of the lost node itself are not waited for. */
    begin((struct setup){
        .roles = WEB("") "," ROLE("slow", "node1", "'stop':'1s','start':'60s'"),
        FAULT_AT("failed_monitor", "node1", "5s", ",'services':['slow']") "," CRASH1});
    CU_ASSERT(returns_at(23));
}

static void test_an_action_delays_other_recovery(void)
{
    begin((struct setup){.roles = WEB("") "," SLOW("'stop':'1s','start':'60s'"),
                         RESTART_SLOW "," FAULT_AT("failed_monitor", "node1", "10s", "")});
    CU_ASSERT(returns_at(66 + 1 + 1));
}

/* node1 is unfenced from 22 s until 122 s, and node2 goes into standby at 30 s. */
static void begin_standby_while_unfenced(const char *roles)
{
    begin((struct setup){.roles = roles,
                         CRASH1 "," FAULT_AT("standby", "node2", "30s", ""),
                         "node_power",
                         ",'confirm_after':'100s'"});
}

#define REPLICA(n, keys)                                                                           \
    ROLE("db" #n, "node" #n,                                                                       \
         "'service':'db','promotable':true,'promote':'1s','demote':'1s'," QUICK keys)

static void test_only_stops_go_on_before_fencing(void)
{
    begin_standby_while_unfenced(ROLE("web", "node2", QUICK));
    CU_ASSERT_EQUAL(role_at(31.1, 0).state, SIM_ROLE_OFF);
    CU_ASSERT(returns_at(123));

    begin_standby_while_unfenced(REPLICA(2, ",'promoted':true") "," REPLICA(3, ""));
    CU_ASSERT_EQUAL(role_at(40, 0).state, SIM_ROLE_OFF);
    CU_ASSERT(!role_at(122.9, 1).promoted && role_at(123.1, 1).promoted);

    begin_standby_while_unfenced(ROLE("vm", "node2", "'migrate':'20s'"));
    CU_ASSERT(role_at(121.9, 0).state == SIM_ROLE_RUNNING && role_at(121.9, 0).node == 1);
    CU_ASSERT_EQUAL(role_at(122.1, 0).state, SIM_ROLE_MIGRATING);
}

/* ---- fencing that fails ---- */

static void test_what_fencing_needs(void)
{
    static const char *const needs[] = {"repair", "node_power", "site_power", "nothing"};
    static const struct {
        const char *fault;
        size_t weakest; /* the first of `needs` that still works */
    } rows[] = {
        {FAULT_AT("hang", "node1", "10s", ""), 1},
        {CRASH1, 2},
        {FAULT_AT("crash", "node1", "10s", ",'with_site':true"), 3},
        {"{'kind':'crash','sites':['a'],'at':'10s'}", 3},
        {"{'kind':'partition','sites':['a'],'at':'10s'}", 3},
    };

    for (size_t i = 0; i < COUNT(rows); i++) {
        for (size_t k = 0; k < COUNT(needs); k++) {
            begin((struct setup){.roles = WEB(""), rows[i].fault, needs[k]});
            bool right = k >= rows[i].weakest ? returns_at(23) && !node_at(24, 0).unfenced
                                              : node_at(22.1, 0).unfenced && !is_available_at(DAY);
            if (!right) {
                printf("\n  %s with %s\n", rows[i].fault, needs[k]);
            }
            CU_ASSERT(right);
        }
    }
}

static void test_how_failed_fencing_ends(void)
{
    begin((struct setup){.roles = WEB(""), CRASH1, "node_power", ",'confirm_after':'5m'"});
    CU_ASSERT(!node_at(21.9, 0).unfenced && node_at(321.9, 0).unfenced);
    CU_ASSERT(returns_at(22 + 300 + 1));
    CU_ASSERT(node_at(324, 0).clean && !node_at(324, 0).unfenced);

    begin((struct setup){
        .roles = WEB(""), FAULT_AT("crash", "node1", "10s", ",'repair':'10m'"), "node_power"});
    CU_ASSERT(!is_available_at(609) && node_at(609, 0).unfenced);
    CU_ASSERT(is_available_at(1200) && !node_at(1200, 0).unfenced);
}

/* Four members make ten attempts of 11 s each, from 22 s on. */
static void test_fencing_is_retried(void)
{
    begin((struct setup){
        .roles = WEB(""), FAULT_AT("crash", "node1", "10s", ",'repair':'451s'"), "node_power"});
    CU_ASSERT(returns_at(461 + 10 + 1));
    begin((struct setup){
        .roles = WEB(""), FAULT_AT("crash", "node1", "10s", ",'repair':'453s'"), "node_power"});
    CU_ASSERT(!is_available_at(463 + 90) && is_available_at(463 + 100)); /* after its boot */
}

static void test_serial_fencing(void)
{
    static const char both[] = "{'kind':'crash','nodes':['node1','node2'],'at':'10s'}";

    begin((struct setup){.roles = WEB(""), both});
    CU_ASSERT(returns_at(12 + 10 + 1));
    begin((struct setup){.roles = WEB(""), both, .fencing = ",'serial':true"});
    CU_ASSERT(returns_at(12 + 2 * 10 + 1));
}

/* ---- operations that fail ---- */

/* node1 goes into standby at 10 s, and the stop of web fails. */
#define FAILED_STOP(keys)                                                                          \
    FAULT_AT("failed_stop", "node1", "0s", keys) "," FAULT_AT("standby", "node1", "10s", "")

static void test_failed_stop_is_fenced(void)
{
    begin((struct setup){.roles = WEB(",'stop_timeout':'2m'"), FAILED_STOP("")});
    CU_ASSERT(!is_available_at(10.1));
    CU_ASSERT(node_at(129.9, 0).clean && !node_at(130.1, 0).clean && node_at(130.1, 0).running);
    CU_ASSERT(returns_at(130 + 10 + 2 + 1)); /* the fenced member still has to be missed */
    begin((struct setup){.roles = WEB(",'stop_timeout':'2m'"), FAILED_STOP(",'fails_after':'5s'")});
    CU_ASSERT(returns_at(15 + 10 + 2 + 1));
    begin((struct setup){.roles = WEB(""), FAILED_STOP("")});
    CU_ASSERT(returns_at(30 + 10 + 2 + 1));
}

/* Checks that the role stays on node1 without fencing, and that a cleanup ends that. */
static void expect_blocked_until_cleanup(bool clean)
{
    struct sim_node_truth node = node_at(DAY, 0);

    CU_ASSERT(node.running && node.blocked && node.clean == clean);
    CU_ASSERT(role_at(DAY, 0).state == SIM_ROLE_FAILED && !is_available_at(DAY));
    sim_failures_clean_up(world_at(DAY), 0);
    sim_settle_in(world_at(DAY), 0);
    CU_ASSERT(returns_at(DAY + 1));
    CU_ASSERT(node_at(DAY + 2, 0).clean && !node_at(DAY + 2, 0).blocked);
}

static void test_failed_stop_is_blocked(void)
{
    begin((struct setup){.roles = WEB(",'on_fail':{'stop':'block'}"), FAILED_STOP("")});
    expect_blocked_until_cleanup(false);
    begin((struct setup){.roles = WEB(""), FAILED_STOP(""), .fencing = ",'enabled':false"});
    expect_blocked_until_cleanup(false);
}

#define FAILED_MONITOR FAULT_AT("failed_monitor", "node1", "10s", "")
/* The start that follows the failed monitor fails at 41 s. */
#define FAILED_START   FAILED_MONITOR "," FAULT_AT("failed_start", "node1", "0s", "")

static void test_failed_start(void)
{
    begin((struct setup){.roles = WEB(",'start_timeout':'30s'"), FAILED_START});
    CU_ASSERT(returns_at(41 + 1 + 1)); /* it is stopped first */
    CU_ASSERT(role_at(50, 0).node != 0 && node_at(50, 0).has_failures);
    begin((struct setup){.roles = WEB(",'start_timeout':'30s','on_fail':{'start':'fence'}"),
                         FAILED_START});
    CU_ASSERT(!node_at(41.1, 0).clean);
    CU_ASSERT(returns_at(41 + 10 + 2 + 1) && !node_at(55, 0).running);
    begin((struct setup){.roles = WEB(",'on_fail':{'start':'block'}"), FAILED_START});
    expect_blocked_until_cleanup(true);
}

static void test_failed_monitor(void)
{
    begin((struct setup){.roles = WEB(""), FAILED_MONITOR});
    CU_ASSERT(returns_at(10 + 1 + 1) && role_at(13, 0).node == 0);
    begin((struct setup){.roles = WEB(",'on_fail':{'monitor':'fence'}"), FAILED_MONITOR});
    CU_ASSERT(!node_at(10.1, 0).clean);
    CU_ASSERT(returns_at(10 + 10 + 2 + 1) && role_at(24, 0).node != 0);
    begin((struct setup){.roles = WEB(",'on_fail':{'monitor':'block'}"), FAILED_MONITOR});
    expect_blocked_until_cleanup(true);
    begin((struct setup){.roles = WEB(",'on_fail':{'monitor':'fence'}"),
                         FAILED_MONITOR,
                         .fencing = ",'enabled':false"});
    expect_blocked_until_cleanup(true);
}

/* node2, which has the primary, goes into standby at 10 s. */
static void begin_switchover(const char *fault)
{
    CAU_OWNED char *faults = xasprintf("%s," FAULT_AT("standby", "node2", "10s", ""), fault);

    begin((struct setup){.roles = REPLICA(2, ",'promoted':true,'demote_timeout':'1m'") "," REPLICA(
                             3, ",'promote_timeout':'30s'"),
                         faults});
}

static void test_failed_promotion(void)
{
    begin_switchover(FAULT_AT("failed_promotion", "node3", "0s", ""));
    CU_ASSERT(returns_at(12 + 30 + 1 + 1 + 1 + 1)); /* demotion, stop, start and promotion */
    CU_ASSERT_EQUAL(sim_fail_count(world_at(60), 0, 2), 1);
    begin_switchover(FAULT_AT("failed_promotion", "node3", "0s", ",'fails_after':'5s'"));
    CU_ASSERT(returns_at(12 + 5 + 1 + 1 + 1 + 1));
}

static void test_failed_demotion(void)
{
    begin_switchover(FAULT_AT("failed_demotion", "node2", "0s", ""));
    CU_ASSERT(returns_at(10 + 60 + 1 + 1)); /* it is stopped without a second demotion */
    CU_ASSERT(node_at(80, 1).clean && role_at(80, 1).promoted);
}

static void test_promotion_waits_for_starts(void)
{
    begin((struct setup){.roles = ROLE("db2", "node2",
                                       "'service':'db','promotable':true,'promoted':true,'demote':'"
                                       "1s','stop':'1s','start':'1m'") "," REPLICA(3, ""),
                         FAULT_AT("failed_monitor", "node2", "10s", "")});
    CU_ASSERT(!is_available_at(12 + 60));
    CU_ASSERT(is_available_at(12 + 60 + 2.1));
}

static void test_slow_stop_of_a_replica(void)
{
    begin((struct setup){
        .roles = ROLE("web", "node2", QUICK) "," ROLE(
            "db2", "node2",
            "'service':'db','promotable':true,'stop':'30s'") "," REPLICA(3, ",'promoted':true"),
        FAULT_AT("standby", "node2", "10s", "")});
    CU_ASSERT(returns_at(10 + 30 + 1));
}

/* Quorum is lost at 12 s, and is back long before the stop has ended. */
static void test_stop_without_quorum(void)
{
    begin((struct setup){
        .roles = ROLE("web", "node1", "'stop':'10m','start':'1s'"),
        "{'kind':'crash','nodes':['node2','node3','node4'],'at':'10s','repair':'5s'}"});
    CU_ASSERT(!is_available_at(12.1) && node_at(200, 0).quorate);
    CU_ASSERT(returns_at(12 + 600 + 1));
}

static void test_shutdown_waits_for_detection(void)
{
    begin((struct setup){.roles = WEB(""), CRASH1 "," FAULT_AT("power_off", "node2", "11s", "")});
    CU_ASSERT(node_at(21.9, 1).power == SIM_SHUTDOWN && node_at(22.1, 1).power == SIM_OFF);
}

static void test_clients_stay_with_the_winner(void)
{
    static const char pair[] =
        "{'caucus':1,'cluster':{'name':'c','quorum':{'two_node':true}},'sites':[{'name':'a'},{'"
        "name':'b'}],"
        "'nodes':[{'name':'node1','site':'a'},{'name':'node2','site':'b','fencing_delay':'8s'}],"
        "'roles':[{'name':'web','node':'node2'}],'faults':[{'kind':'partition','sites':['a'],'at':'"
        "10s'}],"
        "'coordinators':[{'name':'c','start':'20d'}]}";

    begin_scenario(pair);
    CU_ASSERT(is_available_at(10.1) && is_available_at(30) && !node_at(30, 0).running);
}

/* Returns when four guests, which take 20 s each, have left node1 after its standby at 10 s. */
static unsigned drained_at(const char *cluster)
{
    unsigned seconds = 10;

    begin((struct setup){.roles = "{'count':4,'name':'vm%','node':'node1','migrate':'20s'}",
                         FAULT_AT("standby", "node1", "10s", ""),
                         .cluster = cluster});
    while (seconds < 1000 && node_at(seconds + 0.5, 0).roles > 0) {
        seconds++;
    }
    return seconds;
}

static void test_migration_limit(void)
{
    CU_ASSERT_EQUAL(drained_at(",'migration_limit':1"), 10 + 4 * 20);
    CU_ASSERT_EQUAL(drained_at(""), 10 + 2 * 20);
    CU_ASSERT_EQUAL(drained_at(",'migration_limit':4"), 10 + 20);
}

static const struct unit_test tests[] = {
    {"fencing waits for an action in progress", test_fencing_waits_for_an_action},
    {"an action delays the recovery of other services", test_an_action_delays_other_recovery},
    {"only stops go on while a node awaits fencing", test_only_stops_go_on_before_fencing},
    {"what fencing needs", test_what_fencing_needs},
    {"how failed fencing ends", test_how_failed_fencing_ends},
    {"fencing is retried when the power returns", test_fencing_is_retried},
    {"serial fencing", test_serial_fencing},
    {"a failed stop is fenced", test_failed_stop_is_fenced},
    {"a failed stop is blocked", test_failed_stop_is_blocked},
    {"on_fail of a start", test_failed_start},
    {"on_fail of a monitor", test_failed_monitor},
    {"a failed promotion", test_failed_promotion},
    {"a failed demotion", test_failed_demotion},
    {"a promotion waits for the starts of other replicas", test_promotion_waits_for_starts},
    {"a replica's slow stop delays the start of other services", test_slow_stop_of_a_replica},
    {"recovery waits for the stops that a loss of quorum began", test_stop_without_quorum},
    {"a shutdown waits until a loss is noticed", test_shutdown_waits_for_detection},
    {"in a fence race, the clients stay with the winner", test_clients_stay_with_the_winner},
    {"migration_limit", test_migration_limit},
};

int main(void)
{
    int status = UNIT_MAIN("world recovery", tests);

    end();
    return status;
}
