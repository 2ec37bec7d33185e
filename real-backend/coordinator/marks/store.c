/* Parses and prints the stored value. marks.h describes its format. */
#include "real-backend/coordinator/marks/marks.h"

#include "core/driver/words.h"
#include "core/util/json.h"
#include "core/util/json_write.h"
#include "core/util/strv.h"

#include <ctype.h>

#define FORMAT_VERSION 1

static char *copy_string(const cJSON *object, const char *key)
{
    return xstrdup(json_get_string(object, key, ""));
}

static bool parse_cause(struct marks *marks, const cJSON *json, struct cau_cause *ret)
{
    const char *service = json_get_string(json, "service", "");
    int why = cau_word_value(&cau_words_reason, json_get_string(json, "reason", ""));
    strv_add_once(&marks->services, service);
    *ret = (struct cau_cause){.service = *service != '\0' ? cau_service_id(service) : 0,
                              .why = (uint8_t)why,
                              .checks = (uint8_t)json_get_int(json, "checks", 0),
                              .by_monitor = json_get_bool(json, "by_monitor"),
                              .promotion = json_get_bool(json, "promotion")};
    return why >= 0 && why != CAU_WHY_NONE;
}

static bool parse_incident(struct marks *marks, const cJSON *json, struct cau_incident *ret)
{
    const char *run = json_get_string(json, "run", "");
    cau_guid_by_word(run, strlen(run), &ret->run);
    ret->blamed_at = json_get_int(json, "since", 0);
    ret->failures = (uint8_t)json_get_int(json, "failures", 0);
    ret->doubtful = json_get_bool(json, "doubtful");
    ret->narrowed = json_get_bool(json, "narrowed");
    ret->ruled_out = json_get_bool(json, "ruled_out");
    return parse_cause(marks, json, &ret->cause) &&
           cau_mark_names_cause(ret->cause.why) == (ret->failures > 0);
}

static bool parse_update(struct marks *marks, const cJSON *json, size_t incident_count)
{
    const struct wire_update update = {.id = json_get_string(json, "id", ""),
                                       .name = json_get_string(json, "name", ""),
                                       .version = json_get_string(json, "version", "")};
    int64_t incident = json_get_int(json, "incident", 0);
    uint32_t count = marks->update_count;
    if (marks_add_update(marks, json_get_string(json, "plugin", ""), &update) != count ||
        incident < 0 || incident >= (int64_t)incident_count) {
        return false;
    }
    /* Up to 0.6.0, only the reason of an incident shows that a person has asked for a rollback. */
    bool rejected = json_get(json, "rejected") != NULL
                        ? json_get_bool(json, "rejected")
                        : marks->store->list[incident].cause.why == CAU_WHY_ROLLED_BACK;
    /* Up to 0.8.0, the marks do not show whether a person's rollback had a Query. */
    bool singled_out =
        json_get(json, "singled_out") != NULL ? json_get_bool(json, "singled_out") : rejected;
    marks->store->suspects[count] = (struct cau_suspect){.incident = (uint8_t)(1 + incident),
                                                         .used = json_get_bool(json, "used"),
                                                         .rejected = rejected,
                                                         .singled_out = singled_out};
    return true;
}

static bool parse_mark(struct marks *marks, const cJSON *json)
{
    const char *node = json_get_string(json, "node", "");
    const char *states = json_get_string(json, "states", "");
    if (*node == '\0' || marks_find(marks, node) != NULL || strlen(states) != marks->update_count ||
        states[strspn(states, "-?iruIRU")] != '\0') {
        return false;
    }
    struct mark *mark = marks_add(marks, node, json_get_int(json, "since", 0));
    cau_replace(&mark->run, copy_string(json, "run"));
    cau_replace(&mark->baseline, copy_string(json, "baseline"));
    strv_split(&mark->also_failed, json_get_string(json, "also_failed", ""), " ");
    strv_split(&mark->also_unpromoted, json_get_string(json, "also_unpromoted", ""), " ");
    strv_split(&mark->unscored, json_get_string(json, "unscored", ""), " ");
    for (uint32_t i = 0; i < marks->update_count; i++) {
        /* Versions up to 0.5.0 wrote a package that was new on the node in upper case. */
        marks->updates[i].added |= isupper((unsigned char)states[i]) != 0;
        marks->store->states[(size_t)mark->index * MARKS_UPDATES_MAX + i] =
            (uint8_t)suspect_state_of((enum wire_suspect)tolower((unsigned char)states[i]));
    }
    mark_row(mark)->has_fix = json_get_bool(json, "has_fix");
    mark_row(mark)->undo_begun = json_get_bool(json, "undo_begun");
    mark_row(mark)->undo_automatic = json_get_bool(json, "undo_automatic");
    mark_row(mark)->unknown = json_get_bool(json, "unknown");
    mark_row(mark)->released = true; /* it would be unknown if it had never had a suspect */
    return parse_cause(marks, json, &mark_row(mark)->cause);
}

static void parse_former(struct marks *marks, const char *text)
{
    STRV ids = {0};
    strv_split(&ids, text, " ");
    for (uint32_t i = 0; i < ids.count; i++) {
        CAU_OWNED char *name = xstrndup(ids.list[i], strcspn(ids.list[i], "="));
        const char *version = skip_prefix(ids.list[i] + strlen(name), "=");
        uint32_t index = marks_add_update(
            marks, "", &(struct wire_update){.id = ids.list[i], .name = name, .version = version});
        if (index < MARKS_UPDATES_MAX) {
            marks->store->suspects[index].former = true;
        }
    }
}

/* Up to 0.6.0, only the marks have a time. */
static void date_incidents(const struct cau_incidents *store)
{
    cau_msec latest = 0;
    for (uint32_t i = 0; i < store->node_count; i++) {
        latest = cau_msec_max(latest, store->marks[i].since);
    }
    for (uint32_t i = 0; i < CAU_INCIDENTS_MAX; i++) {
        if (store->list[i].failures > 0 && store->list[i].blamed_at == 0) {
            store->list[i].blamed_at = latest;
        }
    }
}

static bool parse_store(struct marks *marks, const cJSON *json)
{
    const cJSON *incidents = json_get_array(json, "incidents");
    struct cau_incident *next = marks_store(marks)->list;
    bool valid = json_count(incidents) <= CAU_INCIDENTS_MAX, doubtful = true;
    JSON_FOR_EACH (incident, incidents) {
        valid = valid && parse_incident(marks, incident, next++);
    }
    JSON_FOR_EACH (update, json_get_array(json, "updates")) {
        valid = valid && parse_update(marks, update, incidents != NULL ? json_count(incidents) : 1);
    }
    JSON_FOR_EACH (mark, json_get_array(json, "marks")) {
        valid = valid && parse_mark(marks, mark);
        /* One certain failure makes the single incident of a migration certain. */
        doubtful &= !valid || json_get_bool(mark, "doubtful") ||
                    !cau_mark_names_cause(marks->store->marks[marks->count - 1].cause.why);
    }
    if (!valid) {
        return false;
    }
    if (incidents == NULL) {
        marks_migrate(marks, doubtful);
    }
    date_incidents(marks->store);
    parse_former(marks, json_get_string(json, "former", ""));
    marks_settle(marks);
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
    return parse_store(marks, json);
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

cau_msec marks_blame_time(const struct service *service, cau_msec now)
{
    for (uint32_t i = 0; service != NULL && i < service->failure_count; i++) {
        now = cau_msec_max(now, service->failures[i].last);
    }
    return now;
}

void marks_adopt(struct marks *marks, const struct snapshot *snapshot)
{
    if (marks->epoch != 0 ? snapshot->lock.epoch > marks->epoch
                          : !streq(marks->stored, wire_text(snapshot->marks))) {
        marks_parse(marks, snapshot->marks);
    }
    for (uint32_t i = 0; i < marks->count; i++) {
        struct mark *mark = &marks->list[i];
        const struct service *service = services_find(&snapshot->services, mark->service);
        if (service != NULL) {
            cau_incidents_on_failure(marks->store, i, guard_failures(service, mark->node).last);
        }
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

static void put_cause(struct json_writer *json, const struct marks *marks,
                      const struct cau_cause *cause)
{
    json_put_string(json, "reason", cau_word_reason(cause->why));
    json_put_string(json, "service", marks_service_name(marks, cause->service));
    json_put_uint(json, "checks", cause->checks);
    json_put_if_true(json, "promotion", cause->promotion);
    json_put_if_true(json, "by_monitor", cause->by_monitor);
}

static void put_incident(struct json_writer *json, const struct marks *marks,
                         const struct cau_incident *incident)
{
    char run[37];
    json_begin_object(json, NULL);
    put_cause(json, marks, &incident->cause);
    json_put_string(json, "run", cau_word_guid(incident->run, run));
    json_put_int(json, "since", incident->blamed_at);
    json_put_uint(json, "failures", incident->failures);
    json_put_if_true(json, "doubtful", incident->doubtful);
    json_put_if_true(json, "narrowed", incident->narrowed);
    json_put_if_true(json, "ruled_out", incident->ruled_out);
    json_end(json);
}

static void put_mark(struct json_writer *json, const struct marks *marks, const struct mark *mark)
{
    CAU_TEXT(states);
    for (uint32_t i = 0; i < marks->update_count; i++) {
        if (cau_incident_of(marks->store, i) != NULL) {
            cau_text_printf(&states, "%c", (char)mark_state(mark, i));
        }
    }
    json_begin_object(json, NULL);
    json_put_string(json, "node", mark->node);
    put_cause(json, marks, &mark_row(mark)->cause);
    json_put_string(json, "run", mark->run);
    json_put_int(json, "since", mark_row(mark)->since);
    json_put_if_true(json, "has_fix", mark_row(mark)->has_fix);
    json_put_if_true(json, "undo_begun", mark_row(mark)->undo_begun);
    json_put_if_true(json, "undo_automatic", mark_row(mark)->undo_automatic);
    json_put_if_true(json, "unknown", mark_row(mark)->unknown);
    json_put_string(json, "baseline", mark->baseline);
    json_put_string(json, "states", states.data);
    put_names(json, "also_failed", &mark->also_failed);
    put_names(json, "also_unpromoted", &mark->also_unpromoted);
    put_names(json, "unscored", &mark->unscored);
    json_end(json);
}

static void put_update(struct json_writer *json, const struct suspect *update,
                       const struct cau_suspect *suspect)
{
    json_begin_object(json, NULL);
    json_put_string(json, "plugin", update->plugin);
    json_put_string(json, "id", update->id);
    json_put_string(json, "name", update->name);
    json_put_string(json, "version", update->version);
    json_put_uint(json, "incident", suspect->incident - 1u);
    json_put_if_true(json, "used", suspect->used);
    json_put_bool(json, "rejected", suspect->rejected);
    if (suspect->rejected || suspect->singled_out) {
        json_put_bool(json, "singled_out", suspect->singled_out);
    }
    json_end(json);
}

/* Lists the newest first. Those that were parsed, in that order, have no plug-in. */
static void list_former(const struct marks *marks, struct strv *ret)
{
    for (int parsed = 0; parsed <= 1; parsed++) {
        for (uint32_t i = 0; i < marks->update_count && ret->count < MARKS_FORMER_MAX; i++) {
            const struct suspect *one = &marks->updates[i];
            if (marks->store->suspects[i].former && *one->name != '\0' &&
                (*one->plugin == '\0') == parsed) {
                strv_addf(ret, "%s=%s", one->name, one->version);
            }
        }
    }
}

char *marks_print(const struct marks *marks)
{
    STRV former = {0};
    list_former(marks, &former);
    if (marks->count == 0 && former.count == 0 && marks->rollback == NULL &&
        marks->approved == NULL) {
        return xstrdup("");
    }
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
    put_names(&json, "former", &former);
    json_begin_array(&json, "incidents");
    for (uint32_t i = 0; marks->store != NULL && i < CAU_INCIDENTS_MAX; i++) {
        if (marks->store->list[i].cause.why != CAU_WHY_NONE) {
            put_incident(&json, marks, &marks->store->list[i]);
        }
    }
    json_end(&json);
    json_begin_array(&json, "updates");
    for (uint32_t i = 0; marks->store != NULL && i < marks->update_count; i++) {
        if (cau_incident_of(marks->store, i) != NULL) {
            put_update(&json, &marks->updates[i], &marks->store->suspects[i]);
        }
    }
    json_end(&json);
    json_begin_array(&json, "marks");
    for (uint32_t i = 0; i < marks->count; i++) {
        put_mark(&json, marks, &marks->list[i]);
    }
    json_end(&json);
    json_end(&json);
    return wire_base64(text.data, text.size);
}
