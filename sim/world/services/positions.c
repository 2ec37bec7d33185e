/* What each replica has of its primary's writes, and which promotions lose some.
 *
 * A replica is at one of three positions. It is outdated, or in sync but behind by its usual lag,
 * or it has the primary's last write. Only a live primary advances it. An asynchronous replica
 * reaches the last position when its primary is demoted in an orderly way. A run can prove that if
 * it has stopped the writes first, or if the database's shutdown leaves a record [SPEC 9.27]. */
#include "core/services/agents.h"
#include "sim/world/truth.h"

static const struct scenario_service *service_of(const struct sim_world *w, uint32_t role)
{
    return &w->scenario->services[w->scenario->roles[role].service];
}

static bool is_linked(const struct sim_world *w, uint32_t primary, uint32_t replica)
{
    uint32_t from = roles(w)[primary].node, to = roles(w)[replica].node;

    return to != NONE && nodes(w)[from].running && nodes(w)[to].running &&
           sim_connected(w, from, to);
}

bool sim_replica_is_fed(const struct sim_world *w, uint32_t role)
{
    const struct scenario_service *service = service_of(w, role);
    bool is_fed = service->promoted_count == 0;

    for (uint32_t i = 0; !is_fed && i < service->role_count; i++) {
        is_fed = (roles(w)[service->roles[i]].counted & COUNTS_PROMOTED) &&
                 is_linked(w, service->roles[i], role);
    }
    return is_fed;
}

void sim_replication_disturb(struct sim_world *w)
{
    uint32_t all = w->scenario->service_count;

    for (uint32_t i = 0; w->has_replicas && (i = sim_set_next(promotable(w), all, i)) < all; i++) {
        services(w)[i].replicas_current = false;
        w->roles_dirty = true;
    }
}

/* Returns whether Caucus, and not another tool, asks for the replica's promotion by a failback. */
static bool is_failed_back(const struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];

    return r->node != NONE && nodes(w)[r->node].drained_by != NONE &&
           (r->go_home || (r->away_from == r->node && nodes(w)[r->node].failback));
}

static bool is_measured(const struct sim_world *w, const struct scenario_service *service)
{
    bool is_probed = false;

    for (uint32_t i = 0; i < service->role_count; i++) {
        if (w->scenario->roles[service->roles[i]].unmeasured) {
            return false;
        }
        is_probed |= w->scenario->roles[service->roles[i]].probed;
    }
    return is_probed;
}

/* Returns whether Caucus has stopped the writes of this primary, in order to move it. */
static bool is_paused(const struct sim_world *w, uint32_t primary)
{
    const struct scenario_service *service = service_of(w, primary);
    const struct role *r = &roles(w)[primary];

    if (!is_measured(w, service) || (service->protection & CAU_PROTECT_SHUTDOWN) ||
        (r->phase != REPLICA_PROMOTED && r->phase != REPLICA_DEMOTING)) {
        return false;
    }
    const struct node *n = &nodes(w)[r->node];
    bool is_moved = n->standby == CAU_STANDBY_OURS && !n->maintenance && n->drained_by != NONE;

    is_moved |= w->follows_lift && r->phase == REPLICA_DEMOTING;

    for (uint32_t i = 0; i < service->role_count && (r->yields || r->phase == REPLICA_DEMOTING);
         i++) {
        is_moved |= is_failed_back(w, service->roles[i]);
    }
    return is_moved;
}

bool sim_writes_wait_for(const struct sim_world *w, uint32_t role)
{
    const struct scenario_service *service = service_of(w, role);
    bool waits = w->scenario->roles[role].lag == 0;

    for (uint32_t i = 0; i < service->role_count; i++) {
        waits |= is_paused(w, service->roles[i]);
    }
    return waits;
}

void sim_positions_demote(struct sim_world *w, uint32_t role)
{
    const struct scenario_service *service = service_of(w, role);
    const struct role *primary = &roles(w)[role];
    bool was_paused = is_paused(w, role);

    for (uint32_t i = 0; !primary->failed && !primary->hung && i < service->role_count; i++) {
        struct role *r = &roles(w)[service->roles[i]];

        if (r != primary && r->state == SIM_ROLE_RUNNING && r->in_sync &&
            is_linked(w, role, service->roles[i])) {
            r->trails = false;
            r->follows_shutdown = (service->protection & CAU_PROTECT_SHUTDOWN) != 0;
            r->follows = was_paused || r->follows_shutdown ? primary->term : 0;
        }
    }
}

/* Returns whether another primary runs that has all writes. Beside it, no promotion loses any. */
static bool has_other_primary(const struct sim_world *w, uint32_t role)
{
    const struct scenario_service *service = service_of(w, role);

    for (uint32_t i = 0; i < service->role_count; i++) {
        const struct role *r = &roles(w)[service->roles[i]];

        if (service->roles[i] != role && r->in_sync &&
            (r->phase == REPLICA_PROMOTED || r->phase == REPLICA_PROMOTING)) {
            return true;
        }
    }
    return false;
}

void sim_positions_promote(struct sim_world *w, uint32_t role)
{
    const struct scenario_service *service = service_of(w, role);
    struct service *state = &services(w)[w->scenario->roles[role].service];
    struct role *primary = &roles(w)[role];
    bool can_lose = primary->phase == REPLICA_PROMOTING && !w->scenario->roles[role].stateless;
    bool is_alone = !has_other_primary(w, role);
    bool is_outdated = primary->skipped_writes || (is_alone && !primary->in_sync);

    primary->promoted_lagging |= can_lose && is_outdated;
    state->losses += can_lose && (is_outdated || (is_alone && primary->trails));
    primary->term = ++state->terms;
    primary->trails = false;
    for (uint32_t i = 0; i < service->role_count; i++) {
        struct role *r = &roles(w)[service->roles[i]];

        if (r != primary && r->phase != REPLICA_PROMOTED) {
            r->trails =
                service->promoted_count == 1 &&
                scenario_replica_lag(w->scenario, &w->scenario->roles[service->roles[i]]) > 0;
            r->follows_shutdown = false;
        }
    }
}
