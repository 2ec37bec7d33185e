/* Turns the changes of each service into outages, and judges them by the course of the run. */
#include "core/driver/report/downtime_fold.h"

#include "core/driver/report/downtime.h"
#include "core/driver/report/groups.h"
#include "core/driver/report/json_tree.h"
#include "core/driver/times.h"
#include "core/driver/words.h"
#include "core/util/json.h"

#define NONE INT64_MIN

/* Pacemaker gives an operation's start in whole seconds of another clock, so it may seem to come
 * before the step of the run that caused it. */
#define EARLY_MS 2000

/* A service was down far longer than forecast above FACTOR * the worst simulated run + MARGIN. */
#define FORECAST_FACTOR    2
#define FORECAST_MARGIN_MS 30000

/* A cluster notices within this time that the loss of a node has cost its quorum. A later loss of
 * quorum is not the cause of an outage. */
#define DETECTION_MS 60000

#define NOTE_NAMES_MAX 3u

enum cause {
    DRAIN,
    FAILBACK,
    MAY_STOP,
    FAILURE,
    NO_QUORUM,
    NOT_MOVED,
    OTHER,
    TOO_FEW,
    SECOND_COPY,
    PROMOTION
};

static const struct {
    const char *name, *message; /* planned causes have no message */
} causes[] = {
    [DRAIN] = {"Drain", NULL},
    [FAILBACK] = {"Failback", NULL},
    [MAY_STOP] = {"MayStop", NULL},
    [FAILURE] = {"Failure", "the service or its node failed"},
    [NO_QUORUM] = {"NoQuorum", "the cluster had no quorum"},
    [NOT_MOVED] = {"NotMoved", "it was stopped and did not start on another node"},
    [OTHER] = {"Other", "it stopped while the run was not moving anything"},
    [TOO_FEW] = {"Other", "it had fewer instances than it needs"},
    [SECOND_COPY] = {"Other", "Pacemaker restarted it after finding a second copy on another node; "
                              "make sure that it does not start at boot"},
    [PROMOTION] = {"Other", "a replica was promoted although the run was not moving the primary; "
                            "check that it has all writes"},
};

struct outage {
    cau_msec from, to;
    const char *node, *to_node;
    uint8_t anomaly; /* enum cau_anomaly */
    bool failed, no_quorum, at_least, ended;
};

/* One service, while its changes go by. */
struct service {
    const struct cau_course *course;
    cJSON *outages, *no_spare, *operations;
    const struct cau_service_change *own; /* its last one, or NULL */
    struct cau_service_change *addresses; /* the latest change of each, during a sweep */
    size_t address_count;
    struct outage outage;    /* from is NONE while there is none */
    cau_msec no_spare_since; /* or NONE */
    cau_msec start; /* of the period, or of the log, which a real run begins a little later */
    cau_msec down_ms, no_spare_ms;
    cau_msec recovery_ms, recovered_at; /* of its clients: the sum, and the end of the last one */
    const char *first_node, *last_node;
    const char *message; /* about its first outage that was not planned */
    uint32_t moves;
    uint8_t state; /* enum cau_service_state; IGNORED also until it is first up */
    bool had_spare, may_stop, at_least, down_at_start;
};

/* ---- JSON ---- */

static void set_duration(cJSON *object, const char *name, cau_msec ms)
{
    char text[32];
    json_set_string(object, name, ms != NONE ? cau_word_duration(ms, text) : NULL);
}

static cJSON *append_interval(cJSON *list, cau_msec from, cau_msec to)
{
    char time[32];
    cJSON *item = json_append(list, cJSON_CreateObject());
    json_set_string(item, "StartTimestamp", cau_word_time(from, time));
    set_duration(item, "Duration", to - from);
    return item;
}

/* ---- causes ---- */

/* The latest end of the periods of that kind (and node, unless NULL) that hold `at`, or NONE. */
static cau_msec end_of(const struct cau_course *course, enum cau_period_kind kind, const char *node,
                       cau_msec at)
{
    cau_msec end = NONE;
    for (size_t i = 0; i < course->count && course->periods[i].from - EARLY_MS <= at; i++) {
        const struct cau_period *period = &course->periods[i];
        if (period->kind == kind && at <= period->to &&
            (node == NULL || strcmp(period->node, node) == 0)) {
            end = cau_msec_max(end, period->to);
        }
    }
    return end;
}

static enum cause cause_by_time(const struct service *service, const struct outage *outage)
{
    const struct cau_course *course = service->course;
    cau_msec drain_end = end_of(course, CAU_PERIOD_DRAIN, NULL, outage->from);
    bool failback = end_of(course, CAU_PERIOD_FAILBACK, NULL, outage->from) != NONE;
    bool takeover = end_of(course, CAU_PERIOD_TAKEOVER, NULL, outage->from) != NONE;
    /* Without a drain the restart of its node ends a service, which looks like a failure. */
    bool with_node = outage->node != NULL &&
                     end_of(course, CAU_PERIOD_UPDATE, outage->node, outage->from) != NONE;
    bool allowed = service->may_stop && (with_node || (drain_end != NONE && !outage->failed));
    if (outage->failed && !allowed) {
        return FAILURE;
    }
    if (!outage->ended && course->ended) {
        return allowed || failback || drain_end != NONE ? NOT_MOVED : OTHER;
    }
    if (outage->to <= drain_end) { /* which may be the next node's, right after a failback */
        bool moved_back =
            outage->node != NULL && outage->to_node != NULL &&
            end_of(course, CAU_PERIOD_FAILBACK, outage->to_node, outage->from) != NONE &&
            end_of(course, CAU_PERIOD_DRAIN, outage->node, outage->from) == NONE;
        return moved_back ? FAILBACK : DRAIN;
    }
    if (allowed) {
        return MAY_STOP;
    }
    if (drain_end != NONE && !failback && !takeover) {
        return NOT_MOVED;
    }
    /* The records of a dead coordinator's last steps may be lost. */
    return failback ? FAILBACK : takeover ? DRAIN : OTHER;
}

static enum cause cause_of(const struct service *service, const struct outage *outage)
{
    if (outage->anomaly == CAU_ANOMALY_SECOND_COPY) {
        return SECOND_COPY;
    }
    if (outage->anomaly == CAU_ANOMALY_PROMOTION) {
        return PROMOTION;
    }
    enum cause cause = cause_by_time(service, outage);
    bool unexplained = cause == NOT_MOVED || cause == OTHER;
    if (outage->no_quorum && (unexplained || cause == FAILURE)) {
        return NO_QUORUM;
    }
    return outage->anomaly == CAU_ANOMALY_TOO_FEW && unexplained ? TOO_FEW : cause;
}

/* ---- one service ---- */

static void end_outage(struct service *service, cau_msec at, const char *node, bool ended)
{
    struct outage outage = service->outage;
    service->outage.from = NONE;
    if (outage.from == NONE || (ended && at <= outage.from)) {
        return;
    }
    outage.to = at;
    outage.to_node = node;
    outage.ended = ended;
    enum cause cause = cause_of(service, &outage);
    cJSON *item = append_interval(service->outages, outage.from, at);
    json_set_string(item, "Node", outage.node);
    json_set_string(item, "ToNode", node);
    json_set_string(item, "Cause", causes[cause].name);
    json_set(item, "Planned", cJSON_CreateBool(causes[cause].message == NULL));
    json_set(item, "Ended", cJSON_CreateBool(ended));
    if (outage.at_least) {
        json_set(item, "AtLeast", cJSON_CreateTrue());
        service->at_least = true;
    }
    service->down_ms += at - outage.from;
    service->message = service->message != NULL ? service->message : causes[cause].message;
}

static void end_no_spare(struct service *service, cau_msec at)
{
    if (service->no_spare_since != NONE && at > service->no_spare_since) {
        append_interval(service->no_spare, service->no_spare_since, at);
        service->no_spare_ms += at - service->no_spare_since;
    }
    service->no_spare_since = NONE;
}

static void note_node(struct service *service, const char *node)
{
    if (node != NULL) {
        service->moves += service->last_node != NULL && strcmp(service->last_node, node) != 0;
        service->first_node = service->first_node != NULL ? service->first_node : node;
        service->last_node = node;
    }
}

static void apply(struct service *service, const struct cau_service_change *change, cau_msec at)
{
    bool down = change->state == CAU_SERVICE_DOWN;
    service->may_stop = change->may_stop;
    if (down && service->state == CAU_SERVICE_IGNORED) {
        service->down_at_start |= at <= service->start;
        return;
    }
    if (down && service->state != CAU_SERVICE_DOWN) {
        const char *node = change->node != NULL ? change->node : service->last_node;
        service->outage = (struct outage){.from = at, .node = node, .at_least = change->at_least};
        service->recovery_ms -= cau_msec_max(service->recovered_at - at, 0);
        service->recovered_at = at;
    } else if (change->state >= CAU_SERVICE_UP && service->state == CAU_SERVICE_DOWN) {
        service->recovery_ms += change->client_recovery;
        service->recovered_at = at + change->client_recovery;
    }
    if (change->anomaly > service->outage.anomaly) {
        service->outage.anomaly = change->anomaly;
    }
    if (change->anomaly == CAU_ANOMALY_PROMOTION) { /* even if no outage was measurable */
        service->message = causes[PROMOTION].message;
    }
    if (down) {
        service->outage.failed |= change->failed;
        service->outage.no_quorum |= change->no_quorum && at - service->outage.from <= DETECTION_MS;
    } else {
        end_outage(service, at, change->node, true);
        note_node(service, change->node);
    }
    service->state = change->state;
    if (!service->had_spare || !(down || change->state == CAU_SERVICE_UP)) {
        end_no_spare(service, at);
    } else if (service->no_spare_since == NONE) {
        service->no_spare_since = at;
    }
}

static void remember(struct service *service, const struct cau_service_change *change)
{
    if (change->via == NULL) {
        service->own = change;
        return;
    }
    for (size_t i = 0; i < service->address_count; i++) {
        if (streq(service->addresses[i].via, change->via)) {
            service->addresses[i] = *change;
            return;
        }
    }
    *ARRAY_APPEND(service->addresses, service->address_count) = *change;
}

/* In a switchover, an address may stay on the former primary's node until after the promotion. */
static bool is_left_behind(const struct service *service, const struct cau_service_change *address)
{
    const char *from = service->outage.node, *to = service->own->node;
    return service->state == CAU_SERVICE_DOWN && !service->outage.failed &&
           address->state >= CAU_SERVICE_UP && from != NULL && to != NULL &&
           address->node != NULL && streq(address->node, from) && !streq(to, from);
}

static bool lacks_address(const struct service *service)
{
    for (size_t i = 0; i < service->address_count; i++) {
        const struct cau_service_change *address = &service->addresses[i];
        if (address->state == CAU_SERVICE_DOWN || is_left_behind(service, address)) {
            return true;
        }
    }
    return false;
}

/* Its own state, unless an address does not lead to it. */
static void apply_state(struct service *service, cau_msec at,
                        const struct cau_service_change *cause)
{
    if (service->own == NULL) {
        return;
    }
    struct cau_service_change seen = *service->own;
    if (seen.state != CAU_SERVICE_IGNORED && lacks_address(service)) {
        seen.state = CAU_SERVICE_DOWN;
    }
    seen.failed = cause->failed;
    seen.no_quorum = cause->no_quorum;
    seen.at_least = cause->at_least;
    seen.anomaly = cause->anomaly;
    apply(service, &seen, at);
}

static void add_operation(struct service *service, const struct cau_service_change *change)
{
    cJSON *item = append_interval(service->operations, change->at, change->at + change->duration);
    json_set_string(item, "Operation", change->operation);
    json_set_string(item, "Node", change->node);
}

/* One period of activity: it begins in the state of the last change before it. */
static void sweep(struct service *service, const struct cau_service_change *changes, size_t count,
                  const struct cau_period *active)
{
    size_t i = 0;
    service->own = NULL;
    service->start = cau_msec_max(service->start, active->from);
    for (; i < count && changes[i].at <= active->from; i++) {
        if (changes[i].operation == NULL) {
            remember(service, &changes[i]);
        }
    }
    service->state = CAU_SERVICE_IGNORED;
    apply_state(service, active->from, &(struct cau_service_change){0});
    for (; i < count && changes[i].at <= active->to; i++) {
        if (changes[i].operation != NULL) {
            add_operation(service, &changes[i]);
        } else {
            remember(service, &changes[i]);
            apply_state(service, changes[i].at, &changes[i]);
        }
    }
    end_outage(service, active->to, NULL, false);
    end_no_spare(service, active->to);
    free(service->addresses);
    service->addresses = NULL;
    service->address_count = 0;
}

static cau_msec seconds_of(const cJSON *object, const char *name)
{
    double seconds = json_get_number(object, name, -1);
    return seconds >= 0 && seconds < 1e9 ? (cau_msec)(seconds * 1000 + 0.5) : NONE;
}

static void add_forecast(struct service *service, cJSON *result, const cJSON *forecasts,
                         const char *name)
{
    const cJSON *forecast = json_first(forecasts);
    while (forecast != NULL && strcmp(json_get_string(forecast, "Name", ""), name) != 0) {
        forecast = forecast->next;
    }
    if (forecast == NULL) {
        return;
    }
    cau_msec typical = seconds_of(forecast, "DownSeconds");
    cau_msec most = seconds_of(forecast, "DownSecondsAtMost");
    set_duration(result, "ForecastDownDuration",
                 json_get_bool(forecast, "Unknown") ? NONE : typical);
    set_duration(result, "ForecastDownDurationAtMost", most);
    if (service->message == NULL && most != NONE &&
        service->down_ms > FORECAST_FACTOR * most + FORECAST_MARGIN_MS) {
        service->message = "it was down far longer than forecast";
    }
}

static void add_service(cJSON *result, const struct cau_course *course,
                        const struct cau_service_change *changes, size_t count,
                        const cJSON *forecasts, cau_msec log_start)
{
    struct service service = {.course = course,
                              .start = log_start,
                              .outages = cJSON_CreateArray(),
                              .no_spare = cJSON_CreateArray(),
                              .operations = cJSON_CreateArray(),
                              .recovered_at = course->periods[0].from,
                              .outage.from = NONE,
                              .no_spare_since = NONE};
    for (size_t i = 0; i < count; i++) { /* it may get its spare only later, as in a rollback */
        service.had_spare |= changes[i].operation == NULL && changes[i].via == NULL &&
                             changes[i].state == CAU_SERVICE_REDUNDANT;
    }
    for (size_t i = 0; i < course->count; i++) {
        if (course->periods[i].kind == CAU_PERIOD_ACTIVE) {
            sweep(&service, changes, count, &course->periods[i]);
        }
    }
    bool up = service.state >= CAU_SERVICE_UP;
    json_set_string(result, "Name", changes->service);
    json_set_string(result, "FirstNode", service.first_node);
    json_set_string(result, "LastNode", up ? service.last_node : NULL);
    json_set(result, "Moves", cJSON_CreateNumber(service.moves));
    set_duration(result, "DownDuration", service.down_ms + service.recovery_ms);
    if (service.recovery_ms > 0) {
        set_duration(result, "ClientRecoveryDuration", service.recovery_ms);
    }
    if (service.at_least) {
        json_set(result, "AtLeast", cJSON_CreateTrue());
    }
    if (service.down_at_start) {
        json_set(result, CAU_DOWN_AT_START, cJSON_CreateTrue());
    }
    set_duration(result, "NoSpareDuration", service.had_spare ? service.no_spare_ms : NONE);
    add_forecast(&service, result, forecasts, changes->service);
    json_set(result, "Unexpected", cJSON_CreateBool(service.message != NULL));
    if (service.message != NULL) {
        json_set_string(result, "Message", service.message);
    }
    json_set(result, "Outages", service.outages);
    json_set(result, "NoSpare", service.no_spare);
    json_set(result, "Operations", service.operations);
}

/* ---- all of them ---- */

/* A report has notes only once its run has ended. */
static void add_notes(cJSON *result, const char *id, const struct strv *messages)
{
    cJSON *notes = cJSON_GetObjectItemCaseSensitive(result, "Notes");
    for (uint32_t i = 0; cJSON_IsArray(notes) && i < messages->count; i++) {
        cJSON *note = json_append(notes, cJSON_CreateObject());
        json_set_string(note, "Id", id);
        json_set_string(note, "Message", messages->list[i]);
    }
}

static void add_canary_note(cJSON *result, const struct cau_service_log *log)
{
    STRV untried = {0}, messages = {0};
    for (size_t i = 0; log->has_canary && i < log->count; i++) {
        const struct cau_service_change *change = &log->changes[i];
        if (change->operation == NULL && change->state >= CAU_SERVICE_UP &&
            !strv_contains(&log->on_canary, change->service)) {
            strv_add_once(&untried, change->service);
        }
    }
    if (untried.count > 0) {
        CAU_OWNED char *names = strv_join(&untried, ", ");
        strv_addf(&messages, "no canary ran these services with the updates: %s", names);
        add_notes(result, CAU_NOT_ON_CANARY, &messages);
    }
}

static void add_recovery_note(cJSON *result)
{
    CAU_TEXT(list);
    STRV messages = {0};
    uint32_t count = 0;
    JSON_FOR_EACH (service, json_get(result, "Services")) {
        char text[32];
        cau_msec ms;
        if (cau_parse_duration(json_get_string(service, "ClientRecoveryDuration", ""), &ms) &&
            count++ < NOTE_NAMES_MAX) {
            cau_text_item(&list, ", ", "%s for %s", cau_format_duration(ms, text),
                          json_get_string(service, "Name", ""));
        }
    }
    if (count > NOTE_NAMES_MAX) {
        cau_text_printf(&list, " and %u more", count - NOTE_NAMES_MAX);
    }
    if (count > 0) {
        strv_addf(&messages,
                  "the downtime includes the time that clients may need to recover, which is not "
                  "measured: %s",
                  list.data);
        add_notes(result, CAU_CLIENT_RECOVERY, &messages);
    }
}

static bool is_rollback(const cJSON *result)
{
    JSON_FOR_EACH (note, json_get(result, "Notes")) {
        int number = cau_word_value(&cau_words_note, json_get_string(note, "Id", ""));
        if (number >= 0 && 1u << number == CAU_NOTE_ROLLBACK) {
            return true;
        }
    }
    return false;
}

static void add_down_at_start_note(cJSON *result)
{
    STRV down = {0}, messages = {0};
    JSON_FOR_EACH (service, json_get(result, "Services")) {
        if (json_get_bool(service, CAU_DOWN_AT_START)) {
            strv_add(&down, json_get_string(service, "Name", ""));
        }
    }
    if (down.count > 0) {
        CAU_OWNED char *names = cau_join_names(&down, NOTE_NAMES_MAX);
        strv_addf(&messages, "%s %s already down at the start%s; that outage is not counted", names,
                  down.count == 1 ? "was" : "were", is_rollback(result) ? " of the rollback" : "");
        add_notes(result, CAU_DOWN_AT_START, &messages);
    }
}

void cau_downtime_fold(cJSON *result, struct cau_course *course, const char *services,
                       const char *forecast)
{
    CAU_AT_END(cau_service_log_clear) struct cau_service_log log;
    cau_service_log_parse(&log, services);
    if (log.count == 0 || course->count == 0) {
        return;
    }
    add_notes(result, CAU_SERVICE_MOVED, &log.moves);
    add_notes(result, CAU_DOWNTIME_UNKNOWN, &log.gaps);
    add_canary_note(result, &log);
    cau_msec earliest = CAU_NEVER, latest = NONE;
    for (size_t i = 0; i < log.count; i++) {
        if (log.changes[i].operation == NULL) {
            earliest = cau_msec_min(earliest, log.changes[i].at);
        }
        latest = cau_msec_max(latest, log.changes[i].at);
    }
    cau_course_finish(course, latest);
    JSON_OWNED *expected = cJSON_Parse(forecast);
    cJSON *list = json_set(result, "Services", cJSON_CreateArray());
    for (size_t first = 0, end = 0; first < log.count; first = end) {
        const struct cau_service_change *changes = &log.changes[first];
        while (end < log.count && strcmp(log.changes[end].service, changes->service) == 0) {
            end++;
        }
        add_service(json_append(list, cJSON_CreateObject()), course, changes, end - first,
                    json_get(expected, "Services"), earliest);
    }
    add_recovery_note(result);
    add_down_at_start_note(result);
}
