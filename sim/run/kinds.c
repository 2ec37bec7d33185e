/* The engines by name. SimGrid fails to start if its module is not installed. */
#include "core/util/alloc.h"
#include "sim/run/stage.h"

#include <string.h>

static struct sim_engine *make_heap(const struct scenario *scenario, const char *context_factory,
                                    char **reterr_why)
{
    (void)context_factory;
    (void)reterr_why;
    return sim_heap_new(scenario);
}

static const struct sim_engine_kind kinds[] = {
    {"heap", make_heap, sim_heap_run, sim_heap_free, true, sim_heap_copy},
    {"simgrid", sim_simgrid_new, sim_simgrid_run, sim_simgrid_free, false, NULL},
};

const struct sim_engine_kind *sim_engine_kind(const char *name)
{
    for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
        if (strcmp(kinds[i].name, name) == 0) {
            return &kinds[i];
        }
    }
    return NULL;
}
