/* The holds and bans that are in a CIB. node/cluster/hold.h describes what they are. */
#ifndef REAL_HOLDS_H
#define REAL_HOLDS_H

#include "core/services/copies.h"
#include "real-backend/coordinator/services.h"

struct hold {
    const char *id;
    const char *service;
    const char *primary; /* the node on which the primary is held */
    const char *replica; /* the node whose replica has to catch up */
    cau_msec expires;    /* CAU_NEVER, unless an earlier release wrote it; by the cluster's clock */
    bool has_marker;
    bool unconfirmed; /* nobody has seen the replica catch up; earlier releases did not record that
                       */
};

struct ban {
    const char *id, *service, *node;
    cau_msec outdated_at; /* 0: not known */
    enum cau_ban kind;
};

struct holds {
    struct hold *list;
    struct ban *bans;
    uint32_t count, ban_count;
};

/* Adds the holds and bans of a CIB. They borrow from it; free both lists. */
void holds_parse(struct holds *holds, const struct cib *cib);

/* Returns the ban of a service on a node, or NULL. */
const struct ban *holds_find_ban(const struct holds *holds, const char *service, const char *node);

/* Returns the id for a new ban, malloc'd. */
char *ban_format_id(const char *service, const char *node_id, cau_msec outdated_at);

/* Can a hold keep this instance in place? A bundle gets none, and the instances of a unique clone,
 * "ID:N", could all be drawn to the held node. */
bool hold_can_keep(const struct service *service, const struct service_instance *instance);

bool hold_replica_is_primary(const struct hold *hold, const struct services *services);

/* Returns a malloc'd message about a hold that outlives its run: its risk and removal. */
char *hold_describe(const struct hold *hold, const struct services *services, cau_msec now);

/* Returns the command that removes it, malloc'd. */
char *hold_removal(const struct hold *hold);

#endif
