/* A service that migrates live is usually neither stopped nor started during a run. A single fault
 * of its stop or start then never strikes, and gives the run without faults. One run with these
 * faults for all such services shows whether that is so, and saves four or more for each guest. */
#ifndef VERIFY_MIGRATING_H
#define VERIFY_MIGRATING_H

#include "sim/study/verify/space.h"

/* Returns true, and the measures of the run with only this fault, if the fault is such a one. The
 * caller frees their `down`. */
bool verify_skip_migrating(struct verify_space *space, const struct verify_fault *fault,
                           struct verify_measures *ret);

#endif
