/* Where Pacemaker has the instances of a promotable service, or would have them after a change. */
#ifndef NODE_COPIES_PLACEMENT_H
#define NODE_COPIES_PLACEMENT_H

#include "real-backend/node/base/job.h"

struct placement {
    char *primary;    /* the node of a working primary, or NULL */
    bool has_replica; /* the request's node runs one */
};

void placement_clear(struct placement *placement);
#define PLACEMENT CAU_AT_END(placement_clear) struct placement

/* Both take the text of a CIB, and find the service request->database. They return false if
 * Pacemaker's tool does not answer. */
bool placement_read(struct placement *ret, const char *cib, const struct wire_request *request);
bool placement_predict(struct placement *ret, const char *cib, const struct wire_request *request);

#endif
