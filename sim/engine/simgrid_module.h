/* The SimGrid engine is a loadable module, caucus-simgrid.so. It can be packaged separately, and
 * commands that do not use it avoid loading SimGrid's libraries, which takes longer than a run. */
#ifndef SIM_SIMGRID_MODULE_H
#define SIM_SIMGRID_MODULE_H

#include "sim/engine/engine.h"

/* The module exports one of these, as `sim_simgrid_module`. See engine.h for the functions. */
struct sim_simgrid_module {
    const char *version; /* of Caucus; must stay the first member */
    struct sim_engine *(*create)(const struct scenario *scenario, const char *context_factory,
                                 char **reterr_why);
    void (*run)(struct sim_engine *engine, const struct sim_loop *loop);
    void (*destroy)(struct sim_engine *engine);
    char *(*check)(const struct scenario *scenario);
};

#endif
