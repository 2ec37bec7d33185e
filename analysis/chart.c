/* See chart.h. */
#include "analysis/chart.h"

#include "analysis/markup.h"
#include "core/util/strv.h"

#include <inttypes.h>
#include <math.h>

static const unsigned char chart_gp[] = {
#embed "chart.gp" suffix(, 0)
};

enum { AXIS = 56, LEGEND_ROW = 20, LEGEND_MAX = 60, DIVIDER = 10, LABEL_LEAST = 12 }; /* pixels */
enum { HEADING = 8 };
#define LETTER 6.3 /* the width of one in the legend, roughly */

struct chart_box {
    double from, to, top, bottom;
    size_t look;
};

/* Neighbours in a node's life differ in lightness or hatch, so that a chart reads without colour.
 */
#define LOOK(phase, ...) [RUN_PHASE_##phase] = {__VA_ARGS__, RUN_PHASE_##phase}
const struct chart_look chart_phase_looks[RUN_PHASES] = {
    LOOK(TURN, "waiting", 0x9a9a9a, CHART_SOLID, -1, 0.2),
    LOOK(HELD, "held back", 0xc2410c, CHART_HATCH, 1, 0.75),
    LOOK(DOWN, "down, unreachable", 0xb91c1c, CHART_HATCH, 2, 0.75),
    LOOK(STANDBY, "in standby", 0xfde9c8, CHART_SOLID, -1, 0.75),
    LOOK(PREPARE, "scan, download", 0xdbe7f3, CHART_SOLID, -1, 0.75),
    LOOK(SCRIPT, "pre/post script", 0xc9b3de, CHART_SOLID, -1, 0.75),
    LOOK(STORAGE, "waiting for storage", 0x92720b, CHART_HATCH, 7, 0.75),
    LOOK(SUSPEND, "drain", 0xd97706, CHART_HATCH, 4, 0.75),
    LOOK(INSTALL, "install", 0x3b82c4, CHART_SOLID, -1, 0.75),
    LOOK(RESTART, "restart", 0x262626, CHART_SOLID, -1, 0.75),
    LOOK(VERIFY, "verify, scan again", 0xa9d3f2, CHART_SOLID, -1, 0.75),
    LOOK(RESUME, "resume (failback)", 0x15803d, CHART_HATCH, 5, 0.75),
    LOOK(SOAK, "soak (watched)", 0xd9efd9, CHART_SOLID, -1, 0.75),
    LOOK(DRIVE, "coordinator active", 0x6b7280, CHART_SOLID, -1, 0.75),
    LOOK(OTHER, "other", 0xf0d9a8, CHART_SOLID, -1, 0.75),
};

void chart_begin(struct chart *chart)
{
    chart->bottom = chart->top;
    chart->settings = xcheck(open_memstream(&chart->settings_text, &chart->settings_size));
}

double chart_pixel(const struct chart *chart)
{
    return chart->x_end / (chart->width - chart->left - chart->right);
}

double chart_lane(struct chart *chart, double height, double label_y, const char *label)
{
    double top = chart->bottom;
    bool small = height < 32;
    size_t label_every = (size_t)ceil(LABEL_LEAST / height);
    chart->bottom += height;
    if (chart->lane_count % 2 == 0) {
        fprintf(chart->settings,
                "set object rectangle from graph 0, first %.1f to graph 1, first %.1f behind "
                "fillstyle solid noborder fillcolor rgb '#f6f7f9'\n",
                top, chart->bottom);
    }
    if (chart->lane_count++ % label_every == 0) {
        plot_label(chart->settings, chart->left - 10, top + label_y * height, label,
                   (size_t)((chart->left - 10) / (small ? 6.4 : 7)),
                   small ? "right font 'DejaVu Sans,10'" : "right");
    }
    return top;
}

void chart_divider(struct chart *chart)
{
    double y = chart->bottom + DIVIDER / 2.0;
    fprintf(chart->settings,
            "set arrow from screen %d./width, first %.1f to screen 1-%d./width, first %.1f nohead "
            "linewidth 0.8 linecolor rgb '#808080'\n",
            CHART_MARGIN, y, CHART_MARGIN, y);
    chart->bottom += DIVIDER;
}

void chart_heading(struct chart *chart, const char *heading)
{
    chart_divider(chart);
    plot_label(chart->settings, CHART_MARGIN, chart->bottom + HEADING / 2.0, heading, LEGEND_MAX,
               "left font 'DejaVu Sans,12'");
    chart->bottom += HEADING;
}

static size_t find_look(struct chart *chart, const struct chart_look *look)
{
    for (size_t i = 0; i < chart->look_count; i++) {
        if (chart->looks[i].legend == look->legend && chart->looks[i].colour == look->colour) {
            return i;
        }
    }
    *ARRAY_APPEND(chart->looks, chart->look_count) = *look;
    return chart->look_count - 1;
}

void chart_box(struct chart *chart, const struct chart_look *look, double from, double to, double y,
               double height)
{
    if (to < 0 || from > chart->x_end) {
        return;
    }
    struct chart_box box = {fmax(from, 0), fmin(to, chart->x_end), y - height / 2, y + height / 2,
                            find_look(chart, look)};
    *ARRAY_APPEND(chart->boxes, chart->box_count) = box;
}

static uint32_t to_grey(uint32_t rgb)
{
    return (30 * (rgb >> 16) + 59 * (rgb >> 8 & 0xff) + 11 * (rgb & 0xff)) / 100 * 0x010101;
}

void chart_span(struct chart *chart, const struct cau_span *span, double from, double to, double y,
                double height)
{
    struct chart_look look = chart_phase_looks[span->phase];
    double share = span->phase == RUN_PHASE_TURN ? 0.14 : cau_span_is_out(span) ? 1 : 0.5;
    look.colour = chart->grey ? to_grey(look.colour) : look.colour;
    chart_box(chart, &look, from, to, y, share * height);
}

/* Returns the look that follows `last` by rank, or the first one after NULL. */
static const struct chart_look *next_look(const struct chart *chart, const struct chart_look *last)
{
    const struct chart_look *next = NULL;
    for (size_t i = 0; i < chart->look_count; i++) {
        const struct chart_look *look = &chart->looks[i];
        bool later =
            last == NULL || look->rank > last->rank || (look->rank == last->rank && look > last);
        next = later && (next == NULL || look->rank < next->rank) ? look : next;
    }
    return next;
}

static void write_sample(FILE *to, const struct chart_look *look, double x, double y)
{
    bool hatch = look->style == CHART_HATCH;
    char style[160];
    if (look->style == CHART_MARK) {
        snprintf(style, sizeof style,
                 "left point pointtype %d pointsize 0.9 linecolor rgb '#%06" PRIx32 "'", look->form,
                 look->colour);
        plot_label(to, x + PLOT_SAMPLE / 2.0, y, "", 0, style);
        return;
    }
    snprintf(style, sizeof style,
             "fillstyle %s %d border linecolor rgb '#%06" PRIx32 "' fillcolor rgb '#%06" PRIx32
             "' linewidth 0.7",
             hatch ? "pattern" : "solid", hatch ? look->form : 1, hatch ? look->colour : 0x808080,
             look->colour);
    plot_box(to, x, y, 8 * look->height, style);
}

/* Writes the legend as a grid, and returns its bottom. */
static double write_legend(const struct chart *chart)
{
    size_t longest = 20, count = 0;
    for (size_t i = 0; i < chart->look_count; i++) {
        size_t length = chart->looks[i].legend != NULL ? strlen(chart->looks[i].legend) : 0;
        longest = length > longest ? length : longest;
    }
    double space = chart->width - 2 * CHART_MARGIN, y = chart->bottom + AXIS - LEGEND_ROW / 2.0;
    size_t columns = (size_t)fmax(1, space / (PLOT_SAMPLE + 16 + LETTER * (double)longest));
    for (const struct chart_look *look = NULL; (look = next_look(chart, look)) != NULL;) {
        if (look->legend == NULL) {
            continue;
        }
        double x = CHART_MARGIN + (double)(count % columns) * space / (double)columns;
        y += count++ % columns == 0 ? LEGEND_ROW : 0;
        write_sample(chart->settings, look, x, y);
        plot_label(chart->settings, x + PLOT_SAMPLE + 6, y, look->legend, LEGEND_MAX, "left");
    }
    return y + LEGEND_ROW / 2.0;
}

/* Writes the boxes of a look, or all plain ones if it is NULL. */
static void write_block(FILE *data, const struct chart *chart, const struct chart_look *look)
{
    for (size_t i = 0; i < chart->box_count; i++) {
        const struct chart_box *box = &chart->boxes[i];
        const struct chart_look *its = &chart->looks[box->look];
        if (look != NULL ? its == look : its->style == CHART_PLAIN) {
            fprintf(data, "%.6f %.6f %.2f %.2f %" PRIu32 "\n", box->from, box->to, box->top,
                    box->bottom, its->colour);
        }
    }
    fputs("\n\n", data);
}

static void write_chart(FILE *settings, FILE *data, void *of)
{
    static const char *const names[] = {
        [CHART_SOLID] = "solid", [CHART_HATCH] = "hatch", [CHART_MARK] = "mark"};
    struct chart *chart = of;
    int block = 1;
    chart->bottom = fmax(chart->bottom, chart->top + 1);
    double height = write_legend(chart) + CHART_MARGIN;
    markup_close(chart->settings);
    fprintf(settings,
            "width = %d\nheight = %.0f\nplot_left = %d\nplot_right = %d\nplot_top = %.1f\n"
            "plot_bottom = %.1f\nx_end = %.6f\nx_text = ''\nmark_size = %.2f\n%s",
            chart->width, height, chart->left, chart->width - chart->right, chart->top,
            chart->bottom, chart->x_end, chart->mark_size, chart->settings_text);
    fputs("-2 -1 -2 -1 0\n", data); /* out of sight; gnuplot would not count an empty block */
    write_block(data, chart, NULL);
    for (enum chart_style style = CHART_SOLID; style <= CHART_MARK; style++) {
        const char *name = names[style];
        fprintf(settings, "%s_first = %d\n%s_colours = ''\n%s_forms = ''\n", name, block, name,
                name);
        for (const struct chart_look *look = NULL; (look = next_look(chart, look)) != NULL;) {
            if (look->style == style) {
                fprintf(settings,
                        "%s_colours = %s_colours.'#%06" PRIx32 " '\n%s_forms = %s_forms.'%d '\n",
                        name, name, look->colour, name, name, look->form);
                write_block(data, chart, look);
                block++;
            }
        }
    }
}

int chart_draw(struct chart *chart, struct plot plot, const char *gnuplot, const char *dir,
               char **reterr_why)
{
    plot.template = chart_gp;
    fprintf(chart->settings, "plot_name = '%s'\n", plot.name);
    int rc = plot_write(plot, write_chart, chart, gnuplot, dir, reterr_why);
    free(chart->settings_text);
    free(chart->boxes);
    free(chart->looks);
    return rc;
}
