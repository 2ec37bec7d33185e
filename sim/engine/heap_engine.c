/* The heap engine: each flow and each job alone on its way, in integers.
 *
 * Nothing is shared, so a work's end is known when it begins: latency of the way, plus bytes over
 * the narrowest link; or work over speed. The queue of reports is the whole engine. A cut takes a
 * flow out of it and keeps what is left; a heal puts it back. */
#include "sim/engine/transfers.h"

#include "core/util/alloc.h"

#include <stdlib.h>

struct heap_work {
    struct sim_work base;
    sim_nsec since; /* when it goes on: after the latency, or since the last heal */
    sim_nsec left;  /* ns still to do from then */
    sim_nsec early; /* it counts as over when this much is left */
    bool stalled;
};

struct heap_engine {
    struct sim_engine engine;
    struct sim_transfers transfers;
};

static struct heap_engine *heap_of(struct sim_engine *engine)
{
    return (struct heap_engine *)engine;
}

/* Puts its end where it is now to be expected. */
static void expect(struct sim_transfers *transfers, struct heap_work *work)
{
    if (work->stalled) {
        sim_queue_take(&work->base);
    } else {
        sim_transfers_end(transfers, &work->base, SIM_WORK_DONE, work->since + work->left);
    }
}

static void begin(struct sim_transfers *transfers, struct heap_work *work, struct sim_load load,
                  sim_nsec latency)
{
    if (sim_transfers_at_once(transfers, &work->base, latency, load)) {
        work->since = SIM_NEVER; /* nothing can happen to it any more */
        return;
    }
    work->since = transfers->now + latency;
    work->left = load.time;
    work->early = (sim_nsec)load.early;
    work->stalled = sim_transfers_stalled(transfers, &work->base);
    expect(transfers, work);
}

static void heap_flow(struct sim_engine *engine, uint64_t id, uint32_t from, uint32_t to,
                      uint64_t bytes)
{
    struct sim_transfers *transfers = &heap_of(engine)->transfers;
    struct sim_way way = sim_transfers_way(transfers, from, to);
    begin(transfers, sim_transfers_add(transfers, sizeof(struct heap_work), id, from, to),
          sim_load_flow(way, bytes), way.latency);
}

static void heap_job(struct sim_engine *engine, uint64_t id, uint32_t node, sim_nsec work)
{
    struct sim_transfers *transfers = &heap_of(engine)->transfers;
    begin(transfers, sim_transfers_add(transfers, sizeof(struct heap_work), id, node, node),
          sim_load_job(work, transfers->scenario->nodes[node].speed), 0);
}

static void heap_stop(struct sim_engine *engine, uint64_t id)
{
    struct sim_transfers *transfers = &heap_of(engine)->transfers;
    struct sim_work *work = sim_transfers_find(transfers, id);
    if (work) {
        sim_transfers_drop(transfers, work);
    }
}

/* True when what happens now comes too late to change its end. */
static bool is_over(const struct heap_work *work, sim_nsec now)
{
    if (work->since == SIM_NEVER) {
        return true;
    }
    return !work->stalled && work->since < now && work->since + work->left - work->early <= now;
}

static void heap_power(struct sim_engine *engine, uint32_t node, bool on)
{
    struct sim_transfers *transfers = &heap_of(engine)->transfers;
    transfers->off[node] = !on;
    if (on) {
        return;
    }
    struct heap_work *work;
    for (size_t at = 0; (work = sim_transfers_each(transfers, &at));) {
        if (is_over(work, transfers->now) || (work->base.from != node && work->base.to != node)) {
            continue;
        }
        sim_transfers_end(transfers, &work->base, SIM_WORK_FAILED, transfers->now);
        work->since = SIM_NEVER;
    }
}

/* After a cut or a heal: what is now stalled keeps what it has left, what no longer is goes on. */
static void reconsider(struct sim_transfers *transfers)
{
    sim_nsec now = transfers->now;
    struct heap_work *work;
    for (size_t at = 0; (work = sim_transfers_each(transfers, &at));) {
        bool stalled = sim_transfers_stalled(transfers, &work->base);
        if (stalled == work->stalled || is_over(work, now)) {
            continue;
        }
        if (stalled && work->since < now) {
            work->left -= now - work->since;
        }
        if (work->since < now) {
            work->since = now;
        }
        work->stalled = stalled;
        expect(transfers, work);
    }
}

static void heap_cut(struct sim_engine *engine, uint32_t site_a, uint32_t site_b, bool cut)
{
    sim_transfers_cut(&heap_of(engine)->transfers, site_a, site_b, cut);
    reconsider(&heap_of(engine)->transfers);
}

static void heap_isolate(struct sim_engine *engine, uint32_t node, bool cut)
{
    heap_of(engine)->transfers.isolated[node] = cut;
    reconsider(&heap_of(engine)->transfers);
}

static void heap_slow(struct sim_engine *engine, uint32_t site_a, uint32_t site_b, sim_nsec more)
{
    sim_transfers_slow(&heap_of(engine)->transfers, site_a, site_b, more);
}

static sim_nsec heap_next_report(struct sim_engine *engine)
{
    return sim_queue_next(&heap_of(engine)->transfers.reports);
}

static void heap_catch_up(struct sim_engine *engine, sim_nsec now)
{
    struct sim_transfers *transfers = &heap_of(engine)->transfers;
    if (now > transfers->now) {
        transfers->now = now;
    }
}

static const struct sim_engine_ops heap_ops = {
    .name = "heap",
    .flow = heap_flow,
    .job = heap_job,
    .stop = heap_stop,
    .power = heap_power,
    .cut = heap_cut,
    .isolate = heap_isolate,
    .slow = heap_slow,
    .next_report = heap_next_report,
    .catch_up = heap_catch_up,
};

struct sim_engine *sim_heap_new(const struct scenario *scenario)
{
    struct heap_engine *heap = xcalloc(1, sizeof *heap);
    heap->engine.ops = &heap_ops;
    sim_transfers_init(&heap->transfers, &heap->engine, scenario);
    return &heap->engine;
}

struct sim_engine *sim_heap_copy(const struct sim_engine *engine)
{
    const struct heap_engine *from = (const struct heap_engine *)engine;
    struct heap_engine *heap = xmemdup(from, 1, sizeof *heap);
    sim_transfers_copy(&heap->transfers, &from->transfers, &heap->engine, sizeof(struct heap_work));
    return &heap->engine;
}

void sim_heap_run(struct sim_engine *engine, const struct sim_loop *loop)
{
    struct sim_transfers *transfers = &heap_of(engine)->transfers;
    for (sim_nsec t; (t = sim_transfers_next(transfers, loop)) != SIM_NEVER && t != SIM_STOP;) {
        sim_transfers_step(transfers, loop, t);
    }
}

void sim_heap_free(struct sim_engine *engine)
{
    if (!engine) {
        return;
    }
    sim_transfers_done(&heap_of(engine)->transfers);
    free(engine);
}
