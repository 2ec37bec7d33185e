/* The roles and services of a scenario, with their placement and constraints. */
#ifndef SCENARIO_TYPES_SERVICES_H
#define SCENARIO_TYPES_SERVICES_H

#include "scenarios/format/types/duration.h"

#include <stdbool.h>

#define SCENARIO_INFINITY 1000000u /* Pacemaker's, as a fail count */

#define SCENARIO_USUAL_LAG    INT64_C(100000000) /* ns, of an asynchronous replica */
#define SCENARIO_ROLE_ACTIONS 2u /* that a node carries out at once; see migration_limit */

/* Of the operations whose durations are guesses: their timeouts. 0: the duration is known. */
struct scenario_unknown {
    sim_nsec stop, start, promote, demote, migrate;
    bool given;
};

/* Pacemaker's on-fail: what it does after an operation has failed. */
enum scenario_recovery { RECOVERY_RESTART, RECOVERY_FENCE, RECOVERY_BLOCK };

struct scenario_on_fail {
    uint8_t start, monitor; /* enum scenario_recovery */
    uint8_t stop;           /* likewise, but anything other than RECOVERY_BLOCK fences */
    bool given;
};

struct scenario_role {
    char *name;
    uint32_t node;
    uint32_t service; /* index in the scenario's services */
    uint64_t size;    /* bytes to move by live migration; 0 = stopped and started */
    bool promoted;
    bool with_promoted; /* goes where the promoted role goes that begins on the same node */
    bool clone;      /* one of several, each on a node of its own, with which it goes and comes */
    bool movable;    /* false: cannot run elsewhere; a drain of its node fails unless forced */
    bool managed;    /* false: the cluster neither stops nor starts it */
    bool guarded;    /* as written; scenario_service.guarded is what counts */
    bool promotable; /* a replica, and so a clone; `promoted` holds at the start only */
    bool in_sync;    /* at the start */
    bool elects_late, known_to_elect_late;
    bool rejoins;
    bool catch_up_guessed; /* by a capture; no run has measured it */
    bool probed;
    bool unmeasured;   /* it has its score while it catches up, and is not probed */
    bool stateless;    /* a replica whose writes may be lost, such as a cache */
    bool starts_alone; /* a run refuses it; the loss is not simulated */
    bool in_bundle;
    bool outranks_primary;     /* it is promoted as soon as it returns with a score */
    uint32_t min_instances;    /* as written; see scenario_service_minimum() */
    uint32_t measured_minimum; /* likewise; see scenario_measured_minimum() */
    int32_t score;             /* for promotion, when in sync; negative: never promoted */
    struct scenario_unknown unknown;
    struct scenario_on_fail on_fail;
    /* 0: not given; see scenario_operation_timeout */
    sim_nsec stop_timeout, start_timeout, promote_timeout, demote_timeout;
    uint32_t *nodes; /* where it may run; anywhere when node_count is 0 */
    uint32_t node_count, member_count;
    char **members;     /* the primitives of a group or bundle that is one role */
    char *parent;       /* its group, clone or bundle; "": none */
    char *service_name; /* as written; "": not given */
    char *agent;
    char *takes_over;      /* as written; "": not given */
    uint32_t copy, server; /* 1 + the role that it takes over, and that takes it over; or 0 */
    char *state_copy;      /* as written; "": not given */
    uint32_t state_holder; /* 1 + the role that it names, or 0 */
    bool copy_stops_last;
    sim_nsec stop, start, promote, demote, monitor;
    sim_nsec migrate;              /* 0: no live migration, unless it has a size */
    sim_nsec lag;                  /* as written, or -1; see scenario_replica_lag() */
    struct scenario_dist catch_up; /* may be SIM_NEVER */
    sim_nsec timeout;              /* 0: not given; see scenario_role_timeout */
    sim_nsec client_recovery;      /* as written; -1: that of its agent */
    sim_nsec failure_timeout;      /* 0: failures do not expire */
    sim_nsec noticed_after;        /* from a hang to the failure of its monitor */
    uint32_t migration_threshold;  /* 0: none */
    /* Derived by the reader from the key "placement": */
    uint32_t name_rank; /* its index in the scenario's roles_by_name, if that exists */
    bool is_tied;       /* a colocation or a mandatory order names its service */
};

/* Made by the reader from the roles, in the order of their first roles. */
/* Does the instance keep a copy of data, so that it has to catch up after a start? */
static inline bool scenario_role_replicates(const struct scenario_role *role)
{
    return role->promotable || role->probed || role->unmeasured;
}

struct scenario_service {
    char *name;
    uint32_t id;               /* cau_service_id() */
    uint32_t *roles;           /* its instances, in ascending order */
    uint32_t role_count;       /* at least 1 */
    uint32_t promoted_count;   /* at the start; more than 0: it is up only while one is promoted */
    uint32_t guarded_position; /* how many guarded services come before it */
    sim_nsec client_recovery;  /* how long its clients still wait after each outage */
    bool promotable, guarded;
    uint16_t protection;   /* enum cau_protection, if it is promotable */
    bool waits_for_copies; /* by its agent: CAU_AGENT_WAITS_FOR_COPIES */
    bool scores_one_replica, reports_minimum, reports_need, is_dlm; /* likewise */
    bool vetoes_promotion;                                          /* CAU_AGENT_VETOES_PROMOTION */
};

bool scenario_role_may_run(const struct scenario_role *role, uint32_t node);
/* The longest that its move may take. */
sim_nsec scenario_role_timeout(const struct scenario_role *role);
/* When an operation that usually takes `usual` is given up. `given` may be 0. */
sim_nsec scenario_operation_timeout(sim_nsec given, sim_nsec usual);

/* Where all roles are, as Pacemaker's scheduler has them. */
struct scenario_place {
    char **moved; /* "ROLE=NODE", "ROLE=" for nowhere: what is elsewhere than in the beginning */
    uint32_t moved_count;
    uint32_t *promoted; /* the replicas that are primaries; NULL: the scheduler was not asked */
    uint32_t promoted_count;
    const uint32_t *at; /* by role: its node, or CAU_NO_NODE */
};

/* What comes of a place while those nodes are out, and no others. */
struct scenario_move {
    uint32_t from, to;
    uint32_t *out;
    uint32_t out_count;
    uint32_t *restarts; /* roles that it restarts in place */
    uint32_t restart_count;
    uint32_t failback; /* the default failback to this node, or CAU_NO_NODE: the usual move */
};

/* What can leave a role without a place although a node that it may run on is in service. */
enum scenario_limits {
    LIMITS_UNKNOWN,
    LIMITS_NONE,
    LIMITS_DEPENDENCIES, /* it needs another role, which has no node left */
    LIMITS_CONTENTION,   /* capacity or anti-colocation */
};

/* One role stops before another one and starts after it. */
struct scenario_order {
    uint32_t first, then;
    bool restarts;   /* `then` is restarted whenever `first` starts, even if it stays where it is */
    bool mandatory;  /* both stand for their services, and `then` cannot run without `first` */
    bool interleave; /* of a mandatory order: only the instances on one node are related */
};

/* The service of `role` runs only on nodes that the service of `with` is assigned to. */
struct scenario_colocation {
    uint32_t role, with;
};

/* A constraint that holds in the scheduler's answers, but that the model cannot apply by itself. */
struct scenario_ignored_constraint {
    char *id;
    uint32_t *roles; /* they stand for their services */
    uint32_t role_count;
};

/* In an order, the replica that is promoted at the start stands for the promotion. */
static inline bool scenario_role_means_promotion(const struct scenario_role *role)
{
    return role->promotable && role->promoted;
}

/* Would some of `roles` roles wait for each other for ever? */
bool scenario_order_is_circular(const struct scenario_order *order, uint32_t count, uint32_t roles);

#endif
