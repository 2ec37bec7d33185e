/* What the drivers share: running a database's client, and writing the lines of a report.
 *
 * A replica is in sync when it reaches, within a second, the position that the primary had when the
 * measurement began. The limit is a time, since under load a healthy replica is always some bytes
 * behind, and any number of bytes takes long on some link. The lag that the servers report would
 * not do: it describes the last write that arrived, not the backlog. */
#ifndef NODE_REPLICATION_CLIENT_H
#define NODE_REPLICATION_CLIENT_H

#include "real-backend/node/replication/instances.h"
#include "real-backend/node/replication/probe.h"

#define DB_MB            ((uint64_t)1 << 20)
#define DB_QUERY_MS      10000
#define DB_NOT_CONNECTED "is not connected to the primary"
#define DB_NOT_PRIMARY   "replicates from a server that is not the primary"

/* Sleeps before an attempt to find the replica in sync, counted from 0. False: the time is over. */
bool db_await_attempt(unsigned attempt);

/* Runs a client and returns its output, malloc'd. On failure it returns NULL and replaces
 * `*problem` as by db_problem(). */
char *db_run_client(struct node_tool tool, const char *password, const char *const *permanent,
                    char **problem);

/* Returns the PROBLEM of a client that could not be started (-errno), malloc'd. */
char *db_cannot_run(const char *program, int error);

/* Turns a client's error message into a PROBLEM without the password; malloc'd. It is PROBE_UNABLE
 * if the message contains one of the NULL-terminated `permanent`, else PROBE_UNKNOWN. */
char *db_problem(const char *message, const char *password, const char *const *permanent);

/* Returns what follows `key` in the last line that begins with it, without the blanks around it;
 * malloc'd. "" if there is no such line. */
char *db_field(const char *text, const char *key);

/* Returns "is catching up, over 4 MB behind", malloc'd. */
char *db_catching_up(uint64_t bytes);

/* Appends "over 4 MB", rounded down to a power of two so that the report seldom changes. */
void db_append_amount(struct cau_text *text, uint64_t bytes);

void db_append_line(struct cau_text *report, const char *service, const char *subject,
                    const char *problem);

/* A driver's report for a database that is measured on the replica's node, if the server's socket
 * exists. */
bool db_report_local(const struct db_instance *instance, struct cau_text *report,
                     const char *socket);

#endif
