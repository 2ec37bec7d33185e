/* Layer 1 of the core: queues, counts, output, and the basic changes of a node and of the run.
 * Internal to the core. A file calls only those that are listed before it, and lower layers. */
#ifndef CAU_BASE_LAYER_H
#define CAU_BASE_LAYER_H

#include "core/state.h"

/* ---- queue.c ---- */
void cau_touch(struct cau_core *core, struct cau_node *node);
/* Queues the node again, once, behind the others of this step: what has become of them may forbid
 * its start [SPEC 3.3, 11.1]. Returns whether it did. */
bool cau_node_yields(struct cau_core *core, struct cau_node *node);
struct cau_node *cau_next_dirty(struct cau_core *core);
void cau_set_timer(struct cau_core *core, struct cau_node *node, cau_msec at);
void cau_touch_due(struct cau_core *core);
cau_msec cau_next_timer(const struct cau_core *core);
void cau_activate(struct cau_core *core, struct cau_node *node);
void cau_deactivate(struct cau_core *core, struct cau_node *node);
void cau_touch_active(struct cau_core *core);
void cau_touch_all(struct cau_core *core);

/* ---- tally.c ---- */
/* After a change of the node, before another one is looked at. */
void cau_recount(struct cau_core *core, const struct cau_node *node);
void cau_recount_all(struct cau_core *core);
void cau_tally_step(struct cau_core *core);
/* Is it in the active list, and does it count? */
bool cau_tally_has(const struct cau_core *core, uint32_t node, enum cau_count count);
/* Of the nodes in the active list but `node`: the votes of those that count; how many members, or
 * others, are between two turns; does one share a conflict group with it? */
void cau_tally_others(const struct cau_core *core, const struct cau_node *node,
                      enum cau_count count, uint32_t *ret_lost, uint32_t *ret_away);
uint32_t cau_tally_between(const struct cau_core *core, const struct cau_node *node, bool members);
bool cau_tally_conflicts(const struct cau_core *core, const struct cau_node *node);
/* Is any updated node gone and expected back? `node` may have changed since it was counted. */
bool cau_tally_any_missing(const struct cau_core *core, const struct cau_node *node);

/* ---- predicates.c ---- */
bool cau_node_lost(const struct cau_core *core, const struct cau_node *node);
/* A minority calls all other nodes unclean, which proves nothing of one that answers [SPEC 3.2]. */
bool cau_node_is_unclean(const struct cau_core *core, const struct cau_node *node);
bool cau_node_resumed_by_other(const struct cau_node *node);
bool cau_node_installs_live(const struct cau_core *core, const struct cau_node *node);
/* Did its attempt end before anything was done, so that it does not count? */
bool cau_node_was_postponed(const struct cau_node *node);
/* Is it dead, or cut off for longer than an installer may restart the cluster's software? */
bool cau_node_is_down(const struct cau_core *core, const struct cau_node *node);
/* The one deadline of every wait for a node that is down [SPEC 5.11]. */
cau_msec cau_down_limit(const struct cau_core *core, const struct cau_node *node);
/* Has the node failed after the run worked on it, and is it still down at that deadline? */
bool cau_node_is_given_up(const struct cau_core *core, const struct cau_node *node);
bool cau_drains_guarded(const struct cau_core *core);
/* Would its drain never end, because a resource on it cannot move? */
bool cau_service_fixed(const struct cau_core *core, const struct cau_node *node);
/* If the node has a promoted role: a promotable service with a replica on another node that is out
 * or recovering or has just failed, and whose scores therefore prove nothing. Else 0. */
uint32_t cau_service_unsettled(const struct cau_core *core, const struct cau_node *node);
/* When to ask that again because only time has to pass, or CAU_NEVER. */
cau_msec cau_service_settles_at(const struct cau_core *core, const struct cau_node *node);
/* Was its last suspend refused with LastSpare [SPEC 9.14]? */
bool cau_service_waits_for_spare(const struct cau_node *node);
bool cau_service_others_out(const struct cau_core *core, const struct cau_node *node);
bool cau_service_others_may_be_out(const struct cau_core *core, const struct cau_node *node);
/* Does the policy ban outdated copies [SPEC 9.24]? */
bool cau_bans_enabled(const struct cau_core *core);

/* Returns a service whose change of primary may yet be proven, or 0 [SPEC 9.25]. */
uint32_t cau_service_awaiting_proof(const struct cau_core *core);
/* Does the failback wait until the node's services have recovered? [SPEC 9.6] */
bool cau_failback_is_deferred(const struct cau_core *core, const struct cau_node *node);
/* For a dry run: is the node's drain certain to be needed, and to be refused? [SPEC 1.6] */
bool cau_service_would_refuse(const struct cau_core *core, const struct cau_node *node);
/* Has the run given the node an error for its own services? */
bool cau_services_have_failed(const struct cau_node *node);
/* The service that a record of this node with this reason names, or 0. */
uint32_t cau_service_of(const struct cau_core *core, const struct cau_node *node, uint8_t why);
bool cau_node_may_be_out(const struct cau_node *node);
/* In maintenance mode the cluster neither starts nor monitors the node's services, so they cannot
 * be judged. Returns that reason, or CAU_WHY_NONE [SPEC 11.3]. */
enum cau_reason cau_maintenance_reason(const struct cau_core *core, const struct cau_node *node);
/* Returns why the view proves nothing, or CAU_WHY_NONE: from a partition without quorum, healthy
 * nodes look dead. */
enum cau_reason cau_view_obstacle(const struct cau_core *core);
/* Returns why the node's services cannot be judged, or CAU_WHY_NONE: the view proves nothing, or
 * the cluster can start nothing. A wait must ask this before it blames the node [SPEC 9.21]. */
enum cau_reason cau_recovery_obstacle(const struct cau_core *core, const struct cau_node *node);
/* The checks that the policy makes after a node's return: enum cau_check_kind. */
uint8_t cau_policy_checks(const struct cau_core *core);
/* Does the node's result count against max_failed_nodes? [SPEC 3.3, 11.4] */
bool cau_result_counts_as_failed(const struct cau_node *node);

/* ---- canary.c ---- */
/* Makes a node that was worked on a canary, if the run lacks one. */
void cau_canary_enlist(const struct cau_core *core, struct cau_node *node);
/* Is it a canary whose failure still stops the run? */
bool cau_canary_is(const struct cau_core *core, const struct cau_node *node);
/* Must it wait for the canaries, to be admitted or for the first action of its turn? */
bool cau_canary_blocks(const struct cau_core *core, const struct cau_node *node);
bool cau_canary_is_last(const struct cau_core *core, const struct cau_node *node);

/* ---- emit.c ---- */
struct cau_action *cau_emit(struct cau_core *core, struct cau_actions *ret, uint8_t kind,
                            uint32_t node, cau_msec limit_ms);
void cau_emit_observe(struct cau_core *core, struct cau_actions *ret);
void cau_emit_cancel(struct cau_core *core, struct cau_actions *ret, uint32_t node, uint64_t op);
struct cau_record *cau_emit_record(struct cau_core *core, struct cau_actions *ret, uint8_t type);
/* Records the node's standby and whether it is down, unless both are as last recorded. */
void cau_emit_facts(struct cau_core *core, struct cau_actions *ret, struct cau_node *node);
void cau_emit_status(struct cau_core *core, struct cau_actions *ret, const struct cau_node *node,
                     uint8_t state, uint8_t why, bool transient);
/* Sets `retry` in the status record that was just emitted. */
void cau_emit_set_retry(struct cau_actions *ret, bool retry);
void cau_emit_update(struct cau_core *core, struct cau_actions *ret, const struct cau_node *node,
                     const struct cau_update *update, uint8_t plugin, uint8_t type);

/* ---- run_state.c ---- */
void cau_run_enter(struct cau_core *core, uint8_t state);
void cau_run_stop(struct cau_core *core, enum cau_reason why);
void cau_service_stop_run(struct cau_core *core, enum cau_reason why, uint32_t service);
void cau_run_await_scan(struct cau_core *core, struct cau_node *node);
void cau_lock_write_later(struct cau_core *core);

/* ---- waits.c ---- */
/* How long a held-up node is waited for: a fault of its own as long as a restart may take. */
cau_msec cau_wait_timeout(const struct cau_core *core, uint8_t why);
/* How long the node has waited for that reason in earlier windows. */
cau_msec cau_wait_credit(const struct cau_node *node, uint8_t why);
/* What remains of a timeout after that. */
cau_msec cau_wait_left(cau_msec timeout, cau_msec credit);
/* When the present refusal of the node has lasted too long. */
cau_msec cau_wait_end(const struct cau_core *core, const struct cau_node *node);
/* Adds a wait that the end of a window interrupts to the node's credit. */
void cau_wait_carry(struct cau_node *node, uint8_t why, cau_msec waited);
/* When the node's doubt becomes a failure, or CAU_NEVER. */
cau_msec cau_doubt_end(const struct cau_core *core, const struct cau_node *node);
/* When the watch has to look at the node without news, or CAU_NEVER. */
cau_msec cau_doubt_next_look(const struct cau_core *core, const struct cau_node *node);

/* ---- node_state.c ---- */
/* Allowed next states, a bit each. */
extern const uint32_t cau_node_next[CAU_NODE_STATES];
void cau_node_enter(struct cau_core *core, struct cau_node *node, uint8_t state, uint8_t why,
                    struct cau_actions *ret);
void cau_node_set_reason(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                         struct cau_actions *ret);
void cau_node_wait(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                   struct cau_actions *ret);
void cau_node_unblock(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
/* Reports why the node waits, once until reason or service change. */
void cau_service_wait(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                      uint32_t service, struct cau_actions *ret);
bool cau_node_wait_expired(const struct cau_core *core, const struct cau_node *node);
void cau_node_update_timer(struct cau_core *core, struct cau_node *node);
/* Converts a moment to the unit of trouble_s. */
uint32_t cau_trouble_time(const struct cau_core *core, cau_msec at);
/* Records when the node's failure began, to find the run's first cause [SPEC 11.6]. */
void cau_node_date_trouble(const struct cau_core *core, struct cau_node *node);
void cau_node_error(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                    struct cau_actions *ret);
void cau_node_record_work(const struct cau_core *core, struct cau_node *node, enum cau_work kind);
/* The latest suspend is known to have had no effect. */
void cau_node_forget_suspend(struct cau_node *node);
void cau_node_mark_resumed(struct cau_core *core, struct cau_node *node);
/* Does nothing if the node already counts as suspended. */
void cau_node_mark_suspended(struct cau_core *core, struct cau_node *node);
/* If `wanted`, makes a restart due. One that was postponed stays so. */
void cau_node_want_restart(struct cau_node *node, bool wanted);

/* ---- operation.c ---- */
bool cau_node_barrier(struct cau_core *core, struct cau_node *node,
                      enum cau_reason (*guard)(const struct cau_core *, const struct cau_node *),
                      enum cau_intent intent, struct cau_actions *ret);
void cau_op_sent(struct cau_core *core, struct cau_node *node, uint64_t op);
void cau_op_await_proof(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
/* Waits for the proof of a drain that an earlier attempt, coordinator or run began [SPEC 9.3]. */
void cau_op_prove_drain(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_op_retry_after(struct cau_core *core, struct cau_node *node, cau_msec delay);
bool cau_op_was_lost(const struct cau_core *core, struct cau_node *node, bool effect);
/* Why it failed: what the executor knows, or what the core would say. */
enum cau_reason cau_op_failure_reason(const struct cau_result *result, enum cau_reason otherwise);
void cau_node_cancel(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);

/* ---- updates.c ---- */
bool cau_take_scan(struct cau_core *core, struct cau_node *node, uint8_t plugin,
                   const struct cau_result *result, struct cau_actions *ret);
void cau_take_outcomes(struct cau_core *core, struct cau_node *node, uint8_t plugin,
                       const struct cau_result *result, bool staging, struct cau_actions *ret);
void cau_mark_tried(struct cau_core *core, struct cau_node *node, uint8_t plugin);
void cau_new_attempt_rows(struct cau_core *core, struct cau_node *node);
bool cau_misses_feature(const struct cau_core *core, const struct cau_node *node);
bool cau_installs_feature(const struct cau_core *core, const struct cau_node *node);
uint64_t cau_feature_target(const struct cau_core *core, const struct cau_node *node);
uint32_t cau_to_install(const struct cau_core *core, const struct cau_node *node, uint8_t plugin,
                        uint32_t most);
/* Are Pacemaker and Corosync to be stopped for the installation whose turn it is? [SPEC 9.8] */
bool cau_install_stops_stack(const struct cau_core *core, const struct cau_node *node);
void cau_count_rows(const struct cau_core *core, const struct cau_node *node,
                    uint32_t *ret_succeeded, uint32_t *ret_failed, bool *ret_retryable);
/* Has this run installed the update of another node's row on `node`? */
bool cau_has_installed(const struct cau_core *core, const struct cau_node *node,
                       const struct cau_row *wanted);
/* Does stop_on_plugin_failure rule this plug-in out for the rest of the attempt? [SPEC 7.4] */
bool cau_plugin_follows_failure(const struct cau_core *core, const struct cau_node *node,
                                uint8_t plugin);
/* Does it have updates that it may stage and install in this attempt? */
bool cau_plugin_has_work(const struct cau_core *core, const struct cau_node *node, uint8_t plugin);
bool cau_work_left(const struct cau_core *core, const struct cau_node *node);
bool cau_work_none(const struct cau_core *core, const struct cau_node *node);
/* Has its latest scan listed an update of one of these kinds? `kinds` is enum cau_row_kind. */
bool cau_has_row(const struct cau_core *core, const struct cau_node *node, uint8_t kinds);

/* ---- marks.c ---- */
/* Are changes of marks still to be stored? */
bool cau_marks_are_unstored(const struct cau_core *core);
/* The node's mark, including a change that is not stored yet. */
struct cau_node_mark cau_mark_of(const struct cau_node *node);
void cau_mark_replace(struct cau_core *core, struct cau_node *node, struct cau_node_mark mark);
/* Marks the node. What an existing mark demands is kept. */
void cau_mark_set(struct cau_core *core, struct cau_node *node, struct cau_node_mark mark);
/* May this run have installed something on the node, or restarted it? */
bool cau_node_was_updated(const struct cau_core *core, const struct cau_node *node);
/* Marks the node if an update can be the cause. `checks` is enum cau_check_kind. */
void cau_mark_broken(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                     uint32_t service, uint32_t checks);

/* ---- watch_state.c ---- */
/* Returns what the node could do before its turn and is not known to do now, or CAU_WHY_NONE. */
enum cau_reason cau_node_lacks(const struct cau_core *core, const struct cau_node *node);
/* Begins the watch over a node whose work is over, if the run has changed it. */
void cau_watch_begin(const struct cau_core *core, struct cau_node *node);
/* Begins the watch if the cluster shows that the node's standby has ended. A predecessor may have
 * resumed the node and lost the write that records it [SPEC 11.1]. */
void cau_watch_begin_if_returned(const struct cau_core *core, struct cau_node *node);
void cau_watch_set_doubt(struct cau_core *core, struct cau_node *node, enum cau_doubt doubt);
/* Records that the node has left the cluster or booted without our doing. */
void cau_node_went_down(struct cau_core *core, struct cau_node *node);
/* Was a node that is not updated fenced at about the same time? That shows a shared loss which this
 * coordinator has not seen happen. */
bool cau_node_fenced_with_bystander(const struct cau_core *core, const struct cau_node *node);

/* ---- order.c ---- */
void cau_make_order(struct cau_core *core);
/* Advances order_next to the first node without a result. */
void cau_order_skip_finished(struct cau_core *core);
/* May a node whose drain was refused let the other one go first? */
bool cau_order_may_yield(const struct cau_core *core, const struct cau_node *node,
                         const struct cau_node *other);
/* Moves the node behind all those. */
void cau_order_defer(struct cau_core *core, const struct cau_node *node);
/* After the scans: puts the nodes first that will try the most services. */
void cau_canary_choose(struct cau_core *core);

#endif
