/* See measures.h. */
#include "sim/study/stats/measures.h"

#include "core/util/alloc.h"

#include <math.h>
#include <sys/param.h>

#define DECIMALS_MAX 9

const struct measure_info measures[MEASURES] = {
#define MEASURE(id, value, ...) {__VA_ARGS__},
#include "sim/study/stats/measures.def"
};

static double known(const struct result *result, enum result_column column)
{
    return result->of[column] == RESULT_NONE ? NAN : (double)result->of[column];
}

/* An outage that does not end has no length. If it counted until the end of the simulation, the
 * policy that gives up first would seem to have the least downtime. */
static double known_if_recovered(const struct result *result, enum result_column column)
{
    return result->of[RESULT_SERVICES_LOST] > 0 ? NAN : known(result, column);
}

static double at_most_one(double value)
{
    return value > 1 ? 1 : value;
}

static bool is_aborted(const struct result *result)
{
    return isinf(result_through(result));
}

double measure_of(enum measure measure, const struct result *result)
{
    switch (measure) {
#define MEASURE(id, value, ...)                                                                    \
    case MEASURE_##id:                                                                             \
        return value;
#include "sim/study/stats/measures.def"
    case MEASURES:
        break;
    }
    return NAN;
}

bool measure_matters(enum measure measure, double more, double than)
{
    return more > measures[measure].amount && more > measures[measure].share * than;
}

bool measure_owed_to_aborts(enum measure measure, double harm, double aborted, double other_harm,
                            double other_aborted)
{
    double more = aborted - other_aborted;
    double enough = measures[measure].unit == MEASURE_NODES ? 1 : MEASURE_MOSTLY; /* for an abort */
    return other_harm - harm < enough * more &&
           (more >= MEASURE_MOSTLY || measure == MEASURE_HARMED ||
            harm * (1 - other_aborted) >= other_harm * (1 - aborted));
}

/* The decimals that the first digit of a positive number needs. */
static int first_decimal(double value)
{
    return (int)fmin(ceil(-log10(value) - 1e-9), DECIMALS_MAX);
}

/* Lowers `most` until the last decimal is worth at least the standard error. A number other than 0
 * keeps one digit. */
static int known_decimals(double value, double error, int most)
{
    int known = error > 0 ? (int)floor(-log10(error) + 1e-9) : most;
    return MIN(most, MAX(MAX(known, 0), value > 0 ? first_decimal(value) : 0));
}

/* One digit could hide a difference of a third, so a number of nodes or days has at least two. */
static int count_decimals(double value, double error)
{
    return MAX(known_decimals(value, error, 2), value > 0 ? MIN(first_decimal(value) + 1, 2) : 0);
}

static int percent_decimals(double share, double error)
{
    double rest = 100 * fmin(share, 1 - share); /* weights add up to 1 only within rounding */
    int most = rest < 1e-10 || rest >= 10 ? 0 : MAX(1, first_decimal(rest));
    /* Rare harm decides first, and a first digit of 1 or 2 could hide a difference of a third. */
    if (error > 0 && most > 0 && rest < 1 && rest * pow(10, first_decimal(rest)) < 3) {
        return first_decimal(rest) + 1;
    }
    return known_decimals(rest, 100 * error, most);
}

static double round_to(double value, double unit)
{
    return round(value / unit) * unit;
}

static double round_time(double ms, double error)
{
    static const double units[] = {RESULT_SECOND, 10 * RESULT_SECOND, RESULT_MINUTE,
                                   10 * RESULT_MINUTE, 60 * RESULT_MINUTE};
    size_t i = 0;
    while (i + 1 < ARRAY_SIZE(units) && units[i] < error && units[i + 1] <= ms) {
        i++;
    }
    return (double)cau_round_estimate((int64_t)(i > 0 ? round_to(ms, units[i]) : ms));
}

double measure_round(enum measure measure, double value, double error)
{
    if (!isfinite(value)) {
        return value;
    }
    if (measures[measure].unit == MEASURE_SHARE) {
        return round_to(value, pow(10, -2 - percent_decimals(value, error)));
    }
    return measures[measure].unit == MEASURE_MS
               ? round_time(value, error)
               : round_to(value, pow(10, -count_decimals(value, error)));
}

const char *measure_percent(double share, char buf[MEASURE_TEXT_MAX])
{
    return measure_format(MEASURE_QUORUM_LOST, share, buf);
}

const char *measure_format(enum measure measure, double value, char buf[MEASURE_TEXT_MAX])
{
    return measure_format_estimate(measure, value, 0, buf);
}

const char *measure_format_estimate(enum measure measure, double value, double error,
                                    char buf[MEASURE_TEXT_MAX])
{
    if (!isfinite(value)) {
        return isnan(value) ? "-" : "never";
    }
    double rounded = measure_round(measure, value, error);
    if (measures[measure].unit == MEASURE_SHARE) {
        snprintf(buf, MEASURE_TEXT_MAX, "%.*f %%", percent_decimals(rounded, error),
                 100 * (measures[measure].inverted ? 1 - rounded : rounded));
    } else if (measures[measure].unit != MEASURE_MS) {
        snprintf(buf, MEASURE_TEXT_MAX, "%.*f", count_decimals(rounded, error), rounded);
    } else {
        cau_duration_write((int64_t)rounded * 1000000, buf);
    }
    return buf;
}

void measures_put_json(struct json_writer *json, const double figures[MEASURES])
{
    for (uint32_t i = 0; i < MEASURES; i++) {
        double value = figures[i] / (measures[i].unit == MEASURE_MS ? RESULT_SECOND : 1);
        json_put_raw(json, measures[i].key, isfinite(value) ? "%.10g" : "null",
                     measures[i].inverted ? 1 - value : value);
    }
}
