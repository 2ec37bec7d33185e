/* Whose turn comes next: the nodes in their order, as far as sites, time, canaries and the guard
 * allow. */
#include "core/run/run.h"

/* It will not be begun any more, or not again. */
static void cancel_node(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                        struct cau_actions *ret)
{
    if (node->attempts > 0 || cau_was_worked_on(node)) {
        cau_node_give_up(core, node, why, ret);
    } else {
        cau_node_finish(core, node, CAU_STATUS_CANCELED, why, ret);
    }
    cau_recount(core, node);
}

/* Is another node still out because its installer has outlasted its attempt? Its wait has a limit.
 */
static bool awaits_installer(const struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = 0; !cau_is_suspended(node) && i < core->active_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_active(core)[i]);
        if (other->state == CAU_NODE_WAITING && cau_is_suspended(other) &&
            other->why == CAU_WHY_NODE_BUSY) {
            return true;
        }
    }
    return false;
}

/* Begins the node if the guard allows it. Returns whether those behind it may be tried: a node held
 * up by a fault of its own is passed over for the time being; what holds up the cluster holds up
 * all. */
static bool offer_turn(struct cau_core *core, struct cau_node *node, bool taken_out,
                       struct cau_actions *ret)
{
    if (node->epoch.not_now_since != CAU_NEVER && node->step.limit != CAU_NEVER &&
        core->now < node->step.limit) {
        /* It is asked again then. */
        cau_set_timer(core, node, cau_msec_min(node->step.limit, cau_doubt_next_look(core, node)));
        return true;
    }
    enum cau_reason why = cau_guard_admit(core, node);
    if (why == CAU_WHY_PAUSED || why == CAU_WHY_STOPPING ||
        (why == CAU_WHY_PARALLEL_LIMIT &&
         core->turn_count >= core->plan.policy.max_parallel_nodes)) {
        return false;
    }
    if (cau_reason_has(why, CAU_REASON_ONLY_IF_OUT) && !taken_out) {
        why = CAU_WHY_NONE;
    }
    if (why == CAU_WHY_SPARE_VOTES) {
        /* The reason that was reported no longer holds. */
        if (node->step.blocked_since != CAU_NEVER) {
            cau_node_wait(core, node, why, ret);
        }
        return true;
    }
    bool may_pass = why == CAU_WHY_CONFLICT || why == CAU_WHY_QUORUM_WOULD_BE_LOST;
    if (why == CAU_WHY_PARALLEL_LIMIT ||
        (may_pass && (core->turn_count > 0 || awaits_installer(core, node))) ||
        (taken_out && cau_canary_blocks(core, node))) {
        /* our own nodes are in the way, and they come back: that costs no patience */
        node->step.blocked_since = CAU_NEVER;
        return true;
    }
    if (why == CAU_WHY_NONE && taken_out && cau_gate_blocks(core, node)) {
        node->step.blocked_since = CAU_NEVER;
        return true;
    }
    if (why == CAU_WHY_NONE) {
        cau_node_admit(core, node, ret);
        cau_recount(core, node);
        return true;
    }
    cau_node_wait(core, node, why, ret);
    cau_msec end = cau_wait_end(core, node);
    cau_set_timer(core, node, cau_msec_min(end, cau_doubt_next_look(core, node)));
    if (cau_guard_is_permanent(core, node, why) || core->now >= end) {
        cau_node_give_up(core, node, why, ret);
        cau_recount(core, node);
        return true;
    }
    return !cau_reason_has(why, CAU_REASON_BLOCKS_ALL);
}

/* The usual case: no slot is free, and no window or time limit can rule a node out. */
static bool must_all_wait(const struct cau_core *core)
{
    return core->turn_count >= core->plan.policy.max_parallel_nodes &&
           core->plan.window_count == 0 && core->now < cau_begin_until(core);
}

/* May the node be looked at, once a node before it needs a rest (`resting`)? */
static bool is_candidate(const struct cau_core *core, const struct cau_node *node, bool resting)
{
    bool held = node->epoch.not_now_since != CAU_NEVER;
    return node->state == CAU_NODE_WAITING && (cau_is_suspended(node) || node->epoch.dropped ||
                                               (!core->gates_owed && (!resting || held)));
}

/* "Not now" has lasted until the node has to wait for another window [SPEC 2.13]. Returns false if
 * the node has failed for that. */
static bool may_wait(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (cau_defer_allowed(core)) {
        return true;
    }
    enum cau_reason why = (enum cau_reason)node->held_by;
    cau_node_give_up(core, node, why == CAU_WHY_GATE_CLOSED ? CAU_WHY_GATE_TIMEOUT : why, ret);
    cau_recount(core, node);
    return false;
}

/* Others used up the window before the node could be asked again: it is not lost to "not now". */
static void forget_not_now(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->epoch.not_now_since != CAU_NEVER) {
        node->epoch.not_now_since = CAU_NEVER;
        cau_node_unblock(core, node, ret);
    }
}

/* The attempt that was deferred goes on where it was. The node may have booted meanwhile. */
static void repeat_post_gate(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    node->epoch.in_turn = true;
    core->turn_count++;
    node->attempts++;
    node->boot_before = node->facts.boot_id;
    node->epoch.not_now_since = CAU_NEVER;
    node->epoch.deferred_until = 0;
    cau_activate(core, node);
    cau_node_enter(core, node, CAU_NODE_POST_GATE, CAU_WHY_NONE, ret);
    cau_recount(core, node);
}

/* Asks the gates that are owed. Returns when the next of the others are due, or CAU_NEVER. */
static cau_msec admit_owed_gates(struct cau_core *core, struct cau_actions *ret)
{
    cau_msec until = CAU_NEVER;
    bool any = false;
    for (uint32_t i = 0; core->gates_owed && i < core->plan.node_count; i++) {
        struct cau_node *node = cau_node_at(core, i);
        any |= node->stored.gates_owed && !cau_final(node->state);
        if (!node->stored.gates_owed || node->state != CAU_NODE_WAITING || core->paused) {
            continue;
        }
        cau_msec from = cau_window_next_turn(core, node);
        if (from > core->now && from != CAU_NEVER) {
            until = cau_msec_min(until, from);
        } else if (ret->capacity - ret->count < CAU_STEP_HEADROOM) {
            core->more = true;
        } else if (core->turn_count < core->plan.policy.max_parallel_nodes) {
            repeat_post_gate(core, node, ret);
        }
    }
    core->gates_owed = any;
    return until;
}

/* A resume that counted as failed may take effect late. The node is then in service, and its retry
 * needs a window like any other turn. */
static void notice_late_resume(struct cau_core *core, struct cau_node *node)
{
    if (node->state == CAU_NODE_WAITING && cau_is_suspended(node) && !node->epoch.dropped &&
        node->facts.standby != CAU_STANDBY_OURS) {
        cau_node_mark_resumed(core, node);
        node->intent = CAU_INTENT_NONE;
        cau_deactivate(core, node);
        cau_recount(core, node);
    }
}

/* Too many windows have passed without its turn: it fails for what it has waited for. If nothing
 * has held it up, the windows are too short for the scans and its turn together [SPEC 2.14]. */
static void give_up_on_windows(struct cau_core *core, struct cau_node *node,
                               struct cau_actions *ret)
{
    if (node->stored.waited_for == CAU_WHY_NONE) {
        cancel_node(core, node, CAU_WHY_NO_WINDOW, ret);
        return;
    }
    cau_node_give_up(core, node, (enum cau_reason)node->stored.waited_for, ret);
    cau_recount(core, node);
}

/* The first node that needs a rest of the run keeps all behind it waiting, so that the order holds.
 * Only a node that is out of service already goes on regardless, and one that was told "not now"
 * neither keeps others waiting nor waits for them. */
void cau_admit(struct cau_core *core, struct cau_actions *ret)
{
    const uint32_t *order = cau_order(core), count = core->plan.node_count;
    enum cau_reason rest = CAU_WHY_NONE;
    cau_msec until = CAU_NEVER;
    const struct cau_node *next = NULL; /* the first whose turn does not fit */
    bool others_first = false;          /* a node before it has time, and is waited for */
    bool lacks_votes = false; /* a node before it does, so only those that are out go on */
    cau_order_skip_finished(core);
    if (must_all_wait(core)) {
        return;
    }
    cau_msec deferred_until = cau_stopping(core) ? CAU_NEVER : admit_owed_gates(core, ret);
    for (uint32_t i = core->order_next; i < count && !cau_stopping(core); i++) {
        struct cau_node *node = cau_node_at(core, order[i]);
        notice_late_resume(core, node);
        if (!is_candidate(core, node, rest != CAU_WHY_NONE) ||
            (lacks_votes && !cau_is_suspended(node))) {
            continue;
        }
        if (ret->capacity - ret->count < CAU_STEP_HEADROOM) {
            core->more = true;
            return;
        }
        if (cau_marks_hold_back(core, node) || cau_site_holds_back(core, node, ret)) {
            continue;
        }
        bool taken_out = !cau_work_none(core, node); /* [SPEC 2.2] */
        bool leaves = taken_out && !cau_is_suspended(node) && !node->epoch.dropped;
        bool deferred = !taken_out && node->epoch.deferred_until != 0; /* by its pre script */
        cau_msec from = leaves || deferred ? cau_window_next_turn(core, node) : core->now;
        if (from > core->now && node->epoch.deferred_until == 0) {
            forget_not_now(core, node, ret);
        }
        if (from == CAU_NEVER) {
            cancel_node(core, node, CAU_WHY_NO_WINDOW, ret);
        } else if (taken_out && from >= cau_begin_until(core)) {
            cancel_node(core, node, CAU_WHY_BEGIN_UNTIL, ret);
        } else if (from > core->now && node->epoch.not_now_since != CAU_NEVER) {
            deferred_until =
                cau_msec_min(deferred_until, may_wait(core, node, ret) ? from : CAU_NEVER);
        } else if (from > core->now && cau_window_idle_too_often(core, node)) {
            give_up_on_windows(core, node, ret);
        } else if (from > core->now) {
            rest = CAU_WHY_WINDOW_CLOSED;
            next = next != NULL ? next : node;
            until = from;
        } else if (leaves && cau_plan_node_at(core, order[i])->coordinates) {
            rest = CAU_WHY_HAND_OVER;
        } else if (offer_turn(core, node, taken_out, ret)) {
            others_first = others_first || (node->state == CAU_NODE_WAITING &&
                                            !(taken_out && cau_canary_blocks(core, node)));
        } else if (node->why == CAU_WHY_QUORUM_WOULD_BE_LOST && core->turn_count == 0) {
            lacks_votes = others_first = true; /* they may be those of a node awaiting its retry */
        } else {
            return;
        }
    }
    if (deferred_until != CAU_NEVER) {
        rest = CAU_WHY_WINDOW_CLOSED;
        until = cau_msec_min(until, deferred_until);
    }
    if (rest != CAU_WHY_NONE && !others_first && !cau_stopping(core)) {
        cau_rest_begin(core, rest, until, next, ret);
    }
}
