/* See incidents.h. */
#include "real-backend/capture/incidents.h"

#include "core/driver/words.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/cib/xml.h"

void capture_put_incidents(struct cau_text *text, const struct snapshot *snapshot)
{
    MARKS marks = {0};
    marks_parse(&marks, snapshot->marks);
    const struct cau_incident *list = marks_store(&marks)->list;
    if (list->cause.why == CAU_WHY_NONE) {
        return;
    }
    cau_text_say(text, ",\n\"incidents\": [");
    for (uint32_t i = 0; i < CAU_INCIDENTS_MAX && list[i].cause.why != CAU_WHY_NONE; i++) {
        struct json_writer json = capture_begin_row(text);
        json_put_string(&json, "reason", cau_word_reason(list[i].cause.why));
        json_put_string(&json, "service", marks_service_name(&marks, list[i].cause.service));
        json_put_bool(&json, "by_monitor", list[i].cause.by_monitor);
        json_put_uint(&json, "failures", list[i].failures > 0 ? list[i].failures : 1u);
        json_put_bool(&json, "doubtful", list[i].doubtful);
        json_put_bool(&json, "narrowed", list[i].narrowed);
        json_put_bool(&json, "ruled_out", list[i].ruled_out);
        json_end(&json);
    }
    cau_text_say(text, "]");
}

static void put_nodes(struct json_writer *json, const struct marks *marks, uint32_t update,
                      bool installed)
{
    json_begin_array(json, installed ? "installed_on" : "undone_on");
    for (const struct mark *mark = marks->list; mark < marks->list + marks->count; mark++) {
        enum cau_suspect_state state = cau_suspect_state(marks->store, mark->index, update);
        if (state != CAU_SUSPECT_NONE && !mark->has_left &&
            (state < CAU_SUSPECT_UNDONE) == installed) {
            json_put_string(json, NULL, mark->node);
        }
    }
    json_end(json);
}

void capture_put_suspect(struct json_writer *json, const struct marks *marks, uint32_t update)
{
    const struct cau_suspect *suspect = &marks->store->suspects[update];
    bool is_on_member = false;
    for (const struct mark *mark = marks->list; mark < marks->list + marks->count; mark++) {
        is_on_member |= !mark->has_left && mark_state(mark, update) != WIRE_SUSPECT_NONE;
    }
    if (!is_on_member) { /* the suspect of a node that has left is withheld like a former one */
        json_put_bool(json, "former_suspect", true);
        return;
    }
    json_put_bool(json, "suspect", true);
    json_put_uint(json, "incident", suspect->incident - 1u);
    json_put_bool(json, "likely", suspect->used);
    put_nodes(json, marks, update, true);
    put_nodes(json, marks, update, false);
}

char *capture_clear_marked_failures(const char *cib, const struct snapshot *snapshot)
{
    MARKS marks = {0};
    marks_parse(&marks, snapshot->marks);
    XML_OWNED *doc = marks.count > 0 && cib != NULL ? xml_parse(cib) : NULL;
    bool cleared = false;
    for (uint32_t i = 0; doc != NULL && i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        for (const struct mark *mark = marks.list; mark < marks.list + marks.count; mark++) {
            if (service->kind != SERVICE_PLAIN || !mark_has_service(mark, service->name) ||
                guard_failure(service, mark->node) == CAU_FAILURE_NONE ||
                service_instance_on(service, mark->node) != NULL) {
                continue;
            }
            CAU_OWNED char *xpath =
                xasprintf("/cib/status/node_state[@uname='%s']//*[self::lrm_resource[@id='%s'] or "
                          "self::nvpair[starts-with(@name,'fail-count-%s#')]]",
                          mark->node, service->name, service->name);
            cleared |= xml_edit_matches(doc, xpath, xml_drop);
        }
    }
    return cleared ? xml_print(doc) : NULL;
}
