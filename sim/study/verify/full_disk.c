/* See full_disk.h. */
#include "sim/study/verify/full_disk.h"

#include "core/util/alloc.h"

/* Where the measures of an equivalent run are kept, or NULL if there is none. */
static struct verify_measures *find_equivalent(struct verify_space *space,
                                               const struct verify_fault *fault)
{
    const struct verify_moments *plain = &space->plain.moments;
    sim_nsec end = fault->lasts == SIM_NEVER ? SIM_NEVER : fault->when.at + fault->lasts;
    for (uint32_t i = 0; i < plain->write_count; i++) {
        const struct verify_write *write = &plain->writes[i];
        if (write->node == fault->target && write->to >= fault->when.at && write->from <= end) {
            return end == SIM_NEVER && write->from > fault->when.at ? &space->full_disk[i] : NULL;
        }
    }
    return end == SIM_NEVER || end <= space->judge.planned.end ? &space->judge.planned : NULL;
}

static void copy(struct verify_measures *to, const struct verify_measures *from, uint32_t services)
{
    *to = *from;
    to->down = xmemdup(from->down, services, sizeof *from->down);
}

void verify_run_full_disk(struct verify_space *space, const struct verify_placement *placement,
                          struct verify_measures *ret)
{
    struct verify_measures *known = find_equivalent(space, &placement->faults[0]);
    uint32_t services = space->base.scenario.service_count;
    uint64_t extensions;
    if (known != NULL && known->down != NULL && known->violation[0] == '\0') {
        copy(ret, known, services);
        return;
    }
    verify_space_run(space, placement, ret, &extensions);
    if (known != NULL && known->down == NULL) {
        copy(known, ret, services);
    }
}
