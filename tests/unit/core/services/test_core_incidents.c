/* The store of incidents: which suspects are withheld, acquitted and tried again [SPEC 10]. */
#include "core/services/incidents.h"
#include "core/services/next_step.h"
#include "tests/lib/unit.h"

#include <string.h>

enum { NODES = 2, UPDATES = 4, WEB = 7 };

static struct {
    struct cau_incident list[CAU_INCIDENTS_MAX];
    struct cau_suspect suspects[UPDATES];
    struct cau_mark marks[NODES];
    uint8_t states[NODES * UPDATES];
    uint64_t runs;
} data;
static const struct cau_incidents store = {data.list, data.suspects, data.marks, data.states,
                                           NODES,     UPDATES,       UPDATES};

/* `updates` and the results below have a letter from a to d for each update. */
static void set(uint32_t node, const char *updates, enum cau_suspect_state state)
{
    for (; *updates != '\0'; updates++) {
        uint32_t update = (uint32_t)(*updates - 'a');
        if (state == CAU_SUSPECT_INSTALLED) {
            cau_incidents_on_install(&store, node, update);
        } else {
            cau_incidents_set_state(&store, node, update, state);
        }
    }
}

static bool is_automatic = true; /* who rolls back: auto_rollback, or a person */

/* Each change is applied twice, as by two lock writes. */
static void apply(uint32_t node, enum cau_mark_op op, const char *updates, bool doubtful)
{
    const struct cau_mark_change change = {.run = {.lo = data.runs},
                                           .op = (uint8_t)op,
                                           .why = op == CAU_MARK_BLAME ? CAU_WHY_SERVICE_FAILED
                                                                       : CAU_WHY_UNCHECKED,
                                           .service = op == CAU_MARK_BLAME ? WEB : 0,
                                           .doubtful = doubtful,
                                           .automatic = is_automatic};
    for (int write = 0; write < 2; write++) {
        struct cau_incident *incident =
            cau_incidents_apply(&store, node, &change, (struct cau_cause){0}, 1000);
        for (const char *at = updates; *at != '\0'; at++) {
            cau_incidents_add(&store, incident, node, (uint32_t)(*at - 'a'), CAU_SUSPECT_INSTALLED,
                              op == CAU_MARK_BLAME);
        }
        cau_incidents_settle(&store);
    }
}

/* A run installs the updates on node 0, web fails, and they are rolled back. */
static void fail_with(const char *updates, bool doubtful)
{
    data.runs++;
    set(0, updates, CAU_SUSPECT_INSTALLED);
    apply(0, CAU_MARK_BLAME, updates, doubtful);
    set(0, updates, CAU_SUSPECT_UNDONE);
}

static void begin(const char *used, bool doubtful)
{
    memset(&data, 0, sizeof data);
    fail_with("abcd", doubtful);
    for (; *used != '\0'; used++) {
        data.suspects[*used - 'a'].used = true;
    }
}

static bool auto_rollback = true; /* of the run that is offered the suspects */

static const char *list(uint32_t node, bool retried)
{
    static char text[UPDATES + 1];
    char *end = text;
    for (uint32_t i = 0; i < UPDATES; i++) {
        struct cau_update update = {0};
        cau_incidents_judge_offer(&store, cau_incidents_choose_retry(&store, auto_rollback), node,
                                  i, &update);
        if (retried ? update.retry && cau_suspect_state(&store, 0, i) == CAU_SUSPECT_UNDONE
                    : update.suspect) {
            *end++ = (char)('a' + i);
        }
    }
    *end = '\0';
    return text;
}
#define WITHHELD(expected) CU_ASSERT_STRING_EQUAL(list(CAU_NO_NODE, false), expected)
#define RETRIED(expected)  CU_ASSERT_STRING_EQUAL(list(0, true), expected)

static void test_others_go_first(void)
{
    begin("ab", false);
    WITHHELD("abcd");
    set(0, "a", CAU_SUSPECT_REPLACED);
    RETRIED("cd");
    set(0, "cd", CAU_SUSPECT_INSTALLED);
    CU_ASSERT(data.marks[0].cause.why == CAU_WHY_UNCHECKED && data.marks[0].cause.service == WEB);
    apply(0, CAU_MARK_ACQUIT, "", false);
    WITHHELD("ab");
    RETRIED("b");
}

static void test_half_must_be_gone(void)
{
    begin("", false);
    RETRIED("");
    set(0, "a", CAU_SUSPECT_REPLACED);
    RETRIED("");
    cau_incidents_on_scan(&store, 0, 1, false, false);
    RETRIED("cd");
    cau_incidents_on_scan(&store, 0, 1, true, false); /* the mirror has caught up */
    RETRIED("");
}

static void test_doubt_has_one_try(void)
{
    begin("", true);
    RETRIED("abcd");
    fail_with("abcd", true);
    RETRIED("");
}

static void test_two_failed_tries(void)
{
    begin("a", false);
    fail_with("bcd", false);
    RETRIED("a");
    fail_with("a", false);
    set(0, "bc", CAU_SUSPECT_REPLACED);
    RETRIED("");
    WITHHELD("abcd");
}

static void test_acquittal_is_shared(void)
{
    begin("a", false);
    apply(1, CAU_MARK_SET, "abcd", false);
    apply(1, CAU_MARK_ACQUIT, "", false); /* web has not run there */
    WITHHELD("abcd");
    apply(1, CAU_MARK_SET, "abcd", false);
    set(0, "d", CAU_SUSPECT_INSTALLED);
    apply(0, CAU_MARK_ACQUIT, "", false);
    WITHHELD("abc");
}

/* Web has failed on node 0 for `failed`. Node 1 has the same updates, and passes its trial. */
static void acquit_beside(struct cau_cause failed, enum cau_reason why)
{
    memset(&data, 0, sizeof data);
    apply(0, CAU_MARK_BLAME, "ab", false);
    apply(1, CAU_MARK_BLAME, "ab", false);
    data.marks[0].cause.by_monitor = failed.by_monitor;
    data.marks[0].cause.promotion = failed.promotion;
    data.marks[1].cause.why = (uint8_t)why;
    apply(1, CAU_MARK_CLEAR, "", false);
}

static void test_weaker_evidence_is_not_shared(void)
{
    acquit_beside((struct cau_cause){0}, CAU_WHY_SERVICE_FAILED);
    WITHHELD("");
    acquit_beside((struct cau_cause){0}, CAU_WHY_CANNOT_HOST);
    WITHHELD("ab");
    acquit_beside((struct cau_cause){0}, CAU_WHY_SERVICE_NOT_RECOVERED);
    WITHHELD("ab");
    acquit_beside((struct cau_cause){.by_monitor = true}, CAU_WHY_SERVICE_FAILED);
    WITHHELD("ab");
    acquit_beside((struct cau_cause){.promotion = true}, CAU_WHY_SERVICE_FAILED);
    WITHHELD("ab");
}

static void test_culprits_are_remembered(void)
{
    begin("a", false);
    set(0, "abcd", CAU_SUSPECT_WITHDRAWN);
    CU_ASSERT_EQUAL(cau_mark_summarize(&store, 0), CAU_SUSPECTS_REPLACED);
    apply(0, CAU_MARK_CLEAR, "", false);
    CU_ASSERT_EQUAL(data.list[0].cause.why, CAU_WHY_NONE);
    WITHHELD("a");
}

static void test_unchecked_fix(void)
{
    memset(&data, 0, sizeof data);
    apply(0, CAU_MARK_BLAME, "a", false);
    set(0, "a", CAU_SUSPECT_REPLACED);
    data.runs++;
    apply(0, CAU_MARK_SET, "b", false);
    CU_ASSERT(data.marks[0].has_fix);
    CU_ASSERT_STRING_EQUAL(list(0, false), "");
    WITHHELD("ab");
    apply(0, CAU_MARK_BLAME, "b", false);
    CU_ASSERT(!data.marks[0].has_fix);
}

static void test_kept_suspect(void)
{
    memset(&data, 0, sizeof data);
    apply(0, CAU_MARK_BLAME, "ab", false);
    for (const char *undone = "b\0c\0d\0"; *undone != '\0'; undone += 2) {
        struct cau_node_facts facts = {0};
        data.runs++;
        if (*undone != 'b') {
            apply(0, CAU_MARK_BLAME, undone, false);
        }
        set(0, undone, CAU_SUSPECT_UNDONE);
        cau_mark_fill_facts(&store, 0, &facts);
        CU_ASSERT_EQUAL((facts.mark_checks & CAU_CHECK_AFTER_UNDO) != 0, *undone == 'd');
        /* The run would end with RepairUnproven, so it is not advised without a repair. */
        CU_ASSERT_EQUAL(cau_mark_next_run(&store, 0, &(struct cau_mark_situation){0}) ==
                            CAU_NEXT_RUN_AFTER_REPAIR,
                        *undone == 'd');
    }
}

static void test_idle_run_is_not_repeated(void)
{
    begin("a", false);
    set(0, "bcd", CAU_SUSPECT_INSTALLED);
    struct cau_mark_situation situation = {0};
    CU_ASSERT_EQUAL(cau_mark_next_run(&store, 0, &situation), CAU_NEXT_RUN_CHECKS);
    situation.run_was_idle = true;
    CU_ASSERT_EQUAL(cau_mark_next_run(&store, 0, &situation), CAU_NEXT_RUN_AFTER_REPAIR);
}

static void test_full_store(void)
{
    begin("", true);
    for (uint32_t i = 1; i < CAU_INCIDENTS_MAX; i++) {
        data.list[i] = data.list[0];
        data.list[i].run.lo = 100 + i;
    }
    data.suspects[3].incident = CAU_INCIDENTS_MAX;
    fail_with("d", true);
    CU_ASSERT_EQUAL(cau_incident_of(&store, 3)->failures, 2);
    CU_ASSERT_EQUAL(cau_incident_of(&store, 0)->failures, CAU_FAILURES_MAX);
    RETRIED("");
}

static void test_try_ends_the_rollback(void)
{
    begin("a", false);
    apply(0, CAU_MARK_ROLL_BACK, "", false);
    set(0, "b", CAU_SUSPECT_INSTALLED);
    cau_incidents_on_scan(&store, 0, 1, true, true);
    CU_ASSERT_EQUAL(cau_suspect_state(&store, 0, 1), CAU_SUSPECT_INSTALLED);
}

/* [SPEC 10.5] */
static void test_manual_rollback_stands(void)
{
    is_automatic = false;
    begin("a", true);
    is_automatic = true;
    RETRIED("");
    set(0, "abcd", CAU_SUSPECT_WITHDRAWN);
    apply(0, CAU_MARK_CLEAR, "", false);
    WITHHELD("abcd");
}

/* [SPEC 10.9] */
static void test_try_after_fix(void)
{
    for (int i = 0; i < 3; i++) {
        is_automatic = i == 0;
        auto_rollback = i == 1;
        begin("ab", true);
        RETRIED("");
        set(0, "a", CAU_SUSPECT_REPLACED);
        RETRIED("cd");
        set(0, "cd", CAU_SUSPECT_INSTALLED);
        apply(0, CAU_MARK_ACQUIT, "", false);
        RETRIED("b");
        fail_with("b", false);
        RETRIED("");
    }
    is_automatic = auto_rollback = true;
}

/* No try can show that what the person has seen is cured. */
static void test_no_try_without_failure(void)
{
    memset(&data, 0, sizeof data);
    is_automatic = false;
    apply(0, CAU_MARK_ROLL_BACK, "ab", false);
    is_automatic = true;
    set(0, "ab", CAU_SUSPECT_UNDONE);
    set(0, "a", CAU_SUSPECT_REPLACED);
    RETRIED("");
}

static uint32_t next_letter(const void *ctx, uint32_t update)
{
    (void)ctx;
    return update + 1;
}

static bool needs_undo(char letter)
{
    return cau_suspect_needs_undo(&store, 0, (uint32_t)(letter - 'a'), next_letter, NULL);
}

/* Each update replaces the one before it. */
static void test_what_is_undone(void)
{
    memset(&data, 0, sizeof data);
    apply(0, CAU_MARK_BLAME, "abc", false);
    set(0, "ab", CAU_SUSPECT_REPLACED);
    CU_ASSERT(needs_undo('a') && needs_undo('b') && needs_undo('c') && !needs_undo('d'));
    set(0, "c", CAU_SUSPECT_REPLACED); /* by d, which is no suspect */
    CU_ASSERT(!needs_undo('a') && !needs_undo('b') && !needs_undo('c'));
}

static bool has_letter(const void *ctx, uint32_t update, const char *name)
{
    (void)ctx;
    return (uint32_t)(*name - 'a') == update;
}

static void test_keep_suspects(void)
{
    char first[] = "a", unknown[] = "d", *names[] = {first, unknown};
    struct cau_keep keep = {names, 2, has_letter, NULL};
    memset(&data, 0, sizeof data);
    fail_with("ab", false);
    CU_ASSERT(cau_keep_find_unknown(&store, &keep) == unknown);
    cau_incidents_keep(&store, &keep, NULL);
    keep.count = 1;
    cau_incidents_keep(&store, &keep, &data.list[0].run);
    CU_ASSERT_EQUAL(cau_suspect_state(&store, 0, 1), CAU_SUSPECT_UNDONE);
    cau_incidents_keep(&store, &keep, NULL);
    CU_ASSERT_EQUAL(cau_suspect_state(&store, 0, 0), CAU_SUSPECT_UNDONE);
    CU_ASSERT_EQUAL(cau_suspect_state(&store, 0, 1), CAU_SUSPECT_NONE);
}

static void test_kept_suspects_are_not_tried(void)
{
    char first[] = "a", second[] = "b", *names[] = {first, second};
    begin("", false);
    cau_incidents_keep(&store, &(struct cau_keep){names, 2, has_letter, NULL}, NULL);
    cau_incidents_settle(&store);
    set(0, "a", CAU_SUSPECT_REPLACED);
    RETRIED("");
}

static const struct unit_test tests[] = {
    {"any run tries the others once the culprit is replaced", test_try_after_fix},
    {"a rollback without a known failure is followed by no try", test_no_try_without_failure},
    {"what keep_suspects names is not tried", test_kept_suspects_are_not_tried},
    {"a rollback undoes a replaced suspect only if it would return", test_what_is_undone},
    {"keep_suspects releases the other suspects of earlier runs", test_keep_suspects},
    {"the suspects that the service does not use are tried first", test_others_go_first},
    {"likely culprits are tried once half of them are gone", test_half_must_be_gone},
    {"a doubtful incident has one try at once", test_doubt_has_one_try},
    {"after two failed tries nothing is tried", test_two_failed_tries},
    {"what a person has undone is not tried at once, and stays withheld",
     test_manual_rollback_stands},
    {"only the failed service acquits for all nodes", test_acquittal_is_shared},
    {"a node acquits no other that needs more evidence", test_weaker_evidence_is_not_shared},
    {"likely culprits stay withheld after their incident", test_culprits_are_remembered},
    {"a fix that was not checked is still a fix", test_unchecked_fix},
    {"a kept suspect needs evidence after two further failures", test_kept_suspect},
    {"a run that could not judge a service is not advised again", test_idle_run_is_not_repeated},
    {"a full store still counts a try, and gives none back", test_full_store},
    {"a suspect that is offered during its try is no unfinished downgrade",
     test_try_ends_the_rollback},
};

int main(void)
{
    return UNIT_MAIN("incidents", tests);
}
