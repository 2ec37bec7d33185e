/* The order of nodes: sites first, NodeOrder inside a site; what these leave open by promoted
 * roles, promotion scores, then by activity [SPEC 6]. An OsRollingUpgrade looks at the feature set
 * before these two and takes the oldest last: as long as one such node is a member, others as old
 * can come back [SPEC 5.8].
 *
 * Made once, from the first whole view: later views are disturbed by the run's own drains. */
#include "core/base/base.h"

/* A promoted role counts twice: moving it costs a demotion and a promotion elsewhere. */
static uint32_t activity(const struct cau_node *node)
{
    return node->facts.roles + node->facts.roles_promoted;
}

/* Marked nodes lead, and of them those whose evidence may serve the others [SPEC 10.3]. */
static int trial_rank(const struct cau_node *node)
{
    return node->local.on_trial ? 1 + (node->facts.evidence == CAU_EVIDENCE_GOOD) : 0;
}

static bool before(const struct cau_core *core, uint32_t a, uint32_t b)
{
    const struct cau_plan_node *pa = cau_plan_node_at(core, a), *pb = cau_plan_node_at(core, b);
    if (trial_rank(cau_node_at(core, a)) != trial_rank(cau_node_at(core, b))) {
        return trial_rank(cau_node_at(core, a)) > trial_rank(cau_node_at(core, b));
    }
    if (pa->site_order != pb->site_order) {
        return pa->site_order < pb->site_order;
    }
    if (pa->order != pb->order) {
        return pa->order < pb->order;
    }
    uint32_t fa = cau_node_at(core, a)->feature_seen, fb = cau_node_at(core, b)->feature_seen;
    if (core->plan.policy.os_rolling_upgrade && fa != fb) {
        return fa > fb;
    }
    bool primary_a = cau_node_at(core, a)->facts.roles_promoted > 0;
    bool primary_b = cau_node_at(core, b)->facts.roles_promoted > 0;
    if (primary_a != primary_b) {
        return primary_b; /* it then moves to a node that is done, and stays there */
    }
    if (pa->coordinates != pb->coordinates) {
        return pb->coordinates; /* so does the coordinator */
    }
    uint32_t ra = cau_node_at(core, a)->facts.replica_rank;
    uint32_t rb = cau_node_at(core, b)->facts.replica_rank;
    if (ra != rb) {
        return ra < rb; /* the best successor stays available longest */
    }
    uint32_t wa = activity(cau_node_at(core, a)), wb = activity(cau_node_at(core, b));
    if (wa != wb) {
        return wa < wb;
    }
    return pa->name_rank < pb->name_rank;
}

static void sink(struct cau_core *core, uint32_t root, uint32_t count)
{
    uint32_t *order = cau_order(core);
    for (;;) {
        uint32_t child = 2 * root + 1;
        if (child >= count) {
            return;
        }
        if (child + 1 < count && before(core, order[child], order[child + 1])) {
            child++;
        }
        if (!before(core, order[root], order[child])) {
            return;
        }
        uint32_t swap = order[root];
        order[root] = order[child];
        order[child] = swap;
        root = child;
    }
}

void cau_make_order(struct cau_core *core)
{
    uint32_t count = core->plan.node_count, *order = cau_order(core);
    core->trial_count = 0;
    for (uint32_t i = 0; i < count; i++) {
        struct cau_node *node = cau_node_at(core, i);
        node->local.on_trial = cau_mark_of(node).why != CAU_WHY_NONE;
        node->local.mark_was_deleted = node->facts.mark_deleted;
        core->trial_count += node->local.on_trial;
        order[i] = i;
    }
    for (uint32_t i = count / 2; i > 0; i--) {
        sink(core, i - 1, count);
    }
    for (uint32_t last = count; last > 1; last--) {
        uint32_t swap = order[0];
        order[0] = order[last - 1];
        order[last - 1] = swap;
        sink(core, 0, last - 1);
    }
}

bool cau_order_may_yield(const struct cau_core *core, const struct cau_node *node,
                         const struct cau_node *other)
{
    const struct cau_plan_node *ours = cau_plan_node_at(core, cau_index(core, node));
    const struct cau_plan_node *theirs = cau_plan_node_at(core, cau_index(core, other));
    /* A replica that only waits for another one stays ahead of the primaries [SPEC 9.14]. */
    bool stays_ahead = node->refusal == CAU_WHY_LAST_SPARE &&
                       other->facts.roles_promoted > node->facts.roles_promoted;
    return ours->site_order == theirs->site_order && ours->order == theirs->order && !stays_ahead &&
           !node->local.on_trial;
}

void cau_order_defer(struct cau_core *core, const struct cau_node *node)
{
    uint32_t *order = cau_order(core), index = cau_index(core, node);
    for (uint32_t i = 0; i + 1 < core->plan.node_count; i++) {
        if (order[i] == index && cau_order_may_yield(core, node, cau_node_at(core, order[i + 1]))) {
            order[i] = order[i + 1];
            order[i + 1] = index;
        }
    }
}

void cau_order_skip_finished(struct cau_core *core)
{
    while (core->order_next < core->plan.node_count &&
           cau_final(cau_node_at(core, cau_order(core)[core->order_next])->state)) {
        core->order_next++;
    }
}

/* May the second node overtake the first? Not against the user's order, and no primary does. */
static bool may_overtake(const struct cau_core *core, uint32_t first, uint32_t second)
{
    const struct cau_plan_node *a = cau_plan_node_at(core, first),
                               *b = cau_plan_node_at(core, second);
    const struct cau_node *node = cau_node_at(core, second);
    return a->site_order == b->site_order && a->order == b->order &&
           node->facts.roles_promoted == 0 &&
           (!core->plan.policy.os_rolling_upgrade ||
            node->feature_seen == cau_node_at(core, first)->feature_seen);
}

static bool is_candidate(const struct cau_core *core, const struct cau_node *node)
{
    /* The trials may release what is withheld from it. */
    bool has_work = !cau_work_none(core, node) || (node->stored.withholds && !node->local.on_trial);
    return !cau_final(node->state) && !cau_was_worked_on(node) && has_work &&
           !node->facts.maintenance;
}

/* The self-updating role does not count: the choice would follow it from node to node forever. */
static uint32_t count_roles(const struct cau_core *core, uint32_t index)
{
    uint32_t roles = cau_node_at(core, index)->facts.roles;
    return roles - (roles > 0 && cau_plan_node_at(core, index)->coordinates);
}

/* Moves the node at `from` forward to `place`. The others keep their order. */
static void move_forward(struct cau_core *core, uint32_t from, uint32_t place)
{
    uint32_t *order = cau_order(core), chosen = order[from];
    for (; from > place; from--) {
        order[from] = order[from - 1];
    }
    order[place] = chosen;
}

/* Moves the candidate with the most roles to that place in the order. */
static void advance_busiest(struct cau_core *core, uint32_t place)
{
    uint32_t *order = cau_order(core), best = place;
    for (uint32_t i = place + 1;
         i < core->plan.node_count && may_overtake(core, order[place], order[i]); i++) {
        const struct cau_node *node = cau_node_at(core, order[i]);
        if (is_candidate(core, node) &&
            count_roles(core, order[i]) > count_roles(core, order[best])) {
            best = i;
        }
    }
    move_forward(core, best, place);
}

/* ---- `canary` auto [SPEC 2.15] ---- */

struct selection {
    uint64_t tried;        /* services of the nodes that come earlier */
    uint32_t searched_end; /* the nodes before this place have nothing left to try */
    bool is_stored;        /* the choice was made earlier in the run, and only the order is new */
};

/* Returns how many services the node would be the first to try; of a stored choice, 1 or 0. */
static uint32_t count_untried(const struct cau_node *node, const struct selection *selection)
{
    if (selection->is_stored) {
        return node->stored.tries_service;
    }
    uint32_t count = 0;
    for (uint64_t rest = node->facts.services & ~selection->tried; rest != 0; rest &= rest - 1) {
        count++;
    }
    return count;
}

/* Moves the candidate with the most untried services to that place in the order. */
static void advance_most_untried(struct cau_core *core, uint32_t place, struct selection *selection)
{
    if (place < core->trial_count || place < selection->searched_end) {
        return;
    }
    const uint32_t *order = cau_order(core);
    uint32_t best = place, most = count_untried(cau_node_at(core, order[place]), selection);
    uint32_t end = place + 1;
    for (; end < core->plan.node_count && may_overtake(core, order[place], order[end]); end++) {
        const struct cau_node *node = cau_node_at(core, order[end]);
        if (count_untried(node, selection) > most && is_candidate(core, node)) {
            most = count_untried(node, selection);
            best = end;
        }
    }
    selection->searched_end = most == 0 ? end : 0;
    move_forward(core, best, place);
}

/* Repeats a stored choice in an order that was made anew. The services cannot be used for that:
 * those of a drained node run elsewhere, and would look untried. */
static void restore_auto_order(struct cau_core *core)
{
    struct selection selection = {.is_stored = true};
    for (uint32_t place = 0; place < core->plan.node_count; place++) {
        if (is_candidate(core, cau_node_at(core, cau_order(core)[place]))) {
            advance_most_untried(core, place, &selection);
        }
    }
}

/* Puts the nodes with untried services ahead, and decides how many of the first nodes are canaries.
 * `worked_on` nodes were worked on already, by a coordinator with another policy. */
static void choose_auto(struct cau_core *core, uint32_t worked_on)
{
    struct selection selection = {0};
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node *node = cau_node_at(core, i);
        selection.tried |= cau_was_worked_on(node) ? node->facts.services : 0;
    }
    /* An update that crashes all canaries must leave a majority of the nodes. */
    uint32_t limit = (core->plan.node_count - 1) / 2, position = worked_on, first_site = 0;
    core->auto_canaries = 1;
    for (uint32_t place = 0; place < core->plan.node_count; place++) {
        if (!is_candidate(core, cau_node_at(core, cau_order(core)[place]))) {
            continue;
        }
        advance_most_untried(core, place, &selection);
        struct cau_node *node = cau_node_at(core, cau_order(core)[place]);
        uint32_t site = cau_plan_node_at(core, cau_order(core)[place])->site_order;
        if (position++ == worked_on) {
            first_site = site;
        } else if (site != first_site || node->facts.roles_promoted > 0) {
            limit = 0;
        }
        node->stored.tries_service = count_untried(node, &selection) > 0;
        cau_recount(core, node);
        selection.tried |= node->facts.services;
        if (node->stored.tries_service && position <= limit) {
            core->auto_canaries = (uint16_t)position;
        }
    }
}

void cau_canary_choose(struct cau_core *core)
{
    uint32_t count = 0;
    for (uint32_t i = 0; core->plan.policy.canary > 0 && i < core->plan.node_count; i++) {
        count += cau_was_worked_on(cau_node_at(core, i));
    }
    if (core->plan.policy.canary == CAU_CANARY_AUTO) {
        if (count > 0 && core->auto_canaries > 0) {
            restore_auto_order(core);
        } else {
            choose_auto(core, count);
        }
        return;
    }
    for (uint32_t i = 0; i < core->plan.node_count && count < core->plan.policy.canary; i++) {
        if (!is_candidate(core, cau_node_at(core, cau_order(core)[i]))) {
            continue;
        }
        if (i >= core->trial_count) {
            advance_busiest(core, i);
        }
        count++;
    }
}
