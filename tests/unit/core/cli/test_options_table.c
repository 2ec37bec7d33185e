/* The rows of the option table and the texts made of them. The first argument is the top of the
 * checkout. */
#include "core/cli/options.h"
#include "tests/lib/unit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *top = ".";

/* The options of Invoke-CauRun. */
static const char *const of_cau[] = {
    "ClusterName",
    "CauPluginName",
    "CauPluginArguments",
    "Credential",
    "MaxFailedNodes",
    "MaxRetriesPerNode",
    "NodeOrder",
    "PreUpdateScript",
    "PostUpdateScript",
    "ConfigurationName",
    "RequireAllNodesOnline",
    "WarnAfter",
    "StopAfter",
    "RebootTimeoutMinutes",
    "SeparateReboots",
    "RunPluginsSerially",
    "StopOnPluginFailure",
    "EnableFirewallRules",
    "FailbackMode",
    "SuspendClusterNodeTimeoutMinutes",
    "ForcePauseNoDrain",
    "ForcePauseAndDrain",
    "ForcePauseDrainAndReboot",
    "SkipUpdateChecks",
    "ForceSelfUpdate",
    "SiteAwareUpdatingOrder",
    "OsRollingUpgrade",
    "AttemptSoftReboot",
    "RebootMode",
    "SuspendRetriesPerNode",
    "WaitForStorageRepairTimeoutMinutes",
    "Force",
    "WhatIf",
    "Confirm",
    "ForceRecovery",
    "ClearCorruptReports",
    "SuspendNode",
    "ResumeNode",
};

static const char *const ours[] = {
    "window",
    "window_probability",
    "turn_time",
    "gate",
    "canary",
    "canary_soak",
    "notify",
    "quorum_wait_minutes",
    "max_parallel_nodes",
    "max_lost_nodes",
    "begin_until",
    "drain_only_for_restart",
    "soak",
    "nodes",
    "exclude",
    "only_failed_of",
    "step",
    "update_cluster_functional_level",
    "reason",
    "scan_limit",
    "stage_limit",
    "install_limit",
    "script_limit",
    "not_now_limit",
    "not_now_windows",
    "min_spare_votes",
    "min_instances",
    "may_stop",
    "elects_late",
    "may_lose_writes",
    "recover_limit",
    "stop_cluster_stack",
    "drain_limit",
    "resume_limit",
    "retry_suspects",
    "keep_old_packages",
    "rollback",
    "auto_rollback",
    "keep_suspects",
    "allow_failing_services",
    "partial",
    "security",
    "cve",
    "advisory",
    "package",
    "exclude_package",
};

/* MaxFailedNodes -> max_failed_nodes */
static void snake(const char *camel, char *ret)
{
    for (const char *p = camel; *p; p++) {
        if (*p >= 'A' && *p <= 'Z') {
            if (p > camel) {
                *ret++ = '_';
            }
            *ret++ = (char)(*p - 'A' + 'a');
        } else {
            *ret++ = *p;
        }
    }
    *ret = '\0';
}

static void test_every_option_is_there(void)
{
    char name[64];

    for (size_t i = 0; i < sizeof of_cau / sizeof of_cau[0]; i++) {
        const struct cau_option *option;

        snake(of_cau[i], name);
        option = cau_option_find(name);
        if (!option) {
            printf("\n  %s is missing\n", name);
        }
        CU_ASSERT_PTR_NOT_NULL_FATAL(option);
        CU_ASSERT_STRING_EQUAL(option->cau, of_cau[i]);
    }
    for (size_t i = 0; i < sizeof ours / sizeof ours[0]; i++) {
        const struct cau_option *option = cau_option_find(ours[i]);

        CU_ASSERT_PTR_NOT_NULL_FATAL(option);
        CU_ASSERT_PTR_NULL(option->cau);
    }
    CU_ASSERT_EQUAL(cau_option_count,
                    sizeof of_cau / sizeof of_cau[0] + sizeof ours / sizeof ours[0]);
}

static void test_rows_are_whole(void)
{
    for (size_t i = 0; i < cau_option_count; i++) {
        const struct cau_option *option = &cau_option_table[i];

        CU_ASSERT(strlen(option->explain) > 10);
        CU_ASSERT_EQUAL(option->explain[strlen(option->explain) - 1], '.');
        CU_ASSERT(option->fallback != NULL || option->fallback_said != NULL);
        CU_ASSERT(*(option->fallback_said ? option->fallback_said : option->fallback) != '\0');
        CU_ASSERT_NOT_EQUAL(option->sets, 0);
        for (size_t j = 0; j < i; j++) {
            CU_ASSERT_STRING_NOT_EQUAL(option->name, cau_option_table[j].name);
            CU_ASSERT(option->type == CAU_OPTION_PAUSE ||
                      option->offset != cau_option_table[j].offset);
        }
    }
}

static void test_cited_rules_exist(void)
{
    char *path = NULL, *text = NULL, rule[32];
    size_t size = 0;
    FILE *file;

    if (asprintf(&path, "%s/core/SPEC.md", top) < 0) {
        abort();
    }
    file = fopen(path, "re");
    CU_ASSERT_PTR_NOT_NULL_FATAL(file);
    CU_ASSERT_FATAL(getdelim(&text, &size, '\0', file) > 0);
    for (size_t i = 0; i < cau_option_count; i++) {
        if (!cau_option_table[i].cite) {
            continue;
        }
        snprintf(rule, sizeof rule, "\n**%s**", cau_option_table[i].cite);
        if (!strstr(text, rule)) {
            printf("\n  %s cites %s\n", cau_option_table[i].name, cau_option_table[i].cite);
        }
        CU_ASSERT_PTR_NOT_NULL(strstr(text, rule));
    }
    fclose(file);
    free(text);
    free(path);
}

enum kind { EXPLAIN, HELP, MAN };

static char *text_of(enum kind kind, const struct cau_option *option)
{
    char *text = NULL;
    size_t size;
    FILE *file = open_memstream(&text, &size);

    if (!file) {
        abort();
    }
    if (kind == EXPLAIN) {
        cau_options_explain(file, option);
    } else if (kind == HELP) {
        cau_options_help(file, CAU_SET_RUN, NULL);
        cau_options_help_more(file, CAU_SET_RUN);
    } else {
        cau_options_man(file);
    }
    fclose(file);
    return text;
}

static void test_printed_table(void)
{
    char *explain = text_of(EXPLAIN, NULL), *help = text_of(HELP, NULL), *man = text_of(MAN, NULL);
    char *one = text_of(EXPLAIN, cau_option_find("attempt_soft_reboot"));
    char *rest, *line;

    for (size_t i = 0; i < cau_option_count; i++) {
        const struct cau_option *option = &cau_option_table[i];
        char dashed[80];

        snprintf(dashed, sizeof dashed, "\n  --%s ", option->name);
        for (char *p = dashed; *p; p++) {
            *p = *p == '_' ? '-' : *p;
        }
        CU_ASSERT_PTR_NOT_NULL(strstr(explain, option->name));
        bool listed = strstr(help, dashed) != NULL;
        dashed[strlen(dashed) - 1] = '\n'; /* it takes no value */
        listed = listed || strstr(help, dashed) != NULL;
        CU_ASSERT_EQUAL(listed, (option->sets & CAU_SET_RUN) != 0);
    }
    CU_ASSERT_PTR_NOT_NULL(strstr(man, "\\fB\\-\\-max\\-failed\\-nodes\\fR \\fIN\\fR\n"));
    CU_ASSERT_PTR_NOT_NULL(strstr(one, "attempt_soft_reboot  (CAU: AttemptSoftReboot)\n"));
    for (rest = explain; (line = strsep(&rest, "\n")) != NULL;) {
        CU_ASSERT(strlen(line) <= 100);
    }
    for (rest = help; (line = strsep(&rest, "\n")) != NULL;) {
        CU_ASSERT(strlen(line) <= 100);
    }
    free(explain);
    free(help);
    free(man);
    free(one);
}

int main(int argc, char **argv)
{
    static const struct unit_test tests[] = {
        {"every option is there", test_every_option_is_there},
        {"rows are whole", test_rows_are_whole},
        {"cited rules exist", test_cited_rules_exist},
        {"printed table", test_printed_table},
    };
    if (argc > 1) {
        top = argv[1];
    }
    return UNIT_MAIN("option table", tests);
}
