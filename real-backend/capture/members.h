/* What only the members of a live cluster know, and a scenario needs. updates.c collects it. */
#ifndef CAPTURE_MEMBERS_H
#define CAPTURE_MEMBERS_H

#include "real-backend/coordinator/guard.h"

struct capture_member {
    char *replication; /* wire_node.replication; NULL: it did not answer */
    cau_msec sbd_delay_ms;
    bool sbd_lost;
    uint8_t runs_newest_kernel; /* enum cau_fact */
};

struct capture_members {
    const struct snapshot *snapshot;
    struct capture_member *list; /* as in snapshot.nodes */
};

void capture_members_init(struct capture_members *ret, const struct snapshot *snapshot);
void capture_members_clear(struct capture_members *members);

/* For guard_rules.replication, with the members as its context. */
const char *capture_members_replication(const void *ctx, const char *node);

#endif
