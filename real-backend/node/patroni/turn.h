/* The verbs that take this node's Patroni out of service, bring it back, and ban its promotion.
 * They run on the node itself, one at a time.
 *
 * The document never claims more protection than the node's files give: a ban is recorded after it
 * was written, and its record is removed before the ban is. A drain is recorded before it begins,
 * and a return after it has ended. */
#ifndef NODE_PATRONI_TURN_H
#define NODE_PATRONI_TURN_H

#include "real-backend/node/base/job.h"

node_verb patroni_suspend, patroni_resume, patroni_ban;

/* Removes this node's ban, unless its standby has begun. That needs no lock. */
void patroni_lift_ban(const struct node_job *job);

#endif
