/* Finds out whether the coordinator that holds the lock is alive. */
#ifndef RUN_LIVENESS_H
#define RUN_LIVENESS_H

#include "real-backend/run/command.h"

enum run_liveness {
    RUN_UNKNOWN, /* it is on another machine, and has renewed its lock in time */
    RUN_ALIVE,   /* its process is on this machine */
    RUN_DEAD,    /* that process has ended */
    RUN_SILENT,  /* it is on another machine, and has missed its heartbeat; these two count as dead
                  */
};

enum run_liveness run_find_liveness(const struct snapshot *snapshot);

/* Returns what distinguishes a process from all others on any machine, malloc'd; NULL if it cannot
 * be read. */
char *run_identify_process(long pid);

#endif
