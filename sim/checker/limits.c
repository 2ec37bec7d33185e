/* Limits on how many nodes may be out, failed or lost, and on repetitions: S1, S3, S9, S10, S12 and
 * S13. */
#include "sim/checker/state.h"

/* Nodes that are out by this owner and have no result yet. */
bool checker_is_out(const struct sim_checker *c, uint32_t node, struct cau_guid owner)
{
    return cau_guid_equal(c->nodes[node].suspended_by, owner) && !c->nodes[node].has_result;
}

/* Nodes that had failed when the suspend was sent. The store may hold it back for a long time. */
static uint32_t failed_before(const struct sim_checker *c, const struct sim_event *event)
{
    uint32_t count = 0;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        const struct node_report *result = result_of(c, event->coordinator, n);
        count += result->failed && result->failed_at < event->sent_at;
    }
    return count;
}

/* Not back from a restart of this owner although the time for it is over. */
static bool is_lost(const struct sim_checker *c, const struct sim_world *world, uint32_t node,
                    const struct sim_event *event)
{
    const struct node_history *state = &c->nodes[node];
    bool inherited = result_of(c, event->coordinator, node)->overdue_at > state->restarted_at;
    if (!state->restarting || state->stack_stopped_at > state->restarted_at ||
        !(cau_guid_equal(state->restarted_by, event->owner) || inherited)) {
        return false;
    }
    cau_msec limit = policy_of(c, event->coordinator)->reboot_timeout_ms;
    /* A successor that finds the restart under way begins the wait anew [SPEC 4.7]. */
    sim_nsec started_at = c->coordinators[event->coordinator].started_at;
    bool anew = !inherited && started_at > state->restarted_at;
    sim_nsec since = anew ? c->held_at : state->restarted_at;
    struct sim_node_truth actual;
    sim_world_node(world, node, &actual);
    return since != SIM_NEVER && limit < (event->sent_at - since - c->in_flight) / 1000000 &&
           !(actual.running && actual.startup_done);
}

/* Down, or back so lately that the coordinator cannot know: it is out, and in nobody's way. A
 * restart has its time. A node whose stack is stopped looks dead while it cannot be reached. */
static bool is_dead(const struct sim_checker *c, const struct sim_world *world, uint32_t node,
                    const struct sim_event *event)
{
    const struct node_history *state = &c->nodes[node];
    sim_nsec at = event->at;
    struct sim_node_truth actual;
    sim_world_node(world, node, &actual);
    bool cut_off = !sim_has_way(world, event->coordinator, node) ||
                   (c->last_cut_change >= state->stack_stopped_at &&
                    at < c->last_cut_change + NEXT_VIEW + checker_slack(c));
    if ((state->stack_stopped && c->last_fault < state->stack_stopped_at && !cut_off) ||
        (state->restarting && at + c->in_flight - state->restarted_at <= c->reboot_timeout &&
         (state->up_at < state->restarted_at || c->last_fault < state->up_at))) {
        return false;
    }
    sim_nsec back_at = state->up_at > c->last_heal ? state->up_at : c->last_heal;
    return !actual.quorate || /* cut off, it may well be running */
           at < back_at + c->scenario->join + checker_slack(c);
}

static void check_lost(struct sim_checker *c, const struct sim_world *world,
                       const struct sim_event *event)
{
    uint32_t lost = 0;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        lost += is_lost(c, world, n, event);
    }
    if (lost > 0 &&
        violates(c, RULE_S12, lost > policy_of(c, event->coordinator)->max_lost_nodes)) {
        checker_violation(c, event->at,
                          "S12: %s is started although %u nodes are not back from a restart",
                          node_name(c, event->node), lost);
    }
}

void check_suspend(struct sim_checker *c, const struct sim_world *world,
                   const struct sim_event *event)
{
    const struct scenario *s = c->scenario;
    struct coordinator_state *state = &c->coordinators[event->coordinator];
    uint32_t out = 0, alive = 0;
    for (uint32_t n = 0; n < s->node_count; n++) {
        if (n == event->node || !checker_is_out(c, n, event->owner)) {
            continue;
        }
        bool dead = is_dead(c, world, n, event);
        uint32_t groups = s->nodes[event->node].conflict_groups;
        out++;
        alive += !dead;
        if (groups != 0 && violates(c, RULE_S3, (s->nodes[n].conflict_groups & groups) != 0)) {
            checker_violation(c, event->at, "S3: %s and %s are out of service at the same time",
                              node_name(c, n), node_name(c, event->node));
        }
    }
    uint32_t slots = policy_of(c, event->coordinator)->max_parallel_nodes;
    enum sim_exemption exemption = exempt_if(out >= slots && alive < slots, EXEMPT_DEAD_NODE);
    if (!c->is_rival && violates_unless(c, RULE_S1, out >= slots, exemption)) {
        checker_violation(c, event->at, "S1: %u nodes are out of service at the same time",
                          alive + 1);
    }
    uint32_t may_fail = policy_of(c, event->coordinator)->max_failed_nodes;
    bool too_many = state->failed_count > may_fail;
    exemption = exempt_if(too_many && failed_before(c, event) <= may_fail, EXEMPT_DELAYED_SUSPEND);
    if (!c->is_rival && state->failed_count > 0 &&
        violates_unless(c, RULE_S9, too_many, exemption)) {
        checker_violation(c, event->at, "S9: %s is started after %u nodes have failed",
                          node_name(c, event->node), state->failed_count);
    }
    if (!c->is_rival) {
        check_lost(c, world, event);
    }
    c->nodes[event->node].suspended_by = event->owner;
    c->nodes[event->node].suspended_in = state->run;
    c->nodes[event->node].has_result = false;
    c->nodes[event->node].suspended = true;
    /* A rollback may drain a broken node without a vote to spare [SPEC 10.6]. */
    if (out > 0 || !policy_of(c, event->coordinator)->rollback ||
        !cau_mark_names_cause(actual_node(world, event->node).mark)) {
        check_quorum(c, world, event, event->owner, "suspend");
    }
}

/* A node that was worked on ends its turn, so the repair that the others wait for may be new. */
void checker_restart_storage_waits(struct sim_checker *c, uint32_t leaving)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        if (n != leaving) {
            result_of(c, c->run.holder, n)->storage.in_all = 0;
        }
    }
}

/* Suspends that storage refuses are repeated for one time in all; an attempt may end in a pause. */
void check_storage_wait(struct sim_checker *c, uint32_t coordinator,
                        const struct cau_record *record)
{
    const cau_msec pause = 30000, slack = (2 + record->attempt) * pause + c->in_flight / 1000000;
    struct storage_wait *wait = &result_of(c, coordinator, record->node)->storage;
    if (record->transient && cau_why_is_late_return(record->why)) {
        result_of(c, coordinator, record->node)->overdue_at = c->now;
    }
    if (record->transient || record->why == CAU_WHY_WARN_AFTER || cau_final(record->state)) {
        return;
    }
    bool waited = wait->since != CAU_NEVER;
    if (waited) {
        /* After the pause it may have been a fault that kept the coordinator from asking again. */
        cau_msec length = record->at - wait->since;
        bool stable = checker_stable_since(c) < c->now - length * 1000000 - checker_slack(c);
        wait->in_all += stable ? length : cau_msec_min(length, pause);
    }
    bool waits = record->state == CAU_NODE_SUSPENDING && record->why == CAU_WHY_STORAGE_DEGRADED;
    wait->since = waits ? record->at : CAU_NEVER;
    if (!c->is_rival && waited &&
        violates(c, RULE_S13,
                 wait->in_all - slack > policy_of(c, coordinator)->suspend_timeout_ms)) {
        checker_violation(c, c->now, "S13: storage held up suspends of %s for %lld s",
                          node_name(c, record->node), (long long)(wait->in_all / 1000));
    }
}

/* S10: without an error, a further restart needs an installation, also under a successor. */
void check_restart_again(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *event)
{
    const struct node_history *state = &c->nodes[event->node];
    struct sim_node_truth actual;
    sim_world_node(world, event->node, &actual);
    if (state->restarted_at > c->run.began_at && state->up_at > state->restarted_at &&
        violates(c, RULE_S10,
                 state->installed_at < state->restarted_at && !actual.restart_needed &&
                     !c->turns[event->node].had_error)) {
        checker_violation(c, event->at, "S10: %s is restarted again although nothing has failed",
                          node_name(c, event->node));
    }
}
