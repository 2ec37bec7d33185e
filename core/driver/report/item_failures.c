/* The items for what went wrong in a run, and the steps that its reasons call for. */
#include "core/driver/report/item_sources.h"
#include "core/mark.h"

#include <sys/param.h>

#define UPDATES_LISTED 3u

static const enum cau_item_id reason_steps[CAU_WHYS] = {
#define REASON(name, identifier, flags, step, ...) CAU_ADVICE_##step,
#include "core/reasons.def"
};

static enum cau_item_id step_of(int why)
{
    return why >= 0 ? reason_steps[why] : CAU_ADVICE_NONE;
}

static char *event_of(struct cau_failure_report failure)
{
    return xstrndup(failure.text, (size_t)cau_event_length(failure.id, failure.text));
}

/* Returns whether the failure is that the node was away, although it is in service again. */
static bool is_back(const struct item_sources *from, struct cau_failure_report failure)
{
    const struct cau_node_result *node = cau_report_node(from->last, failure.node);
    const struct cau_standing *standing = &from->last->standing;
    const uint32_t away =
        CAU_CONDITIONS_ABSENT | CAU_CONDITION_UNREACHABLE | CAU_CONDITION_SUSPENDED;
    int why = failure.why;
    bool was_away = cau_why_is_late_return(why) || why == CAU_WHY_NODE_CRASHED ||
                    cau_why_is_absence_at_start(why) || why == CAU_WHY_DRAIN_FENCED ||
                    (cau_reason_has(why, CAU_REASON_NODE_DOWN) && why != CAU_WHY_NODE_UNCLEAN);
    return was_away && standing->observed && !standing->no_quorum && !standing->unsettled &&
           node->json != NULL && (node->conditions & away) == 0;
}

static enum cau_item_id choose_step(const struct item_sources *from,
                                    const struct cau_report *report,
                                    struct cau_failure_report failure)
{
    /* The steps for these conditions are more specific than the hint of any reason. */
    const uint32_t advised = CAU_CONDITIONS_ABSENT | CAU_CONDITION_UNFENCED |
                             CAU_CONDITION_BLOCKED | CAU_CONDITION_OLD_KERNEL;
    bool is_late = cau_why_is_late_return(failure.why);
    enum cau_item_id step = step_of(failure.why);
    if (step != CAU_ADVICE_REMEDY && step != CAU_ADVICE_RECONNECT) {
        return step;
    }
    if (report != from->last && cau_reason_has(failure.why, CAU_REASON_NAMES_SERVICE) &&
        streq(from->last->status, cau_word_status(CAU_STATUS_SUCCEEDED))) {
        return CAU_ADVICE_NONE; /* the automatic rollback has repaired it */
    }
    if (failure.why == CAU_WHY_QDEVICE_NOT_VOTING && from->last->standing.no_witness) {
        return CAU_ADVICE_NONE; /* the cluster's state has that step */
    }
    if (is_late && is_back(from, failure)) {
        return CAU_ADVICE_EXPLAIN_DELAY;
    }
    if (failure.why == CAU_WHY_UNREACHABLE_AT_START && is_back(from, failure)) {
        return CAU_ADVICE_NONE;
    }
    if ((cau_report_node(report, failure.node)->conditions & advised) != 0 ||
        (is_late && from->simulation != NULL)) { /* which has no console */
        return CAU_ADVICE_NONE;
    }
    return failure.why == CAU_WHY_ROLE_FIXED && (report->note_bits & CAU_NOTE_SINGLE_NODE)
               ? CAU_ADVICE_MANAGE_SERVICE
               : step;
}

static void add_failure(const struct item_sources *from, const struct cau_report *report,
                        struct cau_failure_report failure)
{
    const struct cau_node_result *node = cau_report_node(report, failure.node);
    const struct cau_failure_report *cause = &report->first_cause;
    const char *detail = streq(node->error.id, failure.id) ? cau_node_detail(report, node) : NULL;
    /* What a real cluster reports about a service or about votes has the event in it. */
    bool has_event = detail != NULL && (cau_reason_has(failure.why, CAU_REASON_NAMES_SERVICE) ||
                                        failure.why == CAU_WHY_QUORUM_WOULD_BE_LOST);
    bool is_cause = streq(failure.node, cause->node) && streq(failure.id, cause->id);
    CAU_OWNED char *event = event_of(failure);
    CAU_ADD(from->items, is_back(from, failure) ? CAU_ITEM_PAST_FAILURE : CAU_ITEM_FAILURE,
            .node = failure.node, .service = failure.service, .reason = failure.id,
            .detail = has_event ? detail : event, .extra = has_event ? NULL : detail,
            .repeats = is_cause && detail == NULL ? CAU_FORM_LONG : 0u);
    enum cau_item_id step = choose_step(from, report, failure);
    if (step == CAU_ADVICE_REMEDY) {
        bool lacks_agent = from->items->is_patroni && failure.why == CAU_WHY_SERVICE_FAILED;
        CAU_ADD(from->items, step, .node = failure.node, .service = failure.service,
                .reason = failure.id,
                .detail = lacks_agent ? "find the cause in Patroni's log before you repair it"
                                      : cau_reason_hint(failure.why));
    } else if (step != CAU_ADVICE_NONE) {
        CAU_ADD(from->items, step, .node = failure.node, .reason = failure.id);
    }
}

/* Names the updates that failed on the node. Returns false if the report has none. */
static bool add_failed_updates(struct cau_items *items, const struct cau_node_result *node)
{
    const cJSON *results = json_get_array(node->json, "InstallResults");
    if (!cau_has_entered(node, CAU_NODE_INSTALLING) && cau_has_entered(node, CAU_NODE_STAGING) &&
        json_count(results) == 0 && node->error.detail == NULL) {
        CAU_ADD(items, CAU_ITEM_DOWNLOAD_FAILED, .node = node->name, .reason = node->error.id);
        return true;
    }
    STRV ids = {0};
    const char *error = "";
    JSON_FOR_EACH (result, results) {
        if (streq(json_get_string(result, "UpdateResultCode", NULL), "Failed")) {
            strv_add(&ids, json_get_string(result, "UpdateId", "-"));
            error = *error != '\0' ? error : json_get_string(result, "ErrorText", "");
        }
    }
    if (ids.count > 0) {
        CAU_OWNED char *names = cau_join_names(&ids, UPDATES_LISTED);
        CAU_ADD(items, CAU_ITEM_INSTALL_FAILED, .node = node->name, .reason = node->error.id,
                .detail = names, .extra = *error != '\0' ? error : node->error.detail);
    }
    return ids.count > 0;
}

/* Returns the nodes that went down during the run, and still are. */
static struct strv list_lost_nodes(const struct cau_report *report)
{
    struct strv lost = {0};
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        if ((node->conditions & CAU_CONDITION_DOWN) != 0 &&
            !cau_why_is_absence_at_start(node->error.why) && node->error.why != CAU_WHY_EXCLUDED) {
            strv_add(&lost, node->name);
        }
    }
    return lost;
}

/* Returns whether the reason only repeats that the node is down. So does the timeout of a node that
 * happened to restart while others were lost. */
static bool is_plain_loss(const struct item_sources *from, const struct cau_node_result *node,
                          int why)
{
    if ((node->conditions & CAU_CONDITION_DOWN) == 0) {
        return false;
    }
    if (why != CAU_WHY_REBOOT_TIMEOUT) {
        return cau_reason_has(why, CAU_REASON_NODE_DOWN);
    }
    STRV lost = list_lost_nodes(from->report);
    return lost.count > 1 &&
           cau_context_mark(from->items->context, node->name, NULL) == CAU_MARK_UNCHECKED;
}

static void add_node(const struct item_sources *from, const struct cau_report *report,
                     const struct cau_node_result *node)
{
    int why = node->error.why;
    /* The reason for a stop changes when the unclean node is fenced. */
    bool is_stop_reason =
        streq(node->error.id, report->error.id) ||
        (why == CAU_WHY_DRAIN_UNCLEAN && report->error.why == CAU_WHY_DRAIN_FENCED);
    /* The stop has only cut its drain short; the service has failed on another node. */
    bool is_bystander = is_stop_reason && why == CAU_WHY_SERVICE_FAILED && !node->changed;
    bool has_own_error =
        node->has_failed ||
        (is_stop_reason ? why == report->first_cause.why && cau_node_detail(report, node) != NULL
                        : why != CAU_WHY_EXCLUDED &&
                              cau_sentence_canceled(node->status, node->error.id) == NULL);
    bool is_stated =
        why == CAU_WHY_RESTART_PENDING && (node->conditions & CAU_CONDITION_RESTART_NEEDED);
    if (*node->error.id != '\0' && has_own_error && !is_stated && !is_bystander &&
        !is_plain_loss(from, node, why) &&
        !(why == CAU_WHY_UPDATE_FAILED && add_failed_updates(from->items, node))) {
        add_failure(from, report, node->error);
    }
    if (*node->service_failure.id != '\0') {
        add_failure(from, report, node->service_failure);
    }
}

static bool has_failure(const struct cau_items *items, const char *reason)
{
    for (size_t i = items->sealed; i < items->count; i++) {
        const struct cau_item *item = &items->list[i];
        if (item->id >= CAU_ITEM_FAILURE && item->id <= CAU_ITEM_INSTALL_FAILED &&
            streq(item->reason, reason)) {
            return true;
        }
    }
    return false;
}

/* Has one simulated fault taken the power of exactly these nodes? */
static bool have_lost_power(const struct item_sources *from, const struct strv *nodes)
{
    JSON_FOR_EACH (fault, json_get_array(from->simulation, "LostPower")) {
        size_t count = 0;
        JSON_FOR_EACH (node, fault) {
            count += cJSON_IsString(node) && strv_contains(nodes, node->valuestring);
        }
        if (count == nodes->count && count == json_count(fault)) {
            return true;
        }
    }
    return false;
}

/* The short form leaves the loss to the nodes' failures, or to the simulated fault. */
static void add_lost_nodes(const struct item_sources *from)
{
    STRV lost = list_lost_nodes(from->report);
    bool is_news = false, fenced = true;
    for (uint32_t i = 0; i < lost.count; i++) {
        const struct cau_node_result *node = cau_report_node(from->report, lost.list[i]);
        is_news |= !node->has_failed || is_plain_loss(from, node, node->error.why);
        fenced &= node->error.why == CAU_WHY_FENCED;
    }
    if (lost.count > 0) {
        bool is_cause = lost.count == 1 && streq(lost.list[0], from->report->first_cause.node);
        CAU_ADD(from->items, fenced ? CAU_ITEM_FENCED : CAU_ITEM_LOST, .nodes = &lost,
                .repeats = (is_news && !have_lost_power(from, &lost) ? 0u : CAU_FORM_SHORT) |
                           (is_cause ? CAU_FORM_LONG : 0u));
    }
}

static void add_first_cause(const struct item_sources *from, const struct cau_report *report)
{
    const struct cau_failure_report cause = report->first_cause;
    const struct cau_node_result *node = cau_report_node(report, cause.node);
    bool stopped_itself = report->disk_full || report->plan_problem != NULL;
    if (*cause.id == '\0' || (stopped_itself && cause.why == CAU_WHY_STOP_REQUESTED)) {
        return;
    }
    CAU_OWNED char *event = event_of(cause);
    CAU_ADD(from->items, CAU_ITEM_FIRST_CAUSE, .node = cause.node, .service = cause.service,
            .reason = cause.id, .detail = event);
    if (streq(node->error.id, cause.id)) {
        add_node(from, report, node);
    }
    if (!has_failure(from->items, cause.id) && !is_plain_loss(from, node, cause.why)) {
        add_failure(from, report, cause);
    }
}

/* What ended the run may be only the last of the limits that its cause tripped. */
static void add_stop(const struct item_sources *from, const struct cau_report *report)
{
    const struct cau_failure_report error = report->error;
    bool is_known = streq(error.id, report->first_cause.id) || has_failure(from->items, error.id);
    CAU_OWNED char *event = event_of(error);
    CAU_ADD(from->items, CAU_ITEM_STOPPED, .service = error.service, .reason = error.id,
            .detail = event,
            .weight = error.why == CAU_WHY_MAX_FAILED_NODES_EXCEEDED ? CAU_MEDIUM : CAU_MAJOR,
            .repeats = is_known ? CAU_FORM_SHORT : 0u);
    if (!is_known && step_of(error.why) != CAU_ADVICE_NONE &&
        step_of(error.why) != CAU_ADVICE_REMEDY) {
        CAU_ADD(from->items, step_of(error.why), .reason = error.id);
    }
}

static void add_interruption(struct cau_items *items, const struct cau_report *report)
{
    STRV nodes = {0}, work = {0};
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        enum cau_part part = cau_state_part(cau_word_value(&cau_words_node_state, node->state));
        if (*node->status == '\0' && part > CAU_PART_SCAN && part < CAU_PART_DONE) {
            strv_add(&nodes, node->name);
            strv_addf(&work, "%s (%s)", node->name, node->state);
        }
    }
    CAU_OWNED char *names = cau_join_names(&work, UINT32_MAX);
    CAU_ADD(items, CAU_ITEM_INTERRUPTED, .nodes = &nodes, .detail = names);
}

void items_add_failures(const struct item_sources *from, const struct cau_report *report)
{
    if (report == from->report) {
        add_lost_nodes(from);
    }
    add_first_cause(from, report);
    for (size_t i = 0; i < report->node_count; i++) {
        add_node(from, report, &report->nodes[i]);
    }
    if (*report->error.id != '\0') {
        add_stop(from, report);
    }
    if (report->disk_full) {
        CAU_ADD(from->items, CAU_ITEM_DISK_FULL, 0);
    }
    if (report->plan_problem != NULL) {
        CAU_ADD(from->items, CAU_ITEM_PLAN_PROBLEM, .detail = report->plan_problem);
    }
    if (report->interrupted) {
        add_interruption(from->items, report);
    }
}

/* Returns whether the node's error has led to a retry, and is not reported as a failure anyway. */
static bool was_retried(const struct cau_node_result *node, const cJSON *error,
                        struct cau_failure_report failure)
{
    /* A scan or download before the node's turn has the number 0, but is its first attempt. */
    int64_t attempt = MAX(json_get_int(error, "Attempt", node->attempts), 1);
    /* A drain is repeated within its attempt. */
    bool drained_later = failure.why == CAU_WHY_SUSPEND_FAILED && node->changed;
    bool has_own_item = cau_reason_has(failure.why, CAU_REASON_REMARK) ||
                        failure.why == CAU_WHY_FAILBACK_INCOMPLETE ||
                        streq(failure.id, node->error.id) ||
                        streq(failure.id, node->service_failure.id);
    return (attempt < node->attempts || drained_later) && !has_own_item;
}

void items_add_retries(struct cau_items *items, const struct cau_report *report)
{
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        STRV reasons = {0};
        JSON_FOR_EACH (error, node->transient_errors) {
            const struct cau_failure_report failure = cau_report_failure(error, node->name);
            if (was_retried(node, error, failure) && !strv_contains(&reasons, failure.id)) {
                CAU_OWNED char *event = event_of(failure);
                strv_add(&reasons, failure.id);
                CAU_ADD(items, CAU_ITEM_RETRIED, .node = node->name, .reason = failure.id,
                        .detail = event, .extra = failure.detail);
            }
        }
    }
}
