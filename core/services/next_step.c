/* See next_step.h. */
#include "core/services/next_step.h"

static bool is_undone(const struct cau_incidents *store, uint32_t node)
{
    return cau_mark_summarize(store, node) == CAU_SUSPECTS_UNDONE;
}

static bool has_failed_since_rollback(const struct cau_incidents *store, uint32_t node)
{
    return (cau_mark_get_checks(store, node) & CAU_CHECK_AFTER_UNDO) != 0;
}

/* Returns whether the node has a fix that has not failed, which the next run judges. */
static bool awaits_check(const struct cau_incidents *store, uint32_t node)
{
    enum cau_suspects suspects = cau_mark_summarize(store, node);
    return suspects != CAU_SUSPECTS_UNDONE && suspects != CAU_SUSPECTS_UNDOING &&
           !has_failed_since_rollback(store, node) &&
           (store->marks[node].has_fix || suspects == CAU_SUSPECTS_REPLACED);
}

bool cau_mark_is_only_unchecked(const struct cau_incidents *store, uint32_t node,
                                bool others_failed)
{
    return store->marks[node].cause.why == CAU_WHY_UNCHECKED && !is_undone(store, node) &&
           !others_failed;
}

bool cau_mark_needs_rollback(const struct cau_incidents *store, uint32_t node,
                             const struct cau_mark_situation *situation)
{
    return situation->can_undo && !situation->rollback_failed && !is_undone(store, node) &&
           !awaits_check(store, node) &&
           (situation->after_rollback ||
            !cau_mark_is_only_unchecked(store, node, situation->others_failed));
}

bool cau_suspect_was_passed_over(const struct cau_incidents *store, uint32_t node, uint32_t update)
{
    /* A later run may have marked the node again, which resets undo_begun. */
    for (uint32_t other = 0; other < store->update_count; other++) {
        if (cau_suspect_state(store, node, other) == CAU_SUSPECT_UNDONE &&
            cau_incident_of(store, other) == cau_incident_of(store, update)) {
            return true;
        }
    }
    return store->marks[node].undo_begun && cau_mark_summarize(store, node) == CAU_SUSPECTS_MIXED;
}

bool cau_suspect_is_tried_next(const struct cau_incidents *store, struct cau_retry retry,
                               uint32_t node, uint32_t update)
{
    struct cau_update offer = {0};
    cau_incidents_judge_offer(store, retry, node, update, &offer);
    return offer.undone && offer.retry;
}

/* The unlikely suspects that remain after their try need a likely one, so they cannot be tried. */
static bool has_try_due(const struct cau_incidents *store, uint32_t node, bool auto_rollback)
{
    const struct cau_retry retry = cau_incidents_choose_retry(store, auto_rollback);
    bool is_due = retry.incident != NULL && (retry.likely || !retry.incident->narrowed);
    for (uint32_t update = 0; is_due && update < store->update_count; update++) {
        if (cau_suspect_is_tried_next(store, retry, node, update)) {
            return true;
        }
    }
    return false;
}

enum cau_next_run cau_mark_next_run(const struct cau_incidents *store, uint32_t node,
                                    const struct cau_mark_situation *situation)
{
    if (situation->rollback_failed) {
        return CAU_NEXT_RUN_AFTER_FAILED_ROLLBACK;
    }
    if (cau_mark_is_rolled_back(store, node) && !has_failed_since_rollback(store, node)) {
        bool tries = !situation->run_was_idle && has_try_due(store, node, situation->auto_rollback);
        return tries ? CAU_NEXT_RUN_TRIES : CAU_NEXT_RUN_WITH_NEWER;
    }
    /* No run drains a node only to bring the service, so another run alone might change nothing. */
    if (situation->can_move && cau_mark_summarize(store, node) != CAU_SUSPECTS_REPLACED) {
        return CAU_NEXT_RUN_WITH_SERVICE;
    }
    bool is_unjudged = awaits_check(store, node) ||
                       cau_mark_is_only_unchecked(store, node, situation->others_failed);
    /* An idle run has not brought the service to the node, and neither would the next. */
    bool was_tried = situation->after_rollback ||
                     (situation->run_was_idle && store->marks[node].cause.service != 0);
    return is_unjudged && !was_tried ? CAU_NEXT_RUN_CHECKS : CAU_NEXT_RUN_AFTER_REPAIR;
}
