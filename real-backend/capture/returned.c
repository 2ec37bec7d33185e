/* See returned.h. */
#include "real-backend/capture/returned.h"

#include "core/services/agents.h"
#include "real-backend/capture/cib.h"
#include "real-backend/capture/tree.h"
#include "real-backend/coordinator/holds.h"
#include "real-backend/node/cluster/hold.h"

/* DRBD's promotion scores for a disk that is up to date, and for one that is resynchronizing. */
#define SCORE_CURRENT "10000"
#define SCORE_BEHIND  "10"

#define NODE_ATTRIBUTES                                                                            \
    "(/cib/configuration/nodes/node | /cib/status/*/transient_attributes)/*/nvpair"

static bool has_single_primary(const struct service *service)
{
    return service != NULL && service_count(service).promoted == 1;
}

/* Gives every instance the low score, except for `current`, which may be NULL. */
static void set_scores(xmlDoc *doc, const struct service *service,
                       const struct service_instance *current)
{
    CAU_OWNED char *name = xasprintf(CIB_SCORE_PREFIX "%s", service->primitive);
    CAU_OWNED char *old = xasprintf(NODE_ATTRIBUTES "[starts-with(concat(@name,':'),'%s:')]", name);
    xml_edit_matches(doc, old, xml_drop);
    EACH(state, xml_child(xml_root(doc), "status"), "node_state")
    {
        const char *node = xml_text(state, "uname");
        bool is_current =
            current != NULL && (streq(node, current->node) || streq(node, current->host));
        CAU_OWNED char *id = xasprintf(OURS "-%s-%s", name, node);
        xmlNode *set = xml_need(xml_need(state, "transient_attributes"), "instance_attributes");
        xmlNode *pair = xml_add(set, "nvpair", id);
        xml_set(pair, "name", name);
        xml_set(pair, "value", is_current ? SCORE_CURRENT : SCORE_BEHIND);
    }
}

char *capture_cib_drained(const char *text, const struct services *services, const char *node)
{
    CAU_OWNED char *without = capture_cib_without(text, &node, 1);
    XML_OWNED *doc = without != NULL ? xml_parse(without) : NULL;
    for (uint32_t i = 0; doc != NULL && i < services->count; i++) {
        if (has_single_primary(&services->list[i])) {
            set_scores(doc, &services->list[i], NULL);
        }
    }
    return xml_print(doc);
}

/* Only the agent's scores protect a primary that gets no hold. That includes DRBD, whose hold ends
 * as soon as the replica runs, while its disk may still be resynchronizing. */
static void protect_primary(xmlDoc *doc, const struct service *service,
                            const struct service_instance *primary)
{
    if (!hold_can_keep(service, service_primary(service)) ||
        cau_agent_evidence(service->agent) == CAU_EVIDENCE_STORAGE) {
        set_scores(doc, service, primary);
        return;
    }
    CAU_OWNED char *id = xasprintf(OURS "-hold-%s", service->name);
    xmlNode *constraints = xml_need(xml_child(xml_root(doc), "configuration"), "constraints");
    xmlNode *hold = xml_add(constraints, "rsc_location", id);
    xml_set(hold, "rsc", service->parent);
    xml_set(hold, "node", primary->node);
    xml_set(hold, "score", HOLD_SCORE);
}

/* A score of 0, unlike a deletion, still allows the node in an opt-in cluster. */
static void clear_scores(xmlNode *element)
{
    if (xml_is(element, "rule") && xml_attribute(element, "id-ref") != NULL) {
        xml_drop(element);
        return;
    }
    if (xml_attribute(element, "score") != NULL || xml_is(element, "rule")) {
        xmlUnsetProp(element, XML_TEXT("score-attribute"));
        xml_set(element, "score", "0");
    }
    for (xmlNode *at = xmlFirstElementChild(element), *next; at != NULL; at = next) {
        next = xmlNextElementSibling(at);
        clear_scores(at);
    }
}

char *capture_cib_returned(const char *text, const struct services *services,
                           const struct services *drained, const char *node,
                           const struct strv *ignored)
{
    XML_OWNED *doc = xml_parse(text);
    if (doc == NULL) {
        return NULL;
    }
    CAU_OWNED char *standby =
        xasprintf(NODE_ATTRIBUTES "[@name='standby'][ancestor::*/@uname='%s']", node);
    xml_edit_matches(doc, standby, xml_drop);
    CAU_OWNED char *failures = /* a restart clears them */
        xasprintf("/cib/status/node_state[@uname='%s']//*[starts-with(@name,'fail-count-') or "
                  "(self::lrm_rsc_op and contains(@id,'_last_failure_'))]",
                  node);
    xml_edit_matches(doc, failures, xml_drop);
    EACH(location, xml_child(xml_child(xml_root(doc), "configuration"), "constraints"),
         "rsc_location")
    {
        if (strv_contains(ignored, xml_text(location, "id"))) {
            clear_scores(xml_edit(location));
        }
    }
    for (uint32_t i = 0; i < services->count; i++) {
        const struct service *service = &services->list[i];
        const struct service *then = services_find(drained, service->name);
        if (has_single_primary(service) && has_single_primary(then)) {
            protect_primary(doc, service, service_primary(then));
        }
    }
    return xml_print(doc);
}
