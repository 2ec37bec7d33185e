/* Pacemaker's part: where roles run, and how they get elsewhere.
 *
 *     OFF ──► STARTING ──► RUNNING ──► STOPPING ──► OFF
 *                             │ ▲
 *                             ▼ │ (moved, or the move failed)
 *                          MIGRATING            any ──► LOST ──► OFF once its node is surely off
 *
 * There is no plan that could go stale: after each change sim_roles_run() looks at every role that
 * may want something (the restless ones) and begins what can be begun now, at most
 * SCENARIO_ROLE_ACTIONS per node at a time. What a drain moved away carries `away_from`; that is
 * all a failback needs. */
#include "sim/world/truth.h"

/* To be looked at; whoever wants nothing then is left in peace until the next change. */
static void disturb(struct sim_world *w, uint32_t role)
{
    sim_set_add(restless(w), role);
}

void sim_roles_disturb(struct sim_world *w, uint32_t node)
{
    for (uint32_t i = nodes(w)[node].first_role; i != NONE; i = roles(w)[i].next) {
        disturb(w, i);
    }
    w->roles_dirty = true;
}

/* The node that a role is on, or NONE; each node's list is kept in ascending order. */
static void put_on(struct sim_world *w, uint32_t role, uint32_t node)
{
    struct role *r = &roles(w)[role];
    uint32_t *at;

    if (r->node != NONE) {
        for (at = &nodes(w)[r->node].first_role; *at != role;) {
            at = &roles(w)[*at].next;
        }
        *at = r->next;
    }
    r->node = node;
    if (node == NONE) {
        return;
    }
    for (at = &nodes(w)[node].first_role; *at != NONE && *at < role;) {
        at = &roles(w)[*at].next;
    }
    r->next = *at;
    *at = role;
}

static void turn(struct sim_world *w, uint32_t role, enum sim_role_state state)
{
    roles(w)[role].state = (uint8_t)state;
    roles(w)[role].restart = false;
    sim_service_recount(w, role);
    disturb(w, role);
}

static bool promoted(const struct sim_world *w, uint32_t role)
{
    return w->scenario->roles[role].promoted;
}

/* Counts a role on a node, or off it. */
static void count(struct sim_world *w, uint32_t role, uint32_t node, bool on)
{
    struct node *n = &nodes(w)[node];

    n->roles += on ? 1u : UINT32_MAX;
    if (promoted(w, role)) {
        n->promoted += on ? 1u : UINT32_MAX;
    }
    sim_offer(w, node);
    sim_touch(w, node);
}

static void set_away(struct sim_world *w, uint32_t role, uint32_t from)
{
    struct role *r = &roles(w)[role];

    if (r->away_from == from) {
        return;
    }
    if (r->away_from != NONE) {
        nodes(w)[r->away_from].away--;
        sim_touch(w, r->away_from);
    }
    if (from != NONE) {
        nodes(w)[from].away++;
        sim_touch(w, from);
    }
    r->away_from = from;
    disturb(w, role);
}

static void acting(struct sim_world *w, uint32_t a, uint32_t b, bool on)
{
    uint32_t one = on ? 1u : UINT32_MAX;

    w->acting += one;
    if (a != NONE) {
        nodes(w)[a].acting += one;
    }
    if (b != NONE && b != a) {
        nodes(w)[b].acting += one;
    }
    w->roles_dirty = true;
}

static void place(struct sim_world *w, uint32_t role, uint32_t node)
{
    put_on(w, role, node);
    turn(w, role, SIM_ROLE_RUNNING);
    if (roles(w)[role].away_from == node) {
        set_away(w, role, NONE);
    }
    if (w->scenario->roles[role].node == node) {
        roles(w)[role].go_home = false;
    }
    sim_happen_node(w, SIM_ROLE_STARTED, node, role);
}

void sim_roles_init(struct sim_world *w)
{
    for (uint32_t i = 0; i < w->scenario->role_count; i++) {
        uint32_t node = w->scenario->roles[i].node;

        roles(w)[i] = (struct role){.node = NONE,
                                    .target = NONE,
                                    .away_from = NONE,
                                    .note = NONE,
                                    .timer_policy = NONE,
                                    .state = SIM_ROLE_OFF};
        if (sim_quorate(w, node)) {
            put_on(w, i, node);
            roles(w)[i].state = SIM_ROLE_RUNNING;
            count(w, i, node, true);
            sim_service_recount(w, i);
        }
    }
    sim_set_fill(restless(w), w->scenario->role_count);
    w->roles_dirty = true;
}

static bool free_hands(const struct sim_world *w, uint32_t node)
{
    return nodes(w)[node].acting < SCENARIO_ROLE_ACTIONS;
}

static void start_on(struct sim_world *w, uint32_t role, uint32_t node)
{
    struct role *r = &roles(w)[role];

    put_on(w, role, node);
    turn(w, role, SIM_ROLE_STARTING);
    count(w, role, node, true);
    acting(w, node, NONE, true);
    r->note = sim_timer_put(w, sim_later(w->now, w->scenario->roles[role].start), TIMER_ROLE, role,
                            node, 0);
}

/* A migration over a way that is cut stalls; the transport gives up after its timeout. */
void sim_role_flow_check(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];

    if (r->state != SIM_ROLE_MIGRATING) {
        return;
    }
    if (sim_connected(w, r->node, r->target)) {
        sim_timer_drop(w, &r->note);
    } else if (r->note == NONE) {
        r->note = sim_timer_put(w, sim_later(w->now, w->scenario->transport_timeout), TIMER_ROLE,
                                role, r->node, 0);
    }
}

static void stop_for(struct sim_world *w, uint32_t role, uint32_t target)
{
    struct role *r = &roles(w)[role];

    turn(w, role, SIM_ROLE_STOPPING);
    r->target = target;
    acting(w, r->node, target, true);
    if (target != NONE) {
        sim_plan_role(w, target, 1);
    }
    r->note = sim_timer_put(w, sim_later(w->now, w->scenario->roles[role].stop), TIMER_ROLE, role,
                            r->node, 0);
}

static void move_to(struct sim_world *w, uint32_t role, uint32_t target)
{
    struct role *r = &roles(w)[role];
    uint64_t size = w->scenario->roles[role].size;

    if (size == 0 || target == r->node) {
        stop_for(w, role, target);
        return;
    }
    turn(w, role, SIM_ROLE_MIGRATING);
    r->target = target;
    r->work = sim_work_id(w, role, true);
    acting(w, r->node, target, true);
    sim_plan_role(w, target, 1);
    w->ports->engine->ops->flow(w->ports->engine, r->work, r->node, target, size);
    sim_role_flow_check(w, role);
}

/* The action of a role is over, whatever came of it. */
static void release(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];

    sim_timer_drop(w, &r->note);
    if (r->state == SIM_ROLE_MIGRATING && r->work != 0) {
        w->ports->engine->ops->stop(w->ports->engine, r->work);
    }
    r->work = 0;
    acting(w, r->node, r->target, false);
    if (r->target != NONE) {
        sim_plan_role(w, r->target, UINT32_MAX);
    }
    r->target = NONE;
}

static void take_off(struct sim_world *w, uint32_t role, enum sim_role_state state)
{
    struct role *r = &roles(w)[role];

    count(w, role, r->node, false);
    sim_happen_node(w, SIM_ROLE_STOPPED, r->node, role);
    turn(w, role, state);
    if (state == SIM_ROLE_OFF) {
        put_on(w, role, NONE);
    }
    w->roles_dirty = true;
}

/* An instance of a clone goes by the placement alone, if there is one: no failback can name it. */
static bool is_brought_back(const struct sim_world *w, uint32_t role)
{
    return !w->scenario->roles[role].clone || promoted(w, role) || wishes(w)[role] == SIM_ANYWHERE;
}

static void run_running(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];
    uint32_t from = r->node, target;
    bool stop;

    if (!sim_quorate(w, from) || sim_part(w, from) == NONE || !free_hands(w, from)) {
        return;
    }
    target = sim_role_wish(w, role, &stop);
    if ((stop || (target != NONE && free_hands(w, target))) && sim_order_may_stop(w, role)) {
        if (nodes(w)[from].standby == CAU_STANDBY_OURS && r->away_from == NONE &&
            is_brought_back(w, role)) {
            set_away(w, role, from);
        }
        if (stop) {
            stop_for(w, role, NONE);
        } else {
            move_to(w, role, target);
        }
    }
}

static void run_off(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];
    uint32_t target = sim_role_leader_place(w, role);

    if (wishes(w)[role] != SIM_ANYWHERE || s->clone) {
        target = wishes(w)[role] != SIM_ANYWHERE ? wishes(w)[role] : s->node;
        if (target == NONE || !sim_eligible(w, target)) {
            return;
        }
    }
    if (target != NONE && !sim_eligible(w, target)) {
        return; /* until that one has gone elsewhere */
    }
    if (target != NONE) {
        /* there */
    } else if (r->away_from != NONE && sim_eligible(w, r->away_from) &&
               (s->movable || r->away_from == s->node)) {
        target = r->away_from;
    } else if (r->away_from != NONE && nodes(w)[r->away_from].maintenance) {
        return; /* unmanaged there: nobody starts it elsewhere */
    } else if (sim_eligible(w, s->node)) {
        target = s->node;
    } else if (s->movable) {
        target = sim_least_loaded(w, NONE);
    }
    if (target != NONE && free_hands(w, target) && sim_order_may_start(w, role)) {
        start_on(w, role, target);
    }
}

static void look_at(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];

    if (r->state == SIM_ROLE_LOST) {
        const struct node *n = &nodes(w)[r->node];

        if (!n->left_clean && !sim_quorate(w, r->node)) {
            return;
        }
        if (n->maintenance) {
            set_away(w, role, r->node);
        }
        turn(w, role, SIM_ROLE_OFF);
        put_on(w, role, NONE);
    }
    if (r->state == SIM_ROLE_OFF) {
        run_off(w, role);
    } else if (r->state == SIM_ROLE_RUNNING) {
        run_running(w, role);
    }
}

/* May it want something by what is known now? What acts says itself when it has done. */
static bool is_restless(const struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];

    switch ((enum sim_role_state)r->state) {
    case SIM_ROLE_OFF:
    case SIM_ROLE_LOST:
        return true;
    case SIM_ROLE_RUNNING:
        return r->restart || w->scenario->roles[role].with_promoted ||
               (wishes(w)[role] != SIM_ANYWHERE && wishes(w)[role] != r->node) ||
               nodes(w)[r->node].standby != CAU_STANDBY_NO || r->away_from != NONE || r->go_home;
    case SIM_ROLE_STARTING:
    case SIM_ROLE_STOPPING:
    case SIM_ROLE_MIGRATING:
        break;
    }
    return false;
}

void sim_roles_run(struct sim_world *w)
{
    uint32_t all = w->scenario->role_count;

    if (w->quorate) {
        sim_placement_renew(w);
        sim_order_restart(w);
    }
    for (uint32_t i = 0; w->quorate && (i = sim_set_next(restless(w), all, i)) < all; i++) {
        look_at(w, i);
        if (!is_restless(w, i)) {
            sim_set_drop(restless(w), i);
        }
    }
    w->roles_dirty = false; /* what waits for free hands waits for an action's end */
}

void sim_role_note(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];
    uint32_t target = r->target;
    enum sim_role_state was = r->state;

    r->note = NONE;
    release(w, role);
    if (was == SIM_ROLE_MIGRATING) {
        turn(w, role, SIM_ROLE_RUNNING); /* the transport's timeout: it stayed where it was */
        return;
    }
    if (was == SIM_ROLE_STARTING) {
        place(w, role, r->node);
        return;
    }
    take_off(w, role, SIM_ROLE_OFF);
    if (target != NONE && sim_eligible(w, target) && sim_order_may_start(w, role)) {
        start_on(w, role, target);
    }
}

void sim_role_flow_ended(struct sim_world *w, uint32_t role, bool ok)
{
    struct role *r = &roles(w)[role];
    uint32_t from = r->node, target = r->target;

    r->work = 0;
    release(w, role);
    turn(w, role, SIM_ROLE_RUNNING);
    if (!ok || !nodes(w)[target].running) {
        return; /* it stayed where it was; the next look tries again */
    }
    count(w, role, from, false);
    sim_happen_node(w, SIM_ROLE_STOPPED, from, role);
    count(w, role, target, true);
    place(w, role, target);
    sim_happen_node(w, SIM_SERVICE_CHANGED, target, w->scenario->roles[role].service);
}

void sim_role_policy(struct sim_world *w, uint32_t role)
{
    roles(w)[role].timer_policy = NONE;
    roles(w)[role].go_home = true;
    disturb(w, role);
    w->roles_dirty = true;
}

/* What a role was doing when the node went down that it is on, or on its way to. */
static void break_off(struct sim_world *w, uint32_t role, uint32_t node)
{
    struct role *r = &roles(w)[role];

    if (r->state == SIM_ROLE_MIGRATING && (r->node == node || r->target == node)) {
        release(w, role);
        turn(w, role, SIM_ROLE_RUNNING); /* believed so, until the loss is noticed */
    } else if (r->state == SIM_ROLE_STOPPING && r->target == node && r->node != node) {
        sim_plan_role(w, node, UINT32_MAX);
        nodes(w)[node].acting--;
        r->target = NONE;
    } else if ((r->state == SIM_ROLE_STOPPING || r->state == SIM_ROLE_STARTING) &&
               r->node == node) {
        release(w, role);
        turn(w, role, SIM_ROLE_RUNNING);
    }
}

void sim_roles_of_node_down(struct sim_world *w, uint32_t node)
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

void sim_roles_of_node_missed(struct sim_world *w, uint32_t node)
{
    for (uint32_t i = nodes(w)[node].first_role; i != NONE; i = roles(w)[i].next) {
        if (roles(w)[i].state == SIM_ROLE_RUNNING) {
            take_off(w, i, SIM_ROLE_LOST);
        }
    }
    w->roles_dirty = true;
}

void sim_roles_of_node_leaving(struct sim_world *w, uint32_t node)
{
    sim_roles_of_node_down(w, node);
    for (uint32_t i = nodes(w)[node].first_role, next; i != NONE; i = next) {
        next = roles(w)[i].next;
        if (roles(w)[i].state != SIM_ROLE_RUNNING) {
            continue;
        }
        if (nodes(w)[node].maintenance) {
            set_away(w, i, node);
        }
        take_off(w, i, SIM_ROLE_OFF);
    }
}

/* no-quorum-policy=stop. The others may not start them before they know: so they are held. */
void sim_roles_stop_inquorate(struct sim_world *w, uint32_t node)
{
    if (nodes(w)[node].roles == 0) {
        return;
    }
    sim_roles_of_node_down(w, node);
    sim_roles_of_node_missed(w, node);
}

void sim_roles_release(struct sim_world *w, uint32_t node, uint8_t failback)
{
    for (uint32_t i = 0; nodes(w)[node].away > 0 && i < w->scenario->role_count; i++) {
        struct role *r = &roles(w)[i];

        bool keep = promoted(w, i) || sim_role_leader(w, i) != NONE;

        if (r->away_from != node || (failback == CAU_FAILBACK_KEEP_PROMOTED && !keep)) {
            continue;
        }
        set_away(w, i, NONE);
        if (failback == CAU_FAILBACK_POLICY) {
            sim_timer_drop(w, &r->timer_policy);
            r->timer_policy =
                sim_timer_put(w, sim_later(w->now, POLICY_RETURN), TIMER_POLICY, i, CAU_NO_NODE, 0);
        }
    }
}
