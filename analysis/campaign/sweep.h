/* The figure of a grid: a measure against one factor, with a line for each value of a second factor
 * and a panel for each combination of the others. The policy counts as a factor. Nothing is
 * averaged, so each point is one row of summary.csv. */
#ifndef CAMPAIGN_SWEEP_H
#define CAMPAIGN_SWEEP_H

#include "analysis/campaign/report.h"

/* Names of a column of summary.csv and of two factors; NULL: the default. */
struct sweep_request {
    const char *measure, *against, *lines;
};

/* The values of a factor. Numbers are in ascending order, and other values in that of the plan. */
struct sweep_axis {
    const char *name;
    struct sweep_level {
        const char *value;
        double position; /* its number, or else its index */
    } * levels;
    size_t count;
    bool numeric;
};

struct sweep_point {
    const struct report_cell *cell;
    size_t panel, line;
    double x;
    struct stats_interval y; /* a member that is not finite is unknown or unbounded */
};

struct sweep {
    const char *column, *label; /* of the measure */
    bool is_share, is_duration;
    const struct sweep_axis *x, *lines; /* `lines` may have one value only */
    const char **panels;                /* their titles */
    size_t panel_count;
    struct sweep_point *points; /* one for each cell, ordered by panel, line and x */
};

/* sweep.c. Sets `report->sweep`, unless there is nothing to plot. Returns NULL, or a message
 * (malloc'd) if the request cannot be met. */
char *sweep_lay_out(struct report *report, const struct sweep_request *request);

/* sweep_plot.c. These write figures/sweep.csv and .gp, and draw .svg and .png; without a sweep they
 * remove those files. They return as report_figures does. */
int sweep_write(const struct report *report, char **reterr_why);
int sweep_draw(const struct report *report, const char *gnuplot, char **reterr_why);
void sweep_add_figure(struct output *out, const struct report *report);

#endif
