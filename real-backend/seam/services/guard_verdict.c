/* May a node be drained? R0 by the snapshot, R1 by the scheduler's what-if. */
#include "real-backend/seam/guard.h"

#include "core/driver/words.h"
#include "core/record.h"
#include "core/util/owned.h"
#include "real-backend/node/cluster/role.h"

#include <string.h>

#define NAMES_MAX 20 /* in one message */

/* One drain while it is judged. */
struct trial {
    const struct guard *guard;
    const struct snapshot_node *node;
    const struct services *after;
    uint8_t *marks; /* GUARD_ELECTING, as it would be after the drain */
};

bool guard_is_single(const struct snapshot *snapshot)
{
    uint32_t members = 0;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        members += snapshot->nodes[i].facts.kind == CAU_KIND_MEMBER;
    }
    return members <= 1;
}

/* ---- one service ---- */

/* What is only on its way to another node is guarded too. */
static struct service_counts counts_before(const struct guard *guard, const struct service *service)
{
    struct service_counts counts = guard_baseline(guard, service);
    struct service_counts planned =
        service_count(services_find(&guard->snapshot->planned, service->name));
    counts.running += planned.running;
    counts.promoted = service->demoted ? 0 : counts.promoted + planned.promoted;
    return counts;
}

static bool any_has_score(const struct service *service, const struct service *then)
{
    for (uint32_t i = 0; i < then->instance_count; i++) {
        const struct service_instance *now = service_instance_on(service, then->instances[i].host);
        if (now != NULL && now->score >= 0) {
            return true;
        }
    }
    return false;
}

/* The instance that would be promoted although it is not in sync, or NULL. Before a late election
 * nobody knows which one that is, so one replica in sync is enough. */
static const struct service_instance *lagging_successor(const struct guard *guard,
                                                        const struct service *service,
                                                        const struct service *then)
{
    const struct service_instance *lagging = NULL;
    bool elected = service_count(then).promoted > 0;
    for (uint32_t i = 0; i < then->instance_count; i++) {
        const struct service_instance *next = &then->instances[i];
        const struct service_instance *now = service_instance_on(service, next->host);
        if ((elected && next->role != SERVICE_PROMOTED) ||
            (now != NULL && now->role == SERVICE_PROMOTED)) {
            continue;
        }
        if (guard_is_behind(guard, service, next->node, NULL)) {
            lagging = next;
        } else if (!elected) {
            return NULL;
        }
    }
    return lagging;
}

static enum cau_reason objection(const struct trial *trial, uint32_t index)
{
    const struct guard *guard = trial->guard;
    const struct service *service = &guard->snapshot->services.list[index];
    if (trial->node->facts.role_fixed != 0) {
        return service_is_fixed_on(service, trial->node->name) ? CAU_WHY_ROLE_FIXED : CAU_WHY_NONE;
    }
    /* Caucus' own role is no service, but without it nobody would bring the node back. */
    bool own = strcmp(service->name, ROLE_ID) == 0 && !service->disabled;
    if (trial->after == NULL || !(own || guard_covers(guard, service)) ||
        guard_may_stop(guard, service)) {
        return CAU_WHY_NONE;
    }
    const struct service *then = services_find(trial->after, service->name);
    struct service_counts before = counts_before(guard, service), after = service_count(then);
    bool electing = (trial->marks[index] & GUARD_ELECTING) != 0;
    if (then == NULL || before.running == 0) {
        return CAU_WHY_NONE;
    }
    if (after.running == 0) {
        return electing ? CAU_WHY_NONE : CAU_WHY_SERVICE_WOULD_STOP;
    }
    if (before.promoted > 0 && after.promoted == 0 && !electing) {
        return any_has_score(service, then) ? CAU_WHY_SERVICE_WOULD_STOP
                                            : CAU_WHY_NOTHING_TO_PROMOTE;
    }
    return before.promoted > 0 && lagging_successor(guard, service, then) != NULL
               ? CAU_WHY_REPLICA_BEHIND
               : CAU_WHY_NONE;
}

static void mark_elections(const struct trial *trial)
{
    const struct services *services = &trial->guard->snapshot->services;
    for (uint32_t i = 0; trial->after != NULL && i < services->count; i++) {
        const struct service *service = &services->list[i];
        struct service_counts after = service_count(services_find(trial->after, service->name));
        if (after.running > 0 && after.promoted == 0 && guard_elects_late(trial->guard, service)) {
            guard_mark_with_dependents(services, i, trial->marks, GUARD_ELECTING);
        }
    }
}

/* ---- the message ---- */

static void append_names(const struct trial *trial, enum cau_reason why, const char *separator,
                         struct cau_text *text)
{
    const struct services *services = &trial->guard->snapshot->services;
    uint32_t count = 0;
    for (uint32_t i = 0; i < services->count; i++) {
        if (objection(trial, i) == why && count++ < NAMES_MAX) {
            cau_text_printf(text, "%s%s", count > 1 ? separator : "", services->list[i].name);
        }
    }
    cau_text_say(text, count > NAMES_MAX ? ",..." : "");
}

/* A ban, or a failed start, on another node is the usual reason why there is no place. */
static void append_obstacles(const struct trial *trial, const struct service *service,
                             struct cau_text *text)
{
    const struct services *services = &trial->guard->snapshot->services;
    for (uint32_t i = 0; i < services->ban_count; i++) {
        const struct service_ban *ban = &services->bans[i];
        const struct service *member = services_find(services, ban->resource);
        if (strcmp(ban->node, trial->node->name) != 0 &&
            (service_is_named(service, ban->resource) ||
             (member != NULL && strcmp(member->parent, service->parent) == 0))) {
            cau_text_printf(text, "; constraint %s bans it from %s", ban->id, ban->node);
        }
    }
    if (*service->failed_on != '\0') {
        cau_text_printf(text, "; it has failed on %s", service->failed_on);
    }
}

static void append_lag(const struct trial *trial, const struct service *service,
                       struct cau_text *text)
{
    CAU_OWNED char *detail = NULL;
    const struct service_instance *successor =
        lagging_successor(trial->guard, service, services_find(trial->after, service->name));
    guard_is_behind(trial->guard, service, successor->node, &detail);
    cau_text_printf(text, "%s would be promoted on a replica that is not in sync: %s",
                    service->name, detail != NULL ? detail : successor->node);
    cau_text_say(text, "; let it catch up, or repair the replication");
}

static char *message_of(const struct trial *trial, enum cau_reason why, const struct service *first)
{
    CAU_TEXT(text);
    if (why == CAU_WHY_ROLE_FIXED) {
        cau_text_say(&text, "Pacemaker will not move ");
        append_names(trial, why, ", ", &text);
        cau_text_say(&text, service_instance_on(first, trial->node->name)->managed
                                ? " (blocked); clean up its failure"
                                : " (unmanaged, in maintenance or blocked); manage it again or "
                                  "clean up its failure");
        cau_text_say(&text, ", or exclude the node");
    } else if (why == CAU_WHY_NOTHING_TO_PROMOTE) {
        cau_text_say(&text, "no other instance of ");
        append_names(trial, why, ", ", &text);
        cau_text_say(&text, " has a promotion score; let a replica catch up, or use --elects-late "
                            "if the agent chooses only once the primary is gone");
    } else if (why == CAU_WHY_REPLICA_BEHIND) {
        append_lag(trial, first, &text);
    } else {
        cau_text_say(&text, "no other node can run ");
        append_names(trial, why, ", ", &text);
        append_obstacles(trial, first, &text);
        cau_text_say(
            &text,
            "; check constraints, failures and capacity, or accept the outage with --may-stop ");
        append_names(trial, why, ",", &text);
    }
    return cau_text_take(&text);
}

struct guard_verdict guard_judge(const struct guard *guard, const struct snapshot_node *node,
                                 const struct services *after)
{
    /* An address stops because its database has no primary, so the database is named first. */
    static const uint8_t order[] = {CAU_WHY_ROLE_FIXED, CAU_WHY_NOTHING_TO_PROMOTE,
                                    CAU_WHY_REPLICA_BEHIND, CAU_WHY_SERVICE_WOULD_STOP};
    const struct services *services = &guard->snapshot->services;
    CAU_OWNED uint8_t *marks = xcalloc(services->count + 1, sizeof *marks);
    struct trial trial = {guard, node, guard_is_single(guard->snapshot) ? NULL : after, marks};
    mark_elections(&trial);
    for (size_t k = 0; k < ARRAY_SIZE(order); k++) {
        for (uint32_t i = 0; i < services->count; i++) {
            if (objection(&trial, i) == order[k]) {
                const struct service *first = &services->list[i];
                return (struct guard_verdict){message_of(&trial, order[k], first),
                                              cau_service_id(first->name), order[k]};
            }
        }
    }
    return (struct guard_verdict){0};
}
