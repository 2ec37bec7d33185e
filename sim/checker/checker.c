/* The checker's life cycle and entry points. */
#include "sim/checker/checker.h"

#include "core/util/alloc.h"
#include "sim/checker/state.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

bool sim_checker_names_harm(const char *message)
{
    static const char *const labels[] = {
#define RULE(number, summary)
#define HARM(number, summary) #number ":",
#include "sim/checker/rules.def"
#undef RULE
    };
    for (size_t i = 0; i < sizeof labels / sizeof *labels; i++) {
        if (strstr(message, labels[i]) != NULL) {
            return true;
        }
    }
    return false;
}

void checker_violation(struct sim_checker *c, sim_nsec at, const char *format, ...)
{
    char message[sizeof c->first];
    int used = snprintf(message, sizeof message, "at %.3f s: ", (double)at / 1e9);
    va_list args;
    va_start(args, format);
    vsnprintf(message + used, sizeof message - (size_t)used, format, args);
    va_end(args);
    if (c->violations++ == 0) {
        memcpy(c->first, message, sizeof message);
    }
    if (!sim_checker_names_harm(message)) {
        return;
    }
    if (c->harmful++ == 0) {
        memcpy(c->first_harm, message, sizeof message);
    }
    char label[8];
    size_t end = strlen(c->harm_rules);
    snprintf(label, sizeof label, " %.*s:", (int)strcspn(message + used, ":"), message + used);
    if (strstr(c->harm_rules, label) == NULL) {
        snprintf(c->harm_rules + end, sizeof c->harm_rules - end, "%s", label);
    }
}

bool checker_reaches_a_node(const struct sim_checker *c, const struct sim_world *world,
                            bool quorate)
{
    /* Of a partition, only its own site is known to be on its side. */
    const struct scenario_coordinator *who = &c->scenario->coordinators[c->run.holder];
    for (uint32_t n = 0; c->cuts == c->splits && n < c->scenario->node_count; n++) {
        const struct scenario_node *node = &c->scenario->nodes[n];
        struct sim_node_truth actual;
        sim_world_node(world, n, &actual);
        bool has_route = !actual.isolated && (c->partitions == 0 || node->site == who->site) &&
                         (node->access == NULL || node->access[0] == '\0');
        if (actual.running && (actual.quorate || !quorate) && actual.power == SIM_ON &&
            (who->node == CAU_NO_NODE ? has_route : who->node == n)) {
            return true;
        }
    }
    return false;
}

static void update_visibility(struct sim_checker *c, const struct sim_world *world, sim_nsec at)
{
    bool reaches_all =
        c->cuts == 0 && !c->refused && c->scenario->coordinators[c->run.holder].node == CAU_NO_NODE;
    bool is_detected = c->last_fault + c->scenario->detection < at; /* else none may be running */
    bool sees = c->quorum_lost_at == SIM_NEVER &&
                ((reaches_all && is_detected) || checker_reaches_a_node(c, world, true));
    if (!sees || c->sees_since == SIM_NEVER) {
        c->sees_since = sees ? at : SIM_NEVER;
    }
}

static void on_suspended(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *event)
{
    check_gate_is_fresh(c, world, event);
    checker_note_drain(c, world, event);
    if (c->has_clones) {
        check_instances_left(c, world, event);
    }
    if (c->has_impairments) {
        checker_note_capabilities(c, world, event->node);
    }
}

static void on_installing(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *event)
{
    check_installation(c, world, event);
    check_service_soaked(c, world, event);
}

/* Rules that only the core has to keep. */
static void (*const core_checks[SIM_EVENTS])(struct sim_checker *, const struct sim_world *,
                                             const struct sim_event *) = {
    [SIM_ACCEPTED] = checker_turns_event,
    [SIM_SUSPENDED] = on_suspended,
    [SIM_INSTALLING] = on_installing,
    [SIM_FAILBACK] = checker_note_failback,
    [SIM_ROLE_STOPPED] = checker_note_role_stop,
    [SIM_LEVEL_RAISED] = check_level_raised,
    [SIM_COORDINATOR_ENDED] = check_lock_freed,
    [SIM_SERVICE_CHANGED] = check_primary_stays,
    [SIM_INSTALLED] = check_bad_update,
    [SIM_LOCK_CHANGED] = checker_note_marks,
    [SIM_CLEANED_UP] = checker_note_cleanup,
    [SIM_COORDINATOR_STARTED] = check_rollback_is_due,
};

static void note_lost_messages(struct sim_checker *c, const struct sim_world *world)
{
    if (c->lossy && sim_world_lost_until(world) > 0) {
        c->lost_until = sim_world_lost_until(world);
    }
}

static void on_event(void *ctx, const struct sim_world *world, const struct sim_event *event)
{
    struct sim_checker *c = ctx;
    note_lost_messages(c, world);
    if (c->judge.world != NULL) {
        judge_event(c, event);
    }
    if (event->kind == SIM_INELIGIBLE) { /* the world shows it already to the rules below */
        c->nodes[event->node].ineligible_at = event->at;
    }
    if (event->kind == SIM_RESOURCE_ADDED && c->run.scanning_began && !c->run.any_turn) {
        c->run.roles_may_move = true;
    }
    c->judge.role_stopped_at =
        event->kind == SIM_ROLE_STOPPED ? event->at : c->judge.role_stopped_at;
    bool moves = event->kind == SIM_SERVICE_CHANGED || event->kind == SIM_ROLE_STOPPED;
    if (moves && c->run.scanning_began && !c->run.any_turn) {
        c->run.services_moved = run_options(c)->policy.canary == CAU_CANARY_AUTO;
        c->run.roles_are_moving |= event->kind == SIM_ROLE_STOPPED;
        c->run.primary_moved |=
            event->kind == SIM_ROLE_STOPPED && c->scenario->roles[event->value].promoted;
    }
    if (c->claim_count > 0) {
        checker_report_judge(c, world);
    }
    if (c->failure.why != CAU_WHY_NONE) {
        checker_note_harm(c, world);
    }
    if (c->returned_at != SIM_NEVER) {
        checker_report_returned(c, event->at);
    }
    if (!c->is_rival && core_checks[event->kind] != NULL) {
        core_checks[event->kind](c, world, event);
    }
    if (event->kind == SIM_MEMBERSHIP) {
        c->last_membership = event->at;
    } else if (event->kind == SIM_SERVICE_CHANGED && !c->is_rival) {
        checker_defer_gate_checks(c, event);
    }
    checker_cluster_event(c, world, event);
    update_visibility(c, world, event->at);
    if (!c->is_rival && c->quorum_lost_at != SIM_NEVER) {
        checker_report_outage(c, world, event);
    }
    if (!c->is_rival) {
        service_checker_event(c->services, world, event);
    }
}

static void on_operation(void *ctx, const struct sim_world *world, const struct sim_operation *op)
{
    struct sim_checker *c = ctx;
    note_lost_messages(c, world);
    if (!c->is_rival) {
        checker_operation(c, world, op);
    }
}

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct sim_checker *c = ctx;
    struct coordinator_state *state = &c->coordinators[coordinator];
    if (record->type == CAU_REC_UPDATE_INSTALL_RESULT && c->judge.world != NULL) {
        c->judged[record->node].ever_asked_to_install = true; /* even if the request was lost */
    }
    if (record->type > CAU_REC_NODE_STATUS) {
        return; /* of single updates */
    }
    if (record->transient && cau_reason_has(record->why, CAU_REASON_REMARK)) {
        fencing_remark(c, coordinator, record);
        takeover_remark(c, record);
        return; /* neither an error nor a step */
    }
    c->now = checker_time(c, coordinator, record->at);
    c->look_backs += record->type == CAU_REC_ACTIVITY_ID_MAP ||
                     (record->node < c->scenario->node_count && record->conditions == 0 &&
                      c->turns[record->node].finished);
    checker_cluster_record(c, coordinator, record);
    if (c->is_rival) {
        return;
    }
    service_checker_record(c->services, coordinator, record);
    check_deferrals(c, coordinator, record);
    if (record->type == CAU_REC_CLUSTER_RESULT) {
        checker_note_update_result(c, coordinator, record);
    }
    if (record->type == CAU_REC_NODE_RESULT && record->why == CAU_WHY_WHAT_IF) {
        check_dry_run(c, coordinator, record);
    }
    if (record->type == CAU_REC_ACTIVITY_ID_MAP) {
        checker_turns_begin(c, coordinator, record);
    }
    if (!state->has_run || coordinator != c->run.holder) {
        return;
    }
    if (c->judge.world != NULL) {
        judge_record(c, record);
    }
    if (record->type != CAU_REC_ACTIVITY_ID_MAP) {
        if ((record->transient || record->type == CAU_REC_NODE_RESULT) &&
            record->why != CAU_WHY_NONE && c->failure.why == CAU_WHY_NONE) {
            checker_note_failure(c, record);
        }
        checker_turns_record(c, record);
        checker_report_record(c, record);
    }
}

/* The next `count` elements of a block; `block` is NULL while only its size is wanted. */
static void *carve(char *block, size_t *used, size_t count, size_t size)
{
    size_t at = *used;
    *used += (count * size + 7) & ~(size_t)7;
    return block != NULL ? block + at : NULL;
}

/* Points `c` at the arrays in `block`, and returns the size of that. */
static size_t lay_out(struct sim_checker *c, char *block)
{
    size_t nodes = c->scenario->node_count, coordinators = c->scenario->coordinator_count;
    size_t used = sizeof *c;
    c->watch = (struct sim_watch){
        .ctx = block, .event = on_event, .record = on_record, .operation = on_operation};
    c->nodes = carve(block, &used, nodes, sizeof *c->nodes);
    c->turns = carve(block, &used, nodes, sizeof *c->turns);
    c->judged = carve(block, &used, nodes, sizeof *c->judged);
    c->harms = carve(block, &used, c->scenario->update_count, sizeof *c->harms);
    c->claims = carve(block, &used, nodes, sizeof *c->claims);
    c->coordinators = carve(block, &used, coordinators, sizeof *c->coordinators);
    c->results = carve(block, &used, coordinators * nodes, sizeof *c->results);
    c->copy = carve(block, &used, nodes, sizeof *c->copy);
    c->out = carve(block, &used, nodes, sizeof *c->out);
    c->lacks_primary = carve(block, &used, c->scenario->service_count, sizeof *c->lacks_primary);
    for (size_t i = 0; i < coordinators; i++) {
        bool any = c->scenario->coordinators[i].options.window_count > 0;
        void *list = carve(block, &used, any ? CAU_WINDOWS_MAX : 0, sizeof(struct cau_window));
        if (block != NULL) {
            c->coordinators[i].windows.list = list;
        }
    }
    return used;
}

size_t checker_block_size(const struct scenario *scenario)
{
    struct sim_checker dummy = {.scenario = scenario};
    return lay_out(&dummy, NULL);
}

static bool refuses_somebody(const struct scenario *scenario, uint32_t node)
{
    const char *access = scenario->nodes[node].access;
    for (uint32_t i = 0; access != NULL && access[0] != '\0' && i < scenario->coordinator_count;
         i++) {
        const char *user = scenario->coordinators[i].options.credential;
        if (user == NULL || strcmp(user, access) != 0) {
            return true;
        }
    }
    return false;
}

struct sim_checker *sim_checker_new(const struct scenario *scenario)
{
    struct sim_checker *c = xcalloc(1, checker_block_size(scenario));
    c->scenario = scenario;
    lay_out(c, (char *)c);
    c->lost_until = c->last_loss = c->last_fault = c->last_heal = c->last_cut_change = LONG_AGO;
    c->quorum_lost_at = c->visible_at = c->returned_at = c->held_at = SIM_NEVER;
    c->lossy = scenario->message_loss > 0;
    for (uint32_t n = 0; n < scenario->node_count; n++) {
        c->refused |= refuses_somebody(scenario, n);
        c->nodes[n].up_at = c->nodes[n].installed_at = c->nodes[n].stack_stopped_at = LONG_AGO;
        c->nodes[n].stack_started_at = c->nodes[n].ineligible_at = LONG_AGO;
        c->nodes[n].inhibited_at = c->nodes[n].standby_ended_at = LONG_AGO;
        c->has_impairments |=
            scenario->nodes[n].impaired != IMPAIRED_NONE || scenario->nodes[n].eligible_after > 0;
    }
    for (uint32_t i = 0; i < scenario->link_count; i++) {
        sim_nsec more = MESSAGES * scenario->links[i].latency;
        c->slowed_by = more > c->slowed_by ? more : c->slowed_by;
    }
    c->in_flight = IN_FLIGHT + c->slowed_by;
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        c->has_replicas |= scenario->services[i].promotable;
        c->has_clones |= scenario->services[i].role_count > 1;
    }
    for (uint32_t i = 0; i < scenario->update_count; i++) {
        c->has_impairments |= scenario->updates[i].impairs != IMPAIRED_NONE;
    }
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        c->has_impairments |= scenario->faults[i].kind == FAULT_INELIGIBLE;
    }
    c->services = service_checker_new(c);
    c->reboot_timeout = SIM_NEVER;
    for (uint32_t i = 0; i < scenario->coordinator_count; i++) {
        c->coordinators[i].stopped_at = c->coordinators[i].outage_at = SIM_NEVER;
        cau_msec limit = policy_of(c, i)->reboot_timeout_ms;
        if (limit < c->reboot_timeout / 1000000) {
            c->reboot_timeout = limit * 1000000;
        }
        for (uint32_t n = 0; n < scenario->node_count; n++) {
            result_of(c, i, n)->storage.since = CAU_NEVER;
        }
    }
    return c;
}

struct sim_checker *checker_copy_block(const struct sim_checker *from)
{
    struct sim_checker *c = xmemdup(from, 1, checker_block_size(from->scenario));
    lay_out(c, (char *)c);
    return c;
}

struct sim_checker *sim_checker_copy(const struct sim_checker *from)
{
    struct sim_checker *c = checker_copy_block(from);
    c->services = service_checker_copy(from->services, c);
    return c;
}

void sim_checker_free(struct sim_checker *c)
{
    if (c != NULL) {
        service_checker_free(c->services);
    }
    free(c);
}

const struct sim_watch *sim_checker_watch(struct sim_checker *c)
{
    return &c->watch;
}

void sim_checker_set_rival(struct sim_checker *c)
{
    c->is_rival = true;
}

/* With a timeout of "never", the user has asked to wait for as long as its cause lasts. */
static bool waits_without_limit(const struct sim_checker *c)
{
    if (c->is_rival) {
        return false;
    }
    const struct cau_policy *policy = policy_of(c, c->run.holder);
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        const struct turn_state *turn = &c->turns[n];
        const struct node_history *node = &c->nodes[n];
        bool is_awaited = turn->state == CAU_NODE_RESTARTING || turn->state == CAU_NODE_VERIFYING ||
                          cau_reason_has(turn->why, CAU_REASON_REBOOT_TIMEOUT);
        bool is_away = node->restarting || node->lost_at > MAX(node->up_at, 0) || c->splits > 0 ||
                       (is_awaited && !turn->finished);
        if (policy->reboot_timeout_ms == CAU_NEVER && is_away) {
            return true;
        }
        if (!turn->finished &&
            ((policy->quorum_wait_ms == CAU_NEVER && checker_is_held_by_guard(turn->why)) ||
             (policy->suspend_timeout_ms == CAU_NEVER && turn->state == CAU_NODE_SUSPENDING &&
              turn->degraded_at != 0) ||
             (policy->storage_repair_timeout_ms == CAU_NEVER &&
              turn->state == CAU_NODE_WAITING_FOR_STORAGE))) {
            return true;
        }
    }
    return false;
}

void sim_checker_end(struct sim_checker *c, const struct sim_outcome *outcome)
{
    if (violates_unless(c, RULE_L1, outcome->did_not_end && !waits_without_limit(c),
                        exempt_if(sim_paused(outcome), EXEMPT_PAUSED))) {
        checker_violation(c, outcome->end, "L1: the run did not end");
    }
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        const struct sim_outcome_coordinator *who = &outcome->coordinators[i];
        if (who->ended) {
            check_result_counts(c, outcome->end, i);
        } else if (c->coordinators[i].has_run && violates(c, RULE_L1, who->error != NULL)) {
            checker_violation(c, outcome->end, "L1: a coordinator gave up: %s", who->error);
        }
    }
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        if (c->nodes[n].suspended) {
            check_left_reported(c, outcome, n);
        }
    }
    if (!c->is_rival) {
        check_skipped_at_end(c, outcome);
        check_lock_note(c, outcome);
        check_rollback_followed(c, outcome);
        judge_exit_codes(c, outcome);
    }
}

uint32_t sim_checker_violations(const struct sim_checker *c)
{
    return c->violations;
}

const char *sim_checker_first(const struct sim_checker *c)
{
    return c->first;
}

const char *sim_checker_first_harm(const struct sim_checker *c)
{
    return c->first_harm;
}

const char *sim_checker_harm_rules(const struct sim_checker *c)
{
    return c->harm_rules;
}

uint32_t sim_checker_defects(const struct sim_checker *c)
{
    return c->is_rival ? c->violations : c->harmful;
}

const char *sim_checker_first_defect(const struct sim_checker *c)
{
    return c->is_rival ? c->first : c->first_harm;
}

const struct sim_checker_counts *sim_checker_counts(const struct sim_checker *c)
{
    return &c->counts;
}

bool sim_checker_saw_two(const struct sim_checker *c)
{
    return c->saw_two;
}
