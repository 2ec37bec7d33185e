/* Layer 4 of the core: the run machine, its lock, and the admission of nodes.
 * Internal to the core. A file calls only those that are listed before it, and lower layers. */
#ifndef CAU_RUN_LAYER_H
#define CAU_RUN_LAYER_H

#include "core/node/node.h"

/* ---- level.c ---- */
/* When all nodes have their results: raises it if that is due. True: nothing is awaited. */
bool cau_level_settled(struct cau_core *core, struct cau_actions *ret);
void cau_level_result(struct cau_core *core, const struct cau_result *result);
/* Before the last record: what its notes say of the level. */
void cau_level_conclude(struct cau_core *core);

/* ---- marked.c ---- */
/* Must the node's turn wait for a marked node? Stops the run if it is offered a suspect. */
bool cau_marks_hold_back(struct cau_core *core, struct cau_node *node);
/* Has the run withheld an update from some node? */
bool cau_marks_withhold(const struct cau_core *core);
/* When all nodes have their results: marks those that were lost or cut short. */
void cau_marks_at_end(struct cau_core *core);
/* Marks a node that an abandoned run has changed and not checked. `stored` is its progress. */
void cau_marks_inherit(struct cau_core *core, uint32_t index, const struct cau_node *stored,
                       uint8_t stop_why, bool drain_unproven);
/* Sets the note Suspect if any node is marked. */
void cau_marks_note(struct cau_core *core);
/* Stops a new run if a service keeps failing already, since it would blame its own updates for that
 * [SPEC 10.10]. */
void cau_marks_check_failing(struct cau_core *core);

/* ---- auto_rollback.c ---- */
/* Sets CAU_NOTE_ROLLBACK_DUE, once the run has its status. */
void cau_auto_rollback_note(struct cau_core *core);

/* ---- closing.c ---- */
/* When all nodes have their results: takes the closing look, and raises the level if that is due.
 * True: the report can follow. */
bool cau_closing_advance(struct cau_core *core, struct cau_actions *ret);
/* Returns when the wait for a failover times out, or CAU_NEVER. */
cau_msec cau_closing_deadline(const struct cau_core *core);
/* Sets the first cause in the ClusterResult record of a run that has not succeeded. */
void cau_closing_find_cause(const struct cau_core *core, struct cau_record *result);

/* ---- transitions.c ---- */
void cau_run_abort(struct cau_core *core, enum cau_reason why, struct cau_actions *ret);
void cau_run_conclude(struct cau_core *core);
void cau_run_begin_scanning(struct cau_core *core);
void cau_run_save_report(struct cau_core *core, struct cau_actions *ret);
void cau_run_report(struct cau_core *core, struct cau_actions *ret);
/* Is a node offline although require_all_nodes_online is set? [SPEC 1.5] */
bool cau_run_lacks_required_node(const struct cau_core *core);
/* Returns a service whose writes the update of some node could lose, or 0 [SPEC 9.26]. A run that
 * has begun goes on, so that it can bring its nodes back, and refuses each such drain. */
uint32_t cau_run_find_unprotected(const struct cau_core *core);
void cau_run_end_recovery(struct cau_core *core, struct cau_actions *ret);
void cau_run_locked(struct cau_core *core, struct cau_actions *ret);

/* ---- progress_v1.c ---- */
/* `node` has the other fields of the row. */
struct cau_node_stored cau_convert_v1_flags(const struct cau_node *node, uint16_t flags);

/* ---- progress_record.c ---- */
bool cau_load_progress(struct cau_core *core, const void *data, size_t size);
/* For progress that is about to be replaced instead of continued: see cau_marks_inherit(). */
void cau_abandon_progress(struct cau_core *core, const void *data, size_t size);

/* ---- lock.c ---- */
void cau_copy_lock(struct cau_lock *to, const struct cau_lock *from);
void cau_lock_begin(struct cau_core *core, struct cau_actions *ret);
void cau_lock_result(struct cau_core *core, const struct cau_result *result,
                     struct cau_actions *ret);
void cau_lock_release(struct cau_core *core);
void cau_lock_advance(struct cau_core *core, struct cau_actions *ret);
cau_msec cau_lock_deadline(const struct cau_core *core);

/* ---- takeover.c ---- */
void cau_forget_in_flight(struct cau_core *core, struct cau_actions *ret);
void cau_recover(struct cau_core *core);

/* ---- rest.c ---- */
/* Lets a new run wait for its first window. False: it need not. */
bool cau_rest_first(struct cau_core *core);
/* Unless something is still under way. `next` is the node whose turn does not fit, or NULL. */
void cau_rest_begin(struct cau_core *core, enum cau_reason why, cau_msec until,
                    const struct cau_node *next, struct cau_actions *ret);
/* It rests, and holds nothing of the cluster. */
bool cau_rest_reached(const struct cau_core *core);

/* ---- sites.c ---- */
/* Must this waiting node wait for an earlier site? Reports that if a slot is free. */
bool cau_site_holds_back(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
/* Reports that such a wait has ended, or is for another node now. */
void cau_site_update_wait(struct cau_core *core, struct cau_actions *ret);

/* ---- admit.c ---- */
void cau_admit(struct cau_core *core, struct cau_actions *ret);

/* ---- view.c ---- */
void cau_take_view(struct cau_core *core, const struct cau_view *view);

/* ---- run.c ---- */
void cau_run_start(struct cau_core *core, struct cau_actions *ret);
void cau_run_report_result(struct cau_core *core, const struct cau_result *result);
void cau_run_timers(struct cau_core *core, struct cau_actions *ret);
void cau_run_advance(struct cau_core *core, struct cau_actions *ret);
cau_msec cau_run_deadline(const struct cau_core *core);

/* ---- bans.c ---- */

void cau_bans_forget(struct cau_core *core);
/* Call this with a node's old and new facts. It clears what the new ones say about copies if the
 * options turn bans off. */
void cau_bans_take_facts(struct cau_core *core, const struct cau_node_facts *before,
                         struct cau_node_facts *now);
void cau_bans_advance(struct cau_core *core, struct cau_actions *ret);
void cau_bans_result(struct cau_core *core, const struct cau_result *result,
                     struct cau_actions *ret);
/* Returns whether the run has to keep its lock, because a ban is about to be written or
 * lifted. With `awaits_catch_up`, it also waits for a copy that is measured to be behind. */
bool cau_bans_are_awaited(struct cau_core *core, bool awaits_catch_up);

#endif
