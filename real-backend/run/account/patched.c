/* Answers for each node: when was its last complete update, and what has it lacked since? */
#include "core/driver/report/json_tree.h"
#include "core/driver/times.h"
#include "real-backend/run/account/past.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/holder.h"

#include <inttypes.h>
#include <strings.h>

#define COMPLETE    "Complete"
#define INCOMPLETE  "Incomplete"
#define ROLLED_BACK "RolledBack"
#define UNKNOWN     "Unknown"

#define LEFT_OUT "LeftOut" /* a reason beside those of a run */

#define ITEMS_LISTED 3
#define DETAIL_MAX   200

/* ---- partial runs ---- */

static bool narrows_scan(const struct wire_pair *argument)
{
    static const char *const selections[] = {"Query", "Repositories", "Advisory", "Severity"};
    for (size_t i = 0; i < ARRAY_SIZE(selections); i++) {
        if (strcasecmp(argument->name, selections[i]) == 0) {
            return *wire_text(argument->value) != '\0' && !streq(argument->value, "*");
        }
    }
    return streq(argument->name, "Require"); /* even an empty one */
}

bool patched_is_partial_run(const struct run *run)
{
    for (uint32_t i = 0; i < run->plan.plugin_count; i++) {
        /* The plug-ins that can undo are the package managers. */
        bool scans_all =
            plugin_can_undo(run->programs[i]) || streq(run->programs[i], "release-upgrade");
        for (uint32_t k = 0; k < run->argument_counts[i]; k++) {
            scans_all &= !narrows_scan(&run->arguments[i][k]);
        }
        if (scans_all) {
            return false;
        }
    }
    return true;
}

/* One node is enough, since a takeover can lose the member of another. */
static bool is_partial_report(const struct cau_report *report)
{
    for (size_t i = 0; i < report->node_count; i++) {
        if (json_get_bool(report->nodes[i].json, PATCHED_PARTIAL)) {
            return true;
        }
    }
    return false;
}

/* ---- reading the reports ---- */

/* What a node's result lacks. */
struct gap {
    const char *reason; /* the first one; NULL if the update was complete */
    struct cau_text *message;
};

static void add_gap(struct gap *gap, const char *reason, const char *message)
{
    gap->reason = gap->reason != NULL ? gap->reason : reason;
    cau_text_item(gap->message, "; ", "%s", message);
}

static void add_items(struct gap *gap, const char *reason, const char *label,
                      const struct strv *items)
{
    CAU_TEXT(list);
    for (uint32_t i = 0; i < items->count && i < ITEMS_LISTED; i++) {
        cau_text_item(&list, ", ", "%s", items->list[i]);
    }
    if (items->count > ITEMS_LISTED) {
        cau_text_printf(&list, " and %u more", items->count - ITEMS_LISTED);
    }
    if (items->count > 0) {
        CAU_OWNED char *message = xasprintf("%s: %s", label, list.data);
        add_gap(gap, reason, message);
    }
}

static void add_error(struct gap *gap, const struct cau_node_result *node)
{
    const struct cau_failure_report *error = &node->error;
    if (!streq(node->status, cau_word_status(CAU_STATUS_SUCCEEDED))) {
        bool skipped = streq(node->status, cau_word_status(CAU_STATUS_CANCELED)) && !node->changed;
        bool detailed = error->detail != NULL && strlen(error->detail) <= DETAIL_MAX;
        CAU_OWNED char *message =
            xasprintf("%.*s%s%s", cau_event_length(error->id, error->text), error->text,
                      detailed ? ": " : "", detailed ? error->detail : "");
        add_gap(gap, *error->id != '\0' ? error->id : node->status,
                skipped ? "the run stopped before the node's turn" : message);
    } else if ((node->conditions & CAU_CONDITION_MARKED) != 0) {
        add_gap(gap, cau_word_reason(CAU_WHY_MARKED), "the node was marked");
    } else if ((node->conditions & CAU_CONDITION_OLD_KERNEL) != 0) {
        add_gap(gap, cau_word_reason(CAU_WHY_OLD_KERNEL), "the node ran its old kernel");
    } else if (node->restart_pending || (node->conditions & CAU_CONDITION_RESTART_NEEDED) != 0) {
        add_gap(gap, cau_word_reason(CAU_WHY_RESTART_PENDING), "the node still had to restart");
    }
}

/* A hold or an exclusion is an administrator's decision, and so leaves an update complete. */
static void add_missing_updates(struct gap *gap, const cJSON *result)
{
    STRV failed = {0}, omitted = {0};
    JSON_FOR_EACH (install, json_get_array(result, "InstallResults")) {
        if (streq(json_get_string(install, "UpdateResultCode", ""), "Failed")) {
            strv_add(&failed, json_get_string(install, "UpdateId", ""));
        }
    }
    JSON_FOR_EACH (omission, json_get_array(result, "LeftOut")) {
        int kind = cau_word_value(&cau_words_omission, json_get_string(omission, "Kind", ""));
        if (kind != CAU_OMISSION_HELD && kind != CAU_OMISSION_EXCLUDED) {
            strv_add(&omitted, json_get_string(omission, "Message", ""));
        }
    }
    add_items(gap, cau_word_reason(CAU_WHY_UPDATE_FAILED), "failed", &failed);
    add_items(gap, LEFT_OUT, "left out", &omitted);
}

static void set_state(cJSON *entry, const char *state, const char *reason, const char *message)
{
    json_set_string(entry, "State", state);
    json_set_string(entry, "Reason", reason);
    json_set_string(entry, "Message", message);
}

static cJSON *get_before(cJSON *entry)
{
    cJSON *list = cJSON_GetObjectItemCaseSensitive(entry, "Before");
    return cJSON_IsArray(list) ? list : json_set(entry, "Before", cJSON_CreateArray());
}

/* Returns whether the rollback has changed the node. */
static bool add_rollback(cJSON *entry, const struct cau_report *report,
                         const struct cau_node_result *node)
{
    /* If a complete rollback was refused, a partial one can still be advised [SPEC 10.6]. */
    bool is_refused = streq(node->error.id, cau_word_reason(CAU_WHY_ROLLBACK_REFUSED)) &&
                      strstr(wire_text(report->command), " --partial") == NULL;
    json_set(entry, "RollbackFailed",
             cJSON_CreateBool(node->succeeded == 0 && node->has_failed && !is_refused));
    if (node->succeeded == 0) {
        return false;
    }
    JSON_OWNED *before = cJSON_DetachItemFromArray(get_before(entry), 0);
    json_set_string(entry, "LastComplete", cJSON_GetStringValue(before));
    set_state(entry, ROLLED_BACK, cau_word_reason(CAU_WHY_ROLLED_BACK), "updates were rolled back");
    return true;
}

/* Returns whether the run decides the node's state. A partial run can only show a gap. */
static bool add_update(cJSON *entry, const struct cau_node_result *node, const char *started,
                       bool is_partial)
{
    CAU_TEXT(message);
    struct gap gap = {.message = &message};
    add_error(&gap, node);
    add_missing_updates(&gap, node->json);
    if (node->succeeded > 0) {
        cJSON_InsertItemInArray(
            get_before(entry), 0,
            xcheck(cJSON_CreateString(json_get_string(entry, "LastComplete", ""))));
        json_set(entry, "RollbackFailed", cJSON_CreateFalse());
    }
    if (gap.reason == NULL && is_partial) {
        if (json_get(entry, "State") == NULL) {
            json_set_string(entry, "Message", "the stored runs looked at only some updates");
        }
        return false;
    }
    if (gap.reason == NULL) {
        json_set_string(entry, "LastComplete", started);
    }
    set_state(entry, gap.reason == NULL ? COMPLETE : INCOMPLETE, gap.reason,
              gap.reason == NULL ? NULL : message.data);
    return true;
}

/* Only the run that saw the other nodes' Pacemaker change can tell. It holds while the node is
 * away. */
static void track_lockout(cJSON *entry, const struct cau_report *report, uint32_t conditions)
{
    if ((conditions & CAU_CONDITION_LOCKED_OUT) != 0) {
        json_set(entry, "LockedOut", cJSON_CreateTrue());
    } else if (report->standing.observed && (conditions & CAU_CONDITIONS_ABSENT) == 0) {
        json_set(entry, "LockedOut", cJSON_CreateFalse());
    }
}

void patched_add_report(cJSON *past, const struct cau_report *report, const char *started)
{
    cJSON *entries = cJSON_GetObjectItemCaseSensitive(past, "Nodes");
    bool is_partial = is_partial_report(report);
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        cJSON *entry = cJSON_GetObjectItemCaseSensitive(entries, node->name);
        if (!cJSON_IsObject(entry)) {
            continue;
        }
        track_lockout(entry, report, node->conditions);
        if (*node->status == '\0' || streq(node->error.id, cau_word_reason(CAU_WHY_EXCLUDED))) {
            continue;
        }
        if (report->rollback ? !add_rollback(entry, report, node)
                             : !add_update(entry, node, started, is_partial)) {
            continue;
        }
        json_set_string(entry, "RunId", report->run_id);
        json_set_string(entry, "Started", started);
    }
}

/* ---- showing it ---- */

static cau_msec get_time(const cJSON *node, const char *key)
{
    cau_msec at;
    return cau_parse_time(json_get_string(node, key, ""), &at) ? at : 0;
}

cau_msec patched_last_complete(const cJSON *node)
{
    return get_time(node, "LastComplete");
}

bool patched_is_complete(const cJSON *node)
{
    return streq(json_get_string(node, "State", ""), COMPLETE);
}

/* Appends "2030-01-01 (12 days ago)". */
static void append_date(struct cau_text *text, cau_msec at, cau_msec now)
{
    const cau_msec day = (cau_msec)24 * 3600 * 1000;
    char when[32], age[RUN_AGO];
    cau_text_printf(text, "%.10s (", cau_word_time(at, when));
    if (now - at >= 2 * day) {
        cau_text_printf(text, "%" PRId64 " days ago)", (now - at) / day);
    } else {
        cau_text_printf(text, "%s ago)", run_ago(now - at, age));
    }
}

static char *describe(const cJSON *node, cau_msec now)
{
    CAU_TEXT(text);
    if (json_get(node, "State") == NULL) {
        return xasprintf("unknown; %s", json_get_string(node, "Message", PATCHED_NO_RESULT));
    }
    cau_text_say(&text, patched_is_complete(node) ? "complete on " : "BEHIND, ");
    if (patched_last_complete(node) == 0) {
        cau_text_say(&text, "last complete update unknown");
    } else {
        cau_text_say(&text, patched_is_complete(node) ? "" : "last complete on ");
        append_date(&text, patched_last_complete(node), now);
    }
    if (!patched_is_complete(node)) {
        const char *reason = json_get_string(node, "Reason", "");
        cau_text_printf(&text, "; run %.8s of %.10s: %s (%s)", json_get_string(node, "RunId", ""),
                        json_get_string(node, "Started", ""),
                        /* The lines "Left out" have the details. */
                        streq(reason, LEFT_OUT) ? "updates were left out"
                                                : json_get_string(node, "Message", ""),
                        reason);
    }
    return cau_text_take(&text);
}

void patched_add_items(struct cau_items *items, const cJSON *past)
{
    cau_msec now = run_now();
    JSON_FOR_EACH (node, json_get(past, "Nodes")) {
        CAU_OWNED char *description = describe(node, now);
        CAU_ADD(items, CAU_ITEM_UPDATE_STATE, .node = node->string,
                .reason = json_get_string(node, "Reason", NULL), .detail = description);
    }
}

void patched_put(struct json_writer *json, const cJSON *node)
{
    static const char *const keys[] = {"RunId", "Started", "Reason", "Message"};
    cau_msec complete = patched_last_complete(node);
    char when[32];
    json_begin_object(json, "Update");
    json_put_string(json, "State", json_get_string(node, "State", UNKNOWN));
    json_put_string(json, "LastComplete", complete != 0 ? cau_word_time(complete, when) : NULL);
    if (complete != 0) {
        json_put_int(json, "AgeSeconds", cau_msec_max(run_now() - complete, 0) / 1000);
    } else {
        json_put_string(json, "AgeSeconds", NULL);
    }
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        json_put_string(json, keys[i], json_get_string(node, keys[i], NULL));
    }
    json_end(json);
}
