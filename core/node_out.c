/* Taking a node out and bringing it back: suspend, restart, resume [SPEC 5.4, 2.3, 3.4].
 *
 * Results of these operations are hints about when to look. That a node is drained, has restarted
 * or is back is concluded from views only. */
#include "core/service.h"
#include "core/state.h"

#include <assert.h>

static void pause_then_again(struct cau_core *core, struct cau_node *node, cau_msec delay)
{
    node->phase = CAU_PHASE_PAUSE;
    node->limit = core->now + delay;
}

static void wait_for_proof(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    node->phase = CAU_PHASE_PROOF;
    node->barrier_at = core->now;
    cau_emit_observe(core, ret);
}

static void sent(struct cau_core *core, struct cau_node *node, uint64_t op)
{
    node->op = op;
    node->phase = CAU_PHASE_SENT;
    node->barrier_at = core->now;
    node->limit = core->now + CAU_EFFECT_MS;
}

/* Sent, and views go on to show no effect: it was lost on its way. Sending it again is harmless.
 * While there is an effect, its result comes by its deadline. */
static bool never_arrived(const struct cau_core *core, struct cau_node *node, bool effect)
{
    if (core->now < node->limit) {
        return false;
    }
    if (effect || core->view_at < node->barrier_at + CAU_EFFECT_MS / 2) {
        node->limit = effect ? CAU_NEVER : core->now + CAU_EFFECT_MS;
        return false;
    }
    node->op = 0;
    node->phase = CAU_PHASE_READY;
    node->limit = CAU_NEVER;
    return true;
}

/* Suspends a node that is not out yet, once its storage is whole. */
void cau_out_take(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->suspended || node->was_standby) {
        cau_work_begin_pass(core, node, ret);
    } else if (core->degraded_count > 0) {
        cau_node_enter(core, node, CAU_NODE_WAITING_FOR_STORAGE, CAU_WHY_STORAGE_DEGRADED, ret);
    } else {
        cau_node_enter(core, node, CAU_NODE_SUSPENDING, CAU_WHY_NONE, ret);
    }
}

/* Storage repair is waited for, wherever in the cluster it is, and then the update goes on
 * [SPEC 1.3]. */
void cau_out_storage(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    node->limit = cau_msec_add(node->since, core->plan.policy.storage_repair_timeout_ms);
    if (cau_node_lost(core, node)) {
        cau_node_fail_attempt(core, node, CAU_WHY_NODE_LOST, ret);
    } else if (core->degraded_count == 0 || core->now >= node->limit) {
        cau_node_enter(core, node, CAU_NODE_SUSPENDING, CAU_WHY_NONE, ret);
    } else if (!cau_rest_too_late(core, node, ret)) {
        node->limit = cau_msec_min(node->limit, cau_rest_deadline(core, node));
    }
}

static void suspend_again(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                          struct cau_actions *ret)
{
    if (node->suspend_tries >= core->plan.policy.suspend_retries_per_node) {
        node->final = true; /* left, and counted as failed */
        cau_node_fail_attempt(core, node, why, ret);
        return;
    }
    node->suspend_tries++;
    cau_emit_status(core, ret, node, node->state, (uint8_t)why, true);
    pause_then_again(core, node, CAU_RETRY_MS);
}

/* What others have come to in this step comes first: it may be that no more are begun [SPEC 3.3].
 */
static bool lets_others_first(struct cau_core *core, struct cau_node *node)
{
    node->yields = !node->yields && core->dirty_head != CAU_NONE;
    if (node->yields) {
        cau_touch(core, node);
    }
    return node->yields;
}

static void suspend(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (lets_others_first(core, node) || cau_rest_too_late(core, node, ret)) {
        return;
    }
    if (!cau_node_barrier(core, node, cau_guard_suspend, CAU_INTENT_SUSPEND, ret)) {
        bool fixed = node->barrier == CAU_BARRIER_SHUT && node->why == CAU_WHY_ROLE_FIXED;
        if (fixed || cau_node_out_of_patience(core, node)) {
            node->final |= fixed;
            cau_node_fail_attempt(core, node, (enum cau_reason)node->why, ret);
        }
        return;
    }
    struct cau_action *action = cau_emit(core, ret, CAU_ACT_SUSPEND, cau_index(core, node),
                                         core->plan.policy.drain_limit_ms);
    action->mode = core->plan.policy.pause;
    sent(core, node, action->id);
    node->idle_since = CAU_NEVER;
    node->others_were_out = cau_service_others_out(core, node);
    if (!node->suspended) {
        node->begun_before = node->begun;
        node->suspended = true;
        node->suspended_at = core->now;
    }
    node->begun = true;
}

static bool is_drained(const struct cau_core *core, const struct cau_node *node)
{
    return core->view_at >= node->barrier_at && node->facts.standby == CAU_STANDBY_OURS &&
           core->idle && (node->facts.roles == 0 || core->plan.policy.pause == CAU_PAUSE_NO_DRAIN);
}

/* Another node's drain hides whether this one is over; it is waited for, but for no longer than a
 * drain may take. */
static cau_msec proof_limit(const struct cau_core *core, const struct cau_node *node)
{
    cau_msec most = core->idle ? 0 : core->plan.policy.drain_limit_ms;
    return cau_msec_add(node->barrier_at, cau_msec_max(most, CAU_PROOF_MS));
}

static void drained(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    node->op = 0; /* whatever became of the answer */
    node->phase = CAU_PHASE_PROOF;
    if (!cau_service_arrived(core, node, ret)) {
        return;
    }
    node->intent = CAU_INTENT_NONE;
    node->degraded_since = CAU_NEVER;
    if (node->first_suspended_at == CAU_NEVER) {
        node->first_suspended_at = node->suspended_at;
    }
    if (node->drain_unproven) {
        node->drain_unproven = false;
        cau_work_begin_scan(core, node, ret);
    } else if (cau_node_live(core, node)) {
        cau_node_enter(core, node, CAU_NODE_RESTARTING, CAU_WHY_NONE, ret);
    } else {
        cau_work_begin_pass(core, node, ret);
    }
}

void cau_out_suspend(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->suspended && cau_service_drain_fenced(core, node)) {
        cau_service_stop_run(core, CAU_WHY_DRAIN_FENCED, 0);
        cau_node_fail_attempt(core, node, CAU_WHY_DRAIN_FENCED, ret);
        return;
    }
    if (cau_node_lost(core, node)) {
        cau_node_fail_attempt(core, node, CAU_WHY_NODE_LOST, ret);
        return;
    }
    if (node->refused_since != CAU_NEVER && node->facts.standby == CAU_STANDBY_OURS) {
        node->refused_since = CAU_NEVER;
        cau_service_wait(core, node, CAU_WHY_NONE, 0, ret);
    }
    switch ((enum cau_phase)node->phase) {
    case CAU_PHASE_PAUSE:
        if (core->now < node->limit) {
            return;
        }
        node->phase = CAU_PHASE_READY;
        node->limit = CAU_NEVER;
        suspend(core, node, ret);
        return;
    case CAU_PHASE_READY:
        suspend(core, node, ret);
        return;
    case CAU_PHASE_SENT:
        if (is_drained(core, node)) {
            drained(core, node, ret);
        } else if (never_arrived(core, node, node->facts.standby == CAU_STANDBY_OURS)) {
            cau_touch(core, node);
            if (core->now - node->since >= core->plan.policy.drain_limit_ms) {
                suspend_again(core, node, CAU_WHY_SUSPEND_FAILED, ret);
            }
        }
        return;
    case CAU_PHASE_PROOF:
        node->limit = proof_limit(core, node);
        if (is_drained(core, node)) {
            drained(core, node, ret);
            return;
        }
        node->idle_since = CAU_NEVER;
        if (core->now >= node->limit) {
            suspend_again(core, node, CAU_WHY_SUSPEND_FAILED, ret);
        }
        return;
    }
}

/* This suspend changed nothing: the node is out only if an earlier one may have reached it. */
static void take_back(struct cau_node *node)
{
    if (node->suspended_at == node->barrier_at) {
        node->suspended = false;
        node->suspended_at = CAU_NEVER;
        node->begun = node->begun_before;
    }
}

/* Refused for degraded storage: no retry is used up, but a node has one time for it in all its
 * attempts, and is left when that is over [SPEC 1.3]. */
static void storage_refuses(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->degraded_since != CAU_NEVER) {
        node->degraded_ms += core->now - node->degraded_since;
    }
    node->degraded_since = core->now;
    cau_msec most = core->plan.policy.suspend_timeout_ms;
    if (node->degraded_ms >= most) {
        node->final = true;
        cau_node_fail_attempt(core, node, CAU_WHY_SUSPEND_TIMEOUT, ret);
        return;
    }
    cau_node_wait(core, node, CAU_WHY_STORAGE_DEGRADED, ret);
    node->blocked_since = CAU_NEVER;
    pause_then_again(core, node, cau_msec_min(CAU_SUSPEND_POLL_MS, most - node->degraded_ms));
}

static void suspend_result(struct cau_core *core, struct cau_node *node,
                           const struct cau_result *result, struct cau_actions *ret)
{
    switch ((enum cau_result_code)(node->stopped ? CAU_RC_UNKNOWN : result->code)) {
    case CAU_RC_OK:
    case CAU_RC_UNKNOWN: /* it may have happened: look */
        wait_for_proof(core, node, ret);
        break;
    case CAU_RC_DEGRADED:
        take_back(node);
        storage_refuses(core, node, ret);
        break;
    case CAU_RC_REFUSED:
        take_back(node);
        if (result->why == CAU_WHY_ROLE_FIXED ||
            cau_reason_has(result->why, CAU_REASON_DRAIN_REFUSED)) {
            cau_service_refused(core, node, result, ret);
        } else {
            suspend_again(core, node, CAU_WHY_SUSPEND_NOT_BEGUN, ret);
        }
        break;
    case CAU_RC_FAILED:
    case CAU_RC_NO_QUORUM:
    case CAU_RC_STALE:
    case CAU_RC_CANCELED:
    case CAU_RC_KINDS:
        suspend_again(core, node, CAU_WHY_SUSPEND_FAILED, ret);
        break;
    }
}

/* Refused for good, or for too long, just before the restart: the node goes back into service and
 * the restart is owed to the next run [SPEC 5.7]. Refused because it may come back with an old
 * feature set: a retry that installs what failed makes that good [SPEC 5.8]. */
static void leave_restart(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    uint32_t succeeded, failed;
    bool retryable;
    bool too_old = node->why == CAU_WHY_FEATURE_SET_DOOR;
    cau_count_rows(core, node, &succeeded, &failed, &retryable);
    node->restart_pending = true;
    node->final = !too_old || !retryable;
    cau_node_error(core, node, too_old ? CAU_WHY_FEATURE_SET_DOOR : CAU_WHY_RESTART_PENDING, ret);
    cau_node_wind_down(core, node, ret);
}

/* The command failed for certain, and a view younger than that news shows the node as it was: up,
 * on the same boot, nothing under way [SPEC 2.3]. */
static bool was_not_done(const struct cau_core *core, const struct cau_node *node)
{
    return node->phase == CAU_PHASE_PROOF && core->view_at >= node->barrier_at &&
           cau_is_there(node) && node->facts.boot_id != 0 &&
           node->facts.boot_id == node->boot_before && !node->facts.busy;
}

void cau_out_restart(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (!node->restart_given) {
        if (cau_node_lost(core, node) || cau_node_slipped(node)) {
            cau_node_fail_attempt(
                core, node, cau_node_slipped(node) ? CAU_WHY_SUSPEND_FAILED : CAU_WHY_NODE_LOST,
                ret);
            return;
        }
        if (cau_rest_too_late(core, node, ret)) {
            return;
        }
        if (!cau_node_barrier(core, node, cau_guard_restart, CAU_INTENT_RESTART, ret)) {
            if (cau_node_out_of_patience(core, node) ||
                (node->barrier == CAU_BARRIER_SHUT &&
                 cau_guard_is_permanent(core, node, (enum cau_reason)node->why))) {
                leave_restart(core, node, ret);
            }
            return;
        }
        struct cau_action *action = cau_emit(core, ret, CAU_ACT_RESTART, cau_index(core, node),
                                             core->plan.policy.reboot_timeout_ms);
        action->boot_id = node->facts.boot_id;
        action->mode = core->plan.policy.restart;
        node->op = action->id;
        node->boot_before = node->facts.boot_id;
        node->restart_given = node->touched = node->begun = true;
        node->restarted = false;
        node->boot = CAU_BOOT_UNKNOWN;
        node->soft = CAU_SOFT_UNKNOWN;
        node->phase = CAU_PHASE_SENT;
        node->restarts++;
        node->limit = cau_msec_add(core->now, core->plan.policy.reboot_timeout_ms);
        return;
    }
    const struct cau_node_facts *facts = &node->facts;
    if (facts->reachable && facts->boot_id != 0 && facts->boot_id != node->boot_before) {
        cau_msec limit = node->limit; /* start-up units count: one limit for both states */
        node->op = 0;
        cau_node_enter(core, node, CAU_NODE_VERIFYING, CAU_WHY_NONE, ret);
        node->limit = limit;
    } else if (was_not_done(core, node)) {
        node->restart_given = false;
        node->restarts--;
        cau_node_fail_attempt(core, node, (enum cau_reason)node->restart_cause, ret);
    } else if (core->now >= node->limit) {
        cau_down_overdue(core, node, ret);
    }
}

/* A result is a hint about when to look. Only what says for certain that nothing was done can end
 * the wait for a new boot early; STALE means that the lock is lost, and the lock will tell. */
static void restart_result(struct cau_core *core, struct cau_node *node,
                           const struct cau_result *result, struct cau_actions *ret)
{
    node->restart_cause = (uint8_t)cau_cause(result, CAU_WHY_RESTART_FAILED);
    node->boot = result->boot;
    node->soft = result->soft;
    switch ((enum cau_result_code)result->code) {
    case CAU_RC_FAILED:
    case CAU_RC_REFUSED:
    case CAU_RC_NO_QUORUM:
    case CAU_RC_DEGRADED:
    case CAU_RC_CANCELED:
        wait_for_proof(core, node, ret);
        break;
    case CAU_RC_OK:
    case CAU_RC_STALE:
    case CAU_RC_UNKNOWN:
    case CAU_RC_KINDS:
        break;
    }
}

/* It has booted anew: is it back? */
void cau_out_verify(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (!cau_is_up(node)) {
        if (core->now >= node->limit) {
            cau_down_overdue(core, node, ret);
        }
        return;
    }
    /* Without a standby of ours, only an intent shows a successor that the attempt goes on. */
    node->intent = node->suspended ? CAU_INTENT_NONE : CAU_INTENT_INSTALL;
    core->lock.tell = true;
    node->restart_given = false;
    node->restarted = true;
    node->restart_wanted = node->restart_required = false;
    node->unsure = node->inherited = false;
    node->renewed = false;
    node->restart_owed = false;
    node->boot_before = node->facts.boot_id;
    if (node->facts.kernel_failed) { /* the next node may not be so lucky [SPEC 5.10] */
        cau_node_error(core, node, CAU_WHY_KERNEL_FAILED, ret);
        cau_run_stop(core, CAU_WHY_KERNEL_FAILED);
    }
    if (cau_stopping(core)) {
        cau_work_confirm(core, node, ret);
    } else if (core->plan.policy.separate_reboots && node->plugin < core->plan.plugin_count) {
        cau_node_enter(core, node, CAU_NODE_INSTALLING, CAU_WHY_NONE, ret);
    } else {
        cau_work_begin_scan(core, node, ret);
    }
}

static void resume(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    struct cau_action *action = cau_emit(core, ret, CAU_ACT_RESUME, cau_index(core, node),
                                         core->plan.policy.resume_limit_ms);
    action->mode = core->plan.policy.failback;
    if (action->mode == CAU_FAILBACK_KEEP_PROMOTED) { /* a node that has failed gets no roles */
        action->mode = node->left ? CAU_FAILBACK_NONE : CAU_FAILBACK_LATER;
        node->failback_due = node->facts.roles_away > 0 || node->facts.standby != CAU_STANDBY_OURS;
    }
    /* A view from before the effect of a recalled suspend must not pass for the proof. */
    node->unheard = node->stopped && node->facts.standby != CAU_STANDBY_OURS;
    sent(core, node, action->id);
}

static bool is_back(const struct cau_core *core, const struct cau_node *node)
{
    return core->view_at >= node->barrier_at && node->facts.standby != CAU_STANDBY_OURS;
}

void cau_out_account(struct cau_core *core, struct cau_node *node)
{
    if (node->suspended_at != CAU_NEVER) {
        node->suspended_ms += core->now - node->suspended_at;
    }
    node->suspended_at = CAU_NEVER;
    node->suspended = false;
    node->left = false;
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

static void advance_resume(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    const struct cau_policy *policy = &core->plan.policy;
    cau_msec end = cau_msec_add(node->since, policy->resume_limit_ms);
    bool due = core->now >= node->limit;
    bool waits_for_roles = policy->failback == CAU_FAILBACK_IMMEDIATE;
    switch ((enum cau_phase)node->phase) {
    case CAU_PHASE_SENT:
        node->unheard &= node->facts.standby != CAU_STANDBY_OURS;
        if (!node->unheard && is_back(core, node) &&
            (node->facts.roles_away == 0 || policy->failback == CAU_FAILBACK_KEEP_PROMOTED)) {
            cau_return_begin(core, node, ret);
        } else if (core->left_at > node->barrier_at && node->facts.standby == CAU_STANDBY_OURS) {
            node->op = 0; /* it may have been on its way through the member that has left */
            node->phase = CAU_PHASE_READY;
            advance_resume(core, node, ret);
        } else if (never_arrived(core, node,
                                 !cau_is_there(node) || node->facts.standby != CAU_STANDBY_OURS)) {
            advance_resume(core, node, ret);
        }
        return;
    case CAU_PHASE_PAUSE:
        if (!due) {
            return;
        }
        node->phase = CAU_PHASE_READY;
        advance_resume(core, node, ret);
        return;
    case CAU_PHASE_READY:
        node->limit = !cau_is_there(node) ? CAU_NEVER
                      : node->facts.busy  ? busy_limit(core, node)
                                          : end;
        if (core->now >= node->limit) {
            resume_failed(core, node, ret);
        } else if (!cau_is_there(node)) {
            cau_node_tell(core, node, cau_guard_fault(node), ret);
        } else if (node->facts.busy) {
            cau_node_tell(core, node, CAU_WHY_NODE_BUSY, ret);
        } else if (cau_lock_held(core)) {
            cau_node_tell(core, node, CAU_WHY_NONE, ret);
            resume(core, node, ret);
        }
        return;
    case CAU_PHASE_PROOF:
        /* A cluster at rest moves no role back any more. */
        node->limit = node->barrier_at + CAU_PROOF_MS;
        if (!core->idle || !is_back(core, node)) {
            node->limit = cau_msec_max(end, node->limit);
        }
        due = core->now >= node->limit;
        if (!is_back(core, node)) {
            if (due) {
                resume_failed(core, node, ret);
            } else if (node->unheard && core->view_at >= node->barrier_at) {
                node->unheard = false;
                pause_then_again(core, node, CAU_RETRY_MS);
            }
        } else if (!waits_for_roles || node->facts.roles_away == 0 || due) {
            if (waits_for_roles && node->facts.roles_away > 0) {
                cau_emit_status(core, ret, node, node->state, CAU_WHY_FAILBACK_INCOMPLETE, true);
            }
            cau_return_begin(core, node, ret);
        }
        return;
    }
}

void cau_out_resume(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (cau_down_now(core, node)) { /* it is resumed when it is back */
        cau_node_error(core, node, CAU_WHY_NODE_LOST, ret);
        cau_node_wind_down(core, node, ret);
        return;
    }
    if (node->error == CAU_WHY_NONE && !node->stopped && cau_node_lost(core, node)) {
        cau_node_error(core, node, CAU_WHY_NODE_LOST, ret); /* it has booted by itself */
    }
    if (node->returned) {
        cau_return_advance(core, node, ret);
    } else {
        advance_resume(core, node, ret);
    }
}

/* Could a further resume of a failed node that is still suspended succeed? */
bool cau_out_hopeful(const struct cau_core *core, const struct cau_node *node)
{
    bool may_be = !cau_is_there(node) ? core->now < cau_down_limit(core, node)
                  : node->facts.busy  ? core->now < busy_limit(core, node)
                                      : node->op != 0 || node->left_tries <= CAU_LEFT_TRIES;
    return cau_lock_held(core) && may_be;
}

/* A failed node that we suspended is resumed when it is reachable and clean and nothing is under
 * way there, else told [SPEC 3.4]. */
void cau_out_leftover(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->owed && !node->left) { /* taken over with its result */
        if (cau_lock_held(core) || core->lock.step == CAU_LOCKS_LOST) {
            cau_node_emit_deferred(core, node, ret);
        }
        return;
    }
    if (!node->left || !node->owed || (node->op != 0 && cau_is_there(node))) {
        return;
    }
    if (node->left_tries > 0 && is_back(core, node)) {
        cau_out_account(core, node);
        cau_node_emit_deferred(core, node, ret);
    } else if (!cau_lock_held(core)) {
        if (core->lock.step == CAU_LOCKS_LOST) {
            cau_node_emit_deferred(core, node, ret);
        }
    } else if (!cau_is_there(node) || node->facts.busy) {
        cau_msec end = cau_is_there(node) ? busy_limit(core, node) : cau_down_limit(core, node);
        node->limit = end;
        node->phase = CAU_PHASE_READY;
    } else if (node->phase == CAU_PHASE_PAUSE && core->now < node->limit) {
        return; /* it was refused a moment ago */
    } else if (core->view_at >= node->barrier_at) {
        if (node->left_tries < CAU_LEFT_TRIES) {
            node->left_tries++;
            resume(core, node, ret);
            node->limit = CAU_NEVER; /* its result comes by its deadline */
        } else {
            node->left_tries = CAU_LEFT_TRIES + 1;
        }
    }
}

void cau_out_result(struct cau_core *core, struct cau_node *node, const struct cau_result *result,
                    struct cau_actions *ret)
{
    if (cau_final(node->state)) {
        node->barrier_at = core->now;
        if (result->code != CAU_RC_OK) {
            pause_then_again(core, node, CAU_RETRY_MS);
        }
        cau_emit_observe(core, ret);
    } else if (node->state == CAU_NODE_SUSPENDING) {
        suspend_result(core, node, result, ret);
    } else if (node->returned) {
        cau_return_result(core, node, ret);
    } else if (node->state == CAU_NODE_RESUMING) {
        node->unheard = result->code != CAU_RC_OK; /* it may have happened: look */
        wait_for_proof(core, node, ret);
    } else if (node->state == CAU_NODE_RESTARTING) {
        restart_result(core, node, result, ret);
    }
}
