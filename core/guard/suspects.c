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

/* Does another node have a mark with a reason other than `ignored`? */
static bool other_is_marked(const struct cau_core *core, const struct cau_node *node,
                            enum cau_reason ignored)
{
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node *other = cau_node_at(core, i);
        uint8_t why = cau_mark_of(other).why;
        if (other != node && why != CAU_WHY_NONE && why != ignored) {
            return true;
        }
    }
    return false;
}

/* Has another node just lost its mark with a fix, and with all undone suspects of this one? */
static bool are_proven_elsewhere(const struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = 0; core->mark_cleared && node->local.on_trial && i < core->trial_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_order(core)[i]);
        bool proven = other->local.fix_offered && cau_mark_of(other).why == CAU_WHY_NONE;
        for (uint32_t k = node->rows; proven && k != CAU_NONE; k = cau_row_at(core, k)->next) {
            proven =
                !cau_row_at(core, k)->undone || cau_has_installed(core, other, cau_row_at(core, k));
        }
        if (proven && node->rows != CAU_NONE) {
            return true;
        }
    }
    return false;
}

const struct cau_node *cau_trial_peer_with_fix(const struct cau_core *core,
                                               const struct cau_node *node)
{
    uint32_t service = node->facts.mark_service;
    for (uint32_t i = 0; service != 0 && !node->local.fix_offered && i < core->trial_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_order(core)[i]);
        if (other->local.fix_offered && !other->facts.mark_doubtful &&
            other->facts.mark_service == service) {
            return other;
        }
    }
    return NULL;
}

uint8_t cau_suspects_allowed(const struct cau_core *core, const struct cau_node *node)
{
    if (!cau_marks_enforced(core)) {
        return CAU_ALLOW_ALL;
    }
    /* Nodes whose installations were interrupted together would wait for each other. */
    bool interrupted = cau_mark_of(node).why == CAU_WHY_UNCHECKED &&
                       !other_is_marked(core, node, CAU_WHY_UNCHECKED);
    /* The scans of a dry run do not know which marks it would clear. */
    bool cleared = core->plan.mode == CAU_MODE_WHAT_IF && core->mark_cleared &&
                   !other_is_marked(core, node, CAU_WHY_NONE);
    const struct cau_node *peer = cau_trial_peer_with_fix(core, node);
    /* A failure would be rolled back, so the fix is tried with the other suspects [SPEC 10.7]. */
    bool retries = core->plan.policy.auto_rollback &&
                   (node->local.fix_offered || are_proven_elsewhere(core, node) ||
                    (peer != NULL && peer->status == CAU_STATUS_SUCCEEDED));
    return (uint8_t)((interrupted || cleared ? CAU_ALLOW_OTHERS : 0) |
                     (retries ? CAU_ALLOW_OWN : 0));
}

bool cau_lacks_foreign_suspect(const struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = node->rows; cau_marks_enforced(core) && i != CAU_NONE;
         i = cau_row_at(core, i)->next) {
        const struct cau_row *row = cau_row_at(core, i);
        if ((row->offered || row->withheld) && row->suspect && !row->undone) {
            return true;
        }
    }
    return false;
}

bool cau_withholds_own_suspect(const struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = node->rows; i != CAU_NONE; i = cau_row_at(core, i)->next) {
        if (cau_row_at(core, i)->withheld && cau_row_at(core, i)->undone) {
            return true;
        }
    }
    return false;
}

bool cau_scan_is_outdated(const struct cau_core *core, const struct cau_node *node)
{
    uint8_t allowed = cau_suspects_allowed(core, node);
    return (node->stored.withholds && (allowed & ~node->local.allowed) != 0) ||
           ((node->local.allowed & ~allowed) != 0 && cau_lacks_foreign_suspect(core, node));
}

bool cau_trial_is_futile(const struct cau_core *core, const struct cau_node *node)
{
    if (node->facts.mark_by_monitor && node->facts.suspects == CAU_SUSPECTS_UNDONE) {
        return false; /* the cause is older than the suspects, so any update may be its fix */
    }
    /* A rollback undoes one run, so further updates would take the place of the bad one. */
    bool awaits_rollback = core->plan.policy.auto_rollback && cau_marks_enforced(core) &&
                           node->facts.suspects == CAU_SUSPECTS_INSTALLED &&
                           !node->facts.mark_undo_refused &&
                           cau_mark_of(node).why != CAU_WHY_UNCHECKED;
    return node->local.on_trial && (cau_withholds_own_suspect(core, node) || awaits_rollback) &&
           !node->local.fix_offered && !node->stored.begun &&
           cau_trial_evidence(core, node) == CAU_EVIDENCE_FAILED;
}

static uint32_t checks_applied(const struct cau_core *core, const struct cau_node *node)
{
    if (core->plan.mode != CAU_MODE_RUN || cau_stopping(core) || !node->epoch.in_turn) {
        return 0;
    }
    return cau_policy_checks(core);
}

bool cau_trial_has_fix(const struct cau_node *node)
{
    return node->facts.fix_installed ||
           (node->facts.mark_doubtful && node->local.fix_offered && node->stored.begun);
}

/* A service that could not start is sent there again only with a fix, since that is an outage. */
bool cau_trial_awaits_service(const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    return (cau_trial_has_fix(node) || facts->mark_by_monitor) &&
           facts->evidence == CAU_EVIDENCE_UNTRIED && facts->evidence_service != 0;
}

/* The cause may be older than this node's suspects. Has a node that is marked for the same service
 * succeeded with a fix, and does this one lack nothing? */
static bool shares_fix(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    if (facts->mark_service == 0 || facts->evidence_service != facts->mark_service ||
        facts->suspects != CAU_SUSPECTS_INSTALLED || node->stored.withholds) {
        return false;
    }
    for (uint32_t i = 0; i < core->trial_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_order(core)[i]);
        if (other->status == CAU_STATUS_SUCCEEDED && other->facts.fix_installed &&
            cau_mark_of(other).service == facts->mark_service) {
            return true;
        }
    }
    return false;
}

enum cau_mark_evidence cau_trial_evidence(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    struct cau_node_mark mark = cau_mark_of(node);
    if (facts->kernel_failed && facts->suspects != CAU_SUSPECTS_UNDONE) {
        return CAU_EVIDENCE_FAILED;
    }
    if (!cau_is_up(node) || !cau_in_sight(core, node) || facts->mark == CAU_WHY_NONE) {
        return CAU_EVIDENCE_PENDING;
    }
    if (facts->evidence < CAU_EVIDENCE_UNTRIED) {
        return (enum cau_mark_evidence)facts->evidence;
    }
    /* A failure may be seconds away while services start. */
    if (!core->idle || !core->quorate || !core->settled) {
        return CAU_EVIDENCE_PENDING;
    }
    bool shown_elsewhere = facts->mark_service != 0 && mark.service == 0 &&
                           facts->evidence_service == facts->mark_service;
    bool tried = facts->evidence == CAU_EVIDENCE_GOOD || shown_elsewhere ||
                 cau_trial_awaits_service(node) || shares_fix(core, node);
    /* What another node has shown does not hold once a rollback has undone a part. */
    tried &= mark.why != CAU_WHY_SERVICE_FAILED || mark.service != 0 ||
             facts->suspects != CAU_SUSPECTS_MIXED;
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
        bool waited = node->state == CAU_NODE_POST_GATE && !cau_stopping(core);
        return waited ? CAU_WHY_STILL_BROKEN : CAU_WHY_REPAIR_UNPROVEN;
    }
    bool cause_undone = node->facts.suspects == CAU_SUSPECTS_UNDONE &&
                        !(cau_mark_of(node).checks & CAU_CHECK_AFTER_UNDO);
    return cause_undone ? CAU_WHY_NONE : CAU_WHY_REPAIR_UNPROVEN;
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
                      node->facts.suspects != CAU_SUSPECTS_UNDONE;
        broken |= node->facts.evidence == CAU_EVIDENCE_FAILED;
        return broken ? cluster_health | cau_mark_of(node).checks : 0;
    }
    for (uint32_t i = 0; i < core->trial_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_order(core)[i]);
        if (other != node && !cau_final(other->state)) {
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
        if (other->state == CAU_NODE_WAITING && !other->stored.begun &&
            cau_trial_failing_service(core, other) == facts->service_short) {
            return true;
        }
    }
    return false;
}
