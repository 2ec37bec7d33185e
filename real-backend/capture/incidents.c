/* See incidents.h. */
#include "real-backend/capture/incidents.h"

#include "core/driver/words.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/cib/xml.h"
#include "real-backend/coordinator/snapshot_xml.h"

void capture_put_incidents(struct cau_text *text, const struct snapshot *snapshot)
{
    MARKS marks = {0};
    marks_adopt(&marks, snapshot);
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
    json_put_bool(json, "rejected", suspect->rejected);
    json_put_bool(json, "singled_out", suspect->singled_out);
    put_nodes(json, marks, update, true);
    put_nodes(json, marks, update, false);
}

/* ---- failures that keep services off their marked nodes ---- */

struct absence {
    const struct service *service;
    const struct snapshot_node *node;
    bool has_failed; /* otherwise it is a clone that may depend on what has failed */
    bool is_drained; /* a clone that only the standby keeps away */
};

struct absences {
    struct absence *list;
    uint32_t count;
};

static void absences_clear(struct absences *absences)
{
    free(absences->list);
}

static bool is_kept_off(const struct service *service, const struct mark *mark)
{
    return mark_has_service(mark, service->name) &&
           guard_failure(service, mark->node) != CAU_FAILURE_NONE &&
           service_instance_on(service, mark->node) == NULL;
}

/* Does an anonymous clone that runs elsewhere have an instance left for this node? */
static bool has_spare_instance(const struct absences *absences, const struct snapshot *snapshot,
                               const struct service *service, const char *node)
{
    uint32_t placed = service->instance_count;
    for (uint32_t i = 0; i < absences->count; i++) {
        placed += absences->list[i].service == service;
    }
    return service->kind == SERVICE_CLONE && service->instance_count > 0 &&
           placed < service->configured && strchr(service->instances[0].id, ':') == NULL &&
           service_instance_on(service, node) == NULL &&
           !snapshot_is_banned(snapshot, service, node);
}

/* Lists what can run on the marked nodes once their failures and standby are cleared. */
static struct absences find_absences(const struct snapshot *snapshot)
{
    const struct services *services = &snapshot->services;
    struct absences absences = {0};
    MARKS marks = {0};
    marks_parse(&marks, snapshot->marks);
    for (const struct mark *mark = marks.list; mark < marks.list + marks.count; mark++) {
        const struct snapshot_node *node = snapshot_find_node(snapshot, mark->node);
        bool is_broken = false;
        for (uint32_t i = 0; node != NULL && i < services->count; i++) {
            is_broken |= is_kept_off(&services->list[i], mark);
        }
        for (uint32_t i = 0; node != NULL && i < services->count; i++) {
            const struct service *service = &services->list[i];
            bool has_failed = is_kept_off(service, mark);
            bool is_drained = !is_broken && capture_is_left_drained(node) &&
                              snapshot_has_word(node->away, service->parent) &&
                              guard_failure(service, node->name) == CAU_FAILURE_NONE;
            if (service->kind == SERVICE_PLAIN
                    ? has_failed
                    : (is_broken || is_drained) &&
                          has_spare_instance(&absences, snapshot, service, node->name)) {
                *ARRAY_APPEND(absences.list, absences.count) =
                    (struct absence){service, node, has_failed, is_drained};
            }
        }
    }
    return absences;
}

char *capture_clear_marked_failures(const char *cib, struct snapshot *folded)
{
    static char no_home[] = "";
    CAU_AT_END(absences_clear) struct absences absences = find_absences(folded);
    XML_OWNED *doc = cib != NULL ? xml_parse(cib) : NULL;
    bool cleared = false;
    for (uint32_t i = 0; doc != NULL && i < folded->node_count; i++) {
        if (capture_is_left_drained(&folded->nodes[i])) {
            CAU_OWNED char *xpath = xasprintf("//nodes/node[@uname='%s']//nvpair[@name='standby']",
                                              folded->nodes[i].name);
            cleared |= xml_edit_matches(doc, xpath, xml_drop);
        }
    }
    for (uint32_t i = 0; doc != NULL && i < absences.count; i++) {
        const struct absence *one = &absences.list[i];
        CAU_OWNED char *xpath =
            xasprintf("/cib/status/node_state[@uname='%s']//*[self::lrm_resource[@id='%s'] or "
                      "self::nvpair[starts-with(@name,'fail-count-%s#')]]",
                      one->node->name, one->service->name, one->service->name);
        cleared |= one->has_failed && xml_edit_matches(doc, xpath, xml_drop);
        if (one->service->kind == SERVICE_CLONE) {
            *ARRAY_APPEND(folded->roles, folded->role_count) = (struct snapshot_role){
                .id = one->service->name, .node = one->node->name, .home = no_home};
        }
    }
    return cleared ? xml_print(doc) : NULL;
}

void capture_put_marked_failures(struct cau_text *text, const struct snapshot *snapshot)
{
    CAU_AT_END(absences_clear) struct absences absences = find_absences(snapshot);
    uint32_t count = 0;
    for (uint32_t i = 0; i < absences.count; i++) {
        const struct service *service = absences.list[i].service;
        if (service->instance_count == 0 ||
            absences.list[i].is_drained) { /* no role, or no failure */
            continue;
        }
        bool in_group = service->kind == SERVICE_PLAIN && *service->group != '\0';
        cau_text_say(text, count++ == 0 ? ",\n\"fail_counts\": [" : "");
        struct json_writer json = capture_begin_row(text);
        json_begin_array(&json, "services");
        json_put_string(&json, NULL, in_group ? service->group : service->name);
        json_end(&json);
        json_begin_array(&json, "nodes");
        json_put_string(&json, NULL, absences.list[i].node->name);
        json_end(&json);
        json_put_uint(&json, "count", SCENARIO_INFINITY);
        json_put_string(&json, "age", "0s");
        json_end(&json);
    }
    cau_text_say(text, count > 0 ? "]" : "");
}
