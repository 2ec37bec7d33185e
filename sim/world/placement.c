/* Where roles go by the answers of Pacemaker's own scheduler that a scenario may have with it (its
 * key "placement"). Whenever another node leaves the cluster's use or is back, the answer for where
 * everything is and who is out says where everything shall be. Where there is none, roles stay if
 * they can, each of the others goes where the nearest answer sends it that fits, and that is told.
 */
#include "sim/world/placement.h"

/* Is the node of no use to roles, though it was at the beginning? */
static bool is_out(const struct sim_world *w, uint32_t node)
{
    const struct scenario_node *s = &w->scenario->nodes[node];
    const struct node *n = &nodes(w)[node];
    bool there = n->running && sim_part(w, node) != NONE && sim_manages(w, node) &&
                 (n->standby == CAU_STANDBY_NO || n->maintenance);

    return s->online && !s->standby && s->kind == CAU_KIND_MEMBER && !there;
}

/* Returns the instance of the role's service that an assignment has on the node, or NONE. */
static uint32_t find_instance(const struct scenario *s, const uint32_t *at, uint32_t role,
                              uint32_t node)
{
    const struct scenario_service *service = &s->services[s->roles[role].service];

    for (uint32_t i = 0; node < s->node_count && i < service->role_count; i++) {
        if (at[service->roles[i]] == node) {
            return service->roles[i];
        }
    }
    return NONE;
}

/* A place names the nodes that have an instance of a clone, and which instance that is depends on
 * how the cluster got there. But a promoted role that is no replica keeps its identity, and moves.
 */
static bool is_interchangeable(const struct scenario *s, uint32_t role)
{
    const struct scenario_service *service = &s->services[s->roles[role].service];

    return s->roles[role].clone && (service->promotable || service->promoted_count == 0);
}

static bool matches(const struct scenario *s, const uint32_t *a, const uint32_t *b, uint32_t role)
{
    return a[role] == b[role] || (is_interchangeable(s, role) &&
                                  (a[role] == NONE || find_instance(s, b, role, a[role]) != NONE) &&
                                  (b[role] == NONE || find_instance(s, a, role, b[role]) != NONE));
}

/* How many roles the place has elsewhere than they are. */
static uint32_t distance(const struct sim_world *w, uint32_t place)
{
    const uint32_t *at = w->scenario->places[place].at;
    uint32_t apart = 0;

    for (uint32_t i = 0; i < w->scenario->role_count; i++) {
        apart += !matches(w->scenario, at, wishes(w), i);
    }
    return apart;
}

/* Returns the node to which a role goes when the cluster moves to a place. An instance of a clone
 * stays if the place has one on its node, and the others get the nodes that remain. */
static uint32_t destination(const struct sim_world *w, uint32_t place, uint32_t role)
{
    const struct scenario *s = w->scenario;
    const uint32_t *at = s->places[place].at;
    uint32_t to = at[role], other;

    if (!is_interchangeable(s, role) || to == wishes(w)[role]) {
        return to;
    }
    if (find_instance(s, at, role, wishes(w)[role]) != NONE) {
        return wishes(w)[role];
    }
    for (uint32_t left = s->services[s->roles[role].service].role_count;
         left > 0 && (other = find_instance(s, wishes(w), role, to)) != NONE; left--) {
        to = at[other];
    }
    return to;
}

/* Returns the instance that `actual` has on the node of one that a place names, or else that one.
 */
static uint32_t stand_in(const struct sim_world *w, const uint32_t *actual, uint32_t place,
                         uint32_t named)
{
    const struct scenario *s = w->scenario;
    uint32_t found = is_interchangeable(s, named)
                         ? find_instance(s, actual, named, s->places[place].at[named])
                         : NONE;

    return found != NONE ? found : named;
}

bool sim_placement_promotes(const struct sim_world *w, uint32_t place, uint32_t role)
{
    for (uint32_t i = 0; place != NONE && i < w->scenario->places[place].promoted_count; i++) {
        uint32_t named = w->scenario->places[place].promoted[i];

        if (w->scenario->roles[named].service == w->scenario->roles[role].service &&
            stand_in(w, place == w->place ? wishes(w) : supposed(w), place, named) == role) {
            return true;
        }
    }
    return false;
}

bool sim_placement_promotes_on_spare(const struct sim_world *w, uint32_t place, uint32_t role)
{
    const struct scenario *s = w->scenario;
    uint32_t node = sim_placement_promotes(w, place, role) ? destination(w, place, role) : NONE;

    if (node == NONE || node == s->roles[role].node || sim_role_has_sibling(w, role, node)) {
        return false;
    }
    for (uint32_t i = 0; i < s->move_count; i++) {
        if (s->moves[i].to == place &&
            find_instance(s, s->places[s->moves[i].from].at, role, node) == NONE) {
            return true;
        }
    }
    return false;
}

/* Does the place have the role beside a primary of the service, or neither of them anywhere? */
static bool is_with_primary(const struct scenario *s, const struct scenario_place *place,
                            uint32_t role, uint32_t service)
{
    bool has_primary = false;

    for (uint32_t i = 0; i < place->promoted_count; i++) {
        if (s->roles[place->promoted[i]].service != service) {
            continue;
        }
        if (place->at[place->promoted[i]] == place->at[role]) {
            return true;
        }
        has_primary = true;
    }
    return !has_primary && place->at[role] == NONE;
}

uint32_t sim_placement_leader(const struct sim_world *w, uint32_t place, uint32_t role)
{
    const struct scenario *s = w->scenario;
    uint32_t first = sim_role_find_leader(s, role);

    if (first == NONE || !s->roles[first].promotable || place == NONE ||
        s->places[place].promoted == NULL) {
        return first;
    }
    /* Several services may have their primaries on the node where the role begins. */
    for (uint32_t i = first; i < s->role_count; i++) {
        if (s->roles[i].promoted && s->roles[i].node == s->roles[role].node &&
            is_with_primary(s, &s->places[place], role, s->roles[i].service)) {
            return i;
        }
    }
    return NONE;
}

static bool is_from_here(const struct sim_world *w, const struct scenario_move *move)
{
    return w->place == NONE || move->from == w->place ||
           w->scenario->places[move->from].promoted == NULL;
}

/* The move that begins nearest to where everything is, of those with the same nodes out and the
 * same `failback`. Places may differ only in their primaries; then the present one wins. */
static const struct scenario_move *nearest(const struct sim_world *w, uint32_t failback,
                                           uint32_t *ret_distance)
{
    const struct scenario_move *best = NULL;

    *ret_distance = UINT32_MAX;
    for (uint32_t i = 0;
         i < w->scenario->move_count && !(*ret_distance == 0 && is_from_here(w, best)); i++) {
        const struct scenario_move *move = &w->scenario->moves[i];
        bool fits = move->out_count == w->absent_count && move->failback == failback;

        for (uint32_t k = 0; k < move->out_count && fits; k++) {
            fits = sim_set_has(absent(w), move->out[k]);
        }
        uint32_t apart = fits ? distance(w, move->from) : UINT32_MAX;

        if (apart < *ret_distance || (apart == 0 && is_from_here(w, move))) {
            *ret_distance = apart;
            best = move;
        }
    }
    return best;
}

/* How many nodes are out by a move, if all of them are; else NONE. */
static uint32_t covers(const struct sim_world *w, const struct scenario_move *move)
{
    for (uint32_t k = 0; k < move->out_count; k++) {
        if (!sim_set_has(absent(w), move->out[k])) {
            return NONE;
        }
    }
    return move->out_count;
}

/* Where a role goes that cannot stay: as the answer says that knows of most of the nodes that are
 * out and does not send it to another one, and of several the one that begins nearest. */
static uint32_t guess(const struct sim_world *w, uint32_t role)
{
    uint32_t best = SIM_ANYWHERE, most = 0, least = UINT32_MAX;

    for (uint32_t i = 0; i < w->scenario->move_count; i++) {
        const struct scenario_move *move = &w->scenario->moves[i];
        uint32_t node = destination(w, move->to, role), known = covers(w, move);

        if (known == NONE || known < most || move->failback != CAU_NO_NODE ||
            (node < w->scenario->node_count && sim_set_has(absent(w), node))) {
            continue;
        }
        uint32_t apart = distance(w, move->from);

        if (best == SIM_ANYWHERE || known > most || apart < least) {
            best = node;
            most = known;
            least = apart;
        }
    }
    return best;
}

/* By the move if it begins exactly where everything is, else by a guess; `move` may be NULL. A
 * guess finds no place for a role that had none with the same nodes out. The scheduler was not
 * asked about a start that has failed. */
static uint32_t next_wish(const struct sim_world *w, const struct scenario_move *move, bool exact,
                          uint32_t role)
{
    uint32_t is = wishes(w)[role];
    uint32_t to = move != NULL ? destination(w, move->to, role) : SIM_ANYWHERE;

    if (!exact && (to != NONE || w->scenario->roles[role].clone)) {
        to = is < w->scenario->node_count && !sim_set_has(absent(w), is) ? is : guess(w, role);
    }
    return to < w->scenario->node_count && !w->scenario->roles[role].clone &&
                   !sim_role_allowed(w, role, to)
               ? SIM_ANYWHERE
               : to;
}

/* A guess reads all wishes, so none of them may change before the last guess is made. */
static void suppose_move(struct sim_world *w, const struct scenario_move *move, bool exact)
{
    for (uint32_t i = 0; i < w->scenario->role_count; i++) {
        supposed(w)[i] = next_wish(w, move, exact, i);
    }
    w->supposed_place = move != NULL ? move->to : NONE;
}

static void follow(struct sim_world *w, const struct scenario_move *move, bool exact)
{
    suppose_move(w, move, exact);
    w->place = w->supposed_place;
    for (uint32_t i = 0; i < w->scenario->role_count; i++) {
        if (wishes(w)[i] != supposed(w)[i]) {
            wishes(w)[i] = supposed(w)[i];
            sim_set_add(restless(w), i);
        }
        if (w->scenario->roles[i].with_promoted) {
            roles(w)[i].leader = sim_placement_leader(w, w->place, i);
        }
    }
    for (uint32_t i = 0; move != NULL && exact && i < move->restart_count; i++) {
        uint32_t role = stand_in(w, wishes(w), move->to, move->restarts[i]);
        struct role *r = &roles(w)[role];

        r->restart |= r->state == SIM_ROLE_RUNNING;
        sim_set_add(restless(w), role);
    }
}

static void decide(struct sim_world *w)
{
    uint32_t apart;
    const struct scenario_move *move = nearest(w, CAU_NO_NODE, &apart);

    follow(w, move, apart == 0);
    if (apart > 0) {
        sim_happen(w, (struct sim_event){.kind = SIM_PLACEMENT_GUESSED,
                                         .node = CAU_NO_NODE,
                                         .coordinator = CAU_NO_NODE,
                                         .value = w->absent_count});
    }
}

static void set_absent(struct sim_world *w, uint32_t node, bool out)
{
    w->absent_count += (uint32_t)out - (uint32_t)sim_set_has(absent(w), node);
    if (out) {
        sim_set_add(absent(w), node);
    } else {
        sim_set_drop(absent(w), node);
    }
}

void sim_placement_suppose(struct sim_world *w, uint32_t node, bool out)
{
    if (w->scenario->place_count == 0) {
        return;
    }
    if (node == NONE || sim_set_has(absent(w), node) == out) {
        memcpy(supposed(w), wishes(w), w->scenario->role_count * sizeof *supposed(w));
        w->supposed_place = w->place;
        return;
    }
    uint32_t apart;

    set_absent(w, node, out);
    const struct scenario_move *move = nearest(w, CAU_NO_NODE, &apart);

    suppose_move(w, move, apart == 0);
    set_absent(w, node, !out);
}

bool sim_placement_moves(struct sim_world *w, uint32_t role, uint32_t node)
{
    sim_placement_suppose(w, node, true);
    return supposed(w)[role] != NONE && supposed(w)[role] != node;
}

bool sim_placement_fail_back(struct sim_world *w, uint32_t node)
{
    uint32_t apart;

    sim_placement_renew(w);
    const struct scenario_move *move = nearest(w, node, &apart);

    if (apart == 0) {
        follow(w, move, true);
    }
    return apart == 0;
}

void sim_placement_end_failback(struct sim_world *w, uint32_t node)
{
    for (uint32_t i = 0; i < w->scenario->move_count; i++) {
        const struct scenario_move *move = &w->scenario->moves[i];

        if (move->failback == node && covers(w, move) == w->absent_count &&
            distance(w, move->to) == 0) {
            decide(w);
            sim_roles_run(w);
            return;
        }
    }
}

void sim_placement_init(struct sim_world *w)
{
    w->place = w->supposed_place = w->scenario->place_count > 0 ? 0 : NONE;
    for (uint32_t i = 0; i < w->scenario->role_count; i++) {
        wishes(w)[i] = w->scenario->place_count > 0 ? w->scenario->places[0].at[i] : SIM_ANYWHERE;
    }
}

void sim_placement_renew(struct sim_world *w)
{
    bool changed = false;

    for (uint32_t i = 0; w->scenario->place_count > 0 && i < w->scenario->node_count; i++) {
        if (is_out(w, i) != sim_set_has(absent(w), i)) {
            set_absent(w, i, is_out(w, i));
            changed = true;
        }
    }
    if (changed) {
        decide(w);
    }
}
