/* For each chance of harm in a row of --vary, the command that simulates such a run. */
#ifndef SIM_CMD_VARY_EXAMPLES_H
#define SIM_CMD_VARY_EXAMPLES_H

#include "sim/cmd/vary/table.h"

/* Adds the field "Examples". */
void vary_add_examples(struct output *out, const struct vary_table *table);

/* Writes the member "Examples" of a row. */
void vary_put_examples(struct json_writer *json, const struct vary_table *table, uint32_t row);

#endif
