/* The state of this node's Corosync links, according to corosync-cfgtool(8). */
#ifndef NODE_LINKS_H
#define NODE_LINKS_H

#include "real-backend/node/base/job.h"

/* Sends the results of the kind MEASURE_LINK, or nothing if Corosync does not answer. */
void links_send(struct node_job *job);

#endif
