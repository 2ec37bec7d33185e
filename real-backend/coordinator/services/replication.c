/* Decides which report speaks for a replica: a user's probe on its host, else its own node's
 * measurement, else that of the primary's node. */
#include "real-backend/coordinator/replication.h"

#include "core/driver/report/risks.h"
#include "real-backend/coordinator/copies/database.h"
#include "real-backend/coordinator/services/dependents.h"

#include <strings.h>

#define STANDBY_NAME_MAX 63 /* PostgreSQL truncates an application_name to this */

/* ---- reports ---- */

bool replication_names_match(const char *a, const char *b)
{
    return strncasecmp(a, b, STANDBY_NAME_MAX) == 0;
}

char *replication_next(const char **report, const struct service *service, const char *subject)
{
    const char *line;
    for (size_t size; *report != NULL && next_line(report, &line, &size);) {
        CAU_OWNED char *copy = xstrndup(line, size);
        char *value = copy;
        const char *name = strsep(&value, "\t"), *about = strsep(&value, "\t");
        if (value != NULL && replication_names_match(about, subject) &&
            (streq(name, PROBE_ANY) || service_is_named(service, name))) {
            return xstrdup(value);
        }
    }
    return NULL;
}

const char *guard_report_of(const struct guard *guard, const char *node)
{
    const struct guard_rules *rules = guard->rules;
    return rules->replication != NULL ? rules->replication(rules->ctx, node) : NULL;
}

static char *find_line(const char *report, const struct service *service, const char *subject)
{
    return replication_next(&report, service, subject);
}

/* ---- one replica ---- */

/* No helper runs on a guest or remote node. */
static bool has_helper(const struct guard *guard, const char *name)
{
    const struct snapshot_node *node = snapshot_find_node(guard->snapshot, name);
    return node != NULL && node->facts.kind == CAU_KIND_MEMBER;
}

const char *guard_standby_name(const struct guard *guard, const char *node)
{
    const struct snapshot_node *host = snapshot_find_node(guard->snapshot, node);
    return host != NULL && host->copy != NULL ? host->copy : node;
}

bool guard_lacks_log(const struct guard *guard, const struct service *service, const char *node)
{
    const struct service_instance *primary = service_primary(service);
    const char *report = primary != NULL ? guard_report_of(guard, primary->node) : NULL;
    CAU_OWNED char *wanted = find_line(guard_report_of(guard, node), service, PROBE_LOG_WANTED);
    if (wanted == NULL) {
        return false;
    }
    CAU_OWNED char *kept = find_line(report, service, PROBE_LOG_KEPT);
    CAU_OWNED char *connected = find_line(report, service, guard_standby_name(guard, node));
    return connected == NULL && strtoull(wanted, NULL, 10) < strtoull(wire_text(kept), NULL, 10);
}

static char *problem_by_primary(const struct guard *guard, const struct service *service,
                                const char *primary, const char *node)
{
    const char *report = guard_report_of(guard, primary), *rest = report;
    CAU_OWNED char *measured_locally = find_line(report, service, PROBE_LOCAL);
    if (!has_helper(guard, primary) || (measured_locally != NULL && !has_helper(guard, node))) {
        return xstrdup(PROBE_UNABLE "it runs in a bundle or on a remote node");
    }
    if (report == NULL) {
        return xasprintf(PROBE_UNKNOWN "the primary's node %s does not answer", primary);
    }
    if (guard_lacks_log(guard, service, node)) {
        return xasprintf(
            "lacks WAL that the primary has removed, so it must be cloned again (`%s`)",
            guard->snapshot->kind == KIND_PATRONI ? "patronictl reinit" : "pg_basebackup");
    }
    const char *standby = guard_standby_name(guard, node);
    char *problem = replication_next(&rest, service, standby);
    /* A base backup may run under the same name, so the best line counts. */
    for (char *next; (next = replication_next(&rest, service, standby)) != NULL; free(next)) {
        if (*next == '\0') {
            cau_replace(&problem, xstrdup(""));
        }
    }
    problem = problem != NULL ? problem : find_line(report, service, PROBE_ANY);
    return problem != NULL ? problem
                           : xasprintf(PROBE_UNABLE "its server was not found on %s", primary);
}

/* Returns how many members the one on that node is in contact with, or 0 if it does not say. */
static unsigned long count_peers(const struct guard *guard, const struct service *service,
                                 const char *node)
{
    CAU_OWNED char *peers = find_line(guard_report_of(guard, node), service, PROBE_PEERS);
    return strtoul(wire_text(peers), NULL, 10);
}

/* A member that is cut off, or has never joined, is in sync with itself. */
static char *problem_of_isolation(const struct guard *guard, const struct service *service,
                                  const char *node)
{
    unsigned long own = count_peers(guard, service, node);
    if (own == 0 || 2 * own > service_count(service).running) {
        return NULL;
    }
    for (uint32_t i = 0; i < service->instance_count; i++) {
        if (count_peers(guard, service, service->instances[i].node) != 1) {
            return xstrdup("is not connected to the other members");
        }
    }
    return xstrdup(PROBE_UNABLE "its members are not connected to each other");
}

/* The members of a plain clone are measured only on their own nodes. */
static char *problem_of_member(const struct guard *guard, const struct service *service,
                               const char *node)
{
    const char *report = guard_report_of(guard, node);
    if (!has_helper(guard, node)) {
        return xstrdup(PROBE_UNABLE "it runs on a remote node");
    }
    CAU_OWNED char *pending = find_line(report, service, PROBE_ANY);
    if (report == NULL || pending != NULL) {
        return xstrdup(PROBE_UNKNOWN "it has not answered");
    }
    char *problem = problem_of_isolation(guard, service, node);
    problem = problem != NULL ? problem : find_line(report, service, PROBE_LOCAL);
    return problem != NULL ? problem
                           : xasprintf(PROBE_UNABLE "its server was not found on %s", node);
}

/* Returns the reported PROBLEM of the instance on that node, malloc'd, and the reporting node. */
static char *find_reported_problem(const struct guard *guard, const struct service *service,
                                   const char *node, const char **ret_reporter)
{
    const struct service_guest *guest = services_find_guest(&guard->snapshot->services, node);
    const struct service_instance *primary = service_primary(service);
    const char *host = guest != NULL ? guest->host : node;
    char *problem = find_line(guard_report_of(guard, host), service, PROBE_USER);
    *ret_reporter = host;
    if (problem != NULL) {
        return problem;
    }
    if (cau_clone_evidence(service->known_as, service->promotable) != CAU_EVIDENCE_MEASURED) {
        return xasprintf(PROBE_UNABLE "Caucus cannot measure %s, and %s reports no probe for it",
                         service->agent, host);
    }
    if (service->kind == SERVICE_BUNDLE) {
        return xstrdup(PROBE_UNABLE "it runs in a bundle");
    }
    if (!service->promotable) {
        return problem_of_member(guard, service, node);
    }
    problem = find_line(guard_report_of(guard, node), service, PROBE_LOCAL);
    if (problem != NULL) {
        return problem;
    }
    if (primary == NULL) {
        return xstrdup(PROBE_UNKNOWN "there is no primary");
    }
    *ret_reporter = primary->node;
    return problem_by_primary(guard, service, primary->node, node);
}

/* Returns the PROBLEM of the instance on that node, malloc'd. "In sync" counts only if it was
 * measured after the instance had started. */
static char *find_problem(const struct guard *guard, const struct service *service,
                          const char *node)
{
    const struct guard_rules *rules = guard->rules;
    const char *reporter;
    char *problem = find_reported_problem(guard, service, node, &reporter);
    bool is_running = false;
    for (uint32_t i = 0; i < service->instance_count; i++) {
        is_running |= streq(service->instances[i].node, node) &&
                      service->instances[i].role != SERVICE_INACTIVE;
    }
    if (*problem == '\0' && is_running && service->kind != SERVICE_PLAIN &&
        rules->predates_start != NULL &&
        rules->predates_start(rules->ctx, reporter, service->name, node)) {
        cau_replace(&problem, xstrdup(PROBE_UNKNOWN "it has not been measured since it started"));
    }
    return problem;
}

enum cau_fact guard_replica_fact(const struct guard *guard, const struct service *service,
                                 const char *node)
{
    CAU_OWNED char *problem = find_problem(guard, service, node);
    return probe_fact_of(problem);
}

static bool is_noted_as_measured(const struct guard *guard, const struct service *service)
{
    const struct bans *bans = &guard->snapshot->bans;
    for (uint32_t i = 0; i < bans->count; i++) {
        if (bans->list[i].was_measured && cau_ban_is_in_force((uint8_t)bans->list[i].kind) &&
            streq(bans->list[i].service, service->name)) {
            return true;
        }
    }
    for (uint32_t i = 0; i < guard->snapshot->node_count; i++) {
        const struct guard_noted *noted = guard->notes[i].services;
        if (noted != NULL && noted[service - guard->snapshot->services.list].measured) {
            return true;
        }
    }
    return false;
}

/* Is there anything with which an instance could be in sync? */
static bool is_replicating(const struct guard *guard, const struct service *service)
{
    return guard->rules->replication != NULL &&
           (service->promotable ? service_primary(service) != NULL
                                : service->kind != SERVICE_PLAIN && service->configured > 1);
}

bool guard_is_behind(const struct guard *guard, const struct service *service, const char *node,
                     char **ret_detail)
{
    if (ret_detail != NULL) {
        *ret_detail = NULL;
    }
    if (!is_replicating(guard, service)) {
        return false;
    }
    CAU_OWNED char *problem = find_problem(guard, service, node);
    CAU_OWNED char *slot = *problem == '\0' ? guard_find_awaited_slot(guard, service, node) : NULL;
    if (slot != NULL) {
        cau_replace(&problem, xasprintf("does not have the logical slot %s yet", slot));
    }
    bool measured = !starts_with(problem, PROBE_UNABLE) || is_noted_as_measured(guard, service);
    bool behind = cau_fact_blocks(probe_fact_of(problem), measured);
    if (behind && ret_detail != NULL) {
        *ret_detail = xasprintf("the replica on %s %s", node, problem);
    }
    return behind;
}

char *guard_member_need(const struct guard *guard, const struct service *service, const char *node)
{
    if (!cau_agent_has(service->known_as, CAU_AGENT_REPORTS_NEED)) {
        return NULL;
    }
    return find_line(guard_report_of(guard, node), service, PROBE_NEEDED);
}

/* ---- the service ---- */

enum cau_evidence guard_evidence(const struct guard *guard, const struct service *service,
                                 char **ret_why)
{
    enum cau_evidence evidence = cau_clone_evidence(service->known_as, service->promotable);
    CAU_OWNED char *why = NULL;
    /* The primary counts too, because it returns as a replica. */
    for (uint32_t i = 0; why == NULL && i < service->instance_count; i++) {
        CAU_OWNED char *problem = find_problem(guard, service, service->instances[i].node);
        const char *reason = skip_prefix(problem, PROBE_UNABLE);
        why = reason != NULL ? xstrdup(reason) : NULL;
    }
    if (why == NULL && service->instance_count > 0) {
        evidence = CAU_EVIDENCE_MEASURED;
    } else if (evidence == CAU_EVIDENCE_MEASURED &&
               (why != NULL || service->kind == SERVICE_BUNDLE)) {
        evidence = CAU_EVIDENCE_NONE;
    }
    if (ret_why != NULL) {
        *ret_why =
            evidence == CAU_EVIDENCE_NONE ? xstrdup(why != NULL ? why : "it is not running") : NULL;
    }
    return evidence;
}

bool guard_is_measured(const struct guard *guard, const struct service *service)
{
    return is_noted_as_measured(guard, service) ||
           (is_replicating(guard, service) &&
            guard_evidence(guard, service, NULL) == CAU_EVIDENCE_MEASURED);
}

static bool may_replicate_data(const struct service *service)
{
    return service->guarded && !service->stateless && service->instance_count > 0 &&
           service->configured > 1;
}

char *guard_risk(const struct guard *guard, const struct service *service)
{
    char *cause = NULL;
    if (!may_replicate_data(service)) {
        return NULL;
    }
    guard_evidence(guard, service, &cause);
    for (uint32_t i = 0; cause == NULL && i < service->instance_count; i++) {
        cause = find_line(guard_report_of(guard, service->instances[i].node), service, PROBE_GAP);
    }
    return cause;
}

char *guard_lone_starters(const struct guard *guard, const struct service *service)
{
    if (!may_replicate_data(service) || !cau_agent_has(service->known_as, CAU_AGENT_STARTS_ALONE)) {
        return NULL;
    }
    CAU_TEXT(nodes);
    for (uint32_t i = 0; i < service->instance_count; i++) {
        const char *node = service->instances[i].node;
        CAU_OWNED char *joins = find_line(guard_report_of(guard, node), service, PROBE_JOINS);
        CAU_OWNED char *problem = problem_of_member(guard, service, node);
        bool is_known = count_peers(guard, service, node) > 0 || starts_with(problem, PROBE_UNABLE);
        if (joins == NULL && (is_known || guard->rules->replication == NULL)) {
            cau_text_item(&nodes, ", ", "%s", node);
        }
    }
    return nodes.size > 0 ? cau_text_take(&nodes) : NULL;
}

char *guard_find_move_obstacle(const struct guard *guard, const struct service *service)
{
    for (uint32_t i = 0; i < service->instance_count; i++) {
        char *gap =
            find_line(guard_report_of(guard, service->instances[i].node), service, PROBE_GAP);
        if (gap != NULL) {
            return gap;
        }
    }
    if (cau_agent_evidence(service->agent) != CAU_EVIDENCE_NONE ||
        !guard_is_measured(guard, service)) {
        return guard_describe_lost_slot(guard, service);
    }
    STRV dependents = {0};
    database_list_dependents(&dependents, &guard->snapshot->cib, service);
    return dependents.count > 0 ? NULL
                                : xstrdup("no resource depends on its primary, such as an address "
                                          "whose stop would end the writes");
}

char *guard_describe_hazard(const struct guard *guard, const struct service *service,
                            enum cau_hazard hazard)
{
    CAU_OWNED char *cause = NULL;
    if (hazard == CAU_HAZARD_STARTS_ALONE) {
        CAU_OWNED char *nodes = guard_lone_starters(guard, service);
        cause = xasprintf("no such list was reported by %s", wire_text(nodes));
    } else if (hazard == CAU_HAZARD_UNMEASURED && guard_is_measured(guard, service)) {
        cause = guard_find_move_obstacle(guard, service);
        return xasprintf(
            "%s: moving its primary can lose writes, because %s; correct that, or accept "
            "the loss with --may-lose-writes %s",
            service->name, wire_text(cause), service->name);
    } else if (hazard == CAU_HAZARD_UNMEASURED) {
        guard_evidence(guard, service, &cause);
    }
    return cau_risk_of_hazard(service->name, hazard, cause);
}

void guard_unused_probes(const struct guard *guard, const char *node, struct strv *names)
{
    const struct services *services = &guard->snapshot->services;
    const char *report = wire_text(guard_report_of(guard, node)), *line;
    for (size_t size; next_line(&report, &line, &size);) {
        CAU_OWNED char *name = xstrndup(line, strcspn(line, "\t\n"));
        bool unused = starts_with(line + strlen(name), "\t" PROBE_USER "\t");
        for (uint32_t i = 0; unused && i < services->count; i++) {
            unused = services->list[i].kind == SERVICE_PLAIN ||
                     !service_is_named(&services->list[i], name);
        }
        if (unused) {
            strv_add(names, name);
        }
    }
}
