/* The engines' common books: see transfers.h. */
#include "sim/engine/transfers.h"

#include "core/util/alloc.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/* Room for one more in an array. These shrink and grow all the time, so they keep a capacity. */
static void *make_room(void *array, size_t count, size_t *capacity, size_t size)
{
    if (count < *capacity) {
        return array;
    }
    *capacity = *capacity ? *capacity * 2 : 64;
    return xreallocarray(array, *capacity, size);
}

static bool before(const struct sim_work *a, const struct sim_work *b)
{
    return a->at != b->at ? a->at < b->at : a->id < b->id;
}

static void set(struct sim_queue *queue, size_t place, struct sim_work *work)
{
    queue->works[place] = work;
    work->place = place;
}

static void rise(struct sim_queue *queue, struct sim_work *work)
{
    size_t place = work->place;
    while (place > 0 && before(work, queue->works[(place - 1) / 2])) {
        set(queue, place, queue->works[(place - 1) / 2]);
        place = (place - 1) / 2;
    }
    set(queue, place, work);
}

static void sink(struct sim_queue *queue, struct sim_work *work)
{
    size_t place = work->place;
    for (size_t child; (child = 2 * place + 1) < queue->count; place = child) {
        if (child + 1 < queue->count && before(queue->works[child + 1], queue->works[child])) {
            child++;
        }
        if (!before(queue->works[child], work)) {
            break;
        }
        set(queue, place, queue->works[child]);
    }
    set(queue, place, work);
}

void sim_queue_put(struct sim_queue *queue, struct sim_work *work, sim_nsec at)
{
    sim_queue_take(work);
    queue->works = make_room(queue->works, queue->count, &queue->capacity, sizeof *queue->works);
    work->at = at;
    work->queue = queue;
    work->place = queue->count++;
    rise(queue, work);
}

void sim_queue_take(struct sim_work *work)
{
    struct sim_queue *queue = work->queue;
    if (!queue) {
        return;
    }
    work->queue = NULL;
    struct sim_work *last = queue->works[--queue->count];
    if (last == work) {
        return;
    }
    set(queue, work->place, last);
    rise(queue, last);
    sink(queue, last);
}

sim_nsec sim_queue_next(const struct sim_queue *queue)
{
    return queue->count ? queue->works[0]->at : SIM_NEVER;
}

void sim_transfers_init(struct sim_transfers *ret, struct sim_engine *engine,
                        const struct scenario *scenario)
{
    size_t places = (size_t)scenario->node_count + 1, sites = scenario->site_count;
    *ret = (struct sim_transfers){
        .engine = engine,
        .scenario = scenario,
        .off = xcalloc(places, sizeof(bool)),
        .isolated = xcalloc(places, sizeof(bool)),
        .cut = xcalloc(sites * sites, sizeof(bool)),
        .more = xcalloc(sites * sites, sizeof(sim_nsec)),
    };
}

void sim_transfers_done(struct sim_transfers *transfers)
{
    for (size_t i = 0; i < transfers->count; i++) {
        free(transfers->lines[i].work);
    }
    while (transfers->spare) {
        struct sim_work *work = transfers->spare;
        transfers->spare = work->next_spare;
        free(work);
    }
    free(transfers->lines);
    free(transfers->reports.works);
    free(transfers->off);
    free(transfers->isolated);
    free(transfers->cut);
    free(transfers->more);
}

void sim_transfers_copy(struct sim_transfers *ret, const struct sim_transfers *from,
                        struct sim_engine *engine, size_t size)
{
    size_t places = (size_t)from->scenario->node_count + 1, sites = from->scenario->site_count;
    *ret = *from;
    ret->engine = engine;
    ret->spare = NULL;
    ret->off = xmemdup(from->off, places, sizeof *from->off);
    ret->isolated = xmemdup(from->isolated, places, sizeof *from->isolated);
    ret->cut = xmemdup(from->cut, sites * sites, sizeof *from->cut);
    ret->more = xmemdup(from->more, sites * sites, sizeof *from->more);
    ret->lines = xcalloc(from->capacity, sizeof *ret->lines);
    ret->reports.works = xcalloc(from->reports.capacity, sizeof(struct sim_work *));
    for (size_t i = 0; i < from->count; i++) {
        const struct sim_work *original = from->lines[i].work;
        struct sim_work *work = original ? xmemdup(original, 1, size) : NULL;
        ret->lines[i] = (struct sim_line){from->lines[i].id, work};
        if (work && work->queue) {
            work->queue = &ret->reports;
            ret->reports.works[work->place] = work;
        }
    }
}

/* The line of `id`, or where it would be. New ids are mostly the highest. */
static size_t place_of(const struct sim_transfers *transfers, uint64_t id)
{
    size_t low = 0, high = transfers->count;
    if (high && transfers->lines[high - 1].id < id) {
        return high;
    }
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (transfers->lines[middle].id < id) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Without the lines of works that were dropped. */
static void close_up(struct sim_transfers *transfers)
{
    size_t kept = 0;
    for (size_t i = 0; i < transfers->count; i++) {
        if (transfers->lines[i].work) {
            transfers->lines[kept++] = transfers->lines[i];
        }
    }
    transfers->count = kept;
}

static struct sim_work *new_work(struct sim_transfers *transfers, size_t size)
{
    struct sim_work *work = transfers->spare;
    if (!work) {
        return xcalloc(1, size);
    }
    transfers->spare = work->next_spare;
    return memset(work, 0, size);
}

void *sim_transfers_add(struct sim_transfers *transfers, size_t size, uint64_t id, uint32_t from,
                        uint32_t to)
{
    struct sim_work *work = new_work(transfers, size);
    assert(from <= transfers->scenario->node_count && to <= transfers->scenario->node_count);
    if (transfers->count >= 64 && transfers->works <= transfers->count / 2) {
        close_up(transfers);
    }
    size_t place = place_of(transfers, id);
    assert(place == transfers->count || transfers->lines[place].id != id);
    transfers->lines = make_room(transfers->lines, transfers->count, &transfers->capacity,
                                 sizeof *transfers->lines);
    memmove(&transfers->lines[place + 1], &transfers->lines[place],
            (transfers->count++ - place) * sizeof *transfers->lines);
    transfers->lines[place] = (struct sim_line){id, work};
    transfers->works++;
    work->id = id;
    work->from = from;
    work->to = to;
    return work;
}

struct sim_work *sim_transfers_find(const struct sim_transfers *transfers, uint64_t id)
{
    size_t place = place_of(transfers, id);
    if (place == transfers->count || transfers->lines[place].id != id) {
        return NULL;
    }
    return transfers->lines[place].work;
}

void *sim_transfers_each(const struct sim_transfers *transfers, size_t *at)
{
    while (*at < transfers->count) {
        struct sim_work *work = transfers->lines[(*at)++].work;
        if (work) {
            return work;
        }
    }
    return NULL;
}

void sim_transfers_drop(struct sim_transfers *transfers, struct sim_work *work)
{
    size_t place = place_of(transfers, work->id);
    assert(transfers->lines[place].work == work);
    sim_queue_take(work);
    transfers->lines[place].work = NULL;
    transfers->works--;
    while (transfers->count > 0 && !transfers->lines[transfers->count - 1].work) {
        transfers->count--;
    }
    work->next_spare = transfers->spare;
    transfers->spare = work;
}

void sim_transfers_end(struct sim_transfers *transfers, struct sim_work *work,
                       enum sim_work_end how, sim_nsec t)
{
    work->how = how;
    sim_queue_put(&transfers->reports, work, sim_report_time(t));
}

bool sim_transfers_at_once(struct sim_transfers *transfers, struct sim_work *work, sim_nsec latency,
                           struct sim_load load)
{
    if (transfers->off[work->from] || transfers->off[work->to]) {
        sim_transfers_end(transfers, work, SIM_WORK_FAILED, transfers->now);
    } else if (latency + load.time <= SIM_EARLY_NS && !sim_transfers_stalled(transfers, work)) {
        sim_transfers_end(transfers, work, SIM_WORK_DONE, transfers->now + latency + load.time);
    } else {
        return false;
    }
    return true;
}

bool sim_transfers_stalled(const struct sim_transfers *transfers, const struct sim_work *work)
{
    if (work->from == work->to) {
        return false;
    }
    if (transfers->isolated[work->from] || transfers->isolated[work->to]) {
        return true;
    }
    size_t a = sim_place_site(transfers->scenario, work->from);
    size_t b = sim_place_site(transfers->scenario, work->to);
    return transfers->cut[a * transfers->scenario->site_count + b];
}

void sim_transfers_cut(struct sim_transfers *transfers, uint32_t site_a, uint32_t site_b, bool cut)
{
    size_t sites = transfers->scenario->site_count;
    assert(site_a != site_b && site_a < sites && site_b < sites);
    transfers->cut[site_a * sites + site_b] = cut;
    transfers->cut[site_b * sites + site_a] = cut;
}

void sim_transfers_slow(struct sim_transfers *transfers, uint32_t site_a, uint32_t site_b,
                        sim_nsec more)
{
    size_t sites = transfers->scenario->site_count;
    assert(site_a != site_b && site_a < sites && site_b < sites && more >= 0);
    transfers->more[site_a * sites + site_b] = more;
    transfers->more[site_b * sites + site_a] = more;
}

struct sim_way sim_transfers_way(const struct sim_transfers *transfers, uint32_t from, uint32_t to)
{
    const struct scenario *scenario = transfers->scenario;
    struct sim_way way = sim_way_between(scenario, from, to);
    size_t a = sim_place_site(scenario, from), b = sim_place_site(scenario, to);
    way.latency += transfers->more[a * scenario->site_count + b];
    return way;
}

sim_nsec sim_transfers_next(struct sim_transfers *transfers, const struct sim_loop *loop)
{
    sim_nsec report = sim_queue_next(&transfers->reports);
    transfers->asked = loop->next(loop->ctx);
    return report < transfers->asked ? report : transfers->asked;
}

void sim_transfers_step(struct sim_transfers *transfers, const struct sim_loop *loop, sim_nsec now)
{
    assert(now >= transfers->now);
    transfers->now = now;
    bool reported = sim_queue_next(&transfers->reports) <= now;
    while (sim_queue_next(&transfers->reports) <= now) {
        struct sim_work *work = transfers->reports.works[0];
        uint64_t id = work->id;
        enum sim_work_end how = work->how;
        sim_nsec at = work->at;
        sim_transfers_drop(transfers, work);
        transfers->engine->ended(transfers->engine->ctx, id, how, at);
    }
    sim_nsec next = reported ? loop->next(loop->ctx) : transfers->asked;
    if (next <= now && next != SIM_STOP) {
        loop->step(loop->ctx, now);
    }
}
