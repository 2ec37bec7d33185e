#include "core/driver/report/summary.h"

#include "core/driver/report/downtime_summary.h"
#include "core/driver/report/left_out.h"
#include "core/driver/words.h"
#include "core/util/owned.h"

#include <cjson/cJSON.h>
#include <errno.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#define OMISSIONS_LISTED 20

static const char *text_of(const cJSON *object, const char *name)
{
    const char *text = cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(object, name));
    return text != NULL ? text : "-";
}

static int number_of(const cJSON *object, const char *name)
{
    const cJSON *item = cJSON_GetObjectItemCaseSensitive(object, name);
    return cJSON_IsNumber(item) ? item->valueint : 0;
}

static const char *error_of(const cJSON *object, const char *what)
{
    const cJSON *error = cJSON_GetObjectItemCaseSensitive(object, "ErrorRecordData");
    return cJSON_IsObject(error) ? text_of(error, what) : "";
}

static int width_of(const cJSON *nodes)
{
    size_t width = 4;
    const cJSON *node;
    cJSON_ArrayForEach(node, nodes)
    {
        size_t length = strlen(text_of(node, "Node"));
        width = length > width ? length : width;
    }
    return (int)width;
}

/* A service may fail on a node after that node's result, which then does not mention it. */
static const cJSON *service_failure_of(const cJSON *node)
{
    const cJSON *error;
    cJSON_ArrayForEach(error, cJSON_GetObjectItemCaseSensitive(node, "TransientInstallErrors"))
    {
        if (strcmp(text_of(error, "FullyQualifiedErrorId"),
                   cau_word_reason(CAU_WHY_SERVICE_FAILED)) == 0) {
            return error;
        }
    }
    return NULL;
}

static void print_node(FILE *file, const cJSON *node, int width)
{
    const char *error = error_of(node, "FullyQualifiedErrorId");
    if (*error == '\0' && service_failure_of(node) != NULL) {
        error = cau_word_reason(CAU_WHY_SERVICE_FAILED);
    }
    bool left = cJSON_IsTrue(cJSON_GetObjectItemCaseSensitive(node, "LeftSuspended"));
    bool owed = cJSON_IsTrue(cJSON_GetObjectItemCaseSensitive(node, "RestartPending"));
    fprintf(file, "%-*s  %-15s  %8d  %8d  %4d  %6d  %-12s", width, text_of(node, "Node"),
            text_of(node, "Status"), number_of(node, "Attempts"), number_of(node, "Restarts"),
            number_of(node, "NumberOfSucceededUpdates"), number_of(node, "NumberOfFailedUpdates"),
            text_of(node, "NodeSuspendedDuration"));
    fprintf(file, "%s%s%s%s%s\n", *error != '\0' ? "  " : "", error,
            owed ? "  (still has to restart)" : "", left ? "  (left out of service)" : "",
            cJSON_IsFalse(cJSON_GetObjectItem(node, "TrialBoot")) ? "  (no trial boot)" : "");
}

/* What the name of its error does not tell, or NULL. */
static const char *particulars_of(const cJSON *node)
{
    if (cJSON_HasObjectItem(cJSON_GetObjectItem(node, "ErrorRecordData"), "Detail")) {
        return error_of(node, "Detail");
    }
    int why = cau_word_value(&cau_words_reason, error_of(node, "FullyQualifiedErrorId"));
    bool names_roles =
        why == CAU_WHY_SUSPEND_NOT_BEGUN || (why > 0 && cau_why_names_service((uint8_t)why));
    return names_roles ? error_of(node, "Message") : NULL;
}

static void print_status(FILE *file, const cJSON *cluster)
{
    CAU_AT_END(cau_left_out_clear) struct cau_left_out left_out;
    CAU_TEXT(lines);
    cau_left_out_read(&left_out, cJSON_GetObjectItemCaseSensitive(cluster, "NodeResults"));
    cau_left_out_append(&lines, &left_out, OMISSIONS_LISTED);
    fprintf(file, "Cluster   %s\nRun       %s\nStatus    %s%s\n", text_of(cluster, "ClusterName"),
            text_of(cluster, "RunId"), text_of(cluster, "Status"),
            left_out.count > 0 ? ", with omissions" : "");
    if (*error_of(cluster, "FullyQualifiedErrorId") != '\0') {
        fprintf(file, "Because   %s: %s\n", error_of(cluster, "FullyQualifiedErrorId"),
                error_of(cluster, "Message"));
    }
    fputs(lines.data, file);
}

int cau_summary_print(FILE *file, const char *report)
{
    cJSON *root = cJSON_Parse(report);
    const cJSON *cluster = cJSON_GetObjectItemCaseSensitive(root, "ClusterResult");
    if (!cJSON_IsObject(cluster)) {
        cJSON_Delete(root);
        return -EINVAL;
    }
    const cJSON *nodes = cJSON_GetObjectItemCaseSensitive(cluster, "NodeResults");
    int width = width_of(nodes);
    CAU_AT_END(cau_downtime_clear) struct cau_downtime downtime;
    cau_downtime_read(&downtime, cluster);
    print_status(file, cluster);
    if (downtime.unexpected > 0) {
        CAU_OWNED char *warning = cau_downtime_warning(downtime.services, downtime.unexpected - 1);
        fprintf(file, "WARNING   %s\n", warning);
    }
    const cJSON *note, *notes = cJSON_GetObjectItemCaseSensitive(cluster, "Notes");
    const char *lost = cau_word_note(CAU_NOTE_QUORUM_LOST);
    cJSON_ArrayForEach(note, notes)
    {
        if (strcmp(text_of(note, "Id"), lost) == 0) {
            fprintf(file, "Quorum    %s\n", text_of(note, "Message"));
        }
    }
    fprintf(file, "Started   %s\nDuration  %s\n", text_of(cluster, "StartTimestamp"),
            text_of(cluster, "RunDuration"));
    cJSON_ArrayForEach(note, notes)
    {
        if (strcmp(text_of(note, "Id"), lost) != 0) {
            fprintf(file, "Note      %s\n", text_of(note, "Message"));
        }
    }
    if (cJSON_GetArraySize(nodes) > 0) {
        fprintf(file, "\n%-*s  %-15s  %8s  %8s  %4s  %6s  %-12s  %s\n", width, "Node", "Status",
                "Attempts", "Restarts", "OK", "Failed", "Suspended", "Error");
    }
    const cJSON *node;
    cJSON_ArrayForEach(node, nodes)
    {
        print_node(file, node, width);
    }
    const char *before = "\n";
    cJSON_ArrayForEach(node, nodes)
    {
        const cJSON *failure = service_failure_of(node);
        const char *more = particulars_of(node);
        if (failure != NULL && (more == NULL || strcmp(more, text_of(failure, "Message")) != 0)) {
            fprintf(file, "%s%s: %s\n", before, text_of(node, "Node"), text_of(failure, "Message"));
            before = "";
        }
        if (more != NULL) {
            fprintf(file, "%s%s: %s\n", before, text_of(node, "Node"), more);
            before = "";
        }
    }
    cau_downtime_print(file, &downtime);
    cJSON_Delete(root);
    return 0;
}

void cau_summary_short(FILE *file, const char *report)
{
    cJSON *root = cJSON_Parse(report);
    const cJSON *node, *cluster = cJSON_GetObjectItemCaseSensitive(root, "ClusterResult");
    const cJSON *nodes = cJSON_GetObjectItemCaseSensitive(cluster, "NodeResults");
    const char *duration = text_of(cluster, "RunDuration");
    bool any = false;
    fprintf(file, "%s after %.*s. Nodes:", text_of(cluster, "Status"), (int)strcspn(duration, "."),
            duration);
    for (int status = CAU_STATUS_SUCCEEDED; status <= CAU_STATUS_CANCELED; status++) {
        const char *word = cau_word_status((uint8_t)status);
        int count = 0;
        cJSON_ArrayForEach(node, nodes)
        {
            count += strcmp(text_of(node, "Status"), word) == 0;
        }
        if (count > 0) {
            fprintf(file, "%s %d %s", any ? "," : "", count, word);
            any = true;
        }
    }
    CAU_AT_END(cau_downtime_clear) struct cau_downtime downtime;
    cau_downtime_read(&downtime, cluster);
    if (downtime.unexpected > 0) {
        fprintf(file, ". WARNING: unexpected downtime of %zu service%s", downtime.unexpected,
                downtime.unexpected == 1 ? "" : "s");
    }
    fputs(".\n", file);
    cJSON_Delete(root);
}

/* ---- WhatIf ---- */

static bool is_record(const cJSON *record, const char *type)
{
    return strcmp(text_of(record, "Type"), type) == 0;
}

/* One that is taken in its turn: the updates it was offered, all of them after its line. */
static void print_taken(FILE *file, const cJSON *records, const char *node, const char *remark)
{
    const cJSON *record;
    bool any = false;
    cJSON_ArrayForEach(record, records)
    {
        any = any ||
              (is_record(record, "UpdateInfo") && strcmp(text_of(record, "NodeName"), node) == 0);
    }
    fprintf(file, "%s %s", node, any ? "is updated" : "restarts");
    if (*remark != '\0') {
        fprintf(file, " (%s)", remark);
    }
    fputs(any ? ":\n" : *remark != '\0' ? "\n" : ": an earlier update requires it\n", file);
    cJSON_ArrayForEach(record, records)
    {
        if (is_record(record, "UpdateInfo") && strcmp(text_of(record, "NodeName"), node) == 0) {
            fprintf(file, "      %s\n", text_of(record, "UpdateId"));
        }
    }
}

static void print_planned(FILE *file, const cJSON *records)
{
    const cJSON *record;
    int place = 0;
    fputs("\nWhat would be done, in this order:\n", file);
    cJSON_ArrayForEach(record, records)
    {
        if (!is_record(record, "NodeResult")) {
            continue;
        }
        const char *error = error_of(record, "FullyQualifiedErrorId");
        const char *message = error_of(record, "Message");
        if (strcmp(error, "WhatIf") == 0) {
            bool plain = strcmp(message, cau_sentence_reason(CAU_WHY_WHAT_IF)) == 0;
            fprintf(file, "  %2d  ", ++place);
            print_taken(file, records, text_of(record, "Node"), plain ? "" : message);
        } else {
            fprintf(file, "   -  %s %s%s\n", text_of(record, "Node"),
                    *error == '\0' ? "has no updates" : "is not updated: ", message);
        }
    }
}

void cau_summary_what_if(FILE *file, const char *records)
{
    cJSON *all = cJSON_CreateArray();
    for (const char *line = records; all != NULL && *line != '\0';) {
        size_t size = strcspn(line, "\n");
        cJSON *record = cJSON_ParseWithLength(line, size);
        if (record != NULL && !cJSON_AddItemToArray(all, record)) {
            cJSON_Delete(record);
        }
        line += size + (line[size] == '\n');
    }
    if (all != NULL) {
        print_planned(file, all);
    }
    cJSON_Delete(all);
}

uint8_t cau_summary_node(const char *report, const char *name)
{
    static const uint8_t statuses[] = {CAU_STATUS_SUCCEEDED, CAU_STATUS_PARTIALLY_FAILED,
                                       CAU_STATUS_FAILED, CAU_STATUS_CANCELED};
    uint8_t found = CAU_STATUS_NONE;
    cJSON *root = cJSON_Parse(report);
    const cJSON *cluster = cJSON_GetObjectItemCaseSensitive(root, "ClusterResult");
    const cJSON *node;
    cJSON_ArrayForEach(node, cJSON_GetObjectItemCaseSensitive(cluster, "NodeResults"))
    {
        if (strcmp(text_of(node, "Node"), name) != 0) {
            continue;
        }
        for (size_t i = 0; i < sizeof statuses; i++) {
            if (strcmp(text_of(node, "Status"), cau_word_status(statuses[i])) == 0) {
                found = statuses[i];
            }
        }
    }
    cJSON_Delete(root);
    return found;
}

/* ---- which nodes failed: for a run that is only about them ---- */

static bool has_failed(const cJSON *node)
{
    const char *status = text_of(node, "Status");
    return strcmp(status, "Failed") == 0 || strcmp(status, "PartiallyFailed") == 0;
}

int cau_report_failed(const char *report, char ***ret_names, uint32_t *ret_count)
{
    cJSON *root = cJSON_Parse(report);
    const cJSON *cluster = cJSON_GetObjectItemCaseSensitive(root, "ClusterResult"), *node;
    const cJSON *nodes = cJSON_GetObjectItemCaseSensitive(cluster, "NodeResults");
    int rc = cJSON_IsArray(nodes) ? 0 : -EINVAL;
    char **names = rc == 0 ? xcalloc((size_t)cJSON_GetArraySize(nodes) + 1, sizeof *names) : NULL;
    uint32_t count = 0;
    rc = rc == 0 && names == NULL ? -ENOMEM : rc;
    cJSON_ArrayForEach(node, nodes)
    {
        const char *name = cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(node, "Node"));
        if (rc == 0 && name != NULL && has_failed(node)) {
            names[count] = xstrdup(name);
            rc = names[count] == NULL ? -ENOMEM : rc;
            count++;
        }
    }
    cJSON_Delete(root);
    if (rc != 0) {
        cau_report_failed_free(names, count);
        return rc;
    }
    *ret_names = names;
    *ret_count = count;
    return 0;
}

void cau_report_failed_free(char **names, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        free(names[i]);
    }
    free(names);
}
