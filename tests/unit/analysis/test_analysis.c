/* The analysis of a run directory, held to a sample of five nodes: one crashes and is retried, one
 * waits out a partition and meets a take-over, one never comes back, and one has a hostile name. */
#include "analysis/plot.h"
#include "analysis/quorum.h"
#include "analysis/rests.h"
#include "tests/unit/analysis/run_sample.h"

static const char hostile[] = "<b onclick=\"x()\">n5</b>&'`$(id)`";

static const struct run_node *node_named(const struct run *run, const char *name)
{
    for (size_t i = 0; i < run->node_count; i++) {
        if (strcmp(run->nodes[i].name, name) == 0) {
            return &run->nodes[i];
        }
    }
    CU_FAIL_FATAL("the node is not in the run");
    return NULL;
}

static struct run *load_sample(void)
{
    char *why = NULL;
    struct run *run = run_load(sample, &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(run);
    CU_ASSERT_PTR_NULL(why);
    return run;
}

/* ---- the loaded run ---- */

static void test_retry(void)
{
    static const struct {
        int64_t from_s, to_s;
        enum run_phase phase;
        uint32_t attempt;
        bool out;
    } want[] = {
        {1, 35, RUN_PHASE_PREPARE, 1, false},     {35, 170, RUN_PHASE_PREPARE, 1, false},
        {170, 860, RUN_PHASE_TURN, 1, false},     {860, 880, RUN_PHASE_SCRIPT, 1, false},
        {880, 940, RUN_PHASE_SUSPEND, 1, true},   {940, 1050, RUN_PHASE_INSTALL, 1, true},
        {1050, 1440, RUN_PHASE_STANDBY, 1, true}, {1440, 1465, RUN_PHASE_PREPARE, 2, true},
        {1465, 1480, RUN_PHASE_PREPARE, 2, true}, {1480, 1500, RUN_PHASE_SCRIPT, 2, true},
        {1500, 1530, RUN_PHASE_SUSPEND, 2, true}, {1530, 1740, RUN_PHASE_INSTALL, 2, true},
        {1740, 1910, RUN_PHASE_RESTART, 2, true}, {1910, 1935, RUN_PHASE_VERIFY, 2, true},
        {1935, 1985, RUN_PHASE_RESUME, 2, true},  {1985, 2000, RUN_PHASE_SCRIPT, 2, false},
    };
    struct run *run = load_sample();
    const struct run_node *node = node_named(run, "node2");
    CU_ASSERT_EQUAL_FATAL(node->lane.count, sizeof(want) / sizeof(want[0]));
    for (size_t i = 0; i < node->lane.count; i++) {
        CU_ASSERT_EQUAL(node->lane.spans[i].from_ms, want[i].from_s * 1000);
        CU_ASSERT_EQUAL(node->lane.spans[i].to_ms, want[i].to_s * 1000);
        CU_ASSERT_EQUAL(node->lane.spans[i].phase, want[i].phase);
        CU_ASSERT_EQUAL(node->lane.spans[i].attempt, want[i].attempt);
        CU_ASSERT_EQUAL(node->lane.spans[i].standby == CAU_STANDBY_OURS, want[i].out);
    }
    CU_ASSERT_EQUAL(node->attempts, 2);
    CU_ASSERT_EQUAL(node->restarts, 1);
    CU_ASSERT_EQUAL(node->succeeded, 1);
    CU_ASSERT_EQUAL(node->failed, 1);
    CU_ASSERT_EQUAL(node->ended_ms, 2000 * 1000);
    CU_ASSERT_STRING_EQUAL(node->status, "PartiallyFailed");
    CU_ASSERT_STRING_EQUAL(node->reason, "UpdateFailed");
    CU_ASSERT_EQUAL_FATAL(node->error_count, 1);
    CU_ASSERT_STRING_EQUAL(node->errors[0].reason, "NodeLost");
    CU_ASSERT_EQUAL(node->errors[0].attempt, 1);
    run_free(run);
}

static void test_held_and_failed(void)
{
    struct run *run = load_sample();
    const struct run_node *held = node_named(run, "node3");
    size_t count = 0;
    for (size_t i = 0; i < held->lane.count; i++) {
        if (held->lane.spans[i].phase != RUN_PHASE_HELD) {
            continue;
        }
        CU_ASSERT_STRING_EQUAL(held->lane.spans[i].reason,
                               count ? "Unsettled" : "QuorumWouldBeLost");
        CU_ASSERT(strlen(held->lane.spans[i].why) > 0);
        CU_ASSERT_FALSE(held->lane.spans[i].standby);
        count++;
    }
    CU_ASSERT_EQUAL(count, 2);
    const struct run_node *failed = node_named(run, "node4");
    CU_ASSERT_STRING_EQUAL(failed->reason, "RebootTimeout");
    CU_ASSERT_TRUE(failed->left_suspended);
    CU_ASSERT_EQUAL(failed->suspended_ms, 19 * 60 * 1000);
    CU_ASSERT_EQUAL(node_named(run, hostile)->attempts, 1);
    CU_ASSERT_EQUAL(run->node_count, 5);
    CU_ASSERT_EQUAL(run->update_count, 10);
    run_free(run);
}

static void test_takeover(void)
{
    struct run *run = load_sample();
    size_t gaps = 0, cuts = 0;
    CU_ASSERT_EQUAL_FATAL(run->coordinator.count, 2);
    CU_ASSERT_EQUAL(run->coordinator.spans[0].to_ms, 2830 * 1000);
    CU_ASSERT_EQUAL(run->coordinator.spans[1].from_ms, 3430 * 1000);
    for (size_t i = 0; i < run->band_count; i++) {
        const struct run_band *band = &run->bands[i];
        if (band->kind == RUN_BAND_NO_COORDINATOR) {
            CU_ASSERT_EQUAL(band->from_ms, 2830 * 1000);
            CU_ASSERT_EQUAL(band->to_ms, 3430 * 1000);
            gaps++;
        }
        if (band->kind == RUN_BAND_CUT) {
            CU_ASSERT_EQUAL(band->from_ms, 1900 * 1000);
            CU_ASSERT_EQUAL(band->to_ms, 2420 * 1000);
            cuts++;
        }
    }
    CU_ASSERT_EQUAL(gaps, 1);
    CU_ASSERT_EQUAL(cuts, 1);
    CU_ASSERT_EQUAL(run->note_count, 2);
    CU_ASSERT_TRUE(run->simulated);
    run_free(run);
}

/* The normal course makes no mark; a node that comes up does after a crash only. */
static void test_marks(void)
{
    static const char *const want[] = {"started",      "crash",     "fenced",    "up again",
                                       "attempt 2",    "partition", "healed",    "died",
                                       "witness lost", "started",   "takes over"};
    struct run *run = load_sample();
    CU_ASSERT_EQUAL_FATAL(run->mark_count, sizeof(want) / sizeof(want[0]));
    for (size_t i = 0; i < run->mark_count; i++) {
        CU_ASSERT_STRING_EQUAL(run->marks[i].label, want[i]);
    }
    CU_ASSERT_STRING_EQUAL(run->marks[3].who, "node2");
    CU_ASSERT_STRING_EQUAL(run->marks[5].who, "sites: east, <w>est");
    CU_ASSERT_STRING_EQUAL(run->marks[7].who, "c1");
    CU_ASSERT_TRUE(run->marks[7].coordinator);
    run_free(run);
}

/* A coordinator that only stands by may die without the run standing still. */
static void test_bystander_dies(void)
{
    static const char records[] =
        "{\"Type\":\"ActivityIdMap\",\"Timestamp\":\"2030-01-01T00:00:00.000Z\"}\n"
        "{\"Type\":\"NodeStatusNotification\",\"Timestamp\":\"2030-01-01T00:02:00Z\",\"Node\":"
        "\"a\",\"Status\":\"Scanning\",\"Attempt\":1}\n";
    static const char world[] = "{\"Timestamp\":\"2030-01-01T00:01:00.000Z\",\"Event\":"
                                "\"coordinator_died\",\"Coordinator\":\"c2\",\"Text\":\"\"}\n";
    char *dir = dir_new(), *why = NULL;
    put(dir, "records.ndjson", records, strlen(records));
    put(dir, "world.ndjson", world, strlen(world));
    struct run *run = run_load(dir, &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(run);
    CU_ASSERT_EQUAL(run->band_count, 0);
    CU_ASSERT_STRING_EQUAL(run->status, "");
    run_free(run);
    dir_free(dir);
}

static void test_votes(void)
{
    struct run *run = load_sample();
    CU_ASSERT_EQUAL(run->vote_count, 17);
    CU_ASSERT_EQUAL(run_unquorate_ms(run), 30 * 1000);
    CU_ASSERT_EQUAL(run_least_margin(run), -1);
    char *sentence = quorum_sentence(run);
    CU_ASSERT_STRING_EQUAL(sentence, "The cluster was without quorum for 30s.");
    free(sentence);
    run_free(run);
}

/* A role that moves alive is nowhere for no time; one that never comes back is down to the end. */
static void test_roles(void)
{
    struct run *run = load_sample();
    CU_ASSERT_EQUAL_FATAL(run->role_count, 4);
    const struct run_role *database = &run->roles[0], *web = &run->roles[1],
                          *still = &run->roles[2];
    CU_ASSERT_EQUAL(database->moves, 2);
    CU_ASSERT_EQUAL(database->stops, 1);
    CU_ASSERT_EQUAL(database->down_ms, 30 * 1000);
    CU_ASSERT_EQUAL(database->since_ms, RUN_NO_TIME);
    CU_ASSERT_STRING_EQUAL(database->node, "node1");
    CU_ASSERT_EQUAL(web->moves, 0);
    CU_ASSERT_EQUAL(web->stops, 1);
    CU_ASSERT_EQUAL(web->since_ms, (63 * 60 + 50) * 1000);
    CU_ASSERT_EQUAL(web->down_ms, run->end_ms - web->since_ms);
    CU_ASSERT_EQUAL(web->longest_ms, web->down_ms);
    CU_ASSERT_EQUAL(still->moves + still->stops, 0);
    /* It was nowhere from the beginning; what happens to it after the run's end does not count. */
    CU_ASSERT_EQUAL(run->roles[3].down_ms, 3000);
    CU_ASSERT_EQUAL(run->roles[3].moves, 1);
    CU_ASSERT_EQUAL(run->roles[3].since_ms, RUN_NO_TIME);
    for (size_t i = 0; i < run->mark_count; i++) {
        CU_ASSERT_PTR_NULL(strstr(run->marks[i].event, "role"));
    }
    run_free(run);
}

/* What is not written down is not claimed: without a world no role is told of. */
static void test_roles_unknown(void)
{
    char *dir = dir_of_sample(), *why = NULL, path[4096];
    snprintf(path, sizeof(path), "%s/world.ndjson", dir);
    CU_ASSERT_EQUAL(unlink(path), 0);
    struct run *run = run_load(dir, &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(run);
    CU_ASSERT_EQUAL(run->role_count, 0);
    run_free(run);
    dir_free(dir);
}

static void test_texts(void)
{
    static const struct {
        const char *from, *to;
    } cases[] = {
        {"plain", "plain"},
        {"caf\xc3\xa9 \xe2\x82\xac \xf0\x9f\x98\x80", "caf\xc3\xa9 \xe2\x82\xac \xf0\x9f\x98\x80"},
        {"a\nb\x1b", "a\xef\xbf\xbd"
                     "b\xef\xbf\xbd"},
        {"\xc0\xaf", "\xef\xbf\xbd\xef\xbf\xbd"},
        {"\xed\xa0\x80", "\xef\xbf\xbd\xef\xbf\xbd\xef\xbf\xbd"},
        {"\xe2\x82", "\xef\xbf\xbd\xef\xbf\xbd"},
        {"\xe2\x80\xae"
         "exe",
         "\xef\xbf\xbd\xef\xbf\xbd\xef\xbf\xbd"
         "exe"},
        {"\xef\xbf\xbf", "\xef\xbf\xbd\xef\xbf\xbd\xef\xbf\xbd"},
        {"\xef\xbf\xbd", "\xef\xbf\xbd"},
    };
    struct run_memory *memory = run_memory_new();
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        CU_ASSERT_STRING_EQUAL(run_memory_text(memory, cases[i].from), cases[i].to);
    }
    CU_ASSERT_STRING_EQUAL(run_memory_text(memory, NULL), "");
    run_memory_free(memory);
}

static void test_bad_files(void)
{
    static const struct {
        const char *file, *text, *says;
    } cases[] = {
        {"records.ndjson", "{}\nnonsense\n{}\n", "records.ndjson:2: "},
        {"records.ndjson", "{\"Type\":\"NodeResult\",\"Timestamp\":\"soon\"}\n", "is \"soon\""},
        {"records.ndjson", "{\"Type\":\"NodeResult\",\"Timestamp\":\"2030-01-01T00:00:00.000Z\"}\n",
         "\"Node\""},
        {"report.json", "[1]", "report.json: must be a JSON object"},
        {"votes.csv", "time_s,expected,total,needed,quorate,out,margin\n1,2,3\n", "votes.csv:2: "},
        {"world.ndjson", "{\"Event\":\"crash\"}\n", "world.ndjson"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char *dir = dir_of_sample(), *why = NULL;
        put(dir, cases[i].file, cases[i].text, strlen(cases[i].text));
        CU_ASSERT_PTR_NULL(run_load(dir, &why));
        CU_ASSERT(holds(why, cases[i].says));
        free(why);
        dir_free(dir);
    }
}

/* A run that is being written: the last line is not whole, the report does not exist. */
static void test_torn(void)
{
    char *dir = dir_of_sample(), *why = NULL, *text = get(sample, "records.ndjson"), path[4096];
    put(dir, "records.ndjson", text, strlen(text) - 40);
    snprintf(path, sizeof(path), "%s/report.json", dir);
    CU_ASSERT_EQUAL(unlink(path), 0);
    struct run *run = run_load(dir, &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(run);
    CU_ASSERT_STRING_EQUAL(run->status, "");
    CU_ASSERT_STRING_EQUAL(node_named(run, "node4")->status, "Failed");
    run_free(run);
    free(text);
    dir_free(dir);
}

static void test_axis(void)
{
    static const struct {
        int64_t end_ms;
        const char *unit;
    } cases[] = {{0, "seconds"},
                 {90 * 1000, "seconds"},
                 {5400 * 1000, "minutes"},
                 {11 * 3600000, "hours"},
                 {INT64_C(20) * 86400000, "days"},
                 {INT64_C(5000) * 86400000, "days"}};
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct plot_axis axis = plot_axis_for(cases[i].end_ms);
        CU_ASSERT_STRING_EQUAL(axis.unit, cases[i].unit);
        CU_ASSERT(axis.end * axis.unit_ms >= (double)cases[i].end_ms);
        CU_ASSERT(axis.end / axis.step < 26);
    }
}

/* n1 works for 50 minutes. n2 is in `state` until `again`, a day and an hour, then does the same.
 */
static struct run *load_two_turns(const char *state, const char *again)
{
#define STATUS(at, node, status)                                                                   \
    "{\"Type\":\"NodeStatusNotification\",\"Timestamp\":\"2030-01-" at ":00Z\",\"Node\":\"" node   \
    "\",\"Status\":\"" status "\"}\n"
    static const char form[] = STATUS("01T00:10", "n1", "Installing") STATUS("01T00:10", "n2", "%s")
        STATUS("01T01:00", "n1", "Succeeded") STATUS("%s:00", "n2", "Resuming")
            STATUS("%s:50", "n2", "Succeeded");
    char *dir = dir_new(), *why = NULL, *records = xasprintf(form, state, again, again);
    put(dir, "records.ndjson", records, strlen(records));
    struct run *run = run_load(dir, &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(run);
    free(records);
    dir_free(dir);
    return run;
}

static void test_rests(void)
{
    static const struct {
        const char *state, *again;
        int64_t axis_minutes, last_tic_minutes;
        size_t tics;
    } cases[] = {{"Waiting", "08T00", 104, 10110, 4},
                 {"Waiting", "01T08", 104, 510, 4},
                 {"Waiting", "01T07", 460, 450, 16},
                 {"Installing", "01T08", 520, 510, 18}};
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct run *run = load_two_turns(cases[i].state, cases[i].again);
        int64_t tics[RESTS_TICS_MAX];
        CU_ASSERT_EQUAL(rests_fold(run, 50 * 60000), 50 * 60000);
        CU_ASSERT_EQUAL(rests_fold(run, run->end_ms), cases[i].axis_minutes * 60000);
        CU_ASSERT_EQUAL_FATAL(rests_tics(run, 30 * 60000, 0, tics), cases[i].tics);
        CU_ASSERT_EQUAL(tics[cases[i].tics - 1], cases[i].last_tic_minutes * 60000);
        run_free(run);
    }
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"spans of a node that was retried", test_retry},
        {"a node held back, a node that failed", test_held_and_failed},
        {"take-over and partition", test_takeover},
        {"rests are cut out of the axis", test_rests},
        {"marks", test_marks},
        {"a standby coordinator dies", test_bystander_dies},
        {"votes", test_votes},
        {"roles", test_roles},
        {"roles_unknown", test_roles_unknown},
        {"texts from outside", test_texts},
        {"damaged files", test_bad_files},
        {"a run under way", test_torn},
        {"time axes", test_axis},
    };
    return UNIT_MAIN("analysis", tests);
}
