/* See context.h. */
#include "sim/run/context.h"

#include "core/driver/report/json_tree.h"
#include "core/driver/report/model.h"
#include "core/driver/times.h"
#include "sim/run/expect.h"

#define MS           INT64_C(1000000)
#define NAMES_LISTED 3u

static const struct {
    bool has_event;
    uint8_t event; /* enum sim_event_kind */
} kinds[SCENARIO_FAULT_KINDS] = {
#define BEGINS(kind, name, ...) [FAULT_##kind].has_event = true, [FAULT_##kind].event = SIM_##name,
#define ENDS(...)
#include "scenarios/format/faults.def"
};

/* % stands for what the fault hits, and $ for its services. Other kinds are called by their name.
 */
static const char *const fault_texts[SCENARIO_FAULT_KINDS] = {
    [FAULT_CRASH] = "% lost power",
    [FAULT_HANG] = "% hung",
    [FAULT_SLOW_BOOT] = "% booted slowly",
    [FAULT_STARTUP_FAIL] = "a unit did not start on % after a boot",
    [FAULT_NO_RETURN] = "a defect kept % from booting",
    [FAULT_PARTITION] = "a network failure cut off %",
    [FAULT_ISOLATE] = "% lost the network",
    [FAULT_WITNESS_LOST] = "the witness failed",
    [FAULT_COORDINATOR_DEATH] = "coordinator % died",
    [FAULT_COORDINATOR_CUT] = "coordinator % lost the network",
    [FAULT_STORAGE_DEGRADED] = "the storage of % degraded",
    [FAULT_POWER_OFF] = "somebody shut down %",
    [FAULT_SLOW_LINK] = "the link between % slowed",
    [FAULT_DISK_FULL] = "% ran out of disk space",
    [FAULT_REPOSITORY_BROKEN] = "the package repository failed",
    [FAULT_STANDBY] = "an administrator put % into standby",
    [FAULT_MAINTENANCE] = "an administrator turned on maintenance mode",
    [FAULT_INELIGIBLE] = "% became unable to host services",
    [FAULT_OLD_KERNEL] = "the boot loader of % was set to the old kernel",
    [FAULT_FAILED_MONITOR] = "$ failed by chance on %",
    [FAULT_FAILED_MIGRATION] = "live migration broke on %",
    [FAULT_FAILED_STOP] = "$ failed to stop on %",
    [FAULT_FAILED_START] = "$ failed to start by chance on %",
    [FAULT_FAILED_PROMOTION] = "the promotion of $ failed on %",
    [FAULT_FAILED_DEMOTION] = "the demotion of $ failed on %",
    [FAULT_REPLICATION_LAG] = "the replication of $ stalled on %",
    [FAULT_INHIBITOR] = "a program inhibited the restart of %",
    [FAULT_BAN] = "an administrator banned $ from %",
    [FAULT_ADD_RESOURCE] = "an administrator added $",
    [FAULT_DELETE_RESOURCE] = "an administrator deleted $",
};

static const char *const fate_texts[] = {
    [FATE_FAILS] = "fails to install",      [FATE_LOOPS] = "is offered again and again",
    [FATE_KILLS] = "does not boot",         [FATE_FALLS_BACK] = "does not boot",
    [FATE_CRASHES] = "crashes nodes later", [FATE_ABORTS] = "fails to install",
};

static const char *const impairment_texts[SCENARIO_IMPAIRMENTS] = {
    [IMPAIRED_HOSTING] = "keeps services off its node",
    [IMPAIRED_FENCING] = "breaks fencing",
    [IMPAIRED_QDEVICE] = "breaks the QDevice's vote",
    [IMPAIRED_UNITS] = "stops a unit of the cluster",
    [IMPAIRED_SECOND_COPY] = "starts a second copy of a service",
    [IMPAIRED_SBD_DISK] = "breaks the access to the SBD disks",
    [IMPAIRED_REPLICATION_QUERY] = "breaks the query of replicas",
    [IMPAIRED_DAEMON] = "breaks a daemon",
    [IMPAIRED_LINK] = "breaks a Corosync link",
};

static char *join_services(const struct scenario *scenario, const uint32_t *list, uint32_t count)
{
    STRV names = {0};
    for (uint32_t i = 0; i < count; i++) {
        strv_add(&names, scenario->services[list[i]].name);
    }
    return count > 0 ? cau_join_names(&names, NAMES_LISTED) : xstrdup("a service");
}

/* Whole seconds. */
static const char *format_time(sim_nsec time, char buf[32])
{
    return cau_format_duration(time < 1000 * MS ? time / MS : time / MS / 1000 * 1000, buf);
}

/* ---- recording ---- */

/* Returns whether the update's flaws can make a node or a run fail for that reason. `downs_node`:
 * the update has brought a node down. */
static bool can_cause(const struct scenario_update *update, bool downs_node, uint8_t why)
{
    bool harms_service = update->break_count + update->destabilize_count > 0;
    bool impairs = impairment_texts[update->impairs] != NULL;
    switch (why) {
    case CAU_WHY_UPDATE_FAILED:
        return update->fate == FATE_FAILS || update->fate == FATE_ABORTS;
    case CAU_WHY_INSTALL_UNFINISHED:
        return update->fate == FATE_FAILS;
    case CAU_WHY_UPDATE_RETURNED:
        return update->fate == FATE_LOOPS;
    case CAU_WHY_KERNEL_FAILED:
    case CAU_WHY_REBOOT_TIMEOUT:
    case CAU_WHY_NOT_REJOINED:
        return downs_node || update->fate == FATE_FALLS_BACK;
    case CAU_WHY_NODE_CRASHED:
    case CAU_WHY_OFFLINE_AT_START:
        return downs_node;
    case CAU_WHY_GATE_STOPPED:
    case CAU_WHY_GATE_TIMEOUT:
        return update->fails_gate;
    case CAU_WHY_SBD_DISK_LOST:
        return update->impairs == IMPAIRED_SBD_DISK;
    case CAU_WHY_SERVICE_FAILED:
    case CAU_WHY_DRAIN_LOST_SERVICE:
        return harms_service;
    default:
        if (cau_reason_has(why, CAU_REASON_UNRECOVERED) ||
            cau_reason_has(why, CAU_REASON_DRAIN_REFUSED)) {
            return harms_service || impairs;
        }
        return downs_node && cau_reason_has(why, CAU_REASON_NODE_DOWN);
    }
}

static void record_update(struct sim_history *history, const struct scenario *scenario,
                          const struct scenario_update *update, bool downs_node)
{
    STRV harms = {0};
    for (uint32_t i = 0; i < update->break_count; i++) {
        strv_add_once(&history->broken_services, scenario->services[update->breaks[i]].name);
    }
    if (fate_texts[update->fate] != NULL) {
        strv_add(&harms, fate_texts[update->fate]);
    }
    if (update->break_count > 0) {
        CAU_OWNED char *names = join_services(scenario, update->breaks, update->break_count);
        strv_addf(&harms, "breaks %s", names);
    }
    if (update->destabilize_count > 0) {
        CAU_OWNED char *names =
            join_services(scenario, update->destabilizes, update->destabilize_count);
        strv_addf(&harms, "makes %s fail repeatedly", names);
    }
    if (impairment_texts[update->impairs] != NULL) {
        bool ends = update->impairs_for != SIM_NEVER;
        strv_addf(&harms, "%s%s%s", impairment_texts[update->impairs], ends ? " for " : "",
                  ends ? format_time(update->impairs_for, (char[32]){0}) : "");
    }
    if (update->fails_gate) {
        strv_add(&harms, "fails a health check");
    }
    if (harms.count > 0) {
        CAU_OWNED char *list = cau_join_names(&harms, UINT32_MAX);
        CAU_OWNED char *line = xasprintf("the update %s %s", update->id, list);
        strv_add_once(&history->bad_updates, line);
        for (uint32_t why = 0; why < cau_words_reason.count; why++) {
            if (can_cause(update, downs_node, (uint8_t)why)) {
                strv_add_once(&history->symptoms, cau_word_reason((uint8_t)why));
            }
        }
    }
}

static void record_installation(struct sim_history *history, const struct scenario *scenario,
                                const struct sim_event *event)
{
    const struct scenario_update *update = &scenario->updates[event->value];
    if (update->fate == FATE_FAILS || update->fate == FATE_ABORTS ||
        (update->failure <= 0 && update->failures == 0)) {
        return;
    }
    const char *node = scenario->nodes[event->node].name;
    if (event->code == CAU_UPDATE_FAILED) {
        cau_groups_add(&history->failed_installations, node, update->id);
    }
}

static void record_copies(struct sim_history *history, const struct sim_world *world,
                          uint32_t update)
{
    const struct scenario *scenario = sim_world_scenario(world);
    for (uint32_t n = 0; n < scenario->node_count; n++) {
        if (sim_world_update_harms(world, n, update) && !sim_world_is_suspect(world, n, update)) {
            strv_add_once(&history->unmarked_copies, scenario->nodes[n].name);
        }
    }
}

static void record_unnoticed(struct sim_history *history, const struct sim_world *world)
{
    const struct scenario *scenario = sim_world_scenario(world);
    for (uint32_t u = 0; u < scenario->update_count; u++) {
        for (uint32_t n = 0; scenario->updates[u].destabilize_count > 0 && n < scenario->node_count;
             n++) {
            if (sim_world_update_harms(world, n, u)) {
                strv_add_once(&history->unnoticed, scenario->updates[u].id);
            }
        }
    }
}

static void record_marks(struct sim_history *history, const struct sim_world *world)
{
    const struct scenario *scenario = sim_world_scenario(world);
    cJSON_Delete(history->marks);
    strv_clear(&history->unmarked_copies);
    strv_clear(&history->unnoticed);
    history->marks = xcheck(cJSON_CreateArray());
    for (uint32_t n = 0; n < scenario->node_count; n++) {
        struct sim_node_truth node;
        sim_world_node(world, n, &node);
        if (node.mark == CAU_WHY_NONE) {
            continue;
        }
        cJSON *mark = json_append(history->marks, cJSON_CreateObject());
        json_set_string(mark, "Node", scenario->nodes[n].name);
        json_set_string(mark, "Reason", cau_word_reason(node.mark));
        if (node.mark_undo_refused) {
            json_set(mark, "UndoRefused", cJSON_CreateTrue());
        }
        cJSON *suspects = json_set(mark, "Suspects", cJSON_CreateArray());
        bool rolled_back = sim_world_is_rolled_back(world, n), installed = false;
        for (uint32_t i = 0; i < 2 * scenario->update_count; i++) { /* likely culprits first */
            uint32_t u = i < scenario->update_count ? i : i - scenario->update_count;
            if (sim_world_is_suspect(world, n, u) &&
                sim_world_is_likely_culprit(world, u) == (i < scenario->update_count)) {
                json_append(suspects, cJSON_CreateString(scenario->updates[u].id));
                /* A good update that the rollback had to keep is released by the next run. */
                bool is_spared = sim_world_update_installed(world, n, u) &&
                                 scenario_update_spares(&scenario->updates[u], n);
                installed |= (is_spared || sim_world_update_harms(world, n, u)) &&
                             (!rolled_back || scenario_update_is_bad(&scenario->updates[u]));
                installed |= sim_world_update_unfinished(world, n, u);
            }
        }
        bool undone = !installed && json_count(suspects) > 0 &&
                      (rolled_back || node.mark != CAU_WHY_UNCHECKED);
        json_set(mark, "Undone", cJSON_CreateBool(undone));
        for (uint32_t u = 0; undone && u < scenario->update_count; u++) {
            if (sim_world_is_suspect(world, n, u) && !sim_world_update_harms(world, n, u)) {
                record_copies(history, world, u);
                history->undid_restart |=
                    scenario->updates[u].restart && scenario->updates[u].fate != FATE_FALLS_BACK;
            }
        }
    }
    if (json_count(history->marks) == 0) {
        record_unnoticed(history, world);
    }
}

/* The world counts a fault just before it sends the event that names the node. */
static void record_faults(struct sim_history *history, const struct sim_world *world,
                          const struct sim_event *event)
{
    const struct scenario *scenario = sim_world_scenario(world);
    if (history->faults == NULL) {
        history->fault_count = scenario->fault_count;
        history->faults = xcalloc(history->fault_count, sizeof *history->faults);
    }
    for (uint32_t i = 0; i < history->fault_count; i++) {
        struct sim_fault_history *fault = &history->faults[i];
        enum scenario_fault_kind kind = scenario->faults[i].kind;
        uint32_t count = sim_world_fault_count(world, i);
        if (count > fault->count) {
            fault->first = fault->count == 0 ? event->at : fault->first;
            fault->last = event->at;
            fault->count = count;
        }
        if (count > fault->attributed && fault->last == event->at && kinds[kind].has_event &&
            kinds[kind].event == event->kind && event->node != CAU_NO_NODE) {
            strv_add_once(&fault->nodes, scenario->nodes[event->node].name);
            fault->attributed = count;
        }
    }
}

static void record_node(struct sim_history *history, const struct sim_world *world, uint32_t index)
{
    const struct scenario *scenario = sim_world_scenario(world);
    struct sim_node_truth node;
    sim_world_node(world, index, &node);
    history->nodes[index].is_down = node.power == SIM_OFF || node.power == SIM_HANG;
    if (node.power != SIM_OFF || !sim_world_is_killed(world, index)) {
        return;
    }
    strv_add_once(&history->broken_nodes, scenario->nodes[index].name);
    for (uint32_t i = 0; i < scenario->update_count; i++) {
        if (sim_world_update_harms(world, index, i)) {
            record_update(history, scenario, &scenario->updates[i], true);
        }
    }
}

static void on_event(void *ctx, const struct sim_world *world, const struct sim_event *event)
{
    struct sim_history *history = ctx;
    const struct scenario *scenario = sim_world_scenario(world);
    if (history->is_over) {
        return;
    }
    if (history->nodes == NULL) {
        history->nodes = xcalloc(scenario->node_count, sizeof *history->nodes);
    }
    record_faults(history, world, event);
    if (event->node != CAU_NO_NODE && !history->has_ended) {
        record_node(history, world, event->node);
    }
    if (event->kind == SIM_INSTALLING) {
        record_update(history, scenario, &scenario->updates[event->value], false);
    } else if (event->kind == SIM_INSTALLED) {
        record_installation(history, scenario, event);
    } else if (event->kind == SIM_COORDINATOR_ENDED || event->kind == SIM_COORDINATOR_DIED) {
        record_marks(history, world);
        for (uint32_t i = 0; i < scenario->node_count; i++) {
            record_node(history, world, i);
        }
        history->has_ended = true;
    }
}

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct sim_history *history = ctx;
    struct sim_node_history *nodes = history->nodes;
    (void)coordinator;
    history->has_ended = false;
    if (record->type == CAU_REC_NODE_RESULT) {
        nodes[record->node].state = cau_result_state(record->status, record->why);
    } else if (record->type == CAU_REC_NODE_STATUS && record->node != CAU_NO_NODE) {
        nodes[record->node].state = record->state;
        nodes[record->node].why = record->why;
    }
}

static void on_run_over(void *ctx, const struct sim_world *world)
{
    (void)world;
    ((struct sim_history *)ctx)->is_over = true;
}

struct sim_watch sim_history_watch(struct sim_history *history)
{
    return (struct sim_watch){
        .ctx = history, .event = on_event, .record = on_record, .run_over = on_run_over};
}

void sim_history_clear(struct sim_history *history)
{
    for (uint32_t i = 0; i < history->fault_count; i++) {
        strv_clear(&history->faults[i].nodes);
    }
    free(history->faults);
    strv_clear(&history->bad_updates);
    strv_clear(&history->unmarked_copies);
    strv_clear(&history->unnoticed);
    strv_clear(&history->symptoms);
    strv_clear(&history->broken_nodes);
    strv_clear(&history->broken_services);
    free(history->nodes);
    cau_groups_clear(&history->failed_installations);
    cJSON_Delete(history->marks);
}

/* ---- the context ---- */

/* Adds the nodes that the fault has struck, as far as they are known. */
static void list_targets(struct strv *names, const struct scenario *scenario,
                         const struct scenario_fault *fault,
                         const struct sim_fault_history *history)
{
    /* A site also loses power if one of its nodes happens to be off. */
    bool hits_all = fault->together || fault->node_count == 1 ||
                    (!fault->when.repeats && !fault->recorded &&
                     (fault->kind == FAULT_CRASH || history->count >= fault->node_count));
    for (uint32_t i = 0; hits_all && i < fault->node_count; i++) {
        strv_add(names, scenario->nodes[fault->nodes[i]].name);
    }
    if (names->count == 0) {
        strv_add_all(names, &history->nodes);
    }
}

static char *name_target(const struct scenario *scenario, const struct scenario_fault *fault,
                         const struct sim_fault_history *history, const cJSON *context)
{
    uint32_t traits = scenario_fault_traits[fault->kind];
    STRV names = {0};
    if (traits & HITS_COORDINATOR) {
        return xstrdup(scenario->coordinators[fault->coordinator].name);
    }
    if (traits & (HITS_SIDE | HITS_PAIR)) {
        for (uint32_t i = 0; i < fault->site_count; i++) {
            strv_addf(&names, "site %s", scenario->sites[fault->sites[i]].name);
        }
        return cau_join_names(&names, UINT32_MAX);
    }
    list_targets(&names, scenario, fault, history);
    if (names.count > 0) {
        return cau_join_nodes(&names, context);
    }
    return xstrdup(history->count > 1 ? "some nodes" : "a node");
}

static char *describe_fault(const struct scenario *scenario, const struct scenario_fault *fault,
                            const struct sim_fault_history *history, const cJSON *context)
{
    CAU_TEXT(text);
    uint32_t traits = scenario_fault_traits[fault->kind];
    CAU_OWNED char *target = name_target(scenario, fault, history, context);
    CAU_OWNED char *services = join_services(scenario, fault->services, fault->service_count);
    const char *pattern = fault_texts[fault->kind];
    if (pattern == NULL) {
        cau_text_say(&text, scenario_fault_words.list[fault->kind]);
        pattern = traits & HITS_NODE ? " on %" : "";
    }
    for (; *pattern != '\0'; pattern++) {
        if (*pattern == '%' || *pattern == '$') {
            cau_text_say(&text, *pattern == '%' ? target : services);
        } else {
            cau_text_add(&text, pattern, 1);
        }
    }
    char time[32];
    if (history->last > history->first) {
        cau_text_printf(&text, ", %u times in all, first", history->count);
    }
    cau_text_printf(&text, " at %s", format_time(history->first, time));
    const struct scenario_dist *length = traits & UNTIL_REPAIR ? &fault->repair : &fault->lasts;
    if (!(traits & UNTIL_USED) && !fault->recorded && length->law == LAW_FIXED &&
        length->a != SIM_NEVER) {
        cau_text_printf(&text, ", for %s", format_time(length->a, time));
    }
    return cau_text_take(&text);
}

/* In the order in which they first struck. */
static void put_faults(cJSON *list, const struct sim_history *history,
                       const struct scenario *scenario, const cJSON *context)
{
    for (uint32_t i = 0; i < history->fault_count; i++) {
        const struct sim_fault_history *fault = &history->faults[i];
        if (fault->count == 0) {
            continue;
        }
        int position = 0;
        for (uint32_t k = 0; k < i; k++) {
            position += history->faults[k].count > 0 && history->faults[k].first <= fault->first;
        }
        CAU_OWNED char *text = describe_fault(scenario, &scenario->faults[i], fault, context);
        cJSON_InsertItemInArray(list, position, xcheck(cJSON_CreateString(text)));
    }
    for (size_t i = 0; i < history->failed_installations.count; i++) {
        const struct cau_group *update = &history->failed_installations.list[i];
        CAU_OWNED char *nodes = cau_join_nodes(&update->names, context);
        CAU_OWNED char *text =
            xasprintf("an attempt to install %s failed on %s", update->text, nodes);
        json_append(list, cJSON_CreateString(text));
    }
}

static void put_bad_updates(cJSON *list, const struct sim_history *history,
                            const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct scenario_node *node = &scenario->nodes[i];
        if (node->mark != CAU_WHY_NONE && node->mark != CAU_WHY_UNCHECKED) {
            CAU_OWNED char *text = xasprintf("an earlier run has marked %s for a bad update (%s)",
                                             node->name, cau_word_reason(node->mark));
            json_append(list, cJSON_CreateString(text));
        }
    }
    for (uint32_t i = 0; i < history->bad_updates.count; i++) {
        json_append(list, cJSON_CreateString(history->bad_updates.list[i]));
    }
}

static cJSON *create_names(const struct strv *names)
{
    return names->count > 0
               ? cJSON_CreateStringArray((const char *const *)names->list, (int)names->count)
               : cJSON_CreateArray();
}

static void put_causes(cJSON *simulation, const struct sim_history *history,
                       const struct scenario *scenario)
{
    cJSON *symptoms = json_set(simulation, "Symptoms", create_names(&history->symptoms));
    json_set(simulation, "BrokenNodes", create_names(&history->broken_nodes));
    json_set(simulation, "BrokenServices", create_names(&history->broken_services));
    cJSON *down = json_set(simulation, "Down", cJSON_CreateArray());
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (history->nodes != NULL && history->nodes[i].is_down) {
            json_append(down, cJSON_CreateString(scenario->nodes[i].name));
        }
        uint8_t mark = scenario->nodes[i].mark;
        if (mark != CAU_WHY_NONE && mark != CAU_WHY_UNCHECKED) {
            json_append(symptoms, cJSON_CreateString(cau_word_reason(mark)));
        }
    }
    bool defect = false;
    cJSON *powerless = json_set(simulation, "LostPower", cJSON_CreateArray());
    for (uint32_t i = 0; i < history->fault_count; i++) {
        STRV nodes = {0};
        if (scenario->faults[i].kind == FAULT_CRASH && history->faults[i].count > 0) {
            list_targets(&nodes, scenario, &scenario->faults[i], &history->faults[i]);
        }
        if (nodes.count > 0) {
            json_append(powerless, create_names(&nodes));
        }
        defect |= scenario->faults[i].kind == FAULT_NO_RETURN && history->faults[i].count > 0;
    }
    json_set(simulation, "HardwareDefect", cJSON_CreateBool(defect));
}

char *sim_describe_ending(const struct sim_outcome_coordinator *coordinator)
{
    const char *because = coordinator->ended ? cau_sentence_reason(coordinator->status.why) : "";
    return xasprintf("%s%s%.*s",
                     !coordinator->started ? "never started"
                     : coordinator->died   ? "died"
                     : coordinator->ended  ? cau_word_status(coordinator->status.status)
                                           : "did not end",
                     *because != '\0' ? ", " : "",
                     cau_event_length(cau_word_reason(coordinator->status.why), because), because);
}

static bool is_killed(const struct sim_history *history, const struct scenario *scenario,
                      uint32_t coordinator)
{
    for (uint32_t i = 0; i < history->fault_count; i++) {
        if (scenario->faults[i].kind == FAULT_COORDINATOR_DEATH &&
            scenario->faults[i].coordinator == coordinator && history->faults[i].count > 0) {
            return true;
        }
    }
    return false;
}

static void put_other_runs(cJSON *list, const struct sim_history *history,
                           const struct sim_outcome *outcome)
{
    const struct scenario *scenario = outcome->event_log.scenario;
    uint32_t principal = sim_principal(outcome), closing = sim_closing(outcome);
    CAU_GROUPS endings = {0};
    for (uint32_t i = 0; i < outcome->coordinator_count; i++) {
        if (i != principal && i != closing && outcome->coordinators[i].started &&
            !is_killed(history, scenario, i)) {
            CAU_OWNED char *ending = sim_describe_ending(&outcome->coordinators[i]);
            cau_groups_add(&endings, scenario->coordinators[i].name, ending);
        }
    }
    for (size_t i = 0; i < endings.count; i++) {
        const struct cau_group *group = &endings.list[i];
        CAU_OWNED char *names = cau_join_nodes(&group->names, NULL);
        CAU_OWNED char *text =
            xasprintf("other run%s %s: %s", group->names.count > 1 ? "s" : "", names, group->text);
        json_append(list, cJSON_CreateString(text));
    }
}

/* Returns what a run that does not end waits for, malloc'd. Nodes that only wait for other nodes
 * are left out. */
static char *describe_wait(const struct sim_history *history, const struct sim_outcome *outcome,
                           const cJSON *context)
{
    const struct scenario *scenario = outcome->event_log.scenario;
    CAU_GROUPS waits = {0};
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct sim_node_history *node = &history->nodes[i];
        bool is_held = node->why != CAU_WHY_NONE && node->why != CAU_WHY_PARALLEL_LIMIT;
        if (!cau_final(node->state) && (is_held || node->state != CAU_NODE_WAITING)) {
            const char *why = is_held ? cau_sentence_reason(node->why) : "";
            CAU_OWNED char *wait = xasprintf("%s%s%.*s", cau_word_node_state(node->state),
                                             is_held ? ": " : "", (int)strcspn(why, ";"), why);
            cau_groups_add(&waits, scenario->nodes[i].name, wait);
        }
    }
    CAU_TEXT(text);
    cau_text_say(&text, "the run never ends");
    for (size_t i = 0; i < waits.count; i++) {
        CAU_OWNED char *nodes = cau_join_nodes(&waits.list[i].names, context);
        cau_text_printf(&text, "%s %s (%s)", i == 0 ? ": it waits for" : ", and for", nodes,
                        waits.list[i].text);
    }
    CAU_OWNED char *limits =
        sim_endless_limits(&scenario->coordinators[sim_principal(outcome)].options.policy, NULL);
    if (outcome->by_rival) {
        cau_text_say(&text, "; give_up sets no limit within 30 days");
    } else if (limits != NULL) {
        cau_text_printf(&text, "; \"never\" is set for %s", limits);
    }
    return cau_text_take(&text);
}

cJSON *sim_context_of(const struct sim_history *history, const struct sim_outcome *outcome)
{
    const struct scenario *scenario = outcome->event_log.scenario;
    cJSON *context = xcheck(cJSON_CreateObject());
    cJSON *sites = json_set(context, "Sites", cJSON_CreateObject());
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct scenario_node *node = &scenario->nodes[i];
        json_set_string(sites, node->name,
                        scenario->site_count > 1 ? scenario->sites[node->site].name : "");
    }
    if (history->marks != NULL) {
        json_set(context, "Marks", cJSON_Duplicate(history->marks, true));
    }
    cJSON *warnings = json_set(context, "Warnings", cJSON_CreateArray());
    if (history->unmarked_copies.count > 0) {
        CAU_OWNED char *nodes = cau_join_nodes(&history->unmarked_copies, context);
        CAU_OWNED char *warning =
            xasprintf("%s: not rolled back, a suspect is still installed", nodes);
        json_append(warnings, cJSON_CreateString(warning));
    }
    for (uint32_t i = 0; i < history->unnoticed.count; i++) {
        CAU_OWNED char *warning = xasprintf("the bad update %s stays installed, and Caucus does "
                                            "not suspect it; a longer --soak may show its failures",
                                            history->unnoticed.list[i]);
        json_append(warnings, cJSON_CreateString(warning));
    }
    if (history->undid_restart) {
        json_append(
            warnings,
            cJSON_CreateString("unlike this rollback, a real one cannot remove a running kernel"));
    }
    if (scenario->patroni.given) {
        json_set(context, "Patroni", cJSON_CreateTrue());
    }
    cJSON *simulation = json_set(context, "Simulation", cJSON_CreateObject());
    put_faults(json_set(simulation, "Faults", cJSON_CreateArray()), history, scenario, context);
    json_set(simulation, "FailedAttempts",
             cJSON_CreateNumber((double)history->failed_installations.count));
    put_bad_updates(json_set(simulation, "BadUpdates", cJSON_CreateArray()), history, scenario);
    put_causes(simulation, history, scenario);
    put_other_runs(json_set(simulation, "OtherRuns", cJSON_CreateArray()), history, outcome);
    if (outcome->by_rival) {
        json_set(simulation, "OtherTool", cJSON_CreateTrue());
    }
    if (sim_is_endless(outcome)) {
        CAU_OWNED char *wait = describe_wait(history, outcome, context);
        json_set_string(simulation, "Endless", wait);
    }
    if (sim_hidden_failures(outcome) > 0) {
        json_set(simulation, "HiddenFailures", cJSON_CreateNumber(sim_hidden_failures(outcome)));
    }
    return context;
}
