/* The last primary of each service that is known to have had all writes [SPEC 9.25], as it is
 * stored beside the lock: "RUN SERVICE=NODE@TERM ...". A service without a primary has no NODE. */
#ifndef REAL_SERVICES_PRIMARIES_H
#define REAL_SERVICES_PRIMARIES_H

#include "core/services/succession.h"
#include "real-backend/coordinator/snapshot.h"

/* Returns what the run that has the lock has stored about a service; all zero if nothing. */
struct cau_primary primaries_find(const struct snapshot *snapshot, const char *service);

/* Appends a service to a text that begins with the RunId. `node` is "" if there is no primary. */
void primaries_append(struct cau_text *text, const char *service, const char *node, uint32_t term);

#endif
