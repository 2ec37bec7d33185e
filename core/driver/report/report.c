/* The report: the fold of a run's records into one object that a person or a script can read whole.
 *
 *     {"ClusterResult": {RunId, ClusterName, Status, StartTimestamp, RunDuration, ErrorRecordData,
 *         [FirstCause,] [the members of findings.h,]
 *         "Notes": [{Id, Message}], [NodesWithOmissions,] "Services": [see downtime.h],
 *         ["Risks": [see risks.h],]
 *         "NodeResults": [{Node, Status, ErrorRecordData, NumberOfSucceededUpdates, ...,
 *             [Revised, Conditions,] [LeftOut, TrialBoot, TrialBootDetail: see left_out.h,]
 *             [RemovedPackages, PlannedRemovals, UndoObstacle, ApprovedDigest, PartialScan,]
 *             [EditedFiles, OldKernels, ReleaseChange, CollationChange,]
 *             ["Withheld": [{UpdateId, Reason, Since, ...}: what its last scan has withheld],]
 *             "InstallResults": [...], "TransientInstallErrors": [...],
 *             "TimingBreakdownUTC": [{State, Timestamp}]}]}}
 *
 * Nodes stand in the order in which the records name them first. InstallResults holds the last
 * result of each update on the node; a failure that was tried again is among the
 * TransientInstallErrors, as are the errors of attempts that were repeated. Where a run was taken
 * over, the details of the predecessor's records win over a successor's result that lacks them.
 * A revised result replaces the status and the error in any case. Conditions are those of the
 * closing look, or else the last known ones. */
#define _GNU_SOURCE 1 /* tdestroy */

#include "core/driver/report/report.h"

#include "core/driver/report/downtime_fold.h"
#include "core/driver/report/json_tree.h"
#include "core/driver/report/risks.h"
#include "core/driver/times.h"
#include "core/util/json.h"
#include "core/util/strv.h"

#include <errno.h>
#include <inttypes.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>

/* One node's part, put together while the records go by. */
struct node {
    const char *name; /* its own */
    cJSON *result;
    cJSON *noted;    /* the last noted_members of any of its results */
    cJSON *offered;  /* by update: the PreviousVersion of its first offer */
    cJSON *withheld; /* by update */
    cJSON *installs, *errors, *timing;
    cJSON *facts;      /* its last record of standby and membership, or NULL */
    cJSON *closing;    /* its record of the closing look, or NULL */
    const char *state; /* last of `timing` */
};

struct fold {
    struct node **nodes;
    size_t node_count;
    void *tree; /* the same nodes by name */
    cJSON *cluster;
    cJSON *activity;                     /* the last one */
    const char *services, *forecast;     /* or NULL */
    const struct cau_findings *findings; /* or NULL */
    struct cau_course course;            /* only with services */
    bool withholds;                      /* some record does */
    char *why;
};

static bool fail(struct fold *fold, const char *what, const char *detail)
{
    fold->why = xasprintf("%s%.130s", what, detail);
    return false;
}

static int by_name(const void *a, const void *b)
{
    return strcmp(((const struct node *)a)->name, ((const struct node *)b)->name);
}

static void node_free(void *data)
{
    struct node *node = data;
    cJSON_Delete(node->result);
    cJSON_Delete(node->facts);
    cJSON_Delete(node->closing);
    cJSON_Delete(node->noted);
    cJSON_Delete(node->offered);
    cJSON_Delete(node->withheld);
    cJSON_Delete(node->installs);
    cJSON_Delete(node->errors);
    cJSON_Delete(node->timing);
    free((char *)node->name);
    free(node);
}

/* The string member `name` of a record, or NULL with the failure kept. */
static const char *string_of(struct fold *fold, const cJSON *record, const char *name)
{
    const char *value = json_get_string(record, name, NULL);
    if (value == NULL) {
        fail(fold, name, ": must be a string");
    }
    return value;
}

/* The node that a record's member `name` speaks of, new when it is the first time. */
static struct node *node_of(struct fold *fold, const cJSON *record, const char *name)
{
    const char *value = string_of(fold, record, name);
    if (value == NULL) {
        return NULL;
    }
    struct node key = {.name = value};
    struct node **found = tfind(&key, &fold->tree, by_name);
    if (found != NULL) {
        return *found;
    }
    struct node *node = xmalloc(sizeof(*node));
    *node = (struct node){.name = xstrdup(value),
                          .noted = cJSON_CreateObject(),
                          .offered = cJSON_CreateObject(),
                          .installs = xcheck(cJSON_CreateArray()),
                          .errors = cJSON_CreateArray(),
                          .timing = cJSON_CreateArray()};
    if (tsearch(node, &fold->tree, by_name) == NULL) {
        out_of_memory();
    }
    *ARRAY_APPEND(fold->nodes, fold->node_count) = node;
    return node;
}

/* Copies the members of `record` named in `names` to `onto`: null where there is none, or, with a ?
 * before the name, nothing. */
static void copy_members(cJSON *onto, const cJSON *record, const char *const *names)
{
    for (; *names != NULL; names++) {
        bool optional = **names == '?';
        const char *name = *names + optional;
        const cJSON *item = json_get(record, name);
        if (item != NULL || !optional) {
            json_set(onto, name, item != NULL ? cJSON_Duplicate(item, true) : cJSON_CreateNull());
        }
    }
}
#define COPY(onto, record, ...) copy_members(onto, record, (const char *const[]){__VA_ARGS__, NULL})

static void keep_last(cJSON **last, const cJSON *record)
{
    cJSON_Delete(*last);
    *last = xcheck(cJSON_Duplicate(record, true));
}

static bool fold_status(struct fold *fold, const cJSON *record)
{
    struct node *node = node_of(fold, record, "Node");
    const char *state = node == NULL ? NULL : string_of(fold, record, "Status");
    if (state == NULL) {
        return false;
    }
    if (json_get(record, "Conditions") != NULL) {
        keep_last(&node->closing, record);
        return true;
    }
    if (json_get(record, "Standby") != NULL) {
        keep_last(&node->facts, record);
        return true;
    }
    if (!streq(node->state, state)) {
        cJSON *mark = json_append(node->timing, cJSON_CreateObject());
        node->state = json_set(mark, "State", cJSON_CreateString(state))->valuestring;
        COPY(mark, record, "Timestamp");
        if (streq(state, cau_word_node_state(CAU_NODE_SCANNING)) ||
            streq(state, cau_word_node_state(CAU_NODE_RESCANNING))) {
            cJSON_Delete(node->withheld);
            node->withheld = NULL;
        }
    }
    const cJSON *error = json_get(record, "Error");
    if (error != NULL) {
        cJSON *copy = json_append(node->errors, cJSON_CreateObject());
        COPY(copy, error, "FullyQualifiedErrorId", "Message", "?Service", "?Detail");
        COPY(copy, record, "Attempt", "Timestamp");
    }
    return true;
}

static cJSON *find_install(const struct node *node, const char *update)
{
    cJSON *item = node->installs->child;
    while (item != NULL && !streq(json_get_string(item, "UpdateId", NULL), update)) {
        item = item->next;
    }
    return item;
}

/* A result that a later one replaces: told as an error when it was one. */
static void supersede(struct node *node, cJSON *old)
{
    if (streq(json_get_string(old, "UpdateResultCode", NULL), "Failed")) {
        cJSON *error = json_append(node->errors, cJSON_CreateObject());
        json_set_string(error, "FullyQualifiedErrorId", cau_word_reason(CAU_WHY_UPDATE_FAILED));
        json_set_string(error, "Message", "this update failed and was retried");
        COPY(error, old, "UpdateId", "ErrorCode", "?ErrorText", "?ErrorLog", "UpdateTimestamp");
    }
    cJSON_Delete(cJSON_DetachItemViaPointer(node->installs, old));
}

/* A successor that repairs an interrupted installation no longer sees the old version. */
static bool fold_offer(struct fold *fold, const cJSON *record)
{
    if (json_get(record, "PreviousVersion") == NULL && !fold->withholds) {
        return true;
    }
    struct node *node = node_of(fold, record, "NodeName");
    const char *update = node == NULL ? NULL : string_of(fold, record, "UpdateId");
    if (update == NULL) {
        return false;
    }
    cJSON_DeleteItemFromObjectCaseSensitive(node->withheld, update);
    if (json_get(node->offered, update) == NULL) {
        COPY(json_set(node->offered, update, cJSON_CreateObject()), record, "?PreviousVersion");
    }
    return true;
}

static bool fold_withheld(struct fold *fold, const cJSON *record)
{
    struct node *node = node_of(fold, record, "NodeName");
    const char *update = node == NULL ? NULL : string_of(fold, record, "UpdateId");
    if (update == NULL) {
        return false;
    }
    fold->withholds = true;
    node->withheld = node->withheld != NULL ? node->withheld : cJSON_CreateObject();
    COPY(json_set(node->withheld, update, cJSON_CreateObject()), record, "UpdateId", "UpdateTitle",
         "Plugin", "?PackageName", "?PreviousVersion", "?Version", "?Security", "Reason", "Since");
    return true;
}

static bool fold_install(struct fold *fold, const cJSON *record)
{
    struct node *node = node_of(fold, record, "NodeName");
    const char *update = node == NULL ? NULL : string_of(fold, record, "UpdateId");
    if (update == NULL) {
        return false;
    }
    cJSON *old = find_install(node, update);
    cJSON *result = json_append(node->installs, cJSON_CreateObject());
    COPY(result, record, "NodeName", "UpdateId", "UpdateTitle", "UpdateDescription", "Plugin",
         "?PackageName", "?PreviousVersion", "?Version", "?Security", "?Advisories", "?Cves",
         "UpdateResultCode", "ErrorCode", "?ErrorText", "?ErrorLog", "RebootRequired",
         "LongRebootHint", "UpdateTimestamp");
    if (old != NULL) {
        supersede(node, old);
    }
    COPY(result, json_get(node->offered, update), "?PreviousVersion");
    return true;
}

/* A successor repeats a result without them. */
static const char *const noted_members[] = {"?LeftOut",
                                            "?TrialBoot",
                                            "?TrialBootDetail",
                                            "?RemovedPackages",
                                            "?PlannedRemovals",
                                            "?UndoObstacle",
                                            "?ApprovedDigest",
                                            "?PartialScan",
                                            "?EditedFiles",
                                            "?OldKernels",
                                            "?ReleaseChange",
                                            "?CollationChange",
                                            NULL};

/* A successor may know of a failure whose revised result was lost with its predecessor. */
static bool overrules(const cJSON *later, const cJSON *earlier)
{
    return json_get_bool(later, "Revised") || (json_get_object(later, "ErrorRecordData") != NULL &&
                                               json_get_object(earlier, "ErrorRecordData") == NULL);
}

static bool fold_node_result(struct fold *fold, cJSON *record)
{
    struct node *node = node_of(fold, record, "Node");
    if (node == NULL) {
        return false;
    }
    copy_members(node->noted, record, noted_members);
    if (node->result == NULL || !json_get_bool(record, "DetailsMissing")) {
        keep_last(&node->result, record);
    } else if (overrules(record, node->result)) {
        COPY(node->result, record, "Status", "ErrorRecordData", "?Revised");
    }
    return true;
}

/* A successor takes its own closing look. */
static void fold_activity(struct fold *fold, const cJSON *record)
{
    keep_last(&fold->activity, record);
    for (size_t i = 0; i < fold->node_count; i++) {
        cJSON_Delete(fold->nodes[i]->closing);
        fold->nodes[i]->closing = NULL;
    }
}

static bool fold_record(struct fold *fold, cJSON *record)
{
    const char *word = string_of(fold, record, "Type");
    int type = word == NULL ? -1 : cau_word_value(&cau_words_record, word);
    if (type < 0) {
        return word == NULL ? false : fail(fold, "Type: unknown record type ", word);
    }
    if (fold->services != NULL) {
        cau_course_add(&fold->course, type, record);
    }
    switch ((enum cau_record_type)type) {
    case CAU_REC_ACTIVITY_ID_MAP:
        fold_activity(fold, record);
        return true;
    case CAU_REC_CLUSTER_RESULT:
        keep_last(&fold->cluster, record);
        return true;
    case CAU_REC_NODE_RESULT:
        return fold_node_result(fold, record);
    case CAU_REC_NODE_STATUS:
        return fold_status(fold, record);
    case CAU_REC_UPDATE_INSTALL_RESULT:
        return fold_install(fold, record);
    case CAU_REC_UPDATE_INFO:
        return fold_offer(fold, record);
    case CAU_REC_UPDATE_WITHHELD:
        return fold_withheld(fold, record);
    case CAU_REC_UPDATE_STAGING_RESULT:
    case CAU_REC_NODE_FACTS:
    case CAU_REC_TYPES:
        return true;
    }
    return true;
}

static bool fold_lines(struct fold *fold, const char *text, const char *end, uint64_t *ret_line)
{
    JSON_OWNED *record = NULL;
    for (*ret_line = 1; json_next_line(&text, end, &record); ++*ret_line) {
        if (!cJSON_IsObject(record)) {
            return fail(fold, "", "must be a JSON object");
        }
        if (!fold_record(fold, record)) {
            return false;
        }
    }
    return true;
}

/* A successor knows only how many updates its predecessor installed; with the predecessor's records
 * before its own nothing is missing. */
static bool details_found(const struct node *node)
{
    return json_get_bool(node->result, "DetailsMissing") &&
           cJSON_GetArraySize(node->installs) >=
               json_get_number(node->result, "NumberOfSucceededUpdates", 0) +
                   json_get_number(node->result, "NumberOfFailedUpdates", 0);
}

static bool has_closing_look(const struct fold *fold)
{
    JSON_FOR_EACH (note, json_get(fold->cluster, "Notes")) {
        if (streq(json_get_string(note, "Id", NULL), cau_word_note(CAU_NOTE_NOT_OBSERVED))) {
            return false;
        }
    }
    return fold->cluster != NULL;
}

static void set_last_known_conditions(cJSON *result, const cJSON *facts)
{
    int standby = cau_word_value(&cau_words_standby, json_get_string(facts, "Standby", ""));
    uint32_t conditions = (json_get_bool(facts, "Down") ? CAU_CONDITION_DOWN : 0u) |
                          (standby == CAU_STANDBY_OURS ? CAU_CONDITION_SUSPENDED : 0u) |
                          (standby == CAU_STANDBY_OTHER ? CAU_CONDITION_STANDBY : 0u);
    cJSON *list = conditions != 0 ? json_set(result, "Conditions", cJSON_CreateArray()) : NULL;
    for (uint32_t i = 0; i < cau_words_condition.count; i++) {
        if (conditions & 1u << i) {
            json_append(list, cJSON_CreateString(cau_word(&cau_words_condition, i)));
        }
    }
}

/* Moves the node's lists into `result`. */
static void finish_node(struct node *node, bool observed, cJSON *result)
{
    json_set_string(result, "Node", node->name);
    COPY(result, node->result, "Status", "ErrorRecordData", "NumberOfSucceededUpdates",
         "NumberOfFailedUpdates", "NodeSuspendedTimestamp", "NodeSuspendedDuration", "Attempts",
         "Restarts", "NodeRebootResult", "RestartPending", "LeftSuspended", "DetailsMissing",
         "?Revised");
    COPY(result, node->closing, "?Conditions");
    if (node->closing == NULL && !observed) {
        set_last_known_conditions(result, node->facts);
    }
    if (details_found(node)) {
        json_set(result, "DetailsMissing", cJSON_CreateFalse());
    }
    copy_members(result, node->noted, noted_members);
    cJSON *withheld =
        json_count(node->withheld) > 0 ? json_set(result, "Withheld", cJSON_CreateArray()) : NULL;
    JSON_FOR_EACH (update, node->withheld) {
        json_append(withheld, cJSON_Duplicate(update, true));
    }
    json_set(result, "InstallResults", node->installs);
    json_set(result, "TransientInstallErrors", node->errors);
    json_set(result, "TimingBreakdownUTC", node->timing);
    node->installs = node->errors = node->timing = NULL;
}

static char *finish(struct fold *fold)
{
    JSON_OWNED *report = cJSON_CreateObject();
    cJSON *cluster = json_set(report, "ClusterResult", cJSON_CreateObject());
    /* of a run in progress only the id is known */
    COPY(cluster, fold->cluster != NULL ? fold->cluster : fold->activity, "RunId");
    COPY(cluster, fold->cluster, "ClusterName", "Status", "StartTimestamp", "RunDuration",
         "ErrorRecordData", "?FirstCause", "Notes");
    if (fold->findings != NULL) {
        cau_msec end = CAU_NEVER;
        cau_parse_time(json_get_string(fold->cluster, "Timestamp", ""), &end);
        cau_findings_fold(cluster, fold->findings, fold->services, end);
    }
    JSON_OWNED *forecast = cJSON_Parse(fold->forecast);
    if (json_get_object(forecast, "Plan") != NULL) {
        COPY(cluster, forecast, "Plan");
    }
    size_t with_omissions = 0;
    for (size_t i = 0; i < fold->node_count; i++) {
        with_omissions += json_count(json_get(fold->nodes[i]->noted, "LeftOut")) > 0;
    }
    if (with_omissions > 0) {
        json_set(cluster, "NodesWithOmissions", cJSON_CreateNumber((double)with_omissions));
    }
    if (fold->services != NULL) {
        cau_risks_fold(cluster, fold->services);
        cau_downtime_fold(cluster, &fold->course, fold->services, fold->forecast);
    }
    cJSON *results = json_set(cluster, "NodeResults", cJSON_CreateArray());
    for (size_t i = 0; i < fold->node_count; i++) {
        finish_node(fold->nodes[i], has_closing_look(fold),
                    json_append(results, cJSON_CreateObject()));
    }
    CAU_OWNED char *text = xcheck(cJSON_Print(report));
    return xasprintf("%s\n", text);
}

int cau_report_fold(const char *records, size_t size, char **ret_report, char **reterr_why)
{
    return cau_report_fold_findings(records, size, NULL, NULL, NULL, ret_report, reterr_why);
}

int cau_report_fold_findings(const char *records, size_t size, const char *services,
                             const char *forecast, const struct cau_findings *findings,
                             char **ret_report, char **reterr_why)
{
    struct fold fold = {.services = services, .forecast = forecast, .findings = findings};
    uint64_t line;
    bool good = fold_lines(&fold, records, records + size, &line);
    *ret_report = good ? finish(&fold) : NULL;
    *reterr_why = good ? NULL : xasprintf("records line %" PRIu64 ": %s", line, fold.why);
    tdestroy(fold.tree, node_free);
    free(fold.nodes);
    free(fold.why);
    cau_course_clear(&fold.course);
    cJSON_Delete(fold.cluster);
    cJSON_Delete(fold.activity);
    return good ? 0 : -EINVAL;
}
