/* caucus tune report: the picture of what was tried. */
#ifndef ANALYSIS_TUNE_CMD_H
#define ANALYSIS_TUNE_CMD_H

#include "analysis/output/output.h"

/* Draws the chart from DIR/candidates.csv, if it can, and adds it to the page. */
void tune_output_chart(struct output *out, const char *dir);

int tune_cmd_report(char **args);

#endif
