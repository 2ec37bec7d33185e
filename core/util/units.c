/* See units.h. A text is cut into (number, unit) parts; a number keeps its fraction as an integer
 * and a power of ten until the unit is known, so that "2.5s" is exact and "0.1ns" is an error. */
#include "core/util/units.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define SECOND_NS INT64_C(1000000000)
#define SPAN_MAX  (INT64_C(36525) * 86400 * SECOND_NS) /* 100 years */

struct unit {
    const char *name;
    uint64_t factor;
};

static const struct unit times[] = {
    {"d", UINT64_C(86400000000000)},
    {"h", UINT64_C(3600000000000)},
    {"m", UINT64_C(60000000000)},
    {"s", UINT64_C(1000000000)},
    {"ms", UINT64_C(1000000)},
    {"us", UINT64_C(1000)},
    {"ns", UINT64_C(1)},
    {NULL, 0},
};

/* Other words for the same, as people write them. */
static const struct {
    const char *name, *means;
} time_words[] = {
    {"day", "d"},    {"days", "d"},    {"hr", "h"},    {"hrs", "h"},
    {"hour", "h"},   {"hours", "h"},   {"min", "m"},   {"mins", "m"},
    {"minute", "m"}, {"minutes", "m"}, {"sec", "s"},   {"secs", "s"},
    {"second", "s"}, {"seconds", "s"}, {"msec", "ms"}, {"usec", "us"},
};

static const struct unit sizes[] = {
    {"B", UINT64_C(1)},         {"kB", UINT64_C(1000)},
    {"KiB", UINT64_C(1) << 10}, {"MB", UINT64_C(1000000)},
    {"MiB", UINT64_C(1) << 20}, {"GB", UINT64_C(1000000000)},
    {"GiB", UINT64_C(1) << 30}, {"TB", UINT64_C(1000000000000)},
    {"TiB", UINT64_C(1) << 40}, {NULL, 0},
};

static const struct unit rates[] = {
    {"bps", UINT64_C(1)},           {"kbps", UINT64_C(1000)},          {"Mbps", UINT64_C(1000000)},
    {"Gbps", UINT64_C(1000000000)}, {"Tbps", UINT64_C(1000000000000)}, {NULL, 0},
};

char *cau_units_write(enum cau_quantity what, char buf[CAU_UNIT_MAX])
{
    static const struct unit *const all[] = {
        [CAU_DURATIONS] = times, [CAU_SIZES] = sizes, [CAU_RATES] = rates};
    int size = 0;

    for (const struct unit *u = all[what]; u->name; u++) {
        size += snprintf(buf + size, (size_t)(CAU_UNIT_MAX - size), "%s%s", size > 0 ? ", " : "",
                         u->name);
    }
    return buf;
}

/* digits / scale, scale a power of ten */
struct number {
    uint64_t digits, scale;
};

static int read_number(const char **at, struct number *ret)
{
    const char *p = *at;
    bool point = false;

    *ret = (struct number){.scale = 1};
    if (!isdigit((unsigned char)*p)) {
        return -EINVAL;
    }
    for (;; p++) {
        if (*p == '.' && !point && isdigit((unsigned char)p[1])) {
            point = true;
            continue;
        }
        if (!isdigit((unsigned char)*p)) {
            break;
        }
        if (ret->digits > (UINT64_MAX - 9) / 10 || ret->scale > UINT64_MAX / 100) {
            return -EINVAL;
        }
        ret->digits = ret->digits * 10 + (uint64_t)(*p - '0');
        if (point) {
            ret->scale *= 10;
        }
    }
    *at = p;
    return 0;
}

/* number * factor, only if it is whole and at most `max` */
static int multiply(struct number n, uint64_t factor, uint64_t max, uint64_t *ret)
{
    while (n.scale > 1) {
        if (n.digits % 10 == 0) {
            n.digits /= 10;
        } else if (factor % 10 == 0) {
            factor /= 10;
        } else {
            return -EINVAL;
        }
        n.scale /= 10;
    }
    if (factor != 0 && n.digits > max / factor) {
        return -EINVAL;
    }
    *ret = n.digits * factor;
    return 0;
}

static const struct unit *find_unit(const struct unit *units, const char *name, size_t length)
{
    for (const struct unit *u = units; u->name; u++) {
        if (strlen(u->name) == length && memcmp(u->name, name, length) == 0) {
            return u;
        }
    }
    return NULL;
}

/* A unit of time by any of its names, in capitals or not. */
static const struct unit *find_time(const char *name, size_t length)
{
    for (size_t i = 0; i < sizeof time_words / sizeof time_words[0]; i++) {
        if (strlen(time_words[i].name) == length &&
            strncasecmp(time_words[i].name, name, length) == 0) {
            return find_unit(times, time_words[i].means, strlen(time_words[i].means));
        }
    }
    for (const struct unit *u = times; u->name; u++) {
        if (strlen(u->name) == length && strncasecmp(u->name, name, length) == 0) {
            return u;
        }
    }
    return NULL;
}

static const char *skip_blanks(const char *p)
{
    return p + strspn(p, " \t");
}

/* Two digits below `limit`, or -1. */
static int two_digits(const char *p, int limit)
{
    if (!isdigit((unsigned char)p[0]) || !isdigit((unsigned char)p[1])) {
        return -1;
    }
    int value = (p[0] - '0') * 10 + (p[1] - '0');
    return value < limit ? value : -1;
}

/* Digits up to the next other character, at most `max`; -1: there are none, or more. */
static int64_t read_digits(const char **at, int64_t max)
{
    int64_t value = isdigit((unsigned char)**at) ? 0 : -1;

    for (; isdigit((unsigned char)**at); (*at)++) {
        value = value * 10 + (**at - '0');
        if (value > max) {
            return -1;
        }
    }
    return value;
}

/* "hh:mm:ss" or "d.hh:mm:ss"; a report has a fraction too, the live view one digit of hours. */
static int read_clock(const char *text, int64_t *ret_ns)
{
    const char *p = text;
    struct number fraction = {.scale = 1};
    uint64_t rest = 0;
    int64_t days = 0, hours = read_digits(&p, SPAN_MAX / SECOND_NS / 3600 - 1);
    int m, s;

    if (*p == '.') {
        p++;
        days = hours;
        hours = read_digits(&p, 23);
    }
    if (days < 0 || days > SPAN_MAX / SECOND_NS / 86400 - 1 || hours < 0 || *p != ':' ||
        (m = two_digits(p + 1, 60)) < 0 || p[3] != ':' || (s = two_digits(p + 4, 60)) < 0) {
        return -EINVAL;
    }
    p += 6;
    if (*p == '.') {
        const char *zero = p - 1; /* its digit is not part of the fraction */

        if (read_number(&zero, &fraction) < 0 || *zero != '\0') {
            return -EINVAL;
        }
        fraction.digits %= fraction.scale;
        p = zero;
    }
    if (*p != '\0' || multiply(fraction, (uint64_t)SECOND_NS, (uint64_t)SECOND_NS, &rest) < 0) {
        return -EINVAL;
    }
    *ret_ns = (((days * 24 + hours) * 60 + m) * 60 + s) * SECOND_NS + (int64_t)rest;
    return 0;
}

/* "1h30", "5m30": two final digits after hours or minutes are of the next smaller unit. One digit
 * is refused, because "1h5" may mean an hour and a half. */
static const struct unit *implied_unit(const struct unit *last, const char *digits)
{
    bool sixties = last == &times[1] || last == &times[2];
    return sixties && two_digits(digits, 60) >= 0 && !*skip_blanks(digits + 2) ? last + 1 : NULL;
}

static int read_parts(const char *text, int64_t *ret_ns)
{
    const struct unit *last = NULL;
    uint64_t total = 0;

    if (!*text) {
        return -EINVAL;
    }
    for (const char *p = text; *p; p = skip_blanks(p)) {
        const struct unit *implied = implied_unit(last, p);
        struct number number;
        uint64_t part;

        if (read_number(&p, &number) < 0) {
            return -EINVAL;
        }
        const char *name = p = skip_blanks(p);
        while (isalpha((unsigned char)*p)) {
            p++;
        }
        const struct unit *unit = implied ? implied : find_time(name, (size_t)(p - name));
        if (!unit || (last && unit <= last) || (number.scale > 1 && *skip_blanks(p))) {
            return -EINVAL;
        }
        if (multiply(number, unit->factor, (uint64_t)SPAN_MAX - total, &part) < 0) {
            return -EINVAL;
        }
        total += part;
        last = unit;
    }
    *ret_ns = (int64_t)total;
    return 0;
}

/* ISO 8601, "P1DT2H30M": our own parts behind marks. Days stand before the T, all else behind it;
 * years, months and weeks are not taken. */
static int read_iso(const char *text, int64_t *ret_ns)
{
    const char *date = text + 1, *t = strpbrk(date, "Tt");
    size_t days = t ? (size_t)(t - date) : strlen(date);
    char parts[CAU_UNIT_MAX];

    if (strlen(text) >= sizeof parts || (t && !t[1]) || strpbrk(date, " \t") ||
        isdigit((unsigned char)text[strlen(text) - 1]) ||
        strspn(date, "0123456789") != (days > 0 ? days - 1 : 0) ||
        (days > 0 && !strchr("Dd", date[days - 1])) || (t && strpbrk(t, "Dd"))) {
        return -EINVAL;
    }
    snprintf(parts, sizeof parts, "%.*s%s", (int)days, date, t ? t + 1 : "");
    return read_parts(parts, ret_ns);
}

int cau_duration_read(const char *text, bool negative, int64_t *ret_ns)
{
    text = skip_blanks(text);
    bool minus = negative && *text == '-';
    if (minus) {
        text++;
    }
    int r = *text == 'P' || *text == 'p' ? read_iso(text, ret_ns)
            : strchr(text, ':')          ? read_clock(text, ret_ns)
                                         : read_parts(text, ret_ns);
    if (r == 0 && minus) {
        *ret_ns = -*ret_ns;
    }
    return r;
}

char *cau_duration_hint(const char *text, char buf[CAU_HINT_MAX])
{
    const char *p = skip_blanks(text);
    int first = (int)read_digits(&p, 9999);
    int second = first >= 0 && *p == ':' ? two_digits(p + 1, 60) : -1;

    *buf = '\0';
    if (second >= 0 && !*skip_blanks(p + 3)) {
        snprintf(buf, CAU_HINT_MAX, "; %d:%02d is ambiguous, write %dh%dm or %dm%ds", first, second,
                 first, second, first, second);
    } else if (first >= 0 && *p == ',' && p[1] >= '0' && p[1] <= '9') {
        snprintf(buf, CAU_HINT_MAX, "; write a decimal point instead of the comma");
    }
    return buf;
}

/* `value` / `scale` with as many decimals as it needs, then the unit. */
static void print_decimal(char *buf, size_t size, uint64_t value, uint64_t scale, const char *unit)
{
    uint64_t rest = value % scale;
    int width = 0;

    for (uint64_t s = scale; s > 1; s /= 10) {
        width++;
    }
    while (rest && rest % 10 == 0) {
        rest /= 10;
        width--;
    }
    if (rest) {
        snprintf(buf, size, "%" PRIu64 ".%0*" PRIu64 "%s", value / scale, width, rest, unit);
    } else {
        snprintf(buf, size, "%" PRIu64 "%s", value / scale, unit);
    }
}

char *cau_duration_write(int64_t ns, char buf[CAU_UNIT_MAX])
{
    uint64_t left = ns < 0 ? (uint64_t)-ns : (uint64_t)ns;
    size_t n = 0;

    if (ns < 0) {
        buf[n++] = '-';
    }
    if (left < (uint64_t)SECOND_NS && left > 0) {
        const struct unit *unit = &times[4];

        while (left % unit->factor != 0 && left < unit->factor) {
            unit++;
        }
        print_decimal(buf + n, CAU_UNIT_MAX - n, left, unit->factor, unit->name);
        return buf;
    }
    for (const struct unit *u = times; u < times + 3; u++) {
        uint64_t whole = left / u->factor;

        if (whole > 0) {
            n += (size_t)snprintf(buf + n, CAU_UNIT_MAX - n, "%" PRIu64 "%s", whole, u->name);
        }
        left %= u->factor;
    }
    if (left > 0 || n == (ns < 0)) {
        print_decimal(buf + n, CAU_UNIT_MAX - n, left, (uint64_t)SECOND_NS, "s");
    }
    return buf;
}

static int read_one(const struct unit *units, const char *text, size_t length, uint64_t max,
                    uint64_t *ret)
{
    const char *p = text;
    struct number number;

    if (read_number(&p, &number) < 0 || (p = skip_blanks(p)) >= text + length) {
        return -EINVAL;
    }
    const struct unit *unit = find_unit(units, p, (size_t)(text + length - p));
    return unit ? multiply(number, unit->factor, max, ret) : -EINVAL;
}

/* The unit that leaves the smallest whole number. */
static char *write_one(const struct unit *units, uint64_t value, char buf[CAU_UNIT_MAX])
{
    const struct unit *best = units;

    for (const struct unit *u = units; value && u->name; u++) {
        if (value % u->factor == 0 && value / u->factor <= value / best->factor) {
            best = u;
        }
    }
    snprintf(buf, CAU_UNIT_MAX, "%" PRIu64 "%s", value / best->factor, best->name);
    return buf;
}

int cau_size_read(const char *text, uint64_t *ret_bytes)
{
    return read_one(sizes, text, strlen(text), CAU_SIZE_MAX, ret_bytes);
}

char *cau_size_write(uint64_t bytes, char buf[CAU_UNIT_MAX])
{
    return write_one(sizes, bytes, buf);
}

int cau_rate_read(const char *text, uint64_t *ret_bytes)
{
    size_t length = strlen(text);
    uint64_t bits;

    if (length > 2 && strcmp(text + length - 2, "/s") == 0) {
        return read_one(sizes, text, length - 2, CAU_SIZE_MAX, ret_bytes);
    }
    int r = read_one(rates, text, length, CAU_SIZE_MAX * 8, &bits);
    if (r < 0 || bits % 8 != 0) {
        return -EINVAL;
    }
    *ret_bytes = bits / 8;
    return 0;
}

char *cau_rate_write(uint64_t bytes, char buf[CAU_UNIT_MAX])
{
    return write_one(rates, bytes * 8, buf);
}

bool cau_whole_read(const char *text, uint64_t min, uint64_t max, uint64_t *ret)
{
    char *end = NULL;
    errno = 0;
    *ret = strtoull(text, &end, 10);
    return *text >= '0' && *text <= '9' && *end == '\0' && errno == 0 && *ret >= min && *ret <= max;
}

bool cau_is_grouped(const char *text)
{
    size_t first = strspn(text, "0123456789");
    if (first == 0 || first > 3 || *text == '0' || text[first] == '\0') {
        return false;
    }
    for (text += first; *text != '\0'; text += 4) {
        if (strchr(".,'_ ", *text) == NULL || strspn(text + 1, "0123456789") != 3) {
            return false;
        }
    }
    return true;
}

int64_t cau_round_estimate(int64_t ms)
{
    int64_t unit = ms >= 600000 ? 60000 : 1000;
    return ms > INT64_MAX - unit ? ms : (ms + unit / 2) / unit * unit;
}
