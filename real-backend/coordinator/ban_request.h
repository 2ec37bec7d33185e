/* Turns the bans that the core asks for into a request to the helper [SPEC 9.24]. */
#ifndef REAL_BAN_REQUEST_H
#define REAL_BAN_REQUEST_H

#include "real-backend/coordinator/backend.h"

/* Starts as all zero. It borrows names from the snapshot. */
struct ban_writes {
    struct wire_ban *list;
    uint32_t count;
};

void ban_writes_clear(struct ban_writes *writes);

/* Adds the bans that go with the drain of a node. `after` is its what-if, or NULL. */
void ban_writes_add_drain(struct ban_writes *writes, const struct guard *guard, uint32_t node,
                          const struct services *after, cau_msec now);

/* Sends a CAU_ACT_BAN. Returns false if that has to wait. */
bool ban_request_send(struct real_backend *backend, struct op *op);

#endif
