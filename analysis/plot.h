/* Pictures by gnuplot: a template that is part of the program, settings and data made for the run.
 *
 * The template asks the question and knows how to draw; the settings say what there is to draw, in
 * gnuplot's own words; the data are numbers only. gnuplot is started without a shell and without
 * the user's settings, in a fixed locale, and what it would write about itself is taken out, so
 * that equal inputs give equal pictures. */
#ifndef ANALYSIS_PLOT_H
#define ANALYSIS_PLOT_H

#include "analysis/run.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

struct plot {
    const char *name;              /* "timeline": the picture becomes DIR/timeline.svg */
    const char *title;             /* for those who cannot see it, like the next */
    const char *description;       /* NULL: the template's first comment */
    const unsigned char *template; /* an embedded .gp file, NUL-terminated */
    const char *settings, *data;
    bool png; /* also as DIR/NAME.png; the template draws by `load dir.'/terminal.gp'` */
};

#define PLOT_NO_GNUPLOT 1

/* Draws one picture into the directory. Returns 0; PLOT_NO_GNUPLOT when the program does not exist,
 * or < 0; the latter two with one sentence (malloc'd). */
int plot_draw(const struct plot *plot, const char *gnuplot, const char *dir, char **reterr_why);

/* The same of what `write` says: into both streams, in any order. `settings` and `data` of `plot`
 * are not looked at. */
int plot_write(struct plot plot, void (*write)(FILE *settings, FILE *data, void *of), void *of,
               const char *gnuplot, const char *dir, char **reterr_why);

/* A text as gnuplot takes it to the letter: in double quotes, everything but letters, spaces and
 * UTF-8 as an octal number, so that there is nothing left to misread (backquotes run commands,
 * single quotes cannot be doubled at the start of a string, and a digit behind an octal number
 * would become a part of it). At most `max` characters of it, the last one an ellipsis when it is
 * longer. */
void plot_quote(FILE *to, const char *text, size_t max);

/* A label, and a sample for a legend of so many pixels, `half` as high, with its left end at a
 * pixel of the whole picture. The settings must have said `width` and `height` before. */
#define PLOT_SAMPLE 26
void plot_label(FILE *to, double x, double y, const char *text, size_t max, const char *style);
void plot_box(FILE *to, double x, double y, double half, const char *style);

/* Characters (not bytes) of a text. */
size_t plot_length(const char *text);

/* A time axis: its unit, and a step that gives at most about 12 tics. */
struct plot_axis {
    const char *unit; /* "minutes" */
    double unit_ms, step;
    double end; /* in units, a little beyond the end of the run */
};
struct plot_axis plot_axis_for(int64_t end_ms);

/* Where a time of the run lies on it, in units. */
double plot_axis_x(const struct plot_axis *axis, const struct run *run, int64_t at_ms);

/* Writes what both templates want to know about the axis, and marks the run's rests. */
void plot_axis_settings(FILE *to, const struct plot_axis *axis, const struct run *run);

#endif
