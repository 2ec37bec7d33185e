/* The part of the meter that adds up what a run costs while it lasts: time at risk, moved roles and
 * windows. It also hashes the run's events. None of this includes the aftermath. */
#ifndef SIM_METER_COSTS_H
#define SIM_METER_COSTS_H

#include "sim/run/run.h"
#include "sim/study/meter/nodes.h"

struct cost_meter;

struct cost_meter *cost_meter_new(const struct scenario *scenario);
void cost_meter_free(struct cost_meter *meter);

/* The measurement begins with the first coordinator. These two let it begin later instead. */
void cost_meter_postpone(struct cost_meter *m);
void cost_meter_begin(struct cost_meter *m, const struct sim_world *world);

void cost_meter_event(struct cost_meter *meter, const struct sim_world *world,
                      const struct sim_event *event);
void cost_meter_record(struct cost_meter *meter, const struct cau_plan *plan,
                       const struct cau_record *record);

/* Once, when the run is over: fills the columns about costs. */
void cost_meter_read(struct cost_meter *meter, const struct node_meter *nodes,
                     const struct sim_outcome *outcome, struct result *ret);

/* The time for which a service that has had a spare copy ran without one; after cost_meter_read. */
sim_nsec cost_meter_no_spare(const struct cost_meter *meter, uint32_t service);

#endif
