/* See enqueue.h. */
#include "real-backend/coordinator/services/enqueue.h"

#include "core/services/agents.h"
#include "core/util/owned.h"
#include "core/util/strv.h"
#include "real-backend/coordinator/snapshot_xml.h"

#include <string.h>

/* The parameter InstanceName is "SID_INSTANCE_HOST", such as "PRD_ASCS00_sapas". */
struct sap_instance {
    const char *sid;
    size_t sid_length;
    bool is_server, is_copy;
};

static struct sap_instance parse_instance(const struct cib *cib, const struct service *service)
{
    if (service->kind != SERVICE_PLAIN || !cau_agent_has(service->agent, CAU_AGENT_ENQUEUE)) {
        return (struct sap_instance){.sid = ""};
    }
    const char *name = wire_text(cib_parameter(cib, service->primitive, "InstanceName"));
    const char *separator = strchr(name, '_');
    const char *instance = separator != NULL ? separator + 1 : name;
    return (struct sap_instance){.sid = name,
                                 .sid_length = (size_t)(instance - name),
                                 .is_server =
                                     starts_with(instance, "ASCS") || starts_with(instance, "SCS"),
                                 .is_copy = starts_with(instance, "ERS")};
}

static bool relates(const struct cib_constraint *constraint, const struct service *first,
                    const struct service *then)
{
    return service_is_named(first, wire_text(constraint->other)) &&
           service_is_named(then, wire_text(constraint->resource));
}

static bool share_constraint(const struct cib *cib, const struct service *a,
                             const struct service *b)
{
    CIB_EACH(constraint, cib->constraints)
    {
        if (relates(constraint, a, b) || relates(constraint, b, a)) {
            return true;
        }
    }
    return false;
}

/* A system with both ASCS and SCS has an ERS for each. Only the constraints tell them apart. */
const struct service *enqueue_find_copy(const struct snapshot *snapshot,
                                        const struct service *server)
{
    const struct sap_instance own = parse_instance(&snapshot->cib, server);
    const struct service *found = NULL;
    for (uint32_t i = 0; own.is_server && i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        const struct sap_instance other = parse_instance(&snapshot->cib, service);
        if (other.is_copy && strncmp(own.sid, other.sid, own.sid_length) == 0 &&
            (found == NULL || share_constraint(&snapshot->cib, server, service))) {
            found = service;
        }
    }
    return found;
}

static bool has_stop_order(const struct cib *cib, const struct service *server,
                           const struct service *copy)
{
    CIB_EACH(order, cib->constraints)
    {
        if (order->relation == CIB_ORDER && relates(order, server, copy) &&
            streq(order->other_action, "start") && streq(order->action, "stop")) {
            return true;
        }
    }
    return false;
}

/* ---- the first generation (ENSA1) ---- */

/* Only ENSA1 has a rule by which the server follows its ERS. */
const struct service *enqueue_find_ending_copy(const struct snapshot *snapshot,
                                               const struct service *server)
{
    return server->follows_attribute && cau_agent_has(server->agent, CAU_AGENT_COPY_ENDS)
               ? enqueue_find_copy(snapshot, server)
               : NULL;
}

/* Returns the outermost resource around a primitive or group, or "" for a clone or bundle. */
static const char *find_role(const struct cib *cib, const char *id)
{
    const struct cib_resource *resource = cib_find_resource(cib, id);
    return resource != NULL && resource->top->kind <= CIB_GROUP ? resource->top->id : "";
}

static void add_with_colocated(char **list, const struct cib *cib, const char *role)
{
    if (*role == '\0' || strchr(role, ' ') != NULL || snapshot_has_word(*list, role)) {
        return;
    }
    snapshot_add_word(list, role);
    CIB_EACH(constraint, cib->constraints)
    {
        if (constraint->relation == CIB_COLOCATION && constraint->score > 0) {
            const char *first = find_role(cib, constraint->resource);
            const char *second = find_role(cib, constraint->other);
            add_with_colocated(list, cib,
                               streq(first, role)    ? second
                               : streq(second, role) ? first
                                                     : "");
        }
    }
}

char *enqueue_list_staying(const struct snapshot *snapshot)
{
    char *list = xstrdup("");
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        if (enqueue_find_ending_copy(snapshot, service) != NULL) {
            add_with_colocated(&list, &snapshot->cib, service->parent);
        }
    }
    return list;
}

/* Returns the latest start or stop that the service has finished on the node, or NULL. */
static const struct cib_result *find_last_change(const struct cib *cib,
                                                 const struct service *service, const char *name)
{
    const struct cib_node *node = cib_find_node(cib, name);
    const struct cib_result *last = NULL;
    CIB_EACH(history, node != NULL ? node->histories : NULL)
    {
        CIB_EACH(result, streq(history->resource, service->name) ? history->results : NULL)
        {
            bool counts = (result->action == CIB_START || result->action == CIB_STOP) &&
                          result->rc == 0 && !result->pending && result->changed_at > 0 &&
                          result->changed_at < INT64_MAX / 2000;
            last = counts && (last == NULL || result->call > last->call) ? result : last;
        }
    }
    return last;
}

static cau_msec longest_monitor_interval(const struct cib *cib, const struct service *service)
{
    const struct cib_resource *resource = cib_find_resource(cib, service->primitive);
    cau_msec longest = 0;
    CIB_EACH(op, resource != NULL ? resource->operations : NULL)
    {
        longest = streq(op->name, "monitor") ? cau_msec_max(longest, op->interval_ms) : longest;
    }
    return longest;
}

struct cau_takeover_facts enqueue_describe_takeover(const struct snapshot *snapshot,
                                                    const struct service *copy, const char *node)
{
    bool may_be_copy = copy->failure_count > 0 && cau_agent_has(copy->agent, CAU_AGENT_COPY_ENDS);
    for (uint32_t i = 0; may_be_copy && i < snapshot->services.count; i++) {
        const struct service *server = &snapshot->services.list[i];
        if (enqueue_find_ending_copy(snapshot, server) != copy) {
            continue;
        }
        const struct service_instance *own = service_instance_on(server, node);
        bool runs = own != NULL && own->role != SERVICE_INACTIVE;
        bool starts = !runs && service_instance_on(services_find(&snapshot->planned, server->name),
                                                   node) != NULL;
        const struct cib_result *last = find_last_change(&snapshot->cib, server, node);
        bool was_there =
            last != NULL && (last->action == CIB_START ||
                             guard_failures(copy, node).last <= last->changed_at * 1000);
        return (struct cau_takeover_facts){
            .started_at = was_there && !starts ? last->changed_at * 1000 : 0,
            .monitor_ms = longest_monitor_interval(&snapshot->cib, copy),
            .has_server = starts || was_there};
    }
    return (struct cau_takeover_facts){0};
}

/* ---- what a drain stops ---- */

enum { MOVES = 1, RESTARTS = 2 };

/* Marks what Pacemaker stops before it stops or demotes a service: the rest of its group, and
 * whatever has a mandatory order after it. A what-if's end state does not show such restarts. */
static void mark_successors(const struct snapshot *snapshot, uint32_t index, uint8_t *marks)
{
    const struct service *first = &snapshot->services.list[index];
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        const struct service *then = &snapshot->services.list[i];
        if (then->kind != SERVICE_PLAIN || (marks[i] & RESTARTS) != 0) {
            continue;
        }
        bool follows = i > index && streq(first->parent, then->parent);
        CIB_EACH(order, snapshot->cib.constraints)
        {
            follows |= order->relation == CIB_ORDER && order->score == CIB_INFINITY &&
                       relates(order, first, then) && streq(order->action, "start") &&
                       streq(order->other_action, first->promotable ? "promote" : "start") &&
                       !streq(cib_get(order->options, "symmetrical"), "false");
        }
        if (follows) {
            marks[i] |= RESTARTS;
            mark_successors(snapshot, i, marks);
        }
    }
}

/* Returns the host of a plain service or of a primary, or "". */
static const char *host_of(const struct service *service)
{
    if (service_count(service).running == 0) {
        return "";
    }
    const struct service_instance *instance =
        service->kind == SERVICE_PLAIN ? service->instances : service_primary(service);
    return instance != NULL ? instance->host : "";
}

bool enqueue_copy_stops_last(const struct snapshot *snapshot, const struct service *server,
                             const struct service *copy)
{
    const struct service *list = snapshot->services.list;
    CAU_OWNED uint8_t *marks = xcalloc(snapshot->services.count, sizeof *marks);
    mark_successors(snapshot, (uint32_t)(server - list), marks);
    return marks[copy - list] == 0 && has_stop_order(&snapshot->cib, server, copy);
}

struct cau_handover enqueue_handover(const struct guard *guard, const struct service *server,
                                     const char *node, const struct services *after)
{
    const struct snapshot *snapshot = guard->snapshot;
    const struct service *list = snapshot->services.list;
    const struct service *copy = enqueue_find_copy(snapshot, server);
    if (copy == NULL) {
        return (struct cau_handover){0};
    }
    CAU_OWNED uint8_t *marks = xcalloc(snapshot->services.count, sizeof *marks);
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        if (!streq(host_of(&list[i]), host_of(services_find(after, list[i].name)))) {
            marks[i] |= MOVES;
            mark_successors(snapshot, i, marks);
        }
    }
    const struct cau_service *row = &guard->rows[copy - list];
    return (struct cau_handover){
        .needed = marks[server - list] != 0,
        .copy_disabled = row->stopped,
        .copy_runs = row->now.running > 0,
        .copy_stops = marks[copy - list] != 0,
        .moves = (marks[server - list] & MOVES) != 0,
        .copy_stops_last = enqueue_copy_stops_last(snapshot, server, copy),
        /* Only the first generation (ENSA1) has a rule by which ASCS follows ERS. */
        .needs_same_node = server->follows_attribute,
        .copy_on_drained_node = service_instance_on(copy, node) != NULL};
}

void enqueue_append_refusal(const struct guard *guard, const struct service *server,
                            const char *node, struct cau_text *text)
{
    const struct service *copy = enqueue_find_copy(guard->snapshot, server);
    cau_text_printf(text, "%s would lose its SAP locks, because their only copy, %s, ",
                    server->name, copy->name);
    if (service_count(copy).running == 0) {
        cau_text_say(text, "is not running; repair it");
    } else if (service_instance_on(copy, node) != NULL) {
        cau_text_say(text, "is on this node too; move it to another node");
    } else {
        cau_text_printf(text,
                        "would stop too early; order the two only by an optional, asymmetrical "
                        "\"start %s, then stop %s\"",
                        server->name, copy->name);
    }
    cau_text_printf(text, ", or accept the loss with --may-stop %s", server->name);
}
