/* Roles that depend on each other, by the scenario's placement.order: `then` stops before `first`
 * and starts after it. Where the order says so, it is restarted whenever `first` starts. */
#include "sim/world/truth.h"

enum { STOPS = 1, STARTS = 2 };

/* What a role is doing, or is about to do. */
static unsigned ahead_of(struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];
    uint32_t wanted = wishes(w)[role];
    bool stop;

    switch ((enum sim_role_state)r->state) {
    case SIM_ROLE_OFF:
        return wanted < w->scenario->node_count && sim_eligible(w, wanted) ? STARTS : 0;
    case SIM_ROLE_STARTING:
        return STARTS;
    case SIM_ROLE_STOPPING:
        return r->target != NONE ? STOPS | STARTS : STOPS;
    case SIM_ROLE_RUNNING:
        if (!sim_quorate(w, r->node) || sim_part(w, r->node) == NONE) {
            return 0;
        }
        return sim_role_wish(w, role, &stop) != NONE ? STOPS | STARTS : stop ? STOPS : 0;
    case SIM_ROLE_LOST:
    case SIM_ROLE_MIGRATING:
        break;
    }
    return 0;
}

void sim_order_restart(struct sim_world *w)
{
    for (bool more = true; more;) { /* one restart may call for the next */
        more = false;
        for (uint32_t i = 0; i < w->scenario->order_count; i++) {
            const struct scenario_order *order = &w->scenario->order[i];
            struct role *then = &roles(w)[order->then];

            if (order->restarts && then->state == SIM_ROLE_RUNNING && !then->restart &&
                (ahead_of(w, order->first) & STARTS) != 0) {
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

        if (order->then == role && (ahead_of(w, order->first) & STARTS) != 0) {
            return false;
        }
    }
    return true;
}
