/* What each kind of cluster supplies to a coordinator. */
#ifndef REAL_KIND_H
#define REAL_KIND_H

#include "real-backend/coordinator/guard.h"

struct real_kind {
    /* Reads one node's look. Returns as snapshot_read does. */
    int (*read_snapshot)(struct snapshot *ret, const struct wire_look *look);
    /* Predicts the services after the node's drain or, with `in_service`, after its return. NULL if
     * a scheduler on the nodes does that, or there are no services. */
    void (*predict)(struct services *ret, const struct guard *guard,
                    const struct snapshot_node *node, bool in_service);
    const char *manager;       /* the name of what runs its services */
    const char *show_services; /* a command that shows them on a node */
    const char *units;         /* that make a node a member */
    bool acts_on_node;         /* only the node itself can drain, return or ban its copy */
    const char *no_role;       /* why it cannot have the self-updating role; NULL if it can */
    bool is_cluster;           /* it has nodes with names, and services that can be simulated */
    bool has_cib;              /* and so Corosync, and a scheduler that predicts each drain */
};
extern const struct real_kind real_kinds[KIND_COUNT];

#endif
