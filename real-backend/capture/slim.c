/* See tree.h. crm_simulate copies the whole CIB for each action, and most of a large one says that
 * some resource does not run on some node. Without probes, saying nothing means the same. Clones
 * keep their history: a promotion score counts only where the instance is known. */
#include "real-backend/capture/tree.h"

#include "real-backend/node/base/wire.h"
#include "real-backend/seam/xml.h"

#include <string.h>

void capture_stop_probes(xmlNode *config)
{
    xmlNode *options = tree_need(config, "crm_config");
    xmlNode *first = tree_child(options, "cluster_property_set");
    if (first == NULL) {
        first = tree_add(options, "cluster_property_set");
        tree_set(first, "id", OURS);
    }
    for (xmlNode *at = first->children, *next; at != NULL; at = next) {
        next = at->next;
        if (at->type == XML_ELEMENT_NODE && xml_attribute_is(at, "name", "enable-startup-probes")) {
            tree_drop(at);
        }
    }
    tree_add_pair(first, "options", "enable-startup-probes", "false");
}

/* Is it a primitive below `parent`, alone or in a group? */
static bool is_single(const xmlNode *parent, const char *id)
{
    for (const xmlNode *at = parent == NULL ? NULL : parent->children; at != NULL; at = at->next) {
        if ((xml_is(at, "primitive") && xml_attribute_is(at, "id", id)) ||
            (xml_is(at, "group") && is_single(at, id))) {
            return true;
        }
    }
    return false;
}

/* Stopped, or found stopped (exit code 7), and never failed. */
static bool is_stopped(const xmlNode *history)
{
    bool stopped = false;
    EACH(op, history, "lrm_rsc_op")
    {
        const char *id = wire_text(xml_attribute(op, "id"));
        if (strstr(id, "_last_failure_0") != NULL) {
            return false;
        }
        if (strstr(id, "_last_0") != NULL) {
            stopped = xml_attribute_is(op, "rc-code",
                                       xml_attribute_is(op, "operation", "stop") ? "0" : "7");
        }
    }
    return stopped;
}

/* Removes attributes that are only for people. The magic orders the operations of one resource. */
static void trim_history(xmlNode *history)
{
    static const char *const unused[] = {"crm-debug-origin", "exit-reason", "exec-time",
                                         "queue-time"};
    for (xmlNode *op = xmlFirstElementChild(history); op != NULL; op = xmlNextElementSibling(op)) {
        for (size_t i = 0; i < sizeof unused / sizeof *unused; i++) {
            xmlUnsetProp(op, (const xmlChar *)unused[i]);
        }
        if (xmlChildElementCount(history) == 1 && xml_attribute_is(op, "op-status", "0")) {
            xmlUnsetProp(op, (const xmlChar *)"transition-magic");
        }
    }
}

void capture_forget_stopped(xmlNode *cib)
{
    xmlNode *config = tree_need(cib, "configuration");
    capture_stop_probes(config);
    EACH(state, xml_child(cib, "status"), "node_state")
    {
        xmlNode *list = tree_child(xml_child(state, "lrm"), "lrm_resources");
        for (xmlNode *at = xmlFirstElementChild(list), *next; at != NULL; at = next) {
            next = xmlNextElementSibling(at);
            if (is_stopped(at) &&
                is_single(xml_child(config, "resources"), wire_text(xml_attribute(at, "id")))) {
                tree_drop(at);
            } else {
                trim_history(at);
            }
        }
    }
}

static bool has_fail_count(const xmlNode *parent)
{
    for (const xmlNode *at = parent == NULL ? NULL : parent->children; at != NULL; at = at->next) {
        if (xml_is(at, "nvpair")
                ? strncmp(wire_text(xml_attribute(at, "name")), "fail-count-", 11) == 0
                : !xml_is(at, "lrm") && has_fail_count(at)) {
            return true;
        }
    }
    return false;
}

/* Unless its migration-threshold is 0, the scheduler compiles two regular expressions for each
 * resource and node, to find its fail counts. A CIB of an old schema is left as it is. */
void capture_skip_fail_counts(xmlNode *cib)
{
    xmlNode *config = tree_need(cib, "configuration");
    if (!xml_attribute_is(cib, "validate-with", "none") ||
        has_fail_count(xml_child(cib, "status")) || has_fail_count(xml_child(config, "nodes"))) {
        return;
    }
    xmlNode *defaults = tree_need(config, "rsc_defaults");
    EACH(set, defaults, "meta_attributes")
    {
        if (xml_attribute_is(set, "id", OURS "-defaults")) {
            return;
        }
    }
    xmlNode *set = tree_add(defaults, "meta_attributes");
    tree_set(set, "id", OURS "-defaults");
    tree_set(set, "score", "INFINITY");
    tree_add_pair(set, "defaults", "migration-threshold", "0");
}
