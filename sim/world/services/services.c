/* How many instances of each service run, are promoted, and could be.
 * The counts follow each change of a role, so that nothing is counted anew for a view. */
#include "sim/world/truth.h"

static uint8_t counts_as(const struct role *r, const struct scenario_role *s)
{
    const uint8_t serves = COUNTS_RUNNING | COUNTS_READY | COUNTS_CURRENT;

    if ((r->state != SIM_ROLE_RUNNING && r->state != SIM_ROLE_MIGRATING) || r->broken_off) {
        return 0;
    }
    if (s->promotable ? r->phase == REPLICA_PROMOTED : s->promoted) {
        return serves | COUNTS_PROMOTED;
    }
    if (!s->promotable) {
        return r->in_sync || !scenario_role_replicates(s) ? serves : COUNTS_RUNNING;
    }
    if (s->score < 0) {
        return r->in_sync ? COUNTS_RUNNING | COUNTS_SYNCED_ONLY : COUNTS_RUNNING;
    }
    /* Where the score comes only with an election, nothing but the probe tells readiness. */
    bool ready = s->elects_late ? s->probed && r->in_sync : r->scored && (r->in_sync || !s->probed);

    return (uint8_t)(COUNTS_RUNNING | (ready && r->phase != REPLICA_PROMOTING ? COUNTS_READY : 0) |
                     (r->in_sync ? COUNTS_CURRENT : 0));
}

static uint32_t change(uint8_t before, uint8_t now, uint8_t bit)
{
    return (uint32_t)((now & bit) != 0) - (uint32_t)((before & bit) != 0);
}

static uint32_t count_serving(const struct sim_world *w, uint32_t service)
{
    const struct scenario_service *s = &w->scenario->services[service];
    uint32_t count = 0;

    for (uint32_t i = 0; i < s->role_count; i++) {
        count += (roles(w)[s->roles[i]].counted & (COUNTS_CURRENT | COUNTS_SYNCED_ONLY)) != 0;
    }
    return count;
}

bool sim_service_has_minimum(const struct sim_world *w, uint32_t service)
{
    uint32_t minimum = services(w)[service].minimum;

    return minimum <= 1 || count_serving(w, service) >= minimum;
}

static enum cau_fact measure_replica(const struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];
    bool query_fails = r->node != NONE && r->phase != REPLICA_PROMOTED &&
                       sim_is_impaired(w, r->node, IMPAIRED_REPLICATION_QUERY);

    if (!w->scenario->roles[role].probed || query_fails) {
        return CAU_FACT_UNKNOWN;
    }
    return r->in_sync ? CAU_FACT_GOOD : CAU_FACT_BAD;
}

/* Keeps what the guard can see of an instance up to date. */
static void update_instance(struct sim_world *w, uint32_t role, uint8_t counted)
{
    struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];
    enum cau_fact in_sync = measure_replica(w, role);
    /* Without a primary, there is nothing to compare a replica with. */
    bool behind = cau_fact_blocks(in_sync, s->probed) && sim_replica_has_source(w, s->service);
    uint8_t instance =
        (uint8_t)((counted & COUNTS_RUNNING ? CAU_INSTANCE_RUNNING : 0) |
                  (counted & COUNTS_PROMOTED ? CAU_INSTANCE_PROMOTED : 0) |
                  (counted != 0 && r->scored && s->score >= 0 ? CAU_INSTANCE_SCORED : 0) |
                  (behind ? CAU_INSTANCE_BEHIND : 0) |
                  (counted != 0 && cau_ban_is_in_force(r->ban) ? CAU_INSTANCE_BANNED : 0) |
                  (behind && in_sync == CAU_FACT_UNKNOWN ? CAU_INSTANCE_UNANSWERED : 0));

    if (instance != r->instance || (counted != 0 && r->node != r->instance_node)) {
        r->instance = instance;
        r->instance_node = r->node;
        described(w)[services(w)[s->service].row].current = false;
        sim_baseline_touch(w, s->service);
    }
}

/* Without a probe, a promotion score is the only evidence. */
static enum sim_sync observe_sync(const struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];

    if (r->counted & COUNTS_PROMOTED) {
        return SIM_SYNC_SHOWN;
    }
    if (s->probed && sim_replica_has_source(w, s->service)) {
        return measure_replica(w, role) == CAU_FACT_GOOD ? SIM_SYNC_SHOWN : SIM_SYNC_NOT_SHOWN;
    }
    if (s->probed || !s->promotable || s->unmeasured || s->elects_late || s->score < 0) {
        return SIM_SYNC_UNKNOWN;
    }
    return r->scored ? SIM_SYNC_SHOWN : SIM_SYNC_NOT_SHOWN;
}

struct sim_instance sim_world_instance(const struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];
    uint32_t service = w->scenario->roles[role].service;
    bool configured = w->scenario->services[service].guarded && sim_service_exists(w, service);

    if (!configured || !(r->counted & COUNTS_RUNNING)) {
        return (struct sim_instance){.configured = configured};
    }
    return (struct sim_instance){.node = r->node,
                                 .configured = true,
                                 .running = true,
                                 .promoted = (r->counted & COUNTS_PROMOTED) != 0,
                                 .in_sync = (uint8_t)observe_sync(w, role)};
}

static bool is_serving(const struct sim_world *w, uint32_t service)
{
    return sim_service_up(w, service) && sim_service_has_minimum(w, service);
}

void sim_service_update_availability(struct sim_world *w, uint32_t index)
{
    struct service *service = &services(w)[index];
    bool was_available = service->available;

    w->services_available -= service->available;
    service->available =
        w->scenario->services[index].guarded && (service->absent || is_serving(w, index));
    w->services_available += service->available;
    if (was_available && !service->available) {
        sim_touch_cluster(w); /* the start of a stop may change nothing else in a view */
    }
}

void sim_service_recount(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];
    struct service *service = &services(w)[s->service];
    uint8_t before = r->counted, now = counts_as(r, s);

    if (service->row != NONE) {
        update_instance(w, role, now);
    }
    if (now == before) {
        return;
    }
    bool was_up = sim_service_up(w, s->service);

    r->counted = now;
    service->replicas_current = false;
    service->now.running += change(before, now, COUNTS_RUNNING);
    service->now.promoted += change(before, now, COUNTS_PROMOTED);
    service->now.ready += change(before, now, COUNTS_READY);
    service->current += change(before, now, COUNTS_CURRENT);
    sim_service_update_availability(w, s->service);
    if (is_serving(w, s->service)) {
        service->failed = false;
    } else {
        service->failed |=
            r->failed || r->state == SIM_ROLE_LOST || nodes(w)[r->node].power != SIM_ON;
        service->down_at = was_up ? ++w->sequence : service->down_at;
    }
    if (s->promotable || !s->managed) {
        sim_touch(w, r->node); /* its replica_rank, or role_fixed */
    }
    if (service->row == NONE) {
        sim_baseline_touch(w, s->service);
    }
    sim_happen_node(w, SIM_SERVICE_CHANGED, r->node, s->service);
}

bool sim_service_may_stop(const struct sim_world *w, uint32_t coordinator, uint32_t service)
{
    const struct cau_options *options = &w->scenario->coordinators[coordinator].options;

    return options->may_stop_count > 0 &&
           scenario_service_is_named(w->scenario, service, options->may_stop,
                                     options->may_stop_count);
}

bool sim_service_elects_late(const struct sim_world *w, uint32_t coordinator, uint32_t service)
{
    const struct scenario *s = w->scenario;
    const struct cau_options *options = &s->coordinators[coordinator].options;

    return s->roles[s->services[service].roles[0]].known_to_elect_late ||
           scenario_service_is_named(s, service, options->elects_late, options->elects_late_count);
}

void sim_services_describe_outages(const struct sim_world *w, uint32_t coordinator,
                                   struct cau_view *view)
{
    const struct scenario *s = w->scenario;
    uint32_t all = s->service_count;
    uint32_t guarded =
        all > 0 ? s->services[all - 1].guarded_position + s->services[all - 1].guarded : 0;

    view->service_down = w->services_available < guarded;
    view->electing = false;
    for (uint32_t i = 0; view->service_down && (i = sim_set_next(promotable(w), all, i)) < all;
         i++) {
        view->electing |= s->services[i].guarded && !sim_service_up(w, i) &&
                          services(w)[i].now.running > 0 &&
                          sim_service_elects_late(w, coordinator, i);
    }
}
