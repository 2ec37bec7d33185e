/* SAP's enqueue server (ASCS or SCS) keeps its locks in memory. Their only copy is in the memory of
 * the enqueue replication server (ERS), from which it fetches them when it starts [SPEC 9.20]. */
#ifndef REAL_ENQUEUE_H
#define REAL_ENQUEUE_H

#include "real-backend/coordinator/guard.h"

/* Returns the ERS of an enqueue server. NULL: it has none, or is another kind of service. */
const struct service *enqueue_find_copy(const struct snapshot *snapshot,
                                        const struct service *server);

/* The same, but NULL unless that ERS ends when the server starts beside it (ENSA1) [SPEC 9.23]. */
const struct service *enqueue_find_ending_copy(const struct snapshot *snapshot,
                                               const struct service *server);

/* Returns the roles that no failback may move: such servers, and what is colocated with them.
 * They are separated by blanks; malloc'd. */
char *enqueue_list_staying(const struct snapshot *snapshot);

/* Describes the server of such an ERS on a node. All zero for any other service, and for one that
 * has no failure on record. */
struct cau_takeover_facts enqueue_describe_takeover(const struct snapshot *snapshot,
                                                    const struct service *copy, const char *node);

/* Does an order constraint delay the stop of ERS until the server has started? */
bool enqueue_copy_stops_last(const struct snapshot *snapshot, const struct service *server,
                             const struct service *copy);

/* Describes what the drain of `node` does to the service and its ERS. `after` is the what-if. */
struct cau_handover enqueue_handover(const struct guard *guard, const struct service *server,
                                     const char *node, const struct services *after);

/* Appends why that drain would lose the locks, and the remedy. */
void enqueue_append_refusal(const struct guard *guard, const struct service *server,
                            const char *node, struct cau_text *text);

#endif
