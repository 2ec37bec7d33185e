/* L8: windows in which no node is worked on or judged are few, and the waits in them add up. */
#include "sim/checker/state.h"

void idle_windows_reset(struct sim_checker *c)
{
    c->judge.idle_windows = c->judge.takeovers = 0;
    c->judge.idle_window = c->judge.idle_unsaved = false;
}

/* All timeouts that one wait of a node can pass through. */
static cau_msec longest_wait(const struct sim_checker *c)
{
    const struct cau_policy p = checker_fitted_policy(c);
    return cau_msec_add(cau_msec_add(p.reboot_timeout_ms, p.quorum_wait_ms),
                        cau_msec_add(p.suspend_timeout_ms, p.storage_repair_timeout_ms));
}

/* Returns the kind of wait that the record reports, or CAU_WHY_NONE. */
static uint8_t kind_of_wait(const struct cau_record *record)
{
    if (cau_final(record->state)) {
        return CAU_WHY_NONE;
    }
    if (cau_reason_has(record->why, CAU_REASON_NODE_FAULT)) {
        return CAU_WHY_NODE_NOT_MEMBER;
    }
    bool adds_up = record->why == CAU_WHY_STORAGE_DEGRADED ||
                   record->why == CAU_WHY_QUORUM_WOULD_BE_LOST ||
                   record->why == CAU_WHY_CLUSTER_MAINTENANCE;
    return adds_up ? record->why : CAU_WHY_NONE;
}

static void end_wait(const struct sim_checker *c, struct judged_run *node)
{
    node->waited += node->waits_since != 0 ? c->now - node->waits_since : 0;
    node->waits_since = 0;
}

static void on_status(const struct sim_checker *c, const struct cau_record *record)
{
    struct judged_run *node = &c->judged[record->node].run;
    uint8_t kind = kind_of_wait(record);
    end_wait(c, node);
    if (kind != CAU_WHY_NONE) {
        node->waited = kind == node->waits_for ? node->waited : 0;
        node->waits_for = kind;
        node->waits_since = c->now;
    } else if (cau_reason_has(record->why, CAU_REASON_BLOCKS_ALL)) {
        node->waited = 0; /* it waits for something else now */
    }
}

/* May the run have been paused in this window? */
static bool may_be_paused(const struct sim_checker *c)
{
    sim_nsec paused_at = c->run.paused_at != 0 ? c->run.paused_at : LONG_AGO, resumed_at = LONG_AGO;
    for (uint32_t i = 0; i < c->scenario->request_count; i++) {
        const struct scenario_request *request = &c->scenario->requests[i];
        if (request->kind == CAU_REQUEST_PAUSE &&
            (request->at <= c->now || request->at == SIM_NEVER)) {
            paused_at = MAX(paused_at, request->at); /* without a time, it comes with some event */
        } else if (request->kind == CAU_REQUEST_RESUME && request->at < c->judge.locked_at) {
            resumed_at = MAX(resumed_at, request->at);
        }
    }
    /* A successor may have inherited the pause of `step`. */
    bool inherited = run_options(c)->policy.step && c->run.holder > 0;
    return inherited || (paused_at != LONG_AGO && resumed_at - SETTLED < paused_at);
}

/* The run rests until the next window. A pause has no limit, and a lost message has its own. */
static void on_rest(struct sim_checker *c)
{
    bool is_idle = c->judge.idle_window && c->lost_until < c->judge.locked_at && !may_be_paused(c);
    c->judge.locked_at = SIM_NEVER;
    c->judge.idle_windows += is_idle;
    c->judge.idle_unsaved = is_idle;
    /* Each further coordinator may rest once without having had a window. */
    if (violates(c, RULE_L8, c->judge.idle_windows > IDLE_WINDOWS + c->judge.takeovers)) {
        checker_violation(c, c->now, "L8: the run has passed %u idle windows in a row",
                          c->judge.idle_windows);
    }
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        struct judged_run *node = &c->judged[n].run;
        end_wait(c, node);
        node->waited = is_idle && c->cuts == 0 ? node->waited : 0;
        if (node->waited > 0 && violates(c, RULE_L8, node->waited / MS > longest_wait(c))) {
            checker_violation(c, c->now, "L8: %s has waited for %lld s in idle windows",
                              node_name(c, n), (long long)(node->waited / MS / 1000));
        }
    }
}

static void on_locking(struct sim_checker *c)
{
    bool is_takeover = c->judge.locked_at != SIM_NEVER || c->judge.holder != c->run.holder;
    if (c->run.lockings == 1) {
        idle_windows_reset(c);
    } else {
        c->judge.takeovers += is_takeover;
        c->judge.idle_windows -= c->judge.idle_unsaved && is_takeover;
        c->judge.idle_unsaved = false;
    }
    c->judge.holder = c->run.holder;
    c->judge.idle_window = true;
    c->judge.locked_at = c->now;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        struct judged_run *node = &c->judged[n].run;
        node->waited = is_takeover ? 0 : node->waited; /* it may not have been stored */
        node->waits_since = 0;
    }
}

void idle_windows_record(struct sim_checker *c, const struct cau_record *record)
{
    if (record->type == CAU_REC_ACTIVITY_ID_MAP) {
        on_locking(c);
    }
    /* A status comes first if the result has to wait for a resume. */
    bool is_result = record->type == CAU_REC_NODE_RESULT ||
                     (record->type == CAU_REC_NODE_STATUS && record->node != CAU_NO_NODE &&
                      cau_final(record->state));
    if (is_result && !c->turns[record->node].finished) {
        idle_windows_reset(c);
    }
    if (record->type != CAU_REC_NODE_STATUS || record->node == CAU_NO_NODE || record->transient ||
        record->conditions != 0) {
        return;
    }
    on_status(c, record);
    if (record->why == CAU_WHY_WINDOW_CLOSED && c->judge.locked_at != SIM_NEVER) {
        on_rest(c);
    } else if (checker_is_postponement(record->why)) {
        c->judge.idle_window = false; /* S20 bounds those */
    }
}
