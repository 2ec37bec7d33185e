/* The fold of records into spans, against the simulated world of every shipped scenario. */
#include "core/driver/report/spans.h"
#include "core/util/json.h"
#include "core/util/strv.h"
#include "sim/run/run.h"
#include "tests/lib/unit.h"

#include <glob.h>

#define LATENCY_MS                                                                                 \
    5000 /* from a change in the world to its record, if a coordinator is watching                 \
          */

struct standby {
    cau_msec from, to;
    uint32_t node;
};

struct watcher {
    const struct scenario *scenario;
    struct cau_lane *lanes;
    struct standby *world;
    size_t count;
    const struct sim_world *clock; /* a coordinator's own may be wrong */
    cau_msec last_at;
};

static void on_event(void *ctx, const struct sim_world *world, const struct sim_event *event)
{
    struct watcher *watcher = ctx;
    cau_msec at = watcher->scenario->start_ms + event->at / 1000000;
    watcher->clock = world;
    for (size_t i = 0; event->kind == SIM_RESUMED && i < watcher->count; i++) {
        if (watcher->world[i].node == event->node && watcher->world[i].to == CAU_NEVER) {
            watcher->world[i].to = at;
        }
    }
    if (event->kind == SIM_SUSPENDED) {
        *ARRAY_APPEND(watcher->world, watcher->count) =
            (struct standby){at, CAU_NEVER, event->node};
    }
}

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct watcher *watcher = ctx;
    (void)coordinator;
    if (record->node != CAU_NO_NODE) {
        struct cau_record timed = *record;
        timed.at = watcher->scenario->start_ms + sim_world_now(watcher->clock) / 1000000;
        watcher->last_at = timed.at;
        cau_lane_add(&watcher->lanes[record->node], &timed, NULL);
    }
}

/* Returns how long the world had the node in the run's standby during the span. */
static cau_msec standby_in_world(const struct watcher *watcher, uint32_t node, cau_msec from,
                                 cau_msec to)
{
    cau_msec sum = 0;
    for (size_t i = 0; i < watcher->count; i++) {
        const struct standby *one = &watcher->world[i];
        if (one->node == node) {
            sum += cau_msec_max(0, cau_msec_min(to, one->to) - cau_msec_max(from, one->from));
        }
    }
    return sum;
}

/* A fault may keep a coordinator from seeing the change that a drain or a return waits for, and one
 * that has lost its lock sees nothing more. */
static bool may_be_late(const struct scenario *scenario, const struct cau_span *span)
{
    bool replaced = scenario->coordinator_count > 1 && cau_span_part(span) == CAU_PART_DONE;
    return scenario->fault_count > 0 &&
           (replaced || streq(span->state, "Suspending") || streq(span->state, "Resuming"));
}

static size_t check_lane(const char *path, const struct watcher *watcher, uint32_t node)
{
    const struct cau_lane *lane = &watcher->lanes[node];
    size_t out = 0;
    cau_msec covered = 0;
    for (size_t i = 0; i < lane->count; i++) {
        const struct cau_span *span = &lane->spans[i];
        cau_msec truth = standby_in_world(watcher, node, span->from_ms, span->to_ms);
        cau_msec told = span->standby == CAU_STANDBY_OURS ? span->to_ms - span->from_ms : 0;
        out += told > 0;
        covered += truth;
        if (llabs(truth - told) > LATENCY_MS && !may_be_late(watcher->scenario, span)) {
            fprintf(stderr, "%s: %s, %s: %lld ms in standby, but the span has %lld\n", path,
                    watcher->scenario->nodes[node].name, span->state, (long long)truth,
                    (long long)told);
            CU_FAIL("a span differs from the world");
        }
    }
    if (standby_in_world(watcher, node, 0, watcher->last_at) - covered > LATENCY_MS) {
        fprintf(stderr, "%s: %s: a standby has no span\n", path,
                watcher->scenario->nodes[node].name);
        CU_FAIL("a standby has no span");
    }
    return out;
}

/* Returns the number of spans in the run's standby. */
static size_t check_scenario(const char *path)
{
    CAU_OWNED char *why = NULL;
    size_t out = 0;
    struct scenario *scenario = scenario_read_file(path, NULL, &why);
    if (scenario == NULL) {
        CU_FAIL("a scenario cannot be read");
        return 0;
    }
    struct watcher watcher = {.scenario = scenario,
                              .lanes = xcalloc(scenario->node_count, sizeof *watcher.lanes)};
    const struct sim_watch watch = {.ctx = &watcher, .event = on_event, .record = on_record};
    const struct sim_run_options options = {
        .scenario = scenario, .seed = 1, .engine = ENGINE_HEAP, .watch = &watch, .quiet = true};
    struct sim_outcome outcome;
    CU_ASSERT_EQUAL(sim_run(&options, &outcome, &why), 0);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        cau_lane_finish(&watcher.lanes[i], watcher.last_at);
        out += check_lane(path, &watcher, i);
        cau_lane_clear(&watcher.lanes[i]);
    }
    sim_outcome_done(&outcome);
    free(watcher.lanes);
    free(watcher.world);
    scenario_free(scenario);
    return out;
}

static void test_scenarios(void)
{
    glob_t files;
    size_t out = 0;
    CU_ASSERT_EQUAL_FATAL(glob("scenarios/{.,cases,testbed}/*.json", GLOB_BRACE, NULL, &files), 0);
    for (size_t i = 0; i < files.gl_pathc; i++) {
        out += check_scenario(files.gl_pathv[i]);
    }
    CU_ASSERT(files.gl_pathc > 100 && out > 1000);
    globfree(&files);
}

/* Folds records of the form "SECOND TYPE MEMBERS", and describes the spans up to second 59. */
static char *fold(const char *const *records)
{
    struct cau_lane lane = {0};
    struct cau_record record = {0};
    CAU_TEXT(text);
    for (; *records != NULL; records++) {
        CAU_OWNED char *line =
            xasprintf("{\"Timestamp\":\"2030-01-01T00:00:%.2s.000Z\",\"Type\":\"%s\",%s}", *records,
                      (*records)[3] == 'R' ? "NodeResult" : "NodeStatusNotification", *records + 5);
        for (char *quote = line; (quote = strchr(quote, '\'')) != NULL;) {
            *quote = '"';
        }
        JSON_OWNED *json = cJSON_Parse(line);
        CU_ASSERT(cau_lane_parse(json, &record));
        cau_lane_add(&lane, &record, NULL);
    }
    cau_lane_finish(&lane, record.at / 60000 * 60000 + 59000);
    for (size_t i = 0; i < lane.count; i++) {
        const struct cau_span *span = &lane.spans[i];
        cau_text_printf(&text, "%d-%d %s%s%s; ", (int)(span->from_ms % 60000 / 1000),
                        (int)(span->to_ms % 60000 / 1000), span->state,
                        span->standby != CAU_STANDBY_NO ? " standby" : "",
                        span->phase == RUN_PHASE_DOWN ? " down" : "");
    }
    cau_lane_clear(&lane);
    return xstrdup(text.data);
}

static void test_after_the_turn(void)
{
    CAU_OWNED char *spans = fold((const char *const[]){
        "00 S 'Status':'Waiting','Standby':'No','Down':false", "00 S 'Status':'Soaking'",
        "10 R 'Status':'Succeeded'", "20 S 'Status':'Succeeded','Standby':'No','Down':true",
        "25 R 'Status':'Failed','Revised':true",
        "30 S 'Status':'Failed','Standby':'No','Down':false",
        "40 S 'Status':'Failed','Standby':'Other','Down':false",
        "50 S 'Status':'Waiting','Conditions':['Standby']", NULL});
    CU_ASSERT_STRING_EQUAL(
        spans, "0-10 Soaking; 20-25 Succeeded down; 25-30 Failed down; 40-59 Failed standby; ");
}

static void test_without_facts(void)
{
    CAU_OWNED char *spans = fold((const char *const[]){
        "00 S 'Status':'Suspending'", "01 S 'Status':'Suspending','Reason':'LastSpare'",
        "20 S 'Status':'Installing'", "30 S 'Status':'Resuming'", "40 R 'Status':'Succeeded'",
        NULL});
    CU_ASSERT_STRING_EQUAL(
        spans,
        "0-1 Suspending; 1-20 Suspending; 20-30 Installing standby; 30-40 Resuming standby; ");
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"spans in standby match the world", test_scenarios},
        {"after its turn a node has spans while it is down or in standby", test_after_the_turn},
        {"records of earlier versions", test_without_facts},
    };
    return UNIT_MAIN("spans", tests);
}
