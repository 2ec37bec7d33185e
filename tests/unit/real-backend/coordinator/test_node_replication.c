/* What the coordinator concludes from the nodes' reports on replication [SPEC 9.10, 9.13].
 * tests/cli/test_replication*.sh have a node make such reports of real databases. */
#include "core/util/owned.h"
#include "real-backend/coordinator/replication.h"
#include "real-backend/coordinator/services/starts.h"
#include "tests/lib/unit.h"

#define SIXTY                "a123456789b123456789c123456789d123456789e123456789f123456789"
#define LINE(subject, value) "db\t" subject "\t" value "\n"
#define SERVER(problem)      LINE("*", PROBE_UNKNOWN "silent") LINE(".", problem)
#define PRIMARY              SERVER("is no replica")
#define LATE                 "*\t*\t" PROBE_UNKNOWN "late\n"
#define INSTANCE(role, node)                                                                       \
    "<resource id='db' resource_agent='ocf:heartbeat:%s' role='" role                              \
    "' active='true'><node name='" node "'/></resource>"

static struct snapshot snapshot;
static struct guard guard;
static struct guard_rules rules;

static const char *report_of(const void *ctx, const char *node)
{
    const char *const *reports = ctx;
    return reports[strcmp(node, "n1") != 0];
}

static void unload(void)
{
    guard_clear(&guard);
    snapshot_done(&snapshot);
}

/* Loads db, with its primary on n1 and a replica on n2. */
static const struct service *load(const char *agent, const char *const reports[2], const char *note)
{
    CAU_OWNED char *cib = xasprintf(
        "<cib><configuration><nodes><node id='1' uname='n1'/><node id='2' uname='n2'>"
        "<instance_attributes><nvpair name='caucus-services' "
        "value='00000000-0000-0001-0000-000000000002 %s'/></instance_attributes></node></nodes>"
        "</configuration><status/></cib>",
        note);
    CAU_OWNED char *resources =
        xasprintf("<resources><clone id='db-clone' multi_state='true'>" INSTANCE("Promoted", "n1")
                      INSTANCE("Unpromoted", "n2") "</clone></resources>",
                  agent, agent);
    CAU_OWNED char *mon = xasprintf("<r><nodes><node name='n1' type='member' online='true'/>"
                                    "<node name='n2' type='member' online='true'/></nodes>%s</r>",
                                    resources);
    CAU_OWNED char *planned = xasprintf(
        "<r><actions/><revised_cluster_status>%s</revised_cluster_status></r>", resources);
    const struct wire_cluster texts = {.cib = cib, .mon = mon, .simulate = planned};
    CU_ASSERT_EQUAL_FATAL(snapshot_read_file(&snapshot, &texts), 0);
    rules = (struct guard_rules){.run = {1, 2}, .replication = report_of, .ctx = reports};
    guard_init(&guard, &rules, &snapshot);
    return &snapshot.services.list[0];
}

static void test_replicas(void)
{
    enum { GOES, WAITS, WAITS_IF_NOTED };
    static const struct {
        const char *agent, *reports[2];
        int verdict;
        enum cau_evidence evidence;
    } rows[] = {
        {"pgsql", {LINE("*", "is away") LINE("N2", ""), ""}, GOES, CAU_EVIDENCE_MEASURED},
        {"pgsql", {LINE("*", "is away") LINE("n22", ""), ""}, WAITS, CAU_EVIDENCE_MEASURED},
        {"pgsql",
         {LINE("*", "is away") LINE("n2", "is a backup") LINE("n2", "") LINE("n2", "is another"),
          ""},
         GOES,
         CAU_EVIDENCE_MEASURED},
        {"pgsql", {NULL, ""}, WAITS, CAU_EVIDENCE_MEASURED},
        {"pgsql", {LATE, ""}, WAITS, CAU_EVIDENCE_MEASURED},
        {"pgsql", {"db\nnonsense\t\nd\tn2\t\n", ""}, WAITS_IF_NOTED, CAU_EVIDENCE_NONE},
        {"redis", {PRIMARY, SERVER("")}, GOES, CAU_EVIDENCE_MEASURED},
        {"redis", {PRIMARY, SERVER("is behind")}, WAITS, CAU_EVIDENCE_MEASURED},
        {"redis", {PRIMARY, LATE}, WAITS, CAU_EVIDENCE_MEASURED},
        {"redis", {PRIMARY, NULL}, WAITS, CAU_EVIDENCE_MEASURED},
        {"redis", {PRIMARY, ""}, WAITS, CAU_EVIDENCE_MEASURED},
        {"mysql", {PRIMARY, SERVER(PROBE_UNABLE "denied")}, WAITS_IF_NOTED, CAU_EVIDENCE_NONE},
        {"mysql", {PRIMARY, SERVER("is behind") LINE("!", "")}, GOES, CAU_EVIDENCE_MEASURED},
        {"other", {LATE, LATE}, WAITS_IF_NOTED, CAU_EVIDENCE_NONE},
        {"other", {LINE("!", "is no replica"), "db-clone\t!\t\n"}, GOES, CAU_EVIDENCE_MEASURED},
        {"other", {LINE("!", ""), LINE("!", PROBE_UNKNOWN "late")}, WAITS, CAU_EVIDENCE_MEASURED},
        {"other", {"", LINE("!", "is behind")}, WAITS, CAU_EVIDENCE_NONE},
        {"other", {"web\t!\t\n", "web\t!\t\n"}, WAITS_IF_NOTED, CAU_EVIDENCE_NONE},
        {"db2", {"", ""}, WAITS_IF_NOTED, CAU_EVIDENCE_SCORE},
    };
    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        CAU_OWNED char *why = NULL;
        const struct service *db = load(rows[i].agent, rows[i].reports, "");
        CU_ASSERT_EQUAL(guard_is_behind(&guard, db, "n2", NULL), rows[i].verdict == WAITS);
        CU_ASSERT_EQUAL(guard_evidence(&guard, db, &why), rows[i].evidence);
        CU_ASSERT_EQUAL(why != NULL, rows[i].evidence == CAU_EVIDENCE_NONE);
        CAU_OWNED char *note = guard_note_print(&guard, &snapshot.nodes[1], NULL);
        CU_ASSERT_EQUAL(strstr(note, " =db") != NULL, rows[i].evidence == CAU_EVIDENCE_MEASURED);
        unload();
        db = load(rows[i].agent, rows[i].reports, "=db");
        CU_ASSERT_EQUAL(guard_is_behind(&guard, db, "n2", NULL), rows[i].verdict != GOES);
        unload();
    }
    CU_ASSERT(replication_names_match(SIXTY "abc", SIXTY "abcdef"));
}

static const char *stale_reporter;

static bool predates_start(const void *ctx, const char *reporter, const char *service,
                           const char *node)
{
    (void)ctx;
    return streq(reporter, stale_reporter) && streq(service, "db") && streq(node, "n2");
}

static void test_answer_from_before_the_start(void)
{
    static const struct {
        const char *agent, *reports[2], *reporter, *other;
    } rows[] = {{"pgsql", {LINE("n2", ""), ""}, "n1", "n2"},
                {"redis", {PRIMARY, SERVER("")}, "n2", "n1"},
                {"other", {LINE("!", ""), LINE("!", "")}, "n2", "n1"}};
    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        const struct service *db = load(rows[i].agent, rows[i].reports, "");
        rules.predates_start = predates_start;
        stale_reporter = rows[i].reporter;
        CU_ASSERT_EQUAL(guard_replica_fact(&guard, db, "n2"), CAU_FACT_UNKNOWN);
        CU_ASSERT(guard_is_behind(&guard, db, "n2", NULL));
        stale_reporter = rows[i].other;
        CU_ASSERT_EQUAL(guard_replica_fact(&guard, db, "n2"), CAU_FACT_GOOD);
        unload();
    }
}

static void test_times_of_starts(void)
{
    const char *const reports[] = {"", ""};
    CAU_AT_END(starts_clear) struct starts starts = {0};
    load("other", reports, "");
    struct service_instance *replica = &snapshot.services.list[0].instances[1];
    starts_update(&starts, &snapshot.services, 10);
    CU_ASSERT_EQUAL(starts_seen_at(&starts, "db", "n2"), 0);
    replica->role = SERVICE_INACTIVE;
    starts_update(&starts, &snapshot.services, 20);
    CU_ASSERT_EQUAL(starts_seen_at(&starts, "db", "n2"), CAU_NEVER);
    replica->role = SERVICE_UNPROMOTED;
    starts_update(&starts, &snapshot.services, 30);
    starts_update(&starts, &snapshot.services, 40);
    CU_ASSERT_EQUAL(starts_seen_at(&starts, "db", "n1"), 0);
    CU_ASSERT_EQUAL(starts_seen_at(&starts, "db", "n2"), 30);
    CU_ASSERT_EQUAL(starts.latest, 30);
    unload();
}

static void test_synchronous_standbys(void)
{
    static const struct {
        const char *reports[2];
        uint32_t minimum;
        bool async;
    } rows[] = {
        {{LINE("=", ""), LINE("=", "*")}, 0, false},
        {{LINE("=", "*") LINE("+", "n2"), ""}, 2, false},
        {{LINE("=", "n1, N2"), ""}, 2, false},
        {{LINE("=", "n3"), ""}, 2, true},
        {{LINE("=", "2(n2,n3)"), ""}, 3, false},
        {{LINE("=", "FIRST 2 (\"n2\", far)") LINE("+", "far"), ""}, 2, false},
        {{LINE("=", "any 1 (n2, far)") LINE("+", "any"), ""}, 2, false},
        {{LINE("=", "ANY 1 (*)") LINE("+", "far") LINE("+", "farther"), ""}, 0, false},
        {{LINE("=", "\"a \"\"(b), n2\"") LINE("+", "a \"(b), n2"), ""}, 0, false},
        {{LINE("=", "\"a, n2"), ""}, 2, true},
        {{LATE, LINE("=", "n1")}, 2, false},
    };
    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        load("pgsqlms", rows[i].reports, "");
        CU_ASSERT_EQUAL(guard.rows[0].min_instances, rows[i].minimum);
        CU_ASSERT_EQUAL((guard_instance(&guard, 1, 0) & CAU_INSTANCE_ASYNC) != 0, rows[i].async);
        unload();
    }
}

/* Judges the drain of n1 or n2, after which the other node has the primary. */
static enum cau_reason judge_drain(const char *agent, const char *const reports[2], uint32_t node)
{
    CAU_AT_END(services_clear) struct services after;
    CAU_OWNED char *xml =
        xasprintf("<r><actions/><revised_cluster_status><resources>"
                  "<clone id='db-clone' multi_state='true'>" INSTANCE(
                      "Promoted", "%s") "</clone></resources></revised_cluster_status></r>",
                  agent, node == 0 ? "n2" : "n1");
    CU_ASSERT_EQUAL(services_parse_what_if(&after, xml), 0);
    load(agent, reports, "");
    struct guard_verdict verdict = guard_judge(&guard, &snapshot.nodes[node], &after);
    if (verdict.why == CAU_WHY_REPLICA_BEHIND) {
        CU_ASSERT_PTR_NOT_NULL(strstr(verdict.message, "the replica on n2 " PROBE_UNKNOWN));
    }
    free(verdict.message);
    unload();
    return verdict.why;
}

static void test_synchronous_successor(void)
{
    const char *const reports[] = {LINE("=", "") LINE("*", "is not connected") LINE("n2", ""),
                                   LINE("=", "n1")};
    CU_ASSERT_EQUAL(judge_drain("pgsqlms", reports, 0), CAU_WHY_TOO_FEW_INSTANCES);
}

/* The standby's own setting does not show that the primary can commit without it. */
static void test_unknown_minimum(void)
{
    const char *const late[] = {LATE, LINE("=", "")}, *const silent[] = {NULL, NULL};
    const char *const answered[] = {LINE("=", "") LINE("n2", "is behind"), LATE};
    CU_ASSERT_EQUAL(judge_drain("pgsqlms", late, 1), CAU_WHY_REPLICA_BEHIND);
    CU_ASSERT_EQUAL(judge_drain("pgsql", silent, 1), CAU_WHY_REPLICA_BEHIND);
    CU_ASSERT_EQUAL(judge_drain("pgsqlms", answered, 1), CAU_WHY_NONE);
    CU_ASSERT_EQUAL(judge_drain("redis", late, 1), CAU_WHY_NONE);
}

static void test_unused_probes(void)
{
    const char *const reports[] = {LINE("!", "") LATE "bd\t!\t\n", ""};
    STRV names = {0};
    load("other", reports, "");
    guard_unused_probes(&guard, "n1", &names);
    CU_ASSERT(names.count == 1 && strv_contains(&names, "bd"));
    unload();
}

static void test_agents(void)
{
    CU_ASSERT_EQUAL(cau_agent_evidence("ocf::heartbeat:pgsqlms"), CAU_EVIDENCE_MEASURED);
    CU_ASSERT_EQUAL(cau_agent_evidence("galera ocf:heartbeat:IPaddr2"), CAU_EVIDENCE_SCORE);
    CU_ASSERT_EQUAL(cau_agent_evidence("ocf:pgsql:mysql-proxy"), CAU_EVIDENCE_NONE);
    CU_ASSERT_EQUAL(cau_agent_evidence(""), CAU_EVIDENCE_NONE);
    CU_ASSERT(cau_agent_has("Filesystem ocf:heartbeat:pgsql", CAU_AGENT_LOCK_FILE));
    CU_ASSERT(!cau_agent_has("pgsqlms", CAU_AGENT_LOCK_FILE));
}

static const struct unit_test tests[] = {
    {"replicas", test_replicas},
    {"an answer from before the start", test_answer_from_before_the_start},
    {"times of starts", test_times_of_starts},
    {"synchronous standbys", test_synchronous_standbys},
    {"synchronous successor", test_synchronous_successor},
    {"unknown minimum", test_unknown_minimum},
    {"unused probes", test_unused_probes},
    {"agents", test_agents}};

int main(void)
{
    return unit_main("replication", tests, sizeof tests / sizeof *tests);
}
