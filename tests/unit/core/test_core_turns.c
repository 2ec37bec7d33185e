/* Whose turn comes when: the order, and what holds a turn back that could begin. */
#include "tests/lib/puppet.h"
#include "tests/lib/unit.h"

#include <string.h>

static struct puppet p;

static void run(void)
{
    puppet_init(&p);
    puppet_start(&p);
    CU_ASSERT_TRUE(puppet_ended(&p));
    CU_ASSERT_EQUAL(p.cluster_count, 1);
}

/* Where in the trace a word stands first; the end when it does not. */
static size_t place(const char *word)
{
    const char *at = strstr(p.trace, word);
    return at != NULL ? (size_t)(at - p.trace) : p.trace_size;
}

/* SPEC 6.1, 6.2, 6.3 */
static void order(void)
{
    puppet_default(&p, 4);
    p.facts[0].roles = 3;
    p.facts[1].roles = 2;
    p.facts[1].roles_promoted = 2; /* weigh double: 4 */
    p.facts[2].roles = 1;
    run();
    CU_ASSERT_TRUE(place("suspend2") < place("suspend3"));
    CU_ASSERT_TRUE(place("suspend3") < place("suspend0"));
    CU_ASSERT_TRUE(place("suspend0") < place("suspend1"));
    puppet_done(&p);
    puppet_default(&p, 4);
    p.plan_nodes[3].order = 0;
    p.plan_nodes[1].order = 1;
    run();
    CU_ASSERT_TRUE(place("suspend3") < place("suspend1"));
    CU_ASSERT_TRUE(place("suspend1") < place("suspend0"));
    CU_ASSERT_TRUE(place("suspend0") < place("suspend2"));
    puppet_done(&p);
    puppet_default(&p, 4);
    p.plan_nodes[3].order = 0;
    p.plan_nodes[2].site_order = 0;
    p.plan_nodes[3].site_order = 1;
    run();
    CU_ASSERT_TRUE(place("suspend2") < place("suspend3"));
    CU_ASSERT_TRUE(place("suspend3") < place("suspend0"));
    puppet_done(&p);
}

/* SPEC 6.1: however little runs there, whoever has a promoted role comes last in its site. */
static void primary_last(void)
{
    puppet_default(&p, 4);
    p.facts[0].roles = 1;
    p.facts[0].roles_promoted = 1;
    p.facts[1].roles = p.facts[2].roles = p.facts[3].roles = 9;
    p.plan_nodes[0].site_order = p.plan_nodes[1].site_order = 0;
    run();
    CU_ASSERT_TRUE(place("suspend1") < place("suspend0"));
    CU_ASSERT_TRUE(place("suspend0") < place("suspend2"));
    puppet_done(&p);
    puppet_default(&p, 3);
    p.facts[0].roles_promoted = 1;
    p.plan_nodes[0].order = 0; /* as somebody wants it */
    run();
    CU_ASSERT_TRUE(place("suspend0") < place("suspend1"));
    puppet_done(&p);
}

/* SPEC 2.5: who is in its turn when the time is over is finished, the others are not begun. */
static void begin_until(void)
{
    for (uint32_t parallel = 1; parallel <= 2; parallel++) {
        puppet_default(&p, 5);
        p.updates[4][0].id = 0; /* nothing to do: it is not taken out, and has its result */
        p.plan.policy.max_parallel_nodes = parallel;
        p.plan.policy.begin_until_ms = 100000; /* the first ones install */
        run();
        CU_ASSERT_EQUAL(p.cluster.status, CAU_STATUS_CANCELED);
        CU_ASSERT_EQUAL(p.cluster.why, CAU_WHY_BEGIN_UNTIL);
        for (uint32_t i = 0; i < 4; i++) {
            CU_ASSERT_EQUAL(p.results[i].status,
                            i < parallel ? CAU_STATUS_SUCCEEDED : CAU_STATUS_CANCELED);
            CU_ASSERT_EQUAL(p.results[i].why, i < parallel ? CAU_WHY_NONE : CAU_WHY_BEGIN_UNTIL);
            CU_ASSERT_EQUAL(p.results[i].restarts, i < parallel);
        }
        CU_ASSERT_EQUAL(p.results[4].status, CAU_STATUS_SUCCEEDED);
        puppet_done(&p);
    }
}

/* SPEC 2.5: a further attempt would take the node out once more. */
static void no_retry_after_begin_until(void)
{
    puppet_default(&p, 3);
    p.updates[0][0].fails = 1;
    p.updates[1][0].id = p.updates[2][0].id = 0;
    p.plan.policy.begin_until_ms = 60000;
    run();
    CU_ASSERT_EQUAL(p.results[0].attempt, 1);
    CU_ASSERT_EQUAL(p.results[0].why, CAU_WHY_UPDATE_FAILED);
    CU_ASSERT_EQUAL(p.cluster.status, CAU_STATUS_PARTIALLY_FAILED); /* every node was begun */
    puppet_done(&p);
}

/* SPEC 2.5: a pause does not outlast the time in which a node could be begun. */
static void begin_until_in_a_pause(void)
{
    puppet_default(&p, 3);
    p.plan.policy.step = true;
    p.plan.policy.begin_until_ms = 3600000;
    run();
    CU_ASSERT_EQUAL(p.cluster.why, CAU_WHY_BEGIN_UNTIL);
    CU_ASSERT_EQUAL(p.cluster.succeeded, 1);
    CU_ASSERT_EQUAL(p.cluster.run_ms / 60000, 60);
    puppet_done(&p);
}

/* SPEC 2.5: told when it is due, with the node that the run is at; not again by a successor. */
static void warn_after(void)
{
    puppet_default(&p, 3);
    p.plan.policy.warn_after_ms = 60000;
    puppet_init(&p);
    puppet_event(&p, CAU_EV_START);
    puppet_run(&p, p.now + 59999);
    uint32_t told = p.records[CAU_REC_NODE_STATUS];
    puppet_run(&p, p.now + 1);
    CU_ASSERT_EQUAL(p.records[CAU_REC_NODE_STATUS], told + 1);
    puppet_event(&p, CAU_EV_TAKEOVER);
    puppet_run(&p, p.now + 86400000);
    CU_ASSERT_EQUAL(p.cluster.status, CAU_STATUS_SUCCEEDED);
    CU_ASSERT_EQUAL(p.cluster.notes, CAU_NOTE_WARN_AFTER);
    puppet_done(&p);
}

static uint8_t why(uint32_t node)
{
    struct cau_status_node status;
    cau_status_of_node(p.core, node, &status);
    return status.why;
}

/* SPEC 3.5: a node that died while it installed says so at once, and a stop does not wait for it.
 */
static void dies_while_it_installs(void)
{
    puppet_default(&p, 5);
    puppet_init(&p);
    puppet_event(&p, CAU_EV_START);
    while (puppet_state(&p, 0) != CAU_NODE_INSTALLING) {
        puppet_run(&p, p.now + 1000);
    }
    puppet_crash(&p, 0);
    puppet_run(&p, p.now + 1000);
    CU_ASSERT_EQUAL(puppet_state(&p, 0), CAU_NODE_INSTALLING);
    CU_ASSERT_EQUAL(why(0), CAU_WHY_NODE_NOT_MEMBER);
    p.request = (struct cau_request){.id = 1, .kind = CAU_REQUEST_STOP};
    puppet_view(&p);
    puppet_run(&p, p.now + 20000);
    CU_ASSERT_NOT_EQUAL(puppet_state(&p, 0), CAU_NODE_INSTALLING);
    puppet_done(&p);
}

/* The gates of two nodes are shut until some moment. */
static cau_msec opens_at;

static bool gate(struct puppet *puppet, const struct cau_action *action, uint8_t *code,
                 cau_msec *delay_ms)
{
    (void)delay_ms;
    if (action->kind == CAU_ACT_PRE_SCRIPT && action->node < 2 && puppet->now < opens_at) {
        *code = CAU_RC_REFUSED;
    }
    return true;
}

static void shut_gates(cau_msec for_ms)
{
    puppet_default(&p, 3);
    p.plan.policy.pre_script = true;
    p.plan.policy.max_retries_per_node = 0;
    p.pull = gate;
    opens_at = p.now + for_ms;
    run();
}

/* SPEC 2.9: who says "not now" lets others go first and is asked again; no attempt is used up. */
static void not_now(void)
{
    shut_gates(1800000);
    CU_ASSERT_EQUAL(p.cluster.status, CAU_STATUS_SUCCEEDED);
    CU_ASSERT_TRUE(place("suspend2") < place("suspend0"));
    CU_ASSERT_TRUE(place("pre0 pre1 pre2") < p.trace_size);
    for (uint32_t i = 0; i < 3; i++) {
        CU_ASSERT_EQUAL(p.results[i].attempt, 1);
    }
    CU_ASSERT_EQUAL(p.actions[CAU_ACT_SCAN], 6); /* once before the turn, once after the restart */
    CU_ASSERT_TRUE(p.actions[CAU_ACT_PRE_SCRIPT] > 20 && p.actions[CAU_ACT_PRE_SCRIPT] < 70);
    puppet_done(&p);
}

/* SPEC 2.9: but not for ever. */
static void not_now_for_too_long(void)
{
    shut_gates(CAU_NEVER / 2);
    CU_ASSERT_EQUAL(p.cluster.status, CAU_STATUS_FAILED); /* two of three are more than one */
    CU_ASSERT_EQUAL(p.results[0].why, CAU_WHY_NOT_NOW);
    CU_ASSERT_EQUAL(p.results[0].status, CAU_STATUS_FAILED);
    CU_ASSERT_EQUAL(p.results[0].suspended_at, CAU_NEVER);
    CU_ASSERT_EQUAL(p.results[2].status, CAU_STATUS_SUCCEEDED);
    CU_ASSERT_EQUAL(p.cluster.run_ms / 60000, 120);
    puppet_done(&p);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"order", order},
        {"the primary last", primary_last},
        {"BeginUntil", begin_until},
        {"no retry after BeginUntil", no_retry_after_begin_until},
        {"BeginUntil in a pause", begin_until_in_a_pause},
        {"WarnAfter", warn_after},
        {"dies while it installs", dies_while_it_installs},
        {"not now", not_now},
        {"not now, for too long", not_now_for_too_long},
    };
    return UNIT_MAIN("core turns", tests);
}
