/* See harm.h. */
#include "sim/study/assess/harm.h"

#include "core/util/owned.h"
#include "core/util/units.h"
#include "sim/study/stats/measures.h"
#include "sim/study/verify/variant.h"

#include <inttypes.h>
#include <math.h>
#include <sys/param.h>

#define BRIEF_RUNS    64u  /* for a figure that decides nothing */
#define MARGIN        2.33 /* standard errors, for a one-sided confidence of 99 % */
#define QUORUM_MARGIN 0.02 /* about the standard error of a share of SIM_HARM_DELAYED_RUNS */

struct collector {
    struct sim_harm *harm;
    enum scenario_bad_kind kind;
    uint32_t sum;
};

static void collect(void *ctx, uint32_t run, const struct sim_run_figures *figures)
{
    struct collector *collector = ctx;
    struct sim_harm *harm = collector->harm;
    uint32_t harmed = (uint32_t)figures->result.of[RESULT_HARMED];
    collector->sum += harmed;
    harm->most[collector->kind] = MAX(harm->most[collector->kind], harmed);
    if (collector->kind == BAD_CRASHES) {
        harm->delayed[run] = harmed;
        harm->delayed_quorum_losses += figures->result.of[RESULT_QUORUM_LOSSES] > 0;
    }
}

/* Measures one kind, in a scenario in which every run has it. */
static void measure_kind(struct sim_harm *ret, const struct sim_estimate_options *given,
                         enum scenario_bad_kind kind, uint32_t runs)
{
    struct collector collector = {ret, kind, 0};
    CAU_AT_END(verify_base_done) struct verify_base base;
    verify_base_init(&base, given->scenario, (struct sim_timing){.kind = SIM_TIMING_TYPICAL});
    base.scenario.platform = given->scenario->platform;
    base.scenario.bad_updates = (struct scenario_bad_updates){
        .given = true, .crash_delay = scenario_crash_delay(given->scenario)};
    base.scenario.bad_updates.rates[kind] = 1;
    const struct sim_estimate_options options = {.scenario = &base.scenario,
                                                 .engine = given->engine,
                                                 .seed = given->seed,
                                                 .runs = runs,
                                                 .jobs = given->jobs,
                                                 .each = collect,
                                                 .ctx = &collector};
    CAU_AT_END(sim_estimate_done) struct sim_estimate estimate;
    CAU_OWNED char *why = NULL;
    if (sim_estimate_make(&estimate, &options, &why) == 0) {
        ret->mean[kind] = (double)collector.sum / runs;
    } else {
        ret->mean[kind] = ret->most[kind] = given->scenario->node_count;
    }
}

struct sim_harm sim_harm_measure(const struct sim_estimate_options *options)
{
    const struct scenario *scenario = options->scenario;
    struct sim_harm ret = {0};
    double sum = 0, weights = 0;
    for (enum scenario_bad_kind kind = 0; kind < BAD_KINDS; kind++) {
        ret.mean[kind] = NAN;
        if (scenario_has_bad_kind(scenario, kind)) {
            measure_kind(&ret, options, kind,
                         kind == BAD_CRASHES ? SIM_HARM_DELAYED_RUNS : SIM_HARM_KIND_RUNS);
            double weight = scenario_bad_rate(scenario) > 0 ? scenario->bad_updates.rates[kind] : 1;
            sum += weight * ret.mean[kind];
            weights += weight;
        }
    }
    ret.overall = weights > 0 ? sum / weights : NAN;
    return ret;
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
        .scenario = scenario, .engine = "heap", .seed = seed, .jobs = 1};
    struct sim_harm harm = {0};
    measure_kind(&harm, &options, BAD_CRASHES, BRIEF_RUNS);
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
                                           : xasprintf("the present %.1f", present);
    return xasprintf("an update that %s harms about %.1f nodes, which is too close to %s to be "
                     "sure; with 99 %% confidence it harms at most %.1f",
                     phrase, mean, limit,
                     mean > present ? bound_delayed(harm, NULL)
                                    : present + bound_delayed(harm, than));
}
