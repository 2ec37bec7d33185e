/* quorum.svg: votes present against votes needed. */
#ifndef ANALYSIS_QUORUM_H
#define ANALYSIS_QUORUM_H

#include "analysis/run.h"

/* Draws DIR/quorum.svg. Returns as plot_draw does. */
int quorum_draw(const struct run *run, const char *gnuplot, const char *dir, char **reterr_why);

/* Was the cluster without quorum at any time of the run? */
bool quorum_was_lost(const struct run *run);

/* The picture in one sentence: "Quorum held throughout, with at least 1 vote to spare."
 * malloc'd. */
char *quorum_sentence(const struct run *run);

#endif
