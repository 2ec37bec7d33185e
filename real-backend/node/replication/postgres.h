/* Asks the PostgreSQL instances of this node how far their standbys are behind. */
#ifndef NODE_REPLICATION_POSTGRES_H
#define NODE_REPLICATION_POSTGRES_H

#include "real-backend/node/replication/instances.h"

/* Starts as zeroes. */
struct postgres {
    struct pg_instances instances;
    cau_msec discover_at; /* when to read the CIB again; 0: it has never been read */
};

/* Is there a process of PostgreSQL on this node? Runs no program. */
bool postgres_is_running(void);

/* Appends the report that probe.h describes. Blocks while it waits for the databases. */
void postgres_report(struct postgres *postgres, struct cau_text *report);

void postgres_clear(struct postgres *postgres);

#endif
