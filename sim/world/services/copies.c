/* Describes the simulated replicas to core/services/copies.h, and writes and lifts the bans that it
 * asks for [SPEC 9.24]. Each replica stands for the copy on the node where it began. */
#include "sim/world/truth.h"

/* Returns a coordinator's records of a service, in the order of its roles. */
static struct cau_copy_record *records_of(const struct sim_world *w, uint32_t coordinator,
                                          uint32_t service)
{
    return copy_records(w) + (size_t)coordinator * w->copy_count + services(w)[service].first_copy;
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
    uint32_t count = 0;

    for (uint32_t i = 0; (i = next_service(w, i)) < w->scenario->service_count; i++) {
        services(w)[i].first_copy = count;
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

void sim_copy_set_ban(struct sim_world *w, uint32_t role, enum cau_ban ban)
{
    uint32_t node = w->scenario->roles[role].node;

    nodes(w)[node].banned_copies -= roles(w)[role].ban == CAU_BAN_INSTANCE;
    nodes(w)[node].banned_copies += ban == CAU_BAN_INSTANCE;
    roles(w)[role].ban = (uint8_t)ban;
    sim_roles_disturb(w, node);
    sim_touch(w, node);
}

/* ---- records ---- */

/* Is the copy down or out of reach, although the cluster has not missed it yet? */
static bool is_silent(const struct sim_world *w, uint32_t coordinator, uint32_t role)
{
    uint32_t node = role != NONE ? roles(w)[role].node : NONE;

    return node != NONE && !(nodes(w)[node].running && sim_connected_place(w, coordinator, node));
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

static struct primary_facts describe_primary(const struct sim_world *w, uint32_t coordinator,
                                             const struct scenario_service *service)
{
    struct primary_facts facts = {.is_silent =
                                      is_silent(w, coordinator, sim_find_primary(w, service))};

    for (uint32_t i = 0; i < service->role_count; i++) {
        facts.is_demoting |= is_demoting(&roles(w)[service->roles[i]]);
    }
    return facts;
}

static bool has_left_while_held(const struct sim_world *w, uint32_t role)
{
    const struct scenario_service *s = &w->scenario->services[w->scenario->roles[role].service];

    for (uint32_t i = 0; i < s->role_count; i++) {
        if (roles(w)[s->roles[i]].hold_lapsed && roles(w)[s->roles[i]].held_primary == role) {
            return true;
        }
    }
    return false;
}

static struct cau_copy describe_copy(struct sim_world *w, uint32_t coordinator, uint32_t observer,
                                     uint32_t role, const struct primary_facts *primary)
{
    const struct role *r = &roles(w)[role];
    uint32_t node = r->node != NONE ? r->node : w->scenario->roles[role].node;
    const struct node *n = &nodes(w)[node];
    bool online = sim_part(w, node) == sim_part(w, observer) && n->fence_state != FENCE_RUNNING &&
                  !sim_node_is_unclean(w, node);
    bool suspended = n->standby == CAU_STANDBY_OURS,
         noted = sim_baseline_exists(w, coordinator, node);
    uint8_t instance = r->counted != 0 ? r->instance : 0;

    if (is_demoting(r)) {
        instance |= CAU_INSTANCE_PROMOTED;
    } else if (w->scenario->roles[role].probed && r->counted != 0 && !r->in_sync &&
               primary->is_demoting) {
        instance |= CAU_INSTANCE_BEHIND;
    }
    if (r->state == SIM_ROLE_LOST && r->lost_as_primary) { /* listed until its node is fenced */
        instance = CAU_INSTANCE_RUNNING | CAU_INSTANCE_PROMOTED;
        online = false;
    }
    if (w->scenario->roles[role].probed && r->counted != 0 && r->phase != REPLICA_PROMOTED &&
        (primary->is_silent || is_silent(w, coordinator, role))) {
        instance |= CAU_INSTANCE_BEHIND | CAU_INSTANCE_UNANSWERED;
    }
    return (struct cau_copy){
        .instance = instance,
        .ban = r->ban,
        .online = online,
        .in_service = online && n->standby == CAU_STANDBY_NO,
        .suspended = suspended,
        .drained = suspended && !n->maintenance,
        .noted = noted,
        .has_hold = r->has_hold,
        .unconfirmed = r->hold_unconfirmed,
        .left_while_held = has_left_while_held(w, role),
        .note = noted ? r->copy_note : CAU_COPY_LEFT_BEHIND,
        .failed_as_primary = r->failed_as_primary,
        .will_be_demoted =
            is_demoting(r) || (r->phase == REPLICA_PROMOTED &&
                               sim_primary_node(w, w->scenario->roles[role].service, node) != node),
        .strands_follower =
            (instance & CAU_INSTANCE_PROMOTED) && sim_promotion_strands_follower(w, role)};
}

/* A later run, which has erased the replica's note, releases its hold once it has caught up. */
static bool is_hold_obsolete(const struct sim_world *w, uint32_t role)
{
    const struct scenario_role *s = &w->scenario->roles[role];
    const struct role *r = &roles(w)[role];
    enum cau_fact measured = r->instance & CAU_INSTANCE_BEHIND ? CAU_FACT_BAD : CAU_FACT_GOOD;

    return nodes(w)[s->node].noted_at == 0 &&
           cau_hold_is_obsolete(r->instance, s->probed ? measured : CAU_FACT_UNKNOWN, s->probed);
}

/* Returns whether the replica has a hold that is obsolete, or whose primary has moved. */
static bool is_hold_void(const struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];
    uint32_t primary =
        sim_find_primary(w, &w->scenario->services[w->scenario->roles[role].service]);

    return r->has_hold && primary != NONE &&
           (primary == role || is_hold_obsolete(w, role) ||
            (r->held_primary != primary &&
             nodes(w)[roles(w)[primary].node].standby == CAU_STANDBY_NO));
}

static bool can_hold(const struct sim_world *w, uint32_t coordinator, uint32_t role,
                     const struct cau_service *row)
{
    const struct scenario_role *s = &w->scenario->roles[role];
    const struct cau_service_note *note = sim_baseline_note(w, coordinator, s->service, s->node);

    return cau_hold_is_needed(row, note != NULL ? note : &(struct cau_service_note){0}, true);
}

/* Fills the world's scratch list of copies, and the service's row. */
static void describe_service(struct sim_world *w, uint32_t coordinator, uint32_t observer,
                             uint32_t service, struct cau_service *ret_row)
{
    const struct scenario_service *s = &w->scenario->services[service];
    struct primary_facts primary = describe_primary(w, coordinator, s);

    for (uint32_t i = 0; i < s->role_count; i++) {
        copies(w)[i] = describe_copy(w, coordinator, observer, s->roles[i], &primary);
    }
    sim_baseline_describe(w, coordinator, service, ret_row);
}

static void check_promotion(struct sim_world *w, uint32_t coordinator, uint32_t observer,
                            uint32_t service)
{
    const struct scenario_service *s = &w->scenario->services[service];
    struct cau_copy_record *records = records_of(w, coordinator, service);
    struct cau_service row;

    describe_service(w, coordinator, observer, service, &row);
    cau_copies_check_promotion(records, copies(w), s->role_count, &row);
    for (uint32_t i = 0; i < s->role_count; i++) {
        if (records[i].promoted_outdated) {
            coords(w)[coordinator].has_copy_facts = true;
            sim_touch_for(w, coordinator, w->scenario->roles[s->roles[i]].node);
        }
    }
}

static void update_service(struct sim_world *w, uint32_t coordinator, uint32_t observer,
                           uint32_t service)
{
    const struct scenario_service *s = &w->scenario->services[service];
    struct cau_copy_record *records = records_of(w, coordinator, service),
                           *before = earlier_records(w);
    struct coord *c = &coords(w)[coordinator];
    bool may_write =
        sim_store_at(w, observer)->mark == c->lock_mark && !sim_ring_broken(w, observer);
    struct cau_service row;

    memcpy(before, records, s->role_count * sizeof *records);
    describe_service(w, coordinator, observer, service, &row);
    cau_copies_update(records, copies(w), s->role_count, &row, sim_store_omits_loss(w, observer),
                      sim_world_clock(w, coordinator, w->now));
    for (uint32_t i = 0; i < s->role_count; i++) {
        if (may_write && records[i].is_confirmed) {
            roles(w)[s->roles[i]].hold_unconfirmed = roles(w)[s->roles[i]].hold_lapsed = false;
        }
        if (may_write && !records[i].keeps_hold &&
            (is_hold_void(w, s->roles[i]) || records[i].hold_is_stale)) {
            sim_hold_delete(w, s->roles[i]);
        }
        if (may_write && records[i].lacks_hold && can_hold(w, coordinator, s->roles[i], &row)) {
            sim_hold_primary(w, s->roles[i]);
        }
        if (may_write && records[i].ban != copies(w)[i].ban) {
            if (records[i].needs_hold) {
                sim_hold_primary(w, s->roles[i]);
            }
            sim_copy_set_ban(w, s->roles[i], (enum cau_ban)records[i].ban);
        }
        if (memcmp(&records[i], &before[i], sizeof *before) != 0) {
            sim_touch_for(w, coordinator, w->scenario->roles[s->roles[i]].node);
        }
        c->has_copy_facts |= records[i].awaits_primary || records[i].promoted_outdated ||
                             records[i].promotion_waits || records[i].is_held;
    }
}

void sim_copies_update(struct sim_world *w, uint32_t coordinator, uint32_t observer)
{
    struct cau_copy_record *records = copy_records(w) + (size_t)coordinator * w->copy_count;

    if (w->copy_count == 0 || coords(w)[coordinator].is_rival) {
        return;
    }
    if (observer == NONE || !sim_quorate(w, observer)) {
        for (uint32_t i = 0;
             observer != NONE && (i = next_service(w, i)) < w->scenario->service_count; i++) {
            check_promotion(w, coordinator, observer, i);
        }
        for (uint32_t i = 0; i < w->copy_count; i++) {
            cau_copy_lose_sight(&records[i], observer != NONE);
        }
        return;
    }
    if (sim_store_at(w, observer)->lock.phase == CAU_LOCK_FREE) { /* no run, or it rests */
        memset(records, 0, w->copy_count * sizeof *records);
        for (uint32_t n = 0; coords(w)[coordinator].has_copy_facts && n < w->scenario->node_count;
             n++) {
            sim_touch_for(w, coordinator, n);
        }
        coords(w)[coordinator].has_copy_facts = false;
        return;
    }
    coords(w)[coordinator].has_copy_facts = false;
    for (uint32_t i = 0; (i = next_service(w, i)) < w->scenario->service_count; i++) {
        update_service(w, coordinator, observer, i);
    }
}

const struct cau_copy_record *sim_copy_record(const struct sim_world *w, uint32_t coordinator,
                                              uint32_t role)
{
    const struct scenario_role *s = &w->scenario->roles[role];

    return &records_of(w, coordinator, s->service)[position_on(w, s->service, s->node)];
}

bool sim_copies_rely_on_primary(const struct sim_world *w, uint32_t coordinator, uint32_t node)
{
    for (uint32_t i = 0; (i = next_service(w, i)) < w->scenario->service_count; i++) {
        const struct cau_copy_record *records = records_of(w, coordinator, i);
        uint32_t position = position_on(w, i, node);

        if (position != NONE && records[position].state == CAU_COPY_OUTDATED &&
            !records[position].awaits_primary) {
            return true;
        }
    }
    return false;
}

void sim_copies_note(struct sim_world *w, uint32_t coordinator, uint32_t node)
{
    for (uint32_t i = 0; (i = next_service(w, i)) < w->scenario->service_count; i++) {
        uint32_t position = position_on(w, i, node);
        struct cau_service row;

        if (position != NONE) {
            sim_baseline_describe(w, coordinator, i, &row);
            roles(w)[w->scenario->services[i].roles[position]].copy_note =
                (uint8_t)cau_copy_note_of(&records_of(w, coordinator, i)[position], &row,
                                          sim_baseline_instance(w, i, node));
        }
    }
}

void sim_copies_facts(const struct sim_world *w, uint32_t coordinator, struct cau_node_facts *facts)
{
    for (uint32_t i = 0; (i = next_service(w, i)) < w->scenario->service_count; i++) {
        uint32_t position = position_on(w, i, facts->node);

        if (position != NONE) {
            cau_facts_add_copy(facts, w->scenario->services[i].id,
                               &records_of(w, coordinator, i)[position]);
        }
    }
}
