/* See forecast_json.h. */
#include "sim/cmd/forecast_json.h"

#include "core/driver/words.h"
#include "scenarios/format/plan.h"
#include "sim/cmd/forecast_text.h"

#include <inttypes.h>

/* `key` is all that stands before the value. */
static void say_text(struct cau_text *text, const char *key, const char *value)
{
    cau_text_say(text, key);
    if (value == NULL) {
        cau_text_say(text, "null");
    } else {
        cau_text_quote(text, value);
    }
}

static void say_seconds(struct cau_text *text, const char *key, sim_nsec span)
{
    cau_text_say(text, key);
    if (span == SIM_NEVER) {
        cau_text_say(text, "null");
    } else {
        cau_text_printf(text, "%.3f", (double)span / 1e9);
    }
}

static const char *node_name(const struct forecast_answer *answer, uint32_t node)
{
    return node == CAU_NO_NODE ? NULL : answer->scenario->nodes[node].name;
}

/* Nothing unless the reason names a service. */
static void append_service(struct cau_text *text, const struct forecast_answer *answer,
                           uint32_t node, uint8_t why, uint32_t service)
{
    char message[CAU_SENTENCE_MAX];
    if (cau_why_names_service(why)) {
        say_text(text, ",\"Service\":", cau_name_service(answer->names, service));
        say_text(text,
                 ",\"Message\":", cau_sentence_node(answer->names, node, why, service, message));
    }
}

static void say_nodes(struct cau_text *text, const struct forecast_answer *answer)
{
    const struct forecast *forecast = answer->forecast;
    const char *between = "";
    cau_text_say(text, ",\"Order\":[");
    for (uint32_t i = 0; i < forecast->order_count; i++) {
        say_text(text, i == 0 ? "" : ",", node_name(answer, forecast->order[i]));
    }
    cau_text_printf(text, "],\"AtOnce\":%" PRIu32 ",\"NotDone\":[", forecast->at_once);
    for (uint32_t i = 0; i < answer->scenario->node_count; i++) {
        if (forecast->errors[i] != CAU_WHY_NONE) {
            cau_text_say(text, between);
            say_text(text, "{\"Node\":", node_name(answer, i));
            say_text(text, ",\"Error\":", cau_word_reason(forecast->errors[i]));
            append_service(text, answer, i, forecast->errors[i], forecast->error_services[i]);
            cau_text_say(text, "}");
            between = ",";
        }
    }
    cau_text_say(text, "]");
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

static void say_roles(struct cau_text *text, const struct forecast_answer *answer)
{
    const char *between = "";
    cau_text_say(text, ",\"Roles\":[");
    for (uint32_t i = 0; i < answer->scenario->service_count; i++) {
        if (answer->forecast->services[i].until_end > 0) {
            cau_text_say(text, between);
            say_text(text, "{\"Role\":", role_name(answer->scenario, i));
            say_seconds(text, ",\"DownSeconds\":", answer->forecast->services[i].until_end);
            cau_text_say(text, "}");
            between = ",";
        }
    }
    cau_text_say(text, "]");
}

/* Under the names that a real run's report has: each member of a group with the group's figures. */
static void append_services(struct cau_text *text, const struct forecast_answer *answer)
{
    const struct scenario *scenario = answer->scenario;
    const char *between = "";
    cau_text_say(text, ",\"Services\":[");
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        const struct scenario_service *service = &scenario->services[i];
        const struct scenario_role *role = &scenario->roles[service->roles[0]];
        const struct forecast_service *own = &answer->forecast->services[i];
        uint32_t members = role->clone ? 0 : role->member_count;
        for (uint32_t k = 0; service->guarded && (k == 0 || k < members); k++) {
            cau_text_say(text, between);
            say_text(text, "{\"Name\":", members > 0 ? role->members[k] : service->name);
            say_text(text, ",\"Group\":", members > 0 ? service->name : NULL);
            say_seconds(text, ",\"DownSeconds\":", own->down);
            say_seconds(text,
                        ",\"DownSeconds90\":", own->down == SIM_NEVER ? SIM_NEVER : own->high);
            say_seconds(text, ",\"DownSecondsAtMost\":", own->at_most);
            cau_text_printf(text, ",\"Unknown\":%s,\"Outages\":%" PRIu32 ",\"RestartsInPlace\":%s}",
                            own->at_most > own->down ? "true" : "false", own->outages,
                            own->restarts_in_place ? "true" : "false");
            between = ",";
        }
    }
    cau_text_say(text, "]");
}

static void append_waits(struct cau_text *text, const struct forecast_answer *answer)
{
    const char *between = "";
    cau_text_say(text, ",\"Waits\":[");
    for (uint32_t i = 0; i < answer->scenario->node_count; i++) {
        const struct forecast_wait *wait = &answer->forecast->waits[i];
        if (wait->length > 0) {
            cau_text_say(text, between);
            say_text(text, "{\"Node\":", node_name(answer, i));
            say_seconds(text, ",\"Seconds\":", wait->length);
            say_text(text, ",\"Reason\":", cau_word_reason(wait->why));
            append_service(text, answer, i, wait->why, wait->service);
            cau_text_say(text, "}");
            between = ",";
        }
    }
    cau_text_say(text, "]");
}

static void say_risk(struct cau_text *text, const struct forecast_answer *answer)
{
    const struct forecast *forecast = answer->forecast;
    cau_text_say(text, ",\"Events\":{");
    for (uint32_t i = 0; i < CAMPAIGN_EVENTS; i++) {
        say_text(text, i == 0 ? "" : ",", campaign_event_words.list[i]);
        cau_text_printf(text, ":{\"Runs\":%" PRIu32 ",\"Below\":%.3g}",
                        forecast->estimate.events[i].hits, forecast->estimate.events[i].high);
    }
    cau_text_say(text, "},\"Losses\":[");
    for (uint32_t i = 0; i < answer->worst->loss_count; i++) {
        const struct forecast_loss *loss = &answer->worst->losses[i];
        say_text(text, i == 0 ? "{\"Node\":" : ",{\"Node\":", node_name(answer, i));
        say_text(text, ",\"While\":", node_name(answer, loss->out));
        cau_text_printf(text, ",\"QuorumLost\":%s", loss->quorum_lost ? "true" : "false");
        say_text(text,
                 ",\"Role\":", loss->down > 0 ? role_name(answer->scenario, loss->service) : NULL);
        say_text(text, ",\"Service\":",
                 loss->down > 0 ? answer->scenario->services[loss->service].name : NULL);
        say_seconds(text, ",\"DownSeconds\":", loss->down);
        cau_text_say(text, "}");
    }
    cau_text_say(text, "]");
}

/* Where the durations come from. */
static void say_source(struct cau_text *text, const struct scenario *scenario)
{
    const struct scenario_measured *from = &scenario->measured;
    struct forecast_usual usual = forecast_usual(scenario);
    cau_text_say(text, ",\"BasedOn\":{\"Captured\":");
    cau_text_say(text, scenario->captured ? "true" : "false");
    cau_text_printf(text,
                    ",\"Runs\":%" PRIu32 ",\"Restarts\":%" PRIu32 ",\"Installs\":%" PRIu32
                    ",\"FailedInstalls\":%" PRIu32,
                    from->runs, from->restarts, from->installs, from->failures);
    say_seconds(text, ",\"RestartSeconds\":", usual.restart);
    say_seconds(text, ",\"InstallSeconds\":", usual.install);
    cau_text_say(text, "}");
}

/* How the runs went that stand for all: when nodes were done, and the end, in seconds. */
static void say_courses(struct cau_text *text, const struct forecast *forecast)
{
    cau_text_say(text, ",\"Courses\":[");
    for (uint32_t i = 0; forecast->courses != NULL && i < FORECAST_COURSES; i++) {
        cau_text_say(text, i == 0 ? "[" : "],[");
        for (uint32_t k = 0; k < forecast->course_size; k++) {
            cau_text_printf(text, "%s%" PRIu32, k == 0 ? "" : ",",
                            (forecast->courses[i * forecast->course_size + k] + 500) / 1000);
        }
    }
    cau_text_say(text, forecast->courses == NULL ? "]" : "]]");
}

static void say_windows(struct cau_text *text, const struct forecast_answer *answer)
{
    const struct forecast *forecast = answer->forecast;
    const struct scenario *scenario = answer->scenario;
    cau_text_printf(text,
                    ",\"Windows\":{\"Least\":%" PRIu32 ",\"Most\":%" PRIu32 ",\"Begun\":%" PRIu64
                    ",\"EndedOutside\":%" PRIu64
                    ",\"Low\":%.3g,\"High\":%.3g,\"FitsWindow\":%.10g},\"TurnSeconds\":{",
                    forecast->windows_least, forecast->windows_most, forecast->begun,
                    forecast->late, forecast->late_share.low, forecast->late_share.high,
                    1 - (double)forecast->overruns / forecast->estimate.runs);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        say_text(text, i == 0 ? "" : ",", node_name(answer, i));
        say_seconds(text, ":",
                    cau_msec_max(scenario->nodes[i].turn_ms, scenario->options.turn_ms) * 1000000);
    }
    cau_text_say(text, "}");
}

void forecast_json(struct cau_text *ret, const struct forecast_answer *answer)
{
    const struct forecast *forecast = answer->forecast;
    const struct sim_best *votes = &forecast->tightest;
    say_text(ret, "{\"Cluster\":", answer->scenario->cluster);
    cau_text_printf(ret, ",\"Runs\":%" PRIu32 ",\"Seed\":\"%" PRIu64 "\"", forecast->estimate.runs,
                    answer->options->seed);
    say_text(ret, ",\"Engine\":", answer->options->engine);
    say_source(ret, answer->scenario);
    const struct sim_estimate *estimate = &forecast->estimate;
    say_seconds(ret, ",\"DurationSeconds\":{\"0.05\":", sim_estimate_length(estimate, 0.05));
    say_seconds(ret, ",\"0.5\":", sim_estimate_length(estimate, 0.5));
    say_seconds(ret, ",\"0.9\":", sim_estimate_length(estimate, 0.9));
    say_seconds(ret, ",\"0.95\":", sim_estimate_length(estimate, 0.95));
    cau_text_printf(ret, "},\"AbortedRuns\":%" PRIu32, estimate->aborted);
    say_seconds(ret, ",\"EndsAfterSeconds\":", forecast->ends_after);
    say_text(ret,
             ",\"Error\":", forecast->why == CAU_WHY_NONE ? NULL : cau_word_reason(forecast->why));
    say_nodes(ret, answer);
    say_roles(ret, answer);
    append_services(ret, answer);
    append_waits(ret, answer);
    say_text(ret, ",\"TightestQuorum\":{\"While\":",
             forecast->tightest_count == 0
                 ? NULL
                 : node_name(answer, forecast->tightest_out[forecast->tightest_count - 1]));
    cau_text_say(ret, ",\"Out\":[");
    for (uint32_t i = 0; i < forecast->tightest_count; i++) {
        say_text(ret, i == 0 ? "" : ",", node_name(answer, forecast->tightest_out[i]));
    }
    cau_text_say(ret, "]");
    cau_text_printf(ret, ",\"Held\":%s,\"Votes\":%" PRIu32 ",\"Needed\":%" PRIu32 "}",
                    votes->quorate ? "true" : "false", votes->total, votes->needed);
    say_risk(ret, answer);
    if (answer->scenario->options.window_count > 0) {
        say_windows(ret, answer);
    }
    say_courses(ret, forecast);
    required_append_json(ret, answer->required, &forecast->estimate);
}
