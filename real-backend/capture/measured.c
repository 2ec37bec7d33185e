/* See measured.h. A journal tells when each node entered a state; what lies between two of them is
 * how long the first took. */
#include "real-backend/capture/measured.h"

#include "core/cli/talk.h"
#include "core/shell/journal.h"
#include "core/shell/owned.h"
#include "real-backend/capture/fit.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#define MSEC  INT64_C(1000000) /* ns */
#define OURS  (100 * MSEC)     /* what a simulated coordinator takes for a drain, or for the lock */
#define DRIFT 0.04 /* two series of runs on an idle testbed took 108 and 115 s on average */

/* A node as its last record left it. */
struct place {
    cau_msec since;
    uint32_t updates; /* installed since then, or tried */
    uint8_t state;
    bool smooth; /* nothing was in the way */
};

static bool add(struct measured_set *set, sim_nsec value)
{
    if ((set->count & (set->count - 1)) == 0) { /* full at each power of two */
        sim_nsec *longer =
            realloc(set->values, (set->count == 0 ? 1 : set->count * 2) * sizeof *longer);
        if (longer == NULL) {
            return false;
        }
        set->values = longer;
    }
    set->values[set->count++] = value;
    return true;
}

/* The node leaves a state for the one in `next`. */
static bool leave(struct measured *measured, const struct place *place,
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
    sim_nsec length = (next->at - place->since) * MSEC;
    for (size_t i = 0; place->smooth && i < sizeof passages / sizeof passages[0]; i++) {
        if (passages[i].state != place->state || passages[i].next != next->state) {
            continue;
        }
        if (passages[i].what != MEASURED_INSTALL) {
            return add(&measured->sets[passages[i].what], length);
        }
        for (uint32_t k = 0; k < place->updates; k++) { /* each its share */
            if (!add(&measured->sets[MEASURED_INSTALL], length / place->updates)) {
                return false;
            }
        }
    }
    return true;
}

/* Roles that are still on the move are part of any run. */
static bool is_usual(const struct cau_record *record)
{
    return record->why == CAU_WHY_NONE || record->why == CAU_WHY_NOT_IDLE;
}

static bool take(struct measured *measured, struct place *places, const struct cau_record *record)
{
    struct place *place = &places[record->node];
    bool fine = true;
    if (record->type == CAU_REC_UPDATE_INSTALL_RESULT) {
        place->updates++;
        measured->installations++;
        measured->failures += record->outcome == CAU_UPDATE_FAILED;
    } else if (record->type == CAU_REC_NODE_RESULT) {
        if (place->smooth && place->state == CAU_NODE_RESUMING) {
            fine = add(&measured->sets[MEASURED_RETURN], (record->at - place->since) * MSEC);
        }
        place->smooth = false;
    } else if (record->type == CAU_REC_NODE_STATUS && record->state == place->state) {
        place->smooth = place->smooth && is_usual(record);
    } else if (record->type == CAU_REC_NODE_STATUS) {
        fine = leave(measured, place, record);
        *place =
            (struct place){.since = record->at, .state = record->state, .smooth = is_usual(record)};
    }
    return fine;
}

static int read_all(struct measured *measured, struct cau_journal_reader *reader, char **reterr_why)
{
    const struct cau_event *event;
    const char *line;
    size_t size;
    bool torn = false, fine = true;
    int entry = CAU_JOURNAL_EVENT;
    uint32_t nodes = cau_journal_names(reader)->node_count;
    struct place *places = calloc(nodes + 1, sizeof *places);
    cau_msec began = 0, scanned = 0; /* the first event; the end of the first scans */
    bool early = cau_journal_plan(reader)->window_count == 0 &&
                 cau_journal_plan(reader)->takeover == CAU_TAKEOVER_REFUSE;
    while (places != NULL && fine && entry > CAU_JOURNAL_END) {
        entry = cau_journal_next(reader, &event, &line, &size, &torn, reterr_why);
        const struct cau_action *action =
            entry == CAU_JOURNAL_ACTION ? cau_journal_action_of(reader) : NULL;
        began = began == 0 && entry == CAU_JOURNAL_EVENT ? event->at : began;
        if (action != NULL && action->kind == CAU_ACT_RECORD && action->record.node < nodes) {
            early = early && action->record.attempt == 0;
            if (early && places[action->record.node].state == CAU_NODE_SCANNING) {
                scanned = action->record.at;
            }
            fine = take(measured, places, &action->record);
        }
    }
    if (scanned > 0) {
        measured->lead += (scanned - began) * MSEC;
        measured->leads++;
    }
    fine = fine && places != NULL;
    free(places);
    return entry < 0 ? entry : fine ? 0 : -ENOMEM;
}

/* What was added since `before` is one run's. */
static bool note_run(struct measured *measured, const struct measured *before)
{
    struct measured_run *longer =
        realloc(measured->each, (measured->runs + 1) * sizeof *measured->each);
    if (longer == NULL) {
        return false;
    }
    measured->each = longer;
    struct measured_run *run = &longer[measured->runs++];
    *run = (struct measured_run){0};
    for (size_t kind = 0; kind < MEASURED_KINDS; kind++) {
        const struct measured_set *set = &measured->sets[kind];
        for (uint32_t i = before->sets[kind].count; i < set->count; i++) {
            run->sum[kind] += set->values[i];
            run->count[kind]++;
        }
    }
    return true;
}

int measured_add_journal(struct measured *measured, const char *text, size_t size,
                         char **reterr_why)
{
    const struct measured before = *measured;
    struct cau_journal_reader *reader = cau_journal_open(text, size, reterr_why);
    int rc = reader == NULL ? -EINVAL : read_all(measured, reader, reterr_why);
    cau_journal_free(reader);
    return rc == 0 && !note_run(measured, &before) ? -ENOMEM : rc;
}

int measured_add(struct measured *measured, const char *dir, char **reterr_why)
{
    size_t size = 0;
    CAU_OWNED char *why = NULL;
    CAU_OWNED char *path = cau_sentence("%s/journal.ndjson", dir);
    CAU_OWNED char *text = path == NULL ? NULL : cau_read_file(path, &size, reterr_why);
    int rc = text == NULL ? -ENOENT : measured_add_journal(measured, text, size, &why);
    if (why != NULL) {
        *reterr_why = cau_sentence("%s: %s", path, why);
    }
    return rc;
}

static int rising(const void *a, const void *b)
{
    sim_nsec x = *(const sim_nsec *)a, y = *(const sim_nsec *)b;
    return (x > y) - (x < y);
}

void measured_end(struct measured *measured)
{
    for (size_t i = 0; i < MEASURED_KINDS; i++) {
        if (measured->sets[i].count > 0) {
            qsort(measured->sets[i].values, measured->sets[i].count, sizeof(sim_nsec), rising);
        }
    }
}

/* From a log-normal distribution where one fits; else from the values themselves. */
static bool draw_from(const struct measured_set *set, struct scenario *scenario,
                      struct scenario_dist *dist)
{
    struct fit fit;
    if (set->count < MEASURED_LEAST) {
        return true;
    }
    if (fit_lognormal(set->values, set->count, &fit) && fit.good) {
        *dist = fit.dist;
        return true;
    }
    return scenario_set_values(scenario, dist, set->values, set->count) == 0;
}

/* How long the roles of a node take to leave it, with those that wait for them, if each took `more`
 * than the scenario says; clones stop with it. */
static sim_nsec longest_move(const struct scenario *scenario, uint32_t node, sim_nsec more)
{
    CAU_OWNED sim_nsec *wait = calloc(scenario->role_count + 1, sizeof *wait);
    sim_nsec longest = 0;
    for (bool grown = wait != NULL; grown;) {
        grown = false;
        for (uint32_t i = 0; i < scenario->role_count; i++) {
            const struct scenario_role *role = &scenario->roles[i];
            if (wait[i] == 0 && (role->node != node || role->clone)) {
                continue;
            }
            sim_nsec end = wait[i] + role->stop + role->start + (role->clone ? 0 : more);
            longest = end > longest ? end : longest;
            for (uint32_t k = 0; k < scenario->order_count; k++) {
                const struct scenario_order *order = &scenario->order[k];
                bool follows = order->restarts || scenario->roles[order->then].node == node;
                if (order->first == i && follows && wait[order->then] < end) {
                    wait[order->then] = end;
                    grown = true;
                }
            }
        }
    }
    return longest;
}

static sim_nsec mean(const struct measured_set *set)
{
    sim_nsec sum = 0;
    for (uint32_t i = 0; i < set->count; i++) {
        sum += set->values[i];
    }
    return set->count == 0 ? 0 : sum / set->count;
}

/* The same if no role waited for another, but for the node, which stops or starts only a few at a
 * time: clones too. `back`: they come to it. */
static sim_nsec queued_move(const struct scenario *scenario, uint32_t node, sim_nsec more,
                            bool back)
{
    sim_nsec free_at[SCENARIO_ROLE_ACTIONS] = {0}, longest = 0;
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        const struct scenario_role *role = &scenario->roles[i];
        if (role->node != node) {
            continue;
        }
        qsort(free_at, SCENARIO_ROLE_ACTIONS, sizeof *free_at, rising);
        sim_nsec here = back ? role->start : role->stop, there = back ? role->stop : role->start;
        free_at[0] += here + (role->clone ? 0 : more / 2);
        sim_nsec end = free_at[0] + (role->clone ? 0 : there + more / 2);
        longest = end > longest && !(back && role->clone) ? end : longest;
    }
    return longest;
}

/* All nodes together, away and back. */
static sim_nsec all_moves(const struct scenario *scenario, sim_nsec more)
{
    sim_nsec all = 0;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        sim_nsec chain = longest_move(scenario, i, more);
        sim_nsec away = queued_move(scenario, i, more, false),
                 back = queued_move(scenario, i, more, true);
        all += (away > chain ? away : chain) + (back > chain ? back : chain);
    }
    return all;
}

/* Roles leave a node and come back to it. What that took longer than the roles themselves is the
 * cluster's part, the same each time; where they took less, all are quicker by the same factor. */
static void set_moves(const struct measured *measured, struct scenario *scenario)
{
    const struct measured_set *drains = &measured->sets[MEASURED_DRAIN];
    const struct measured_set *returns = &measured->sets[MEASURED_RETURN];
    sim_nsec took = mean(drains) + mean(returns->count > 0 ? returns : drains) - 2 * OURS;
    sim_nsec wanted = took > 0 ? took * scenario->node_count : 0, all = all_moves(scenario, 0);
    double factor = all > wanted ? (double)wanted / (double)all : 1;
    sim_nsec more = 0;
    for (sim_nsec step = wanted / 2; all < wanted && step >= MSEC; step /= 2) {
        more += all_moves(scenario, more + step) <= wanted ? step : 0;
    }
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        struct scenario_role *role = &scenario->roles[i];
        role->stop = (sim_nsec)((double)role->stop * factor) + (role->clone ? 0 : more / 2);
        role->start = (sim_nsec)((double)role->start * factor) + (role->clone ? 0 : more / 2);
    }
}

/* What real runs need for their connections, the lock and fresh package lists, beyond simulated
 * ones. */
static sim_nsec lead_of(const struct measured *measured)
{
    sim_nsec lead = measured->leads == 0 ? 0 : measured->lead / measured->leads;
    lead -= mean(&measured->sets[MEASURED_SCAN]) + OURS;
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
            usual += (double)mean(&measured->sets[kind]) * run->count[kind];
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

/* How many of them count. */
static uint32_t enough(uint32_t count)
{
    return count < MEASURED_LEAST ? 0 : count;
}

bool measured_apply(const struct measured *measured, struct scenario *scenario)
{
    const struct measured_set *sets = measured->sets;
    struct scenario_node *nodes = scenario->nodes;
    scenario->captured = true;
    scenario->measured =
        (struct scenario_measured){.runs = measured->runs,
                                   .restarts = enough(sets[MEASURED_RESTART].count),
                                   .installs = enough(sets[MEASURED_INSTALL].count),
                                   .failures = enough(measured->failures),
                                   .lead = lead_of(measured),
                                   .spread = spread_of(measured),
                                   .drift = measured->runs > 0 ? DRIFT : 0};
    bool fine = draw_from(&sets[MEASURED_RESTART], scenario, &nodes[0].boot) &&
                draw_from(&sets[MEASURED_STARTUP], scenario, &nodes[0].startup);
    for (uint32_t i = 0; fine && i < scenario->node_count; i++) {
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
        set_moves(measured, scenario);
    }
    for (uint32_t i = 0; fine && i < scenario->plugin_count; i++) {
        fine = draw_from(&sets[MEASURED_SCAN], scenario, &scenario->plugins[i].scan);
    }
    for (uint32_t i = 0; fine && i < scenario->update_count; i++) {
        fine = draw_from(&sets[MEASURED_INSTALL], scenario, &scenario->updates[i].install);
        if (measured->failures >= MEASURED_LEAST) {
            scenario->updates[i].failure = (double)measured->failures / measured->installations;
        }
    }
    return fine;
}

void measured_done(struct measured *measured)
{
    for (size_t i = 0; i < MEASURED_KINDS; i++) {
        free(measured->sets[i].values);
    }
    free(measured->each);
    *measured = (struct measured){0};
}
