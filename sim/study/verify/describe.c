/* See describe.h. */
#include "sim/study/verify/describe.h"

#include "core/util/units.h"
#include "sim/study/forecast.h"

#include <inttypes.h>
#include <stdlib.h>

static void append_duration(struct cau_text *text, sim_nsec duration)
{
    char span[CAU_UNIT_MAX];
    if (duration < VERIFY_SECOND) {
        cau_text_say(text, " for under 1s");
    } else if (duration == SIM_NEVER) {
        cau_text_say(text, " permanently");
    } else {
        cau_text_printf(text, " for %s", forecast_span(duration, span));
    }
}

/* "down for 3m". The simulation cannot tell how long an outage lasts beyond its end. */
static void append_outage(struct cau_text *text, const char *state, sim_nsec duration)
{
    if (duration == SIM_NEVER) {
        cau_text_printf(text, "still %s at the end", state);
    } else {
        cau_text_say(text, state);
        append_duration(text, duration);
    }
}

static void append_moment(struct cau_text *text, const struct scenario *scenario,
                          const struct verify_when *when)
{
    const char *clause = cau_state_text(when->state)->clause;
    if (when->node == CAU_NO_NODE) {
        cau_text_say(text, " as the run begins");
    } else if (when->state == CAU_NODE_RESTARTING && when->restarting > 1) {
        cau_text_printf(text, " while %s and %" PRIu32 " more restart",
                        scenario->nodes[when->node].name, when->restarting - 1);
    } else if (clause != NULL) {
        cau_text_printf(text, " while %s %s", scenario->nodes[when->node].name, clause);
    } else {
        cau_text_printf(text, " %s the update of %s",
                        when->state == CAU_NODE_WAITING ? "before" : "after",
                        scenario->nodes[when->node].name);
    }
}

static void append_update_fault(struct cau_text *text, const struct scenario *scenario,
                                const struct verify_fault *fault)
{
    cau_text_printf(text, "the update \"%s\" ", scenario->updates[fault->target].id);
    if (fault->kind == VERIFY_UPDATE_BREAKS) {
        cau_text_printf(text, "breaks %s", scenario->services[fault->detail].name);
    } else if (fault->kind == VERIFY_UPDATE_KILLS) {
        cau_text_say(text, "leaves nodes unable to boot");
    } else if (fault->kind == VERIFY_UPDATE_CRASHES) {
        cau_text_say(text, "crashes its nodes some time later");
    } else {
        cau_text_say(text, fault->detail == 0 ? "fails to install" : "fails once on each node");
    }
}

static void append_operation_fault(struct cau_text *text, const struct scenario *scenario,
                                   const struct verify_fault *fault)
{
    const struct scenario_service *service = &scenario->services[fault->detail];
    bool is_monitor = fault->kind == VERIFY_FAILED_MONITOR;
    cau_text_printf(text, "the %s of %s", verify_operation_name(fault->kind), service->name);
    if (service->role_count > 1 || !is_monitor) {
        cau_text_printf(text, " on %s", scenario->nodes[fault->target].name);
    }
    cau_text_say(text, is_monitor ? " fails" : " hangs until its timeout");
}

static void append_successor(struct cau_text *text, const struct verify_fault *fault)
{
    char span[CAU_UNIT_MAX];
    if (fault->detail == VERIFY_NOBODY) {
        cau_text_say(text, " and nobody takes over");
    } else if (fault->detail == VERIFY_AFTER_EXPIRY) {
        cau_text_say(text, " and another takes over when the lock has expired");
    } else {
        cau_text_printf(text, " and %s %s later",
                        fault->detail == VERIFY_AT_ONCE ? "another takes over"
                                                        : "is restarted from its journal",
                        forecast_span(fault->lasts, span));
    }
}

static void append_fault(struct cau_text *text, const struct scenario *scenario,
                         const struct verify_fault *fault, bool at_any_time)
{
    static const char *const happens[VERIFY_KINDS] = {
        [VERIFY_CRASH] = " loses power",
        [VERIFY_HANG] = " hangs",
        [VERIFY_ISOLATE] = " is cut off",
        [VERIFY_DISK_FULL] = " has a full disk",
        [VERIFY_NO_RETURN] = " does not come back from its restart",
        [VERIFY_SITE_POWER] = " loses power",
        [VERIFY_SITE_LINK] = " is cut off",
        [VERIFY_WITNESS_LOST] = "the witness fails",
        [VERIFY_COORDINATOR_DEATH] = "the coordinator dies",
        [VERIFY_COORDINATOR_CUT] = "the coordinator is cut off",
        [VERIFY_STOP] = "the run is stopped",
        [VERIFY_STORAGE_DEGRADED] = " has degraded storage"};
    const struct verify_kind_info *kind = &verify_kinds[fault->kind];
    if (kind->cause == VERIFY_BY_UPDATE) {
        append_update_fault(text, scenario, fault);
        return;
    }
    if (verify_fails_operation(fault->kind)) {
        append_operation_fault(text, scenario, fault);
        if (!kind->timeless && !at_any_time) {
            append_moment(text, scenario, &fault->when);
        }
        return;
    }
    if (kind->cause == VERIFY_BY_NODE) {
        cau_text_say(text, scenario->nodes[fault->target].name);
    } else if (kind->cause == VERIFY_BY_SITE) {
        cau_text_printf(text, "site %s", scenario->sites[fault->target].name);
    }
    cau_text_say(text, happens[fault->kind]);
    if (kind->timeless) {
        return;
    }
    if (fault->kind != VERIFY_COORDINATOR_DEATH && fault->kind != VERIFY_STOP) {
        append_duration(text, fault->lasts);
    }
    if (!at_any_time) {
        append_moment(text, scenario, &fault->when);
    }
    if (fault->kind == VERIFY_COORDINATOR_DEATH) {
        append_successor(text, fault);
    }
}

void verify_describe_faults(struct cau_text *text, const struct scenario *scenario,
                            const struct verify_result *result)
{
    const struct verify_placement *placement = &result->placement;
    for (uint32_t i = 0; i < placement->count; i++) {
        cau_text_say(text, i == 0 ? "" : ", and ");
        append_fault(text, scenario, &placement->faults[i], verify_happens_anyway(result));
    }
    cau_text_say(text, placement->count == 0 ? "nothing fails" : "");
    cau_text_say(text, result->with_run.unfenced ? ", and fencing fails" : "");
    if (result->timing.kind == SIM_TIMING_STRAGGLER) {
        cau_text_printf(text, " (%s as straggler)", scenario->nodes[result->timing.node].name);
    } else if (result->timing.kind != SIM_TIMING_TYPICAL) {
        cau_text_printf(text, " (%s timing)", sim_timing_names[result->timing.kind]);
    }
}

/* Before the next of `*left` clauses. */
static void append_joint(struct cau_text *text, uint32_t all, uint32_t *left)
{
    cau_text_say(text, *left == all ? "" : *left == 1 ? " and " : ", ");
    (*left)--;
}

static void append_downtime(struct cau_text *text, const char *service, sim_nsec down)
{
    cau_text_printf(text, "%s %s", service, down > 0 ? "is " : "stays up");
    if (down > 0) {
        append_outage(text, "down", down);
    }
}

static void append_quorum(struct cau_text *text, sim_nsec no_quorum)
{
    cau_text_say(text, no_quorum > 0 ? "quorum is " : "quorum holds");
    if (no_quorum > 0) {
        append_outage(text, "lost", no_quorum);
    }
}

static bool has_unrealistic_length(const struct verify_result *result)
{
    return sim_timing_is_for_quorum(result->timing) && result->with_run.no_quorum != SIM_NEVER;
}

/* Nodes that the fault itself takes away are not worth a clause. */
static bool mentions_nodes(const struct verify_result *result)
{
    return result->with_run.out > result->without_run.out || result->harm == VERIFY_LEFT_OUT;
}

static bool mentions_service(const struct verify_result *result)
{
    return result->with_run.down > 0 && result->harm != VERIFY_LEFT_OUT &&
           !has_unrealistic_length(result);
}

void verify_describe_cost(struct cau_text *text, const struct scenario *scenario,
                          const struct verify_result *result)
{
    const struct verify_cost *cost = &result->with_run;
    uint32_t all = (uint32_t)cost->stale + (cost->no_quorum > 0) + mentions_service(result) +
                   mentions_nodes(result);
    uint32_t left = all;
    if (cost->stale) {
        append_joint(text, all, &left);
        cau_text_printf(text, "an outdated replica of %s is promoted (writes can be lost)",
                        scenario->services[cost->stale_service].name);
    }
    if (cost->no_quorum > 0 && has_unrealistic_length(result)) {
        append_joint(text, all, &left);
        cau_text_say(text, "quorum is lost");
    } else if (cost->no_quorum > 0) {
        append_joint(text, all, &left);
        append_quorum(text, cost->no_quorum);
    }
    if (mentions_service(result)) {
        append_joint(text, all, &left);
        append_downtime(text, scenario->services[result->service].name, cost->down);
    }
    if (mentions_nodes(result)) {
        append_joint(text, all, &left);
        if (cost->out == 1) {
            cau_text_printf(text, "%s is left out of service",
                            scenario->nodes[result->out_node].name);
        } else {
            cau_text_printf(text, "%" PRIu32 " nodes are left out of service", cost->out);
        }
    }
    cau_text_say(text, all == 0 ? "no service is interrupted" : "");
}

void verify_describe_cost_without_run(struct cau_text *text, const struct scenario *scenario,
                                      const struct verify_result *result)
{
    const struct verify_cost *cost = &result->without_run;
    bool quorum = result->with_run.no_quorum > 0 || cost->no_quorum > 0;
    uint32_t all = (uint32_t)quorum + mentions_service(result) + mentions_nodes(result), left = all;
    if (cost->down == 0 && cost->no_quorum == 0 && cost->out == 0) {
        cau_text_say(text, mentions_service(result) && !quorum ? "no interruption" : "no harm");
        return;
    }
    if (quorum) {
        append_joint(text, all, &left);
        append_quorum(text, cost->no_quorum);
    }
    if (mentions_service(result)) {
        append_joint(text, all, &left);
        append_downtime(text, scenario->services[result->service].name, cost->down);
    }
    if (mentions_nodes(result) || all == 0) {
        append_joint(text, all, &left);
        cau_text_printf(text, cost->out > 0 ? "%" PRIu32 : "no", cost->out);
        cau_text_printf(text, " node%s out of service", cost->out == 1 ? " is" : "s are");
    }
}

void verify_describe_case(struct cau_text *text, const struct scenario *scenario,
                          const struct verify_case *one)
{
    if (one->crashed) {
        cau_text_say(text, "the simulation crashes");
    } else if (one->result.harm == VERIFY_DEFECT && one->requirement == UINT32_MAX) {
        cau_text_printf(text, "invariant %s is broken", one->result.rule);
    } else if (one->measure != NULL && one->measure->quantity == SIM_DURATION) {
        char span[CAU_UNIT_MAX];
        if (one->result.why == CAU_WHY_NO_WINDOW) {
            cau_text_say(text, "the run does not finish in any window");
        } else if (one->measured == SIM_NEVER && one->result.status == CAU_STATUS_CANCELED) {
            cau_text_printf(text, "the run is canceled (%s)", cau_word_reason(one->result.why));
        } else if (one->measured == SIM_NEVER) {
            cau_text_say(text, "the run never ends");
        } else {
            cau_text_printf(text, "the run takes %s", forecast_span(one->measured, span));
        }
    } else {
        struct verify_result shown = one->result;
        shown.harm = one->requirement != UINT32_MAX ? VERIFY_OUTAGE : shown.harm;
        verify_describe_cost(text, scenario, &shown);
    }
    cau_text_say(text, " if ");
    verify_describe_faults(text, scenario, &one->result);
    if (one->result.orphaned) {
        cau_text_printf(text, ", because the coordinator dies with %s",
                        scenario->nodes[scenario->coordinators[0].node].name);
    }
}

/* `cost` is one of the result's two. */
static char *effect_cell(const struct scenario *scenario, const struct verify_result *result,
                         const struct verify_cost *cost)
{
    struct cau_text text;
    cau_text_init(&text);
    if (cost->no_quorum > 0 && has_unrealistic_length(result)) {
        cau_text_say(&text, "quorum lost");
    } else if (cost->no_quorum > 0) {
        cau_text_say(&text, "quorum ");
        append_outage(&text, "lost", cost->no_quorum);
    } else if (result->with_run.no_quorum > 0) {
        cau_text_say(&text, "quorum holds");
    }
    if (cost->stale) {
        cau_text_item(&text, "; ", "outdated replica of %s promoted",
                      scenario->services[cost->stale_service].name);
    }
    if (mentions_service(result) && cost->down > 0) {
        cau_text_item(&text, "; ", "%s", scenario->services[result->service].name);
        if (cost->down == SIM_NEVER && cost->lost_services > 1) {
            cau_text_printf(&text, " and %" PRIu32 " more", cost->lost_services - 1);
        }
        cau_text_say(&text, " ");
        append_outage(&text, "down", cost->down);
    }
    if (mentions_nodes(result) && cost->out > 0) {
        cau_text_item(&text, "; ", "%" PRIu32 " node%s out of service", cost->out,
                      cost->out == 1 ? "" : "s");
    }
    if (text.size == 0) {
        cau_text_say(&text, result->harm == VERIFY_LEFT_OUT ? "all in service" : "no outage");
    }
    if (cost == &result->with_run && result->status == CAU_STATUS_FAILED) {
        cau_text_say(&text, "; the run fails");
    } else if (cost == &result->with_run && result->endless) {
        cau_text_say(&text, "; the run never ends");
    }
    return cau_text_take(&text);
}

static char *exposure_cell(const struct verify_case *one)
{
    const struct verify_moments *moments = &one->pass->space.plain.moments;
    sim_nsec exposure = verify_case_exposure(one), all = 0;
    char spans[2][CAU_UNIT_MAX];
    if (exposure == SIM_NEVER) {
        return xstrdup(sim_timing_is_about_restarts(one->result.timing) ? "during restarts" : "-");
    }
    for (uint32_t i = 0; i < moments->count; i++) {
        all += moments->list[i].width;
    }
    return exposure == all ? xstrdup("whole run")
                           : xasprintf("%s of %s",
                                       exposure < VERIFY_SECOND ? "under 1s"
                                                                : forecast_span(exposure, spans[0]),
                                       forecast_span(all, spans[1]));
}

void verify_cells_init(struct verify_cells *ret, const struct verify_case *one)
{
    const struct scenario *scenario = &one->pass->space.base.scenario;
    const struct verify_result *result = &one->result;
    struct cau_text fault;
    cau_text_init(&fault);
    verify_describe_faults(&fault, scenario, result);
    cau_text_say(&fault, result->guessed ? " (placement guessed)" : "");
    *ret = (struct verify_cells){
        cau_text_take(&fault), effect_cell(scenario, result, &result->with_run),
        effect_cell(scenario, result, &result->without_run), exposure_cell(one)};
}

void verify_cells_done(struct verify_cells *cells)
{
    free(cells->fault);
    free(cells->effect);
    free(cells->without_run);
    free(cells->exposure);
}
