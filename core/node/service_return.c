/* The end of Resuming: the node is back in service, and keeps its turn until its services are as
 * redundant as before. Only then does the default failback move roles [SPEC 9.4, 9.6].
 *
 *     returned -> recovered -> failback -> recovered again -> done
 *
 * Progress has nothing of this but the node's intent. A successor resumes the node once more, which
 * changes nothing, and begins the wait anew. */
#include "core/node/node.h"

#define FAILBACK_TRIES 3

static void begin_wait(struct cau_core *core, struct cau_node *node)
{
    node->epoch.op = 0;
    node->step.phase = CAU_PHASE_PROOF;
    node->returned_at = core->now;
    node->idle_since = node->step.unmanaged_since = CAU_NEVER;
    node->step.unmanaged_ms = 0;
}

static void require_new_view(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    node->barrier_at = core->now;
    cau_emit_observe(core, ret);
}

void cau_return_begin(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    cau_node_mark_resumed(core, node);
    cau_watch_begin(core, node);
    node->step.returned = true;
    node->step.failback_tries = 0;
    begin_wait(core, node);
    cau_return_advance(core, node, ret);
}

void cau_return_result(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    begin_wait(core, node);
    require_new_view(core, node, ret);
}

static bool is_judged(const struct cau_core *core, const struct cau_node *node)
{
    return core->plan.policy.recover_limit_ms > 0 && !cau_services_have_failed(node) &&
           !node->attempt.check_skipped;
}

/* After a stop, a node that has failed anyway gets the same short wait as any other. If it does not
 * recover in that time, it is unchecked rather than broken [SPEC 11.3]. */
static bool is_spoiled_by_stop(const struct cau_core *core, const struct cau_node *node)
{
    return cau_stopping(core) &&
           (node->error != CAU_WHY_NONE || node->stored.stopped || cau_restart_postponed(node));
}

static cau_msec wait_end(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_policy *policy = &core->plan.policy;
    bool is_unmanaged = node->step.unmanaged_since != CAU_NEVER;
    cau_msec since = is_unmanaged ? node->step.unmanaged_since : node->returned_at;
    if (is_judged(core, node) && !cau_stopping(core)) {
        cau_msec spent = is_unmanaged ? node->step.unmanaged_ms : 0;
        return cau_msec_add(since, cau_msec_left(policy->recover_limit_ms, spent));
    }
    return cau_msec_add(since, core->idle ? CAU_PROOF_MS : policy->resume_limit_ms);
}

static void fail_recovery(struct cau_core *core, struct cau_node *node, enum cau_reason cause,
                          uint32_t service, struct cau_actions *ret)
{
    if (is_spoiled_by_stop(core, node)) {
        node->attempt.check_skipped = true;
        return;
    }
    enum cau_reason why = !core->quorate              ? CAU_WHY_QUORUM_LOST
                          : core->cluster_maintenance ? CAU_WHY_CLUSTER_MAINTENANCE
                                                      : cause;
    node->local.unrecovered = true;
    node->service = service;
    cau_service_stop_run(core, why, service);
    cau_mark_broken(core, node, cause, service, 0);
    cau_node_error(core, node, why, ret);
}

/* A promotion score may be from before the restart until the service's monitor has run. That
 * matters only to a failback that moves a primary. A drain has a wait of its own [SPEC 9.2]. */
static bool scores_are_fresh(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    const struct cau_node_facts *facts = &node->facts;
    cau_msec fresh_at = node->idle_since + facts->monitor_ms;
    bool was_awaited = node->step.failback_tries > 0 && !node->step.had_standby;
    bool may_promote =
        core->plan.policy.failback == CAU_FAILBACK_IMMEDIATE && facts->roles_away > 0;
    if (!may_promote || facts->monitor_ms == 0 || was_awaited || node->barrier_at >= fresh_at) {
        return true;
    }
    if (core->now < fresh_at) {
        cau_service_wait(core, node, CAU_WHY_SERVICE_RECOVERING, facts->service_monitored, ret);
        node->step.limit = fresh_at;
    } else {
        node->step.limit = CAU_NEVER;
        require_new_view(core, node, ret);
    }
    return false;
}

/* Waits for something that the node could do before its drain. True once it has failed for it. Even
 * a stop leaves time for the first answer [SPEC 9.11]. */
static bool await_capability(struct cau_core *core, struct cau_node *node, bool overdue,
                             struct cau_actions *ret)
{
    enum cau_reason why = cau_node_lacks(core, node);
    if (overdue) {
        fail_recovery(core, node, why, node->facts.lacks_service, ret);
    } else if (why != CAU_WHY_NODE_UNVERIFIED || core->now >= node->returned_at + CAU_QUIET_MS) {
        cau_service_wait(core, node, why, node->facts.lacks_service, ret);
    }
    return overdue;
}

/* Waits for the end of the maintenance. True once the run has stopped for it. */
static bool await_maintenance(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                              bool overdue, struct cau_actions *ret)
{
    node->idle_since = CAU_NEVER;
    if (!overdue && !cau_stopping(core)) {
        cau_service_wait(core, node, why, 0, ret);
        return false;
    }
    node->attempt.check_skipped = true;
    cau_service_stop_run(core, why, 0);
    return true;
}

/* Stops the clock of the wait while the cluster cannot start what is missing [SPEC 9.21]. Returns
 * the obstacle, or CAU_WHY_NONE. */
static enum cau_reason update_clock(const struct cau_core *core, struct cau_node *node)
{
    /* An unsettled view may hide what is missing: a successor may have cleared the node's notes. */
    bool may_miss =
        node->facts.service_short != 0 || node->facts.replica_short != 0 || !core->settled;
    enum cau_reason obstacle =
        may_miss && is_judged(core, node) ? cau_recovery_obstacle(core, node) : CAU_WHY_NONE;
    if (obstacle != CAU_WHY_NONE) {
        node->step.unmanaged_since = cau_msec_min(node->step.unmanaged_since, core->now);
    } else if (node->step.unmanaged_since != CAU_NEVER) {
        node->returned_at += core->now - node->step.unmanaged_since;
        node->step.unmanaged_ms += core->now - node->step.unmanaged_since;
        node->step.unmanaged_since = CAU_NEVER;
    }
    return obstacle;
}

/* Waits until the cluster can act. True once the run has stopped, with the node unchecked. */
static bool await_cluster(struct cau_core *core, struct cau_node *node, enum cau_reason obstacle,
                          bool overdue, struct cau_actions *ret)
{
    uint32_t service = obstacle == CAU_WHY_NO_PRIMARY ? node->facts.awaits_primary : 0;
    node->idle_since = CAU_NEVER;
    bool is_final = cau_reason_has(obstacle, CAU_REASON_STOPS_RUN); /* it needs a person */
    service = is_final ? node->facts.banned_copy : service;
    if (!overdue && !is_final) {
        cau_service_wait(core, node, obstacle, service, ret);
        return false;
    }
    enum cau_reason why = obstacle == CAU_WHY_NOT_QUORATE ? CAU_WHY_QUORUM_LOST : obstacle;
    /* Such a copy has started, and the update is not what keeps it behind [SPEC 9.24]. */
    bool is_explained = node->facts.ban_wait == CAU_BAN_WAIT_CLONE;
    node->attempt.check_skipped |= !is_explained;
    cau_service_stop_run(core, why, service);
    /* Only a changed node ends as Unchecked, but one that was merely drained has not recovered. */
    if (node->error == CAU_WHY_NONE &&
        (is_explained || (!node->stored.stopped && !cau_node_was_updated(core, node)))) {
        node->service = service;
        cau_node_error(core, node, why, ret);
    }
    return true;
}

/* Ends the wait for a service that is still short. A stop's cause has often broken other replicas,
 * so after a stop a changed node is only unchecked, unless its own is known to be worse. */
static void give_up_service(struct cau_core *core, struct cau_node *node, uint32_t service,
                            struct cau_actions *ret)
{
    const struct cau_node_facts *facts = &node->facts;
    bool is_intact = facts->service_short == 0 && facts->instance_lost == 0;
    if (service == facts->monitor_failed) {
        fail_recovery(core, node, CAU_WHY_SERVICE_FAILED, service, ret);
    } else if (cau_stopping(core) && is_intact && node->stored.unchecked &&
               cau_node_was_updated(core, node)) {
        node->attempt.check_skipped = true;
        node->local.unrecovered = true; /* it gets no roles back [SPEC 9.6] */
    } else {
        fail_recovery(core, node, CAU_WHY_SERVICE_NOT_RECOVERED, service, ret);
    }
}

/* Returns the error of a node that cannot be seen after a stop. Unless the run was canceled, the
 * reason of the stop is about another node. */
static enum cau_reason unseen_reason(const struct cau_core *core)
{
    return cau_reason_has(core->stop_why, CAU_REASON_CANCELS_RUN) ? (enum cau_reason)core->stop_why
                                                                  : CAU_WHY_NOT_OBSERVED;
}

/* True when there is nothing more to wait for, whether the services have recovered or not. */
static bool wait_is_over(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    const struct cau_node_facts *facts = &node->facts;
    bool must_be_checked = node->stored.unchecked && is_judged(core, node);
    enum cau_reason maintenance =
        must_be_checked ? cau_maintenance_reason(core, node) : CAU_WHY_NONE;
    if (maintenance == CAU_WHY_NONE &&
        (node->why == CAU_WHY_CLUSTER_MAINTENANCE || node->why == CAU_WHY_NODE_MAINTENANCE)) {
        node->returned_at = core->now; /* its services start only now */
        node->step.unmanaged_since = CAU_NEVER;
        cau_node_set_reason(core, node, CAU_WHY_NONE, ret);
    }
    enum cau_reason obstacle = update_clock(core, node);
    node->step.limit = wait_end(core, node);
    bool overdue = core->now >= node->step.limit;
    if (core->observer_count == 0 || core->view_at < node->barrier_at) {
        bool gives_up = overdue && cau_stopping(core); /* else the lock's expiry ends it */
        /* A node that cannot be seen does not succeed, and is not blamed [SPEC 3.5, 9.21]. */
        node->attempt.check_skipped |= gives_up && is_judged(core, node);
        if (gives_up && node->error == CAU_WHY_NONE && !node->stored.stopped) {
            cau_node_error(core, node, unseen_reason(core), ret);
        }
        node->step.limit = overdue ? CAU_NEVER : node->step.limit;
        return gives_up;
    }
    bool idle = core->idle && cau_view_obstacle(core) == CAU_WHY_NONE;
    if (!is_judged(core, node)) {
        return idle || overdue;
    }
    enum cau_reason lacks = cau_node_lacks(core, node);
    if (maintenance != CAU_WHY_NONE) {
        return await_maintenance(core, node, maintenance, overdue, ret);
    }
    if (lacks == CAU_WHY_DAEMON_FAILED) { /* systemd has given up, so no wait helps [SPEC 9.22] */
        fail_recovery(core, node, lacks, 0, ret);
        return true;
    }
    if (obstacle != CAU_WHY_NONE) {
        return await_cluster(core, node, obstacle, overdue, ret);
    }
    /* Only the other node's turn can bring that instance back. */
    if (overdue && lacks == CAU_WHY_NONE && cau_trial_explains_shortage(core, node)) {
        return true;
    }
    if (facts->service_short != 0) {
        node->idle_since = CAU_NEVER;
    } else if (idle || overdue) {
        node->idle_since = cau_msec_min(node->idle_since, core->now);
    }
    uint32_t missing = facts->service_short != 0 ? facts->service_short : facts->replica_short;
    /* A node that may host nothing is the cause of its missing instances. */
    if (lacks != CAU_WHY_NONE && (missing == 0 || lacks != CAU_WHY_NODE_UNVERIFIED)) {
        return await_capability(core, node, overdue, ret);
    }
    if (missing == 0) {
        return (idle || overdue) && scores_are_fresh(core, node, ret);
    }
    /* After a stop, only a replica that runs is still given time to catch up. */
    if (overdue || (idle && cau_stopping(core) && facts->service_short != 0)) {
        give_up_service(core, node, missing, ret);
        return true;
    }
    cau_service_wait(
        core, node, facts->service_short != 0 ? CAU_WHY_SERVICE_RECOVERING : CAU_WHY_REPLICA_BEHIND,
        missing, ret);
    return false;
}

/* The mode of the resume that follows the recovery. With LATER it leaves the roles as they are. */
static enum cau_failback failback_mode(const struct cau_core *core, const struct cau_node *node)
{
    enum cau_failback mode = (enum cau_failback)core->plan.policy.failback;
    bool away = node->facts.roles_away > 0;
    /* What has deferred it may be gone by now, such as the ban of a node without a note. */
    if (!node->step.failback_due && !(away && cau_failback_is_deferred(core, node))) {
        return CAU_FAILBACK_LATER;
    }
    if (cau_migration_forbids_failback(core)) {
        return CAU_FAILBACK_NONE;
    }
    if (node->stored.unfinished) { /* its services may not start [SPEC 10.1] */
        return away && cau_node_will_retry(core, node) ? CAU_FAILBACK_LATER : CAU_FAILBACK_NONE;
    }
    if (mode == CAU_FAILBACK_IMMEDIATE) { /* it promotes the replica, so that needs evidence */
        bool last_try = node->step.failback_tries == FAILBACK_TRIES - 1;
        bool is_behind = node->facts.still_behind || node->facts.banned_copy != 0;
        return is_judged(core, node) && !is_behind && !last_try ? mode : CAU_FAILBACK_NONE;
    }
    if (away && cau_node_will_retry(core, node)) {
        return CAU_FAILBACK_LATER; /* the next drain would move them away again */
    }
    return cau_services_have_failed(node) ? CAU_FAILBACK_NONE : mode;
}

/* Brings roles back. True when that has to be waited for. A node whose
 * services failed gets no roles; the action then only clears the list of those that are away, as it
 * does when all are home. */
static bool fail_back(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    enum cau_failback mode = failback_mode(core, node);
    bool moves = node->facts.roles_away > 0;
    if (mode == CAU_FAILBACK_LATER || node->step.failback_tries == FAILBACK_TRIES ||
        !core->quorate) {
        return false;
    }
    node->step.limit = CAU_NEVER;
    if (!cau_lock_held(core)) {
        return true;
    }
    if (moves && node->why != CAU_WHY_NONE) {
        cau_lock_write_later(core);
    }
    cau_node_set_reason(core, node, CAU_WHY_NONE, ret);
    if (mode == CAU_FAILBACK_NONE && node->facts.roles_away > 0 &&
        !cau_services_have_failed(node)) {
        cau_emit_status(core, ret, node, node->state, CAU_WHY_FAILBACK_INCOMPLETE, true);
    }
    struct cau_action *action = cau_emit(core, ret, CAU_ACT_RESUME, cau_index(core, node),
                                         core->plan.policy.resume_limit_ms);
    action->mode = (uint8_t)mode;
    node->step.failback_due = false;
    node->step.failback_tries++;
    if (moves) {
        node->epoch.op = action->id;
        node->step.phase = CAU_PHASE_SENT;
        node->barrier_at = core->now;
        node->step.limit = core->now + CAU_EFFECT_MS;
    }
    return moves;
}

/* The roles are home, or the cluster rests although they are not: the order may have been lost. */
static bool failback_is_over(const struct cau_core *core, struct cau_node *node)
{
    bool due = core->now >= node->step.limit;
    if (due) {
        node->step.limit = core->now + CAU_EFFECT_MS;
    }
    return core->view_at >= node->barrier_at && core->idle && (node->facts.roles_away == 0 || due);
}

void cau_return_advance(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    node->step.had_standby |= node->facts.standby == CAU_STANDBY_OTHER;
    if (node->step.phase == CAU_PHASE_SENT) {
        if (!failback_is_over(core, node)) {
            return;
        }
        begin_wait(core, node);
    }
    if (node->gone_since != CAU_NEVER && node->error == CAU_WHY_NONE && !node->stored.stopped) {
        node->step.limit = CAU_NEVER; /* it either returns or is lost [SPEC 3.2] */
    } else if (wait_is_over(core, node, ret) && !fail_back(core, node, ret)) {
        cau_node_wind_down(core, node, ret);
    }
}
