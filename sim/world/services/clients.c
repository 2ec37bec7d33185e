/* What clients see of a service. They lose an instance as soon as its node crashes, hangs or is cut
 * off, or the instance itself hangs, long before the cluster notices. If sites are cut off from
 * each other, the clients are on the side that carries on. */
#include "sim/world/truth.h"

static bool is_reachable(const struct sim_world *w, uint32_t node)
{
    const struct node *n = &nodes(w)[node];

    return n->running &&
           (w->obstacles == 0 || (n->isolated == 0 && sites(w)[w->scenario->nodes[node].site] ==
                                                          sites(w)[w->client_site]));
}

/* Has the service `wanted` reachable instances that count as one of `kinds`? Returns the node of
 * the last one of them, or NONE. */
static uint32_t find_reachable(const struct sim_world *w, const struct scenario_service *service,
                               uint8_t kinds, uint32_t wanted)
{
    for (uint32_t i = 0; i < service->role_count; i++) {
        const struct role *r = &roles(w)[service->roles[i]];

        if ((r->counted & kinds) && !r->hung && is_reachable(w, r->node) && --wanted == 0) {
            return r->node;
        }
    }
    return NONE;
}

static bool reaches_minimum(const struct sim_world *w, uint32_t service, uint32_t more)
{
    uint32_t guarded = services(w)[service].minimum;
    uint32_t measured = scenario_measured_minimum(w->scenario, service);
    uint32_t minimum = measured > guarded ? measured : guarded;

    return minimum <= 1 ||
           find_reachable(w, &w->scenario->services[service], COUNTS_CURRENT | COUNTS_SYNCED_ONLY,
                          minimum + more) != NONE;
}

void sim_world_service(const struct sim_world *w, uint32_t index, struct sim_service_truth *ret)
{
    const struct scenario_service *s = &w->scenario->services[index];
    const struct service *service = &services(w)[index];
    uint8_t serves = s->promoted_count > 0 ? COUNTS_PROMOTED : COUNTS_RUNNING;
    bool up = sim_service_up(w, index);
    uint32_t node = up ? find_reachable(w, s, serves, 1) : NONE;
    bool available = node != NONE && reaches_minimum(w, index, 0);

    *ret = (struct sim_service_truth){
        .running = service->now.running,
        .promoted = service->now.promoted,
        .ready = service->now.ready,
        .node = node,
        .failed = service->failed || (up && !available && sim_service_has_minimum(w, index)),
        .up = up,
        .available = available || service->absent,
        .absent = service->absent,
        .spare = available && service->current > 1 &&
                 find_reachable(w, s, COUNTS_CURRENT, 2) != NONE && reaches_minimum(w, index, 1)};
}

void sim_clients_node_changed(struct sim_world *w, uint32_t node)
{
    for (uint32_t i = nodes(w)[node].first_role; i != NONE; i = roles(w)[i].next) {
        if (roles(w)[i].counted != 0) {
            sim_happen_node(w, SIM_SERVICE_CHANGED, node, w->scenario->roles[i].service);
        }
    }
}

static void move_clients(struct sim_world *w, uint32_t site)
{
    w->client_site = site;
    for (uint32_t i = 0; i < w->scenario->node_count; i++) {
        sim_clients_node_changed(w, i);
    }
}

/* Ranks a side by its votes, then by the witness, then by the node that breaks ties. */
static uint32_t rank_side(const struct sim_world *w, uint32_t side)
{
    const struct scenario *s = w->scenario;
    uint32_t tie_breaker = s->quorum.two_node && s->node_count == 2 ? sim_fencing_winner_of_pair(w)
                                                                    : scenario_tie_breaker(s);
    uint32_t rank = s->witness_site != CAU_NO_NODE && sites(w)[s->witness_site] == side ? 2 : 0;

    for (uint32_t i = 0; i < s->node_count; i++) {
        if (sites(w)[s->nodes[i].site] == side && nodes(w)[i].running && !nodes(w)[i].isolated) {
            rank += 4u * s->nodes[i].votes + (i == tie_breaker);
        }
    }
    return rank;
}

/* The cluster has not noticed yet, so the side that will carry on is predicted. */
void sim_clients_sites_changed(struct sim_world *w)
{
    uint32_t best = 0;

    for (uint32_t side = 1; side < w->scenario->site_count; side++) {
        if (sites(w)[side] == side && rank_side(w, side) > rank_side(w, best)) {
            best = side;
        }
    }
    move_clients(w, best);
}

void sim_clients_choose_site(struct sim_world *w)
{
    if (w->obstacles == 0 || w->strongest == NONE) {
        return;
    }
    uint32_t site = w->scenario->nodes[parts(w)[w->strongest].first].site;

    if (sites(w)[site] != sites(w)[w->client_site]) {
        move_clients(w, site);
    }
}
