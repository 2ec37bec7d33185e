/* Sets and clears marks. The changes reach the cluster with the next lock write [SPEC 10.1]. */
#include "core/base/base.h"

void cau_mark_replace(struct cau_core *core, struct cau_node *node, struct cau_node_mark mark)
{
    core->mark_changes += !node->mark.changed;
    node->mark = mark;
    node->mark.changed = true;
    core->lock.tell = true;
}

void cau_mark_amend(struct cau_core *core, struct cau_node *node, struct cau_node_mark mark)
{
    /* An earlier change by this coordinator may not be stored yet. */
    mark.amends = !node->mark.changed || node->mark.amends;
    cau_mark_replace(core, node, mark);
}

struct cau_node_mark cau_mark_of(const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    return node->mark.changed ? node->mark
                              : (struct cau_node_mark){.service = facts->mark_service,
                                                       .why = facts->mark,
                                                       .doubtful = facts->mark_doubtful,
                                                       .undo_refused = facts->mark_undo_refused,
                                                       .checks = facts->mark_checks};
}

/* May the service that has stopped the run have failed for another reason than the updates that the
 * run has installed on this node? [SPEC 10.9] */
static bool is_doubtful(const struct cau_core *core, const struct cau_node *node)
{
    uint32_t service = core->stop_service;
    bool was_unstable = false, failed_once = false, failed_more = false, was_ahead = false;
    if (core->stop_why != CAU_WHY_SERVICE_FAILED &&
        core->stop_why != CAU_WHY_SERVICE_NOT_RECOVERED) {
        return false;
    }
    for (uint32_t i = 0; service != 0 && i < core->plan.node_count; i++) {
        const struct cau_node *other = cau_node_at(core, i);
        was_unstable |= other->events.unstable_service == service;
        failed_once |=
            other->events.failed_service == service ||
            (!other->stored.begun && other->facts.monitor_failed == service &&
             other->facts.monitor_failed_at >= core->start && node->facts.instance_lost == 0);
        /* A crash may have erased the record since that node was marked. */
        failed_more |= cau_failed_service(other) != 0 || other->epoch.failure_reported;
        was_ahead |= node->stored.begun && other->epoch.in_turn &&
                     other->row_count > node->row_count && !node->local.details_missing;
    }
    if (node->local.on_trial) {
        /* The cause may be a suspect that this run has just released. A failed fix leaves no doubt,
         * so that the tries end. */
        return cau_mark_of(node).why == CAU_WHY_NONE && !node->local.fix_offered &&
               !(node->local.allowed & CAU_ALLOW_OWN) && (was_unstable || was_ahead);
    }
    return was_unstable || (failed_once && !failed_more);
}

void cau_mark_set(struct cau_core *core, struct cau_node *node, struct cau_node_mark mark)
{
    struct cau_node_mark old = cau_mark_of(node);
    bool is_blamed =
        !core->plan.policy.rollback && (old.why == CAU_WHY_NONE || cau_mark_names_cause(mark.why));
    mark.doubtful = is_blamed ? is_doubtful(core, node) : old.doubtful;
    mark.undo_refused = old.undo_refused;
    /* The rollback has ended the first cause, so later updates need no evidence about it. */
    if (!node->mark.changed && node->facts.suspects == CAU_SUSPECTS_UNDONE &&
        node->facts.evidence != CAU_EVIDENCE_FAILED && !(old.checks & CAU_CHECK_AFTER_UNDO) &&
        !core->plan.policy.rollback) {
        old.why = CAU_WHY_ROLLED_BACK;
    }
    /* Unchecked nodes may get each other's suspects, which must not include undone ones. */
    if (old.why == CAU_WHY_ROLLED_BACK && mark.why == CAU_WHY_UNCHECKED) {
        mark.why = CAU_WHY_ROLLED_BACK;
    }
    bool kernel = old.why == CAU_WHY_KERNEL_FAILED || mark.why == CAU_WHY_KERNEL_FAILED;
    /* What broke first still has to be shown to work. */
    if (cau_mark_names_cause(old.why) && (old.service != 0 || mark.service == 0)) {
        mark.why = old.why;
        mark.service = old.service;
    }
    mark.why = kernel ? CAU_WHY_KERNEL_FAILED : mark.why; /* it may name a service too */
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
           (node->stored.begun && (failed > 0 || node->status == CAU_STATUS_SUCCEEDED));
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
        if (mark->changed) {
            ret[count++] =
                (struct cau_mark_change){.run = mark->inherited ? core->abandoned_run : core->run,
                                         .node = i,
                                         .service = mark->service,
                                         .why = mark->why,
                                         .checks = mark->checks,
                                         .doubtful = mark->doubtful,
                                         .undo_refused = mark->undo_refused,
                                         .amends = mark->amends,
                                         .acquits = mark->acquits};
        }
    }
    return count;
}
