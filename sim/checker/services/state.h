/* What the service checker remembers of a run. rules.c judges by it. */
#ifndef SIM_CHECKER_SERVICES_STATE_H
#define SIM_CHECKER_SERVICES_STATE_H

#include "sim/checker/state.h"

/* A service that had an instance on a node when that was drained. */
struct entry {
    uint32_t service;
    struct sim_service_truth before;
    uint32_t *hosts; /* the other nodes that had an instance; NULL: it has only one */
    uint32_t host_count;
    uint32_t running, promoted, in_sync; /* the most since the node's return */
    uint32_t own;     /* the node's instance of a clone until that has recovered, or CAU_NO_NODE */
    bool own_in_sync; /* before the drain */
    bool changed;     /* an administrator has banned or deleted it, or what it needs, since */
};

struct drain {
    struct cau_guid run;
    sim_nsec began, emptied;
    struct entry *entries;
    uint32_t entry_count;
    uint32_t early_for; /* the service that its failback did not wait for, or CAU_NO_NODE */
    bool *excused;      /* by service: a failure here is not the update's doing; or NULL */
    bool guarded;       /* its pause is not forced */
    bool out, returned, failed_back;
};

struct host_state {
    struct drain drain;      /* the last one */
    bool *failed;            /* by service: its start, since the cluster software last started */
    sim_nsec failed_at;      /* the first of them that is not excused, or SIM_NEVER */
    uint32_t failed_service; /* that one */
    sim_nsec away_at;        /* when it was last lost, or last returned from a drain */
    bool recovering;
};

struct service_checker {
    const struct scenario *scenario;
    struct sim_checker *parent;
    struct host_state *nodes;
    uint32_t *recovering; /* nodes that have returned and still lack something */
    uint32_t recovering_count, down_count;
    bool starts_can_fail; /* in this scenario; otherwise no failure needs an excuse */
    bool start_failed;    /* anywhere, so far */
    sim_nsec *down_since; /* by service; SIM_NEVER: it has not gone down since it was last up */
    sim_nsec *trouble_at; /* by service: the last fault that can stop it during a drain */
    sim_nsec last_change; /* a fault, or anything else that changes where roles may run */
    sim_nsec last_split;  /* any node may have lost its instances then */
};

void service_drain_clear(struct drain *drain);

/* ---- hosts.c ---- */

/* Could the role run on the nodes that are in service, together with `back` (or CAU_NO_NODE)? The
 * scheduler's captured answers decide. Where they are missing or differ, returns `in_doubt`. */
bool service_has_place(const struct service_checker *c, const struct sim_world *world,
                       uint32_t role, uint32_t back, bool in_doubt);

/* Is `lost` the only node, apart from its present one, on which the role could run? */
bool service_was_last_place(const struct service_checker *c, const struct sim_world *world,
                            const struct scenario_role *role, uint32_t present, uint32_t lost,
                            uint32_t *hint);

/* ---- faults.c ---- */

void service_note_fault(struct service_checker *c, const struct sim_world *world,
                        const struct sim_event *event);

#endif
