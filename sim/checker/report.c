/* Rules that the report is true: S14, S27 to S31, L2 and L3. A record comes without the world, so
 * its claims about a node are checked at the next event. */
#include "sim/checker/state.h"

/* A rollback that takes over a partial or automatic one accepts the nodes that are already undone,
 * with the updates that were kept there [SPEC 10.7]. */
static bool was_kept_by_predecessor(const struct sim_checker *c, uint32_t node, uint32_t update)
{
    uint32_t by = c->nodes[node].undone_by;
    return by != 0 && by - 1 != c->turns[node].claim.coordinator &&
           cau_guid_equal(c->coordinators[by - 1].run, c->run.id) &&
           !(c->nodes[node].left_to_undo >> update % 64 & 1);
}

static void check_updated(struct sim_checker *c, const struct sim_world *world, uint32_t node)
{
    const struct claim *claim = &c->turns[node].claim;
    for (uint32_t u = 0; u < c->scenario->update_count; u++) {
        const struct scenario_update *update = &c->scenario->updates[u];
        if (!checker_uses_plugin(c, claim->coordinator, update->plugin)) {
            continue;
        }
        if (policy_of(c, claim->coordinator)->rollback) {
            if (violates(c, RULE_S64,
                         sim_world_undo_offered(world, claim->coordinator, node, u) &&
                             !was_kept_by_predecessor(c, node, u))) {
                checker_violation(c, claim->at, "S64: %s has succeeded but still has the update %s",
                                  node_name(c, node), update->id);
            }
            continue;
        }
        bool lacks = sim_world_update_offered(world, node, u) && update->appears <= c->run.began_at;
        if (violates(c, RULE_S27, lacks && !check_withheld(c, world, node, u))) {
            checker_violation(c, claim->at, "S27: %s has succeeded but lacks the update %s",
                              node_name(c, node), update->id);
        }
    }
}

static void check_success(struct sim_checker *c, const struct sim_world *world, uint32_t node,
                          const struct sim_node_truth *actual)
{
    const struct turn_state *turn = &c->turns[node];
    const struct node_history *state = &c->nodes[node];
    const char *flaw = NULL;
    enum sim_exemption exemption = EXEMPT_NONE;
    sim_nsec slack = checker_slack(c);
    if (state->lost_at > turn->seen_at && !checker_reaches_a_node(c, world, false)) {
        slack += NEXT_VIEW; /* no node can report the loss */
    }
    check_updated(c, world, node);
    check_not_broken(c, world, node);
    if (actual->restart_needed) {
        flaw = "needs a restart";
    } else if (state->suspended && cau_guid_equal(state->suspended_in, c->run.id)) {
        flaw = "is still suspended";
    } else if (turn->worked && state->lost_at > turn->seen_at && state->lost_at > turn->worked_at) {
        bool cut = !sim_has_way(world, turn->claim.coordinator, node) ||
                   c->last_cut_change >= state->lost_at;
        exemption = state->lost_at >= turn->claim.at - slack ? EXEMPT_UNDETECTED_LOSS
                                                             : exempt_if(cut, EXEMPT_RECENT_FAULT);
        flaw = "was lost in its turn";
    }
    if (violates_unless(c, RULE_S27, flaw != NULL, exemption)) {
        checker_violation(c, turn->claim.at, "S27: %s has succeeded but %s", node_name(c, node),
                          flaw);
    }
}

static void check_restart(struct sim_checker *c, const struct sim_world *world, uint32_t node,
                          const struct sim_node_truth *actual)
{
    const struct claim *claim = &c->turns[node].claim;
    const struct node_history *state = &c->nodes[node];
    bool is_up = actual->running && state->up_at < claim->at - c->scenario->join - checker_slack(c);
    enum sim_exemption exemption = !is_up || actual->busy
                                       ? EXEMPT_NODE_NOT_READY
                                       : exempt_if_hindered(c, world, node, claim->at);
    if (claim->restart_pending &&
        violates_unless(c, RULE_S14, !actual->restart_needed, exemption)) {
        checker_violation(c, claim->at,
                          "S14: %s needs no restart, but its result says that it does",
                          node_name(c, node));
    }
    if (actual->restart_needed && c->turns[node].worked && state->installed_at > c->run.began_at &&
        state->installed_at < claim->at - checker_slack(c) &&
        violates_unless(c, RULE_S28, !claim->restart_pending, exemption)) {
        checker_violation(c, claim->at, "S28: %s needs a restart, but its result does not say so",
                          node_name(c, node));
    }
}

static void check_left(struct sim_checker *c, const struct sim_world *world, uint32_t node,
                       const struct sim_node_truth *actual)
{
    const struct claim *claim = &c->turns[node].claim;
    const struct node_history *state = &c->nodes[node];
    /* A former primary stays out while its successor lacks a proof [SPEC 9.25]. */
    if (state->suspended && state->keeps_last_writes) {
        return;
    }
    sim_nsec since = state->up_at > state->installed_at ? state->up_at : state->installed_at;
    bool unready = !actual->quorate || !actual->clean || actual->to_be_fenced || actual->busy ||
                   since > claim->at - SETTLED ||
                   c->turns[node].resumed_at > claim->at - checker_slack(c);
    enum sim_exemption exemption =
        unready ? EXEMPT_NODE_NOT_READY : exempt_if_hindered(c, world, node, claim->at - SETTLED);
    uint32_t host = c->scenario->coordinators[claim->coordinator].node;
    bool cannot_write = host != CAU_NO_NODE && !actual_node(world, host).quorate;
    /* A standby does not end before the ban of its copy is written [SPEC 9.24]. */
    if (exemption == EXEMPT_NONE &&
        (cannot_write || c->has_replicas || claim->why == CAU_WHY_LOCK_UNAVAILABLE ||
         claim->why == CAU_WHY_UNSETTLED) &&
        !checker_members_agree(c, world)) {
        exemption = EXEMPT_PARTIAL_QUORUM;
    }
    if (exemption == EXEMPT_NONE && c->held_at == SIM_NEVER &&
        c->rival_epoch > c->coordinators[claim->coordinator].epoch) {
        exemption = EXEMPT_LOCK_TAKEN;
    }
    if (!violates_unless(c, RULE_S29, true, exemption)) {
        return;
    }
    checker_violation(c, claim->at,
                      state->suspended
                          ? "S29: %s is left suspended although it could be resumed"
                          : "S29: %s is in service, but its result says that it is not",
                      node_name(c, node));
}

static void judge(struct sim_checker *c, const struct sim_world *world, uint32_t node)
{
    struct turn_state *turn = &c->turns[node];
    struct sim_node_truth actual;
    sim_world_node(world, node, &actual);
    if (turn->claim.status == CAU_STATUS_SUCCEEDED) {
        check_success(c, world, node, &actual);
        checker_note_skipped_step(c, world, node);
        check_capabilities(c, world, node);
        check_failback_done(c, world, node);
        check_forced_restart(c, node);
    } else if (!turn->had_turn && !turn->had_error && c->run.lockings == 1) {
        check_admission_wait(c, world, node);
    }
    bool installed = turn->worked && c->nodes[node].installed_at > c->run.began_at;
    if (turn->claim.status == CAU_STATUS_CANCELED &&
        violates_unless(
            c, RULE_S30, installed,
            exempt_if(turn->progress_lost && c->run.lockings > 1, EXEMPT_LOST_PROGRESS))) {
        checker_violation(c, turn->claim.at,
                          "S30: %s is Canceled although an installation ran on it",
                          node_name(c, node));
    }
    check_restart(c, world, node, &actual);
    if (turn->claim.left_suspended) {
        check_left(c, world, node, &actual);
    } else if (cau_guid_equal(c->nodes[node].suspended_in, c->run.id) &&
               violates(c, RULE_S29, c->nodes[node].suspended)) {
        checker_violation(c, turn->claim.at, "S29: %s is suspended, but its result does not say so",
                          node_name(c, node));
    }
}

void checker_report_judge(struct sim_checker *c, const struct sim_world *world)
{
    for (uint32_t i = 0; i < c->claim_count; i++) {
        judge(c, world, c->claims[i]);
    }
    c->claim_count = 0;
}

/* A successor repeats the results that it finds: those were judged when they were made. */
static void on_node_result(struct sim_checker *c, const struct cau_record *record)
{
    struct turn_state *turn = &c->turns[record->node];
    bool is_known = turn->claim.status == record->status ||
                    (turn->succeeded && record->status == CAU_STATUS_SUCCEEDED); /* until revised */
    bool repeated =
        is_known && turn->claim.coordinator != c->run.holder && turn->worked_at < turn->claim.at;
    turn->succeeded |= record->status == CAU_STATUS_SUCCEEDED;
    if (repeated || record->why == CAU_WHY_LOCK_LOST || c->claim_count == c->scenario->node_count) {
        return;
    }
    turn->claim = (struct claim){.at = c->now,
                                 .coordinator = c->run.holder,
                                 .status = record->status,
                                 .why = record->why,
                                 .restart_pending = record->restart_pending,
                                 .left_suspended = record->left_suspended};
    c->claims[c->claim_count++] = record->node;
}

/* Notes a loss of quorum if the coordinator has had the lock, and time to see it, since then. */
static void note_outage(struct sim_checker *c, sim_nsec since, sim_nsec until)
{
    struct coordinator_state *state = &c->coordinators[c->run.holder];
    since = since > c->held_at ? since : c->held_at;
    if (since < until - checker_slack(c) && state->alive && state->has_run && !c->run.releasing &&
        state->outage_at == SIM_NEVER) {
        state->outage_at = until;
    }
}

/* If no node was up to report the loss, the first view afterwards shows that no member stayed up.
 * But a node whose stack was stopped at or since the last view is back on the same boot. */
static bool shows_afterwards(const struct sim_checker *c, sim_nsec at)
{
    sim_nsec last_view = c->quorum_lost_at - 2 * checker_slack(c);
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        if (c->nodes[n].stack_stopped || c->nodes[n].stack_started_at > last_view) {
            return false;
        }
    }
    return c->scenario->node_count > 1 && c->last_cut_change < last_view &&
           c->held_at < c->quorum_lost_at && c->quorum_lost_at < at - checker_slack(c);
}

void checker_report_outage(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *event)
{
    /* After a cut, observers disagree until the nodes have joined [SPEC 5.3]. */
    bool joining = c->last_heal >= c->visible_at;
    note_outage(c, c->visible_at, event->at - (joining ? c->scenario->join : 0));
    if (event->kind == SIM_QUORUM_BACK || !checker_reaches_a_node(c, world, false)) {
        c->visible_at = SIM_NEVER;
    } else if (c->visible_at == SIM_NEVER) {
        c->visible_at = event->at;
    }
    if (event->kind == SIM_QUORUM_BACK && shows_afterwards(c, event->at)) {
        c->returned_at = event->at;
    }
}

void checker_report_returned(struct sim_checker *c, sim_nsec now)
{
    if (c->returned_at < now - NEXT_VIEW - checker_slack(c)) {
        if (checker_stable_since(c) <= c->returned_at && c->held_at < c->returned_at) {
            note_outage(c, c->returned_at, now);
        }
        c->returned_at = SIM_NEVER;
    }
}

static void on_cluster_result(struct sim_checker *c, const struct cau_record *record)
{
    bool noted = (record->notes & CAU_NOTE_QUORUM_LOST) != 0, left = false;
    note_outage(c, c->visible_at, c->now);
    checker_report_returned(c, c->now);
    c->run.releasing = true;
    if (c->coordinators[c->run.holder].outage_at != SIM_NEVER && violates(c, RULE_S31, !noted)) {
        checker_violation(c, c->now, "S31: quorum was lost, and the report does not say so");
    }
    /* With allow_downscale, a crash can leave some members of a partition without quorum. */
    bool partly = c->scenario->quorum.allow_downscale && c->last_fault != LONG_AGO;
    bool cut = c->last_cut_change != LONG_AGO || c->refused;
    c->look_backs += noted && !c->quorum_was_lost;
    if (noted &&
        violates_unless(c, RULE_S31, !c->quorum_was_lost,
                        cut ? EXEMPT_RECENT_FAULT : exempt_if(partly, EXEMPT_PARTIAL_QUORUM))) {
        checker_violation(c, c->now, "S31: quorum was never lost, but the report says so");
    }
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        left |= result_of(c, c->run.holder, n)->left_suspended;
        if (record->status == CAU_STATUS_SUCCEEDED && result_of(c, c->run.holder, n)->count > 0 &&
            violates(c, RULE_S30,
                     !c->turns[n].succeeded && !checker_is_excluded(c, c->run.holder, n))) {
            checker_violation(c, c->now, "S30: the run has succeeded although %s has not",
                              node_name(c, n));
        }
    }
    if (left && violates(c, RULE_S29, (record->notes & CAU_NOTE_LEFT_SUSPENDED) == 0)) {
        checker_violation(c, c->now, "S29: a node is left suspended, and the run has no such note");
    }
}

void checker_report_record(struct sim_checker *c, const struct cau_record *record)
{
    if (record->node != CAU_NO_NODE && (record->why == CAU_WHY_LAGGING_PROMOTED ||
                                        (record->conditions & CAU_CONDITION_LAST_WRITES))) {
        c->nodes[record->node].keeps_last_writes = true;
    }
    const struct cau_options *options = &c->scenario->coordinators[c->run.holder].options;
    if (options->what_if || options->force_recovery) {
        return;
    }
    if (record->type == CAU_REC_NODE_RESULT) {
        on_node_result(c, record);
    } else if (record->type == CAU_REC_CLUSTER_RESULT) {
        on_cluster_result(c, record);
        check_withheld_result(c, record);
        check_run_finished(c, record);
    }
}

/* The coordinator that had this run last, or CAU_NO_NODE. */
static uint32_t last_of_run(const struct sim_checker *c, const struct sim_outcome *outcome,
                            struct cau_guid run)
{
    uint32_t last = CAU_NO_NODE;
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        const struct coordinator_state *state = &c->coordinators[i];
        if (!state->has_run || !cau_guid_equal(state->run, run)) {
            continue;
        }
        if (last == CAU_NO_NODE || state->epoch > c->coordinators[last].epoch ||
            (state->epoch == c->coordinators[last].epoch &&
             (outcome->coordinators[last].died || i == c->run.holder))) {
            last = i;
        }
    }
    return last;
}

/* L2: whoever finishes the run that suspended a node reports that it is left so. */
void check_left_reported(struct sim_checker *c, const struct sim_outcome *outcome, uint32_t node)
{
    uint32_t last = last_of_run(c, outcome, c->nodes[node].suspended_in);
    if (last == CAU_NO_NODE || !outcome->coordinators[last].ended) {
        return;
    }
    const struct node_report *result = result_of(c, last, node);
    bool replayed = c->scenario->coordinators[last].resumes && result->count == 0;
    if (violates_unless(c, RULE_L2, !result->left_suspended,
                        exempt_if(replayed, EXEMPT_JOURNAL_REPLAY))) {
        checker_violation(c, outcome->end, "L2: %s is still suspended and no report says so",
                          node_name(c, node));
    }
}

/* L3: one result per node and run. */
void check_result_counts(struct sim_checker *c, sim_nsec at, uint32_t coordinator)
{
    const struct coordinator_state *state = &c->coordinators[coordinator];
    const struct scenario_coordinator *who = &c->scenario->coordinators[coordinator];
    if (who->resumes) {
        return;
    }
    if (violates(c, RULE_L3, state->cluster_results != 1)) {
        checker_violation(c, at, "L3: %u cluster results", state->cluster_results);
    }
    for (uint32_t n = 0;
         state->has_run && !who->options.force_recovery && n < c->scenario->node_count; n++) {
        if (violates(c, RULE_L3, result_of(c, coordinator, n)->count != 1)) {
            checker_violation(c, at, "L3: %s has %u results", node_name(c, n),
                              result_of(c, coordinator, n)->count);
        }
    }
}
