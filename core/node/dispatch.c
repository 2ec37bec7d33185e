/* The node machine: one node's way through a run [SPEC 2.3].
 *
 *   Waiting ─► Scanning ─► Staging ─► Waiting ─► PreScript ─► (WaitingForStorage ─►) Suspending
 *                                                                                       │
 *      ┌──────────────────────────── Rescanning ◄─ Verifying ◄─ Restarting ◄─ Installing ◄┘
 *      │                                 └─► Staging ─► Installing: updates that appeared only now
 *      └─► Resuming ─► Soaking ─► PostScript ─► Succeeded | PartiallyFailed | Failed | Canceled
 *
 * An attempt that fails goes by Resuming and PostScript back to Waiting while retries are left.
 * PreGate comes before PreScript and PostGate after PostScript (gate.c). States without work are
 * skipped. With plug-ins that install live, Suspending comes after Installing, and only if a
 * restart is needed. This file begins attempts, and passes events to the handler of the state. */
#include "core/node/node.h"

#include <assert.h>

static void new_attempt(struct cau_core *core, struct cau_node *node)
{
    node->attempts++;
    node->error = CAU_WHY_NONE;
    node->attempt = CAU_NEW_ATTEMPT;
    node->attempt.is_further = node->stored.passed; /* unlike awaits_verdict, it outlasts a rest */
    node->epoch.awaits_verdict = false;
    node->soak_since = 0;
    node->stored.trouble_s = 0;
    node->stored.loss_shared = node->stored.passed = node->stored.no_retry = false;
    node->stored.unchecked |= node->stored.watch != CAU_WATCH_OFF; /* a retry repeats the checks */
    node->stored.watch = CAU_WATCH_OFF;
    cau_watch_set_doubt(core, node, CAU_DOUBT_NONE);
    node->stored.pre_done = false;
    /* The facts may be older than the last installation. */
    bool restarts = node->facts.restart_needed || (node->stored.restart_for & CAU_FOR_THIS_RUN) ||
                    core->plan.policy.pause == CAU_PAUSE_DRAIN_AND_REBOOT;
    node->stored.restart_need = restarts ? CAU_NEED_DUE : CAU_NEED_NONE;
    node->boot_before = node->facts.boot_id;
    if (!cau_was_worked_on(node) && node->facts.restart_needed) {
        node->stored.restart_for |= CAU_FOR_EARLIER_RUN;
    }
    if (node->facts.standby == CAU_STANDBY_OURS) {
        /* It may be left by an earlier run, and is brought back at the end of this one. */
        cau_node_mark_suspended(core, node);
    } else if (!cau_is_suspended(node)) {
        node->stored.out = node->facts.standby == CAU_STANDBY_OTHER ? CAU_OUT_OTHER : CAU_OUT_NO;
    }
    /* This intent makes a successor prove the drain too. */
    node->intent = cau_is_suspended(node) ? CAU_INTENT_SUSPEND : CAU_INTENT_NONE;
    node->attempt.drained_before = cau_had_work(node, CAU_WORK_DRAIN);
}

/* Its turn has come: the guard said yes. */
void cau_node_admit(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    node->epoch.in_turn = true;
    core->turn_count++;
    cau_activate(core, node);
    cau_node_unblock(core, node, ret);
    uint8_t early = node->error; /* of the scan before its turn */
    const struct cau_node_attempt before = node->attempt;
    /* asked again whether this is a good moment, it is not scanned again */
    bool retry =
        !node->epoch.scanned || (node->attempts > 0 && node->epoch.not_now_since == CAU_NEVER);
    new_attempt(core, node);
    if (retry) {
        cau_new_attempt_rows(core, node);
        cau_work_begin_scan(core, node, ret);
        return;
    }
    /* The scan and staging before the turn are part of this attempt, and so are their failures. */
    node->error = early;
    if (early != CAU_WHY_NONE) {
        cau_node_date_trouble(core, node);
    }
    node->attempt.plugins_failed = before.plugins_failed;
    node->attempt.plugins_broken = before.plugins_broken;
    cau_work_begin(core, node, ret);
}

/* Before its turn a node scans and stages, or has its result at once [SPEC 2.2]. */
static void prepare(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (cau_plan_node_at(core, cau_index(core, node))->excluded) {
        cau_node_finish(core, node, CAU_STATUS_CANCELED, CAU_WHY_EXCLUDED, ret);
    } else if (!node->facts.member || !node->facts.reachable) {
        bool is_member = cau_guard_fault(node) == CAU_WHY_NODE_UNREACHABLE;
        cau_node_finish(core, node, CAU_STATUS_FAILED,
                        is_member ? CAU_WHY_UNREACHABLE_AT_START : CAU_WHY_OFFLINE_AT_START, ret);
    } else {
        /* A successor repeats the scan or download that had this error [SPEC 4.7]. */
        if (node->attempts == 0 || cau_node_was_postponed(node)) {
            node->error = CAU_WHY_NONE;
            cau_new_attempt_rows(core, node);
        }
        node->boot_before = node->facts.boot_id;
        node->stored.pre_done = false;
        cau_work_begin_scan(core, node, ret);
    }
}

/* A fault of its own held it back, and others went first: when it is over, it is they who keep it
 * waiting; when it is another one by now, that one does. */
static void update_fault_reason(struct cau_core *core, struct cau_node *node,
                                struct cau_actions *ret)
{
    enum cau_reason fault = cau_guard_fault(node);
    bool told = cau_reason_has(node->why, CAU_REASON_NODE_FAULT);
    if (told && node->why != fault && core->turn_count >= core->plan.policy.max_parallel_nodes) {
        node->why = (uint8_t)(fault != CAU_WHY_NONE ? fault : CAU_WHY_PARALLEL_LIMIT);
        cau_emit_status(core, ret, node, node->state, node->why, false);
    }
}

/* The soak does not end while the node is out of sight or in doubt: it either recovers or fails. */
static void soak(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (!cau_node_lost(core, node) && cau_watch_interrupts_soak(core, node, ret)) {
        return;
    }
    cau_msec end = cau_msec_add(node->since, core->plan.policy.soak_ms);
    bool well = cau_in_sight(core, node) && node->epoch.doubt == CAU_DOUBT_NONE;
    node->step.limit = well ? end : CAU_NEVER;
    if (cau_node_lost(core, node)) {
        cau_node_fail_attempt(core, node, CAU_WHY_NODE_LOST, ret);
    } else if (core->now >= node->step.limit) {
        cau_soak_record(core);
        cau_node_wind_down(core, node, ret);
    }
}

static void advance_state(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    switch ((enum cau_node_state)node->state) {
    case CAU_NODE_WAITING:
        if (node->epoch.first_scan) {
            prepare(core, node, ret);
        } else if (node->epoch.dropped &&
                   cau_is_there(node)) { /* the end of the attempt it died in */
            cau_node_enter(core, node, CAU_NODE_RESUMING, CAU_WHY_NONE, ret);
            cau_resume_advance(core, node, ret);
        } else if (core->let_go) {
            cau_node_set_reason(core, node, (enum cau_reason)core->rest_why, ret);
        } else {
            update_fault_reason(core, node, ret);
        }
        cau_trial_follow_up(core, node);
        break;
    case CAU_NODE_SCANNING:
    case CAU_NODE_RESCANNING:
        cau_work_scan(core, node, ret);
        break;
    case CAU_NODE_STAGING:
        cau_work_stage(core, node, ret);
        break;
    case CAU_NODE_PRE_GATE:
    case CAU_NODE_POST_GATE:
        cau_gate_advance(core, node, ret);
        break;
    case CAU_NODE_PRE_SCRIPT:
    case CAU_NODE_POST_SCRIPT:
        cau_work_script(core, node, ret);
        break;
    case CAU_NODE_WAITING_FOR_STORAGE:
        cau_drain_await_storage(core, node, ret);
        break;
    case CAU_NODE_SUSPENDING:
        cau_drain_advance(core, node, ret);
        break;
    case CAU_NODE_INSTALLING:
        cau_work_install(core, node, ret);
        break;
    case CAU_NODE_RESTARTING:
        cau_restart_advance(core, node, ret);
        break;
    case CAU_NODE_VERIFYING:
        cau_restart_verify(core, node, ret);
        break;
    case CAU_NODE_RESUMING:
        cau_resume_advance(core, node, ret);
        break;
    case CAU_NODE_SOAKING:
        soak(core, node, ret);
        break;
    case CAU_NODE_EXCLUDED:
    case CAU_NODE_SUCCEEDED:
    case CAU_NODE_PARTIALLY_FAILED:
    case CAU_NODE_FAILED:
    case CAU_NODE_CANCELED:
        cau_resume_failed_node(core, node, ret);
        cau_trial_follow_up(core, node);
        break;
    case CAU_NODE_STATES:
        assert(false);
        break;
    }
}

void cau_node_advance(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    cau_down_report_fencing(core, node, ret);
    cau_service_events_advance(core, node, ret);
    cau_watch_advance(core, node, ret); /* first, since the turn would retry a crash */
    if (!cau_final(node->state) && core->lock.step == CAU_LOCKS_LOST) {
        cau_node_abandon(core, node, ret);
    } else if (!cau_final(node->state) && node->epoch.to_recover) {
        cau_recover_node(core, node, ret);
        cau_watch_advance(core, node, ret);
    } else if (!cau_final(node->state) && core->state == CAU_RUN_STOPPING) {
        cau_node_stop(core, node, ret);
    }
    cau_service_watch(core, node, ret);
    advance_state(core, node, ret);
    cau_watch_advance(core, node, ret); /* it may have begun, or the node has its result now */
    cau_node_update_timer(core, node);
}

static void dispatch_result(struct cau_core *core, struct cau_node *node,
                            const struct cau_result *result, struct cau_actions *ret)
{
    if (cau_final(node->state)) {
        node->barrier_at = core->now;
        if (result->code != CAU_RC_OK) {
            cau_op_retry_after(core, node, CAU_RETRY_MS);
        }
        cau_emit_observe(core, ret);
    } else if (node->state == CAU_NODE_SUSPENDING) {
        cau_drain_result(core, node, result, ret);
    } else if (node->step.returned) {
        cau_return_result(core, node, ret);
    } else if (node->state == CAU_NODE_RESUMING) {
        node->step.resume_unknown = result->code != CAU_RC_OK; /* it may have happened: look */
        cau_op_await_proof(core, node, ret);
    } else if (node->state == CAU_NODE_RESTARTING) {
        cau_restart_result(core, node, result, ret);
    }
}

void cau_node_result(struct cau_core *core, struct cau_node *node, const struct cau_result *result,
                     struct cau_actions *ret)
{
    if (result->code == CAU_RC_STALE) {
        core->lock.wanted = true; /* somebody knows a newer owner: the lock will tell */
    }
    for (uint32_t i = 0; i < core->plan.plugin_count; i++) {
        if (node->epoch.plugin_op[i] == result->id) {
            node->epoch.plugin_op[i] = 0;
            cau_work_plugin_result(core, node, (uint8_t)i, result, ret);
            cau_touch(core, node);
            return;
        }
    }
    if (node->epoch.op != result->id) {
        return; /* stale: a normal input */
    }
    node->epoch.op = 0;
    if (node->state == CAU_NODE_INSTALLING || node->state == CAU_NODE_PRE_SCRIPT ||
        node->state == CAU_NODE_POST_SCRIPT) {
        cau_work_result(core, node, result, ret);
    } else if (node->state == CAU_NODE_PRE_GATE || node->state == CAU_NODE_POST_GATE) {
        cau_gate_result(core, node, result, ret);
    } else {
        dispatch_result(core, node, result, ret);
    }
    cau_touch(core, node);
}
