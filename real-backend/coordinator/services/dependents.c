/* See dependents.h. */
#include "real-backend/coordinator/services/dependents.h"

#include "core/util/json.h"
#include "real-backend/coordinator/replication.h"

/* Patroni copies its permanent slots to each replica, but only while that has no ban. */
static bool is_copied(const struct snapshot *snapshot, const char *slot)
{
    JSON_OWNED *slots = cJSON_Parse(wire_text(snapshot->patroni.slots));
    return json_get(slots, slot) != NULL;
}

static bool may_lose_slots(const struct guard *guard, const struct service *service)
{
    return guard->rows[service - guard->snapshot->services.list].may_lose_writes;
}

/* A ban makes Patroni drop the member's copy of a slot, and with it the WAL that only the slot has
 * kept. The next copy would be useless. */
static void append_idle_slots(struct cau_text *text, const struct guard *guard,
                              const struct service *service, const char *primary)
{
    const char *report = guard_report_of(guard, primary);
    for (char *slot; (slot = replication_next(&report, service, PROBE_SLOT_IDLE)) != NULL;
         free(slot)) {
        if (is_copied(guard->snapshot, slot) && !may_lose_slots(guard, service)) {
            cau_text_item(text, ", ", "a logical consumer that is absent and behind (slot %s)",
                          slot);
        }
    }
}

static void append_work(struct cau_text *text, const struct guard *guard,
                        const struct service *service, const char *node, const char *drained)
{
    const char *report = guard_report_of(guard, node);
    for (char *work; (work = replication_next(&report, service, PROBE_WORK)) != NULL; free(work)) {
        cau_text_item(text, ", ", "%s", work);
        if (!streq(node, drained)) {
            cau_text_printf(text, " on %s", node);
        }
    }
}

char *guard_find_work(const struct guard *guard, const char *node)
{
    const struct snapshot *snapshot = guard->snapshot;
    CAU_TEXT(text);
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        const struct service_instance *primary = service_primary(service);
        bool is_primary = primary != NULL && streq(primary->node, node);
        /* A promotion ends a replica's backup too. */
        for (uint32_t k = 0; service->promotable && k < service->instance_count; k++) {
            if (is_primary || streq(service->instances[k].node, node)) {
                append_work(&text, guard, service, service->instances[k].node, node);
            }
        }
        if (primary != NULL && service_instance_on(service, node) != NULL) {
            append_idle_slots(&text, guard, service, primary->node);
        }
        if (is_primary && snapshot->patroni.scheduled_at != NULL) {
            cau_text_item(&text, ", ",
                          "a switchover that is scheduled for %s (`patronictl flush` deletes it)",
                          snapshot->patroni.scheduled_at);
        }
    }
    return text.size > 0 ? cau_text_take(&text) : NULL;
}

static bool has_slot(const char *report, const struct service *service, const char *slot)
{
    bool found = false;
    for (char *own; (own = replication_next(&report, service, PROBE_SLOT)) != NULL; free(own)) {
        found |= streq(own, slot);
    }
    return found;
}

enum { COPIED = 1, NOT_COPIED = 2 };

/* Returns a slot of the primary that the replica lacks, and that is of one of these kinds. */
static char *find_slot(const struct guard *guard, const struct service *service, const char *node,
                       unsigned kinds)
{
    const struct service_instance *primary = service_primary(service);
    const char *report = primary != NULL ? guard_report_of(guard, primary->node) : NULL;
    for (char *slot; (slot = replication_next(&report, service, PROBE_SLOT)) != NULL; free(slot)) {
        if (!has_slot(guard_report_of(guard, node), service, slot) &&
            (kinds & (is_copied(guard->snapshot, slot) ? COPIED : NOT_COPIED))) {
            return slot;
        }
    }
    return NULL;
}

char *guard_find_missing_slot(const struct guard *guard, const struct service *service,
                              const char *node)
{
    return may_lose_slots(guard, service) ? NULL
                                          : find_slot(guard, service, node, COPIED | NOT_COPIED);
}

char *guard_find_awaited_slot(const struct guard *guard, const struct service *service,
                              const char *node)
{
    const struct patroni_member *member =
        patroni_find_member(&guard->snapshot->patroni, guard_standby_name(guard, node));
    return member == NULL || member->nofailover || may_lose_slots(guard, service)
               ? NULL
               : find_slot(guard, service, node, COPIED);
}

char *guard_describe_lost_slot(const struct guard *guard, const struct service *service)
{
    const char *lacking = NULL;
    CAU_OWNED char *slot = NULL;
    for (uint32_t i = 0; i < service->instance_count; i++) {
        const struct service_instance *replica = &service->instances[i];
        const char *report = guard_report_of(guard, replica->node);
        CAU_OWNED char *answer = replication_next(&report, service, PROBE_SYNCHRONOUS);
        if (replica->role == SERVICE_UNPROMOTED && answer != NULL) {
            cau_replace(&slot, find_slot(guard, service, replica->node, NOT_COPIED));
            lacking = replica->node;
            if (slot == NULL) {
                return NULL;
            }
        }
    }
    if (slot == NULL) {
        return NULL;
    }
    CAU_OWNED char *remedy =
        guard->snapshot->kind == KIND_PATRONI
            ? xasprintf("Patroni copies it after `patronictl edit-config -s slots.%s.type=logical "
                        "-s slots.%s.database=DATABASE -s slots.%s.plugin=PLUGIN`",
                        slot, slot, slot)
            : xstrdup("from version 17, PostgreSQL can copy it: see sync_replication_slots");
    return xasprintf("the replica on %s lacks the logical slot %s, whose consumer would miss "
                     "changes (%s)",
                     lacking, slot, remedy);
}
