/* The simulated cluster without a core: how long clients lack a service after a fault. In the rig,
 * a loss is noticed after 2.2 s, fencing takes 5 s, and here a start takes 1 s. */
#include "tests/lib/rig.h"
#include "tests/lib/unit.h"

static struct rig rig;
static uint32_t host[] = {0}, others[] = {1, 2};

/* One service on node 0, and a lasting fault at 10 s. */
static struct scenario_fault *prepare(uint32_t nodes, enum scenario_fault_kind kind,
                                      uint32_t *targets, uint32_t count)
{
    rig_init(&rig, nodes);
    rig_role(&rig, 0)->start = SEC(1);
    struct scenario_fault *fault = rig_fault(&rig, kind, SEC(10), targets, count);

    fault->repair.a = fault->lasts.a = SIM_NEVER;
    return fault;
}

static struct sim_service_truth service_at(double seconds)
{
    struct sim_service_truth state;

    rig_until(&rig, SEC(seconds));
    sim_world_service(rig.stage.world, 0, &state);
    return state;
}

static bool is_down_for(double seconds)
{
    rig_begin(&rig, 1);
    bool right = service_at(9.9).available;
    unsigned events = rig.happened[SIM_SERVICE_CHANGED];

    right = right && !service_at(10.1).available && rig.happened[SIM_SERVICE_CHANGED] > events &&
            service_at(10.2).failed && !service_at(9.9 + seconds).available &&
            service_at(10.1 + seconds).available;
    rig_end(&rig);
    return right;
}

static void test_detection_is_downtime(void)
{
    static const enum scenario_fault_kind kinds[] = {FAULT_CRASH, FAULT_HANG, FAULT_ISOLATE};

    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        prepare(3, kinds[i], host, 1);
        rig.scenario.detection = SEC(66);
        CU_ASSERT(is_down_for(66 + 5 + 1));
    }
    prepare(3, FAULT_ISOLATE, host, 1)->lasts.a = SEC(1); /* the cluster never notices */
    CU_ASSERT(is_down_for(1));
    prepare(5, FAULT_CRASH, host, 1);
    rig_fault(&rig, FAULT_POWER_OFF, SEC(11), others, 1); /* a new membership, before the timeout */
    CU_ASSERT(is_down_for(8.2));
}

static void split_sites(uint32_t first_of_second, uint32_t nodes)
{
    struct scenario_fault *fault = prepare(nodes, FAULT_PARTITION, NULL, 0);

    rig_site(&rig, 1, first_of_second, nodes - first_of_second);
    fault->sites = host;
    fault->site_count = 1;
}

static void test_clients_are_with_the_majority(void)
{
    split_sites(1, 3);
    CU_ASSERT(is_down_for(8.2));
    split_sites(2, 3);
    rig_begin(&rig, 1);
    CU_ASSERT(service_at(11).available && service_at(15).available);
    rig_end(&rig);
}

static void test_delays(void)
{
    prepare(3, FAULT_CRASH, host, 1);
    rig.scenario.fencing = false;
    CU_ASSERT(is_down_for(3.2));
    prepare(3, FAULT_CRASH, host, 1);
    rig.scenario.decide_after = SEC(3);
    CU_ASSERT(is_down_for(2.2 + 3 + 5 + 1));
    prepare(3, FAULT_ISOLATE, host, 1)->lasts.a = SEC(3); /* it returns, and is lost again */
    CU_ASSERT(is_down_for(2.2 + 5 + 2.2 + 1));
    for (uint32_t nodes = 2; nodes <= 3; nodes++) {
        prepare(nodes, FAULT_CRASH, host, 1);
        rig.scenario.quorum.two_node = nodes == 2;
        rig.nodes[0].fencing_delay = SEC(20);
        rig.scenario.priority_delay = SEC(15);
        CU_ASSERT(is_down_for(nodes == 2 ? 43.2 : 28.2));
    }
    prepare(3, FAULT_CRASH, host, 1)->repair.a = SEC(100);
    rig.nodes[0].fencing_delay = SIM_NEVER;
    CU_ASSERT(is_down_for(100 + 60 + 3 + 1)); /* until it has booted and joined */
}

static void test_race_of_two_nodes(void)
{
    prepare(2, FAULT_ISOLATE, host, 1);
    rig.scenario.quorum.two_node = true;
    CU_ASSERT(is_down_for(8.2));
    split_sites(1, 2);
    rig.scenario.quorum.two_node = true;
    rig.nodes[1].fencing_delay = SEC(10);
    rig_begin(&rig, 1);
    CU_ASSERT_EQUAL(service_at(30).node, 1);
    rig_end(&rig);
}

static void test_action(void)
{
    for (int off = 0; off <= 1; off++) {
        prepare(3, FAULT_HANG, host, 1);
        rig.scenario.fencing_action = off ? FENCING_OFF : FENCING_REBOOT;
        rig_begin(&rig, 1);
        CU_ASSERT(service_at(200).available);
        CU_ASSERT_EQUAL(rig_node(&rig, 0).power, off ? SIM_OFF : SIM_ON);
        rig_end(&rig);
    }
}

static void test_loss_of_quorum(void)
{
    static const struct {
        uint8_t policy;
        unsigned watchdog, running, promoted, boots;
    } cases[] = {
        {NO_QUORUM_STOP, 0, 0, 0, 0},   {NO_QUORUM_FREEZE, 0, 1, 1, 0},
        {NO_QUORUM_IGNORE, 0, 1, 1, 0}, {NO_QUORUM_DEMOTE, 0, 1, 0, 0},
        {NO_QUORUM_FENCE, 0, 0, 0, 1},  {NO_QUORUM_FREEZE, 5, 0, 0, 1},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        prepare(3, FAULT_CRASH, others, 2);
        rig_instances(&rig, 3, true);
        rig.scenario.no_quorum_policy = cases[i].policy;
        rig.scenario.watchdog = SEC(cases[i].watchdog);
        rig_begin(&rig, 1);
        struct sim_service_truth state = service_at(600);

        CU_ASSERT_EQUAL(state.running, cases[i].running);
        CU_ASSERT_EQUAL(state.promoted, cases[i].promoted);
        CU_ASSERT_EQUAL(rig.happened[SIM_BOOTING], cases[i].boots);
        rig_end(&rig);
    }
}

static void test_only_ignore_recovers_without_quorum(void)
{
    prepare(2, FAULT_CRASH, host, 1);
    rig.scenario.no_quorum_policy = NO_QUORUM_IGNORE;
    CU_ASSERT(is_down_for(8.2));
    prepare(2, FAULT_CRASH, host, 1);
    rig.scenario.no_quorum_policy = NO_QUORUM_FREEZE;
    rig_begin(&rig, 1);
    CU_ASSERT(!service_at(600).available);
    rig_end(&rig);
}

static const struct unit_test tests[] = {
    {"detection is downtime", test_detection_is_downtime},
    {"clients are with the majority", test_clients_are_with_the_majority},
    {"fencing delays", test_delays},
    {"the race of two nodes", test_race_of_two_nodes},
    {"the fencing action", test_action},
    {"the loss of quorum", test_loss_of_quorum},
    {"only ignore recovers without quorum", test_only_ignore_recovers_without_quorum},
};

int main(void)
{
    return UNIT_MAIN("world_fencing", tests);
}
