/* Describes the simulated replicas to core/services/copies.h, and writes the bans that the
 * core asks for [SPEC 9.24, 9.25]. Each replica stands for the copy on the node where it began. */
#include "sim/world/truth.h"

/* Returns a coordinator's records of a service, in the order of its roles. */
static struct cau_copy_record *records_of(const struct sim_world *w, uint32_t coordinator,
                                          uint32_t service)
{
    return copy_records(w) + (size_t)coordinator * w->copy_count + services(w)[service].first_copy;
}

static struct cau_succession *succession_of(const struct sim_world *w, uint32_t coordinator,
                                            uint32_t service)
{
    return successions(w) + (size_t)coordinator * w->database_count +
           services(w)[service].succession;
}

/* Returns the first service from that one on that has replicas, or the number of services. */
static uint32_t next_service(const struct sim_world *w, uint32_t service)
{
    uint32_t all = w->scenario->service_count;

    while ((service = sim_set_next(promotable(w), all, service)) < all &&
           !w->scenario->services[service].promotable) {
        service++;
    }
    return service;
}

/* Returns the position among the service's roles of the one that began on the node, or NONE. */
static uint32_t position_on(const struct sim_world *w, uint32_t service, uint32_t node)
{
    const struct scenario_service *s = &w->scenario->services[service];

    for (uint32_t i = 0; i < s->role_count; i++) {
        if (w->scenario->roles[s->roles[i]].node == node) {
            return i;
        }
    }
    return NONE;
}

void sim_copies_init(struct sim_world *w)
{
    uint32_t count = 0, databases = 0;

    for (uint32_t i = 0; i < w->scenario->role_count; i++) {
        const struct scenario_role *role = &w->scenario->roles[i];

        w->has_hazards |= role->unmeasured || role->in_bundle || role->starts_alone;
    }
    for (uint32_t i = 0; (i = next_service(w, i)) < w->scenario->service_count; i++) {
        services(w)[i].first_copy = count;
        services(w)[i].succession = databases++;
        count += w->scenario->services[i].role_count;
    }
}

/* ---- bans ---- */

bool sim_copy_is_banned(const struct sim_world *w, uint32_t service, uint32_t node)
{
    uint32_t position = position_on(w, service, node);

    return position != NONE &&
           roles(w)[w->scenario->services[service].roles[position]].ban == CAU_BAN_INSTANCE;
}

bool sim_node_has_copy(const struct sim_world *w, uint32_t node)
{
    for (uint32_t i = 0; (i = next_service(w, i)) < w->scenario->service_count; i++) {
        if (position_on(w, i, node) != NONE) {
            return true;
        }
    }
    return false;
}

void sim_copy_set_ban(struct sim_world *w, uint32_t role, enum cau_ban ban)
{
    uint32_t node = w->scenario->roles[role].node;
    struct role *r = &roles(w)[role];

    nodes(w)[node].banned_copies -= r->ban == CAU_BAN_INSTANCE;
    nodes(w)[node].banned_copies += ban == CAU_BAN_INSTANCE;
    if (sim_is_patroni(w) && r->phase == REPLICA_UNPROMOTED && cau_ban_is_in_force(r->ban) &&
        !cau_ban_is_in_force(ban)) {
        r->scored = false; /* until Patroni's next cycle has read the tag */
        services(w)[w->scenario->roles[role].service].replicas_current = false;
    }
    r->ban = (uint8_t)ban;
    r->has_lifter &= cau_ban_is_in_force(r->ban);
    r->primary_changed &= cau_ban_is_in_force(r->ban);
    r->outranks &= ban != CAU_BAN_NONE || r->counted == 0; /* its monitor has run by now */
    sim_service_recount(w, role);
    sim_set_add(restless(w), role);
    sim_roles_disturb(w, node);
    sim_touch(w, node);
}

bool sim_can_mark_node(const struct sim_world *w, uint32_t coordinator, uint32_t node)
{
    return !sim_is_patroni(w) ||
           (nodes(w)[node].power == SIM_ON && sim_connected_place(w, coordinator, node));
}

void sim_ban_arrives(struct sim_world *w, uint32_t op)
{
    const struct op *o = &ops(w)[op];

    if (sim_store_stale(w, o)) {
        sim_op_finish(w, op, CAU_RC_STALE);
        return;
    }
    if (!sim_can_mark_node(w, o->coordinator, o->node)) {
        sim_op_finish(w, op, CAU_RC_FAILED);
        return;
    }
    for (uint32_t i = 0; (i = next_service(w, i)) < w->scenario->service_count; i++) {
        const struct scenario_service *s = &w->scenario->services[i];

        if (s->id == o->target) {
            sim_copy_set_ban(w, s->roles[position_on(w, i, o->node)], (enum cau_ban)o->mode);
        }
    }
    sim_store_count_write(w, o);
    sim_op_finish(w, op, CAU_RC_OK);
}

/* ---- records ---- */

/* Is the copy down or out of reach, although the cluster has not missed it yet? */
static bool is_silent(const struct sim_world *w, uint32_t observer, uint32_t role)
{
    uint32_t node = role != NONE ? roles(w)[role].node : NONE;

    return node != NONE && !(nodes(w)[node].running && sim_connected(w, observer, node));
}

/* Pacemaker lists a primary as promoted until its demotion has ended. */
static bool is_demoting(const struct role *r)
{
    return r->counted != 0 && r->phase == REPLICA_DEMOTING;
}

/* What all copies of a service have in common. */
struct primary_facts {
    bool is_silent;
    bool is_demoting;
};

static struct primary_facts describe_primary(const struct sim_world *w, uint32_t observer,
                                             const struct scenario_service *service)
{
    struct primary_facts facts = {.is_silent =
                                      is_silent(w, observer, sim_find_primary(w, service))};

    for (uint32_t i = 0; i < service->role_count; i++) {
        facts.is_demoting |= is_demoting(&roles(w)[service->roles[i]]);
    }
    return facts;
}

static struct cau_copy describe_copy(struct sim_world *w, uint32_t observer, uint32_t role,
                                     const struct primary_facts *primary)
{
    const struct role *r = &roles(w)[role];
    uint32_t node = r->node != NONE ? r->node : w->scenario->roles[role].node;
    const struct node *n = &nodes(w)[node];
    bool online = sim_part(w, node) == sim_part(w, observer) && n->fence_state != FENCE_RUNNING &&
                  !sim_node_is_unclean(w, node);
    bool suspended = n->standby == CAU_STANDBY_OURS;
    bool in_service = online && n->standby == CAU_STANDBY_NO;
    uint8_t instance = r->counted != 0 ? r->instance : 0;

    if (is_demoting(r)) {
        instance |= CAU_INSTANCE_PROMOTED;
    } else if (w->scenario->roles[role].probed && r->counted != 0 && !r->in_sync &&
               primary->is_demoting) {
        instance |= CAU_INSTANCE_BEHIND;
    }
    bool is_fenced = n->left_clean && !n->running;
    if (r->state == SIM_ROLE_LOST && r->lost_as_primary && !is_fenced) { /* it is still listed */
        instance = CAU_INSTANCE_RUNNING | CAU_INSTANCE_PROMOTED;
        online = false;
    }
    if (w->scenario->roles[role].probed && r->counted != 0 && r->phase != REPLICA_PROMOTED &&
        (primary->is_silent || is_silent(w, observer, role))) {
        instance |= CAU_INSTANCE_BEHIND | CAU_INSTANCE_UNANSWERED;
    }
    const struct scenario_role *s = &w->scenario->roles[role];
    bool is_behind = (instance & CAU_INSTANCE_BEHIND) != 0;
    bool is_prevented = !in_service || sim_fail_count(w, s->service, node) > 0;

    return (struct cau_copy){
        .rank = instance & CAU_INSTANCE_SCORED ? cau_replica_rank(s->score) : 0,
        .term = r->term,
        .follows = r->follows,
        .follows_shutdown = r->follows_shutdown,
        .is_synchronous =
            r->counted != 0 &&
            (sim_is_patroni(w) ? r->is_synchronous && scenario_replica_lag(w->scenario, s) == 0
                               : s->lag == 0 && r->in_sync),
        .instance = instance,
        .ban = r->ban,
        .in_sync = s->probed && !is_behind ? CAU_FACT_GOOD : CAU_FACT_UNKNOWN,
        .online = online,
        .in_service = in_service,
        .suspended = suspended,
        .drained = suspended && !n->maintenance,
        .is_dormant = r->counted == 0 && (suspended ? r->ran_at_drain : is_prevented),
        .is_excluded = sim_is_banned(w, s->service, node),
        .is_replica_only = s->score < 0,
        .hold = suspended ? r->hold : CAU_HOLD_NONE,
        .is_planned = r->node != NONE,
        .primary_changed = r->primary_changed,
        .failed_as_primary = r->failed_as_primary,
        .will_be_demoted = is_demoting(r) ||
                           (r->phase == REPLICA_PROMOTED &&
                            sim_primary_node(w, w->scenario->roles[role].service, node) != node)};
}

struct cau_copy sim_copy_describe_locally(struct sim_world *w, uint32_t role)
{
    return describe_copy(w, roles(w)[role].node, role, &(struct primary_facts){});
}

/* Fills the world's scratch list of copies, and the service's row. */
static struct cau_copies describe_service(struct sim_world *w, uint32_t coordinator,
                                          uint32_t observer, uint32_t service,
                                          struct cau_service *ret_row)
{
    const struct scenario_service *s = &w->scenario->services[service];
    struct primary_facts primary = describe_primary(w, observer, s);

    for (uint32_t i = 0; i < s->role_count; i++) {
        copies(w)[i] = describe_copy(w, observer, s->roles[i], &primary);
    }
    sim_baseline_describe(w, coordinator, service, ret_row);
    return (struct cau_copies){ret_row, copies(w), s->role_count};
}

void sim_copies_drain(struct sim_world *w, const struct op *o)
{
    for (uint32_t i = 0; (i = next_service(w, i)) < w->scenario->service_count; i++) {
        const struct scenario_service *s = &w->scenario->services[i];
        uint32_t drained = position_on(w, i, o->node);
        struct cau_service row;

        for (uint32_t k = 0; k < s->role_count; k++) { /* it may have moved to a spare node */
            drained = roles(w)[s->roles[k]].node == o->node ? k : drained;
        }
        if (drained == NONE) {
            continue;
        }
        const struct cau_copies all = describe_service(w, o->coordinator, o->contact, i, &row);

        roles(w)[s->roles[drained]].ran_at_drain = roles(w)[s->roles[drained]].counted != 0;
        roles(w)[s->roles[drained]].hold =
            (uint8_t)(sim_service_exists(w, i) ? cau_drain_holds_copy(&all, drained)
                                               : CAU_HOLD_WITHOUT_PRIMARY);
        for (uint32_t k = 0; o->bans_copies && k < s->role_count; k++) {
            if (cau_drain_bans_copy(&all, drained, k, false) &&
                sim_can_mark_node(w, o->coordinator, w->scenario->roles[s->roles[k]].node)) {
                sim_copy_set_ban(w, s->roles[k], CAU_BAN_PROMOTION);
            }
        }
    }
}

/* Updates the record of the primary. It begins anew while no run has the lock. */
static void update_succession(struct sim_world *w, uint32_t coordinator, uint32_t service,
                              const struct cau_copies *all, bool is_free)
{
    const struct scenario_service *s = &w->scenario->services[service];
    struct cau_succession *succession = succession_of(w, coordinator, service);
    const struct cau_succession before = *succession;

    if (is_free) {
        *succession = (struct cau_succession){};
    } else if (!succession->primary.is_recorded) {
        succession->primary = services(w)[service].stored_primary;
    }
    cau_succession_update(succession, all, sim_world_clock(w, coordinator, w->now));
    for (uint32_t i = 0; i < s->role_count && (before.successor != succession->successor ||
                                               before.is_unproven != succession->is_unproven);
         i++) {
        sim_touch_for(w, coordinator, w->scenario->roles[s->roles[i]].node);
    }
    coords(w)[coordinator].has_copy_facts |= succession->successor != 0;
}

static void update_service(struct sim_world *w, uint32_t coordinator, uint32_t observer,
                           uint32_t service)
{
    const struct scenario_service *s = &w->scenario->services[service];
    const struct replica *store = sim_store_at(w, observer);
    struct cau_copy_record *records = records_of(w, coordinator, service),
                           *before = earlier_records(w);
    struct cau_service row;
    const struct cau_copies all = describe_service(w, coordinator, observer, service, &row);
    bool is_free = sim_quorate(w, observer) && store->lock.phase == CAU_LOCK_FREE;

    update_succession(w, coordinator, service, &all, is_free);
    memcpy(before, records, s->role_count * sizeof *records);
    if (is_free) { /* no run, or it rests */
        memset(records, 0, s->role_count * sizeof *records);
    } else if (sim_quorate(w, observer)) {
        cau_copies_update(records, &all, sim_world_clock(w, coordinator, w->now));
    }
    for (uint32_t i = 0; i < s->role_count; i++) {
        if (memcmp(&records[i], &before[i], sizeof *before) != 0) {
            sim_touch_for(w, coordinator, w->scenario->roles[s->roles[i]].node);
        }
        coords(w)[coordinator].has_copy_facts |=
            records[i].state == CAU_COPY_OUTDATED || records[i].ban_is_due;
    }
    if (store->mark != 0 && store->mark == coords(w)[coordinator].lock_mark &&
        w->scenario->coordinators[coordinator].options.policy.recover_limit_ms > 0) {
        sim_lifters_start(w, coordinator, service);
    }
}

void sim_copies_update(struct sim_world *w, uint32_t coordinator, uint32_t observer)
{
    bool has_quorum = observer != NONE && sim_quorate(w, observer);

    if (w->copy_count == 0 || coords(w)[coordinator].is_rival) {
        return;
    }
    coords(w)[coordinator].has_copy_facts &= observer == NONE;
    for (uint32_t i = 0; (i = next_service(w, i)) < w->scenario->service_count; i++) {
        cau_succession_set_sight(succession_of(w, coordinator, i), has_quorum,
                                 sim_world_clock(w, coordinator, w->now));
        if (observer != NONE) {
            update_service(w, coordinator, observer, i);
        }
        if (has_quorum) {
            continue;
        }
        for (uint32_t k = 0; k < w->scenario->services[i].role_count; k++) {
            cau_copy_lose_sight(&records_of(w, coordinator, i)[k],
                                sim_world_clock(w, coordinator, w->now));
        }
    }
}

void sim_copies_lock_written(struct sim_world *w, const struct op *o)
{
    for (uint32_t i = 0; (i = next_service(w, i)) < w->scenario->service_count; i++) {
        services(w)[i].stored_primary = o->want.phase != CAU_LOCK_FREE
                                            ? succession_of(w, o->coordinator, i)->primary
                                            : (struct cau_primary){};
    }
}

void sim_copies_facts(const struct sim_world *w, uint32_t coordinator, struct cau_node_facts *facts)
{
    for (uint32_t i = 0; (i = next_service(w, i)) < w->scenario->service_count; i++) {
        const struct cau_succession *succession = succession_of(w, coordinator, i);
        uint32_t position = position_on(w, i, facts->node), id = w->scenario->services[i].id;

        if (position == NONE) {
            continue;
        }
        cau_facts_add_copy(facts, id, &records_of(w, coordinator, i)[position]);
        if (cau_succession_subject(succession) == position + 1) {
            cau_facts_add_succession(facts, id, succession);
        }
    }
}

void sim_hazard_facts(struct sim_world *w, uint32_t coordinator, struct cau_node_facts *facts)
{
    for (uint32_t i = nodes(w)[facts->node].first_role; i != NONE; i = roles(w)[i].next) {
        struct cau_service row;

        sim_baseline_describe(w, coordinator, w->scenario->roles[i].service, &row);
        if (cau_service_hazard(&row, roles(w)[i].instance) != CAU_HAZARD_NONE) {
            facts->unprotected = row.id;
        }
    }
}
