/* Pacemaker's controller carries out one transition at a time.
 *
 * Whatever changes the CIB aborts the transition: a change of membership, a failed operation, a new
 * promotion score, and every write of a run. The actions in progress go on, but no other begins
 * until the last of them has ended (pcmk__execute_graph). Only then does the scheduler plan the
 * next transition. So one slow action delays the recovery of unrelated services.
 *
 * Between the loss of a member and its detection, Corosync delivers no message. So a transition
 * does not get past the actions that were in progress at the loss.
 *
 * Fencing is an action like any other. Stops and demotions go on beside it, but starts, promotions
 * and live migrations wait for all fencing, on every node (order_start_vs_fencing).
 *
 * The DC is assumed to survive, which is the worse case: a new one does not wait for the actions
 * of the old one. Likewise, a replica's agent is assumed to withdraw its score at the beginning of
 * a stop, as pgsql and mysql do. */
#include "sim/world/truth.h"

/* The actions of a lost node count as failed, and are not waited for. */
static bool has_action_on_member(const struct sim_world *w)
{
    for (uint32_t i = 0; w->acting > 0 && i < w->scenario->node_count; i++) {
        if (nodes(w)[i].acting > 0 && sim_part(w, i) == w->strongest) {
            return true;
        }
    }
    return false;
}

void sim_transition_advance(struct sim_world *w)
{
    bool must_fence = w->fencing[FENCE_WAITING] > 0;

    if (w->stalled || w->fencing[FENCE_RUNNING] > 0 ||
        (must_fence ? has_action_on_member(w) : w->acting > 0)) {
        w->aborted |= must_fence;
        return;
    }
    w->aborted = false;
    if (must_fence) {
        sim_fencing_begin(w);
    }
}

void sim_transition_occupy(struct sim_world *w, uint32_t node, sim_nsec takes)
{
    struct node *n = &nodes(w)[node];

    if (takes == 0 || n->timer_stopped != NONE) {
        return;
    }
    n->timer_stopped = sim_timer_put(w, sim_later(w->now, takes), TIMER_STOPPED, node, node, 0);
    n->acting++;
    w->acting++;
    sim_transition_abort(w);
}

void sim_transition_release(struct sim_world *w, uint32_t node)
{
    nodes(w)[node].timer_stopped = NONE;
    nodes(w)[node].acting--;
    w->acting--;
    w->roles_dirty = true;
}
