/* See forecast.h. */
#include "sim/study/forecast.h"

#include "core/driver/report/downtime.h"
#include "core/util/owned.h"
#include "sim/run/run.h"
#include "sim/study/forecast_services.h"
#include "sim/study/stats/measures.h"
#include "sim/study/timing.h"

#include <math.h>
#include <string.h>
#include <sys/mman.h>

#define ENGINE       "heap"  /* of the run that is looked at closely */
#define KEPT_MAX     1000u   /* runs whose course is kept */
#define DETAILED_MAX 100000u /* runs whose downtimes are */
#define ABORTED      1e15

/* ---- many runs ---- */

struct many {
    const struct sim_estimate_options *options;
    struct forecast *forecast;
    double *ranks;                /* by run: its length in ms, plus ABORTED if it is */
    uint32_t *failed;             /* by run: nodes */
    struct sim_run_figures *rows; /* of every `stride`-th run */
    uint32_t stride, kept;
};

static void count_windows(struct forecast *forecast, const struct result *result)
{
    uint32_t windows = (uint32_t)result->of[RESULT_WINDOWS];
    if (windows > 0 && (forecast->windows_least == 0 || windows < forecast->windows_least)) {
        forecast->windows_least = windows;
    }
    forecast->windows_most = windows > forecast->windows_most ? windows : forecast->windows_most;
    forecast->overruns += measure_of(MEASURE_OVERRUN, result) > 0;
    forecast->begun += (uint64_t)result->of[RESULT_BEGUN];
    forecast->late += (uint64_t)result->of[RESULT_LATE];
}

static void collect(void *ctx, uint32_t run, const struct sim_run_figures *figures)
{
    struct many *many = ctx;
    const struct result *result = &figures->result;
    if (run % many->stride == 0) {
        many->rows[run / many->stride] = *figures;
    }
    count_windows(many->forecast, result);
    many->failed[run] = (uint32_t)result->of[RESULT_NODES_FAILED];
    many->ranks[run] = result_length(result) + ABORTED * measure_of(MEASURE_ABORTED, result);
}

static int by_row_length(const void *a, const void *b)
{
    int64_t x = (*(const struct sim_run_figures *const *)a)->result.of[RESULT_LENGTH];
    int64_t y = (*(const struct sim_run_figures *const *)b)->result.of[RESULT_LENGTH];
    return (x > y) - (x < y);
}

/* Of the runs with a course as many are shorter than the first that is picked as are longer than
 * the last. A node that has no result in one has it at its end. */
static void pick_courses(struct many *many)
{
    struct forecast *forecast = many->forecast;
    uint32_t runs = many->kept, nodes = 0;
    CAU_OWNED const struct sim_run_figures **rows = xcalloc(runs, sizeof *rows);
    bool all = many->options->scenario->options.window_count == 0;
    for (uint32_t i = 0; i < runs; i++) {
        rows[i] = &many->rows[i];
        nodes = rows[i]->done_count > nodes ? rows[i]->done_count : nodes;
        all = all && rows[i]->result.of[RESULT_LENGTH] != RESULT_NONE;
    }
    if (all && nodes < SIM_COURSE_MAX) {
        qsort(rows, runs, sizeof *rows, by_row_length);
        forecast->course_size = nodes + 1;
        forecast->courses =
            xcalloc((size_t)FORECAST_COURSES * (nodes + 1), sizeof *forecast->courses);
    }
    for (uint32_t i = 0; forecast->courses != NULL && i < FORECAST_COURSES; i++) {
        const struct sim_run_figures *row = rows[(2 * i + 1) * runs / (2 * FORECAST_COURSES)];
        for (uint32_t k = 0; k <= nodes; k++) {
            forecast->courses[i * (nodes + 1) + k] =
                k < row->done_count ? row->done[k] : (uint32_t)row->result.of[RESULT_LENGTH];
        }
    }
}

/* Of the runs that end as the median one does, aborted or not, those with the fewest failed nodes:
 * what fails by chance belongs among the risks. Of these, the nearest to the median. */
static uint32_t pick_typical(const struct many *many, double median)
{
    uint32_t best = CAU_NO_NODE;
    for (uint32_t i = 0; i < many->options->runs; i++) {
        if ((many->ranks[i] >= ABORTED) == (median >= ABORTED) &&
            (best == CAU_NO_NODE || many->failed[i] < many->failed[best] ||
             (many->failed[i] == many->failed[best] &&
              fabs(many->ranks[i] - median) < fabs(many->ranks[best] - median)))) {
            best = i;
        }
    }
    return best;
}

static void sum_up(struct many *many)
{
    struct forecast *forecast = many->forecast;
    uint32_t runs = many->options->runs;
    CAU_OWNED double *sorted = xmemdup(many->ranks, runs, sizeof *sorted);
    double median = stats_quantile(sorted, runs, 0.5, SIM_CONFIDENCE).value;
    forecast->typical = pick_typical(many, median);
    forecast->ends_after = isinf(median) ? SIM_NEVER : (sim_nsec)fmod(median, ABORTED) * 1000000;
    if (forecast->begun > 0) {
        forecast->late_share =
            stats_clopper_pearson(forecast->late, forecast->begun, SIM_CONFIDENCE);
    }
    pick_courses(many);
}

static int make_many(struct forecast *ret, const struct sim_estimate_options *options,
                     char **reterr_why)
{
    uint32_t stride = (options->runs + KEPT_MAX - 1) / KEPT_MAX;
    struct many many = {.options = options,
                        .forecast = ret,
                        .ranks = xcalloc(options->runs, sizeof *many.ranks),
                        .failed = xcalloc(options->runs, sizeof *many.failed),
                        .stride = stride,
                        .kept = (options->runs + stride - 1) / stride};
    struct sim_estimate_options all = *options;
    many.rows = xcalloc(many.kept, sizeof *many.rows);
    all.courses = true;
    all.each = collect;
    all.ctx = &many;
    int rc = sim_estimate_make(&ret->estimate, &all, reterr_why);
    if (rc == 0) {
        sum_up(&many);
    }
    free(many.ranks);
    free(many.failed);
    free(many.rows);
    return rc;
}

/* ---- one run, closely ---- */

struct watcher {
    struct forecast_watch services;
    struct forecast *forecast;  /* gets the errors; or NULL */
    struct forecast_stall wait; /* the last one in this window */
    uint32_t idle_windows;      /* begun since the last installation or restart */
};

static void track_waits(struct watcher *watcher, const struct cau_record *record)
{
    if (record->type == CAU_REC_ACTIVITY_ID_MAP) {
        watcher->idle_windows++;
        watcher->wait.why = CAU_WHY_NONE;
    } else if (record->type != CAU_REC_NODE_STATUS || record->why == CAU_WHY_WINDOW_CLOSED ||
               record->why == CAU_WHY_SITE_ORDER) {
        return;
    } else if (record->why != CAU_WHY_NONE) {
        watcher->wait = (struct forecast_stall){record->node, record->service, record->why};
    } else if (record->state == CAU_NODE_INSTALLING || record->state == CAU_NODE_RESTARTING) {
        watcher->idle_windows = 0;
    }
}

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct watcher *watcher = ctx;
    struct forecast *forecast = watcher->forecast;
    (void)coordinator;
    forecast_watch_record(&watcher->services, record);
    track_waits(watcher, record);
    if (forecast != NULL && record->type == CAU_REC_NODE_RESULT) {
        forecast->errors[record->node] = record->why;
        forecast->error_services[record->node] = record->service;
        forecast->skipped[record->node] = record->status == CAU_STATUS_CANCELED;
    } else if (forecast != NULL && record->type == CAU_REC_CLUSTER_RESULT) {
        forecast->why = record->why;
        if (record->why == CAU_WHY_NO_WINDOW && watcher->idle_windows > 1) {
            forecast->stall = watcher->wait;
        }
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
    CAU_OWNED bool *seen = xcalloc(nodes, sizeof *seen);
    ret->order = xcalloc(nodes, sizeof *ret->order);
    for (uint32_t i = 0; i < outcome->suspend_count; i++) {
        uint32_t node = outcome->suspends[i];
        if (!seen[node]) {
            ret->order[ret->order_count++] = node;
        }
        seen[node] = true;
    }
    uint32_t out = 0;
    for (size_t i = 0; i < outcome->event_log.count; i++) {
        uint8_t kind = outcome->event_log.events[i].kind;
        out += kind == SIM_SUSPENDED;
        out -= kind == SIM_RESUMED && out > 0;
        ret->at_once = out > ret->at_once ? out : ret->at_once;
    }
}

static void find_not_on_canary(struct forecast *ret, const struct scenario *scenario,
                               const struct sim_service_log *log)
{
    for (size_t i = 0; log->has_canary && i < log->count; i++) {
        uint32_t service = log->entries[i].service;
        ret->services[service].not_on_canary |=
            log->entries[i].state != CAU_SERVICE_DOWN &&
            !strv_contains(&log->on_canary, scenario->services[service].name);
    }
}

/* The typical run, which ended at `end`, again with timeouts in place of unknown durations. */
static int find_bounds(struct forecast *ret, const struct sim_estimate_options *options,
                       sim_nsec end, char **reterr_why)
{
    CAU_AT_END(sim_view_done) struct scenario slow;
    sim_view_init(&slow, options->scenario);
    for (uint32_t i = 0; i < slow.node_count; i++) { /* keeps the estimates of the turns */
        slow.nodes[i].turn_policy = options->scenario->nodes[i].turn_policy;
    }
    struct watcher watcher = {0};
    struct sim_outcome outcome;
    int rc = 0;
    if (forecast_assume_timeouts(&slow) &&
        (rc = watch_run(&watcher, &slow, options->seed, ret->typical, &outcome, reterr_why)) == 0) {
        for (uint32_t i = 0; i < slow.service_count; i++) {
            sim_nsec down = watcher.services.services[i].down;
            ret->services[i].at_most = down > ret->services[i].down ? down : ret->services[i].down;
        }
        ret->slower = outcome.end > end ? outcome.end - end : 0;
        sim_outcome_done(&outcome);
    }
    forecast_watch_clear(&watcher.services);
    return rc;
}

static int look_closely(struct forecast *ret, const struct sim_estimate_options *options,
                        char **reterr_why)
{
    const struct scenario *scenario = options->scenario;
    ret->tightest_out = xcalloc(scenario->node_count, sizeof *ret->tightest_out);
    ret->errors = xcalloc(scenario->node_count, sizeof *ret->errors);
    ret->error_services = xcalloc(scenario->node_count, sizeof *ret->error_services);
    ret->skipped = xcalloc(scenario->node_count, sizeof *ret->skipped);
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
        find_not_on_canary(ret, scenario, &outcome.event_log.services);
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

/* Replaces the typical run's downtimes by statistics over all runs. What unknown durations may add
 * stays as it is. */
static void summarize_downtimes(struct forecast *ret, const struct sim_estimate_options *options)
{
    uint32_t runs = options->detailed, count = options->scenario->service_count;
    CAU_OWNED double *down = xcalloc(runs, sizeof *down);
    for (uint32_t i = 0; i < count; i++) {
        struct forecast_service *service = &ret->services[i];
        for (uint32_t run = 0; run < runs; run++) {
            down[run] = (double)options->service_down[(size_t)run * count + i] * 1e6;
        }
        sim_nsec median = (sim_nsec)stats_quantile(down, runs, 0.5, SIM_CONFIDENCE).value;
        service->low = (sim_nsec)down[(runs - 1) / 10];
        service->high = (sim_nsec)down[(9 * runs - 1) / 10];
        service->until_end = median;
        if (service->down != SIM_NEVER) {
            service->at_most += service->at_most != SIM_NEVER ? median - service->down : 0;
            service->down = median;
        }
    }
}

int forecast_make(struct forecast *ret, const struct sim_estimate_options *options,
                  char **reterr_why)
{
    struct sim_estimate_options all = *options;
    all.detailed = options->runs < DETAILED_MAX ? options->runs : DETAILED_MAX;
    size_t size = ((size_t)all.detailed * options->scenario->service_count + 1) * sizeof(int64_t);
    all.service_down = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    *ret = (struct forecast){0};
    *reterr_why = NULL;
    if (all.service_down == MAP_FAILED) {
        *reterr_why = xstrdup("not enough memory for so many runs and services; use fewer --runs");
        return -ENOMEM;
    }
    int rc = make_many(ret, &all, reterr_why);
    rc = rc == 0 ? look_closely(ret, options, reterr_why) : rc;
    if (rc == 0) {
        summarize_downtimes(ret, &all);
    }
    munmap(all.service_down, size);
    return rc;
}

void forecast_done(struct forecast *forecast)
{
    sim_estimate_done(&forecast->estimate);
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
    return measure_format(MEASURE_DURATION, span == SIM_NEVER ? INFINITY : (double)span / 1e6, buf);
}
