/* See measures.h. */
#include "sim/study/stats/measures.h"

#include <math.h>

/* clang-format off */
const struct measure_info measures[MEASURES] = {
    [MEASURE_QUORUM_LOST] = {"QuorumLost", {"Quorum", "lost"}, "quorum is lost less often",
        "share of the runs in which no partition is quorate for a moment or longer",
        MEASURE_SHARE, false, 0, 0},
    [MEASURE_SERVICE_LOST] = {"ServiceLeftDown", {"Service", "still down"},
        "fewer runs end with a service still down",
        "share of the runs at whose end a service is down",
        MEASURE_SHARE, false, 0, 0},
    [MEASURE_NODES_LOST] = {"NodesLost", {"Nodes", "lost"}, "fewer nodes are lost",
        "mean number of nodes that the run takes out of service and does not bring back",
        MEASURE_NODES, false, 0.25, 0.25},
    [MEASURE_UNPATCHED] = {"NodesUnpatched", {"Nodes", "unpatched"}, "fewer nodes stay unpatched",
        "mean number of nodes that are not excluded and have not succeeded",
        MEASURE_NODES, false, 0.1, 0.1},
    [MEASURE_ABORTED] = {"Finishes", {"Run", "finishes"}, "more runs finish",
        "share of the runs that end as Succeeded or PartiallyFailed; the others are aborted",
        MEASURE_SHARE, true, 0.02, 0.1},
    [MEASURE_DOWNTIME] = {"DowntimeSeconds", {"Worst", "downtime"}, "there is less downtime",
        "mean downtime of the service that is down longest in a run",
        MEASURE_MS, false, 5 * RESULT_SECOND, 0.1},
    [MEASURE_TOTAL_DOWNTIME] = {"TotalDowntimeSeconds", {"Total", "downtime"},
        "there is less downtime in total",
        "mean downtime of all services together",
        MEASURE_MS, false, 5 * RESULT_SECOND, 0.1},
    [MEASURE_NO_SPARE_VOTE] = {"NoSpareVoteSeconds", {"No spare", "vote"},
        "there is less time without a spare vote",
        "mean time in which one more lost vote would cost quorum",
        MEASURE_MS, false, RESULT_MINUTE, 0.2},
    [MEASURE_NO_SPARE_COPY] = {"NoSpareCopySeconds", {"On last", "copy"},
        "services run on their last copy for less time",
        "mean time in which a replicated service is up, but has no second instance to take over",
        MEASURE_MS, false, RESULT_MINUTE, 0.2},
    [MEASURE_OVERRUN] = {"FitsWindow", {"Fits one", "window"}, "more runs fit into one window",
        "share of the runs that finish within their first window",
        MEASURE_SHARE, true, 0.01, 0.1},
    [MEASURE_DURATION] = {"DurationSeconds", {"Duration", "90th pct"}, "it is faster",
        "90th percentile of the time until the run finishes; an aborted run never does",
        MEASURE_MS, false, RESULT_MINUTE, 0.02},
};
/* clang-format on */

static double known(int64_t value)
{
    return value == RESULT_NONE ? NAN : (double)value;
}

double measure_of(enum measure measure, const struct result *result)
{
    const int64_t *of = result->of;
    bool aborted = isinf(result_through(result));
    switch (measure) {
    case MEASURE_QUORUM_LOST:
        return of[RESULT_QUORUM_LOSSES] > 0;
    case MEASURE_SERVICE_LOST:
        return of[RESULT_SERVICES_LOST] == RESULT_NONE ? NAN : of[RESULT_SERVICES_LOST] > 0;
    case MEASURE_NODES_LOST:
        return known(of[RESULT_NODES_LOST]);
    case MEASURE_UNPATCHED:
        return known(of[RESULT_UNPATCHED]);
    case MEASURE_ABORTED:
        return aborted;
    case MEASURE_DOWNTIME:
        return known(of[RESULT_WORST_DOWN]);
    case MEASURE_TOTAL_DOWNTIME:
        return known(of[RESULT_SERVICE_DOWN]);
    case MEASURE_NO_SPARE_VOTE:
        return known(of[RESULT_EXPOSED]);
    case MEASURE_NO_SPARE_COPY:
        return known(of[RESULT_NO_SPARE_COPY]);
    case MEASURE_OVERRUN:
        return aborted || of[RESULT_WINDOWS] > 1 || of[RESULT_LATE] > 0;
    case MEASURE_DURATION:
    case MEASURES:
        break;
    }
    return result_through(result);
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
           (more >= MEASURE_MOSTLY || harm * (1 - other_aborted) >= other_harm * (1 - aborted));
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
    if (measures[measure].unit == MEASURE_NODES) {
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
