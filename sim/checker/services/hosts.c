/* Where a role could run, according to the simulated cluster. */
#include "sim/checker/services/state.h"

/* Does neither a ban nor its fail count keep the role off the node? */
static bool is_allowed(const struct sim_world *world, const struct scenario_role *role,
                       uint32_t node)
{
    return !sim_world_is_banned(world, role->service, node) &&
           (role->migration_threshold == 0 ||
            sim_world_fail_count(world, role->service, node) < role->migration_threshold);
}

static bool fits_host(const struct service_checker *c, const struct sim_world *world,
                      const struct sim_node_truth *actual, const struct scenario_role *role,
                      uint32_t node, uint8_t standby)
{
    return is_allowed(world, role, node) && actual->quorate && actual->standby == standby &&
           !(actual->impaired & 1u << IMPAIRED_HOSTING) && scenario_role_may_run(role, node) &&
           ((role->movable && !role->clone) || role->node == node) &&
           !(c->nodes[node].failed != NULL && c->nodes[node].failed[role->service]);
}

static bool can_host(const struct service_checker *c, const struct sim_world *world,
                     const struct scenario_role *role, uint32_t node, uint8_t standby)
{
    struct sim_node_truth actual = actual_node(world, node);

    return fits_host(c, world, &actual, role, node, standby);
}

/* Was the scheduler asked about exactly the nodes that are out now, apart from `back`? */
static bool move_applies(const struct sim_world *world, const struct scenario_move *move,
                         uint32_t back)
{
    const struct scenario *s = sim_world_scenario(world);

    for (uint32_t n = 0; n < s->node_count; n++) {
        struct sim_node_truth actual;
        bool listed = false;

        sim_world_node(world, n, &actual);
        for (uint32_t k = 0; k < move->out_count; k++) {
            listed |= move->out[k] == n;
        }
        bool usable = n == back || (actual.quorate && actual.standby == CAU_STANDBY_NO);

        if (s->nodes[n].online && !s->nodes[n].standby && listed == usable) {
            return false;
        }
    }
    return move->failback == CAU_NO_NODE;
}

bool service_has_place(const struct service_checker *c, const struct sim_world *world,
                       uint32_t role, uint32_t back, bool in_doubt)
{
    const struct scenario *s = c->scenario;
    bool allowed = false, placed = false, stopped = false;

    for (uint32_t n = 0; n < s->node_count; n++) {
        allowed |=
            can_host(c, world, &s->roles[role], n, n == back ? CAU_STANDBY_OURS : CAU_STANDBY_NO);
    }
    if (!allowed || s->place_count == 0) {
        return allowed;
    }
    for (uint32_t i = 0; i < s->move_count; i++) {
        if (move_applies(world, &s->moves[i], back)) {
            placed |= s->places[s->moves[i].to].at[role] != CAU_NO_NODE;
            stopped |= s->places[s->moves[i].to].at[role] == CAU_NO_NODE;
        }
    }
    return placed != stopped ? placed : in_doubt;
}

bool service_was_last_place(const struct service_checker *c, const struct sim_world *world,
                            const struct scenario_role *role, uint32_t present, uint32_t lost,
                            uint32_t *hint)
{
    uint32_t count = c->scenario->node_count;

    if (!scenario_role_may_run(role, lost)) {
        return false;
    }
    for (uint32_t k = 0; k < count; k++) { /* the place of the previous role first */
        uint32_t n = (*hint + k) % count;

        if (n == lost || n == present) {
            continue;
        }
        struct sim_node_truth actual = actual_node(world, n);

        if (actual.running && !actual.maintenance &&
            fits_host(c, world, &actual, role, n, CAU_STANDBY_NO)) {
            *hint = n;
            return false;
        }
    }
    return true;
}
