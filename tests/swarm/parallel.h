/* Checks that updating in parallel costs no success (L10).
 *
 * The cluster is run without its faults, random failures and deadlines: first one node at a time,
 * and if that succeeds, with several at once. The second run has to succeed too, and to keep all
 * invariants. */
#ifndef TESTS_SWARM_PARALLEL_H
#define TESTS_SWARM_PARALLEL_H

#include "sim/run/run.h"

/* Returns whether the rule applied. If it is broken, `finding` says how; otherwise it stays as it
 * is. `decider` may be NULL for the core. */
bool parallel_check(const struct scenario *scenario, const struct cau_decider_ops *decider,
                    char *finding, size_t size);

#endif
