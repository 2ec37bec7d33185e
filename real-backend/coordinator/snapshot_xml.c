/* Taking apart the XML of Pacemaker's tools: see snapshot.h.
 *
 * The trees are small and their depth is known: an attribute by name, a child by name, and loops
 * are enough. */
#include "real-backend/coordinator/snapshot_xml.h"

#include "core/services/health.h"
#include "core/util/strv.h"
#include "real-backend/cib/xml.h"
#include "real-backend/coordinator/capabilities.h"
#include "real-backend/coordinator/services/services_parse.h"
#include "real-backend/node/cluster/ban.h"
#include "real-backend/node/cluster/store.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

/* The lock and the requests are found by id, like the helper's conditional writes do. A copy that a
 * tool has restored under other ids is not theirs. */
static const char *stored_value(const struct cib *cib, const char *id)
{
    CIB_EACH(option, cib->options)
    {
        CIB_EACH(copy, option->overridden)
        {
            if (streq(copy->id, id)) {
                return copy->value;
            }
        }
        if (streq(option->id, id)) {
            return option->value;
        }
    }
    return NULL;
}

/* NULL becomes "". */
static void replace(char **text, const char *with)
{
    cau_replace(text, xstrdup(wire_text(with)));
}

/* ---- nodes ---- */

static uint32_t feature_set(const char *text)
{
    unsigned major = 0, minor = 0, patch = 0;
    if (text == NULL || sscanf(text, "%u.%u.%u", &major, &minor, &patch) < 2) {
        return 0;
    }
    return major * 1000000u + minor * 1000u + patch;
}

/* The mark says whose standby it is, the node's own attributes whether it still is one. A node
 * taken out without draining is in maintenance instead; if somebody has added the other of the
 * two, STORE_UNDRAINED says which is ours. */
static void read_attributes(struct snapshot_node *node, const struct cib_pair *pairs)
{
    const char *mark = wire_text(cib_get(pairs, STORE_BY));
    bool marked = *mark != '\0';
    bool standby = cib_is_true(cib_get(pairs, "standby"));
    node->undrained = marked && cib_is_true(cib_get(pairs, "maintenance")) &&
                      (!standby || cib_is_true(cib_get(pairs, STORE_UNDRAINED)));
    if (node->undrained || (marked && standby)) {
        node->facts.standby = CAU_STANDBY_OURS;
    }
    node->facts.storage_ok = !streq(cib_get(pairs, "caucus-storage"), "degraded");
    replace(&node->mark, mark);
    replace(&node->away, cib_get(pairs, STORE_AWAY));
    replace(&node->note, cib_get(pairs, STORE_SERVICES));
    node->updating_suspended = streq(cib_get(pairs, STORE_UPDATING), STORE_SUSPENDED);
    node->bypasses_soft_reboot = cib_is_true(cib_get(pairs, STORE_BYPASS));
    replace(&node->site, cib_get(pairs, "site"));
}

/* A bundle's own guest node is only a container. */
static bool is_real_node(const struct snapshot *snapshot, const char *name)
{
    const struct service_guest *guest = services_find_guest(&snapshot->services, wire_text(name));
    return name != NULL && (guest == NULL || !guest->bundle);
}

static void read_cib_nodes(struct snapshot *snapshot)
{
    CIB_EACH(at, snapshot->cib.nodes)
    {
        if (at->configured && is_real_node(snapshot, at->name)) {
            struct snapshot_node *node = snapshot_add_node(snapshot, at->name, at->id);
            node->facts.kind = at->member ? CAU_KIND_MEMBER : CAU_KIND_REMOTE;
            read_attributes(node, at->permanent);
        }
    }
}

/* Pacemaker keeps a probe that unexpectedly found the resource active as its last failure. An
 * operation that has been sent and not answered is pending, or has the code 193. */
static void read_history(struct snapshot *snapshot, struct snapshot_node *node,
                         const struct cib_history *history)
{
    const struct cib_result *probe = history->last_failure;
    bool stopped = false;
    CIB_EACH(result, history->results)
    {
        stopped |= result->action == CIB_STOP || result->action == CIB_START;
        snapshot->idle &= !node->facts.member || (!result->pending && result->rc != 193);
        if (result->interval_ms == 0 && !result->pending) {
            node->last_action_at = cau_msec_max(node->last_action_at, result->changed_at * 1000);
        }
    }
    if (probe != NULL && probe->is_monitor && probe->interval_ms == 0 && probe->rc == 0) {
        readings_set(&node->found, MEASURE_FOUND, history->resource,
                     stopped ? MEASURE_STOPPED : MEASURE_OK);
    }
}

/* Reads the histories, and the attributes that end with the boot: the state that the coordinator
 * reported, and the storage's state from its own monitor. */
static void read_status(struct snapshot *snapshot)
{
    CIB_EACH(at, snapshot->cib.nodes)
    {
        struct snapshot_node *node = snapshot_find_node(snapshot, at->name);
        if (node == NULL) {
            continue;
        }
        CIB_EACH(history, at->histories)
        {
            read_history(snapshot, node, history);
        }
        node->expected_down = at->expected_down; /* crm_mon shows a missing value as down too */
        replace(&node->node_state, cib_get(at->transient, STORE_STATE));
        node->facts.storage_ok &= !streq(cib_get(at->transient, "caucus-storage"), "degraded");
    }
}

/* "2026-12-18 17:44:32Z", "2026-12-18 18:44:32.123456 +01:00": UTC in milliseconds; 0: no such
 * time. */
static cau_msec time_of(const char *text)
{
    struct tm at = {0};
    char sign = '+';
    int hours = 0, minutes = 0, size = 0;
    if (text == NULL || sscanf(text, "%d-%d-%d %d:%d:%d%n", &at.tm_year, &at.tm_mon, &at.tm_mday,
                               &at.tm_hour, &at.tm_min, &at.tm_sec, &size) != 6) {
        return 0;
    }
    at.tm_year -= 1900;
    at.tm_mon -= 1;
    text += size;
    text += strspn(text, ".0123456789");
    if (*text != 'Z' && sscanf(text, " %c%d:%d", &sign, &hours, &minutes) != 3) {
        return 0;
    }
    cau_msec offset = (cau_msec)(60 * hours + minutes) * (sign == '-' ? -60 : 60);
    return ((cau_msec)timegm(&at) - offset) * 1000;
}

/* The helper has reduced the history: see node/cluster/fencing.h. */
static void read_fencing(struct snapshot *snapshot, const xmlNode *history)
{
    snapshot->has_fencing_history = history != NULL;
    EACH(at, history, "fence_event")
    {
        const char *target = xml_attribute(at, "target");
        struct snapshot_node *node = target == NULL ? NULL : snapshot_find_node(snapshot, target);
        if (node != NULL && xml_attribute_is(at, "status", "pending")) {
            node->fencing_pending = true;
        } else if (node != NULL && xml_attribute_is(at, "status", "failed")) {
            node->fencing_failed_at = time_of(xml_attribute(at, "completed"));
        } else if (node != NULL) {
            node->facts.fenced_at = time_of(xml_attribute(at, "completed"));
        }
    }
    /* A failed attempt stays in the history. Pacemaker runs no action on a node that it wants
     * fenced, so a later action shows that the attempt belongs to an earlier incident. */
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        struct snapshot_node *node = &snapshot->nodes[i];
        node->facts.fencing_failed = node->unclean &&
                                     node->fencing_failed_at > node->facts.fenced_at &&
                                     node->fencing_failed_at >= node->last_action_at;
    }
}

/* Describes a <failure> of crm_mon; malloc'd. */
static char *describe_failed_stop(const xmlNode *failure)
{
    static const char suffix[] = "_stop_0";
    const char *key = xml_text(failure, "op_key");
    const char *reason = xml_text(failure, "exitreason");
    if (*reason == '\0' || streq(reason, "none")) {
        bool exited = xml_attribute_is(failure, "status", "complete");
        reason = xml_text(failure, exited ? "exitstatus" : "status");
    }
    size_t size = strlen(key) - (ends_with(key, suffix) ? strlen(suffix) : 0);
    return xasprintf("%.*s failed to stop (\"%s\")", (int)size, key, reason);
}

static void read_mon_nodes(struct snapshot *snapshot, const xmlNode *mon)
{
    EACH(at, xml_child(mon, "nodes"), "node")
    {
        const char *name = xml_attribute(at, "name");
        if (!is_real_node(snapshot, name)) {
            continue;
        }
        struct snapshot_node *node = snapshot_add_node(snapshot, name, xml_attribute(at, "id"));
        struct cau_node_facts *facts = &node->facts;
        node->rejoining = xml_attribute_is(at, "online", "true") &&
                          xml_attribute_is(at, "pending", "true") &&
                          !xml_attribute_is(at, "unclean", "true");
        node->is_dc = xml_attribute_is(at, "is_dc", "true");
        node->shutting_down = xml_attribute_is(at, "shutdown", "true");
        facts->kind = xml_attribute_is(at, "type", "member") ? facts->kind : CAU_KIND_REMOTE;
        facts->member =
            xml_attribute_is(at, "online", "true") && xml_attribute_is(at, "pending", "false");
        facts->clean = xml_attribute_is(at, "unclean", "false");
        node->unclean = !facts->clean;
        facts->maintenance = xml_attribute_is(at, "maintenance", "true");
        if (xml_attribute_is(at, "standby", "true") && facts->standby == CAU_STANDBY_NO) {
            facts->standby = CAU_STANDBY_OTHER;
        }
        facts->feature_set = feature_set(xml_attribute(at, "feature_set"));
    }
    EACH(at, xml_child(mon, "failures"), "failure")
    {
        const char *name = xml_attribute(at, "node");
        struct snapshot_node *node = name == NULL ? NULL : snapshot_find_node(snapshot, name);
        if (node != NULL && xml_attribute_is(at, "task", "stop")) {
            node->facts.clean = false;
            cau_replace(&node->failed_stop, describe_failed_stop(at));
        }
    }
}

/* ---- roles ---- */

struct role {
    const char *id;
    const char *clone; /* the clone it is an instance of, or NULL */
    bool movable;
};

/* One role on one node; "" = on none. A group is on a node with any of its members. */
static void add_role(struct snapshot *snapshot, const struct role *role, const char *node,
                     bool promoted)
{
    for (uint32_t i = 0; role->movable && i < snapshot->role_count; i++) {
        struct snapshot_role *old = &snapshot->roles[i];
        if (strcmp(old->id, role->id) == 0 && strcmp(old->node, node) == 0) {
            old->promoted = old->promoted || promoted;
            return;
        }
    }
    char *home = role->movable                     ? xstrdup(role->id)
                 : promoted && role->clone != NULL ? xasprintf("%s" STORE_PROMOTED, role->clone)
                                                   : xstrdup("");
    *ARRAY_APPEND(snapshot->roles, snapshot->role_count) =
        (struct snapshot_role){.id = xstrdup(role->id),
                               .node = xstrdup(node),
                               .home = home,
                               .movable = role->movable,
                               .promoted = promoted};
}

static bool is_fencing(const xmlNode *resource)
{
    return starts_with(xml_text(resource, "resource_agent"), "stonith:");
}

static void read_resource(struct snapshot *snapshot, const xmlNode *resource,
                          const struct role *role)
{
    bool promoted = xml_attribute_is(resource, "role", "Promoted") ||
                    xml_attribute_is(resource, "role", "Master");
    bool active = xml_attribute_is(resource, "active", "true"), anywhere = false;
    EACH(at, resource, "node")
    {
        const char *name = xml_attribute(at, "name");
        const struct service_guest *guest =
            services_find_guest(&snapshot->services, wire_text(name));
        if (active && name != NULL) {
            add_role(snapshot, role, guest != NULL && guest->bundle ? guest->host : name, promoted);
            anywhere = true;
        }
    }
    if (!anywhere && role->movable) {
        add_role(snapshot, role, "", false);
    }
}

/* Resources alone, in groups (moved as a whole), in clones and bundles (not moved by name). */
static void read_roles(struct snapshot *snapshot, const xmlNode *parent, const struct role *outer)
{
    EACH(at, parent, NULL)
    {
        const char *id = xml_attribute(at, "id");
        if (id == NULL || is_fencing(at) || xml_is(at, "node")) {
            continue;
        }
        struct role role = outer == NULL ? (struct role){.id = id, .movable = true} : *outer;
        if (xml_is(at, "resource")) {
            role.id = outer != NULL && outer->movable ? outer->id : id;
            read_resource(snapshot, at, &role);
            continue;
        }
        role.movable = role.movable && xml_is(at, "group");
        role.clone = xml_is(at, "clone") ? id : role.clone;
        read_roles(snapshot, at, &role);
    }
}

/* A group that is partly active is on a node: the places where its other members are not do not
 * count. */
static void drop_nowhere(struct snapshot *snapshot)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < snapshot->role_count; i++) {
        struct snapshot_role *role = &snapshot->roles[i];
        bool elsewhere = false;
        for (uint32_t k = 0; *role->node == '\0' && k < snapshot->role_count; k++) {
            const struct snapshot_role *other = &snapshot->roles[k];
            elsewhere = elsewhere || (*other->node != '\0' && strcmp(other->id, role->id) == 0);
        }
        if (elsewhere) {
            free(role->id);
            free(role->node);
            free(role->home);
        } else {
            snapshot->roles[kept++] = *role;
        }
    }
    snapshot->role_count = kept;
}

static bool is_on(const struct snapshot *snapshot, const char *home, size_t size, const char *node)
{
    for (uint32_t i = 0; i < snapshot->role_count; i++) {
        const struct snapshot_role *at = &snapshot->roles[i];
        if (strlen(at->home) == size && strncmp(at->home, home, size) == 0 &&
            strcmp(at->node, node) == 0) {
            return true;
        }
    }
    return false;
}

static void count_away(const struct snapshot *snapshot, struct snapshot_node *node)
{
    for (const char *at = node->away; *at != '\0'; at += strcspn(at, " "), at += *at == ' ') {
        size_t size = strcspn(at, " ");
        node->facts.roles_away += size > 0 && !is_on(snapshot, at, size, node->name);
    }
}

/* ---- the cluster ---- */

static void read_config(struct snapshot *snapshot, const struct cib *cib)
{
    replace(&snapshot->cluster_name, cib_option(cib, "cluster-name"));
    snapshot->enable_soft_reboot = cib_is_true(cib_option(cib, STORE_ENABLE_SOFT));
    replace(&snapshot->lock_text, stored_value(cib, STORE_LOCK_ID));
    replace(&snapshot->progress, stored_value(cib, STORE_PROGRESS_ID));
    replace(&snapshot->holder, stored_value(cib, STORE_HOLDER_ID));
    replace(&snapshot->marks, stored_value(cib, STORE_MARKS_ID));
    replace(&snapshot->primaries, stored_value(cib, STORE_PRIMARIES_ID));
    snapshot_read_request(&snapshot->request, stored_value(cib, STORE_REQUEST_ID),
                          stored_value(cib, STORE_ACK_ID));
    CIB_EACH(constraint, cib->constraints)
    {
        snapshot->constraints_left |= starts_with(constraint->id, STORE_BACK);
    }
}

/* Would anything be done now? What is blocked (for want of quorum, of a fence device) would not. */
static bool any_action(const xmlNode *simulate)
{
    EACH(at, xml_child(simulate, "actions"), NULL)
    {
        if (!xml_attribute_is(at, "blocked", "true")) {
            return true;
        }
    }
    return false;
}

/* ---- health ---- */

/* `role` is NULL for a ban of all roles. */
static bool has_ban(const struct snapshot *snapshot, const struct service *service,
                    const char *node, const char *role)
{
    CIB_EACH(ban, snapshot->cib.constraints)
    {
        if (cib_is_ban(ban) && streq(wire_text(ban->role), wire_text(role)) &&
            streq(ban->node, node) && service_is_named(service, ban->resource) &&
            !ban_is_ours(ban->id)) {
            return true;
        }
    }
    return false;
}

bool snapshot_is_banned(const struct snapshot *snapshot, const struct service *service,
                        const char *node)
{
    return has_ban(snapshot, service, node, NULL);
}

bool snapshot_forbids_promotion(const struct snapshot *snapshot, const struct service *service,
                                const char *node)
{
    return has_ban(snapshot, service, node, "Promoted");
}

/* Adds a resource to `unwell` unless it is healthy; as NAME@NODE where a failure has stopped it. */
static void check_instance(struct snapshot *snapshot, const xmlNode *resource, const char *id)
{
    const struct service *service = services_find(&snapshot->services, id);
    const char *target = xml_text(resource, "target_role");
    STRV names = {0};
    struct cau_instance_health health = {.failed = xml_attribute_is(resource, "failed", "true") ||
                                                   xml_attribute_is(resource, "blocked", "true"),
                                         .missing = xml_attribute_is(resource, "active", "false") &&
                                                    xml_attribute_is(resource, "managed", "true") &&
                                                    strcasecmp(target, "Stopped") != 0,
                                         .cloned =
                                             service != NULL && service->kind != SERVICE_PLAIN};
    for (uint32_t i = 0; health.missing && service != NULL && i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        health.drained |= node->facts.standby == CAU_STANDBY_OURS &&
                          snapshot_has_word(node->away, service->parent);
        bool has_failed = snapshot_has_word(service->failed_on, node->name) ||
                          snapshot_has_word(service->crashed_on, node->name);
        if (has_failed && node->facts.member && node->facts.standby == CAU_STANDBY_NO &&
            service_instance_on(service, node->name) == NULL &&
            !snapshot_is_banned(snapshot, service, node->name)) {
            health.unrecovered = true;
            strv_addf(&names, "%s@%s", service->name, node->name);
        }
    }
    if (cau_instance_is_healthy(&health)) {
        return;
    }
    if (names.count == 0) {
        snapshot_add_word(&snapshot->unwell, id);
    }
    for (uint32_t i = 0; i < names.count; i++) {
        snapshot_add_word(&snapshot->unwell, names.list[i]);
    }
}

/* Finds the nodes on which a failed resource waits for a cleanup. */
static void read_blocked(struct snapshot *snapshot)
{
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        for (uint32_t k = 0; k < service->instance_count; k++) {
            const struct service_instance *instance = &service->instances[k];
            struct snapshot_node *node = snapshot_find_node(snapshot, instance->host);
            if (node != NULL && !node->unclean && instance->blocked &&
                instance->role == SERVICE_INACTIVE) {
                node->facts.blocked = true;
            }
        }
    }
}

static void read_unwell(struct snapshot *snapshot, const xmlNode *parent)
{
    EACH(at, parent, NULL)
    {
        const char *id = xml_attribute(at, "id");
        if (id != NULL && xml_is(at, "resource")) {
            check_instance(snapshot, at, id);
        } else if (id != NULL) {
            read_unwell(snapshot, at);
        }
    }
}

static void read_fail_counts(struct snapshot *snapshot, const xmlNode *history)
{
    EACH(node, history, "node")
    {
        EACH(at, node, "resource_history")
        {
            if (xml_attribute(at, "fail-count") != NULL) {
                CAU_OWNED char *word =
                    xasprintf("%s@%s", xml_text(at, "id"), xml_text(node, "name"));
                snapshot_add_word(&snapshot->fail_counts, word);
            }
        }
    }
}

/* ---- all of it ---- */

static void read_trees(struct snapshot *ret, const xmlNode *mon, const xmlNode *simulate)
{
    ret->idle = !any_action(simulate);
    services_parse_status(&ret->services, mon);
    for (uint32_t i = 0; i < ret->services.obstacle_count;
         i++) { /* a handover is a part of a move */
        ret->idle &= !starts_with(ret->services.obstacles[i].id, STORE_PAUSE);
    }
    read_cib_nodes(ret);
    read_mon_nodes(ret, mon);
    read_status(ret);
    hosting_parse_attributes(ret);
    read_config(ret, &ret->cib);
    read_roles(ret, xml_child(mon, "resources"), NULL);
    read_fail_counts(ret, xml_child(mon, "node_history"));
    services_apply_cib(ret);
    bans_parse(&ret->bans, &ret->cib, &ret->services);
    read_unwell(ret, xml_child(mon, "resources"));
    services_parse_status(&ret->planned, xml_child(simulate, "revised_cluster_status"));
    drop_nowhere(ret);
    for (uint32_t i = 0; i < ret->node_count; i++) {
        count_away(ret, &ret->nodes[i]);
    }
    ret->maintenance = xml_attribute_is(xml_child(xml_child(mon, "summary"), "cluster_options"),
                                        "maintenance-mode", "true");
    snapshot_count_roles(ret);
}

int snapshot_xml_read(struct snapshot *ret, const struct wire_cluster *cluster)
{
    CAU_OWNED char *why = NULL;
    int rc = cib_parse(&ret->cib, cluster->cib, &why);
    if (rc == -EFBIG) {
        ret->refusal = xasprintf("the CIB: %s", why);
        return rc;
    }
    XML_OWNED *mon = xml_parse(cluster->mon), *simulate = xml_parse(cluster->simulate);
    XML_OWNED *fencing = xml_parse(cluster->fencing);
    if (rc != 0 || xml_child(xml_root(mon), "nodes") == NULL ||
        xml_child(xml_root(simulate), "actions") == NULL) {
        return -EAGAIN;
    }
    read_trees(ret, xml_root(mon), xml_root(simulate));
    read_fencing(ret, xml_root(fencing));
    read_blocked(ret);
    return 0;
}

/* ---- what would happen ---- */

int snapshot_then(struct snapshot *ret, const char *simulate_xml)
{
    XML_OWNED *doc = xml_parse(simulate_xml);
    const xmlNode *then = xml_child(xml_root(doc), "revised_cluster_status");
    *ret = (struct snapshot){0};
    if (then == NULL) {
        return -EAGAIN;
    }
    services_parse_status(&ret->services, then);
    read_roles(ret, xml_child(then, "resources"), NULL);
    drop_nowhere(ret);
    return 0;
}

char *snapshot_homeless(const struct snapshot *snapshot, const char *node, const char *simulate_xml)
{
    CAU_AT_END(snapshot_done) struct snapshot after;
    if (snapshot_then(&after, simulate_xml) != 0) {
        return NULL;
    }
    char *list = xstrdup("");
    for (uint32_t i = 0; i < snapshot->role_count; i++) {
        const struct snapshot_role *role = &snapshot->roles[i];
        if (role->movable && strcmp(role->node, node) == 0 &&
            is_on(&after, role->home, strlen(role->home), "")) {
            snapshot_add_word(&list, role->id);
        }
    }
    return list;
}
