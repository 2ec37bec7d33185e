/* Finds out whether a PostgreSQL primary has all writes of its predecessor [SPEC 9.25].
 *
 * A clean shutdown writes a checkpoint after the last commit. If that is the last record of the
 * timeline which the new primary has left, it has received everything. */
#ifndef NODE_REPLICATION_SHUTDOWN_PROOF_H
#define NODE_REPLICATION_SHUTDOWN_PROOF_H

#include "real-backend/node/replication/postgres.h"

/* Appends the PROBE_TIMELINE and PROBE_FOLLOWS of that primary, or PROBE_GAP if its node lacks the
 * program that reads the log. */
void shutdown_proof_report(struct cau_text *report, const struct postgres_server *server);

#endif
