/* Caucus' document in etcd, and the verbs that only change it. */
#ifndef NODE_PATRONI_STORE_H
#define NODE_PATRONI_STORE_H

#include "real-backend/node/cluster/document.h"

extern const struct document_store patroni_store;

/* Returns the document's entry for a node, which is added if it is new. */
struct store_node *patroni_edit_node(struct document *document, const char *name);

/* Deletes the document, if its lock is the request's `expect` and no run is waiting. */
node_verb patroni_delete_document;

node_verb patroni_set_excluded, patroni_set_node_state; /* UPDATING, NODE_STATE */

#endif
