/* Working on a node by its plug-ins and scripts: scan, stage, install [SPEC 2.1, 2.4, 7.4].
 *
 * Scans and stagings of different plug-ins overlap unless they are to run serially; installations
 * never do. An installer that does not answer is not asked again: the next scan is the truth. */
#include "core/node/node.h"

#include <assert.h>
#include <string.h>

#define CAU_STOP_GRACE_MS 20000 /* after a stop a node that is gone this long is lost */

static bool any_in_flight(const struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = 0; i < core->plan.plugin_count; i++) {
        if (node->epoch.plugin_op[i] != 0) {
            return true;
        }
    }
    return false;
}

/* The scan or staging before its turn came to nothing: that was the node's first attempt. */
static void fail_early(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    node->attempts += node->attempts == 0; /* a successor keeps its predecessor's count */
    if (core->plan.policy.max_retries_per_node == 0) {
        cau_node_finish(core, node, CAU_STATUS_FAILED, (enum cau_reason)node->error, ret);
        return;
    }
    node->epoch.first_scan = false;
    core->scan_count--;
    cau_node_enter(core, node, CAU_NODE_WAITING, node->error, ret);
    cau_emit_set_retry(ret, cau_node_will_retry(core, node));
}

static void prepared(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    node->epoch.scanned = true;
    if (node->epoch.in_turn) {
        /* Another installer may have ended. */
        cau_node_want_restart(node, node->facts.restart_needed);
        cau_work_begin(core, node, ret);
        return;
    }
    node->epoch.first_scan = false;
    core->scan_count--;
    cau_node_enter(core, node, CAU_NODE_WAITING, CAU_WHY_NONE, ret);
}

/* Says at once that the node is down, and whether it is taken for lost: nobody waits long for it
 * once the run is to stop [SPEC 3.5]. */
static bool is_lost(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    bool gone = node->gone_since != CAU_NEVER;
    bool told = cau_reason_has(node->why, CAU_REASON_NODE_DOWN);
    uint8_t why = gone ? (uint8_t)cau_guard_fault(node) : CAU_WHY_NONE;
    if ((gone || told) && node->why != why) {
        node->why = why;
        cau_emit_status(core, ret, node, node->state, why, false);
    }
    node->step.limit =
        gone && cau_stopping(core) ? node->gone_since + CAU_STOP_GRACE_MS : CAU_NEVER;
    return core->now >= node->step.limit || cau_node_lost(core, node);
}

/* The node went away under a scan or a staging. */
static bool lost_while_preparing(struct cau_core *core, struct cau_node *node,
                                 struct cau_actions *ret)
{
    if (!is_lost(core, node, ret)) {
        return false;
    }
    if (node->epoch.in_turn) {
        cau_node_fail_attempt(core, node, CAU_WHY_NODE_LOST, ret);
        return true;
    }
    cau_node_error(core, node, CAU_WHY_NODE_LOST, ret);
    memset(node->epoch.plugin_op, 0, sizeof node->epoch.plugin_op);
    fail_early(core, node, ret);
    return true;
}

void cau_work_begin_scan(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    node->plugin = 0;
    cau_node_enter(core, node, node->stored.pre_done ? CAU_NODE_RESCANNING : CAU_NODE_SCANNING,
                   CAU_WHY_NONE, ret);
}

/* After a stop: a node succeeds only if a scan shows that nothing is left [SPEC 3.5]. */
void cau_work_confirm(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->error == CAU_WHY_NONE && !node->stored.stopped && !cau_restart_postponed(node)) {
        cau_work_begin_scan(core, node, ret);
    } else {
        cau_node_wind_down(core, node, ret);
    }
}

/* Begins the same operation for each plug-in that has something to do, all at once or one by one.
 * True when all have ended. */
static bool for_plugins(struct cau_core *core, struct cau_node *node, uint8_t kind,
                        cau_msec limit_ms, struct cau_actions *ret)
{
    const struct cau_policy *policy = &core->plan.policy;
    while (node->plugin < core->plan.plugin_count) {
        if (policy->run_plugins_serially && any_in_flight(core, node)) {
            return false;
        }
        uint8_t plugin = node->plugin++;
        if (kind == CAU_ACT_STAGE ? !cau_plugin_has_work(core, node, plugin)
                                  : cau_plugin_follows_failure(core, node, plugin)) {
            continue;
        }
        struct cau_action *action = cau_emit(core, ret, kind, cau_index(core, node), limit_ms);
        action->plugin = plugin;
        action->mode = node->local.allowed;
        node->epoch.plugin_op[plugin] = action->id;
    }
    return !any_in_flight(core, node);
}

/* Suspends a node that is not out yet, once its storage is whole. */
static void begin_drain(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->stored.out == CAU_OUT_OTHER) {
        cau_work_begin_pass(core, node, ret);
    } else if (core->degraded_count > 0) {
        cau_node_enter(core, node, CAU_NODE_WAITING_FOR_STORAGE, CAU_WHY_STORAGE_DEGRADED, ret);
    } else {
        cau_node_enter(core, node, CAU_NODE_SUSPENDING, CAU_WHY_NONE, ret);
    }
}

static void restart(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->stored.out != CAU_OUT_NO) {
        cau_node_enter(core, node, CAU_NODE_RESTARTING, CAU_WHY_NONE, ret);
    } else { /* installed live: drained only now */
        begin_drain(core, node, ret);
    }
}

/* Nothing is left to install, or nothing may be installed any more. Where nobody heard how an
 * installation ended, only the node itself knows whether a restart is owed: a view younger than the
 * scan tells. */
static void rescanned(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    bool owed = node->facts.restart_needed || cau_restart_wanted(node);
    if (!node->attempt.install_unknown) {
        node->stored.stopped |= cau_work_left(core, node);
        cau_node_wind_down(core, node, ret);
    } else if (node->step.phase != CAU_PHASE_PROOF) {
        node->step.phase = CAU_PHASE_PROOF;
        node->barrier_at = core->now;
        cau_emit_observe(core, ret);
    } else if (core->view_at < node->barrier_at || node->gone_since != CAU_NEVER) {
        return; /* a node that is gone reports nothing: it either returns or is lost */
    } else if (cau_stopping(core)) { /* nothing is begun any more: told, and left to the next run */
        node->stored.stopped |= cau_work_left(core, node);
        node->stored.restart_need = owed ? CAU_NEED_POSTPONED : CAU_NEED_NONE;
        cau_node_wind_down(core, node, ret);
    } else if (owed) {
        cau_node_want_restart(node, true);
        restart(core, node, ret);
    } else {
        cau_node_wind_down(core, node, ret);
    }
}

/* Nobody hears any more how the installation ends, but the node may still be at it, which a view
 * from now on tells: what it leaves is for the scan to find afterwards, and nothing must be begun
 * beside it. Waited for as long as an installation may take. */
static bool waits_for_installer(struct cau_core *core, struct cau_node *node,
                                struct cau_actions *ret)
{
    bool begun = node->plugin > 0 || any_in_flight(core, node);
    if (begun || !node->attempt.install_unknown || node->state != CAU_NODE_RESCANNING) {
        return false;
    }
    if (node->step.phase == CAU_PHASE_READY) {
        node->step.phase = CAU_PHASE_SENT;
        node->barrier_at = core->now;
        if (core->view_at < core->now) {
            cau_emit_observe(core, ret);
        }
    }
    if (node->gone_since != CAU_NEVER) {
        return true; /* not for long: then it is lost */
    }
    node->step.limit = cau_msec_add(node->since, core->plan.policy.install_limit_ms);
    enum cau_reason why = core->view_at < node->barrier_at ? (enum cau_reason)node->why
                          : node->facts.busy               ? CAU_WHY_NODE_BUSY
                                                           : CAU_WHY_NONE;
    cau_node_set_reason(core, node, why, ret);
    if (why == CAU_WHY_NONE && core->view_at >= node->barrier_at) {
        node->step.limit = CAU_NEVER;
        return false;
    }
    if (core->now >= node->step.limit) {
        cau_node_fail_attempt(core, node, CAU_WHY_NODE_BUSY, ret);
    }
    return true;
}

/* A stop waits only so long for a scan that merely confirms a success. */
static void limit_confirmation(struct cau_core *core, struct cau_node *node,
                               struct cau_actions *ret)
{
    if (!cau_stopping(core) || node->attempt.install_unknown ||
        node->state != CAU_NODE_RESCANNING) {
        return;
    }
    node->step.limit = cau_msec_min(node->step.limit, node->since + CAU_PROOF_MS);
    if (core->now >= node->step.limit) {
        cau_node_fail_attempt(core, node, (enum cau_reason)core->stop_why, ret);
    }
}

void cau_work_scan(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->state == CAU_NODE_RESCANNING) {
        cau_watch_begin_if_returned(core, node);
    }
    if (lost_while_preparing(core, node, ret) || waits_for_installer(core, node, ret)) {
        return;
    }
    if (node->plugin == 0) {
        node->local.allowed = cau_suspects_allowed(core, node);
    }
    if (!for_plugins(core, node, CAU_ACT_SCAN, core->plan.policy.scan_limit_ms, ret)) {
        limit_confirmation(core, node, ret);
        return;
    }
    if (node->error == CAU_WHY_TOO_MANY_UPDATES || node->error == CAU_WHY_ROLLBACK_REFUSED) {
        node->stored.no_retry = true;
        if (node->epoch.in_turn) {
            cau_node_wind_down(core, node, ret);
        } else {
            cau_node_finish(core, node, CAU_STATUS_FAILED, (enum cau_reason)node->error, ret);
        }
        return;
    }
    node->local.retry = (uint8_t)cau_retry_next_phase(core, node);
    if (!cau_stopping(core) && cau_scan_is_outdated(core, node)) {
        node->plugin = 0;
        cau_touch(core, node);
        return;
    }
    if (!node->epoch.in_turn && node->error == CAU_WHY_NONE && cau_work_left(core, node) &&
        cau_trial_is_futile(core, node)) {
        cau_trial_judge(core, node, ret);
        cau_node_finish(core, node, CAU_STATUS_FAILED, CAU_WHY_STILL_BROKEN, ret);
        return;
    }
    bool work = cau_work_left(core, node);
    if (work && !cau_stopping(core) && core->plan.mode == CAU_MODE_RUN) {
        node->plugin = 0;
        cau_node_enter(core, node, CAU_NODE_STAGING, CAU_WHY_NONE, ret);
    } else if (node->state == CAU_NODE_RESCANNING) {
        rescanned(core, node, ret);
    } else if (node->error == CAU_WHY_NONE || cau_restart_wanted(node)) {
        prepared(core, node, ret);
    } else if (node->epoch.in_turn) {
        cau_node_wind_down(core, node, ret);
    } else {
        fail_early(core, node, ret);
    }
}

void cau_work_stage(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (lost_while_preparing(core, node, ret) ||
        !for_plugins(core, node, CAU_ACT_STAGE, core->plan.policy.stage_limit_ms, ret)) {
        return;
    }
    bool work = cau_work_left(core, node);
    if (node->stored.pre_done) { /* follow-on updates */
        if (work) {
            cau_work_begin_pass(core, node, ret);
        } else {
            cau_node_wind_down(core, node, ret);
        }
    } else if (work || cau_restart_wanted(node) || node->error == CAU_WHY_NONE) {
        prepared(core, node, ret);
    } else if (node->epoch.in_turn) {
        cau_node_wind_down(core, node, ret);
    } else {
        fail_early(core, node, ret);
    }
}

/* Returns why a scan or a download has failed. */
static enum cau_reason plugin_failure_reason(const struct cau_core *core,
                                             const struct cau_node *node,
                                             const struct cau_result *result)
{
    if (node->state != CAU_NODE_STAGING) {
        return cau_op_failure_reason(result, CAU_WHY_SCAN_FAILED);
    }
    bool timed_out = result->code == CAU_RC_UNKNOWN &&
                     core->now - node->since >= core->plan.policy.stage_limit_ms;
    return cau_op_failure_reason(result, timed_out ? CAU_WHY_STAGE_TIMEOUT : CAU_WHY_STAGE_FAILED);
}

void cau_work_plugin_result(struct cau_core *core, struct cau_node *node, uint8_t plugin,
                            const struct cau_result *result, struct cau_actions *ret)
{
    bool staging = node->state == CAU_NODE_STAGING;
    if (result->code == CAU_RC_OK || result->code == CAU_RC_FAILED) {
        if (staging) {
            cau_take_outcomes(core, node, plugin, result, true, ret);
        } else if (!cau_take_scan(core, node, plugin, result, ret)) {
            node->error = CAU_WHY_TOO_MANY_UPDATES;
            cau_node_error(core, node, CAU_WHY_TOO_MANY_UPDATES, ret);
        }
    }
    if (result->code != CAU_RC_OK) {
        node->attempt.plugins_failed |= (uint8_t)(1u << plugin);
        node->attempt.plugins_broken |= (uint8_t)(1u << plugin);
        cau_node_error(core, node, plugin_failure_reason(core, node, result), ret);
    }
}

/* What would become of it, as far as a scan can tell. */
void cau_work_dry_run(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (cau_work_none(core, node)) {
        cau_trial_judge(core, node, ret);
    }
    if (node->error != CAU_WHY_NONE) {
        cau_node_finish(core, node, CAU_STATUS_FAILED, (enum cau_reason)node->error, ret);
    } else if (cau_work_none(core, node)) {
        cau_node_finish(core, node, CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, ret);
    } else if (cau_guard_never_allows(core, cau_index(core, node))) {
        cau_node_finish(core, node, CAU_STATUS_FAILED, CAU_WHY_QUORUM_WOULD_BE_LOST, ret);
    } else if (cau_service_fixed(core, node) && !cau_node_installs_live(core, node)) {
        cau_node_finish(core, node, CAU_STATUS_FAILED, CAU_WHY_ROLE_FIXED, ret);
    } else if (core->sbd_lost_count > 0) {
        cau_node_finish(core, node, CAU_STATUS_FAILED, CAU_WHY_SBD_DISK_LOST, ret);
    } else if (cau_service_would_refuse(core, node)) {
        node->service = node->facts.refusal_service;
        cau_node_finish(core, node, CAU_STATUS_FAILED, (enum cau_reason)node->facts.refusal, ret);
    } else {
        cau_node_finish(core, node, CAU_STATUS_CANCELED, CAU_WHY_WHAT_IF, ret);
    }
}

/* Moves the node to PreGate if the gates are due. Returns whether it did. */
static bool enter_pre_gate(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    bool due = core->plan.policy.gates && !node->stored.pre_done && !cau_is_suspended(node) &&
               node->state != CAU_NODE_PRE_GATE &&
               (cau_work_left(core, node) || cau_restart_wanted(node));
    if (due) {
        cau_node_enter(core, node, CAU_NODE_PRE_GATE, CAU_WHY_NONE, ret);
    }
    return due;
}

/* Postpones the turn of a node that is still in service while its restart is inhibited. Only the
 * installation shows whether a restart is needed, so any work counts. Returns whether the turn was
 * postponed [SPEC 2.16]. */
static bool postpone_if_inhibited(struct cau_core *core, struct cau_node *node,
                                  struct cau_actions *ret)
{
    bool waits = node->facts.inhibited && !node->stored.pre_done && !cau_is_suspended(node) &&
                 (cau_work_left(core, node) || cau_restart_wanted(node));
    if (waits) {
        cau_postpone_not_now(core, node, CAU_WHY_INHIBITED, CAU_WHY_INHIBITED, ret);
    }
    return waits;
}

/* The work of an attempt: gates, pre script, then whatever there is to do. Nothing to do: neither
 * drained nor restarted [SPEC 2.2]. */
void cau_work_begin(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (postpone_if_inhibited(core, node, ret) || enter_pre_gate(core, node, ret)) {
        return;
    }
    if (core->plan.policy.pre_script && !node->stored.pre_done) {
        cau_node_enter(core, node, CAU_NODE_PRE_SCRIPT, CAU_WHY_NONE, ret);
        return;
    }
    if (node->held_by == CAU_WHY_INHIBITED) {
        node->epoch.not_now_since = CAU_NEVER;
    }
    node->stored.pre_done = true;
    if (node->attempt.is_further && !cau_work_left(core, node) && !node->facts.restart_needed) {
        node->stored.restart_need = CAU_NEED_NONE; /* a forced restart was part of its first turn */
    }
    if (!cau_work_left(core, node) && !cau_restart_wanted(node)) {
        cau_node_wind_down(core, node, ret);
    } else if (cau_is_suspended(node)) {
        node->attempt.drains_first = true;
        cau_op_prove_drain(core, node, ret);
    } else if (cau_node_installs_live(core, node)) {
        cau_work_begin_pass(core, node, ret);
    } else {
        begin_drain(core, node, ret);
    }
}

/* Ends an installation or script as unanswered once the node has not been busy for CAU_EFFECT_MS:
 * its request or its result was lost. Views come at least every CAU_OBSERVE_MS [SPEC 3.7]. */
static void await_result(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    bool inactive = cau_in_sight(core, node) && !node->facts.busy;
    node->step.inactive_since =
        inactive ? cau_msec_min(node->step.inactive_since, core->now) : CAU_NEVER;
    if (core->view_at < cau_msec_add(node->step.inactive_since, CAU_EFFECT_MS)) {
        return;
    }
    cau_node_cancel(core, node, ret); /* in case the request is only delayed */
    cau_work_result(core, node, &(struct cau_result){.code = CAU_RC_UNKNOWN}, ret);
    cau_touch(core, node);
}

void cau_work_script(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (is_lost(core, node, ret)) {
        cau_node_fail_attempt(core, node, CAU_WHY_NODE_LOST, ret);
        return;
    }
    if (node->epoch.op != 0) {
        await_result(core, node, ret);
        return;
    }
    uint8_t kind = node->state == CAU_NODE_PRE_SCRIPT ? CAU_ACT_PRE_SCRIPT : CAU_ACT_POST_SCRIPT;
    node->epoch.op =
        cau_emit(core, ret, kind, cau_index(core, node), core->plan.policy.script_limit_ms)->id;
}

/* One pass of installations, plug-in by plug-in. */
void cau_work_begin_pass(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    node->plugin = 0;
    node->attempt.installed_any = false;
    cau_node_enter(core, node, CAU_NODE_INSTALLING, CAU_WHY_NONE, ret);
}

static void pass_done(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (cau_restart_wanted(node)) {
        restart(core, node, ret);
    } else if (node->attempt.installed_any) {
        cau_work_begin_scan(core, node, ret);
    } else {
        cau_node_wind_down(core, node, ret);
    }
}

void cau_work_install(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->epoch.op == 0 && cau_node_resumed_by_other(node)) {
        cau_node_fail_attempt(core, node, CAU_WHY_STANDBY_ENDED, ret);
        return;
    }
    if (is_lost(core, node, ret)) {
        cau_node_fail_attempt(core, node, CAU_WHY_NODE_LOST, ret);
        return;
    }
    if (node->epoch.op != 0) {
        await_result(core, node, ret);
        return;
    }
    while (node->plugin < core->plan.plugin_count &&
           !cau_plugin_has_work(core, node, node->plugin)) {
        node->plugin++;
    }
    if (node->plugin == core->plan.plugin_count) {
        pass_done(core, node, ret);
        return;
    }
    bool starts = !cau_is_suspended(node) && !node->attempt.touched;
    if ((starts && cau_node_yields(core, node)) || cau_postpone_if_barred(core, node, ret)) {
        return;
    }
    bool stops_stack = cau_install_stops_stack(core, node);
    if (stops_stack && node->stored.out == CAU_OUT_NO) { /* it was to install live */
        node->attempt.drains_first = true;
        begin_drain(core, node, ret);
        return;
    }
    if (core->plan.policy.rollback && node->mark.op != CAU_MARK_ROLL_BACK) {
        /* The barrier stores it before anything is undone [SPEC 10.6]. */
        cau_mark_set(core, node, (struct cau_node_mark){.why = CAU_WHY_ROLLED_BACK});
        node->mark.checks &= (uint8_t)~CAU_CHECK_AFTER_UNDO; /* this one may reach the cause */
    }
    if (!cau_node_barrier(core, node, cau_guard_install, CAU_INTENT_INSTALL, ret)) {
        bool is_last_old = node->step.barrier == CAU_BARRIER_SHUT &&
                           node->why == CAU_WHY_FEATURE_SET_DOOR &&
                           cau_feature_set_bars_for_good(core, node);
        /* Unless something else has failed, a retry would only drain the node again. */
        node->stored.no_retry |= is_last_old && node->error == CAU_WHY_NONE;
        if (is_last_old || cau_node_wait_expired(core, node)) {
            cau_node_fail_attempt(core, node, (enum cau_reason)node->why, ret);
        }
        return;
    }
    struct cau_action *action = cau_emit(core, ret, CAU_ACT_INSTALL, cau_index(core, node),
                                         core->plan.policy.install_limit_ms);
    action->plugin = node->plugin;
    action->mode = stops_stack ? CAU_INSTALL_STACK_STOPPED : CAU_INSTALL_PLAIN;
    node->step.stack_stopped = stops_stack;
    node->step.inactive_since = CAU_NEVER;
    if (node->error == CAU_WHY_NONE) {
        node->taken_failed = 0; /* a predecessor's failed updates are tried and counted again */
    }
    cau_window_mark_used(core, node);
    node->epoch.op = action->id;
    node->boot_before = node->facts.boot_id;
    node->attempt.touched = node->local.installed_unseen = true;
    cau_node_record_work(core, node, CAU_WORK_INSTALL);
}

static void installed(struct cau_core *core, struct cau_node *node, const struct cau_result *result,
                      struct cau_actions *ret)
{
    uint8_t plugin = node->plugin;
    bool unheard_live = false; /* no drain begins while the installer may still run */
    node->step.stack_stopped = false;
    node->local.installed_unseen = node->attempt.install_unknown || result->update_count == 0;
    cau_take_outcomes(core, node, plugin, result, false, ret);
    switch ((enum cau_result_code)result->code) {
    case CAU_RC_OK:
    case CAU_RC_CANCELED:
        node->plugin++;
        if (!node->stored.stopped &&
            cau_to_install(core, node, plugin, 1) > 0) { /* not by our wish */
            node->attempt.plugins_failed |= (uint8_t)(1u << plugin);
            node->attempt.plugins_broken |= (uint8_t)(1u << plugin);
            cau_node_error(core, node, CAU_WHY_INSTALL_FAILED, ret);
        }
        break;
    case CAU_RC_FAILED:
    case CAU_RC_REFUSED:
    case CAU_RC_NO_QUORUM:
    case CAU_RC_DEGRADED:
        node->plugin++;
        node->attempt.plugins_failed |= (uint8_t)(1u << plugin);
        cau_node_error(core, node, CAU_WHY_INSTALL_FAILED, ret);
        break;
    case CAU_RC_STALE:
    case CAU_RC_UNKNOWN:
    case CAU_RC_KINDS:
        cau_mark_tried(core, node, plugin);
        node->attempt.installed_any = true;
        node->attempt.install_unknown = true;
        unheard_live = node->stored.out == CAU_OUT_NO;
        node->plugin = (uint8_t)core->plan.plugin_count;
        break;
    }
    if (unheard_live || (node->stored.stopped && node->attempt.install_unknown)) {
        cau_work_begin_scan(core, node, ret); /* how it ended is to be found out all the same */
    } else if (node->stored.stopped) {        /* it may have come to its end all the same */
        node->stored.stopped = cau_work_left(core, node);
        node->stored.restart_need = cau_restart_wanted(node) ? CAU_NEED_POSTPONED : CAU_NEED_NONE;
        cau_work_confirm(core, node, ret);
    } else if (core->plan.policy.separate_reboots && cau_restart_wanted(node)) {
        restart(core, node, ret);
    }
}

void cau_work_result(struct cau_core *core, struct cau_node *node, const struct cau_result *result,
                     struct cau_actions *ret)
{
    if (node->state == CAU_NODE_INSTALLING) {
        installed(core, node, result, ret);
    } else if (node->state == CAU_NODE_PRE_SCRIPT) {
        if (result->code == CAU_RC_REFUSED) {
            cau_postpone_not_now(core, node, CAU_WHY_NOT_NOW, CAU_WHY_NOT_NOW, ret);
            return;
        }
        node->epoch.not_now_since = CAU_NEVER;
        if (result->code == CAU_RC_OK) {
            node->stored.pre_done = true;
            cau_work_begin(core, node, ret);
        } else {
            cau_node_fail_attempt(core, node,
                                  cau_op_failure_reason(result, CAU_WHY_PRE_SCRIPT_FAILED), ret);
        }
    } else {
        assert(node->state == CAU_NODE_POST_SCRIPT);
        node->stored.pre_done = false; /* a successor does not run it again */
        node->attempt.check_skipped |= result->code == CAU_RC_UNKNOWN;
        if (result->code != CAU_RC_OK) {
            cau_node_error(core, node, cau_op_failure_reason(result, CAU_WHY_POST_SCRIPT_FAILED),
                           ret);
        }
        cau_node_end_attempt(core, node, ret);
    }
}
