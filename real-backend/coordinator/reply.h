/* A node's reply without the secrets that plug-ins may have printed. */
#ifndef REAL_REPLY_H
#define REAL_REPLY_H

#include "real-backend/coordinator/real.h"

struct real_reply {
    struct wire_said said;
    char *text, *description, *log; /* what `said` points to instead of the original's */
};

/* The rest of ret->said stays valid as long as `original`. */
void real_reply_redact(struct real_reply *ret, const struct real_options *options,
                       const struct wire_said *original);
void real_reply_clear(struct real_reply *reply);

#endif
