/* Stores the first safety violation of each cell that a program decides. The report finds those of
 * other deciders by repeating a run, but it must never start a program. */
#ifndef CAMPAIGN_VIOLATIONS_H
#define CAMPAIGN_VIOLATIONS_H

#include "sim/study/campaign/design.h"
#include "sim/study/campaign/store.h"

/* Repeats those runs, and writes DIR/VIOLATIONS_FILE. Does nothing if the plan has no program.
 * Returns as sim_pool_run does. */
int violations_write(const char *dir, const struct design *design, struct store *store,
                     const volatile sig_atomic_t *stop, char **reterr_why);

#endif
