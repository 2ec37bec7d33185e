/* See model.h. */
#include "core/driver/report/model.h"

#include "core/util/strv.h"

struct cau_report_message cau_report_error(const cJSON *result)
{
    const cJSON *error = json_get(result, "ErrorRecordData");
    return (struct cau_report_message){json_get_string(error, "FullyQualifiedErrorId", ""),
                                       json_get_string(error, "Message", ""),
                                       json_get_string(error, "Detail", NULL)};
}

static uint32_t count_of(const cJSON *result, const char *key)
{
    int64_t count = json_get_int(result, key, 0);
    return count > 0 && count < UINT32_MAX ? (uint32_t)count : 0;
}

/* Returns the message of the node's first transient error with this reason, or NULL. */
static const char *find_transient(const cJSON *result, uint8_t why)
{
    JSON_FOR_EACH (error, json_get(result, "TransientInstallErrors")) {
        if (strcmp(json_get_string(error, "FullyQualifiedErrorId", ""), cau_word_reason(why)) ==
            0) {
            return json_get_string(error, "Message", "");
        }
    }
    return NULL;
}

static struct cau_node_result node_of(const cJSON *result)
{
    return (struct cau_node_result){
        .name = json_get_string(result, "Node", ""),
        .status = json_get_string(result, "Status", ""),
        .suspended = json_get_string(result, "NodeSuspendedDuration", ""),
        .error = cau_report_error(result),
        .service_failure = find_transient(result, CAU_WHY_SERVICE_FAILED),
        .roles_away = find_transient(result, CAU_WHY_FAILBACK_INCOMPLETE) != NULL,
        .attempts = count_of(result, "Attempts"),
        .restarts = count_of(result, "Restarts"),
        .succeeded = count_of(result, "NumberOfSucceededUpdates"),
        .failed = count_of(result, "NumberOfFailedUpdates"),
        .restart_pending = json_get_bool(result, "RestartPending"),
        .left_suspended = json_get_bool(result, "LeftSuspended"),
        .no_trial_boot = cJSON_IsFalse(json_get(result, "TrialBoot"))};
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
        *ARRAY_APPEND(ret->notes, ret->note_count) = (struct cau_report_message){
            json_get_string(note, "Id", ""), json_get_string(note, "Message", ""), NULL};
        ret->rollback |= streq(json_get_string(note, "Id", ""), cau_word_note(CAU_NOTE_ROLLBACK));
    }
    JSON_FOR_EACH (node, nodes) {
        *ARRAY_APPEND(ret->nodes, ret->node_count) = node_of(node);
    }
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
    cau_downtime_clear(&report->downtime);
    cau_left_out_clear(&report->left_out);
    cJSON_Delete(report->tree);
    *report = (struct cau_report){0};
}

const struct cau_node_result *cau_report_node(const struct cau_report *report, const char *name)
{
    static const struct cau_node_result none = {
        .name = "", .status = "", .suspended = "", .error = {"", "", NULL}};
    for (size_t i = 0; i < report->node_count; i++) {
        if (strcmp(report->nodes[i].name, name) == 0) {
            return &report->nodes[i];
        }
    }
    return &none;
}
