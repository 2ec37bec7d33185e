/* Looks for each node's fate in the items of a run's summary, and compares the summary's forms.
 *
 * The checker holds the closing records to the simulated cluster (S67), and this holds the items
 * to those records. Which nodes are behind comes from the cluster itself. */
#ifndef TESTS_SWARM_LAST_SCREEN_H
#define TESTS_SWARM_LAST_SCREEN_H

#include "sim/run/context.h"
#include "tests/swarm/cluster.h"
#include "tests/swarm/faults.h"

/* Begins as zeroes. */
struct screen_judge {
    struct sim_history history;
    const struct sim_world *world;
    sim_nsec update_began; /* of the latest result; its automatic rollback sees no new updates */
    bool has_result[SWARM_COORDINATORS_MAX];
    bool had_lock[SWARM_COORDINATORS_MAX]; /* else it repeats the account of a predecessor */
    struct screen_facts {
        uint32_t conditions; /* enum cau_condition */
        bool behind;
    } facts[SWARM_COORDINATORS_MAX][SWARM_NODES_MAX];
};

void screen_judge_event(struct screen_judge *judge, const struct sim_world *world,
                        const struct sim_event *event);
void screen_judge_record(struct screen_judge *judge, uint32_t coordinator,
                         const struct cau_record *record);

/* Writes a finding if the screen misses or invents a fact. The run must not be quiet. */
void screen_judge_read(const struct screen_judge *judge, const struct sim_outcome *outcome,
                       char *finding, size_t size);

#endif
