/* See service_log.h. */
#include "sim/run/service_log.h"

#include "core/driver/report/downtime.h"
#include "core/driver/report/risks.h"
#include "core/util/owned.h"

#include <stdlib.h>

void sim_service_log_begin(struct sim_service_log *log, const struct sim_world *world)
{
    log->last = xcalloc(sim_world_scenario(world)->service_count, sizeof *log->last);
    sim_service_log_add_all(log, world);
}

void sim_service_log_add_all(struct sim_service_log *log, const struct sim_world *world)
{
    for (uint32_t i = 0; i < sim_world_scenario(world)->service_count; i++) {
        sim_service_log_add(log, world, i);
    }
}

static bool was_deleted(const struct sim_world *world, uint32_t service)
{
    const struct scenario *scenario = sim_world_scenario(world);

    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];

        for (uint32_t k = 0; fault->kind == FAULT_DELETE_RESOURCE && k < fault->service_count;
             k++) {
            if (fault->services[k] == service && sim_world_fault_count(world, i) > 0) {
                return true;
            }
        }
    }
    return false;
}

void sim_service_log_add(struct sim_service_log *log, const struct sim_world *world,
                         uint32_t service)
{
    struct sim_service_truth truth;

    if (log->last == NULL || !sim_world_scenario(world)->services[service].guarded) {
        return; /* the world is still being made, or nobody depends on this one */
    }
    sim_world_service(world, service, &truth);
    struct sim_service_entry *last = &log->last[service];
    struct sim_service_entry now = {.at = sim_world_now(world),
                                    .service = service,
                                    .node = truth.available ? truth.node : CAU_NO_NODE,
                                    .state = !truth.available ? CAU_SERVICE_DOWN
                                             : truth.spare    ? CAU_SERVICE_REDUNDANT
                                                              : CAU_SERVICE_UP,
                                    .failed = truth.failed};
    if (truth.absent && was_deleted(world, service)) {
        now.state = CAU_SERVICE_IGNORED;
    }
    if (now.state == CAU_SERVICE_DOWN && !truth.absent) {
        struct sim_best best;

        sim_world_best(world, &best);
        now.no_quorum = !best.quorate;
        now.no_successor = !truth.up && truth.running > 0 && truth.ready == 0;
    }
    if (now.state == last->state && now.node == last->node && now.failed == last->failed &&
        now.no_quorum == last->no_quorum && now.no_successor == last->no_successor) {
        return;
    }
    *ARRAY_APPEND(log->entries, log->count) = *last = now;
}

void sim_service_log_canary(struct sim_service_log *log, const struct sim_world *world,
                            uint32_t node)
{
    const struct scenario *s = sim_world_scenario(world);

    log->has_canary = true;
    for (uint32_t i = 0; i < s->role_count; i++) {
        struct sim_role_truth role;

        sim_world_role(world, i, &role);
        if (role.node == node && role.state == SIM_ROLE_RUNNING) {
            strv_add_once(&log->on_canary, s->services[s->roles[i].service].name);
        }
    }
}

void sim_service_log_bans(struct sim_service_log *log, const struct sim_world *world,
                          uint32_t coordinator)
{
    const struct scenario *s = sim_world_scenario(world);

    while (log->bans_count <= coordinator) {
        *ARRAY_APPEND(log->bans, log->bans_count) = (struct cau_standing){0};
    }
    for (uint32_t i = 0; i < s->role_count; i++) {
        struct sim_role_truth role;
        struct sim_service_truth service;
        struct sim_node_truth node;

        if (!s->roles[i].promotable || s->services[s->roles[i].service].protection == 0) {
            continue;
        }
        sim_world_role(world, i, &role);
        sim_world_service(world, s->roles[i].service, &service);
        sim_world_node(world, s->roles[i].node, &node);
        if (role.banned || (!role.in_sync && !service.up && node.standby == CAU_STANDBY_OURS)) {
            struct cau_banned_copy *ban =
                cau_standing_add_ban(&log->bans[coordinator], s->services[s->roles[i].service].name,
                                     s->nodes[s->roles[i].node].name, role.banned ? "BAN" : "", "");

            ban->since = role.outdated_at != 0 ? s->start_ms + role.outdated_at / 1000000 : 0;
            ban->has_primary = service.up;
            ban->needs_rebuild = role.needs_rebuild;
        }
    }
}

static bool may_stop(const struct scenario *scenario, uint32_t service)
{
    const struct cau_options *options = &scenario->options;

    return options->policy.pause != CAU_PAUSE_AUTO || scenario->node_count == 1 ||
           scenario_service_is_named(scenario, service, options->may_stop, options->may_stop_count);
}

static bool is_unmeasured(const struct scenario *scenario, const struct scenario_service *service)
{
    for (uint32_t i = 0; i < service->role_count; i++) {
        if (scenario->roles[service->roles[i]].unmeasured) {
            return true;
        }
    }
    return false;
}

static int write_risks(const struct scenario *scenario, struct cau_sink *sink)
{
    int rc = 0;

    for (uint32_t i = 0; rc == 0 && i < scenario->service_count; i++) {
        const struct scenario_service *service = &scenario->services[i];

        if (is_unmeasured(scenario, service)) {
            CAU_OWNED char *message =
                cau_risk_of_service(service->name, service->promotable, "the scenario says so");

            rc = cau_risk_write(sink, scenario->start_ms, service->name, NULL, message);
        }
        if (rc == 0 && scenario->roles[service->roles[0]].starts_alone) {
            CAU_OWNED char *message = xasprintf("%s" CAU_RISK_STARTS_ALONE, service->name);

            rc = cau_risk_write(sink, scenario->start_ms, service->name, NULL, message);
        }
    }
    return rc;
}

int sim_service_log_write(const struct sim_service_log *log, const struct scenario *scenario,
                          struct cau_sink *sink)
{
    int rc = write_risks(scenario, sink);

    if (rc == 0 && log->has_canary) {
        rc = cau_service_canary_write(sink, scenario->start_ms, &log->on_canary);
    }
    for (size_t i = 0; rc == 0 && i < log->count; i++) {
        const struct sim_service_entry *entry = &log->entries[i];
        const struct cau_service_change change = {
            .at = scenario->start_ms + entry->at / 1000000 + (entry->at % 1000000 != 0),
            .service = scenario->services[entry->service].name,
            .node = entry->node != CAU_NO_NODE ? scenario->nodes[entry->node].name : NULL,
            .client_recovery = scenario->services[entry->service].client_recovery / 1000000,
            .state = entry->state,
            .failed = entry->failed,
            .no_quorum = entry->no_quorum,
            .no_successor = entry->no_successor,
            .may_stop = may_stop(scenario, entry->service)};

        rc = cau_service_change_write(sink, &change);
    }
    return rc;
}

void sim_service_log_clear(struct sim_service_log *log)
{
    for (uint32_t i = 0; i < log->bans_count; i++) {
        cau_standing_clear(&log->bans[i]);
    }
    free(log->bans);
    free(log->entries);
    free(log->last);
    strv_clear(&log->on_canary);
    *log = (struct sim_service_log){0};
}
