/* Records what a simulation did to its cluster, and makes the context of its summary from that
 * (core/driver/report/context.h). */
#ifndef SIM_RUN_CONTEXT_H
#define SIM_RUN_CONTEXT_H

#include "core/driver/report/groups.h"
#include "sim/run/run.h"

struct sim_fault_history {
    struct strv nodes; /* that it has struck, as far as events name them */
    sim_nsec first, last;
    uint32_t count;      /* as the world counts it */
    uint32_t attributed; /* the count at its latest event */
};

struct sim_node_history {
    uint8_t state, why; /* by its latest record */
    bool is_down;
};

/* Begins as zeroes. */
struct sim_history {
    struct sim_fault_history *faults;
    uint32_t fault_count;
    struct strv bad_updates;     /* the descriptions of those that a node has tried */
    struct strv symptoms;        /* the reasons that those can cause */
    struct strv broken_nodes;    /* those have brought them down */
    struct strv broken_services; /* those keep them from running on some node */
    struct sim_node_history *nodes;
    struct cau_groups failed_installations; /* of updates that can also succeed */
    struct strv unmarked_copies; /* nodes without a mark that keep a suspect which was undone */
    struct strv unnoticed;       /* updates that make a service fail, although no node is marked */
    cJSON *marks;                /* when a coordinator last ended */
    bool undid_restart; /* an update with a restart was undone; it may stand for a kernel */
    bool has_ended;     /* no coordinator has written a record since one ended */
    bool is_over;
};

#define SIM_HISTORY CAU_AT_END(sim_history_clear) struct sim_history

/* Returns the watch that fills in the history. */
struct sim_watch sim_history_watch(struct sim_history *history);
void sim_history_clear(struct sim_history *history);

/* Returns a new context, without "LostWrites", "Later", "Assumed" and "Experiments". */
cJSON *sim_context_of(const struct sim_history *history, const struct sim_outcome *outcome);

/* Returns "Failed, a service failed on an updated node" or "died", malloc'd. */
char *sim_describe_ending(const struct sim_outcome_coordinator *coordinator);

#endif
