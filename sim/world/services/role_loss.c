/* What happens to the roles of a node that goes down, leaves the cluster or loses quorum. */
#include "sim/world/truth.h"

/* What a role was doing when the node went down that it is on, or on its way to. */
static void break_off(struct sim_world *w, uint32_t role, uint32_t node)
{
    struct role *r = &roles(w)[role];

    if (r->state == SIM_ROLE_MIGRATING && r->target == node && !nodes(w)[node].running) {
        sim_role_migration_ended(w, role, false);
    } else if (r->state == SIM_ROLE_MIGRATING && (r->node == node || r->target == node)) {
        sim_role_end_action(w, role);
        sim_role_set_state(w, role, SIM_ROLE_RUNNING); /* believed so, until the loss is noticed */
    } else if (r->state == SIM_ROLE_STOPPING && r->target == node && r->node != node) {
        sim_plan_role(w, node, UINT32_MAX);
        nodes(w)[node].acting--;
        r->target = NONE;
    } else if (r->note != NONE && r->node == node) { /* a stop, start, promotion or demotion */
        sim_role_end_action(w, role);
        r->broken_off = r->state != SIM_ROLE_RUNNING;
        sim_role_set_state(w, role, SIM_ROLE_RUNNING);
    }
}

static void break_off_all(struct sim_world *w, uint32_t node)
{
    if (nodes(w)[node].planned > 0) { /* some are on their way to it, from anywhere */
        for (uint32_t i = 0; i < w->scenario->role_count; i++) {
            break_off(w, i, node);
        }
    } else {
        for (uint32_t i = nodes(w)[node].first_role; i != NONE; i = roles(w)[i].next) {
            break_off(w, i, node);
        }
    }
}

void sim_roles_of_node_down(struct sim_world *w, uint32_t node)
{
    if (nodes(w)[node].timer_stopped != NONE) {
        sim_timer_drop(w, &nodes(w)[node].timer_stopped);
        sim_transition_release(w, node);
    }
    break_off_all(w, node);
    sim_replication_disturb(w);
}

/* Does the role end with its node's membership? A blocked one stays while the node runs. */
static bool ends_with_membership(const struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];

    return r->state == SIM_ROLE_RUNNING ||
           (r->state == SIM_ROLE_FAILED &&
            (r->recovery == RECOVERY_RESTART || !nodes(w)[r->node].running));
}

void sim_roles_of_node_missed(struct sim_world *w, uint32_t node)
{
    for (uint32_t i = nodes(w)[node].first_role; i != NONE; i = roles(w)[i].next) {
        if (ends_with_membership(w, i)) {
            sim_role_take_off(w, i, SIM_ROLE_LOST);
        }
    }
    w->roles_dirty = true;
}

void sim_roles_of_node_leaving(struct sim_world *w, uint32_t node)
{
    sim_roles_of_node_down(w, node);
    for (uint32_t i = nodes(w)[node].first_role, next; i != NONE; i = next) {
        next = roles(w)[i].next;
        if (roles(w)[i].state != SIM_ROLE_RUNNING && roles(w)[i].state != SIM_ROLE_FAILED) {
            continue;
        }
        if (nodes(w)[node].maintenance) {
            sim_role_set_away(w, i, node);
        }
        sim_role_take_off(w, i, SIM_ROLE_OFF);
    }
}

static void demote_or_stop(struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];

    /* Patroni's primary demotes itself by a timeout of its own. */
    if (r->state != SIM_ROLE_RUNNING || (sim_is_patroni(w) && r->phase == REPLICA_PROMOTED)) {
        return;
    }
    if (!s->promotable || r->broken_off) {
        sim_role_take_off(w, role, SIM_ROLE_LOST);
    } else if (r->phase != REPLICA_UNPROMOTED) {
        sim_promotion_set(w, role, REPLICA_UNPROMOTED);
        sim_service_recount(w, role);
    }
}

/* Returns how long the node needs to stop its roles, or to do what a no-quorum-policy asks. */
static sim_nsec time_to_stop_all(const struct sim_world *w, uint32_t node, uint8_t policy)
{
    sim_nsec longest = 0, shared = 0;

    for (uint32_t i = nodes(w)[node].first_role; i != NONE; i = roles(w)[i].next) {
        const struct scenario_role *s = &w->scenario->roles[i];
        sim_nsec takes = sim_later(roles(w)[i].phase != REPLICA_UNPROMOTED ? s->demote : 0,
                                   s->promotable && policy == NO_QUORUM_DEMOTE ? 0 : s->stop);

        if (roles(w)[i].state == SIM_ROLE_RUNNING) {
            longest = takes > longest ? takes : longest;
            shared = sim_later(shared, takes / SCENARIO_ROLE_ACTIONS);
        }
    }
    return longest > shared ? longest : shared;
}

sim_nsec sim_roles_shut_down(struct sim_world *w, uint32_t node)
{
    bool is_managed = nodes(w)[node].running && !nodes(w)[node].maintenance && w->maintenance == 0;
    sim_nsec takes = is_managed ? time_to_stop_all(w, node, NO_QUORUM_STOP) : 0;

    if (takes > 0 && nodes(w)[node].promoted > 0) {
        sim_observe_copies(w); /* a primary is listed until its demotion has ended */
    }
    if (sim_is_patroni(w)) {
        sim_patroni_shut_down(w, node);
    }
    sim_roles_of_node_leaving(w, node);
    sim_transition_occupy(w, node, takes);
    return takes;
}

/* Applies the no-quorum-policy. To a partition that carries on without the node, its roles are lost
 * under any policy, and nobody may start them before the node is fenced. */
void sim_roles_stop_inquorate(struct sim_world *w, uint32_t node)
{
    bool excluded = w->strongest != NONE && sim_part(w, node) != w->strongest;
    uint8_t policy = excluded ? NO_QUORUM_STOP : w->scenario->no_quorum_policy;

    if (nodes(w)[node].roles == 0 || policy == NO_QUORUM_FREEZE || policy == NO_QUORUM_IGNORE) {
        return;
    }
    break_off_all(w, node);
    if (!excluded &&
        !sim_is_patroni(w)) { /* if quorum returns soon, the next transition has to wait */
        sim_transition_occupy(w, node, time_to_stop_all(w, node, policy));
    }
    if (policy != NO_QUORUM_DEMOTE) {
        sim_roles_of_node_missed(w, node);
        return;
    }
    for (uint32_t i = nodes(w)[node].first_role; i != NONE; i = roles(w)[i].next) {
        demote_or_stop(w, i);
    }
}
