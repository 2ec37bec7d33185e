/* Measures the downtime of each guarded service of a simulated world, from the start of the first
 * coordinator. A service counts from the first time that it is up. */
#ifndef SIM_SERVICE_METER_H
#define SIM_SERVICE_METER_H

#include "sim/world/world.h"

struct service_downtime {
    sim_nsec total;
    sim_nsec since; /* the start of the outage under way */
    uint32_t outages;
    bool was_up, down;
};

struct service_meter {
    const struct scenario *scenario;
    struct service_downtime *services; /* by service of the scenario */
    bool started;
};

void service_meter_init(struct service_meter *ret, const struct scenario *scenario);
void service_meter_clear(struct service_meter *meter);

/* Makes `ret` a meter of its own that goes on from where `from` stands. */
void service_meter_copy(struct service_meter *ret, const struct service_meter *from);

/* Begins to measure without waiting for a coordinator. */
void service_meter_start(struct service_meter *meter, const struct sim_world *world);

/* For every event of the world. */
void service_meter_event(struct service_meter *meter, const struct sim_world *world,
                         const struct sim_event *event);

/* Once, when the run is over: adds the outages that have not ended. They stay `down`. */
void service_meter_end(struct service_meter *meter, sim_nsec end);

#endif
