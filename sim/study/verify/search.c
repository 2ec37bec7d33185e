/* See search.h. For the pool, a cell is the number of faults and a run is the placement's number,
 * or of a single fault its place in verify_space_order.
 */
#include "sim/study/verify/search.h"

#include "sim/study/pool.h"
#include "sim/study/verify/full_disk.h"
#include "sim/study/verify/migrating.h"

#include <stdlib.h>
#include <sys/param.h>

#define BLOCK       ((uint64_t)16 * VERIFY_DRAW) /* consecutive numbers of one shard */
#define SINGLES_MAX 4096u                        /* in one task */

struct level {
    const struct verify_search *search;
    struct verify_findings *findings;
    uint32_t faults;
    uint64_t count, next_number;
    uint64_t done, total; /* of all levels */
};

static uint32_t shards_of(const struct verify_search *search)
{
    return search->shards > 0 ? search->shards : 1;
}

/* A worker reuses only what it has simulated itself, so a task of single faults ends with a target
 * if one ends soon enough. */
static uint64_t align_to_target(const struct verify_space *space, uint64_t first, uint64_t size)
{
    uint64_t timeless = space->catalog.timeless, moments = space->plain.moments.count;
    uint64_t end = first + size;
    if (first < timeless) {
        return MIN(MIN(end, first + VERIFY_DRAW), timeless); /* each is a whole run */
    }
    if (end >= space->plain.size) {
        return end;
    }
    uint32_t fault = (uint32_t)(timeless + (end - 1 - timeless) / moments);
    uint64_t aligned = timeless + (verify_space_target_end(space, fault) - timeless) * moments;
    return aligned - end <= size ? aligned : end;
}

/* Tasks shrink towards the end, so that the workers finish together. They keep draws whole. */
static uint64_t task_end(const struct level *level)
{
    const struct verify_search *search = level->search;
    uint64_t first = level->next_number;
    if (search->shards > 1) {
        return first + BLOCK;
    }
    uint64_t share = (level->count - first) / 4 / search->jobs;
    uint64_t size = MAX(share / VERIFY_DRAW, 1) * VERIFY_DRAW;
    return level->faults == 1 ? align_to_target(search->space, first, MIN(size, SINGLES_MAX))
                              : first + MIN(size, BLOCK);
}

static bool next(void *ctx, struct sim_task *ret)
{
    struct level *level = ctx;
    uint64_t first = level->next_number;
    if (first >= level->count) {
        return false;
    }
    uint64_t end = MIN(task_end(level), level->count);
    level->next_number = end + (shards_of(level->search) - 1) * BLOCK;
    *ret =
        (struct sim_task){.first = first, .cell = level->faults, .count = (uint32_t)(end - first)};
    return true;
}

static void evaluate(const struct verify_search *search, struct verify_id id,
                     struct verify_row *row)
{
    struct verify_space *space = search->space;
    const struct scenario *scenario = &space->base.scenario;
    struct verify_measures measures, own = {0}, *idle = &own;
    struct verify_placement placement;
    *row = (struct verify_row){0};
    if (!verify_space_find(space, id, &placement)) {
        return;
    }
    if (id.faults == 1) { /* without a run, all moments are alike */
        uint32_t fault = 0, moment = 0;
        verify_space_split(space, id.number, &fault, &moment);
        idle = &space->idle[fault];
    }
    bool is_final = search->faults == 1 && id.faults == 1; /* no further fault is added to it */
    bool needs_size = !is_final && id.faults <= 1;
    if (!needs_size && placement.faults[id.faults - 1].kind == VERIFY_DISK_FULL) {
        verify_run_full_disk(space, &placement, &measures);
    } else if (!is_final || !verify_skip_migrating(space, &placement.faults[0], &measures)) {
        verify_space_run(space, &placement, &measures, &row->extensions);
    }
    verify_judge(&space->judge, &placement, &measures, idle, &row->result);
    row->guessed_out = measures.guessed_out;
    row->unpatched = measures.unpatched;
    row->aborted = measures.aborted;
    row->loses_writes = measures.loses_writes;
    row->lost = measures.lost;
    row->longest_service = verify_longest_down(scenario, &measures);
    row->longest = scenario->service_count > 0 ? measures.down[row->longest_service] : 0;
    for (uint32_t i = 0; i < search->requirement_count; i++) {
        row->measured[i] =
            id.faults <= verify_required_faults(search, i) &&
                    verify_timing_applies(space->base.timing, &search->requirements[i])
                ? verify_measured(scenario, &search->requirements[i], &measures)
                : -1;
    }
    free(measures.down);
    free(own.down);
}

static struct verify_id id_of(const struct verify_search *search, uint32_t cell, uint64_t run)
{
    return (struct verify_id){cell == 1 ? verify_space_order(search->space, run) : run, cell};
}

static bool make(void *ctx, uint32_t cell, uint64_t run, void *row)
{
    const struct level *level = ctx;
    evaluate(level->search, id_of(level->search, cell, run), row);
    return true;
}

static bool took(void *ctx, uint32_t cell, uint64_t run, const void *row, char **reterr_why)
{
    struct level *level = ctx;
    const struct verify_search *search = level->search;
    (void)reterr_why;
    verify_findings_add(level->findings, search->space, id_of(search, cell, run), row,
                        search->requirement_count);
    if (search->report != NULL) {
        search->report(search->ctx, row, ++level->done, level->total);
    }
    return true;
}

static uint64_t whole_draws(uint64_t numbers)
{
    return (numbers + VERIFY_DRAW - 1) / VERIFY_DRAW;
}

/* Saturates. */
static uint64_t draws_for_all_pairs(const struct verify_search *search,
                                    const struct verify_findings *findings)
{
    uint64_t draws = 0;
    return __builtin_mul_overflow(search->space->plain.size, whole_draws(findings->largest), &draws)
               ? UINT64_MAX
               : draws;
}

bool verify_search_has_all_pairs(const struct verify_search *search,
                                 const struct verify_findings *findings)
{
    return whole_draws(search->budget) >= draws_for_all_pairs(search, findings);
}

static uint64_t count_of(const struct level *level)
{
    const struct verify_search *search = level->search;
    uint64_t singles = search->space->plain.size;
    if (level->faults < 2) {
        return level->faults == 0 ? 1 : singles;
    }
    if (level->faults == 2 && search->shards <= 1 &&
        verify_search_has_all_pairs(search, level->findings)) {
        return draws_for_all_pairs(search, level->findings) * VERIFY_DRAW;
    }
    return singles == 0 ? 0 : whole_draws(search->budget) * VERIFY_DRAW;
}

int verify_search_run(const struct verify_search *search, struct verify_findings *findings,
                      char **reterr_why)
{
    struct level level = {.search = search, .findings = findings};
    const struct sim_pool pool = {.ctx = &level,
                                  .jobs = search->jobs,
                                  .row_size = sizeof(struct verify_row),
                                  .stop = search->stop,
                                  .next = next,
                                  .make = make,
                                  .took = took};
    int rc = 0;
    for (; rc == 0 && level.faults <= search->faults; level.faults++) {
        uint64_t later = search->budget * (search->faults - (level.faults > 0 ? level.faults : 1));
        level.count = count_of(&level);
        level.next_number = search->shard * BLOCK;
        level.total = level.done + (level.count + later) / shards_of(search);
        rc = sim_pool_run(&pool, reterr_why);
    }
    return rc;
}
