/* Where a role wants to be; roles.c takes it there. */
#include "sim/world/truth.h"

uint32_t sim_role_find_leader(const struct scenario *scenario, uint32_t role)
{
    const struct scenario_role *all = scenario->roles;

    for (uint32_t i = 0; all[role].with_promoted && i < scenario->role_count; i++) {
        if (all[i].promoted && all[i].node == all[role].node) {
            return i;
        }
    }
    return NONE;
}

static uint32_t leader_place(const struct sim_world *w, uint32_t role)
{
    uint32_t first = roles(w)[role].leader;
    const struct role *r = first == NONE ? NULL : &roles(w)[first];

    if (r == NULL || r->state == SIM_ROLE_OFF || r->state == SIM_ROLE_LOST) {
        return NONE;
    }
    return r->target != NONE ? r->target : r->node;
}

bool sim_role_has_sibling(const struct sim_world *w, uint32_t role, uint32_t node)
{
    const struct scenario_service *s = &w->scenario->services[w->scenario->roles[role].service];

    for (uint32_t i = 0; s->role_count > 1 && i < s->role_count; i++) {
        const struct role *other = &roles(w)[s->roles[i]];

        if (s->roles[i] != role && (other->node == node || other->target == node)) {
            return true;
        }
    }
    return false;
}

static bool may_take(const struct sim_world *w, uint32_t role, uint32_t node)
{
    return sim_role_fits(w, role, node) && !sim_role_has_sibling(w, role, node);
}

/* The least loaded node that may take the role, of partition `in` or (NONE) of any; or NONE. */
static uint32_t best_node(const struct sim_world *w, uint32_t role, uint32_t in)
{
    uint32_t best = sim_least_loaded(w, in);

    if (best == NONE || may_take(w, role, best)) {
        return best;
    }
    best = NONE;
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        if (offers(w)[n] < (best == NONE ? NONE : offers(w)[best]) &&
            (in == NONE || part_of(w)[n] == in) && may_take(w, role, n)) {
            best = n;
        }
    }
    return best;
}

/* Where a role goes whose node is in standby, or NONE [SPEC 10.8]. */
static uint32_t drain_target(const struct sim_world *w, uint32_t role)
{
    const struct scenario_role *s = &w->scenario->roles[role];
    uint32_t from = roles(w)[role].node, marked = nodes(w)[from].trial_node - 1;
    bool directed = marked != NONE && nodes(w)[from].standby == CAU_STANDBY_OURS && !s->promoted &&
                    sim_mark_has_service(w, marked, s->service) && may_take(w, role, marked) &&
                    part_of(w)[marked] == part_of(w)[from];

    return directed ? marked : best_node(w, role, part_of(w)[from]);
}

/* Does it stop when it has no other place than this node in standby? Otherwise the drain fails. */
static bool is_dispensable(const struct sim_world *w, uint32_t role, const struct node *n)
{
    const struct scenario_role *s = &w->scenario->roles[role];
    const struct scenario_service *service = &w->scenario->services[s->service];

    return n->force_stop || (n->held_standby > 0 && n->standby == CAU_STANDBY_OTHER) || s->clone ||
           !service->guarded || service->role_count > 1 ||
           (n->drained_by != NONE && sim_service_may_stop(w, n->drained_by, s->service));
}

/* Where Pacemaker has been asked: as it said, and back to where a drain took it from. */
static uint32_t wish_by_placement(struct sim_world *w, uint32_t role, bool *ret_stop)
{
    struct role *r = &roles(w)[role];
    const struct node *n = &nodes(w)[r->node];
    uint32_t back = r->away_from;

    if (back != NONE && nodes(w)[back].failback && sim_role_fits(w, role, back)) {
        wishes(w)[role] = back;
    }
    *ret_stop =
        wishes(w)[role] == NONE && (n->standby == CAU_STANDBY_NO || is_dispensable(w, role, n));
    return (wishes(w)[role] != r->node || r->restart) && wishes(w)[role] != NONE &&
                   sim_role_fits(w, role, wishes(w)[role])
               ? wishes(w)[role]
               : NONE;
}

static uint32_t way_back(const struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];
    uint32_t home = w->scenario->roles[role].node, target = NONE;

    if (r->away_from != NONE && nodes(w)[r->away_from].failback) {
        target = r->away_from;
    } else if (r->go_home && home != r->node) {
        target = home;
    }
    return target != NONE && may_take(w, role, target) && part_of(w)[target] == part_of(w)[r->node]
               ? target
               : NONE;
}

static uint32_t own_wish(struct sim_world *w, uint32_t role, bool *ret_stop)
{
    struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];
    const struct node *n = &nodes(w)[r->node];
    uint32_t target = leader_place(w, role), followed = sim_role_followed(w, role);

    *ret_stop = false;
    if (!s->managed || n->maintenance) {
        return NONE;
    }
    if (sim_role_is_excluded(w, role, r->node)) {
        target = s->movable && !s->clone && followed == NONE
                     ? best_node(w, role, part_of(w)[r->node])
                     : NONE;
        *ret_stop = target == NONE;
        return target;
    }
    if (followed != NONE) {
        *ret_stop = r->restart || sim_primary_node(w, followed, r->node) != r->node;
        return NONE;
    }
    if (wishes(w)[role] != SIM_ANYWHERE) {
        return wish_by_placement(w, role, ret_stop);
    }
    if (s->clone) { /* each node has its own */
        *ret_stop = n->standby != CAU_STANDBY_NO;
        return NONE;
    }
    if (target != NONE && sim_role_allowed(w, role, target)) {
        /* It follows; while that one stays, so does this one. */
        return target != r->node && sim_eligible(w, target) ? target : NONE;
    }
    if (n->standby != CAU_STANDBY_NO) {
        target = s->movable ? drain_target(w, role) : NONE;
        *ret_stop = target == NONE && is_dispensable(w, role, n);
        return target;
    }
    return s->movable ? way_back(w, role) : NONE;
}

uint32_t sim_role_wish(struct sim_world *w, uint32_t role, bool *ret_stop)
{
    const struct role *r = &roles(w)[role];
    uint32_t target;

    if (r->overruled) {
        *ret_stop = r->destination == NONE;
        target = r->destination != r->node ? r->destination : NONE;
    } else {
        target = own_wish(w, role, ret_stop);
    }
    bool restarts_here = target == NONE && !*ret_stop && r->restart &&
                         w->scenario->roles[role].managed && sim_role_fits(w, role, r->node);

    return restarts_here ? r->node : target;
}

static uint32_t own_start_node(struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];
    uint32_t target = leader_place(w, role), followed = sim_role_followed(w, role);

    if (!s->managed) {
        return NONE;
    }
    if (followed != NONE) {
        target = sim_primary_node(w, followed, NONE);
    } else if (wishes(w)[role] != SIM_ANYWHERE) {
        target = wishes(w)[role];
    } else if (s->clone) {
        target = s->node;
    } else if (target != NONE && sim_role_allowed(w, role, target)) {
        /* there, or nowhere until that one has gone elsewhere */
    } else if (r->bound_for != NONE && may_take(w, role, r->bound_for)) {
        return r->bound_for;
    } else if (r->away_from != NONE && may_take(w, role, r->away_from) &&
               (s->movable || r->away_from == s->node)) {
        return r->away_from;
    } else if (r->away_from != NONE && nodes(w)[r->away_from].maintenance) {
        return NONE; /* unmanaged there: nobody starts it elsewhere */
    } else {
        return may_take(w, role, s->node) ? s->node : s->movable ? best_node(w, role, NONE) : NONE;
    }
    return target != NONE && sim_role_fits(w, role, target) ? target : NONE;
}

uint32_t sim_role_start_node(struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];

    if (!r->overruled) {
        return own_start_node(w, role);
    }
    return r->destination != NONE && sim_role_fits(w, role, r->destination) ? r->destination : NONE;
}

uint32_t sim_role_own_destination(struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];
    bool is_active = r->state == SIM_ROLE_RUNNING || r->state == SIM_ROLE_STARTING;

    /* The loss of a node changes nothing until the cluster has noticed it. */
    if (sim_role_is_blocked(w, role) ||
        (is_active && (!sim_manages(w, r->node) || sim_part(w, r->node) == NONE))) {
        return r->node;
    }
    if (sim_role_followed(w, role) != NONE) {
        return sim_what_if_follower_node(w, role);
    }
    if (is_active) {
        bool stop;
        uint32_t target = own_wish(w, role, &stop);

        return target != NONE || stop ? target : r->node;
    }
    if (r->state == SIM_ROLE_MIGRATING) {
        return r->target;
    }
    uint32_t next = r->state == SIM_ROLE_FAILED ? r->node : r->target;

    return wishes(w)[role] == SIM_ANYWHERE && next != NONE && sim_role_fits(w, role, next)
               ? next
               : own_start_node(w, role);
}

bool sim_role_stuck(struct sim_world *w, uint32_t node)
{
    const struct node *n = &nodes(w)[node];

    for (uint32_t i = n->first_role; i != NONE; i = roles(w)[i].next) {
        const struct scenario_role *role = &w->scenario->roles[i];

        if (roles(w)[i].state != SIM_ROLE_RUNNING || !role->managed ||
            sim_role_followed(w, i) != NONE || is_dispensable(w, i, n)) {
            continue;
        }
        if (wishes(w)[i] == SIM_ANYWHERE
                ? !role->movable || best_node(w, i, part_of(w)[node]) == NONE
                : !sim_placement_moves(w, i, node)) {
            return true;
        }
    }
    return false;
}

/* ---- waiting ---- */

/* Roles that can only wait for a node: to run fewer actions, or to begin its failback.
 *
 * Looking at all of them after each action would make a drain quadratic. So they leave the set of
 * restless roles and queue at that node, by their ranks. While a queue is open, its roles
 * return to the set one by one, in time to be looked at in the usual order. A role that is
 * disturbed meanwhile is restless and queued at once, which does no harm. */

#define ROLES_PER_NODE_LEAST 4 /* with fewer, to check all queues costs more than it saves */

/* Queues are numbered 2 * node + kind. */
enum { QUEUE_LEAVING, QUEUE_RETURNING };

static struct role_queue *queue_at(const struct sim_world *w, uint32_t number)
{
    return &nodes(w)[number / 2].queues[number % 2];
}

static bool is_open(const struct sim_world *w, uint32_t number)
{
    return sim_role_may_act(w, number / 2) &&
           (number % 2 == QUEUE_LEAVING || nodes(w)[number / 2].failback);
}

/* The closed queue that keeps the role from doing anything; NONE: there is none. */
static uint32_t blocking_queue(const struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];

    if (r->state != SIM_ROLE_RUNNING || r->stop_is_planned || r->overruled) {
        return NONE;
    }
    bool only_returns = r->away_from != NONE && !r->restart && !r->go_home && r->leader == NONE &&
                        wishes(w)[role] == SIM_ANYWHERE && sim_role_followed(w, role) == NONE &&
                        nodes(w)[r->node].standby == CAU_STANDBY_NO &&
                        !sim_role_is_excluded(w, role, r->node);

    if (only_returns && !is_open(w, 2 * r->away_from + QUEUE_RETURNING)) {
        return 2 * r->away_from + QUEUE_RETURNING;
    }
    return sim_role_may_act(w, r->node) ? NONE : 2 * r->node + QUEUE_LEAVING;
}

static void enqueue(struct sim_world *w, uint32_t number, uint32_t role)
{
    struct role_queue *queue = queue_at(w, number);
    struct role *r = &roles(w)[role];
    uint32_t before = queue->count == 0 ? NONE : queue->last, behind = NONE;

    while (before != NONE && sim_role_rank(w, before) > sim_role_rank(w, role)) {
        behind = before;
        before = roles(w)[before].queue_before;
    }
    r->queue = number;
    r->queue_before = before;
    r->queue_behind = behind;
    *(before == NONE ? &queue->first : &roles(w)[before].queue_behind) = role;
    *(behind == NONE ? &queue->last : &roles(w)[behind].queue_before) = role;
    r->queued = true;
    queue->count++;
    w->roles_queued++;
}

static void wake_first(struct sim_world *w, struct role_queue *queue)
{
    struct role *r = &roles(w)[queue->first];

    sim_set_add(restless(w), queue->first);
    r->queued = false;
    queue->first = r->queue_behind;
    if (--queue->count > 0) {
        roles(w)[queue->first].queue_before = NONE;
    }
    w->roles_queued--;
}

static void advance(struct sim_world *w, uint32_t number)
{
    struct role_queue *queue = queue_at(w, number);

    if (queue->count > 0 && is_open(w, number)) {
        roles(w)[queue->first].wakes_next = true;
        wake_first(w, queue);
    }
}

void sim_waiting_begin(struct sim_world *w)
{
    for (uint32_t i = 0; w->roles_queued > 0 && i < 2 * w->scenario->node_count; i++) {
        advance(w, i);
    }
}

void sim_waiting_looked_at(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];

    if (w->scenario->role_count / ROLES_PER_NODE_LEAST < w->scenario->node_count) {
        return;
    }
    if (r->wakes_next) {
        r->wakes_next = false;
        advance(w, r->queue);
    }
    uint32_t number = sim_set_has(restless(w), role) ? blocking_queue(w, role) : NONE;

    if (number != NONE && !r->queued) {
        enqueue(w, number, role);
    }
    if (number != NONE && r->queue == number) {
        sim_set_drop(restless(w), role);
    }
}

void sim_waiting_wake_all(struct sim_world *w)
{
    for (uint32_t i = 0; w->roles_queued > 0 && i < w->scenario->node_count; i++) {
        for (int kind = 0; kind < 2; kind++) {
            while (nodes(w)[i].queues[kind].count > 0) {
                wake_first(w, &nodes(w)[i].queues[kind]);
            }
        }
    }
}
