/* Lets the clients of this node's PostgreSQL leave before it is stopped or demoted. */
#ifndef NODE_PATRONI_CLIENTS_H
#define NODE_PATRONI_CLIENTS_H

/* Takes the member out of the load balancers' pool of replicas, and waits a limited time for the
 * open transactions. Returns NULL, or a malloc'd message if work in progress remains. */
char *patroni_drain_clients(void);

#endif
