/* Did somebody shut a node down in an orderly way when it last left the membership, and is its
 * fencing still to come? */
#ifndef REAL_DEPARTURE_H
#define REAL_DEPARTURE_H

#include "real-backend/coordinator/snapshot.h"

/* Begins as zeroes. */
struct departure {
    uint64_t boot_id;           /* the latest that the node has reported */
    cau_msec fenced_at;         /* its last fencing, as of when it was last seen as a member */
    cau_msec fencing_failed_at; /* likewise, the last failed attempt */
    unsigned long dc;           /* Corosync's id of the DC at that time, or 0 */
    bool announced;             /* the node itself has reported its shutdown since then */
    bool absent;                /* from the latest snapshot's membership */
    bool witnessed;             /* a snapshot has explained the exit that precedes its next boot */
    bool pending;               /* no member for a moment, as in an election, but it has not left */
    bool orderly;
    bool fencing_unknown; /* the fencer's history has not been read since it left */
    bool fencing_pending; /* in the latest snapshot */
    bool fencing_is_news; /* a pending fencing is no leftover from before the first snapshot */
};

/* Each must be called with every report of the node, and every snapshot that makes a view. */
void departure_on_boot(struct departure *departure, uint64_t boot_id, bool follows_shutdown);
void departure_on_snapshot(struct departure *departure, const struct snapshot *snapshot,
                           const struct snapshot_node *node, bool reachable);

/* False if it is not known. */
bool departure_was_orderly(const struct departure *departure);

/* A node that boots quickly rejoins before it is fenced for its crash. Pacemaker then shows it as
 * clean, and still switches it off. An entry that was pending on a clean node from the start does
 * not count, since Pacemaker before 2.1 could leave one in the history for good. */
bool departure_awaits_fencing(const struct departure *departure);

/* Pacemaker keeps a failed attempt in its history after the node has returned. That one says
 * nothing about the next loss. */
bool departure_has_new_fencing_failure(const struct departure *departure,
                                       const struct snapshot_node *node);

#endif
