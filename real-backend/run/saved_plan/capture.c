/* The options of a plan and the state of its cluster. See saved_plan.h. */
#include "core/cli/calendar.h"
#include "core/driver/exit.h"
#include "core/driver/plan_file.h"
#include "core/driver/redact.h"
#include "core/driver/report/json_tree.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/run/check/check.h"
#include "real-backend/run/continuation/succession.h"
#include "real-backend/run/forecast.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/saved_plan/paths.h"
#include "real-backend/run/saved_plan/saved_plan.h"
#include "real-backend/run/saved_plan/state.h"
#include "real-backend/run/trusted.h"
#include "scenarios/format/profile.h"

static void set_given(struct cau_options *options, const char *name, bool given)
{
    options->given.has[cau_option_find(name) - cau_option_table] = given;
}

static bool has_secrets(const struct cau_options *options)
{
    for (uint32_t i = 0; i < options->gate_count; i++) {
        CAU_OWNED char *shown = cau_redact_hook(options->gates[i]);
        if (!streq(shown, options->gates[i])) {
            return true;
        }
    }
    for (uint32_t i = 0; i < options->plugin_argument_count; i++) {
        const struct cau_table *table = &options->plugin_arguments[i];
        for (uint32_t k = 0; k < table->count; k++) {
            CAU_OWNED char *shown =
                cau_redact_argument(table->pairs[k].name, table->pairs[k].value);
            if (!streq(shown, table->pairs[k].value)) {
                return true;
            }
        }
    }
    return false;
}

/* "Profile" has all options; the key keeps its digest from revealing a weak secret.
 * "SharedProfile" has those that a successor may adopt from the nodes. */
static void put_profiles(cJSON *facts, const struct cau_options *all, const char *key)
{
    CAU_AT_END(cau_options_done) struct cau_options options;
    cau_options_copy(&options, all);
    scenario_profile_mark_changed(&options);
    set_given(&options, "force", false);
    set_given(&options, "confirm", false);
    set_given(&options, "what_if", false);
    CAU_OWNED char *text = scenario_profile_write(&options);
    cau_replace(&text, xasprintf(PLAN_KEY_LABEL "%s\n%s", key, text));
    json_set_string(facts, "Profile", text);

    set_given(&options, "notify", false);
    set_given(&options, "credential", false);
    cau_replace(&text, scenario_profile_write(&options));
    json_set_string(facts, "SharedProfile",
                    run_options_are_inert(all) && !has_secrets(all) ? text : NULL);
}

int saved_plan_capture(struct run_request *request)
{
    RUN_CLUSTER cluster = {0};
    RUN_ANSWER answer = {0};
    struct cau_options *options = &request->options;
    struct cau_guid salt;
    int code = check_may_skip(request, true) ? 0 : CAU_EXIT_USAGE;
    if (code != 0 || (code = run_draw_guid(request, &salt)) != 0 ||
        (code = run_reach(request, &cluster, &answer)) != 0 ||
        (code = run_use_same_options(request, &cluster, &answer, STORED_TO_PLAN)) != 0) {
        return code;
    }
    bool is_unfinished =
        run_rests(&answer.snapshot, NULL) && !run_sets_aside(request, &answer.snapshot, false);
    CAU_OWNED char *address = xstrdup(request->cluster);
    char key[37], *why = plan_make_paths_absolute(&address, options);
    if (why != NULL) {
        return run_say_why(request, why, CAU_EXIT_USAGE);
    }
    if (!cau_calendar_name_zone(options->windows, options->window_count)) {
        run_say(request, "window: a plan stores its time zone, but that of this machine has no "
                         "name; add one to the window, such as Europe/Berlin");
        return CAU_EXIT_USAGE;
    }
    cau_word_guid(salt, key);
    JSON_OWNED *facts = xcheck(cJSON_CreateObject());
    json_set_string(facts, "Cluster", capture_name(&answer));
    json_set_string(facts, "ReachedBy", address);
    json_set(facts, "Unfinished", cJSON_CreateBool(is_unfinished));
    json_set_string(facts, "Skip", request->skip);
    put_profiles(facts, options, key);
    json_set(facts, "Configuration", plan_list_configuration(&answer, options, key));
    json_set(facts, "Placement", plan_list_placement(&answer.snapshot));
    json_set(facts, "OverriddenMarks",
             options->policy.retry_suspects || options->keep_suspect_count > 0
                 ? plan_list_marks(&answer.snapshot, true)
                 : cJSON_CreateArray());

    RUN_CAPTURED captured = {0};
    if ((code = run_capture_request(&captured, request, &cluster, &answer, true)) != 0) {
        return code;
    }
    json_set(facts, "PluginPrograms", plan_list_plugin_programs(captured.programs, key));
    json_set_string(facts, "Scenario", captured.scenario);
    json_set_string(facts, "ScanFailure",
                    captured.failures.count > 0 ? captured.failures.list[0] : NULL);
    CAU_OWNED char *text = json_print(facts);
    puts(text);
    return 0;
}
