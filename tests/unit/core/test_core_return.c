/* The service guard after a node's return, and the default failback. */
#include "tests/lib/service_rig.h"

#define OUT(n) "suspend" #n " install" #n " restart" #n " return" #n " "

static void run_to_return(uint32_t outdated)
{
    prepare(3, outdated);
    p.plan.policy.failback = CAU_FAILBACK_KEEP_PROMOTED;
    start();
    run_until("return0");
    CU_ASSERT(logged(OUT(0)));
}

/* SPEC 9.4, SPEC 9.6 */
static void turn_lasts_until_recovery(void)
{
    for (int death = 0; death < 3; death++) {
        run_to_return(2);
        p.facts[0].service_short = WEB;
        p.facts[0].replica_short = DB;
        run_for(10 * MINUTE);
        CU_ASSERT_EQUAL(rig.waits[CAU_WHY_SERVICE_RECOVERING], WEB);
        if (death > 0) {
            take_over(death == 1);
        }
        p.facts[0].service_short = 0;
        run_for(10 * MINUTE);
        CU_ASSERT_EQUAL(rig.waits[CAU_WHY_REPLICA_BEHIND], DB);
        p.facts[0].replica_short = 0;
        p.not_idle = true;
        run_for(MINUTE);
        CU_ASSERT(logged(death > 0 ? "return0 " : ""));
        p.not_idle = false;
        CU_ASSERT(ends_as(CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, 0));
        CU_ASSERT(logged("failback0 0:Succeeded " OUT(1) "failback1 1:Succeeded "));
    }
}

/* SPEC 9.4 */
static void short_recovery_writes_nothing(void)
{
    run_to_return(1);
    p.facts[0].service_short = WEB;
    run_for(1000);
    CU_ASSERT_EQUAL(rig.waits[CAU_WHY_SERVICE_RECOVERING], WEB);
    cau_msec written = p.lock.stamp;
    CU_ASSERT(written <= p.now - 1000);
    run_for(8000);
    CU_ASSERT_EQUAL(p.lock.stamp, written);
    run_for(2000); /* a longer one is stored, for `caucus status` */
    CU_ASSERT(p.lock.stamp > written);
    p.facts[0].service_short = 0;
    CU_ASSERT(ends_as(CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, 0));
}

/* SPEC 9.4 */
static void a_turn_waits_for_no_fresh_score(void)
{
    run_to_return(1);
    p.facts[0].service_monitored = DB;
    p.facts[0].monitor_ms = MINUTE;
    p.facts[0].service_short = DB;
    run_for(5 * MINUTE);
    CU_ASSERT(logged(""));
    p.facts[0].service_short = 0;
    run_for(10000);
    CU_ASSERT(logged("failback0 0:Succeeded "));
    CU_ASSERT(ends_as(CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, 0));
}

/* SPEC 9.4, SPEC 9.6 */
static void last_node_is_judged_too(void)
{
    run_to_return(1);
    p.facts[0].replica_short = DB;
    run_for(29 * MINUTE);
    CU_ASSERT(logged(""));
    CU_ASSERT(ends_as(CAU_STATUS_FAILED, CAU_WHY_SERVICE_NOT_RECOVERED, DB));
    CU_ASSERT(logged("release0 0:PartiallyFailed,ServiceNotRecovered "));
}

/* SPEC 9.4 */
static void stop_leaves_node_unchecked_for_other_replica(void)
{
    run_to_return(1);
    p.facts[0].replica_short = DB;
    p.request = (struct cau_request){1, CAU_REQUEST_STOP};
    run_for(130000);
    CU_ASSERT(logged("release0 0:PartiallyFailed,Unchecked "));
    CU_ASSERT(ends_as(CAU_STATUS_CANCELED, CAU_WHY_STOP_REQUESTED, 0));
}

/* SPEC 9.4 */
static void stop_waits_two_minutes_for_a_replica(void)
{
    run_to_return(1);
    p.facts[0].replica_short = p.facts[0].instance_lost = DB;
    p.request = (struct cau_request){1, CAU_REQUEST_STOP};
    run_for(100000);
    CU_ASSERT(logged(""));
    run_for(30000);
    CU_ASSERT(logged("release0 0:PartiallyFailed,ServiceNotRecovered "));
    CU_ASSERT(ends_as(CAU_STATUS_CANCELED, CAU_WHY_STOP_REQUESTED, 0));
}

/* SPEC 9.4 */
static void failed_start_stops_the_run(void)
{
    run_to_return(2);
    p.facts[0].service_short = p.facts[0].service_failed = WEB;
    run_for(10000);
    CU_ASSERT(logged("release0 1:Canceled,ServiceFailed 0:PartiallyFailed,ServiceFailed "));
    CU_ASSERT(ends_as(CAU_STATUS_FAILED, CAU_WHY_SERVICE_FAILED, WEB));

    run_to_return(2); /* only the failback brings the service there */
    run_until("failback0");
    p.facts[0].service_failed = WEB;
    CU_ASSERT(ends_as(CAU_STATUS_FAILED, CAU_WHY_SERVICE_FAILED, WEB));
    CU_ASSERT(logged("failback0 1:Canceled,ServiceFailed 0:PartiallyFailed,ServiceFailed "));
}

/* SPEC 9.4 */
static void failed_start_seen_with_the_end_of_the_drain(void)
{
    prepare(3, 2);
    p.plan_nodes[0].name_rank = 1;
    p.plan_nodes[1].name_rank = 0;
    start();
    run_until("suspend0");
    CU_ASSERT_PTR_NOT_NULL(strstr(rig.log, "1:Succeeded"));
    run_for(1000);
    p.facts[0].roles = 0;
    p.facts[0].standby = CAU_STANDBY_OURS;
    p.facts[1].service_failed = p.facts[0].service_down = WEB;
    CU_ASSERT(ends_as(CAU_STATUS_FAILED, CAU_WHY_SERVICE_FAILED, WEB));
    CU_ASSERT_EQUAL(p.results[0].why, CAU_WHY_DRAIN_LOST_SERVICE);
}

/* SPEC 9.4 */
static void failed_start_in_a_later_turn(void)
{
    for (int death = 0; death < 3; death++) {
        run_to_return(2);
        run_until("suspend1");
        p.facts[0].service_failed = p.facts[1].service_down = WEB;
        if (death > 0) {
            take_over(death == 1);
        }
        CU_ASSERT(ends_as(CAU_STATUS_FAILED, CAU_WHY_SERVICE_FAILED, WEB));
        CU_ASSERT_PTR_NULL(strstr(rig.log, "install1"));
        CU_ASSERT_EQUAL(p.facts[1].standby, CAU_STANDBY_NO);
        /* a successor finds that the suspend has had no effect yet */
        CU_ASSERT_EQUAL(p.results[1].why,
                        death > 0 ? CAU_WHY_SERVICE_FAILED : CAU_WHY_DRAIN_LOST_SERVICE);
    }
}

/* SPEC 9.4 */
static void limit_of_zero_judges_nothing(void)
{
    prepare(3, 1);
    p.plan.policy.recover_limit_ms = 0;
    p.facts[0].service_short = p.facts[0].service_failed = WEB;
    start();
    CU_ASSERT(ends_as(CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, 0));
}

/* SPEC 9.6 */
static void lost_failback_is_repeated(void)
{
    run_to_return(1);
    rig.lose_failback = true;
    CU_ASSERT(ends_as(CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, 0));
    CU_ASSERT(logged("failback0 failback0 failback0 0:Succeeded "));
    CU_ASSERT_EQUAL(p.said[CAU_WHY_FAILBACK_INCOMPLETE], 1);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"the turn lasts until recovery", turn_lasts_until_recovery},
        {"a short recovery writes nothing", short_recovery_writes_nothing},
        {"a turn waits for no fresh score", a_turn_waits_for_no_fresh_score},
        {"the last node is judged too", last_node_is_judged_too},
        {"after a stop, another node's replica means no blame and no failback",
         stop_leaves_node_unchecked_for_other_replica},
        {"a stop waits two minutes for a replica", stop_waits_two_minutes_for_a_replica},
        {"a failed start stops the run", failed_start_stops_the_run},
        {"a failed start seen with a drain's end", failed_start_seen_with_the_end_of_the_drain},
        {"a failed start in a later turn", failed_start_in_a_later_turn},
        {"a limit of zero judges nothing", limit_of_zero_judges_nothing},
        {"a lost failback is repeated", lost_failback_is_repeated},
    };
    return UNIT_MAIN("core_return", tests);
}
