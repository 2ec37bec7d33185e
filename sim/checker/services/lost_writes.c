/* Checks that bans protect drained replicas (S103), and that the warning about lost writes is
 * neither false (S74) nor missing (S94). */
#include "core/services/agents.h"
#include "sim/checker/state.h"

#define LAG_BAN_DELAY (60000 * MS) /* after a monitor interval [SPEC 9.24] */

/* Returns whether one coordinator could watch the replicas all the time. */
static bool was_always_watched(const struct sim_checker *c)
{
    bool lost_before = c->judge.writes_lost_at != 0 && c->judge.writes_lost_at < c->run.locked_at;
    return !lost_before && c->run.lockings <= 1 && c->last_cut_change == LONG_AGO && !c->refused &&
           !c->judge.happened[SIM_COORDINATOR_DIED] && !c->judge.happened[SIM_QUORUM_LOST];
}

/* Returns whether the next run must take some copy for outdated without having seen it: it is
 * banned, or it is left in a run's standby [SPEC 9.24, 9.25]. */
static bool has_unconfirmed_copy(const struct sim_checker *c)
{
    for (uint32_t i = 0; i < c->scenario->role_count; i++) {
        struct sim_role_truth role;
        struct sim_node_truth node;
        if (!c->scenario->roles[i].promotable) {
            continue;
        }
        sim_world_role(c->judge.world, i, &role);
        sim_world_node(c->judge.world, c->scenario->roles[i].node, &node);
        if (role.banned || node.standby == CAU_STANDBY_OURS) {
            return true;
        }
    }
    return false;
}

/* Returns whether a copy has only just caught up, by its promotion beside another primary. */
static bool has_new_second_primary(const struct sim_checker *c, sim_nsec now)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        const struct judged_copy *copy = &c->judged[n].copy;
        if (copy->promoted && copy->caught_up_at != 0 &&
            copy->caught_up_at >= now - checker_slack(c)) {
            return true;
        }
    }
    return false;
}

static bool has_unclean_primary(const struct sim_checker *c)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        const struct sim_node_truth node = actual_node(c->judge.world, n);
        if (node.roles_promoted > 0 && node.unclean) {
            return true;
        }
    }
    return false;
}

/* Returns whether the agent has compared the copy with an unbanned replica that lags too. Writes
 * are then lost whichever wins, and the model does not know which has more [SPEC 9.24]. */
static bool has_won_among_lagging(const struct sim_checker *c, const struct sim_event *event)
{
    const struct scenario_service *service = &c->scenario->services[event->value];
    bool compares = (service->protection & (CAU_PROTECT_ELECTION | CAU_PROTECT_VETO)) != 0;
    for (uint32_t i = 0; compares && i < service->role_count; i++) {
        struct sim_role_truth role;
        sim_world_role(c->judge.world, service->roles[i], &role);
        if (role.state == SIM_ROLE_RUNNING && role.node != event->node && !role.in_sync &&
            !role.banned && c->judge.happened[SIM_REPLICATION_STALLED]) {
            return true;
        }
    }
    return false;
}

static void check_promotion(struct sim_checker *c, const struct sim_event *event,
                            const struct sim_role_truth *role)
{
    const struct judged_copy *copy = &c->judged[event->node].copy;
    bool is_protected = (c->scenario->services[event->value].protection & CAU_PROTECT_BAN) &&
                        copy->drained_as_replica && !role->waived &&
                        !has_won_among_lagging(c, event);
    if (is_protected && violates(c, RULE_S103, role->promoted_lagging && !copy->lost_writes)) {
        checker_violation(c, event->at,
                          "S103: the replica on %s is promoted before it has caught up",
                          node_name(c, event->node));
    }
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

/* Notes whether a run's standby is what keeps the node's copy from a primary's writes. That is not
 * so for a stopped copy while an administrator bans it, for a stopped or lagging one while there is
 * no primary, nor for a primary whose standby ends before it has a successor. */
static void note_standby(struct sim_checker *c, const struct sim_event *event)
{
    struct judged_copy *copy = &c->judged[event->node].copy;
    bool has_primary = false, runs = false, in_sync = false, may_start = false;
    bool has_other_primary = false;
    for (uint32_t i = 0; c->has_replicas && i < c->scenario->role_count; i++) {
        const struct scenario_role *settings = &c->scenario->roles[i];
        struct sim_role_truth role;
        if (!settings->promotable) {
            continue;
        }
        sim_world_role(c->judge.world, i, &role);
        bool runs_here = role.node == event->node && role.state == SIM_ROLE_RUNNING;
        has_primary |= role.promoted;
        has_other_primary |= role.promoted && role.node != event->node;
        runs |= runs_here;
        in_sync |= runs_here && role.in_sync;
        may_start |= !sim_world_is_banned(c->judge.world, settings->service, event->node);
    }
    /* A standby without a drain has left the copy running. */
    if (event->kind == SIM_RESUMED && (in_sync || copy->awaits_successor)) {
        copy->drained = copy->drained_as_replica = false;
    } else {
        copy->drained |= in_sync || (has_primary && (runs || may_start));
    }
    copy->awaits_successor = event->kind == SIM_SUSPENDED && has_primary && !has_other_primary;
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
        for (uint32_t n = 0; n < c->scenario->node_count; n++) {
            c->judged[n].copy.awaits_successor = false;
        }
        /* Replication can be measured only until the primary goes, or its node is unclean. */
        c->judge.promoted_unmeasured |=
            copy->caught_up_at != 0 &&
            (copy->caught_up_at >= c->judge.primary_left_at - checker_slack(c) ||
             copy->primary_was_unclean || c->has_impairments);
        c->judge.promoted_unconfirmed |= c->judge.left_unconfirmed;
        /* Where no ban is written beforehand, only a witness can know [SPEC 9.25]. */
        bool can_be_known = was_always_watched(c) ||
                            (c->scenario->services[event->value].protection & CAU_PROTECT_BAN);
        if (can_be_known && !copy->lost_writes && copy->drained &&
            c->scenario->roles[index].probed && role.promoted_lagging &&
            c->judge.writes_lost_at == 0 && c->judge.locked_at != SIM_NEVER) {
            c->judge.writes_lost_at = event->at;
        }
    } else if (!role.promoted && copy->promoted) {
        c->judge.primary_left_at = event->at;
        copy->promoted = false;
        c->judge.promoted_unmeasured |= has_new_second_primary(c, event->at);
        if (c->judge.writes_lost_at == event->at) { /* no view can show so brief a promotion */
            c->judge.writes_lost_at = 0;
        }
    }
    bool lags_from_start = !c->scenario->roles[index].in_sync && copy->caught_up_at == 0;
    if ((copy->lags || lags_from_start) && role.in_sync) {
        copy->caught_up_at = event->at;
        copy->primary_was_unclean = has_unclean_primary(c);
        copy->drained = copy->drained_as_replica = false;
    }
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

/* Returns whether a drained copy was promoted with writes missing, long enough before `at`. */
static bool is_loss_known(const struct sim_checker *c, sim_nsec at)
{
    return c->judge.writes_lost_at != 0 && c->judge.writes_lost_at < at - checker_slack(c);
}

void lost_writes_event(struct sim_checker *c, const struct sim_event *event)
{
    if (c->judge.happened[SIM_REPLICATION_STALLED]) {
        check_lag_is_banned(c, event->at);
    }
    if (event->kind == SIM_SERVICE_CHANGED && c->scenario->services[event->value].promotable) {
        const struct scenario_service *service = &c->scenario->services[event->value];
        for (uint32_t i = 0; i < service->role_count; i++) {
            on_replica_changed(c, event, service->roles[i]);
        }
    } else if (event->kind == SIM_RESUMED) {
        note_standby(c, event);
    } else if (event->kind == SIM_SUSPENDED) {
        note_standby(c, event);
        c->judged[event->node].copy.drained_as_replica =
            c->has_replicas &&
            c->scenario->coordinators[event->coordinator].options.policy.recover_limit_ms > 0 &&
            is_measured_replica(c, event->node);
        if (was_always_watched(c) && run_options(c)->policy.recover_limit_ms > 0 &&
            violates(c, RULE_S94, is_loss_known(c, event->sent_at))) {
            checker_violation(c, event->at, "S94: %s is drained although writes were lost",
                              node_name(c, event->node));
        }
    }
}

void lost_writes_check_result(struct sim_checker *c, const struct cau_record *result)
{
    bool is_noted = (result->notes & CAU_NOTE_LAGGING_PROMOTED) != 0;
    bool may_be_true = sim_world_stale_promotion(c->judge.world) != CAU_NO_NODE ||
                       c->judge.promoted_unmeasured || c->judge.promoted_unconfirmed;
    enum sim_exemption unseen = exempt_if(!was_always_watched(c), EXEMPT_RECENT_FAULT);
    if (violates_unless(c, RULE_S74, is_noted && !may_be_true, unseen)) {
        checker_violation(c, c->now, "S74: LaggingPromoted is noted, but did not happen");
    }
    /* A ban is what tells a successor that a replica was still catching up. */
    const struct cau_policy *policy = &run_options(c)->policy;
    bool sees_cluster = !(result->notes & (CAU_NOTE_NOT_OBSERVED | CAU_NOTE_NO_QUORUM));
    if (violates_unless(c, RULE_S94,
                        policy->recover_limit_ms > 0 && !is_noted && is_loss_known(c, c->now),
                        sees_cluster ? EXEMPT_NONE : unseen)) {
        checker_violation(c, c->now, "S94: writes were lost, but LaggingPromoted is not noted");
    }
    if (violates(c, RULE_S94,
                 is_noted && result->status == CAU_STATUS_SUCCEEDED &&
                     !(result->notes & CAU_NOTE_RECOVERED))) {
        checker_violation(c, c->now, "S94: the run succeeds although writes may be lost");
    }
    bool succeeds = result->status == CAU_STATUS_SUCCEEDED && policy->recover_limit_ms > 0 &&
                    !run_options(c)->force_recovery && !run_options(c)->what_if;
    if (succeeds && c->has_replicas && violates(c, RULE_S103, has_banned_copy(c))) {
        checker_violation(c, c->now, "S103: the run succeeds although a copy is still banned");
    }
    c->judge.writes_lost_at = 0;
    c->judge.left_unconfirmed = has_unconfirmed_copy(c);
    c->judge.promoted_unconfirmed &= c->judge.left_unconfirmed;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        c->judged[n].copy.drained = false;
    }
}
