/* A run before it has the lock. The core knows nothing of it being canceled there, because nothing
 * has happened yet: the coordinator just exits.
 *
 * The cluster records that such a run is wanted: by an entry (node/cluster/waiting.h) or, for the
 * self-updating role, by the role's due time. `caucus stop` removes that record, and then writes a
 * Stop request to wake the coordinator. The coordinator checks the record when it sees a request,
 * and in any case just before it claims the lock, so one that was dead or cut off obeys too. */
#ifndef RUN_WAITING_H
#define RUN_WAITING_H

#include "core/event.h"
#include "real-backend/run/command.h"

struct run;

struct run_waiting {
    uint64_t request_seen; /* the latest Stop that was looked into */
    int exit_code;         /* if not 0, the run must not begin; a message was printed */
    bool has_entry;
    bool checked; /* before the claim, which may have to be tried again */
};

/* Call after the core's first event. `resumed`: an earlier process has made the entry. */
void run_waiting_begin(struct run_waiting *waiting, const struct run *run, bool resumed);

/* Call with each later event, before the core gets it. May set waiting->exit_code. */
void run_waiting_on_event(struct run_waiting *waiting, const struct run *run,
                          const struct cau_event *event);

/* Removes the entry of a run that has ended without the lock. */
void run_waiting_end(struct run_waiting *waiting, const struct run *run);

/* Does a run hold the lock, or rest? A lock that was taken by hand is no run. */
bool run_has_begun(const struct snapshot *snapshot);

/* For `caucus stop`: cancels all such runs, and sets `ret_any` if there was one. Returns 0, or an
 * exit code after a message. */
int run_waiting_cancel(const struct run_request *request, const struct real_cluster *cluster,
                       const struct real_answer *answer, bool *ret_any);

/* Returns whether the cluster has the entry of such a run. */
bool run_waiting_exists(const struct run_request *request, const struct real_cluster *cluster,
                        const struct real_answer *answer);

/* Removes a request that has done its work of waking. */
void run_waiting_acknowledge(const struct real_cluster *cluster, const struct real_answer *answer);

#endif
