/* See departure.h.
 *
 * Pacemaker records a node as expected=down in three cases: the node has requested its shutdown, it
 * has been fenced, or it was lost before a new DC had met it (controld_join_dc.c). The record
 * therefore proves a shutdown only if the fencer's history has no new entry, and the DC has known
 * the node. Where the snapshots do not explain an exit, the node's own record counts once it is
 * back. */
#include "real-backend/coordinator/watch/departure.h"

#include <stdlib.h>

static unsigned long corosync_id(const struct snapshot_node *node)
{
    return strtoul(node->id, NULL, 10);
}

/* Returns the DC's id, or 0. The CIB still names a lost DC until the election is over. */
static unsigned long find_dc(const struct snapshot *snapshot)
{
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        if (node->is_dc && node->facts.member && node->facts.clean) {
            return corosync_id(node);
        }
    }
    return 0;
}

static void judge_exit(struct departure *departure, const struct snapshot *snapshot,
                       const struct snapshot_node *node)
{
    /* A DC knows each member, and each member knows the DC that it may succeed. */
    bool known_to_dc = departure->dc != 0 &&
                       (departure->dc == find_dc(snapshot) || departure->dc == corosync_id(node));
    /* A node that a run has suspended is restarted by that run. */
    bool possible = node->expected_down && node->facts.standby != CAU_STANDBY_OURS;
    departure->orderly = possible && (known_to_dc || departure->announced || node->shutting_down);
    departure->witnessed = departure->orderly || !possible;
    departure->absent = departure->fencing_unknown = true;
}

static void read_fencing(struct departure *departure, const struct snapshot_node *node)
{
    departure->fencing_pending = node->fencing_pending;
    departure->fencing_is_news |= !node->fencing_pending || !node->facts.clean;
    if ((departure->absent || departure->fencing_unknown) &&
        node->facts.fenced_at != departure->fenced_at) {
        departure->orderly = false;
        departure->witnessed = true;
    }
    departure->fencing_unknown = false;
    if (node->facts.member && node->facts.clean) {
        departure->fenced_at = node->facts.fenced_at;
        departure->fencing_failed_at = node->fencing_failed_at;
    }
}

void departure_on_boot(struct departure *departure, uint64_t boot_id, bool follows_shutdown)
{
    if (boot_id == departure->boot_id) {
        return;
    }
    if (!departure->witnessed) {
        departure->orderly = follows_shutdown;
    }
    departure->announced |= follows_shutdown && departure->boot_id != 0;
    departure->boot_id = boot_id;
    departure->witnessed = false;
}

void departure_on_snapshot(struct departure *departure, const struct snapshot *snapshot,
                           const struct snapshot_node *node, bool reachable)
{
    departure->pending = node->rejoining && !node->expected_down && !departure->absent;
    if (node->facts.member && node->facts.clean) {
        departure->dc = snapshot_lags_behind_corosync(snapshot) ? departure->dc : find_dc(snapshot);
        departure->announced = node->shutting_down;
        departure->absent = false;
        departure->witnessed = departure->witnessed && !reachable;
    } else if (!departure->absent && !departure->pending) {
        judge_exit(departure, snapshot, node);
    }
    if (!node->facts.clean) {
        departure->orderly = false;
        departure->witnessed = true;
    }
    if (snapshot->has_fencing_history) {
        read_fencing(departure, node);
    }
}

bool departure_was_orderly(const struct departure *departure)
{
    return departure->orderly && !departure->pending && !departure->fencing_unknown;
}

bool departure_has_new_fencing_failure(const struct departure *departure,
                                       const struct snapshot_node *node)
{
    return node->facts.fencing_failed && node->fencing_failed_at != departure->fencing_failed_at;
}

bool departure_awaits_fencing(const struct departure *departure)
{
    return departure->fencing_pending && departure->fencing_is_news;
}
