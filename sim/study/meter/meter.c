/* See meter.h. */
#include "sim/study/meter/meter.h"

#include "core/auto_rollback.h"
#include "core/util/alloc.h"
#include "sim/run/expect.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>
#include <sys/param.h>

#define MSEC 1000000 /* ns */

/* The events with which a fault begins. */
static const bool begins_fault[SIM_EVENTS] = {
#define BEGINS(kind, event, ...) [SIM_##event] = true,
#define ENDS(...)
#include "scenarios/format/faults.def"
};

/* The events with which the run disturbs the cluster. */
static const bool disturbs[SIM_EVENTS] = {
    [SIM_SUSPENDED] = true, [SIM_INSTALLING] = true, [SIM_RESTARTING] = true};

void sim_meter_init(struct sim_meter *ret, const struct scenario *scenario, bool with_costs)
{
    *ret = (struct sim_meter){
        .scenario = scenario,
        .nodes = {.nodes = xcalloc(scenario->node_count, sizeof *ret->nodes.nodes)},
        .quorum = {.since = SIM_NEVER},
        .started_at = SIM_NEVER,
        .services = xcalloc(scenario->service_count, sizeof *ret->services),
        .costs = with_costs ? cost_meter_new(scenario) : NULL};
}

void sim_meter_copy(struct sim_meter *ret, const struct sim_meter *from)
{
    const struct scenario *scenario = from->scenario;
    assert(from->costs == NULL);
    *ret = *from;
    ret->nodes.nodes = xmemdup(from->nodes.nodes, scenario->node_count, sizeof *ret->nodes.nodes);
    ret->services = xmemdup(from->services, scenario->service_count, sizeof *ret->services);
}

void sim_meter_clear(struct sim_meter *meter)
{
    free(meter->nodes.nodes);
    free(meter->services);
    cost_meter_free(meter->costs);
}

void sim_meter_begin(struct sim_meter *meter, const struct sim_world *world)
{
    const struct scenario *scenario = meter->scenario;
    struct sim_best best;
    meter->begun = true;
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        service_meter_poll(&meter->services[i], world, i, false);
    }
    for (uint32_t i = 0; meter->inherited && i < scenario->node_count; i++) {
        struct sim_node_truth state;
        sim_world_node(world, i, &state);
        meter->nodes.down_before += scenario->nodes[i].online && state.power != SIM_ON;
    }
    sim_world_best(world, &best);
    meter->quorum.lost_before = meter->inherited && !best.quorate;
}

void sim_meter_first_wait(struct sim_meter *meter, const struct sim_world *world, bool begins)
{
    if (begins && meter->started_at == sim_world_now(world)) { /* nothing is measured yet */
        meter->begun = false;
        meter->nodes.down_before = 0;
        memset(meter->services, 0, meter->scenario->service_count * sizeof *meter->services);
        if (meter->costs != NULL) {
            cost_meter_postpone(meter->costs);
        }
    } else if (!begins && !meter->begun) {
        sim_meter_begin(meter, world);
        if (meter->costs != NULL) {
            cost_meter_begin(meter->costs, world);
        }
    }
}

static void track_quorum(struct sim_meter *meter, const struct sim_event *event)
{
    struct quorum_meter *quorum = &meter->quorum;
    if (event->kind == SIM_QUORUM_LOST && meter->inherited) {
        quorum->lost_before = true;
    } else if (event->kind == SIM_QUORUM_LOST && quorum->since == SIM_NEVER) {
        quorum->since = event->at;
        quorum->losses++;
        quorum->losses_in_run += !meter->run_is_over;
    } else if (event->kind == SIM_QUORUM_BACK && quorum->since != SIM_NEVER) {
        quorum->total += event->at - quorum->since;
        quorum->since = SIM_NEVER;
    }
}

/* Counts the replicas that have so far been promoted while they were outdated. */
static uint32_t count_outdated_promotions(const struct sim_meter *meter,
                                          const struct sim_world *world)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < meter->scenario->role_count; i++) {
        struct sim_role_truth role;
        sim_world_role(world, i, &role);
        count += role.promoted_lagging;
    }
    return count;
}

static uint32_t count_losses(const struct sim_meter *meter, const struct sim_world *world)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < meter->scenario->service_count; i++) {
        count += sim_world_losses(world, i);
    }
    return count;
}

void sim_meter_event(struct sim_meter *meter, const struct sim_world *world,
                     const struct sim_event *event)
{
    if (meter->costs != NULL && !meter->run_is_over) {
        cost_meter_event(meter->costs, world, event);
    }
    if (event->kind == SIM_PLACEMENT_GUESSED) {
        meter->guessed = true;
        meter->guessed_out = MAX(meter->guessed_out, event->value);
    }
    if (!meter->begun) {
        meter->inherited |= begins_fault[event->kind];
        if (event->kind == SIM_COORDINATOR_STARTED) {
            meter->started_at = event->at;
            sim_meter_begin(meter, world);
        }
        return;
    }
    if (meter->inherited && (begins_fault[event->kind] || disturbs[event->kind])) {
        meter->inherited = false;
        meter->inherited_promotions = count_outdated_promotions(meter, world);
        meter->inherited_losses = count_losses(meter, world);
    }
    if (event->kind == SIM_SERVICE_CHANGED) {
        service_meter_poll(&meter->services[event->value], world, event->value, meter->inherited);
    }
    track_quorum(meter, event);
    node_meter_event(&meter->nodes, world, event, meter->run_is_over);
}

void sim_meter_record(struct sim_meter *meter, const struct cau_plan *plan,
                      const struct cau_record *record)
{
    if (!cau_auto_rollback_is(&plan->policy)) {
        node_meter_record(&meter->nodes, record);
    } else if (record->type == CAU_REC_UPDATE_INSTALL_RESULT) {
        meter->nodes.nodes[record->node].patched = false; /* other results stay the update's */
    }
    if (meter->costs != NULL) {
        cost_meter_record(meter->costs, plan, record);
    }
}

void sim_meter_run_over(struct sim_meter *meter, const struct sim_world *world)
{
    if (!meter->begun) { /* no coordinator could start */
        sim_meter_begin(meter, world);
    }
    meter->run_is_over = true;
    meter->run_end = sim_world_now(world);
    meter->outlasts_trace = sim_world_trace_has_ended(world);
    for (uint32_t i = 0; i < meter->scenario->service_count; i++) {
        meter->services[i].down_at_run_end = meter->services[i].down;
    }
}

void sim_meter_end(struct sim_meter *meter, const struct sim_world *world, sim_nsec end)
{
    meter->stale_service = sim_world_stale_promotion(world);
    meter->writes_lost = !meter->inherited && count_losses(meter, world) > meter->inherited_losses;
    meter->lost_only_lag = meter->writes_lost &&
                           count_outdated_promotions(meter, world) == meter->inherited_promotions;
    meter->fencing_failed = sim_world_fencing_has_failed(world);
    meter->end = end;
    node_meter_end(&meter->nodes, world);
    for (uint32_t i = 0; i < meter->scenario->service_count; i++) {
        service_meter_end(&meter->services[i], end);
    }
}

static enum result_outcome ending_of(const struct sim_outcome *outcome,
                                     const struct sim_outcome_coordinator *last)
{
    static const enum result_outcome endings[] = {
        [CAU_STATUS_SUCCEEDED] = RESULT_SUCCEEDED,
        [CAU_STATUS_PARTIALLY_FAILED] = RESULT_PARTIALLY_FAILED,
        [CAU_STATUS_FAILED] = RESULT_FAILED,
        [CAU_STATUS_CANCELED] = RESULT_CANCELED,
    };
    if (!last->ended || outcome->did_not_end) {
        return RESULT_NOT_ENDED;
    }
    return last->status.touched ? endings[last->status.status] : RESULT_REFUSED;
}

/* Fills the columns that the outcome has by itself. */
static void read_outcome(const struct sim_outcome *outcome, struct result *ret)
{
    const struct sim_outcome_coordinator *last = &outcome->coordinators[sim_principal(outcome)];
    const struct sim_outcome_coordinator *closing = &outcome->coordinators[sim_closing(outcome)];
    sim_nsec begin = SIM_NEVER;
    ret->of[RESULT_OUTCOME] = ending_of(outcome, last);
    ret->of[RESULT_NODES_FAILED] = last->status.nodes_failed;
    ret->of[RESULT_RESTARTS] = outcome->restart_count;
    ret->of[RESULT_LEFT_SUSPENDED] = (closing->status.notes & CAU_NOTE_LEFT_SUSPENDED) != 0;
    ret->of[RESULT_TURNS] = ret->of[RESULT_FAULTS] = 0;
    for (uint32_t i = 0; i < outcome->coordinator_count; i++) {
        begin = MIN(begin, outcome->coordinators[i].started_at);
        ret->of[RESULT_TURNS] += (int64_t)outcome->coordinators[i].turns;
    }
    for (uint32_t i = 0; i < outcome->fault_count; i++) {
        ret->of[RESULT_FAULTS] += outcome->faults[i];
    }
    if (ret->of[RESULT_OUTCOME] != RESULT_NOT_ENDED) {
        ret->of[RESULT_LENGTH] = (closing->ended_at - begin) / MSEC;
    }
    ret->took_node_out = outcome->suspend_count > 0 || outcome->restart_count > 0;
    ret->hides_failure = sim_hidden_failures(outcome) > 0;
}

/* A limit on failed or lost nodes only counts them. If they were merely too slow, their timeout is
 * the reason for which the run was aborted. */
static enum cau_reason find_stop_reason(const struct sim_meter *meter, enum cau_reason why)
{
    enum cau_reason timeout =
        sim_is_limit_exceeded(why)
            ? node_meter_find_timeout(&meter->nodes, meter->scenario->node_count)
            : CAU_WHY_NONE;
    return timeout != CAU_WHY_NONE ? timeout : why;
}

void sim_meter_read(struct sim_meter *meter, const struct sim_outcome *outcome, struct result *ret)
{
    const struct scenario *scenario = meter->scenario;
    const struct quorum_meter *quorum = &meter->quorum;
    uint8_t why = outcome->coordinators[sim_principal(outcome)].status.why;
    memset(ret, 0, sizeof *ret);
    for (size_t i = 0; i < RESULT_COLUMNS; i++) {
        ret->of[i] = RESULT_NONE;
    }
    read_outcome(outcome, ret);
    for (uint32_t i = 0; i < outcome->fault_count; i++) {
        ret->missed_faults |= (uint64_t)(outcome->faults[i] == 0) << result_fault_bit(i);
    }
    node_meter_read(&meter->nodes, scenario,
                    ret->of[RESULT_OUTCOME] == RESULT_FAILED && !sim_is_limit_exceeded(why), ret);
    ret->of[RESULT_STOP_REASON] =
        isinf(result_through(ret)) ? find_stop_reason(meter, why) : CAU_WHY_NONE;
    ret->of[RESULT_PAST_TRACE] = meter->outlasts_trace;
    service_meter_read(meter->services, scenario->service_count, ret);
    ret->of[RESULT_WRITES_LOST] = meter->writes_lost;
    ret->lost_only_lag = meter->lost_only_lag;
    ret->of[RESULT_QUORUM_LOSSES] = quorum->losses;
    ret->of[RESULT_NO_QUORUM] =
        (quorum->total + (quorum->since != SIM_NEVER ? meter->end - quorum->since : 0)) / MSEC;
    ret->of[RESULT_NO_QUORUM_BEFORE] = quorum->lost_before;
    if (meter->guessed_out > 0 && scenario_placement_is_unasked(scenario, meter->guessed_out)) {
        ret->unasked_out = meter->guessed_out;
    }
    if (meter->costs != NULL) {
        cost_meter_read(meter->costs, &meter->nodes, outcome, ret);
    }
}
