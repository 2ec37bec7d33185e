/* Failed monitors, fail counts, and what an administrator does to resources. */
#include "core/util/owned.h"
#include "sim/run/run.h"
#include "tests/lib/unit.h"

#include <stdio.h>
#include <string.h>

#define SECOND INT64_C(1000000000)

/* Without these, no run starts while a test looks. */
#define NO_RUN    ",'coordinators':[{'name':'c','start':'20d'}]"
#define WEB(keys) "'roles':[{'name':'web','node':'node1'" keys "}]"
#define CLONE                                                                                      \
    "'roles':[{'count':3,'name':'w%','service':'web',"                                             \
    "'node':'node%','clone':true}]"
#define FAIL_AT(time) "{'kind':'failed_monitor','services':['web'],'at':'" time "'}"

static struct scenario *scenario;
static struct sim_play *simulation;

/* Starts a cluster of three nodes. In `keys`, ' stands for ". */
static void begin(const char *keys)
{
    CAU_OWNED char *text = xasprintf("{'caucus':1,'cluster':{'name':'c'},'nodes':3,%s}", keys);
    char *why = NULL;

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

static void end(void)
{
    sim_play_end(simulation, NULL);
    scenario_free(scenario);
}

/* Lets time pass, and returns the state of the first service. */
static struct sim_service_truth service_at(sim_nsec seconds)
{
    struct sim_service_truth service;

    sim_play_until(simulation, seconds * SECOND);
    sim_world_service(sim_play_world(simulation), 0, &service);
    return service;
}

static uint32_t fail_count(uint32_t node)
{
    return sim_world_fail_count(sim_play_world(simulation), 0, node);
}

/* Runs to the end, and returns the status of the last run. */
static struct cau_status_run finish(void)
{
    struct sim_outcome outcome;

    sim_play_on(simulation);
    sim_play_end(simulation, &outcome);
    CU_ASSERT_FALSE(outcome.did_not_end);
    struct cau_status_run status = outcome.coordinators[outcome.coordinator_count - 1].status;
    sim_outcome_done(&outcome);
    scenario_free(scenario);
    return status;
}

static void test_restart_in_place(void)
{
    begin(WEB("") NO_RUN ",'faults':[" FAIL_AT("10s") "," FAIL_AT("1d") "]");
    CU_ASSERT(service_at(9).available && fail_count(0) == 0);
    CU_ASSERT(!service_at(14).available && service_at(14).failed);
    CU_ASSERT(service_at(15).node == 0 && fail_count(0) == 1);
    CU_ASSERT(service_at(90000).node == 0 && fail_count(0) == 2);
    end();
}

static void test_threshold_and_timeout(void)
{
    begin(WEB(",'migration_threshold':2,'failure_timeout':'100s'") NO_RUN
          ",'faults':[" FAIL_AT("10s") "," FAIL_AT("90s") "]");
    CU_ASSERT_EQUAL(service_at(89).node, 0);
    CU_ASSERT_EQUAL(service_at(189).node, 1);
    CU_ASSERT_EQUAL(fail_count(0), 2); /* the timeout counts from the latest failure */
    CU_ASSERT_EQUAL(service_at(190).node, 1);
    CU_ASSERT_EQUAL(fail_count(0), 0);
    end();
}

static void test_counts_at_the_start(void)
{
    begin(WEB(",'failure_timeout':'100s'") NO_RUN
          ",'fail_counts':[{'services':['web'],'count':4,'age':'40s'}],"
          "'faults':[{'kind':'power_off','nodes':['node2'],'at':'1s','repair':'20s'}]");
    service_at(59);
    CU_ASSERT(fail_count(0) == 4 && fail_count(1) == 0 && fail_count(2) == 4);
    service_at(60);
    CU_ASSERT_EQUAL(fail_count(0), 0);
    end();
    begin(WEB("") ",'fail_counts':[{'services':['web']}],"
                  "'coordinators':[{'name':'c','start':'10s','cleanup':true}]");
    service_at(9);
    CU_ASSERT_EQUAL(fail_count(0), 1);
    service_at(10);
    CU_ASSERT_EQUAL(fail_count(0), 0);
    end();
}

static void test_failed_primary(void)
{
    begin("'roles':[{'name':'a','service':'web','node':'node1','promotable':true,'promoted':true},"
          "{'name':'b','service':'web','node':'node2','promotable':true}]" NO_RUN
          ",'faults':[{'kind':'failed_monitor','nodes':['node1'],'at':'10s'}]");
    CU_ASSERT_FALSE(service_at(11).available);
    struct sim_service_truth later = service_at(100);
    CU_ASSERT(later.running == 2 && later.promoted == 1 && fail_count(0) == 1);
    end();
}

static void test_no_monitor_in_maintenance(void)
{
    begin(WEB("") NO_RUN ",'faults':[{'kind':'maintenance','at':'1s'}," FAIL_AT("10s") "]");
    CU_ASSERT(service_at(11).available && fail_count(0) == 0);
    end();
}

static void test_unstable_update(void)
{
    begin(CLONE ",'updates':[{'id':'app','nodes':['node1'],'destabilizes':['web'],"
                "'failure_interval':'55s'},{'id':'fix','replaces':['app'],'appears':'1d'}],"
                "'coordinators':[{'name':'a'},"
                "{'name':'b','start':'2d','policy':{'allow_failing_services':true}}]");
    service_at(3600);
    uint32_t before = fail_count(0);
    service_at(7200);
    CU_ASSERT(fail_count(0) == before + 60 && fail_count(1) == 0);
    service_at(200000);
    before = fail_count(0);
    CU_ASSERT(service_at(300000).running == 3 && fail_count(0) == before);
    end();
}

static void test_failed_start_is_infinity(void)
{
    begin(CLONE ",'updates':[{'id':'app','breaks':['web']}]");
    service_at(3600);
    CU_ASSERT_EQUAL(fail_count(0), SCENARIO_INFINITY);
    end();
}

static void test_successor_repairs_failed_installation(void)
{
    begin("'updates':[{'id':'app','fate':'fails'},"
          "{'id':'fix','replaces':['app'],'appears':'1d','restart':true}],"
          "'coordinators':[{'name':'a'},{'name':'b','start':'2d'}]");
    CU_ASSERT_EQUAL(finish().status, CAU_STATUS_SUCCEEDED);
}

static void test_rollback_restores_only_the_previous_version(void)
{
    begin("'updates':[{'id':'v1','fails_gate':true},{'id':'v2','replaces':['v1'],'appears':'1d'},"
          "{'id':'v3','replaces':['v1','v2'],'appears':'3d'}],"
          "'coordinators':[{'name':'a'},{'name':'b','start':'2d'},{'name':'c','start':'4d'},"
          "{'name':'d','start':'5d','policy':{'rollback':true,'nodes':['node1']}}]");
    sim_play_on(simulation);
    CU_ASSERT_FALSE(sim_world_update_installed(sim_play_world(simulation), 0, 2));
    CU_ASSERT_FALSE(sim_world_update_harms(sim_play_world(simulation), 0, 0));
    end();
}

static void test_ban(void)
{
    const char ban[] = NO_RUN ",'faults':[{'kind':'ban','services':['web'],'nodes':['node1'],"
                              "'at':'10s','lasts':'90s'}]";
    CAU_OWNED char *single = xasprintf("%s%s", WEB(""), ban),
                   *clone = xasprintf("%s%s", CLONE, ban);

    begin(single);
    CU_ASSERT(service_at(20).node == 1 && sim_world_is_banned(sim_play_world(simulation), 0, 0));
    CU_ASSERT(service_at(200).node == 1 && !sim_world_is_banned(sim_play_world(simulation), 0, 0));
    end();
    begin(clone);
    CU_ASSERT(service_at(99).running == 2 && fail_count(0) == 0);
    CU_ASSERT_EQUAL(service_at(110).running, 3);
    end();
}

static void test_add_and_delete(void)
{
    begin(CLONE NO_RUN ",'faults':[{'kind':'add_resource','services':['web'],'at':'10s'}," FAIL_AT(
        "30s") ",{'kind':'delete_resource','services':['web'],'at':'60s'}]");
    CU_ASSERT(service_at(9).absent && service_at(9).running == 0);
    CU_ASSERT(service_at(59).running == 3 && fail_count(0) == 1);
    CU_ASSERT(service_at(70).absent && service_at(70).running == 0 && fail_count(0) == 0);
    CU_ASSERT_EQUAL(finish().status, CAU_STATUS_SUCCEEDED);
}

static void test_gates(void)
{
#define GATED(gate) ",'updates':[{'id':'app'}],'policy':{'gate':['" gate "']}"
#define OLD_COUNT   ",'fail_counts':[{'services':['web'],'nodes':['node3']}]"
    begin(CLONE OLD_COUNT GATED("healthy"));
    CU_ASSERT_EQUAL(finish().status, CAU_STATUS_SUCCEEDED);
    begin(CLONE OLD_COUNT GATED("fail-counts"));
    CU_ASSERT_NOT_EQUAL(finish().status, CAU_STATUS_SUCCEEDED);
    begin("'roles':[{'count':3,'name':'web%','service':'web','node':'node%','clone':true,"
          "'migration_threshold':1}]" OLD_COUNT GATED("healthy"));
    CU_ASSERT_NOT_EQUAL(finish().status, CAU_STATUS_SUCCEEDED);
}

static void test_runs_years_apart(void)
{
    begin("'updates':[{'id':'a'},{'id':'b','appears':'40d'}],"
          "'coordinators':[{'name':'a','start':'31d'},{'name':'b','start':'1100d'}]");
    CU_ASSERT_EQUAL(finish().status, CAU_STATUS_SUCCEEDED);
}

static const struct unit_test tests[] = {
    {"a failed service is restarted in place", test_restart_in_place},
    {"migration threshold and failure timeout", test_threshold_and_timeout},
    {"fail counts at the start, and what clears them", test_counts_at_the_start},
    {"a failed primary", test_failed_primary},
    {"no monitor fails in maintenance mode", test_no_monitor_in_maintenance},
    {"an update that destabilizes a service", test_unstable_update},
    {"a failed start counts as INFINITY", test_failed_start_is_infinity},
    {"a later version repairs a failed installation", test_successor_repairs_failed_installation},
    {"a rollback restores only the previous version",
     test_rollback_restores_only_the_previous_version},
    {"a ban", test_ban},
    {"an added and a deleted resource", test_add_and_delete},
    {"the gates healthy and fail-counts", test_gates},
    {"runs that are years apart", test_runs_years_apart},
};

int main(void)
{
    return UNIT_MAIN("world, failures", tests);
}
