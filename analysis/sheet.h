/* The first sheet of a run's page, laid out like that of a plan: the verdict, the timeline, and a
 * card for each part of the short summary. */
#ifndef ANALYSIS_SHEET_H
#define ANALYSIS_SHEET_H

#include "analysis/output/output.h"
#include "analysis/run.h"
#include "core/driver/report/model.h"

/* Returns the color of the run's verdict. */
enum output_tone sheet_tone(const struct run *run);

/* Adds the sheet of the run in DIR. `missing` is why there are no pictures, or NULL.
 * Returns as output_figure() does. */
int sheet_output(struct output *out, const struct run *run, const struct cau_report *report,
                 const char *missing, const char *dir);

/* Reads the report of the automatic rollback after the simulated run in DIR. Returns `ret`, or NULL
 * if there was none; cau_report_clear is due in any case. */
const struct cau_report *sheet_read_rollback(struct cau_report *ret, const char *dir);

#endif
