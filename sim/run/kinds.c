/* The table of engines. SimGrid fails to start if its module is not installed. */
#include "core/util/alloc.h"
#include "sim/run/stage.h"

static struct sim_engine *make_heap(const struct scenario *scenario, const char *context_factory,
                                    char **reterr_why)
{
    (void)context_factory;
    (void)reterr_why;
    return sim_heap_new(scenario);
}

static const struct sim_engine_kind kinds[] = {
    [ENGINE_HEAP] = {make_heap, sim_heap_run, sim_heap_free, sim_heap_copy},
    [ENGINE_SIMGRID] = {sim_simgrid_new, sim_simgrid_run, sim_simgrid_free, NULL},
};

const struct sim_engine_kind *sim_engine_kind(enum engine_id engine)
{
    return engine < ARRAY_SIZE(kinds) ? &kinds[engine] : NULL;
}
