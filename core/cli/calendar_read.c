/* Reads one rule of a calendar: see calendar.h. Its parts may come in any order. */
#include "core/cli/calendar.h"

#include "core/util/owned.h"
#include "core/util/units.h"

#include <ctype.h>
#include <dirent.h>
#include <stdio.h>
#include <strings.h>
#include <time.h>
#include <unistd.h>

#define BLANKS    " \t"
#define SECOND_NS INT64_C(1000000000)

/* The lists that together name the days. */
enum { LIST_WEEKDAYS = 1, LIST_PLACES = 2, LIST_MONTHS = 4 };

struct reader {
    struct cau_calendar_rule *rule;
    const char *at;
    bool dated;                /* by a date, or two */
    unsigned clocks;           /* on which its times are written */
    bool grouped;              /* "weekends" or "weekdays" */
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

/* On which clock a time is written. "10:00" is on the 24-hour one unless am or pm stands beside it.
 */
enum { CLOCK_24 = 1, CLOCK_12 = 2, CLOCK_EITHER = 4 };

/* "22:00", "22:00:30", "10pm", "10:30 p.m." or "noon". Adds its clock to `clocks`. */
static bool take_time(struct reader *r, int32_t *ret, unsigned *clocks)
{
    int hour, minute = 0, second = 0;
    if (take_word(r, "noon")) {
        *ret = CAU_DAY_S / 2;
        *clocks |= CLOCK_12;
        return true;
    }
    bool padded = r->at[strspn(r->at, BLANKS)] == '0';
    if (!take_number(r, 24, &hour)) {
        return false;
    }
    bool colon = take_word(r, ":");
    if (colon &&
        (!take_number(r, 59, &minute) || (take_word(r, ":") && !take_number(r, 59, &second)))) {
        return false;
    }
    bool pm = take_word(r, "pm") || take_word(r, "p.m.");
    bool twelve = pm || take_word(r, "am") || take_word(r, "a.m.");
    if (twelve ? hour < 1 || hour > 12 : !colon) {
        return false;
    }
    *clocks |= twelve ? CLOCK_12 : padded || hour > 12 ? CLOCK_24 : CLOCK_EITHER;
    hour = twelve ? hour % 12 + 12 * pm : hour;
    *ret = (hour * 60 + minute) * 60 + second;
    return *ret <= CAU_DAY_S;
}

/* "midnight" is only an end: as a beginning it could be that of either day. */
static bool part_times(struct reader *r)
{
    struct cau_calendar_rule *rule = r->rule;
    take_word(r, "from");
    if (rule->times > 0 || !take_time(r, &rule->from, &r->clocks)) {
        return false;
    }
    rule->to = rule->from + 1;
    rule->times = take_dash(r) || take_word(r, "until") ? 2 : 1;
    if (rule->times == 2 && take_word(r, "midnight")) {
        rule->to = CAU_DAY_S;
        return rule->from < CAU_DAY_S;
    }
    int day; /* "Sat 22:00-Sun 04:00" */
    bool named = rule->times == 2 && take_weekday(r, &day);
    if ((rule->times == 2 && !take_time(r, &rule->to, &r->clocks)) ||
        (named && (rule->weekdays != 1u << (day + 6) % 7 || rule->to > rule->from))) {
        return false;
    }
    rule->equal_ends = !named && rule->to == rule->from;
    rule->to += rule->to <= rule->from ? CAU_DAY_S : 0;
    return true;
}

/* "for 4h", "for 1 hour 30 min": the longest run of words that is a duration. */
static bool part_length(struct reader *r)
{
    if (r->rule->length > 0 || !take_word(r, "for")) {
        return false;
    }
    const char *begin = r->at;
    char text[CAU_UNIT_MAX];
    int64_t ns = 0, read;
    for (size_t size = 1; size < sizeof text && begin[size - 1] != '\0'; size++) {
        snprintf(text, sizeof text, "%.*s", (int)size, begin);
        if (strchr(BLANKS ",", begin[size]) != NULL && cau_duration_read(text, false, &read) == 0) {
            ns = read;
            r->at = begin + size;
        }
    }
    r->rule->length = (int32_t)cau_msec_min(ns / SECOND_NS, INT32_MAX);
    return ns > 0 && ns % SECOND_NS == 0;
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
    bool weekend = take_word(r, "weekends") || take_word(r, "weekend");
    if (weekend || take_word(r, "weekdays") || take_word(r, "weekday")) {
        r->rule->weekdays |= (uint8_t)(weekend ? bits_between(6, 0, 7) : bits_between(1, 5, 7));
        r->grouped = true;
        return continue_list(r, LIST_WEEKDAYS);
    }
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

/* ---- zones ---- */

/* Gives the last component of `path` the case that it has in its directory, if it is there. */
static void fit_case(char *path)
{
    char *name = strrchr(path, '/') + 1;
    CAU_OWNED char *folder = xstrndup(path, (size_t)(name - path));
    DIR *dir = access(path, F_OK) != 0 ? opendir(folder) : NULL;
    if (dir == NULL) {
        return;
    }
    for (const struct dirent *entry; (entry = readdir(dir)) != NULL;) {
        if (strcasecmp(entry->d_name, name) == 0) {
            memcpy(name, entry->d_name, strlen(name) + 1);
            break;
        }
    }
    closedir(dir);
}

/* The C library takes a zone that it does not know for UTC, without a word. Corrects the case of
 * `name`. */
static bool find_zone(char *name)
{
    const char *folder = getenv("TZDIR");
    CAU_OWNED char *path =
        xasprintf("%s/%s", folder != NULL ? folder : "/usr/share/zoneinfo", name);
    if (strchr(name, '.') != NULL || *name == '/') {
        return false;
    }
    char *own = path + strlen(path) - strlen(name), magic[4];
    for (char *slash = strchr(own, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        fit_case(path);
        *slash = '/';
    }
    fit_case(path);
    memcpy(name, own, strlen(own) + 1);
    FILE *file = fopen(path, "re");
    bool is = file != NULL && fread(magic, 4, 1, file) == 1 && memcmp(magic, "TZif", 4) == 0;
    if (file != NULL) {
        fclose(file);
    }
    return is;
}

/* Rewrites "UTC+1", "GMT-03:30" or "UTC+0530" for TZ, where the sign is the opposite. */
static bool convert_offset(char zone[CAU_ZONE_MAX])
{
    struct reader r = {.at = zone};
    int hours, minutes = 0;
    if (!take_word(&r, "UTC") && !take_word(&r, "GMT")) {
        return false;
    }
    bool east = take_word(&r, "+");
    if (!east && !take_word(&r, "-")) {
        return false;
    }
    size_t digits = strspn(r.at, "0123456789");
    if (digits == 3 || digits > 4 || !take_number(&r, 9999, &hours)) {
        return false;
    }
    if (digits == 4) {
        minutes = hours % 100;
        hours /= 100;
    } else if (take_word(&r, ":") && (strlen(r.at) != 2 || !take_number(&r, 59, &minutes))) {
        return false;
    }
    if (*r.at != '\0' || minutes > 59 || hours * 60 + minutes > 14 * 60) {
        return false;
    }
    snprintf(zone, CAU_ZONE_MAX, "<UTC%c%02d%02d>%c%d:%02d", east ? '+' : '-', hours, minutes,
             east ? '-' : '+', hours, minutes);
    return true;
}

bool cau_zone_read(const char *text, size_t size, char ret[CAU_ZONE_MAX])
{
    if (size >= CAU_ZONE_MAX) {
        return false;
    }
    snprintf(ret, CAU_ZONE_MAX, "%.*s", (int)size, text);
    return strcasecmp(ret, "UTC") == 0 || find_zone(ret) || convert_offset(ret);
}

static bool part_zone(struct reader *r)
{
    const char *text = r->at;
    r->at += strcspn(text, BLANKS ",");
    return *r->rule->zone == '\0' && cau_zone_read(text, (size_t)(r->at - text), r->rule->zone);
}

/* ---- rules ---- */

static bool part_filler(struct reader *r)
{
    return take_word(r, "daily") || take_word(r, "and") || take_word(r, "at") ||
           take_word(r, "the") || take_word(r, "of") || take_word(r, "in") || take_word(r, "on");
}

static bool take_part(struct reader *r)
{
    static bool (*const parts[])(struct reader *) = {
        part_times, part_dates,    part_weekdays, part_months, part_place,
        part_after, part_interval, part_length,   part_filler, part_zone};
    const struct cau_calendar_rule rule = *r->rule;
    const struct reader before = *r;
    for (size_t i = 0; i < ARRAY_SIZE(parts); i++) {
        if (parts[i](r)) {
            return true;
        }
        *r = before;
        *r->rule = rule;
    }
    return false;
}

/* "BST", "PDT", "CEST": several zones share such names, and a place changes its own twice a year.
 */
static bool is_abbreviation(const char *word, size_t size)
{
    return size >= 3 && size <= 4 && strspn(word, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == size &&
           strchr("SD", word[size - 2]) != NULL && word[size - 1] == 'T' &&
           strncmp(word, "LAST", 4) != 0;
}

static char *refuse_part(struct reader *r)
{
    const char *word = r->at;
    int size = (int)strcspn(word, BLANKS);
    if (memchr(word, '/', (size_t)size) != NULL) {
        return xasprintf("unknown time zone %.*s; expected a name from "
                         "`timedatectl list-timezones`",
                         size, word);
    }
    if (is_abbreviation(word, (size_t)size)) {
        return xasprintf("the abbreviation %.*s does not identify a time zone; expected a name "
                         "such as Europe/London, or an offset such as UTC+1",
                         size, word);
    }
    if (take_word(r, "midnight")) {
        return xasprintf("midnight is ambiguous here; write 00:00 for the start of the day, or "
                         "24:00 for its end");
    }
    if (take_word(r, "for")) {
        CAU_OWNED char *next = xstrndup(r->at, strspn(r->at, BLANKS "0123456789:"));
        return xasprintf("\"for\" needs one duration in whole seconds, as in \"for 4h\"%s",
                         cau_duration_hint(next, (char[CAU_HINT_MAX]){0}));
    }
    return xasprintf("cannot read \"%.*s\"; expected days (Mon-Fri, 2nd Sat, 15th, "
                     "12th-18th, Sat after 2nd Tue, 2026-12-26), months (Feb,Aug), one "
                     "time or range (22:00-04:00) and a zone (Europe/Berlin)",
                     size, word);
}

/* Makes a range of a time and a length. Returns NULL, or what is wrong with the times. */
static char *check_times(const struct reader *r)
{
    struct cau_calendar_rule *rule = r->rule;
    if (r->clocks == (CLOCK_12 | CLOCK_EITHER)) {
        return xasprintf("only one end of the range has am or pm; write it at both, as in "
                         "\"10pm-2am\", or at neither, as in \"22:00-02:00\"");
    }
    if (rule->length > 0 && rule->times != 1) {
        return xasprintf("\"for\" needs one time of day, as in \"Sat 22:00 for 4h\"");
    }
    if (rule->length > CAU_DAY_S) {
        return xasprintf("\"for\" must be at most 24h; add a separate rule for each further day; "
                         "adjacent windows are joined");
    }
    rule->times = rule->length > 0 ? 2 : rule->times;
    return NULL;
}

char *cau_calendar_read(struct cau_calendar_rule *ret, const char *text)
{
    struct reader r = {.rule = ret, .at = text};
    *ret = (struct cau_calendar_rule){.last_day = INT32_MAX, .to = CAU_DAY_S};
    ret->except = take_word(&r, "except");
    while (*(r.at += strspn(r.at, BLANKS ",")) != '\0') {
        if (!take_part(&r)) {
            return refuse_part(&r);
        }
    }
    char *why = check_times(&r);
    if (why != NULL) {
        return why;
    }
    if (r.grouped && (ret->places != 0 || ret->weekdays_after != 0)) {
        return xasprintf("weekends and weekdays cannot be counted; name the days, as in \"1st "
                         "Sat\" or \"Sun after 1st Sat\"");
    }
    if (ret->every > ret->period && ret->last_day - ret->first_day == (r.dated ? 0 : INT32_MAX)) {
        return xasprintf(
            "an interval needs its first day, as in \"every 2 weeks from 2026-12-26\"");
    }
    if (ret->period == 7 && ret->weekdays == 0 && ret->weekdays_after == 0) {
        return xasprintf("an interval of weeks needs a day of the week");
    }
    if (ret->weekdays != 0 && ret->places >= 1u << 6) {
        return xasprintf("a weekday occurs at most five times in a month");
    }
    if (ret->days_after != 0 && ret->places == 0 && ret->month_days == 0) {
        return xasprintf("\"after\" needs a day of the month, as in \"Sat after 2nd Tue\"");
    }
    bool days = r.dated || ret->weekdays != 0 || ret->places != 0 || ret->months != 0;
    return days || ret->times > 0 ? NULL : xasprintf("specifies neither days nor a time");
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
    return xasprintf(moment ? "needs one time of day, as in \"Sat 22:00\""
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
