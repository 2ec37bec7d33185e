/* See stage.h. */
#include "sim/run/stage.h"

#include "core/util/alloc.h"
#include "core/util/pages.h"
#include "core/util/process.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void bind(struct sim_stage *stage)
{
    stage->ports.engine = stage->engine;
    stage->engine->ctx = stage->world;
    stage->engine->ended = sim_world_work_ended;
    sim_world_bind(stage->world, &stage->ports);
}

static const struct sim_engine_kind *kind_of(enum engine_id engine, char **reterr_why)
{
    const struct sim_engine_kind *kind = sim_engine_kind(engine);

    if (kind == NULL) {
        *reterr_why = xasprintf("engine: this program was built without %s", engine_name(engine));
    }
    return kind;
}

struct sim_engine *sim_stage_prepare(const struct scenario *scenario, enum engine_id engine,
                                     char **reterr_why)
{
    const struct sim_engine_kind *kind = kind_of(engine, reterr_why);

    return kind != NULL ? kind->make(scenario, NULL, reterr_why) : NULL;
}

void sim_stage_call(enum engine_id engine, void (*simulate)(void *ctx), void *ctx)
{
    if (engine != ENGINE_SIMGRID) {
        simulate(ctx);
        return;
    }
    sim_simgrid_preload();
    pid_t child = process_fork();
    if (child == 0) {
        simulate(ctx);
        _exit(0);
    }
    if (child < 0 || process_wait(child) != 0) {
        abort(); /* as the run would have in this process */
    }
}

int sim_stage_init(struct sim_stage *stage, const struct sim_setup *setup, enum engine_id engine,
                   const char *context_factory, const struct sim_ports *ports, char **reterr_why)
{
    *stage = (struct sim_stage){
        .kind = kind_of(engine, reterr_why), .engine = setup->prepared, .ports = *ports};
    if (stage->kind == NULL) {
        return -EINVAL;
    }
    if (stage->engine == NULL) {
        stage->engine = stage->kind->make(setup->scenario, context_factory, reterr_why);
    }
    if (stage->engine == NULL) {
        return -EINVAL;
    }
    stage->size = sim_world_size(setup);
    stage->world = xcheck(cau_pages_new(stage->size));
    sim_world_init(stage->world, setup);
    bind(stage);
    sim_world_begin(stage->world);
    return 0;
}

void sim_stage_copy(struct sim_stage *stage, const struct sim_stage *from,
                    const struct sim_ports *ports)
{
    assert(from->kind->copy != NULL);
    *stage = (struct sim_stage){.kind = from->kind, .ports = *ports};
    stage->engine = from->kind->copy(from->engine);
    stage->size = from->size;
    stage->world = xcheck(cau_pages_new(from->size));
    sim_world_copy(stage->world, from->world);
    bind(stage);
}

void sim_stage_done(struct sim_stage *stage)
{
    if (stage->engine) {
        stage->kind->free(stage->engine);
    }
    cau_pages_free(stage->world, stage->size);
    *stage = (struct sim_stage){0};
}

void sim_stage_run(struct sim_stage *stage, const struct sim_loop *loop)
{
    stage->kind->run(stage->engine, loop);
}
