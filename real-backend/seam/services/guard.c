/* What the guard's rules have in common: escapes, replication, and what depends on what. */
#include "real-backend/seam/guard.h"

#include "core/util/alloc.h"
#include "real-backend/seam/replication.h"

#include <stdlib.h>
#include <string.h>

static bool is_listed(const struct service *service, char *const *names, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        if (service_is_named(service, names[i])) {
            return true;
        }
    }
    return false;
}

bool guard_may_stop(const struct guard *guard, const struct service *service)
{
    const struct cau_options *options = guard->rules->options;
    return options != NULL && is_listed(service, options->may_stop, options->may_stop_count);
}

bool guard_elects_late(const struct guard *guard, const struct service *service)
{
    const struct cau_options *options = guard->rules->options;
    return service->promotable &&
           (service->elects_late || (options != NULL && is_listed(service, options->elects_late,
                                                                  options->elects_late_count)));
}

bool guard_covers(const struct guard *guard, const struct service *service)
{
    return service->guarded &&
           (guard->marks[service - guard->snapshot->services.list] & GUARD_FORGOTTEN) == 0;
}

/* ---- replication ---- */

bool guard_is_behind(const struct guard *guard, const struct service *service, const char *node,
                     char **ret_detail)
{
    const struct guard_rules *rules = guard->rules;
    const struct service_instance *primary = service_primary(service);
    if (ret_detail != NULL) {
        *ret_detail = NULL;
    }
    /* No helper runs on a guest node, so a primary there cannot be asked. */
    if (primary == NULL || strcmp(primary->node, primary->host) != 0 ||
        rules->replication == NULL || !replication_is_probed(service->agent)) {
        return false;
    }
    const char *report = rules->replication(rules->ctx, primary->node);
    if (report == NULL && ret_detail != NULL) {
        *ret_detail = xasprintf("the primary's node %s does not answer", primary->node);
    }
    return report == NULL ||
           replication_of(report, service->primitive, node, ret_detail) == REPLICATION_BEHIND;
}

struct service_counts guard_count(const struct guard *guard, const struct service *service)
{
    struct service_counts counts = service_count(service);
    bool late = guard_elects_late(guard, service); /* its replicas' scores mean nothing */
    counts.promotable = counts.promoted;
    for (uint32_t i = 0; service->promotable && i < service->instance_count; i++) {
        const struct service_instance *instance = &service->instances[i];
        counts.promotable += instance->role == SERVICE_UNPROMOTED &&
                             (late || instance->score >= 0) &&
                             !guard_is_behind(guard, service, instance->node, NULL);
    }
    return counts;
}

/* ---- dependencies ---- */

void guard_mark_with_dependents(const struct services *services, uint32_t index, uint8_t *marks,
                                uint8_t mark)
{
    const struct service *base = &services->list[index];
    if ((marks[index] & mark) != 0) {
        return;
    }
    marks[index] |= mark;
    if (*base->group != '\0' && index + 1 < services->count &&
        strcmp(base[1].group, base->group) == 0) {
        guard_mark_with_dependents(services, index + 1, marks, mark);
    }
    for (uint32_t i = 0; i < services->tie_count; i++) {
        const struct service_tie *tie = &services->ties[i];
        for (uint32_t k = service_is_named(base, tie->base) ? 0 : services->count;
             k < services->count; k++) {
            if (service_is_named(&services->list[k], tie->dependent)) {
                guard_mark_with_dependents(services, k, marks, mark);
            }
        }
    }
}

/* Was it down before each drain of this run? Then nothing that is guarded needs it. */
static bool was_always_down(const struct guard *guard, uint32_t index)
{
    bool down = false;
    for (uint32_t i = 0; i < guard->snapshot->node_count; i++) {
        const struct guard_noted *noted = guard->notes[i].services;
        if (noted != NULL && !noted[index].was_down) {
            return false;
        }
        down = down || noted != NULL;
    }
    return down;
}

static void mark_services(struct guard *guard)
{
    const struct services *services = &guard->snapshot->services;
    for (uint32_t i = 0; i < services->count; i++) {
        const struct service *service = &services->list[i];
        struct service_counts now = service_count(service);
        if (service->disabled && was_always_down(guard, i)) {
            guard->marks[i] |= GUARD_FORGOTTEN;
        } else if (service->disabled || service->demoted) {
            guard_mark_with_dependents(services, i, guard->marks, GUARD_FORGOTTEN);
        } else if (now.running > 0 && now.promoted == 0 && guard_elects_late(guard, service)) {
            guard_mark_with_dependents(services, i, guard->marks, GUARD_ELECTING);
        }
    }
    for (uint32_t i = 0; i < services->count; i++) {
        const struct service *service = &services->list[i];
        const struct service *planned = services_find(&guard->snapshot->planned, service->name);
        if (!service->managed) {
            guard->marks[i] |= GUARD_FORGOTTEN;
        } else if (service_is_up(service, service_count(planned))) {
            guard->marks[i] &= (uint8_t)~GUARD_FORGOTTEN; /* it does without what was stopped */
        }
    }
}

void guard_init(struct guard *ret, const struct guard_rules *rules, const struct snapshot *snapshot)
{
    *ret = (struct guard){.rules = rules,
                          .snapshot = snapshot,
                          .notes = xcalloc(snapshot->node_count + 1, sizeof *ret->notes),
                          .marks = xcalloc(snapshot->services.count + 1, sizeof *ret->marks)};
    guard_notes_parse(ret);
    mark_services(ret);
}

void guard_clear(struct guard *guard)
{
    for (uint32_t i = 0; guard->notes != NULL && i < guard->snapshot->node_count; i++) {
        free(guard->notes[i].services);
    }
    free(guard->notes);
    free(guard->marks);
    *guard = (struct guard){0};
}
