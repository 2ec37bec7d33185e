/* Taking in a view: facts are copied, what changed is looked at, and only here is it concluded
 * whether the picture is settled. */
#include "core/run/run.h"

#include <assert.h>

/* Debian's Pacemaker is stopped from its unpacking until it is configured, and hundreds of packages
 * may come between the two [SPEC 3.2]. */
static bool installer_lives(const struct cau_core *core, const struct cau_node *node)
{
    return (node->state == CAU_NODE_INSTALLING || node->attempt.install_unknown) &&
           !cau_restart_ordered(node) && node->facts.busy && !cau_node_is_unclean(core, node);
}

/* From a minority, all other nodes look unclean, but they still answer. */
static bool is_silent(const struct cau_node_facts *facts)
{
    return !facts->member && !facts->reachable;
}

/* Do the new facts show that the node has left the cluster, or booted, without our doing? */
static bool has_gone_down(const struct cau_core *core, const struct cau_node *node,
                          const struct cau_node_facts *facts)
{
    if (!node->local.known || is_silent(&node->facts) || !core->touched ||
        cau_restart_ordered(node) || node->step.stack_stopped || facts->shut_down) {
        return false;
    }
    uint64_t boot = node->facts.boot_id;
    return is_silent(facts) || (facts->boot_id != 0 && boot != 0 && facts->boot_id != boot);
}

static void take_node(struct cau_core *core, const struct cau_node_facts *facts)
{
    assert(facts->node < core->plan.node_count);
    struct cau_node *node = cau_node_at(core, facts->node);
    if (node->local.known) {
        core->unclean_count -= !node->facts.clean;
        core->degraded_count -= !node->facts.storage_ok;
        core->sbd_lost_count -= node->facts.sbd_lost && node->facts.member;
        core->unequal_count -= node->facts.votes != 1;
    }
    core->left_at = node->facts.member && !facts->member ? core->now : core->left_at;
    if (has_gone_down(core, node, facts)) {
        cau_node_went_down(core, node);
    }
    const struct cau_node_facts before = node->facts;
    node->facts = *facts;
    cau_bans_take_facts(core, &before, &node->facts);
    if (facts->replicas > before.replicas) { /* it may just have started [SPEC 9.2] */
        node->score_due_at = core->now + cau_msec_min((cau_msec)facts->replica_monitor_s * 1000,
                                                      core->plan.policy.recover_limit_ms);
    }
    core->unclean_count += !facts->clean;
    core->degraded_count += !facts->storage_ok;
    core->sbd_lost_count += facts->sbd_lost && facts->member;
    core->unequal_count += facts->votes != 1;
    if (node->boot_before == 0) {
        node->boot_before = facts->boot_id; /* not known so far: that is no new boot */
    }
    node->local.known = true;
    cau_feature_set_see(core, node);
    if (facts->reachable && (facts->member || installer_lives(core, node))) {
        node->gone_since = CAU_NEVER;
    } else if (node->gone_since == CAU_NEVER) {
        node->gone_since = core->now;
    }
    cau_down_seen(core, node);
    cau_migration_check(core, node); /* before another node acts on this view */
    cau_service_check_promotion(core, node);
    cau_recount(core, node);
    cau_touch(core, node);
}

/* Two observers that disagree on ring or quorum make the view unsettled [SPEC 5.3]. */
static bool is_settled(const struct cau_view *view)
{
    return view->observer_count < 2 || (view->observers[0].ring == view->observers[1].ring &&
                                        view->observers[0].quorate == view->observers[1].quorate);
}

/* Only the owner of the lock takes requests up. What was there before its run began is acknowledged
 * and not obeyed: it was meant for a run that is gone [SPEC 8.3]. */
static void take_request(struct cau_core *core, const struct cau_request *request)
{
    if (request->kind == CAU_REQUEST_NONE || request->id <= core->request_acked) {
        return;
    }
    if (!cau_lock_held(core)) {
        bool early = !core->whole_seen || (core->state == CAU_RUN_RESTING && !core->touched);
        /* It may have been started to carry out a stop or a pause. */
        bool obeys =
            core->plan.takeover != CAU_TAKEOVER_REFUSE && request->kind != CAU_REQUEST_RESUME;
        if (early && !obeys) {
            core->request_stale = request->id;
        } else if (core->let_go && request->kind == CAU_REQUEST_STOP) {
            cau_run_stop(core, CAU_WHY_STOP_REQUESTED); /* it takes the lock for that */
        }
        return;
    }
    core->request_acked = request->id;
    core->request_owed = request->id;
    core->lock.tell = true;
    if (request->id <= core->request_stale) {
        return;
    }
    switch ((enum cau_request_kind)request->kind) {
    case CAU_REQUEST_NONE:
        break;
    case CAU_REQUEST_STOP:
        core->stop_requested = true;
        cau_run_stop(core, CAU_WHY_STOP_REQUESTED);
        break;
    case CAU_REQUEST_PAUSE:
        core->paused = true;
        break;
    case CAU_REQUEST_RESUME:
        core->paused = false;
        break;
    }
}

/* Has every member of the last view left or booted since? Then nobody was there to report the loss
 * of quorum [SPEC 3.3]. */
static bool no_member_survived(const struct cau_core *core, const struct cau_view *view)
{
    uint32_t gone = 0, members = 0;
    for (uint32_t i = 0; i < view->node_count; i++) {
        const struct cau_node_facts *now = &view->nodes[i];
        assert(now->node < core->plan.node_count);
        const struct cau_node *node = cau_node_at(core, now->node);
        uint64_t boot = node->facts.boot_id != 0 ? node->facts.boot_id : node->boot_before;
        bool booted = now->boot_id != 0 && boot != 0 && now->boot_id != boot;
        gone += node->facts.member && (!now->member || booted);
    }
    for (uint32_t i = 0; gone > 0 && members <= gone && i < core->plan.node_count; i++) {
        members += cau_node_at(core, i)->facts.member;
    }
    return gone > 0 && gone == members;
}

/* Resumes of failed nodes may have been used up while they could not succeed [SPEC 3.4]. */
static void renew_resumes(struct cau_core *core)
{
    for (uint32_t i = 0; i < core->active_count; i++) {
        struct cau_node *node = cau_node_at(core, cau_active(core)[i]);
        /* The last one may have had its effect. */
        node->epoch.resume_tries = node->epoch.resume_tries > 0;
    }
}

/* A partial view is no substitute for the whole one that a start, a take-over or the closing look
 * needs. */
static void schedule_observe(struct cau_core *core, const struct cau_view *view)
{
    bool needs_whole =
        !core->whole_seen || (core->recover_at != 0 && (core->state == CAU_RUN_RECOVERING ||
                                                        core->closing == CAU_CLOSING_LOOKING));
    if (view->whole || !needs_whole) {
        core->observe_at = core->now + CAU_OBSERVE_MS;
    } else if (core->observer_count == 0 && view->observer_count > 0) {
        core->observe_at = core->now; /* the last request found nobody */
    }
}

/* Whether a node is in doubt also depends on the state of the whole cluster. */
static void touch_watched(struct cau_core *core)
{
    if (core->doubt_count == 0 && core->unclean_count == 0 && !core->cluster_maintenance) {
        return;
    }
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        struct cau_node *node = cau_node_at(core, i);
        if (node->epoch.doubt != CAU_DOUBT_NONE ||
            (node->stored.watch != CAU_WATCH_OFF &&
             (node->facts.instance_lost != 0 || cau_node_lacks(core, node) != CAU_WHY_NONE))) {
            cau_touch(core, node);
        }
    }
}

void cau_take_view(struct cau_core *core, const struct cau_view *view)
{
    if (view->observer_count > 0 && view->observers[0].quorate && !core->quorate) {
        renew_resumes(core);
        core->lock.tell |= (core->notes & CAU_NOTE_QUORUM_LOST) != 0; /* for a successor */
    }
    schedule_observe(core, view);
    core->observer_count = view->observer_count;
    cau_touch_active(core);
    touch_watched(core);
    for (uint32_t i = 0; view->idle && !core->idle && i < core->trial_count; i++) {
        cau_touch(core, cau_node_at(core, cau_order(core)[i])); /* its evidence counts only now */
    }
    if (view->observer_count == 0) {
        return;
    }
    core->view_at = cau_msec_min(view->seen_at, core->now);
    core->votes = view->votes;
    /* The notes of the service guard go with the lock, so after its loss all looks well. The view
     * may come from a minority: only a write proves the loss [SPEC 4.6]. */
    bool superseded = cau_lock_held(core) && view->lock_epoch > core->lock.epoch;
    core->lock.wanted |= superseded;
    core->settled = is_settled(view) && !superseded;
    core->quorate = view->observers[0].quorate;
    core->idle = view->idle;
    core->service_down = view->service_down;
    core->electing = view->electing;
    core->cluster_maintenance = view->cluster_maintenance;
    if (view->whole && core->recover_at != CAU_NEVER && core->view_at >= core->recover_at) {
        core->recover_at = 0; /* seen */
    }
    if (cau_lock_held(core) && core->plan.node_count > 1 && no_member_survived(core, view)) {
        core->notes |= CAU_NOTE_QUORUM_LOST;
        core->lock.tell = true;
    }
    for (uint32_t i = 0; i < view->node_count; i++) {
        take_node(core, &view->nodes[i]);
    }
    take_request(core, &view->request);
    core->whole_seen |= view->whole;
}
