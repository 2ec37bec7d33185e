/* Describes a promotable service to the node of one of its replicas, for a handover or a lift. */
#ifndef REAL_COPIES_DATABASE_H
#define REAL_COPIES_DATABASE_H

#include "core/util/strv.h"
#include "real-backend/coordinator/guard.h"

struct database {
    struct wire_database wire; /* borrows from the members below, and from the snapshot */
    struct strv dependents;
    char *pause;
};

/* Lists what Pacemaker stops before it demotes the primary. What needs those stops with them. */
void database_list_dependents(struct strv *ret, const struct cib *cib,
                              const struct service *service);

/* `index` and `node` are positions among the snapshot's services and nodes. */
void database_init(struct database *ret, const struct guard *guard, uint32_t index, uint32_t node);
void database_clear(struct database *database);

#endif
