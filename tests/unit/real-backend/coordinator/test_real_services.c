/* Reads the services of a snapshot: their instances, scores and times [SPEC 9]. */
#include "tests/unit/real-backend/coordinator/guard_rig.h"

static void test_what_is_a_service(void)
{
    CAU_TEXT(now);
    cau_text_say(&now, AGENT("power", "stonith:fence_x", "Started", "n1", "managed='false'"));
    cau_text_say(&now, CLONE("net", AGENT("net", "ocf::pacemaker:ping", "Started", "n1",
                                          "managed='false'")));
    cau_text_say(&now, AGENT("old", "ocf:x:Y", "Started", "n2", "orphaned='true'"));
    cau_text_say(&now, RUNS("caucus-role", "n2") "<clone id='g-clone'>");
    cau_text_say(&now, GROUP("g:0", RUNS("a:0", "n2") RUNS("ab:0", "n2")));
    cau_text_say(&now, GROUP("g:1", RUNS("a:1", "n3") STOPPED("ab:1", "")) "</clone>");
    load((struct cluster){.now = now.data});
    CU_ASSERT_EQUAL(snapshot.services.count, 6);
    CU_ASSERT(!service("power")->guarded && !service("net")->guarded);
    CU_ASSERT(!service("old")->guarded && !service("caucus-role")->guarded);
    CU_ASSERT_STRING_EQUAL(service("net")->agent, "ocf:pacemaker:ping");
    CU_ASSERT(service("a:7")->guarded && service("a:7") == service("a"));
    CU_ASSERT_EQUAL(service_count(service("a")).running, 2);
    CU_ASSERT_EQUAL(service_count(service("ab")).running, 1);
    CU_ASSERT(service_is_named(service("a"), "g") && service_is_named(service("a"), "g-clone"));
    CU_ASSERT_PTR_NULL(services_find(&snapshot.services, "abc"));
    CU_ASSERT(snapshot.nodes[0].facts.roles == 0 && snapshot.nodes[0].facts.role_fixed == 0);
    CU_ASSERT_EQUAL(services_parse_what_if(&(struct services){0}, "<r/>"), -EAGAIN);
}

static void test_pending_and_failed_instances(void)
{
    load((struct cluster){
        .now = CLONE("a", ON("a", "Starting", "n1") ON("a", "Stopping", "n2")
                              AGENT("a", "ocf:x:Y", "Started", "n3", "failed='true'"))
            DB(ON("db", "Promoting", "n1") ON("db", "Master", "n2") ON("db", "Slave", "n3"))});
    CU_ASSERT_EQUAL(service_count(service("a")).running, 0);
    CU_ASSERT_EQUAL(service_count(service("db")).running, 3);
    CU_ASSERT_EQUAL(service_count(service("db")).promoted, 1);
}

static void test_bundles_and_guests(void)
{
    load((struct cluster){
        .now = "<bundle id='b'><replica>" RUNS("b-ip-10.0.0.1", "n1")
            ON("b-db", "Unpromoted", "b-0") RUNS("b-podman-0", "n1")
                RUNS("b-0", "n1") "</replica></bundle>" RUNS("vm", "n2") DB(PRIMARY("guest")),
        .guests = "<node name='b-0' id_as_resource='b-podman-0'/>"
                  "<node name='guest' id_as_resource='vm'/>",
        .config = "<resources><bundle id='b'><podman promoted-max='1'/><primitive id='b-db'/>"
                  "</bundle></resources>",
        .status = STATE("n1", ATTRIBUTES(PAIR("master-b-db", "7")))
            FAILURE("n3", "b-podman-0", "start")});
    const struct service *bundle = service("b");
    CU_ASSERT(bundle == service("b-db") && bundle->promotable && bundle->instance_count == 1);
    CU_ASSERT_STRING_EQUAL(bundle->instances[0].host, "n1");
    CU_ASSERT_STRING_EQUAL(bundle->failed_on, "n3");
    CU_ASSERT_EQUAL(snapshot.nodes[0].facts.replica_rank, cau_replica_rank(7));
    CU_ASSERT_EQUAL(snapshot.nodes[1].facts.roles_promoted, 1);
    CU_ASSERT_PTR_NULL(snapshot_find_node(&snapshot, "b-0"));
    CU_ASSERT_PTR_NOT_NULL(snapshot_find_node(&snapshot, "guest"));
}

static void test_scores(void)
{
    load((struct cluster){.now = DB(REPLICA("n1") REPLICA("n2") REPLICA("n3")),
                          .status = STATE("n1", ATTRIBUTES(PAIR("master-db:1", "0")))
                              SCORE("n2", "-INFINITY")});
    CU_ASSERT_EQUAL(service_count(service("db")).promotable, 1);
    CU_ASSERT_EQUAL(snapshot.nodes[0].facts.replica_rank, cau_replica_rank(0));
    CU_ASSERT_EQUAL(snapshot.nodes[1].facts.replica_rank, 1);
    CU_ASSERT_EQUAL(snapshot.nodes[2].facts.replica_rank, cau_replica_rank(-1));
}

static void test_times_and_stickiness(void)
{
    CAU_TEXT(now);
    CAU_TEXT(config);
    cau_text_say(&now, GROUP("g", RUNS("a", "n1") RUNS("b", "n1")));
    cau_text_say(&now, DB(AGENT("db", "ocf:heartbeat:pgsql", "Promoted", "n1", "")));
    cau_text_printf(
        &config,
        "<resources><template id='t'><operations><op name='stop' timeout='1h'/></operations>"
        "</template><group id='g'>%s<primitive id='a' template='t'/><primitive id='b'>%s"
        "<operations><op name='start' timeout='1500ms'/></operations></primitive></group>"
        "<master id='db-clone'><primitive id='db'><instance_attributes>%s</instance_attributes>"
        "<operations><op name='monitor' interval='PT1M5S'/><op name='monitor' interval='300'/>"
        "<op name='monitor' interval='9s' role='Master'/>"
        "<op name='monitor' interval='1s' enabled='false'/></operations></primitive></master>"
        "</resources><op_defaults>%s</op_defaults>",
        META(PAIR("resource-stickiness", "7")), META(PAIR("resource-stickiness", "INFINITY")),
        PAIR("rep_mode", "async"), META(PAIR("timeout", "2min")));
    load((struct cluster){.now = now.data, .config = config.data});
    CU_ASSERT_EQUAL(services_longest_move(&snapshot.services), 3600000 + 2 * 120000 + 1500);
    CU_ASSERT_EQUAL(service("a")->stickiness, 7);
    CU_ASSERT_EQUAL(service("b")->stickiness, CIB_INFINITY);
    CU_ASSERT_EQUAL(service("db")->monitor_ms, 65000);
    CU_ASSERT_EQUAL(service("db")->timeout_ms[CIB_PROMOTE], 120000);
    CU_ASSERT(service("db")->elects_late);
}

static const struct unit_test tests[] = {
    {"what is a service", test_what_is_a_service},
    {"pending and failed instances", test_pending_and_failed_instances},
    {"bundles and guests", test_bundles_and_guests},
    {"scores", test_scores},
    {"times and stickiness", test_times_and_stickiness},
};

int main(void)
{
    return UNIT_MAIN("the services of a snapshot", tests);
}
