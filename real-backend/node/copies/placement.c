/* See placement.h. crm_mon and crm_simulate describe a cluster in the same XML. */
#include "real-backend/node/copies/placement.h"

#include "real-backend/node/base/xml.h"
#include "real-backend/node/cluster/look_cluster.h"

void placement_clear(struct placement *placement)
{
    free(placement->primary);
    *placement = (struct placement){0};
}

/* The list of nodes comes before the resources, which name their nodes too. */
static bool is_online(const char *status, const char *node)
{
    for (const char *at = status; node_xml_next(&at, "<node ");) {
        if (node_xml_attribute_is(at, "name", node)) {
            return node_xml_attribute_is(at, "online", "true") &&
                   !node_xml_attribute_is(at, "unclean", "true");
        }
    }
    return false;
}

static void parse_status(struct placement *ret, const char *status,
                         const struct wire_request *request)
{
    for (const char *at = status; node_xml_next(&at, "<resource ");) {
        CAU_OWNED char *id = node_xml_attribute(at, "id"), *role = node_xml_attribute(at, "role");
        id[strcspn(id, ":")] = '\0';
        if (!streq(id, request->database.service) || !node_xml_attribute_is(at, "active", "true") ||
            node_xml_attribute_is(at, "failed", "true") || !node_xml_next(&at, "<node ")) {
            continue;
        }
        CAU_OWNED char *node = node_xml_attribute(at, "name");
        if ((streq(role, "Promoted") || streq(role, "Master")) && is_online(status, node)) {
            cau_replace(&ret->primary, xstrdup(node));
        }
        ret->has_replica |=
            (streq(role, "Unpromoted") || streq(role, "Slave")) && streq(node, request->node);
    }
}

bool placement_read(struct placement *ret, const char *cib, const struct wire_request *request)
{
    CAU_OWNED char *status = look_mon(cib);
    placement_clear(ret);
    parse_status(ret, wire_text(status), request);
    return status != NULL;
}

bool placement_predict(struct placement *ret, const char *cib, const struct wire_request *request)
{
    CAU_OWNED char *output = look_simulate(cib);
    const char *status = strstr(wire_text(output), "<revised_cluster_status");
    placement_clear(ret);
    parse_status(ret, wire_text(status), request);
    return status != NULL;
}
