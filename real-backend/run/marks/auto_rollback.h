/* The rollback that --auto-rollback starts after an update: a second run of the same process, with
 * a request of its own [SPEC 10.7]. */
#ifndef RUN_AUTO_ROLLBACK_H
#define RUN_AUTO_ROLLBACK_H

#include "core/auto_rollback.h"
#include "real-backend/run/drive.h"

/* What the rollback needs of its update, which is freed before it starts. */
struct auto_rollback {
    struct run_request request;
    struct run_command command;
    struct cau_plan update;
    struct cau_plan_node *nodes; /* of that plan */
    cau_msec began;
    char *cluster;
};

/* If a rollback follows the update that has ended, prepares it in `ret`, and returns true. run_done
 * frees it. */
bool auto_rollback_prepare(const struct run *update, struct run *ret);
void auto_rollback_free(struct auto_rollback *rollback);

/* run_apply_marks for any run. The role continues a rollback that it has started elsewhere. */
int auto_rollback_apply_marks(struct run *run, const struct real_answer *answer);

/* Gives the plan of run->after its deadlines and its window. */
void auto_rollback_limit(struct run *run);

#endif
