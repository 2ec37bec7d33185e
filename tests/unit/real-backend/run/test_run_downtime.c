/* The outages of a real service, from snapshots that come late and from Pacemaker's history. */
#include "core/driver/report/downtime.h"
#include "core/util/owned.h"
#include "real-backend/run/downtime/service_tracker.h"
#include "tests/lib/unit.h"

#define T0 1893456000 /* seconds */

enum kind { PRIMITIVE, CLONE, PROMOTABLE };

/* The service `db` on one node. Its last operation began in the second `at` of the node's clock. */
struct on_node {
    const char *role; /* as crm_mon has it; NULL: it is not there */
    const char *op;   /* NULL: no history */
    int at, ms;       /* ms -1: pending */
    int rc;
    int failed_at; /* its monitor; 0: it has not */
    bool offline, pending, no_score;
};

static struct cau_sink_memory lines;
static struct service_tracker tracker;
static enum kind kind;
static cau_msec n2_ahead;
static bool disabled, no_quorum;
static struct cau_options options;
static const char *replication; /* as the primary's node reports it */

static const char *replication_at(const void *ctx, const char *node)
{
    (void)ctx;
    (void)node;
    return replication;
}

static cau_msec clock_ahead(void *ctx, const char *node)
{
    (void)ctx;
    return strcmp(node, "n2") == 0 ? n2_ahead : 0;
}

static bool may_stop(void *ctx, const struct service *service)
{
    (void)ctx;
    (void)service;
    return false;
}

static void begin(enum kind of_db)
{
    cau_sink_memory_init(&lines);
    tracker = (struct service_tracker){
        .sink = &lines.sink, .clock_ahead = clock_ahead, .may_stop = may_stop};
    kind = of_db;
    n2_ahead = 0;
    disabled = no_quorum = false;
    options.min_instance_count = 0;
    replication = "";
}

static void append_history(struct cau_text *cib, int id, const struct on_node *on)
{
    cau_text_printf(
        cib,
        "<node_state id='%d' uname='n%d'><transient_attributes><instance_attributes>"
        "<nvpair name='master-db' value='%d'/></instance_attributes></transient_attributes>"
        "<lrm><lrm_resources><lrm_resource id='db'>",
        id, id, on->no_score ? -1 : 10);
    if (on->op != NULL) {
        cau_text_printf(
            cib,
            "<lrm_rsc_op id='db_last_0' operation='%s' transition-key='1:1:0:x' call-id='%d' "
            "rc-code='%d' op-status='%d' interval='0' last-rc-change='%d' exec-time='%d'/>",
            on->op, on->ms < 0 ? -1 : on->at + 1000, on->ms < 0 ? 193 : on->rc, on->ms < 0 ? -1 : 0,
            T0 + on->at, on->ms < 0 ? 0 : on->ms);
    }
    if (on->failed_at != 0) {
        cau_text_printf(
            cib,
            "<lrm_rsc_op id='db_last_failure_0' operation='monitor' transition-key='2:1:0:x' "
            "call-id='1' rc-code='7' op-status='0' interval='10000' last-rc-change='%d'/>",
            T0 + on->failed_at);
    }
    cau_text_say(cib, "</lrm_resource></lrm_resources></lrm></node_state>");
}

static void append_instance(struct cau_text *mon, int id, const struct on_node *on)
{
    cau_text_printf(mon,
                    "<resource id='db' resource_agent='ocf:heartbeat:pgsqlms' role='%s' "
                    "active='%s' managed='true' "
                    "target_role='%s'><node name='n%d'/></resource>",
                    on->role != NULL ? on->role : "Stopped", on->role != NULL ? "true" : "false",
                    disabled ? "Stopped" : "Started", id);
}

static void look(int at, struct on_node n1, struct on_node n2)
{
    const struct on_node *both[] = {&n1, &n2};
    CAU_TEXT(cib);
    CAU_TEXT(mon);
    cau_text_say(&cib,
                 "<cib><configuration><nodes><node id='1' uname='n1'/><node id='2' uname='n2'/>"
                 "</nodes><resources><primitive id='ip'/><clone id='all'/></resources>"
                 "<constraints><rsc_colocation rsc='ip' with-rsc='all' with-rsc-role='Promoted' "
                 "score='INFINITY'/></constraints></configuration><status>");
    cau_text_say(&mon, "<pacemaker-result><nodes>");
    for (int i = 0; i < 2; i++) {
        append_history(&cib, i + 1, both[i]);
        cau_text_printf(&mon, "<node name='n%d' id='%d' type='member' pending='%s' online='%s'/>",
                        i + 1, i + 1, both[i]->pending ? "true" : "false",
                        both[i]->offline ? "false" : "true");
    }
    cau_text_printf(&mon, "</nodes><resources><%s id='all' multi_state='%s'>",
                    kind == PRIMITIVE ? "group" : "clone", kind == PROMOTABLE ? "true" : "false");
    append_instance(&mon, 1, &n1);
    append_instance(&mon, 2, &n2);
    cau_text_printf(&mon,
                    "</%s><resource id='ip' resource_agent='ocf:heartbeat:IPaddr2' role='Started' "
                    "active='true'><node name='n1'/></resource></resources></pacemaker-result>",
                    kind == PRIMITIVE ? "group" : "clone");
    cau_text_say(&cib, "</status></cib>");
    struct snapshot snapshot;
    const struct wire_cluster cluster = {
        .cib = cib.data, .mon = mon.data, .simulate = "<r><actions/></r>"};
    cau_msec ms = (T0 + (cau_msec)at) * 1000;
    CU_ASSERT_EQUAL_FATAL(snapshot_read_file(&snapshot, &cluster), 0);
    snapshot.observer.quorate = !no_quorum;
    const struct guard_rules rules = {.options = &options, .replication = replication_at};
    struct guard guard;
    guard_init(&guard, &rules, &snapshot);
    CU_ASSERT_EQUAL(service_tracker_update(&tracker, &guard, ms, ms + 900), 0);
    guard_clear(&guard);
    snapshot_done(&snapshot);
}

/* The changes of state that were written: "0.0 Up n1, 20.5 Down n1 failed by then". */
static void expect(const char *expected)
{
    static const char *const states[] = {"Ignored", "Down", "Up", "Redundant"};
    struct cau_service_log log;
    CAU_TEXT(text);
    cau_service_log_parse(&log, lines.data);
    for (size_t i = 0; i < log.count; i++) {
        const struct cau_service_change *change = &log.changes[i];
        if (change->operation == NULL && change->via == NULL &&
            strcmp(change->service, "db") == 0) {
            cau_text_printf(&text, "%s%.1f %s %s%s", text.size > 0 ? ", " : "",
                            (double)(change->at - T0 * INT64_C(1000)) / 1000, states[change->state],
                            change->node != NULL ? change->node : "-",
                            change->at_least ? " failed by then"
                            : change->failed ? " failed"
                                             : "");
        }
    }
    if (strcmp(text.data, expected) != 0) {
        fprintf(stderr, "is \"%s\", should be \"%s\"\n", text.data, expected);
    }
    CU_ASSERT_STRING_EQUAL(text.data, expected);
    cau_service_log_clear(&log);
    service_tracker_clear(&tracker);
    cau_sink_memory_done(&lines);
}

#define ON(role_, op_, at_, ms_)                                                                   \
    (struct on_node)                                                                               \
    {                                                                                              \
        .role = (role_), .op = (op_), .at = (at_), .ms = (ms_)                                     \
    }
#define NOTHING                                                                                    \
    (struct on_node)                                                                               \
    {                                                                                              \
        0                                                                                          \
    }
#define STARTED  ON("Started", "start", -100, 50)
#define PROMOTED ON("Promoted", "promote", -90, 50)
#define REPLICA  ON("Unpromoted", "start", -100, 50)

static void move_between_two_looks(void)
{
    begin(PRIMITIVE);
    n2_ahead = 60000;
    look(0, STARTED, NOTHING);
    look(30, ON(NULL, "stop", 20, 1000), ON("Started", "start", 82, 3000));
    look(40, ON(NULL, "stop", 20, 1000), ON("Started", "start", 82, 3000));
    const char *start = strstr(lines.data, "\"Operation\":\"start\",\"Duration\":\"00:00:03.000\"");
    CU_ASSERT_TRUE(start != NULL && strstr(start + 1, "\"Operation\":\"start\"") == NULL);
    expect("0.0 Up n1, 20.5 Down n1, 25.5 Up n2");
}

static void switchover(void)
{
    begin(PROMOTABLE);
    look(0, PROMOTED, REPLICA);
    look(21, ON("Promoted", "demote", 20, -1), REPLICA);
    look(26, ON(NULL, "stop", 24, 500), ON("Promoting", "promote", 25, -1));
    look(30, ON(NULL, "stop", 24, 500), ON("Promoted", "promote", 25, 2000));
    struct on_node behind = ON("Unpromoted", "start", 55, 10),
                   primary = ON("Promoted", "promote", 25, 2000);
    behind.no_score = true;
    look(60, behind, primary);
    look(70, ON("Unpromoted", "start", 55, 10), primary);
    CU_ASSERT_PTR_NOT_NULL(strstr(lines.data, "\"AddressOf\":\"db\""));
    expect("0.0 Redundant n1, 20.5 Down n1, 27.5 Up n2, 70.0 Redundant n2");
}

static void overwritten_demotion(void)
{
    begin(PROMOTABLE);
    look(22, PROMOTED, REPLICA);
    look(30, ON(NULL, "stop", 24, 500), ON("Promoted", "promote", 25, 2000));
    expect("22.0 Redundant n1, 23.2 Down n1, 27.5 Up n2");
}

static void replica_behind(void)
{
    begin(PROMOTABLE);
    look(0, PROMOTED, REPLICA);
    replication = "db\tn2\tis 30 MB behind\n";
    look(10, PROMOTED, REPLICA);
    replication = "db\tn2\t\n";
    look(10, PROMOTED, REPLICA);
    expect("0.0 Redundant n1, 10.0 Up n1, 10.9 Redundant n1");
}

static void live_migration(void)
{
    begin(PRIMITIVE);
    look(0, STARTED, NOTHING);
    look(10, ON("Migrating", "migrate_to", 9, -1), NOTHING);
    look(20, ON(NULL, "migrate_to", 9, 9000), NOTHING);
    look(30, ON(NULL, "stop", 22, 100), ON("Started", "migrate_from", 21, 500));
    expect("0.0 Up n1, 30.0 Up n2");

    begin(PRIMITIVE);
    struct on_node refused = ON(NULL, "migrate_from", 5, 100);
    refused.rc = 1;
    look(0, STARTED, NOTHING);
    look(10, ON(NULL, "stop", 7, 100), refused);
    expect("0.0 Up n1, 7.5 Down n1 failed by then");
}

static void clone_loses_one_instance(void)
{
    begin(CLONE);
    look(0, STARTED, STARTED);
    look(10, ON(NULL, "stop", 5, 100), STARTED);
    look(20, ON("Started", "start", 12, 100), ON(NULL, "stop", 15, 100)); /* they overlapped */
    CU_ASSERT_PTR_NULL(strstr(lines.data, "AddressOf"));
    expect("0.0 Redundant n1, 10.0 Up n2, 20.0 Up n1");
}

static void restarts_in_place(void)
{
    begin(PRIMITIVE);
    look(0, STARTED, NOTHING);
    look(10, ON("Started", "start", 5, 2000), NOTHING);
    struct on_node recovered = ON("Started", "start", 25, 1000);
    recovered.failed_at = 22;
    look(30, recovered, NOTHING);
    look(40, recovered, NOTHING);
    expect("0.0 Up n1, 5.5 Down n1, 7.5 Up n1, 22.5 Down n1 failed by then, 26.5 Up n1");
}

static void failed_start(void)
{
    begin(PRIMITIVE);
    struct on_node failed = ON(NULL, "start", 7, 100);
    failed.rc = 1;
    look(0, STARTED, NOTHING);
    look(6, ON("Stopping", "stop", 5, -1), NOTHING);
    look(10, ON(NULL, "stop", 5, 100), failed);
    expect("0.0 Up n1, 5.5 Down n1, 6.0 Down - failed");
}

static void lost_node(void)
{
    begin(PRIMITIVE);
    struct on_node unclean = STARTED;
    unclean.offline = true;
    look(0, STARTED, NOTHING);
    tracker.regrouped_at = (T0 + INT64_C(8)) * 1000;
    look(10, unclean, NOTHING);
    look(30, (struct on_node){.offline = true}, ON("Started", "start", 20, 1000));
    expect("0.0 Up n1, 8.0 Down n1 failed by then, 21.5 Up n2");
}

static void why_it_stays_down(void)
{
    struct on_node behind = REPLICA, off = {.offline = true};
    behind.no_score = true;
    begin(PROMOTABLE);
    look(0, PROMOTED, behind);
    CU_ASSERT_PTR_NULL(strstr(lines.data, "NoSuccessor"));
    look(10, off, behind);
    CU_ASSERT(strstr(lines.data, "NoSuccessor") != NULL && strstr(lines.data, "NoQuorum") == NULL);
    no_quorum = true;
    look(20, off, behind);
    CU_ASSERT_PTR_NOT_NULL(strstr(lines.data, "NoQuorum"));
    expect("0.0 Up n1, 10.0 Down n1 failed by then, 10.0 Down - failed");
}

static void no_outages(void)
{
    begin(PRIMITIVE);
    look(0, STARTED, NOTHING);
    struct on_node rejoining = STARTED;
    rejoining.pending = true;
    look(3, rejoining, NOTHING); /* a new DC is being elected */
    look(10, NOTHING, NOTHING);  /* a cleanup has erased its history */
    look(11, ON("Started", "monitor", 10, 10), NOTHING);
    look(5, ON(NULL, "stop", 4, 10), NOTHING); /* an older snapshot */
    disabled = true;
    look(20, ON(NULL, "stop", 15, 10), NOTHING);
    expect("0.0 Up n1, 20.0 Ignored -");
}

static void successor(void)
{
    begin(PRIMITIVE);
    look(0, STARTED, NOTHING);
    service_tracker_load(&tracker, lines.data);
    look(300, ON(NULL, "stop", 20, 1000), ON("Started", "start", 22, 3000));
    service_tracker_load(&tracker, lines.data);
    look(600, NOTHING, ON("Started", "start", 22, 3000));
    expect("0.0 Up n1, 20.5 Down n1, 25.5 Up n2");
}

static void below_minimum(void)
{
    static char minimum[] = "db=2", *minimums[] = {minimum};
    begin(CLONE);
    options = (struct cau_options){.min_instances = minimums, .min_instance_count = 1};
    look(0, STARTED, STARTED);
    look(21, STARTED, ON(NULL, "stop", 20, 100));
    service_tracker_load(&tracker, lines.data);
    look(30, STARTED, ON(NULL, "stop", 20, 100));
    look(61, STARTED, ON("Started", "start", 60, 100));
    CU_ASSERT_PTR_NOT_NULL(strstr(lines.data, "TooFewInstances"));
    expect("0.0 Redundant n1, 21.0 Down -, 61.0 Redundant n1");
}

static void late_answer_at_minimum(void)
{
    static char minimum[] = "db=2", *minimums[] = {minimum};
    static const char *const reports[] = {"db\tn2\t\n", NULL, "db\tn2\tis behind\n", NULL,
                                          "db\tn2\t\n"};
    begin(PROMOTABLE);
    options = (struct cau_options){.min_instances = minimums, .min_instance_count = 1};
    for (size_t i = 0; i < ARRAY_SIZE(reports); i++) {
        replication = reports[i];
        look(10 * (int)i, PROMOTED, REPLICA);
    }
    expect("0.0 Redundant n1, 10.0 Up n1, 20.0 Down -, 40.0 Redundant n1");
}

static void degraded_storage(void)
{
    begin(PROMOTABLE);
    look(0, PROMOTED, REPLICA);
    tracker.storage_degraded = true;
    look(10, PROMOTED, REPLICA);
    expect("0.0 Redundant n1, 10.0 Up n1");
}

static void second_copy(void)
{
    for (int found = 0; found < 2; found++) {
        struct on_node probe = {.op = "monitor", .at = 18, .rc = found ? 0 : 7};
        begin(PRIMITIVE);
        look(0, STARTED, NOTHING);
        look(21, ON(NULL, "stop", 20, 100), probe);
        look(30, ON("Started", "start", 25, 0), probe);
        CU_ASSERT_EQUAL(strstr(lines.data, "SecondCopy") != NULL, found);
        expect("0.0 Up n1, 20.5 Down n1, 25.5 Up n1");
    }
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"a move between two looks", move_between_two_looks},
        {"a switchover", switchover},
        {"a demotion that was overwritten", overwritten_demotion},
        {"a replica that is behind despite its score", replica_behind},
        {"a live migration", live_migration},
        {"a clone loses one instance", clone_loses_one_instance},
        {"restarts in place", restarts_in_place},
        {"a failed start", failed_start},
        {"a lost node", lost_node},
        {"a replica that is behind, and lost quorum", why_it_stays_down},
        {"what is no outage", no_outages},
        {"too few instances", below_minimum},
        {"a late answer neither begins nor ends an outage", late_answer_at_minimum},
        {"degraded storage", degraded_storage},
        {"a second copy", second_copy},
        {"a successor", successor},
    };
    return UNIT_MAIN("service tracker", tests);
}
