/* A cluster's earlier runs, which tell how long its next one will take. */
#ifndef CAPTURE_HISTORY_H
#define CAPTURE_HISTORY_H

#include "real-backend/capture/describe.h"
#include "scenarios/format/scenario.h"

/* Gives the scenario the durations of the cluster's latest runs: of those that the contacted node
 * keeps, or else of those in `home` on this host, which may be NULL. A run that cannot be read is
 * left out. */
void capture_history(const struct capture_subject *subject, const char *home,
                     struct scenario *scenario);

#endif
