/* Writes the bans of outdated copies, one at a time, and deletes those that no longer ban a replica
 * [SPEC 9.24]. Also waits for the proof of a change of primary [SPEC 9.25].
 *
 * services/copies.c decides which ban each copy needs, and the facts of its node name the next one
 * that differs. Nothing of this is stored: a successor finds the bans in the cluster. */
#include "core/run/run.h"

#define WRITE_MS 30000 /* a write waits for a change of the membership to end */
#define RETRY_MS 1000  /* after quorum has returned, Pacemaker promotes a copy within seconds */

void cau_bans_forget(struct cau_core *core)
{
    core->bans = (struct cau_ban_state){
        .node_count = core->bans.node_count, .wake_at = CAU_NEVER, .waiting_since = CAU_NEVER};
}

static bool concerns_bans(const struct cau_node_facts *facts)
{
    return facts->banned_copy != 0 || facts->ban_due != 0 || facts->awaits_proof != 0;
}

void cau_bans_take_facts(struct cau_core *core, const struct cau_node_facts *before,
                         struct cau_node_facts *now)
{
    if (!cau_bans_enabled(core)) {
        now->banned_copy = now->ban_due = now->awaits_primary = 0;
        now->ban_wanted = now->ban_wait = 0;
    }
    core->bans.node_count += (uint32_t)concerns_bans(now) - (uint32_t)concerns_bans(before);
}

static bool may_write(const struct cau_core *core)
{
    return cau_lock_held(core) && core->state < CAU_RUN_REPORTING &&
           core->state != CAU_RUN_RESTING && core->observer_count > 0 && core->settled &&
           core->quorate;
}

/* The ban of a promoted copy may be the only record of a loss until the progress has it. */
static bool must_keep_record(const struct cau_core *core, const struct cau_node *node)
{
    bool is_stored = !core->lock.tell && core->lock.op == 0 && core->lock.at == CAU_NEVER;
    return (core->notes & CAU_NOTE_LAGGING_PROMOTED) && node->facts.ban_wanted == CAU_BAN_NONE &&
           !is_stored;
}

/* Begins with the node after the last one, so that a write that keeps failing starves no other. */
static void write_next(struct cau_core *core, struct cau_actions *ret)
{
    for (uint32_t i = 1; i <= core->plan.node_count; i++) {
        uint32_t index = (core->bans.node + i) % core->plan.node_count;
        const struct cau_node *node = cau_node_at(core, index);
        if (node->facts.ban_due != 0 && !must_keep_record(core, node)) {
            struct cau_action *action = cau_emit(core, ret, CAU_ACT_BAN, index, WRITE_MS);
            action->target = core->bans.service = node->facts.ban_due;
            action->mode = node->facts.ban_wanted;
            core->bans.node = index;
            core->bans.op = action->id;
            return;
        }
    }
}

static void review_copy(struct cau_core *core, const struct cau_node_facts *facts,
                        struct cau_actions *ret)
{
    /* A rollback must remain possible, and it drains no primary without a replica either. */
    if (facts->ban_wait >= CAU_BAN_WAIT_REBUILD && core->plan.mode == CAU_MODE_RUN &&
        !core->plan.policy.rollback && !cau_stopping(core)) {
        cau_service_stop_run(core, CAU_WHY_COPY_NEEDS_REBUILD, facts->banned_copy);
    }
    if (facts->ban_review_at > core->now) {
        core->bans.wake_at = cau_msec_min(core->bans.wake_at, facts->ban_review_at);
    } else if (facts->ban_review_at > core->bans.reviewed_at) {
        core->bans.reviewed_at = core->now;
        cau_emit_observe(core, ret);
    }
}

void cau_bans_advance(struct cau_core *core, struct cau_actions *ret)
{
    core->bans.wake_at = CAU_NEVER;
    if (core->bans.node_count == 0 || !may_write(core)) {
        return;
    }
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        review_copy(core, &cau_node_at(core, i)->facts, ret);
    }
    if (core->bans.op != 0 || core->view_at < core->bans.ended_at) {
        return; /* the facts may not show the last write yet */
    }
    if (core->now < core->bans.retry_at) {
        core->bans.wake_at = cau_msec_min(core->bans.wake_at, core->bans.retry_at);
    } else {
        write_next(core, ret);
    }
}

void cau_bans_result(struct cau_core *core, const struct cau_result *result,
                     struct cau_actions *ret)
{
    core->bans.op = 0;
    core->bans.ended_at = core->now;
    core->bans.retry_at = result->code == CAU_RC_OK ? 0 : core->now + RETRY_MS;
    if (result->code == CAU_RC_REFUSED && core->state < CAU_RUN_REPORTING) {
        core->bans.refused = true;
        cau_service_stop_run(core, CAU_WHY_BAN_REFUSED, core->bans.service);
        cau_touch_active(core);
    }
    cau_emit_observe(core, ret);
}

/* Returns for how long the end of the run waits for the node's bans. */
static cau_msec wait_limit(const struct cau_core *core, const struct cau_node_facts *facts,
                           bool awaits_catch_up)
{
    cau_msec limit = core->plan.policy.recover_limit_ms;
    if (facts->ban_due != 0) {
        return core->bans.refused ? 0 : cau_msec_add(awaits_catch_up ? limit : 0, CAU_PROOF_MS);
    }
    bool is_imminent = facts->ban_wait == CAU_BAN_WAIT_LIFT;
    if ((is_imminent || facts->ban_wait == CAU_BAN_WAIT_CATCH_UP) && awaits_catch_up) {
        return limit;
    }
    return is_imminent || (facts->banned_copy != 0 && !core->idle)
               ? cau_msec_min(limit, CAU_PROOF_MS)
               : 0;
}

bool cau_bans_are_awaited(struct cau_core *core, bool awaits_catch_up)
{
    cau_msec limit = 0;
    if (cau_service_awaiting_proof(core) != 0 && may_write(core)) {
        return true; /* the fact ends by itself */
    }
    for (uint32_t i = 0; core->bans.node_count > 0 && i < core->plan.node_count; i++) {
        limit =
            cau_msec_max(limit, wait_limit(core, &cau_node_at(core, i)->facts, awaits_catch_up));
    }
    if (limit == 0 || !may_write(core)) {
        return false;
    }
    core->bans.waiting_since = cau_msec_min(core->bans.waiting_since, core->now);
    cau_msec end = cau_msec_add(core->bans.waiting_since, limit);
    if (core->now < end) {
        core->bans.wake_at = cau_msec_min(core->bans.wake_at, end);
    }
    return core->now < end;
}
