/* See work.h. Runs are handed out in blocks, cell after cell. A cell of which a rule has to judge
 * waits until all runs that the rule looks at are in; meanwhile the next one is worked on. What the
 * rule says depends on these runs alone, so that it is the same however the work was shared. */
#include "sim/study/campaign/work.h"

#include "core/util/owned.h"
#include "core/util/units.h"
#include "sim/study/stats/stats.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>

#define BLOCK      64u /* runs */
#define KEEP_NS    INT64_C(100000000)
#define TELL_NS    INT64_C(1000000000)
#define CONFIDENCE 0.95

struct cell {
    uint8_t *had;    /* a bit for each run that was there at the beginning; NULL: none */
    uint32_t handed; /* runs below are handed out, or had */
    uint32_t in;     /* runs below `target` that are there */
    uint32_t target; /* runs that are to be made before anything else is decided */
    uint32_t here;   /* of them to be made by this shard */
    bool enough, impossible;
};

struct state {
    const struct work *work;
    const struct campaign *campaign;
    struct cell *cells;
    struct work_end *end;
    uint32_t first;               /* cells below have enough */
    int64_t kept_at, told_at;     /* by the clock */
    struct rival_decider decider; /* in a worker */
    struct {
        uint32_t next_cell;
        struct sim_strata strata; /* of the cell before that one */
        uint32_t index;           /* of the next run in `strata` */
        char *why;                /* why the search for missing runs has failed */
    } added;
};

/* ---- whose runs ---- */

static bool by_cells(const struct state *state)
{
    return state->campaign->until.given;
}

static bool is_ours(const struct state *state, uint32_t cell, uint32_t run)
{
    uint64_t blocks = (state->campaign->runs + BLOCK - 1) / BLOCK;
    uint64_t part = by_cells(state) ? cell : cell * blocks + run / BLOCK;
    return part % state->work->shard.count == state->work->shard.index - 1;
}

/* How many of the runs below `target` are this shard's. */
static uint32_t count_ours(const struct state *state, uint32_t cell, uint32_t target)
{
    uint32_t count = 0;
    for (uint32_t run = 0; run < target; run += BLOCK) {
        uint32_t rest = target - run;
        count += is_ours(state, cell, run) ? (rest < BLOCK ? rest : BLOCK) : 0;
    }
    return count;
}

static bool is_had(const struct cell *cell, uint32_t run)
{
    return cell->had != NULL && (cell->had[run / 8] >> run % 8 & 1) != 0;
}

static void aim(struct state *state, uint32_t index, uint32_t target)
{
    struct cell *cell = &state->cells[index];
    cell->target = target;
    cell->here = count_ours(state, index, target);
    cell->in = 0;
    for (uint32_t run = 0; run < target; run++) {
        cell->in += is_ours(state, index, run) && (run < cell->handed || is_had(cell, run));
    }
}

/* ---- has a cell enough? ---- */

struct look {
    const struct state *state;
    uint32_t target, hits, count;
    double *lengths;
};

static int look_at(void *ctx, uint32_t cell, uint64_t run, const struct result *row)
{
    struct look *look = ctx;
    (void)cell;
    if (run < look->target) {
        look->hits += result_events(row) >> look->state->campaign->until.event & 1;
        look->lengths[look->count++] = result_through(row);
    }
    return 0;
}

static bool is_narrow(const struct campaign_until *rule, struct look *look)
{
    bool narrow = look->count > 0;
    if (narrow && rule->half_width > 0) {
        struct stats_interval p = stats_wilson(look->hits, look->count, CONFIDENCE);
        narrow = (p.high - p.low) / 2 <= rule->half_width;
    }
    if (narrow && rule->quantile > 0) {
        struct stats_interval q =
            stats_quantile(look->lengths, look->count, rule->quantile, CONFIDENCE);
        bool never = isinf(q.low) && q.low > 0; /* that is sure as well */
        narrow = never || (isfinite(q.high) && (q.high - q.low) / 2 <= rule->relative * q.value);
    }
    return narrow;
}

/* All runs below the target are in: enough, or as many again. */
static int judge(struct state *state, uint32_t index, char **reterr_why)
{
    const struct campaign *campaign = state->campaign;
    struct cell *cell = &state->cells[index];
    struct look look = {.state = state, .target = cell->target};
    int rc = 0;
    cell->enough = cell->impossible || cell->target >= campaign->runs;
    if (!cell->enough) {
        look.lengths = xcalloc(cell->target, sizeof *look.lengths);
        rc = store_keep(state->work->store, reterr_why);
        rc = rc == 0 ? store_each(state->work->store, index, look_at, &look, reterr_why) : rc;
        cell->enough = rc == 0 && is_narrow(&campaign->until, &look);
        free(look.lengths);
    }
    if (rc == 0 && !cell->enough) {
        uint32_t left = campaign->runs - cell->target;
        aim(state, index, cell->target + (left < cell->target ? left : cell->target));
    }
    while (state->first < state->work->design->cells && state->cells[state->first].enough) {
        free(state->cells[state->first].had);
        state->cells[state->first++].had = NULL;
    }
    return rc;
}

/* A cell whose runs were all there before is judged without anybody having been at work. */
static int settle(struct state *state, uint32_t index, char **reterr_why)
{
    struct cell *cell = &state->cells[index];
    int rc = 0;
    while (rc == 0 && !cell->enough && cell->in == cell->here) {
        rc = judge(state, index, reterr_why);
    }
    return rc;
}

/* ---- what the pool asks ---- */

static bool next_of(struct state *state, uint32_t index, struct sim_task *ret)
{
    struct cell *cell = &state->cells[index];
    while (cell->handed < cell->target &&
           (is_had(cell, cell->handed) || !is_ours(state, index, cell->handed))) {
        cell->handed++;
    }
    *ret = (struct sim_task){.cell = index, .first = cell->handed};
    while (cell->handed < cell->target && ret->count < BLOCK && !is_had(cell, cell->handed) &&
           is_ours(state, index, cell->handed)) {
        cell->handed++;
        ret->count++;
    }
    return ret->count > 0;
}

static bool next(void *ctx, struct sim_task *ret)
{
    struct state *state = ctx;
    for (uint32_t i = state->first; i < state->work->design->cells; i++) {
        if (!state->cells[i].enough && next_of(state, i, ret)) {
            return true;
        }
    }
    return false;
}

static bool open_cell(void *ctx, uint32_t cell, struct sim_cell *ret, char **reterr_why)
{
    struct state *state = ctx;
    return design_open(state->work->design, cell, &state->decider, ret, reterr_why);
}

/* What a rival breaks is a finding about him. */
static void note_defects(struct state *state, uint32_t cell, uint64_t run, const struct result *row)
{
    struct work_end *end = state->end;
    bool broken = row != NULL && row->of[RESULT_VIOLATIONS] > 0;
    bool rival = design_rival(state->work->design, cell) != NULL;
    if (row == NULL && end->died++ == 0) {
        end->died_cell = cell;
        end->died_run = run;
    }
    end->found += broken && rival;
    if (broken && !rival && end->broken++ == 0) {
        end->broken_cell = cell;
        end->broken_run = run;
    }
}

static void tell(struct state *state, int64_t now)
{
    const struct work *work = state->work;
    uint64_t most = (uint64_t)state->end->cells * state->campaign->runs / work->shard.count;
    if (work->progress != NULL && now - state->told_at >= TELL_NS) {
        work->progress(work->ctx, state->end->in, most);
        state->told_at = now;
    }
}

static int store_row(struct state *state, struct store *store, uint32_t cell, uint64_t run,
                     const struct result *row, char **reterr_why)
{
    int64_t now = state->work->clock->now(state->work->clock->ctx);
    int rc = row != NULL ? store_add(store, cell, run, row, reterr_why) : 0;
    note_defects(state, cell, run, row);
    if (rc == 0 && now - state->kept_at >= KEEP_NS) {
        rc = store_keep(store, reterr_why);
        state->kept_at = now;
    }
    tell(state, now);
    return rc;
}

static bool took(void *ctx, uint32_t index, uint64_t run, const struct result *row,
                 char **reterr_why)
{
    struct state *state = ctx;
    state->end->made += row != NULL;
    state->end->in += row != NULL;
    state->cells[index].in++;
    return store_row(state, state->work->store, index, run, row, reterr_why) == 0 &&
           settle(state, index, reterr_why) == 0;
}

/* ---- added runs ---- */

/* Moves to the next added run of this shard, in the cells whose number of plain runs is known.
 * Returns false at the end, or after a failure. */
static bool advance_added(struct state *state, struct sim_task *ret)
{
    const struct design *design = state->work->design;
    const struct shard shard = state->work->shard;
    struct sim_strata *strata = &state->added.strata;
    while (state->added.why == NULL) {
        while (state->added.index < strata->total) {
            uint32_t cell = state->added.next_cell - 1, index = state->added.index++;
            uint32_t part = cell + (by_cells(state) ? 0 : (index - strata->plain) / BLOCK);
            if (part % shard.count == shard.index - 1) {
                *ret = (struct sim_task){
                    .cell = cell, .first = sim_strata_run(strata, index), .count = 1};
                return true;
            }
        }
        if (state->added.next_cell == design->cells) {
            break;
        }
        uint32_t cell = state->added.next_cell++, plain = state->cells[cell].target;
        bool known = !by_cells(state) || (is_ours(state, cell, 0) && state->cells[cell].enough);
        if (known && !state->cells[cell].impossible &&
            design_strata(design, cell, plain, strata, &state->added.why) == 0) {
            state->added.index = plain;
        }
    }
    return false;
}

/* Returns the next added run that is not stored yet, and counts those that are. */
static bool next_added(void *ctx, struct sim_task *ret)
{
    struct state *state = ctx;
    struct store *store = store_added(state->work->store);
    while (advance_added(state, ret)) {
        struct result row;
        int rc = store_get(store, ret->cell, ret->first, &row, &state->added.why);
        if (rc != 0) {
            return rc > 0;
        }
        state->end->added++;
        note_defects(state, ret->cell, ret->first, &row);
    }
    return false;
}

static bool took_added(void *ctx, uint32_t cell, uint64_t run, const struct result *row,
                       char **reterr_why)
{
    struct state *state = ctx;
    state->end->added += row != NULL;
    return store_row(state, store_added(state->work->store), cell, run, row, reterr_why) == 0;
}

/* Returns `rc`, or the failure of next_added if there was no other. */
static int added_result(const struct state *state, int rc, char **reterr_why)
{
    if (rc < 0 || state->added.why == NULL) {
        return rc;
    }
    *reterr_why = xstrdup(state->added.why);
    return -EIO;
}

/* ---- the whole ---- */

static int take_had(void *ctx, uint32_t index, uint64_t run, const struct result *row)
{
    struct state *state = ctx;
    struct cell *cell = &state->cells[index];
    if (index >= state->work->design->cells || run >= state->campaign->runs) {
        return -EINVAL; /* it is not of this plan */
    }
    if (cell->had == NULL) {
        cell->had = xcalloc(state->campaign->runs / 8 + 1, 1);
    }
    cell->had[run / 8] |= (uint8_t)(1u << run % 8);
    state->end->in++;
    note_defects(state, index, run, row);
    return 0;
}

/* Finds what is there already; `state` is done with by end_state in any case. */
static int begin_state(struct state *state, const struct work *work, struct work_end *ret,
                       char **reterr_why)
{
    const struct campaign *campaign = work->design->campaign;
    *ret = (struct work_end){0};
    *reterr_why = NULL;
    *state = (struct state){.work = work, .campaign = campaign, .end = ret};
    state->cells = xcalloc(work->design->cells, sizeof *state->cells);
    int rc = store_each(work->store, STORE_ALL, take_had, state, reterr_why);
    uint32_t first = campaign->runs;
    if (rc == -EINVAL) {
        cau_replace(reterr_why, xstrdup("the results contain runs that are not in this plan"));
    }
    if (by_cells(state) && campaign->until.least_runs < first) {
        first = campaign->until.least_runs;
    }
    for (uint32_t i = 0; rc == 0 && i < work->design->cells; i++) {
        struct cell *cell = &state->cells[i];
        cell->impossible = cell->had == NULL && !design_is_possible(work->design, i);
        ret->cells += !cell->impossible;
        aim(state, i, cell->impossible ? 0 : first);
        rc = settle(state, i, reterr_why);
    }
    return rc;
}

static void end_state(struct state *state)
{
    for (uint32_t i = 0; i < state->work->design->cells; i++) {
        free(state->cells[i].had);
    }
    free(state->cells);
    free(state->added.why);
    sim_strata_clear(&state->added.strata);
}

int work_missing(const struct work *work, struct work_end *ret, uint64_t *ret_missing,
                 char **reterr_why)
{
    CAU_AT_END(end_state) struct state state;
    int rc = begin_state(&state, work, ret, reterr_why);
    *ret_missing = 0;
    for (uint32_t i = 0; rc == 0 && i < work->design->cells; i++) {
        *ret_missing += state.cells[i].enough ? 0u : state.cells[i].here - state.cells[i].in;
    }
    int earlier = rc == 0 ? store_has_runs(work->store, false, reterr_why) : rc;
    if (earlier != 0 || !design_has_strata(work->design)) {
        return earlier < 0 ? earlier : 0;
    }
    for (struct sim_task task; next_added(&state, &task);) {
        ++*ret_missing;
    }
    return added_result(&state, 0, reterr_why);
}

static int sample_into(struct store *store, const struct sim_sample *sample, char **reterr_why)
{
    int rc = sim_sample_run(sample, reterr_why);
    CAU_OWNED char *ignored = NULL; /* the first failure counts */
    int kept = store_keep(store, rc >= 0 ? reterr_why : &ignored);
    return rc >= 0 && kept != 0 ? kept : rc;
}

int work_run(const struct work *work, struct work_end *ret, char **reterr_why)
{
    CAU_AT_END(end_state) struct state state;
    int rc = begin_state(&state, work, ret, reterr_why);
    if (rc != 0) {
        return rc;
    }
    struct sim_sample sample = {.ctx = &state,
                                .engine = campaign_engine(state.campaign),
                                .seed = state.campaign->seed,
                                .jobs = work->jobs,
                                .stop = work->stop,
                                .next = next,
                                .open = open_cell,
                                .explains = design_has_program(work->design),
                                .took = took};
    rc = sample_into(work->store, &sample, reterr_why);
    if (rc != 0 || ret->died > 0 || !design_has_strata(work->design)) {
        return rc;
    }
    sample.next = next_added;
    sample.took = took_added;
    rc = sample_into(store_added(work->store), &sample, reterr_why);
    return added_result(&state, rc, reterr_why);
}
