/* Runs a user's probe in the background, and decides whether its last answer still counts.
 *
 * A good answer becomes unknown when the cluster has changed since it was asked for, or when the
 * next one is late. A bad answer stays until it is replaced. STORAGE.md has the contract. */
#ifndef NODE_REPLICATION_USER_PROBE_H
#define NODE_REPLICATION_USER_PROBE_H

#include "core/services/fact.h"

#include <sys/types.h>

/* Starts as zeroes. All times are monotonic. */
struct user_probe {
    enum cau_fact answer; /* unknown: the probe has failed */
    char *message;        /* its first line, or how it failed; NULL before the first answer */
    cau_msec asked_at, answered_at; /* of that answer */

    pid_t runner; /* 0: the probe is not running */
    int pipe;     /* from the runner */
    cau_msec started_at;
    cau_msec late_at;    /* from then on, the previous answer does not count */
    cau_msec wait_until; /* user_probe_collect() blocks until then */

    uint64_t cluster;              /* hash of the cluster's operations and standby attributes */
    cau_msec changed_at, check_at; /* when it was found to differ, and when to compare again */
};

/* Runs a probe once, and waits for it. `ret_message` is malloc'd. */
enum cau_fact user_probe_run(const char *path, char **ret_message);

/* Starts the probe if it is due. `requested`: the coordinator wants a current answer. */
void user_probe_start(struct user_probe *probe, const char *path, bool requested);

/* Waits briefly if a current answer is needed. Returns false if there is none, else `answer` and
 * `message` count. */
bool user_probe_collect(struct user_probe *probe);

void user_probe_clear(struct user_probe *probe);

#endif
