/* Writes the sweep's data and script, and draws its figure. The script is the settings, followed by
 * the template sweep.gp, which also draws the picture of the page. */
#include "analysis/campaign/sweep.h"

#include "analysis/plot.h"
#include "core/util/csv.h"
#include "core/util/owned.h"

#include <inttypes.h>
#include <math.h>
#include <sys/param.h>

static const unsigned char sweep_gp[] = {
#embed "sweep.gp" suffix(, 0)
};

#define PANELS_MAX 12u /* in the picture; the data has all */
#define LINES_MAX  9u
#define LABEL_MAX  60u /* characters */

static void print_data(FILE *to, const struct report *report)
{
    const struct sweep *sweep = report->sweep;
    fprintf(to, "plot.panel,plot.line,plot.x,%s,%s_low,%s_high,cell,policy", sweep->column,
            sweep->column, sweep->column);
    for (size_t f = 0; f < report->factor_count; f++) {
        fprintf(to, ",%s", report->factors[f]);
    }
    for (const struct sweep_point *p = sweep->points; p < sweep->points + report->cell_count; p++) {
        fprintf(to, "\n%zu,%zu,%.12g", p->panel + 1, p->line + 1, p->x);
        report_print_interval(to, &p->y, "NaN");
        fprintf(to, ",%" PRIu64 ",", p->cell->summary.cell);
        cau_csv_print(to, p->cell->policy);
        for (size_t f = 0; f < report->factor_count; f++) {
            fputc(',', to);
            cau_csv_print(to, p->cell->values[f]);
        }
    }
    fputc('\n', to);
}

/* ---- the settings ---- */

/* As plot_quote, but an ordinary text stays readable, because people edit this script. */
static void print_string(FILE *to, const char *text)
{
    static const char ordinary[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789 =.,:%()+-_/";
    if (text[strspn(text, ordinary)] == '\0' && strlen(text) <= LABEL_MAX) {
        fprintf(to, "'%s'", text);
    } else {
        plot_quote(to, text, LABEL_MAX);
    }
}

static void print_variable(FILE *to, const char *name, const char *text)
{
    fprintf(to, "%s = ", name);
    print_string(to, text);
    fputc('\n', to);
}

/* Returns how far along the axis a level is, from 0 to 1. */
static double fraction_of(const struct sweep_axis *x, size_t level, bool logarithmic)
{
    double first = x->levels[0].position, last = x->levels[x->count - 1].position;
    double at = x->levels[level].position;
    return logarithmic ? log(at / first) / log(last / first) : (at - first) / (last - first);
}

/* A logarithmic axis is used if it spreads the values more evenly. */
static bool is_logarithmic(const struct sweep_axis *x)
{
    double linear = 0, logarithmic = 0;
    if (x->levels[0].position <= 0) {
        return false;
    }
    for (size_t level = 1; level < x->count; level++) {
        linear = fmax(linear, fraction_of(x, level, false) - fraction_of(x, level - 1, false));
        logarithmic =
            fmax(logarithmic, fraction_of(x, level, true) - fraction_of(x, level - 1, true));
    }
    return logarithmic < 0.9 * linear;
}

/* Each value gets a tic, and a label if there is space for it in a panel of so many pixels. */
static void print_x_axis(FILE *to, const struct sweep_axis *x, size_t pixels)
{
    double characters = (double)pixels / 10.5; /* between the first and the last value */
    bool logarithmic = is_logarithmic(x);
    double first = x->levels[0].position, last = x->levels[x->count - 1].position;
    double margin = logarithmic ? pow(last / first, 0.07) : 0.07 * (last - first);
    double free_from = -INFINITY;
    fprintf(to, "%sset xrange [%.6g:%.6g]\nset xtics (", logarithmic ? "set logscale x\n" : "",
            logarithmic ? first / margin : first - margin,
            logarithmic ? last * margin : last + margin);
    for (size_t level = 0; level < x->count; level++) {
        CAU_TEXT(label);
        CAU_TEXT(format); /* gnuplot takes the label for one */
        report_append_value(&label, x->levels[level].value);
        double at = characters * fraction_of(x, level, logarithmic);
        double half = (double)plot_length(label.data) / 2 + 0.5;
        if (at - half >= free_from) {
            for (const char *c = label.data; *c != '\0'; c++) {
                cau_text_printf(&format, *c == '%' ? "%%%c" : "%c", *c);
            }
            free_from = at + half;
        }
        fputs(level > 0 ? ", " : "", to);
        print_string(to, format.data);
        fprintf(to, " %.12g", x->levels[level].position);
    }
    fputs(")\n", to);
}

static double find_top(const struct report *report)
{
    double top = 0;
    for (size_t i = 0; i < report->cell_count; i++) {
        const struct sweep_point *p = &report->sweep->points[i];
        if (p->panel < PANELS_MAX && p->line < LINES_MAX && isfinite(p->y.value)) {
            top = fmax(top, isfinite(p->y.high) ? p->y.high : p->y.value);
        }
    }
    return top > 0 ? top : 1;
}

static void print_settings(FILE *to, const struct report *report)
{
    const struct sweep *sweep = report->sweep;
    size_t panels = MIN(sweep->panel_count, PANELS_MAX);
    size_t lines = MIN(sweep->lines->count, LINES_MAX), widest = 0;
    print_variable(to, "x_label", sweep->x->name);
    print_variable(to, "y_label", sweep->label);
    print_variable(to, "key_title", lines > 1 ? sweep->lines->name : "");
    fprintf(to, "array panel_titles[%zu]\narray line_titles[%zu]\n", panels, lines);
    for (size_t i = 0; i < panels; i++) {
        CAU_OWNED char *name = xasprintf("panel_titles[%zu]", i + 1);
        print_variable(to, name, sweep->panels[i]);
    }
    for (size_t i = 0; i < lines; i++) {
        CAU_OWNED char *name = xasprintf("line_titles[%zu]", i + 1);
        CAU_TEXT(title);
        report_append_value(&title, lines > 1 ? sweep->lines->levels[i].value : "");
        print_variable(to, name, title.data);
        widest = MAX(widest, plot_length(title.data) + 6); /* with the sample of its line */
    }
    widest = lines > 1 ? MIN(MAX(widest, plot_length(sweep->lines->name)), LABEL_MAX) : 0;
    int scale = sweep->is_share ? 100 : 1;
    size_t columns = panels == 4  ? 2
                     : panels < 2 ? 1
                                  : MIN(panels, 3u),
           rows = (panels + columns - 1) / columns;
    fprintf(to, "y_scale = %d\ny_max = %.6g\nsampled = %d\n", scale, scale * find_top(report),
            report->cells->summary.runs > 1);
    size_t key_width = 28 + 17 * widest / 2, panel_width = (columns > 1 ? 780 : 480) / columns;
    fprintf(to, "columns = %zu\nrows = %zu\nkey_width = %zu\nwidth = %zu\nheight = %zu\n", columns,
            rows, key_width, 84 + columns * panel_width + key_width,
            panels == 1 ? 420 : 100 + 260 * rows);
    print_x_axis(to, sweep->x, panel_width);
}

static void print_script(FILE *to, const struct report *report)
{
    fputs("# Written by `caucus campaign report`, which replaces this file, so edit a copy.\n"
          "# In this directory, `gnuplot sweep.gp` draws sweep.pdf from sweep.csv.\n\n"
          "data = 'sweep.csv'\n",
          to);
    print_settings(to, report);
    fprintf(to,
            "set terminal pdfcairo size width / 140.0, height / 140.0 font 'DejaVu Sans,10' "
            "noenhanced\npoint_size = 0.55\n"
            "set encoding utf8\nset output 'sweep.pdf'\n\n%s",
            sweep_gp);
}

/* ---- the files ---- */

int sweep_write(const struct report *report, char **reterr_why)
{
    report_remove_figure(report, "sweep.svg");
    report_remove_figure(report, "sweep.png");
    if (report->sweep == NULL) {
        report_remove_figure(report, "sweep.csv");
        report_remove_figure(report, "sweep.gp");
        return 0;
    }
    int rc = report_put(report, "figures/sweep.csv", print_data, reterr_why);
    return rc == 0 ? report_put(report, "figures/sweep.gp", print_script, reterr_why) : rc;
}

static char *title_of(const struct sweep *sweep)
{
    return xasprintf("%s against %s", sweep->label, sweep->x->name);
}

int sweep_draw(const struct report *report, const char *gnuplot, char **reterr_why)
{
    if (report->sweep == NULL) {
        return 0;
    }
    CAU_OWNED char *dir = xasprintf("%s/figures", report->dir);
    CAU_OWNED char *title = title_of(report->sweep);
    CAU_OWNED char *settings = report_render(report, print_settings);
    CAU_OWNED char *data = report_render(report, print_data);
    CAU_OWNED char *template = xasprintf(
        "dir = ARG1\ndata = dir.'/data.txt'\nplot_name = 'sweep'\npoint_size = as_png ? 1.2 : 0.8\n"
        "load dir.'/settings.gp'\nload dir.'/terminal.gp'\n%s",
        sweep_gp);
    const struct plot plot = {.name = "sweep",
                              .title = title,
                              .description = "Simulated results; sweep.csv has the numbers.",
                              .template = (const unsigned char *)template,
                              .settings = settings,
                              .data = data,
                              .png = true};
    return plot_draw(&plot, gnuplot, dir, reterr_why);
}

static void append_caption(struct cau_text *text, const struct report *report)
{
    const struct sweep *sweep = report->sweep;
    bool missing = false, unbounded = false, sampled = report->cells->summary.runs > 1;
    for (const struct sweep_point *p = sweep->points; p < sweep->points + report->cell_count; p++) {
        missing |= !isfinite(p->y.value);
        unbounded |= isfinite(p->y.value) && isinf(p->y.high);
    }
    cau_text_say(text, sampled ? "The bars are 95 % confidence intervals. " : "");
    cau_text_say(text, unbounded ? "An arrow means that there is no upper bound. " : "");
    cau_text_say(text, report->has_gaps ? "Impossible cells have no point. " : "");
    if (missing) {
        cau_text_say(text, sweep->is_duration
                               ? "A point is missing where too many runs are aborted. "
                               : "A point is missing where no run has this measure. ");
    }
    if (sweep->panel_count > PANELS_MAX) {
        cau_text_printf(text, "Only %u of %zu panels are drawn. ", PANELS_MAX, sweep->panel_count);
    }
    if (sweep->lines->count > LINES_MAX) {
        cau_text_printf(text, "Only %u of %zu lines are drawn. ", LINES_MAX, sweep->lines->count);
    }
    cau_text_say(text, "The data is in figures/sweep.csv, and the gnuplot script in "
                       "figures/sweep.gp. To plot something else: caucus campaign report DIR "
                       "--plot MEASURE --against FACTOR --lines FACTOR");
}

void sweep_add_figure(struct output *out, const struct report *report)
{
    if (report->sweep != NULL) {
        CAU_OWNED char *dir = xasprintf("%s/figures", report->dir);
        CAU_TEXT(caption);
        append_caption(&caption, report);
        output_figure(out, dir, "sweep", caption.data);
    }
}
