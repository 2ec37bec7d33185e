/* Takeover: how a successor continues a run [SPEC 4.7].
 *
 * Two ways lead here: a replayed journal on the same host, and the progress record that was written
 * together with the lock. Both end alike: whatever was in flight is unknown; observe; decide. So
 * that both decide the same, the first forgets what the second cannot know (scans, timers,
 * operations). */
#include "core/run/run.h"

#include <string.h>

/* Died in the report or the unlocking, at the end or for a rest: all is decided, only these two are
 * done again. */
static bool repeat_report_or_unlock(struct cau_core *core, struct cau_actions *ret)
{
    core->lock.op = 0;
    cau_bans_forget(core);
    core->level_op = 0;
    core->level_barrier = CAU_BARRIER_SHUT;
    core->level_tries = 0;
    if (core->report_op != 0) {
        cau_run_save_report(core, ret);
    } else if (core->lock.step == CAU_LOCKS_RELEASING) {
        core->lock.since = core->now;
        core->lock.at = core->now;
    }
    return core->state >= CAU_RUN_REPORTING || core->state == CAU_RUN_RESTING;
}

/* The same after a replay on the same host, or a rest: forget what was in flight, as if progress
 * had been read. */
void cau_forget_in_flight(struct cau_core *core, struct cau_actions *ret)
{
    if (core->state == CAU_RUN_NEW || repeat_report_or_unlock(core, ret)) {
        return;
    }
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        struct cau_node *node = cau_node_at(core, i);
        bool out = cau_node_may_be_out(node);
        node->attempts -= node->epoch.in_turn && !out && node->attempts > 0;
        node->epoch = CAU_NEW_EPOCH;
        node->step = CAU_NEW_STEP;
        node->attempt.drains_first = node->attempt.gates_passed = false;
        node->attempt.plugins_failed = node->attempt.plugins_broken = 0;
        cau_set_timer(core, node, CAU_NEVER);
        if (cau_final(node->state)) {
            continue;
        }
        node->state = CAU_NODE_WAITING;
        if (out) {
            cau_activate(core, node);
        } else {
            cau_deactivate(core, node);
        }
    }
    if (core->state == CAU_RUN_PREFLIGHT) {
        core->phase_limit = core->now + CAU_PREFLIGHT_MS;
        core->observer_count = 0; /* the old view says nothing about now */
    }
    cau_recount_all(core);
    core->turn_count = 0;
    core->doubt_count = 0;
    core->closing = CAU_CLOSING_NOT_BEGUN;
    core->closing_why = CAU_WHY_NONE;
    core->failover_since = CAU_NEVER;
    core->scan_count = 0;
    core->order_next = 0;
    core->lock.wanted = false;
    cau_emit_observe(core, ret);
    if (core->state >= CAU_RUN_LOCKING) {
        core->after_replay = true;
        core->state = CAU_RUN_LOCKING;
        core->phase_limit = CAU_NEVER;
        cau_lock_begin(core, ret);
    }
}

/* Did the node go down while no coordinator could see it? One that already has a result for being
 * down, or that may be in our restart, is not news. */
static bool went_down_unseen(const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    bool expected_up = cau_final(node->state)
                           ? node->status == CAU_STATUS_SUCCEEDED
                           : node->intent != CAU_INTENT_RESTART && !cau_restart_ordered(node);
    bool booted =
        facts->boot_id != 0 && node->boot_before != 0 && facts->boot_id != node->boot_before;
    return expected_up && node->left_at == 0 && !node->stored.loss_shared && !facts->shut_down &&
           (cau_facts_show_down(facts) || booted);
}

/* Makes states of what was taken in, once a whole settled view is there: node by node, as the
 * step's buffer allows. */
void cau_recover(struct cau_core *core)
{
    core->recover_at = CAU_NEVER;
    core->recovered = true;
    cau_make_order(core);
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        struct cau_node *node = cau_node_at(core, i);
        node->epoch.to_recover = !cau_final(node->state) && cau_node_may_be_out(node);
        if (cau_was_worked_on(node)) {
            cau_canary_enlist(core, node); /* an older record, or another policy, names none */
            cau_recount(core, node);
        }
        if (went_down_unseen(node)) {
            cau_node_went_down(core, node);
            cau_recount(core, node);
        }
        if (node->epoch.to_recover || cau_final(node->state) ||
            node->stored.watch != CAU_WATCH_OFF) {
            cau_touch(core, node);
        }
    }
}
