/* A copy that ends by design once its server has taken over its state, as SAP's ERS does with
 * ENSA1. Its next monitor fails, which says nothing about an update [SPEC 9.23]. */
#include "core/services/services.h"

#define AFTER_MONITOR_MS 120000 /* for a monitor that is slow, or is held up by other actions */

/* No time is too early: the copy ends during the server's start, and a later start or stop replaces
 * that on record. The core has seen any other early failure when it happened. */
bool cau_takeover_explains(const struct cau_takeover_facts *takeover,
                           const struct cau_failures *failures)
{
    if (!takeover->has_server || failures->kind != CAU_FAILURE_MONITOR) {
        return false;
    }
    return takeover->started_at == 0 ||
           failures->last <= takeover->started_at + takeover->monitor_ms + AFTER_MONITOR_MS;
}

void cau_takeover_excuse(const struct cau_takeover_facts *takeover,
                         struct cau_service_history *history)
{
    const struct cau_failures *now = &history->failures;
    struct cau_failures *noted = &history->noted_failures;
    if (!takeover->has_server || now->kind != CAU_FAILURE_MONITOR || noted->last == CAU_NEVER) {
        return;
    }
    uint32_t old = now->count < noted->count ? 0 : noted->count; /* a lower count was reset */
    bool is_latest = cau_takeover_explains(takeover, now);
    bool is_earlier = now->count - old > 1; /* only the latest failure has a time */
    if (is_latest || is_earlier) {
        *noted = (struct cau_failures){.last = is_latest ? cau_msec_max(now->last, noted->last)
                                                         : noted->last,
                                       .count = old + 1,
                                       .kind = CAU_FAILURE_MONITOR};
    }
}
