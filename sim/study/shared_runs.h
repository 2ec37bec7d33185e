/* Lets the policies and rates that a command compares share their runs, so that none is simulated
 * twice. Sharing changes no result.
 *
 * A limit on failures or retries has no effect on a run with too few setbacks to reach it.
 * Likewise, a run in which nothing failed by chance goes the same way at lower rates.
 *
 * Only the main process stores runs. Its workers inherit those that were stored before they began.
 */
#ifndef SIM_SHARED_RUNS_H
#define SIM_SHARED_RUNS_H

#include "sim/study/sample.h"

/* Identifies the runs of one cell. */
struct sim_run_key {
    uint64_t
        conditions;  /* a hash of all that the runs depend on but the limits; 0: none is shared */
    uint64_t policy; /* the same with the limits */
    uint32_t lowest_limit;
};

/* Starts to keep the latest runs, in up to 12 MB, for the rest of the process. */
void sim_shared_runs_enable(void);

/* Returns the key of the cell's runs, or with `rates` of those under that scenario's rates. */
struct sim_run_key sim_run_key_of(const struct sim_sample *sample, const struct sim_cell *cell,
                                  const struct scenario *rates);

/* Returns NULL if no stored run is known to go the same way. */
const struct result *sim_shared_runs_find(const struct sim_run_key *key, uint64_t number);

void sim_shared_runs_add(const struct sim_run_key *key, uint64_t number,
                         const struct result *result);

#endif
