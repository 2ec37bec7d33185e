/* The watch over a node that the run has changed, from its return until the run ends [SPEC 11.1,
 * 11.2].
 *
 * A node that is down, or worse than it had to be on its return, is in doubt, and no further node
 * starts. The doubt ends when the node recovers or has failed. The watch does not depend on the
 * node's state: it may be in its soak, between two attempts, or have its result. */
#include "core/node/node.h"

static bool is_in_cluster(const struct cau_node *node)
{
    return node->facts.member && node->facts.clean;
}

static bool has_booted(const struct cau_node *node)
{
    return node->facts.boot_id != 0 && node->facts.boot_id != node->boot_before;
}

static bool was_fenced(const struct cau_core *core, const struct cau_node *node)
{
    return node->local.fenced && cau_facts_show_down(&node->facts) &&
           cau_view_obstacle(core) == CAU_WHY_NONE;
}

static void set_watch(struct cau_core *core, struct cau_node *node, enum cau_watch watch)
{
    node->stored.watch = (uint8_t)watch;
    core->lock.tell = true;
}

/* Ends the node with that error, wherever it stands. */
static void fail_node(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                      struct cau_actions *ret)
{
    if (cau_final(node->state)) {
        cau_emit_status(core, ret, node, node->state, (uint8_t)why, true);
        cau_node_revise(core, node, why, ret);
        return;
    }
    if (cau_reason_has(node->error, CAU_REASON_NODE_DOWN) || cau_node_was_postponed(node)) {
        node->error = CAU_WHY_NONE; /* its turn saw the same loss, and knew less of it */
    }
    if (node->facts.standby != CAU_STANDBY_OURS) {
        cau_node_mark_resumed(core, node); /* the progress may be older than its return */
    }
    node->stored.no_retry = true;
    if (node->state == CAU_NODE_RESUMING) { /* that has to be finished in any case */
        cau_node_error(core, node, why, ret);
    } else if (node->epoch.in_turn) {
        cau_node_fail_attempt(core, node, why, ret);
    } else {
        node->attempts += node->stored.gates_owed;
        cau_node_error(core, node, why, ret);
        cau_node_give_up(core, node, why, ret);
    }
}

static void fail_for_crash(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (cau_canary_is(core, node)) {
        cau_run_stop(core, CAU_WHY_CANARY_FAILED); /* [SPEC 2.12] */
    } else if (node->stored.crashed) {
        cau_run_stop(core, CAU_WHY_NODE_KEEPS_CRASHING); /* each crash would renew the doubt */
    }
    node->left_at = node->left_at != 0 ? node->left_at : core->now;
    node->stored.loss_shared |= !node->stored.crashed && cau_node_fenced_with_bystander(core, node);
    node->stored.crashed = true;
    set_watch(core, node, CAU_WATCH_CRASHED);
    fail_node(core, node, node->stored.loss_shared ? CAU_WHY_NODE_LOST : CAU_WHY_NODE_CRASHED, ret);
}

/* It may still be a member, but its update may have locked the administrator out [SPEC 2.12]. */
static bool is_silent_canary(const struct cau_core *core, const struct cau_node *node)
{
    return !node->facts.reachable && cau_final(node->state) && !cau_result_counts_as_failed(node) &&
           cau_canary_is(core, node);
}

/* Fails a node that has not crashed: a silent canary, or a member that stays unclean. */
static void fail_member(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (cau_canary_is(core, node)) {
        cau_run_stop(core, CAU_WHY_CANARY_FAILED);
    }
    set_watch(core, node, CAU_WATCH_AWAY);
    fail_node(core, node, node->facts.clean ? CAU_WHY_NODE_UNREACHABLE : CAU_WHY_NODE_UNCLEAN, ret);
}

/* Returns the reason for which the node would fail its return now, or CAU_WHY_NONE. */
static enum cau_reason service_loss(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    bool judged_already = cau_services_have_failed(node) || node->attempt.check_skipped ||
                          node->state == CAU_NODE_RESUMING || facts->ban_wait == CAU_BAN_WAIT_CLONE;
    if (core->plan.policy.recover_limit_ms == 0 || judged_already) {
        return CAU_WHY_NONE;
    }
    enum cau_reason maintenance = cau_maintenance_reason(core, node);
    enum cau_reason lacks = cau_node_lacks(core, node);
    /* Maintenance neither raises a doubt nor ends one. Daemons are no resources of the cluster. */
    if (maintenance != CAU_WHY_NONE && lacks != CAU_WHY_DAEMON_FAILED) {
        return node->stored.in_doubt ? maintenance : CAU_WHY_NONE;
    }
    /* Until an unclean node is fenced, the cluster starts nothing that may still run there. */
    bool lost =
        facts->instance_lost != 0 && core->unclean_count == 0 && facts->standby == CAU_STANDBY_NO;
    if (lacks != CAU_WHY_NONE && (!lost || lacks != CAU_WHY_NODE_UNVERIFIED)) {
        return lacks;
    }
    bool not_repaired =
        facts->still_down || (lost && facts->instance_lost == facts->monitor_failed);
    bool has_failed = node->events.observing && not_repaired;
    if (!has_failed && !lost) {
        return CAU_WHY_NONE;
    }
    enum cau_reason obstacle = cau_recovery_obstacle(core, node); /* [SPEC 9.21] */
    if (obstacle != CAU_WHY_NONE) {
        return obstacle;
    }
    return has_failed ? CAU_WHY_SERVICE_FAILED : CAU_WHY_SERVICE_NOT_RECOVERED;
}

static bool is_observed(const struct cau_core *core, const struct cau_node *node)
{
    return node->events.observing && !cau_services_have_failed(node) && !cau_stopping(core);
}

static void name_lost_service(struct cau_node *node, enum cau_reason why)
{
    node->service = why == CAU_WHY_SERVICE_NOT_RECOVERED ? node->facts.instance_lost
                    : why == CAU_WHY_SERVICE_FAILED      ? node->facts.monitor_failed
                    : why == CAU_WHY_NO_PRIMARY          ? node->facts.awaits_primary
                    : why == CAU_WHY_DAEMON_FAILED       ? 0
                                                         : node->facts.lacks_service;
}

static void fail_for_services(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    enum cau_reason why = service_loss(core, node);
    name_lost_service(node, why);
    node->local.unrecovered = true;
    cau_service_stop_run(core, why, node->service);
    if (why == cau_maintenance_reason(core, node) || why == cau_recovery_obstacle(core, node)) {
        cau_mark_broken(core, node, CAU_WHY_UNCHECKED, 0, 0);
    } else {
        cau_mark_broken(core, node, why, node->service, 0);
    }
    fail_node(core, node, why, ret);
}

static void count_as_lost(struct cau_core *core, struct cau_node *node)
{
    set_watch(core, node, CAU_WATCH_LOST);
    if (++core->lost_count > core->plan.policy.max_lost_nodes) {
        cau_run_stop(core, CAU_WHY_MAX_LOST_NODES_EXCEEDED);
    }
}

/* Watches a node again once it is back in service, on the boot that it has now. */
static void watch_again(struct cau_core *core, struct cau_node *node)
{
    /* A boot that the watch has not judged is left for the node's turn, or its scan, to notice. */
    bool at_work = node->epoch.in_turn || cau_state_part(node->state) == CAU_PART_SCAN;
    bool turn_judges = at_work && node->stored.watch == CAU_WATCH_AWAY;
    if (!is_in_cluster(node) || !node->facts.reachable || cau_is_suspended(node) ||
        (turn_judges && node->facts.boot_id != node->boot_before)) {
        return;
    }
    core->lost_count -= node->stored.watch == CAU_WATCH_LOST;
    node->boot_before = node->facts.boot_id;
    set_watch(core, node, CAU_WATCH_ON);
}

/* Was it started after a shutdown, without any view showing it back in service? */
static bool was_started_again(const struct cau_node *node)
{
    return node->stored.watch == CAU_WATCH_AWAY && node->status == CAU_STATUS_SUCCEEDED &&
           !node->facts.shut_down;
}

/* An unclean member has not left, so an earlier shutdown does not explain its state. */
static bool is_unclean_member(const struct cau_node *node)
{
    return node->facts.member && !node->facts.clean;
}

/* Draws the conclusions that need no waiting. */
static void judge_presence(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    enum cau_watch watch = (enum cau_watch)node->stored.watch;
    bool is_expected = watch == CAU_WATCH_ON || watch == CAU_WATCH_RESTED;
    bool found_down = was_started_again(node) && node->epoch.doubt == CAU_DOUBT_DOWN;
    bool booted = (is_expected || found_down) && has_booted(node);
    bool left = is_expected && !is_in_cluster(node);
    /* Between two windows, another run may have restarted it, which `shut_down` need not show. */
    bool restarted = booted && watch == CAU_WATCH_RESTED && node->facts.follows_shutdown;
    /* A shutdown does not undo a fencing that came before it in the same absence. */
    bool is_orderly = (node->facts.shut_down || restarted) &&
                      !(node->local.fenced && node->facts.fenced_at >= core->own_start);
    if ((booted || (left && !is_unclean_member(node))) && is_orderly) {
        cau_emit_status(core, ret, node, node->state, CAU_WHY_SHUT_DOWN, false);
        set_watch(core, node, CAU_WATCH_AWAY);
    } else if (booted || ((left || was_started_again(node)) && was_fenced(core, node))) {
        fail_for_crash(core, node, ret);
    }
    if (node->stored.watch != CAU_WATCH_ON) {
        watch_again(core, node);
    }
}

static enum cau_doubt find_doubt(const struct cau_core *core, const struct cau_node *node)
{
    switch ((enum cau_watch)node->stored.watch) {
    case CAU_WATCH_ON:
    case CAU_WATCH_RESTED:
        if (!is_in_cluster(node) || is_silent_canary(core, node)) {
            return CAU_DOUBT_DOWN;
        }
        if (service_loss(core, node) != CAU_WHY_NONE) {
            return CAU_DOUBT_SERVICES;
        }
        return is_observed(core, node) ? CAU_DOUBT_OBSERVING : CAU_DOUBT_NONE;
    case CAU_WATCH_CRASHED:
        return cau_stopping(core) ? CAU_DOUBT_NONE : CAU_DOUBT_RETURN;
    case CAU_WATCH_AWAY:
        return was_started_again(node) && !is_in_cluster(node) && !node->facts.reachable
                   ? CAU_DOUBT_DOWN
                   : CAU_DOUBT_NONE;
    case CAU_WATCH_OFF:
    case CAU_WATCH_LOST:
        break;
    }
    return CAU_DOUBT_NONE;
}

/* Reports what the node is waited for, once until that changes. */
static void report_doubt(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    enum cau_reason why = CAU_WHY_NONE;
    bool lasts = core->now >= cau_msec_add(node->epoch.doubt_since, CAU_QUIET_MS);
    if (node->epoch.doubt == CAU_DOUBT_DOWN && cau_final(node->state) && /* else its turn does */
        (lasts || cau_facts_show_down(&node->facts))) {
        why = cau_guard_fault(node);
    } else if (node->epoch.doubt == CAU_DOUBT_SERVICES && lasts) {
        why = service_loss(core, node);
        name_lost_service(node, why);
        bool may_recover = why == CAU_WHY_SERVICE_NOT_RECOVERED || why == CAU_WHY_SERVICE_FAILED;
        why = may_recover ? CAU_WHY_SERVICE_RECOVERING : why;
    } else if (node->epoch.doubt == CAU_DOUBT_OBSERVING && lasts) {
        why = CAU_WHY_OBSERVING;
        node->service = node->events.failed_service;
    }
    if (why != CAU_WHY_NONE && why != node->epoch.doubt_reported) {
        cau_emit_status(core, ret, node, node->state, (uint8_t)why, false);
    }
    node->epoch.doubt_reported = (uint8_t)why;
}

static void update_doubt(struct cau_core *core, struct cau_node *node)
{
    if (node->epoch.doubt_reported == CAU_WHY_OTHER_NODE_UNCLEAN &&
        cau_recovery_obstacle(core, node) == CAU_WHY_NONE) {
        node->epoch.doubt_since = CAU_NEVER; /* the repair can begin only now [SPEC 9.21] */
        node->epoch.repaired_ms = 0;
    }
    cau_watch_set_doubt(core, node, find_doubt(core, node));
    bool counts = node->epoch.doubt != CAU_DOUBT_NONE && cau_view_obstacle(core) == CAU_WHY_NONE;
    node->epoch.doubt_since = counts ? cau_msec_min(node->epoch.doubt_since, core->now) : CAU_NEVER;
}

/* This doubt is not waited out: systemd has given up [SPEC 9.22]. */
static bool has_failed_daemon(const struct cau_core *core, const struct cau_node *node)
{
    return node->epoch.doubt == CAU_DOUBT_SERVICES &&
           service_loss(core, node) == CAU_WHY_DAEMON_FAILED;
}

static bool is_watching(const struct cau_core *core, const struct cau_node *node)
{
    return cau_lock_held(core) && core->state > CAU_RUN_RECOVERING &&
           core->state != CAU_RUN_RESTING && core->state < CAU_RUN_REPORTING &&
           core->closing != CAU_CLOSING_LISTING && !node->epoch.to_recover;
}

void cau_watch_advance(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->stored.watch == CAU_WATCH_OFF || !is_watching(core, node)) {
        return;
    }
    judge_presence(core, node, ret);
    update_doubt(core, node);
    if (core->now >= cau_doubt_end(core, node) || has_failed_daemon(core, node)) {
        if (node->epoch.doubt == CAU_DOUBT_DOWN && node->facts.member) {
            fail_member(core, node, ret);
        } else if (node->epoch.doubt == CAU_DOUBT_DOWN) {
            fail_for_crash(core, node, ret);
        } else if (node->epoch.doubt == CAU_DOUBT_RETURN) {
            count_as_lost(core, node);
        } else if (node->epoch.doubt == CAU_DOUBT_OBSERVING) {
            node->events.observing = false;
        } else {
            fail_for_services(core, node, ret);
        }
        update_doubt(core, node);
    }
    report_doubt(core, node, ret);
}

bool cau_watch_interrupts_soak(struct cau_core *core, struct cau_node *node,
                               struct cau_actions *ret)
{
    cau_msec limit = core->plan.policy.recover_limit_ms;
    enum cau_reason why = limit > 0 ? cau_maintenance_reason(core, node) : CAU_WHY_NONE;
    if (why == CAU_WHY_NONE) {
        if (node->step.unmanaged_since != CAU_NEVER) {
            node->step.unmanaged_since = CAU_NEVER;
            node->since = core->now; /* the soak begins anew */
            cau_node_set_reason(core, node, node->attempt.watched ? CAU_WHY_CANARY : CAU_WHY_NONE,
                                ret);
        }
        return false;
    }
    node->step.unmanaged_since = cau_msec_min(node->step.unmanaged_since, core->now);
    node->step.limit = cau_msec_add(node->step.unmanaged_since, limit);
    cau_node_set_reason(core, node, why, ret);
    if (core->now >= node->step.limit) {
        node->step.limit = CAU_NEVER;
        cau_service_stop_run(core, why, 0);
    }
    return true;
}

void cau_watch_conclude(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    /* A node that had nothing to install is not watched, but must not read Succeeded either. */
    bool down = find_doubt(core, node) == CAU_DOUBT_DOWN ||
                (node->status == CAU_STATUS_SUCCEEDED && cau_facts_show_down(&node->facts));
    bool booted = node->stored.watch == CAU_WATCH_ON && has_booted(node);
    if ((down || booted) && (!node->facts.shut_down || is_unclean_member(node))) {
        /* Without quorum or lock, one that is down may only be out of reach. */
        enum cau_reason loss = is_unclean_member(node) ? CAU_WHY_NODE_UNCLEAN : CAU_WHY_NODE_LOST;
        fail_node(core, node, booted ? CAU_WHY_NODE_CRASHED : loss, ret);
    } else if (node->status == CAU_STATUS_SUCCEEDED && cau_node_runs_old_kernel(core, node)) {
        cau_node_revise(core, node, CAU_WHY_OLD_KERNEL, ret);
    }
}
