/* What marks forbid, and whether a marked node is shown to work [SPEC 10.2 to 10.4]. Nothing here
 * changes the state. */
#include "core/guard/guard.h"

bool cau_marks_enforced(const struct cau_core *core)
{
    return !core->plan.policy.retry_suspects && !core->plan.policy.rollback;
}

/* Only a node with a note has the fact. A successor may not know that it was drained. */
bool cau_service_judges_failures(const struct cau_core *core, const struct cau_node *node)
{
    return !node->epoch.failure_reported && core->plan.policy.recover_limit_ms > 0 &&
           cau_lock_held(core) && core->state > CAU_RUN_RECOVERING &&
           core->state < CAU_RUN_REPORTING && core->state != CAU_RUN_RESTING;
}

uint8_t cau_suspects_allowed(const struct cau_core *core, const struct cau_node *node)
{
    if (!cau_marks_enforced(core)) {
        return CAU_ALLOW_ALL;
    }
    /* A dry run stores nothing, and assumes that every try succeeds. The scans of the marked nodes
     * can make a try due, so the other nodes are offered it after those. */
    if (core->plan.mode == CAU_MODE_WHAT_IF) {
        bool is_known = node->local.on_trial || core->order_next >= core->trial_count;
        bool may_try = core->plan.policy.auto_rollback || core->trial_count > 0;
        return (uint8_t)((may_try && is_known ? CAU_ALLOW_RETRY : 0) |
                         (core->acquitted ? CAU_ALLOW_ON_TRIAL : 0));
    }
    /* A run has one try, which ends with its verdict. */
    bool tries = node->local.retry == CAU_RETRY_ACTIVE && !core->acquitted;
    return tries ? CAU_ALLOW_RETRY | CAU_ALLOW_NO_OTHERS : 0;
}

/* The service could not start there, and nothing has changed that could have cured it. */
static bool has_kept_culprit(const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    bool has_fix = facts->fix_installed && !(facts->mark_checks & CAU_CHECK_AFTER_UNDO);
    return cau_has_suspect_installed(node) && facts->evidence == CAU_EVIDENCE_UNTRIED &&
           facts->evidence_service != 0 && !facts->mark_by_monitor && !has_fix;
}

/* A try teaches nothing while a service fails without it. */
static bool is_any_node_broken(const struct cau_core *core)
{
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node *node = cau_node_at(core, i);
        if (node->events.unstable_service != 0 ||
            (node->local.on_trial &&
             (node->facts.evidence == CAU_EVIDENCE_FAILED || has_kept_culprit(node)))) {
            return true;
        }
    }
    return false;
}

enum cau_retry_phase cau_retry_next_phase(const struct cau_core *core, const struct cau_node *node)
{
    enum cau_retry_phase phase = (enum cau_retry_phase)node->local.retry;
    if (phase == CAU_RETRY_NOT_BEGUN && (core->plan.policy.auto_rollback || node->local.on_trial) &&
        cau_has_row(core, node, CAU_ROW_RETRY) && !cau_node_was_updated(core, node) &&
        !is_any_node_broken(core)) {
        return CAU_RETRY_ACTIVE;
    }
    /* The suspects that are due may all need another update. */
    bool is_empty = (node->local.allowed & CAU_ALLOW_NO_OTHERS) && !cau_was_worked_on(node) &&
                    !cau_has_row(core, node, CAU_ROW_OFFERED_SUSPECT);
    return is_empty ? CAU_RETRY_OVER : phase;
}

bool cau_scan_is_outdated(const struct cau_core *core, const struct cau_node *node)
{
    return cau_suspects_allowed(core, node) != node->local.allowed &&
           (node->stored.withholds || cau_has_row(core, node, CAU_ROW_OFFERED_SUSPECT));
}

bool cau_trial_is_futile(const struct cau_core *core, const struct cau_node *node)
{
    /* The completion of a downgrade is no fix [SPEC 10.6]. */
    bool has_fix = node->local.fix_offered ||
                   (node->local.can_complete && node->facts.suspects != CAU_SUSPECTS_UNDOING);
    /* If the cause may lie outside the installed suspects, any update may be its fix. */
    return node->local.on_trial && cau_marks_enforced(core) && !cau_was_worked_on(node) &&
           cau_has_suspect_installed(node) && cau_mark_names_cause(cau_mark_of(node).why) &&
           !node->facts.mark_doubtful && !node->facts.fix_installed && !has_fix &&
           cau_trial_evidence(core, node) == CAU_EVIDENCE_FAILED;
}

static uint32_t checks_applied(const struct cau_core *core, const struct cau_node *node)
{
    bool applies = core->plan.mode == CAU_MODE_RUN && !cau_stopping(core) && node->epoch.in_turn;
    /* A dry run calls no gate or script, and assumes that they pass. */
    return applies || core->plan.mode == CAU_MODE_WHAT_IF ? cau_policy_checks(core) : 0;
}

/* A service that could not start is sent there again only with a fix, since that is an outage. */
bool cau_trial_awaits_service(const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    bool has_fix =
        facts->fix_installed || (facts->mark_doubtful && cau_had_work(node, CAU_WORK_INSTALL));
    bool may_work = has_fix || facts->mark_by_monitor;
    return may_work && !(facts->mark_checks & CAU_CHECK_AFTER_UNDO) &&
           facts->evidence == CAU_EVIDENCE_UNTRIED && facts->evidence_service != 0;
}

bool cau_trial_needs_evidence(const struct cau_node *node)
{
    return cau_has_suspect_installed(node) || ((cau_mark_of(node).checks & CAU_CHECK_AFTER_UNDO) &&
                                               node->facts.suspects != CAU_SUSPECTS_REPLACED);
}

bool cau_trial_has_passed(const struct cau_node *node)
{
    bool passed =
        cau_final(node->state) ? node->status == CAU_STATUS_SUCCEEDED : node->epoch.awaits_verdict;
    return passed && node->local.on_trial && cau_mark_of(node).why != CAU_WHY_NONE;
}

bool cau_trial_is_pending(const struct cau_node *node)
{
    return cau_trial_has_passed(node) && cau_has_suspect_installed(node) &&
           node->mark.op != CAU_MARK_ACQUIT;
}

bool cau_verdict_is_pending(const struct cau_core *core)
{
    for (uint32_t i = 0; i < core->trial_count && !core->acquitted; i++) {
        if (cau_trial_is_pending(cau_node_at(core, cau_order(core)[i]))) {
            return true;
        }
    }
    return false;
}

enum cau_mark_evidence cau_trial_evidence(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    struct cau_node_mark mark = cau_mark_of(node);
    if (facts->kernel_failed && cau_has_suspect_installed(node)) {
        return CAU_EVIDENCE_FAILED;
    }
    if (facts->suspects == CAU_SUSPECTS_UNDOING) {
        return CAU_EVIDENCE_FAILED; /* whether or not its services run [SPEC 10.6] */
    }
    if (facts->mark == CAU_WHY_INSTALL_UNFINISHED && core->plan.mode == CAU_MODE_RUN &&
        cau_has_row(core, node, CAU_ROW_UNFINISHED)) {
        return CAU_EVIDENCE_FAILED; /* likewise [SPEC 10.1] */
    }
    if (!cau_is_up(node) || !cau_in_sight(core, node) || facts->mark == CAU_WHY_NONE) {
        return CAU_EVIDENCE_PENDING;
    }
    if (facts->evidence < CAU_EVIDENCE_UNTRIED) {
        return (enum cau_mark_evidence)facts->evidence;
    }
    /* A failure may be seconds away while services start. */
    if (!core->idle || cau_view_obstacle(core) != CAU_WHY_NONE) {
        return CAU_EVIDENCE_PENDING;
    }
    bool tried = facts->evidence == CAU_EVIDENCE_GOOD || cau_trial_awaits_service(node);
    /* In standby it runs nothing, so nothing can fail there. */
    tried &= facts->standby == CAU_STANDBY_NO || mark.why != CAU_WHY_UNCHECKED;
    uint32_t missing = mark.checks & ~(checks_applied(core, node) | CAU_CHECK_AFTER_UNDO);
    return tried && missing == 0 ? CAU_EVIDENCE_GOOD : CAU_EVIDENCE_UNTRIED;
}

enum cau_reason cau_trial_verdict(const struct cau_core *core, const struct cau_node *node)
{
    enum cau_mark_evidence evidence = cau_trial_evidence(core, node);
    if (evidence == CAU_EVIDENCE_FAILED) {
        return CAU_WHY_STILL_BROKEN;
    }
    if (evidence == CAU_EVIDENCE_GOOD || core->plan.policy.retry_suspects) {
        return CAU_WHY_NONE;
    }
    if (evidence == CAU_EVIDENCE_PENDING) {
        bool waited = node->state == CAU_NODE_POST_GATE && !cau_stopping(core) &&
                      cau_recovery_obstacle(core, node) == CAU_WHY_NONE;
        return waited ? CAU_WHY_STILL_BROKEN : CAU_WHY_REPAIR_UNPROVEN;
    }
    return cau_trial_needs_evidence(node) ? CAU_WHY_REPAIR_UNPROVEN : CAU_WHY_NONE;
}

bool cau_trial_owes_cleanup(const struct cau_core *core, const struct cau_node *node)
{
    return node->local.on_trial && node->facts.evidence == CAU_EVIDENCE_FAILED &&
           node->facts.evidence_service != 0 && !cau_is_suspended(node) &&
           node->suspended_ms == 0 && node->error == CAU_WHY_NONE && !node->stored.stopped &&
           cau_node_was_updated(core, node);
}

uint8_t cau_trial_excused_gates(const struct cau_core *core, const struct cau_node *node)
{
    const uint8_t cluster_health = CAU_CHECK_HEALTHY | CAU_CHECK_FAIL_COUNTS;
    if (!node->local.on_trial) {
        return 0;
    }
    if (node->state == CAU_NODE_PRE_GATE) {
        uint8_t why = cau_mark_of(node).why;
        bool broken = why != CAU_WHY_UNCHECKED && why != CAU_WHY_ROLLED_BACK &&
                      cau_has_suspect_installed(node);
        broken |= node->facts.evidence == CAU_EVIDENCE_FAILED;
        return broken ? cluster_health | cau_mark_of(node).checks : 0;
    }
    for (uint32_t i = 0; i < core->trial_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_order(core)[i]);
        if (other != node && !cau_final(other->state) && !other->local.had_further_turn) {
            return cluster_health; /* the last marked node answers for the cluster */
        }
    }
    return 0;
}

uint32_t cau_trial_failing_service(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    if (facts->evidence == CAU_EVIDENCE_FAILED) {
        return facts->evidence_service;
    }
    for (uint32_t i = 0; facts->monitor_repeated && i < core->trial_count; i++) {
        const struct cau_node_facts *other = &cau_node_at(core, cau_order(core)[i])->facts;
        /* If the other node lacks the service, it needs this one's drain to get it [SPEC 10.8]. */
        if (other->mark_service == facts->monitor_failed && other->evidence == CAU_EVIDENCE_GOOD) {
            return facts->monitor_failed;
        }
    }
    return 0;
}

bool cau_trial_explains_shortage(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    if (facts->service_short == 0 || facts->service_down != 0 || facts->instance_lost != 0 ||
        (facts->replica_short != 0 && facts->replica_short != facts->service_short)) {
        return false;
    }
    for (uint32_t i = 0; i < core->trial_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_order(core)[i]);
        if (other->state == CAU_NODE_WAITING && !cau_was_worked_on(other) &&
            cau_trial_failing_service(core, other) == facts->service_short) {
            return true;
        }
    }
    return false;
}
