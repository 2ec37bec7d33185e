/* Decides what a drain's note records of a service [SPEC 9]. */
#include "core/services/services.h"

bool cau_note_is_down(const struct cau_service *service)
{
    return !cau_service_is_up(service, &service->now) &&
           !cau_service_is_up(service, &service->planned) &&
           !cau_service_is_up(service, &service->held);
}

struct cau_service_note cau_note_begin(const struct cau_service *service, uint8_t own)
{
    if (!service->serves) {
        return (struct cau_service_note){0};
    }
    struct cau_counts counts = service->now;
    if (!service->may_stop) { /* what is on its way from another node must still arrive */
        counts.running = counts.running > 0 ? counts.running : service->held.running;
        counts.promoted = counts.promoted > 0 ? counts.promoted : service->held.promoted;
    }
    if (own &
        CAU_INSTANCE_UNANSWERED) { /* that is no proof that it was broken before [SPEC 9.10] */
        own &= (uint8_t) ~(CAU_INSTANCE_BEHIND | CAU_INSTANCE_UNANSWERED);
    }
    return (struct cau_service_note){counts, own & (uint8_t)~CAU_INSTANCE_BANNED};
}

/* The last instance always counts: it has to move, not to stop. */
static void deduct(uint32_t *count, bool leaves)
{
    *count -= leaves && *count > 1;
}

enum cau_host_level cau_note_add_host(struct cau_service_note *note,
                                      const struct cau_service *service,
                                      const struct cau_note_host *host)
{
    enum cau_host_level level = cau_instance_level(service, host->instance);
    if (level == CAU_HOST_NONE) {
        /* Of an absent node, only a note can show that it had no instance. */
        bool unknown = !host->in_service && !host->held;
        return host->missing || host->planned || unknown ? CAU_HOST_PENDING : CAU_HOST_NONE;
    }
    if (host->in_service) {
        return level;
    }
    deduct(&note->counts.running, true);
    deduct(&note->counts.promoted, host->instance & CAU_INSTANCE_PROMOTED);
    deduct(&note->counts.ready, level == CAU_HOST_READY);
    return CAU_HOST_PENDING;
}
