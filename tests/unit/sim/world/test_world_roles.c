/* The simulated cluster without a core: roles that are drained, and what comes back. */
#include "tests/lib/rig.h"
#include "tests/lib/unit.h"

static struct rig rig; /* large; each test makes it anew */

static void test_drain_and_failback(void)
{
    uint64_t suspend, resume;

    rig_init(&rig, 3);
    for (uint32_t i = 0; i < 4; i++) {
        rig_role(&rig, 1)->size = i == 0 ? 500000000 : 0;
    }
    rig_role(&rig, 0)->promoted = true;
    rig_begin(&rig, 1);
    rig_until(&rig, SEC(1));
    CU_ASSERT_EQUAL(rig.facts[0][1].roles, 4);
    CU_ASSERT_EQUAL(rig.facts[0][0].roles_promoted, 1);
    suspend = rig_do(&rig, 0, CAU_ACT_SUSPEND, 1, CAU_PAUSE_AUTO);
    rig_until(&rig, SEC(2));
    CU_ASSERT_EQUAL(rig.facts[0][1].standby, CAU_STANDBY_OURS);
    CU_ASSERT_FALSE(rig.view[0].idle);
    CU_ASSERT_EQUAL(rig_code(&rig, suspend), -1);
    rig_until(&rig, SEC(30));
    CU_ASSERT_EQUAL(rig_code(&rig, suspend), CAU_RC_OK);
    CU_ASSERT_EQUAL(rig.facts[0][1].roles, 0);
    CU_ASSERT_EQUAL(rig.facts[0][1].roles_away, 4);
    CU_ASSERT_TRUE(rig.view[0].idle);
    /* Three by stop and start (1 s and 2 s), two at a time beside a migration of 5 s. */
    CU_ASSERT(rig.results[suspend].at > SEC(6) && rig.results[suspend].at < SEC(12));
    resume = rig_do(&rig, 0, CAU_ACT_RESUME, 1, CAU_FAILBACK_IMMEDIATE);
    rig_until(&rig, SEC(60));
    CU_ASSERT_EQUAL(rig_code(&rig, resume), CAU_RC_OK);
    for (uint32_t i = 0; i < 5; i++) {
        CU_ASSERT_EQUAL(rig_role_now(&rig, i).node, i < 4 ? 1 : 0);
        CU_ASSERT_EQUAL(rig_role_now(&rig, i).state, SIM_ROLE_RUNNING);
    }
    CU_ASSERT_EQUAL(rig.facts[0][1].roles_away, 0);
    CU_ASSERT_EQUAL(rig.facts[0][1].standby, CAU_STANDBY_NO);
    rig_end(&rig);
}

static uint32_t node_after_failback(uint8_t failback, bool promoted, sim_nsec wait)
{
    uint32_t node;

    rig_init(&rig, 3);
    rig_role(&rig, 1)->promoted = promoted;
    rig_begin(&rig, 1);
    rig_do(&rig, 0, CAU_ACT_SUSPEND, 1, CAU_PAUSE_AUTO);
    rig_until(&rig, SEC(20));
    rig_do(&rig, 0, CAU_ACT_RESUME, 1, failback);
    rig_until(&rig, SEC(20) + wait);
    node = rig_role_now(&rig, 0).node;
    CU_ASSERT_EQUAL(rig.facts[0][1].roles_away, 0);
    rig_end(&rig);
    return node;
}

/* An address goes with its database: there, and back only if that goes back. */
static void test_failback_together(void)
{
    for (uint8_t mode = CAU_FAILBACK_IMMEDIATE; mode <= CAU_FAILBACK_KEEP_PROMOTED; mode++) {
        rig_init(&rig, 4);
        rig_role(&rig, 1)->with_promoted = true;
        rig_role(&rig, 1)->promoted = true;
        rig_role(&rig, 0);
        rig_role(&rig, 2); /* so that they would be spread */
        rig_begin(&rig, 1);
        rig_do(&rig, 0, CAU_ACT_SUSPEND, 1, CAU_PAUSE_AUTO);
        rig_until(&rig, SEC(30));
        CU_ASSERT_EQUAL(rig_role_now(&rig, 1).node, 3);
        CU_ASSERT_EQUAL(rig_role_now(&rig, 0).node, 3);
        CU_ASSERT_EQUAL(rig.facts[0][1].roles, 0);
        rig_do(&rig, 0, CAU_ACT_RESUME, 1, mode);
        rig_until(&rig, SEC(2000));
        bool home = mode == CAU_FAILBACK_IMMEDIATE || mode == CAU_FAILBACK_POLICY;
        CU_ASSERT_EQUAL(rig_role_now(&rig, 1).node, home ? 1 : 3);
        CU_ASSERT_EQUAL(rig_role_now(&rig, 0).node, home ? 1 : 3);
        CU_ASSERT_EQUAL(rig.facts[0][1].roles_away, 0);
        rig_end(&rig);
    }
}

static void test_failback_modes(void)
{
    CU_ASSERT_EQUAL(node_after_failback(CAU_FAILBACK_IMMEDIATE, false, SEC(10)), 1);
    CU_ASSERT_EQUAL(node_after_failback(CAU_FAILBACK_IMMEDIATE, true, SEC(10)), 1);
    CU_ASSERT_EQUAL(node_after_failback(CAU_FAILBACK_NONE, false, SEC(2000)), 0);
    CU_ASSERT_EQUAL(node_after_failback(CAU_FAILBACK_POLICY, false, SEC(10)), 0);
    CU_ASSERT_EQUAL(node_after_failback(CAU_FAILBACK_POLICY, false, SEC(2000)), 1);
    /* a primary is interrupted once: it stays where it went, and is not counted as away */
    CU_ASSERT_EQUAL(node_after_failback(CAU_FAILBACK_KEEP_PROMOTED, false, SEC(10)), 1);
    CU_ASSERT_EQUAL(node_after_failback(CAU_FAILBACK_KEEP_PROMOTED, true, SEC(2000)), 0);
}

static void test_immovable(void)
{
    uint64_t id;

    rig_init(&rig, 3);
    rig_role(&rig, 1)->movable = false;
    rig_role(&rig, 1);
    rig_begin(&rig, 1);
    id = rig_do(&rig, 0, CAU_ACT_SUSPEND, 1, CAU_PAUSE_AUTO);
    rig_until(&rig, SEC(20));
    CU_ASSERT_EQUAL(rig_code(&rig, id), CAU_RC_REFUSED); /* before the other one has moved */
    CU_ASSERT_EQUAL(rig.facts[0][1].roles, 2);
    id = rig_do(&rig, 0, CAU_ACT_SUSPEND, 1, CAU_PAUSE_AND_DRAIN);
    rig_until(&rig, SEC(40));
    CU_ASSERT_EQUAL(rig_code(&rig, id), CAU_RC_OK);
    CU_ASSERT_EQUAL(rig_role_now(&rig, 0).state, SIM_ROLE_OFF);
    id = rig_do(&rig, 0, CAU_ACT_RESUME, 1, CAU_FAILBACK_IMMEDIATE);
    rig_until(&rig, SEC(60));
    CU_ASSERT_EQUAL(rig_code(&rig, id), CAU_RC_OK);
    CU_ASSERT_EQUAL(rig_role_now(&rig, 0).state, SIM_ROLE_RUNNING);
    CU_ASSERT_EQUAL(rig_role_now(&rig, 0).node, 1);
    CU_ASSERT_EQUAL(rig_role_now(&rig, 1).node, 1);
    rig_end(&rig);
}

static void test_no_drain(void)
{
    uint64_t id;

    rig_init(&rig, 3);
    rig_role(&rig, 1);
    rig_begin(&rig, 1);
    id = rig_do(&rig, 0, CAU_ACT_SUSPEND, 1, CAU_PAUSE_NO_DRAIN);
    rig_until(&rig, SEC(2));
    CU_ASSERT_EQUAL(rig_code(&rig, id), CAU_RC_OK);
    CU_ASSERT_TRUE(rig.facts[0][1].maintenance);
    CU_ASSERT_EQUAL(rig.facts[0][1].standby, CAU_STANDBY_OURS);
    CU_ASSERT_EQUAL(rig_role_now(&rig, 0).node, 1);
    rig_do(&rig, 0, CAU_ACT_RESTART, 1, 0);
    rig_until(&rig, SEC(90));
    CU_ASSERT_NOT_EQUAL(rig_role_now(&rig, 0).state, SIM_ROLE_RUNNING); /* nobody manages it */
    id = rig_do(&rig, 0, CAU_ACT_RESUME, 1, CAU_FAILBACK_IMMEDIATE);
    rig_until(&rig, SEC(110));
    CU_ASSERT_EQUAL(rig_code(&rig, id), CAU_RC_OK);
    CU_ASSERT_EQUAL(rig_role_now(&rig, 0).node, 1);
    rig_end(&rig);
}

static void test_degraded_storage(void)
{
    uint64_t id;

    rig_init(&rig, 3);
    rig.scenario.storage_resync = (struct scenario_dist){.law = LAW_FIXED, .a = SEC(100)};
    rig_begin(&rig, 1);
    rig_do(&rig, 0, CAU_ACT_RESTART, 1, 0);
    rig_until(&rig, SEC(80));
    CU_ASSERT_FALSE(rig.facts[0][1].storage_ok);
    id = rig_do(&rig, 0, CAU_ACT_SUSPEND, 1, CAU_PAUSE_AUTO);
    rig_until(&rig, SEC(81));
    CU_ASSERT_EQUAL(rig_code(&rig, id), CAU_RC_DEGRADED);
    CU_ASSERT_EQUAL(rig.facts[0][1].standby, CAU_STANDBY_NO);
    rig_until(&rig, SEC(180));
    CU_ASSERT_TRUE(rig.facts[0][1].storage_ok);
    rig_end(&rig);
}

/* --- The agent and updates
 * -------------------------------------------------------------------------------- */

static const struct unit_test tests[] = {
    {"drain and failback restore the placement", test_drain_and_failback},
    {"failback of roles that belong together", test_failback_together},
    {"failback: immediate, none, policy", test_failback_modes},
    {"a role that cannot move", test_immovable},
    {"suspended without drain", test_no_drain},
    {"degraded storage refuses a suspend", test_degraded_storage},
};

int main(void)
{
    return UNIT_MAIN("world, roles", tests);
}
