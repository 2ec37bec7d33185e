/* An answer to --vary that recommends no row. Caucus does not know what a design costs its owner,
 * and the worst cases of `verify` do not say how likely each is. */
#ifndef SIM_CMD_VARY_CONTRAST_H
#define SIM_CMD_VARY_CONTRAST_H

#include "sim/cmd/vary/table.h"

#define VARY_FAULTS_NOTE                                                                           \
    "Single faults, each at its worst moment; an outage counts only if it ends."

/* Keeps the description of a row's worst cases. */
void vary_keep_worst_cases(struct vary_table *table, uint32_t row,
                           const struct verify_cases *cases);

/* Starts an output with the gravest difference between the rows, the table, and what each row gains
 * and costs beside the baseline. That is the current row, or else the first, and its verdict is the
 * exit code. */
struct output *vary_output_contrast(struct vary_table *table);

#endif
