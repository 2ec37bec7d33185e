/* How long the turns of nodes take, which a run with windows must know beforehand. */
#ifndef SIM_TURNS_H
#define SIM_TURNS_H

#include "core/record.h"
#include "scenarios/format/engine_id.h"
#include "scenarios/format/plan.h"

/* One node's turn, as its records tell it; all zero at first. */
struct sim_turn {
    cau_msec began;
    bool under_way, worked;
};

/* Takes in a record of the node. True: a turn in which it was worked on ends with this record. The
 * look at the canaries is no part of it. */
bool sim_turn_ends(struct sim_turn *turn, const struct cau_record *record);

/* Gives each node of a plan the time that its turn keeps to with window_probability, from simulated
 * runs without windows on that engine. The scenario remembers the answer. With SimGrid, the process
 * must not have had an engine yet. */
void sim_turns_estimate(struct scenario_plan *plan, uint32_t coordinator, enum engine_id engine);

/* Stores the estimate in the scenario's nodes, so that its runs need not repeat it. */
void sim_turns_cache(const struct scenario *scenario, uint64_t seed, enum engine_id engine);

#endif
