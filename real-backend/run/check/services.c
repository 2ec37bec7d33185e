/* The rules about the state of the services: down, degraded, unmanaged, banned. */
#include "core/services/agents.h"
#include "real-backend/coordinator/services/dependents.h"
#include "real-backend/coordinator/snapshot_xml.h"
#include "real-backend/run/check/check.h"

#define BAN_PREFIX "cli-ban-" /* of what `crm_resource --ban` and `pcs resource move` leave */

/* Returns the meta-attribute that is in effect for a service, or NULL. */
static const struct cib_pair *find_meta(const struct check *check, const struct service *service,
                                        const char *name)
{
    const struct cib_resource *resource = cib_find_resource(
        check->cib, *service->primitive != '\0' ? service->primitive : service->name);
    return resource != NULL ? cib_find_pair(resource->meta, name) : NULL;
}

/* Reports a service with failed starts. A cleanup only starts it again, and a former primary that
 * starts as a replica may discard its data, so that is no remedy for a promotable service. */
static void find_failed(struct check *check, const struct service *service, const char *state)
{
    CAU_TEXT(failures);
    STRV hosts = {0};
    strv_split(&hosts, service->failed_on, " ");
    for (uint32_t i = 0; i < hosts.count; i++) {
        cau_text_item(&failures, "; on ", "%s", hosts.list[i]);
        service_append_failure(service, hosts.list[i], &failures);
    }
    CAU_OWNED char *cleanup = check_command("crm_resource --cleanup --resource", service->parent);
    check_find(check, NULL, service->promotable ? CHECK_SHOW_FAILURES : cleanup,
               "the service %s %s: its start%s has failed on %s; fix the cause%s", service->name,
               state, service->promotable ? " or promotion" : "", failures.data,
               real_kinds[check->snapshot->kind].has_cib ? " before a cleanup" : "");
}

/* ---- down ---- */

static bool is_any_named(const struct services *services, const bool *marked, const char *name)
{
    for (uint32_t i = 0; i < services->count; i++) {
        if (marked[i] && service_is_named(&services->list[i], name)) {
            return true;
        }
    }
    return false;
}

static bool is_down(const struct service *service)
{
    struct service_counts counts = service_count(service);
    return counts.running == 0 || (service->promotable && counts.promoted == 0);
}

/* Does it need one of the marked services: by a constraint, or as a later member of a group? */
static bool needs_marked(const struct services *services, const bool *marked, uint32_t index)
{
    const struct service *service = &services->list[index];
    bool needs = index > 0 && marked[index - 1] && *service->group != '\0' &&
                 strcmp(service->group, service[-1].group) == 0;
    for (uint32_t i = 0; i < services->tie_count && !needs; i++) {
        needs = service_is_named(service, services->ties[i].dependent) &&
                is_any_named(services, marked, services->ties[i].base);
    }
    return needs;
}

/* Marks the services that are down on purpose: stopped by an administrator, without their ticket,
 * or in need of such a one. */
static void mark_intended(const struct check *check, bool *marked)
{
    const struct services *services = &check->snapshot->services;
    for (bool changed = true; changed;) {
        changed = false;
        for (uint32_t i = 0; i < services->count; i++) {
            const struct service *service = &services->list[i];
            if (!marked[i] && is_down(service) &&
                (service->disabled || service->demoted ||
                 check_missing_ticket(check, service) != NULL ||
                 needs_marked(services, marked, i))) {
                marked[i] = changed = true;
            }
        }
    }
}

/* Down, and the cluster is not about to change that. */
static bool stays_down(const struct check *check, const struct service *service)
{
    const struct service *planned = services_find(&check->snapshot->planned, service->name);
    return is_down(service) && (planned == NULL || is_down(planned));
}

void check_services_down(struct check *check)
{
    const struct services *services = &check->snapshot->services;
    CAU_OWNED bool *intended = xcalloc(services->count, sizeof *intended);
    if (!check->snapshot->observer.quorate) {
        return;
    }
    mark_intended(check, intended);
    for (uint32_t i = 0; i < services->count; i++) {
        const struct service *service = &services->list[i];
        if (!service->guarded || !service->managed || intended[i] || !stays_down(check, service)) {
            continue;
        }
        bool stopped = service_count(service).running == 0;
        const char *state = stopped ? "is not running on any node" : "has no promoted instance";
        if (*service->failed_on != '\0') {
            find_failed(check, service, state);
            continue;
        }
        CAU_OWNED char *why = check_command("crm_resource --why --resource", service->name);
        check_find(check, NULL, stopped ? why : "crm_simulate --live-check --show-scores",
                   "the service %s %s", service->name, state);
    }
}

/* ---- degraded ---- */

/* True: a replica was reported. */
static bool find_lagging(struct check *check, const struct service *service)
{
    bool found = false;
    for (uint32_t i = 0; i < service->instance_count; i++) {
        const struct service_instance *instance = &service->instances[i];
        CAU_OWNED char *detail = NULL;
        if (instance->role == SERVICE_UNPROMOTED &&
            guard_is_behind(&check->guard.guard, service, instance->node, &detail)) {
            check_find(check, NULL, "", "the service %s is degraded: %s", service->name, detail);
            found = true;
        }
    }
    return found;
}

static void find_without_spare(struct check *check, const struct service *service)
{
    struct service_counts counts = service_count(service);
    const struct cib_pair *most = find_meta(check, service, "clone-max");
    bool alone = check->snapshot->node_count == 1 || (most != NULL && streq(most->value, "1"));
    if (counts.running == 1 && !alone) {
        check_find(check, NULL, "", "the service %s is degraded: it runs without a replica",
                   service->name);
    } else if (counts.running > counts.promoted && counts.promotable == counts.promoted &&
               !guard_elects_late(&check->guard.guard, service)) {
        check_find(check, NULL, "", "the service %s is degraded: no replica can be promoted",
                   service->name);
    }
}

/* Reports the instances that a failure other than a failed start keeps stopped. */
static void find_stopped(struct check *check, const struct service *service)
{
    const struct service *planned = services_find(&check->snapshot->planned, service->name);
    STRV hosts = {0};
    strv_split(&hosts, service->any_failure_on, " ");
    for (uint32_t i = 0; service->instance_count < service->configured && i < hosts.count; i++) {
        const char *host = hosts.list[i];
        if (service_instance_on(service, host) == NULL &&
            service_instance_on(planned, host) == NULL &&
            !snapshot_has_word(service->failed_on, host) &&
            !snapshot_is_banned(check->snapshot, service, host)) {
            check_find(check, NULL, CHECK_SHOW_FAILURES,
                       "the service %s is degraded: it has failed on %s and is stopped there",
                       service->name, host);
        }
    }
}

void check_services_degraded(struct check *check)
{
    const struct services *services = &check->snapshot->services;
    for (uint32_t i = 0; i < services->count; i++) {
        const struct service *service = &services->list[i];
        if (!service->guarded || !service->managed || is_down(service)) {
            continue;
        }
        if (*service->failed_on != '\0') {
            find_failed(check, service, "is degraded");
        } else if (!find_lagging(check, service) && service->promotable) {
            find_without_spare(check, service);
        }
        find_stopped(check, service);
    }
}

/* ---- unmanaged ---- */

/* Returns the meta-attribute that keeps the service unmanaged, or NULL. */
static const struct cib_pair *find_unmanaging(const struct check *check,
                                              const struct service *service)
{
    const struct cib_pair *maintenance = find_meta(check, service, "maintenance");
    const struct cib_pair *managed = find_meta(check, service, "is-managed");
    if (maintenance != NULL && cib_is_true(maintenance->value)) {
        return maintenance;
    }
    return managed != NULL && !cib_is_true(managed->value) ? managed : NULL;
}

/* The command that removes that attribute, or else what keeps the service fixed on that node;
 * malloc'd. */
static char *manage_command(const struct check *check, const struct service *service,
                            const char *node)
{
    const struct cib_pair *pair = find_unmanaging(check, service);
    if (pair != NULL && pair->owner == NULL) {
        return xasprintf("cibadmin --delete --xpath '//rsc_defaults//nvpair[@name=\"%s\"]'",
                         pair->name);
    }
    if (pair != NULL && cib_find_resource(check->cib, pair->owner) == NULL) { /* a template */
        CAU_OWNED char *path = xasprintf("//meta_attributes[@id=\"%s\"]/nvpair[@name=\"%s\"]",
                                         wire_text(pair->set_id), pair->name);
        return check_command("cibadmin --delete --xpath", path);
    }
    if (pair != NULL) {
        CAU_OWNED char *command =
            xasprintf("crm_resource --meta --delete-parameter %s --resource", pair->name);
        return check_command(command, pair->owner);
    }
    const struct snapshot_node *at = snapshot_find_node(check->snapshot, node);
    return at != NULL && at->facts.maintenance
               ? check_command("crm_attribute --delete --name maintenance --node", node)
               : check_command("crm_resource --cleanup --resource", service->parent);
}

static bool is_updated(const struct check *check, const char *node)
{
    const struct snapshot_node *at = snapshot_find_node(check->snapshot, node);
    return at != NULL && check_covers(check, (uint32_t)(at - check->snapshot->nodes));
}

/* `host` is NULL if it is not known where the service runs. */
static void find_fixed(struct check *check, const struct service *service, const char *host,
                       bool blocked)
{
    const struct cib_pair *pair = blocked ? NULL : find_unmanaging(check, service);
    CAU_OWNED char *remedy = manage_command(check, service, wire_text(host));
    CAU_TEXT(setting);
    if (pair != NULL) {
        cau_text_printf(&setting, " (%s=%s in %s)", pair->name, pair->value,
                        pair->owner != NULL ? pair->owner : "rsc_defaults");
    }
    check_find(check, host, remedy, "%scannot be drained: the resource %s is %s%s; %s",
               host != NULL ? "" : "a node ", service->name, blocked ? "blocked" : "unmanaged",
               setting.data,
               blocked ? "first make sure that it can stop"
                       : "manage it again only when the work on it is finished");
}

void check_services_unmanaged(struct check *check)
{
    const struct services *services = &check->snapshot->services;
    for (uint32_t i = 0; i < services->count && !check->snapshot->maintenance; i++) {
        const struct service *service = &services->list[i];
        for (uint32_t k = 0; service->guarded && k < service->instance_count; k++) {
            const struct service_instance *instance = &service->instances[k];
            if ((!instance->managed || instance->blocked) && is_updated(check, instance->host)) {
                find_fixed(check, service, instance->host, instance->blocked);
            }
        }
        /* Without a status it seems to run nowhere, because the scheduler does not start it. */
        if (check->offline.drains != NULL && !check->offline.has_status && service->guarded &&
            !service->disabled && service->instance_count == 0 &&
            find_unmanaging(check, service) != NULL) {
            find_fixed(check, service, NULL, false);
        }
    }
}

/* ---- bans ---- */

static bool is_guarded(const struct services *services, const char *name)
{
    for (uint32_t i = 0; i < services->count; i++) {
        if (services->list[i].guarded && service_is_named(&services->list[i], name)) {
            return true;
        }
    }
    return false;
}

/* crm_mon does not list a ban that has expired. One with a lifetime it may list by its rule's id.
 */
static bool is_in_effect(const struct services *services, const struct cib_constraint *ban)
{
    for (uint32_t i = 0; i < services->obstacle_count; i++) {
        const char *id = services->obstacles[i].id;
        if (streq(id, ban->id) || streq(id, ban->rule_id)) {
            return true;
        }
    }
    return false;
}

/* One with a lifetime has a rule, and ends by itself. */
static bool is_lasting_preference(const struct cib_constraint *location)
{
    return starts_with(location->id, "cli-prefer-") && location->node != NULL &&
           location->rule == NULL;
}

/* Pacemaker ignores a ban of promotion in a bundle [SPEC 9.24]. */
void check_preferences(struct check *check)
{
    const struct services *services = &check->snapshot->services;
    for (uint32_t i = 0; i < services->count; i++) {
        if (!services->list[i].promotable || services->list[i].kind != SERVICE_BUNDLE ||
            services->list[i].stateless) {
            continue;
        }
        CAU_OWNED uint8_t *dependents = xcalloc(services->count, sizeof *dependents);
        guard_mark_with_dependents(services, i, dependents, GUARD_FOLLOWER);
        CIB_EACH(at, check->cib->constraints)
        {
            bool draws_primary = false;
            for (uint32_t k = 0; is_lasting_preference(at) && k < services->count; k++) {
                draws_primary |=
                    dependents[k] && service_is_named(&services->list[k], at->resource);
            }
            if (draws_primary) {
                CAU_OWNED char *remedy = check_clear_command(at);
                check_find(check, at->node, remedy,
                           "the constraint %s may move the primary of %s here as soon as this node "
                           "returns, even if its replica is behind; remove it",
                           at->id, services->list[i].name);
            }
        }
    }
}

static bool is_remedy_given(const struct check *check, const char *remedy)
{
    for (uint32_t i = 0; i < check->finding_count; i++) {
        if (streq(check->findings[i].remedy, remedy)) {
            return true;
        }
    }
    return false;
}

void check_bans(struct check *check)
{
    const struct services *services = &check->snapshot->services;
    CIB_EACH(at, check->cib->constraints)
    {
        bool bans = cib_is_ban(at) && starts_with(at->id, BAN_PREFIX) && is_in_effect(services, at);
        if ((!bans && !is_lasting_preference(at)) || !is_guarded(services, at->resource)) {
            continue;
        }
        CAU_OWNED char *remedy = check_clear_command(at);
        if (is_remedy_given(check, remedy)) {
            continue; /* by the rule `preferences` */
        }
        check_find(check, NULL, remedy,
                   bans
                       ? "the constraint %s keeps %s off %s; without it, the service may move there"
                       : "the constraint %s moves %s back to %s as soon as that node returns, "
                         "whatever the failback mode",
                   at->id, at->resource, at->node);
    }
}

void check_work(struct check *check)
{
    EACH_NODE(i)
    {
        const char *node = check->snapshot->nodes[i].name;
        CAU_OWNED char *work = guard_find_work(&check->guard.guard, node);
        if (work != NULL && check_covers(check, i)) {
            check_find(check, node, "", "its turn would wait now, because its database has %s",
                       work);
        }
    }
}

void check_banned_copies(struct check *check)
{
    const struct bans *bans = &check->snapshot->bans;
    for (uint32_t i = 0; i < bans->count; i++) {
        const struct ban *ban = &bans->list[i];
        if (cau_ban_is_in_force((uint8_t)ban->kind)) {
            check_find(
                check, NULL, "",
                "the copy of %s on %s cannot take over: it is banned from promotion until it is "
                "in sync",
                ban->service, ban->node);
        }
    }
}
