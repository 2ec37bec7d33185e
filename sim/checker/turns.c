/* Tracks the turns of the run that has the lock, across all its coordinators, and calls the rules
 * that each step concerns. */
#include "sim/checker/state.h"

#define SILENT_MS 60000

/* So long without a reason, a suspend has gone unanswered. */
static void note_silence(struct turn_state *turn, sim_nsec now)
{
    turn->in_doubt |= turn->state == CAU_NODE_SUSPENDING && turn->why == CAU_WHY_NONE &&
                      now - turn->status_at >= SILENT_MS * MS;
}

static void on_work(struct sim_checker *c, const struct sim_world *world,
                    const struct sim_event *event)
{
    struct turn_state *turn = &c->turns[event->node];
    cau_msec sent = sim_world_clock(world, event->coordinator, event->sent_at);
    if (c->run.worked == 0 && run_options(c)->policy.os_rolling_upgrade &&
        !run_options(c)->policy.rollback) {
        checker_compare_targets(c, world);
    }
    check_work_allowed(c, world, event, sent);
    if (!turn->touched && !c->nodes[event->node].suspended) {
        note_silence(turn, event->sent_at);
        check_start_time(c, event, sent);
        check_gates_before(c, world, event);
    }
    if (!turn->worked) {
        struct sim_node_truth actual;
        sim_world_node(world, event->node, &actual);
        turn->unheard |= actual.restart_needed;
        check_none_skipped(c, event->sent_at, event->at);
        check_canaries(c, world, event);
        c->run.worked++;
    }
    if (event->code == CAU_ACT_RESTART) {
        check_restart_again(c, world, event);
    }
    turn->touched = turn->worked = true;
    turn->return_unsaved = false;
    turn->worked_at = event->at;
}

void checker_turns_event(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *event)
{
    check_read_only(c, event);
    if (event->node == CAU_NO_NODE ||
        !cau_guid_equal(c->coordinators[event->coordinator].run, c->run.id)) {
        return;
    }
    if (event->code == CAU_ACT_SUSPEND || event->code == CAU_ACT_INSTALL ||
        event->code == CAU_ACT_RESTART) {
        on_work(c, world, event);
    } else if (event->code == CAU_ACT_RESUME) {
        c->turns[event->node].resumed_at = event->at;
    } else if (event->code == CAU_ACT_POST_SCRIPT) {
        c->turns[event->node].post_script_at = event->at;
    } else if (event->code == CAU_ACT_GATE && event->coordinator == c->run.holder) {
        checker_evaluate_gates(c, world, event->node);
    }
}

bool checker_is_postponement(uint8_t why)
{
    return why == CAU_WHY_NOT_NOW || why == CAU_WHY_GATE_CLOSED || why == CAU_WHY_INHIBITED;
}

static bool is_not_now(uint8_t why)
{
    return checker_is_postponement(why) || why == CAU_WHY_GATE_TIMEOUT;
}

static bool is_question(uint8_t state)
{
    return state == CAU_NODE_PRE_GATE || state == CAU_NODE_PRE_SCRIPT ||
           state == CAU_NODE_POST_GATE;
}

/* Follows the questions to gates and pre script by each record of the node. */
static void note_questions(struct sim_checker *c, const struct cau_record *record)
{
    struct turn_state *turn = &c->turns[record->node];
    bool result = record->type == CAU_REC_NODE_RESULT;
    if (result && record->why == CAU_WHY_INHIBITED) {
        check_failed_for_inhibitor(c, record->node);
    }
    /* Before the drain, each record of an inhibitor is a question with its answer. */
    bool inhibited = record->why == CAU_WHY_INHIBITED && turn->state <= CAU_NODE_PRE_SCRIPT &&
                     (result || record->state <= CAU_NODE_PRE_SCRIPT);
    bool not_now = is_not_now(record->why) && (record->why != CAU_WHY_INHIBITED || inhibited);
    if (is_question(turn->state) || inhibited) {
        turn->answered = record->at;
    } else if (record->why == CAU_WHY_INHIBITED && !result) {
        turn->answered = CAU_NEVER; /* inside its turn it waits, and is not asked */
    }
    if (!result && (is_question(record->state) || inhibited)) {
        turn->first_asked = cau_msec_min(turn->first_asked, record->at);
    }
    if (result ? not_now && record->status != CAU_STATUS_CANCELED
               : record->why == CAU_WHY_WINDOW_CLOSED && is_not_now(turn->why)) {
        check_last_try(c, record->node, !result);
    }
    turn->why = record->transient || record->why == CAU_WHY_WARN_AFTER ? turn->why : record->why;
}

bool checker_is_held_by_guard(uint8_t why)
{
    switch (why) {
    case CAU_WHY_PARALLEL_LIMIT:
    case CAU_WHY_CONFLICT:
    case CAU_WHY_PAUSED:
    case CAU_WHY_STOPPING:
    case CAU_WHY_LOCK_NOT_HELD:
    case CAU_WHY_NO_VIEW:
    case CAU_WHY_UNSETTLED:
    case CAU_WHY_NOT_QUORATE:
    case CAU_WHY_QUORUM_WOULD_BE_LOST:
    case CAU_WHY_NOT_IDLE:
    case CAU_WHY_CLUSTER_MAINTENANCE:
    case CAU_WHY_NODE_MAINTENANCE:
    case CAU_WHY_NODE_UNREACHABLE:
    case CAU_WHY_NODE_NOT_MEMBER:
    case CAU_WHY_NODE_UNCLEAN:
    case CAU_WHY_NODE_STARTING:
    case CAU_WHY_NODE_BUSY:
    case CAU_WHY_OTHER_NODE_UNCLEAN:
    case CAU_WHY_SERVICE_RECOVERING:
        return true;
    default:
        return false;
    }
}

/* An order is sent only while the guard does not hold the node up. */
static void note_try(struct turn_state *turn, const struct cau_record *record)
{
    if (!checker_is_held_by_guard(record->why)) {
        turn->tried = cau_msec_min(turn->tried, record->at);
    } else if (turn->tried == record->at) {
        turn->tried = CAU_NEVER;
    }
}

static void on_finished(struct sim_checker *c, const struct cau_record *record)
{
    struct turn_state *turn = &c->turns[record->node];
    if (!turn->finished && record->why != CAU_WHY_LOCK_LOST) {
        turn->finished = true;
        turn->finished_at = c->now;
        turn->waited = c->now - turn->since;
        check_node_finished(c, record);
    }
}

/* A crash did the restart that the node owed: in standby before the order arrived, or before its
 * drain took effect. A marked node passes PostGate in any case. */
static bool was_restarted_by_a_fault(const struct sim_checker *c, const struct cau_record *record)
{
    const struct turn_state *turn = &c->turns[record->node];
    if (record->state == CAU_NODE_VERIFYING) {
        return turn->state == CAU_NODE_RESTARTING;
    }
    return record->state == CAU_NODE_POST_GATE &&
           (!c->nodes[record->node].was_marked || record->why == CAU_WHY_CANARY) &&
           turn->suspending_at > 0 &&
           c->nodes[record->node].lost_at > turn->suspending_at - checker_slack(c);
}

/* Follows the node's attempts. The scan and download that follow each locking are no turn. */
static void on_state_change(struct sim_checker *c, const struct cau_record *record)
{
    struct turn_state *turn = &c->turns[record->node];
    struct attempt_state *attempt = &turn->attempt;
    if (record->state >= CAU_NODE_EXCLUDED) {
        on_finished(c, record);
        return;
    }
    if (c->run.skipped_node == record->node) {
        c->run.skipped = NULL; /* its result was not saved, and a successor finishes it */
    }
    turn->finished = false;
    turn->plugins.sent_at = 0;
    turn->plugins.pending = 0;
    if (record->state == CAU_NODE_WAITING) {
        if (turn->touched && (attempt->retryable_error || attempt->other_error)) {
            turn->failback_before_retry =
                attempt->failback == FAILBACK_NOT_DUE ? FAILBACK_WITHHELD : attempt->failback;
        }
        turn->prepared |= !turn->had_turn && !turn->had_error && turn->state != CAU_NODE_STATES;
        *attempt = (struct attempt_state){.storage_wait_at = attempt->storage_wait_at};
    } else if (!attempt->in_turn &&
               (turn->state == CAU_NODE_WAITING || record->state > CAU_NODE_STAGING)) {
        check_turn_begins(c, record);
        if (turn->failback_before_retry != FAILBACK_NOT_DUE && record->state < CAU_NODE_RESUMING) {
            check_failback_before_retry(c, record->node);
        }
        attempt->in_turn = turn->had_turn = true;
    }
    if (record->state == CAU_NODE_SCANNING) {
        turn->plugins.failed = 0;
    } else if (!turn->worked && was_restarted_by_a_fault(c, record)) {
        turn->canary = c->run.worked++ < canary_count(c, &run_options(c)->policy);
        turn->worked = true;
        turn->worked_at =
            record->state == CAU_NODE_VERIFYING ? turn->since : c->nodes[record->node].lost_at;
    } else if (record->state == CAU_NODE_WAITING_FOR_STORAGE && attempt->storage_wait_at == 0) {
        attempt->storage_wait_at = c->now;
    } else if (record->state == CAU_NODE_RESUMING && c->nodes[record->node].suspended) {
        attempt->storage_wait_at = 0; /* the wait adds up over attempts until a drain [SPEC 1.3] */
    } else if (record->state == CAU_NODE_SUSPENDING && turn->suspending_at == 0) {
        turn->suspending_at = c->now;
    }
}

/* Is a node waiting for a changed node, or is a changed node itself worse than on its return? */
static bool reports_doubt(const struct cau_record *record)
{
    bool waits = record->state == CAU_NODE_WAITING; /* for its next attempt */
    return record->why == CAU_WHY_NODE_IN_DOUBT || record->why == CAU_WHY_OBSERVING ||
           (waits && cau_reason_has(record->why, CAU_REASON_UNRECOVERED)) ||
           (cau_state_part(record->state) >= CAU_PART_AFTER &&
            (record->why == CAU_WHY_SERVICE_RECOVERING ||
             cau_reason_has(record->why, CAU_REASON_UNRECOVERED) ||
             cau_reason_has(record->why, CAU_REASON_NODE_FAULT)));
}

static void on_status(struct sim_checker *c, const struct cau_record *record)
{
    struct turn_state *turn = &c->turns[record->node];
    bool left_waiting = turn->state == CAU_NODE_WAITING;
    turn->unheard |= record->transient && record->why == CAU_WHY_INSTALL_FAILED;
    /* A successor has found an installation in the progress, or in a journal [SPEC 5.8]. */
    turn->unheard |= turn->state == CAU_NODE_STATES && record->state == CAU_NODE_RESCANNING;
    turn->had_error |= record->transient;
    turn->attempt.lacked_votes |=
        record->why == CAU_WHY_QUORUM_WOULD_BE_LOST && record->state > CAU_NODE_SUSPENDING;
    note_silence(turn, c->now);
    bool new_reason = record->why != turn->why && record->why != CAU_WHY_WARN_AFTER;
    if (record->state != turn->state || new_reason) {
        turn->status_at = c->now;
    }
    check_daemon_record(c, record);
    if (record->transient) {
        check_error(c, record);
        check_timeout_error(c, record);
    } else if (record->why == CAU_WHY_WARN_AFTER) {
        check_warning(c);
    } else if (record->why == CAU_WHY_SITE_ORDER) {
        check_site_wait(c, record);
    } else if (record->why != CAU_WHY_NONE) {
        turn->held_up |= record->why != CAU_WHY_FEATURE_SET;
    }
    note_questions(c, record);
    if (record->state >= CAU_NODE_SUSPENDING && record->state <= CAU_NODE_RESTARTING &&
        !record->transient) {
        note_try(turn, record);
    }
    bool is_notice =
        record->why == CAU_WHY_WARN_AFTER ||
        (cau_final(record->state) && (record->why == CAU_WHY_FEATURE_SET || turn->finished));
    if (reports_doubt(record)) {
        c->run.doubt_at = c->now;
    }
    if (record->state == CAU_NODE_POST_GATE &&
        (reports_doubt(record) || record->why == CAU_WHY_CLUSTER_MAINTENANCE ||
         record->why == CAU_WHY_NODE_MAINTENANCE)) {
        turn->attempt.gate_answered_at =
            0; /* the gates are not asked meanwhile [SPEC 11.1, 11.3] */
    }
    if (record->state == turn->state || record->transient || is_notice) {
        turn->in_doubt |= record->transient && (record->why == CAU_WHY_SUSPEND_FAILED ||
                                                record->why == CAU_WHY_STANDBY_ENDED);
        return;
    }
    on_state_change(c, record);
    checker_leave_state(c, record->node, record->state);
    if (record->state == CAU_NODE_WAITING) {
        turn->put_back_at = turn->touched ? c->now : turn->put_back_at;
        turn->touched = turn->in_doubt = false;
        turn->tried = CAU_NEVER;
    } else if (left_waiting) {
        turn->began = record->at;
    }
    turn->in_doubt |=
        record->state == CAU_NODE_RESCANNING; /* the installation may have been lost */
    if (left_waiting || record->state == CAU_NODE_SCANNING ||
        record->state == CAU_NODE_RESCANNING) {
        turn->seen_at = c->now;
    }
}

/* Does a result with this reason show that the run is stopping? */
static bool is_stop(uint8_t why)
{
    switch (why) {
    case CAU_WHY_STOP_REQUESTED:
    case CAU_WHY_STOP_AFTER:
    case CAU_WHY_MAX_FAILED_NODES_EXCEEDED:
    case CAU_WHY_MAX_LOST_NODES_EXCEEDED:
    case CAU_WHY_KERNEL_FAILED:
    case CAU_WHY_GATE_STOPPED:
    case CAU_WHY_CANARY_FAILED:
    case CAU_WHY_DRAIN_LOST_SERVICE:
    case CAU_WHY_MIGRATION_FAILED:
    case CAU_WHY_DRAIN_FENCED:
    case CAU_WHY_DRAIN_UNCLEAN:
        return true;
    default:
        return cau_reason_has(why, CAU_REASON_UNRECOVERED);
    }
}

/* It is back in service, and nothing was installed or restarted in this run. */
static bool was_only_drained(const struct sim_checker *c, uint32_t node)
{
    const struct node_history *state = &c->nodes[node];
    return !state->suspended && state->installed_at < c->run.began_at &&
           state->restarted_at <= c->run.began_at &&
           c->turns[node].resumed_at > c->turns[node].worked_at;
}

void checker_turns_begin(struct sim_checker *c, uint32_t coordinator,
                         const struct cau_record *record)
{
    bool is_new = !cau_guid_equal(record->run, c->run.id);
    if (is_new) {
        c->run = (struct run_state){.id = record->run, .began = record->at, .began_at = c->now};
        c->run.began += checker_unknown_lead(c, coordinator);
        c->claim_count = 0;
    }
    sim_nsec written_at = c->coordinators[c->run.holder].written_at;
    if (coordinator != c->run.holder) { /* what was not saved is lost with the predecessor */
        sim_nsec saved = c->splits > 0 ? 0 : written_at - c->in_flight;
        c->run.paused_at = c->run.paused_at < saved ? c->run.paused_at : 0;
        c->run.warned_at = c->run.warned_at < saved ? c->run.warned_at : 0;
        c->run.unretried = 0;
    }
    c->run.holder = coordinator;
    c->run.lockings++;
    c->run.awake_before += c->run.reported_at - c->run.locked_at;
    c->run.locked_at = c->run.reported_at = c->now;
    const struct cau_options *options = run_options(c);
    c->run.busy = 0;
    c->run.releasing = c->run.needs_rest = c->run.rests = false;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        struct turn_state *turn = &c->turns[n];
        if (is_new) {
            *turn = (struct turn_state){
                .tried = CAU_NEVER, .resumed_at = LONG_AGO, .post_script_at = LONG_AGO};
        }
        if (turn->worked && turn->worked_at > written_at && was_only_drained(c, n)) {
            turn->worked = turn->canary = false; /* nothing shows it to a successor */
            c->run.worked--;
        }
        turn->return_unsaved |= turn->resumed_at > written_at && was_only_drained(c, n);
        if (turn->put_back_at >= written_at - c->in_flight) {
            turn->failback_before_retry = FAILBACK_NOT_DUE; /* the same attempt may continue */
        }
        turn->state = CAU_NODE_STATES; /* not known until this coordinator reports it */
        turn->began = turn->first_asked = turn->answered = CAU_NEVER;
        turn->why = CAU_WHY_NONE;
        turn->attempt = (struct attempt_state){0};
        turn->plugins = (struct plugin_state){0};
        turn->rank = 0;
        turn->site_rank = checker_position(options->site_order, options->site_order_count,
                                           c->scenario->sites[c->scenario->nodes[n].site].name);
        turn->in_doubt |= turn->tried != CAU_NEVER;
        turn->unheard |= turn->worked || turn->in_doubt;
        turn->touched |= turn->worked && turn->put_back_at >= written_at - c->in_flight;
        turn->seen_at = turn->since = c->now;
    }
}

void checker_turns_record(struct sim_checker *c, const struct cau_record *record)
{
    struct coordinator_state *state = &c->coordinators[c->run.holder];
    c->run.reported_at = c->now;
    if (record->conditions != 0) {
        return; /* the closing account is no step of a turn */
    }
    if (record->type == CAU_REC_NODE_STATUS && record->node != CAU_NO_NODE) {
        c->run.auto_canaries = record->canary_count;
        on_status(c, record);
        if (record->transient && record->state == CAU_NODE_POST_GATE &&
            record->why == CAU_WHY_GATE_TIMEOUT) {
            state->stopped_at = MIN(state->stopped_at, c->now + MS);
        }
        c->run.rests = record->why == CAU_WHY_WINDOW_CLOSED && c->run.busy == 0;
        c->run.needs_rest |=
            record->why == CAU_WHY_WINDOW_CLOSED || record->why == CAU_WHY_HAND_OVER;
    } else if (record->type == CAU_REC_NODE_RESULT) {
        note_questions(c, record);
        bool at_gates = c->turns[record->node].state == CAU_NODE_POST_GATE;
        bool stops = is_stop(record->why) || (at_gates && record->why == CAU_WHY_GATE_TIMEOUT);
        on_finished(c, record);
        checker_leave_state(c, record->node, CAU_NODE_STATES);
        if (stops && state->stopped_at == SIM_NEVER) {
            state->stopped_at = c->now + MS;
        }
    } else if (record->type == CAU_REC_CLUSTER_RESULT) {
        check_last_begin(c, record);
    }
    c->run.releasing = c->run.needs_rest && c->run.busy == 0;
}
