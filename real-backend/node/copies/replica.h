/* This node's copy of the promotable service request->database, in a cluster with Pacemaker. */
#ifndef NODE_COPIES_REPLICA_H
#define NODE_COPIES_REPLICA_H

#include "core/services/fact.h"
#include "real-backend/node/replication/instances.h"

/* Returns whether the request's names are safe in XML, XPath and paths. If not, it ends the job. */
bool replica_check_request(struct node_job *job);

/* Returns the service's instance with its parameters, or NULL if it has no driver or Pacemaker does
 * not answer. `instances` starts as zeroes, and keeps the result. */
const struct db_instance *replica_find(struct db_instances *instances,
                                       const struct wire_database *database);

/* Returns the path of the user's probe for the service, malloc'd; or NULL. */
char *replica_find_probe(const struct wire_database *database);

/* Returns whether the copy is in sync now: by the user's probe, its storage or its driver. */
enum cau_fact replica_measure(struct db_instances *instances, const struct wire_database *database);

#endif
