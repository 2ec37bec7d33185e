/* Which role waits for which, read off the scheduler's transition graphs: see placement_table.h.
 *
 * A graph is a list of <synapse>: one action, and as its inputs the actions that it waits for. Many
 * are only marks, such as "all instances of the clone run". So from each start of a role the inputs
 * are followed back until they reach the start of another one. */
#include "real-backend/capture/placement_table.h"

#include "core/util/owned.h"
#include "real-backend/capture/roles.h"
#include "real-backend/cib/xml.h"

#include <string.h>

struct action {
    const xmlNode *inputs;
    long id;
    uint32_t starts; /* this role, or NOWHERE */
    uint32_t seen;   /* by the search from the role with this number, plus 1 */
};

struct graph {
    struct table *table;
    const uint32_t *before, *after; /* by role: its node */
    struct action *actions;         /* by rising id */
    size_t count;
    bool *restarts; /* by role */
};

static long id_of(const xmlNode *action)
{
    return action == NULL ? -1 : strtol(xml_text(action, "id"), NULL, 10);
}

static int by_id(const void *a, const void *b)
{
    long x = ((const struct action *)a)->id, y = ((const struct action *)b)->id;
    return (x > y) - (x < y);
}

/* The role of a primitive: its bundle, or its group unless that is in a clone. */
static const char *role_id(const struct services *services, const char *primitive)
{
    const struct service *service = services_find(services, primitive);
    if (service == NULL || service->kind == SERVICE_CLONE) {
        return primitive;
    }
    return *service->group != '\0' ? service->group : service->name;
}

/* A promoted role starts with its promotion. If it restarts in place, that may be left to a later
 * transition, so its start counts too. */
static uint32_t role_started(const struct graph *graph, const xmlNode *action)
{
    const struct snapshot *snapshot = graph->table->snapshot;
    const xmlNode *primitive = xml_child(action, "primitive");
    if (primitive == NULL) {
        return NOWHERE;
    }
    const char *id = role_id(&snapshot->services, xml_text(primitive, "id"));
    for (uint32_t i = 0; i < snapshot->role_count; i++) {
        const struct snapshot_role *role = &snapshot->roles[i];
        bool starts = xml_attribute_is(action, "operation", "start")
                          ? !role->promoted || graph->before[i] == graph->after[i]
                          : role->promoted && xml_attribute_is(action, "operation", "promote");
        if (starts && graph->after[i] != NOWHERE && strcmp(role->id, id) == 0 &&
            xml_attribute_is(action, "on_node", snapshot->nodes[graph->after[i]].name)) {
            return i;
        }
    }
    return NOWHERE;
}

/* Instances of a clone may come in any order; the one that was seen first stays. */
static void add_order(struct table *table, struct scenario_order order)
{
    for (uint32_t i = 0; i < table->order_count; i++) {
        if (table->order[i].first == order.first && table->order[i].then == order.then) {
            table->order[i].restarts |= order.restarts;
            return;
        }
    }
    *ARRAY_APPEND(table->order, table->order_count) = order;
    if (scenario_order_is_circular(table->order, table->order_count, table->snapshot->role_count)) {
        table->order_count--;
    }
}

/* In the table a promoted role travels and the others make way, while a scenario's replicas stay on
 * their nodes. So a scenario can name a promotion, as what others wait for, and a replica at home.
 */
static bool can_be_named(const struct graph *graph, uint32_t role, bool as_first)
{
    const struct snapshot *snapshot = graph->table->snapshot;
    const struct service *service = capture_service_of(snapshot, role);
    if (service == NULL || !service->promotable) {
        return true;
    }
    return snapshot->roles[role].promoted
               ? as_first
               : strcmp(snapshot->roles[role].node, snapshot->nodes[graph->after[role]].name) == 0;
}

static void follow_back(const struct graph *graph, const struct action *action, uint32_t role)
{
    EACH(trigger, action->inputs, "trigger")
    {
        const struct action key = {.id = id_of(trigger->children)};
        struct action *input = bsearch(&key, graph->actions, graph->count, sizeof key, by_id);
        if (input == NULL || input->seen == role + 1) {
            continue;
        }
        input->seen = role + 1;
        if (input->starts == NOWHERE || input->starts == role ||
            !can_be_named(graph, input->starts, true)) {
            follow_back(graph, input, role);
        } else {
            bool in_place = graph->before[role] == graph->after[role];
            add_order(graph->table, (struct scenario_order){.first = input->starts,
                                                            .then = role,
                                                            .restarts = in_place});
            graph->restarts[role] = false;
        }
    }
}

bool *table_learn_order(struct table *table, const char *text, const uint32_t *before,
                        const uint32_t *after)
{
    if (table->stops_to_move == NULL || text == NULL || after == NULL) {
        return NULL;
    }
    XML_OWNED *doc = xml_parse(text);
    xmlNode *root = xmlDocGetRootElement(doc);
    CAU_OWNED struct action *actions = xcalloc(xmlChildElementCount(root) + 1, sizeof *actions);
    struct graph graph = {.table = table, .before = before, .after = after, .actions = actions};
    graph.restarts = xcalloc(table->snapshot->role_count + 1, sizeof *graph.restarts);
    EACH(synapse, root, "synapse")
    {
        const xmlNode *action = xml_child(xml_child(synapse, "action_set"), NULL);
        actions[graph.count++] = (struct action){.inputs = xml_child(synapse, "inputs"),
                                                 .id = id_of(action),
                                                 .starts = role_started(&graph, action)};
    }
    qsort(actions, graph.count, sizeof *actions, by_id);
    for (size_t i = 0; i < graph.count; i++) {
        uint32_t role = actions[i].starts;
        if (role != NOWHERE && before[role] != NOWHERE) {
            graph.restarts[role] = before[role] == after[role];
            table->stops_to_move[role] |= before[role] != after[role];
        }
    }
    for (size_t i = 0; i < graph.count; i++) {
        if (actions[i].starts != NOWHERE && can_be_named(&graph, actions[i].starts, false)) {
            follow_back(&graph, &actions[i], actions[i].starts);
        }
    }
    return graph.restarts;
}
