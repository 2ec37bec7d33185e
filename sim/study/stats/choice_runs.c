/* The means, intervals and paired differences of the runs of a choice's rows. See choice.h. */
#include "core/util/owned.h"
#include "sim/study/stats/choice.h"

#include <math.h>
#include <string.h>

/* ---- one row ---- */

bool choice_is_sampled(const struct choice_row *row, size_t criterion)
{
    return row->runs > 0 && !(row->has_exact_harm && criterion == MEASURE_HARMED) &&
           (row->sums != NULL ? criterion < MEASURES : row->values[criterion] != NULL);
}

static struct stats_estimate estimate_mean(const struct choice_row *row, size_t criterion)
{
    if (!choice_is_sampled(row, criterion)) {
        return stats_stratified_mean(NULL, 0, row->strata);
    }
    return row->sums != NULL
               ? stats_sums_mean(&row->sums->own[criterion], row->strata)
               : stats_stratified_mean(row->values[criterion], row->runs, row->strata);
}

void choice_average(struct choice_row *row)
{
    for (size_t c = 0; c < CHOICE_CRITERIA; c++) {
        struct stats_estimate estimate = estimate_mean(row, c);
        row->figures[c] = row->means[c] = estimate.mean;
        row->errors[c] = c != MEASURE_DURATION ? estimate.error : 0; /* it shows a percentile */
        if (c == MEASURE_HARMED && row->runs > 0) {
            row->means[c] = estimate.share > 0 ? estimate.mean * estimate.share : 0;
        }
    }
}

/* Runs that all have the same count of nodes do not show that it never differs. The error therefore
 * allows for one further run, of the highest weight, that differs by a node. */
static struct stats_interval nodes_interval(const struct stats_sums *sums,
                                            const struct stats_strata *strata, double confidence)
{
    struct stats_estimate estimate = stats_sums_mean(sums, strata);
    struct stats_interval interval = stats_interval_of(estimate, confidence);
    double heaviest = 0;
    for (size_t k = 0; k < STATS_STRATA_MAX; k++) {
        if (sums->finite[k].count > 0) {
            heaviest = fmax(heaviest, strata->weights[k] / strata->sizes[k]);
        }
    }
    double unseen = -log((1 - confidence) / 2) * heaviest / estimate.share;
    double half = hypot(interval.high - interval.value, unseen);
    return (struct stats_interval){interval.value, fmax(0, interval.value - half),
                                   interval.value + half};
}

struct stats_interval choice_interval(const struct choice_row *row, enum measure measure,
                                      double confidence)
{
    bool sampled = row->runs > 1 && row->sums != NULL && !isnan(row->figures[measure]);
    if (sampled && measures[measure].unit == MEASURE_SHARE) {
        return stats_stratified_share(row->sums->own[measure].positive, row->strata, confidence);
    }
    if (sampled && measures[measure].unit == MEASURE_NODES) {
        return nodes_interval(&row->sums->own[measure], row->strata, confidence);
    }
    return (struct stats_interval){NAN, NAN, NAN};
}

/* ---- two rows ---- */

/* A pair in which a run has no such figure makes no difference. */
static float subtract_runs(float a, float b)
{
    return isfinite(a - b) ? a - b : 0;
}

struct choice_sums *choice_sums_new(size_t index)
{
    struct choice_sums *sums = xcalloc(1, sizeof *sums + (index + 1) * sizeof *sums->differences);
    sums->index = index;
    return sums;
}

void choice_sums_add(struct choice_sums *sums, uint8_t stratum, const struct choice_run *by_row)
{
    const float *own = by_row[sums->index].values;
    for (enum measure m = 0; m < MEASURES; m++) {
        stats_sums_add(&sums->own[m], stratum, own[m]);
    }
    /* A wide table has thousands of pairs, for which Welford's division would be too slow. */
    for (size_t other = 0; other < sums->index; other++) {
        struct choice_differences *differences = &sums->differences[other][stratum];
        for (enum measure m = 0; m < MEASURES; m++) {
            double more = subtract_runs(own[m], by_row[other].values[m]);
            differences->sums[m] += more;
            differences->squares[m] += more * more;
        }
    }
}

static bool have_same_strata(const struct stats_strata *a, const struct stats_strata *b)
{
    bool same = true;
    for (size_t k = 0; k < STATS_STRATA_MAX; k++) {
        same &= a->sizes[k] == b->sizes[k] && a->weights[k] == b->weights[k];
    }
    return same;
}

static struct stats_estimate summed_difference(const struct choice_row *a,
                                               const struct choice_row *b, size_t criterion)
{
    bool swapped = a->sums->index < b->sums->index;
    const struct choice_sums *later = (swapped ? b : a)->sums, *earlier = (swapped ? a : b)->sums;
    struct stats_sums sums = {0};
    if (!have_same_strata(a->strata, b->strata)) {
        struct stats_estimate of_a = estimate_mean(a, criterion),
                              of_b = estimate_mean(b, criterion);
        double scale = criterion == MEASURE_HARMED ? fmax(of_a.share, of_b.share) : 1;
        of_a.mean = a->means[criterion] - b->means[criterion];
        of_a.error = scale * hypot(of_a.error, of_b.error);
        return of_a;
    }
    for (size_t k = 0; k < STATS_STRATA_MAX; k++) {
        const struct choice_differences *differences = &later->differences[earlier->index][k];
        double count = sums.sizes[k] = a->strata->sizes[k], sum = differences->sums[criterion];
        double mean = count > 0 ? sum / count : 0;
        sums.finite[k] = (struct stats_moments){
            .count = count,
            .mean = swapped ? -mean : mean,
            .squares = fmax(0, differences->squares[criterion] - mean * sum)};
    }
    return stats_sums_mean(&sums, a->strata);
}

/* The strata of a row, in which a plain sample is one stratum. */
static struct stats_strata strata_of(const struct choice_row *row)
{
    return row->strata != NULL
               ? *row->strata
               : (struct stats_strata){.weights = {1}, .sizes = {(uint32_t)row->runs}};
}

static size_t smaller(size_t a, size_t b)
{
    return a < b ? a : b;
}

static const struct choice_row *case_of(const struct choice_row *row, size_t index)
{
    return row->cases != NULL ? row->cases[index] : row;
}

static bool have_same_weights(const struct choice_row *row, size_t cases)
{
    const struct stats_strata first = strata_of(case_of(row, 0));
    for (size_t c = 1; c < cases; c++) {
        const struct stats_strata other = strata_of(case_of(row, c));
        for (size_t k = 0; k < STATS_STRATA_MAX; k++) {
            if (fabs(first.weights[k] - other.weights[k]) > 1e-9 * first.weights[k]) {
                return false;
            }
        }
    }
    return true;
}

/* Copies the first sizes[k] values of each stratum k of a row, one stratum after another. */
static void sort_by_stratum(const struct choice_row *row, size_t criterion, const uint32_t *sizes,
                            float *ret)
{
    size_t next[STATS_STRATA_MAX], end[STATS_STRATA_MAX];
    for (size_t k = 0; k < STATS_STRATA_MAX; k++) {
        next[k] = k > 0 ? end[k - 1] : 0;
        end[k] = next[k] + sizes[k];
    }
    for (size_t i = 0; i < row->runs; i++) {
        uint8_t k = row->strata != NULL ? row->strata->of[i] : 0;
        if (next[k] < end[k]) {
            ret[next[k]++] = row->values[criterion][i];
        }
    }
}

/* Estimates a - b over `cases` cases from `first` on, whose strata have the same weights. A pair
 * has the same random conditions in all of them, so its differences are averaged and count as one
 * observation. */
static struct stats_estimate paired_difference(const struct choice_row *a,
                                               const struct choice_row *b, size_t criterion,
                                               size_t first, size_t cases)
{
    struct stats_strata pairs = strata_of(case_of(a, first));
    for (size_t c = first; c < first + cases; c++) {
        const struct stats_strata of_a = strata_of(case_of(a, c)), of_b = strata_of(case_of(b, c));
        for (size_t k = 0; k < STATS_STRATA_MAX; k++) {
            pairs.sizes[k] =
                (uint32_t)smaller(pairs.sizes[k], smaller(of_a.sizes[k], of_b.sizes[k]));
        }
    }
    size_t most = case_of(a, first)->runs, count = 0;
    CAU_OWNED uint8_t *stratum_of = xmalloc(most);
    CAU_OWNED float *differences = xcalloc(3 * most, sizeof *differences);
    float *of_a = differences + most, *of_b = of_a + most;
    for (uint8_t k = 0; k < STATS_STRATA_MAX; k++) {
        memset(stratum_of + count, k, pairs.sizes[k]);
        count += pairs.sizes[k];
    }
    for (size_t c = first; c < first + cases; c++) {
        sort_by_stratum(case_of(a, c), criterion, pairs.sizes, of_a);
        sort_by_stratum(case_of(b, c), criterion, pairs.sizes, of_b);
        for (size_t i = 0; i < count; i++) {
            differences[i] += subtract_runs(of_a[i], of_b[i]) / (float)cases;
        }
    }
    pairs.of = stratum_of;
    return stats_stratified_mean(differences, count, &pairs);
}

struct stats_interval choice_difference(const struct choice_row *a, const struct choice_row *b,
                                        size_t criterion, double confidence)
{
    size_t cases = a->cases != NULL ? smaller(a->case_count, b->case_count) : 1;
    if (!choice_is_sampled(case_of(a, 0), criterion) || case_of(b, 0)->runs == 0) {
        double exact = a->means[criterion] - b->means[criterion];
        return (struct stats_interval){exact, exact, exact};
    }
    if (a->sums != NULL) {
        return stats_interval_of(summed_difference(a, b, criterion), confidence);
    }
    /* One run for each case is a sweep, not a sample: its error is 0. */
    if (have_same_weights(a, cases)) {
        return stats_interval_of(paired_difference(a, b, criterion, 0, cases), confidence);
    }
    /* Cases with different rates of bad updates share runs across their strata. The mean of their
     * margins holds however much their errors are correlated. */
    struct stats_interval mean = {0};
    for (size_t c = 0; c < cases; c++) {
        struct stats_interval one =
            stats_interval_of(paired_difference(a, b, criterion, c, 1), confidence);
        mean.value += one.value / (double)cases;
        mean.low += one.low / (double)cases;
        mean.high += one.high / (double)cases;
    }
    return mean;
}
