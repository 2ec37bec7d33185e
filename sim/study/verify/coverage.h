/* The kinds of fault that a search has not tried, and about which its PASS says nothing. */
#ifndef VERIFY_COVERAGE_H
#define VERIFY_COVERAGE_H

#include "core/util/strv.h"
#include "sim/study/verify/space.h"

/* Adds their names, as in `--fault-kinds` and `--fault`. Kinds that cannot occur in the
 * scenario are left out. The failures that the model lacks follow; sim/SEARCH.md lists them. */
void verify_list_uncovered(const struct verify_space *space, struct strv *names);

#endif
