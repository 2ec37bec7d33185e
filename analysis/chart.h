/* The lane chart of reports, plans and `verify`. A caller adds lanes from the top down, and puts
 * boxes into them; the legend lists the looks that were used. x is in the units of the time axis,
 * and y in pixels from the top of the picture. chart.gp draws it. */
#ifndef ANALYSIS_CHART_H
#define ANALYSIS_CHART_H

#include "analysis/plot.h"
#include "core/driver/report/spans.h"

#define CHART_MARGIN 14 /* pixels around the picture */

/* The colours of a service's downtime, in every chart. */
#define CHART_PLANNED_DOWNTIME    0x6d28d9
#define CHART_UNEXPECTED_DOWNTIME 0xdc2626

/* In the order of drawing. Plain boxes cover each other in the order in which they were added. */
enum chart_style { CHART_PLAIN, CHART_SOLID, CHART_HATCH, CHART_MARK };

struct chart_look {
    const char *legend; /* or NULL */
    uint32_t colour;
    enum chart_style style;
    int form;      /* gnuplot's number of the hatch or symbol */
    double height; /* of its sample in the legend, from 0 to 1 */
    int rank;      /* orders the legend, and the drawing within a style */
};

extern const struct chart_look chart_phase_looks[RUN_PHASES];

struct chart {
    /* The caller's. */
    int width, left, right; /* the picture, and the space beside the lanes */
    double top;
    double x_end;
    double mark_size;
    bool grey; /* draws the phases without colour, so that colour can mean something else */
    /* Between chart_begin and chart_draw. */
    double bottom;  /* of the lanes so far */
    FILE *settings; /* for the caller's tics, x_text and labels */
    char *settings_text;
    size_t settings_size;
    struct chart_box *boxes;
    struct chart_look *looks;
    size_t box_count, look_count, lane_count;
};

void chart_begin(struct chart *chart);

/* Adds a lane, and returns its top. Its label is `label_y` of its height below that. */
double chart_lane(struct chart *chart, double height, double label_y, const char *label);

/* Adds a line across the chart below the lanes so far. */
void chart_divider(struct chart *chart);

/* Adds that line, and below it a heading for the next lanes. */
void chart_heading(struct chart *chart, const char *heading);

/* Adds a box around the height `y`, as far as it lies on the axis. A mark is at the top of its box,
 * with a line to the bottom. */
void chart_box(struct chart *chart, const struct chart_look *look, double from, double to, double y,
               double height);

/* Adds the bar of a span, which is `height` tall if the node is out of service. */
void chart_span(struct chart *chart, const struct cau_span *span, double from, double to, double y,
                double height);

/* The length of a pixel on the axis. */
double chart_pixel(const struct chart *chart);

/* Draws the chart with the name, title and description of `plot`, and frees its contents. Returns
 * as plot_draw does. */
int chart_draw(struct chart *chart, struct plot plot, const char *gnuplot, const char *dir,
               char **reterr_why);

#endif
