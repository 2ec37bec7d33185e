/* The looks of all nodes, joined into a view.
 *
 * What only a node knows comes from its own session; what the cluster is comes from two members,
 * the observers, of which the first speaks for it. They are chosen so that they stay: a quorate
 * partition before another, a member before one that has just booted, nobody who is about to be
 * taken out while others are there, the second at another site than the first. Nothing here knows
 * of sessions, loops or clocks. */
#ifndef REAL_VIEW_H
#define REAL_VIEW_H

#include "core/driver/words.h"
#include "real-backend/coordinator/guard.h"

struct real_view;

/* `sites` has each node's as known before, or is NULL. Both must live as long. */
struct real_view *real_view_new(const struct cau_names *names, const char *const *sites,
                                enum cluster_kind kind);
void real_view_free(struct real_view *view);

/* The rules by which the service guard judges this view's snapshots. The owner of the view sets
 * their options and their run. */
struct guard_rules *real_view_rules(struct real_view *view);

/* What has been measured of a node (capabilities.h). The owner of the view fills it. */
struct measurements *real_view_measurements(struct real_view *view, uint32_t node);

/* The marks of the last view. The owner of the view adds its changes. */
struct marks *real_view_marks(struct real_view *view);

/* The scheduler's answer to what would run with this drained node in service; NULL forgets it. */
void real_view_set_in_service(struct real_view *view, uint32_t node, const char *simulate_xml);

/* What happens to a node's session. Down also says that a first try has failed. */
void real_view_up(struct real_view *view, uint32_t node);
void real_view_down(struct real_view *view, uint32_t node);

/* A look of the node's came, taken not before `seen_at` (the coordinator's clock). */
void real_view_look(struct real_view *view, uint32_t node, const struct wire_look *look,
                    cau_msec seen_at, cau_msec now);

/* The node is about to be taken out or restarted, or no more: it had better not be an observer. */
void real_view_spare(struct real_view *view, uint32_t node, bool spare);

/* Pacemaker and Corosync are being stopped there, or run again: meanwhile it is no observer. */
void real_view_stack_stopped(struct real_view *view, uint32_t node, bool stopped);

/* While `pending`, views show the node as busy whatever it last reported. */
void real_view_set_pending(struct real_view *view, uint32_t node, bool pending);

/* Chooses the observers anew. Afterwards real_view_watches says who is to tell all of the cluster:
 * those chosen, and whoever they replace until they have told something themselves. */
void real_view_choose(struct real_view *view, cau_msec now);
bool real_view_watches(const struct real_view *view, uint32_t node);

/* Is everything known that can be known at the beginning: of each node whether it answers, and the
 * observers' snapshots? */
bool real_view_complete(const struct real_view *view);

/* Has everybody who answers been seen at `since` or later? With `observers_only` those alone. */
bool real_view_fresh(const struct real_view *view, cau_msec since, bool observers_only);

/* From now on, looks may take that long: see trim_look_ms. */
void real_view_expect(struct real_view *view, cau_msec look_ms);

/* How long a look at the cluster is waited for: `least`, or longer where they take long. */
cau_msec real_view_patience(const struct real_view *view, cau_msec least);

/* An OBSERVE that began at `since` is over: older reports of SBD disks count as unknown. */
void real_view_observed(struct real_view *view, cau_msec since);

/* What was seen of the cluster before `since` no longer counts: whoever told it does not answer. */
void real_view_expire(struct real_view *view, cau_msec since);

/* Treats the replication report of each node not seen since then as unknown, until it answers. */
void real_view_mark_late(struct real_view *view, cau_msec since);

/* Does the node report on replication, and has an instance started since it was last asked? */
bool real_view_needs_report(const struct real_view *view, uint32_t node);

/* True when a fact differs from the view told last, or `whole` is wanted. Its array is valid until
 * the next call. */
bool real_view_take(struct real_view *view, bool whole, cau_msec now, struct cau_view *ret);

/* Has the speaker handed over to one whose snapshot is older than what was told? That could undo a
 * change, such as a suspend: no changes are told until the new speaker has looked again. */
bool real_view_behind(const struct real_view *view);

/* What the speaker told, NULL when nobody speaks. */
const struct snapshot *real_view_snapshot(const struct real_view *view);
const struct snapshot_node *real_view_node(const struct real_view *view, uint32_t node);
/* The speaker itself, or CAU_NO_NODE; and since when its snapshot may be old. */
uint32_t real_view_speaker(const struct real_view *view);
cau_msec real_view_snapshot_at(const struct real_view *view);

/* When the votes became what the last view says: they were otherwise at `*ret_before`, and so at
 * `*ret_after`, by the coordinator's clock. Both CAU_NEVER when nobody speaks. */
void real_view_votes_at(const struct real_view *view, cau_msec *ret_before, cau_msec *ret_after);

/* The highest epoch of the lock that a reachable node remembers, or 0. */
uint64_t real_view_seen_epoch(const struct real_view *view);

/* Of the node's last look; "" and false when it does not answer. */
const char *real_view_boot(const struct real_view *view, uint32_t node);
const char *real_view_storage(const struct real_view *view, uint32_t node); /* what is wrong */
const char *real_view_sbd(const struct real_view *view, uint32_t node); /* also while it is down */
bool real_view_reachable(const struct real_view *view, uint32_t node);
bool real_view_busy(const struct real_view *view, uint32_t node);

/* Since when systemd has been seen starting units there; CAU_NEVER if it is not. */
cau_msec real_view_starting_since(const struct real_view *view, uint32_t node);

/* The limit that the CIB in the node's last look exceeded, for people; or NULL. */
const char *real_view_refusal(const struct real_view *view, uint32_t node);

/* Has the node reported that it cannot use the store? */
bool real_view_lacks_store(const struct real_view *view, uint32_t node);

#endif
