/* Asks a node which packages a failed service uses. Suspects among them are the likely culprits. */
#ifndef RUN_CULPRITS_H
#define RUN_CULPRITS_H

#include "real-backend/coordinator/snapshot.h"

struct run;

/* Adds the names of the packages that a service uses on a node or, if `service` is NULL, whose
 * installation has failed there. Adds none if that is not known. */
void run_list_used_packages(struct run *run, const struct snapshot *snapshot, const char *node,
                            const char *service, struct strv *ret);

#endif
