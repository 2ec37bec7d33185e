/* What the scheduler would make of the services with one node more in standby, or one less. Nothing
 * is changed by asking. */
#include "sim/world/placement.h"

#include "core/util/owned.h"

static uint32_t any_node(const struct sim_world *w, const struct sim_outlook *q, uint32_t role)
{
    for (uint32_t node = 0; node < w->scenario->node_count; node++) {
        if (sim_what_if_may_use(w, q, role, node) && !sim_role_has_sibling(w, role, node)) {
            return node;
        }
    }
    return NONE;
}

/* Where a role would run that follows no primary, or NONE. */
static uint32_t own_node(const struct sim_world *w, const struct sim_outlook *q, uint32_t role)
{
    const struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];
    bool moving = r->state == SIM_ROLE_STOPPING || r->state == SIM_ROLE_MIGRATING;
    uint32_t here = moving ? r->target : r->state == SIM_ROLE_LOST ? NONE : r->node;
    uint32_t wish = w->scenario->place_count > 0 ? q->wishes[role] : SIM_ANYWHERE;

    if (sim_role_is_blocked(w, role)) {
        return NONE;
    }
    if (!s->managed || (here != NONE && nodes(w)[here].maintenance)) {
        return here;
    }
    if (wish != SIM_ANYWHERE) {
        return wish != NONE && sim_what_if_may_use(w, q, role, wish) ? wish : NONE;
    }
    if (here != NONE && sim_what_if_may_use(w, q, role, here)) {
        return here;
    }
    if (s->clone || !s->movable) {
        return sim_what_if_may_use(w, q, role, s->node) ? s->node : NONE;
    }
    return any_node(w, q, role);
}

static bool would_have_score(const struct sim_world *w, const struct sim_outlook *q, uint32_t role)
{
    const struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];

    if (s->score < 0 || cau_ban_is_in_force(r->ban) || !s->managed ||
        (r->node != NONE && nodes(w)[r->node].maintenance)) {
        return false;
    }
    if (q->patient && (r->in_sync || s->probed || s->unmeasured)) {
        return true;
    }
    return r->state == SIM_ROLE_RUNNING && r->scored;
}

static uint32_t place_of(const struct sim_world *w, const struct sim_outlook *q)
{
    return q->wishes == supposed(w) ? w->supposed_place : w->place;
}

/* The promotable service whose primary the role would follow, or NONE. */
static uint32_t followed_service(const struct sim_world *w, const struct sim_outlook *q,
                                 uint32_t role)
{
    const struct scenario_role *all = w->scenario->roles;
    uint32_t leader = all[role].with_promoted && place_of(w, q) != w->place
                          ? sim_placement_leader(w, place_of(w, q), role)
                          : roles(w)[role].leader;

    return leader != NONE && all[leader].promotable ? all[leader].service : NONE;
}

uint32_t sim_what_if_primary(const struct sim_world *w, const struct sim_outlook *q,
                             uint32_t service)
{
    const struct scenario_service *s = &w->scenario->services[service];
    uint32_t best = NONE, present = NONE;
    uint32_t place = place_of(w, q);

    if (sim_placement_promotes_none(w, place, service)) {
        return NONE;
    }
    for (uint32_t i = 0; s->promoted_count > 0 && i < s->role_count; i++) {
        const struct role *r = &roles(w)[s->roles[i]];
        uint32_t node = own_node(w, q, s->roles[i]);

        if (node == NONE) {
            continue;
        }
        if (node == r->node && (r->phase == REPLICA_PROMOTED || r->phase == REPLICA_PROMOTING)) {
            present = s->roles[i];
            if (!sim_promotion_strands_follower(w, present)) {
                return present;
            }
        }
        if ((node == r->node || q->patient ||
             sim_placement_promotes_on_spare(w, place, s->roles[i])) &&
            would_have_score(w, q, s->roles[i]) &&
            sim_promotion_prefers(w, place, s->roles[i], best)) {
            best = s->roles[i];
        }
    }
    return present != NONE && (best == NONE || sim_promotion_strands_follower(w, best)) ? present
                                                                                        : best;
}

static uint32_t future_node(const struct sim_world *w, const struct sim_outlook *q, uint32_t role)
{
    uint32_t leader = followed_service(w, q, role);

    if (leader == NONE || !w->scenario->roles[role].managed) {
        return own_node(w, q, role);
    }
    uint32_t promoted = sim_what_if_primary(w, q, leader);
    uint32_t node = promoted != NONE ? own_node(w, q, promoted) : NONE;

    if (node != NONE && node != roles(w)[role].node && nodes(w)[node].maintenance) {
        return NONE; /* nothing is started there */
    }
    return node != NONE && sim_role_allowed(w, role, node) ? node : NONE;
}

static void resolve_dependencies(const struct sim_world *w, const struct sim_outlook *q)
{
    for (uint32_t i = 0; i < w->scenario->tied_count; i++) {
        uint32_t role = w->scenario->tied_roles[i];

        prospects(w)[role].own =
            sim_role_is_blocked(w, role) ? roles(w)[role].node : future_node(w, q, role);
    }
    sim_dependencies_resolve(w, q);
}

/* Like future_node. For a tied role, resolve_dependencies must have been called. */
static uint32_t resolved_node(const struct sim_world *w, const struct sim_outlook *q, uint32_t role)
{
    return w->scenario->roles[role].is_tied && !sim_role_is_blocked(w, role)
               ? prospects(w)[role].node
               : future_node(w, q, role);
}

/* The instances that the service would have. */
static struct cau_drain predict(const struct sim_world *w, const struct sim_outlook *q,
                                uint32_t service)
{
    const struct scenario_service *s = &w->scenario->services[service];
    uint32_t promoted = s->promotable ? sim_what_if_primary(w, q, service) : NONE;
    struct cau_drain drain = {.predicted = true};

    if (w->scenario->roles[s->roles[0]].is_tied) {
        resolve_dependencies(w, q);
    }
    for (uint32_t i = 0; i < s->role_count; i++) {
        uint32_t role = s->roles[i], node = resolved_node(w, q, role);
        const struct scenario_role *one = &w->scenario->roles[role];
        uint8_t newcomer = one->probed ? CAU_INSTANCE_BEHIND : 0;

        if (node != NONE) {
            cau_drain_add_instance(&drain,
                                   node == roles(w)[role].node ? roles(w)[role].instance : newcomer,
                                   s->promotable ? role == promoted : one->promoted);
        }
    }
    return drain;
}

uint32_t sim_what_if_planned_node(const struct sim_world *w, uint32_t role)
{
    const struct sim_outlook q = sim_what_if_no_change(w);

    if (w->scenario->roles[role].is_tied) {
        resolve_dependencies(w, &q);
    }
    return resolved_node(w, &q, role);
}

uint32_t sim_what_if_follower_node(const struct sim_world *w, uint32_t role)
{
    const struct sim_outlook q = sim_what_if_no_change(w);

    return future_node(w, &q, role);
}

struct cau_counts sim_what_if_planned_counts(const struct sim_world *w, uint32_t service)
{
    const struct sim_outlook q = sim_what_if_no_change(w);

    return predict(w, &q, service).after;
}

/* ---- before a drain ---- */

static void add_service_of(struct sim_world *w, uint32_t role)
{
    sim_set_add(affected(w), w->scenario->roles[role].service);
}

/* Adds what the drain would move or stop although the scheduler's answers do not show that. */
static void add_dependents(struct sim_world *w, uint32_t node)
{
    const struct sim_outlook q = {.wishes = supposed(w), .out = node, .in = NONE};

    resolve_dependencies(w, &q);
    for (uint32_t i = 0; i < w->scenario->tied_count; i++) {
        uint32_t role = w->scenario->tied_roles[i];
        const struct prospect *prospect = &prospects(w)[role];

        if (prospect->node != prospect->own && prospect->node != roles(w)[role].destination) {
            add_service_of(w, role);
        }
    }
}

/* Does the supposed placement give the role another node, or another primary to follow? */
static bool is_placed_differently(const struct sim_world *w, uint32_t role)
{
    return supposed(w)[role] != wishes(w)[role] ||
           (w->scenario->roles[role].with_promoted &&
            sim_placement_leader(w, w->supposed_place, role) != roles(w)[role].leader);
}

void sim_what_if_affected(struct sim_world *w, uint32_t node)
{
    const struct scenario *s = w->scenario;
    bool everywhere = s->place_count > 0 || nodes(w)[node].planned > 0 || !w->idle;

    sim_set_clear(affected(w), s->service_count);
    sim_placement_suppose(w, node, true);
    for (uint32_t i = nodes(w)[node].first_role; i != NONE; i = roles(w)[i].next) {
        add_service_of(w, i);
    }
    for (uint32_t i = 0; everywhere && i < s->role_count; i++) {
        /* A role whose target has left service meanwhile may have to come here. */
        uint32_t target = roles(w)[i].target;
        bool may_come = target == node || (target != NONE && !sim_eligible(w, target));

        if (may_come || (s->place_count > 0 && is_placed_differently(w, i))) {
            add_service_of(w, i);
        }
    }
    if (s->tied_count > 0) {
        add_dependents(w, node);
    }
}

/* Would the service, or the one whose primary it follows, await a late election? */
static bool would_elect(struct sim_world *w, uint32_t coordinator, const struct sim_outlook *q,
                        uint32_t service)
{
    uint32_t leader = sim_role_followed(w, w->scenario->services[service].roles[0]);
    struct cau_service row;

    service = leader != NONE ? leader : service;
    struct cau_counts after = predict(w, q, service).after;

    sim_baseline_describe(w, coordinator, service, &row);
    return cau_service_awaits_election(&row, &after);
}

/* Would the role leave its node? For a replica that stands for the promotion: would the primary? */
static bool would_move(const struct sim_world *w, const struct sim_outlook *q, uint32_t role)
{
    const struct scenario_role *s = &w->scenario->roles[role];

    if (scenario_role_means_promotion(s)) {
        uint32_t next = sim_what_if_primary(w, q, s->service);

        return next == NONE || roles(w)[next].phase != REPLICA_PROMOTED;
    }
    return !s->clone && resolved_node(w, q, role) != roles(w)[role].node;
}

/* Would the role move, or restart for one that it is ordered after? `visited` is by role. */
static bool would_stop(const struct sim_world *w, const struct sim_outlook *q, uint32_t role,
                       bool *visited)
{
    bool stops = would_move(w, q, role);

    visited[role] = true;
    for (uint32_t i = 0; !stops && i < w->scenario->order_count; i++) {
        const struct scenario_order *order = &w->scenario->order[i];

        stops = order->then == role && (order->restarts || order->mandatory) &&
                !visited[order->first] && would_stop(w, q, order->first, visited);
    }
    return stops;
}

static bool is_interrupted(const struct sim_world *w, const struct sim_outlook *q, uint32_t role)
{
    CAU_OWNED bool *visited = xcalloc(w->scenario->role_count, sizeof *visited);

    return would_stop(w, q, role, visited);
}

static struct cau_handover describe_handover(const struct sim_world *w, const struct sim_outlook *q,
                                             uint32_t role)
{
    const struct scenario_role *server = &w->scenario->roles[role];

    if (server->state_holder == 0) {
        return (struct cau_handover){0};
    }
    uint32_t copy = server->state_holder - 1, service = w->scenario->roles[copy].service;

    if (w->scenario->tied_count > 0) {
        resolve_dependencies(w, q);
    }
    return (struct cau_handover){.needed = is_interrupted(w, q, role),
                                 .moves = would_move(w, q, role),
                                 .copy_disabled = !sim_service_exists(w, service),
                                 .copy_runs = sim_service_up(w, service),
                                 .copy_stops = is_interrupted(w, q, copy),
                                 .copy_stops_last = server->copy_stops_last,
                                 .needs_same_node = server->copy == server->state_holder,
                                 .copy_on_drained_node = roles(w)[copy].node == q->out};
}

static void judge(struct sim_world *w, uint32_t coordinator, const struct sim_outlook *q,
                  uint32_t service, struct cau_drain_verdict *verdict)
{
    const struct scenario_service *s = &w->scenario->services[service];
    struct cau_drain drain = predict(w, q, service);
    struct cau_service row;

    sim_baseline_describe(w, coordinator, service, &row);
    if (!sim_service_up(w, service) || (row.promotable && row.now.running < row.configured)) {
        row.planned = sim_what_if_planned_counts(w, service);
    }
    struct cau_hosts all = sim_baseline_hosts(w, coordinator, service, &row);

    drain.handover = describe_handover(w, q, s->roles[0]);
    drain.budget.others_out = q->others_out;
    drain.budget.reports_minimum = s->reports_minimum;
    drain.budget.reports_need = s->reports_need;
    cau_hosts_budget(&drain.budget, &all, q->out);
    drain.fixed = sim_has_fixed_roles(w) && sim_fixed_service(w, q->out) == service;
    drain.electing = w->has_replicas && !cau_service_is_up(&row, &drain.after) &&
                     would_elect(w, coordinator, q, service);
    enum cau_reason why = cau_drain_objection(&row, &drain);

    if (why != CAU_WHY_NONE) {
        bool follows = sim_role_followed(w, s->roles[0]) != NONE;

        cau_drain_verdict_add(verdict, (struct cau_drain_verdict){why, service, follows});
    }
}

enum cau_reason sim_what_if_out(struct sim_world *w, uint32_t coordinator, uint32_t node,
                                bool others_out, uint32_t *ret_service)
{
    const struct scenario *s = w->scenario;
    const struct sim_outlook q = {
        .wishes = supposed(w), .out = node, .in = NONE, .others_out = others_out};
    struct cau_drain_verdict verdict = {0};
    uint32_t all = s->service_count;

    for (uint32_t i = 0; (i = sim_set_next(affected(w), all, i)) < all; i++) {
        judge(w, coordinator, &q, i, &verdict);
    }
    /* A service that only restarts in place is not affected, but it needs its copy too. */
    for (uint32_t i = 0; s->has_state_copies && i < s->role_count; i++) {
        if (s->roles[i].state_holder != 0) {
            judge(w, coordinator, &q, s->roles[i].service, &verdict);
        }
    }
    /* What still has to leave another node, or runs nowhere, may have counted on this one. */
    sim_waiting_wake_all(w);
    for (uint32_t i = 0; (i = sim_set_next(restless(w), s->role_count, i)) < s->role_count; i++) {
        const struct role *r = &roles(w)[i];

        if (r->node == NONE || !sim_eligible(w, r->node)) {
            judge(w, coordinator, &q, s->roles[i].service, &verdict);
        }
    }
    *ret_service = verdict.why != CAU_WHY_NONE ? s->services[verdict.service].id : 0;
    return verdict.why;
}

/* ---- while it is held ---- */

static void add_if_waiting(struct sim_world *w, uint32_t coordinator, uint32_t service,
                           struct cau_node_facts *facts)
{
    struct sim_outlook q = sim_what_if_no_change(w);
    struct cau_service row;

    q.patient = true;
    sim_baseline_describe(w, coordinator, service, &row);
    row.planned = predict(w, &q, service).after;
    struct cau_hosts all = sim_baseline_hosts(w, coordinator, service, &row);
    const struct cau_service_history history = {.was_down = services(w)[service].down_at <=
                                                            nodes(w)[facts->node].noted_at,
                                                .noted_up = cau_hosts_noted_up(&all)};

    if (!cau_service_is_stranded(&row, &history)) {
        return;
    }
    sim_placement_suppose(w, facts->node, false);
    q.in = facts->node;
    q.wishes = supposed(w);
    struct cau_counts with_node = predict(w, &q, service).after;

    cau_facts_add_stranded(facts, &row, &with_node);
}

void sim_what_if_in(struct sim_world *w, uint32_t coordinator, struct cau_node_facts *facts)
{
    if (!sim_quorate(w, facts->node) || sim_part(w, facts->node) == NONE) {
        return;
    }
    for (uint32_t cursor = 0, i; (i = sim_next_service(w, stranded(w), &cursor)) != NONE;) {
        add_if_waiting(w, coordinator, i, facts);
    }
}

static bool is_stranded(const struct sim_world *w, uint32_t role)
{
    uint32_t service = w->scenario->roles[role].service;
    uint8_t state = roles(w)[role].state;

    return (state == SIM_ROLE_OFF || state == SIM_ROLE_LOST) &&
           w->scenario->services[service].guarded && !sim_service_up(w, service);
}

/* Roles that run nowhere are always among the restless ones. */
void sim_what_if_renew(struct sim_world *w)
{
    const struct scenario *s = w->scenario;
    bool before = w->any_stranded;

    if (before) {
        sim_set_clear(stranded(w), s->service_count);
        w->any_stranded = false;
    }
    for (uint32_t i = 0;
         w->roles_nowhere > 0 && (i = sim_set_next(restless(w), s->role_count, i)) < s->role_count;
         i++) {
        if (is_stranded(w, i)) {
            sim_set_add(stranded(w), s->roles[i].service);
            w->any_stranded = true;
        }
    }
    for (uint32_t n = 0; (before || w->any_stranded) && n < s->node_count; n++) {
        if (nodes(w)[n].standby == CAU_STANDBY_OURS) {
            sim_touch(w, n);
        }
    }
}
