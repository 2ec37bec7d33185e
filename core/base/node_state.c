/* The basic changes of a node: its state [SPEC 2.3], its waits, its timer and its error. */
#include "core/base/base.h"

#include <assert.h>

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
    [CAU_NODE_SUSPENDING] =
        BIT(WAITING_FOR_STORAGE) | BIT(INSTALLING) | BIT(RESTARTING) | BIT(RESCANNING) | BACK,
    [CAU_NODE_INSTALLING] = WORK | MIDWAY,
    [CAU_NODE_RESTARTING] = BIT(VERIFYING) | BACK,
    [CAU_NODE_VERIFYING] = BIT(INSTALLING) | BIT(RESCANNING) | BACK,
    [CAU_NODE_RESCANNING] =
        BIT(STAGING) | BIT(WAITING_FOR_STORAGE) | BIT(SUSPENDING) | BIT(RESTARTING) | BACK,
    [CAU_NODE_RESUMING] = BIT(SOAKING) | BIT(POST_SCRIPT) | END,
    [CAU_NODE_SOAKING] = BIT(POST_SCRIPT) | END,
    [CAU_NODE_POST_SCRIPT] = END,
    [CAU_NODE_POST_GATE] = BIT(WAITING) | FINALS,
    /* The watch revises results [SPEC 11.2]. */
    [CAU_NODE_SUCCEEDED] = BIT(PARTIALLY_FAILED) | BIT(FAILED),
    [CAU_NODE_PARTIALLY_FAILED] = BIT(PARTIALLY_FAILED) | BIT(FAILED),
};

/* The one writer of a node's state. */
void cau_node_enter(struct cau_core *core, struct cau_node *node, uint8_t state, uint8_t why,
                    struct cau_actions *ret)
{
    assert((cau_node_next[node->state] & 1u << state) != 0);
    node->state = state;
    node->why = why;
    node->since = core->now;
    node->step = CAU_NEW_STEP;
    node->epoch.dropped &= state == CAU_NODE_WAITING;
    if (state < CAU_NODE_EXCLUDED) { /* results have a record of their own */
        cau_emit_status(core, ret, node, state, why, false);
        cau_touch(core, node);
    }
}

/* Why the node waits is told once, until it changes. */
void cau_node_set_reason(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                         struct cau_actions *ret)
{
    if (node->why != why) {
        node->why = (uint8_t)why;
        cau_emit_status(core, ret, node, node->state, (uint8_t)why, false);
    }
}

/* Is this node in a step of its turn that explains why others are refused? A node that only waits
 * explains nothing, or two would wait for each other forever. */
static bool causes_refusal(const struct cau_node *node, enum cau_reason why)
{
    if (why == CAU_WHY_NOT_IDLE) {
        bool drains = node->state == CAU_NODE_SUSPENDING &&
                      node->facts.standby == CAU_STANDBY_OURS && node->why != CAU_WHY_NOT_IDLE;
        return drains || (node->state > CAU_NODE_SUSPENDING && node->state <= CAU_NODE_RESUMING);
    }
    return (why == CAU_WHY_QUORUM_WOULD_BE_LOST || why == CAU_WHY_FEATURE_SET_DOOR) &&
           node->epoch.in_turn && (cau_restart_ordered(node) || node->step.stack_stopped);
}

static bool waits_for_other(const struct cau_core *core, const struct cau_node *node,
                            enum cau_reason why)
{
    for (uint32_t i = 0; i < core->active_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_active(core)[i]);
        if (other != node && causes_refusal(other, why)) {
            return true;
        }
    }
    return why == CAU_WHY_SPARE_VOTES || why == CAU_WHY_NODE_IN_DOUBT;
}

/* The node is held up, and that tries its patience, unless another node's limits end the wait
 * [SPEC 5.6, 5.12, 11.1]. */
void cau_node_wait(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                   struct cau_actions *ret)
{
    bool for_other = waits_for_other(core, node, why);
    node->step.blocked_since =
        for_other ? CAU_NEVER : cau_msec_min(node->step.blocked_since, core->now);
    cau_node_set_reason(core, node, why, ret);
}

void cau_node_unblock(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    node->step.blocked_since = CAU_NEVER;
    cau_node_set_reason(core, node, CAU_WHY_NONE, ret);
}

void cau_service_wait(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                      uint32_t service, struct cau_actions *ret)
{
    if (node->why != why || node->service != service) { /* for `caucus status` */
        if (why == CAU_WHY_SERVICE_RECOVERING) {
            cau_lock_write_later(core);
        } else {
            core->lock.tell_at = core->now;
        }
    }
    if (node->service != service && cau_why_names_service(node->why)) {
        node->why = CAU_WHY_NONE; /* report the new service even if the reason is the same */
    }
    node->service = service;
    cau_node_set_reason(core, node, why, ret);
}

/* While the barrier is being passed the last refusal does not hold any more. A cluster at work
 * leaves it open. */
static bool is_refused(const struct cau_node *node)
{
    bool busy = node->step.barrier == CAU_BARRIER_OPEN && node->why == CAU_WHY_NOT_IDLE;
    return node->step.blocked_since != CAU_NEVER &&
           (node->step.barrier == CAU_BARRIER_SHUT || busy);
}

bool cau_node_wait_expired(const struct cau_core *core, const struct cau_node *node)
{
    return is_refused(node) && core->now >= cau_wait_end(core, node);
}

void cau_node_update_timer(struct cau_core *core, struct cau_node *node)
{
    cau_msec at = node->step.limit;
    if (is_refused(node)) {
        at = cau_msec_min(at, cau_wait_end(core, node));
    }
    cau_msec grace = cau_stopping(core) ? CAU_DOWN_MS : CAU_LOST_GRACE_MS;
    if (node->gone_since != CAU_NEVER && core->now < node->gone_since + grace) {
        at = cau_msec_min(at, node->gone_since + grace);
    }
    if ((node->state == CAU_NODE_WAITING || cau_final(node->state)) && at <= core->now) {
        at = CAU_NEVER; /* the run decides about it in this step, or news do */
    }
    bool idle =
        cau_final(node->state) || (node->state == CAU_NODE_WAITING && !node->epoch.in_turn &&
                                   node->step.blocked_since == CAU_NEVER);
    if (idle && !(cau_is_left_suspended(node) && node->local.result_owed)) {
        at = CAU_NEVER;
    }
    cau_set_timer(core, node, cau_msec_min(at, cau_doubt_next_look(core, node)));
}

uint32_t cau_trouble_time(const struct cau_core *core, cau_msec at)
{
    return (uint32_t)cau_msec_min(1 + cau_msec_max(0, at - core->start) / 1000, UINT32_MAX - 1);
}

void cau_node_date_trouble(const struct cau_core *core, struct cau_node *node)
{
    /* What fails after a request to stop is not why the run ended. */
    if (node->stored.trouble_s != 0 || cau_reason_has(core->stop_why, CAU_REASON_CANCELS_RUN)) {
        return;
    }
    bool went_down = node->stored.crashed || (!node->facts.member && !cau_restart_lost(node));
    node->stored.trouble_s = cau_trouble_time(core, went_down ? node->left_at : core->now);
}

/* Keeps the first failure of the attempt and tells of each; a retry may still repair it. */
void cau_node_error(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                    struct cau_actions *ret)
{
    if (why == CAU_WHY_NODE_LOST && node->facts.shut_down && node->stored.watch != CAU_WATCH_OFF) {
        why = CAU_WHY_UNCHECKED; /* an orderly shutdown has only interrupted its checks */
    }
    bool is_loss = why == CAU_WHY_NODE_LOST;
    if (is_loss && node->facts.member && !node->facts.clean) {
        why = CAU_WHY_NODE_UNCLEAN; /* it still runs [SPEC 9.21] */
    }
    if (node->error == CAU_WHY_NONE) {
        bool fenced = why == CAU_WHY_NODE_LOST && node->local.fenced;
        /* Another service may have stopped the run for the same reason. */
        bool is_own = cau_services_have_failed(node) && cau_why_names_service((uint8_t)why);
        node->attempt.error_service =
            is_own ? node->service : cau_service_of(core, node, (uint8_t)why);
        node->error = (uint8_t)(fenced ? CAU_WHY_FENCED : why);
        cau_node_date_trouble(core, node);
        bool back = node->state >= CAU_NODE_RESUMING;
        if (is_loss && back && cau_canary_is(core, node)) {
            cau_run_stop(core, CAU_WHY_CANARY_FAILED); /* a retry would hide it [SPEC 2.12] */
        }
    }
    cau_emit_status(core, ret, node, node->state, (uint8_t)why, true);
}

void cau_node_record_work(const struct cau_core *core, struct cau_node *node, enum cau_work kind)
{
    node->stored.work |= (uint8_t)kind;
    cau_canary_enlist(core, node);
}

void cau_node_forget_suspend(struct cau_node *node)
{
    if (cau_is_suspended(node) && !node->attempt.drained_before) {
        node->stored.work &= (uint8_t)~CAU_WORK_DRAIN;
        node->stored.canary &= cau_was_worked_on(node);
    }
    node->stored.out = CAU_OUT_NO;
    node->suspended_at = CAU_NEVER;
}

void cau_node_mark_resumed(struct cau_core *core, struct cau_node *node)
{
    if (node->suspended_at != CAU_NEVER) {
        node->suspended_ms += core->now - node->suspended_at;
    }
    node->suspended_at = CAU_NEVER;
    node->stored.out = cau_is_suspended(node) ? CAU_OUT_NO : node->stored.out;
}

void cau_node_mark_suspended(struct cau_core *core, struct cau_node *node)
{
    if (!cau_is_suspended(node)) {
        node->stored.out = CAU_OUT_OURS;
        node->suspended_at = core->now;
    }
}

void cau_node_want_restart(struct cau_node *node, bool wanted)
{
    if (wanted && node->stored.restart_need == CAU_NEED_NONE) {
        node->stored.restart_need = CAU_NEED_DUE;
    }
}
