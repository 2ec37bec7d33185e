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
            }
        }
    }
}
