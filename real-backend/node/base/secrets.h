/* Removes secrets from what plug-ins and probes print. */
#ifndef NODE_SECRETS_H
#define NODE_SECRETS_H

#include "real-backend/protocol/wire.h"

/* A malloc'd copy without the values of the arguments that have a secret's name, and without what
 * cau_redact recognizes. A text of at most `max` bytes stays within them. NULL gives NULL. */
char *secrets_remove(const char *text, const struct wire_pair *arguments, uint32_t count,
                     size_t max);

#endif
