/* A real run and its windows: what it must know before, and what it says while it rests. */
#ifndef RUN_REST_H
#define RUN_REST_H

#include "real-backend/run/drive.h"

/* Gives each node of the plan the time that its turn needs, by the forecast. Returns 0, or an exit
 * code after a sentence: no window is long enough for any node. */
int run_rest_plan(struct run *run);

/* "the run rests until ...", malloc'd. */
char *run_rest_sentence(const struct run *run, const struct cau_status_run *status);

#endif
