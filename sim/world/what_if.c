/* What the scheduler would make of the services with one node more in standby, or one less. Nothing
 * is changed by asking. */
#include "sim/world/truth.h"

struct question {
    uint32_t coordinator; /* whose options count */
    uint32_t out, in;     /* the node that would leave service, or return to it; or NONE */
    bool patient;         /* a score that is sure to come counts already */
};

static bool may_use(const struct sim_world *w, const struct question *q, uint32_t role,
                    uint32_t node)
{
    return (node == q->in || (node != q->out && sim_eligible(w, node))) &&
           sim_role_allowed(w, role, node);
}

static uint32_t any_node(const struct sim_world *w, const struct question *q, uint32_t role)
{
    for (uint32_t node = 0; node < w->scenario->node_count; node++) {
        if (may_use(w, q, role, node) && !sim_role_has_sibling(w, role, node)) {
            return node;
        }
    }
    return NONE;
}

/* Where a role would run that follows no primary, or NONE. */
static uint32_t own_node(const struct sim_world *w, const struct question *q, uint32_t role)
{
    const struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];
    bool moving = r->state == SIM_ROLE_STOPPING || r->state == SIM_ROLE_MIGRATING;
    uint32_t here = moving ? r->target : r->state == SIM_ROLE_LOST ? NONE : r->node;
    uint32_t wish = w->scenario->place_count > 0 ? supposed(w)[role] : SIM_ANYWHERE;

    if (!s->managed || (here != NONE && nodes(w)[here].maintenance)) {
        return here;
    }
    if (wish != SIM_ANYWHERE) {
        return wish != NONE && may_use(w, q, role, wish) ? wish : NONE;
    }
    if (here != NONE && may_use(w, q, role, here)) {
        return here;
    }
    if (s->clone || !s->movable) {
        return may_use(w, q, role, s->node) ? s->node : NONE;
    }
    return any_node(w, q, role);
}

static bool would_have_score(const struct sim_world *w, const struct question *q, uint32_t role)
{
    const struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];

    if (s->score < 0 || !s->managed || (r->node != NONE && nodes(w)[r->node].maintenance)) {
        return false;
    }
    if (q->patient && (r->in_sync || s->probed)) {
        return true;
    }
    return r->state == SIM_ROLE_RUNNING &&
           (r->scored || sim_service_elects_late(w, q->coordinator, s->service));
}

/* Why the service would have no primary that is fit; *ret_node is where one would be, or NONE. */
static enum cau_reason primary(const struct sim_world *w, const struct question *q,
                               uint32_t service, uint32_t *ret_node)
{
    const struct scenario_service *s = &w->scenario->services[service];
    uint32_t best = NONE;
    bool replica_runs = false;

    *ret_node = NONE;
    for (uint32_t i = 0; i < s->role_count; i++) {
        const struct role *r = &roles(w)[s->roles[i]];
        uint32_t node = own_node(w, q, s->roles[i]);

        if (node == NONE) {
            continue;
        }
        if (node == r->node && (r->phase == REPLICA_PROMOTED || r->phase == REPLICA_PROMOTING)) {
            *ret_node = node;
            return CAU_WHY_NONE;
        }
        replica_runs |= node == r->node;
        if ((node == r->node || q->patient) && would_have_score(w, q, s->roles[i]) &&
            sim_promotion_prefers(w, s->roles[i], best)) {
            best = s->roles[i];
            *ret_node = node;
        }
    }
    if (best == NONE) {
        return replica_runs ? CAU_WHY_NOTHING_TO_PROMOTE : CAU_WHY_SERVICE_WOULD_STOP;
    }
    return w->scenario->roles[best].probed && !roles(w)[best].in_sync && !q->patient
               ? CAU_WHY_REPLICA_BEHIND
               : CAU_WHY_NONE;
}

static uint32_t future_node(const struct sim_world *w, const struct question *q, uint32_t role)
{
    uint32_t leader = sim_role_followed(w, role), node;

    if (leader == NONE || !w->scenario->roles[role].managed) {
        return own_node(w, q, role);
    }
    primary(w, q, leader, &node);
    if (node != NONE && node != roles(w)[role].node && nodes(w)[node].maintenance) {
        return NONE; /* nothing is started there */
    }
    return node != NONE && sim_role_allowed(w, role, node) ? node : NONE;
}

/* Why the service would not run, or with `promoted` have no primary; CAU_WHY_NONE: it would. */
static enum cau_reason loss(const struct sim_world *w, const struct question *q, uint32_t service,
                            bool promoted)
{
    const struct scenario_service *s = &w->scenario->services[service];
    uint32_t node;

    if (promoted && s->promotable) {
        return primary(w, q, service, &node);
    }
    for (uint32_t i = 0; i < s->role_count; i++) {
        if ((!promoted || w->scenario->roles[s->roles[i]].promoted) &&
            future_node(w, q, s->roles[i]) != NONE) {
            return CAU_WHY_NONE;
        }
    }
    return CAU_WHY_SERVICE_WOULD_STOP;
}

/* ---- before a drain ---- */

static void add_service_of(struct sim_world *w, uint32_t role)
{
    sim_set_add(affected(w), w->scenario->roles[role].service);
}

void sim_what_if_affected(struct sim_world *w, uint32_t node)
{
    const struct scenario *s = w->scenario;
    bool everywhere = s->place_count > 0 || nodes(w)[node].planned > 0;

    sim_set_clear(affected(w), s->service_count);
    sim_placement_suppose(w, node, true);
    for (uint32_t i = nodes(w)[node].first_role; i != NONE; i = roles(w)[i].next) {
        add_service_of(w, i);
    }
    for (uint32_t i = 0; everywhere && i < s->role_count; i++) {
        if (roles(w)[i].target == node || (s->place_count > 0 && supposed(w)[i] != wishes(w)[i])) {
            add_service_of(w, i);
        }
    }
}

struct refusal {
    enum cau_reason why;
    uint32_t service;
};

static void judge(const struct sim_world *w, const struct question *q, uint32_t service,
                  struct refusal *ret)
{
    struct instances needed = services(w)[service].now;

    if (!w->scenario->services[service].guarded ||
        sim_service_may_stop(w, q->coordinator, service)) {
        return;
    }
    if (!sim_service_up(w, service)) {
        sim_baseline_of_nodes_out(w, service, &needed);
    }
    enum cau_reason why =
        needed.running > 0 ? loss(w, q, service, needed.promoted > 0) : CAU_WHY_NONE;

    /* What waiting can cure goes first: the other losses may follow from it. */
    if (why != CAU_WHY_NONE &&
        (ret->why == CAU_WHY_NONE ||
         (ret->why == CAU_WHY_SERVICE_WOULD_STOP && why != CAU_WHY_SERVICE_WOULD_STOP))) {
        *ret = (struct refusal){why, service};
    }
}

enum cau_reason sim_what_if_out(struct sim_world *w, uint32_t coordinator, uint32_t node,
                                uint32_t *ret_service)
{
    const struct scenario *s = w->scenario;
    const struct question q = {.coordinator = coordinator, .out = node, .in = NONE};
    struct refusal refusal = {CAU_WHY_NONE, sim_fixed_service(w, node)};
    uint32_t all = s->service_count;

    if (refusal.service != NONE) {
        *ret_service = refusal.service;
        return CAU_WHY_ROLE_FIXED;
    }
    for (uint32_t i = 0; (i = sim_set_next(affected(w), all, i)) < all; i++) {
        judge(w, &q, i, &refusal);
    }
    /* What still has to leave another node, or runs nowhere, may have counted on this one. */
    sim_waiting_wake_all(w);
    for (uint32_t i = 0; (i = sim_set_next(restless(w), s->role_count, i)) < s->role_count; i++) {
        const struct role *r = &roles(w)[i];

        if (r->node == NONE || !sim_eligible(w, r->node)) {
            judge(w, &q, s->roles[i].service, &refusal);
        }
    }
    *ret_service = refusal.service;
    return refusal.why;
}

/* ---- while it is held ---- */

static bool needs_node(struct sim_world *w, uint32_t coordinator, uint32_t service, uint32_t node)
{
    struct question q = {.coordinator = coordinator, .out = NONE, .in = NONE, .patient = true};
    bool promoted = w->scenario->services[service].promoted_count > 0;

    sim_placement_suppose(w, NONE, false);
    if (loss(w, &q, service, promoted) == CAU_WHY_NONE) {
        return false;
    }
    q.in = node;
    sim_placement_suppose(w, node, false);
    return loss(w, &q, service, promoted) == CAU_WHY_NONE;
}

uint32_t sim_what_if_in(struct sim_world *w, uint32_t coordinator, uint32_t node)
{
    uint32_t all = w->scenario->service_count;

    if (!sim_quorate(w, node) || sim_part(w, node) == NONE) {
        return NONE;
    }
    for (uint32_t i = 0; (i = sim_set_next(stranded(w), all, i)) < all; i++) {
        if (sim_baseline_guards(w, i, node) && !sim_service_may_stop(w, coordinator, i) &&
            needs_node(w, coordinator, i, node)) {
            return i;
        }
    }
    return NONE;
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
