/* The ids of the updates that only ask for a restart: of the node, as in
 * real-backend/node/packages/restart.h, and of PostgreSQL, as in node/replication/upkeep.h. */
#ifndef CAU_DRIVER_RESTART_UPDATE_H
#define CAU_DRIVER_RESTART_UPDATE_H

#define PKG_RESTART_ID      "pending-restart"
#define POSTGRES_RESTART_ID "postgresql-restart"

#endif
