/* Compares the result of a run with the simulated cluster: S66 to S71.
 *
 * The other rules check single steps against the specification. These ask whether the final report
 * is what an administrator would find. Their only allowance is what happened too late to be known,
 * so a fact is judged once it has been true for long enough. */
#include "core/driver/exit.h"
#include "core/driver/words.h"
#include "sim/checker/state.h"

#define ABSENT (CAU_CONDITIONS_ABSENT | CAU_CONDITION_UNREACHABLE)

/* The facts about a node that the closing account has to name. */
static const struct {
    uint32_t conditions; /* any of these names it */
    const char *text;
} facts[JUDGED_FACTS] = {
    [FACT_DOWN] = {CAU_CONDITIONS_ABSENT, "down"},
    [FACT_SUSPENDED] = {CAU_CONDITION_SUSPENDED, "suspended"},
    [FACT_STANDBY] = {CAU_CONDITION_STANDBY, "in standby"},
    [FACT_MAINTENANCE] = {CAU_CONDITION_MAINTENANCE, "in maintenance mode"},
    [FACT_OLD_KERNEL] = {CAU_CONDITION_OLD_KERNEL, "on its old kernel"},
    [FACT_RESTART_NEEDED] = {CAU_CONDITION_RESTART_NEEDED, "in need of a restart"},
    [FACT_UNFENCED] = {CAU_CONDITION_UNFENCED, "unfenced"},
    [FACT_BLOCKED] = {CAU_CONDITION_BLOCKED, "blocked"},
};

/* ---- What the world does ---- */

static void sample_node(struct sim_checker *c, uint32_t node, sim_nsec now)
{
    struct judged_node *judged = &c->judged[node];
    struct sim_node_truth actual = actual_node(c->judge.world, node);
    const bool holds[JUDGED_FACTS] = {
        [FACT_DOWN] = !actual.running,
        [FACT_SUSPENDED] = actual.standby == CAU_STANDBY_OURS,
        [FACT_STANDBY] = actual.standby == CAU_STANDBY_OTHER,
        [FACT_MAINTENANCE] = (actual.maintenance && actual.standby != CAU_STANDBY_OURS) ||
                             sim_world_in_maintenance(c->judge.world),
        [FACT_OLD_KERNEL] = actual.old_kernel,
        [FACT_RESTART_NEEDED] = actual.restart_needed,
        [FACT_UNFENCED] = actual.unfenced,
        [FACT_BLOCKED] = actual.blocked && actual.running,
        [FACT_TO_BE_FENCED] = actual.to_be_fenced,
        [FACT_DEGRADED] =
            actual.impaired != 0 && (checker_lost_capabilities(c, c->judge.world, node) &
                                     ~(1u << IMPAIRED_REPLICATION_QUERY)) != 0,
    };
    for (unsigned i = 0; i < JUDGED_FACTS; i++) {
        judged->since[i] = holds[i] != judged->holds[i] ? now : judged->since[i];
        judged->holds[i] = holds[i];
    }
    judged->exit_was_orderly &= !actual.running;
    judged->was_unclean |= !actual.clean;
}

static void sample_all(struct sim_checker *c, sim_nsec now)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        sample_node(c, n, now);
    }
}

void sim_checker_judge_results(struct sim_checker *c, const struct sim_world *world)
{
    bool is_copy = c->judge.world != NULL;
    c->judge.world = world;
    for (uint32_t n = 0; !is_copy && n < c->scenario->node_count; n++) {
        c->judged[n] = (struct judged_node){.run.crashed_at = SIM_NEVER,
                                            .exit_was_orderly = !c->scenario->nodes[n].online};
        for (unsigned i = 0; i < JUDGED_FACTS; i++) {
            c->judged[n].since[i] = LONG_AGO;
        }
        sample_node(c, n, LONG_AGO);
    }
}

/* Has the coordinator had the lock, and a view of the cluster, for long enough after `at`? */
bool judge_is_known(const struct sim_checker *c, sim_nsec at, sim_nsec now)
{
    return MAX(MAX(at, c->sees_since), c->held_at) < now - checker_slack(c) &&
           c->coordinators[c->run.holder].alive && !c->run.releasing;
}

/* Has the run changed the node and returned it to service? */
static bool is_watched(const struct sim_checker *c, uint32_t node)
{
    const struct judged_node *judged = &c->judged[node];
    return judged->run.changed && (judged->run.status == CAU_STATUS_SUCCEEDED ||
                                   cau_state_part(c->turns[node].state) == CAU_PART_AFTER);
}

static bool has_failed(const struct judged_node *judged)
{
    return judged->run.status == CAU_STATUS_FAILED ||
           judged->run.status == CAU_STATUS_PARTIALLY_FAILED;
}

static void on_node_lost(struct sim_checker *c, const struct sim_event *event)
{
    struct judged_node *judged = &c->judged[event->node];
    judged->exit_was_orderly |= event->kind == SIM_SWITCHED_OFF && !judged->holds[FACT_DOWN];
    if (event->kind == SIM_SWITCHED_OFF) {
        judged->run.was_shut_down = true;
        /* Only a node's latest exit shows in the cluster. */
        judged->run.crashed_at = judged->run.crash_is_known ? judged->run.crashed_at : SIM_NEVER;
        return;
    }
    judged->was_lost = true;
    judged->run.losses += judged->run.changed && !judged->holds[FACT_DOWN];
    judged->fenced_at = event->kind == SIM_FENCED ? event->at : judged->fenced_at;
    /* After a shutdown, the watch begins again only with a view that shows the node back. */
    bool is_unseen =
        judged->run.was_shut_down && event->at - judged->since[FACT_DOWN] < c->in_flight;
    if (!judged->holds[FACT_DOWN] && is_watched(c, event->node) && !is_unseen) {
        judged->run.crashed_at = MIN(judged->run.crashed_at, event->at);
    }
}

/* Has the node, while in service, lost a capability that it had on its return? */
static bool is_degraded(const struct sim_checker *c, uint32_t node, sim_nsec now)
{
    const struct judged_node *judged = &c->judged[node];
    sim_nsec since = MAX(judged->since[FACT_DEGRADED], judged->since[FACT_DOWN]);
    since = MAX(since, c->nodes[node].ineligible_at); /* the end of an impairment is no event */
    return judged->holds[FACT_DEGRADED] && !judged->holds[FACT_DOWN] &&
           !judged->holds[FACT_STANDBY] && !judged->holds[FACT_MAINTENANCE] &&
           run_options(c)->policy.recover_limit_ms > 0 && judge_is_known(c, since, now) &&
           sim_has_way(c->judge.world, c->run.holder, node);
}

/* S68: a further node is about to be worked on. */
static void check_none_in_doubt(struct sim_checker *c, const struct sim_event *event)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        const struct judged_node *judged = &c->judged[n];
        if (n == event->node || !is_watched(c, n) || judged->run.has_failed) {
            continue;
        }
        sample_node(c, n, event->at);
        bool is_down = judged->holds[FACT_DOWN] && !judged->exit_was_orderly &&
                       judge_is_known(c, judged->run.crashed_at, event->sent_at);
        /* The replay of a journal may have given the node its failure. */
        bool replayed = is_down && c->scenario->coordinators[c->run.holder].resumes &&
                        judged->run.crashed_at < c->coordinators[c->run.holder].started_at &&
                        judged->fenced_at < c->coordinators[c->run.holder].started_at;
        if (violates_unless(c, RULE_S68, is_down || is_degraded(c, n, event->sent_at),
                            exempt_if(replayed, EXEMPT_JOURNAL_REPLAY))) {
            checker_violation(c, event->at, "S68: %s starts while the updated %s is %s",
                              node_name(c, event->node), node_name(c, n),
                              is_down ? "down" : "degraded");
        }
    }
}

/* S68: a drained node is about to install for the first time. */
static void check_none_crashed(struct sim_checker *c, const struct sim_event *event)
{
    const struct cau_policy *policy = &run_options(c)->policy;
    const struct judged_node *drained = &c->judged[event->node];
    if (drained->ever_asked_to_install || drained->ever_changed || policy->rollback) {
        return;
    }
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        const struct judged_node *judged = &c->judged[n];
        sim_nsec crashed_at = judged->run.crashed_at;
        /* The deadline of a node that was cut off counts from then, and not from its fencing. */
        sim_nsec left_at = c->split_at > 0 ? MIN(c->split_at, crashed_at) : crashed_at;
        bool is_awaited = judged->holds[FACT_DOWN] && judged->since[FACT_DOWN] == crashed_at &&
                          (event->at - left_at) / MS < policy->reboot_timeout_ms &&
                          result_of(c, c->run.holder, n)->overdue_at == 0;
        /* A journal may have a request to install that its coordinator has never sent. */
        bool replayed = c->scenario->coordinators[c->run.holder].resumes &&
                        c->turns[event->node].worked_at < c->run.locked_at;
        if (violates_unless(c, RULE_S68,
                            is_awaited && judge_is_known(c, crashed_at, event->sent_at),
                            exempt_if(replayed, EXEMPT_JOURNAL_REPLAY))) {
            checker_violation(c, event->at, "S68: %s installs although the updated %s has crashed",
                              node_name(c, event->node), node_name(c, n));
        }
    }
}

static void on_accepted(struct sim_checker *c, const struct sim_event *event)
{
    if (event->code != CAU_ACT_SUSPEND && event->code != CAU_ACT_INSTALL &&
        event->code != CAU_ACT_RESTART) {
        return;
    }
    idle_windows_reset(c);
    if (!c->turns[event->node].worked && !c->turns[event->node].in_doubt &&
        event->coordinator == c->run.holder) {
        check_none_in_doubt(c, event);
        check_none_observed(c, event);
        check_ready_to_begin(c, event);
    }
    if (event->code == CAU_ACT_INSTALL) {
        if (c->turns[event->node].worked && event->coordinator == c->run.holder) {
            check_none_crashed(c, event);
        }
        c->judged[event->node].ever_asked_to_install = true;
    }
}

static void note_known_crashes(struct sim_checker *c, sim_nsec now)
{
    for (uint32_t n = 0; c->last_fault != LONG_AGO && n < c->scenario->node_count; n++) {
        c->judged[n].run.crash_is_known |= judge_is_known(c, c->judged[n].run.crashed_at, now);
    }
}

/* ---- S69: marks ---- */

#define SHARED_LOSS (30000 * MS) /* [SPEC 11.2] */

static bool is_only_loss(const struct sim_checker *c, uint32_t node)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        if (n != node && c->nodes[n].lost_at != 0) {
            return false;
        }
    }
    return c->last_cut_change == LONG_AGO;
}

/* Did a node that the run has not touched go down in the same moment, and are both still down? */
static bool is_shared_loss(const struct sim_checker *c, uint32_t node)
{
    const struct judged_node *judged = &c->judged[node];
    for (uint32_t n = 0; judged->holds[FACT_DOWN] && n < c->scenario->node_count; n++) {
        const struct judged_node *other = &c->judged[n];
        /* If no coordinator saw it happen, only the times of their fencing show that. */
        sim_nsec first = MIN(judged->fenced_at, other->fenced_at);
        bool can_be_known = judged->run.crashed_at > c->run.locked_at ||
                            (first > judged->run.crashed_at &&
                             MAX(judged->fenced_at, other->fenced_at) - first <= SHARED_LOSS);
        if (can_be_known && !other->ever_changed && !c->turns[n].had_turn &&
            other->holds[FACT_DOWN] && !other->exit_was_orderly &&
            other->since[FACT_DOWN] == judged->run.crashed_at &&
            judged->since[FACT_DOWN] == judged->run.crashed_at && c->splits == 0) {
            return true;
        }
    }
    return false;
}

/* A crash need not be the update's doing if the run went on, and another node has survived it. */
static bool is_accident(const struct sim_checker *c)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        if (c->turns[n].worked && c->judged[n].run.status == CAU_STATUS_SUCCEEDED) {
            return c->coordinators[c->run.holder].status == CAU_STATUS_PARTIALLY_FAILED ||
                   c->judge.left_work;
        }
    }
    return false;
}

static void check_mark(struct sim_checker *c, uint32_t node, sim_nsec now)
{
    const struct judged_node *judged = &c->judged[node];
    uint8_t mark = actual_node(c->judge.world, node).mark;
    bool named = (judged->run.conditions & CAU_CONDITION_MARKED) != 0;
    const char *flaw = NULL;
    check_mark_blames_no_delay(c, node, mark, now);
    if (c->judge.observed && named != (mark != CAU_WHY_NONE)) {
        flaw = named ? "is reported as marked, but is not" : "is marked, but not reported so";
    } else if (c->nodes[node].was_marked || run_options(c)->policy.rollback) {
        return;
    } else if (mark == CAU_WHY_NONE && judged->run.crash_is_known && is_only_loss(c, node) &&
               !is_accident(c)) {
        flaw = "crashed after its update, but is not marked";
    } else if (mark == CAU_WHY_NONE && judged->run.skipped != NULL) {
        flaw = "was not checked after its update, but is not marked";
    } else if (mark == CAU_WHY_NODE_CRASHED && judged->run.losses <= 1 && is_shared_loss(c, node)) {
        flaw = "is marked for a loss that it shares with a node that was not updated";
    }
    if (violates(c, RULE_S69, flaw != NULL)) {
        checker_violation(c, now, "S69: %s %s", node_name(c, node), flaw);
    }
}

/* The marks are stored at the latest with the write that frees the lock. */
static void on_coordinator_ended(struct sim_checker *c, const struct sim_event *event)
{
    struct cau_lock lock;
    bool freed = sim_world_lock(c->judge.world, &lock) && lock.phase == CAU_LOCK_FREE &&
                 c->judge.freed_by_holder;
    if (event->coordinator != c->run.holder || !c->judge.has_result || !freed) {
        return;
    }
    c->judge.has_result = false;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        check_mark(c, n, event->at);
        check_unfinished_is_marked(c, n, event->at);
    }
}

/* A coordinator that took the lock without quorum sees the nodes only now. It cannot know of an
 * earlier crash of a node that is back. */
static void on_quorum_back(struct sim_checker *c, sim_nsec now)
{
    sample_all(c, now);
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        struct judged_node *judged = &c->judged[n];
        if (judged->run.crashed_at < c->run.locked_at && !judged->run.crash_is_known &&
            !judged->holds[FACT_DOWN]) {
            judged->run.crashed_at = SIM_NEVER;
        }
    }
}

/* Called before the other rules see the event. */
void judge_event(struct sim_checker *c, const struct sim_event *event)
{
    note_known_crashes(c, event->at);
    failover_sample(c, event->at);
    c->judge.happened[event->kind] = true;
    incidents_event(c, event);
    lost_writes_event(c, event);
    switch (event->kind) {
    case SIM_CRASHED:
    case SIM_HUNG:
    case SIM_FENCED:
    case SIM_SWITCHED_OFF:
        on_node_lost(c, event);
        break;
    case SIM_INSTALLED:
    case SIM_RESTARTING:
        if (event->kind == SIM_RESTARTING || event->code == CAU_UPDATE_SUCCEEDED) {
            c->judged[event->node].ever_changed = true;
            c->judged[event->node].run.changed |= c->turns[event->node].worked;
        }
        break;
    case SIM_ACCEPTED:
        on_accepted(c, event);
        return;
    case SIM_LOCK_CHANGED:
        c->judge.idle_unsaved &= event->code != CAU_LOCK_FREE;
        c->judge.freed_by_holder = event->code == CAU_LOCK_FREE && c->judge.has_result &&
                                   event->epoch == c->coordinators[c->run.holder].epoch &&
                                   c->rival_epoch <= event->epoch;
        return;
    case SIM_QUORUM_BACK:
        on_quorum_back(c, event->at);
        return;
    case SIM_COORDINATOR_ENDED:
        on_coordinator_ended(c, event);
        return;
    case SIM_ROLE_STARTED:
    case SIM_ROLE_STOPPED:
    case SIM_SERVICE_CHANGED:
        return;
    default:
        break;
    }
    if (event->node != CAU_NO_NODE) {
        sample_node(c, event->node, event->at);
    } else {
        sample_all(c, event->at);
    }
}

/* ---- S66: results ---- */

/* Whatever began before this time has reached the coordinator, if it sees the cluster. */
static sim_nsec horizon(const struct sim_checker *c)
{
    /* The loss of the last node in reach shows only when the next view gets no answer. */
    bool has_observer = checker_reaches_a_node(c, c->judge.world, false);
    return c->now - checker_slack(c) - (has_observer ? 0 : NEXT_VIEW);
}

static bool holds_since(const struct judged_node *judged, enum judged_fact fact, sim_nsec at)
{
    return judged->holds[fact] && judged->since[fact] < at;
}

/* Returns why the node must not read Succeeded, or NULL. */
static const char *flaw_of_success(const struct sim_checker *c, uint32_t node)
{
    const struct judged_node *judged = &c->judged[node];
    if (c->judge.observed && holds_since(judged, FACT_OLD_KERNEL, horizon(c)) &&
        !run_options(c)->policy.rollback && !judged->holds[FACT_DOWN] &&
        sim_has_way(c->judge.world, c->run.holder, node)) {
        return "runs its old kernel";
    }
    if (!judged->run.changed) {
        return NULL;
    }
    if (c->judge.observed && holds_since(judged, FACT_DOWN, horizon(c)) &&
        !judged->exit_was_orderly) {
        return "is down";
    }
    if (judged->run.crash_is_known) {
        return "crashed after its update";
    }
    if (c->judge.observed && is_degraded(c, node, c->now)) {
        return "can do less than before";
    }
    return judged->run.skipped != NULL ? "was not checked after its update" : NULL;
}

/* Are the results that the judge has seen those that the run counts? */
static bool check_count(struct sim_checker *c, const struct cau_record *result)
{
    uint32_t succeeded = 0;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        succeeded += c->judged[n].run.status == CAU_STATUS_SUCCEEDED;
    }
    bool replays = c->scenario->coordinators[c->run.holder].resumes;
    if (violates_unless(c, RULE_S66, succeeded != result->succeeded,
                        exempt_if(replays, EXEMPT_JOURNAL_REPLAY))) {
        checker_violation(c, c->now, "S66: the run counts %u nodes as succeeded instead of %u",
                          result->succeeded, succeeded);
    }
    return succeeded == result->succeeded;
}

static void check_results(struct sim_checker *c, const struct cau_record *result)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        const struct judged_node *judged = &c->judged[n];
        const char *flaw = NULL;
        if (judged->run.status == CAU_STATUS_SUCCEEDED) {
            flaw = flaw_of_success(c, n);
        } else if (has_failed(judged) && result->status == CAU_STATUS_SUCCEEDED) {
            flaw = "has failed";
        }
        if (violates(c, RULE_S66, flaw != NULL)) {
            checker_violation(c, c->now, "S66: %s reads Succeeded although %s %s",
                              has_failed(judged) ? "the run" : "a node", node_name(c, n), flaw);
        }
    }
}

void judge_exit_codes(struct sim_checker *c, const struct sim_outcome *outcome)
{
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        const struct sim_outcome_coordinator *who = &outcome->coordinators[i];
        uint8_t reported = c->coordinators[i].status;
        if (who->ended && reported != CAU_STATUS_NONE &&
            violates(c, RULE_S66,
                     (who->exit == CAU_EXIT_SUCCEEDED) != (reported == CAU_STATUS_SUCCEEDED))) {
            checker_violation(c, outcome->end, "S66: the exit code %d contradicts the status %s",
                              who->exit, cau_word(&cau_words_status, reported));
        }
    }
}

/* ---- S67: the closing account ---- */

static void check_fact(struct sim_checker *c, uint32_t node, enum judged_fact fact)
{
    const struct judged_node *judged = &c->judged[node];
    bool named = (judged->run.conditions & facts[fact].conditions) != 0;
    sim_nsec settled = horizon(c) - c->scenario->join;
    if (judged->since[fact] >= (judged->holds[fact] ? horizon(c) : settled)) {
        return;
    }
    /* Across a split a node looks down, and only the node itself knows about its kernel. */
    bool split = c->splits > 0 || c->last_heal >= settled;
    bool absent = (judged->run.conditions & ABSENT) != 0 || judged->since[FACT_DOWN] >= settled;
    bool looks_down = (judged->run.conditions & CAU_CONDITION_DOWN) != 0;
    if ((fact == FACT_DOWN && named && (split || judged->holds[FACT_TO_BE_FENCED])) ||
        (fact == FACT_BLOCKED && looks_down && split) ||
        (absent && (fact == FACT_OLD_KERNEL || fact == FACT_RESTART_NEEDED))) {
        return;
    }
    if (fact == FACT_OLD_KERNEL && named && judged->holds[FACT_RESTART_NEEDED]) {
        return; /* it has a newer one that it has not tried yet */
    }
    if (violates(c, RULE_S67, named != judged->holds[fact])) {
        checker_violation(c, c->now, "S67: %s is %s%s, but the account says otherwise",
                          node_name(c, node), named ? "not " : "", facts[fact].text);
    }
}

static void check_absence(struct sim_checker *c, uint32_t node)
{
    const struct judged_node *judged = &c->judged[node];
    uint32_t named = judged->run.conditions;
    sim_nsec settled = horizon(c) - c->scenario->join;
    if (judged->since[FACT_DOWN] >= settled || c->last_cut_change >= settled) {
        return;
    }
    bool has_way = sim_has_way(c->judge.world, c->run.holder, node);
    const char *flaw = NULL;
    if (!has_way && (named & ABSENT) == 0) {
        flaw = "cannot be reached";
    } else if (has_way && !judged->holds[FACT_DOWN] && (named & CAU_CONDITION_UNREACHABLE)) {
        flaw = "can be reached";
    } else if ((named & CAU_CONDITION_SHUT_DOWN) && judged->holds[FACT_DOWN] &&
               !judged->exit_was_orderly && c->last_cut_change == LONG_AGO) {
        flaw = "was not shut down";
    } else if ((named & CAU_CONDITION_NOT_JOINED) && !has_way) {
        flaw = "does not answer";
    }
    if (violates(c, RULE_S67, flaw != NULL)) {
        checker_violation(c, c->now, "S67: %s %s, but the account says otherwise",
                          node_name(c, node), flaw);
    }
}

static void check_account(struct sim_checker *c)
{
    if (!c->judge.observed) {
        if (violates(c, RULE_S67, c->sees_since < horizon(c) - SETTLED)) {
            checker_violation(c, c->now, "S67: the cluster could be seen, but is NotObserved");
        }
        return;
    }
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        for (unsigned i = 0; i < FACT_DEGRADED; i++) {
            check_fact(c, n, (enum judged_fact)i);
        }
        check_absence(c, n);
    }
}

/* ---- S70 and S71: reasons ---- */

static bool has_happened(const struct sim_checker *c, enum sim_event_kind kind)
{
    return c->judge.happened[kind];
}

static bool has_request(const struct sim_checker *c, enum cau_request_kind kind)
{
    for (uint32_t i = 0; i < c->scenario->request_count; i++) {
        if (c->scenario->requests[i].kind == kind) {
            return true;
        }
    }
    return false;
}

/* Has the world seen what the reason asserts? Reasons that only the run can know count as true. */
static bool is_true(const struct sim_checker *c, uint8_t why, uint32_t node)
{
    bool split = has_happened(c, SIM_PARTITIONED) || has_happened(c, SIM_ISOLATED);
    switch (why) {
    case CAU_WHY_NODE_CRASHED:
        return node != CAU_NO_NODE && (c->judged[node].was_lost || split);
    case CAU_WHY_FENCED:
    case CAU_WHY_DRAIN_FENCED:
        return has_happened(c, SIM_FENCED);
    case CAU_WHY_QUORUM_LOST:
    case CAU_WHY_NOT_QUORATE:
        return c->quorum_was_lost || c->last_cut_change != LONG_AGO ||
               !checker_members_agree(c, c->judge.world) || c->last_fault != LONG_AGO;
    case CAU_WHY_SERVICE_FAILED:
        return has_happened(c, SIM_START_FAILED) || c->any_failed_monitor;
    case CAU_WHY_STOP_REQUESTED:
        return has_request(c, CAU_REQUEST_STOP);
    default:
        return true;
    }
}

static void check_first_cause(struct sim_checker *c, const struct cau_record *result)
{
    const char *flaw = NULL;
    if ((result->cause == CAU_WHY_NONE) != (result->status == CAU_STATUS_SUCCEEDED)) {
        flaw = "contradicts the status";
    } else if (sim_is_limit_exceeded(result->cause) ||
               (result->cause == CAU_WHY_CANARY_FAILED && c->judge.observed)) {
        flaw = "is only the limit that ended the run";
    } else if (!is_true(c, result->cause, result->cause_node)) {
        flaw = "did not happen";
    }
    if (violates(c, RULE_S70, flaw != NULL)) {
        checker_violation(c, c->now, "S70: the first cause %s %s",
                          cau_word(&cau_words_reason, result->cause), flaw);
    }
}

static void on_node_result(struct sim_checker *c, const struct cau_record *record)
{
    struct judged_node *judged = &c->judged[record->node];
    bool is_new = judged->run.status != record->status;
    c->judge.last_result_at = record->revised ? c->judge.last_result_at : c->now;
    judged->run.status = record->status;
    judged->run.has_failed |= has_failed(judged);
    if (is_new && judged->run.changed && record->status == CAU_STATUS_SUCCEEDED) {
        judged->run.skipped = checker_skipped_step(c, c->judge.world, record->node, c->now);
    }
    if (!record->revised && record->why != CAU_WHY_NODE_CRASHED) {
        return;
    }
    bool says_lost =
        record->why == CAU_WHY_NODE_CRASHED || cau_reason_has(record->why, CAU_REASON_NODE_DOWN);
    bool undisturbed = !judged->was_lost && c->last_cut_change == LONG_AGO && !c->refused;
    bool is_unclean = record->why == CAU_WHY_NODE_UNCLEAN && judged->was_unclean;
    if (violates(c, RULE_S71, says_lost && undisturbed && !is_unclean)) {
        checker_violation(c, c->now, "S71: %s fails with %s, but %s", node_name(c, record->node),
                          cau_word(&cau_words_reason, record->why),
                          judged->run.was_shut_down ? "was shut down" : "was not lost");
    }
}

static void on_cluster_result(struct sim_checker *c, const struct cau_record *result)
{
    c->judge.observed = (result->notes & CAU_NOTE_NOT_OBSERVED) == 0;
    c->judge.has_result =
        result->why != CAU_WHY_LOCK_LOST && result->why != CAU_WHY_CONTINUED_ELSEWHERE;
    c->judge.left_work = result->why == CAU_WHY_BEGIN_UNTIL || result->why == CAU_WHY_NO_WINDOW ||
                         result->why == CAU_WHY_SUSPECT_UPDATE;
    c->coordinators[c->run.holder].status = result->status;
    note_known_crashes(c, c->now);
    sample_all(c, c->now);
    if (c->judge.has_result && check_count(c, result)) {
        check_results(c, result);
    }
    check_account(c);
    check_first_cause(c, result);
    check_failover_awaited(c, result);
    check_no_daemon_broken(c, result);
}

/* ---- Records ---- */

/* A coordinator has taken the lock. Nobody has watched the nodes, so only their state counts. */
static void on_locking(struct sim_checker *c)
{
    bool is_new = c->run.lockings == 1;
    c->judge.has_result = false;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        struct judged_node *judged = &c->judged[n];
        if (is_new) {
            judged->run = (struct judged_run){0};
        }
        bool is_down = judged->holds[FACT_DOWN] && !judged->exit_was_orderly && is_watched(c, n);
        /* Before its result is stored, a successor can only see a crash in the node's turn. */
        sim_nsec lost_at = actual_node(c->judge.world, n).isolated && c->splits == 1
                               ? MIN(c->split_at, judged->since[FACT_DOWN])
                               : judged->since[FACT_DOWN];
        bool shows_no_return =
            c->lossy && actual_node(c->judge.world, n).standby == CAU_STANDBY_OTHER;
        bool is_unsaved = judged->run.status == CAU_STATUS_SUCCEEDED &&
                          (lost_at < c->turns[n].claim.at + c->in_flight || shows_no_return);
        judged->run.crashed_at = is_down && !is_unsaved ? judged->since[FACT_DOWN] : SIM_NEVER;
        judged->run.crash_is_known = false;
        judged->run.conditions = 0;
    }
}

/* A further attempt suspends the watch. A crash that is detected only now belongs to that attempt.
 */
static void on_scan(struct sim_checker *c, uint32_t node)
{
    struct judged_node *judged = &c->judged[node];
    if (result_of(c, c->run.holder, node)->count == 0) {
        judged->run.status = CAU_STATUS_NONE; /* a predecessor has not stored that result */
    }
    if (!judged->run.crash_is_known && judged->run.crashed_at >= horizon(c)) {
        judged->run.crashed_at = SIM_NEVER;
    }
}

/* For each record of the coordinator that has the lock. Only that of the locking comes after the
 * other rules have seen it. */
void judge_record(struct sim_checker *c, const struct cau_record *record)
{
    lost_writes_record(c, record);
    if (run_options(c)->what_if || run_options(c)->force_recovery) {
        c->judge.has_result = false;
        return;
    }
    if (record->transient || record->type == CAU_REC_NODE_RESULT) {
        sample_all(c, c->now);
    }
    if (record->type == CAU_REC_ACTIVITY_ID_MAP) {
        on_locking(c);
    } else if (record->type == CAU_REC_NODE_RESULT) {
        on_node_result(c, record);
    } else if (record->type == CAU_REC_CLUSTER_RESULT) {
        on_cluster_result(c, record);
    } else if (record->conditions != 0) {
        c->judged[record->node].run.conditions = record->conditions;
    } else if (record->type == CAU_REC_NODE_STATUS && record->state == CAU_NODE_SCANNING) {
        on_scan(c, record->node);
    }
    idle_windows_record(c, record);
    incidents_record(c, record);
    readiness_record(c, record);
    fencing_record(c, record);
}
