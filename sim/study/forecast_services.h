/* Watches a simulated run for a forecast: what becomes of each service, and what the service guard
 * makes nodes wait for. */
#ifndef SIM_FORECAST_SERVICES_H
#define SIM_FORECAST_SERVICES_H

#include "core/record.h"
#include "sim/study/forecast.h"

struct forecast_watch {
    const struct scenario *scenario;
    struct forecast_service *services; /* the forecast's, by service */
    struct forecast_wait *waits;       /* the forecast's, by node */
    struct open_wait *open;            /* by node */
    uint32_t *stopped_on;              /* by role: a node that is in service, or CAU_NO_NODE */
};

void forecast_watch_init(struct forecast_watch *ret, const struct scenario *scenario,
                         struct forecast *forecast);
void forecast_watch_clear(struct forecast_watch *watch);

void forecast_watch_event(struct forecast_watch *watch, const struct sim_world *world,
                          const struct sim_event *event);
void forecast_watch_record(struct forecast_watch *watch, const struct cau_record *record);

/* Makes each operation whose duration is a guess take its timeout, and lets the run wait for that.
 * False: there is none. */
bool forecast_assume_timeouts(struct scenario *scenario);

/* Would an administrator name service `a` before `b`, if both were down equally long? */
bool forecast_matters_more(const struct scenario *scenario, uint32_t a, uint32_t b);

#endif
