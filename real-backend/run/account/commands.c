/* See commands.h. */
#include "real-backend/run/account/commands.h"

#include "core/driver/password.h"
#include "core/driver/plan_file.h"
#include "core/driver/report/items.h"
#include "core/driver/report/json_tree.h"
#include "core/util/plain.h"
#include "real-backend/run/live.h"
#include "real-backend/run/marks/marks.h"

#include <strings.h>

enum use { FOR_REPEAT = 1, FOR_ROLLBACK = 2, FOR_TAKE_OVER = 4, FOR_ANY = 7 };

/* The options that a command of that use does not get. Without --force, it shows what it would do
 * and asks first. */
static const struct {
    const char *name;
    unsigned uses;
} dropped[] = {
    {"force", FOR_ANY},
    {"confirm", FOR_ANY},
    {"what_if", FOR_ANY},
    {"rollback", FOR_ANY},
    {"credential", FOR_ANY}, /* it is part of the cluster's argument */
    {"retry_suspects", FOR_REPEAT | FOR_ROLLBACK},
    {"keep_suspects", FOR_REPEAT | FOR_ROLLBACK},
    {"nodes", FOR_ROLLBACK | FOR_TAKE_OVER},
    {"exclude", FOR_ROLLBACK | FOR_TAKE_OVER},
    {"only_failed_of", FOR_ROLLBACK | FOR_TAKE_OVER},
    {"cau_plugin_name", FOR_ROLLBACK},
    {"cau_plugin_arguments", FOR_ROLLBACK},
    {"security", FOR_ROLLBACK},
    {"cve", FOR_ROLLBACK},
    {"advisory", FOR_ROLLBACK},
    {"package", FOR_ROLLBACK},
    {"exclude_package", FOR_ROLLBACK},
    {"keep_old_packages", FOR_ROLLBACK},
    {"auto_rollback", FOR_ROLLBACK},
    {"allow_failing_services", FOR_ROLLBACK},
    {"partial", FOR_ROLLBACK},
    {"os_rolling_upgrade", FOR_ROLLBACK},
    {"update_cluster_functional_level", FOR_ROLLBACK},
};

struct flags {
    struct cau_text *text;
    enum use use;
    uint32_t secrets; /* so far, dropped ones included: each has one number in all commands */
};

/* A backquote or a control character would not survive in a line of advice. */
static bool must_hide(const struct run_setting *setting)
{
    CAU_OWNED char *plain = cau_plain_line(xstrdup(setting->text));
    return run_setting_is_secret(setting) || !streq(plain, setting->text) ||
           strchr(plain, '`') != NULL;
}

static void append_setting(struct flags *flags, const struct cau_option *option, const char *value)
{
    char flag[CAU_OPTION_FLAG_MAX];
    bool hidden = must_hide(&(struct run_setting){option, value});
    flags->secrets += hidden;
    for (size_t i = 0; i < ARRAY_SIZE(dropped); i++) {
        if ((dropped[i].uses & flags->use) != 0 && streq(dropped[i].name, option->name)) {
            return;
        }
    }
    cau_option_flag(option, flag);
    if (hidden) {
        cau_text_printf(flags->text, " %s \"${" CAU_SECRET_VARIABLE "%u:?}\"", flag,
                        flags->secrets);
    } else if (!cau_option_is_switch(option)) {
        cau_text_flag(flags->text, flag, value);
    } else if (streq(value, "true")) {
        cau_text_printf(flags->text, " %s", flag);
    } else {
        cau_text_printf(flags->text, " %s=", flag);
        cau_text_word(flags->text, value);
    }
}

/* ---- the role, whose options are in no file and on no command line ---- */

/* Appends a name or a value as cau_table_read parses it. */
static void append_table_word(struct cau_text *text, const char *word)
{
    bool quoted = strpbrk(word, ";='\" \t") != NULL;
    cau_text_say(text, quoted ? "'" : "");
    for (; *word != '\0'; word++) {
        cau_text_add(text, *word == '\'' ? "''" : word, *word == '\'' ? 2 : 1);
    }
    cau_text_say(text, quoted ? "'" : "");
}

static void append_pair(struct cau_text *text, const struct cau_pair *pair)
{
    cau_text_say(text, text->size > 0 ? ";" : "");
    append_table_word(text, pair->name);
    cau_text_say(text, "=");
    append_table_word(text, pair->value);
}

/* Appends the flags that give an option the value that it has: one for each item of a list. */
static void append_option(struct flags *flags, const struct cau_options *options,
                          const struct cau_option *option)
{
    char buf[CAU_UNIT_MAX];
    const struct cau_value value = cau_option_get(options, option, buf);
    bool is_list = value.kind == CAU_VALUE_NAMES || value.kind == CAU_VALUE_TABLES;
    for (size_t i = 0; i < (is_list ? value.count : 1); i++) {
        CAU_TEXT(text);
        if (value.kind == CAU_VALUE_TABLES) {
            for (uint32_t k = 0; k < value.tables[i].count; k++) {
                append_pair(&text, &value.tables[i].pairs[k]);
            }
        } else if (value.kind == CAU_VALUE_NUMBER) {
            cau_text_printf(&text, "%.15g", value.number);
        } else if (value.kind == CAU_VALUE_BOOL) {
            cau_text_say(&text, value.truth ? "true" : "false");
        } else {
            cau_text_say(&text, is_list ? value.names[i] : value.text);
        }
        append_setting(flags, option, text.data);
    }
}

static void append_role_options(struct flags *flags, const struct cau_options *options)
{
    CAU_AT_END(cau_options_done) struct cau_options defaults = {0};
    cau_options_init(&defaults);
    defaults.policy.max_failed_nodes = options->max_failed_nodes_given ? UINT32_MAX : 0;
    defaults.policy.max_lost_nodes = options->max_lost_nodes_given ? UINT32_MAX : 0;
    for (size_t i = 0; i < cau_option_count; i++) {
        if (!cau_option_equal(options, &defaults, &cau_option_table[i])) {
            append_option(flags, options, &cau_option_table[i]);
        }
    }
}

/* ---- options ---- */

static char *format_options(const struct run_request *request, enum use use)
{
    CAU_TEXT(text);
    struct flags flags = {.text = &text, .use = use};
    bool has_plan = request->plan.dir != NULL;
    if (request->as_role != NULL) {
        append_role_options(&flags, &request->options);
        return cau_text_take(&text);
    }
    /* Nobody can repeat the standard input, so a profile from there is spelled out. */
    bool is_piped = streq(request->profile, "-");
    /* A successor gets a plan's options from the nodes, and a later update needs newer versions. */
    if (is_piped) {
        append_role_options(&flags, &request->options);
    } else if (!has_plan || use != FOR_TAKE_OVER) {
        cau_text_flag(&text, "--profile", request->profile);
    }
    cau_text_flag(&text, "--approved", has_plan || use == FOR_ROLLBACK ? NULL : request->approved);
    for (size_t i = 0; !is_piped && i < request->setting_count; i++) {
        append_setting(&flags, request->settings[i].option, request->settings[i].text);
    }
    cau_text_flag(&text, "--skip", request->command->which == RUN_RUN ? request->skip : NULL);
    cau_text_say(&text, request->no_wait ? " --no-wait" : "");
    return cau_text_take(&text);
}

/* Returns those arguments of the package manager that say how it works, not what it installs. */
static char *format_rollback_arguments(const struct cau_options *options)
{
    CAU_TEXT(text);
    for (uint32_t i = 0; i < options->plugin_argument_count && text.size == 0; i++) {
        const struct cau_table *table = &options->plugin_arguments[i];
        bool applies = i >= options->plugin_name_count || plugin_can_undo(options->plugin_names[i]);
        for (uint32_t k = 0; applies && k < table->count; k++) {
            const char *name = table->pairs[k].name;
            if (strcasecmp(name, "NeedRestart") == 0 || strcasecmp(name, "LockWait") == 0) {
                append_pair(&text, &table->pairs[k]);
            }
        }
    }
    return cau_text_take(&text);
}

void run_advice_set_plan(cJSON *options, const struct run_request *request)
{
    const struct saved_plan *plan = &request->plan;
    CAU_OWNED char *digest = xstrndup(plan_file_digest(plan->json), PLAN_SHORT_DIGEST);
    if (plan->json == NULL || streq(json_get_string(options, "Plan", NULL), digest)) {
        return;
    }
    CAU_OWNED char *absolute = plan->dir != NULL ? realpath(plan->dir, NULL) : NULL;
    CAU_TEXT(flags);
    cau_text_flag(&flags, "--plan",
                  absolute != NULL    ? absolute
                  : plan->dir != NULL ? plan->dir
                                      : "DIR");
    cau_text_flag(&flags, "--digest", digest);
    cau_text_say(&flags, request->no_wait ? " --no-wait" : "");
    json_set_string(options, "Plan", digest);
    json_set_string(options, "RunPlan", flags.data);
}

cJSON *run_advice_options(const struct run_request *request)
{
    CAU_OWNED char *run = format_options(request, FOR_REPEAT);
    CAU_OWNED char *rollback = format_options(request, FOR_ROLLBACK);
    CAU_OWNED char *arguments = format_rollback_arguments(&request->options);
    cJSON *options = xcheck(cJSON_CreateObject());
    json_set_string(options, "Run", run);
    json_set_string(options, "Rollback", rollback);
    json_set_string(options, "RollbackArguments", arguments);
    json_set(options, "ByRole", cJSON_CreateBool(request->as_role != NULL));
    json_set(options, "AutoRollback", cJSON_CreateBool(request->options.policy.auto_rollback));
    run_advice_set_plan(options, request);
    return options;
}

char *run_take_over_options(const struct run_request *request)
{
    const struct cau_policy *policy = &request->options.policy;
    bool follows_update = policy->rollback && policy->auto_rollback; /* and has its command line */
    return format_options(request, follows_update ? FOR_ROLLBACK : FOR_TAKE_OVER);
}

/* ---- commands ---- */

char *run_cluster_argument(const struct run_request *request)
{
    CAU_TEXT(argument);
    cau_text_word(&argument, request->cluster != NULL ? request->cluster : "CLUSTER");
    if (kind_of_backend(request->backend) != KIND_PACEMAKER) {
        cau_text_flag(&argument, "--backend", request->backend);
    }
    cau_text_flag(&argument, "--credential", request->options.credential);
    cau_text_flag(&argument, CAU_PASSWORD_FLAG, cau_password_later_source());
    return cau_text_take(&argument);
}

char *run_repeat_command(const struct run_request *request)
{
    CAU_TEXT(command);
    CAU_OWNED char *cluster = run_cluster_argument(request);
    if (request->options.policy.rollback) {
        CAU_OWNED char *options = format_options(request, FOR_REPEAT);
        cau_text_printf(&command, "caucus rollback %s%s", cluster,
                        request->operand != NULL ? " " : "");
        if (request->operand != NULL) {
            cau_text_word(&command, request->operand);
        }
        cau_text_say(&command, options);
    } else {
        JSON_OWNED *options = run_advice_options(request);
        return run_update_command(cluster, options);
    }
    return cau_text_take(&command);
}

static char *format_unplanned_command(const char *cluster, const cJSON *options)
{
    return json_get_bool(options, "ByRole")
               ? xasprintf("caucus role run-now %s", cluster)
               : xasprintf("caucus run %s%s", cluster, json_get_string(options, "Run", ""));
}

char *run_update_command(const char *cluster, const cJSON *options)
{
    const char *plan = json_get_string(options, "RunPlan", NULL);
    return plan != NULL ? xasprintf("caucus run %s%s", cluster, plan)
                        : format_unplanned_command(cluster, options);
}

void run_set_advice_commands(struct cau_items *items, const struct run_request *request,
                             const cJSON *options)
{
    CAU_OWNED char *cluster = run_cluster_argument(request);
    CAU_OWNED char *command = run_update_command(cluster, options);
    const char *plan = json_get_string(options, "Plan", NULL);
    cau_items_set_commands(items, cluster, command, json_get_string(options, "Run", NULL));
    cau_replace(&items->plan, plan != NULL ? xstrdup(plan) : NULL);
    cau_replace(&items->run_without_plan,
                plan != NULL ? format_unplanned_command(cluster, options) : NULL);
}

char *run_rollback_command(const char *cluster, const cJSON *options,
                           struct run_rollback_scope scope)
{
    CAU_TEXT(command);
    CAU_TEXT(arguments);
    cau_text_printf(&command, "caucus rollback %s", cluster);
    if (scope.run != NULL) {
        CAU_OWNED char *prefix = xstrndup(scope.run, 8);
        cau_text_say(&command, " ");
        cau_text_word(&command, prefix);
    }
    cau_text_flag(&command, "--nodes", scope.nodes);
    cau_text_say(&command, " --partial"); /* only the nodes know whether they can undo everything */
    cau_text_say(&command, json_get_string(options, "Rollback", ""));
    cau_text_say(&arguments, json_get_string(options, "RollbackArguments", ""));
    if (scope.query != NULL) {
        cau_text_item(&arguments, ";", "Query=%s", scope.query);
    }
    if (arguments.size > 0) { /* a profile may have another plug-in in the first place */
        cau_text_flag(&command, "--cau-plugin-name", scope.plugin);
        cau_text_flag(&command, "--cau-plugin-arguments", arguments.data);
    }
    return cau_text_take(&command);
}
