/* The simulated backend: one for each coordinator, all in one world.
 *
 * It has no `wait`, because the world calls the coordinator with each event (run.c). */
#ifndef SIM_BACKEND_H
#define SIM_BACKEND_H

#include "core/backend.h"
#include "sim/run/stage.h"

struct sim_backend {
    struct cau_backend base; /* first */
    struct sim_world *world;
    uint32_t coordinator;
};

void sim_backend_init(struct sim_backend *backend, struct sim_world *world, uint32_t coordinator);

#endif
