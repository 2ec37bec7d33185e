/* Makes a failing scenario small. */
#ifndef TESTS_SWARM_SHRINK_H
#define TESTS_SWARM_SHRINK_H

#include "core/driver/turn.h"

/* Drops every key and element without which it still breaks the same invariant; malloc'd. One that
 * breaks nothing stays as it is. */
char *swarm_shrink(const char *text, const struct cau_decider_ops *decider);

#endif
