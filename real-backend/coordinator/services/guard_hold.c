/* See guard_hold.h. */
#include "real-backend/coordinator/guard_hold.h"

#include "core/services/agents.h"
#include "real-backend/coordinator/replication.h"
#include "real-backend/coordinator/services/copies.h"
#include "real-backend/coordinator/snapshot_xml.h"
#include "real-backend/node/cluster/hold.h"

void hold_changes_clear(struct hold_changes *changes)
{
    for (uint32_t i = 0; i < changes->hold_count; i++) {
        free((void *)(uintptr_t)changes->holds[i].unchanged);
    }
    free(changes->holds);
    free(changes->bans);
    strv_clear(&changes->primaries);
    strv_clear(&changes->releases);
    strv_clear(&changes->texts);
}

void hold_changes_fill(const struct hold_changes *changes, struct wire_request *request)
{
    request->holds = changes->holds;
    request->hold_count = changes->hold_count;
    request->releases = (const char *const *)changes->releases.list;
    request->release_count = changes->releases.count;
    request->bans = changes->bans;
    request->ban_count = changes->ban_count;
    request->primaries = (const char *const *)changes->primaries.list;
    request->primary_count = changes->primaries.count;
}

static const char *copy_text(struct hold_changes *changes, const char *text)
{
    strv_add(&changes->texts, wire_text(text));
    return changes->texts.list[changes->texts.count - 1];
}

/* ---- the attributes whose change ends a hold ---- */

/* Pacemaker counts the failures of each monitor interval in an attribute of its own. */
static void add_fail_counts(struct strv *names, const struct cib_node *node, const char *resource)
{
    CIB_EACH(history, node->histories)
    {
        CIB_EACH(result, streq(history->resource, resource) ? history->results : NULL)
        {
            CAU_OWNED char *name =
                xasprintf("fail-count-%s#monitor_%lld", resource, (long long)result->interval_ms);
            if (result->interval_ms != 0) {
                strv_add_once(names, name);
            }
        }
    }
}

/* A hold outweighs a finite rule, such as a preference for the best connectivity. */
static void add_placement_attributes(struct strv *names, const struct snapshot *snapshot,
                                     const struct service *service)
{
    CIB_EACH(location, snapshot->cib.constraints)
    {
        const struct cib_resource *resource = cib_find_resource(&snapshot->cib, location->resource);
        bool applies = resource != NULL && !starts_with(location->id, HOLD_PREFIX) &&
                       (streq(resource->top->id, service->parent) ||
                        snapshot_has_word(snapshot->with_promoted, resource->top->id));
        CIB_EACH(term, applies ? location->terms : NULL)
        {
            if (*term->attribute != '#') { /* built-in ones are not in the CIB */
                strv_add_once(names, term->attribute);
            }
        }
    }
}

static void set_unchanged(struct hold_changes *changes, struct wire_hold *hold,
                          const struct snapshot *snapshot, const struct service *service)
{
    const struct cib_node *node = cib_find_node(&snapshot->cib, hold->node);
    STRV names = {0};
    if (node != NULL) {
        add_fail_counts(&names, node, service->primitive);
        cib_list_names(&names, node->attributes, CIB_HEALTH_PREFIX);
    }
    add_placement_attributes(&names, snapshot, service);
    struct wire_pair *pairs = xcalloc(names.count + 1, sizeof *pairs);
    for (uint32_t i = 0; i < names.count; i++) {
        const char *value = cib_node_value(&snapshot->cib, hold->node, names.list[i]);
        pairs[i].name = copy_text(changes, names.list[i]);
        pairs[i].value = copy_text(changes, value);
    }
    hold->unchanged = pairs;
    hold->unchanged_count = names.count;
}

/* ---- new holds ---- */

static const struct service_instance *find_primary(const struct services *services,
                                                   const char *name)
{
    const struct service *service = services_find(services, name);
    return service != NULL ? service_primary(service) : NULL;
}

static bool is_outdated(const struct guard *guard, const struct snapshot_node *node, uint32_t index)
{
    return guard_copy(guard, (uint32_t)(node - guard->snapshot->nodes), index)->state ==
           CAU_COPY_OUTDATED;
}

/* Returns the instance to hold, or NULL. During a switchover, that is the next primary. */
static const struct service_instance *
instance_to_hold(const struct guard *guard, const struct snapshot_node *node, uint32_t index)
{
    const struct guard_noted *noted = guard->notes[node - guard->snapshot->nodes].services;
    const struct cau_service_note note =
        noted != NULL ? noted[index].note : (struct cau_service_note){0};
    const struct service *service = &guard->snapshot->services.list[index];
    const struct service_instance *next = find_primary(&guard->snapshot->planned, service->name);
    struct cau_service row = guard->rows[index];
    row.now.promoted = row.planned.promoted;
    if (next == NULL || !cau_hold_is_needed(&row, &note, is_outdated(guard, node, index))) {
        return NULL;
    }
    const struct service_instance *instance = service_instance_on(service, next->host);
    return instance != NULL && instance->score >= 0 && hold_can_keep(service, instance) ? instance
                                                                                        : NULL;
}

static struct wire_pair min_score(struct hold_changes *changes, const struct service *service,
                                  const struct service_instance *primary)
{
    /* With such an agent, a healthy primary's score drops to 1 during each monitor. */
    bool unsteady = cau_agent_has(service->agent, CAU_AGENT_OUTRANKS_PRIMARY);
    CAU_OWNED char *name = xasprintf(HOLD_SCORE_PREFIX "%s", service->primitive);
    CAU_OWNED char *value = xasprintf("%d", unsteady ? 1 : (int)primary->score);
    return (struct wire_pair){copy_text(changes, name), copy_text(changes, value)};
}

static void add_hold(struct hold_changes *changes, const struct guard *guard,
                     const struct snapshot_node *node, uint32_t index)
{
    const struct snapshot *snapshot = guard->snapshot;
    const struct service *service = &snapshot->services.list[index];
    const struct service_instance *primary = instance_to_hold(guard, node, index);
    const struct snapshot_node *host =
        primary != NULL ? snapshot_find_node(snapshot, primary->node) : NULL;
    if (host == NULL || host == node) {
        return;
    }
    CAU_OWNED char *id = xasprintf(HOLD_PREFIX "%s-%s-%s", service->name, host->id, node->id);
    struct wire_hold hold = {.id = copy_text(changes, id),
                             .clone = service->parent,
                             .node = host->name,
                             .node_id = host->id,
                             .min_score = min_score(changes, service, primary)};
    set_unchanged(changes, &hold, snapshot, service);
    *ARRAY_APPEND(changes->holds, changes->hold_count) = hold;
    CIB_EACH(old, snapshot->cib.constraints)
    {
        if (streq(old->id, id)) { /* a write would be merged with the old rule */
            strv_add_once(&changes->releases, id);
        }
    }
}

void guard_hold_set(struct hold_changes *changes, const struct guard *guard,
                    const struct snapshot_node *node)
{
    for (uint32_t i = 0; i < guard->snapshot->services.count; i++) {
        add_hold(changes, guard, node, i);
    }
}

bool guard_hold_is_missing(const struct guard *guard, uint32_t node, uint32_t index)
{
    CAU_AT_END(hold_changes_clear) struct hold_changes changes = {0};
    if (guard_copy(guard, node, index)->lacks_hold) {
        add_hold(&changes, guard, &guard->snapshot->nodes[node], index);
    }
    return changes.hold_count > 0;
}

void guard_hold_add(struct hold_changes *changes, const struct guard *guard,
                    const struct snapshot_node *node, uint32_t index)
{
    add_hold(changes, guard, node, index);
    guard_require_primaries(changes, guard, node);
}

/* ---- bans ---- */

void guard_require_primaries(struct hold_changes *changes, const struct guard *guard,
                             const struct snapshot_node *node)
{
    const struct snapshot *snapshot = guard->snapshot;
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        const struct service_instance *primary = service_primary(&snapshot->services.list[i]);
        const struct snapshot_node *host =
            primary != NULL ? snapshot_find_node(snapshot, primary->host) : NULL;
        if (host != NULL && host->facts.member && host->facts.kind == CAU_KIND_MEMBER &&
            is_outdated(guard, node, i)) {
            strv_add_once(&changes->primaries, host->id);
        }
    }
}

void guard_ban_change(struct hold_changes *changes, const struct guard *guard,
                      const struct snapshot_node *node, uint32_t index)
{
    uint32_t position = (uint32_t)(node - guard->snapshot->nodes);
    const struct service *service = &guard->snapshot->services.list[index];
    const struct cau_copy_record *record = guard_copy(guard, position, index);
    const struct ban *old = holds_find_ban(&guard->snapshot->holds, service->name, node->name);
    CAU_OWNED char *id =
        ban_format_id(service->name, node->id, guard_copy_outdated_at(guard, position, index));
    *ARRAY_APPEND(changes->bans, changes->ban_count) =
        (struct wire_ban){.id = old != NULL ? old->id : copy_text(changes, id),
                          .clone = service->parent,
                          .promotion_only = record->ban == CAU_BAN_PROMOTION,
                          .lift = record->ban == CAU_BAN_NONE};
    if (record->needs_hold) {
        guard_hold_add(changes, guard, node, index);
    }
}

/* ---- existing holds ---- */

void guard_hold_release(struct hold_changes *changes, const struct guard *guard,
                        const struct snapshot_node *node)
{
    const struct snapshot *snapshot = guard->snapshot;
    for (uint32_t i = 0; i < snapshot->holds.count; i++) {
        const struct hold *hold = &snapshot->holds.list[i];
        const struct service *service = services_find(&snapshot->services, hold->service);
        if (service == NULL || !streq(hold->replica, node->name)) {
            continue;
        }
        uint32_t index = (uint32_t)(service - snapshot->services.list);
        uint32_t position = (uint32_t)(node - snapshot->nodes);
        if (!guard_copy(guard, position, index)->keeps_hold &&
            cau_hold_may_end(guard_instance(guard, position, index),
                             is_outdated(guard, node, index))) {
            strv_add(&changes->releases, hold->id);
        }
    }
}

bool guard_hold_is_releasable(const struct guard *guard, const struct snapshot_node *node)
{
    CAU_AT_END(hold_changes_clear) struct hold_changes changes = {0};
    guard_hold_release(&changes, guard, node);
    return changes.releases.count > 0;
}

void guard_hold_confirm(struct hold_changes *changes, const struct guard *guard, uint32_t node,
                        uint32_t index)
{
    const struct snapshot *snapshot = guard->snapshot;
    for (uint32_t i = 0; i < snapshot->holds.count; i++) {
        const struct hold *hold = &snapshot->holds.list[i];
        if (hold->unconfirmed && streq(hold->replica, snapshot->nodes[node].name) &&
            service_is_named(&snapshot->services.list[index], hold->service) &&
            guard_copy(guard, node, index)->is_confirmed) {
            CAU_OWNED char *id = xasprintf("%s." HOLD_UNCONFIRMED, hold->id);
            strv_add(&changes->releases, id);
        }
    }
}

bool guard_hold_is_obsolete(const struct guard *guard, const struct hold *hold)
{
    const struct snapshot *snapshot = guard->snapshot;
    const struct service *service = services_find(&snapshot->services, hold->service);
    const struct snapshot_node *replica = snapshot_find_node(snapshot, hold->replica);
    if (service == NULL || replica == NULL) {
        return true;
    }
    uint32_t node = (uint32_t)(replica - snapshot->nodes);
    uint32_t index = (uint32_t)(service - snapshot->services.list);
    if (guard_copy(guard, node, index)->hold_is_stale) {
        return true;
    }
    uint8_t own = guard_instance(guard, node, index);
    bool measurable =
        cau_agent_evidence(service->agent) == CAU_EVIDENCE_MEASURED || (own & CAU_INSTANCE_BEHIND);
    return guard->notes[node].services == NULL && service_primary(service) != NULL &&
           guard_report_of(guard, replica->name) != NULL &&
           cau_hold_is_obsolete(own, guard_replica_fact(guard, service, replica->name), measurable);
}

static bool proves_loss(const struct guard *guard, const struct hold *hold)
{
    const struct snapshot *snapshot = guard->snapshot;
    const struct service *service = services_find(&snapshot->services, hold->service);
    const struct snapshot_node *replica = snapshot_find_node(snapshot, hold->replica);
    return service != NULL && replica != NULL &&
           guard_copy(guard, (uint32_t)(replica - snapshot->nodes),
                      (uint32_t)(service - snapshot->services.list))
               ->keeps_hold;
}

bool guard_hold_is_stale(const struct guard *guard, const struct hold *hold, cau_msec now)
{
    const struct snapshot *snapshot = guard->snapshot;
    const struct service_instance *primary = find_primary(&snapshot->services, hold->service);
    const struct snapshot_node *node =
        primary != NULL ? snapshot_find_node(snapshot, primary->host) : NULL;
    /* A primary on a drained node has yet to move to where it is held. */
    bool moved = node != NULL && guard_is_in_service(node) && !streq(primary->node, hold->primary);
    return !proves_loss(guard, hold) &&
           (moved || now >= hold->expires || guard_hold_is_obsolete(guard, hold));
}
