/* See worst.h. */
#include "sim/study/verify/worst.h"

#include "core/util/owned.h"
#include "core/util/units.h"
#include "sim/study/forecast.h"
#include "sim/study/verify/coverage.h"
#include "sim/study/verify/describe.h"

#include <sys/param.h>

#define PROBE_RUNS 200u /* in each timing, for a first guess at the longest durations */

static struct sim_evidence evidence_of(const struct verify_timings *timings, uint32_t index,
                                       uint32_t *ret_nodes_out)
{
    const struct sim_requirement *requirement = &timings->search.requirements[index];
    const struct scenario *scenario = &timings->search.space->base.scenario;
    bool needs_durations = false;
    *ret_nodes_out = 0;
    for (uint32_t i = 0; i < timings->count; i++) {
        const struct verify_pass *pass = &timings->passes[i];
        *ret_nodes_out = MAX(*ret_nodes_out, pass->findings->guessed_out[index]);
        needs_durations |= pass->space.base.timing.kind == SIM_TIMING_UNMEASURED &&
                           pass->findings->extremes[index].value > requirement->limit;
    }
    return (struct sim_evidence){
        .took_node_out = timings->search.space->judge.planned.took_node_out,
        .ends_early =
            requirement->quantity == SIM_DURATION && timings->search.space->judge.planned.aborted,
        .about_quorum = requirement->quantity == SIM_NO_QUORUM,
        .needs_fencing = requirement->quantity == SIM_DOWNTIME &&
                         (timings->search.space->catalog.kinds & verify_kinds_without_run()) != 0,
        .guessed_placements =
            *ret_nodes_out > 0 && scenario_placement_is_unasked(scenario, *ret_nodes_out),
        .fails_at_timeouts = needs_durations};
}

static bool overlap_costs_quorum(const struct verify_timings *timings)
{
    for (uint32_t i = 0; i < timings->count; i++) {
        const struct verify_pass *pass = &timings->passes[i];
        if (sim_timing_is_for_quorum(pass->space.base.timing) &&
            pass->findings->by_harm[1][VERIFY_QUORUM] > 0) {
            return true;
        }
    }
    return false;
}

static bool lacks_update_times(const struct scenario *scenario)
{
    return sim_is_unmeasured(scenario, SIM_FOR_RESTARTS) ||
           sim_is_unmeasured(scenario, SIM_FOR_INSTALLS);
}

struct probe {
    const struct verify_timings *timings;
    uint32_t index; /* of the requirement */
};

/* Repeats the search for one requirement. A search that cannot be run shows nothing. */
static bool holds_in(void *ctx, const struct scenario *view, bool thorough)
{
    const struct probe *probe = ctx;
    const struct verify_search *first = &probe->timings->search;
    const struct sim_requirement *requirement = &first->requirements[probe->index];
    uint32_t faults =
        thorough ? MIN(first->faults, verify_required_faults(first, probe->index)) : 1;
    const struct verify_search search = {.faults = faults,
                                         .budget = first->budget,
                                         .jobs = first->jobs,
                                         .requirements = requirement,
                                         .requirement_count = 1,
                                         .required_faults = faults,
                                         .stop = first->stop};
    struct verify_space_options options = probe->timings->options;
    if (!thorough) {
        options.singles_max = PROBE_RUNS;
        options.complete = 0;
    }
    CAU_AT_END(verify_timings_done) struct verify_timings timings;
    CAU_OWNED char *why = NULL;
    bool holds = verify_timings_init(&timings, view, &options, &search, &why) &&
                 verify_timings_run(&timings, &why) == 0;
    for (uint32_t i = 0; holds && i < timings.count; i++) {
        holds = timings.passes[i].findings->extremes[0].value <= requirement->limit;
    }
    return holds;
}

/* Could another coordinator of the scenario continue the run of one that dies with its node? */
static bool has_successor(const struct scenario *scenario)
{
    for (uint32_t i = 1; i < scenario->coordinator_count; i++) {
        const struct scenario_coordinator *other = &scenario->coordinators[i];
        if (other->resumes || other->takeover != CAU_TAKEOVER_REFUSE) {
            return true;
        }
    }
    return false;
}

/* The search ends a run whose coordinator dies with its node. A successor could repair the harm of
 * that, or go on and cause more, so only a violation that does not depend on it is certain. */
static bool needs_successor(const struct verify_timings *timings,
                            const struct verify_case *violation)
{
    bool is_certain = violation != NULL && (!violation->result.orphaned ||
                                            violation->measure->quantity == SIM_NO_QUORUM);
    return !is_certain && timings->scenario->coordinators[0].node != CAU_NO_NODE &&
           has_successor(timings->scenario);
}

static void append_ignored_constraints(struct cau_text *text, const struct scenario *scenario,
                                       uint32_t service)
{
    STRV ids = {0};
    verify_list_ignored_constraints(scenario, service, &ids);
    if (ids.count > 0) {
        CAU_OWNED char *list = strv_join(&ids, ", ");
        cau_text_printf(text, "; after a failed operation, ignoring the constraint%s %s",
                        ids.count == 1 ? "" : "s", list);
    }
}

/* Returns where the figures end and the conditions begin. */
static size_t describe_no_violation(struct cau_text *text, const struct verify_worst *worst,
                                    uint32_t index)
{
    const struct verify_search *search = &worst->timings.search;
    enum sim_quantity quantity = search->requirements[index].quantity;
    int64_t value = 0; /* with unmeasured durations at their timeouts */
    for (uint32_t i = 0; i < worst->timings.count; i++) {
        value = MAX(value, worst->timings.passes[i].findings->extremes[index].value);
    }
    char span[CAU_UNIT_MAX];
    cau_text_say(text, verify_required_faults(search, index) > 1
                           ? "holds in every run that was tried"
                           : "holds for every single fault that was tried");
    if ((quantity == SIM_DOWNTIME || quantity == SIM_DURATION) && value > 0) {
        cau_text_printf(text, " (at most %s)", forecast_span(value, span));
    }
    size_t conditions_at = text->size;
    const struct scenario *scenario = &search->space->base.scenario;
    if (scenario_has_fence_needs(scenario, FENCE_NEEDS_UNSTATED)) {
        cau_text_say(text, ", if fencing works");
    }
    if (search->space->judge.planned.status != CAU_STATUS_SUCCEEDED) {
        cau_text_say(text, ", but the run does not succeed even without a fault");
    } else if (quantity == SIM_DOWNTIME && overlap_costs_quorum(&worst->timings)) {
        cau_text_say(text, ", but a fault can cost quorum for as long as a restart takes");
    }
    for (uint32_t i = 0; quantity == SIM_DOWNTIME && i < scenario->service_count; i++) {
        const struct scenario_service *service = &scenario->services[i];
        if (service->promotable && service->promoted_count == 0) {
            cau_text_printf(text, "; %s has no primary, so any replica counts as up",
                            service->name);
        }
    }
    if (quantity == SIM_DOWNTIME) {
        append_ignored_constraints(text, scenario, search->requirements[index].service);
    }
    sim_append_given_durations(text, "; with the given durations", worst->timings.scenario);
    sim_append_ignored_options(text, "; ignoring ", scenario);
    if (scenario->captured && scenario->note != NULL && *scenario->note != '\0') {
        cau_text_say(text, "; under the capture's assumptions");
    }
    return conditions_at;
}

/* Does a limit on downtime fail by a fault that the update has not caused, in a search whose
 * kinds the user has not chosen? */
static bool is_outage_by_accident(const struct verify_timings *timings,
                                  const struct verify_case *violation)
{
    const struct verify_placement *placement = &violation->result.placement;
    bool by_accident = false;
    for (uint32_t i = 0; i < placement->count; i++) {
        by_accident |= !(VERIFY_UPDATE_KINDS >> placement->faults[i].kind & 1);
    }
    return by_accident && violation->measure->quantity == SIM_DOWNTIME &&
           timings->options.kinds == VERIFY_ALL_KINDS;
}

static struct sim_judgement judge(const struct verify_worst *worst, uint32_t index,
                                  struct sim_subject subject)
{
    const struct scenario *scenario = &worst->timings.search.space->base.scenario;
    const struct verify_case *violation = verify_violation(&worst->cases, index);
    struct sim_gap gap = {0};
    gap.missing = sim_find_missing(scenario, evidence_of(&worst->timings, index, &gap.nodes_out));
    bool violated = violation != NULL;
    if (needs_successor(&worst->timings, violation)) {
        violated = false;
        gap.missing = SIM_MISSING_SUCCESSOR;
    } else if (violated && violation->measure->quantity == SIM_DURATION &&
               lacks_update_times(scenario)) {
        violated = false;
        gap.missing = SIM_MISSING_DURATIONS;
    }
    if (!violated && gap.missing == SIM_MISSING_DURATIONS && !worst->timings.options.permanent) {
        gap.tolerance = sim_find_tolerance(worst->timings.scenario, holds_in,
                                           &(struct probe){&worst->timings, index});
        violated = violation != NULL && !gap.tolerance.holds; /* however short they are */
    }
    CAU_TEXT(detail);
    size_t conditions_at = 0;
    if (violation != NULL) {
        verify_describe_case(&detail, scenario, violation);
        if (violated && is_outage_by_accident(&worst->timings, violation)) {
            cau_text_say(
                &detail,
                "; for the update's own faults, use `verify --fault-kinds " VERIFY_UPDATE_KINDS_WORD
                "`");
        }
    } else if (worst->defect) {
        cau_text_say(&detail, "a fault reveals a bug in Caucus");
    } else if (gap.missing != SIM_MISSING_NOTHING) {
        cau_text_say(&detail, "no violation was found");
    } else {
        conditions_at = describe_no_violation(&detail, worst, index);
    }
    struct sim_judgement judgement =
        sim_judge_evidence(violated, !worst->defect, detail.data, gap, scenario, subject);
    judgement.conditions_at = conditions_at;
    return judgement;
}

int verify_worst_conclude(struct verify_worst *worst, struct sim_subject subject, char **reterr_why)
{
    int rc = verify_cases_make(&worst->timings, &worst->cases, reterr_why);
    if (rc != 0) {
        return rc;
    }
    for (uint32_t i = 0; i < worst->cases.count; i++) {
        worst->defect |= worst->cases.list[i].result.harm == VERIFY_DEFECT;
    }
    for (uint32_t i = 0; i < worst->timings.search.requirement_count; i++) {
        worst->judgements[i] = judge(worst, i, subject);
        if (worst->judgements[i].verdict == SIM_PASS) {
            verify_list_uncovered(worst->timings.search.space, &worst->judgements[i].not_covered);
        }
    }
    return 0;
}

int verify_worst_search(struct verify_worst *ret, const struct scenario *scenario,
                        const struct verify_space_options *options,
                        const struct verify_search *search, struct sim_subject subject,
                        char **reterr_why)
{
    *ret = (struct verify_worst){0};
    if (!verify_timings_init(&ret->timings, scenario, options, search, reterr_why) ||
        verify_timings_run(&ret->timings, reterr_why) != 0) {
        return -1;
    }
    return verify_worst_conclude(ret, subject, reterr_why);
}

void verify_worst_done(struct verify_worst *worst)
{
    for (uint32_t i = 0; i < SIM_REQUIREMENTS_MAX; i++) {
        sim_judgement_clear(&worst->judgements[i]);
    }
    free(worst->cases.list);
    verify_timings_done(&worst->timings);
}
