/* What the checker remembers of nodes and coordinators. Private to sim/checker. */
#ifndef SIM_CHECKER_STATE_H
#define SIM_CHECKER_STATE_H

#include "sim/checker/checker.h"
#include "sim/checker/services.h"

#include <sys/param.h>

#define MS INT64_C(1000000)

#define OBSERVATION_MS 600000 /* [SPEC 9.17] */
/* Enough for a coordinator to see a change, to try what failed again, and to see the effect. */
#define SETTLED        INT64_C(60000000000)
#define LONG_AGO       (INT64_MIN / 2)
/* Until a coordinator that got no answer looks again; also the timeout of that view. */
#define NEXT_VIEW      INT64_C(5000000000)
/* Beyond failure detection: views on their way, a lock write, the command itself. */
#define IN_FLIGHT      INT64_C(2000000000)
/* A link adds its delay to each of the messages of that. */
#define MESSAGES       4

struct node_history {
    struct cau_guid suspended_by; /* the owner whose mark is on it; zero: none */
    struct cau_guid suspended_in; /* the run that suspended it last */
    struct cau_guid restarted_by; /* the owner whose restart was accepted */
    bool suspended;
    bool was_marked;       /* when the lock was last taken */
    bool has_result;       /* since it was suspended */
    bool restarting;       /* by a run, and neither lost nor shut out since */
    bool doubtful;         /* that restart had the benefit of the doubt [SPEC 5.8] */
    bool stack_stopped;    /* for an installation */
    bool was_switched_off; /* at lost_at, in an orderly way */
    bool install_failed;   /* or was canceled: the risk that the last old member has to take */
    bool daemon_harmed;    /* it has got an update that breaks a daemon */
    bool was_inhibited;
    uint32_t inhibitors;   /* how many are held now */
    sim_nsec inhibited_at; /* when the first of those was taken */
    uint32_t undone_by;    /* 1 + the last rollback that has undone an update, or 0 */
    uint64_t left_to_undo; /* the updates that it then still had to undo, as bits */
    sim_nsec restarted_at, stack_stopped_at, stack_started_at;
    sim_nsec up_at, installed_at; /* last booted, last installed */
    sim_nsec got_new_at;          /* it last installed a new update, not a suspect */
    sim_nsec drained_at;          /* last */
    uint32_t drained_role;        /* 1 + a service with one instance that it had then, or 0 */
    sim_nsec ineligible_at;       /* by a fault */
    sim_nsec standby_ended_at;    /* an administrator's */
    sim_nsec incident_at;         /* a monitor failed on it, or a ban began or ended */
    sim_nsec stalled_at;          /* its replication last stalled, or 0 */
    uint64_t failed_services;     /* that runs have reported of it; bits by index */
    sim_nsec lost_at;             /* last went down by nobody's order */
    bool keeps_last_writes;       /* by the run's account, which S74 checks */
};

/* A bad update whose harm a run has reported, or that was rolled back. */
struct known_harm {
    struct cau_guid run;
    uint32_t node;               /* 1 + the node, or 0: nothing is known */
    uint32_t installer;          /* 1 + the coordinator that installed it first, or 0 */
    struct cau_guid withheld_in; /* the last run that has left it out of a node that succeeded */
    bool undone;
    bool by_person;    /* no automatic rollback has undone it */
    uint8_t tries;     /* runs that have installed it although it was known to be bad */
    bool failed_start; /* that is how it showed */
    bool was_suspect;  /* when the lock was last claimed */
    bool freed;        /* that run has freed its lock, so it could store its marks */
};

/* What one coordinator has reported of one node. */
struct node_report {
    sim_nsec failed_at;
    sim_nsec overdue_at; /* it reported that a restart took too long; 0: it did not */
    struct storage_wait {
        cau_msec since; /* CAU_NEVER: not now */
        cau_msec in_all;
    } storage;      /* how long its suspends have been refused */
    uint32_t count; /* of NodeResult records */
    bool failed, left_suspended;
};

struct window_state {
    struct cau_window *list; /* from the scenario's start on; filled at its first record */
    uint32_t count;
    uint32_t lost;     /* windows in a row that it left for "not now" */
    cau_msec lost_end; /* of the latest of them */
    cau_msec held_at;  /* when "not now" was last reported of a node that still waits, or 0 */
    uint32_t held_node;
    uint32_t worked_on; /* nodes that succeeded after a suspend */
};

struct coordinator_state {
    struct cau_guid run, orchestrator;
    uint64_t epoch;
    sim_nsec launched_at;
    sim_nsec started_at; /* from a journal */
    sim_nsec written_at; /* its last write that the cluster has */
    sim_nsec stopped_at; /* when its records first showed a stop, or SIM_NEVER */
    sim_nsec outage_at;  /* by when it must have seen a loss of quorum, or SIM_NEVER */
    struct window_state windows;
    /* Of an automatic rollback: the start of its update, and the time from then to its own. */
    cau_msec update_began, spent;
    bool has_claimed; /* the lock was claimed right after its start */
    bool update_failed;
    uint32_t failed_count, cluster_results;
    uint8_t status; /* of its run, as reported to the judge */
    bool has_run, alive;
    bool ended;     /* it, or the coordinator whose journal it has read */
    bool kept_lock; /* at its end */
};

enum failback_time {
    FAILBACK_NOT_DUE,
    FAILBACK_WITHHELD,
    FAILBACK_BEFORE_ERROR,
    FAILBACK_AFTER_ERROR
};

/* One attempt of a node under one coordinator. Times are 0 until the thing has happened. */
struct attempt_state {
    sim_nsec gate_answered_at, storage_wait_at, restart_sent_at;
    uint32_t drain_failures;
    uint8_t next_plugin; /* the first that may still install in this pass */
    bool in_turn;
    bool retryable_error, other_error; /* of a plug-in or script; of any other kind */
    uint8_t failback;                  /* enum failback_time */
    bool failed_before_failback, failback_incomplete;
    bool lacked_votes; /* the guard has refused it for that after its drain */
    bool restart_due;  /* by the result of an installation */
    bool restarted;    /* since the last scan */
    uint8_t excused_gates;
    bool gate_must_close, script_failed;
};

/* A node's plug-ins since its last full scan, which may precede the attempt. */
struct plugin_state {
    sim_nsec sent_at; /* the latest scan or download of the current state, or 0 */
    uint32_t pending; /* of those */
    uint8_t failed;   /* 1 + the position of the first plug-in that has failed, or 0 */
    bool has_updates;
};

/* A node in the run that has the lock, or had it last. */
struct turn_state {
    struct attempt_state attempt;
    struct plugin_state plugins;
    uint64_t rank;     /* in the order of its site; 0: not known, or it has had a turn */
    uint64_t services; /* before the run, as in cau_node_facts */
    uint32_t site_rank;
    uint32_t gate_overlap;         /* 1 + a node that was draining at gate_asked_at, or 0 */
    sim_nsec gate_asked_at;        /* before a drain */
    uint8_t failback_before_retry; /* enum failback_time of a failed attempt, until the next one */
    sim_nsec waited;               /* in its last state before its result */
    sim_nsec finished_at;          /* the end of that state; a resume can delay the result */
    sim_nsec degraded_at;          /* storage first refused its drain, or 0 */
    sim_nsec suspending_at;        /* it was first about to be drained, or 0 */
    bool held_up;                  /* it has reported a reason for waiting */
    bool prepared;                 /* scanned without an error before its turn */
    bool progress_lost;            /* the store has gone back to before the last work on it */
    bool return_unsaved;           /* a predecessor undid its drain, but did not save that */
    bool had_turn;
    bool had_primary;    /* before the run */
    uint32_t roles;      /* before the run */
    bool had_all_clones; /* they ran there at its latest drain */
    bool daemon_ran;     /* when an installation was ordered, with or without a drain */
    uint16_t must_work;  /* a bit for each impairment that it did not have before a drain */

    bool finished; /* its result is decided */
    struct claim {
        sim_nsec at;
        uint32_t coordinator;
        uint8_t status, why;
        bool restart_pending, left_suspended;
    } claim;        /* its latest result */
    cau_msec began; /* its attempt, by the coordinator's clock; CAU_NEVER: by a predecessor */
    cau_msec tried; /* when the first order of this attempt may have been sent, or CAU_NEVER */
    cau_msec first_asked, answered; /* gates or pre script, by this coordinator; or CAU_NEVER */
    sim_nsec since;                 /* in `state` */
    sim_nsec status_at;             /* when its state or reason last changed */
    sim_nsec seen_at; /* the coordinator last took it as it was: a loss before that is dealt with */
    sim_nsec worked_at;   /* the last suspend, installation or restart began */
    sim_nsec put_back_at; /* its last attempt with work ended */
    sim_nsec scanned_at, resumed_at, post_script_at;
    uint8_t why;    /* enum cau_reason of its latest status */
    uint8_t state;  /* enum cau_node_state as reported; CAU_NODE_STATES: not known */
    bool worked;    /* it was suspended, installed on or restarted: in this run, */
    bool touched;   /* and in this attempt */
    bool in_doubt;  /* an order of this attempt may have had an effect, as far as the run knows */
    bool unheard;   /* a restart was owed before the run, or a predecessor installed */
    bool had_error; /* in this run */
    bool had_unfinished; /* likewise: a failed installation left a package unfinished */
    bool canary, succeeded;
};

struct run_state {
    struct cau_guid id;
    cau_msec began;      /* at the latest, by its first coordinator's clock */
    sim_nsec began_at;   /* the same by the world's */
    cau_msec last_begin; /* the latest first work of an attempt, by its coordinator's clock */
    sim_nsec locked_at, reported_at; /* last */
    sim_nsec awake_before;           /* how long it had the lock before the latest locking */
    sim_nsec doubt_at;               /* a changed node was last reported to be in doubt, or 0 */
    sim_nsec moved_at;               /* a node last changed its state */
    uint32_t busy;                   /* nodes in a state between Waiting and their result */
    const char *skipped;             /* what `skipped_node` has succeeded without, or NULL */
    uint32_t skipped_node;
    uint32_t holder;     /* the coordinator that got the lock last */
    uint32_t worked;     /* nodes */
    uint32_t lockings;   /* one, and one more for each takeover or rest */
    uint32_t lost_nodes; /* at most: restarts that were overdue, and losses of changed nodes */
    uint32_t last_turn, last_drained; /* nodes */
    uint32_t ahead;          /* the node of the highest rank that has begun in the current site, */
    uint64_t ahead_rank;     /* and that rank */
    uint32_t first_turns;    /* of nodes with updates */
    uint32_t auto_canaries;  /* as the run last reported it */
    uint64_t tried_services; /* of the nodes with updates that have had a turn */
    uint32_t first_canary;
    uint64_t canary_rank; /* its rank, or 0 */
    uint32_t moved_back;  /* 1 + a role that should have stayed where it was, or 0 */
    uint32_t unretried;   /* 1 + a node that failed with retries left, or 0 */
    sim_nsec last_drain_at, paused_at, warned_at, moved_back_at; /* or 0 */
    bool must_refuse; /* a service kept failing when it got the lock [SPEC 10.10] */
    bool scanning_began, needed_retries, recovery_expired;
    bool targets_differ, any_turn;
    bool roles_may_move;   /* during the first scans */
    bool roles_are_moving; /* then: the run may have counted them before they arrived */
    bool primary_moved;    /* before the canaries were chosen */

    bool services_moved;  /* with `canary` auto: between the first scan and the first turn */
    bool canaries_closed; /* a primary or a later site has had a turn, so no further node is one */
    bool canaries_passed;
    bool needs_rest; /* a node waits for the next window, or for another coordinator */
    bool rests;      /* the latest status was that of a rest, with no node in its turn */
    bool releasing;  /* of the lock: it is about to rest, or has its result */
};

enum judged_fact {
    FACT_DOWN,
    FACT_SUSPENDED,
    FACT_STANDBY,
    FACT_MAINTENANCE,
    FACT_OLD_KERNEL,
    FACT_RESTART_NEEDED,
    FACT_UNFENCED,
    FACT_BLOCKED,
    FACT_DEGRADED, /* it can do less than before its drain; the account has no word for that */
    FACT_TO_BE_FENCED,
    JUDGED_FACTS
};

/* A node as the judge knows it. */
struct judged_node {
    struct judged_copy {
        sim_nsec in_sync_since; /* beside a primary, although it is banned; or 0 */
        bool lags, promoted, lost_writes;
        bool drained_as_replica; /* beside a primary, and it has not caught up since */
    } copy;                      /* its replica */
    struct judged_run {
        sim_nsec crashed_at;  /* first, after the run had changed and returned it; or SIM_NEVER */
        const char *skipped;  /* the check that it has succeeded without, or NULL */
        sim_nsec waited;      /* for `waits_for` in idle windows, before waits_since */
        sim_nsec waits_since; /* 0: it does not wait now */
        sim_nsec monitor_failed_at; /* of `failed_service`, after the node's update; or 0 */
        sim_nsec repeated_at;       /* that was its second failure on updated nodes; or 0 */
        uint32_t failed_service;    /* 1 + the service, or 0 */
        uint32_t losses;            /* how often it went down after the run had changed it */
        uint32_t conditions;        /* as reported */
        uint8_t waits_for;          /* enum cau_reason */
        uint8_t status;             /* of its latest result */
        uint8_t false_blame;        /* a reason that it got while Pacemaker could start nothing */
        bool changed;               /* updated or restarted */
        bool left_unfinished;       /* its coordinator has reported such a failed installation */
        bool unrecovered;           /* it has had the error ServiceNotRecovered */
        bool crash_is_known, was_shut_down, has_failed;
    } run;                        /* in the run that has the lock, or had it last */
    sim_nsec since[JUDGED_FACTS]; /* when `holds` last changed */
    sim_nsec takeover_at;         /* a role that takes one over has started; 0 after the failure */
    uint32_t takeover_failures;   /* failed monitors that belonged to one, since its drain */
    sim_nsec fenced_at;           /* last, or 0 */
    uint64_t reported_by[JUDGED_FACTS]; /* coordinators that have made a remark of the fact */
    bool holds[JUDGED_FACTS];
    bool exit_was_orderly; /* it is down because somebody shut it down */
    bool was_lost, was_unclean, ever_changed, ever_asked_to_install;
};

struct judge_state {
    const struct sim_world *world; /* NULL: results are not judged */
    sim_nsec locked_at;            /* SIM_NEVER: the run rests */
    sim_nsec no_failover_at;       /* the latest moment at which none was under way */
    sim_nsec last_result_at;       /* of a node; the closing look begins no earlier */
    sim_nsec services_changed_at;  /* an instance came or went, or was banned */
    sim_nsec role_stopped_at;      /* the latest, or 0 */
    struct judged_migration {
        struct cau_guid run; /* that had drained a node before it failed */
        sim_nsec failed_at;  /* 0: none has failed, or the record is gone */
        uint32_t service, node;
    } migration;                  /* the first that the run's options do not allow to fail */
    sim_nsec migration_failed_at; /* the latest of all */
    struct cau_guid run;          /* that has the lock, or had it last */
    struct cau_guid losing_run;   /* during which writes_lost_at was */
    sim_nsec writes_lost_at;      /* by the first promotion that no result has reported; or 0 */
    uint32_t losses;              /* promotions that have lost writes, of services that must not */
    sim_nsec lags_unbanned_since; /* the only replica that could be promoted; or 0 */
    bool promoted_without_evidence; /* at some time */
    uint32_t failed_monitors;       /* in all runs */
    uint32_t idle_windows;          /* since a node was last worked on or judged */
    uint32_t takeovers;             /* in that time */
    uint32_t holder;                /* the coordinator at locked_at */
    bool idle_unsaved; /* the last of idle_windows counts only once its rest is stored */
    bool idle_window;  /* the current one counts for that */
    bool has_result, observed, freed_by_holder;
    bool left_work; /* the run was not stopped, but ran out of time or withheld updates */
    bool happened[SIM_EVENTS]; /* by kind of event */
};

/* One block: the arrays follow it. */
struct sim_checker {
    struct sim_watch watch;
    const struct scenario *scenario;
    struct service_checker *services;
    struct run_state run;
    struct judge_state judge;
    struct judged_node *judged;
    struct node_history *nodes;
    struct turn_state *turns;
    struct known_harm *harms;  /* by update */
    struct cau_record failure; /* reported since the last event; `why` is NONE otherwise */
    uint32_t *claims;          /* nodes whose results are still to be judged */
    struct coordinator_state *coordinators;
    struct node_report *results;  /* by coordinator, then by node */
    struct cau_quorum_node *copy; /* scratch space, */
    bool *out;                    /* and more of it */
    bool *lacks_primary;          /* by service */
    sim_nsec last_switchover;     /* any service lost or got its primary */
    sim_nsec last_membership;
    sim_nsec last_loss;       /* when something was lost that must be detected first */
    sim_nsec reboot_timeout;  /* the shortest of all coordinators */
    sim_nsec last_fault;      /* a node or a route lost, by nobody's order */
    sim_nsec lost_until;      /* a message that was lost by chance is awaited; or LONG_AGO */
    sim_nsec last_heal;       /* a route, or quorum, came back */
    sim_nsec last_cut_change; /* a route was cut or healed */
    sim_nsec split_at;        /* since when `splits` is above 0 */
    sim_nsec quorum_lost_at;  /* SIM_NEVER: there is quorum */
    sim_nsec visible_at;      /* since when the coordinator can see that there is none */
    sim_nsec returned_at; /* quorum came back and the next view will show the loss; or SIM_NEVER */
    sim_nsec sees_since;  /* it has reached a quorate node; SIM_NEVER: it does not */
    sim_nsec held_at;     /* since when the lock is held; SIM_NEVER: it is not */
    uint64_t rival_epoch; /* of the last claim against the lock's holder */
    sim_nsec in_flight;   /* UNDER_WAY, and the most that slow links have added */
    sim_nsec slowed_by;   /* what they add now */
    sim_nsec now;         /* of the latest record */
    uint64_t epoch;       /* highest that took an irreversible effect */
    struct cau_guid owner;
    uint32_t alive, violations, claim_count;
    uint32_t harmful;    /* of the violations */
    uint32_t cuts;       /* routes that are cut, */
    uint32_t splits;     /* and those of them that are between nodes */
    uint32_t partitions; /* those that are between sites */
    bool any_inhibitor;
    bool any_marked, any_failed_migration, any_failed_monitor, any_undone, saw_two, quorum_was_lost;

    bool lossy;    /* messages get lost by chance */
    bool refused;  /* a node does not let some coordinator in */
    bool is_rival; /* another tool decides, not the core */
    bool feature_set_changed, has_replicas, has_clones, has_impairments;
    uint32_t look_backs; /* see sim_checker_look_backs; the digest ends before this */
    struct sim_checker_counts counts;
    char first[256], first_harm[256];
    char harm_rules[48];
};

/* Counts one application of a rule, and returns whether a violation has to be reported. */
static inline bool violates_unless(struct sim_checker *c, enum sim_rule rule, bool broken,
                                   enum sim_exemption exemption)
{
    if (exemption == EXEMPT_NONE) {
        c->counts.judged[rule]++;
        return broken;
    }
    c->counts.excused[rule] += broken;
    c->counts.used[exemption] += broken;
    return false;
}

static inline bool violates(struct sim_checker *c, enum sim_rule rule, bool broken)
{
    return violates_unless(c, rule, broken, EXEMPT_NONE);
}

static inline enum sim_exemption exempt_if(bool applies, enum sim_exemption exemption)
{
    return applies ? exemption : EXEMPT_NONE;
}

/* Returns the number of canaries. With `canary` auto the run chooses it, and S72 judges that. */
static inline uint32_t canary_count(const struct sim_checker *c, const struct cau_policy *policy)
{
    return policy->canary == CAU_CANARY_AUTO ? c->run.auto_canaries : policy->canary;
}

/* Counts a violation. Its message begins with the number of the rule and a colon. */
__attribute__((cold, format(printf, 3, 4))) void
checker_violation(struct sim_checker *c, sim_nsec at, const char *format, ...);

/* Does the coordinator that has the lock reach a node whose cluster stack runs (with quorum)? */
bool checker_reaches_a_node(const struct sim_checker *c, const struct sim_world *world,
                            bool quorate);

/* Copies the block alone; `services` still belongs to the original. */
struct sim_checker *checker_copy_block(const struct sim_checker *from);
size_t checker_block_size(const struct scenario *scenario);

/* quorum.c */
void check_margin(struct sim_checker *c, const struct sim_world *world,
                  const struct sim_event *event, const char *action);
void check_quorum(struct sim_checker *c, const struct sim_world *world,
                  const struct sim_event *event, struct cau_guid owner, const char *action);
void check_drained(struct sim_checker *c, const struct sim_world *world,
                   const struct sim_event *event, const char *action);
void check_shut_out(struct sim_checker *c, const struct sim_world *world,
                    const struct sim_event *event);
void check_stack_started(struct sim_checker *c, const struct sim_world *world, uint32_t node);

/* service_events.c */
void failover_sample(struct sim_checker *c, sim_nsec now);
void check_failover_awaited(struct sim_checker *c, const struct cau_record *result);
void check_none_observed(struct sim_checker *c, const struct sim_event *event);
void incidents_event(struct sim_checker *c, const struct sim_event *event);
void takeover_remark(struct sim_checker *c, const struct cau_record *record);
void incidents_record(struct sim_checker *c, const struct cau_record *record);

/* services/readiness.c */
bool checker_has_unfinished_update(const struct sim_checker *c, const struct sim_world *world,
                                   uint32_t node);
void readiness_record(struct sim_checker *c, const struct cau_record *record);
void check_ready_to_begin(struct sim_checker *c, const struct sim_event *event);
void check_unfinished_is_marked(struct sim_checker *c, uint32_t node, sim_nsec now);

/* services/lost_writes.c */
void lost_writes_event(struct sim_checker *c, const struct sim_event *event);
void lost_writes_record(struct sim_checker *c, const struct cau_record *record);

/* limits.c */
bool checker_is_out(const struct sim_checker *c, uint32_t node, struct cau_guid owner);
void check_suspend(struct sim_checker *c, const struct sim_world *world,
                   const struct sim_event *event);
void check_storage_wait(struct sim_checker *c, uint32_t coordinator,
                        const struct cau_record *record);
void checker_restart_storage_waits(struct sim_checker *c, uint32_t leaving);
void check_restart_again(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *event);

/* lock.c */
bool checker_members_agree(const struct sim_checker *c, const struct sim_world *world);
void check_epoch(struct sim_checker *c, const struct sim_event *event, const char *on);
void check_level_epoch(struct sim_checker *c, const struct sim_world *world,
                       const struct sim_event *event);
void check_lock_freed(struct sim_checker *c, const struct sim_world *world,
                      const struct sim_event *event);
void check_lock_note(struct sim_checker *c, const struct sim_outcome *outcome);

/* windows.c */
void check_start_time(struct sim_checker *c, const struct sim_event *event, cau_msec sent);
void check_last_begin(struct sim_checker *c, const struct cau_record *record);
void checker_on_inhibitor(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *event);
void check_restart_not_inhibited(struct sim_checker *c, const struct sim_operation *op);
void check_failed_for_inhibitor(struct sim_checker *c, uint32_t node);
void check_last_try(struct sim_checker *c, uint32_t node, bool rests);
void check_deferrals(struct sim_checker *c, uint32_t coordinator, const struct cau_record *record);

/* gates.c */
void checker_defer_gate_checks(struct sim_checker *c, const struct sim_event *event);
void check_gate_request(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_operation *op);
void check_gate_is_fresh(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *event);
void checker_evaluate_gates(struct sim_checker *c, const struct sim_world *world, uint32_t node);
void check_gate_result(struct sim_checker *c, const struct sim_operation *op);
void check_gates_before(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_event *event);
void check_none_skipped(struct sim_checker *c, sim_nsec decided_at, sim_nsec at);
const char *checker_skipped_step(const struct sim_checker *c, const struct sim_world *world,
                                 uint32_t node, sim_nsec at);
void checker_note_skipped_step(struct sim_checker *c, const struct sim_world *world, uint32_t node);
void check_skipped_at_end(struct sim_checker *c, const struct sim_outcome *outcome);
void check_canaries(struct sim_checker *c, const struct sim_world *world,
                    const struct sim_event *event);

/* scope.c */
void check_all_online(struct sim_checker *c, const struct sim_world *world, sim_nsec at);
void checker_compare_targets(struct sim_checker *c, const struct sim_world *world);
void check_level_raised(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_event *event);
void check_dry_run(struct sim_checker *c, uint32_t coordinator, const struct cau_record *record);
void check_read_only(struct sim_checker *c, const struct sim_event *event);
bool checker_installs_live(const struct sim_checker *c, uint32_t coordinator);
bool checker_uses_plugin(const struct sim_checker *c, uint32_t coordinator, uint32_t plugin);
bool checker_is_excluded(const struct sim_checker *c, uint32_t coordinator, uint32_t node);
void check_work_allowed(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_event *event, cau_msec sent);

/* timeouts.c */
/* The longest wait for a turn that a rule measures without counting a look back. */
sim_nsec checker_wait_memory(const struct sim_checker *c);
void check_storage_repair_wait(struct sim_checker *c, const struct sim_world *world,
                               const struct sim_operation *op);
void check_lost_result(struct sim_checker *c, const struct sim_operation *op);
void check_timeout_error(struct sim_checker *c, const struct cau_record *record);
void check_admission_wait(struct sim_checker *c, const struct sim_world *world, uint32_t node);
struct cau_policy checker_fitted_policy(const struct sim_checker *c);
void checker_leave_state(struct sim_checker *c, uint32_t node, uint8_t next);

/* report.c */
void checker_report_judge(struct sim_checker *c, const struct sim_world *world);
void checker_report_outage(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *event);
void checker_report_returned(struct sim_checker *c, sim_nsec now);
void checker_report_record(struct sim_checker *c, const struct cau_record *record);
void check_left_reported(struct sim_checker *c, const struct sim_outcome *outcome, uint32_t node);
void check_result_counts(struct sim_checker *c, sim_nsec at, uint32_t coordinator);

/* order.c */
uint32_t checker_position(char *const *names, uint32_t count, const char *name);
void checker_rank_node(struct sim_checker *c, const struct sim_world *world, uint32_t node);
void check_site_wait(struct sim_checker *c, const struct cau_record *record);
void check_turn_begins(struct sim_checker *c, const struct cau_record *record);

/* bad_updates.c */
void checker_note_update_result(struct sim_checker *c, uint32_t coordinator,
                                const struct cau_record *record);
void check_rollback_is_due(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *event);
void check_rollback_followed(struct sim_checker *c, const struct sim_outcome *outcome);
void checker_note_drain(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_event *event);
void check_service_soaked(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *event);
void checker_note_marks(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_event *event);
void checker_note_cleanup(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *event);
void checker_note_failure(struct sim_checker *c, const struct cau_record *record);
void checker_note_harm(struct sim_checker *c, const struct sim_world *world);
void check_bad_update(struct sim_checker *c, const struct sim_world *world,
                      const struct sim_event *event);
/* For an update that a node lacks although it has succeeded. False: no mark applies to the run. */
bool check_withheld(struct sim_checker *c, const struct sim_world *world, uint32_t node,
                    uint32_t update);
void check_withheld_result(struct sim_checker *c, const struct cau_record *record);
void check_trial_move(struct sim_checker *c, const struct sim_world *world,
                      const struct sim_operation *op);
void check_not_broken(struct sim_checker *c, const struct sim_world *world, uint32_t node);

/* failback.c */
void checker_note_failback(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *event);
void check_failback_before_retry(struct sim_checker *c, uint32_t node);
void check_resume_request(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_operation *op);
void check_failback_done(struct sim_checker *c, const struct sim_world *world, uint32_t node);
void checker_note_role_stop(struct sim_checker *c, const struct sim_world *world,
                            const struct sim_event *event);

/* capabilities.c */
void checker_note_capabilities(struct sim_checker *c, const struct sim_world *world, uint32_t node);
unsigned checker_lost_capabilities(const struct sim_checker *c, const struct sim_world *world,
                                   uint32_t node);
void checker_note_daemon(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_operation *op);
void check_no_daemon_broken(struct sim_checker *c, const struct cau_record *result);
void check_daemon_record(struct sim_checker *c, const struct cau_record *record);
void check_capabilities(struct sim_checker *c, const struct sim_world *world, uint32_t node);
void check_sbd_disks(struct sim_checker *c, const struct sim_world *world,
                     const struct sim_operation *op);

/* instances.c */
bool checker_returned_undisturbed(const struct sim_checker *c, uint32_t node);
void check_primary_stays(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *event);
void check_instances_left(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *event);

/* plugins.c */
void check_forced_restart(struct sim_checker *c, uint32_t node);
void check_plugin_overlap(struct sim_checker *c, const struct sim_operation *op);
void checker_plugin_result(struct sim_checker *c, const struct sim_operation *op);
void check_install_request(struct sim_checker *c, const struct sim_operation *op);
bool checker_stops_stack(const struct sim_checker *c, uint32_t coordinator, uint32_t update);
void check_installation(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_event *event);

/* operations.c */
void checker_operation(struct sim_checker *c, const struct sim_world *world,
                       const struct sim_operation *op);

/* results.c */
void check_error(struct sim_checker *c, const struct cau_record *record);
void check_node_finished(struct sim_checker *c, const struct cau_record *record);
void check_warning(struct sim_checker *c);
void check_run_finished(struct sim_checker *c, const struct cau_record *record);

/* judge.c */
bool judge_is_known(const struct sim_checker *c, sim_nsec at, sim_nsec now);
void judge_event(struct sim_checker *c, const struct sim_event *event);
void judge_record(struct sim_checker *c, const struct cau_record *record);
void judge_exit_codes(struct sim_checker *c, const struct sim_outcome *outcome);

/* outstanding_fencing.c */
void fencing_record(struct sim_checker *c, const struct cau_record *record);
void fencing_remark(struct sim_checker *c, uint32_t coordinator, const struct cau_record *record);
void check_mark_blames_no_delay(struct sim_checker *c, uint32_t node, uint8_t mark, sim_nsec now);

/* idle_windows.c */
#define IDLE_WINDOWS 8 /* in a row [SPEC 2.14] */
void idle_windows_reset(struct sim_checker *c);
void idle_windows_record(struct sim_checker *c, const struct cau_record *record);

/* cluster.c */
void checker_cluster_event(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *event);
void checker_cluster_record(struct sim_checker *c, uint32_t coordinator,
                            const struct cau_record *record);

/* turns.c */
void checker_turns_event(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *event);
bool checker_is_postponement(uint8_t why);
bool checker_is_held_by_guard(uint8_t why);
void checker_turns_begin(struct sim_checker *c, uint32_t coordinator,
                         const struct cau_record *record);
void checker_turns_record(struct sim_checker *c, const struct cau_record *record);

static inline const char *node_name(const struct sim_checker *c, uint32_t node)
{
    return c->scenario->nodes[node].name;
}

static inline const struct cau_policy *policy_of(const struct sim_checker *c, uint32_t coordinator)
{
    return &c->scenario->coordinators[coordinator].options.policy;
}

/* The options of the coordinator that has the lock. */
static inline const struct cau_options *run_options(const struct sim_checker *c)
{
    return &c->scenario->coordinators[c->run.holder].options;
}

/* What is left to this coordinator's run of stop_after or begin_until. */
static inline cau_msec limit_left(const struct sim_checker *c, uint32_t coordinator, cau_msec limit)
{
    return limit == CAU_NEVER ? limit : cau_msec_max(1, limit - c->coordinators[coordinator].spent);
}

static inline struct sim_node_truth actual_node(const struct sim_world *world, uint32_t node)
{
    struct sim_node_truth actual;
    sim_world_node(world, node, &actual);
    return actual;
}

static inline struct node_report *result_of(const struct sim_checker *c, uint32_t coordinator,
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

/* How far ahead the clock was of a predecessor that died or was cut off before it announced its
 * run. */
static inline cau_msec checker_unknown_lead(const struct sim_checker *c, uint32_t successor)
{
    const struct scenario_coordinator *all = c->scenario->coordinators;
    sim_nsec lead = 0;
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        bool gone = all[i].start <= c->now && !c->coordinators[i].has_run &&
                    (!c->coordinators[i].alive || c->cuts > 0);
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
    return c->scenario->detection + c->in_flight;
}

/* Since when nothing has kept a coordinator from seeing and acting; SIM_NEVER: something does. */
static inline sim_nsec checker_stable_since(const struct sim_checker *c)
{
    sim_nsec since = c->last_fault > c->last_heal ? c->last_fault : c->last_heal;
    if (c->cuts > 0 || c->quorum_lost_at != SIM_NEVER || c->refused) {
        return SIM_NEVER;
    }
    return MAX(MAX(since, c->last_cut_change), c->lost_until);
}

static inline enum sim_exemption exempt_if_undetected(const struct sim_checker *c, sim_nsec at)
{
    return exempt_if(at < c->last_loss + checker_slack(c), EXEMPT_UNDETECTED_LOSS);
}

/* Returns whether the node is in service, and was so before the coordinator's last snapshot. An
 * administrator can end a standby while an order is on its way. */
static inline bool is_known_in_service(const struct sim_checker *c, const struct sim_world *world,
                                       const struct sim_event *event)
{
    return actual_node(world, event->node).standby == CAU_STANDBY_NO &&
           c->nodes[event->node].standby_ended_at <= event->at - c->in_flight;
}

static inline enum sim_exemption exempt_if_fault_since(const struct sim_checker *c, sim_nsec since)
{
    return exempt_if(checker_stable_since(c) >= since - checker_slack(c), EXEMPT_RECENT_FAULT);
}

/* The same for a rule about one node: a lasting cut counts only if it keeps the coordinator from
 * that node, or from quorum. */
static inline enum sim_exemption exempt_if_hindered(const struct sim_checker *c,
                                                    const struct sim_world *world, uint32_t node,
                                                    sim_nsec since)
{
    sim_nsec latest = MAX(MAX(c->last_fault, c->last_heal), MAX(c->last_cut_change, c->lost_until));
    bool is_cut_off =
        !sim_has_way(world, c->run.holder, node) || c->sees_since == SIM_NEVER ||
        (c->splits > 0 && (quorum_can_split(c->scenario) || !actual_node(world, node).quorate));
    return exempt_if(is_cut_off || latest >= since - checker_slack(c), EXEMPT_RECENT_FAULT);
}

#endif
