/* Rests: stretches of more than six hours without a record, in which every node waits or is
 * finished. A time axis shrinks each to a narrow gap, so that the work around it stays readable. */
#ifndef ANALYSIS_RESTS_H
#define ANALYSIS_RESTS_H

#include "analysis/run.h"

#define RESTS_LEAST_MS INT64_C(21600000)
#define RESTS_TICS_MAX 32

/* Where a time lies on the axis, in milliseconds of work: without rests, the time itself. */
int64_t rests_fold(const struct run *run, int64_t at_ms);

/* Times outside rests at which the axis gets a tic: those that are a multiple of the step once
 * `shift_ms` is added, and at least a step apart on the axis. Returns how many. */
size_t rests_tics(const struct run *run, int64_t step_ms, int64_t shift_ms,
                  int64_t ret[RESTS_TICS_MAX]);

/* Its length, "6d22h" or "19h": buf of 32 bytes. Returns buf. */
char *rests_word(const struct run_rest *rest, char buf[32]);

#endif
