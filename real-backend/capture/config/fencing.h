/* How a cluster recovers from the loss of a node or of quorum, according to its CIB. */
#ifndef CAPTURE_FENCING_H
#define CAPTURE_FENCING_H

#include "core/plan.h"
#include "core/util/json_write.h"
#include "real-backend/cib/cib.h"
#include "scenarios/format/scenario.h"

struct capture_fencing {
    const struct cib *cib; /* lent */
    const struct cib_resource **devices;
    uint32_t device_count;
    bool enabled;
    cau_msec delay, unknown, watchdog; /* as the keys of cluster.fencing */
    bool by_watchdog;                  /* a lost node counts as fenced after a timeout */
    uint8_t given_needs;               /* enum scenario_fence_needs: the user's, for every node */
};

/* `measured` is the time that a fence device
 * takes, or 0. What has to be assumed is added to `notes`. */
void capture_fencing_read(struct capture_fencing *ret, const struct cib *cib, cau_msec measured,
                          struct cau_text *notes);
void capture_fencing_clear(struct capture_fencing *fencing);

/* Is the watchdog or a device configured to fence the node? False if fencing is off. */
bool capture_fencing_covers(const struct capture_fencing *fencing, const char *node);

/* What the node's fencing depends on. A level of its topology is as weak as its weakest device, and
 * the node as strong as its best level. */
enum scenario_fence_needs capture_fencing_needs(const struct capture_fencing *fencing,
                                                const char *node);

/* Adds a note on the agents for which that is assumed. */
void capture_fencing_note_unknown_agents(const struct capture_fencing *fencing,
                                         struct cau_text *notes);

/* If both nodes of a pair try to fence each other, does no delay favor one of them? */
bool capture_fencing_is_even_race(const struct capture_fencing *fencing, const char *a,
                                  const char *b);

/* Write members of the scenario's "cluster", and of one of its nodes. */
void capture_fencing_put_cluster(struct json_writer *json, const struct capture_fencing *fencing);
void capture_fencing_put_node(struct json_writer *json, const struct capture_fencing *fencing,
                              const char *node);

#endif
