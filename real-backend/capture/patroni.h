/* The parts of a scenario that describe a Patroni cluster. */
#ifndef CAPTURE_PATRONI_H
#define CAPTURE_PATRONI_H

#include "core/util/json_write.h"
#include "real-backend/coordinator/snapshot.h"

/* Writes the key "patroni" of the object "cluster". */
void capture_patroni_put_settings(struct json_writer *json, const struct snapshot *snapshot);

/* Returns the key "roles" with its value, malloc'd, and notes what it assumes. NULL: the cluster
 * has no primary, which a scenario cannot describe. */
char *capture_patroni_roles(const struct snapshot *snapshot, struct cau_text *notes);

#endif
