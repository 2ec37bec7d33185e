/* The guard: may this node be taken out, or restarted, now? [SPEC 5]
 *
 * "May I?" is kept apart from "do it". Every no has a reason. All actions in flight count: a node
 * that is out, or failed while it was out, is taken for gone, whatever it is doing. */
#include "core/guard/guard.h"

enum cau_reason cau_guard_cluster(const struct cau_core *core)
{
    if (!cau_lock_held(core)) {
        return CAU_WHY_LOCK_NOT_HELD;
    }
    enum cau_reason why = cau_view_obstacle(core);
    return why == CAU_WHY_NONE && core->cluster_maintenance ? CAU_WHY_CLUSTER_MAINTENANCE : why;
}

enum cau_reason cau_guard_fault(const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    if (!facts->clean) {
        return CAU_WHY_NODE_UNCLEAN;
    }
    if (node->local.fenced && (!facts->member || !facts->reachable)) {
        return CAU_WHY_FENCED;
    }
    if (!facts->member) {
        return CAU_WHY_NODE_NOT_MEMBER;
    }
    if (!facts->reachable) {
        return CAU_WHY_NODE_UNREACHABLE;
    }
    if (!facts->startup_done) {
        return CAU_WHY_NODE_STARTING;
    }
    /* With force_pause_no_drain, an earlier run may have left it in maintenance. */
    if (facts->maintenance && !cau_is_suspended(node) && facts->standby != CAU_STANDBY_OURS) {
        return CAU_WHY_NODE_MAINTENANCE;
    }
    return CAU_WHY_NONE;
}

static bool single_node(const struct cau_core *core)
{
    return core->plan.node_count == 1 &&
           core->plan.votes_configured <= cau_node_at(core, 0)->facts.votes;
}

void cau_guard_facts(const struct cau_core *core, struct cau_quorum_facts *ret)
{
    const struct cau_votes *votes = &core->votes;
    *ret = (struct cau_quorum_facts){
        .expected = votes->expected,
        .total = votes->total,
        .needed = votes->needed,
        .members = votes->members,
        .nodes = core->plan.node_count,
        .configured = core->plan.votes_configured,
        .witness_votes = votes->witness,
        .weights = votes->weights,
        .device = core->plan.quorum.device,
        .family = core->plan.quorum.family,
        .quorate = core->quorate,
        .two_node = votes->two_node,
        .auto_tie_breaker = votes->auto_tie_breaker,
        .last_man_standing = votes->last_man_standing,
        .allow_downscale = votes->allow_downscale,
        .equal_votes = core->unequal_count == 0,
        .dynamic_quorum = core->plan.quorum.dynamic_quorum,
        .dynamic_witness = core->plan.quorum.dynamic_witness,
    };
}

/* A node is no member once Pacemaker has stopped, but Corosync counts its vote a while longer. Such
 * a vote is still to be lost [SPEC 5.1]. */
static bool survives(const struct cau_core *core, struct cau_quorum_going going)
{
    struct cau_quorum_facts facts;
    cau_guard_facts(core, &facts);
    uint32_t known = core->tally.member_votes + facts.witness_votes;
    uint32_t lingering = facts.total > known ? facts.total - known : 0;
    lingering = lingering < going.away ? lingering : going.away;
    going.away -= lingering;
    going.lost += lingering;
    return cau_quorum_survives(&facts, &going);
}

static uint32_t count_members_after_turns(const struct cau_core *core)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node *node = cau_node_at(core, i);
        count += node->facts.member || node->epoch.in_turn;
    }
    return count;
}

/* Quorum may need more votes once the nodes that are away are back. If too many were in their turn
 * by then, none of them could restart. last_man_standing then raises the expected votes again. It
 * also counts members, so a node without a vote raises the quorum too [SPEC 5.2]. */
static bool survives_their_return(const struct cau_core *core, struct cau_quorum_going going)
{
    if (core->turn_count == 0 || going.lost + going.away == 0) {
        return true;
    }
    uint32_t votes = core->tally.member_votes + going.away;
    if (core->votes.last_man_standing) {
        uint32_t members = count_members_after_turns(core);
        uint32_t needed = (votes > members ? votes : members) / 2 + 1;
        return going.leaves + going.lost + going.away + needed <= votes;
    }
    if (going.away == 0) {
        return true;
    }
    struct cau_quorum_facts facts;
    cau_guard_facts(core, &facts);
    facts.members = count_members_after_turns(core);
    facts.total = votes + facts.witness_votes;
    facts.weights += going.away;
    going.lost += going.away;
    going.away = 0;
    return cau_quorum_survives(&facts, &going);
}

static bool quorum_survives(const struct cau_core *core, const struct cau_node *candidate,
                            enum cau_count count)
{
    if (single_node(core)) {
        return true; /* exempt, and announced [SPEC 5.5] */
    }
    uint32_t tie = core->plan.tie_breaker;
    struct cau_quorum_going going = {
        .leaves = candidate->facts.votes,
        .tie_breaker = tie == CAU_NO_NODE || tie == cau_index(core, candidate) ||
                       !cau_node_at(core, tie)->facts.member || cau_tally_has(core, tie, count),
    };
    cau_tally_others(core, candidate, count, &going.lost, &going.away);
    return survives(core, going) &&
           (count != CAU_COUNT_TURNS || survives_their_return(core, going));
}

/* Would quorum survive this node, the others in `going`, and the loss of min_spare_votes more, the
 * tie-breaker's among them? A node without a vote costs none [SPEC 5.12]. */
static bool keeps_spare_votes(const struct cau_core *core, const struct cau_node *node,
                              struct cau_quorum_going going)
{
    going.leaves = node->facts.votes;
    going.lost += core->plan.policy.min_spare_votes;
    going.tie_breaker = true;
    return going.leaves == 0 || survives(core, going);
}

/* Must the node's turn wait for the margin? Only for a voter in its turn, which is bound to end:
 * so one node at a time is always possible. A node that is out already takes nothing more away. */
static bool margin_bars_turn(const struct cau_core *core, const struct cau_node *node)
{
    if (core->plan.policy.min_spare_votes == 0 || node->queue.listed) {
        return false;
    }
    for (uint32_t i = 0; i < core->active_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_active(core)[i]);
        if (other->epoch.in_turn && other->facts.votes > 0) {
            struct cau_quorum_going going = {0};
            cau_tally_others(core, node, CAU_COUNT_TURNS, &going.lost, &going.away);
            return !keeps_spare_votes(core, node, going);
        }
    }
    return false;
}

/* Is its vote gone, or about to go, in its turn? A node that is only drained still votes. What a
 * predecessor began shows only in that the node is busy. */
static bool is_leaving(const struct cau_node *node)
{
    bool restarts =
        node->state == CAU_NODE_RESTARTING && (cau_restart_ordered(node) || node->facts.busy);
    bool installs = node->step.stack_stopped || (node->attempt.install_unknown && node->facts.busy);
    return node->epoch.in_turn && (restarts || installs || !node->facts.member);
}

/* Must a restart, or a stop of the cluster stack, wait for the margin? Votes may have been lost
 * since the node's turn began. It waits only for nodes that are leaving, and none of those waits
 * for it. */
static bool margin_bars_leaving(const struct cau_core *core, const struct cau_node *node)
{
    struct cau_quorum_going going = {0};
    for (uint32_t i = 0; core->plan.policy.min_spare_votes > 0 && i < core->active_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_active(core)[i]);
        if (other != node && is_leaving(other)) {
            *(other->facts.member ? &going.lost : &going.away) += other->facts.votes;
        }
    }
    return going.lost + going.away > 0 && !keeps_spare_votes(core, node, going);
}

/* What suspend and restart have in common. */
static enum cau_reason guard_out(const struct cau_core *core, const struct cau_node *node,
                                 bool admit)
{
    enum cau_reason why = cau_guard_cluster(core);
    if (why != CAU_WHY_NONE) {
        return why;
    }
    why = cau_guard_fault(node);
    if (why != CAU_WHY_NONE) {
        return why;
    }
    if (core->unclean_count > 0) {
        return CAU_WHY_OTHER_NODE_UNCLEAN;
    }
    if (core->sbd_lost_count > 0) {
        return CAU_WHY_SBD_DISK_LOST; /* [SPEC 9.15] */
    }
    if (cau_tally_conflicts(core, node)) {
        return CAU_WHY_CONFLICT;
    }
    if (!quorum_survives(core, node, admit ? CAU_COUNT_TURNS : CAU_COUNT_OUT)) {
        return CAU_WHY_QUORUM_WOULD_BE_LOST;
    }
    return CAU_WHY_NONE;
}

/* A drain costs no vote. So a rollback may drain a broken node that could not be restarted, if no
 * other node is out. The service guard still protects what runs there [SPEC 10.6]. */
static enum cau_reason guard_drain(const struct cau_core *core, const struct cau_node *node,
                                   bool admit)
{
    enum cau_reason why = guard_out(core, node, admit);
    if (why != CAU_WHY_QUORUM_WOULD_BE_LOST || !core->plan.policy.rollback ||
        !cau_mark_names_cause(cau_mark_of(node).why) || cau_install_stops_stack(core, node)) {
        return why;
    }
    for (uint32_t i = 0; i < core->active_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_active(core)[i]);
        if (other != node && (other->epoch.in_turn || cau_is_suspended(other))) {
            return why;
        }
    }
    return CAU_WHY_NONE;
}

/* Slots in use: nodes in their turn, and those that wait for a retry while they are still out. One
 * that is dead keeps none, as long as so many nodes may fail [SPEC 5.11]. Nodes that are out
 * already do not block each other: none of them would ever get its retry or its result. */
static uint32_t slots_without(const struct cau_core *core, const struct cau_node *candidate)
{
    if (candidate->queue.listed) {
        return core->turn_count;
    }
    uint32_t dead = cau_tally_between(core, candidate, false);
    bool spared = core->failed_count + dead <= core->plan.policy.max_failed_nodes;
    return core->turn_count + cau_tally_between(core, candidate, true) + (spared ? 0u : dead);
}

/* A further attempt suspends the watch, but until its drain the node's services can still fail. */
static bool is_observed_in_retry(const struct cau_node *node)
{
    return node->events.observing && node->epoch.in_turn && node->stored.watch == CAU_WATCH_OFF &&
           !cau_is_suspended(node);
}

/* Such nodes do not wait for each other, since only their drains end that doubt. */
static bool is_other_observed_in_retry(const struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = 0; !is_observed_in_retry(node) && i < core->active_count; i++) {
        if (is_observed_in_retry(cau_node_at(core, cau_active(core)[i]))) {
            return true;
        }
    }
    return false;
}

/* A node that is out already is finished, since that brings it back soonest [SPEC 11.1]. */
static bool doubt_bars(const struct cau_core *core, const struct cau_node *node)
{
    bool is_out = cau_is_suspended(node) && node->facts.standby == CAU_STANDBY_OURS;
    return !is_out && !(node->epoch.in_turn && node->attempt.touched) &&
           (core->doubt_count > 0 || is_other_observed_in_retry(core, node));
}

/* Even a drained node installs nothing new while a node that may have died of the same updates is
 * expected back [SPEC 11.1]. */
static bool crash_bars_install(const struct cau_core *core, const struct cau_node *node)
{
    return !core->plan.policy.rollback && !node->attempt.touched &&
           cau_tally_any_missing(core, node);
}

/* May the node's turn begin? */
enum cau_reason cau_guard_admit(const struct cau_core *core, const struct cau_node *node)
{
    if (cau_stopping(core)) {
        return CAU_WHY_STOPPING;
    }
    if (core->paused) {
        return CAU_WHY_PAUSED;
    }
    if (slots_without(core, node) >= core->plan.policy.max_parallel_nodes) {
        return CAU_WHY_PARALLEL_LIMIT;
    }
    enum cau_reason why = guard_drain(core, node, true);
    if (why == CAU_WHY_NONE && node->attempt.install_unknown && node->facts.busy) {
        why = CAU_WHY_NODE_BUSY; /* the installer of the last attempt may still ask for a restart */
    }
    if (why == CAU_WHY_NONE && cau_service_fixed(core, node) &&
        !cau_node_installs_live(core, node)) {
        why = CAU_WHY_ROLE_FIXED;
    }
    if (why == CAU_WHY_NONE && doubt_bars(core, node)) {
        why = CAU_WHY_NODE_IN_DOUBT;
    }
    if (why == CAU_WHY_NONE && margin_bars_turn(core, node)) {
        why = CAU_WHY_SPARE_VOTES;
    }
    return why;
}

static bool any_restart_pending(const struct cau_core *core)
{
    for (uint32_t i = 0; i < core->active_count; i++) {
        if (cau_restart_ordered(cau_node_at(core, cau_active(core)[i]))) {
            return true;
        }
    }
    return false;
}

enum cau_reason cau_guard_suspend(const struct cau_core *core, const struct cau_node *node)
{
    if (cau_stopping(core)) {
        return CAU_WHY_STOPPING;
    }
    enum cau_reason why = guard_drain(core, node, false);
    if (why == CAU_WHY_NONE && core->now < core->overdue_at && any_restart_pending(core)) {
        why = CAU_WHY_NO_VIEW; /* that node may be lost, which may stop the run [SPEC 5.10] */
    }
    if (why == CAU_WHY_NONE && doubt_bars(core, node)) {
        why = CAU_WHY_NODE_IN_DOUBT;
    }
    uint32_t back = cau_tally_between(core, node, true);
    if (why == CAU_WHY_NONE && back > 0 &&
        core->turn_count + back > core->plan.policy.max_parallel_nodes) {
        why = CAU_WHY_PARALLEL_LIMIT; /* one that was dead is put back into service first */
    }
    if (why == CAU_WHY_NONE && cau_service_fixed(core, node)) {
        why = CAU_WHY_ROLE_FIXED;
    }
    if (why == CAU_WHY_NONE && !cau_is_suspended(node) && cau_service_unsettled(core, node) != 0) {
        why = CAU_WHY_SERVICE_RECOVERING;
    }
    if (why == CAU_WHY_NONE && !core->idle) {
        why = CAU_WHY_NOT_IDLE;
    }
    if (why == CAU_WHY_NONE && node->facts.busy) {
        why = CAU_WHY_NODE_BUSY;
    }
    return why;
}

/* An installation takes nobody out, but nothing irreversible is done without lock and quorum.
 * One that stops the cluster stack takes a vote away, as a restart does [SPEC 9.8]. */
enum cau_reason cau_guard_install(const struct cau_core *core, const struct cau_node *node)
{
    if (cau_stopping(core)) {
        return CAU_WHY_STOPPING;
    }
    enum cau_reason why = cau_guard_cluster(core);
    if (why == CAU_WHY_NONE) {
        why = cau_install_stops_stack(core, node) ? guard_out(core, node, false)
                                                  : cau_guard_fault(node);
    }
    if (why == CAU_WHY_NONE && node->facts.busy && core->view_at >= node->since) {
        why = CAU_WHY_NODE_BUSY; /* somebody else's, or one that a dead coordinator began */
    }
    if (why == CAU_WHY_NONE && (doubt_bars(core, node) || crash_bars_install(core, node))) {
        why = CAU_WHY_NODE_IN_DOUBT;
    }
    if (why == CAU_WHY_NONE && cau_service_fixed(core, node) &&
        cau_install_stops_stack(core, node)) {
        why = CAU_WHY_ROLE_FIXED;
    }
    if (why == CAU_WHY_NONE && cau_feature_set_bars_install(core, node)) {
        why = CAU_WHY_FEATURE_SET_DOOR;
    }
    if (why == CAU_WHY_NONE && margin_bars_leaving(core, node) &&
        cau_install_stops_stack(core, node)) {
        why = CAU_WHY_SPARE_VOTES;
    }
    return why;
}

enum cau_reason cau_guard_restart(const struct cau_core *core, const struct cau_node *node)
{
    if (cau_stopping(core)) {
        return CAU_WHY_STOPPING;
    }
    enum cau_reason why = guard_out(core, node, false);
    if (why == CAU_WHY_NONE && cau_service_fixed(core, node)) {
        why = CAU_WHY_ROLE_FIXED; /* in somebody else's standby, no drain has checked that */
    }
    if (why == CAU_WHY_NONE && node->facts.boot_id == 0) {
        why = CAU_WHY_NODE_UNREACHABLE; /* which boot is to end? */
    }
    if (why == CAU_WHY_NONE && node->facts.busy && core->view_at > node->since) {
        why = CAU_WHY_NODE_BUSY;
    }
    if (why == CAU_WHY_NONE && !cau_was_worked_on(node) && doubt_bars(core, node)) {
        why = CAU_WHY_NODE_IN_DOUBT; /* no drain or installation has checked that */
    }
    if (why == CAU_WHY_NONE && cau_feature_set_bars_restart(core, node)) {
        why = CAU_WHY_FEATURE_SET_DOOR;
    }
    if (why == CAU_WHY_NONE && node->facts.inhibited) {
        why = CAU_WHY_INHIBITED; /* [SPEC 2.16] */
    }
    if (why == CAU_WHY_NONE && margin_bars_leaving(core, node)) {
        why = CAU_WHY_SPARE_VOTES;
    }
    return why;
}

/* Its feature set keeps the node out, or its time to return is over [SPEC 5.8, 5.11]. */
static bool is_gone_for_good(const struct cau_core *core, const struct cau_node *node)
{
    return cau_feature_set_lost(core, node) || cau_node_is_given_up(core, node);
}

/* Is every vote there that is still expected? */
static bool all_votes_there(const struct cau_core *core)
{
    struct cau_quorum_facts facts;
    cau_guard_facts(core, &facts);
    uint32_t there = cau_quorum_there(&facts);
    for (uint32_t i = 0; i < core->plan.node_count && there < core->plan.votes_configured; i++) {
        const struct cau_node *node = cau_node_at(core, i);
        there += is_gone_for_good(core, node) ? node->facts.votes : 0u;
    }
    return there >= core->plan.votes_configured && core->unclean_count == 0;
}

/* With everybody there and nothing of ours in flight, a lack of votes will not mend itself. */
bool cau_guard_is_permanent(const struct cau_core *core, const struct cau_node *node,
                            enum cau_reason why)
{
    if (why == CAU_WHY_ROLE_FIXED) {
        return true;
    }
    if (why == CAU_WHY_FEATURE_SET_DOOR) {
        return cau_feature_set_bars_for_good(core, node);
    }
    if (why != CAU_WHY_QUORUM_WOULD_BE_LOST || !all_votes_there(core)) {
        return false;
    }
    for (uint32_t i = 0; i < core->active_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_active(core)[i]);
        if (other != node && !is_gone_for_good(core, other)) {
            return false;
        }
    }
    return true;
}

/* For the preflight: can this node never be restarted, even with everything as it should be? */
bool cau_guard_never_allows(const struct cau_core *core, uint32_t node)
{
    return all_votes_there(core) &&
           !quorum_survives(core, cau_node_at(core, node), CAU_COUNT_TURNS);
}
