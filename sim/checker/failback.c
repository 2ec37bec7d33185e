/* Rules about moving resources back to a node: S38 and S39. */
#include "sim/checker/state.h"

void checker_note_failback(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *event)
{
    struct attempt_state *attempt = &c->turns[event->node].attempt;
    (void)world;
    if (event->coordinator == c->run.holder && attempt->in_turn) {
        attempt->failback =
            attempt->failed_before_failback ? FAILBACK_AFTER_ERROR : FAILBACK_BEFORE_ERROR;
    }
}

/* An attempt that has drained the node has failed, and the next one begins. */
void check_failback_before_retry(struct sim_checker *c, uint32_t node)
{
    uint8_t failback = c->turns[node].failback_before_retry;
    bool late = failback == FAILBACK_BEFORE_ERROR;
    c->turns[node].failback_before_retry = FAILBACK_NOT_DUE;
    if (run_options(c)->policy.failback == CAU_FAILBACK_KEEP_PROMOTED &&
        violates_unless(c, RULE_S38, failback != FAILBACK_WITHHELD,
                        exempt_if(late, EXEMPT_LATE_FAILURE))) {
        checker_violation(c, c->now, "S38: %s got its resources back before a retry",
                          node_name(c, node));
    }
}

void check_resume_request(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_operation *op)
{
    struct attempt_state *attempt = &c->turns[op->node].attempt;
    uint8_t wanted = run_options(c)->policy.failback;
    bool withheld = op->mode == CAU_FAILBACK_LATER || op->mode == CAU_FAILBACK_NONE;
    bool may_defer = wanted == CAU_FAILBACK_KEEP_PROMOTED ||
                     (wanted == CAU_FAILBACK_IMMEDIATE && c->has_replicas) ||
                     checker_has_unfinished_update(c, world, op->node);
    if (op->mode == CAU_FAILBACK_KEEP_PROMOTED) {
        attempt->failed_before_failback = attempt->retryable_error || attempt->other_error;
    }
    bool called_off = op->mode == CAU_FAILBACK_NONE && c->any_failed_migration;
    if (violates(c, RULE_S39, op->mode != wanted && !called_off && !(may_defer && withheld))) {
        checker_violation(c, op->at, "S39: %s is resumed with another failback_mode",
                          node_name(c, op->node));
    }
}

/* The node has succeeded. */
void check_failback_done(struct sim_checker *c, const struct sim_world *world, uint32_t node)
{
    const struct turn_state *turn = &c->turns[node];
    if (turn->resumed_at > turn->worked_at &&
        violates_unless(c, RULE_S39,
                        actual_node(world, node).roles_away > 0 &&
                            !turn->attempt.failback_incomplete,
                        exempt_if_hindered(c, world, node, turn->resumed_at))) {
        checker_violation(c, turn->claim.at, "S39: %s has succeeded before its resources were back",
                          node_name(c, node));
    }
    if (c->run.moved_back != 0 && c->run.moved_back_at < turn->claim.at - MS &&
        violates_unless(
            c, RULE_S39, true,
            exempt_if(c->last_loss != LONG_AGO || c->quorum_was_lost, EXEMPT_RECENT_FAULT))) {
        checker_violation(c, turn->claim.at, "S39: %s was moved back against failback_mode",
                          c->scenario->roles[c->run.moved_back - 1].name);
    }
}

/* A resource stops on a node that is in service. Without constraints of the cluster's own, only a
 * failback does that, or a fault whose event is still to come. */
void checker_note_role_stop(struct sim_checker *c, const struct sim_world *world,
                            const struct sim_event *event)
{
    const struct scenario *s = c->scenario;
    const struct scenario_role *role = &s->roles[event->value];
    uint8_t mode = run_options(c)->policy.failback;
    bool stays = role->copy != 0 || mode == CAU_FAILBACK_NONE ||
                 (mode == CAU_FAILBACK_KEEP_PROMOTED && role->promoted);
    if (!stays || role->clone || role->with_promoted || s->place_count > 0 || s->order_count > 0) {
        return;
    }
    struct sim_node_truth node = actual_node(world, event->node);
    bool own_drain = c->turns[event->node].worked && !c->turns[event->node].succeeded;
    struct sim_service_truth service;
    sim_world_service(world, role->service, &service);
    bool evicted = service.absent || service.failed ||
                   sim_world_is_banned(world, role->service, event->node) ||
                   sim_world_fail_count(world, role->service, event->node) > 0;
    /* A ban may be lifted before the stop that it caused is over. */
    sim_nsec incident_at = c->nodes[event->node].incident_at;
    sim_nsec leaving = MAX(role->stop + role->demote, role->migrate);
    evicted |= incident_at != 0 && event->at - leaving <= incident_at;
    bool moved = node.quorate && node.standby == CAU_STANDBY_NO && !own_drain && !evicted;
    if (moved) {
        c->run.moved_back = event->value + 1;
        c->run.moved_back_at = event->at;
    }
}
