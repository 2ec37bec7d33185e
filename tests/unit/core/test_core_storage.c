/* Storage that is degraded or resyncs, against the puppet cluster [SPEC 1.3]. */
#include "tests/lib/puppet.h"
#include "tests/lib/unit.h"

#include <string.h>

static struct puppet p;

static void run(void)
{
    puppet_init(&p);
    puppet_start(&p);
    CU_ASSERT_TRUE(puppet_ended(&p));
}

static bool happened(const char *words)
{
    return puppet_happened(&p, words);
}

static bool degraded(struct puppet *puppet, const struct cau_action *action, uint8_t *code,
                     cau_msec *delay)
{
    (void)delay;
    cau_msec until = *(cau_msec *)puppet->ctx;
    if (action->kind == CAU_ACT_SUSPEND && action->node == 0 && puppet->now < until) {
        *code = CAU_RC_DEGRADED;
    }
    return true;
}

/* SPEC 1.3: a suspend refused for degraded storage is repeated until its time is over; no retry. */
static void storage_suspend(void)
{
    cau_msec until = 0;
    puppet_default(&p, 3);
    until = p.now + 1200000;
    p.pull = degraded;
    p.ctx = &until;
    run();
    CU_ASSERT_EQUAL(p.results[0].status, CAU_STATUS_SUCCEEDED);
    CU_ASSERT_EQUAL(p.results[0].attempt, 1);
    puppet_done(&p);
    puppet_default(&p, 3);
    p.plan.policy.max_retries_per_node = 0;
    until = p.now + 86400000;
    p.pull = degraded;
    p.ctx = &until;
    run();
    CU_ASSERT_EQUAL(p.results[0].status, CAU_STATUS_FAILED);
    CU_ASSERT_EQUAL(p.results[0].why, CAU_WHY_SUSPEND_TIMEOUT);
    CU_ASSERT_FALSE(happened("install0"));
    puppet_done(&p);
}

/* SPEC 1.3: storage repair is waited for, then the update goes on. */
static void storage_repair(void)
{
    puppet_default(&p, 3);
    p.facts[0].storage_ok = false;
    puppet_init(&p);
    puppet_event(&p, CAU_EV_START);
    puppet_run(&p, p.now + 60000);
    CU_ASSERT_EQUAL(puppet_state(&p, 0), CAU_NODE_WAITING_FOR_STORAGE);
    puppet_run(&p, p.now + p.plan.policy.storage_repair_timeout_ms - 60000);
    CU_ASSERT_EQUAL(puppet_state(&p, 0), CAU_NODE_WAITING_FOR_STORAGE);
    puppet_run(&p, p.now + 40000);
    CU_ASSERT_TRUE(happened("suspend0"));
    puppet_done(&p);
}

/* SPEC 1.3: the time for it is one for all of a node's attempts, and is over to the moment. */
static void storage_suspend_in_all(void)
{
    cau_msec until = 0;
    puppet_default(&p, 3);
    p.plan.policy.suspend_timeout_ms = 1200000;
    until = p.now + 86400000;
    p.pull = degraded;
    p.ctx = &until;
    run();
    CU_ASSERT_EQUAL(p.results[0].status, CAU_STATUS_FAILED);
    CU_ASSERT_EQUAL(p.results[0].why, CAU_WHY_SUSPEND_TIMEOUT);
    CU_ASSERT_EQUAL(p.results[0].attempt, 1);
    CU_ASSERT_EQUAL(p.results[0].suspended_ms, 0);
    cau_msec took = p.results[0].at - (p.cluster.at - p.cluster.run_ms);
    CU_ASSERT_TRUE(took >= 1200000 && took < 1200000 + 60000);
    CU_ASSERT_EQUAL(p.results[1].status, CAU_STATUS_SUCCEEDED);
    puppet_done(&p);
}

static bool resync(struct puppet *puppet, const struct cau_action *action, uint8_t *code,
                   cau_msec *delay)
{
    (void)code;
    (void)delay;
    if (action->kind == CAU_ACT_RESTART && action->node == 0) {
        puppet->facts[0].storage_ok = false;
    }
    return true;
}

/* SPEC 1.3: a node that came back and resyncs holds up the next one's drain. */
static void storage_after_return(void)
{
    puppet_default(&p, 3);
    p.pull = resync;
    puppet_init(&p);
    puppet_event(&p, CAU_EV_START);
    while (!happened("resume0")) {
        puppet_run(&p, p.now + 1000);
    }
    puppet_run(&p, p.now + 1800000);
    CU_ASSERT_EQUAL(puppet_state(&p, 0), CAU_NODE_SUCCEEDED);
    CU_ASSERT_EQUAL(puppet_state(&p, 1), CAU_NODE_WAITING_FOR_STORAGE);
    CU_ASSERT_FALSE(happened("suspend1"));
    p.facts[0].storage_ok = true;
    puppet_view(&p);
    puppet_run(&p, p.now + 5000);
    CU_ASSERT_TRUE(happened("suspend1"));
    puppet_done(&p);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"suspend while storage is degraded", storage_suspend},
        {"suspend while storage is degraded, in all", storage_suspend_in_all},
        {"storage repair", storage_repair},
        {"storage after a return", storage_after_return},
    };
    return UNIT_MAIN("core storage", tests);
}
