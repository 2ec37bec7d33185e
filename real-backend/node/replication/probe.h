/* Replication of the databases on this node, for the watcher's looks (wire_node.replication).
 *
 * The report has one line for each standby, of three fields with tabs between them:
 *
 *     SERVICE  STANDBY  PROBLEM
 *
 * PROBLEM is empty for a standby that is in sync, else it continues "the replica on NODE ...". A
 * STANDBY of "*" stands for all that have no line, a SERVICE of "*" for all services. A node
 * without such databases reports "". */
#ifndef NODE_REPLICATION_PROBE_H
#define NODE_REPLICATION_PROBE_H

#include "core/time.h"

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#define PROBE_ANY         "*"
#define PROBE_AGENT_PAF   "pgsqlms"
#define PROBE_AGENT_PGSQL "pgsql"

/* Starts as zeroes. The queries run in a worker process, so a database that hangs blocks nobody. */
struct replication_probe {
    char *report;       /* the latest, or NULL */
    pid_t worker;       /* 0: none */
    int socket;         /* to the worker */
    uint64_t requested; /* serial number of the latest request */
    uint64_t answered;  /* ... and of the latest that the worker has answered */
    cau_msec deadline;  /* for the answer to that request */
    cau_msec start_at;  /* without a worker: when to look for a database again */
};

/* Requests a report that is made from now on. No program is run on a node without a database. */
void replication_probe_request(struct replication_probe *probe);

/* The latest report, valid until the next call. After a request it waits a few seconds for the
 * answer; without one the report says that nothing is known. */
const char *replication_probe_report(struct replication_probe *probe);

void replication_probe_clear(struct replication_probe *probe);

#endif
