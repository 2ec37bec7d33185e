/* Rules for the time in which Pacemaker waits for fencing, quorum or a cleanup: S87 and S88
 * [SPEC 9.21]. They are part of the judge, which keeps the world. */
#include "core/driver/words.h"
#include "sim/checker/state.h"

static bool knows_fact(const struct sim_checker *c, uint32_t node, enum judged_fact fact)
{
    const struct judged_node *judged = &c->judged[node];
    return judged->holds[fact] && judge_is_known(c, judged->since[fact], c->now);
}

/* ---- S87: no blame for a delay that Pacemaker imposes ---- */

/* Can the run know that no service may start on the node, whatever was installed there? */
static bool knows_starts_are_barred(const struct sim_checker *c, uint32_t node)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        if (n != node && knows_fact(c, n, FACT_TO_BE_FENCED)) {
            return true;
        }
    }
    return c->quorum_lost_at < c->now - checker_slack(c) - NEXT_VIEW;
}

static bool has_other_unrecovered(const struct sim_checker *c, uint32_t node)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        if (n != node && c->judged[n].run.unrecovered) {
            return true;
        }
    }
    return false;
}

static void on_error(struct sim_checker *c, const struct cau_record *error)
{
    struct judged_run *run = &c->judged[error->node].run;
    bool is_barred = knows_starts_are_barred(c, error->node);
    bool is_unrecovered = error->why == CAU_WHY_SERVICE_NOT_RECOVERED;
    run->unrecovered |= is_unrecovered;
    if (is_unrecovered && has_other_unrecovered(c, error->node)) {
        /* That may be only the reason of the stop, so its mark decides. */
        run->false_blame = is_barred ? CAU_WHY_SERVICE_NOT_RECOVERED : CAU_WHY_NONE;
    } else if (is_unrecovered && violates(c, RULE_S87, is_barred)) {
        checker_violation(c, c->now, "S87: %s is blamed for a service that may not start",
                          node_name(c, error->node));
    } else if (is_unrecovered) { /* an earlier obstacle has ended, and does not excuse this */
        run->false_blame = CAU_WHY_NONE;
    } else if (error->why == CAU_WHY_GATE_TIMEOUT && run->changed) {
        run->false_blame = is_barred ? CAU_WHY_GATE_TIMEOUT : CAU_WHY_NONE;
    } else if (error->why == CAU_WHY_QUORUM_LOST && error->state == CAU_NODE_RESUMING) {
        run->false_blame = is_barred ? CAU_WHY_SERVICE_NOT_RECOVERED : CAU_WHY_NONE;
    }
}

void check_mark_blames_no_delay(struct sim_checker *c, uint32_t node, uint8_t mark, sim_nsec now)
{
    uint8_t false_blame = c->judged[node].run.false_blame;
    if (false_blame != CAU_WHY_NONE && !c->nodes[node].was_marked &&
        violates(c, RULE_S87, mark == false_blame)) {
        checker_violation(c, now, "S87: %s is marked %s, although no service could start",
                          node_name(c, node), cau_word(&cau_words_reason, mark));
    }
}

/* ---- S88: the operator learns that a person is needed ---- */

static uint64_t bit_of(uint32_t coordinator)
{
    return UINT64_C(1) << coordinator % 64;
}

void fencing_remark(struct sim_checker *c, uint32_t coordinator, const struct cau_record *record)
{
    bool unfenced = record->why == CAU_WHY_NODE_UNFENCED;
    if (c->judge.world == NULL || (!unfenced && record->why != CAU_WHY_NODE_BLOCKED)) {
        return;
    }
    c->judged[record->node].reported_by[unfenced ? FACT_UNFENCED : FACT_BLOCKED] |=
        bit_of(coordinator);
    if (violates(c, RULE_S88,
                 !c->judge.happened[unfenced ? SIM_FENCING_FAILED : SIM_ROLE_BLOCKED])) {
        checker_violation(c, c->now, "S88: %s is reported of %s, but did not happen",
                          cau_word(&cau_words_reason, record->why), node_name(c, record->node));
    }
}

static void check_reported(struct sim_checker *c, uint32_t node, enum judged_fact fact)
{
    bool reported = (c->judged[node].reported_by[fact] & bit_of(c->run.holder)) != 0;
    if (knows_fact(c, node, fact) &&
        violates_unless(
            c, RULE_S88, !reported,
            exempt_if(c->scenario->coordinators[c->run.holder].resumes, EXEMPT_JOURNAL_REPLAY))) {
        checker_violation(c, c->now, "S88: %s is %s, and the run has not reported it",
                          node_name(c, node), fact == FACT_UNFENCED ? "unfenced" : "blocked");
    }
}

/* Called for a node's result, when the run is still at work. */
static void check_all_reported(struct sim_checker *c)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        check_reported(c, n, FACT_UNFENCED);
        check_reported(c, n, FACT_BLOCKED);
    }
}

void fencing_record(struct sim_checker *c, const struct cau_record *record)
{
    if (record->type == CAU_REC_NODE_RESULT) {
        check_all_reported(c);
    }
    /* The gates' timeout is the node's result at once, and has no record as an error. */
    if (record->type == CAU_REC_NODE_RESULT
            ? record->why == CAU_WHY_GATE_TIMEOUT
            : record->type == CAU_REC_NODE_STATUS && record->transient) {
        on_error(c, record);
    }
}
