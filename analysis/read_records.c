/* The run's own account: records.ndjson line by line, then what report.json adds. */
#include "analysis/read_json.h"
#include "core/driver/words.h"
#include "core/util/strv.h"

#include <string.h>

static void end_coordinator(struct run *run, int64_t at)
{
    struct cau_lane *lane = &run->coordinator;
    if (lane->count > 0 && lane->spans[lane->count - 1].to_ms == RUN_NO_TIME) {
        lane->spans[lane->count - 1].to_ms = at;
    }
}

/* The node a record is about, or NULL when there is none. */
static struct run_node *node_of(struct reader *reader, const cJSON *object)
{
    const char *name = json_text(reader, object, "Node");
    if (!*name) {
        name = json_text(reader, object, "NodeName");
    }
    const cJSON *node = json_get(object, "Node");
    if (cJSON_IsObject(node)) {
        name = json_text(reader, node, "NodeName");
    }
    return *name ? reader_node(reader, name) : NULL;
}

static int missing_node(struct reader *reader)
{
    return reader_fail(reader, "records.ndjson: a record about a node must have \"Node\"");
}

/* The error in a record's member: a word in *ret_word, a sentence in *ret_why, with what the node
 * itself said of it. Returns the same sentence without the reason's hint. */
static const char *error_of(struct reader *reader, const cJSON *object, const char *name,
                            const char **ret_word, const char **ret_why)
{
    const cJSON *data = json_get(object, name);
    const char *why = json_text(reader, data, "Message");
    *ret_word = json_text(reader, data, "FullyQualifiedErrorId");
    *ret_why = *why ? why : reader_reason(*ret_word);
    const char *detail = json_redacted(reader, cJSON_GetObjectItem(data, "Detail"));
    const char *event = run_memory_textf(reader->run->memory, "%.*s",
                                         cau_event_length(*ret_word, *ret_why), *ret_why);
    if (*detail && !reader->watching) {
        *ret_why = run_memory_textf(reader->run->memory, "%s: %s", *ret_why, detail);
        event = run_memory_textf(reader->run->memory, "%s: %s", event, detail);
    }
    return event;
}

/* Marks something that the run did, in the lane of a node. */
static void mark_node(struct reader *reader, const struct run_node *node, int64_t at,
                      const char *label)
{
    struct run_mark *mark = reader_mark(reader, at);
    mark->kind = RUN_MARK_RUN;
    mark->node = (uint32_t)(node - reader->run->nodes);
    mark->who = node->name;
    mark->label = label;
}

/* Counts attempts, and marks where a further one began. */
static void attempt_see(struct reader *reader, struct run_node *node, uint32_t attempt, int64_t at)
{
    if (attempt > node->attempts && attempt > 1) {
        mark_node(reader, node, at, run_memory_textf(reader->run->memory, "attempt %u", attempt));
    }
    node->attempts = attempt > node->attempts ? attempt : node->attempts;
}

static bool is_reason(const char *word, enum cau_reason why)
{
    return strcmp(word, cau_word_reason((uint8_t)why)) == 0;
}

/* A wait has a Reason, a failed attempt an Error. */
static int take_status(struct reader *reader, const cJSON *object, int64_t at)
{
    struct run_node *node = node_of(reader, object);
    struct cau_record record;
    if (!node) {
        return missing_node(reader);
    }
    if (!cau_lane_parse(object, &record) || record.conditions != 0) {
        return 0;
    }
    if (cau_record_is_notice(&record)) {
        mark_node(reader, node, at,
                  record.why == CAU_WHY_WARN_AFTER ? "warn_after is over" : "new feature set");
        return 0;
    }
    struct cau_span texts = {.state = json_text(reader, object, "Status"),
                             .reason = json_text(reader, object, "Reason"),
                             .why = json_text(reader, object, "Message")};
    texts.why = *texts.why ? texts.why : reader_reason(texts.reason);
    struct run_error error = {.at_ms = at, .attempt = record.attempt, .state = texts.state};
    error.event = error_of(reader, object, "Error", &error.reason, &error.why);
    if (*error.reason) {
        *RUN_APPEND(reader->run->memory, node->errors, node->error_count) = error;
    }
    if (is_reason(error.reason, CAU_WHY_SERVICE_FAILED)) {
        node->service_failure = error.event;
    }
    if (*error.reason && strcmp(error.reason, texts.reason) == 0) {
        texts.why = error.why; /* it has this node's own words */
    }
    bool restarted = node->lane.now.phase == RUN_PHASE_RESTART;
    cau_lane_add(&node->lane, &record, &texts);
    node->restarts += !restarted && node->lane.now.phase == RUN_PHASE_RESTART;
    if (record.type == CAU_REC_NODE_STATUS) {
        attempt_see(reader, node, record.attempt, at);
    }
    return 0;
}

/* Numbers and flags of a NodeResult, wherever it stands: records.ndjson or report.json. */
static void take_result_fields(struct reader *reader, const cJSON *object, struct run_node *node)
{
    node->status = json_text(reader, object, "Status");
    node->event = error_of(reader, object, "ErrorRecordData", &node->reason, &node->why);
    const char *canceled = cau_sentence_canceled(node->status, node->reason);
    node->why = canceled != NULL ? canceled : node->why;
    node->event = canceled != NULL ? canceled : node->event;
    node->attempts = (uint32_t)json_get_int(object, "Attempts", node->attempts);
    node->restarts = (uint32_t)json_get_int(object, "Restarts", node->restarts);
    node->succeeded = (uint32_t)json_get_int(object, "NumberOfSucceededUpdates", node->succeeded);
    node->failed = (uint32_t)json_get_int(object, "NumberOfFailedUpdates", node->failed);
    int64_t suspended = 0;
    if (cau_parse_duration(json_text(reader, object, "NodeSuspendedDuration"), &suspended)) {
        node->suspended_ms = suspended;
    }
    const cJSON *reboot = json_get(object, "NodeRebootResult");
    node->rebooted = json_text(reader, reboot, "RebootSummaryResult");
    node->boot = json_text(reader, reboot, "BootType");
    node->soft = json_text(reader, reboot, "SoftBootStatus");
    reader_left_out(reader, object, node);
    node->excluded = is_reason(node->reason, CAU_WHY_EXCLUDED);
    node->restart_pending = json_get_bool(object, "RestartPending");
    node->left_suspended = json_get_bool(object, "LeftSuspended");
    node->details_missing = json_get_bool(object, "DetailsMissing");
}

static int take_node_result(struct reader *reader, const cJSON *object, int64_t at)
{
    struct run_node *node = node_of(reader, object);
    if (!node) {
        return missing_node(reader);
    }
    struct cau_record record;
    if (cau_lane_parse(object, &record)) {
        cau_lane_add(&node->lane, &record, NULL);
    }
    bool bare = json_get_bool(object, "DetailsMissing");
    if (bare && node->ended_ms != RUN_NO_TIME) {
        return 0; /* a successor repeats what the predecessor's records say better */
    }
    if (node->ended_ms == RUN_NO_TIME || !json_get_bool(object, "Revised")) {
        node->ended_ms = at;
    }
    take_result_fields(reader, object, node);
    return 0;
}

static const char *read_version(struct reader *reader, const cJSON *object, const char *key)
{
    return cJSON_IsNull(json_get(object, key)) ? "none" : json_text(reader, object, key);
}

/* The node's update of that id, made when it is new. */
static struct run_update *update_of(struct reader *reader, struct run_node *node,
                                    const cJSON *object)
{
    struct run *run = reader->run;
    const char *id = json_text(reader, object, "UpdateId");
    size_t last = 0;
    for (size_t at = node->first_update; at; at = run->updates[at - 1].next) {
        if (strcmp(run->updates[at - 1].id, id) == 0) {
            return &run->updates[at - 1];
        }
        last = at;
    }
    struct run_update *update = RUN_APPEND(run->memory, run->updates, run->update_count);
    *update = (struct run_update){.node = (uint32_t)(node - run->nodes),
                                  .id = id,
                                  .title = json_text(reader, object, "UpdateTitle"),
                                  .description = json_text(reader, object, "UpdateDescription"),
                                  .previous = read_version(reader, object, "PreviousVersion"),
                                  .version = read_version(reader, object, "Version"),
                                  .package = json_text(reader, object, "PackageName"),
                                  .advisories = "",
                                  .staged = "",
                                  .installed = "",
                                  .cause = ""};
    *(last ? &run->updates[last - 1].next : &node->first_update) = run->update_count;
    return update;
}

/* Why it failed, as far as that was heard. */
static void take_cause(struct reader *reader, struct run_update *update, const cJSON *object)
{
    update->cause = json_redacted(reader, cJSON_GetObjectItem(object, "ErrorText"));
    update->log_count = 0;
    JSON_FOR_EACH (line, json_get(object, "ErrorLog")) {
        *RUN_APPEND(reader->run->memory, update->log, update->log_count) =
            json_redacted(reader, line);
    }
}

/* A later record may know more, because apt has the changelog only after the download. */
static void read_advisories(struct reader *reader, struct run_update *update, const cJSON *object)
{
    static const char *const keys[] = {"Advisories", "Cves"};
    CAU_TEXT(ids);
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        JSON_FOR_EACH (id, json_get_array(object, keys[i])) {
            cau_text_item(&ids, " ", "%s", cJSON_IsString(id) ? id->valuestring : "");
        }
    }
    update->security |= json_get_bool(object, "Security");
    if (ids.size > 0) {
        update->advisories = run_memory_text(reader->run->memory, ids.data);
    }
}

/* The last result counts; how often it was tried is counted beside it. */
static int take_update(struct reader *reader, const cJSON *object, int64_t at)
{
    struct run_node *node = node_of(reader, object);
    if (!node) {
        return missing_node(reader);
    }
    struct run_update *update = update_of(reader, node, object);
    const char *type = json_text(reader, object, "Type");
    const char *result = json_text(reader, object, "UpdateResultCode");
    update->at_ms = at;
    read_advisories(reader, update, object);
    if (strcmp(type, cau_word(&cau_words_record, CAU_REC_UPDATE_INFO)) == 0) {
        return 0;
    }
    update->error = json_get_int(object, "ErrorCode", 0);
    take_cause(reader, update, object);
    if (strcmp(type, cau_word(&cau_words_record, CAU_REC_UPDATE_STAGING_RESULT)) == 0) {
        update->staged = result;
        return 0;
    }
    update->installed = result;
    update->installs++;
    update->restart = update->restart || json_get_bool(object, "RebootRequired");
    return 0;
}

static bool has_rested(const struct run *run)
{
    for (size_t i = 0; i < run->node_count; i++) {
        uint8_t why = run->nodes[i].lane.why;
        if (why == CAU_WHY_WINDOW_CLOSED || why == CAU_WHY_HAND_OVER) {
            return true;
        }
    }
    return false;
}

/* A coordinator says under which ids it drives the run: the first one, and each that takes over. */
static int take_identity(struct reader *reader, const cJSON *object, int64_t at)
{
    struct run *run = reader->run;
    bool first = run->coordinator.count == 0;
    end_coordinator(run, at);
    run->coordinator_seen_ms = run_memory_grow(run->memory, run->coordinator_seen_ms,
                                               run->coordinator.count, sizeof(int64_t));
    *ARRAY_APPEND(run->coordinator.spans, run->coordinator.count) =
        (struct cau_span){.from_ms = at,
                          .to_ms = RUN_NO_TIME,
                          .state = "",
                          .reason = "",
                          .why = "",
                          .attempt = (uint32_t)json_get_int(object, "Epoch", 0),
                          .phase = RUN_PHASE_DRIVE};
    if (!*run->run_id) {
        run->run_id = json_text(reader, object, "RunId");
    }
    if (!first) {
        struct run_mark *mark = reader_mark(reader, at);
        mark->coordinator = true;
        mark->kind = RUN_MARK_RUN;
        mark->label = has_rested(run) ? "continues" : "takes over";
        mark->who = json_text(reader, object, "OrchestratorGuid");
    }
    return 0;
}

static void note_add(struct reader *reader, const char *text)
{
    *RUN_APPEND(reader->run->memory, reader->run->notes, reader->run->note_count) = text;
}

static void take_notes(struct reader *reader, const cJSON *notes)
{
    reader->run->note_count = 0;
    JSON_FOR_EACH (note, notes) {
        const char *text = json_text(reader, note, "Message");
        if (strcmp(json_text(reader, note, "Id"), cau_word_note(CAU_NOTE_QUORUM_LOST)) == 0) {
            reader->run->quorum_lost = true; /* has a sentence of its own */
            continue;
        }
        reader->run->rollback |=
            streq(json_text(reader, note, "Id"), cau_word_note(CAU_NOTE_ROLLBACK));
        note_add(reader, *text ? text : json_text(reader, note, "Id"));
    }
}

/* What a report of a run under way does not know yet is null, and leaves the records' word. */
static void take_run_fields(struct reader *reader, const cJSON *object)
{
    struct run *run = reader->run;
    const char *cluster = json_text(reader, object, "ClusterName");
    const char *run_id = json_text(reader, object, "RunId");
    const char *status = json_text(reader, object, "Status");
    run->cluster = *cluster ? cluster : run->cluster;
    run->run_id = *run_id ? run_id : run->run_id;
    int64_t at = 0;
    if (cau_parse_time(json_text(reader, object, "StartTimestamp"), &at)) {
        run->start_ms = at;
        reader_saw(reader, at);
    }
    if (!*status) {
        return;
    }
    run->status = status;
    run->event = error_of(reader, object, "ErrorRecordData", &run->reason, &run->why);
    take_notes(reader, json_get(object, "Notes"));
}

static int take_cluster_result(struct reader *reader, const cJSON *object, int64_t at)
{
    take_run_fields(reader, object);
    end_coordinator(reader->run, at);
    reader->result_utc_ms = at;
    return 0;
}

static int take_record(struct reader *reader, const cJSON *object)
{
    static int (*const takers[CAU_REC_TYPES])(struct reader *, const cJSON *, int64_t) = {
        [CAU_REC_ACTIVITY_ID_MAP] = take_identity,
        [CAU_REC_CLUSTER_RESULT] = take_cluster_result,
        [CAU_REC_NODE_RESULT] = take_node_result,
        [CAU_REC_NODE_STATUS] = take_status,
        [CAU_REC_UPDATE_INFO] = take_update,
        [CAU_REC_UPDATE_STAGING_RESULT] = take_update,
        [CAU_REC_UPDATE_INSTALL_RESULT] = take_update,
    };
    const char *type = json_text(reader, object, "Type");
    const char *stamp = json_text(reader, object, "Timestamp");
    int64_t at = 0;
    int which = cau_word_value(&cau_words_record, type);
    if (which < 0 || !takers[which]) {
        return 0; /* a later version may know more types */
    }
    if (!*stamp) {
        stamp = json_text(reader, object, "UpdateTimestamp");
    }
    if (!cau_parse_time(stamp, &at)) {
        return reader_fail(
            reader,
            "records.ndjson: Timestamp of a %s must be like 2030-01-01T00:00:00.000Z, is \"%s\"",
            type, stamp);
    }
    reader_saw(reader, at);
    reader_silence(reader, at);
    int error = takers[which](reader, object, at);
    if (!error && reader->run->coordinator.count) {
        reader->run->coordinator_seen_ms[reader->run->coordinator.count - 1] = at;
    }
    return error;
}

int reader_records(struct reader *reader)
{
    int error = json_lines(reader, "earlier.ndjson", true, take_record);
    return error ? error : json_lines(reader, "records.ndjson", false, take_record);
}

int reader_report(struct reader *reader)
{
    JSON_OWNED *report = NULL;
    int error = json_file(reader, "report.json", &report);
    if (!report) {
        return error;
    }
    const cJSON *result = json_get(report, "ClusterResult");
    if (!cJSON_IsObject(result)) {
        result = report;
    }
    bool cut = *reader->run->status == '\0'; /* the records do not come to the end */
    take_run_fields(reader, result);
    if (cut && *reader->run->status) {
        reader->run->incomplete =
            "records.ndjson ends before the run does; later events are not shown";
        note_add(reader, reader->run->incomplete);
    }
    JSON_FOR_EACH (node, json_get(result, "NodeResults")) {
        struct run_node *known = node_of(reader, node);
        if (known && *json_text(reader, node, "Status")) {
            take_result_fields(reader, node, known);
        }
    }
    reader_services(reader, result);
    const cJSON *parameters = json_get(result, "RunParameters");
    if (cJSON_IsObject(parameters)) {
        reader->run->parameters = (struct run_facts){0};
        json_facts(reader, parameters, &reader->run->parameters);
    }
    return 0;
}
