/* Whether options go together, and with the cluster: see options.h. */
#include "core/cli/calendar.h"
#include "core/cli/options.h"
#include "core/driver/report/summary.h"
#include "core/util/file.h"
#include "core/util/owned.h"

#include <errno.h>
#include <inttypes.h>

static int refuse(char **ret, char *sentence)
{
    *ret = sentence;
    return -EINVAL;
}

/* Options that contradict each other, in one layer or in several. */
static int check_contradictions(const struct cau_options *options, char **reterr_why)
{
    if (options->attempt_soft_reboot && options->reboot_mode != CAU_REBOOT_ORCHESTRATOR_DEFAULT) {
        return refuse(reterr_why, xasprintf("attempt_soft_reboot: cannot be used with a "
                                            "reboot_mode other than OrchestratorDefault"));
    }
    if (options->policy.drain_only_for_restart && options->policy.pause != CAU_PAUSE_AUTO) {
        return refuse(reterr_why, xasprintf("drain_only_for_restart: cannot be used with a "
                                            "force_pause option, which drains first"));
    }
    if (options->policy.stop_stack == CAU_STOP_STACK_ALWAYS &&
        options->policy.pause == CAU_PAUSE_NO_DRAIN) {
        return refuse(reterr_why, xasprintf("stop_cluster_stack: Always cannot be used with "
                                            "force_pause_no_drain, which leaves roles running"));
    }
    return 0;
}

int cau_options_check_sets(const struct cau_options *options, char **reterr_why)
{
    const struct {
        bool wanted;
        uint8_t set;
        const char *name;
    } all[] = {
        {options->force_recovery, CAU_SET_RECOVER, "force_recovery"},
        {options->suspend_node != NULL, CAU_SET_SUSPEND, "suspend_node"},
        {options->resume_node != NULL, CAU_SET_RESUME, "resume_node"},
    };

    for (size_t k = 0; k < ARRAY_SIZE(all); k++) {
        for (size_t i = 0; i < cau_option_count && all[k].wanted; i++) {
            if (options->given.has[i] && !(cau_option_table[i].sets & all[k].set)) {
                return refuse(reterr_why, xasprintf("%s: cannot be used with %s",
                                                    cau_option_table[i].name, all[k].name));
            }
        }
    }
    if (options->plugin_name_count > CAU_PLUGINS_MAX) {
        return refuse(reterr_why,
                      xasprintf("cau_plugin_name: expected at most %u plug-ins, got %" PRIu32,
                                CAU_PLUGINS_MAX, options->plugin_name_count));
    }
    return check_contradictions(options, reterr_why);
}

static int select_failed(struct cau_options *options, const char *report, char **reterr_why)
{
    const char *dir = options->only_failed_of;
    STRV failed = {0};
    if (cau_report_failed(report, &failed) != 0) {
        return refuse(reterr_why,
                      xasprintf("only_failed_of: %s/report.json is not a valid report", dir));
    }
    struct cau_value value = {.kind = CAU_VALUE_NAMES, .names = failed.list, .count = failed.count};
    return failed.count > 0
               ? cau_option_set(options, cau_option_find("nodes"), &value, reterr_why)
               : refuse(reterr_why, xasprintf("only_failed_of: no node failed in %s", dir));
}

int cau_options_resolve(struct cau_options *options, char **reterr_why)
{
    if (options->only_failed_of == NULL) {
        return 0;
    }
    if (options->only_node_count > 0) {
        return refuse(reterr_why, xstrdup("only_failed_of: cannot be used with nodes"));
    }
    size_t size = 0;
    CAU_OWNED char *why = NULL, *path = xasprintf("%s/report.json", options->only_failed_of);
    CAU_OWNED char *report = cau_read_file(path, &size, &why);
    int rc = report != NULL ? select_failed(options, report, reterr_why)
                            : refuse(reterr_why, xasprintf("only_failed_of: %s", why));
    if (rc == 0) {
        cau_replace(&options->only_failed_of, NULL);
    }
    return rc;
}

static int refuse_count(char **ret, const char *name, uint32_t least, uint32_t node_count,
                        uint32_t value)
{
    return refuse(ret, xasprintf("%s: must be %" PRIu32 "..%" PRIu32 " with %" PRIu32
                                 " node%s, is %" PRIu32,
                                 name, least, least + node_count - 1, node_count,
                                 node_count == 1 ? "" : "s", value));
}

int cau_options_fit(struct cau_options *options, uint32_t node_count, char **reterr_why)
{
    struct cau_policy *policy = &options->policy;

    if (!options->max_failed_nodes_given) {
        policy->max_failed_nodes = node_count / 3;
    }
    if (!options->max_lost_nodes_given) {
        policy->max_lost_nodes = options->max_failed_nodes_given ? policy->max_failed_nodes : 1;
    }
    if (policy->max_failed_nodes >= node_count && policy->max_failed_nodes > 0) {
        return refuse_count(reterr_why, "max_failed_nodes", 0, node_count,
                            policy->max_failed_nodes);
    }
    if (policy->raise_level && !policy->os_rolling_upgrade) {
        return refuse(reterr_why,
                      xasprintf("update_cluster_functional_level: requires os_rolling_upgrade"));
    }
    if (policy->canary >= node_count && policy->canary > 0 && policy->canary != CAU_CANARY_AUTO) {
        return refuse_count(reterr_why, "canary", 0, node_count, policy->canary);
    }
    if (policy->max_parallel_nodes > node_count) {
        return refuse_count(reterr_why, "max_parallel_nodes", 1, node_count,
                            policy->max_parallel_nodes);
    }
    return check_contradictions(options, reterr_why);
}

enum cau_restart cau_options_restart(const struct cau_options *options, bool cluster_enables)
{
    bool soft = options->attempt_soft_reboot || cluster_enables;
    const enum cau_restart kinds[] = {
        [CAU_REBOOT_ORCHESTRATOR_DEFAULT] = soft ? CAU_RESTART_SOFT : CAU_RESTART_FULL,
        [CAU_REBOOT_FULL] = CAU_RESTART_FULL,
        [CAU_REBOOT_CLUS_PROP] = cluster_enables ? CAU_RESTART_SOFT : CAU_RESTART_FULL,
        [CAU_REBOOT_SOFT] = CAU_RESTART_SOFT,
        [CAU_REBOOT_PLUGIN_CUSTOM] = CAU_RESTART_CUSTOM,
    };
    return kinds[options->reboot_mode];
}

bool cau_options_need_estimate(const struct cau_options *options)
{
    return options->window_count > 0 && options->window_probability > 0 && options->turn_ms == 0;
}

static cau_msec usual_ms(const char *name)
{
    int64_t ns = 0;
    cau_duration_read(cau_option_find(name)->fallback, false, &ns);
    return ns / 1000000;
}

void cau_options_fit_limits(struct cau_options *options, cau_msec longest_ms)
{
    const struct {
        const char *name;
        cau_msec *value;
    } limits[] = {
        {"drain_limit", &options->policy.drain_limit_ms},
        {"resume_limit", &options->policy.resume_limit_ms},
        {"recover_limit", &options->policy.recover_limit_ms},
    };

    for (size_t i = 0; i < ARRAY_SIZE(limits); i++) {
        if (longest_ms > *limits[i].value && *limits[i].value == usual_ms(limits[i].name)) {
            *limits[i].value = cau_msec_min(longest_ms, cau_option_find(limits[i].name)->max);
        }
    }
}

size_t cau_options_warnings(const struct cau_options *options, uint32_t plugin_count,
                            const char *ret[], size_t size)
{
    const struct cau_policy *policy = &options->policy;
    const struct {
        bool applies;
        const char *said;
    } all[] = {
        {cau_calendar_has_equal_ends(options->windows, options->window_count),
         "window: a range with the same start and end time lasts 24 hours; to stop updates for a "
         "while, add a "
         "rule such as 'except 2027-01-07..2027-01-14'"},
        {policy->run_plugins_serially && plugin_count == 1,
         "run_plugins_serially: has no effect with one plug-in"},
        {policy->separate_reboots && plugin_count == 1,
         "separate_reboots: has no effect with one plug-in"},
        {policy->stop_on_plugin_failure && plugin_count == 1,
         "stop_on_plugin_failure: has no effect with one plug-in"},
        {options->turn_ms > 0 && options->window_count == 0,
         "turn_time: has no effect without a window"},
        {policy->canary == 0 && policy->canary_soak_ms != usual_ms("canary_soak"),
         "canary_soak: has no effect without a canary"},
        {options->configuration_name != NULL && options->pre_script == NULL &&
             options->post_script == NULL,
         "configuration_name: has no effect without a script"},
        {policy->stop_after_ms != CAU_NEVER && policy->warn_after_ms != CAU_NEVER &&
             policy->warn_after_ms >= policy->stop_after_ms,
         "warn_after: not less than stop_after, so the run is canceled before it can warn"},
        {policy->stop_after_ms != CAU_NEVER && policy->begin_until_ms != CAU_NEVER &&
             policy->begin_until_ms >= policy->stop_after_ms,
         "begin_until: has no effect, because stop_after cancels the run earlier"},
    };
    size_t n = 0;

    for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
        if (all[i].applies && n < size) {
            ret[n++] = all[i].said;
        }
    }
    return n;
}
