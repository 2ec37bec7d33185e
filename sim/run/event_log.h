/* What really happened, for a reader: world.ndjson (one event a line) and votes.csv (the best
 * partition's votes as a step function). It is kept as data; the texts are made when somebody asks.
 */
#ifndef SIM_EVENT_LOG_H
#define SIM_EVENT_LOG_H

#include "core/driver/sink.h"
#include "sim/run/service_log.h"
#include "sim/world/world.h"

struct sim_event_log_votes {
    sim_nsec at;
    struct sim_best best;
};

struct sim_event_log {
    const struct scenario *scenario; /* the caller's; the rest begins as zero */
    struct sim_event *events;
    size_t count, capacity;
    struct sim_event_log_votes *votes;
    size_t vote_count, vote_capacity;
    struct sim_service_log services;
};

void sim_event_log_done(struct sim_event_log *event_log);

/* The state of the votes at this moment, if it differs from the last one. */
void sim_event_log_look(struct sim_event_log *event_log, const struct sim_world *world);

/* One event; most kinds are a line, the finest ones (each installation, each role) are not. */
void sim_event_log_add(struct sim_event_log *event_log, const struct sim_world *world,
                       const struct sim_event *what);

/* The texts. Return 0, or what the sink returned. */
int sim_event_log_world(const struct sim_event_log *event_log, struct cau_sink *sink);
int sim_event_log_votes(const struct sim_event_log *event_log, struct cau_sink *sink);

#endif
