/* Writes and parses services.ndjson; see downtime.h. */
#include "core/driver/report/downtime.h"

#include "core/driver/report/json_tree.h"
#include "core/driver/times.h"
#include "core/driver/words.h"
#include "core/util/json.h"
#include "core/util/json_write.h"

static const char *const state_names[CAU_SERVICE_STATES] = {"Ignored", "Down", "Up", "Redundant"};
static const struct cau_words states = {"service state", state_names, CAU_SERVICE_STATES};

static const char *const anomaly_names[CAU_ANOMALIES] = {"None", "TooFewInstances", "SecondCopy",
                                                         "UnplannedPromotion"};
static const struct cau_words anomalies = {"anomaly", anomaly_names, CAU_ANOMALIES};

const char *cau_service_state_name(enum cau_service_state state)
{
    return state_names[state];
}

int cau_service_change_write(struct cau_sink *sink, const struct cau_service_change *change)
{
    char time[32];
    CAU_TEXT(line);
    struct json_writer json = {.out = &line, .layout = JSON_COMPACT};
    json_begin_object(&json, NULL);
    json_put_string(&json, "Timestamp", cau_word_time(change->at, time));
    json_put_string(&json, "Service", change->service);
    if (change->operation != NULL) {
        json_put_string(&json, "Operation", change->operation);
        json_put_string(&json, "Duration", cau_word_duration(change->duration, time));
    } else {
        json_put_string(&json, "State", cau_word(&states, change->state));
    }
    if (change->node != NULL) {
        json_put_string(&json, "Node", change->node);
    }
    if (change->address_of != NULL) {
        json_put_string(&json, "AddressOf", change->address_of);
    }
    if (change->anomaly != CAU_ANOMALY_NONE) {
        json_put_string(&json, "Anomaly", cau_word(&anomalies, change->anomaly));
    }
    if (change->failed) {
        json_put_bool(&json, "Failed", true);
    }
    if (change->no_quorum) {
        json_put_bool(&json, "NoQuorum", true);
    }
    if (change->no_successor) {
        json_put_bool(&json, "NoSuccessor", true);
    }
    if (change->at_least) {
        json_put_bool(&json, "AtLeast", true);
    }
    if (change->client_recovery > 0) {
        json_put_string(&json, CAU_CLIENT_RECOVERY,
                        cau_word_duration(change->client_recovery, time));
    }
    if (change->may_stop) {
        json_put_bool(&json, "MayStop", true);
    }
    json_end(&json);
    cau_text_say(&line, "\n");
    return sink->write(sink, line.data, line.size);
}

int cau_service_note_write(struct cau_sink *sink, cau_msec at, const char *id, const char *message)
{
    char time[32];
    CAU_TEXT(line);
    struct json_writer json = {.out = &line, .layout = JSON_COMPACT};
    json_begin_object(&json, NULL);
    json_put_string(&json, "Timestamp", cau_word_time(at, time));
    json_put_string(&json, id, message);
    json_end(&json);
    cau_text_say(&line, "\n");
    return sink->write(sink, line.data, line.size);
}

static int write_list(struct cau_sink *sink, cau_msec at, const char *key,
                      const struct strv *messages)
{
    char time[32];
    CAU_TEXT(line);
    struct json_writer json = {.out = &line, .layout = JSON_COMPACT};
    json_begin_object(&json, NULL);
    json_put_string(&json, "Timestamp", cau_word_time(at, time));
    json_put_strings(&json, key, messages);
    json_end(&json);
    cau_text_say(&line, "\n");
    return sink->write(sink, line.data, line.size);
}

int cau_service_canary_write(struct cau_sink *sink, cau_msec at, const struct strv *services)
{
    return write_list(sink, at, "CanaryRuns", services);
}

static void parse_canary(struct cau_service_log *log, const cJSON *line)
{
    const cJSON *services = json_get_array(line, "CanaryRuns");
    log->has_canary |= services != NULL;
    JSON_FOR_EACH (service, services) {
        if (cJSON_IsString(service)) {
            strv_add_once(&log->on_canary, service->valuestring);
        }
    }
}

static bool parse_change(const cJSON *line, struct cau_service_change *ret)
{
    int state = cau_word_value(&states, json_get_string(line, "State", ""));
    int anomaly = cau_word_value(&anomalies, json_get_string(line, "Anomaly", ""));
    *ret =
        (struct cau_service_change){.service = json_get_string(line, "Service", NULL),
                                    .node = json_get_string(line, "Node", NULL),
                                    .address_of = json_get_string(line, "AddressOf", NULL),
                                    .state = (uint8_t)state,
                                    .anomaly = (uint8_t)(anomaly < 0 ? CAU_ANOMALY_NONE : anomaly),
                                    .failed = json_get_bool(line, "Failed"),
                                    .at_least = json_get_bool(line, "AtLeast"),
                                    .no_quorum = json_get_bool(line, "NoQuorum"),
                                    .no_successor = json_get_bool(line, "NoSuccessor"),
                                    .may_stop = json_get_bool(line, "MayStop"),
                                    .operation = json_get_string(line, "Operation", NULL)};
    if (!cau_parse_duration(json_get_string(line, CAU_CLIENT_RECOVERY, ""),
                            &ret->client_recovery)) {
        ret->client_recovery = 0;
    }
    bool valid = ret->operation == NULL
                     ? state >= 0
                     : cau_parse_duration(json_get_string(line, "Duration", ""), &ret->duration);
    return valid && ret->service != NULL &&
           cau_parse_time(json_get_string(line, "Timestamp", ""), &ret->at);
}

static int by_service_and_time(const void *a, const void *b)
{
    const struct cau_service_change *x = a, *y = b;
    int order = strcmp(x->service, y->service);
    if (order != 0) {
        return order;
    }
    if (x->at != y->at) {
        return x->at < y->at ? -1 : 1;
    }
    return x->order < y->order ? -1 : 1;
}

static void add_change(struct cau_service_log *log, struct cau_service_change change)
{
    change.order = log->count;
    *ARRAY_APPEND(log->changes, log->count) = change;
}

static void parse_note(struct strv *messages, const cJSON *line, const char *id)
{
    const char *message = json_get_string(line, id, NULL);
    if (message != NULL) {
        strv_add_once(messages, message);
    }
}

void cau_service_log_parse(struct cau_service_log *ret, const char *text)
{
    *ret = (struct cau_service_log){.lines = cJSON_CreateArray()};
    const char *end = text + strlen(text);
    for (cJSON *line = NULL; json_next_line(&text, end, &line);) {
        struct cau_service_change change;
        parse_note(&ret->moves, line, CAU_SERVICE_MOVED);
        parse_note(&ret->gaps, line, CAU_DOWNTIME_UNKNOWN);
        parse_canary(ret, line);
        if (!parse_change(line, &change)) {
            continue;
        }
        json_append(ret->lines, line);
        line = NULL;
        add_change(ret, change);
        if (change.address_of != NULL && change.operation == NULL) {
            change.via = change.service;
            change.service = change.address_of;
            add_change(ret, change);
        }
    }
    if (ret->count > 0) {
        qsort(ret->changes, ret->count, sizeof *ret->changes, by_service_and_time);
    }
}

void cau_service_log_clear(struct cau_service_log *log)
{
    free(log->changes);
    strv_clear(&log->moves);
    strv_clear(&log->gaps);
    strv_clear(&log->on_canary);
    cJSON_Delete(log->lines);
    *log = (struct cau_service_log){0};
}
