/* Holds an outcome to what its scenario expects. */
#ifndef SIM_EXPECT_H
#define SIM_EXPECT_H

#include "sim/run/run.h"

/* The coordinator whose run is the scenario's result: the last in the list that started. */
uint32_t sim_principal(const struct sim_outcome *outcome);
/* The automatic rollback after the principal, if that took the lock; otherwise the principal. */
uint32_t sim_closing(const struct sim_outcome *outcome);

/* Returns whether the principal still waited when simulated time ran out, and was not paused. */
bool sim_is_endless(const struct sim_outcome *outcome);
/* Counts the runs besides these two that took the lock and ended without success. */
uint32_t sim_hidden_failures(const struct sim_outcome *outcome);

/* earlier.ndjson, as a real take-over leaves it: the records of those whose run a coordinator went
 * on with; malloc'd, "" if there was nobody. */
char *sim_earlier_records(const struct sim_outcome *outcome, uint32_t coordinator);

/* Folds them and the coordinator's own into a report.json text. NULL with a sentence (malloc'd). */
char *sim_report_of(const struct sim_outcome *outcome, uint32_t coordinator, char **reterr_why);

/* Compares; each difference is one sentence, handed to `tell`. Returns how many there were. */
uint32_t sim_expect(const struct scenario *scenario, enum engine_id engine,
                    const struct sim_outcome *outcome,
                    void (*tell)(void *ctx, const char *sentence), void *ctx);

/* The records of a coordinator, after those of all its predecessors; malloc'd. */
char *sim_all_records(const struct sim_outcome *outcome, uint32_t coordinator);

#endif
