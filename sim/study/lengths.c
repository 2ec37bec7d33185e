/* See lengths.h. */
#include "sim/study/lengths.h"

#include "core/util/alloc.h"
#include "sim/study/stats/measures.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define MSEC 1000000 /* ns */

/* The number of timed runs from the one at this quantile to the longest. */
static uint32_t count_from(uint32_t timed, double share)
{
    return timed + 1 - (uint32_t)fmax(ceil(share * timed), 1);
}

void sim_lengths_init(struct sim_lengths *ret, uint32_t runs, double least_share)
{
    uint32_t timed = sim_timed_runs(runs), needed = count_from(timed, least_share);
    *ret = (struct sim_lengths){.list = xcalloc(MIN(2 * needed, timed), sizeof *ret->list),
                                .timed = timed,
                                .needed = needed};
}

void sim_lengths_clear(struct sim_lengths *lengths)
{
    free(lengths->list);
}

void sim_lengths_add(struct sim_lengths *lengths, uint32_t run, const struct result *result)
{
    double ms = result_through(result);
    sim_nsec length = isinf(ms) ? SIM_NEVER : (sim_nsec)ms * MSEC;
    lengths->longest = MAX(lengths->longest, length);
    if (run >= lengths->timed) {
        return;
    }
    if (lengths->count == 2 * lengths->needed) { /* drop the shorter half */
        sim_lengths_sort(lengths);
        lengths->count = lengths->needed;
        memcpy(lengths->list, lengths->list + lengths->count, lengths->count * sizeof length);
    }
    lengths->list[lengths->count++] = length;
}

void sim_lengths_sort(struct sim_lengths *lengths)
{
    sim_sort_times(lengths->list, lengths->count);
}

sim_nsec sim_lengths_quantile(const struct sim_lengths *lengths, double share)
{
    return share >= 1 ? lengths->longest
                      : lengths->list[lengths->count - count_from(lengths->timed, share)];
}

double sim_lengths_figure(const struct sim_lengths *lengths)
{
    sim_nsec length = sim_lengths_quantile(lengths, MEASURE_DURATION_QUANTILE);
    return length == SIM_NEVER ? INFINITY : (double)length / MSEC;
}
