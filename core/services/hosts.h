/* Applies the rules of services.h to one service on all nodes.
 *
 * A backend says what each node has of the service, and what it noted at its drain. These functions
 * have the loops over the nodes, so simulated runs test the code that real ones use. */
#ifndef CAU_SERVICES_HOSTS_H
#define CAU_SERVICES_HOSTS_H

#include "core/services/services.h"

#include <stddef.h>

/* The enum cau_host_level of 64 nodes, so that they are compared at once. */
struct cau_levels {
    uint64_t running; /* CAU_HOST_RUNNING or CAU_HOST_READY */
    uint64_t lacking; /* CAU_HOST_RUNNING or CAU_HOST_PENDING */
};

/* The length of an array of them. All zero is CAU_HOST_NONE. */
#define CAU_LEVELS_COUNT(node_count) (((size_t)(node_count) + 63) / 64)

static inline void cau_levels_add(struct cau_levels *levels, uint32_t node,
                                  enum cau_host_level level)
{
    bool lacking = level == CAU_HOST_RUNNING || level == CAU_HOST_PENDING;
    levels[node / 64].running |= (uint64_t)(level >= CAU_HOST_RUNNING) << node % 64;
    levels[node / 64].lacking |= (uint64_t)lacking << node % 64;
}

enum cau_host_level cau_levels_get(const struct cau_levels *levels, uint32_t node);

/* One node, and its note of this run. Without a note, those members are zero. */
struct cau_host {
    struct cau_service_note note;
    const struct cau_levels *noted_levels; /* of all nodes; NULL: the note lists no hosts */
    uint64_t sequence;                     /* higher for a later drain */
    uint32_t removed;                      /* noted hosts that are no longer in the cluster */
    bool was_down;
    bool held; /* in standby by this run */
    bool in_service;
    bool banned;     /* an administrator keeps the service, or one that it needs, off the node */
    bool had_failed; /* the note has a failure of the service there, which a restart clears */
};

struct cau_hosts {
    const struct cau_service *service;
    /* Both are by node, and NULL for a service that is no clone. */
    const uint8_t *instances;
    const struct cau_levels *levels;
    uint32_t node_count;

    struct cau_host (*describe)(const struct cau_hosts *hosts, uint32_t node);
    /* Optional: the first node from `node` on whose note has the service, or node_count. */
    uint32_t (*next_noted)(const struct cau_hosts *hosts, uint32_t node);
    const void *backend;
    uint32_t index; /* the backend's, of the service */
};

/* Returns cau_service.held. */
struct cau_counts cau_hosts_held(const struct cau_hosts *hosts);

/* Returns cau_service_history.noted_up. */
bool cau_hosts_noted_up(const struct cau_hosts *hosts);

/* Does a ban keep the service off a node on which some note of this run has it? [SPEC 9.18] */
bool cau_hosts_lost_to_ban(const struct cau_hosts *hosts, uint32_t node);

/* Completes the budget for a drain of the node. */
void cau_hosts_budget(struct cau_budget *budget, const struct cau_hosts *hosts, uint32_t node);

/* Returns the note for a drain of the node, and adds the nodes' levels to `levels`. Those in
 * `planned` are at least CAU_HOST_RUNNING where the scheduler places an instance. Neither is used
 * unless the service is a clone. */
struct cau_service_note cau_hosts_note(const struct cau_hosts *hosts, uint32_t node,
                                       const struct cau_levels *planned, struct cau_levels *levels);

/* Compares the service with the node's note. */
void cau_hosts_recovery(struct cau_recovery *ret, const struct cau_hosts *hosts, uint32_t node);

#endif
