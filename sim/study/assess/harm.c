/* See harm.h. */
#include "sim/study/assess/harm.h"

#include "core/util/owned.h"
#include "core/util/units.h"
#include "sim/study/measure.h"
#include "sim/study/sample.h"
#include "sim/study/verify/variant.h"

#include <inttypes.h>
#include <math.h>

#define BRIEF_RUNS 64u  /* for a figure that decides nothing */
#define MARGIN     2.33 /* standard errors, for a one-sided confidence of 99 % */

static void measure_kind(struct sim_harm *ret, const struct scenario *scenario, uint64_t seed,
                         enum scenario_bad_kind kind, uint32_t runs)
{
    uint32_t sum = 0;
    for (uint32_t run = 0; run < runs; run++) {
        const struct sim_measure_options options = {
            .scenario = scenario, .engine = "heap", .seed = seed, .run = run};
        union {
            struct result result;
            char message[SIM_SENTENCE_MAX];
        } row;
        bool made = sim_measure_run(&options, &row);
        uint32_t harmed = made ? (uint32_t)row.result.of[RESULT_HARMED] : scenario->node_count;
        sum += harmed;
        if (kind == BAD_CRASHES) {
            ret->delayed[run] = harmed;
        }
        ret->most[kind] = harmed > ret->most[kind] ? harmed : ret->most[kind];
    }
    ret->mean[kind] = (double)sum / runs;
}

/* Measures the kinds from `first` on. */
static struct sim_harm measure_kinds(const struct scenario *scenario, uint64_t seed,
                                     enum scenario_bad_kind first, uint32_t delayed_runs)
{
    struct sim_harm ret = {0};
    CAU_AT_END(verify_base_done) struct verify_base base;
    verify_base_init(&base, scenario, (struct sim_timing){.kind = SIM_TIMING_TYPICAL});
    for (enum scenario_bad_kind kind = first; kind < BAD_KINDS; kind++) {
        base.scenario.bad_updates = (struct scenario_bad_updates){
            .given = true, .crash_delay = scenario_crash_delay(scenario)};
        base.scenario.bad_updates.rates[kind] = 1;
        ret.mean[kind] = NAN;
        if (scenario_has_bad_kind(scenario, kind)) {
            measure_kind(&ret, &base.scenario, seed, kind,
                         kind == BAD_CRASHES ? delayed_runs : SIM_HARM_KIND_RUNS);
        }
    }
    return ret;
}

struct sim_harm sim_harm_measure(const struct scenario *scenario, uint64_t seed)
{
    return measure_kinds(scenario, seed, BAD_FAILS, SIM_HARM_DELAYED_RUNS);
}

char *sim_harm_describe_delayed(const struct scenario *scenario, uint64_t seed)
{
    char delay[CAU_UNIT_MAX];
    if (!scenario_has_bad_kind(scenario, BAD_CRASHES)) {
        return NULL;
    }
    const struct sim_harm harm = measure_kinds(scenario, seed, BAD_CRASHES, BRIEF_RUNS);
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
        return xasprintf("an update that %s harms %.3g nodes instead of %.3g", phrase, mean,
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
