/* Is the storage whole that this node has a part in? Contract: core/manual/STORAGE.md. */
#ifndef NODE_STORAGE_H
#define NODE_STORAGE_H

#include "real-backend/node/base/job.h"
#include "real-backend/node/replication/user_probe.h"

/* The owner's own word on storage: root's, writable by nobody else. */
#define STORAGE_PROBE "/etc/caucus/storage-probe"

/* What is known; begins with zeroes. */
struct storage {
    char *drbd;       /* what is wrong, "" = nothing; NULL = not known yet */
    cau_msec drbd_at; /* monotonic: when to look again by itself, not before */
    struct user_probe probe;
    char *sentence; /* of both together */
};

/* Looks again where it is time to, or at all of it if `now`. Returns the sentence, "" = it is
 * whole; it lives until the next call. */
const char *storage_see(struct storage *storage, bool now);
void storage_done(struct storage *storage);

/* Measures it once, and waits for the answer. */
bool storage_is_whole(void);

/* What `drbdsetup status` says, or /proc/drbd of DRBD 8; malloc'd, "" = nothing is wrong. */
char *storage_drbd9(const char *status);
char *storage_drbd8(const char *proc);

#endif
