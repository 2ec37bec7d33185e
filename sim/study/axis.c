/* See axis.h. */
#include "sim/study/axis.h"

#include "core/util/owned.h"
#include "core/util/units.h"

#include <ctype.h>
#include <math.h>

#define PERMUTED_SITES_MAX 4u      /* of more, each site is tried as the first */
#define DURATION_STEPS     3       /* between the ends of a range of durations */
#define MINUTE             60000.0 /* ms */

char *sim_axis_parse(struct sim_axis *ret, const char *argument)
{
    size_t size = strcspn(argument, "= ");
    const char *values = argument + size + strspn(argument + size, " ");
    CAU_OWNED char *name = xstrndup(argument, size);
    *ret = (struct sim_axis){0};
    if (size == 0 || *values != '=' || values[1] == '\0') {
        return xasprintf("must be OPTION=VALUES, like max_failed_nodes=0..3, is %s", argument);
    }
    CAU_OWNED char *first = xasprintf("%s%.*s", name, (int)strcspn(values, ",;."), values);
    if (streq(name, "seed")) {
        return xstrdup("seed: all rows have the same one; repeat the command with --seed");
    }
    if (!streq(name, SIM_AXIS_FILES) && !streq(name, "start") && !scenario_is_key_setting(first)) {
        const char *bare = starts_with(name, "policy.") ? name + strlen("policy.") : name;
        ret->option = cau_option_find_any(bare + strspn(bare, "-"));
        if (ret->option == NULL) {
            CAU_OWNED char *unknown =
                cau_option_unknown("neither an option nor the whole path of a key", bare);
            return xasprintf("%s: %s", name, unknown);
        }
    }
    ret->name = xstrdup(ret->option != NULL ? ret->option->name : name);
    ret->text = values + 1;
    return NULL;
}

static bool has_type(const struct cau_option *option, enum cau_option_type type)
{
    return option != NULL && option->type == type;
}

static void add_site_orders(struct sim_axis *axis, const struct scenario *scenario)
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
static bool add_all(struct sim_axis *axis, const struct scenario *scenario)
{
    const struct cau_option *option = axis->option;
    if (option == NULL) {
        return false;
    }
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

bool sim_axis_parse_number(const struct cau_option *option, const char *text, double *ret)
{
    bool is_duration = has_type(option, CAU_OPTION_DURATION);
    uint64_t number;
    int64_t ns;
    if (cau_whole_read(text, 0, UINT64_MAX, &number)) {
        *ret = (double)number * (is_duration ? MINUTE : 1);
        return true;
    }
    if (is_duration && cau_duration_read(text, false, &ns) == 0) {
        *ret = floor((double)ns / 1e6);
        return true;
    }
    return false;
}

static void add_whole_numbers(struct sim_axis *axis, double from, double to)
{
    for (uint32_t i = 0; i <= fmin(fabs(to - from), SIM_AXIS_VALUES_MAX); i++) {
        CAU_OWNED char *number = xasprintf("%.0f", from < to ? from + i : from - i);
        strv_add_once(&axis->values, number);
    }
}

/* Adds the values between two durations, rounded to seconds or to minutes. */
static void add_steps(struct sim_axis *axis, double from, double to)
{
    double step = (to - from) / DURATION_STEPS, unit = fabs(step) >= MINUTE ? MINUTE : 1000;
    for (int i = 1; i < DURATION_STEPS && fabs(step) >= unit && fmax(from, to) < SIM_AXIS_END_MAX;
         i++) {
        char buf[CAU_UNIT_MAX];
        int64_t ms = (int64_t)(round((from + i * step) / unit) * unit);
        strv_add_once(&axis->values, cau_duration_write(ms * 1000000, buf));
    }
}

/* Adds one value, or a range: FROM..TO or FROM-TO. */
static void add_item(struct sim_axis *axis, const char *text, size_t size)
{
    CAU_OWNED char *item = xstrndup(text, size);
    const char *dots = strstr(item, "..");
    size_t length = dots != NULL ? (size_t)(dots - item) : strcspn(item, "-");
    CAU_OWNED char *first = xstrndup(item, length);
    const char *last = dots != NULL ? dots + 2 : item + length + (length < size);
    double from, to;
    /* The value of a key is a duration if it has a unit, and is then parsed like that of soak. */
    bool is_duration = axis->option != NULL ? axis->option->type == CAU_OPTION_DURATION
                                            : strspn(item, "0123456789.-") < size;
    const struct cau_option *like = is_duration ? cau_option_find("soak") : NULL;
    axis->is_range = false;
    if (!sim_axis_parse_number(like, first, &from) || !sim_axis_parse_number(like, last, &to)) {
        strv_add_once(&axis->values, item);
        return;
    }
    axis->is_range = axis->values.count == 0 && from != to &&
                     (is_duration || has_type(axis->option, CAU_OPTION_COUNT));
    axis->from = fmin(from, to);
    axis->to = fmax(from, to);
    if (strspn(item, "0123456789.-") == size || !is_duration) {
        double unit = is_duration ? MINUTE : 1;
        add_whole_numbers(axis, from / unit, to / unit);
    } else {
        strv_add_once(&axis->values, first);
        add_steps(axis, from, to);
        strv_add_once(&axis->values, last);
    }
}

/* Semicolons separate values that have commas in them, as windows and gates may. */
static bool needs_semicolons(const struct sim_axis *axis)
{
    return (axis->option != NULL && axis->option->check != NULL) ||
           strchr(axis->text, ';') != NULL ||
           (axis->option == NULL && strchr(axis->text, '{') != NULL);
}

static void add_list(struct sim_axis *axis)
{
    bool has_commas = needs_semicolons(axis);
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

/* Finds a bare number that a comma joins to a duration, as in "1,5h". Zero needs no unit, so of
 * lists that start with it only "0,5h" counts. */
static bool may_have_decimal_comma(const char *text)
{
    static const char digits[] = "0123456789";
    for (const char *at = text; *at != '\0'; at += strspn(at, ", ")) {
        const char *comma = at + strspn(at, digits);
        size_t fraction = comma > at && *comma == ',' ? strspn(comma + 1, digits) : 0;
        const char *unit = fraction > 0 ? comma + 1 + fraction : "";
        unit += strspn(unit, " ");
        if (isalpha((unsigned char)*unit) &&
            (!starts_with(at, "0,") || (starts_with(at, "0,5") && *unit == 'h'))) {
            return true;
        }
        at += strcspn(at, ",");
    }
    return false;
}

char *sim_axis_expand(struct sim_axis *axis, const struct scenario *scenario)
{
    const char *name = axis->name;
    if (streq(name, "site_aware_updating_order") && scenario->site_count < 2) {
        return xasprintf("%s: the cluster has only one site", name);
    }
    if (has_type(axis->option, CAU_OPTION_DURATION) && may_have_decimal_comma(axis->text)) {
        return xasprintf("%s=%s: the comma is ambiguous; give each value a unit, as in 1m,5h, and "
                         "write fractions with a point, as in 1.5h",
                         name, axis->text);
    }
    if (!streq(axis->text, "all")) {
        add_list(axis);
    } else if (!add_all(axis, scenario)) {
        return xasprintf(
            axis->option != NULL
                ? "%s: \"all\" would be too many values; list the values, like 1..3 or 5m,15m"
                : "%s: \"all\" works only for options; list the values",
            name);
    }
    if (axis->values.count < 2 && !streq(name, SIM_AXIS_FILES)) { /* see vary_expand */
        return xasprintf("%s=%s: at least two values are needed: a list separated by \"%c\", or a "
                         "range of numbers or durations like 1..3",
                         name, axis->text, needs_semicolons(axis) ? ';' : ',');
    }
    return NULL;
}

void sim_axis_clear(struct sim_axis *axis)
{
    strv_clear(&axis->values);
    cau_replace(&axis->name, NULL);
}
