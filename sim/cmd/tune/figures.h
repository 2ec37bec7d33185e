/* The figures of a finished search, which its text, its JSON and its chart have in common. */
#ifndef SIM_CMD_TUNE_FIGURES_H
#define SIM_CMD_TUNE_FIGURES_H

#include "analysis/output/output.h"
#include "sim/study/tune/search.h"

#define TUNE_VALUE_SHOWN 24 /* bytes of a value in a list of settings */

const char *tune_objective_name(const struct tune *tune);

/* Appends a trial's settings, "max_parallel_nodes=3 ...", with values cut to `most` bytes. */
void tune_append_settings(struct cau_text *text, const struct tune *tune, uint32_t index, int most);

/* Is it one of the measures of the held-out runs? The harm of bad updates has its own runs. */
bool tune_shows(const struct tune *tune, enum measure measure);

/* The figure of a trial that has had the held-out runs; the duration is that of the objective. */
double tune_figure_of(const struct tune *tune, enum measure measure, uint32_t index);

/* The standard error of the mean in the held-out runs: the largest of the policies on offer. */
double tune_error_of(const struct tune *tune, const struct tune_limit *limit);

/* The figure with the digits that are known. May return `buf`. */
const char *tune_format_figure(const struct tune *tune, enum measure measure, uint32_t index,
                               char buf[MEASURE_TEXT_MAX]);

/* Draws DIR/tradeoff.png and .svg, if the search was `for_charts`: the present policy, the
 * recommended one, the safer one and the fastest rejected one. */
void tune_output_tradeoff(struct output *out, const struct tune *tune, const char *dir);

#endif
