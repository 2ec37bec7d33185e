/* Replication of the databases on this node, for the watcher's looks (wire_node.replication).
 *
 * Each line of the report has three fields with tabs between them:
 *
 *     SERVICE  SUBJECT  PROBLEM
 *
 * SUBJECT is the name of a standby of this node's primary, or one of the signs below. PROBLEM is
 * empty for a replica that is in sync, else it continues "the replica on NODE ...". A SERVICE of
 * "*" stands for all services. A node without databases and probes reports "". */
#ifndef NODE_REPLICATION_PROBE_H
#define NODE_REPLICATION_PROBE_H

#include "core/services/fact.h"
#include "core/time.h"
#include "real-backend/protocol/node.h"

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* A user's probes, each named after its service. */
#define REPLICA_PROBES "/etc/caucus/replica-probes"

/* A file for each service, with the term of the primary whose writes this node has received. */
#define HANDOVER_PROOFS NODE_RUN "/handovers"

/* Subjects. All but the first three have a value in place of PROBLEM. */
#define PROBE_ANY         "*" /* if this node has the primary: all replicas without a line */
#define PROBE_LOCAL       "." /* this node's replica */
#define PROBE_USER        "!" /* the same, by the user's probe */
#define PROBE_SYNCHRONOUS "=" /* the standbys that a commit waits for, in PostgreSQL's syntax */
#define PROBE_STREAMING   "+" /* the name of a standby that can acknowledge commits */
#define PROBE_NEEDED      "^" /* why this node's member cannot be spared now; it continues alike */
#define PROBE_PEERS       "~" /* how many members this node's is in contact with, itself included */
#define PROBE_GAP         "?" /* why some of the service's data is unmeasured or unsafe in a move */
#define PROBE_JOINS       "&" /* empty: a new member here joins the others before it serves */
#define PROBE_FOLLOWS     ">" /* this copy has all writes of the primary with that term */
#define PROBE_TIMELINE    "@" /* the term of this node's primary, if it is PostgreSQL */
#define PROBE_WORK        "%" /* what a stop of this server would destroy, such as "a backup" */
#define PROBE_SLOT        "$" /* the name of a logical slot that this server has */
#define PROBE_SLOT_IDLE                                                                            \
    "<" /* one of a primary whose absent consumer needs more than the usual WAL */
#define PROBE_LOG_KEPT   "[" /* the position from which this primary has its log */
#define PROBE_LOG_WANTED "]" /* the position that this replica can get only from the primary */

/* How a PROBLEM begins if nothing is known: temporarily, or until somebody changes the setup. */
#define PROBE_UNKNOWN "cannot be checked: "
#define PROBE_UNABLE  "cannot be measured: "

/* Part of a PROBLEM, or of wire_node.storage, while an answer is on its way. */
#define PROBE_PENDING " has not answered yet"

enum cau_fact probe_fact_of(const char *problem);

/* Returns what follows PROBE_UNKNOWN or PROBE_UNABLE, or else the whole PROBLEM. */
const char *probe_skip_prefix(const char *problem);

/* Starts as zeroes. The queries run in a worker process, so a database that hangs blocks nobody. */
struct replication_probe {
    char *report;       /* the latest, or NULL */
    pid_t worker;       /* 0: none */
    int socket;         /* to the worker */
    uint64_t requested; /* serial number of the latest request */
    uint64_t answered;  /* ... and of the latest that the worker has answered */
    cau_msec deadline;  /* for the next report */
    cau_msec start_at;  /* without a worker: when to look for a database again */

    bool of_patroni;     /* and not of the resources in a CIB */
    bool waits_for_slow; /* no later look follows, so a request waits for a slow driver too */

    struct service_probe *users; /* the files in REPLICA_PROBES */
    uint32_t user_count;
    char *combined; /* `report` and their lines */
};

/* Requests a report that is made from now on. No program is run on a node without a database. */
void replication_probe_request(struct replication_probe *probe);

/* The latest report, valid until the next call. After a request it waits a few seconds for the
 * answer; without one the report says that nothing is known. */
const char *replication_probe_report(struct replication_probe *probe);

void replication_probe_clear(struct replication_probe *probe);

#endif
