/* Rules about maintenance windows, begin_until and "not now": S20 to S22, and S110. */
#include "core/cli/calendar.h"
#include "sim/checker/state.h"

/* "Just before its turn no longer fits" [SPEC 2.13] */
#define LAST_TRY_MS 5000

/* Was more than `length` of a window left at that time? */
static bool fits_window(const struct sim_checker *c, uint32_t coordinator, cau_msec at,
                        cau_msec length)
{
    const struct window_state *state = &c->coordinators[coordinator].windows;
    for (uint32_t i = 0; i < state->count && state->list[i].opens <= at; i++) {
        if (at + length < state->list[i].closes) {
            return true;
        }
    }
    return state->count == 0;
}

/* What the plan gives the node's turn. The scenario keeps only the estimates for its last
 * coordinator; for one with other options this is 0. */
static cau_msec turn_length(const struct sim_checker *c, uint32_t coordinator, uint32_t node)
{
    const struct scenario *s = c->scenario;
    const struct scenario_coordinator *own = &s->coordinators[coordinator];
    const struct cau_options *options =
        &(own->automatic ? &s->coordinators[own->undoes] : own)->options;
    uint32_t estimated = s->coordinator_count - 1;
    while (s->coordinators[estimated].automatic) {
        estimated--;
    }
    const struct cau_options *last = &s->coordinators[estimated].options;
    if (!cau_options_need_estimate(options)) {
        return options->turn_ms;
    }
    for (size_t i = 0; options != last && i < cau_option_count; i++) {
        if (!cau_option_equal(options, last, &cau_option_table[i])) {
            return 0;
        }
    }
    return s->nodes[node].turn_ms;
}

void check_start_time(struct sim_checker *c, const struct sim_event *event, cau_msec sent)
{
    const struct turn_state *turn = &c->turns[event->node];
    const char *name = node_name(c, event->node);
    uint32_t who = event->coordinator;
    bool has_windows = c->coordinators[who].windows.count > 0;
    if (has_windows && turn->began != CAU_NEVER &&
        violates(c, RULE_S21,
                 !fits_window(c, who, turn->began, turn_length(c, who, event->node)))) {
        checker_violation(c, event->at, "S21: the turn of %s began without room in a window", name);
    }
    bool may_repeat = turn->in_doubt || checker_stable_since(c) > turn->seen_at;
    cau_msec first = may_repeat ? cau_msec_min(sent, turn->tried) : sent;
    if (has_windows && violates_unless(c, RULE_S21, !fits_window(c, who, sent, 0),
                                       exempt_if(first < sent && fits_window(c, who, first, 0),
                                                 EXEMPT_REPEATED_ORDER))) {
        checker_violation(c, event->at, "S21: work on %s begins outside the windows", name);
    }
    cau_msec until =
        cau_msec_add(c->run.began, limit_left(c, who, policy_of(c, who)->begin_until_ms));
    if (until != CAU_NEVER &&
        violates_unless(c, RULE_S22, sent >= until,
                        exempt_if(first < sent && first < until, EXEMPT_REPEATED_ORDER))) {
        checker_violation(c, event->at, "S22: work on %s begins after begin_until", name);
    }
    c->run.last_begin = first;
}

/* `run.began` is when the lock was taken. Only the result has the start, which is earlier. */
void check_last_begin(struct sim_checker *c, const struct cau_record *record)
{
    cau_msec limit = limit_left(c, c->run.holder, policy_of(c, c->run.holder)->begin_until_ms);
    if (c->run.last_begin >= cau_msec_add(record->run_start, limit)) {
        checker_violation(c, c->now, "S22: work on a node began after begin_until");
    }
}

/* Did its last answer come at not_now_limit, or when its turn was about to fit no longer? */
static bool had_last_try(const struct sim_checker *c, uint32_t node)
{
    const struct turn_state *turn = &c->turns[node];
    const struct cau_options *options = &c->scenario->coordinators[c->run.holder].options;
    cau_msec length = turn_length(c, c->run.holder, node);
    return turn->answered != CAU_NEVER &&
           (turn->answered - turn->first_asked >= options->policy.not_now_limit_ms ||
            (length == 0 && cau_options_need_estimate(options)) ||
            !fits_window(c, c->run.holder, turn->answered, length + LAST_TRY_MS));
}

/* Did the other node finish too late for this one's last try? */
static bool had_no_time_after(const struct sim_checker *c, uint32_t node, uint32_t other)
{
    const struct turn_state *turn = &c->turns[other];
    cau_msec end = c->run.began + (turn->claim.at - c->run.began_at) / MS;
    return !fits_window(c, c->run.holder, end, turn_length(c, c->run.holder, node) + LAST_TRY_MS);
}

/* No node is asked again while another has unfinished packages and waits for its retry
 * [SPEC 10.1]. */
static bool waits_for_unfinished(const struct sim_checker *c, uint32_t node)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        if (n != node && c->turns[n].had_unfinished && !c->turns[n].finished) {
            return true;
        }
    }
    return false;
}

/* The node fails for "not now", or the run rests with it. A rest may be due to another node. */
void check_last_try(struct sim_checker *c, uint32_t node, bool rests)
{
    if (c->turns[node].answered == CAU_NEVER ||
        c->coordinators[c->run.holder].stopped_at != SIM_NEVER) {
        return;
    }
    bool due = had_last_try(c, node);
    bool behind_trial = rests && waits_for_unfinished(c, node);
    for (uint32_t n = 0; rests && !due && n < c->scenario->node_count; n++) {
        due = c->turns[n].state == CAU_NODE_WAITING && had_last_try(c, n);
        behind_trial |= c->turns[n].canary && !c->turns[n].finished && !c->turns[node].canary &&
                        c->run.worked == canary_count(c, &run_options(c)->policy);
        /* A node with unfinished packages goes first like a marked one [SPEC 10.1]. */
        behind_trial |= n != node && (c->nodes[n].was_marked || c->turns[n].had_unfinished) &&
                        (!c->turns[n].finished || had_no_time_after(c, node, n)) &&
                        c->turns[n].answered != CAU_NEVER &&
                        c->turns[n].answered >= c->turns[node].answered;
    }
    if (violates_unless(c, RULE_S20, !due, exempt_if(behind_trial, EXEMPT_BEHIND_TRIAL))) {
        checker_violation(c, c->now, "S20: %s was not asked again while it had time",
                          node_name(c, node));
    }
}

/* The windows as seen from one moment. */
struct calendar {
    uint32_t opened;      /* by the time of the record */
    cau_msec latest_end;  /* of those that have opened */
    cau_msec next_length; /* 0: there is none */
};

static struct calendar calendar_at(const struct window_state *state, cau_msec at)
{
    const struct cau_window *windows = state->list;
    struct calendar ret = {0};
    uint32_t count = state->count;
    while (ret.opened < count && windows[ret.opened].opens <= at) {
        ret.latest_end = windows[ret.opened++].closes;
    }
    if (ret.opened < count) {
        ret.next_length = windows[ret.opened].closes - windows[ret.opened].opens;
    }
    return ret;
}

static bool was_worked_on(const struct cau_record *result)
{
    return result->suspended_at != CAU_NEVER || result->restarts + result->succeeded > 0;
}

/* Judged only where the next window is known to fit: the turn has a fixed time, the node is no
 * canary, and it is in service. */
static bool failed_too_early(const struct window_state *state, const struct cau_options *options,
                             uint32_t canaries, const struct cau_record *record, bool is_back)
{
    const struct cau_policy *policy = &options->policy;
    if (cau_options_need_estimate(options) || record->left_suspended ||
        policy->begin_until_ms != CAU_NEVER || policy->stop_after_ms != CAU_NEVER ||
        ((was_worked_on(record) || is_back) && state->worked_on < canaries)) {
        return false;
    }
    struct calendar calendar = calendar_at(state, record->at);
    return calendar.opened <= policy->not_now_windows && options->turn_ms < calendar.next_length;
}

static void check_lost_windows(struct sim_checker *c, struct window_state *state,
                               const struct cau_options *options, const struct cau_record *record)
{
    if (checker_is_postponement(record->why)) {
        bool is_in_turn = record->why == CAU_WHY_INHIBITED && record->state > CAU_NODE_PRE_SCRIPT;
        state->held_at = is_in_turn ? 0 : record->at;
        state->held_node = record->node;
        return;
    }
    /* If others use up the window before the node is asked again, none is lost [SPEC 2.13]. */
    if (record->node != state->held_node && record->state == CAU_NODE_SUSPENDING) {
        state->held_at = 0;
    }
    if (state->held_at == 0 || record->node != state->held_node) {
        return;
    }
    state->held_at = 0;
    if (record->why != CAU_WHY_WINDOW_CLOSED) {
        return;
    }
    if (waits_for_unfinished(c, record->node)) {
        return;
    }
    cau_msec end = calendar_at(state, record->at).latest_end;
    state->lost += end != state->lost_end;
    state->lost_end = end;
    if (violates(c, RULE_S20, state->lost > options->policy.not_now_windows)) {
        checker_violation(c, c->now, "S20: the run waits for more windows than not_now_windows");
    }
}

void check_deferrals(struct sim_checker *c, uint32_t coordinator, const struct cau_record *record)
{
    const struct scenario *scenario = c->scenario;
    struct window_state *state = &c->coordinators[coordinator].windows;
    const struct cau_options *options = &scenario->coordinators[coordinator].options;
    if (options->window_count == 0) {
        return;
    }
    if (state->count == 0) {
        state->count = cau_calendar_windows(options->windows, options->window_count,
                                            scenario->start_ms, state->list, CAU_WINDOWS_MAX);
        const struct coordinator_state *own = &c->coordinators[coordinator];
        while (own->update_began != 0 && state->count > 1 && /* no later one for a rollback */
               state->list[state->count - 1].opens > own->update_began + own->spent) {
            state->count--;
        }
    }
    if (record->type == CAU_REC_NODE_STATUS && !record->transient) {
        check_lost_windows(c, state, options, record);
    }
    if (record->type != CAU_REC_NODE_RESULT) {
        return;
    }
    if (record->status == CAU_STATUS_SUCCEEDED) {
        state->lost = 0;
        state->lost_end = 0;
        state->worked_on += was_worked_on(record);
    }
    /* A node that was never asked can only have got the run's reason. */
    bool timed_out = record->status != CAU_STATUS_CANCELED &&
                     c->turns[record->node].answered != CAU_NEVER &&
                     (record->why == CAU_WHY_GATE_TIMEOUT || record->why == CAU_WHY_NOT_NOW);
    if (timed_out && !c->nodes[record->node].was_marked &&
        violates(c, RULE_S20,
                 failed_too_early(state, options, canary_count(c, &options->policy), record,
                                  c->turns[record->node].state == CAU_NODE_POST_GATE))) {
        checker_violation(
            c, c->now,
            "S20: a node failed for \"not now\" although it could wait for the next window");
    }
}

/* ---- Inhibitors [SPEC 2.16] ---- */

void checker_on_inhibitor(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *event)
{
    struct node_history *history = &c->nodes[event->node];
    (void)world;
    c->any_inhibitor = history->was_inhibited = true;
    if (event->kind == SIM_UNINHIBITED) {
        history->inhibitors--;
    } else if (history->inhibitors++ == 0) {
        history->inhibited_at = event->at;
    }
}

/* The view before a restart is fresh, so it lacks only an inhibitor that is newer than a message.
 */
void check_restart_not_inhibited(struct sim_checker *c, const struct sim_operation *op)
{
    const struct node_history *history = &c->nodes[op->node];
    if (violates(c, RULE_S110,
                 history->inhibitors > 0 && op->at > history->inhibited_at + c->in_flight)) {
        checker_violation(c, op->at, "S110: %s is restarted although a program inhibits that",
                          node_name(c, op->node));
    }
}

void check_failed_for_inhibitor(struct sim_checker *c, uint32_t node)
{
    if (violates(c, RULE_S110, !c->nodes[node].was_inhibited)) {
        checker_violation(c, c->now, "S110: %s fails for an inhibitor that it never had",
                          node_name(c, node));
    }
}
