/* Reads what `policy check` compares: each scenario under both policies, and the team's limits. */
#include "core/util/json.h"
#include "scenarios/format/file.h"
#include "scenarios/format/profile.h"
#include "sim/cmd/policy/check.h"
#include "sim/cmd/vary/vary.h"

#include <sys/stat.h>

#define COMMAND "policy"

/* ---- limits ---- */

/* night.limits for night.json. Returns NULL if there is none. A broken link counts, so that it is
 * reported. */
static char *find_limits_beside(const char *profile)
{
    if (profile == NULL || streq(profile, "-")) {
        return NULL;
    }
    const char *dot = strrchr(profile, '.');
    size_t size =
        dot != NULL && strchr(dot, '/') == NULL ? (size_t)(dot - profile) : strlen(profile);
    char *path = xasprintf("%.*s.limits", (int)size, profile);
    struct stat status;
    if (lstat(path, &status) != 0) {
        cau_replace(&path, NULL);
    }
    return path;
}

static int read_limits(struct policy_check *check)
{
    check->typed_count = check->required.count;
    check->limits_path = check->limits_flag != NULL
                             ? xstrdup(check->limits_flag)
                             : find_limits_beside(check->question.over.profile);
    if (check->limits_path == NULL) {
        return 0;
    }
    char *why = NULL;
    CAU_OWNED char *text = scn_read_text(check->limits_path, &(size_t){0}, &why);
    if (text == NULL) {
        return cau_say_why(COMMAND, why, CAU_EXIT_INPUT);
    }
    STRV lines = {0};
    strv_split(&lines, text, "\r\n");
    for (uint32_t i = 0; i < lines.count; i++) {
        const char *line = lines.list[i] + strspn(lines.list[i], " \t");
        size_t size = strcspn(line, "#");
        while (size > 0 && strchr(" \t", line[size - 1]) != NULL) {
            size--;
        }
        if (size == 0) {
            continue;
        }
        if (check->required.count == SIM_REQUIREMENTS_MAX) {
            return cau_fail(COMMAND, CAU_EXIT_INPUT,
                            "%s: there can be at most %u limits, including those of --require",
                            check->limits_path, SIM_REQUIREMENTS_MAX);
        }
        strv_add_n(&check->limits, line, size);
        check->required.texts[check->required.count++] =
            check->limits.list[check->limits.count - 1];
    }
    return 0;
}

/* A limit can name a service, so it is parsed for each scenario. */
static int parse_limits(const struct policy_check *check, struct checked_scenario *checked)
{
    for (uint32_t i = check->typed_count; i < check->required.count; i++) {
        struct sim_requirement limit = {.text = check->required.texts[i]};
        CAU_OWNED char *why = sim_requirement_parse(&limit, checked->question.scenario, false);
        if (why != NULL) {
            return cau_fail(COMMAND, CAU_EXIT_INPUT, "%s: '%s' on %s: %s", check->limits_path,
                            limit.text, checked->question.subject, why);
        }
    }
    checked->limits = check->required;
    return required_parse(&checked->limits, &checked->question, REQUIRED_WORST_CASES);
}

/* ---- policies ---- */

/* The name of an installed example counts too. */
static bool is_scenario(const char *path)
{
    CAU_OWNED char *why = NULL;
    struct scenario *scenario = scenario_read_file(path, NULL, &why);
    bool found = scenario != NULL;
    scenario_free(scenario);
    return found;
}

/* Adds the options that the profile sets to `named`. `path` may be NULL. */
static int add_profile_options(struct cau_option_rows *named, const char *path)
{
    struct stat status;
    if (path == NULL) {
        return 0;
    }
    if (stat(path, &status) == 0 && S_ISFIFO(status.st_mode)) {
        return cau_fail(COMMAND, CAU_EXIT_INPUT,
                        "%s: a pipe can be read only once; give a file, or - for standard input",
                        path);
    }
    char *why = NULL;
    CAU_AT_END(cau_options_done) struct cau_options options;
    cau_options_init(&options);
    if (scenario_profile_read(path, &options, &why) != 0) {
        if (is_scenario(path)) {
            cau_replace(&why, xasprintf("%s: " SCENARIO_NOT_A_PROFILE
                                        "; write `caucus policy check PROFILE --on SCENARIO`",
                                        scn_file_name(path)));
        }
        return cau_say_why(COMMAND, why, CAU_EXIT_INPUT);
    }
    cau_option_rows_add(named, &options.given);
    return 0;
}

/* Reads the scenario without its own values for the `named` options. Otherwise it would supply an
 * option that one of the profiles lacks, and hide that a real run gets the default. */
static struct scenario *read_side(const struct question *question, struct scenario_over over,
                                  const struct cau_option_rows *named, char **reterr_why)
{
    size_t size = 0;
    CAU_OWNED char *directory = NULL;
    CAU_OWNED char *text = scn_read_scenario_text(question->subject, &size, &directory, reterr_why);
    JSON_OWNED *root = text != NULL ? json_parse(text, size, reterr_why) : NULL;
    if (root == NULL) {
        return NULL;
    }
    cJSON *policy = cJSON_GetObjectItemCaseSensitive(root, "policy");
    for (size_t i = 0; i < cau_option_count; i++) {
        if (named->has[i] && json_get(policy, cau_option_table[i].name) != NULL) {
            cJSON_DeleteItemFromObjectCaseSensitive(policy, cau_option_table[i].name);
            cau_replace(&text, NULL);
        }
    }
    if (text == NULL) {
        text = json_print(root);
        size = strlen(text);
    }
    over.directory = directory;
    struct scenario *scenario = scenario_read(text, size, &over, reterr_why);
    if (scenario != NULL) { /* question_load prints the notes of sim_over_apply */
        sim_durations_apply(scenario, &question->over.durations);
        sim_over_apply(
            &(struct sim_over){.coordinator_outside = question->over.coordinator_outside}, scenario,
            COMMAND);
    }
    return scenario;
}

static int choose_assumptions(struct question *question, const struct strv *shared)
{
    char *why = NULL;
    const struct scenario_over over = {.settings = (const char *const *)shared->list,
                                       .setting_count = shared->count};
    struct scenario *scenario = scenario_read_file(question->subject, &over, &why);
    if (scenario == NULL) {
        return cau_say_why(COMMAND, why, CAU_EXIT_INPUT);
    }
    if (question->over.assume == NULL) {
        question->over.assume = tune_change_assumption(scenario);
    }
    scenario_free(scenario);
    return 0;
}

static int read_scenario(const struct policy_check *check, struct checked_scenario *checked,
                         const struct cau_option_rows *named, const struct strv *shared)
{
    struct question *question = &checked->question;
    int code = choose_assumptions(question, shared);
    if (code != 0) {
        return code;
    }
    const struct scenario_over old = {.profile = check->against,
                                      .settings = (const char *const *)shared->list,
                                      .setting_count = shared->count,
                                      .assume = question->over.assume};
    CAU_OWNED char *why = NULL;
    struct scenario *after = read_side(question, sim_over_of(&question->over, NULL), named, &why);
    if (after == NULL) {
        const char *profile = question->over.profile;
        sim_over_name_flag(&question->over, &why);
        return cau_fail(COMMAND, CAU_EXIT_INPUT, "%s with %s: %s", question->subject,
                        profile != NULL ? profile : "the given options", why);
    }
    code = question_load(question); /* for its checks and notes, and for the seed */
    for (size_t i = 0; code == 0 && i < cau_option_count; i++) {
        const struct cau_option *option = &cau_option_table[i];
        bool follows = checked->resets.count > 0 && streq(option->name, "max_lost_nodes");
        if (follows || !cau_option_equal(&question->scenario->options, &after->options, option)) {
            CAU_OWNED char *value = vary_format_value(&after->options, option);
            strv_addf(&checked->resets, "policy.%s=%s", option->name,
                      streq(value, "default") ? "" : value);
        }
    }
    scenario_free(question->scenario);
    question->scenario = after;
    if (code != 0) {
        return code;
    }
    checked->before = read_side(question, old, named, &why);
    if (checked->before == NULL) {
        return cau_fail(COMMAND, CAU_EXIT_INPUT, "%s with %s: %s", question->subject,
                        check->against != NULL ? check->against : "the defaults", why);
    }
    for (size_t i = 0; i < cau_option_count; i++) {
        checked->changed.has[i] =
            !cau_option_equal(&checked->before->options, &after->options, &cau_option_table[i]);
    }
    return parse_limits(check, checked);
}

int policy_check_read(struct policy_check *check)
{
    const struct sim_over *over = &check->question.over;
    struct cau_option_rows named = {0};
    STRV shared = {0}; /* settings that are no options, and so apply to both policies */
    for (size_t i = 0; i < over->count; i++) {
        const struct cau_option *option = sim_over_option_of(over->settings[i]);
        if (option != NULL) {
            named.has[option - cau_option_table] = true;
        } else {
            strv_add(&shared, over->settings[i]);
        }
    }
    int code;
    if ((code = add_profile_options(&named, over->profile)) != 0 ||
        (code = add_profile_options(&named, check->against)) != 0 ||
        (code = read_limits(check)) != 0) {
        return code;
    }
    check->scenarios = xcalloc(check->paths.count, sizeof *check->scenarios);
    for (uint32_t i = 0; code == 0 && i < check->paths.count; i++) {
        check->scenarios[i].question = check->question;
        check->scenarios[i].question.subject = check->paths.list[i];
        check->scenarios[i].fail_on_review = check->fail_on_review;
        code = read_scenario(check, &check->scenarios[i], &named, &shared);
    }
    return code;
}

void policy_check_clear(struct policy_check *check)
{
    for (uint32_t i = 0; check->scenarios != NULL && i < check->paths.count; i++) {
        struct checked_scenario *checked = &check->scenarios[i];
        free(checked->question.file_name);
        scenario_free(checked->question.scenario);
        free(checked->question.faults.indexes);
        scenario_free(checked->before);
        free(checked->engine_note);
        strv_clear(&checked->resets);
        tune_change_clear(&checked->change);
        sim_judgement_clear(&checked->judgement);
        sim_estimate_done(&checked->estimate);
        sim_assessment_clear(&checked->assessment);
    }
    free(check->scenarios);
    free(check->limits_path);
    strv_clear(&check->limits);
    strv_clear(&check->paths);
}
