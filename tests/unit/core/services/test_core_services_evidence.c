/* Facts, capabilities and minimums in core/services [SPEC 9.10, 9.11, 9.13, 9.14]. */
#include "core/services/agents.h"
#include "core/services/services.h"
#include "tests/lib/unit.h"

#define CHECK_ROW(condition)                                                                       \
    CU_assertImplementation(condition, __LINE__, rows[i].name, __FILE__, "", CU_FALSE)

enum {
    UP = CAU_INSTANCE_RUNNING,
    GOOD = UP | CAU_INSTANCE_SCORED,
    LAGGING = GOOD | CAU_INSTANCE_BEHIND,
    ASYNC = GOOD | CAU_INSTANCE_ASYNC,
    PRIMARY = GOOD | CAU_INSTANCE_PROMOTED,
};

#define CLONE(count)  .serves = true, .managed = true, .members = (count), .now.running = 3
#define DB(primaries) CLONE(3), .promotable = true, .now.promoted = (primaries)

static void test_facts(void)
{
    CU_ASSERT_EQUAL(cau_fact_if_fresh(CAU_FACT_GOOD, 10, 10), CAU_FACT_GOOD);
    CU_ASSERT_EQUAL(cau_fact_if_fresh(CAU_FACT_BAD, 11, 10), CAU_FACT_BAD);
    CU_ASSERT_EQUAL(cau_fact_if_fresh(CAU_FACT_GOOD, 9, 10), CAU_FACT_UNKNOWN);
    CU_ASSERT_TRUE(cau_fact_blocks(CAU_FACT_BAD, false));
    CU_ASSERT_TRUE(cau_fact_blocks(CAU_FACT_UNKNOWN, true));
    CU_ASSERT_FALSE(cau_fact_blocks(CAU_FACT_UNKNOWN, false));
    CU_ASSERT_FALSE(cau_fact_blocks(CAU_FACT_GOOD, true));
    const struct cau_service service = {DB(1)};
    CU_ASSERT_EQUAL(cau_note_begin(&service, LAGGING).own, LAGGING);
    CU_ASSERT_EQUAL(cau_note_begin(&service, LAGGING | CAU_INSTANCE_UNANSWERED).own, GOOD);
}

/* Each row adds to the facts of the rows before it. */
static void test_capabilities(void)
{
    static const struct {
        const char *name;
        enum cau_capability capability;
        enum cau_fact before, now;
        uint8_t lacks;
        uint32_t row; /* whose service is named */
    } rows[] = {
        {"intact", CAU_CAN_FENCE, CAU_FACT_GOOD, CAU_FACT_GOOD, CAU_WHY_NONE, 0},
        {"broken before", CAU_CAN_FENCE, CAU_FACT_BAD, CAU_FACT_BAD, CAU_WHY_NONE, 0},
        {"never measured", CAU_CAN_FENCE, CAU_FACT_UNKNOWN, CAU_FACT_UNKNOWN, CAU_WHY_NONE, 0},
        {"no answer", CAU_CAN_FENCE, CAU_FACT_GOOD, CAU_FACT_UNKNOWN, CAU_WHY_NODE_UNVERIFIED, 0},
        {"lost", CAU_CAN_HOST, CAU_FACT_GOOD, CAU_FACT_BAD, CAU_WHY_CANNOT_HOST, 4},
        {"the first stays", CAU_CAN_HOST, CAU_FACT_GOOD, CAU_FACT_BAD, CAU_WHY_CANNOT_HOST, 4},
        {"known stays", CAU_CAN_FENCE, CAU_FACT_GOOD, CAU_FACT_UNKNOWN, CAU_WHY_CANNOT_HOST, 4},
        {"worse", CAU_CAN_RUN_ALONE, CAU_FACT_GOOD, CAU_FACT_BAD, CAU_WHY_SECOND_COPY, 7},
        {"the worst stays", CAU_CAN_FENCE, CAU_FACT_GOOD, CAU_FACT_BAD, CAU_WHY_SECOND_COPY, 7},
    };
    struct cau_node_facts facts = {0};
    for (uint32_t i = 0; i < COUNT(rows); i++) {
        cau_facts_add_capability(&facts, rows[i].capability, i, rows[i].before, rows[i].now);
        CHECK_ROW(facts.lacks == rows[i].lacks && facts.lacks_service == rows[i].row);
    }
}

#define HAS(instance)                                                                              \
    {                                                                                              \
        instance, 0, true                                                                          \
    }
#define BACK(instance)                                                                             \
    {                                                                                              \
        instance, GOOD, true                                                                       \
    }
#define OUT                                                                                        \
    {                                                                                              \
        GOOD, GOOD, false                                                                          \
    }
#define NEEDS(count) .min_instances = (count)
#define GIVEN(count) NEEDS(count), .minimum_given = true
#define TOO_FEW      CAU_WHY_TOO_FEW_INSTANCES
#define BEHIND       CAU_WHY_REPLICA_BEHIND
#define SPARE        CAU_WHY_LAST_SPARE
#define ALLOWED      CAU_WHY_NONE

static const struct budget_row {
    const char *name;
    struct cau_service service;
    uint8_t own;
    bool others_out;
    struct cau_budget_peer peers[4];
    enum cau_reason why;
} budget_rows[] = {
    {"enough", {CLONE(3), GIVEN(2)}, UP, false, {HAS(UP), HAS(UP)}, ALLOWED},
    {"a member has failed", {CLONE(3), GIVEN(2)}, UP, false, {HAS(UP)}, TOO_FEW},
    {"a member is leaving", {CLONE(3), GIVEN(2)}, UP, true, {HAS(UP), OUT}, TOO_FEW},
    {"no instance here", {CLONE(3), GIVEN(2)}, 0, true, {HAS(UP), OUT}, ALLOWED},
    {"may stop", {CLONE(3), GIVEN(2), .may_stop = true}, UP, false, {HAS(UP)}, ALLOWED},
    {"one may move", {CLONE(1), NEEDS(1)}, UP, true, {HAS(0)}, ALLOWED},
    {"the only standby", {DB(1), NEEDS(2)}, GOOD, false, {HAS(PRIMARY)}, TOO_FEW},
    {"even if it lags", {DB(1), NEEDS(2)}, LAGGING, false, {HAS(PRIMARY)}, TOO_FEW},
    {"its primary", {DB(1), NEEDS(2)}, PRIMARY | ASYNC, false, {HAS(GOOD)}, TOO_FEW},
    {"two standbys", {DB(1), NEEDS(2)}, GOOD, false, {HAS(PRIMARY), HAS(GOOD)}, ALLOWED},
    {"the other lags", {DB(1), NEEDS(2)}, GOOD, false, {HAS(PRIMARY), HAS(LAGGING)}, BEHIND},
    {"the other is async", {DB(1), NEEDS(2)}, GOOD, false, {HAS(PRIMARY), HAS(ASYNC)}, TOO_FEW},
    {"this one is async", {DB(1), NEEDS(2)}, ASYNC, true, {HAS(PRIMARY)}, ALLOWED},
    {"a joiner", {DB(2), GIVEN(2)}, PRIMARY, false, {HAS(PRIMARY), HAS(GOOD)}, BEHIND},
    {"the last spare", {DB(1)}, GOOD, true, {HAS(PRIMARY), OUT}, SPARE},
    {"still catching up", {DB(1)}, GOOD, true, {HAS(PRIMARY), BACK(LAGGING)}, SPARE},
    {"no score yet", {DB(1)}, GOOD, true, {HAS(PRIMARY), BACK(UP)}, SPARE},
    {"pgsql", {DB(1), .scores_one_replica = true}, GOOD, true, {HAS(PRIMARY), BACK(UP)}, ALLOWED},
    {"a spare is left", {DB(1)}, GOOD, true, {HAS(PRIMARY), HAS(GOOD), OUT}, ALLOWED},
    {"waiting gains nothing", {DB(1)}, GOOD, true, {BACK(PRIMARY)}, ALLOWED},
    {"one node at a time", {DB(1)}, GOOD, false, {HAS(PRIMARY), OUT}, ALLOWED},
    {"nothing to take", {DB(1)}, 0, true, {HAS(PRIMARY), OUT}, ALLOWED},
    {"half is no majority", {CLONE(4)}, UP, true, {HAS(UP), HAS(UP), OUT}, SPARE},
    {"three of five", {CLONE(5)}, UP, true, {HAS(UP), HAS(UP), HAS(UP), OUT}, ALLOWED},
    {"the option decides", {CLONE(4), GIVEN(2)}, UP, true, {HAS(UP), HAS(UP), OUT}, ALLOWED},
    {"alone, at its minimum", {CLONE(4), NEEDS(2)}, UP, false, {HAS(UP), HAS(UP), OUT}, ALLOWED},
    {"three primaries", {DB(3)}, PRIMARY, true, {HAS(PRIMARY), HAS(PRIMARY), OUT}, ALLOWED},
    {"a joiner is no copy", {DB(2)}, PRIMARY, true, {HAS(PRIMARY), BACK(GOOD)}, SPARE},
    {"one spare of five",
     {CLONE(5), .promotable = true},
     GOOD,
     true,
     {HAS(PRIMARY), HAS(GOOD), OUT},
     ALLOWED},
    {"turned off", {CLONE(4), GIVEN(1)}, UP, true, {HAS(UP), OUT}, ALLOWED},
};

static void test_budgets(void)
{
    const struct budget_row *rows = budget_rows;
    for (size_t i = 0; i < COUNT(budget_rows); i++) {
        struct cau_drain drain = {.predicted = true,
                                  .after = {1, 1, 0},
                                  .any_in_sync = true,
                                  .budget = {.own = rows[i].own, .others_out = rows[i].others_out}};
        for (size_t k = 0; k < COUNT(rows[i].peers); k++) {
            cau_budget_add_peer(&drain.budget, &rows[i].service, &rows[i].peers[k]);
        }
        CHECK_ROW(cau_drain_objection(&rows[i].service, &drain) == rows[i].why);
    }
}

/* Waiting for a score is pointless if the instances would not suffice anyway. */
static void test_minimum_comes_first(void)
{
    const struct cau_service service = {DB(1), NEEDS(2)};
    const struct cau_drain drain = {.predicted = true, .after.running = 1, .budget.own = PRIMARY};
    CU_ASSERT_EQUAL(cau_drain_objection(&service, &drain), TOO_FEW);
}

static void test_unknown_minimum(void)
{
    const struct cau_service service = {DB(1)};
    struct cau_budget budget = {.own = LAGGING | CAU_INSTANCE_UNANSWERED};
    CU_ASSERT_EQUAL(cau_budget_objection(&service, &budget), ALLOWED);
    budget.reports_minimum = true;
    CU_ASSERT_EQUAL(cau_budget_objection(&service, &budget), BEHIND);
    budget.own = LAGGING;
    CU_ASSERT_EQUAL(cau_budget_objection(&service, &budget), ALLOWED);
}

static void test_agents(void)
{
    static const struct {
        const char *name;
        enum cau_evidence evidence;
        bool has_lock_file;
    } rows[] = {
        {"", CAU_EVIDENCE_NONE, false},
        {"pgsql", CAU_EVIDENCE_MEASURED, true},
        {"ocf:heartbeat:pgsqlms", CAU_EVIDENCE_MEASURED, false},
        {"ocf:pgsql:Dummy", CAU_EVIDENCE_NONE, false},
        {"ocf:local:mypgsql", CAU_EVIDENCE_NONE, false},
        {"systemd:etcd.service", CAU_EVIDENCE_MEASURED, false},
        {"service:etcd.service Dummy", CAU_EVIDENCE_MEASURED, false},
        {"systemd:etcd.socket", CAU_EVIDENCE_NONE, false},
        {"systemd:.service", CAU_EVIDENCE_NONE, false},
        {"Dummy galera", CAU_EVIDENCE_SCORE, false},
        {"ocf:heartbeat:pgsql ocf:linbit:drbd", CAU_EVIDENCE_MEASURED, true},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        CHECK_ROW(cau_agent_evidence(rows[i].name) == rows[i].evidence);
        CHECK_ROW(cau_agent_has(rows[i].name, CAU_AGENT_LOCK_FILE) == rows[i].has_lock_file);
    }
    CU_ASSERT(cau_agent_is_stateless("systemd:haproxy.service"));
    CU_ASSERT_EQUAL(cau_agent_client_recovery("systemd:nfs-ganesha.service").seconds, 90);
    CU_ASSERT_EQUAL(cau_agent_client_recovery("ocf:heartbeat:ganesha-nfs").seconds, 90);
}

static const struct unit_test tests[] = {
    {"agents", test_agents},
    {"facts", test_facts},
    {"capabilities", test_capabilities},
    {"budgets", test_budgets},
    {"unknown minimum", test_unknown_minimum},
    {"the minimum comes first", test_minimum_comes_first},
};

int main(void)
{
    return UNIT_MAIN("core: evidence, holds and minimums", tests);
}
