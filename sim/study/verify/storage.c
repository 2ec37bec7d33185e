/* See storage.h. */
#include "sim/study/verify/storage.h"

#include "core/util/alloc.h"
#include "sim/study/verify/trial.h"

#include <math.h>
#include <stdlib.h>

#define MSEC   INT64_C(1000000)
#define MINUTE (60 * VERIFY_SECOND)

/* Runs the placement with its last fault as long as possible, and returns that run's moments. */
static struct verify_moments run_without_repair(const struct verify_base *base, uint64_t seed,
                                                struct verify_placement placement)
{
    struct verify_variant variant;
    struct verify_measures measures;
    struct verify_trial trial;
    char *why = NULL;
    placement.faults[placement.count - 1].lasts = verify_longest_degradation(&base->scenario);
    verify_variant_init(&variant, base, &placement, VERIFY_BY_TIME);
    if (!verify_trial_begin(&trial, &variant.scenario, seed, &why)) {
        abort(); /* the same options have been accepted for the run without faults */
    }
    verify_moments_keep(&trial.moments, base->scenario.node_count);
    verify_trial_finish(&trial, &measures);
    free(measures.down);
    verify_variant_done(&variant);
    return trial.moments;
}

/* Fills in durations at equal distances below `limit`. Their offset depends on the fault's start,
 * so that the many moments before one drain together try many different delays of it. */
static void spread_durations(sim_nsec *durations, uint32_t count, sim_nsec limit, sim_nsec start)
{
    sim_nsec start_ms = start / MSEC, limit_ms = limit / MSEC;
    double offset = fmod((double)start_ms * 0.6180339887, 1);
    for (uint32_t i = 0; i < count; i++) {
        sim_nsec ms = (sim_nsec)((double)limit_ms * (i + offset) / count);
        durations[i] = (ms > 0 ? ms : 1) * MSEC;
    }
}

sim_nsec *verify_storage_durations(const struct verify_base *base, uint64_t seed,
                                   const struct verify_placement *placement)
{
    const struct scenario *scenario = &base->scenario;
    struct verify_moments moments = run_without_repair(base, seed, *placement);
    sim_nsec start = placement->faults[placement->count - 1].when.at;
    uint32_t count = verify_storage_duration_count(scenario), unused = count;
    sim_nsec *durations = xcalloc(count, sizeof *durations);

    uint32_t chances = 2 * scenario->node_count;
    sim_sort_times(moments.last_chances, chances);
    for (uint32_t i = chances; i-- > 0 && unused > 0;) {
        sim_nsec duration = (moments.last_chances[i] - start) / MSEC * MSEC;
        sim_nsec next = unused < count ? durations[unused] : verify_longest_degradation(scenario);
        if (duration > 0 && duration < next) {
            durations[--unused] = duration;
        }
    }
    verify_moments_done(&moments);

    spread_durations(durations, unused, unused < count ? durations[count - 1] : MINUTE, start);
    sim_sort_times(durations, count);
    return durations;
}
