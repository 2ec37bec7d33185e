/* The simulated backend without a run around it, as the conformance suite drives it: `wait` lets
 * the simulation advance until there is an event. */
#ifndef TESTS_STANDALONE_BACKEND_H
#define TESTS_STANDALONE_BACKEND_H

#include "sim/run/backend.h"
#include "sim/run/stage.h"

struct queued_event;

struct standalone_backend {
    struct cau_backend base; /* must be first */
    struct sim_backend inner;
    struct sim_stage stage;
    struct queued_event *first, **last;
    struct queued_event *current; /* the one that `wait` has returned last */
    bool deadline_reached;
};

/* Starts a world with the scenario's first coordinator. Returns 0, or < 0 with a message
 * (malloc'd). The backend must not be moved afterwards. */
int standalone_backend_open(struct standalone_backend *backend, const struct sim_setup *setup,
                            enum engine_id engine, char **reterr_why);
void standalone_backend_close(struct standalone_backend *backend);

#endif
