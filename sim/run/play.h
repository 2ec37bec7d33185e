/* A run in progress: a stage, the coordinators on it, and what has come of it so far. Inside of
 * run.c, host.c and outcome.c; everybody else sees run.h. */
#ifndef SIM_PLAY_H
#define SIM_PLAY_H

#include "scenarios/format/plan.h"
#include "sim/run/backend.h"
#include "sim/run/event_log.h"
#include "sim/run/run.h"

/* What each coordinator follows: the same in all copies of a run, and shared by them. */
struct sim_plans {
    uint32_t users, count; /* of `of`: those that are made */
    struct scenario_plan of[];
};
void sim_plans_leave(struct sim_plans *plans);
/* With names and label of a coordinator, and without sinks. */
struct cau_log_writer sim_plans_log_writer(const struct sim_plans *plans, uint32_t coordinator);

/* A coordinator: a driver that the world calls. */
struct sim_host {
    struct sim_play *play;
    struct cau_driver driver;
    struct sim_backend backend;
    struct cau_recording recording;
    struct sim_outcome_coordinator *outcome;
    uint32_t index;
    uint32_t ticks; /* at this moment */
    sim_nsec ticked_at;
    sim_nsec moved_at;     /* the last tick at which the run was not stalled */
    cau_msec update_began; /* of an automatic rollback */
    uint8_t run_state;     /* last seen */
    enum cau_turn_part cut;
    bool made, dying;
    bool may_stall;      /* the core decides, and one of its time limits is "never" */
    bool stalled;        /* for good, so it sleeps until the limit of simulated time */
    bool may_die_within; /* a turn: the scenario has a fault for that */
};

struct sim_play {
    struct sim_run_options options;
    const struct scenario *scenario;
    struct sim_plans *plans;
    struct sim_stage stage;
    struct sim_event_log event_log;
    struct sim_outcome outcome;
    struct sim_host *hosts;
    struct sim_ports ports;
    sim_nsec rested;        /* until when a coordinator last waited for its window */
    sim_nsec pause;         /* see sim_play_on_until */
    sim_nsec faults_end;    /* see sim_play_finish */
    sim_nsec aftermath_end; /* 0: the run is not over */
    bool finishing;         /* in sim_play_finish */
    bool stuck;             /* or given up */
    bool skips_journals;
};

/* host.c */
void sim_host_init(struct sim_host *host, struct sim_play *play, uint32_t coordinator);
void sim_host_done(struct sim_host *host);
/* As `from` stands, in another play. */
void sim_host_copy(struct sim_host *host, const struct sim_host *from, struct sim_play *play);
/* What the world calls. */
void sim_host_event(struct sim_host *host, const struct cau_event *event);
void sim_host_news(struct sim_host *host, enum sim_news what, uint32_t detail);
/* What its outcome tells of one that has not ended. */
void sim_host_take_stock(struct sim_host *host);

#endif
