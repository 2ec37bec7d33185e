/* What the checker remembers of nodes and coordinators. Private to checker*.c. */
#ifndef SIM_CHECKER_BOOKS_H
#define SIM_CHECKER_BOOKS_H

#include "sim/run/checker_services.h"
#include "sim/run/checker_windows.h"
#include "sim/run/run.h"

#include <sys/param.h>

#define LONG_AGO  (INT64_MIN / 2)
/* Until a coordinator that got no answer looks again; also the timeout of that view. */
#define NEXT_VIEW INT64_C(5000000000)
/* Beyond failure detection: views on their way, a lock write, the command itself. */
#define UNDER_WAY INT64_C(2000000000)
/* A link adds its delay to each of the messages of that. */
#define MESSAGES  4

struct node_book {
    struct cau_guid suspended_by; /* the owner whose mark is on it; zero: none */
    struct cau_guid suspended_in; /* the run that suspended it last */
    struct cau_guid restarted_by; /* the owner whose restart was accepted */
    bool suspended;
    bool has_result;     /* since it was suspended */
    bool restarting;     /* by a run, and not yet back in the cluster */
    bool doubtful;       /* that restart had the benefit of the doubt [SPEC 5.8] */
    bool stack_stopped;  /* for an installation */
    bool install_failed; /* or was canceled: the risk that the last old member has to take */
    sim_nsec restarted_at, stack_stopped_at, stack_started_at;
    uint32_t installed_by;        /* the coordinator */
    sim_nsec installing_at;       /* its first installation in a run began */
    sim_nsec up_at, installed_at; /* last booted, last installed */
    sim_nsec lost_at;             /* last went down by nobody's order */
};

/* What one coordinator has reported of one node. */
struct result_book {
    sim_nsec failed_at;
    sim_nsec overdue_at; /* it reported that a restart took too long; 0: it did not */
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
    sim_nsec started_at; /* from a journal */
    sim_nsec written_at; /* its last write that the cluster has */
    sim_nsec stopped_at; /* when its records first showed a stop, or SIM_NEVER */
    sim_nsec outage_at;  /* by when it must have seen a loss of quorum, or SIM_NEVER */
    struct window_book windows;
    uint32_t failed_count, cluster_results;
    bool mapped, works;
    bool ended;     /* it, or the coordinator whose journal it has read */
    bool kept_lock; /* at its end */
};

/* A node in the run that has the lock, or had it last. */
struct turn_book {
    struct claim {
        sim_nsec at;
        uint32_t coordinator;
        uint8_t status;
        bool restart_pending, left_suspended;
    } claim;        /* its latest result */
    cau_msec began; /* its attempt, by the coordinator's clock; CAU_NEVER: by a predecessor */
    cau_msec tried; /* when the first order of this attempt may have been sent, or CAU_NEVER */
    cau_msec first_asked, answered; /* gates or pre script, by this coordinator; or CAU_NEVER */
    sim_nsec since;                 /* in `state` */
    sim_nsec status_at;             /* of its latest status */
    sim_nsec seen_at; /* the coordinator last took it as it was: a loss before that is dealt with */
    sim_nsec worked_at;   /* the last suspend, installation or restart began */
    sim_nsec put_back_at; /* its last attempt with work ended */
    sim_nsec resumed_at, post_script_at;
    uint8_t why;    /* enum cau_reason of its latest status */
    uint8_t state;  /* enum cau_node_state as reported; CAU_NODE_STATES: not known */
    bool worked;    /* it was suspended, installed on or restarted: in this run, */
    bool touched;   /* and in this attempt */
    bool in_doubt;  /* an order of this attempt may have had an effect, as far as the run knows */
    bool unheard;   /* a restart was owed before the run, or a predecessor installed */
    bool had_error; /* in this run */
    bool canary, succeeded;
};

struct run_book {
    struct cau_guid id;
    cau_msec began;      /* at the latest, by its first coordinator's clock */
    sim_nsec began_at;   /* the same by the world's */
    cau_msec last_begin; /* the latest first work of an attempt, by its coordinator's clock */
    sim_nsec moved_at;   /* a node last changed its state */
    uint32_t busy;       /* nodes in a state between Waiting and their result */
    const char *skipped; /* what `skipped_node` has succeeded without, or NULL */
    uint32_t skipped_node;
    struct claim skipped_in;
    uint32_t holder; /* the coordinator that got the lock last */
    uint32_t worked; /* nodes */
    bool canaries_passed;
    bool needs_rest; /* a node waits for the next window, or for another coordinator */
    bool letting_go; /* of the lock: it is about to rest, or has its result */
};

/* One block: the arrays follow it. */
struct sim_checker {
    struct sim_watch watch;
    const struct scenario *scenario;
    struct service_checker *services;
    struct run_book run;
    struct node_book *nodes;
    struct turn_book *turns;
    uint32_t *claims; /* nodes whose results are still to be judged */
    struct coordinator_book *coordinators;
    struct result_book *results;  /* by coordinator, then by node */
    struct cau_quorum_node *copy; /* scratch space, */
    bool *out;                    /* and more of it */
    sim_nsec last_loss;           /* when something was lost that must be detected first */
    sim_nsec reboot_timeout;      /* the shortest of all coordinators */
    sim_nsec last_accident;       /* a node or a way lost, by nobody's order */
    sim_nsec last_heal;           /* a way, or quorum, came back */
    sim_nsec last_obstacle;       /* a way was cut or healed */
    sim_nsec split_at;            /* since when `splits` is above 0 */
    sim_nsec quorum_lost_at;      /* SIM_NEVER: there is quorum */
    sim_nsec visible_at;          /* since when the coordinator can see that there is none */
    sim_nsec returned_at; /* quorum came back and the next view will show the loss; or SIM_NEVER */
    sim_nsec sees_since;  /* it has reached a quorate node; SIM_NEVER: it does not */
    sim_nsec held_at;     /* since when the lock is held; SIM_NEVER: it is not */
    sim_nsec under_way;   /* UNDER_WAY, and the most that slow links have added */
    sim_nsec slowed_by;   /* what they add now */
    sim_nsec now;         /* of the latest record */
    uint64_t epoch;       /* highest that took an irreversible effect */
    struct cau_guid owner;
    uint32_t alive, violations, claim_count;
    uint32_t obstacles;  /* ways that are cut, */
    uint32_t splits;     /* and those of them that are between nodes */
    uint32_t partitions; /* those that are between sites */
    bool saw_two, quorum_was_lost;

    bool lossy;      /* messages get lost, or a node may refuse the coordinator */
    bool of_another; /* decider than the core */
    char first[256];
};

/* Counts a violation; only the first one is formatted. */
__attribute__((cold, format(printf, 3, 4))) void
checker_violation(struct sim_checker *c, sim_nsec at, const char *format, ...);

/* The policy of the coordinator that has the lock, with the limits of SPEC 9.9. */
struct cau_policy checker_fitted_policy(const struct sim_checker *c);

/* Does the coordinator that has the lock reach a node whose cluster stack runs (with quorum)? */
bool checker_reaches_a_node(const struct sim_checker *c, const struct sim_world *world,
                            bool quorate);

/* checker_nodes.c */
void checker_nodes_event(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *what);
void checker_nodes_record(struct sim_checker *c, uint32_t coordinator,
                          const struct cau_record *record);

/* checker_turns.c; records are those of the coordinator that has the lock */
void checker_turns_begin(struct sim_checker *c, uint32_t coordinator,
                         const struct cau_record *record);
void checker_turns_event(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *what); /* SIM_ACCEPTED */
void checker_turns_record(struct sim_checker *c, const struct cau_record *record);
void checker_turns_succeeded(struct sim_checker *c, const struct sim_world *world, uint32_t node);
void checker_turns_end(struct sim_checker *c, const struct sim_outcome *outcome);
bool checker_uses_plugin(const struct sim_checker *c, uint32_t coordinator, uint32_t plugin);
bool checker_is_excluded(const struct sim_checker *c, uint32_t coordinator, uint32_t node);

/* checker_report.c; likewise */
void checker_report_record(struct sim_checker *c, const struct cau_record *record);
void checker_report_judge(struct sim_checker *c, const struct sim_world *world);
/* For each event while there is no quorum: notes whether the coordinator must have seen that. */
void checker_report_outage(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *what);
/* Likewise before each event after quorum has returned. */
void checker_report_returned(struct sim_checker *c, sim_nsec now);
void checker_report_ended(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *what);
void checker_report_end(struct sim_checker *c, const struct sim_outcome *outcome);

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

/* The world's time at which a coordinator's clock shows `at`. */
static inline sim_nsec checker_time(const struct sim_checker *c, uint32_t coordinator, cau_msec at)
{
    return (at - c->scenario->start_ms) * 1000000 -
           c->scenario->coordinators[coordinator].clock_skew;
}

/* How far ahead the clock was of a predecessor that died before it announced its run. */
static inline cau_msec checker_unknown_lead(const struct sim_checker *c, uint32_t successor)
{
    const struct scenario_coordinator *all = c->scenario->coordinators;
    sim_nsec lead = 0;
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        bool gone =
            all[i].start <= c->now && !c->coordinators[i].works && !c->coordinators[i].mapped;
        lead = MAX(lead, gone ? all[i].clock_skew - all[successor].clock_skew : 0);
    }
    return lead / 1000000;
}

/* With these options both sides of a split can have quorum. */
static inline bool quorum_can_split(const struct scenario *s)
{
    return s->quorum.last_man_standing || s->quorum.allow_downscale || s->quorum.two_node;
}

/* For how long a coordinator may not know of a change. */
static inline sim_nsec checker_slack(const struct sim_checker *c)
{
    return c->scenario->detection + c->under_way;
}

/* Since when nothing has kept a coordinator from seeing and acting; SIM_NEVER: something does. */
static inline sim_nsec checker_calm_since(const struct sim_checker *c)
{
    sim_nsec since = c->last_accident > c->last_heal ? c->last_accident : c->last_heal;
    if (c->obstacles > 0 || c->quorum_lost_at != SIM_NEVER || c->lossy) {
        return SIM_NEVER;
    }
    return since > c->last_obstacle ? since : c->last_obstacle;
}

#endif
