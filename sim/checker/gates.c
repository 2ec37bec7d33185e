/* Rules about gates, scripts, the soak and canaries: S23 to S25. */
#include "sim/checker/state.h"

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
    sim_nsec since = turn->worked ? turn->worked_at : c->run.began_at;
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
void check_none_skipped(struct sim_checker *c, sim_nsec at)
{
    const struct claim *claim = &c->run.skipped_in;
    bool known = claim->coordinator == c->run.holder ||
                 claim->at < c->coordinators[claim->coordinator].written_at - c->in_flight;
    const struct cau_policy *policy = policy_of(c, c->run.holder);
    bool skipped = c->run.skipped != NULL;
    bool applies =
        c->run.worked > 0 && (policy->gates || policy->post_script || policy->soak_ms > 0);
    if ((applies || skipped) &&
        violates_unless(c, RULE_S24, skipped,
                        exempt_if(skipped && !known, EXEMPT_UNSAVED_PROGRESS))) {
        checker_violation(c, at, "S24: the run goes on although %s has succeeded without its %s",
                          node_name(c, c->run.skipped_node), c->run.skipped);
        c->run.skipped = NULL;
    }
}

void checker_note_skipped_step(struct sim_checker *c, const struct sim_world *world, uint32_t node)
{
    const struct turn_state *turn = &c->turns[node];
    const struct cau_policy *policy = policy_of(c, turn->claim.coordinator);
    const char *skipped = NULL;
    if (!turn->worked) {
        return;
    }
    if (policy->gates && !has_passed(world, node, SIM_GATE_AFTER, turn->worked_at)) {
        skipped = "gates";
    } else if (policy->post_script && turn->post_script_at < turn->worked_at) {
        skipped = "post script";
    } else if (turn->resumed_at >= turn->worked_at &&
               (turn->claim.at - turn->resumed_at) / MS + 1 < policy->soak_ms) {
        skipped = "soak";
    }
    if (skipped != NULL) {
        c->run.skipped = skipped;
        c->run.skipped_node = node;
        c->run.skipped_in = turn->claim;
    }
}

void check_skipped_at_end(struct sim_checker *c, const struct sim_outcome *outcome)
{
    const struct sim_outcome_coordinator *last = &outcome->coordinators[c->run.holder];
    if (last->ended && last->status.status == CAU_STATUS_SUCCEEDED) {
        check_none_skipped(c, outcome->end);
    }
}

/* A node is about to be worked on for the first time. */
void check_canaries(struct sim_checker *c, const struct sim_event *event)
{
    const struct cau_policy *policy = policy_of(c, event->coordinator);
    const char *name = node_name(c, event->node);
    sim_nsec back_at = LONG_AGO;
    c->turns[event->node].canary = c->run.worked < policy->canary;
    if (policy->canary == 0 || c->run.worked < policy->canary || c->run.canaries_passed) {
        return;
    }
    c->run.canaries_passed = true;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        const struct turn_state *turn = &c->turns[n];
        /* A result that is made in a journal's replay is not seen here. */
        bool unseen = turn->state == CAU_NODE_STATES && turn->claim.status == CAU_STATUS_NONE;
        if (turn->canary && violates_unless(c, RULE_S25, !turn->succeeded,
                                            exempt_if(unseen, EXEMPT_JOURNAL_REPLAY))) {
            checker_violation(c, event->at,
                              "S25: work on %s begins before the canary %s has succeeded", name,
                              node_name(c, n));
        }
        back_at = turn->canary && turn->worked_at > back_at ? turn->worked_at : back_at;
    }
    if (violates(c, RULE_S25, (event->sent_at - back_at) / MS + 1 < policy->canary_soak_ms)) {
        checker_violation(c, event->at, "S25: work on %s begins before canary_soak is over", name);
    }
}
