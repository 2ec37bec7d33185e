/* Names of cells and values as a person reads them. The tables keep what the results say; a label
 * has no room for seventeen digits, nor for the braces of a distribution. */
#include "analysis/campaign/report.h"

#include "core/util/owned.h"
#include "core/util/units.h"

#include <math.h>

/* Four digits are enough, and whole seconds of a long time; whole numbers stay. */
static void say_plain(struct cau_text *to, const char *text, size_t size)
{
    const int64_t second = 1000000000;
    CAU_OWNED char *token = xstrndup(text, size);
    char *end = NULL, buf[CAU_UNIT_MAX];
    double number = strtod(token, &end);
    int64_t ns = 0;
    if (size > 0 && *end == '\0' && strcspn(token, ".eE") < size) {
        cau_text_printf(to, "%.4g", number);
    } else if (cau_duration_read(token, false, &ns) == 0 && ns % second != 0 &&
               ns > 1000 * second) {
        cau_text_say(to, cau_duration_write(ns - ns % second, buf));
    } else {
        cau_text_say(to, token);
    }
}

/* What stands between the words of JSON, outside and inside of the outermost braces. */
static const struct mark {
    char is;
    const char *outside, *inside;
    int deeper; /* how the depth changes: before an end, behind a beginning */
} marks[] = {
    {'{', "", "(", 1},  {'}', "", ")", -1}, {'[', "[", "[", 0},
    {']', "]", "]", 0}, {':', " ", " ", 0}, {',', ", ", ", ", 0},
};

static const struct mark *mark_of(char c)
{
    size_t i = 0;
    while (i < ARRAY_SIZE(marks) && marks[i].is != c) {
        i++;
    }
    return i < ARRAY_SIZE(marks) ? &marks[i] : NULL;
}

/* A text, without its quotes, or a number or another word; returns where the next thing is. */
static const char *say_word(struct cau_text *to, const char *at)
{
    const char *from = at;
    if (*at != '"') {
        while (*at != '\0' && *at != '"' && mark_of(*at) == NULL) {
            at++;
        }
        say_plain(to, from, (size_t)(at - from));
        return at;
    }
    for (at++; *at != '\0' && *at != '"'; at++) {
        at += at[0] == '\\' && at[1] != '\0';
        cau_text_add(to, at, 1);
    }
    return at + (*at == '"');
}

/* {"exponential":{"mean":"10h"}} becomes: exponential (mean 10h). */
static void say_json(struct cau_text *to, const char *at)
{
    int depth = 0;
    while (*at != '\0') {
        const struct mark *mark = mark_of(*at);
        if (mark == NULL) {
            at = say_word(to, at);
            continue;
        }
        depth += mark->deeper < 0 ? mark->deeper : 0;
        cau_text_say(to, depth > 0 ? mark->inside : mark->outside);
        depth += mark->deeper > 0 ? mark->deeper : 0;
        at++;
    }
}

void report_append_value(struct cau_text *to, const char *value)
{
    if (*value == '{' || *value == '[') {
        say_json(to, value);
    } else {
        say_plain(to, value, strlen(value));
    }
}

double report_value_number(const char *value)
{
    char *end;
    int64_t ns = 0;
    double number = strtod(value, &end);
    if (end != value && isfinite(number) && (*end == '\0' || streq(end, "%"))) {
        return *end == '%' ? number / 100 : number;
    }
    return cau_duration_read(value, false, &ns) == 0 ? (double)ns / 1e9 : NAN;
}

const char *report_label(const struct report *report, const struct report_cell *cell,
                         unsigned parts)
{
    CAU_TEXT(text);
    if ((parts & REPORT_POLICY) != 0 && report->policy_count > 1) {
        cau_text_say(&text, cell->policy);
    }
    for (size_t f = 0; f < report->factor_count; f++) {
        if ((parts & (report->is_option[f] ? REPORT_OPTIONS : REPORT_CONDITIONS)) != 0) {
            cau_text_item(&text, ", ", "%s=", report->factors[f]);
            report_append_value(&text, cell->values[f]);
        }
    }
    const char *alone = strcmp(cell->policy, "own") == 0 ? "the scenario's policy" : cell->policy;
    return run_memory_text(report->memory, text.size > 0 ? text.data : alone);
}
