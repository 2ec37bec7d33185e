/* See judge.h. */
#include "sim/study/verify/judge.h"

#include "core/util/alloc.h"
#include "sim/study/forecast_services.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Differences of downtime up to this are put down to timing. */
#define SLACK (30 * VERIFY_SECOND)

const char *const verify_harm_words[VERIFY_HARMS] = {
    "None",   "RunIncomplete", "NodesLeftOut",   "OutageAnyway", "QuorumLostAnyway",
    "Outage", "QuorumLost",    "StalePromotion", "Defect"};

/* a - b, but not below 0, where SIM_NEVER is infinite. */
static sim_nsec excess(sim_nsec a, sim_nsec b)
{
    return a <= b ? 0 : a == SIM_NEVER ? SIM_NEVER : a - b;
}

static void run_idle(const struct verify_judge *judge, const struct verify_placement *placement,
                     struct verify_measures *ret)
{
    struct verify_variant variant;
    struct verify_trial trial;
    char *why = NULL;
    verify_variant_init(&variant, judge->base, placement, VERIFY_NO_RUN);
    if (!verify_trial_begin(&trial, &variant.scenario, judge->seed, &why)) {
        abort(); /* the same options have been accepted for the run without faults */
    }
    verify_trial_finish(&trial, ret);
    verify_variant_done(&variant);
}

/* Records what the loss of a node costs without a run. Returns whether its fencing failed. */
static bool measure_failover(struct verify_judge *judge, uint32_t node, enum verify_kind kind)
{
    const struct verify_placement loss = {.faults = {{.when = {.at = VERIFY_SECOND},
                                                      .lasts = SIM_NEVER,
                                                      .target = node,
                                                      .kind = (uint8_t)kind}},
                                          .count = 1};
    struct verify_measures idle;
    run_idle(judge, &loss, &idle);
    for (uint32_t i = 0; i < judge->base->scenario.service_count; i++) {
        if (idle.unfenced) { /* the wait for a person is no ordinary failover, even if it ends */
            judge->needs_person |= idle.down[i] == SIM_NEVER;
        } else if (idle.down[i] != SIM_NEVER && idle.down[i] > judge->failover[i]) {
            judge->failover[i] = idle.down[i];
        }
    }
    free(idle.down);
    return idle.unfenced;
}

void verify_judge_init(struct verify_judge *ret, const struct verify_base *base, uint64_t seed,
                       const struct verify_measures *planned)
{
    const struct scenario *scenario = &base->scenario;
    *ret =
        (struct verify_judge){.base = base,
                              .seed = seed,
                              .planned = *planned,
                              .failover = xcalloc(scenario->service_count, sizeof *ret->failover)};
    run_idle(ret, &(struct verify_placement){0}, &ret->nothing);
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        if (measure_failover(ret, node, VERIFY_CRASH)) {
            measure_failover(ret, node, VERIFY_HANG); /* a management board can fence that */
        }
    }
    /* A failover may include a second detection; see verify_rejoining_cut. */
    for (uint32_t i = 0; scenario->fencing && i < scenario->service_count; i++) {
        ret->failover[i] += ret->failover[i] > 0 ? scenario->detection : 0;
    }
}

void verify_judge_done(struct verify_judge *judge)
{
    free(judge->planned.down);
    free(judge->nothing.down);
    free(judge->failover);
}

void verify_judge_idle(const struct verify_judge *judge, const struct verify_placement *placement,
                       struct verify_measures *idle)
{
    bool any = false;
    if (idle->down != NULL) {
        return;
    }
    for (uint32_t i = 0; i < placement->count; i++) {
        any |= !verify_kinds[placement->faults[i].kind].needs_run;
    }
    if (any) {
        run_idle(judge, placement, idle);
    } else {
        *idle = judge->nothing;
        idle->down = xmemdup(idle->down, judge->base->scenario.service_count, sizeof *idle->down);
    }
}

uint32_t verify_longest_down(const struct scenario *scenario,
                             const struct verify_measures *measures)
{
    const sim_nsec *down = measures->down;
    uint32_t longest = 0;
    for (uint32_t i = 1; i < scenario->service_count; i++) {
        if (down[i] > down[longest] ||
            (down[i] == down[longest] && forecast_matters_more(scenario, i, longest))) {
            longest = i;
        }
    }
    return longest;
}

/* Of the services that are down for longer than the run, and a failover or `idle` (may be NULL),
 * account for, the one with the most avoidable downtime; service_count if there is none. */
static uint32_t worst_service(const struct verify_judge *judge,
                              const struct verify_measures *measures,
                              const struct verify_measures *idle)
{
    const struct scenario *scenario = &judge->base->scenario;
    uint32_t worst = scenario->service_count;
    sim_nsec most = SLACK;
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        sim_nsec usual = judge->failover[i];
        usual = idle != NULL && idle->down[i] > usual ? idle->down[i] : usual;
        if (excess(excess(measures->down[i], judge->planned.down[i]), usual) <= SLACK) {
            continue;
        }
        sim_nsec more = excess(measures->down[i], excess(usual, judge->failover[i]));
        if (more > most || (more == most && worst < scenario->service_count &&
                            forecast_matters_more(scenario, i, worst))) {
            worst = i;
            most = more;
        }
    }
    return worst;
}

/* "at 12.000 s: S2: ..." */
static void parse_rule(const char *violation, struct verify_result *ret)
{
    const char *rule = strstr(violation, ": ");
    rule = rule != NULL ? rule + 2 : violation;
    snprintf(ret->rule, sizeof ret->rule, "%.*s", (int)strcspn(rule, ": "), rule);
}

static enum verify_harm blame(const struct verify_judge *judge,
                              const struct verify_measures *measures,
                              const struct verify_measures *idle, struct verify_result *result)
{
    uint32_t none = judge->base->scenario.service_count;
    result->by_weak_fencing = judge->needs_person && measures->unfenced && idle->unfenced;
    uint32_t by_run = result->by_weak_fencing ? none : worst_service(judge, measures, idle);
    sim_nsec no_quorum = excess(measures->no_quorum, judge->planned.no_quorum);
    result->service = by_run < none ? by_run : result->service;
    if (measures->stale && !idle->stale && sim_timing_is_realistic(result->timing)) {
        return VERIFY_STALE;
    }
    if (excess(no_quorum, idle->no_quorum) > (idle->no_quorum > 0 ? SLACK : 0)) {
        return VERIFY_QUORUM;
    }
    if (by_run < none) {
        return VERIFY_OUTAGE;
    }
    if (no_quorum > 0) {
        return VERIFY_QUORUM_ANYWAY;
    }
    if (worst_service(judge, measures, NULL) < none) {
        return VERIFY_OUTAGE_ANYWAY;
    }
    uint32_t taken = idle->out + judge->planned.out;
    for (uint32_t i = 0; i < result->placement.count; i++) {
        taken += result->placement.faults[i].kind == VERIFY_NO_RETURN;
    }
    return measures->out > taken ? VERIFY_LEFT_OUT : VERIFY_HARMLESS;
}

static struct verify_cost cost_of(const struct scenario *scenario,
                                  const struct verify_measures *measures, uint32_t service)
{
    uint32_t lost = 0;
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        lost += measures->down[i] == SIM_NEVER;
    }
    return (struct verify_cost){service < scenario->service_count ? measures->down[service] : 0,
                                measures->no_quorum,
                                measures->out,
                                lost,
                                measures->stale_service,
                                measures->stale,
                                measures->unfenced};
}

void verify_result_set_service(const struct scenario *scenario,
                               const struct verify_measures *measures,
                               const struct verify_measures *idle, uint32_t service,
                               struct verify_result *result)
{
    result->service = service;
    result->with_run = cost_of(scenario, measures, service);
    if (idle->down != NULL) {
        result->without_run = cost_of(scenario, idle, service);
    }
    result->services = 0;
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        result->services |=
            (uint64_t)verify_is_about_as_long(measures->down[i], result->with_run.down) << i % 64;
    }
}

void verify_judge(const struct verify_judge *judge, const struct verify_placement *placement,
                  const struct verify_measures *measures, struct verify_measures *idle,
                  struct verify_result *ret)
{
    const struct scenario *scenario = &judge->base->scenario;
    *ret = (struct verify_result){.placement = *placement,
                                  .timing = judge->base->timing,
                                  .service = verify_longest_down(scenario, measures),
                                  .out_node = measures->out_node,
                                  .status = measures->status,
                                  .endless = measures->endless,
                                  .why = measures->why,
                                  .guessed = measures->guessed,
                                  .orphaned = measures->orphaned};
    if (measures->no_quorum > judge->planned.no_quorum || measures->out > judge->planned.out ||
        measures->stale || worst_service(judge, measures, NULL) < scenario->service_count) {
        verify_judge_idle(judge, placement, idle);
        ret->harm = (uint8_t)blame(judge, measures, idle, ret);
    }
    if (ret->harm == VERIFY_HARMLESS && measures->status != CAU_STATUS_SUCCEEDED &&
        measures->status != judge->planned.status) {
        ret->harm = VERIFY_INCOMPLETE;
    }
    if (measures->violation[0] != '\0') {
        ret->harm = VERIFY_DEFECT;
        parse_rule(measures->violation, ret);
    }
    verify_result_set_service(scenario, measures, idle, ret->service, ret);
    if (ret->without_run.down > 0) {
        ret->unavoidable = excess(ret->without_run.down, judge->failover[ret->service]);
    }
}

bool verify_timing_applies(struct sim_timing timing, const struct sim_requirement *requirement)
{
    if (sim_timing_is_for_quorum(timing)) {
        return requirement->quantity == SIM_NO_QUORUM;
    }
    if (requirement->quantity == SIM_DURATION) {
        return !timing.no_deadlines;
    }
    return requirement->quantity == SIM_DOWNTIME || requirement->quantity == SIM_STALE_PROMOTION ||
           sim_timing_is_realistic(timing);
}

int64_t verify_measured(const struct scenario *scenario, const struct sim_requirement *requirement,
                        const struct verify_measures *measures)
{
    if (requirement->quantity == SIM_DURATION) {
        /* A person who stops the run has given up its deadline. */
        bool is_canceled =
            measures->status == CAU_STATUS_CANCELED && measures->why != CAU_WHY_STOP_REQUESTED;
        return measures->orphaned || measures->endless || is_canceled ? SIM_NEVER
                                                                      : measures->length;
    }
    if (requirement->quantity == SIM_STALE_PROMOTION) {
        return measures->stale;
    }
    if (requirement->quantity != SIM_DOWNTIME) {
        return requirement->quantity == SIM_NO_QUORUM ? measures->no_quorum : measures->out;
    }
    uint32_t service = requirement->service != SIM_ANY_SERVICE
                           ? requirement->service
                           : verify_longest_down(scenario, measures);
    return cost_of(scenario, measures, service).down;
}

/* What the run adds, or all of it where the run adds nothing. In whole seconds, so that
 * milliseconds do not decide which case is shown. */
static struct verify_cost weight(const struct verify_result *result)
{
    struct verify_cost cost = result->with_run;
    if (result->harm >= VERIFY_OUTAGE || result->harm == VERIFY_LEFT_OUT) {
        cost.down = excess(cost.down, result->unavoidable);
        cost.no_quorum = excess(cost.no_quorum, result->without_run.no_quorum);
        cost.out = (uint32_t)excess(cost.out, result->without_run.out);
    }
    if (result->by_weak_fencing) {
        cost = verify_happens_anyway(result) ? result->without_run : (struct verify_cost){0};
    }
    cost.down = result->harm == VERIFY_LEFT_OUT ? 0 : cost.down / VERIFY_SECOND;
    cost.no_quorum /= VERIFY_SECOND;
    return cost;
}

static int sign(int64_t a, int64_t b)
{
    return (a > b) - (a < b);
}

int verify_compare(const struct verify_result *a, const struct verify_result *b)
{
    if (a->harm != b->harm || a->harm == VERIFY_DEFECT) {
        return sign(a->harm, b->harm);
    }
    struct verify_cost x = weight(a), y = weight(b);
    return x.down != y.down                     ? sign(x.down, y.down)
           : x.no_quorum != y.no_quorum         ? sign(x.no_quorum, y.no_quorum)
           : x.lost_services != y.lost_services ? sign(x.lost_services, y.lost_services)
                                                : sign(x.out, y.out);
}

bool verify_is_much_worse(const struct verify_result *a, const struct verify_result *b)
{
    if (a->harm != b->harm) {
        return a->harm > b->harm;
    }
    struct verify_cost x = weight(a), y = weight(b);
    return x.down > y.down + y.down / 2 + 60 || x.no_quorum > y.no_quorum + y.no_quorum / 2 + 60 ||
           (a->harm == VERIFY_LEFT_OUT && x.out > y.out);
}
