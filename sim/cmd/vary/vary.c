/* See vary.h. */
#include "sim/cmd/vary/vary.h"

#include "core/util/units.h"
#include "scenarios/format/write.h"

bool vary_has_option(const struct vary *vary, const char *name)
{
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        if (streq(vary->axes[i].name, name)) {
            return true;
        }
    }
    return false;
}

bool vary_has_design(const struct vary *vary)
{
    return (vary->axis_count > 0 && vary->axes[0].option == NULL) ||
           (vary->axis_count > 1 && vary->axes[1].option == NULL);
}

int vary_add(void *into, const struct cau_flag *flag, const char *text)
{
    struct vary *vary = (struct vary *)(void *)((char *)into + flag->offset);
    struct question *question = into;
    CAU_AT_END(sim_axis_clear) struct sim_axis axis;
    CAU_OWNED char *why = sim_axis_parse(&axis, text);
    if (why != NULL) {
        return cau_usage_error(vary->command, "--vary: %s", why);
    }
    if (vary_has_option(vary, axis.name)) {
        return cau_usage_error(vary->command,
                               "--vary: %s is given twice; list its values with commas", axis.name);
    }
    if (vary->axis_count == VARY_OPTIONS_MAX) {
        return cau_usage_error(vary->command,
                               "--vary: at most two options; `caucus campaign` compares more");
    }
    if (streq(axis.name, SIM_AXIS_FILES) && question->subject == NULL) {
        size_t size = strcspn(axis.text, strchr(axis.text, ';') != NULL ? ";" : ",");
        question->subject = vary->first_file = xstrndup(axis.text, size);
    }
    vary->axes[vary->axis_count++] = axis;
    axis = (struct sim_axis){0};
    return 0;
}

/* The subject is one of the designs, whether it is listed or not. Returns as sim_axis_expand. */
static char *add_subject(struct sim_axis *axis, const struct question *question)
{
    if (!strv_contains(&axis->values, question->subject)) {
        strv_add(&axis->values, question->subject);
        char **list = axis->values.list, *subject = list[axis->values.count - 1];
        memmove(list + 1, list, (axis->values.count - 1) * sizeof *list);
        list[0] = subject;
    }
    return axis->values.count > 1
               ? NULL
               : xasprintf("%s=%s: at least two files are needed", axis->name, axis->text);
}

int vary_expand(struct vary *vary, const struct question *question)
{
    const struct scenario *scenario = question->scenario;
    vary->row_count = 1;
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        CAU_OWNED char *why = sim_axis_expand(&vary->axes[i], scenario);
        if (why == NULL && streq(vary->axes[i].name, SIM_AXIS_FILES)) {
            why = add_subject(&vary->axes[i], question);
        }
        if (why != NULL) {
            return cau_usage_error(vary->command, "--vary: %s", why);
        }
        for (uint32_t k = 0; k < vary->axes[i].values.count; k++) {
            CAU_OWNED char *shown =
                sim_over_redact(vary->axes[i].option, vary->axes[i].values.list[k]);
            strv_add(&vary->shown[i], shown);
        }
        vary->row_count *= vary->axes[i].values.count;
    }
    if (vary->row_count > VARY_VALUES_MAX) {
        return cau_usage_error(vary->command, "--vary: more than the limit of %u rows",
                               VARY_VALUES_MAX);
    }
    vary->combinations = vary->row_count;
    uint32_t inner = vary->axis_count > 1 ? vary->axes[1].values.count : 1;
    for (uint32_t row = 0; row < vary->row_count; row++) {
        vary->rows[row][0] = (uint8_t)(row / inner);
        vary->rows[row][1] = (uint8_t)(row % inner);
    }
    return 0;
}

char *vary_format_value(const struct cau_options *options, const struct cau_option *option)
{
    char buf[CAU_UNIT_MAX];
    const struct cau_value value = cau_option_get(options, option, buf);
    CAU_TEXT(names);
    for (size_t i = 0; value.kind == CAU_VALUE_NAMES && i < value.count; i++) {
        CAU_OWNED char *name = sim_over_redact(option, value.names[i]);
        cau_text_item(&names, ",", "%s", name);
    }
    if (value.kind == CAU_VALUE_NUMBER) {
        return xasprintf("%g", value.number);
    }
    if (value.kind == CAU_VALUE_BOOL) {
        return xstrdup(value.truth ? "true" : "false");
    }
    const char *text = value.kind == CAU_VALUE_TEXT ? value.text : names.data;
    return xstrdup(text != NULL && *text != '\0' ? text : value.count > 0 ? "given" : "default");
}

/* Does the row have one of the given values of this option, rather than the added current one? */
static bool is_given(const struct vary *vary, uint32_t row, uint32_t axis)
{
    return vary->rows[row][axis] < vary->axes[axis].values.count;
}

static bool row_sets(const struct vary *vary, uint32_t row, const char *name)
{
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        if (streq(vary->axes[i].name, name)) {
            return is_given(vary, row, i);
        }
    }
    return false;
}

const char *vary_value(const struct vary *vary, uint32_t row, uint32_t axis)
{
    return vary->shown[axis].list[vary->rows[row][axis]];
}

/* Lists what a row sets, and returns its file, or NULL. */
static const char *list_settings(const struct vary *vary, uint32_t row, const struct scenario *base,
                                 struct strv *ret)
{
    const char *file = NULL;
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        const struct sim_axis *axis = &vary->axes[i];
        if (is_given(vary, row, i) && streq(axis->name, SIM_AXIS_FILES)) {
            file = axis->values.list[vary->rows[row][i]];
        } else if (is_given(vary, row, i)) {
            strv_addf(ret, "%s%s=%s", axis->option != NULL ? "policy." : "", axis->name,
                      axis->values.list[vary->rows[row][i]]);
        }
    }
    if (vary_holds_max_lost(vary, row)) {
        strv_addf(ret, "policy.max_lost_nodes=%u", base->options.policy.max_lost_nodes);
    }
    if (vary_has_design(vary)) {
        strv_add(ret, "draws_by_name=true");
    }
    return file;
}

static struct scenario *read_row(const struct vary *vary, uint32_t row, const struct scenario *base,
                                 char **reterr_why)
{
    CAU_OWNED char *text = scenario_write_for_study(base, false);
    STRV settings = {0};
    list_settings(vary, row, base, &settings);
    const struct scenario_over over = {.settings = (const char *const *)settings.list,
                                       .setting_count = settings.count};
    return scenario_read(text, strlen(text), &over, reterr_why);
}

const char *vary_inputs(const struct vary *vary, uint32_t row, const struct question *question,
                        struct sim_over *ret)
{
    STRV settings = {0};
    const char *file = list_settings(vary, row, question->scenario, &settings);
    *ret = question->over;
    ret->count = 0;
    for (size_t i = 0; i < question->over.count; i++) {
        const struct cau_option *option = sim_over_option_of(question->over.settings[i]);
        if (option == NULL || !row_sets(vary, row, option->name)) {
            sim_over_set(ret, NULL, question->over.settings[i]);
        }
    }
    for (uint32_t i = 0; i < settings.count; i++) {
        sim_over_set(ret, NULL, settings.list[i]);
    }
    return file != NULL ? file : question->subject;
}

/* A path refers to the file as it is written, and the assumed rates depend on the design. So a
 * design is read from its file, as `caucus simulate` would. A captured cluster has none. */
int vary_scenario(const struct vary *vary, uint32_t row, const struct question *question,
                  struct scenario **ret)
{
    CAU_AT_END(sim_over_done) struct sim_over over;
    CAU_OWNED char *why = NULL;
    const char *file = vary_inputs(vary, row, question, &over);
    if (vary_has_design(vary) && (!streq(file, question->subject) || question_has_file(question))) {
        CAU_TEXT(context);
        for (uint32_t i = 0; i < vary->axis_count; i++) {
            cau_text_item(&context, " ", "--vary %s=%s", vary->axes[i].name,
                          vary_value(vary, row, i));
        }
        return question_read_file(question, file, &over, context.data, ret);
    }
    *ret = read_row(vary, row, question->scenario, &why);
    return *ret != NULL ? 0 : cau_usage_error(vary->command, "--vary: %s", why);
}

bool vary_needs_default(const struct cau_options *options, const struct cau_option *option)
{
    return streq(option->name, "max_failed_nodes") && !options->max_lost_nodes_given &&
           options->policy.max_lost_nodes != options->policy.max_failed_nodes;
}

void vary_add_current(struct vary *vary, uint32_t axis, const struct scenario *base)
{
    const struct cau_option *option = vary->axes[axis].option;
    bool follows = streq(option->name, "max_lost_nodes") && !base->options.max_lost_nodes_given &&
                   vary_has_option(vary, "max_failed_nodes");
    CAU_OWNED char *value = follows || vary_needs_default(&base->options, option)
                                ? xstrdup("default")
                                : vary_format_value(&base->options, option);
    uint32_t other = 1 - axis;
    size_t count = vary->axis_count > 1 ? vary->shown[other].count : 1;
    for (size_t i = 0; i < count; i++) {
        CAU_OWNED char *why = NULL;
        vary->rows[vary->row_count][axis] = (uint8_t)vary->shown[axis].count;
        vary->rows[vary->row_count][other] = (uint8_t)i;
        struct scenario *scenario = read_row(vary, vary->row_count, base, &why);
        vary->row_count += scenario != NULL;
        scenario_free(scenario);
    }
    strv_add(&vary->shown[axis], value);
}

void vary_add_unchanged(struct vary *vary)
{
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        vary->rows[vary->row_count][i] = (uint8_t)vary->shown[i].count;
        strv_add(&vary->shown[i], "unchanged");
    }
    vary->row_count++;
}

void vary_add_held(struct vary *vary, const struct scenario *base)
{
    const struct cau_policy *policy = &base->options.policy;
    if (vary->axis_count > 1 || !vary_has_option(vary, "max_failed_nodes") ||
        base->options.max_lost_nodes_given) {
        return;
    }
    for (uint32_t row = 0; row < vary->combinations; row++) {
        uint64_t value = 0;
        if (cau_whole_read(vary_value(vary, row, 0), 0, CAU_NODES_MAX, &value) &&
            value > policy->max_lost_nodes && value < policy->max_failed_nodes) {
            vary->rows[vary->row_count++][0] = vary->rows[row][0];
            vary->held_count++;
        }
    }
}

static void append_flag(struct cau_text *text, const struct cau_option *option, const char *value)
{
    char flag[CAU_OPTION_FLAG_MAX];
    cau_text_item(text, " ", "%s%s", cau_option_flag(option, flag),
                  cau_option_is_switch(option) ? "=" : " ");
    CAU_OWNED char *shown = sim_over_redact(option, value);
    cau_text_word(text, shown);
}

void vary_append_flags(struct cau_text *text, const struct vary *vary, uint32_t row,
                       const struct question *question)
{
    const struct sim_over *over = &question->over;
    if (over->profile != NULL) {
        cau_text_say(text, "--profile ");
        cau_text_word(text, over->profile);
    }
    for (size_t i = 0; i < over->count; i++) { /* unless the row replaces them */
        const struct cau_option *option = sim_over_option_of(over->settings[i]);
        if (option != NULL && !row_sets(vary, row, option->name)) {
            append_flag(text, option, strchr(over->settings[i], '=') + 1);
        }
    }
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        if (is_given(vary, row, i) && vary->axes[i].option != NULL) {
            append_flag(text, vary->axes[i].option, vary_value(vary, row, i));
        }
    }
    if (vary_holds_max_lost(vary, row)) {
        cau_text_printf(text, " --max-lost-nodes %u",
                        question->scenario->options.policy.max_lost_nodes);
    }
}

void vary_done(struct vary *vary)
{
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        sim_axis_clear(&vary->axes[i]);
        strv_clear(&vary->shown[i]);
    }
    free(vary->first_file);
}
