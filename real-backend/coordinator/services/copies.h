/* Describes the copies of real databases to core/services/copies.h, and keeps its records
 * [SPEC 9.24, 9.25]. */
#ifndef REAL_SERVICES_COPIES_H
#define REAL_SERVICES_COPIES_H

#include "real-backend/coordinator/guard.h"

/* All zero is empty. */
struct copy_tracker {
    struct tracked_service *list;
    uint32_t count;
    char *nodes;          /* the names by which the records are ordered */
    cau_msec seen_at;     /* the last update */
    cau_msec blind_since; /* 0: the cluster is in sight, and has quorum */
    bool lacked_quorum;   /* a snapshot since then has shown a lack of quorum */
    bool bans_differ;     /* some copy had another ban or hold then than it needs */
};

void copy_tracker_clear(struct copy_tracker *tracker);

/* Updates all records. `guard->snapshot` is NULL while the cluster cannot be seen. */
void copy_tracker_update(struct copy_tracker *tracker, const struct guard *guard, cau_msec now);

/* Returns when a run has drained the node, if it is still in that standby and the service went on
 * without its copy. Otherwise returns 0. */
cau_msec copy_left_behind_at(const struct snapshot *snapshot, const struct service *service,
                             const struct snapshot_node *node);

/* The functions below use guard->rules->copies, which must have been updated from the guard's
 * snapshot. `node` and `index` are positions among its nodes and services. */

/* Returns the record of a copy; an empty one if the service is not tracked. */
const struct cau_copy_record *guard_copy(const struct guard *guard, uint32_t node, uint32_t index);

/* Returns since when that copy has been outdated, or 0 if that is not known. */
cau_msec guard_copy_outdated_at(const struct guard *guard, uint32_t node, uint32_t index);

/* Does the CIB have another ban for the copy, or for any on the node, than it needs? */
bool guard_ban_differs(const struct guard *guard, uint32_t node, uint32_t index);
bool guard_any_ban_differs(const struct guard *guard, uint32_t node);

void guard_copies_add_facts(const struct guard *guard, uint32_t node, struct cau_node_facts *facts);

/* Appends the words about copies to the note of a drain; see guard_note.c. */
void guard_copies_append_note(const struct guard *guard, uint32_t node, struct cau_text *text);

#endif
