/* `caucus verify report DIR`: the page and the chart of an answer of `caucus verify`. */
#ifndef ANALYSIS_VERIFY_CMD_H
#define ANALYSIS_VERIFY_CMD_H

#include "analysis/output/output.h"
#include "core/util/json.h"

/* Renders the JSON of `caucus verify`, of this or an earlier version. Unless `dir` is NULL, the
 * page gets the chart in it, or else `no_chart` as the reason why there is none. */
struct output *verify_report_output(const cJSON *root, const char *dir, const char *no_chart);

/* Only its defects and its table of cases. */
void verify_report_cases(struct output *out, const cJSON *root);

/* The parts of a short answer: the defects; the first cases as sentences, with their remedies; and
 * how many faults were tried (malloc'd). */
void verify_report_defects(struct output *out, const cJSON *root);
void verify_report_first_cases(struct output *out, const cJSON *root, size_t count);
char *verify_report_tried(const cJSON *root);

#define VERIFY_GUESSED " (resource placement guessed)"

/* Writes the page and the chart from DIR/verify.json. Returns 0, or an exit code after a message.
 */
int verify_report_write(const char *dir, bool quiet);

int verify_cmd_report(char **args);

#endif
