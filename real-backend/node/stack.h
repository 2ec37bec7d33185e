/* Stopping Corosync and Pacemaker for an installation, and starting them again. See NODES.md. */
#ifndef NODE_STACK_H
#define NODE_STACK_H

#include "real-backend/node/base/job.h"

/* Lists the units that were stopped, from before the stop until they run again. */
#define STACK_MARKER NODE_STATE "/stack-stopped"

/* INSTALL with `stop_stack`. The lock is checked first, since nobody can be asked afterwards; the
 * node is busy until the stack runs again. */
node_verb stack_install;

/* If an installation has died with the stack stopped, starts it: once, in the background, and with
 * a note. The node is busy from this call until that is done. */
void stack_recover(void);

#endif
