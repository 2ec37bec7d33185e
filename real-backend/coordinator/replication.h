/* What the nodes' reports (wire_node.replication) prove about a service's replicas [SPEC 9.10].
 * node/replication/probe.h describes the format. guard_is_behind() is declared in guard.h. */
#ifndef REAL_REPLICATION_H
#define REAL_REPLICATION_H

#include "core/services/agents.h"
#include "core/util/strv.h"
#include "real-backend/coordinator/guard.h"
#include "real-backend/node/replication/probe.h"

/* ---- replication.c ---- */

/* Returns what shows that the service's replicas are in sync, given what the nodes can measure now.
 * `ret_why` may be NULL. With CAU_EVIDENCE_NONE it gets a malloc'd reason, else NULL. */
enum cau_evidence guard_evidence(const struct guard *guard, const struct service *service,
                                 char **ret_why);

/* Is it measured now, or was it at an earlier drain of this run, or at one whose ban is left? */
bool guard_is_measured(const struct guard *guard, const struct service *service);

/* Is the replica on that node in sync? */
enum cau_fact guard_replica_fact(const struct guard *guard, const struct service *service,
                                 const char *node);

/* Does that replica need a part of the log that the primary no longer has? */
bool guard_lacks_log(const struct guard *guard, const struct service *service, const char *node);

/* Returns the name by which a primary knows the standby on that node. */
const char *guard_standby_name(const struct guard *guard, const char *node);

/* Returns why the member of a plain clone on that node cannot be spared now, as a malloc'd phrase
 * such as "has the only copy of ...", or NULL. */
char *guard_member_need(const struct guard *guard, const struct service *service, const char *node);

/* Returns why a run could lose data of the service without noticing it, malloc'd, or NULL. */
char *guard_risk(const struct guard *guard, const struct service *service);

/* Lists the nodes whose member might accept writes before it joins the others; malloc'd, or NULL.
 * With an agent that starts members alone, these are all that have answered, or cannot be asked,
 * and have not reported a peer discovery. */
char *guard_lone_starters(const struct guard *guard, const struct service *service);

/* Returns why the writes of a measured primary cannot be stopped, its move not be proven, or a
 * logical slot not be kept; malloc'd, or NULL. */
char *guard_find_move_obstacle(const struct guard *guard, const struct service *service);

/* Returns why a run refuses the service, and the ways out; malloc'd. */
char *guard_describe_hazard(const struct guard *guard, const struct service *service,
                            enum cau_hazard hazard);

/* Returns a node's report, or NULL if it does not answer. */
const char *guard_report_of(const struct guard *guard, const char *node);

/* Returns the last field of the next line about this service and subject, malloc'd, and advances
 * `*report`, which may be NULL. NULL: there is no such line. */
char *replication_next(const char **report, const struct service *service, const char *subject);

/* Adds the names of that node's probes that belong to no clone or bundle. */
void guard_unused_probes(const struct guard *guard, const char *node, struct strv *names);

/* Compares a standby's name with a node's. */
bool replication_names_match(const char *a, const char *b);

/* ---- synchronous.c ---- */

/* Returns how many of the service's instances a commit needs, including the primary; 0 if it waits
 * for none of the replicas. */
uint32_t guard_server_minimum(const struct guard *guard, const struct service *service);

/* The same by the setting of the instance on `node`, as if it were the primary. */
uint32_t guard_successor_minimum(const struct guard *guard, const struct service *service,
                                 const char *node);

/* Do commits wait for replicas, of which the one on this node cannot be one? */
bool guard_is_asynchronous(const struct guard *guard, const struct service *service,
                           const char *node);

/* Does each commit wait for the replica on this very node? */
bool guard_is_synchronous(const struct guard *guard, const struct service *service,
                          const char *node);

#endif
