/* The options of a run: defaults, values and layers. */
#include "core/cli/options.h"
#include "tests/lib/unit.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* Sets one option from a command line's text; "" when it was taken, else the sentence. */
static char *set(struct cau_options *options, const char *name, const char *text)
{
    const struct cau_option *option = cau_option_find_any(name);
    char *why = NULL;
    int r;

    CU_ASSERT_PTR_NOT_NULL_FATAL(option);
    r = cau_option_set_text(options, option, text, &why);
    CU_ASSERT_EQUAL(r, why ? -EINVAL : 0);
    return why ? why : strdup("");
}

static void expect_set(struct cau_options *options, const char *name, const char *text,
                       const char *sentence)
{
    char *why = set(options, name, text);

    if (strcmp(why, sentence) != 0) {
        printf("\n  %s=%s\n    expected %s\n    found    %s\n", name, text, sentence, why);
    }
    CU_ASSERT_STRING_EQUAL(why, sentence);
    free(why);
}

static struct cau_options defaults(void)
{
    struct cau_options options;

    cau_options_init(&options);
    return options;
}

static void test_defaults(void)
{
    struct cau_options o = defaults();

    CU_ASSERT_EQUAL(o.policy.max_retries_per_node, 3);
    CU_ASSERT_EQUAL(o.policy.suspend_retries_per_node, 3);
    CU_ASSERT_EQUAL(o.policy.reboot_timeout_ms, 15 * 60000);
    CU_ASSERT_EQUAL(o.policy.suspend_timeout_ms, 30 * 60000);
    CU_ASSERT_EQUAL(o.policy.storage_repair_timeout_ms, 60 * 60000);
    CU_ASSERT_EQUAL(o.policy.quorum_wait_ms, 15 * 60000);
    CU_ASSERT_EQUAL(o.policy.warn_after_ms, CAU_NEVER);
    CU_ASSERT_EQUAL(o.policy.stop_after_ms, CAU_NEVER);
    CU_ASSERT_EQUAL(o.policy.soak_ms, 0);
    CU_ASSERT_EQUAL(o.policy.scan_limit_ms, 10 * 60000);
    CU_ASSERT_EQUAL(o.policy.stage_limit_ms, 120 * 60000);
    CU_ASSERT_EQUAL(o.policy.install_limit_ms, 180 * 60000);
    CU_ASSERT_EQUAL(o.policy.script_limit_ms, 30 * 60000);
    CU_ASSERT_EQUAL(o.policy.drain_limit_ms, 30 * 60000);
    CU_ASSERT_EQUAL(o.policy.resume_limit_ms, 30 * 60000);
    CU_ASSERT_EQUAL(o.policy.not_now_limit_ms, 120 * 60000);
    CU_ASSERT_EQUAL(o.policy.begin_until_ms, CAU_NEVER);
    CU_ASSERT_EQUAL(o.policy.max_parallel_nodes, 1);
    CU_ASSERT_EQUAL(o.policy.failback, CAU_FAILBACK_KEEP_PROMOTED);
    CU_ASSERT_EQUAL(o.policy.pause, CAU_PAUSE_AUTO);
    CU_ASSERT_EQUAL(o.reboot_mode, CAU_REBOOT_ORCHESTRATOR_DEFAULT);
    CU_ASSERT_FALSE(o.policy.require_all_nodes_online);
    CU_ASSERT_PTR_NULL(o.cluster_name);
    for (size_t i = 0; i < cau_option_count; i++) {
        CU_ASSERT_FALSE(cau_option_is_given(&o, &cau_option_table[i]));
    }
    cau_options_done(&o);
}

/* One node that does not come back is a fault, two are a bad update. */
static void test_max_lost_nodes(void)
{
    char *why = NULL;
    struct cau_options o = defaults();

    CU_ASSERT_EQUAL(cau_options_fit(&o, 9, &why), 0);
    CU_ASSERT_EQUAL(o.policy.max_lost_nodes, 1);
    expect_set(&o, "max_failed_nodes", "4", "");
    CU_ASSERT_EQUAL(cau_options_fit(&o, 9, &why), 0);
    CU_ASSERT_EQUAL(o.policy.max_lost_nodes, 4);
    expect_set(&o, "max_lost_nodes", "0", "");
    CU_ASSERT_EQUAL(cau_options_fit(&o, 9, &why), 0);
    CU_ASSERT_EQUAL(o.policy.max_lost_nodes, 0);
    cau_options_done(&o);
}

static void test_max_failed_nodes(void)
{
    static const uint32_t third[][2] = {{1, 0}, {2, 0}, {3, 1}, {5, 1}, {6, 2}, {16, 5}, {64, 21}};
    char *why = NULL;

    for (size_t i = 0; i < sizeof third / sizeof third[0]; i++) {
        struct cau_options o = defaults();

        CU_ASSERT_EQUAL(cau_options_fit(&o, third[i][0], &why), 0);
        CU_ASSERT_EQUAL(o.policy.max_failed_nodes, third[i][1]);
        expect_set(&o, "max_failed_nodes", "0", "");
        CU_ASSERT_EQUAL(cau_options_fit(&o, third[i][0], &why), 0);
        CU_ASSERT_EQUAL(o.policy.max_failed_nodes, 0);
        o.policy.max_failed_nodes = third[i][0];
        CU_ASSERT_EQUAL(cau_options_fit(&o, third[i][0], &why), -EINVAL);
        free(why);
        cau_options_done(&o);
    }
}

/* ---- values ------------------------------------------------------------------------------ */

static void test_texts(void)
{
    static const struct {
        const char *name, *text, *sentence;
    } all[] = {
        {"max_retries_per_node", "0", ""},
        {"max_retries_per_node", "64", ""},
        {"max_retries_per_node", "65", "max_retries_per_node: must be 0..64, is 65"},
        {"max_retries_per_node", "-1", "max_retries_per_node: must be 0..64, is -1"},
        {"max_retries_per_node", "1.5", "max_retries_per_node: must be a whole number, 0..64"},
        {"max_retries_per_node", "many", "max_retries_per_node: must be a whole number, 0..64"},
        {"max_retries_per_node", "", "max_retries_per_node: must be a whole number, 0..64"},
        {"max-parallel-nodes", "0", "max_parallel_nodes: must be 1..65535, is 0"},
        {"RequireAllNodesOnline", "true", ""},
        {"require-all-nodes-online", "yes", "require_all_nodes_online: must be true or false"},
        {"failback_mode", "Policy", ""},
        {"failback_mode", "policy", ""},
        {"require-all-nodes-online", "True", ""},
        {"max_retries_per_node", "1.000",
         "max_retries_per_node: must be a number without thousands separators, is 1.000"},
        {"stop_after", "1.500",
         "stop_after: must be a number without thousands separators, is 1.500"},
        {"node_order", "a, b , c", ""},
        {"failback_mode", "polic",
         "failback_mode: must be one of Immediate, NoFailback, Policy, KeepPromoted"},
        {"reboot_mode", "ClusProp", ""},
        {"reboot_mode", "SoftReboot", ""},
        {"node_order", "a,b", ""},
        {"node_order", "a,,b", "node_order: must not contain an empty name"},
        {"soak", "never",
         "soak: must be minutes as a number, or \"1h30m\" or \"01:30:00\", is \"never\"; "
         "units are d, h, m, s, ms, us, ns"},
        {"reboot_timeout_minutes", "0", "reboot_timeout_minutes: must be 1ms..3650d"},
        {"reboot_timeout_minutes", "-5", "reboot_timeout_minutes: must be 1ms..3650d"},
        {"stop_after", "1 fortnight",
         "stop_after: must be minutes as a number, or \"1h30m\", \"01:30:00\" or \"never\", is "
         "\"1 fortnight\"; units are d, h, m, s, ms, us, ns"},
        {"stop_after", "1us", "stop_after: must be whole milliseconds, is \"1us\""},
        {"attempt_soft_reboot", "false", ""},
        {"configuration_name", "Microsoft.PowerShell", ""},
        {"configuration_name", "mine", ""},
    };
    struct cau_options o = defaults();

    for (size_t i = 0; i < sizeof all / sizeof all[0]; i++) {
        expect_set(&o, all[i].name, all[i].text, all[i].sentence);
    }
    cau_options_done(&o);
}

static void test_durations(void)
{
    static const struct {
        const char *text;
        cau_msec ms;
    } all[] = {
        {"90", 90 * 60000},
        {"2.5", 150000},
        {"0.001", 60},
        {"90s", 90000},
        {"1h30m", 90 * 60000},
        {"01:30:00", 90 * 60000},
        {"1.02:03:04", 93784000},
        {"never", CAU_NEVER},
        {"1d1ms", 86400001},
        {"10.00:00:00", 864000000},
        {"2.5s", 2500},
    };
    struct cau_options o = defaults();

    for (size_t i = 0; i < sizeof all / sizeof all[0]; i++) {
        expect_set(&o, "stop_after", all[i].text, "");
        CU_ASSERT_EQUAL(o.policy.stop_after_ms, all[i].ms);
    }
    cau_options_done(&o);
}

static void test_defaults_are_taken(void)
{
    struct cau_options o = defaults();

    for (size_t i = 0; i < cau_option_count; i++) {
        if (cau_option_table[i].fallback) {
            expect_set(&o, cau_option_table[i].name, cau_option_table[i].fallback, "");
        }
    }
    cau_options_done(&o);
}

/* The kind of restart, by both options and the cluster's property. */
static void test_restart(void)
{
    static const struct {
        const char *mode;
        bool attempt, property;
        enum cau_restart kind;
    } all[] = {
        {"OrchestratorDefault", false, false, CAU_RESTART_FULL},
        {"OrchestratorDefault", true, false, CAU_RESTART_SOFT},
        {"OrchestratorDefault", false, true, CAU_RESTART_SOFT},
        {"FullReboot", false, true, CAU_RESTART_FULL},
        {"ClusProp", false, true, CAU_RESTART_SOFT},
        {"ClusProp", false, false, CAU_RESTART_FULL},
        {"SoftReboot", false, false, CAU_RESTART_SOFT},
        {"PluginCustomReboot", false, true, CAU_RESTART_CUSTOM},
    };
    char *why = NULL;

    for (size_t i = 0; i < sizeof all / sizeof all[0]; i++) {
        struct cau_options o = defaults();

        expect_set(&o, "reboot_mode", all[i].mode, "");
        expect_set(&o, "attempt_soft_reboot", all[i].attempt ? "true" : "false", "");
        CU_ASSERT_EQUAL(cau_options_restart(&o, all[i].property), all[i].kind);
        CU_ASSERT_EQUAL(cau_options_fit(&o, 3, &why), 0);
        cau_options_done(&o);
    }
    struct cau_options o = defaults();
    expect_set(&o, "reboot_mode", "SoftReboot", "");
    expect_set(&o, "attempt_soft_reboot", "true", "");
    CU_ASSERT_EQUAL(cau_options_fit(&o, 3, &why), -EINVAL);
    CU_ASSERT_STRING_EQUAL(why, "attempt_soft_reboot: cannot be used with a reboot_mode other than "
                                "OrchestratorDefault");
    free(why);
    cau_options_done(&o);
}

/* Tables: one for each plug-in, in order; those of a layer replace those of the layer below. */
static void test_tables(void)
{
    static const struct {
        const char *text, *sentence;
    } all[] = {
        {"Select=security", ""},
        {" @{ 'Query' = 'lib*;x' ; Query=\"it\"\"s\" ; Empty= } ", ""},
        {"", ""},
        {"A", "cau_plugin_arguments: must be Name=Value;Name=Value, is \"A\""},
        {"=1", "cau_plugin_arguments: must be Name=Value;Name=Value, is \"=1\""},
        {"A='1", "cau_plugin_arguments: has an unclosed quote, is \"A='1\""},
        {"A='1' B=2", "cau_plugin_arguments: needs a semicolon between two arguments, is "
                      "\"A='1' B=2\""},
    };
    static const struct cau_value truth = {.kind = CAU_VALUE_BOOL, .truth = true};
    static const struct cau_value none = {.kind = CAU_VALUE_NAMES};
    const struct cau_option *option = cau_option_find("cau_plugin_arguments");
    struct cau_options o = defaults();
    char *why = NULL;

    for (size_t i = 0; i < sizeof all / sizeof all[0]; i++) {
        expect_set(&o, "CauPluginArguments", all[i].text, all[i].sentence);
    }
    CU_ASSERT_EQUAL_FATAL(o.plugin_argument_count, 3);
    CU_ASSERT_EQUAL_FATAL(o.plugin_arguments[0].count, 1);
    CU_ASSERT_STRING_EQUAL(o.plugin_arguments[0].pairs[0].name, "Select");
    CU_ASSERT_STRING_EQUAL(o.plugin_arguments[0].pairs[0].value, "security");
    CU_ASSERT_EQUAL_FATAL(o.plugin_arguments[1].count, 3);
    CU_ASSERT_STRING_EQUAL(o.plugin_arguments[1].pairs[0].value, "lib*;x");
    CU_ASSERT_STRING_EQUAL(o.plugin_arguments[1].pairs[1].name, "Query");
    CU_ASSERT_STRING_EQUAL(o.plugin_arguments[1].pairs[1].value, "it\"s");
    CU_ASSERT_STRING_EQUAL(o.plugin_arguments[1].pairs[2].value, "");
    CU_ASSERT_EQUAL(o.plugin_arguments[2].count, 0);
    cau_options_begin_layer(&o);
    expect_set(&o, "cau-plugin-arguments", "A=1", "");
    CU_ASSERT_EQUAL(o.plugin_argument_count, 1);
    CU_ASSERT_EQUAL(cau_option_set(&o, option, &truth, &why), -EINVAL);
    CU_ASSERT_STRING_EQUAL(why,
                           "cau_plugin_arguments: must be a list of objects, one for each plug-in");
    free(why);
    CU_ASSERT_EQUAL(cau_option_set(&o, option, &none, &why), 0);
    CU_ASSERT_EQUAL(o.plugin_argument_count, 0);
    cau_options_done(&o);
}

static void test_pause(void)
{
    struct cau_options o = defaults();

    expect_set(&o, "ForcePauseAndDrain", "true", "");
    CU_ASSERT_EQUAL(o.policy.pause, CAU_PAUSE_AND_DRAIN);
    expect_set(&o, "force_pause_no_drain", "true",
               "force_pause_no_drain: cannot be used with force_pause_and_drain: at most one "
               "force_pause option");
    expect_set(&o, "force_pause_no_drain", "false", "");
    CU_ASSERT_EQUAL(o.policy.pause, CAU_PAUSE_AND_DRAIN);
    cau_options_begin_layer(&o); /* the next layer may say something else */
    expect_set(&o, "force_pause_drain_and_reboot", "true", "");
    CU_ASSERT_EQUAL(o.policy.pause, CAU_PAUSE_DRAIN_AND_REBOOT);
    expect_set(&o, "force_pause_drain_and_reboot", "false", "");
    CU_ASSERT_EQUAL(o.policy.pause, CAU_PAUSE_AUTO);
    cau_options_done(&o);
}

static void test_parameter_sets(void)
{
    struct cau_options o = defaults();
    char *why = NULL;

    expect_set(&o, "force_recovery", "true", "");
    expect_set(&o, "cluster_name", "c", "");
    expect_set(&o, "force", "true", "");
    expect_set(&o, "force_pause_no_drain", "true", "");
    CU_ASSERT_EQUAL(cau_options_check_sets(&o, &why), 0);
    expect_set(&o, "max_failed_nodes", "1", "");
    CU_ASSERT_EQUAL(cau_options_check_sets(&o, &why), -EINVAL);
    CU_ASSERT_STRING_EQUAL(why, "max_failed_nodes: cannot be used with force_recovery");
    free(why);
    cau_options_done(&o);
}

static void test_plugin_limit(void)
{
    struct cau_options o = defaults();
    char *why = NULL;

    expect_set(&o, "cau_plugin_name", "a,b,c,d,e,f,g,h", "");
    CU_ASSERT_EQUAL(cau_options_check_sets(&o, &why), 0);
    expect_set(&o, "cau_plugin_name", "a,b,c,d,e,f,g,h,i", "");
    CU_ASSERT_EQUAL(cau_options_check_sets(&o, &why), -EINVAL);
    free(why);
    cau_options_done(&o);
}

static void test_warnings(void)
{
    struct cau_options o = defaults();
    const char *said[8];

    CU_ASSERT_EQUAL(cau_options_warnings(&o, 1, said, 8), 0);
    expect_set(&o, "separate_reboots", "true", "");
    expect_set(&o, "warn_after", "60", "");
    expect_set(&o, "stop_after", "60", "");
    CU_ASSERT_EQUAL(cau_options_warnings(&o, 2, said, 8), 1);
    CU_ASSERT_EQUAL(cau_options_warnings(&o, 1, said, 8), 2);
    CU_ASSERT_STRING_EQUAL(said[0], "separate_reboots: has no effect with one plug-in");
    CU_ASSERT_EQUAL(cau_options_warnings(&o, 1, said, 1), 1);
    o.policy.canary_soak_ms = 1000;
    CU_ASSERT_EQUAL(cau_options_warnings(&o, 1, said, 8), 3);
    o.policy.canary = 1;
    CU_ASSERT_EQUAL(cau_options_warnings(&o, 1, said, 8), 2);
    cau_options_done(&o);
}

/* Every option: set, copied, read back, compared. */
static void test_copy_and_read_back(void)
{
    static const char *const values[] = {
        [CAU_OPTION_SWITCH] = "true", [CAU_OPTION_COUNT] = "2",   [CAU_OPTION_DURATION] = "7m",
        [CAU_OPTION_TEXT] = "text",   [CAU_OPTION_NAMES] = "b,a", [CAU_OPTION_CHOICE] = "",
        [CAU_OPTION_PAUSE] = "true",  [CAU_OPTION_TABLES] = "",   [CAU_OPTION_PROBABILITY] = "90 %",
    };
    char buf[CAU_UNIT_MAX];

    for (size_t i = 0; i < cau_option_count; i++) {
        const struct cau_option *option = &cau_option_table[i];
        struct cau_options plain = defaults(), changed = defaults(), copy;
        const char *text = option->type == CAU_OPTION_CHOICE     ? option->choices[1]
                           : strcmp(option->name, "window") == 0 ? "Sat,Sun"
                           : option->fallback != NULL && strcmp(option->fallback, "true") == 0
                               ? "false"
                           : strcmp(option->name, "min_instances") == 0 ? "b=2,a=majority"
                           : option->check_item ? "CVE-2026-1002,CVE-2026-1001"
                           : option->check      ? "command=a,b"
                                                : values[option->type];

        expect_set(&changed, option->name, text, "");
        CU_ASSERT_FALSE(cau_option_equal(&plain, &changed, option));
        cau_options_copy(&copy, &changed);
        for (size_t j = 0; j < cau_option_count; j++) {
            CU_ASSERT_TRUE(cau_option_equal(&copy, &changed, &cau_option_table[j]));
        }
        CU_ASSERT_EQUAL(memcmp(&copy.policy, &changed.policy, sizeof copy.policy), 0);
        if (option->type == CAU_OPTION_DURATION) {
            CU_ASSERT_STRING_EQUAL(cau_option_get(&copy, option, buf).text, "7m");
        }
        cau_options_done(&copy);
        cau_options_done(&plain);
        cau_options_done(&changed);
    }
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"defaults", test_defaults},
        {"max_failed_nodes", test_max_failed_nodes},
        {"max_lost_nodes", test_max_lost_nodes},
        {"texts", test_texts},
        {"durations", test_durations},
        {"each default is taken", test_defaults_are_taken},
        {"kinds of restart", test_restart},
        {"tables", test_tables},
        {"pause", test_pause},
        {"parameter sets", test_parameter_sets},
        {"plug-in limit", test_plugin_limit},
        {"warnings", test_warnings},
        {"copy and read back", test_copy_and_read_back},
    };
    return UNIT_MAIN("options", tests);
}
