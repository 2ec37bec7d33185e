/* Finds and loads the SimGrid module. See simgrid_module.h. */
#include "sim/engine/simgrid_module.h"

#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/strv.h"

#include <dlfcn.h>
#include <unistd.h>

#define MODULE_FILE "caucus-simgrid.so"

static const struct sim_simgrid_module *module;

/* Returns its path (malloc'd), or NULL. */
static char *find_module(void)
{
    static const char *const places[] = {MODULE_FILE, CAUCUS_MODULE_DIR "/" MODULE_FILE};
    for (size_t i = 0; i < ARRAY_SIZE(places); i++) {
        char *path = cau_beside(places[i]);
        if (path != NULL && access(path, F_OK) == 0) {
            return path;
        }
        free(path);
    }
    return NULL;
}

bool sim_simgrid_available(void)
{
    CAU_OWNED char *path = find_module();
    return CAUCUS_WITH_SIMGRID && (module != NULL || path != NULL);
}

char *sim_simgrid_load(void)
{
    if (module != NULL) {
        return NULL;
    }
    CAU_OWNED char *path = sim_simgrid_available() ? find_module() : NULL;
    if (path == NULL) {
        return xstrdup(SIM_SIMGRID_MISSING);
    }
    void *handle = dlopen(path, RTLD_LAZY);
    const struct sim_simgrid_module *found =
        handle != NULL ? dlsym(handle, "sim_simgrid_module") : NULL;
    if (found == NULL) {
        return xasprintf("engine: could not load simgrid: %s; reinstall or remove caucus-simgrid",
                         dlerror());
    }
    if (!streq(found->version, CAUCUS_VERSION)) {
        return xasprintf("engine: %s has version %s, expected " CAUCUS_VERSION, path,
                         found->version);
    }
    module = found;
    return NULL;
}

void sim_simgrid_preload(void)
{
    free(sim_simgrid_load());
}

char *sim_simgrid_check(const struct scenario *scenario)
{
    if (!scenario->platform.given || !sim_simgrid_available()) {
        return NULL;
    }
    char *error = sim_simgrid_load();
    return error != NULL ? error : module->check(scenario);
}

struct sim_engine *sim_simgrid_new(const struct scenario *scenario, const char *context_factory,
                                   char **reterr_why)
{
    char *error = sim_simgrid_load();
    if (error != NULL) {
        *reterr_why = error;
        return NULL;
    }
    return module->create(scenario, context_factory, reterr_why);
}

void sim_simgrid_run(struct sim_engine *engine, const struct sim_loop *loop)
{
    module->run(engine, loop);
}

void sim_simgrid_free(struct sim_engine *engine)
{
    if (engine != NULL) {
        module->destroy(engine);
    }
}
