/* Roles that depend on each other, by the scenario's placement.order: `then` stops before `first`
 * and starts after it. Where the order says so, it is restarted whenever `first` starts. */
#include "sim/world/truth.h"

enum { STOPS = 1, STARTS = 2 };

/* Is a replica about to be promoted? */
static unsigned ahead_of_primary(struct sim_world *w, uint32_t service)
{
    return sim_promotion_is_due(w, service) ? STARTS : 0;
}

/* What a role is doing, or is about to do. */
static unsigned ahead_of(struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];
    uint32_t wanted = wishes(w)[role], followed = sim_role_followed(w, role);
    unsigned follows = followed != NONE ? ahead_of_primary(w, followed) : 0;
    bool stop;

    switch ((enum sim_role_state)r->state) {
    case SIM_ROLE_OFF:
        if (followed != NONE) {
            return sim_role_start_node(w, role) != NONE ? STARTS : follows;
        }
        return wanted < w->scenario->node_count && sim_role_start_node(w, role) != NONE ? STARTS
                                                                                        : 0;
    case SIM_ROLE_STARTING:
        return STARTS;
    case SIM_ROLE_STOPPING:
        return r->target != NONE ? STOPS | STARTS : STOPS | follows;
    case SIM_ROLE_RUNNING:
        if (!sim_manages(w, r->node) || sim_part(w, r->node) == NONE) {
            return 0;
        }
        return sim_role_wish(w, role, &stop) != NONE ? STOPS | STARTS : stop ? STOPS | follows : 0;
    case SIM_ROLE_LOST:
    case SIM_ROLE_FAILED:
    case SIM_ROLE_MIGRATING:
        break;
    }
    return 0;
}

/* The replica that is promoted at the start stands for the promotion, on whichever node. */
static bool is_starting(struct sim_world *w, uint32_t role)
{
    const struct scenario_role *s = &w->scenario->roles[role];

    return ((s->promotable && s->promoted ? ahead_of_primary(w, s->service) : ahead_of(w, role)) &
            STARTS) != 0;
}

void sim_order_restart(struct sim_world *w)
{
    for (bool more = true; more;) { /* one restart may call for the next */
        more = false;
        for (uint32_t i = 0; i < w->scenario->order_count; i++) {
            const struct scenario_order *order = &w->scenario->order[i];
            struct role *then = &roles(w)[order->then];

            if (order->restarts && then->state == SIM_ROLE_RUNNING && !then->restart &&
                is_starting(w, order->first)) {
                then->restart = more = true;
                sim_set_add(restless(w), order->then);
            }
        }
    }
}

bool sim_order_may_stop(struct sim_world *w, uint32_t role)
{
    for (uint32_t i = 0; i < w->scenario->order_count; i++) {
        const struct scenario_order *order = &w->scenario->order[i];

        if (order->first == role && (ahead_of(w, order->then) & STOPS) != 0) {
            return false;
        }
    }
    return true;
}

bool sim_order_may_start(struct sim_world *w, uint32_t role)
{
    for (uint32_t i = 0; i < w->scenario->order_count; i++) {
        const struct scenario_order *order = &w->scenario->order[i];

        if (order->then == role && is_starting(w, order->first)) {
            return false;
        }
    }
    return true;
}
