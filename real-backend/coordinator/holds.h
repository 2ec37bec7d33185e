/* The holds that are in a CIB. node/cluster/hold.h describes what a hold is. */
#ifndef REAL_HOLDS_H
#define REAL_HOLDS_H

#include "real-backend/coordinator/services.h"

struct hold {
    const char *id;
    const char *service;
    const char *primary; /* the node on which the primary is held */
    const char *replica; /* the node whose replica has to catch up */
    cau_msec expires;    /* CAU_NEVER, unless an earlier release wrote it; by the cluster's clock */
    bool has_marker;
};

struct holds {
    struct hold *list;
    uint32_t count;
};

/* Adds the holds of a CIB. They borrow from it; free the list. */
void holds_parse(struct holds *holds, const struct cib *cib);

/* Can a hold keep this instance in place? A bundle gets none, and the instances of a unique clone,
 * "ID:N", could all be drawn to the held node. */
bool hold_can_keep(const struct service *service, const struct service_instance *instance);

/* Returns a malloc'd message about a hold that outlives its run: its risk and removal. */
char *hold_describe(const struct hold *hold, cau_msec now);

/* Returns the command that removes it, malloc'd. */
char *hold_removal(const struct hold *hold);

#endif
