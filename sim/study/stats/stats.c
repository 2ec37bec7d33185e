#include "sim/study/stats/stats.h"

#include "core/util/owned.h"
#include "core/util/sort.h"

#include <gsl/gsl_cdf.h>
#include <gsl/gsl_rng.h>
#include <math.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#define RESAMPLES ((size_t)1000)

static double tail(double confidence)
{
    return (1 - confidence) / 2;
}

struct stats_interval stats_wilson(uint64_t hits, uint64_t runs, double confidence)
{
    double n = (double)runs, p = (double)hits / n;
    double z = gsl_cdf_ugaussian_Qinv(tail(confidence)), z2 = z * z;
    double middle = (p + z2 / (2 * n)) / (1 + z2 / n);
    double half = z / (1 + z2 / n) * sqrt(p * (1 - p) / n + z2 / (4 * n * n));
    return (struct stats_interval){p, hits == 0 ? 0 : middle - half,
                                   hits == runs ? 1 : middle + half};
}

/* The x below which (lower), or above which, the beta distribution has the probability p. By
 * halves: GSL's inverse does not converge everywhere. */
static double solve(double p, bool lower, double a, double b)
{
    double low = 0, high = 1;
    while (true) {
        double middle = low + (high - low) / 2;
        if (middle <= low || middle >= high) {
            return middle;
        }
        bool below = lower ? gsl_cdf_beta_P(middle, a, b) < p : gsl_cdf_beta_Q(middle, a, b) > p;
        *(below ? &low : &high) = middle;
    }
}

struct stats_interval stats_clopper_pearson(uint64_t hits, uint64_t runs, double confidence)
{
    double n = (double)runs, k = (double)hits, a = tail(confidence);
    return (struct stats_interval){k / n, hits == 0 ? 0 : solve(a, true, k, n - k + 1),
                                   hits == runs ? 1 : solve(a, false, k + 1, n - k)};
}

/* How far one bound of a stratum's probability lies from its estimate, given the hits and misses
 * that the bound assumes. */
static double margin_of(double hits, double misses, double estimate, double confidence, bool upper)
{
    if (hits <= 0 || misses <= 0) {
        return 0;
    }
    return fabs(solve(tail(confidence), !upper, hits, misses) - estimate);
}

/* Clopper and Pearson's bound assumes one more observation on its side. Here that observation goes
 * to the stratum in which it widens the interval most, as in Fay and Feuer's interval for weighted
 * rates. The margins of the strata add up as independent errors do. */
static double stratified_margin(const uint32_t *hits, const struct stats_strata *strata,
                                double confidence, bool upper)
{
    double squares = 0, widening = 0, unobserved = 0;
    for (uint32_t i = 0; i < STATS_STRATA_MAX; i++) {
        double size = strata->sizes[i], weight = strata->weights[i];
        if (size <= 0) {
            unobserved += upper ? weight : 0;
            continue;
        }
        double yes = hits[i], no = size - yes;
        double plain = weight * margin_of(yes, no, yes / size, confidence, upper);
        double wider = weight * margin_of(yes + upper, no + !upper, yes / size, confidence, upper);
        squares += plain * plain;
        widening = fmax(widening, wider * wider - plain * plain);
    }
    return sqrt(squares + widening) + unobserved;
}

struct stats_interval stats_stratified_share(const uint32_t hits[STATS_STRATA_MAX],
                                             const struct stats_strata *strata, double confidence)
{
    double share = 0;
    for (uint32_t i = 0; i < STATS_STRATA_MAX; i++) {
        if (strata->weights[i] >= 1) {
            return stats_clopper_pearson(hits[i], strata->sizes[i], confidence);
        }
        share += hits[i] > 0 ? strata->weights[i] * hits[i] / strata->sizes[i] : 0;
    }
    share = fmin(share, 1);
    return (struct stats_interval){
        share, fmax(0, share - stratified_margin(hits, strata, confidence, false)),
        fmin(1, share + stratified_margin(hits, strata, confidence, true))};
}

/* Welford's method, which never subtracts two large sums. */
void stats_moments_add(struct stats_moments *moments, double value)
{
    double off = value - moments->mean;
    moments->mean += off / ++moments->count;
    moments->squares += off * (value - moments->mean);
}

struct stats_interval stats_moments_interval(const struct stats_moments *moments, double confidence)
{
    double n = moments->count, t = gsl_cdf_tdist_Qinv(tail(confidence), n - 1);
    double half = t * sqrt(moments->squares / (n - 1) / n);
    return (struct stats_interval){moments->mean, moments->mean - half, moments->mean + half};
}

void stats_sums_add(struct stats_sums *sums, uint8_t stratum, float value)
{
    sums->sizes[stratum]++;
    sums->positive[stratum] += value > 0;
    if (isfinite(value)) {
        stats_moments_add(&sums->finite[stratum], value);
    }
}

/* The mean is a ratio of two weighted sums, so its error follows from the deviations of the values
 * from it, which are 0 for an observation without a value. The degrees of freedom are
 * Satterthwaite's. */
struct stats_estimate stats_sums_mean(const struct stats_sums *sums,
                                      const struct stats_strata *strata)
{
    double weights[STATS_STRATA_MAX] = {1}, sum = 0, variance = 0, spread = 0;
    struct stats_estimate ret = {.freedom = 1};
    if (strata != NULL) {
        memcpy(weights, strata->weights, sizeof weights);
    }
    for (uint32_t k = 0; k < STATS_STRATA_MAX; k++) {
        const struct stats_moments *found = &sums->finite[k];
        double share = found->count > 0 ? weights[k] * found->count / sums->sizes[k] : 0;
        ret.share += share;
        sum += share * found->mean;
    }
    ret.mean = ret.share > 0 ? sum / ret.share : NAN;
    for (uint32_t k = 0; ret.share > 0 && k < STATS_STRATA_MAX; k++) {
        const struct stats_moments *found = &sums->finite[k];
        double size = sums->sizes[k];
        if (size > 1) {
            double between =
                pow(found->mean - ret.mean, 2) * found->count * (1 - found->count / size);
            double part =
                pow(weights[k] / ret.share, 2) * (found->squares + between) / (size - 1) / size;
            variance += part;
            spread += part * part / fmax(found->count - 1, 1);
        }
    }
    ret.error = sqrt(variance);
    ret.freedom = spread > 0 ? variance * variance / spread : 1;
    return ret;
}

struct stats_estimate stats_stratified_mean(const float *values, size_t count,
                                            const struct stats_strata *strata)
{
    struct stats_sums sums = {0};
    for (size_t i = 0; i < count; i++) {
        stats_sums_add(&sums, strata != NULL ? strata->of[i] : 0, values[i]);
    }
    return stats_sums_mean(&sums, strata);
}

struct stats_interval stats_interval_of(struct stats_estimate estimate, double confidence)
{
    double half = estimate.error * gsl_cdf_tdist_Qinv(tail(confidence), estimate.freedom);
    return (struct stats_interval){estimate.mean, estimate.mean - half, estimate.mean + half};
}

/* P(at most k of n), each with probability q. */
static double at_most(int64_t k, uint64_t n, double q)
{
    if (k < 0) {
        return 0;
    }
    return (uint64_t)k >= n ? 1 : gsl_cdf_beta_Q(q, (double)k + 1, (double)n - (double)k);
}

/* The largest k with P(at most k of n) <= p, or -1. */
static int64_t last_within(uint64_t n, double q, double p)
{
    int64_t low = -1, high = (int64_t)n; /* P(low) <= p < P(high) */
    while (high - low > 1) {
        int64_t middle = low + (high - low) / 2;
        if (at_most(middle, n, q) <= p) {
            low = middle;
        } else {
            high = middle;
        }
    }
    return low;
}

struct stats_ranks stats_quantile_ranks(uint64_t count, double q, double confidence)
{
    double a = tail(confidence);
    uint64_t value = (uint64_t)ceil(q * (double)count);
    struct stats_ranks ret = {.value = value > 0 ? value : 1};
    /* Value k is above the quantile when fewer than k are below: P(at most k - 1). */
    ret.low = (uint64_t)(last_within(count, q, a) + 1);
    int64_t high =
        last_within(count, q, 1 - a) + 2; /* the first with P(at most high - 1) > 1 - a */
    ret.high = high > (int64_t)count ? count + 1 : (uint64_t)high;
    return ret;
}

struct stats_interval stats_quantile(double *values, uint64_t count, double q, double confidence)
{
    struct stats_ranks ranks = stats_quantile_ranks(count, q, confidence);
    qsort(values, count, sizeof *values, compare_double);
    return (struct stats_interval){values[ranks.value - 1],
                                   ranks.low == 0 ? -INFINITY : values[ranks.low - 1],
                                   ranks.high > count ? INFINITY : values[ranks.high - 1]};
}

struct stats_interval stats_mean(const double *values, uint64_t count, double confidence)
{
    struct stats_moments moments = {0};
    for (uint64_t i = 0; i < count; i++) {
        stats_moments_add(&moments, values[i]);
    }
    return stats_moments_interval(&moments, confidence);
}

/* Values in ascending order, and the place in it of each as it was given. */
struct ranked {
    double *values;
    uint32_t *places, *drawn; /* drawn: how often each place was, in one resample */
};

struct given {
    double value;
    uint32_t from;
};

static int rising_given(const void *a, const void *b)
{
    return compare_double(&((const struct given *)a)->value, &((const struct given *)b)->value);
}

static void ranked_done(struct ranked *ranked)
{
    free(ranked->values);
    free(ranked->places);
    free(ranked->drawn);
}

static struct ranked rank_all(const double *values, uint64_t count)
{
    CAU_OWNED struct given *all = xcalloc(count, sizeof *all);
    struct ranked ret = {xcalloc(count, sizeof *ret.values), xcalloc(count, sizeof *ret.places),
                         xcalloc(count, sizeof *ret.drawn)};
    for (uint64_t i = 0; i < count; i++) {
        all[i] = (struct given){values[i], (uint32_t)i};
    }
    qsort(all, count, sizeof *all, rising_given);
    for (uint64_t i = 0; i < count; i++) {
        ret.values[i] = all[i].value;
        ret.places[all[i].from] = (uint32_t)i;
    }
    return ret;
}

/* The quantile of what was drawn has `above` of it above; forgets what was drawn. */
static double quantile_drawn(struct ranked *ranked, uint64_t count, uint64_t above)
{
    uint64_t place = count, seen = 0;
    while (seen <= above) {
        seen += ranked->drawn[--place];
    }
    memset(ranked->drawn, 0, count * sizeof *ranked->drawn);
    return ranked->values[place];
}

/* RESAMPLES differences and ratios. No value is looked at twice: a resample only counts places. */
static void resample(const gsl_rng *rng, struct ranked *first, struct ranked *second,
                     uint64_t count, uint64_t above, double *ret_differences, double *ret_ratios)
{
    for (uint32_t r = 0; r < RESAMPLES; r++) {
        for (uint64_t i = 0; i < count; i++) {
            uint64_t from = (uint64_t)(gsl_rng_uniform(rng) * (double)count);
            first->drawn[first->places[from]]++;
            second->drawn[second->places[from]]++;
        }
        double a = quantile_drawn(first, count, above), b = quantile_drawn(second, count, above);
        ret_differences[r] = isnan(a - b) ? INFINITY : a - b;
        ret_ratios[r] = isnan(a / b) ? INFINITY : a / b;
    }
}

static struct stats_interval percentiles(double value, double *values, double confidence)
{
    double a = tail(confidence);
    qsort(values, RESAMPLES, sizeof *values, compare_double);
    return (struct stats_interval){value, values[(size_t)floor(a * (RESAMPLES - 1))],
                                   values[(size_t)ceil((1 - a) * (RESAMPLES - 1))]};
}

void stats_paired_quantiles(const double *first, const double *second, uint64_t count, double q,
                            double confidence, struct stats_interval *ret_difference,
                            struct stats_interval *ret_ratio)
{
    gsl_rng *rng = xcheck(gsl_rng_alloc(gsl_rng_mt19937));
    CAU_OWNED double *drawn = xcalloc(2 * RESAMPLES, sizeof *drawn);
    CAU_AT_END(ranked_done) struct ranked a = rank_all(first, count);
    CAU_AT_END(ranked_done) struct ranked b = rank_all(second, count);
    uint64_t place = (uint64_t)ceil(q * (double)count); /* as stats_quantile_ranks() has it */
    place = place > 0 ? place - 1 : 0;
    gsl_rng_set(rng, 1);
    resample(rng, &a, &b, count, count - 1 - place, drawn, drawn + RESAMPLES);
    *ret_difference = percentiles(a.values[place] - b.values[place], drawn, confidence);
    *ret_ratio = percentiles(a.values[place] / b.values[place], drawn + RESAMPLES, confidence);
    gsl_rng_free(rng);
}

struct stats_interval stats_paired_proportions(uint64_t only_first, uint64_t only_second,
                                               uint64_t runs, double confidence)
{
    double z = gsl_cdf_ugaussian_Qinv(tail(confidence)), n = (double)runs + 2;
    double b = (double)only_first + 0.5, c = (double)only_second + 0.5;
    double middle = (b - c) / n, half = z * sqrt(b + c - (b - c) * (b - c) / n) / n;
    double value = ((double)only_first - (double)only_second) / (double)runs;
    return (struct stats_interval){value, fmax(-1, middle - half), fmin(1, middle + half)};
}

/* The rank among all, from 1 on, the middle one of those that are alike; and how many these are. */
static double rank_of(const double *values, size_t count, size_t which, size_t *ret_alike)
{
    size_t below = 0;
    *ret_alike = 0;
    for (size_t i = 0; i < count; i++) {
        below += values[i] < values[which];
        *ret_alike += values[i] == values[which];
    }
    return (double)below + ((double)*ret_alike + 1) / 2;
}

double stats_kruskal_wallis(const double *values, const size_t *groups, size_t count,
                            size_t group_count)
{
    CAU_OWNED double *sums = xcalloc(2 * group_count, sizeof *sums);
    double *sizes = sums + group_count, n = (double)count, between = 0, ties = 0, used = 0;
    for (size_t i = 0; i < count; i++) {
        size_t alike;
        sums[groups[i]] += rank_of(values, count, i, &alike) - (n + 1) / 2;
        sizes[groups[i]]++;
        ties += (double)alike * (double)alike - 1;
    }
    for (size_t g = 0; g < group_count; g++) {
        between += sizes[g] > 0 ? sums[g] * sums[g] / sizes[g] : 0;
        used += sizes[g] > 0;
    }
    double scale = n * (n + 1) / 12 * (1 - ties / (n * n * n - n));
    return used < 2 || !(scale > 0) ? 1 : gsl_cdf_chisq_Q(between / scale, used - 1);
}
