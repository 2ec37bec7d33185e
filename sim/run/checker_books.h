/* What the checker remembers of nodes and coordinators. Private to checker*.c. */
#ifndef SIM_CHECKER_BOOKS_H
#define SIM_CHECKER_BOOKS_H

#include "sim/run/checker_services.h"
#include "sim/run/checker_windows.h"
#include "sim/run/run.h"

#define LONG_AGO  (INT64_MIN / 2)
/* Beyond failure detection: views on their way, a lock write, the command itself. */
#define UNDER_WAY INT64_C(2000000000)

struct node_book {
    struct cau_guid suspended_by; /* the owner whose mark is on it; zero: none */
    struct cau_guid suspended_in; /* the run that suspended it last */
    struct cau_guid restarted_by; /* the owner whose restart was accepted */
    bool suspended;
    bool has_result;     /* since it was suspended */
    bool restarting;     /* by a run, and not yet back in the cluster */
    bool stack_stopped;  /* for an installation */
    bool install_failed; /* or was canceled: the risk that the last old member has to take */
    sim_nsec restarted_at, stack_stopped_at;
    sim_nsec up_at, installed_at; /* last booted, last installed */
};

/* What one coordinator has reported of one node. */
struct result_book {
    sim_nsec failed_at;
    struct storage_wait {
        cau_msec since; /* CAU_NEVER: not now */
        cau_msec in_all;
    } storage;      /* how long its suspends have been refused */
    uint32_t count; /* of NodeResult records */
    bool failed, left_suspended;
};

struct coordinator_book {
    struct cau_guid run, orchestrator;
    uint64_t epoch;
    sim_nsec written_at; /* its last write that the cluster has */
    struct window_book windows;
    uint32_t failed_count, cluster_results;
    bool mapped, works;
    uint8_t why;
};

/* One block: the arrays follow it. */
struct sim_checker {
    struct sim_watch watch;
    const struct scenario *scenario;
    struct service_checker *services;
    struct node_book *nodes;
    struct coordinator_book *coordinators;
    struct result_book *results;  /* by coordinator, then by node */
    struct cau_quorum_node *copy; /* scratch space, */
    bool *out;                    /* and more of it */
    sim_nsec last_loss;           /* when something was lost that must be detected first */
    sim_nsec reboot_timeout;      /* the shortest of all coordinators */
    sim_nsec last_accident;       /* a node or a way lost, by nobody's order */
    sim_nsec last_heal;           /* a way, or quorum, came back */
    sim_nsec under_way;           /* UNDER_WAY, and the most that slow links have added */
    sim_nsec slowed_by;           /* what they add now */
    sim_nsec now;                 /* of the latest record */
    uint64_t epoch;               /* highest that took an irreversible effect */
    struct cau_guid owner;
    uint32_t alive, violations;
    bool saw_two;
    bool of_another; /* decider than the core */
    char first[256];
};

/* Counts a violation; only the first one is formatted. */
__attribute__((format(printf, 3, 4))) void checker_report(struct sim_checker *c, sim_nsec at,
                                                          const char *format, ...);

/* checker_nodes.c */
void checker_nodes_event(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *what);
void checker_nodes_record(struct sim_checker *c, uint32_t coordinator,
                          const struct cau_record *record);

static inline bool same_guid(struct cau_guid a, struct cau_guid b)
{
    return a.hi == b.hi && a.lo == b.lo;
}

static inline const char *node_name(const struct sim_checker *c, uint32_t node)
{
    return c->scenario->nodes[node].name;
}

static inline const struct cau_policy *policy_of(const struct sim_checker *c, uint32_t coordinator)
{
    return &c->scenario->coordinators[coordinator].options.policy;
}

static inline struct result_book *result_of(const struct sim_checker *c, uint32_t coordinator,
                                            uint32_t node)
{
    return &c->results[(size_t)coordinator * c->scenario->node_count + node];
}

/* For how long a coordinator may not know of a change. */
static inline sim_nsec checker_slack(const struct sim_checker *c)
{
    return c->scenario->detection + c->under_way;
}

/* The world's time while a record is checked. */
static inline sim_nsec checker_now(const struct sim_checker *c)
{
    return c->now;
}

#endif
