/* What each node lacks, and how getting it goes.
 *
 * An update is offered to a node that wants it, has not got it, and has what it requires; one whose
 * fate is to loop is offered again after each success. Draws are counted per (node, update), so
 * that the n-th installation of an update on a node goes the same way under every policy. */
#include "sim/world/truth.h"

#include <string.h>

static size_t row(const struct sim_world *w, uint32_t node)
{
    return (size_t)node * w->scenario->update_count;
}

static uint32_t *installs(const struct sim_world *w, uint32_t node, uint32_t update)
{
    return &tries(w)[row(w, node) + update];
}

static uint32_t *stages(const struct sim_world *w, uint32_t node, uint32_t update)
{
    return &tries(w)[row(w, w->scenario->node_count + node) + update];
}

void sim_updates_init(struct sim_world *w)
{
    const struct scenario *s = w->scenario;

    for (uint32_t u = 0; u < s->update_count; u++) {
        const struct scenario_update *up = &s->updates[u];

        ids(w)[u] = scenario_update_id(up->id);
        withdrawn_at(w)[u] = up->withdrawn;
        if (up->break_count + up->destabilize_count > 0) {
            harmful(w)[w->harmful_count++] = u;
        }
        for (uint32_t i = 0; i < up->replace_count; i++) {
            sim_nsec *at = &withdrawn_at(w)[up->replaces[i]];

            *at = up->appears < *at ? up->appears : *at;
        }
        for (uint32_t n = 0; up->node_count == 0 && n < s->node_count; n++) {
            have(w)[row(w, n) + u] |= HAVE_WANTED;
        }
        for (uint32_t i = 0; i < up->node_count; i++) {
            have(w)[row(w, up->nodes[i]) + u] |= HAVE_WANTED;
        }
    }
}

bool sim_update_wanted(const struct sim_world *w, uint32_t node, uint32_t update)
{
    const struct scenario_update *s = &w->scenario->updates[update];
    uint16_t flags = have(w)[row(w, node) + update];

    if ((flags & HAVE_UNFINISHED) && withdrawn_at(w)[update] == s->withdrawn) {
        return true; /* finishing it needs no repository; a later version would take its place */
    }
    return (flags & HAVE_WANTED) && w->now >= s->appears && w->now < withdrawn_at(w)[update] &&
           (!(flags & HAVE_INSTALLED) || s->fate == FATE_LOOPS);
}

bool sim_update_offered(const struct sim_world *w, uint32_t node, uint32_t update)
{
    const struct scenario_update *s = &w->scenario->updates[update];
    const uint16_t *mine = have(w) + row(w, node);

    if (!sim_update_wanted(w, node, update)) {
        return false;
    }
    for (uint32_t i = 0; i < s->requires_count; i++) {
        if (!(mine[s->requires[i]] & (HAVE_INSTALLED | HAVE_REPLACED))) {
            return false;
        }
    }
    return true;
}

static bool mine(const struct sim_world *w, const struct op *o, uint32_t update)
{
    return w->scenario->updates[update].plugin == o->plugin &&
           (sim_rolls_back(w, o->coordinator)
                ? sim_world_undo_offered(w, o->coordinator, o->node, update)
                : sim_update_offered(w, o->node, update));
}

void sim_updates_scan(struct sim_world *w, uint32_t op)
{
    sim_marks_on_scan(w, &ops(w)[op]);
    for (uint32_t u = 0; u < w->scenario->update_count; u++) {
        const struct scenario_update *update = &w->scenario->updates[u];
        uint16_t *flags = &sim_have_of(w, ops(w)[op].node)[u];

        if (update->plugin == ops(w)[op].plugin) {
            *flags =
                (uint16_t)(w->now < update->appears ? *flags | HAVE_UNSEEN : *flags & ~HAVE_UNSEEN);
        }
        if (mine(w, &ops(w)[op], u) || sim_marks_withhold(w, &ops(w)[op], u)) {
            sim_op_outcomes(w, op)[u] = OFFERED;
        }
    }
}

uint64_t sim_updates_stage(struct sim_world *w, uint32_t op)
{
    const struct op *o = &ops(w)[op];
    uint64_t bytes = 0;

    for (uint32_t u = 0; u < w->scenario->update_count; u++) {
        uint16_t *flags = &have(w)[row(w, o->node) + u];

        if (!mine(w, o, u) || (*flags & HAVE_UNSEEN) || sim_marks_withhold(w, o, u)) {
            if (w->scenario->updates[u].plugin == o->plugin &&
                (mine(w, o, u) || !(*flags & HAVE_INSTALLED))) {
                *flags &= (uint16_t)~HAVE_STAGED; /* only the latest staging is installed */
            }
            continue;
        }
        sim_op_outcomes(w, op)[u] = TO_DO;
        if (!(*flags & HAVE_STAGED)) {
            bytes += w->scenario->updates[u].size;
        }
    }
    return bytes;
}

void sim_updates_staged(struct sim_world *w, uint32_t op)
{
    const struct op *o = &ops(w)[op];

    for (uint32_t u = 0; u < w->scenario->update_count; u++) {
        uint16_t *flags = &have(w)[row(w, o->node) + u];

        if (sim_op_outcomes(w, op)[u] != TO_DO) {
            continue;
        }
        if (!(*flags & HAVE_STAGED) &&
            sim_chance_happens(&w->chance, w->scenario->updates[u].stage_failure, o->node,
                               SIM_FOR_STAGE_FAILURE, u, (*stages(w, o->node, u))++)) {
            sim_op_outcomes(w, op)[u] = DONE_FAILED;
            continue;
        }
        *flags |= HAVE_STAGED;
        sim_op_outcomes(w, op)[u] = DONE_OK;
    }
}

bool sim_updates_install(struct sim_world *w, uint32_t op)
{
    const struct op *o = &ops(w)[op];
    bool any = false;

    ops(w)[op].begun = 0;
    for (uint32_t u = 0; u < w->scenario->update_count; u++) {
        if (mine(w, o, u) && (have(w)[row(w, o->node) + u] & HAVE_STAGED)) {
            sim_op_outcomes(w, op)[u] = TO_DO;
            any = true;
        }
    }
    return any;
}

sim_nsec sim_updates_next(struct sim_world *w, uint32_t op)
{
    struct op *o = &ops(w)[op];

    for (uint32_t u = o->begun; u < w->scenario->update_count; u++) {
        if (sim_op_outcomes(w, op)[u] != TO_DO) {
            continue;
        }
        o->current = o->begun = u;
        sim_happen_op(w, SIM_INSTALLING, o, u, 0);
        return sim_chance_draw(&w->chance, &w->scenario->updates[u].install, o->node,
                               SIM_FOR_INSTALL, u, (*installs(w, o->node, u))++);
    }
    o->current = NONE;
    return -1;
}

/* Commands of the plug-in exec leave no package behind. */
static bool is_package(const struct scenario *s, uint32_t update)
{
    return strcmp(s->plugins[s->updates[update].plugin].name, "exec") != 0;
}

static bool goes_well(struct sim_world *w, const struct op *o, uint32_t update)
{
    const struct scenario_update *s = &w->scenario->updates[update];
    uint32_t node = o->node, try = *installs(w, node, update) - 1;
    bool never_installs =
        (s->fate == FATE_FAILS || s->fate == FATE_ABORTS) && !scenario_update_spares(s, node);

    if ((never_installs && !sim_rolls_back(w, o->coordinator)) || try < s->failures) {
        return false;
    }
    return !sim_chance_happens(&w->chance, s->failure, node, SIM_FOR_INSTALL_FAILURE, update, try);
}

void sim_updates_installed(struct sim_world *w, uint32_t op)
{
    struct op *o = &ops(w)[op];
    uint32_t u = o->current;
    uint16_t *flags = &have(w)[row(w, o->node) + u];
    bool well = !o->hindered && goes_well(w, o, u);
    uint8_t fate = w->scenario->updates[u].fate;

    sim_op_outcomes(w, op)[u] = well ? DONE_OK : DONE_FAILED;
    o->current = NONE;
    if (!well && fate != FATE_ABORTS) {
        *flags |= HAVE_HALF;
    }
    if (!well && fate == FATE_FAILS && is_package(w->scenario, u) &&
        !coords(w)[o->coordinator].is_rival && !sim_rolls_back(w, o->coordinator)) {
        sim_version_leave_unfinished(w, o, u);
    }
    if (well) {
        *flags &= (uint16_t) ~(HAVE_HALF | HAVE_UNFINISHED);
        sim_version_change(w, o, u);
        if (w->scenario->updates[u].feature_set > nodes(w)[o->node].feature_next) {
            nodes(w)[o->node].feature_next = w->scenario->updates[u].feature_set;
        }
        if (w->scenario->updates[u].restart) {
            nodes(w)[o->node].restart_needed = true;
            nodes(w)[o->node].firmware_needed |= w->scenario->updates[u].firmware;
        } else if (w->scenario->updates[u].feature_set != 0) {
            sim_feature_set(w, o->node);
        }
        sim_touch(w, o->node);
    }
    sim_happen_op(w, SIM_INSTALLED, o, u, well ? CAU_UPDATE_SUCCEEDED : CAU_UPDATE_FAILED);
}

bool sim_updates_half_done(const struct sim_world *w, uint32_t node)
{
    const struct scenario *s = w->scenario;

    for (uint32_t u = 0; u < s->update_count; u++) {
        if ((have(w)[row(w, node) + u] & HAVE_HALF) && is_package(s, u)) {
            return true;
        }
    }
    return false;
}

bool sim_world_update_installed(const struct sim_world *w, uint32_t node, uint32_t update)
{
    return have(w)[row(w, node) + update] & HAVE_INSTALLED;
}

bool sim_world_update_unfinished(const struct sim_world *w, uint32_t node, uint32_t update)
{
    return have(w)[row(w, node) + update] & HAVE_UNFINISHED;
}
