/* See single_faults.h. */
#include "tests/swarm/single_faults.h"

#include "core/driver/turn.h"
#include "core/util/alloc.h"
#include "core/util/file.h"

#include <cjson/cJSON.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static constexpr sim_nsec SECOND = 1'000'000'000;
static constexpr uint32_t STEPS_MAX = 64;

/* Returns whether a fault only strikes at a later operation. It is then placed once, at the start.
 */
static bool awaits_operation(uint32_t kind)
{
    switch (kind) {
    case FAULT_SLOW_BOOT:
    case FAULT_STARTUP_FAIL:
    case FAULT_NO_RETURN:
    case FAULT_OLD_KERNEL:
    case FAULT_DISK_FULL:
    case FAULT_REPOSITORY_BROKEN:
    case FAULT_INHIBITOR:
    case FAULT_FAILED_MIGRATION:
    case FAULT_FAILED_STOP:
    case FAULT_FAILED_START:
    case FAULT_FAILED_PROMOTION:
    case FAULT_FAILED_DEMOTION:
        return true;
    default:
        return false;
    }
}

/* Returns the number of nodes or sites that a kind can hit, or 1 if it has no such target. */
static uint32_t count_targets(const struct scenario *cluster, uint32_t kind)
{
    uint32_t traits = kind < SCENARIO_FAULT_KINDS ? scenario_fault_traits[kind] : 0;
    bool needs_service = (traits & (WITH_SERVICES | WITH_ANY_SERVICES)) != 0;
    if (!placement_is_possible(cluster, kind) || (needs_service && cluster->role_count == 0) ||
        (kind < SCENARIO_FAULT_KINDS && !scenario_allows_fault(cluster, kind)) ||
        (kind == FAULT_REPLICATION_LAG && !placement_has_replicas(cluster))) {
        return 0;
    }
    if (traits & HITS_NODE) {
        return cluster->node_count;
    }
    return traits & (HITS_SIDE | HITS_PAIR) ? cluster->site_count : 1;
}

/* Draws a service, if possible one of those on the fault's node. */
static void draw_service(struct placed *p, const struct scenario *cluster, struct dice *dice)
{
    uint32_t first = (uint32_t)roll(dice) % cluster->role_count;
    p->service = cluster->roles[first].service;
    for (uint32_t i = 0; i < cluster->role_count; i++) {
        const struct scenario_role *role = &cluster->roles[(first + i) % cluster->role_count];
        if (role->node == p->nodes[0] &&
            (p->kind != FAULT_REPLICATION_LAG || scenario_role_replicates(role))) {
            p->service = role->service;
            break;
        }
    }
    placement_keep_database(p, cluster);
}

static struct placed place(const struct scenario *cluster, uint32_t kind, uint32_t target,
                           sim_nsec from, sim_nsec until, struct dice dice)
{
    static const sim_nsec lengths[] = {2 * SECOND, 40 * SECOND, 600 * SECOND, SIM_NEVER};
    const sim_nsec times[] = {from + 1, from + (until - from) / 2, until - 1};
    bool awaits = awaits_operation(kind);
    struct placed p = {.kind = kind,
                       .nodes = {target % cluster->node_count},
                       .node_count = 1,
                       .sites = {target % cluster->site_count, (target + 1) % cluster->site_count},
                       .any_service = awaits,
                       .part = CAU_TURN_WHOLE};
    p.at = awaits ? 0 : times[roll(&dice) % ARRAY_SIZE(times)];
    p.lasts = awaits ? SIM_NEVER : lengths[between(&dice, 0, kind == PLACED_PAUSE ? 2 : 3)];
    p.delay = kind == FAULT_SLOW_LINK ? SECOND / 5 : lengths[between(&dice, 0, 2)];
    p.successor = placement_draw_successor(kind, &dice);
    if (cluster->role_count > 0) {
        draw_service(&p, cluster, &dice);
    }
    return p;
}

bool single_fault_find(const struct scenario *cluster, const struct moments *moments,
                       uint32_t number, struct placement *ret)
{
    sim_nsec steps[SWARM_MOMENTS_MAX + 1] = {};
    uint32_t step_count = 1;
    for (uint32_t i = 0; i < moments->count; i++) {
        if (moments->list[i].at >= steps[step_count - 1] + SECOND) {
            steps[step_count++] = moments->list[i].at;
        }
    }
    steps[step_count] = steps[step_count - 1] + SECOND;
    uint32_t stride = (step_count + STEPS_MAX - 1) / STEPS_MAX;

    uint32_t rest = number;
    for (uint32_t kind = 0; kind < PLACED_KINDS; kind++) {
        uint32_t targets = count_targets(cluster, kind);
        uint32_t count = targets * (awaits_operation(kind) ? 1 : step_count / stride);
        if (rest < count) {
            struct dice dice = {.state = number};
            uint32_t step = rest / targets * stride + between(&dice, 0, stride - 1);
            ret->count = 1;
            ret->list[0] = place(cluster, kind, rest % targets, steps[step], steps[step + 1], dice);
            return true;
        }
        rest -= count;
    }
    return false;
}

/* The first coordinator and those of later nights belong to the cluster. A fault added the others.
 */
static void remove_successors(cJSON *coordinators)
{
    for (int i = cJSON_GetArraySize(coordinators) - 1; i > 0; i--) {
        const cJSON *coordinator = cJSON_GetArrayItem(coordinators, i);
        const char *name = cJSON_GetStringValue(cJSON_GetObjectItem(coordinator, "name"));
        if (name == nullptr || strncmp(name, "night", strlen("night")) != 0) {
            cJSON_DeleteItemFromArray(coordinators, i);
        }
    }
}

struct scenario *single_fault_read_cluster(const char *path)
{
    char *text = cau_read_path(path, 1 << 20, nullptr), *why = nullptr;
    cJSON *root = cJSON_Parse(text);
    if (root == nullptr) {
        fprintf(stderr, "%s: %s\n", path, text != nullptr ? "is not JSON" : "cannot be read");
        exit(65);
    }
    free(text);
    cJSON_DeleteItemFromObject(root, "faults");
    cJSON_DeleteItemFromObject(root, "requests");
    remove_successors(cJSON_GetObjectItem(root, "coordinators"));
    text = cJSON_PrintUnformatted(root);
    cJSON_Delete(root);
    struct scenario *cluster =
        text != nullptr ? scenario_read(text, strlen(text), nullptr, &why) : nullptr;
    free(text);
    if (cluster == nullptr || cluster->node_count > SWARM_NODES_MAX ||
        cluster->coordinator_count > 2 * (1 + SWARM_LATER_RUNS)) {
        fprintf(stderr, "%s: %s\n", path,
                why != nullptr ? why : "has more than eight nodes or four nights");
        exit(65);
    }
    return cluster;
}
