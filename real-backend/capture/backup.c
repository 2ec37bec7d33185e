/* A saved configuration without a status: see tree.h. Nothing is promoted without the scores that
 * agents set, and rules ask for attributes that others do. */
#include "real-backend/capture/tree.h"

#include "core/util/strv.h"
#include "real-backend/capture/cib.h"
#include "real-backend/capture/config/hana.h"
#include "real-backend/protocol/wire.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#define WITHHELD                                                                                   \
    OURS "-withheld-" /* begins the name of an attribute that keeps a score for later */

/* Lists the attributes that rules compare and that no node has, such as the result of a ping. */
static void list_missing_attributes(struct strv *ret, const struct cib *cib,
                                    const struct strv *scores)
{
    STRV given = {0};
    strv_add_all(&given, scores);
    CIB_EACH(node, cib->nodes)
    {
        cib_list_names(&given, node->permanent, "");
    }
    CIB_EACH(constraint, cib->constraints)
    {
        CIB_EACH(term, constraint->terms)
        {
            if (term->operation != NULL && *term->attribute != '#' &&
                !strv_contains(&given, term->attribute)) {
                strv_add_once(ret, term->attribute);
            }
        }
    }
}

/* Monitors place nothing, and each costs the scheduler time. Those of a promotable resource stay,
 * because a run waits for their interval. So do those that it may share, by a template or an id. */
static void drop_monitors(const struct cib *cib, const xmlNode *parent)
{
    EACH(element, parent, NULL)
    {
        const struct cib_resource *resource = cib_find_resource(cib, xml_attribute(element, "id"));
        const xmlNode *list = xml_child(element, "operations"), *op;
        if (resource == NULL || resource->promotable || xml_attribute(list, "id") != NULL) {
            continue;
        }
        while ((op = xml_find(list, "op", "name", "monitor")) != NULL) {
            xml_drop(xml_edit(op));
        }
        drop_monitors(cib, element);
    }
}

/* Booth grants tickets in the status section. Without them their resources would run nowhere. */
static void grant_tickets(const struct cib *cib, xmlNode *status, struct cau_text *notes)
{
    CIB_EACH(at, cib->constraints)
    {
        if (at->relation == CIB_TICKET &&
            xml_find(xml_child(status, "tickets"), "ticket_state", "id", at->other) == NULL) {
            xml_set(xml_add(xml_need(status, "tickets"), "ticket_state", at->other), "granted",
                    "true");
            cau_text_printf(notes, "ticket %s: granted to this site\n", at->other);
        }
    }
}

/* Gives each member a promotion score. Returns whether the configuration names the primary. */
static bool add_scores(const struct cib *cib, const char *score, const xmlNode *status,
                       struct cau_text *notes)
{
    const struct cib_resource *resource = cib_find_resource(cib, score + strlen(CIB_SCORE_PREFIX));
    const struct cib_node *primary = resource != NULL ? capture_hana_primary(cib, resource) : NULL;
    CAU_TEXT(behind);
    CIB_EACH(node, cib->nodes)
    {
        const xmlNode *state = xml_find(status, "node_state", "uname", node->name);
        const xmlNode *set =
            xml_child(xml_child(state, "transient_attributes"), "instance_attributes");
        /* Constraints and the stickiness of an address must not outweigh the primary's score. */
        const char *value = node == primary ? "100000" : "10";
        if (primary != NULL && node != primary && capture_hana_is_behind(cib, resource, node)) {
            cau_text_item(&behind, ", ", "%s", node->name);
            value = "-INFINITY";
        }
        if (set != NULL) {
            xml_add_pair(xml_edit(set), score, value);
        }
    }
    if (primary != NULL) {
        cau_text_printf(notes, "%s: the primary is still on %s, as its attributes say, and %s%s\n",
                        resource->id, primary->name,
                        behind.size > 0 ? "replication still fails to "
                                        : "all replicas are in sync",
                        behind.data);
    }
    return primary != NULL;
}

void capture_bring_up(const struct cib *cib, xmlNode *config, xmlNode *status,
                      struct cau_text *notes)
{
    STRV scores = {0}, missing = {0};
    CIB_EACH(resource, cib->resources)
    {
        if (resource->promotable && resource->kind == CIB_PRIMITIVE) {
            strv_addf(&scores, CIB_SCORE_PREFIX "%s", resource->id);
        }
    }
    list_missing_attributes(&missing, cib, &scores);
    CIB_EACH(node, cib->nodes)
    {
        xmlNode *set =
            node->member ? xml_add_online_node(status, wire_text(node->id), node->name) : NULL;
        for (uint32_t i = 0; set != NULL && i < missing.count; i++) {
            xml_add_pair(set, missing.list[i], "1000");
        }
    }
    drop_monitors(cib, xml_need(config, "resources"));
    xml_need(config, "constraints");
    capture_stop_probes(config);
    cau_text_say(notes,
                 "status: all members are online, and each resource runs where Pacemaker would "
                 "start it (the file has no status section)\n");
    uint32_t known = 0;
    for (uint32_t i = 0; i < scores.count; i++) {
        known += add_scores(cib, scores.list[i], status, notes);
    }
    if (known < scores.count) {
        cau_text_printf(notes, "%sreplicas: all are in sync, and any may be the primary\n",
                        known > 0 ? "other " : "");
    }
    grant_tickets(cib, status, notes);
    for (uint32_t i = 0; i < missing.count; i++) {
        cau_text_printf(notes, "node attribute %s, which a rule uses: 1000 on all nodes\n",
                        missing.list[i]);
    }
}

/* ---- promotion scores ---- */

/* The scores by which instances are promoted. Agents set them, and none runs
 * where copies of a cluster are tried out. */

/* Is `id` the resource's, with or without ":N"? */
static bool is_instance_of(const char *id, const char *resource)
{
    const char *rest = id != NULL ? skip_prefix(id, resource) : NULL;
    return rest != NULL && (*rest == '\0' || *rest == ':');
}

/* The pair of attributes below `sets` that holds the resource's score; NULL: there is none. */
static xmlNode *score_in(const xmlNode *sets, const char *resource)
{
    EACH(one, sets, "instance_attributes")
    {
        EACH(pair, one, "nvpair")
        {
            const char *name = xml_text(pair, "name");
            if (is_instance_of(skip_prefix(name, CIB_SCORE_PREFIX), resource)) {
                return xml_edit(pair);
            }
        }
    }
    return NULL;
}

static xmlNode *score_of(const xmlNode *cib, const char *resource, const char *node)
{
    const xmlNode *state = xml_find(xml_child(cib, "status"), "node_state", "uname", node);
    const xmlNode *nodes = xml_child(xml_child(cib, "configuration"), "nodes");
    xmlNode *score = score_in(xml_child(state, "transient_attributes"), resource);
    return score != NULL ? score : score_in(xml_find(nodes, "node", "uname", node), resource);
}

char *capture_cib_promoted(const char *text, const char *resource, const char *from, const char *to)
{
    XML_OWNED *doc = xml_parse(text);
    const xmlNode *cib = xml_root(doc);
    xmlNode *old = score_of(cib, resource, from), *fresh = score_of(cib, resource, to);
    if (old != NULL && fresh != NULL) {
        CAU_OWNED char *better = xstrdup(xml_text(old, "value"));
        xml_set(old, "value", xml_text(fresh, "value"));
        xml_set(fresh, "value", better);
    }
    return xml_print(doc);
}

/* ---- those that are missing ---- */

/* Does an instance run there, by the last operation that is no recurring one? */
static bool runs(const xmlNode *state, const char *resource)
{
    EACH(one, xml_child(xml_child(state, "lrm"), "lrm_resources"), "lrm_resource")
    {
        bool is = is_instance_of(xml_attribute(one, "id"), resource);
        EACH(op, one, "lrm_rsc_op")
        {
            const char *last = strstr(xml_text(op, "id"), "_last_0");
            if (is && last != NULL && !xml_attribute_is(op, "operation", "stop") &&
                !xml_attribute_is(op, "rc-code", "7")) {
                return true;
            }
        }
    }
    return false;
}

char *capture_cib_elected(const char *text, const char *resource)
{
    XML_OWNED *doc = xml_parse(text);
    CAU_OWNED char *name = xasprintf(CIB_SCORE_PREFIX "%s", resource);
    EACH(state, xml_child(xml_root(doc), "status"), "node_state")
    {
        xmlNode *score = score_of(xml_root(doc), resource, xml_text(state, "uname"));
        if (!runs(state, resource)) {
            continue;
        }
        if (score == NULL) {
            xmlNode *sets = xml_need(state, "transient_attributes");
            xml_add_pair(xml_need(sets, "instance_attributes"), name, "1");
        } else if (*xml_text(score, "value") == '-') {
            xml_set(score, "value", "1");
        }
    }
    return xml_print(doc);
}

/* Did the capture invent this score, or did an instance that has stopped since leave it behind? */
static bool is_assumed(const xmlNode *score, const struct service *service, const char *node)
{
    bool assumed = starts_with(xml_text(score, "id"), "caucus-");
    for (uint32_t i = 0; i < service->instance_count; i++) {
        assumed |= streq(service->instances[i].node, node);
    }
    return assumed;
}

char *capture_cib_scores_withheld(const char *text, const struct service *service)
{
    XML_OWNED *doc = xml_parse(text);
    CAU_OWNED char *name = xasprintf(WITHHELD "%s", service->primitive);
    EACH(state, xml_child(xml_root(doc), "status"), "node_state")
    {
        xmlNode *score = score_in(xml_child(state, "transient_attributes"), service->primitive);
        if (score != NULL && !xml_attribute_is(score, "value", "0") &&
            *xml_text(score, "value") != '-' && !runs(state, service->primitive) &&
            is_assumed(score, service, xml_text(state, "uname"))) {
            xml_add_pair(score->parent, name, xml_text(score, "value"));
            xml_set(score, "value", "0");
        }
    }
    return xml_print(doc);
}

static void restore_score(xmlNode *withheld)
{
    const char *resource = skip_prefix(xml_text(withheld, "name"), WITHHELD);
    xml_set(score_in(withheld->parent->parent, resource), "value", xml_text(withheld, "value"));
    xml_drop(withheld);
}

void capture_cib_restore_scores(char **text)
{
    if (*text == NULL || strstr(*text, WITHHELD) == NULL) {
        return;
    }
    XML_OWNED *doc = xml_parse(*text);
    xml_edit_matches(doc, "/cib/status//nvpair[starts-with(@name,'" WITHHELD "')]", restore_score);
    cau_replace(text, xml_print(doc));
}

/* The lowest score that anybody has. */
static long lowest(const xmlNode *status, const char *resource)
{
    long least = LONG_MAX;
    EACH(state, status, "node_state")
    {
        const xmlNode *score = score_in(xml_child(state, "transient_attributes"), resource);
        long value = score == NULL ? LONG_MAX : strtol(xml_text(score, "value"), NULL, 10);
        least = value < least ? value : least;
    }
    return least;
}

static void fill_score(xmlNode *status, const char *resource)
{
    CAU_OWNED char *value = xasprintf("%ld", lowest(status, resource));
    CAU_OWNED char *name = xasprintf(CIB_SCORE_PREFIX "%s", resource);
    EACH(state, status, "node_state")
    {
        const xmlNode *sets = xml_child(state, "transient_attributes");
        xmlNode *one = xml_edit(xml_child(sets, "instance_attributes"));
        if (one != NULL && score_in(sets, resource) == NULL && !runs(state, resource)) {
            xml_add_pair(one, name, value);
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
                const char *resource = skip_prefix(xml_text(pair, "name"), CIB_SCORE_PREFIX);
                if (resource != NULL && strchr(resource, ':') == NULL) {
                    fill_score(status, resource);
                }
            }
        }
    }
}
