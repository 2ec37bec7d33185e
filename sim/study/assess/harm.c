/* See harm.h. */
#include "sim/study/assess/harm.h"

#include "core/util/owned.h"
#include "core/util/units.h"
#include "sim/run/bad_update.h"
#include "sim/run/turns.h"
#include "sim/study/meter/measure.h"
#include "sim/study/stats/measures.h"
#include "sim/study/stats/stats.h"
#include "sim/study/verify/variant.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>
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
    bool spares_canaries;
    struct verify_base base; /* in whose scenario every run has that kind */
    struct sim_strata numbers;
    uint32_t *services, *harmed; /* by run */
    uint32_t *bad_on;            /* space for all nodes */
    uint32_t handed_out;
};

/* All kinds are simulated together, each as a cell. */
struct batch {
    const struct sim_estimate_options *options;
    struct kind_runs cells[2 * BAD_KINDS];
    uint32_t count;
};

static void choose_runs(struct kind_runs *runs, uint64_t seed, uint32_t most)
{
    const struct scenario *scenario = &runs->base.scenario;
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
    struct batch *batch = ctx;
    for (uint32_t cell = 0; cell < batch->count; cell++) {
        struct kind_runs *runs = &batch->cells[cell];
        if (sim_task_cut(ret, TASK_RUNS, &runs->handed_out, runs->numbers.total)) {
            ret->cell = cell;
            return true;
        }
    }
    return false;
}

static void note_canary(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    bool *is_canary = ctx;
    (void)coordinator;
    if (record->type == CAU_REC_NODE_RESULT && record->canary) {
        is_canary[record->node] = true;
    }
}

/* Limits a drawn bad update to the nodes that are no canaries in a run without one. */
static void spare_canaries(struct kind_runs *runs, uint64_t seed)
{
    struct scenario *scenario = &runs->base.scenario, plain = *scenario;
    CAU_OWNED bool *is_canary = xcalloc(scenario->node_count, sizeof *is_canary);
    const struct sim_watch watch = {.ctx = is_canary, .record = note_canary};
    const struct sim_run_options options = {
        .scenario = &plain, .engine = ENGINE_HEAP, .seed = seed, .watch = &watch, .quiet = true};
    CAU_OWNED char *why = NULL;
    SIM_MEASUREMENT run;
    plain.bad_updates.given = plain.platform.given = false;
    sim_measure_run(&run, options, &why); /* if it fails, so do the runs of the cell */

    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        runs->bad_on[count] = i;
        count += !is_canary[i];
    }
    for (uint32_t i = 0; i < scenario->update_count; i++) {
        if (scenario_can_be_bad(&scenario->updates[i], runs->kind)) {
            scenario->updates[i].bad_on = runs->bad_on;
            scenario->updates[i].bad_on_count = count;
        }
    }
}

static bool open_cell(void *ctx, uint32_t cell, struct sim_cell *ret, char **reterr_why)
{
    struct batch *batch = ctx;
    struct kind_runs *runs = &batch->cells[cell];
    (void)reterr_why;
    if (runs->spares_canaries) {
        spare_canaries(runs, batch->options->seed);
    }
    *ret =
        (struct sim_cell){.scenario = &runs->base.scenario, .lent = true, .strata = &runs->numbers};
    return true;
}

static bool collect(void *ctx, uint32_t cell, uint64_t run, const struct result *result,
                    char **reterr_why)
{
    struct kind_runs *runs = &((struct batch *)ctx)->cells[cell];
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
            harm->prompt[runs->kind][i] = harm->past_canaries[runs->kind][i] = harmed;
        }
        *most = MAX(*most, harmed);
        sum += harmed;
    }
    harm->runs[runs->kind] = runs->numbers.total;
    harm->mean[runs->kind] = sum / runs->numbers.total;
    harm->error[runs->kind] = standard_error(runs);
}

static struct kind_runs *add_cell(struct batch *batch, struct sim_harm *harm,
                                  enum scenario_bad_kind kind, uint32_t count)
{
    const struct scenario *given = batch->options->scenario;
    struct kind_runs *runs = &batch->cells[batch->count++];
    *runs = (struct kind_runs){.harm = harm,
                               .kind = kind,
                               .numbers.later = xcalloc(count, sizeof(uint32_t)),
                               .services = xcalloc(count, sizeof(uint32_t)),
                               .harmed = xcalloc(count, sizeof(uint32_t)),
                               .bad_on = xcalloc(given->node_count, sizeof(uint32_t))};
    verify_base_init(&runs->base, given, (struct sim_timing){.kind = SIM_TIMING_TYPICAL});
    struct scenario *scenario = &runs->base.scenario;
    scenario->platform = given->platform;
    scenario->bad_updates =
        (struct scenario_bad_updates){.given = true, .crash_delay = scenario_crash_delay(given)};
    scenario->bad_updates.rates[kind] = 1;
    sim_turns_cache(scenario, batch->options->seed, batch->options->engine);
    choose_runs(runs, batch->options->seed, count);
    for (uint32_t i = 0; i < count; i++) {
        runs->harmed[i] = scenario->node_count;
    }
    return runs;
}

/* Simulates all cells, stores their results, and frees them. A cell that spares the canaries must
 * follow the plain one of its kind. */
static void run_batch(struct batch *batch)
{
    const struct sim_sample sample = {.ctx = batch,
                                      .engine = batch->options->engine,
                                      .seed = batch->options->seed,
                                      .jobs = batch->options->jobs,
                                      .stop = batch->options->stop,
                                      .next = next_task,
                                      .open = open_cell,
                                      .shared_cells = batch->count,
                                      .took = collect};
    CAU_OWNED char *why = NULL;
    sim_sample_run(&sample, &why);
    for (struct kind_runs *runs = batch->cells; runs < batch->cells + batch->count; runs++) {
        if (runs->spares_canaries) {
            memcpy(runs->harm->past_canaries[runs->kind], runs->harmed,
                   SIM_HARM_KIND_RUNS * sizeof *runs->harmed);
        } else {
            summarize(runs);
        }
        verify_base_done(&runs->base);
        free(runs->numbers.later);
        free(runs->services);
        free(runs->harmed);
        free(runs->bad_on);
    }
}

void sim_harm_measure_kind(struct sim_harm *ret, const struct sim_estimate_options *options,
                           enum scenario_bad_kind kind, uint32_t runs)
{
    struct batch batch = {.options = options};
    add_cell(&batch, ret, kind, runs);
    run_batch(&batch);
}

static void set_overall(struct sim_harm *harm, const struct scenario *scenario)
{
    double sum = 0, variance = 0, weights = 0;
    for (enum scenario_bad_kind kind = 0; kind < BAD_KINDS; kind++) {
        if (!isnan(harm->mean[kind])) {
            double weight = scenario_bad_rate(scenario) > 0 ? scenario->bad_updates.rates[kind] : 1;
            sum += weight * harm->mean[kind];
            variance += pow(weight * harm->error[kind], 2);
            weights += weight;
        }
    }
    harm->overall = weights > 0 ? sum / weights : NAN;
    harm->overall_error = weights > 0 ? sqrt(variance) / weights : 0;
}

/* Adds the cells of one kind, with at most so many runs. */
static void add_kind(struct batch *batch, struct sim_harm *harm, enum scenario_bad_kind kind,
                     uint32_t runs)
{
    const struct scenario *scenario = batch->options->scenario;
    harm->mean[kind] = NAN;
    if (scenario_has_bad_kind(scenario, kind)) {
        add_cell(batch, harm, kind, kind == BAD_CRASHES ? runs : SIM_HARM_KIND_RUNS);
        if (sim_harm_tries_past_canaries(kind) && scenario->options.policy.canary != 0) {
            add_cell(batch, harm, kind, SIM_HARM_KIND_RUNS)->spares_canaries = true;
        }
    }
}

struct sim_harm sim_harm_measure(const struct sim_estimate_options *options)
{
    struct sim_harm harm = {0};
    struct batch batch = {.options = options};
    for (enum scenario_bad_kind kind = 0; kind < BAD_KINDS; kind++) {
        add_kind(&batch, &harm, kind, SIM_HARM_DELAYED_RUNS);
    }
    run_batch(&batch);
    set_overall(&harm, options->scenario);
    return harm;
}

/* `more` has the paired differences, and `than` is the mean that they add to. */
static bool is_clear_rise(const double *more, uint32_t runs, double than)
{
    if (runs < 2) {
        return false;
    }
    struct stats_interval rise = stats_mean(more, runs, TWO_SIDED);
    return rise.low > 0 && measure_matters(MEASURE_HARMED, rise.value, than);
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
    return is_clear_rise(more, runs, than->mean[kind]);
}

double sim_harm_past_canaries(const struct sim_harm *harm, enum scenario_bad_kind kind)
{
    double sum = 0;
    for (uint32_t i = 0; i < harm->runs[kind]; i++) {
        sum += harm->past_canaries[kind][i];
    }
    return harm->runs[kind] > 0 ? sum / harm->runs[kind] : NAN;
}

bool sim_harm_is_worse_past_canaries(const struct sim_harm *harm, const struct sim_harm *than,
                                     enum scenario_bad_kind kind, bool net)
{
    uint32_t runs = MIN(harm->runs[kind], than->runs[kind]);
    double saved = net ? fmax(0, than->mean[kind] - harm->mean[kind]) : 0;
    double more[SIM_HARM_KIND_RUNS];
    for (uint32_t i = 0; i < runs; i++) {
        more[i] = (double)harm->past_canaries[kind][i] - than->past_canaries[kind][i] - saved;
    }
    return is_clear_rise(more, runs, sim_harm_past_canaries(than, kind));
}

char *sim_harm_describe_past_canaries(const struct sim_harm *harm, const struct sim_harm *than,
                                      enum scenario_bad_kind kind)
{
    return xasprintf("an update that %s but spares the canaries harms %.1f nodes instead of %.1f",
                     scenario_bad_phrases[kind], sim_harm_past_canaries(harm, kind),
                     sim_harm_past_canaries(than, kind));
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

char *sim_harm_screen(const struct sim_estimate_options *options, const struct sim_harm *than,
                      uint32_t allowed, bool *ret_past_canaries)
{
    char *why = NULL;
    for (enum scenario_bad_kind kind = 0; why == NULL && kind < BAD_KINDS; kind++) {
        struct sim_harm harm = {0}; /* so the other kinds are no worse */
        struct batch batch = {.options = options};
        add_kind(&batch, &harm, kind, SIM_HARM_KIND_RUNS);
        run_batch(&batch);
        if (kind != BAD_CRASHES || (harm.mean[kind] > fmax(than->mean[kind], allowed) &&
                                    sim_harm_is_clearly_worse(&harm, than, kind))) {
            why = sim_harm_describe_worse(&harm, than, allowed);
        }
        *ret_past_canaries = why == NULL && allowed == 0 && sim_harm_tries_past_canaries(kind) &&
                             sim_harm_is_worse_past_canaries(&harm, than, kind, true);
        why = *ret_past_canaries ? sim_harm_describe_past_canaries(&harm, than, kind) : why;
    }
    return why;
}
