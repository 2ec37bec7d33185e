/* An answer to --vary that recommends no row. Caucus does not know what a design costs its owner,
 * and the worst cases of `verify` do not say how likely each is. */
#ifndef SIM_CMD_VARY_CONTRAST_H
#define SIM_CMD_VARY_CONTRAST_H

#include "sim/cmd/vary/table.h"

#define VARY_FAULTS_NOTE                                                                           \
    "single faults, each at its worst moment, for the faults and the longest outage."

/* Keeps the description of a row's worst cases. */
void vary_keep_worst_cases(struct vary_table *table, uint32_t row,
                           const struct verify_cases *cases);

/* Starts an output with the gravest difference between the rows, the table, and what each row gains
 * and costs beside the baseline. That is the current row, and its verdict is the
 * exit code. */
struct output *vary_output_contrast(struct vary_table *table);

/* Adds what a forecast of designs does not show. */
void vary_add_design_notes(struct output *out, const struct vary_table *table);

#endif
