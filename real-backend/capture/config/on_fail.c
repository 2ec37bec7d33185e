/* See on_fail.h. */
#include "real-backend/capture/config/on_fail.h"

#include "core/util/owned.h"

#include <sys/param.h>

static bool is_enabled(const struct cib_operation *operation)
{
    const char *enabled = cib_get(operation->meta, "enabled");
    return enabled == NULL || cib_is_true(enabled);
}

bool capture_is_recurring_monitor(const struct cib_operation *operation)
{
    return streq(operation->name, "monitor") && operation->interval_ms > 0 &&
           !streq(operation->role, "Stopped") && is_enabled(operation);
}

/* Returns the member for the operation, or NULL if its failure is not simulated. */
static uint8_t *find_member(struct scenario_on_fail *on_fail, const struct cib_operation *operation)
{
    if (capture_is_recurring_monitor(operation)) {
        return &on_fail->monitor;
    }
    return streq(operation->name, "stop")    ? &on_fail->stop
           : streq(operation->name, "start") ? &on_fail->start
                                             : NULL;
}

/* Returns false for a value that is not simulated. */
static bool parse_recovery(const struct cib_operation *operation, const char *value, uint8_t *ret)
{
    *ret = streq(value, "block")   ? RECOVERY_BLOCK
           : streq(value, "fence") ? RECOVERY_FENCE
                                   : RECOVERY_RESTART;
    return *ret != RECOVERY_RESTART || (streq(value, "restart") && !streq(operation->name, "stop"));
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

/* ---- settings that are not simulated ---- */

/* Each setting is listed once, since a default can give it to hundreds of resources. */
struct ignored {
    struct ignored_setting {
        char *text;
        const char *first, *last; /* of the resources that have it */
        uint32_t resource_count;
    } * list;
    uint32_t count;
};

/* `operation` is the name of the operation that has the setting, or NULL. */
static void add_setting(struct ignored *ignored, const char *resource, const char *operation,
                        const struct cib_pair *pair)
{
    if (pair == NULL || pair->is_default) {
        return;
    }
    char *text = xasprintf("%s%s%s=%s", operation != NULL ? operation : "",
                           operation != NULL ? " " : "", pair->name, pair->value);
    for (uint32_t i = 0; i < ignored->count; i++) {
        struct ignored_setting *setting = &ignored->list[i];
        if (streq(setting->text, text)) {
            setting->resource_count += !streq(setting->last, resource);
            setting->last = resource;
            free(text);
            return;
        }
    }
    *ARRAY_APPEND(ignored->list, ignored->count) =
        (struct ignored_setting){text, resource, resource, 1};
}

/* The model of a CIB lists every action for each primitive, with the values of op_defaults. */
static bool can_occur(const struct cib_resource *resource, const struct cib_operation *operation)
{
    enum cib_action action = cib_action(operation->name);
    if (action == CIB_PROMOTE || action == CIB_DEMOTE) {
        return resource->promotable;
    }
    if (action == CIB_MIGRATE_TO || action == CIB_MIGRATE_FROM) {
        return cib_is_true(cib_get(resource->meta, "allow-migrate"));
    }
    return action != CIB_ACTIONS || streq(operation->name, "monitor");
}

/* A transition also waits for a first monitor that start-delay or interval-origin postpones. */
static void add_operation(struct ignored *ignored, const struct cib_resource *resource,
                          const struct cib_operation *operation)
{
    static const char *const names[] = {"start-delay", "interval-origin", "role_after_failure"};
    const struct cib_pair *on_fail = cib_find_pair(operation->meta, "on-fail");
    struct scenario_on_fail unused;
    uint8_t recovery;
    if (on_fail != NULL && (find_member(&unused, operation) == NULL ||
                            !parse_recovery(operation, on_fail->value, &recovery))) {
        add_setting(ignored, resource->id, operation->name, on_fail);
    }
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        add_setting(ignored, resource->id, operation->name,
                    cib_find_pair(operation->meta, names[i]));
    }
}

static void add_primitive(struct ignored *ignored, const struct cib_resource *resource)
{
    static const char *const names[] = {"container", "critical", "multiple-active"};
    const struct cib_pair *needs = cib_find_pair(resource->meta, "requires");
    if (needs != NULL && !streq(needs->value, "fencing")) {
        add_setting(ignored, resource->id, NULL, needs);
    }
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        add_setting(ignored, resource->id, NULL, cib_find_pair(resource->meta, names[i]));
    }
    if (streq(resource->provider, "pacemaker") && streq(resource->type, "remote")) {
        add_setting(ignored, resource->id, NULL,
                    cib_find_pair(resource->parameters, "reconnect_interval"));
    }
    CIB_EACH(operation, resource->operations)
    {
        if (is_enabled(operation) && can_occur(resource, operation)) {
            add_operation(ignored, resource, operation);
        }
    }
}

static void add_device(struct ignored *ignored, const struct cib_resource *device)
{
    const struct cib_pair *off = cib_find_pair(device->parameters, "pcmk_off_action");
    add_setting(ignored, device->id, NULL, cib_find_pair(device->meta, "provides"));
    if (off != NULL && !streq(off->value, "off")) {
        add_setting(ignored, device->id, NULL, off);
    }
}

static void add_constraint(struct ignored *ignored, const struct cib_constraint *constraint)
{
    const struct cib_pair *influence = cib_find_pair(constraint->options, "influence");
    if (influence != NULL && !cib_is_true(influence->value)) {
        add_setting(ignored, constraint->resource, NULL, influence);
    }
    add_setting(ignored, constraint->resource, NULL,
                cib_find_pair(constraint->options, "loss-policy"));
}

void capture_list_ignored_recovery(struct strv *ret, const struct cib *cib)
{
    struct ignored ignored = {0};
    CIB_EACH(resource, cib->resources)
    {
        if (streq(resource->standard, "stonith")) {
            add_device(&ignored, resource);
        } else if (resource->kind == CIB_PRIMITIVE) {
            add_primitive(&ignored, resource);
        }
    }
    CIB_EACH(constraint, cib->constraints)
    {
        add_constraint(&ignored, constraint);
    }
    for (uint32_t i = 0; i < ignored.count; i++) {
        const struct ignored_setting *setting = &ignored.list[i];
        if (setting->resource_count == 1) {
            strv_addf(ret, "%s of %s", setting->text, setting->first);
        } else {
            strv_addf(ret, "%s of %s and %u more", setting->text, setting->first,
                      setting->resource_count - 1);
        }
        free(setting->text);
    }
    free(ignored.list);
}
