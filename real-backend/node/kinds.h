/* What each kind of cluster supplies on a node. */
#ifndef NODE_KINDS_H
#define NODE_KINDS_H

#include "real-backend/node/base/job.h"

struct node_kind {
    const struct document_store *store; /* NULL: the CIB */
    node_verb *verbs[WIRE_VERBS];       /* those that differ between the kinds */
};
extern const struct node_kind node_kinds[KIND_COUNT];

/* Returns the function that carries out a verb. One that the kind has no use for does nothing. */
node_verb *node_find_verb(enum cluster_kind kind, enum wire_verb verb);

#endif
