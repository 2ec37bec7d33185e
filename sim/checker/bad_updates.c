/* Rules that span runs: S62, S63, S75, S76, S79 and S89. What is bad comes from the scenario, not
 * from the marks. */
#include "sim/checker/state.h"

#include <string.h>

/* A cleanup or a restart erases the record of a failed start. */
static void forget_erased_failures(struct sim_checker *c, const struct sim_world *world,
                                   uint32_t node)
{
    for (uint32_t u = 0; u < c->scenario->update_count; u++) {
        struct known_harm *harm = &c->harms[u];
        if (harm->node != 1 + node || harm->freed || !harm->failed_start) {
            continue;
        }
        struct sim_node_truth actual = actual_node(world, node);
        /* A mark that names no service is from before the failure, such as one for a late boot. */
        bool is_stored = actual.mark_service != 0 && actual.mark != CAU_WHY_UNCHECKED;
        if (!actual.has_failures && !is_stored &&
            !violates_unless(c, RULE_S63, true, EXEMPT_ERASED_FAILURE)) {
            harm->node = 0; /* until it breaks another node */
        }
    }
}

/* Have all services been deleted for which runs have blamed the node? [SPEC 10.4] */
static bool is_blame_void(const struct sim_checker *c, const struct sim_world *world, uint32_t node)
{
    uint64_t failed = c->nodes[node].failed_services;
    for (uint32_t i = 0; failed != 0 && i < c->scenario->service_count; i++) {
        struct sim_service_truth service;
        sim_world_service(world, i, &service);
        if ((failed >> i % 64 & 1) && !service.absent) {
            return false;
        }
    }
    return failed != 0;
}

static bool is_suspect_anywhere(const struct sim_checker *c, const struct sim_world *world,
                                uint32_t update)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        if (sim_world_is_suspect(world, n, update)) {
            return true;
        }
    }
    return false;
}

/* The node keeps a mark for what a person has undone, but not for what that rollback had to keep.
 */
static void forget_deleted_services(struct sim_checker *c, const struct sim_world *world,
                                    uint32_t node)
{
    if (!is_blame_void(c, world, node)) {
        return;
    }
    bool is_marked = actual_node(world, node).mark != CAU_WHY_NONE;
    c->nodes[node].failed_services = is_marked ? c->nodes[node].failed_services : 0;
    for (uint32_t u = 0; u < c->scenario->update_count; u++) {
        struct known_harm *harm = &c->harms[u];
        if (is_marked && (harm->undone || is_suspect_anywhere(c, world, u))) {
            continue;
        }
        if (harm->node == 1 + node || (harm->undone && !harm->by_person)) {
            harm->node = 0; /* after a rollback it names the last node that was undone */
        }
    }
}

/* Notes which runs could store their marks, and which nodes are exempt from the rules about order
 * and gates. */
void checker_note_marks(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_event *event)
{
    for (uint32_t u = 0; event->code == CAU_LOCK_FREE && u < c->scenario->update_count; u++) {
        c->harms[u].freed |= cau_guid_equal(c->harms[u].run, c->run.id) && c->harms[u].node != 0;
    }
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        forget_deleted_services(c, world, n);
    }
    if (event->code != CAU_LOCK_CLAIMED) {
        return;
    }
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) { /* the event names no writer */
        sim_nsec start = c->scenario->coordinators[i].start;
        c->coordinators[i].has_claimed |= start <= event->at && event->at - start < 1000 * MS;
    }
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        c->nodes[n].was_marked = actual_node(world, n).mark != CAU_WHY_NONE;
        c->any_marked |= c->nodes[n].was_marked;
        forget_erased_failures(c, world, n);
    }
    for (uint32_t u = 0; u < c->scenario->update_count; u++) {
        c->harms[u].was_suspect = c->any_marked && is_suspect_anywhere(c, world, u);
    }
}

void checker_note_cleanup(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *event)
{
    forget_erased_failures(c, world, event->node);
}

static bool explains(const struct sim_checker *c, const struct scenario_update *update,
                     const struct cau_record *failure)
{
    for (uint32_t i = 0; failure->why == CAU_WHY_SERVICE_FAILED && i < update->break_count; i++) {
        if (c->scenario->services[update->breaks[i]].id == failure->service) {
            return true;
        }
    }
    return (failure->why == CAU_WHY_KERNEL_FAILED && update->fate == FATE_FALLS_BACK) ||
           (cau_why_is_late_return(failure->why) && update->fate == FATE_KILLS &&
            checker_fitted_policy(c).max_lost_nodes == 0) ||
           (failure->why == CAU_WHY_GATE_STOPPED && update->fails_gate);
}

/* Has a run been told to install the update although it is a suspect? */
static bool was_released(const struct sim_checker *c, uint32_t update)
{
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        const struct cau_options *options = &c->scenario->coordinators[i].options;
        bool releases = options->keep_suspect_count > 0;
        for (uint32_t k = 0; k < options->keep_suspect_count; k++) {
            releases &= strcmp(options->keep_suspects[k], c->scenario->updates[update].id) != 0;
        }
        if (((c->coordinators[i].has_run || c->coordinators[i].has_claimed) && releases) ||
            (c->coordinators[i].has_run && policy_of(c, i)->retry_suspects)) {
            return true;
        }
    }
    return false;
}

void checker_note_failure(struct sim_checker *c, const struct cau_record *record)
{
    /* A result also has these reasons if a service or kernel failed on another node. */
    bool has_booted = c->nodes[record->node].up_at > c->run.began_at;
    bool is_own = record->transient || (record->why != CAU_WHY_SERVICE_FAILED &&
                                        (record->why != CAU_WHY_KERNEL_FAILED || has_booted));
    bool blames = record->transient && (record->why == CAU_WHY_SERVICE_FAILED ||
                                        record->why == CAU_WHY_SERVICE_NOT_RECOVERED);
    for (uint32_t i = 0; blames && i < c->scenario->service_count; i++) {
        c->nodes[record->node].failed_services |=
            (uint64_t)(c->scenario->services[i].id == record->service) << i % 64;
    }
    for (uint32_t u = 0; is_own && u < c->scenario->update_count; u++) {
        if (explains(c, &c->scenario->updates[u], record)) {
            c->failure = *record;
        }
    }
}

void checker_note_harm(struct sim_checker *c, const struct sim_world *world)
{
    uint32_t node = c->failure.node;
    for (uint32_t u = 0; u < c->scenario->update_count; u++) {
        if (c->harms[u].node == 0 && explains(c, &c->scenario->updates[u], &c->failure) &&
            sim_world_update_harms(world, node, u) &&
            c->nodes[node].installed_at >= c->run.began_at && !run_options(c)->policy.rollback) {
            c->harms[u].run = c->run.id;
            c->harms[u].node = 1 + node;
            c->harms[u].failed_start = c->failure.why == CAU_WHY_SERVICE_FAILED;
        }
    }
    c->failure.why = CAU_WHY_NONE;
}

static bool is_known_to(const struct sim_checker *c, uint32_t coordinator, uint32_t update)
{
    return c->harms[update].node != 0 && !was_released(c, update) &&
           !cau_guid_equal(c->harms[update].run, c->coordinators[coordinator].run);
}

/* Did another run install the update than the one that found its harm? It is no suspect then, which
 * shows once a rollback or keep_suspects has removed the suspects. */
static enum sim_exemption exempt_if_earlier(const struct sim_checker *c, uint32_t update)
{
    const struct known_harm *harm = &c->harms[update];
    bool are_removed = c->any_undone || run_options(c)->keep_suspect_count > 0;
    return exempt_if(are_removed && harm->node != 0 && harm->installer != 0 && !harm->undone &&
                         !cau_guid_equal(c->coordinators[harm->installer - 1].run, harm->run),
                     EXEMPT_EARLIER_CAUSE);
}

/* Returns whether a likely culprit is neither installed nor offered on the node. */
static bool is_culprit_gone(const struct sim_checker *c, const struct sim_world *world, uint32_t n)
{
    bool is_gone = false;
    for (uint32_t u = 0; u < c->scenario->update_count; u++) {
        is_gone |= sim_world_is_likely_culprit(world, u) &&
                   !sim_world_update_installed(world, n, u) &&
                   !sim_world_update_offered(world, n, u);
    }
    return is_gone;
}

/* A suspect gets at most two further tries, and one for each run. Without auto_rollback, or after a
 * person's rollback, a likely culprit must be gone first [SPEC 10.9]. */
static bool use_try(struct sim_checker *c, const struct sim_world *world,
                    const struct sim_event *event)
{
    struct known_harm *harm = &c->harms[event->value];
    bool is_due = harm->undone && is_culprit_gone(c, world, event->node);
    if (!(is_due || policy_of(c, event->coordinator)->auto_rollback) ||
        !is_suspect_anywhere(c, world, event->value)) {
        if (!harm->was_suspect) { /* one that this run has acquitted is no new update */
            c->nodes[event->node].got_new_at = c->any_marked ? event->at : 0;
        }
        return false;
    }
    if (harm->by_person && !is_due) {
        return false;
    }
    if (harm->undone && c->run.lockings == 1 && !was_released(c, event->value) &&
        violates(c, RULE_S89, c->nodes[event->node].got_new_at > c->run.began_at)) {
        checker_violation(c, event->at, "S89: %s gets the suspect %s together with new updates",
                          node_name(c, event->node), c->scenario->updates[event->value].id);
    }
    if (is_known_to(c, event->coordinator, event->value)) {
        harm->tries++;
    }
    return harm->tries <= 2;
}

/* For the kinds of harm that explains() cannot tie to a report. */
static bool has_shown_harm(const struct sim_checker *c, const struct scenario_update *update)
{
    return (update->destabilize_count > 0 && c->judge.happened[SIM_MONITOR_FAILED]) ||
           (update->break_count > 0 && c->judge.happened[SIM_START_FAILED]) ||
           (update->impairs != IMPAIRED_NONE && update->impairs_for == SIM_NEVER);
}

/* Returns whether the update has harmed this very node and was never undone. The node then only
 * finishes or repeats its own installation, and the update neither spreads nor returns
 * [SPEC 10.2]. */
static bool has_update_already(const struct sim_checker *c, const struct sim_event *event)
{
    const struct known_harm *harm = &c->harms[event->value];
    return harm->node == 1 + event->node && !harm->undone;
}

void check_bad_update(struct sim_checker *c, const struct sim_world *world,
                      const struct sim_event *event)
{
    if (event->code != CAU_UPDATE_SUCCEEDED) {
        return;
    }
    uint8_t tries = c->harms[event->value].tries;
    if (c->harms[event->value].installer == 0) {
        c->harms[event->value].installer = 1 + event->coordinator;
    }
    if (policy_of(c, event->coordinator)->rollback) {
        bool by_person = !policy_of(c, event->coordinator)->auto_rollback;
        /* An automatic rollback also undoes sound updates, which may return [SPEC 10.4]. */
        bool is_barred = by_person || c->harms[event->value].node != 0 ||
                         has_shown_harm(c, &c->scenario->updates[event->value]);
        c->any_undone = true;
        c->harms[event->value] = (struct known_harm){.run = c->run.id,
                                                     .node = is_barred ? 1 + event->node : 0,
                                                     .undone = true,
                                                     .by_person = by_person,
                                                     .tries = tries};
    } else if (use_try(c, world, event)) {
        c->harms[event->value] =
            (struct known_harm){.installer = 1 + event->coordinator,
                                .tries = c->harms[event->value].tries,
                                .was_suspect = c->harms[event->value].was_suspect};
    } else if (c->harms[event->value].undone && c->harms[event->value].node == 0) {
        c->harms[event->value] = (struct known_harm){
            .installer = 1 + event->coordinator, .was_suspect = c->harms[event->value].was_suspect};
    } else if (!has_update_already(c, event) &&
               violates_unless(c, RULE_S62,
                               is_known_to(c, event->coordinator, event->value) &&
                                   c->coordinators[event->coordinator].epoch >= c->epoch,
                               exempt_if_earlier(c, event->value))) {
        checker_violation(c, event->at, "S62: %s gets the update %s, which is known to be bad",
                          node_name(c, event->node), c->scenario->updates[event->value].id);
    }
}

/* The node has a later version of a suspect or has lost a likely culprit, and has no failure on
 * record. It keeps its mark until a drain has brought the service to it [SPEC 10.4]. */
static bool has_untried_fix(const struct sim_checker *c, const struct sim_world *world,
                            uint32_t node)
{
    if (actual_node(world, node).has_failures) {
        return false;
    }
    if (sim_world_is_mark_doubtful(world, node) && c->nodes[node].installed_at >= c->run.began_at) {
        return true; /* any update may be the fix [SPEC 10.3] */
    }
    for (uint32_t u = 0; u < c->scenario->update_count; u++) {
        const struct scenario_update *fix = &c->scenario->updates[u];
        if (sim_world_is_likely_culprit(world, u) && sim_world_is_suspect(world, node, u) &&
            !sim_world_update_installed(world, node, u)) {
            return true;
        }
        for (uint32_t i = 0; i < fix->replace_count; i++) {
            if (sim_world_is_suspect(world, node, fix->replaces[i]) &&
                sim_world_update_installed(world, node, u)) {
                return true;
            }
        }
    }
    return false;
}

void check_not_broken(struct sim_checker *c, const struct sim_world *world, uint32_t node)
{
    const struct claim *claim = &c->turns[node].claim;
    for (uint32_t u = 0; u < c->scenario->update_count; u++) {
        if (c->harms[u].node == 1 + node && !c->harms[u].undone &&
            is_known_to(c, claim->coordinator, u) && !has_untried_fix(c, world, node) &&
            !is_blame_void(c, world, node) &&
            violates_unless(c, RULE_S63, sim_world_update_harms(world, node, u),
                            exempt_if_earlier(c, u))) {
            checker_violation(c, claim->at, "S63: %s has succeeded although %s has broken it",
                              node_name(c, node), c->scenario->updates[u].id);
        }
    }
}

void check_trial_move(struct sim_checker *c, const struct sim_world *world,
                      const struct sim_operation *op)
{
    (void)world;
    uint32_t node = (uint32_t)op->request->target - 1;
    if (c->any_marked &&
        violates(c, RULE_S79,
                 op->request->target != 0 && (node == op->node || !c->nodes[node].was_marked))) {
        checker_violation(c, op->at, "S79: a service is directed to %s, which is not on trial",
                          node_name(c, node));
    }
}

/* May the update have been released after the node's last scan, with no chance to repeat that?
 * [SPEC 10.2] */
static bool may_be_released_late(const struct sim_checker *c, const struct sim_world *world,
                                 uint32_t node, uint32_t update)
{
    const struct cau_options *options = run_options(c);
    bool ended = c->harms[update].was_suspect;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        ended |= c->nodes[n].was_marked && actual_node(world, n).mark == CAU_WHY_NONE;
    }
    bool limited = options->window_count > 0 || options->policy.begin_until_ms != CAU_NEVER ||
                   options->policy.stop_after_ms != CAU_NEVER || c->scenario->request_count > 0;
    /* The failed service may be deleted, or move to a marked node because another has left. */
    limited |= (ended && c->judge.happened[SIM_RESOURCE_DELETED]) ||
               c->last_loss >= c->turns[node].scanned_at - SETTLED;
    return (ended && limited) || c->run.lockings > 1;
}

bool check_withheld(struct sim_checker *c, const struct sim_world *world, uint32_t node,
                    uint32_t update)
{
    const struct claim *claim = &c->turns[node].claim;
    bool marked = c->any_marked && c->run.lockings > 1;
    bool suspect = sim_world_is_former_suspect(world, update);
    for (uint32_t u = 0; u < c->scenario->update_count; u++) {
        marked |= sim_world_is_former_suspect(world, u);
    }
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        marked |= c->nodes[n].was_marked || actual_node(world, n).mark != CAU_WHY_NONE;
        suspect |= sim_world_is_suspect(world, n, update);
    }
    if (!marked || policy_of(c, claim->coordinator)->retry_suspects) {
        return false;
    }
    if (violates(c, RULE_S75, !suspect && !may_be_released_late(c, world, node, update))) {
        checker_violation(c, claim->at, "S75: %s has succeeded but lacks %s, which is no suspect",
                          node_name(c, node), c->scenario->updates[update].id);
    }
    c->harms[update].withheld_in = c->run.id;
    return true;
}

void check_withheld_result(struct sim_checker *c, const struct cau_record *record)
{
    for (uint32_t u = 0; u < c->scenario->update_count; u++) {
        if (cau_guid_equal(c->harms[u].withheld_in, c->run.id) &&
            violates(c, RULE_S75, record->status == CAU_STATUS_SUCCEEDED)) {
            checker_violation(c, c->now, "S75: the run has succeeded although it has withheld %s",
                              c->scenario->updates[u].id);
        }
    }
    for (uint32_t n = 0; record->why == CAU_WHY_SUSPECT_UPDATE && n < c->scenario->node_count;
         n++) {
        if (violates(c, RULE_S75, c->turns[n].claim.why == CAU_WHY_SUSPECT_UPDATE)) {
            checker_violation(c, c->now, "S75: a suspect has kept all updates from %s",
                              node_name(c, n));
        }
    }
}

/* ---- S76 [SPEC 10.7]; S6, S21 and S22 use `spent` for the limits of the update ---- */

void checker_note_update_result(struct sim_checker *c, uint32_t coordinator,
                                const struct cau_record *record)
{
    uint32_t rollback = scenario_rollback_of(c->scenario, coordinator);
    if (rollback == CAU_NO_NODE) {
        return;
    }
    struct coordinator_state *state = &c->coordinators[rollback];
    state->update_began = record->run_start;
    state->update_failed = record->status != CAU_STATUS_SUCCEEDED &&
                           record->status != CAU_STATUS_CANCELED &&
                           record->why != CAU_WHY_LOCK_LOST && c->coordinators[coordinator].has_run;
}

static bool any_mark_has_cause(const struct sim_checker *c, const struct sim_world *world)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        uint8_t mark = actual_node(world, n).mark;
        if (mark != CAU_WHY_NONE && mark != CAU_WHY_UNCHECKED && mark != CAU_WHY_ROLLED_BACK) {
            return true;
        }
    }
    return false;
}

/* Could nothing but the update keep its rollback from starting? */
static bool is_undisturbed(const struct sim_checker *c, uint32_t coordinator)
{
    const struct scenario *scenario = c->scenario;
    const struct cau_options *options = &scenario->coordinators[coordinator].options;
    return scenario->fault_count == 0 && scenario->request_count == 0 && !c->lossy && !c->saw_two &&
           options->window_count == 0 && options->policy.stop_after_ms == CAU_NEVER &&
           options->policy.begin_until_ms == CAU_NEVER;
}

/* Has the run blamed the node for a service that starts there, but keeps failing?
 */
static bool is_found_unstable(const struct sim_checker *c, const struct sim_world *world,
                              uint32_t node)
{
    struct sim_node_truth actual = actual_node(world, node);
    if (c->nodes[node].was_marked || actual.mark != CAU_WHY_SERVICE_FAILED) {
        return false;
    }
    for (uint32_t i = 0; i < c->scenario->service_count; i++) {
        if (c->scenario->services[i].id == actual.mark_service) {
            uint32_t count = sim_world_fail_count(world, i, node);
            return count > 1 && count < SCENARIO_INFINITY;
        }
    }
    return false;
}

/* Have both nodes got the same updates, all from this coordinator, and do they lack none? */
static bool are_updated_alike(const struct sim_checker *c, const struct sim_world *world,
                              uint32_t a, uint32_t b)
{
    for (uint32_t u = 0; u < c->scenario->update_count; u++) {
        bool installed = sim_world_update_installed(world, a, u);
        if (installed != sim_world_update_installed(world, b, u) ||
            sim_world_update_offered(world, a, u) || sim_world_update_offered(world, b, u) ||
            (installed && c->harms[u].installer != 1 + c->run.holder)) {
            return false;
        }
    }
    return true;
}

static void check_rollback_covers(struct sim_checker *c, const struct sim_world *world,
                                  uint32_t broken, sim_nsec now)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        if (c->nodes[n].installed_at > c->run.began_at && are_updated_alike(c, world, n, broken) &&
            violates(c, RULE_S76, actual_node(world, n).mark == CAU_WHY_NONE)) {
            checker_violation(c, now, "S76: the rollback leaves the updates of %s on %s",
                              node_name(c, broken), node_name(c, n));
        }
    }
}

void check_rollback_is_due(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *event)
{
    struct coordinator_state *state = &c->coordinators[event->coordinator];
    if (!c->scenario->coordinators[event->coordinator].automatic) {
        return;
    }
    state->spent = sim_world_clock(world, event->coordinator, event->at) - state->update_began;
    bool replayed = c->scenario->coordinators[c->run.holder].resumes &&
                    c->coordinators[c->run.holder].cluster_results == 0;
    if (violates(c, RULE_S76, !any_mark_has_cause(c, world)) ||
        violates_unless(c, RULE_S76, !state->update_failed,
                        exempt_if(replayed, EXEMPT_JOURNAL_REPLAY))) {
        checker_violation(c, event->at, "S76: a rollback starts although no update broke a node");
    }
    bool saw_all = c->run.lockings == 1 && is_undisturbed(c, event->coordinator);
    for (uint32_t n = 0; saw_all && n < c->scenario->node_count; n++) {
        if (is_found_unstable(c, world, n)) {
            check_rollback_covers(c, world, n, event->at);
        }
    }
}

void check_rollback_followed(struct sim_checker *c, const struct sim_outcome *outcome)
{
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        const struct scenario_coordinator *rollback = &c->scenario->coordinators[i];
        if (!rollback->automatic || !policy_of(c, rollback->undoes)->auto_rollback ||
            !is_undisturbed(c, rollback->undoes)) {
            continue;
        }
        const struct cau_status_run *update = &outcome->coordinators[rollback->undoes].status;
        for (uint32_t u = 0; u < c->scenario->update_count; u++) {
            const struct known_harm *harm = &c->harms[u];
            bool found = harm->node != 0 && harm->failed_start && harm->freed &&
                         cau_guid_equal(harm->run, update->run) &&
                         update->why == CAU_WHY_SERVICE_FAILED &&
                         !(update->notes & CAU_NOTE_LAGGING_PROMOTED);
            /* With an on_fail of `fence` the broken node is down or unclean, which makes none due
             * [SPEC 10.7]. */
            found = found && c->nodes[harm->node - 1].lost_at == 0 &&
                    !c->judged[harm->node - 1].holds[FACT_UNFENCED];
            if (violates(c, RULE_S76, found && !outcome->coordinators[i].started)) {
                checker_violation(c, outcome->end, "S76: no rollback follows the bad update %s",
                                  c->scenario->updates[u].id);
            }
        }
    }
}
