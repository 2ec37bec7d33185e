/* The policy in a scenario: options, by the option table. */
#include "core/cli/options_notes.h"
#include "scenarios/format/read.h"

#include "core/util/strv.h"
#include "scenarios/format/profile.h"

#include <stdio.h>
#include <string.h>

/* ---- tables of plug-in arguments: a list of objects, one for each plug-in ---- */

/* A text, a number or a truth; a list of these gives its name several times. */
static void add_value(struct scn_reader *reader, const struct scn_at *at, const char *name,
                      struct cau_table *table)
{
    enum json_kind kind = json_kind(at->json);
    char number[64];
    const char *value = number;

    if (kind == JSON_STRING) {
        value = at->json->valuestring;
    } else if (kind == JSON_BOOL) {
        value = cJSON_IsTrue(at->json) ? "true" : "false";
    } else if (kind == JSON_NUMBER) {
        snprintf(number, sizeof number, "%.15g", at->json->valuedouble);
    } else {
        scn_fail(reader, at, "must be a string, a number, true, false, or a list of these");
        return;
    }
    cau_table_add(table, name, value);
}

static bool any_key(const void *ctx, const char *key)
{
    (void)ctx;
    return *key != '\0';
}

/* Returns a table for each element, also after a failure. Free them with cau_tables_free. */
static struct cau_table *read_tables(struct scn_reader *reader, const struct scn_at *at)
{
    struct cau_table *tables = xcalloc(json_count(at->json), sizeof *tables);

    if (!scn_is(reader, at, JSON_ARRAY, "a list of objects, one for each plug-in")) {
        return tables;
    }
    for (struct scn_at one = {.parent = at}; scn_next(reader, &one);) {
        if (!scn_is(reader, &one, JSON_OBJECT, "an object")) {
            break;
        }
        scn_check_keys(reader, &one, any_key, NULL);
        for (struct scn_at member = {.parent = &one}; scn_next(reader, &member);) {
            struct scn_at value = {.parent = &member};

            if (json_kind(member.json) != JSON_ARRAY) {
                add_value(reader, &member, member.key, &tables[one.index]);
                continue;
            }
            while (scn_next(reader, &value)) {
                add_value(reader, &value, member.key, &tables[one.index]);
            }
        }
    }
    return tables;
}

/* ---- options ---- */

/* A member as the option table takes it; `names` has room for its texts. */
static struct cau_value value_of(const cJSON *json, char **names)
{
    struct cau_value value = {.kind = CAU_VALUE_OTHER, .names = names, .count = json_count(json)};
    bool texts = true;

    switch (json_kind(json)) {
    case JSON_BOOL:
        return (struct cau_value){.kind = CAU_VALUE_BOOL, .truth = cJSON_IsTrue(json)};
    case JSON_NUMBER:
        return (struct cau_value){.kind = CAU_VALUE_NUMBER, .number = json->valuedouble};
    case JSON_STRING:
        return (struct cau_value){.kind = CAU_VALUE_TEXT, .text = json->valuestring};
    case JSON_NULL:
    case JSON_OBJECT:
        break;
    case JSON_ARRAY:
        JSON_FOR_EACH (p, json) {
            texts &= json_kind(p) == JSON_STRING;
            *names++ = texts ? (char *)(uintptr_t)p->valuestring : NULL;
        }
        value.kind = texts ? CAU_VALUE_NAMES : CAU_VALUE_OTHER;
        break;
    }
    return value;
}

static bool option_known(const void *ctx, const char *key)
{
    (void)ctx;
    return cau_option_find(key) != NULL;
}

static void refuse_option(struct scn_reader *reader, const struct scn_at *at, const char *what,
                          const char *name)
{
    CAU_OWNED char *why = cau_option_unknown(what, name);

    scn_fail_key(reader, at, name, "%s", why);
}

/* A profile over what the file says. */
static void apply_profile(struct scn_reader *reader, struct cau_options *options)
{
    if (!reader->over.profile || reader->failed) {
        return;
    }
    reader->failed = scenario_profile_read(reader->over.profile, options, &reader->why) < 0;
    cau_option_rows_add(&reader->over_given, &options->given);
}

/* A day means its midnight. */
static void apply_start(struct scn_reader *reader, const char *text)
{
    struct scn_at top = {0}, at = {.parent = &top, .key = "start"};

    scn_read_date(reader, &at, text, &reader->scenario->start_ms);
}

/* "policy.NAME=VALUE" from the command line, or "NAME=VALUE" where that is no key of a scenario. */
static void apply_setting(struct scn_reader *reader, const char *setting,
                          struct cau_options *options)
{
    struct scn_at top = {0}, policy = {.parent = &top, .key = "policy"};
    bool placed = starts_with(setting, "policy.");
    const char *begin = placed ? skip_prefix(setting, "policy.") : setting;
    const char *equals = strchr(begin, '=');
    const struct cau_option *option;
    char name[64] = "", *why = NULL;

    if (!equals || equals == begin) {
        scn_fail(reader, &top, "\"%s\" must be NAME=VALUE", setting);
        return;
    }
    snprintf(name, sizeof name, "%.*s", (int)(equals - begin), begin);
    option = cau_option_find_any(name);
    if (!placed && strcmp(name, "start") == 0) {
        apply_start(reader, equals + 1);
    } else if (!option) {
        refuse_option(reader, &policy, "unknown option", name);
    } else if (cau_option_set_flag(reader->over.command, options, option, equals + 1, &why) < 0) {
        scn_fail_with(reader, &policy, why);
    }
}

/* The command line's options, over both. */
static void apply_settings(struct scn_reader *reader, struct cau_options *options)
{
    if (reader->failed) {
        return;
    }
    cau_options_begin_layer(options);
    for (size_t i = 0; i < reader->over.setting_count && !reader->failed; i++) {
        if (!scenario_is_key_setting(reader->over.settings[i])) { /* else it is in the document */
            apply_setting(reader, reader->over.settings[i], options);
        }
    }
    cau_option_rows_add(&reader->over_given, &options->given);
}

/* Applies one layer, with a note about the list entries from `source` that it drops. */
static void apply_layer(struct scn_reader *reader, struct cau_options *options,
                        void (*apply)(struct scn_reader *, struct cau_options *),
                        const char *source)
{
    struct cau_options below = {0};

    if (reader->over.command) {
        cau_options_copy(&below, options);
    }
    apply(reader, options);
    if (!reader->failed) {
        cau_options_note_dropped(reader->over.command, &below, options, source);
    }
    cau_options_done(&below);
}

/* What is said over the scenario's policy wins over a coordinator's changes of it as well. */
static void apply_over(struct scn_reader *reader, struct cau_options *options)
{
    char buf[CAU_UNIT_MAX], *why = NULL;

    for (size_t i = 0; i < cau_option_count && !reader->failed; i++) {
        const struct cau_option *option = &cau_option_table[i];
        struct cau_value value;

        if (!reader->over_given.has[i] || !options->given.has[i]) {
            continue;
        }
        value = cau_option_get(&reader->scenario->options, option, buf);
        if (cau_option_set(options, option, &value, &why) < 0) {
            scn_fail_with(reader, &(struct scn_at){0}, why);
        }
    }
}

/* Sets the option that a member of the object is about. */
static void read_option(struct scn_reader *reader, const struct scn_at *at, struct cau_options *ret)
{
    const struct cau_option *option = cau_option_find(at->key);
    CAU_OWNED char **names = xcalloc(json_count(at->json), sizeof *names);
    struct cau_value value = value_of(at->json, names);
    struct cau_table *tables = NULL;
    bool typed = cJSON_IsString(at->json) && option->type != CAU_OPTION_TEXT &&
                 option->type != CAU_OPTION_TABLES; /* as on a command line */
    size_t count = 0;
    char plain[4096], *why = NULL;

    if (option->type == CAU_OPTION_COUNT) {
        scn_check_grouped(reader, at);
    } else if (option->type == CAU_OPTION_TABLES) {
        tables = read_tables(reader, at);
        count = json_count(at->json);
        value = (struct cau_value){.kind = CAU_VALUE_TABLES, .tables = tables, .count = count};
    }
    if (!reader->failed &&
        (typed ? cau_option_set_text(ret, option, scn_trim(value.text, plain, sizeof plain), &why)
               : cau_option_set(ret, option, &value, &why)) < 0) {
        scn_fail_with(reader, at->parent, why);
    }
    cau_tables_free(tables, count);
}

void scn_read_options(struct scn_reader *reader, const struct scn_at *at, struct cau_options *ret)
{
    char *why = NULL;

    if (!scn_is(reader, at, JSON_OBJECT, "an object")) {
        return;
    }
    for (struct scn_at one = {.parent = at}; scn_next(reader, &one);) {
        if (!option_known(NULL, one.key)) {
            refuse_option(reader, at, "unknown key", one.key);
        }
    }
    scn_check_keys(reader, at, option_known, NULL);
    for (struct scn_at one = {.parent = at}; scn_next(reader, &one);) {
        if (scn_given(at, one.key)) {
            read_option(reader, &one, ret);
        }
    }
    if (!reader->failed && cau_options_check_sets(ret, &why) < 0) {
        scn_fail_with(reader, at, why);
    }
}

static bool is_credential(const char *text)
{
    size_t user = strcspn(text, ":");

    return user > 0 && *text != '-' && (text[user] == '\0' || text[user + 1] != '\0');
}

static void check_fit(struct scn_reader *reader, const struct scn_at *at, void *options)
{
    char *why = NULL;

    if (cau_options_fit(options, reader->scenario->node_count, &why) < 0 ||
        scn_check_options(reader->scenario, options, &why) < 0) {
        scn_fail_with(reader, at, why);
    }
}

void scn_read_policy(struct scn_reader *reader, const struct scn_at *at, const struct scn_slot *to)
{
    const struct scenario *scenario = reader->scenario;
    struct cau_options *ret = to->place;
    bool own = ret == &scenario->options;
    char *why = NULL;

    if (own) {
        cau_options_init(ret);
    } else {
        cau_options_copy(ret, &scenario->options);
    }
    cau_options_begin_layer(ret);
    scn_read_options(reader, at, ret);
    if (own) {
        apply_layer(reader, ret, apply_profile, "the scenario");
        apply_layer(reader, ret, apply_settings,
                    reader->over.profile ? "the profile or the scenario" : "the scenario");
    } else {
        apply_over(reader, ret);
    }
    if (!reader->failed &&
        (cau_options_check_sets(ret, &why) < 0 || cau_options_resolve(ret, &why) < 0)) {
        scn_fail_with(reader, at, why);
    }
    if (ret->suspend_node || ret->resume_node) {
        scn_fail_key(reader, at, ret->suspend_node ? "suspend_node" : "resume_node",
                     "applies only to real clusters; for a simulated node, set updating_suspended");
    }
    if (ret->credential && !is_credential(ret->credential)) {
        scn_fail_key(reader, at, "credential", "must be USER or USER:KEYFILE, is \"%s\"",
                     ret->credential);
    }
    scn_run_check(reader, check_fit, at, ret);
    cau_options_begin_layer(ret);
}
