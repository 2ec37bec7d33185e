/* See left_out.h. */
#include "real-backend/run/left_out.h"

#include "core/driver/report/json_tree.h"
#include "core/driver/report/left_out.h"
#include "core/driver/times.h"
#include "core/util/json.h"
#include "core/util/owned.h"
#include "real-backend/node/plugin/plugin.h"
#include "real-backend/run/account/past.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/nodes.h"

#include <inttypes.h>

#define OMISSIONS_MAX 256 /* of a node */
#define MESSAGE_MAX   4096
#define STATUS_LINES  20
#define SCAN          "Scan"
#define SCANNED       "Scanned" /* in a node's entry: the plug-ins that have scanned it */
#define DKMS          "dkms"    /* the helper's own check, repeated with every scan */

/* Marks the entry of a node whose result this coordinator had repeated before it got the entry. A
 * replay of the journal must write that record again as it was. */
#define LATE "AfterResult"

static cJSON *get(const cJSON *object, const char *name)
{
    return (cJSON *)json_get(object, name); /* the entries are changed in place */
}

static const char *get_string(const cJSON *object, const char *name)
{
    return json_get_string(object, name, "");
}

static cJSON *get_list(cJSON *object, const char *name)
{
    return cJSON_IsArray(get(object, name)) ? get(object, name)
                                            : json_set(object, name, cJSON_CreateArray());
}

/* Returns false if the list has the name already. */
static bool add_name(cJSON *list, const char *name)
{
    JSON_FOR_EACH (known, list) {
        if (strcmp(wire_text(cJSON_GetStringValue(known)), name) == 0) {
            return false;
        }
    }
    json_append(list, cJSON_CreateString(name));
    return true;
}

static cJSON *find_node(const cJSON *nodes, const char *name)
{
    cJSON *node = nodes != NULL ? nodes->child : NULL;
    while (node != NULL && strcmp(get_string(node, "Node"), name) != 0) {
        node = node->next;
    }
    return node;
}

/* Replaces the entry of a node by the one in `copy` if that is newer. Returns it, or NULL. */
static cJSON *adopt_newer(cJSON *nodes, const cJSON *copy, const char *name)
{
    cJSON *own = find_node(nodes, name), *other = find_node(copy, name);
    if (strcmp(get_string(other, "Timestamp"), get_string(own, "Timestamp")) <= 0) {
        return NULL;
    }
    cJSON_Delete(cJSON_DetachItemViaPointer(nodes, own));
    return json_append(nodes, cJSON_Duplicate(other, true));
}

/* ---- the state of a run ---- */

static void update_members(struct run *run, uint32_t index)
{
    static const char *const names[] = {"LeftOut",         "TrialBoot",       "TrialBootDetail",
                                        "RemovedPackages", "PlannedRemovals", "UndoObstacle",
                                        "ApprovedDigest",  PATCHED_PARTIAL,   "EditedFiles",
                                        "OldKernels",      "ReleaseChange",   "CollationChange"};
    const cJSON *node = find_node(run->left_out.nodes, run->names.nodes[index]);
    CAU_TEXT(text);
    for (size_t i = 0; get(node, LATE) == NULL && i < ARRAY_SIZE(names); i++) {
        CAU_OWNED char *value = cJSON_PrintUnformatted(get(node, names[i]));
        if (value != NULL) {
            cau_text_printf(&text, ",\"%s\":%s", names[i], value);
        }
    }
    cau_replace(&run->left_out.members[index], xstrdup(text.data));
}

static void write_state(struct run *run)
{
    char *why = NULL;
    CAU_OWNED char *json = json_print(run->left_out.nodes);
    CAU_OWNED char *text = xasprintf("%s\n", json);
    if (run_live_write(&run->live, RUN_LEFT_OUT_FILE, text, strlen(text), &why) != 0) {
        run_say_why(run->request, why, 0);
    }
    run->left_out.unsaved = true;
}

void run_left_out_open(struct run *run)
{
    struct run_left_out *state = &run->left_out;
    CAU_OWNED char *why = NULL;
    CAU_OWNED char *text = run_live_read(&run->live, RUN_LEFT_OUT_FILE, &(size_t){0}, &why);
    state->nodes = cJSON_Parse(text);
    if (!cJSON_IsArray(state->nodes)) {
        cJSON_Delete(state->nodes);
        state->nodes = cJSON_CreateArray();
    }
    state->scans = cJSON_CreateObject();
    state->member_count = run->plan.node_count;
    state->members = xcalloc(state->member_count + 1, sizeof *state->members);
    for (uint32_t i = 0; i < state->member_count; i++) {
        update_members(run, i);
    }
    state->unsaved = text != NULL;
    run->names.result_members = (const char *const *)state->members;
}

void run_left_out_clear(struct run_left_out *left_out)
{
    for (uint32_t i = 0; i < left_out->member_count; i++) {
        free(left_out->members[i]);
    }
    free(left_out->members);
    cJSON_Delete(left_out->nodes);
    cJSON_Delete(left_out->scans);
}

void run_left_out_save(struct run *run)
{
    if (run->left_out.unsaved) {
        CAU_OWNED char *text = json_print(run->left_out.nodes);
        real_backend_save(run->backend, RUN_LEFT_OUT_FILE, text);
    }
    run->left_out.unsaved = false;
}

void run_left_out_merge(struct run *run, const char *copy)
{
    JSON_OWNED *nodes = cJSON_Parse(copy);
    bool changed = false;
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        cJSON *node = adopt_newer(run->left_out.nodes, nodes, run->names.nodes[i]);
        if (node == NULL) {
            continue;
        }
        cJSON_DeleteItemFromObjectCaseSensitive(node, LATE);
        if (run->states[i] >= CAU_NODE_EXCLUDED) {
            json_set(node, LATE, cJSON_CreateTrue());
        }
        update_members(run, i);
        changed = true;
    }
    if (changed) {
        write_state(run);
    }
}

/* ---- replies of the nodes ---- */

/* The node's entry, about to change. */
static cJSON *begin_change(struct run *run, uint32_t index)
{
    char now[32];
    cJSON *node = find_node(run->left_out.nodes, run->names.nodes[index]);
    if (node == NULL) {
        node = json_append(run->left_out.nodes, cJSON_CreateObject());
        json_set_string(node, "Node", run->names.nodes[index]);
    }
    /* later than what it replaces, even if a predecessor's clock was ahead */
    int64_t before = 0;
    cau_parse_time(get_string(node, "Timestamp"), &before);
    json_set_string(node, "Timestamp", cau_word_time(cau_msec_max(run_now(), before + 1), now));
    return node;
}

static void end_change(struct run *run, uint32_t index)
{
    const cJSON *node = find_node(run->left_out.nodes, run->names.nodes[index]);
    update_members(run, index);
    write_state(run);
    /* a successor may finish the node without scanning it again */
    run->records_due |= cJSON_GetArraySize(get(node, "LeftOut")) > 0;
}

/* Takes ownership of `omission`. The last one that fits says that there were more. */
static void add_omission(cJSON *list, cJSON *omission)
{
    int count = 0;
    JSON_FOR_EACH (known, list) {
        if (++count > OMISSIONS_MAX || cJSON_Compare(known, omission, true)) {
            cJSON_Delete(omission);
            return;
        }
    }
    if (count == OMISSIONS_MAX) {
        CAU_OWNED char *more =
            xasprintf("more was left out; only %d notes are kept for each node", OMISSIONS_MAX);
        json_set_string(omission, "Message", more);
    }
    json_append(list, omission);
}

/* The kind of omission that a note of this name reports, or -1. */
static int kind_of(const char *note)
{
    return strcmp(note, "kept") == 0 ? CAU_OMISSION_BLOCKED
           : strcmp(note, DKMS) == 0 ? CAU_OMISSION_MODULE
                                     : cau_word_value(&cau_words_omission, note);
}

static cJSON *new_omission(const struct run *run, const struct cau_action *action,
                           const struct wire_said *note)
{
    bool of_helper = strcmp(note->name, DKMS) == 0;
    bool of_plugin = !of_helper && action->kind >= CAU_ACT_SCAN && action->kind <= CAU_ACT_INSTALL;
    const char *text = *wire_text(note->text) != '\0' ? note->text : note->name;
    size_t size = strnlen(text, MESSAGE_MAX);
    while (size > 0 && ((uint8_t)text[size] & 0xc0) == 0x80) { /* whole characters */
        size--;
    }
    CAU_OWNED char *message = xasprintf("%.*s", (int)size, text);
    cJSON *omission = cJSON_CreateObject();
    json_set_string(omission, "Kind", cau_word(&cau_words_omission, (uint32_t)kind_of(note->name)));
    json_set_string(omission, "Message", message);
    json_set_string(omission, "Plugin",
                    of_plugin ? cau_name_plugin(&run->names, action->plugin) : NULL);
    json_set_string(omission, "Step", of_helper ? SCAN : cau_word(&cau_words_action, action->kind));
    return omission;
}

bool run_left_out_add(struct run *run, uint32_t index, const char *plugin, const char *message)
{
    JSON_FOR_EACH (known, get(find_node(run->left_out.nodes, run->names.nodes[index]), "LeftOut")) {
        if (streq(get_string(known, "Message"), message)) {
            return true;
        }
    }
    if (run->states[index] >= CAU_NODE_EXCLUDED) {
        return false;
    }
    cJSON *omission = cJSON_CreateObject();
    json_set_string(omission, "Kind", cau_word(&cau_words_omission, CAU_OMISSION_BLOCKED));
    json_set_string(omission, "Message", message);
    json_set_string(omission, "Plugin", plugin);
    json_set_string(omission, "Step", "Plan");
    add_omission(get_list(begin_change(run, index), "LeftOut"), omission);
    end_change(run, index);
    return true;
}

/* A scan that succeeded replaces what the plug-in's earlier scans of the node said. */
static void replace_scan(struct run *run, const struct cau_action *action, const cJSON *found)
{
    const char *plugin = cau_name_plugin(&run->names, action->plugin);
    cJSON *node = begin_change(run, action->node), *list = get_list(node, "LeftOut");
    add_name(get_list(node, SCANNED), plugin);
    if (patched_is_partial_run(run)) {
        json_set(node, PATCHED_PARTIAL, cJSON_CreateTrue());
    }
    if (real_texts_restriction(run->texts) != NULL) {
        json_set_string(node, "ApprovedDigest", real_texts_restriction(run->texts));
    }
    for (cJSON *old = list->child, *next; old != NULL; old = next) {
        next = old->next;
        if (strcmp(get_string(old, "Step"), SCAN) == 0 &&
            (cJSON_IsNull(get(old, "Plugin")) || strcmp(get_string(old, "Plugin"), plugin) == 0)) {
            cJSON_Delete(cJSON_DetachItemViaPointer(list, old));
        }
    }
    JSON_FOR_EACH (omission, found) {
        add_omission(list, cJSON_Duplicate(omission, true));
    }
    end_change(run, action->node);
}

/* The helper repeats its check after an installation, which may have brought another kernel. */
static void replace_helper_check(struct run *run, uint32_t index, const cJSON *found)
{
    const cJSON *node = find_node(run->left_out.nodes, run->names.nodes[index]);
    cJSON *list = get(node, "LeftOut");
    bool changed = found != NULL;
    for (cJSON *old = list != NULL ? list->child : NULL, *next; old != NULL; old = next) {
        next = old->next;
        if (strcmp(get_string(old, "Step"), SCAN) == 0 && cJSON_IsNull(get(old, "Plugin"))) {
            cJSON_Delete(cJSON_DetachItemViaPointer(list, old));
            changed = true;
        }
    }
    if (!changed) {
        return;
    }
    list = get_list(begin_change(run, index), "LeftOut");
    JSON_FOR_EACH (omission, found) {
        add_omission(list, cJSON_Duplicate(omission, true));
    }
    end_change(run, index);
}

/* `text` is like "removed: a=1, b=2". Every later scan repeats it. */
static void add_removed(cJSON *list, const char *text)
{
    STRV ids = {0};
    strv_split(&ids, text, ", ");
    for (uint32_t i = 0; i < ids.count && json_count(list) < PLUGIN_UPDATES_MAX; i++) {
        char *version = ids.list[i];
        JSON_OWNED *package = cJSON_CreateObject();
        json_set_string(package, "PackageName", strsep(&version, "="));
        json_set_string(package, "PreviousVersion", version);
        bool is_new = version != NULL;
        JSON_FOR_EACH (known, list) {
            is_new = is_new && !cJSON_Compare(known, package, true);
        }
        if (is_new) {
            json_append(list, cJSON_Duplicate(package, true));
        }
    }
}

/* Adds a message to those in a string member, unless it is there already. */
static void add_message(cJSON *node, const char *member, const char *text)
{
    const char *old = get_string(node, member);
    if (strstr(old, text) == NULL && strlen(old) < (size_t)16 * MESSAGE_MAX) {
        CAU_OWNED char *all = xasprintf("%s%s%s", old, *old != '\0' ? "; " : "", text);
        json_set_string(node, member, all);
    }
}

/* `text` is "MESSAGE: SIBLING", where the sibling is the file's path with a suffix. */
static void add_edited_file(cJSON *list, const char *text, bool replaced)
{
    const char *sibling = strchr(text, '/'), *suffix = strrchr(text, '.');
    if (sibling == NULL || suffix == NULL || suffix < sibling ||
        json_count(list) >= PLUGIN_UPDATES_MAX) {
        return;
    }
    JSON_FOR_EACH (known, list) {
        if (streq(get_string(known, "Sibling"), sibling)) {
            return;
        }
    }
    CAU_OWNED char *path = xstrndup(sibling, (size_t)(suffix - sibling));
    cJSON *file = json_append(list, cJSON_CreateObject());
    json_set_string(file, "Path", path);
    json_set_string(file, "Sibling", sibling);
    json_set(file, "Replaced", cJSON_CreateBool(replaced));
}

static void record_package_note(struct run *run, uint32_t index, const char *note, const char *text)
{
    if (streq(note, "uninstalled")) {
        add_removed(get_list(begin_change(run, index), "RemovedPackages"), text);
    } else if (streq(note, "no-undo")) {
        add_message(begin_change(run, index), "UndoObstacle", text);
    } else if (streq(note, "removed") && run->plan.mode == CAU_MODE_WHAT_IF) {
        add_message(begin_change(run, index), "PlannedRemovals", text);
    } else if (streq(note, PLUGIN_OLD_KERNELS) && run->plan.mode == CAU_MODE_WHAT_IF) {
        add_removed(get_list(begin_change(run, index), "OldKernels"), text);
    } else if (streq(note, PLUGIN_NEW_RELEASE) && run->plan.mode == CAU_MODE_WHAT_IF) {
        add_message(begin_change(run, index), "ReleaseChange", text);
    } else if (streq(note, PLUGIN_COLLATIONS) && run->plan.mode == CAU_MODE_WHAT_IF) {
        add_message(begin_change(run, index), "CollationChange", text);
    } else if (streq(note, PLUGIN_EDIT_REPLACED) || streq(note, PLUGIN_EDIT_KEPT)) {
        add_edited_file(get_list(begin_change(run, index), "EditedFiles"), text,
                        streq(note, PLUGIN_EDIT_REPLACED));
    } else {
        return;
    }
    end_change(run, index);
    run->records_due = true;
}

void run_left_out_on_reply(void *ctx, const struct cau_action *action,
                           const struct wire_said *reply)
{
    struct run *run = ctx;
    const char *note = reply->kind == WIRE_NOTE ? wire_text(reply->name) : "";
    bool is_omission = kind_of(note) >= 0;
    bool is_trial = strcmp(note, "trial") == 0;
    char request[48];
    snprintf(request, sizeof request, "%" PRIu64 "/%" PRIu64, action->id, reply->n);
    bool installs = action->kind == CAU_ACT_INSTALL;
    if ((action->kind == CAU_ACT_SCAN && is_omission) || (installs && streq(note, DKMS))) {
        add_omission(get_list(run->left_out.scans, request), new_omission(run, action, reply));
    } else if (action->kind == CAU_ACT_SCAN && reply->kind == WIRE_END) {
        if (reply->code == CAU_RC_OK) {
            replace_scan(run, action, get(run->left_out.scans, request));
        }
        cJSON_DeleteItemFromObjectCaseSensitive(run->left_out.scans, request);
    } else if (installs && reply->kind == WIRE_END) {
        if (reply->code == CAU_RC_OK || get(run->left_out.scans, request) != NULL) {
            replace_helper_check(run, action->node, get(run->left_out.scans, request));
        }
        cJSON_DeleteItemFromObjectCaseSensitive(run->left_out.scans, request);
    } else if (is_omission) {
        add_omission(get_list(begin_change(run, action->node), "LeftOut"),
                     new_omission(run, action, reply));
        end_change(run, action->node);
    } else if (action->kind == CAU_ACT_RESTART && (is_trial || strcmp(note, "no-trial") == 0)) {
        cJSON *node = begin_change(run, action->node);
        json_set(node, "TrialBoot", cJSON_CreateBool(is_trial));
        json_set_string(node, "TrialBootDetail", wire_text(reply->text));
        end_change(run, action->node);
        run->records_due = true; /* no later scan finds this out again */
    } else {
        record_package_note(run, action->node, note, wire_text(reply->text));
    }
}

/* ---- caucus status ---- */

/* The newest entry of a node in any of the `copies`, older than `before` unless that is NULL. */
static const cJSON *newest_entry(const cJSON *copies, const char *name, const cJSON *before)
{
    const cJSON *newest = NULL;
    JSON_FOR_EACH (copy, copies) {
        const cJSON *entry = find_node(copy, name);
        const char *time = get_string(entry, "Timestamp");
        if (strcmp(time, get_string(newest, "Timestamp")) > 0 &&
            (before == NULL || strcmp(time, get_string(before, "Timestamp")) < 0)) {
            newest = entry;
        }
    }
    return newest;
}

/* Adds an older entry's omissions of those plug-ins that have not scanned the node since. */
static void merge_older(cJSON *merged, const cJSON *older)
{
    JSON_FOR_EACH (plugin, get(older, SCANNED)) {
        const char *name = wire_text(cJSON_GetStringValue(plugin));
        if (!add_name(get_list(merged, SCANNED), name)) {
            continue;
        }
        JSON_FOR_EACH (omission, get(older, "LeftOut")) {
            if (strcmp(get_string(omission, "Plugin"), name) == 0) {
                cJSON *kept = cJSON_Duplicate(omission, true);
                json_set_string(kept, "Timestamp", get_string(older, "Timestamp"));
                json_append(get_list(merged, "LeftOut"), kept);
            }
        }
    }
}

/* What each plug-in's latest scan left out, in the order of the nodes. */
static cJSON *newest_entries(const struct snapshot *snapshot, const struct run_told *told)
{
    JSON_OWNED *copies = cJSON_CreateArray();
    cJSON *ordered = cJSON_CreateArray();
    for (uint32_t i = 0; told != NULL && i < snapshot->node_count; i++) {
        for (uint32_t k = 0; k < told[i].notes.count; k++) {
            const struct wire_pair *file = &told[i].notes.list[k];
            if (strcmp(file->name, RUN_LEFT_OUT_FILE) == 0) {
                cJSON_AddItemToArray(copies, cJSON_Parse(file->value));
            }
        }
    }
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const char *name = snapshot->nodes[i].name;
        const cJSON *entry = newest_entry(copies, name, NULL);
        cJSON *merged = cJSON_Duplicate(entry, true);
        while (merged != NULL && (entry = newest_entry(copies, name, entry)) != NULL) {
            merge_older(merged, entry);
        }
        if (cJSON_GetArraySize(get(merged, "LeftOut")) > 0) {
            json_append(ordered, merged);
        } else {
            cJSON_Delete(merged);
        }
    }
    return ordered;
}

static void append_json(struct cau_text *out, const cJSON *nodes)
{
    JSON_OWNED *list = cJSON_CreateArray();
    JSON_FOR_EACH (node, nodes) {
        JSON_FOR_EACH (omission, get(node, "LeftOut")) {
            cJSON *row = json_append(list, cJSON_Duplicate(omission, true));
            json_set_string(row, "Node", get_string(node, "Node"));
            if (get(row, "Timestamp") == NULL) {
                json_set_string(row, "Timestamp", get_string(node, "Timestamp"));
            }
        }
    }
    CAU_OWNED char *text = json_print(list);
    cau_text_printf(out, ",\"LeftOut\":%s", text);
}

void run_left_out_status(struct cau_text *out, const struct snapshot *snapshot,
                         const struct run_told *told, bool json)
{
    JSON_OWNED *nodes = newest_entries(snapshot, told);
    if (json) {
        append_json(out, nodes);
    } else {
        CAU_AT_END(cau_left_out_clear) struct cau_left_out left_out;
        cau_left_out_read(&left_out, nodes);
        cau_left_out_append(out, &left_out, STATUS_LINES);
    }
}
