/* See known_runs.h. */
#include "sim/study/known_runs.h"

#include "core/util/pages.h"

#include <stddef.h>
#include <string.h>

#define RUNS_MAX  512u
#define DRAWS_MAX 131072u /* of all runs together */

struct known_run {
    struct sim_bad_update bad;
    sim_nsec end;
    uint32_t first_draw, draw_count;
};

struct sim_known_runs {
    const struct scenario *scenario;
    uint64_t seed;
    size_t row_size;
    uint32_t run_count, draw_count;
    struct sim_draw_log log;
    struct known_run runs[RUNS_MAX];
    struct sim_draw draws[DRAWS_MAX];
    _Alignas(max_align_t) char rows[];
};

static size_t total_size(size_t row_size)
{
    return sizeof(struct sim_known_runs) + RUNS_MAX * row_size;
}

struct sim_known_runs *sim_known_runs_new(const struct scenario *scenario, uint64_t seed,
                                          size_t row_size)
{
    struct sim_known_runs *known = cau_pages_new_shared(total_size(row_size));
    known->scenario = scenario;
    known->seed = seed;
    known->row_size = row_size;
    return known;
}

void sim_known_runs_free(struct sim_known_runs *known)
{
    if (known != NULL) {
        cau_pages_free_shared(known, total_size(known->row_size));
    }
}

static bool all_draws_agree(const struct sim_known_runs *known, const struct known_run *run,
                            const struct sim_chance *chance)
{
    for (uint32_t i = 0; i < run->draw_count; i++) {
        if (!sim_chance_agrees(chance, &known->draws[run->first_draw + i], run->end)) {
            return false;
        }
    }
    return true;
}

const void *sim_known_runs_find(const struct sim_known_runs *known, uint64_t number)
{
    if (known->run_count == 0) {
        return NULL;
    }
    const struct sim_chance chance = {.seed = known->seed, .run = number};
    const struct sim_bad_update bad = sim_bad_update_of(known->scenario, known->seed, number);
    for (uint32_t i = 0; !bad.some_nodes && i < known->run_count; i++) {
        const struct known_run *run = &known->runs[i];
        if (run->bad.kind == bad.kind && run->bad.update == bad.update &&
            run->bad.service == bad.service && all_draws_agree(known, run, &chance)) {
            return known->rows + i * known->row_size;
        }
    }
    return NULL;
}

struct sim_draw_log *sim_known_runs_log(struct sim_known_runs *known)
{
    known->log.count = 0;
    known->log.unique = false;
    return &known->log;
}

/* The moment of a fault that has struck makes a run unique. So does a run that does not end: how
 * long it is simulated depends on when the next fault is due. The nodes that a bad update harms are
 * not in the log. */
static bool is_unique(const struct sim_draw_log *log, const struct sim_measurement *run)
{
    bool unique = log->unique || run->outcome.did_not_end || run->drawn.bad.some_nodes;
    for (uint32_t i = 0; i < log->count && !unique; i++) {
        unique = log->list[i].delay != NULL && log->list[i].due <= run->meter.run_end;
    }
    return unique;
}

static void append_draws(struct sim_known_runs *known, bool happened)
{
    for (uint32_t i = 0; i < known->log.count; i++) {
        if (known->log.list[i].happened == happened) {
            known->draws[known->draw_count++] = known->log.list[i];
        }
    }
}

void *sim_known_runs_add(struct sim_known_runs *known, const struct sim_measurement *run)
{
    if (known->run_count == RUNS_MAX || known->log.count > DRAWS_MAX - known->draw_count ||
        is_unique(&known->log, run)) {
        return NULL;
    }
    known->runs[known->run_count] = (struct known_run){.bad = run->drawn.bad,
                                                       .end = run->meter.run_end,
                                                       .first_draw = known->draw_count,
                                                       .draw_count = known->log.count};
    /* Failures are rare, so they are the quickest way to tell that another run differs. */
    append_draws(known, true);
    append_draws(known, false);
    return known->rows + known->run_count++ * known->row_size;
}
