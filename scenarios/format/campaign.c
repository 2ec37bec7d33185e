/* See campaign.h: the tables of a plan, what they cannot say, and the scenario of a cell. */
#define _GNU_SOURCE 1
#include "scenarios/format/campaign.h"

#include "core/util/strv.h"
#include "core/util/units.h"
#include "scenarios/format/file.h"
#include "scenarios/format/profile.h"
#include "scenarios/format/put.h"
#include "scenarios/format/read.h"
#include "scenarios/format/rows.h"

#include <libgen.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* ---- the tables ---- */

static WORDS(engine, "engine", ENGINE_NAMES);
static WORDS(weather, "weather", "common", "independent");
static WORDS(assume, "assume", "none", "typical", "bad-night");
static WORDS(design, "kind", "grid", "latin_hypercube", "sobol");
static WORDS(scale, "scale", "linear", "log");
WORDS(campaign_event, "event", CAMPAIGN_EVENT_WORDS);

static void check_factor(struct scn_reader *reader, const struct scn_at *at, void *element);
static void check_policy(struct scn_reader *reader, const struct scn_at *at, void *element);
static void check_until(struct scn_reader *reader, const struct scn_at *at, void *element);
static void check_campaign(struct scn_reader *reader, const struct scn_at *at, void *element);

#define NUMBER "{'anyOf':[{'type':'number'},{'$ref':'#/$defs/duration'}]}"
#define SET    "{'type':'object'}"

static const struct scn_row range_rows[] = {
    KEY_OF(campaign_range, from_text, from, JSON, NULL, .form = NUMBER, .required = ALWAYS),
    KEY_OF(campaign_range, to_text, to, JSON, NULL, .form = NUMBER, .required = ALWAYS),
    KEY(campaign_range, steps, INT, "5", .min = 2, .max = 100000),
    KEY_OF(campaign_range, log, scale, WORD, "\"linear\"", .words = &scale_words),
    KEY(campaign_range, whole, BOOL, "false"),
};
static const struct scn_table range = {ROWS("range", range_rows, campaign_range)};

static const struct scn_row factor_rows[] = {
    NEEDED(campaign_factor, name, NAME),
    NEEDED(campaign_factor, path, TEXT),
    KEY_OF(campaign_factor, list, values, JSON, NULL, .form = "{'type':'array'}"),
    PERHAPS(range, IN(campaign_factor, range), IN(campaign_factor, range.given)),
    DIST(campaign_factor, distribution, "\"0s\""),
    KEY(campaign_factor, levels, INT, "5", .min = 1, .max = 100000),
};
static const struct scn_table factors = {ROWS("factor", factor_rows, campaign_factor),
                                         .check = check_factor};

static const struct scn_row policy_rows[] = {
    NEEDED(campaign_policy, name, NAME),
    KEY(campaign_policy, decider, NAME, "\"core\""),
    KEY_OF(campaign_policy, own, settings, JSON, "{}", .form = SET),
    KEY(campaign_policy, profile, TEXT, "\"\""),
    KEY(campaign_policy, set, JSON, "{}", .form = SET),
};
static const struct scn_table policies = {ROWS("policy", policy_rows, campaign_policy),
                                          .check = check_policy};

static const struct scn_row until_rows[] = {
    KEY(campaign_until, event, WORD, "\"quorum_lost\"", .words = &campaign_event_words),
    ODDS(campaign_until, half_width),
    ODDS(campaign_until, quantile),
    KEY(campaign_until, relative, REAL, "0.05", .max = 1),
    KEY(campaign_until, least_runs, INT, "200", .min = 1, .max = CAMPAIGN_RUNS_MAX),
};
static const struct scn_table until = {ROWS("rule", until_rows, campaign_until),
                                       .check = check_until};

static const struct scn_row design_rows[] = {
    KEY_OF(campaign, design.kind, kind, WORD, "\"grid\"", .words = &design_words),
    KEY_OF(campaign, design.points, points, INT, "0", .max = CAMPAIGN_CELLS_MAX),
};
static const struct scn_table design = {ROWS("design", design_rows, campaign)};

static const struct scn_row root_rows[] = {
    {"campaign", .type = SCN_SKIP, .required = ALWAYS},
    KEY(campaign, name, NAME, "\"unnamed\""),
    KEY(campaign, note, TEXT, OR_EMPTY),
    KEY_OF(campaign, scenario_path, scenario, TEXT, NULL, .required = ALWAYS),
    KEY_OF(campaign, simgrid, engine, WORD, "\"heap\"", .words = &engine_words),
    KEY(campaign, assume, WORD, "\"none\"", .words = &assume_words),
    KEY(campaign, seed, SEED, "1"),
    KEY(campaign, weather, WORD, "\"common\"", .words = &weather_words),
    KEY(campaign, runs, INT, "1000", .min = 1, .max = CAMPAIGN_RUNS_MAX),
    PERHAPS(until, IN(campaign, until), IN(campaign, until.given)),
    LIST(campaign, policies, policy_count, "[{\"name\": \"own\"}]", .min = 1, .max = 10000),
    LIST(campaign, factors, factor_count, "[]", .max = 1000),
    OBJECT(design),
};
const struct scn_table campaign_root = {ROWS("campaign", root_rows, campaign),
                                        .check = check_campaign};

/* ---- what the tables cannot say ---- */

static bool read_number(const char *text, struct campaign_number *ret)
{
    CAU_OWNED char *why = NULL;
    JSON_OWNED *json = json_parse(text, strlen(text), &why);
    struct scn_at at = {.json = json};
    int64_t ns = 0;
    *ret = (struct campaign_number){json != NULL ? scn_number(&at) : NAN, false};
    if (json != NULL && isnan(ret->value) && cau_duration_read(scn_text_of(&at), false, &ns) == 0) {
        *ret = (struct campaign_number){(double)ns, true};
    }
    return !isnan(ret->value);
}

/* "NAME=VALUE" as on the command line, malloc'd. */
static char *setting_text(const cJSON *member, const char *before)
{
    struct cau_text text;
    cau_text_init(&text);
    cau_text_printf(&text, "%s%s=", before, member->string);
    if (json_kind(member) == JSON_STRING) {
        cau_text_say(&text, member->valuestring);
    } else if (json_kind(member) == JSON_ARRAY) {
        JSON_FOR_EACH (m, member) {
            cau_text_printf(&text, "%s%s", m == json_first(member) ? "" : ",",
                            json_kind(m) == JSON_STRING ? m->valuestring : "?");
        }
    } else {
        CAU_OWNED char *value = json_print(member);
        cau_text_say(&text, value);
    }
    return cau_text_take(&text);
}

/* The members of a list that was kept as text, each as JSON; or those of an object as settings,
 * with `before` before their names. */
static void take_members(const char *text, const char *before, char ***list, uint32_t *count)
{
    CAU_OWNED char *why = NULL;
    JSON_OWNED *json = json_parse(text, strlen(text), &why);
    *list = xcalloc(json_count(json), sizeof **list);
    JSON_FOR_EACH (m, json) {
        if (before == NULL) {
            (*list)[(*count)++] = json_print(m);
        } else if (json_kind(m) != JSON_NULL) { /* null is the same as not given */
            (*list)[(*count)++] = setting_text(m, before);
        }
    }
}

static void check_range(struct scn_reader *reader, const struct scn_at *at,
                        struct campaign_factor *factor)
{
    const struct campaign_number *from = &factor->range.from, *to = &factor->range.to;
    if (!read_number(factor->range.from_text, &factor->range.from)) {
        scn_fail_key(reader, at, "range.from", "must be a number or a duration like \"90s\"");
    } else if (!read_number(factor->range.to_text, &factor->range.to) ||
               from->duration != to->duration) {
        scn_fail_key(reader, at, "range.to", "must be a number or a duration, as range.from is");
    } else if (!(from->value < to->value)) {
        scn_fail_key(reader, at, "range.to", "must be more than range.from");
    } else if (factor->range.log && from->value <= 0) {
        scn_fail_key(reader, at, "range.from", "must be more than 0 on a logarithmic scale");
    }
}

static void check_factor(struct scn_reader *reader, const struct scn_at *at, void *element)
{
    struct campaign_factor *factor = element;
    bool spread = factor->distribution.law != LAW_FIXED;
    if (factor->list != NULL && *factor->list != '[') {
        scn_fail_key(reader, at, "values", "must be a list");
        return;
    }
    if (factor->list != NULL) {
        take_members(factor->list, NULL, &factor->values, &factor->value_count);
    }
    if ((factor->value_count > 0) + factor->range.given + spread != 1) {
        scn_fail(reader, at, "must have exactly one of values, range and distribution");
    } else if (factor->range.given) {
        check_range(reader, at, factor);
    }
}

static void check_policy(struct scn_reader *reader, const struct scn_at *at, void *element)
{
    struct campaign_policy *policy = element;
    bool core = strcmp(policy->decider, "core") == 0;
    if (*policy->set != '{') {
        scn_fail_key(reader, at, "set", "must be an object of options");
    } else if (*policy->own != '{') {
        scn_fail_key(reader, at, "settings", "must be an object of settings");
    } else {
        take_members(policy->set, "policy.", &policy->settings, &policy->setting_count);
        take_members(policy->own, "", &policy->owns, &policy->own_count);
        if (!core && policy->setting_count > 0) {
            scn_fail_key(reader, at, "set",
                         "is only for Caucus itself; for another decider, use settings");
        } else if (!core && *policy->profile != '\0') {
            scn_fail_key(reader, at, "profile",
                         "is only for Caucus itself; for another decider, use settings");
        }
    }
}

static void check_until(struct scn_reader *reader, const struct scn_at *at, void *element)
{
    const struct campaign_until *rule = element;
    if (!(rule->half_width > 0) && !(rule->quantile > 0)) {
        scn_fail(reader, at,
                 "must have a half_width (for the event) or a quantile (of the duration)");
    } else if (rule->quantile >= 1) {
        scn_fail_key(reader, at, "quantile", "must be less than 1");
    } else if (rule->quantile > 0 && !(rule->relative > 0)) {
        scn_fail_key(reader, at, "relative", "must be more than 0");
    }
}

static void check_campaign(struct scn_reader *reader, const struct scn_at *at, void *element)
{
    const struct campaign *campaign = element;
    if (campaign->design.kind == CAMPAIGN_GRID && campaign->design.points > 0) {
        scn_fail_key(reader, at, "design.points",
                     "cannot be used with a grid, which tries every combination");
    } else if (campaign->design.kind != CAMPAIGN_GRID && campaign->design.points == 0) {
        scn_fail_key(reader, at, "design.points", "must be given unless the design is a grid");
    } else if (campaign->design.kind != CAMPAIGN_GRID && campaign->factor_count == 0) {
        scn_fail_key(reader, at, "design", "needs factors");
    } else if (campaign->design.kind == CAMPAIGN_SOBOL && campaign->factor_count > 40) {
        scn_fail_key(reader, at, "factors", "must be at most 40 for a Sobol sequence");
    } else if (campaign->until.given && campaign->until.least_runs > campaign->runs) {
        scn_fail_key(reader, at, "until.least_runs", "%u exceeds runs, which is %u",
                     campaign->until.least_runs, campaign->runs);
    }
}

/* ---- the whole ---- */

void campaign_free(struct campaign *campaign)
{
    if (campaign == NULL) {
        return;
    }
    for (uint32_t i = 0; i < campaign->policy_count; i++) {
        scn_texts_done(&campaign->policies[i].settings, &campaign->policies[i].setting_count);
        scn_texts_done(&campaign->policies[i].owns, &campaign->policies[i].own_count);
    }
    for (uint32_t i = 0; i < campaign->factor_count; i++) {
        scn_texts_done(&campaign->factors[i].values, &campaign->factors[i].value_count);
    }
    scn_free_rows(&campaign_root, campaign);
    for (uint32_t i = 0; i < campaign->value_list_count; i++) {
        free(campaign->value_lists[i]);
    }
    free(campaign->value_lists);
    free(campaign->folder);
    free(campaign->plan_text);
    free(campaign->scenario_text);
    scenario_free(campaign->scenario);
    free(campaign);
}

static char *path_from(const struct campaign *campaign, const char *path)
{
    return *path == '/' ? xstrdup(path) : xasprintf("%s/%s", campaign->folder, path);
}

enum engine_id campaign_engine(const struct campaign *campaign)
{
    return campaign->simgrid ? ENGINE_SIMGRID : ENGINE_HEAP;
}

char *campaign_profile_path(const struct campaign *campaign, uint32_t policy)
{
    const char *profile = campaign->policies[policy].profile;
    return *profile == '\0' ? NULL : path_from(campaign, profile);
}

char *campaign_program_path(const struct campaign *campaign, uint32_t policy)
{
    const struct campaign_policy *given = &campaign->policies[policy];
    for (uint32_t i = 0; streq(given->decider, "program") && i < given->own_count; i++) {
        const char *command = skip_prefix(given->owns[i], "command=");
        if (command != NULL && *command != '\0') {
            return path_from(campaign, command);
        }
    }
    return NULL;
}

static bool read_plan(struct campaign *campaign, const char *path, char **reterr_why)
{
    size_t size = 0;
    campaign->plan_text = scn_read_text(path, &size, reterr_why);
    if (campaign->plan_text == NULL) {
        return false;
    }
    struct scn_reader reader = {.value_lists = &campaign->value_lists,
                                .value_list_count = &campaign->value_list_count};
    CAU_OWNED char *why = NULL;
    if (scn_read_document(&reader, &campaign_root, "campaign", campaign, campaign->plan_text, size,
                          &why) < 0) {
        *reterr_why = xasprintf("%s: %s", scn_file_name(path), why);
        return false;
    }
    return true;
}

/* Replaces the names of the scenario's other files by their contents, so that the campaign's copy
 * of the scenario is complete, and differs from it once one of those files has changed. */
static void embed_files(struct campaign *campaign, const struct scenario *scenario)
{
    static const char *const keys[] = {"failure_trace", "platform"};
    CAU_OWNED char *why = NULL, *full = scenario_write(scenario);
    JSON_OWNED *from = xcheck(json_parse(full, strlen(full), &why));
    JSON_OWNED *root =
        xcheck(json_parse(campaign->scenario_text, strlen(campaign->scenario_text), &why));
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        cJSON *value = cJSON_DetachItemFromObjectCaseSensitive(from, keys[i]);
        if (value != NULL) {
            cJSON_ReplaceItemInObjectCaseSensitive(root, keys[i], value);
        }
    }
    cau_replace(&campaign->scenario_text, json_print(root));
}

static bool names_engine(const struct campaign *campaign)
{
    CAU_OWNED char *why = NULL;
    JSON_OWNED *root = json_parse(campaign->plan_text, strlen(campaign->plan_text), &why);
    return json_get_string(root, "engine", NULL) != NULL;
}

/* Returns the path of the scenario: a file relative to the plan, or else an example. */
static char *find_scenario(const struct campaign *campaign)
{
    CAU_OWNED char *own = path_from(campaign, campaign->scenario_path);
    CAU_OWNED char *examples = scn_examples_directory();
    CAU_OWNED char *example = xasprintf("%s/%s.json", examples, campaign->scenario_path);
    return xstrdup(access(own, F_OK) != 0 && access(example, F_OK) == 0 ? example : own);
}

static bool read_scenario(struct campaign *campaign, char **reterr_why)
{
    size_t size = 0;
    CAU_OWNED char *path = find_scenario(campaign);
    campaign->scenario_text = scn_read_text(path, &size, reterr_why);
    if (campaign->scenario_text == NULL) {
        return false;
    }
    struct scenario *scenario =
        scenario_read_file(path, &(struct scenario_over){.command = "campaign"}, reterr_why);
    if (scenario == NULL) {
        return false;
    }
    if (scenario->trace.given || scenario->platform.given) {
        embed_files(campaign, scenario);
    }
    if (scenario->platform.given && !names_engine(campaign)) {
        campaign->simgrid = 1;
    }
    campaign->scenario = scenario;
    return true;
}

struct campaign *campaign_read_file(const char *path, char **reterr_why)
{
    struct campaign *campaign = xcalloc(1, sizeof *campaign);
    CAU_OWNED char *copy = xstrdup(path);
    campaign->folder = xstrdup(dirname(copy));
    *reterr_why = NULL;
    if (read_plan(campaign, path, reterr_why) && read_scenario(campaign, reterr_why)) {
        return campaign;
    }
    campaign_free(campaign);
    return NULL;
}

/* Only for a path that the plan has, so it cannot fail. */
static void replace_string(cJSON *root, const char *path, const char *string)
{
    CAU_OWNED char *why = NULL;
    CAU_TEXT(value);
    cau_text_quote(&value, string);
    scn_json_put(root, path, value.data, &why);
}

char *campaign_moved(const struct campaign *campaign, const char *scenario, char *const *files)
{
    CAU_OWNED char *why = NULL;
    JSON_OWNED *root = json_parse(campaign->plan_text, strlen(campaign->plan_text), &why);
    replace_string(root, "scenario", scenario);
    for (uint32_t i = 0; i < campaign->policy_count; i++) {
        if (files[i] != NULL) {
            bool is_profile = *campaign->policies[i].profile != '\0';
            CAU_OWNED char *path =
                xasprintf("policies[%u].%s", i, is_profile ? "profile" : "settings.command");
            replace_string(root, path, files[i]);
        }
    }
    return json_print(root);
}

/* ---- a cell ---- */

/* A factor of the policy goes over the policy's profile. */
static void add_setting(struct strv *settings, const char *path, const char *value)
{
    size_t size = strlen(value);
    bool text = size >= 2 && value[0] == '"';
    strv_addf(settings, "%s=%.*s", path, (int)(text ? size - 2 : size), text ? value + 1 : value);
}

static bool put_factors(const struct campaign *campaign, char *const *values, cJSON *root,
                        struct strv *settings, char **reterr_why)
{
    for (uint32_t i = 0; i < campaign->factor_count; i++) {
        const char *path = campaign->factors[i].path, *name = skip_prefix(path, "policy.");
        if (name != NULL) {
            const struct cau_option *option = cau_option_find_any(name);
            if (option != NULL && option->type == CAU_OPTION_NAMES && option->check == NULL) {
                add_setting(settings, path, ""); /* it replaces the names */
            }
            add_setting(settings, path, values[i]);
        } else if (!starts_with(path, CAMPAIGN_SETTINGS) &&
                   scn_json_put(root, path, values[i], reterr_why) < 0) {
            return false;
        }
    }
    return true;
}

/* `policy` is NULL for the scenario's own. */
static struct scenario *read_cell(const struct campaign *campaign,
                                  const struct campaign_policy *policy, char *const *values,
                                  bool with_options, char **reterr_why)
{
    STRV settings = {0};
    for (uint32_t i = 0; policy != NULL && i < policy->setting_count; i++) {
        strv_add(&settings, policy->settings[i]);
    }
    uint32_t own = settings.count;
    JSON_OWNED *root =
        json_parse(campaign->scenario_text, strlen(campaign->scenario_text), reterr_why);
    if (root == NULL ||
        (values != NULL && !put_factors(campaign, values, root, &settings, reterr_why))) {
        return NULL;
    }
    CAU_OWNED char *profile =
        policy != NULL ? campaign_profile_path(campaign, (uint32_t)(policy - campaign->policies))
                       : NULL;
    CAU_OWNED char *text = json_print(root);
    const struct scenario_over over = {
        .profile = profile,
        .assume = campaign->assume > 0 ? assume_words.list[campaign->assume] : NULL,
        .settings = (const char *const *)settings.list,
        .setting_count = with_options ? settings.count : own};
    struct scenario *scenario = scenario_read(text, strlen(text), &over, reterr_why);
    if (scenario != NULL) {
        scenario->seed = campaign->seed;
    }
    return scenario;
}

struct scenario *campaign_current(const struct campaign *campaign, char *const *values)
{
    CAU_OWNED char *why = NULL;
    return read_cell(campaign, campaign->policy_count == 1 ? campaign->policies : NULL, values,
                     campaign->design.kind != CAMPAIGN_GRID, &why);
}

struct scenario *campaign_cell(const struct campaign *campaign, uint32_t policy,
                               char *const *values, char **reterr_why)
{
    return read_cell(campaign, &campaign->policies[policy], values, true, reterr_why);
}

static bool is_min_instances(const char *path)
{
    const char *name = skip_prefix(path, "policy.");
    return name != NULL && cau_option_find_any(name) == cau_option_find("min_instances");
}

static void add_minimums(const struct campaign *campaign, uint32_t policy, struct strv *ret)
{
    const struct campaign_policy *one = &campaign->policies[policy];
    CAU_OWNED char *why = NULL, *profile = campaign_profile_path(campaign, policy);
    CAU_AT_END(cau_options_done) struct cau_options options;
    cau_options_init(&options);
    if (profile != NULL && scenario_profile_read(profile, &options, &why) == 0) {
        for (uint32_t i = 0; i < options.min_instance_count; i++) {
            strv_add_once(ret, options.min_instances[i]);
        }
    }
    for (uint32_t i = 0; i < one->setting_count; i++) {
        const char *value = strchr(one->settings[i], '=');
        CAU_OWNED char *path = xstrndup(one->settings[i], (size_t)(value - one->settings[i]));
        if (is_min_instances(path)) {
            strv_split(ret, value + 1, ",");
        }
    }
}

void campaign_list_minimums(const struct campaign *campaign, struct strv *ret)
{
    for (uint32_t i = 0; i < campaign->scenario->options.min_instance_count; i++) {
        strv_add(ret, campaign->scenario->options.min_instances[i]);
    }
    for (uint32_t i = 0; i < campaign->policy_count; i++) {
        add_minimums(campaign, i, ret);
    }
    for (uint32_t f = 0; f < campaign->factor_count; f++) {
        const struct campaign_factor *factor = &campaign->factors[f];
        for (uint32_t i = 0; is_min_instances(factor->path) && i < factor->value_count; i++) {
            strv_split(ret, factor->values[i], "[], \"\t\n");
        }
    }
}
