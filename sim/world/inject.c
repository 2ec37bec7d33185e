/* Changes which faults lie ahead in a world that is already running: for a fault search, and for
 * the aftermath of a run. */
#include "sim/world/truth.h"

#include <sys/param.h>

void sim_world_schedule_start(struct sim_world *w, uint32_t coordinator)
{
    sim_due_set(w, coordinator, TIMER_START, w->scenario->coordinators[coordinator].start);
}

void sim_world_start_now(struct sim_world *w, uint32_t coordinator)
{
    sim_due_set(w, coordinator, TIMER_START, w->now);
}

void sim_world_extend_fault(struct sim_world *w, uint32_t fault, sim_nsec end)
{
    for (uint32_t i = 0; i < w->notes_used; i++) {
        struct note *timer = &notes(w)[i];
        if (timer->place == NONE || timer->subject != fault ||
            (timer->kind != TIMER_HEAL && timer->kind != TIMER_REPAIR)) {
            continue;
        }
        if (end != SIM_NEVER) {
            timer->arg = timer->kind == TIMER_HEAL ? (uint64_t)end : timer->arg;
            sim_timer_move(w, i, end);
        } else if (timer->kind == TIMER_REPAIR) {
            sim_timer_drop(w, &nodes(w)[timer->node].timer_repair);
        } else {
            sim_timer_release(w, i);
        }
    }
}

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

bool sim_world_is_still(const struct sim_world *w)
{
    for (uint32_t i = 0; i < w->notes_used; i++) {
        const struct note *timer = &notes(w)[i];
        if (timer->place != NONE &&
            !(timer->kind == TIMER_FAULT && w->scenario->faults[timer->subject].when.repeats)) {
            return false;
        }
    }
    uint32_t coordinators = 0;
    for (uint32_t c = 0; c < w->scenario->coordinator_count; c++) {
        coordinators += coords(w)[c].alive || sim_due(w, c, TIMER_START);
    }
    return coordinators == 1;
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
