/* See hold.h. */
#include "real-backend/node/cluster/hold.h"

#include "core/util/strv.h"
#include "real-backend/node/cluster/patience.h"

#define QUORUMTOOL_MS 10000

static bool is_hold_id(const char *id)
{
    return starts_with(wire_text(id), HOLD_PREFIX) && cib_name_fits(id);
}

bool hold_request_is_valid(const struct wire_request *request)
{
    for (uint32_t i = 0; i < request->hold_count; i++) {
        const struct wire_hold *hold = &request->holds[i];
        if (!is_hold_id(hold->id) || !cib_name_fits(wire_text(hold->clone)) ||
            !cib_name_fits(wire_text(hold->node_id))) {
            return false;
        }
    }
    for (uint32_t i = 0; i < request->ban_count; i++) {
        if (!is_hold_id(request->bans[i].id) || !cib_name_fits(wire_text(request->bans[i].clone))) {
            return false;
        }
    }
    for (uint32_t i = 0; i < request->release_count; i++) {
        if (!is_hold_id(request->releases[i])) {
            return false;
        }
    }
    return true;
}

/* Appends a test for an attribute's value, or for its absence if the value is empty. */
static void append_expression(struct cau_text *xml, const char *id, uint32_t number,
                              struct wire_pair attribute, const char *operation)
{
    cau_text_printf(xml, "<expression id=\"%s.%u\" attribute=\"", id, number);
    cib_escape(xml, wire_text(attribute.name));
    if (*wire_text(attribute.value) == '\0') {
        cau_text_say(xml, "\" operation=\"not_defined");
    } else {
        cau_text_printf(xml, "\" operation=\"%s\" value=\"", operation);
        cib_escape(xml, attribute.value);
    }
    cau_text_say(xml, "\"/>");
}

/* The rule names no role, so it counts for placement as well as for promotion. Otherwise Pacemaker
 * 2.1.5 restarts the primary, by moving its instance to a returning node with a higher score. */
void hold_append_constraint(struct cau_text *xml, const struct wire_request *request,
                            const struct wire_hold *hold)
{
    const char *id = hold->id;
    cau_text_printf(xml, "<rsc_location id=\"%s\" rsc=\"%s\">", id, hold->clone);
    cau_text_printf(xml, "<rule id=\"%s.rule\" score=\"" HOLD_SCORE "\">", id);
    uint32_t number = 0;
    append_expression(xml, id, number++, (struct wire_pair){"#uname", hold->node}, "eq");
    append_expression(xml, id, number++, (struct wire_pair){id, request->node}, "eq");
    append_expression(xml, id, number++, hold->min_score, "gte");
    for (uint32_t i = 0; i < hold->unchanged_count; i++) {
        append_expression(xml, id, number++, hold->unchanged[i], "eq");
    }
    cau_text_printf(xml,
                    "<expression id=\"%s." HOLD_UNCONFIRMED "\" attribute=\"" HOLD_UNCONFIRMED
                    "\" operation=\"not_defined\"/></rule></rsc_location>",
                    id);
}

void hold_append_ban(struct cau_text *xml, const struct wire_request *request,
                     const struct wire_ban *ban, const char *promoted)
{
    cau_text_printf(
        xml, "<rsc_location id=\"%s\" rsc=\"%s\" role=\"%s\" node=\"%s\" score=\"-INFINITY\"/>",
        ban->id, ban->clone, ban->promotion_only ? promoted : "Started", request->node);
}

/* Each row of the table of members begins with the node's id, in decimal or as 0x... */
static bool lists_member(const char *status, const char *id)
{
    const char *line;
    for (size_t size; next_line(&status, &line, &size);) {
        if (strtoul(line, NULL, 0) == strtoul(id, NULL, 10)) {
            return true;
        }
    }
    return false;
}

bool hold_primaries_are_members(const struct wire_request *request)
{
    const char *const argv[] = {"corosync-quorumtool", "-s", NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = patience_ms(QUORUMTOOL_MS)};
    bool all = request->primary_count == 0 || node_tool_run(&tool) == 0;
    for (uint32_t i = 0; all && i < request->primary_count; i++) {
        all = lists_member(tool.output, wire_text(request->primaries[i]));
    }
    return all;
}

/* Markers bypass the attribute manager, whose writes are delayed and cannot be conditional. */
enum cib_answer hold_write_markers(const char *config, const struct wire_request *request,
                                   char **ret_why)
{
    CAU_TEXT(xpath);
    CAU_TEXT(xml);
    if (request->hold_count + request->primary_count == 0) {
        return CIB_DONE;
    }
    cau_text_printf(&xpath, "%s/../status", config);
    cau_text_say(&xml, "<status>");
    for (uint32_t i = 0; i < request->hold_count; i++) {
        const struct wire_hold *hold = &request->holds[i];
        CAU_OWNED char *id = xasprintf("%s.marker", hold->id);
        cau_text_printf(&xml,
                        "<node_state id=\"%s\"><transient_attributes id=\"%s\">"
                        "<instance_attributes id=\"status-%s\">",
                        hold->node_id, hold->node_id, hold->node_id);
        cib_append_nvpair(&xml, id, hold->id, request->node);
        cau_text_say(&xml, "</instance_attributes></transient_attributes></node_state>");
    }
    cau_text_say(&xml, "</status>");
    return cib_modify(&xpath, &xml, ret_why);
}

enum cib_answer hold_delete(const char *config, const struct wire_request *request)
{
    CAU_TEXT(ids);
    if (request->release_count == 0) {
        return CIB_DONE;
    }
    for (uint32_t i = 0; i < request->release_count; i++) {
        cau_text_item(&ids, " ", "%s %s.marker", request->releases[i], request->releases[i]);
    }
    CAU_OWNED char *xpath =
        xasprintf("(%s/constraints/rsc_location | %s/constraints/rsc_location/rule/expression"
                  " | %s/../status/node_state/transient_attributes/*/nvpair)"
                  "[contains(' %s ',concat(' ',@id,' '))]",
                  config, config, config, ids.data);
    return cib_delete_all(xpath);
}
