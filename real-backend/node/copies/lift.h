/* Lifts the ban of this node's copy once that is in sync [SPEC 9.24].
 *
 * The job needs neither the lock nor its session. It ends with the ban, when the node goes down, or
 * when a later job for the same service replaces it. */
#ifndef NODE_COPIES_LIFT_H
#define NODE_COPIES_LIFT_H

#include "core/services/fact.h"
#include "real-backend/node/base/job.h"

enum lift_state {
    LIFT_OVER,    /* the ban is gone, or only a person can lift it */
    LIFT_WAITING, /* the copy is not a replica beside a primary, or that is not known */
    LIFT_REPLICA,
};

/* What differs between the kinds of cluster. `context` is passed to each function. */
struct lift_cluster {
    enum lift_state (*read_state)(struct node_job *job, void *context);
    enum cau_fact (*measure)(struct node_job *job, void *context);
    /* Does nothing if the node's standby has begun. Returns NULL, or why it gives up; malloc'd. */
    char *(*lift)(struct node_job *job, void *context);
};

/* Watches the copy of request->database, whose ban is request->name, and ends the job. */
void lift_when_in_sync(struct node_job *job, const struct lift_cluster *cluster, void *context);

node_verb node_lift;    /* lift_pacemaker.c */
node_verb patroni_lift; /* lift_patroni.c */

#endif
