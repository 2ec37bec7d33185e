/* Prints the answer of `forecast` or `verify --vary`, and writes it to the directory of --out: as
 * JSON, and as a page. */
#ifndef SIM_CMD_ANSWER_H
#define SIM_CMD_ANSWER_H

#include "sim/cmd/vary_table.h"

#define ANSWER_TABLE_FILE    "comparison.json"
#define ANSWER_FORECAST_FILE "forecast.json"

struct answer_parts {
    const char *lead;               /* lines that come first, or "" */
    const struct vary_table *table; /* or NULL */
    const char *details;            /* lines, each behind a label or an indent of 11 columns */
    struct json_writer *json;       /* an open object, which gets the last member, "Text" */
};

/* Opens the object with its first members. `options` is NULL if runs were not sampled. */
void answer_begin_json(struct json_writer *json, const struct question *question,
                       const struct sim_estimate_options *options);

/* Returns 0, or an exit code after a message. */
int answer_print(const struct question *question, const struct answer_parts *parts);

#endif
