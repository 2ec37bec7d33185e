/* The rollback that follows a bad update by itself [SPEC 10.7].
 *
 * It is an ordinary rollback, and a run of its own. The update's core decides whether it is due;
 * whoever drives that core starts it with what these functions return. */
#ifndef CAU_AUTO_ROLLBACK_H
#define CAU_AUTO_ROLLBACK_H

#include "core/caucus.h"

/* Is it the policy of such a rollback? */
static inline bool cau_auto_rollback_is(const struct cau_policy *policy)
{
    return policy->rollback && policy->auto_rollback;
}

/* `update` is the last status of a run. */
bool cau_auto_rollback_follows(const struct cau_status_run *update);

/* Turns the policy of an update into that of its rollback. */
void cau_auto_rollback_policy(struct cau_policy *policy);

/* Limits a rollback that starts at `now` to what is left of the update's deadlines and of its open
 * window. `began` is the start of the update, and `nodes` are those of `plan`. */
void cau_auto_rollback_limit(const struct cau_plan *update, cau_msec began, cau_msec now,
                             struct cau_plan *plan, struct cau_plan_node *nodes);

#endif
