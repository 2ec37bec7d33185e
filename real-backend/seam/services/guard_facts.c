/* Compares the services with a node's note: the facts for R2, R3 and R4. */
#include "real-backend/seam/guard.h"

#include "core/driver/words.h"
#include "core/util/owned.h"
#include "real-backend/seam/snapshot_xml.h"

/* One service, against one note. */
struct comparison {
    struct service_counts now, expected;
    bool down, short_of_instances, short_of_replicas, failed, crashed;
};

static const struct guard_note *note_of(const struct guard *guard, const struct snapshot_node *node)
{
    return &guard->notes[node - guard->snapshot->nodes];
}

static struct comparison compare(const struct guard *guard, const struct snapshot_node *node,
                                 uint32_t index)
{
    const struct service *service = &guard->snapshot->services.list[index];
    const struct guard_noted *noted = &note_of(guard, node)->services[index];
    struct comparison c = {0};
    if (!guard_covers(guard, service)) {
        return c;
    }
    if (!noted->had_failed && !noted->was_down) {
        c.failed = snapshot_has_word(service->failed_on, node->name);
        c.crashed = !noted->had_crashed && snapshot_has_word(service->crashed_on, node->name);
    }
    if (noted->counts.running == 0) {
        return c;
    }
    c.now = guard_count(guard, service);
    c.expected = guard_expected(noted->counts, noted->left);
    if (service->demoted) {
        c.expected.promoted = c.expected.promotable = 0;
    }
    c.down = (c.now.running == 0 || (c.expected.promoted > 0 && c.now.promoted == 0)) &&
             !guard_may_stop(guard, service);
    c.short_of_instances =
        c.now.running < c.expected.running || c.now.promoted < c.expected.promoted;
    c.short_of_replicas = c.now.promotable < c.expected.promotable;
    return c;
}

/* ---- R4 ---- */

static bool was_up(const struct guard *guard, const struct snapshot_node *node, uint32_t index)
{
    bool up = !note_of(guard, node)->services[index].was_down;
    for (uint32_t i = 0; !up && i < guard->snapshot->node_count; i++) {
        const struct guard_noted *noted = guard->notes[i].services;
        up = noted != NULL && noted[index].counts.running > 0 && !noted[index].was_down;
    }
    return up;
}

/* It is down, and stays down unless something changes. */
static bool is_stranded(const struct guard *guard, const struct snapshot_node *node, uint32_t index)
{
    const struct service *service = &guard->snapshot->services.list[index];
    const struct service *planned = services_find(&guard->snapshot->planned, service->name);
    return guard_covers(guard, service) && (guard->marks[index] & GUARD_ELECTING) == 0 &&
           !service_is_up(service, service_count(service)) &&
           !service_is_up(service, service_count(planned)) &&
           /* An instance that is about to start gets its score only then. */
           service_count(planned).running <= service_count(service).running &&
           !guard_may_stop(guard, service) && was_up(guard, node, index);
}

static bool can_be_given_back(const struct guard *guard, const struct snapshot_node *node)
{
    return note_of(guard, node)->services != NULL && node->facts.standby == CAU_STANDBY_OURS &&
           !node->undrained && node->facts.member && guard->snapshot->observer.quorate;
}

bool guard_wants_what_if(const struct guard *guard, const struct snapshot_node *node)
{
    for (uint32_t i = 0; can_be_given_back(guard, node) && i < guard->snapshot->services.count;
         i++) {
        if (is_stranded(guard, node, i)) {
            return true;
        }
    }
    return false;
}

/* A stopped instance often has no score, so it is enough that the service would run at all. */
static bool would_return(const struct service *service, const struct services *in_service)
{
    struct service_counts then = service_count(services_find(in_service, service->name));
    return service_is_up(service, then) ||
           (then.running > 0 && service_count(service).running == 0);
}

/* ---- the facts ---- */

/* An address is down because its database is, so a promotable service is named before others. */
static void name_in(uint32_t *fact, bool applies, const struct service *service)
{
    if (applies && (*fact == 0 || service->promotable)) {
        *fact = cau_service_id(service->name);
    }
}

void guard_facts(const struct guard *guard, const struct snapshot_node *node,
                 const struct services *in_service, struct cau_node_facts *facts)
{
    const struct services *services = &guard->snapshot->services;
    bool all_electing = true, may_wait = in_service != NULL && can_be_given_back(guard, node);
    for (uint32_t i = 0; note_of(guard, node)->services != NULL && i < services->count; i++) {
        const struct service *service = &services->list[i];
        struct comparison c = compare(guard, node, i);
        name_in(&facts->service_down, c.down, service);
        name_in(&facts->service_short, c.short_of_instances, service);
        name_in(&facts->replica_short, c.short_of_replicas, service);
        name_in(&facts->service_failed, c.failed || c.crashed, service);
        name_in(&facts->service_waiting,
                may_wait && is_stranded(guard, node, i) && would_return(service, in_service),
                service);
        all_electing = all_electing && (!c.down || (guard->marks[i] & GUARD_ELECTING) != 0);
        if (c.expected.running > 0 && service->monitor_ms > facts->monitor_ms) {
            facts->monitor_ms = (uint32_t)service->monitor_ms;
            facts->service_monitored = cau_service_id(service->name);
        }
    }
    facts->electing = facts->service_down != 0 && all_electing;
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
        } else if (instance->score < 0 && !guard_elects_late(guard, service)) {
            cau_text_printf(text, " (the replica on %s has no usable promotion score)",
                            instance->host);
        }
    }
}

void guard_explain(const struct guard *guard, const struct snapshot_node *node,
                   struct cau_text *text)
{
    const struct services *services = &guard->snapshot->services;
    for (uint32_t i = 0; note_of(guard, node)->services != NULL && i < services->count; i++) {
        const struct service *service = &services->list[i];
        struct comparison c = compare(guard, node, i);
        if (!c.failed && !c.crashed && !c.short_of_instances && !c.short_of_replicas) {
            continue;
        }
        cau_text_item(text, "; ", "%s ", service->name);
        if (c.failed) {
            cau_text_printf(text, "failed to start or to be promoted on %s", node->name);
        } else if (c.crashed) {
            cau_text_printf(text, "started on %s, but then failed its monitor", node->name);
        } else if (c.now.running < c.expected.running) {
            cau_text_printf(text, "has %u of %u running instances", c.now.running,
                            c.expected.running);
        } else if (c.short_of_instances) {
            cau_text_printf(text, "has %u of %u promoted instances", c.now.promoted,
                            c.expected.promoted);
        } else {
            cau_text_printf(text, "has %u of %u promotable instances", c.now.promotable,
                            c.expected.promotable);
            append_replicas(guard, service, text);
        }
    }
}
