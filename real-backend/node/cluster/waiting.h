/* The runs that wait for their first window. They hold no lock, so each has an entry: an nvpair in
 * the property set of the requests, a word in etcd's document, or a single machine's file. A run
 * whose entry is gone has been canceled.
 *
 * These are names of the verb ASK. `run` is a RunId; in FIND and REMOVE, "" means any run. Both
 * answer REFUSED if there is no such entry. */
#ifndef NODE_WAITING_H
#define NODE_WAITING_H

#include "real-backend/node/base/job.h"

#define WAITING_ADD    "AddWaiting"
#define WAITING_FIND   "FindWaiting"
#define WAITING_REMOVE "RemoveWaiting"

#define WAITING_PREFIX "caucus-waiting-" /* of the nvpairs */

/* Answers the job and returns true if it has one of these names. */
bool node_waiting(struct node_job *job);

#endif
