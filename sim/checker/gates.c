/* Rules about gates, scripts, the soak and canaries: S23 to S25, S36 and S37. */
#include "core/cli/hooks.h"
#include "sim/checker/state.h"

#define GATE_INTERVAL    (60000 * MS)
#define UNREPORTED_DOUBT (15000 * MS)

static bool has_passed(const struct sim_world *world, uint32_t node, enum sim_question question,
                       sim_nsec since)
{
    struct sim_answer answer = sim_world_answer(world, node, question);
    return answer.at > 0 && answer.at >= since && answer.code == CAU_RC_OK;
}

void check_gates_before(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_event *event)
{
    const struct cau_policy *policy = policy_of(c, event->coordinator);
    const struct turn_state *turn = &c->turns[event->node];
    /* The core rounds the run's start up to a millisecond. */
    sim_nsec since = turn->worked ? turn->worked_at : c->run.began_at - MS;
    if (policy->gates &&
        violates(c, RULE_S23, !has_passed(world, event->node, SIM_GATE_BEFORE, since))) {
        checker_violation(c, event->at, "S23: work on %s begins although the gates have not opened",
                          node_name(c, event->node));
    }
    if (policy->pre_script &&
        violates(c, RULE_S23, !has_passed(world, event->node, SIM_PRE_SCRIPT, since))) {
        checker_violation(c, event->at,
                          "S23: work on %s begins although its pre script has not agreed",
                          node_name(c, event->node));
    }
}

/* A run that stops judges a node by what was done, so this counts only if the run goes on. */
void check_none_skipped(struct sim_checker *c, sim_nsec decided_at, sim_nsec at)
{
    const struct cau_policy *policy = policy_of(c, c->run.holder);
    bool skipped = c->run.skipped != NULL;
    bool applies =
        c->run.worked > 0 && (policy->gates || policy->post_script || policy->soak_ms > 0);
    bool delayed = skipped && decided_at < c->turns[c->run.skipped_node].claim.at;
    if ((applies || skipped) &&
        violates_unless(c, RULE_S24, skipped, exempt_if(delayed, EXEMPT_DELAYED_SUSPEND))) {
        checker_violation(c, at, "S24: the run goes on although %s has succeeded without its %s",
                          node_name(c, c->run.skipped_node), c->run.skipped);
        c->run.skipped = NULL;
    }
}

/* Returns the check that a node has not passed by the time `at`, or NULL. */
const char *checker_skipped_step(const struct sim_checker *c, const struct sim_world *world,
                                 uint32_t node, sim_nsec at)
{
    const struct turn_state *turn = &c->turns[node];
    const struct cau_policy *policy = &run_options(c)->policy;
    if (!turn->worked) {
        return NULL;
    }
    if (policy->gates && !has_passed(world, node, SIM_GATE_AFTER, turn->worked_at)) {
        return "gates";
    }
    if (policy->post_script &&
        (turn->post_script_at < turn->worked_at || turn->attempt.script_failed)) {
        return "post script";
    }
    sim_nsec soaked = (policy->post_script ? turn->post_script_at : at) - turn->resumed_at;
    return turn->resumed_at >= turn->worked_at && soaked / MS + 1 < policy->soak_ms ? "soak" : NULL;
}

void checker_note_skipped_step(struct sim_checker *c, const struct sim_world *world, uint32_t node)
{
    const char *skipped = checker_skipped_step(c, world, node, c->turns[node].claim.at);
    if (skipped != NULL) {
        c->run.skipped = skipped;
        c->run.skipped_node = node;
    }
}

void check_skipped_at_end(struct sim_checker *c, const struct sim_outcome *outcome)
{
    const struct sim_outcome_coordinator *last = &outcome->coordinators[c->run.holder];
    if (last->ended && last->status.status == CAU_STATUS_SUCCEEDED) {
        check_none_skipped(c, outcome->end, outcome->end);
    }
}

/* A predecessor drained the canary and put it back, but could not save that. Nothing was installed,
 * so its successor may choose another canary. */
static void forget_unsaved_canaries(struct sim_checker *c)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        struct turn_state *turn = &c->turns[n];
        if (turn->canary && turn->return_unsaved && turn->state == CAU_NODE_WAITING &&
            !turn->finished) {
            turn->worked = turn->canary = false;
            c->run.worked--;
        }
    }
}

static void check_no_canary_missing(struct sim_checker *c, const struct sim_world *world,
                                    const struct sim_event *event)
{
    for (uint32_t n = 0; c->run.lockings == 1 && n < c->scenario->node_count; n++) {
        const struct turn_state *turn = &c->turns[n];
        const struct node_history *node = &c->nodes[n];
        bool is_reported =
            cau_why_is_late_return(turn->why) || cau_reason_has(turn->why, CAU_REASON_NODE_DOWN);
        bool is_down = (node->restarting && !actual_node(world, n).running) ||
                       node->lost_at > MAX(node->up_at, 0);
        bool left_turn = turn->state == CAU_NODE_WAITING || (turn->finished && !turn->succeeded);
        if (turn->canary && left_turn && turn->since < event->sent_at &&
            violates(c, RULE_S25, is_reported && is_down && turn->status_at < event->sent_at)) {
            checker_violation(c, event->at, "S25: work on %s begins while the canary %s is missing",
                              node_name(c, event->node), node_name(c, n));
        }
    }
}

/* A node is about to be worked on for the first time. */
void check_canaries(struct sim_checker *c, const struct sim_world *world,
                    const struct sim_event *event)
{
    const struct cau_policy *policy = policy_of(c, event->coordinator);
    const char *name = node_name(c, event->node);
    sim_nsec back_at = LONG_AGO;
    uint32_t canaries = canary_count(c, policy);
    if (canaries > 0 && c->run.worked == canaries) {
        forget_unsaved_canaries(c);
    }
    if (c->run.worked < canaries) {
        check_no_canary_missing(c, world, event);
    }
    c->turns[event->node].canary = c->run.worked < canaries;

    if (policy->canary == 0 || c->run.worked < canaries || c->run.canaries_passed) {
        return;
    }
    c->run.canaries_passed = true;
    sim_nsec watched_until = LONG_AGO;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        watched_until = MAX(watched_until, c->turns[n].canary ? c->turns[n].claim.at : LONG_AGO);
    }
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        const struct turn_state *turn = &c->turns[n];
        /* A result that is made in a journal's replay is not seen here. */
        bool unseen = turn->state == CAU_NODE_STATES && turn->claim.status == CAU_STATUS_NONE;
        /* A kernel that it had passed over before says nothing about its updates [SPEC 11.4]. */
        bool passed = turn->succeeded || (turn->claim.why == CAU_WHY_OLD_KERNEL &&
                                          c->nodes[n].up_at < c->run.began_at);
        if (turn->canary &&
            violates_unless(c, RULE_S25, !passed, exempt_if(unseen, EXEMPT_JOURNAL_REPLAY))) {
            checker_violation(c, event->at,
                              "S25: work on %s begins before the canary %s has succeeded", name,
                              node_name(c, n));
        }
        if (turn->canary && turn->succeeded && c->nodes[n].lost_at > turn->worked_at &&
            !c->nodes[n].was_switched_off &&
            violates(c, RULE_S25,
                     c->nodes[n].lost_at > MAX(turn->resumed_at, turn->seen_at) &&
                         c->nodes[n].lost_at <
                             watched_until - CAU_LOST_GRACE_MS * MS - checker_slack(c))) {
            checker_violation(c, event->at,
                              "S25: work on %s begins although the canary %s went down", name,
                              node_name(c, n));
        }
        back_at = turn->canary && turn->worked_at > back_at ? turn->worked_at : back_at;
    }
    if (violates(c, RULE_S25, (event->sent_at - back_at) / MS + 1 < policy->canary_soak_ms)) {
        checker_violation(c, event->at, "S25: work on %s begins before canary_soak is over", name);
    }
}

/* The gates are not asked while a node lacks an instance, as during a failback. A doubt that short
 * is not reported, so an overdue check may follow the change of a service [SPEC 11.1]. */
void checker_defer_gate_checks(struct sim_checker *c, const struct sim_event *event)
{
    const struct cau_policy *policy = &run_options(c)->policy;
    for (uint32_t n = 0; policy->gates && policy->canary > 0 && n < c->scenario->node_count; n++) {
        sim_nsec *answered_at = &c->turns[n].attempt.gate_answered_at;
        sim_nsec late = event->at + c->in_flight - (*answered_at + GATE_INTERVAL);
        if (*answered_at != 0 && late > 0 && late <= UNREPORTED_DOUBT + c->in_flight) {
            *answered_at += late;
        }
    }
}

void check_gate_request(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_operation *op)
{
    struct turn_state *turn = &c->turns[op->node];
    struct attempt_state *attempt = &turn->attempt;
    attempt->gate_must_close = false;
    attempt->excused_gates = c->nodes[op->node].was_marked ? op->request->excused : 0;
    if (op->mode != 0) {
        sim_nsec last = attempt->gate_answered_at;
        bool recovers = turn->why == CAU_WHY_OBSERVING || turn->why == CAU_WHY_SERVICE_RECOVERING;
        bool was_in_doubt = c->nodes[op->node].ineligible_at > turn->worked_at ||
                            c->nodes[op->node].standby_ended_at >= last || recovers;
        if (last != 0 && !was_in_doubt && c->turns[op->node].canary &&
            turn->why != CAU_WHY_MARKED &&
            violates_unless(c, RULE_S25, op->at > last + GATE_INTERVAL + MS,
                            exempt_if_hindered(c, world, op->node, last - GATE_INTERVAL))) {
            checker_violation(c, op->at,
                              "S25: the gates of the canary %s were not checked every minute",
                              node_name(c, op->node));
        }
        return;
    }
    turn->gate_asked_at = op->at;
    turn->gate_overlap = 0;
    for (uint32_t n = 0; c->run.busy > 1 && n < c->scenario->node_count; n++) {
        if (n != op->node && c->nodes[n].suspended && c->turns[n].state == CAU_NODE_SUSPENDING &&
            actual_node(world, n).roles > 0 && run_options(c)->policy.pause != CAU_PAUSE_NO_DRAIN) {
            turn->gate_overlap = n + 1;
        }
    }
}

/* A drain begins: no other may have been under way, or have begun, since its gates were asked. */
void check_gate_is_fresh(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *event)
{
    const struct turn_state *turn = &c->turns[event->node];
    (void)world;
    if (event->coordinator != c->run.holder) {
        return;
    }
    bool overtaken =
        c->run.last_drain_at > turn->gate_asked_at && c->run.last_drained != event->node;
    if (run_options(c)->policy.gates && turn->attempt.in_turn && c->run.last_drain_at != 0 &&
        violates(c, RULE_S36, overtaken || turn->gate_overlap != 0)) {
        checker_violation(
            c, event->at,
            "S36: %s is drained on an answer of the gates from before the end of the drain of %s",
            node_name(c, event->node),
            node_name(c, overtaken ? c->run.last_drained : turn->gate_overlap - 1));
    }
    c->run.last_drain_at = event->at;
    c->run.last_drained = event->node;
}

static bool gate_must_close(const struct sim_checker *c, const struct sim_world *world,
                            enum cau_hook_kind gate)
{
    for (uint32_t n = 0;
         (gate == CAU_HOOK_HEALTHY || gate == CAU_HOOK_STORAGE) && n < c->scenario->node_count;
         n++) {
        struct sim_node_truth node = actual_node(world, n);
        if (gate == CAU_HOOK_STORAGE
                ? !node.storage_ok
                : node.standby == CAU_STANDBY_NO &&
                      (!node.running || service_checker_has_failed_clone(c->services, world, n))) {
            return true;
        }
    }
    for (uint32_t i = 0; gate == CAU_HOOK_IDLE && i < c->scenario->role_count; i++) {
        struct sim_role_truth role;
        sim_world_role(world, i, &role);
        if (role.state == SIM_ROLE_STARTING || role.state == SIM_ROLE_STOPPING ||
            role.state == SIM_ROLE_MIGRATING) {
            return true;
        }
    }
    return false;
}

/* Records what the built-in gates have to answer at the moment when they run. */
void checker_evaluate_gates(struct sim_checker *c, const struct sim_world *world, uint32_t node)
{
    const struct cau_options *options = run_options(c);
    bool closed = false;
    for (uint32_t i = 0; !closed && i < options->gate_count; i++) {
        enum cau_hook_kind kind = cau_hook_of(options->gates[i]).kind;
        closed =
            !(c->turns[node].attempt.excused_gates & 1u << kind) && gate_must_close(c, world, kind);
    }
    c->turns[node].attempt.gate_must_close = closed;
}

void check_gate_result(struct sim_checker *c, const struct sim_operation *op)
{
    struct attempt_state *attempt = &c->turns[op->node].attempt;
    struct coordinator_state *coordinator = &c->coordinators[op->coordinator];
    attempt->gate_answered_at = op->mode != 0 ? op->at : 0;
    if (attempt->gate_must_close && violates(c, RULE_S37, op->result->code == CAU_RC_OK)) {
        checker_violation(c, op->at,
                          "S37: the gates opened for %s although the cluster fails their checks",
                          node_name(c, op->node));
    }
    if (op->result->code == CAU_RC_FAILED) {
        coordinator->stopped_at = MIN(coordinator->stopped_at, op->at + MS);
    }
}
