/* A saved configuration without a status: see tree.h. Nothing is promoted without the scores that
 * agents set, and rules ask for attributes that others do. */
#include "real-backend/capture/tree.h"

#include "core/util/text.h"
#include "real-backend/capture/cib.h"
#include "real-backend/protocol/wire.h"
#include "real-backend/seam/xml.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Attributes of nodes that agents would have set. */
struct invented {
    char **names, **values;
    size_t count;
    bool failed;
};

static void invent(struct invented *all, char *name, const char *value)
{
    for (size_t i = 0; name != NULL && i < all->count; i++) {
        if (strcmp(all->names[i], name) == 0) {
            free(name);
            return;
        }
    }
    char **names = xrealloc(all->names, (all->count + 1) * sizeof *names);
    all->names = names == NULL ? all->names : names;
    char **values = xrealloc(all->values, (all->count + 1) * sizeof *values);
    all->values = values == NULL ? all->values : values;
    if (name == NULL || names == NULL || values == NULL) {
        free(name);
        all->failed = true;
        return;
    }
    all->names[all->count] = name;
    all->values[all->count++] = xstrdup(value);
}

/* Is it a clone or a bundle whose instances are promoted? */
static bool is_promotable(const xmlNode *resource)
{
    for (const xmlNode *at = resource->children; xml_is(resource, "bundle") && at; at = at->next) {
        const char *count = at->type == XML_ELEMENT_NODE ? xml_attribute(at, "promoted-max") : NULL;
        if (count != NULL && strtol(count, NULL, 10) > 0) {
            return true;
        }
    }
    return xml_is(resource, "master") ||
           tree_is_true(tree_value_of(resource, "meta_attributes", "promotable"));
}

/* Without a score nothing is promoted. */
static void invent_scores(struct invented *all, const xmlNode *resources, bool promotable)
{
    for (const xmlNode *at = resources->children; at != NULL; at = at->next) {
        if (promotable && xml_is(at, "primitive")) {
            invent(all, xasprintf("master-%s", wire_text(xml_attribute(at, "id"))), "10");
        } else if (is_promotable(at) || (promotable && xml_is(at, "group"))) {
            invent_scores(all, at, true);
        }
    }
}

static bool is_given(const xmlNode *nodes, const char *name)
{
    EACH(node, nodes, "node")
    {
        if (tree_value_of(node, "instance_attributes", name) != NULL) {
            return true;
        }
    }
    return false;
}

/* What rules ask for and nobody has given to a node: the result of a ping, the health of a disk. */
static void invent_asked(struct invented *all, const xmlNode *from, const xmlNode *nodes)
{
    const char *name = xml_is(from, "expression") ? xml_attribute(from, "attribute") : NULL;
    if (name != NULL && *name != '#' && !is_given(nodes, name)) {
        invent(all, xstrdup(name), "1000");
    }
    for (const xmlNode *at = from->children; at != NULL; at = at->next) {
        if (at->type == XML_ELEMENT_NODE) {
            invent_asked(all, at, nodes);
        }
    }
}

static void add_state(xmlNode *status, const xmlNode *node, const struct invented *all)
{
    static const char *const online[][2] = {
        {"in_ccm", "true"}, {"crmd", "online"}, {"join", "member"}, {"expected", "member"}};
    const char *id = wire_text(xml_attribute(node, "id"));
    xmlNode *state = tree_add(status, "node_state"),
            *attributes = tree_add(state, "transient_attributes");
    tree_set(state, "id", id);
    tree_set(state, "uname", wire_text(xml_attribute(node, "uname")));
    for (size_t i = 0; i < sizeof online / sizeof *online; i++) {
        tree_set(state, online[i][0], online[i][1]);
    }
    tree_set(attributes, "id", id);
    attributes = tree_add(attributes, "instance_attributes");
    char *set_id = xasprintf(OURS "-%s", id);
    tree_set(attributes, "id", set_id == NULL ? OURS : set_id);
    free(set_id);
    for (size_t i = 0; i < all->count; i++) {
        tree_add_pair(attributes, id, all->names[i], all->values[i]);
    }
}

static bool is_member(const xmlNode *node)
{
    const char *type = xml_attribute(node, "type");
    return type == NULL || strcmp(type, "member") == 0 || strcmp(type, "normal") == 0;
}

/* They place nothing, and each costs the scheduler time. Those of a promotable resource stay:
 * a run waits for their interval. */
static void drop_monitors(xmlNode *resources)
{
    for (xmlNode *at = resources->children, *next; at != NULL; at = next) {
        next = at->next;
        if (xml_is(at, "op") && xml_attribute_is(at, "name", "monitor")) {
            tree_drop(at);
        } else if (!is_promotable(at)) {
            drop_monitors(at);
        }
    }
}

/* Booth grants tickets in the status section. Without them their resources would run nowhere. */
static void grant_tickets(const xmlNode *constraints, xmlNode *status, struct cau_text *notes)
{
    EACH(constraint, constraints, "rsc_ticket")
    {
        const char *ticket = wire_text(xml_attribute(constraint, "ticket"));
        bool known = false;
        EACH(state, xml_child(status, "tickets"), "ticket_state")
        {
            known = known || xml_attribute_is(state, "id", ticket);
        }
        if (!known) {
            xmlNode *state = tree_add(tree_need(status, "tickets"), "ticket_state");
            tree_set(state, "id", ticket);
            tree_set(state, "granted", "true");
            cau_text_printf(notes, "ticket %s: granted to this site\n", ticket);
        }
    }
}

bool capture_bring_up(xmlNode *config, xmlNode *status, struct cau_text *notes)
{
    struct invented all = {0};
    xmlNode *nodes = tree_child(config, "nodes"), *resources = tree_need(config, "resources");
    invent_scores(&all, resources, false);
    size_t scores = all.count;
    drop_monitors(resources);
    invent_asked(&all, tree_need(config, "constraints"), nodes);
    EACH(node, nodes, "node")
    {
        if (is_member(node)) {
            add_state(status, node, &all);
        }
    }
    capture_stop_probes(config);
    cau_text_say(notes, "it has no status, as backups have none: all its members are taken to be "
                        "online, and each role to be where Pacemaker would start it\n");
    if (scores > 0) {
        cau_text_say(notes, "replicas: all are in sync, and any may be the primary\n");
    }
    grant_tickets(tree_child(config, "constraints"), status, notes);
    for (size_t i = scores; i < all.count; i++) {
        cau_text_printf(notes, "node attribute %s, which a rule asks for: 1000 on all nodes\n",
                        all.names[i]);
    }
    for (size_t i = 0; i < all.count; i++) {
        free(all.names[i]);
        free(all.values[i]);
    }
    free(all.names);
    free(all.values);
    return !all.failed;
}

/* ---- promotion scores ---- */

/* The scores by which instances are promoted. Agents set them, and none runs
 * where copies of a cluster are tried out. */

static const char before[] = "master-";

/* The pair of attributes below `sets` that holds the resource's score; NULL: there is none. */
static xmlNode *score_in(const xmlNode *sets, const char *resource)
{
    size_t size = strlen(resource);
    EACH(one, sets, "instance_attributes")
    {
        EACH(pair, one, "nvpair")
        {
            const char *name = wire_text(xml_attribute(pair, "name"));
            if (strncmp(name, before, strlen(before)) == 0 &&
                strncmp(name + strlen(before), resource, size) == 0 &&
                strchr(":", name[strlen(before) + size]) != NULL) {
                return (xmlNode *)(uintptr_t)pair;
            }
        }
    }
    return NULL;
}

static xmlNode *score_of(const xmlNode *cib, const char *resource, const char *node)
{
    xmlNode *score = NULL;
    EACH(state, xml_child(cib, "status"), "node_state")
    {
        if (xml_attribute_is(state, "uname", node)) {
            score = score_in(xml_child(state, "transient_attributes"), resource);
        }
    }
    EACH(at, xml_child(xml_child(cib, "configuration"), "nodes"), "node")
    {
        if (score == NULL && xml_attribute_is(at, "uname", node)) {
            score = score_in(at, resource);
        }
    }
    return score;
}

char *capture_cib_promoted(const char *text, const char *resource, const char *from, const char *to)
{
    xmlDoc *doc = tree_parse(text);
    const xmlNode *cib = doc == NULL ? NULL : xmlDocGetRootElement(doc);
    xmlNode *old = score_of(cib, resource, from), *fresh = score_of(cib, resource, to);
    if (old != NULL && fresh != NULL) {
        char *better = xstrdup(wire_text(xml_attribute(old, "value")));
        tree_set(old, "value", wire_text(xml_attribute(fresh, "value")));
        tree_set(fresh, "value", wire_text(better));
        free(better);
    }
    return doc == NULL ? NULL : tree_print(doc);
}

/* ---- those that are missing ---- */

/* Does an instance run there, by the last operation that is no recurring one? */
static bool runs(const xmlNode *state, const char *resource)
{
    size_t size = strlen(resource);
    EACH(one, xml_child(xml_child(state, "lrm"), "lrm_resources"), "lrm_resource")
    {
        const char *id = wire_text(xml_attribute(one, "id"));
        bool is = strncmp(id, resource, size) == 0 && strchr(":", id[size]) != NULL;
        EACH(op, one, "lrm_rsc_op")
        {
            const char *last = strstr(wire_text(xml_attribute(op, "id")), "_last_0");
            if (is && last != NULL && !xml_attribute_is(op, "operation", "stop") &&
                !xml_attribute_is(op, "rc-code", "7")) {
                return true;
            }
        }
    }
    return false;
}

/* The lowest score that anybody has. */
static long lowest(const xmlNode *status, const char *resource)
{
    long least = LONG_MAX;
    EACH(state, status, "node_state")
    {
        const xmlNode *score = score_in(xml_child(state, "transient_attributes"), resource);
        long value =
            score == NULL ? LONG_MAX : strtol(wire_text(xml_attribute(score, "value")), NULL, 10);
        least = value < least ? value : least;
    }
    return least;
}

static void fill_score(xmlNode *status, const char *resource)
{
    char value[24];
    snprintf(value, sizeof value, "%ld", lowest(status, resource));
    EACH(state, status, "node_state")
    {
        const xmlNode *sets = xml_child(state, "transient_attributes");
        xmlNode *one = tree_child(sets, "instance_attributes");
        if (one != NULL && score_in(sets, resource) == NULL && !runs(state, resource)) {
            char *name = xasprintf("%s%s", before, resource);
            tree_add_pair(one, wire_text(xml_attribute(state, "id")), name, value);
            free(name);
        }
    }
}

void capture_fill_scores(xmlNode *status)
{
    EACH(state, status, "node_state")
    {
        EACH(one, xml_child(state, "transient_attributes"), "instance_attributes")
        {
            EACH(pair, one, "nvpair")
            {
                const char *name = wire_text(xml_attribute(pair, "name"));
                if (strncmp(name, before, strlen(before)) == 0 && strchr(name, ':') == NULL) {
                    fill_score(status, name + strlen(before));
                }
            }
        }
    }
}
