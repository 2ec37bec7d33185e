/* Rules that retries, results and warnings follow from the options: S48 to S50. */
#include "core/driver/words.h"
#include "sim/checker/state.h"

/* Classifies an error of the current attempt. */
void check_error(struct sim_checker *c, const struct cau_record *record)
{
    struct attempt_state *attempt = &c->turns[record->node].attempt;
    switch (record->why) {
    case CAU_WHY_SCAN_FAILED:
    case CAU_WHY_STAGE_FAILED:
    case CAU_WHY_STAGE_TIMEOUT:
    case CAU_WHY_PRE_SCRIPT_FAILED:
    case CAU_WHY_POST_SCRIPT_FAILED:
    case CAU_WHY_INSTALL_FAILED:
    case CAU_WHY_UPDATE_FAILED:
        attempt->retryable_error = true;
        break;
    case CAU_WHY_SUSPEND_FAILED:
    case CAU_WHY_SUSPEND_NOT_BEGUN:
        attempt->other_error |= record->state != CAU_NODE_SUSPENDING;
        if (record->state == CAU_NODE_SUSPENDING &&
            violates(c, RULE_S48,
                     attempt->drain_failures++ > run_options(c)->policy.suspend_retries_per_node)) {
            checker_violation(c, c->now, "S48: the drain of %s is retried too often",
                              node_name(c, record->node));
        }
        break;
    case CAU_WHY_FAILBACK_INCOMPLETE:
        attempt->failback_incomplete = true;
        break;
    case CAU_WHY_FENCED: /* it may be long past; NodeLost is the error */
        break;
    default:
        attempt->other_error = true;
        break;
    }
    c->run.lost_nodes += cau_why_is_late_return(record->why) ||
                         record->why == CAU_WHY_NODE_CRASHED ||
                         (record->why == CAU_WHY_NODE_LOST &&
                          (c->turns[record->node].worked || c->turns[record->node].had_turn));
}

/* A node's result is decided. Only the run's result shows whether a stop prevented a retry. */
void check_node_finished(struct sim_checker *c, const struct cau_record *record)
{
    const struct cau_policy *policy = &run_options(c)->policy;
    const struct attempt_state *attempt = &c->turns[record->node].attempt;
    bool drain_failed =
        record->why == CAU_WHY_SUSPEND_FAILED || record->why == CAU_WHY_SUSPEND_NOT_BEGUN;
    bool seen_whole = attempt->in_turn && c->turns[record->node].began != CAU_NEVER;
    if (seen_whole && !attempt->other_error &&
        (attempt->drain_failures > 0 ? drain_failed && c->run.lockings == 1
                                     : attempt->retryable_error)) {
        bool left = attempt->drain_failures > 0
                        ? attempt->drain_failures <= policy->suspend_retries_per_node
                        : record->attempt <= policy->max_retries_per_node;
        c->run.needed_retries = true;
        c->run.unretried = left ? record->node + 1 : c->run.unretried;
    }
    if (policy->step && attempt->in_turn) {
        c->run.paused_at = c->now;
    }
    bool wrong = record->why == CAU_WHY_SPARE_VOTES;
    if (record->why == CAU_WHY_EXCLUDED || checker_is_excluded(c, c->run.holder, record->node)) {
        wrong = c->run.lockings == 1 && (record->status != CAU_STATUS_CANCELED ||
                                         !checker_is_excluded(c, c->run.holder, record->node));
    } else if (policy->min_spare_votes == 0) {
        return;
    }
    if (violates(c, RULE_S49, wrong)) {
        checker_violation(c, c->now, "S49: the result of %s contradicts the options",
                          node_name(c, record->node));
    }
}

void check_warning(struct sim_checker *c)
{
    if (violates(c, RULE_S50, c->run.warned_at != 0)) {
        checker_violation(c, c->now, "S50: warn_after is reported twice");
    }
    c->run.warned_at = c->now;
}

static void check_warn_after(struct sim_checker *c, const struct cau_record *record)
{
    cau_msec limit = run_options(c)->policy.warn_after_ms;
    bool noted = (record->notes & CAU_NOTE_WARN_AFTER) != 0;
    cau_msec warned =
        c->run.warned_at != 0 ? record->run_ms - (c->now - c->run.warned_at) / MS : record->run_ms;
    if ((noted || limit != CAU_NEVER) &&
        violates_unless(c, RULE_S50, noted ? warned < limit : record->run_ms > limit,
                        exempt_if(noted && c->run.holder > 0, EXEMPT_PREDECESSOR))) {
        checker_violation(c, c->now, "S50: the warning of warn_after %s",
                          noted ? "comes too early" : "is missing");
    }
}

/* Does the run end for a limit that it has not reached, or with the wrong status for it? */
static bool ends_wrongly(const struct sim_checker *c, const struct cau_record *record)
{
    const struct cau_policy *policy = &run_options(c)->policy;
    bool failed = record->status == CAU_STATUS_FAILED,
         canceled = record->status == CAU_STATUS_CANCELED;
    uint32_t failures = c->coordinators[c->run.holder].failed_count;
    cau_msec stop_after = limit_left(c, c->run.holder, policy->stop_after_ms);
    cau_msec begin_until = limit_left(c, c->run.holder, policy->begin_until_ms);
    switch (record->why) {
    case CAU_WHY_NONE:
        return failures > policy->max_failed_nodes || record->run_ms > stop_after;
    case CAU_WHY_MAX_FAILED_NODES_EXCEEDED:
        return !failed || failures <= policy->max_failed_nodes;
    case CAU_WHY_MAX_LOST_NODES_EXCEEDED:
        return !failed || c->run.lost_nodes <= policy->max_lost_nodes;
    case CAU_WHY_STOP_AFTER:
        return !canceled || record->run_ms < stop_after;
    case CAU_WHY_BEGIN_UNTIL: /* the next window may open after it */
        return !canceled || (record->run_ms < begin_until && run_options(c)->window_count == 0);
    case CAU_WHY_NODE_UNVERIFIED:
    case CAU_WHY_CANNOT_HOST:
    case CAU_WHY_FENCING_FAILED:
    case CAU_WHY_QDEVICE_NOT_VOTING:
    case CAU_WHY_LINK_LOST:
    case CAU_WHY_UNIT_INACTIVE:
    case CAU_WHY_SECOND_COPY:
    case CAU_WHY_SERVICE_NOT_RECOVERED:
        return !failed || policy->recover_limit_ms == 0 || !c->run.recovery_expired;
    case CAU_WHY_SERVICE_FAILED:
    case CAU_WHY_DAEMON_FAILED:
        return !failed || policy->recover_limit_ms == 0;
    default:
        return record->why == CAU_WHY_WARN_AFTER || record->why == CAU_WHY_SPARE_VOTES;
    }
}

void check_run_finished(struct sim_checker *c, const struct cau_record *record)
{
    if (record->why == CAU_WHY_NONE && c->run.needed_retries &&
        violates(c, RULE_S48, c->run.unretried != 0)) {
        checker_violation(c, c->now, "S48: %s has failed with retries left",
                          node_name(c, c->run.unretried - 1));
    }
    if (violates_unless(
            c, RULE_S49, ends_wrongly(c, record),
            exempt_if(c->run.holder > 0 && record->why != CAU_WHY_NONE, EXEMPT_PREDECESSOR))) {
        checker_violation(c, c->now,
                          "S49: the run ends with the reason %s, which contradicts its limits",
                          cau_word(&cau_words_reason, record->why));
    }
    check_warn_after(c, record);
}
