/* See estimate.h. */
#include "sim/study/estimate.h"

#include "core/util/owned.h"
#include "sim/study/stats/measures.h"
#include "sim/study/timing.h"

#include <gsl/gsl_cdf.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define MSEC         1000000 /* ns */
#define TASK_MAX     64u     /* runs */
#define GOLDEN_RATIO 1.618033988749895

struct work {
    const struct sim_estimate_options *options;
    struct sim_estimate *estimate;
    uint32_t handed_out, end;
};

static bool open_cell(void *ctx, uint32_t cell, struct sim_cell *ret, char **reterr_why)
{
    const struct sim_estimate_options *options = ((struct work *)ctx)->options;
    (void)cell;
    (void)reterr_why;
    ret->scenario = (struct scenario *)options->scenario;
    ret->lent = true;
    ret->at_higher_rates = options->at_higher_rates;
    ret->decider = options->decider;
    ret->first = options->first_run;
    ret->strata = &((struct work *)ctx)->estimate->strata;
    return true;
}

static bool next(void *ctx, struct sim_task *ret)
{
    struct work *work = ctx;
    return sim_task_cut(ret, TASK_MAX, &work->handed_out, work->end);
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
    double count = from->runs, place = (double)run + 0.5;
    /* The timed runs cover all paces. Multiples of the golden ratio spread the later ones too. */
    uint32_t timed = sim_timed_runs(options->runs);
    double rank = run < timed ? place / timed : fmod(place * GOLDEN_RATIO, 1);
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

static void add(struct sim_count *count, bool happened, const struct sim_strata *strata,
                uint32_t index)
{
    if (happened) {
        count->first = MIN(count->first, sim_strata_run(strata, index));
        count->hits += index < strata->plain;
        count->by_stratum[sim_strata_of(strata, index)]++;
    }
}

static void add_events(struct sim_estimate *estimate, const struct result *result, uint32_t index)
{
    const struct sim_strata *strata = &estimate->strata;
    uint32_t events = result_events(result);
    bool no_quorum = result->of[RESULT_NO_QUORUM_BEFORE] > 0;
    bool unsound = no_quorum || result->of[RESULT_DOWN_BEFORE] > 0;
    add(&estimate->aborted, isinf(result_through(result)), strata, index);
    stop_counts_add(&estimate->stop_counts, result, sim_strata_of(strata, index));
    add(&estimate->overrun, measure_of(MEASURE_OVERRUN, result) > 0, strata, index);
    add(&estimate->outlasts_trace, result->of[RESULT_PAST_TRACE] > 0, strata, index);
    add(&estimate->services_lost, result->of[RESULT_SERVICES_LOST] > 0, strata, index);
    add(&estimate->lag_lost, result->lost_only_lag, strata, index);
    add(&estimate->outdated_promoted, measure_of(MEASURE_WRITES_LOST, result) > 0, strata, index);
    add(&estimate->broken, result->of[RESULT_VIOLATIONS] > 0, strata, index);
    add(&estimate->any, events != 0, strata, index);
    add(&estimate->down_before, unsound, strata, index);
    add(&estimate->no_quorum_before, no_quorum, strata, index);
    for (uint32_t i = 0; i < CAMPAIGN_EVENTS; i++) {
        add(&estimate->events[i], (events >> i & 1) != 0, strata, index);
        add(&estimate->sound_events[i], (events >> i & 1) != 0 && !unsound, strata, index);
    }
}

static bool collect(void *ctx, uint32_t cell, uint64_t number, const struct result *row,
                    char **reterr_why)
{
    const struct sim_estimate_options *options = ((struct work *)ctx)->options;
    struct sim_estimate *estimate = ((struct work *)ctx)->estimate;
    const struct sim_strata *strata = &estimate->strata;
    uint32_t index = (uint32_t)number;
    struct sim_run_figures figures;
    (void)cell;
    (void)reterr_why;
    add(&estimate->died, row == NULL, strata, index);
    if (row == NULL) {
        return true;
    }
    figures.done_count = 0;
    memcpy(&figures, row, options->courses ? sizeof figures : sizeof *row);
    apply_pace(options, index, &figures);
    const struct result *result = &figures.result;
    if (index < estimate->runs) {
        sim_lengths_add(&estimate->lengths, index, result);
    }
    add_events(estimate, result, index);
    for (uint32_t i = 0; i < options->requirement_count; i++) {
        bool happened = sim_requirement_happened(&options->requirements[i], result);
        uint32_t first = estimate->required[i].first;
        add(&estimate->required[i], happened, strata, index);
        if (!sim_requirement_happened(&options->requirements[i], row)) {
            estimate->required[i].first =
                first; /* a replay would lack the pace that made it late */
        }
        add(&estimate->possible[i], happened || result->unasked_out > 0, strata, index);
    }
    sim_strikes_add(&estimate->strikes, row);
    estimate->took_node_out |= result->took_node_out;
    estimate->hides_failure |= result->hides_failure;
    estimate->unasked_out = MAX(estimate->unasked_out, result->unasked_out);
    if (options->each != NULL) {
        options->each(options->ctx, index, &figures);
    }
    return true;
}

static void reset_count(struct sim_count *count, const struct sim_strata *strata)
{
    (void)strata;
    *count = (struct sim_count){.first = SIM_NO_RUN};
}

static void bound_count(struct sim_count *count, const struct sim_strata *strata)
{
    struct stats_interval p =
        stats_stratified_share(count->by_stratum, &strata->stats, 2 * SIM_CONFIDENCE - 1);
    count->probability = p.value;
    count->low = p.low;
    count->high = p.high;
}

static void visit_counts(struct sim_estimate *estimate, uint32_t requirement_count,
                         void (*visit)(struct sim_count *, const struct sim_strata *))
{
    struct sim_count *const single[] = {
        &estimate->any,         &estimate->aborted,          &estimate->services_lost,
        &estimate->down_before, &estimate->no_quorum_before, &estimate->broken,
        &estimate->died,        &estimate->overrun,          &estimate->outlasts_trace,
        &estimate->lag_lost,    &estimate->outdated_promoted};
    for (size_t i = 0; i < ARRAY_SIZE(single); i++) {
        visit(single[i], &estimate->strata);
    }
    for (uint32_t i = 0; i < CAMPAIGN_EVENTS; i++) {
        visit(&estimate->events[i], &estimate->strata);
        visit(&estimate->sound_events[i], &estimate->strata);
    }
    for (uint32_t i = 0; i < requirement_count; i++) {
        visit(&estimate->required[i], &estimate->strata);
        visit(&estimate->possible[i], &estimate->strata);
    }
}

uint32_t sim_count_total(const struct sim_count *count)
{
    uint32_t total = 0;
    for (uint32_t i = 0; i < STATS_STRATA_MAX; i++) {
        total += count->by_stratum[i];
    }
    return total;
}

double sim_count_error(const struct sim_count *count)
{
    return (count->high - count->low) / 2 / gsl_cdf_ugaussian_Pinv(SIM_CONFIDENCE);
}

enum sim_verdict sim_verdict_of(const struct sim_count *count, double limit)
{
    return sim_verdict_decide(count->low >= limit, count->high < limit, false);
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
    if (again.scenario == NULL || run == SIM_NO_RUN) {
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
    uint32_t violations = options->decider == NULL ? sim_count_total(broken) : 0;
    uint32_t first = MIN(died->first, violations > 0 ? broken->first : SIM_NO_RUN);
    if (first == SIM_NO_RUN) {
        return 0;
    }
    CAU_OWNED char *command = sim_estimate_replay(options, first);
    *reterr_why = xasprintf(
        "of %" PRIu32 " runs %" PRIu32 " broke an invariant and %" PRIu32
        " crashed; this is a bug in Caucus, so there is no result; the first is run %" PRIu64
        "%s%s%s",
        estimate->strata.total, violations, sim_count_total(died), options->first_run + first,
        command != NULL ? ": `" : "", command != NULL ? command : "",
        command != NULL ? "` shows it" : "");
    return SIM_ESTIMATE_DEFECT;
}

void sim_estimate_begin(struct sim_estimate *ret, const struct sim_estimate_options *options)
{
    *ret = (struct sim_estimate){.runs = options->runs};
    sim_lengths_init(&ret->lengths, options->runs, options->least_share);
    sim_strata_init(&ret->strata, options->scenario, options->seed, options->first_run,
                    options->runs);
    visit_counts(ret, options->requirement_count, reset_count);
}

int sim_estimate_add(struct sim_estimate *estimate, const struct sim_estimate_options *options,
                     uint32_t first, uint32_t end, char **reterr_why)
{
    struct work work = {.options = options, .estimate = estimate, .handed_out = first, .end = end};
    const struct sim_sample sample = {.ctx = &work,
                                      .engine = options->engine,
                                      .seed = options->seed,
                                      .jobs = options->jobs,
                                      .requirements = options->requirements,
                                      .requirement_count = options->requirement_count,
                                      .stop = options->stop,
                                      .next = next,
                                      .open = open_cell,
                                      .shared_cells = 1,
                                      .courses = options->courses,
                                      .service_down = options->service_down,
                                      .detailed = options->detailed,
                                      .took = collect};
    return sim_sample_run(&sample, reterr_why);
}

int sim_estimate_finish(struct sim_estimate *estimate, const struct sim_estimate_options *options,
                        char **reterr_why)
{
    sim_lengths_sort(&estimate->lengths);
    sim_strikes_finish(&estimate->strikes, options->scenario);
    visit_counts(estimate, options->requirement_count, bound_count);
    estimate->stops = stops_find(&estimate->stop_counts, &estimate->strata.stats);
    return find_defect(estimate, options, reterr_why);
}

int sim_estimate_make(struct sim_estimate *ret, const struct sim_estimate_options *options,
                      char **reterr_why)
{
    sim_estimate_begin(ret, options);
    int rc = sim_estimate_add(ret, options, 0, ret->strata.total, reterr_why);
    return rc != 0 ? rc : sim_estimate_finish(ret, options, reterr_why);
}

void sim_estimate_done(struct sim_estimate *estimate)
{
    sim_lengths_clear(&estimate->lengths);
    sim_strata_clear(&estimate->strata);
}

sim_nsec sim_estimate_length(const struct sim_estimate *estimate, double share)
{
    return sim_lengths_quantile(&estimate->lengths, share);
}

uint32_t sim_runs_needed(const struct sim_requirement *requirements, uint32_t count, uint32_t least)
{
    double most = least;
    for (uint32_t i = 0; i < count; i++) {
        most = fmax(most, ceil(log(1 - SIM_CONFIDENCE) / log1p(-requirements[i].below)) + 1);
    }
    return most < SIM_RUNS_MAX ? (uint32_t)most : SIM_RUNS_MAX;
}

static void keep_length(void *ctx, uint32_t index, const struct sim_run_figures *figures)
{
    (void)index;
    *(double *)ctx = result_length(&figures->result);
}

double sim_first_length(const struct scenario *scenario, uint64_t seed, enum engine_id engine)
{
    double length = -1;
    struct scenario plain = *scenario;
    plain.bad_updates.given = false; /* one might end the run before the engines differ */
    const struct sim_estimate_options options = {.scenario = &plain,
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
    double without = sim_first_length(scenario, seed, ENGINE_HEAP);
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
    return heap_differs(&view, seed, sim_first_length(&view, seed, ENGINE_SIMGRID));
}

enum engine_id sim_estimate_engine(const struct scenario *scenario, uint64_t seed,
                                   const char **ret_left_out)
{
    const char *shared = NULL;
    *ret_left_out = NULL;
    if (!scenario_contended(scenario, &shared)) {
        return ENGINE_HEAP;
    }
    double with_links = sim_first_length(scenario, seed, ENGINE_SIMGRID);
    if (with_links < 0) {
        *ret_left_out = shared;
        return ENGINE_HEAP;
    }
    bool differs = scenario->platform.given || heap_differs(scenario, seed, with_links) ||
                   differs_without_deadlines(scenario, seed);
    return differs ? ENGINE_SIMGRID : ENGINE_HEAP;
}
