/* The measures by which policies are compared: the one definition of each, for `forecast`,
 * `policy validate`, `campaign` and `tune`. */
#ifndef MEASURES_H
#define MEASURES_H

#include "core/util/json_write.h"
#include "core/util/units.h"
#include "sim/study/stats/result.h"

/* In the order in which they decide. */
enum measure {
#define MEASURE(id, ...) MEASURE_##id,
#include "sim/study/stats/measures.def"
    MEASURES
};

/* Of many runs, MEASURE_DURATION is given as this quantile, and the others as their mean. */
#define MEASURE_DURATION_QUANTILE 0.9

#define MEASURE_MOSTLY 0.5 /* of the runs */

enum measure_unit {
    MEASURE_SHARE /* 0 or 1 in one run */,
    MEASURE_NODES,
    MEASURE_MS,
    MEASURE_IN_DAYS
};

struct measure_info {
    const char *key;      /* in JSON, where times are seconds */
    const char *title[2]; /* of a column, in two lines */
    const char *better;   /* "... than with X" */
    const char *meaning;
    enum measure_unit unit;
    bool inverted;        /* the key and the title name the opposite: shown as 1 - share */
    uint8_t column;       /* its place in tables, from 0 */
    double amount, share; /* a difference matters if it exceeds both this and this share */
};
extern const struct measure_info measures[MEASURES];

/* Of one run. NAN: it does not apply, or the version that stored the run did not measure it. */
double measure_of(enum measure measure, const struct result *result);

/* Does it matter that a mean is `more` higher than `than`? */
bool measure_matters(enum measure measure, double more, double than);

/* A run that is cut short has less time to do harm, and has to be repeated. So does a policy with
 * less harm (a mean) owe that merely to aborting more of its runs (a share)? Not if most of these
 * aborts prevent harm, as the stop after a bad update does. Otherwise it does if it has no less
 * harm for each run that finishes, or aborts half of its runs more, or if the harm is that of bad
 * updates, against which a stop for another reason does nothing. */
bool measure_owed_to_aborts(enum measure measure, double harm, double aborted, double other_harm,
                            double other_aborted);

/* "2.5 %", "1.30", "6m30s", "never"; inverted where the title is. May return `buf`. */
#define MEASURE_TEXT_MAX CAU_UNIT_MAX
const char *measure_format(enum measure measure, double value, char buf[MEASURE_TEXT_MAX]);

/* The same for an estimate with this standard error, which gets only the digits that are known. */
const char *measure_format_estimate(enum measure measure, double value, double error,
                                    char buf[MEASURE_TEXT_MAX]);
/* The number that it prints. */
double measure_round(enum measure measure, double value, double error);

/* A probability as a percentage. Neither it nor its opposite is ever rounded to 0. */
const char *measure_percent(double share, char buf[MEASURE_TEXT_MAX]);

/* Writes a member for each measure. Durations are in seconds. */
void measures_put_json(struct json_writer *json, const double figures[MEASURES]);

#endif
