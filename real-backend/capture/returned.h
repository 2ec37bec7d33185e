/* Copies of a CIB that show where the primaries go when a drained node returns [SPEC 9.12]. The
 * texts are as in cib.h: each result is malloc'd, or NULL if `text` is not XML. */
#ifndef CAPTURE_RETURNED_H
#define CAPTURE_RETURNED_H

#include "core/util/strv.h"
#include "real-backend/coordinator/services.h"

/* Returns the cluster with the node in standby, and all replicas of the services with a single
 * primary equally promotable. */
char *capture_cib_drained(const char *text, const struct services *services, const char *node);

/* Returns that cluster, once at rest, with the node back in service and its replicas behind. The
 * primaries of `drained` are protected as in a run. The `ignored` location constraints score 0. */
char *capture_cib_returned(const char *text, const struct services *services,
                           const struct services *drained, const char *node,
                           const struct strv *ignored);

#endif
