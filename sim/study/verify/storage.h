/* Chooses how long storage stays degraded.
 *
 * Each node waits for the repair until its own timeout, and then fails. Storage that recovers just
 * before such a timeout makes a run longer than a permanent fault does, because the node is still
 * updated and the run goes on. No fixed duration meets these times, so they are read from a run in
 * which the same fault is permanent. */
#ifndef VERIFY_STORAGE_H
#define VERIFY_STORAGE_H

#include "sim/study/verify/variant.h"

/* Returns the finite durations to try for the last fault of `placement`, which is degraded storage:
 * verify_storage_duration_count() of them, in rising order (malloc'd). Those that the
 * timeouts leave over are spread evenly before the last timeout. */
sim_nsec *verify_storage_durations(const struct verify_base *base, uint64_t seed,
                                   const struct verify_placement *placement);

#endif
