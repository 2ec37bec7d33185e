/* See stored_options.h. */
#include "real-backend/run/continuation/stored_options.h"

#include "core/cli/hooks.h"
#include "core/driver/exit.h"
#include "core/driver/plan_file.h"
#include "core/driver/redact.h"
#include "core/driver/report/context.h"
#include "core/driver/report/json_tree.h"
#include "core/util/plain.h"
#include "real-backend/run/account/past.h"
#include "real-backend/run/live.h"
#include "real-backend/run/saved_plan/paths.h"
#include "real-backend/run/trusted.h"
#include "scenarios/format/profile.h"

#define OPTIONS CAU_AT_END(cau_options_done) struct cau_options

#define NOT_STORED  "force confirm what_if credential only_failed_of cluster_name"
#define SCRIPTS     "pre_update_script post_update_script"
#define HOOKS       "gate notify"
#define FOR_ONE_RUN "retry_suspects keep_suspects"
#define SELECTING                                                                                  \
    "nodes cau_plugin_name cau_plugin_arguments security cve advisory package exclude_package"
#define FOR_UPDATES                                                                                \
    "nodes exclude auto_rollback allow_failing_services keep_old_packages os_rolling_upgrade "     \
    "update_cluster_functional_level"

static bool is_among(const struct cau_option *option, const char *names)
{
    STRV list = {0};
    strv_split(&list, names, " ");
    return strv_contains(&list, option->name);
}

static bool is_stored(const struct cau_option *option)
{
    return (option->sets & CAU_SET_RUN) != 0 && !is_among(option, NOT_STORED);
}

/* Any word of a command may be a secret, unless the command is only the path of a program. */
static bool may_keep_text(const char *text, const char *shown, bool is_local)
{
    return streq(text, shown) ||
           (is_local && *text == '/' && strpbrk(text, " \t\n;&|<>$`=") == NULL);
}

static bool may_keep_hook(const char *text, bool is_local)
{
    const struct cau_hook hook = cau_hook_of(text);
    CAU_OWNED char *shown = cau_redact_hook(text);
    if (cau_hook_is_command(hook)) {
        return may_keep_text(hook.value, NULL, is_local);
    }
    bool names_file = hook.kind == CAU_HOOK_WEBHOOK || hook.kind == CAU_HOOK_METRICS;
    return streq(shown, text) && (is_local || !names_file);
}

static bool may_keep(const struct cau_options *options, const struct cau_option *option,
                     bool is_local)
{
    const struct cau_value value = cau_option_get(options, option, (char[CAU_UNIT_MAX]){0});
    bool may = is_local || !is_among(option, SCRIPTS);
    if (value.kind == CAU_VALUE_TEXT) {
        CAU_OWNED char *shown = cau_redact(wire_text(value.text));
        may &= streq(shown, wire_text(value.text));
    }
    for (size_t i = 0; is_among(option, HOOKS) && i < value.count; i++) {
        may &= may_keep_hook(value.names[i], is_local);
    }
    for (size_t i = 0; value.kind == CAU_VALUE_TABLES && i < value.count; i++) {
        for (uint32_t k = 0; k < value.tables[i].count; k++) {
            const struct cau_pair *pair = &value.tables[i].pairs[k];
            CAU_OWNED char *shown = cau_redact_argument(pair->name, pair->value);
            may &= may_keep_text(pair->value, shown, is_local && !cau_is_secret_name(pair->name));
        }
    }
    return may;
}

/* Removes the gates or receivers that may not be kept. Returns whether any remain. */
static bool filter_hooks(struct cau_options *options, const struct cau_option *option,
                         bool is_local)
{
    struct cau_value value = cau_option_get(options, option, (char[CAU_UNIT_MAX]){0});
    STRV kept = {0};
    for (size_t i = 0; is_among(option, HOOKS) && i < value.count; i++) {
        if (may_keep_hook(value.names[i], is_local)) {
            strv_add(&kept, value.names[i]);
        }
    }
    CAU_OWNED char *why = NULL;
    value.names = kept.list;
    value.count = kept.count;
    return kept.count > 0 && cau_option_set(options, option, &value, &why) == 0;
}

/* Sets "Profile" to those given options that may be kept, and adds the others to "Omitted". */
static void set_profile(cJSON *record, struct cau_options *options, bool is_local)
{
    STRV omitted = cau_context_lines(record, "Omitted");
    for (size_t i = 0; i < cau_option_count; i++) {
        const struct cau_option *option = &cau_option_table[i];
        options->given.has[i] &= is_stored(option);
        if (options->given.has[i] && !may_keep(options, option, is_local)) {
            options->given.has[i] = filter_hooks(options, option, is_local);
            strv_add_once(&omitted, option->name);
        }
    }
    CAU_OWNED char *text = scenario_profile_write(options);
    json_set(record, "Profile", cJSON_Parse(text));
    cJSON *list = json_set(record, "Omitted", cJSON_CreateArray());
    for (uint32_t i = 0; i < omitted.count; i++) {
        json_append(list, cJSON_CreateString(omitted.list[i]));
    }
}

static bool parse_profile(struct cau_options *ret, const cJSON *record)
{
    const cJSON *profile = json_get_object(record, "Profile");
    CAU_OWNED char *why = NULL, *text = profile != NULL ? json_print(profile) : NULL;
    cau_options_init(ret);
    return text != NULL && scenario_profile_parse(text, strlen(text), ret, &why) == 0;
}

cJSON *stored_options_describe(const struct run_request *request)
{
    const struct saved_plan *plan = &request->plan;
    cJSON *record = xcheck(cJSON_CreateObject());
    OPTIONS options;
    cau_options_copy(&options, &request->options);
    scenario_profile_mark_changed(&options);
    CAU_OWNED char *address = xstrdup(request->cluster);
    free(plan_make_paths_absolute(&address, &options)); /* what it refuses is not kept anyway */
    set_profile(record, &options, true);
    STRV omitted = cau_context_lines(record, "Omitted");
    bool is_in_file = request->profile != NULL && request->as_role == NULL;
    for (uint32_t i = 0; i < omitted.count; i++) {
        is_in_file &= !run_request_has_setting(request, omitted.list[i]);
    }
    CAU_OWNED char *path = is_in_file ? realpath(request->profile, NULL) : NULL;
    json_set_string(record, "ProfilePath", path);
    json_set_string(record, "Skip", request->skip);
    json_set_string(record, "Plan",
                    plan->json != NULL ? plan_file_digest(plan->json) : plan->missing);
    json_set(record, "NoWait", cJSON_CreateBool(request->no_wait));
    json_set(record, "ByRole", cJSON_CreateBool(request->as_role != NULL));
    json_set(record, "AutoRollback", cJSON_CreateBool(options.policy.auto_rollback));
    json_set_string(record, "Undo", request->operand);
    json_set(record, "HasSelection", cJSON_CreateBool(request->selects_undo));
    return record;
}

void stored_options_share(cJSON *record)
{
    OPTIONS options;
    bool is_valid = parse_profile(&options, record);
    /* A node may send a member twice. */
    while (json_get(record, "Profile") != NULL || json_get(record, "ProfilePath") != NULL) {
        cJSON_DeleteItemFromObjectCaseSensitive(record, "Profile");
        cJSON_DeleteItemFromObjectCaseSensitive(record, "ProfilePath");
    }
    if (is_valid) {
        set_profile(record, &options, false);
    }
}

void stored_options_complete(cJSON *record)
{
    static const char *const keys[] = {"Profile", "Omitted", "ProfilePath"};
    const char *coordinator = json_get_string(record, "Coordinator", "");
    stored_options_share(record);
    const struct run_live live = {.path = run_live_find(coordinator)};
    CAU_OWNED char *path = live.path,
                   *text = path != NULL ? run_live_text(&live, RUN_PAST_FILE) : NULL;
    JSON_OWNED *past = cJSON_Parse(text);
    const cJSON *own = past_last_options(past);
    for (size_t i = 0;
         streq(json_get_string(own, "Coordinator", NULL), coordinator) && i < ARRAY_SIZE(keys);
         i++) {
        json_set(record, keys[i], cJSON_Duplicate(json_get(own, keys[i]), true));
    }
}

static void append_flag(struct cau_text *text, const struct cau_option *option)
{
    cau_text_item(text, " and ", "%s", cau_option_flag(option, (char[CAU_OPTION_FLAG_MAX]){0}));
}

char *stored_options_list_missing(const cJSON *record)
{
    STRV omitted = cau_context_lines(record, "Omitted");
    CAU_TEXT(flags);
    for (uint32_t i = 0; json_get_string(record, "ProfilePath", NULL) == NULL && i < omitted.count;
         i++) {
        const struct cau_option *option = cau_option_find(omitted.list[i]);
        if (option != NULL && !streq(option->name, "notify")) {
            append_flag(&flags, option);
        }
    }
    return cau_text_take(&flags);
}

void stored_options_print(const struct run_request *request, const cJSON *record)
{
    CAU_TEXT(text);
    JSON_FOR_EACH (member, json_get_object(record, "Profile")) {
        CAU_OWNED char *value = xcheck(cJSON_PrintUnformatted(member));
        cau_text_item(&text, ", ", "%s %s", member->string, value);
    }
    JSON_FOR_EACH (name, json_get_array(record, "Omitted")) {
        cau_text_item(&text, ", ", "%s " CAU_REDACTED, wire_text(cJSON_GetStringValue(name)));
    }
    if (json_get_string(record, "Skip", NULL) != NULL) {
        cau_text_item(&text, ", ", "skip %s", json_get_string(record, "Skip", NULL));
    }
    run_say(request, "note: options: %s",
            text.size > 0 ? cau_plain_line(text.data) : "all defaults");
}

bool stored_options_are_typed(const struct run_request *request)
{
    bool typed = request->profile != NULL || request->approved != NULL || request->skip != NULL;
    for (size_t i = 0; i < request->setting_count; i++) {
        typed |= is_stored(request->settings[i].option);
    }
    return typed;
}

/* ---- applying them ---- */

struct merge {
    const struct snapshot *snapshot;
    struct cau_options typed, stored, file, result;
    struct cau_text missing, overridden; /* flags */
    bool is_strict;                      /* refuses those; `run --take-over` goes on */
};

static void merge_clear(struct merge *merge)
{
    cau_options_done(&merge->typed);
    cau_options_done(&merge->stored);
    cau_options_done(&merge->file);
    cau_options_done(&merge->result);
    cau_text_done(&merge->missing);
    cau_text_done(&merge->overridden);
}

/* Copies an option, without the nodes that have left the cluster. An empty `nodes` would mean all
 * of them, so that list then stays as it is, and the run refuses it. */
static void copy_option(struct merge *merge, const struct cau_options *from,
                        const struct cau_option *option)
{
    char buf[CAU_UNIT_MAX];
    struct cau_value value = cau_option_get(from, option, buf);
    STRV present = {0};
    bool names_nodes = from != &merge->typed && is_among(option, "nodes exclude node_order");
    for (size_t i = 0; names_nodes && i < value.count; i++) {
        if (snapshot_find_node(merge->snapshot, value.names[i]) != NULL) {
            strv_add(&present, value.names[i]);
        }
    }
    if (names_nodes && (present.count > 0 || !streq(option->name, "nodes"))) {
        value.names = present.list;
        value.count = present.count;
    }
    CAU_OWNED char *why = NULL; /* the value was accepted before */
    if (!names_nodes || value.count > 0) {
        cau_option_set(&merge->result, option, &value, &why);
    }
}

/* A further exclusion must not end an earlier one, nor a gate that is given again the other gates.
 */
static void add_stored_items(struct merge *merge, const struct cau_option *option)
{
    const struct cau_value stored = cau_option_get(&merge->stored, option, (char[CAU_UNIT_MAX]){0});
    for (size_t i = 0; i < stored.count; i++) {
        const struct cau_value typed =
            cau_option_get(&merge->typed, option, (char[CAU_UNIT_MAX]){0});
        CAU_OWNED char *why = NULL;
        if (!cau_value_has_name(&typed, stored.names[i]) &&
            (is_among(option, HOOKS) ||
             snapshot_find_node(merge->snapshot, stored.names[i]) != NULL)) {
            cau_option_set_text(&merge->typed, option, stored.names[i], &why);
        }
    }
}

static void merge_option(struct merge *merge, const cJSON *record, const struct cau_option *option,
                         enum stored_use use)
{
    STRV omitted = cau_context_lines(record, "Omitted");
    bool is_omitted = strv_contains(&omitted, option->name);
    bool is_planned = json_get_string(record, "Plan", NULL) != NULL;
    /* The nodes that a run has finished would not get another selection. A plan has the checksums
     * of its scripts. */
    bool is_fixed = is_planned ||
                    (use == STORED_TO_CONTINUE && merge->is_strict && is_among(option, SELECTING));
    bool is_free = !is_fixed || is_omitted || !is_stored(option) ||
                   is_among(option, "exclude notify " SCRIPTS);
    bool is_dropped = (use != STORED_TO_CONTINUE && !is_planned && is_among(option, FOR_ONE_RUN)) ||
                      (use == STORED_TO_UNDO && is_among(option, FOR_UPDATES));
    bool is_typed = cau_option_is_given(&merge->typed, option);
    if (is_typed && !is_free && !cau_option_equal(&merge->typed, &merge->stored, option)) {
        append_flag(&merge->overridden, option);
    }
    if (is_typed && is_free) {
        if (!is_dropped && is_among(option, is_omitted ? HOOKS : "exclude")) {
            add_stored_items(merge, option);
        }
        copy_option(merge, &merge->typed, option);
    } else if (is_omitted && cau_option_is_given(&merge->file, option)) {
        copy_option(merge, &merge->file, option);
    } else if (is_omitted && !is_among(option, use == STORED_TO_UNDO ? "notify cau_plugin_arguments"
                                                                     : "notify")) {
        append_flag(&merge->missing, option);
    } else if (!is_dropped && cau_option_is_given(&merge->stored, option)) {
        copy_option(merge, &merge->stored, option);
    }
}

/* Reads the profile that has the omitted options. If it cannot be read, they count as missing. */
static void read_file(struct merge *merge, struct run_request *request, const cJSON *record)
{
    struct run_request reader = {.command = request->command,
                                 .profile = json_get_string(record, "ProfilePath", NULL)};
    char *why = NULL;
    cau_options_init(&reader.options);
    if (reader.profile != NULL && json_count(json_get(record, "Omitted")) > 0 &&
        run_trusted_profile(&reader, &why) != 0) {
        run_say_why(request, why, 0);
        cau_options_begin_layer(&reader.options);
    }
    merge->file = reader.options;
    request->profile = request->profile != NULL ? request->profile : reader.profile;
}

static int check_merge(const struct merge *merge, const struct run_request *request)
{
    bool is_strict = merge->is_strict;
    if (merge->missing.size > 0) {
        run_say(request,
                "%s: run %.8s had %s, which is not taken from the cluster, because it names a "
                "program or may hold a secret; give it again%s",
                is_strict ? "refused" : "warning", json_get_string(request->stored, "RunId", ""),
                merge->missing.data,
                json_get_bool(request->stored, "ByRole") ? ", as `caucus role show` prints it"
                                                         : "");
    }
    if (is_strict && merge->overridden.size > 0) {
        run_say(request, "refused: %s: %s", merge->overridden.data,
                json_get_string(request->stored, "Plan", NULL) != NULL
                    ? "the run follows a plan; `caucus plan` with --same-options makes a new one"
                    : "another selection is another run, which `caucus run` starts");
    }
    char *why = NULL;
    if (cau_options_check_sets(&merge->result, &why) != 0) {
        return run_say_why(request, why, CAU_EXIT_USAGE);
    }
    return is_strict && merge->missing.size + merge->overridden.size > 0 ? CAU_EXIT_REFUSED : 0;
}

int stored_options_apply(struct run_request *request, const struct snapshot *snapshot,
                         const cJSON *record, enum stored_use use)
{
    CAU_AT_END(merge_clear)
    struct merge merge = {.snapshot = snapshot, .is_strict = request->same_options};
    cau_text_init(&merge.missing);
    cau_text_init(&merge.overridden);
    cJSON *stored = request->stored = xcheck(cJSON_Duplicate(record, true));
    if (use == STORED_TO_PLAN || use == STORED_TO_UNDO) {
        json_set_string(stored, "Plan", NULL);
        json_set_string(stored, "Approved", NULL);
    }
    parse_profile(&merge.stored, stored);
    cau_options_copy(&merge.typed, &request->options);
    scenario_profile_mark_changed(&merge.typed);
    cau_option_rows_add(&merge.typed.given, &request->options.given);
    cau_options_init(&merge.result);
    read_file(&merge, request, stored);
    for (size_t i = 0; i < cau_option_count; i++) {
        merge_option(&merge, stored, &cau_option_table[i], use);
    }
    int code = check_merge(&merge, request);
    if (code != 0) {
        return code;
    }
    STRV omitted = cau_context_lines(stored, "Omitted");
    if (strv_contains(&omitted, "notify") &&
        merge.typed.receiver_count + merge.file.receiver_count == 0) {
        run_say(
            request,
            "note: the commands and files of notices are not used, unless you give --notify again");
    }
    CAU_OWNED char *address = xstrdup(request->cluster);
    free(plan_make_paths_absolute(&address, &merge.result)); /* as a plan has them */
    cau_options_done(&request->options);
    cau_options_copy(&request->options, &merge.result);
    if (request->skip == NULL && json_get_string(stored, "Skip", NULL) != NULL) {
        request->skip = xstrdup(json_get_string(stored, "Skip", NULL));
    }
    request->no_wait |= json_get_bool(stored, "NoWait");
    JSON_OWNED *merged = stored_options_describe(request);
    stored_options_print(request, merged);
    if (request->options.policy.rollback &&
        (use == STORED_TO_REPEAT || merge.typed.policy.rollback)) {
        request->operand = json_get_string(stored, "Undo", request->operand);
        request->selects_undo |= json_get_bool(stored, "HasSelection");
        request->options.partial |= request->options.policy.auto_rollback;
        request->options.policy.auto_rollback = false; /* a person now asks for it */
    }
    return 0;
}
