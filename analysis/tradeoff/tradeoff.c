/* See tradeoff.h. */
#include "analysis/tradeoff/tradeoff.h"

#include "analysis/plot.h"
#include "core/cli/talk.h"
#include "core/util/owned.h"
#include "sim/study/stats/explain.h"

#include <math.h>

static const unsigned char tradeoff_gp[] = {
#embed "tradeoff.gp" suffix(, 0)
};

#define TITLE      "What each policy costs (simulated)"
#define CONFIDENCE 0.95
#define PANELS_MAX 3u
#define ROWS_MAX   130u
#define LABEL_MAX  72u
#define FAULTS     CHOICE_CRITERIA

struct chart {
    const struct choice *choice;
    char *const *labels;
    size_t panels[PANELS_MAX], panel_count; /* criteria, or FAULTS + enum choice_fault_harm */
    bool mean_duration; /* the text compares the mean durations, not the percentiles */
};

/* ---- the panels ---- */

static bool rows_differ(const struct choice *choice, size_t criterion)
{
    for (size_t i = 0; i < choice->count; i++) {
        const struct choice_row *row = choice->rows[i];
        if (choice_is_worse(choice, row, row->best, criterion) ||
            choice_is_worse(choice, row->best, row, criterion)) {
            return true;
        }
    }
    return false;
}

static void add_panel(struct chart *chart, size_t criterion)
{
    bool wanted =
        (criterion >= FAULTS || chart->choice->shown[criterion]) && chart->panel_count < PANELS_MAX;
    for (size_t i = 0; i < chart->panel_count; i++) {
        wanted &= chart->panels[i] != criterion;
    }
    if (wanted) {
        chart->panels[chart->panel_count++] = criterion;
    }
}

/* Without advice, the panels follow the order of the answer. Worst cases have no chances. */
static void add_contrasts(struct chart *chart)
{
    const struct choice *choice = chart->choice;
    bool sampled = choice->rows[0]->runs > 0;
    for (size_t c = 0; sampled && c <= MEASURE_SERVICE_LOST; c++) {
        if (rows_differ(choice, c)) {
            add_panel(chart, c);
        }
    }
    for (size_t harm = 0; harm < CHOICE_FAULT_HARMS; harm++) {
        for (size_t i = 1; i < choice->count; i++) {
            if (choice->rows[i]->worst.by_harm[harm] != choice->rows[0]->worst.by_harm[harm]) {
                add_panel(chart, FAULTS + harm);
            }
        }
    }
    for (size_t c = 0; c < MEASURES; c++) {
        if ((sampled || choice_needs_no_sample(c)) && rows_differ(choice, c)) {
            add_panel(chart, c);
        }
    }
    add_panel(chart, MEASURE_DOWNTIME);
    add_panel(chart, MEASURE_DURATION);
}

/* The measures that decided come first. Bad updates come with the wait for good ones. Then follows
 * what else tells the rows apart. */
static void choose_panels(struct chart *chart)
{
    const struct choice *choice = chart->choice;
    struct choice_reason reasons[CHOICE_REASONS_MAX];
    size_t count = choice_find_reasons(choice, reasons);
    if (rows_differ(choice, CHOICE_VIOLATIONS)) {
        add_panel(chart, CHOICE_VIOLATIONS);
    }
    for (size_t i = 0; i < count; i++) {
        add_panel(chart, reasons[i].criterion);
        chart->mean_duration |=
            choice_quotes_means(reasons[i].rival->best, reasons[i].rival, reasons[i].criterion);
    }
    if (choice->objective != NULL) {
        add_panel(chart, MEASURE_HARMED);
        add_panel(chart, MEASURE_DURATION);
    }
    if (choice->shown[MEASURE_HARMED]) {
        add_panel(chart, MEASURE_HARMED);
        add_panel(chart, choice->shown[MEASURE_DAYS] ? MEASURE_DAYS : MEASURE_UNPATCHED);
    }
    if (rows_differ(choice, MEASURE_DURATION)) {
        add_panel(chart, MEASURE_DURATION);
    }
    for (size_t c = 0; c < MEASURES; c++) {
        if (rows_differ(choice, c) && (c != MEASURE_UNPATCHED || !choice->shown[MEASURE_HARMED])) {
            add_panel(chart, c);
        }
    }
    static const enum measure usual[] = {MEASURE_DURATION, MEASURE_UNPATCHED, MEASURE_DOWNTIME};
    for (size_t i = 0; i < ARRAY_SIZE(usual) && chart->panel_count < 2; i++) {
        add_panel(chart, usual[i]);
    }
}

/* ---- the figures ---- */

static double figure_of(const struct chart *chart, const struct choice_row *row, size_t criterion)
{
    return criterion == MEASURE_DURATION && chart->mean_duration ? row->means[criterion]
                                                                 : row->figures[criterion];
}

/* Returns the figure, and around it the uncertainty of its difference from the chosen row. All rows
 * have the same random conditions, so that is what decides, and not the error of each figure. */
static struct stats_interval find_interval(const struct chart *chart, const struct choice_row *row,
                                           size_t criterion)
{
    struct stats_interval ret = {figure_of(chart, row, criterion), NAN, NAN};
    const struct choice_row *sample = row->case_count > 0 ? row->cases[0] : row;
    bool is_percentile = criterion == MEASURE_DURATION && !chart->mean_duration;
    if (row == row->best || sample->runs < 2 || !choice_is_sampled(sample, criterion) ||
        is_percentile) {
        return ret;
    }
    struct stats_interval more = choice_difference(row, row->best, criterion, CONFIDENCE);
    /* The harm of bad updates is compared for each run, but shown for each bad update. */
    double scale = criterion == MEASURE_HARMED ? ret.value / row->means[criterion] : 1;
    ret.low = ret.value - scale * (more.value - more.low);
    ret.high = ret.value + scale * (more.high - more.value);
    return ret;
}

/* Converts a figure to the unit of its axis. */
static double convert(size_t criterion, double value)
{
    const struct measure_info *info =
        &measures[criterion < MEASURES ? criterion : MEASURE_QUORUM_LOST];
    if (!isfinite(value)) {
        return NAN;
    }
    value = fmax(value, 0);
    if (info->unit == MEASURE_SHARE) {
        return 100 * (info->inverted ? 1 - value : value);
    }
    return info->unit == MEASURE_MS ? value / RESULT_MINUTE : value;
}

/* Prints the columns of one panel, and returns the largest number in them. */
static double print_cell(FILE *data, const struct chart *chart, const struct choice_row *row,
                         size_t criterion)
{
    char buf[MEASURE_TEXT_MAX];
    if (criterion >= FAULTS) {
        unsigned count = row->worst.by_harm[criterion - FAULTS];
        fprintf(data, row->worst.known ? " %u NaN NaN \"%u of %u\"" : " NaN NaN NaN \"-\"", count,
                count, row->worst.faults);
        return count;
    }
    const struct stats_interval interval = find_interval(chart, row, criterion);
    double value = convert(criterion, interval.value);
    double a = convert(criterion, interval.low), b = convert(criterion, interval.high);
    const double numbers[] = {value, fmin(a, b), fmax(a, b)};
    for (size_t i = 0; i < ARRAY_SIZE(numbers); i++) {
        bool known = !isnan(value) && (i == 0 || !isnan(a + b));
        fprintf(data, known ? " %.6g" : " NaN", numbers[i]);
    }
    fprintf(data, " \"%s\"", choice_format(chart->choice, criterion, interval.value, buf));
    return isnan(a + b) ? value : fmax(value, numbers[2]);
}

static const char *label_of(const struct chart *chart, size_t row)
{
    return chart->labels != NULL ? chart->labels[row] : chart->choice->rows[row]->name;
}

static void print_rows(FILE *settings, const struct chart *chart, size_t count)
{
    const struct choice *choice = chart->choice;
    size_t widest = 0;
    fprintf(settings, "rows = %zu\npresent = -1\nbest = -1\nset ytics (", count);
    for (size_t i = 0; i < count; i++) {
        CAU_OWNED char *label =
            xasprintf("%s%s", label_of(chart, i), choice->rows[i]->preferred ? " (current)" : "");
        fputs(i > 0 ? ", " : "", settings);
        plot_quote(settings, label, LABEL_MAX);
        fprintf(settings, " %zu", i);
        widest = plot_length(label) > widest ? plot_length(label) : widest;
    }
    fprintf(settings, ")\nlabel_width = %zu\n", widest < LABEL_MAX ? widest : LABEL_MAX);
    for (size_t i = 0; i < choice->count; i++) {
        const struct choice_row *row = choice->rows[i];
        fprintf(settings, row->preferred ? "present = %zu\n" : "", i);
        if (row == row->best) {
            CAU_OWNED char *heading = xasprintf("%s %s",
                                                choice->only_compares ? "Compared with"
                                                : row->preferred      ? "Keep the current policy:"
                                                                      : "Recommended:",
                                                label_of(chart, i));
            fprintf(settings, choice->only_compares ? "" : "best = %zu\n", i);
            fputs("heading = ", settings);
            plot_quote(settings, heading, LABEL_MAX + 30);
            fputc('\n', settings);
        }
    }
}

static const char *duration_title(const struct chart *chart, bool sampled)
{
    if (chart->choice->objective != NULL) {
        return chart->choice->objective;
    }
    if (!sampled) {
        return "without faults";
    }
    return chart->mean_duration ? "mean" : measures[MEASURE_DURATION].title[1];
}

static void write_chart(FILE *settings, FILE *data, void *of)
{
    static const char *const units[] = {[MEASURE_SHARE] = " (%)",
                                        [MEASURE_NODES] = "",
                                        [MEASURE_MS] = " (minutes)",
                                        [MEASURE_IN_DAYS] = ""};
    const struct chart *chart = of;
    size_t count = chart->choice->count < ROWS_MAX ? chart->choice->count : ROWS_MAX;
    double tops[PANELS_MAX] = {0};
    const struct choice_row *first = chart->choice->rows[0];
    bool sampled = first->runs + first->case_count > 0;
    print_rows(settings, chart, count);
    fprintf(settings, "caption = '%s%s'\n",
            sampled && choice_all_abort(chart->choice)
                ? "Most runs are aborted under every policy. "
                : "",
            sampled ? TRADEOFF_CAPTION : "");
    for (size_t i = 0; i < count; i++) {
        fprintf(data, "%zu", i);
        for (size_t p = 0; p < chart->panel_count; p++) {
            tops[p] =
                fmax(tops[p], print_cell(data, chart, chart->choice->rows[i], chart->panels[p]));
        }
        fputc('\n', data);
    }
    fprintf(settings,
            "panels = %zu\narray titles[panels]\narray tops[panels]\narray marks[panels]\n",
            chart->panel_count);
    for (size_t p = 0; p < chart->panel_count; p++) {
        size_t c = chart->panels[p];
        if (c >= FAULTS) {
            fprintf(settings, "titles[%zu] = 'Faults that %s'\ntops[%zu] = %.6e\nmarks[%zu] = -1\n",
                    p + 1, choice_fault_harms[c - FAULTS].phrase, p + 1, fmax(1.5 * tops[p], 2.5),
                    p + 1);
            continue;
        }
        const struct measure_info *info = choice_info(chart->choice, c);
        const char *second =
            c == MEASURE_DURATION ? duration_title(chart, sampled) : info->title[1];
        double mark = convert(c, figure_of(chart, first->best, c));
        fprintf(settings, "titles[%zu] = '%s %s%s'\ntops[%zu] = %.6e\nmarks[%zu] = %.6e\n", p + 1,
                info->title[0], second, units[info->unit], p + 1, tops[p] > 0 ? 1.35 * tops[p] : 1,
                p + 1, isnan(mark) ? -1 : mark);
    }
}

int tradeoff_draw(const struct choice *choice, char *const *labels, const char *gnuplot,
                  const char *dir, char **reterr_why)
{
    struct chart chart = {.choice = choice, .labels = labels};
    (choice->only_compares ? add_contrasts : choose_panels)(&chart);
    const struct plot plot = {
        .name = TRADEOFF_NAME, .title = TITLE, .template = tradeoff_gp, .png = true};
    return plot_write(plot, write_chart, &chart, gnuplot, dir, reterr_why);
}

void tradeoff_output(struct output *out, const struct choice *choice, char *const *labels,
                     const char *dir, const char *command)
{
    CAU_OWNED char *why = NULL;
    int rc = tradeoff_draw(choice, labels, "gnuplot", dir, &why);
    if (rc < 0) {
        output_set_lacks_file(out);
    }
    if (rc != 0) {
        cau_say(command, "%s%s", rc == PLOT_NO_GNUPLOT ? "note: " : "", why);
        return;
    }
    output_figure(out, dir, TRADEOFF_NAME,
                  choice->only_compares
                      ? "The rows side by side (simulated). A square marks the current one."
                      : TITLE ". A square marks the current policy.");
    enum output_target before = output_select(out, OUTPUT_TEXT);
    output_field(out, "Chart", "%s/" TRADEOFF_NAME ".png", dir);
    output_select(out, before);
}
