/* Checks that bans protect drained replicas and end in time (S103), that the warning about lost
 * writes is neither groundless (S74) nor missing (S94), and that no run begins which could not
 * protect a service (S104). */
#include "core/services/agents.h"
#include "sim/checker/state.h"

#define LAG_BAN_DELAY (60000 * MS) /* after a monitor interval [SPEC 9.24] */
#define PROOF_WAIT    (30000 * MS) /* [SPEC 9.25] */

/* Returns whether one coordinator could watch the replicas all the time. */
static bool was_always_watched(const struct sim_checker *c)
{
    return c->run.lockings <= 1 && c->last_cut_change == LONG_AGO && !c->refused &&
           !c->judge.happened[SIM_COORDINATOR_DIED] && !c->judge.happened[SIM_QUORUM_LOST];
}

static bool may_lose_writes(const struct sim_checker *c, uint32_t service)
{
    const struct cau_options *options = run_options(c);
    return scenario_service_is_named(c->scenario, service, options->may_lose_writes,
                                     options->may_lose_writes_count);
}

static void check_promotion(struct sim_checker *c, const struct sim_event *event,
                            const struct sim_role_truth *role)
{
    const struct judged_copy *copy = &c->judged[event->node].copy;
    bool is_protected = (c->scenario->services[event->value].protection & CAU_PROTECT_BAN) &&
                        copy->drained_as_replica && !role->waived;
    if (is_protected && violates(c, RULE_S103, role->promoted_lagging && !copy->lost_writes)) {
        checker_violation(c, event->at,
                          "S103: the replica on %s is promoted before it has caught up",
                          node_name(c, event->node));
    }
    c->judge.promoted_without_evidence |= !role->has_evidence || role->banned || role->waived;
}

/* Notes the first promotion that loses a write while a run has the lock, alive or not. */
static void note_losses(struct sim_checker *c, const struct sim_event *event)
{
    uint32_t losses = 0;
    for (uint32_t i = 0; i < c->scenario->service_count; i++) {
        losses += sim_world_losses(c->judge.world, i);
    }
    bool is_first =
        c->judge.writes_lost_at == 0 || !cau_guid_equal(c->judge.losing_run, c->judge.run);
    if (losses > c->judge.losses && is_first && c->judge.locked_at != SIM_NEVER &&
        !cau_guid_equal(c->judge.run, (struct cau_guid){}) && !may_lose_writes(c, event->value)) {
        c->judge.writes_lost_at = event->at;
        c->judge.losing_run = c->judge.run;
    }
    c->judge.losses = losses;
}

static bool is_measured_replica(const struct sim_checker *c, uint32_t node)
{
    bool has_primary = false, has_replica = false;
    for (uint32_t i = 0; i < c->scenario->role_count; i++) {
        struct sim_role_truth role;
        sim_world_role(c->judge.world, i, &role);
        if (c->scenario->roles[i].promotable && c->scenario->roles[i].probed) {
            has_primary |= role.promoted;
            has_replica |= role.node == node && role.state == SIM_ROLE_RUNNING && !role.promoted;
        }
    }
    return has_primary && has_replica;
}

/* A standby without a drain leaves the copy running. */
static bool runs_in_sync(const struct sim_checker *c, uint32_t node)
{
    for (uint32_t i = 0; i < c->scenario->role_count; i++) {
        struct sim_role_truth role;
        sim_world_role(c->judge.world, i, &role);
        if (c->scenario->roles[i].promotable && role.node == node &&
            role.state == SIM_ROLE_RUNNING && role.in_sync) {
            return true;
        }
    }
    return false;
}

static bool has_banned_copy(const struct sim_checker *c)
{
    for (uint32_t i = 0; i < c->scenario->role_count; i++) {
        struct sim_role_truth role;
        sim_world_role(c->judge.world, i, &role);
        if (role.banned) {
            return true;
        }
    }
    return false;
}

static void on_replica_changed(struct sim_checker *c, const struct sim_event *event, uint32_t index)
{
    struct judged_copy *copy = &c->judged[event->node].copy;
    struct sim_role_truth role;
    sim_world_role(c->judge.world, index, &role);
    if (role.node != event->node) {
        return;
    }
    if (role.promoted && !copy->promoted) {
        check_promotion(c, event, &role);
    }
    copy->drained_as_replica &=
        !(role.in_sync && (copy->lags || !c->scenario->roles[index].in_sync));
    copy->lags = !role.in_sync;
    copy->promoted = role.promoted;
    copy->lost_writes = role.promoted_lagging;
}

/* Returns the node of the only replica that could be promoted, if it lags beside a primary and a
 * banned copy. */
static uint32_t find_unbanned_laggard(const struct sim_checker *c,
                                      const struct scenario_service *service)
{
    uint32_t laggard = CAU_NO_NODE, primaries = 0, banned = 0;
    for (uint32_t i = 0; i < service->role_count; i++) {
        const struct scenario_role *settings = &c->scenario->roles[service->roles[i]];
        struct sim_role_truth role;
        sim_world_role(c->judge.world, service->roles[i], &role);
        bool stays = role.state == SIM_ROLE_RUNNING &&
                     actual_node(c->judge.world, role.node).standby == CAU_STANDBY_NO;
        primaries += stays && role.promoted;
        banned += role.banned;
        if (stays && !role.promoted && !role.banned && !role.in_sync && role.scored &&
            settings->probed && settings->score >= 0) {
            laggard = role.node;
        }
    }
    return primaries == 1 && banned > 0 && banned + 2 == service->role_count ? laggard
                                                                             : CAU_NO_NODE;
}

static bool has_only_lag_faults(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        if (scenario->faults[i].kind != FAULT_REPLICATION_LAG) {
            return false;
        }
    }
    return scenario->request_count == 0;
}

static void check_lag_is_banned(struct sim_checker *c, sim_nsec now)
{
    const struct scenario *s = c->scenario;
    uint32_t laggard = CAU_NO_NODE;
    sim_nsec monitor = 0;
    bool is_judged = c->judge.locked_at != SIM_NEVER && !c->run.releasing && !c->lossy &&
                     !c->has_impairments && has_only_lag_faults(s) && was_always_watched(c) &&
                     run_options(c)->policy.recover_limit_ms > 0;
    for (uint32_t i = 0; is_judged && laggard == CAU_NO_NODE && i < s->service_count; i++) {
        const struct scenario_service *service = &s->services[i];
        if (service->promotable && (service->protection & CAU_PROTECT_BAN) &&
            !(service->protection & CAU_PROTECT_LAG_LIMIT)) {
            laggard = find_unbanned_laggard(c, service);
            monitor = s->roles[service->roles[0]].monitor;
        }
    }
    if (laggard == CAU_NO_NODE) {
        c->judge.lags_unbanned_since = 0;
    } else if (c->judge.lags_unbanned_since == 0) {
        c->judge.lags_unbanned_since = now;
    } else if (violates(c, RULE_S103,
                        now > c->judge.lags_unbanned_since + monitor + LAG_BAN_DELAY +
                                  checker_slack(c))) {
        checker_violation(c, now, "S103: the replica on %s keeps lagging without a ban",
                          node_name(c, laggard));
    }
}

/* Without other faults, a banned copy that is in sync loses its ban, whoever has died meanwhile. */
static void check_ban_is_lifted(struct sim_checker *c, sim_nsec now)
{
    const struct scenario *s = c->scenario;
    for (uint32_t i = 0; i < s->fault_count; i++) {
        if (s->faults[i].kind != FAULT_COORDINATOR_DEATH) {
            return;
        }
    }
    for (uint32_t i = 0; i < s->role_count && !c->has_impairments && !c->lossy; i++) {
        struct sim_role_truth role;
        struct sim_service_truth service;
        if (!s->roles[i].promotable) {
            continue;
        }
        sim_world_role(c->judge.world, i, &role);
        sim_world_service(c->judge.world, s->roles[i].service, &service);
        struct judged_copy *copy = &c->judged[s->roles[i].node].copy;
        bool is_due = role.banned && !role.needs_rebuild && role.in_sync && service.up &&
                      role.state == SIM_ROLE_RUNNING && !c->judge.happened[SIM_QUORUM_LOST] &&
                      !c->judge.happened[SIM_FENCED] &&
                      actual_node(c->judge.world, role.node).standby == CAU_STANDBY_NO;
        copy->in_sync_since = !is_due ? 0 : copy->in_sync_since != 0 ? copy->in_sync_since : now;
        if (copy->in_sync_since != 0 &&
            violates(c, RULE_S103,
                     now > copy->in_sync_since + s->roles[i].monitor + checker_slack(c))) {
            checker_violation(c, now, "S103: the replica on %s is in sync, but still banned",
                              node_name(c, s->roles[i].node));
        }
    }
}

/* Returns whether writes were lost during this run, so long before `at` that it must know. */
static bool is_loss_known(const struct sim_checker *c, sim_nsec at)
{
    return c->judge.writes_lost_at != 0 && cau_guid_equal(c->judge.losing_run, c->judge.run) &&
           c->judge.writes_lost_at < at - checker_slack(c);
}

/* Returns a service that the update of the node could cost writes, or CAU_NO_NODE [SPEC 9.26]. */
static uint32_t find_unprotected(const struct sim_checker *c, uint32_t node)
{
    for (uint32_t i = 0; i < c->scenario->role_count; i++) {
        const struct scenario_role *settings = &c->scenario->roles[i];
        const struct scenario_service *service = &c->scenario->services[settings->service];
        if (!settings->unmeasured && !settings->in_bundle && !settings->starts_alone) {
            continue;
        }
        struct sim_role_truth role;
        sim_world_role(c->judge.world, i, &role);
        bool is_at_risk = settings->starts_alone || (settings->in_bundle && settings->probed) ||
                          (settings->unmeasured && settings->promotable && role.promoted);
        if (is_at_risk && role.node == node && role.state == SIM_ROLE_RUNNING && service->guarded &&
            service->role_count > 1 && !settings->stateless &&
            !may_lose_writes(c, settings->service)) {
            return settings->service;
        }
    }
    return CAU_NO_NODE;
}

static void on_suspended(struct sim_checker *c, const struct sim_event *event)
{
    const struct cau_policy *policy = &c->scenario->coordinators[event->coordinator].options.policy;
    c->judged[event->node].copy.drained_as_replica =
        policy->recover_limit_ms > 0 && is_measured_replica(c, event->node);
    if (was_always_watched(c) && violates(c, RULE_S94, is_loss_known(c, event->sent_at))) {
        checker_violation(c, event->at, "S94: %s is drained although writes were lost",
                          node_name(c, event->node));
    }
    bool is_guarded = policy->pause == CAU_PAUSE_AUTO && c->scenario->node_count > 1;
    if (is_guarded && violates(c, RULE_S104, find_unprotected(c, event->node) != CAU_NO_NODE)) {
        checker_violation(c, event->at, "S104: %s is drained with a service that nothing protects",
                          node_name(c, event->node));
    }
}

/* In a quiet cluster, a new run is refused before it takes the lock. */
static void check_may_begin(struct sim_checker *c)
{
    bool is_judged = c->run.lockings == 1 && c->scenario->fault_count == 0 &&
                     c->scenario->coordinator_count == 1 && !run_options(c)->force_recovery;
    for (uint32_t n = 0; is_judged && n < c->scenario->node_count; n++) {
        if (!checker_is_excluded(c, c->run.holder, n) &&
            violates(c, RULE_S104, find_unprotected(c, n) != CAU_NO_NODE)) {
            checker_violation(c, c->now,
                              "S104: the run begins although it cannot protect a service on %s",
                              node_name(c, n));
        }
    }
}

void lost_writes_event(struct sim_checker *c, const struct sim_event *event)
{
    if (!c->has_replicas) {
        return;
    }
    if (c->judge.happened[SIM_REPLICATION_STALLED]) {
        check_lag_is_banned(c, event->at);
    }
    check_ban_is_lifted(c, event->at);
    if (event->kind == SIM_SERVICE_CHANGED && c->scenario->services[event->value].promotable) {
        const struct scenario_service *service = &c->scenario->services[event->value];
        note_losses(c, event);
        for (uint32_t i = 0; i < service->role_count; i++) {
            on_replica_changed(c, event, service->roles[i]);
        }
    } else if (event->kind == SIM_RESUMED) {
        c->judged[event->node].copy.drained_as_replica &= !runs_in_sync(c, event->node);
    } else if (event->kind == SIM_SUSPENDED) {
        on_suspended(c, event);
    }
}

static void check_result(struct sim_checker *c, const struct cau_record *result)
{
    const struct cau_options *options = run_options(c);
    bool is_noted = (result->notes & CAU_NOTE_LAGGING_PROMOTED) != 0;
    bool succeeds = result->status == CAU_STATUS_SUCCEEDED;
    bool has_lost =
        c->judge.writes_lost_at != 0 && cau_guid_equal(c->judge.losing_run, c->judge.run);
    /* This check must never get an exemption. */
    if (violates(c, RULE_S94, succeeds && (has_lost || is_noted))) {
        checker_violation(c, c->now, "S94: the run succeeds although writes %s lost",
                          has_lost ? "were" : "may be");
    }
    bool sees_cluster = cau_reason_has(result->why, CAU_REASON_STOPS_RUN) || was_always_watched(c);
    sees_cluster &= !(result->notes & (CAU_NOTE_NOT_OBSERVED | CAU_NOTE_NO_QUORUM));
    if (sees_cluster && violates(c, RULE_S94, !is_noted && is_loss_known(c, c->now - PROOF_WAIT))) {
        checker_violation(c, c->now, "S94: writes were lost, but LaggingPromoted is not noted");
    }
    if (violates_unless(c, RULE_S74, is_noted && !c->judge.promoted_without_evidence,
                        exempt_if(!was_always_watched(c), EXEMPT_RECENT_FAULT))) {
        checker_violation(c, c->now,
                          "S74: LaggingPromoted is noted, but each promotion has a proof");
    }
    if (succeeds && options->policy.recover_limit_ms > 0 && !options->force_recovery &&
        violates(c, RULE_S103, has_banned_copy(c))) {
        checker_violation(c, c->now, "S103: the run succeeds although a copy is still banned");
    }
    c->judge.writes_lost_at = is_noted ? 0 : c->judge.writes_lost_at;
}

/* A run that begins without a primary cannot know whose writes the next one must have. */
static bool lacks_primary(const struct sim_checker *c)
{
    for (uint32_t i = 0; i < c->scenario->service_count; i++) {
        struct sim_service_truth service;
        sim_world_service(c->judge.world, i, &service);
        if (c->scenario->services[i].promotable && !service.up) {
            return true;
        }
    }
    return false;
}

void lost_writes_record(struct sim_checker *c, const struct cau_record *record)
{
    if (!c->has_replicas || run_options(c)->what_if) {
        return;
    }
    if (record->type == CAU_REC_ACTIVITY_ID_MAP) {
        c->judge.run = record->run;
        c->judge.promoted_without_evidence |= lacks_primary(c);
        check_may_begin(c);
    } else if (record->type == CAU_REC_CLUSTER_RESULT) {
        check_result(c, record);
    }
}
