/* See model.h. */
#include "core/driver/report/model.h"

#include "core/driver/times.h"
#include "core/util/strv.h"

struct cau_failure_report cau_report_failure(const cJSON *error, const char *node)
{
    const char *id = json_get_string(error, "FullyQualifiedErrorId", "");
    return (struct cau_failure_report){.id = id,
                                       .text = json_get_string(error, "Message", ""),
                                       .node = node,
                                       .service = json_get_string(error, "Service", NULL),
                                       .detail = json_get_string(error, "Detail", NULL),
                                       .why = cau_word_value(&cau_words_reason, id)};
}

struct cau_failure_report cau_report_error(const cJSON *result)
{
    return cau_report_failure(json_get(result, "ErrorRecordData"),
                              json_get_string(result, "Node", ""));
}

/* Returns the bit of a note or condition, or 0 for one of a later version. */
static uint32_t bit_of(const struct cau_words *words, const char *word)
{
    int number = word != NULL ? cau_word_value(words, word) : -1;
    return number >= 0 ? 1u << number : 0;
}

static void read_strings(struct strv *ret, const cJSON *result, const char *key)
{
    JSON_FOR_EACH (item, json_get_array(result, key)) {
        if (cJSON_IsString(item)) {
            strv_add(ret, item->valuestring);
        }
    }
}

static uint32_t count_of(const cJSON *result, const char *key)
{
    int64_t count = json_get_int(result, key, 0);
    return count > 0 && count < UINT32_MAX ? (uint32_t)count : 0;
}

const char *cau_report_remark(const struct cau_node_result *node, const cJSON *error)
{
    int why =
        cau_word_value(&cau_words_reason, json_get_string(error, "FullyQualifiedErrorId", ""));
    if (why == CAU_WHY_MONITOR_FAILED && *node->service_failure.id != '\0') {
        return NULL; /* it was not the only failure */
    }
    /* Their messages have remedies, which would be harmful once the trouble is over. While it
     * lasts, the node's conditions give them. */
    if (why == CAU_WHY_NODE_UNFENCED) {
        return node->conditions & CAU_CONDITION_UNFENCED
                   ? NULL
                   : "its fencing had failed, so no service could start for a time";
    }
    if (why == CAU_WHY_NODE_BLOCKED) {
        return node->conditions & CAU_CONDITION_BLOCKED
                   ? NULL
                   : "a failed service was blocked on it for a time";
    }
    return cau_reason_has(why, CAU_REASON_REMARK) ? json_get_string(error, "Message", NULL) : NULL;
}

/* Returns the node's first transient error with this reason, or NULL. */
static const cJSON *find_transient(const cJSON *result, uint8_t why)
{
    JSON_FOR_EACH (error, json_get(result, "TransientInstallErrors")) {
        if (strcmp(json_get_string(error, "FullyQualifiedErrorId", ""), cau_word_reason(why)) ==
            0) {
            return error;
        }
    }
    return NULL;
}

static struct cau_node_result node_of(const cJSON *result)
{
    struct cau_node_result node = {
        .json = result,
        .state = "",
        .name = json_get_string(result, "Node", ""),
        .status = json_get_string(result, "Status", ""),
        .suspended = json_get_string(result, "NodeSuspendedDuration", ""),
        .error = cau_report_error(result),
        .service_failure = cau_report_failure(find_transient(result, CAU_WHY_SERVICE_FAILED),
                                              json_get_string(result, "Node", "")),
        .transient_errors = json_get(result, "TransientInstallErrors"),
        .roles_away = find_transient(result, CAU_WHY_FAILBACK_INCOMPLETE) != NULL,
        .attempts = count_of(result, "Attempts"),
        .restarts = count_of(result, "Restarts"),
        .succeeded = count_of(result, "NumberOfSucceededUpdates"),
        .failed = count_of(result, "NumberOfFailedUpdates"),
        .restart_pending = json_get_bool(result, "RestartPending"),
        .left_suspended = json_get_bool(result, "LeftSuspended"),
        .no_trial_boot = cJSON_IsFalse(json_get(result, "TrialBoot"))};
    JSON_FOR_EACH (condition, json_get_array(result, "Conditions")) {
        node.conditions |= bit_of(&cau_words_condition, cJSON_GetStringValue(condition));
    }
    node.has_failed = streq(node.status, cau_word_status(CAU_STATUS_FAILED)) ||
                      streq(node.status, cau_word_status(CAU_STATUS_PARTIALLY_FAILED));
    node.changed =
        node.succeeded + node.failed + node.restarts > 0 || json_get_bool(result, "DetailsMissing");
    JSON_FOR_EACH (step, json_get_array(result, "TimingBreakdownUTC")) {
        node.state = json_get_string(step, "State", "");
        enum cau_part part = cau_state_part(cau_word_value(&cau_words_node_state, node.state));
        node.changed |= part == CAU_PART_INSTALL || part == CAU_PART_RESTART;
    }
    return node;
}

/* Without a closing look, the nodes' results are the latest that is known. */
static void read_standing(struct cau_report *report, const cJSON *result)
{
    struct cau_standing *standing = &report->standing;
    standing->no_quorum = (report->note_bits & CAU_NOTE_NO_QUORUM) != 0;
    standing->unsettled = (report->note_bits & CAU_NOTE_UNSETTLED) != 0;
    standing->observed = json_get_bool(result, "Observed");
    STRV locked_out = {0};
    read_strings(&locked_out, result, "StillLockedOut");
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        uint32_t earlier = (node->left_suspended ? CAU_CONDITION_SUSPENDED : 0u) |
                           (node->restart_pending ? CAU_CONDITION_RESTART_NEEDED : 0u);
        uint32_t lockout = strv_contains(&locked_out, node->name) ? CAU_CONDITION_LOCKED_OUT : 0;
        cau_standing_add_node(standing, node->name,
                              node->conditions | lockout | (standing->observed ? 0 : earlier));
    }
    read_strings(&standing->services_down, result, "ServicesDown");
    read_strings(&standing->services_without_spare, result, "ServicesWithoutSpare");
    read_strings(&standing->services_without_successor, result, "ServicesWithoutSuccessor");
    standing->no_witness = json_get_bool(result, "NoWitness");
    JSON_FOR_EACH (failure, json_get_array(result, "FailCounts")) {
        cau_standing_add_fail_count(standing, json_get_string(failure, "Service", ""),
                                    json_get_string(failure, "Node", ""));
    }
    JSON_FOR_EACH (ban, json_get_array(result, "BannedCopies")) {
        cau_msec since = 0;
        bool dated = cau_parse_time(json_get_string(ban, "OutdatedSince", ""), &since);
        struct cau_banned_copy *copy = cau_standing_add_ban(
            standing, json_get_string(ban, "Service", ""), json_get_string(ban, "Node", ""),
            json_get_string(ban, "Constraint", ""), json_get_string(ban, "StartRole", ""));
        copy->since = dated ? since : 0;
        copy->has_primary = json_get_bool(ban, "HasPrimary");
        copy->needs_rebuild = json_get_bool(ban, "NeedsRebuild");
        copy->lacks_log = json_get_bool(ban, "LacksLog");
        copy->is_promoted = json_get_bool(ban, "Promoted");
    }
}

/* Earlier versions recorded no first cause: the first node that failed stands in for it. */
static struct cau_failure_report find_first_cause(const struct cau_report *report,
                                                  const cJSON *cause)
{
    for (size_t i = 0; cause == NULL && i < report->node_count; i++) {
        if (report->nodes[i].has_failed && *report->nodes[i].error.id != '\0') {
            return report->nodes[i].error;
        }
    }
    return cause == NULL && report->error.why != CAU_WHY_WHAT_IF
               ? report->error
               : cau_report_failure(cause, json_get_string(cause, "Node", ""));
}

static void read_findings(struct cau_report *report, const cJSON *result)
{
    report->first_cause = find_first_cause(report, json_get_object(result, "FirstCause"));
    report->cluster_argument = json_get_string(result, "ClusterArgument", NULL);
    report->command = json_get_string(result, "Command", NULL);
    /* Up to 0.8.0, "AdviceOptions" showed that the command has the run's options. */
    report->command_note =
        json_get_string(result, "CommandNote", json_get(result, "AdviceOptions") ? "" : NULL);
    report->plan_problem = json_get_string(result, "PlanProblem", NULL);
    report->interrupted = json_get_bool(result, "Interrupted");
    report->disk_full = json_get_bool(result, "DiskFull");
    report->mark_steps =
        json_get_array(result, json_get(result, "MarkSteps") != NULL ? "MarkSteps" : "MarkAdvice");
    report->changed_nothing = (report->note_bits & CAU_NOTE_WHAT_IF) != 0 ||
                              (*report->status != '\0' && report->node_count == 0);
    read_standing(report, result);
}

bool cau_report_read(struct cau_report *ret, cJSON *tree)
{
    const cJSON *result = json_get_object(tree, "ClusterResult");
    const cJSON *nodes = json_get_array(result, "NodeResults");
    *ret = (struct cau_report){.tree = tree,
                               .run_id = json_get_string(result, "RunId", ""),
                               .cluster = json_get_string(result, "ClusterName", ""),
                               .status = json_get_string(result, "Status", ""),
                               .start = json_get_string(result, "StartTimestamp", ""),
                               .duration = json_get_string(result, "RunDuration", ""),
                               .plan = json_get_string(json_get(result, "Plan"), "Message", ""),
                               .risks = json_get_array(result, "Risks"),
                               .error = cau_report_error(result)};
    JSON_FOR_EACH (note, json_get(result, "Notes")) {
        const char *id = json_get_string(note, "Id", "");
        *ARRAY_APPEND(ret->notes, ret->note_count) = (struct cau_report_note){
            id, json_get_string(note, "Message", ""), bit_of(&cau_words_note, id)};
        ret->note_bits |= bit_of(&cau_words_note, id);
    }
    ret->rollback = (ret->note_bits & CAU_NOTE_ROLLBACK) != 0;
    JSON_FOR_EACH (node, nodes) {
        *ARRAY_APPEND(ret->nodes, ret->node_count) = node_of(node);
    }
    read_findings(ret, result);
    cau_downtime_read(&ret->downtime, result);
    cau_left_out_read(&ret->left_out, nodes);
    ret->has_nodes = nodes != NULL;
    return result != NULL;
}

bool cau_report_parse(struct cau_report *ret, const char *text)
{
    return cau_report_read(ret, cJSON_Parse(text));
}

void cau_report_clear(struct cau_report *report)
{
    free(report->notes);
    free(report->nodes);
    cau_standing_clear(&report->standing);
    cau_downtime_clear(&report->downtime);
    cau_left_out_clear(&report->left_out);
    cJSON_Delete(report->tree);
    *report = (struct cau_report){0};
}

const struct cau_node_result *cau_report_node(const struct cau_report *report, const char *name)
{
    static const struct cau_node_result none = {.name = "",
                                                .status = "",
                                                .suspended = "",
                                                .state = "",
                                                .error = {"", "", "", .why = -1},
                                                .service_failure = {"", "", "", .why = -1}};
    for (size_t i = 0; i < report->node_count; i++) {
        if (strcmp(report->nodes[i].name, name) == 0) {
            return &report->nodes[i];
        }
    }
    return &none;
}

/* The detail of a crash describes the node while it was starting again. */
const char *cau_node_detail(const struct cau_report *report, const struct cau_node_result *node)
{
    const struct cau_standing *standing = &report->standing;
    bool recovered = standing->observed &&
                     (node->conditions & ~(uint32_t)CAU_CONDITION_MARKED) == 0 &&
                     standing->services_down.count + standing->services_without_spare.count == 0;
    bool crashed = node->error.why == CAU_WHY_NODE_CRASHED ||
                   (node->error.why == CAU_WHY_NODE_LOST && json_get_bool(node->json, "Revised"));
    return recovered && crashed ? NULL : node->error.detail;
}

bool cau_has_entered(const struct cau_node_result *node, enum cau_node_state state)
{
    JSON_FOR_EACH (step, json_get_array(node->json, "TimingBreakdownUTC")) {
        if (streq(json_get_string(step, "State", NULL), cau_word_node_state((uint8_t)state))) {
            return true;
        }
    }
    return false;
}

bool cau_any_node_failed_for(const struct cau_report *report, int why)
{
    for (size_t i = 0; why >= 0 && i < report->node_count; i++) {
        if (report->nodes[i].error.why == why || report->nodes[i].service_failure.why == why) {
            return true;
        }
    }
    return false;
}
