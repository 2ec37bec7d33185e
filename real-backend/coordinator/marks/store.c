/* Parses and prints the stored value. marks.h describes its format. */
#include "real-backend/coordinator/marks/marks.h"

#include "core/driver/words.h"
#include "core/util/json.h"
#include "core/util/json_write.h"
#include "core/util/strv.h"

#define FORMAT_VERSION 1

static char *copy_string(const cJSON *object, const char *key)
{
    return xstrdup(json_get_string(object, key, ""));
}

static bool parse_mark(struct marks *marks, const cJSON *json)
{
    const char *node = json_get_string(json, "node", "");
    const char *states = json_get_string(json, "states", "");
    int why = cau_word_value(&cau_words_reason, json_get_string(json, "reason", ""));
    if (*node == '\0' || marks_find(marks, node) != NULL || why < 0 || why == CAU_WHY_NONE ||
        strlen(states) != marks->update_count || states[strspn(states, "-?iruIRU")] != '\0') {
        return false;
    }
    struct mark *mark = marks_add(marks, node, json_get_int(json, "since", 0));
    cau_replace(&mark->service, copy_string(json, "service"));
    cau_replace(&mark->run, copy_string(json, "run"));
    cau_replace(&mark->baseline, copy_string(json, "baseline"));
    strv_split(&mark->also_failed, json_get_string(json, "also_failed", ""), " ");
    strv_split(&mark->also_unpromoted, json_get_string(json, "also_unpromoted", ""), " ");
    strv_split(&mark->unscored, json_get_string(json, "unscored", ""), " ");
    memcpy(mark->states, states, marks->update_count);
    mark->why = (uint8_t)why;
    mark->checks = (uint8_t)json_get_int(json, "checks", 0);
    mark->promotion = json_get_bool(json, "promotion");
    mark->by_monitor = json_get_bool(json, "by_monitor");
    mark->doubtful = json_get_bool(json, "doubtful");
    mark->undo_refused = json_get_bool(json, "undo_refused");
    mark->unknown = json_get_bool(json, "unknown");
    return true;
}

static bool parse_value(struct marks *marks, const char *value)
{
    size_t size = 0;
    CAU_OWNED char *error = NULL, *text = wire_base64_read(value, &size);
    JSON_OWNED *json = text != NULL ? json_parse(text, size, &error) : NULL;
    const cJSON *updates = json_get_array(json, "updates"), *list = json_get_array(json, "marks");
    if (json_get_int(json, "version", 0) != FORMAT_VERSION || list == NULL ||
        json_count(updates) > MARKS_UPDATES_MAX || json_count(list) > CAU_NODES_MAX) {
        return false;
    }
    if (json_get(json, "rollback") != NULL) {
        marks->rollback = copy_string(json, "rollback");
    }
    if (json_get(json, "selection") != NULL) {
        marks->selection = copy_string(json, "selection");
    }
    if (json_get(json, "approved") != NULL) {
        marks->approved = copy_string(json, "approved");
    }
    if (json_get(json, "plan") != NULL) {
        marks->plan = copy_string(json, "plan");
    }
    strv_split(&marks->former, json_get_string(json, "former", ""), " ");
    JSON_FOR_EACH (update, updates) {
        *ARRAY_APPEND(marks->updates, marks->update_count) =
            (struct suspect){.plugin = copy_string(update, "plugin"),
                             .id = copy_string(update, "id"),
                             .name = copy_string(update, "name"),
                             .version = copy_string(update, "version")};
    }
    JSON_FOR_EACH (mark, list) {
        if (!parse_mark(marks, mark)) {
            return false;
        }
    }
    return true;
}

void marks_parse(struct marks *marks, const char *value)
{
    marks_clear(marks);
    if (*wire_text(value) != '\0' && !parse_value(marks, value)) {
        marks_clear(marks);
        marks->unreadable = true;
    }
    marks->stored = xstrdup(wire_text(value));
}

void marks_adopt(struct marks *marks, const struct snapshot *snapshot)
{
    if (marks->epoch != 0 ? snapshot->lock.epoch > marks->epoch
                          : !streq(marks->stored, wire_text(snapshot->marks))) {
        marks_parse(marks, snapshot->marks);
    }
    for (uint32_t i = 0; i < marks->count; i++) {
        struct mark *mark = &marks->list[i];
        mark_find_moves(mark, snapshot);
        mark->has_left =
            snapshot->node_count > 0 && snapshot_find_node(snapshot, mark->node) == NULL;
    }
}

static void put_names(struct json_writer *json, const char *key, const struct strv *names)
{
    if (names->count > 0) {
        CAU_OWNED char *joined = strv_join(names, " ");
        json_put_string(json, key, joined);
    }
}

static void put_mark(struct json_writer *json, const struct mark *mark, const bool *used)
{
    CAU_TEXT(states);
    for (uint32_t i = 0; i < MARKS_UPDATES_MAX; i++) {
        if (used[i]) {
            cau_text_add(&states, &mark->states[i], 1);
        }
    }
    json_begin_object(json, NULL);
    json_put_string(json, "node", mark->node);
    json_put_string(json, "reason", cau_word_reason(mark->why));
    json_put_string(json, "service", mark->service);
    json_put_string(json, "run", mark->run);
    json_put_int(json, "since", mark->since);
    json_put_uint(json, "checks", mark->checks);
    json_put_bool(json, "promotion", mark->promotion);
    if (mark->by_monitor) {
        json_put_bool(json, "by_monitor", true);
    }
    if (mark->doubtful) {
        json_put_bool(json, "doubtful", true);
    }
    if (mark->undo_refused) {
        json_put_bool(json, "undo_refused", true);
    }
    json_put_bool(json, "unknown", mark->unknown);
    json_put_string(json, "baseline", mark->baseline);
    json_put_string(json, "states", states.data);
    put_names(json, "also_failed", &mark->also_failed);
    put_names(json, "also_unpromoted", &mark->also_unpromoted);
    put_names(json, "unscored", &mark->unscored);
    json_end(json);
}

static void put_update(struct json_writer *json, const struct suspect *update)
{
    json_begin_object(json, NULL);
    json_put_string(json, "plugin", update->plugin);
    json_put_string(json, "id", update->id);
    json_put_string(json, "name", update->name);
    json_put_string(json, "version", update->version);
    json_end(json);
}

char *marks_print(const struct marks *marks)
{
    if (marks->count == 0 && marks->former.count == 0 && marks->rollback == NULL &&
        marks->approved == NULL) {
        return xstrdup("");
    }
    bool used[MARKS_UPDATES_MAX] = {0};
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    json_begin_object(&json, NULL);
    json_put_int(&json, "version", FORMAT_VERSION);
    if (marks->rollback != NULL) {
        json_put_string(&json, "rollback", marks->rollback);
    }
    if (marks->selection != NULL) {
        json_put_string(&json, "selection", marks->selection);
    }
    if (marks->approved != NULL) {
        json_put_string(&json, "approved", marks->approved);
    }
    if (marks->plan != NULL) {
        json_put_string(&json, "plan", marks->plan);
    }
    put_names(&json, "former", &marks->former);
    json_begin_array(&json, "updates");
    for (uint32_t i = 0; i < marks->update_count; i++) {
        for (uint32_t k = 0; k < marks->count; k++) {
            used[i] |= mark_state(&marks->list[k], i) != WIRE_SUSPECT_NONE;
        }
        if (used[i]) {
            put_update(&json, &marks->updates[i]);
        }
    }
    json_end(&json);
    json_begin_array(&json, "marks");
    for (uint32_t i = 0; i < marks->count; i++) {
        put_mark(&json, &marks->list[i], used);
    }
    json_end(&json);
    json_end(&json);
    return wire_base64(text.data, text.size);
}
