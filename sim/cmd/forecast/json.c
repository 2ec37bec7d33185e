/* A forecast as JSON. */
#include "sim/cmd/forecast/answer.h"

static void put_seconds(struct json_writer *json, const char *key, sim_nsec span)
{
    json_put_raw(json, key, span == SIM_NEVER ? "null" : "%.3f", (double)span / 1e9);
}

static const char *node_name(const struct forecast_answer *answer, uint32_t node)
{
    return node == CAU_NO_NODE ? NULL : answer->scenario->nodes[node].name;
}

static void put_names(struct json_writer *json, const char *key,
                      const struct forecast_answer *answer, const uint32_t *nodes, uint32_t count)
{
    json_begin_array(json, key);
    for (uint32_t i = 0; i < count; i++) {
        json_put_string(json, NULL, node_name(answer, nodes[i]));
    }
    json_end(json);
}

/* Nothing unless the reason names a service. */
static void put_service(struct json_writer *json, const struct forecast_answer *answer,
                        uint32_t node, uint8_t why, uint32_t service)
{
    char message[CAU_SENTENCE_MAX];
    if (cau_why_names_service(why)) {
        json_put_string(json, "Service", cau_name_service(&answer->plan.names, service));
        json_put_string(json, "Message",
                        cau_sentence_node(&answer->plan.names, node, why, service, message));
    }
}

static void put_nodes(struct json_writer *json, const struct forecast_answer *answer)
{
    const struct forecast *forecast = &answer->forecast;
    put_names(json, "Order", answer, forecast->order, forecast->order_count);
    json_put_uint(json, "AtOnce", forecast->at_once);
    json_begin_array(json, "NotDone");
    for (uint32_t i = 0; i < answer->scenario->node_count; i++) {
        if (forecast->errors[i] != CAU_WHY_NONE) {
            json_begin_object(json, NULL);
            json_put_string(json, "Node", node_name(answer, i));
            json_put_string(json, "Error", cau_word_reason(forecast->errors[i]));
            put_service(json, answer, i, forecast->errors[i], forecast->error_services[i]);
            json_end(json);
        }
    }
    json_end(json);
}

/* The role that stands for a service: its promoted instance, or else its first. */
static const char *role_name(const struct scenario *scenario, uint32_t index)
{
    const struct scenario_service *service = &scenario->services[index];
    for (uint32_t i = 0; i < service->role_count; i++) {
        if (scenario->roles[service->roles[i]].promoted) {
            return scenario->roles[service->roles[i]].name;
        }
    }
    return scenario->roles[service->roles[0]].name;
}

static void put_roles(struct json_writer *json, const struct forecast_answer *answer)
{
    json_begin_array(json, "Roles");
    for (uint32_t i = 0; i < answer->scenario->service_count; i++) {
        if (answer->forecast.services[i].until_end > 0) {
            json_begin_object(json, NULL);
            json_put_string(json, "Role", role_name(answer->scenario, i));
            put_seconds(json, "DownSeconds", answer->forecast.services[i].until_end);
            json_end(json);
        }
    }
    json_end(json);
}

/* Under the names that a real run's report has: each member of a group with the group's figures. */
static void put_services(struct json_writer *json, const struct forecast_answer *answer)
{
    const struct scenario *scenario = answer->scenario;
    json_begin_array(json, "Services");
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        const struct scenario_service *service = &scenario->services[i];
        const struct scenario_role *role = &scenario->roles[service->roles[0]];
        const struct forecast_service *own = &answer->forecast.services[i];
        uint32_t members = role->clone ? 0 : role->member_count;
        for (uint32_t k = 0; service->guarded && (k == 0 || k < members); k++) {
            json_begin_object(json, NULL);
            json_put_string(json, "Name", members > 0 ? role->members[k] : service->name);
            json_put_string(json, "Group", members > 0 ? service->name : NULL);
            put_seconds(json, "DownSeconds", own->down);
            put_seconds(json, "DownSeconds90", own->down == SIM_NEVER ? SIM_NEVER : own->high);
            put_seconds(json, "DownSecondsAtMost", own->at_most);
            json_put_bool(json, "Unknown", own->at_most > own->down);
            json_put_uint(json, "Outages", own->outages);
            if (service->client_recovery > 0) {
                put_seconds(json, "ClientRecoverySeconds", service->client_recovery);
            }
            json_put_bool(json, "RestartsInPlace", own->restarts_in_place);
            json_put_bool(json, "NotOnCanary", own->not_on_canary);
            json_end(json);
        }
    }
    json_end(json);
}

static void put_waits(struct json_writer *json, const struct forecast_answer *answer)
{
    json_begin_array(json, "Waits");
    for (uint32_t i = 0; i < answer->scenario->node_count; i++) {
        const struct forecast_wait *wait = &answer->forecast.waits[i];
        if (wait->length > 0) {
            json_begin_object(json, NULL);
            json_put_string(json, "Node", node_name(answer, i));
            put_seconds(json, "Seconds", wait->length);
            json_put_string(json, "Reason", cau_word_reason(wait->why));
            put_service(json, answer, i, wait->why, wait->service);
            json_end(json);
        }
    }
    json_end(json);
}

static void put_quorum(struct json_writer *json, const struct forecast_answer *answer)
{
    const struct forecast *forecast = &answer->forecast;
    uint32_t count = forecast->tightest_count;
    json_begin_object(json, "TightestQuorum");
    json_put_string(json, "While",
                    count > 0 ? node_name(answer, forecast->tightest_out[count - 1]) : NULL);
    put_names(json, "Out", answer, forecast->tightest_out, count);
    json_put_bool(json, "Held", forecast->tightest.quorate);
    json_put_uint(json, "Votes", forecast->tightest.total);
    json_put_uint(json, "Needed", forecast->tightest.needed);
    json_end(json);
}

static void put_chances(struct json_writer *json, const char *key,
                        const struct forecast_answer *answer, uint32_t first, uint32_t end)
{
    json_begin_object(json, key);
    for (uint32_t i = first; i < end; i++) {
        struct forecast_risk risk = forecast_risk_at(&answer->forecast.estimate, i);
        CAU_OWNED char *example = sim_estimate_replay(&answer->options, risk.count->first);
        json_begin_object(json, risk.key);
        json_put_uint(json, "Runs", risk.count->hits);
        json_put_raw(json, "Below", "%.3g", risk.count->high);
        json_put_raw(json, "Probability", "%.6g", risk.count->probability);
        json_put_string(json, "Example", example);
        json_end(json);
    }
    json_end(json);
}

static void put_risk(struct json_writer *json, const struct forecast_answer *answer)
{
    put_chances(json, "Events", answer, 0, CAMPAIGN_EVENTS);
    put_chances(json, "Harms", answer, CAMPAIGN_EVENTS, FORECAST_RISKS);
    json_begin_array(json, "Losses");
    for (uint32_t i = 0; i < answer->worst.loss_count; i++) {
        const struct forecast_loss *loss = &answer->worst.losses[i];
        bool down = loss->down > 0;
        json_begin_object(json, NULL);
        json_put_string(json, "Node", node_name(answer, i));
        json_put_string(json, "While", node_name(answer, loss->out));
        json_put_bool(json, "QuorumLost", loss->quorum_lost);
        json_put_string(json, "Role", down ? role_name(answer->scenario, loss->service) : NULL);
        json_put_string(json, "Service",
                        down ? answer->scenario->services[loss->service].name : NULL);
        put_seconds(json, "DownSeconds", loss->down);
        json_end(json);
    }
    json_end(json);
}

/* Where the durations come from. */
static void put_source(struct json_writer *json, const struct scenario *scenario)
{
    struct forecast_usual usual = forecast_usual(scenario);
    json_begin_object(json, "BasedOn");
    json_put_bool(json, "Captured", scenario->captured);
    json_put_uint(json, "Runs", scenario->measured.runs);
    json_put_uint(json, "Restarts", scenario->measured.restarts);
    json_put_uint(json, "Installs", scenario->measured.installs);
    json_put_uint(json, "FailedInstalls", scenario->measured.failures);
    put_seconds(json, "RestartSeconds", usual.restart);
    put_seconds(json, "InstallSeconds", usual.install);
    json_end(json);
}

/* How the runs went that stand for all: when nodes were done, and the end, in seconds. */
static void put_courses(struct json_writer *json, const struct forecast *forecast)
{
    json_begin_array(json, "Courses");
    for (uint32_t i = 0; forecast->courses != NULL && i < FORECAST_COURSES; i++) {
        json_begin_array(json, NULL);
        for (uint32_t k = 0; k < forecast->course_size; k++) {
            json_put_uint(json, NULL,
                          (forecast->courses[i * forecast->course_size + k] + 500) / 1000);
        }
        json_end(json);
    }
    json_end(json);
}

static void put_windows(struct json_writer *json, const struct forecast_answer *answer)
{
    const struct forecast *forecast = &answer->forecast;
    const struct scenario *scenario = answer->scenario;
    json_begin_object(json, "Windows");
    json_put_uint(json, "Least", forecast->windows_least);
    json_put_uint(json, "Most", forecast->windows_most);
    json_put_uint(json, "Begun", forecast->begun);
    json_put_uint(json, "EndedOutside", forecast->late);
    json_put_raw(json, "Low", "%.3g", forecast->late_share.low);
    json_put_raw(json, "High", "%.3g", forecast->late_share.high);
    json_put_raw(json, "FitsWindow", "%.10g",
                 1 - (double)forecast->overruns / forecast->estimate.runs);
    json_end(json);
    json_begin_object(json, "TurnSeconds");
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        put_seconds(json, node_name(answer, i),
                    cau_msec_max(scenario->nodes[i].turn_ms, scenario->options.turn_ms) * 1000000);
    }
    json_end(json);
}

void forecast_json(struct json_writer *json, const struct forecast_answer *answer)
{
    const struct forecast *forecast = &answer->forecast;
    const struct sim_estimate *estimate = &forecast->estimate;
    put_source(json, answer->scenario);
    json_begin_object(json, "DurationSeconds");
    put_seconds(json, "0.05", sim_estimate_length(estimate, 0.05));
    put_seconds(json, "0.5", sim_estimate_length(estimate, 0.5));
    put_seconds(json, "0.9", sim_estimate_length(estimate, 0.9));
    put_seconds(json, "0.95", sim_estimate_length(estimate, 0.95));
    json_end(json);
    json_put_uint(json, "AbortedRuns", estimate->aborted.hits);
    json_begin_object(json, "Before");
    json_put_raw(json, "NodeDown", "%.6g", estimate->down_before.probability);
    json_put_raw(json, "NoQuorum", "%.6g", estimate->no_quorum_before.probability);
    json_end(json);
    put_seconds(json, "EndsAfterSeconds", forecast->ends_after);
    json_put_string(json, "Error",
                    forecast->why == CAU_WHY_NONE ? NULL : cau_word_reason(forecast->why));
    put_nodes(json, answer);
    put_roles(json, answer);
    put_services(json, answer);
    put_waits(json, answer);
    put_quorum(json, answer);
    put_risk(json, answer);
    if (answer->scenario->options.window_count > 0) {
        put_windows(json, answer);
    }
    put_courses(json, forecast);
    required_put_json(json, answer->required, &answer->assessment, estimate);
    stops_put_json(json, &answer->forecast.estimate.stops);
    if (answer->fit.margin != NULL) {
        json_begin_object(json, "WithoutMargin");
        json_put_string(json, "Option", answer->fit.margin);
        json_put_raw(json, "InTime", "%.10g", answer->fit.share_without_margin);
        json_end(json);
    }
    if (answer->fit.flags != NULL && *answer->fit.flags != '\0') {
        json_begin_object(json, "ToFit");
        json_put_string(json, "Flags", answer->fit.flags);
        json_put_raw(json, "InTime", "%.10g", answer->fit.share);
        json_put_bool(json, "Enough", answer->fit.is_enough);
        json_end(json);
    }
}
