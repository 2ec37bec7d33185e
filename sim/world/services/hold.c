/* Holds: a preference for the present primary that outweighs the score of a returning replica
 * [SPEC 9.12]. Each is stored with that replica. */
#include "sim/world/truth.h"

uint32_t sim_find_primary(const struct sim_world *w, const struct scenario_service *service)
{
    for (uint32_t i = 0; i < service->role_count; i++) {
        if (roles(w)[service->roles[i]].counted & COUNTS_PROMOTED) {
            return service->roles[i];
        }
    }
    return NONE;
}

void sim_hold_primary(struct sim_world *w, uint32_t replica)
{
    const struct scenario_role *s = &w->scenario->roles[replica];
    struct role *r = &roles(w)[replica];

    nodes(w)[s->node].holds += !r->has_hold;
    r->held_primary = sim_find_primary(w, &w->scenario->services[s->service]);
    r->has_hold = r->hold_unconfirmed = true;
    r->hold_lapsed = false;
}

void sim_hold_delete(struct sim_world *w, uint32_t replica)
{
    uint32_t node = w->scenario->roles[replica].node;

    roles(w)[replica].has_hold = roles(w)[replica].hold_unconfirmed = false;
    roles(w)[replica].hold_lapsed = false;
    roles(w)[replica].outranks = false; /* its monitor has run by now */
    nodes(w)[node].holds--;
    sim_touch(w, node);
}

static void set_hold(struct sim_world *w, const struct op *o, uint32_t role)
{
    uint32_t service = w->scenario->roles[role].service;
    const struct cau_service_note *note = sim_baseline_note(w, o->coordinator, service, o->node);
    struct cau_service row;

    sim_baseline_describe(w, o->coordinator, service, &row);
    if (cau_hold_is_needed(&row, note != NULL ? note : &(struct cau_service_note){0},
                           sim_copy_record(w, o->coordinator, role)->state == CAU_COPY_OUTDATED)) {
        sim_hold_primary(w, role);
    }
}

static bool may_release(const struct sim_world *w, uint32_t coordinator, uint32_t role,
                        uint32_t node)
{
    return roles(w)[role].has_hold && w->scenario->roles[role].node == node &&
           !sim_copy_record(w, coordinator, role)->keeps_hold &&
           cau_hold_may_end(roles(w)[role].instance,
                            sim_copy_record(w, coordinator, role)->state == CAU_COPY_OUTDATED);
}

void sim_holds_set(struct sim_world *w, const struct op *o)
{
    for (uint32_t i = 0; i < w->scenario->role_count; i++) {
        if (w->scenario->roles[i].promotable && w->scenario->roles[i].node == o->node) {
            set_hold(w, o, i);
        }
    }
}

void sim_holds_release(struct sim_world *w, uint32_t coordinator, uint32_t node)
{
    for (uint32_t i = 0; nodes(w)[node].holds > 0 && i < w->scenario->role_count; i++) {
        if (may_release(w, coordinator, i, node)) {
            sim_hold_delete(w, i);
        }
    }
}

bool sim_holds_releasable(const struct sim_world *w, uint32_t coordinator, uint32_t node)
{
    for (uint32_t i = 0; nodes(w)[node].holds > 0 && i < w->scenario->role_count; i++) {
        if (may_release(w, coordinator, i, node)) {
            return true;
        }
    }
    return false;
}

bool sim_primary_is_held(const struct sim_world *w, uint32_t primary)
{
    const struct scenario_service *s = &w->scenario->services[w->scenario->roles[primary].service];

    for (uint32_t i = 0; i < s->role_count; i++) {
        const struct role *r = &roles(w)[s->roles[i]];

        if (r->has_hold && r->held_primary == primary) {
            return true;
        }
    }
    return false;
}
