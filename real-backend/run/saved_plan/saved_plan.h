/* `caucus run --plan`: a run with the profile and the approved updates of a saved plan, which
 * refuses a cluster that no longer matches it. Functions that return int return 0, or an exit code
 * after a message. Those that take a run do nothing if it has no plan. */
#ifndef RUN_SAVED_PLAN_H
#define RUN_SAVED_PLAN_H

#include "real-backend/run/forecast.h"

#define PLAN_UPDATES_UNAVAILABLE "the planned updates are not all available"
#define PLAN_ROLLBACK_IMPOSSIBLE "the rollback that the plan promises would not be possible"

/* capture.c: `caucus capture --for-plan` prints what `caucus plan` needs, as JSON. */
int saved_plan_capture(struct run_request *request);

/* load.c: reads the directory of --plan, and sets the request's cluster, profile and updates. */
int saved_plan_load(struct run_request *request);
void saved_plan_clear(struct saved_plan *plan);

/* verify.c: compares the cluster with the plan, and adopts the plan's forecast. Without a plan, it
 * checks that every node can get the versions of --approved. */
int saved_plan_verify(struct run *run, const struct real_answer *answer);
/* The same comparison after a wait for a window. */
int saved_plan_verify_again(struct run *run);
/* Adopts the plan's updates after a replay, and compares the cluster if the run goes on at once. */
int saved_plan_resume(struct run *run);
/* The two parts of that comparison. Each returns why the run cannot go on and sets `*ret_details`
 * (malloc'd), or returns NULL. */
const char *saved_plan_check_updates(struct run_captured *ret, const struct run *run,
                                     const struct real_answer *answer, const struct strv *unscanned,
                                     char **ret_details);
const char *saved_plan_check_placement(const struct run *run, const struct real_answer *answer,
                                       const char *scenario, char **ret_details);

/* drift.c: compares the configuration, before anything depends on the names of nodes and services.
 * It only warns if the run must be wound up. */
int saved_plan_verify_configuration(const struct run *run, const struct real_answer *answer);
/* Is called before each write of the lock, whose value is `current`. It compares the configuration
 * before the first, and does a postponed check before a drain. It requests a stop if they fail. */
int saved_plan_verify_at_lock(struct run *run, const struct cau_lock *current);
/* Once the run has its result, does a postponed check for which no drain came. Sets `incomplete`.
 */
void saved_plan_verify_at_end(struct run *run);
/* Would a refusal abandon a node in its turn, or a run that is stopping? */
bool saved_plan_must_wind_up(const struct run *run, const struct real_answer *answer);
/* Each line of `details` starts with a newline. */
int saved_plan_refuse(const struct run *run, const struct real_answer *answer, const char *reason,
                      const char *details);
const struct cau_options *saved_plan_options(const struct run *run);
/* Does this coordinator replace one that still has the lock? */
bool saved_plan_is_takeover(const struct run *run, const struct real_answer *answer);

/* follow.c: keeps the plan in the run directory and on the nodes, for later coordinators. */
int saved_plan_keep(struct run *run);
void saved_plan_upload(struct run *run);
int saved_plan_reload(struct run *run);
const char *saved_plan_digest(const struct run *run); /* or NULL */
/* Adopts the plan of an unfinished run, or refuses another plan. `digest` is that of its plan, or
 * NULL. A run with a plan always has approved updates. */
int saved_plan_follow(struct run *run, const struct real_answer *answer, const char *run_id,
                      const char *digest, bool is_approved);
/* Approves the plan's updates, and pins them for external plug-ins, which get no approved list. */
void saved_plan_approve(struct run *run);
bool saved_plan_leaves_out_missing(const struct run *run);

/* promise.c: returns the details for a refusal (malloc'd) if run->offers has updates that the plan
 * calls reversible, but that no longer are; else NULL. */
char *saved_plan_check_rollback(const struct run *run);
/* For struct real_options. If a node cannot keep them, its reply stops the run. */
void saved_plan_demand_old_packages(void *ctx, const char *node, struct wire_packages *ret);
void saved_plan_on_reply(struct run *run, const struct cau_action *action,
                         const struct wire_said *reply);

/* vanished.c: adds the missing versions of external plug-ins to the run's omissions. Sets
 * `incomplete` for a node that has its result already. */
void saved_plan_record_left_out(struct run *run);

#endif
