/* The key "placement": the texts of its places as numbers, and what its constraints imply. */
#include "scenarios/format/read.h"

#include <stdlib.h>
#include <string.h>

/* "ROLE=NODE", or "ROLE=" for nowhere. */
static void move_role(struct scn_reader *reader, const struct scn_at *at, const char *moved,
                      uint32_t *nodes)
{
    const char *equals = strchr(moved, '=');
    CAU_OWNED char *name = xstrndup(moved, strcspn(moved, "="));
    uint32_t role = scn_index_find(&reader->index[SCN_REF_ROLE], name);

    if (equals == NULL) {
        scn_fail(reader, at, "\"%s\" must be of the form ROLE=NODE", moved);
    } else if (role == CAU_NO_NODE) {
        scn_fail(reader, at, "there is no role \"%s\"", name);
    } else if (equals[1] == '\0') {
        nodes[role] = CAU_NO_NODE;
    } else if ((nodes[role] = scn_index_find(&reader->index[SCN_REF_NODE], equals + 1)) ==
               CAU_NO_NODE) {
        scn_fail(reader, at, "there is no node \"%s\"", equals + 1);
    }
}

/* Without a circle, no chain of roles is longer than there are roles. */
bool scenario_order_is_circular(const struct scenario_order *order, uint32_t count, uint32_t roles)
{
    CAU_OWNED uint32_t *depth = xcalloc(roles, sizeof *depth);
    uint32_t deepest = 0;

    for (bool grown = true; grown && deepest <= roles;) {
        grown = false;
        for (uint32_t i = 0; i < count; i++) {
            if (depth[order[i].then] <= depth[order[i].first]) {
                deepest = depth[order[i].then] = depth[order[i].first] + 1;
                grown = true;
            }
        }
    }
    return deepest > roles;
}

struct sort_key {
    const char *service;
    uint32_t node, role;
};

static int compare_keys(const void *left, const void *right)
{
    const struct sort_key *a = left, *b = right;
    int by_service = strcmp(a->service, b->service);

    if (by_service != 0) {
        return by_service;
    }
    return a->node != b->node ? (a->node > b->node) - (a->node < b->node)
                              : (a->role > b->role) - (a->role < b->role);
}

static void tie_service(struct scenario *scenario, uint32_t role)
{
    const struct scenario_service *service = &scenario->services[scenario->roles[role].service];

    for (uint32_t i = 0; i < service->role_count; i++) {
        scenario->roles[service->roles[i]].is_tied = true;
    }
}

static void mark_tied_roles(struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->order_count; i++) {
        if (scenario->order[i].mandatory) {
            tie_service(scenario, scenario->order[i].first);
            tie_service(scenario, scenario->order[i].then);
        }
    }
    for (uint32_t i = 0; i < scenario->colocation_count; i++) {
        tie_service(scenario, scenario->colocations[i].role);
        tie_service(scenario, scenario->colocations[i].with);
    }
}

/* Sorts the roles by name, so that the order of the resources in a CIB decides nothing. */
static void rank_roles(struct scenario *scenario)
{
    uint32_t count = scenario->role_count;
    CAU_OWNED struct sort_key *keys = xcalloc(count + 1, sizeof *keys);
    bool is_sorted = true;

    for (uint32_t i = 0; i < count; i++) {
        const struct scenario_role *role = &scenario->roles[i];

        keys[i] = (struct sort_key){scenario->services[role->service].name, role->node, i};
    }
    qsort(keys, count, sizeof *keys, compare_keys);
    for (uint32_t rank = 0; rank < count; rank++) {
        is_sorted &= keys[rank].role == rank;
        scenario->roles[keys[rank].role].name_rank = rank;
        if (scenario->roles[keys[rank].role].is_tied) {
            *ARRAY_APPEND(scenario->tied_roles, scenario->tied_count) = keys[rank].role;
        }
    }
    if (is_sorted) {
        return;
    }
    scenario->roles_by_name = xcalloc(count, sizeof *scenario->roles_by_name);
    for (uint32_t rank = 0; rank < count; rank++) {
        scenario->roles_by_name[rank] = keys[rank].role;
    }
}

static bool check_constraints(struct scn_reader *reader, const struct scn_at *at,
                              const struct scenario *scenario)
{
    const struct scenario_role *roles = scenario->roles;

    for (uint32_t i = 0; i < scenario->order_count; i++) {
        const struct scenario_order *order = &scenario->order[i];
        const struct scenario_role *first = &roles[order->first], *then = &roles[order->then];

        if (order->mandatory && first->service == then->service) {
            scn_fail_key(reader, at, "order", "[%u]: mandatory needs two different services", i);
            return false;
        }
        if (order->interleave && !(order->mandatory && first->clone && then->clone)) {
            scn_fail_key(reader, at, "order", "[%u]: interleave needs mandatory and two clones", i);
            return false;
        }
    }
    for (uint32_t i = 0; i < scenario->colocation_count; i++) {
        const struct scenario_colocation *colocation = &scenario->colocations[i];

        if (roles[colocation->role].service == roles[colocation->with].service) {
            scn_fail_key(reader, at, "colocations",
                         "[%u]: role and with must be of different services", i);
            return false;
        }
    }
    if (scenario_order_is_circular(scenario->order, scenario->order_count, scenario->role_count)) {
        scn_fail_key(reader, at, "order",
                     "must not contain a cycle of roles that wait for each other");
        return false;
    }
    return true;
}

void scn_check_placement(struct scn_reader *reader, const struct scn_at *at, void *element)
{
    struct scenario *scenario = element;
    uint32_t roles = scenario->role_count, count = scenario->place_count;

    for (uint32_t i = 0; i < scenario->move_count; i++) {
        if (scenario->moves[i].from >= count || scenario->moves[i].to >= count) {
            scn_fail_key(reader, at, "moves",
                         "[%u]: from and to must be indexes into places, 0..%u", i,
                         count == 0 ? 0 : count - 1);
            return;
        }
    }
    if (!check_constraints(reader, at, scenario)) {
        return;
    }
    mark_tied_roles(scenario);
    rank_roles(scenario);
    if ((uint64_t)roles * count > SCENARIO_PRODUCT_MAX) {
        scn_fail_key(reader, at, "places", "%u places times %u roles exceed the limit of %d", count,
                     roles, SCENARIO_PRODUCT_MAX);
        return;
    }
    scenario->place_nodes = xcalloc((size_t)roles * count, sizeof *scenario->place_nodes);
    for (uint32_t i = 0; i < count; i++) {
        struct scenario_place *place = &scenario->places[i];
        uint32_t *nodes = &scenario->place_nodes[(size_t)i * roles];

        for (uint32_t k = 0; k < roles; k++) {
            nodes[k] = scenario->roles[k].node;
        }
        for (uint32_t k = 0; k < place->moved_count; k++) {
            move_role(reader, at, place->moved[k], nodes);
        }
        place->at = nodes;
    }
}
