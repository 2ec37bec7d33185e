/* The closing look: once every node has its result, the run looks at the whole cluster once more,
 * and reports what it finds and what went wrong first [SPEC 11.5, 11.6].
 *
 *     look -> judge each node as found -> raise the level -> judge again -> mark -> list the
 * conditions
 *
 * Nothing of this is stored. A successor takes a look of its own. */
#include "core/conditions.h"
#include "core/run/run.h"

/* A coordinator that has lost the lock does not wait, but uses a view that is at most this old. */
#define RECENT_MS ((int64_t)2 * CAU_OBSERVE_MS)

static void begin_step(struct cau_core *core, enum cau_closing step)
{
    core->closing = (uint8_t)step;
    core->closing_next = 0;
    core->phase_limit = CAU_NEVER;
}

/* Returns what keeps the latest view from showing a working cluster, or CAU_WHY_NONE. */
static enum cau_reason view_defect(const struct cau_core *core)
{
    bool fresh =
        cau_lock_held(core) ? core->recover_at == 0 : core->now - core->view_at <= RECENT_MS;
    if (!fresh || core->observer_count == 0) {
        return CAU_WHY_NOT_OBSERVED;
    }
    if (!core->settled && cau_lock_held(core)) {
        return CAU_WHY_UNSETTLED;
    }
    return core->quorate ? CAU_WHY_NONE : CAU_WHY_QUORUM_LOST;
}

static void record_defect(struct cau_core *core)
{
    core->closing_why = (uint8_t)view_defect(core);
    /* These may be from an earlier look. */
    core->notes &= ~(uint32_t)(CAU_NOTE_NOT_OBSERVED | CAU_NOTE_NO_QUORUM | CAU_NOTE_UNSETTLED);
    if (core->closing_why == CAU_WHY_NOT_OBSERVED) {
        core->notes |= CAU_NOTE_NOT_OBSERVED;
        return;
    }
    core->notes |= core->quorate ? 0u : CAU_NOTE_NO_QUORUM;
    core->notes |= core->closing_why == CAU_WHY_UNSETTLED ? CAU_NOTE_UNSETTLED : 0u;
}

/* Returns whether a node that has yet to be fenced has roles. They count as running until then. */
static bool has_unclean_roles(const struct cau_core *core)
{
    for (uint32_t i = 0; core->unclean_count > 0 && i < core->plan.node_count; i++) {
        const struct cau_node_facts *facts = &cau_node_at(core, i)->facts;
        if (!facts->clean && facts->roles > 0) {
            return true;
        }
    }
    return false;
}

/* A service that is down may need a banned copy as its primary, which has to catch up first. */
static bool awaits_banned_copy(const struct cau_core *core)
{
    for (uint32_t i = 0; core->service_down && i < core->plan.node_count; i++) {
        if (cau_node_at(core, i)->facts.ban_wait == CAU_BAN_WAIT_CATCH_UP) {
            return true;
        }
    }
    return false;
}

static bool is_failover_under_way(const struct cau_core *core)
{
    if (!cau_lock_held(core) || view_defect(core) != CAU_WHY_NONE || core->cluster_maintenance) {
        return false;
    }
    return core->electing || awaits_banned_copy(core) ||
           (!core->idle && (core->service_down || has_unclean_roles(core)));
}

cau_msec cau_closing_deadline(const struct cau_core *core)
{
    if (core->failover_since == CAU_NEVER) {
        return CAU_NEVER;
    }
    /* The run's own reasons to stop do not shorten the wait, since they often cause the failover.
     */
    bool must_end = core->stop_requested || core->stop_why == CAU_WHY_STOP_REQUESTED ||
                    core->now >= cau_msec_add(core->start, core->plan.policy.stop_after_ms);
    cau_msec end = core->failover_since + (must_end ? CAU_PROOF_MS : CAU_FAILOVER_MS);
    return core->now < end ? end : CAU_NEVER;
}

/* Returns whether the run has to wait for a failover. All failovers share one timeout, so that a
 * service that keeps failing cannot hold the run. */
static bool wait_for_failover(struct cau_core *core)
{
    if (!is_failover_under_way(core)) {
        return false;
    }
    core->failover_since = cau_msec_min(core->failover_since, core->now);
    return cau_closing_deadline(core) != CAU_NEVER;
}

/* Waits for a new view with quorum, for a failover, until the watch has judged every node, and
 * for banned copies to catch up. */
static bool look_is_over(struct cau_core *core)
{
    enum cau_reason defect = view_defect(core);
    if (!cau_lock_held(core)) {
        return true;
    }
    if (defect == CAU_WHY_NONE) {
        core->phase_limit = CAU_NEVER;
        return !wait_for_failover(core) && core->doubt_count == 0 &&
               !cau_bans_are_awaited(core, !cau_stopping(core));
    }
    cau_msec limit = cau_stopping(core) ? CAU_PROOF_MS : CAU_LOCK_GIVE_UP_MS;
    core->phase_limit = cau_msec_min(core->phase_limit, core->now + limit);
    return core->now >= core->phase_limit || (cau_stopping(core) && defect == CAU_WHY_QUORUM_LOST);
}

static void list_conditions(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (core->closing_why == CAU_WHY_NOT_OBSERVED) {
        return;
    }
    uint8_t mark = cau_lock_held(core) ? cau_mark_of(node).why : node->facts.mark;
    uint32_t conditions =
        cau_conditions_of(&node->facts, core->cluster_maintenance, mark != CAU_WHY_NONE);
    conditions |= cau_feature_set_locked_out(core, node) ? CAU_CONDITION_LOCKED_OUT : 0u;
    if (conditions != 0) {
        cau_emit_status(core, ret, node, node->state, CAU_WHY_NONE, false);
        ret->list[ret->count - 1].record.conditions = conditions;
    }
}

/* If the look saw nothing, only a node that was last seen down is judged. */
static void judge_node(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    bool was_down = node->stored.watch != CAU_WATCH_OFF && node->local.known &&
                    (!node->facts.member || !node->facts.clean);
    if (core->closing_why != CAU_WHY_NOT_OBSERVED || was_down) {
        cau_watch_conclude(core, node, ret);
    }
}

/* A node may have come into doubt while the level was raised. */
static bool has_new_doubt(const struct cau_core *core)
{
    return core->doubt_count > 0 && cau_lock_held(core) && view_defect(core) == CAU_WHY_NONE;
}

/* A node may have gone down while the level was raised. */
static void judge_node_again(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->status == CAU_STATUS_SUCCEEDED) {
        judge_node(core, node, ret);
    }
}

/* Visits every node. False: the step's buffer is full. */
static bool visit_nodes(struct cau_core *core,
                        void (*visit)(struct cau_core *, struct cau_node *, struct cau_actions *),
                        struct cau_actions *ret)
{
    for (; core->closing_next < core->plan.node_count; core->closing_next++) {
        struct cau_node *node = cau_node_at(core, core->closing_next);
        if (ret->capacity - ret->count < CAU_STEP_HEADROOM) {
            core->more = true;
            return false;
        }
        visit(core, node, ret);
        cau_recount(core, node);
    }
    return true;
}

bool cau_closing_advance(struct cau_core *core, struct cau_actions *ret)
{
    if (core->closing == CAU_CLOSING_NOT_BEGUN) {
        /* The look must show which other marks an acquittal has emptied [SPEC 10.4]. */
        if (core->acquitted && cau_lock_held(core) && cau_marks_are_unstored(core)) {
            return false;
        }
        begin_step(core, CAU_CLOSING_LOOKING);
        if (cau_lock_held(core)) {
            core->recover_at = core->now;
            cau_emit_observe(core, ret);
        }
    }
    if (core->closing == CAU_CLOSING_LOOKING && look_is_over(core)) {
        record_defect(core);
        begin_step(core, CAU_CLOSING_JUDGING);
    }
    /* The results of a run that another coordinator has continued are that one's to judge. */
    bool elsewhere = core->stop_why == CAU_WHY_CONTINUED_ELSEWHERE;
    if (core->closing == CAU_CLOSING_JUDGING && (elsewhere || visit_nodes(core, judge_node, ret))) {
        begin_step(core, CAU_CLOSING_JUDGED);
    }
    if (core->closing == CAU_CLOSING_JUDGED && cau_level_settled(core, ret) &&
        !wait_for_failover(core) && !has_new_doubt(core) &&
        !cau_bans_are_awaited(core, !cau_stopping(core))) {
        /* The cluster may have gone out of sight at the level's barrier, or lost its quorum during
         * a failover. */
        if (!cau_lock_held(core) || core->observer_count == 0 ||
            core->failover_since != CAU_NEVER) {
            record_defect(core);
        }
        begin_step(core, CAU_CLOSING_JUDGING_AGAIN);
    }
    if (core->closing == CAU_CLOSING_JUDGING_AGAIN &&
        (elsewhere || visit_nodes(core, judge_node_again, ret))) {
        cau_marks_at_end(core);
        begin_step(core, CAU_CLOSING_LISTING);
    }
    return core->closing == CAU_CLOSING_LISTING && visit_nodes(core, list_conditions, ret);
}

/* ---- the first cause ---- */

struct cause {
    uint32_t when; /* as trouble_s; 0: the node is no cause */
    enum cau_reason why;
};

/* A node has such a reason if the failures of others have cut its turn short. */
static bool is_limit(uint8_t why)
{
    return why == CAU_WHY_MAX_FAILED_NODES_EXCEEDED || why == CAU_WHY_MAX_LOST_NODES_EXCEEDED ||
           why == CAU_WHY_CANARY_FAILED;
}

static struct cause cause_of(const struct cau_core *core, const struct cau_node *node)
{
    if (node->why == CAU_WHY_OLD_KERNEL) {
        return (struct cause){cau_stopping(core) ? node->stored.trouble_s : UINT32_MAX,
                              CAU_WHY_OLD_KERNEL};
    }
    if (node->stored.trouble_s != 0 && cau_result_counts_as_failed(node) && !is_limit(node->why)) {
        /* Its result keeps an earlier error, which did not end the run. */
        bool lost = core->stop_why == CAU_WHY_MAX_LOST_NODES_EXCEEDED && cau_restart_lost(node) &&
                    !cau_why_is_late_return(node->why);
        return (struct cause){node->stored.trouble_s,
                              lost ? CAU_WHY_REBOOT_TIMEOUT : (enum cau_reason)node->why};
    }
    /* The run may have ended while it was still waiting for a dead node. */
    bool awaited = cau_final(node->state) && node->status != CAU_STATUS_SUCCEEDED &&
                   node->why != CAU_WHY_EXCLUDED && core->stop_why != CAU_WHY_STOP_REQUESTED;
    if (awaited && !node->facts.member && node->left_at != 0) {
        return (struct cause){cau_trouble_time(core, node->left_at), cau_guard_fault(node)};
    }
    return (struct cause){0};
}

void cau_closing_find_cause(const struct cau_core *core, struct cau_record *result)
{
    uint32_t earliest = 0;
    result->cause = result->why;
    result->cause_node = CAU_NO_NODE;
    result->cause_service = result->service;
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node *node = cau_node_at(core, i);
        struct cause cause = cause_of(core, node);
        /* Of failures in the same second, the one that has stopped the run led to the others. */
        bool earlier =
            earliest == 0 || cause.when < earliest ||
            (cause.when == earliest && cause.why == core->stop_why && result->cause != cause.why);
        if (cause.when != 0 && earlier) {
            earliest = cause.when;
            result->cause = (uint8_t)cause.why;
            result->cause_node = i;
            result->cause_service = cau_service_of(core, node, result->cause);
        }
    }
}
