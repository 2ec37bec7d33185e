/* Classifies services and instances for the other rules. */
#include "core/services/services.h"

#include "core/services/agents.h"

bool cau_service_is_up(const struct cau_service *service, const struct cau_counts *counts)
{
    return (service->needs_primary ? counts->promoted : counts->running) > 0;
}

bool cau_service_is_wanted(const struct cau_service *service)
{
    /* A service may be able to do without what an administrator has stopped. */
    return service->serves && (!service->stopped || cau_service_is_up(service, &service->planned));
}

bool cau_service_is_guarded(const struct cau_service *service)
{
    return service->managed && cau_service_is_wanted(service);
}

bool cau_service_lacks_primary(const struct cau_service *service)
{
    return service->promotable && service->needs_primary && !service->demoted &&
           service->now.promoted == 0;
}

bool cau_service_awaits_election(const struct cau_service *service, const struct cau_counts *counts)
{
    return service->elects_late && service->promotable && counts->running > 0 &&
           counts->promoted == 0;
}

bool cau_service_must_keep_writes(const struct cau_service *service)
{
    return service->serves && service->configured > 1 && !service->stateless &&
           !service->may_lose_writes;
}

enum cau_hazard cau_service_hazard(const struct cau_service *service, uint8_t own)
{
    if (!cau_service_must_keep_writes(service) || !(own & CAU_INSTANCE_RUNNING)) {
        return CAU_HAZARD_NONE;
    }
    if (service->starts_alone) {
        return CAU_HAZARD_STARTS_ALONE;
    }
    if (!service->promotable || service->score_proves_sync) {
        return CAU_HAZARD_NONE;
    }
    if (service->in_bundle) {
        return CAU_HAZARD_BUNDLE;
    }
    return service->unmeasured && (own & CAU_INSTANCE_PROMOTED) ? CAU_HAZARD_UNMEASURED
                                                                : CAU_HAZARD_NONE;
}

bool cau_service_needs_handover(const struct cau_service *service)
{
    return service->promotable && cau_service_must_keep_writes(service) && !service->unmeasured &&
           !service->score_proves_sync && (service->protection & CAU_PROTECT_BAN) &&
           !(service->protection & CAU_PROTECT_SHUTDOWN);
}

bool cau_instance_awaits_lift(const struct cau_service *service, uint8_t instance)
{
    return (instance & CAU_INSTANCE_BANNED) && !(service->protection & CAU_PROTECT_STORAGE);
}

enum cau_host_level cau_instance_level(const struct cau_service *service, uint8_t instance)
{
    if (!(instance & CAU_INSTANCE_RUNNING)) {
        return CAU_HOST_NONE;
    }
    if (instance & CAU_INSTANCE_PROMOTED) {
        return CAU_HOST_READY;
    }
    /* Before a late election, the scores of replicas mean nothing. */
    bool eligible =
        !service->promotable || service->elects_late || (instance & CAU_INSTANCE_SCORED);
    bool is_behind =
        (instance & CAU_INSTANCE_BEHIND) || cau_instance_awaits_lift(service, instance);
    return eligible && !is_behind ? CAU_HOST_READY : CAU_HOST_RUNNING;
}
