/* Compares the services with a node's note: the facts for R2, R3 and R4. */
#include "real-backend/coordinator/guard.h"

#include "core/util/owned.h"
#include "real-backend/coordinator/capabilities.h"
#include "real-backend/coordinator/services/copies.h"
#include "real-backend/coordinator/services/enqueue.h"

#define LOSSES_MAX 4u /* in one message */

static uint32_t index_of(const struct guard *guard, const struct snapshot_node *node)
{
    return (uint32_t)(node - guard->snapshot->nodes);
}

static const struct guard_note *note_of(const struct guard *guard, const struct snapshot_node *node)
{
    return &guard->notes[index_of(guard, node)];
}

static struct cau_recovery recovery_of(const struct guard *guard, const struct snapshot_node *node,
                                       uint32_t index)
{
    struct cau_hosts hosts = guard_hosts(guard, index);
    struct cau_recovery recovery;
    cau_hosts_recovery(&recovery, &hosts, index_of(guard, node));
    return recovery;
}

static struct cau_service_history history_of(const struct guard *guard,
                                             const struct snapshot_node *node, uint32_t index)
{
    const struct guard_noted *own = &note_of(guard, node)->services[index];
    struct cau_hosts hosts = guard_hosts(guard, index);
    const struct service *service = &guard->snapshot->services.list[index];
    const struct cau_takeover_facts takeover =
        enqueue_describe_takeover(guard->snapshot, service, node->name);
    struct cau_service_history history = {.failures = guard_failures(service, node->name),
                                          .noted_failures = own->failures,
                                          .added = own->added,
                                          .was_down = own->was_down,
                                          .noted_up = own->was_down && cau_hosts_noted_up(&hosts)};
    cau_takeover_excuse(&takeover, &history);
    return history;
}

/* ---- the facts ---- */

bool guard_newly_failed(const struct guard *guard, const struct snapshot_node *node, uint32_t index)
{
    if (note_of(guard, node)->services == NULL) {
        return false;
    }
    struct cau_service_history history = history_of(guard, node, index);
    return cau_service_newly_failed(&guard->rows[index], &history);
}

static bool can_be_given_back(const struct guard *guard, const struct snapshot_node *node)
{
    return note_of(guard, node)->services != NULL && node->facts.standby == CAU_STANDBY_OURS &&
           !node->undrained && node->facts.member && guard->snapshot->observer.quorate;
}

bool guard_wants_what_if(const struct guard *guard, const struct snapshot_node *node)
{
    bool is_held = can_be_given_back(guard, node);
    for (uint32_t i = 0; is_held && i < guard->snapshot->services.count; i++) {
        struct cau_service_history history = history_of(guard, node, i);
        if (cau_service_is_stranded(&guard->rows[i], &history)) {
            return true;
        }
    }
    return false;
}

static void add_capabilities(const struct guard *guard, uint32_t node, struct cau_node_facts *facts)
{
    const struct services *services = &guard->snapshot->services;
    CAU_AT_END(losses_clear) struct losses losses = {0};
    capabilities_compare(&losses, guard, node);
    for (uint32_t i = 0; i < losses.count; i++) {
        const struct loss *loss = &losses.list[i];
        cau_facts_add_capability(facts, loss->capability, loss->service, CAU_FACT_GOOD, loss->now);
    }
    /* Pacemaker may first try a fence device there long after the node's turn. */
    for (uint32_t i = 0; facts->service_failed == 0 && i < services->count; i++) {
        if (capabilities_fence_failed(guard, node, &services->list[i])) {
            facts->service_failed = guard->rows[i].id;
        }
    }
}

/* Without a note, the counts say nothing. The core judges the times [SPEC 9.17]. */
static void add_unnoted_failures(const struct guard *guard, const struct snapshot_node *node,
                                 struct cau_node_facts *facts)
{
    for (uint32_t i = 0; i < guard->snapshot->services.count; i++) {
        const struct service *service = &guard->snapshot->services.list[i];
        const struct cau_failures failures = guard_failures(service, node->name);
        const struct cau_takeover_facts takeover =
            enqueue_describe_takeover(guard->snapshot, service, node->name);
        if (!cau_takeover_explains(&takeover, &failures)) {
            cau_facts_add_unnoted_failure(facts, &guard->rows[i], failures);
        }
    }
}

static void add_changes(const struct guard *guard, uint32_t node, struct cau_node_facts *facts)
{
    for (uint32_t i = 0; i < guard->snapshot->services.count; i++) {
        struct cau_hosts hosts = guard_hosts(guard, i);
        if (cau_hosts_lost_to_ban(&hosts, node)) {
            cau_facts_add_change(facts, CAU_WHY_SERVICE_BANNED, guard->rows[i].id);
        }
    }
    if (guard->notes[node].deleted != 0) {
        cau_facts_add_change(facts, CAU_WHY_SERVICE_DELETED, guard->notes[node].deleted);
    }
}

void guard_facts(const struct guard *guard, const struct snapshot_node *node,
                 const struct services *in_service, struct cau_node_facts *facts)
{
    const struct services *services = &guard->snapshot->services;
    bool may_wait = in_service != NULL && can_be_given_back(guard, node);
    guard_copies_add_facts(guard, index_of(guard, node), facts);
    for (uint32_t i = 0; note_of(guard, node)->services != NULL && i < services->count; i++) {
        const struct cau_service *row = &guard->rows[i];
        struct cau_recovery recovery = recovery_of(guard, node, i);
        struct cau_service_history history = history_of(guard, node, i);
        cau_facts_add_recovery(facts, row, &recovery);
        cau_facts_add_failure(facts, row, &history);
        if (may_wait && cau_service_is_stranded(row, &history)) {
            struct cau_counts with_node = guard_count_in(in_service, &services->list[i]);
            cau_facts_add_stranded(facts, row, &with_node);
        }
    }
    guard_migrations_add_facts(guard, index_of(guard, node), facts);
    add_changes(guard, index_of(guard, node), facts);
    if (note_of(guard, node)->services != NULL) {
        add_capabilities(guard, index_of(guard, node), facts);
    } else {
        add_unnoted_failures(guard, node, facts);
    }
}

void guard_describe_outages(const struct guard *guard, struct cau_view *view)
{
    for (uint32_t i = 0; i < guard->snapshot->services.count; i++) {
        const struct cau_service *row = &guard->rows[i];
        if (!cau_service_is_guarded(row)) {
            continue;
        }
        bool down = !cau_service_is_up(row, &row->now);
        view->service_down |= down || row->now.running < row->min_instances;
        view->electing |= down && cau_service_awaits_election(row, &row->now);
    }
}

/* ---- in words ---- */

static void append_replicas(const struct guard *guard, const struct service *service,
                            struct cau_text *text)
{
    for (uint32_t i = 0; i < service->instance_count; i++) {
        const struct service_instance *instance = &service->instances[i];
        CAU_OWNED char *detail = NULL;
        if (instance->role != SERVICE_UNPROMOTED) {
            continue;
        }
        if (guard_is_behind(guard, service, instance->node, &detail)) {
            cau_text_printf(text, " (%s)", detail != NULL ? detail : "not in sync");
        } else if (guard_describe_instance(guard, service, instance) & CAU_INSTANCE_BANNED) {
            cau_text_printf(text, " (the replica on %s is still banned from promotion)",
                            instance->host);
        } else if (service->promotable && instance->score < 0 &&
                   !guard_elects_late(guard, service)) {
            cau_text_printf(text, " (the replica on %s has no usable promotion score)",
                            instance->host);
        }
    }
}

static void append_shortage(const struct guard *guard, const struct snapshot_node *node,
                            uint32_t index, const struct cau_recovery *recovery,
                            struct cau_text *text)
{
    struct cau_counts now = guard->rows[index].now, expected = recovery->expected;
    if (now.running < expected.running) {
        cau_text_printf(text, "has %u of %u running instances", now.running, expected.running);
        return;
    }
    if (now.promoted < expected.promoted) {
        cau_text_printf(text, "has %u of %u promoted instances", now.promoted, expected.promoted);
        return;
    }
    if (now.ready < expected.ready) {
        cau_text_printf(text, "has %u of %u promotable instances", now.ready, expected.ready);
    } else {
        cau_text_printf(text, "has not recovered on %s", node->name);
    }
    append_replicas(guard, &guard->snapshot->services.list[index], text);
}

void guard_explain_losses(const struct guard *guard, const struct snapshot_node *node,
                          enum cau_fact fact, struct cau_text *text)
{
    CAU_AT_END(losses_clear) struct losses losses = {0};
    capabilities_compare(&losses, guard, index_of(guard, node));
    uint32_t count = 0;
    for (uint32_t i = 0; i < losses.count; i++) {
        if (losses.list[i].now == fact && count++ < LOSSES_MAX) {
            cau_text_item(text, "; ", "%s %s", node->name, losses.list[i].message);
        }
    }
    if (count > LOSSES_MAX) {
        cau_text_printf(text, "; and %u more", count - LOSSES_MAX);
    }
}

bool guard_primary_is_missing(const struct guard *guard, const struct snapshot_node *node)
{
    const struct guard_noted *noted = note_of(guard, node)->services;
    for (uint32_t i = 0; noted != NULL && i < guard->snapshot->services.count; i++) {
        const struct cau_service *row = &guard->rows[i];
        uint8_t own = guard_instance(guard, index_of(guard, node), i);
        struct cau_recovery recovery = recovery_of(guard, node, i);
        if ((noted[i].note.own & CAU_INSTANCE_PROMOTED) && row->now.promoted > 0 &&
            cau_instance_level(row, own) != CAU_HOST_READY &&
            (recovery.lacks_instances || recovery.lacks_replicas)) {
            return guard_is_in_service(node);
        }
    }
    return false;
}

/* Returns whether the node's replica lacks nothing but the end of its ban, as in every turn. */
static bool awaits_only_lift(const struct guard *guard, const struct snapshot_node *node,
                             uint32_t index)
{
    uint8_t own = guard_instance(guard, index_of(guard, node), index);
    return cau_instance_awaits_lift(&guard->rows[index], own) &&
           cau_instance_level(&guard->rows[index], own & (uint8_t)~CAU_INSTANCE_BANNED) ==
               CAU_HOST_READY;
}

void guard_explain(const struct guard *guard, const struct snapshot_node *node,
                   struct cau_text *text)
{
    const struct services *services = &guard->snapshot->services;
    for (uint32_t i = 0; note_of(guard, node)->services != NULL && i < services->count; i++) {
        struct cau_recovery recovery = recovery_of(guard, node, i);
        struct cau_service_history history = history_of(guard, node, i);
        bool failed = cau_service_newly_failed(&guard->rows[i], &history) ||
                      capabilities_fence_failed(guard, index_of(guard, node), &services->list[i]);
        /* While the node is out, it is no news that its instances are missing. */
        bool lacks_replicas = recovery.lacks_replicas && !awaits_only_lift(guard, node, i);
        bool lacks =
            guard_is_in_service(node) ? recovery.lacks_instances || lacks_replicas : recovery.down;
        if (!failed && !lacks) {
            continue;
        }
        cau_text_item(text, "; ", "%s ", services->list[i].name);
        if (!failed) {
            append_shortage(guard, node, i, &recovery, text);
        } else if (history.failures.kind == CAU_FAILURE_START) {
            cau_text_printf(text, "failed to start%s on %s",
                            guard->rows[i].promotable ? " or to be promoted" : "", node->name);
        } else {
            cau_text_printf(text, "started on %s, but then failed its monitor", node->name);
        }
        const char *reason = service_exit_reason(&services->list[i], node->name);
        if (failed && *reason != '\0') {
            cau_text_printf(text, " (\"%s\")", reason);
        }
    }
}
