/* See forecast_services.h. */
#include "sim/study/forecast_services.h"

#include "core/util/alloc.h"

#include <stdlib.h>

#define MSEC 1000000 /* ns */

struct open_wait {
    struct forecast_wait wait; /* under way, and its length up to `since` */
    cau_msec since;
    sim_nsec longest; /* of the node's waits for one cause */
};

void forecast_watch_init(struct forecast_watch *ret, const struct scenario *scenario,
                         struct forecast *forecast)
{
    *ret = (struct forecast_watch){.scenario = scenario,
                                   .services = forecast->services,
                                   .waits = forecast->waits,
                                   .open = xcalloc(scenario->node_count, sizeof *ret->open),
                                   .stopped_on =
                                       xcalloc(scenario->role_count, sizeof *ret->stopped_on)};
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        ret->stopped_on[i] = CAU_NO_NODE;
    }
}

void forecast_watch_clear(struct forecast_watch *watch)
{
    free(watch->open);
    free(watch->stopped_on);
}

static bool is_in_service(const struct sim_world *world, uint32_t node)
{
    struct sim_node_truth truth;
    sim_world_node(world, node, &truth);
    return truth.running && truth.quorate && truth.standby == CAU_STANDBY_NO;
}

static void count_stopped(struct forecast_watch *watch, const struct sim_world *world,
                          uint32_t service)
{
    struct sim_service_truth state;
    sim_world_service(world, service, &state);
    uint32_t stopped = watch->scenario->services[service].role_count - state.running;
    if (stopped > watch->services[service].most_stopped) {
        watch->services[service].most_stopped = stopped;
    }
}

void forecast_watch_event(struct forecast_watch *watch, const struct sim_world *world,
                          const struct sim_event *event)
{
    if (event->kind == SIM_SERVICE_CHANGED) {
        count_stopped(watch, world, event->value);
    } else if (event->kind == SIM_ROLE_STOPPED) {
        watch->stopped_on[event->value] =
            is_in_service(world, event->node) ? event->node : CAU_NO_NODE;
    } else if (event->kind == SIM_ROLE_STARTED) {
        const struct scenario_role *role = &watch->scenario->roles[event->value];
        struct forecast_service *service = &watch->services[role->service];
        service->restarts_in_place |= watch->stopped_on[event->value] == event->node;
        service->migrates |= role->migrate > 0 || role->size > 0;
        watch->stopped_on[event->value] = CAU_NO_NODE;
    }
}

void forecast_watch_record(struct forecast_watch *watch, const struct cau_record *record)
{
    if (record->type != CAU_REC_NODE_STATUS && record->type != CAU_REC_NODE_RESULT) {
        return;
    }
    struct forecast_wait *wait = &watch->waits[record->node];
    struct open_wait *open = &watch->open[record->node];
    if (open->wait.why != CAU_WHY_NONE) {
        open->wait.length += (record->at - open->since) * MSEC;
        sim_nsec total = wait->length + (record->at - open->since) * MSEC;
        if (open->wait.length > open->longest) {
            open->longest = open->wait.length;
            *wait = open->wait;
        }
        wait->length = total;
    }
    struct forecast_wait next = {.service = record->service, .why = record->why};
    if (record->type != CAU_REC_NODE_STATUS || !cau_why_names_service(record->why)) {
        next.why = CAU_WHY_NONE;
    } else if (record->state == CAU_NODE_RESUMING && record->why == CAU_WHY_REPLICA_BEHIND) {
        next.why = CAU_WHY_SERVICE_RECOVERING; /* after a return that is no fault */
    }
    if (next.why != open->wait.why || next.service != open->wait.service) {
        open->wait = next;
    }
    open->since = record->at;
}

static bool raise_to(sim_nsec *duration, sim_nsec timeout)
{
    bool raised = timeout > *duration;
    *duration = raised ? timeout : *duration;
    return raised;
}

bool forecast_assume_timeouts(struct scenario *scenario)
{
    sim_nsec all = 0;
    bool any = false;
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        struct scenario_role *role = &scenario->roles[i];
        any |= raise_to(&role->stop, role->unknown.stop);
        any |= raise_to(&role->start, role->unknown.start);
        any |= role->promotable && raise_to(&role->promote, role->unknown.promote);
        any |= role->promotable && raise_to(&role->demote, role->unknown.demote);
        any |= role->migrate > 0 && raise_to(&role->migrate, role->unknown.migrate);
        all += (role->stop + role->start) / MSEC + (role->promote + role->demote) / MSEC +
               role->migrate / MSEC;
    }
    for (uint32_t i = 0; any && i < scenario->coordinator_count; i++) {
        struct cau_policy *policy = &scenario->coordinators[i].options.policy;
        policy->drain_limit_ms = cau_msec_max(policy->drain_limit_ms, all);
        policy->resume_limit_ms = cau_msec_max(policy->resume_limit_ms, all);
    }
    return any;
}

/* A database, then what runs once, then clones, which mostly serve the others. */
static int rank_of(const struct scenario_service *service, const struct scenario_role *role)
{
    return service->promoted_count > 0 ? 2 : !role->clone;
}

bool forecast_matters_more(const struct scenario *scenario, uint32_t a, uint32_t b)
{
    const struct scenario_role *x = &scenario->roles[scenario->services[a].roles[0]];
    const struct scenario_role *y = &scenario->roles[scenario->services[b].roles[0]];
    int more = rank_of(&scenario->services[a], x) - rank_of(&scenario->services[b], y);
    return more != 0 ? more > 0 : x->start > y->start;
}
