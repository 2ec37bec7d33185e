/* See times.h. */
#include "core/driver/times.h"

#include "core/util/units.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

/* ".004" and the like at *text in milliseconds; *text is moved behind it. */
static int64_t fraction(const char **text)
{
    int64_t ms = 0, unit = 100;
    if (**text != '.') {
        return 0;
    }
    for (++*text; **text >= '0' && **text <= '9'; ++*text, unit /= 10) {
        ms += unit * (**text - '0');
    }
    return ms;
}

bool cau_parse_time(const char *text, cau_msec *ret)
{
    struct tm tm = {0};
    int used = 0;
    if (!text || sscanf(text, "%4d-%2d-%2dT%2d:%2d:%2d%n", &tm.tm_year, &tm.tm_mon, &tm.tm_mday,
                        &tm.tm_hour, &tm.tm_min, &tm.tm_sec, &used) != 6) {
        return false;
    }
    tm.tm_year -= 1900;
    tm.tm_mon -= 1;
    const char *rest = text + used;
    int64_t ms = fraction(&rest);
    if (strcmp(rest, "") != 0 && strcmp(rest, "Z") != 0) {
        return false;
    }
    *ret = (int64_t)timegm(&tm) * 1000 + ms;
    return true;
}

bool cau_parse_duration(const char *text, cau_msec *ret)
{
    unsigned hours = 0, minutes = 0, seconds = 0;
    int used = 0;
    if (sscanf(text, "%7u:%2u:%2u%n", &hours, &minutes, &seconds, &used) != 3) {
        return false;
    }
    const char *rest = text + used;
    int64_t ms = fraction(&rest);
    *ret = ((hours * INT64_C(60) + minutes) * 60 + seconds) * 1000 + ms;
    return *rest == '\0';
}

char *cau_format_duration(cau_msec ms, char buf[32])
{
    const cau_msec most = INT64_MAX / 2000000; /* so that its nanoseconds fit */
    cau_msec size = ms > most || ms < -most ? most : imaxabs(ms);
    cau_msec unit = size < 1000 ? 1 : size < 3600000 ? 1000 : 60000;
    cau_msec rounded = (size + unit / 2) / unit * unit;
    char text[CAU_UNIT_MAX];
    snprintf(buf, 32, "%.31s", cau_duration_write((ms < 0 ? -rounded : rounded) * 1000000, text));
    return buf;
}

char *cau_format_estimate(cau_msec ms, char buf[32])
{
    return cau_format_duration(cau_round_estimate(ms), buf);
}

const char *cau_format_stored_duration(const char *stored, char buf[32])
{
    cau_msec ms;
    return cau_parse_duration(stored, &ms) ? cau_format_duration(ms, buf) : "-";
}
