/* What the state says about a node and its services. Nothing here changes the state. */
#include "core/base/base.h"

bool cau_node_is_unclean(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    return !facts->clean && (core->quorate || facts->member || !facts->reachable);
}

/* Gone for longer than an installer may restart the cluster stack, or booted without our doing. */
bool cau_node_lost(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    if (cau_node_is_unclean(core, node) ||
        (facts->boot_id != 0 && facts->boot_id != node->boot_before)) {
        return true;
    }
    return node->gone_since != CAU_NEVER && core->now >= node->gone_since + CAU_LOST_GRACE_MS;
}

/* Its turn counts on a standby, and yet it is in service: somebody else resumed it. */
bool cau_node_resumed_by_other(const struct cau_node *node)
{
    return node->stored.out != CAU_OUT_NO && node->facts.standby == CAU_STANDBY_NO;
}

/* Updates of this cluster's plug-ins are installed while roles still run. */
bool cau_node_installs_live(const struct cau_core *core, const struct cau_node *node)
{
    if (core->plan.policy.pause != CAU_PAUSE_AUTO || node->attempt.drains_first) {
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

/* By a window, begin_until or the canaries [SPEC 2.10, 2.5, 2.12], or a refused drain that may pass
 * [SPEC 9.2]. */
bool cau_node_was_postponed(const struct cau_node *node)
{
    bool refused = cau_reason_has(node->error, CAU_REASON_DRAIN_REFUSED);
    return node->error == CAU_WHY_WINDOW_CLOSED || node->error == CAU_WHY_BEGIN_UNTIL ||
           node->error == CAU_WHY_CANARY || (refused && !node->stored.no_retry);
}

bool cau_node_is_down(const struct cau_core *core, const struct cau_node *node)
{
    cau_msec grace = cau_stopping(core) ? CAU_DOWN_MS : CAU_LOST_GRACE_MS;
    bool long_gone = node->gone_since != CAU_NEVER && core->now >= node->gone_since + grace;
    return !cau_is_there(node) && (cau_node_is_unclean(core, node) || long_gone);
}

cau_msec cau_down_limit(const struct cau_core *core, const struct cau_node *node)
{
    cau_msec since = node->gone_since != CAU_NEVER ? node->gone_since : node->since;
    if (cau_restart_lost(node)) {
        return since; /* it has had its time */
    }
    return cau_msec_add(since,
                        cau_stopping(core) ? CAU_DOWN_MS : core->plan.policy.reboot_timeout_ms);
}

bool cau_node_is_given_up(const struct cau_core *core, const struct cau_node *node)
{
    return cau_was_worked_on(node) && cau_result_counts_as_failed(node) && !node->facts.member &&
           core->now >= cau_down_limit(core, node);
}

/* A forced pause and a single node accept that services stop [SPEC 9.7]. */
bool cau_drains_guarded(const struct cau_core *core)
{
    return core->plan.policy.pause == CAU_PAUSE_AUTO && core->plan.node_count > 1;
}

bool cau_service_fixed(const struct cau_core *core, const struct cau_node *node)
{
    return node->facts.role_fixed != 0 && !cau_is_suspended(node) &&
           core->plan.policy.pause != CAU_PAUSE_NO_DRAIN;
}

/* By the facts: a suspend that was only sent may be refused as well. A node that lost its turn when
 * it went down returns outside of any turn [SPEC 5.11]. */
static bool is_out_or_returning(const struct cau_node *node)
{
    return (node->epoch.in_turn && node->facts.standby == CAU_STANDBY_OURS) ||
           node->state == CAU_NODE_RESUMING;
}

bool cau_service_would_refuse(const struct cau_core *core, const struct cau_node *node)
{
    if (node->facts.refusal == CAU_WHY_QUORUM_WOULD_BE_LOST) {
        return true; /* no turn begins without that, whatever the pause */
    }
    return cau_refusal_is_final(node->facts.refusal) && cau_drains_guarded(core) &&
           (!cau_node_installs_live(core, node) || node->facts.restart_needed);
}

bool cau_service_waits_for_spare(const struct cau_node *node)
{
    return node->state == CAU_NODE_SUSPENDING && node->refusal == CAU_WHY_LAST_SPARE &&
           node->attempt.refused_since != CAU_NEVER;
}

/* Unlike is_out_or_returning(), this includes a suspend that is on its way. One that was lost
 * leaves `suspended` set, but does not count once a later one has been refused. */
static bool may_be_out_or_returning(const struct cau_node *node)
{
    bool refused = node->step.phase == CAU_PHASE_PAUSE && cau_service_waits_for_spare(node);
    return is_out_or_returning(node) || (node->epoch.in_turn && cau_is_suspended(node) && !refused);
}

/* Returns until when a replica that has been restarted on the peer may have its old score. After a
 * failed monitor on a node that the run has changed, the period of observation covers that. */
static cau_msec score_trusted_at(const struct cau_node *node, const struct cau_node *peer)
{
    if (peer->facts.monitor_failed == 0 || cau_was_worked_on(peer)) {
        return peer->score_due_at;
    }
    /* `since` bounds the wait, even with a wrong clock or further failures. */
    return cau_msec_max(peer->score_due_at,
                        cau_msec_min(peer->facts.monitor_failed_at, node->since) + CAU_PROOF_MS);
}

static const struct cau_node *find_restarted_replica(const struct cau_core *core,
                                                     const struct cau_node *node)
{
    if (node->facts.roles_promoted == 0 || core->plan.policy.recover_limit_ms == 0) {
        return NULL;
    }
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node *peer = cau_node_at(core, i);
        if (peer != node && peer->facts.replica_rank != 0 &&
            core->now < score_trusted_at(node, peer)) {
            return peer;
        }
    }
    return NULL;
}

cau_msec cau_service_settles_at(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_node *peer = find_restarted_replica(core, node);
    return peer != NULL ? score_trusted_at(node, peer) : CAU_NEVER;
}

uint32_t cau_service_awaiting_proof(const struct cau_core *core)
{
    for (uint32_t i = 0; core->bans.node_count > 0 && i < core->plan.node_count; i++) {
        if (cau_node_at(core, i)->facts.awaits_proof != 0) {
            return cau_node_at(core, i)->facts.awaits_proof;
        }
    }
    return 0;
}

uint32_t cau_service_unsettled(const struct cau_core *core, const struct cau_node *node)
{
    if (cau_service_awaiting_proof(core) != 0) {
        return cau_service_awaiting_proof(core);
    }
    if (node->facts.roles_promoted == 0 || !cau_drains_guarded(core)) {
        return 0;
    }
    for (uint32_t i = 0; i < core->active_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_active(core)[i]);
        if (other != node && may_be_out_or_returning(other) &&
            other->facts.service_monitored != 0) {
            return other->facts.service_monitored;
        }
        /* If it overtook a waiting replica, the primary might have to move twice. */
        if (cau_service_waits_for_spare(other) && other->facts.roles_promoted == 0) {
            return other->service;
        }
    }
    const struct cau_node *peer = find_restarted_replica(core, node);
    if (peer == NULL) {
        return 0;
    }
    return core->now < peer->score_due_at ? peer->facts.replica_service
                                          : peer->facts.monitor_failed;
}

bool cau_service_others_may_be_out(const struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = 0; i < core->active_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_active(core)[i]);
        if (other != node && may_be_out_or_returning(other)) {
            return true;
        }
    }
    return false;
}

bool cau_service_others_out(const struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = 0; i < core->active_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_active(core)[i]);
        if (other != node && is_out_or_returning(other)) {
            return true;
        }
    }
    return false;
}

bool cau_services_have_failed(const struct cau_node *node)
{
    return node->epoch.failure_reported || node->local.unrecovered;
}

uint32_t cau_service_of(const struct cau_core *core, const struct cau_node *node, uint8_t why)
{
    if (!cau_why_names_service(why)) {
        return 0;
    }
    if (why == node->error && node->attempt.error_service != 0) {
        return node->attempt.error_service;
    }
    if (why == CAU_WHY_ROLE_FIXED && node->facts.role_fixed != 0) {
        return node->facts.role_fixed;
    }
    if (why == CAU_WHY_SERVICE_RECOVERING && node->state == CAU_NODE_SUSPENDING) {
        return cau_service_unsettled(core, node);
    }
    return why == core->stop_why ? core->stop_service : node->service;
}

/* A node is out from the moment that was intended: what was written before the act must tell. */
bool cau_node_may_be_out(const struct cau_node *node)
{
    return cau_is_suspended(node) || node->intent != CAU_INTENT_NONE || cau_restart_ordered(node);
}

enum cau_reason cau_maintenance_reason(const struct cau_core *core, const struct cau_node *node)
{
    if (core->cluster_maintenance) {
        return CAU_WHY_CLUSTER_MAINTENANCE;
    }
    return node->facts.maintenance ? CAU_WHY_NODE_MAINTENANCE : CAU_WHY_NONE;
}

enum cau_reason cau_view_obstacle(const struct cau_core *core)
{
    if (!core->whole_seen || core->observer_count == 0) {
        return CAU_WHY_NO_VIEW;
    }
    if (!core->settled) {
        return CAU_WHY_UNSETTLED;
    }
    return core->quorate ? CAU_WHY_NONE : CAU_WHY_NOT_QUORATE;
}

enum cau_reason cau_recovery_obstacle(const struct cau_core *core, const struct cau_node *node)
{
    enum cau_reason why = cau_view_obstacle(core);
    if (why != CAU_WHY_NONE) {
        return why;
    }
    if (core->unclean_count > (uint32_t)!node->facts.clean) {
        return CAU_WHY_OTHER_NODE_UNCLEAN;
    }
    if (node->facts.ban_wait >= CAU_BAN_WAIT_REBUILD) {
        return CAU_WHY_COPY_NEEDS_REBUILD;
    }
    if (node->facts.ban_due != 0 && core->bans.refused) {
        return CAU_WHY_BAN_REFUSED;
    }
    return node->facts.awaits_primary != 0 ? CAU_WHY_NO_PRIMARY : CAU_WHY_NONE;
}

uint8_t cau_policy_checks(const struct cau_core *core)
{
    const struct cau_policy *policy = &core->plan.policy;
    return (uint8_t)(policy->gate_kinds | (policy->post_script ? CAU_CHECK_POST_SCRIPT : 0u));
}

bool cau_result_counts_as_failed(const struct cau_node *node)
{
    return (node->status == CAU_STATUS_FAILED || node->status == CAU_STATUS_PARTIALLY_FAILED) &&
           node->why != CAU_WHY_OLD_KERNEL;
}

bool cau_bans_enabled(const struct cau_core *core)
{
    return core->plan.policy.recover_limit_ms > 0;
}

bool cau_failback_is_deferred(const struct cau_core *core, const struct cau_node *node)
{
    uint8_t mode = core->plan.policy.failback;
    return mode == CAU_FAILBACK_KEEP_PROMOTED ||
           (mode == CAU_FAILBACK_IMMEDIATE && cau_bans_enabled(core) &&
            (node->facts.service_monitored != 0 || node->facts.banned_copy != 0));
}
