/* Does the choice of --vary depend on the assumed failure rates? */
#ifndef SIM_CMD_VARY_STRENGTH_H
#define SIM_CMD_VARY_STRENGTH_H

#include "sim/cmd/vary/table.h"

/* Repeats the comparison at a tenth and at ten times the rates, and adds the result to the output
 * and to the table. Returns 0, or an exit code after a message. */
int vary_add_strength(struct output *out, struct vary_table *table,
                      struct sim_estimate_options options);

#endif
