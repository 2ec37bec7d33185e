/* See estimate.h. */
#include "sim/study/estimate.h"

#include "core/cli/run_count.h"
#include "core/util/owned.h"
#include "sim/study/sample.h"
#include "sim/study/stats/stats.h"
#include "sim/study/timing.h"

#include <gsl/gsl_cdf.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define MSEC     1000000 /* ns */
#define TASK_MAX 64u     /* runs */

struct work {
    const struct sim_estimate_options *options;
    struct sim_estimate *estimate;
    uint32_t handed_out;
};

/* ---- in a worker ---- */

struct watcher {
    cau_msec start;
    struct sim_run_figures *figures;
};

static void on_record(void *ctx, const struct cau_record *record)
{
    const struct watcher *watcher = ctx;
    struct sim_run_figures *figures = watcher->figures;
    if (record->type == CAU_REC_NODE_RESULT && !record->revised &&
        record->why != CAU_WHY_EXCLUDED && figures->done_count < SIM_COURSE_MAX) {
        figures->done[figures->done_count++] = (uint32_t)(record->at - watcher->start);
    }
}

static bool measure_with_course(void *ctx, struct sim_measure_options *how, void *row)
{
    const struct sim_estimate_options *options = ((struct work *)ctx)->options;
    struct watcher watcher = {how->scenario->start_ms, row};
    if (how->run < options->detailed) {
        how->service_down = options->service_down + how->run * how->scenario->service_count;
    }
    watcher.figures->done_count = 0;
    how->record = on_record;
    how->ctx = &watcher;
    return sim_measure_run(how, row);
}

static bool open_cell(void *ctx, uint32_t cell, struct sim_cell *ret, char **reterr_why)
{
    const struct sim_estimate_options *options = ((struct work *)ctx)->options;
    (void)cell;
    (void)reterr_why;
    ret->scenario = (struct scenario *)options->scenario; /* the worker's copy; the only cell */
    ret->decider = options->decider;
    ret->first = options->first_run;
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
    figures.done_count = 0;
    memcpy(&figures, row, options->courses ? sizeof figures : sizeof *row);
    apply_pace(options, run, &figures);
    const struct result *result = &figures.result;
    double length = result_through(result);
    uint32_t events = result_events(result);
    estimate->lengths[run] = isinf(length) ? SIM_NEVER : (sim_nsec)length * MSEC;
    estimate->aborted += isinf(length) != 0;
    estimate->services_lost += result->of[RESULT_SERVICES_LOST] > 0;
    add(&estimate->broken, result->of[RESULT_VIOLATIONS] > 0, run);
    add(&estimate->any, events != 0, run);
    for (uint32_t i = 0; i < CAMPAIGN_EVENTS; i++) {
        add(&estimate->events[i], (events >> i & 1) != 0, run);
    }
    for (uint32_t i = 0; i < options->requirement_count; i++) {
        bool happened = sim_requirement_happened(&options->requirements[i], result);
        add(&estimate->required[i], happened, run);
        add(&estimate->possible[i], happened || result->unasked_out > 0, run);
    }
    estimate->took_node_out |= result->took_node_out;
    estimate->unasked_out = MAX(estimate->unasked_out, result->unasked_out);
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

enum sim_verdict sim_verdict_of(const struct sim_count *count, double limit)
{
    return sim_verdict_decide(count->low >= limit, count->high < limit, false);
}

static void finish(struct sim_estimate *estimate, const struct sim_estimate_options *options)
{
    sim_sort_times(estimate->lengths, estimate->runs);
    bound(estimate->events, CAMPAIGN_EVENTS, estimate->runs);
    bound(estimate->required, options->requirement_count, estimate->runs);
    bound(estimate->possible, options->requirement_count, estimate->runs);
}

void sim_estimate_from(struct sim_estimate *ret, const struct sim_estimate_options *options,
                       const struct result *rows)
{
    struct work work = {.options = options, .estimate = ret};
    *ret = (struct sim_estimate){.runs = options->runs,
                                 .lengths = xcalloc(options->runs, sizeof *ret->lengths)};
    for (uint32_t run = 0; run < options->runs; run++) {
        collect(&work, 0, run, &rows[run], NULL);
    }
    finish(ret, options);
}

bool sim_has_failures(const struct scenario *scenario)
{
    bool any = scenario->fault_count > 0 || scenario->gate.failure > 0 ||
               scenario->message_loss > 0 || scenario->pre.failure > 0 ||
               scenario->post.failure > 0 || scenario_bad_rate(scenario) > 0;
    for (uint32_t i = 0; i < scenario->update_count; i++) {
        any |= scenario->updates[i].failure > 0 || scenario->updates[i].stage_failure > 0;
    }
    for (uint32_t i = 0; i < scenario->plugin_count; i++) {
        any |= scenario->plugins[i].scan_failure > 0;
    }
    return any;
}

char *sim_estimate_replay(const struct sim_estimate_options *options, uint32_t run)
{
    struct sim_again again = options->again;
    CAU_TEXT(text);
    if (again.scenario == NULL) {
        return NULL;
    }
    again.engine = options->engine;
    again.seed = options->seed;
    again.run = options->first_run + run;
    sim_again_say(&text, &again);
    return cau_text_take(&text);
}

/* What another decider breaks is a finding, not a defect. */
static int find_defect(const struct sim_estimate *estimate,
                       const struct sim_estimate_options *options, char **reterr_why)
{
    const struct sim_count *died = &estimate->died, *broken = &estimate->broken;
    uint32_t violations = options->decider == NULL ? broken->hits : 0;
    if (violations + died->hits == 0) {
        return 0;
    }
    uint32_t first = died->hits > 0 && (violations == 0 || died->first < broken->first)
                         ? died->first
                         : broken->first;
    CAU_OWNED char *command = sim_estimate_replay(options, first);
    *reterr_why = xasprintf(
        "of %" PRIu32 " runs %" PRIu32 " broke an invariant and %" PRIu32
        " crashed; this is a bug in Caucus, so there is no result; the first is run %" PRIu64
        "%s%s%s",
        estimate->runs, violations, died->hits, options->first_run + first,
        command != NULL ? ": `" : "", command != NULL ? command : "",
        command != NULL ? "` shows it" : "");
    return SIM_ESTIMATE_DEFECT;
}

int sim_estimate_make(struct sim_estimate *ret, const struct sim_estimate_options *options,
                      char **reterr_why)
{
    struct work work = {.options = options, .estimate = ret};
    const struct sim_sample sample = {.ctx = &work,
                                      .engine = options->engine,
                                      .seed = options->seed,
                                      .jobs = options->jobs,
                                      .requirements = options->requirements,
                                      .requirement_count = options->requirement_count,
                                      .row_size = sizeof(struct sim_run_figures),
                                      .stop = options->stop,
                                      .next = next,
                                      .open = open_cell,
                                      .measure = options->courses ? measure_with_course : NULL,
                                      .took = collect};
    *ret = (struct sim_estimate){.runs = options->runs,
                                 .lengths = xcalloc(options->runs, sizeof *ret->lengths)};
    int rc = sim_sample_run(&sample, reterr_why);
    finish(ret, options);
    return rc != 0 ? rc : find_defect(ret, options, reterr_why);
}

void sim_estimate_done(struct sim_estimate *estimate)
{
    free(estimate->lengths);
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

static void keep_length(void *ctx, uint32_t run, const struct sim_run_figures *figures)
{
    (void)run;
    *(double *)ctx = result_length(&figures->result);
}

double sim_first_length(const struct scenario *scenario, uint64_t seed, const char *engine)
{
    double length = -1;
    const struct sim_estimate_options options = {.scenario = scenario,
                                                 .engine = engine,
                                                 .seed = seed,
                                                 .runs = 1,
                                                 .jobs = 1,
                                                 .each = keep_length,
                                                 .ctx = &length};
    struct sim_estimate estimate;
    CAU_OWNED char *why = NULL;
    sim_estimate_make(&estimate, &options, &why);
    sim_estimate_done(&estimate);
    return length;
}

static bool heap_differs(const struct scenario *scenario, uint64_t seed, double with_links)
{
    double without = sim_first_length(scenario, seed, "heap");
    return fabs(with_links - without) > SIM_ENGINE_TOLERANCE * without;
}

/* A deadline ends both runs at the same time, and the wait for a window dwarfs their difference. */
static bool differs_without_deadlines(const struct scenario *scenario, uint64_t seed)
{
    if (!sim_has_deadlines(scenario)) {
        return false;
    }
    CAU_AT_END(sim_view_done) struct scenario view;
    sim_view_init(&view, scenario);
    sim_timing_apply(&view, (struct sim_timing){.no_deadlines = true});
    return heap_differs(&view, seed, sim_first_length(&view, seed, "simgrid"));
}

const char *sim_estimate_engine(const struct scenario *scenario, uint64_t seed,
                                const char **ret_left_out)
{
    const char *shared = NULL;
    *ret_left_out = NULL;
    if (!scenario_contended(scenario, &shared)) {
        return "heap";
    }
    double with_links = sim_first_length(scenario, seed, "simgrid");
    if (with_links < 0) {
        *ret_left_out = shared;
        return "heap";
    }
    bool differs = scenario->platform.given || heap_differs(scenario, seed, with_links) ||
                   differs_without_deadlines(scenario, seed);
    return differs ? "simgrid" : "heap";
}
