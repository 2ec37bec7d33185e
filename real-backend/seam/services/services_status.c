/* Reads services and their instances from a cluster status of crm_mon or crm_simulate. */
#include "real-backend/seam/services/services_xml.h"

#include "core/util/owned.h"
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

static const char *text_of(const xmlNode *element, const char *name)
{
    return wire_text(xml_attribute(element, name));
}

/* Instances of a clone are numbered: "NAME:2". */
static char *copy_without_number(struct services_reader *reader, const char *id)
{
    char *copy = services_copy(reader, id);
    if (copy != NULL) {
        copy[strcspn(copy, ":")] = '\0';
    }
    return copy;
}

/* Before Pacemaker 2.1 it is "ocf::heartbeat:pgsql". */
static char *copy_agent(struct services_reader *reader, const xmlNode *resource)
{
    char *agent = services_copy(reader, text_of(resource, "resource_agent"));
    char *colons = agent == NULL ? NULL : strstr(agent, "::");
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
    for (size_t i = 0; i < sizeof patterns / sizeof *patterns; i++) {
        if (fnmatch(patterns[i], agent, 0) == 0) {
            return true;
        }
    }
    return false;
}

/* crm_mon shows a pending operation in place of the role. */
static enum service_role role_of(const xmlNode *resource)
{
    const char *role = text_of(resource, "role");
    if ((is_true(resource, "failed") && !is_true(resource, "failure_ignored")) ||
        strcmp(role, "Starting") == 0 || strcmp(role, "Stopping") == 0) {
        return SERVICE_INACTIVE;
    }
    return strcmp(role, "Promoted") == 0 || strcmp(role, "Master") == 0 ? SERVICE_PROMOTED
                                                                        : SERVICE_UNPROMOTED;
}

/* ---- resources ---- */

static void add_alias(struct services_reader *reader, const xmlNode *resource, uint32_t service)
{
    struct services *services = reader->services;
    struct service_alias *alias =
        services_append(reader, &services->aliases, &services->alias_count, sizeof *alias);
    if (alias != NULL) {
        alias->id = copy_without_number(reader, text_of(resource, "id"));
        alias->node = services_copy(reader, text_of(xml_child(resource, "node"), "name"));
        alias->service = service;
    }
}

/* The service of that name in this scope, added if it is new. NULL: no memory. */
static struct service *service_for(struct services_reader *reader, const struct scope *scope,
                                   const char *id, const xmlNode *resource)
{
    struct services *services = reader->services;
    size_t size = strcspn(id, ":");
    for (uint32_t i = scope->first; i < services->count; i++) {
        const char *name = services->list[i].name;
        if (strncmp(name, id, size) == 0 && name[size] == '\0') {
            return &services->list[i];
        }
    }
    struct service *service =
        services_append(reader, &services->list, &services->count, sizeof *service);
    if (service != NULL) {
        *service = (struct service){.name = copy_without_number(reader, id),
                                    .primitive = copy_without_number(reader, id),
                                    .group = copy_without_number(reader, scope->group),
                                    .parent = services_copy(reader, scope->parent),
                                    .agent = copy_agent(reader, resource),
                                    .failed_on = services_copy(reader, ""),
                                    .crashed_on = services_copy(reader, ""),
                                    .kind = scope->kind,
                                    .promotable = scope->promotable,
                                    .orphan = true};
    }
    return reader->failed ? NULL : service;
}

static void add_instances(struct services_reader *reader, struct service *service,
                          const xmlNode *resource)
{
    const char *target = text_of(resource, "target_role");
    /* An instance beyond clone-max is an orphan, but its service is not. */
    service->orphan = service->orphan && is_true(resource, "orphaned");
    service->auxiliary = strncmp(service->agent, "stonith:", 8) == 0 ||
                         (service->kind != SERVICE_PLAIN && describes_node(service->agent));
    service->guarded =
        !service->orphan && !service->auxiliary && strcmp(service->name, ROLE_ID) != 0;
    service->managed = service->managed || !xml_attribute_is(resource, "managed", "false");
    service->disabled = service->disabled || strcasecmp(target, "Stopped") == 0;
    service->demoted = service->demoted || strcasecmp(target, "Unpromoted") == 0 ||
                       strcasecmp(target, "Slave") == 0;
    EACH(node, is_true(resource, "active") ? resource : NULL, "node")
    {
        struct service_instance *instance = services_append(
            reader, &service->instances, &service->instance_count, sizeof *instance);
        if (instance != NULL) {
            *instance = (struct service_instance){
                .id = services_copy(reader, text_of(resource, "id")),
                .node = services_copy(reader, text_of(node, "name")),
                .score = SERVICE_NO_SCORE,
                .role = (uint8_t)role_of(resource),
                .managed = !xml_attribute_is(resource, "managed", "false"),
                .blocked = is_true(resource, "blocked")};
            service->promotable = service->promotable || instance->role == SERVICE_PROMOTED;
        }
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
static void parse_replica(struct services_reader *reader, const struct scope *scope,
                          const xmlNode *replica)
{
    const char *bundle = scope->parent;
    const xmlNode *primitive = NULL, *container = NULL;
    EACH(part, replica, "resource")
    {
        const char *id = text_of(part, "id");
        add_alias(reader, part, scope->first);
        if (is_part(id, bundle, "podman-") || is_part(id, bundle, "docker-") ||
            is_part(id, bundle, "rkt-")) {
            container = part;
        } else if (!is_part(id, bundle, "ip-") && !is_part(id, bundle, "")) {
            primitive = part;
        }
    }
    const xmlNode *resource = primitive != NULL ? primitive : container;
    struct service *service = service_for(reader, scope, bundle, resource);
    if (service != NULL) {
        cau_replace(&service->primitive, copy_without_number(reader, text_of(primitive, "id")));
        add_instances(reader, service, resource);
    }
}

static void parse_resource(struct services_reader *reader, const xmlNode *element,
                           struct scope scope)
{
    const char *id = text_of(element, "id");
    if (xml_is(element, "resource")) {
        struct service *service = service_for(reader, &scope, id, element);
        if (service != NULL) {
            add_alias(reader, element, (uint32_t)(service - reader->services->list));
            add_instances(reader, service, element);
        }
        return;
    }
    if (xml_is(element, "bundle")) {
        scope.kind = SERVICE_BUNDLE;
        EACH(replica, element, "replica")
        {
            parse_replica(reader, &scope, replica);
        }
        if (reader->services->count > scope.first) {
            add_alias(reader, element, scope.first);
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
    for (const xmlNode *at = element->children; at != NULL && !reader->failed; at = at->next) {
        parse_resource(reader, at, scope);
    }
}

/* ---- guests ---- */

static void parse_guests(struct services_reader *reader, const xmlNode *nodes)
{
    struct services *services = reader->services;
    EACH(node, nodes, "node")
    {
        const char *container = xml_attribute(node, "id_as_resource");
        const struct service_alias *alias = services_find_alias(services, container);
        struct service_guest *guest =
            container == NULL
                ? NULL
                : services_append(reader, &services->guests, &services->guest_count, sizeof *guest);
        if (guest != NULL) {
            guest->node = services_copy(reader, text_of(node, "name"));
            guest->host = services_copy(reader, alias == NULL ? "" : alias->node);
            guest->bundle = alias != NULL && services->list[alias->service].kind == SERVICE_BUNDLE;
        }
    }
}

static void assign_hosts(struct services_reader *reader)
{
    const struct services *services = reader->services;
    for (uint32_t i = 0; i < services->count && !reader->failed; i++) {
        for (uint32_t k = 0; k < services->list[i].instance_count; k++) {
            struct service_instance *instance = &services->list[i].instances[k];
            const struct service_guest *guest = services_find_guest(services, instance->node);
            bool hosted = guest != NULL && *guest->host != '\0';
            instance->host = services_copy(reader, hosted ? guest->host : instance->node);
        }
    }
}

/* ---- all of it ---- */

static int compare_aliases(const void *a, const void *b)
{
    return strcmp(((const struct service_alias *)a)->id, ((const struct service_alias *)b)->id);
}

bool services_parse_status(struct services *ret, const xmlNode *status)
{
    struct services_reader reader = {.services = ret};
    const xmlNode *resources = xml_child(status, "resources");
    *ret = (struct services){0};
    for (const xmlNode *at = resources == NULL ? NULL : resources->children;
         at != NULL && !reader.failed; at = at->next) {
        if (at->type == XML_ELEMENT_NODE) {
            parse_resource(&reader, at,
                           (struct scope){.parent = text_of(at, "id"), .first = ret->count});
        }
    }
    if (reader.failed) {
        return false;
    }
    if (ret->alias_count > 0) {
        qsort(ret->aliases, ret->alias_count, sizeof *ret->aliases, compare_aliases);
    }
    parse_guests(&reader, xml_child(status, "nodes"));
    assign_hosts(&reader);
    bool all_stopped =
        is_true(xml_child(xml_child(status, "summary"), "cluster_options"), "stop-all-resources");
    for (uint32_t i = 0; all_stopped && i < ret->count; i++) {
        ret->list[i].disabled = true;
    }
    return !reader.failed;
}

int services_parse_what_if(struct services *ret, const char *simulate_xml)
{
    xmlDoc *doc = xml_parse(simulate_xml);
    const xmlNode *status = xml_child(xml_root(doc), "revised_cluster_status");
    *ret = (struct services){0};
    int rc = status == NULL ? -EAGAIN : services_parse_status(ret, status) ? 0 : -ENOMEM;
    xmlFreeDoc(doc);
    return rc;
}
