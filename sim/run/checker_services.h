/* The checker's part for the service guard: S15 to S19 and L4 of SPEC 15.1. It reads the world's
 * roles and nodes and keeps its own books; it uses neither the what-if nor the facts that the core
 * gets. */
#ifndef SIM_CHECKER_SERVICES_H
#define SIM_CHECKER_SERVICES_H

#include "sim/world/world.h"

struct service_checker;

typedef void service_violation(void *ctx, sim_nsec at, const char *sentence);

/* `slack`: for how long a coordinator may not know of a change. */
struct service_checker *service_checker_new(const struct scenario *scenario, sim_nsec slack,
                                            service_violation *report, void *ctx);
void service_checker_free(struct service_checker *checker);

void service_checker_event(struct service_checker *checker, const struct sim_world *world,
                           const struct sim_event *what);
void service_checker_record(struct service_checker *checker, uint32_t coordinator,
                            const struct cau_record *record);

#endif
