/* The processes that a session has begun, and what they say. */
#ifndef NODE_JOBS_H
#define NODE_JOBS_H

#include "real-backend/protocol/wire.h"

#include <sys/types.h>

/* Bytes in a row; of what is read, the line that has not ended yet. */
struct lines {
    char *data;
    size_t size, capacity;
};

void lines_add(struct lines *lines, const char *data, size_t size);
void lines_drop(struct lines *lines, size_t size); /* at the front */
/* Reads what there is, and hands on each whole line with its end. False: no more is to come. */
bool lines_read(struct lines *lines, int fd, void (*each)(void *ctx, const char *line, size_t size),
                void *ctx);

/* One process: a job with its request, or the watcher. */
struct child {
    struct lines lines;
    uint64_t n; /* of the request; 0 = the watcher */
    pid_t pid;
    int fd;           /* it talks there */
    int asks;         /* the watcher hears there; -1 */
    bool ended;       /* its END has been said: nothing more is to come */
    bool sends_files; /* it changes nothing, and may wait for the coordinator */
    bool mute;        /* a watcher that was replaced: not listened to any more */
};

/* Starts the process of a request. 0 or -errno. */
int job_start(struct child *ret, const struct wire_request *request, enum cluster_kind kind);

/* Starts the watcher. */
int watcher_start(struct child *ret, bool cluster, bool inhibitors, enum cluster_kind kind);

/* The request whose END this line is, or 0. */
uint64_t line_ends(const char *line, size_t size);

/* Its process has ended or is about to: reaps it. */
void child_done(struct child *child);

#endif
