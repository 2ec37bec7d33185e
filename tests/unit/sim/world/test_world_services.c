/* The simulated cluster without a core: services, the what-if before a drain, and the facts. */
#include "tests/lib/rig.h"
#include "tests/lib/unit.h"

static struct rig rig; /* large; each test makes it anew */

static sim_nsec now(void)
{
    return sim_world_now(rig.stage.world);
}

static void wait_for(double seconds)
{
    rig_until(&rig, now() + SEC(seconds));
}

static const struct cau_result *act(enum cau_action_kind kind, uint32_t node, uint8_t mode,
                                    double seconds)
{
    uint64_t id = rig_do(&rig, 0, kind, node, mode);

    wait_for(seconds);
    CU_ASSERT_NOT_EQUAL(rig_code(&rig, id), -1);
    return &rig.results[id].result;
}

static const struct cau_result *drain(uint32_t node)
{
    return act(CAU_ACT_SUSPEND, node, CAU_PAUSE_AUTO, 30);
}

static struct sim_service_truth service(uint32_t index)
{
    struct sim_service_truth truth;

    sim_world_service(rig.stage.world, index, &truth);
    return truth;
}

static bool is_refused(uint32_t node, enum cau_reason why, uint32_t index)
{
    const struct cau_result *result = act(CAU_ACT_SUSPEND, node, CAU_PAUSE_AUTO, 0.5);

    return result->code == CAU_RC_REFUSED && result->why == why &&
           result->service == rig.services[index].id &&
           rig_node(&rig, node).standby == CAU_STANDBY_NO;
}

/* Role 0 is the address; roles 1 and 2 are service 1, on nodes 0 and 1. */
static void database(sim_nsec catch_up, bool probed)
{
    rig_init(&rig, 3);
    rig_role(&rig, 0)->with_promoted = true;
    struct scenario_role *replica = rig_role(&rig, 0);

    replica->catch_up.a = catch_up;
    replica->probed = probed;
    rig_instances(&rig, 2, true);
}

static void test_switchover(void)
{
    database(0, false);
    rig_begin(&rig, 1);
    CU_ASSERT(service(1).spare && service(1).node == 0);
    rig_do(&rig, 0, CAU_ACT_SUSPEND, 0, CAU_PAUSE_AUTO);
    wait_for(0.5); /* the address stops */
    CU_ASSERT(!service(0).up && service(1).up);
    wait_for(1); /* the demotion */
    CU_ASSERT(!service(1).up && service(1).running == 2 && !service(1).failed);
    wait_for(2); /* the stop, and then the promotion */
    CU_ASSERT(!service(1).up && service(1).running == 1);
    CU_ASSERT_NOT_EQUAL(rig.facts[0][0].service_down, 0);
    wait_for(1);
    CU_ASSERT(service(1).up && service(1).node == 1 && !service(1).spare && !service(0).up);
    wait_for(2);
    CU_ASSERT_EQUAL(service(0).node, 1);
    CU_ASSERT_EQUAL(rig.facts[0][0].service_down, 0);
    CU_ASSERT_EQUAL(rig.facts[0][0].monitor_ms, 10000);
    CU_ASSERT_EQUAL(rig.facts[0][1].roles_promoted, 1);
    CU_ASSERT_EQUAL(act(CAU_ACT_RESUME, 0, CAU_FAILBACK_IMMEDIATE, 60)->code, CAU_RC_OK);
    CU_ASSERT(service(1).node == 0 && service(0).node == 0 && service(1).spare);
    rig_end(&rig);
}

static void test_catching_up(void)
{
    for (int probed = 0; probed < 2; probed++) {
        database(SEC(100), probed);
        rig_begin(&rig, 1);
        drain(1);
        CU_ASSERT(is_refused(0, CAU_WHY_SERVICE_WOULD_STOP, 1));
        act(CAU_ACT_RESUME, 1, CAU_FAILBACK_LATER, 5);
        CU_ASSERT(is_refused(0, probed ? CAU_WHY_REPLICA_BEHIND : CAU_WHY_NOTHING_TO_PROMOTE, 1));
        wait_for(10);
        CU_ASSERT(is_refused(0, probed ? CAU_WHY_REPLICA_BEHIND : CAU_WHY_NOTHING_TO_PROMOTE, 1));
        CU_ASSERT_EQUAL(rig.facts[0][1].service_short, 0);
        CU_ASSERT_EQUAL(rig.facts[0][1].replica_short, rig.services[1].id);
        wait_for(90); /* in sync; without the probe the score has yet to follow */
        CU_ASSERT(service(1).spare);
        CU_ASSERT_EQUAL(rig.facts[0][1].replica_short, probed ? 0 : rig.services[1].id);
        wait_for(10);
        CU_ASSERT_EQUAL(rig.facts[0][1].replica_short, 0);
        CU_ASSERT_EQUAL(drain(0)->code, CAU_RC_OK);
        rig_end(&rig);
    }
}

static void test_stale_score(void)
{
    database(SEC(100), false);
    rig_begin(&rig, 1);
    act(CAU_ACT_SUSPEND, 1, CAU_PAUSE_AUTO, 2);
    act(CAU_ACT_RESUME, 1, CAU_FAILBACK_LATER, 3);
    CU_ASSERT(service(1).ready == 2 && !service(1).spare);
    wait_for(6);
    CU_ASSERT_EQUAL(service(1).ready, 1);
    rig_end(&rig);
}

static void test_rival(void)
{
    database(0, false);
    rig_begin(&rig, 1);
    sim_world_set_rival(rig.stage.world, 0);
    drain(1);
    CU_ASSERT_EQUAL(drain(0)->code, CAU_RC_OK);
    CU_ASSERT(!service(1).up && rig.facts[0][0].service_down == 0);
    rig_end(&rig);
}

/* The loss of a node that had an instance excuses that one. */
static void test_allowance(void)
{
    for (uint32_t lost = 2; lost < 4; lost++) {
        rig_init(&rig, 5);
        rig_role(&rig, 0);
        rig_instances(&rig, 3, false);
        rig_fault(&rig, FAULT_POWER_OFF, SEC(40), &lost, 1);
        rig_begin(&rig, 1);
        drain(0);
        wait_for(30);
        CU_ASSERT_EQUAL(rig.facts[0][0].service_short, rig.services[0].id);
        act(CAU_ACT_RESUME, 0, CAU_FAILBACK_LATER, 10);
        CU_ASSERT_EQUAL(service(0).running, lost == 2 ? 2 : 3);
        CU_ASSERT_EQUAL(rig.facts[0][0].service_short, 0);
        rig_end(&rig);
    }
}

static void test_bad_update(void)
{
    uint32_t broken = 0;

    rig_init(&rig, 3);
    rig_role(&rig, 0)->migrate = SEC(5);
    struct scenario_update *update = rig_update(&rig, "bad", 0, false);

    update->breaks = &broken;
    update->break_count = 1;
    rig_begin(&rig, 1);
    drain(0);
    act(CAU_ACT_STAGE, 0, 0, 1);
    act(CAU_ACT_INSTALL, 0, CAU_INSTALL_PLAIN, 30);
    act(CAU_ACT_RESUME, 0, CAU_FAILBACK_LATER, 30);
    CU_ASSERT(rig.facts[0][0].service_failed == 0 && rig.facts[0][0].roles_away == 1);
    CU_ASSERT_EQUAL(act(CAU_ACT_RESUME, 0, CAU_FAILBACK_KEEP_PROMOTED, 30)->code, CAU_RC_OK);
    CU_ASSERT_EQUAL(rig.facts[0][0].service_failed, rig.services[0].id);
    CU_ASSERT(service(0).node == 1 && rig.facts[0][0].roles_away == 0);
    CU_ASSERT_EQUAL(rig.happened[SIM_START_FAILED], 1);
    drain(0); /* a new note excuses it */
    CU_ASSERT_EQUAL(rig.facts[0][0].service_failed, 0);
    rig_end(&rig);
}

static void test_waiting(void)
{
    uint32_t both[] = {0, 1};

    rig_init(&rig, 5);
    struct scenario_role *role = rig_role(&rig, 0);

    role->nodes = both;
    role->node_count = 2;
    rig_fault(&rig, FAULT_CRASH, SEC(70), &both[1], 1);
    rig_begin(&rig, 1);
    drain(0);
    drain(2);
    CU_ASSERT(is_refused(1, CAU_WHY_SERVICE_WOULD_STOP, 0));
    CU_ASSERT_EQUAL(rig.facts[0][0].service_waiting, 0);
    wait_for(20);
    CU_ASSERT(service(0).failed);
    CU_ASSERT_EQUAL(rig.facts[0][0].service_waiting, rig.services[0].id);
    CU_ASSERT_EQUAL(rig.facts[0][2].service_waiting, 0);
    rig_end(&rig);
}

/* The scheduler's answer to node 0's standby stops a role of node 1, unless that may stop. */
static void test_placement(void)
{
    static const uint32_t before[] = {0, 1}, after[] = {1, CAU_NO_NODE};
    static char *names[] = {"guest"};
    uint32_t out = 0;
    struct scenario_place places[] = {{.at = before}, {.at = after}};
    struct scenario_move move = {.to = 1, .out = &out, .out_count = 1, .failback = CAU_NO_NODE};

    rig_init(&rig, 3);
    rig_role(&rig, 0);
    rig_role(&rig, 1)->parent = names[0];
    rig.scenario.places = places;
    rig.scenario.place_count = 2;
    rig.scenario.moves = &move;
    rig.scenario.move_count = 1;
    rig_begin(&rig, 1);
    CU_ASSERT(is_refused(0, CAU_WHY_SERVICE_WOULD_STOP, 1));
    rig.coordinators[0].options.may_stop = names;
    rig.coordinators[0].options.may_stop_count = 1;
    CU_ASSERT_EQUAL(drain(0)->code, CAU_RC_OK);
    CU_ASSERT(!service(1).up && rig.facts[0][0].service_down == 0);
    CU_ASSERT_EQUAL(rig.facts[0][0].service_waiting, 0);
    CU_ASSERT_EQUAL(rig.facts[0][0].service_short, rig.services[1].id);
    rig_end(&rig);
}

static void test_stack_stop(void)
{
    rig_init(&rig, 3);
    rig_update(&rig, "pacemaker", 0, false)->fate = FATE_FAILS;
    rig_begin(&rig, 1);
    drain(2);
    act(CAU_ACT_STAGE, 2, 0, 1);
    rig_do(&rig, 0, CAU_ACT_INSTALL, 2, CAU_INSTALL_STACK_STOPPED);
    wait_for(10);
    const struct cau_node_facts *facts = &rig.facts[0][2];

    CU_ASSERT(!facts->member && facts->clean && facts->busy && facts->startup_done);
    CU_ASSERT_EQUAL(rig.view[0].votes.total, 2);
    sim_world_ended(rig.stage.world, 0, true);
    wait_for(20);
    CU_ASSERT(rig_node(&rig, 2).quorate && !rig_node(&rig, 2).busy);
    CU_ASSERT_EQUAL(rig.happened[SIM_FENCED], 0);
    rig_end(&rig);
}

/* Node 1 has had its turn, and node 2 is in its own, when things break on node 1. */
static void test_facts_after_turn(void)
{
    static uint32_t broken[] = {0};
    uint32_t victim[] = {1};

    rig_init(&rig, 3);
    rig_role(&rig, 0);
    rig_instances(&rig, 3, false);
    struct scenario_update *update = rig_update(&rig, "bad", 0, false);
    const struct cau_node_facts *facts = &rig.facts[0][1];

    update->breaks = broken;
    update->break_count = 1;
    update->impairs = IMPAIRED_UNITS;
    update->impairs_for = SEC(1000);
    rig_fault(&rig, FAULT_POWER_OFF, SEC(200), victim, 1)->repair.a = SEC(20);
    rig_begin(&rig, 1);
    drain(1);
    act(CAU_ACT_RESUME, 1, CAU_FAILBACK_NONE, 30);
    drain(2);
    CU_ASSERT(facts->lacks == CAU_WHY_NONE && !facts->instance_lost && !facts->service_failed);
    act(CAU_ACT_STAGE, 1, 0, 1);
    act(CAU_ACT_INSTALL, 1, 0, 30);
    CU_ASSERT(facts->lacks != CAU_WHY_NONE && !facts->instance_lost);
    rig_until(&rig, SEC(2000));
    CU_ASSERT_EQUAL(facts->lacks, CAU_WHY_NONE);
    CU_ASSERT_EQUAL(facts->instance_lost, rig.services[0].id);
    CU_ASSERT_EQUAL(facts->service_failed, rig.services[0].id);
    rig_end(&rig);
}

static const struct unit_test tests[] = {
    {"a switchover, and back", test_switchover},
    {"a replica catches up", test_catching_up},
    {"a score lags behind", test_stale_score},
    {"nothing is guarded for a rival", test_rival},
    {"instances of nodes that have left", test_allowance},
    {"a bad update bans the node", test_bad_update},
    {"a service waits for a node", test_waiting},
    {"a drain that stops a role elsewhere", test_placement},
    {"an installation with the stack stopped", test_stack_stop},
    {"a node's facts stay current after its turn", test_facts_after_turn},
};

int main(void)
{
    return UNIT_MAIN("world_services", tests);
}
