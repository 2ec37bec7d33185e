/* The time after a run. Faults that are independent of the run no longer strike, so whatever still
 * goes wrong is a consequence of the run. */
#include "sim/world/truth.h"

#include <sys/param.h>

/* Does a step of the run trigger the fault, rather than a clock, a rate or a trace? */
static bool is_triggered_by_run(const struct scenario_fault *fault)
{
    const struct scenario_when *when = &fault->when;
    return !fault->recorded &&
           (when->per != PER_NOTHING || (when->at == SIM_NEVER && !when->repeats));
}

sim_nsec sim_world_stop_faults(struct sim_world *w, sim_nsec keep_until)
{
    sim_nsec last = MAX(w->now, keep_until);
    w->faults_stopped = true;
    for (uint32_t i = 0; i < w->notes_used; i++) {
        const struct note *timer = &notes(w)[i];
        if (timer->place == NONE || timer->kind != TIMER_FAULT) {
            continue;
        }
        sim_nsec due = sim_timer_due(w, i);
        if (due <= keep_until || is_triggered_by_run(&w->scenario->faults[timer->subject])) {
            last = MAX(last, due);
        } else {
            sim_timer_release(w, i);
        }
    }
    return last;
}

sim_nsec sim_world_last_crash(const struct sim_world *w)
{
    sim_nsec last = 0;
    for (uint32_t i = 0; i < w->scenario->node_count; i++) {
        sim_nsec at = nodes(w)[i].crashes_at;
        last = at != SIM_NEVER ? MAX(last, at) : last;
    }
    return last;
}

bool sim_world_is_killed(const struct sim_world *w, uint32_t node)
{
    return nodes(w)[node].killed && nodes(w)[node].power != SIM_ON;
}
