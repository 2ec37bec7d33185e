/* Sets and clears marks. The changes reach the cluster with the next lock write [SPEC 10.1]. */
#include "core/base/base.h"

void cau_mark_replace(struct cau_core *core, struct cau_node *node, struct cau_node_mark mark)
{
    core->mark_changes += node->mark.op == CAU_MARK_KEEP;
    node->mark = mark;
    core->lock.tell = true;
}

bool cau_marks_are_unstored(const struct cau_core *core)
{
    const struct cau_lock_state *lock = &core->lock;
    return core->mark_changes > 0 && (lock->tell || lock->op != 0 || lock->at != CAU_NEVER);
}

struct cau_node_mark cau_mark_of(const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    if (node->mark.op != CAU_MARK_KEEP) {
        return node->mark;
    }
    return (struct cau_node_mark){
        .service = facts->mark_service, .why = facts->mark, .checks = facts->mark_checks};
}

/* May the service that has stopped the run have failed for another reason than the run's updates?
 * [SPEC 10.9] */
static bool is_doubtful(const struct cau_core *core, const struct cau_node *node)
{
    uint32_t service = core->stop_service;
    bool was_unstable = false, failed_once = false, failed_more = false;
    if (core->stop_why != CAU_WHY_SERVICE_FAILED &&
        core->stop_why != CAU_WHY_SERVICE_NOT_RECOVERED) {
        return false;
    }
    for (uint32_t i = 0; service != 0 && i < core->plan.node_count; i++) {
        const struct cau_node *other = cau_node_at(core, i);
        was_unstable |= other->events.unstable_service == service;
        failed_once |=
            other->events.failed_service == service ||
            (!cau_was_worked_on(other) && other->facts.monitor_failed == service &&
             other->facts.monitor_failed_at >= core->start && node->facts.instance_lost == 0);
        failed_more |= other->facts.service_failed != 0 || other->events.failed_twice;
    }
    return was_unstable || (failed_once && !failed_more);
}

void cau_mark_set(struct cau_core *core, struct cau_node *node, struct cau_node_mark mark)
{
    struct cau_node_mark old = cau_mark_of(node);
    bool blames = cau_mark_names_cause(mark.why);
    if (core->plan.policy.rollback && !mark.inherited) {
        mark.op = CAU_MARK_ROLL_BACK;
    } else {
        blames |= old.op == CAU_MARK_BLAME && old.inherited == mark.inherited;
        mark.op = blames ? CAU_MARK_BLAME : CAU_MARK_SET;
    }
    mark.doubtful = old.op == CAU_MARK_BLAME ? old.doubtful : blames && is_doubtful(core, node);
    /* Without the earlier suspects, later updates need no evidence about the earlier cause. */
    if (old.why != CAU_WHY_NONE && !cau_mark_op_sets(old.op) && !core->plan.policy.rollback &&
        !cau_has_suspect_installed(node) && !(old.checks & CAU_CHECK_AFTER_UNDO)) {
        old = (struct cau_node_mark){0};
    }
    if (node->local.mark_was_deleted && mark.service != 0) {
        old.service = 0; /* or the mark would end with that service */
        node->local.mark_was_deleted = false;
    }
    uint8_t specific = cau_mark_names_culprit(mark.why) ? mark.why : old.why;
    /* A service that did not recover need only run somewhere, but one that failed must run here. */
    bool is_stricter = old.why == CAU_WHY_SERVICE_NOT_RECOVERED &&
                       mark.why == CAU_WHY_SERVICE_FAILED && mark.service == old.service;
    /* What broke first still has to be shown to work. */
    if (cau_mark_names_cause(old.why) && (old.service != 0 || mark.service == 0) && !is_stricter) {
        mark.why = old.why;
        mark.service = old.service;
    }
    mark.service = mark.service != 0 ? mark.service : old.service;
    mark.why = cau_mark_names_culprit(specific) ? specific : mark.why;
    mark.checks |= old.checks;
    cau_mark_replace(core, node, mark);
}

bool cau_node_was_updated(const struct cau_core *core, const struct cau_node *node)
{
    uint32_t succeeded, failed;
    bool retryable;
    cau_count_rows(core, node, &succeeded, &failed, &retryable);
    /* A restart may put an earlier run's update into effect. */
    return succeeded + node->restarts > 0 || node->local.installed_unseen ||
           (cau_was_worked_on(node) && (failed > 0 || node->status == CAU_STATUS_SUCCEEDED));
}

void cau_mark_broken(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                     uint32_t service, uint32_t checks)
{
    bool updated = cau_node_was_updated(core, node);
    /* A rollback only adds the cause to the mark of a node that it has changed [SPEC 10.6]. */
    if (core->plan.policy.rollback ? updated && cau_mark_of(node).why != CAU_WHY_NONE
                                   : updated || node->local.on_trial) {
        core->notes |= CAU_NOTE_SUSPECT;
        if (why == CAU_WHY_GATE_TIMEOUT && cau_recovery_obstacle(core, node) != CAU_WHY_NONE) {
            why = CAU_WHY_UNCHECKED; /* [SPEC 9.21] */
        }
        if (core->plan.policy.rollback && why == CAU_WHY_SERVICE_FAILED) {
            checks |= CAU_CHECK_AFTER_UNDO;
        }
        cau_mark_set(core, node,
                     (struct cau_node_mark){
                         .service = service, .why = (uint8_t)why, .checks = (uint8_t)checks});
    }
}

uint32_t cau_mark_changes(const struct cau_core *core, struct cau_mark_change *ret)
{
    uint32_t count = 0;
    for (uint32_t i = 0; count < core->mark_changes; i++) {
        const struct cau_node_mark *mark = &cau_node_at(core, i)->mark;
        if (mark->op != CAU_MARK_KEEP) {
            ret[count++] = (struct cau_mark_change){
                .run = mark->inherited ? core->abandoned_run : core->run,
                .node = i,
                .service = mark->service,
                .why = mark->why,
                .checks = mark->checks,
                .op = mark->op,
                .doubtful = mark->doubtful,
                .automatic = mark->op == CAU_MARK_ROLL_BACK && core->plan.policy.auto_rollback};
        }
    }
    return count;
}
