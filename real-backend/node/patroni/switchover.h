/* Hands this node's primary over to a replica. */
#ifndef NODE_PATRONI_SWITCHOVER_H
#define NODE_PATRONI_SWITCHOVER_H

#include "real-backend/protocol/wire.h"

/* Returns NULL once this node is not the leader, and else a malloc'd message. The request's
 * argument PATRONI_CANDIDATE names the successor. */
char *patroni_hand_over(const struct wire_request *request);

/* Makes this node the primary again if the RESUME names it as the candidate. The result is alike.
 */
char *patroni_take_back(const struct wire_request *request);

#endif
