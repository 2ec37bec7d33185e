/* The node of a banned copy watches it, and lifts the ban once the copy is in sync [SPEC 9.24].
 *
 * A coordinator starts that watch on each node that it reaches. It needs no coordinator afterwards,
 * and ends with the ban or when the node goes down. */
#include "sim/world/truth.h"

#define POLL MS(1000) /* how long the node takes to notice that its copy is in sync */

static uint32_t host_of(const struct sim_world *w, uint32_t role)
{
    return roles(w)[role].node != NONE ? roles(w)[role].node : w->scenario->roles[role].node;
}

void sim_lifters_start(struct sim_world *w, uint32_t coordinator, uint32_t service)
{
    const struct scenario_service *s = &w->scenario->services[service];

    for (uint32_t i = 0; i < s->role_count; i++) {
        struct role *r = &roles(w)[s->roles[i]];
        uint32_t node = host_of(w, s->roles[i]);

        if (!r->has_lifter && cau_ban_is_in_force(r->ban) && nodes(w)[node].power == SIM_ON &&
            sim_connected_place(w, coordinator, node)) {
            r->has_lifter = true;
            sim_lifters_renew(w);
        }
    }
}

void sim_lifters_end(struct sim_world *w, uint32_t node)
{
    for (uint32_t i = 0; w->has_replicas && i < w->scenario->role_count; i++) {
        roles(w)[i].has_lifter &= host_of(w, i) != node;
    }
}

static bool has_unclean_primary(const struct sim_world *w, const struct scenario_service *service)
{
    for (uint32_t i = 0; i < service->role_count; i++) {
        const struct role *r = &roles(w)[service->roles[i]];

        if (r->phase == REPLICA_PROMOTED && sim_node_is_unclean(w, r->node)) {
            return true;
        }
    }
    return false;
}

/* Returns how long the copy must stay as it is before its ban is lifted, or CAU_NEVER. */
static cau_msec find_delay(struct sim_world *w, uint32_t role)
{
    const struct scenario_role *s = &w->scenario->roles[role];

    if (!roles(w)[role].has_lifter || !sim_replica_is_fed(w, role) ||
        !sim_quorate(w, host_of(w, role)) ||
        has_unclean_primary(w, &w->scenario->services[s->service])) {
        return CAU_NEVER;
    }
    const struct cau_service row = {.protection = w->scenario->services[s->service].protection,
                                    .monitor_ms = (uint32_t)(s->monitor / MS(1))};
    const struct cau_copy copy = sim_copy_describe_locally(w, role);

    return cau_copy_sync_delay(&row, &copy);
}

void sim_lifters_renew(struct sim_world *w)
{
    uint32_t all = w->scenario->service_count;

    for (uint32_t service = 0; (service = sim_set_next(promotable(w), all, service)) < all;
         service++) {
        const struct scenario_service *s = &w->scenario->services[service];

        for (uint32_t i = 0; i < s->role_count; i++) {
            cau_msec delay = find_delay(w, s->roles[i]);

            sim_timer_keep(w, &roles(w)[s->roles[i]].timer_lift, delay != CAU_NEVER,
                           delay != CAU_NEVER ? MS(delay) + POLL : 0, TIMER_LIFT, s->roles[i]);
        }
    }
}

void sim_lifter_timer(struct sim_world *w, uint32_t role)
{
    roles(w)[role].timer_lift = NONE;
    if (find_delay(w, role) != CAU_NEVER) {
        sim_transition_abort(w); /* the ban is a part of the CIB's configuration */
        sim_copy_set_ban(w, role, CAU_BAN_NONE);
        w->follows_lift = true; /* the node hands the primary over if that makes it move */
    }
}
