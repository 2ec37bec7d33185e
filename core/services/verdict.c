/* Decides whether a node may be drained [SPEC 9.1, 9.2]. */
#include "core/services/agents.h"
#include "core/services/services.h"

#include <assert.h>
#include <stddef.h>

void cau_drain_add_instance(struct cau_drain *drain, uint8_t instance, bool promoted)
{
    bool lagging = (instance & (CAU_INSTANCE_BEHIND | CAU_INSTANCE_BANNED)) &&
                   !(instance & CAU_INSTANCE_PROMOTED);
    drain->after.running++;
    drain->after.promoted += promoted;
    drain->any_scored |= (instance & CAU_INSTANCE_SCORED) != 0;
    drain->any_banned |= (instance & CAU_INSTANCE_BANNED) != 0;
    drain->any_in_sync |= !lagging;
    drain->any_lagging |= lagging;
    drain->promotes_lagging |= promoted && lagging;
}

/* Could the drain have an outdated copy promoted? One that is about to start has no score yet, so
 * the scheduler's answer does not show that it may win. Under some agents, any promotion also makes
 * the replicas that lag skip writes. */
static bool risks_writes(const struct cau_service *service, const struct cau_drain *drain)
{
    bool moves_primary = (drain->budget.own & CAU_INSTANCE_PROMOTED) && service->promotable;
    bool skips_writes = (service->protection & CAU_PROTECT_REBUILD) && drain->any_lagging;
    return drain->promotes_lagging ||
           (moves_primary && (skips_writes || service->planned.running > service->now.running));
}

/* An agent may score a lagging replica only once the primary is gone. */
static bool leaves_only_lagging(const struct cau_drain *drain)
{
    return (drain->budget.own & CAU_INSTANCE_PROMOTED) && drain->after.running > 0 &&
           !drain->any_in_sync;
}

/* While no copy has a score, the agent may be electing the best of those that run. Without this
 * one, an outdated copy could win. */
static bool changes_election(const struct cau_service *service, const struct cau_drain *drain)
{
    return cau_service_lacks_primary(service) && !service->stateless &&
           (drain->budget.own & CAU_INSTANCE_RUNNING) && drain->after.running > 0 &&
           !drain->any_scored;
}

static enum cau_reason judge_promotion(const struct cau_service *service,
                                       const struct cau_drain *drain)
{
    if (risks_writes(service, drain)) {
        return CAU_WHY_REPLICA_BEHIND;
    }
    if (drain->after.promoted > 0) {
        return CAU_WHY_NONE;
    }
    if (drain->electing) { /* the winner is not known yet, so one replica in sync is enough */
        return drain->any_in_sync ? CAU_WHY_NONE : CAU_WHY_REPLICA_BEHIND;
    }
    if (drain->any_banned) {
        return CAU_WHY_REPLICA_BEHIND;
    }
    /* If a replica has a score, a constraint forbids its promotion, and waiting does not help. */
    return service->promotable && !drain->any_scored ? CAU_WHY_NOTHING_TO_PROMOTE
                                                     : CAU_WHY_SERVICE_WOULD_STOP;
}

static bool loses_state(const struct cau_handover *handover)
{
    if (!handover->needed || handover->copy_disabled) {
        return false;
    }
    /* A server that restarts in place waits for something, which in turn waits for the copy. */
    bool stop_waits = handover->moves && handover->copy_stops_last;
    return !handover->copy_runs || (handover->copy_stops && !stop_waits) ||
           (handover->needs_same_node && handover->copy_on_drained_node);
}

enum cau_reason cau_drain_objection(const struct cau_service *service,
                                    const struct cau_drain *drain)
{
    if (drain->fixed) {
        return CAU_WHY_ROLE_FIXED;
    }
    if (cau_service_hazard(service, drain->budget.own) != CAU_HAZARD_NONE) {
        return CAU_WHY_UNPROTECTED;
    }
    /* A service that is only on its way to some node is guarded too. */
    uint32_t running = service->now.running + service->planned.running + service->held.running;
    uint32_t promoted = service->now.promoted + service->planned.promoted + service->held.promoted;
    if (!drain->predicted || running == 0 || !cau_service_is_guarded(service)) {
        return CAU_WHY_NONE;
    }
    if (changes_election(service, drain)) {
        return CAU_WHY_REPLICA_BEHIND;
    }
    if (service->may_stop) { /* that accepts an outage, but no loss of writes */
        bool is_risky = risks_writes(service, drain) || leaves_only_lagging(drain);
        return is_risky && !service->stateless ? CAU_WHY_REPLICA_BEHIND : CAU_WHY_NONE;
    }
    if (drain->after.running == 0) {
        return drain->electing ? CAU_WHY_NONE : CAU_WHY_SERVICE_WOULD_STOP;
    }
    if (loses_state(&drain->handover)) {
        return CAU_WHY_COPY_WOULD_BE_LOST;
    }
    enum cau_reason budget = cau_budget_objection(service, &drain->budget);
    bool member = !service->promotable && (drain->budget.own & CAU_INSTANCE_RUNNING);
    if (member && !drain->any_in_sync && budget != CAU_WHY_TOO_FEW_INSTANCES) {
        return CAU_WHY_REPLICA_BEHIND;
    }
    if (budget == CAU_WHY_TOO_FEW_INSTANCES || promoted == 0 || service->demoted) {
        return budget;
    }
    enum cau_reason promotion = judge_promotion(service, drain);
    return promotion != CAU_WHY_NONE ? promotion : budget;
}

bool cau_departure_is_fenced(struct cau_departure departure)
{
    return departure.undrained && departure.runs_dlm && !departure.alone;
}

static size_t precedence(const struct cau_drain_verdict *objection)
{
    static const enum cau_reason rising[] = {CAU_WHY_NONE,
                                             CAU_WHY_LAST_SPARE,
                                             CAU_WHY_REPLICA_BEHIND,
                                             CAU_WHY_NOTHING_TO_PROMOTE,
                                             CAU_WHY_COPY_WOULD_BE_LOST,
                                             CAU_WHY_SERVICE_WOULD_STOP,
                                             CAU_WHY_TOO_FEW_INSTANCES,
                                             CAU_WHY_UNPROTECTED,
                                             CAU_WHY_ROLE_FIXED};
    /* An address may stop only because its database has no primary yet. It then ranks just below
     * the reasons for which a replica is waited for. */
    bool follows = objection->why == CAU_WHY_SERVICE_WOULD_STOP && objection->follows_replica;
    size_t rank = 0;
    while (rising[rank] != (follows ? CAU_WHY_LAST_SPARE : objection->why)) {
        rank++;
        assert(rank < sizeof rising / sizeof *rising);
    }
    return 2 * rank + follows;
}

void cau_drain_verdict_add(struct cau_drain_verdict *verdict, struct cau_drain_verdict objection)
{
    if (precedence(&objection) > precedence(verdict)) {
        *verdict = objection;
    }
}
