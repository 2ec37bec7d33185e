/* Pacemaker's record of failures, and what an administrator does to resources.
 *
 * Each service has a fail count on each node. A failed monitor, promotion or demotion adds one, and
 * a failed start makes it INFINITY. At the service's migration threshold, the service must leave
 * the node. A count ends with a cleanup, with the node's cluster stack, or when the failure timeout
 * has passed since the latest failure. */
#include "sim/world/truth.h"

/* All instances of a service have the same threshold and timeout. */
static const struct scenario_role *settings_of(const struct sim_world *w, uint32_t service)
{
    return &w->scenario->roles[w->scenario->services[service].roles[0]];
}

static bool has_reached_threshold(const struct sim_world *w, uint32_t service, uint32_t node)
{
    uint32_t threshold = settings_of(w, service)->migration_threshold;

    return threshold > 0 && sim_fail_count(w, service, node) >= threshold;
}

bool sim_service_is_excluded(const struct sim_world *w, uint32_t service, uint32_t node)
{
    return !sim_service_exists(w, service) || sim_is_banned(w, service, node) ||
           has_reached_threshold(w, service, node);
}

/* Makes the scheduler look at the instances again, since the nodes that they may use changed. */
static void reschedule(struct sim_world *w, uint32_t service)
{
    const struct scenario_service *s = &w->scenario->services[service];

    for (uint32_t i = 0; i < s->role_count; i++) {
        sim_role_reconsider(w, s->roles[i]);
    }
}

/* ---- fail counts ---- */

static void set_count(struct sim_world *w, uint32_t service, uint32_t node, uint32_t count,
                      sim_nsec age)
{
    struct service_record *record = sim_record_of(w, service, node);
    sim_nsec timeout = settings_of(w, service)->failure_timeout;

    nodes(w)[node].fail_counts += record->fail_count == 0;
    record->fail_count = count < SCENARIO_INFINITY ? count : SCENARIO_INFINITY;
    record->last_failure = cau_msec_max(1, sim_core_time(w) - age / MS(1));
    sim_timer_drop(w, &record->timer_expiry);
    if (timeout > 0) {
        record->timer_expiry =
            sim_timer_put(w, sim_later(w->now, timeout - age), TIMER_EXPIRY, service, node, 0);
    }
    sim_touch(w, node);
}

static void clear_count(struct sim_world *w, uint32_t service, uint32_t node)
{
    struct service_record *record = sim_record_of(w, service, node);

    nodes(w)[node].fail_counts -= record->fail_count > 0;
    record->fail_count = 0;
    record->last_failure = 0;
    sim_timer_drop(w, &record->timer_expiry);
    sim_failures_of(w, node)[service] &= (uint8_t)~START_FAILED;
}

static void forget_service_on(struct sim_world *w, uint32_t service, uint32_t node)
{
    clear_count(w, service, node);
    nodes(w)[node].has_failures = false;
    for (uint32_t i = 0; i < w->scenario->service_count; i++) {
        nodes(w)[node].has_failures |= (sim_failures_of(w, node)[i] & START_FAILED) != 0;
    }
    sim_touch(w, node);
}

void sim_failures_expire(struct sim_world *w, uint32_t service, uint32_t node)
{
    sim_record_of(w, service, node)->timer_expiry = NONE;
    forget_service_on(w, service, node);
    reschedule(w, service);
    sim_happen_node(w, SIM_FAILURES_EXPIRED, node, service);
}

void sim_failures_clear(struct sim_world *w, uint32_t node)
{
    for (uint32_t i = 0; w->any_migration_failed && i < w->scenario->service_count; i++) {
        if (services(w)[i].migration_failed_at != 0 && services(w)[i].migration_failed_on == node) {
            services(w)[i].migration_failed_at = 0;
            sim_baseline_touch_all(w);
        }
    }
    for (uint32_t i = 0; nodes(w)[node].fail_counts > 0 && i < w->scenario->service_count; i++) {
        clear_count(w, i, node);
    }
    nodes(w)[node].has_failures = false;
}

void sim_failures_clean_up(struct sim_world *w, uint32_t node)
{
    if (nodes(w)[node].fail_counts > 0 || sim_node_is_blocked(w, node)) {
        sim_failures_clear(w, node);
        sim_roles_unblock(w, node);
        w->membership++; /* roles may go elsewhere now */
        sim_roles_disturb(w, node);
        sim_touch(w, node);
        sim_happen_node(w, SIM_CLEANED_UP, node, 0);
    }
}

static void add_initial_count(struct sim_world *w, const struct scenario_fail_count *given,
                              uint32_t service)
{
    sim_nsec timeout = settings_of(w, service)->failure_timeout;
    uint32_t count = given->node_count > 0 ? given->node_count : w->scenario->node_count;

    for (uint32_t i = 0; i < count && (timeout == 0 || given->age < timeout); i++) {
        uint32_t node = given->node_count > 0 ? given->nodes[i] : i;

        if (!nodes(w)[node].running) {
            continue;
        }
        set_count(w, service, node, given->count, given->age);
        if (given->count == SCENARIO_INFINITY) {
            sim_failures_of(w, node)[service] |= START_FAILED;
            nodes(w)[node].has_failures = true;
        }
    }
}

void sim_failures_init(struct sim_world *w)
{
    const struct scenario *s = w->scenario;

    for (size_t i = 0; w->starts_can_fail && i < (size_t)s->node_count * s->service_count; i++) {
        records(w)[i].timer_expiry = NONE;
    }
    for (uint32_t i = 0; i < s->fail_count_count; i++) {
        for (uint32_t k = 0; k < s->fail_counts[i].service_count; k++) {
            add_initial_count(w, &s->fail_counts[i], s->fail_counts[i].services[k]);
        }
    }
    for (uint32_t i = 0; i < s->fault_count; i++) {
        const struct scenario_fault *fault = &s->faults[i];

        for (uint32_t k = 0; fault->kind == FAULT_ADD_RESOURCE && k < fault->service_count; k++) {
            services(w)[fault->services[k]].absent = true;
        }
    }
}

/* ---- failed starts ---- */

bool sim_service_is_broken_on(const struct sim_world *w, uint32_t service, uint32_t node)
{
    for (uint32_t k = 0; k < w->harmful_count; k++) {
        uint32_t u = harmful(w)[k];
        const struct scenario_update *update = &w->scenario->updates[u];

        for (uint32_t i = 0; i < update->break_count; i++) {
            if (update->breaks[i] == service && sim_world_update_harms(w, node, u)) {
                return true;
            }
        }
    }
    return false;
}

bool sim_start_fails(struct sim_world *w, uint32_t role, uint32_t node)
{
    const struct scenario_role *s = &w->scenario->roles[role];

    if (roles(w)[role].will_fail) {
        sim_happen_node(w, SIM_START_FAULT, node, role);
    } else if (!w->starts_can_fail || !((roles(w)[role].replaced && !s->rejoins) ||
                                        sim_service_is_broken_on(w, s->service, node))) {
        return false;
    }
    sim_failures_of(w, node)[s->service] |= START_FAILED;
    nodes(w)[node].has_failures = true;
    set_count(w, s->service, node, SCENARIO_INFINITY, 0);
    sim_happen_node(w, SIM_START_FAILED, node, role);
    if (!sim_service_up(w, s->service)) {
        services(w)[s->service].failed = true;
        sim_happen_node(w, SIM_SERVICE_CHANGED, node, s->service);
    }
    return true;
}

/* ---- failed stops, and blocked roles ---- */

void sim_stop_fails(struct sim_world *w, uint32_t role)
{
    const struct scenario_role *s = &w->scenario->roles[role];
    uint32_t node = roles(w)[role].node;

    sim_happen_node(w, SIM_STOP_FAILED, node, role);
    sim_role_fail(w, role, s->on_fail.stop == RECOVERY_BLOCK ? RECOVERY_BLOCK : RECOVERY_FENCE);
    if (!sim_service_up(w, s->service)) {
        services(w)[s->service].failed = true;
        sim_happen_node(w, SIM_SERVICE_CHANGED, node, s->service);
    }
}

bool sim_role_is_blocked(const struct sim_world *w, uint32_t role)
{
    return roles(w)[role].state == SIM_ROLE_FAILED && roles(w)[role].recovery == RECOVERY_BLOCK;
}

/* ---- failed promotions and demotions ---- */

void sim_role_change_fails(struct sim_world *w, uint32_t role)
{
    uint32_t service = w->scenario->roles[role].service, node = roles(w)[role].node;
    bool promotes = roles(w)[role].phase == REPLICA_PROMOTING;

    set_count(w, service, node, sim_fail_count(w, service, node) + 1, 0);
    sim_happen_node(w, promotes ? SIM_PROMOTION_FAILED : SIM_DEMOTION_FAILED, node, role);
    sim_role_fail(w, role, RECOVERY_RESTART);
}

/* ---- failed migrations ---- */

void sim_failures_add_migration(struct sim_world *w, uint32_t role, uint32_t node)
{
    struct service *service = &services(w)[w->scenario->roles[role].service];

    service->migration_failed_at = ++w->sequence;
    service->migration_failed_on = node;
    w->any_migration_failed = true;
    sim_baseline_touch_all(w);
    sim_happen_node(w, SIM_MIGRATION_FAILED, node, role);
}

/* ---- failed monitors ---- */

bool sim_role_is_monitored(const struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];

    return r->state == SIM_ROLE_RUNNING && r->note == NONE && w->scenario->roles[role].managed &&
           w->maintenance == 0 && !nodes(w)[r->node].maintenance && sim_manages(w, r->node) &&
           sim_part(w, r->node) != NONE;
}

static void fail_monitor(struct sim_world *w, uint32_t role)
{
    uint32_t service = w->scenario->roles[role].service, node = roles(w)[role].node;

    set_count(w, service, node, sim_fail_count(w, service, node) + 1, 0);
    sim_happen_node(w, SIM_MONITOR_FAILED, node, role);
    sim_role_fail(w, role, w->scenario->roles[role].on_fail.monitor);
}

static void await_monitor(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];
    sim_nsec at = sim_later(w->now, w->scenario->roles[role].noticed_after);

    sim_timer_drop(w, &r->timer_failure);
    r->timer_failure = sim_timer_put(w, at, TIMER_FAILURE, role, r->node, 0);
}

void sim_role_hangs(struct sim_world *w, uint32_t role)
{
    if (w->scenario->roles[role].noticed_after == 0) {
        fail_monitor(w, role);
        return;
    }
    roles(w)[role].hung = true;
    await_monitor(w, role);
    sim_happen_node(w, SIM_SERVICE_CHANGED, roles(w)[role].node, w->scenario->roles[role].service);
}

void sim_takeover_record(struct sim_world *w, uint32_t role)
{
    const struct scenario_role *server = &w->scenario->roles[role];
    uint32_t node = roles(w)[role].node;

    if (server->copy != 0 && node != NONE) {
        sim_record_of(w, server->service, node)->changed_at = sim_core_time(w);
        sim_touch(w, node);
    }
}

void sim_takeover_on_start(struct sim_world *w, uint32_t role)
{
    uint32_t copy = w->scenario->roles[role].copy - 1;

    roles(w)[role].taken_over = false;
    if (copy == NONE) {
        return;
    }
    sim_takeover_record(w, role);
    if (roles(w)[copy].node == roles(w)[role].node && roles(w)[copy].state == SIM_ROLE_RUNNING) {
        roles(w)[copy].taken_over = true;
        sim_instability_schedule(w, copy);
    }
}

struct cau_takeover_facts sim_takeover_facts(const struct sim_world *w, uint32_t service,
                                             uint32_t node)
{
    const struct scenario_role *copy = settings_of(w, service);

    if (copy->server == 0) {
        return (struct cau_takeover_facts){0};
    }
    const struct role *server = &roles(w)[copy->server - 1];
    cau_msec at = sim_record_of(w, w->scenario->roles[copy->server - 1].service, node)->changed_at;
    bool runs = server->node == node &&
                (server->state == SIM_ROLE_RUNNING || server->state == SIM_ROLE_STOPPING);

    return (struct cau_takeover_facts){
        .started_at = at,
        .monitor_ms = copy->monitor / MS(1),
        .has_server = at != 0 && (runs || sim_record_of(w, service, node)->last_failure <= at)};
}

/* Returns how long the role runs on its node before it fails, or SIM_NEVER. */
static sim_nsec time_to_failure(const struct sim_world *w, uint32_t role)
{
    sim_nsec monitor = w->scenario->roles[role].monitor;
    sim_nsec least = roles(w)[role].taken_over && monitor > 0 ? monitor : SIM_NEVER;

    for (uint32_t k = 0; k < w->harmful_count; k++) {
        uint32_t u = harmful(w)[k];
        const struct scenario_update *update = &w->scenario->updates[u];

        for (uint32_t i = 0; i < update->destabilize_count; i++) {
            if (update->destabilizes[i] == w->scenario->roles[role].service &&
                update->failure_interval < least &&
                sim_world_update_harms(w, roles(w)[role].node, u)) {
                least = update->failure_interval;
            }
        }
    }
    return least;
}

void sim_instability_schedule(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];
    sim_nsec delay = time_to_failure(w, role);

    if (r->hung) { /* it has migrated, or no monitor could run */
        await_monitor(w, role);
        return;
    }
    sim_timer_drop(w, &r->timer_failure);
    if (delay != SIM_NEVER) {
        r->timer_failure =
            sim_timer_put(w, sim_later(w->now, delay), TIMER_FAILURE, role, r->node, 0);
    }
}

void sim_instability_strikes(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];

    r->timer_failure = NONE;
    if (r->state != SIM_ROLE_RUNNING && r->state != SIM_ROLE_MIGRATING) {
        return; /* its next start sets the timer again */
    }
    if (sim_role_is_monitored(w, role) && (r->hung || time_to_failure(w, role) != SIM_NEVER)) {
        fail_monitor(w, role);
    } else {
        sim_instability_schedule(w, role);
    }
}

/* ---- an administrator ---- */

void sim_service_set_banned(struct sim_world *w, uint32_t service, uint32_t node, bool banned)
{
    sim_record_of(w, service, node)->bans += banned ? 1u : UINT32_MAX;
    nodes(w)[node].bans += banned ? 1u : UINT32_MAX;
    reschedule(w, service);
    sim_touch_all(w);
}

void sim_service_set_exists(struct sim_world *w, uint32_t service, bool exists)
{
    services(w)[service].absent = !exists;
    for (uint32_t node = 0; !exists && node < w->scenario->node_count; node++) {
        forget_service_on(w, service, node);
    }
    sim_service_update_availability(w, service);
    sim_baseline_settings_changed(w);
    reschedule(w, service);
    sim_touch_all(w);
    sim_happen_node(w, SIM_SERVICE_CHANGED, settings_of(w, service)->node, service);
}
