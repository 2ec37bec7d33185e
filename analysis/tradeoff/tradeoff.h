/* The chart of a comparison: a line for each policy, and a panel for each side of the trade. */
#ifndef ANALYSIS_TRADEOFF_H
#define ANALYSIS_TRADEOFF_H

#include "analysis/output/output.h"
#include "sim/study/stats/choice.h"

#define TRADEOFF_NAME "tradeoff"
#define TRADEOFF_CAPTION                                                                           \
    "A line is the 95 % confidence interval of the difference from the dashed line."

/* Draws DIR/tradeoff.svg and DIR/tradeoff.png for a choice that has been made. `labels` has one for
 * each row, or is NULL for their names. Returns as plot_draw() does. */
int tradeoff_draw(const struct choice *choice, char *const *labels, const char *gnuplot,
                  const char *dir, char **reterr_why);

/* The same, and adds the chart to the page. A failure is only reported, in the command's name. */
void tradeoff_output(struct output *out, const struct choice *choice, char *const *labels,
                     const char *dir, const char *command);

#endif
