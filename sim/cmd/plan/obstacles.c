/* What keeps a plan from being ready: the errors of the check, and failures in the simulated run.
 */
#include "sim/cmd/plan/plan.h"

#include "scenarios/format/coverage.h"

/* ---- findings ---- */

static bool has_reason(const cJSON *finding, uint8_t why)
{
    return streq(json_get_string(finding, "Reason", NULL), cau_word_reason(why));
}

static bool is_error(const cJSON *finding)
{
    return streq(json_get_string(finding, "Severity", ""), "Error");
}

/* Adds a finding, or only its node if another node has the same one. */
static void add_finding(cJSON *findings, const cJSON *finding)
{
    const char *node = json_get_string(finding, "Node", NULL);
    for (cJSON *known = findings->child; node != NULL && known != NULL; known = known->next) {
        if (cJSON_Compare(json_get(known, "Message"), json_get(finding, "Message"), true) &&
            cJSON_Compare(json_get(known, "Remedy"), json_get(finding, "Remedy"), true)) {
            CAU_OWNED char *nodes = xasprintf("%s, %s", json_get_string(known, "Node", ""), node);
            json_set_string(known, "Node", nodes);
            return;
        }
    }
    json_append(findings, cJSON_Duplicate(finding, true));
}

static bool is_simulated(const struct plan *plan, const cJSON *finding)
{
    const struct forecast *forecast = &plan->answer.forecast;
    bool found = has_reason(finding, forecast->why) || has_reason(finding, forecast->stall.why);
    for (uint32_t i = 0; i < plan->question.scenario->node_count; i++) {
        found |= has_reason(finding, forecast->errors[i]);
    }
    return found;
}

static bool is_excluded(const struct plan *plan, const char *node)
{
    const struct scenario *scenario = plan->question.scenario;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (streq(scenario->nodes[i].name, node)) {
            return plan->answer.plan.plan.nodes[i].excluded;
        }
    }
    return false;
}

/* A scenario's findings were made without options. Does this one hold with those of the plan? Where
 * options or edited votes can lift a refusal, the simulation decides: it has the same guard. */
static bool still_applies(const struct plan *plan, const cJSON *finding)
{
    const struct cau_options *options = &plan->question.scenario->options;
    const char *rule = json_get_string(finding, "Rule", "");
    bool relaxes_guard = options->policy.pause != CAU_PAUSE_AUTO || options->may_stop_count > 0 ||
                         options->elects_late_count > 0 || options->min_instance_count > 0;
    if (strv_contains(&plan->skip, rule) ||
        is_excluded(plan, json_get_string(finding, "Node", ""))) {
        return false;
    }
    if (has_reason(finding, CAU_WHY_UNPROTECTED)) {
        return is_simulated(plan, finding);
    }
    if (streq(rule, "dlm")) {
        return options->policy.pause == CAU_PAUSE_NO_DRAIN;
    }
    if (scenario_lacks_refusal(plan->question.scenario, finding)) {
        return true;
    }
    if (starts_with(rule, "drain") &&
        (relaxes_guard || has_reason(finding, CAU_WHY_QUORUM_WOULD_BE_LOST))) {
        return is_simulated(plan, finding);
    }
    return true;
}

void plan_add_findings(struct plan *plan)
{
    const struct cau_policy *policy = &plan->question.scenario->options.policy;
    bool is_stored = plan->captured == NULL && !plan->is_file;
    plan->findings = xcheck(cJSON_CreateArray());
    JSON_FOR_EACH (finding, json_get(plan->check, "Findings")) {
        if (!is_stored || still_applies(plan, finding)) {
            add_finding(plan->findings, finding);
        }
    }
    JSON_FOR_EACH (finding, plan->findings) {
        /* On a live cluster the dry run is refused for this warning. */
        bool refuses = plan->captured == NULL && has_reason(finding, CAU_WHY_SUSPECT_UPDATE) &&
                       !policy->retry_suspects;
        if (is_error(finding) || refuses) {
            strv_addf(&plan->obstacles, "%s: %s [%s]", json_get_string(finding, "Node", "cluster"),
                      json_get_string(finding, "Message", ""),
                      json_get_string(finding, "Rule", ""));
        }
    }
}

/* ---- the simulated run ---- */

/* Returns the finding that explains why a node (or with NULL, the run) fails; or NULL. */
static const cJSON *find_cause(const struct plan *plan, const char *node, uint8_t why)
{
    JSON_FOR_EACH (finding, plan->findings) {
        STRV nodes = {0};
        strv_split(&nodes, json_get_string(finding, "Node", ""), ", ");
        if (has_reason(finding, why) && (node == NULL || strv_contains(&nodes, node))) {
            return finding;
        }
    }
    return NULL;
}

/* Adds "WHAT: CAUSE", unless an error of the check has named the cause. `node` may be CAU_NO_NODE.
 */
static void add_failure(struct plan *plan, const char *what, uint32_t node, uint8_t why,
                        uint32_t service)
{
    const struct forecast_answer *answer = &plan->answer;
    const cJSON *finding =
        find_cause(plan, node != CAU_NO_NODE ? answer->scenario->nodes[node].name : NULL, why);
    char sentence[CAU_SENTENCE_MAX];
    CAU_TEXT(cause);
    if (finding != NULL && is_error(finding)) {
        return;
    }
    if (finding != NULL) {
        cau_text_printf(&cause, "%s [%s]",
                        json_get_string(finding, "Cause", json_get_string(finding, "Message", "")),
                        json_get_string(finding, "Rule", ""));
    } else if (why == CAU_WHY_SERVICE_FAILED || why == CAU_WHY_SERVICE_NOT_RECOVERED) {
        forecast_append_rejoin_obstacle(&cause, answer, service);
    } else if (why == CAU_WHY_UNPROTECTED) {
        forecast_append_hazards(&cause, answer);
    }
    if (cause.size == 0) {
        cau_text_say(&cause, node == CAU_NO_NODE ? cau_sentence_reason(why)
                                                 : cau_sentence_node(&answer->plan.names, node, why,
                                                                     service, sentence));
    }
    strv_addf(&plan->obstacles, "%s: %s", what, cause.data);
}

static void add_failure_of_run(struct plan *plan)
{
    const struct scenario *scenario = plan->question.scenario;
    const struct forecast *forecast = &plan->answer.forecast;
    uint32_t missed = 0, failed = CAU_NO_NODE;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (forecast->errors[i] != CAU_WHY_NONE && forecast->errors[i] != CAU_WHY_EXCLUDED) {
            missed++;
            failed = failed == CAU_NO_NODE && !forecast->skipped[i] ? i : failed;
        }
    }
    uint8_t error = failed != CAU_NO_NODE ? forecast->errors[failed] : CAU_WHY_NONE;
    CAU_TEXT(what);
    if (forecast->stall.why != CAU_WHY_NONE) {
        const struct forecast_stall *stall = &forecast->stall;
        cau_text_printf(&what, "%s waits in every window", scenario->nodes[stall->node].name);
        add_failure(plan, what.data, stall->node, stall->why, stall->service);
    } else if (forecast->why != CAU_WHY_NONE && failed != CAU_NO_NODE &&
               (forecast->why == CAU_WHY_MAX_FAILED_NODES_EXCEEDED || forecast->why == error)) {
        cau_text_printf(&what, "the simulated run stops after %s fails",
                        scenario->nodes[failed].name);
        add_failure(plan, what.data, failed, error, forecast->error_services[failed]);
    } else if (forecast->why == CAU_WHY_SUSPECT_UPDATE && forecast->order_count == 0 &&
               failed == CAU_NO_NODE) {
        add_failure(plan, "the run would install nothing", CAU_NO_NODE, forecast->why, 0);
    } else if (forecast->why != CAU_WHY_NONE && forecast->why != CAU_WHY_SUSPECT_UPDATE) {
        add_failure(plan, "the simulated run stops", CAU_NO_NODE, forecast->why, 0);
    } else if (failed != CAU_NO_NODE) {
        cau_text_printf(&what, "the simulated run does not update %u node%s; %s fails", missed,
                        plan_plural(missed), scenario->nodes[failed].name);
        add_failure(plan, what.data, failed, error, forecast->error_services[failed]);
    } else if (missed > 0) {
        strv_addf(&plan->obstacles, "the simulated run does not update %u node%s", missed,
                  plan_plural(missed));
    } else if (sim_estimate_length(&forecast->estimate, 0.5) == SIM_NEVER) {
        strv_add(&plan->obstacles, "the simulated run does not finish");
    }
}

void plan_add_simulated_obstacles(struct plan *plan)
{
    const struct scenario *scenario = plan->question.scenario;
    add_failure_of_run(plan);
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        if (plan->answer.forecast.services[i].down == SIM_NEVER) {
            strv_addf(&plan->obstacles, "the simulated run leaves %s down",
                      scenario->services[i].name);
        }
    }
    if (sim_has_later_rollback(scenario)) {
        strv_add(&plan->obstacles,
                 "the scenario rolls the updates back; rehearse that with `caucus simulate`");
    }
    if (plan->worst.defect) {
        strv_add(&plan->obstacles,
                 "a simulated fault reveals a bug in Caucus; `caucus verify` has the details");
    }
}
