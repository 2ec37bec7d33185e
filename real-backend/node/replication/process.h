/* The process of a server whose agent has no parameters that say how to reach it. */
#ifndef NODE_REPLICATION_PROCESS_H
#define NODE_REPLICATION_PROCESS_H

#include "core/util/strv.h"

/* Starts as zeroes. */
struct db_process {
    char *pid;
    struct strv arguments, environment;
};

/* Finds the one process with this name and, unless that is NULL, this argument. Returns NULL, or a
 * malloc'd PROBLEM (probe.h). */
char *db_process_find(struct db_process *ret, const char *name, const char *argument);

/* Does a process of this name run on the node itself, and not in one of its containers? */
bool db_process_exists(const char *name);

/* Returns a variable of its environment, or NULL. */
const char *db_process_variable(const struct db_process *process, const char *name);

void db_process_clear(struct db_process *process);

#endif
