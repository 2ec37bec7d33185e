/* See vary.h. */
#include "sim/cmd/vary.h"

#include <inttypes.h>

#define PERMUTED_SITES_MAX 4u /* of more, each site is tried as the first */

static bool varies(const struct vary *vary, const char *name)
{
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        if (streq(vary->axes[i].option->name, name)) {
            return true;
        }
    }
    return false;
}

int vary_add(void *into, const struct cau_flag *flag, const char *text)
{
    struct vary *vary = (struct vary *)(void *)((char *)into + flag->offset);
    size_t size = strcspn(text, "= ");
    const char *values = text + size + strspn(text + size, " ");
    CAU_OWNED char *name = xasprintf("%.*s", (int)size, text);
    const struct cau_option *option = cau_option_find_any(name + strspn(name, "-"));
    CAU_OWNED char *why = NULL;
    if (*values != '=' || values[1] == '\0') {
        why = xasprintf("must be OPTION=VALUES, like max_failed_nodes=0..3, is %s", text);
    } else if (option == NULL) {
        CAU_OWNED char *unknown = cau_option_unknown("unknown option", name);
        why = xasprintf("%s: %s", name, unknown);
    } else if (varies(vary, option->name)) {
        why = xasprintf("%s is given twice; list its values with commas", option->name);
    } else if (vary->axis_count == VARY_OPTIONS_MAX) {
        why = xasprintf("at most two options; `caucus campaign` compares more");
    } else {
        vary->axes[vary->axis_count++] = (struct vary_axis){.option = option, .text = values + 1};
        return 0;
    }
    return cau_usage_error(vary->command, "--vary: %s", why);
}

static void add_site_orders(struct vary_axis *axis, const struct scenario *scenario)
{
    uint32_t sites = scenario->site_count, length = sites <= PERMUTED_SITES_MAX ? sites : 1;
    uint32_t sequences = 1;
    for (uint32_t i = 0; i < length; i++) {
        sequences *= sites;
    }
    for (uint32_t number = 0; sites > 0 && number < sequences; number++) {
        CAU_TEXT(order);
        uint32_t used = 0, placed = 0;
        for (uint32_t weight = sequences / sites; placed < length; weight /= sites, placed++) {
            uint32_t site = number / weight % sites;
            if (length > 1 && (used >> site & 1) != 0) {
                break;
            }
            used |= length > 1 ? 1u << site : 0;
            cau_text_item(&order, ",", "%s", scenario->sites[site].name);
        }
        if (placed == length) {
            strv_add_once(&axis->values, order.data);
        }
    }
}

/* False: the option has too many values for "all". */
static bool add_all(struct vary_axis *axis, const struct scenario *scenario)
{
    const struct cau_option *option = axis->option;
    if (cau_option_is_switch(option)) {
        strv_split(&axis->values, "false,true", ",");
    }
    for (size_t i = 0; option->type == CAU_OPTION_CHOICE && option->choices[i] != NULL; i++) {
        strv_add(&axis->values, option->choices[i]);
    }
    if (streq(option->name, "site_aware_updating_order")) {
        add_site_orders(axis, scenario);
    }
    return axis->values.count > 0;
}

/* One value, or a range of whole numbers. The option's own parser judges the former. */
static void add_item(struct vary_axis *axis, const char *item, size_t size)
{
    static const char digits[] = "0123456789";
    size_t first = strspn(item, digits);
    size_t second = first + (strncmp(item + first, "..", 2) == 0 ? 2 : item[first] == '-');
    bool is_range = first > 0 && second > first && second < size &&
                    second + strspn(item + second, digits) == size;
    if (!is_range) {
        CAU_OWNED char *value = xstrndup(item, size);
        strv_add_once(&axis->values, value);
        return;
    }
    uint64_t value = strtoull(item, NULL, 10), last = strtoull(item + second, NULL, 10);
    for (; axis->values.count <= VARY_ROWS_MAX; value = value < last ? value + 1 : value - 1) {
        CAU_OWNED char *number = xasprintf("%" PRIu64, value);
        strv_add_once(&axis->values, number);
        if (value == last) {
            break;
        }
    }
}

/* Semicolons separate values that have commas in them, as windows and gates may. */
static void add_list(struct vary_axis *axis)
{
    bool has_commas = axis->option->check != NULL || strchr(axis->text, ';') != NULL;
    const char *separator = has_commas ? ";" : ",", *filler = has_commas ? "; " : ", ";
    for (const char *at = axis->text; *(at += strspn(at, filler)) != '\0';
         at += strcspn(at, separator)) {
        size_t size = strcspn(at, separator);
        while (at[size - 1] == ' ') {
            size--;
        }
        add_item(axis, at, size);
    }
}

int vary_expand(struct vary *vary, const struct scenario *scenario)
{
    vary->row_count = 1;
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        struct vary_axis *axis = &vary->axes[i];
        if (strcmp(axis->text, "all") != 0) {
            add_list(axis);
        } else if (!add_all(axis, scenario) &&
                   !streq(axis->option->name, "site_aware_updating_order")) {
            return cau_usage_error(vary->command,
                                   "--vary: %s: \"all\" would be too many values; list the values, "
                                   "like 1..3 or 5m,15m",
                                   axis->option->name);
        }
        if (streq(axis->option->name, "site_aware_updating_order") && scenario->site_count < 2) {
            return cau_usage_error(vary->command, "--vary: %s: the cluster has only one site",
                                   axis->option->name);
        }
        if (axis->values.count < 2) {
            return cau_usage_error(
                vary->command, "--vary: %s=%s: at least two values are needed, separated by %s",
                axis->option->name, axis->text, axis->option->check != NULL ? "\";\"" : "\",\"");
        }
        vary->row_count *= axis->values.count;
    }
    if (vary->row_count > VARY_ROWS_MAX) {
        return cau_usage_error(vary->command, "--vary: more than the limit of %u rows",
                               VARY_ROWS_MAX);
    }
    return 0;
}

const char *vary_value(const struct vary *vary, uint32_t row, uint32_t axis)
{
    uint32_t inner = vary->axis_count > 1 ? vary->axes[1].values.count : 1;
    return vary->axes[axis].values.list[axis == 0 ? row / inner : row % inner];
}

int vary_scenario(const struct vary *vary, uint32_t row, const struct scenario *base,
                  struct scenario **ret)
{
    CAU_OWNED char *text = scenario_write(base); /* with every default filled in */
    CAU_OWNED char *why = NULL;
    STRV settings = {0};
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        strv_addf(&settings, "policy.%s=%s", vary->axes[i].option->name, vary_value(vary, row, i));
    }
    const struct scenario_over over = {.settings = (const char *const *)settings.list,
                                       .setting_count = settings.count};
    *ret = scenario_read(text, strlen(text), &over, &why);
    return *ret != NULL ? 0 : cau_usage_error(vary->command, "--vary: %s", why);
}

bool vary_pins_max_lost(const struct vary *vary)
{
    return varies(vary, "max_failed_nodes") && !varies(vary, "max_lost_nodes");
}

static void append_flag(struct cau_text *text, const struct cau_option *option, const char *value)
{
    char flag[CAU_OPTION_FLAG_MAX];
    cau_text_item(text, " ", "%s%s", cau_option_flag(option, flag),
                  cau_option_is_switch(option) ? "=" : " ");
    cau_text_word(text, value);
}

/* A setting of the command line, unless the row replaces it. */
static void append_setting(struct cau_text *text, const struct vary *vary, const char *setting)
{
    const char *key = setting + (strncmp(setting, "policy.", 7) == 0 ? 7 : 0);
    size_t size = strcspn(key, "=");
    CAU_OWNED char *name = xasprintf("%.*s", (int)size, key);
    const struct cau_option *option = cau_option_find_any(name);
    if (option != NULL && key[size] == '=' && !varies(vary, option->name) &&
        !(vary_pins_max_lost(vary) && streq(option->name, "max_lost_nodes"))) {
        append_flag(text, option, key + size + 1);
    }
}

void vary_append_flags(struct cau_text *text, const struct vary *vary, uint32_t row,
                       const struct question *question)
{
    const struct sim_over *over = &question->over;
    if (over->profile != NULL) {
        cau_text_say(text, "--profile ");
        cau_text_word(text, over->profile);
    }
    for (size_t i = 0; i < over->count; i++) {
        append_setting(text, vary, over->settings[i]);
    }
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        append_flag(text, vary->axes[i].option, vary_value(vary, row, i));
    }
    if (vary_pins_max_lost(vary)) {
        cau_text_printf(text, " --max-lost-nodes %" PRIu32,
                        question->scenario->options.policy.max_lost_nodes);
    }
}

void vary_done(struct vary *vary)
{
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        strv_clear(&vary->axes[i].values);
    }
}
