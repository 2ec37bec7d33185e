/* Does the plan still fit the cluster? See saved_plan.h. */
#include "core/driver/exit.h"
#include "core/driver/plan_file.h"
#include "core/driver/report/json_tree.h"
#include "core/driver/times.h"
#include "real-backend/run/account/question.h"
#include "real-backend/run/forecast.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/saved_plan/saved_plan.h"
#include "real-backend/run/saved_plan/state.h"
#include "real-backend/run/saved_plan/vanished.h"

#include <math.h>

/* Adds the plan's arguments for the simulator. */
static void add_arguments(struct strv *argv, const cJSON *arguments)
{
    JSON_FOR_EACH (argument, arguments) {
        const char *text = wire_text(cJSON_GetStringValue(argument));
        if (starts_with(text, "--require=") || starts_with(text, "--assume=") ||
            starts_with(text, "--durations=") || starts_with(text, "--runs=") ||
            starts_with(text, "--seed=")) {
            strv_add(argv, text);
        }
    }
}

static const char *check_requirements(const struct run *run, const char *scenario,
                                      char **ret_details)
{
    const cJSON *plan = run->request->plan.json;
    STRV argv = {0};
    strv_split(&argv, "plan - --format=json", " ");
    bool was_full = json_get_number(plan, "FaultsTried", 0) >= json_get_number(plan, "Faults", 0);
    JSON_FOR_EACH (requirement, json_get(json_get(plan, "Forecast"), "Requirements")) {
        if (was_full && streq(json_get_string(requirement, "Method", ""), "search")) {
            strv_add_once(&argv, "--full-search"); /* the requirement may need it again */
        }
    }
    add_arguments(&argv, json_get(plan, "RequirementArguments"));
    CAU_OWNED char *why = NULL;
    JSON_OWNED *again = run_ask_simulator((const char *const *)argv.list, scenario, &why);
    const cJSON *forecast = json_get(again, "Forecast");
    if (forecast != NULL && json_count(json_get(again, "Updates")) == 0 &&
        json_count(json_get(forecast, "Order")) == 0) {
        return NULL; /* the plan has been carried out, and a run without drains has no verdicts */
    }
    if (json_get_bool(again, "Ready")) {
        run_say(run->request, "note: the plan's requirements still pass");
        return NULL;
    }
    CAU_TEXT(reasons);
    JSON_FOR_EACH (reason, json_get(again, "Obstacles")) {
        cau_text_printf(&reasons, "\n  %s", wire_text(cJSON_GetStringValue(reason)));
    }
    *ret_details = again != NULL ? xstrdup(reasons.data) : xasprintf("\n  %s", why);
    return again != NULL ? "the plan's requirements no longer pass"
                         : "the plan's requirements cannot be checked";
}

const char *saved_plan_check_updates(struct run_captured *ret, const struct run *run,
                                     const struct real_answer *answer, const struct strv *unscanned,
                                     char **ret_details)
{
    /* Once the run is under way, a failed scan is retried as its own scans are. */
    uint32_t retries =
        run->request->plan.verified_at_lock ? run->plan.policy.max_retries_per_node : 0;
    do {
        run_captured_clear(ret);
        *ret = (struct run_captured){0};
        run_capture(ret, run, saved_plan_options(run), answer, unscanned);
    } while (ret->failures.count > 0 && retries-- > 0);
    if (ret->scenario == NULL) {
        *ret_details = xasprintf("\n  %s", ret->why);
        return "the plan cannot be checked";
    }
    const struct saved_plan *plan = &run->request->plan;
    *ret_details = plan_diff_plugin_programs(plan->json, plan->key, ret->programs, ret->offers);
    if (*ret_details != NULL) {
        return "the program of a plug-in has changed since the plan was made";
    }
    if (ret->failures.count == 0) {
        plan_find_vanished(run, answer, unscanned, ret);
    }
    if (ret->failures.count == 0) {
        return NULL;
    }
    CAU_OWNED char *list = strv_join(&ret->failures, "\n  ");
    *ret_details = xasprintf("\n  %s", list);
    return PLAN_UPDATES_UNAVAILABLE;
}

const char *saved_plan_check_placement(const struct run *run, const struct real_answer *answer,
                                       const char *scenario, char **ret_details)
{
    const cJSON *plan = run->request->plan.json;
    JSON_OWNED *placement = plan_list_placement(&answer->snapshot);
    CAU_OWNED char *diff = plan_diff(json_get(plan, "Placement"), placement);
    bool required = json_count(json_get(plan, "RequirementArguments")) > 0;
    if (diff != NULL) {
        run_say(run->request, "note: services have moved since the plan was made%s:",
                required ? "; checking its requirements again" : ", so its forecast may be off");
        fprintf(stderr, "%s\n", diff + 1);
    }
    return required && (diff != NULL || run->request->plan.nodes_changed)
               ? check_requirements(run, scenario, ret_details)
               : NULL;
}

static void postpone(struct run *run, const char *reason)
{
    run->request->plan.postponed = true;
    run_say(run->request,
            "note: %s, so the plan's versions and requirements are checked later, before any "
            "further drain",
            reason);
}

/* Scans all nodes first, since a run would go on past one that lacks a planned version. */
static int verify_updates_and_placement(struct run *run, const struct real_answer *answer)
{
    if (saved_plan_must_wind_up(run, answer)) {
        postpone(run, "a node is being updated or the run is stopping");
        return 0;
    }
    run->request->plan.postponed = false;
    RUN_CAPTURED captured = {0};
    CAU_OWNED char *details = NULL;
    const char *reason =
        saved_plan_check_updates(&captured, run, answer, &(struct strv){0}, &details);
    if (reason == NULL) {
        cau_replace(&run->foreseen, xstrdup(captured.scenario));
        run_adopt_offers(run, &captured);
        reason = saved_plan_check_placement(run, answer, captured.scenario, &details);
    }
    return reason != NULL ? saved_plan_refuse(run, answer, reason, details) : 0;
}

/* The same scan for a new run that has --approved, but no plan. */
static int verify_approved(const struct run *run, const struct real_answer *answer)
{
    const struct run_request *request = run->request;
    RUN_CAPTURED captured = {0};
    if (request->approved != NULL && request->command->which == RUN_RUN &&
        run->plan.mode == CAU_MODE_RUN && !run->continues &&
        real_kinds[run->cluster.kind].is_cluster) {
        run_capture(&captured, run, &request->options, answer, NULL);
    }
    for (uint32_t i = 0; i < captured.failures.count; i++) {
        run_say(request, "refused: %s", captured.failures.list[i]);
    }
    return captured.failures.count > 0 ? CAU_EXIT_REFUSED : 0;
}

static bool is_about_time(const char *field)
{
    return starts_with(field, "Windows ") || starts_with(field, "Duration ");
}

/* Appends the text of the plan's forecast, with the times of a run that begins now. They depend on
 * the clock and on what is left of a window, so without a new forecast they are left out. */
static void recount_times(struct cau_text *text, const cJSON *forecast, const struct run *run)
{
    STRV argv = {0};
    CAU_OWNED char *why = NULL;
    strv_split(&argv, "forecast - --format=json", " ");
    add_arguments(&argv, json_get(run->request->plan.json, "ForecastArguments"));
    JSON_OWNED *now = run->foreseen != NULL && !run->continues && !run->request->no_forecast
                          ? run_ask_simulator((const char *const *)argv.list, run->foreseen, &why)
                          : NULL;
    STRV planned = question_split_fields(json_get_string(forecast, "Text", ""));
    STRV times = question_split_fields(json_get_string(now, "Text", ""));
    for (uint32_t i = 0; i < planned.count; i++) {
        cau_text_say(text, is_about_time(planned.list[i]) ? "" : planned.list[i]);
        for (uint32_t k = 0; starts_with(planned.list[i], "Duration ") && k < times.count; k++) {
            cau_text_say(text, is_about_time(times.list[k]) ? times.list[k] : "");
        }
    }
}

/* The report takes the member "Plan" from the forecast. */
static void adopt_forecast(struct run *run, const cJSON *plan)
{
    const cJSON *stored = json_get_object(plan, "Forecast");
    JSON_OWNED *forecast =
        xcheck(stored != NULL ? cJSON_Duplicate(stored, true) : cJSON_CreateObject());
    const char *created = json_get_string(plan, "Created", "");
    cau_msec duration =
        llround(fmin(fabs(json_get_number(forecast, "EndsAfterSeconds", 0)), 1e9)) * 1000;
    char buf[32];
    CAU_OWNED char *message =
        xasprintf("%.*s of %.10s, which predicted %s", PLAN_SHORT_DIGEST, plan_file_digest(plan),
                  created, cau_format_estimate(duration, buf));
    CAU_TEXT(text);
    cau_text_printf(&text, "Plan       %s\n", message);
    recount_times(&text, forecast, run);
    cJSON *about = json_set(forecast, "Plan", cJSON_CreateObject());
    json_set_string(about, "Digest", plan_file_digest(plan));
    json_set_string(about, "Created", created);
    json_set_string(about, "ForecastDuration", cau_word_duration(duration, buf));
    json_set_string(about, "Message", message);
    json_set_string(forecast, "Text", text.data);
    run_forecast_adopt(run, json_print(forecast));
}

int saved_plan_verify(struct run *run, const struct real_answer *answer)
{
    const struct saved_plan *plan = &run->request->plan;
    if (plan->json == NULL) {
        return verify_approved(run, answer);
    }
    size_t size = 0;
    CAU_OWNED void *progress = wire_base64_read(answer->snapshot.progress, &size);
    if (run->continues && !plan->has_run_options &&
        cau_progress_policy_differs(progress, size, run->plan.policy_digest)) {
        run_say(run->request,
                "refused: the unfinished run has other options. Continue it with its own --plan "
                "DIR or options, or end it with `caucus recover %s`",
                run->request->cluster);
        return CAU_EXIT_REFUSED;
    }
    saved_plan_approve(run);
    int code = verify_updates_and_placement(run, answer);
    adopt_forecast(run, plan->json);
    /* The scan's estimate would count the files again that an unfinished run has kept already. */
    CAU_OWNED char *details = code == 0 && !run->continues ? saved_plan_check_rollback(run) : NULL;
    return details != NULL ? saved_plan_refuse(run, answer, PLAN_ROLLBACK_IMPOSSIBLE, details)
                           : code;
}

int saved_plan_verify_again(struct run *run)
{
    RUN_ANSWER answer = {0};
    int code = 0;
    if (run->request->plan.json == NULL ||
        (code = run_refresh(run->request, &run->cluster, &answer)) != 0 ||
        (code = saved_plan_verify_configuration(run, &answer)) != 0) {
        return code;
    }
    return verify_updates_and_placement(run, &answer);
}

int saved_plan_resume(struct run *run)
{
    RUN_ANSWER answer = {0};
    struct cau_status_run status = run_status(run);
    if (run->request->plan.json == NULL) {
        return 0;
    }
    saved_plan_approve(run);
    if (status.rests_until != 0) { /* a later window is checked when it opens */
        bool due = status.rests_until <= run_now() || status.rests_until == CAU_NEVER;
        return due ? saved_plan_verify_again(run) : 0;
    }
    if (status.state >= CAU_RUN_REPORTING) {
        return 0;
    }
    /* The run waits for a cluster that is still booting, and ends if its lock was freed. */
    if (!run_try_refresh(&run->cluster, &answer)) {
        postpone(run, "the cluster does not answer yet");
        return 0;
    }
    if (status.touched && !run_lock_is_run(&answer.snapshot.lock)) {
        run->request->plan.postponed = true; /* in case this node's copy of the lock is outdated */
        return 0;
    }
    return saved_plan_verify_again(run);
}
