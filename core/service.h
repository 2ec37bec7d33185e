/* The service guard [SPEC 9]. Internal to core/. */
#ifndef CAU_SERVICE_H
#define CAU_SERVICE_H

#include "core/state.h"

/* ---- service.c ---- */

/* The service that a record of this node with this reason names, or 0. */
uint32_t cau_service_of(const struct cau_core *core, const struct cau_node *node, uint8_t why);
/* Reports why the node waits, once until reason or service change. */
void cau_service_wait(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                      uint32_t service, struct cau_actions *ret);
void cau_service_stop_run(struct cau_core *core, enum cau_reason why, uint32_t service);

/* Would its drain never end, because a resource on it cannot move? */
bool cau_service_fixed(const struct cau_core *core, const struct cau_node *node);
/* If the node has a promoted role: a promotable service with a replica on another node that is out
 * or recovering, and whose scores therefore prove nothing. Else 0. */
uint32_t cau_service_unsettled(const struct cau_core *core, const struct cau_node *node);
bool cau_service_others_out(const struct cau_core *core, const struct cau_node *node);
/* The what-if has refused the drain: the node waits, lets others go first, or fails. */
void cau_service_refused(struct cau_core *core, struct cau_node *node,
                         const struct cau_result *result, struct cau_actions *ret);
/* The window has closed. True: for the second time on a refusal, so the node has failed. */
bool cau_service_refused_again(struct cau_core *core, struct cau_node *node,
                               struct cau_actions *ret);

/* The run stops during its drain: if what it gave away failed elsewhere, that is its reason. */
void cau_service_drain_stopped(struct cau_core *core, struct cau_node *node,
                               struct cau_actions *ret);
/* The node is empty and the cluster idle. False: its services have not arrived, and it waits until
 * its limit or has failed. */
bool cau_service_arrived(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
/* Of a node in its drain: has it been fenced, or is it about to be? */
bool cau_service_drain_fenced(const struct cau_core *core, const struct cau_node *node);

/* Whenever a node is looked at: new failed starts, and services that need it back. */
void cau_service_watch(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);

/* ---- service_return.c ---- */

/* A view shows the node back in service. */
void cau_return_begin(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
void cau_return_advance(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);
/* The failback has answered, whatever it said. */
void cau_return_result(struct cau_core *core, struct cau_node *node, struct cau_actions *ret);

#endif
