/* The checker's part for the service guard: S15 to S19 of SPEC 15.1. It reads the world's
 * roles and nodes and keeps its own state; it uses neither the what-if nor the facts that the core
 * gets. */
#ifndef SIM_CHECKER_SERVICES_H
#define SIM_CHECKER_SERVICES_H

#include "sim/world/world.h"

struct service_checker;
struct sim_checker;
struct sim_digest;

/* `parent` gets the violations. */
struct service_checker *service_checker_new(struct sim_checker *parent);
struct service_checker *service_checker_copy(const struct service_checker *checker,
                                             struct sim_checker *parent);
void service_checker_free(struct service_checker *checker);
/* See sim_checker_digest. Times before `cutoff` are too old to matter. */
void service_checker_digest(const struct service_checker *checker, sim_nsec now, sim_nsec cutoff,
                            struct sim_digest *digest);

void service_checker_event(struct service_checker *checker, const struct sim_world *world,
                           const struct sim_event *event);
void service_checker_record(struct service_checker *checker, uint32_t coordinator,
                            const struct cau_record *record);

/* Is an instance of a clone stopped on this node because its start has failed? */
bool service_checker_has_failed_clone(const struct service_checker *checker,
                                      const struct sim_world *world, uint32_t node);

/* Is the service guarded, and did it work at the node's latest drain? */
bool service_checker_is_expected(const struct service_checker *c, uint32_t node, uint32_t service);

#endif
