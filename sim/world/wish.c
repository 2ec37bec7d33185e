/* Where a role wants to be; roles.c takes it there. */
#include "sim/world/truth.h"

uint32_t sim_role_leader(const struct sim_world *w, uint32_t role)
{
    const struct scenario_role *all = w->scenario->roles;

    for (uint32_t i = 0; all[role].with_promoted && i < w->scenario->role_count; i++) {
        if (all[i].promoted && all[i].node == all[role].node) {
            return i;
        }
    }
    return NONE;
}

uint32_t sim_role_leader_place(const struct sim_world *w, uint32_t role)
{
    uint32_t first = sim_role_leader(w, role);
    const struct role *r = first == NONE ? NULL : &roles(w)[first];

    if (r == NULL || r->state == SIM_ROLE_OFF || r->state == SIM_ROLE_LOST) {
        return NONE;
    }
    return r->target != NONE ? r->target : r->node;
}

/* Where Pacemaker has been asked: as it said, and back to where a drain took it from. */
static uint32_t wish_by_placement(struct sim_world *w, uint32_t role, bool *ret_stop)
{
    struct role *r = &roles(w)[role];
    const struct node *n = &nodes(w)[r->node];
    uint32_t back = r->away_from;

    if (n->maintenance) {
        return NONE;
    }
    if (back != NONE && nodes(w)[back].failback && sim_eligible(w, back)) {
        wishes(w)[role] = back;
    }
    *ret_stop = wishes(w)[role] == NONE &&
                (w->scenario->roles[role].clone || n->force_stop || n->standby == CAU_STANDBY_NO);
    return (wishes(w)[role] != r->node || r->restart) && wishes(w)[role] != NONE &&
                   sim_eligible(w, wishes(w)[role])
               ? wishes(w)[role]
               : NONE;
}

uint32_t sim_role_wish(struct sim_world *w, uint32_t role, bool *ret_stop)
{
    struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];
    const struct node *n = &nodes(w)[r->node];
    uint32_t home = s->node, target = sim_role_leader_place(w, role);

    *ret_stop = false;
    if (wishes(w)[role] != SIM_ANYWHERE) {
        return wish_by_placement(w, role, ret_stop);
    }
    if (s->clone) { /* each node has its own */
        *ret_stop = n->standby != CAU_STANDBY_NO && !n->maintenance;
        return NONE;
    }
    if (target != NONE) { /* it follows; while that one stays, so does this one */
        return target != r->node && sim_eligible(w, target) ? target : NONE;
    }
    if (n->standby != CAU_STANDBY_NO && !n->maintenance) {
        if (s->movable) {
            target = sim_least_loaded(w, part_of(w)[r->node]); /* not itself: it is in standby */
        }
        *ret_stop = target == NONE && n->force_stop;
        return target;
    }
    if (!s->movable || n->maintenance) {
        return NONE;
    }
    if (r->away_from != NONE && nodes(w)[r->away_from].failback) {
        target = r->away_from;
    } else if (r->go_home && home != r->node) {
        target = home;
    }
    if (target == NONE || !sim_eligible(w, target) || part_of(w)[target] != part_of(w)[r->node]) {
        return NONE;
    }
    return target;
}

bool sim_role_stuck(struct sim_world *w, uint32_t node)
{
    const struct node *n = &nodes(w)[node];

    if (n->force_stop) {
        return false;
    }
    for (uint32_t i = n->first_role; i != NONE; i = roles(w)[i].next) {
        const struct scenario_role *role = &w->scenario->roles[i];
        bool leaves = wishes(w)[i] == SIM_ANYWHERE
                          ? role->movable && sim_least_loaded(w, part_of(w)[node]) != NONE
                          : sim_placement_moves(w, i, node);

        if (roles(w)[i].state == SIM_ROLE_RUNNING && !role->clone && !leaves) {
            return true;
        }
    }
    return false;
}
