/* See harm.h. */
#include "sim/study/assess/harm.h"

#include "core/util/owned.h"
#include "core/util/units.h"
#include "sim/run/bad_update.h"
#include "sim/run/turns.h"
#include "sim/study/stats/measures.h"
#include "sim/study/stats/stats.h"
#include "sim/study/verify/variant.h"

#include <inttypes.h>
#include <math.h>
#include <sys/param.h>

#define BRIEF_RUNS    64u  /* for a figure that decides nothing */
#define MARGIN        2.33 /* standard errors, for a one-sided confidence of 99 % */
#define TWO_SIDED     0.98 /* the same as an interval */
#define QUORUM_MARGIN 0.02 /* about the standard error of a share of SIM_HARM_DELAYED_RUNS */

#define TASK_RUNS     32u
#define UNKNOWN_ERROR 1.0 /* nodes, if no service is broken twice */

/* The runs of one kind. They break each service equally often, since that explains most of their
 * differences. */
struct kind_runs {
    struct sim_harm *harm;
    enum scenario_bad_kind kind;
    struct scenario *scenario; /* in which every run has that kind */
    struct sim_strata numbers;
    uint32_t *services, *harmed; /* by run */
    uint32_t handed_out;
};

static void choose_runs(struct kind_runs *runs, uint64_t seed, uint32_t most)
{
    const struct scenario *scenario = runs->scenario;
    uint32_t groups = runs->kind != BAD_BREAKS;
    for (uint32_t i = 0; runs->kind == BAD_BREAKS && i < scenario->service_count; i++) {
        groups += scenario->services[i].guarded;
    }
    uint32_t each = MAX(most / MAX(groups, 1), 1), total = MIN(each * groups, most);
    CAU_OWNED uint32_t *chosen = xcalloc(scenario->service_count + 1, sizeof *chosen);
    for (uint32_t number = 0; runs->numbers.total < total; number++) {
        uint32_t service = sim_bad_update_of(scenario, seed, number).service;
        if (chosen[service]++ < each) {
            runs->services[runs->numbers.total] = service;
            runs->numbers.later[runs->numbers.total++] = number;
        }
    }
}

static bool next_task(void *ctx, struct sim_task *ret)
{
    struct kind_runs *runs = ctx;
    return sim_task_cut(ret, TASK_RUNS, &runs->handed_out, runs->numbers.total);
}

static bool open_cell(void *ctx, uint32_t cell, struct sim_cell *ret, char **reterr_why)
{
    struct kind_runs *runs = ctx;
    (void)cell;
    (void)reterr_why;
    ret->scenario = runs->scenario; /* the worker's copy; the only cell */
    ret->strata = &runs->numbers;
    return true;
}

static bool collect(void *ctx, uint32_t cell, uint64_t run, const struct result *result,
                    char **reterr_why)
{
    struct kind_runs *runs = ctx;
    (void)cell;
    (void)reterr_why;
    if (result != NULL) {
        runs->harmed[run] = (uint32_t)result->of[RESULT_HARMED];
        runs->harm->delayed_quorum_losses +=
            runs->kind == BAD_CRASHES && result->of[RESULT_QUORUM_LOSSES] > 0;
    }
    return true;
}

/* Only the differences between runs that break the same service are chance. */
static double standard_error(const struct kind_runs *runs)
{
    uint32_t count = runs->numbers.total, pairs = 0;
    double squares = 0;
    for (uint32_t i = 0; i < count; i++) {
        for (uint32_t k = 0; k < i; k++) {
            if (runs->services[i] == runs->services[k]) {
                squares += pow((double)runs->harmed[i] - runs->harmed[k], 2);
                pairs++;
            }
        }
    }
    return pairs > 0 ? sqrt(squares / 2 / pairs / count) : UNKNOWN_ERROR;
}

static void summarize(const struct kind_runs *runs)
{
    struct sim_harm *harm = runs->harm;
    uint32_t *most = &harm->most[runs->kind];
    double sum = 0;
    for (uint32_t i = 0; i < runs->numbers.total; i++) {
        uint32_t harmed = runs->harmed[i], service = runs->services[i];
        bool is_worst =
            i == 0 || harmed > *most || (harmed == *most && service < harm->worst_service);
        if (runs->kind == BAD_BREAKS && is_worst) {
            harm->worst_service = service;
        } else if (runs->kind == BAD_CRASHES) {
            harm->delayed[i] = harmed;
        }
        if (i < SIM_HARM_KIND_RUNS) {
            harm->prompt[runs->kind][i] = harmed;
        }
        *most = MAX(*most, harmed);
        sum += harmed;
    }
    harm->runs[runs->kind] = runs->numbers.total;
    harm->mean[runs->kind] = sum / runs->numbers.total;
    harm->error[runs->kind] = standard_error(runs);
}

void sim_harm_measure_kind(struct sim_harm *ret, const struct sim_estimate_options *options,
                           enum scenario_bad_kind kind, uint32_t runs)
{
    CAU_AT_END(verify_base_done) struct verify_base base;
    verify_base_init(&base, options->scenario, (struct sim_timing){.kind = SIM_TIMING_TYPICAL});
    base.scenario.platform = options->scenario->platform;
    base.scenario.bad_updates = (struct scenario_bad_updates){
        .given = true, .crash_delay = scenario_crash_delay(options->scenario)};
    base.scenario.bad_updates.rates[kind] = 1;
    sim_turns_cache(&base.scenario, options->seed, options->engine);

    CAU_OWNED uint32_t *space = xcalloc((size_t)3 * runs, sizeof *space);
    struct kind_runs list = {.harm = ret,
                             .kind = kind,
                             .scenario = &base.scenario,
                             .numbers = {.later = space},
                             .services = space + runs,
                             .harmed = space + (size_t)2 * runs};
    const struct sim_sample sample = {.ctx = &list,
                                      .engine = options->engine,
                                      .seed = options->seed,
                                      .jobs = options->jobs,
                                      .stop = options->stop,
                                      .next = next_task,
                                      .open = open_cell,
                                      .took = collect};
    choose_runs(&list, options->seed, runs);
    for (uint32_t i = 0; i < runs; i++) {
        list.harmed[i] = base.scenario.node_count;
    }
    CAU_OWNED char *why = NULL;
    sim_sample_run(&sample, &why);
    summarize(&list);
}

struct sim_harm sim_harm_measure(const struct sim_estimate_options *options)
{
    const struct scenario *scenario = options->scenario;
    struct sim_harm ret = {0};
    double sum = 0, variance = 0, weights = 0;
    for (enum scenario_bad_kind kind = 0; kind < BAD_KINDS; kind++) {
        ret.mean[kind] = NAN;
        if (scenario_has_bad_kind(scenario, kind)) {
            sim_harm_measure_kind(&ret, options, kind,
                                  kind == BAD_CRASHES ? SIM_HARM_DELAYED_RUNS : SIM_HARM_KIND_RUNS);
            double weight = scenario_bad_rate(scenario) > 0 ? scenario->bad_updates.rates[kind] : 1;
            sum += weight * ret.mean[kind];
            variance += pow(weight * ret.error[kind], 2);
            weights += weight;
        }
    }
    ret.overall = weights > 0 ? sum / weights : NAN;
    ret.overall_error = weights > 0 ? sqrt(variance) / weights : 0;
    return ret;
}

bool sim_harm_is_clearly_worse(const struct sim_harm *harm, const struct sim_harm *than,
                               enum scenario_bad_kind kind)
{
    const uint32_t *own = kind == BAD_CRASHES ? harm->delayed : harm->prompt[kind];
    const uint32_t *other = kind == BAD_CRASHES ? than->delayed : than->prompt[kind];
    uint32_t runs = MIN(harm->runs[kind], than->runs[kind]);
    double more[SIM_HARM_DELAYED_RUNS];
    for (uint32_t i = 0; i < runs; i++) {
        more[i] = (double)own[i] - other[i];
    }
    return runs > 1 &&
           measure_matters(MEASURE_HARMED, harm->mean[kind] - than->mean[kind], than->mean[kind]) &&
           stats_mean(more, runs, TWO_SIDED).low > 0;
}

bool sim_harm_clearly_costs_quorum(const struct sim_harm *harm, const struct sim_harm *than)
{
    const double runs = SIM_HARM_DELAYED_RUNS;
    double own = harm->delayed_quorum_losses / runs, other = than->delayed_quorum_losses / runs;
    return measure_matters(MEASURE_QUORUM_LOST, own - other, other) &&
           own - other > MARGIN * sqrt((own * (1 - own) + other * (1 - other)) / runs);
}

char *sim_harm_describe_quorum(const struct sim_harm *harm, const struct sim_harm *than)
{
    char one[MEASURE_TEXT_MAX], other[MEASURE_TEXT_MAX];
    double runs = SIM_HARM_DELAYED_RUNS;
    double share = harm->delayed_quorum_losses / runs, present = than->delayed_quorum_losses / runs;
    if (share - present <= fmax(QUORUM_MARGIN, measures[MEASURE_QUORUM_LOST].share * present)) {
        return NULL;
    }
    return xasprintf("an update that %s costs quorum in %s of the runs instead of %s",
                     scenario_bad_phrases[BAD_CRASHES],
                     measure_format_estimate(MEASURE_QUORUM_LOST, share, QUORUM_MARGIN, one),
                     measure_format_estimate(MEASURE_QUORUM_LOST, present, QUORUM_MARGIN, other));
}

char *sim_harm_describe_delayed(const struct scenario *scenario, uint64_t seed)
{
    char delay[CAU_UNIT_MAX];
    if (!scenario_has_bad_kind(scenario, BAD_CRASHES)) {
        return NULL;
    }
    const struct sim_estimate_options options = {
        .scenario = scenario, .engine = ENGINE_HEAP, .seed = seed, .jobs = 1};
    struct sim_harm harm = {0};
    sim_harm_measure_kind(&harm, &options, BAD_CRASHES, BRIEF_RUNS);
    return xasprintf("An update that crashes its node about %s later reaches %.1f of the %" PRIu32
                     " nodes on average. No policy survives every delay, so the cases and verdicts "
                     "include it only with --fault-kinds update_crashes or --assume.",
                     cau_duration_write(scenario_crash_delay(scenario).a, delay),
                     harm.mean[BAD_CRASHES], scenario->node_count);
}

/* Returns the upper confidence bound of the mean of BAD_CRASHES, minus that of `than` in the same
 * runs unless it is NULL. */
static double bound_delayed(const struct sim_harm *harm, const struct sim_harm *than)
{
    const double runs = SIM_HARM_DELAYED_RUNS;
    double mean = harm->mean[BAD_CRASHES] - (than != NULL ? than->mean[BAD_CRASHES] : 0);
    double squares = 0;
    for (uint32_t run = 0; run < SIM_HARM_DELAYED_RUNS; run++) {
        double other = than != NULL ? than->delayed[run] : 0;
        double deviation = harm->delayed[run] - other - mean;
        squares += deviation * deviation;
    }
    return mean + MARGIN * sqrt(squares / (runs - 1) / runs);
}

/* After a long enough delay any policy has updated all nodes, so only the mean counts there. */
static bool is_worse(const struct sim_harm *harm, const struct sim_harm *than, uint32_t allowed,
                     enum scenario_bad_kind kind)
{
    if (kind == BAD_CRASHES) {
        return bound_delayed(harm, than) > 0 && bound_delayed(harm, NULL) > allowed &&
               harm->most[kind] > allowed;
    }
    return harm->mean[kind] > fmax(than->mean[kind], allowed) ||
           (harm->most[kind] > than->most[kind] && harm->most[kind] > allowed);
}

enum scenario_bad_kind sim_harm_find_worse(const struct sim_harm *harm, const struct sim_harm *than,
                                           uint32_t allowed)
{
    enum scenario_bad_kind kind = 0;
    while (kind < BAD_KINDS && !is_worse(harm, than, allowed, kind)) {
        kind++;
    }
    return kind;
}

char *sim_harm_describe_worse(const struct sim_harm *harm, const struct sim_harm *than,
                              uint32_t allowed)
{
    enum scenario_bad_kind kind = sim_harm_find_worse(harm, than, allowed);
    if (kind == BAD_KINDS) {
        return NULL;
    }
    const char *phrase = scenario_bad_phrases[kind];
    double mean = harm->mean[kind], present = than->mean[kind];
    if (mean > fmax(present, allowed)) {
        return xasprintf("an update that %s harms %.1f nodes instead of %.1f", phrase, mean,
                         present);
    }
    if (kind != BAD_CRASHES) {
        return xasprintf("an update that %s harms up to %" PRIu32 " nodes instead of %" PRIu32,
                         phrase, harm->most[kind], than->most[kind]);
    }
    CAU_OWNED char *limit = mean > present ? xasprintf("--max-harmed-nodes %" PRIu32, allowed)
                                           : xasprintf("the present %.3g", present);
    return xasprintf("an update that %s harms about %.3g nodes, which is too close to %s to be "
                     "sure; with 99 %% confidence it harms at most %.3g",
                     phrase, mean, limit,
                     mean > present ? bound_delayed(harm, NULL)
                                    : present + bound_delayed(harm, than));
}
