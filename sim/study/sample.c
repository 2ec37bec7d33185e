/* See sample.h. */
#include "sim/study/sample.h"

#include "core/util/owned.h"
#include "sim/run/stage.h"
#include "sim/run/turns.h"
#include "sim/study/known_runs.h"
#include "sim/study/shared_runs.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Of the runs that a program's promise would spare, the first ones and each so many are simulated.
 */
#define TESTED_FIRST 64u
#define TESTED_EVERY 8u

struct open_cell {
    struct sim_cell cell;
    uint32_t number;
    char *why;                    /* it cannot be opened */
    struct sim_engine *prepared;  /* for it, or NULL */
    struct sim_known_runs *known; /* of it. A row is followed by the downtime of each service. */
    struct sim_run_key key, higher_rates_key; /* only of a shared cell */
};

struct state {
    const struct sim_sample *sample;
    struct open_cell *shared;
    /* in a worker */
    struct open_cell own, *current;
};

static size_t row_size(const struct sim_sample *sample)
{
    _Static_assert(sizeof(struct sim_explained_run) <= SIM_POOL_ROW_MAX, "a row must fit");
    return sample->courses    ? sizeof(struct sim_run_figures)
           : sample->explains ? sizeof(struct sim_explained_run)
                              : sizeof(struct result);
}

static size_t downtimes_size(const struct sim_sample *sample, const struct sim_cell *cell)
{
    return sample->detailed > 0 ? cell->scenario->service_count * sizeof(int64_t) : 0;
}

/* Writes in place of the row why a run cannot be made. Returns false. */
static bool refuse(const struct sim_sample *sample, void *row, const char *why)
{
    snprintf(row, row_size(sample), "%s", why);
    return false;
}

static bool next(void *ctx, struct sim_task *ret)
{
    const struct sim_sample *sample = ((struct state *)ctx)->sample;
    return sample->next(sample->ctx, ret);
}

static void open_cell(const struct sim_sample *sample, uint32_t number, struct open_cell *ret)
{
    const struct sim_cell *cell = &ret->cell;
    *ret = (struct open_cell){.number = number};
    if (sample->open(sample->ctx, number, &ret->cell, &ret->why)) {
        sim_turns_cache(cell->scenario, sample->seed, sample->engine);
        ret->known = sim_known_runs_new(cell->scenario, sample->seed,
                                        row_size(sample) + downtimes_size(sample, cell));
    }
}

static void close_cell(struct open_cell *open)
{
    sim_known_runs_free(open->known);
    scenario_free(open->cell.lent ? NULL : open->cell.scenario);
    free(open->why);
}

static void enter(void *ctx, uint32_t cell)
{
    struct state *state = ctx;
    if (cell < state->sample->shared_cells) {
        state->current = &state->shared[cell];
        return;
    }
    if (state->own.known == NULL || state->own.number != cell) {
        close_cell(&state->own);
        open_cell(state->sample, cell, &state->own);
    }
    state->current = &state->own;
    program_start(state->own.cell.decider);
}

static bool prepare(void *ctx, uint32_t cell, void *row)
{
    const struct state *state = ctx;
    struct open_cell *open = state->current;
    CAU_OWNED char *why = NULL;
    (void)cell;
    if (open->known == NULL) {
        return refuse(state->sample, row, open->why);
    }
    open->prepared = sim_stage_prepare(open->cell.scenario, state->sample->engine, &why);
    return open->prepared != NULL || refuse(state->sample, row, why);
}

struct observer {
    cau_msec start;
    struct sim_run_figures *course; /* or NULL */
    uint32_t setbacks;              /* retries, and failed nodes */
};

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct observer *observer = ctx;
    struct sim_run_figures *course = observer->course;
    (void)coordinator;
    if (record->type != CAU_REC_NODE_RESULT) {
        observer->setbacks += record->retry;
        return;
    }
    observer->setbacks +=
        record->status == CAU_STATUS_FAILED || record->status == CAU_STATUS_PARTIALLY_FAILED;
    if (course != NULL && !record->revised && record->why != CAU_WHY_EXCLUDED &&
        course->done_count < SIM_COURSE_MAX) {
        course->done[course->done_count++] = (uint32_t)(record->at - observer->start);
    }
}

/* Returns a bit for each requirement on downtime whose event has happened. */
static uint32_t find_long_outages(const struct sim_sample *sample, const struct sim_meter *meter)
{
    uint32_t found = 0;
    for (uint32_t i = 0; i < sample->requirement_count; i++) {
        const struct sim_requirement *limit = &sample->requirements[i];
        for (uint32_t k = 0; limit->event == SIM_EVENT_DOWN && k < meter->scenario->service_count;
             k++) {
            if ((limit->service == SIM_ANY_SERVICE || limit->service == k) &&
                (meter->services[k].down || meter->services[k].total > limit->limit)) {
                found |= 1u << limit->index;
            }
        }
    }
    return found;
}

/* Fills the row, which is all zero, and the downtimes behind it. Returns false as `make` does. */
static bool simulate(const struct state *state, uint64_t number, void *row)
{
    const struct sim_sample *sample = state->sample;
    const struct open_cell *open = state->current;
    struct observer observer = {.start = open->cell.scenario->start_ms,
                                .course = sample->courses ? row : NULL};
    const struct sim_watch watch = {.ctx = &observer, .record = on_record};
    struct sim_run_options options = {.scenario = open->cell.scenario,
                                      .seed = sample->seed,
                                      .run = number,
                                      .engine = sample->engine,
                                      .prepared = open->prepared,
                                      .decider = open->cell.decider,
                                      .watch = &watch,
                                      .draws = sim_known_runs_log(open->known),
                                      .quiet = true};
    int64_t *downtimes = (int64_t *)row + row_size(sample) / sizeof *downtimes;
    CAU_OWNED char *why = NULL;
    PROGRAM_RUN *program = program_attach(&options);
    SIM_MEASUREMENT run;
    if (!sim_measure_run(&run, options, &why)) {
        return refuse(sample, row, why);
    }
    if (program_error(program) != NULL) {
        why = xasprintf("cell %" PRIu32 ", %s", open->number, program_error(program));
        return refuse(sample, row, why);
    }
    if (sample->explains && run.result.of[RESULT_VIOLATIONS] > 0) {
        struct sim_explained_run *explained = row;
        snprintf(explained->violation, sizeof explained->violation, "%s",
                 sim_checker_first_defect(run.checker));
    }
    run.result.down_too_long = find_long_outages(sample, &run.meter);
    run.result.setbacks = observer.setbacks;
    run.result.is_undisturbed = !options.draws->any_happened && !run.outcome.did_not_end &&
                                options.draws->first_due > run.meter.run_end;
    memcpy(row, &run.result, sizeof run.result);
    for (size_t i = 0; i < downtimes_size(sample, &open->cell) / sizeof *downtimes; i++) {
        downtimes[i] = run.meter.services[i].total / 1000000;
    }
    if (program_is_deterministic(program) && sim_known_runs_find(open->known, number) == NULL) {
        sim_known_runs_add(open->known, &run, row);
    }
    return true;
}

static uint64_t number_of(const struct sim_cell *cell, uint64_t run)
{
    return cell->first + (cell->strata != NULL ? sim_strata_run(cell->strata, (uint32_t)run) : run);
}

/* Returns the row of an earlier run that goes as this one would, or NULL. */
static const void *find_same_run(const struct open_cell *open, uint64_t number)
{
    const struct result *same = sim_shared_runs_find(&open->key, number);
    const struct result *other = sim_shared_runs_find(&open->higher_rates_key, number);
    return same != NULL                             ? same
           : other != NULL && other->is_undisturbed ? other
                                                    : sim_known_runs_find(open->known, number);
}

/* Simulates a run that a program has promised to repeat. Returns false as `make` does. */
static bool test_promise(const struct state *state, uint64_t number, const struct result *promised,
                         void *row)
{
    if (!simulate(state, number, row)) {
        return false;
    }
    if (memcmp(((const struct result *)row)->of, promised->of, sizeof promised->of) == 0) {
        return true;
    }
    CAU_OWNED char *why = xasprintf(
        "cell %" PRIu32 ": the program replies \"deterministic\": true, but decided differently in "
        "two runs with the same events; remove that key from its first reply",
        state->current->number);
    return refuse(state->sample, row, why);
}

static bool make(void *ctx, uint32_t cell, uint64_t run, void *row)
{
    const struct state *state = ctx;
    const struct sim_sample *sample = state->sample;
    const struct open_cell *open = state->current;
    (void)cell;
    if (open->known == NULL) {
        return refuse(sample, row, open->why);
    }
    uint64_t number = number_of(&open->cell, run);
    size_t size = downtimes_size(sample, &open->cell);
    const void *known = find_same_run(open, number);
    bool is_tested = known != NULL && program_is_decider(open->cell.decider) &&
                     (run < TESTED_FIRST || run % TESTED_EVERY == 0);
    CAU_OWNED char *simulated =
        known == NULL || is_tested ? xcalloc(1, row_size(sample) + size) : NULL;
    bool made = is_tested ? test_promise(state, number, known, simulated)
                          : known != NULL || simulate(state, number, simulated);
    const char *figures = simulated != NULL ? simulated : known;
    memcpy(row, figures, row_size(sample));
    if (made && run < sample->detailed) {
        memcpy(sample->service_down + run * open->cell.scenario->service_count,
               figures + row_size(sample), size);
    }
    return made;
}

static bool took(void *ctx, uint32_t cell, uint64_t run, const void *row, char **reterr_why)
{
    const struct state *state = ctx;
    const struct sim_sample *sample = state->sample;
    if (row != NULL && cell < sample->shared_cells) {
        const struct open_cell *open = &state->shared[cell];
        sim_shared_runs_add(&open->key, number_of(&open->cell, run), row);
    }
    return sample->took(sample->ctx, cell, run, row, reterr_why);
}

int sim_sample_run(const struct sim_sample *sample, char **reterr_why)
{
    CAU_OWNED struct open_cell *shared = xcalloc(sample->shared_cells + 1, sizeof *shared);
    struct state state = {.sample = sample, .shared = shared};
    const struct sim_pool pool = {.ctx = &state,
                                  .jobs = sample->jobs,
                                  .row_size = row_size(sample),
                                  .apart = sample->engine == ENGINE_SIMGRID,
                                  .stop = sample->stop,
                                  .next = next,
                                  .enter = enter,
                                  .leave = program_stop_all,
                                  .prepare = prepare,
                                  .make = make,
                                  .took = took};
    if (pool.apart) {
        sim_simgrid_preload();
    }
    for (uint32_t i = 0; i < sample->shared_cells; i++) {
        const struct sim_cell *cell = &shared[i].cell;
        open_cell(sample, i, &shared[i]);
        if (shared[i].known != NULL) {
            shared[i].key = sim_run_key_of(sample, cell, NULL);
        }
        if (cell->at_higher_rates != NULL) {
            shared[i].higher_rates_key = sim_run_key_of(sample, cell, cell->at_higher_rates);
        }
    }
    int rc = sim_pool_run(&pool, reterr_why);
    for (uint32_t i = 0; i < sample->shared_cells; i++) {
        close_cell(&shared[i]);
    }
    return rc;
}
