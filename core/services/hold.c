/* Decides what returns with a node, and when a primary is held in place [SPEC 9.6, 9.12]. */
#include "core/services/services.h"

bool cau_failback_returns(enum cau_failback mode, enum cau_failback policy, bool with_primary)
{
    if ((mode == CAU_FAILBACK_LATER ? policy : mode) == CAU_FAILBACK_IMMEDIATE) {
        return true;
    }
    return (mode == CAU_FAILBACK_KEEP_PROMOTED || mode == CAU_FAILBACK_LATER) && !with_primary;
}

bool cau_hold_is_needed(const struct cau_service *service, const struct cau_service_note *note,
                        bool outdated)
{
    /* A primary that cannot move during maintenance may do so as soon as that ends. */
    struct cau_service managed = *service;
    managed.managed = true;
    return service->promotable && service->now.promoted == 1 && note->counts.promoted <= 1 &&
           ((note->own & CAU_INSTANCE_RUNNING) || outdated) && cau_service_is_guarded(&managed);
}

bool cau_hold_may_end(uint8_t own, bool outdated)
{
    const uint8_t lagging = CAU_INSTANCE_RUNNING | CAU_INSTANCE_BEHIND;
    return ((own & lagging) != lagging && !outdated) || (own & CAU_INSTANCE_PROMOTED);
}

bool cau_hold_is_obsolete(uint8_t own, enum cau_fact in_sync, bool measurable)
{
    if (!(own & CAU_INSTANCE_RUNNING) || in_sync == CAU_FACT_BAD) {
        return false;
    }
    return in_sync == CAU_FACT_GOOD || (!measurable && (own & CAU_INSTANCE_SCORED));
}
