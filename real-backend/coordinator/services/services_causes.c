/* Explains why a service does not run on a node. This only serves messages: the scheduler decides.
 *
 * crm_mon evaluates the location rules and lists each negative result as a ban. The CIB supplies
 * the attributes that such a rule reads, and node health, which crm_mon does not list as a ban. */
#include "real-backend/coordinator/services/services_parse.h"

#include "core/util/plain.h"
#include "core/util/strv.h"
#include "real-backend/node/cluster/ban.h"

#include <strings.h>

/* ---- node attributes ---- */

/* Returns "a=1, b is not set", malloc'd. */
static char *format_attributes(const struct cib *cib, const char *node, const struct strv *names)
{
    CAU_TEXT(text);
    for (uint32_t i = 0; i < names->count; i++) {
        const char *value = cib_node_value(cib, node, names->list[i]);
        cau_text_item(&text, ", ", "%s%s%s", names->list[i], value != NULL ? "=" : " is not set",
                      wire_text(value));
    }
    return cau_plain_line(xstrdup(text.data));
}

/* Notes the attributes that a rule reads, except built-in ones like #uname. */
static void explain_rule(struct services *services, const struct cib *cib,
                         const struct cib_constraint *location)
{
    STRV names = {0};
    CIB_EACH(term, location->terms)
    {
        if (*term->attribute != '#' || starts_with(term->attribute, CIB_HEALTH_PREFIX)) {
            strv_add_once(&names, term->attribute);
        }
    }
    for (uint32_t i = 0; names.count > 0 && i < services->obstacle_count; i++) {
        struct service_obstacle *obstacle = &services->obstacles[i];
        if ((streq(obstacle->id, location->rule_id) || streq(obstacle->id, location->id)) &&
            (*obstacle->attributes == '\0' || streq(obstacle->resource, location->resource))) {
            cau_replace(&obstacle->attributes, format_attributes(cib, obstacle->node, &names));
        }
    }
}

static bool is_unhealthy(const char *value, const char *strategy)
{
    return strcasecmp(value, "red") == 0 || cib_score(value, 0) < 0 ||
           (strcasecmp(value, "yellow") == 0 && streq(strategy, "only-green"));
}

static void add_health(struct services *services, const struct cib *cib,
                       const struct cib_node *node, const char *strategy)
{
    STRV names = {0};
    CIB_EACH(pair, node->attributes)
    {
        if (starts_with(pair->name, CIB_HEALTH_PREFIX) && is_unhealthy(pair->value, strategy)) {
            strv_add_once(&names, pair->name);
        }
    }
    if (names.count > 0) {
        *ARRAY_APPEND(services->obstacles, services->obstacle_count) =
            (struct service_obstacle){.id = xstrdup(""),
                                      .resource = xstrdup(""),
                                      .node = xstrdup(node->name),
                                      .attributes = format_attributes(cib, node->name, &names)};
    }
}

void services_explain_obstacles(struct services *services, const struct cib *cib)
{
    const char *strategy = cib_option(cib, "node-health-strategy");
    CIB_EACH(constraint, cib->constraints)
    {
        explain_rule(services, cib, constraint);
    }
    /* With "custom", health acts only through the rules above. */
    CIB_EACH(node, streq(strategy, "none") || streq(strategy, "custom") ? NULL : cib->nodes)
    {
        add_health(services, cib, node, strategy);
    }
}

/* ---- messages ---- */

static bool applies_to(const struct services *services, const struct service_obstacle *obstacle,
                       const struct service *service)
{
    const struct service *member = services_find(services, obstacle->resource);
    return *obstacle->resource == '\0' || service_is_named(service, obstacle->resource) ||
           (member != NULL && strcmp(member->parent, service->parent) == 0);
}

bool services_placed_by_attribute(const struct services *services, const struct service *service)
{
    for (uint32_t i = 0; i < services->obstacle_count; i++) {
        const struct service_obstacle *obstacle = &services->obstacles[i];
        if (*obstacle->resource != '\0' && *obstacle->attributes != '\0' &&
            applies_to(services, obstacle, service)) {
            return true;
        }
    }
    return service->follows_attribute;
}

bool services_append_obstacles(const struct services *services, const struct service *service,
                               const char *host, struct cau_text *text)
{
    bool by_attribute = false;
    for (uint32_t i = 0; i < services->obstacle_count; i++) {
        const struct service_obstacle *obstacle = &services->obstacles[i];
        if (strcmp(obstacle->node, host) != 0 || ban_is_ours(obstacle->id) ||
            !applies_to(services, obstacle, service)) {
            continue;
        }
        bool has_attributes = *obstacle->attributes != '\0';
        if (*obstacle->resource == '\0') {
            cau_text_printf(text, "; %s is unhealthy", host);
        } else {
            cau_text_printf(text, "; %s %s bans %s %s", has_attributes ? "rule" : "constraint",
                            obstacle->id, obstacle->promotion_only ? "its promotion on" : "it from",
                            host);
        }
        if (has_attributes) {
            cau_text_printf(text, " (%s)", obstacle->attributes);
            by_attribute = true;
        }
    }
    return by_attribute;
}

const char *service_exit_reason(const struct service *service, const char *host)
{
    for (uint32_t i = 0; i < service->failure_count; i++) {
        if (strcmp(service->failures[i].host, host) == 0) {
            return service->failures[i].exit_reason;
        }
    }
    return "";
}

void service_append_failure(const struct service *service, const char *host, struct cau_text *text)
{
    const char *reason = service_exit_reason(service, host);
    if (*reason != '\0') {
        cau_text_printf(text, " (\"%s\")", reason);
    }
    if (service->promotable) {
        cau_text_printf(text,
                        "; if %s was the primary, it may hold the only copy of some writes, so "
                        "back up its data before a repair",
                        host);
    }
}
