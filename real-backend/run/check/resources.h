/* What the rules look up about a service: its configuration, and what the nodes have reported. */
#ifndef RUN_CHECK_RESOURCES_H
#define RUN_CHECK_RESOURCES_H

#include "real-backend/run/check/check.h"
#include "real-backend/seam/replication.h"

/* Is this the type of its agent, whatever the provider? */
bool resource_has_type(const struct service *service, const char *type);

/* A value from the `sets` ("instance_attributes" or "meta_attributes") of its primitive, of that
 * one's template, or of what contains it; NULL: none. `ret_owner` may be NULL; it gets the id of
 * the resource that has the value. */
const char *resource_value(const struct check *check, const struct service *service,
                           const char *sets, const char *name, const char **ret_owner);

/* A ticket that the service needs and that this site does not hold, or NULL. */
const char *resource_missing_ticket(const struct check *check, const struct service *service);

/* By its agent, or by the option. */
bool resource_elects_late(const struct check *check, const struct service *service);

/* The replica on `node`, as the node of the primary has reported it: see replication_of. */
enum replication_state resource_replication(const struct check *check,
                                            const struct service *service, const char *node,
                                            char **ret_detail);

#endif
