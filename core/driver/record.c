/* Records: the numbers of the core with names, texts and times put to them, one JSON line each.
 *
 *     ActivityIdMap           RunId OrchestratorGuid Epoch
 *     NodeStatusNotification  Node Status Attempt [Reason] [Transient Error | Service Message]
 *                             [Conditions | Standby Down]
 *     UpdateInfo              NodeName UpdateId UpdateTitle UpdateDescription Plugin [FeatureSet]
 *     UpdateStagingResult     the same, UpdateResultCode ErrorCode UpdateTimestamp
 *     UpdateInstallResult     the same, and RebootRequired LongRebootHint
 *     NodeResult              Node Status ErrorRecordData NumberOfSucceededUpdates ... [Revised]
 *                             [LeftOut]
 *     ClusterResult           RunId ClusterName Status StartTimestamp RunDuration ErrorRecordData
 *                             [FirstCause] Notes
 *
 * A notification with Standby ("No", "Ours" or "Other") and Down reports these two facts, and
 * only repeats the rest. Each coordinator writes one for every node, and another at each change.
 * Down: it is no member of the cluster, and the run is not restarting it.
 *
 * Updates of packages also have PackageName, Version and PreviousVersion; null is "not installed".
 *
 * Each begins with Type; each but the two results of updates (UpdateTimestamp) goes on with
 * Timestamp. ErrorRecordData is {FullyQualifiedErrorId, Message} or null; where the node said more
 * than the id does, Detail is that in one line. The same of an update that failed is ErrorText, and
 * ErrorLog the last lines of what its installer printed. Reason is the same id:
 * why a node waits or, with Transient and Error (an ErrorRecordData), why an attempt failed that a
 * retry may still repair. Waits and errors of the service guard name their Service. */
#include "core/driver/advisories.h"
#include "core/driver/report/report.h"

#include "core/util/json_write.h"
#include "core/util/strv.h"

#include <inttypes.h>

/* null for "never" */
static void say_time(struct json_writer *json, const char *name, cau_msec at)
{
    char buf[32];
    json_put_string(json, name, at != CAU_NEVER ? cau_word_time(at, buf) : NULL);
}

static void say_guid(struct json_writer *json, const char *name, struct cau_guid guid)
{
    char buf[37];
    json_put_string(json, name, cau_word_guid(guid, buf));
}

/* The last lines of a tool, as a list. */
static void say_log(struct json_writer *json, const char *log)
{
    const char *start;
    size_t size;
    json_begin_array(json, "ErrorLog");
    while (next_line(&log, &start, &size)) {
        CAU_OWNED char *line = xstrndup(start, size);
        json_put_string(json, NULL, line);
    }
    json_end(json);
}

/* What was heard from the node about a failure; nothing, where nothing was. */
static void say_cause(struct json_writer *json, const char *name, const struct cau_names *names,
                      uint32_t node, uint64_t update)
{
    const char *cause = "", *log = "";
    if (names->failure != NULL && node != CAU_NO_NODE) {
        names->failure(names, node, update, &cause, &log);
    }
    if (*cause != '\0') {
        json_put_string(json, name, cause);
    }
    if (*log != '\0') {
        say_log(json, log);
    }
}

static void append_service(struct json_writer *json, const struct cau_names *names,
                           const struct cau_record *record)
{
    const char *service = cau_name_service(names, record->service);
    if (service != NULL) {
        json_put_string(json, "Service", service);
    }
}

static void say_error(struct json_writer *json, const char *name, const struct cau_names *names,
                      const struct cau_record *record)
{
    char sentence[CAU_SENTENCE_MAX];
    uint32_t node = record->type == CAU_REC_CLUSTER_RESULT ? CAU_NO_NODE : record->node;
    uint8_t why = record->why;
    if (why == CAU_WHY_NONE) {
        json_put_string(json, name, NULL);
        return;
    }
    json_begin_object(json, name);
    json_put_string(json, "FullyQualifiedErrorId", cau_word_reason(why));
    json_put_string(json, "Message",
                    cau_sentence_node(names, node, why, record->service, sentence));
    append_service(json, names, record);
    const char *detail = cau_error_detail(names, node, why);
    if (*detail != '\0') {
        json_put_string(json, "Detail", detail);
    }
    json_end(json);
}

static void append_conditions(struct json_writer *json, uint32_t conditions)
{
    json_begin_array(json, "Conditions");
    for (uint32_t i = 0; i < cau_words_condition.count; i++) {
        if (conditions & 1u << i) {
            json_put_string(json, NULL, cau_word(&cau_words_condition, i));
        }
    }
    json_end(json);
}

static void say_node_status(struct json_writer *json, const struct cau_record *record,
                            const struct cau_names *names)
{
    json_put_string(json, "Node", cau_name_node(names, record->node));
    json_put_string(json, "Status", cau_word_node_state(record->state));
    json_put_int(json, "Attempt", record->attempt);
    if (record->why != CAU_WHY_NONE) {
        json_put_string(json, "Reason", cau_word_reason(record->why));
    }
    if (record->conditions != 0) {
        append_conditions(json, record->conditions);
    }
    if (record->type == CAU_REC_NODE_FACTS) {
        json_put_string(json, "Standby", cau_word(&cau_words_standby, record->standby));
        json_put_bool(json, "Down", record->down);
    }
    if (record->transient) {
        json_put_bool(json, "Transient", true);
        say_error(json, "Error", names, record);
    } else if (cau_why_has_details(record->why)) {
        char sentence[CAU_SENTENCE_MAX];
        append_service(json, names, record);
        json_put_string(json, "Message", cau_sentence_record(names, record, sentence));
    }
}

static void append_version(struct json_writer *json, const char *key, const char *version)
{
    if (version != NULL) {
        json_put_string(json, key, *version != '\0' ? version : NULL);
    }
}

static void append_package(struct json_writer *json, const struct cau_package_change *change,
                           enum cau_record_type type)
{
    /* A resumed run writes its records again, so earlier ones must not show what staging found. */
    bool is_staged = type == CAU_REC_UPDATE_INSTALL_RESULT && change->staged_advisories != NULL;
    const char *advisories = is_staged ? change->staged_advisories : change->advisories;
    json_put_string(json, "PackageName", change->name);
    append_version(json, "PreviousVersion", change->previous);
    append_version(json, "Version", change->version);
    if (change->security || (advisories != NULL && *advisories != '\0')) {
        json_put_bool(json, "Security", true);
    }
    if (advisories != NULL && type != CAU_REC_UPDATE_STAGING_RESULT) {
        cau_advisories_put(json, advisories);
    }
    if (type != CAU_REC_UPDATE_INFO) {
        return;
    }
    json_put_bool(json, "RebootExpected", change->restart);
    json_put_uint(json, "DownloadSize", change->size);
    if (change->undo_obstacle != NULL) {
        json_put_bool(json, "CanUndo", *change->undo_obstacle == '\0');
        if (*change->undo_obstacle != '\0') {
            json_put_string(json, "UndoObstacle", change->undo_obstacle);
        }
    }
}

static void say_update(struct json_writer *json, const struct cau_record *record,
                       const struct cau_names *names)
{
    const char *name = "", *title = "", *description = "";
    if (names->update != NULL) {
        names->update(names, record->update, &name, &title, &description);
    }
    struct cau_package_change change = {.description = description};
    if (names->package != NULL) {
        names->package(names, record->node, record->update, &change);
    }
    json_put_string(json, "NodeName", cau_name_node(names, record->node));
    if (name[0] != '\0') {
        json_put_string(json, "UpdateId", name);
    } else {
        json_put_raw(json, "UpdateId", "\"0x%" PRIx64 "\"", record->update);
    }
    json_put_string(json, "UpdateTitle", title);
    json_put_string(json, "UpdateDescription", change.description);
    json_put_string(json, "Plugin", cau_name_plugin(names, record->plugin));
    if (change.name != NULL) {
        append_package(json, &change, (enum cau_record_type)record->type);
    }
    if (record->type == CAU_REC_UPDATE_WITHHELD) {
        json_put_string(json, "Reason", cau_word(&cau_words_withheld, record->withheld));
        say_time(json, "Since", record->marked_at);
        return;
    }
    if (record->type == CAU_REC_UPDATE_INFO) {
        if (record->feature_set) {
            json_put_bool(json, "FeatureSet", true);
        }
        return;
    }
    json_put_string(json, "UpdateResultCode", cau_word(&cau_words_outcome, record->outcome));
    json_put_int(json, "ErrorCode", record->error);
    if (record->outcome == CAU_UPDATE_FAILED || record->outcome == CAU_UPDATE_CANCELED) {
        say_cause(json, "ErrorText", names, record->node, record->update);
    }
    if (record->type == CAU_REC_UPDATE_INSTALL_RESULT) {
        json_put_bool(json, "RebootRequired", record->restart_required);
        json_put_bool(json, "LongRebootHint", record->long_restart_hint);
    }
    say_time(json, "UpdateTimestamp", record->at);
}

/* Of the last restart; a soft one that became a full one has succeeded as well [CAU 7.8]. */
static void say_reboot(struct json_writer *json, const struct cau_record *record)
{
    if (record->restarts == 0) {
        json_put_string(json, "NodeRebootResult", NULL);
        return;
    }
    json_begin_object(json, "NodeRebootResult");
    json_put_string(json, "RebootSummaryResult",
                    cau_word_status(record->restarted ? CAU_STATUS_SUCCEEDED : CAU_STATUS_FAILED));
    json_put_string(json, "BootType", cau_word(&cau_words_boot, record->boot));
    json_put_string(json, "SoftBootStatus", cau_word(&cau_words_soft_boot, record->soft));
    json_end(json);
}

static void say_node_result(struct json_writer *json, const struct cau_record *record,
                            const struct cau_names *names)
{
    char buf[32];
    json_put_string(json, "Node", cau_name_node(names, record->node));
    json_put_string(json, "Status", cau_word_status(record->status));
    say_error(json, "ErrorRecordData", names, record);
    json_put_int(json, "NumberOfSucceededUpdates", record->succeeded);
    json_put_int(json, "NumberOfFailedUpdates", record->failed);
    say_time(json, "NodeSuspendedTimestamp", record->suspended_at);
    json_put_string(json, "NodeSuspendedDuration", cau_word_duration(record->suspended_ms, buf));
    json_put_int(json, "Attempts", record->attempt);
    json_put_int(json, "Restarts", record->restarts);
    say_reboot(json, record);
    json_put_bool(json, "RestartPending", record->restart_pending);
    json_put_bool(json, "LeftSuspended", record->left_suspended);
    json_put_bool(json, "DetailsMissing", record->details_missing);
    if (record->revised) {
        json_put_bool(json, "Revised", true);
    }
    if (names->result_members != NULL) {
        cau_text_say(json->out, names->result_members[record->node]);
    }
}

static void append_first_cause(struct json_writer *json, const struct cau_record *record,
                               const struct cau_names *names)
{
    const struct cau_record cause = {
        .node = record->cause_node, .service = record->cause_service, .why = record->cause};
    char message[CAU_SENTENCE_MAX];
    json_begin_object(json, "FirstCause");
    json_put_string(json, "FullyQualifiedErrorId", cau_word_reason(cause.why));
    json_put_string(json, "Message",
                    cau_sentence_node(names, cause.node, cause.why, cause.service, message));
    if (cause.node != CAU_NO_NODE) {
        json_put_string(json, "Node", cau_name_node(names, cause.node));
    }
    append_service(json, names, &cause);
    json_end(json);
}

static void say_cluster_result(struct json_writer *json, const struct cau_record *record,
                               const struct cau_names *names)
{
    char buf[32];
    say_guid(json, "RunId", record->run);
    json_put_string(json, "ClusterName", names->cluster);
    json_put_string(json, "Status", cau_word_status(record->status));
    say_time(json, "StartTimestamp", record->run_start);
    json_put_string(json, "RunDuration", cau_word_duration(record->run_ms, buf));
    say_error(json, "ErrorRecordData", names, record);
    if (record->cause != CAU_WHY_NONE) {
        append_first_cause(json, record, names);
    }
    json_begin_array(json, "Notes");
    for (uint32_t i = 0; i < cau_words_note.count; i++) {
        if (record->notes & 1u << i) {
            json_begin_object(json, NULL);
            json_put_string(json, "Id", cau_word(&cau_words_note, i));
            json_put_string(json, "Message", cau_sentence_note(1u << i));
            json_end(json);
        }
    }
    json_end(json);
}

static void say_record(struct json_writer *json, const struct cau_record *record,
                       const struct cau_names *names)
{
    switch ((enum cau_record_type)record->type) {
    case CAU_REC_ACTIVITY_ID_MAP:
        say_guid(json, "RunId", record->run);
        say_guid(json, "OrchestratorGuid", record->orchestrator);
        json_put_uint(json, "Epoch", record->epoch);
        break;
    case CAU_REC_CLUSTER_RESULT:
        say_cluster_result(json, record, names);
        break;
    case CAU_REC_NODE_RESULT:
        say_node_result(json, record, names);
        break;
    case CAU_REC_NODE_STATUS:
    case CAU_REC_NODE_FACTS:
        say_node_status(json, record, names);
        break;
    case CAU_REC_UPDATE_INFO:
    case CAU_REC_UPDATE_WITHHELD:
    case CAU_REC_UPDATE_STAGING_RESULT:
    case CAU_REC_UPDATE_INSTALL_RESULT:
        say_update(json, record, names);
        break;
    case CAU_REC_TYPES:
        break;
    }
}

int cau_record_write(struct cau_sink *sink, const struct cau_record *record,
                     const struct cau_names *names)
{
    CAU_TEXT(text);
    struct json_writer json = {.out = &text, .layout = JSON_COMPACT};
    json_begin_object(&json, NULL);
    uint8_t type = record->type == CAU_REC_NODE_FACTS ? CAU_REC_NODE_STATUS : record->type;
    json_put_string(&json, "Type", cau_word(&cau_words_record, type));
    if (record->type != CAU_REC_UPDATE_STAGING_RESULT &&
        record->type != CAU_REC_UPDATE_INSTALL_RESULT) {
        say_time(&json, "Timestamp", record->at);
    }
    say_record(&json, record, names);
    json_end(&json);
    cau_text_say(&text, "\n");
    return sink->write(sink, text.data, text.size);
}
