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
 * restart is needed. This file has the table, the moves between attempts and the barrier;
 * node_work.c talks to plug-ins and scripts, node_out.c takes nodes out and brings them back,
 * node_end.c gives them their results; service.c and service_return.c guard their services. */
#include "core/service.h"
#include "core/state.h"

#include <assert.h>
#include <string.h>

#define BIT(state) (1u << CAU_NODE_##state)
#define FINALS     (BIT(SUCCEEDED) | BIT(PARTIALLY_FAILED) | BIT(FAILED) | BIT(CANCELED))
#define TAKE       (BIT(PRE_GATE) | BIT(PRE_SCRIPT) | BIT(WAITING_FOR_STORAGE) | BIT(SUSPENDING))
#define WORK       (TAKE | BIT(INSTALLING) | BACK)
#define END        (BIT(POST_GATE) | BIT(WAITING) | FINALS)
#define BACK       (BIT(RESUMING) | BIT(SOAKING) | BIT(POST_SCRIPT) | END)
#define MIDWAY     (BIT(RESTARTING) | BIT(VERIFYING) | BIT(RESCANNING))

/* Allowed next states. MIDWAY from Waiting is a take-over's entry. */
const uint32_t cau_node_next[CAU_NODE_STATES] = {
    [CAU_NODE_WAITING] = BIT(SCANNING) | BIT(EXCLUDED) | WORK | MIDWAY,
    [CAU_NODE_SCANNING] = BIT(STAGING) | WORK,
    [CAU_NODE_STAGING] = WORK,
    [CAU_NODE_PRE_GATE] = WORK,
    [CAU_NODE_PRE_SCRIPT] = WORK,
    [CAU_NODE_WAITING_FOR_STORAGE] = BIT(SUSPENDING) | BACK,
    [CAU_NODE_SUSPENDING] = BIT(INSTALLING) | BIT(RESTARTING) | BIT(RESCANNING) | BACK,
    [CAU_NODE_INSTALLING] = WORK | MIDWAY,
    [CAU_NODE_RESTARTING] = BIT(VERIFYING) | BACK,
    [CAU_NODE_VERIFYING] = BIT(INSTALLING) | BIT(RESCANNING) | BACK,
    [CAU_NODE_RESCANNING] =
        BIT(STAGING) | BIT(WAITING_FOR_STORAGE) | BIT(SUSPENDING) | BIT(RESTARTING) | BACK,
    [CAU_NODE_RESUMING] = BIT(SOAKING) | BIT(POST_SCRIPT) | END,
    [CAU_NODE_SOAKING] = BIT(POST_SCRIPT) | END,
    [CAU_NODE_POST_SCRIPT] = END,
    [CAU_NODE_POST_GATE] = BIT(WAITING) | FINALS,
};

/* The one writer of a node's state. */
void cau_node_enter(struct cau_core *core, struct cau_node *node, uint8_t state, uint8_t why,
                    struct cau_actions *ret)
{
    assert((cau_node_next[node->state] & 1u << state) != 0);
    node->state = state;
    node->why = why;
    node->since = core->now;
    node->limit = CAU_NEVER;
    node->blocked_since = CAU_NEVER;
    node->barrier = CAU_BARRIER_SHUT;
    node->phase = CAU_PHASE_READY;
    node->returned = false;
    node->stack_stopped = false;
    node->dropped &= state == CAU_NODE_WAITING;
    if (state < CAU_NODE_EXCLUDED) { /* results have a record of their own */
        cau_emit_status(core, ret, node, state, why, false);
        cau_touch(core, node);
    }
}

/* Why the node waits is told once, until it changes. */
void cau_node_tell(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                   struct cau_actions *ret)
{
    if (node->why != why) {
        node->why = (uint8_t)why;
        cau_emit_status(core, ret, node, node->state, (uint8_t)why, false);
    }
}

/* The node is held up, and that tries its patience, except for spare votes [SPEC 5.12]. */
void cau_node_wait(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                   struct cau_actions *ret)
{
    node->blocked_since =
        why == CAU_WHY_SPARE_VOTES ? CAU_NEVER : cau_msec_min(node->blocked_since, core->now);
    cau_node_tell(core, node, why, ret);
}

void cau_node_unblock(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    node->blocked_since = CAU_NEVER;
    cau_node_tell(core, node, CAU_WHY_NONE, ret);
}

/* Passes an irreversible action [SPEC 4.5]: guard, then a lock write that tells a successor what is
 * intended, then a view younger than all this, then the guard again. True: act now. */
bool cau_node_barrier(struct cau_core *core, struct cau_node *node,
                      enum cau_reason (*guard)(const struct cau_core *, const struct cau_node *),
                      enum cau_intent intent, struct cau_actions *ret)
{
    if (node->barrier == CAU_BARRIER_WANTED || node->barrier == CAU_BARRIER_WRITING) {
        return false;
    }
    if (node->barrier == CAU_BARRIER_OPEN && core->view_at < node->barrier_at) {
        return false;
    }
    bool open = node->barrier == CAU_BARRIER_OPEN;
    node->barrier = CAU_BARRIER_SHUT;
    enum cau_reason why = guard(core, node);
    if (why != CAU_WHY_NONE) {
        if (open && why == CAU_WHY_NOT_IDLE) {
            node->barrier =
                CAU_BARRIER_OPEN; /* our own write woke the scheduler: a further one would again */
        }
        cau_node_wait(core, node, why, ret);
        return false;
    }
    if (open && cau_reason_has(node->why, CAU_REASON_DRAIN_REFUSED)) {
        node->blocked_since = CAU_NEVER; /* the reason stands until the what-if allows the drain */
        return true;
    }
    if (open) {
        cau_node_unblock(core, node, ret);
        return true;
    }
    node->barrier = CAU_BARRIER_WANTED;
    node->barrier_at = core->now;
    node->intent = (uint8_t)intent;
    core->lock.wanted = true;
    return false;
}

/* Gone for longer than an installer may restart the cluster stack, or booted without our doing. */
bool cau_node_lost(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    if (!facts->clean || (facts->boot_id != 0 && facts->boot_id != node->boot_before)) {
        return true;
    }
    return node->gone_since != CAU_NEVER && core->now >= node->gone_since + CAU_LOST_GRACE_MS;
}

/* Suspended by us, and yet in service again: somebody else resumed it. */
bool cau_node_slipped(const struct cau_node *node)
{
    return node->suspended && node->facts.standby == CAU_STANDBY_NO;
}

/* Updates of this cluster's plug-ins are installed while roles still run. */
bool cau_node_live(const struct cau_core *core, const struct cau_node *node)
{
    if (core->plan.policy.pause != CAU_PAUSE_AUTO || node->drains_first) {
        return false;
    }
    for (uint32_t i = 0; i < core->plan.plugin_count && !core->plan.policy.drain_only_for_restart;
         i++) {
        if (!core->plan.plugins[i].live) {
            return false;
        }
    }
    return true;
}

enum cau_reason cau_cause(const struct cau_result *result, enum cau_reason otherwise)
{
    bool known = cau_reason_has(result->why, CAU_REASON_FROM_EXECUTOR);
    return known ? (enum cau_reason)result->why : otherwise;
}

/* Keeps the first failure of the attempt and tells of each; a retry may still repair it. */
void cau_node_error(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                    struct cau_actions *ret)
{
    if (node->error == CAU_WHY_NONE) {
        bool fenced = why == CAU_WHY_NODE_LOST && node->fenced;
        node->error_service = cau_service_of(core, node, (uint8_t)why);
        node->error = (uint8_t)(fenced ? CAU_WHY_FENCED : why);
        bool back = node->state >= CAU_NODE_RESUMING;
        if (why == CAU_WHY_NODE_LOST && back && cau_canary_is(core, node)) {
            cau_run_stop(core, CAU_WHY_CANARY_FAILED); /* a retry would hide it [SPEC 2.12] */
        }
    }
    cau_emit_status(core, ret, node, node->state, (uint8_t)why, true);
}

void cau_node_cancel(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    for (uint32_t i = 0; i < core->plan.plugin_count; i++) {
        if (node->plugin_op[i] != 0) {
            cau_emit_cancel(core, ret, cau_index(core, node), node->plugin_op[i]);
            node->plugin_op[i] = 0;
        }
    }
    if (node->op != 0) {
        cau_emit_cancel(core, ret, cau_index(core, node), node->op);
        node->op = 0;
    }
    node->barrier = CAU_BARRIER_SHUT;
}

void cau_node_fail_attempt(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                           struct cau_actions *ret)
{
    cau_node_error(core, node, why, ret);
    cau_node_cancel(core, node, ret);
    cau_node_wind_down(core, node, ret);
}

/* The work is over, well or not: bring the node back, then its post script, then the result. */
void cau_node_wind_down(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    const struct cau_policy *policy = &core->plan.policy;
    /* Until the attempt has ended, a successor goes on from the resume. */
    node->intent = node->suspended || node->begun ? CAU_INTENT_RESUME : CAU_INTENT_NONE;
    bool worked_on = node->begun && !cau_node_was_put_off(node);
    if ((node->suspended || worked_on) && cau_down_now(core, node)) {
        if (node->error == CAU_WHY_NONE && !node->stopped) {
            cau_node_error(core, node, CAU_WHY_NODE_LOST, ret);
        }
        node->dropped = true;
        core->lock.tell = true;
        cau_node_end_attempt(core, node, ret);
        return;
    }
    /* A retry that found nothing to do still has its services judged, and its soak [SPEC 3.1]. */
    bool was_out = node->suspended_ms > 0 && node->error == CAU_WHY_NONE && !node->stopped;
    if (node->suspended ? node->state != CAU_NODE_RESUMING
                        : was_out && node->state < CAU_NODE_RESUMING) {
        core->lock.tell = true;
        cau_node_enter(core, node, CAU_NODE_RESUMING, CAU_WHY_NONE, ret);
        return;
    }
    bool soak = policy->soak_ms > 0 && node->error == CAU_WHY_NONE && node->begun && node->pre_done;
    if (soak && node->state == CAU_NODE_RESUMING && !cau_stopping(core)) {
        cau_node_enter(core, node, CAU_NODE_SOAKING, CAU_WHY_NONE, ret);
        return;
    }
    if (policy->post_script && node->pre_done && node->state < CAU_NODE_POST_SCRIPT) {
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

static void new_attempt(struct cau_core *core, struct cau_node *node)
{
    node->attempt++;
    node->intent = CAU_INTENT_NONE;
    node->error = CAU_WHY_NONE;
    node->plugins_failed = 0;
    node->plugins_broken = 0;
    node->suspend_tries = 0;
    node->degraded_since = CAU_NEVER;
    node->refused_since = CAU_NEVER;
    node->error_service = 0;
    node->drain_unproven = false;
    node->drains_first = false;
    node->pre_done = false;
    node->installed_any = false;
    node->touched = false;
    node->restart_pending = false;
    node->unsure = node->inherited = false;
    /* The facts may be older than the last installation. */
    node->restart_wanted = node->facts.restart_needed || node->restart_required ||
                           core->plan.policy.pause == CAU_PAUSE_DRAIN_AND_REBOOT;
    node->boot_before = node->facts.boot_id;
    node->restart_owed |= !node->begun && node->facts.restart_needed;
    node->was_standby = node->facts.standby == CAU_STANDBY_OTHER;
    if (node->suspended && node->facts.standby != CAU_STANDBY_OURS) {
        cau_out_account(core, node); /* a resume took effect that nobody told us of */
    }
    if (node->facts.standby == CAU_STANDBY_OURS && !node->suspended) {
        node->suspended = true; /* left by an earlier run: brought back at the end of this one */
        node->suspended_at = core->now;
    }
    cau_new_attempt_rows(core, node);
}

/* Its turn has come: the guard said yes. */
void cau_node_admit(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    node->turn = true;
    core->turn_count++;
    cau_activate(core, node);
    cau_node_unblock(core, node, ret);
    uint8_t early = node->error; /* of the scan before its turn */
    /* asked again whether this is a good moment, it is not scanned again */
    bool retry = !node->scanned || (node->attempt > 0 && node->not_now_since == CAU_NEVER);
    new_attempt(core, node);
    if (retry) {
        cau_work_begin_scan(core, node, ret);
        return;
    }
    node->error = early;
    cau_work_begin(core, node, ret);
}

/* Before its turn a node scans and stages, or has its result at once [SPEC 2.2]. */
static void prepare(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (cau_plan_node_at(core, cau_index(core, node))->excluded) {
        cau_node_finish(core, node, CAU_STATUS_CANCELED, CAU_WHY_EXCLUDED, ret);
    } else if (!node->facts.member || !node->facts.reachable) {
        cau_node_finish(core, node, CAU_STATUS_FAILED, CAU_WHY_OFFLINE_AT_START, ret);
    } else {
        /* A successor repeats the scan or download that had this error [SPEC 4.7]. */
        if (node->attempt == 0 || cau_node_was_put_off(node)) {
            node->error = CAU_WHY_NONE;
        }
        node->boot_before = node->facts.boot_id;
        node->pre_done = false;
        cau_work_begin_scan(core, node, ret);
    }
}

/* A fault of its own held it back, and others went first: when it is over, it is they who keep it
 * waiting; when it is another one by now, that one does. */
static void tell_fault(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    enum cau_reason fault = cau_guard_fault(node);
    bool told = cau_reason_has(node->why, CAU_REASON_NODE_FAULT);
    if (told && node->why != fault && core->turn_count >= core->plan.policy.max_parallel_nodes) {
        node->why = (uint8_t)(fault != CAU_WHY_NONE ? fault : CAU_WHY_PARALLEL_LIMIT);
        cau_emit_status(core, ret, node, node->state, node->why, false);
    }
}

/* True while a suspend is on its way: a resume could overtake it [SPEC 3.5]. */
static bool recall_suspend(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->state != CAU_NODE_SUSPENDING || node->op == 0 ||
        node->facts.standby == CAU_STANDBY_OURS) {
        return false;
    }
    if (!node->stopped) {
        cau_emit_cancel(core, ret, cau_index(core, node), node->op);
        node->stopped = true;
    }
    return true;
}

/* Gives its result to a node that has nothing under way. False: it has to be resumed first. */
static bool stop_at_once(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    enum cau_reason why = (enum cau_reason)core->stop_why;
    bool waits = node->state == CAU_NODE_WAITING;
    if (node->gates_owed) { /* as at the gates: judged by what was done */
        node->attempt++;
        cau_node_end_attempt(core, node, ret);
    } else if (waits && node->begun) {
        cau_node_give_up(core, node, why, ret); /* between attempts: judged by the last one */
    } else if (waits || !node->suspended) {
        cau_node_finish(core, node, node->begun ? CAU_STATUS_FAILED : CAU_STATUS_CANCELED, why,
                        ret);
    } else {
        return false;
    }
    return true;
}

/* A stop, or the failed-node limit: what is under way is brought to a safe end [SPEC 3.5]. */
void cau_node_stop(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    switch ((enum cau_node_state)node->state) {
    case CAU_NODE_RESUMING:
    case CAU_NODE_VERIFYING:
        return; /* on the way back already */
    case CAU_NODE_RESTARTING:
        if (node->restart_given) {
            return;
        }
        node->restart_pending = true;
        node->stopped = cau_work_left(core, node);
        break;
    case CAU_NODE_INSTALLING:
        /* with its old feature set, a node that has left the cluster may not be let in again */
        if (node->op != 0 && !node->stopped &&
            !(node->stack_stopped && cau_misses_feature(core, node))) {
            cau_emit_cancel(core, ret, cau_index(core, node), node->op);
        }
        node->stopped = true;
        if (node->op != 0) {
            return; /* its result says what is installed */
        }
        break;
    case CAU_NODE_RESCANNING:
        if (node->unsure || node->error == CAU_WHY_NONE) {
            return; /* its installer may be at it still, or more may be offered: the scan tells */
        }
        break;
    case CAU_NODE_POST_GATE:
    case CAU_NODE_POST_SCRIPT:
    case CAU_NODE_SOAKING:
        if (!cau_in_sight(core, node) && node->error == CAU_WHY_NONE) {
            bool gone = node->gone_since != CAU_NEVER;
            cau_node_error(core, node, gone ? CAU_WHY_NODE_LOST : core->stop_why, ret);
        }
        break; /* everything was installed: judged by what was done */
    case CAU_NODE_WAITING:
    case CAU_NODE_SCANNING:
    case CAU_NODE_STAGING:
    case CAU_NODE_PRE_GATE:
    case CAU_NODE_PRE_SCRIPT:
    case CAU_NODE_WAITING_FOR_STORAGE:
    case CAU_NODE_SUSPENDING:
        if (recall_suspend(core, node, ret) || stop_at_once(core, node, ret)) {
            return;
        }
        cau_service_drain_stopped(core, node, ret);
        node->stopped = true;
        break;
    case CAU_NODE_EXCLUDED:
    case CAU_NODE_SUCCEEDED:
    case CAU_NODE_PARTIALLY_FAILED:
    case CAU_NODE_FAILED:
    case CAU_NODE_CANCELED:
    case CAU_NODE_STATES:
        return;
    }
    cau_node_cancel(core, node, ret);
    cau_node_wind_down(core, node, ret);
}

/* How long a held-up node is waited for: a fault of its own as long as a restart may take. */
cau_msec cau_node_patience(const struct cau_core *core, uint8_t why)
{
    const struct cau_policy *policy = &core->plan.policy;
    if (cau_reason_has(why, CAU_REASON_NO_TIMEOUT)) {
        return CAU_NEVER;
    }
    return cau_reason_has(why, CAU_REASON_REBOOT_TIMEOUT) ? policy->reboot_timeout_ms
                                                          : policy->quorum_wait_ms;
}

/* While the barrier is being passed the last refusal does not hold any more. A cluster at work
 * leaves it open. */
static bool is_refused(const struct cau_node *node)
{
    bool busy = node->barrier == CAU_BARRIER_OPEN && node->why == CAU_WHY_NOT_IDLE;
    return node->blocked_since != CAU_NEVER && (node->barrier == CAU_BARRIER_SHUT || busy);
}

bool cau_node_out_of_patience(const struct cau_core *core, const struct cau_node *node)
{
    return is_refused(node) &&
           core->now >= cau_msec_add(node->blocked_since, cau_node_patience(core, node->why));
}

static void set_timer(struct cau_core *core, struct cau_node *node)
{
    cau_msec at = node->limit;
    if (is_refused(node)) {
        at =
            cau_msec_min(at, cau_msec_add(node->blocked_since, cau_node_patience(core, node->why)));
    }
    cau_msec grace = cau_stopping(core) ? CAU_DOWN_MS : CAU_LOST_GRACE_MS;
    if (node->gone_since != CAU_NEVER && core->now < node->gone_since + grace) {
        at = cau_msec_min(at, node->gone_since + grace);
    }
    if ((node->state == CAU_NODE_WAITING || cau_final(node->state)) && at <= core->now) {
        at = CAU_NEVER; /* the run decides about it in this step, or news do */
    }
    bool idle = cau_final(node->state) || (node->state == CAU_NODE_WAITING && !node->turn &&
                                           node->blocked_since == CAU_NEVER);
    cau_set_timer(core, node, idle && !(node->left && node->owed) ? CAU_NEVER : at);
}

/* The soak does not end while the node is out of sight: it either returns or is lost. */
static void soak(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    cau_msec end = cau_msec_add(node->since, core->plan.policy.soak_ms);
    node->limit = cau_in_sight(core, node) ? end : CAU_NEVER;
    if (cau_node_lost(core, node)) {
        cau_node_fail_attempt(core, node, CAU_WHY_NODE_LOST, ret);
    } else if (core->now >= node->limit) {
        cau_node_wind_down(core, node, ret);
    }
}

static void advance_state(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    switch ((enum cau_node_state)node->state) {
    case CAU_NODE_WAITING:
        if (node->awaited) {
            prepare(core, node, ret);
        } else if (node->dropped && cau_is_there(node)) { /* the end of the attempt it died in */
            cau_node_enter(core, node, CAU_NODE_RESUMING, CAU_WHY_NONE, ret);
            cau_out_resume(core, node, ret);
        } else if (core->let_go) {
            cau_node_tell(core, node, (enum cau_reason)core->rest_why, ret);
        } else {
            tell_fault(core, node, ret);
        }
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
        cau_out_storage(core, node, ret);
        break;
    case CAU_NODE_SUSPENDING:
        cau_out_suspend(core, node, ret);
        break;
    case CAU_NODE_INSTALLING:
        cau_work_install(core, node, ret);
        break;
    case CAU_NODE_RESTARTING:
        cau_out_restart(core, node, ret);
        break;
    case CAU_NODE_VERIFYING:
        cau_out_verify(core, node, ret);
        break;
    case CAU_NODE_RESUMING:
        cau_out_resume(core, node, ret);
        break;
    case CAU_NODE_SOAKING:
        soak(core, node, ret);
        break;
    case CAU_NODE_EXCLUDED:
    case CAU_NODE_SUCCEEDED:
    case CAU_NODE_PARTIALLY_FAILED:
    case CAU_NODE_FAILED:
    case CAU_NODE_CANCELED:
        cau_out_leftover(core, node, ret);
        break;
    case CAU_NODE_STATES:
        assert(false);
        break;
    }
}

void cau_node_advance(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    cau_down_tell(core, node, ret);
    if (!cau_final(node->state) && core->lock.step == CAU_LOCKS_LOST) {
        cau_node_abandon(core, node, ret);
    } else if (!cau_final(node->state) && node->taken) {
        cau_recover_node(core, node, ret);
    } else if (!cau_final(node->state) && core->state == CAU_RUN_STOPPING) {
        cau_node_stop(core, node, ret);
    }
    cau_service_watch(core, node, ret);
    advance_state(core, node, ret);
    set_timer(core, node);
}

void cau_node_result(struct cau_core *core, struct cau_node *node, const struct cau_result *result,
                     struct cau_actions *ret)
{
    if (result->code == CAU_RC_STALE) {
        core->lock.wanted = true; /* somebody knows a newer owner: the lock will tell */
    }
    for (uint32_t i = 0; i < core->plan.plugin_count; i++) {
        if (node->plugin_op[i] == result->id) {
            node->plugin_op[i] = 0;
            cau_work_plugin_result(core, node, (uint8_t)i, result, ret);
            cau_touch(core, node);
            return;
        }
    }
    if (node->op != result->id) {
        return; /* stale: a normal input */
    }
    node->op = 0;
    if (node->state == CAU_NODE_INSTALLING || node->state == CAU_NODE_PRE_SCRIPT ||
        node->state == CAU_NODE_POST_SCRIPT) {
        cau_work_result(core, node, result, ret);
    } else if (node->state == CAU_NODE_PRE_GATE || node->state == CAU_NODE_POST_GATE) {
        cau_gate_result(core, node, result, ret);
    } else {
        cau_out_result(core, node, result, ret);
    }
    cau_touch(core, node);
}
