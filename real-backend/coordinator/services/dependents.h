/* What the nodes' reports show of those who depend on a database besides its replicas: work in
 * progress [SPEC 2.16], and logical slots [SPEC 9.26]. */
#ifndef REAL_DEPENDENTS_H
#define REAL_DEPENDENTS_H

#include "real-backend/coordinator/guard.h"

/* Returns the work in progress that a drain of the node would destroy, malloc'd; or NULL. */
char *guard_find_work(const struct guard *guard, const char *node);

/* Returns a logical slot of the primary that the replica on that node lacks, malloc'd; or NULL,
 * also if the service may lose writes. */
char *guard_find_missing_slot(const struct guard *guard, const struct service *service,
                              const char *node);

/* The same, but only a slot that the cluster's manager is about to copy there. */
char *guard_find_awaited_slot(const struct guard *guard, const struct service *service,
                              const char *node);

/* Describes a logical slot for lack of which no replica could take over, and that nothing is going
 * to copy, malloc'd; or NULL. */
char *guard_describe_lost_slot(const struct guard *guard, const struct service *service);

#endif
