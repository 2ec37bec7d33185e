/* The engines that can simulate a scenario, and their names in flags, plans and output. */
#ifndef SCENARIO_ENGINE_ID_H
#define SCENARIO_ENGINE_ID_H

#include <string.h>

enum engine_id { ENGINE_HEAP, ENGINE_SIMGRID, ENGINE_IDS };

#define ENGINE_NAMES "heap", "simgrid"

static inline const char *engine_name(enum engine_id engine)
{
    static const char *const names[ENGINE_IDS] = {ENGINE_NAMES};
    return engine < ENGINE_IDS ? names[engine] : "unknown";
}

/* Returns ENGINE_IDS if `name` is NULL or names no engine. */
static inline enum engine_id engine_from_name(const char *name)
{
    enum engine_id engine = 0;
    while (engine < ENGINE_IDS && (name == NULL || strcmp(engine_name(engine), name) != 0)) {
        engine++;
    }
    return engine;
}

#endif
