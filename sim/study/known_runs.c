/* See known_runs.h. */
#include "sim/study/known_runs.h"

#include "core/util/alloc.h"
#include "core/util/pages.h"

#include <stdatomic.h>
#include <stddef.h>
#include <string.h>
#include <sys/param.h>

#define RUNS_MAX  512u
#define DRAWS_MAX 131072u /* of all runs together */

struct known_run {
    struct sim_bad_update bad;
    sim_nsec end;
    uint32_t first_draw, draw_count;
    atomic_bool complete; /* set last */
};

/* In shared memory. A process reserves space by adding to a count, which may exceed its limit. */
struct table {
    _Atomic uint32_t run_count, draw_count;
    struct known_run runs[RUNS_MAX];
    struct sim_draw draws[DRAWS_MAX];
    _Alignas(max_align_t) char rows[];
};

struct sim_known_runs {
    const struct scenario *scenario;
    uint64_t seed;
    size_t row_size;
    struct table *table;
    struct sim_draw_log log;
};

static size_t table_size(size_t row_size)
{
    return sizeof(struct table) + RUNS_MAX * row_size;
}

struct sim_known_runs *sim_known_runs_new(const struct scenario *scenario, uint64_t seed,
                                          size_t row_size)
{
    struct sim_known_runs *known = xmalloc(sizeof *known);
    known->scenario = scenario;
    known->seed = seed;
    known->row_size = row_size;
    known->table = cau_pages_new_shared(table_size(row_size));
    return known;
}

void sim_known_runs_free(struct sim_known_runs *known)
{
    if (known != NULL) {
        cau_pages_free_shared(known->table, table_size(known->row_size));
    }
    free(known);
}

static bool all_draws_agree(const struct sim_known_runs *known, const struct known_run *run,
                            const struct sim_chance *chance)
{
    for (uint32_t i = 0; i < run->draw_count; i++) {
        if (!sim_chance_agrees(chance, &known->table->draws[run->first_draw + i], run->end)) {
            return false;
        }
    }
    return true;
}

const void *sim_known_runs_find(const struct sim_known_runs *known, uint64_t number)
{
    const struct table *table = known->table;
    uint32_t count = table->run_count;
    if (count == 0) {
        return NULL;
    }
    const struct sim_chance chance = sim_chance_of(known->scenario, known->seed, number);
    const struct sim_bad_update bad = sim_bad_update_of(known->scenario, known->seed, number);
    for (uint32_t i = 0; !bad.some_nodes && i < MIN(count, RUNS_MAX); i++) {
        const struct known_run *run = &table->runs[i];
        if (run->complete && run->bad.kind == bad.kind && run->bad.update == bad.update &&
            run->bad.service == bad.service && all_draws_agree(known, run, &chance)) {
            return table->rows + i * known->row_size;
        }
    }
    return NULL;
}

struct sim_draw_log *sim_known_runs_log(struct sim_known_runs *known)
{
    known->log.count = 0;
    known->log.unique = known->log.any_happened = false;
    known->log.first_due = SIM_NEVER;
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

/* Returns the end of the copies. */
static struct sim_draw *copy_draws(struct sim_draw *to, const struct sim_draw_log *log,
                                   bool happened)
{
    for (uint32_t i = 0; i < log->count; i++) {
        if (log->list[i].happened == happened) {
            *to++ = log->list[i];
        }
    }
    return to;
}

void sim_known_runs_add(struct sim_known_runs *known, const struct sim_measurement *run,
                        const void *row)
{
    struct table *table = known->table;
    const struct sim_draw_log *log = &known->log;
    if (table->run_count >= RUNS_MAX || table->draw_count + log->count > DRAWS_MAX ||
        is_unique(log, run)) {
        return;
    }
    uint32_t index = atomic_fetch_add(&table->run_count, 1);
    uint32_t first_draw = atomic_fetch_add(&table->draw_count, log->count);
    if (index >= RUNS_MAX || first_draw + log->count > DRAWS_MAX) {
        return; /* another process has taken the space */
    }
    struct known_run *added = &table->runs[index];
    added->bad = run->drawn.bad;
    added->end = run->meter.run_end;
    added->first_draw = first_draw;
    added->draw_count = log->count;
    /* Failures are rare, so they are the quickest way to tell that another run differs. */
    copy_draws(copy_draws(&table->draws[first_draw], log, true), log, false);
    memcpy(table->rows + index * known->row_size, row, known->row_size);
    added->complete = true;
}
