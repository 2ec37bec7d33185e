/* Finds the runs that a rollback must undo so that the marked nodes have no suspect installed. */
#ifndef RUN_SUSPECT_RUNS_H
#define RUN_SUSPECT_RUNS_H

#include "real-backend/run/drive.h"
#include "real-backend/run/history/history.h"

/* Adds RunId -> node for the marked nodes that take part in `run`. A run counts
 * if it installed a suspect that the node still has, or that such a suspect has replaced. */
void suspect_runs_find(const struct run *run, const struct real_answer *answer,
                       const struct marks *marks, const struct history *history,
                       struct run_pairs *ret);

#endif
