/* What changes the duration: the cells of each level of a factor, against each other.
 *
 * In a grid each level meets all levels of the other factors, so levels can be compared as they
 * are. In a Latin hypercube or a Sobol sequence a number hardly occurs twice: there the levels are
 * the thirds of a factor's values by rank, and the test of Kruskal and Wallis over the points says
 * whether their difference may be chance. A level's duration is a median, in which cells with too
 * many aborted runs count as the longest of all. */
#include "analysis/campaign/report.h"

#include "core/util/owned.h"
#include "core/util/sort.h"

#include <math.h>

#define THIRDS 3u

/* The analysis of one factor; `factor` is factor_count for the policy. */
struct analysis {
    const struct report *report;
    struct report_effect *effect;
    size_t factor;
    size_t *level_of;     /* by cell */
    double *scratch;      /* a number for each cell */
    const bool *finishes; /* by policy: it has a finite duration somewhere */
};

double report_median(double *values, size_t count)
{
    qsort(values, count, sizeof *values, compare_double);
    return count == 0 ? NAN : (values[(count - 1) / 2] + values[count / 2]) / 2;
}

static const char *value_of(const struct analysis *a, size_t cell)
{
    const struct report_cell *of = &a->report->cells[cell];
    return a->factor < a->report->factor_count ? of->values[a->factor] : of->policy;
}

/* "2h", or "1h to 2h". */
static const char *level_name(const struct analysis *a, size_t low, size_t high, bool range)
{
    CAU_TEXT(text);
    report_append_value(&text, value_of(a, low));
    if (range) {
        cau_text_say(&text, " to ");
        report_append_value(&text, value_of(a, high));
    }
    return run_memory_text(a->report->memory, text.data);
}

/* A level for each value, numbered as they come. */
static void level_by_value(const struct analysis *a)
{
    for (size_t i = 0; i < a->report->cell_count; i++) {
        size_t first = 0;
        while (strcmp(value_of(a, first), value_of(a, i)) != 0) {
            first++;
        }
        if (first == i) {
            a->effect->levels[a->effect->count].name = level_name(a, i, i, false);
        }
        a->level_of[i] = first == i ? a->effect->count++ : a->level_of[first];
    }
}

/* A level for each third of the cells, from the lowest number on; unless there are texts. */
static void level_by_thirds(const struct analysis *a)
{
    size_t cells = a->report->cell_count;
    size_t low[THIRDS] = {cells, cells, cells}, high[THIRDS] = {cells, cells, cells};
    double *numbers = a->scratch;
    for (size_t i = 0; i < cells; i++) {
        numbers[i] = report_value_number(value_of(a, i));
        if (isnan(numbers[i])) {
            return;
        }
    }
    for (size_t i = 0; i < cells; i++) {
        size_t smaller = 0;
        for (size_t k = 0; k < cells; k++) {
            smaller += numbers[k] < numbers[i];
        }
        size_t l = a->level_of[i] = THIRDS * smaller / cells;
        low[l] = low[l] == cells || numbers[i] < numbers[low[l]] ? i : low[l];
        high[l] = high[l] == cells || numbers[i] > numbers[high[l]] ? i : high[l];
    }
    a->effect->count = THIRDS;
    for (size_t l = 0; l < THIRDS; l++) {
        a->effect->levels[l].name = low[l] < cells ? level_name(a, low[l], high[l], true) : "";
    }
}

/* A policy that never finishes shows nothing about a factor. Neither does a grid with gaps, whose
 * levels do not meet the same conditions. */
static bool counts(const struct analysis *a, size_t cell)
{
    if (a->report->has_gaps) {
        return false;
    }
    return a->factor == a->report->factor_count || a->finishes[a->report->cells[cell].policy_index];
}

static double p90_of(const struct report *report, size_t cell)
{
    return report->cells[cell].summary.length[SUMMARY_P90].value;
}

static void fill_levels(const struct analysis *a)
{
    struct report_effect *effect = a->effect;
    const struct report_level *low = effect->levels, *high = effect->levels;
    for (size_t l = 0; l < effect->count; l++) {
        struct report_level *level = &effect->levels[l];
        for (size_t i = 0; i < a->report->cell_count; i++) {
            if (a->level_of[i] == l && counts(a, i)) {
                level->never += isinf(p90_of(a->report, i)) != 0;
                a->scratch[level->cells++] = p90_of(a->report, i);
            }
        }
        level->p90 = report_median(a->scratch, level->cells);
        low = level->p90 < low->p90 || isnan(low->p90) ? level : low;
        high = level->p90 > high->p90 || isnan(high->p90) ? level : high;
    }
    effect->shortest = low;
    effect->longest = high;
    effect->matters = measure_matters(MEASURE_DURATION, (high->p90 - low->p90) * RESULT_MINUTE,
                                      low->p90 * RESULT_MINUTE);
}

/* Over the points, each with the median of its policies. The cells of a point are adjacent. */
static double chance_of(const struct analysis *a)
{
    const struct report *report = a->report;
    size_t *levels = report_alloc(report, report->cell_count, sizeof *levels), count = 0;
    double *points = report_alloc(report, report->cell_count, sizeof *points);
    for (size_t i = 0; i < report->cell_count;) {
        size_t point = report->cells[i].point, here = 0;
        levels[count] = a->level_of[i];
        for (; i < report->cell_count && report->cells[i].point == point; i++) {
            a->scratch[here] = p90_of(report, i);
            here += counts(a, i);
        }
        points[count] = report_median(a->scratch, here);
        count += here > 0;
    }
    return stats_kruskal_wallis(points, levels, count, a->effect->count);
}

void report_find_effects(struct report *report)
{
    size_t count = report->factor_count + 1, cells = report->cell_count;
    struct analysis *all = report_alloc(report, count, sizeof *all);
    bool *finishes = report_alloc(report, report->policy_count, sizeof *finishes);
    double *scratch = report_alloc(report, cells, sizeof *scratch), combinations = 1;
    report->effects = report_alloc(report, count, sizeof *report->effects);
    for (size_t i = 0; i < cells; i++) {
        finishes[report->cells[i].policy_index] |= isfinite(p90_of(report, i)) != 0;
    }
    for (size_t f = 0; f < count; f++) {
        struct report_effect *effect = &report->effects[f];
        size_t *level_of = report_alloc(report, cells, sizeof *level_of);
        effect->name = f < report->factor_count ? report->factors[f] : "policy";
        effect->levels = report_alloc(report, cells, sizeof *effect->levels);
        all[f] = (struct analysis){report, effect, f, level_of, scratch, finishes};
        level_by_value(&all[f]);
        combinations *= (double)effect->count;
    }
    for (size_t f = 0; f < count; f++) {
        bool sampled =
            f < report->factor_count && !report->has_gaps && combinations > (double)cells;
        if (sampled && report->effects[f].count > THIRDS) {
            level_by_thirds(&all[f]);
        }
        fill_levels(&all[f]);
        report->effects[f].chance = sampled ? chance_of(&all[f]) : NAN;
        report->effects[f].uncertain = report->effects[f].chance > 1 - SUMMARY_CONFIDENCE;
    }
}
