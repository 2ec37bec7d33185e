/* The invariants about when a node may be worked on: S6, S10, S20 to S26 and L5. They follow the
 * run that has the lock, across all its coordinators. */
#include "core/driver/words.h"
#include "sim/run/checker_books.h"

#include <string.h>

#define MS          INT64_C(1000000)
/* A node that is gone is given two minutes, and a few more messages follow. */
#define GRACE_MS    150000
#define SILENT_MS   60000
/* "Just before its turn no longer fits" [SPEC 2.13] */
#define LAST_TRY_MS 5000

/* ---- S21 and S22: windows and begin_until ---- */

/* Was more than `length` of a window left at that time? */
static bool fits_window(const struct sim_checker *c, uint32_t coordinator, cau_msec at,
                        cau_msec length)
{
    const struct window_book *book = &c->coordinators[coordinator].windows;
    for (uint32_t i = 0; i < book->count && book->list[i].opens <= at; i++) {
        if (at + length < book->list[i].closes) {
            return true;
        }
    }
    return book->count == 0;
}

/* What the plan gives the node's turn. The scenario keeps only the estimates for its last
 * coordinator; for one with other options this is 0. */
static cau_msec turn_length(const struct sim_checker *c, uint32_t coordinator, uint32_t node)
{
    const struct scenario *s = c->scenario;
    const struct cau_options *options = &s->coordinators[coordinator].options;
    const struct cau_options *last = &s->coordinators[s->coordinator_count - 1].options;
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

static void check_time(struct sim_checker *c, const struct sim_event *what, cau_msec sent)
{
    const struct turn_book *turn = &c->turns[what->node];
    const char *name = node_name(c, what->node);
    if (turn->began != CAU_NEVER && !fits_window(c, what->coordinator, turn->began,
                                                 turn_length(c, what->coordinator, what->node))) {
        checker_violation(c, what->at, "S21: the turn of %s began without room in a window", name);
    }
    if (turn->in_doubt || checker_calm_since(c) > turn->seen_at) {
        sent = cau_msec_min(sent, turn->tried); /* it may repeat an order that went unanswered */
    }
    if (!fits_window(c, what->coordinator, sent, 0)) {
        checker_violation(c, what->at, "S21: work on %s begins outside the windows", name);
    }
    if (sent >= cau_msec_add(c->run.began, policy_of(c, what->coordinator)->begin_until_ms)) {
        checker_violation(c, what->at, "S22: work on %s begins after begin_until", name);
    }
    c->run.last_begin = sent;
}

/* `run.began` is when the lock was taken. Only the result has the start, which is earlier. */
static void check_last_begin(struct sim_checker *c, const struct cau_record *record)
{
    if (c->run.last_begin >=
        cau_msec_add(record->run_start, policy_of(c, c->run.holder)->begin_until_ms)) {
        checker_violation(c, c->now, "S22: work on a node began after begin_until");
    }
}

/* ---- S20: "not now" ---- */

/* Did its last answer come at not_now_limit, or when its turn was about to fit no longer? */
static bool had_last_try(const struct sim_checker *c, uint32_t node)
{
    const struct turn_book *turn = &c->turns[node];
    const struct cau_options *options = &c->scenario->coordinators[c->run.holder].options;
    cau_msec length = turn_length(c, c->run.holder, node);
    return turn->answered != CAU_NEVER &&
           (turn->answered - turn->first_asked >= options->policy.not_now_limit_ms ||
            (length == 0 && cau_options_need_estimate(options)) ||
            !fits_window(c, c->run.holder, turn->answered, length + LAST_TRY_MS));
}

/* The node fails for "not now", or the run rests with it. A rest may be due to another node. */
static void check_last_try(struct sim_checker *c, uint32_t node, bool rests)
{
    bool due = had_last_try(c, node) || c->turns[node].answered == CAU_NEVER ||
               c->coordinators[c->run.holder].stopped_at != SIM_NEVER;
    for (uint32_t n = 0; rests && !due && n < c->scenario->node_count; n++) {
        due = c->turns[n].state == CAU_NODE_WAITING && had_last_try(c, n);
    }
    if (!due) {
        checker_violation(c, c->now, "S20: %s was not asked again while it had time",
                          node_name(c, node));
    }
}

/* ---- S23 and S24: gates and scripts ---- */

static bool said_yes(const struct sim_world *world, uint32_t node, enum sim_question question,
                     sim_nsec since)
{
    struct sim_answer answer = sim_world_answer(world, node, question);
    return answer.at > 0 && answer.at >= since && answer.code == CAU_RC_OK;
}

static void check_consent(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *what)
{
    const struct cau_policy *policy = policy_of(c, what->coordinator);
    const struct turn_book *turn = &c->turns[what->node];
    sim_nsec since = turn->worked ? turn->worked_at : c->run.began_at;
    if (policy->gates && !said_yes(world, what->node, SIM_GATE_BEFORE, since)) {
        checker_violation(c, what->at, "S23: work on %s begins although the gates have not opened",
                          node_name(c, what->node));
    }
    if (policy->pre_script && !said_yes(world, what->node, SIM_PRE_SCRIPT, since)) {
        checker_violation(c, what->at,
                          "S23: work on %s begins although its pre script has not agreed",
                          node_name(c, what->node));
    }
}

/* A run that stops judges a node by what was done, so this counts only if the run goes on. */
static void check_none_skipped(struct sim_checker *c, sim_nsec at)
{
    const struct claim *claim = &c->run.skipped_in;
    bool known = claim->coordinator == c->run.holder ||
                 claim->at < c->coordinators[claim->coordinator].written_at - c->under_way;
    if (c->run.skipped != NULL && known) {
        checker_violation(c, at, "S24: the run goes on although %s has succeeded without its %s",
                          node_name(c, c->run.skipped_node), c->run.skipped);
        c->run.skipped = NULL;
    }
}

void checker_turns_succeeded(struct sim_checker *c, const struct sim_world *world, uint32_t node)
{
    const struct turn_book *turn = &c->turns[node];
    const struct cau_policy *policy = policy_of(c, turn->claim.coordinator);
    const char *skipped = NULL;
    if (!turn->worked) {
        return;
    }
    if (policy->gates && !said_yes(world, node, SIM_GATE_AFTER, turn->worked_at)) {
        skipped = "gates";
    } else if (policy->post_script && turn->post_script_at < turn->worked_at) {
        skipped = "post script";
    } else if (turn->resumed_at >= turn->worked_at &&
               (turn->claim.at - turn->resumed_at) / MS + 1 < policy->soak_ms) {
        skipped = "soak";
    }
    if (skipped != NULL) {
        c->run.skipped = skipped;
        c->run.skipped_node = node;
        c->run.skipped_in = turn->claim;
    }
}

/* ---- S25: canaries ---- */

/* A node is about to be worked on for the first time. */
static void check_canaries(struct sim_checker *c, const struct sim_event *what)
{
    const struct cau_policy *policy = policy_of(c, what->coordinator);
    const char *name = node_name(c, what->node);
    sim_nsec back_at = LONG_AGO;
    c->turns[what->node].canary = c->run.worked < policy->canary;
    if (policy->canary == 0 || c->run.worked < policy->canary || c->run.canaries_passed) {
        return;
    }
    c->run.canaries_passed = true;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        const struct turn_book *turn = &c->turns[n];
        /* A result that is made in a journal's replay is not seen here. */
        bool unseen = turn->state == CAU_NODE_STATES && turn->claim.status == CAU_STATUS_NONE;
        if (turn->canary && !turn->succeeded && !unseen) {
            checker_violation(c, what->at,
                              "S25: work on %s begins before the canary %s has succeeded", name,
                              node_name(c, n));
        }
        back_at = turn->canary && turn->worked_at > back_at ? turn->worked_at : back_at;
    }
    if ((what->sent_at - back_at) / MS + 1 < policy->canary_soak_ms) {
        checker_violation(c, what->at, "S25: work on %s begins before canary_soak is over", name);
    }
}

/* ---- S6 and S26: what the run may do at all ---- */

static bool is_named(char *const *names, uint32_t count, const char *name)
{
    for (uint32_t i = 0; i < count; i++) {
        if (strcmp(names[i], name) == 0) {
            return true;
        }
    }
    return false;
}

bool checker_uses_plugin(const struct sim_checker *c, uint32_t coordinator, uint32_t plugin)
{
    const struct cau_options *options = &c->scenario->coordinators[coordinator].options;
    return options->plugin_name_count == 0 ||
           is_named(options->plugin_names, options->plugin_name_count,
                    c->scenario->plugins[plugin].name);
}

bool checker_is_excluded(const struct sim_checker *c, uint32_t coordinator, uint32_t node)
{
    const struct cau_options *options = &c->scenario->coordinators[coordinator].options;
    return c->scenario->nodes[node].updating_suspended ||
           is_named(options->exclude, options->exclude_count, node_name(c, node)) ||
           (options->only_node_count > 0 &&
            !is_named(options->only_nodes, options->only_node_count, node_name(c, node)));
}

static bool installs_live(const struct sim_checker *c, uint32_t coordinator)
{
    const struct cau_policy *policy = policy_of(c, coordinator);
    for (uint32_t i = 0; !policy->drain_only_for_restart && i < c->scenario->plugin_count; i++) {
        if (!c->scenario->plugins[i].live && checker_uses_plugin(c, coordinator, i)) {
            return false;
        }
    }
    return policy->pause == CAU_PAUSE_AUTO;
}

static void check_allowed(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *what, cau_msec sent)
{
    const struct cau_options *options = &c->scenario->coordinators[what->coordinator].options;
    const char *name = node_name(c, what->node);
    if (what->sent_at > c->coordinators[what->coordinator].stopped_at ||
        sent > cau_msec_add(c->run.began, options->policy.stop_after_ms)) {
        checker_violation(c, what->at, "S6: %s on %s after a stop",
                          cau_word(&cau_words_action, what->code), name);
    }
    if (!c->turns[what->node].worked && (options->what_if || options->force_recovery ||
                                         checker_is_excluded(c, what->coordinator, what->node))) {
        checker_violation(c, what->at, "S26: %s is worked on although the options rule it out",
                          name);
    }
    if (what->code == CAU_ACT_INSTALL && !c->nodes[what->node].suspended &&
        !installs_live(c, what->coordinator)) {
        struct sim_node_truth truth;
        sim_world_node(world, what->node, &truth);
        if (truth.standby == CAU_STANDBY_NO) {
            checker_violation(c, what->at, "S26: Install on %s, which is still in service", name);
        }
    }
}

/* S10: without an error, a further restart needs an installation, also under a successor. */
static void check_restart_again(struct sim_checker *c, const struct sim_world *world,
                                const struct sim_event *what)
{
    const struct node_book *book = &c->nodes[what->node];
    struct sim_node_truth truth;
    sim_world_node(world, what->node, &truth);
    if (book->restarted_at > c->run.began_at && book->up_at > book->restarted_at &&
        book->installed_at < book->restarted_at && !truth.restart_needed &&
        !c->turns[what->node].had_error) {
        checker_violation(c, what->at, "S10: %s is restarted again although nothing has failed",
                          node_name(c, what->node));
    }
}

static void on_work(struct sim_checker *c, const struct sim_world *world,
                    const struct sim_event *what)
{
    struct turn_book *turn = &c->turns[what->node];
    cau_msec sent = sim_world_clock(world, what->coordinator, what->sent_at);
    check_allowed(c, world, what, sent);
    if (!turn->touched && !c->nodes[what->node].suspended) {
        check_time(c, what, sent);
        check_consent(c, world, what);
    }
    if (!turn->worked) {
        struct sim_node_truth truth;
        sim_world_node(world, what->node, &truth);
        turn->unheard |= truth.restart_needed;
        check_none_skipped(c, what->at);
        check_canaries(c, what);
        c->run.worked++;
    }
    if (what->code == CAU_ACT_RESTART) {
        check_restart_again(c, world, what);
    }
    turn->touched = turn->worked = true;
    turn->worked_at = what->at;
}

void checker_turns_event(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *what)
{
    if (what->node == CAU_NO_NODE ||
        !cau_guid_equal(c->coordinators[what->coordinator].run, c->run.id)) {
        return;
    }
    if (what->code == CAU_ACT_SUSPEND || what->code == CAU_ACT_INSTALL ||
        what->code == CAU_ACT_RESTART) {
        on_work(c, world, what);
    } else if (what->code == CAU_ACT_RESUME) {
        c->turns[what->node].resumed_at = what->at;
    } else if (what->code == CAU_ACT_POST_SCRIPT) {
        c->turns[what->node].post_script_at = what->at;
    }
}

/* ---- L5: bounded waits ---- */

/* `count` times a length that may be CAU_NEVER. */
static cau_msec times(cau_msec count, cau_msec length)
{
    return length > CAU_NEVER / count ? CAU_NEVER : count * length;
}

/* A suspend waits for the guard, for its effect and for the proof, in each of its tries. */
static cau_msec suspend_limit(const struct cau_policy *p, cau_msec patience)
{
    cau_msec one = cau_msec_add(patience, cau_msec_add(times(2, p->drain_limit_ms), GRACE_MS));
    return cau_msec_add(times(1 + (cau_msec)p->suspend_retries_per_node, one),
                        cau_msec_add(p->suspend_timeout_ms, p->recover_limit_ms));
}

/* How long a node may stay in a state. */
static cau_msec state_limit(const struct sim_checker *c, struct cau_policy policy, uint8_t state)
{
    const struct cau_policy *p = &policy;
    const struct cau_options *options = &c->scenario->coordinators[c->run.holder].options;
    cau_msec plugins =
        options->plugin_name_count > 0 ? options->plugin_name_count : c->scenario->plugin_count;
    cau_msec patience = cau_msec_max(p->quorum_wait_ms, p->reboot_timeout_ms);
    bool may_rest =
        options->window_count > 0 || c->scenario->coordinators[c->run.holder].node != CAU_NO_NODE;
    switch (state) {
    case CAU_NODE_WAITING: /* a rest first waits for the nodes that are still suspended */
        return may_rest ? cau_msec_add(times(2, patience), p->install_limit_ms) : patience;
    case CAU_NODE_SUSPENDING:
        return suspend_limit(p, patience);
    case CAU_NODE_RESUMING: /* an installer, then the resume and the failback, each with 9.4 */
        return cau_msec_add(p->install_limit_ms,
                            times(2, cau_msec_add(p->resume_limit_ms, p->recover_limit_ms)));
    case CAU_NODE_SCANNING:
        return plugins * p->scan_limit_ms;
    case CAU_NODE_RESCANNING:
        return plugins * p->scan_limit_ms + p->install_limit_ms;
    case CAU_NODE_STAGING:
        return plugins * p->stage_limit_ms;
    case CAU_NODE_PRE_GATE:
    case CAU_NODE_PRE_SCRIPT:
    case CAU_NODE_POST_SCRIPT:
        return p->script_limit_ms;
    case CAU_NODE_WAITING_FOR_STORAGE:
        return p->storage_repair_timeout_ms;
    case CAU_NODE_INSTALLING:
        return patience == CAU_NEVER ? CAU_NEVER : plugins * (patience + p->install_limit_ms);
    case CAU_NODE_RESTARTING:
        return cau_msec_add(patience, p->reboot_timeout_ms);
    case CAU_NODE_VERIFYING:
        return p->reboot_timeout_ms;
    case CAU_NODE_SOAKING:
        return p->soak_ms;
    case CAU_NODE_POST_GATE:
        return cau_msec_add(p->canary_soak_ms + 2 * p->script_limit_ms, p->not_now_limit_ms);
    default:
        return CAU_NEVER;
    }
}

static bool is_busy(uint8_t state)
{
    return state > CAU_NODE_WAITING && state < CAU_NODE_EXCLUDED;
}

static bool may_pause(const struct sim_checker *c)
{
    for (uint32_t i = 0; i < c->scenario->request_count; i++) {
        if (c->scenario->requests[i].kind == CAU_REQUEST_PAUSE) {
            return true;
        }
    }
    return policy_of(c, c->run.holder)->step;
}

/* Since when the node's time in its state counts; SIM_NEVER: it does not. */
static sim_nsec counts_since(const struct sim_checker *c, const struct turn_book *turn)
{
    sim_nsec since = MAX(MAX(c->last_accident, c->last_obstacle), c->sees_since);
    since = MAX(MAX(since, turn->since), c->coordinators[c->run.holder].started_at);
    bool for_votes = policy_of(c, c->run.holder)->min_spare_votes > 0 &&
                     (turn->state == CAU_NODE_INSTALLING || turn->state == CAU_NODE_RESTARTING);
    if (turn->state != CAU_NODE_WAITING && turn->state != CAU_NODE_SUSPENDING &&
        turn->state != CAU_NODE_RESUMING && !for_votes) {
        return since;
    }
    /* These wait for other nodes, which have their own limits. */
    if (c->run.busy > is_busy(turn->state) || (turn->state == CAU_NODE_WAITING && may_pause(c))) {
        return SIM_NEVER;
    }
    return MAX(MAX(since, c->run.moved_at), c->held_at);
}

static void leave_state(struct sim_checker *c, uint32_t node, uint8_t next)
{
    struct turn_book *turn = &c->turns[node];
    sim_nsec since = turn->since < c->now - GRACE_MS * MS ? counts_since(c, turn) : SIM_NEVER;
    cau_msec length = since < c->now ? (c->now - since) / MS - GRACE_MS : 0;
    if (length > 0 && length > state_limit(c, *policy_of(c, c->run.holder), turn->state) &&
        length > state_limit(c, checker_fitted_policy(c), turn->state)) {
        checker_violation(c, c->now, "L5: %s was in the state %s for %lld s", node_name(c, node),
                          cau_word(&cau_words_node_state, turn->state),
                          (long long)((c->now - turn->since) / MS / 1000));
    }
    c->run.busy += (uint32_t)is_busy(next) - (uint32_t)is_busy(turn->state);
    turn->state = next;
    turn->since = c->run.moved_at = c->now;
}

/* ---- the books ---- */

static bool is_not_now(uint8_t why)
{
    return why == CAU_WHY_NOT_NOW || why == CAU_WHY_GATE_CLOSED || why == CAU_WHY_GATE_TIMEOUT;
}

static bool is_question(uint8_t state)
{
    return state == CAU_NODE_PRE_GATE || state == CAU_NODE_PRE_SCRIPT ||
           state == CAU_NODE_POST_GATE;
}

/* Follows the questions to gates and pre script by each record of the node. */
static void note_questions(struct sim_checker *c, const struct cau_record *record)
{
    struct turn_book *turn = &c->turns[record->node];
    bool result = record->type == CAU_REC_NODE_RESULT;
    if (is_question(turn->state)) {
        turn->answered = record->at;
    }
    if (!result && is_question(record->state)) {
        turn->first_asked = cau_msec_min(turn->first_asked, record->at);
    }
    if (result ? is_not_now(record->why) && record->status != CAU_STATUS_CANCELED
               : record->why == CAU_WHY_WINDOW_CLOSED && is_not_now(turn->why)) {
        check_last_try(c, record->node, !result);
    }
    turn->why = record->transient || record->why == CAU_WHY_WARN_AFTER ? turn->why : record->why;
}

/* An order is sent only while the guard does not hold the node up. */
static void note_try(struct turn_book *turn, const struct cau_record *record)
{
    bool held = (record->why > CAU_WHY_NONE && record->why <= CAU_WHY_OTHER_NODE_UNCLEAN) ||
                record->why == CAU_WHY_SERVICE_RECOVERING;
    if (!held) {
        turn->tried = cau_msec_min(turn->tried, record->at);
    } else if (turn->tried == record->at) {
        turn->tried = CAU_NEVER;
    }
}

static void on_status(struct sim_checker *c, const struct cau_record *record)
{
    struct turn_book *turn = &c->turns[record->node];
    bool left_waiting = turn->state == CAU_NODE_WAITING;
    turn->unheard |= record->transient && record->why == CAU_WHY_INSTALL_FAILED;
    turn->had_error |= record->transient;
    /* So long without a reason, a suspend has gone unanswered. */
    turn->in_doubt |= turn->state == CAU_NODE_SUSPENDING && turn->why == CAU_WHY_NONE &&
                      c->now - turn->status_at > SILENT_MS * MS;
    turn->status_at = c->now;
    note_questions(c, record);
    if (record->state >= CAU_NODE_SUSPENDING && record->state <= CAU_NODE_RESTARTING &&
        !record->transient) {
        note_try(turn, record);
    }
    if (record->state == turn->state || record->transient || record->why == CAU_WHY_WARN_AFTER) {
        turn->in_doubt |= record->transient && record->why == CAU_WHY_SUSPEND_FAILED;
        return;
    }
    leave_state(c, record->node, record->state);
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
    case CAU_WHY_DRAIN_FENCED:
    case CAU_WHY_SERVICE_NOT_RECOVERED:
        return true;
    default:
        return false;
    }
}

/* It is back in service, and nothing was installed or restarted in this run. */
static bool was_only_drained(const struct sim_checker *c, uint32_t node)
{
    const struct node_book *book = &c->nodes[node];
    return !book->suspended && book->installed_at < c->run.began_at &&
           book->restarted_at <= c->run.began_at &&
           c->turns[node].resumed_at > c->turns[node].worked_at;
}

void checker_turns_begin(struct sim_checker *c, uint32_t coordinator,
                         const struct cau_record *record)
{
    bool is_new = !cau_guid_equal(record->run, c->run.id);
    if (is_new) {
        c->run = (struct run_book){.id = record->run, .began = record->at, .began_at = c->now};
        c->run.began += checker_unknown_lead(c, coordinator);
        c->claim_count = 0;
    }
    sim_nsec written_at = c->coordinators[c->run.holder].written_at;
    c->run.holder = coordinator;
    c->run.busy = 0;
    c->run.letting_go = c->run.needs_rest = false;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        struct turn_book *turn = &c->turns[n];
        if (is_new) {
            *turn = (struct turn_book){
                .tried = CAU_NEVER, .resumed_at = LONG_AGO, .post_script_at = LONG_AGO};
        }
        if (turn->worked && turn->worked_at > written_at && was_only_drained(c, n)) {
            turn->worked = turn->canary = false; /* nothing shows it to a successor */
            c->run.worked--;
        }
        turn->state = CAU_NODE_STATES; /* not known until this coordinator reports it */
        turn->began = turn->first_asked = turn->answered = CAU_NEVER;
        turn->why = CAU_WHY_NONE;
        turn->in_doubt |= turn->tried != CAU_NEVER;
        turn->unheard |= turn->worked || turn->in_doubt;
        turn->touched |= turn->worked && turn->put_back_at >= written_at - c->under_way;
        turn->seen_at = turn->since = c->now;
    }
}

void checker_turns_record(struct sim_checker *c, const struct cau_record *record)
{
    struct coordinator_book *book = &c->coordinators[c->run.holder];
    if (record->type == CAU_REC_NODE_STATUS && record->node != CAU_NO_NODE) {
        on_status(c, record);
        c->run.needs_rest |=
            record->why == CAU_WHY_WINDOW_CLOSED || record->why == CAU_WHY_HAND_OVER;
    } else if (record->type == CAU_REC_NODE_RESULT) {
        note_questions(c, record);
        bool at_gates = c->turns[record->node].state == CAU_NODE_POST_GATE;
        bool stops = is_stop(record->why) || (at_gates && record->why == CAU_WHY_GATE_TIMEOUT);
        leave_state(c, record->node, CAU_NODE_STATES);
        if (stops && book->stopped_at == SIM_NEVER) {
            book->stopped_at = c->now + MS;
        }
    } else if (record->type == CAU_REC_CLUSTER_RESULT) {
        check_last_begin(c, record);
    }
    c->run.letting_go = c->run.needs_rest && c->run.busy == 0;
}

void checker_turns_end(struct sim_checker *c, const struct sim_outcome *outcome)
{
    const struct sim_outcome_coordinator *last = &outcome->coordinators[c->run.holder];
    if (last->ended && last->status.status == CAU_STATUS_SUCCEEDED) {
        check_none_skipped(c, outcome->end);
    }
}
