/* The snapshot of a Patroni cluster: its keys, and the health of etcd's members. */
#ifndef NODE_PATRONI_WATCH_H
#define NODE_PATRONI_WATCH_H

#include "real-backend/node/cluster/document.h"

/* As document_store.read_snapshot. */
void patroni_read_snapshot(struct document_snapshot *ret, bool is_requested);

#endif
