/* From the rules of a calendar to moments: see calendar.h. The C library knows the zones, and only
 * by the environment, which is changed for a moment. */
#include "core/cli/calendar.h"

#include "core/util/file.h"
#include "core/util/owned.h"

#include <time.h>

/* How far is looked ahead, until enough are found: ten weeks, seventy, 490. */
#define DAYS_FIRST 70
#define DAYS_MAX   3430

/* ---- zones ---- */

/* Returns what TZ was (malloc'd, NULL: not set), for leave_zone. */
static char *enter_zone(const char *zone)
{
    const char *now = getenv("TZ");
    char *before = now != NULL ? xstrdup(now) : NULL;
    if (*zone != '\0') {
        setenv("TZ", zone, 1);
    }
    tzset();
    return before;
}

static void leave_zone(char *before)
{
    if (before != NULL) {
        setenv("TZ", before, 1);
    } else {
        unsetenv("TZ");
    }
    tzset();
    free(before);
}

struct cau_calendar_rule cau_calendar_zoned(char *const *rules, uint32_t count)
{
    struct cau_calendar_rule rule = {0};
    for (uint32_t i = 0; i < count && *rule.zone == '\0'; i++) {
        free(cau_calendar_read(&rule, rules[i]));
    }
    return rule;
}

static time_t offset_at(time_t at)
{
    struct tm local;
    return localtime_r(&at, &local) != NULL ? local.tm_gmtoff : 0;
}

/* The first moment at which the clock shows so many seconds of that day, or more. */
static cau_msec moment_of(int32_t day, int32_t second)
{
    time_t shown = (time_t)day * CAU_DAY_S + second;
    time_t before = offset_at(shown - CAU_DAY_S), after = offset_at(shown + CAU_DAY_S);
    time_t at = shown - (before > after ? before : after);
    while (before != after && at + offset_at(at) < shown) { /* on two days of a year */
        at += at % 60 == 0 && shown - at - offset_at(at) >= 60 ? 60 : 1;
    }
    return (cau_msec)at * 1000;
}

cau_msec cau_zone_moment(const char *zone, int32_t day, int32_t second)
{
    char *before = enter_zone(zone);
    cau_msec at = moment_of(day, second);
    leave_zone(before);
    return at;
}

/* ---- this machine's zone ---- */

/* Compares the zone's clock with this machine's, on each day of the coming year. */
static bool is_local_zone(const char *zone)
{
    time_t now = time(NULL), offsets[366];
    bool same = true;
    tzset();
    for (size_t day = 0; day < ARRAY_SIZE(offsets); day++) {
        offsets[day] = offset_at(now + (time_t)day * CAU_DAY_S);
    }
    char *before = enter_zone(zone);
    for (size_t day = 0; day < ARRAY_SIZE(offsets); day++) {
        same &= offsets[day] == offset_at(now + (time_t)day * CAU_DAY_S);
    }
    leave_zone(before);
    return same;
}

/* Returns "Europe/Berlin" for ":Europe/Berlin" or "/usr/share/zoneinfo/Europe/Berlin", malloc'd. */
static char *extract_zone_name(const char *text)
{
    text = text != NULL ? text + (*text == ':') : "";
    const char *folder = strstr(text, "zoneinfo/");
    text = folder != NULL ? folder + strlen("zoneinfo/") : text;
    return xstrndup(text, strcspn(text, "\n"));
}

bool cau_calendar_name_zone(char **rules, uint32_t count)
{
    if (count == 0 || *cau_calendar_zoned(rules, count).zone != '\0') {
        return true;
    }
    /* The C library does not tell the name. Each of these may be missing or out of date. */
    CAU_OWNED char *link = realpath("/etc/localtime", NULL);
    CAU_OWNED char *file = cau_read_path("/etc/timezone", CAU_ZONE_MAX, NULL);
    CAU_OWNED char *variable = extract_zone_name(getenv("TZ"));
    const char *const candidates[] = {variable, link, file, "UTC"};
    for (size_t i = 0; i < ARRAY_SIZE(candidates); i++) {
        CAU_OWNED char *name = extract_zone_name(candidates[i]);
        char zone[CAU_ZONE_MAX];
        if (*name != '\0' && cau_zone_read(name, strlen(name), zone) && is_local_zone(zone)) {
            cau_replace(&rules[0], xasprintf("%s %s", rules[0], name));
            return true;
        }
    }
    return false;
}

/* ---- days ---- */

static struct tm date_of(int32_t day)
{
    time_t at = (time_t)day * CAU_DAY_S;
    struct tm date;
    gmtime_r(&at, &date);
    return date;
}

static bool has_weekday(uint8_t weekdays, int32_t day)
{
    const int thursday = 4; /* 1970-01-01 */
    return weekdays == 0 || (weekdays >> (day % 7 + 7 + thursday) % 7 & 1) != 0;
}

/* The rule's weekdays, months and days of the month, without its "after". */
static bool matches_day(const struct cau_calendar_rule *rule, int32_t day)
{
    if (!has_weekday(rule->weekdays, day)) {
        return false;
    }
    if (rule->places == 0 && rule->month_days == 0 && rule->months == 0) {
        return true;
    }
    int step = rule->weekdays != 0 ? 7 : 1;
    struct tm date = date_of(day);
    if ((rule->months != 0 && (rule->months >> date.tm_mon & 1) == 0) ||
        (rule->month_days != 0 && (rule->month_days >> date.tm_mday & 1) == 0)) {
        return false;
    }
    return rule->places == 0 || (rule->places >> ((date.tm_mday - 1) / step + 1) & 1) != 0 ||
           ((rule->places & CAU_LAST_PLACE) != 0 && date_of(day + step).tm_mon != date.tm_mon);
}

static bool names_day(const struct cau_calendar_rule *rule, int32_t day)
{
    if (day < rule->first_day || day > rule->last_day ||
        (rule->every > 0 && (day - rule->first_day) % rule->every >= rule->period) ||
        !has_weekday(rule->weekdays_after, day)) {
        return false;
    }
    for (int later = 1; later <= CAU_DAYS_AFTER_MAX && rule->days_after != 0; later++) {
        if ((rule->days_after >> later & 1) != 0 && matches_day(rule, day - later)) {
            return true;
        }
    }
    return rule->days_after == 0 && matches_day(rule, day);
}

/* ---- all rules together ---- */

/* Where a rule begins to hold (+1), or ends (-1). */
struct edge {
    cau_msec at;
    int change;
    bool except;
};

static int by_time(const void *a, const void *b)
{
    cau_msec x = ((const struct edge *)a)->at, y = ((const struct edge *)b)->at;
    return (x > y) - (x < y);
}

/* Of the days from `first` to before `end`, in their order. Exceptions alone leave all other time.
 */
static size_t list_edges(char *const *rules, uint32_t count, int32_t first, int32_t end,
                         struct edge *ret)
{
    struct cau_calendar_rule usual = cau_calendar_zoned(rules, count), rule;
    bool only_exceptions = true;
    size_t size = 0;
    for (uint32_t i = 0; i < count; i++) {
        free(cau_calendar_read(&rule, rules[i]));
        char *before = enter_zone(*rule.zone != '\0' ? rule.zone : usual.zone);
        for (int32_t day = first; day < end; day++) {
            if (names_day(&rule, day)) {
                cau_msec from = moment_of(day, rule.from);
                cau_msec to = rule.times == 1   ? from + 1000
                              : rule.length > 0 ? from + rule.length * INT64_C(1000)
                                                : moment_of(day, rule.to);
                ret[size++] = (struct edge){from, 1, rule.except};
                ret[size++] = (struct edge){to, -1, rule.except};
            }
        }
        leave_zone(before);
        only_exceptions &= rule.except;
    }
    if (only_exceptions) {
        ret[size++] = (struct edge){(cau_msec)first * CAU_DAY_S * 1000, 1, false};
        ret[size++] = (struct edge){(cau_msec)end * CAU_DAY_S * 1000, -1, false};
    }
    qsort(ret, size, sizeof *ret, by_time);
    return size;
}

static uint32_t sweep(const struct edge *edges, size_t size, cau_msec after, struct cau_window *ret,
                      uint32_t max)
{
    int holding[2] = {0, 0}; /* rules, exceptions */
    cau_msec opened = CAU_NEVER;
    uint32_t found = 0;
    for (size_t i = 0; i < size && found < max; i++) {
        holding[edges[i].except] += edges[i].change;
        if (i + 1 < size && edges[i + 1].at == edges[i].at) {
            continue;
        }
        bool open = holding[0] > 0 && holding[1] == 0;
        if (!open && opened != CAU_NEVER && edges[i].at > after) {
            ret[found++] = (struct cau_window){opened, edges[i].at};
        }
        opened = open ? cau_msec_min(opened, edges[i].at) : CAU_NEVER;
    }
    return found;
}

uint32_t cau_calendar_windows(char *const *rules, uint32_t count, cau_msec after,
                              struct cau_window *ret, uint32_t max)
{
    const int32_t margin = 3; /* days that a zone and a range can shift a rule by */
    int32_t first = (int32_t)(after / 1000 / CAU_DAY_S) - margin;
    uint32_t found = 0;
    for (int32_t days = DAYS_FIRST; count > 0 && days <= DAYS_MAX; days *= 7) {
        CAU_OWNED struct edge *edges = xmalloc(2 * ((size_t)days * count + 1) * sizeof *edges);
        found = sweep(edges, list_edges(rules, count, first, first + days, edges), after, ret, max);
        if (found == max && ret[max - 1].closes / 1000 / CAU_DAY_S < first + days - margin) {
            break;
        }
    }
    return found;
}

const char *cau_calendar_say(char *const *rules, uint32_t count, cau_msec at,
                             char buf[CAU_MOMENT_MAX])
{
    struct cau_calendar_rule usual = cau_calendar_zoned(rules, count);
    char *before = enter_zone(usual.zone);
    time_t seconds = (time_t)(at / 1000);
    struct tm local = {0};
    localtime_r(&seconds, &local);
    strftime(buf, CAU_MOMENT_MAX, "%a %F %R %Z", &local);
    leave_zone(before);
    return buf;
}
