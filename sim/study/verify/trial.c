/* See trial.h. */
#include "sim/study/verify/trial.h"

#include "core/util/alloc.h"
#include "sim/run/expect.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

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
    if (trial->moments.nodes != NULL && trial->scenario->fault_count == 0) {
        trial->moments.absent = count_absent(trial->scenario, world);
    }
    if (!trial->over) {
        trial->halt |= trial->turn_ended;
        verify_moments_event(&trial->moments, event);
    }
}

static void on_operation(void *ctx, const struct sim_world *world, const struct sim_operation *op)
{
    struct verify_trial *trial = ctx;
    (void)world;
    if (!trial->over) {
        verify_moments_operation(&trial->moments, op);
    }
}

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct verify_trial *trial = ctx;
    (void)coordinator;
    trial->lockings += record->type == CAU_REC_ACTIVITY_ID_MAP;
    if (!trial->over) {
        trial->turn_ended |= record->type == CAU_REC_NODE_RESULT;
        verify_moments_record(&trial->moments, sim_world_now(sim_play_world(trial->run.play)),
                              record);
    }
}

static bool has_run(const struct scenario *scenario)
{
    return scenario->coordinators[0].start != SIM_NEVER;
}

static bool begin(struct verify_trial *ret, const struct scenario *scenario, uint64_t seed,
                  bool checked, char **reterr_why)
{
    const struct sim_run_options options = {.scenario = scenario,
                                            .seed = seed,
                                            .engine = ENGINE_HEAP,
                                            .watch = &ret->watch,
                                            .quiet = true};
    *ret = (struct verify_trial){.watch = {.ctx = ret,
                                           .event = on_event,
                                           .record = on_record,
                                           .halt = &ret->halt,
                                           .operation = on_operation},
                                 .scenario = scenario,
                                 .over = !has_run(scenario)};
    ret->moments.lead = scenario->detection / 2 / 1000000 * 1000000;
    if (!sim_measure_begin(&ret->run, options,
                           SIM_WITHOUT_COSTS | (checked ? 0 : SIM_WITHOUT_CHECKER), reterr_why)) {
        verify_trial_drop(ret);
        return false;
    }
    /* The search tells what a fault does anyway by comparing with a cluster without a run. */
    sim_meter_begin(&ret->run.meter, sim_play_world(ret->run.play));
    return true;
}

bool verify_trial_begin(struct verify_trial *ret, const struct scenario *scenario, uint64_t seed,
                        char **reterr_why)
{
    return begin(ret, scenario, seed, has_run(scenario), reterr_why);
}

bool verify_trial_begin_unchecked(struct verify_trial *ret, const struct scenario *scenario,
                                  uint64_t seed, char **reterr_why)
{
    return begin(ret, scenario, seed, false, reterr_why);
}

/* A coordinator that takes the lock reads the progress record. The checker counts that too. */
uint32_t verify_trial_look_backs(const struct verify_trial *trial)
{
    return trial->run.checker != NULL ? sim_checker_look_backs(trial->run.checker)
                                      : trial->lockings;
}

void verify_trial_copy(struct verify_trial *ret, const struct verify_trial *from)
{
    *ret = *from;
    ret->watch.ctx = ret;
    ret->moments.nodes = NULL;
    ret->moments.list = NULL;
    ret->halt = false;
    ret->turn_ended &= !from->halt;
    ret->watch.halt = &ret->halt;
    sim_measure_copy(&ret->run, &from->run, &ret->watch);
}

void verify_trial_drop(struct verify_trial *trial)
{
    sim_measure_clear(&trial->run);
}

sim_nsec verify_trial_end_of_faults(const struct verify_trial *trial)
{
    const struct scenario *scenario = trial->scenario;
    sim_nsec now = sim_world_now(sim_play_world(trial->run.play)), last = now;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        sim_nsec lasts = fault->lasts.a != SIM_NEVER ? fault->lasts.a : fault->repair.a;
        sim_nsec end =
            (fault->when.at != SIM_NEVER ? fault->when.at : now) + (lasts != SIM_NEVER ? lasts : 0);
        last = end > last ? end : last;
    }
    return last;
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
    while (!trial->over && sim_world_now(sim_play_world(trial->run.play)) < until) {
        trial->over = sim_play_on_until(trial->run.play, until);
        bool at_turn_end = trial->halt && trial->turn_ended && !trial->over;
        trial->turn_ended &= !trial->halt;
        trial->halt = false;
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

static void read_run(const struct sim_measurement *run, struct verify_measures *ret)
{
    uint32_t principal = sim_principal(&run->outcome);
    const struct sim_outcome_coordinator *last = &run->outcome.coordinators[principal];
    sim_nsec start = run->outcome.coordinators[0].started_at;
    if (run->checker != NULL) {
        snprintf(ret->violation, sizeof ret->violation, "%s",
                 sim_checker_first_defect(run->checker));
    }
    ret->length = start < ret->end ? ret->end - start : 0;
    ret->orphaned = last->died && !is_killed_by_fault(run->scenario, principal);
    ret->endless = sim_is_endless(&run->outcome);
    ret->status = last->ended ? last->status.status : CAU_STATUS_NONE;
    ret->why = last->ended ? last->status.why : CAU_WHY_NONE;
}

void verify_trial_finish(struct verify_trial *trial, struct verify_measures *ret)
{
    const struct sim_meter *meter = &trial->run.meter;
    const struct result *result = &trial->run.result;
    verify_trial_advance(trial, SIM_NEVER);
    sim_nsec end = sim_world_now(sim_play_world(trial->run.play));
    verify_moments_end(&trial->moments, end);
    sim_measure_finish(&trial->run, verify_trial_end_of_faults(trial));
    *ret = (struct verify_measures){
        .stale_service = meter->stale_service,
        .loses_writes = meter->writes_lost,
        .stale = meter->stale_service != CAU_NO_NODE,
        .unfenced = meter->fencing_failed,
        .no_quorum = meter->quorum.since == SIM_NEVER ? meter->quorum.total : SIM_NEVER,
        .down = xcalloc(trial->scenario->service_count, sizeof *ret->down),
        .end = end + trial->shift,
        .out = meter->nodes.out,
        .out_node = meter->nodes.out_node,
        .unpatched = (uint32_t)result->of[RESULT_UNPATCHED],
        .lost = (uint32_t)result->of[RESULT_NODES_LOST],
        .aborted = isinf(result_through(result)),
        .took_node_out = result->took_node_out,
        .guessed = meter->guessed,
        .guessed_out = meter->guessed_out};
    for (uint32_t i = 0; i < trial->scenario->service_count; i++) {
        ret->down[i] = meter->services[i].down ? SIM_NEVER : meter->services[i].total;
    }
    if (has_run(trial->scenario)) {
        trial->look_backs = verify_trial_look_backs(trial);
        read_run(&trial->run, ret);
    }
    verify_trial_drop(trial);
}
