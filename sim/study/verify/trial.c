/* See trial.h. */
#include "sim/study/verify/trial.h"

#include "core/util/alloc.h"
#include "sim/run/expect.h"
#include "sim/study/measure.h"

#include <stdio.h>
#include <stdlib.h>

#define HOUR   (3600 * VERIFY_SECOND)
#define SETTLE HOUR /* after the run and the faults have ended */

static uint32_t count_absent(const struct scenario *scenario, const struct sim_world *world)
{
    uint32_t absent = 0;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        struct sim_node_truth truth;
        sim_world_node(world, i, &truth);
        absent += !truth.running && scenario->nodes[i].kind == CAU_KIND_MEMBER &&
                  scenario->nodes[i].online;
    }
    return absent;
}

static void on_event(void *ctx, const struct sim_world *world, const struct sim_event *event)
{
    struct verify_trial *trial = ctx;
    service_meter_event(&trial->meter, world, event);
    if (trial->moments.nodes != NULL) {
        trial->moments.absent = count_absent(trial->scenario, world);
    }
    if (event->kind == SIM_QUORUM_LOST && trial->no_quorum_since == SIM_NEVER) {
        trial->no_quorum_since = event->at;
    } else if (event->kind == SIM_QUORUM_BACK && trial->no_quorum_since != SIM_NEVER) {
        trial->no_quorum += event->at - trial->no_quorum_since;
        trial->no_quorum_since = SIM_NEVER;
    } else if (event->kind == SIM_PLACEMENT_GUESSED) {
        trial->guessed = true;
        trial->guessed_out = event->value > trial->guessed_out ? event->value : trial->guessed_out;
    } else if (event->kind == SIM_COORDINATOR_ENDED || event->kind == SIM_COORDINATOR_DIED) {
        trial->halt = trial->coordinator_left = true;
    }
    trial->halt |= trial->turn_ended && !trial->over;
    if (!trial->over) {
        const struct sim_watch *checker = sim_checker_watch(trial->checker);
        checker->event(checker->ctx, world, event);
        verify_moments_event(&trial->moments, event);
    }
}

static void on_operation(void *ctx, const struct sim_world *world, const struct sim_operation *op)
{
    struct verify_trial *trial = ctx;
    if (!trial->over) {
        const struct sim_watch *checker = sim_checker_watch(trial->checker);
        checker->operation(checker->ctx, world, op);
        verify_moments_operation(&trial->moments, op);
    }
}

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct verify_trial *trial = ctx;
    if (!trial->over) {
        const struct sim_watch *checker = sim_checker_watch(trial->checker);
        checker->record(checker->ctx, coordinator, record);
        trial->turn_ended |= record->type == CAU_REC_NODE_RESULT;
        if (sim_record_is_patched(record)) {
            trial->patched[record->node] = true;
        } else if (record->type == CAU_REC_NODE_RESULT) {
            trial->untried |= record->suspended_at == CAU_NEVER &&
                              record->succeeded + record->failed == 0 && !record->details_missing &&
                              !record->revised;
        }
        verify_moments_record(&trial->moments, sim_world_now(sim_play_world(trial->play)), record);
    }
}

bool verify_trial_begin(struct verify_trial *ret, const struct scenario *scenario, uint64_t seed,
                        char **reterr_why)
{
    const struct scenario_coordinator *first = &scenario->coordinators[0];
    const struct sim_run_options options = {
        .scenario = scenario, .seed = seed, .engine = "heap", .watch = &ret->watch, .quiet = true};
    bool has_run = first->start != SIM_NEVER;
    *ret = (struct verify_trial){.watch = {ret, on_event, on_record, &ret->halt, on_operation},
                                 .scenario = scenario,
                                 .checker = has_run ? sim_checker_new(scenario) : NULL,
                                 .patched = xcalloc(scenario->node_count, sizeof(bool)),
                                 .no_quorum_since = SIM_NEVER,

                                 .over = !has_run};
    ret->moments.lead = scenario->detection / 2 / 1000000 * 1000000;
    service_meter_init(&ret->meter, scenario);
    ret->play = sim_play_begin(&options, reterr_why);
    if (ret->play == NULL) {
        verify_trial_drop(ret);
        return false;
    }
    service_meter_start(&ret->meter, sim_play_world(ret->play));
    return true;
}

void verify_trial_copy(struct verify_trial *ret, const struct verify_trial *from)
{
    *ret = *from;
    ret->watch.ctx = ret;
    ret->halt = ret->coordinator_left;
    ret->turn_ended &= !from->halt;
    ret->watch.halt = &ret->halt;
    ret->patched = xmemdup(from->patched, from->scenario->node_count, sizeof(bool));
    ret->checker = sim_checker_copy(from->checker);
    service_meter_copy(&ret->meter, &from->meter);
    ret->play = sim_play_copy(from->play, &ret->watch);
}

void verify_trial_drop(struct verify_trial *trial)
{
    if (trial->play != NULL) {
        sim_play_end(trial->play, NULL);
    }
    if (trial->checker != NULL) {
        sim_checker_free(trial->checker);
    }
    service_meter_clear(&trial->meter);
    free(trial->patched);
}

sim_nsec verify_trial_end_of_faults(const struct verify_trial *trial)
{
    const struct scenario *scenario = trial->scenario;
    sim_nsec now = sim_world_now(sim_play_world(trial->play)), last = now;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        sim_nsec lasts = fault->lasts.a != SIM_NEVER ? fault->lasts.a : fault->repair.a;
        sim_nsec end =
            (fault->when.at != SIM_NEVER ? fault->when.at : now) + (lasts != SIM_NEVER ? lasts : 0);
        last = end > last ? end : last;
    }
    return last;
}

static void measure_nodes(const struct verify_trial *trial, struct verify_measures *ret)
{
    ret->untried = trial->untried;
    for (uint32_t node = 0; node < trial->scenario->node_count; node++) {
        struct sim_node_truth truth;
        sim_world_node(sim_play_world(trial->play), node, &truth);
        ret->unpatched += !trial->patched[node];
        bool in_standby = truth.standby == CAU_STANDBY_OURS;
        if (in_standby || (!truth.running && trial->scenario->nodes[node].online &&
                           trial->scenario->nodes[node].kind == CAU_KIND_MEMBER)) {
            ret->out_node = ret->out++ == 0 || in_standby ? node : ret->out_node;
        }
    }
}

/* Any death of a coordinator outside the cluster is one. */
static bool is_killed_by_fault(const struct scenario *scenario, uint32_t coordinator)
{
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        if (fault->kind == FAULT_COORDINATOR_DEATH && fault->coordinator == coordinator) {
            return true;
        }
    }
    return scenario->coordinators[coordinator].node == CAU_NO_NODE;
}

bool verify_trial_next_turn(struct verify_trial *trial, sim_nsec until)
{
    until = until != SIM_NEVER ? until - trial->shift : SIM_NEVER;
    while (!trial->over && sim_world_now(sim_play_world(trial->play)) < until) {
        trial->over = sim_play_on_until(trial->play, until);
        bool at_turn_end = trial->halt && trial->turn_ended && !trial->over;
        trial->turn_ended &= !trial->halt;
        trial->coordinator_left &= trial->over;
        trial->halt = trial->coordinator_left;
        if (at_turn_end) {
            return true;
        }
    }
    return false;
}

void verify_trial_advance(struct verify_trial *trial, sim_nsec until)
{
    while (verify_trial_next_turn(trial, until)) {
    }
}

void verify_trial_finish(struct verify_trial *trial, struct verify_measures *ret)
{
    const struct scenario *scenario = trial->scenario;
    struct sim_outcome outcome;
    verify_trial_advance(trial, SIM_NEVER);
    bool ended = trial->checker == NULL || trial->halt;
    sim_nsec end = sim_world_now(sim_play_world(trial->play));
    verify_moments_end(&trial->moments, end);
    if (ended) {
        sim_play_until(trial->play, verify_trial_end_of_faults(trial) + SETTLE);
    }
    end += trial->shift;

    *ret = (struct verify_measures){
        .no_quorum = trial->no_quorum_since == SIM_NEVER ? trial->no_quorum : SIM_NEVER,
        .down = xcalloc(scenario->service_count, sizeof *ret->down),
        .end = end,
        .guessed = trial->guessed,
        .guessed_out = trial->guessed_out};
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        const struct service_downtime *service = &trial->meter.services[i];
        ret->down[i] = service->down ? SIM_NEVER : service->total;
    }
    measure_nodes(trial, ret);
    if (trial->checker != NULL) {
        sim_play_end(trial->play, &outcome);
        trial->play = NULL;
        sim_checker_end(trial->checker, &outcome);
        trial->look_backs = sim_checker_look_backs(trial->checker);
        if (sim_checker_violations(trial->checker) > 0) {
            snprintf(ret->violation, sizeof ret->violation, "%s",
                     sim_checker_first(trial->checker));
        }
        const struct sim_outcome_coordinator *last = &outcome.coordinators[sim_principal(&outcome)];
        sim_nsec start = outcome.coordinators[0].started_at;
        ret->length = start < end ? end - start : 0;
        ret->orphaned = last->died && !is_killed_by_fault(scenario, sim_principal(&outcome));
        ret->took_node_out = outcome.suspend_count > 0 || outcome.restart_count > 0;
        ret->status = last->ended ? last->status.status : CAU_STATUS_NONE;
        ret->why = last->ended ? last->status.why : CAU_WHY_NONE;
        ret->untried |= ret->unpatched > 0 && !sim_is_limit_exceeded(ret->why);
        sim_outcome_done(&outcome);
    }
    verify_trial_drop(trial);
}
