/* How an attempt ends, and how a node: its result, once [SPEC 3.1, 3.6, 8.3]. */
#include "core/node/node.h"

/* Is the node back in service, with roles that no failback has returned? [SPEC 9.6] */
static bool lacks_roles(const struct cau_core *core, const struct cau_node *node)
{
    return core->plan.policy.failback != CAU_FAILBACK_NONE && node->facts.roles_away > 0 &&
           node->suspended_ms > 0 && !cau_is_suspended(node);
}

static void leave_turn(struct cau_core *core, struct cau_node *node)
{
    if (node->epoch.in_turn) {
        cau_storage_restart_waits(core, node);
        node->epoch.in_turn = false;
        core->turn_count--;
    }
    if (!cau_is_suspended(node) && !node->epoch.dropped) {
        node->intent = CAU_INTENT_NONE;
        cau_deactivate(core, node);
    }
}

static enum cau_status classify(const struct cau_core *core, const struct cau_node *node)
{
    uint32_t succeeded, failed;
    bool retryable;
    cau_count_rows(core, node, &succeeded, &failed, &retryable);
    if (node->stored.stopped) {
        return CAU_STATUS_FAILED;
    }
    if (node->error == CAU_WHY_OLD_KERNEL) {
        return CAU_STATUS_PARTIALLY_FAILED; /* the kernel is installed, if only by an earlier run */
    }
    if (node->error == CAU_WHY_NONE && failed == 0 && !cau_restart_postponed(node)) {
        return CAU_STATUS_SUCCEEDED;
    }
    return succeeded > 0 ? CAU_STATUS_PARTIALLY_FAILED : CAU_STATUS_FAILED;
}

/* It cannot begin, or not again: judged by what was done before, the first cause told. */
void cau_node_give_up(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                      struct cau_actions *ret)
{
    if (node->error == CAU_WHY_NONE) {
        node->attempt.error_service = cau_service_of(core, node, (uint8_t)why);
        node->error = (uint8_t)why;
    }
    cau_node_finish(core, node, classify(core, node), (enum cau_reason)node->error, ret);
}

/* The run never acts again under that epoch: no resume either, the report says so [SPEC 4.6]. */
void cau_node_abandon(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->state == CAU_NODE_INSTALLING && core->stop_why == CAU_WHY_LOCK_LOST) {
        node->epoch.op = 0; /* not ours to cancel any more */
    }
    cau_node_finish(core, node, cau_was_worked_on(node) ? CAU_STATUS_FAILED : CAU_STATUS_CANCELED,
                    (enum cau_reason)core->stop_why, ret);
}

/* Back to waiting, behind the others that can begin. */
void cau_node_requeue(struct cau_core *core, struct cau_node *node, uint8_t why,
                      struct cau_actions *ret)
{
    leave_turn(core, node);
    cau_node_enter(core, node, CAU_NODE_WAITING, why, ret);
}

/* Is the node changed, back in service, and not yet through its checks? [SPEC 11.3] */
static bool can_be_checked(const struct cau_core *core, const struct cau_node *node)
{
    return node->stored.unchecked && cau_is_there(node) && !cau_is_suspended(node) &&
           !node->attempt.check_skipped && cau_node_was_updated(core, node);
}

/* Moves the node to PostGate if gates, the canary soak or its trial are due. Returns whether it
 * did. */
static bool enter_post_gate(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    bool tried = node->local.on_trial && !core->plan.policy.retry_suspects;
    bool failed = node->error != CAU_WHY_NONE;
    if (!(cau_was_worked_on(node) || tried) || cau_stopping(core) ||
        node->state == CAU_NODE_POST_GATE) {
        return false;
    }
    /* What a failed attempt did install goes on to other nodes, so it needs the gates too. */
    bool gates_closed = node->error == CAU_WHY_GATE_TIMEOUT;
    if (failed && !(core->plan.policy.gates && !gates_closed && can_be_checked(core, node) &&
                    !cau_node_lost(core, node) && node->epoch.in_turn)) {
        return false;
    }
    node->attempt.watched = !failed && cau_was_worked_on(node) && cau_canary_is_last(core, node);
    bool in_doubt = cau_services_in_doubt(node); /* it waits there [SPEC 11.1] */
    if (!node->attempt.watched && !core->plan.policy.gates && !tried && !in_doubt) {
        return false;
    }
    node->stored.unchecked |= node->attempt.watched; /* until the look at the canaries is over */
    cau_node_enter(core, node, CAU_NODE_POST_GATE,
                   node->attempt.watched ? CAU_WHY_CANARY : CAU_WHY_NONE, ret);
    return true;
}

/* Records that the node has had all its checks, if this attempt made them. */
static void record_checks(const struct cau_core *core, struct cau_node *node)
{
    const struct cau_policy *policy = &core->plan.policy;
    bool script_due = policy->post_script && node->stored.pre_done;
    bool gates_due = policy->gates && !node->attempt.gates_passed;
    if (!script_due && !gates_due && !node->attempt.check_skipped && !cau_is_suspended(node) &&
        !node->epoch.dropped && !cau_services_in_doubt(node)) {
        node->stored.unchecked = false;
    }
    node->stored.passed = node->error == CAU_WHY_NONE && !node->stored.unchecked;
}

bool cau_node_runs_old_kernel(const struct cau_core *core, const struct cau_node *node)
{
    return node->facts.old_kernel && !core->plan.policy.rollback;
}

/* Gives an error to a node whose steps went well, but whose result is not known to be good. */
static void judge_result(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    bool complete = !node->stored.stopped && !cau_restart_postponed(node);
    cau_trial_judge(core, node, ret); /* first, since a failed trial leaves the gates out */
    if (node->error == CAU_WHY_NONE && complete && node->stored.unchecked &&
        cau_node_was_updated(core, node)) {
        node->error = CAU_WHY_UNCHECKED;
    }
    if (classify(core, node) == CAU_STATUS_SUCCEEDED && cau_node_runs_old_kernel(core, node)) {
        node->error = CAU_WHY_OLD_KERNEL;
    }
}

/* Has the attempt failed in a way that another can repair, and is another allowed? [SPEC 3.1] */
static bool may_retry(const struct cau_core *core, const struct cau_node *node)
{
    uint32_t succeeded, failed;
    bool retryable;
    cau_count_rows(core, node, &succeeded, &failed, &retryable);
    retryable |= node->error != CAU_WHY_NONE && node->error != CAU_WHY_UPDATE_RETURNED;
    return retryable && node->attempts <= core->plan.policy.max_retries_per_node &&
           !node->stored.no_retry && !cau_stopping(core);
}

bool cau_node_will_retry(const struct cau_core *core, const struct cau_node *node)
{
    return core->plan.mode == CAU_MODE_RUN &&
           (may_retry(core, node) || cau_node_was_postponed(node)) &&
           cau_window_next_turn(core, node) < cau_begin_until(core);
}

/* May updates that were withheld from the node be released in this run? Those that were only kept
 * apart from a try are no suspects, so the node cannot succeed without that turn [SPEC 10.8]. */
static bool needs_further_turn(const struct cau_core *core, const struct cau_node *node)
{
    bool can_begin =
        !cau_stopping(core) && cau_window_next_turn(core, node) < cau_begin_until(core);
    /* In a parallel run, the verdict can come after the node's last scan. */
    bool may_be_released = cau_has_row(core, node, CAU_ROW_ON_TRIAL) &&
                           (cau_verdict_is_pending(core) || core->acquitted);
    bool is_due = cau_has_row(core, node, CAU_ROW_AFTER_RETRY) || (can_begin && may_be_released);
    return node->stored.withholds && is_due && !node->local.had_further_turn &&
           classify(core, node) == CAU_STATUS_SUCCEEDED && !node->stored.unchecked;
}

static void await_further_turn(struct cau_core *core, struct cau_node *node,
                               struct cau_actions *ret)
{
    node->attempts--; /* it uses up no retry */
    node->epoch.scanned = false;
    node->epoch.awaits_verdict = node->local.had_further_turn = true;
    node->local.retry = CAU_RETRY_OVER;
    core->lock.tell = true;
    cau_node_requeue(core, node, CAU_WHY_NONE, ret);
    cau_trial_conclude(core, node);
}

void cau_node_end_attempt(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    uint32_t succeeded, failed;
    bool retryable;
    cau_count_rows(core, node, &succeeded, &failed, &retryable);
    if (cau_node_was_postponed(node)) { /* that was no attempt */
        uint8_t why = node->error;
        node->attempts--;
        node->error = CAU_WHY_NONE;
        cau_node_requeue(core, node, why, ret);
        return;
    }
    record_checks(core, node);
    if (may_retry(core, node)) {
        node->epoch.scanned = false;
        /* Otherwise a successor would go on with the old attempt, whose gates were open. */
        core->lock.tell |= cau_was_worked_on(node) || node->epoch.in_turn;
        cau_node_requeue(core, node, node->error, ret);
        cau_emit_set_retry(ret, cau_node_will_retry(core, node));
        return;
    }
    if (enter_post_gate(core, node, ret)) {
        return;
    }
    judge_result(core, node, ret);
    if (needs_further_turn(core, node)) {
        await_further_turn(core, node, ret);
        return;
    }
    enum cau_reason why = (enum cau_reason)node->error;
    if (why == CAU_WHY_NONE && node->stored.stopped) {
        why = (enum cau_reason)core->stop_why;
    } else if (why == CAU_WHY_NONE && cau_restart_postponed(node)) {
        why = CAU_WHY_RESTART_PENDING;
    } else if (why == CAU_WHY_NONE && failed > 0) {
        why = CAU_WHY_UPDATE_FAILED;
    }
    cau_node_finish(core, node, classify(core, node), why, ret);
}

/* A restart that only the policy asks for is not owed to the next run. */
static bool owes_restart(const struct cau_core *core, const struct cau_node *node)
{
    /* A node that is off has had it. A successor may also hear of a fencing that is long past. */
    bool off = cau_restart_lost(node) ||
               (node->local.fenced && !(cau_is_there(node) && node->facts.restart_needed));
    off |= node->gone_since != CAU_NEVER && core->observer_count == 0; /* last seen going down */
    off |= cau_restart_ordered(node); /* the run was aborted before it saw the outcome */
    bool needed = core->plan.policy.pause != CAU_PAUSE_DRAIN_AND_REBOOT ||
                  (node->stored.restart_for & CAU_FOR_THIS_RUN) || node->facts.restart_needed;
    /* If an installation went unheard, only the node itself knows. */
    bool seen = cau_was_worked_on(node) && node->status != CAU_STATUS_SUCCEEDED &&
                node->facts.restart_needed;
    return !off && needed && (cau_restart_wanted(node) || seen);
}

static struct cau_record *emit_result(struct cau_core *core, struct cau_node *node,
                                      struct cau_actions *ret)
{
    bool retryable;
    struct cau_record *record = cau_emit_record(core, ret, CAU_REC_NODE_RESULT);
    record->node = cau_index(core, node);
    record->status = node->status;
    record->why = node->why;
    record->service = cau_service_of(core, node, node->why);
    record->attempt = node->attempts;
    record->restarts = node->restarts;
    record->suspended_at = node->first_suspended_at;
    record->suspended_ms = node->suspended_ms;
    if (node->suspended_at != CAU_NEVER) { /* and it is still out */
        record->suspended_ms += core->now - node->suspended_at;
    }
    record->restart_pending = owes_restart(core, node);
    record->left_suspended = cau_is_left_suspended(node);
    record->details_missing = node->local.details_missing;
    record->boot = node->boot;
    record->soft = node->soft;
    record->canary = node->stored.canary;
    record->restarted = node->stored.reboot == CAU_REBOOT_PROVED;
    cau_count_rows(core, node, &record->succeeded, &record->failed, &retryable);
    core->some_success |= record->succeeded > 0;
    if (cau_is_left_suspended(node)) {
        core->notes |= CAU_NOTE_LEFT_SUSPENDED;
    }
    return record;
}

/* Counts the nodes that were down or broken before a rollback, or that it leaves alone. They do not
 * keep it from repairing the others [SPEC 10.6]. */
static uint32_t count_earlier_failures(const struct cau_core *core)
{
    uint32_t count = 0;
    for (uint32_t i = 0; core->plan.policy.rollback && i < core->plan.node_count; i++) {
        const struct cau_node *node = cau_node_at(core, i);
        count += cau_result_counts_as_failed(node) &&
                 (cau_why_is_absence_at_start(node->why) || node->why == CAU_WHY_STILL_BROKEN ||
                  node->why == CAU_WHY_ROLLBACK_REFUSED);
    }
    return count;
}

/* Counts a new result against max_failed_nodes, if it is a failure. */
static void count_failure(struct cau_core *core, struct cau_node *node)
{
    core->some_success |= node->why == CAU_WHY_OLD_KERNEL;
    if (!cau_result_counts_as_failed(node)) {
        return;
    }
    if (++core->failed_count > core->plan.policy.max_failed_nodes + count_earlier_failures(core)) {
        cau_run_stop(core, CAU_WHY_MAX_FAILED_NODES_EXCEEDED);
    }
}

/* May it have booted since its update, and so have passed over a kernel of this run? [SPEC 11.4] */
static bool missed_kernel(const struct cau_node *node)
{
    return node->why == CAU_WHY_OLD_KERNEL &&
           (node->restarts > 0 || node->local.booted || node->local.details_missing);
}

/* Such a node is resumed even if it gets no turn: the next run may end as early [SPEC 3.4]. */
static bool was_left_by_earlier_run(const struct cau_core *core, const struct cau_node *node)
{
    return core->plan.mode == CAU_MODE_RUN && cau_lock_held(core) && !cau_is_suspended(node) &&
           node->state <= CAU_NODE_STAGING && node->facts.standby == CAU_STANDBY_OURS &&
           cau_is_there(node) && !cau_plan_node_at(core, cau_index(core, node))->excluded;
}

/* The node has its result. Counting is at once; the record waits while the node may still be
 * brought back from a suspend that is ours. */
void cau_node_finish(struct cau_core *core, struct cau_node *node, enum cau_status status,
                     enum cau_reason why, struct cau_actions *ret)
{
    cau_node_cancel(core, node, ret);
    if (was_left_by_earlier_run(core, node)) {
        cau_node_mark_suspended(core, node);
    }
    if (lacks_roles(core, node)) {
        cau_emit_status(core, ret, node, node->state, CAU_WHY_FAILBACK_INCOMPLETE, true);
    }
    /* A node that was lost has left its turn, and ends that attempt when it is back. */
    bool had_turn = node->epoch.in_turn || node->state == CAU_NODE_RESUMING ||
                    cau_state_part(node->state) == CAU_PART_AFTER;
    core->paused |= core->plan.policy.step && had_turn;
    node->epoch.dropped = false;
    leave_turn(core, node);
    bool excluded = why == CAU_WHY_EXCLUDED;
    cau_node_enter(core, node, cau_result_state((uint8_t)status, (uint8_t)why), (uint8_t)why, ret);
    node->status = (uint8_t)status;
    node->intent = CAU_INTENT_NONE;
    core->lock.tell = true;
    if (node->epoch.first_scan) {
        node->epoch.first_scan = false;
        core->scan_count--;
    }
    core->done_count++;
    if (cau_result_counts_as_failed(node) && !cau_stopping(core)) {
        cau_node_date_trouble(core, node);
    }
    if (node->stored.unfinished) { /* [SPEC 10.1] */
        cau_mark_broken(core, node, CAU_WHY_INSTALL_UNFINISHED, 0, 0);
        cau_run_stop(core, CAU_WHY_INSTALL_UNFINISHED);
    }
    cau_trial_conclude(core, node);
    core->succeeded_count += status == CAU_STATUS_SUCCEEDED;
    core->windows_lost =
        status == CAU_STATUS_SUCCEEDED && cau_was_worked_on(node) ? 0 : core->windows_lost;
    core->some_success |= why == CAU_WHY_WHAT_IF; /* as far as can be foreseen */
    core->spoiled_count += status != CAU_STATUS_SUCCEEDED && !excluded && why != CAU_WHY_WHAT_IF;
    cau_canary_enlist(core, node);
    if (cau_canary_is(core, node) && (cau_result_counts_as_failed(node) || missed_kernel(node))) {
        cau_node_date_trouble(core, node);
        cau_run_stop(core, CAU_WHY_CANARY_FAILED);
    }
    count_failure(core, node);
    if (why != CAU_WHY_NO_WINDOW) {
        cau_window_mark_used(core, node);
    }
    cau_watch_begin(core, node);
    if (cau_is_suspended(node)) {
        node->stored.out = CAU_OUT_LEFT;
        node->local.result_owed = true;
        core->owed_count++;
        cau_emit_status(core, ret, node, node->state, (uint8_t)why, false);
        cau_activate(core, node);
        cau_touch(core, node);
    } else {
        emit_result(core, node, ret);
    }
}

void cau_node_revise(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                     struct cau_actions *ret)
{
    bool succeeded = node->status == CAU_STATUS_SUCCEEDED;
    if (!succeeded && node->why != CAU_WHY_OLD_KERNEL) {
        return;
    }
    core->succeeded_count -= succeeded;
    core->spoiled_count += succeeded;
    node->error = (uint8_t)why;
    node->attempt.error_service = cau_why_names_service((uint8_t)why) ? node->service : 0;
    node->status = (uint8_t)classify(core, node);
    cau_node_enter(core, node, cau_result_state(node->status, (uint8_t)why), (uint8_t)why, ret);
    if (why != CAU_WHY_OLD_KERNEL) {
        cau_node_date_trouble(core, node);
    }
    count_failure(core, node);
    core->lock.tell = true;
    if (!node->local.result_owed) {
        emit_result(core, node, ret)->revised = true;
    }
}

/* The owed record: the node was brought back, or never will be by this run. */
void cau_node_emit_deferred(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->local.result_owed) {
        node->local.result_owed = false;
        core->owed_count--;
        emit_result(core, node, ret);
        cau_deactivate(core, node);
    }
}

/* A marked node may never have had its soak, or may have crashed in it [SPEC 10.3]. */
static bool soak_is_due(const struct cau_core *core, const struct cau_node *node)
{
    bool returned = cau_was_worked_on(node) && node->state == CAU_NODE_RESUMING;
    bool missed =
        node->local.on_trial && cau_marks_enforced(core) && node->state < CAU_NODE_SOAKING;
    return core->plan.policy.soak_ms > 0 && node->error == CAU_WHY_NONE && node->stored.pre_done &&
           (returned || missed);
}

/* The work is over, well or not: bring the node back, then its post script, then the result. */
void cau_node_wind_down(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    const struct cau_policy *policy = &core->plan.policy;
    /* Until the attempt has ended, a successor goes on from the resume. */
    node->intent =
        cau_is_suspended(node) || cau_was_worked_on(node) ? CAU_INTENT_RESUME : CAU_INTENT_NONE;
    bool worked_on = cau_was_worked_on(node) && !cau_node_was_postponed(node);
    if ((cau_is_suspended(node) || worked_on) && cau_node_is_down(core, node)) {
        if (node->error == CAU_WHY_NONE && !node->stored.stopped) {
            cau_node_error(core, node, CAU_WHY_NODE_LOST, ret);
        }
        /* A node that resumes without a turn was lost in this attempt before. A retry could go on
         * forever, since each return may have the node fenced again [SPEC 3.2]. */
        node->stored.no_retry |= node->state == CAU_NODE_RESUMING && !node->epoch.in_turn;
        node->epoch.dropped = true;
        core->lock.tell = true;
        cau_node_end_attempt(core, node, ret);
        return;
    }
    /* A predecessor that installed something may have stored neither drain nor return. */
    bool unstored = node->local.details_missing && cau_was_worked_on(node) &&
                    node->facts.standby == CAU_STANDBY_NO;
    /* A retry that found nothing to do still has its services judged, and its soak [SPEC 3.1]. */
    bool was_out = (node->suspended_ms > 0 || unstored) && node->error == CAU_WHY_NONE &&
                   !node->stored.stopped;
    /* The last attempt has the failback, even if it failed before a drain of its own. */
    was_out |= cau_failback_is_deferred(core, node) && lacks_roles(core, node) &&
               !cau_node_will_retry(core, node);
    /* The failback that an abandoned run has missed tries the node's services [SPEC 10.3]. */
    was_out |= node->local.on_trial && node->facts.roles_away > 0 && node->error == CAU_WHY_NONE &&
               cau_mark_of(node).why == CAU_WHY_UNCHECKED && !cau_stopping(core) &&
               node->facts.standby == CAU_STANDBY_NO;
    was_out |= cau_trial_owes_cleanup(core, node);
    if (cau_is_suspended(node) ? node->state != CAU_NODE_RESUMING
                               : was_out && node->state < CAU_NODE_RESUMING) {
        core->lock.tell = true;
        cau_node_enter(core, node, CAU_NODE_RESUMING, CAU_WHY_NONE, ret);
        return;
    }
    if (!cau_is_suspended(node) && node->stored.watch == CAU_WATCH_OFF) {
        cau_watch_begin(core, node); /* it was updated in service */
        core->lock.tell |= node->stored.watch != CAU_WATCH_OFF;
    }
    bool soak = soak_is_due(core, node);
    if (soak && !cau_stopping(core)) {
        cau_node_enter(core, node, CAU_NODE_SOAKING, CAU_WHY_NONE, ret);
        return;
    }
    node->attempt.check_skipped |= soak;
    if (policy->post_script && node->stored.pre_done && node->state < CAU_NODE_POST_SCRIPT) {
        if (cau_stopping(core)) { /* only resume, report and unlock follow a stop */
            node->error = node->error == CAU_WHY_NONE ? core->stop_why : node->error;
        } else if (node->facts.reachable) {
            if (node->error != CAU_WHY_NONE && node->facts.boot_id != 0) {
                node->boot_before = node->facts.boot_id; /* the script runs on a new boot too */
            }
            cau_node_enter(core, node, CAU_NODE_POST_SCRIPT, CAU_WHY_NONE, ret);
            return;
        } else if (node->error == CAU_WHY_NONE) {
            cau_node_error(core, node, CAU_WHY_NODE_LOST, ret);
        }
    }
    cau_node_end_attempt(core, node, ret);
}

void cau_node_fail_attempt(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                           struct cau_actions *ret)
{
    cau_node_error(core, node, why, ret);
    cau_node_cancel(core, node, ret);
    cau_node_wind_down(core, node, ret);
}
