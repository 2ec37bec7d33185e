/* See remedy.h. */
#include "sim/study/verify/remedy.h"

#include "core/util/owned.h"
#include "core/util/units.h"
#include "sim/study/forecast.h"

#include <inttypes.h>
#include <sys/param.h>

#define BUDGET 100000u /* of each timing, in placements times nodes */

/* In the order in which they are tried. */
enum option { SPARE_VOTE, CANARY, NO_LOST_NODE, SERIAL, OPTIONS };

/* Changes the policy. Returns the flag for that (malloc'd), or NULL if it cannot help the case. */
static char *apply_option(enum option option, const struct verify_result *result,
                          struct cau_options *options)
{
    struct cau_policy *policy = &options->policy;
    enum verify_kind kind = result->placement.faults[0].kind;
    bool parallel = policy->max_parallel_nodes > 1;
    if (option == SPARE_VOTE && parallel && result->harm == VERIFY_QUORUM) {
        return xasprintf("--min-spare-votes %" PRIu32, ++policy->min_spare_votes);
    }
    if (option == CANARY && (parallel || kind == VERIFY_UPDATE_CRASHES) && policy->canary == 0 &&
        verify_kinds[kind].cause == VERIFY_BY_UPDATE) {
        policy->canary = 1;
        return xstrdup("--canary 1");
    }
    if (option == NO_LOST_NODE && kind == VERIFY_UPDATE_KILLS && policy->max_lost_nodes > 0) {
        policy->max_lost_nodes = 0;
        options->max_lost_nodes_given = true;
        return xstrdup("--max-lost-nodes 0");
    }
    if (option == SERIAL && parallel && result->harm >= VERIFY_OUTAGE) {
        policy->max_parallel_nodes = 1;
        return xstrdup("--max-parallel-nodes 1");
    }
    return NULL;
}

/* What the changed policy achieves against faults like the case's (malloc'd), or NULL. */
static char *describe_gain(const struct verify_timings *changed, const struct verify_result *result)
{
    enum verify_cause cause = verify_kinds[result->placement.faults[0].kind].cause;
    for (uint32_t harm = MAX(result->harm, VERIFY_OUTAGE); harm < VERIFY_DEFECT; harm++) {
        const struct verify_pass *pass = verify_timings_worst_group(changed, harm, cause);
        if (pass != NULL) {
            const struct verify_cost *cost = &pass->findings->groups[0][harm][cause].worst.with_run;
            char span[CAU_UNIT_MAX];
            bool shorter = result->harm == VERIFY_OUTAGE && harm == VERIFY_OUTAGE &&
                           cost->down < result->with_run.down / 2 &&
                           verify_timings_worst_group(changed, VERIFY_QUORUM, cause) == NULL;
            return shorter ? xasprintf("limits the downtime to %s", forecast_span(cost->down, span))
                           : NULL;
        }
    }
    const struct verify_pass *pass = verify_timings_worst_group(changed, result->harm, cause);
    if (pass == NULL) {
        return xstrdup(result->harm == VERIFY_QUORUM ? "avoids this loss of quorum"
                                                     : "avoids this");
    }
    uint32_t out = pass->findings->groups[0][VERIFY_LEFT_OUT][cause].worst.with_run.out;
    return out < result->with_run.out
               ? xasprintf("limits this to %" PRIu32 " node%s", out, out == 1 ? "" : "s")
               : NULL;
}

/* A run that broke an invariant is in no group, so it may hide the harm. */
static bool has_defect(const struct verify_timings *timings)
{
    for (uint32_t i = 0; i < timings->count; i++) {
        if (timings->passes[i].findings->defect_count > 0) {
            return true;
        }
    }
    return false;
}

static void offer(struct verify_case *one, const char *flag, const struct verify_timings *present,
                  const struct verify_timings *changed)
{
    const struct verify_measures *before = &present->search.space->judge.planned;
    const struct verify_measures *after = &changed->search.space->judge.planned;
    CAU_OWNED char *gain = describe_gain(changed, &one->result);
    char spans[2][CAU_UNIT_MAX];
    if (gain == NULL || after->unpatched > before->unpatched || has_defect(changed)) {
        return;
    }
    forecast_span(before->length, spans[0]);
    forecast_span(after->length, spans[1]);
    if (strcmp(spans[0], spans[1]) == 0) {
        snprintf(one->remedy, sizeof one->remedy, "`%s` %s, and the run takes no longer", flag,
                 gain);
    } else {
        snprintf(one->remedy, sizeof one->remedy, "`%s` %s; the run takes %s instead of %s", flag,
                 gain, spans[1], spans[0]);
    }
    one->remedy_simulated = true;
}

static int try_option(const struct verify_timings *timings, struct verify_case *one,
                      enum option option, char **reterr_why)
{
    struct scenario scenario = timings->search.space->base.scenario;
    struct scenario_coordinator coordinator = scenario.coordinators[0];
    CAU_OWNED char *flag = apply_option(option, &one->result, &coordinator.options);
    if (flag == NULL) {
        return 0;
    }
    const struct verify_search search = {.faults = 1, .jobs = timings->search.jobs};
    const struct verify_space_options options = {.seed = timings->search.space->judge.seed,
                                                 .kinds = 1u
                                                          << one->result.placement.faults[0].kind,
                                                 .singles_max = BUDGET / scenario.node_count};
    struct verify_timings changed;
    CAU_OWNED char *conflict = NULL;
    scenario.coordinators = &coordinator;
    scenario.options = coordinator.options;
    if (!verify_timings_init(&changed, &scenario, &options, &search, &conflict)) {
        return 0; /* the option does not fit the others */
    }
    int rc = verify_timings_run(&changed, reterr_why);
    if (rc == 0) {
        offer(one, flag, timings, &changed);
    }
    verify_timings_done(&changed);
    return rc;
}

static const char *quorum_remedy(const struct scenario *scenario, enum verify_cause cause)
{
    bool witness = scenario->quorum.device != CAU_QUORUM_DEVICE_NONE;
    if (cause == VERIFY_BY_WITNESS && scenario->quorum.device == CAU_QUORUM_DEVICE_LMS &&
        scenario->node_count >= 4) {
        return "the witness algorithm ffsplit; with lms, quorum needs every node while the witness "
               "is down";
    }
    if (cause == VERIFY_BY_SITE && (!witness || scenario->witness_site != CAU_NO_NODE)) {
        return "a witness (quorum device) at a site of its own";
    }
    if (cause == VERIFY_BY_SITE) {
        return "more votes outside each site: additional nodes, or the witness algorithm lms";
    }
    return "at least five votes, from nodes and a witness, so that one is left to spare while a "
           "node restarts";
}

static const char *operation_remedy(const struct verify_result *result, enum verify_kind kind)
{
    if (kind == VERIFY_FAILED_PROMOTION || kind == VERIFY_FAILED_DEMOTION) {
        return kind == VERIFY_FAILED_PROMOTION
                   ? "a shorter timeout of that promotion, if the service allows it"
                   : "a shorter timeout of that demotion, if the service allows it";
    }
    if (result->with_run.down == SIM_NEVER || kind == VERIFY_FAILED_MONITOR) {
        return "an on-fail of that operation which lets the cluster recover the service elsewhere";
    }
    return kind == VERIFY_FAILED_STOP ? "a shorter timeout of that stop, if the service allows it"
                                      : "a shorter timeout of that start, if the service allows it";
}

/* A change to the cluster, or a manual step; NULL if none is known. */
static const char *advise(const struct scenario *scenario, const struct verify_result *result)
{
    enum verify_kind kind = result->placement.faults[0].kind;
    enum verify_cause cause = verify_kinds[kind].cause;
    if (cause == VERIFY_BY_COORDINATOR) {
        bool abandoned = result->status == CAU_STATUS_NONE || result->why == CAU_WHY_LOCK_LOST;
        return abandoned ? "continue the run with `caucus continue`" : NULL;
    }
    if (result->harm == VERIFY_STALE) {
        return "an agent that gives a replica its promotion score only when it is in sync";
    }
    if (result->with_run.unfenced && result->with_run.no_quorum == 0) {
        return "a second fence level that works when the first does not, such as SBD";
    }
    if (verify_fails_operation(kind) && result->harm != VERIFY_LEFT_OUT &&
        result->with_run.no_quorum == 0) {
        return operation_remedy(result, kind);
    }
    if (result->harm == VERIFY_QUORUM || result->harm == VERIFY_QUORUM_ANYWAY) {
        return quorum_remedy(scenario, cause);
    }
    if (result->harm == VERIFY_OUTAGE && cause != VERIFY_BY_UPDATE &&
        result->with_run.down == SIM_NEVER) {
        return scenario->services[result->service].promotable
                   ? "an additional replica that stays in sync while the others are updated"
                   : "let the service run on another node or site";
    }
    if (result->harm == VERIFY_OUTAGE_ANYWAY && scenario->patroni.given) {
        return "an additional replica that can be promoted";
    }
    if (result->harm == VERIFY_OUTAGE_ANYWAY) {
        return scenario->fencing ? "let the service run on another node or site"
                                 : "fencing, and another node on which the service can run";
    }
    return NULL;
}

static bool shares_remedy(const struct verify_result *a, const struct verify_result *b)
{
    return a->placement.count == b->placement.count &&
           a->placement.faults[0].kind == b->placement.faults[0].kind && a->harm == b->harm &&
           (a->harm == VERIFY_QUORUM || verify_compare(a, b) == 0);
}

int verify_remedies_find(const struct verify_timings *timings, struct verify_cases *cases,
                         char **reterr_why)
{
    for (uint32_t i = 0; i < cases->count; i++) {
        struct verify_case *one = &cases->list[i];
        const struct verify_result *result = &one->result;
        if (result->placement.count != 1 || result->harm < VERIFY_LEFT_OUT ||
            result->harm == VERIFY_DEFECT) {
            continue;
        }
        const struct verify_case *first = cases->list;
        while (!shares_remedy(&first->result, result)) {
            first++;
        }
        if (first != one) { /* the same search would be repeated */
            memcpy(one->remedy, first->remedy, sizeof one->remedy);
            one->remedy_simulated = first->remedy_simulated;
            continue;
        }
        for (uint32_t option = 0; option < OPTIONS && !one->remedy_simulated; option++) {
            if (try_option(timings, one, option, reterr_why) != 0) {
                return -1;
            }
        }
        const char *advice = advise(&timings->search.space->base.scenario, result);
        if (!one->remedy_simulated && advice != NULL) {
            snprintf(one->remedy, sizeof one->remedy, "%s", advice);
        }
    }
    return 0;
}
