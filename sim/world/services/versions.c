/* The harm that a bad update does to a node, and how a later version or a rollback ends it. */
#include "sim/world/truth.h"

bool sim_world_update_harms(const struct sim_world *w, uint32_t node, uint32_t update)
{
    uint16_t flags = sim_have_of(w, node)[update];

    return (flags & (HAVE_INSTALLED | HAVE_DAMAGE)) && !(flags & HAVE_REPLACED);
}

/* A run that has gone well leaves a mark as it is, and is not what the mark asks to undo. */
static bool last_run_is_suspect(const struct sim_world *w, uint32_t node)
{
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        for (uint32_t u = 0; u < w->scenario->update_count; u++) {
            if (sim_world_is_suspect(w, n, u) &&
                sim_installed_in(w, n)[u] == nodes(w)[node].last_run) {
                return true;
            }
        }
    }
    return nodes(w)[node].mark.run == nodes(w)[node].last_run;
}

bool sim_world_undo_offered(const struct sim_world *w, uint32_t coordinator, uint32_t node,
                            uint32_t update)
{
    const struct node *n = &nodes(w)[node];
    const struct scenario_coordinator *who = &w->scenario->coordinators[coordinator];
    bool chosen = (n->mark.why != CAU_WHY_NONE && last_run_is_suspect(w, node)) ||
                  (who->options.only_node_count > 0 && !who->automatic);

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

/* Is an update installed on the node that replaces this one, apart from `ignored`? */
static bool has_successor(const struct sim_world *w, uint32_t node, uint32_t index,
                          uint32_t ignored)
{
    for (uint32_t u = index + 1; u < w->scenario->update_count; u++) {
        const struct scenario_update *later = &w->scenario->updates[u];

        for (uint32_t i = 0; u != ignored && i < later->replace_count; i++) {
            if (later->replaces[i] == index && (sim_have_of(w, node)[u] & HAVE_INSTALLED)) {
                return true;
            }
        }
    }
    return false;
}

/* Would undoing the update bring back the suspect of a mark that has ended? [SPEC 10.6] */
static bool restores_former_suspect(const struct sim_world *w, uint32_t node, uint32_t index)
{
    const struct scenario_update *update = &w->scenario->updates[index];

    for (uint32_t i = 0; i < update->replace_count; i++) {
        uint32_t old = update->replaces[i];

        if (was_suspect(w)[old] && (sim_have_of(w, node)[old] & HAVE_INSTALLED) &&
            !has_successor(w, node, old, index)) {
            return true;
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
                     is_running_kernel(w, o->node, update) ||
                     restores_former_suspect(w, o->node, u);

        if (final && update->plugin == o->plugin &&
            sim_world_undo_offered(w, o->coordinator, o->node, u)) {
            return true;
        }
    }
    return false;
}

static bool has_crashing_update(const struct sim_world *w, uint32_t node)
{
    for (uint32_t u = 0; u < w->scenario->update_count; u++) {
        if (w->scenario->updates[u].fate == FATE_CRASHES && sim_world_update_harms(w, node, u)) {
            return true;
        }
    }
    return false;
}

void sim_version_schedule_crash(struct sim_world *w, uint32_t node)
{
    struct node *n = &nodes(w)[node];

    if (!has_crashing_update(w, node)) {
        return;
    }
    const struct scenario_dist delay = scenario_crash_delay(w->scenario);

    n->crashes_at = sim_later(
        w->now, sim_chance_draw(&w->chance, &delay, node, SIM_FOR_CRASH_DELAY, 0, n->boot_id));
    sim_timer_put(w, n->crashes_at, TIMER_CRASH, node, node, 0);
}

void sim_version_crash(struct sim_world *w, uint32_t node)
{
    struct node *n = &nodes(w)[node];

    if (n->crashes_at == w->now && n->power == SIM_ON && has_crashing_update(w, node)) {
        n->killed = n->broken = true;
        sim_power_crash(w, node, SIM_CRASHED);
    }
}

static void begin_harm(struct sim_world *w, uint32_t node, const struct scenario_update *update)
{
    if (update->fate == FATE_CRASHES && !update->restart) {
        sim_version_schedule_crash(w, node);
    }
    for (uint32_t i = nodes(w)[node].first_role; update->destabilize_count > 0 && i != NONE;
         i = roles(w)[i].next) {
        sim_instability_schedule(w, i);
    }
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
    uint16_t *flags = sim_have_of(w, o->node);
    struct node *n = &nodes(w)[o->node];

    for (uint32_t i = 0; i < update->replace_count; i++) {
        if (sim_world_update_harms(w, o->node, update->replaces[i])) {
            end_harm(w, o->node, &w->scenario->updates[update->replaces[i]]);
        }
        flags[update->replaces[i]] |= HAVE_REPLACED;
        flags[update->replaces[i]] &= (uint16_t)~HAVE_HALF;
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
    uint16_t *flags = sim_have_of(w, node);

    flags[index] &= (uint16_t)~HAVE_INSTALLED;
    if (update->undo == UNDO_STAYS_BROKEN) {
        flags[index] |= HAVE_DAMAGE;
    }
    end_harm(w, node, update);
    for (uint32_t i = 0; i < update->replace_count; i++) {
        if (has_successor(w, node, update->replaces[i], NONE)) {
            continue;
        }
        flags[update->replaces[i]] &= (uint16_t)~HAVE_REPLACED;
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
