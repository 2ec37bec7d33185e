/* Reduces the state of all services to the facts of one node [SPEC 9.3 to 9.5, 9.17, 9.18]. */
#include "core/services/services.h"

/* An address is down because its database is, so a promotable service replaces any other. */
static void set_fact(uint32_t *fact, bool applies, const struct cau_service *service)
{
    if (applies && (*fact == 0 || service->promotable)) {
        *fact = service->id;
    }
}

void cau_facts_add_recovery(struct cau_node_facts *facts, const struct cau_service *service,
                            const struct cau_recovery *recovery)
{
    if (recovery->down) {
        facts->electing = service->electing && (facts->service_down == 0 || facts->electing);
    }
    set_fact(&facts->service_down, recovery->down, service);
    set_fact(&facts->service_short, recovery->lacks_instances, service);
    set_fact(&facts->replica_short, recovery->lacks_replicas, service);
    /* A single instance moves, and a replica without a primary lags, for other nodes' sake. */
    bool leaderless = service->promotable && service->now.promoted == 0;
    /* A slow member would be lost at each barrier, which asks anew. The drain waits for it. */
    bool worse = recovery->own_worse && !recovery->own_unknown;
    set_fact(&facts->instance_lost,
             service->configured > 1 && !leaderless && (recovery->own_missing || worse), service);
    facts->still_behind |= recovery->still_behind;
    if (recovery->disabled) {
        cau_facts_add_change(facts, CAU_WHY_SERVICE_DISABLED, service->id);
    }
    /* Also without a monitor: the fact keeps the primary's node from being drained [SPEC 9.2]. */
    if (service->promotable && recovery->expected.running > 0 &&
        (facts->service_monitored == 0 || service->monitor_ms > facts->monitor_ms)) {
        facts->service_monitored = service->id;
        facts->monitor_ms = service->monitor_ms;
    }
}

void cau_facts_add_change(struct cau_node_facts *facts, enum cau_reason change, uint32_t service)
{
    /* The other kinds concern the whole cluster, so another node may report them. */
    if (facts->change == CAU_WHY_NONE ||
        (change == CAU_WHY_SERVICE_BANNED && facts->change != change)) {
        facts->change = (uint8_t)change;
        facts->changed_service = service;
    }
}

/* The count and the time are stored apart, so the time may still be that of an old failure. */
static cau_msec time_of_failure(const struct cau_service_history *history)
{
    return history->failures.last > history->noted_failures.last ? history->failures.last : 0;
}

static void add_failed_monitor(struct cau_node_facts *facts, const struct cau_service *service,
                               const struct cau_service_history *history)
{
    cau_msec at = time_of_failure(history);
    cau_msec earlier = cau_msec_min(at, facts->monitor_failed_at);
    facts->third_failed_at =
        cau_msec_max(facts->third_failed_at, cau_msec_min(earlier, facts->second_failed_at));
    facts->second_failed_at = cau_msec_max(facts->second_failed_at, earlier);
    if (facts->monitor_failed == 0 || at > facts->monitor_failed_at) {
        facts->monitor_failed = service->id;
        facts->monitor_failed_at = at;
        facts->still_down = !cau_service_is_up(service, &service->now) && !service->may_stop;
    }
}

void cau_facts_add_failure(struct cau_node_facts *facts, const struct cau_service *service,
                           const struct cau_service_history *history)
{
    if (cau_service_keeps_failing(service, history)) {
        set_fact(&facts->service_failed, true, service);
    } else if (cau_service_newly_failed(service, history)) {
        /* A failure without a time would count again once that is known. */
        cau_msec at = time_of_failure(history);
        if (at != 0 && facts->monitor_failed_at != 0) {
            facts->also_failed =
                at > facts->monitor_failed_at ? facts->monitor_failed : service->id;
        }
        add_failed_monitor(facts, service, history);
    } else if (history->added && history->failures.kind != CAU_FAILURE_NONE && service->serves) {
        cau_facts_add_change(facts, CAU_WHY_SERVICE_ADDED, service->id);
    }
}

void cau_facts_add_unnoted_failure(struct cau_node_facts *facts, const struct cau_service *service,
                                   struct cau_failures failures)
{
    bool at_start = failures.kind == CAU_FAILURE_START;
    if (failures.kind == CAU_FAILURE_NONE || (at_start && failures.last == 0) ||
        !cau_service_is_wanted(service)) {
        return;
    }
    bool is_repeated = !at_start && failures.count > 1 && failures.count < CAU_SCORE_INFINITY;
    if (is_repeated && failures.last > facts->failing_at) {
        facts->failing_service = service->id;
        facts->failing_at = failures.last;
    }
    /* Maintenance mode does not erase the past [SPEC 10.10], but no present failure is judged. */
    if (!service->managed) {
        return;
    }
    add_failed_monitor(facts, service, &(struct cau_service_history){.failures = failures});
    if (facts->monitor_failed == service->id) {
        facts->monitor_repeated = is_repeated;
        facts->failed_at_start = at_start;
    }
}

void cau_facts_add_failed_migration(struct cau_node_facts *facts, const struct cau_service *service)
{
    bool is_worse = facts->migration_may_fail && !service->may_stop;
    if (service->serves && (facts->migration_failed == 0 || is_worse)) {
        facts->migration_failed = service->id;
        facts->migration_may_fail = service->may_stop;
    }
}

bool cau_service_is_stranded(const struct cau_service *service,
                             const struct cau_service_history *history)
{
    /* An instance that is about to start gets its score only then. */
    bool recovers = service->electing || cau_service_is_up(service, &service->planned) ||
                    service->planned.running > service->now.running;
    return !cau_service_is_up(service, &service->now) && !recovers && !service->may_stop &&
           cau_service_is_guarded(service) && !history->added &&
           (!history->was_down || history->noted_up);
}

void cau_facts_add_stranded(struct cau_node_facts *facts, const struct cau_service *service,
                            const struct cau_counts *with_node)
{
    /* A stopped instance often has no score, so it is enough that the service would run at all. */
    bool helps = cau_service_is_up(service, with_node) ||
                 (with_node->running > 0 && service->now.running == 0);
    /* An outdated copy would not be promoted [SPEC 9.24]. */
    set_fact(&facts->service_waiting, helps && facts->awaits_primary != service->id, service);
}
