/* See ban.h. */
#include "real-backend/node/cluster/ban.h"

#include "core/util/strv.h"

bool ban_is_ours(const char *id)
{
    return starts_with(id, BAN_PREFIX) || starts_with(id, BAN_LEGACY_PREFIX);
}

static bool is_valid_id(const char *id)
{
    return ban_is_ours(wire_text(id)) && cib_name_fits(id);
}

bool ban_request_is_valid(const struct wire_request *request)
{
    bool valid = true;
    for (uint32_t i = 0; i < request->ban_count; i++) {
        const struct wire_ban *ban = &request->bans[i];
        valid &= is_valid_id(ban->id) && cib_name_fits(wire_text(ban->node));
        for (uint32_t k = 0; k < ban->resource_count; k++) {
            valid &= cib_name_fits(wire_text(ban->resources[k].name)) &&
                     cib_name_fits(wire_text(ban->resources[k].value));
        }
    }
    for (uint32_t i = 0; i < request->lift_count; i++) {
        valid &= is_valid_id(request->lifts[i]);
    }
    return valid;
}

void ban_append_constraints(struct cau_text *xml, const struct wire_request *request)
{
    for (uint32_t i = 0; i < request->ban_count; i++) {
        const struct wire_ban *ban = &request->bans[i];
        cau_text_printf(xml, "<rsc_location id=\"%s\" node=\"%s\" score=\"-INFINITY\">", ban->id,
                        ban->node);
        for (uint32_t k = 0; k < ban->resource_count; k++) {
            const struct wire_pair *resource = &ban->resources[k];
            cau_text_printf(xml,
                            "<resource_set id=\"%s.%u\" role=\"%s\"><resource_ref id=\"%s\"/>"
                            "</resource_set>",
                            ban->id, k, resource->value, resource->name);
        }
        cau_text_say(xml, "</rsc_location>");
    }
}

/* A hold of an earlier release also has a node attribute, whose id ends in ".marker". */
enum cib_answer ban_delete(const char *config, const struct wire_request *request)
{
    CAU_TEXT(ids);
    if (request->lift_count == 0) {
        return CIB_DONE;
    }
    for (uint32_t i = 0; i < request->lift_count; i++) {
        cau_text_item(&ids, " ", "%s %s.marker", request->lifts[i], request->lifts[i]);
    }
    CAU_OWNED char *xpath = xasprintf(
        "(%s/constraints/rsc_location | %s/../status/node_state/transient_attributes/*/nvpair)"
        "[contains(' %s ',concat(' ',@id,' '))]",
        config, config, ids.data);
    return cib_delete_all(xpath);
}
