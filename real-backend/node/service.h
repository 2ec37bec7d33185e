/* Cluster services that do not start at boot: `pcs cluster setup` leaves them so, or they fail. */
#ifndef NODE_SERVICE_H
#define NODE_SERVICE_H

#include "real-backend/node/base/job.h"

/* Those that run here now and would not run after a restart, apart by blanks; malloc'd. */
char *service_not_at_boot(void);

/* Before a restart of ours, in the boot `boot`: they are started again after it, if it happens
 * within `limit_ms`. service_forget: there was no restart. */
void service_expect(const char *boot, cau_msec limit_ms);
void service_forget(void);

/* Starts them if this is the boot after that restart: without waiting, and with a note. Those
 * that were active get one more start if the stack has failed during the boot. */
void service_start_again(const char *boot);

/* An installation in a cluster. Units of the cluster (units.h) that a package has stopped are
 * started again before the job ends. With `stop_stack` see stack.h. */
node_verb service_install;

#endif
