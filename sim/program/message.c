/* See message.h. */
#include "sim/program/message.h"

#include <stdlib.h>

void snapshot_init(struct snapshot *ret, const struct scenario *scenario)
{
    *ret = (struct snapshot){.nodes = xcalloc(scenario->node_count, sizeof *ret->nodes),
                             .instances = xcalloc(scenario->role_count, sizeof *ret->instances)};
}

void snapshot_clear(struct snapshot *snapshot)
{
    free(snapshot->nodes);
    free(snapshot->instances);
}

void snapshot_read_nodes(struct snapshot *snapshot, const struct rival_run *run)
{
    for (uint32_t i = 0; i < run->node_count; i++) {
        const struct rival_node *node = rival_node_at(run, i);
        bool has_step = node->turn && node->task < run->rules->task_count;
        snapshot->nodes[i] = (struct snapshot_node){
            .roles = snapshot->nodes[i].roles,
            .storage_ok = snapshot->nodes[i].storage_ok,
            .exists = true,
            .online = node->member,
            .reachable = node->reachable,
            .standby = node->standby != CAU_STANDBY_NO,
            .status = node->status,
            .step = has_step ? run->rules->tasks[node->task].step : (uint8_t)RIVAL_STEPS,
            .updating = node->turn,
            .busy = node->phase != RIVAL_READY};
    }
}

unsigned snapshot_compare(const struct snapshot *a, const struct snapshot *b,
                          const struct scenario *scenario)
{
    const size_t facts = offsetof(struct snapshot_node, status);
    bool steps = false;
    bool cluster =
        memcmp(&a->votes, &b->votes, sizeof a->votes) != 0 ||
        memcmp(a->instances, b->instances, scenario->role_count * sizeof *a->instances) != 0;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const char *one = (const char *)&a->nodes[i], *other = (const char *)&b->nodes[i];
        cluster |= memcmp(one, other, facts) != 0;
        steps |= memcmp(one + facts, other + facts, sizeof *a->nodes - facts) != 0;
    }
    return (steps ? CHANGE_STEPS : 0u) | (cluster ? CHANGE_CLUSTER : 0u);
}

const char *message_step_name(uint8_t step)
{
    static const char *const names[RIVAL_STEPS + 1] = {
        [RIVAL_SCAN] = "scan",       [RIVAL_STAGE] = "download",  [RIVAL_SUSPEND] = "drain",
        [RIVAL_INSTALL] = "install", [RIVAL_RESTART] = "restart", [RIVAL_RESUME] = "resume"};
    return names[step];
}

static const char *state_name(const struct snapshot_node *node)
{
    switch (node->status) {
    case CAU_STATUS_NONE:
        return node->updating ? "updating" : "pending";
    case CAU_STATUS_SUCCEEDED:
        return "succeeded";
    case CAU_STATUS_CANCELED:
        return "excluded"; /* other nodes are canceled only after the last message */
    default:
        return "failed";
    }
}

static void put_node(struct json_writer *json, const struct scenario *scenario, uint32_t index,
                     const struct snapshot_node *node)
{
    const struct scenario_node *configured = &scenario->nodes[index];
    json_begin_object(json, configured->name);
    json_put_string(json, "site", scenario->sites[configured->site].name);
    json_put_uint(json, "votes", configured->votes);
    json_put_uint(json, "roles", node->roles);
    json_put_bool(json, "online", node->online);
    json_put_bool(json, "reachable", node->reachable);
    json_put_bool(json, "standby", node->standby);
    json_put_bool(json, "storage_ok", node->storage_ok);
    json_put_string(json, "state", state_name(node));
    json_put_string(json, "step", message_step_name(node->step));
    json_put_bool(json, "busy", node->busy);
    json_end(json);
}

static void put_service(struct json_writer *json, const struct scenario *scenario,
                        const struct scenario_service *service,
                        const struct sim_instance *instances)
{
    bool exists = instances[service->roles[0]].configured, up = !exists;
    json_begin_object(json, service->name);
    json_begin_array(json, "instances");
    for (uint32_t i = 0; i < service->role_count; i++) {
        const struct sim_instance *instance = &instances[service->roles[i]];
        if (!instance->running) {
            continue;
        }
        up |= instance->promoted || service->promoted_count == 0;
        json_begin_object(json, NULL);
        json_put_string(json, "node", scenario->nodes[instance->node].name);
        json_put_bool(json, "primary", instance->promoted);
        if (instance->in_sync == SIM_SYNC_UNKNOWN) {
            json_put_string(json, "in_sync", NULL);
        } else {
            json_put_bool(json, "in_sync", instance->in_sync == SIM_SYNC_SHOWN);
        }
        json_end(json);
    }
    json_end(json);
    json_put_uint(json, "configured", exists ? service->role_count : 0);
    json_put_bool(json, "up", up);
    json_end(json);
}

void message_put_changes(struct json_writer *json, struct snapshot *sent,
                         const struct snapshot *now, const struct scenario *scenario)
{
    sent->votes = now->votes;
    json_begin_object(json, "votes");
    json_put_bool(json, "quorate", now->votes.quorate != 0);
    json_put_uint(json, "total", now->votes.total);
    json_put_uint(json, "needed", now->votes.needed);
    json_put_uint(json, "expected", now->votes.expected);
    json_end(json);
    json_begin_object(json, "nodes");
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (memcmp(&sent->nodes[i], &now->nodes[i], sizeof *now->nodes) != 0) {
            sent->nodes[i] = now->nodes[i];
            put_node(json, scenario, i, &now->nodes[i]);
        }
    }
    json_end(json);
    json_begin_object(json, "services");
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        const struct scenario_service *service = &scenario->services[i];
        bool changed = false;
        for (const uint32_t *role = service->roles; role < service->roles + service->role_count;
             role++) {
            changed |= memcmp(&sent->instances[*role], &now->instances[*role],
                              sizeof *now->instances) != 0;
            sent->instances[*role] = now->instances[*role];
        }
        if (changed) {
            put_service(json, scenario, service, now->instances);
        }
    }
    json_end(json);
}
