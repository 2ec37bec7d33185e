/* Layer 2 of the core: whether quorum, feature sets and windows allow an action now.
 * Internal to the core. A file calls only those that are listed before it, and lower layers. */
#ifndef CAU_GUARD_LAYER_H
#define CAU_GUARD_LAYER_H

#include "core/base/base.h"

/* ---- feature_set.c ---- */
/* Takes in what a member's facts say. */
void cau_feature_set_see(struct cau_core *core, struct cau_node *node);
/* Would a restart lock this node out, or another one of ours? Would an installation, another? */
bool cau_feature_set_bars_restart(const struct cau_core *core, const struct cau_node *node);
bool cau_feature_set_bars_install(const struct cau_core *core, const struct cau_node *node);
/* This node's restart is barred, and waiting will not help. */
bool cau_feature_set_bars_for_good(const struct cau_core *core, const struct cau_node *node);
/* Is it out, and can it not come back by itself? */
bool cau_feature_set_lost(const struct cau_core *core, const struct cau_node *node);
/* The same for the account, where a node that the run never saw counts as old as the oldest did. */
bool cau_feature_set_locked_out(const struct cau_core *core, const struct cau_node *node);
/* OsRollingUpgrade: stops the run unless all nodes are offered the same upgrade, or have it. */
void cau_feature_set_check_targets(struct cau_core *core, struct cau_actions *ret);
/* Does every node have the same feature set, as far as it was seen? */
bool cau_feature_set_all_alike(const struct cau_core *core);
void cau_feature_set_announce(struct cau_core *core, struct cau_actions *ret);

/* ---- guard.c ---- */
enum cau_reason cau_guard_cluster(const struct cau_core *core);
/* What is wrong with the node itself, so that it cannot be taken out; NONE: nothing is. */
enum cau_reason cau_guard_fault(const struct cau_node *node);
/* What is known about quorum, as core/quorum/quorum.h asks for it. */
void cau_guard_facts(const struct cau_core *core, struct cau_quorum_facts *ret);
enum cau_reason cau_guard_admit(const struct cau_core *core, const struct cau_node *node);
enum cau_reason cau_guard_suspend(const struct cau_core *core, const struct cau_node *node);
enum cau_reason cau_guard_install(const struct cau_core *core, const struct cau_node *node);
enum cau_reason cau_guard_restart(const struct cau_core *core, const struct cau_node *node);
bool cau_guard_is_permanent(const struct cau_core *core, const struct cau_node *node,
                            enum cau_reason why);
bool cau_guard_never_allows(const struct cau_core *core, uint32_t node);

/* ---- window.c ---- */
cau_msec cau_window_first_fit(const struct cau_core *core, cau_msec earliest, cau_msec length);
/* From when on the node's turn fits into a window: now, later, or CAU_NEVER. */
cau_msec cau_window_next_turn(const struct cau_core *core, const struct cau_node *node);
/* Until when work on the node may begin. */
cau_msec cau_window_deadline(const struct cau_core *core, const struct cau_node *node);
/* May the run lose the latest window? */
bool cau_defer_allowed(const struct cau_core *core);
/* Defers the node to a later window if it may. Returns whether it did. */
bool cau_defer(struct cau_core *core, struct cau_node *node);
/* When to ask again after "not now", by `end`. CAU_NEVER: the window has no room for that. */
cau_msec cau_defer_next_try(struct cau_core *core, struct cau_node *node, cau_msec end);
/* Counts a lost window, as a rest begins. */
void cau_defer_count(struct cau_core *core);
/* The node has got further, so its earlier waits and the idle windows are forgotten. */
void cau_window_mark_used(struct cau_core *core, struct cau_node *node);
/* For these two, `next` is the first node whose turn no longer fits into the window. */
bool cau_window_idle_too_often(const struct cau_core *core, const struct cau_node *next);
void cau_window_count_idle(struct cau_core *core, const struct cau_node *next);

/* ---- suspects.c ---- */
/* Is the run in a state in which a new failure on this node counts? */
bool cau_service_judges_failures(const struct cau_core *core, const struct cau_node *node);
/* Has it a suspect installed, or has its service failed even after the rollback? */
bool cau_trial_needs_evidence(const struct cau_node *node);
/* Has it passed its turn, and kept its mark? */
bool cau_trial_has_passed(const struct cau_node *node);
/* Likewise, and its installed suspects wait for the service. */
bool cau_trial_is_pending(const struct cau_node *node);
/* Is there such a node, and has the run had no verdict yet? */
bool cau_verdict_is_pending(const struct cau_core *core);
/* May a marked node pass although its service runs elsewhere, and be judged when that arrives? */
bool cau_trial_awaits_service(const struct cau_node *node);
/* Do marks hold this run back? */
bool cau_marks_enforced(const struct cau_core *core);
/* The mode of the node's next scan: enum cau_allowed_suspects. */
uint8_t cau_suspects_allowed(const struct cau_core *core, const struct cau_node *node);
/* Returns what local.retry becomes after a scan. */
enum cau_retry_phase cau_retry_next_phase(const struct cau_core *core, const struct cau_node *node);
/* Would a scan now withhold other updates than its last one, because the mode has changed? */
bool cau_scan_is_outdated(const struct cau_core *core, const struct cau_node *node);
/* Is it still broken, with no fix on offer? Updates would only erase the record of its failure. */
bool cau_trial_is_futile(const struct cau_core *core, const struct cau_node *node);
/* Returns a service that a mark is about, and that fails on this marked node; or 0. */
uint32_t cau_trial_failing_service(const struct cau_core *core, const struct cau_node *node);
/* Does the returned node miss only an instance of a marked node whose turn is ahead? [SPEC 10.3] */
bool cau_trial_explains_shortage(const struct cau_core *core, const struct cau_node *node);
/* For a node on trial. These assume that the run's gates and post script agree. */
enum cau_mark_evidence cau_trial_evidence(const struct cau_core *core, const struct cau_node *node);
enum cau_reason cau_trial_verdict(const struct cau_core *core, const struct cau_node *node);
/* Was the marked node updated without a standby of ours, and is its old failure still on record? */
bool cau_trial_owes_cleanup(const struct cau_core *core, const struct cau_node *node);
/* The gates that the node's own failure would keep closed: enum cau_check_kind. */
uint8_t cau_trial_excused_gates(const struct cau_core *core, const struct cau_node *node);

#endif
