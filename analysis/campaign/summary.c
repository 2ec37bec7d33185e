#include "analysis/campaign/summary.h"

#include "core/util/owned.h"
#include "sim/study/stats/measures.h"

#include <math.h>

const char *const summary_event_words[SUMMARY_EVENTS] = {CAMPAIGN_EVENT_WORDS, "not_through"};

const char *const summary_event_phrases[SUMMARY_EVENTS] = {
    [CAMPAIGN_FAILED] = "the run fails",
    [CAMPAIGN_PARTIALLY_FAILED] = "the run partially fails",
    [CAMPAIGN_CANCELED] = "the run is canceled",
    [CAMPAIGN_REFUSED] = "the run is refused",
    [CAMPAIGN_NODE_FAILED] = "a node fails",
    [CAMPAIGN_QUORUM_LOST] = "quorum is lost",
    [CAMPAIGN_LEFT_SUSPENDED] = "a node is left out of service",
    [CAMPAIGN_NOT_ENDED] = "the run never ends",
    [SUMMARY_NOT_THROUGH] = "the run is aborted",
};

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

/* The run that took so long, the first of them. */
static uint64_t run_that_took(const struct result_cell *cell, double minutes)
{
    for (size_t i = 0; i < cell->count; i++) {
        if (took(&cell->rows[i]) == minutes) {
            return (uint64_t)cell->rows[i].run;
        }
    }
    return (uint64_t)cell->rows[0].run;
}

static void count(const struct result_cell *cell, struct summary *ret)
{
    for (size_t i = 0; i < cell->count; i++) {
        const struct result_row *row = &cell->rows[i];
        uint32_t events = summary_events(&row->result);
        ret->outcomes[row->result.of[RESULT_OUTCOME]]++;
        if (row->result.of[RESULT_VIOLATIONS] > 0 && ret->broken++ == 0) {
            ret->broken_run = (uint64_t)row->run;
        }
        for (int e = 0; e < SUMMARY_EVENTS; e++) {
            ret->hits[e] += events >> e & 1;
        }
    }
    for (int e = 0; e < SUMMARY_EVENTS; e++) {
        ret->events[e] = stats_wilson(ret->hits[e], cell->count, SUMMARY_CONFIDENCE);
    }
}

/* Of the values that were measured; it overwrites the others. One value gives no interval. */
static struct stats_interval mean_of(double *values, size_t all)
{
    size_t count = 0;
    for (size_t i = 0; i < all; i++) {
        values[count] = values[i];
        count += isnan(values[i]) ? 0 : 1;
    }
    return count >= 2 ? stats_mean(values, count, SUMMARY_CONFIDENCE)
                      : (struct stats_interval){count == 1 ? values[0] : NAN, -INFINITY, INFINITY};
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
    *ret = (struct summary){.cell = cell->cell, .runs = cell->count};
    count(cell, ret);
    for (size_t m = 0; m < RESULT_COLUMNS; m++) {
        for (size_t i = 0; i < cell->count; i++) {
            values[i] = number_of(&cell->rows[i], NULL, m);
        }
        ret->means[m] = mean_of(values, cell->count);
    }
    summary_lengths(cell, cell->count, ret->length);
    for (size_t i = 0; i < cell->count; i++) {
        values[i] = took(&cell->rows[i]);
    }
    double middle = stats_quantile(values, cell->count, 0.5, SUMMARY_CONFIDENCE).value;
    ret->median_run = run_that_took(cell, middle);
    ret->worst_run = run_that_took(cell, values[cell->count - 1]); /* they are in order now */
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

static struct stats_interval event_of(const struct pair *pairs, size_t count, int event)
{
    uint64_t only_a = 0, only_b = 0;
    for (size_t i = 0; i < count; i++) {
        uint32_t a = summary_events(&pairs[i].a->result), b = summary_events(&pairs[i].b->result);
        only_a += (a & ~b) >> event & 1;
        only_b += (b & ~a) >> event & 1;
    }
    return stats_paired_proportions(only_a, only_b, count, SUMMARY_CONFIDENCE);
}

void comparison_make(const struct result_cell *cell, const struct result_cell *other,
                     struct comparison *ret)
{
    CAU_OWNED struct pair *pairs = xcalloc(cell->count, sizeof *pairs);
    CAU_OWNED double *values = xcalloc(cell->count, sizeof *values);
    *ret = (struct comparison){.pairs = pair_up(cell, other, pairs)};
    if (ret->pairs < 2) {
        return;
    }
    for (size_t i = 0; i < ret->pairs; i++) {
        values[ret->through] = length_of(pairs[i].a) - length_of(pairs[i].b);
        ret->through += isfinite(values[ret->through]) ? 1 : 0;
    }
    ret->length = mean_of(values, ret->through);
    for (int e = 0; e < SUMMARY_EVENTS; e++) {
        ret->events[e] = event_of(pairs, ret->pairs, e);
    }
    for (size_t m = 0; m < RESULT_COLUMNS; m++) {
        for (size_t i = 0; i < ret->pairs; i++) {
            values[i] = number_of(pairs[i].a, pairs[i].b, m);
        }
        ret->means[m] = mean_of(values, ret->pairs);
    }
}
