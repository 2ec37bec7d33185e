/* What a capture did not ask the cluster about, and what the model cannot apply of it. */
#include "scenarios/format/coverage.h"

#include "core/util/owned.h"
#include "core/util/sort.h"
#include "core/util/strv.h"
#include "core/util/text.h"
#include "scenarios/format/format.h"

#include <stdlib.h>
#include <string.h>

static bool is_in_service(const struct scenario_node *node)
{
    return node->online && !node->standby && node->kind == CAU_KIND_MEMBER;
}

static uint32_t count_in_service(const struct scenario *scenario)
{
    uint32_t count = 0;

    for (uint32_t i = 0; i < scenario->node_count; i++) {
        count += is_in_service(&scenario->nodes[i]);
    }
    return count;
}

/* A hash of the nodes that are out, in any order. A collision only undercounts the answers. */
static int64_t hash_out(const struct scenario_move *move)
{
    uint64_t sum = 0;

    for (uint32_t i = 0; i < move->out_count; i++) {
        uint64_t hash = (move->out[i] + 1) * UINT64_C(0x9e3779b97f4a7c15);

        hash = (hash ^ hash >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
        sum += hash ^ hash >> 27;
    }
    return (int64_t)(sum >> 1);
}

/* Counts the different sets of `size` nodes that have an answer. */
static uint32_t count_asked_sets(const struct scenario *scenario, uint32_t size)
{
    CAU_OWNED int64_t *hashes = xcalloc(scenario->move_count + 1, sizeof *hashes);
    uint32_t count = 0, different = 0;

    for (uint32_t i = 0; i < scenario->move_count; i++) {
        if (scenario->moves[i].out_count == size) {
            hashes[count++] = hash_out(&scenario->moves[i]);
        }
    }
    qsort(hashes, count, sizeof *hashes, compare_int64);
    for (uint32_t i = 0; i < count; i++) {
        different += i == 0 || hashes[i] != hashes[i - 1];
    }
    return different;
}

/* Can a guarded role lose all nodes that it may run on? */
static bool can_lose_all_hosts(const struct scenario *scenario, uint32_t nodes_out)
{
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        const struct scenario_role *role = &scenario->roles[i];

        if (role->guarded && role->node_count > 0 && role->node_count <= nodes_out) {
            return true;
        }
    }
    return false;
}

static bool needs_answers(const struct scenario *scenario, uint32_t nodes_out)
{
    switch ((enum scenario_limits)scenario->placement_limits) {
    case LIMITS_UNKNOWN:
        return scenario->captured && scenario->placement_given && scenario->role_count > 0;
    case LIMITS_DEPENDENCIES: /* every capture asks about the pairs that a role is confined to */
        return nodes_out > 2 && can_lose_all_hosts(scenario, nodes_out);
    case LIMITS_CONTENTION:
        return true;
    case LIMITS_NONE:
        break;
    }
    return false;
}

bool scenario_placement_lacks_sets(const struct scenario *scenario, uint32_t nodes_out)
{
    uint32_t all = count_in_service(scenario);
    uint64_t sets = 1;

    if (!needs_answers(scenario, nodes_out)) {
        return false;
    }
    for (uint32_t size = 1; size <= nodes_out && size < all; size++) {
        sets = sets * (all - size + 1) / size;
        if (count_asked_sets(scenario, size) < sets) {
            return true;
        }
    }
    return false;
}

/* Counts the nodes in service on which every guarded role may run. */
static uint32_t count_common_hosts(const struct scenario *scenario)
{
    uint32_t count = 0;

    for (uint32_t node = 0; node < scenario->node_count; node++) {
        bool common = is_in_service(&scenario->nodes[node]);

        for (uint32_t i = 0; common && i < scenario->role_count; i++) {
            common =
                !scenario->roles[i].guarded || scenario_role_may_run(&scenario->roles[i], node);
        }
        count += common;
    }
    return count;
}

static bool stops_a_role(const struct scenario *scenario, uint32_t place)
{
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        if (scenario->roles[i].guarded && !scenario->roles[i].clone &&
            scenario->places[place].at[i] == CAU_NO_NODE) {
            return true;
        }
    }
    return false;
}

/* An answer with all nodes out does not count, since nothing can run then. */
static bool any_answer_stops_a_role(const struct scenario *scenario)
{
    uint32_t all = count_in_service(scenario);
    bool stops = scenario->place_count > 0 && stops_a_role(scenario, 0);

    for (uint32_t i = 0; i < scenario->move_count && !stops; i++) {
        const struct scenario_move *move = &scenario->moves[i];

        stops = move->out_count < all && stops_a_role(scenario, move->to);
    }
    return stops;
}

/* Could it depend on where the roles were before whether one of them has a place? */
static bool depends_on_history(const struct scenario *scenario, uint32_t nodes_out)
{
    if (scenario->placement_limits != LIMITS_CONTENTION || scenario->blocked_nodes == 0) {
        return false;
    }
    if (count_in_service(scenario) <= 2) { /* everything fits on the last node, or it does not */
        return any_answer_stops_a_role(scenario);
    }
    return nodes_out + scenario->blocked_nodes >= count_common_hosts(scenario);
}

bool scenario_placement_is_unasked(const struct scenario *scenario, uint32_t nodes_out)
{
    return depends_on_history(scenario, nodes_out) ||
           scenario_placement_lacks_sets(scenario, nodes_out);
}

bool scenario_placement_can_be_asked(const struct scenario *scenario, uint32_t nodes_out)
{
    uint32_t all = count_in_service(scenario);
    uint64_t sets = 1;

    for (uint32_t size = 1; size <= nodes_out && size < all; size++) {
        sets = sets * (all - size + 1) / size;
        if (size > 2 && sets > SCENARIO_SETS_MAX) { /* pairs have no limit */
            return false;
        }
    }
    return !depends_on_history(scenario, nodes_out);
}

bool scenario_has_fence_needs(const struct scenario *scenario, enum scenario_fence_needs needs)
{
    for (uint32_t i = 0; scenario->fencing && i < scenario->node_count; i++) {
        if (scenario->nodes[i].kind == CAU_KIND_MEMBER &&
            scenario_fence_needs(&scenario->nodes[i]) == needs) {
            return true;
        }
    }
    return false;
}

bool scenario_fencing_is_unread(const struct scenario *scenario)
{
    return scenario->captured &&
           (scenario->detection_guessed ||
            (scenario->place_count > 0 && scenario->placement_limits == LIMITS_UNKNOWN));
}

/* ---- refusals that the model cannot apply ---- */

static bool has_name(char *const *names, uint32_t count, const char *name)
{
    return scn_place_of(names, count, name) != CAU_NO_NODE;
}

bool scenario_leaves_out(const struct cau_options *options, const char *node)
{
    return has_name(options->exclude, options->exclude_count, node) ||
           (options->only_node_count > 0 &&
            !has_name(options->only_nodes, options->only_node_count, node));
}

/* Does the service lack a state_copy, although the run must keep its state? That is so if the copy
 * was not running, and in the captures of 0.7.0 and earlier. */
static bool lacks_state_copy(const struct scenario *scenario, char *name)
{
    const struct cau_options *options = &scenario->options;

    for (uint32_t i = 0; i < scenario->service_count; i++) {
        if (scenario_service_is_named(scenario, i, &name, 1)) {
            return scenario->roles[scenario->services[i].roles[0]].state_holder == 0 &&
                   !scenario_service_is_named(scenario, i, options->may_stop,
                                              options->may_stop_count);
        }
    }
    return !has_name(options->may_stop, options->may_stop_count, name);
}

bool scenario_lacks_refusal(const struct scenario *scenario, const cJSON *finding)
{
    if (streq(json_get_string(finding, "Reason", ""), "Unprotected")) {
        return false;
    }
    if (!streq(json_get_string(finding, "Reason", ""), "CopyWouldBeLost")) {
        return streq(json_get_string(finding, "Severity", ""), "Error") &&
               (json_get_bool(finding, "Refuses") || json_get_bool(finding, "Mandatory"));
    }
    /* A capture of 0.5.0 names the service only at the end of the message. */
    const char *last_word = strrchr(json_get_string(finding, "Message", ""), ' ');
    CAU_OWNED char *service =
        xstrdup(json_get_string(finding, "Service", last_word != NULL ? last_word + 1 : ""));

    return scenario->options.policy.pause == CAU_PAUSE_AUTO &&
           !scenario_leaves_out(&scenario->options, json_get_string(finding, "Node", "")) &&
           lacks_state_copy(scenario, service);
}

char *scenario_list_lacking_refusals(const struct scenario *scenario)
{
    JSON_OWNED *check = cJSON_Parse(scenario->check);
    CAU_TEXT(list);

    JSON_FOR_EACH (finding, json_get(check, "Findings")) {
        if (scenario_lacks_refusal(scenario, finding)) {
            cau_text_item(&list, "; ", "%s: %s [%s]", json_get_string(finding, "Node", "cluster"),
                          json_get_string(finding, "Message", ""),
                          json_get_string(finding, "Rule", ""));
        }
    }
    return list.size > 0 ? cau_text_take(&list) : NULL;
}
