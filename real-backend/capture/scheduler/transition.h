/* Records a planned transition in a CIB, in place of crm_simulate --simulate.
 *
 * That copies the whole CIB for each action that it records, so its time grows with the square of
 * the cluster's size. Transitions with unusual actions are still left to it. */
#ifndef CAPTURE_TRANSITION_H
#define CAPTURE_TRANSITION_H

#include "real-backend/node/base/settle.h"

/* Completes `one` if `plan` says that its CIB is at rest. Otherwise returns the malloc'd CIB after
 * the planned transition, if that is the first one and can be recorded. The scheduler must then
 * confirm that this CIB is at rest. */
char *capture_transition_take(struct node_settle *one, struct node_settle *plan);

#endif
