/* See measured.h. A journal tells when each node entered a state; what lies between two of them is
 * how long the first took. */
#include "real-backend/capture/measured.h"

#include "core/driver/journal.h"
#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/sort.h"
#include "real-backend/capture/fit.h"
#include "real-backend/capture/measured_services.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>

#define MSEC  INT64_C(1000000) /* ns */
#define DRIFT 0.04 /* two series of runs on an idle testbed took 108 and 115 s on average */

#define VALUES_KEPT 1000u /* in a list of times; every node and update of a scenario has a copy */

/* A node as its last record left it. */
struct place {
    cau_msec since;
    cau_msec waits_since;  /* for the service guard, by the clock of idle time */
    cau_msec waited;       /* for that, in this state */
    cau_msec behind;       /* the same, up to the last time that a replica was behind */
    uint32_t service;      /* that it waited for */
    uint8_t waits_for;     /* enum cau_reason */
    uint32_t updates;      /* installed since then, or tried */
    uint32_t stack_starts; /* likewise, installations with the cluster software stopped */
    uint8_t state;
    bool smooth; /* nothing was in the way */
};

/* Runs only while the cluster is idle: until then roles are starting, which is no wait. */
struct idle_clock {
    cau_msec time, read_at;
    bool runs;
};

static void advance(struct idle_clock *clock, const struct cau_event *event)
{
    clock->time += clock->runs ? event->at - clock->read_at : 0;
    clock->read_at = event->at;
    clock->runs = event->kind == CAU_EV_VIEW ? event->view.idle : clock->runs;
}

void measured_set_add(struct measured_set *set, sim_nsec value)
{
    *ARRAY_APPEND(set->values, set->count) = value;
}

/* The node leaves a state for the one in `next`. */
static void leave(struct measured *measured, const struct place *place,
                  const struct cau_record *next)
{
    static const struct {
        uint8_t state, next;
        enum measured_what what;
    } passages[] = {
        /* the first scan is none of these: all nodes are at it together, and load package lists */
        {CAU_NODE_SUSPENDING, CAU_NODE_INSTALLING, MEASURED_DRAIN},
        {CAU_NODE_INSTALLING, CAU_NODE_RESTARTING, MEASURED_INSTALL},
        {CAU_NODE_INSTALLING, CAU_NODE_RESCANNING, MEASURED_INSTALL},
        {CAU_NODE_INSTALLING, CAU_NODE_RESUMING, MEASURED_INSTALL},
        {CAU_NODE_RESTARTING, CAU_NODE_VERIFYING, MEASURED_RESTART},
        {CAU_NODE_VERIFYING, CAU_NODE_RESCANNING, MEASURED_STARTUP},
        {CAU_NODE_RESCANNING, CAU_NODE_RESUMING, MEASURED_SCAN},
        {CAU_NODE_RESUMING, CAU_NODE_SOAKING, MEASURED_RETURN},
        {CAU_NODE_RESUMING, CAU_NODE_POST_SCRIPT, MEASURED_RETURN},
    };
    sim_nsec length = (next->at - place->since - place->waited) * MSEC;
    for (size_t i = 0; place->smooth && i < ARRAY_SIZE(passages); i++) {
        if (passages[i].state != place->state || passages[i].next != next->state) {
            continue;
        }
        if (passages[i].what == MEASURED_INSTALL) {
            *ARRAY_APPEND(measured->installs, measured->install_count) =
                (struct measured_install){length, place->updates, place->stack_starts};
        }
        uint32_t shares = passages[i].what == MEASURED_INSTALL ? place->updates : 1;
        for (uint32_t k = 0; k < shares; k++) {
            measured_set_add(&measured->sets[passages[i].what], length / shares);
        }
    }
}

static bool waits_for_recovery(const struct cau_record *record)
{
    return record->type == CAU_REC_NODE_STATUS && record->state == CAU_NODE_RESUMING &&
           (record->why == CAU_WHY_SERVICE_RECOVERING || record->why == CAU_WHY_REPLICA_BEHIND);
}

/* Keeps the guard's waits apart: the simulation has them from monitor intervals and the time to
 * catch up, which is measured here. */
static void track_waits(struct measured *measured, const struct cau_names *names,
                        cau_msec idle_time, struct place *place, const struct cau_record *record)
{
    if (record->type != CAU_REC_NODE_STATUS && record->type != CAU_REC_NODE_RESULT) {
        return;
    }
    if (place->waits_for != CAU_WHY_NONE) {
        place->waited += idle_time - place->waits_since;
        place->behind = place->waits_for == CAU_WHY_REPLICA_BEHIND ? place->waited : place->behind;
    }
    place->waits_since = idle_time;
    place->waits_for = waits_for_recovery(record) ? record->why : CAU_WHY_NONE;
    if (waits_for_recovery(record) &&
        (place->behind == 0 || record->why == CAU_WHY_REPLICA_BEHIND)) {
        place->service = record->service;
    }
    bool over = record->type == CAU_REC_NODE_RESULT || record->state != CAU_NODE_RESUMING;
    const char *name = over ? cau_name_service(names, place->service) : NULL;
    place->service = over ? 0 : place->service;
    if (name != NULL && record->why == CAU_WHY_NONE) {
        measured_set_add(&measured_service(measured, name)->sets[MEASURED_CATCH_UP],
                         place->behind * MSEC);
    }
}

/* Roles that are still on the move are part of any run, and so is the wait for their recovery. */
static bool is_usual(const struct cau_record *record)
{
    return record->why == CAU_WHY_NONE || record->why == CAU_WHY_NOT_IDLE ||
           waits_for_recovery(record);
}

static void take(struct measured *measured, struct place *places, const struct cau_record *record)
{
    struct place *place = &places[record->node];
    if (record->type == CAU_REC_UPDATE_INSTALL_RESULT) {
        place->updates++;
        measured->installations++;
        measured->failures += record->outcome == CAU_UPDATE_FAILED;
    } else if (record->type == CAU_REC_NODE_RESULT) {
        if (place->smooth && place->state == CAU_NODE_RESUMING) {
            measured_set_add(&measured->sets[MEASURED_RETURN],
                             (record->at - place->since - place->waited) * MSEC);
        }
        place->smooth = false;
    } else if (record->type == CAU_REC_NODE_STATUS && record->state == place->state) {
        place->smooth = place->smooth && is_usual(record);
    } else if (record->type == CAU_REC_NODE_STATUS) {
        leave(measured, place, record);
        *place =
            (struct place){.since = record->at, .state = record->state, .smooth = is_usual(record)};
    }
}

static int read_all(struct measured *measured, struct cau_journal_reader *reader, char **reterr_why)
{
    const struct cau_event *event;
    const char *line;
    size_t size;
    bool torn = false;
    int entry = CAU_JOURNAL_EVENT;
    uint32_t nodes = cau_journal_names(reader)->node_count;
    CAU_OWNED struct place *places = xcalloc(nodes, sizeof *places);
    cau_msec began = 0, scanned = 0; /* the first event; the end of the first scans */
    struct idle_clock idle = {0};
    bool early = cau_journal_plan(reader)->window_count == 0 &&
                 cau_journal_plan(reader)->takeover == CAU_TAKEOVER_REFUSE;
    while (entry > CAU_JOURNAL_END) {
        entry = cau_journal_next(reader, &event, &line, &size, &torn, reterr_why);
        const struct cau_action *action =
            entry == CAU_JOURNAL_ACTION ? cau_journal_action_of(reader) : NULL;
        began = began == 0 && entry == CAU_JOURNAL_EVENT ? event->at : began;
        if (entry == CAU_JOURNAL_EVENT) {
            advance(&idle, event);
        }
        if (action != NULL && action->kind == CAU_ACT_INSTALL && action->node < nodes) {
            places[action->node].stack_starts += action->mode == CAU_INSTALL_STACK_STOPPED;
        }
        if (action != NULL && action->kind == CAU_ACT_RECORD && action->record.node < nodes) {
            early = early && action->record.attempt == 0;
            if (early && places[action->record.node].state == CAU_NODE_SCANNING) {
                scanned = action->record.at;
            }
            track_waits(measured, cau_journal_names(reader), idle.time,
                        &places[action->record.node], &action->record);
            take(measured, places, &action->record);
        }
    }
    if (scanned > 0) {
        measured->lead += (scanned - began) * MSEC;
        measured->leads++;
    }
    return entry < 0 ? entry : 0;
}

/* What was added since `before` is one run's. */
static void note_run(struct measured *measured, const struct measured *before)
{
    struct measured_run *run = ARRAY_APPEND(measured->each, measured->runs);
    for (size_t kind = 0; kind < MEASURED_KINDS; kind++) {
        const struct measured_set *set = &measured->sets[kind];
        for (uint32_t i = before->sets[kind].count; i < set->count; i++) {
            run->sum[kind] += set->values[i];
            run->count[kind]++;
        }
    }
}

int measured_add_journal(struct measured *measured, const char *text, size_t size,
                         char **reterr_why)
{
    const struct measured before = *measured;
    struct cau_journal_reader *reader = cau_journal_open(text, size, reterr_why);
    int rc = reader == NULL ? -EINVAL : read_all(measured, reader, reterr_why);
    cau_journal_free(reader);
    if (rc == 0) {
        note_run(measured, &before);
    }
    return rc;
}

int measured_add(struct measured *measured, const char *dir, char **reterr_why)
{
    size_t size = 0;
    CAU_OWNED char *why = NULL;
    CAU_OWNED char *path = xasprintf("%s/journal.ndjson", dir);
    CAU_OWNED char *text = cau_read_file(path, &size, reterr_why);
    int rc = text == NULL ? -ENOENT : measured_add_journal(measured, text, size, &why);
    if (why != NULL) {
        *reterr_why = xasprintf("%s: %s", path, why);
    }
    cau_replace(&path, xasprintf("%s/report.json", dir));
    CAU_OWNED char *report = rc != 0 ? NULL : cau_read_file(path, &size, &why);
    if (report != NULL) {
        measured_add_report(measured, report, size);
    }
    return rc;
}

static void sort_sets(struct measured_set *sets, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (sets[i].count > 0) {
            qsort(sets[i].values, sets[i].count, sizeof(sim_nsec), compare_int64);
        }
    }
}

void measured_end(struct measured *measured)
{
    sort_sets(measured->sets, MEASURED_KINDS);
    for (uint32_t i = 0; i < measured->service_count; i++) {
        sort_sets(measured->services[i].sets, MEASURED_SERVICE_KINDS);
    }
}

/* Keeps at most VALUES_KEPT evenly spaced quantiles, with the shortest and the longest time. */
static void draw_from_values(const struct measured_set *set, struct scenario *scenario,
                             struct scenario_dist *dist)
{
    sim_nsec kept[VALUES_KEPT];
    uint32_t count = set->count < VALUES_KEPT ? set->count : VALUES_KEPT;
    for (uint64_t i = 0; i < count; i++) {
        kept[i] = set->values[i * (set->count - 1) / (count - 1)];
    }
    scenario_set_values(scenario, dist, kept, count);
}

/* From a log-normal distribution where one fits; else from the values themselves. */
static void draw_from(const struct measured_set *set, struct scenario *scenario,
                      struct scenario_dist *dist)
{
    struct fit fit;
    if (set->count < MEASURED_LEAST) {
        return;
    }
    if (fit_lognormal(set->values, set->count, &fit) && fit.good) {
        *dist = fit.dist;
    } else {
        draw_from_values(set, scenario, dist);
    }
}

sim_nsec measured_mean(const struct measured_set *set)
{
    sim_nsec sum = 0;
    for (uint32_t i = 0; i < set->count; i++) {
        sum += set->values[i];
    }
    return set->count == 0 ? 0 : sum / set->count;
}

sim_nsec measured_median(const struct measured_set *set)
{
    return set->count == 0 ? 0
                           : (set->values[(set->count - 1) / 2] + set->values[set->count / 2]) / 2;
}

/* What real runs need for their connections, the lock and fresh package lists, beyond simulated
 * ones. */
static sim_nsec lead_of(const struct measured *measured)
{
    sim_nsec lead = measured->leads == 0 ? 0 : measured->lead / measured->leads;
    lead -= measured_mean(&measured->sets[MEASURED_SCAN]) + MEASURED_OURS;
    return lead > 0 && measured->sets[MEASURED_SCAN].count >= MEASURED_LEAST ? lead / MSEC * MSEC
                                                                             : 0;
}

/* By what factor whole runs differ: the standard deviation of its logarithm. A slow hour slows all
 * that a run does, which values drawn one by one would even out. */
static double spread_of(const struct measured *measured)
{
    double sum = 0, squares = 0;
    uint32_t count = 0;
    for (uint32_t i = 0; i < measured->runs; i++) {
        const struct measured_run *run = &measured->each[i];
        double took = 0, usual = 0;
        for (size_t kind = 0; kind < MEASURED_KINDS; kind++) {
            took += (double)run->sum[kind];
            usual += (double)measured_mean(&measured->sets[kind]) * run->count[kind];
        }
        if (took > 0 && usual > 0) {
            sum += log(took / usual);
            squares += log(took / usual) * log(took / usual);
            count++;
        }
    }
    double variance = count < 2 ? 0 : (squares - sum * sum / count) / (count - 1);
    return variance <= 0 ? 0 : fmin(1, round(sqrt(variance) * 1e4) / 1e4);
}

/* The simulation adds cluster.start_delay by itself, so it is subtracted from what was measured. A
 * shorter sample is from before the delay was configured. */
static sim_nsec without_delay(sim_nsec length, sim_nsec delay, uint32_t starts)
{
    return starts > 0 && length / starts >= delay ? length - delay * starts : length;
}

static void draw_without_delay(const struct measured_set *set, uint32_t starts,
                               struct scenario *scenario, struct scenario_dist *dist)
{
    struct measured_set net = {0};
    for (uint32_t i = 0; i < set->count; i++) {
        measured_set_add(&net, without_delay(set->values[i], scenario->start_delay, starts));
    }
    sort_sets(&net, 1);
    draw_from(&net, scenario, dist);
    free(net.values);
}

static void apply_installs(const struct measured *measured, struct scenario *scenario)
{
    struct measured_set net = {0};
    for (uint32_t i = 0; i < measured->install_count; i++) {
        const struct measured_install *pass = &measured->installs[i];
        sim_nsec length = without_delay(pass->length, scenario->start_delay, pass->stack_starts);
        for (uint32_t k = 0; k < pass->updates; k++) {
            measured_set_add(&net, length / pass->updates);
        }
    }
    sort_sets(&net, 1);
    for (uint32_t i = 0; i < scenario->update_count; i++) {
        draw_from(&net, scenario, &scenario->updates[i].install);
        if (measured->failures >= MEASURED_LEAST) {
            scenario->updates[i].failure = (double)measured->failures / measured->installations;
        }
    }
    free(net.values);
}

/* How many of them count. */
static uint32_t enough(uint32_t count)
{
    return count < MEASURED_LEAST ? 0 : count;
}

void measured_apply(const struct measured *measured, struct scenario *scenario)
{
    const struct measured_set *sets = measured->sets;
    struct scenario_node *nodes = scenario->nodes;
    CAU_OWNED bool *fixed = xcalloc(scenario->role_count + 1, sizeof *fixed);
    measured_apply_services(measured, scenario, fixed);
    scenario->captured = true;
    scenario->measured =
        (struct scenario_measured){.runs = measured->runs,
                                   .restarts = enough(sets[MEASURED_RESTART].count),
                                   .installs = enough(sets[MEASURED_INSTALL].count),
                                   .failures = enough(measured->failures),
                                   .lead = lead_of(measured),
                                   .spread = spread_of(measured),
                                   .drift = measured->runs > 0 ? DRIFT : 0};
    bool delays_startup = measured_median(&sets[MEASURED_STARTUP]) >= scenario->start_delay;
    draw_without_delay(&sets[MEASURED_RESTART], !delays_startup, scenario, &nodes[0].boot);
    draw_without_delay(&sets[MEASURED_STARTUP], delays_startup, scenario, &nodes[0].startup);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (sets[MEASURED_RESTART].count >= MEASURED_LEAST) {
            nodes[i].shutdown = (struct scenario_dist){.law = LAW_FIXED}; /* part of the restart */
            nodes[i].boot = nodes[0].boot;
        }
        if (sets[MEASURED_STARTUP].count >= MEASURED_LEAST) {
            nodes[i].startup = nodes[0].startup;
            scenario->join = 0; /* part of it */
        }
    }
    if (sets[MEASURED_DRAIN].count >= MEASURED_LEAST) {
        scenario->measured.lead += measured_apply_moves(measured, scenario, fixed);
    }
    for (uint32_t i = 0; i < scenario->plugin_count; i++) {
        draw_from(&sets[MEASURED_SCAN], scenario, &scenario->plugins[i].scan);
    }
    apply_installs(measured, scenario);
}

void measured_done(struct measured *measured)
{
    for (size_t i = 0; i < MEASURED_KINDS; i++) {
        free(measured->sets[i].values);
    }
    for (uint32_t i = 0; i < measured->service_count; i++) {
        for (size_t kind = 0; kind < MEASURED_SERVICE_KINDS; kind++) {
            free(measured->services[i].sets[kind].values);
        }
        free(measured->services[i].name);
    }
    free(measured->services);
    free(measured->installs);
    free(measured->each);
    *measured = (struct measured){0};
}
