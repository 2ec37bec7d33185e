/* Who moves where when nodes are out: Pacemaker's answers, kept in a scenario so that a simulation
 * needs no Pacemaker. The form is described in core/manual/KEYS.md, "placement". */
#ifndef CAPTURE_PLACEMENT_H
#define CAPTURE_PLACEMENT_H

#include "core/util/text.h"
#include "real-backend/capture/scheduler/scheduler.h"
#include "real-backend/coordinator/snapshot.h"

struct capture_placement {
    char *json; /* the value of the scenario's key "placement" */
    uint32_t
        *conflicts; /* by node of the snapshot: a bit for each group that must not be out as one */
    bool *stops_to_move; /* by role of the snapshot: it is stopped and started, not migrated */
    bool *is_promoted_somewhere; /* likewise: it is a primary in one of the answers */
    char *scores; /* the scheduler's, for locations alone: see capture_may_run; or NULL */
};

/* Asks the scheduler for each member that is up, in the default order: what moves when it leaves,
 * and when it is back; and which two must not be out together. Within the scheduler's budget it
 * also asks about other orders. What it leaves out goes to `notes`. `cib` is the cluster, as
 * prepared by cib.h, and `snapshot` what runs where in it, with bundles folded (roles.h). Returns
 * false with a sentence when the scheduler does not answer. */
bool capture_placement(struct capture_placement *ret, const struct snapshot *snapshot,
                       const char *cib, const struct capture_scheduler *scheduler,
                       struct cau_text *notes, char **reterr_why);

/* Only the groups, malloc'd; NULL: as above. */
uint32_t *capture_apart(const struct snapshot *snapshot, const char *cib,
                        const struct capture_scheduler *scheduler, struct cau_text *notes,
                        char **reterr_why);
void capture_placement_done(struct capture_placement *placement);

#endif
