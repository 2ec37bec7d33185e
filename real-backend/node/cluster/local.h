/* The store and the drain of a single machine. */
#ifndef NODE_LOCAL_H
#define NODE_LOCAL_H

#include "real-backend/node/cluster/document.h"

extern const struct document_store local_store;

node_verb local_suspend_or_resume;

#endif
