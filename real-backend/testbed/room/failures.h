/* Failures that are more than a switch: of fence devices, and of the operations of services. */
#ifndef TB_FAILURES_H
#define TB_FAILURES_H

#include "real-backend/testbed/room/room.h"

/* Can `asker` operate the fence device of `node` now? `asker` is NULL for an order from outside. */
bool tb_fence_device_works(const struct tb_room *room, const struct tb_machine *asker,
                           const struct tb_machine *node);

/* Makes the next such operation on the node fail. `words` are ACTION, SERVICE and MS or "never".
 * Returns NULL, or what was expected. */
const char *tb_failure_add(struct tb_room *room, const struct tb_machine *node, char *const *words);

/* If the operation is to fail, uses that failure up and returns its MS or "never"; else NULL. */
const char *tb_failure_claim(struct tb_room *room, const struct tb_machine *node,
                             const char *action, const char *service);

#endif
