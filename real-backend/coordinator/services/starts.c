/* See starts.h. */
#include "real-backend/coordinator/services/starts.h"

#include "core/util/owned.h"

#include <stdlib.h>
#include <string.h>

struct start {
    char *key;
    cau_msec seen_at;
};

static char *format_key(const char *service, const char *node)
{
    return xasprintf("%s %s", service, node);
}

static int compare_starts(const void *a, const void *b)
{
    return strcmp(((const struct start *)a)->key, ((const struct start *)b)->key);
}

void starts_clear(struct starts *starts)
{
    for (uint32_t i = 0; i < starts->count; i++) {
        free(starts->list[i].key);
    }
    free(starts->list);
    *starts = (struct starts){0};
}

cau_msec starts_seen_at(const struct starts *starts, const char *service, const char *node)
{
    if (starts->count == 0) {
        return starts->has_snapshot ? CAU_NEVER : 0;
    }
    CAU_OWNED char *key = format_key(service, node);
    const struct start *found = bsearch(&(struct start){.key = key}, starts->list, starts->count,
                                        sizeof *starts->list, compare_starts);
    return found != NULL ? found->seen_at : CAU_NEVER;
}

void starts_update(struct starts *starts, const struct services *services, cau_msec now)
{
    struct starts next = {.has_snapshot = true};
    for (uint32_t i = 0; i < services->count; i++) {
        const struct service *service = &services->list[i];
        for (uint32_t k = 0; service->kind != SERVICE_PLAIN && k < service->instance_count; k++) {
            const struct service_instance *instance = &service->instances[k];
            if (instance->role == SERVICE_INACTIVE) {
                continue;
            }
            cau_msec seen_at = starts_seen_at(starts, service->name, instance->node);
            seen_at = seen_at != CAU_NEVER ? seen_at : now;
            *ARRAY_APPEND(next.list, next.count) =
                (struct start){format_key(service->name, instance->node), seen_at};
            next.latest = cau_msec_max(next.latest, seen_at);
        }
    }
    if (next.count > 0) {
        qsort(next.list, next.count, sizeof *next.list, compare_starts);
    }
    starts_clear(starts);
    *starts = next;
}
