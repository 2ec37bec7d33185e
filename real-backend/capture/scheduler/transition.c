/* See transition.h. */
#include "real-backend/capture/scheduler/transition.h"

#include "core/util/owned.h"
#include "real-backend/capture/tree.h"
#include "real-backend/protocol/wire.h"

#include <stdlib.h>
#include <string.h>

/* The operations that change the state of a resource, in the order in which they run on one node,
 * and how each is recorded. */
static const struct {
    const char *name, *recorded;
} changes[] = {{"demote", "demote"},
               {"stop", "stop"},
               {"start", "start"},
               {"migrate_from", "start"},
               {"promote", "promote"}};

enum effect { EFFECT_NONE, EFFECT_CHANGE, EFFECT_UNKNOWN };

/* ---- the graph ---- */

static const xmlNode *action_of(const xmlNode *synapse)
{
    return xml_child(xml_child(synapse, "action_set"), NULL);
}

static enum effect action_effect(const xmlNode *action)
{
    const char *operation = xml_text(action, "operation");
    if (action != NULL && xml_is(action, "pseudo_event")) {
        return strcmp(operation, "stonith") == 0 ? EFFECT_UNKNOWN : EFFECT_NONE;
    }
    if (action == NULL || !xml_is(action, "rsc_op")) {
        return EFFECT_UNKNOWN;
    }
    for (size_t i = 0; i < ARRAY_SIZE(changes); i++) {
        if (strcmp(operation, changes[i].name) == 0) {
            return EFFECT_CHANGE;
        }
    }
    const char *interval = xml_attribute(xml_child(action, "attributes"), "CRM_meta_interval");
    bool recurring = interval != NULL && strcmp(interval, "0") != 0; /* a monitor, or its end */
    return recurring || strcmp(operation, "notify") == 0 || strcmp(operation, "migrate_to") == 0
               ? EFFECT_NONE
               : EFFECT_UNKNOWN;
}

static enum effect graph_effect(xmlDoc *graph)
{
    enum effect effect = graph == NULL ? EFFECT_UNKNOWN : EFFECT_NONE;
    EACH(synapse, xml_root(graph), "synapse")
    {
        enum effect own = action_effect(action_of(synapse));
        effect = own > effect ? own : effect;
    }
    return effect;
}

/* ---- the history ---- */

/* Returns the history of an action's <primitive> on a node, or NULL. Old versions of Pacemaker kept
 * that of an anonymous clone under the name of an instance, which the graph gives as "long-id". */
static xmlNode *find_history(const xmlNode *state, const xmlNode *primitive)
{
    const char *instance = xml_attribute(primitive, "long-id");
    const xmlNode *history = instance != NULL ? capture_find_history(state, instance) : NULL;
    return xml_edit(history != NULL ? history
                                    : capture_find_history(state, xml_text(primitive, "id")));
}

/* A copy of the resource's last operation on any node. It has the digests of the parameters,
 * without which the scheduler would restart the resource. NULL: there is none. */
static xmlNode *copy_last_operation(const xmlNode *status, const xmlNode *primitive)
{
    EACH(state, status, "node_state")
    {
        const xmlNode *last = capture_last_operation(find_history(state, primitive));
        if (xml_attribute(last, "op-digest") != NULL) {
            return xmlDocCopyNode(xml_edit(last), last->doc, 1);
        }
    }
    return NULL;
}

static xmlNode *add_history(const xmlNode *state, const xmlNode *primitive)
{
    static const char *const keys[] = {"id", "class", "provider", "type"};
    xmlNode *lrm = xml_need(state, "lrm");
    xml_set(lrm, "id", xml_text(state, "id"));
    xmlNode *history = xml_add(xml_need(lrm, "lrm_resources"), "lrm_resource", NULL);
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        if (xml_attribute(primitive, keys[i]) != NULL) {
            xml_set(history, keys[i], xml_attribute(primitive, keys[i]));
        }
    }
    return history;
}

/* Removes all operations except failures, which can bar the node. Returns the highest call id. */
static long clear_history(xmlNode *history)
{
    long highest = 0;
    for (xmlNode *op = xmlFirstElementChild(history), *next; op != NULL; op = next) {
        long call = strtol(xml_text(op, "call-id"), NULL, 10);
        highest = call > highest ? call : highest;
        next = xmlNextElementSibling(op);
        if (strstr(xml_text(op, "id"), "_last_failure_0") == NULL) {
            xml_drop(op);
        }
    }
    return highest;
}

/* Records the success of an action. False: the CIB lacks what that needs. */
static bool record(const xmlNode *status, const xmlNode *action, const char *operation)
{
    const xmlNode *primitive = xml_child(action, "primitive");
    const char *resource = xml_text(primitive, "id");
    const char *node = xml_text(action, "on_node");
    const xmlNode *state = xml_find(status, "node_state", "uname", node);
    xmlNode *op = state == NULL ? NULL : copy_last_operation(status, primitive);
    if (op == NULL) {
        return false;
    }
    xmlNode *history = find_history(state, primitive);
    history = history != NULL ? history : add_history(state, primitive);
    CAU_OWNED char *call = xasprintf("%ld", clear_history(history) + 1);
    CAU_OWNED char *key = xasprintf("%s_%s_0", resource, operation);
    CAU_OWNED char *id = xasprintf("%s_last_0", resource);
    xmlAddChild(history, op);
    xml_set(op, "id", id);
    xml_set(op, "operation", operation);
    xml_set(op, "operation_key", key);
    xmlUnsetProp(op, (const xmlChar *)"on_node");
    xml_set(op, "call-id", call);
    xml_set(op, "rc-code", "0");
    xml_set(op, "op-status", "0");
    /* The third field of a key is the expected exit code; the magic begins with the outcome. */
    xml_set(op, "transition-key", "1:1:0:00000000-0000-0000-0000-000000000000");
    xml_set(op, "transition-magic", "0:0;1:1:0:00000000-0000-0000-0000-000000000000");
    return true;
}

/* The CIB after the transition, malloc'd; NULL: an action could not be recorded. */
static char *apply(const char *cib, xmlDoc *graph)
{
    XML_OWNED *doc = xml_parse(cib);
    const xmlNode *status = xml_child(xml_root(doc), "status");
    for (size_t i = 0; i < ARRAY_SIZE(changes); i++) {
        EACH(synapse, xml_root(graph), "synapse")
        {
            const xmlNode *action = action_of(synapse);
            if (xml_is(action, "rsc_op") &&
                xml_attribute_is(action, "operation", changes[i].name) &&
                !record(status, action, changes[i].recorded)) {
                return NULL;
            }
        }
    }
    return xml_print(doc);
}

/* ---- the answer ---- */

/* The answer about a cluster at rest, in the form of --simulate: its status is the revised one. */
static char *as_revised(const char *answer)
{
    const char *open = strstr(answer, "<cluster_status>");
    const char *close = open == NULL ? NULL : strstr(open, "</cluster_status>");
    return close == NULL ? NULL
                         : xasprintf("%.*s<revised_%.*s</revised_%s", (int)(open - answer), answer,
                                     (int)(close - open - 1), open + 1, close + 2);
}

char *capture_transition_take(struct node_settle *one, struct node_settle *plan)
{
    XML_OWNED *graph = xml_parse(plan->graph);
    enum effect effect = graph_effect(graph);
    char *next = effect == EFFECT_CHANGE && one->graph == NULL ? apply(plan->cib, graph) : NULL;
    if (one->graph == NULL) {
        one->graph = plan->graph;
        plan->graph = NULL;
    }
    if (effect == EFFECT_NONE && (one->answer = as_revised(plan->answer)) != NULL) {
        one->rest = xstrdup(plan->cib);
    }
    return next;
}
