/* The pinned versions of a run as a file on the nodes, pins-EPOCH.ndjson, so that a successor
 * installs the versions that its predecessors did. One line a pin:
 *
 *     {"plugin":"apt","name":"openssl","version":"3.0.11-1"}
 *
 * A run that is limited to approved updates begins the file with their digest and ids:
 *
 *     {"restriction":"9f86..."}
 *     {"plugin":"apt","approved":"openssl=3.0.11-1"}
 */
#ifndef REAL_PINS_H
#define REAL_PINS_H

#include "real-backend/coordinator/texts.h"

#define PINS_PREFIX "pins-"

/* The file's content, malloc'd; NULL if it would be empty. */
char *pins_write(const struct real_texts *texts, const struct cau_names *names, bool with_versions);

/* Pins those versions of a file whose names have no pin yet. Pins of plug-ins that are not in the
 * plan are ignored. Its approvals replace any others. Returns false if a line cannot be read. */
bool pins_read(struct real_texts *texts, const struct cau_names *names, const char *file);

#endif
