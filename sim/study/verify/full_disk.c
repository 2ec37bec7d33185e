/* See full_disk.h. */
#include "sim/study/verify/full_disk.h"

#include "core/util/alloc.h"

/* Where the measures of an equivalent run are kept, or NULL if there is none. */
static struct verify_measures *find_equivalent(struct verify_space *space,
                                               const struct verify_placement *placement)
{
    const struct verify_fault *fault = &placement->faults[placement->count - 1];
    bool is_single = placement->count == 1;
    const struct verify_moments *course = is_single ? &space->plain.moments : &space->drawn.moments;
    struct verify_measures *unharmed = is_single ? &space->judge.planned : &space->drawn_measures;
    sim_nsec end = fault->lasts == SIM_NEVER ? SIM_NEVER : fault->when.at + fault->lasts;
    for (uint32_t i = 0; i < course->write_count; i++) {
        const struct verify_write *write = &course->writes[i];
        if (write->node == fault->target && write->to >= fault->when.at && write->from <= end) {
            bool fails_it = end == SIM_NEVER && write->from > fault->when.at;
            return is_single && fails_it ? &space->full_disk[i] : NULL;
        }
    }
    return end == SIM_NEVER || end <= unharmed->end ? unharmed : NULL;
}

static void copy(struct verify_measures *to, const struct verify_measures *from, uint32_t services)
{
    *to = *from;
    to->down = xmemdup(from->down, services, sizeof *from->down);
}

void verify_run_full_disk(struct verify_space *space, const struct verify_placement *placement,
                          struct verify_measures *ret)
{
    struct verify_measures *known = find_equivalent(space, placement);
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
