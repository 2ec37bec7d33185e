/* Converts the votes of a view to and from the facts that cau_quorum_facts_merge() combines. */
#ifndef CAU_VOTES_H
#define CAU_VOTES_H

#include "core/quorum/quorum.h"
#include "core/view.h"

struct cau_quorum_facts cau_quorum_facts_from_votes(const struct cau_votes *votes, bool quorate);

/* If some member is not quorate, no decision may rely on the votes, so the view gets none. */
struct cau_votes cau_quorum_facts_to_votes(const struct cau_quorum_facts *facts);

#endif
