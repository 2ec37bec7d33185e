/* Reading, writing and checking options by their rows; see options.h.
 *
 * A text from the command line is first turned into the value it stands for, then takes the same
 * way as a value from a file, so that both are checked by the same lines. */
#include "core/cli/options.h"

#include "core/cli/hooks.h"
#include "core/util/owned.h"
#include "core/util/powershell.h"
#include "core/util/utf8.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <strings.h>

#define MS_NS     INT64_C(1000000)
#define MINUTE_MS 60000.0

static int refuse(char **ret, const struct cau_option *option, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Makes "name: sentence" and returns -EINVAL. */
static int refuse(char **ret, const struct cau_option *option, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    CAU_OWNED char *text = xvasprintf(format, args);
    va_end(args);
    *ret = xasprintf("%s: %.511s", option->name, text); /* it may quote a very long value */
    return -EINVAL;
}

static void *place(struct cau_options *options, const struct cau_option *option)
{
    return (char *)options + option->offset;
}

static uint32_t *count_of(struct cau_options *options, const struct cau_option *option)
{
    return (uint32_t *)(void *)((char *)options + option->count_offset);
}

static void free_names(char **names, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        free(names[i]);
    }
    free(names);
}

/* What a text is when it is not given. */
static const char *usual_text(const struct cau_option *option)
{
    return option->fallback ? option->fallback : "";
}

static int set_switch(struct cau_options *options, const struct cau_option *option,
                      const struct cau_value *value, char **reterr_why)
{
    uint8_t *pause = place(options, option);
    uint8_t mine = (uint8_t)option->max;

    if (value->kind != CAU_VALUE_BOOL) {
        return refuse(reterr_why, option, "must be true or false");
    }
    if (option->type == CAU_OPTION_SWITCH) {
        *(bool *)place(options, option) = value->truth;
        return 0;
    }
    if (!value->truth) {
        if (*pause == mine) {
            *pause = CAU_PAUSE_AUTO;
        }
        return 0;
    }
    for (size_t i = 0; i < cau_option_count; i++) {
        const struct cau_option *other = &cau_option_table[i];

        if (other->type == CAU_OPTION_PAUSE && other != option && other->max == *pause &&
            options->given.has[i]) {
            return refuse(reterr_why, option,
                          "cannot be used with %s: at most one force_pause option", other->name);
        }
    }
    *pause = mine;
    return 0;
}

static int set_count(struct cau_options *options, const struct cau_option *option,
                     const struct cau_value *value, char **reterr_why)
{
    const char *or_auto = option->auto_value != 0 ? ", or auto" : "";

    if (option->auto_value != 0 && value->kind == CAU_VALUE_TEXT &&
        strcasecmp(value->text, "auto") == 0) {
        *(uint32_t *)place(options, option) = option->auto_value;
        return 0;
    }
    if (value->kind == CAU_VALUE_TEXT && cau_is_grouped(value->text)) {
        return refuse(reterr_why, option, CAU_GROUPED ", is %s", value->text);
    }
    if (value->kind != CAU_VALUE_NUMBER || value->number != floor(value->number)) {
        return refuse(reterr_why, option, "must be a whole number, %" PRId64 "..%" PRId64 "%s",
                      option->min, option->max, or_auto);
    }
    if (value->number < (double)option->min || value->number > (double)option->max) {
        return refuse(reterr_why, option, "must be %" PRId64 "..%" PRId64 ", is %.15g", option->min,
                      option->max, value->number);
    }
    *(uint32_t *)place(options, option) = (uint32_t)value->number;
    return 0;
}

static int set_duration(struct cau_options *options, const struct cau_option *option,
                        const struct cau_value *value, char **reterr_why)
{
    const char *grammar =
        option->max == CAU_NEVER
            ? "must be minutes as a number, or \"1h30m\", \"01:30:00\" or \"never\""
            : "must be minutes as a number, or \"1h30m\" or \"01:30:00\"";
    int64_t max = option->max == CAU_NEVER ? INT64_C(3650) * 86400000 : option->max, ms, ns;
    char low[CAU_UNIT_MAX], high[CAU_UNIT_MAX];

    if (value->kind == CAU_VALUE_NUMBER) {
        double exact = value->number * MINUTE_MS;

        if (!(exact >= -9e15 && exact <= 9e15)) {
            return refuse(reterr_why, option, "%.15g minutes is out of range", value->number);
        }
        ms = (int64_t)llround(exact);
    } else if (value->kind == CAU_VALUE_TEXT && option->max == CAU_NEVER &&
               strcmp(value->text, "never") == 0) {
        *(cau_msec *)place(options, option) = CAU_NEVER;
        return 0;
    } else {
        if (value->kind != CAU_VALUE_TEXT) {
            return refuse(reterr_why, option, "%s", grammar);
        }
        if (cau_is_grouped(value->text)) {
            return refuse(reterr_why, option, CAU_GROUPED ", is %s", value->text);
        }
        if (cau_duration_read(value->text, false, &ns) < 0) {
            return refuse(reterr_why, option, "%s, is \"%s\"; units are %s%s", grammar, value->text,
                          cau_units_write(CAU_DURATIONS, low),
                          cau_duration_hint(value->text, (char[CAU_HINT_MAX]){0}));
        }
        if (ns % MS_NS != 0) {
            return refuse(reterr_why, option, "must be whole milliseconds, is \"%s\"", value->text);
        }
        ms = ns / MS_NS;
    }
    if (ms < option->min || ms > max) {
        return refuse(reterr_why, option, "must be %s..%s",
                      cau_duration_write(option->min * MS_NS, low),
                      cau_duration_write(max * MS_NS, high));
    }
    *(cau_msec *)place(options, option) = ms;
    return 0;
}

/* A number, or a text such as "0.95" or "95 %". */
static int set_probability(struct cau_options *options, const struct cau_option *option,
                           const struct cau_value *value, char **reterr_why)
{
    double number = value->kind == CAU_VALUE_NUMBER ? value->number : -1;
    char *end;

    if (value->kind == CAU_VALUE_TEXT) {
        number = strtod(value->text, &end);
        bool percent = strcmp(end + strspn(end, " "), "%") == 0;
        number = end == value->text || (*end && !percent) ? -1
                 : percent                                ? round(number * 1e4) / 1e6
                                                          : number;
    }
    if (!(number >= 0 && number <= CAU_PROBABILITY_MAX)) {
        return refuse(reterr_why, option, "must be 0..%g, such as 0.95 or 95%%",
                      CAU_PROBABILITY_MAX);
    }
    *(double *)place(options, option) = number;
    return 0;
}

static int set_choice(struct cau_options *options, const struct cau_option *option,
                      const struct cau_value *value, char **reterr_why)
{
    CAU_TEXT(all);

    for (uint8_t i = 0; option->choices[i]; i++) {
        if (value->kind == CAU_VALUE_TEXT && strcmp(option->choices[i], value->text) == 0) {
            *(uint8_t *)place(options, option) = i;
            return 0;
        }
        cau_text_item(&all, ", ", "%s", option->choices[i]);
    }
    return refuse(reterr_why, option, "must be one of %s", all.data);
}

static int set_names(struct cau_options *options, const struct cau_option *option,
                     const struct cau_value *value, char **reterr_why)
{
    if (value->kind != CAU_VALUE_NAMES) {
        return refuse(reterr_why, option, "must be a list of names");
    }
    for (size_t i = 0; i < value->count; i++) {
        if (!*value->names[i]) {
            return refuse(reterr_why, option, "must not contain an empty name");
        }
    }
    char **copy = value->count ? xcalloc(value->count, sizeof *copy) : NULL;
    char ***old = place(options, option);
    for (uint32_t n = 0; n < value->count; n++) {
        copy[n] = xstrdup(value->names[n]);
    }
    free_names(*old, *count_of(options, option));
    *old = copy;
    *count_of(options, option) = (uint32_t)value->count;
    return 0;
}

/* The default, and nothing, are kept as NULL. */
static int set_text(struct cau_options *options, const struct cau_option *option,
                    const struct cau_value *value, char **reterr_why)
{
    if (value->kind != CAU_VALUE_TEXT) {
        return refuse(reterr_why, option, "must be a string");
    }
    if (strlen(value->text) > (size_t)option->max) {
        return refuse(reterr_why, option, "must have at most %" PRId64 " bytes, has %zu",
                      option->max, strlen(value->text));
    }
    bool kept = *value->text && strcmp(value->text, usual_text(option)) != 0;
    cau_replace(place(options, option), kept ? xstrdup(value->text) : NULL);
    return 0;
}

static int set_tables(struct cau_options *options, const struct cau_option *option,
                      const struct cau_value *value, char **reterr_why)
{
    struct cau_table **tables = place(options, option);
    uint32_t *count = count_of(options, option);
    bool empty = value->kind == CAU_VALUE_NAMES && value->count == 0;

    if (value->kind != CAU_VALUE_TABLES && !empty) {
        return refuse(reterr_why, option, "must be a list of objects, one for each plug-in");
    }
    struct cau_table *copy = cau_tables_copy(value->tables, value->count);
    cau_tables_free(*tables, *count);
    *tables = copy;
    *count = (uint32_t)value->count;
    return 0;
}

static int (*const set[])(struct cau_options *options, const struct cau_option *option,
                          const struct cau_value *value, char **reterr_why) = {
    [CAU_OPTION_SWITCH] = set_switch,
    [CAU_OPTION_PAUSE] = set_switch,
    [CAU_OPTION_COUNT] = set_count,
    [CAU_OPTION_DURATION] = set_duration,
    [CAU_OPTION_TEXT] = set_text,
    [CAU_OPTION_NAMES] = set_names,
    [CAU_OPTION_CHOICE] = set_choice,
    [CAU_OPTION_TABLES] = set_tables,
    [CAU_OPTION_PROBABILITY] = set_probability,
};

int cau_option_set(struct cau_options *options, const struct cau_option *option,
                   const struct cau_value *value, char **reterr_why)
{
    char *(*check)(const char *) = option->check ? option->check : option->check_item;

    for (size_t i = 0; check && value->kind == CAU_VALUE_NAMES && i < value->count; i++) {
        CAU_OWNED char *why = check(value->names[i]);

        if (why) {
            return refuse(reterr_why, option, "%s", why);
        }
    }
    int r = set[option->type](options, option, value, reterr_why);

    if (r < 0) {
        return r;
    }
    options->given.has[option - cau_option_table] = true;
    options->max_failed_nodes_given |= strcmp(option->name, "max_failed_nodes") == 0;
    options->max_lost_nodes_given |= strcmp(option->name, "max_lost_nodes") == 0;
    options->policy.pre_script = options->pre_script != NULL;
    options->policy.post_script = options->post_script != NULL;
    options->policy.gates = options->gate_count > 0;
    options->policy.gate_kinds = 0;
    for (uint32_t i = 0; i < options->gate_count; i++) {
        options->policy.gate_kinds |= 1u << cau_hook_of(options->gates[i]).kind;
    }
    return 0;
}

/* Without the blanks around it. */
static char *trimmed(char *text)
{
    text += strspn(text, " \t");
    size_t size = strlen(text);
    while (size > 0 && strchr(" \t", text[size - 1])) {
        text[--size] = '\0';
    }
    return text;
}

bool cau_value_has_name(const struct cau_value *value, const char *name)
{
    for (size_t i = 0; i < value->count; i++) {
        if (strcmp(value->names[i], name) == 0) {
            return true;
        }
    }
    return false;
}

/* Appends to the list of this layer; the layer's first flag replaces the list below. The text is
 * one rule, or names such as "a,b, c" or "@('a', 'b')". An empty text, or the rule "none", empties
 * the list. */
static int set_list(struct cau_options *options, const struct cau_option *option, const char *text,
                    char **reterr_why)
{
    bool empties = !*text || (option->check && strcmp(text, "none") == 0);
    size_t kept = cau_option_is_given(options, option) && !empties ? *count_of(options, option) : 0;
    CAU_OWNED char *copy = xstrdup(text);
    CAU_OWNED char **names = xcalloc(kept + strlen(text) + 1, sizeof *names);
    struct cau_value value = {.kind = CAU_VALUE_NAMES, .names = names, .count = kept};
    const struct cau_value earlier = value;

    for (size_t i = 0; i < kept; i++) {
        names[i] = (*(char ***)place(options, option))[i];
    }
    char *array = option->check ? NULL : cau_powershell_unwrap_array(copy);
    for (char *rest = empties ? NULL : array ? array : copy; rest;) {
        char *name = option->check ? strsep(&rest, "") : trimmed(strsep(&rest, ","));

        name = array ? cau_powershell_unquote(name) : name;
        if (option->check || option->ordered || !cau_value_has_name(&earlier, name)) {
            names[value.count++] = name;
        }
    }
    return cau_option_set(options, option, &value, reterr_why);
}

/* One table more, or the first one of this layer, which replaces those of the layer below. */
static int set_table(struct cau_options *options, const struct cau_option *option, const char *text,
                     char **reterr_why)
{
    struct cau_table *const *old = place(options, option);
    size_t before = cau_option_is_given(options, option) ? *count_of(options, option) : 0;
    CAU_AT_END(cau_table_done) struct cau_table one = {0};
    const char *why = NULL;

    if (cau_table_read(&one, text, &why) < 0) {
        return refuse(reterr_why, option, "%s, is \"%s\"", why, text);
    }
    CAU_OWNED struct cau_table *tables = xcalloc(before + 1, sizeof *tables);
    for (size_t i = 0; i < before; i++) {
        tables[i] = (*old)[i];
    }
    tables[before] = one;
    struct cau_value value = {.kind = CAU_VALUE_TABLES, .tables = tables, .count = before + 1};
    return cau_option_set(options, option, &value, reterr_why);
}

static int set_table_list(struct cau_options *options, const struct cau_option *option,
                          const char *text, char **reterr_why)
{
    size_t size = 0;
    CAU_OWNED char *copy = xstrdup(text);
    const char *array = cau_powershell_unwrap_array(copy);
    text = array != NULL ? array : text;
    for (const char *rest; (rest = cau_table_split(text, &size)) != NULL; text = rest) {
        CAU_OWNED char *first = xstrndup(text, size);
        int rc = set_table(options, option, first, reterr_why);
        if (rc != 0) {
            return rc;
        }
    }
    return set_table(options, option, text, reterr_why);
}

int cau_option_set_text(struct cau_options *options, const struct cau_option *option,
                        const char *text, char **reterr_why)
{
    struct cau_value value = {.kind = CAU_VALUE_TEXT, .text = text};
    bool number = option->type == CAU_OPTION_COUNT || option->type == CAU_OPTION_DURATION;
    bool truth = cau_option_is_switch(option);
    char *end;

    if (!cau_utf8_is_valid(text)) { /* options are stored as JSON */
        return refuse(reterr_why, option, "must be UTF-8; check the encoding of your terminal");
    }
    if (option->type == CAU_OPTION_NAMES) {
        return set_list(options, option, text, reterr_why);
    }
    if (option->type == CAU_OPTION_TABLES) {
        return set_table_list(options, option, text, reterr_why);
    }
    const char *word = text + (*text == '$'); /* PowerShell's $true and $false */
    if (truth && (strcasecmp(word, "true") == 0 || strcasecmp(word, "false") == 0)) {
        value.kind = CAU_VALUE_BOOL;
        value.truth = *word == 't' || *word == 'T';
    }
    for (size_t i = 0; option->type == CAU_OPTION_CHOICE && option->choices[i]; i++) {
        if (strcasecmp(text, option->choices[i]) == 0) {
            value.text = option->choices[i];
        }
    }
    if (number && *text && strspn(text, "+-0123456789.") == strlen(text) && !cau_is_grouped(text)) {
        double parsed = strtod(text, &end);

        if (!*end) {
            value.kind = CAU_VALUE_NUMBER;
            value.number = parsed;
        }
    }
    return cau_option_set(options, option, &value, reterr_why);
}

struct cau_value cau_option_get(const struct cau_options *options, const struct cau_option *option,
                                char buf[CAU_UNIT_MAX])
{
    struct cau_value value = {.kind = CAU_VALUE_TEXT, .text = ""};
    const void *at = (const char *)options + option->offset;
    const uint32_t *count = (const void *)((const char *)options + option->count_offset);
    cau_msec ms;

    switch ((enum cau_option_type)option->type) {
    case CAU_OPTION_SWITCH:
        return (struct cau_value){.kind = CAU_VALUE_BOOL, .truth = *(const bool *)at};
    case CAU_OPTION_PAUSE:
        return (struct cau_value){.kind = CAU_VALUE_BOOL,
                                  .truth = *(const uint8_t *)at == option->max};
    case CAU_OPTION_COUNT:
        if (option->auto_value != 0 && *(const uint32_t *)at == option->auto_value) {
            value.text = "auto";
            break;
        }
        return (struct cau_value){.kind = CAU_VALUE_NUMBER, .number = *(const uint32_t *)at};
    case CAU_OPTION_PROBABILITY:
        return (struct cau_value){.kind = CAU_VALUE_NUMBER, .number = *(const double *)at};
    case CAU_OPTION_DURATION:
        ms = *(const cau_msec *)at;
        value.text = ms == CAU_NEVER ? "never" : cau_duration_write(ms * MS_NS, buf);
        break;
    case CAU_OPTION_TEXT:
        value.text = *(char *const *)at ? *(char *const *)at : usual_text(option);
        break;
    case CAU_OPTION_CHOICE:
        value.text = option->choices[*(const uint8_t *)at];
        break;
    case CAU_OPTION_NAMES:
        return (struct cau_value){
            .kind = CAU_VALUE_NAMES, .names = *(char *const *const *)at, .count = *count};
    case CAU_OPTION_TABLES:
        return (struct cau_value){
            .kind = CAU_VALUE_TABLES, .tables = *(struct cau_table *const *)at, .count = *count};
    }
    return value;
}

bool cau_option_equal(const struct cau_options *a, const struct cau_options *b,
                      const struct cau_option *option)
{
    char buf_a[CAU_UNIT_MAX], buf_b[CAU_UNIT_MAX];
    struct cau_value x = cau_option_get(a, option, buf_a), y = cau_option_get(b, option, buf_b);

    if (x.kind != y.kind) {
        return false;
    }
    switch (x.kind) {
    case CAU_VALUE_BOOL:
        return x.truth == y.truth;
    case CAU_VALUE_NUMBER:
        return x.number == y.number;
    case CAU_VALUE_TEXT:
        return strcmp(x.text, y.text) == 0;
    case CAU_VALUE_NAMES:
        for (size_t i = 0; i < x.count && x.count == y.count; i++) {
            if (strcmp(x.names[i], y.names[i]) != 0) {
                return false;
            }
        }
        return x.count == y.count;
    case CAU_VALUE_TABLES:
        return cau_tables_equal(x.tables, x.count, y.tables, y.count);
    case CAU_VALUE_OTHER:
        return true;
    }
    return false;
}

void cau_options_init(struct cau_options *ret)
{
    char *why = NULL;

    memset(ret, 0, sizeof *ret);
    for (size_t i = 0; i < cau_option_count; i++) {
        const struct cau_option *option = &cau_option_table[i];

        if (!option->fallback || option->type == CAU_OPTION_TABLES) {
            continue;
        }
        int r = cau_option_set_text(ret, option, option->fallback, &why);
        assert(r == 0); /* a row whose default does not fit the row */
        (void)r;
    }
    cau_options_begin_layer(ret);
}

void cau_options_copy(struct cau_options *ret, const struct cau_options *from)
{
    char *why = NULL; /* there is none: the values were good once */

    *ret = *from;
    for (size_t i = 0; i < cau_option_count; i++) {
        const struct cau_option *option = &cau_option_table[i];
        bool is_list = option->type == CAU_OPTION_NAMES || option->type == CAU_OPTION_TABLES;

        if (is_list) {
            *count_of(ret, option) = 0;
        }
        if (is_list || option->type == CAU_OPTION_TEXT) {
            struct cau_value value = cau_option_get(from, option, (char[CAU_UNIT_MAX]){0});

            *(void **)place(ret, option) = NULL; /* that memory belongs to `from` */
            set[option->type](ret, option, &value, &why);
        }
    }
}

void cau_options_done(struct cau_options *options)
{
    for (size_t i = 0; i < cau_option_count; i++) {
        const struct cau_option *option = &cau_option_table[i];

        if (option->type == CAU_OPTION_TEXT) {
            free(*(char **)place(options, option));
        } else if (option->type == CAU_OPTION_NAMES) {
            free_names(*(char ***)place(options, option), *count_of(options, option));
        } else if (option->type == CAU_OPTION_TABLES) {
            cau_tables_free(*(struct cau_table **)place(options, option),
                            *count_of(options, option));
        }
    }
    memset(options, 0, sizeof *options);
}
