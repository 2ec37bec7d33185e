/* The read-only face of the truth: what a checker, an event log or a test may ask. */
#include "sim/world/truth.h"

const struct scenario *sim_world_scenario(const struct sim_world *w)
{
    return w->scenario;
}

/* Fencing that has begun goes on when the node rejoins. */
static bool is_to_be_fenced(const struct sim_world *w, uint32_t node)
{
    const struct node *n = &nodes(w)[node];
    bool is_member = n->running && sim_part(w, node) == w->strongest;

    if (n->fence_state == FENCE_NONE) {
        return n->must_be_fenced; /* without quorum, its fencing has not begun */
    }
    return n->fence_state != FENCE_RESETTING &&
           (!is_member || n->must_be_fenced || n->fence_state == FENCE_RUNNING);
}

void sim_world_node(const struct sim_world *w, uint32_t node, struct sim_node_truth *ret)
{
    const struct node *n = &nodes(w)[node];

    *ret = (struct sim_node_truth){.boot_id = n->boot_id,
                                   .ring = n->running ? sim_ring(w, node) : 0,
                                   .roles = n->roles,
                                   .roles_promoted = n->promoted,
                                   .roles_away = n->away,
                                   .first_role = n->first_role,
                                   .restarts = n->restarts,
                                   .feature_set = n->feature_set,
                                   .power = n->power,
                                   .standby = n->standby,
                                   .mark = marks(w)[node].cause.why,
                                   .mark_service = marks(w)[node].cause.service,
                                   .mark_undo_refused = marks(w)[node].undo_refused,
                                   .has_failures = n->has_failures,
                                   .impaired = n->impaired,
                                   .maintenance = n->maintenance,
                                   .running = n->running,
                                   .quorate = sim_quorate(w, node),
                                   .clean = (n->running || n->left_clean) &&
                                            !sim_node_is_unclean(w, node),
                                   .to_be_fenced = is_to_be_fenced(w, node),
                                   .unclean = sim_node_is_unclean(w, node),
                                   .unfenced = n->fence_state == FENCE_FAILED,
                                   .blocked = sim_node_is_blocked(w, node),
                                   .shut_down = n->shut_down,
                                   .old_kernel = sim_runs_old_kernel(w, node),
                                   .startup_done = n->startup_done,
                                   .storage_ok = sim_storage_ok(w, node),
                                   .restart_needed = n->restart_needed,
                                   .busy = sim_agent_busy(w, node),
                                   .isolated = n->isolated > 0};
}

bool sim_world_is_killed(const struct sim_world *w, uint32_t node)
{
    return nodes(w)[node].killed && nodes(w)[node].power != SIM_ON;
}

uint32_t sim_world_fail_count(const struct sim_world *w, uint32_t service, uint32_t node)
{
    return sim_fail_count(w, service, node);
}

cau_msec sim_world_failure_age(const struct sim_world *w, uint32_t service, uint32_t node)
{
    return sim_core_time(w) - sim_failures_on_record(w, service, node).last;
}

bool sim_world_is_banned(const struct sim_world *w, uint32_t service, uint32_t node)
{
    return sim_is_banned(w, service, node);
}

bool sim_world_in_maintenance(const struct sim_world *w)
{
    return w->maintenance > 0;
}

bool sim_world_is_idle(const struct sim_world *w)
{
    return w->idle;
}

bool sim_world_fencing_has_failed(const struct sim_world *w)
{
    return w->fencing_has_failed;
}

uint32_t sim_world_stale_promotion(const struct sim_world *w)
{
    for (uint32_t i = 0; w->has_replicas && i < w->scenario->role_count; i++) {
        if (roles(w)[i].promoted_lagging) {
            return w->scenario->roles[i].service;
        }
    }
    return NONE;
}

uint32_t sim_world_losses(const struct sim_world *w, uint32_t service)
{
    return services(w)[service].losses;
}

bool sim_world_update_offered(const struct sim_world *w, uint32_t node, uint32_t update)
{
    return sim_update_offered(w, node, update);
}

struct sim_answer sim_world_answer(const struct sim_world *w, uint32_t node,
                                   enum sim_question question)
{
    return nodes(w)[node].answers[question];
}

/* The record of a shutdown is final only while the former primary's node is there to confirm it. */
static bool has_evidence(const struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];

    for (uint32_t i = 0; r->follows_shutdown && i < w->scenario->role_count; i++) {
        const struct scenario_role *other = &w->scenario->roles[i];

        if (other->service == w->scenario->roles[role].service && roles(w)[i].term == r->follows &&
            roles(w)[i].state != SIM_ROLE_RUNNING &&
            nodes(w)[other->node].standby != CAU_STANDBY_OURS) {
            return false;
        }
    }
    return r->follows != 0 && r->follows + 1 == r->term;
}

void sim_world_role(const struct sim_world *w, uint32_t role, struct sim_role_truth *ret)
{
    const struct role *r = &roles(w)[role];

    *ret = (struct sim_role_truth){.node = r->node,
                                   .target = r->target,
                                   .next = r->next,
                                   .state = r->state,
                                   .promoted = (r->counted & COUNTS_PROMOTED) != 0,
                                   .ready = (r->counted & COUNTS_READY) != 0,
                                   .scored = r->scored,
                                   .in_sync = r->in_sync,
                                   .outdated_at = r->outdated_at,
                                   .banned = cau_ban_is_in_force(r->ban),
                                   .waived = r->ban == CAU_BAN_WAIVED,
                                   .needs_rebuild = r->primary_changed,
                                   .promoted_lagging = r->promoted_lagging,
                                   .has_evidence = has_evidence(w, role),
                                   .goes_home = r->go_home,
                                   .demotion = r->demotion};
}

/* How much a node sees, as one number: quorum, then votes, then members, then the lower node. 0 if
 * it does not run. */
static inline uint64_t sight(const struct sim_world *w, uint32_t node)
{
    const struct cau_quorum_node *q = sim_quorum(w, node);
    uint64_t all = (uint64_t)(q->quorate != 0) << 63 | (uint64_t)q->total << 32 |
                   (uint64_t)q->members << 16 | (UINT16_MAX - node);

    _Static_assert(CAU_NODES_MAX <= UINT16_MAX, "members and nodes have 16 bits");
    return nodes(w)[node].running ? all : 0;
}

static uint32_t node_of(uint64_t sight)
{
    return sight == 0 ? NONE : UINT16_MAX - (uint32_t)(sight & UINT16_MAX);
}

static uint64_t more(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

/* Members of one partition may disagree: the first one speaks for it, unless only a later one is
 * quorate. As long as it runs it is the same one between settlings, whoever else ends. */
static uint32_t speaker_of(const struct sim_world *w, uint32_t part)
{
    struct part *p = &parts(w)[part];
    uint32_t all = w->scenario->node_count;

    if (p->speaker != NONE && nodes(w)[p->speaker].running && !nodes(w)[p->speaker].fresh) {
        return p->speaker;
    }
    uint64_t best = 0;
    for (uint32_t n = p->first; n < all; n++) {
        best = more(best, part_of(w)[n] == part ? sight(w, n) : 0);
        if (p->unanimous && sim_part(w, n) == part && nodes(w)[n].running) {
            break; /* nobody sees more */
        }
    }
    p->speaker = node_of(best);
    return p->speaker;
}

static void find_best(const struct sim_world *w, struct sim_best *ret)
{
    uint32_t all = w->scenario->node_count;
    uint64_t best = 0;

    for (uint32_t i = 0; i < w->part_count; i++) {
        uint32_t speaker = parts(w)[i].size > 0 ? speaker_of(w, i) : NONE;

        if (speaker != NONE) {
            best = more(best, sight(w, speaker));
        }
    }
    /* and whoever is in no partition yet */
    for (uint32_t n = 0; (n = sim_set_next(moved(w), all, n)) < all; n++) {
        if (sim_part(w, n) == NONE) {
            best = more(best, sight(w, n));
        }
    }
    *ret = (struct sim_best){.lead = node_of(best), .out = w->out};
    if (ret->lead == CAU_NO_NODE) {
        return;
    }
    ret->expected = sim_quorum(w, ret->lead)->expected;
    ret->total = sim_quorum(w, ret->lead)->total;
    ret->needed = sim_quorum(w, ret->lead)->quorum;
    ret->members = sim_quorum(w, ret->lead)->members;
    ret->quorate = sim_quorate(w, ret->lead);
}

void sim_world_best(const struct sim_world *w, struct sim_best *ret)
{
    struct summary *known = summary(w);

    if (known->best_of != w->membership) {
        find_best(w, &known->best);
        known->best_of = w->membership;
    }
    *ret = known->best;
}

const struct cau_quorum_rules *sim_world_rules(const struct sim_world *w)
{
    return &w->rules;
}

const struct cau_quorum_node *sim_world_quorum(const struct sim_world *w, uint32_t node)
{
    return sim_quorum(w, node);
}

bool sim_world_lock(const struct sim_world *w, struct cau_lock *ret)
{
    struct sim_best best;

    sim_world_best(w, &best);
    if (best.lead == CAU_NO_NODE || !best.quorate) {
        return false;
    }
    *ret = sim_store_at(w, best.lead)->lock;
    return true;
}

bool sim_world_survives(const struct sim_world *w, uint32_t node, const bool *out,
                        struct cau_quorum_node *copy)
{
    uint32_t all = w->scenario->node_count, count = 0;
    uint32_t part = sim_part(w, node);
    uint32_t *members = scratch(w);
    uint8_t *vote = votes(w) + all;
    bool device = w->scenario->quorum.device != CAU_QUORUM_DEVICE_NONE;

    for (uint32_t n = 0; n < all; n++) {
        copy[n] = *sim_quorum(w, n);
    }
    uint32_t *left = members + all, left_count = 0;
    for (uint32_t n = 0; n < all; n++) {
        if (sim_part(w, n) != part || (!nodes(w)[n].running && !nodes(w)[n].leaving)) {
            continue;
        }
        if (!nodes(w)[n].running) {
            left[left_count++] = n; /* at this moment: the others are about to hear of it */
            continue;
        }
        if (n == node || (out != NULL && out[n])) {
            cau_quorum_stop(copy, n);
            if (n == node || w->rules.family == CAU_QUORUM_VOTEQUORUM) {
                left[left_count++] = n; /* by Windows' rules the others may fail where they are */
            }
        } else {
            vote[count] = votes(w)[n];
            members[count++] = n;
        }
    }
    if (count == 0) {
        return false;
    }
    cau_quorum_change(&w->rules, copy, members, count, left, left_count, device ? vote : NULL,
                      sim_core_time(w));
    for (uint32_t i = 0; i < count; i++) {
        if (!copy[members[i]].quorate) {
            return false;
        }
    }
    return true;
}
