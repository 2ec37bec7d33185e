/* See experiments.h. */
#include "sim/cmd/simulate/experiments.h"

#include "core/driver/report/json_tree.h"
#include "core/driver/report/model.h"
#include "sim/run/expect.h"

#define SUGGESTIONS_MAX 2u

/* The option that answers a reason for which a run or a node has ended. */
static const struct {
    uint8_t why;
    const char *flags, *purpose;
} answers[] = {
    {CAU_WHY_STOP_AFTER, "--stop-after 7d", "how long the whole run takes"},
    {CAU_WHY_SERVICE_NOT_RECOVERED, "--recover-limit 4h", "whether a longer wait helps"},
    {CAU_WHY_GATE_TIMEOUT, "--not-now-limit 1d", "whether a longer wait helps"},
    {CAU_WHY_SUSPECT_UPDATE, "--retry-suspects", "what the suspects do"},
    {CAU_WHY_REPAIR_UNPROVEN, "--retry-suspects", "what the suspects do"},
};

static void suggest(cJSON *list, const char *flags, const char *purpose)
{
    if (json_count(list) < SUGGESTIONS_MAX) {
        CAU_OWNED char *text = xasprintf("try `%s` to see %s", flags, purpose);
        json_append(list, cJSON_CreateString(text));
    }
}

static void suggest_for_bad_update(cJSON *list, const struct cau_policy *policy,
                                   const struct cau_report *report, const cJSON *context)
{
    size_t reached = 0;
    bool can_roll_back = false;
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        reached += node->changed;
        can_roll_back |= (node->conditions & CAU_CONDITIONS_ABSENT) == 0 &&
                         cau_context_mark(context, node->name, NULL) == CAU_MARK_SUSPECT;
    }
    if (reached > 1 && policy->canary == 0) {
        suggest(list, "--canary auto", "whether the update reaches fewer nodes");
    }
    if (can_roll_back && !policy->auto_rollback) {
        suggest(list, "--auto-rollback", "Caucus roll the update back");
    }
}

static void suggest_fault(cJSON *list, const struct scenario *scenario)
{
    CAU_TEXT(flags);
    const struct scenario_node *node = &scenario->nodes[scenario->node_count - 1];
    bool has_sites = node->site != scenario->nodes[0].site;
    CAU_OWNED char *fault =
        has_sites ? xasprintf("site_power:site=%s,at=2m", scenario->sites[node->site].name)
                  : xasprintf("crash:node=%s,at=2m", node->name);
    cau_text_say(&flags, "--fault ");
    cau_text_word(&flags, fault);
    suggest(list, flags.data, has_sites ? "a site fail" : "a node fail");
}

static bool has_permanent_fault(const struct sim_outcome *outcome)
{
    for (uint32_t i = 0; i < outcome->fault_count; i++) {
        const struct scenario_fault *fault = &outcome->event_log.scenario->faults[i];
        uint32_t traits = scenario_fault_traits[fault->kind];
        const struct scenario_dist *length = traits & UNTIL_REPAIR ? &fault->repair : &fault->lasts;
        if (outcome->faults[i] > 0 && !(traits & UNTIL_USED) && !fault->recorded &&
            length->a == SIM_NEVER) {
            return true;
        }
    }
    return false;
}

static bool affects_all_nodes(int why)
{
    return cau_reason_has(why, CAU_REASON_BLOCKS_ALL) || why == CAU_WHY_QUORUM_LOST ||
           why == CAU_WHY_SUSPEND_TIMEOUT || why == CAU_WHY_STORAGE_DEGRADED;
}

/* Higher limits help only if nodes were left, and neither quorum nor storage is in trouble. */
static bool might_go_on(const struct sim_outcome *outcome, const struct cau_report *report)
{
    for (uint32_t i = 0; i < outcome->coordinator_count; i++) {
        if (affects_all_nodes(outcome->coordinators[i].status.why)) {
            return false;
        }
    }
    bool any_left = false;
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        if (affects_all_nodes(cau_word_value(&cau_words_reason, node->error.id))) {
            return false;
        }
        any_left |= streq(node->error.id, report->error.id) && node->conditions == 0;
    }
    return any_left && !report->standing.no_quorum;
}

static void suggest_for_caucus(cJSON *list, const struct sim_outcome *outcome,
                               const struct cau_report *report, const cJSON *context)
{
    const struct scenario *scenario = outcome->event_log.scenario;
    const struct cau_policy *policy =
        &scenario->coordinators[sim_principal(outcome)].options.policy;
    const struct cau_status_run *run = &outcome->coordinators[sim_principal(outcome)].status;
    const cJSON *simulation = cau_context_simulation(context);
    bool harmed =
        run->status != CAU_STATUS_SUCCEEDED || json_get_string(simulation, "Later", NULL) != NULL;
    if (harmed && json_count(json_get(simulation, "BadUpdates")) > 0 && !policy->rollback) {
        suggest_for_bad_update(list, policy, report, context);
    } else if (harmed && has_permanent_fault(outcome)) {
        json_append(list, cJSON_CreateString("try a fault that ends, with `lasts=5m` in --fault"));
    } else if (sim_is_limit_exceeded(run->why) && might_go_on(outcome, report)) {
        CAU_OWNED char *flags = xasprintf("--max-failed-nodes %u --max-lost-nodes %u",
                                          scenario->node_count - 1, scenario->node_count - 1);
        suggest(list, flags, "if it could go on");
    } else if (run->status == CAU_STATUS_PARTIALLY_FAILED && run->nodes_failed > 0) {
        suggest(list, "--max-failed-nodes 0", "whether the run stops earlier");
    }
    /* A replica cannot catch up without a primary, however long the run waits. */
    bool is_stuck =
        report->standing.services_without_successor.count > 0 || sim_is_endless(outcome);
    for (size_t i = 0; !is_stuck && i < ARRAY_SIZE(answers); i++) {
        if (run->why == answers[i].why ||
            streq(report->first_cause.id, cau_word_reason(answers[i].why))) {
            suggest(list, answers[i].flags, answers[i].purpose);
        }
    }
}

cJSON *experiments_suggest(const struct sim_outcome *outcome, const cJSON *context,
                           const char *text)
{
    cJSON *list = xcheck(cJSON_CreateArray());
    CAU_REPORT report;
    cau_report_parse(&report, text);
    if (!outcome->by_rival) {
        suggest_for_caucus(list, outcome, &report, context);
    }
    if (json_count(list) > 0) {
        return list;
    }
    if (streq(report.status, cau_word_status(CAU_STATUS_SUCCEEDED)) && report.node_count > 0 &&
        json_count(json_get(cau_context_simulation(context), "Faults")) == 0) {
        suggest_fault(list, outcome->event_log.scenario);
    } else {
        suggest(list, "--progress", "each decision and its reason");
    }
    return list;
}
