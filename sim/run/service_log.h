/* What became of each service in a simulated run, kept as data until somebody asks for its
 * services.ndjson (core/driver/report/downtime.h). */
#ifndef SIM_SERVICE_LOG_H
#define SIM_SERVICE_LOG_H

#include "core/driver/report/standing.h"
#include "core/driver/sink.h"
#include "core/util/strv.h"
#include "sim/world/world.h"

struct sim_service_entry {
    sim_nsec at;
    uint32_t service, node;
    uint8_t state; /* enum cau_service_state */
    bool failed, no_quorum, no_successor;
};

/* Begins as all zero. */
struct sim_service_log {
    struct sim_service_entry *entries;
    size_t count;
    struct sim_service_entry *last; /* by service */
    struct strv on_canary;          /* services that a canary ran */
    bool has_canary;
    struct cau_standing *bans; /* by coordinator: those that it has left */
    uint32_t bans_count;
};

/* Notes the state of all services at the start, and then of those that may have changed. */
void sim_service_log_begin(struct sim_service_log *log, const struct sim_world *world);
void sim_service_log_add_all(struct sim_service_log *log, const struct sim_world *world);
void sim_service_log_add(struct sim_service_log *log, const struct sim_world *world,
                         uint32_t service);

/* Notes the services on a canary that has succeeded. */
void sim_service_log_canary(struct sim_service_log *log, const struct sim_world *world,
                            uint32_t node);
/* Records the bans of outdated copies when a coordinator ends or dies. */
void sim_service_log_bans(struct sim_service_log *log, const struct sim_world *world,
                          uint32_t coordinator);

/* Returns 0, or what the sink returned. */
int sim_service_log_write(const struct sim_service_log *log, const struct scenario *scenario,
                          struct cau_sink *sink);

void sim_service_log_clear(struct sim_service_log *log);

#endif
