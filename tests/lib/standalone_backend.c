/* See standalone_backend.h. An event's arrays live only while it is delivered, so the queue keeps
 * copies. */
#include "tests/lib/standalone_backend.h"

#include "core/util/alloc.h"

#include <stdlib.h>

#define COORDINATOR 0

struct queued_event {
    struct queued_event *next;
    struct cau_event event;
    void *array, *progress;
};

static void *copy_bytes(const void *data, size_t size)
{
    return size > 0 ? xmemdup(data, size, 1) : NULL;
}

static void free_event(struct queued_event *queued)
{
    if (queued != NULL) {
        free(queued->array);
        free(queued->progress);
        free(queued);
    }
}

static void enqueue(void *ctx, uint32_t coordinator, const struct cau_event *event)
{
    struct standalone_backend *backend = ctx;
    struct queued_event *queued = xcalloc(1, sizeof *queued);
    (void)coordinator;
    queued->event = *event;
    if (event->kind == CAU_EV_VIEW) {
        queued->array =
            copy_bytes(event->view.nodes, event->view.node_count * sizeof *event->view.nodes);
        queued->event.view.nodes = queued->array;
    } else {
        queued->array = copy_bytes(event->result.updates,
                                   event->result.update_count * sizeof *event->result.updates);
        queued->event.result.updates = queued->array;
        queued->progress = copy_bytes(event->result.progress, event->result.progress_size);
        queued->event.result.progress = queued->progress;
    }
    *backend->last = queued;
    backend->last = &queued->next;
}

/* Makes the oldest event the current one, and frees the previous one. Returns NULL if none is left.
 */
static const struct queued_event *dequeue(struct standalone_backend *backend)
{
    free_event(backend->current);
    backend->current = backend->first;
    backend->first = backend->first != NULL ? backend->first->next : NULL;
    if (backend->first == NULL) {
        backend->last = &backend->first;
    }
    return backend->current;
}

static void on_news(void *ctx, uint32_t coordinator, enum sim_news what, uint32_t detail)
{
    struct standalone_backend *backend = ctx;
    (void)coordinator;
    (void)detail;
    backend->deadline_reached |= what == SIM_NEWS_TICK;
}

static void submit(struct cau_backend *base, const struct cau_action *action)
{
    struct cau_backend *inner = &((struct standalone_backend *)base)->inner.base;
    inner->ops->submit(inner, action);
}

static sim_nsec next_step(void *ctx)
{
    const struct standalone_backend *backend = ctx;
    return backend->first != NULL || backend->deadline_reached
               ? SIM_STOP
               : sim_world_next(backend->stage.world);
}

static void step(void *ctx, sim_nsec now)
{
    const struct standalone_backend *backend = ctx;
    sim_world_step(backend->stage.world, now);
}

static int wait_for_event(struct cau_backend *base, cau_msec deadline, struct cau_event *ret)
{
    struct standalone_backend *backend = (struct standalone_backend *)base;
    struct sim_world *world = backend->stage.world;
    const struct sim_loop loop = {.ctx = backend, .next = next_step, .step = step};
    backend->deadline_reached = false;
    if (backend->first == NULL) {
        sim_world_wake(world, COORDINATOR, sim_world_moment(world, COORDINATOR, deadline));
        sim_stage_run(&backend->stage, &loop);
    }
    if (dequeue(backend) != NULL) {
        *ret = backend->current->event;
        return 1;
    }
    if (!backend->deadline_reached) {
        return -1; /* nothing will ever happen again */
    }
    *ret = (struct cau_event){.kind = CAU_EV_TICK,
                              .at = sim_world_clock(world, COORDINATOR, sim_world_now(world))};
    return 0;
}

int standalone_backend_open(struct standalone_backend *backend, const struct sim_setup *setup,
                            enum engine_id engine, char **reterr_why)
{
    static const struct cau_backend_ops ops = {
        .name = "sim", .submit = submit, .wait = wait_for_event};
    struct sim_ports ports = {.ctx = backend, .deliver = enqueue, .news = on_news};
    *backend = (struct standalone_backend){.base.ops = &ops, .last = &backend->first};
    int rc = sim_stage_init(&backend->stage, setup, engine, NULL, &ports, reterr_why);
    if (rc < 0) {
        standalone_backend_close(backend);
        return rc;
    }
    sim_backend_init(&backend->inner, backend->stage.world, COORDINATOR);
    sim_world_started(backend->stage.world, COORDINATOR);
    return 0;
}

void standalone_backend_close(struct standalone_backend *backend)
{
    while (backend->first != NULL || backend->current != NULL) {
        dequeue(backend);
    }
    sim_stage_done(&backend->stage);
}
