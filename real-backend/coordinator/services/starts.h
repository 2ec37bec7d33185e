/* Remembers when each instance of a clone was first seen running. A report on replication that was
 * requested before then describes the time before the instance started [SPEC 9.10]. */
#ifndef REAL_SERVICES_STARTS_H
#define REAL_SERVICES_STARTS_H

#include "real-backend/coordinator/services.h"

/* All zero is empty. */
struct starts {
    struct start *list; /* sorted */
    uint32_t count;
    cau_msec latest; /* when the most recent start was seen, or 0 */
    bool has_snapshot;
};

void starts_clear(struct starts *starts);

/* Records the running instances of a snapshot. Those of the first snapshot get the time 0, because
 * the helpers began to measure after they had started. */
void starts_update(struct starts *starts, const struct services *services, cau_msec now);

/* Returns when a running instance was first seen, or CAU_NEVER if it started after the last update.
 */
cau_msec starts_seen_at(const struct starts *starts, const char *service, const char *node);

#endif
