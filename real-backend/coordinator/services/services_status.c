/* Reads services and their instances from a cluster status of crm_mon or crm_simulate. */
#include "real-backend/coordinator/services/services_parse.h"

#include "core/util/owned.h"
#include "core/util/strv.h"
#include "real-backend/cib/xml.h"
#include "real-backend/node/cluster/role.h"

#include <errno.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* What surrounds a resource. */
struct scope {
    const char *parent, *group;
    uint32_t first; /* the services of this parent begin here in the list */
    uint8_t kind;
    bool promotable;
};

static bool is_true(const xmlNode *element, const char *name)
{
    return xml_attribute_is(element, name, "true");
}

/* Instances of a clone are numbered: "NAME:2". */
static char *copy_without_number(const char *id)
{
    return xstrndup(id, strcspn(id, ":"));
}

/* Before Pacemaker 2.1 it is "ocf::heartbeat:pgsql". */
static char *copy_agent(const xmlNode *resource)
{
    char *agent = xstrdup(xml_text(resource, "resource_agent"));
    char *colons = strstr(agent, "::");
    if (colons != NULL) {
        memmove(colons, colons + 1, strlen(colons));
    }
    return agent;
}

/* Such a clone publishes a node attribute and serves nobody. */
static bool describes_node(const char *agent)
{
    static const char *const patterns[] = {"*:ping",    "*:pingd",           "*:ifspeed",
                                           "*:SysInfo", "*:NodeUtilization", "*:ethmonitor",
                                           "*:Health?*"};
    for (size_t i = 0; i < ARRAY_SIZE(patterns); i++) {
        if (fnmatch(patterns[i], agent, 0) == 0) {
            return true;
        }
    }
    return false;
}

static bool has_failed(const xmlNode *resource)
{
    return is_true(resource, "failed") && !is_true(resource, "failure_ignored");
}

static bool is_promoted(const char *role)
{
    return strcmp(role, "Promoted") == 0 || strcmp(role, "Master") == 0;
}

/* crm_mon shows a pending operation in place of the role. */
static enum service_role role_of(const xmlNode *resource)
{
    const char *role = xml_text(resource, "role");
    if (has_failed(resource) || strcmp(role, "Starting") == 0 || strcmp(role, "Stopping") == 0) {
        return SERVICE_INACTIVE;
    }
    return is_promoted(role) ? SERVICE_PROMOTED : SERVICE_UNPROMOTED;
}

static bool awaits_demotion(const xmlNode *resource)
{
    const char *role = xml_text(resource, "role");
    return has_failed(resource) && (is_promoted(role) || strcmp(role, "Demoting") == 0);
}

/* ---- resources ---- */

static void add_alias(struct services *services, const xmlNode *resource, uint32_t service)
{
    struct service_alias *alias = ARRAY_APPEND(services->aliases, services->alias_count);
    alias->id = copy_without_number(xml_text(resource, "id"));
    alias->node = xstrdup(xml_text(xml_child(resource, "node"), "name"));
    alias->service = service;
}

/* The service of that name in this scope, added if it is new. */
static struct service *service_for(struct services *services, const struct scope *scope,
                                   const char *id, const xmlNode *resource)
{
    size_t size = strcspn(id, ":");
    for (uint32_t i = scope->first; i < services->count; i++) {
        const char *name = services->list[i].name;
        if (strncmp(name, id, size) == 0 && name[size] == '\0') {
            return &services->list[i];
        }
    }
    struct service *service = ARRAY_APPEND(services->list, services->count);
    *service = (struct service){.name = copy_without_number(id),
                                .primitive = copy_without_number(id),
                                .group = copy_without_number(wire_text(scope->group)),
                                .parent = xstrdup(scope->parent),
                                .agent = copy_agent(resource),
                                .known_as = copy_agent(resource),
                                .any_failure_on = xstrdup(""),
                                .failed_on = xstrdup(""),
                                .crashed_on = xstrdup(""),
                                .promotion_failed_on = xstrdup(""),
                                .kind = scope->kind,
                                .promotable = scope->promotable,
                                .orphan = true};
    return service;
}

static void add_instances(struct service *service, const xmlNode *resource)
{
    const char *target = xml_text(resource, "target_role");
    /* An instance beyond clone-max is an orphan, but its service is not. */
    service->orphan = service->orphan && is_true(resource, "orphaned");
    service->configured += !is_true(resource, "orphaned");
    service->auxiliary = starts_with(service->agent, "stonith:") ||
                         (service->kind != SERVICE_PLAIN && describes_node(service->agent));
    service->guarded =
        !service->orphan && !service->auxiliary && strcmp(service->name, ROLE_ID) != 0;
    service->managed = service->managed || !xml_attribute_is(resource, "managed", "false");
    service->disabled = service->disabled || strcasecmp(target, "Stopped") == 0;
    service->demoted = service->demoted || strcasecmp(target, "Unpromoted") == 0 ||
                       strcasecmp(target, "Slave") == 0;
    EACH(node, is_true(resource, "active") ? resource : NULL, "node")
    {
        struct service_instance *instance =
            ARRAY_APPEND(service->instances, service->instance_count);
        *instance =
            (struct service_instance){.id = xstrdup(xml_text(resource, "id")),
                                      .node = xstrdup(xml_text(node, "name")),
                                      .score = SERVICE_NO_SCORE,
                                      .role = (uint8_t)role_of(resource),
                                      .managed = !xml_attribute_is(resource, "managed", "false"),
                                      .blocked = is_true(resource, "blocked"),
                                      .awaits_demotion = awaits_demotion(resource)};
        service->promotable = service->promotable || instance->role == SERVICE_PROMOTED;
    }
}

/* Is it "BUNDLE-" + `infix` + a number? */
static bool is_part(const char *id, const char *bundle, const char *infix)
{
    size_t size = strlen(bundle), more = strlen(infix);
    if (strncmp(id, bundle, size) != 0 || id[size] != '-' ||
        strncmp(id + size + 1, infix, more) != 0) {
        return false;
    }
    const char *number = id + size + 1 + more;
    return *number != '\0' && number[strspn(number, "0123456789.:abcdef_")] == '\0';
}

/* A replica's address, container and connection are only means: the primitive inside is the
 * service. Without a primitive the container is. */
static void parse_replica(struct services *services, const struct scope *scope,
                          const xmlNode *replica)
{
    const char *bundle = scope->parent;
    const xmlNode *primitive = NULL, *container = NULL;
    EACH(part, replica, "resource")
    {
        const char *id = xml_text(part, "id");
        add_alias(services, part, scope->first);
        if (is_part(id, bundle, "podman-") || is_part(id, bundle, "docker-") ||
            is_part(id, bundle, "rkt-")) {
            container = part;
        } else if (!is_part(id, bundle, "ip-") && !is_part(id, bundle, "")) {
            primitive = part;
        }
    }
    const xmlNode *resource = primitive != NULL ? primitive : container;
    struct service *service = service_for(services, scope, bundle, resource);
    cau_replace(&service->primitive, copy_without_number(xml_text(primitive, "id")));
    add_instances(service, resource);
}

static void parse_resource(struct services *services, const xmlNode *element, struct scope scope)
{
    const char *id = xml_text(element, "id");
    if (xml_is(element, "resource")) {
        struct service *service = service_for(services, &scope, id, element);
        add_alias(services, element, (uint32_t)(service - services->list));
        add_instances(service, element);
        return;
    }
    if (xml_is(element, "bundle")) {
        scope.kind = SERVICE_BUNDLE;
        EACH(replica, element, "replica")
        {
            parse_replica(services, &scope, replica);
        }
        if (services->count > scope.first) {
            add_alias(services, element, scope.first);
        }
        return;
    }
    if (xml_is(element, "clone")) {
        scope.kind = SERVICE_CLONE;
        scope.promotable = is_true(element, "multi_state");
    } else if (xml_is(element, "group")) {
        scope.group = id;
    } else {
        return;
    }
    for (const xmlNode *at = element->children; at != NULL; at = at->next) {
        parse_resource(services, at, scope);
    }
}

/* ---- guests ---- */

static void parse_guests(struct services *services, const xmlNode *nodes)
{
    EACH(node, nodes, "node")
    {
        const char *container = xml_attribute(node, "id_as_resource");
        const struct service_alias *alias = services_find_alias(services, container);
        if (container != NULL) {
            struct service_guest *guest = ARRAY_APPEND(services->guests, services->guest_count);
            guest->node = xstrdup(xml_text(node, "name"));
            guest->host = xstrdup(alias == NULL ? "" : alias->node);
            guest->bundle = alias != NULL && services->list[alias->service].kind == SERVICE_BUNDLE;
        }
    }
}

static void assign_hosts(struct services *services)
{
    for (uint32_t i = 0; i < services->count; i++) {
        for (uint32_t k = 0; k < services->list[i].instance_count; k++) {
            struct service_instance *instance = &services->list[i].instances[k];
            const struct service_guest *guest = services_find_guest(services, instance->node);
            bool hosted = guest != NULL && *guest->host != '\0';
            instance->host = xstrdup(hosted ? guest->host : instance->node);
        }
    }
}

/* ---- all of it ---- */

static void parse_obstacles(struct services *services, const xmlNode *bans)
{
    EACH(ban, bans, "ban")
    {
        *ARRAY_APPEND(services->obstacles, services->obstacle_count) = (struct service_obstacle){
            .id = xstrdup(xml_text(ban, "id")),
            .resource = xstrdup(xml_text(ban, "resource")),
            .node = xstrdup(xml_text(ban, "node")),
            .attributes = xstrdup(""),
            .promotion_only = is_true(ban, "promoted-only") || is_true(ban, "master_only")};
    }
}

static int compare_aliases(const void *a, const void *b)
{
    return strcmp(((const struct service_alias *)a)->id, ((const struct service_alias *)b)->id);
}

void services_parse_status(struct services *ret, const xmlNode *status)
{
    *ret = (struct services){0};
    EACH(at, xml_child(status, "resources"), NULL)
    {
        parse_resource(ret, at, (struct scope){.parent = xml_text(at, "id"), .first = ret->count});
    }
    if (ret->alias_count > 0) {
        qsort(ret->aliases, ret->alias_count, sizeof *ret->aliases, compare_aliases);
    }
    parse_guests(ret, xml_child(status, "nodes"));
    assign_hosts(ret);
    parse_obstacles(ret, xml_child(status, "bans"));
    bool all_stopped =
        is_true(xml_child(xml_child(status, "summary"), "cluster_options"), "stop-all-resources");
    for (uint32_t i = 0; all_stopped && i < ret->count; i++) {
        ret->list[i].disabled = true;
    }
}

int services_parse_what_if(struct services *ret, const char *simulate_xml)
{
    XML_OWNED *doc = xml_parse(simulate_xml);
    const xmlNode *status = xml_child(xml_root(doc), "revised_cluster_status");
    services_parse_status(ret, status);
    return status != NULL ? 0 : -EAGAIN;
}
