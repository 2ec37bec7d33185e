/* Which nodes the cluster has fenced, and when: its own history. */
#ifndef NODE_FENCING_H
#define NODE_FENCING_H

#include "real-backend/node/base/job.h"

/* The tool that tells it, to be run. */
struct node_tool fencing_tool(void);

/* Reduces what it printed to each node's pending event, its last successful one and its last
 * failed one: XML, malloc'd. The history itself holds up to 500. Returns NULL if the tool gave no
 * answer (NULL). */
char *fencing_last(const char *history);

#endif
