/* The rules in core/services, one row for each case [SPEC 9.1, 9.2, 9.3, 9.4, 9.5, 9.7]. */
#include "core/services/agents.h"
#include "core/services/hosts.h"
#include "tests/lib/unit.h"

#define CHECK_ROW(condition)                                                                       \
    CU_assertImplementation(condition, __LINE__, rows[i].name, __FILE__, "", CU_FALSE)

enum {
    UNSCORED = CAU_INSTANCE_RUNNING,
    GOOD = UNSCORED | CAU_INSTANCE_SCORED,
    LAGGING = GOOD | CAU_INSTANCE_BEHIND,
    PRIMARY = GOOD | CAU_INSTANCE_PROMOTED,
    MEMBER = CAU_INSTANCE_RUNNING, /* of a plain clone */
    STALE = MEMBER | CAU_INSTANCE_BEHIND,
    SILENT = STALE | CAU_INSTANCE_UNANSWERED,
};

#define NONE    CAU_HOST_NONE
#define PENDING CAU_HOST_PENDING
#define RUNNING CAU_HOST_RUNNING
#define READY   CAU_HOST_READY

/* A guarded service with its present counts. */
#define GUARDED      .id = 7, .serves = true, .managed = true, .configured = 3
#define WEB(running) GUARDED, .now = {running, 0, 0}
#define DB(...)      GUARDED, .promotable = true, .needs_primary = true, .now = {__VA_ARGS__}

static bool counts_equal(struct cau_counts a, struct cau_counts b)
{
    return a.running == b.running && a.promoted == b.promoted && a.ready == b.ready;
}

static void test_states(void)
{
    static const struct {
        const char *name;
        struct cau_service service;
        bool guarded, electing, down;
    } rows[] = {
        {"running", {WEB(1)}, .guarded = true},
        {"a fencing device", {.managed = true}, .down = true},
        {"unmanaged", {.serves = true}, .down = true},
        {"being stopped", {WEB(1), .stopped = true}, .guarded = false},
        {"does without its base", {WEB(1), .stopped = true, .planned.running = 1}, .guarded = true},
        {"on its way", {WEB(0), .held.running = 1}, .guarded = true},
        {"in a failover", {WEB(0), .planned.running = 1}, .guarded = true},
        {"no primary", {DB(1, 0, 0)}, .guarded = true, .down = true},
        {"electing", {DB(1, 0, 1), .elects_late = true}, true, true, true},
        {"elected", {DB(1, 1, 1), .elects_late = true}, .guarded = true},
        {"no candidate", {DB(0, 0, 0), .elects_late = true}, .guarded = true, .down = true},
        {"nothing to elect", {WEB(1), .elects_late = true}, .guarded = true},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        const struct cau_service *service = &rows[i].service;
        CHECK_ROW(cau_service_is_guarded(service) == rows[i].guarded);
        CHECK_ROW(cau_service_awaits_election(service, &service->now) == rows[i].electing);
        CHECK_ROW(cau_note_is_down(service) == rows[i].down);
    }
}

#define ALLOWED    CAU_WHY_NONE
#define WOULD_STOP CAU_WHY_SERVICE_WOULD_STOP
#define NO_REPLICA CAU_WHY_NOTHING_TO_PROMOTE
#define BEHIND     CAU_WHY_REPLICA_BEHIND
#define MYSQL      DB(3, 1, 3), .protection = CAU_PROTECT_REBUILD

static void test_objections(void)
{
    static const struct {
        const char *name;
        struct cau_service service;
        uint8_t promoted, other; /* instances that remain after the drain, or 0 */
        uint8_t own;
        bool electing, fixed, unasked;
        enum cau_reason why;
    } rows[] = {
        {"moves", {WEB(1)}, 0, UNSCORED, .why = ALLOWED},
        {"last instance", {WEB(1)}, .why = WOULD_STOP},
        {"about to start", {WEB(0), .planned.running = 1}, .why = WOULD_STOP},
        {"on its way", {WEB(0), .held.running = 1}, .why = WOULD_STOP},
        {"never ran", {WEB(0)}, .why = ALLOWED},
        {"may stop", {WEB(1), .may_stop = true}, .why = ALLOWED},
        {"being stopped", {WEB(1), .stopped = true}, .why = ALLOWED},
        {"no what-if", {WEB(1)}, .unasked = true, .why = ALLOWED},
        {"fixed", {WEB(1), .may_stop = true}, .fixed = true, .why = CAU_WHY_ROLE_FIXED},
        {"follows an election", {WEB(1)}, .electing = true, .why = ALLOWED},
        {"switchover", {DB(3, 1, 2)}, GOOD, LAGGING, .why = ALLOWED},
        {"skipped writes", {MYSQL}, GOOD, LAGGING, .own = PRIMARY, .why = BEHIND},
        {"none skipped", {MYSQL}, GOOD, GOOD, .own = PRIMARY, .why = ALLOWED},
        {"lagging successor", {DB(3, 1, 2)}, LAGGING, GOOD, .why = BEHIND},
        {"also if it may stop", {DB(2, 1, 1), .may_stop = true}, LAGGING, .why = BEHIND},
        {"a copy starts", {DB(2, 1, 2), .planned.running = 3}, GOOD, .own = PRIMARY, .why = BEHIND},
        {"the primary stays", {DB(2, 1, 2)}, PRIMARY | LAGGING, .why = ALLOWED},
        {"no score", {DB(2, 1, 1)}, 0, UNSCORED, .why = NO_REPLICA},
        {"promotion planned", {DB(2, 0, 1), .planned.promoted = 1}, 0, UNSCORED, .why = NO_REPLICA},
        {"promotion owed", {DB(2, 0, 1), .held.promoted = 1}, 0, UNSCORED, .why = NO_REPLICA},
        {"promotion forbidden", {DB(2, 1, 2)}, 0, GOOD, .why = WOULD_STOP},
        {"no replicas", {GUARDED, .now = {2, 1, 0}}, 0, UNSCORED, .why = WOULD_STOP},
        {"being demoted", {DB(2, 1, 2), .demoted = true}, 0, GOOD, .why = ALLOWED},
        {"late election", {DB(2, 1, 2)}, 0, UNSCORED, .electing = true, .why = ALLOWED},
        {"lagging candidate", {DB(2, 1, 1)}, 0, LAGGING, .electing = true, .why = BEHIND},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct cau_drain drain = {.budget.own = rows[i].own,
                                  .fixed = rows[i].fixed,
                                  .predicted = !rows[i].unasked,
                                  .electing = rows[i].electing};
        if (rows[i].promoted != 0) {
            cau_drain_add_instance(&drain, rows[i].promoted, true);
        }
        if (rows[i].other != 0) {
            cau_drain_add_instance(&drain, rows[i].other, false);
        }
        CHECK_ROW(cau_drain_objection(&rows[i].service, &drain) == rows[i].why);
    }
}

static void test_precedence(void)
{
    static const struct cau_drain_verdict rising[] = {{ALLOWED, 0, false},
                                                      {CAU_WHY_LAST_SPARE, 1, false},
                                                      {WOULD_STOP, 2, true},
                                                      {BEHIND, 3, true},
                                                      {NO_REPLICA, 4, false},
                                                      {WOULD_STOP, 5, false},
                                                      {CAU_WHY_TOO_FEW_INSTANCES, 6, true},
                                                      {CAU_WHY_ROLE_FIXED, 7, false}};
    for (size_t a = 0; a < COUNT(rising); a++) {
        for (size_t b = 0; b < COUNT(rising); b++) {
            struct cau_drain_verdict verdict = {0}, second = rising[b];
            second.service += 10;
            cau_drain_verdict_add(&verdict, rising[a]);
            cau_drain_verdict_add(&verdict, second);
            CU_ASSERT_EQUAL(verdict.why, rising[b > a ? b : a].why);
            CU_ASSERT_EQUAL(verdict.service, b > a ? b + 10 : a);
        }
    }
}

static struct cau_host describe_held(const struct cau_hosts *hosts, uint32_t node)
{
    return (struct cau_host){.note.counts = ((const struct cau_counts *)hosts->backend)[node],
                             .held = true};
}

static void test_noted_counts(void)
{
    static const struct {
        const char *name;
        struct cau_service service;
        struct cau_counts held, noted;
    } rows[] = {
        {"as it is", {DB(3, 2, 2)}, {4, 3, 4}, {3, 2, 2}},
        {"down", {DB(0, 0, 0)}, {0}, {0}},
        {"on its way", {DB(0, 0, 0)}, {3, 2, 3}, {1, 1, 0}},
        {"may stop", {DB(0, 0, 0), .may_stop = true}, {3, 2, 3}, {0}},
        {"a fencing device", {.now.running = 1}, {0}, {0}},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct cau_service service = rows[i].service;
        service.held = cau_hosts_held(&(struct cau_hosts){
            .node_count = 1, .describe = describe_held, .backend = &rows[i].held});
        CHECK_ROW(counts_equal(cau_note_begin(&service, 0).counts, rows[i].noted));
    }
}

#define IN .in_service = true

static void test_noted_hosts(void)
{
    static const struct {
        const char *name;
        struct cau_service service;
        struct cau_note_host host;
        enum cau_host_level level;
        struct cau_counts noted;
    } rows[] = {
        {"a clone", {WEB(2)}, {UNSCORED, IN}, READY, {2, 0, 0}},
        {"a replica", {DB(2, 1, 2)}, {GOOD, IN}, READY, {2, 1, 2}},
        {"no score", {DB(2, 1, 1)}, {UNSCORED, IN}, RUNNING, {2, 1, 1}},
        {"needs none", {DB(2, 1, 2), .elects_late = true}, {UNSCORED, IN}, READY, {2, 1, 2}},
        {"lagging", {DB(2, 1, 1)}, {LAGGING, IN}, RUNNING, {2, 1, 1}},
        {"a primary", {DB(2, 1, 1)}, {UNSCORED | CAU_INSTANCE_PROMOTED, IN}, READY, {2, 1, 1}},
        {"a spare node", {WEB(2)}, {IN}, NONE, {2, 0, 0}},
        {"a drained spare node", {WEB(2)}, {.held = true}, NONE, {2, 0, 0}},
        {"a dead node", {WEB(2)}, {0}, PENDING, {2, 0, 0}},
        {"recovering", {WEB(2)}, {IN, .missing = true}, PENDING, {2, 0, 0}},
        {"starting", {WEB(2)}, {IN, .planned = true}, PENDING, {2, 0, 0}},
        {"a primary leaves", {DB(3, 2, 2)}, {PRIMARY, .held = true}, PENDING, {2, 1, 1}},
        {"a bad replica leaves", {DB(3, 2, 2)}, {LAGGING, .held = true}, PENDING, {2, 2, 2}},
        {"the last one leaves", {DB(1, 1, 1)}, {PRIMARY, .held = true}, PENDING, {1, 1, 1}},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct cau_service_note note = cau_note_begin(&rows[i].service, GOOD);
        CHECK_ROW(cau_note_add_host(&note, &rows[i].service, &rows[i].host) == rows[i].level);
        CHECK_ROW(counts_equal(note.counts, rows[i].noted) && note.own == GOOD);
    }
}

static void test_peers(void)
{
    static const struct {
        const char *name;
        uint32_t running; /* of 3 */
        struct cau_peer peer;
        struct cau_counts excused, regained;
    } rows[] = {
        {"out", 2, {READY, .now = NONE}, {1, 0, 1}, {0}},
        {"out, was bad", 2, {RUNNING, .now = NONE}, {1, 0, 0}, {0}},
        {"out, still running", 2, {READY, .now = READY}, {0}, {0}},
        {"still out", 2, {PENDING, .now = NONE}, {0}, {0}},
        {"recovering in a later turn", 3, {READY, RUNNING, READY, true, IN}, {0, 0, 1}, {0}},
        {"broken before its turn", 3, {READY, RUNNING, RUNNING, true, IN}, {0}, {0}},
        {"broken after its turn", 3, {READY, RUNNING, READY, false, IN}, {0}, {0}},
        {"returned", 2, {PENDING, RUNNING, IN}, {0}, {1, 0, 0}},
        {"returned and ready", 2, {PENDING, READY, IN}, {0}, {1, 0, 1}},
        {"returned, and all run", 3, {PENDING, READY, IN}, {0}, {0}},
        {"caught up", 3, {RUNNING, READY, IN}, {0}, {0, 0, 1}},
        {"a spare node took over", 2, {NONE, READY, IN}, {0}, {0}},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct cau_peer_changes changes = {0};
        cau_peer_changes_add(&changes, &(struct cau_service){DB(rows[i].running, 1, 1)},
                             &rows[i].peer);
        CHECK_ROW(counts_equal(changes.excused, rows[i].excused));
        CHECK_ROW(counts_equal(changes.regained, rows[i].regained));
    }
}

enum { FINE = 0, DOWN = 1, SHORT = 2, REPLICAS = 4, OWN = 8 };

#define UNMANAGED(running) .id = 7, .serves = true, .configured = 3, .now = {running, 0, 0}
#define ONE_SCORE          .scores_one_replica = true

static const struct recovery_row {
    const char *name;
    struct cau_service service;
    struct cau_service_note note;
    uint8_t own;
    uint32_t excused, regained;
    int is;
} recoveries[] = {
    {"back", {WEB(3)}, {{3, 0, 0}, UNSCORED}, UNSCORED, .is = FINE},
    {"not back", {WEB(2)}, {{3, 0, 0}, UNSCORED}, .is = SHORT | OWN},
    {"unmanaged before it is back", {UNMANAGED(2)}, {{3, 0, 0}, MEMBER}, .is = SHORT},
    {"unmanaged once it is back", {UNMANAGED(2)}, {{3, 0, 0}, MEMBER}, MEMBER, .is = FINE},
    {"a member catches up", {WEB(3)}, {{3, 0, 0}, MEMBER}, STALE, .is = REPLICAS},
    {"a member has not answered", {WEB(3)}, {{3, 0, 0}, MEMBER}, SILENT, .is = REPLICAS},
    {"a member was behind", {WEB(3)}, {{3, 0, 0}, STALE}, STALE, .is = FINE},
    {"moved", {WEB(2)}, {{2, 0, 0}, UNSCORED}, .is = FINE},
    {"only a peer is back", {WEB(2)}, {{2, 0, 0}, UNSCORED}, .regained = 1, .is = SHORT | OWN},
    {"both are back", {WEB(2)}, {{2, 0, 0}, UNSCORED}, UNSCORED, .regained = 1, .is = FINE},
    {"a peer broke", {WEB(2)}, {{3, 0, 0}, UNSCORED}, UNSCORED, .is = SHORT},
    {"a peer is out", {DB(2, 2, 2)}, {{3, 3, 3}, PRIMARY}, PRIMARY, .excused = 1, .is = FINE},
    {"a clone's peer is out", {WEB(2)}, {{3, 0, 0}, UNSCORED}, UNSCORED, .excused = 1, .is = FINE},
    {"never none", {WEB(0)}, {{1, 0, 0}, 0}, .excused = 1, .is = DOWN | SHORT},
    {"may stop", {WEB(0), .may_stop = true}, {{1, 0, 0}, 0}, .is = SHORT},
    {"not noted", {WEB(0)}, .is = FINE},
    {"stopped", {WEB(0), .stopped = true}, {{1, 0, 0}, 0}, .is = FINE},
    {"demoted", {DB(2, 0, 0), .demoted = true}, {{2, 1, 2}, GOOD}, UNSCORED, .is = FINE},
    {"no primary", {DB(2, 0, 2)}, {{2, 1, 2}, PRIMARY}, GOOD, .is = DOWN | SHORT},
    {"one primary of two", {DB(2, 1, 2)}, {{2, 2, 2}, PRIMARY}, GOOD, .is = SHORT},
    {"a primary returns as replica", {DB(2, 1, 2)}, {{2, 1, 2}, PRIMARY}, GOOD, .is = FINE},
    {"a peer lags", {DB(3, 1, 2)}, {{3, 1, 3}, PRIMARY}, GOOD, .is = REPLICAS},
    {"lost its score", {DB(3, 1, 2)}, {{3, 1, 2}, GOOD}, UNSCORED, .is = REPLICAS},
    {"lost the only score", {DB(2, 1, 1)}, {{1, 1, 1}, GOOD}, UNSCORED, .is = REPLICAS},
    {"a primary lost its score", {DB(3, 1, 2)}, {{3, 1, 2}, PRIMARY}, UNSCORED, .is = REPLICAS},
    {"no replica had a score", {DB(2, 1, 1)}, {{2, 1, 1}, PRIMARY}, UNSCORED, .is = REPLICAS},
    {"elects late", {DB(2, 1, 2), .elects_late = true}, {{2, 1, 2}, PRIMARY}, UNSCORED, .is = FINE},
    {"never had a score", {DB(2, 1, 1)}, {{2, 1, 1}, UNSCORED}, UNSCORED, .is = FINE},
    {"the score passed on", {DB(3, 1, 2), ONE_SCORE}, {{3, 1, 2}, GOOD}, UNSCORED, .is = FINE},
    {"fell behind", {DB(3, 1, 2), ONE_SCORE}, {{3, 1, 2}, UNSCORED}, LAGGING, .is = REPLICAS},
    {"was behind", {DB(2, 1, 1)}, {{2, 1, 1}, LAGGING}, LAGGING, .is = FINE},
    {"had no replica", {DB(2, 1, 1)}, {{1, 1, 1}, 0}, LAGGING, .is = FINE},
    {"moved and lags", {DB(3, 1, 2)}, {{2, 1, 2}, GOOD}, .regained = 1, .is = REPLICAS},
    {"moved, one score", {DB(3, 1, 2), ONE_SCORE}, {{2, 1, 2}, GOOD}, .regained = 1, .is = FINE},
};

static void test_recovery(void)
{
    const struct recovery_row *rows = recoveries;
    for (size_t i = 0; i < COUNT(recoveries); i++) {
        const struct cau_peer_changes changes = {
            .excused = {rows[i].excused, 0, rows[i].excused},
            .regained = {rows[i].regained, 0, rows[i].regained}};
        struct cau_recovery recovery;
        struct cau_node_facts facts = {0};
        cau_recovery_judge(&recovery, &rows[i].service, &rows[i].note, rows[i].own, &changes);
        cau_facts_add_recovery(&facts, &rows[i].service, &recovery);
        CHECK_ROW(facts.service_down == (rows[i].is & DOWN ? 7 : 0));
        CHECK_ROW(facts.service_short == (rows[i].is & SHORT ? 7 : 0));
        CHECK_ROW(facts.replica_short == (rows[i].is & REPLICAS ? 7 : 0));
        bool worse = rows[i].own == STALE && rows[i].note.own == MEMBER;
        CHECK_ROW(rows[i].own != SILENT || facts.instance_lost == 0);
        CHECK_ROW(!worse || facts.instance_lost == 7);
        CHECK_ROW(recovery.own_missing == ((rows[i].is & OWN) != 0));
    }
}

static void test_instance_out_of_service_replaces_none(void)
{
    const struct cau_service service = {WEB(2)};
    const struct cau_service_note note = {{2, 0, 0}, UNSCORED};
    for (int in_service = 0; in_service <= 1; in_service++) {
        struct cau_peer_changes changes = {0};
        struct cau_recovery recovery;
        cau_peer_changes_add(&changes, &service,
                             &(struct cau_peer){PENDING, READY, .in_service = in_service});
        cau_recovery_judge(&recovery, &service, &note, UNSCORED, &changes);
        CU_ASSERT_EQUAL(recovery.lacks_instances, !in_service);
        cau_recovery_judge(&recovery, &(struct cau_service){DB(3, 1, 2)},
                           &(struct cau_service_note){{2, 1, 2}, PRIMARY}, PRIMARY, &changes);
        CU_ASSERT_EQUAL(recovery.lacks_replicas, !in_service);
    }
}

#define MONITOR(ms) .promotable = true, .monitor_ms = (ms)

static void test_two_services(void)
{
    static const struct {
        const char *name;
        struct cau_service services[2]; /* their ids are 1 and 2 */
        uint32_t noted;                 /* so many of them are in the note, and down */
        uint32_t down, monitored, monitor_ms;
        bool electing;
    } rows[] = {
        {"the first is named", {{0}, {0}}, 2, .down = 1},
        {"a database, without a monitor", {{0}, {MONITOR(0)}}, 2, .down = 2, .monitored = 2},
        {"the longer interval", {{MONITOR(5)}, {MONITOR(6)}}, 2, 2, 2, .monitor_ms = 6},
        {"equal intervals", {{MONITOR(5)}, {MONITOR(5)}}, 2, 2, 1, .monitor_ms = 5},
        {"one is not noted", {{.electing = true}, {MONITOR(5)}}, 1, 1, .electing = true},
        {"both elect", {{.electing = true}, {.electing = true}}, 2, 1, .electing = true},
        {"only the first elects", {{.electing = true}, {0}}, 2, .down = 1},
        {"only the second elects", {{0}, {.electing = true}}, 2, .down = 1},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct cau_node_facts facts = {0};
        for (uint32_t k = 0; k < 2; k++) {
            struct cau_service service = rows[i].services[k];
            bool noted = k < rows[i].noted;
            service.id = k + 1;
            cau_facts_add_recovery(
                &facts, &service, &(struct cau_recovery){.expected.running = noted, .down = noted});
        }
        CHECK_ROW(facts.service_down == rows[i].down && facts.electing == rows[i].electing);
        CHECK_ROW(facts.service_monitored == rows[i].monitored);
        CHECK_ROW(facts.monitor_ms == rows[i].monitor_ms);
    }
}

#define CRASHED(count, last)                                                                       \
    {                                                                                              \
        last, count, CAU_FAILURE_MONITOR                                                           \
    }
#define NO_START(last)                                                                             \
    {                                                                                              \
        last, 1, CAU_FAILURE_START                                                                 \
    }

/* [SPEC 9.17] */
static void test_failures(void)
{
    enum { NOT_NEW, ONCE, FAILED };
    static const struct {
        const char *name;
        struct cau_service service;
        struct cau_service_history history;
        int verdict;
    } rows[] = {
        {"none", {WEB(1)}, {.added = false}, NOT_NEW},
        {"a monitor", {WEB(1)}, {.failures = CRASHED(1, 9)}, ONCE},
        {"twice", {WEB(1)}, {.failures = CRASHED(2, 9)}, FAILED},
        {"an old count", {WEB(1)}, {CRASHED(5, 4), .noted_failures = CRASHED(5, 4)}, NOT_NEW},
        {"one more", {WEB(1)}, {CRASHED(6, 9), .noted_failures = CRASHED(5, 4)}, ONCE},
        {"two more", {WEB(1)}, {CRASHED(7, 9), .noted_failures = CRASHED(5, 4)}, FAILED},
        {"only the time", {WEB(1)}, {CRASHED(5, 9), .noted_failures = CRASHED(5, 4)}, ONCE},
        {"only the count", {WEB(1)}, {CRASHED(6, 4), .noted_failures = CRASHED(5, 4)}, ONCE},
        {"after a reset", {WEB(1)}, {CRASHED(1, 9), .noted_failures = CRASHED(5, 4)}, ONCE},
        {"twice since", {WEB(1)}, {CRASHED(2, 9), .noted_failures = CRASHED(5, 4)}, FAILED},
        {"a former primary", {DB(1, 1, 1)}, {.failures = NO_START(9)}, FAILED},
        {"worse", {WEB(1)}, {NO_START(9), .noted_failures = CRASHED(1, 4)}, FAILED},
        {"as before", {WEB(1)}, {NO_START(9), .noted_failures = NO_START(4)}, NOT_NEW},
        {"starts now", {WEB(1)}, {CRASHED(1, 9), .noted_failures = NO_START(4)}, ONCE},
        {"was down", {WEB(0)}, {NO_START(9), .was_down = true}, NOT_NEW},
        {"was down, runs now", {WEB(1)}, {CRASHED(2, 9), .was_down = true}, FAILED},
        {"was down after failed monitors, and fails again",
         {WEB(1)},
         {CRASHED(2, 9), .noted_failures = CRASHED(3, 4), .was_down = true},
         FAILED},
        {"added", {WEB(0)}, {NO_START(9), .added = true}, NOT_NEW},
        {"may stop", {WEB(0), .may_stop = true}, {.failures = NO_START(9)}, FAILED},
        {"stopped", {WEB(0), .stopped = true}, {.failures = NO_START(9)}, NOT_NEW},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct cau_node_facts facts = {0};
        cau_facts_add_failure(&facts, &rows[i].service, &rows[i].history);
        CHECK_ROW(facts.service_failed == (rows[i].verdict == FAILED ? 7 : 0));
        CHECK_ROW(facts.monitor_failed == (rows[i].verdict == ONCE ? 7 : 0));
        CHECK_ROW((facts.change == CAU_WHY_SERVICE_ADDED) == rows[i].history.added);
    }
}

static void test_simultaneous_failures(void)
{
    struct cau_service web = {WEB(1)}, mail = {WEB(1)};
    mail.id = 8;
    for (cau_msec at = 0; at <= 10; at += 5) { /* not known yet, at the same time, and later */
        struct cau_node_facts facts = {};
        cau_facts_add_failure(&facts, &web,
                              &(struct cau_service_history){.failures = CRASHED(1, 5)});
        cau_facts_add_failure(&facts, &mail,
                              &(struct cau_service_history){.failures = CRASHED(1, at)});
        CU_ASSERT_EQUAL(facts.monitor_failed, at > 5 ? mail.id : web.id);
        CU_ASSERT_EQUAL(facts.also_failed, at == 0 ? 0 : at > 5 ? web.id : mail.id);
    }
    static const cau_msec times[] = {30, 50, 0, 10, 40, 20};
    struct cau_node_facts facts = {};
    for (size_t i = 0; i < sizeof times / sizeof *times; i++, mail.id++) {
        cau_facts_add_failure(&facts, &mail,
                              &(struct cau_service_history){.failures = CRASHED(1, times[i])});
    }
    CU_ASSERT_EQUAL(facts.third_failed_at, 30);
}

/* [SPEC 9.23] The server has started at 1000 s, and the copy's monitor runs every 60 s. */
static void test_takeover(void)
{
    enum { NOT_NEW, ONCE, UNDATED, FAILED };
    static const struct {
        const char *name;
        struct cau_failures now, noted;
        int verdict;
    } rows[] = {
        {"the expected one", CRASHED(1, 1060000), {0}, NOT_NEW},
        {"during the start", CRASHED(1, 900000), {0}, NOT_NEW},
        {"after last month's", CRASHED(4, 1060000), CRASHED(3, 4), NOT_NEW},
        {"after a reset", CRASHED(1, 1060000), CRASHED(3, 4), NOT_NEW},
        {"only the count", CRASHED(4, 4), CRASHED(3, 4), NOT_NEW},
        {"before a restart", CRASHED(1, 300000), {0}, NOT_NEW},
        {"too late", CRASHED(1, 1181000), {0}, ONCE},
        {"a later one too", CRASHED(2, 1181000), {0}, ONCE},
        {"an earlier one too", CRASHED(2, 1060000), {0}, UNDATED},
        {"two more", CRASHED(3, 1060000), {0}, FAILED},
        {"its start fails", NO_START(1060000), {0}, FAILED},
    };
    const struct cau_service copy = {WEB(1)};
    struct cau_takeover_facts takeover = {1000000, 60000, true};
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct cau_node_facts facts = {0};
        struct cau_service_history history = {rows[i].now, .noted_failures = rows[i].noted};
        cau_takeover_excuse(&takeover, &history);
        cau_facts_add_failure(&facts, &copy, &history);
        CHECK_ROW(rows[i].verdict == (facts.service_failed != 0      ? FAILED
                                      : facts.monitor_failed == 0    ? NOT_NEW
                                      : facts.monitor_failed_at == 0 ? UNDATED
                                                                     : ONCE));
    }
    takeover.has_server = false;
    struct cau_service_history history = {.failures = rows[0].now};
    cau_takeover_excuse(&takeover, &history);
    CU_ASSERT_TRUE(cau_service_newly_failed(&copy, &history));
}

/* A failed start on record excuses the next one only if the service had not got over it. */
static void test_old_failed_start(void)
{
    const struct cau_service web = {WEB(1)};
    const struct cau_failures old = NO_START(4);
    struct cau_service_history history = {old,
                                          .noted_failures = cau_note_failures(&web, MEMBER, old)};
    CU_ASSERT_FALSE(cau_service_newly_failed(&web, &history));
    history.failures.last = 9;
    CU_ASSERT_TRUE(cau_service_keeps_failing(&web, &history));
    history.noted_failures = cau_note_failures(&web, 0, old);
    CU_ASSERT_FALSE(cau_service_newly_failed(&web, &history));
}

static void test_waiting(void)
{
    static const struct {
        const char *name;
        struct cau_service service;
        struct cau_counts with_node;
        struct cau_service_history history;
        uint32_t fact;
    } rows[] = {
        {"would run", {WEB(0)}, {1, 0, 0}, .fact = 7},
        {"would not", {WEB(0)}, {0}, .fact = 0},
        {"runs", {WEB(1)}, {1, 0, 0}, .fact = 0},
        {"may stop", {WEB(0), .may_stop = true}, {1, 0, 0}, .fact = 0},
        {"stopped", {WEB(0), .stopped = true}, {1, 0, 0}, .fact = 0},
        {"electing", {WEB(0), .electing = true}, {1, 0, 0}, .fact = 0},
        {"was down", {WEB(0)}, {1, 0, 0}, {.was_down = true}, 0},
        {"ran at another drain", {WEB(0)}, {1, 0, 0}, {.was_down = true, .noted_up = true}, 7},
        {"would be promoted", {DB(1, 0, 0)}, {2, 1, 0}, .fact = 7},
        {"one more replica", {DB(1, 0, 0)}, {2, 0, 0}, .fact = 0},
        {"the only replica", {DB(0, 0, 0)}, {1, 0, 0}, .fact = 7},
        {"promotion planned", {DB(1, 0, 1), .planned = {1, 1, 0}}, {2, 1, 0}, .fact = 0},
        {"start planned", {DB(0, 0, 0), .planned = {1, 0, 0}}, {2, 1, 0}, .fact = 0},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct cau_node_facts facts = {0};
        if (cau_service_is_stranded(&rows[i].service, &rows[i].history)) {
            cau_facts_add_stranded(&facts, &rows[i].service, &rows[i].with_node);
        }
        CHECK_ROW(facts.service_waiting == rows[i].fact);
    }
}

/* SPEC 9.13, 9.14 */
static void test_budget_applies(void)
{
    static const struct {
        const char *name;
        struct cau_service service;
        struct cau_budget budget;
        bool applies;
    } rows[] = {
        {"a minimum of two", {WEB(3), .min_instances = 2}, {.own = GOOD}, true},
        {"no instance here", {WEB(3), .min_instances = 2}, {0}, false},
        {"the only node out", {WEB(3), .min_instances = 1}, {.own = GOOD}, false},
        {"a second node out",
         {WEB(3), .min_instances = 1},
         {.own = GOOD, .others_out = true},
         true},
        {"one is declared enough",
         {WEB(3), .min_instances = 1, .minimum_given = true},
         {.own = GOOD, .others_out = true},
         false},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        CHECK_ROW(cau_budget_applies(&rows[i].service, &rows[i].budget) == rows[i].applies);
    }
}

/* SPEC 9.16 */
static void test_members(void)
{
    enum { NEEDED = MEMBER | CAU_INSTANCE_NEEDED };
    static const struct {
        const char *name;
        uint8_t own, peers[2]; /* a peer without an instance is drained and in its turn */
        uint32_t minimum;
        bool reports_need;
        enum cau_reason why;
    } rows[] = {
        {"all in sync", MEMBER, {MEMBER, MEMBER}, 2, true, ALLOWED},
        {"one good copy stays", MEMBER, {MEMBER, STALE}, .why = ALLOWED},
        {"the last good copy", MEMBER, {STALE, STALE}, .why = BEHIND},
        {"no instance here", 0, {STALE, STALE}, .reports_need = true, .why = ALLOWED},
        {"the majority", MEMBER, {MEMBER, STALE}, 2, .why = BEHIND},
        {"the lagging one goes", STALE, {MEMBER, MEMBER}, 2, true, ALLOWED},
        {"a queue needs it", NEEDED, {MEMBER, MEMBER}, .reports_need = true, .why = BEHIND},
        {"it may be needed", SILENT, {MEMBER, MEMBER}, .reports_need = true, .why = BEHIND},
        {"one is declared enough", MEMBER, {MEMBER, 0}, 1, false, ALLOWED},
        {"one at a time", MEMBER, {MEMBER, 0}, 1, true, CAU_WHY_LAST_SPARE},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        const struct cau_service service = {WEB(3), .members = 3, .min_instances = rows[i].minimum,
                                            .minimum_given = rows[i].minimum > 0};
        struct cau_drain drain = {.predicted = true,
                                  .budget = {.own = rows[i].own,
                                             .others_out = rows[i].peers[1] == 0,
                                             .reports_need = rows[i].reports_need}};
        for (size_t k = 0; k < 2; k++) {
            uint8_t peer = rows[i].peers[k];
            cau_budget_add_peer(&drain.budget, &service,
                                &(struct cau_budget_peer){peer, MEMBER, peer != 0});
            if (peer != 0) {
                cau_drain_add_instance(&drain, peer, false);
            }
        }
        CHECK_ROW(cau_drain_objection(&service, &drain) == rows[i].why);
    }
}

/* SPEC 9.6: a replica that lagged before its drain has recovered, but is still behind. */
static void test_still_behind(void)
{
    static const struct {
        const char *name;
        uint8_t before, after;
        bool lacks_replicas, still_behind;
    } rows[] = {
        {"lags as before", LAGGING, LAGGING, false, true},
        {"has caught up", LAGGING, GOOD, false, false},
        {"has fallen behind", GOOD, LAGGING, true, false},
    };
    const struct cau_service service = {DB(3, 1, 2)};
    for (size_t i = 0; i < COUNT(rows); i++) {
        const struct cau_service_note note = {.counts = service.now, .own = rows[i].before};
        struct cau_recovery recovery;
        cau_recovery_judge(&recovery, &service, &note, rows[i].after,
                           &(struct cau_peer_changes){0});
        CHECK_ROW(recovery.lacks_replicas == rows[i].lacks_replicas);
        CHECK_ROW(recovery.still_behind == rows[i].still_behind);
    }
}

static void test_later_failure_hides_none(void)
{
    const struct cau_service web = {WEB(1)};
    struct cau_service mail = web;
    struct cau_node_facts facts = {0};
    mail.id++;
    cau_facts_add_unnoted_failure(&facts, &web, (struct cau_failures)CRASHED(3, 1000));
    cau_facts_add_unnoted_failure(&facts, &mail, (struct cau_failures)CRASHED(1, 2000));
    CU_ASSERT(facts.monitor_failed == mail.id && !facts.monitor_repeated);
    CU_ASSERT(facts.failing_service == web.id && facts.failing_at == 1000);
}

static const struct unit_test tests[] = {
    {"states", test_states},
    {"objections", test_objections},
    {"precedence", test_precedence},
    {"noted counts", test_noted_counts},
    {"noted hosts", test_noted_hosts},
    {"peers", test_peers},
    {"recovery", test_recovery},
    {"an instance out of service replaces none", test_instance_out_of_service_replaces_none},
    {"two services", test_two_services},
    {"failures", test_failures},
    {"simultaneous failures", test_simultaneous_failures},
    {"a takeover", test_takeover},
    {"an old failed start", test_old_failed_start},
    {"a later failure does not hide a repeated one", test_later_failure_hides_none},
    {"waiting", test_waiting},
    {"budget", test_budget_applies},
    {"still behind", test_still_behind},
    {"members", test_members},
};

int main(void)
{
    return UNIT_MAIN("core: the rules of the service guard", tests);
}
