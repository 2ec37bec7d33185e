/* The harm that a bad update does to a node, and how a later version or a rollback ends it. */
#include "sim/world/truth.h"

#include "core/services/undo.h"
#include "core/util/owned.h"
#include "scenarios/format/coverage.h"

bool sim_world_update_harms(const struct sim_world *w, uint32_t node, uint32_t update)
{
    uint16_t flags = sim_have_of(w, node)[update];

    return (flags & (HAVE_INSTALLED | HAVE_DAMAGE)) && !(flags & HAVE_REPLACED) &&
           !scenario_update_spares(&w->scenario->updates[update], node);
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

/* Returns the first update on the node that replaces this one, apart from `ignored`; or
 * update_count. */
static uint32_t find_successor(const struct sim_world *w, uint32_t node, uint32_t index,
                               uint32_t ignored)
{
    for (uint32_t u = index + 1; u < w->scenario->update_count; u++) {
        const struct scenario_update *later = &w->scenario->updates[u];

        for (uint32_t i = 0; u != ignored && i < later->replace_count; i++) {
            if (later->replaces[i] == index && (sim_have_of(w, node)[u] & HAVE_INSTALLED)) {
                return u;
            }
        }
    }
    return w->scenario->update_count;
}

/* Would undoing the update bring back the suspect of a mark that has ended? [SPEC 10.6] */
static bool restores_former_suspect(const struct sim_world *w, uint32_t node, uint32_t index)
{
    const struct scenario_update *update = &w->scenario->updates[index];

    for (uint32_t i = 0; i < update->replace_count; i++) {
        uint32_t old = update->replaces[i];

        if (suspects(w)[old].former && (sim_have_of(w, node)[old] & HAVE_INSTALLED) &&
            find_successor(w, node, old, index) == w->scenario->update_count) {
            return true;
        }
    }
    return false;
}

static bool is_on_node(const struct sim_world *w, uint32_t node, uint32_t update)
{
    return (sim_have_of(w, node)[update] & (HAVE_INSTALLED | HAVE_UNFINISHED)) != 0;
}

static bool is_partial(const struct sim_world *w, uint32_t coordinator)
{
    const struct scenario_coordinator *who = &w->scenario->coordinators[coordinator];

    return who->automatic || who->options.partial;
}

struct on_node {
    const struct sim_world *world;
    uint32_t node;
};

static uint32_t get_successor(const void *ctx, uint32_t update)
{
    const struct on_node *on = ctx;

    return find_successor(on->world, on->node, update, NONE);
}

static bool needs_undo(const struct sim_world *w, uint32_t node, uint32_t update)
{
    const struct cau_incidents store = sim_incidents(w);

    return is_on_node(w, node, update) &&
           cau_suspect_needs_undo(&store, node, update, get_successor, &(struct on_node){w, node});
}

/* Describes the run with that tag on a node, as it was when the rollback began. */
static struct cau_undo describe_run(const struct sim_world *w, uint32_t coordinator, uint32_t node,
                                    uint32_t tag)
{
    const struct node *n = &nodes(w)[node];
    struct cau_undo run = {.run = tag,
                           .order = tag == n->last_run ? n->last_run_order : 0,
                           .node = node,
                           .node_is_marked = sim_is_marked(w, node)};

    for (uint32_t u = 0; run.node_is_marked && u < w->scenario->update_count; u++) {
        if (sim_installed_in(w, node)[u] != tag || !sim_world_is_suspect(w, node, u)) {
            continue;
        }
        run.is_in_mark = true;
        if (is_on_node(w, node, u) ? needs_undo(w, node, u)
                                   : n->undone_by == coords(w)[coordinator].run) {
            run.left_suspect = true;
            run.order = suspects(w)[u].incident;
        }
    }
    return run;
}

static bool would_choose_run(const struct sim_world *w, uint32_t coordinator, uint32_t node,
                             uint32_t tag)
{
    const struct scenario *s = w->scenario;
    const struct scenario_coordinator *who = &s->coordinators[coordinator];
    CAU_OWNED struct cau_undo *list = NULL;
    uint32_t count = 0;

    for (uint32_t n = 0; n < s->node_count; n++) {
        uint32_t first = count, all = s->update_count;

        for (uint32_t u = scenario_leaves_out(&who->options, s->nodes[n].name) ? all : 0; u < all;
             u++) {
            uint32_t run = sim_installed_in(w, n)[u], known = first;

            while (known < count && list[known].run != run) {
                known++;
            }
            if (known == count && (run != 0 || is_on_node(w, n, u))) {
                *ARRAY_APPEND(list, count) = describe_run(w, coordinator, n, run);
            }
        }
    }
    cau_undo_choose(list, count, who->options.only_node_count > 0 && !who->automatic);
    for (uint32_t i = 0; i < count; i++) {
        if (list[i].node == node && list[i].run == tag) {
            return list[i].chosen;
        }
    }
    return false;
}

void sim_undo_choose(struct sim_world *w, uint32_t coordinator)
{
    if (!sim_rolls_back(w, coordinator) || w->undo_chooser == 1 + coordinator) {
        return;
    }
    w->undo_chooser = 1 + coordinator;
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        for (uint32_t u = 0; u < w->scenario->update_count; u++) {
            sim_have_of(w, n)[u] &= (uint16_t)~HAVE_CHOSEN;
            if (would_choose_run(w, coordinator, n, sim_installed_in(w, n)[u])) {
                sim_have_of(w, n)[u] |= HAVE_CHOSEN;
            }
        }
    }
}

static bool is_run_chosen(const struct sim_world *w, uint32_t coordinator, uint32_t node,
                          uint32_t tag)
{
    if (w->undo_chooser != 1 + coordinator) { /* a dry run writes no lock, and changes no mark */
        return would_choose_run(w, coordinator, node, tag);
    }
    for (uint32_t u = 0; u < w->scenario->update_count; u++) {
        if (sim_installed_in(w, node)[u] == tag && (sim_have_of(w, node)[u] & HAVE_CHOSEN)) {
            return true;
        }
    }
    return false;
}

static bool is_to_undo(const struct sim_world *w, uint32_t coordinator, uint32_t node,
                       uint32_t update)
{
    if (!is_on_node(w, node, update)) {
        return false;
    }
    if ((sim_have_of(w, node)[update] & HAVE_REPLACED) != 0) {
        return needs_undo(w, node, update);
    }
    /* For a suspect, the other nodes need not be listed. */
    return needs_undo(w, node, update) ||
           is_run_chosen(w, coordinator, node, sim_installed_in(w, node)[update]);
}

static bool cannot_be_undone(const struct sim_world *w, uint32_t node, uint32_t index)
{
    const struct scenario_update *update = &w->scenario->updates[index];

    return update->undo == UNDO_UNAVAILABLE || update->feature_set != 0 ||
           (sim_have_of(w, node)[index] & HAVE_NO_WAY_BACK) || is_running_kernel(w, node, update);
}

/* A partial rollback keeps what cannot be undone, and what that requires or has replaced
 * [SPEC 10.7]. */
static bool is_kept(const struct sim_world *w, uint32_t coordinator, uint32_t node, uint32_t index)
{
    for (uint32_t u = 0; u < w->scenario->update_count; u++) {
        const struct scenario_update *other = &w->scenario->updates[u];
        bool is_tied = false;

        for (uint32_t i = 0; i < other->requires_count; i++) {
            is_tied |= other->requires[i] == index;
        }
        for (uint32_t i = 0; u > index && i < other->replace_count; i++) {
            is_tied |= other->replaces[i] == index;
        }
        if (is_tied && is_to_undo(w, coordinator, node, u) && cannot_be_undone(w, node, u)) {
            return true;
        }
    }
    return cannot_be_undone(w, node, index);
}

bool sim_world_undo_offered(const struct sim_world *w, uint32_t coordinator, uint32_t node,
                            uint32_t update)
{
    return is_to_undo(w, coordinator, node, update) &&
           !(is_partial(w, coordinator) && is_kept(w, coordinator, node, update));
}

bool sim_undo_is_refused(const struct sim_world *w, const struct op *o)
{
    bool any_kept = false, any_offered = false;
    bool is_exact = !is_partial(w, o->coordinator);

    for (uint32_t u = 0; sim_rolls_back(w, o->coordinator) && u < w->scenario->update_count; u++) {
        if (w->scenario->updates[u].plugin != o->plugin ||
            !is_to_undo(w, o->coordinator, o->node, u)) {
            continue;
        }
        if (!sim_world_undo_offered(w, o->coordinator, o->node, u)) {
            any_kept = true;
        } else if (cannot_be_undone(w, o->node, u) ||
                   (is_exact && restores_former_suspect(w, o->node, u))) {
            return true;
        } else {
            any_offered = true;
        }
    }
    /* The scan after the installation finds only what was kept. */
    return any_kept && !any_offered && nodes(w)[o->node].undone_by != coords(w)[o->coordinator].run;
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
    if (scenario_update_spares(update, node)) {
        return;
    }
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
    if (scenario_update_spares(update, node)) {
        return;
    }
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

static void record_installer(struct sim_world *w, const struct op *o, uint32_t update)
{
    struct node *n = &nodes(w)[o->node];
    uint32_t run = coords(w)[o->coordinator].run;

    w->installing_runs += w->last_installing_run != run;
    w->last_installing_run = n->last_run = sim_installed_in(w, o->node)[update] = run;
    n->last_run_order = w->installing_runs;
}

static void install(struct sim_world *w, const struct op *o, uint32_t index)
{
    const struct scenario_update *update = &w->scenario->updates[index];
    uint16_t *flags = sim_have_of(w, o->node);

    for (uint32_t i = 0; i < update->replace_count; i++) {
        if (sim_world_update_harms(w, o->node, update->replaces[i])) {
            end_harm(w, o->node, &w->scenario->updates[update->replaces[i]]);
        }
        flags[update->replaces[i]] |= HAVE_REPLACED;
        flags[update->replaces[i]] &= (uint16_t) ~(HAVE_HALF | HAVE_UNFINISHED);
    }
    record_installer(w, o, index);
    flags[index] |= HAVE_INSTALLED;
    if (!w->scenario->coordinators[o->coordinator].options.keep_old_packages) {
        flags[index] |= HAVE_NO_WAY_BACK;
    }
    begin_harm(w, o->node, update);
}

static void undo(struct sim_world *w, uint32_t node, uint32_t index)
{
    const struct scenario_update *update = &w->scenario->updates[index];
    uint16_t *flags = sim_have_of(w, node);

    if (!(flags[index] & HAVE_INSTALLED)) {
        return; /* it was unfinished, and has replaced nothing */
    }
    flags[index] &= (uint16_t)~HAVE_INSTALLED;
    if (update->undo == UNDO_STAYS_BROKEN) {
        flags[index] |= HAVE_DAMAGE;
    }
    end_harm(w, node, update);
    for (uint32_t i = 0; i < update->replace_count; i++) {
        if (find_successor(w, node, update->replaces[i], NONE) < w->scenario->update_count) {
            continue;
        }
        flags[update->replaces[i]] &= (uint16_t)~HAVE_REPLACED;
        if (flags[update->replaces[i]] & HAVE_INSTALLED) {
            begin_harm(w, node, &w->scenario->updates[update->replaces[i]]);
        }
    }
}

void sim_version_leave_unfinished(struct sim_world *w, const struct op *o, uint32_t update)
{
    struct node *n = &nodes(w)[o->node];
    uint16_t *flags = &sim_have_of(w, o->node)[update];

    if (!(*flags & HAVE_UNFINISHED)) {
        record_installer(w, o, update);
        n->as_given = false;
        *flags |= HAVE_UNFINISHED;
        if (!w->scenario->coordinators[o->coordinator].options.keep_old_packages) {
            *flags |= HAVE_NO_WAY_BACK;
        }
        sim_marks_on_version(w, o->node, update);
    }
}

void sim_version_change(struct sim_world *w, const struct op *o, uint32_t update)
{
    bool daemon_ran = !sim_is_impaired(w, o->node, IMPAIRED_DAEMON);

    nodes(w)[o->node].as_given = false;
    if (sim_rolls_back(w, o->coordinator)) {
        nodes(w)[o->node].undone_by = coords(w)[o->coordinator].run;
        undo(w, o->node, update);
    } else {
        install(w, o, update);
    }
    if (daemon_ran && sim_is_impaired(w, o->node, IMPAIRED_DAEMON)) {
        nodes(w)[o->node].daemon_broken_by = o->coordinator + 1;
    }
    sim_marks_on_version(w, o->node, update);
    for (uint32_t i = 0; i < w->scenario->updates[update].replace_count; i++) {
        sim_marks_on_version(w, o->node, w->scenario->updates[update].replaces[i]);
    }
}
