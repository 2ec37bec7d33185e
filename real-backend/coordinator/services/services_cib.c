/* Adds to the services what only the CIB has: timeouts, stickiness and constraints from its
 * configuration, promotion scores and failures from its status. */
#include "real-backend/coordinator/services/services_parse.h"

#include "core/driver/redact.h"
#include "core/services/agents.h"
#include "core/util/owned.h"
#include "core/util/plain.h"
#include "core/util/strv.h"
#include "real-backend/coordinator/snapshot_xml.h"

/* ---- resources ---- */

static void set_timeouts(struct service *service, const struct cib_resource *resource)
{
    const char *allowed = cib_get(resource->meta, "allow-migrate");
    bool migrates =
        allowed != NULL ? cib_is_true(allowed) : streq(service->agent, "ocf:pacemaker:remote");
    memset(service->timeout_ms, 0, sizeof service->timeout_ms);
    CIB_EACH(operation, resource->operations)
    {
        enum cib_action op = cib_action(operation->name);
        bool used = op >= CIB_MIGRATE_TO ? migrates : op < CIB_PROMOTE || service->promotable;
        if (op < CIB_ACTIONS && used) {
            service->timeout_ms[op] = cau_msec_max(service->timeout_ms[op], operation->timeout_ms);
        }
    }
}

/* Returns the shortest interval of the monitors for a role, or 0. */
static cau_msec monitor_interval(const struct cib_resource *resource, const char *role)
{
    cau_msec shortest = 0;
    CIB_EACH(op, resource->operations)
    {
        if (streq(op->name, "monitor") && streq(op->role, role) && op->interval_ms > 0 &&
            !streq(cib_get(op->meta, "enabled"), "false")) {
            shortest = shortest == 0 ? op->interval_ms : cau_msec_min(shortest, op->interval_ms);
        }
    }
    return shortest;
}

/* These agents compare the replicas' positions, and score one, only after the primary has gone. */
static bool elects_late(const struct cib *cib, const struct cib_resource *resource,
                        const char *agent)
{
    const char *listed = cib_get(resource->parameters, "node_list");
    STRV nodes = {0};
    strv_split(&nodes, wire_text(listed), " \t\n");
    CIB_EACH(node, listed == NULL ? cib->nodes : NULL)
    {
        if (node->member) {
            strv_add(&nodes, node->name);
        }
    }
    return cau_agent_has(agent, CAU_AGENT_ELECTS_LATE) ||
           (cau_agent_has(agent, CAU_AGENT_ELECTS_LATE_IF_ASYNC) && nodes.count > 2 &&
            streq(cib_get(resource->parameters, "rep_mode"), "async"));
}

/* `resource` is a primitive or a bundle. A bundle's primitive comes later, and overrides it. */
static void apply_resource(struct service *service, const struct cib *cib,
                           const struct cib_resource *resource)
{
    const char *program = cib_get(resource->parameters, "binfile");
    const char *stateless = cib_get(resource->meta, SERVICE_STATELESS);
    const struct cib_pair *guest = cib_find_pair(resource->meta, "remote-node");
    /* A bundle's status does not show that it is promotable while nothing is promoted. */
    service->promotable |= resource->promotable && resource->kind == CIB_PRIMITIVE;
    set_timeouts(service, resource);
    if (program != NULL && ends_with(service->agent, ":anything")) {
        const char *slash = strrchr(program, '/');
        cau_replace(&service->known_as, xstrdup(slash != NULL ? slash + 1 : program));
    }
    service->stateless =
        stateless != NULL ? cib_is_true(stateless) : cau_agent_is_stateless(service->known_as);
    service->stickiness = cib_score(cib_get(resource->meta, "resource-stickiness"), 0);
    if (guest != NULL && streq(guest->owner, resource->id)) {
        service->stickiness += cib_score(cib_get(cib->resource_defaults, "resource-stickiness"), 0);
    }
    if (service->promotable) {
        service->monitor_ms =
            cau_msec_max(monitor_interval(resource, "Promoted"), monitor_interval(resource, NULL));
        service->elects_late = elects_late(cib, resource, service->agent);
        const struct cau_replication_setup setup = {
            .agents = service->agent,
            .stateless = service->stateless,
            .in_bundle = service->kind == SERVICE_BUNDLE,
            .several_primaries = cib_score(cib_get(resource->top->meta, "promoted-max"), 1) > 1,
            .two_node_mode = cib_is_true(cib_get(resource->parameters, "two_node_mode"))};
        service->protection = cau_protection_of(&setup);
    }
}

/* ---- constraints ---- */

/* An agent may set such an attribute to show where its partner runs, as SAP's ERS does. */
static bool prefers_attribute(const struct cib_constraint *location)
{
    CIB_EACH(term, location->score > 0 ? location->terms : NULL)
    {
        if (!term->nested && streq(term->operation, "eq") && *term->attribute != '#') {
            return true;
        }
    }
    return false;
}

static void apply_constraint(struct services *services, const struct cib_constraint *constraint)
{
    bool is_pair = constraint->relation == CIB_COLOCATION || constraint->relation == CIB_ORDER;
    if (is_pair && constraint->score == CIB_INFINITY &&
        !streq(cib_get(constraint->options, "require-all"), "false")) {
        const char *attribute = cib_get(constraint->options, "node-attribute");
        bool same_node = constraint->relation == CIB_COLOCATION && constraint->role == NULL &&
                         (attribute == NULL || streq(attribute, "#uname"));
        *ARRAY_APPEND(services->ties, services->tie_count) =
            (struct service_tie){constraint->resource, constraint->other, same_node};
    }
    for (uint32_t i = 0; prefers_attribute(constraint) && i < services->count; i++) {
        struct service *service = &services->list[i];
        service->follows_attribute |= service_is_named(service, constraint->resource);
    }
}

/* Returns what moves as a whole with a resource: itself or its group. NULL: a clone or a bundle. */
static const char *find_movable(const struct cib *cib, const char *id)
{
    const struct cib_resource *resource = cib_find_resource(cib, id);
    return resource != NULL && resource->top->kind <= CIB_GROUP ? resource->top->id : NULL;
}

/* Adds what a colocation keeps with a promoted role, or with what is listed already. Returns
 * whether the list has grown. */
static bool add_with_promoted(struct snapshot *snapshot, const struct cib_constraint *colocation)
{
    const char *const ids[] = {find_movable(&snapshot->cib, colocation->resource),
                               find_movable(&snapshot->cib, colocation->other)};
    const bool listed[] = {snapshot_has_word(snapshot->with_promoted, wire_text(ids[0])),
                           snapshot_has_word(snapshot->with_promoted, wire_text(ids[1]))};
    bool follows = listed[0] || listed[1] || streq(colocation->role, "Promoted") ||
                   streq(colocation->other_role, "Promoted");
    bool added = false;
    for (size_t i = 0; follows && i < ARRAY_SIZE(ids); i++) {
        if (ids[i] != NULL && *ids[i] != '\0' && !listed[i] && strchr(ids[i], ' ') == NULL) {
            snapshot_add_word(&snapshot->with_promoted, ids[i]);
            added = true;
        }
    }
    return added;
}

static void find_with_promoted(struct snapshot *snapshot)
{
    for (bool more = true; more;) {
        more = false;
        CIB_EACH(constraint, snapshot->cib.constraints)
        {
            if (constraint->relation == CIB_COLOCATION && constraint->score > 0) {
                more |= add_with_promoted(snapshot, constraint);
            }
        }
    }
}

/* ---- status ---- */

/* Applies the attributes "master-NAME" and "master-NAME:N" of one node: with `of_host` to the
 * instances on its guests, otherwise to its own. What is applied last holds. */
static void apply_scores(struct services *services, const struct cib_node *node, bool of_host)
{
    CIB_EACH(pair, node->attributes)
    {
        const char *name = skip_prefix(pair->name, CIB_SCORE_PREFIX);
        const struct service *service = services_find(services, name);
        for (uint32_t i = 0; service != NULL && i < service->instance_count; i++) {
            struct service_instance *instance = &service->instances[i];
            bool numbered = strchr(name, ':') != NULL && strchr(instance->id, ':') != NULL;
            if (streq(of_host ? instance->host : instance->node, node->name) &&
                (!numbered || streq(name, instance->id))) {
                instance->score = cib_score(pair->value, instance->score);
            }
        }
    }
}

/* Pacemaker counts the failures of each monitor interval in an attribute of its own. It sets them
 * a moment after it has recorded the failure. */
static uint32_t count_failed_monitors(const struct cib_node *node, const char *resource)
{
    CAU_OWNED char *prefix = xasprintf("fail-count-%s#monitor_", resource);
    int64_t count = 0;
    CIB_EACH(pair, node->transient)
    {
        count += starts_with(pair->name, prefix) ? cib_score(pair->value, 0) : 0;
    }
    return count > 1 ? (uint32_t)count : 1;
}

/* Returns whether the last failure is that of a monitor with on-fail=ignore, which Pacemaker
 * records but takes for a success. Monitors of one resource differ in their intervals. */
static bool is_ignored_monitor(const struct cib *cib, const struct cib_history *history)
{
    CAU_OWNED char *id = xstrndup(history->resource, strcspn(history->resource, ":"));
    const struct cib_resource *resource = cib_find_resource(cib, id);
    const struct cib_result *failure = history->last_failure;
    CIB_EACH(op, resource != NULL && failure->is_monitor ? resource->operations : NULL)
    {
        if (streq(op->name, "monitor") && op->interval_ms > 0 &&
            op->interval_ms == failure->interval_ms) {
            return streq(cib_get(op->meta, "on-fail"), "ignore");
        }
    }
    return false;
}

/* A probe that finds the resource running (codes 0 and 8) is recorded like a failure, but is none.
 * The codes 190 and 191 mean "degraded": the service still runs. */
static void apply_failure(struct service *service, const struct cib *cib,
                          const struct cib_node *node, const struct cib_history *history,
                          const char *host)
{
    const struct cib_result *failure = history->last_failure;
    bool degraded = failure->rc == 190 || failure->rc == 191, recurring = failure->interval_ms > 0;
    bool crashed =
        failure->is_monitor && recurring && !degraded && !is_ignored_monitor(cib, history);
    if (recurring || (!degraded && failure->rc != 0 && failure->rc != 8)) {
        snapshot_add_word(&service->any_failure_on, host);
    }
    if (failure->action == CIB_PROMOTE) {
        snapshot_add_word(&service->promotion_failed_on, host);
    }
    if (crashed || failure->action == CIB_START || failure->action == CIB_PROMOTE) {
        snapshot_add_word(crashed ? &service->crashed_on : &service->failed_on, host);
        char *reason = cau_redact(wire_text(failure->exit_reason));
        bool dated = failure->changed_at > 0 && failure->changed_at < INT64_MAX / 2000;
        *ARRAY_APPEND(service->failures, service->failure_count) =
            (struct service_failure){.host = xstrdup(host),
                                     .exit_reason = cau_plain_line(reason),
                                     .last = dated ? failure->changed_at * 1000 : 0,
                                     .count = count_failed_monitors(node, history->resource)};
    }
}

static void add_failed_migrations(struct services *services, const struct cib_node *node,
                                  const struct cib_history *history)
{
    CIB_EACH(result, history->results)
    {
        const struct service_alias *alias = service_is_migration(result) && result->rc != 0
                                                ? services_find_alias(services, history->resource)
                                                : NULL;
        if (alias != NULL) {
            *ARRAY_APPEND(services->failed_migrations, services->failed_migration_count) =
                (struct failed_migration){node->name, result->changed_at, alias->service};
        }
    }
}

static void apply_failures(struct services *services, const struct cib *cib,
                           const struct cib_node *node)
{
    const struct service_guest *guest = services_find_guest(services, node->name);
    CIB_EACH(history, node->histories)
    {
        add_failed_migrations(services, node, history);
        struct service *service =
            history->last_failure != NULL ? services_edit(services, history->resource) : NULL;
        if (service != NULL) {
            apply_failure(service, cib, node, history,
                          guest != NULL && *guest->host != '\0' ? guest->host : node->name);
        }
    }
}

void services_apply_cib(struct snapshot *snapshot)
{
    struct services *services = &snapshot->services;
    const struct cib *cib = &snapshot->cib;
    CIB_EACH(resource, cib->resources)
    {
        struct service *service = services_edit(services, resource->id);
        if (service != NULL && (resource->kind == CIB_PRIMITIVE || resource->kind == CIB_BUNDLE)) {
            apply_resource(service, cib, resource);
        }
    }
    CIB_EACH(constraint, cib->constraints)
    {
        apply_constraint(services, constraint);
    }
    CIB_EACH(node, services->guest_count > 0 ? cib->nodes : NULL)
    {
        apply_scores(services, node, true); /* a guest's own score overrides its host's */
    }
    CIB_EACH(node, cib->nodes)
    {
        apply_scores(services, node, false);
        apply_failures(services, cib, node);
    }
    services_explain_obstacles(services, cib);
    find_with_promoted(snapshot);
}
