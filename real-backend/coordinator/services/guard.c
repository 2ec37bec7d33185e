/* Describes a snapshot's services in the rows of core/services. */
#include "real-backend/coordinator/guard.h"

#include "core/cli/minimum.h"
#include "core/driver/words.h"
#include "core/util/owned.h"
#include "real-backend/coordinator/replication.h"
#include "real-backend/coordinator/snapshot_xml.h"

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

static bool may_stop(const struct guard *guard, const struct service *service)
{
    const struct cau_options *options = guard->rules->options;
    return options != NULL && is_listed(service, options->may_stop, options->may_stop_count);
}

static bool may_lose_writes(const struct guard *guard, const struct service *service)
{
    const struct cau_options *options = guard->rules->options;
    return options != NULL &&
           is_listed(service, options->may_lose_writes, options->may_lose_writes_count);
}

bool guard_elects_late(const struct guard *guard, const struct service *service)
{
    const struct cau_options *options = guard->rules->options;
    return service->promotable &&
           (service->elects_late || (options != NULL && is_listed(service, options->elects_late,
                                                                  options->elects_late_count)));
}

bool guard_holds(const struct guard *guard, uint32_t node)
{
    return guard->notes[node].services != NULL &&
           guard->snapshot->nodes[node].facts.standby == CAU_STANDBY_OURS;
}

bool guard_is_in_service(const struct snapshot_node *node)
{
    return node->facts.member && node->facts.standby == CAU_STANDBY_NO;
}

enum cau_failure guard_failure(const struct service *service, const char *node)
{
    if (snapshot_has_word(service->failed_on, node)) {
        return CAU_FAILURE_START;
    }
    return snapshot_has_word(service->crashed_on, node) ? CAU_FAILURE_MONITOR : CAU_FAILURE_NONE;
}

struct cau_failures guard_failures(const struct service *service, const char *node)
{
    struct cau_failures all = {.kind = (uint8_t)guard_failure(service, node)};
    for (uint32_t i = 0; i < service->failure_count; i++) {
        if (streq(service->failures[i].host, node)) {
            all.count += service->failures[i].count;
            all.last = cau_msec_max(all.last, service->failures[i].last);
        }
    }
    return all;
}

struct cau_counts guard_count_in(const struct services *what_if, const struct service *service)
{
    struct service_counts counts = service_count(services_find(what_if, service->name));
    return (struct cau_counts){.running = counts.running, .promoted = counts.promoted};
}

/* ---- instances ---- */

uint8_t guard_describe_instance(const struct guard *guard, const struct service *service,
                                const struct service_instance *instance)
{
    bool promoted = instance->role == SERVICE_PROMOTED;
    bool behind = !promoted && guard_is_behind(guard, service, instance->node, NULL);
    bool unanswered =
        behind && guard_replica_fact(guard, service, instance->node) == CAU_FACT_UNKNOWN;
    CAU_OWNED char *need = guard_member_need(guard, service, instance->node);
    bool async = !promoted && guard_is_asynchronous(guard, service, instance->node);
    const struct ban *ban = bans_find(&guard->snapshot->bans, service->name, instance->host);
    bool banned = ban != NULL && cau_ban_is_in_force((uint8_t)ban->kind);
    return (uint8_t)((instance->role != SERVICE_INACTIVE ? CAU_INSTANCE_RUNNING : 0) |
                     (banned ? CAU_INSTANCE_BANNED : 0) | (promoted ? CAU_INSTANCE_PROMOTED : 0) |
                     (instance->score >= 0 ? CAU_INSTANCE_SCORED : 0) |
                     (behind ? CAU_INSTANCE_BEHIND : 0) | (async ? CAU_INSTANCE_ASYNC : 0) |
                     (unanswered ? CAU_INSTANCE_UNANSWERED : 0) |
                     (need != NULL ? CAU_INSTANCE_NEEDED : 0));
}

static uint8_t *instances_of(const struct guard *guard, uint32_t index)
{
    return &guard->instances[(size_t)index * guard->snapshot->node_count];
}

uint8_t guard_instance(const struct guard *guard, uint32_t node, uint32_t index)
{
    return instances_of(guard, index)[node];
}

static struct cau_levels *levels_of(const struct guard *guard, uint32_t index)
{
    return &guard->levels[index * CAU_LEVELS_COUNT(guard->snapshot->node_count)];
}

static uint8_t *bans_of(const struct guard *guard, uint32_t node)
{
    return &guard->bans[(size_t)node * guard->snapshot->services.count];
}

static struct cau_host describe_host(const struct cau_hosts *hosts, uint32_t node)
{
    const struct guard *guard = hosts->backend;
    const struct guard_note *note = &guard->notes[node];
    const struct guard_noted *noted =
        note->services != NULL ? &note->services[hosts->index] : &(struct guard_noted){0};
    return (struct cau_host){noted->note,
                             noted->levels,
                             note->sequence,
                             noted->removed,
                             noted->was_down,
                             guard_holds(guard, node),
                             guard_is_in_service(&guard->snapshot->nodes[node]),
                             bans_of(guard, node)[hosts->index] != 0,
                             noted->failures.kind != CAU_FAILURE_NONE};
}

struct cau_hosts guard_hosts(const struct guard *guard, uint32_t index)
{
    bool is_clone = guard->snapshot->services.list[index].kind != SERVICE_PLAIN;
    return (struct cau_hosts){.service = &guard->rows[index],
                              .instances = is_clone ? instances_of(guard, index) : NULL,
                              .levels = is_clone ? levels_of(guard, index) : NULL,
                              .node_count = guard->snapshot->node_count,
                              .describe = describe_host,
                              .backend = guard,
                              .index = index};
}

static void fill_instances(struct guard *guard, uint32_t index)
{
    const struct snapshot *snapshot = guard->snapshot;
    const struct service *service = &snapshot->services.list[index];
    struct cau_service *row = &guard->rows[index];
    uint8_t *best = instances_of(guard, index);
    for (uint32_t i = 0; service->kind != SERVICE_PLAIN && i < service->instance_count; i++) {
        const struct snapshot_node *host = snapshot_find_node(snapshot, service->instances[i].host);
        uint8_t instance = guard_describe_instance(guard, service, &service->instances[i]);
        enum cau_host_level level = cau_instance_level(row, instance);
        row->now.ready += row->promotable && level == CAU_HOST_READY;
        if (host != NULL && level > cau_instance_level(row, best[host - snapshot->nodes])) {
            best[host - snapshot->nodes] = instance;
        }
    }
    for (uint32_t i = 0; service->kind != SERVICE_PLAIN && i < snapshot->node_count; i++) {
        cau_levels_add(levels_of(guard, index), i, cau_instance_level(row, best[i]));
    }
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
        bool applies =
            service_is_named(base, tie->base) && (mark != GUARD_BANNED || tie->same_node);
        for (uint32_t k = 0; applies && k < services->count; k++) {
            if (service_is_named(&services->list[k], tie->dependent)) {
                guard_mark_with_dependents(services, k, marks, mark);
            }
        }
    }
}

/* Other rules read node attributes, which an update can change. crm_resource writes a ban with a
 * lifetime as a rule too. */
static bool is_banned_by_hand(const struct snapshot *snapshot, const struct service *service,
                              const char *node)
{
    for (uint32_t i = 0; i < snapshot->services.obstacle_count; i++) {
        const struct service_obstacle *ban = &snapshot->services.obstacles[i];
        if (starts_with(ban->id, "cli-ban-") && !ban->promotion_only && streq(ban->node, node) &&
            service_is_named(service, ban->resource)) {
            return true;
        }
    }
    return snapshot_is_banned(snapshot, service, node);
}

/* Only a node that crm_mon lists with a ban is looked at. */
static void find_bans(struct guard *guard)
{
    const struct snapshot *snapshot = guard->snapshot;
    const struct services *services = &snapshot->services;
    for (uint32_t i = 0; i < services->obstacle_count; i++) {
        const struct service_obstacle *ban = &services->obstacles[i];
        const struct snapshot_node *node = snapshot_find_node(snapshot, ban->node);
        for (uint32_t k = 0; node != NULL && k < services->count; k++) {
            if (service_is_named(&services->list[k], ban->resource) &&
                is_banned_by_hand(snapshot, &services->list[k], node->name)) {
                guard_mark_with_dependents(
                    services, k, bans_of(guard, (uint32_t)(node - snapshot->nodes)), GUARD_BANNED);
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
    CAU_OWNED uint8_t *marks = xcalloc(services->count + 1, sizeof *marks);
    for (uint32_t i = 0; i < services->count; i++) {
        const struct service *service = &services->list[i];
        if (service->disabled && was_always_down(guard, i)) {
            marks[i] |= GUARD_STOPPED;
        } else if (service->disabled || service->demoted) {
            guard_mark_with_dependents(services, i, marks, GUARD_STOPPED);
        } else if (cau_service_awaits_election(&guard->rows[i], &guard->rows[i].now)) {
            guard_mark_with_dependents(services, i, marks, GUARD_ELECTING);
        }
    }
    for (uint32_t i = 0; i < services->count; i++) {
        guard->rows[i].stopped = (marks[i] & GUARD_STOPPED) != 0;
        guard->rows[i].electing = (marks[i] & GUARD_ELECTING) != 0;
    }
}

/* ---- rows ---- */

/* clone-max defaults to the number of nodes, including those that may not run the clone. A rule may
 * also ban a node only while it is away, so an instance in its note still counts. */
static uint32_t count_members(const struct guard *guard, uint32_t index)
{
    const struct snapshot *snapshot = guard->snapshot;
    const struct service *service = &snapshot->services.list[index];
    uint32_t count = 0;
    for (uint32_t i = 0; i < snapshot->node_count && count < service->configured; i++) {
        const struct guard_noted *noted = guard->notes[i].services;
        count += service->kind == SERVICE_PLAIN || (noted != NULL && noted[index].note.own != 0) ||
                 !snapshot_is_banned(snapshot, service, snapshot->nodes[i].name);
    }
    return count;
}

static bool has_name(const void *service, const char *name)
{
    return service_is_named(service, name);
}

static void fill_minimum(struct guard *guard, uint32_t index)
{
    struct cau_service *row = &guard->rows[index];
    row->members = count_members(guard, index);
    if (guard->rules->options != NULL) {
        row->min_instances = cau_minimum_of(guard->rules->options, row->members, has_name,
                                            &guard->snapshot->services.list[index]);
        row->minimum_given = row->min_instances > 0;
    }
    const struct service *service = &guard->snapshot->services.list[index];
    if (!row->minimum_given && cau_agent_has(service->known_as, CAU_AGENT_MAJORITY)) {
        row->min_instances = row->members / 2 + 1;
    }
    uint32_t needed = guard_server_minimum(guard, service);
    row->min_instances = needed > row->min_instances ? needed : row->min_instances;
}

static void fill_row(struct guard *guard, uint32_t index)
{
    const struct snapshot *snapshot = guard->snapshot;
    const struct service *service = &snapshot->services.list[index];
    struct service_counts now = service_count(service);
    bool is_measured = service->promotable && guard_is_measured(guard, service);
    CAU_OWNED char *obstacle = is_measured ? guard_find_move_obstacle(guard, service) : NULL;
    bool has_reports = guard->rules->replication != NULL;
    CAU_OWNED char *lone_starters = has_reports ? guard_lone_starters(guard, service) : NULL;
    guard->rows[index] = (struct cau_service){
        .id = cau_service_id(service->name),
        .monitor_ms = (uint32_t)cau_msec_min(service->monitor_ms, UINT32_MAX),
        .configured = service->configured,
        .now = {.running = now.running, .promoted = now.promoted},
        .planned = guard_count_in(&snapshot->planned, service),
        .serves = service->guarded,
        .managed = service->managed,
        .demoted = service->demoted,
        .promotable = service->promotable,
        .needs_primary = service->promotable && !service->demoted,
        .may_stop = may_stop(guard, service),
        .elects_late = guard_elects_late(guard, service),
        .stateless = service->stateless,
        .protection = service->protection,
        .may_lose_writes = may_lose_writes(guard, service),
        .unmeasured = has_reports && service->promotable && now.promoted > 0 &&
                      (!is_measured || obstacle != NULL),
        .in_bundle = service->kind == SERVICE_BUNDLE,
        .starts_alone = lone_starters != NULL,
        .score_proves_sync = cau_agent_guarantees_sync(service->agent, is_measured),
        .scores_one_replica = cau_agent_has(service->agent, CAU_AGENT_SCORES_ONE_REPLICA)};
    fill_minimum(guard, index);
    fill_instances(guard, index);
    struct cau_hosts hosts = guard_hosts(guard, index);
    guard->rows[index].held = cau_hosts_held(&hosts);
}

void guard_init(struct guard *ret, const struct guard_rules *rules, const struct snapshot *snapshot)
{
    uint32_t count = snapshot->services.count;
    *ret = (struct guard){
        .rules = rules,
        .snapshot = snapshot,
        .notes = xcalloc(snapshot->node_count + 1, sizeof *ret->notes),
        .rows = xcalloc(count + 1, sizeof *ret->rows),
        .instances = xcalloc(count + 1, snapshot->node_count + 1),
        .bans = xcalloc(count + 1, snapshot->node_count + 1),
        .levels = xcalloc(count * CAU_LEVELS_COUNT(snapshot->node_count) + 1, sizeof *ret->levels)};
    guard_notes_parse(ret);
    find_bans(ret);
    for (uint32_t i = 0; i < count; i++) {
        fill_row(ret, i);
    }
    mark_services(ret);
}

void guard_clear(struct guard *guard)
{
    for (uint32_t i = 0; guard->notes != NULL && i < guard->snapshot->node_count; i++) {
        struct guard_noted *noted = guard->notes[i].services;
        for (uint32_t k = 0; noted != NULL && k < guard->snapshot->services.count; k++) {
            free(noted[k].levels);
        }
        free(noted);
        free(guard->notes[i].migrated_at);
        readings_clear(&guard->notes[i].baseline);
    }
    free(guard->notes);
    free(guard->rows);
    free(guard->instances);
    free(guard->levels);
    free(guard->bans);
    *guard = (struct guard){0};
}
