/* Decides which of the failures that the cluster has on record are new since a note [SPEC 9.17]. */
#include "core/services/services.h"

struct cau_failures cau_note_failures(const struct cau_service *service, uint8_t own,
                                      struct cau_failures now)
{
    /* A failed start that the service has got over must not excuse the next one. */
    if (now.kind == CAU_FAILURE_START &&
        (own & (service->promotable ? CAU_INSTANCE_PROMOTED : CAU_INSTANCE_RUNNING))) {
        now.kind = CAU_FAILURE_MONITOR;
    }
    return now;
}

struct cau_failures cau_note_failures_if_marked(const struct cau_service *service, uint8_t own,
                                                uint32_t hosts, struct cau_failures noted)
{
    /* An instance that runs has failed its promotion, which may be tried again at any time. */
    bool starts_in_trial =
        service->configured > 1 && service->configured >= hosts && !(own & CAU_INSTANCE_RUNNING);
    if (noted.kind == CAU_FAILURE_START && !starts_in_trial) {
        noted.kind = CAU_FAILURE_MONITOR;
    }
    return noted;
}

struct cau_failures cau_note_failures_of_kind(enum cau_failure kind)
{
    return (struct cau_failures){.last = CAU_NEVER, .count = UINT32_MAX, .kind = (uint8_t)kind};
}

/* A cleanup, a restart or a failure-timeout resets the count, so a later time is enough. */
static bool has_new_failure(const struct cau_failures *now, const struct cau_failures *noted)
{
    if (now->kind == CAU_FAILURE_NONE) {
        return false;
    }
    if (now->kind == CAU_FAILURE_START && noted->kind == CAU_FAILURE_START) {
        return false; /* it could not start there before the update either */
    }
    if (noted->last == CAU_NEVER) {
        return now->kind > noted->kind;
    }
    return now->last > noted->last || now->count > noted->count;
}

bool cau_service_newly_failed(const struct cau_service *service,
                              const struct cau_service_history *history)
{
    /* That a service was down does not explain its failures once it has started. */
    bool has_started = history->failures.kind == CAU_FAILURE_MONITOR;
    return has_new_failure(&history->failures, &history->noted_failures) &&
           (!history->was_down || has_started) && !history->added &&
           cau_service_is_guarded(service);
}

/* A count that has fallen was reset, so all of it is new. A reset that it has already made up for
 * cannot be seen here; the core then counts the times. */
bool cau_service_keeps_failing(const struct cau_service *service,
                               const struct cau_service_history *history)
{
    const struct cau_failures *now = &history->failures, *noted = &history->noted_failures;
    bool was_reset = now->count < noted->count && noted->last != CAU_NEVER;
    return cau_service_newly_failed(service, history) &&
           (now->kind == CAU_FAILURE_START || now->count - 1 > (was_reset ? 0 : noted->count));
}
