/* The service guard while a node leaves and is out [SPEC 9.1 to 9.5, 9.7].
 *
 * The core has no table of services. The backend compares the cluster with the note that each
 * drain leaves, and reports the first service that violates a rule as a fact of that node. */
#include "core/node/node.h"

#define POLL_MIN_MS 5000 /* between two suspends that the what-if refuses */

/* ---- before a drain ---- */

/* Is a node down that the run still expects back? */
static bool awaits_node(const struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node *other = cau_node_at(core, i);
        if (other != node && !cau_final(other->state) &&
            (!cau_is_up(other) || cau_is_suspended(other))) {
            return true;
        }
    }
    return false;
}

/* A node gives up its turn once, and only if that lets another one begin. */
static bool should_defer(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_policy *policy = &core->plan.policy;
    bool in_the_way = core->turn_count >= policy->max_parallel_nodes || policy->canary > 0 ||
                      policy->min_spare_votes > 0 || policy->gates;
    if (node->epoch.deferred || cau_was_worked_on(node) || node->error != CAU_WHY_NONE ||
        !in_the_way) {
        return false;
    }
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node *other = cau_node_at(core, i);
        if (other->state == CAU_NODE_WAITING && !other->epoch.deferred &&
            cau_order_may_yield(core, node, other) && !cau_work_none(core, other)) {
            return true;
        }
    }
    return false;
}

static bool is_asking_to_drain(const struct cau_node *node)
{
    return node->state == CAU_NODE_SUSPENDING && node->facts.standby != CAU_STANDBY_OURS &&
           (node->step.phase == CAU_PHASE_SENT || node->step.barrier != CAU_BARRIER_SHUT);
}

static bool is_other_asking(const struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = 0; i < core->active_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_active(core)[i]);
        if (other != node && is_asking_to_drain(other)) {
            return true;
        }
    }
    return false;
}

/* Suspends can overtake each other, so each one is judged as a further node's. That ends once it
 * was refused for a copy that no node in its turn will bring back, unless another is about to be
 * sent. */
bool cau_service_must_spare(const struct cau_core *core, const struct cau_node *node)
{
    return cau_service_others_may_be_out(core, node) || is_other_asking(core, node) ||
           (core->plan.policy.max_parallel_nodes > 1 && !node->step.refused_alone);
}

/* If their suspends kept overlapping, each node would be refused for the other's sake forever. */
bool cau_service_extend_pause(struct cau_core *core, struct cau_node *node)
{
    if (!cau_service_waits_for_spare(node) || !is_other_asking(core, node)) {
        return false;
    }
    cau_op_retry_after(core, node, POLL_MIN_MS);
    return true;
}

void cau_service_refused(struct cau_core *core, struct cau_node *node,
                         const struct cau_result *result, struct cau_actions *ret)
{
    enum cau_reason why = (enum cau_reason)result->why;
    node->step.others_were_out |=
        why == CAU_WHY_LAST_SPARE && cau_service_others_may_be_out(core, node);
    bool others_out = node->step.others_were_out || cau_service_others_out(core, node);
    node->refusal = result->why;
    if (node->attempt.refused_since == CAU_NEVER || others_out) {
        node->attempt.refused_since = core->now; /* our own nodes have limits of their own */
    }
    if (why == CAU_WHY_LAST_SPARE && !others_out) {
        node->step.refused_alone = true;
        node->service = result->service;
        cau_op_retry_after(core, node, POLL_MIN_MS);
        return;
    }
    const struct cau_policy *policy = &core->plan.policy;
    cau_msec limit =
        policy->recover_limit_ms > 0 ? policy->recover_limit_ms : policy->quorum_wait_ms;
    cau_msec end = cau_msec_add(node->attempt.refused_since, limit);
    bool may_pass = !cau_refusal_is_final(result->why) || !core->idle || awaits_node(core, node);
    if (why == CAU_WHY_ROLE_FIXED || !(others_out || (may_pass && core->now < end))) {
        node->stored.no_retry = true;
        node->service = result->service;
        cau_node_fail_attempt(core, node, why, ret);
        return;
    }
    cau_service_wait(core, node, why, result->service, ret);
    if (should_defer(core, node)) {
        node->epoch.deferred = true;
        node->error = (uint8_t)why; /* see cau_node_was_postponed() */
        cau_order_defer(core, node);
        cau_node_wind_down(core, node, ret);
        return;
    }
    cau_msec delay = cau_msec_max(POLL_MIN_MS, (core->now - node->attempt.refused_since) / 4);
    node->step.phase = CAU_PHASE_PAUSE;
    node->step.limit = core->now + (others_out ? CAU_SUSPEND_POLL_MS / 2
                                               : cau_msec_min(delay, CAU_SUSPEND_POLL_MS));
}

/* ---- after a drain ---- */

void cau_service_drain_stopped(struct cau_core *core, struct cau_node *node,
                               struct cau_actions *ret)
{
    if (core->stop_why == CAU_WHY_SERVICE_FAILED && node->facts.service_down != 0) {
        node->service = node->facts.service_down;
        cau_node_error(core, node, CAU_WHY_DRAIN_LOST_SERVICE, ret);
    }
}

/* One view may show both the end of the drain and the failed start that explains it. The run then
 * stops for that cause, whichever node is looked at first. */
static void stop_for_lost_service(struct cau_core *core, uint32_t service)
{
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node *other = cau_node_at(core, i);
        if (cau_failed_service(other) != 0 && cau_service_judges_failures(core, other)) {
            cau_service_stop_run(core, CAU_WHY_SERVICE_FAILED, cau_failed_service(other));
            return;
        }
    }
    cau_service_stop_run(core, CAU_WHY_DRAIN_LOST_SERVICE, service);
}

bool cau_service_arrived(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    const struct cau_node_facts *facts = &node->facts;
    if (facts->service_down == 0 || !cau_drains_guarded(core)) {
        return true;
    }
    node->idle_since = cau_msec_min(node->idle_since, core->now);
    node->step.limit = cau_msec_add(node->barrier_at, core->plan.policy.drain_limit_ms);
    enum cau_reason blind = cau_guard_cluster(core);
    if (blind != CAU_WHY_NONE || core->unclean_count > 0) { /* not the drain's doing */
        node->idle_since = CAU_NEVER;
        cau_node_set_reason(core, node, blind != CAU_WHY_NONE ? blind : CAU_WHY_OTHER_NODE_UNCLEAN,
                            ret);
    } else if (facts->electing || facts->monitor_ms > 0) {
        cau_service_wait(core, node, CAU_WHY_SERVICE_ELECTING, facts->service_down, ret);
    }
    if (node->idle_since != CAU_NEVER && !facts->electing) {
        node->step.limit = node->idle_since + facts->monitor_ms; /* a score may be on its way */
    }
    if (core->now >= node->step.limit) {
        node->service = facts->service_down;
        stop_for_lost_service(core, facts->service_down);
        cau_node_fail_attempt(core, node, CAU_WHY_DRAIN_LOST_SERVICE, ret);
    }
    return false;
}

bool cau_service_drain_fenced(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    cau_msec since = node->suspended_at != CAU_NEVER ? node->suspended_at : core->start;
    bool went_down = !cau_is_there(node) || facts->boot_id != node->boot_before;
    return facts->standby == CAU_STANDBY_OURS && core->plan.policy.pause != CAU_PAUSE_NO_DRAIN &&
           (cau_node_is_unclean(core, node) || (went_down && facts->fenced_at >= since));
}

enum cau_reason cau_service_stop_for_fencing(struct cau_core *core, const struct cau_node *node)
{
    enum cau_reason why =
        node->facts.clean || node->local.fenced ? CAU_WHY_DRAIN_FENCED : CAU_WHY_DRAIN_UNCLEAN;
    cau_service_stop_run(core, why, 0);
    return why;
}

/* ---- at any time ---- */

void cau_service_check_promotion(struct cau_core *core, const struct cau_node *node)
{
    if (node->facts.unproven_change == 0 || (core->notes & CAU_NOTE_LAGGING_PROMOTED) ||
        !cau_lock_held(core) || core->state >= CAU_RUN_REPORTING) {
        return;
    }
    core->notes |= CAU_NOTE_LAGGING_PROMOTED;
    core->lock.tell = true;
    cau_service_stop_run(core, CAU_WHY_LAGGING_PROMOTED, node->facts.unproven_change);
}

static void check_failed_start(struct cau_core *core, struct cau_node *node,
                               struct cau_actions *ret)
{
    if (!cau_service_judges_failures(core, node)) {
        return;
    }
    node->epoch.failure_reported = true;
    node->service = cau_failed_service(node);
    /* The start of a replica may wait for a primary that has just been lost [SPEC 9.24]. */
    bool lacks_primary = node->service == node->facts.awaits_primary;
    enum cau_reason why = lacks_primary ? CAU_WHY_NO_PRIMARY : CAU_WHY_SERVICE_FAILED;
    cau_service_stop_run(core, why, node->service);
    if (lacks_primary) {
        cau_mark_broken(core, node, CAU_WHY_UNCHECKED, 0, 0);
    } else {
        cau_mark_broken(core, node, why, node->service, 0);
    }
    if (cau_final(node->state)) {
        cau_emit_status(core, ret, node, node->state, (uint8_t)why, true);
        if (node->stored.watch != CAU_WATCH_OFF) {
            cau_node_revise(core, node, why, ret);
        }
    } else {
        cau_node_error(core, node, why, ret);
    }
}

/* Neither an installer nor a restart is under way, and the drain has been judged. */
static bool can_return_early(const struct cau_core *core, const struct cau_node *node)
{
    if (node->state == CAU_NODE_INSTALLING) {
        return node->epoch.op == 0 &&
               (!node->attempt.install_unknown || node->plugin < core->plan.plugin_count);
    }
    if (node->state == CAU_NODE_SCANNING || node->state == CAU_NODE_RESCANNING) {
        return !node->attempt.install_unknown; /* else the scan tells how the installation ended */
    }
    return node->state == CAU_NODE_STAGING ||
           (node->state == CAU_NODE_RESTARTING && !cau_restart_ordered(node));
}

static void return_early(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (!cau_drains_guarded(core) || !cau_is_suspended(node) || !node->epoch.in_turn ||
        !can_return_early(core, node)) {
        return;
    }
    if (cau_restart_wanted(node) || node->facts.restart_needed) {
        node->stored.restart_need = CAU_NEED_POSTPONED;
    }
    /* Owed to the next run, as in SPEC 5.7. */
    node->stored.no_retry |= cau_restart_postponed(node);
    node->service = node->facts.service_waiting;
    cau_node_fail_attempt(core, node, CAU_WHY_SERVICE_NEEDS_NODE, ret);
}

void cau_service_watch(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (cau_failed_service(node) != 0) {
        check_failed_start(core, node, ret);
    }
    cau_migration_advance(core, node, ret);
    /* The scheduler's answer is void while a ban that the node needs is missing. */
    if (node->facts.service_waiting != 0 && node->facts.ban_due == 0) {
        return_early(core, node, ret);
    }
}
