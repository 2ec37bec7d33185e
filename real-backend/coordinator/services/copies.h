/* Describes the copies of real databases to core/services/copies.h, and keeps its records
 * [SPEC 9.24, 9.25]. */
#ifndef REAL_SERVICES_COPIES_H
#define REAL_SERVICES_COPIES_H

#include "core/services/copies.h"
#include "real-backend/coordinator/guard.h"

/* All zero is empty. */
struct copy_tracker {
    struct tracked_service *list;
    uint32_t count;
    char *nodes; /* the names by which the records are ordered */
};

void copy_tracker_clear(struct copy_tracker *tracker);

/* Updates all records. `guard->snapshot` is NULL while the cluster cannot be seen. */
void copy_tracker_update(struct copy_tracker *tracker, const struct guard *guard, cau_msec now);

/* Fills an empty tracker from one snapshot, even if that lacks quorum. */
void copy_tracker_judge(struct copy_tracker *tracker, const struct guard *guard, cau_msec now);

/* Returns wire_request.primaries for a write of that lock, malloc'd; or NULL. */
char *copy_tracker_format(const struct copy_tracker *tracker, const struct cau_lock *lock);

/* Returns cau_copy.term of the primary on that node. */
uint32_t copy_find_term(const struct guard *guard, const struct service *service, const char *node);

/* `node` and `index` are positions among the snapshot's nodes and services. */

/* Describes the copies of a promotable service, one for each node; malloc'd. */
struct cau_copy *guard_copies(const struct guard *guard, uint32_t index);

/* The functions below use guard->rules->copies, which must have been updated from the guard's
 * snapshot. */

/* Returns the record of a copy; an empty one if the service is not tracked. */
const struct cau_copy_record *guard_copy(const struct guard *guard, uint32_t node, uint32_t index);

void guard_copies_add_facts(const struct guard *guard, uint32_t node, struct cau_node_facts *facts);

#endif
