/* Counting the votes of a partition once, instead of once for each member.
 *
 * In a quorate partition without a device or any option of votequorum, all members know the same.
 * When nodes come or go, the others can be left as they are: they stay quorate, and the latest sums
 * are all that is needed to bring one of them up to date, however many changes it has missed. */
#ifndef CAU_QUORUM_MAJORITY_H
#define CAU_QUORUM_MAJORITY_H

#include "core/quorum/quorum.h"

/* The sums of a partition at its latest change. */
struct cau_majority {
    uint32_t size, lead, ring;
    uint32_t votes; /* of the members */
    uint32_t idle;  /* members that were not quorate before */
    bool cold;      /* all have started together */
};

/* After cau_quorum_change(): can the next change of this partition use cau_majority_update()? If
 * so, stores its sums. */
bool cau_majority_begin(const struct cau_quorum_rules *rules, const struct cau_quorum_node *nodes,
                        const uint32_t *members, size_t n_members, struct cau_majority *ret);

/* A change in which some members stay, with the cost in proportion to the `arrivals`. `after` has
 * the new size, lead and votes. Only `majority` and the arrivals are updated. Returns false, with
 * nothing changed, if this needs cau_quorum_change(). */
bool cau_majority_update(const struct cau_quorum_rules *rules, struct cau_quorum_node *nodes,
                         struct cau_majority *majority, struct cau_majority after,
                         const uint32_t *arrivals, size_t n_arrivals);

/* Gives a member the state that cau_quorum_change() would have given it. */
void cau_majority_catch_up(const struct cau_quorum_rules *rules, struct cau_quorum_node *member,
                           const struct cau_majority *majority);

#endif
