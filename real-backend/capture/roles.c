/* See roles.h. */
#include "real-backend/capture/roles.h"

#include "core/services/agents.h"
#include "core/util/owned.h"
#include "real-backend/capture/config/on_fail.h"
#include "real-backend/capture/config/recovery.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/capture/times.h"
#include "real-backend/coordinator/replication.h"
#include "real-backend/coordinator/services/enqueue.h"
#include "real-backend/coordinator/snapshot_xml.h"

#include <string.h>

#define GUESSED_CATCH_UP_MS 60000
#define USUAL_SCORE         100

/* ---- roles and services ---- */

void capture_fold_bundles(struct snapshot *ret, const struct snapshot *snapshot,
                          const struct services *services)
{
    static char no_home[] = "";
    *ret = *snapshot;
    ret->role_count = 0;
    ret->roles = NULL;
    for (uint32_t i = 0; i < snapshot->role_count; i++) {
        const struct service *service = services_find(services, snapshot->roles[i].id);
        if (service == NULL || service->kind != SERVICE_BUNDLE) {
            *ARRAY_APPEND(ret->roles, ret->role_count) = snapshot->roles[i];
        }
    }
    for (uint32_t i = 0; i < services->count; i++) {
        const struct service *service = &services->list[i];
        for (uint32_t k = 0; service->kind == SERVICE_BUNDLE && k < service->instance_count; k++) {
            const struct service_instance *instance = &service->instances[k];
            *ARRAY_APPEND(ret->roles, ret->role_count) =
                (struct snapshot_role){.id = service->name,
                                       .node = instance->host,
                                       .home = no_home,
                                       .promoted = instance->role == SERVICE_PROMOTED};
        }
    }
}

const struct service *capture_service_of(const struct snapshot *snapshot, uint32_t role)
{
    return services_find(&snapshot->services, snapshot->roles[role].id);
}

bool capture_is_part_of(const struct service *service, const char *id)
{
    return service->kind == SERVICE_PLAIN &&
           (strcmp(service->name, id) == 0 || strcmp(service->group, id) == 0);
}

/* ---- one role ---- */

struct writer {
    struct json_writer json; /* of the current role */
    const struct snapshot *snapshot;
    const struct guard *guard;
    const struct capture_placement *placement;
    const struct capture_times *times; /* by service */
    bool guessed;                      /* some duration is not on record */
};

struct role {
    uint32_t index;
    const struct snapshot_role *role;
    const struct service **parts; /* its service, or the members of its group that run */
    uint32_t part_count;
};

/* Writes a flag, unless it has its default value. */
static void append_flag(struct writer *writer, const char *key, bool value, bool usual)
{
    if (value != usual) {
        json_put_bool(&writer->json, key, value);
    }
}

static void append_names(struct writer *writer, const struct role *role)
{
    const struct service *first = role->parts[0];
    bool group = role->role->movable && *first->group != '\0';
    STRV agents = {0}, members = {0};
    json_put_string(&writer->json, "service", group ? first->group : first->name);
    if (first->kind == SERVICE_CLONE) {
        json_put_string(&writer->json, "parent", first->parent);
    }
    for (uint32_t i = 0; i < role->part_count; i++) {
        strv_add(&agents, role->parts[i]->agent);
        strv_add(&members, role->parts[i]->primitive);
    }
    if (group || (first->kind == SERVICE_BUNDLE && *first->primitive != '\0')) {
        json_put_strings(&writer->json, "members", &members);
    }
    CAU_OWNED char *agent = strv_join(&agents, " ");
    json_put_string(&writer->json, "agent", agent);
}

static const struct service_instance *instance_on(const struct service *service, const char *node)
{
    for (uint32_t i = 0; i < service->instance_count; i++) {
        const struct service_instance *instance = &service->instances[i];
        if (strcmp(service->kind == SERVICE_BUNDLE ? instance->host : instance->node, node) == 0) {
            return instance;
        }
    }
    return NULL;
}

static void append_flags(struct writer *writer, const struct role *role)
{
    bool managed = true, guarded = false;
    for (uint32_t i = 0; i < role->part_count; i++) {
        const struct service_instance *instance = instance_on(role->parts[i], role->role->node);
        managed = managed && (instance == NULL || (instance->managed && !instance->blocked));
        guarded = guarded || role->parts[i]->guarded;
    }
    append_flag(writer, "managed", managed, true);
    append_flag(writer, "guarded", guarded, true);
}

/* The scheduler also bars a node that is out now, which says nothing about the role. */
static void append_nodes(struct writer *writer, const struct role *role)
{
    const struct snapshot *snapshot = writer->snapshot;
    STRV nodes = {0};
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        bool allowed = true;
        if (node->facts.member && node->facts.standby == CAU_STANDBY_NO &&
            strcmp(node->name, role->role->node) != 0) {
            for (uint32_t k = 0; allowed && k < role->part_count; k++) {
                allowed =
                    capture_may_run(writer->placement->scores, role->parts[k]->name, node->name);
            }
        }
        if (allowed) {
            strv_add(&nodes, node->name);
        }
    }
    if (nodes.count < snapshot->node_count) {
        json_put_strings(&writer->json, "nodes", &nodes);
    }
}

/* A group leaves a node with its first member that reaches its threshold. */
static void append_failure_limits(struct writer *writer, const struct role *role)
{
    int32_t lowest = CIB_INFINITY;
    cau_msec timeout = 0;
    for (uint32_t i = 0; i < role->part_count; i++) {
        const struct service *part = role->parts[i];
        const struct cib_resource *resource = cib_find_resource(
            &writer->snapshot->cib, *part->primitive != '\0' ? part->primitive : part->name);
        const struct cib_pair *meta = resource != NULL ? resource->meta : NULL;
        int32_t threshold = cib_score(cib_get(meta, "migration-threshold"), 0);
        threshold = threshold > 0 ? threshold : CIB_INFINITY;
        if (i == 0 || threshold < lowest) {
            lowest = threshold;
            timeout = cib_duration(cib_get(meta, "failure-timeout"));
        }
    }
    if (lowest < CIB_INFINITY) {
        json_put_int(&writer->json, "migration_threshold", lowest);
    }
    capture_put_nonzero_duration(&writer->json, "failure_timeout", timeout);
}

/* Returns the longest time until a recurring monitor reports that the resource hangs. */
static cau_msec time_to_notice(const struct cib_resource *resource)
{
    cau_msec longest = 0;
    CIB_EACH(operation, resource->operations)
    {
        if (capture_is_recurring_monitor(operation)) {
            longest =
                cau_msec_max(longest, cau_msec_add(operation->interval_ms, operation->timeout_ms));
        }
    }
    return longest;
}

/* Of the members of a group, the one counts whose failure costs most. */
static void append_failure_handling(struct writer *writer, const struct role *role)
{
    static const char *const words[] = {[RECOVERY_FENCE] = "fence", [RECOVERY_BLOCK] = "block"};
    struct scenario_on_fail on_fail = {0};
    cau_msec stop = 0, start = 0, promote = 0, demote = 0, notice = 0;
    for (uint32_t i = 0; i < role->part_count; i++) {
        const struct service *part = role->parts[i];
        const struct cib_resource *resource = cib_find_resource(
            &writer->snapshot->cib, *part->primitive != '\0' ? part->primitive : part->name);
        stop = cau_msec_max(stop, part->timeout_ms[CIB_STOP]);
        start = cau_msec_max(start, part->timeout_ms[CIB_START]);
        if (part->promotable) {
            promote = cau_msec_max(promote, part->timeout_ms[CIB_PROMOTE]);
            demote = cau_msec_max(demote, part->timeout_ms[CIB_DEMOTE]);
        }
        if (resource != NULL) {
            capture_merge_on_fail(&on_fail, resource);
            notice = cau_msec_max(notice, time_to_notice(resource));
        }
    }
    capture_put_nonzero_duration(&writer->json, "noticed_after", notice);
    capture_put_nonzero_duration(&writer->json, "stop_timeout", stop);
    capture_put_nonzero_duration(&writer->json, "start_timeout", start);
    capture_put_nonzero_duration(&writer->json, "promote_timeout", promote);
    capture_put_nonzero_duration(&writer->json, "demote_timeout", demote);
    const char *const keys[] = {"stop", "start", "monitor"};
    const uint8_t values[] = {on_fail.stop == RECOVERY_BLOCK ? RECOVERY_BLOCK : 0, on_fail.start,
                              on_fail.monitor};
    if (values[0] + values[1] + values[2] == 0) {
        return;
    }
    json_begin_object(&writer->json, "on_fail");
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        if (values[i] != RECOVERY_RESTART) {
            json_put_string(&writer->json, keys[i], words[values[i]]);
        }
    }
    json_end(&writer->json);
}

static void append_client_recovery(struct writer *writer, const struct role *role)
{
    cau_msec longest = 0;
    bool has_default = false;
    for (uint32_t i = 0; i < role->part_count; i++) {
        const struct service *part = role->parts[i];
        longest =
            cau_msec_max(longest, capture_client_recovery(&writer->snapshot->cib, part, NULL));
        has_default |= cau_agent_client_recovery(part->agent).seconds > 0;
    }
    if (longest > 0 || has_default) {
        capture_put_duration(&writer->json, "client_recovery", longest);
    }
}

/* ---- durations ---- */

struct duration {
    cau_msec recorded; /* of the parts that have a record */
    cau_msec at_most;  /* the same, plus the timeouts of the others */
    cau_msec timeout;
    bool unknown;
};

static void add_operation(struct duration *sum, const struct writer *writer,
                          const struct role *role, enum cib_action op)
{
    for (uint32_t i = 0; i < role->part_count; i++) {
        const struct service *part = role->parts[i];
        const struct capture_times *times = &writer->times[part - writer->snapshot->services.list];
        /* A promotion without a demotion may have been that of an instance that was primary before
         * the cluster started it, which is much quicker than a take-over. */
        bool known = times->own[op] > 0 && (op != CIB_PROMOTE || times->own[CIB_DEMOTE] > 0);
        cau_msec recorded = times->own[op] + times->container[op];
        sum->recorded += recorded;
        sum->at_most += known ? recorded : cau_msec_max(recorded, part->timeout_ms[op]);
        sum->timeout += part->timeout_ms[op];
        sum->unknown = sum->unknown || !known;
    }
}

/* The scheduler stops and starts a resource that could migrate if others require it. */
static bool migrates(const struct writer *writer, const struct role *role)
{
    const bool *stops = writer->placement->stops_to_move;
    bool live = role->role->movable && (stops == NULL || !stops[role->index]);
    for (uint32_t i = 0; i < role->part_count; i++) {
        live = live && role->parts[i]->timeout_ms[CIB_MIGRATE_TO] > 0;
    }
    return live;
}

static void append_durations(struct writer *writer, const struct role *role)
{
    static const struct {
        const char *key;
        enum cib_action op;
        cau_msec guess;
    } keys[] = {{"stop", CIB_STOP, 2000},
                {"start", CIB_START, 3000},
                {"demote", CIB_DEMOTE, 2000},
                {"promote", CIB_PROMOTE, 2000},
                {"migrate", CIB_MIGRATE_TO, 30000}};
    cau_msec restart = 0, migration = 0;
    CAU_TEXT(unknown);
    struct json_writer limits = {.out = &unknown, .layout = JSON_SPACED};
    json_begin_object(&limits, NULL);
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        enum cib_action op = keys[i].op;
        struct duration sum = {0};
        if (op == CIB_MIGRATE_TO ? !migrates(writer, role)
                                 : op >= CIB_PROMOTE && !role->parts[0]->promotable) {
            continue;
        }
        add_operation(&sum, writer, role, op);
        if (op == CIB_MIGRATE_TO) {
            add_operation(&sum, writer, role, CIB_MIGRATE_FROM);
        }
        *(op == CIB_MIGRATE_TO ? &migration : &restart) += sum.timeout;
        cau_msec guess = sum.unknown ? cau_msec_min(keys[i].guess, sum.at_most) : 0;
        capture_put_nonzero_duration(&writer->json, keys[i].key, cau_msec_max(sum.recorded, guess));
        capture_put_nonzero_duration(&limits, keys[i].key, sum.unknown ? sum.at_most : 0);
    }
    capture_put_nonzero_duration(&writer->json, "timeout", cau_msec_max(restart, migration));
    if (limits.has_members) {
        json_end(&limits);
        json_put_raw(&writer->json, "unknown", "%s", unknown.data);
        writer->guessed = true;
    }
}

/* ---- replicas ---- */

/* Does a former primary start again without a person's help? SAP HANA's must be registered with
 * the new one, and the pgsql agent leaves a lock file in each mode of replication. */
static bool rejoins(const struct writer *writer, const struct service *service)
{
    if (cau_agent_has(service->agent, CAU_AGENT_HANA)) {
        return cib_is_true(
            cib_parameter(&writer->snapshot->cib, service->primitive, "AUTOMATED_REGISTER"));
    }
    if (cau_agent_has(service->agent, CAU_AGENT_LOCK_FILE)) {
        const char *mode =
            wire_text(cib_parameter(&writer->snapshot->cib, service->primitive, "rep_mode"));
        return strcmp(mode, "sync") != 0 && strcmp(mode, "async") != 0;
    }
    return true;
}

/* A primary's score says that it is the primary. Once it is a replica it scores like the best. So
 * does an instance that has yet to start, for which `own` is NULL. */
static int32_t score_as_replica(const struct service *service, const struct service_instance *own)
{
    int32_t best = SERVICE_NO_SCORE;
    if (service->elects_late) {
        return USUAL_SCORE;
    }
    if (own != NULL && own->role != SERVICE_PROMOTED) {
        return own->score;
    }
    for (uint32_t i = 0; i < service->instance_count; i++) {
        const struct service_instance *other = &service->instances[i];
        best = other->role != SERVICE_PROMOTED && other->score > best ? other->score : best;
    }
    return best >= 0 ? best : own != NULL && own->score >= 0 ? own->score : USUAL_SCORE;
}

/* Without nodes to ask, a measurement is assumed to work wherever it could. */
static enum cau_evidence evidence_of(const struct writer *writer, const struct service *service)
{
    const struct cau_service *row = &writer->guard->rows[service - writer->snapshot->services.list];
    if (row->unmeasured && !row->score_proves_sync) {
        return CAU_EVIDENCE_NONE;
    }
    if (writer->guard->rules->replication != NULL) {
        return guard_evidence(writer->guard, service, NULL);
    }
    enum cau_evidence evidence = cau_clone_evidence(service->known_as, service->promotable);
    return evidence == CAU_EVIDENCE_MEASURED && service->kind == SERVICE_BUNDLE ? CAU_EVIDENCE_NONE
                                                                                : evidence;
}

static void append_evidence(struct writer *writer, const struct service *service)
{
    enum cau_evidence evidence = evidence_of(writer, service);
    CAU_OWNED char *alone = guard_lone_starters(writer->guard, service);
    append_flag(writer, "probed", evidence == CAU_EVIDENCE_MEASURED, false);
    append_flag(writer, "unmeasured", evidence == CAU_EVIDENCE_NONE && !service->stateless, false);
    append_flag(writer, "starts_alone", alone != NULL, false);
    /* An unknown time is not zero: that would hide the period in which a failover loses writes. */
    if (!service->stateless && (service->promotable || evidence == CAU_EVIDENCE_MEASURED)) {
        capture_put_duration(&writer->json, "catch_up", GUESSED_CATCH_UP_MS);
        json_put_bool(&writer->json, "catch_up_guessed", true);
    }
}

/* A scenario lacks the instances that have failed, so it could not work out a majority. */
static void append_minimum(struct writer *writer, const struct service *service)
{
    uint32_t minimum = writer->guard->rows[service - writer->snapshot->services.list].min_instances;
    if (minimum > 1) {
        json_put_uint(&writer->json, "min_instances", minimum);
    }
}

static void append_replica(struct writer *writer, const struct role *role)
{
    const struct service *service = role->parts[0];
    const struct service_instance *instance = instance_on(service, role->role->node);
    const bool *is_promoted = writer->placement->is_promoted_somewhere;
    int32_t score = score_as_replica(service, instance);
    if (score >= 0 && !role->role->promoted && !service->elects_late && is_promoted != NULL &&
        !is_promoted[role->index] &&
        capture_is_barred_from_promotion(writer->placement->scores, service->name,
                                         role->role->node)) {
        score = -CIB_INFINITY;
    }
    json_put_bool(&writer->json, "promotable", true);
    json_put_int(&writer->json, "score", score);
    capture_put_duration(&writer->json, "monitor", service->monitor_ms);
    append_flag(writer, "known_to_elect_late", service->elects_late, false);
    append_flag(writer, "stateless", service->stateless, false);
    append_flag(writer, "rejoins", rejoins(writer, service), true);
    append_flag(writer, "in_bundle", service->kind == SERVICE_BUNDLE, false);
    if (guard_server_minimum(writer->guard, service) > 0 &&
        !guard_is_asynchronous(writer->guard, service, role->role->node)) {
        capture_put_duration(&writer->json, "lag", 0);
    }
    append_evidence(writer, service);
    append_flag(writer, "outranks_primary",
                cau_agent_has(service->agent, CAU_AGENT_OUTRANKS_PRIMARY) &&
                    *wire_text(cib_parameter(&writer->snapshot->cib, service->primitive,
                                             "test_passwd")) != '\0',
                false);
}

/* ---- all of them ---- */

static void find_parts(const struct snapshot *snapshot, struct role *role)
{
    const struct service *own = capture_service_of(snapshot, role->index);
    role->part_count = 0;
    if (own != NULL) {
        role->parts[role->part_count++] = own;
    }
    for (uint32_t i = 0; own == NULL && i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        if (capture_is_part_of(service, role->role->id) && service->instance_count > 0) {
            role->parts[role->part_count++] = service;
        }
    }
}

/* Returns the name of the other role that the service is part of, malloc'd; or NULL. */
static char *find_other_role(const struct snapshot *snapshot, const struct role *role,
                             const struct service *service)
{
    for (uint32_t i = 0; service != NULL && i < snapshot->role_count; i++) {
        if (i != role->index && capture_is_part_of(service, snapshot->roles[i].id)) {
            return capture_role_name(snapshot, i);
        }
    }
    return NULL;
}

/* Names the role of an enqueue server's ERS [SPEC 9.20, 9.23]. */
static void append_enqueue_copy(struct writer *writer, const struct role *role)
{
    const struct snapshot *snapshot = writer->snapshot;
    for (uint32_t i = 0; i < role->part_count; i++) {
        const struct service *server = role->parts[i];
        const struct service *copy = enqueue_find_copy(snapshot, server);
        CAU_OWNED char *name = find_other_role(snapshot, role, copy);
        if (name == NULL) {
            continue;
        }
        if (enqueue_find_ending_copy(snapshot, server) != NULL) {
            json_put_string(&writer->json, "takes_over", name);
        }
        json_put_string(&writer->json, "state_copy", name);
        append_flag(writer, "copy_stops_last", enqueue_copy_stops_last(snapshot, server, copy),
                    false);
        return;
    }
}

static void append_role(struct writer *writer, const struct role *role, const char *name)
{
    const struct snapshot_role *own = role->role;
    json_put_string(&writer->json, "name", name);
    json_put_string(&writer->json, "node", own->node);
    json_put_bool(&writer->json, "promoted", own->promoted);
    append_flag(writer, "clone", !own->movable, false);
    append_flag(writer, "with_promoted",
                snapshot_has_word(writer->snapshot->with_promoted, own->home), false);
    if (role->part_count > 0) {
        append_names(writer, role);
        append_flags(writer, role);
        append_minimum(writer, role->parts[0]);
        if (own->movable && writer->placement->scores != NULL) {
            append_nodes(writer, role);
        }
        if (role->parts[0]->promotable) {
            append_replica(writer, role);
        } else if (!own->movable && role->parts[0]->guarded && role->parts[0]->configured > 1) {
            append_evidence(writer, role->parts[0]);
        }
        append_durations(writer, role);
        append_failure_limits(writer, role);
        append_failure_handling(writer, role);
        append_client_recovery(writer, role);
        append_enqueue_copy(writer, role);
    }
}

static void note_stopped(const struct services *services, struct cau_text *notes)
{
    for (uint32_t i = 0; i < services->count; i++) {
        const struct service *service = &services->list[i];
        if (service->guarded && service->instance_count == 0) {
            cau_text_printf(notes, "resource %s is not running%s, and stays stopped\n",
                            service->name, service->disabled ? " (it is disabled)" : "");
        }
    }
}

char *capture_roles(const struct snapshot *snapshot, const struct guard_rules *rules,
                    const struct capture_placement *placement, struct cau_text *notes)
{
    CAU_TEXT(text);
    CAU_OWNED struct capture_times *times = capture_times(&snapshot->services, &snapshot->cib);
    CAU_OWNED const struct service **parts = xcalloc(snapshot->services.count + 1, sizeof *parts);
    CAU_AT_END(guard_clear) struct guard guard;
    guard_init(&guard, rules, snapshot);
    struct writer writer = {
        .snapshot = snapshot, .guard = &guard, .placement = placement, .times = times};
    cau_text_say(&text, "\"roles\": [");
    for (uint32_t i = 0; i < snapshot->role_count; i++) {
        CAU_OWNED char *name = capture_role_name(snapshot, i);
        struct role role = {.index = i, .role = &snapshot->roles[i], .parts = parts};
        if (name != NULL) {
            writer.json = capture_begin_row(&text);
            find_parts(snapshot, &role);
            append_role(&writer, &role, name);
            json_end(&writer.json);
        }
    }
    cau_text_say(&text, "]");
    note_stopped(&snapshot->services, notes);
    for (uint32_t i = 0; i < snapshot->services.count; i++) { /* one note for all its instances */
        capture_client_recovery(&snapshot->cib, &snapshot->services.list[i], notes);
    }
    if (writer.guessed) {
        cau_text_say(notes,
                     "resources: an operation without a recorded duration takes a few seconds, "
                     "and at most its timeout\n");
    }
    return cau_text_take(&text);
}
