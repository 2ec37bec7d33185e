/* See measured_services.h. An outage is longer than its operations: the scheduler runs between
 * them, and a poll may miss a quick one. So operations give the proportions, and outages the sum.
 */
#include "real-backend/capture/measured_services.h"

#include "core/driver/times.h"
#include "core/services/agents.h"
#include "core/util/json.h"
#include "core/util/owned.h"

#include <string.h>

#define MSEC INT64_C(1000000) /* ns */

/* ---- reports ---- */

static struct measured_service *find(const struct measured *measured, const char *name)
{
    for (uint32_t i = 0; i < measured->service_count; i++) {
        if (strcmp(measured->services[i].name, name) == 0) {
            return &measured->services[i];
        }
    }
    return NULL;
}

struct measured_service *measured_service(struct measured *measured, const char *name)
{
    struct measured_service *service = find(measured, name);
    if (service == NULL) {
        service = ARRAY_APPEND(measured->services, measured->service_count);
        service->name = xstrdup(name);
    }
    return service;
}

static void add_duration(struct measured *measured, const cJSON *of, int kind, const cJSON *entry)
{
    const cau_msec week = INT64_C(7) * 24 * 3600 * 1000;
    cau_msec ms;
    if (cau_parse_duration(json_get_string(entry, "Duration", ""), &ms) && ms >= 0 && ms <= week) {
        struct measured_service *service =
            measured_service(measured, json_get_string(of, "Name", ""));
        measured_set_add(&service->sets[kind], ms * MSEC);
    }
}

static void parse_service(struct measured *measured, const cJSON *service)
{
    JSON_FOR_EACH (at, json_get_array(service, "Outages")) {
        const char *cause = json_get_string(at, "Cause", "");
        if (json_get_bool(at, "Ended") &&
            (strcmp(cause, "Drain") == 0 || strcmp(cause, "Failback") == 0)) {
            add_duration(measured, service, MEASURED_OUTAGE, at);
        }
    }
    JSON_FOR_EACH (at, json_get_array(service, "Operations")) {
        int op = cib_action(json_get_string(at, "Operation", ""));
        if (op != CIB_ACTIONS) {
            add_duration(measured, service, op, at);
        }
    }
}

void measured_add_report(struct measured *measured, const char *text, size_t size)
{
    CAU_OWNED char *why = NULL;
    JSON_OWNED *report = json_parse(text, size, &why);
    JSON_FOR_EACH (at, json_get_array(json_get(report, "ClusterResult"), "Services")) {
        parse_service(measured, at);
    }
}

/* ---- roles ---- */

struct calibration {
    const struct measured *measured;
    struct scenario *scenario;
};

/* The median of a role's service; of a group the sum over its members, or the longest outage. -1:
 * too few were measured. A single time is better than a guess, but not than what somebody wrote. */
static sim_nsec median_of(const struct calibration *calibration, const struct scenario_role *role,
                          int kind)
{
    uint32_t members = role->clone ? 0 : role->member_count;
    uint32_t least = calibration->scenario->captured ? 1 : MEASURED_LEAST;
    sim_nsec all = 0;
    for (uint32_t i = 0; i == 0 || i < members; i++) {
        const struct measured_service *service = find(
            calibration->measured,
            members > 0 ? role->members[i] : calibration->scenario->services[role->service].name);
        const struct measured_set *set = service == NULL ? NULL : &service->sets[kind];
        if (set != NULL && set->count >= least) {
            sim_nsec median = measured_median(set);
            all = kind != MEASURED_OUTAGE ? all + median : median > all ? median : all;
        } else if (kind != MEASURED_OUTAGE || i + 1 >= members) {
            return kind == MEASURED_OUTAGE && all > 0 ? all : -1;
        }
    }
    return all;
}

static void learn(sim_nsec *duration, sim_nsec *timeout_if_unknown, sim_nsec measured)
{
    if (measured >= 0) {
        *duration = measured > MSEC ? measured : MSEC;
        *timeout_if_unknown = 0;
    }
}

static void learn_operations(const struct calibration *calibration, struct scenario_role *role)
{
    learn(&role->stop, &role->unknown.stop, median_of(calibration, role, CIB_STOP));
    learn(&role->start, &role->unknown.start, median_of(calibration, role, CIB_START));
    if (role->migrate > 0) {
        sim_nsec to = median_of(calibration, role, CIB_MIGRATE_TO);
        sim_nsec from = median_of(calibration, role, CIB_MIGRATE_FROM);
        learn(&role->migrate, &role->unknown.migrate, to >= 0 && from > 0 ? to + from : to);
    }
    if (!role->promotable) {
        return;
    }
    learn(&role->demote, &role->unknown.demote, median_of(calibration, role, CIB_DEMOTE));
    learn(&role->promote, &role->unknown.promote, median_of(calibration, role, CIB_PROMOTE));
}

/* No run waits for a replica that is unmeasured, so the wait of a run says nothing about it. */
static void learn_catch_up(const struct calibration *calibration, struct scenario_role *role)
{
    if (!scenario_role_replicates(role) || role->unmeasured) {
        return;
    }
    sim_nsec seen = median_of(calibration, role, MEASURED_CATCH_UP);
    bool awaits_monitor = !role->probed && cau_agent_guarantees_sync(role->agent, false) &&
                          !cau_agent_has(role->agent, CAU_AGENT_WITHDRAWS_SCORE);
    sim_nsec lag = awaits_monitor ? role->monitor : 0; /* the simulation adds that itself */
    if (seen >= 0) {
        role->catch_up = (struct scenario_dist){.law = LAW_FIXED, .a = seen > lag ? seen - lag : 0};
        role->catch_up_guessed = false;
    }
}

const struct scenario_role *measured_leader(const struct scenario *scenario,
                                            const struct scenario_role *role)
{
    for (uint32_t i = 0; role->with_promoted && i < scenario->role_count; i++) {
        if (scenario->roles[i].promoted && scenario->roles[i].node == role->node) {
            return &scenario->roles[i];
        }
    }
    return NULL;
}

/* A role is also down while those move that it stops before and starts after: the longest outage
 * among them. */
static sim_nsec awaited_outage(const struct calibration *calibration,
                               const struct scenario_role *role)
{
    const struct scenario *scenario = calibration->scenario;
    const struct scenario_role *leader = measured_leader(scenario, role);
    sim_nsec longest =
        leader == NULL || !leader->promotable ? 0 : median_of(calibration, leader, MEASURED_OUTAGE);
    for (uint32_t i = 0; i < scenario->order_count; i++) {
        const struct scenario_order *order = &scenario->order[i];
        const struct scenario_role *first = &scenario->roles[order->first];
        if (&scenario->roles[order->then] == role &&
            (order->restarts || first->node == role->node)) {
            sim_nsec outage = median_of(calibration, first, MEASURED_OUTAGE);
            longest = outage > longest ? outage : longest;
        }
    }
    return longest > 0 ? longest : 0;
}

/* Stretches the operations in an outage so that they fill it. False: it was not measured. */
static bool learn_outage(const struct calibration *calibration, struct scenario_role *role)
{
    sim_nsec outage = median_of(calibration, role, MEASURED_OUTAGE);
    if (outage < 0 || role->migrate > 0 || role->size > 0) {
        return false;
    }
    sim_nsec *parts[] = {&role->stop, role->promotable ? &role->promote : &role->start,
                         role->promotable ? &role->demote : NULL};
    sim_nsec own = outage - awaited_outage(calibration, role), sum = 0;
    for (size_t i = 0; i < 3 && parts[i] != NULL; i++) {
        *parts[i] = *parts[i] > MSEC ? *parts[i] : MSEC;
        sum += *parts[i];
    }
    for (size_t i = 0; i < 3 && parts[i] != NULL; i++) {
        sim_nsec share = (sim_nsec)((double)*parts[i] / (double)sum * (double)own) / MSEC * MSEC;
        *parts[i] = share > MSEC ? share : MSEC;
    }
    role->unknown = (struct scenario_unknown){.given = role->unknown.given,
                                              .start = role->promotable ? role->unknown.start : 0};
    return true;
}

void measured_apply_services(const struct measured *measured, struct scenario *scenario,
                             bool *ret_fixed)
{
    const struct calibration calibration = {measured, scenario};
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        learn_operations(&calibration, &scenario->roles[i]);
        learn_catch_up(&calibration, &scenario->roles[i]);
        ret_fixed[i] = learn_outage(&calibration, &scenario->roles[i]);
    }
}
