/* Promotable services: which replicas are in sync, what their scores say, and who is promoted.
 *
 *     UNPROMOTED ──► PROMOTING ──► PROMOTED ──► DEMOTING ──► UNPROMOTED
 *
 * A replica is RUNNING in all four phases, and is stopped in the first one only. A switchover is:
 * the followers stop, the primary is demoted and stops, a replica is promoted, the followers start.
 * The members of a plain clone that keeps data only catch up.
 */
#include "core/services/agents.h"
#include "sim/world/placement.h"

static const struct scenario_service *service_at(const struct sim_world *w, uint32_t service)
{
    return &w->scenario->services[service];
}

static bool is_primary(const struct role *r)
{
    return r->phase == REPLICA_PROMOTED || r->phase == REPLICA_DEMOTING;
}

uint32_t sim_find_primary(const struct sim_world *w, const struct scenario_service *service)
{
    for (uint32_t i = 0; i < service->role_count; i++) {
        if (roles(w)[service->roles[i]].counted & COUNTS_PROMOTED) {
            return service->roles[i];
        }
    }
    return NONE;
}

void sim_promotion_set(struct sim_world *w, uint32_t role, enum replica_phase phase)
{
    struct role *r = &roles(w)[role];

    if (phase == REPLICA_PROMOTED) {
        sim_positions_promote(w, role);
    } else if (phase == REPLICA_UNPROMOTED && is_primary(r)) {
        sim_positions_demote(w, role);
    }
    r->lost_as_primary &= phase == REPLICA_UNPROMOTED;
    nodes(w)[r->node].promoted -= is_primary(r);
    r->phase = (uint8_t)phase;
    nodes(w)[r->node].promoted += is_primary(r);
    r->was_primary |= phase == REPLICA_PROMOTED;
    r->in_sync |= phase == REPLICA_PROMOTED; /* what it lacked is lost */
    r->yields = r->outranks = false;
    r->demotion = phase == REPLICA_DEMOTING ? r->demotion : SIM_DEMOTION_NONE;
    services(w)[w->scenario->roles[role].service].replicas_current = false;
    sim_set_add(restless(w), role);
    sim_touch(w, r->node);
    w->roles_dirty = true;
}

/* ---- replication and scores ---- */

/* An election compares the running replicas, so one that lags loses to any that is in sync. */
static bool loses_election(const struct sim_world *w, uint32_t role)
{
    const struct scenario_service *s = service_at(w, w->scenario->roles[role].service);

    for (uint32_t i = 0; !roles(w)[role].in_sync && i < s->role_count; i++) {
        if (roles(w)[s->roles[i]].in_sync && roles(w)[s->roles[i]].state == SIM_ROLE_RUNNING) {
            return true;
        }
    }
    return false;
}

/* Such an agent gives no score to a replica that it knows to lag behind another. */
static bool compares_copies(const struct sim_world *w, const struct scenario_role *role)
{
    return role->elects_late || (service_at(w, role->service)->protection & CAU_PROTECT_ELECTION);
}

/* What its agent would set if it ran now. */
static bool deserves_score(const struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];

    if (!s->promotable) {
        return false;
    }
    if (r->state != SIM_ROLE_RUNNING || r->phase != REPLICA_UNPROMOTED) {
        return r->state == SIM_ROLE_RUNNING;
    }
    if (r->started_alone) { /* its agent compares all copies, and chooses the latest */
        return r->in_sync &&
               services(w)[s->service].now.running == service_at(w, s->service)->role_count;
    }
    return (r->in_sync || s->probed || s->unmeasured) &&
           !(s->elects_late && services(w)[s->service].now.promoted > 0) &&
           !(compares_copies(w, s) && loses_election(w, role));
}

bool sim_replica_has_source(const struct sim_world *w, uint32_t service)
{
    return services(w)[service].now.promoted > 0 || service_at(w, service)->promoted_count == 0;
}

static bool is_stalled(const struct role *r)
{
    return r->stalls > 0 && r->phase == REPLICA_UNPROMOTED;
}

/* Starts or cancels the catch-up. Each one has a duration of its own. */
static void keep_catch_up(struct sim_world *w, uint32_t role, bool wanted)
{
    struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];
    sim_nsec delay = 0;

    if (wanted && r->timer_sync == NONE) {
        delay = sim_chance_draw(&w->chance, &s->catch_up, s->node, SIM_FOR_CATCH_UP, role,
                                r->catch_ups);
        r->catch_ups += s->catch_up.law != LAW_FIXED && delay != SIM_NEVER;
    }
    sim_timer_keep(w, &r->timer_sync, wanted, delay, TIMER_SYNC, role);
}

static void renew_replica(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];
    bool running = r->state == SIM_ROLE_RUNNING;
    bool has_primary = services(w)[s->service].now.promoted > 0;
    bool can_sync = sim_replica_has_source(w, s->service);

    r->started_alone &= !can_sync;
    if (can_sync && !running) {
        r->outdated_at = r->in_sync ? w->now : r->outdated_at;
        r->in_sync = false;
        r->replaced |= r->was_primary;
    } else if (!running && r->outdated_at == w->now && w->now > 0) {
        r->in_sync = true; /* the primary has left at the same moment, and taken no write */
    } else if (can_sync && r->in_sync && is_stalled(r) && !sim_writes_wait_for(w, role)) {
        r->outdated_at = w->now;
        r->in_sync = false;
        /* An agent whose score proves the sync withdraws it before a write is acknowledged. */
        r->scored &= deserves_score(w, role);
        sim_touch(w, r->node);
    }
    if (r->scored && r->phase == REPLICA_UNPROMOTED &&
        (r->state == SIM_ROLE_LOST ||
         (!running && (service_at(w, s->service)->protection & CAU_PROTECT_FRESH_SCORE)) ||
         (has_primary && (s->elects_late || (compares_copies(w, s) && !r->in_sync))))) {
        r->scored = false;
        sim_touch(w, r->node != NONE ? r->node : s->node);
    }
    keep_catch_up(w, role, running && !r->in_sync && !is_stalled(r) && sim_replica_is_fed(w, role));
    sim_timer_keep(w, &r->timer_score, deserves_score(w, role) != r->scored, s->monitor,
                   TIMER_SCORE, role);
}

/* The first monitor follows a start at once, so a new score is there for the next transition. An
 * outdated one stays for a monitor interval, unless the agent has withdrawn it at the stop. */
void sim_promotion_started(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];

    r->in_sync |= s->catch_up.law == LAW_FIXED && s->catch_up.a == 0 && !is_stalled(r) &&
                  sim_replica_is_fed(w, role);
    r->started_alone =
        service_at(w, s->service)->waits_for_copies && !sim_replica_has_source(w, s->service);
    r->scored = (r->scored && !r->started_alone) || deserves_score(w, role);
    services(w)[s->service].replicas_current = false;
    sim_service_recount(w, role);
}

void sim_replica_stall_changed(struct sim_world *w, uint32_t role)
{
    renew_replica(w, role);
    sim_service_recount(w, role);
    services(w)[w->scenario->roles[role].service].replicas_current = false;
    w->roles_dirty = true;
}

void sim_promotion_timer(struct sim_world *w, uint32_t role, enum timer_kind kind)
{
    struct role *r = &roles(w)[role];

    if (kind == TIMER_SYNC) {
        r->timer_sync = NONE;
        r->in_sync = true;
    } else {
        r->timer_score = NONE;
        r->scored = deserves_score(w, role);
        sim_transition_abort(w);
    }
    services(w)[w->scenario->roles[role].service].replicas_current = false;
    if (r->node != NONE) {
        sim_service_recount(w, role);
        sim_touch(w, r->node);
    }
    w->roles_dirty = true;
}

void sim_promotion_init(struct sim_world *w)
{
    const struct scenario *s = w->scenario;

    for (uint32_t i = 0; i < s->role_count; i++) {
        struct role *r = &roles(w)[i];

        if (!scenario_role_replicates(&s->roles[i])) {
            continue;
        }
        sim_set_add(promotable(w), s->roles[i].service);
        w->has_replicas = true;
        r->in_sync = s->roles[i].in_sync;
        if (r->state == SIM_ROLE_RUNNING && s->roles[i].promotable && s->roles[i].promoted) {
            sim_promotion_set(w, i, REPLICA_PROMOTED);
            sim_service_recount(w, i);
        }
    }
    for (uint32_t i = 0; w->has_replicas && i < s->role_count; i++) {
        if (scenario_role_replicates(&s->roles[i])) {
            roles(w)[i].scored = deserves_score(w, i);
            sim_service_recount(w, i);
            renew_replica(w, i);
        }
    }
}

void sim_replica_facts(const struct sim_world *w, struct cau_node_facts *facts)
{
    for (uint32_t i = nodes(w)[facts->node].first_role; i != NONE; i = roles(w)[i].next) {
        const struct role *r = &roles(w)[i];
        const struct scenario_role *s = &w->scenario->roles[i];

        if (s->promotable && r->counted != 0 && !is_primary(r)) {
            sim_nsec monitor = sim_is_patroni(w) ? 0 : s->monitor; /* it keeps no old score */

            cau_facts_add_replica(facts, service_at(w, s->service)->id,
                                  r->scored || s->score < 0 ? s->score : -1,
                                  (monitor + MS(1) - 1) / MS(1));
        }
    }
}

/* ---- who is promoted ---- */

/* Does this running replica have to stop? */
static bool is_leaving(struct sim_world *w, uint32_t role)
{
    bool stop;

    return sim_role_wish(w, role, &stop) != NONE || stop;
}

bool sim_promotion_is_candidate(struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];

    if (service_at(w, s->service)->vetoes_promotion && loses_election(w, role)) {
        return false;
    }
    return r->state == SIM_ROLE_RUNNING && r->phase == REPLICA_UNPROMOTED && r->scored &&
           !cau_ban_is_in_force(r->ban) && s->score >= 0 && s->managed &&
           sim_eligible(w, r->node) && !is_leaving(w, role) &&
           !sim_placement_promotes_none(w, w->place, s->service);
}

/* The failback Immediate demands its promotion. */
static bool is_forced_back(const struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];

    return r->node != NONE && r->away_from == r->node && nodes(w)[r->node].failback;
}

/* A failback, or its score, asks for its promotion. */
static bool is_called_back(const struct sim_world *w, uint32_t role)
{
    return roles(w)[role].go_home || roles(w)[role].outranks || is_forced_back(w, role);
}

static bool may_exclude_roles(const struct node *node)
{
    return node->fail_counts > 0 || node->bans > 0;
}

bool sim_promotion_strands_follower(const struct sim_world *w, uint32_t role)
{
    const struct scenario *s = w->scenario;
    uint32_t node = roles(w)[role].node != NONE ? roles(w)[role].node : s->roles[role].node;

    bool may_be_banned =
        may_exclude_roles(&nodes(w)[node]) || sim_is_impaired(w, node, IMPAIRED_HOSTING);

    for (uint32_t i = 0; may_be_banned && i < s->role_count; i++) {
        if (sim_role_followed(w, i) == s->roles[role].service &&
            sim_service_exists(w, s->roles[i].service) && !sim_role_allowed(w, i, node)) {
            return true;
        }
    }
    return false;
}

bool sim_promotion_prefers(const struct sim_world *w, uint32_t place, uint32_t a, uint32_t b)
{
    if (b != NONE && sim_promotion_strands_follower(w, a) != sim_promotion_strands_follower(w, b)) {
        return sim_promotion_strands_follower(w, b);
    }
    if (b != NONE && is_forced_back(w, a) != is_forced_back(w, b)) {
        return is_forced_back(w, a);
    }
    if (b == NONE || is_called_back(w, a) != is_called_back(w, b)) {
        return b == NONE || is_called_back(w, a);
    }
    if (sim_placement_promotes(w, place, a) != sim_placement_promotes(w, place, b)) {
        return sim_placement_promotes(w, place, a);
    }
    return w->scenario->roles[a].score > w->scenario->roles[b].score;
}

/* Has the scheduler chosen a replica that must first start on a spare node, and get its score? */
static bool awaits_moving_replica(const struct sim_world *w, const struct scenario_service *service)
{
    for (uint32_t i = 0; w->place != NONE && i < service->role_count; i++) {
        uint32_t role = service->roles[i], target = wishes(w)[role];
        const struct role *r = &roles(w)[role];

        if (target >= w->scenario->node_count ||
            !sim_placement_promotes_on_spare(w, w->place, role) ||
            !sim_role_fits(w, role, target) || r->state == SIM_ROLE_FAILED) {
            continue;
        }
        if (r->state != SIM_ROLE_RUNNING || r->node != target ||
            (!r->scored && deserves_score(w, role))) {
            return true;
        }
    }
    return false;
}

static uint32_t best_candidate(struct sim_world *w, const struct scenario_service *service)
{
    uint32_t best = NONE;

    for (uint32_t i = 0; i < service->role_count; i++) {
        if (sim_promotion_is_candidate(w, service->roles[i]) &&
            sim_promotion_prefers(w, w->place, service->roles[i], best)) {
            best = service->roles[i];
        }
    }
    bool is_substitute = best != NONE && !sim_placement_promotes(w, w->place, best);

    return is_substitute && awaits_moving_replica(w, service) ? NONE : best;
}

static bool stays_promoted(struct sim_world *w, uint32_t role)
{
    return roles(w)[role].phase == REPLICA_PROMOTED && !roles(w)[role].yields &&
           !is_leaving(w, role) &&
           !sim_placement_promotes_none(w, w->place, w->scenario->roles[role].service);
}

uint32_t sim_primary_node(struct sim_world *w, uint32_t service, uint32_t preferred)
{
    const struct scenario_service *s = service_at(w, service);
    uint32_t found = NONE;
    bool usable = false;

    for (uint32_t i = 0; i < s->role_count; i++) {
        uint32_t node = roles(w)[s->roles[i]].node;

        if (stays_promoted(w, s->roles[i]) && (!usable || node == preferred)) {
            found = node;
            usable = node == preferred || !sim_promotion_strands_follower(w, s->roles[i]);
        }
    }
    return found;
}

bool sim_promotion_is_due(struct sim_world *w, uint32_t service)
{
    const struct scenario_service *s = service_at(w, service);
    bool promoting = false;

    for (uint32_t i = 0; i < s->role_count; i++) {
        promoting |= roles(w)[s->roles[i]].phase == REPLICA_PROMOTING;
    }
    return sim_primary_node(w, service, NONE) == NONE &&
           (promoting || best_candidate(w, s) != NONE || awaits_moving_replica(w, s));
}

bool sim_promotion_delays_restart(const struct sim_world *w, uint32_t role)
{
    const struct scenario_service *s = service_at(w, w->scenario->roles[role].service);

    for (uint32_t i = 0; roles(w)[role].restart && i < s->role_count; i++) {
        const struct role *other = &roles(w)[s->roles[i]];

        if (is_primary(other) && other->restart && sim_manages(w, other->node)) {
            return true;
        }
    }
    return false;
}

/* Have all roles stopped that go with the primary there, or are ordered after the promotion? */
static bool may_demote(struct sim_world *w, uint32_t role)
{
    uint32_t service = w->scenario->roles[role].service, node = roles(w)[role].node;
    const struct scenario_service *s = service_at(w, service);

    for (uint32_t i = nodes(w)[node].first_role; i != NONE; i = roles(w)[i].next) {
        if (sim_role_followed(w, i) == service && w->scenario->roles[i].managed) {
            return false;
        }
    }
    for (uint32_t i = 0; i < s->role_count; i++) {
        if (w->scenario->roles[s->roles[i]].promoted && !sim_order_may_stop(w, s->roles[i])) {
            return false;
        }
    }
    return sim_manages(w, node) && sim_role_may_act(w, node);
}

void sim_promotion_begin(struct sim_world *w, uint32_t role, enum replica_phase phase)
{
    const struct scenario_role *s = &w->scenario->roles[role];

    sim_promotion_set(w, role, phase);
    sim_service_recount(w, role);
    if (phase == REPLICA_PROMOTING) {
        sim_role_begin(w, role, s->promote, FAULT_FAILED_PROMOTION);
    } else {
        sim_role_begin(w, role, s->demote, FAULT_FAILED_DEMOTION);
    }
}

void sim_promotion_demote(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];

    if (r->phase != REPLICA_PROMOTED || stays_promoted(w, role) || !may_demote(w, role)) {
        return;
    }
    if (nodes(w)[r->node].standby == CAU_STANDBY_OURS) {
        sim_role_set_away(w, role, r->node);
    }
    r->demotion = !r->yields                                ? SIM_DEMOTION_LEAVING
                  : sim_promotion_strands_follower(w, role) ? SIM_DEMOTION_FOLLOWER
                                                            : SIM_DEMOTION_OUTRANKED;
    sim_promotion_begin(w, role, REPLICA_DEMOTING);
}

/* Pacemaker orders a promotion after every stop and start of the clone's instances
 * (pcmk__promotable_restart_ordering). */
static bool awaits_instance(const struct sim_world *w, const struct scenario_service *service)
{
    for (uint32_t i = 0; i < service->role_count; i++) {
        uint8_t state = roles(w)[service->roles[i]].state;

        if (state == SIM_ROLE_STARTING || state == SIM_ROLE_STOPPING) {
            return true;
        }
    }
    return false;
}

static void elect(struct sim_world *w, const struct scenario_service *service)
{
    while (!awaits_instance(w, service)) {
        uint32_t taken = 0, best = best_candidate(w, service);

        for (uint32_t i = 0; i < service->role_count; i++) {
            const struct role *r = &roles(w)[service->roles[i]];
            bool going = r->state == SIM_ROLE_LOST || r->state == SIM_ROLE_FAILED ||
                         (r->state == SIM_ROLE_RUNNING && is_leaving(w, service->roles[i]));

            taken += r->phase != REPLICA_UNPROMOTED || (going && r->was_primary && !r->replaced);
        }
        if (best == NONE || taken >= service->promoted_count ||
            !sim_role_may_act(w, roles(w)[best].node) || !sim_transition_may_start(w)) {
            return;
        }
        sim_promotion_begin(w, best, REPLICA_PROMOTING);
    }
}

/* The ban of a role that has failed to start outweighs any score of its primary. */
static bool displaces(const struct sim_world *w, uint32_t replica, uint32_t primary)
{
    bool strands = sim_promotion_strands_follower(w, primary);

    if (strands != sim_promotion_strands_follower(w, replica)) {
        return strands;
    }
    return is_called_back(w, replica);
}

/* A failback or a failed start makes one primary give way, if all places are taken. */
static void choose_who_yields(struct sim_world *w, const struct scenario_service *service)
{
    uint32_t best = best_candidate(w, service), last = NONE, staying = 0;

    for (uint32_t i = 0; i < service->role_count; i++) {
        struct role *r = &roles(w)[service->roles[i]];

        r->yields = false;
        if (stays_promoted(w, service->roles[i])) {
            staying++;
            last = sim_eligible(w, r->node) && w->scenario->roles[service->roles[i]].managed
                       ? service->roles[i]
                       : last;
        }
    }
    if (best != NONE && last != NONE && staying >= service->promoted_count &&
        displaces(w, best, last)) {
        roles(w)[last].yields = true;
    }
}

/* Are all places of primaries taken, by primaries that stay, and is no failback ahead? */
static bool is_stable(struct sim_world *w, const struct scenario_service *service)
{
    uint32_t primaries = 0;

    for (uint32_t i = 0; i < service->role_count; i++) {
        const struct role *r = &roles(w)[service->roles[i]];

        if (r->away_from != NONE || r->go_home || r->outranks ||
            (r->phase != REPLICA_UNPROMOTED &&
             (may_exclude_roles(&nodes(w)[r->node]) || !stays_promoted(w, service->roles[i])))) {
            return false;
        }
        primaries += r->phase != REPLICA_UNPROMOTED;
    }
    return primaries >= service->promoted_count;
}

static void change_primaries(struct sim_world *w, const struct scenario_service *service, bool act)
{
    if (sim_is_patroni(w)) {
        if (act) {
            sim_patroni_change_primary(w);
        }
        return;
    }
    choose_who_yields(w, service);
    for (uint32_t k = 0; act && k < service->role_count; k++) {
        sim_promotion_demote(w, service->roles[k]);
    }
    if (act) {
        elect(w, service);
    }
}

void sim_promotion_run(struct sim_world *w, bool act)
{
    uint32_t all = w->scenario->service_count;

    for (uint32_t i = 0; (i = sim_set_next(promotable(w), all, i)) < all; i++) {
        const struct scenario_service *service = service_at(w, i);

        if (service->promotable && !is_stable(w, service)) {
            change_primaries(w, service, act);
        }
        if (services(w)[i].replicas_current) {
            continue;
        }
        services(w)[i].replicas_current = true;
        for (uint32_t k = 0; k < service->role_count; k++) {
            renew_replica(w, service->roles[k]);
            sim_service_recount(w, service->roles[k]);
        }
        if (service->promotable && !is_stable(w, service)) {
            choose_who_yields(w, service); /* its rival may just have lost its score */
        }
    }
}

/* The agent mysql points all replicas at the new primary's position, whatever they still lack. */
static void redirect_replicas(struct sim_world *w, const struct scenario_service *service)
{
    for (uint32_t i = 0; (service->protection & CAU_PROTECT_REBUILD) && i < service->role_count;
         i++) {
        struct role *r = &roles(w)[service->roles[i]];

        r->primary_changed = cau_ban_is_in_force(r->ban);
        r->skipped_writes = r->primary_changed && (r->skipped_writes || !r->in_sync);
    }
}

void sim_promotion_action_ended(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];
    bool promoted = r->phase == REPLICA_PROMOTING;

    sim_promotion_set(w, role, promoted ? REPLICA_PROMOTED : REPLICA_UNPROMOTED);
    if (promoted) {
        redirect_replicas(w, service_at(w, s->service));
        r->go_home = r->replaced = false;
        sim_role_set_away(w, role, NONE);
    } else if (sim_is_patroni(w)) {
        sim_patroni_free_key(w);
    }
    sim_service_recount(w, role);
}
