/* Measures the standbys of the PostgreSQL that this node's Patroni runs. Patroni's own figures are
 * no evidence: it lists a replica that has been cut off with a lag of 0. */
#ifndef NODE_REPLICATION_PATRONI_H
#define NODE_REPLICATION_PATRONI_H

#include "real-backend/node/replication/postgres.h"

/* Fills an empty description. Returns false if this node has no configured Patroni. */
bool patroni_describe_server(struct postgres_server *ret);

/* Appends the lines that probe.h describes. A standby is named like its member of Patroni. */
void patroni_report_replication(struct cau_text *report);

/* Returns the PROBLEM of one standby, malloc'd; "" if it is in sync. */
char *patroni_measure_standby(const char *name);

/* The same on the standby's own node, where Patroni's report on its fitness counts too. */
char *patroni_measure_self(void);

#endif
