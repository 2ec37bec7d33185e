/* What `tune` prints and writes, after tune_run has succeeded. */
#ifndef TUNE_REPORT_H
#define TUNE_REPORT_H

#include "analysis/output/output.h"
#include "sim/cmd/screen.h"
#include "sim/study/tune/search.h"

/* `flags` are those of the recommended policy, and `safer_flags` those of the safer one. */
void tune_output(struct output *out, const struct tune *tune, const char *flags,
                 const char *safer_flags);
/* Only the part before the fields. `limits` is NULL for all of it; its one item is the table. */
void tune_output_lead(struct output *out, const struct tune *tune, const char *flags,
                      const char *safer_flags, const struct screen_limits *limits);
void tune_json(struct json_writer *json, const struct tune *tune, const char *flags,
               const char *safer_flags);

/* candidates.csv */
void tune_append_candidates(struct cau_text *text, const struct tune *tune);

/* The whole recommended policy as a profile: every option that is not at its default. Malloc'd. */
char *tune_profile(const struct tune *tune);

#endif
