/* Decides which earlier run a new coordinator goes on with, and gives it that run's options, plan
 * and approved updates. Functions that return int return 0, or an exit code after a message. */
#ifndef RUN_SUCCESSION_H
#define RUN_SUCCESSION_H

#include "real-backend/run/continuation/stored_options.h"
#include "real-backend/run/drive.h"

/* Does that for a run. If it sets a resting run aside, the answer no longer shows that run. */
int run_follow_predecessor(struct run *run, struct real_answer *answer);

/* Applies --same-options, unless the request lacks it or has its record already. */
int run_use_same_options(struct run_request *request, const struct real_cluster *cluster,
                         const struct real_answer *answer, enum stored_use use);

/* Returns whether the request selects other updates or nodes than the resting update, so that it is
 * a run of its own [SPEC 4.9]. `is_planned` is about the resting one. */
bool run_sets_aside(const struct run_request *request, const struct snapshot *snapshot,
                    bool is_planned);

/* Once `caucus continue` is confirmed, replaces a pause or a stop that the run has not yet seen. */
int run_end_pause(struct run *run);

/* Pacemaker runs the role on one node only, so an earlier coordinator of it is dead. */
bool run_takes_over(const struct run_request *request, const struct snapshot *snapshot);

#endif
