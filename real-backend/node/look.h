/* Looking: what only the node knows, and one member's snapshot of the cluster. */
#ifndef NODE_LOOK_H
#define NODE_LOOK_H

#include "real-backend/node/base/job.h"

/* Set in the number of a LOOK that also wants the lock in the node's own copy of the CIB. */
#define LOOK_LOCK (UINT64_C(1) << 63)

/* Tells looks into `out` until `asked` ends or SIGTERM comes: one at once, then one whenever
 * something has changed, and one for each number (uint64_t) that comes through `asked`, with an END
 * for it. Its process does nothing else. */
void look_watch(int out, int asked, bool cluster, bool inhibitors, enum cluster_kind kind);

/* The verb LOOK of a session that does not watch: one look. */
node_verb node_look;

#endif
