/* See judge.h. A month is judged two days after its run has started, which includes a rollback. */
#include "tests/year/judge.h"

#include "core/util/json.h"
#include "core/util/owned.h"
#include "sim/run/run.h"

#include <string.h>

#define SECOND INT64_C(1000000000)
#define DAY    (86400 * SECOND)
#define LAG    (10 * SECOND) /* a run need not notice what happens this shortly before its end */

const char *const year_finding_names[YEAR_FINDINGS] = {"fine", "needs a person", "BEHIND",
                                                       "MISSED a repeated failure", "ENDLESS"};
const char *const year_defect_names[YEAR_DEFECTS] = {
    "good", "fails", "breaks", "destabilizes", "falls_back", "kills", "crashes"};

/* What is known of the present month's run. */
struct month {
    uint32_t coordinator;
    uint32_t faults_before, down_before;
    const struct scenario_fault *added; /* a resource that was added during the run */
    uint32_t failures;                  /* that the run's updates have caused */
    uint32_t failed_once, failed_twice; /* a bit for each service whose monitor failed by chance */
    sim_nsec repeated_at;               /* the second of `failures` */
    uint8_t status, why, cause;
    uint8_t blame; /* the reason of a new mark */
    bool running, ended;
    bool awaited_switchover, had_excluded_service; /* at its start */
    bool had_fault, blame_is_right, lost_first, missed, needs_person;
};

struct year {
    const struct scenario *scenario;
    struct year_verdict *verdict;
    struct month month;
    uint8_t *marks;            /* per node, when the run started */
    bool *tried;               /* per (update, node): the run has begun to install it */
    bool *seen;                /* per update: an earlier run has tried it */
    uint32_t failed_unwatched; /* a bit for each service with a failed start that no run judged */
    uint32_t blamed_late; /* a bit for each node whose mark is about the update of an unfinished
                             earlier run */
    uint32_t quiet_in_a_row;
    uint8_t last_obstacle; /* why the run before needed a person, if it did */
    bool blamed_by_chance; /* faults have imitated a bad update, and marks have remained since */
};

static bool *tried_on(const struct year *year, uint32_t update)
{
    return year->tried + (size_t)update * year->scenario->node_count;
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

/* Does a ban, or a fail count at its threshold, keep a service off a node? A failed start counts
 * only if no run could judge it: a run clears the failures of the nodes that it has marked. */
static bool has_excluded_service(const struct year *year, const struct sim_world *world)
{
    const struct scenario *scenario = sim_world_scenario(world);

    for (uint32_t i = 0; i < scenario->service_count; i++) {
        uint32_t threshold = scenario->roles[scenario->services[i].roles[0]].migration_threshold;

        for (uint32_t node = 0; node < scenario->node_count; node++) {
            uint32_t count = sim_world_fail_count(world, i, node);

            if (sim_world_is_banned(world, i, node) ||
                (count >= SCENARIO_INFINITY && (year->failed_unwatched >> i & 1) &&
                 node_of(world, node).mark == CAU_WHY_NONE) ||
                (threshold > 0 && count >= threshold && count < SCENARIO_INFINITY)) {
                return true;
            }
        }
    }
    return false;
}

static uint32_t count_down(const struct sim_world *world)
{
    uint32_t count = 0;

    for (uint32_t i = 0; i < sim_world_scenario(world)->node_count; i++) {
        count += !node_of(world, i).running;
    }
    return count;
}

static bool may_host(const struct scenario *scenario, uint32_t service, uint32_t node)
{
    for (uint32_t i = 0; i < scenario->services[service].role_count; i++) {
        const struct scenario_role *role = &scenario->roles[scenario->services[service].roles[i]];

        if (!role->promotable || role->node == node) {
            return true;
        }
    }
    return false;
}

/* Has a bad update left a service no place to go in a drain? Either it harms all of the service's
 * nodes, or all but one, and no run has marked those. */
static bool is_broken_everywhere(const struct sim_world *world)
{
    const struct scenario *scenario = sim_world_scenario(world);

    for (uint32_t i = 0; i < scenario->update_count; i++) {
        const struct scenario_update *update = &scenario->updates[i];
        uint32_t hosts = 0, healthy = 0, marked = 0;

        if (update->break_count + update->destabilize_count == 0) {
            continue;
        }
        uint32_t service = update->break_count > 0 ? update->breaks[0] : update->destabilizes[0];

        for (uint32_t node = 0; node < scenario->node_count; node++) {
            if (may_host(scenario, service, node)) {
                bool harmed = sim_world_update_harms(world, node, i);

                hosts++;
                healthy += !harmed;
                marked += harmed && node_of(world, node).mark != CAU_WHY_NONE;
            }
        }
        if (healthy == 0 || (healthy == 1 && hosts > 1 && marked == 0)) {
            return true;
        }
    }
    return false;
}

/* Does a mark wait for a resource that is tied to a primary elsewhere? No run chooses the place of
 * a primary [SPEC 10.8]. */
static bool awaits_switchover(const struct sim_world *world)
{
    const struct scenario *scenario = sim_world_scenario(world);

    for (uint32_t i = 0; i < scenario->role_count; i++) {
        const struct scenario_role *role = &scenario->roles[i];
        struct sim_role_truth actual;

        sim_world_role(world, i, &actual);
        for (uint32_t node = 0; role->with_promoted && node < scenario->node_count; node++) {
            if (node != actual.node &&
                node_of(world, node).mark_service == scenario->services[role->service].id) {
                return true;
            }
        }
    }
    return false;
}

/* Is a node marked for a service that the administrator has banned from it? */
static bool is_trial_banned(const struct sim_world *world)
{
    const struct scenario *scenario = sim_world_scenario(world);

    for (uint32_t i = 0; i < scenario->service_count; i++) {
        for (uint32_t node = 0; node < scenario->node_count; node++) {
            if (node_of(world, node).mark_service == scenario->services[i].id &&
                sim_world_is_banned(world, i, node)) {
                return true;
            }
        }
    }
    return false;
}

/* Is the reported reason true of the cluster, and beyond what a run may change? */
static bool needs_person(const struct year *year, const struct sim_world *world, uint8_t reason)
{
    switch (reason) {
    case CAU_WHY_SERVICE_WOULD_STOP:
    case CAU_WHY_NOTHING_TO_PROMOTE:
    case CAU_WHY_TOO_FEW_INSTANCES:
        return year->month.had_excluded_service || has_excluded_service(year, world) ||
               count_down(world) > 0;
    case CAU_WHY_SUSPECT_UPDATE:
        return year->month.awaited_switchover || awaits_switchover(world) ||
               is_trial_banned(world) || year->blamed_late != 0 || year->blamed_by_chance;
    case CAU_WHY_REPAIR_UNPROVEN:
    case CAU_WHY_STILL_BROKEN:
        return year->blamed_late != 0 || year->blamed_by_chance;
    case CAU_WHY_DRAIN_LOST_SERVICE:
    case CAU_WHY_SERVICE_NEEDS_NODE:
    case CAU_WHY_NOT_IDLE:
        return is_broken_everywhere(world);
    case CAU_WHY_OFFLINE_AT_START:
    case CAU_WHY_QUORUM_WOULD_BE_LOST:
    case CAU_WHY_NOT_QUORATE:
    case CAU_WHY_CLUSTER_UNREACHABLE:
        return count_down(world) > 0;
    default:
        return false;
    }
}

/* ---- during a run ---- */

static bool has_bad_update(const struct year *year, const struct sim_world *world, uint32_t node)
{
    for (uint32_t i = 0; i < year->scenario->update_count; i++) {
        if (scenario_update_is_bad(&year->scenario->updates[i]) &&
            (tried_on(year, i)[node] || sim_world_update_harms(world, node, i))) {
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

static void note_failure(struct year *year, const struct sim_world *world,
                         const struct sim_event *event)
{
    const struct scenario *scenario = year->scenario;
    bool by_chance = true;

    if (was_added_in_run(year, event->value)) {
        return;
    }
    for (uint32_t i = 0; i < scenario->update_count; i++) {
        const struct scenario_update *update = &scenario->updates[i];

        if (update->destabilize_count == 0 ||
            update->destabilizes[0] != scenario->roles[event->value].service ||
            !sim_world_update_harms(world, event->node, i)) {
            continue;
        }
        by_chance = false;
        if (tried_on(year, i)[event->node] && ++year->month.failures == 2) {
            year->month.repeated_at = event->at;
        }
    }
    uint32_t service = (uint32_t)by_chance << scenario->roles[event->value].service;

    year->month.failed_twice |= year->month.failed_once & service;
    year->month.failed_once |= service;
}

/* The mark Unchecked only makes the next run finish that node first. */
static bool is_blame(uint8_t mark)
{
    return mark != CAU_WHY_NONE && mark != CAU_WHY_UNCHECKED;
}

/* Has the run tried an update on this node, and on none that is still running? */
static bool was_first(const struct year *year, const struct sim_world *world, uint32_t node)
{
    for (uint32_t i = 0; i < year->scenario->update_count; i++) {
        bool survived = false;

        for (uint32_t other = 0; other < year->scenario->node_count; other++) {
            survived |= tried_on(year, i)[other] && node_of(world, other).running;
        }
        if (tried_on(year, i)[node] && !survived) {
            return true;
        }
    }
    return false;
}

/* Is the node harmed by an update that an earlier run has left on only some nodes, unnoticed? */
static bool has_earlier_cause(const struct year *year, const struct sim_world *world, uint32_t node)
{
    for (uint32_t i = 0; i < year->scenario->update_count; i++) {
        bool is_new_elsewhere = false, is_suspect = false;

        for (uint32_t other = 0; other < year->scenario->node_count; other++) {
            is_new_elsewhere |=
                tried_on(year, i)[other] || sim_world_update_offered(world, other, i);
            is_suspect |= sim_world_is_suspect(world, other, i) && !tried_on(year, i)[other];
        }
        if (scenario_update_is_bad(&year->scenario->updates[i]) &&
            sim_world_update_harms(world, node, i) && !tried_on(year, i)[node] &&
            is_new_elsewhere && !is_suspect) {
            return true;
        }
    }
    return false;
}

/* Has the run made the good successor of a bad update suspect on this node? */
static bool has_blamed_fix(const struct year *year, const struct sim_world *world, uint32_t node)
{
    const struct scenario_update *updates = year->scenario->updates;

    for (uint32_t i = 0; i < year->scenario->update_count; i++) {
        for (uint32_t k = 0; k < updates[i].replace_count; k++) {
            if (tried_on(year, i)[node] && sim_world_is_suspect(world, node, i) &&
                !scenario_update_is_bad(&updates[i]) &&
                scenario_update_is_bad(&updates[updates[i].replaces[k]]) &&
                is_blame(year->marks[node])) {
                return true;
            }
        }
    }
    return false;
}

/* Is the node marked for two failures that no update has caused? After the rollback, no run can see
 * that its updates were good. */
static bool is_rolled_back_by_chance(const struct year *year, const struct sim_world *world,
                                     uint32_t node)
{
    const struct scenario *scenario = year->scenario;

    for (uint32_t i = 0; i < scenario->service_count; i++) {
        if ((year->month.failed_twice >> i & 1) &&
            node_of(world, node).mark_service == scenario->services[i].id) {
            return scenario->coordinators[year->month.coordinator].options.policy.auto_rollback;
        }
    }
    return false;
}

static void begin_run(struct year *year, const struct sim_world *world)
{
    year->month.running = true;
    year->month.had_excluded_service = has_excluded_service(year, world);
    year->month.awaited_switchover = awaits_switchover(world);
    year->month.down_before = count_down(world);
    for (uint32_t i = 0; i < year->scenario->node_count; i++) {
        year->marks[i] = node_of(world, i).mark;
    }
}

static void end_run(struct year *year, const struct sim_world *world)
{
    struct month *month = &year->month;
    bool any_marked = false;

    month->running = false;
    month->ended = true;
    month->needs_person = needs_person(year, world, month->cause);
    month->had_fault |= count_faults(world) != month->faults_before;
    month->missed = month->status == CAU_STATUS_SUCCEEDED && month->failures >= 2 &&
                    month->repeated_at + LAG < sim_world_now(world);
    for (uint32_t i = 0; i < year->scenario->node_count; i++) {
        uint8_t mark = node_of(world, i).mark;

        any_marked |= mark != CAU_WHY_NONE;
        year->blamed_by_chance |= (month->failed_once != 0 && has_blamed_fix(year, world, i)) ||
                                  is_rolled_back_by_chance(year, world, i);
        if (is_blame(mark) && !is_blame(year->marks[i])) {
            month->blame = mark;
            month->lost_first |= !node_of(world, i).running && was_first(year, world, i);
            month->blame_is_right |= has_bad_update(year, world, i);
            year->blamed_late |= (uint32_t)has_earlier_cause(year, world, i) << i;
        } else if (mark == CAU_WHY_NONE) {
            year->blamed_late &= ~(1u << i);
        }
    }
    year->blamed_by_chance &= any_marked;
}

static void on_event(void *ctx, const struct sim_world *world, const struct sim_event *event)
{
    struct year *year = ctx;
    struct month *month = &year->month;
    bool of_run = event->coordinator == month->coordinator;

    if (event->kind == SIM_COORDINATOR_STARTED && of_run) {
        begin_run(year, world);
    } else if (event->kind == SIM_START_FAILED &&
               (!month->running || was_added_in_run(year, event->value))) {
        year->failed_unwatched |= 1u << year->scenario->roles[event->value].service;
    } else if (!month->running) {
        return;
    } else if (event->kind == SIM_COORDINATOR_ENDED && of_run) {
        end_run(year, world);
    } else if (event->kind == SIM_INSTALLING) {
        tried_on(year, event->value)[event->node] = true;
    } else if (event->kind == SIM_MONITOR_FAILED) {
        note_failure(year, world, event);
    } else if (event->kind == SIM_RESOURCE_ADDED) {
        month->added = &year->scenario->faults[event->value];
    } else if (event->kind == SIM_UNBANNED) {
        month->had_fault = true;
    }
}

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct month *month = &((struct year *)ctx)->month;

    if (coordinator == month->coordinator && record->type == CAU_REC_CLUSTER_RESULT) {
        month->status = record->status;
        month->why = record->why;
        month->cause = record->cause != CAU_WHY_NONE ? record->cause : record->why;
    }
}

/* ---- after it ---- */

static bool lacks_good_update(const struct sim_world *world)
{
    const struct scenario *scenario = sim_world_scenario(world);

    for (uint32_t i = 0; i < scenario->update_count; i++) {
        for (uint32_t node = 0; node < scenario->node_count; node++) {
            if (!scenario_update_is_bad(&scenario->updates[i]) &&
                sim_world_update_offered(world, node, i)) {
                return true;
            }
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
    return lacks_good_update(world);
}

static enum year_defect defect_of(const struct scenario_update *update)
{
    static const enum year_defect by_fate[] = {[FATE_FAILS] = YEAR_FAILS,
                                               [FATE_FALLS_BACK] = YEAR_FALLS_BACK,
                                               [FATE_KILLS] = YEAR_KILLS,
                                               [FATE_CRASHES] = YEAR_CRASHES};

    return update->break_count > 0         ? YEAR_BREAKS
           : update->destabilize_count > 0 ? YEAR_DESTABILIZES
                                           : by_fate[update->fate];
}

static void count_spread(struct year *year)
{
    const struct scenario *scenario = year->scenario;

    for (uint32_t i = 0; i < scenario->update_count; i++) {
        uint32_t reached = 0;

        for (uint32_t node = 0; node < scenario->node_count; node++) {
            reached += tried_on(year, i)[node];
        }
        if (reached > 0 && !year->seen[i] && scenario_update_is_bad(&scenario->updates[i])) {
            struct year_spread *spread =
                &year->verdict->counts.spread[defect_of(&scenario->updates[i])];

            spread->updates++;
            spread->reached += reached;
            spread->nodes += scenario->node_count;
            spread->everywhere += reached == scenario->node_count;
        }
        year->seen[i] |= reached > 0;
    }
}

static void report(struct year *year, enum year_finding finding, uint8_t reason)
{
    struct year_verdict *verdict = year->verdict;

    if (finding > verdict->finding) {
        verdict->finding = (uint8_t)finding;
        verdict->month = year->month.coordinator + 1;
        verdict->reason = reason;
    }
}

static void judge_month(struct year *year, const struct sim_world *world, bool bad_on_offer)
{
    const struct month *month = &year->month;
    struct year_counts *counts = &year->verdict->counts;
    bool had_fault = month->had_fault || count_down(world) < month->down_before;
    bool quiet = !had_fault && !bad_on_offer, behind = is_behind(world);
    bool false_blame = month->blame != CAU_WHY_NONE && !month->blame_is_right;

    counts->runs++;
    counts->quiet_runs += quiet;
    counts->behind += quiet && behind;
    counts->blames += month->blame != CAU_WHY_NONE;
    counts->false_blames += false_blame;
    counts->lost_first += false_blame && month->lost_first;
    counts->withheld += month->why == CAU_WHY_SUSPECT_UPDATE && lacks_good_update(world);
    counts->repeats += month->failures >= 2;
    count_spread(year);
    if (false_blame && year->verdict->false_blame == CAU_WHY_NONE) {
        year->verdict->false_blame = month->blame;
    }
    year->quiet_in_a_row = quiet ? year->quiet_in_a_row + 1 : 0;
    if (year->quiet_in_a_row >= 2 && behind) {
        uint8_t obstacle = month->needs_person ? month->cause : year->last_obstacle;
        bool blocked = obstacle != CAU_WHY_NONE;

        report(year, blocked ? YEAR_NEEDS_PERSON : YEAR_BEHIND, blocked ? obstacle : month->cause);
    }
    year->last_obstacle = month->needs_person ? month->cause : CAU_WHY_NONE;
    report(year,
           !month->ended   ? YEAR_ENDLESS
           : month->missed ? YEAR_MISSED
                           : YEAR_FINE,
           month->cause);
}

/* Is the latest version of a package bad? */
static bool is_bad_on_offer(const struct scenario *scenario, sim_nsec now)
{
    CAU_OWNED bool *replaced = xcalloc(scenario->update_count, sizeof *replaced);

    for (uint32_t i = scenario->update_count; i-- > 0;) {
        const struct scenario_update *update = &scenario->updates[i];

        if (update->appears > now) {
            continue;
        }
        if (!replaced[i] && scenario_update_is_bad(update)) {
            return true;
        }
        for (uint32_t k = 0; k < update->replace_count; k++) {
            replaced[update->replaces[k]] = true;
        }
    }
    return false;
}

static void simulate_months(struct year *year, struct sim_play *simulation)
{
    const struct scenario *scenario = year->scenario;
    const struct sim_world *world = sim_play_world(simulation);

    for (uint32_t i = 0;
         i < scenario->coordinator_count && scenario->coordinators[i].start != SIM_NEVER; i++) {
        sim_nsec start = scenario->coordinators[i].start;

        sim_play_until(simulation, start - 1);
        year->month = (struct month){.coordinator = i, .faults_before = count_faults(world)};
        memset(year->tried, 0, (size_t)scenario->update_count * scenario->node_count);
        sim_play_until(simulation, start + 2 * DAY);
        judge_month(year, world, is_bad_on_offer(scenario, start));
    }
}

bool year_judge(const char *text, struct year_verdict *ret, char **reterr_why)
{
    struct scenario *scenario = scenario_read(text, strlen(text), NULL, reterr_why);

    *ret = (struct year_verdict){0};
    if (scenario == NULL) {
        return false;
    }
    CAU_OWNED uint8_t *marks = xcalloc(scenario->node_count, sizeof *marks);
    CAU_OWNED bool *tried =
        xcalloc((size_t)scenario->update_count * scenario->node_count, sizeof *tried);
    CAU_OWNED bool *seen = xcalloc(scenario->update_count, sizeof *seen);
    struct year year = {
        .scenario = scenario, .verdict = ret, .marks = marks, .tried = tried, .seen = seen};
    const struct sim_watch watch = {.ctx = &year, .event = on_event, .record = on_record};
    const struct sim_run_options options = {.scenario = scenario,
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

/* Removes the update's id from the list `replaces` of all others. */
static void remove_references(const cJSON *updates, const char *id)
{
    JSON_FOR_EACH (update, updates) {
        cJSON *replaces = cJSON_GetObjectItem(update, "replaces");

        for (int i = cJSON_GetArraySize(replaces); i-- > 0;) {
            if (streq(cJSON_GetArrayItem(replaces, i)->valuestring, id)) {
                cJSON_DeleteItemFromArray(replaces, i);
            }
        }
    }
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
    for (size_t k = 0; k < ARRAY_SIZE(lists); k++) {
        for (int i = cJSON_GetArraySize(json_get(root, lists[k])); i-- > 0;) {
            cJSON *smaller = xcheck(cJSON_Duplicate(root, true));
            cJSON *list = cJSON_GetObjectItem(smaller, lists[k]);
            JSON_OWNED *removed = cJSON_DetachItemFromArray(list, i);

            remove_references(list, json_get_string(removed, "id", ""));
            bool keeps = keeps_finding(smaller, &wanted);

            cJSON_Delete(keeps ? root : smaller);
            root = keeps ? smaller : root;
        }
    }
    return json_print(root);
}
