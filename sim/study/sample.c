/* See sample.h. */
#include "sim/study/sample.h"

#include "core/util/owned.h"
#include "sim/run/stage.h"
#include "sim/run/turns.h"
#include "sim/study/known_runs.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct state {
    const struct sim_sample *sample;
    /* in a worker */
    struct sim_cell cell;
    uint32_t of;                  /* which one it is */
    char *why;                    /* it cannot be opened */
    struct sim_engine *prepared;  /* for it, or NULL */
    struct sim_known_runs *known; /* of it. A row is followed by the downtime of each service. */
};

static size_t row_size(const struct sim_sample *sample)
{
    return sample->courses ? sizeof(struct sim_run_figures) : sizeof(struct result);
}

static size_t downtimes_size(const struct state *state)
{
    return state->sample->detailed > 0 ? state->cell.scenario->service_count * sizeof(int64_t) : 0;
}

/* Writes in place of the row why a run cannot be made. Returns false. */
static bool refuse(void *row, const char *why)
{
    snprintf(row, sizeof(struct result), "%s", why);
    return false;
}

static bool next(void *ctx, struct sim_task *ret)
{
    const struct sim_sample *sample = ((struct state *)ctx)->sample;
    return sample->next(sample->ctx, ret);
}

static void enter(void *ctx, uint32_t cell)
{
    struct state *state = ctx;
    const struct sim_sample *sample = state->sample;
    if (state->known != NULL && state->of == cell) {
        return;
    }
    sim_known_runs_free(state->known);
    scenario_free(state->cell.lent ? NULL : state->cell.scenario);
    *state = (struct state){.sample = sample, .of = cell};
    if (sample->open(sample->ctx, cell, &state->cell, &state->why)) {
        sim_turns_cache(state->cell.scenario, sample->seed, sample->engine);
        state->known = sim_known_runs_new(state->cell.scenario, sample->seed,
                                          row_size(sample) + downtimes_size(state));
    }
}

static bool prepare(void *ctx, uint32_t cell, void *row)
{
    struct state *state = ctx;
    CAU_OWNED char *why = NULL;
    (void)cell;
    if (state->known == NULL) {
        return refuse(row, state->why);
    }
    state->prepared = sim_stage_prepare(state->cell.scenario, state->sample->engine, &why);
    return state->prepared != NULL || refuse(row, why);
}

struct course {
    cau_msec start;
    struct sim_run_figures *figures;
};

static void add_to_course(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    const struct course *course = ctx;
    struct sim_run_figures *figures = course->figures;
    (void)coordinator;
    if (record->type == CAU_REC_NODE_RESULT && !record->revised &&
        record->why != CAU_WHY_EXCLUDED && figures->done_count < SIM_COURSE_MAX) {
        figures->done[figures->done_count++] = (uint32_t)(record->at - course->start);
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

/* Fills the row, which is all zero, and `downtimes` as far as they are wanted. */
static bool simulate(const struct state *state, uint64_t number, void *row, int64_t *downtimes)
{
    const struct sim_sample *sample = state->sample;
    struct course course = {state->cell.scenario->start_ms, row};
    const struct sim_watch watch = {.ctx = &course, .record = add_to_course};
    const struct sim_run_options options = {.scenario = state->cell.scenario,
                                            .seed = sample->seed,
                                            .run = number,
                                            .engine = sample->engine,
                                            .prepared = state->prepared,
                                            .decider = state->cell.decider,
                                            .watch = sample->courses ? &watch : NULL,
                                            .draws = sim_known_runs_log(state->known),
                                            .quiet = true};
    CAU_OWNED char *why = NULL;
    SIM_MEASUREMENT run;
    if (!sim_measure_run(&run, options, &why)) {
        return refuse(row, why);
    }
    run.result.down_too_long = find_long_outages(sample, &run.meter);
    memcpy(row, &run.result, sizeof run.result);
    for (size_t i = 0; i < downtimes_size(state) / sizeof *downtimes; i++) {
        downtimes[i] = run.meter.services[i].total / 1000000;
    }
    char *kept = sim_known_runs_add(state->known, &run);
    if (kept != NULL) {
        memcpy(kept, row, row_size(sample));
        memcpy(kept + row_size(sample), downtimes, downtimes_size(state));
    }
    return true;
}

static bool make(void *ctx, uint32_t cell, uint64_t run, void *row)
{
    const struct state *state = ctx;
    const struct sim_sample *sample = state->sample;
    (void)cell;
    if (state->known == NULL) {
        return refuse(row, state->why);
    }
    const struct sim_strata *strata = state->cell.strata;
    uint64_t number =
        state->cell.first + (strata != NULL ? sim_strata_run(strata, (uint32_t)run) : run);
    size_t size = downtimes_size(state);
    CAU_OWNED int64_t *downtimes = xmalloc(size + 1);
    const char *known = sim_known_runs_find(state->known, number);
    if (known != NULL) {
        memcpy(row, known, row_size(sample));
        memcpy(downtimes, known + row_size(sample), size);
    } else if (!simulate(state, number, row, downtimes)) {
        return false;
    }
    if (run < sample->detailed) {
        memcpy(sample->service_down + run * state->cell.scenario->service_count, downtimes, size);
    }
    return true;
}

static bool took(void *ctx, uint32_t cell, uint64_t run, const void *row, char **reterr_why)
{
    const struct sim_sample *sample = ((struct state *)ctx)->sample;
    return sample->took(sample->ctx, cell, run, row, reterr_why);
}

int sim_sample_run(const struct sim_sample *sample, char **reterr_why)
{
    struct state state = {.sample = sample};
    const struct sim_pool pool = {.ctx = &state,
                                  .jobs = sample->jobs,
                                  .row_size = row_size(sample),
                                  .apart = sample->engine == ENGINE_SIMGRID,
                                  .stop = sample->stop,
                                  .next = next,
                                  .enter = enter,
                                  .prepare = prepare,
                                  .make = make,
                                  .took = took};
    if (pool.apart) {
        sim_simgrid_preload();
    }
    return sim_pool_run(&pool, reterr_why);
}
