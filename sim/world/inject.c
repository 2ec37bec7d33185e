/* Lets a fault search change the future of a world that is already running. */
#include "sim/world/truth.h"

void sim_world_schedule_start(struct sim_world *w, uint32_t coordinator)
{
    sim_due_set(w, coordinator, TIMER_START, w->scenario->coordinators[coordinator].start);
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
