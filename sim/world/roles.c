/* Pacemaker's part: where roles run, and how they get elsewhere.
 *
 *     OFF ──► STARTING ──► RUNNING ──► STOPPING ──► OFF
 *                             │ ▲
 *                             ▼ │ (moved; after a failure it stops)
 *                          MIGRATING            any ──► LOST ──► OFF once its node is surely off
 *
 * After a failed operation a role is FAILED, until it is stopped, fenced or cleaned up.
 *
 * There is no plan that could go stale: after each change sim_roles_run() looks at every role that
 * may want something (the restless ones) and begins what the transition allows (transition.c), a
 * few actions per node at a time. What a drain moved away carries `away_from`; that is all a
 * failback needs. */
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
    sim_transition_abort(w);
    w->roles_dirty = true;
}

/* The node that a role is on, or NONE; each node's list is kept in ascending order. */
static void put_on(struct sim_world *w, uint32_t role, uint32_t node)
{
    struct role *r = &roles(w)[role];

    if (r->node != NONE) {
        struct node *n = &nodes(w)[r->node];

        *(r->previous == NONE ? &n->first_role : &roles(w)[r->previous].next) = r->next;
        *(r->next == NONE ? &n->last_role : &roles(w)[r->next].previous) = r->previous;
    }
    r->node = node;
    if (node == NONE) {
        return;
    }
    struct node *n = &nodes(w)[node];

    r->next = NONE;
    r->previous = n->first_role == NONE ? NONE : n->last_role; /* they mostly arrive in order */
    while (r->previous != NONE && r->previous > role) {
        r->next = r->previous;
        r->previous = roles(w)[r->previous].previous;
    }
    *(r->previous == NONE ? &n->first_role : &roles(w)[r->previous].next) = role;
    *(r->next == NONE ? &n->last_role : &roles(w)[r->next].previous) = role;
}

static bool is_nowhere(uint8_t state)
{
    return state == SIM_ROLE_OFF || state == SIM_ROLE_LOST;
}

void sim_role_set_state(struct sim_world *w, uint32_t role, enum sim_role_state state)
{
    if (w->has_service_events &&
        (roles(w)[role].state == SIM_ROLE_RUNNING || roles(w)[role].state == SIM_ROLE_STOPPING)) {
        sim_takeover_record(w, role);
    }
    w->roles_nowhere += (uint32_t)is_nowhere(state) - (uint32_t)is_nowhere(roles(w)[role].state);
    w->failed_roles +=
        (uint32_t)(state == SIM_ROLE_FAILED) - (uint32_t)(roles(w)[role].state == SIM_ROLE_FAILED);
    roles(w)[role].state = (uint8_t)state;
    roles(w)[role].restart = roles(w)[role].stop_is_planned = false;
    roles(w)[role].hung &= state == SIM_ROLE_RUNNING || state == SIM_ROLE_MIGRATING;
    roles(w)[role].failed &= state == SIM_ROLE_STOPPING || state == SIM_ROLE_FAILED;
    roles(w)[role].failed_as_primary &= roles(w)[role].failed;
    roles(w)[role].will_fail = false;
    services(w)[w->scenario->roles[role].service].replicas_current = false;
    sim_service_recount(w, role);
    disturb(w, role);
}

/* Wherever it runs; replicas are promotion.c's business. */
static bool promoted(const struct sim_world *w, uint32_t role)
{
    return w->scenario->roles[role].promoted && !w->scenario->roles[role].promotable;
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

void sim_role_set_away(struct sim_world *w, uint32_t role, uint32_t from)
{
    struct role *r = &roles(w)[role];

    /* The server of a copy [SPEC 9.23] is not failed back, and Patroni's primary only on demand. */
    if (r->away_from == from || w->scenario->roles[role].copy != 0 ||
        (sim_is_patroni(w) && from != NONE && !sim_patroni_may_fail_back(w, from))) {
        return;
    }
    if (r->away_from != NONE) {
        nodes(w)[r->away_from].away--;
        sim_set_drop(away(w), role);
        sim_touch(w, r->away_from);
    }
    if (from != NONE) {
        nodes(w)[from].away++;
        sim_set_add(away(w), role);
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
    const struct scenario_role *s = &w->scenario->roles[role];
    const struct scenario_service *service = &w->scenario->services[s->service];

    put_on(w, role, node);
    sim_role_set_state(w, role, SIM_ROLE_RUNNING);
    roles(w)[role].was_primary = roles(w)[role].replaced = false;
    roles(w)[role].outranks = s->outranks_primary;
    if (!s->promotable) { /* a primary is back when it is promoted */
        if (roles(w)[role].away_from == node) {
            sim_role_set_away(w, role, NONE);
        }
        roles(w)[role].go_home &= s->node != node;
    }
    for (uint32_t i = 0; !s->clone && service->role_count > 1 && i < service->role_count; i++) {
        if (roles(w)[service->roles[i]].away_from == node) { /* its place is taken */
            sim_role_set_away(w, service->roles[i], NONE);
        }
    }
    if (w->has_service_events) {
        sim_takeover_on_start(w, role);
        sim_instability_schedule(w, role);
    }
    sim_happen_node(w, SIM_ROLE_STARTED, node, role);
}

void sim_roles_init(struct sim_world *w)
{
    for (uint32_t i = 0; i < w->scenario->role_count; i++) {
        uint32_t node = w->scenario->roles[i].node, service = w->scenario->roles[i].service;

        roles(w)[i] = (struct role){.node = NONE,
                                    .target = NONE,
                                    .away_from = NONE,
                                    .bound_for = NONE,
                                    .destination = NONE,
                                    .note = NONE,
                                    .timer_policy = NONE,
                                    .timer_sync = NONE,
                                    .timer_lift = NONE,
                                    .timer_score = NONE,
                                    .timer_failure = NONE,
                                    .leader = sim_role_find_leader(w->scenario, i),
                                    .state = SIM_ROLE_OFF};
        w->has_unmanaged |= !w->scenario->roles[i].managed;
        if (!sim_service_exists(w, service)) {
            w->roles_nowhere++;
            sim_service_update_availability(w, service);
        } else if (!sim_manages(w, node) ||
                   (w->scenario->roles[i].clone &&
                    sim_fail_count(w, service, node) == SCENARIO_INFINITY)) {
            w->roles_nowhere++;
        } else {
            put_on(w, i, node);
            roles(w)[i].state = SIM_ROLE_RUNNING;
            count(w, i, node, true);
            sim_service_recount(w, i);
            if (w->has_service_events) {
                sim_instability_schedule(w, i);
            }
        }
    }
    sim_set_fill(restless(w), w->scenario->role_count);
    w->roles_dirty = true;
}

static bool has_capacity(const struct sim_world *w, uint32_t node)
{
    uint32_t acting = nodes(w)[node].acting;
    bool has_room = acting < SCENARIO_ROLE_ACTIONS ||
                    (acting < w->scenario->migration_limit &&
                     acting < nodes(w)[node].migrating + SCENARIO_ROLE_ACTIONS);

    return has_room && w->maintenance == 0;
}

bool sim_role_may_act(const struct sim_world *w, uint32_t node)
{
    return !w->aborted && has_capacity(w, node);
}

/* An abort does not hold back the stop of a restart that was planned before it. The moment of an
 * abort is uncertain, and the earlier stop is the longer outage. */
static bool may_act_on(const struct sim_world *w, uint32_t role, uint32_t node)
{
    return (!w->aborted || (roles(w)[role].stop_is_planned && !w->stalled)) &&
           has_capacity(w, node);
}

bool sim_role_migrates(const struct sim_world *w, uint32_t role, uint32_t target)
{
    const struct scenario_role *s = &w->scenario->roles[role];

    return (s->size > 0 || s->migrate > 0) && target != roles(w)[role].node;
}

static bool may_move(const struct sim_world *w, uint32_t role, uint32_t target)
{
    uint32_t limit = w->scenario->migration_limit;

    if (target == NONE || !may_act_on(w, role, target)) {
        return false;
    }
    return !sim_role_migrates(w, role, target) ||
           (sim_transition_may_start(w) &&
            (limit == 0 || (nodes(w)[roles(w)[role].node].migrating < limit &&
                            nodes(w)[target].migrating < limit)));
}

static void begin_action(struct sim_world *w, uint32_t role, sim_nsec takes)
{
    struct role *r = &roles(w)[role];

    acting(w, r->node, r->target, true);
    r->note = sim_timer_put(w, sim_later(w->now, takes), TIMER_ROLE, role, r->node, 0);
}

static sim_nsec timeout_of(const struct scenario_role *s, enum scenario_fault_kind failure)
{
    if (failure == FAULT_FAILED_PROMOTION) {
        return scenario_operation_timeout(s->promote_timeout, s->promote);
    }
    if (failure == FAULT_FAILED_DEMOTION) {
        return scenario_operation_timeout(s->demote_timeout, s->demote);
    }
    return failure == FAULT_FAILED_STOP ? scenario_operation_timeout(s->stop_timeout, s->stop)
                                        : scenario_operation_timeout(s->start_timeout, s->start);
}

void sim_role_begin(struct sim_world *w, uint32_t role, sim_nsec takes,
                    enum scenario_fault_kind failure)
{
    const struct scenario_role *s = &w->scenario->roles[role];
    const struct scenario_fault *fault = sim_faults_claim(w, failure, role);

    if (fault != NULL) {
        sim_nsec timeout = timeout_of(s, failure);

        if (s->member_count > 1) { /* the other members of the group may act first */
            timeout = sim_later(timeout, takes);
        }
        takes = fault->fails_after < timeout ? fault->fails_after : timeout;
        roles(w)[role].will_fail = true;
    }
    begin_action(w, role, takes);
}

static void start_on(struct sim_world *w, uint32_t role, uint32_t node)
{
    roles(w)[role].bound_for = NONE;
    put_on(w, role, node);
    sim_role_set_state(w, role, SIM_ROLE_STARTING);
    count(w, role, node, true);
    sim_role_begin(w, role, w->scenario->roles[role].start, FAULT_FAILED_START);
}

/* A migration over a way that is cut stalls; the transport gives up after its timeout. */
void sim_role_flow_check(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];

    if (r->state != SIM_ROLE_MIGRATING || r->work == 0) {
        return;
    }
    if (sim_connected(w, r->node, r->target)) {
        sim_timer_drop(w, &r->note);
    } else if (r->note == NONE) {
        r->note = sim_timer_put(w, sim_later(w->now, w->scenario->transport_timeout), TIMER_ROLE,
                                role, r->node, 0);
    }
}

static void stop_for(struct sim_world *w, uint32_t role, uint32_t target, sim_nsec takes)
{
    struct role *r = &roles(w)[role];

    sim_role_set_state(w, role, SIM_ROLE_STOPPING);
    r->target = target;
    if (target != NONE) {
        sim_plan_role(w, target, 1);
    }
    w->score_withdrawn |= w->scenario->roles[role].promotable;
    sim_role_begin(w, role, takes, FAULT_FAILED_STOP);
}

static void move_to(struct sim_world *w, uint32_t role, uint32_t target)
{
    struct role *r = &roles(w)[role];
    uint64_t size = w->scenario->roles[role].size;
    sim_nsec migrate = w->scenario->roles[role].migrate;

    if (!sim_role_migrates(w, role, target)) {
        stop_for(w, role, target, w->scenario->roles[role].stop);
        return;
    }
    sim_role_set_state(w, role, SIM_ROLE_MIGRATING);
    r->target = target;
    nodes(w)[r->node].migrating++;
    nodes(w)[target].migrating++;
    sim_plan_role(w, target, 1);
    if (size == 0) {
        begin_action(w, role, migrate);
        return;
    }
    r->work = sim_work_id(w, role, true);
    acting(w, r->node, target, true);
    sim_engine_ops(w)->flow(w->ports->engine, r->work, r->node, target, size);
    sim_role_flow_check(w, role);
}

void sim_role_end_action(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];

    sim_timer_drop(w, &r->note);
    if (r->state == SIM_ROLE_MIGRATING && r->work != 0) {
        sim_engine_ops(w)->stop(w->ports->engine, r->work);
    }
    if (r->state == SIM_ROLE_MIGRATING) {
        nodes(w)[r->node].migrating--;
        nodes(w)[r->target].migrating--;
    }
    r->work = 0;
    acting(w, r->node, r->target, false);
    if (r->target != NONE) {
        sim_plan_role(w, r->target, UINT32_MAX);
    }
    r->target = NONE;
}

void sim_role_take_off(struct sim_world *w, uint32_t role, enum sim_role_state state)
{
    struct role *r = &roles(w)[role];

    r->lost_as_primary = state == SIM_ROLE_LOST && r->phase == REPLICA_PROMOTED;
    count(w, role, r->node, false);
    sim_happen_node(w, SIM_ROLE_STOPPED, r->node, role);
    if (r->phase != REPLICA_UNPROMOTED) {
        sim_promotion_set(w, role, REPLICA_UNPROMOTED);
    }
    sim_role_set_state(w, role, state);
    r->broken_off = false;
    if (state == SIM_ROLE_OFF) {
        put_on(w, role, NONE);
    }
    w->roles_dirty = true;
}

/* No failback can name an instance of a clone, unless it is a lone one without a placement. */
static bool is_brought_back(const struct sim_world *w, uint32_t role)
{
    const struct scenario_role *s = &w->scenario->roles[role];

    bool lone = !w->scenario->services[s->service].guarded && wishes(w)[role] == SIM_ANYWHERE;

    return !s->promotable && (!s->clone || s->promoted || lone);
}

static void run_running(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];
    uint32_t from = r->node, target;
    bool stop;

    r->stop_is_planned |= r->restart && !w->aborted;
    if (r->phase != REPLICA_UNPROMOTED || !sim_manages(w, from) || sim_part(w, from) == NONE ||
        !may_act_on(w, role, from) || sim_promotion_delays_restart(w, role)) {
        return;
    }
    target = sim_role_wish(w, role, &stop);
    if ((stop || may_move(w, role, target)) && sim_order_may_stop(w, role)) {
        if (nodes(w)[from].standby == CAU_STANDBY_OURS && r->away_from == NONE &&
            is_brought_back(w, role)) {
            sim_role_set_away(w, role, from);
        }
        if (stop) {
            stop_for(w, role, NONE, w->scenario->roles[role].stop);
        } else {
            move_to(w, role, target);
        }
    }
}

static bool may_begin_starts(const struct sim_world *w)
{
    return !w->aborted && sim_transition_may_start(w);
}

static void run_off(struct sim_world *w, uint32_t role)
{
    uint32_t target = may_begin_starts(w) ? sim_role_start_node(w, role) : NONE;

    if (target != NONE && sim_role_may_act(w, target) && sim_order_may_start(w, role)) {
        start_on(w, role, target);
    }
}

/* Stops a failed role, to be started again on the same node if it may. */
static void run_failed(struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];

    if (r->recovery != RECOVERY_RESTART || w->aborted || w->maintenance > 0 ||
        !sim_manages(w, r->node) || !sim_order_may_stop(w, role)) {
        return;
    }
    bool stays = sim_role_fits(w, role, r->node) && sim_role_followed(w, role) == NONE;

    stop_for(w, role, stays ? r->node : NONE, sim_later(s->stop, r->must_demote ? s->demote : 0));
}

/* If a node is fenced while it is a member, the news stalls until its loss has been noticed. */
static bool is_confirmed_off(const struct sim_world *w, uint32_t node)
{
    const struct node *n = &nodes(w)[node];

    return n->left_clean && w->now >= n->missed_at;
}

bool sim_role_awaits_fencing(const struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];

    return r->state == SIM_ROLE_LOST && !sim_manages(w, r->node) &&
           (!is_confirmed_off(w, r->node) || role == w->patroni.leader);
}

static void look_at(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];

    if (r->state == SIM_ROLE_LOST) {
        const struct node *n = &nodes(w)[r->node];

        if (sim_role_awaits_fencing(w, role)) {
            return;
        }
        if (n->maintenance) {
            sim_role_set_away(w, role, r->node);
        }
        sim_role_set_state(w, role, SIM_ROLE_OFF);
        put_on(w, role, NONE);
    }
    if (r->state == SIM_ROLE_OFF) {
        run_off(w, role);
    } else if (r->state == SIM_ROLE_RUNNING) {
        run_running(w, role);
    } else if (r->state == SIM_ROLE_FAILED) {
        run_failed(w, role);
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
    case SIM_ROLE_FAILED:
        return r->recovery == RECOVERY_RESTART;
    case SIM_ROLE_RUNNING:
        return r->restart || r->overruled || w->scenario->roles[role].with_promoted ||
               (wishes(w)[role] != SIM_ANYWHERE && wishes(w)[role] != r->node) ||
               nodes(w)[r->node].standby != CAU_STANDBY_NO || r->away_from != NONE || r->go_home ||
               sim_role_is_excluded(w, role, r->node);
    case SIM_ROLE_STARTING:
    case SIM_ROLE_STOPPING:
    case SIM_ROLE_MIGRATING:
        break;
    }
    return false;
}

/* Returns the lowest rank from `rank` on that a restless role has, or the number of roles. */
static uint32_t find_restless(const struct sim_world *w, uint32_t rank)
{
    const struct scenario *s = w->scenario;

    if (s->roles_by_name == NULL) {
        return sim_set_next(restless(w), s->role_count, rank);
    }
    while (rank < s->role_count && !sim_set_has(restless(w), s->roles_by_name[rank])) {
        rank++;
    }
    return rank;
}

void sim_roles_run(struct sim_world *w)
{
    const uint32_t *by_name = w->scenario->roles_by_name;
    uint32_t all = w->scenario->role_count;
    bool active = w->quorate || w->strongest != NONE;

    if (w->aborted || w->fencing[FENCE_WAITING] > 0) {
        sim_transition_advance(w);
    }
    if (active) {
        sim_placement_renew(w);
    }
    if (w->has_replicas) {
        sim_promotion_run(w, false);
    }
    if (sim_is_patroni(w)) {
        sim_patroni_renew(w);
    }
    if (active && w->scenario->tied_count > 0) {
        sim_dependencies_renew(w);
    }
    if (active) {
        sim_order_restart(w);
        sim_waiting_begin(w);
    }
    for (uint32_t rank = 0; active && (rank = find_restless(w, rank)) < all; rank++) {
        uint32_t i = by_name != NULL ? by_name[rank] : rank;

        look_at(w, i);
        if (!is_restless(w, i)) {
            sim_set_drop(restless(w), i);
        }
        sim_waiting_looked_at(w, i);
    }
    if (w->has_replicas) {
        sim_promotion_run(w, active);
        sim_lifters_renew(w);
    }
    if (sim_is_patroni(w)) {
        sim_patroni_renew(w);
    }
    if (w->score_withdrawn) { /* the actions that began together with that stop go on */
        w->score_withdrawn = false;
        sim_transition_abort(w);
    }
    w->roles_dirty = false; /* what waits for free hands waits for an action's end */
}

/* The node is no place for it, nor for what goes with it: no failback waits for them. */
static void give_up(struct sim_world *w, uint32_t role, uint32_t node)
{
    const struct scenario_role *s = &w->scenario->roles[role];

    for (uint32_t i = 0; i < w->scenario->role_count; i++) {
        bool follows = roles(w)[i].leader == role || sim_role_followed(w, i) == s->service;

        if ((i == role || follows) && roles(w)[i].away_from == node) {
            sim_role_set_away(w, i, NONE);
        }
    }
    if (!s->clone) {
        wishes(w)[role] = SIM_ANYWHERE;
    }
}

void sim_role_reconsider(struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];

    if (r->away_from != NONE && sim_role_is_excluded(w, role, r->away_from)) {
        give_up(w, role, r->away_from);
    }
    if (wishes(w)[role] < w->scenario->node_count &&
        sim_role_is_excluded(w, role, wishes(w)[role])) {
        give_up(w, role, wishes(w)[role]);
    }
    sim_transition_abort(w);
    disturb(w, role);
    w->roles_dirty = true;
}

void sim_role_fail(struct sim_world *w, uint32_t role, enum scenario_recovery recovery)
{
    struct role *r = &roles(w)[role];

    r->failed = true;
    r->failed_as_primary |= r->phase == REPLICA_PROMOTED;
    r->stop_failed = r->state == SIM_ROLE_STOPPING;
    r->must_demote = r->phase == REPLICA_PROMOTED || r->phase == REPLICA_PROMOTING;
    r->recovery =
        (uint8_t)(recovery == RECOVERY_FENCE && !w->scenario->fencing ? RECOVERY_BLOCK : recovery);
    if (nodes(w)[r->node].standby == CAU_STANDBY_OURS && r->away_from == NONE &&
        (r->phase != REPLICA_UNPROMOTED || is_brought_back(w, role))) {
        sim_role_set_away(w, role, r->node);
    }
    if (r->phase != REPLICA_UNPROMOTED) {
        sim_promotion_set(w, role, REPLICA_UNPROMOTED);
    }
    sim_role_set_state(w, role, SIM_ROLE_FAILED);
    sim_role_reconsider(w, role);
    sim_touch(w, r->node);
    if (r->recovery == RECOVERY_FENCE) {
        sim_fencing_demand(w, r->node);
    } else if (r->recovery == RECOVERY_BLOCK) {
        sim_happen_node(w, SIM_ROLE_BLOCKED, r->node, role);
    }
}

void sim_roles_unblock(struct sim_world *w, uint32_t node)
{
    for (uint32_t i = nodes(w)[node].first_role, next; i != NONE; i = next) {
        next = roles(w)[i].next;
        if (sim_role_is_blocked(w, i)) {
            sim_role_take_off(w, i, SIM_ROLE_OFF);
        }
    }
}

static void start_ended(struct sim_world *w, uint32_t role)
{
    uint32_t node = roles(w)[role].node;

    if (!sim_start_fails(w, role, node)) {
        place(w, role, node);
        if (w->scenario->roles[role].promotable) {
            sim_promotion_started(w, role);
        }
        return;
    }
    sim_role_fail(w, role, w->scenario->roles[role].on_fail.start); /* it may be half started */
    give_up(w, role, node);
}

static void stop_ended(struct sim_world *w, uint32_t role, uint32_t target)
{
    sim_role_take_off(w, role, SIM_ROLE_OFF);
    /* A tied role waits until its dependencies have been resolved again. */
    if (!may_begin_starts(w) || w->scenario->roles[role].is_tied || !sim_order_may_start(w, role)) {
        roles(w)[role].bound_for = target;
    } else if (target != NONE && sim_role_fits(w, role, target)) {
        start_on(w, role, target);
    }
}

void sim_role_migration_ended(struct sim_world *w, uint32_t role, bool ok)
{
    struct role *r = &roles(w)[role];
    uint32_t from = r->node, target = r->target;

    sim_role_end_action(w, role);
    sim_role_set_state(w, role, SIM_ROLE_RUNNING);
    if (!nodes(w)[from].running) {
        return; /* it is lost with its node */
    }
    bool sent = ok && nodes(w)[target].running && nodes(w)[from].migration_faults == 0;

    if (!sent || nodes(w)[target].migration_faults > 0 ||
        sim_service_is_broken_on(w, w->scenario->roles[role].service, target)) {
        /* Pacemaker cannot tell where it is active now, so it stops it and starts it again. */
        sim_failures_add_migration(w, role, sent ? target : from);
        r->failed = true;
        sim_transition_abort(w);
        stop_for(w, role, ok && nodes(w)[target].running ? target : NONE,
                 w->scenario->roles[role].stop);
        return;
    }
    count(w, role, from, false);
    sim_happen_node(w, SIM_ROLE_STOPPED, from, role);
    count(w, role, target, true);
    place(w, role, target);
    sim_happen_node(w, SIM_SERVICE_CHANGED, target, w->scenario->roles[role].service);
}

void sim_role_note(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];
    uint32_t target = r->target;

    r->note = NONE;
    if (r->state == SIM_ROLE_MIGRATING) { /* with a transfer under way: the transport's timeout */
        sim_role_migration_ended(w, role, r->work == 0 && sim_connected(w, r->node, target));
        return;
    }
    sim_role_end_action(w, role);
    if (w->scenario->roles[role].promotable) {
        sim_transition_abort(w); /* its agent has changed its promotion score */
    }
    if (r->state == SIM_ROLE_RUNNING && r->will_fail) {
        sim_role_change_fails(w, role);
    } else if (r->state == SIM_ROLE_RUNNING) {
        sim_promotion_action_ended(w, role);
    } else if (r->state == SIM_ROLE_STARTING) {
        start_ended(w, role);
    } else if (r->will_fail && !sim_is_patroni(w)) { /* systemd kills Patroni at the timeout */
        sim_stop_fails(w, role);
    } else {
        stop_ended(w, role, target);
    }
}

void sim_role_flow_ended(struct sim_world *w, uint32_t role, bool ok)
{
    struct role *r = &roles(w)[role];
    sim_nsec rest = w->scenario->roles[role].migrate;

    r->work = 0;
    if (!ok || rest == 0) {
        sim_role_migration_ended(w, role, ok);
        return;
    }
    sim_timer_drop(w, &r->note);
    r->note = sim_timer_put(w, sim_later(w->now, rest), TIMER_ROLE, role, r->node, 0);
}

void sim_role_policy(struct sim_world *w, uint32_t role)
{
    roles(w)[role].timer_policy = NONE;
    roles(w)[role].go_home = true;
    sim_transition_abort(w);
    disturb(w, role);
    w->roles_dirty = true;
}

void sim_roles_release(struct sim_world *w, uint32_t node, uint8_t failback, uint8_t policy)
{
    uint32_t all = w->scenario->role_count;

    if (cau_failback_returns(failback, policy, true)) {
        return;
    }
    for (uint32_t i = 0; nodes(w)[node].away > 0 && (i = sim_set_next(away(w), all, i)) < all;
         i++) {
        struct role *r = &roles(w)[i];

        bool with_primary = promoted(w, i) || w->scenario->roles[i].promotable || r->leader != NONE;

        if (r->away_from != node || cau_failback_returns(failback, policy, with_primary)) {
            continue;
        }
        sim_role_set_away(w, i, NONE);
        /* Pacemaker has no timer that would move a database's primary without a handover. */
        bool is_database = w->scenario->roles[r->leader != NONE ? r->leader : i].promotable;
        if (failback == CAU_FAILBACK_POLICY && !is_database) {
            sim_timer_drop(w, &r->timer_policy);
            r->timer_policy =
                sim_timer_put(w, sim_later(w->now, POLICY_RETURN), TIMER_POLICY, i, CAU_NO_NODE, 0);
        }
    }
}
