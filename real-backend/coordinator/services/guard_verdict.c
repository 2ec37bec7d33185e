/* May a node be drained? R0 by the snapshot, R1 by the scheduler's what-if. */
#include "real-backend/coordinator/guard.h"

#include "core/record.h"
#include "core/services/agents.h"
#include "core/util/owned.h"
#include "real-backend/coordinator/replication.h"
#include "real-backend/coordinator/services/dependents.h"
#include "real-backend/coordinator/services/enqueue.h"
#include "real-backend/node/cluster/role.h"

#include <string.h>
#include <sys/param.h>

#define NAMES_MAX    20  /* in one message */
#define CAUSES_BYTES 300 /* a longer message gets no causes of further services */

/* One drain while it is judged. */
struct trial {
    const struct guard *guard;
    const struct snapshot_node *node;
    const struct services *after;
    uint8_t *marks; /* GUARD_FOLLOWER, and GUARD_ELECTING as it would be after the drain */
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

/* What the host of an instance in the what-if has now, as enum cau_instance. A successor that lacks
 * a logical slot is behind. */
static uint8_t present_instance(const struct guard *guard, const struct service *service,
                                const struct service_instance *next)
{
    const struct service_instance *now = service_instance_on(service, next->host);
    const struct service_instance none = {
        .node = next->node, .score = SERVICE_NO_SCORE, .role = SERVICE_INACTIVE};
    CAU_OWNED char *slot =
        next->role == SERVICE_PROMOTED ? guard_find_missing_slot(guard, service, next->node) : NULL;
    return guard_describe_instance(guard, service, now != NULL ? now : &none) |
           (slot != NULL ? CAU_INSTANCE_BEHIND : 0);
}

/* Returns the instances that commits need, by the present primary or by the one after the drain. */
static uint32_t server_minimum(const struct trial *trial, const struct service *service)
{
    const struct service *then =
        trial->after != NULL ? services_find(trial->after, service->name) : NULL;
    const struct service_instance *next = then != NULL ? service_primary(then) : NULL;
    uint32_t now = guard_server_minimum(trial->guard, service);
    uint32_t later = next != NULL ? guard_successor_minimum(trial->guard, service, next->node) : 0;
    return MAX(now, later);
}

/* Returns the service as it counts for this drain. */
static struct cau_service row_of(const struct trial *trial, uint32_t index)
{
    const struct service *service = &trial->guard->snapshot->services.list[index];
    struct cau_service row = trial->guard->rows[index];
    /* Caucus' own role is no service, but without it nobody would bring the node back. */
    row.serves |= strcmp(service->name, ROLE_ID) == 0;
    uint32_t needed = server_minimum(trial, service);
    row.min_instances = MAX(row.min_instances, needed);
    return row;
}

static struct cau_budget budget_of(const struct trial *trial, uint32_t index,
                                   const struct cau_service *row)
{
    const struct guard *guard = trial->guard;
    const char *agent = guard->snapshot->services.list[index].known_as;
    struct cau_budget budget = {.others_out = guard->others_out,
                                .reports_minimum = cau_agent_has(agent, CAU_AGENT_REPORTS_MINIMUM),
                                .reports_need = !row->promotable &&
                                                cau_agent_has(agent, CAU_AGENT_REPORTS_NEED)};
    struct cau_hosts hosts = guard_hosts(guard, index);
    hosts.service = row;
    cau_hosts_budget(&budget, &hosts, (uint32_t)(trial->node - guard->snapshot->nodes));
    return budget;
}

static enum cau_reason objection(const struct trial *trial, uint32_t index)
{
    const struct guard *guard = trial->guard;
    const struct service *service = &guard->snapshot->services.list[index];
    const struct service *then =
        trial->after != NULL ? services_find(trial->after, service->name) : NULL;
    struct cau_service row = row_of(trial, index);
    struct cau_drain drain = {.fixed = trial->node->facts.role_fixed != 0 &&
                                       service_is_fixed_on(service, trial->node->name),
                              .predicted = then != NULL,
                              .budget = budget_of(trial, index, &row),
                              .electing = (trial->marks[index] & GUARD_ELECTING) != 0};
    for (uint32_t i = 0; then != NULL && i < then->instance_count; i++) {
        const struct service_instance *next = &then->instances[i];
        if (next->role != SERVICE_INACTIVE) {
            cau_drain_add_instance(&drain, present_instance(guard, service, next),
                                   next->role == SERVICE_PROMOTED);
        }
    }
    if (then != NULL) {
        drain.handover = enqueue_handover(guard, service, trial->node->name, trial->after);
    }
    return cau_drain_objection(&row, &drain);
}

static void mark_elections(const struct trial *trial)
{
    const struct services *services = &trial->guard->snapshot->services;
    for (uint32_t i = 0; trial->after != NULL && i < services->count; i++) {
        struct cau_counts after = guard_count_in(trial->after, &services->list[i]);
        if (cau_service_awaits_election(&trial->guard->rows[i], &after)) {
            guard_mark_with_dependents(services, i, trial->marks, GUARD_ELECTING);
        }
    }
}

/* Marks the services that may find a node once a replica has caught up. */
static void mark_followers(const struct trial *trial)
{
    const struct services *services = &trial->guard->snapshot->services;
    for (uint32_t i = 0; i < services->count; i++) {
        const struct service *service = &services->list[i];
        if (objection(trial, i) == CAU_WHY_SERVICE_WOULD_STOP &&
            services_placed_by_attribute(services, service)) {
            guard_mark_with_dependents(services, i, trial->marks, GUARD_FOLLOWER);
        } else if (service->promotable) {
            uint8_t own = trial->marks[i];
            guard_mark_with_dependents(services, i, trial->marks, GUARD_FOLLOWER);
            trial->marks[i] = own;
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

/* Appends why the other nodes do not run the service. Returns whether one of them may be broken,
 * so that the drained node could be the service's last good one. */
static bool append_causes(const struct trial *trial, const struct service *service,
                          struct cau_text *text)
{
    const struct snapshot *snapshot = trial->guard->snapshot;
    bool broken = false;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *other = &snapshot->nodes[i];
        if (other == trial->node) {
            continue;
        }
        broken |= services_append_obstacles(&snapshot->services, service, other->name, text);
        if (guard_failure(service, other->name) != CAU_FAILURE_NONE &&
            service_instance_on(service, other->name) == NULL) {
            cau_text_printf(text, "; it has failed on %s", other->name);
            service_append_failure(service, other->name, text);
            broken = true;
        }
    }
    return broken;
}

/* Is the service refused for this reason, or needed by one that is? */
static bool is_involved(const struct trial *trial, enum cau_reason why, uint32_t index)
{
    const struct services *services = &trial->guard->snapshot->services;
    CAU_OWNED uint8_t *dependents = xcalloc(services->count, sizeof *dependents);
    guard_mark_with_dependents(services, index, dependents, 1);
    for (uint32_t i = 0; i < services->count; i++) {
        if (dependents[i] != 0 && objection(trial, i) == why) {
            return true;
        }
    }
    return false;
}

static bool is_in_foreign_standby(const struct snapshot_node *node)
{
    return node->facts.member && node->facts.standby == CAU_STANDBY_OTHER;
}

/* Appends the other members that are out of service. Returns whether one is offline. */
static bool append_absent(const struct trial *trial, struct cau_text *text)
{
    const struct snapshot *snapshot = trial->guard->snapshot;
    bool offline = false;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *other = &snapshot->nodes[i];
        if (other != trial->node && other->facts.kind == CAU_KIND_MEMBER &&
            (!guard_is_in_service(other) || other->facts.maintenance)) {
            cau_text_printf(text, "; %s is %s", other->name,
                            !other->facts.member           ? "offline"
                            : other->facts.maintenance     ? "in maintenance mode"
                            : is_in_foreign_standby(other) ? "in an administrator's standby"
                                                           : "in standby");
            offline |= !other->facts.member;
        }
    }
    return offline;
}

/* Appends how to end an administrator's standby, and the separator for the next remedy. Without
 * --lifetime, crm_standby deletes both a permanent standby and one that lasts until a restart. */
static void append_standby_remedy(const struct trial *trial, struct cau_text *text)
{
    const struct snapshot *snapshot = trial->guard->snapshot;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *other = &snapshot->nodes[i];
        if (other != trial->node && is_in_foreign_standby(other)) {
            cau_text_say(text, "; if that work is finished, run `crm_standby --node ");
            cau_text_word(text, other->name);
            cau_text_say(text, " --delete`; otherwise ");
            return;
        }
    }
    cau_text_say(text, "; ");
}

/* append_causes() for the first refused service, and then for the others and what they need. */
static bool append_all_causes(const struct trial *trial, enum cau_reason why,
                              const struct service *first, struct cau_text *text)
{
    const struct services *services = &trial->guard->snapshot->services;
    bool broken = append_causes(trial, first, text);
    for (uint32_t i = 0; i < services->count; i++) {
        CAU_TEXT(causes);
        bool failed = append_causes(trial, &services->list[i], &causes);
        bool wanted = text->size < CAUSES_BYTES || (failed && !broken);
        if (wanted && strstr(text->data, causes.data) == NULL && is_involved(trial, why, i)) {
            cau_text_printf(text, "; %s:%s", services->list[i].name, causes.data + 1);
            broken |= failed;
        }
    }
    return append_absent(trial, text) || broken;
}

/* --may-stop is offered only where the service can be expected to come back: the update may be
 * what has broken the other nodes. */
static void append_remedy(const struct trial *trial, enum cau_reason why,
                          const struct service *first, const char *usual, struct cau_text *text)
{
    if (append_all_causes(trial, why, first, text)) {
        cau_text_say(text, "; repair that first");
        return;
    }
    append_standby_remedy(trial, text);
    cau_text_printf(text, "%s, or accept the outage with --may-stop ", usual);
    append_names(trial, why, ",", text);
}

/* The replica that lags is the successor, or else one that the minimum needs. */
static void append_lag(const struct trial *trial, const struct service *service,
                       struct cau_text *text)
{
    const struct service *then = services_find(trial->after, service->name);
    const struct service_instance *primary = service_primary(service),
                                  *next = service_primary(then);
    CAU_OWNED char *detail = NULL;
    bool moves = primary == NULL || next == NULL || strcmp(primary->node, next->node) != 0;
    bool promotes =
        moves && (next == NULL || guard_is_behind(trial->guard, service, next->node, &detail));
    CAU_OWNED char *slot =
        moves && !promotes ? guard_find_missing_slot(trial->guard, service, next->node) : NULL;
    if (slot != NULL) {
        cau_text_printf(text, "the replica of %s on %s lacks the logical slot %s", service->name,
                        next->node, slot);
        return;
    }
    for (uint32_t i = 0; detail == NULL && i < then->instance_count; i++) {
        if (then->instances[i].role != SERVICE_PROMOTED) {
            guard_is_behind(trial->guard, service, then->instances[i].node, &detail);
        }
    }
    const struct cau_service *row =
        &trial->guard->rows[service - trial->guard->snapshot->services.list];
    if (moves && !promotes && row->planned.running > row->now.running) {
        cau_text_printf(text,
                        "a replica of %s is starting, and could be promoted before it is in sync",
                        service->name);
        return;
    }
    if (!moves && detail == NULL &&
        guard_is_behind(trial->guard, service, trial->node->name, &detail)) {
        cau_text_printf(text, "%s may need this standby for its commits: %s", service->name,
                        detail);
        return;
    }
    cau_text_printf(text, "%s would %s%s%s; let it catch up, or repair the replication",
                    service->name,
                    promotes ? "be promoted on a replica that is not in sync"
                             : "have fewer instances in sync than it needs",
                    detail != NULL ? ": " : "", wire_text(detail));
}

/* The same for a plain clone: the node's own member may object, or else the others lag. */
static void append_member_lag(const struct trial *trial, const struct service *service,
                              struct cau_text *text)
{
    const struct service_instance *own = service_instance_on(service, trial->node->name);
    CAU_OWNED char *need = own != NULL ? guard_member_need(trial->guard, service, own->node) : NULL;
    if (need != NULL) {
        cau_text_printf(text, "%s on %s %s", service->name, own->node, need);
    } else {
        cau_text_printf(text, "%s would have fewer instances in sync than it needs", service->name);
    }
    for (uint32_t i = 0; i < service->instance_count; i++) {
        CAU_OWNED char *detail = NULL;
        if (guard_is_behind(trial->guard, service, service->instances[i].node, &detail)) {
            cau_text_printf(text, "; %s", detail);
        }
    }
    cau_text_say(text, "; let the others catch up, or repair the replication");
}

/* With an agent that scores good replicas, --elects-late would give up the only good copy. */
static void append_no_score(const struct trial *trial, const struct service *service,
                            struct cau_text *text)
{
    cau_text_say(text, "no other instance of ");
    append_names(trial, CAU_WHY_NOTHING_TO_PROMOTE, ", ", text);
    cau_text_say(text, " has a promotion score");
    bool broken = append_causes(trial, service, text);
    append_absent(trial, text);
    append_standby_remedy(trial, text);
    cau_text_printf(text, "let a replica catch up, or %s",
                    broken || cau_agent_evidence(service->agent) != CAU_EVIDENCE_NONE
                        ? "repair it"
                        : "use --elects-late if the agent chooses only once the primary is gone");
}

static void append_budget(const struct trial *trial, enum cau_reason why,
                          const struct service *service, struct cau_text *text)
{
    uint32_t index = (uint32_t)(service - trial->guard->snapshot->services.list);
    const struct cau_service *row = &trial->guard->rows[index];
    struct cau_service counted = row_of(trial, index);
    struct cau_budget budget = budget_of(trial, index, &counted);
    if (why == CAU_WHY_LAST_SPARE && budget.reports_need) {
        cau_text_printf(text, "the members of %s are drained one at a time", service->name);
        return;
    }
    if (why == CAU_WHY_LAST_SPARE) {
        cau_text_printf(text,
                        "%s would have only %u of its %u instances ready, so the drain waits for "
                        "another node; if fewer are enough, use --min-instances %s=NUMBER",
                        service->name, budget.copies, row->members, service->name);
        return;
    }
    uint32_t needed = server_minimum(trial, service);
    bool of_server = needed >= row->min_instances;
    cau_text_printf(text, "%s needs %u instances (%s), but would have %u", service->name,
                    counted.min_instances,
                    of_server            ? "its primary waits for synchronous standbys"
                    : row->minimum_given ? "--min-instances"
                                         : "its majority",
                    budget.candidates);
    append_remedy(trial, why, service, of_server ? "add a synchronous standby" : "add an instance",
                  text);
}

static char *message_of(const struct trial *trial, enum cau_reason why, const struct service *first)
{
    CAU_TEXT(text);
    if (why == CAU_WHY_UNPROTECTED) {
        const struct guard *guard = trial->guard;
        uint32_t index = (uint32_t)(first - guard->snapshot->services.list);
        uint8_t own =
            guard_instance(guard, (uint32_t)(trial->node - guard->snapshot->nodes), index);
        return guard_describe_hazard(guard, first, cau_service_hazard(&guard->rows[index], own));
    }
    if (why == CAU_WHY_ROLE_FIXED) {
        cau_text_say(&text, "Pacemaker will not move ");
        append_names(trial, why, ", ", &text);
        cau_text_say(
            &text, service_instance_on(first, trial->node->name)->managed
                       ? " (blocked); repair its failed stop"
                       : " (unmanaged, in maintenance or blocked); finish that work or repair it");
        cau_text_say(&text, ", or exclude the node");
    } else if (why == CAU_WHY_COPY_WOULD_BE_LOST) {
        enqueue_append_refusal(trial->guard, first, trial->node->name, &text);
    } else if (why == CAU_WHY_NOTHING_TO_PROMOTE) {
        append_no_score(trial, first, &text);
    } else if (why == CAU_WHY_TOO_FEW_INSTANCES || why == CAU_WHY_LAST_SPARE) {
        append_budget(trial, why, first, &text);
    } else if (why == CAU_WHY_REPLICA_BEHIND) {
        (first->promotable ? append_lag : append_member_lag)(trial, first, &text);
    } else {
        cau_text_say(&text, "no other node can run ");
        append_names(trial, why, ", ", &text);
        append_remedy(trial, why, first, "check constraints, failures and capacity", &text);
    }
    return cau_text_take(&text);
}

struct guard_verdict guard_judge(const struct guard *guard, const struct snapshot_node *node,
                                 const struct services *after)
{
    const struct services *services = &guard->snapshot->services;
    CAU_OWNED uint8_t *marks = xcalloc(services->count + 1, sizeof *marks);
    struct trial trial = {guard, node, guard_is_single(guard->snapshot) ? NULL : after, marks};
    mark_elections(&trial);
    mark_followers(&trial);
    struct cau_drain_verdict verdict = {0};
    for (uint32_t i = 0; i < services->count; i++) {
        bool follows = (marks[i] & GUARD_FOLLOWER) != 0;
        cau_drain_verdict_add(&verdict,
                              (struct cau_drain_verdict){objection(&trial, i), i, follows});
    }
    if (verdict.why == CAU_WHY_NONE) {
        return (struct guard_verdict){0};
    }
    return (struct guard_verdict){message_of(&trial, verdict.why, &services->list[verdict.service]),
                                  guard->rows[verdict.service].id, (uint8_t)verdict.why};
}
