/* The end of a marked node's turn: it waits for evidence, and its result decides what becomes of
 * the mark [SPEC 10.4, 10.5]. */
#include "core/node/node.h"

/* A service that keeps failing runs well for a while after each start. */
static bool observe(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    const struct cau_node_facts *facts = &node->facts;
    cau_msec end = node->since + cau_observation_ms(core);
    if (!facts->mark_by_monitor || facts->evidence != CAU_EVIDENCE_GOOD || facts->mark_deleted ||
        facts->suspects == CAU_SUSPECTS_UNDONE || !cau_marks_enforced(core) || core->now >= end) {
        return false;
    }
    cau_service_wait(core, node, CAU_WHY_OBSERVING, facts->mark_service, ret);
    node->step.phase = CAU_PHASE_READY;
    node->step.limit = end;
    return true;
}

bool cau_trial_waits(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->local.on_trial && cau_trial_evidence(core, node) == CAU_EVIDENCE_GOOD) {
        return observe(core, node, ret);
    }
    if (!node->local.on_trial || cau_trial_evidence(core, node) != CAU_EVIDENCE_PENDING) {
        return false;
    }
    bool worked_on = node->stored.begun || node->suspended_ms > 0;
    /* After a repair, a replica needs as long to catch up as after an update. */
    bool recovers = cau_is_up(node) && node->facts.evidence == CAU_EVIDENCE_PENDING;
    cau_msec limit = worked_on || recovers ? core->plan.policy.recover_limit_ms : 0;
    node->step.inactive_since = cau_msec_min(node->step.inactive_since, core->now);
    cau_msec end = cau_msec_add(node->step.inactive_since, cau_msec_max(limit, CAU_PROOF_MS));
    if (core->now >= end) {
        return false;
    }
    cau_node_set_reason(core, node, CAU_WHY_MARKED, ret);
    node->step.phase = CAU_PHASE_READY;
    node->step.limit = end;
    return true;
}

void cau_trial_judge(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (!node->local.on_trial || node->error != CAU_WHY_NONE || node->stored.stopped) {
        return;
    }
    enum cau_reason why = cau_trial_verdict(core, node);
    if (why == CAU_WHY_NONE) {
        return;
    }
    node->service = node->facts.evidence_service;
    node->stored.no_retry = true;
    cau_node_error(core, node, why, ret);
    /* Now that the cause is known, a cleanup must not hide it. */
    struct cau_node_mark mark = cau_mark_of(node);
    bool is_news = core->plan.policy.rollback
                       ? mark.service == node->service
                       : cau_marks_enforced(core) && mark.why == CAU_WHY_UNCHECKED;
    if (is_news && node->facts.evidence == CAU_EVIDENCE_FAILED && node->service != 0) {
        cau_mark_broken(core, node, CAU_WHY_SERVICE_FAILED, node->service, 0);
    }
}

/* Does the other node have the same updates, or will it get them in this run? */
static bool is_alike(const struct cau_core *core, const struct cau_node *node,
                     const struct cau_node *other)
{
    if (cau_work_left(core, other)) {
        return true;
    }
    return !node->stored.begun && other->facts.suspects == node->facts.suspects &&
           other->facts.evidence == CAU_EVIDENCE_UNTRIED;
}

/* A service with one instance cannot run on all the nodes where it has failed. Once it runs on one,
 * the others only have to be free of failures. */
static void share_evidence(struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = 0; i < core->trial_count; i++) {
        struct cau_node *other = cau_node_at(core, cau_order(core)[i]);
        struct cau_node_mark mark = cau_mark_of(other);
        if (!cau_final(other->state) && mark.why == CAU_WHY_SERVICE_FAILED &&
            mark.service == cau_mark_of(node).service && is_alike(core, node, other)) {
            mark.service = 0;
            cau_mark_amend(core, other, mark);
        }
    }
}

static void clear_mark(struct cau_core *core, struct cau_node *node)
{
    cau_mark_replace(core, node, (struct cau_node_mark){0});
    core->notes |= core->plan.mode == CAU_MODE_RUN ? CAU_NOTE_MARK_CLEARED : 0u;
    core->mark_cleared = true;
    for (uint32_t i = 0; i < core->active_count; i++) {
        struct cau_node *other = cau_node_at(core, cau_active(core)[i]);
        other->epoch.released |= other->epoch.in_turn;
    }
}

/* A node that works, and could only not be drained, is no reason to keep updates from the others.
 */
static bool has_only_missed_turn(const struct cau_core *core, const struct cau_node *node)
{
    return cau_reason_has(node->why, CAU_REASON_DRAIN_REFUSED) && !node->stored.begun &&
           cau_trial_verdict(core, node) == CAU_WHY_NONE;
}

static void fail_trial(struct cau_core *core, struct cau_node *node)
{
    bool broken = node->why == CAU_WHY_STILL_BROKEN || !cau_is_there(node);
    /* Updates that have replaced nothing and broken nothing are not the reason. */
    bool unrelated = node->why == CAU_WHY_REPAIR_UNPROVEN && !node->facts.fix_installed &&
                     node->facts.suspects == CAU_SUSPECTS_INSTALLED && !node->stored.unchecked &&
                     node->facts.evidence == CAU_EVIDENCE_UNTRIED &&
                     node->facts.evidence_service != 0;
    if (cau_node_was_updated(core, node) && !unrelated) { /* the newer versions are suspect too */
        cau_mark_broken(core, node, CAU_WHY_UNCHECKED, 0, 0);
    }
    cau_service_stop_run(core, broken ? CAU_WHY_STILL_BROKEN : CAU_WHY_REPAIR_UNPROVEN,
                         node->facts.evidence_service);
}

/* Its service was still failing, and nothing suspect has changed. A restart or cleanup has only
 * erased the record, so a later run must see that the failures have ended. */
static bool has_only_lost_record(const struct cau_node *node)
{
    return node->events.was_broken && !cau_trial_has_fix(node);
}

static bool has_passed_with_mark(const struct cau_core *core, const struct cau_node *node)
{
    return !cau_withholds_own_suspect(core, node) && node->local.on_trial &&
           node->status == CAU_STATUS_SUCCEEDED && cau_final(node->state) &&
           (node->facts.suspects == CAU_SUSPECTS_INSTALLED ||
            node->facts.suspects == CAU_SUSPECTS_REPLACED) &&
           cau_mark_of(node).why != CAU_WHY_NONE && !has_only_lost_record(node);
}

/* The cluster may always prefer this node for the service. If it has the suspects of another node,
 * it keeps its mark, so that the service is seen here and counts for that node too. */
static bool is_witness(const struct cau_core *core, const struct cau_node *node)
{
    uint32_t service = cau_mark_of(node).service;
    if (core->plan.mode != CAU_MODE_RUN || core->plan.policy.recover_limit_ms == 0 ||
        service == 0 || cau_lacks_foreign_suspect(core, node)) {
        return false;
    }
    for (uint32_t i = 0; i < core->trial_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_order(core)[i]);
        bool waits =
            has_passed_with_mark(core, other) && other->facts.suspects == CAU_SUSPECTS_INSTALLED;
        if (other != node && cau_mark_of(other).service == service &&
            (waits || !cau_final(other->state))) {
            return true;
        }
    }
    return false;
}

static void release_witnesses(struct cau_core *core)
{
    for (uint32_t i = 0; i < core->trial_count && !cau_stopping(core); i++) {
        struct cau_node *node = cau_node_at(core, cau_order(core)[i]);
        if (has_passed_with_mark(core, node) && node->facts.suspects == CAU_SUSPECTS_REPLACED &&
            node->facts.evidence == CAU_EVIDENCE_UNTRIED && !is_witness(core, node)) {
            clear_mark(core, node);
        }
    }
}

/* The service works on `node`. That ends the marks that have waited for nothing else. */
static void clear_waiting_marks(struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = 0; i < core->trial_count && !cau_lacks_foreign_suspect(core, node); i++) {
        struct cau_node *other = cau_node_at(core, cau_order(core)[i]);
        if (has_passed_with_mark(core, other) && other->facts.evidence == CAU_EVIDENCE_UNTRIED &&
            other->facts.evidence_service == node->facts.mark_service) {
            clear_mark(core, other);
        }
    }
}

/* Other nodes must not get a suspect that this one no longer has, or has not tried its service
 * with. */
static bool success_ends_mark(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    if (cau_withholds_own_suspect(core, node) && !facts->mark_deleted) {
        return false; /* the facts may be older than its scan */
    }
    if (node->why == CAU_WHY_WHAT_IF && node->local.fix_offered) {
        return true;
    }
    if (facts->mark_deleted) {
        return true;
    }
    bool shown_elsewhere =
        cau_mark_of(node).service == 0 && facts->evidence_service == facts->mark_service;
    bool untried =
        facts->evidence == CAU_EVIDENCE_UNTRIED && facts->evidence_service != 0 && !shown_elsewhere;
    if (facts->suspects == CAU_SUSPECTS_REPLACED) {
        return !untried || !is_witness(core, node);
    }
    return facts->suspects == CAU_SUSPECTS_INSTALLED && !untried && !has_only_lost_record(node);
}

/* Later runs must not wait for a rollback that cannot be done [SPEC 10.7]. */
static void record_refused_rollback(struct cau_core *core, struct cau_node *node)
{
    struct cau_node_mark mark = cau_mark_of(node);
    if (node->why == CAU_WHY_ROLLBACK_REFUSED && core->plan.policy.auto_rollback &&
        mark.why != CAU_WHY_NONE && !mark.undo_refused) {
        mark.undo_refused = true;
        cau_mark_amend(core, node, mark);
    }
}

void cau_trial_conclude(struct cau_core *core, struct cau_node *node)
{
    /* A dry run assumes that what it would install cures the node. */
    bool would_update = node->why == CAU_WHY_WHAT_IF;
    record_refused_rollback(core, node);
    if (!node->local.on_trial || core->plan.policy.rollback) {
        return;
    }
    if (core->plan.policy.retry_suspects) {
        if (!cau_stopping(core)) {
            clear_mark(core, node);
        }
    } else if (node->status != CAU_STATUS_SUCCEEDED && !would_update) {
        if (node->why != CAU_WHY_EXCLUDED && !has_only_missed_turn(core, node)) {
            fail_trial(core, node);
        }
    } else if (!cau_stopping(core) && success_ends_mark(core, node)) {
        if (node->facts.evidence == CAU_EVIDENCE_GOOD &&
            cau_mark_of(node).why == CAU_WHY_SERVICE_FAILED) {
            share_evidence(core, node);
            clear_waiting_marks(core, node);
        }
        clear_mark(core, node);
    } else if (!cau_stopping(core) && node->facts.suspects == CAU_SUSPECTS_MIXED &&
               node->facts.evidence == CAU_EVIDENCE_GOOD && !would_update &&
               !has_only_lost_record(node)) {
        /* It works with the installed suspects, so only the undone ones remain. */
        struct cau_node_mark mark = cau_mark_of(node);
        mark.acquits = true;
        cau_mark_replace(core, node, mark);
    }
    release_witnesses(core);
}

static bool waits_for_drain(const struct cau_core *core, const struct cau_node *node)
{
    return has_passed_with_mark(core, node) && cau_trial_has_fix(node) &&
           cau_trial_awaits_service(node) && cau_is_up(node) &&
           node->facts.standby == CAU_STANDBY_NO;
}

void cau_trial_direct_drain(const struct cau_core *core, struct cau_action *suspend)
{
    if (!cau_marks_enforced(core) || !cau_drains_guarded(core) ||
        core->plan.policy.recover_limit_ms == 0) {
        return;
    }
    for (uint32_t i = 0; i < core->trial_count; i++) {
        const struct cau_node *node = cau_node_at(core, cau_order(core)[i]);
        if (!waits_for_drain(core, node)) {
            continue;
        }
        suspend->target = 1 + cau_index(core, node);
        if (!cau_lacks_foreign_suspect(core, node)) {
            return; /* its evidence counts for the other marked nodes too */
        }
    }
}

/* Returns when the service that is running on such a node has run for long enough, or CAU_NEVER. */
static cau_msec visit_end(const struct cau_core *core, const struct cau_node *node)
{
    cau_msec period = node->facts.mark_by_monitor ? cau_observation_ms(core) : 0;
    return has_passed_with_mark(core, node) ? cau_msec_add(node->step.inactive_since, period)
                                            : CAU_NEVER;
}

/* The node whose drain has brought the service may be marked for it too, and never get it back. */
static void share_with_drained_node(struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = 0; i < core->trial_count && !cau_lacks_foreign_suspect(core, node); i++) {
        struct cau_node *other = cau_node_at(core, cau_order(core)[i]);
        struct cau_node_mark mark = cau_mark_of(other);
        bool gets_fix = other->local.fix_offered || other->facts.fix_installed;
        if (other->epoch.in_turn && gets_fix && other->facts.suspects == CAU_SUSPECTS_INSTALLED &&
            mark.why == CAU_WHY_SERVICE_FAILED && mark.service == cau_mark_of(node).service) {
            mark.service = 0;
            cau_mark_amend(core, other, mark);
        }
    }
}

void cau_trial_follow_up(struct cau_core *core, struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    if (!has_passed_with_mark(core, node) || cau_stopping(core) || !cau_marks_enforced(core) ||
        !cau_service_judges_failures(core, node) || core->closing == CAU_CLOSING_LISTING) {
        return;
    }
    bool runs = facts->evidence == CAU_EVIDENCE_GOOD;
    node->step.inactive_since =
        runs ? cau_msec_min(node->step.inactive_since, core->now) : CAU_NEVER;
    bool at_rest = core->idle && core->quorate && core->settled && core->observer_count > 0;
    if (!at_rest || core->now < visit_end(core, node)) {
        return;
    }
    share_with_drained_node(core, node);
    clear_mark(core, node);
    clear_waiting_marks(core, node);
    release_witnesses(core);
}

bool cau_trial_delays_failback(struct cau_core *core, struct cau_node *node,
                               struct cau_actions *ret)
{
    for (uint32_t i = 0; i < core->trial_count && !cau_stopping(core); i++) {
        struct cau_node *marked = cau_node_at(core, cau_order(core)[i]);
        cau_trial_follow_up(core, marked);
        cau_msec end = visit_end(core, marked);
        if (end != CAU_NEVER && core->now < end) {
            cau_service_wait(core, node, CAU_WHY_OBSERVING, marked->facts.mark_service, ret);
            node->step.limit = end;
            return true;
        }
    }
    return false;
}
