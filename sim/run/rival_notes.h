/* Completes the result of another tool with the harm that the simulated cluster has suffered. Such
 * a tool watches neither quorum nor replicas. The notes appear in its records and its report, but
 * not in its journal, which holds only its own decisions. */
#ifndef SIM_RIVAL_NOTES_H
#define SIM_RIVAL_NOTES_H

#include "sim/run/play.h"

/* Returns the harm so far, as bits of enum cau_note. The run must not be quiet. */
uint32_t sim_rival_notes_find(const struct sim_host *host);

/* Adds these notes to the cluster's result in `*records`, which is replaced. */
void sim_rival_notes_insert(char **records, uint32_t notes);

#endif
