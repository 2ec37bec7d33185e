/* What numbers from many runs say, and how sure that is.
 *
 * Every answer is an interval with a confidence, two-sided: the true value is below it with half of
 * what is left, and above it with the other half. Of a proportion or a quantile nothing is assumed;
 * of a mean, that it is of many values. Nothing here knows what the numbers are about. */
#ifndef STATS_H
#define STATS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct stats_interval {
    double value;     /* the estimate */
    double low, high; /* INFINITY and -INFINITY where there is no bound */
};

/* Of something that happened `hits` times in `runs` (at least 1). Wilson's interval covers as often
 * as promised on average; Clopper and Pearson's at least as often always, and is wider. */
struct stats_interval stats_wilson(uint64_t hits, uint64_t runs, double confidence);
struct stats_interval stats_clopper_pearson(uint64_t hits, uint64_t runs, double confidence);

#define STATS_STRATA_MAX 5u

/* A sample that was drawn separately from each part (stratum) of a population. */
struct stats_strata {
    double weights[STATS_STRATA_MAX]; /* the true share of each stratum; they add up to 1 */
    uint32_t sizes[STATS_STRATA_MAX]; /* its number of observations */
    uint8_t *of;                      /* by observation: its stratum */
};

/* The probability of something that happened hits[i] times in stratum i. With one stratum, this is
 * Clopper and Pearson's interval. */
struct stats_interval stats_stratified_share(const uint32_t hits[STATS_STRATA_MAX],
                                             const struct stats_strata *strata, double confidence);

struct stats_estimate {
    double mean;    /* NAN: there is no value */
    double error;   /* its standard error */
    double freedom; /* the degrees of freedom of that */
    double share;   /* the weight of the observations that have a value */
};

/* A running mean and sum of squared deviations. It begins as zeroes. */
struct stats_moments {
    double count, mean, squares;
};

void stats_moments_add(struct stats_moments *moments, double value);

/* The mean of at least 2 values, by Student's t. */
struct stats_interval stats_moments_interval(const struct stats_moments *moments,
                                             double confidence);

/* Running sums of a stratified sample. They begin as zeroes. */
struct stats_sums {
    uint32_t sizes[STATS_STRATA_MAX], positive[STATS_STRATA_MAX];
    struct stats_moments finite[STATS_STRATA_MAX];
};

void stats_sums_add(struct stats_sums *sums, uint8_t stratum, float value);

/* The weighted mean of the finite observations. `strata` is NULL for a plain sample. */
struct stats_estimate stats_sums_mean(const struct stats_sums *sums,
                                      const struct stats_strata *strata);

/* The same for `count` values. */
struct stats_estimate stats_stratified_mean(const float *values, size_t count,
                                            const struct stats_strata *strata);

/* Its interval, by Student's t. */
struct stats_interval stats_interval_of(struct stats_estimate estimate, double confidence);

/* Which of `count` values in rising order estimates the quantile `q` in (0, 1), and which bound it:
 * ranks from 1 on, by the binomial distribution of how many are below. A rank of 0 or count + 1:
 * there are too few for a bound on that side. */
struct stats_ranks {
    uint64_t value, low, high;
};
struct stats_ranks stats_quantile_ranks(uint64_t count, double q, double confidence);

/* The same of values: sorts them. Values may be INFINITY. `count` is at least 1. */
struct stats_interval stats_quantile(double *values, uint64_t count, double q, double confidence);

/* The mean of `count` (at least 2) values, by Student's t. Of paired differences: what one policy
 * is better than another under the same random conditions. */
struct stats_interval stats_mean(const double *values, uint64_t count, double confidence);

/* The difference of two quantiles of paired values, first minus second, and its ratio to the
 * second, by resampling the pairs (the bootstrap's percentiles, always the same draws). Sorts
 * nothing of the caller's. `count` is at least 2.
 * Values may be INFINITY; where both quantiles are, the difference is NAN, and counts as INFINITY
 * for the interval. */
void stats_paired_quantiles(const double *first, const double *second, uint64_t count, double q,
                            double confidence, struct stats_interval *ret_difference,
                            struct stats_interval *ret_ratio);

/* The difference of two proportions of paired runs, of which `only_first` had it under the first
 * policy only and `only_second` under the second only: first minus second, after Newcombe and Wald
 * as adjusted by Agresti and Min. */
struct stats_interval stats_paired_proportions(uint64_t only_first, uint64_t only_second,
                                               uint64_t runs, double confidence);

/* The probability that groups of values from one distribution differ by rank as much as these do or
 * more, after Kruskal and Wallis. groups[i] in 0..group_count - 1; values may be INFINITY and
 * alike. 1 where less than two groups have values, or all values are alike. */
double stats_kruskal_wallis(const double *values, const size_t *groups, size_t count,
                            size_t group_count);

#endif
