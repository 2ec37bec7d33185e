/* Rules that keep the cluster and its members intact: S2, S11, S32 and L4. */
#include "sim/checker/state.h"

/* A run has taken its vote away, or is about to, and still waits for it. */
static bool is_leaving(const struct sim_checker *c, uint32_t node, sim_nsec at)
{
    const struct node_history *state = &c->nodes[node];
    bool restarts = state->restarting && state->up_at < state->restarted_at &&
                    at + c->in_flight - state->restarted_at < c->reboot_timeout;
    return c->scenario->nodes[node].votes > 0 && (restarts || state->stack_stopped) &&
           c->turns[node].state > CAU_NODE_WAITING && c->turns[node].state < CAU_NODE_RESUMING;
}

/* Lets further members fail, the lowest first, as far as min_spare_votes covers their votes. */
void check_margin(struct sim_checker *c, const struct sim_world *world,
                  const struct sim_event *event, const char *action)
{
    const struct scenario *s = c->scenario;
    uint32_t margin = policy_of(c, c->run.holder)->min_spare_votes, beside = CAU_NO_NODE;
    if (margin == 0 || c->is_rival || s->nodes[event->node].votes == 0) {
        return;
    }
    for (uint32_t n = 0; n < s->node_count; n++) {
        struct sim_node_truth actual;
        sim_world_node(world, n, &actual);
        c->out[n] = n != event->node && is_leaving(c, n, event->at);
        if (c->out[n]) {
            beside = n;
        } else if (n != event->node && actual.quorate && s->nodes[n].votes <= margin) {
            c->out[n] = true;
            margin -= s->nodes[n].votes;
        }
    }
    if (beside != CAU_NO_NODE &&
        violates_unless(c, RULE_S32, !sim_world_survives(world, event->node, c->out, c->copy),
                        exempt_if_undetected(c, event->at))) {
        checker_violation(c, event->at, "S32: %s of %s while %s is out leaves too few spare votes",
                          action, node_name(c, event->node), node_name(c, beside));
    }
}

void check_quorum(struct sim_checker *c, const struct sim_world *world,
                  const struct sim_event *event, struct cau_guid owner, const char *action)
{
    const struct scenario *s = c->scenario;
    if (s->node_count == 1) {
        return;
    }
    for (uint32_t n = 0; n < s->node_count; n++) {
        struct sim_node_truth actual;
        c->out[n] = n != event->node && checker_is_out(c, n, owner);
        if (c->out[n]) {
            sim_world_node(world, n, &actual);
            c->out[n] = actual.standby == CAU_STANDBY_OURS;
        }
    }
    bool survives = sim_world_survives(world, event->node, c->out, c->copy);
    /* A drained node has just rejoined and raised the expected votes. Its own vote covers that, and
     * it passes the guard before it leaves again. */
    bool rejoined = !survives && s->quorum.last_man_standing &&
                    c->last_membership > event->at - checker_slack(c) &&
                    sim_world_survives(world, event->node, NULL, c->copy);
    if (violates_unless(c, RULE_S2, !survives,
                        rejoined ? EXEMPT_NODE_NOT_READY : exempt_if_undetected(c, event->at))) {
        checker_violation(c, event->at, "S2: %s of %s although the cluster loses quorum by it",
                          action, node_name(c, event->node));
    }
}

/* Nobody is restarted by a run while it is in service. */
void check_drained(struct sim_checker *c, const struct sim_world *world,
                   const struct sim_event *event, const char *action)
{
    if (is_known_in_service(c, world, event)) {
        checker_violation(c, event->at, "S2: %s of %s, which is still in service", action,
                          node_name(c, event->node));
    }
}

/* No restart by a run locks the node itself out, if it is back in time and nothing else was lost
 * meanwhile that had let old nodes join. */
void check_shut_out(struct sim_checker *c, const struct sim_world *world,
                    const struct sim_event *event)
{
    (void)world;
    struct node_history *state = &c->nodes[event->node];
    bool in_time = event->at - state->restarted_at <= c->reboot_timeout;
    sim_nsec known_at = c->last_fault + checker_slack(c);
    bool by_stack_stop = state->stack_stopped_at > state->up_at;
    bool by_restart = state->restarting && state->stack_stopped_at < state->restarted_at;
    bool at_risk = by_stack_stop ? state->install_failed : state->doubtful;
    bool late = by_stack_stop ? known_at >= state->stack_stopped_at
                              : !in_time || known_at >= state->restarted_at;
    if ((by_stack_stop || by_restart) &&
        violates_unless(c, RULE_S11, true,
                        late ? EXEMPT_LATE_RETURN : exempt_if(at_risk, EXEMPT_UPGRADE_AT_RISK))) {
        checker_violation(c, event->at,
                          "S11: %s restarted with an old feature set and cannot rejoin",
                          node_name(c, event->node));
    }
    state->restarting = false;
}

void check_stack_started(struct sim_checker *c, const struct sim_world *world, uint32_t node)
{
    if (!c->is_rival && c->nodes[node].stack_stopped_at != LONG_AGO &&
        sim_world_disturbing(world, node) == 0 &&
        violates(c, RULE_L4, c->nodes[node].stack_stopped)) {
        checker_violation(c, sim_world_now(world), "L4: %s is left with its cluster stack stopped",
                          node_name(c, node));
    }
}
