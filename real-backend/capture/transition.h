/* A fast replacement for node_settle on this machine.
 *
 * crm_simulate --simulate copies the whole CIB for each action that it records, so its time grows
 * with the square of the cluster's size. Here the scheduler only plans the transition, we record
 * the result in the CIB ourselves, and the scheduler confirms that nothing is left to do. Whatever
 * it does not confirm, and any transition with unusual actions, is left to crm_simulate. */
#ifndef CAPTURE_TRANSITION_H
#define CAPTURE_TRANSITION_H

#include "real-backend/node/base/settle.h"

void capture_settle_here(struct node_settle *tries, size_t count);

/* Answers two questions about a CIB of capture_cib_drawn with one confirmation. Returns true, and
 * completes `one`, if the cluster is at rest after one transition and without the constraints that
 * drew the resources. */
bool capture_settle_released(struct node_settle *one);

#endif
