/* Fits the time that roles take to leave their nodes and to come back to the drains and returns
 * that were measured: see measured_services.h. The estimates here follow the simulated cluster. */
#include "real-backend/capture/measured_services.h"

#include "core/util/owned.h"

#include <sys/param.h>

#define MSEC INT64_C(1000000) /* ns */

/* A change of all roles that are not fixed. */
struct change {
    const struct scenario *scenario;
    const bool *fixed;
    double factor;
    sim_nsec more; /* for each move, half of it for the stop; not for clones */
};

static sim_nsec changed(const struct change *change, const struct scenario_role *role,
                        sim_nsec duration)
{
    if (change->fixed[role - change->scenario->roles]) {
        return duration;
    }
    return (sim_nsec)((double)duration * change->factor) + (role->clone ? 0 : change->more / 2);
}

/* From the beginning of its stop until it serves again. */
static sim_nsec move_of(const struct change *change, const struct scenario_role *role)
{
    if (role->migrate > 0) {
        return changed(change, role, role->migrate / 2) * 2;
    }
    if (role->promotable && role->promoted) {
        return changed(change, role, role->demote) + changed(change, role, role->stop) +
               changed(change, role, role->promote);
    }
    return changed(change, role, role->stop) + changed(change, role, role->start);
}

/* A primary, and what follows it, stays where it went. */
static bool moves_with(const struct scenario_role *role, uint32_t node, bool back)
{
    bool primary = role->promotable && role->promoted;
    return role->node == node &&
           (back ? !role->clone && !role->with_promoted : !role->clone || primary);
}

/* How long the roles of a node take to leave it or come `back`, with those that wait for them. */
static sim_nsec longest_chain(const struct change *change, uint32_t node, bool back)
{
    const struct scenario *scenario = change->scenario;
    CAU_OWNED sim_nsec *wait = xcalloc(scenario->role_count + 1, sizeof *wait);
    sim_nsec longest = 0;
    for (uint32_t i = 0; !back && i < scenario->role_count; i++) {
        const struct scenario_role *role = &scenario->roles[i];
        const struct scenario_role *leader =
            role->node == node ? measured_leader(scenario, role) : NULL;
        wait[i] = leader != NULL && leader->promotable ? move_of(change, leader) : 0;
    }
    for (bool grown = true; grown;) {
        grown = false;
        for (uint32_t i = 0; i < scenario->role_count; i++) {
            if (wait[i] == 0 && !moves_with(&scenario->roles[i], node, back)) {
                continue;
            }
            sim_nsec end = wait[i] + move_of(change, &scenario->roles[i]);
            longest = end > longest ? end : longest;
            for (uint32_t k = 0; k < scenario->order_count; k++) {
                const struct scenario_order *order = &scenario->order[k];
                bool follows = order->restarts || scenario->roles[order->then].node == node;
                if (order->first == i && follows && wait[order->then] < end) {
                    wait[order->then] = end;
                    grown = true;
                }
            }
        }
    }
    return longest;
}

/* The same if no role waited for another, but for the node, which stops or starts only a few at a
 * time. Either the clones, or the other roles, or both. */
static sim_nsec longest_queue(const struct change *change, uint32_t node, bool back, bool clones,
                              bool others)
{
    uint32_t limit = change->scenario->migration_limit;
    uint32_t slots =
        limit > 0 ? MIN(limit, change->scenario->role_count + 1) : SCENARIO_ROLE_ACTIONS;
    CAU_OWNED sim_nsec *free_at = xcalloc(slots, sizeof *free_at);
    sim_nsec longest = 0;
    for (uint32_t i = 0; i < change->scenario->role_count; i++) {
        const struct scenario_role *role = &change->scenario->roles[i];
        if (role->clone ? !clones || role->node != node
                        : !others || !moves_with(role, node, back)) {
            continue;
        }
        sim_nsec *first = free_at;
        for (uint32_t k = 1; k < slots; k++) {
            first = free_at[k] < *first ? &free_at[k] : first;
        }
        sim_nsec here = role->migrate > 0 ? move_of(change, role)
                                          : changed(change, role, back ? role->start : role->stop);
        *first += here;
        sim_nsec end = *first + (role->clone ? 0 : move_of(change, role) - here);
        longest = end > longest ? end : longest;
    }
    return longest;
}

static sim_nsec longer(sim_nsec a, sim_nsec b)
{
    return a > b ? a : b;
}

/* All nodes together, away and back. Clones start first; the failback comes when they run. */
static sim_nsec all_moves(const struct change *change)
{
    sim_nsec all = 0;
    for (uint32_t i = 0; i < change->scenario->node_count; i++) {
        all += longer(longest_chain(change, i, false), longest_queue(change, i, false, true, true));
        all += longest_queue(change, i, true, true, false);
        all += longer(longest_chain(change, i, true), longest_queue(change, i, true, false, true));
    }
    return all;
}

/* Where roles took less than the scenario says, all are quicker by one factor. What they took
 * longer is the cluster's part, the same each time: it is added to roles only if no downtime was
 * measured, since it would lengthen that. */
static void fit(struct change *change, sim_nsec wanted, bool may_add)
{
    if (all_moves(change) > wanted) {
        change->factor = 0;
        for (int bit = 1; bit <= 16; bit++) {
            double step = 1.0 / (1 << bit);
            change->factor += step;
            change->factor -= all_moves(change) > wanted ? step : 0;
        }
        return;
    }
    for (sim_nsec step = wanted / 2; may_add && step >= MSEC; step /= 2) {
        change->more += step;
        change->more -= all_moves(change) > wanted ? step : 0;
    }
}

/* A node without roles that the runs left out must not add a drain of average length. */
static uint32_t turns_of_run(const struct measured *measured, const struct scenario *scenario)
{
    uint32_t turns = 0;
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        bool has_role = false;
        for (uint32_t i = 0; i < scenario->role_count; i++) {
            has_role = has_role || scenario->roles[i].node == node;
        }
        turns += has_role;
    }
    for (uint32_t i = 0; i < measured->runs; i++) {
        uint32_t drains = measured->each[i].count[MEASURED_DRAIN];
        turns = drains > turns ? drains : turns;
    }
    return turns < scenario->node_count ? turns : scenario->node_count;
}

sim_nsec measured_apply_moves(const struct measured *measured, struct scenario *scenario,
                              const bool *fixed)
{
    const struct measured_set *drains = &measured->sets[MEASURED_DRAIN];
    const struct measured_set *returns = &measured->sets[MEASURED_RETURN];
    sim_nsec took = measured_mean(drains) + measured_mean(returns->count > 0 ? returns : drains) -
                    2 * MEASURED_OURS;
    sim_nsec wanted = took > 0 ? took * turns_of_run(measured, scenario) : 0;
    struct change change = {.scenario = scenario, .fixed = fixed, .factor = 1};
    bool any_fixed = false;
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        any_fixed = any_fixed || fixed[i];
    }
    fit(&change, wanted, !any_fixed);
    sim_nsec rest = any_fixed ? longer(wanted - all_moves(&change), 0) : 0;
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        struct scenario_role *role = &scenario->roles[i];
        role->stop = changed(&change, role, role->stop);
        role->start = changed(&change, role, role->start);
        if (role->migrate > 0) {
            role->migrate = longer(move_of(&change, role), MSEC);
        }
        if (role->promotable) {
            role->demote = changed(&change, role, role->demote);
            role->promote = changed(&change, role, role->promote);
        }
        /* What was not seen to move while others were stays unknown. */
        bool interrupted = role->promotable || (!role->clone && role->migrate == 0);
        if (fixed[i] || !any_fixed || !interrupted) {
            role->unknown = (struct scenario_unknown){.given = role->unknown.given};
        }
    }
    return rest / MSEC * MSEC;
}
