/* The rules about what particular resource agents do in a rolling update, which the state of a
 * healthy cluster does not show. */
#include "core/services/agents.h"
#include "core/driver/report/risks.h"
#include "real-backend/coordinator/replication.h"
#include "real-backend/coordinator/services/enqueue.h"
#include "real-backend/run/check/check.h"

#include <ctype.h>

static bool node_has_file(const struct check *check, uint32_t node, const char *path)
{
    return run_pairs_have(&check->told[node].notes, "exists", path);
}

/* ---- services that a run refuses ---- */

static enum cau_hazard find_hazard(const struct check *check, const struct service *service)
{
    const struct guard *guard = &check->guard.guard;
    uint32_t index = (uint32_t)(service - check->snapshot->services.list);
    enum cau_hazard hazard = CAU_HAZARD_NONE;
    for (uint32_t i = 0; i < check->snapshot->node_count && hazard == CAU_HAZARD_NONE; i++) {
        if (check_covers(check, i)) {
            hazard = cau_service_hazard(&guard->rows[index], guard_instance(guard, i, index));
        }
    }
    return hazard;
}

/* Returns the command that adds a probe for the service, malloc'd. */
static char *format_probe_command(const struct service *service)
{
    CAU_OWNED char *path = xasprintf(REPLICA_PROBES "/%s", service->name);
    return check_command("install -D -m 755 YOUR-PROBE", path);
}

void check_unprotected(struct check *check)
{
    EACH_SERVICE(service)
    {
        enum cau_hazard hazard = find_hazard(check, service);
        if (hazard == CAU_HAZARD_NONE) {
            continue;
        }
        CAU_OWNED char *message = guard_describe_hazard(&check->guard.guard, service, hazard);
        bool needs_probe =
            hazard == CAU_HAZARD_UNMEASURED && !guard_is_measured(&check->guard.guard, service);
        CAU_OWNED char *remedy = needs_probe ? format_probe_command(service) : xstrdup("");
        check_find(check, NULL, remedy, "%s", message);
        check->findings[check->finding_count - 1].service = needs_probe ? service->name : NULL;
        check->findings[check->finding_count - 1].why = CAU_WHY_UNPROTECTED;
    }
}

/* ---- replicas that are not measured ---- */

/* `measurable` selects the agents that Caucus can measure, or all others. */
static void find_unmeasured(struct check *check, bool measurable)
{
    EACH_SERVICE(service)
    {
        enum cau_evidence evidence = cau_clone_evidence(service->known_as, service->promotable);
        CAU_OWNED char *cause = guard_risk(&check->guard.guard, service);
        if (cause == NULL || (evidence == CAU_EVIDENCE_MEASURED) != measurable ||
            find_hazard(check, service) != CAU_HAZARD_NONE) {
            continue;
        }
        CAU_OWNED char *risk = cau_risk_of_service(service->name, service->promotable, cause);
        CAU_OWNED char *remedy = format_probe_command(service);
        if (!service->promotable && !measurable) {
            cau_replace(&remedy,
                        check_command("crm_resource --meta --set-parameter " SERVICE_STATELESS
                                      " --parameter-value true --resource",
                                      service->parent));
            cau_replace(&risk,
                        xasprintf("%s; add a probe, or set its meta-attribute " SERVICE_STATELESS
                                  " if it keeps no data",
                                  risk));
        }
        check_find(check, NULL, remedy, "%s", risk);
        check->findings[check->finding_count - 1].service = service->name;
    }
}

void check_score_only(struct check *check)
{
    find_unmeasured(check, false);
}

void check_sap_locks(struct check *check)
{
    EACH_SERVICE(service)
    {
        const struct service *copy = enqueue_find_copy(check->snapshot, service);
        if (copy != NULL && service->instance_count > 0) {
            check_find(check, NULL, "",
                       "the replication of SAP's locks from %s to %s is not measured, so a move "
                       "can lose them; a gate can test it before each drain",
                       service->name, copy->name);
            check->findings[check->finding_count - 1].service = service->name;
        }
    }
}

void check_unmeasured(struct check *check)
{
    find_unmeasured(check, true);
}

void check_peer_discovery(struct check *check)
{
    EACH_SERVICE(service)
    {
        CAU_OWNED char *nodes = guard_lone_starters(&check->guard.guard, service);
        if (nodes != NULL && find_hazard(check, service) == CAU_HAZARD_NONE) {
            check_find(check, NULL, "",
                       "%s" CAU_RISK_STARTS_ALONE " (no such list was reported by %s)",
                       service->name, nodes);
            check->findings[check->finding_count - 1].service = service->name;
        }
    }
}

void check_unused_probes(struct check *check)
{
    EACH_NODE(i)
    {
        const char *node = check->snapshot->nodes[i].name;
        STRV names = {0};
        guard_unused_probes(&check->guard.guard, node, &names);
        for (uint32_t k = 0; k < names.count; k++) {
            check_find(check, node, "",
                       REPLICA_PROBES "/%s is ignored, because no clone has that name",
                       names.list[k]);
        }
    }
}

/* ---- changed files ---- */

void check_ask_agent_files(struct check *check)
{
    STRV patterns = {0};
    CIB_EACH(resource, check->cib->resources)
    {
        if (resource->type == NULL) {
            continue;
        }
        if (streq(resource->standard, "stonith")) {
            CAU_OWNED char *agent = xasprintf("/usr/sbin/%s", resource->type);
            strv_add_once(&patterns, agent);
        } else if (streq(resource->standard, "ocf") && resource->provider != NULL) {
            CAU_OWNED char *agent =
                xasprintf("/usr/lib/ocf/resource.d/%s/%s", resource->provider, resource->type);
            CAU_OWNED char *libraries = xasprintf("/usr/lib/ocf/lib/%s/*", resource->provider);
            strv_add_once(&patterns, agent);
            strv_add_once(&patterns, libraries);
        }
    }
    CAU_OWNED char *operand = strv_join(&patterns, "\n");
    check_ask(check, check->rule->name, operand);
}

/* ---- units ---- */

void check_ask_units(struct check *check)
{
    static const char *const classes[] = {"systemd:", "service:", "lsb:"};
    EACH_SERVICE(service)
    {
        for (size_t i = 0; service->guarded && service->managed &&
                           service->kind != SERVICE_BUNDLE && i < ARRAY_SIZE(classes);
             i++) {
            const char *unit = skip_prefix(service->agent, classes[i]);
            if (unit != NULL) {
                check_ask(check, check->rule->name, unit);
            }
        }
    }
}

/* ---- SAP HANA ---- */

/* Returns the name of the attribute in which the agents publish a node's site, malloc'd. */
static char *hana_site_attribute(const struct check *check, const struct service *service)
{
    char *name =
        xasprintf("hana_%s_site", wire_text(cib_parameter(check->cib, service->primitive, "SID")));
    for (char *at = name; *at != '\0'; at++) {
        *at = (char)tolower((unsigned char)*at);
    }
    return name;
}

static bool shares_site(const struct check *check, uint32_t node, const char *attribute)
{
    const struct snapshot_node *nodes = check->snapshot->nodes;
    const char *site = wire_text(cib_node_value(check->cib, nodes[node].name, attribute));
    EACH_NODE(i)
    {
        if (i != node && *site != '\0' &&
            streq(site, cib_node_value(check->cib, nodes[i].name, attribute))) {
            return true;
        }
    }
    return false;
}

/* Pacemaker shows a worker as a replica, although it holds a part of the live database. */
void check_hana_scale_out(struct check *check)
{
    EACH_SERVICE(service)
    {
        if (!cau_agent_has(service->agent, CAU_AGENT_HANA) ||
            (service->disabled && service->instance_count == 0)) {
            continue;
        }
        CAU_OWNED char *attribute = hana_site_attribute(check, service);
        EACH_NODE(i)
        {
            if (check_covers(check, i) && shares_site(check, i, attribute)) {
                check_find(check, check->snapshot->nodes[i].name, "",
                           "%s is SAP HANA scale-out (several nodes have the same %s), which "
                           "Caucus cannot update while it runs; follow your vendor's procedure",
                           service->name, attribute);
            }
        }
    }
}

void check_hana_register(struct check *check)
{
    EACH_SERVICE(service)
    {
        bool hana = cau_agent_has(service->agent, CAU_AGENT_HANA);
        if (hana &&
            !cib_is_true(cib_parameter(check->cib, service->primitive, "AUTOMATED_REGISTER"))) {
            CAU_OWNED char *remedy = check_command(
                "crm_resource --set-parameter AUTOMATED_REGISTER --parameter-value true --resource",
                service->primitive);
            check_find(check, NULL, remedy,
                       "%s has AUTOMATED_REGISTER=false: after the takeover a run stops, unless "
                       "somebody registers the former primary in time; with true, its data is "
                       "overwritten without review",
                       service->name);
        }
    }
}

/* ---- the pgsql agent ---- */

/* The path of its lock file, malloc'd; NULL: it has none. */
static char *lock_file(const struct check *check, const struct service *service)
{
    if (!service->promotable || !cau_agent_has(service->agent, CAU_AGENT_LOCK_FILE)) {
        return NULL;
    }
    const char *dir = cib_parameter(check->cib, service->primitive, "tmpdir");
    return xasprintf("%s/PGSQL.lock", dir != NULL ? dir : "/var/lib/pgsql/tmp");
}

void check_pgsql_switchover(struct check *check)
{
    EACH_SERVICE(service)
    {
        CAU_OWNED char *path = lock_file(check, service);
        for (uint32_t i = 0; path != NULL && i < service->instance_count; i++) {
            if (service->instances[i].role != SERVICE_PROMOTED) {
                continue;
            }
            CAU_OWNED char *run = check_command("caucus run", check_cluster(check));
            CAU_OWNED char *exclude = check_command("--exclude", service->instances[i].host);
            CAU_OWNED char *remedy = xasprintf("%s %s", run, exclude);
            check_find(check, NULL, remedy,
                       "a former primary of %s keeps %s and does not start again, so a run stops "
                       "after the switchover; update the replicas, and switch over manually",
                       service->name,
                       check->offline.for_later ? "PGSQL.lock"
                                                : path); /* a capture has no parameter */
        }
    }
}

void check_ask_pgsql_lock(struct check *check)
{
    EACH_SERVICE(service)
    {
        CAU_OWNED char *path = lock_file(check, service);
        if (path != NULL) {
            check_ask(check, "exists", path);
        }
    }
}

void check_pgsql_lock(struct check *check)
{
    EACH_SERVICE(service)
    {
        CAU_OWNED char *path = lock_file(check, service);
        for (uint32_t i = 0; path != NULL && i < check->snapshot->node_count; i++) {
            const char *node = check->snapshot->nodes[i].name;
            const struct service_instance *instance = service_instance_on(service, node);
            if (!node_has_file(check, i, path) ||
                (instance != NULL && instance->role == SERVICE_PROMOTED)) {
                continue;
            }
            CAU_OWNED char *remove = check_command("rm", path);
            CAU_OWNED char *clean =
                check_command("crm_resource --cleanup --resource", service->parent);
            CAU_OWNED char *remedy = xasprintf("%s && %s", remove, clean);
            bool has_primary = service_primary(service) != NULL;
            check_find(check, node, has_primary ? remedy : CHECK_SHOW_FAILURES,
                       "%s does not start while %s exists; %s", service->name, path,
                       has_primary
                           ? "first back up its data, which may have writes that the primary "
                             "lacks, and resynchronize it"
                           : "there is no primary, so first find the node with the newest data");
        }
    }
}

/* ---- dlm ---- */

void check_dlm(struct check *check)
{
    EACH_SERVICE(service)
    {
        if ((check->request->options.policy.pause == CAU_PAUSE_NO_DRAIN ||
             check->offline.for_later) &&
            cau_agent_has(service->agent, CAU_AGENT_DLM) && service->instance_count > 0) {
            check_find(check, NULL, "",
                       "with force_pause_no_drain %s still runs when Corosync stops, which gets "
                       "the node fenced; do not use that option",
                       service->name);
        }
    }
}

/* ---- booth ---- */

const char *check_missing_ticket(const struct check *check, const struct service *service)
{
    CIB_EACH(at, check->cib->constraints)
    {
        if (at->relation == CIB_TICKET && service_is_named(service, at->resource) &&
            !cib_is_true(cib_get(check->cib->tickets, at->other))) {
            return at->other;
        }
    }
    return NULL;
}

void check_tickets(struct check *check)
{
    const struct cib_constraint *first = check->cib->constraints;
    while (first != NULL && first->relation != CIB_TICKET) {
        first = first->next;
    }
    if (first == NULL) {
        return;
    }
    check_find(check, NULL, "",
               "services depend on tickets, and each site has its own lock: nothing prevents two "
               "sites from being updated at the same time");
    EACH_SERVICE(service)
    {
        const char *ticket = check_missing_ticket(check, service);
        if (ticket != NULL && service_count(service).running == 0) {
            check_find(
                check, NULL, "crm_ticket --info",
                "%s is stopped without the ticket %s, so a run cannot tell whether an update "
                "breaks it",
                service->name, ticket);
        }
    }
}
