/* See view_cluster.h. */
#include "real-backend/seam/view_cluster.h"

static uint32_t larger(uint32_t a, uint32_t b)
{
    return a > b ? a : b;
}

static uint32_t smaller(uint32_t a, uint32_t b)
{
    return a < b ? a : b;
}

/* The strictest of what two members of one partition say: they can disagree for good. */
void view_merge_votes(struct cau_votes *votes, const struct cau_votes *other)
{
    votes->auto_tie_breaker = votes->auto_tie_breaker && other->auto_tie_breaker &&
                              votes->expected == other->expected && votes->needed == other->needed;
    votes->two_node = votes->two_node && other->two_node;
    votes->last_man_standing = votes->last_man_standing || other->last_man_standing;
    votes->allow_downscale = votes->allow_downscale || other->allow_downscale;
    votes->expected = larger(votes->expected, other->expected);
    votes->needed = larger(votes->needed, other->needed);
    votes->members = larger(votes->members, other->members);
    votes->total = smaller(votes->total, other->total);
    votes->witness = smaller(votes->witness, other->witness);
}

static bool same_observers(const struct cau_view *a, const struct cau_view *b)
{
    for (uint32_t i = 0; i < a->observer_count && i < b->observer_count; i++) {
        const struct cau_observer *x = &a->observers[i], *y = &b->observers[i];
        if (x->ring != y->ring || x->node != y->node || x->quorate != y->quorate) {
            return false;
        }
    }
    return a->observer_count == b->observer_count;
}

bool view_same_cluster(const struct cau_view *a, const struct cau_view *b)
{
    const struct cau_votes *x = &a->votes, *y = &b->votes;
    return same_observers(a, b) && a->lock_epoch == b->lock_epoch && x->expected == y->expected &&
           x->total == y->total && x->needed == y->needed && x->witness == y->witness &&
           x->members == y->members && x->two_node == y->two_node &&
           x->auto_tie_breaker == y->auto_tie_breaker &&
           x->last_man_standing == y->last_man_standing &&
           x->allow_downscale == y->allow_downscale && a->request.id == b->request.id &&
           a->cluster_maintenance == b->cluster_maintenance && a->idle == b->idle;
}
