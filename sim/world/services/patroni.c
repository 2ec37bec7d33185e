/* Patroni's rules for who is the primary. They replace Pacemaker's in a scenario with
 * cluster.patroni; replication, starts and stops are those of any promotable service.
 *
 * Only the holder of the leader key may be promoted. It renews the key while it reaches etcd's
 * majority, even while its database restarts. The key becomes free when its holder hands over or
 * shuts down, or when it expires. The replicas then race for it. Nothing is fenced: a primary that
 * cannot renew the key demotes itself before the key expires.
 *
 * See is_healthiest_node, process_sync_replication and _handle_dcs_error in Patroni's ha.py. */
#include "sim/world/truth.h"

#include <sys/param.h>

#define API_TIMEOUT MS(2000) /* in the race, each replica waits that long for the lost primary */

static uint32_t node_of(const struct sim_world *w, uint32_t role)
{
    return w->scenario->roles[role].node;
}

static bool reaches(const struct sim_world *w, uint32_t from, uint32_t to)
{
    return nodes(w)[from].running && nodes(w)[to].running && sim_connected(w, from, to);
}

bool sim_patroni_reaches_etcd(const struct sim_world *w, uint32_t node)
{
    uint32_t all = 0, reached = 0;

    for (uint32_t i = 0; i < w->scenario->node_count; i++) {
        all += w->scenario->nodes[i].votes;
        reached += reaches(w, node, i) ? w->scenario->nodes[i].votes : 0;
    }
    return 2 * reached > all;
}

static bool has_nofailover(const struct sim_world *w, uint32_t role)
{
    return w->scenario->roles[role].score < 0 || cau_ban_is_in_force(roles(w)[role].ban);
}

static bool mode_allows_promotion(const struct sim_world *w, uint32_t role)
{
    return w->scenario->patroni.synchronous_mode == SYNCHRONOUS_OFF ||
           (roles(w)[role].is_synchronous && roles(w)[role].in_sync);
}

/* ---- what the primary records in etcd ---- */

static bool may_be_standby(const struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];

    return role != w->patroni.leader && r->state == SIM_ROLE_RUNNING && r->in_sync &&
           !has_nofailover(w, role) && reaches(w, node_of(w, w->patroni.leader), r->node);
}

/* Keeps the synchronous standbys that are still fit, and fills the remaining places. */
static void choose_synchronous_standbys(struct sim_world *w)
{
    uint32_t places = w->scenario->patroni.synchronous_node_count;

    for (uint32_t i = 0; i < w->scenario->role_count; i++) {
        roles(w)[i].is_synchronous &= places > 0 && may_be_standby(w, i);
        places -= roles(w)[i].is_synchronous;
    }
    for (uint32_t i = 0; i < w->scenario->role_count && places > 0; i++) {
        if (!roles(w)[i].is_synchronous && may_be_standby(w, i)) {
            roles(w)[i].is_synchronous = true;
            places--;
        }
    }
    roles(w)[w->patroni.leader].is_synchronous = true;
}

/* Returns whether failsafe_mode lets the primary carry on without etcd. */
static bool is_failsafe(const struct sim_world *w)
{
    bool holds = w->scenario->patroni.failsafe_mode;

    for (uint32_t i = 0; holds && i < w->scenario->role_count; i++) {
        holds = !roles(w)[i].is_failsafe_member ||
                reaches(w, node_of(w, w->patroni.leader), node_of(w, i));
    }
    return holds;
}

/* ---- the leader key ---- */

/* Returns whether the holder is the primary, or will be again once its database has started. */
static bool wants_key(const struct sim_world *w, uint32_t role)
{
    const struct node *n = &nodes(w)[node_of(w, role)];

    return roles(w)[role].phase != REPLICA_UNPROMOTED ||
           (n->standby == CAU_STANDBY_NO && sim_role_allowed(w, role, node_of(w, role)) &&
            !has_nofailover(w, role) && mode_allows_promotion(w, role));
}

/* Returns the time from the holder's loss to the end of the race. On average, its last renewal was
 * half a cycle before the loss. */
static sim_nsec time_to_expiry(const struct scenario *scenario)
{
    const struct scenario_patroni *patroni = &scenario->patroni;

    return MAX(patroni->ttl - patroni->loop_wait / 2 + API_TIMEOUT, scenario->detection);
}

void sim_patroni_renew(struct sim_world *w)
{
    struct patroni *p = &w->patroni;

    for (uint32_t i = 0; i < w->scenario->role_count; i++) {
        roles(w)[i].is_synchronous &= roles(w)[i].in_sync;
        p->leader = roles(w)[i].phase != REPLICA_UNPROMOTED ? i : p->leader;
    }
    if (p->leader == NONE) {
        return;
    }
    bool has_etcd = sim_patroni_reaches_etcd(w, node_of(w, p->leader));
    bool is_primary =
        roles(w)[p->leader].phase == REPLICA_PROMOTED && nodes(w)[node_of(w, p->leader)].running;

    if (is_primary && has_etcd) {
        choose_synchronous_standbys(w);
        for (uint32_t i = 0; i < w->scenario->role_count; i++) {
            roles(w)[i].is_failsafe_member = roles(w)[i].state == SIM_ROLE_RUNNING;
        }
    }
    sim_timer_keep(w, &p->timer_demotion, is_primary && !has_etcd && !is_failsafe(w),
                   w->scenario->detection, TIMER_DEMOTION, p->leader);
    /* No lease expires without a majority, and etcd's next leader renews them all. */
    sim_timer_keep(w, &p->timer_key, w->quorate && !(has_etcd && wants_key(w, p->leader)),
                   time_to_expiry(w->scenario), TIMER_KEY, p->leader);
}

/* The synchronous standbys date from before the start, at which the primary may be down. */
void sim_patroni_init(struct sim_world *w)
{
    uint32_t places = w->scenario->patroni.synchronous_node_count;

    for (uint32_t i = 0; i < w->scenario->role_count; i++) {
        const struct scenario_role *s = &w->scenario->roles[i];
        bool is_standby = !s->promoted && s->in_sync && s->score >= 0 && places > 0;

        roles(w)[i].is_synchronous = s->promoted || is_standby;
        places -= is_standby;
    }
    sim_patroni_renew(w);
}

void sim_patroni_free_key(struct sim_world *w)
{
    sim_timer_drop(w, &w->patroni.timer_key);
    sim_touch(w, node_of(w, w->patroni.leader));
    w->patroni.leader = NONE;
    w->roles_dirty = true;
}

void sim_patroni_shut_down(struct sim_world *w, uint32_t node)
{
    struct patroni *p = &w->patroni;

    if (p->leader != NONE && node_of(w, p->leader) == node && sim_patroni_reaches_etcd(w, node)) {
        sim_timer_drop(w, &p->timer_key);
        sim_timer_keep(w, &p->timer_key, true, w->scenario->roles[p->leader].demote, TIMER_KEY,
                       p->leader);
    }
}

void sim_patroni_timer(struct sim_world *w, uint32_t role, enum timer_kind kind)
{
    if (kind == TIMER_KEY) {
        w->patroni.timer_key = NONE;
        sim_patroni_free_key(w);
        return;
    }
    w->patroni.timer_demotion = NONE;
    sim_promotion_set(w, role, REPLICA_UNPROMOTED);
    sim_service_recount(w, role);
}

/* ---- switchover and failover ---- */

static bool may_race(struct sim_world *w, uint32_t role)
{
    return sim_promotion_is_candidate(w, role) && mode_allows_promotion(w, role) &&
           sim_patroni_reaches_etcd(w, node_of(w, role));
}

bool sim_patroni_may_fail_back(const struct sim_world *w, uint32_t node)
{
    uint32_t coordinator = nodes(w)[node].drained_by;

    return coordinator != NONE &&
           w->scenario->coordinators[coordinator].options.policy.failback == CAU_FAILBACK_IMMEDIATE;
}

/* Returns whether a failback asks for this former primary, and it could take over now. */
static bool is_returning(struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];

    return r->away_from == node_of(w, role) && nodes(w)[r->away_from].failback && r->in_sync &&
           may_race(w, role);
}

/* Returns the replica that a failback asks for, or else the most advanced one that may race,
 * however many writes it lacks; or NONE. */
static uint32_t find_winner(struct sim_world *w)
{
    const struct scenario_role *all = w->scenario->roles;
    uint32_t best = NONE;

    for (uint32_t i = 0; i < w->scenario->role_count; i++) {
        if (is_returning(w, i)) {
            return i;
        }
        if (may_race(w, i) && (best == NONE || (roles(w)[i].in_sync != roles(w)[best].in_sync
                                                    ? roles(w)[i].in_sync
                                                    : all[i].score > all[best].score))) {
            best = i;
        }
    }
    return best;
}

/* A guarded drain waits for a successor that is measured in sync. Any other just stops Patroni. */
static bool may_hand_over(struct sim_world *w, uint32_t primary)
{
    const struct node *n = &nodes(w)[node_of(w, primary)];

    if (n->standby != CAU_STANDBY_OURS || n->force_stop || n->drained_by == NONE ||
        sim_service_may_stop(w, n->drained_by, w->scenario->roles[primary].service)) {
        return true;
    }
    for (uint32_t i = 0; i < w->scenario->role_count; i++) {
        if (may_race(w, i) && sim_world_instance(w, i).in_sync == SIM_SYNC_SHOWN) {
            return true;
        }
    }
    return false;
}

bool sim_patroni_is_switching(const struct sim_world *w)
{
    uint32_t leader = w->patroni.leader;

    return leader != NONE && roles(w)[leader].phase != REPLICA_PROMOTED;
}

void sim_patroni_change_primary(struct sim_world *w)
{
    uint32_t leader = w->patroni.leader;

    if (leader != NONE && roles(w)[leader].phase != REPLICA_UNPROMOTED) {
        roles(w)[leader].yields = false;
        for (uint32_t i = 0; i < w->scenario->role_count; i++) {
            roles(w)[leader].yields |= i != leader && is_returning(w, i);
        }
        if (may_hand_over(w, leader)) {
            sim_promotion_demote(w, leader);
        }
        return;
    }
    uint32_t next = leader != NONE ? leader : find_winner(w);

    if (next != NONE && may_race(w, next)) {
        sim_promotion_begin(w, next, REPLICA_PROMOTING);
    }
}
