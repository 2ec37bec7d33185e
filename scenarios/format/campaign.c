/* See campaign.h: the tables of a plan, what they cannot say, and the scenario of a cell. */
#define _GNU_SOURCE 1
#include "scenarios/format/campaign.h"

#include "core/util/text.h"
#include "core/util/units.h"
#include "scenarios/format/file.h"
#include "scenarios/format/put.h"
#include "scenarios/format/read.h"
#include "scenarios/format/rows.h"

#include <errno.h>
#include <libgen.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- the tables ---- */

static WORDS(engine, "engine", "heap", "simgrid");
static WORDS(weather, "weather", "common", "independent");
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
    char *why = NULL;
    struct scn_at at = {.json = json_parse(text, strlen(text), &why)};
    int64_t ns = 0;
    free(why);
    *ret = (struct campaign_number){at.json != NULL ? scn_number(&at) : NAN, false};
    if (at.json != NULL && isnan(ret->value) &&
        cau_duration_read(scn_text_of(&at), false, &ns) == 0) {
        *ret = (struct campaign_number){(double)ns, true};
    }
    cJSON_Delete((cJSON *)(uintptr_t)at.json);
    return !isnan(ret->value);
}

/* "NAME=VALUE" as on the command line, malloc'd; NULL: no memory. */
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
        char *value = json_print(member);
        text.failed |= value == NULL;
        cau_text_say(&text, value != NULL ? value : "");
        free(value);
    }
    return cau_text_take(&text);
}

/* The members of a list that was kept as text, each as JSON; or those of an object as settings,
 * with `before` before their names. */
static void take_members(struct scn_reader *reader, const char *text, const char *before,
                         char ***list, uint32_t *count)
{
    char *why = NULL;
    cJSON *json = json_parse(text, strlen(text), &why);
    *list = json == NULL ? NULL : scn_alloc(reader, json_count(json), sizeof **list);
    reader->failed |= json == NULL; /* it was read before: no memory */
    free(why);
    for (const cJSON *m = *list ? json_first(json) : NULL; m; m = m->next) {
        if (before != NULL && json_kind(m) == JSON_NULL) {
            continue; /* not given */
        }
        char *one = before == NULL ? json_print(m) : setting_text(m, before);
        reader->failed |= one == NULL;
        (*list)[*count] = one;
        *count += one != NULL;
    }
    cJSON_Delete(json);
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
        take_members(reader, factor->list, NULL, &factor->values, &factor->value_count);
    }
    if ((factor->value_count > 0) + factor->range.given + spread != 1) {
        scn_fail(reader, at, "must have values, a range or a distribution, and one of them only");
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
        take_members(reader, policy->set, "policy.", &policy->settings, &policy->setting_count);
        take_members(reader, policy->own, "", &policy->owns, &policy->own_count);
        if (!core && policy->setting_count > 0) {
            scn_fail_key(reader, at, "set", "is for the core; another decider has settings");
        } else if (!core && *policy->profile != '\0') {
            scn_fail_key(reader, at, "profile", "is for the core; another decider has settings");
        }
    }
}

static void check_until(struct scn_reader *reader, const struct scn_at *at, void *element)
{
    const struct campaign_until *rule = element;
    if (!(rule->half_width > 0) && !(rule->quantile > 0)) {
        scn_fail(reader, at,
                 "must have a half_width, of the event's probability, or a quantile, "
                 "of the length");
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
                     "does not go with a grid, whose points are its levels");
    } else if (campaign->design.kind != CAMPAIGN_GRID && campaign->design.points == 0) {
        scn_fail_key(reader, at, "design.points", "must be given: how many points");
    } else if (campaign->design.kind != CAMPAIGN_GRID && campaign->factor_count == 0) {
        scn_fail_key(reader, at, "design", "needs factors");
    } else if (campaign->design.kind == CAMPAIGN_SOBOL && campaign->factor_count > 40) {
        scn_fail_key(reader, at, "factors", "must be at most 40 for a Sobol sequence");
    } else if (campaign->until.given && campaign->until.least_runs > campaign->runs) {
        scn_fail_key(reader, at, "until.least_runs", "%u are more than runs, %u",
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
    free(campaign);
}

static char *path_from(const struct campaign *campaign, const char *path)
{
    return *path == '/' ? xstrdup(path) : xasprintf("%s/%s", campaign->folder, path);
}

const char *campaign_engine(const struct campaign *campaign)
{
    return engine_words.list[campaign->simgrid];
}

char *campaign_profile_path(const struct campaign *campaign, uint32_t policy)
{
    const char *profile = campaign->policies[policy].profile;
    return *profile == '\0' ? NULL : path_from(campaign, profile);
}

static int read_scenario(struct campaign *campaign, char **reterr_why)
{
    size_t size = 0;
    char *path = path_from(campaign, campaign->scenario_path);
    campaign->scenario_text = path == NULL ? NULL : scn_read_text(path, &size, reterr_why);
    struct scenario *scenario =
        campaign->scenario_text == NULL ? NULL : scenario_read_file(path, NULL, reterr_why);
    free(path);
    scenario_free(scenario);
    return scenario != NULL ? 0 : -EINVAL;
}

static char *folder_of(const char *path)
{
    char *copy = xstrdup(path), *ret = copy == NULL ? NULL : xstrdup(dirname(copy));
    free(copy);
    return ret;
}

struct campaign *campaign_read_file(const char *path, char **reterr_why)
{
    size_t size = 0;
    struct scn_reader reader = {0};
    struct campaign *campaign = xcalloc(1, sizeof *campaign);
    char *why = NULL;
    int rc = -ENOMEM;
    *reterr_why = NULL;
    if (campaign != NULL) {
        reader.value_lists = &campaign->value_lists;
        reader.value_list_count = &campaign->value_list_count;
        campaign->folder = folder_of(path);
        campaign->plan_text = scn_read_text(path, &size, reterr_why);
    }
    if (campaign != NULL && campaign->folder != NULL && campaign->plan_text != NULL) {
        rc = scn_read_document(&reader, &campaign_root, "campaign", campaign, campaign->plan_text,
                               size, &why);
        *reterr_why = rc < 0 && why != NULL ? xasprintf("%s: %s", scn_file_name(path), why) : NULL;
        free(why);
        rc = rc < 0 ? rc : read_scenario(campaign, reterr_why);
    }
    if (rc == 0) {
        return campaign;
    }
    campaign_free(campaign);
    return NULL;
}

static int put_text(cJSON *root, const char *path, const char *text, char **reterr_why)
{
    struct cau_text value;
    cau_text_init(&value);
    cau_text_quote(&value, text);
    int rc = value.failed ? -ENOMEM : scn_json_put(root, path, value.data, reterr_why);
    cau_text_done(&value);
    return rc;
}

char *campaign_moved(const struct campaign *campaign, const char *scenario, char *const *profiles)
{
    char *why = NULL, path[64], *ret = NULL;
    cJSON *root = json_parse(campaign->plan_text, strlen(campaign->plan_text), &why);
    int rc = root == NULL ? -ENOMEM : put_text(root, "scenario", scenario, &why);
    for (uint32_t i = 0; i < campaign->policy_count && rc == 0; i++) {
        if (profiles[i] != NULL) {
            snprintf(path, sizeof path, "policies[%u].profile", i);
            rc = put_text(root, path, profiles[i], &why);
        }
    }
    ret = rc == 0 ? json_print(root) : NULL;
    free(why);
    cJSON_Delete(root);
    return ret;
}

/* ---- a cell ---- */

/* A factor of the policy goes over the policy's profile. */
static char *setting_of(const char *path, const char *value)
{
    size_t size = strlen(value);
    bool text = size >= 2 && value[0] == '"';
    return xasprintf("%s=%.*s", path, (int)(text ? size - 2 : size), text ? value + 1 : value);
}

static int put_factors(const struct campaign *campaign, char *const *values, cJSON *root,
                       char **settings, size_t *setting_count, char **reterr_why)
{
    int rc = 0;
    for (uint32_t i = 0; i < campaign->factor_count && rc == 0; i++) {
        const char *path = campaign->factors[i].path;
        if (strncmp(path, "policy.", 7) == 0) {
            const struct cau_option *option = cau_option_find_any(path + 7);
            if (option != NULL && option->type == CAU_OPTION_NAMES && option->check == NULL) {
                settings[(*setting_count)++] = setting_of(path, ""); /* it replaces the names */
            }
            settings[*setting_count] = setting_of(path, values[i]);
            rc = settings[(*setting_count)++] != NULL ? 0 : -ENOMEM;
        } else if (strncmp(path, CAMPAIGN_SETTINGS, strlen(CAMPAIGN_SETTINGS)) != 0) {
            rc = scn_json_put(root, path, values[i], reterr_why);
        }
    }
    return rc;
}

struct scenario *campaign_cell(const struct campaign *campaign, uint32_t policy,
                               char *const *values, char **reterr_why)
{
    const struct campaign_policy *p = &campaign->policies[policy];
    size_t own = p->setting_count, count = own;
    char **settings = xcalloc(own + 2 * (size_t)campaign->factor_count + 1, sizeof *settings);
    char *profile = campaign_profile_path(campaign, policy), *text = NULL;
    struct scenario *scenario = NULL;
    cJSON *root = json_parse(campaign->scenario_text, strlen(campaign->scenario_text), reterr_why);
    if (settings != NULL && root != NULL) {
        for (size_t i = 0; i < own; i++) {
            settings[i] = p->settings[i];
        }
        if (put_factors(campaign, values, root, settings, &count, reterr_why) == 0) {
            text = json_print(root);
        }
    }
    if (text != NULL) {
        const struct scenario_over over = {
            .profile = profile, .settings = (const char *const *)settings, .setting_count = count};
        scenario = scenario_read(text, strlen(text), &over, reterr_why);
    }
    if (scenario != NULL) {
        scenario->seed = campaign->seed;
    }
    for (size_t i = own; settings != NULL && i < count; i++) {
        free(settings[i]);
    }
    free(settings);
    free(profile);
    free(text);
    cJSON_Delete(root);
    return scenario;
}
