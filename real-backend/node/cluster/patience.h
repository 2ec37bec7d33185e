/* How long the cluster's daemons are waited for on this node. */
#ifndef NODE_PATIENCE_H
#define NODE_PATIENCE_H

#include "real-backend/node/base/job.h"

/* The limit of a tool that asks a daemon: `floor_ms`, or more where such tools were slow lately. */
cau_msec patience_ms(cau_msec floor_ms);

/* What such a tool took, or that it had to be ended. */
void patience_learn(const struct node_tool *tool);

/* What the last read of a large CIB took; 0 if it is small. Any query may have to wait for such a
 * read, so the quick ones in between do not shorten the limits. */
void patience_keep(cau_msec took_ms);

/* For a tool that asks nobody: it cannot hang, only be slow. */
#define COMPUTING_MS 600000

#endif
