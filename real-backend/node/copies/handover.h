/* The successor's side of a handover [SPEC 9.27]: stops the writes of a primary, waits until this
 * node's replica has all of them, and keeps them stopped until the primary has been demoted.
 *
 * All that stops the writes expires unless this process renews it. A handover that is proven leaves
 * the former primary's term in a file, which the node reports (probe.h). */
#ifndef NODE_COPIES_HANDOVER_H
#define NODE_COPIES_HANDOVER_H

#include "real-backend/node/base/job.h"

enum handover_commit {
    HANDOVER_ABANDONED,
    HANDOVER_PENDING, /* the coordinator is to move the primary */
    HANDOVER_COMMITTED,
};

/* Is called once the replica has all writes. */
typedef enum handover_commit handover_on_ready(struct node_job *job);

/* Hands the primary of request->database over. Returns CAU_WHY_NONE once it has been told to move.
 * Otherwise the writes have resumed, and `reterr_why` has a malloc'd message. The reason is then
 * CAU_WHY_REPLICA_BEHIND if another attempt may succeed, and else CAU_WHY_UNPROTECTED. */
enum cau_reason handover_run(struct node_job *job, handover_on_ready *on_ready, char **reterr_why);

node_verb node_hand_over;

#endif
