/* The tables that compare the current policy with those that `tune` offers. */
#ifndef TUNE_TABLE_H
#define TUNE_TABLE_H

#include "analysis/output/output.h"
#include "sim/study/tune/search.h"

/* Adds a table of the measures that differ, and optionally a sentence with the others. */
void tune_output_differences(struct output *out, const struct tune *tune, bool with_equal);

/* Adds all measures with their limits, and the harm of each kind of bad update. */
void tune_output_measures(struct output *out, const struct tune *tune);

#endif
