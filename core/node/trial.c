/* The end of a marked node's turn: it waits for evidence, and its result decides what becomes of
 * its suspects and its mark [SPEC 10.3 to 10.5, 10.8]. */
#include "core/node/node.h"

/* Returns for how long the service must run on the node. One that keeps failing runs well for a
 * while after each start. */
static cau_msec observation_ms(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    bool is_tried =
        cau_has_suspect_installed(node) ||
        (facts->fix_installed && cau_was_worked_on(node) && facts->suspects != CAU_SUSPECTS_UNDONE);
    return facts->mark_by_monitor && is_tried && !facts->mark_deleted && cau_marks_enforced(core)
               ? cau_observation_ms(core)
               : 0;
}

static bool observe(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    cau_msec end = node->since + observation_ms(core, node);
    if (node->facts.evidence != CAU_EVIDENCE_GOOD || node->mark.op == CAU_MARK_ACQUIT ||
        core->now >= end) {
        return false;
    }
    cau_service_wait(core, node, CAU_WHY_OBSERVING, node->facts.mark_service, ret);
    node->step.phase = CAU_PHASE_READY;
    node->step.limit = end;
    return true;
}

/* The turn before may have acquitted this node's suspects, and only a later view shows that. */
static bool waits_for_view(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    cau_msec end = node->since + CAU_PROOF_MS;
    if (!core->acquitted || core->view_at >= node->since || core->now >= end ||
        cau_trial_verdict(core, node) != CAU_WHY_REPAIR_UNPROVEN) {
        return false;
    }
    if (node->step.phase != CAU_PHASE_PROOF) {
        node->step.phase = CAU_PHASE_PROOF;
        cau_emit_observe(core, ret);
    }
    node->step.limit = end;
    return true;
}

bool cau_trial_waits(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    if (node->local.on_trial && waits_for_view(core, node, ret)) {
        return true;
    }
    if (node->local.on_trial && cau_trial_evidence(core, node) == CAU_EVIDENCE_GOOD) {
        return observe(core, node, ret);
    }
    if (!node->local.on_trial || cau_trial_evidence(core, node) != CAU_EVIDENCE_PENDING) {
        return false;
    }
    bool worked_on = cau_was_worked_on(node) || node->suspended_ms > 0;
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
                       : cau_marks_enforced(core) && mark.why == CAU_WHY_UNCHECKED &&
                             cau_has_suspect_installed(node);
    if (is_news && node->facts.evidence == CAU_EVIDENCE_FAILED && node->service != 0) {
        cau_mark_broken(core, node, CAU_WHY_SERVICE_FAILED, node->service, 0);
    }
}

/* ---- what becomes of the mark ---- */

static void release_suspects(struct cau_core *core, struct cau_node *node, enum cau_mark_op op)
{
    bool clears = op == CAU_MARK_CLEAR;
    struct cau_node_mark mark = clears ? (struct cau_node_mark){0} : cau_mark_of(node);
    mark.op = (uint8_t)op;
    cau_mark_replace(core, node, mark);
    core->notes |= clears && core->plan.mode == CAU_MODE_RUN ? CAU_NOTE_MARK_CLEARED : 0u;
    core->acquitted |= cau_has_suspect_installed(node);
    /* Without a mark, a further turn is an ordinary one. */
    node->local.on_trial &= !(clears && node->epoch.awaits_verdict);
}

/* The node has passed its checks. Its installed suspects are acquitted if what had failed works
 * there, and its mark ends once no suspect is left [SPEC 10.4]. */
static void settle(struct cau_core *core, struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    bool is_installed = cau_has_suspect_installed(node), rollback = core->plan.policy.rollback;
    bool is_undone = facts->suspects == CAU_SUSPECTS_UNDONE ||
                     facts->suspects == CAU_SUSPECTS_MIXED ||
                     cau_has_row(core, node, CAU_ROW_OWN_SUSPECT);
    /* A dry run assumes the best. A rollback has other nodes to repair, and observes none. */
    bool works = core->plan.mode == CAU_MODE_WHAT_IF ||
                 (facts->evidence == CAU_EVIDENCE_GOOD && !(rollback && facts->mark_by_monitor));
    if (!rollback && (facts->mark_deleted || (!is_undone && (works || !is_installed)))) {
        release_suspects(core, node, CAU_MARK_CLEAR);
    } else if (is_installed && works && node->mark.op != CAU_MARK_ACQUIT &&
               (is_undone || !rollback)) {
        release_suspects(core, node, CAU_MARK_ACQUIT);
    }
}

/* A node that may still be broken stops the run, since a drain could send a service there. */
static void fail_trial(struct cau_core *core, struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    bool is_open = cau_trial_needs_evidence(node) || facts->evidence < CAU_EVIDENCE_UNTRIED;
    bool has_missed_turn = cau_reason_has(node->why, CAU_REASON_DRAIN_REFUSED) &&
                           !cau_was_worked_on(node) &&
                           cau_trial_verdict(core, node) == CAU_WHY_NONE;
    if (!is_open || has_missed_turn) {
        return;
    }
    bool broken = node->why == CAU_WHY_STILL_BROKEN || !cau_is_there(node);
    if (cau_node_was_updated(core, node)) { /* the newer versions are suspect too */
        enum cau_reason cause = (enum cau_reason)cau_mark_of(node).why;
        cau_mark_broken(core, node, broken && cause != CAU_WHY_NONE ? cause : CAU_WHY_UNCHECKED,
                        broken ? cau_mark_of(node).service : 0, 0);
    }
    cau_service_stop_run(core, broken ? CAU_WHY_STILL_BROKEN : CAU_WHY_REPAIR_UNPROVEN,
                         facts->evidence_service);
}

void cau_trial_conclude(struct cau_core *core, struct cau_node *node)
{
    const struct cau_policy *policy = &core->plan.policy;
    bool passed = node->status == CAU_STATUS_SUCCEEDED || node->why == CAU_WHY_WHAT_IF ||
                  node->state == CAU_NODE_WAITING;
    if (cau_mark_of(node).why == CAU_WHY_NONE || !(node->local.on_trial || policy->rollback)) {
        return;
    }
    if (policy->retry_suspects && !policy->rollback) {
        if (!cau_stopping(core)) {
            release_suspects(core, node, CAU_MARK_CLEAR);
        }
    } else if (passed) {
        if (!cau_stopping(core)) {
            settle(core, node);
        }
    } else if (node->why == CAU_WHY_ROLLBACK_REFUSED && node->mark.op == CAU_MARK_KEEP) {
        struct cau_node_mark mark = cau_mark_of(node);
        mark.op = CAU_MARK_UNDO_REFUSED;
        cau_mark_replace(core, node, mark);
    } else if (!policy->rollback && node->why != CAU_WHY_EXCLUDED) {
        fail_trial(core, node);
    }
}

/* ---- evidence that comes after the node's turn ---- */

/* Returns when the service that has come to such a node has run for long enough, or CAU_NEVER. */
static cau_msec observation_end(const struct cau_core *core, const struct cau_node *node)
{
    return cau_trial_is_pending(node)
               ? cau_msec_add(node->step.inactive_since, observation_ms(core, node))
               : CAU_NEVER;
}

void cau_trial_follow_up(struct cau_core *core, struct cau_node *node)
{
    if (!cau_trial_has_passed(node) || cau_stopping(core) || !cau_marks_enforced(core) ||
        !cau_service_judges_failures(core, node) || core->closing == CAU_CLOSING_LISTING) {
        return;
    }
    bool runs = node->facts.evidence == CAU_EVIDENCE_GOOD;
    node->step.inactive_since =
        runs ? cau_msec_min(node->step.inactive_since, core->now) : CAU_NEVER;
    bool at_rest = core->idle && cau_view_obstacle(core) == CAU_WHY_NONE;
    if (!cau_has_suspect_installed(node) || (at_rest && core->now >= observation_end(core, node))) {
        settle(core, node);
    }
}

void cau_trial_direct_drain(const struct cau_core *core, struct cau_action *suspend)
{
    if (!cau_marks_enforced(core) || !cau_drains_guarded(core) ||
        core->plan.policy.recover_limit_ms == 0) {
        return;
    }
    for (uint32_t i = 0; i < core->trial_count && suspend->target == 0; i++) {
        const struct cau_node *node = cau_node_at(core, cau_order(core)[i]);
        const struct cau_node_facts *facts = &node->facts;
        if (cau_trial_is_pending(node) && (facts->fix_installed || facts->mark_doubtful) &&
            cau_trial_awaits_service(node) && cau_is_up(node) && facts->standby == CAU_STANDBY_NO) {
            suspend->target = 1 + cau_index(core, node);
        }
    }
}

bool cau_trial_delays_install(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    for (uint32_t i = 0; i < core->trial_count && !cau_stopping(core); i++) {
        struct cau_node *marked = cau_node_at(core, cau_order(core)[i]);
        cau_trial_follow_up(core, marked);
        cau_msec end = observation_end(core, marked);
        if (end != CAU_NEVER && core->now < end) {
            cau_service_wait(core, node, CAU_WHY_OBSERVING, marked->facts.mark_service, ret);
            node->step.limit = end;
            return true;
        }
    }
    return false;
}
