/* See limit.h. */
#include "sim/study/tune/limit.h"

#include "core/util/owned.h"
#include "sim/study/lengths.h"

#include <math.h>

#define CONFIDENCE 0.95

static void add_event(struct tune_limits *limits, struct sim_requirement requirement)
{
    bool is_grave = requirement.event == CAMPAIGN_WRITES_LOST ||
                    requirement.event == CAMPAIGN_QUORUM_LOST ||
                    requirement.event == SIM_EVENT_DOWN;
    enum tune_rule own = is_grave ? TUNE_NOT_MORE : TUNE_WITHIN_MARGIN;
    limits->list[limits->count++] =
        (struct tune_limit){requirement, MEASURES, requirement.own ? own : TUNE_BELOW, false};
}

static void add_measure(struct tune_limits *limits, const char *text, enum measure measure,
                        enum tune_rule rule)
{
    limits->list[limits->count++] = (struct tune_limit){{.text = text}, measure, rule, false};
}

/* The remaining measures by which --vary would keep the present policy. */
static void add_choice_measures(struct tune_limits *limits, bool may_fail_more)
{
    add_measure(limits, "time on the last copy", MEASURE_NO_SPARE_COPY, TUNE_NOT_BEATEN);
    if (!may_fail_more) {
        add_measure(limits, "nodes lost", MEASURE_NODES_LOST, TUNE_NOT_BEATEN);
        add_measure(limits, "nodes unpatched", MEASURE_UNPATCHED, TUNE_NOT_BEATEN);
        add_measure(limits, "runs that fit one window", MEASURE_OVERRUN, TUNE_NOT_BEATEN);
        add_measure(limits, "days unpatched", MEASURE_DAYS, TUNE_NOT_BEATEN);
    }
}

void tune_limits_relax(struct tune_limits *limits)
{
    while (limits->list[limits->count - 1].rule == TUNE_NOT_BEATEN) {
        limits->count--;
    }
}

void tune_limits_init(struct tune_limits *ret, const struct sim_requirement *given, uint32_t count)
{
    static const char *const defaults[CAMPAIGN_EVENTS] = {
        "P(failed)<=own",         "P(partially_failed)<=own", "P(canceled)<=own",
        "P(refused)<=own",        "P(node_failed)<=own",      "P(quorum_lost)<=own",
        "P(left_suspended)<=own", "P(not_ended)<=own",        "P(writes_lost)<=own"};
    uint32_t covered = 0; /* a bit for each event */
    bool may_risk_quorum = false, may_fail_more = false;
    *ret = (struct tune_limits){.given = given, .given_count = count};
    for (uint32_t i = 0; i < count; i++) {
        add_event(ret, given[i]);
        covered |= 1u << given[i].event;
        may_risk_quorum |= given[i].event == CAMPAIGN_QUORUM_LOST && !given[i].own;
        may_fail_more |= result_is_outcome_event(given[i].event) && !given[i].own;
    }
    for (uint32_t i = 0; i < CAMPAIGN_EVENTS; i++) {
        struct sim_requirement requirement = {.text = defaults[i]};
        free(sim_requirement_parse(&requirement, NULL, true));
        if ((covered >> requirement.event & 1) == 0) {
            add_event(ret, requirement);
            ret->list[ret->count - 1].with_failed =
                requirement.event == CAMPAIGN_PARTIALLY_FAILED &&
                (covered >> CAMPAIGN_FAILED & 1) == 0;
        }
    }
    ret->event_count = ret->count;
    ret->loosened = may_risk_quorum || may_fail_more;
    add_measure(ret, "the worst downtime", MEASURE_DOWNTIME, TUNE_NOT_MORE);
    add_measure(ret, "the total downtime", MEASURE_TOTAL_DOWNTIME, TUNE_NOT_MORE);
    add_measure(ret, "services still down", MEASURE_SERVICE_LOST, TUNE_NOT_SIGNIFICANTLY);
    /* Two faults at once are too rare to be sampled. The time in which a first one has left no vote
     * to spare is not, and the chance that a second one costs quorum is proportional to it. */
    if (!may_risk_quorum) {
        add_measure(ret, "time with no spare vote", MEASURE_NO_SPARE_VOTE, TUNE_NOT_SIGNIFICANTLY);
    }
    add_choice_measures(ret, may_fail_more);
}

static double measured(const struct tune_limit *limit, const struct result *row)
{
    return limit->measure < MEASURES ? measure_of(limit->measure, row)
                                     : sim_requirement_happened(&limit->requirement, row);
}

/* What is compared. */
static double value_of(const struct tune_limit *limit, const struct result *row)
{
    return measured(limit, row) + (limit->with_failed && row->of[RESULT_OUTCOME] == RESULT_FAILED);
}

static double sum_of(const struct tune_limit *limit, struct tune_sample sample)
{
    double sum = 0;
    for (uint32_t i = 0; i < sample.runs; i++) {
        sum += value_of(limit, tune_row(sample, i));
    }
    return sum;
}

double tune_mean(const struct tune_limit *limit, struct tune_sample sample)
{
    double sum = 0, count = 0;
    for (uint32_t i = 0; i < sample.runs; i++) {
        double value = measured(limit, tune_row(sample, i));
        sum += isnan(value) ? 0 : value;
        count += !isnan(value);
    }
    return count > 0 ? sum / count : NAN;
}

static bool is_aborted(const struct result *row)
{
    return isinf(measure_of(MEASURE_DURATION, row));
}

/* An abort only postpones the downtime of the remaining nodes to another run. Returns the mean of
 * the first block's finished runs if every update of a node adds to the measure, else 0. */
static double cost_of_finishing(const struct tune_limit *limit, struct tune_sample sample)
{
    if (limit->measure != MEASURE_DOWNTIME && limit->measure != MEASURE_TOTAL_DOWNTIME &&
        limit->measure != MEASURE_NO_SPARE_COPY && limit->measure != MEASURE_NO_SPARE_VOTE) {
        return 0;
    }
    double sum = 0, count = 0;
    for (uint32_t i = 0; i < tune_first(sample, SIM_BLOCK_RUNS).runs; i++) {
        const struct result *row = tune_row(sample, i);
        double value = measured(limit, row);
        if (!is_aborted(row) && !isnan(value)) {
            sum += value;
            count++;
        }
    }
    return count > 0 ? sum / count : 0;
}

/* Adds a - factor * b for each run that both samples have. */
static void add_excess(struct tune_pairs *pairs, const struct tune_limit *limit,
                       struct tune_sample a, struct tune_sample b, double factor)
{
    for (uint32_t i = 0; i < tune_first(a, b.runs).runs; i++) {
        double of_b = value_of(limit, tune_row(b, i));
        pairs->sum_b += isnan(of_b) ? 0 : of_b;
        pairs->count_b += !isnan(of_b);
        if (of_b < pairs->finishing && is_aborted(tune_row(b, i)) && !is_aborted(tune_row(a, i))) {
            of_b = pairs->finishing;
        }
        double excess = value_of(limit, tune_row(a, i)) - factor * of_b;
        excess = isnan(excess) ? 0 : excess; /* one of the runs has no such figure */
        stats_moments_add(&pairs->excess, excess);
        pairs->only_a += excess > 0;
        pairs->only_b += excess < 0;
    }
}

void tune_pairs_add(struct tune_pairs *pairs, enum measure measure, struct tune_sample a,
                    struct tune_sample b)
{
    const struct tune_limit limit = {.measure = measure};
    if (pairs->excess.count == 0) {
        pairs->finishing = cost_of_finishing(&limit, tune_first(b, a.runs));
    }
    add_excess(pairs, &limit, a, b, 1);
}

double tune_pairs_mean_of_b(const struct tune_pairs *pairs)
{
    return pairs->count_b > 0 ? pairs->sum_b / pairs->count_b : NAN;
}

bool tune_pairs_is_beaten(const struct tune_pairs *pairs, enum measure measure)
{
    struct stats_interval more = stats_moments_interval(&pairs->excess, CONFIDENCE);
    return more.low > 0 && measure_matters(measure, more.value, tune_pairs_mean_of_b(pairs));
}

/* Like tune_excess(), but where only b is aborted, its value is at least `finishing`. */
static struct stats_interval paired_excess(const struct tune_limit *limit, struct tune_sample a,
                                           struct tune_sample b, double factor, double finishing)
{
    struct tune_pairs pairs = {.finishing = finishing};
    add_excess(&pairs, limit, a, b, factor);
    return limit->measure == MEASURES
               ? stats_paired_proportions(pairs.only_a, pairs.only_b, tune_first(a, b.runs).runs,
                                          CONFIDENCE)
               : stats_moments_interval(&pairs.excess, CONFIDENCE);
}

struct stats_interval tune_excess(const struct tune_limit *limit, struct tune_sample a,
                                  struct tune_sample b, double factor)
{
    return paired_excess(limit, a, b, factor, 0);
}

enum sim_verdict tune_verdict(const struct tune_limit *limit, struct tune_sample sample,
                              struct tune_sample present)
{
    double sum = sum_of(limit, sample);
    if (limit->rule == TUNE_BELOW) {
        struct stats_interval p =
            stats_clopper_pearson((uint64_t)sum, sample.runs, 2 * SIM_CONFIDENCE - 1);
        const struct sim_count count = {.low = p.low, .high = p.high};
        return sim_verdict_of(&count, limit->requirement.below);
    }
    if (limit->rule == TUNE_NOT_BEATEN) {
        struct tune_pairs pairs = {0};
        tune_pairs_add(&pairs, limit->measure, sample, present);
        return tune_pairs_is_beaten(&pairs, limit->measure) ? SIM_FAIL : SIM_PASS;
    }
    double finishing = cost_of_finishing(limit, tune_first(present, sample.runs));
    double factor = 1 + (limit->measure < MEASURES ? measures[limit->measure].share : 0);
    struct stats_interval excess = paired_excess(limit, sample, present, factor, finishing);
    if (excess.low > 0) {
        return SIM_FAIL;
    }
    bool is_more = limit->measure < MEASURES
                       ? excess.value > 0
                       : sum > sum_of(limit, tune_first(present, sample.runs));
    bool passes = limit->rule == TUNE_WITHIN_MARGIN ? excess.high <= TUNE_MARGIN
                                                    : limit->rule != TUNE_NOT_MORE || !is_more;
    return passes ? SIM_PASS : SIM_INCONCLUSIVE;
}

bool tune_is_promising(const struct tune_limit *limit, struct tune_sample sample,
                       struct tune_sample present)
{
    if (limit->rule == TUNE_BELOW) {
        return tune_mean(limit, sample) < limit->requirement.below;
    }
    if (limit->rule == TUNE_WITHIN_MARGIN) { /* the confidence interval needs most of the margin */
        double more = sum_of(limit, sample) - sum_of(limit, tune_first(present, sample.runs));
        return more <= fmax(1, TUNE_MARGIN / 4 * sample.runs);
    }
    return tune_verdict(limit, sample, present) == SIM_PASS;
}

static double minutes_of(const struct result *row)
{
    return measure_of(MEASURE_DURATION, row) / RESULT_MINUTE;
}

/* Returns the minutes of the first `runs`, malloc'd. */
static double *list_minutes(struct tune_sample sample, uint32_t runs)
{
    double *minutes = xcalloc(runs, sizeof *minutes);
    for (uint32_t i = 0; i < runs; i++) {
        minutes[i] = minutes_of(tune_row(sample, i));
    }
    return minutes;
}

static struct stats_interval quantile_minutes(struct tune_sample sample, double q)
{
    uint32_t runs = sim_timed_runs(sample.runs);
    CAU_OWNED double *minutes = list_minutes(sample, runs);
    return stats_quantile(minutes, runs, q, CONFIDENCE);
}

static struct stats_interval mean_minutes(struct tune_sample sample)
{
    struct stats_moments moments = {0};
    for (uint32_t i = 0; i < sample.runs; i++) {
        stats_moments_add(&moments, minutes_of(tune_row(sample, i)));
    }
    return stats_moments_interval(&moments, CONFIDENCE);
}

struct stats_interval tune_duration(struct tune_sample sample, double q)
{
    struct stats_interval duration = q > 0 ? quantile_minutes(sample, q) : mean_minutes(sample);
    return isfinite(duration.value) ? duration
                                    : (struct stats_interval){INFINITY, duration.low, INFINITY};
}

double tune_ratio(struct tune_sample a, struct tune_sample b, double q)
{
    double ratio = tune_duration(tune_first(a, b.runs), q).value /
                   tune_duration(tune_first(b, a.runs), q).value;
    return isnan(ratio) ? 1 : ratio;
}

struct stats_interval tune_ratio_interval(struct tune_sample a, struct tune_sample b, double q)
{
    const struct stats_interval unknown = {1, 0, INFINITY};
    struct stats_interval of_a = tune_duration(a, q), of_b = tune_duration(b, q), ratio, more;
    if (!isfinite(of_a.high) || !isfinite(of_b.high)) { /* too many runs are aborted */
        return isfinite(of_a.high) && of_b.low > 0
                   ? (struct stats_interval){of_a.value / of_b.value, 0, of_a.high / of_b.low}
                   : unknown;
    }
    if (q <= 0) {
        const struct tune_limit duration = {.measure = MEASURE_DURATION};
        double mean = of_b.value * RESULT_MINUTE;
        more = tune_excess(&duration, a, b, 1);
        return (struct stats_interval){1 + more.value / mean, 1 + more.low / mean,
                                       1 + more.high / mean};
    }
    uint32_t runs = sim_timed_runs(tune_first(a, b.runs).runs);
    CAU_OWNED double *first = list_minutes(a, runs);
    CAU_OWNED double *second = list_minutes(b, runs);
    stats_paired_quantiles(first, second, runs, q, CONFIDENCE, &more, &ratio);
    return ratio;
}
