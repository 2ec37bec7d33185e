/* Writes and parses services.ndjson; see downtime.h. */
#include "core/driver/report/downtime.h"

#include "core/driver/times.h"
#include "core/driver/words.h"
#include "core/util/json.h"
#include "core/util/owned.h"

#include <errno.h>

static const char *const state_names[CAU_SERVICE_STATES] = {"Ignored", "Down", "Up", "Redundant"};
static const struct cau_words states = {"service state", state_names, CAU_SERVICE_STATES};

int cau_service_change_write(struct cau_sink *sink, const struct cau_service_change *change)
{
    char time[32];
    CAU_TEXT(line);
    cau_text_printf(&line, "{\"Timestamp\":\"%s\",\"Service\":", cau_word_time(change->at, time));
    cau_text_quote(&line, change->service);
    if (change->operation != NULL) {
        cau_text_printf(&line, ",\"Operation\":\"%s\",\"Duration\":\"%s\"", change->operation,
                        cau_word_duration(change->duration, time));
    } else {
        cau_text_printf(&line, ",\"State\":\"%s\"", cau_word(&states, change->state));
    }
    if (change->node != NULL) {
        cau_text_say(&line, ",\"Node\":");
        cau_text_quote(&line, change->node);
    }
    if (change->address_of != NULL) {
        cau_text_say(&line, ",\"AddressOf\":");
        cau_text_quote(&line, change->address_of);
    }
    cau_text_say(&line, change->failed ? ",\"Failed\":true" : "");
    cau_text_say(&line, change->may_stop ? ",\"MayStop\":true}\n" : "}\n");
    return line.failed ? -ENOMEM : sink->write(sink, line.data, line.size);
}

static bool parse_change(const cJSON *line, struct cau_service_change *ret)
{
    int state = cau_word_value(&states, json_get_string(line, "State", ""));
    *ret = (struct cau_service_change){.service = json_get_string(line, "Service", NULL),
                                       .node = json_get_string(line, "Node", NULL),
                                       .address_of = json_get_string(line, "AddressOf", NULL),
                                       .state = (uint8_t)state,
                                       .failed = json_get_bool(line, "Failed"),
                                       .may_stop = json_get_bool(line, "MayStop"),
                                       .operation = json_get_string(line, "Operation", NULL)};
    bool valid = ret->operation == NULL
                     ? state >= 0
                     : cau_parse_duration(json_get_string(line, "Duration", ""), &ret->duration);
    return valid && ret->service != NULL &&
           cau_parse_time(json_get_string(line, "Timestamp", ""), &ret->at);
}

struct numbered {
    struct cau_service_change change;
    size_t line; /* changes of one moment keep their order */
};

static int by_service_and_time(const void *a, const void *b)
{
    const struct numbered *x = a, *y = b;
    int order = strcmp(x->change.service, y->change.service);
    if (order != 0) {
        return order;
    }
    if (x->change.at != y->change.at) {
        return x->change.at < y->change.at ? -1 : 1;
    }
    return x->line < y->line ? -1 : 1;
}

int cau_service_log_parse(struct cau_service_log *ret, const char *text)
{
    size_t lines = 1, count = 0;
    for (const char *at = text; (at = strchr(at, '\n')) != NULL; at++) {
        lines++;
    }
    CAU_OWNED struct numbered *sorted = xcalloc(2 * lines, sizeof *sorted);
    *ret = (struct cau_service_log){.changes = xcalloc(2 * lines, sizeof *ret->changes),
                                    .lines = cJSON_CreateArray()};
    if (sorted == NULL || ret->changes == NULL || ret->lines == NULL) {
        return -ENOMEM;
    }
    for (const char *end; (end = strchr(text, '\n')) != NULL; text = end + 1) {
        cJSON *line = cJSON_ParseWithLength(text, (size_t)(end - text));
        struct cau_service_change change;
        if (!cJSON_AddItemToArray(ret->lines, line) || !parse_change(line, &change)) {
            continue;
        }
        sorted[count] = (struct numbered){change, count};
        count++;
        if (change.address_of != NULL && change.operation == NULL) {
            change.via = change.service;
            change.service = change.address_of;
            sorted[count] = (struct numbered){change, count};
            count++;
        }
    }
    qsort(sorted, count, sizeof *sorted, by_service_and_time);
    for (; ret->count < count; ret->count++) {
        ret->changes[ret->count] = sorted[ret->count].change;
    }
    return 0;
}

void cau_service_log_clear(struct cau_service_log *log)
{
    free(log->changes);
    cJSON_Delete(log->lines);
    *log = (struct cau_service_log){0};
}
