/* The evidence about a marked node, from its services, capabilities and kernel [SPEC 10.4]. */
#include "core/services/evidence.h"
#include "tests/lib/unit.h"

#define CHECK_ROW(condition)                                                                       \
    CU_assertImplementation(condition, __LINE__, rows[i].name, __FILE__, "", CU_FALSE)

enum {
    MARKED = 7, /* service ids */
    OTHER = 8,
    UP = CAU_INSTANCE_RUNNING,
    READY = UP | CAU_INSTANCE_SCORED,
    BEHIND = READY | CAU_INSTANCE_BEHIND,
    PRIMARY = READY | CAU_INSTANCE_PROMOTED,
    FAILED = CAU_EVIDENCE_FAILED,
    PENDING = CAU_EVIDENCE_PENDING,
    UNTRIED = CAU_EVIDENCE_UNTRIED,
    GOOD = CAU_EVIDENCE_GOOD,
    BROKE = CAU_WHY_SERVICE_FAILED,
    MISSING = CAU_WHY_SERVICE_NOT_RECOVERED,
    START = CAU_FAILURE_START,
    MONITOR = CAU_FAILURE_MONITOR,
};

#define WEB(number) .id = (number), .serves = true, .managed = true, .configured = 2
#define DB(number)  WEB(number), .promotable = true

static struct cau_node_facts marked_node(uint8_t why)
{
    struct cau_node_facts facts = {.mark = why, .mark_service = MARKED, .evidence_service = OTHER};
    cau_evidence_begin(&facts);
    return facts;
}

static void test_services(void)
{
    static const struct {
        const char *name;
        uint8_t mark;
        struct cau_service service;
        struct cau_service_evidence seen;
        uint8_t evidence;
    } rows[] = {
        {"runs there", BROKE, {WEB(MARKED)}, {.own = UP}, GOOD},
        {"failed start", BROKE, {WEB(MARKED)}, {.failure = START}, FAILED},
        {"keeps crashing", BROKE, {WEB(MARKED)}, {.own = UP, .failure = MONITOR}, FAILED},
        {"only cleaned up", BROKE, {WEB(MARKED), .now.running = 2}, {0}, UNTRIED},
        {"complete elsewhere", MISSING, {WEB(MARKED), .now.running = 2}, {0}, GOOD},
        {"still short", MISSING, {WEB(MARKED), .now.running = 1}, {0}, UNTRIED},
        {"in sync", MISSING, {DB(MARKED)}, {.own = READY}, GOOD},
        {"behind", MISSING, {DB(MARKED), .scores_one_replica = true}, {.own = BEHIND}, PENDING},
        {"no score", MISSING, {DB(MARKED)}, {.own = UP}, PENDING},
        {"needs no score", MISSING, {DB(MARKED), .scores_one_replica = true}, {.own = UP}, GOOD},
        {"never had a score", MISSING, {DB(MARKED)}, {.own = UP, .had_no_score = true}, GOOD},
        {"never had one, and is behind",
         MISSING,
         {DB(MARKED)},
         {.own = BEHIND, .had_no_score = true},
         PENDING},
        {"not promoted", BROKE, {DB(MARKED)}, {.own = READY, .promotion_failed = true}, UNTRIED},
        {"promoted", BROKE, {DB(MARKED)}, {.own = PRIMARY, .promotion_failed = true}, GOOD},
        {"named beside a kernel",
         CAU_WHY_KERNEL_FAILED,
         {WEB(MARKED), .now.running = 2},
         {0},
         UNTRIED},
        {"need not run", CAU_WHY_CANNOT_HOST, {WEB(MARKED)}, {0}, GOOD},
        {"another is elsewhere", BROKE, {WEB(OTHER)}, {0}, GOOD},
        {"another cannot start", BROKE, {WEB(OTHER)}, {.failure = START}, FAILED},
        {"another has crashed", BROKE, {WEB(OTHER)}, {.own = UP, .failure = MONITOR}, GOOD},
        {"another is behind", BROKE, {DB(OTHER)}, {.own = BEHIND}, PENDING},
        {"listed and back", BROKE, {WEB(OTHER)}, {.own = UP, .also_failed = true}, GOOD},
        {"listed and away",
         MISSING,
         {WEB(OTHER), .now.running = 2},
         {.also_failed = true},
         UNTRIED},
        {"listed and crashed",
         BROKE,
         {WEB(OTHER)},
         {.failure = MONITOR, .also_failed = true},
         FAILED},
        {"listed, not guarded", BROKE, {.id = OTHER}, {.also_failed = true}, GOOD},
        {"not guarded", BROKE, {.id = OTHER}, {.failure = START}, GOOD},
        {"only rolled back", CAU_WHY_ROLLED_BACK, {WEB(OTHER)}, {.failure = START}, FAILED},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct cau_node_facts facts = marked_node(rows[i].mark);
        cau_evidence_add_service(&facts, &rows[i].service, &rows[i].seen);
        CHECK_ROW(facts.evidence == rows[i].evidence);
        CHECK_ROW(facts.evidence_service == (rows[i].evidence == GOOD ? 0 : rows[i].service.id));
    }

    /* A listed service is named only if its evidence is worse than that of the mark's own. */
    for (int failed = 0; failed <= 1; failed++) {
        struct cau_node_facts facts = marked_node(BROKE);
        cau_evidence_add_service(&facts, &(struct cau_service){WEB(MARKED)},
                                 &(struct cau_service_evidence){0});
        cau_evidence_add_service(
            &facts, &(struct cau_service){WEB(OTHER)},
            &(struct cau_service_evidence){.failure = failed ? START : 0, .also_failed = true});
        CU_ASSERT_EQUAL(facts.evidence_service, failed ? OTHER : MARKED);
    }
}

static void test_capabilities_and_kernel(void)
{
    static const struct {
        const char *name;
        uint8_t mark;
        enum cau_fact fact;
        uint8_t by_fencing, by_kernel;
    } rows[] = {
        {"cannot fence", CAU_WHY_FENCING_FAILED, CAU_FACT_BAD, PENDING, GOOD},
        {"no answer", CAU_WHY_FENCING_FAILED, CAU_FACT_UNKNOWN, PENDING, GOOD},
        {"fences again", CAU_WHY_FENCING_FAILED, CAU_FACT_GOOD, GOOD, GOOD},
        {"another capability", CAU_WHY_CANNOT_HOST, CAU_FACT_BAD, GOOD, GOOD},
        {"unverified", CAU_WHY_NODE_UNVERIFIED, CAU_FACT_BAD, PENDING, GOOD},
        {"unchecked", CAU_WHY_UNCHECKED, CAU_FACT_BAD, PENDING, UNTRIED},
        {"old kernel", CAU_WHY_KERNEL_FAILED, CAU_FACT_BAD, GOOD, FAILED},
        {"kernel not known", CAU_WHY_KERNEL_FAILED, CAU_FACT_UNKNOWN, GOOD, UNTRIED},
        {"new kernel", CAU_WHY_KERNEL_FAILED, CAU_FACT_GOOD, GOOD, GOOD},
        {"back from a loss", CAU_WHY_REBOOT_TIMEOUT, CAU_FACT_UNKNOWN, GOOD, UNTRIED},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct cau_node_facts fencing = marked_node(rows[i].mark), kernel = fencing;
        cau_evidence_add_capability(&fencing, CAU_CAN_FENCE, rows[i].fact);
        cau_evidence_add_kernel(&kernel, rows[i].fact);
        CHECK_ROW(fencing.evidence == rows[i].by_fencing);
        CHECK_ROW(kernel.evidence == rows[i].by_kernel);
    }

    static const uint8_t after_rollback[] = {[CAU_SUSPECTS_INSTALLED] = UNTRIED,
                                             [CAU_SUSPECTS_MIXED] = UNTRIED,
                                             [CAU_SUSPECTS_UNDONE] = GOOD,
                                             [CAU_SUSPECTS_REPLACED] = GOOD};
    for (size_t i = 0; i < COUNT(after_rollback); i++) {
        struct cau_node_facts facts = marked_node(CAU_WHY_ROLLED_BACK);
        facts.suspects = (uint8_t)i;
        cau_evidence_add_kernel(&facts, CAU_FACT_BAD);
        CU_ASSERT_EQUAL(facts.evidence, after_rollback[i]);
    }
}

static void test_worst_decides(void)
{
    const struct cau_service first = {WEB(OTHER)}, second = {WEB(MARKED)};
    const struct cau_service_evidence failed = {.failure = START};
    struct cau_node_facts facts = marked_node(CAU_WHY_UNCHECKED);
    cau_evidence_add_service(&facts, &first, &failed);
    cau_evidence_add_service(&facts, &second, &failed);
    cau_evidence_add_kernel(&facts, CAU_FACT_BAD);
    CU_ASSERT_EQUAL(facts.evidence, FAILED);
    CU_ASSERT_EQUAL(facts.evidence_service, OTHER);
}

static void test_deleted_service(void)
{
    const struct cau_service marked = {WEB(MARKED)}, other = {WEB(OTHER)};
    struct cau_node_facts facts = marked_node(BROKE);
    cau_evidence_add_service(&facts, &other, &(struct cau_service_evidence){0});
    CU_ASSERT(facts.mark_deleted && facts.evidence == GOOD);
    cau_evidence_add_service(&facts, &other, &(struct cau_service_evidence){.also_failed = true});
    CU_ASSERT(!facts.mark_deleted && facts.evidence == UNTRIED);
    facts = marked_node(BROKE);
    cau_evidence_add_service(&facts, &marked, &(struct cau_service_evidence){.own = UP});
    CU_ASSERT_FALSE(facts.mark_deleted);
    CU_ASSERT_FALSE(marked_node(CAU_WHY_KERNEL_FAILED).mark_deleted);
}

static void test_old_failures(void)
{
    const cau_msec hour = 3600000, at = 1000;
    const struct cau_service web = {WEB(MARKED)}, db = {DB(MARKED)};
    const struct cau_failures crash = {at, 3, CAU_FAILURE_MONITOR};
    const struct cau_failures undated = {0, 3, CAU_FAILURE_MONITOR};
    const struct cau_failures promotion = {at, 1, CAU_FAILURE_START};
    CU_ASSERT_EQUAL(cau_evidence_failure(&web, UP, &crash, at + 12 * hour), CAU_FAILURE_NONE);
    CU_ASSERT_EQUAL(cau_evidence_failure(&web, UP, &crash, at + 11 * hour), CAU_FAILURE_MONITOR);
    CU_ASSERT_EQUAL(cau_evidence_failure(&web, 0, &crash, at + 99 * hour), CAU_FAILURE_MONITOR);
    const struct cau_service moved = {WEB(MARKED), .now.running = 2};
    CU_ASSERT_EQUAL(cau_evidence_failure(&moved, 0, &crash, at + 12 * hour), CAU_FAILURE_NONE);
    CU_ASSERT_EQUAL(cau_evidence_failure(&moved, 0, &promotion, 99 * hour), CAU_FAILURE_START);
    CU_ASSERT_EQUAL(cau_evidence_failure(&web, UP, &undated, 99 * hour), CAU_FAILURE_MONITOR);
    CU_ASSERT_EQUAL(cau_evidence_failure(&db, UP, &promotion, 99 * hour), CAU_FAILURE_START);
}

/* Does a further failed start count on a node that was drained with one on record? */
static bool is_repeat_noticed(const struct cau_service *service, uint8_t own, uint32_t hosts)
{
    const struct cau_failures before = {1000, 1, CAU_FAILURE_START};
    const struct cau_service_history history = {
        .failures = {2000, 1, CAU_FAILURE_START},
        .noted_failures = cau_note_failures_if_marked(service, own, hosts, before)};
    return cau_service_keeps_failing(service, &history);
}

static void test_failure_after_trial(void)
{
    const struct cau_service web = {WEB(MARKED)}, db = {DB(MARKED)};
    CU_ASSERT(is_repeat_noticed(&web, 0, web.configured + 1));
    CU_ASSERT(is_repeat_noticed(&db, UP, db.configured));
    CU_ASSERT(!is_repeat_noticed(&web, 0, web.configured));
}

/* A fix passes without a service that is elsewhere, but not without its kernel. */
static void test_service_does_not_hide_kernel(void)
{
    const struct cau_service marked = {WEB(MARKED)};
    struct cau_node_facts facts = marked_node(CAU_WHY_KERNEL_FAILED);
    cau_evidence_add_service(&facts, &marked, &(struct cau_service_evidence){0});
    cau_evidence_add_kernel(&facts, CAU_FACT_UNKNOWN);
    CU_ASSERT(facts.evidence == UNTRIED && facts.evidence_service == 0);
}

static const struct unit_test tests[] = {
    {"services", test_services},
    {"capabilities and kernel", test_capabilities_and_kernel},
    {"the worst item decides", test_worst_decides},
    {"a deleted service", test_deleted_service},
    {"failures of an earlier night", test_old_failures},
    {"a clone that fails again after the trial", test_failure_after_trial},
    {"an untried service does not hide the kernel", test_service_does_not_hide_kernel},
};

int main(void)
{
    return UNIT_MAIN("core: evidence for marks", tests);
}
