/* Chooses the holds and bans (node/cluster/hold.h) to write and to delete [SPEC 9.12, 9.24]. */
#ifndef REAL_GUARD_HOLD_H
#define REAL_GUARD_HOLD_H

#include "core/util/strv.h"
#include "real-backend/coordinator/guard.h"

/* Starts as all zero. It borrows names from the snapshot. */
struct hold_changes {
    struct wire_hold *holds;
    struct wire_ban *bans;
    uint32_t hold_count, ban_count;
    struct strv releases, primaries;
    struct strv texts; /* owns the other strings of `holds` */
};

void hold_changes_clear(struct hold_changes *changes);

/* Points the request to the changes. */
void hold_changes_fill(const struct hold_changes *changes, struct wire_request *request);

/* Adds the holds that the node's return needs. */
void guard_hold_set(struct hold_changes *changes, const struct guard *guard,
                    const struct snapshot_node *node);

/* Does a copy that has failed need a hold, and can that be written? */
bool guard_hold_is_missing(const struct guard *guard, uint32_t node, uint32_t index);

/* Adds the hold for the node's copy of the service with this index. */
void guard_hold_add(struct hold_changes *changes, const struct guard *guard,
                    const struct snapshot_node *node, uint32_t index);

/* Makes the request depend on the primaries of the node's outdated copies still being members. */
void guard_require_primaries(struct hold_changes *changes, const struct guard *guard,
                             const struct snapshot_node *node);

/* Gives the node's copy of the service with this index the ban that it needs, or lifts it. */
void guard_ban_change(struct hold_changes *changes, const struct guard *guard,
                      const struct snapshot_node *node, uint32_t index);

/* Releases the node's holds that may end. */
void guard_hold_release(struct hold_changes *changes, const struct guard *guard,
                        const struct snapshot_node *node);
bool guard_hold_is_releasable(const struct guard *guard, const struct snapshot_node *node);

/* Lets the holds for a copy record that it has caught up, if it has [SPEC 9.25]. */
void guard_hold_confirm(struct hold_changes *changes, const struct guard *guard, uint32_t node,
                        uint32_t index);

/* Is the hold from an earlier run, and its replica shown to be in sync by now? */
bool guard_hold_is_obsolete(const struct guard *guard, const struct hold *hold);

/* Is it obsolete or expired, or has the primary moved, which it could then draw back? */
bool guard_hold_is_stale(const struct guard *guard, const struct hold *hold, cau_msec now);

#endif
