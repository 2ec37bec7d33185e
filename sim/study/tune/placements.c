/* See placements.h. Each task of the pool is one part: some moments of the faults of one target,
 * because their runs meet the same states. The workers share the earliest findings so far. */
#include "sim/study/tune/placements.h"

#include "core/util/owned.h"
#include "core/util/pages.h"
#include "sim/study/pool.h"

#include <stdatomic.h>
#include <sys/param.h>

/* Faults of nodes, sites, the witness and the coordinator each get a share of the budget. */
#define SHARES 4u

#define PARTS_PER_JOB 6u
#define TIMELESS_RUNS 16u /* in one part */

/* The position of a placement is its pass, followed by its number in so many bits. */
#define NUMBER_BITS 48
#define NO_POSITION UINT64_MAX

/* `width` consecutive numbers from `first` on, and the same faults at the following moments. */
struct part {
    uint32_t pass, width, moments;
    uint64_t first, stride;
};

struct part_result {
    uint64_t tried;
    bool defect;
};

struct state {
    const struct tune_sweep *sweep;
    struct tune_swept *swept;
    struct part *parts;
    uint32_t count, handed_out;
    _Atomic uint64_t *first; /* shared with the workers: the position of each finding */
    uint32_t pass;           /* in a worker: that of its last part */
};

uint64_t tune_stride_for(const struct verify_space *space, uint64_t faults, uint64_t budget)
{
    uint64_t nodes = space->base.scenario.node_count;
    return space->plain.size * nodes <= budget
               ? 1
               : 1 + faults * space->plain.moments.count * nodes / (budget / SHARES);
}

bool tune_find_placement(struct verify_space *space, uint64_t number, uint64_t stride,
                         struct verify_placement *ret)
{
    uint32_t fault, moment;
    verify_space_split(space, number, &fault, &moment);
    return (moment == UINT32_MAX || (moment + fault) % stride == 0) &&
           verify_space_find(space, (struct verify_id){number, 1}, ret);
}

/* ---- the parts ---- */

/* Lists a part for each target, with all its moments. Returns the estimated number of runs. */
static uint64_t list_targets(const struct tune_sweep *sweep, uint32_t pass, struct part **list,
                             uint32_t *count)
{
    const struct verify_space *space = &sweep->passes[pass].space;
    const struct verify_catalog *catalog = &space->catalog;
    uint64_t by_cause[VERIFY_CAUSES] = {0}, runs = 0;
    for (uint32_t i = catalog->timeless; i < catalog->count; i++) {
        by_cause[verify_kinds[catalog->faults[i].kind].cause]++;
    }
    for (uint32_t i = catalog->timeless; i < catalog->count;) {
        uint64_t alike = by_cause[verify_kinds[catalog->faults[i].kind].cause];
        const struct part target = {.pass = pass,
                                    .width = verify_space_target_end(space, i) - i,
                                    .moments = space->plain.moments.count,
                                    .first = i,
                                    .stride = tune_stride_for(space, alike, sweep->budget)};
        *ARRAY_APPEND(*list, *count) = target;
        runs += (uint64_t)target.width * target.moments / target.stride;
        i += target.width;
    }
    return runs;
}

/* Divides the moments of a target into parts of about `size` runs. */
static void add_target(struct state *state, struct part target, uint64_t size)
{
    uint64_t timed = verify_space_timed_count(&state->sweep->passes[target.pass].space);
    uint64_t runs = (uint64_t)target.width * target.moments / target.stride;
    uint64_t pieces = MIN(MAX((runs + size / 2) / size, 1), target.moments);
    for (uint64_t i = 0; i < pieces; i++) {
        uint64_t from = target.moments * i / pieces;
        struct part *part = ARRAY_APPEND(state->parts, state->count);
        *part = target;
        part->first += from * timed;
        part->moments = (uint32_t)(target.moments * (i + 1) / pieces - from);
    }
}

/* The nodes come last: their faults are the most, and the least likely to show something new. */
static void add_pass(struct state *state, uint32_t pass)
{
    uint32_t timeless = state->sweep->passes[pass].space.catalog.timeless, count = 0;
    CAU_OWNED struct part *targets = NULL;
    uint64_t runs = list_targets(state->sweep, pass, &targets, &count);
    for (uint32_t i = 0; i < timeless; i += TIMELESS_RUNS) {
        *ARRAY_APPEND(state->parts, state->count) =
            (struct part){pass, MIN(timeless - i, TIMELESS_RUNS), 1, i, 1};
    }
    while (count-- > 0) {
        add_target(state, targets[count], runs / PARTS_PER_JOB / state->sweep->jobs + 1);
    }
}

/* ---- in a worker ---- */

static void lower(_Atomic uint64_t *position, uint64_t to)
{
    uint64_t seen = *position;
    while (to < seen && !atomic_compare_exchange_weak(position, &seen, to)) {
    }
}

/* Returns false if the rest of the part is of no interest. */
static bool try_number(const struct state *state, const struct part *part, uint64_t number,
                       struct part_result *result)
{
    const struct tune_sweep *sweep = state->sweep;
    struct verify_space *space = &sweep->passes[part->pass].space;
    uint64_t position = (uint64_t)part->pass << NUMBER_BITS | number;
    struct verify_placement placement;
    unsigned wanted = 0;
    if (sweep->ends_early && position > state->first[0]) {
        return false;
    }
    if (!tune_find_placement(space, number, part->stride, &placement)) {
        return true;
    }
    for (uint32_t i = 0; i < TUNE_FINDINGS; i++) {
        wanted |= (unsigned)(position < state->first[i]) << i;
    }
    unsigned found = sweep->judge(sweep->ctx, space, &placement, wanted);
    for (uint32_t i = 0; i < TUNE_FINDINGS; i++) {
        lower(&state->first[i], found >> i & 1 ? position : NO_POSITION);
    }
    result->tried++;
    result->defect = (found & TUNE_DEFECT) != 0;
    return !result->defect;
}

static bool try_part(void *ctx, uint32_t cell, uint64_t index, void *row)
{
    struct state *state = ctx;
    const struct part *part = &state->parts[index];
    uint64_t timed = verify_space_timed_count(&state->sweep->passes[part->pass].space);
    bool more = true;
    (void)cell;
    if (part->pass != state->pass) {
        verify_snapshots_clear(&state->sweep->passes[state->pass].space.snapshots);
        state->pass = part->pass;
    }
    for (uint64_t moment = 0; more && moment < part->moments; moment++) {
        for (uint32_t i = 0; more && i < part->width; i++) {
            more = try_number(state, part, part->first + moment * timed + i, row);
        }
    }
    return true;
}

/* ---- in the parent ---- */

static bool next_part(void *ctx, struct sim_task *ret)
{
    struct state *state = ctx;
    return sim_task_cut(ret, 1, &state->handed_out, state->count);
}

static bool collect(void *ctx, uint32_t cell, uint64_t index, const void *row, char **reterr_why)
{
    const struct state *state = ctx;
    const struct part_result *result = row != NULL ? row : &(struct part_result){.defect = true};
    (void)cell;
    (void)index;
    (void)reterr_why;
    state->swept->tried += result->tried;
    state->swept->defect |= result->defect;
    if (state->sweep->report != NULL) {
        state->sweep->report(state->sweep->ctx, result->tried);
    }
    return true;
}

int tune_sweep_run(const struct tune_sweep *sweep, struct tune_swept *ret, char **reterr_why)
{
    const size_t shared_size = TUNE_FINDINGS * sizeof(_Atomic uint64_t);
    struct state state = {.sweep = sweep, .swept = ret, .first = cau_pages_new_shared(shared_size)};
    const struct sim_pool pool = {.ctx = &state,
                                  .jobs = sweep->jobs,
                                  .row_size = sizeof(struct part_result),
                                  .stop = sweep->stop,
                                  .next = next_part,
                                  .make = try_part,
                                  .took = collect};
    *ret = (struct tune_swept){0};
    for (uint32_t i = 0; i < TUNE_FINDINGS; i++) {
        state.first[i] = NO_POSITION;
    }
    for (uint32_t pass = 0; pass < sweep->pass_count; pass++) {
        add_pass(&state, pass);
    }
    int rc = sim_pool_run(&pool, reterr_why);
    for (uint32_t i = 0; i < TUNE_FINDINGS; i++) {
        uint64_t position = state.first[i], number = position % (UINT64_C(1) << NUMBER_BITS);
        if (position != NO_POSITION) {
            ret->first[i].space = &sweep->passes[position >> NUMBER_BITS].space;
            tune_find_placement(ret->first[i].space, number, 1, &ret->first[i].placement);
        }
    }
    cau_pages_free_shared((void *)state.first, shared_size);
    free(state.parts);
    return rc;
}
