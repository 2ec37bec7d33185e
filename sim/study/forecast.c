/* See forecast.h. */
#include "sim/study/forecast.h"

#include "core/util/owned.h"
#include "sim/study/stats/measures.h"

#include <math.h>
#include <string.h>
#include <sys/mman.h>

#define KEPT_MAX 1000u /* runs whose course is kept */
#define ABORTED  1e15

struct many {
    const struct sim_estimate_options *options;
    struct forecast *forecast;
    double *ranks;                /* by timed run: its length in ms, plus ABORTED if it is */
    uint32_t *failed;             /* by timed run: nodes */
    struct sim_run_figures *rows; /* of every `stride`-th run */
    uint32_t timed, stride, kept;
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
    if (run >= many->options->runs) {
        return; /* it only fills a stratum */
    }
    if (run < many->timed && run % many->stride == 0) {
        many->rows[run / many->stride] = *figures;
    }
    count_windows(many->forecast, result);
    if (run < many->timed) {
        many->failed[run] = (uint32_t)result->of[RESULT_NODES_FAILED];
        many->ranks[run] = result_length(result) + ABORTED * measure_of(MEASURE_ABORTED, result);
    }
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
    for (uint32_t i = 0; i < many->timed; i++) {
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
    uint32_t runs = many->timed;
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
    uint32_t timed = sim_timed_runs(options->runs);
    uint32_t stride = (timed + KEPT_MAX - 1) / KEPT_MAX;
    struct many many = {.options = options,
                        .forecast = ret,
                        .ranks = xcalloc(timed, sizeof *many.ranks),
                        .failed = xcalloc(timed, sizeof *many.failed),
                        .timed = timed,
                        .stride = stride,
                        .kept = (timed + stride - 1) / stride};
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

static void summarize_downtimes(struct forecast *ret, const struct sim_estimate_options *options)
{
    uint32_t runs = options->detailed, count = options->scenario->service_count;
    CAU_OWNED double *down = xcalloc(runs, sizeof *down);
    ret->services = xcalloc(count, sizeof *ret->services);
    for (uint32_t i = 0; i < count; i++) {
        struct forecast_service *service = &ret->services[i];
        for (uint32_t run = 0; run < runs; run++) {
            down[run] = (double)options->service_down[(size_t)run * count + i] * 1e6;
        }
        service->until_end = (sim_nsec)stats_quantile(down, runs, 0.5, SIM_CONFIDENCE).value;
        service->low = (sim_nsec)down[(runs - 1) / 10];
        service->high = (sim_nsec)down[(9 * runs - 1) / 10];
    }
}

int forecast_make(struct forecast *ret, const struct sim_estimate_options *options,
                  char **reterr_why)
{
    struct sim_estimate_options all = *options;
    all.detailed = sim_timed_runs(options->runs);
    size_t size = ((size_t)all.detailed * options->scenario->service_count + 1) * sizeof(int64_t);
    all.service_down = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    *ret = (struct forecast){0};
    *reterr_why = NULL;
    if (all.service_down == MAP_FAILED) {
        *reterr_why = xstrdup("not enough memory for so many runs and services; use fewer --runs");
        return -ENOMEM;
    }
    int rc = make_many(ret, &all, reterr_why);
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
    for (uint32_t i = 0; i < forecast->timeline.lane_count; i++) {
        cau_lane_clear(&forecast->timeline.lanes[i]);
    }
    free(forecast->timeline.lanes);
    free(forecast->timeline.outages);
    free(forecast->timeline.records);
    free(forecast->timeline.promoted_on);
}

const char *forecast_span(sim_nsec span, char buf[CAU_UNIT_MAX])
{
    return measure_format(MEASURE_DURATION, span == SIM_NEVER ? INFINITY : (double)span / 1e6, buf);
}
