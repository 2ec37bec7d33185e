/* What `tune` prints and writes, after tune_run has succeeded. */
#ifndef TUNE_REPORT_H
#define TUNE_REPORT_H

#include "analysis/output/output.h"
#include "sim/study/tune/search.h"

/* `flags` are those of the recommended policy. */
void tune_output(struct output *out, const struct tune *tune, const char *flags);
/* Draws DIR/tradeoff.png and .svg, if the search was `for_charts`: the present policy, the
 * recommended one and the fastest rejected one. */
void tune_output_tradeoff(struct output *out, const struct tune *tune, const char *dir);

void tune_json(struct json_writer *json, const struct tune *tune, const char *flags);

/* candidates.csv */
void tune_append_candidates(struct cau_text *text, const struct tune *tune);

/* The whole recommended policy as a profile: every option that is not at its default. Malloc'd. */
char *tune_profile(const struct tune *tune);

#endif
