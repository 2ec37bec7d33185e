/* Resuming: ends a node's standby, also after it has failed. service_return.c continues once a view
 * shows it in service [SPEC 3.4, 5.4]. */
#include "core/node/node.h"

static void resume(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    struct cau_action *action = cau_emit(core, ret, CAU_ACT_RESUME, cau_index(core, node),
                                         core->plan.policy.resume_limit_ms);
    action->mode = core->plan.policy.failback;
    /* Otherwise a service stays banned from the node whatever was installed [SPEC 10.3]. */
    action->clear_failures = (node->local.on_trial || core->plan.policy.rollback) &&
                             node->facts.standby == CAU_STANDBY_OURS &&
                             !node->epoch.failure_reported && cau_node_was_updated(core, node);
    bool only_clears = cau_trial_owes_cleanup(core, node);
    action->clear_failures |= only_clears;
    if (cau_migration_forbids_failback(core)) {
        action->mode = CAU_FAILBACK_NONE;
    } else if (cau_failback_is_deferred(core, node)) { /* a node that has failed gets no roles */
        action->mode = cau_is_left_suspended(node) ? CAU_FAILBACK_NONE : CAU_FAILBACK_LATER;
        node->step.failback_due =
            node->facts.roles_away > 0 || node->facts.standby != CAU_STANDBY_OURS;
    } else if (node->stored.unfinished) {
        action->mode = CAU_FAILBACK_NONE;
    }
    /* A view from before the effect of a recalled suspend, or of a cleanup, must not pass for the
     * proof. */
    node->step.resume_unknown =
        (node->stored.stopped || only_clears) && node->facts.standby != CAU_STANDBY_OURS;
    cau_op_sent(core, node, action->id);
}

/* A former primary may be overwritten when it rejoins, so a person must save it [SPEC 9.25]. */
static bool must_stay_out(const struct cau_node *node)
{
    return cau_facts_show_last_writes(&node->facts) && node->facts.standby == CAU_STANDBY_OURS;
}

/* No standby ends before the node's copies have the bans that they need, and the primary that has
 * replaced one of them has its proof [SPEC 9.24, 9.25]. */
static bool awaits_copies(const struct cau_node *node)
{
    return must_stay_out(node) || ((node->facts.ban_due != 0 || node->facts.awaits_proof != 0) &&
                                   node->facts.standby == CAU_STANDBY_OURS);
}

static bool is_back(const struct cau_core *core, const struct cau_node *node)
{
    return core->view_at >= node->barrier_at && node->facts.standby != CAU_STANDBY_OURS;
}

/* Nobody is put back into service under an installer, whoever began it; but that is not waited for
 * for ever. */
static cau_msec busy_limit(const struct cau_core *core, const struct cau_node *node)
{
    return cau_msec_add(node->since, core->plan.policy.install_limit_ms);
}

static void resume_failed(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    cau_node_error(core, node, core->quorate ? CAU_WHY_RESUME_FAILED : CAU_WHY_QUORUM_LOST, ret);
    cau_node_end_attempt(core, node, ret);
}

/* Is the result of a resume missing although node and cluster have had time for it? [SPEC 3.7] */
static bool resume_is_overdue(const struct cau_core *core, const struct cau_node *node)
{
    return core->view_at >= node->barrier_at + CAU_EFFECT_MS && core->idle && cau_is_up(node);
}

static void advance_resume(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    const struct cau_policy *policy = &core->plan.policy;
    cau_msec end = cau_msec_add(node->since, policy->resume_limit_ms);
    bool due = core->now >= node->step.limit;
    bool deferred = cau_failback_is_deferred(core, node);
    bool waits_for_roles = policy->failback == CAU_FAILBACK_IMMEDIATE && !deferred;
    switch ((enum cau_phase)node->step.phase) {
    case CAU_PHASE_SENT:
        node->step.resume_unknown &= node->facts.standby != CAU_STANDBY_OURS;
        if (!node->step.resume_unknown && is_back(core, node) &&
            (node->facts.roles_away == 0 || (deferred && !cau_migration_forbids_failback(core)))) {
            cau_return_begin(core, node, ret);
        } else if ((core->left_at > node->barrier_at || resume_is_overdue(core, node)) &&
                   node->facts.standby == CAU_STANDBY_OURS) {
            node->epoch.op = 0; /* it was lost, perhaps with a member that has left */
            node->step.phase = CAU_PHASE_READY;
            advance_resume(core, node, ret);
        } else if (cau_op_was_lost(core, node,
                                   !cau_is_there(node) ||
                                       node->facts.standby != CAU_STANDBY_OURS)) {
            advance_resume(core, node, ret);
        }
        return;
    case CAU_PHASE_PAUSE:
        if (!due) {
            return;
        }
        node->step.phase = CAU_PHASE_READY;
        advance_resume(core, node, ret);
        return;
    case CAU_PHASE_READY:
        node->step.limit = !cau_is_there(node) ? CAU_NEVER
                           : node->facts.busy  ? busy_limit(core, node)
                                               : end;
        if (must_stay_out(node)) {
            node->service = node->facts.unproven_change;
            cau_node_error(core, node, CAU_WHY_LAGGING_PROMOTED, ret);
            cau_node_end_attempt(core, node, ret);
        } else if (core->now >= node->step.limit || (awaits_copies(node) && core->bans.refused)) {
            resume_failed(core, node, ret);
        } else if (!cau_is_there(node)) {
            cau_node_set_reason(core, node, cau_guard_fault(node), ret);
        } else if (node->facts.busy) {
            cau_node_set_reason(core, node, CAU_WHY_NODE_BUSY, ret);
        } else if (cau_lock_held(core) && !awaits_copies(node)) {
            cau_node_set_reason(core, node, CAU_WHY_NONE, ret);
            resume(core, node, ret);
        }
        return;
    case CAU_PHASE_PROOF:
        /* A cluster at rest moves no role back any more. */
        node->step.limit = node->barrier_at + CAU_PROOF_MS;
        if (!core->idle || !is_back(core, node)) {
            node->step.limit = cau_msec_max(end, node->step.limit);
        }
        due = core->now >= node->step.limit;
        if (!is_back(core, node)) {
            if (due) {
                resume_failed(core, node, ret);
            } else if (node->step.resume_unknown && core->view_at >= node->barrier_at) {
                node->step.resume_unknown = false;
                cau_op_retry_after(core, node, CAU_RETRY_MS);
            }
        } else if (!waits_for_roles || node->facts.roles_away == 0 || due) {
            cau_return_begin(core, node, ret);
        }
        return;
    }
}

void cau_resume_advance(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (cau_node_is_down(core, node)) { /* it is resumed when it is back */
        cau_node_error(core, node, CAU_WHY_NODE_LOST, ret);
        cau_node_wind_down(core, node, ret);
        return;
    }
    if (node->error == CAU_WHY_NONE && !node->stored.stopped && cau_node_lost(core, node)) {
        cau_node_error(core, node, CAU_WHY_NODE_LOST, ret); /* it has booted by itself */
    }
    if (node->step.returned) {
        cau_return_advance(core, node, ret);
    } else {
        advance_resume(core, node, ret);
    }
}

/* Could a further resume of a failed node that is still suspended succeed? */
bool cau_resume_may_succeed(const struct cau_core *core, const struct cau_node *node)
{
    bool may_be = !cau_is_there(node) ? core->now < cau_down_limit(core, node)
                  : node->facts.busy
                      ? core->now < busy_limit(core, node)
                      : node->epoch.op != 0 || node->epoch.resume_tries <= CAU_LEFT_TRIES;
    /* No ban is written under an unsettled view, which usually lasts only for a moment. */
    cau_msec since = cau_msec_max(node->since, core->own_start);
    bool stays_unsettled =
        !core->settled && core->now >= cau_msec_add(since, core->plan.policy.resume_limit_ms);
    bool lacks_ban =
        awaits_copies(node) && (core->bans.refused || !core->quorate || stays_unsettled);
    return cau_lock_held(core) && may_be && !lacks_ban && !must_stay_out(node);
}

/* A failed node that we suspended is resumed when it is reachable and clean and nothing is under
 * way there, else told [SPEC 3.4]. */
void cau_resume_failed_node(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->local.result_owed && !cau_is_left_suspended(node)) { /* taken over with its result */
        if (cau_lock_held(core) || core->lock.step == CAU_LOCKS_LOST) {
            cau_node_emit_deferred(core, node, ret);
        }
        return;
    }
    if (node->epoch.op != 0 && resume_is_overdue(core, node)) {
        node->epoch.op = 0;
    }
    if (!cau_is_left_suspended(node) || !node->local.result_owed ||
        (node->epoch.op != 0 && cau_is_there(node))) {
        return;
    }
    if (node->epoch.resume_tries > 0 && is_back(core, node)) {
        cau_node_mark_resumed(core, node);
        cau_node_emit_deferred(core, node, ret);
    } else if (!cau_lock_held(core)) {
        if (core->lock.step == CAU_LOCKS_LOST) {
            cau_node_emit_deferred(core, node, ret);
        }
    } else if (!cau_is_there(node) || node->facts.busy) {
        cau_msec end = cau_is_there(node) ? busy_limit(core, node) : cau_down_limit(core, node);
        node->step.limit = end;
        node->step.phase = CAU_PHASE_READY;
    } else if (node->step.phase == CAU_PHASE_PAUSE && core->now < node->step.limit) {
        return; /* it was refused a moment ago */
    } else if (core->view_at >= node->barrier_at && !awaits_copies(node)) {
        if (node->epoch.resume_tries < CAU_LEFT_TRIES) {
            node->epoch.resume_tries++;
            resume(core, node, ret);
            node->step.limit = CAU_NEVER; /* its result comes by its deadline */
        } else {
            node->epoch.resume_tries = CAU_LEFT_TRIES + 1;
        }
    }
}
