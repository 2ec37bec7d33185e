/* See times.h. */
#include "core/driver/times.h"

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
    int64_t seconds = (ms + 500) / 1000;
    if (ms > 0 && ms < 1000) {
        snprintf(buf, 32, "%.3f s", (double)ms / 1000);
    } else if (seconds < 60) {
        snprintf(buf, 32, "%" PRId64 " s", seconds);
    } else if (seconds < 3600) {
        snprintf(buf, 32, "%" PRId64 " min %02" PRId64 " s", seconds / 60, seconds % 60);
    } else {
        snprintf(buf, 32, "%" PRId64 " h %02" PRId64 " min", seconds / 3600, seconds % 3600 / 60);
    }
    return buf;
}
