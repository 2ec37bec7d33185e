/* See forecast.h. */
#include "sim/study/forecast.h"

#include "core/shell/text.h"
#include "sim/engine/memory.h"
#include "sim/run/run.h"
#include "sim/study/forecast_services.h"
#include "sim/study/measure.h"
#include "sim/study/pool.h"
#include "sim/study/stats/stats.h"

#include <gsl/gsl_cdf.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#define ENGINE     "heap"
#define AT_ONCE    10 /* runs that a worker gets */
#define CONFIDENCE 0.95
#define KEPT_MAX   1000u /* runs whose course is kept */

/* ---- many runs ---- */

/* What a worker tells of a run. */
struct row {
    struct result result;                              /* must be first */
    uint32_t done_count, done[FORECAST_NODES_MAX + 1]; /* when nodes were done, ms; and the run */
};

struct many {
    const struct forecast_options *options;
    struct forecast *forecast;
    sim_nsec *lengths; /* by run */
    struct row *rows;  /* by run, of the first KEPT_MAX */
    uint32_t handed_out;
};

static bool next(void *ctx, struct sim_task *ret)
{
    struct many *many = ctx;
    return sim_task_cut(ret, AT_ONCE, &many->handed_out, many->options->runs);
}

struct timing {
    const struct scenario *scenario;
    struct row *row;
};

static void note_done(void *ctx, const struct cau_record *record)
{
    const struct timing *timing = ctx;
    struct row *row = timing->row;
    if (record->type == CAU_REC_NODE_RESULT && record->why != CAU_WHY_EXCLUDED &&
        row->done_count < FORECAST_NODES_MAX) {
        row->done[row->done_count++] = (uint32_t)(record->at - timing->scenario->start_ms);
    }
}

static bool make(void *ctx, uint32_t cell, uint64_t run, void *ret)
{
    const struct many *many = ctx;
    struct timing timing = {many->options->scenario, ret};
    const struct sim_measure_options options = {.scenario = many->options->scenario,
                                                .engine = ENGINE,
                                                .seed = many->options->seed,
                                                .run = run,
                                                .record = note_done,
                                                .record_ctx = &timing};
    (void)cell;
    timing.row->done_count = 0;
    return sim_measure_run(&options, ret);
}

/* Whole runs are slower or faster than others, as the kept ones tell; being few, they say by
 * Student's distribution what the next may be like. They cannot tell what has changed since: the
 * drift. What chance there is in a run knows nothing of its number, which can therefore choose. */
static double pace_of(const struct forecast_options *options, uint64_t run)
{
    const struct scenario_measured *from = &options->scenario->measured;
    if (from->runs == 0 || options->scenario->options.window_count > 0) {
        return 1; /* the calendar has one pace */
    }
    double rank = ((double)run + 0.5) / options->runs, count = from->runs;
    double freedom = count > 3 ? count - 1 : 2; /* with 1, two runs would say: anything */
    double seen = from->spread * sqrt(1 + 1 / count) * gsl_cdf_tdist_Pinv(rank, freedom);
    double unseen = from->drift * gsl_cdf_ugaussian_Pinv(rank);
    return exp(copysign(hypot(seen, unseen), rank - 0.5));
}

static void count_windows(struct forecast *forecast, const struct result *result)
{
    uint32_t windows = (uint32_t)result->of[RESULT_WINDOWS];
    if (windows > 0 && (forecast->windows_least == 0 || windows < forecast->windows_least)) {
        forecast->windows_least = windows;
    }
    forecast->windows_most = windows > forecast->windows_most ? windows : forecast->windows_most;
    forecast->begun += (uint64_t)result->of[RESULT_BEGUN];
    forecast->late += (uint64_t)result->of[RESULT_LATE];
}

static bool took(void *ctx, uint32_t cell, uint64_t run, const void *row, char **reterr_why)
{
    struct many *many = ctx;
    const struct result *result = row;
    (void)cell;
    if (result == NULL || result->of[RESULT_VIOLATIONS] > 0) {
        *reterr_why = cau_sentence("run %" PRIu64 " broke an invariant: a defect of Caucus", run);
        return false;
    }
    double pace = pace_of(many->options, run);
    int64_t length = result->of[RESULT_LENGTH],
            lead = many->options->scenario->measured.lead / 1000000;
    length = length == RESULT_NONE ? length : (int64_t)((double)(lead + length) * pace);
    uint32_t events = result_events(result);
    if (run < KEPT_MAX) {
        struct row *kept = &many->rows[run];
        *kept = *(const struct row *)row;
        kept->result.of[RESULT_LENGTH] = length;
        for (uint32_t i = 0; i < kept->done_count; i++) {
            kept->done[i] = (uint32_t)((double)(lead + kept->done[i]) * pace);
        }
    }
    count_windows(many->forecast, result);
    many->lengths[run] = length == RESULT_NONE ? SIM_NEVER : length * 1000000;
    for (uint32_t i = 0; i < CAMPAIGN_EVENTS; i++) {
        many->forecast->events[i].hits += events >> i & 1;
    }
    return true;
}

static int by_length(const void *a, const void *b)
{
    sim_nsec x = *(const sim_nsec *)a, y = *(const sim_nsec *)b;
    return (x > y) - (x < y);
}

static int by_row_length(const void *a, const void *b)
{
    int64_t x = (*(const struct row *const *)a)->result.of[RESULT_LENGTH];
    int64_t y = (*(const struct row *const *)b)->result.of[RESULT_LENGTH];
    return (x > y) - (x < y);
}

/* Of the runs with a course as many are shorter than the first that is picked as are longer than
 * the last. A node that has no result in one has it at its end. */
static void pick_courses(struct many *many)
{
    struct forecast *forecast = many->forecast;
    uint32_t runs = many->options->runs < KEPT_MAX ? many->options->runs : KEPT_MAX, nodes = 0;
    const struct row **rows = sim_zeroed(runs, sizeof *rows);
    bool all = many->options->scenario->options.window_count == 0;
    for (uint32_t i = 0; i < runs; i++) {
        rows[i] = &many->rows[i];
        nodes = rows[i]->done_count > nodes ? rows[i]->done_count : nodes;
        all = all && rows[i]->result.of[RESULT_LENGTH] != RESULT_NONE;
    }
    if (all && nodes < FORECAST_NODES_MAX) {
        qsort(rows, runs, sizeof *rows, by_row_length);
        forecast->course_size = nodes + 1;
        forecast->courses =
            sim_zeroed((size_t)FORECAST_COURSES * (nodes + 1), sizeof *forecast->courses);
    }
    for (uint32_t i = 0; forecast->courses != NULL && i < FORECAST_COURSES; i++) {
        const struct row *row = rows[(2 * i + 1) * runs / (2 * FORECAST_COURSES)];
        for (uint32_t k = 0; k <= nodes; k++) {
            forecast->courses[i * (nodes + 1) + k] =
                k < row->done_count ? row->done[k] : (uint32_t)row->result.of[RESULT_LENGTH];
        }
    }
    free(rows);
}

static void sum_up(struct many *many)
{
    struct forecast *forecast = many->forecast;
    uint32_t runs = many->options->runs;
    sim_nsec *sorted = sim_zeroed(runs, sizeof *sorted);
    memcpy(sorted, many->lengths, runs * sizeof *sorted);
    qsort(sorted, runs, sizeof *sorted, by_length);
    forecast->runs = runs;
    forecast->half = sorted[(runs - 1) / 2];
    forecast->most = sorted[(uint32_t)ceil(0.9 * runs) - 1];
    forecast->low = sorted[(uint32_t)ceil(0.05 * runs) - 1];
    forecast->high = sorted[(uint32_t)ceil(0.95 * runs) - 1];
    while (many->lengths[forecast->typical] != forecast->half) {
        forecast->typical++;
    }
    for (uint32_t i = 0; i < CAMPAIGN_EVENTS; i++) {
        struct forecast_event *event = &forecast->events[i];
        event->below = stats_clopper_pearson(event->hits, runs, 2 * CONFIDENCE - 1).high;
    }
    if (forecast->begun > 0) {
        forecast->late_share = stats_clopper_pearson(forecast->late, forecast->begun, CONFIDENCE);
    }
    pick_courses(many);
    free(sorted);
}

static int make_many(struct forecast *ret, const struct forecast_options *options,
                     char **reterr_why)
{
    struct many many = {.options = options,
                        .forecast = ret,
                        .lengths = sim_zeroed(options->runs, sizeof *many.lengths),
                        .rows = sim_zeroed(options->runs, sizeof *many.rows)};
    const struct sim_pool pool = {.ctx = &many,
                                  .jobs = options->jobs,
                                  .row_size = sizeof(struct row),
                                  .next = next,
                                  .make = make,
                                  .took = took};
    int rc = sim_pool_run(&pool, reterr_why);
    if (rc == 0) {
        sum_up(&many);
    }
    free(many.lengths);
    free(many.rows);
    return rc;
}

/* ---- one run, closely ---- */

struct watcher {
    struct forecast_watch services;
    struct forecast *forecast; /* gets the errors; or NULL */
};

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct watcher *watcher = ctx;
    struct forecast *forecast = watcher->forecast;
    (void)coordinator;
    forecast_watch_record(&watcher->services, record);
    if (forecast != NULL && record->type == CAU_REC_NODE_RESULT) {
        forecast->errors[record->node] = record->why;
        forecast->error_services[record->node] = record->service;
        forecast->skipped[record->node] = record->status == CAU_STATUS_CANCELED;
    } else if (forecast != NULL && record->type == CAU_REC_CLUSTER_RESULT) {
        forecast->why = record->why;
    }
}

static void on_event(void *ctx, const struct sim_world *world, const struct sim_event *what)
{
    forecast_watch_event(&((struct watcher *)ctx)->services, world, what);
}

/* Plays that run of the scenario. The watcher's `services` are to be cleared in any case. */
static int watch_run(struct watcher *watcher, const struct scenario *scenario, uint64_t seed,
                     uint64_t number, struct sim_outcome *ret, char **reterr_why)
{
    const struct sim_watch watch = {.ctx = watcher, .event = on_event, .record = on_record};
    const struct sim_run_options run = {
        .scenario = scenario, .seed = seed, .run = number, .engine = ENGINE, .watch = &watch};
    forecast_watch_init(&watcher->services, scenario);
    int rc = sim_run(&run, ret, reterr_why);
    if (rc == 0) {
        forecast_watch_end(&watcher->services, ret->end);
    }
    return rc;
}

static int64_t to_spare(const struct sim_best *votes)
{
    return votes->quorate ? (int64_t)votes->total - votes->needed : -1;
}

/* Takes a node off the list, and puts it at its end if it is out. */
static void set_out(struct forecast *ret, uint32_t node, bool out)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < ret->tightest_count; i++) {
        if (ret->tightest_out[i] != node) {
            ret->tightest_out[kept++] = ret->tightest_out[i];
        }
    }
    if (out) {
        ret->tightest_out[kept++] = node;
    }
    ret->tightest_count = kept;
}

static void find_tightest(struct forecast *ret, const struct sim_event_log *log)
{
    sim_nsec at = 0;
    for (size_t i = 0; i < log->vote_count; i++) {
        if (i == 0 || to_spare(&log->votes[i].best) < to_spare(&ret->tightest)) {
            ret->tightest = log->votes[i].best;
            at = log->votes[i].at;
        }
    }
    for (size_t i = 0; i < log->count && log->events[i].at <= at; i++) {
        const struct sim_event *event = &log->events[i];
        if (event->kind == SIM_SUSPENDED || event->kind == SIM_RESUMED) {
            set_out(ret, event->node, event->kind == SIM_SUSPENDED);
        }
    }
}

static void list_order(struct forecast *ret, const struct sim_outcome *outcome, uint32_t nodes)
{
    bool *seen = sim_zeroed(nodes, sizeof *seen);
    ret->order = sim_zeroed(nodes, sizeof *ret->order);
    for (uint32_t i = 0; i < outcome->suspend_count; i++) {
        uint32_t node = outcome->suspends[i];
        if (!seen[node]) {
            ret->order[ret->order_count++] = node;
        }
        seen[node] = true;
    }
    free(seen);
    uint32_t out = 0;
    for (size_t i = 0; i < outcome->event_log.count; i++) {
        uint8_t kind = outcome->event_log.events[i].kind;
        out += kind == SIM_SUSPENDED;
        out -= kind == SIM_RESUMED && out > 0;
        ret->at_once = out > ret->at_once ? out : ret->at_once;
    }
}

/* Another one, to be changed. */
static struct scenario *copy_of(const struct scenario *scenario, char **reterr_why)
{
    char *text = scenario_write(scenario);
    struct scenario *copy =
        text == NULL ? NULL : scenario_read(text, strlen(text), NULL, reterr_why);
    free(text);
    for (uint32_t i = 0; copy != NULL && i < copy->node_count; i++) { /* no new estimate */
        copy->nodes[i].turn_ms = scenario->nodes[i].turn_ms;
        copy->nodes[i].turn_policy = scenario->nodes[i].turn_policy;
    }
    return copy;
}

/* The typical run, which ended at `end`, again with timeouts in place of unknown durations. */
static int find_bounds(struct forecast *ret, const struct forecast_options *options, sim_nsec end,
                       char **reterr_why)
{
    struct scenario *slow = copy_of(options->scenario, reterr_why);
    struct watcher watcher = {0};
    struct sim_outcome outcome;
    int rc = slow == NULL ? -1 : 0;
    if (slow != NULL && forecast_assume_timeouts(slow) &&
        (rc = watch_run(&watcher, slow, options->seed, ret->typical, &outcome, reterr_why)) == 0) {
        for (uint32_t i = 0; i < slow->service_count; i++) {
            sim_nsec down = watcher.services.services[i].down;
            ret->services[i].at_most = down > ret->services[i].down ? down : ret->services[i].down;
        }
        ret->slower = outcome.end > end ? outcome.end - end : 0;
        sim_outcome_done(&outcome);
    }
    forecast_watch_clear(&watcher.services);
    scenario_free(slow);
    return rc;
}

static int look_closely(struct forecast *ret, const struct forecast_options *options,
                        char **reterr_why)
{
    const struct scenario *scenario = options->scenario;
    ret->tightest_out = sim_zeroed(scenario->node_count, sizeof *ret->tightest_out);
    ret->errors = sim_zeroed(scenario->node_count, sizeof *ret->errors);
    ret->error_services = sim_zeroed(scenario->node_count, sizeof *ret->error_services);
    ret->skipped = sim_zeroed(scenario->node_count, sizeof *ret->skipped);
    struct watcher watcher = {.forecast = ret};
    struct sim_outcome outcome;
    int rc = watch_run(&watcher, scenario, options->seed, ret->typical, &outcome, reterr_why);
    ret->services = watcher.services.services;
    ret->waits = watcher.services.waits;
    watcher.services.services = NULL;
    watcher.services.waits = NULL;
    forecast_watch_clear(&watcher.services);
    if (rc == 0) {
        find_tightest(ret, &outcome.event_log);
        list_order(ret, &outcome, scenario->node_count);
        if (ret->at_once > scenario->options.policy.max_parallel_nodes) {
            ret->at_once = scenario->options.policy.max_parallel_nodes; /* the others were lost */
        }
        rc = find_bounds(ret, options, outcome.end, reterr_why);
        sim_outcome_done(&outcome);
    }
    return rc;
}

/* ---- all of it ---- */

int forecast_make(struct forecast *ret, const struct forecast_options *options, char **reterr_why)
{
    *ret = (struct forecast){0};
    *reterr_why = NULL;
    int rc = make_many(ret, options, reterr_why);
    return rc != 0 ? rc : look_closely(ret, options, reterr_why);
}

void forecast_done(struct forecast *forecast)
{
    free(forecast->courses);
    free(forecast->order);
    free(forecast->tightest_out);
    free(forecast->errors);
    free(forecast->skipped);
    free(forecast->error_services);
    free(forecast->services);
    free(forecast->waits);
}

const char *forecast_span(sim_nsec span, char buf[CAU_UNIT_MAX])
{
    const sim_nsec second = 1000000000, unit = span >= 600 * second ? 60 * second : second;
    return span == SIM_NEVER ? "never" : cau_duration_write((span + unit / 2) / unit * unit, buf);
}
