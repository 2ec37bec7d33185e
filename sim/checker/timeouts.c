/* Every wait is bounded (L5, L7), and none is cut short (S47). */
#include "core/driver/words.h"
#include "scenarios/format/plan.h"
#include "sim/checker/state.h"

/* A node that is gone is given two minutes, and a few more messages follow. */
#define GRACE_MS 150000

/* The policy of the coordinator that has the lock, with the limits of SPEC 9.9. */
struct cau_policy checker_fitted_policy(const struct sim_checker *c)
{
    struct cau_options options = c->scenario->coordinators[c->run.holder].options;
    cau_options_fit_limits(&options, scenario_longest_move(c->scenario));
    return options.policy;
}

/* `count` times a length that may be CAU_NEVER. */
static cau_msec times(cau_msec count, cau_msec length)
{
    return length > CAU_NEVER / count ? CAU_NEVER : count * length;
}

/* A suspend waits for the guard, for its effect and for the proof, in each of its tries. */
static cau_msec suspend_limit(const struct cau_policy *p, cau_msec guard_wait)
{
    cau_msec one = cau_msec_add(guard_wait, cau_msec_add(times(2, p->drain_limit_ms), GRACE_MS));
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
    cau_msec guard_wait = cau_msec_max(p->quorum_wait_ms, p->reboot_timeout_ms);
    if (c->scenario->message_loss > 0 && state != CAU_NODE_WAITING) {
        guard_wait =
            cau_msec_add(guard_wait, CAU_LOCK_EXPIRY_MS); /* the barrier repeats its write */
    }
    if (c->any_inhibitor && (state == CAU_NODE_WAITING || state == CAU_NODE_RESTARTING)) {
        guard_wait = cau_msec_add(guard_wait, p->not_now_limit_ms); /* [SPEC 2.16] */
    }
    cau_msec recovery_wait = p->recover_limit_ms > 0 ? p->recover_limit_ms : p->resume_limit_ms;
    bool may_rest =
        options->window_count > 0 || c->scenario->coordinators[c->run.holder].node != CAU_NO_NODE;
    switch (state) {
    case CAU_NODE_WAITING: /* a rest first waits for the nodes that are still suspended */
        return may_rest ? cau_msec_add(times(2, guard_wait), p->install_limit_ms) : guard_wait;
    case CAU_NODE_SUSPENDING: /* then its services may have a soak or a trial [SPEC 2.1, 10.8] */
        return cau_msec_add(suspend_limit(p, guard_wait),
                            p->soak_ms + (c->any_marked ? OBSERVATION_MS : 0));
    case CAU_NODE_RESUMING: /* an installer, then the resume and the failback, each with 9.4 */
        return cau_msec_add(p->install_limit_ms,
                            times(2, cau_msec_add(p->resume_limit_ms, recovery_wait)));
    case CAU_NODE_SCANNING:
        /* It is repeated when a try begins, and when that is empty [SPEC 10.9]. */
        return (c->any_marked ? 3 : 1) * plugins * p->scan_limit_ms;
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
        return guard_wait == CAU_NEVER ? CAU_NEVER : plugins * (guard_wait + p->install_limit_ms);
    case CAU_NODE_RESTARTING:
        return cau_msec_add(guard_wait, p->reboot_timeout_ms);
    case CAU_NODE_VERIFYING:
        return p->reboot_timeout_ms;
    case CAU_NODE_SOAKING:
        return p->soak_ms;
    case CAU_NODE_POST_GATE:
        /* A marked node also waits for evidence [SPEC 10.4]. */
        return cau_msec_add(
            cau_msec_add(p->canary_soak_ms + 2 * p->script_limit_ms, p->not_now_limit_ms),
            c->any_marked ? cau_msec_add(p->recover_limit_ms, 120000) : 0);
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
static sim_nsec counts_since(const struct sim_checker *c, const struct turn_state *turn)
{
    sim_nsec since = MAX(MAX(c->last_loss, c->last_cut_change), c->sees_since);
    since = MAX(MAX(since, turn->since), c->coordinators[c->run.holder].started_at);
    bool for_votes =
        (policy_of(c, c->run.holder)->min_spare_votes > 0 || turn->attempt.lacked_votes) &&
        (turn->state == CAU_NODE_INSTALLING || turn->state == CAU_NODE_RESTARTING);
    if (turn->state == CAU_NODE_POST_GATE && policy_of(c, c->run.holder)->gates) {
        for (uint32_t n = 0; n < c->scenario->node_count; n++) {
            if (is_busy(c->turns[n].state) && c->turns[n].state != CAU_NODE_POST_GATE) {
                return SIM_NEVER; /* its turn may close the gates [SPEC 2.11] */
            }
        }
        return MAX(since, c->run.moved_at);
    }
    if (turn->state != CAU_NODE_WAITING && turn->state != CAU_NODE_SUSPENDING &&
        turn->state != CAU_NODE_WAITING_FOR_STORAGE && turn->state != CAU_NODE_RESUMING &&
        !for_votes) {
        return since;
    }
    /* These wait for other nodes, which have their own limits. */
    if (c->run.busy > is_busy(turn->state) ||
        (turn->state == CAU_NODE_WAITING &&
         (may_pause(c) || c->run.rests || ((c->lossy || c->refused) && c->any_marked)))) {
        return SIM_NEVER;
    }
    return MAX(MAX(since, c->run.moved_at), c->held_at);
}

/* What a changed node in doubt may add to any wait [SPEC 11.1]. */
static cau_msec added_wait(const struct sim_checker *c, const struct turn_state *turn)
{
    const struct cau_policy p = checker_fitted_policy(c);
    cau_msec doubt = cau_msec_add(p.reboot_timeout_ms, cau_msec_add(p.recover_limit_ms, GRACE_MS));
    /* Up to two failures on a node are each repaired and observed [SPEC 9.17]. */
    cau_msec observed = c->any_failed_monitor ? times(3, p.recover_limit_ms) : 0;
    return c->run.doubt_at >= turn->since ? cau_msec_add(doubt, observed) : observed;
}

/* Maintenance mode interrupts a soak for up to recover_limit [SPEC 11.3]. */
static cau_msec maintenance_wait(const struct sim_checker *c, const struct turn_state *turn)
{
    bool soaks = turn->state == CAU_NODE_SOAKING || turn->state == CAU_NODE_POST_GATE;
    for (uint32_t i = 0; soaks && i < c->scenario->fault_count; i++) {
        if (c->scenario->faults[i].kind == FAULT_MAINTENANCE) {
            return checker_fitted_policy(c).recover_limit_ms;
        }
    }
    return 0;
}

static bool is_overdue(const struct sim_checker *c, const struct turn_state *turn, sim_nsec since)
{
    cau_msec length = since < c->now ? (c->now - since) / MS - GRACE_MS : 0;
    return length > 0 && length > state_limit(c, *policy_of(c, c->run.holder), turn->state) &&
           length > cau_msec_add(state_limit(c, checker_fitted_policy(c), turn->state),
                                 cau_msec_add(added_wait(c, turn), maintenance_wait(c, turn)));
}

void checker_leave_state(struct sim_checker *c, uint32_t node, uint8_t next)
{
    struct turn_state *turn = &c->turns[node];
    sim_nsec since = turn->since < c->now - GRACE_MS * MS ? counts_since(c, turn) : SIM_NEVER;
    if (since < c->now - GRACE_MS * MS && violates(c, RULE_L5, is_overdue(c, turn, since))) {
        checker_violation(c, c->now, "L5: %s was in the state %s for %lld s", node_name(c, node),
                          cau_word(&cau_words_node_state, turn->state),
                          (long long)((c->now - turn->since) / MS / 1000));
    }
    if (turn->state == CAU_NODE_RESTARTING &&
        result_of(c, c->run.holder, node)->overdue_at == c->now &&
        violates(c, RULE_L5, next == CAU_NODE_WAITING)) {
        checker_violation(c, c->now, "L5: %s is lost, but is waited for again", node_name(c, node));
    }
    if (is_busy(turn->state) && !is_busy(next) && turn->state > CAU_NODE_SUSPENDING) {
        checker_restart_storage_waits(c, node);
    }
    c->run.busy += (uint32_t)is_busy(next) - (uint32_t)is_busy(turn->state);
    turn->state = next;
    turn->since = c->run.moved_at = c->now;
}

/* A lost operation gets its result, and the node is still in the state that sent it. */
void check_lost_result(struct sim_checker *c, const struct sim_operation *op)
{
    const struct turn_state *turn = &c->turns[op->node];
    bool shows_as_busy = op->kind == CAU_ACT_INSTALL || op->kind == CAU_ACT_PRE_SCRIPT ||
                         op->kind == CAU_ACT_POST_SCRIPT;
    bool only_reads =
        op->kind == CAU_ACT_SCAN || op->kind == CAU_ACT_STAGE || op->kind == CAU_ACT_GATE;
    if (!is_busy(turn->state) || !(shows_as_busy || (only_reads && !c->lossy))) {
        return;
    }
    sim_nsec since = MAX(op->lost_at, counts_since(c, turn));
    if (violates(c, RULE_L7, since < op->at - (GRACE_MS * MS + SETTLED))) {
        checker_violation(c, op->at, "L7: the lost result of %s on %s was awaited for %lld s",
                          cau_word(&cau_words_action, op->kind), node_name(c, op->node),
                          (long long)((op->at - op->lost_at) / MS / 1000));
    }
}

sim_nsec checker_wait_memory(const struct sim_checker *c)
{
    return MAX(c->reboot_timeout, GRACE_MS * MS + 1);
}

static void check_waited(struct sim_checker *c, uint32_t node, sim_nsec waited, cau_msec timeout,
                         const char *option, enum sim_exemption exemption)
{
    c->look_backs += waited / MS + 2 < timeout || timeout > checker_wait_memory(c) / MS;
    /* Waits add up across windows, and end after so many of them [SPEC 2.14]. */
    if (c->run.lockings <= IDLE_WINDOWS &&
        violates_unless(c, RULE_S47, (waited + c->run.awake_before) / MS + 2 < timeout,
                        exemption)) {
        checker_violation(c, c->now, "S47: the wait of %s ended after %lld s, before %s",
                          node_name(c, node), (long long)(waited / MS / 1000), option);
    }
}

/* A drain is requested: storage that is still degraded has had its time. */
void check_storage_repair_wait(struct sim_checker *c, const struct sim_world *world,
                               const struct sim_operation *op)
{
    sim_nsec since = c->turns[op->node].attempt.storage_wait_at;
    for (uint32_t n = 0; since != 0 && n < c->scenario->node_count; n++) {
        struct sim_node_truth actual = actual_node(world, n);
        if (actual.running && !actual.storage_ok && c->nodes[n].up_at < since - SETTLED &&
            c->nodes[n].stack_stopped_at == LONG_AGO && c->scenario->fault_count == 0) {
            check_waited(c, op->node, op->at - since,
                         run_options(c)->policy.storage_repair_timeout_ms,
                         "wait_for_storage_repair_timeout_minutes", EXEMPT_NONE);
        }
    }
}

/* An error is reported: if it is a timeout, the time has passed. */
void check_timeout_error(struct sim_checker *c, const struct cau_record *record)
{
    const struct cau_policy *policy = &run_options(c)->policy;
    const struct turn_state *turn = &c->turns[record->node];
    if ((cau_why_is_late_return(record->why) || record->why == CAU_WHY_NOT_RESTARTED) &&
        turn->attempt.restart_sent_at != 0) {
        check_waited(c, record->node, c->now - turn->attempt.restart_sent_at,
                     policy->reboot_timeout_ms, "reboot_timeout_minutes", EXEMPT_NONE);
    } else if (record->why == CAU_WHY_SUSPEND_TIMEOUT && turn->degraded_at != 0) {
        check_waited(c, record->node, c->now - turn->degraded_at, policy->suspend_timeout_ms,
                     "suspend_cluster_node_timeout_minutes", EXEMPT_NONE);
    } else if (cau_reason_has(record->why, CAU_REASON_UNRECOVERED)) {
        /* A run that is stopping does not wait, so this is judged with the run's result. */
        sim_nsec since =
            cau_state_part(record->state) == CAU_PART_RETURN ? turn->since : turn->worked_at;
        c->run.recovery_expired |= (c->now - since) / MS + 2 >= policy->recover_limit_ms;
    }
}

/* Returns for how long the run can have known the node to be down, at most [SPEC 5.11]. */
static sim_nsec time_away(const struct sim_checker *c, uint32_t node)
{
    const struct turn_state *turn = &c->turns[node];
    const struct scenario_coordinator *holder = &c->scenario->coordinators[c->run.holder];
    sim_nsec first_view = holder->resumes ? 0 : c->coordinators[c->run.holder].launched_at;
    return c->now - (turn->worked ? turn->worked_at - c->in_flight : first_view);
}

/* The node has failed without ever having a turn. */
void check_admission_wait(struct sim_checker *c, const struct sim_world *world, uint32_t node)
{
    const struct claim *claim = &c->turns[node].claim;
    const struct cau_policy *policy = policy_of(c, claim->coordinator);
    if (claim->why == CAU_WHY_NODE_UNREACHABLE || claim->why == CAU_WHY_NODE_NOT_MEMBER ||
        claim->why == CAU_WHY_FENCED) {
        check_waited(c, node, MAX(c->turns[node].waited, time_away(c, node)),
                     policy->reboot_timeout_ms, "reboot_timeout_minutes", EXEMPT_NONE);
    } else if (claim->why == CAU_WHY_QUORUM_WOULD_BE_LOST || claim->why == CAU_WHY_NOT_QUORATE) {
        bool may_help = claim->why == CAU_WHY_NOT_QUORATE;
        for (uint32_t n = 0; n < c->scenario->node_count; n++) {
            struct sim_node_truth other = actual_node(world, n);
            bool lost = c->nodes[n].lost_at > c->nodes[n].up_at &&
                        c->nodes[n].lost_at <= c->turns[node].finished_at &&
                        (c->nodes[n].lost_at > 0 || !c->scenario->nodes[n].online);
            bool is_given_up = (c->turns[n].worked || c->turns[n].had_turn) &&
                               c->turns[n].finished &&
                               time_away(c, n) / MS + 2 >= policy->reboot_timeout_ms;
            may_help |= n != node && !is_given_up && !other.running && lost &&
                        c->scenario->nodes[n].votes > 0 &&
                        other.feature_set >= actual_node(world, node).feature_set;
        }
        check_waited(c, node, c->turns[node].waited, policy->quorum_wait_ms, "quorum_wait_minutes",
                     may_help ? exempt_if_undetected(c, claim->at) : EXEMPT_HOPELESS_WAIT);
    }
}
