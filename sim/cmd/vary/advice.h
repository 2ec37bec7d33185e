/* Which of the policies of `forecast --vary` to choose, and why. */
#ifndef SIM_CMD_VARY_ADVICE_H
#define SIM_CMD_VARY_ADVICE_H

#include "sim/cmd/vary/table.h"

/* Chooses one of the rows, which have their figures, and passes it through `policy check`. That
 * uses the seed and jobs of the question, and `runs` of --runs, or 0. Returns 0, or an exit code
 * after a message. */
int vary_decide(struct vary_table *table, uint32_t runs);

/* Starts an output with the advice and the table. */
struct output *vary_output_advice(struct vary_table *table);

/* Writes the members of the JSON answer that are advice. */
void vary_put_advice(struct json_writer *json, const struct vary_table *table);

#endif
