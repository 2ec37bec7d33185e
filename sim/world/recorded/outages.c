/* See outages.h. */
#include "sim/world/recorded/outages.h"

#include <sys/param.h>

#define SECOND INT64_C(1000000000)

sim_nsec sim_trace_offset(const struct scenario_trace *trace, const struct sim_chance *chance)
{
    if (trace->offset != SIM_NEVER) {
        return trace->offset;
    }
    double share = sim_chance_uniform(chance, CAU_NO_NODE, SIM_FOR_TRACE_OFFSET, 0, 0);
    return (sim_nsec)(share * (double)trace->span) / SECOND * SECOND;
}

/* The index of the first outage whose node is at least `node`. */
static uint32_t first_of(const struct scenario_outages *all, uint32_t node)
{
    uint32_t low = 0, high = all->count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (all->list[middle].node < node) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* How much later than its first occurrence the outage last started, up to and including `at`. */
static sim_nsec shift_at(const struct scenario_outage *outage, sim_nsec at)
{
    return outage->every > 0 ? (at - outage->start) / outage->every * outage->every : 0;
}

sim_nsec sim_outage_next(const struct scenario_trace *trace, uint32_t node, sim_nsec at)
{
    sim_nsec next = SIM_NEVER;
    for (uint32_t i = first_of(&trace->all, node);
         i < trace->all.count && trace->all.list[i].node == node; i++) {
        const struct scenario_outage *outage = &trace->all.list[i];
        if (outage->start > at) {
            next = MIN(next, outage->start);
        } else if (outage->every > 0) {
            next = MIN(next, outage->start + shift_at(outage, at) + outage->every);
        }
    }
    return next;
}

sim_nsec sim_outage_end(const struct scenario_trace *trace, uint32_t node, sim_nsec at)
{
    sim_nsec latest = -1;
    for (uint32_t i = first_of(&trace->all, node);
         i < trace->all.count && trace->all.list[i].node == node; i++) {
        const struct scenario_outage *outage = &trace->all.list[i];
        if (outage->start > at) {
            continue;
        }
        sim_nsec shift = shift_at(outage, at);
        sim_nsec end = outage->end == SIM_NEVER ? SIM_NEVER : outage->end + shift;
        if (end > at || outage->start + shift == at) { /* one without a length is a crash, too */
            latest = MAX(latest, end);
        }
    }
    return latest;
}
