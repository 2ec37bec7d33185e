/* In a simulation, the rollback that auto_rollback starts has a coordinator of its own. It is
 * listed after that of the update, and starts only if the core asks for it. */
#ifndef SCENARIO_ROLLBACKS_H
#define SCENARIO_ROLLBACKS_H

#include "scenarios/format/scenario.h"

/* Returns the coordinator that rolls back after this one, or CAU_NO_NODE. */
uint32_t scenario_rollback_of(const struct scenario *scenario, uint32_t coordinator);

/* Does it have auto_rollback, but no coordinator for that yet? */
bool scenario_lacks_rollback(const struct scenario *scenario, uint32_t coordinator);

/* Returns such a coordinator. It borrows the name and the options' texts of the given one. */
struct scenario_coordinator scenario_rollback_after(const struct scenario *scenario,
                                                    uint32_t coordinator);

/* Appends all that are lacking. The reader does that. */
void scenario_add_rollbacks(struct scenario *scenario);

#endif
