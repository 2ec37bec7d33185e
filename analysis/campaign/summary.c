#include "analysis/campaign/summary.h"

#include "core/util/owned.h"
#include "sim/study/stats/measures.h"

#include <math.h>

const char *const summary_event_words[SUMMARY_EVENTS] = {CAMPAIGN_EVENT_WORDS, "not_through"};

const char *const summary_event_phrases[SUMMARY_EVENTS] = {
    CAMPAIGN_EVENT_PHRASES,
    [SUMMARY_NOT_THROUGH] = "the run is aborted",
};

const char *const summary_quantile_words[SUMMARY_QUANTILES] = {"length_p50_min", "length_p90_min",
                                                               "length_p99_min"};

uint32_t summary_events(const struct result *result)
{
    bool aborted = isinf(result_through(result));
    return result_events(result) | (uint32_t)aborted << SUMMARY_NOT_THROUGH;
}

/* Minutes until all nodes had their turn; and until it ended, however it did. */
static double length_of(const struct result_row *row)
{
    return result_through(&row->result) / RESULT_MINUTE;
}

static double took(const struct result_row *row)
{
    return result_length(&row->result) / RESULT_MINUTE;
}

/* In the unit of its mean; and less another one's, unless that is NULL. */
static double number_of(const struct result_row *row, const struct result_row *other, size_t column)
{
    int64_t value = row->result.of[column], less = other == NULL ? 0 : other->result.of[column];
    bool known = value != RESULT_NONE && less != RESULT_NONE;
    return known ? ((double)value - (double)less) / result_columns[column].per : NAN;
}

/* Returns the commonest set of events among the runs with the commonest outcome. */
static uint32_t find_usual_events(const struct result_cell *cell, const struct summary *summary)
{
    uint32_t counts[1u << SUMMARY_EVENTS] = {0}, usual = 0, most = 0;
    int64_t outcome = 0;
    for (int o = 0; o < RESULT_OUTCOMES; o++) {
        outcome = summary->outcomes[o] > summary->outcomes[outcome] ? o : outcome;
    }
    for (size_t i = 0; i < summary->runs; i++) {
        uint32_t events = summary_events(&cell->rows[i].result);
        if (cell->rows[i].result.of[RESULT_OUTCOME] == outcome && ++counts[events] > most) {
            most = counts[events];
            usual = events;
        }
    }
    return usual;
}

#define ANY_EVENTS UINT32_MAX

static bool has_events(const struct result_row *row, uint32_t events)
{
    return events == ANY_EVENTS || summary_events(&row->result) == events;
}

/* Of the plain runs with these events, returns the first of median length, or of the greatest. */
static uint64_t pick_run(const struct result_cell *cell, uint32_t events, bool longest)
{
    CAU_OWNED double *values = xcalloc(cell->count, sizeof *values);
    size_t count = 0;
    for (size_t i = 0; i < cell->count - cell->added; i++) {
        values[count] = took(&cell->rows[i]);
        count += has_events(&cell->rows[i], events);
    }
    double median = stats_quantile(values, count, 0.5, SUMMARY_CONFIDENCE).value; /* it sorts */
    const struct result_row *row = cell->rows;
    while (!has_events(row, events) || took(row) != (longest ? values[count - 1] : median)) {
        row++;
    }
    return (uint64_t)row->run;
}

/* Marks the probability of lost writes as unknown if an earlier version made any of the runs. */
static void clear_unmeasured_events(const struct result_cell *cell, struct stats_interval *events)
{
    for (size_t i = 0; i < cell->count; i++) {
        if (cell->rows[i].result.of[RESULT_WRITES_LOST] == RESULT_NONE) {
            events[CAMPAIGN_WRITES_LOST] = (struct stats_interval){NAN, NAN, NAN};
        }
    }
}

static void count(const struct result_cell *cell, struct summary *ret)
{
    const struct stats_strata *strata = cell->strata;
    uint32_t hits[SUMMARY_EVENTS][STATS_STRATA_MAX] = {0};
    for (size_t i = 0; i < cell->count; i++) {
        const struct result_row *row = &cell->rows[i];
        uint32_t events = summary_events(&row->result);
        uint8_t k = strata != NULL ? strata->of[i] : 0;
        ret->outcomes[row->result.of[RESULT_OUTCOME]] += i < ret->runs;
        ret->aborted += i < ret->runs ? events >> SUMMARY_NOT_THROUGH & 1 : 0;
        ret->past_trace += i < ret->runs && row->result.of[RESULT_PAST_TRACE] > 0;
        ret->shares[row->result.of[RESULT_OUTCOME]] +=
            strata != NULL ? strata->weights[k] / strata->sizes[k] : 1 / (double)cell->count;
        if (row->result.of[RESULT_VIOLATIONS] > 0 && ret->broken++ == 0) {
            ret->broken_run = (uint64_t)row->run;
        }
        for (int e = 0; e < SUMMARY_EVENTS; e++) {
            ret->hits[e] += events >> e & 1;
            hits[e][k] += events >> e & 1;
        }
    }
    for (int e = 0; e < SUMMARY_EVENTS; e++) {
        ret->events[e] = strata != NULL
                             ? stats_stratified_share(hits[e], strata, SUMMARY_CONFIDENCE)
                             : stats_wilson(ret->hits[e], cell->count, SUMMARY_CONFIDENCE);
    }
}

/* Of the finite values; it overwrites the others. One value gives no interval. */
static struct stats_interval mean_of(double *values, size_t all, const struct stats_strata *strata)
{
    CAU_OWNED float *by_run = xcalloc(all + 1, sizeof *by_run);
    size_t count = 0;
    for (size_t i = 0; i < all; i++) {
        by_run[i] = (float)values[i];
        values[count] = values[i];
        count += isfinite(values[i]) ? 1 : 0;
    }
    if (count < 2) {
        return (struct stats_interval){count == 1 ? values[0] : NAN, -INFINITY, INFINITY};
    }
    return strata != NULL
               ? stats_interval_of(stats_stratified_mean(by_run, all, strata), SUMMARY_CONFIDENCE)
               : stats_mean(values, count, SUMMARY_CONFIDENCE);
}

/* Returns the mean of a measure over the runs that have it. It overwrites `values`. */
static struct stats_interval estimate_measure(const struct result_cell *cell, enum measure measure,
                                              double *values)
{
    const struct measure_info *info = &measures[measure];
    uint32_t hits[STATS_STRATA_MAX] = {0};
    for (size_t i = 0; i < cell->count; i++) {
        double value = measure_of(measure, &cell->rows[i].result);
        values[i] =
            info->inverted ? 1 - value : value / (info->unit == MEASURE_MS ? RESULT_SECOND : 1);
        hits[cell->strata != NULL ? cell->strata->of[i] : 0] += values[i] > 0;
    }
    if (info->unit != MEASURE_SHARE || isnan(values[0])) {
        return mean_of(values, cell->count, cell->strata);
    }
    return cell->strata != NULL ? stats_stratified_share(hits, cell->strata, SUMMARY_CONFIDENCE)
                                : stats_wilson(hits[0], cell->count, SUMMARY_CONFIDENCE);
}

void summary_lengths(const struct result_cell *cell, size_t count,
                     struct stats_interval ret[SUMMARY_QUANTILES])
{
    static const double shares[SUMMARY_QUANTILES] = {0.5, MEASURE_DURATION_QUANTILE, 0.99};
    CAU_OWNED double *values = xcalloc(count, sizeof *values);
    for (size_t i = 0; i < count; i++) {
        values[i] = length_of(&cell->rows[i]);
    }
    for (int q = 0; q < SUMMARY_QUANTILES; q++) {
        ret[q] = stats_quantile(values, count, shares[q], SUMMARY_CONFIDENCE);
    }
}

void summary_make(const struct result_cell *cell, struct summary *ret)
{
    CAU_OWNED double *values = xcalloc(cell->count, sizeof *values);
    size_t plain = cell->count - cell->added;
    *ret = (struct summary){.cell = cell->cell, .runs = plain, .added = cell->added};
    count(cell, ret);
    clear_unmeasured_events(cell, ret->events);
    for (size_t m = 0; m < RESULT_COLUMNS; m++) {
        for (size_t i = 0; i < cell->count; i++) {
            values[i] = number_of(&cell->rows[i], NULL, m);
        }
        ret->means[m] = mean_of(values, cell->count, cell->strata);
    }
    summary_lengths(cell, plain, ret->length);
    for (enum measure m = 0; m < MEASURES; m++) {
        ret->measures[m] = estimate_measure(cell, m, values);
    }
    const struct stats_interval *p90 = &ret->length[SUMMARY_P90];
    ret->measures[MEASURE_DURATION] =
        (struct stats_interval){60 * p90->value, 60 * p90->low, 60 * p90->high};
    ret->median_run = pick_run(cell, find_usual_events(cell, ret), false);
    ret->worst_run = pick_run(cell, ANY_EVENTS, true);
}

/* ---- pairs ---- */

struct pair {
    const struct result_row *a, *b;
};

/* Both are in order of weather, as they are of run. */
static size_t pair_up(const struct result_cell *a, const struct result_cell *b, struct pair *ret)
{
    size_t count = 0, k = 0;
    for (size_t i = 0; i < a->count; i++) {
        int64_t weather = a->rows[i].weather;
        while (k < b->count && b->rows[k].weather < weather) {
            k++;
        }
        if (k < b->count && b->rows[k].weather == weather) {
            ret[count++] = (struct pair){&a->rows[i], &b->rows[k]};
        }
    }
    return count;
}

/* Returns the strata of the pairs in `ret`, whose `of` must have space; or NULL for a plain sample.
 * The policies of a point have the same rates of bad updates. */
static const struct stats_strata *strata_of(const struct result_cell *cell,
                                            const struct pair *pairs, size_t count,
                                            struct stats_strata *ret)
{
    if (cell->strata == NULL) {
        return NULL;
    }
    memcpy(ret->weights, cell->strata->weights, sizeof ret->weights);
    for (size_t i = 0; i < count; i++) {
        ret->of[i] = pairs[i].a->stratum;
        ret->sizes[ret->of[i]]++;
    }
    return ret;
}

static struct stats_interval event_of(const struct pair *pairs, size_t count,
                                      const struct stats_strata *strata, int event)
{
    uint32_t only_a[STATS_STRATA_MAX] = {0}, only_b[STATS_STRATA_MAX] = {0};
    for (size_t i = 0; i < count; i++) {
        uint32_t a = summary_events(&pairs[i].a->result), b = summary_events(&pairs[i].b->result);
        uint8_t k = strata != NULL ? strata->of[i] : 0;
        only_a[k] += (a & ~b) >> event & 1;
        only_b[k] += (b & ~a) >> event & 1;
    }
    if (strata == NULL) {
        return stats_paired_proportions(only_a[0], only_b[0], count, SUMMARY_CONFIDENCE);
    }
    /* The two cases exclude each other, so their errors are not independent, and add up. */
    struct stats_interval a = stats_stratified_share(only_a, strata, SUMMARY_CONFIDENCE);
    struct stats_interval b = stats_stratified_share(only_b, strata, SUMMARY_CONFIDENCE);
    return (struct stats_interval){a.value - b.value, a.low - b.high, a.high - b.low};
}

void comparison_make(const struct result_cell *cell, const struct result_cell *other,
                     struct comparison *ret)
{
    CAU_OWNED struct pair *pairs = xcalloc(cell->count, sizeof *pairs);
    CAU_OWNED double *values = xcalloc(cell->count, sizeof *values);
    CAU_OWNED uint8_t *stratum_of = xmalloc(cell->count);
    *ret = (struct comparison){.pairs = pair_up(cell, other, pairs)};
    if (ret->pairs < 2) {
        return;
    }
    struct stats_strata paired = {.of = stratum_of};
    const struct stats_strata *strata = strata_of(cell, pairs, ret->pairs, &paired);
    for (size_t i = 0; i < ret->pairs; i++) {
        values[i] = length_of(pairs[i].a) - length_of(pairs[i].b);
        ret->through += isfinite(values[i]) ? 1 : 0;
    }
    ret->length = mean_of(values, ret->pairs, strata);
    for (int e = 0; e < SUMMARY_EVENTS; e++) {
        ret->events[e] = event_of(pairs, ret->pairs, strata, e);
    }
    clear_unmeasured_events(cell, ret->events);
    clear_unmeasured_events(other, ret->events);
    for (size_t m = 0; m < RESULT_COLUMNS; m++) {
        for (size_t i = 0; i < ret->pairs; i++) {
            values[i] = number_of(pairs[i].a, pairs[i].b, m);
        }
        ret->means[m] = mean_of(values, ret->pairs, strata);
    }
}
