/* Is a replica in sync? Parses what the primary's node reports (wire_node.replication).
 *
 * The format is described in node/replication/probe.h. Only the text of the node where the service
 * is promoted means anything. */
#ifndef REAL_REPLICATION_H
#define REAL_REPLICATION_H

#include <stdbool.h>

enum replication_state {
    REPLICATION_NOT_PROBED, /* that node has no such database (it is in a container, say) */
    REPLICATION_IN_SYNC,
    REPLICATION_BEHIND, /* also: not connected, or the primary could not be asked */
};

/* The state of the replica of `service` (the primitive's id) on `node`. `text` may be NULL.
 * `ret_detail` may be NULL; it gets NULL, or for BEHIND a malloc'd phrase such as "the replica on
 * node2 is not connected to the primary". */
enum replication_state replication_of(const char *text, const char *service, const char *node,
                                      char **ret_detail);

/* Do the nodes probe resources of this agent? "ocf:heartbeat:pgsql", or the type alone. */
bool replication_is_probed(const char *agent);

#endif
