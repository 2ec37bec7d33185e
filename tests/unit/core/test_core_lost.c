/* Restarts that end otherwise than planned, against the puppet cluster: the node does not come
 * back, comes back late, or never went. */
#include "tests/lib/puppet.h"
#include "tests/lib/unit.h"

#include <string.h>

#define MINUTE 60000

static struct puppet p;

static bool happened(const char *words)
{
    return puppet_happened(&p, words);
}

/* What becomes of restarts: from the node `first` on they go off, and come back after `after`. */
struct fate {
    uint32_t first;
    cau_msec after;  /* CAU_NEVER: they do not */
    bool stays;      /* or it never goes */
    bool falls_back; /* to its old kernel */
};

static bool restart_ends(struct puppet *puppet, const struct cau_action *action, uint8_t *code,
                         cau_msec *delay)
{
    const struct fate *fate = puppet->ctx;
    (void)code;
    (void)delay;
    if (action->kind != CAU_ACT_RESTART || action->node < fate->first) {
        puppet->no_effects = false;
        return true;
    }
    puppet->no_effects = true; /* the answer is OK all the same */
    puppet->facts[action->node].kernel_failed = fate->falls_back;
    if (!fate->stays) {
        puppet_later(puppet, 10000, PUPPET_DOWN, action->node);
    }
    if (fate->after != CAU_NEVER) {
        puppet_later(puppet, fate->after, PUPPET_UP, action->node);
        puppet_later(puppet, fate->after + 10000, PUPPET_STARTED, action->node);
    }
    return true;
}

static void run(struct fate *fate, uint32_t nodes, uint32_t may_be_lost)
{
    puppet_default(&p, nodes);
    p.plan.policy.max_retries_per_node = 0;
    p.plan.policy.max_failed_nodes = nodes - 1;
    p.plan.policy.max_lost_nodes = may_be_lost;
    p.pull = restart_ends;
    p.ctx = fate;
    puppet_init(&p);
    puppet_start(&p);
    CU_ASSERT_TRUE(puppet_ended(&p));
}

/* SPEC 5.10: one more than the limit ends the run, however many nodes there are and may fail. */
static void too_many_are_lost(void)
{
    for (uint32_t limit = 0; limit <= 2; limit++) {
        struct fate fate = {.after = CAU_NEVER};
        run(&fate, 9, limit);
        CU_ASSERT_EQUAL(p.actions[CAU_ACT_RESTART], limit + 1);
        CU_ASSERT_EQUAL(p.actions[CAU_ACT_SUSPEND], limit + 1);
        CU_ASSERT_EQUAL(p.cluster.status, CAU_STATUS_FAILED);
        CU_ASSERT_EQUAL(p.cluster.why, CAU_WHY_MAX_LOST_NODES_EXCEEDED);
        CU_ASSERT_EQUAL(p.results[limit].why, CAU_WHY_REBOOT_TIMEOUT);
        CU_ASSERT_TRUE(p.results[limit].left_suspended);
        CU_ASSERT_FALSE(p.results[limit].restart_pending); /* it went for it */
        CU_ASSERT_EQUAL(p.results[limit + 1].why, CAU_WHY_MAX_LOST_NODES_EXCEEDED);
        puppet_done(&p);
    }
}

/* SPEC 5.10: each is two minutes late, fails, is resumed, and is lost no more: the run goes on.
 * It does not wait for the last one. No restart is owed by a node that has booted. */
static void late_is_not_lost(void)
{
    struct fate fate = {.first = 1, .after = 17 * MINUTE};
    run(&fate, 5, 1);
    CU_ASSERT_EQUAL(p.actions[CAU_ACT_RESTART], 5);
    for (uint32_t i = 1; i < 5; i++) {
        CU_ASSERT_EQUAL(p.results[i].why, CAU_WHY_REBOOT_TIMEOUT);
        CU_ASSERT_EQUAL(p.results[i].restarts, 1);
        CU_ASSERT_FALSE(p.results[i].restart_pending);
        CU_ASSERT_EQUAL(p.results[i].left_suspended, i == 4);
        CU_ASSERT_EQUAL(p.facts[i].standby, i == 4 ? CAU_STANDBY_OURS : CAU_STANDBY_NO);
    }
    CU_ASSERT_EQUAL(p.cluster.why, CAU_WHY_NONE);
    puppet_done(&p);
}

/* SPEC 5.10: after a panic the old kernel is back in time; after a hang, when somebody resets it.
 * The next node has begun by then. */
static void kernel_fails(void)
{
    for (cau_msec after = 2 * MINUTE; after <= 17 * MINUTE; after += 15 * MINUTE) {
        struct fate fate = {.after = after, .falls_back = true};
        run(&fate, 5, 1);
        CU_ASSERT_EQUAL(p.cluster.why, CAU_WHY_KERNEL_FAILED);
        CU_ASSERT_EQUAL(p.actions[CAU_ACT_RESTART], after < 15 * MINUTE ? 1 : 2);
        CU_ASSERT_EQUAL(p.facts[0].standby, CAU_STANDBY_NO);
        puppet_done(&p);
    }
}

/* SPEC 5.10: the command succeeds and the node stays up: after its time it is back in service, owes
 * the restart, and is not lost. */
static void never_begins(void)
{
    struct fate fate = {.first = 1, .after = CAU_NEVER, .stays = true};
    run(&fate, 3, 0);
    for (uint32_t i = 1; i < 3; i++) {
        CU_ASSERT_EQUAL(p.results[i].status, CAU_STATUS_PARTIALLY_FAILED);
        CU_ASSERT_EQUAL(p.results[i].why, CAU_WHY_NOT_RESTARTED);
        CU_ASSERT_EQUAL(p.results[i].restarts, 0);
        CU_ASSERT_TRUE(p.results[i].restart_pending);
        CU_ASSERT_FALSE(p.results[i].left_suspended);
        CU_ASSERT_EQUAL(p.facts[i].standby, CAU_STANDBY_NO);
        CU_ASSERT_TRUE(p.results[i].suspended_ms < p.plan.policy.reboot_timeout_ms + 3 * MINUTE);
    }
    CU_ASSERT_TRUE(happened("resume1 suspend2"));
    CU_ASSERT_EQUAL(p.cluster.why, CAU_WHY_NONE);
    puppet_done(&p);
}

/* Runs until node 0 installs, and takes it down. */
static void crash(uint32_t may_fail)
{
    puppet_default(&p, 5);
    p.plan.policy.max_failed_nodes = may_fail;
    puppet_init(&p);
    puppet_event(&p, CAU_EV_START);
    while (!happened("install0")) {
        puppet_run(&p, p.now + 1000);
    }
    puppet_run(&p, p.now + 10000);
    puppet_crash(&p, 0);
    puppet_run(&p, p.now + 130000);
    CU_ASSERT_EQUAL(puppet_state(&p, 0), CAU_NODE_WAITING);
}

static struct cau_status_node status(void)
{
    struct cau_status_node ret;
    cau_status_of_node(p.core, 0, &ret);
    return ret;
}

/* SPEC 5.11: a fencing is told once, and is why the node is down. One from before the run is not.
 */
static void fenced(void)
{
    crash(1);
    cau_msec gone = p.now - 130000;
    CU_ASSERT_EQUAL(status().why, CAU_WHY_NODE_NOT_MEMBER);
    CU_ASSERT_TRUE(status().gone_since >= gone && status().gone_since <= gone + 1000);
    p.facts[0].fenced_at = 1;
    puppet_view(&p);
    CU_ASSERT_EQUAL(p.said[CAU_WHY_FENCED], 0);
    for (cau_msec fencing = 1; fencing <= 2; fencing++) {
        p.facts[0].fenced_at = p.now - 1000;
        puppet_view(&p);
        puppet_run(&p, p.now + 5000);
        CU_ASSERT_EQUAL(p.said[CAU_WHY_FENCED], fencing);
        CU_ASSERT_EQUAL(status().why, CAU_WHY_FENCED);
    }
    puppet_later(&p, 0, PUPPET_UP, 0);
    puppet_later(&p, 10000, PUPPET_STARTED, 0);
    puppet_run(&p, p.now + 86400000);
    CU_ASSERT_EQUAL(p.results[0].status, CAU_STATUS_SUCCEEDED); /* its retry */
    puppet_done(&p);
}

/* SPEC 5.11: it holds the others up only if no node may fail: it would be the first. */
static void others_go_on(void)
{
    for (uint32_t may_fail = 0; may_fail <= 1; may_fail++) {
        crash(may_fail);
        puppet_run(&p, p.now + 2 * MINUTE);
        CU_ASSERT_EQUAL(happened("install1"), may_fail == 1);
        puppet_run(&p, p.now + 86400000);
        CU_ASSERT_EQUAL(p.results[0].why, CAU_WHY_NODE_LOST);
        CU_ASSERT_EQUAL(p.results[4].status,
                        may_fail == 1 ? CAU_STATUS_SUCCEEDED : CAU_STATUS_CANCELED);
        puppet_done(&p);
    }
}

/* SPEC 5.11: back while another one is out, it is put into service at once, and tried again later.
 */
static void back_in_service(void)
{
    crash(1);
    while (puppet_state(&p, 1) != CAU_NODE_INSTALLING) {
        puppet_run(&p, p.now + 1000);
    }
    puppet_later(&p, 0, PUPPET_UP, 0);
    puppet_later(&p, 0, PUPPET_STARTED, 0);
    puppet_run(&p, p.now + 10000);
    CU_ASSERT_EQUAL(puppet_state(&p, 1), CAU_NODE_INSTALLING);
    CU_ASSERT_EQUAL(puppet_state(&p, 0), CAU_NODE_WAITING);
    CU_ASSERT_EQUAL(p.facts[0].standby, CAU_STANDBY_NO);
    puppet_run(&p, p.now + 86400000);
    CU_ASSERT_TRUE(happened("resume1 scan0"));
    CU_ASSERT_EQUAL(p.results[0].attempt, 2);
    CU_ASSERT_EQUAL(p.cluster.status, CAU_STATUS_SUCCEEDED);
    puppet_done(&p);
}

/* SPEC 5.11: after a stop nobody waits for a dead node. */
static void stopped_with_a_dead_node(void)
{
    crash(1);
    p.request = (struct cau_request){.id = 1, .kind = CAU_REQUEST_STOP};
    puppet_view(&p);
    puppet_run(&p, p.now + MINUTE);
    CU_ASSERT_TRUE(puppet_ended(&p));
    CU_ASSERT_EQUAL(p.cluster.status, CAU_STATUS_CANCELED);
    CU_ASSERT_EQUAL(p.results[0].why, CAU_WHY_NODE_LOST);
    CU_ASSERT_TRUE(p.results[0].left_suspended);
    puppet_done(&p);
}

static bool installs_slowly(struct puppet *puppet, const struct cau_action *action, uint8_t *code,
                            cau_msec *delay)
{
    (void)puppet;
    (void)code;
    *delay = action->kind == CAU_ACT_INSTALL ? 10 * MINUTE : *delay;
    return true;
}

/* SPEC 3.2: the two minutes begin when the installer that stopped the cluster software has ended.
 */
static void stopped_by_its_update(void)
{
    for (int rejoins = 0; rejoins <= 1; rejoins++) {
        puppet_default(&p, 3);
        p.plan.policy.max_retries_per_node = 0;
        p.pull = installs_slowly;
        puppet_init(&p);
        puppet_event(&p, CAU_EV_START);
        while (!happened("install0")) {
            puppet_run(&p, p.now + 1000);
        }
        p.facts[0].member = false;
        p.facts[0].busy = true;
        puppet_view(&p);
        puppet_run(&p, p.now + 10 * MINUTE);
        p.facts[0].busy = false;
        puppet_view(&p);
        puppet_run(&p, p.now + MINUTE);
        p.facts[0].member = rejoins;
        puppet_view(&p);
        puppet_run(&p, p.now + 86400000);
        CU_ASSERT_EQUAL(p.results[0].why, rejoins ? CAU_WHY_NONE : CAU_WHY_NODE_LOST);
        CU_ASSERT_EQUAL(p.cluster.status == CAU_STATUS_SUCCEEDED, rejoins);
        puppet_done(&p);
    }
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"too many are lost", too_many_are_lost},
        {"late is not lost", late_is_not_lost},
        {"a kernel that fails its trial", kernel_fails},
        {"a restart that never begins", never_begins},
        {"fenced", fenced},
        {"others go on without a dead node", others_go_on},
        {"back in service", back_in_service},
        {"a stop with a dead node", stopped_with_a_dead_node},
        {"stopped by its own update", stopped_by_its_update},
    };
    return UNIT_MAIN("core lost", tests);
}
