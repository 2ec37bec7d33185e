/* Pacemaker's own scheduler: this machine's, or where there is none that of a node. */
#ifndef CAPTURE_SCHEDULER_H
#define CAPTURE_SCHEDULER_H

#include "real-backend/coordinator/cluster.h"
#include "real-backend/node/base/settle.h"

#include <stdint.h>

#define CAPTURE_OUT_MAX 16 /* nodes that are out in one question */

/* Who answers. Zeroes: the tools of this machine. */
struct capture_scheduler {
    const struct real_cluster *cluster;
    const char *contact; /* a destination of it, whose helper is asked */
    uint32_t budget;     /* questions beyond those about the default order, */
    bool has_budget;     /* unless the size of the cluster decides */
    uint32_t nodes_out;  /* every set of up to so many nodes is asked about, whatever the budget */
    bool shows_progress;
    bool asks_in_advance; /* idle processors get questions that are likely to come later */
    bool may_leave_home;  /* the CIB has been edited, so roles may move without any drain */
    char **drains; /* by node: gets the malloc'd answer to its drain, if that is asked; or NULL */
};

/* Prints what the scheduler is asked about next, if it shows progress. */
void capture_progress(const struct capture_scheduler *scheduler, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Has the node `contact` run node_settle for each try. */
void capture_settle_there(const struct capture_scheduler *scheduler, struct node_settle *tries,
                          size_t count);

/* The feature set of the scheduler here, malloc'd; NULL with a sentence: there is none that can be
 * asked. */
char *capture_feature_set(char **reterr_why);

/* What crm_mon here shows of a CIB, as XML; malloc'd, NULL: no answer. */
char *capture_mon(const char *cib);

/* By an answer with scores: may the role, or an instance of it, run on the node? Is the instance
 * there never promoted? For the second, `scores` may be NULL. */
bool capture_may_run(const char *scores, const char *role, const char *node);
bool capture_is_barred_from_promotion(const char *scores, const char *role, const char *node);

#endif
