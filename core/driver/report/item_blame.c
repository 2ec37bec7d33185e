/* The item that answers whether an update is to blame. */
#include "core/driver/report/item_sources.h"

#define SUSPECTS_LISTED 5u

unsigned items_find_marks(const struct item_sources *from, struct strv *suspects)
{
    const cJSON *context = from->items->context;
    unsigned kinds = 0;
    JSON_FOR_EACH (mark, json_get_array(context, "Marks")) {
        const char *node = json_get_string(mark, "Node", "");
        enum cau_mark_kind kind = cau_context_mark(context, node, NULL);
        kinds |= 1u << kind;
        if (kind != CAU_MARK_UNCHECKED) {
            cau_context_mark(context, node, suspects);
        }
    }
    for (size_t i = 0; i < from->last->node_count; i++) {
        if (from->last->nodes[i].conditions & CAU_CONDITION_MARKED) {
            kinds |= 1u << cau_context_mark(context, from->last->nodes[i].name, NULL);
        }
    }
    return kinds;
}

bool items_are_innocent(const struct item_sources *from)
{
    return from->simulation != NULL && json_count(json_get(from->simulation, "BadUpdates")) == 0;
}

/* Returns whether an update could have caused the node's error. `any_updated`: this run or, by the
 * marks, an earlier one has changed some node. */
static bool may_stem_from_update(const struct cau_node_result *node, bool any_updated)
{
    int why = node->error.why;
    if (cau_reason_has(why, CAU_REASON_DRAIN_REFUSED) || why == CAU_WHY_ROLE_FIXED) {
        return node->changed; /* the guard has only refused a drain, and nothing has failed */
    }
    if (cau_reason_has(why, CAU_REASON_NAMES_SERVICE)) {
        return any_updated; /* the service may have failed on the node to which it moved */
    }
    return node->changed && node->has_failed && why != CAU_WHY_NODE_LOST &&
           why != CAU_WHY_WOULD_NOT_RETURN && why != CAU_WHY_STANDBY_ENDED;
}

static bool may_be_an_update(const struct cau_report *report, unsigned marks)
{
    bool any_updated = marks != 0;
    for (size_t i = 0; i < report->node_count; i++) {
        any_updated |= report->nodes[i].changed;
    }
    bool possible = (any_updated && !report->standing.observed) || report->rollback ||
                    report->error.why == CAU_WHY_SUSPECT_UPDATE;
    for (size_t i = 0; i < report->node_count; i++) {
        possible |= may_stem_from_update(&report->nodes[i], any_updated);
    }
    return possible;
}

/* Returns whether the run ends without a node or service that a simulated bad update has broken.
 * Unlike a reason, this does not depend on what the decider has noticed. */
static bool shows_damage(const struct item_sources *from)
{
    STRV nodes = cau_context_lines(from->simulation, "BrokenNodes");
    STRV down = cau_context_lines(from->simulation, "Down");
    STRV services = cau_context_lines(from->simulation, "BrokenServices");
    bool found = false;
    for (uint32_t i = 0; i < nodes.count; i++) {
        found |= strv_contains(&down, nodes.list[i]);
    }
    for (uint32_t i = 0; i < services.count; i++) {
        found |= strv_contains(&from->report->standing.services_down, services.list[i]);
    }
    return found;
}

/* Returns whether the run or a mark shows a failure that the simulated bad updates can cause. */
static bool shows_symptom(const struct item_sources *from)
{
    const struct cau_report *report = from->report;
    STRV symptoms = cau_context_lines(from->simulation, "Symptoms");
    bool found = strv_contains(&symptoms, report->error.id) ||
                 strv_contains(&symptoms, report->first_cause.id) ||
                 report->error.why == CAU_WHY_SUSPECT_UPDATE;
    for (uint32_t i = 0; i < symptoms.count; i++) {
        found |=
            cau_any_node_failed_for(report, cau_word_value(&cau_words_reason, symptoms.list[i]));
    }
    JSON_FOR_EACH (mark, json_get_array(from->items->context, "Marks")) {
        found |= strv_contains(&symptoms, json_get_string(mark, "Reason", ""));
    }
    return found;
}

static enum cau_item_id judge_simulated(const struct item_sources *from)
{
    if (items_are_innocent(from)) {
        return cau_any_node_failed_for(from->report, CAU_WHY_UPDATE_FAILED)
                   ? CAU_ITEM_ATTEMPT_BLAMED
                   : CAU_ITEM_NO_BLAME;
    }
    if (shows_damage(from) || shows_symptom(from)) {
        return CAU_ITEM_UPDATE_BLAMED;
    }
    return json_get_bool(from->simulation, "HardwareDefect") &&
                   cau_any_node_failed_for(from->report, CAU_WHY_REBOOT_TIMEOUT)
               ? CAU_ITEM_HARDWARE_BLAMED
               : CAU_ITEM_OTHER_CAUSE;
}

/* For a real run without suspects. */
static enum cau_item_id judge_real(const struct cau_report *report, unsigned marks)
{
    if (cau_any_node_failed_for(report, CAU_WHY_UPDATE_FAILED)) {
        return CAU_ITEM_PACKAGE_POSSIBLE;
    }
    return (marks & 1u << CAU_MARK_UNKNOWN) || may_be_an_update(report, marks)
               ? CAU_ITEM_UPDATE_POSSIBLE
               : CAU_ITEM_UPDATE_UNLIKELY;
}

void items_add_blame(const struct item_sources *from)
{
    STRV suspects = {0};
    unsigned marks = items_find_marks(from, &suspects);
    bool succeeded = streq(from->report->status, cau_word_status(CAU_STATUS_SUCCEEDED));
    bool simulated = from->simulation != NULL;
    if (!(marks & (1u << CAU_MARK_SUSPECT | 1u << CAU_MARK_UNDONE))) {
        /* A run that was refused, or that a request or a deadline has ended, has nothing to judge.
         */
        bool has_cause = from->report->node_count > 0 &&
                         !cau_reason_has(from->report->first_cause.why, CAU_REASON_CANCELS_RUN);
        if ((!succeeded && (simulated || has_cause)) || shows_damage(from)) {
            CAU_ADD(from->items,
                    simulated ? judge_simulated(from) : judge_real(from->report, marks), 0);
        }
        return;
    }
    enum cau_item_id id = simulated && !succeeded ? judge_simulated(from) : CAU_ITEM_SUSPECTS;
    if (items_are_innocent(from)) {
        id = marks & 1u << CAU_MARK_SUSPECT ? CAU_ITEM_NO_BLAME : CAU_ITEM_UNDONE_IN_VAIN;
    }
    CAU_OWNED char *list = cau_join_names(&suspects, SUSPECTS_LISTED);
    CAU_ADD(from->items, id,
            .detail = suspects.count > 0 ? list : "the updates of the marked nodes");
}
