/* Layer 3 of the core: the node machine. A handler enters the next state, and the dispatcher calls
 * that state's handler. Internal to the core. A file calls only those that are listed before it,
 * and lower layers. */
#ifndef CAU_NODE_LAYER_H
#define CAU_NODE_LAYER_H

#include "core/guard/guard.h"

/* ---- trial.c ---- */
/* These do nothing unless the node is on trial. Does it wait for evidence, in PostGate? */
bool cau_trial_waits(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
/* Gives the node an error unless it is shown to work. */
void cau_trial_judge(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
/* Once it has its result, or awaits a further turn: acquits its suspects, or stops the run. */
void cau_trial_conclude(struct cau_core *core, struct cau_node *node);
/* After that: acquits them once a drain has brought the service there. */
void cau_trial_follow_up(struct cau_core *core, struct cau_node *node);
/* Completes a SUSPEND with a marked node whose fix has yet to be tried with its service. */
void cau_trial_direct_drain(const struct cau_core *core, struct cau_action *suspend);
/* Must this node, which is drained, wait while a marked node is observed with its services? */
bool cau_trial_delays_install(struct cau_core *core, struct cau_node *node,
                              struct cau_actions *ret);

/* ---- soak.c ---- */
/* Records the services that have run on updated nodes during a soak that has just ended. */
void cau_soak_record(struct cau_core *core);
/* Must this node, which is drained, wait while its services have their soak elsewhere? */
bool cau_soak_delays_install(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);

/* ---- storage_wait.c ---- */
/* Adds the time since the last call to the total of the previous obstacle. */
void cau_storage_set_obstacle(const struct cau_core *core, struct cau_node *node,
                              enum cau_obstacle obstacle);
/* Returns what was left of the obstacle's timeout at the last cau_storage_set_obstacle(). It does
 * not run out during another node's turn that may have degraded storage, which has its own limits.
 */
cau_msec cau_storage_time_left(const struct cau_core *core, const struct cau_node *node,
                               enum cau_obstacle obstacle);
/* Moves the totals into the progress, for the next window. */
void cau_storage_carry(const struct cau_core *core, struct cau_node *node);
/* Call it when a turn ends. If that has left storage degraded, the other nodes get their full
 * timeouts again, as if their turns began only now. */
void cau_storage_restart_waits(struct cau_core *core, const struct cau_node *leaving);

/* ---- attempt_end.c ---- */
void cau_node_give_up(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                      struct cau_actions *ret);
void cau_node_abandon(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_node_requeue(struct cau_core *core, struct cau_node *node, uint8_t why,
                      struct cau_actions *ret);
/* If the attempt ended now, would another follow? A stop or a refusal may still prevent it. */
bool cau_node_will_retry(const struct cau_core *core, const struct cau_node *node);
void cau_node_end_attempt(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_node_finish(struct cau_core *core, struct cau_node *node, enum cau_status status,
                     enum cau_reason why, struct cau_actions *ret);
/* Replaces the result of a node that has not failed so far [SPEC 11.2]. */
void cau_node_revise(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                     struct cau_actions *ret);
/* Does an old kernel keep the node from succeeding? [SPEC 11.4] */
bool cau_node_runs_old_kernel(const struct cau_core *core, const struct cau_node *node);
void cau_node_emit_deferred(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_node_wind_down(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_node_fail_attempt(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                           struct cau_actions *ret);

/* ---- postpone.c ---- */
/* Ends the attempt of an untouched node after cau_window_deadline(), or if it has to wait for the
 * canaries. Every drain, installation and restart asks this first. Returns whether it did. */
bool cau_postpone_if_barred(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_postpone_not_now(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                          enum cau_reason too_long, struct cau_actions *ret);
/* Defers the gates of a node that is back, if it may. Returns whether it did. */
bool cau_postpone_post_gate(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
/* Each node that leaves or returns may close the gates for the others too. Returns when the limit
 * for closed gates begins. */
cau_msec cau_postpone_closed_since(const struct cau_core *core, const struct cau_node *node);

/* ---- down.c ---- */
/* The time for a restart is over and the node is not back. */
void cau_down_overdue(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
/* Called after new facts of the node. */
void cau_down_seen(struct cau_core *core, struct cau_node *node);
void cau_down_report_fencing(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);

/* ---- watch.c ---- */
/* Whenever a node is looked at. */
void cau_watch_advance(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
/* Does maintenance mode hold up the node's soak, or the look at the canaries? Stops the run if that
 * lasts too long [SPEC 11.3]. */
bool cau_watch_interrupts_soak(struct cau_core *core, struct cau_node *node,
                               struct cau_actions *ret);
/* At the closing look: judges the node as it is found, without further waiting. */
void cau_watch_conclude(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);

/* ---- service.c ---- */
/* The what-if has refused the drain: the node waits, lets others go first, or fails. */
void cau_service_refused(struct cau_core *core, struct cau_node *node,
                         const struct cau_result *result, struct cau_actions *ret);
/* The run stops during its drain: if what it gave away failed elsewhere, that is its reason. */
void cau_service_drain_stopped(struct cau_core *core, struct cau_node *node,
                               struct cau_actions *ret);
/* The node is empty and the cluster idle. False: its services have not arrived, and it waits until
 * its limit or has failed. */
bool cau_service_arrived(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
/* Of a node in its drain: has it been fenced, or is it about to be? */
bool cau_service_drain_fenced(const struct cau_core *core, const struct cau_node *node);
/* Stops the run for such a node. Returns the reason: DrainUnclean until the fencing is known. */
enum cau_reason cau_service_stop_for_fencing(struct cau_core *core, const struct cau_node *node);
/* Must this suspend leave each service a spare copy or its majority? [SPEC 9.14] */
bool cau_service_must_spare(const struct cau_core *core, const struct cau_node *node);
/* Extends the pause of a node that waits for a spare copy, if another node is asking to drain. */
bool cau_service_extend_pause(struct cau_core *core, struct cau_node *node);
/* Stops the run if an outdated copy has been promoted on the node [SPEC 9.25]. */
void cau_service_check_promotion(struct cau_core *core, const struct cau_node *node);
/* Whenever a node is looked at: new failed starts, and services that need it back. */
void cau_service_watch(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);

/* migration.c */
/* Stops the run if the node's facts show a failed live migration that the options do not allow. */
void cau_migration_check(struct cau_core *core, const struct cau_node *node);
/* Does the same, reports the failure, and ends the node's drain or failback. */
void cau_migration_advance(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
bool cau_migration_forbids_failback(const struct cau_core *core);

/* ---- service_events.c ---- */
/* Whenever a node is looked at: counts failed monitors, and reports an administrator's changes. */
void cau_service_events_advance(struct cau_core *core, struct cau_node *node,
                                struct cau_actions *ret);

/* ---- service_return.c ---- */
/* A view shows the node back in service. */
void cau_return_begin(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
/* The failback has answered, whatever it said. */
void cau_return_result(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_return_advance(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);

/* ---- work.c ---- */
void cau_work_begin_scan(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_work_confirm(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_work_scan(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_work_stage(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_work_plugin_result(struct cau_core *core, struct cau_node *node, uint8_t plugin,
                            const struct cau_result *result, struct cau_actions *ret);
void cau_work_dry_run(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_work_begin(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_work_script(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_work_begin_pass(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_work_install(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_work_result(struct cau_core *core, struct cau_node *node, const struct cau_result *result,
                     struct cau_actions *ret);

/* ---- gate.c ---- */
/* Must the node's turn wait until the gates can see the effect of another's drain? [SPEC 2.11] */
bool cau_gate_blocks(const struct cau_core *core, const struct cau_node *node);
void cau_gate_result(struct cau_core *core, struct cau_node *node, const struct cau_result *result,
                     struct cau_actions *ret);
void cau_gate_advance(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);

/* ---- drain.c ---- */
void cau_drain_await_storage(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_drain_advance(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_drain_result(struct cau_core *core, struct cau_node *node, const struct cau_result *result,
                      struct cau_actions *ret);

/* ---- restart.c ---- */
void cau_restart_advance(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_restart_result(struct cau_core *core, struct cau_node *node,
                        const struct cau_result *result, struct cau_actions *ret);
void cau_restart_verify(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);

/* ---- resume.c ---- */
void cau_resume_advance(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
bool cau_resume_may_succeed(const struct cau_core *core, const struct cau_node *node);
void cau_resume_failed_node(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);

/* ---- stop.c ---- */
void cau_node_stop(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);

/* ---- recover.c ---- */
void cau_recover_node(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);

/* ---- dispatch.c ---- */
void cau_node_admit(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_node_advance(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_node_result(struct cau_core *core, struct cau_node *node, const struct cau_result *result,
                     struct cau_actions *ret);

#endif
