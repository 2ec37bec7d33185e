/* Rules about which node may begin its turn: S33 to S35, S65 and S72. */
#include "sim/checker/state.h"

#include <string.h>

#define RANK_PROMOTED (UINT64_C(1) << 15) /* the bits below it are the activity */

/* Returns the position of a name in a list, or the list's length if it is not there. */
uint32_t checker_position(char *const *names, uint32_t count, const char *name)
{
    uint32_t i = 0;
    while (i < count && strcmp(names[i], name) != 0) {
        i++;
    }
    return i;
}

static uint64_t list_services(const struct sim_checker *c, const struct sim_world *world,
                              uint32_t first_role)
{
    const struct scenario *s = c->scenario;
    struct sim_role_truth role;
    uint64_t bits = 0;
    for (uint32_t i = first_role; i != CAU_NO_NODE; i = role.next) {
        const struct scenario_service *service = &s->services[s->roles[i].service];
        sim_world_role(world, i, &role);
        bits |= service->guarded ? cau_service_bit(service->guarded_position) : 0;
    }
    return bits;
}

/* Ranks a node by SPEC 6.1 and 6.2 before the run has moved anything. Nodes with a replica tie,
 * because the checker does not know promotion scores. */
void checker_rank_node(struct sim_checker *c, const struct sim_world *world, uint32_t node)
{
    const struct cau_options *options = run_options(c);
    struct sim_node_truth actual = actual_node(world, node);
    struct sim_role_truth role;
    bool replica = false;
    c->run.roles_may_move |=
        actual.standby != CAU_STANDBY_NO || !actual.running || actual.impaired != 0;
    /* The run's view is a moment older. */
    c->run.roles_are_moving |=
        c->judge.role_stopped_at != 0 && c->judge.role_stopped_at > c->now - c->in_flight;
    c->turns[node].had_primary = actual.roles_promoted > 0;
    if (options->policy.canary == CAU_CANARY_AUTO && !actual.maintenance) {
        c->turns[node].services = list_services(c, world, actual.first_role);
    }
    if (actual.standby != CAU_STANDBY_NO && actual.roles > 0) {
        return; /* its roles are just leaving */
    }
    if (node == c->scenario->coordinators[c->run.holder].node) {
        return; /* it comes later if its coordinator hands the run over */
    }
    for (uint32_t i = actual.first_role; i != CAU_NO_NODE; i = role.next) {
        sim_world_role(world, i, &role);
        c->run.roles_are_moving |=
            role.state == SIM_ROLE_STARTING ||
            sim_world_is_banned(world, c->scenario->roles[i].service, node) ||
            (role.state != SIM_ROLE_RUNNING && c->nodes[node].incident_at != 0);
        replica |=
            c->scenario->roles[i].promotable && !role.promoted && role.state == SIM_ROLE_RUNNING;
    }
    c->turns[node].roles = actual.roles;
    uint64_t listed =
        checker_position(options->node_order, options->node_order_count, node_name(c, node));
    uint64_t age = options->policy.os_rolling_upgrade ? UINT32_MAX - actual.feature_set : 0;
    uint64_t activity = replica ? 0x7FFF : MIN(1 + actual.roles + actual.roles_promoted, 0x7FFF);
    c->turns[node].rank =
        listed << 48 | age << 16 | (actual.roles_promoted > 0 ? RANK_PROMOTED : 0) | activity;
}

static void check_site_order(struct sim_checker *c, uint32_t node)
{
    uint32_t site = c->turns[node].site_rank;
    for (uint32_t n = 0; site > 0 && n < c->scenario->node_count; n++) {
        const struct turn_state *other = &c->turns[n];
        bool unseen =
            other->state == CAU_NODE_STATES && c->scenario->coordinators[c->run.holder].resumes;
        if (other->site_rank < site && violates_unless(c, RULE_S33, !other->finished,
                                                       exempt_if(unseen, EXEMPT_JOURNAL_REPLAY))) {
            checker_violation(c, c->now,
                              "S33: %s begins before %s, of an earlier site, has a result",
                              node_name(c, node), node_name(c, n));
        }
    }
}

/* A node reports no reason while it waits for its conflict group or for the votes of other nodes.
 */
static bool may_be_held_up(const struct sim_checker *c, uint32_t node, uint32_t beside)
{
    const struct scenario *s = c->scenario;
    bool equal_votes = s->nodes[node].votes == s->nodes[beside].votes &&
                       !s->quorum.auto_tie_breaker && s->quorum.family == CAU_QUORUM_VOTEQUORUM;
    return c->turns[node].held_up || s->nodes[node].conflict_groups != 0 ||
           (!equal_votes && run_options(c)->policy.max_parallel_nodes > 1);
}

/* May the node have overtaken a chosen canary? That one keeps its place in the order. */
static bool may_have_overtaken(const struct sim_checker *c, uint32_t node)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        const struct turn_state *other = &c->turns[n];
        if (other->rank != 0 && other->roles > c->turns[node].roles && may_be_held_up(c, n, node)) {
            return true;
        }
    }
    return false;
}

static int count_untried(const struct sim_checker *c, uint32_t node)
{
    return __builtin_popcountll(c->turns[node].services & ~c->run.tried_services);
}

/* May the turns differ from the order that the run chose after its scans? */
static bool may_order_differ(const struct sim_checker *c, uint32_t node)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        if (may_be_held_up(c, n, node) || c->turns[n].had_error) {
            return true;
        }
    }
    return false;
}

/* Did the run choose its canaries from the placement that the checker has recorded? */
static bool is_placement_known(const struct sim_checker *c)
{
    return !c->run.roles_may_move && !c->run.roles_are_moving && !c->run.primary_moved &&
           !c->run.services_moved && c->run.lockings == 1;
}

/* Checks that no node that could have overtaken this one has more untried services. */
static void check_most_untried(struct sim_checker *c, uint32_t node, enum sim_exemption exemption)
{
    const struct turn_state *turn = &c->turns[node];
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        const struct turn_state *other = &c->turns[n];
        bool may_overtake = other->rank != 0 && other->plugins.has_updates && !other->finished &&
                            other->site_rank == turn->site_rank && !(other->rank & RANK_PROMOTED) &&
                            other->rank / RANK_PROMOTED == turn->rank / RANK_PROMOTED;
        if (may_overtake &&
            violates_unless(c, RULE_S72, count_untried(c, n) > count_untried(c, node), exemption)) {
            checker_violation(c, c->now,
                              "S72: %s begins before %s, which runs more untried services",
                              node_name(c, node), node_name(c, n));
        }
    }
}

/* Checks the first turn of a node with updates under `canary` auto. */
static void check_auto_canary(struct sim_checker *c, uint32_t node)
{
    struct turn_state *turn = &c->turns[node];
    struct run_state *run = &c->run;
    uint32_t limit = MAX(1, (c->scenario->node_count - 1) / 2), position = ++run->first_turns;
    if (position == 1) {
        run->first_canary = node;
        run->primary_moved |= c->last_switchover > run->began_at;
    } else {
        run->canaries_closed |=
            turn->had_primary || turn->site_rank != c->turns[run->first_canary].site_rank;
    }
    if (violates(c, RULE_S72, run->auto_canaries > limit)) {
        checker_violation(c, c->now, "S72: the canaries are no minority of the nodes");
    }
    if (turn->rank == 0 || c->any_marked || !is_placement_known(c)) {
        return;
    }
    enum sim_exemption exemption =
        may_order_differ(c, node) ? EXEMPT_NODE_HELD_UP : exempt_if_fault_since(c, 0);
    check_most_untried(c, node, exemption);
    bool needed =
        position == 1 || (count_untried(c, node) > 0 && position <= limit && !run->canaries_closed);
    if (violates_unless(c, RULE_S72,
                        needed ? position > run->auto_canaries : position == run->auto_canaries,
                        exemption)) {
        checker_violation(c, c->now, "S72: %s is %s", node_name(c, node),
                          needed ? "no canary, although it could be" : "a needless canary");
    }
}

/* Returns whether the node is taken for a canary. */
static bool check_canary_choice(struct sim_checker *c, uint32_t node)
{
    const struct turn_state *turn = &c->turns[node], *first = &c->turns[c->run.first_canary];
    struct run_state *run = &c->run;
    if (run_options(c)->policy.canary == 0 || !turn->plugins.has_updates) {
        return false;
    }
    if (run_options(c)->policy.canary == CAU_CANARY_AUTO) {
        return count_untried(c, node) > 0 || !is_placement_known(c) ||
               (turn->services != 0 && (c->any_marked || may_order_differ(c, node)));
    }
    bool rival = run->canary_rank != 0 && first->site_rank == turn->site_rank &&
                 !(turn->rank & RANK_PROMOTED) &&
                 turn->rank / RANK_PROMOTED == run->canary_rank / RANK_PROMOTED;
    for (uint32_t n = 0; rival && turn->roles > first->roles && n < c->scenario->node_count; n++) {
        rival = !c->turns[n].held_up; /* the chosen node may have let another go first */
    }
    if (rival && !c->any_marked && !run->roles_may_move && run->holder == 0 &&
        violates_unless(c, RULE_S65, turn->roles > first->roles,
                        may_be_held_up(c, node, run->first_canary) ? EXEMPT_NODE_HELD_UP
                                                                   : exempt_if_fault_since(c, 0))) {
        checker_violation(c, c->now, "S65: %s was a canary although %s runs more",
                          node_name(c, run->first_canary), node_name(c, node));
    }
    if (!run->any_turn) {
        run->first_canary = node;
        run->canary_rank = turn->rank;
        run->primary_moved |= c->last_switchover > run->began_at;
    }
    if (run->first_turns >= run_options(c)->policy.canary) {
        return false;
    }
    run->first_turns += !may_have_overtaken(c, node);
    return true;
}

/* At a node's first turn: has one begun to update that should have come later? */
static void check_node_order(struct sim_checker *c, uint32_t node)
{
    struct turn_state *turn = &c->turns[node];
    struct run_state *run = &c->run;
    uint64_t plain_rank = turn->rank;
    if (check_canary_choice(c, node)) {
        turn->rank = (turn->rank & ~(RANK_PROMOTED - 1)) | 1; /* its roles do not order it */
        turn->rank &= ~(run->primary_moved ? RANK_PROMOTED : 0);
    }
    /* Once all canaries have begun, untried services give a node no claim to an earlier turn. */
    bool is_past_canaries =
        run_options(c)->policy.canary == CAU_CANARY_AUTO && run->first_turns > run->auto_canaries;
    uint64_t claim = is_past_canaries ? plain_rank : turn->rank;
    bool comparable = run->ahead_rank != 0 && c->turns[run->ahead].site_rank == turn->site_rank;
    /* A turn without work that leads to a further one has no record [SPEC 10.8]. */
    bool may_be_further = c->any_marked && !turn->plugins.has_updates;
    if (comparable && !run->roles_are_moving && !may_be_further &&
        violates_unless(c, RULE_S34, claim < run->ahead_rank,
                        may_be_held_up(c, node, run->ahead) ? EXEMPT_NODE_HELD_UP
                                                            : exempt_if_fault_since(c, 0))) {
        checker_violation(c, c->now, "S34: %s began before %s", node_name(c, run->ahead),
                          node_name(c, node));
    }
    if (turn->plugins.has_updates && (!comparable || turn->rank > run->ahead_rank)) {
        run->ahead = node;
        run->ahead_rank = turn->rank;
    }
    turn->rank = 0;
}

/* A node is asked again after "not now", and no other has had a turn in between. */
static void check_others_went_first(struct sim_checker *c, uint32_t node)
{
    const struct cau_options *options = run_options(c);
    if (c->run.busy > 0 || c->run.moved_at > c->turns[node].since || options->window_count > 0 ||
        options->policy.canary > 0 || options->policy.step || c->scenario->request_count > 0 ||
        c->scenario->coordinators[c->run.holder].node != CAU_NO_NODE || c->any_marked) {
        return; /* the others may wait for a rest, the canaries, a pause or a marked node */
    }
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        if (c->turns[n].state == CAU_NODE_WAITING && n != node && c->turns[n].why != CAU_WHY_NONE &&
            c->turns[n].site_rank == c->turns[node].site_rank) {
            return; /* its reason may hold up all behind it */
        }
    }
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        const struct turn_state *other = &c->turns[n];
        if (n != node && other->site_rank == c->turns[node].site_rank &&
            violates_unless(c, RULE_S34, other->state == CAU_NODE_WAITING,
                            exempt_if_fault_since(c, 0))) {
            checker_violation(c, c->now, "S34: %s did not go first while %s said \"not now\"",
                              node_name(c, n), node_name(c, node));
        }
    }
}

static void check_step(struct sim_checker *c, uint32_t node)
{
    bool continued = false;
    for (uint32_t i = 0; i < c->scenario->request_count; i++) {
        const struct scenario_request *request = &c->scenario->requests[i];
        continued |= request->kind == CAU_REQUEST_RESUME &&
                     (request->at == SIM_NEVER || (request->at > c->run.paused_at - c->in_flight &&
                                                   request->at <= c->now + MS));
    }
    if (violates_unless(c, RULE_S35, !continued,
                        exempt_if_fault_since(c, c->run.paused_at - SETTLED))) {
        checker_violation(c, c->now, "S35: %s begins although nobody has continued the run",
                          node_name(c, node));
    }
}

/* A node reports SiteOrder. */
void check_site_wait(struct sim_checker *c, const struct cau_record *record)
{
    uint32_t other = record->waits_for;
    if (violates(c, RULE_S33,
                 other >= c->scenario->node_count ||
                     c->turns[other].site_rank >= c->turns[record->node].site_rank ||
                     (c->turns[other].finished && c->run.holder == 0))) {
        checker_violation(
            c, c->now,
            "S33: %s names no unfinished node of an earlier site as the reason for its wait",
            node_name(c, record->node));
    }
}

/* Called before the node leaves Waiting, or when a successor finds it in its turn. */
void check_turn_begins(struct sim_checker *c, const struct cau_record *record)
{
    uint32_t node = record->node;
    struct turn_state *turn = &c->turns[node];
    bool tries_services = run_options(c)->policy.canary == CAU_CANARY_AUTO && !turn->had_turn &&
                          turn->plugins.has_updates;
    if (tries_services) {
        check_auto_canary(c, node);
    }
    if (c->nodes[node].was_marked) {
        c->run.last_turn = node;
        return; /* [SPEC 10.3] */
    }
    check_site_order(c, node);
    if (turn->rank != 0) {
        check_node_order(c, node);
    } else if (c->run.last_turn == node && turn->answered != CAU_NEVER && !turn->had_error &&
               turn->since < c->now - NEXT_VIEW) {
        check_others_went_first(c, node);
    }
    if (c->run.paused_at != 0 && turn->state == CAU_NODE_WAITING &&
        record->state < CAU_NODE_RESUMING) {
        check_step(c, node);
    }
    c->run.tried_services |= tries_services ? turn->services : 0;
    c->run.last_turn = node;
    c->run.any_turn = true;
}
