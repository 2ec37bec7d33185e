/* Whether a rollback follows an update, and within which limits [SPEC 10.7]. */
#include "core/auto_rollback.h"

#include "core/run/run.h"

static bool has_bad_update(const struct cau_core *core, const struct cau_node *node)
{
    if (!cau_mark_names_cause(cau_mark_of(node).why)) {
        return false;
    }
    /* The facts show the suspects of a mark only after it has been stored. */
    if (node->mark.op == CAU_MARK_BLAME && cau_node_was_updated(core, node)) {
        return true;
    }
    /* A rollback would undo a fix that has not failed. */
    return cau_has_suspect_installed(node) && !node->facts.fix_installed &&
           node->status != CAU_STATUS_SUCCEEDED && !node->epoch.awaits_verdict;
}

static bool can_begin(const struct cau_core *core, uint32_t index)
{
    const struct cau_plan_node *planned = cau_plan_node_at(core, index);
    return !planned->excluded && cau_is_up(cau_node_at(core, index)) &&
           cau_window_first_fit(core, core->now, planned->turn_ms) == core->now;
}

static bool is_due(const struct cau_core *core)
{
    const struct cau_policy *policy = &core->plan.policy;
    bool failed = core->status == CAU_STATUS_FAILED || core->status == CAU_STATUS_PARTIALLY_FAILED;
    if (!policy->auto_rollback || policy->rollback || core->plan.mode != CAU_MODE_RUN || !failed ||
        core->stop_requested || !cau_lock_held(core) || core->now >= cau_begin_until(core) ||
        core->now >= cau_msec_add(core->start, policy->stop_after_ms)) {
        return false;
    }
    if (core->notes & CAU_NOTE_LAGGING_PROMOTED) {
        return false; /* it would restart the former primary, which then drops its writes */
    }
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        if (has_bad_update(core, cau_node_at(core, i)) && can_begin(core, i)) {
            return true;
        }
    }
    return false;
}

void cau_auto_rollback_note(struct cau_core *core)
{
    core->notes &= ~(uint32_t)CAU_NOTE_ROLLBACK_DUE; /* a predecessor's */
    core->notes |= is_due(core) ? CAU_NOTE_ROLLBACK_DUE : 0u;
}

bool cau_auto_rollback_follows(const struct cau_status_run *update)
{
    return update->state == CAU_RUN_ENDED && (update->notes & CAU_NOTE_ROLLBACK_DUE) != 0 &&
           (update->notes & CAU_NOTE_UNLOCK_FAILED) == 0;
}

void cau_auto_rollback_policy(struct cau_policy *policy)
{
    policy->rollback = true;
    policy->retry_suspects = policy->os_rolling_upgrade = policy->raise_level = false;
    policy->canary = 0; /* the old versions need no trial, and the cluster is degraded */
}

static cau_msec time_left(cau_msec limit, cau_msec spent)
{
    return limit == CAU_NEVER ? CAU_NEVER : cau_msec_max(1, limit - cau_msec_max(0, spent));
}

void cau_auto_rollback_limit(const struct cau_plan *update, cau_msec began, cau_msec now,
                             struct cau_plan *plan, struct cau_plan_node *nodes)
{
    plan->policy.stop_after_ms = time_left(update->policy.stop_after_ms, now - began);
    plan->policy.begin_until_ms = time_left(update->policy.begin_until_ms, now - began);
    /* It never waits for another window: by then, its choice of run and nodes would be stale. */
    plan->window_count = update->window_count > 0 ? 1 : 0;
    plan->windows[0] = (struct cau_window){now, now};
    for (uint32_t i = 0; i < update->window_count && update->windows[i].opens <= now; i++) {
        plan->windows[0] = update->windows[i];
    }
    for (uint32_t i = 0; i < plan->node_count && i < update->node_count; i++) {
        nodes[i].turn_ms = update->nodes[i].turn_ms;
    }
}
