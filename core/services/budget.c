/* Decides whether a drain leaves a service enough instances [SPEC 9.13, 9.14]. Only those that run
 * on other nodes now count: an instance that has to move serves nobody meanwhile. */
#include "core/services/services.h"

static bool has_one_primary(const struct cau_service *service)
{
    return service->promotable && service->now.promoted <= 1;
}

/* Would it count towards the minimum once it has caught up? */
static bool could_serve(uint8_t instance)
{
    return (instance & CAU_INSTANCE_PROMOTED) ||
           ((instance & CAU_INSTANCE_RUNNING) && !(instance & CAU_INSTANCE_ASYNC));
}

bool cau_instance_is_serving(const struct cau_service *service, uint8_t instance)
{
    /* Among several primaries, an unpromoted instance has not joined yet. */
    bool joined = !service->promotable || has_one_primary(service);
    return (instance & CAU_INSTANCE_PROMOTED) ||
           (could_serve(instance) && joined && !(instance & CAU_INSTANCE_BEHIND));
}

static bool is_good_copy(const struct cau_service *service, uint8_t instance)
{
    uint8_t assumed = service->scores_one_replica ? CAU_INSTANCE_SCORED : 0;
    return has_one_primary(service)
               ? cau_instance_level(service, instance | assumed) == CAU_HOST_READY
               : cau_instance_is_serving(service, instance);
}

bool cau_budget_applies(const struct cau_service *service, const struct cau_budget *budget)
{
    if (service->min_instances > 1 && could_serve(budget->own)) {
        return true;
    }
    return budget->others_out && (!service->minimum_given || budget->reports_need) &&
           (budget->own & CAU_INSTANCE_RUNNING);
}

void cau_budget_add_peer(struct cau_budget *budget, const struct cau_service *service,
                         const struct cau_budget_peer *peer)
{
    uint8_t staying = peer->in_service ? peer->instance : 0;
    bool good = is_good_copy(service, staying);
    budget->candidates += could_serve(staying);
    /* Without a primary, nothing shows that a replica is in sync. */
    budget->serving +=
        cau_instance_is_serving(service, staying) && !cau_service_lacks_primary(service);
    budget->copies += good;
    budget->reduced |= !good && (peer->noted & CAU_INSTANCE_RUNNING);
}

enum cau_reason cau_budget_objection(const struct cau_service *service,
                                     const struct cau_budget *budget)
{
    if (budget->reports_minimum && (budget->own & CAU_INSTANCE_UNANSWERED)) {
        return CAU_WHY_REPLICA_BEHIND; /* commits may depend on this replica */
    }
    if (budget->reports_need && budget->others_out && budget->reduced && budget->own != 0) {
        return CAU_WHY_LAST_SPARE; /* its answer may not know of the other drain yet */
    }
    if (budget->reports_need && (budget->own & (CAU_INSTANCE_NEEDED | CAU_INSTANCE_UNANSWERED))) {
        return CAU_WHY_REPLICA_BEHIND;
    }
    if (!cau_budget_applies(service, budget)) {
        return CAU_WHY_NONE;
    }
    if (service->min_instances > 1 && could_serve(budget->own) &&
        budget->serving < service->min_instances) {
        return budget->candidates < service->min_instances ? CAU_WHY_TOO_FEW_INSTANCES
                                                           : CAU_WHY_REPLICA_BEHIND;
    }
    uint32_t wanted = cau_copies_wanted(has_one_primary(service), service->members);
    bool waits = budget->others_out && !service->minimum_given && budget->reduced;
    return waits && budget->copies < wanted ? CAU_WHY_LAST_SPARE : CAU_WHY_NONE;
}
