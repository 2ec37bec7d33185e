/* Stopping Corosync and Pacemaker for an installation, and starting them again. See NODES.md. */
#ifndef NODE_STACK_H
#define NODE_STACK_H

#include "real-backend/node/base/job.h"

/* Lists the units that were stopped, from before the stop until they run again. */
#define STACK_MARKER NODE_STATE "/stack-stopped"

/* INSTALL with `stop_stack`. The lock is checked first, since nobody can be asked afterwards; the
 * node is busy until the stack runs again. */
node_verb stack_install;

/* Exists after a failed start; its age limits the retries. A boot removes it. */
#define STACK_FAILED NODE_RUN "/stack-failed"

/* If an installation has left the stack stopped, starts it in the background, with a note; after a
 * failed start only every five minutes. The node is busy from this call until that is done. */
void stack_recover(void);

#endif
