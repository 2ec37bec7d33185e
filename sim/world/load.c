/* Which nodes may take a role, and which of them has least to do. */
#include "sim/world/truth.h"

/* The least load of a block of nodes, kept so that not all are looked at. */
static void renew_block(struct sim_world *w, uint32_t block)
{
    uint32_t end = (block + 1) * OFFERS_BLOCK, least = NONE;

    if (end > w->scenario->node_count) {
        end = w->scenario->node_count;
    }
    for (uint32_t n = block * OFFERS_BLOCK; n < end; n++) {
        least = offers(w)[n] < least ? offers(w)[n] : least;
    }
    least_offers(w)[block] = least;
}

void sim_offer(struct sim_world *w, uint32_t node)
{
    uint32_t before = offers(w)[node], *least = &least_offers(w)[node / OFFERS_BLOCK];
    uint32_t now = sim_eligible(w, node) ? nodes(w)[node].roles + nodes(w)[node].planned : NONE;

    offers(w)[node] = now;
    if ((before == NONE) != (now == NONE)) {
        w->roles_dirty |= w->scenario->place_count > 0 || w->any_stranded;
        if (w->counted_services > 0) {
            sim_baseline_touch_all(w);
        }
    }
    if (now <= *least) {
        *least = now;
    } else if (before == *least) {
        renew_block(w, node / OFFERS_BLOCK);
    }
}

void sim_plan_role(struct sim_world *w, uint32_t node, uint32_t one)
{
    nodes(w)[node].planned += one;
    sim_offer(w, node);
}

/* The first one whose load is least, of those from `from` up to `to`, of partition `in`. */
static uint32_t least_of(const struct sim_world *w, uint32_t from, uint32_t to, uint32_t in)
{
    uint32_t best = NONE, least = NONE;

    for (uint32_t n = from; n < to; n++) {
        if (offers(w)[n] < least && (in == NONE || part_of(w)[n] == in)) {
            best = n;
            least = offers(w)[n];
        }
    }
    return best;
}

uint32_t sim_least_loaded(const struct sim_world *w, uint32_t in)
{
    uint32_t all = w->scenario->node_count, block = 0, end, best;

    for (uint32_t i = 1; i * OFFERS_BLOCK < all; i++) {
        if (least_offers(w)[i] < least_offers(w)[block]) {
            block = i;
        }
    }
    end = (block + 1) * OFFERS_BLOCK < all ? (block + 1) * OFFERS_BLOCK : all;
    best = least_of(w, block * OFFERS_BLOCK, end, NONE);
    return best == NONE || in == NONE || part_of(w)[best] == in ? best : least_of(w, 0, all, in);
}
