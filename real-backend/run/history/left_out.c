/* See left_out.h. */
#include "real-backend/run/left_out.h"

#include "core/driver/report/left_out.h"
#include "core/driver/times.h"
#include "core/util/owned.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/nodes.h"

#include <cjson/cJSON.h>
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
    return cJSON_GetObjectItemCaseSensitive(object, name);
}

static const char *get_string(const cJSON *object, const char *name)
{
    return wire_text(cJSON_GetStringValue(get(object, name)));
}

static cJSON *set(cJSON *object, const char *name, cJSON *value)
{
    cJSON_DeleteItemFromObjectCaseSensitive(object, name);
    if (!cJSON_AddItemToObject(object, name, value)) {
        abort(); /* out of memory; the run would look complete */
    }
    return value;
}

static cJSON *get_list(cJSON *object, const char *name)
{
    return cJSON_IsArray(get(object, name)) ? get(object, name)
                                            : set(object, name, cJSON_CreateArray());
}

/* Returns false if the list has the name already. */
static bool add_name(cJSON *list, const char *name)
{
    const cJSON *known;
    cJSON_ArrayForEach(known, list)
    {
        if (strcmp(wire_text(cJSON_GetStringValue(known)), name) == 0) {
            return false;
        }
    }
    cJSON_AddItemToArray(list, cJSON_CreateString(name));
    return true;
}

static cJSON *find_node(const cJSON *nodes, const char *name)
{
    cJSON *node;
    cJSON_ArrayForEach(node, nodes)
    {
        if (strcmp(get_string(node, "Node"), name) == 0) {
            return node;
        }
    }
    return NULL;
}

/* Replaces the entry of a node by the one in `copy` if that is newer. Returns it, or NULL. */
static cJSON *adopt_newer(cJSON *nodes, const cJSON *copy, const char *name)
{
    cJSON *own = find_node(nodes, name), *other = find_node(copy, name);
    if (strcmp(get_string(other, "Timestamp"), get_string(own, "Timestamp")) <= 0) {
        return NULL;
    }
    cJSON_Delete(cJSON_DetachItemViaPointer(nodes, own));
    own = cJSON_Duplicate(other, true);
    cJSON_AddItemToArray(nodes, own);
    return own;
}

/* ---- the state of a run ---- */

static void update_members(struct run *run, uint32_t index)
{
    static const char *const names[] = {"LeftOut", "TrialBoot", "TrialBootDetail"};
    const cJSON *node = find_node(run->left_out.nodes, run->names.nodes[index]);
    CAU_TEXT(text);
    for (size_t i = 0; get(node, LATE) == NULL && i < sizeof names / sizeof *names; i++) {
        CAU_OWNED char *value = cJSON_PrintUnformatted(get(node, names[i]));
        if (value != NULL) {
            cau_text_printf(&text, ",\"%s\":%s", names[i], value);
        }
    }
    cau_replace(&run->left_out.members[index], xasprintf("%s", text.data));
}

static void write_state(struct run *run)
{
    char *why = NULL;
    CAU_OWNED char *json = cJSON_PrintUnformatted(run->left_out.nodes);
    CAU_OWNED char *text = xasprintf("%s\n", wire_text(json));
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
    if (state->members == NULL) {
        abort();
    }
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
    CAU_OWNED char *text =
        run->left_out.unsaved ? cJSON_PrintUnformatted(run->left_out.nodes) : NULL;
    if (text != NULL) {
        real_backend_save(run->backend, RUN_LEFT_OUT_FILE, text);
    }
    run->left_out.unsaved = false;
}

void run_left_out_merge(struct run *run, const char *copy)
{
    cJSON *nodes = cJSON_Parse(copy);
    bool changed = false;
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        cJSON *node = adopt_newer(run->left_out.nodes, nodes, run->names.nodes[i]);
        if (node == NULL) {
            continue;
        }
        cJSON_DeleteItemFromObjectCaseSensitive(node, LATE);
        if (run->states[i] >= CAU_NODE_EXCLUDED) {
            set(node, LATE, cJSON_CreateTrue());
        }
        update_members(run, i);
        changed = true;
    }
    cJSON_Delete(nodes);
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
        node = cJSON_CreateObject();
        set(node, "Node", cJSON_CreateString(run->names.nodes[index]));
        cJSON_AddItemToArray(run->left_out.nodes, node);
    }
    /* later than what it replaces, even if a predecessor's clock was ahead */
    int64_t before = 0;
    cau_parse_time(get_string(node, "Timestamp"), &before);
    set(node, "Timestamp",
        cJSON_CreateString(cau_word_time(cau_msec_max(run_now(), before + 1), now)));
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
    const cJSON *known;
    int count = 0;
    cJSON_ArrayForEach(known, list)
    {
        if (++count > OMISSIONS_MAX || cJSON_Compare(known, omission, true)) {
            cJSON_Delete(omission);
            return;
        }
    }
    if (count == OMISSIONS_MAX) {
        CAU_OWNED char *more =
            xasprintf("more was left out than the %d notes that are kept of a node", OMISSIONS_MAX);
        set(omission, "Message", cJSON_CreateString(more));
    }
    cJSON_AddItemToArray(list, omission);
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
    set(omission, "Kind",
        cJSON_CreateString(cau_word(&cau_words_omission, (uint32_t)kind_of(note->name))));
    set(omission, "Message", cJSON_CreateString(message));
    set(omission, "Plugin",
        of_plugin ? cJSON_CreateString(cau_name_plugin(&run->names, action->plugin))
                  : cJSON_CreateNull());
    set(omission, "Step",
        cJSON_CreateString(of_helper ? SCAN : cau_word(&cau_words_action, action->kind)));
    return omission;
}

/* A scan that succeeded replaces what the plug-in's earlier scans of the node said. */
static void replace_scan(struct run *run, const struct cau_action *action, const cJSON *found)
{
    const char *plugin = cau_name_plugin(&run->names, action->plugin);
    cJSON *node = begin_change(run, action->node), *list = get_list(node, "LeftOut");
    add_name(get_list(node, SCANNED), plugin);
    for (cJSON *old = list->child, *next; old != NULL; old = next) {
        next = old->next;
        if (strcmp(get_string(old, "Step"), SCAN) == 0 &&
            (cJSON_IsNull(get(old, "Plugin")) || strcmp(get_string(old, "Plugin"), plugin) == 0)) {
            cJSON_Delete(cJSON_DetachItemViaPointer(list, old));
        }
    }
    const cJSON *omission;
    cJSON_ArrayForEach(omission, found)
    {
        add_omission(list, cJSON_Duplicate(omission, true));
    }
    end_change(run, action->node);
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
    if (action->kind == CAU_ACT_SCAN && is_omission) {
        add_omission(get_list(run->left_out.scans, request), new_omission(run, action, reply));
    } else if (action->kind == CAU_ACT_SCAN && reply->kind == WIRE_END) {
        if (reply->code == CAU_RC_OK) {
            replace_scan(run, action, get(run->left_out.scans, request));
        }
        cJSON_DeleteItemFromObjectCaseSensitive(run->left_out.scans, request);
    } else if (is_omission) {
        add_omission(get_list(begin_change(run, action->node), "LeftOut"),
                     new_omission(run, action, reply));
        end_change(run, action->node);
    } else if (action->kind == CAU_ACT_RESTART && (is_trial || strcmp(note, "no-trial") == 0)) {
        cJSON *node = begin_change(run, action->node);
        set(node, "TrialBoot", cJSON_CreateBool(is_trial));
        set(node, "TrialBootDetail", cJSON_CreateString(wire_text(reply->text)));
        end_change(run, action->node);
        run->records_due = true; /* no later scan finds this out again */
    }
}

/* ---- caucus status ---- */

/* The newest entry of a node in any of the `copies`, older than `before` unless that is NULL. */
static const cJSON *newest_entry(const cJSON *copies, const char *name, const cJSON *before)
{
    const cJSON *copy, *newest = NULL;
    cJSON_ArrayForEach(copy, copies)
    {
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
    const cJSON *plugin, *omission;
    cJSON_ArrayForEach(plugin, get(older, SCANNED))
    {
        const char *name = wire_text(cJSON_GetStringValue(plugin));
        if (!add_name(get_list(merged, SCANNED), name)) {
            continue;
        }
        cJSON_ArrayForEach(omission, get(older, "LeftOut"))
        {
            if (strcmp(get_string(omission, "Plugin"), name) == 0) {
                cJSON *kept = cJSON_Duplicate(omission, true);
                set(kept, "Timestamp", cJSON_CreateString(get_string(older, "Timestamp")));
                cJSON_AddItemToArray(get_list(merged, "LeftOut"), kept);
            }
        }
    }
}

/* What each plug-in's latest scan left out, in the order of the nodes. */
static cJSON *newest_entries(const struct snapshot *snapshot, const struct run_told *told)
{
    cJSON *copies = cJSON_CreateArray(), *ordered = cJSON_CreateArray();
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
            cJSON_AddItemToArray(ordered, merged);
        } else {
            cJSON_Delete(merged);
        }
    }
    cJSON_Delete(copies);
    return ordered;
}

static void append_json(struct cau_text *out, const cJSON *nodes)
{
    const cJSON *node, *omission;
    cJSON *list = cJSON_CreateArray();
    cJSON_ArrayForEach(node, nodes)
    {
        cJSON_ArrayForEach(omission, get(node, "LeftOut"))
        {
            cJSON *row = cJSON_Duplicate(omission, true);
            cJSON_AddStringToObject(row, "Node", get_string(node, "Node"));
            if (get(row, "Timestamp") == NULL) {
                cJSON_AddStringToObject(row, "Timestamp", get_string(node, "Timestamp"));
            }
            cJSON_AddItemToArray(list, row);
        }
    }
    CAU_OWNED char *text = cJSON_PrintUnformatted(list);
    cau_text_printf(out, ",\"LeftOut\":%s", text != NULL ? text : "null");
    cJSON_Delete(list);
}

void run_left_out_status(struct cau_text *out, const struct snapshot *snapshot,
                         const struct run_told *told, bool json)
{
    cJSON *nodes = newest_entries(snapshot, told);
    if (json) {
        append_json(out, nodes);
    } else {
        CAU_AT_END(cau_left_out_clear) struct cau_left_out left_out;
        cau_left_out_read(&left_out, nodes);
        cau_left_out_append(out, &left_out, STATUS_LINES);
    }
    cJSON_Delete(nodes);
}
