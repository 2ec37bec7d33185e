/* The id of the update that only asks for a restart: see real-backend/node/packages/restart.h. */
#ifndef CAU_DRIVER_RESTART_UPDATE_H
#define CAU_DRIVER_RESTART_UPDATE_H

#define PKG_RESTART_ID "pending-restart"

#endif
