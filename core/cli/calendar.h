/* Windows and schedules as people write them:
 *
 *     Sat 22:00-04:00 Europe/Berlin         2nd,4th Tue 03:00        1st,15th,last 01:00-03:00
 *     Mon-Fri 20:00-24:00                   2026-12-28 18:00         except 2026-12-24..2027-01-02
 *     Sun 02:00 every 2 weeks from 2027-01-03                        Sat 12th-18th 22:00
 *     Sat after 2nd Tue 22:00               4 days after 2nd Tue     Feb,May,Aug,Nov 1st Sun 01:00
 *     weekends 10pm-2am UTC+1               Sat 22:00 for 4h
 *
 * A time of day is the first moment at which the zone's clock shows it or a later one. That decides
 * the hour which daylight saving leaves out, and the one that it repeats. */
#ifndef CAU_CALENDAR_H
#define CAU_CALENDAR_H

#include "core/plan.h"

#include <stddef.h>

#define CAU_ZONE_MAX       64
#define CAU_DAY_S          86400
#define CAU_DAYS_AFTER_MAX 28
#define CAU_LAST_PLACE     1u /* in `places`: "last" */

/* One line of a calendar. Days count from 1970-01-01. */
struct cau_calendar_rule {
    int32_t first_day, last_day;
    int32_t every;    /* days from one period to the next, counted from first_day; 0: no periods */
    int32_t period;   /* how many of them count: 1, or 7 */
    int32_t from, to; /* seconds of the day; `to` may lie on the next */
    int32_t length;   /* "for 4h": seconds that elapse after `from`, instead of `to`; or 0 */
    uint32_t places;  /* bit n: the n-th such weekday of a month, or without any its n-th day */
    uint32_t month_days; /* bit n: the n-th day of a month, whichever weekday it is; 0: all */
    /* "Sat after 2nd Tue": places, weekdays, month_days and months then describe the Tuesday */
    uint32_t days_after;    /* bit n: n days later; 0: the day itself */
    uint8_t weekdays_after; /* which of those days count; 0: all */
    uint16_t months;        /* bit 0: January; 0: all */
    uint8_t weekdays;       /* bit 0: Sunday; 0: all */
    uint8_t times;          /* how many were written: 0, 1 or 2 */
    bool except;
    bool equal_ends;         /* "03:00-03:00", which lasts 24 hours */
    char zone[CAU_ZONE_MAX]; /* "": that of the first rule that has one, else this machine's */
};

/* Each returns NULL, or what is wrong with the text (malloc'd). */
char *cau_calendar_read(struct cau_calendar_rule *ret, const char *text);
char *cau_calendar_check_window(const char *text);
char *cau_calendar_check_start(const char *text);

/* Reads the zone in the first `size` bytes of `text`, as a value for TZ: a name in any case, "UTC",
 * or an offset such as "UTC+1" or "GMT-03:30", where + is east of Greenwich. */
bool cau_zone_read(const char *text, size_t size, char ret[CAU_ZONE_MAX]);

/* The first moment at which the clock of such a zone shows that second of that day, or a later one.
 */
cau_msec cau_zone_moment(const char *zone, int32_t day, int32_t second);

/* Does any of the rules have a range of times whose ends are equal? */
bool cau_calendar_has_equal_ends(char *const *rules, uint32_t count);

/* The first rule that names a zone; else the last. */
struct cau_calendar_rule cau_calendar_zoned(char *const *rules, uint32_t count);

/* Appends this machine's zone to the first rule, unless a rule names a zone. The rules then mean
 * the same on every machine. Returns false if this machine's zone has no name. */
bool cau_calendar_name_zone(char **rules, uint32_t count);

/* The times after `after` that some rule names and no exception does, joined where they touch; a
 * single time of day lasts a second. At most `max`, within nine years. Returns how many. */
uint32_t cau_calendar_windows(char *const *rules, uint32_t count, cau_msec after,
                              struct cau_window *ret, uint32_t max);

/* "Sat 2026-12-26 22:00 CET", in the zone of these rules. */
#define CAU_MOMENT_MAX 48
const char *cau_calendar_say(char *const *rules, uint32_t count, cau_msec at,
                             char buf[CAU_MOMENT_MAX]);

#endif
