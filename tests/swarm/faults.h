/* What disturbs one run of the swarm: up to three faults, each placed at a moment of the run that
 * the ones before it produced. Nothing in here points anywhere, so it can be in shared memory. */
#ifndef TESTS_SWARM_FAULTS_H
#define TESTS_SWARM_FAULTS_H

#include "tests/swarm/cluster.h"
#include "tests/swarm/dice.h"

#define SWARM_FAULTS_MAX       3u
/* Each may have a further one for its automatic rollback. */
#define SWARM_COORDINATORS_MAX (2 * (2 + SWARM_LATER_RUNS + 2 * SWARM_FAULTS_MAX))
#define SWARM_MOMENTS_MAX      1024u

/* When something happened in a run, in rising order, and on which node. */
struct moments {
    uint32_t count;
    struct moment {
        sim_nsec at;
        uint32_t node; /* or CAU_NO_NODE */
    } list[SWARM_MOMENTS_MAX];
};

/* After the kinds of scenarios (enum scenario_fault_kind) come those that are no faults there. */
enum { PLACED_STOP = SCENARIO_FAULT_KINDS, PLACED_PAUSE, PLACED_RIVAL, PLACED_KINDS };

/* Who starts after a coordinator's death, or beside a living one. */
enum successor {
    SUCCESSOR_NONE,
    SUCCESSOR_JOURNAL,
    SUCCESSOR_AT_ONCE,
    SUCCESSOR_AFTER_EXPIRY,
    SUCCESSOR_NEW_RUN,
    SUCCESSOR_RECOVERY, /* force_recovery, and then a new run */
    SUCCESSOR_KINDS
};

struct placed {
    sim_nsec at, lasts, delay, skew;
    uint32_t kind, nodes[SWARM_NODES_MAX], node_count, sites[2], service;
    uint8_t part;      /* enum cau_turn_part */
    uint8_t successor; /* enum successor; it starts `delay` later */
    bool repeats;      /* by a rate, not at a moment */
    bool with_site;    /* a crash also cuts the power of fence devices */
    bool any_service;  /* a failing stop or start does not name `service` */
    uint8_t per;       /* enum scenario_per: with a probability for each such operation instead */
};

struct placement {
    uint32_t count;
    struct placed list[SWARM_FAULTS_MAX];
};

/* Adds one fault at one of the moments. */
void placement_add(struct placement *placement, const struct scenario *cluster,
                   const struct moments *moments, struct dice *dice);

bool placement_is_possible(const struct scenario *cluster, uint32_t kind);
bool placement_has_replicas(const struct scenario *cluster);
uint8_t placement_draw_successor(uint32_t kind, struct dice *dice);

/* Turns the removal of a database into a ban, because its address could never run without it. */
void placement_keep_database(struct placed *p, const struct scenario *cluster);

/* A cluster with a placement in it. It borrows from both, and needs no freeing. */
struct disturbed {
    struct scenario scenario;
    struct scenario_fault faults[SWARM_FAULTS_MAX + 1];
    struct scenario_request requests[2 * SWARM_FAULTS_MAX + SWARM_NODES_MAX + 1];
    struct scenario_coordinator coordinators[SWARM_COORDINATORS_MAX];
};
void placement_apply(struct placement *placement, const struct scenario *cluster,
                     struct disturbed *ret);

#endif
