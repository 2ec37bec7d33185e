/* The key "placement": the texts of its places as numbers. */
#include "scenarios/format/read.h"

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
    if (scenario_order_is_circular(scenario->order, scenario->order_count, roles)) {
        scn_fail_key(reader, at, "order",
                     "must not contain a cycle of roles that wait for each other");
        return;
    }
    if (!can_allocate((uint64_t)roles * count * sizeof *scenario->place_nodes)) {
        scn_fail_key(reader, at, "places",
                     "%u places of %u roles need more memory than is available", count, roles);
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
