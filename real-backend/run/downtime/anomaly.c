/* See anomaly.h. */
#include "real-backend/run/downtime/anomaly.h"

#include "real-backend/run/downtime/failback.h"

static bool has_new_copy(const char *host, const struct operations *before,
                         const struct operations *now)
{
    for (size_t i = 0; i < now->count; i++) {
        const struct operation *probe = &now->list[i];
        if (probe->found_active && !streq(probe->node, host) &&
            !operations_contain(before, probe)) {
            return true;
        }
    }
    return false;
}

/* A failback returns the primary to a former host, and only after the replica has caught up. */
static bool is_failback(const struct anomaly_watch *watch, const struct bans *bans,
                        const struct service *service, const char *host)
{
    return bans_find(bans, service->name, host) == NULL && strv_contains(&watch->hosts, host);
}

void anomaly_watch_update(struct anomaly_watch *watch, const struct snapshot *snapshot,
                          const struct service *service, const struct operations *before,
                          const struct operations *now)
{
    const char *host = failback_serving_node(service);
    if (watch->host != NULL && !failback_may_stay(snapshot, service, watch->host)) {
        cau_replace(&watch->host, NULL);
    }
    if (watch->host != NULL && service->kind == SERVICE_PLAIN) {
        watch->second_copy |= has_new_copy(watch->host, before, now);
    }
    watch->promoted = service->promotable && watch->host != NULL && host != NULL &&
                      !streq(host, watch->host) &&
                      !is_failback(watch, &snapshot->bans, service, host);
    if (host != NULL) {
        strv_add_once(&watch->hosts, host);
        cau_replace(&watch->host,
                    failback_may_stay(snapshot, service, host) ? xstrdup(host) : NULL);
    }
}

void anomaly_watch_clear(struct anomaly_watch *watch)
{
    free(watch->host);
    strv_clear(&watch->hosts);
}
