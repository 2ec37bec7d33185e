/* The kinds of fault that a search has not tried, and about which its PASS says nothing. */
#ifndef VERIFY_COVERAGE_H
#define VERIFY_COVERAGE_H

#include "core/util/strv.h"
#include "sim/study/verify/space.h"

/* Adds their names, as in `--fault-kinds` and `--fault`. Kinds that cannot occur in the
 * scenario are left out. The failures that the model lacks follow; core/manual/SEARCH.md lists
 * them. */
void verify_list_uncovered(const struct verify_space *space, struct strv *names);

/* Adds the ids of the ignored constraints that can affect the service (or SIM_ANY_SERVICE). */
void verify_list_ignored_constraints(const struct scenario *scenario, uint32_t service,
                                     struct strv *ids);

#endif
