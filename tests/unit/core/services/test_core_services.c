/* The service guard before a drain, after it, and while a node is out. */
#include "tests/lib/service_rig.h"

#define TURN(n) "suspend" #n " install" #n " restart" #n " resume" #n " " #n ":Succeeded "

static void refuse(uint32_t node, enum cau_reason why)
{
    rig.refuse |= 1u << node;
    p.refusal = (uint8_t)why;
    p.refused_service = DB;
}

/* SPEC 9.1 */
static void fixed_role_is_refused_at_once(void)
{
    prepare(3, 2);
    p.facts[0].role_fixed = DB;
    start();
    run_until("suspend1");
    CU_ASSERT(logged("0:Failed,RoleFixed suspend1 "));
    CU_ASSERT_EQUAL(p.results[0].service, DB);
    CU_ASSERT(ends_as(CAU_STATUS_PARTIALLY_FAILED, CAU_WHY_NONE, 0));

    prepare(3, 1); /* it installs live, and the restart needs the drain */
    p.facts[0].role_fixed = DB;
    p.plan.policy.drain_only_for_restart = true;
    start();
    CU_ASSERT(ends_as(CAU_STATUS_PARTIALLY_FAILED, CAU_WHY_NONE, 0));
    CU_ASSERT(logged("install0 0:PartiallyFailed,RoleFixed "));

    prepare(3, 1);
    p.facts[0].role_fixed = DB;
    p.plan.mode = CAU_MODE_WHAT_IF;
    start();
    CU_ASSERT(ends_as(CAU_STATUS_FAILED, CAU_WHY_NONE, 0));
    CU_ASSERT(logged("0:Failed,RoleFixed "));
}

/* SPEC 9.1 */
static void fixed_role_needs_no_drain(void)
{
    prepare(3, 1);
    p.facts[0].role_fixed = DB;
    p.plan.policy.pause = CAU_PAUSE_NO_DRAIN;
    start();
    CU_ASSERT(ends_as(CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, 0));
    CU_ASSERT(logged(TURN(0)));

    prepare(3, 1);
    p.facts[0].role_fixed = DB;
    p.updates[0][0].id = 0;
    start();
    CU_ASSERT(ends_as(CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, 0));
    CU_ASSERT(logged("0:Succeeded "));
}

/* SPEC 9.2 */
static void hopeless_drain_fails_at_once(void)
{
    prepare(3, 2);
    refuse(0, CAU_WHY_SERVICE_WOULD_STOP);
    p.plan.policy.canary = 1; /* an untouched node is no canary */
    start();
    CU_ASSERT(ends_as(CAU_STATUS_PARTIALLY_FAILED, CAU_WHY_NONE, 0));
    CU_ASSERT(logged("0:Failed,ServiceWouldStop " TURN(1)));
    CU_ASSERT_EQUAL(rig.refusals, 1);
    CU_ASSERT_EQUAL(p.results[0].service, DB);
}

/* SPEC 9.2 */
static void others_go_first_then_it_waits(void)
{
    prepare(3, 2);
    refuse(0, CAU_WHY_NOTHING_TO_PROMOTE);
    rig.refusals_to_succeed = 20;
    p.plan.policy.post_script = true;
    start();
    CU_ASSERT(ends_as(CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, 0));
    CU_ASSERT(logged("post0 suspend1 install1 restart1 resume1 post1 1:Succeeded "
                     "suspend0 install0 restart0 resume0 post0 0:Succeeded "));
    CU_ASSERT_EQUAL(p.results[0].attempt, 1);
    CU_ASSERT_EQUAL(rig.waits[CAU_WHY_NOTHING_TO_PROMOTE], DB);
}

/* SPEC 9.2 */
static void wait_for_a_replica_is_bounded(void)
{
    for (cau_msec limit = 0; limit <= 30 * MINUTE; limit += 30 * MINUTE) {
        prepare(3, 1);
        p.plan.policy.recover_limit_ms = limit;
        refuse(0, CAU_WHY_REPLICA_BEHIND);
        start();
        run_for(limit > 0 ? limit : p.plan.policy.quorum_wait_ms);
        CU_ASSERT(logged(""));
        run_for(2 * MINUTE);
        CU_ASSERT(logged("0:Failed,ReplicaBehind "));
        CU_ASSERT(ends_as(CAU_STATUS_FAILED, CAU_WHY_NONE, 0));
    }
}

/* SPEC 9.2 */
static void waits_for_our_other_node(void)
{
    prepare(5, 2);
    refuse(1, CAU_WHY_SERVICE_WOULD_STOP);
    p.plan.policy.max_parallel_nodes = 2;
    p.plan.policy.recover_limit_ms = 1000;
    start();
    run_until("resume0");
    rig.refuse = 0;
    CU_ASSERT(ends_as(CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, 0));
    CU_ASSERT(logged(TURN(0) TURN(1)));
}

/* SPEC 9.2 */
static void refused_nodes_do_not_wait_for_each_other(void)
{
    prepare(5, 2);
    refuse(0, CAU_WHY_SERVICE_WOULD_STOP);
    refuse(1, CAU_WHY_SERVICE_WOULD_STOP);
    p.plan.policy.max_parallel_nodes = 2;
    start();
    run_for(2 * MINUTE);
    CU_ASSERT(logged("1:Failed,ServiceWouldStop 0:Failed,ServiceWouldStop "));
    CU_ASSERT(ends_as(CAU_STATUS_FAILED, CAU_WHY_NONE, 0));
}

/* SPEC 9.2, SPEC 6.3 */
static void only_its_own_site_goes_first(void)
{
    prepare(5, 3);
    refuse(0, CAU_WHY_NOTHING_TO_PROMOTE);
    rig.refusals_to_succeed = 5;
    p.plan_nodes[0].site_order = p.plan_nodes[1].site_order = 0;
    start();
    CU_ASSERT(ends_as(CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, 0));
    CU_ASSERT(logged(TURN(1) TURN(0) TURN(2)));
}

/* SPEC 9.2 */
static void refusal_outlasts_one_window_only(void)
{
    prepare(3, 1);
    refuse(0, CAU_WHY_NOTHING_TO_PROMOTE);
    for (cau_msec i = 0; i < 4; i++) {
        cau_msec opens = p.now + i * 60 * MINUTE;
        p.plan.windows[p.plan.window_count++] = (struct cau_window){opens, opens + 10 * MINUTE};
    }
    start();
    run_for(65 * MINUTE);
    take_over(false);
    CU_ASSERT(logged(""));
    run_for(10 * MINUTE);
    CU_ASSERT(logged("0:Failed,NothingToPromote "));
    CU_ASSERT(ends_as(CAU_STATUS_FAILED, CAU_WHY_NONE, 0));
}

/* SPEC 9.8 */
static void stop_lets_a_new_feature_set_be_installed(void)
{
    for (int renews = 0; renews < 2; renews++) {
        prepare(3, 1);
        p.updates[0][0].stack = true;
        p.updates[0][0].brings = renews ? 3019000 : 0;
        start();
        run_until("install0");
        p.request = (struct cau_request){1, CAU_REQUEST_STOP};
        CU_ASSERT(ends_as(CAU_STATUS_CANCELED, CAU_WHY_STOP_REQUESTED, 0));
        CU_ASSERT_EQUAL(p.actions[CAU_ACT_CANCEL], renews ? 0 : 1);
    }
}

/* SPEC 9.2 */
static void primary_waits_for_a_recovering_replica(void)
{
    prepare(5, 2);
    p.facts[0].service_monitored = DB;
    p.facts[0].monitor_ms = MINUTE;
    p.facts[1].roles_promoted = 1;
    p.plan.policy.max_parallel_nodes = 2;
    p.plan.policy.quorum_wait_ms = 1000;
    start();
    CU_ASSERT(ends_as(CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, 0));
    CU_ASSERT(logged("suspend0 install0 restart0 return0 resume0 0:Succeeded " TURN(1)));
}

/* SPEC 9.3 */
static void drain_that_loses_a_service(void)
{
    for (int death = 0; death < 3; death++) {
        prepare(3, 2);
        start();
        run_until("suspend0");
        p.facts[0].service_down = DB;
        if (death > 0) {
            run_for(3900);
            take_over(death == 1);
        }
        CU_ASSERT(ends_as(CAU_STATUS_FAILED, CAU_WHY_DRAIN_LOST_SERVICE, DB));
        CU_ASSERT(
            logged("suspend0 resume0 1:Canceled,DrainLostService 0:Failed,DrainLostService "));
    }
}

/* SPEC 9.3, SPEC 9.7 */
static void late_election_is_waited_for(void)
{
    for (int elects = 0; elects < 2; elects++) {
        prepare(3, 1);
        p.facts[0].service_down = DB;
        p.facts[0].electing = true;
        start();
        run_for(10 * MINUTE);
        CU_ASSERT(logged("suspend0 "));
        CU_ASSERT_EQUAL(rig.waits[CAU_WHY_SERVICE_ELECTING], DB);
        p.facts[0].service_down = elects ? 0 : DB;
        CU_ASSERT(elects ? ends_as(CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, 0)
                         : ends_as(CAU_STATUS_FAILED, CAU_WHY_DRAIN_LOST_SERVICE, DB));
    }
}

/* SPEC 9.7 */
static void forced_drain_lets_services_stop(void)
{
    prepare(3, 1);
    p.plan.policy.pause = CAU_PAUSE_AND_DRAIN;
    p.facts[0].service_down = p.facts[0].service_waiting = DB;
    start();
    CU_ASSERT(ends_as(CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, 0));
    CU_ASSERT(logged(TURN(0)));
}

/* SPEC 9.3 */
static void drain_that_ends_in_fencing(void)
{
    for (int death = 0; death < 3; death++) {
        prepare(3, 2);
        start();
        run_until("suspend0");
        p.pending_count = 0;
        p.facts[0].standby = CAU_STANDBY_OURS;
        p.facts[0].member = p.facts[0].reachable = false;
        p.facts[0].fenced_at = p.now;
        if (death > 0) {
            take_over(death == 1);
        }
        CU_ASSERT(ends_as(CAU_STATUS_FAILED, CAU_WHY_DRAIN_FENCED, 0));
        CU_ASSERT(logged("suspend0 1:Canceled,DrainFenced 0:Failed,DrainFenced "));
    }
}

/* SPEC 9.5 */
static void node_returns_for_a_service(void)
{
    for (int death = 0; death < 3; death++) {
        prepare(3, 1);
        start();
        run_until("install0");
        p.facts[0].service_waiting = DB;
        run_for(MINUTE - 1000);
        CU_ASSERT(logged("suspend0 install0 "));
        if (death > 0) {
            p.updates[0][0].installed = p.facts[0].restart_needed = p.remembers = true;
            take_over(death == 1);
        }
        CU_ASSERT(ends_as(CAU_STATUS_PARTIALLY_FAILED, CAU_WHY_NONE, 0));
        CU_ASSERT(logged("resume0 0:PartiallyFailed,ServiceNeedsNode "));
        CU_ASSERT(p.results[0].restart_pending);
        CU_ASSERT_EQUAL(p.results[0].service, DB);
    }
}

/* SPEC 9.5 */
static void node_returns_after_its_restart(void)
{
    prepare(3, 1);
    start();
    run_until("restart0");
    p.facts[0].service_waiting = DB;
    run_until("resume0");
    CU_ASSERT_EQUAL(p.actions[CAU_ACT_SCAN], 1); /* not even a scan comes first */
    p.facts[0].service_waiting = 0;
    CU_ASSERT(ends_as(CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, 0));
    CU_ASSERT(logged("suspend0 install0 restart0 resume0 resume0 0:Succeeded "));
    CU_ASSERT_EQUAL(p.results[0].attempt, 2);
}

/* SPEC 6.1 */
static void replicas_go_by_their_scores(void)
{
    prepare(4, 4);
    p.facts[0].roles_promoted = 1;
    p.facts[1].replica_rank = cau_replica_rank(10);
    p.facts[2].replica_rank = cau_replica_rank(-CAU_SCORE_INFINITY);
    start();
    CU_ASSERT(ends_as(CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, 0));
    CU_ASSERT(logged(TURN(3) TURN(2) TURN(1) TURN(0)));
}

/* SPEC 9.8 */
static void stack_is_stopped_when_replaced(void)
{
    static const struct {
        uint8_t option, pause;
        bool replaces, live;
        const char *begins;
    } cases[] = {
        {CAU_STOP_STACK_AUTO, CAU_PAUSE_AUTO, true, false, "suspend0 install0(stopped) restart0 "},
        {CAU_STOP_STACK_AUTO, CAU_PAUSE_AUTO, true, true, "suspend0 install0(stopped) restart0 "},
        {CAU_STOP_STACK_AUTO, CAU_PAUSE_AUTO, false, true, "install0 suspend0 restart0 "},
        {CAU_STOP_STACK_AUTO, CAU_PAUSE_NO_DRAIN, true, false, "suspend0 install0 restart0 "},
        {CAU_STOP_STACK_NEVER, CAU_PAUSE_AUTO, true, false, "suspend0 install0 restart0 "},
        {CAU_STOP_STACK_ALWAYS, CAU_PAUSE_AUTO, false, true,
         "suspend0 install0(stopped) restart0 "},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        prepare(3, 1);
        p.plan.policy.stop_stack = cases[i].option;
        p.plan.policy.pause = cases[i].pause;
        p.plan.policy.drain_only_for_restart = cases[i].live;
        p.updates[0][0].stack = cases[i].replaces;
        start();
        run_until("restart0");
        CU_ASSERT(logged(cases[i].begins));
        CU_ASSERT(ends_as(CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, 0));
    }
}

/* SPEC 9.8 */
static void stack_stop_passes_the_quorum_guard(void)
{
    prepare(3, 1);
    p.updates[0][0].stack = true;
    start();
    run_until("suspend0");
    p.facts[2].member = false;
    run_for(10 * MINUTE);
    CU_ASSERT(logged("suspend0 "));
    p.facts[2].member = true;
    CU_ASSERT(ends_as(CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, 0));
    CU_ASSERT(logged("install0(stopped) restart0 resume0 0:Succeeded "));
}

/* SPEC 9.8 */
static void successor_waits_for_a_stopped_stack(void)
{
    for (int with_journal = 0; with_journal < 2; with_journal++) {
        prepare(3, 1);
        p.updates[0][0].stack = true;
        start();
        run_until("install0");
        p.facts[0].member = false;
        p.facts[0].busy = true;
        take_over(with_journal);
        run_for(10 * MINUTE);
        p.facts[0].member = p.facts[0].restart_needed = p.updates[0][0].installed = true;
        p.facts[0].busy = false;
        CU_ASSERT(ends_as(CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, 0));
        CU_ASSERT(logged("suspend0 install0(stopped) restart0 resume0 0:Succeeded "));
    }
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"a fixed role is refused at once", fixed_role_is_refused_at_once},
        {"a fixed role that needs no drain", fixed_role_needs_no_drain},
        {"a hopeless drain fails at once", hopeless_drain_fails_at_once},
        {"others go first, then it waits", others_go_first_then_it_waits},
        {"the wait for a replica is bounded", wait_for_a_replica_is_bounded},
        {"it waits for our other node", waits_for_our_other_node},
        {"refused nodes do not wait for each other", refused_nodes_do_not_wait_for_each_other},
        {"only its own site goes first", only_its_own_site_goes_first},
        {"a refusal outlasts one window only", refusal_outlasts_one_window_only},
        {"a stop lets a new feature set be installed", stop_lets_a_new_feature_set_be_installed},
        {"a primary waits for a recovering replica", primary_waits_for_a_recovering_replica},
        {"a drain that loses a service", drain_that_loses_a_service},
        {"a late election is waited for", late_election_is_waited_for},
        {"a forced drain lets services stop", forced_drain_lets_services_stop},
        {"a drain that ends in fencing", drain_that_ends_in_fencing},
        {"a node returns for a service", node_returns_for_a_service},
        {"a node returns after its restart", node_returns_after_its_restart},
        {"replicas go by their scores", replicas_go_by_their_scores},
        {"the stack is stopped when it is replaced", stack_is_stopped_when_replaced},
        {"the stack's stop passes the quorum guard", stack_stop_passes_the_quorum_guard},
        {"a successor waits for a stopped stack", successor_waits_for_a_stopped_stack},
    };
    return UNIT_MAIN("core_services", tests);
}
