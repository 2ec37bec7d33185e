/* How many instances of each service run, are promoted, and could be. The counts follow each change
 * of a role, so that nothing is counted anew for a view. */
#include "sim/world/truth.h"

static uint8_t counts_as(const struct sim_world *w, uint32_t role)
{
    const struct role *r = &roles(w)[role];
    const struct scenario_role *s = &w->scenario->roles[role];

    if (r->state != SIM_ROLE_RUNNING && r->state != SIM_ROLE_MIGRATING) {
        return 0;
    }
    return COUNTS_RUNNING | COUNTS_READY | COUNTS_CURRENT | (s->promoted ? COUNTS_PROMOTED : 0);
}

static uint32_t change(uint8_t before, uint8_t now, uint8_t bit)
{
    return (uint32_t)((now & bit) != 0) - (uint32_t)((before & bit) != 0);
}

bool sim_service_up(const struct sim_world *w, uint32_t service)
{
    const struct instances *now = &services(w)[service].now;

    return (w->scenario->services[service].promoted_count > 0 ? now->promoted : now->running) > 0;
}

void sim_service_recount(struct sim_world *w, uint32_t role)
{
    struct role *r = &roles(w)[role];
    uint32_t index = w->scenario->roles[role].service;
    struct service *service = &services(w)[index];
    uint8_t before = r->counted, now = counts_as(w, role);

    if (now == before) {
        return;
    }
    r->counted = now;
    service->now.running += change(before, now, COUNTS_RUNNING);
    service->now.promoted += change(before, now, COUNTS_PROMOTED);
    service->now.ready += change(before, now, COUNTS_READY);
    service->current += change(before, now, COUNTS_CURRENT);
    service->failed = !sim_service_up(w, index) && (service->failed || r->state == SIM_ROLE_LOST);
    sim_happen_node(w, SIM_SERVICE_CHANGED, r->node, index);
}

void sim_world_service(const struct sim_world *w, uint32_t index, struct sim_service_truth *ret)
{
    const struct scenario_service *s = &w->scenario->services[index];
    const struct service *service = &services(w)[index];
    uint8_t serves = s->promoted_count > 0 ? COUNTS_PROMOTED : COUNTS_RUNNING;
    bool up = sim_service_up(w, index);

    *ret = (struct sim_service_truth){.running = service->now.running,
                                      .promoted = service->now.promoted,
                                      .ready = service->now.ready,
                                      .node = CAU_NO_NODE,
                                      .failed = service->failed,
                                      .up = up,
                                      .spare = up && service->current > 1};
    for (uint32_t i = 0; up && ret->node == CAU_NO_NODE; i++) {
        if (roles(w)[s->roles[i]].counted & serves) {
            ret->node = roles(w)[s->roles[i]].node;
        }
    }
}
