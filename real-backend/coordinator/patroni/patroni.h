/* Describes a Patroni cluster as a snapshot.
 *
 * A node is a machine with a member of etcd, of Patroni, or of both. It has the name of its etcd
 * member if it has one, because Patroni's name disappears while Patroni is stopped. Each etcd
 * member has one vote, and the copies of PostgreSQL are one promotable service. */
#ifndef REAL_PATRONI_H
#define REAL_PATRONI_H

#include "real-backend/coordinator/guard.h"

/* As real_kind.read_snapshot. If the node cannot read the cluster, `refusal` has the reason, and
 * the result is -EPERM if that will last. */
int patroni_read_look(struct snapshot *ret, const struct wire_look *look);

/* As real_kind.predict. */
void patroni_predict(struct services *ret, const struct guard *guard,
                     const struct snapshot_node *node, bool in_service);

/* Fills the snapshot's services and bans from its nodes (service.c). */
void patroni_add_service(struct snapshot *snapshot, const struct node_store *store);

#endif
