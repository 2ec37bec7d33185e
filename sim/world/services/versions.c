/* The harm that a bad update does to a node, and how a later version or a rollback ends it. */
#include "sim/world/truth.h"

bool sim_world_update_harms(const struct sim_world *w, uint32_t node, uint32_t update)
{
    uint8_t flags = sim_have_of(w, node)[update];

    return (flags & (HAVE_INSTALLED | HAVE_DAMAGE)) && !(flags & HAVE_REPLACED);
}

bool sim_world_undo_offered(const struct sim_world *w, uint32_t coordinator, uint32_t node,
                            uint32_t update)
{
    const struct node *n = &nodes(w)[node];
    bool chosen = n->mark.why != CAU_WHY_NONE ||
                  w->scenario->coordinators[coordinator].options.only_node_count > 0;

    return chosen && (sim_have_of(w, node)[update] & HAVE_INSTALLED) &&
           sim_installed_in(w, node)[update] == n->last_run;
}

/* The only updates that a scenario shows to be kernels are bad ones and their successors. */
static bool is_running_kernel(const struct sim_world *w, uint32_t node,
                              const struct scenario_update *update)
{
    for (uint32_t i = 0; i < update->replace_count; i++) {
        if (w->scenario->updates[update->replaces[i]].fate == FATE_FALLS_BACK) {
            return !nodes(w)[node].restart_needed && !nodes(w)[node].fell_back;
        }
    }
    return false;
}

bool sim_undo_is_refused(const struct sim_world *w, const struct op *o)
{
    for (uint32_t u = 0; sim_rolls_back(w, o->coordinator) && u < w->scenario->update_count; u++) {
        const struct scenario_update *update = &w->scenario->updates[u];
        bool final = update->undo == UNDO_UNAVAILABLE || update->feature_set != 0 ||
                     (sim_have_of(w, o->node)[u] & HAVE_NO_WAY_BACK) ||
                     is_running_kernel(w, o->node, update);

        if (final && update->plugin == o->plugin &&
            sim_world_undo_offered(w, o->coordinator, o->node, u)) {
            return true;
        }
    }
    return false;
}

static void begin_harm(struct sim_world *w, uint32_t node, const struct scenario_update *update)
{
    sim_impair(w, node, update->impairs, update->impairs_for);
    nodes(w)[node].killed |= update->fate == FATE_KILLS;
    nodes(w)[node].bad_kernel |= update->fate == FATE_FALLS_BACK;
}

static void end_harm(struct sim_world *w, uint32_t node, const struct scenario_update *update)
{
    sim_impairment_lift(w, node, update->impairs);
    for (uint32_t u = 0; u < w->scenario->update_count; u++) {
        const struct scenario_update *other = &w->scenario->updates[u];

        if (other != update && other->fate == update->fate && sim_world_update_harms(w, node, u)) {
            return;
        }
    }
    nodes(w)[node].killed &= update->fate != FATE_KILLS;
    nodes(w)[node].bad_kernel &= update->fate != FATE_FALLS_BACK;
    nodes(w)[node].fell_back &= update->fate != FATE_FALLS_BACK;
}

static void install(struct sim_world *w, const struct op *o, uint32_t index)
{
    const struct scenario_update *update = &w->scenario->updates[index];
    uint8_t *flags = sim_have_of(w, o->node);
    struct node *n = &nodes(w)[o->node];

    for (uint32_t i = 0; i < update->replace_count; i++) {
        if (sim_world_update_harms(w, o->node, update->replaces[i])) {
            end_harm(w, o->node, &w->scenario->updates[update->replaces[i]]);
        }
        flags[update->replaces[i]] |= HAVE_REPLACED;
    }
    n->last_run = sim_installed_in(w, o->node)[index] = coords(w)[o->coordinator].run;
    flags[index] |= HAVE_INSTALLED;
    if (n->mark.why != CAU_WHY_NONE && n->mark.run == n->last_run) {
        flags[index] |= HAVE_SUSPECT;
    }
    if (!w->scenario->coordinators[o->coordinator].options.keep_old_packages) {
        flags[index] |= HAVE_NO_WAY_BACK;
    }
    begin_harm(w, o->node, update);
}

static void undo(struct sim_world *w, uint32_t node, uint32_t index)
{
    const struct scenario_update *update = &w->scenario->updates[index];
    uint8_t *flags = sim_have_of(w, node);

    flags[index] &= (uint8_t)~HAVE_INSTALLED;
    flags[index] |= update->undo == UNDO_STAYS_BROKEN ? HAVE_DAMAGE : 0;
    end_harm(w, node, update);
    for (uint32_t i = 0; i < update->replace_count; i++) {
        flags[update->replaces[i]] &= (uint8_t)~HAVE_REPLACED;
        if (flags[update->replaces[i]] & HAVE_INSTALLED) {
            begin_harm(w, node, &w->scenario->updates[update->replaces[i]]);
        }
    }
}

void sim_version_change(struct sim_world *w, const struct op *o, uint32_t update)
{
    nodes(w)[o->node].as_given = false;
    if (sim_rolls_back(w, o->coordinator)) {
        undo(w, o->node, update);
    } else {
        install(w, o, update);
    }
}
