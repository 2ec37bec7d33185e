/* Checks that every run has a way out (L9).
 *
 * After the last coordinator of a scenario, all faults end. An administrator repairs the nodes,
 * follows the advice of the last report, and runs again. That has to give a healthy, updated
 * cluster and a report that says so. No exemption applies. */
#ifndef TESTS_SWARM_FOLLOW_UP_H
#define TESTS_SWARM_FOLLOW_UP_H

#include "sim/run/run.h"
#include "tests/swarm/faults.h"

/* A takeover or recovery, a run, and one more for each of the two options that a report advises. */
#define FOLLOW_UP_RUNS 5u

struct follow_up {
    struct scenario scenario; /* the one to simulate: it has coordinators for the later runs */
    struct scenario_coordinator coordinators[SWARM_COORDINATORS_MAX + FOLLOW_UP_RUNS];
    uint32_t first; /* of those coordinators */
    struct scenario_fault faults[SWARM_FAULTS_MAX + 1];
    struct follow_up_report {
        uint32_t conditions[SWARM_NODES_MAX];
        bool drained_later[SWARM_NODES_MAX][SWARM_NODES_MAX]; /* [n][m]: m, after n succeeded */
        uint8_t status[SWARM_NODES_MAX], why[SWARM_NODES_MAX];
        bool met_feature_set_door, withheld;
    } report;              /* of the latest later run */
    bool fits;             /* the scenario is small enough for these tables */
    bool begun;            /* the scenario's own coordinators are gone */
    bool upgraded_by_hand; /* the known limit UPGRADE_BY_HAND */
    bool halt;             /* for the watch, which sets it when a coordinator ends or dies */
};

/* Borrows from `scenario`, and needs no freeing. */
void follow_up_init(struct follow_up *follow_up, const struct scenario *scenario);

/* Like sim_play_on(), but work that is under way at the end stays so, and time can go on. */
void follow_up_play(struct follow_up *follow_up, struct sim_play *play);

/* To be called for every record once the follow-up has begun. */
void follow_up_record(struct follow_up *follow_up, const struct cau_record *record);

/* Continues a simulation of follow_up->scenario that has ended. Returns whether there was anything
 * left to do. If the way out fails, `finding` says how; otherwise it stays as it is. */
bool follow_up_run(struct follow_up *follow_up, struct sim_play *play, char *finding, size_t size);

#endif
