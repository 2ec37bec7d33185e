/* What depends on a PostgreSQL server besides its standbys: backups, open transactions, logical
 * slots and their consumers. PostgreSQL 9 is not asked. */
#ifndef NODE_REPLICATION_POSTGRES_WORK_H
#define NODE_REPLICATION_POSTGRES_WORK_H

#include "real-backend/node/replication/postgres.h"

/* A transaction on a primary is work in progress once it is this old. */
#define POSTGRES_OLD_TRANSACTION_MS 15000

/* A consumer must confirm a position within this time. Some confirm only once a minute. */
#define POSTGRES_CONSUMER_MS 75000

/* How PROBE_WORK begins if a running server cannot be asked. */
#define POSTGRES_UNKNOWN_WORK "work that is not known"

/* Appends the lines PROBE_WORK, PROBE_SLOT, PROBE_SLOT_IDLE, PROBE_LOG_KEPT and PROBE_LOG_WANTED. A
 * logical consumer counts as behind until this process has seen it confirm the primary's position
 * in time. */
void postgres_report_work(const struct postgres_server *server, struct cau_text *report);

/* Returns the first PROBE_WORK, malloc'd, or NULL. Each transaction of that age counts too, also
 * on a standby. */
char *postgres_find_work(const struct postgres_server *server, cau_msec age);

#endif
