/* The pictures of a campaign. Each has its data in figures/NAME.csv, a template NAME.gp, and
 * settings that say how much there is to draw. One that would show nothing is not drawn. */
#include "analysis/campaign/report.h"

#include "analysis/campaign/sweep.h"
#include "analysis/plot.h"
#include "analysis/tradeoff/tradeoff.h"
#include "core/util/csv.h"
#include "core/util/owned.h"

#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <sys/stat.h>
#include <unistd.h>

static const unsigned char convergence_gp[] = {
#embed "convergence.gp" suffix(, 0)
};

static const unsigned char heat_gp[] = {
#embed "heat.gp" suffix(, 0)
};

static const unsigned char length_gp[] = {
#embed "length.gp" suffix(, 0)
};

static const unsigned char outcomes_gp[] = {
#embed "outcomes.gp" suffix(, 0)
};

static const unsigned char risk_gp[] = {
#embed "risk.gp" suffix(, 0)
};

static const unsigned char sensitivity_gp[] = {
#embed "sensitivity.gp" suffix(, 0)
};

#define ROWS_MAX     60u   /* of one picture */
#define UNFOLDED_MAX 20u   /* cells; a sweep's page folds away longer lists of them */
#define LABEL_MAX    70u   /* characters */
#define NONE         "NaN" /* for gnuplot: nothing here */

static void print_text(FILE *to, const char *text)
{
    fputc(',', to);
    cau_csv_print(to, text);
}

/* The label of a row or column. gnuplot takes it for a format. Widens `*width`, in characters. */
static void print_tic(FILE *to, const char *axis, const char *label, size_t at, size_t *width)
{
    CAU_TEXT(format);
    size_t length = plot_length(label) < LABEL_MAX ? plot_length(label) : LABEL_MAX;
    for (const char *c = label; *c != '\0'; c++) {
        cau_text_printf(&format, *c == '%' ? "%%%c" : "%c", *c);
    }
    fprintf(to, "set %s %s(", axis, at > 0 ? "add " : "");
    plot_quote(to, format.data, LABEL_MAX);
    fprintf(to, " %zu)\n", at);
    *width = length > *width ? length : *width;
}

/* `rows` of `of_rows` are drawn. */
static void print_rows(FILE *to, size_t count, size_t label_width)
{
    fprintf(to, "rows = %zu\nof_rows = %zu\nlabel_width = %zu\n",
            count < ROWS_MAX ? count : ROWS_MAX, count, label_width);
}

/* An element of the array `names`, which begins at 1. */
static void print_name(FILE *to, size_t index, const char *name)
{
    fprintf(to, "names[%zu] = ", index + 1);
    plot_quote(to, name, LABEL_MAX);
    fputc('\n', to);
}

static double minutes_of(const struct choice_row *row)
{
    return row->figures[MEASURE_DURATION] / RESULT_MINUTE;
}

/* ---- length and outcomes: a row for each cell ---- */

static void cells_data(FILE *to, const struct report *report)
{
    fputs("row,policy,runs,p50_min,p50_low,p50_high,p90_min,p90_low,p90_high,risk,risk_low,"
          "risk_high,Succeeded,PartiallyFailed,Failed,Canceled,Refused,NotEnded\n",
          to);
    for (size_t i = 0; i < report->cell_count; i++) {
        const struct summary *s = &report->cells[i].summary;
        fprintf(to, "%zu,%zu,%" PRIu64, i, report->cells[i].policy_index, s->runs);
        report_print_interval(to, &s->length[SUMMARY_P50], NONE);
        report_print_interval(to, &s->length[SUMMARY_P90], NONE);
        report_print_interval(to, &s->events[report->risk], NONE);
        for (int o = 0; o < RESULT_OUTCOMES; o++) {
            report_print_number(to, s->shares[o], NONE);
        }
        fputc('\n', to);
    }
}

static void cells_settings(FILE *to, const struct report *report)
{
    size_t width = 0;
    for (size_t i = 0; i < report->cell_count && i < ROWS_MAX; i++) {
        print_tic(to, "ytics", report->cells[i].row.name, i, &width);
    }
    print_rows(to, report->cell_count, width);
}

static bool has_lengths(const struct report *report)
{
    bool any = false;
    for (size_t i = 0; i < report->cell_count && i < ROWS_MAX; i++) {
        any |= isfinite(report->cells[i].summary.length[SUMMARY_P50].value) != 0;
    }
    return any;
}

static bool has_failures(const struct report *report)
{
    bool any = false;
    for (size_t i = 0; i < report->cell_count && i < ROWS_MAX; i++) {
        for (int o = RESULT_SUCCEEDED + 1; o < RESULT_OUTCOMES; o++) {
            any |= report->cells[i].summary.shares[o] > 0;
        }
    }
    return any;
}

/* ---- risk ---- */

/* The picture shows two criteria. A candidate that another one has ruled out is not among the best
 * trade-offs, however good it looks in these two. */
static bool is_contender(const struct report *report, const struct choice_row *row)
{
    size_t risk = report->choice.shown[CHOICE_RISK] ? CHOICE_RISK : MEASURE_QUORUM_LOST;
    bool good = row->figures[CHOICE_VIOLATIONS] == 0;
    for (size_t c = 0; good && !report->by_case && c < CHOICE_CRITERIA; c++) {
        good = c == risk || c == MEASURE_DURATION ||
               !choice_is_worse(&report->choice, row, row->best, c);
    }
    return good;
}

static void print_mark(FILE *to, const char *kind, size_t candidate, const struct choice_row *row,
                       const struct report *report)
{
    const struct stats_interval *risk = &report_cell_of(row, 0)->summary.events[report->risk];
    fprintf(to, "%s,%zu", kind, candidate);
    report_print_number(to, minutes_of(row), NONE);
    report_print_number(to, row->figures[CHOICE_RISK], NONE);
    bool options = report->candidate_count > report->policy_count;
    print_text(to, options ? report->candidates[candidate].name : report_cell_of(row, 0)->policy);
    report_print_number(to, row->case_count == 1 ? risk->low : NAN, NONE);
    report_print_number(to, row->case_count == 1 ? risk->high : NAN, NONE);
    fputc('\n', to);
}

/* The candidates, the cells, and the best trade-offs from the fastest to the safest. */
static void risk_data(FILE *to, const struct report *report)
{
    const struct choice_row *rows = report->candidates;
    fputs("kind,index,p90_min,risk,policy,risk_low,risk_high\n", to);
    for (size_t i = 0; report->comparable && i < report->candidate_count; i++) {
        print_mark(to, "policy", i, &rows[i], report);
    }
    for (size_t i = 0; i < report->cell_count; i++) {
        print_mark(to, "cell", report->cells[i].candidate, &report->cells[i].row, report);
    }
    for (double limit = INFINITY; report->comparable;) {
        const struct choice_row *next = NULL;
        for (const struct choice_row *row = rows; row < rows + report->candidate_count; row++) {
            double risk = row->figures[CHOICE_RISK];
            bool better =
                next == NULL || minutes_of(row) < minutes_of(next) ||
                (minutes_of(row) == minutes_of(next) && risk < next->figures[CHOICE_RISK]);
            next = risk < limit && better && is_contender(report, row) ? row : next;
        }
        if (next == NULL) {
            return;
        }
        limit = next->figures[CHOICE_RISK];
        print_mark(to, "front", (size_t)(next - rows), next, report);
    }
}

static void risk_settings(FILE *to, const struct report *report)
{
    size_t count = report->candidate_count, width = 0;
    fprintf(to, "risk_name = '%s'\ncases = %zu\narray names[%zu]\narray filled[%zu]\n",
            summary_event_phrases[report->risk], report->candidates->case_count, count, count);
    for (size_t i = 0; i < count; i++) {
        const struct choice_row *row = &report->candidates[i];
        bool contender = count == 1 || is_contender(report, row);
        const char *remark = count == 1                            ? ""
                             : row->figures[CHOICE_VIOLATIONS] > 0 ? " (safety violations)"
                             : row == report->chosen               ? " (the choice)"
                             : contender                           ? ""
                                                                   : " (worse in other ways)";
        CAU_OWNED char *name = xasprintf("%s%s", row->name, remark);
        print_name(to, i, name);
        fprintf(to, "filled[%zu] = %d\n", i + 1, contender);
        width = plot_length(name) > width ? plot_length(name) : width;
    }
    print_rows(to, count, width < LABEL_MAX ? width : LABEL_MAX);
}

static bool has_risks(const struct report *report)
{
    bool risk = false, duration = false;
    for (size_t i = 0; i < report->cell_count; i++) {
        risk |= report->cells[i].summary.hits[report->risk] > 0;
        duration |= isfinite(minutes_of(&report->cells[i].row)) != 0;
    }
    return risk && duration && report->cell_count > 1 && report->comparable;
}

/* ---- heat: a row for each point, a column for each policy ---- */

static void heat_data(FILE *to, const struct report *report)
{
    fputs("point,policy,p90_min\n", to);
    for (size_t i = 0; i < report->cell_count; i++) {
        fprintf(to, "%zu,%zu", report->cells[i].point, report->cells[i].policy_index);
        report_print_number(to, minutes_of(&report->cells[i].row), NONE);
        fputc('\n', to);
    }
}

static void heat_settings(FILE *to, const struct report *report)
{
    size_t width = 0, column_width = 0, columns = 0;
    for (size_t i = 0; i < report->cell_count; i++) {
        const struct report_cell *cell = &report->cells[i];
        if (cell->policy_index == columns) {
            print_tic(to, "xtics", cell->policy, columns++, &column_width);
        }
        if ((i == 0 || cell->point != cell[-1].point) && cell->point < ROWS_MAX) {
            print_tic(to, "ytics", report_label(report, cell, REPORT_OPTIONS | REPORT_CONDITIONS),
                      cell->point, &width);
        }
    }
    print_rows(to, report->cells[report->cell_count - 1].point + 1, width);
    fprintf(to, "policies = %zu\ncolumn_width = %zu\n", report->policy_count, column_width);
}

static bool has_heat(const struct report *report)
{
    double low = INFINITY, high = 0;
    for (size_t i = 0; i < report->cell_count && report->cells[i].point < ROWS_MAX; i++) {
        double duration = report->cells[i].row.figures[MEASURE_DURATION];
        low = fmin(low, duration);
        high = isinf(duration) ? high : fmax(high, duration);
    }
    return report->policy_count > 1 && report->cell_count > report->policy_count &&
           measure_matters(MEASURE_DURATION, high - low, low);
}

/* ---- sensitivity: a row for each factor, a dot for each level ---- */

static void sensitivity_data(FILE *to, const struct report *report)
{
    fputs("row,cells,never,p90_min,chance,factor,level\n", to);
    for (size_t f = 0; f <= report->factor_count; f++) {
        const struct report_effect *effect = &report->effects[f];
        for (size_t l = 0; l < effect->count; l++) {
            fprintf(to, "%zu,%zu,%zu", f, effect->levels[l].cells, effect->levels[l].never);
            report_print_number(to, effect->levels[l].p90, NONE);
            report_print_number(to, effect->chance, NONE);
            print_text(to, effect->name);
            print_text(to, effect->levels[l].name);
            fputc('\n', to);
        }
    }
}

static size_t effect_rows(const struct report *report)
{
    return report->factor_count + (report->policy_count > 1);
}

static void sensitivity_settings(FILE *to, const struct report *report)
{
    size_t width = 0, note_width = 0;
    for (size_t f = 0; f < effect_rows(report); f++) {
        const struct report_effect *effect = &report->effects[f];
        CAU_OWNED char *ends =
            xasprintf("shortest: %s; longest: %s", effect->shortest->name, effect->longest->name);
        const char *note = effect->uncertain ? "may be chance" : ends;
        print_tic(to, "ytics", effect->name, f, &width);
        print_tic(to, "y2tics", effect->matters ? note : "no difference that matters", f,
                  &note_width);
    }
    print_rows(to, effect_rows(report), width);
    fprintf(to, "note_width = %zu\n", note_width);
}

/* With one factor, the picture of lengths has it all, unless it is cut short. */
static bool has_effects(const struct report *report)
{
    bool any = false;
    for (size_t f = 0; f <= report->factor_count; f++) {
        any |= report->effects[f].matters && !report->effects[f].uncertain;
    }
    return any && report->factor_count > 0 &&
           (effect_rows(report) > 1 || report->cell_count > ROWS_MAX);
}

/* ---- convergence: a line for each policy at the first point ---- */

static void convergence_data(FILE *to, const struct report *report)
{
    fputs(report->convergence, to);
}

static void convergence_settings(FILE *to, const struct report *report)
{
    size_t count = 0, width = 0;
    fprintf(to, "array names[%zu]\n", report->cell_count);
    for (; count < report->cell_count && report->cells[count].point == 0; count++) {
        const char *name = report->cells[count].row.name;
        print_name(to, count, name);
        width = plot_length(name) > width ? plot_length(name) : width;
    }
    print_rows(to, count, width < LABEL_MAX ? width : LABEL_MAX);
}

static bool has_convergence(const struct report *report)
{
    return report->converges;
}

/* ---- drawing ---- */

static const struct figure {
    const char *name, *heading, *title, *caption;
    const unsigned char *template;
    report_writer *settings, *data;
    bool (*has_content)(const struct report *report);
} figures[] = {
    {"length", "How long do runs take?", "Duration of a run (simulated)",
     "The bars are 95 % confidence intervals. An arrow means that there is no upper bound.",
     length_gp, cells_settings, cells_data, has_lengths},
    {"risk", "How do duration and risk compare?", "Duration and risk (simulated)",
     "Lower left is better. A hollow mark is ruled out by something that this chart does not show. "
     "Vertical bars are 95 % confidence intervals; small dots are single cases.",
     risk_gp, risk_settings, risk_data, has_risks},
    {"outcomes", "How do runs end?", "Outcomes (simulated)",
     "A run has finished if it succeeds, partially fails, or tries every node and fails "
     "only because too many nodes did. All others are aborted.",
     outcomes_gp, cells_settings, cells_data, has_failures},
    {"heat", "Which policy is fastest where?", "Duration in minutes, 90th percentile (simulated)",
     "Darker is longer. \"aborts\" means that more than 10 % of the runs are aborted.", heat_gp,
     heat_settings, heat_data, has_heat},
    {"sensitivity", "What changes the duration most?", "Effect of each factor (simulated)",
     "One dot for each value, or for each third of a sampled range: the median of its cells.",
     sensitivity_gp, sensitivity_settings, sensitivity_data, has_effects},
    {"convergence", "Were there enough runs?", "Estimate as runs are added (simulated)",
     "The bars are 95 % confidence intervals. There were enough runs if they are short.",
     convergence_gp, convergence_settings, convergence_data, has_convergence},
};
#define FIGURES (ARRAY_SIZE(figures))

/* If it is not drawn, an older picture of it is removed. */
static int draw(const struct report *report, const struct figure *figure, const char *gnuplot,
                const char *dir, char **reterr_why)
{
    CAU_OWNED char *svg = xasprintf("%s/%s.svg", dir, figure->name);
    CAU_OWNED char *png = xasprintf("%s/%s.png", dir, figure->name);
    int rc = -ENODATA;
    if (figure->has_content(report)) {
        CAU_OWNED char *own = report_render(report, figure->settings);
        CAU_OWNED char *settings = xasprintf("plot_title = '%s'\n%s", figure->title, own);
        CAU_OWNED char *data = report_render(report, figure->data);
        const struct plot plot = {figure->name, figure->title, NULL, figure->template,
                                  settings,     data,          true};
        rc = plot_draw(&plot, gnuplot, dir, reterr_why);
    }
    if (rc < 0) {
        unlink(png);
        unlink(svg);
    }
    return rc == -ENODATA ? 0 : rc;
}

void report_remove_figure(const struct report *report, const char *file)
{
    CAU_OWNED char *path = xasprintf("%s/figures/%s", report->dir, file);
    unlink(path);
}

int report_figures(const struct report *report, const char *gnuplot, char **reterr_why)
{
    CAU_OWNED char *dir = xasprintf("%s/figures", report->dir);
    int rc = 0;
    if (mkdir(dir, 0755) != 0 && errno != EEXIST) {
        *reterr_why = xasprintf("%s: %s", dir, strerror(errno));
        return -EIO;
    }
    for (size_t i = 0; rc == 0 && i < FIGURES; i++) {
        CAU_OWNED char *name = xasprintf("figures/%s.csv", figures[i].name);
        rc = report_put(report, name, figures[i].data, reterr_why);
    }
    if (rc == 0) {
        rc = sweep_write(report, reterr_why);
    }
    for (size_t i = 0; rc == 0 && i < FIGURES; i++) {
        rc = draw(report, &figures[i], gnuplot, dir, reterr_why);
    }
    if (rc == 0) {
        rc = sweep_draw(report, gnuplot, reterr_why);
    }
    if (report->by_case) { /* this chart is about a recommendation */
        report_remove_figure(report, TRADEOFF_NAME ".svg");
        report_remove_figure(report, TRADEOFF_NAME ".png");
    } else if (rc == 0 && report->candidate_count > 1) {
        rc = tradeoff_draw(&report->choice, NULL, gnuplot, dir, reterr_why);
    }
    return rc;
}

void report_add_figures(struct output *out, const struct report *report)
{
    CAU_OWNED char *dir = xasprintf("%s/figures", report->dir);
    CAU_OWNED char *tradeoff = xasprintf("%s/" TRADEOFF_NAME ".svg", dir);
    if (access(tradeoff, R_OK) == 0) {
        output_heading(out, "What does each policy cost?");
        output_figure(out, dir, TRADEOFF_NAME,
                      "A row for each policy, and a panel for each measure.");
    }
    for (size_t i = 0; i < FIGURES; i++) {
        CAU_OWNED char *path = xasprintf("%s/%s.svg", dir, figures[i].name);
        if (access(path, R_OK) != 0) {
            continue;
        }
        bool folded = figures[i].data == cells_data && report->sweep != NULL &&
                      report->cell_count > UNFOLDED_MAX;
        output_heading(out, figures[i].heading);
        if (folded) {
            output_fold(out, "A chart with a row for each cell");
        }
        output_figure(out, dir, figures[i].name, figures[i].caption);
        if (folded) {
            output_fold(out, NULL);
        }
    }
}
