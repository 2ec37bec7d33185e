/* Marks in the course of a run: marked nodes go first, and nodes that a run leaves in doubt are
 * marked when it ends [SPEC 10.1 to 10.3]. */
#include "core/run/run.h"

/* Lower goes first: a node that is still broken stops the run before another one is changed. */
enum rank {
    RANK_STARTED,
    RANK_NO_UPDATES,
    RANK_IN_STANDBY,
    RANK_FAILING,
    RANK_SUSPECTS,
    RANK_MARKED,
    RANK_UNMARKED
};

static enum rank turn_rank(const struct cau_core *core, const struct cau_node *node)
{
    if (node->epoch.in_turn || cau_was_worked_on(node)) {
        return RANK_STARTED;
    }
    if (!node->local.on_trial) {
        return RANK_UNMARKED;
    }
    if (cau_work_none(core, node) && !cau_has_row(core, node, CAU_ROW_ON_TRIAL)) {
        return RANK_NO_UPDATES;
    }
    /* The others may be unable to leave until this one can run services again. */
    if (node->facts.standby == CAU_STANDBY_OURS) {
        return RANK_IN_STANDBY;
    }
    if (cau_trial_failing_service(core, node) != 0) {
        return RANK_FAILING;
    }
    /* One without a cause may be the only node that can still run what has failed elsewhere. */
    bool serves =
        !cau_mark_names_cause(cau_mark_of(node).why) && node->facts.standby == CAU_STANDBY_NO;
    return serves || cau_has_row(core, node, CAU_ROW_ON_TRIAL) ? RANK_MARKED : RANK_SUSPECTS;
}

static bool waits_for_trial(const struct cau_core *core, const struct cau_node *node)
{
    enum rank rank = turn_rank(core, node);
    for (uint32_t i = 0; i < core->trial_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_order(core)[i]);
        if (!cau_final(other->state) && !other->epoch.awaits_verdict &&
            turn_rank(core, other) < rank) {
            return true;
        }
    }
    /* A successor must find a suspect acquitted before it finds it on another node. */
    return cau_marks_are_unstored(core);
}

/* Further turns go one at a time, once the verdict is there or no other drain can bring it. The
 * node waits for none that waits for it, as all do for a canary, and later sites [SPEC 10.8]. */
static bool waits_for_verdict(const struct cau_core *core, const struct cau_node *node)
{
    uint32_t site = cau_plan_node_at(core, cau_index(core, node))->site_order;
    bool may_come = cau_verdict_is_pending(core) && !cau_canary_is(core, node);
    for (uint32_t i = 0; may_come && i < core->plan.node_count; i++) {
        const struct cau_node *other = cau_node_at(core, i);
        if (!cau_final(other->state) && !other->epoch.awaits_verdict &&
            cau_plan_node_at(core, i)->site_order <= site) {
            return true;
        }
    }
    return core->turn_count > 0 || cau_marks_are_unstored(core);
}

/* May the turn of a marked node have taken a suspect out of its mark? */
static bool marks_may_have_changed(const struct cau_core *core)
{
    for (uint32_t i = 0; i < core->trial_count; i++) {
        const struct cau_node *node = cau_node_at(core, cau_order(core)[i]);
        if (node->mark.op != CAU_MARK_KEEP || cau_was_worked_on(node)) {
            return true;
        }
    }
    return false;
}

/* Until its retries are over, such a node may be the first victim of a bad update [SPEC 10.1]. */
static bool is_any_node_unfinished(const struct cau_core *core)
{
    for (uint32_t i = 0; core->any_unfinished && i < core->plan.node_count; i++) {
        if (cau_node_at(core, i)->stored.unfinished) {
            return true;
        }
    }
    return false;
}

bool cau_marks_hold_back(struct cau_core *core, struct cau_node *node)
{
    /* A node that is down cannot begin, and its wait must be able to end. */
    bool could_begin = node->facts.member && !cau_is_suspended(node) && !cau_work_none(core, node);
    if (could_begin && !node->stored.unfinished && is_any_node_unfinished(core)) {
        return true;
    }
    if (node->epoch.awaits_verdict) {
        return waits_for_verdict(core, node);
    }
    if (cau_was_worked_on(node) || cau_is_suspended(node)) {
        return false;
    }
    if (core->trial_count > 0 && waits_for_trial(core, node)) {
        return true;
    }
    if (cau_scan_is_outdated(core, node) ||
        (node->stored.withholds && marks_may_have_changed(core))) {
        node->epoch.scanned = false;
    }
    return false;
}

bool cau_marks_withhold(const struct cau_core *core)
{
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        if (cau_node_at(core, i)->stored.withholds) {
            return true;
        }
    }
    return false;
}

static struct cau_node_mark mark_for_result(const struct cau_node *node, uint8_t stop_why)
{
    struct cau_node_mark mark = {.why = CAU_WHY_UNCHECKED};
    bool incomplete = node->stored.stopped || node->error == CAU_WHY_UPDATE_FAILED ||
                      node->error == CAU_WHY_INSTALL_FAILED;
    if (node->stored.unfinished) {
        mark.why = CAU_WHY_INSTALL_UNFINISHED;
    } else if (node->stored.loss_shared) {
        mark.why = CAU_WHY_UNCHECKED; /* the loss says nothing about the update */
    } else if (cau_restart_lost(node)) {
        mark.why = cau_why_is_late_return(node->error) ? node->error : CAU_WHY_REBOOT_TIMEOUT;
    } else if (node->stored.crashed && stop_why != CAU_WHY_CANARY_FAILED) {
        mark.why = CAU_WHY_NODE_CRASHED;
    } else if (stop_why == CAU_WHY_CANARY_FAILED && !incomplete) {
        mark.why = CAU_WHY_CANARY_FAILED;
        mark.checks = node->error == CAU_WHY_POST_SCRIPT_FAILED ? CAU_CHECK_POST_SCRIPT : 0;
    }
    if (node->stored.unchecked) {
        mark.checks |= node->stored.checks_due;
    }
    return mark;
}

static bool any_updated_well(const struct cau_core *core)
{
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node *node = cau_node_at(core, i);
        if (cau_was_worked_on(node) && node->status == CAU_STATUS_SUCCEEDED) {
            return true;
        }
    }
    return false;
}

/* Has `other` installed everything that the run had for `node`? */
static bool has_updates_of(const struct cau_core *core, const struct cau_node *other,
                           const struct cau_node *node)
{
    bool all = node->rows != CAU_NONE && !node->local.installed_unseen;
    for (uint32_t i = node->rows; all && i != CAU_NONE; i = cau_row_at(core, i)->next) {
        const struct cau_row *row = cau_row_at(core, i);
        all = row->withheld || cau_has_installed(core, other, row);
    }
    return all;
}

/* May the service that has failed on `broken` fail on the other updated nodes too? Their returns
 * have shown otherwise only for a clone that could not start. */
static bool may_fail_elsewhere(const struct cau_node *broken)
{
    const struct cau_node_mark *mark = &broken->mark;
    if (mark->op != CAU_MARK_BLAME || mark->why != CAU_WHY_SERVICE_FAILED) {
        return false;
    }
    bool by_monitor =
        broken->events.failed_service == mark->service || broken->facts.mark_by_monitor;
    return by_monitor || broken->facts.instance_lost != mark->service;
}

static bool may_fail_too(const struct cau_core *core)
{
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        if (may_fail_elsewhere(cau_node_at(core, i))) {
            return true;
        }
    }
    return false;
}

/* What the end of the run says about its updates. */
struct verdict {
    bool canary_failed;
    bool any_broke;
    bool unproven; /* the run was stopped, or no node has passed its checks with the updates */
};

static bool needs_mark(const struct cau_core *core, const struct cau_node *node,
                       struct verdict verdict)
{
    const struct cau_node_stored *stored = &node->stored;
    bool unsoaked = core->plan.policy.soak_ms > 0 && !stored->passed;
    if (stored->loss_shared && !stored->unchecked && !unsoaked) {
        return false; /* [SPEC 11.2] */
    }
    if (node->status == CAU_STATUS_SUCCEEDED) {
        /* The rollback covers only marked nodes. */
        bool is_undone_too =
            verdict.any_broke && core->plan.policy.auto_rollback && may_fail_too(core);
        return is_undone_too || (verdict.canary_failed && cau_node_lost(core, node));
    }
    /* A loss within the limits is an accident if other nodes have survived the update. */
    if (stored->crashed || !cau_is_up(node)) {
        return verdict.any_broke || verdict.unproven;
    }
    /* Checks before a restart say little about the update, and a failed node has no soak. */
    bool untried = node->facts.restart_needed || unsoaked;
    return verdict.any_broke || stored->unchecked || (untried && verdict.unproven);
}

static bool has_survived_same_updates(const struct cau_core *core, const struct cau_node *other,
                                      const struct cau_node *node)
{
    return other->status == CAU_STATUS_SUCCEEDED && other->restarts > 0 &&
           has_updates_of(core, other, node);
}

/* A node that has not returned says little about updates with which another one has restarted,
 * unless anything else has gone wrong. */
static bool is_lost_by_accident(const struct cau_core *core, const struct cau_node *node,
                                struct verdict verdict)
{
    bool survived = false;
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node *other = cau_node_at(core, i);
        if (other != node &&
            (cau_mark_of(other).why != CAU_WHY_NONE || cau_restart_lost(other) ||
             (needs_mark(core, other, verdict) && cau_node_was_updated(core, other)))) {
            return false;
        }
        survived |= has_survived_same_updates(core, other, node);
    }
    return survived && !verdict.canary_failed;
}

void cau_marks_at_end(struct cau_core *core)
{
    if (core->plan.mode != CAU_MODE_RUN || core->plan.policy.rollback || !cau_lock_held(core)) {
        return;
    }
    struct verdict verdict = {.canary_failed = core->stop_why == CAU_WHY_CANARY_FAILED,
                              .unproven = cau_stopping(core) || !any_updated_well(core)};
    verdict.any_broke = (core->notes & CAU_NOTE_SUSPECT) != 0 || verdict.canary_failed ||
                        core->stop_why == CAU_WHY_MAX_LOST_NODES_EXCEEDED;
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        struct cau_node *node = cau_node_at(core, i);
        if (needs_mark(core, node, verdict) && cau_node_was_updated(core, node)) {
            struct cau_node_mark mark = mark_for_result(node, core->stop_why);
            if (cau_why_is_late_return(mark.why) && is_lost_by_accident(core, node, verdict)) {
                mark.why = CAU_WHY_UNCHECKED;
            }
            cau_mark_set(core, node, mark);
        }
    }
}

void cau_marks_inherit(struct cau_core *core, uint32_t index, const struct cau_node *stored,
                       uint8_t stop_why, bool drain_unproven)
{
    bool working = stored->intent == CAU_INTENT_INSTALL || stored->intent == CAU_INTENT_RESTART;
    bool updated = working || stored->taken_succeeded + stored->restarts > 0 ||
                   (cau_was_worked_on(stored) && stored->intent != CAU_INTENT_SUSPEND);
    /* The notes of the abandoned run apply only until this claim is stored. */
    bool judged = updated && core->plan.policy.recover_limit_ms > 0;
    uint32_t failed = judged ? cau_node_at(core, index)->facts.service_failed : 0;
    /* An unproven drain may have moved a service to a node that had its result. */
    bool checked = stored->status == CAU_STATUS_SUCCEEDED && !stored->stored.in_doubt &&
                   !drain_unproven && stop_why != CAU_WHY_CANARY_FAILED;
    checked |= stored->stored.crashed && stored->stored.loss_shared && stored->stored.passed;
    /* Its drain's note is gone, so only a trial can judge its return. */
    bool drained = stored->intent == CAU_INTENT_SUSPEND &&
                   cau_node_at(core, index)->facts.standby == CAU_STANDBY_OURS;
    if ((updated && !checked) || drained || failed != 0) {
        struct cau_node_mark mark = mark_for_result(stored, stop_why);
        if (failed != 0) {
            mark.why = cau_mark_names_culprit(mark.why) ? mark.why : CAU_WHY_SERVICE_FAILED;
            mark.service = failed;
        }
        mark.inherited = true;
        cau_mark_set(core, cau_node_at(core, index), mark);
    }
}

/* Is the service that of an incident whose suspects a node still has? Its fix is then awaited. */
static bool has_open_incident(const struct cau_core *core, uint32_t service)
{
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node *node = cau_node_at(core, i);
        if (cau_mark_of(node).service == service && cau_has_suspect_installed(node)) {
            return true;
        }
    }
    return false;
}

void cau_marks_check_failing(struct cau_core *core)
{
    const struct cau_policy *policy = &core->plan.policy;
    if (policy->rollback || policy->allow_failing_services || policy->recover_limit_ms == 0) {
        return;
    }
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node *node = cau_node_at(core, i);
        const struct cau_node_facts *facts = &node->facts;
        if (facts->failing_service != 0 && core->now - facts->failing_at < CAU_EARLIER_NIGHT_MS &&
            cau_mark_of(node).why == CAU_WHY_NONE && !cau_plan_node_at(core, i)->excluded &&
            !has_open_incident(core, facts->failing_service)) {
            cau_service_stop_run(core, CAU_WHY_SERVICE_KEEPS_FAILING, facts->failing_service);
        }
    }
}

void cau_marks_note(struct cau_core *core)
{
    core->notes &= ~(uint32_t)CAU_NOTE_SUSPECT;
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node *node = cau_node_at(core, i);
        uint8_t why = cau_lock_held(core) ? cau_mark_of(node).why : node->facts.mark;
        core->notes |= why != CAU_WHY_NONE ? CAU_NOTE_SUSPECT : 0u;
    }
}
