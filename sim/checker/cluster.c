/* Tracks nodes, routes and coordinators, and calls the rules that each change concerns. */
#include "core/driver/words.h"
#include "sim/checker/state.h"

static void on_accepted(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_event *event)
{
    bool irreversible = event->code == CAU_ACT_SUSPEND || event->code == CAU_ACT_INSTALL ||
                        event->code == CAU_ACT_RESTART;
    if (event->code == CAU_ACT_LOCK_WRITE && event->epoch > c->coordinators[c->run.holder].epoch) {
        c->held_at = SIM_NEVER; /* a rival's claim, even one that no majority has */
        c->rival_epoch = event->epoch;
    }
    if (!irreversible) {
        return;
    }
    check_epoch(c, event, node_name(c, event->node));
    if (event->code == CAU_ACT_RESTART) {
        c->nodes[event->node].restarted_by = event->owner;
        c->nodes[event->node].doubtful = c->turns[event->node].unheard;
    }
    struct sim_node_truth actual;
    sim_world_node(world, event->node, &actual);
    if (violates_unless(c, RULE_S4, !actual.clean, exempt_if_undetected(c, event->at))) {
        checker_violation(c, event->at, "S4: %s on %s, which is unclean",
                          cau_word(&cau_words_action, event->code), node_name(c, event->node));
    }
}

static void on_stack_stopped(struct sim_checker *c, const struct sim_world *world,
                             const struct sim_event *event)
{
    c->nodes[event->node].stack_stopped = true;
    c->nodes[event->node].install_failed = false;
    c->nodes[event->node].stack_stopped_at = event->at;
    check_drained(c, world, event, "stack stop");
    check_quorum(c, world, event, event->owner, "stack stop");
    check_margin(c, world, event, "stack stop");
}

static void on_stack_started(struct sim_checker *c, const struct sim_world *world,
                             const struct sim_event *event)
{
    (void)world;
    c->nodes[event->node].stack_stopped = false;
    c->nodes[event->node].stack_started_at = event->at;
    c->nodes[event->node].install_failed |= event->code != CAU_RC_OK;
}

static void on_resumed(struct sim_checker *c, const struct sim_world *world,
                       const struct sim_event *event)
{
    if (violates(c, RULE_S5, sim_world_disturbing(world, event->node) > 0)) {
        checker_violation(c, event->at, "S5: %s returns to service while its installer is running",
                          node_name(c, event->node));
    }
    check_stack_started(c, world, event->node);
    c->nodes[event->node].suspended_by = (struct cau_guid){0, 0};
    c->nodes[event->node].suspended = false;
}

static void on_restarting(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *event)
{
    c->nodes[event->node].restarting = true;
    c->nodes[event->node].restarted_at = event->at;
    check_drained(c, world, event, "restart");
    check_quorum(c, world, event, c->nodes[event->node].restarted_by, "restart");
    check_margin(c, world, event, "restart");
}

static void on_installing(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *event)
{
    if (violates(c, RULE_S5, sim_world_disturbing(world, event->node) > 1)) {
        checker_violation(c, event->at, "S5: two disruptive operations on %s at the same time",
                          node_name(c, event->node));
    }
}

static void on_installed(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *event)
{
    c->nodes[event->node].installed_at = event->at;
    c->turns[event->node].had_unfinished |=
        event->code != CAU_UPDATE_SUCCEEDED && checker_has_unfinished_update(c, world, event->node);
    c->nodes[event->node].daemon_harmed |=
        c->scenario->updates[event->value].impairs == IMPAIRED_DAEMON;
    c->nodes[event->node].install_failed |= event->code != CAU_UPDATE_SUCCEEDED;
    if (event->code == CAU_UPDATE_SUCCEEDED &&
        c->scenario->coordinators[event->coordinator].options.policy.rollback) {
        uint64_t left = 0;
        for (uint32_t u = 0; u < c->scenario->update_count; u++) {
            left |= (uint64_t)sim_world_undo_offered(world, event->coordinator, event->node, u)
                    << u % 64;
        }
        c->nodes[event->node].undone_by = 1 + event->coordinator;
        c->nodes[event->node].left_to_undo = left;
    }
}

static void on_up(struct sim_checker *c, const struct sim_world *world,
                  const struct sim_event *event)
{
    (void)world;
    c->nodes[event->node].up_at = event->at;
    /* A node that breaks S11 is now shut out; one that keeps it causes no event. */
    c->counts.judged[RULE_S11] += c->feature_set_changed && c->nodes[event->node].restarting;
}

static void on_feature_set(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *event)
{
    (void)world;
    (void)event;
    c->feature_set_changed = true;
}

/* The store is back at an older write, because the nodes that have the later ones are gone. */
static void note_lost_progress(struct sim_checker *c, sim_nsec written_at)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        c->turns[n].progress_lost |= c->turns[n].worked && c->turns[n].worked_at > written_at;
    }
}

static void on_lock_changed(struct sim_checker *c, const struct sim_world *world,
                            const struct sim_event *event)
{
    struct cau_lock lock;
    if (event->code != CAU_LOCK_HELD) {
        c->held_at = SIM_NEVER;
    }
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        struct coordinator_state *state = &c->coordinators[i];
        if (state->has_run && cau_guid_equal(state->orchestrator, event->owner) &&
            sim_world_lock(world, &lock)) {
            /* By its stamp: a write shows again when quorum returns, however old it is. */
            sim_nsec written_at = checker_time(c, i, lock.stamp);
            if (written_at < state->written_at) {
                note_lost_progress(c, written_at);
            }
            state->written_at = written_at;
            if (c->held_at == SIM_NEVER && event->code == CAU_LOCK_HELD && state->alive &&
                i == c->run.holder && state->epoch == event->epoch &&
                state->written_at > event->at - c->in_flight) {
                c->held_at = event->at; /* a rival's claim has come to nothing */
            }
        }
    }
}

static void on_coordinator(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *event)
{
    for (uint32_t n = 0; event->kind != SIM_COORDINATOR_STARTED && n < c->scenario->node_count;
         n++) {
        check_stack_started(c, world, n);
    }
    c->coordinators[event->coordinator].alive = event->kind == SIM_COORDINATOR_STARTED;
    c->alive += event->kind == SIM_COORDINATOR_STARTED ? 1u : UINT32_MAX;
    c->saw_two |= c->alive > 1;
    if (event->kind == SIM_COORDINATOR_STARTED) {
        c->coordinators[event->coordinator].launched_at = event->at;
    }
    const struct scenario_coordinator *who = &c->scenario->coordinators[event->coordinator];
    if (event->kind == SIM_COORDINATOR_STARTED && who->resumes) { /* it has read the journal */
        struct coordinator_state *state = &c->coordinators[event->coordinator];
        struct window_state windows = state->windows;
        *state = c->coordinators[who->predecessor];
        state->windows = windows;
        state->alive = true;
        state->started_at = event->at;
        c->run.holder = c->run.holder == who->predecessor ? event->coordinator : c->run.holder;
        c->held_at = SIM_NEVER;
        for (uint32_t n = 0; n < c->scenario->node_count; n++) {
            *result_of(c, event->coordinator, n) = *result_of(c, who->predecessor, n);
            result_of(c, event->coordinator, n)->storage.since = CAU_NEVER;
        }
    }
}

static void on_loss(struct sim_checker *c, const struct sim_world *world,
                    const struct sim_event *event)
{
    (void)world;
    c->last_loss = event->at;
}

static void on_fault(struct sim_checker *c, const struct sim_world *world,
                     const struct sim_event *event)
{
    on_loss(c, world, event);
    c->last_fault = event->at;
}

/* A failed stop leaves its node unclean, and so does any operation whose on_fail is `fence`. */
static void on_operation_failed(struct sim_checker *c, const struct sim_world *world,
                                const struct sim_event *event)
{
    const struct scenario_on_fail *on_fail = &c->scenario->roles[event->value].on_fail;
    uint8_t recovery = event->kind == SIM_START_FAILED ? on_fail->start : on_fail->monitor;
    if (event->kind == SIM_STOP_FAILED || (recovery == RECOVERY_FENCE && c->scenario->fencing)) {
        on_fault(c, world, event);
    }
}

static void on_incident(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_event *event)
{
    if (event->kind == SIM_MONITOR_FAILED) {
        on_operation_failed(c, world, event);
    }
    c->nodes[event->node].incident_at = event->at;
    c->any_failed_migration |= event->kind == SIM_MIGRATION_FAILED;
    c->any_failed_monitor |= sim_event_is_counted_failure(event->kind);
}

static void on_stalled(struct sim_checker *c, const struct sim_world *world,
                       const struct sim_event *event)
{
    (void)world;
    c->nodes[event->node].stalled_at = event->at;
}

static void on_standby_ended(struct sim_checker *c, const struct sim_world *world,
                             const struct sim_event *event)
{
    on_loss(c, world, event);
    c->nodes[event->node].standby_ended_at = event->at;
}

static void on_node_lost(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *event)
{
    on_fault(c, world, event);
    c->nodes[event->node].restarting = c->nodes[event->node].stack_stopped = false;
    c->nodes[event->node].lost_at = event->at;
    c->nodes[event->node].was_switched_off = event->kind == SIM_SWITCHED_OFF;
    struct sim_best best;
    sim_world_best(world, &best);
    uint32_t running = 0; /* the membership lags behind several losses at once */
    for (uint32_t n = 0; running < 2 && n < c->scenario->node_count; n++) {
        running += n != event->node && actual_node(world, n).running;
    }
    /* Perhaps no member stays up from one view to the next, which counts as a loss [SPEC 3.3]. */
    c->quorum_was_lost |=
        !best.quorate || running < 2 || best.members <= 1 + (event->kind == SIM_SWITCHED_OFF);
}

static void on_route_changed(struct sim_checker *c, const struct sim_world *world,
                             const struct sim_event *event)
{
    bool of_nodes = event->kind != SIM_COORDINATOR_CUT && event->kind != SIM_COORDINATOR_UNCUT;
    bool cut = event->kind == SIM_PARTITIONED || event->kind == SIM_ISOLATED ||
               event->kind == SIM_COORDINATOR_CUT;
    c->cuts += cut ? 1u : UINT32_MAX;
    c->split_at = of_nodes && cut && c->splits == 0 ? event->at : c->split_at;
    c->splits += !of_nodes ? 0 : cut ? 1u : UINT32_MAX;
    c->partitions += event->kind == SIM_PARTITIONED;
    c->partitions -= event->kind == SIM_HEALED;
    c->last_cut_change = event->at;
    if (of_nodes && cut) {
        on_fault(c, world, event);
    } else if (of_nodes) {
        c->last_heal = event->at;
    }
}

static void on_quorum(struct sim_checker *c, const struct sim_world *world,
                      const struct sim_event *event)
{
    if (event->kind == SIM_QUORUM_BACK) {
        struct cau_lock lock;
        if (sim_world_lock(world, &lock) && lock.phase == CAU_LOCK_FREE) {
            c->held_at = SIM_NEVER; /* freed just as quorum went: that shows only now */
        }
        checker_report_outage(c, world, event);
        c->last_heal = event->at;
    }
    c->quorum_lost_at = event->kind == SIM_QUORUM_LOST ? event->at : SIM_NEVER;
    c->quorum_was_lost = true;
}

static void on_slowed(struct sim_checker *c, const struct sim_world *world,
                      const struct sim_event *event)
{
    sim_nsec more = MESSAGES * sim_world_scenario(world)->faults[event->value].delay;
    c->slowed_by += event->kind == SIM_SLOWED ? more : -more;
    if (c->in_flight < IN_FLIGHT + c->slowed_by) { /* for good: slow messages may be under way */
        c->in_flight = IN_FLIGHT + c->slowed_by;
    }
}

/* Other events concern no rule. */
static void (*const checks[SIM_EVENTS])(struct sim_checker *, const struct sim_world *,
                                        const struct sim_event *) = {
    [SIM_SUSPENDED] = check_suspend,
    [SIM_RESUMED] = on_resumed,
    [SIM_RESTARTING] = on_restarting,
    [SIM_INHIBITED] = checker_on_inhibitor,
    [SIM_UNINHIBITED] = checker_on_inhibitor,
    [SIM_STACK_STOPPED] = on_stack_stopped,
    [SIM_STACK_STARTED] = on_stack_started,
    [SIM_ACCEPTED] = on_accepted,
    [SIM_INSTALLING] = on_installing,
    [SIM_INSTALLED] = on_installed,
    [SIM_UP] = on_up,
    [SIM_LEVEL_RAISED] = check_level_epoch,
    [SIM_LOCK_CHANGED] = on_lock_changed,
    [SIM_SHUT_OUT] = check_shut_out,
    [SIM_COORDINATOR_STARTED] = on_coordinator,
    [SIM_COORDINATOR_ENDED] = on_coordinator,
    [SIM_COORDINATOR_DIED] = on_coordinator,
    [SIM_CRASHED] = on_node_lost,
    [SIM_HUNG] = on_node_lost,
    [SIM_FENCED] = on_node_lost,
    [SIM_SWITCHED_OFF] = on_node_lost,
    [SIM_PARTITIONED] = on_route_changed,
    [SIM_ISOLATED] = on_route_changed,
    [SIM_HEALED] = on_route_changed,
    [SIM_UNISOLATED] = on_route_changed,
    [SIM_COORDINATOR_CUT] = on_route_changed,
    [SIM_COORDINATOR_UNCUT] = on_route_changed,
    [SIM_QUORUM_LOST] = on_quorum,
    [SIM_QUORUM_BACK] = on_quorum,
    [SIM_SLOWED] = on_slowed,
    [SIM_UNSLOWED] = on_slowed,
    [SIM_WITNESS_LOST] = on_loss,
    [SIM_STANDBY_SET] = on_loss,
    [SIM_STANDBY_ENDED] = on_standby_ended,
    [SIM_MAINTENANCE_SET] = on_loss,
    [SIM_INELIGIBLE] = on_loss,
    [SIM_STOP_FAILED] = on_operation_failed,
    [SIM_START_FAILED] = on_operation_failed,
    [SIM_MONITOR_FAILED] = on_incident,
    [SIM_PROMOTION_FAILED] = on_incident,
    [SIM_DEMOTION_FAILED] = on_incident,
    [SIM_MIGRATION_FAILED] = on_incident,
    [SIM_BANNED] = on_incident,
    [SIM_UNBANNED] = on_incident,
    [SIM_REPLICATION_STALLED] = on_stalled,
    [SIM_FEATURE_SET] = on_feature_set,
};

void checker_cluster_event(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *event)
{
    if (checks[event->kind] != NULL) {
        checks[event->kind](c, world, event);
    }
}

/* A run that goes on under another coordinator keeps what it knew, as far as that had been
 * written down: what a coordinator decides while it is cut off, or in its last moment, nobody can
 * know. */
static void inherit_run(struct sim_checker *c, uint32_t coordinator,
                        const struct cau_record *record)
{
    struct coordinator_state *state = &c->coordinators[coordinator];
    struct cau_guid run = record->run;
    state->orchestrator = record->orchestrator;
    state->has_run = true;
    state->run = run;
    state->epoch = record->epoch;
    c->held_at = c->now;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) { /* waits begin anew [SPEC 4.7] */
        result_of(c, coordinator, n)->storage = (struct storage_wait){CAU_NEVER, 0};
    }
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        const struct coordinator_state *other = &c->coordinators[i];
        if (other == state || !other->has_run || !cau_guid_equal(other->run, run)) {
            continue;
        }
        /* Both sides of a split may have quorum, and a store of their own. */
        bool apart = c->splits > 0 && c->split_at < other->written_at;
        sim_nsec written = (apart ? c->split_at : other->written_at) - c->in_flight;
        state->stopped_at = other->stopped_at < written ? other->stopped_at : state->stopped_at;
        state->outage_at = other->outage_at < written ? other->outage_at : state->outage_at;
        for (uint32_t n = 0; n < c->scenario->node_count; n++) {
            const struct node_report *theirs = result_of(c, i, n);
            struct node_report *ours = result_of(c, coordinator, n);
            bool known = theirs->failed && theirs->failed_at < written;
            state->failed_count += known && !ours->failed;
            ours->failed |= known;
            if (theirs->overdue_at < written && theirs->overdue_at > ours->overdue_at) {
                ours->overdue_at = theirs->overdue_at;
            }
        }
    }
}

static void on_node_result(struct sim_checker *c, uint32_t coordinator,
                           const struct cau_record *record)
{
    struct node_report *result = result_of(c, coordinator, record->node);
    bool failed =
        record->status == CAU_STATUS_FAILED || record->status == CAU_STATUS_PARTIALLY_FAILED;
    if (record->why == CAU_WHY_LOCK_LOST) {
        failed = false; /* the run goes on under another coordinator, or was recovered */
    }
    failed &= record->why != CAU_WHY_OLD_KERNEL;
    if (policy_of(c, coordinator)->rollback) {
        failed &= !cau_why_is_absence_at_start(record->why) &&
                  record->why != CAU_WHY_STILL_BROKEN && record->why != CAU_WHY_ROLLBACK_REFUSED;
    }
    c->nodes[record->node].has_result = true;
    result->count += !record->revised;
    result->left_suspended = record->left_suspended;
    if (failed && !result->failed) {
        result->failed = true;
        result->failed_at = c->now;
        c->coordinators[coordinator].failed_count++;
    }
    if (!c->is_rival &&
        violates(c, RULE_S10,
                 record->attempt > 1 + policy_of(c, coordinator)->max_retries_per_node)) {
        checker_violation(c, c->now, "S10: %s had %u attempts", node_name(c, record->node),
                          record->attempt);
    }
}

void checker_cluster_record(struct sim_checker *c, uint32_t coordinator,
                            const struct cau_record *record)
{
    struct coordinator_state *state = &c->coordinators[coordinator];
    if (record->type == CAU_REC_ACTIVITY_ID_MAP) {
        inherit_run(c, coordinator, record);
    } else if (record->type == CAU_REC_NODE_RESULT) {
        on_node_result(c, coordinator, record);
    } else if (record->type == CAU_REC_NODE_STATUS) {
        check_storage_wait(c, coordinator, record);
        /* decided; the record waits for a late resume */
        c->nodes[record->node].has_result |= record->state >= CAU_NODE_EXCLUDED;
    } else if (record->type == CAU_REC_CLUSTER_RESULT) {
        state->cluster_results++;
    }
}
