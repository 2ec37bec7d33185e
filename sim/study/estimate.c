/* See estimate.h. */
#include "sim/study/estimate.h"

#include "core/cli/run_count.h"
#include "core/shell/text.h"
#include "sim/engine/memory.h"
#include "sim/study/sample.h"
#include "sim/study/stats/stats.h"

#include <gsl/gsl_cdf.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#define MSEC             1000000 /* ns */
#define TASK_MAX         64u     /* runs */
#define ENGINE_TOLERANCE 0.05

struct work {
    const struct sim_estimate_options *options;
    struct sim_estimate *estimate;
    uint32_t handed_out;
};

/* ---- in a worker ---- */

struct watcher {
    const struct sim_estimate_options *options;
    struct sim_run_figures *figures;
    bool *patched; /* by node: it has succeeded, or is excluded */
};

static void on_record(void *ctx, const struct cau_record *record)
{
    const struct watcher *watcher = ctx;
    struct sim_run_figures *figures = watcher->figures;
    if (record->type != CAU_REC_NODE_RESULT) {
        return;
    }
    bool excluded = record->why == CAU_WHY_EXCLUDED;
    watcher->patched[record->node] |= excluded || record->status == CAU_STATUS_SUCCEEDED;
    if (watcher->options->courses && !excluded && figures->done_count < SIM_COURSE_MAX) {
        figures->done[figures->done_count++] =
            (uint32_t)(record->at - watcher->options->scenario->start_ms);
    }
}

static void on_end(void *ctx, const struct sim_world *world, const struct service_meter *meter)
{
    const struct watcher *watcher = ctx;
    const struct sim_estimate_options *options = watcher->options;
    const struct scenario *scenario = options->scenario;
    struct sim_run_figures *figures = watcher->figures;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        struct sim_node_truth truth;
        sim_world_node(world, i, &truth);
        figures->unpatched += !watcher->patched[i];
        figures->lost += truth.standby == CAU_STANDBY_OURS;
    }
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        const struct service_downtime *service = &meter->services[i];
        sim_nsec down =
            service->total + (service->down ? sim_world_now(world) - service->since : 0);
        if (down / MSEC > figures->worst_ms) {
            figures->worst_ms = down / MSEC;
            figures->worst = i;
        }
        for (uint32_t k = 0; k < options->requirement_count; k++) {
            const struct sim_requirement *limit = &options->requirements[k];
            bool applies = limit->event == SIM_EVENT_DOWN &&
                           (limit->service == CAU_NO_NODE || limit->service == i);
            bool too_long = service->down || down > limit->limit;
            figures->down_too_long |= (uint32_t)(applies && too_long) << k;
        }
    }
}

static bool measure(void *ctx, struct sim_measure_options *how, void *row)
{
    const struct sim_estimate_options *options = ((struct work *)ctx)->options;
    struct watcher watcher = {options, row,
                              sim_zeroed(options->scenario->node_count, sizeof *watcher.patched)};
    struct sim_run_figures *figures = row;
    figures->worst_ms = 0;
    figures->worst = CAU_NO_NODE;
    figures->unpatched = figures->lost = figures->down_too_long = figures->done_count = 0;
    how->record = on_record;
    how->end = on_end;
    how->ctx = &watcher;
    bool made = sim_measure_run(how, row);
    free(watcher.patched);
    return made;
}

static bool open_cell(void *ctx, uint32_t cell, struct sim_cell *ret, char **reterr_why)
{
    const struct sim_estimate_options *options = ((struct work *)ctx)->options;
    (void)cell;
    (void)reterr_why;
    ret->scenario = (struct scenario *)options->scenario; /* the worker's copy; the only cell */
    ret->decider = options->decider;
    return true;
}

/* ---- in the parent ---- */

static bool next(void *ctx, struct sim_task *ret)
{
    struct work *work = ctx;
    uint32_t runs = work->options->runs, size = runs / 20 + 1;
    return sim_task_cut(ret, size < TASK_MAX ? size : TASK_MAX, &work->handed_out, runs);
}

/* Whole runs of a real cluster are slower or faster than others, as its earlier ones show. Those
 * are few, so Student's distribution applies, and they cannot show what has changed since: the
 * drift. A run's random conditions do not depend on its number, which can therefore select. */
static double pace_of(const struct sim_estimate_options *options, uint64_t run)
{
    const struct scenario_measured *from = &options->scenario->measured;
    if (from->runs == 0 || options->scenario->options.window_count > 0) {
        return 1; /* the calendar has one pace */
    }
    double rank = ((double)run + 0.5) / options->runs, count = from->runs;
    double freedom = count > 3 ? count - 1 : 2; /* with 1, two runs would allow anything */
    double seen = from->spread * sqrt(1 + 1 / count) * gsl_cdf_tdist_Pinv(rank, freedom);
    double unseen = from->drift * gsl_cdf_ugaussian_Pinv(rank);
    return exp(copysign(hypot(seen, unseen), rank - 0.5));
}

static void apply_pace(const struct sim_estimate_options *options, uint64_t run,
                       struct sim_run_figures *figures)
{
    double pace = pace_of(options, run);
    int64_t lead = options->scenario->measured.lead / MSEC;
    int64_t *length = &figures->result.of[RESULT_LENGTH];
    *length = *length == RESULT_NONE ? *length : (int64_t)((double)(lead + *length) * pace);
    for (uint32_t i = 0; i < figures->done_count; i++) {
        figures->done[i] = (uint32_t)((double)(lead + figures->done[i]) * pace);
    }
}

static size_t row_size(const struct sim_estimate_options *options)
{
    return options->courses ? sizeof(struct sim_run_figures)
                            : offsetof(struct sim_run_figures, done);
}

static void add(struct sim_count *count, bool happened, uint32_t run)
{
    count->first = happened && (count->hits == 0 || run < count->first) ? run : count->first;
    count->hits += happened;
}

static bool collect(void *ctx, uint32_t cell, uint64_t number, const struct result *row,
                    char **reterr_why)
{
    const struct sim_estimate_options *options = ((struct work *)ctx)->options;
    struct sim_estimate *estimate = ((struct work *)ctx)->estimate;
    uint32_t run = (uint32_t)number;
    struct sim_run_figures figures;
    (void)cell;
    (void)reterr_why;
    cau_run_count_add();
    add(&estimate->died, row == NULL, run);
    if (row == NULL) {
        return true;
    }
    memcpy(&figures, row, row_size(options));
    apply_pace(options, run, &figures);
    const struct result *result = &figures.result;
    int64_t length = result->of[RESULT_LENGTH];
    uint32_t events = result_events(result);
    estimate->lengths[run] = length == RESULT_NONE ? SIM_NEVER : length * MSEC;
    add(&estimate->broken, result->of[RESULT_VIOLATIONS] > 0, run);
    add(&estimate->any, events != 0, run);
    for (uint32_t i = 0; i < CAMPAIGN_EVENTS; i++) {
        add(&estimate->events[i], (events >> i & 1) != 0, run);
    }
    for (uint32_t i = 0; i < options->requirement_count; i++) {
        const struct sim_requirement *requirement = &options->requirements[i];
        add(&estimate->required[i],
            requirement->event == SIM_EVENT_DOWN ? (figures.down_too_long >> i & 1) != 0
                                                 : sim_requirement_happened(requirement, result),
            run);
    }
    if (options->each != NULL) {
        options->each(options->ctx, run, &figures);
    }
    return true;
}

static void bound(struct sim_count *counts, uint32_t count, uint32_t runs)
{
    for (uint32_t i = 0; i < count; i++) {
        struct stats_interval p =
            stats_clopper_pearson(counts[i].hits, runs, 2 * SIM_CONFIDENCE - 1);
        counts[i].low = p.low;
        counts[i].high = p.high;
    }
}

static int by_length(const void *a, const void *b)
{
    sim_nsec x = *(const sim_nsec *)a, y = *(const sim_nsec *)b;
    return (x > y) - (x < y);
}

int sim_estimate_make(struct sim_estimate *ret, const struct sim_estimate_options *options,
                      char **reterr_why)
{
    struct work work = {.options = options, .estimate = ret};
    const struct sim_sample sample = {.ctx = &work,
                                      .engine = options->engine,
                                      .seed = options->seed,
                                      .jobs = options->jobs,
                                      .row_size = row_size(options),
                                      .next = next,
                                      .open = open_cell,
                                      .measure = measure,
                                      .took = collect};
    *ret = (struct sim_estimate){.runs = options->runs,
                                 .lengths = sim_zeroed(options->runs, sizeof *ret->lengths)};
    int rc = sim_sample_run(&sample, reterr_why);
    qsort(ret->lengths, ret->runs, sizeof *ret->lengths, by_length);
    bound(ret->events, CAMPAIGN_EVENTS, ret->runs);
    bound(ret->required, options->requirement_count, ret->runs);
    return rc;
}

void sim_estimate_done(struct sim_estimate *estimate)
{
    free(estimate->lengths);
}

char *sim_estimate_defect(const struct sim_estimate *estimate)
{
    const struct sim_count *runs = estimate->died.hits > 0 ? &estimate->died : &estimate->broken;
    return runs->hits == 0 ? NULL
                           : cau_sentence("run %" PRIu32 " broke an invariant: a defect of Caucus",
                                          runs->first);
}

sim_nsec sim_estimate_length(const struct sim_estimate *estimate, double share)
{
    uint32_t rank = (uint32_t)ceil(share * estimate->runs);
    return estimate->lengths[rank > 0 ? rank - 1 : 0];
}

uint32_t sim_runs_needed(const struct sim_requirement *requirements, uint32_t count, uint32_t least)
{
    double most = least;
    for (uint32_t i = 0; i < count; i++) {
        most = fmax(most, ceil(log(1 - SIM_CONFIDENCE) / log1p(-requirements[i].below)) + 1);
    }
    return most < SIM_RUNS_MAX ? (uint32_t)most : SIM_RUNS_MAX;
}

/* The length of the first run; < 0: this engine cannot make it. */
static double first_length(const struct scenario *scenario, uint64_t seed, const char *engine)
{
    const struct sim_estimate_options options = {
        .scenario = scenario, .engine = engine, .seed = seed, .runs = 1, .jobs = 1};
    struct sim_estimate estimate;
    char *why = NULL;
    bool made = sim_estimate_make(&estimate, &options, &why) == 0 && estimate.died.hits == 0;
    double length = made ? (double)estimate.lengths[0] : -1;
    sim_estimate_done(&estimate);
    free(why);
    return length;
}

const char *sim_estimate_engine(const struct scenario *scenario, uint64_t seed,
                                const char **ret_left_out)
{
    const char *shared = NULL;
    *ret_left_out = NULL;
    if (!scenario_contended(scenario, &shared)) {
        return "heap";
    }
    double with_links = first_length(scenario, seed, "simgrid");
    if (with_links < 0) {
        *ret_left_out = shared;
        return "heap";
    }
    double without = first_length(scenario, seed, "heap");
    return fabs(with_links - without) > ENGINE_TOLERANCE * without ? "simgrid" : "heap";
}
