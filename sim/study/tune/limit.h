/* What a policy's runs say about its duration, and about the limits that it must keep.
 *
 * Run i has the same random conditions under every policy, so comparisons are paired. Where two
 * samples differ in size, they use the runs that both have. */
#ifndef TUNE_LIMIT_H
#define TUNE_LIMIT_H

#include "sim/study/estimate.h"
#include "sim/study/stats/measures.h"
#include "sim/study/stats/stats.h"
#include "sim/study/tune/rows.h"

#define TUNE_LIMITS_MAX (SIM_REQUIREMENTS_MAX + CAMPAIGN_EVENTS + MEASURES)
#define TUNE_MARGIN     0.01 /* of TUNE_WITHIN_MARGIN */

enum tune_rule {
    TUNE_BELOW,         /* the probability is shown to be below the requirement's own */
    TUNE_WITHIN_MARGIN, /* not significantly above the present one, and shown within the margin */
    /* These two are relative: they allow the measure's `share` more, and nothing absolute. */
    TUNE_NOT_MORE,          /* the mean of the sample is within that */
    TUNE_NOT_SIGNIFICANTLY, /* it is not significantly beyond that */
    TUNE_NOT_BEATEN, /* it is not significantly more, or too little to matter; see choice.h */
};

struct tune_limit {
    struct sim_requirement requirement; /* of a measure, only its `text` */
    enum measure measure;               /* MEASURES: it limits the requirement's event */
    enum tune_rule rule;
    bool with_failed; /* Failed counts too: to turn it into PartiallyFailed is no change for the
                         worse */
};

struct tune_limits {
    struct tune_limit list[TUNE_LIMITS_MAX]; /* events first */
    const struct sim_requirement *given;     /* lent */
    uint32_t count, event_count, given_count;
    bool loosened; /* a given requirement replaces a limit that the present policy sets */
};

/* The given requirements, and for all that they leave open: no worse than the present policy. */
void tune_limits_init(struct tune_limits *ret, const struct sim_requirement *given, uint32_t count);

/* Removes the limits of TUNE_NOT_BEATEN. As with --vary, requirements come before those. */
void tune_limits_relax(struct tune_limits *limits);

/* The probability of the limit's event, or the mean of its measure. */
double tune_mean(const struct tune_limit *limit, struct tune_sample sample);

/* The mean of a - factor * b, with its 95 % confidence interval. */
struct stats_interval tune_excess(const struct tune_limit *limit, struct tune_sample a,
                                  struct tune_sample b, double factor);

enum sim_verdict tune_verdict(const struct tune_limit *limit, struct tune_sample sample,
                              struct tune_sample present);

/* Running sums for TUNE_NOT_BEATEN, if the runs are not kept. They begin as zeroes. */
struct tune_pairs {
    struct stats_moments excess; /* of a over b */
    uint64_t only_a, only_b;     /* pairs in which that one has more */
    double sum_b, count_b;       /* of the runs that have the figure */
    double finishing;            /* if only b's run is aborted, it counts at least so much */
};

/* Adds further runs of both policies. All calls but the last must add SIM_BLOCK_RUNS or more. */
void tune_pairs_add(struct tune_pairs *pairs, enum measure measure, struct tune_sample a,
                    struct tune_sample b);
/* As tune_mean, for all runs of b. */
double tune_pairs_mean_of_b(const struct tune_pairs *pairs);
/* Does a break the limit TUNE_NOT_BEATEN that b sets? */
bool tune_pairs_is_beaten(const struct tune_pairs *pairs, enum measure measure);

/* Does the estimate suggest that more runs would give PASS? */
bool tune_is_promising(const struct tune_limit *limit, struct tune_sample sample,
                       struct tune_sample present);

/* The quantile `q` of the duration in minutes, or its mean if q is 0. An aborted run never ends.
 * A quantile comes from the first SIM_TIMED_RUNS_MAX runs. */
struct stats_interval tune_duration(struct tune_sample sample, double q);

/* That duration of `a` divided by that of `b`: 1 if neither has one. */
double tune_ratio(struct tune_sample a, struct tune_sample b, double q);

/* The same with its 95 % confidence interval, which takes much longer. */
struct stats_interval tune_ratio_interval(struct tune_sample a, struct tune_sample b, double q);

#endif
