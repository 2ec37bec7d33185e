/* See trusted.h. */
#include "real-backend/run/trusted.h"

#include "core/cli/hooks.h"
#include "core/util/trust.h"
#include "scenarios/format/profile.h"

#include <errno.h>

/* No argument of these plug-ins names a program. `names` is a list with commas. */
static bool are_package_managers(const char *names)
{
    CAU_OWNED char *copy = xstrdup(names);
    for (char *rest = copy, *name; (name = strsep(&rest, ",")) != NULL;) {
        if (strcmp(name, "apt") != 0 && strcmp(name, "dnf") != 0 && strcmp(name, "zypper") != 0) {
            return false;
        }
    }
    return true;
}

/* The command line may name the plug-in that gets the profile's arguments. */
static bool arguments_may_name_programs(const struct cau_options *options,
                                        const struct run_setting *settings, size_t count)
{
    const struct cau_option *plugin_name = cau_option_find("cau_plugin_name");
    bool harmless = true;
    for (uint32_t i = 0; i < options->plugin_name_count; i++) {
        harmless = harmless && are_package_managers(options->plugin_names[i]);
    }
    for (size_t i = 0; i < count; i++) {
        const struct run_setting *setting = &settings[i];
        harmless &= setting->option != plugin_name || are_package_managers(setting->text);
    }
    return options->plugin_argument_count > 0 && !harmless;
}

bool run_has_command(char *const *hooks, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        if (cau_hook_is_command(cau_hook_of(hooks[i]))) {
            return true;
        }
    }
    return false;
}

bool run_options_are_inert(const struct cau_options *options)
{
    return !arguments_may_name_programs(options, NULL, 0) && options->pre_script == NULL &&
           options->post_script == NULL && !run_has_command(options->gates, options->gate_count);
}

/* The first option of the profile that chooses something to run, or NULL. */
static const char *option_that_runs(const struct run_request *request)
{
    const struct cau_options *options = &request->options;
    if (arguments_may_name_programs(options, request->settings, request->setting_count)) {
        return "cau_plugin_arguments";
    }
    if (request->command->which == RUN_SCAN) {
        return NULL;
    }
    if (options->pre_script != NULL || options->post_script != NULL) {
        return options->pre_script != NULL ? "pre_update_script" : "post_update_script";
    }
    if (run_has_command(options->gates, options->gate_count)) {
        return "gate";
    }
    return run_has_command(options->receivers, options->receiver_count) ? "notify" : NULL;
}

int run_trusted_profile(struct run_request *request, char **reterr_why)
{
    const char *path = request->profile;
    /* Checked first: a file that passes cannot be replaced before it is read. */
    CAU_OWNED char *unsafe =
        strcmp(path, "-") == 0 ? NULL : cau_trust_check(path, CAU_TRUST_CALLER);
    int rc = scenario_profile_read(path, &request->options, reterr_why);
    const char *option = rc == 0 && unsafe != NULL ? option_that_runs(request) : NULL;
    if (option != NULL) {
        *reterr_why = xasprintf("%s (its option %s decides what is run)", unsafe, option);
        return -EPERM;
    }
    return rc;
}
