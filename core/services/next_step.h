/* Chooses what an administrator should do about a mark. The reports word these steps, and the test
 * of years follows them [SPEC 10.5]. */
#ifndef CAU_SERVICES_NEXT_STEP_H
#define CAU_SERVICES_NEXT_STEP_H

#include "core/services/incidents.h"

/* What a backend knows about a marked node beyond the store. */
struct cau_mark_situation {
    bool can_undo;        /* a rollback could, for one of its suspects */
    bool rollback_failed; /* the last one has failed or was refused there */
    bool after_rollback;  /* the advice ends a rollback */
    bool others_failed;   /* services besides that of the mark */
    bool can_move;        /* a service that has failed there runs elsewhere, and could come back */
    bool run_was_idle;    /* the last run got through without installing anything */
    bool auto_rollback;   /* the runs have that option */
};

/* The next update of a marked node, and what it needs. */
enum cau_next_run {
    CAU_NEXT_RUN_AFTER_FAILED_ROLLBACK, /* a repair or a newer version */
    CAU_NEXT_RUN_WITH_SERVICE,          /* a person moves the service to the node first */
    CAU_NEXT_RUN_AFTER_REPAIR,          /* a repair or a newer version */
    CAU_NEXT_RUN_TRIES,                 /* nothing: it tries suspects again */
    CAU_NEXT_RUN_WITH_NEWER,            /* a newer version, or a person's release */
    CAU_NEXT_RUN_CHECKS,                /* nothing: it judges the node */
};

/* Is nothing known to be broken on the node? */
bool cau_mark_is_only_unchecked(const struct cau_incidents *store, uint32_t node,
                                bool others_failed);

/* Would a rollback help? It is then advised before the next run. */
bool cau_mark_needs_rollback(const struct cau_incidents *store, uint32_t node,
                             const struct cau_mark_situation *situation);

enum cau_next_run cau_mark_next_run(const struct cau_incidents *store, uint32_t node,
                                    const struct cau_mark_situation *situation);

/* Has a rollback on the node undone other suspects, and passed over this one? */
bool cau_suspect_was_passed_over(const struct cau_incidents *store, uint32_t node, uint32_t update);

/* Would the next run try this suspect on the node? */
bool cau_suspect_is_tried_next(const struct cau_incidents *store, struct cau_retry retry,
                               uint32_t node, uint32_t update);

#endif
