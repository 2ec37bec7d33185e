/* The steps of search.c that the search for a safer policy uses too. Those that return bool return
 * false if the candidate is rejected, or if the search has failed or was stopped. */
#ifndef TUNE_STEPS_H
#define TUNE_STEPS_H

#include "sim/study/tune/search.h"

bool tune_may_continue(struct tune *tune);

/* Returns the index of the candidate's trial, which gets its first runs if it is new. */
uint32_t tune_add(struct tune *tune, const struct tune_candidate *candidate, uint32_t parent);

/* Makes the runs that are missing. */
bool tune_simulate(struct tune *tune, uint32_t index, enum tune_phase phase, uint32_t runs);

bool tune_measure_harm(struct tune *tune, uint32_t index);

/* Rejects it if a single fault costs more than with the present policy. */
bool tune_check_faults(struct tune *tune, uint32_t index, enum tune_check check);

/* Rejects it for the first requirement that it does not pass; if `quick`, that it fails. */
bool tune_check_requirements(struct tune *tune, uint32_t index, bool quick);

/* Rejects it if `policy check` would, unless it `may_lose`. */
bool tune_check_change(struct tune *tune, uint32_t index, bool may_lose);

/* safer.c: sets tune->safer. */
void tune_find_safer(struct tune *tune);

#endif
