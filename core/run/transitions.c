/* The transitions of a run that both the lock and the run machine trigger: it starts its work,
 * reports, or is aborted. */
#include "core/run/run.h"

/* Returns a service whose outdated copy waits for a primary, or else one with a banned copy; or 0
 * [SPEC 9.24]. */
static uint32_t find_outdated_service(const struct cau_core *core, enum cau_reason *ret_why)
{
    uint32_t banned = 0;
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node_facts *facts = &cau_node_at(core, i)->facts;
        if (facts->awaits_primary != 0) {
            *ret_why = CAU_WHY_NO_PRIMARY;
            return facts->awaits_primary;
        }
        banned = banned != 0 ? banned : facts->banned_copy;
    }
    *ret_why = CAU_WHY_COPY_BANNED;
    return banned;
}

/* Why the run as a whole did not come to its end: a stop, no time left to begin some node, or
 * withheld updates. */
static enum cau_reason cause(const struct cau_core *core)
{
    if (cau_stopping(core)) {
        return (enum cau_reason)core->stop_why;
    }
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        enum cau_reason why = (enum cau_reason)cau_node_at(core, i)->why;
        if (why == CAU_WHY_BEGIN_UNTIL || why == CAU_WHY_NO_WINDOW) {
            return why;
        }
    }
    if (core->spoiled_count == 0 && core->closing_why != CAU_WHY_NONE) {
        return (enum cau_reason)core->closing_why;
    }
    enum cau_reason why;
    bool is_outdated = core->spoiled_count == 0 && core->plan.mode == CAU_MODE_RUN &&
                       find_outdated_service(core, &why) != 0;
    if (cau_marks_withhold(core) && !(is_outdated && why == CAU_WHY_NO_PRIMARY)) {
        return CAU_WHY_SUSPECT_UPDATE;
    }
    return is_outdated ? why : CAU_WHY_NONE;
}

static enum cau_status outcome(const struct cau_core *core, enum cau_reason why)
{
    if (cau_reason_has(why, CAU_REASON_CANCELS_RUN)) {
        return CAU_STATUS_CANCELED;
    }
    if (cau_stopping(core) || why == CAU_WHY_SUSPECT_UPDATE) {
        return CAU_STATUS_FAILED;
    }
    if (core->spoiled_count == 0) {
        return why == CAU_WHY_NONE ? CAU_STATUS_SUCCEEDED : CAU_STATUS_PARTIALLY_FAILED;
    }
    return core->succeeded_count > 0 || core->some_success ? CAU_STATUS_PARTIALLY_FAILED
                                                           : CAU_STATUS_FAILED;
}

static void emit_cluster_result(struct cau_core *core, struct cau_actions *ret)
{
    core->why = (uint8_t)cause(core);
    core->status = (uint8_t)outcome(core, (enum cau_reason)core->why);
    cau_level_conclude(core);
    cau_marks_note(core);
    cau_auto_rollback_note(core);
    struct cau_record *record = cau_emit_record(core, ret, CAU_REC_CLUSTER_RESULT);
    record->run = core->run;
    record->orchestrator = core->plan.orchestrator;
    record->run_start = core->start;
    record->run_ms = core->now - core->start;
    record->status = core->status;
    record->why = core->why;
    record->service = cau_why_names_service(core->why) ? core->stop_service : 0;
    if ((core->why == CAU_WHY_NO_PRIMARY || core->why == CAU_WHY_COPY_BANNED) &&
        record->service == 0) {
        record->service = find_outdated_service(core, &(enum cau_reason){0});
    }
    record->succeeded = core->succeeded_count;
    record->failed = core->failed_count;
    record->notes = core->notes;
    if (core->status != CAU_STATUS_SUCCEEDED) {
        cau_closing_find_cause(core, record);
    }
}

/* Ends the run for a reason that is nobody's decision: refused, locked, lock lost, backend lost. */
void cau_run_abort(struct cau_core *core, enum cau_reason why, struct cau_actions *ret)
{
    bool before = core->state == CAU_RUN_RESTING
                      ? !core->touched
                      : core->state <= CAU_RUN_LOCKING && !core->after_replay;
    core->stop_why = (uint8_t)why;
    if (core->touched && core->lock.step != CAU_LOCKS_OWNED && before) {
        core->notes |= CAU_NOTE_UNLOCK_FAILED; /* our claim is left to expire */
    }
    core->lock.step = CAU_LOCKS_LOST;
    core->lock.op = 0;
    core->report_op = 0;
    core->lock.at = CAU_NEVER;
    if (before) {
        emit_cluster_result(core, ret);
        cau_run_enter(core, CAU_RUN_ENDED);
        return;
    }
    if (core->state >= CAU_RUN_REPORTING) {
        if (core->state != CAU_RUN_ENDED) {
            core->notes |= CAU_NOTE_UNLOCK_FAILED;
            core->state = CAU_RUN_ENDED;
        }
        return;
    }
    if (core->state != CAU_RUN_STOPPING) {
        cau_run_enter(core, CAU_RUN_STOPPING);
    }
    for (uint32_t i = 0; i < core->active_count; i++) { /* a predecessor's suspend has an effect */
        struct cau_node *node = cau_node_at(core, cau_active(core)[i]);
        if (node->intent != CAU_INTENT_NONE && node->facts.standby == CAU_STANDBY_OURS) {
            node->stored.out = cau_is_suspended(node) ? node->stored.out : CAU_OUT_OURS;
            cau_node_record_work(core, node, CAU_WORK_DRAIN);
        }
    }
    cau_touch_all(core);
}

/* The run that was to be taken over has come to its end, and every result is known: they are told,
 * and nothing is done any more. */
void cau_run_conclude(struct cau_core *core)
{
    core->touched = true; /* by the predecessor */
    core->stop_why = core->taken_why;
    core->lock.step = CAU_LOCKS_LOST;
    core->lock.at = CAU_NEVER;
    core->warn_at = CAU_NEVER;
    core->stop_at = CAU_NEVER;
    cau_run_enter(core, CAU_RUN_STOPPING);
    cau_touch_all(core);
}

static void emit_map(struct cau_core *core, struct cau_actions *ret)
{
    struct cau_record *record = cau_emit_record(core, ret, CAU_REC_ACTIVITY_ID_MAP);
    record->run = core->run;
    record->orchestrator = core->plan.orchestrator;
    record->epoch = core->lock.epoch;
}

/* A node without a result was there when the run began. If it is away when a successor begins, it
 * is waited for when its turn comes, as the predecessor would have, and scanned then [SPEC 4.7]. */
static bool is_away(const struct cau_core *core, const struct cau_node *node)
{
    return core->recovered && !(node->facts.member && node->facts.reachable) &&
           !cau_plan_node_at(core, cau_index(core, node))->excluded;
}

/* Scan and stage on every online node; offline and excluded ones have their result at once. */
void cau_run_begin_scanning(struct cau_core *core)
{
    cau_run_enter(core, CAU_RUN_SCANNING);
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        struct cau_node *node = cau_node_at(core, i);
        core->any_unfinished |= node->stored.unfinished;
        if (node->state == CAU_NODE_WAITING && !node->epoch.in_turn && !node->epoch.to_recover &&
            !node->stored.gates_owed && !is_away(core, node)) {
            cau_run_await_scan(core, node);
        }
    }
}

void cau_run_save_report(struct cau_core *core, struct cau_actions *ret)
{
    struct cau_action *action =
        cau_emit(core, ret, CAU_ACT_SAVE_REPORT, CAU_NO_NODE, CAU_REPORT_MS);
    action->mode = core->plan.policy.clear_corrupt_reports;
    core->report_op = action->id;
}

void cau_run_report(struct cau_core *core, struct cau_actions *ret)
{
    cau_run_enter(core, CAU_RUN_REPORTING);
    emit_cluster_result(core, ret);
    if (core->lock.step == CAU_LOCKS_LOST || core->plan.mode == CAU_MODE_WHAT_IF) {
        cau_run_enter(core, CAU_RUN_ENDED);
        return;
    }
    cau_run_save_report(core, ret);
}

/* ForceRecovery: the lock was taken over and will be freed, the progress goes with it. Suspended
 * nodes are listed, not resumed [SPEC 4.4]. */
void cau_run_end_recovery(struct cau_core *core, struct cau_actions *ret)
{
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node *node = cau_node_at(core, i);
        if (node->facts.standby == CAU_STANDBY_OURS && ret->count + 2 < ret->capacity) {
            struct cau_record *record = cau_emit_record(core, ret, CAU_REC_NODE_RESULT);
            record->node = i;
            record->status = CAU_STATUS_CANCELED;
            record->left_suspended = true;
            record->suspended_at = CAU_NEVER;
            core->notes |= CAU_NOTE_LEFT_SUSPENDED;
        }
    }
    cau_run_report(core, ret);
}

bool cau_run_lacks_required_node(const struct cau_core *core)
{
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node_facts *facts = &cau_node_at(core, i)->facts;
        if (!cau_plan_node_at(core, i)->excluded && !(facts->member && facts->reachable)) {
            return core->plan.policy.require_all_nodes_online;
        }
    }
    return false;
}

uint32_t cau_run_find_unprotected(const struct cau_core *core)
{
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node_facts *facts = &cau_node_at(core, i)->facts;
        if (facts->unprotected != 0 && !cau_plan_node_at(core, i)->excluded) {
            return facts->unprotected;
        }
    }
    return 0;
}

/* The lock is ours. */
/* Their facts may have come before the lock, when nothing is reported yet [SPEC 9.21]. */
static void touch_nodes_in_need_of_help(struct cau_core *core)
{
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        struct cau_node *node = cau_node_at(core, i);
        if (node->facts.fencing_failed || node->facts.blocked) {
            cau_touch(core, node);
        }
    }
}

void cau_run_locked(struct cau_core *core, struct cau_actions *ret)
{
    emit_map(core, ret);
    touch_nodes_in_need_of_help(core);
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        struct cau_node *node = cau_node_at(core, i);
        cau_service_check_promotion(core, node);
        /* Only a new run gives a finished node the turn that its mark needs [SPEC 4.9]. */
        if (core->lock.held_by_other && node->status == CAU_STATUS_SUCCEEDED &&
            node->facts.mark != CAU_WHY_NONE) {
            cau_run_stop(core, CAU_WHY_MARKED_MEANWHILE);
        }
    }
    if (core->notes & CAU_NOTE_LAGGING_PROMOTED) {
        cau_service_stop_run(core, CAU_WHY_LAGGING_PROMOTED, 0); /* a predecessor has stored it */
    }
    if (core->plan.mode == CAU_MODE_RECOVER) {
        return; /* it ends once the bans are up to date */
    }
    if (core->lock.took_over || core->after_replay) {
        cau_run_enter(core, CAU_RUN_RECOVERING);
        core->recover_at = core->now;
        core->phase_limit = cau_msec_add(core->now, core->plan.lock_expiry_ms);
        cau_emit_observe(core, ret);
    } else {
        cau_make_order(core);
        if (cau_run_find_unprotected(core) != 0) {
            cau_service_stop_run(core, CAU_WHY_UNPROTECTED, cau_run_find_unprotected(core));
        }
        cau_marks_check_failing(core);
        cau_run_begin_scanning(core);
    }
}
