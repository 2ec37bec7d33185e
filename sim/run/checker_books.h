/* What the checker remembers of nodes and coordinators. Private to checker.c. */
#ifndef SIM_CHECKER_BOOKS_H
#define SIM_CHECKER_BOOKS_H

#include "sim/run/checker_services.h"
#include "sim/run/checker_windows.h"
#include "sim/run/run.h"

struct node_book {
    struct cau_guid suspended_by; /* the owner whose mark is on it; zero: none */
    struct cau_guid restarted_by; /* the owner whose restart was accepted */
    bool has_result;              /* since it was suspended */
    bool restarting;              /* by a run, and not yet back in the cluster */
    bool stack_stopped;           /* for an installation */
    bool install_failed; /* or was canceled: the risk that the last old member has to take */
    sim_nsec restarted_at, stack_stopped_at;
    sim_nsec up_at, installed_at; /* last booted, last installed */
};

struct coordinator_book {
    struct cau_guid run, orchestrator;
    bool *failed;        /* nodes that failed in its run */
    sim_nsec *failed_at; /* when, to the coordinator's knowledge */
    sim_nsec written_at; /* its last write that the cluster has */
    struct storage_wait {
        cau_msec since; /* CAU_NEVER: not now */
        cau_msec in_all;
    } * storage; /* by node: how long its suspends have been refused */
    struct window_book windows;
    uint32_t *results;
    bool *left;
    uint32_t failed_count, cluster_results;
    bool mapped, works;
    uint8_t why;
};

struct sim_checker {
    struct sim_watch watch;
    const struct scenario *scenario;
    struct service_checker *services;
    struct node_book *nodes;
    struct coordinator_book *coordinators;
    struct cau_quorum_node *copy;
    bool *out;
    sim_nsec last_loss;      /* when something was lost that must be detected first */
    sim_nsec reboot_timeout; /* the shortest of all coordinators */
    sim_nsec last_accident;  /* a node or a way lost, by nobody's order */
    sim_nsec under_way;      /* UNDER_WAY, and what slow links add */
    uint64_t epoch;          /* highest that took an irreversible effect */
    struct cau_guid owner;
    uint32_t alive, violations;
    bool saw_two;
    bool of_another;     /* decider than the core */
    bool *suspended_now; /* the truth at the end */
    char first[256];
};

#endif
