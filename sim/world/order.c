/* When roles that depend on each other act, by the scenario's placement.order: `then` stops before
 * `first` and starts after it. Where the order says so, it is restarted whenever `first` starts.
 * services/dependencies.c decides where they run.
 *
 * An order relates two roles, or all instances of two services if it is mandatory. */
#include "sim/world/truth.h"

enum { STOPS = 1, STARTS = 2, MIGRATES = 4 };

/* What a role that is not running does once it has stopped. */
static unsigned ahead_of_stopped(struct sim_world *w, uint32_t role)
{
    uint32_t followed = sim_role_followed(w, role);

    return sim_role_start_node(w, role) != NONE ||
                   (followed != NONE && sim_promotion_is_due(w, followed))
               ? STARTS
               : 0;
}

static unsigned ahead_of_running(struct sim_world *w, uint32_t role)
{
    uint32_t node = roles(w)[role].node;
    bool stop;

    if (!sim_manages(w, node) || sim_part(w, node) == NONE) {
        return 0;
    }
    uint32_t target = sim_role_wish(w, role, &stop);

    if (target != NONE) {
        return STOPS | STARTS | (sim_role_migrates(w, role, target) ? MIGRATES : 0);
    }
    return stop ? STOPS | ahead_of_stopped(w, role) : 0;
}

/* What a role is doing, or is about to do. */
static unsigned ahead_of(struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];

    switch ((enum sim_role_state)r->state) {
    case SIM_ROLE_OFF:
    case SIM_ROLE_LOST:
        return ahead_of_stopped(w, role);
    case SIM_ROLE_STARTING:
        return STARTS;
    case SIM_ROLE_STOPPING:
        return STOPS | (r->target != NONE ? STARTS : ahead_of_stopped(w, role));
    case SIM_ROLE_RUNNING:
        return ahead_of_running(w, role);
    case SIM_ROLE_FAILED:
        return r->recovery == RECOVERY_BLOCK ? 0 : STOPS | ahead_of_stopped(w, role);
    case SIM_ROLE_MIGRATING:
        return STARTS | MIGRATES;
    }
    return 0;
}

/* ---- the two sides of an order ---- */

struct side {
    const uint32_t *roles;
    uint32_t count;
};

/* `named` points to the order's `first` or `then`. */
static struct side side_of(const struct sim_world *w, const struct scenario_order *order,
                           const uint32_t *named)
{
    const struct scenario *s = w->scenario;
    const struct scenario_service *service = &s->services[s->roles[*named].service];

    return order->mandatory ? (struct side){service->roles, service->role_count}
                            : (struct side){named, 1};
}

static bool is_then(const struct sim_world *w, const struct scenario_order *order, uint32_t role)
{
    const struct scenario_role *all = w->scenario->roles;

    return order->mandatory ? all[order->then].service == all[role].service : order->then == role;
}

static bool is_first(const struct sim_world *w, const struct scenario_order *order, uint32_t role)
{
    const struct scenario_role *all = w->scenario->roles;

    if (!order->mandatory || order->first == role) {
        return order->first == role;
    }
    return all[order->first].service == all[role].service &&
           !scenario_role_means_promotion(&all[order->first]);
}

/* Is a primary demoted or promoted on the node? */
static bool changes_primary_on(const struct sim_world *w, uint32_t service, uint32_t node)
{
    const struct sim_outlook now = sim_what_if_no_change(w);
    uint32_t next = sim_what_if_primary(w, &now, service);

    for (uint32_t i = nodes(w)[node].first_role; i != NONE; i = roles(w)[i].next) {
        if (w->scenario->roles[i].service == service &&
            (i == next || roles(w)[i].phase != REPLICA_UNPROMOTED ||
             (roles(w)[i].failed && roles(w)[i].must_demote))) {
            return true;
        }
    }
    return false;
}

/* Returns what is ahead of the order's `first`, on that node or (NONE) on any. */
static unsigned ahead_of_first(struct sim_world *w, const struct scenario_order *order,
                               uint32_t node)
{
    const struct scenario_role *first = &w->scenario->roles[order->first];
    struct side side = side_of(w, order, &order->first);
    unsigned ahead = 0;

    if (scenario_role_means_promotion(first)) {
        return sim_promotion_is_due(w, first->service) &&
                       (node == NONE || changes_primary_on(w, first->service, node))
                   ? STARTS
                   : 0;
    }
    for (uint32_t i = 0; i < side.count; i++) {
        if (node == NONE || roles(w)[side.roles[i]].destination == node) {
            ahead |= ahead_of(w, side.roles[i]);
        }
    }
    return ahead;
}

/* Does the order's `first` run, on that node or (NONE) on any? */
static bool is_first_up(const struct sim_world *w, const struct scenario_order *order,
                        uint32_t node)
{
    const struct scenario_role *first = &w->scenario->roles[order->first];
    struct side side = side_of(w, order, &order->first);
    uint8_t wanted = scenario_role_means_promotion(first) ? COUNTS_PROMOTED : COUNTS_RUNNING;

    for (uint32_t i = 0; i < side.count; i++) {
        const struct role *r = &roles(w)[side.roles[i]];

        if ((r->counted & wanted) != 0 && (node == NONE || r->node == node)) {
            return true;
        }
    }
    return !sim_service_exists(w, first->service);
}

/* Has the order's `then` yet to stop, on that node or (NONE) on any? A mandatory order also waits
 * for a role that is blocked, or whose node must be fenced first. */
static bool is_then_stopping(struct sim_world *w, const struct scenario_order *order, uint32_t node)
{
    struct side side = side_of(w, order, &order->then);

    for (uint32_t i = 0; i < side.count; i++) {
        uint32_t role = side.roles[i];

        if (roles(w)[role].state == SIM_ROLE_OFF || (node != NONE && roles(w)[role].node != node)) {
            continue;
        }
        if ((ahead_of(w, role) & STOPS) != 0 ||
            (order->mandatory &&
             (sim_role_is_blocked(w, role) || sim_role_awaits_fencing(w, role)))) {
            return true;
        }
    }
    return false;
}

/* ---- what follows from them ---- */

/* Marks the instances of the order's `then` that must restart. Returns whether any is new. */
static bool mark_restarts(struct sim_world *w, const struct scenario_order *order)
{
    const struct scenario_role *all = w->scenario->roles;
    struct side side = side_of(w, order, &order->then);
    /* Only a clone without interleave is restarted for an instance on another node. */
    bool is_local = order->mandatory && all[order->first].clone &&
                    (order->interleave || !all[order->then].clone);
    unsigned anywhere = ahead_of_first(w, order, NONE);
    bool marked = false;

    for (uint32_t i = 0; (anywhere & STARTS) != 0 && i < side.count; i++) {
        uint32_t role = side.roles[i];
        struct role *then = &roles(w)[role];
        /* Two roles that can migrate do so one after the other. */
        bool both_migrate = (anywhere & MIGRATES) != 0 && sim_role_migrates(w, role, NONE);

        if (then->state == SIM_ROLE_RUNNING && !then->restart &&
            !(order->mandatory && both_migrate) &&
            (!is_local || (ahead_of_first(w, order, then->node) & STARTS) != 0)) {
            then->restart = marked = true;
            sim_set_add(restless(w), role);
        }
    }
    return marked;
}

void sim_order_restart(struct sim_world *w)
{
    for (bool more = true; more;) { /* one restart may call for the next */
        more = false;
        for (uint32_t i = 0; i < w->scenario->order_count; i++) {
            more |= w->scenario->order[i].restarts && mark_restarts(w, &w->scenario->order[i]);
        }
    }
}

bool sim_order_may_stop(struct sim_world *w, uint32_t role)
{
    for (uint32_t i = 0; i < w->scenario->order_count; i++) {
        const struct scenario_order *order = &w->scenario->order[i];

        if (is_first(w, order, role) &&
            is_then_stopping(w, order, order->interleave ? roles(w)[role].node : NONE)) {
            return false;
        }
    }
    return true;
}

bool sim_order_may_start(struct sim_world *w, uint32_t role)
{
    for (uint32_t i = 0; i < w->scenario->order_count; i++) {
        const struct scenario_order *order = &w->scenario->order[i];
        uint32_t node = order->interleave ? roles(w)[role].destination : NONE;

        if (is_then(w, order, role) && ((ahead_of_first(w, order, node) & STARTS) != 0 ||
                                        (order->mandatory && !is_first_up(w, order, node)))) {
            return false;
        }
        /* Fencing stands for the stop of a lost role, and that stop follows those of `then`. */
        if (order->mandatory && order->first == role && !w->scenario->roles[role].clone &&
            is_then_stopping(w, order, NONE)) {
            return false;
        }
    }
    return true;
}
