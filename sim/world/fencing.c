/* Decides which nodes are fenced, and when. power.c carries it out.
 *
 * The strongest partition fences every node outside it that may still hold a role. If there is no
 * such partition, a node resets itself when its watchdog or the no-quorum-policy demands that.
 *
 *     NONE ──► WAITING ──► RUNNING ──► NONE, and the node is off
 *                 ▲           │
 *                 └─ FAILED ◄─┘        until the node rejoins, or a person confirms the fencing */
#include "sim/world/truth.h"

#define FENCE_ATTEMPTS 10       /* stonith-max-attempts */
#define RETRY_PAUSE    MS(1000) /* before the fencer repeats an agent's action */

static bool has_device(const struct scenario_node *node)
{
    return scenario_fence_needs(node) != FENCE_NEEDS_REPAIR;
}

/* Does `a` win the race to fence `b`? A node that is cut off cannot reach a fence device. */
static bool wins_against(const struct sim_world *w, const struct part *a, const struct part *b)
{
    const struct scenario_node *all = w->scenario->nodes;

    if (a->size != b->size) {
        return a->size > b->size;
    }
    if ((nodes(w)[a->first].isolated > 0) != (nodes(w)[b->first].isolated > 0)) {
        return nodes(w)[b->first].isolated > 0;
    }
    if (has_device(&all[a->first]) != has_device(&all[b->first])) {
        return has_device(&all[b->first]);
    }
    if (all[a->first].fencing_delay != all[b->first].fencing_delay) {
        return all[a->first].fencing_delay > all[b->first].fencing_delay;
    }
    return a->first < b->first;
}

uint32_t sim_fencing_winner_of_pair(const struct sim_world *w)
{
    return wins_against(w, &(struct part){.first = 0}, &(struct part){.first = 1}) ? 0 : 1;
}

static uint32_t find_strongest(const struct sim_world *w, bool needs_quorum)
{
    uint32_t best = NONE;

    for (uint32_t i = 0; i < w->part_count; i++) {
        const struct part *p = &parts(w)[i];

        if (p->size > 0 && (!needs_quorum || sim_quorate(w, p->first)) &&
            (best == NONE || wins_against(w, p, &parts(w)[best]))) {
            best = i;
        }
    }
    return best;
}

void sim_fencing_choose_partition(struct sim_world *w)
{
    uint32_t best = find_strongest(w, true);

    if (best == NONE && w->scenario->no_quorum_policy == NO_QUORUM_IGNORE) {
        best = find_strongest(w, false);
    }
    if (best != w->strongest || w->scenario->watchdog > 0) {
        sim_set_fill(outside(w), w->scenario->node_count);
    }
    w->strongest = best;
}

static void set_clean(struct sim_world *w, uint32_t node, bool clean)
{
    if (nodes(w)[node].left_clean == clean) {
        return;
    }
    nodes(w)[node].left_clean = clean;
    sim_touch(w, node);
}

/* The state ends after `delay`, which may be SIM_NEVER. Nothing changes if the node is in it. */
static void set_state(struct sim_world *w, uint32_t node, enum fence_state state, sim_nsec delay)
{
    struct node *n = &nodes(w)[node];

    if (n->fence_state == state) {
        return;
    }
    if (n->fence_state == FENCE_FAILED || state == FENCE_FAILED ||
        n->fence_state == FENCE_RUNNING || state == FENCE_RUNNING) {
        sim_touch(w, node);
    }
    w->fencing[n->fence_state] -= n->fence_state != FENCE_NONE;
    w->fencing[state] += state != FENCE_NONE;
    n->fence_state = (uint8_t)state;
    sim_timer_drop(w, &n->timer_fence);
    n->timer_fence = sim_timer_put(w, sim_later(w->now, delay), TIMER_FENCE, node, node, 0);
    w->roles_dirty = true;
    sim_offer(w, node);
}

/* Would a fence device of the node that has these needs obey the strongest partition now? */
static bool meets_needs(const struct sim_world *w, uint32_t node, enum scenario_fence_needs needs)
{
    const struct scenario_node *all = w->scenario->nodes;
    uint32_t fencer = parts(w)[w->strongest].first;
    bool in_reach = sites(w)[all[node].site] == sites(w)[all[fencer].site];

    switch (needs) {
    case FENCE_NEEDS_REPAIR:
        return false;
    case FENCE_NEEDS_NODE_POWER:
        return in_reach && nodes(w)[node].power_loss == POWER_PRESENT;
    case FENCE_NEEDS_SITE_POWER:
        return in_reach && nodes(w)[node].power_loss != POWER_LOST_BY_SITE;
    case FENCE_NEEDS_UNSTATED:
    case FENCE_NEEDS_NOTHING:
        break;
    }
    return true;
}

static bool device_works(const struct sim_world *w, uint32_t node)
{
    return meets_needs(w, node, scenario_fence_needs(&w->scenario->nodes[node]));
}

/* Returns how long the node's earlier fence levels take to fail now. */
static sim_nsec fallback_time(const struct sim_world *w, uint32_t node)
{
    const struct scenario_fence_fallback *fallback = &w->scenario->nodes[node].fence_fallback;

    if (!fallback->given || w->strongest == NONE || !device_works(w, node) ||
        meets_needs(w, node, FENCE_NEEDS_NODE_POWER)) {
        return 0;
    }
    bool is_site_lost = !meets_needs(w, node, FENCE_NEEDS_SITE_POWER);

    return is_site_lost && fallback->site_power > fallback->node_power ? fallback->site_power
                                                                       : fallback->node_power;
}

/* Pacemaker tries failed fencing again in every transition. Only a try that can work matters. */
static void request(struct sim_world *w, uint32_t node)
{
    uint8_t state = nodes(w)[node].fence_state;

    if (state != FENCE_RUNNING && (state != FENCE_FAILED || device_works(w, node))) {
        set_state(w, node, FENCE_WAITING, SIM_NEVER);
    }
}

/* Another node that joins or leaves meanwhile does not bring recovery forward. */
void sim_fencing_node_lost(struct sim_world *w, uint32_t node)
{
    if (w->strongest != NONE && sim_part(w, node) == w->strongest && !sim_is_patroni(w)) {
        nodes(w)[node].missed_at = sim_later(w->now, w->scenario->detection);
        w->last_missed_at = nodes(w)[node].missed_at;
        sim_transition_stall(w);
    }
}

static bool has_majority(const struct sim_world *w)
{
    uint32_t members = 0;

    for (uint32_t i = 0; i < w->scenario->node_count; i++) {
        members += w->scenario->nodes[i].kind == CAU_KIND_MEMBER;
    }
    return w->strongest != NONE && 2 * parts(w)[w->strongest].size > members;
}

static sim_nsec fencing_time(const struct sim_world *w, uint32_t node)
{
    const struct scenario *s = w->scenario;
    sim_nsec priority = s->priority_delay > 0 && !has_majority(w) ? s->priority_delay : 0;
    sim_nsec undetected = nodes(w)[node].missed_at > w->now ? nodes(w)[node].missed_at - w->now : 0;

    sim_nsec own = has_device(&s->nodes[node]) ? s->nodes[node].fencing_delay : 0;

    return sim_later(sim_later(undetected + s->fencing_delay, priority), own);
}

/* The time until a node that nobody fences resets itself, or SIM_NEVER. */
static sim_nsec reset_time(const struct sim_world *w, uint32_t node)
{
    const struct scenario *s = w->scenario;
    const struct node *n = &nodes(w)[node];

    if (n->left_clean || sim_quorate(w, node)) { /* clean: it has had no quorum since its boot */
        return SIM_NEVER;
    }
    if (s->watchdog > 0 && (n->running || n->power == SIM_HANG)) {
        return s->watchdog;
    }
    return s->fencing && s->no_quorum_policy == NO_QUORUM_FENCE && n->running &&
                   has_device(&s->nodes[node])
               ? fencing_time(w, node)
               : SIM_NEVER;
}

static void schedule_reset(struct sim_world *w, uint32_t node)
{
    sim_nsec delay = reset_time(w, node);

    set_state(w, node, delay != SIM_NEVER ? FENCE_RESETTING : FENCE_NONE, delay);
}

/* Pacemaker does not withdraw fencing that has begun when the node returns. */
static void admit(struct sim_world *w, uint32_t node)
{
    if (sim_quorate(w, node) || w->scenario->watchdog == 0) {
        set_clean(w, node, false);
    }
    if (nodes(w)[node].fence_state != FENCE_RUNNING) {
        schedule_reset(w, node);
        sim_set_drop(outside(w), node);
    }
}

static bool is_in_good_standing(const struct sim_world *w, uint32_t node)
{
    return nodes(w)[node].running && sim_part(w, node) == w->strongest &&
           !nodes(w)[node].must_be_fenced;
}

void sim_fencing_decide(struct sim_world *w)
{
    uint32_t all = w->scenario->node_count;

    for (uint32_t i = 0; (i = sim_set_next(moved(w), all, i)) < all; i++) {
        sim_set_add(outside(w), i);
    }
    for (uint32_t i = 0; (i = sim_set_next(outside(w), all, i)) < all; i++) {
        bool is_inside = nodes(w)[i].running && sim_part(w, i) == w->strongest;

        if (!is_inside && !nodes(w)[i].left_clean && nodes(w)[i].shut_down &&
            w->strongest != NONE) {
            nodes(w)[i].shut_down = false; /* it was a member again, and has been cut off */
            sim_touch(w, i);
        }
        if (w->strongest == NONE) {
            schedule_reset(w, i);
        } else if (is_in_good_standing(w, i)) {
            admit(w, i);
        } else if (!w->scenario->fencing) {
            set_clean(w, i, true);
        } else if (nodes(w)[i].left_clean) {
            set_state(w, i, FENCE_NONE, SIM_NEVER);
        } else {
            request(w, i);
        }
    }
}

void sim_fencing_demand(struct sim_world *w, uint32_t node)
{
    nodes(w)[node].must_be_fenced = true;
    set_clean(w, node, false); /* without quorum, it may still count as fenced from before */
    sim_set_add(outside(w), node);
    if (w->strongest != NONE) {
        request(w, node);
    }
}

void sim_fencing_begin(struct sim_world *w)
{
    for (uint32_t i = 0; i < w->scenario->node_count; i++) {
        if (nodes(w)[i].fence_state == FENCE_WAITING &&
            !(w->scenario->serial_fencing && w->fencing[FENCE_RUNNING] > 0)) {
            sim_nsec wait = sim_later(w->scenario->decide_after, fallback_time(w, i));

            set_state(w, i, FENCE_RUNNING, sim_later(wait, fencing_time(w, i)));
        }
    }
}

/* Pacemaker repeats failed fencing at once, and in each attempt every member tries the device. */
static sim_nsec retry_time(const struct sim_world *w, uint32_t node)
{
    sim_nsec each = sim_later(fencing_time(w, node), RETRY_PAUSE);
    sim_nsec tries = (sim_nsec)parts(w)[w->strongest].size * FENCE_ATTEMPTS;

    return each < SIM_NEVER / tries ? each * tries : SIM_NEVER;
}

void sim_fencing_power_restored(struct sim_world *w, uint32_t node)
{
    if (nodes(w)[node].fence_state == FENCE_FAILED && w->now < nodes(w)[node].retried_until &&
        w->strongest != NONE) {
        request(w, node);
    }
}

void sim_fencing_timer(struct sim_world *w, uint32_t node)
{
    struct node *n = &nodes(w)[node];
    sim_nsec confirm_after = w->scenario->confirm_after;

    n->timer_fence = NONE;
    if (n->fence_state == FENCE_RUNNING && !device_works(w, node)) {
        set_state(w, node, FENCE_FAILED, confirm_after > 0 ? confirm_after : SIM_NEVER);
        n->retried_until = sim_later(w->now, retry_time(w, node));
        w->fencing_has_failed = true;
        sim_happen_node(w, SIM_FENCING_FAILED, node, 0);
        if (is_in_good_standing(w, node)) { /* it has rejoined meanwhile */
            admit(w, node);
        }
        return;
    }
    if (n->fence_state == FENCE_FAILED) {
        sim_happen_node(w, SIM_FENCING_CONFIRMED, node, 0);
    }
    sim_power_fence(w, node);
    set_state(w, node, FENCE_NONE, SIM_NEVER);
}
