/* See backend.h. */
#include "sim/run/backend.h"

static void submit(struct cau_backend *base, const struct cau_action *action)
{
    struct sim_backend *b = (struct sim_backend *)base;

    sim_world_submit(b->world, b->coordinator, action);
}

static const struct cau_backend_ops ops = {.name = "sim", .submit = submit};

void sim_backend_init(struct sim_backend *backend, struct sim_world *world, uint32_t coordinator)
{
    *backend =
        (struct sim_backend){.base = {.ops = &ops}, .world = world, .coordinator = coordinator};
}
