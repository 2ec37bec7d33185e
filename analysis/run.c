/* Loading a run directory: the files in turn, then everything moved to the run's zero point. */
#include "analysis/run.h"
#include "analysis/reader.h"
#include "core/driver/report/summary.h"
#include "core/driver/times.h"
#include "core/driver/words.h"
#include "core/util/owned.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

int reader_fail(struct reader *reader, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    CAU_OWNED char *message = xvasprintf(format, args);
    va_end(args);
    reader->why = xasprintf("%s/%s", reader->dir, message);
    return -EINVAL;
}

void reader_saw(struct reader *reader, int64_t utc_ms)
{
    if (utc_ms < reader->first_utc_ms) {
        reader->first_utc_ms = utc_ms;
    }
    if (utc_ms > reader->last_utc_ms) {
        reader->last_utc_ms = utc_ms;
    }
}

const char *reader_reason(const char *word)
{
    int why = cau_word_value(&cau_words_reason, word);
    if (why >= 0) {
        return cau_sentence_reason((uint8_t)why);
    }
    return word;
}

static struct run_node new_node(const char *name)
{
    return (struct run_node){.name = name,
                             .site = "",
                             .status = "",
                             .reason = "",
                             .why = "",
                             .boot = "",
                             .soft = "",
                             .rebooted = "",
                             .ended_ms = RUN_NO_TIME,
                             .suspended_ms = RUN_NO_TIME};
}

struct run_node *reader_node(struct reader *reader, const char *name)
{
    struct run *run = reader->run;
    const char *clean = run_memory_text(run->memory, name);
    for (size_t i = 0; i < run->node_count; i++) {
        if (strcmp(run->nodes[i].name, clean) == 0) {
            return &run->nodes[i];
        }
    }
    *RUN_APPEND(run->memory, run->nodes, run->node_count) = new_node(clean);
    return &run->nodes[run->node_count - 1];
}

struct run_mark *reader_mark(struct reader *reader, int64_t at_utc_ms)
{
    struct run *run = reader->run;
    struct run_mark *mark = RUN_APPEND(run->memory, run->marks, run->mark_count);
    *mark = (struct run_mark){.at_ms = at_utc_ms,
                              .node = RUN_NO_NODE,
                              .kind = RUN_MARK_OTHER,
                              .event = "",
                              .label = "",
                              .who = "",
                              .text = ""};
    return mark;
}

static void band_add(struct run *run, enum run_band_kind kind, int64_t from_ms, int64_t to_ms)
{
    if (to_ms > from_ms) {
        *RUN_APPEND(run->memory, run->bands, run->band_count) =
            (struct run_band){from_ms, to_ms, kind};
    }
}

/* Quorum from the votes, cuts from the marks, nobody at work from the gaps of the coordinator's
 * lane. Marks are in order of time. */
static void bands_find(struct run *run)
{
    int64_t lost_ms = RUN_NO_TIME, cut_ms = 0;
    for (size_t i = 0; i < run->vote_count; i++) {
        const struct run_votes *votes = &run->votes[i];
        if (!votes->quorate && lost_ms == RUN_NO_TIME) {
            lost_ms = votes->at_ms;
        }
        if (votes->quorate && lost_ms != RUN_NO_TIME) {
            band_add(run, RUN_BAND_NO_QUORUM, lost_ms, votes->at_ms);
            lost_ms = RUN_NO_TIME;
        }
    }
    if (lost_ms != RUN_NO_TIME) {
        band_add(run, RUN_BAND_NO_QUORUM, lost_ms, run->end_ms);
    }
    size_t cuts = 0; /* several may overlap */
    for (size_t i = 0; i < run->mark_count; i++) {
        const struct run_mark *mark = &run->marks[i];
        if (strcmp(mark->event, "partition") == 0 && cuts++ == 0) {
            cut_ms = mark->at_ms;
        }
        if (strcmp(mark->event, "heal") == 0 && cuts > 0 && --cuts == 0) {
            band_add(run, RUN_BAND_CUT, cut_ms, mark->at_ms);
        }
    }
    if (cuts) {
        band_add(run, RUN_BAND_CUT, cut_ms, run->end_ms);
    }
    const struct cau_lane *driver = &run->coordinator;
    for (size_t i = 0; i < driver->count; i++) {
        bool last = i + 1 == driver->count;
        band_add(run, RUN_BAND_NO_COORDINATOR, driver->spans[i].to_ms,
                 last ? run->end_ms : driver->spans[i + 1].from_ms);
    }
}

static void storage_measure(struct run *run)
{
    for (size_t i = 0; i < run->mark_count; i++) {
        struct run_mark *mark = &run->marks[i], *next = mark + 1,
                        *end = run->marks + run->mark_count;
        if (strcmp(mark->event, "storage_degraded") != 0) {
            continue;
        }
        while (next < end && !(next->storage && next->node == mark->node)) {
            next++;
        }
        mark->degraded_ms =
            cau_msec_min(next < end ? next->at_ms : CAU_NEVER, run->end_ms) - mark->at_ms;
    }
}

static int mark_order(const void *a, const void *b)
{
    const struct run_mark *x = a, *y = b;
    if (x->at_ms != y->at_ms) {
        return x->at_ms < y->at_ms ? -1 : 1;
    }
    if (x->node != y->node) {
        return x->node < y->node ? -1 : 1;
    }
    if (x->kind != y->kind) {
        return x->kind < y->kind ? -1 : 1;
    }
    int order = strcmp(x->who, y->who);
    return order ? order : strcmp(x->event, y->event);
}

static void shift_spans(struct cau_lane *lane, int64_t zero_utc_ms)
{
    for (size_t i = 0; i < lane->count; i++) {
        lane->spans[i].from_ms -= zero_utc_ms;
        lane->spans[i].to_ms -= zero_utc_ms;
    }
}

static void finish_node(struct run_node *node, int64_t end_utc_ms, int64_t zero_utc_ms)
{
    cau_lane_finish(&node->lane, end_utc_ms);
    shift_spans(&node->lane, zero_utc_ms);
    if (node->ended_ms != RUN_NO_TIME) {
        node->ended_ms -= zero_utc_ms;
    }
    for (size_t i = 0; i < node->error_count; i++) {
        node->errors[i].at_ms -= zero_utc_ms;
    }
    if (node->suspended_ms != RUN_NO_TIME) {
        return;
    }
    node->suspended_ms = 0;
    for (size_t i = 0; i < node->lane.count; i++) {
        if (node->lane.spans[i].standby == CAU_STANDBY_OURS) {
            node->suspended_ms += node->lane.spans[i].to_ms - node->lane.spans[i].from_ms;
        }
    }
}

/* A coordinator that died, and after whose death no record came but a successor's, was the one at
 * work: its span ends there. */
static void coordinator_deaths(struct run *run)
{
    for (size_t i = 0; i < run->mark_count; i++) {
        const struct run_mark *mark = &run->marks[i];
        if (strcmp(mark->event, "coordinator_died") != 0) {
            continue;
        }
        for (size_t k = 0; k < run->coordinator.count; k++) {
            struct cau_span *span = &run->coordinator.spans[k];
            bool inside = span->from_ms <= mark->at_ms &&
                          (span->to_ms == RUN_NO_TIME || mark->at_ms < span->to_ms);
            if (inside && run->coordinator_seen_ms[k] <= mark->at_ms) {
                span->to_ms = mark->at_ms;
            }
        }
    }
}

void run_role_down(struct run *run, struct run_role *role, int64_t at_utc_ms)
{
    if (role->since_ms == RUN_NO_TIME || at_utc_ms <= role->since_ms) {
        return;
    }
    int64_t down = at_utc_ms - role->since_ms;
    *RUN_APPEND(run->memory, role->gaps, role->stops) =
        (struct run_outage){.from_ms = role->since_ms, .to_ms = at_utc_ms, .node = role->node};
    role->down_ms += down;
    role->longest_ms = down > role->longest_ms ? down : role->longest_ms;
}

/* A real run's scenario starts before the question whether to begin, which may stand for long. */
static void zero_to_first(struct run *run, const struct reader *reader)
{
    int64_t zero = reader->first_utc_ms;
    if (run->rest_count) {
        zero = cau_msec_min(zero, run->rests[0].from_ms);
    }
    for (size_t i = 0; i < run->vote_count; i++) {
        run->votes[i].at_ms += run->zero_utc_ms - zero;
    }
    run->zero_utc_ms = zero;
}

static void zero_set(struct run *run, struct reader *reader)
{
    bool known = reader->first_utc_ms != INT64_MAX;
    if (run->zero_utc_ms == RUN_NO_TIME) {
        run->zero_utc_ms = known ? reader->first_utc_ms : 0;
    }
    int64_t end = reader->result_utc_ms != INT64_MIN ? reader->result_utc_ms
                  : known                            ? reader->last_utc_ms
                                                     : run->zero_utc_ms;
    reader_silence(reader, end);
    if (known && (reader->watching || !run->simulated)) {
        zero_to_first(run, reader);
    }
    for (size_t i = 0; i < run->rest_count; i++) {
        run->rests[i].from_ms -= run->zero_utc_ms;
        run->rests[i].to_ms -= run->zero_utc_ms;
    }
    coordinator_deaths(run);
    for (size_t i = 0; i < run->node_count; i++) {
        finish_node(&run->nodes[i], end, run->zero_utc_ms);
    }
    for (size_t i = 0; i < run->coordinator.count; i++) {
        struct cau_span *span = &run->coordinator.spans[i];
        span->to_ms = span->to_ms != RUN_NO_TIME ? span->to_ms : cau_msec_max(end, span->from_ms);
    }
    shift_spans(&run->coordinator, run->zero_utc_ms);
    for (size_t i = 0; i < run->mark_count; i++) {
        run->marks[i].at_ms -= run->zero_utc_ms;
    }
    for (size_t i = 0; i < run->update_count; i++) {
        run->updates[i].at_ms -= run->zero_utc_ms;
    }
    for (size_t i = 0; i < run->role_count; i++) {
        run_role_down(run, &run->roles[i], end);
        run->roles[i].since_ms -= run->roles[i].since_ms == RUN_NO_TIME ? 0 : run->zero_utc_ms;
    }
    run->end_ms = end - run->zero_utc_ms;
    run->start_ms = run->start_ms == RUN_NO_TIME ? 0 : run->start_ms - run->zero_utc_ms;
    char text[32];
    run->zero = known ? run_memory_text(run->memory, run_word_time(run, 0, text)) : "";
    if (run->mark_count) {
        qsort(run->marks, run->mark_count, sizeof(*run->marks), mark_order);
    }
    bands_find(run);
    storage_measure(run);
    reader_find_lost_copies(reader);
    if (!reader->has_world) {
        run->role_count = 0; /* nobody wrote down where they were */
    }
    reader_services_complete(run);
}

static struct run *load(const char *dir, bool watching, int64_t now_utc_ms, char **reterr_why)
{
    static int (*const parts[])(struct reader *) = {
        reader_scenario, reader_manifest, reader_records, reader_report,
        reader_world,    reader_votes,    reader_sites};
    struct run_memory *memory = run_memory_new();
    struct run *run = run_memory_get(memory, sizeof(*run));
    *reterr_why = NULL;
    *run = (struct run){.cluster = "",
                        .run_id = "",
                        .scenario = "",
                        .assumed = "",
                        .status = "",
                        .reason = "",
                        .why = "",
                        .zero = "",
                        .warning = "",
                        .zero_utc_ms = RUN_NO_TIME,
                        .start_ms = RUN_NO_TIME,
                        .memory = memory};
    struct reader reader = {.run = run,
                            .dir = dir,
                            .watching = watching,
                            .first_utc_ms = INT64_MAX,
                            .last_utc_ms = INT64_MIN,
                            .result_utc_ms = INT64_MIN,
                            .record_utc_ms = RUN_NO_TIME};
    int error = 0;
    for (size_t i = 0; i < ARRAY_SIZE(parts) && !error; i++) {
        error = parts[i](&reader);
    }
    if (watching && !*run->status && reader.last_utc_ms != INT64_MIN) {
        reader_saw(&reader, cau_msec_max(now_utc_ms, reader.last_utc_ms + 1));
    }
    if (!error) {
        zero_set(run, &reader);
        return run;
    }
    *reterr_why = reader.why;
    run_free(run);
    return NULL;
}

struct run *run_load(const char *dir, char **reterr_why)
{
    return load(dir, false, RUN_NO_TIME, reterr_why);
}

struct run *run_watch(const char *dir, int64_t now_utc_ms, char **reterr_why)
{
    return load(dir, true, now_utc_ms, reterr_why);
}

void run_free(struct run *run)
{
    if (run) {
        for (size_t i = 0; i < run->node_count; i++) {
            cau_lane_clear(&run->nodes[i].lane);
        }
        cau_lane_clear(&run->coordinator);
        run_memory_free(run->memory);
    }
}

int64_t run_unquorate_ms(const struct run *run)
{
    int64_t sum = 0;
    for (size_t i = 0; i < run->band_count; i++) {
        if (run->bands[i].kind == RUN_BAND_NO_QUORUM) {
            sum += run->bands[i].to_ms - run->bands[i].from_ms;
        }
    }
    return sum;
}

/* The part of a row of the votes that lies in the run; it may be empty. */
static struct run_rest duration_of_votes(const struct run *run, size_t row)
{
    int64_t from = cau_msec_max(run->votes[row].at_ms, run->start_ms);
    int64_t to = row + 1 < run->vote_count ? run->votes[row + 1].at_ms : run->end_ms;
    return (struct run_rest){from, cau_msec_max(from, cau_msec_min(to, run->end_ms))};
}

int64_t run_exposed_ms(const struct run *run)
{
    int64_t sum = 0;
    for (size_t i = 0; i < run->vote_count; i++) {
        struct run_rest row = duration_of_votes(run, i);
        sum += run->votes[i].quorate && run->votes[i].margin <= 0 ? row.to_ms - row.from_ms : 0;
    }
    return sum;
}

struct change {
    int64_t at_ms, out;
};

static int compare_changes(const void *a, const void *b)
{
    const struct change *x = a, *y = b;
    return (x->at_ms > y->at_ms) - (x->at_ms < y->at_ms);
}

/* The votes count the nodes that are absent or in the run's standby; the spans add those in an
 * administrator's. */
int64_t run_last_place_ms(const struct run *run)
{
    CAU_OWNED struct change *changes = NULL;
    size_t count = 0;
    for (size_t i = 0; i < run->vote_count; i++) {
        struct run_rest row = duration_of_votes(run, i);
        *ARRAY_APPEND(changes, count) = (struct change){row.from_ms, run->votes[i].out + 1};
        *ARRAY_APPEND(changes, count) = (struct change){row.to_ms, -run->votes[i].out - 1};
    }
    for (size_t i = 0; i < run->node_count; i++) {
        const struct cau_lane *lane = &run->nodes[i].lane;
        for (size_t k = 0; k < lane->count; k++) {
            const struct cau_span *span = &lane->spans[k];
            if (span->standby == CAU_STANDBY_OTHER && !span->down &&
                span->phase != RUN_PHASE_RESTART) {
                *ARRAY_APPEND(changes, count) = (struct change){span->from_ms, 1};
                *ARRAY_APPEND(changes, count) = (struct change){span->to_ms, -1};
            }
        }
    }
    if (count == 0) {
        return 0;
    }
    qsort(changes, count, sizeof *changes, compare_changes);
    int64_t sum = 0, out_and_one = 0;
    for (size_t i = 0; i + 1 < count; i++) {
        out_and_one += changes[i].out;
        sum +=
            out_and_one >= (int64_t)run->node_count ? changes[i + 1].at_ms - changes[i].at_ms : 0;
    }
    return sum;
}

int64_t run_least_margin(const struct run *run)
{
    int64_t least = INT64_MAX;
    for (size_t i = 0; i < run->vote_count; i++) {
        if (run->votes[i].margin < least) {
            least = run->votes[i].margin;
        }
    }
    return least;
}

char *run_word_clock(int64_t at_ms, char buf[32])
{
    char hours[32], rest[32];
    int64_t size = imaxabs(at_ms) / 1000 * 1000, part = size % 3600000;
    snprintf(buf, 32, "%s%.20s%.10s", at_ms < 0 ? "-" : "",
             size > part ? cau_format_duration(size - part, hours) : "",
             part > 0 || size == 0 ? cau_format_duration(part, rest) : "");
    return buf;
}

char *run_word_seconds(int64_t ms, char buf[32])
{
    int64_t size = ms < 0 ? -ms : ms;
    snprintf(buf, 32, "%s%" PRId64 ".%03" PRId64, ms < 0 ? "-" : "", size / 1000, size % 1000);
    return buf;
}

char *run_word_stamp(const struct run *run, int64_t at_ms, char buf[32])
{
    return cau_word_time(run->zero_utc_ms + at_ms, buf);
}

char *run_word_time(const struct run *run, int64_t at_ms, char buf[32])
{
    int64_t utc_ms = run->zero_utc_ms + at_ms;
    int64_t seconds = utc_ms / 1000 - (utc_ms % 1000 < 0);
    time_t clock = (time_t)seconds;
    struct tm tm;
    if (!gmtime_r(&clock, &tm) || strftime(buf, 32, "%Y-%m-%d %H:%M:%S UTC", &tm) == 0) {
        snprintf(buf, 32, "?");
    }
    return buf;
}

const char *run_node_verdict(const struct run_node *node)
{
    bool spoiled = node->service_failure && strcmp(node->status, "Succeeded") == 0;
    return spoiled ? "PartiallyFailed" : node->status;
}

/* An installation outlives its coordinator, and the successor's scan finds nothing left to do. */
const char *run_update_result(const struct run_node *node, const struct run_update *update)
{
    if (*update->installed != '\0') {
        return update->installed;
    }
    return strcmp(node->status, "Succeeded") == 0 ? "no longer pending" : "not installed";
}

const char *run_node_status_text(const struct run_node *node)
{
    if (strcmp(node->reason, "WhatIf") == 0) {
        return CAU_WOULD_BE_UPDATED;
    }
    return *node->status ? node->status : "no result";
}

const struct run_node *run_find_node(const struct run *run, const char *name)
{
    for (size_t i = 0; i < run->node_count; i++) {
        if (streq(run->nodes[i].name, name)) {
            return &run->nodes[i];
        }
    }
    return NULL;
}
