/* Chooses a candidate by the rule of `forecast --vary`: criterion by criterion, those that are
 * worse than another one that is left are ruled out. */
#include "analysis/campaign/report.h"

#include "core/util/owned.h"

#include <math.h>

#define CONFIDENCE 0.99 /* two-sided, of one comparison: a table has dozens */

/* ---- figures ---- */

static double value_of(const struct report *report, const struct result *result, size_t criterion)
{
    if (criterion == REPORT_VIOLATIONS) {
        return result->of[RESULT_VIOLATIONS] > 0;
    }
    if (criterion == REPORT_RISK) {
        return summary_events(result) >> report->risk & 1;
    }
    struct result measured = *result;
    measured.of[RESULT_SERVICE_DOWN] =
        result->of[report->roles_only ? RESULT_ROLE_DOWN : RESULT_SERVICE_DOWN];
    return measure_of((enum measure)(criterion - REPORT_MEASURE), &measured);
}

void report_measure(struct report *report, struct report_cell *cell,
                    const struct result_cell *results)
{
    bool windows = false;
    if (cell == report->cells) {
        report->roles_only = results->rows[0].result.of[RESULT_SERVICE_DOWN] == RESULT_NONE;
    }
    for (size_t c = 0; c < REPORT_CRITERIA; c++) {
        double sum = 0, count = 0;
        cell->runs[c] = report_alloc(report, results->count, sizeof *cell->runs[c]);
        for (size_t i = 0; i < results->count; i++) {
            double value = value_of(report, &results->rows[i].result, c);
            cell->runs[c][i] = (float)value;
            sum += isfinite(value) ? value : 0;
            count += isfinite(value) ? 1 : 0;
            windows |= results->rows[i].result.of[RESULT_WINDOWS] > 0;
        }
        cell->row.figures[c] = cell->row.means[c] = count > 0 ? sum / count : NAN;
    }
    cell->row.figures[REPORT_DURATION] = cell->summary.length[SUMMARY_P90].value * RESULT_MINUTE;
    report->criteria[REPORT_MEASURE + MEASURE_OVERRUN].shown |= windows;
}

/* Each condition has the same weight. The duration is the median of the cells', since some may be
 * infinite. */
static void average(struct report_row *row)
{
    CAU_OWNED double *durations = xcalloc(row->count, sizeof *durations);
    for (size_t c = 0; c < REPORT_CRITERIA; c++) {
        double sum = 0, count = 0;
        for (size_t k = 0; k < row->count; k++) {
            const struct report_row *cell = &row->cells[k]->row;
            sum += isnan(cell->means[c]) ? 0 : cell->means[c];
            count += isnan(cell->means[c]) ? 0 : 1;
            durations[k] = cell->figures[REPORT_DURATION];
        }
        row->figures[c] = row->means[c] = count > 0 ? sum / count : NAN;
    }
    row->figures[REPORT_DURATION] = report_median(durations, row->count);
}

/* Is this figure a reason to show its column? */
static bool is_informative(const double *figures, size_t c)
{
    if (c == REPORT_VIOLATIONS || c == REPORT_MEASURE + MEASURE_SERVICE_LOST) {
        return figures[c] > 0;
    }
    return !isnan(figures[c]) && (c != REPORT_MEASURE + MEASURE_TOTAL_DOWNTIME ||
                                  figures[c] != figures[REPORT_MEASURE + MEASURE_DOWNTIME]);
}

static void set_criteria(struct report *report)
{
    const char *phrase = summary_event_phrases[report->risk];
    const struct measure_info own[REPORT_MEASURE] = {
        [REPORT_VIOLATIONS] = {.title = {"Safety", "violation"},
                               .better = "there are fewer safety violations",
                               .meaning = "share of the runs that break a safety rule, such as "
                                          "never to take out a node that quorum depends on"},
        [REPORT_RISK] = {.title = {"Risk", summary_event_words[report->risk]},
                         .better = run_memory_textf(report->memory, "%s less often", phrase),
                         .meaning = run_memory_textf(report->memory,
                                                     "share of the runs in which %s", phrase)},
    };
    for (size_t c = 0; c < REPORT_CRITERIA; c++) {
        struct report_criterion *criterion = &report->criteria[c];
        bool shared = c >= REPORT_MEASURE;
        criterion->like = shared ? (enum measure)(c - REPORT_MEASURE) : MEASURE_QUORUM_LOST;
        criterion->info = shared ? measures[criterion->like] : own[c];
        for (size_t i = 0; i < report->cell_count && criterion->like != MEASURE_OVERRUN; i++) {
            criterion->shown |= is_informative(report->cells[i].row.figures, c);
        }
    }
    report->criteria[REPORT_RISK].shown = report->risk != SUMMARY_QUORUM_LOST;
}

/* ---- the choice ---- */

/* Runs of the same number are a pair. With common random conditions such runs are alike in all
 * cells, so their differences are averaged over the cells and count as one observation. */
bool report_is_worse(const struct report *report, const struct report_row *a,
                     const struct report_row *b, size_t criterion)
{
    if (!report->criteria[criterion].shown) {
        return false;
    }
    if (criterion == REPORT_VIOLATIONS) {
        return a->means[criterion] > 0 && b->means[criterion] == 0;
    }
    size_t cells = a->count < b->count ? a->count : b->count;
    uint64_t runs = a->cells[0]->summary.runs;
    for (size_t k = 0; k < cells; k++) {
        runs = a->cells[k]->summary.runs < runs ? a->cells[k]->summary.runs : runs;
        runs = b->cells[k]->summary.runs < runs ? b->cells[k]->summary.runs : runs;
    }
    CAU_OWNED double *differences = xcalloc(runs, sizeof *differences);
    for (size_t k = 0; k < cells; k++) {
        for (size_t i = 0; i < runs; i++) {
            double more = a->cells[k]->runs[criterion][i] - b->cells[k]->runs[criterion][i];
            differences[i] += isfinite(more) ? more / (double)cells : 0;
        }
    }
    struct stats_interval more = {differences[0], differences[0], differences[0]};
    if (runs > 1) { /* one run for each cell is a sweep, whose cases are all there is */
        more = stats_mean(differences, runs, CONFIDENCE);
    }
    return more.low > 0 &&
           measure_matters(report->criteria[criterion].like, more.value, b->means[criterion]);
}

static bool beats(const struct report *report, const struct report_row *a,
                  const struct report_row *b, size_t c)
{
    bool is_harm = c >= REPORT_RISK && c < REPORT_MEASURE + MEASURE_UNPATCHED;
    return a->means[c] < b->means[c] &&
           !(is_harm &&
             measure_owed_to_aborts(report->criteria[c].like, a->means[c], a->means[REPORT_ABORTED],
                                    b->means[c], b->means[REPORT_ABORTED])) &&
           report_is_worse(report, b, a, c);
}

static void choose(const struct report *report, struct report_row **rows, size_t count)
{
    const struct report_row *choice = NULL;
    for (size_t c = 0; c < REPORT_CRITERIA; c++) {
        for (size_t i = 0; i < count; i++) {
            for (size_t k = 0; k < count && rows[i]->beaten_in == REPORT_CRITERIA; k++) {
                if (rows[k]->beaten_in >= c && beats(report, rows[k], rows[i], c)) {
                    rows[i]->beaten_in = c;
                }
            }
        }
    }
    for (size_t i = count; i > 0; i--) { /* among equals, the first */
        choice = rows[i - 1]->beaten_in == REPORT_CRITERIA ? rows[i - 1] : choice;
    }
    for (size_t i = 0; i < count; i++) {
        rows[i]->best = choice;
    }
}

static bool same_candidate(const struct report *report, const struct report_cell *a,
                           const struct report_cell *b)
{
    bool same = a->policy_index == b->policy_index;
    for (size_t f = 0; same && f < report->factor_count; f++) {
        same = !report->is_option[f] || strcmp(a->values[f], b->values[f]) == 0;
    }
    return same;
}

static void add_to_candidate(struct report *report, struct report_cell *cell)
{
    struct report_row *row = report->candidates;
    while (row->count > 0 && !same_candidate(report, row->cells[0], cell)) {
        row++;
    }
    if (row->count == 0) {
        row->name = report_label(report, cell, REPORT_POLICY | REPORT_OPTIONS);
        row->beaten_in = REPORT_CRITERIA;
        report->candidate_count++;
    }
    *RUN_APPEND(report->memory, row->cells, row->count) = cell;
    cell->candidate = (size_t)(row - report->candidates);
}

void report_choose(struct report *report)
{
    size_t count = report->cell_count;
    struct report_cell **cells = report_alloc(report, count, sizeof(struct report_cell *));
    struct report_row **rows = report_alloc(report, count, sizeof(struct report_row *));
    report->candidates = report_alloc(report, count, sizeof *report->candidates);
    set_criteria(report);
    for (size_t i = 0; i < count; i++) {
        struct report_row *row = &report->cells[i].row;
        cells[i] = &report->cells[i];
        row->name =
            report_label(report, cells[i], REPORT_POLICY | REPORT_OPTIONS | REPORT_CONDITIONS);
        row->cells = &cells[i];
        row->count = 1;
        row->beaten_in = REPORT_CRITERIA;
        add_to_candidate(report, cells[i]);
    }
    for (size_t i = 0; i < report->candidate_count; i++) {
        rows[i] = &report->candidates[i];
        average(rows[i]);
    }
    choose(report, rows, report->candidate_count);
    for (size_t condition = 0; count > 0; condition++) {
        count = 0;
        for (size_t i = 0; i < report->candidate_count; i++) {
            if (condition < report->candidates[i].count) {
                rows[count++] = &report->candidates[i].cells[condition]->row;
            }
        }
        choose(report, rows, count);
    }
}
