/* Reads one rule of a calendar: see calendar.h. Its parts may come in any order. */
#include "core/cli/calendar.h"

#include "core/shell/owned.h"

#include <ctype.h>
#include <stdio.h>
#include <strings.h>
#include <time.h>

#define BLANKS " \t"

/* The lists that together name the days. */
enum { LIST_WEEKDAYS = 1, LIST_PLACES = 2, LIST_MONTHS = 4 };

struct reader {
    struct cau_calendar_rule *rule;
    const char *at;
    bool dated;                /* by a date, or two */
    unsigned lists, last_list; /* those read so far, and the latest */
};

/* ---- pieces: each moves on only if it is there ---- */

static bool take_word(struct reader *r, const char *word)
{
    const char *at = r->at + strspn(r->at, BLANKS);
    size_t size = strlen(word);
    if (strncasecmp(at, word, size) != 0 ||
        (isalpha((unsigned char)*word) && isalpha((unsigned char)at[size]))) {
        return false;
    }
    r->at = at + size;
    return true;
}

static bool take_dash(struct reader *r)
{
    return take_word(r, "..") || take_word(r, "-") || take_word(r, "–") || take_word(r, "to");
}

static bool take_number(struct reader *r, int most, int *ret)
{
    const char *at = r->at + strspn(r->at, BLANKS);
    char *end;
    long number = strtol(at, &end, 10);
    if (!isdigit((unsigned char)*at) || number > most) {
        return false;
    }
    *ret = (int)number;
    r->at = end;
    return true;
}

/* By its first three letters, or more of them. */
static bool take_name(struct reader *r, const char *const *names, int count, int *ret)
{
    const char *at = r->at + strspn(r->at, BLANKS);
    size_t size = 0;
    while (isalpha((unsigned char)at[size])) {
        size++;
    }
    for (*ret = 0; size >= 3 && *ret < count; ++*ret) {
        if (strncasecmp(at, names[*ret], size) == 0) {
            r->at = at + size;
            return true;
        }
    }
    return false;
}

static bool take_weekday(struct reader *r, int *ret)
{
    static const char *const names[] = {"sundays",   "mondays", "tuesdays", "wednesdays",
                                        "thursdays", "fridays", "saturdays"};
    return take_name(r, names, 7, ret);
}

static bool take_month(struct reader *r, int *ret)
{
    static const char *const names[] = {"january",   "february", "march",    "april",
                                        "may",       "june",     "july",     "august",
                                        "september", "october",  "november", "december"};
    return take_name(r, names, 12, ret);
}

/* "2nd" or "second"; "last" is 0. */
static bool take_ordinal(struct reader *r, int *ret)
{
    static const char *const words[] = {"last", "first", "second", "third", "fourth"};
    for (*ret = 0; *ret < 5; ++*ret) {
        if (take_word(r, words[*ret])) {
            return true;
        }
    }
    return take_number(r, 31, ret) && *ret > 0 &&
           (take_word(r, "st") || take_word(r, "nd") || take_word(r, "rd") || take_word(r, "th"));
}

/* Bits `first` to `last` of `count`, wrapping around. */
static uint32_t bits_between(int first, int last, int count)
{
    uint32_t bits = 1u << last;
    for (; first != last; first = (first + 1) % count) {
        bits |= 1u << first;
    }
    return bits;
}

/* Each list must be in one piece: "Dec 24th, Jan 1st" would be four days, not two. */
static bool continue_list(struct reader *r, unsigned list)
{
    bool interrupted = (r->lists & list) != 0 && r->last_list != list;
    r->lists |= list;
    r->last_list = list;
    return !interrupted;
}

/* ---- parts: whoever calls one goes back if it fails ---- */

static bool take_date(struct reader *r, int32_t *ret)
{
    int year, month, day;
    if (!take_number(r, 2199, &year) || year < 1970 || !take_word(r, "-") ||
        !take_number(r, 12, &month) || !take_word(r, "-") || !take_number(r, 31, &day)) {
        return false;
    }
    struct tm date = {.tm_year = year - 1900, .tm_mon = month - 1, .tm_mday = day};
    *ret = (int32_t)(timegm(&date) / CAU_DAY_S);
    return date.tm_mon == month - 1 && date.tm_mday == day;
}

static bool take_time(struct reader *r, int32_t *ret)
{
    int hour, minute, second = 0;
    if (!take_number(r, 24, &hour) || !take_word(r, ":") || !take_number(r, 59, &minute) ||
        (take_word(r, ":") && !take_number(r, 59, &second))) {
        return false;
    }
    *ret = (hour * 60 + minute) * 60 + second;
    return *ret <= CAU_DAY_S;
}

static bool part_times(struct reader *r)
{
    struct cau_calendar_rule *rule = r->rule;
    if (rule->times > 0 || !take_time(r, &rule->from)) {
        return false;
    }
    rule->to = rule->from + 1;
    rule->times = take_dash(r) ? 2 : 1;
    int day; /* "Sat 22:00-Sun 04:00" */
    bool named = rule->times == 2 && take_weekday(r, &day);
    if ((rule->times == 2 && !take_time(r, &rule->to)) ||
        (named && (rule->weekdays != 1u << (day + 6) % 7 || rule->to > rule->from))) {
        return false;
    }
    rule->equal_ends = !named && rule->to == rule->from;
    rule->to += rule->to <= rule->from ? CAU_DAY_S : 0;
    return true;
}

static bool part_dates(struct reader *r)
{
    struct cau_calendar_rule *rule = r->rule;
    bool open = take_word(r, "from");
    if (r->dated || !take_date(r, &rule->first_day)) {
        return false;
    }
    r->dated = true;
    rule->last_day = open ? INT32_MAX : rule->first_day;
    return !take_dash(r) || (take_date(r, &rule->last_day) && rule->last_day >= rule->first_day);
}

static bool part_weekdays(struct reader *r)
{
    int day, last;
    if (!take_weekday(r, &day)) {
        return false;
    }
    last = day;
    if (take_dash(r) && !take_weekday(r, &last)) {
        return false;
    }
    r->rule->weekdays |= (uint8_t)bits_between(day, last, 7);
    return continue_list(r, LIST_WEEKDAYS);
}

static bool part_months(struct reader *r)
{
    int month, last;
    if (!take_month(r, &month)) {
        return false;
    }
    last = month;
    if (take_dash(r) && !take_month(r, &last)) {
        return false;
    }
    r->rule->months |= (uint16_t)bits_between(month, last, 12);
    return continue_list(r, LIST_MONTHS);
}

/* Before the weekdays, ordinals count them ("1st-3rd Sat"); after them, a range is days of the
 * month ("Sat 12th-18th"). "last" is in no range, because "2nd-last" has another meaning. */
static bool part_place(struct reader *r)
{
    struct cau_calendar_rule *rule = r->rule;
    int first, last;
    if (!take_ordinal(r, &first)) {
        return false;
    }
    last = first;
    bool range = take_dash(r);
    if (range ? !take_ordinal(r, &last) || first == 0 || last < first : rule->weekdays != 0) {
        return false;
    }
    *(rule->weekdays != 0 ? &rule->month_days : &rule->places) |= bits_between(first, last, 32);
    return continue_list(r, LIST_PLACES);
}

/* "Sat after", "2nd Sat after" or "4 days after"; what follows names the day to count from. */
static bool part_after(struct reader *r)
{
    struct cau_calendar_rule *rule = r->rule;
    int days;
    if (rule->days_after != 0 || rule->month_days != 0) {
        return false;
    }
    if (take_number(r, CAU_DAYS_AFTER_MAX, &days)) {
        rule->days_after = 1u << days;
        return days > 0 && rule->weekdays == 0 && rule->places == 0 &&
               (take_word(r, "days") || take_word(r, "day")) && take_word(r, "after");
    }
    uint32_t weeks = rule->places != 0 ? rule->places : 1u << 1;
    if (!take_word(r, "after") || rule->weekdays == 0 ||
        (weeks & ~bits_between(1, CAU_DAYS_AFTER_MAX / 7, 32)) != 0) {
        return false;
    }
    for (days = 1; days <= CAU_DAYS_AFTER_MAX; days++) {
        rule->days_after |= (weeks >> (days + 6) / 7 & 1u) << days;
    }
    rule->weekdays_after = rule->weekdays;
    rule->weekdays = 0;
    rule->places = 0;
    r->lists &= LIST_MONTHS;
    r->last_list = 0;
    return true;
}

static bool part_interval(struct reader *r)
{
    int count;
    if (!take_word(r, "every")) {
        return false;
    }
    if (!take_number(r, 366, &count)) {
        return take_word(r, "day") || part_weekdays(r);
    }
    r->rule->period = take_word(r, "weeks") || take_word(r, "week") ? 7
                      : take_word(r, "days") || take_word(r, "day") ? 1
                                                                    : 0;
    r->rule->every = count * r->rule->period;
    return r->rule->every > 0;
}

/* The C library takes a zone that it does not know for UTC, without a word. */
static bool is_zone(const char *name)
{
    const char *folder = getenv("TZDIR");
    CAU_OWNED char *path =
        cau_sentence("%s/%s", folder != NULL ? folder : "/usr/share/zoneinfo", name);
    char magic[4];
    FILE *file = strchr(name, '.') == NULL && *name != '/' ? fopen(path, "re") : NULL;
    bool is = file != NULL && fread(magic, 4, 1, file) == 1 && memcmp(magic, "TZif", 4) == 0;
    if (file != NULL) {
        fclose(file);
    }
    return is;
}

static bool part_zone(struct reader *r)
{
    char *zone = r->rule->zone;
    size_t size = strcspn(r->at, BLANKS ",");
    if (*zone != '\0' || size >= CAU_ZONE_MAX) {
        return false;
    }
    memcpy(zone, r->at, size);
    r->at += size;
    return strcasecmp(zone, "UTC") == 0 || is_zone(zone);
}

static bool part_filler(struct reader *r)
{
    return take_word(r, "daily") || take_word(r, "and") || take_word(r, "at") ||
           take_word(r, "the") || take_word(r, "of") || take_word(r, "in");
}

static bool take_part(struct reader *r)
{
    static bool (*const parts[])(struct reader *) = {part_times,    part_dates,  part_weekdays,
                                                     part_months,   part_place,  part_after,
                                                     part_interval, part_filler, part_zone};
    const struct cau_calendar_rule rule = *r->rule;
    const struct reader before = *r;
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
        if (parts[i](r)) {
            return true;
        }
        *r = before;
        *r->rule = rule;
    }
    return false;
}

char *cau_calendar_read(struct cau_calendar_rule *ret, const char *text)
{
    struct reader r = {.rule = ret, .at = text};
    *ret = (struct cau_calendar_rule){.last_day = INT32_MAX, .to = CAU_DAY_S};
    ret->except = take_word(&r, "except");
    while (*(r.at += strspn(r.at, BLANKS ",")) != '\0') {
        if (take_part(&r)) {
            continue;
        }
        int size = (int)strcspn(r.at, BLANKS);
        return memchr(r.at, '/', (size_t)size) != NULL
                   ? cau_sentence("this machine knows no time zone %.*s; expected a name from "
                                  "`timedatectl list-timezones`",
                                  size, r.at)
                   : cau_sentence(
                         "cannot read \"%.*s\"; expected days (Mon-Fri, 2nd Sat, 15th, "
                         "12th-18th, Sat after 2nd Tue, 2026-12-26), months (Feb,Aug), one "
                         "time or range (22:00-04:00) and a zone (Europe/Berlin)",
                         size, r.at);
    }
    if (ret->every > ret->period && ret->last_day - ret->first_day == (r.dated ? 0 : INT32_MAX)) {
        return cau_sentence(
            "an interval needs its first day, as in \"every 2 weeks from 2026-12-26\"");
    }
    if (ret->period == 7 && ret->weekdays == 0 && ret->weekdays_after == 0) {
        return cau_sentence("an interval of weeks needs a day of the week");
    }
    if (ret->weekdays != 0 && ret->places >= 1u << 6) {
        return cau_sentence("a weekday comes at most five times in a month");
    }
    if (ret->days_after != 0 && ret->places == 0 && ret->month_days == 0) {
        return cau_sentence("\"after\" needs a day of the month, as in \"Sat after 2nd Tue\"");
    }
    bool days = r.dated || ret->weekdays != 0 || ret->places != 0 || ret->months != 0;
    return days || ret->times > 0 ? NULL : cau_sentence("names neither days nor a time");
}

bool cau_calendar_has_equal_ends(char *const *rules, uint32_t count)
{
    struct cau_calendar_rule rule = {0};
    for (uint32_t i = 0; i < count && !rule.equal_ends; i++) {
        free(cau_calendar_read(&rule, rules[i]));
    }
    return rule.equal_ends;
}

/* An exception is a stretch of time in any calendar. */
static char *check(const char *text, bool moment)
{
    struct cau_calendar_rule rule;
    char *why = cau_calendar_read(&rule, text);
    moment = moment && !rule.except;
    if (why != NULL || moment == (rule.times == 1)) {
        return why;
    }
    return cau_sentence(moment ? "needs one time of day, as in \"Sat 22:00\""
                               : "needs an end, as in \"Sat 22:00-04:00\"");
}

char *cau_calendar_check_window(const char *text)
{
    return check(text, false);
}

char *cau_calendar_check_start(const char *text)
{
    return check(text, true);
}
