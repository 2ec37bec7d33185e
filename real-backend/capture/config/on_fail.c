/* See on_fail.h. */
#include "real-backend/capture/config/on_fail.h"

#include <strings.h>
#include <sys/param.h>

static bool is_enabled(const struct cib_operation *operation)
{
    const char *enabled = cib_get(operation->meta, "enabled");
    return enabled == NULL || cib_is_true(enabled);
}

/* Returns the member for the operation, or NULL if its failure is not simulated. */
static uint8_t *find_member(struct scenario_on_fail *on_fail, const struct cib_operation *operation)
{
    if (streq(operation->name, "monitor")) {
        return operation->interval_ms > 0 && !streq(operation->role, "Stopped") ? &on_fail->monitor
                                                                                : NULL;
    }
    return streq(operation->name, "stop")    ? &on_fail->stop
           : streq(operation->name, "start") ? &on_fail->start
                                             : NULL;
}

/* Returns false for a value that is not simulated. */
static bool parse_recovery(const struct cib_operation *operation, const char *value, uint8_t *ret)
{
    *ret = strcasecmp(value, "block") == 0   ? RECOVERY_BLOCK
           : strcasecmp(value, "fence") == 0 ? RECOVERY_FENCE
                                             : RECOVERY_RESTART;
    return *ret != RECOVERY_RESTART ||
           (strcasecmp(value, "restart") == 0 && !streq(operation->name, "stop"));
}

void capture_merge_on_fail(struct scenario_on_fail *on_fail, const struct cib_resource *resource)
{
    CIB_EACH(operation, resource->operations)
    {
        const char *value = cib_get(operation->meta, "on-fail");
        uint8_t *member = find_member(on_fail, operation), recovery;
        if (member != NULL && value != NULL && is_enabled(operation) &&
            parse_recovery(operation, value, &recovery)) {
            *member = MAX(*member, recovery);
        }
    }
}

static void list_operation(struct strv *ret, const struct cib_resource *resource,
                           const struct cib_operation *operation)
{
    const struct cib_pair *pair = cib_find_pair(operation->meta, "on-fail");
    const char *delay = cib_get(operation->meta, "start-delay");
    struct scenario_on_fail unused;
    uint8_t recovery;
    if (pair != NULL && !pair->is_default &&
        (find_member(&unused, operation) == NULL ||
         !parse_recovery(operation, pair->value, &recovery))) {
        CAU_OWNED char *setting =
            xasprintf("%s %s on-fail=%s", resource->id, operation->name, pair->value);
        strv_add_once(ret, setting);
    }
    if (cib_action(operation->name) != CIB_ACTIONS && cib_duration(delay) > 0) {
        strv_addf(ret, "%s %s start-delay=%s", resource->id, operation->name, delay);
    }
}

void capture_list_ignored_recovery(struct strv *ret, const struct cib *cib)
{
    CIB_EACH(resource, cib->resources)
    {
        const char *needs = cib_get(resource->meta, "requires");
        const struct cib_pair *multiple = cib_find_pair(resource->meta, "multiple-active");
        if (resource->kind != CIB_PRIMITIVE || streq(resource->standard, "stonith")) {
            continue;
        }
        if (streq(needs, "nothing") || streq(needs, "quorum")) {
            strv_addf(ret, "%s requires=%s", resource->id, needs);
        }
        if (multiple != NULL && !multiple->is_default) {
            strv_addf(ret, "%s multiple-active=%s", resource->id, multiple->value);
        }
        CIB_EACH(operation, resource->operations)
        {
            if (is_enabled(operation)) {
                list_operation(ret, resource, operation);
            }
        }
    }
}
