/* See votes.h. */
#include "core/votes.h"

struct cau_quorum_facts cau_quorum_facts_from_votes(const struct cau_votes *votes, bool quorate)
{
    return (struct cau_quorum_facts){.expected = votes->expected,
                                     .total = votes->total,
                                     .needed = votes->needed,
                                     .members = votes->members,
                                     .witness_votes = votes->witness,
                                     .weights = votes->weights,
                                     .quorate = quorate,
                                     .two_node = votes->two_node,
                                     .auto_tie_breaker = votes->auto_tie_breaker,
                                     .last_man_standing = votes->last_man_standing,
                                     .allow_downscale = votes->allow_downscale};
}

struct cau_votes cau_quorum_facts_to_votes(const struct cau_quorum_facts *facts)
{
    return (struct cau_votes){.expected = facts->expected,
                              .total = facts->quorate ? facts->total : 0,
                              .needed = facts->needed,
                              .witness = facts->witness_votes,
                              .members = facts->members,
                              .weights = facts->quorate ? facts->weights : 0,
                              .two_node = facts->two_node,
                              .auto_tie_breaker = facts->auto_tie_breaker,
                              .last_man_standing = facts->last_man_standing,
                              .allow_downscale = facts->allow_downscale};
}
