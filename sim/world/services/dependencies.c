/* Where roles run that a colocation or a mandatory order ties to each other. order.c decides when.
 *
 * Each role first gets the node that it would go to by itself: by the scheduler's answer, by a
 * failback, or by the load. Whatever led to those nodes, the same two rules then apply:
 *
 *  - Colocated roles that are no clones form a chain. If one of them lacks what it needs on its
 *    node, the chain goes to the node on which most of its roles can run.
 *  - A role that still lacks what it needs runs nowhere.
 *
 * The scheduler's own answers meet all needs, so they are left as they are. */
#include "core/util/alloc.h"
#include "sim/world/truth.h"

static const struct scenario_service *service_of(const struct sim_world *w, uint32_t role)
{
    return &w->scenario->services[w->scenario->roles[role].service];
}

/* Pacemaker neither stops nor moves such a role. */
static bool is_untouchable(const struct sim_world *w, uint32_t role)
{
    uint32_t node = roles(w)[role].node;

    return !w->scenario->roles[role].managed || sim_role_is_blocked(w, role) ||
           (node != NONE && nodes(w)[node].maintenance);
}

/* ---- needs ---- */

/* Will the service of `base` run on that node, or (NONE) on any? A deleted one is not needed. */
static bool is_provided(const struct sim_world *w, uint32_t base, uint32_t node)
{
    const struct scenario_service *service = service_of(w, base);

    for (uint32_t i = 0; i < service->role_count; i++) {
        uint32_t at = prospects(w)[service->roles[i]].node;

        if (at != NONE && (node == NONE || at == node)) {
            return true;
        }
    }
    return !sim_service_exists(w, w->scenario->roles[base].service);
}

/* Stops the instances of `dependent` that lack `base`. Returns whether there were any. */
static bool drop_unless_provided(const struct sim_world *w, uint32_t dependent, uint32_t base,
                                 bool on_same_node, bool is_possible)
{
    const struct scenario_service *service = service_of(w, dependent);
    bool dropped = false;

    for (uint32_t i = 0; i < service->role_count; i++) {
        uint32_t *node = &prospects(w)[service->roles[i]].node;

        if (*node != NONE && !(is_possible && is_provided(w, base, on_same_node ? *node : NONE)) &&
            !is_untouchable(w, service->roles[i])) {
            *node = NONE;
            dropped = true;
        }
    }
    return dropped;
}

static bool drop_unordered(const struct sim_world *w, const struct sim_outlook *outlook,
                           const struct scenario_order *order)
{
    const struct scenario_role *first = &w->scenario->roles[order->first];
    bool lacks_primary = scenario_role_means_promotion(first) &&
                         sim_service_exists(w, first->service) &&
                         sim_what_if_primary(w, outlook, first->service) == NONE;

    return drop_unless_provided(w, order->then, order->first, order->interleave, !lacks_primary);
}

/* Stops each clone instance, or each role, that lacks what it needs. Returns whether any did. */
static bool drop_unsupported(const struct sim_world *w, const struct sim_outlook *outlook,
                             bool only_clones)
{
    const struct scenario *s = w->scenario;
    bool any = false;

    for (bool more = true; more; any |= more) {
        more = false;
        for (uint32_t i = 0; i < s->order_count; i++) {
            if (s->order[i].mandatory && (!only_clones || s->roles[s->order[i].then].clone)) {
                more |= drop_unordered(w, outlook, &s->order[i]);
            }
        }
        for (uint32_t i = 0; i < s->colocation_count; i++) {
            const struct scenario_colocation *colocation = &s->colocations[i];

            if (!only_clones || s->roles[colocation->role].clone) {
                more |= drop_unless_provided(w, colocation->role, colocation->with, true, true);
            }
        }
    }
    return any;
}

/* ---- chains ---- */

static bool is_single(const struct sim_world *w, uint32_t role)
{
    return !w->scenario->roles[role].clone && service_of(w, role)->role_count == 1;
}

static bool is_link(const struct sim_world *w, const struct scenario_colocation *colocation)
{
    return is_single(w, colocation->role) && is_single(w, colocation->with);
}

/* Sets `chain` to `name` in the prospects of the chain that has the role `name`. */
static void collect_chain(const struct sim_world *w, uint32_t name)
{
    prospects(w)[name].chain = name;
    for (bool more = true; more;) {
        more = false;
        for (uint32_t i = 0; i < w->scenario->colocation_count; i++) {
            const struct scenario_colocation *colocation = &w->scenario->colocations[i];
            struct prospect *a = &prospects(w)[colocation->role];
            struct prospect *b = &prospects(w)[colocation->with];

            if (is_link(w, colocation) && (a->chain == name) != (b->chain == name)) {
                a->chain = b->chain = name;
                more = true;
            }
        }
    }
}

static bool follows_link(const struct sim_world *w, uint32_t role)
{
    for (uint32_t i = 0; i < w->scenario->colocation_count; i++) {
        const struct scenario_colocation *colocation = &w->scenario->colocations[i];

        if (colocation->role == role && is_link(w, colocation)) {
            return true;
        }
    }
    return false;
}

/* Returns the role that the others of its chain follow. Of several, the first by name counts. */
static uint32_t find_head(const struct sim_world *w, uint32_t chain)
{
    uint32_t first = NONE;

    for (uint32_t i = 0; i < w->scenario->tied_count; i++) {
        uint32_t role = w->scenario->tied_roles[i];

        if (prospects(w)[role].chain == chain && !follows_link(w, role)) {
            return role;
        }
        first = first == NONE && prospects(w)[role].chain == chain ? role : first;
    }
    return first;
}

static bool may_run_on(const struct sim_world *w, const struct sim_outlook *outlook, uint32_t role,
                       uint32_t node)
{
    uint32_t own = prospects(w)[role].own;

    return own == node ||
           (own != NONE && w->scenario->roles[role].movable && !is_untouchable(w, role) &&
            sim_role_followed(w, role) == NONE && sim_what_if_may_use(w, outlook, role, node));
}

/* Sets `runs` for the roles of the chain as if it went to the node. Returns how many would run. */
static uint32_t try_node(const struct sim_world *w, const struct sim_outlook *outlook,
                         uint32_t chain, uint32_t node)
{
    const struct scenario *s = w->scenario;
    uint32_t count = 0;

    for (uint32_t i = 0; i < s->tied_count; i++) {
        struct prospect *prospect = &prospects(w)[s->tied_roles[i]];

        prospect->runs = prospect->chain == chain && may_run_on(w, outlook, s->tied_roles[i], node);
        count += prospect->runs;
    }
    for (uint32_t before = NONE; count != before;) {
        before = count;
        for (uint32_t i = 0; i < s->colocation_count; i++) {
            const struct scenario_colocation *colocation = &s->colocations[i];
            struct prospect *prospect = &prospects(w)[colocation->role];
            bool is_inside = prospects(w)[colocation->with].chain == chain &&
                             sim_service_exists(w, s->roles[colocation->with].service);

            if (prospect->runs && !(is_inside ? prospects(w)[colocation->with].runs
                                              : is_provided(w, colocation->with, node))) {
                prospect->runs = false;
                count--;
            }
        }
    }
    return count;
}

/* Ranks nodes on which equally many roles of the chain can run; the lowest is the best. A head that
 * is on its way by the load alone keeps its destination, since its followers change the load. */
static uint64_t rank_node(const struct sim_world *w, const struct sim_outlook *outlook,
                          uint32_t head, uint32_t node)
{
    const struct role *r = &roles(w)[head];
    uint32_t wish = w->scenario->place_count > 0 ? outlook->wishes[head] : SIM_ANYWHERE;
    const uint32_t preferred[] = {wish == SIM_ANYWHERE && r->destination != r->node ? r->destination
                                                                                    : NONE,
                                  prospects(w)[head].own, wish, r->destination, r->node};

    for (size_t i = 0; i < ARRAY_SIZE(preferred); i++) {
        if (preferred[i] == node) {
            return i;
        }
    }
    return ARRAY_SIZE(preferred) + (uint64_t)offers(w)[node];
}

static void place_chain(const struct sim_world *w, const struct sim_outlook *outlook,
                        uint32_t chain)
{
    uint32_t head = find_head(w, chain), best = NONE, most = 0;

    for (uint32_t node = 0; node < w->scenario->node_count; node++) {
        uint32_t count = try_node(w, outlook, chain, node);

        if (count > most ||
            (count == most && best != NONE &&
             rank_node(w, outlook, head, node) < rank_node(w, outlook, head, best))) {
            best = node;
            most = count;
        }
    }
    if (best == NONE) {
        return;
    }
    try_node(w, outlook, chain, best);
    for (uint32_t i = 0; i < w->scenario->tied_count; i++) {
        struct prospect *prospect = &prospects(w)[w->scenario->tied_roles[i]];

        prospect->node = prospect->runs ? best : prospect->node;
    }
}

/* ---- all of them ---- */

static void reset_prospects(const struct sim_world *w)
{
    for (uint32_t i = 0; i < w->scenario->tied_count; i++) {
        struct prospect *prospect = &prospects(w)[w->scenario->tied_roles[i]];

        *prospect = (struct prospect){.own = prospect->own, .node = prospect->own, .chain = NONE};
    }
}

void sim_dependencies_resolve(const struct sim_world *w, const struct sim_outlook *outlook)
{
    reset_prospects(w);
    if (!drop_unsupported(w, outlook, false)) {
        return;
    }
    reset_prospects(w);
    drop_unsupported(w, outlook, true);
    for (uint32_t i = 0; i < w->scenario->colocation_count; i++) {
        const struct scenario_colocation *colocation = &w->scenario->colocations[i];
        const struct prospect *prospect = &prospects(w)[colocation->role];

        if (is_single(w, colocation->role) && prospect->chain == NONE && prospect->node != NONE &&
            !is_provided(w, colocation->with, prospect->node)) {
            collect_chain(w, colocation->role);
            place_chain(w, outlook, colocation->role);
        }
    }
    drop_unsupported(w, outlook, false);
}

/* The role cannot go where it would. No failback waits for it there, and once it has gone to
 * another node, it stays as if by stickiness. */
static void overrule(struct sim_world *w, uint32_t role, const struct prospect *prospect)
{
    const struct role *r = &roles(w)[role];

    if (r->away_from == prospect->own && r->away_from != r->node &&
        nodes(w)[r->away_from].failback) {
        sim_role_set_away(w, role, NONE);
    }
    if (prospect->node != NONE && prospect->node != wishes(w)[role]) {
        wishes(w)[role] = SIM_ANYWHERE;
    }
    sim_set_add(restless(w), role);
}

void sim_dependencies_renew(struct sim_world *w)
{
    const struct scenario *s = w->scenario;
    const struct sim_outlook now = sim_what_if_no_change(w);

    for (uint32_t i = 0; i < s->tied_count; i++) {
        prospects(w)[s->tied_roles[i]].own = sim_role_own_destination(w, s->tied_roles[i]);
    }
    sim_dependencies_resolve(w, &now);
    for (uint32_t i = 0; i < s->tied_count; i++) {
        const struct prospect *prospect = &prospects(w)[s->tied_roles[i]];
        struct role *r = &roles(w)[s->tied_roles[i]];

        r->destination = prospect->node;
        r->overruled = prospect->node != prospect->own;
        if (r->overruled) {
            overrule(w, s->tied_roles[i], prospect);
        }
    }
}
