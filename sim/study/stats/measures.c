/* See measures.h. */
#include "sim/study/stats/measures.h"

#include <math.h>

const struct measure_info measures[MEASURES] = {
#define MEASURE(id, value, ...) {__VA_ARGS__},
#include "sim/study/stats/measures.def"
};

static double known(const struct result *result, enum result_column column)
{
    return result->of[column] == RESULT_NONE ? NAN : (double)result->of[column];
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

const char *measure_percent(double share, char buf[MEASURE_TEXT_MAX])
{
    double percent = 100 * share, rest = fmin(percent, 100 - percent);
    int digits = rest <= 0 || rest >= 10 ? 0 : (int)fmax(1, ceil(-log10(rest) - 1e-9));
    snprintf(buf, MEASURE_TEXT_MAX, "%.*f %%", digits < 9 ? digits : 9, percent);
    return buf;
}

const char *measure_format(enum measure measure, double value, char buf[MEASURE_TEXT_MAX])
{
    if (!isfinite(value)) {
        return isnan(value) ? "-" : "never";
    }
    if (measures[measure].unit == MEASURE_SHARE) {
        return measure_percent(measures[measure].inverted ? 1 - value : value, buf);
    }
    if (measures[measure].unit != MEASURE_MS) {
        snprintf(buf, MEASURE_TEXT_MAX, "%.2f", value);
        return buf;
    }
    return cau_duration_write(cau_round_estimate((int64_t)value) * 1000000, buf);
}

void measures_put_json(struct json_writer *json, const double figures[MEASURES])
{
    for (uint32_t i = 0; i < MEASURES; i++) {
        double value = figures[i] / (measures[i].unit == MEASURE_MS ? RESULT_SECOND : 1);
        json_put_raw(json, measures[i].key, isfinite(value) ? "%.10g" : "null",
                     measures[i].inverted ? 1 - value : value);
    }
}
