/* The parts of `tune`: knobs and their values, limits, the check of single faults, the search. */
#include "core/util/owned.h"
#include "sim/study/tune/search.h"
#include "tests/lib/unit.h"

#include <math.h>

#define CLUSTER "{\"caucus\": 1, \"cluster\": {\"name\": \"c\"}, "
#define UPDATE                                                                                     \
    "\"updates\": [{\"id\": \"u\", \"install\": {\"uniform\": {\"min\": \"1m\", \"max\": "         \
    "\"3m\"}}, \"restart\": true}]}"

static const char six[] = CLUSTER "\"nodes\": 6, " UPDATE;
static const char seven[] = CLUSTER "\"nodes\": 7, " UPDATE;

static struct scenario *scenario_of(const char *text, const char *setting)
{
    const struct scenario_over over = {.settings = &setting, .setting_count = setting != NULL};
    char *why = NULL;
    struct scenario *scenario = scenario_read(text, strlen(text), &over, &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
    return scenario;
}

struct fixture {
    struct scenario *scenario;
    struct tune_space space;
};

static void close_fixture(struct fixture *fixture)
{
    tune_space_done(&fixture->space);
    scenario_free(fixture->scenario);
}

#define SPACE(name, text)                                                                          \
    CAU_AT_END(close_fixture)                                                                      \
    struct fixture name##_fixture = {.scenario = scenario_of(text, NULL)};                         \
    struct tune_space *name = &name##_fixture.space;                                               \
    tune_space_init(name, name##_fixture.scenario)

static const struct tune_knob *knob(const struct tune_space *space, const char *name)
{
    for (uint32_t i = 0; i < space->count; i++) {
        if (strcmp(space->knobs[i].option->name, name) == 0) {
            return &space->knobs[i];
        }
    }
    return NULL;
}

/* Frees the message. */
static bool is_message(char *message, const char *expected)
{
    bool same = message != NULL && strstr(message, expected) == message;
    if (!same) {
        fprintf(stderr, "got %s\nnot %s\n", message != NULL ? message : "nothing", expected);
    }
    free(message);
    return same;
}

/* ---- knobs ---- */

static void test_bounds(void)
{
    SPACE(plain, six);
    CU_ASSERT_EQUAL(knob(plain, "max_failed_nodes")->to, 5);
    CU_ASSERT_EQUAL(knob(plain, "max_parallel_nodes")->to, 2);
    CU_ASSERT_EQUAL(knob(plain, "min_spare_votes")->to, 1);
    SPACE(two, CLUSTER "\"nodes\": 2}");
    CU_ASSERT_PTR_NULL(knob(two, "max_parallel_nodes"));
    CU_ASSERT_PTR_NULL(knob(two, "min_spare_votes"));
    SPACE(witness, "{\"caucus\": 1, \"cluster\": {\"name\": \"c\", \"quorum\": {\"witness\": "
                   "{\"algorithm\": \"ffsplit\", \"votes\": 1}}}, \"nodes\": 4}");
    CU_ASSERT_EQUAL(knob(witness, "max_parallel_nodes")->to, 2);
}

/* As listed, reversed, and the busiest first; a primary is always last. */
static void test_node_orders(void)
{
    SPACE(space, CLUSTER "\"nodes\": [{\"name\": \"n%\", \"count\": 4}], \"roles\": [{\"name\": "
                         "\"db\", \"node\": \"n1\", \"promoted\": true}, {\"name\": \"r\", "
                         "\"node\": \"n3\"}]}");
    const struct tune_knob *order = knob(space, "node_order");
    CU_ASSERT_EQUAL_FATAL(order->to, 3);
    CU_ASSERT_STRING_EQUAL(order->choices.list[0], "n2,n3,n4,n1");
    CU_ASSERT_STRING_EQUAL(order->choices.list[1], "n4,n3,n2,n1");
    CU_ASSERT_STRING_EQUAL(order->choices.list[2], "n3,n2,n4,n1");
    CU_ASSERT_TRUE(isnan(tune_knob_value(order, 0))); /* the present order */
    CU_ASSERT_EQUAL(tune_knob_move(order, NAN, 1, 0.07), 1);
    SPACE(idle, six);
    CU_ASSERT_EQUAL(knob(idle, "node_order")->to, 2); /* no node is busier than another */
}

static void test_vary_and_hold(void)
{
    static const char *const wrong[][2] = {
        {"max_failed_nodes", "must be OPTION=VALUES"},
        {"max_failed_nodes=1..3x..", "max_failed_nodes=1..3x..: at least two values"},
        {"luck=1..3", "luck: neither an option nor"},
        {"soak=1..99999999999", "soak: must be two valid values"},
        {"soak=0,1..99", "soak: more than the limit of 64 values"},
        {"max_retries_per_node=0..65", "max_retries_per_node: must be two valid values"},
        {"max_retries_per_node=a..b", "max_retries_per_node=a..b: at least two values"},
        {"max_failed_nodes=1..2", "max_failed_nodes is set on the command line or by --hold"},
    };
    SPACE(space, six);
    CU_ASSERT_PTR_NULL(tune_space_vary(space, "max_failed_nodes=1..3"));
    CU_ASSERT_EQUAL(knob(space, "max_failed_nodes")->from, 1);
    CU_ASSERT_PTR_NULL(tune_space_vary(space, "StopAfter=1h..4h"));
    CU_ASSERT_EQUAL(tune_knob_value(knob(space, "stop_after"), 0.5), 2 * 3600 * 1000);
    CU_ASSERT_PTR_NULL(tune_space_hold(space, "max-failed-nodes"));
    CU_ASSERT_TRUE(is_message(tune_space_hold(space, "luck"), "luck is not an option"));
    for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++) {
        CU_ASSERT_TRUE(is_message(tune_space_vary(space, wrong[i][0]), wrong[i][1]));
    }
}

static void test_values(void)
{
    SPACE(space, six);
    CAU_AT_END(sim_over_done) struct sim_over over = {0};
    struct tune_candidate high = tune_candidate_present();
    char *why = NULL;
    for (uint32_t i = 0; i < space->count; i++) {
        const struct tune_knob *one = &space->knobs[i];
        high.values[i] = tune_knob_value(one, 1);
        CU_ASSERT_EQUAL(tune_knob_move(one, high.values[i], 0, 0.15), high.values[i]);
    }
    tune_candidate_settings(space, &high, &over);
    CU_ASSERT_STRING_EQUAL(over.settings[0], "policy.max_failed_nodes=5");
    CU_ASSERT_STRING_EQUAL(over.settings[3], "policy.reboot_timeout_minutes=1h");
    CU_ASSERT_STRING_EQUAL(over.settings[over.count - 1], "policy.max_lost_nodes=1");
    struct scenario *scenario = tune_candidate_scenario(space, &high, &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
    CU_ASSERT_EQUAL(scenario->options.policy.max_parallel_nodes, 2);
    CU_ASSERT_EQUAL(scenario->options.policy.max_lost_nodes, 1);
    scenario_free(scenario);
}

/* A restart takes up to 11.5 minutes here: a shorter timeout would fail nodes that are only slow.
 */
static void test_timeouts_cover(void)
{
    SPACE(space,
          CLUSTER "\"nodes\": 6, \"node_defaults\": {\"shutdown\": \"1m\", \"boot\": "
                  "{\"uniform\": {\"min\": \"2m\", \"max\": \"10m\"}}, \"startup\": \"30s\"}}");
    CU_ASSERT_PTR_NULL(tune_space_vary(space, "quorum_wait_minutes=2m..11m"));
    CU_ASSERT_PTR_NULL(tune_space_finish(space));
    CU_ASSERT_EQUAL(knob(space, "reboot_timeout_minutes")->from, 11.5 * 60000);
    CU_ASSERT_FALSE(knob(space, "quorum_wait_minutes")->free);
    CU_ASSERT_TRUE(knob(space, "quorum_wait_minutes")->too_short);
}

/* ---- limits ---- */

#define RUNS 4000u

/* Runs of 100 minutes, of which the first `hits` have `value` in the column. */
static struct tune_sample sample_of(struct result *rows, enum result_column column, int64_t value,
                                    uint32_t hits)
{
    for (uint32_t i = 0; i < RUNS; i++) {
        rows[i] = (struct result){.of[RESULT_LENGTH] = 6000000};
        rows[i].of[column] = i < hits ? value : rows[i].of[column];
    }
    return (struct tune_sample){.rows = rows, .runs = RUNS};
}

/* The worst verdict of all limits on two such samples. `required` may be NULL. */
static enum sim_verdict verdict_of(const char *required, enum result_column column, int64_t value,
                                   uint32_t hits, uint32_t present_hits)
{
    static struct result a[RUNS], b[RUNS];
    struct sim_requirement requirement = {.text = required};
    struct tune_limits limits;
    enum sim_verdict worst = SIM_PASS;
    CU_ASSERT_TRUE(required == NULL || sim_requirement_parse(&requirement, NULL, true) == NULL);
    tune_limits_init(&limits, &requirement, required != NULL);
    for (uint32_t i = 0; i < limits.count; i++) {
        enum sim_verdict verdict = tune_verdict(&limits.list[i], sample_of(a, column, value, hits),
                                                sample_of(b, column, value, present_hits));
        worst = verdict > worst ? verdict : worst;
    }
    return worst;
}

static void test_ordinary_events_have_a_margin(void)
{
    CU_ASSERT_EQUAL(verdict_of(NULL, RESULT_OUTCOME, RESULT_FAILED, 3, 0), SIM_PASS);
    CU_ASSERT_EQUAL(verdict_of(NULL, RESULT_OUTCOME, RESULT_FAILED, 8, 0), SIM_FAIL);
    CU_ASSERT_EQUAL(verdict_of("P(failed)<1%", RESULT_OUTCOME, RESULT_FAILED, 8, 0), SIM_PASS);
    CU_ASSERT_EQUAL(verdict_of("P(failed)<1%", RESULT_OUTCOME, RESULT_FAILED, 38, 38),
                    SIM_INCONCLUSIVE);
    CU_ASSERT_EQUAL(verdict_of("P(failed)<1%", RESULT_OUTCOME, RESULT_FAILED, 80, 80), SIM_FAIL);
}

static void test_other_measures_count_as_with_vary(void)
{
    const int64_t minutes = 5 * (int64_t)RESULT_MINUTE;
    CU_ASSERT_EQUAL(verdict_of(NULL, RESULT_NO_SPARE_COPY, minutes, RUNS, 0), SIM_FAIL);
    CU_ASSERT_EQUAL(verdict_of(NULL, RESULT_NO_SPARE_COPY, minutes, RUNS / 10, 0), SIM_PASS);
    CU_ASSERT_EQUAL(verdict_of(NULL, RESULT_UNPATCHED, 5, 400, 200), SIM_FAIL);
    CU_ASSERT_EQUAL(verdict_of(NULL, RESULT_UNPATCHED, 5, 240, 200), SIM_PASS);
    CU_ASSERT_EQUAL(verdict_of("P(failed)<20%", RESULT_UNPATCHED, 5, 400, 200), SIM_PASS);
    CU_ASSERT_EQUAL(verdict_of(NULL, RESULT_WINDOWS, 2, 400, 200), SIM_FAIL);
}

/* A delayed crash harms `high` nodes in `count` runs from `first` on, and 2 in the others. */
static struct sim_harm delayed_harm(uint32_t first, uint32_t count, uint32_t high)
{
    struct sim_harm harm = {.most[BAD_CRASHES] = high};
    for (uint32_t run = 0; run < SIM_HARM_DELAYED_RUNS; run++) {
        harm.delayed[run] = run >= first && run < first + count ? high : 2;
        harm.mean[BAD_CRASHES] += (double)harm.delayed[run] / SIM_HARM_DELAYED_RUNS;
    }
    return harm;
}

static bool is_rejected(struct sim_harm harm, struct sim_harm than, uint32_t allowed,
                        const char *reason)
{
    CAU_OWNED char *text = sim_harm_describe_worse(&harm, &than, allowed);
    return text != NULL && strstr(text, reason) != NULL;
}

static void test_delayed_harm_needs_confidence(void)
{
    const struct sim_harm present = delayed_harm(0, 32, 6); /* 2.5 on average */
    CU_ASSERT_FALSE(is_rejected(present, present, 0, ""));
    CU_ASSERT_FALSE(is_rejected(delayed_harm(0, 24, 6), present, 0, ""));
    CU_ASSERT_TRUE(is_rejected(delayed_harm(100, 31, 6), present, 0,
                               "about 2.48 nodes, which is too close to the present 2.5"));
    CU_ASSERT_TRUE(is_rejected(delayed_harm(0, 96, 6), present, 3, "3.5 nodes instead of 2.5"));
    CU_ASSERT_TRUE(is_rejected(delayed_harm(0, 60, 6), present, 3,
                               "about 2.94 nodes, which is too close to --max-harmed-nodes 3"));
    /* The user's limit is exact, however much the present policy's harm varies. */
    CU_ASSERT_FALSE(is_rejected(delayed_harm(0, 255, 3), present, 3, ""));
    CU_ASSERT_FALSE(is_rejected(delayed_harm(100, 48, 6), present, 3, ""));
}

static void test_fewer_aborts_are_no_worse(void)
{
    static struct result a[RUNS], b[RUNS];
    struct tune_sample finishes = sample_of(a, RESULT_OUTCOME, RESULT_PARTIALLY_FAILED, 100);
    struct tune_limits limits;
    tune_limits_init(&limits, NULL, 0);
    const struct tune_limit *limit = &limits.list[CAMPAIGN_PARTIALLY_FAILED];
    CU_ASSERT_EQUAL(tune_verdict(limit, finishes, sample_of(b, RESULT_OUTCOME, RESULT_FAILED, 100)),
                    SIM_PASS);
    CU_ASSERT_EQUAL(tune_verdict(limit, finishes, sample_of(b, RESULT_OUTCOME, RESULT_FAILED, 50)),
                    SIM_FAIL);
}

static void test_aborts_save_no_downtime(void)
{
    static struct result a[RUNS], b[RUNS];
    const struct tune_limit limit = {.measure = MEASURE_TOTAL_DOWNTIME, .rule = TUNE_NOT_MORE};
    struct tune_sample finishes = sample_of(a, RESULT_SERVICE_DOWN, 1000, RUNS);
    struct tune_sample aborts = sample_of(b, RESULT_SERVICE_DOWN, 1000, RUNS / 2);
    CU_ASSERT_EQUAL(tune_verdict(&limit, finishes, aborts), SIM_FAIL);
    for (uint32_t i = RUNS / 2; i < RUNS; i++) {
        b[i].of[RESULT_OUTCOME] = RESULT_CANCELED;
    }
    CU_ASSERT_EQUAL(tune_verdict(&limit, finishes, aborts), SIM_PASS);
    for (uint32_t i = RUNS / 2; i < RUNS; i++) { /* the aborts have prevented an outage */
        a[i].of[RESULT_SERVICE_DOWN] = 2000;
    }
    CU_ASSERT_EQUAL(tune_verdict(&limit, finishes, aborts), SIM_FAIL);
}

static void test_quorum_and_downtime_have_none(void)
{
    CU_ASSERT_EQUAL(verdict_of(NULL, RESULT_WRITES_LOST, 1, 1, 0), SIM_INCONCLUSIVE);
    CU_ASSERT_EQUAL(verdict_of(NULL, RESULT_WRITES_LOST, 1, 10, 0), SIM_FAIL);
    CU_ASSERT_EQUAL(verdict_of(NULL, RESULT_QUORUM_LOSSES, 1, 1, 1), SIM_PASS);
    CU_ASSERT_EQUAL(verdict_of(NULL, RESULT_QUORUM_LOSSES, 1, 1, 0), SIM_INCONCLUSIVE);
    CU_ASSERT_EQUAL(verdict_of(NULL, RESULT_WORST_DOWN, 1000, 109, 100), SIM_PASS);
    CU_ASSERT_EQUAL(verdict_of(NULL, RESULT_WORST_DOWN, 1000, 111, 100), SIM_INCONCLUSIVE);
    CU_ASSERT_EQUAL(verdict_of(NULL, RESULT_SERVICE_DOWN, 1000, 200, 100), SIM_FAIL);
    CU_ASSERT_EQUAL(verdict_of(NULL, RESULT_SERVICES_LOST, 1, 10, 0), SIM_FAIL);
    CU_ASSERT_EQUAL(verdict_of(NULL, RESULT_EXPOSED, 1000, 20, 4), SIM_FAIL);
    CU_ASSERT_EQUAL(verdict_of("P(quorum_lost)<1%", RESULT_EXPOSED, 1000, 20, 4), SIM_PASS);
}

static void test_aborted_runs_never_finish(void)
{
    static struct result a[RUNS], b[RUNS];
    struct tune_sample aborts = sample_of(a, RESULT_OUTCOME, RESULT_CANCELED, RUNS / 8);
    struct tune_sample slow = sample_of(b, RESULT_LENGTH, 12000000, RUNS / 2);
    CU_ASSERT_TRUE(isinf(tune_duration(aborts, 0.9).value) &&
                   isinf(tune_duration(aborts, 0).value));
    CU_ASSERT_EQUAL(tune_ratio(aborts, slow, 0.8), 0.5);
    CU_ASSERT_EQUAL(tune_ratio(aborts, aborts, 0.9), 1);
    CU_ASSERT_TRUE(tune_ratio_interval(slow, aborts, 0.9).high < 1);
    CU_ASSERT_TRUE(tune_ratio_interval(aborts, slow, 0.9).high > 1);
    struct tune_sample even = sample_of(a, RESULT_LENGTH, 0, 0);
    CU_ASSERT_DOUBLE_EQUAL(tune_ratio_interval(slow, even, 0).value, 1.5, 1e-9);
}

/* ---- single faults ---- */

static char *check_quickly(struct tune_faults *faults, const struct scenario *candidate,
                           uint32_t jobs)
{
    const struct sim_estimate_options options = {.scenario = candidate, .jobs = jobs};
    CAU_OWNED char *why = NULL;
    char *loss = NULL;
    CU_ASSERT_EQUAL(tune_faults_check(faults, &options, TUNE_QUICK, &loss, &why), 0);
    return loss;
}

static char *new_loss_with_jobs(const char *text, const char *present, const char *candidate,
                                uint32_t jobs)
{
    struct scenario *before = scenario_of(text, present), *after = scenario_of(text, candidate);
    struct tune_faults faults;
    char *why = NULL;
    CU_ASSERT_TRUE_FATAL(tune_faults_init(&faults, before, 1, &why));
    why = check_quickly(&faults, after, jobs);
    tune_faults_done(&faults);
    scenario_free(before);
    scenario_free(after);
    return why;
}

/* The first loss does not depend on the number of processes, or on which of them is faster. */
static char *new_loss(const char *text, const char *present, const char *candidate)
{
    char *alone = new_loss_with_jobs(text, present, candidate, 1);
    CAU_OWNED char *together = new_loss_with_jobs(text, present, candidate, 5);
    CU_ASSERT_STRING_EQUAL(alone != NULL ? alone : "", together != NULL ? together : "");
    return alone;
}

static void test_a_fault_may_not_cost_writes(void)
{
#define REPLICA                                                                                    \
    "\"service\": \"db\", \"promotable\": true, \"probed\": true, \"catch_up\": \"20m\"}"
    static const char database[] =
        CLUSTER "\"nodes\": 5, \"policy\": {\"force_pause_and_drain\": true}, \"roles\": ["
                "{\"name\": \"a\", \"node\": \"node1\", \"promoted\": true, " REPLICA ", "
                "{\"name\": \"b\", \"node\": \"node2\", " REPLICA "], " UPDATE;
    const char *no_wait = "policy.recover_limit=0s";
    CU_ASSERT_TRUE(is_message(new_loss(database, NULL, no_wait), "writes are lost"));
    CU_ASSERT_PTR_NULL(new_loss(database, no_wait, no_wait));
}

static void test_a_fault_may_not_cost_quorum(void)
{
    const char *two = "policy.max_parallel_nodes=2";
    CU_ASSERT_TRUE(is_message(new_loss(six, NULL, two), "quorum is lost"));
    CU_ASSERT_PTR_NULL(new_loss(six, two, two)); /* it does so already */
    CU_ASSERT_PTR_NULL(new_loss(seven, NULL, two));
}

/* The present policy never touches the standby, so the primary can always fail over. */
static void test_a_fault_may_not_cost_a_service(void)
{
    static const char pair[] = CLUSTER
        "\"nodes\": 5, \"roles\": [{\"name\": \"a\", \"service\": \"db\", \"node\": \"node1\", "
        "\"promotable\": true, \"promoted\": true}, {\"name\": \"b\", \"service\": \"db\", "
        "\"node\": \"node2\", \"promotable\": true}], " UPDATE;
    CU_ASSERT_TRUE(is_message(new_loss(pair, "policy.exclude=node1,node2", "policy.exclude=node1"),
                              "db is still down"));
}

/* ---- the search ---- */

static struct result numbered_row(uint32_t sample, uint32_t run)
{
    return (struct result){.of = {[RESULT_DIGEST] = (int64_t)sample << 32 | run}};
}

/* Two samples share the file, get their runs in reverse, and grow after they have been read. */
static void test_runs_beyond_memory(void)
{
    static const uint32_t sizes[] = {64, SIM_BLOCK_RUNS + 1, SIM_BLOCK_RUNS + 1000};
    CAU_AT_END(tune_file_done) struct tune_file file = {0};
    CAU_OWNED char *why = NULL;
    struct tune_sample samples[2] = {0};
    for (size_t step = 0; step < ARRAY_SIZE(sizes); step++) {
        uint32_t wrong = 0;
        for (uint32_t i = 0; i < ARRAY_SIZE(samples); i++) {
            uint32_t old = samples[i].runs;
            CU_ASSERT_TRUE_FATAL(tune_sample_grow(&samples[i], sizes[step], sizes[2], &file, &why));
            for (uint32_t run = sizes[step]; run-- > old;) {
                const struct result row = numbered_row(i, run);
                wrong += !tune_sample_store(&samples[i], run, &row, &why);
            }
        }
        for (uint32_t run = 0; run < sizes[step]; run++) {
            for (uint32_t i = 0; i < ARRAY_SIZE(samples); i++) {
                wrong += tune_row(samples[i], run)->of[RESULT_DIGEST] !=
                         numbered_row(i, run).of[RESULT_DIGEST];
            }
        }
        CU_ASSERT_EQUAL(wrong, 0);
        CU_ASSERT_EQUAL(file.is_open, sizes[step] > SIM_BLOCK_RUNS);
    }
    tune_sample_done(&samples[0]);
    tune_sample_done(&samples[1]);
}

/* Varies nothing but max_parallel_nodes and the retries. */
static void search(struct tune *ret, struct tune_space *space, uint64_t seed)
{
    static const struct sim_requirements none;
    *ret = (struct tune){.space = space,
                         .required = &none,
                         .quantile = 0.9,
                         .candidates = 8,
                         .runs = 64,
                         .test_runs = 400,
                         .jobs = 1,
                         .max_harmed = space->base->node_count,
                         .again = {.engine = ENGINE_HEAP, .seed = seed}};
    for (uint32_t i = 0; i < space->count; i++) {
        const char *name = space->knobs[i].option->name;
        space->knobs[i].free =
            strcmp(name, "max_parallel_nodes") == 0 || strcmp(name, "max_retries_per_node") == 0;
    }
    tune_limits_init(&ret->limits, NULL, 0);
    CU_ASSERT_EQUAL_FATAL(tune_run(ret), 0);
}

/* Two at a time leave seven nodes a vote to spare, and three do not. Retries do not matter. */
static void test_search(void)
{
    SPACE(space, seven);
    CAU_AT_END(sim_over_done) struct sim_over over = {0};
    CAU_AT_END(tune_done) struct tune tune;
    search(&tune, space, 5);
    tune_candidate_settings(space, &tune.trials[tune.best].candidate, &over);
    CU_ASSERT_EQUAL_FATAL(over.count, 1);
    CU_ASSERT_STRING_EQUAL(over.settings[0], "policy.max_parallel_nodes=2");
    CU_ASSERT_EQUAL(tune.tried, tune.placements);
    CU_ASSERT_TRUE(tune.done >
                   tune.tried + UINT64_C(2) * tune.test_runs); /* for the progress line */
    const struct tune_sample *present = tune.trials[0].samples;
    CU_ASSERT_NOT_EQUAL(present[TUNE_SEARCH].rows[0].of[RESULT_DIGEST],
                        present[TUNE_TEST].rows[0].of[RESULT_DIGEST]);
}

/* Two sites of three, updated two at a time: the last node of one site has its turn beside the
 * first of the other. If the link fails while both restart, no site has quorum. Whether they do
 * restart together depends on the timing, so one seed can miss it. */
static void test_other_timings(void)
{
    static const char sites[] =
        "{\"caucus\": 1, \"cluster\": {\"name\": \"c\", \"quorum\": {\"witness\": {\"algorithm\": "
        "\"ffsplit\"}}}, \"sites\": [{\"name\": \"a\"}, {\"name\": \"b\"}], \"nodes\": [{\"name\": "
        "\"a%\", \"count\": 3, \"site\": \"a\"}, {\"name\": \"b%\", \"count\": 3, \"site\": "
        "\"b\"}], "
        "\"node_defaults\": {\"boot\": \"20s\"}, " UPDATE;
    SPACE(space, sites);
    struct scenario *two = scenario_of(sites, "policy.max_parallel_nodes=2");
    uint64_t seed = 0;
    for (bool found = true; found && seed < 50;) {
        CAU_AT_END(tune_faults_done) struct tune_faults faults;
        CAU_OWNED char *why = NULL;
        CU_ASSERT_TRUE_FATAL(tune_faults_init(&faults, space->base, ++seed, &why));
        why = check_quickly(&faults, two, 1);
        found = why != NULL;
    }
    scenario_free(two);
    CAU_AT_END(tune_done) struct tune tune;
    search(&tune, space, seed);
    CU_ASSERT_EQUAL(tune.best, 0);
    CU_ASSERT_EQUAL_FATAL(tune.failed_tests, 1); /* those that are like it get no test */
    CU_ASSERT_EQUAL(tune.trials[tune.failed].samples[TUNE_TEST].runs, 400);
    CU_ASSERT_PTR_NOT_NULL(strstr(tune.trials[tune.failed].rejected, "quorum is lost if site b"));
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"bounds", test_bounds},
        {"node orders", test_node_orders},
        {"vary and hold", test_vary_and_hold},
        {"values", test_values},
        {"timeouts cover", test_timeouts_cover},
        {"ordinary events have a margin", test_ordinary_events_have_a_margin},
        {"other measures count as with --vary", test_other_measures_count_as_with_vary},
        {"delayed harm needs confidence", test_delayed_harm_needs_confidence},
        {"fewer aborts are no worse", test_fewer_aborts_are_no_worse},
        {"aborts save no downtime", test_aborts_save_no_downtime},
        {"quorum and downtime have none", test_quorum_and_downtime_have_none},
        {"aborted runs never finish", test_aborted_runs_never_finish},
        {"a fault may not cost writes", test_a_fault_may_not_cost_writes},
        {"a fault may not cost quorum", test_a_fault_may_not_cost_quorum},
        {"a fault may not cost a service", test_a_fault_may_not_cost_a_service},
        {"runs beyond memory", test_runs_beyond_memory},
        {"search", test_search},
        {"other timings", test_other_timings},
    };
    return UNIT_MAIN("tune", tests);
}
