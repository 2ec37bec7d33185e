/* The invariants that say that the report is true: S14, S27 to S31 and L6. A record comes without
 * the world, so what it claims of a node is judged at the next event. */
#include "sim/run/checker_books.h"

/* Enough for a coordinator to see a change, to try what failed again, and to see the effect. */
#define SETTLED INT64_C(60000000000)

/* Could the coordinator see everything for so long before that time? */
static bool was_calm(const struct sim_checker *c, sim_nsec at, sim_nsec length)
{
    return checker_calm_since(c) < at - length - checker_slack(c);
}

/* ---- S27: Succeeded ---- */

static void check_updated(struct sim_checker *c, const struct sim_world *world, uint32_t node)
{
    const struct claim *claim = &c->turns[node].claim;
    for (uint32_t u = 0; u < c->scenario->update_count; u++) {
        const struct scenario_update *update = &c->scenario->updates[u];
        bool loops = update->fate == FATE_LOOPS && sim_world_update_installed(world, node, u);
        if (sim_world_update_offered(world, node, u) && !loops &&
            checker_uses_plugin(c, claim->coordinator, update->plugin)) {
            checker_violation(c, claim->at, "S27: %s has succeeded but lacks the update %s",
                              node_name(c, node), update->id);
        }
    }
}

static void check_success(struct sim_checker *c, const struct sim_world *world, uint32_t node,
                          const struct sim_node_truth *truth)
{
    const struct turn_book *turn = &c->turns[node];
    const struct node_book *book = &c->nodes[node];
    const char *flaw = NULL;
    sim_nsec slack = checker_slack(c);
    if (book->lost_at > turn->seen_at && !checker_reaches_a_node(c, world, false)) {
        slack += NEXT_VIEW; /* no node can report the loss */
    }
    check_updated(c, world, node);
    if (truth->restart_needed) {
        flaw = "needs a restart";
    } else if (book->suspended && cau_guid_equal(book->suspended_in, c->run.id)) {
        flaw = "is still suspended";
    } else if (turn->worked && book->lost_at > turn->seen_at && book->lost_at > turn->worked_at &&
               book->lost_at < turn->claim.at - slack && c->obstacles == 0 &&
               c->last_obstacle < book->lost_at && !c->lossy) {
        flaw = "was lost in its turn";
    }
    if (flaw != NULL) {
        checker_violation(c, turn->claim.at, "S27: %s has succeeded but %s", node_name(c, node),
                          flaw);
    }
}

/* ---- S14 and S28: owed restarts ---- */

static void check_restart(struct sim_checker *c, uint32_t node, const struct sim_node_truth *truth)
{
    const struct claim *claim = &c->turns[node].claim;
    const struct node_book *book = &c->nodes[node];
    bool is_up = truth->running && book->up_at < claim->at - c->scenario->join - checker_slack(c);
    if (!is_up || truth->busy || !was_calm(c, claim->at, 0)) {
        return;
    }
    if (claim->restart_pending && !truth->restart_needed) {
        checker_violation(c, claim->at,
                          "S14: %s needs no restart, but its result says that it does",
                          node_name(c, node));
    }
    if (!claim->restart_pending && truth->restart_needed && c->turns[node].worked &&
        book->installed_at > c->run.began_at && book->installed_at < claim->at - checker_slack(c)) {
        checker_violation(c, claim->at, "S28: %s needs a restart, but its result does not say so",
                          node_name(c, node));
    }
}

/* ---- S29: LeftSuspended ---- */

static void check_left(struct sim_checker *c, uint32_t node, const struct sim_node_truth *truth)
{
    const struct claim *claim = &c->turns[node].claim;
    const struct node_book *book = &c->nodes[node];
    sim_nsec since = book->up_at > book->installed_at ? book->up_at : book->installed_at;
    if (!truth->quorate || truth->busy || !was_calm(c, claim->at, SETTLED) ||
        since > claim->at - SETTLED || c->turns[node].resumed_at > claim->at - checker_slack(c)) {
        return;
    }
    checker_violation(c, claim->at,
                      book->suspended ? "S29: %s is left suspended although it could be resumed"
                                      : "S29: %s is in service, but its result says that it is not",
                      node_name(c, node));
}

/* Both sides of a split may have quorum, and a successor reads the progress of only one. */
static bool installed_apart(const struct sim_checker *c, const struct sim_world *world,
                            uint32_t node)
{
    const struct node_book *book = &c->nodes[node];
    uint32_t reporter = c->turns[node].claim.coordinator, writer = reporter;
    while (writer != book->installed_by && c->scenario->coordinators[writer].resumes) {
        writer = c->scenario->coordinators[writer].predecessor;
    }
    bool has_journal = writer == book->installed_by;
    bool on_both_sides = book->installing_at < c->split_at - c->under_way;
    return quorum_can_split(c->scenario) && c->splits > 0 && !on_both_sides && !has_journal &&
           !sim_has_way(world, reporter, node);
}

static void judge(struct sim_checker *c, const struct sim_world *world, uint32_t node)
{
    struct turn_book *turn = &c->turns[node];
    struct sim_node_truth truth;
    sim_world_node(world, node, &truth);
    if (turn->claim.status == CAU_STATUS_SUCCEEDED) {
        check_success(c, world, node, &truth);
        checker_turns_succeeded(c, world, node);
    }
    if (turn->claim.status == CAU_STATUS_CANCELED && turn->worked &&
        c->nodes[node].installed_at > c->run.began_at && !installed_apart(c, world, node)) {
        checker_violation(c, turn->claim.at,
                          "S30: %s is Canceled although an installation ran on it",
                          node_name(c, node));
    }
    check_restart(c, node, &truth);
    if (turn->claim.left_suspended) {
        check_left(c, node, &truth);
    } else if (c->nodes[node].suspended && cau_guid_equal(c->nodes[node].suspended_in, c->run.id)) {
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
    struct turn_book *turn = &c->turns[record->node];
    bool repeated = turn->claim.status == record->status &&
                    turn->claim.coordinator != c->run.holder && turn->worked_at < turn->claim.at;
    turn->succeeded |= record->status == CAU_STATUS_SUCCEEDED;
    if (repeated || record->why == CAU_WHY_LOCK_LOST || c->claim_count == c->scenario->node_count) {
        return;
    }
    turn->claim = (struct claim){.at = c->now,
                                 .coordinator = c->run.holder,
                                 .status = record->status,
                                 .restart_pending = record->restart_pending,
                                 .left_suspended = record->left_suspended};
    c->claims[c->claim_count++] = record->node;
}

/* ---- S30 and S31: the run's result ---- */

/* Notes a loss of quorum if the coordinator has had the lock, and time to see it, since then. */
static void note_outage(struct sim_checker *c, sim_nsec since, sim_nsec until)
{
    struct coordinator_book *book = &c->coordinators[c->run.holder];
    since = since > c->held_at ? since : c->held_at;
    if (since < until - checker_slack(c) && book->works && book->mapped && !c->run.letting_go &&
        book->outage_at == SIM_NEVER) {
        book->outage_at = until;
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
    return c->scenario->node_count > 1 && c->last_obstacle < last_view &&
           c->held_at < c->quorum_lost_at && c->quorum_lost_at < at - checker_slack(c);
}

void checker_report_outage(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *what)
{
    /* After a cut, observers disagree until the nodes have joined [SPEC 5.3]. */
    bool joining = c->last_heal >= c->visible_at;
    note_outage(c, c->visible_at, what->at - (joining ? c->scenario->join : 0));
    if (what->kind == SIM_QUORUM_BACK || !checker_reaches_a_node(c, world, false)) {
        c->visible_at = SIM_NEVER;
    } else if (c->visible_at == SIM_NEVER) {
        c->visible_at = what->at;
    }
    if (what->kind == SIM_QUORUM_BACK && shows_afterwards(c, what->at)) {
        c->returned_at = what->at;
    }
}

void checker_report_returned(struct sim_checker *c, sim_nsec now)
{
    if (c->returned_at < now - NEXT_VIEW - checker_slack(c)) {
        if (checker_calm_since(c) <= c->returned_at && c->held_at < c->returned_at) {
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
    c->run.letting_go = true;
    if (!noted && c->coordinators[c->run.holder].outage_at != SIM_NEVER) {
        checker_violation(c, c->now, "S31: quorum was lost, and the report does not say so");
    }
    /* With allow_downscale, a crash can leave some members of a partition without quorum. */
    bool partly = c->scenario->quorum.allow_downscale && c->last_accident != LONG_AGO;
    if (noted && !c->quorum_was_lost && !partly && c->last_obstacle == LONG_AGO && !c->lossy) {
        checker_violation(c, c->now, "S31: quorum was never lost, but the report says so");
    }
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        left |= result_of(c, c->run.holder, n)->left_suspended;
        if (record->status == CAU_STATUS_SUCCEEDED && !c->turns[n].succeeded &&
            result_of(c, c->run.holder, n)->count > 0 &&
            !checker_is_excluded(c, c->run.holder, n)) {
            checker_violation(c, c->now, "S30: the run has succeeded although %s has not",
                              node_name(c, n));
        }
    }
    if (left && (record->notes & CAU_NOTE_LEFT_SUSPENDED) == 0) {
        checker_violation(c, c->now, "S29: a node is left suspended, and the run has no such note");
    }
}

void checker_report_record(struct sim_checker *c, const struct cau_record *record)
{
    const struct cau_options *options = &c->scenario->coordinators[c->run.holder].options;
    if (options->what_if || options->force_recovery) {
        return;
    }
    if (record->type == CAU_REC_NODE_RESULT) {
        on_node_result(c, record);
    } else if (record->type == CAU_REC_CLUSTER_RESULT) {
        on_cluster_result(c, record);
    }
}

/* ---- L6: the lock is freed ---- */

/* With wait_for_all a member can lack the quorum that the others have. No view is settled then, and
 * a successor leaves the lock [SPEC 4.7]. */
static bool members_agree(const struct sim_checker *c, const struct sim_world *world)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        struct sim_node_truth truth;
        sim_world_node(world, n, &truth);
        if (truth.running && !truth.quorate) {
            return false;
        }
    }
    return true;
}

void checker_report_ended(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *what)
{
    struct coordinator_book *book = &c->coordinators[what->coordinator];
    struct cau_lock lock;
    if (book->ended) {
        return; /* the journal of a finished run leaves nothing to do */
    }
    book->ended = true;
    bool one_store = c->splits == 0 && c->last_heal < what->at - SETTLED;
    book->kept_lock = book->mapped && one_store && sim_world_lock(world, &lock) &&
                      lock.phase != CAU_LOCK_FREE && cau_guid_equal(lock.owner, book->orchestrator);
    bool ended_earlier = what->at == book->started_at; /* all it did was to replay a journal */
    if (book->kept_lock && !ended_earlier && c->obstacles == 0 &&
        c->last_obstacle < what->at - SETTLED && c->last_loss < what->at - SETTLED && !c->lossy &&
        members_agree(c, world)) {
        checker_violation(c, what->at, "L6: the run has ended, and the lock is still held");
    }
}

void checker_report_end(struct sim_checker *c, const struct sim_outcome *outcome)
{
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        const struct cau_status_run *status = &outcome->coordinators[i].status;
        if (c->coordinators[i].kept_lock && (status->notes & CAU_NOTE_UNLOCK_FAILED) == 0 &&
            status->why != CAU_WHY_LOCK_LOST && status->why != CAU_WHY_LOCK_UNAVAILABLE) {
            checker_violation(c, outcome->end, "L6: the lock is still held, and no note says so");
        }
    }
}
