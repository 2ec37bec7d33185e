/* See judge.h. A month is judged two days after its run has started, which includes a rollback. */
#include "tests/year/judge.h"

#include "core/util/json.h"
#include "core/util/owned.h"
#include "sim/run/run.h"
#include "tests/year/admin.h"
#include "tests/year/generate.h"

#include <string.h>

#define SECOND INT64_C(1000000000)
#define DAY    (86400 * SECOND)
#define LAG    (10 * SECOND) /* a run need not notice what happens this shortly before its end */

#define STUCK_RUNS  3 /* the run that meets a bad update, and one for each try of its suspects */
#define BROKEN_RUNS 2 /* a failure after the end of a run is left to the next one */
#define TRIES       2
#define NONE        CAU_NO_NODE

const char *const year_finding_names[YEAR_FINDINGS] = {
    [YEAR_FINE] = "fine",
    [YEAR_BANNED] = "a service is banned",
    [YEAR_DEAD_NODE] = "a node is dead",
    [YEAR_IRREVERSIBLE] = "a bad update cannot be undone",
    [YEAR_UNNOTICED] = "a bad update went unnoticed in its first run",
    [YEAR_TRIES_USED] = "the tries are used up",
    [YEAR_STUCK] = "the cluster is stuck",
    [YEAR_BROKEN] = "a node stays broken",
    [YEAR_TOO_OFTEN] = "an update broke a service TOO OFTEN",
    [YEAR_REFUSED] = "an advised step was REFUSED",
    [YEAR_NO_EFFECT] = "an advised step had NO EFFECT",
    [YEAR_MISSED] = "MISSED a repeated failure",
    [YEAR_ENDLESS] = "ENDLESS"};
const char *const year_defect_names[YEAR_DEFECTS] = {
    "good", "fails", "breaks", "destabilizes", "falls_back", "kills", "crashes"};

/* What is known of the present month's run. Sets of nodes and services have a bit for each. */
struct month {
    uint32_t coordinator;
    uint32_t faults_before, down_before, blamed_before;
    const struct scenario_fault *added; /* a resource that was added during the run */
    uint32_t failures;                  /* that the run's updates have caused */
    sim_nsec repeated_at;               /* the second of `failures` */
    uint8_t status, cause;
    uint8_t blame; /* the reason of a new mark */
    bool running, ended;
    bool had_ban, had_fault, blame_is_right, lost_first, missed;
    bool has_new_breaker; /* an update has broken a service for the first time */
};

/* What has become of one update. */
struct history {
    uint32_t tried_on;  /* nodes on which this month's run has begun to install it */
    uint32_t failed_on; /* nodes on which it has made a service fail, and which it still harms */
    uint32_t runs;      /* since it appeared */
    uint32_t breaks;    /* runs in which it broke a service */
    bool broke;         /* in this month */
    bool was_suspect;   /* when this month's run started, and a node was blamed */
    bool unnoticed;     /* a run has left it on a node without making it a suspect */
    bool seen;          /* an earlier run has tried it */
};

struct year {
    const struct scenario *scenario;
    struct year_verdict *verdict;
    struct admin *admin; /* or NULL */
    struct month month;
    struct history *updates;
    uint32_t *bad, bad_count; /* the indexes of the bad updates */
    uint32_t *drained_from;   /* per role: the node of its last drain in this month, or NONE */
    uint32_t broken_services; /* that an update has made fail */
    uint32_t behind_runs, broken_runs; /* in a row */
    uint8_t obstacles[STUCK_RUNS];     /* enum year_finding, of the latest runs */
    uint32_t failed_tries;             /* in the present incident */
    bool has_incident;
    uint8_t incident; /* enum year_finding: its gravest so far */
};

static bool was_tried(const struct year *year, uint32_t update, uint32_t node)
{
    return year->updates[update].tried_on >> node & 1;
}

static struct sim_node_truth node_of(const struct sim_world *world, uint32_t node)
{
    struct sim_node_truth state;

    sim_world_node(world, node, &state);
    return state;
}

static uint32_t count_faults(const struct sim_world *world)
{
    uint32_t count = 0;

    for (uint32_t i = 0; i < sim_world_scenario(world)->fault_count; i++) {
        count += sim_world_fault_count(world, i);
    }
    return count;
}

static uint32_t count_down(const struct sim_world *world)
{
    uint32_t count = 0;

    for (uint32_t i = 0; i < sim_world_scenario(world)->node_count; i++) {
        count += !node_of(world, i).running;
    }
    return count;
}

/* Returns the nodes that have a mark other than Unchecked, which only makes the next run finish
 * that node first. */
static uint32_t blamed_nodes(const struct sim_world *world)
{
    uint32_t nodes = 0;

    for (uint32_t i = 0; i < sim_world_scenario(world)->node_count; i++) {
        uint8_t mark = node_of(world, i).mark;

        nodes |= (uint32_t)(mark != CAU_WHY_NONE && mark != CAU_WHY_UNCHECKED) << i;
    }
    return nodes;
}

/* Does `holds` return true for the update on some node? */
static bool on_any_node(const struct sim_world *world, uint32_t update,
                        bool (*holds)(const struct sim_world *, uint32_t node, uint32_t update))
{
    for (uint32_t node = 0; node < sim_world_scenario(world)->node_count; node++) {
        if (holds(world, node, update)) {
            return true;
        }
    }
    return false;
}

/* Is a service banned from a node? Pacemaker also bans it at its migration threshold, which counts
 * here unless an update has made that service fail. */
static bool has_ban(const struct year *year, const struct sim_world *world)
{
    const struct scenario *scenario = year->scenario;

    for (uint32_t i = 0; i < scenario->service_count; i++) {
        uint32_t threshold = scenario->roles[scenario->services[i].roles[0]].migration_threshold;
        bool by_chance = threshold > 0 && !(year->broken_services >> i & 1);

        for (uint32_t node = 0; node < scenario->node_count; node++) {
            if (sim_world_is_banned(world, i, node) ||
                (by_chance && sim_world_fail_count(world, i, node) >= threshold)) {
                return true;
            }
        }
    }
    return false;
}

/* ---- during a run ---- */

static bool has_bad_update(const struct year *year, const struct sim_world *world, uint32_t node)
{
    for (uint32_t i = 0; i < year->bad_count; i++) {
        if (was_tried(year, year->bad[i], node) ||
            sim_world_update_harms(world, node, year->bad[i])) {
            return true;
        }
    }
    return false;
}

/* Nobody knows whether such a resource would have worked without the update [SPEC 9.18]. */
static bool was_added_in_run(const struct year *year, uint32_t role)
{
    const struct scenario_fault *added = year->month.added;

    for (uint32_t i = 0; added != NULL && i < added->service_count; i++) {
        if (added->services[i] == year->scenario->roles[role].service) {
            return true;
        }
    }
    return false;
}

static bool causes_failure(const struct scenario_update *update, enum sim_event_kind kind,
                           uint32_t service)
{
    return kind == SIM_START_FAILED
               ? update->break_count > 0 && update->breaks[0] == service
               : update->destabilize_count > 0 && update->destabilizes[0] == service;
}

/* Charges a failed start or monitor to the run if that has installed its cause on the node, or has
 * drained the service from another node. */
static void note_failure(struct year *year, const struct sim_world *world,
                         const struct sim_event *event)
{
    struct month *month = &year->month;
    uint32_t service = year->scenario->roles[event->value].service;
    uint32_t from = year->drained_from[event->value];

    for (uint32_t i = 0; i < year->bad_count; i++) {
        uint32_t update = year->bad[i];
        bool installed = was_tried(year, update, event->node);

        if (!causes_failure(&year->scenario->updates[update], event->kind, service) ||
            !sim_world_update_harms(world, event->node, update)) {
            continue;
        }
        year->broken_services |= 1u << service;
        year->updates[update].failed_on |= 1u << event->node;
        year->updates[update].broke |= installed || (from != NONE && from != event->node);
        if (installed && month->running && event->kind == SIM_MONITOR_FAILED &&
            !was_added_in_run(year, event->value) && ++month->failures == 2) {
            month->repeated_at = event->at;
        }
    }
}

static void note_drain(struct year *year, const struct sim_world *world, uint32_t node)
{
    struct sim_role_truth role;

    for (uint32_t i = node_of(world, node).first_role; i != NONE; i = role.next) {
        sim_world_role(world, i, &role);
        year->drained_from[i] = node;
    }
}

/* Has the run tried an update on this node, and on none that is still running? */
static bool was_first(const struct year *year, const struct sim_world *world, uint32_t node)
{
    for (uint32_t i = 0; i < year->scenario->update_count; i++) {
        bool survived = false;

        for (uint32_t other = 0; other < year->scenario->node_count; other++) {
            survived |= was_tried(year, i, other) && node_of(world, other).running;
        }
        if (was_tried(year, i, node) && !survived) {
            return true;
        }
    }
    return false;
}

static void begin_run(struct year *year, const struct sim_world *world)
{
    struct month *month = &year->month;

    month->running = true;
    month->had_ban = has_ban(year, world);
    month->down_before = count_down(world);
    month->blamed_before = blamed_nodes(world);
    for (uint32_t i = 0; i < year->scenario->update_count; i++) {
        year->updates[i].was_suspect =
            month->blamed_before != 0 && on_any_node(world, i, sim_world_is_suspect);
    }
}

static void end_run(struct year *year, const struct sim_world *world)
{
    struct month *month = &year->month;
    uint32_t newly_blamed = blamed_nodes(world) & ~month->blamed_before;

    month->running = false;
    month->ended = true;
    month->had_ban |= has_ban(year, world);
    month->had_fault |= count_faults(world) != month->faults_before;
    month->missed = month->status == CAU_STATUS_SUCCEEDED && month->failures >= 2 &&
                    month->repeated_at + LAG < sim_world_now(world);
    for (uint32_t i = 0; i < year->scenario->node_count; i++) {
        if (newly_blamed >> i & 1) {
            month->blame = node_of(world, i).mark;
            month->lost_first |= !node_of(world, i).running && was_first(year, world, i);
            month->blame_is_right |= has_bad_update(year, world, i);
        }
    }
}

static void on_event(void *ctx, const struct sim_world *world, const struct sim_event *event)
{
    struct year *year = ctx;
    struct month *month = &year->month;
    bool of_run = event->coordinator == month->coordinator;

    if (event->kind == SIM_COORDINATOR_STARTED && of_run) {
        begin_run(year, world);
    } else if (event->kind == SIM_START_FAILED || event->kind == SIM_MONITOR_FAILED) {
        note_failure(year, world, event);
    } else if (event->kind == SIM_SUSPENDED) {
        note_drain(year, world, event->node);
    } else if (!month->running) {
        return;
    } else if (event->kind == SIM_COORDINATOR_ENDED && of_run) {
        end_run(year, world);
    } else if (event->kind == SIM_INSTALLING) {
        year->updates[event->value].tried_on |= 1u << event->node;
    } else if (event->kind == SIM_RESOURCE_ADDED) {
        month->added = &year->scenario->faults[event->value];
    } else if (event->kind == SIM_UNBANNED) {
        month->had_fault = true;
    }
}

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct year *year = ctx;
    struct month *month = &year->month;

    if (year->admin != NULL) {
        admin_record(year->admin, coordinator, record);
    }
    if (coordinator == month->coordinator && record->type == CAU_REC_CLUSTER_RESULT) {
        month->status = record->status;
        month->cause = record->cause != CAU_WHY_NONE ? record->cause : record->why;
    }
}

/* ---- after it ---- */

/* Is a node offered a good update that is a suspect, or one that is none? An update that needs a
 * withheld one is not offered. */
static bool lacks_good_update(const struct sim_world *world, bool suspect)
{
    const struct scenario *scenario = sim_world_scenario(world);

    for (uint32_t i = 0; i < scenario->update_count; i++) {
        if (on_any_node(world, i, sim_world_update_offered) &&
            !scenario_update_is_bad(&scenario->updates[i]) &&
            on_any_node(world, i, sim_world_is_suspect) == suspect) {
            return true;
        }
    }
    return false;
}

static bool is_behind(const struct sim_world *world)
{
    for (uint32_t i = 0; i < sim_world_scenario(world)->node_count; i++) {
        if (node_of(world, i).restart_needed) {
            return true;
        }
    }
    return lacks_good_update(world, false);
}

static bool has_version_or_later(const struct sim_world *world, uint32_t node, uint32_t update)
{
    const struct scenario *scenario = sim_world_scenario(world);

    if (sim_world_update_installed(world, node, update)) {
        return true;
    }
    for (uint32_t i = update + 1; i < scenario->update_count; i++) {
        for (uint32_t k = 0; k < scenario->updates[i].replace_count; k++) {
            if (scenario->updates[i].replaces[k] == update &&
                sim_world_update_installed(world, node, i)) {
                return true;
            }
        }
    }
    return false;
}

/* Counts the good updates for which this was the second run. */
static void count_timely(struct year *year, const struct sim_world *world)
{
    const struct scenario *scenario = year->scenario;

    for (uint32_t i = 0; i < scenario->update_count; i++) {
        uint32_t node = 0;

        if (scenario->updates[i].appears > scenario->coordinators[year->month.coordinator].start ||
            ++year->updates[i].runs != 2 || scenario_update_is_bad(&scenario->updates[i])) {
            continue;
        }
        while (node < scenario->node_count && has_version_or_later(world, node, i)) {
            node++;
        }
        year->verdict->counts.good++;
        year->verdict->counts.timely += node == scenario->node_count;
    }
}

static enum year_defect defect_of(const struct scenario_update *update)
{
    static const enum year_defect by_fate[] = {[FATE_FAILS] = YEAR_FAILS,
                                               [FATE_FALLS_BACK] = YEAR_FALLS_BACK,
                                               [FATE_KILLS] = YEAR_KILLS,
                                               [FATE_CRASHES] = YEAR_CRASHES,
                                               [FATE_ABORTS] = YEAR_FAILS};

    return update->break_count > 0         ? YEAR_BREAKS
           : update->destabilize_count > 0 ? YEAR_DESTABILIZES
                                           : by_fate[update->fate];
}

static void count_spread(struct year *year, uint32_t update)
{
    struct history *history = &year->updates[update];
    uint32_t reached = (uint32_t)__builtin_popcount(history->tried_on);

    if (reached > 0 && !history->seen) {
        struct year_spread *spread =
            &year->verdict->counts.spread[defect_of(&year->scenario->updates[update])];

        spread->updates++;
        spread->reached += reached;
        spread->nodes += year->scenario->node_count;
        spread->everywhere += reached == year->scenario->node_count;
        history->seen = true;
    }
}

static void count_break(struct year *year, struct history *history)
{
    struct year_counts *counts = &year->verdict->counts;

    if (!history->broke) {
        return;
    }
    counts->breaks++;
    counts->unnoticed_breaks += history->unnoticed;
    counts->unnoticed += history->unnoticed && history->breaks == 0;
    if (history->breaks++ == 0) {
        counts->breakers++;
        year->month.has_new_breaker = true;
    }
    if (history->breaks > counts->most_breaks) {
        counts->most_breaks = history->breaks;
    }
}

/* Has the run tried a suspect again, which was then undone and is still a suspect? */
static bool has_failed_try(const struct year *year, const struct sim_world *world)
{
    for (uint32_t i = 0; i < year->scenario->update_count; i++) {
        for (uint32_t node = 0; year->updates[i].was_suspect && node < year->scenario->node_count;
             node++) {
            if (was_tried(year, i, node) && !sim_world_update_installed(world, node, i) &&
                on_any_node(world, i, sim_world_is_suspect)) {
                return true;
            }
        }
    }
    return false;
}

/* Forgets the failures on nodes that are cured. Returns whether any node is still broken. */
static bool update_broken_nodes(struct year *year, const struct sim_world *world)
{
    bool broken = false;

    for (uint32_t i = 0; i < year->bad_count; i++) {
        struct history *history = &year->updates[year->bad[i]];

        for (uint32_t node = 0; node < year->scenario->node_count; node++) {
            if (!sim_world_update_harms(world, node, year->bad[i])) {
                history->failed_on &= ~(1u << node);
            }
        }
        broken |= history->failed_on != 0;
    }
    return broken;
}

/* Returns what has hindered the run, or YEAR_FINE. */
static enum year_finding find_obstacle(const struct year *year, const struct sim_world *world)
{
    if (count_down(world) > 0) {
        return YEAR_DEAD_NODE;
    }
    for (uint32_t i = 0; i < year->bad_count; i++) {
        if (year->scenario->updates[year->bad[i]].undo != UNDO_WORKS &&
            on_any_node(world, year->bad[i], sim_world_update_harms)) {
            return YEAR_IRREVERSIBLE;
        }
    }
    if (year->month.had_ban && cau_reason_has(year->month.cause, CAU_REASON_DRAIN_REFUSED)) {
        return YEAR_BANNED;
    }
    for (uint32_t i = 0; i < year->bad_count; i++) {
        const struct history *history = &year->updates[year->bad[i]];

        if (history->unnoticed && on_any_node(world, year->bad[i], sim_world_update_harms)) {
            return YEAR_UNNOTICED;
        }
    }
    return YEAR_FINE;
}

/* Returns the latest obstacle of the last `runs` runs, or `finding` if they had none. */
static enum year_finding explain(const struct year *year, uint32_t runs, enum year_finding finding)
{
    for (uint32_t i = 0; i < runs; i++) {
        if (year->obstacles[i] != YEAR_FINE) {
            return year->obstacles[i];
        }
    }
    return finding;
}

static enum year_finding graver(enum year_finding a, enum year_finding b)
{
    return a > b ? a : b;
}

/* Returns why the cluster needs a person after this month, or YEAR_FINE. */
static enum year_finding find_need(struct year *year, const struct sim_world *world)
{
    const struct month *month = &year->month;
    bool had_fault = month->had_fault || count_down(world) < month->down_before;
    enum year_finding need = YEAR_FINE;

    year->behind_runs = is_behind(world) ? year->behind_runs + !had_fault : 0;
    year->broken_runs = update_broken_nodes(year, world) ? year->broken_runs + 1 : 0;
    memmove(year->obstacles + 1, year->obstacles, sizeof year->obstacles - 1);
    year->obstacles[0] = (uint8_t)find_obstacle(year, world);
    if (has_failed_try(year, world) && ++year->failed_tries >= TRIES &&
        lacks_good_update(world, true)) {
        need = explain(year, STUCK_RUNS, YEAR_TRIES_USED);
    }
    if (year->behind_runs >= STUCK_RUNS && !had_fault) {
        need = graver(need, explain(year, STUCK_RUNS, YEAR_STUCK));
    }
    if (year->broken_runs >= BROKEN_RUNS) {
        need = graver(need, explain(year, BROKEN_RUNS, YEAR_BROKEN));
    }
    return need;
}

static void close_incident(struct year *year)
{
    year->verdict->counts.incidents[year->incident] += year->has_incident;
    year->has_incident = false;
    year->failed_tries = 0;
    year->incident = YEAR_FINE;
}

/* An incident lasts while a node is blamed or broken, or the cluster is stuck. An update that
 * breaks a service for the first time begins a new one. */
static void track_incident(struct year *year, const struct sim_world *world, enum year_finding need)
{
    bool lasts = blamed_nodes(world) != 0 || year->broken_runs > 0 ||
                 year->behind_runs >= STUCK_RUNS || need != YEAR_FINE;

    if (!lasts || year->month.has_new_breaker) {
        close_incident(year);
    }
    year->has_incident = lasts || year->month.has_new_breaker;
    year->incident = (uint8_t)graver(year->incident, need);
}

static void report(struct year *year, enum year_finding finding)
{
    struct year_verdict *verdict = year->verdict;

    if (finding > verdict->finding) {
        verdict->finding = (uint8_t)finding;
        verdict->month = year->month.coordinator + 1;
        verdict->reason = year->month.cause;
    }
}

static void judge_month(struct year *year, const struct sim_world *world)
{
    const struct month *month = &year->month;
    struct year_counts *counts = &year->verdict->counts;
    bool false_blame = month->blame != CAU_WHY_NONE && !month->blame_is_right;

    counts->runs++;
    counts->blames += month->blame != CAU_WHY_NONE;
    counts->false_blames += false_blame;
    counts->lost_first += false_blame && month->lost_first;
    counts->repeats += month->failures >= 2;
    counts->missed += month->missed;
    if (false_blame && year->verdict->false_blame == CAU_WHY_NONE) {
        year->verdict->false_blame = month->blame;
    }
    count_timely(year, world);
    for (uint32_t i = 0; i < year->bad_count; i++) {
        struct history *history = &year->updates[year->bad[i]];

        history->unnoticed |= !history->seen &&
                              on_any_node(world, year->bad[i], sim_world_update_harms) &&
                              !on_any_node(world, year->bad[i], sim_world_is_suspect);
        count_spread(year, year->bad[i]);
        year->verdict->uncovered |= history->unnoticed;
        count_break(year, history);
        if (history->breaks > YEAR_BREAKS_MOST && !history->unnoticed &&
            year->scenario->coordinators[month->coordinator].options.policy.auto_rollback) {
            report(year, YEAR_TOO_OFTEN);
        }
    }
    enum year_finding need = find_need(year, world);

    track_incident(year, world, need);
    report(year, need);
    report(year, !month->ended ? YEAR_ENDLESS : month->missed ? YEAR_MISSED : YEAR_FINE);
}

static void begin_month(struct year *year, const struct sim_world *world, uint32_t coordinator)
{
    year->month = (struct month){.coordinator = coordinator, .faults_before = count_faults(world)};
    for (uint32_t i = 0; i < year->scenario->update_count; i++) {
        year->updates[i].tried_on = 0;
        year->updates[i].broke = false;
    }
    for (uint32_t i = 0; i < year->scenario->role_count; i++) {
        year->drained_from[i] = NONE;
    }
}

static void follow_advice(struct year *year, struct sim_play *simulation)
{
    enum admin_outcome outcome = admin_follow_advice(year->admin, simulation);

    year->verdict->counts.steps = year->admin->steps;
    if (outcome != ADMIN_DONE) {
        year->month.cause = year->admin->reason;
        report(year, outcome == ADMIN_REFUSED ? YEAR_REFUSED : YEAR_NO_EFFECT);
    }
}

static void simulate_months(struct year *year, struct sim_play *simulation)
{
    const struct scenario *scenario = year->scenario;
    const struct sim_world *world = sim_play_world(simulation);

    for (uint32_t i = 0; i < scenario->update_count; i++) {
        if (scenario_update_is_bad(&scenario->updates[i])) {
            year->bad[year->bad_count++] = i;
        }
    }
    for (uint32_t i = 0;
         i < scenario->coordinator_count && scenario->coordinators[i].start != SIM_NEVER; i++) {
        sim_nsec start = scenario->coordinators[i].start;

        sim_play_until(simulation, start - 1);
        begin_month(year, world, i);
        sim_play_until(simulation, start + 2 * DAY);
        judge_month(year, world);
        if (year->admin != NULL) {
            follow_advice(year, simulation);
        }
    }
    close_incident(year);
}

bool year_judge(const char *text, struct year_verdict *ret, char **reterr_why)
{
    struct scenario *scenario = scenario_read(text, strlen(text), NULL, reterr_why);

    *ret = (struct year_verdict){0};
    if (scenario == NULL) {
        return false;
    }
    CAU_OWNED struct history *updates = xcalloc(scenario->update_count, sizeof *updates);
    CAU_OWNED uint32_t *bad = xcalloc(scenario->update_count, sizeof *bad);
    CAU_OWNED uint32_t *drained_from = xcalloc(scenario->role_count, sizeof *drained_from);
    CAU_AT_END(admin_clear) struct admin admin = {0};
    bool has_admin = streq(scenario->name, YEAR_WITH_ADMIN);
    if (has_admin) {
        admin_init(&admin, scenario);
    }
    struct year year = {.scenario = scenario,
                        .admin = has_admin ? &admin : NULL,
                        .verdict = ret,
                        .updates = updates,
                        .bad = bad,
                        .drained_from = drained_from};
    const struct sim_watch watch = {.ctx = &year, .event = on_event, .record = on_record};
    const struct sim_run_options options = {.scenario = has_admin ? &admin.scenario : scenario,
                                            .seed = scenario->seed,
                                            .engine = ENGINE_HEAP,
                                            .watch = &watch,
                                            .quiet = true};
    struct sim_play *simulation = sim_play_begin(&options, reterr_why);
    bool started = simulation != NULL;

    if (started) {
        simulate_months(&year, simulation);
        sim_play_end(simulation, NULL);
    }
    scenario_free(scenario);
    return started;
}

/* ---- shrinking ---- */

static bool keeps_finding(const cJSON *root, const struct year_verdict *wanted)
{
    CAU_OWNED char *text = json_print(root), *why = NULL;
    struct year_verdict verdict;

    if (!year_judge(text, &verdict, &why)) {
        return false;
    }
    return wanted->finding != YEAR_FINE
               ? verdict.finding == wanted->finding && verdict.reason == wanted->reason
               : verdict.false_blame == wanted->false_blame;
}

/* Removes `name` from the list `key` of all updates, and the key with its last name. */
static void remove_references(const cJSON *root, const char *key, const char *name)
{
    for (cJSON *update = json_get(root, "updates")->child; name != NULL && update != NULL;
         update = update->next) {
        cJSON *list = cJSON_GetObjectItemCaseSensitive(update, key);

        for (int i = cJSON_GetArraySize(list); i-- > 0;) {
            if (streq(cJSON_GetArrayItem(list, i)->valuestring, name)) {
                cJSON_DeleteItemFromArray(list, i);
            }
        }
        if (list != NULL && list->child == NULL) {
            cJSON_DeleteItemFromObjectCaseSensitive(update, key);
        }
    }
}

/* Returns a copy of the scenario without the items `first` to `end` - 1 of the list `key`. */
static cJSON *copy_without(const cJSON *root, const char *key, int first, int end)
{
    cJSON *copy = xcheck(cJSON_Duplicate(root, true));

    for (int i = first; i < end; i++) {
        JSON_OWNED *removed = cJSON_DetachItemFromArray(cJSON_GetObjectItem(copy, key), first);
        const char *id = json_get_string(removed, "id", NULL);

        remove_references(copy, "replaces", id);
        remove_references(copy, "requires", id);
        remove_references(
            copy, "used_by",
            json_get_string(removed, "service", json_get_string(removed, "name", NULL)));
    }
    return copy;
}

/* Tries to remove the whole list, then each half, and so on down to single items. Returns whether
 * it has become shorter. */
static bool shrink_list(cJSON **root, const char *key, const struct year_verdict *wanted)
{
    int before = cJSON_GetArraySize(json_get(*root, key));

    for (int chunk = before; chunk > 0; chunk /= 2) {
        for (int end = cJSON_GetArraySize(json_get(*root, key)); end > 0; end -= chunk) {
            cJSON *smaller = copy_without(*root, key, end > chunk ? end - chunk : 0, end);
            bool keeps = keeps_finding(smaller, wanted);

            cJSON_Delete(keeps ? *root : smaller);
            *root = keeps ? smaller : *root;
        }
    }
    return cJSON_GetArraySize(json_get(*root, key)) < before;
}

char *year_shrink(const char *text)
{
    static const char *const lists[] = {"coordinators", "faults", "fail_counts", "updates",
                                        "roles"};
    JSON_OWNED *root = xcheck(cJSON_Parse(text));
    CAU_OWNED char *why = NULL;
    struct year_verdict wanted;

    if (!year_judge(text, &wanted, &why) ||
        (wanted.finding == YEAR_FINE && wanted.false_blame == CAU_WHY_NONE)) {
        return json_print(root);
    }
    for (bool shrunk = true; shrunk;) {
        shrunk = false;
        for (size_t i = 0; i < ARRAY_SIZE(lists); i++) {
            shrunk |= shrink_list(&root, lists[i], &wanted);
        }
    }
    return json_print(root);
}
