/* Groups the cells of a campaign into candidates, as the rows of a choice (see choice.h). */
#include "analysis/campaign/report.h"

#include "core/util/owned.h"

#include <math.h>

static double value_of(const struct report *report, const struct result *result, size_t criterion)
{
    if (criterion == CHOICE_VIOLATIONS) {
        return result->of[RESULT_VIOLATIONS] > 0;
    }
    if (criterion == CHOICE_RISK) {
        return summary_events(result) >> report->risk & 1;
    }
    struct result measured = *result;
    measured.of[RESULT_SERVICE_DOWN] =
        result->of[report->roles_only ? RESULT_ROLE_DOWN : RESULT_SERVICE_DOWN];
    return measure_of((enum measure)criterion, &measured);
}

static struct stops find_stops(const struct result_cell *results)
{
    const struct stats_strata plain = {.weights = {1}, .sizes = {(uint32_t)results->count}};
    struct stop_counts counts = {0};
    for (size_t i = 0; i < results->count; i++) {
        stop_counts_add(&counts, &results->rows[i].result,
                        results->strata != NULL ? results->strata->of[i] : 0);
    }
    return stops_find(&counts, results->strata != NULL ? results->strata : &plain);
}

void report_measure(struct report *report, struct report_cell *cell,
                    const struct result_cell *results)
{
    bool windows = report->choice.shown[MEASURE_OVERRUN];
    if (cell == report->cells) {
        report->roles_only = results->rows[0].result.of[RESULT_SERVICE_DOWN] == RESULT_NONE;
    }
    report->without_aftermath |=
        results->rows[0].result.of[RESULT_FIRST_WITH_AFTERMATH] == RESULT_NONE;
    report->without_writes |= isnan(cell->summary.events[SUMMARY_WRITES_LOST].value);
    struct choice_row *row = &cell->row;
    row->runs = results->count;
    row->strata = results->strata;
    for (size_t c = 0; c < CHOICE_CRITERIA; c++) {
        row->values[c] = report_alloc(report, row->runs, sizeof *row->values[c]);
        cell->first_runs[c] = RESULT_NONE;
        for (size_t i = row->runs; i-- > 0;) {
            row->values[c][i] = (float)value_of(report, &results->rows[i].result, c);
            cell->first_runs[c] =
                row->values[c][i] > 0 ? results->rows[i].run : cell->first_runs[c];
            windows |= results->rows[i].result.of[RESULT_WINDOWS] > 0;
        }
    }
    choice_average(row);
    row->stops = find_stops(results);
    row->figures[MEASURE_DURATION] = cell->summary.length[SUMMARY_P90].value * RESULT_MINUTE;
    choice_show_columns(&report->choice, row);
    report->choice.shown[MEASURE_OVERRUN] = windows;
    if (!windows) {
        cell->summary.measures[MEASURE_OVERRUN] = (struct stats_interval){NAN, NAN, NAN};
    }
}

/* Each condition has the same weight. The duration is the median of the cells', since some may be
 * infinite. */
static void average(struct choice_row *row)
{
    CAU_OWNED double *durations = xcalloc(row->case_count, sizeof *durations);
    for (size_t c = 0; c < CHOICE_CRITERIA; c++) {
        double sum = 0, count = 0;
        for (size_t k = 0; k < row->case_count; k++) {
            const struct choice_row *cell = row->cases[k];
            sum += isnan(cell->means[c]) ? 0 : cell->means[c];
            count += isnan(cell->means[c]) ? 0 : 1;
            durations[k] = cell->figures[MEASURE_DURATION];
        }
        row->figures[c] = row->means[c] = count > 0 ? sum / count : NAN;
    }
    double harmed = 0, count = 0;
    for (size_t k = 0; k < row->case_count; k++) {
        double figure = row->cases[k]->figures[MEASURE_HARMED];
        harmed += isnan(figure) ? 0 : figure;
        count += isnan(figure) ? 0 : 1;
    }
    row->figures[MEASURE_HARMED] = count > 0 ? harmed / count : NAN;
    row->figures[MEASURE_DURATION] = report_median(durations, row->case_count);
    double shares[CAU_WHYS] = {0};
    for (size_t k = 0; k < row->case_count; k++) {
        const struct stops *stops = &row->cases[k]->stops;
        for (size_t i = 0; i < stops->count; i++) {
            shares[stops->list[i].why] += stops->list[i].share / (double)row->case_count;
        }
    }
    row->stops = stops_rank(shares);
}

static void add_worst_runs(struct choice_worst *worst, const struct choice_row *cell, size_t plain)
{
    worst->known = true;
    for (size_t i = 0; i < plain; i++) {
        if (cell->values[MEASURE_SERVICE_LOST][i] == 0) {
            worst->downtime = fmax(worst->downtime, cell->values[MEASURE_DOWNTIME][i]);
        }
    }
}

static void describe_risk(struct report *report)
{
    const char *phrase = summary_event_phrases[report->risk];
    report->choice.shown[CHOICE_RISK] = report->risk != SUMMARY_QUORUM_LOST;
    report->choice.risk = (struct measure_info){
        .title = {"Risk", summary_event_words[report->risk]},
        .better = run_memory_textf(report->memory, "%s less often", phrase),
        .meaning = run_memory_textf(report->memory, "share of the runs in which %s", phrase)};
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

/* The options are the policy, and then the factors. A condition has no setting that could differ.
 */
static const char **list_settings(const struct report *report, const char *policy,
                                  const char *const *values)
{
    const char **settings = report_alloc(report, report->factor_count + 1, sizeof *settings);
    settings[0] = policy;
    for (size_t f = 0; f < report->factor_count; f++) {
        CAU_TEXT(value);
        report_append_value(&value, report->is_option[f] ? values[f] : "");
        settings[f + 1] = run_memory_text(report->memory, value.data);
    }
    return settings;
}

static void add_to_candidate(struct report *report, struct report_cell *cell)
{
    struct choice_row *row = report->candidates;
    while (row->case_count > 0 && !same_candidate(report, report_cell_of(row, 0), cell)) {
        row++;
    }
    if (row->case_count == 0) {
        row->name = report_label(report, cell, REPORT_POLICY | REPORT_OPTIONS);
        row->settings = list_settings(report, cell->policy, cell->values);
        report->candidate_count++;
    }
    cell->row.settings = row->settings;
    for (size_t i = 0; i < report->current_count; i++) {
        cell->row.preferred |= report->current_cells[i] == cell->summary.cell;
    }
    row->preferred = cell->row.preferred && (row->preferred || row->case_count == 0);
    *RUN_APPEND(report->memory, row->cases, row->case_count) = &cell->row;
    add_worst_runs(&row->worst, &cell->row, cell->summary.runs);
    cell->candidate = (size_t)(row - report->candidates);
}

static bool same_conditions(const struct report *report, const struct report_cell *a,
                            const struct report_cell *b)
{
    bool same = true;
    for (size_t f = 0; same && f < report->factor_count; f++) {
        same = report->is_option[f] || streq(a->values[f], b->values[f]);
    }
    return same;
}

/* Without options among the factors, each point is a case, even if two have the same values. */
static void add_to_case(struct report *report, struct report_cell *cell)
{
    bool has_options = false;
    for (size_t f = 0; f < report->factor_count; f++) {
        has_options |= report->is_option[f];
    }
    struct report_case *to = &report->cases[has_options ? 0 : cell->point];
    while (to->count > 0 && !same_conditions(report, report_cell_of(to->rows[0], 0), cell)) {
        to++;
    }
    report->case_count += to->count == 0;
    *RUN_APPEND(report->memory, to->rows, to->count) = &cell->row;
}

struct row_check {
    const struct report *report;
    struct choice_row **rows; /* cells or candidates */
};

/* Runs of an earlier version are not checked, since their options may have meant something else. At
 * other rates there is no version either, so only the answers at the original ones apply. */
static bool check_row(void *ctx, size_t index)
{
    const struct row_check *of = ctx;
    const struct report *report = of->report;
    struct choice_row *row = of->rows[index];
    row->loss = NULL;
    for (size_t k = 0; k < row->case_count && row->loss == NULL; k++) {
        const struct report_cell *cell = report_cell_of(row, k);
        struct report_check *check = &report->checks[cell - report->cells];
        if (!check->asked && report->version != NULL) {
            *check = report_check_cell(report, &cell->summary);
        }
        if (!check->possible) {
            return false;
        }
        row->loss = check->loss;
    }
    return true;
}

static void make_choice(const struct report *report, const struct choice *choice)
{
    if (choice->count > 1) {
        choice_make_checked(choice, check_row, &(struct row_check){report, choice->rows});
    } else {
        choice_make(choice);
    }
}

static void choose_in_case(const struct report *report, struct report_case *of)
{
    struct choice choice = report->choice;
    struct choice_reason reasons[CHOICE_REASONS_MAX];
    choice.rows = of->rows;
    choice.count = of->count;
    make_choice(report, &choice);
    if (choice_remaining(&choice) < choice.count) {
        bool found = choice_find_reasons(&choice, reasons) > 0; /* it omits safety violations */
        size_t criterion = found ? reasons[0].criterion : CHOICE_VIOLATIONS;
        bool dropped = false;
        for (size_t i = 0; i < of->count; i++) {
            dropped |= of->rows[i]->dropped;
        }
        of->reason = dropped ? "`caucus policy check` rejects what is better"
                             : choice_info(&report->choice, criterion)->better;
    }
}

static bool is_best_in_all_cases(const struct report *report, const struct choice_row *candidate)
{
    bool best = candidate->case_count == report->case_count;
    for (size_t k = 0; best && k < candidate->case_count; k++) {
        best = choice_remains(candidate->cases[k]);
    }
    return best;
}

static bool is_rejected(const struct choice_row *candidate)
{
    bool rejected = false;
    for (size_t k = 0; k < candidate->case_count; k++) {
        rejected |= candidate->cases[k]->loss != NULL;
    }
    return rejected;
}

/* Returns a candidate that is among the best in every case, or NULL. The current policy comes
 * first, and then the one that is chosen in most cases. */
static const struct choice_row *find_best_in_all_cases(const struct report *report)
{
    const struct choice_row *found = NULL;
    size_t most = 0;
    for (size_t i = 0; i < report->candidate_count; i++) {
        const struct choice_row *row = &report->candidates[i];
        if (!is_best_in_all_cases(report, row) || is_rejected(row)) {
            continue;
        }
        if (row->preferred) {
            return row;
        }
        size_t wins = 0;
        for (size_t k = 0; k < row->case_count; k++) {
            wins += row->cases[k]->best == row->cases[k];
        }
        if (found == NULL || wins > most) {
            found = row;
            most = wins;
        }
    }
    return found;
}

void report_choose(struct report *report)
{
    size_t count = report->cell_count;
    struct choice *choice = &report->choice;
    choice->rows = report_alloc(report, count, sizeof(struct choice_row *));
    report->candidates = report_alloc(report, count, sizeof *report->candidates);
    report->cases = report_alloc(report, count, sizeof *report->cases);
    if (report->checks == NULL) {
        report->checks = report_alloc(report, count, sizeof *report->checks);
    }
    describe_risk(report);
    const char **options = report_alloc(report, report->factor_count + 1, sizeof *options);
    for (size_t k = 0; k <= report->factor_count; k++) {
        options[k] = k == 0 ? "policy" : report->factors[k - 1];
    }
    choice->options = options;
    choice->option_count = report->factor_count + 1;
    for (struct report_cell *cell = report->cells; cell < report->cells + count; cell++) {
        cell->row.name =
            report_label(report, cell, REPORT_POLICY | REPORT_OPTIONS | REPORT_CONDITIONS);
        *RUN_APPEND(report->memory, cell->row.cases, cell->row.case_count) = &cell->row;
        add_to_candidate(report, cell);
        add_to_case(report, cell);
    }
    for (size_t i = 0; i < report->case_count; i++) {
        choose_in_case(report, &report->cases[i]);
    }
    for (size_t i = 0; i < report->candidate_count; i++) {
        average(&report->candidates[i]);
        choice->rows[choice->count++] = &report->candidates[i];
    }
    make_choice(report, choice);
    report->comparable = count == report->candidate_count * report->case_count;
    report->has_gaps |= !report->comparable;
    report->by_case =
        !report->comparable || !is_best_in_all_cases(report, report->candidates->best);
    report->chosen = report->by_case ? find_best_in_all_cases(report) : report->candidates->best;
}

/* Returns whether `a` would rule out `b`. Runs are no pairs if their cases have different rates of
 * bad updates; then the figures must be three standard errors apart. */
static bool case_beats(const struct choice *choice, const struct choice_row *a,
                       const struct choice_row *b, size_t c)
{
    struct choice_row exact_a = *a, exact_b = *b;
    exact_a.runs = exact_b.runs = 0;
    exact_a.cases = exact_b.cases = NULL;
    bool same_runs = (a->strata == NULL) == (b->strata == NULL);
    for (size_t k = 0; same_runs && a->strata != NULL && k < STATS_STRATA_MAX; k++) {
        same_runs = fabs(a->strata->weights[k] - b->strata->weights[k]) <= 1e-9;
    }
    return same_runs ? choice_beats(choice, a, b, c, false)
                     : choice_beats(choice, &exact_a, &exact_b, c, false) &&
                           b->figures[c] - a->figures[c] > 3 * hypot(a->errors[c], b->errors[c]);
}

size_t report_find_difference(const struct report *report, const struct choice_row **ret_better,
                              const struct choice_row **ret_worse)
{
    const struct choice_row *of = report->chosen != NULL ? report->chosen : report->candidates;
    for (size_t rank = 0; rank < CHOICE_CRITERIA; rank++) {
        size_t c = choice_criterion_at(rank);
        const struct choice_row *best = NULL, *worst = of->cases[0];
        for (size_t k = 0; k < of->case_count; k++) {
            worst = of->cases[k]->means[c] > worst->means[c] || isnan(worst->means[c])
                        ? of->cases[k]
                        : worst;
        }
        for (size_t k = 0; k < of->case_count; k++) {
            const struct choice_row *row = of->cases[k];
            if ((best == NULL || row->means[c] < best->means[c]) &&
                case_beats(&report->choice, row, worst, c)) {
                best = row;
            }
        }
        if (best != NULL) {
            *ret_better = best;
            *ret_worse = worst;
            return c;
        }
    }
    return CHOICE_CRITERIA;
}

bool report_choose_again(struct report *scaled, const struct report *report,
                         struct choice_strength *ret)
{
    if (scaled->cell_count != report->cell_count) {
        return false;
    }
    scaled->is_option = report->is_option;
    scaled->checks = report->checks;
    scaled->current_cells = report->current_cells;
    scaled->current_count = report->current_count;
    report_choose(scaled);
    if (scaled->candidate_count != report->candidate_count) {
        return false;
    }
    *ret = choice_strength_of(&scaled->choice,
                              (size_t)(report->candidates->best - report->candidates));
    return true;
}
