/* See findings.h. */
#include "core/driver/report/findings.h"

#include "core/driver/report/account.h"
#include "core/driver/report/json_tree.h"
#include "core/driver/times.h"
#include "core/driver/words.h"

static void set_strings(cJSON *result, const char *key, const struct strv *strings)
{
    if (strings != NULL && strings->count > 0) {
        json_set(result, key,
                 cJSON_CreateStringArray((const char *const *)strings->list, (int)strings->count));
    }
}

static void set_if_given(cJSON *result, const char *key, const char *value)
{
    if (value != NULL) {
        json_set_string(result, key, value);
    }
}

static void set_if_true(cJSON *result, const char *key, bool value)
{
    if (value) {
        json_set(result, key, cJSON_CreateTrue());
    }
}

static void set_fail_counts(cJSON *result, const struct cau_standing *failures)
{
    if (failures == NULL || failures->fail_count_count == 0) {
        return;
    }
    cJSON *list = json_set(result, "FailCounts", cJSON_CreateArray());
    for (size_t i = 0; i < failures->fail_count_count; i++) {
        cJSON *item = json_append(list, cJSON_CreateObject());
        json_set_string(item, "Service", failures->fail_counts[i].service);
        json_set_string(item, "Node", failures->fail_counts[i].node);
    }
}

static void set_bans(cJSON *result, const struct cau_standing *failures)
{
    if (failures == NULL || failures->ban_count == 0) {
        return;
    }
    cJSON *list = json_set(result, "BannedCopies", cJSON_CreateArray());
    for (size_t i = 0; i < failures->ban_count; i++) {
        const struct cau_banned_copy *ban = &failures->bans[i];
        char since[32];
        cJSON *item = json_append(list, cJSON_CreateObject());
        json_set_string(item, "Service", ban->service);
        json_set_string(item, "Node", ban->node);
        json_set_string(item, "Constraint", ban->constraint);
        json_set_string(item, "OutdatedSince",
                        ban->since != 0 ? cau_word_time(ban->since, since) : NULL);
        json_set(item, "HasPrimary", cJSON_CreateBool(ban->has_primary));
        set_if_true(item, "NeedsRebuild", ban->needs_rebuild);
        set_if_true(item, "LacksLog", ban->lacks_log);
        set_if_true(item, "Promoted", ban->is_promoted);
        if (*ban->start_role != '\0') {
            json_set_string(item, "StartRole", ban->start_role);
        }
    }
}

static void set_database_notes(cJSON *result, const cJSON *nodes)
{
    cJSON *list = NULL;
    JSON_FOR_EACH (node, nodes) {
        JSON_FOR_EACH (message, node) {
            list = list != NULL ? list : json_set(result, "DatabaseNotes", cJSON_CreateArray());
            cJSON *note = json_append(list, cJSON_CreateObject());
            json_set_string(note, "Node", node->string);
            json_set_string(note, "Message", message->valuestring);
        }
    }
}

/* The report is stored on the nodes before the run has released its lock, and so has ended. */
static void set_verdict(cJSON *result, const struct cau_findings *findings)
{
    struct cau_status_run status = *findings->status;
    bool has_result =
        cJSON_IsString(json_get(result, "Status")) && status.status != CAU_STATUS_NONE;
    if (has_result && !findings->ending.died) {
        status.state = CAU_RUN_ENDED;
    }
    const struct cau_verdict verdict = cau_verdict_of(&status, findings->ending);
    if (has_result && verdict.status != CAU_STATUS_NONE) {
        cJSON_ReplaceItemInObjectCaseSensitive(
            result, "Status", xcheck(cJSON_CreateString(cau_word_status(verdict.status))));
    }
    if (has_result || findings->ending.died) {
        json_set(result, "ExitCode", cJSON_CreateNumber(verdict.exit_code));
    }
    set_if_true(result, "Interrupted", findings->ending.died && status.state != CAU_RUN_ENDED);
    uint32_t blind =
        CAU_NOTE_NOT_OBSERVED | CAU_NOTE_WHAT_IF | CAU_NOTE_RECOVERED | CAU_NOTE_NOTHING_TO_RECOVER;
    /* Whoever has the lock now may be changing the cluster, unless that has no quorum. */
    bool superseded =
        (status.why == CAU_WHY_LOCK_LOST || status.why == CAU_WHY_CONTINUED_ELSEWHERE ||
         status.why == CAU_WHY_LOCK_UNAVAILABLE) &&
        (status.notes & CAU_NOTE_NO_QUORUM) == 0;
    set_if_true(result, "Observed",
                has_result && status.touched && !superseded && status.why != CAU_WHY_BACKEND_LOST &&
                    (status.notes & blind) == 0);
}

void cau_findings_fold(cJSON *result, const struct cau_findings *findings, const char *services,
                       cau_msec until)
{
    CAU_STANDING standing = {0};
    if (services != NULL) {
        cau_standing_read_services(&standing, services, until, findings->replicated);
    }
    if (findings->cluster_name != NULL && cJSON_IsNull(json_get(result, "ClusterName"))) {
        json_set_string(result, "ClusterName", findings->cluster_name);
    }
    set_verdict(result, findings);
    set_if_true(result, "DiskFull", findings->disk_full);
    set_if_given(result, "PlanProblem", findings->plan_problem);
    set_strings(result, "ServicesDown", &standing.services_down);
    set_strings(result, "ServicesWithoutSpare", &standing.services_without_spare);
    set_strings(result, "ServicesWithoutSuccessor", &standing.services_without_successor);
    set_if_true(result, "NoWitness",
                findings->status->no_witness && json_get_bool(result, "Observed"));
    set_fail_counts(result, findings->failures);
    set_bans(result, findings->failures);
    set_database_notes(result, findings->database_notes);
    set_strings(result, "StillLockedOut", findings->locked_out);
    if (findings->mark_steps != NULL && findings->mark_steps->count > 0) {
        STRV advice = cau_account_lines(findings->mark_steps, "Next");
        set_strings(result, "MarkAdvice", &advice);
        json_set(result, "MarkSteps", cau_items_to_json(findings->mark_steps));
    }
    set_if_given(result, "ClusterArgument", findings->cluster_argument);
    set_if_given(result, "Command", findings->command);
    set_if_given(result, "CommandNote", findings->command_note);
}
