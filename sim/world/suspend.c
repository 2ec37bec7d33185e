/* Suspending and resuming a node: guarded writes of a standby mark in the cluster's store, and the
 * wait until the cluster has done what the mark asks for. The mark carries the lock owner's epoch:
 * whoever does not hold the lock that this partition knows is refused where the effect would be. */
#include "sim/world/truth.h"

static void drained(struct sim_world *w, const struct op *o)
{
    if (nodes(w)[o->node].drained) {
        return;
    }
    nodes(w)[o->node].drained = true;
    sim_happen_op(w, SIM_DRAINED, o, 0, 0);
}

static void watch(struct sim_world *w, uint32_t op)
{
    uint32_t *at = &w->watched;

    while (*at != NONE) {
        at = &ops(w)[*at].node_next;
    }
    *at = op;
    ops(w)[op].node_next = NONE;
    ops(w)[op].state = OP_WATCHED;
    sim_roles_disturb(w, ops(w)[op].node);
    sim_touch(w, ops(w)[op].node);
}

static void accepted(struct sim_world *w, uint32_t op, enum sim_event_kind kind)
{
    const struct op *o = &ops(w)[op];

    sim_store_count_write(w, o);
    sim_happen_op(w, SIM_ACCEPTED, o, 0, o->kind);
    sim_happen_op(w, kind, o, o->mode, 0);
}

/* Returns whether Patroni is between two primaries, and the node may have the next one. */
static bool may_have_successor(const struct sim_world *w, const struct op *o)
{
    return sim_is_patroni(w) && sim_patroni_is_switching(w) && nodes(w)[o->node].roles > 0 &&
           !sim_service_may_stop(w, o->coordinator, 0);
}

/* Pacemaker is asked beforehand who moves where. */
static bool is_refused(struct sim_world *w, struct op *o)
{
    if (coords(w)[o->coordinator].is_rival) {
        return o->mode != CAU_PAUSE_NO_DRAIN && sim_role_stuck(w, o->node);
    }
    sim_what_if_affected(w, o->node);
    if (o->mode != CAU_PAUSE_AUTO || w->scenario->node_count == 1) {
        return false;
    }
    o->why = (uint8_t)sim_what_if_out(w, o->coordinator, o->node, o->others_out, &o->service);
    if (o->why == CAU_WHY_NONE && may_have_successor(w, o)) {
        o->why = CAU_WHY_NOTHING_TO_PROMOTE;
        o->service = w->scenario->services[0].id;
    }
    return o->why != CAU_WHY_NONE;
}

static void suspend(struct sim_world *w, uint32_t op)
{
    struct op *o = &ops(w)[op];
    struct node *n = &nodes(w)[o->node];
    bool guarded = !coords(w)[o->coordinator].is_rival;

    if (w->storage_bad > 0) {
        sim_op_finish(w, op, CAU_RC_DEGRADED);
        return;
    }
    n->force_stop = o->mode == CAU_PAUSE_AND_DRAIN || o->mode == CAU_PAUSE_DRAIN_AND_REBOOT ||
                    (guarded && w->scenario->node_count == 1);
    n->drained_by = guarded ? o->coordinator : NONE;
    if (n->standby == CAU_STANDBY_NO && is_refused(w, o)) {
        sim_op_finish(w, op, CAU_RC_REFUSED);
        return;
    }
    n->failback = false;
    n->trial_node = o->trial_node;
    if (n->standby == CAU_STANDBY_NO) {
        if (guarded) {
            sim_baseline_write(w, o);
            sim_copies_drain(w, o);
        }
        n->standby = CAU_STANDBY_OURS;
        sim_count_out(w, o->node);
        w->membership++;
        n->drained = false;
        accepted(w, op, SIM_SUSPENDED);
        sim_faults_operation(w, PER_DRAIN, o->node);
    }
    n->maintenance = o->mode == CAU_PAUSE_NO_DRAIN && n->standby == CAU_STANDBY_OURS;
    sim_offer(w, o->node);
    watch(w, op);
}

enum cau_standby sim_administrator_standby(const struct sim_world *w, uint32_t node)
{
    bool held = w->scenario->nodes[node].standby || nodes(w)[node].held_standby > 0;

    return held ? CAU_STANDBY_OTHER : CAU_STANDBY_NO;
}

static void resume(struct sim_world *w, uint32_t op)
{
    const struct op *o = &ops(w)[op];
    struct node *n = &nodes(w)[o->node];

    if (o->clear_failures && !sim_node_is_unclean(w, o->node)) {
        sim_failures_clean_up(w, o->node);
    }
    if (n->standby == CAU_STANDBY_OURS) {
        sim_impair(w, o->node, IMPAIRED_HOSTING, w->scenario->nodes[o->node].eligible_after);
        n->standby = sim_administrator_standby(w, o->node);
        sim_count_out(w, o->node);
        w->membership++;
        n->maintenance = false;
        sim_offer(w, o->node);
        n->force_stop = false;
        n->drained = false;
        accepted(w, op, SIM_RESUMED);
        sim_gates_node_back(w, ops(w)[op].node);
    }
    n->failback = o->mode == CAU_FAILBACK_IMMEDIATE || o->mode == CAU_FAILBACK_KEEP_PROMOTED;
    sim_roles_release(w, o->node, o->mode,
                      w->scenario->coordinators[o->coordinator].options.policy.failback);
    if (o->mode == CAU_FAILBACK_KEEP_PROMOTED && sim_placement_fail_back(w, o->node)) {
        sim_roles_release(w, o->node, CAU_FAILBACK_NONE, CAU_FAILBACK_NONE);
    }
    if (n->failback && n->away > 0) {
        sim_happen_op(w, SIM_FAILBACK, o, o->mode, 0);
    }
    watch(w, op);
}

void sim_suspend_arrives(struct sim_world *w, uint32_t op)
{
    struct op *o = &ops(w)[op];

    if (sim_store_stale(w, o)) {
        sim_op_finish(w, op, CAU_RC_STALE);
        return;
    }
    /* A mark for a node in another partition would be a write into a store that loses it. */
    if ((sim_part(w, o->node) != sim_part(w, o->contact) &&
         (sim_part(w, o->node) != NONE || o->kind == CAU_ACT_SUSPEND)) ||
        !sim_can_mark_node(w, o->coordinator, o->node)) {
        sim_op_finish(w, op, CAU_RC_FAILED);
        return;
    }
    if (o->kind == CAU_ACT_SUSPEND) {
        suspend(w, op);
    } else if (!sim_quorate(w, o->contact) && sim_node_has_copy(w, o->node)) {
        sim_op_finish(w, op, CAU_RC_FAILED); /* a minority knows nothing of primaries */
    } else {
        resume(w, op);
    }
}

/* The result of a watched operation, or CAU_RC_KINDS while there is none. */
static enum cau_result_code verdict(struct sim_world *w, const struct op *o)
{
    const struct node *n = &nodes(w)[o->node];

    if (o->cancel) {
        return CAU_RC_CANCELED;
    }
    if (!n->running || sim_transition_is_active(w)) {
        return o->kind == CAU_ACT_SUSPEND && n->maintenance && n->running ? CAU_RC_OK
                                                                          : CAU_RC_KINDS;
    }
    if (o->kind == CAU_ACT_RESUME && o->mode == CAU_FAILBACK_KEEP_PROMOTED) {
        sim_roles_release(w, o->node, CAU_FAILBACK_NONE,
                          CAU_FAILBACK_NONE); /* what has not come stays away */
        sim_placement_end_failback(w, o->node);
        return CAU_RC_OK;
    }
    if (o->kind == CAU_ACT_RESUME) {
        bool may_return = n->standby == CAU_STANDBY_NO && w->maintenance == 0;

        return n->failback && n->away > 0 && may_return ? CAU_RC_KINDS : CAU_RC_OK;
    }
    if (n->maintenance) {
        return CAU_RC_OK;
    }
    if (n->standby == CAU_STANDBY_NO) {
        return CAU_RC_FAILED; /* somebody took the mark away again */
    }
    if (n->roles == 0) {
        drained(w, o);
        return CAU_RC_OK;
    }
    return sim_quorate(w, o->node) && sim_role_stuck(w, o->node) ? CAU_RC_FAILED : CAU_RC_KINDS;
}

void sim_suspend_check(struct sim_world *w)
{
    uint32_t *at = &w->watched;

    while (*at != NONE) {
        uint32_t op = *at;
        enum cau_result_code code = verdict(w, &ops(w)[op]);

        if (code == CAU_RC_KINDS) {
            at = &ops(w)[op].node_next;
            continue;
        }
        *at = ops(w)[op].node_next;
        sim_op_finish(w, op, code);
    }
}
