/* The world's inside, for the files that make it up. One block: this head, then the tables, reached
 * by offsets. Who owns which part:
 *
 *     queue.c    notes              power.c    boot, shutdown, crash, fencing
 *     reach.c    connectivity             member.c   membership, quorum, witness
 *     roles.c    placement          suspend.c  standby marks and their operations
 *     updates.c  what a node lacks  agent.c    operations on a node
 *     store.c    lock replicas      ops.c      messages, results, deadlines
 *     observe.c  views              faults.c   faults, triggers, requests
 *     fencing.c  who is fenced      transition.c  when an action may begin
 *     services/  instances, replicas, what clients see, and the facts for the service guard
 *     world.c    the block, the dispatcher, the read-only face
 */
#ifndef SIM_TRUTH_H
#define SIM_TRUTH_H

#include "core/quorum/majority.h"
#include "core/services/hosts.h"
#include "core/services/incidents.h"
#include "core/services/succession.h"
#include "sim/world/chance.h"
#include "sim/world/set.h"
#include "sim/world/world.h"

#define NONE UINT32_MAX

/* Fixed properties of the model (README: what the model leaves out). */
#define MS(n)          ((sim_nsec)(n)*1000000)
#define STORE_WRITE    MS(50) /* a conditional CIB write, p50 of the testbed */
#define STORE_READ     MS(35)
#define FLAG_LAG       MS(1500)   /* corosync's quorum until the CIB's have-quorum follows */
#define VIEW_DELAY     MS(50)     /* changes within it are one view */
#define SILENCE        MS(5000)   /* nobody answered: so long until an observer gives up */
#define POLICY_RETURN  MS(600000) /* failback by policy: the rule's window opens */
#define PROGRESS_SLOTS 16u
#define PROGRESS_LOG   512u /* rows */
#define OFFERS_BLOCK   64u
#define FRONT          16u /* notes in front of the heap */
#define RECENT         64u /* answered operations a coordinator may harmlessly repeat */

/* Kinds of notes; the order decides ties in time. Causes come before what they may prevent. */
enum timer_kind {
    TIMER_WORK,     /* a flow or job ended; arg = work id */
    TIMER_FAULT,    /* subject = fault, node; by a rate: arg = since when */
    TIMER_HEAL,     /* subject = fault, node; arg = when */
    TIMER_REPAIR,   /* node: switched on by a human; subject = fault, arg = since when */
    TIMER_POWER,    /* node: the next step of boot or shutdown */
    TIMER_STARTUP,  /* node: start-up units are up */
    TIMER_JOIN,     /* node: its cluster stack has formed up */
    TIMER_RESYNC,   /* node: storage in sync */
    TIMER_IMPAIRED, /* node: something works again */
    TIMER_CRASH,    /* node: its update kills it */
    TIMER_SETTLE,   /* membership protocol: see who is there */
    TIMER_WINDOW,   /* last_man_standing window over */
    TIMER_FLAG,     /* node: have-quorum follows */
    TIMER_FENCE,    /* node: its fence state ends */
    TIMER_ROLE,     /* subject = role: stop or start done */
    TIMER_STOPPED,  /* node: the stops for its lack of quorum are done */
    TIMER_POLICY,   /* subject = role: may go home */
    TIMER_SYNC,     /* subject = role: the replica has caught up */
    TIMER_LIFT,     /* subject = role: its node lifts its ban */
    TIMER_SCORE,    /* subject = role: its promotion score follows */
    TIMER_FAILURE,  /* subject = role: an update makes its monitor fail */
    TIMER_EXPIRY,   /* subject = service, node: its failure timeout is over */
    TIMER_DEMOTION, /* subject = role: Patroni's primary has been without etcd for too long */
    TIMER_KEY,      /* subject = role: its leader key becomes free */
    TIMER_REQUEST,  /* subject = request */
    TIMER_OP,       /* subject = operation: arrives, or its next step */
    TIMER_DEADLINE, /* subject = operation */
    /* Of a coordinator, which is the subject; not in the queue: there is one of each. */
    TIMER_LOOK,  /* sample a view */
    TIMER_VIEW,  /* it arrives */
    TIMER_START, /* its service starts */
    TIMER_TICK,  /* the deadline it asked for has come */
    TIMER_KINDS
};

struct note {
    uint64_t arg;
    uint32_t subject; /* or the next free note */
    uint32_t node;
    uint32_t place; /* in the heap; NONE: free */
    uint8_t kind;
};

struct queued { /* a note in the heap */
    sim_nsec at;
    uint64_t rank; /* its kind, node and sequence, one after the other */
    uint32_t note;
};

struct due {     /* a note of a coordinator */
    sim_nsec at; /* SIM_NEVER: none */
    uint64_t rank;
};

struct role_queue { /* see wish.c */
    uint32_t first, last, count;
};

enum fence_state {
    FENCE_NONE,
    FENCE_RESETTING, /* it has lost quorum, and resets itself at timer_fence */
    FENCE_WAITING,   /* for the next transition */
    FENCE_RUNNING,   /* the device answers at timer_fence */
    FENCE_FAILED,    /* a person confirms the fencing at timer_fence, if that is set */
    FENCE_STATES
};

enum power_loss { POWER_PRESENT, POWER_LOST_BY_NODE, POWER_LOST_BY_SITE };

struct node {
    /* What loops over all nodes read comes first, to share a cache line. */
    uint8_t power, standby;
    bool running;    /* the cluster stack, and not hung */
    bool left_clean; /* not running, and known to hold nothing */
    bool fresh;      /* its stack is new, not yet in any partition; it may still be missed in one */
    bool leaving;    /* it left the membership in an orderly way just now */
    bool had_quorum; /* at the last settling */
    uint8_t fence_state;           /* enum fence_state */
    uint8_t power_loss;            /* enum power_loss */
    bool must_be_fenced;           /* by the on-fail of a role, although it is a member */
    bool flag;                     /* have-quorum, as its copy of the store believes */
    bool counted_out, counted_bad; /* in the world's `out` and `storage_bad` */
    bool startup_done, resyncing, maintenance, restart_needed;
    bool drained; /* reported */
    bool failback, force_stop;
    bool has_failures; /* failed starts */
    bool no_return, startup_fails, broken;
    bool stays_off;       /* shut down by somebody: does not boot by itself */
    bool shut_down;       /* somebody's orderly shutdown was its latest exit from the membership */
    bool firmware_needed; /* the restart that is needed has to go through the firmware */
    uint8_t next_boot;    /* enum cau_boot: of the restart under way */
    uint8_t boot_plugin;  /* CAU_BOOT_CUSTOM: whose */
    bool killed;          /* an update was installed after which it boots no more */
    bool bad_kernel;      /* ... or one that will fail its trial boot */
    bool kernel_failed;   /* it has fallen back since its last ordered restart */
    bool booted_pinned;   /* its boot loader has passed over a newer kernel in this boot */
    bool restart_ordered; /* since its last boot */
    bool reports_corrupt;
    bool path_open; /* its firewall lets it be restarted from outside */
    uint16_t impaired,
        noted_impaired;        /* a bit per enum scenario_impairment: now, and in its note */
    uint32_t daemon_broken_by; /* 1 + the coordinator that saw its daemon run, and broke it; or 0 */
    uint32_t isolated;         /* faults that cut it off */
    uint32_t roles, promoted, away, planned, acting;
    uint32_t migrating; /* live migrations from and to it */
    uint32_t ops;       /* first operation here, in order of arrival; linked by node_next */
    struct role_queue queues[2];
    uint32_t last_role; /* if it has a first one */
    uint64_t boot_id;
    uint64_t known_epoch;
    sim_nsec crashes_at;    /* by its update; an earlier TIMER_CRASH is outdated */
    sim_nsec slow;          /* the next boot takes so much longer */
    sim_nsec missed_at;     /* the end of the detection time after its last loss */
    sim_nsec retried_until; /* in FENCE_FAILED: when Pacemaker gives up */
    cau_msec fenced_at;     /* last, by the cluster's clock; 0: never */
    uint64_t noted_at;   /* the world's `sequence` when its baseline was written; 0: it has none */
    uint32_t drained_by; /* the coordinator whose may_stop counts here, or NONE */
    uint32_t copy;       /* of the store, while it is in no partition */
    uint32_t first_role; /* on it, in any state; in ascending order, linked by `next` */
    uint32_t restarts;
    uint32_t bans;             /* the sum of its services' */
    uint32_t fail_counts;      /* services that have one here */
    uint32_t degraded;         /* faults that degrade its storage */
    uint32_t full;             /* faults that fill its disk */
    uint32_t inhibitors;       /* faults that inhibit its restart */
    uint32_t migration_faults; /* that make its live migrations fail */
    uint32_t held_standby;     /* faults that keep it in an administrator's standby, */
    uint32_t ineligible;       /* that keep services off it, */
    uint32_t kernel_pins;      /* and that make its boot loader start the old kernel */
    uint32_t feature_set;      /* as it runs, or ran last */
    uint32_t feature_next;     /* installed: as it will run after the next start */
    uint32_t timer_power, timer_startup, timer_join, timer_resync, timer_flag, timer_fence,
        timer_repair, timer_impaired, timer_stopped;
    uint32_t banned_copies;  /* its replicas with CAU_BAN_INSTANCE */
    uint32_t undone_by;      /* the last rollback that changed it */
    uint32_t last_run;       /* that installed something on it */
    uint32_t last_run_order; /* the world's installing_runs at that time */
    uint32_t trial_node;     /* cau_action.target of its latest drain */
    bool as_given;           /* the scenario's mark_state still holds */
    bool fell_back;          /* its newest kernel has failed to boot */
    uint32_t draws[SIM_PURPOSES];
    struct sim_answer answers[SIM_QUESTIONS];
    sim_nsec impaired_until[SCENARIO_IMPAIRMENTS];
};

/* A partition, as its members hold it: a node lost but not yet missed is still in it. */
struct part {
    uint64_t ring;
    uint32_t first, size; /* lowest member; members */
    uint32_t was;         /* members before the settling at work, */
    uint32_t stay;        /* and those of them who are in it all the time */
    uint32_t votes;       /* of the members */
    uint32_t quorate;     /* members that are, at the last settling */
    uint32_t speaker;     /* see face.c; NONE: not known */
    uint32_t copy;        /* of the store */
    uint32_t next;        /* free one; or emptied one, in a settling */
    bool changed;         /* in the settling at work */
    bool unanimous;       /* all members are quorate, and `majority` has what they know */
    bool stays_quorate;   /* it was unanimous before the settling at work, and still is */
    struct cau_majority majority;
};

/* One state of the store; its holders are partitions, and nodes in none. */
struct replica {
    struct cau_lock lock;
    uint64_t mark; /* of the lock */
    uint64_t version, ack;
    uint32_t slot; /* of the progress, or NONE */
    uint32_t refs; /* how many hold it */
    uint32_t next; /* free one */
};

struct slot {
    uint64_t version;
    uint64_t logged; /* rows in that coordinator's log, with the progress in it */
    uint32_t coordinator;
    uint32_t refs, size;
};

enum replica_phase { REPLICA_UNPROMOTED, REPLICA_PROMOTING, REPLICA_PROMOTED, REPLICA_DEMOTING };

struct role {
    uint32_t queue, queue_before, queue_behind; /* see wish.c */
    uint32_t previous;                          /* on its node */
    bool queued, wakes_next;
    bool taken_over; /* it has ended for its server's start, and fails its next monitor */
    uint64_t work;
    sim_nsec outdated_at; /* as in sim_role_truth */
    uint32_t node, target;
    uint32_t next;      /* on the same node */
    uint32_t away_from; /* drained from there by us and not yet back */
    uint32_t bound_for; /* it has stopped for a move to that node, and could not start yet */
    uint32_t leader;    /* the promoted role that it began with and goes with, or NONE */
    uint32_t note, timer_policy, timer_sync, timer_score, timer_failure, timer_lift;
    uint32_t term, follows; /* these two and follows_shutdown as in cau_copy */
    uint32_t stalls;        /* faults that keep this replica from receiving writes */
    uint32_t catch_ups;     /* how many times were drawn for its catch-up */
    uint8_t phase;          /* enum replica_phase */
    bool in_sync, scored;
    bool was_primary, replaced; /* since its last start; and another one has been promoted since */
    bool broken_off; /* its node went down during its start or stop, and is not missed yet */
    bool failed;     /* an operation has failed, and it is not stopped yet */
    bool will_fail;  /* the operation in progress */
    bool stop_failed, must_demote; /* in SIM_ROLE_FAILED: why, and whether it may be a primary */
    uint8_t recovery;              /* in SIM_ROLE_FAILED: enum scenario_recovery */
    bool yields;                   /* a primary, to the failback of another one */
    uint8_t state;
    uint8_t counted;        /* COUNTS_*: as its service has it */
    uint8_t instance;       /* enum cau_instance, */
    uint32_t instance_node; /* and where; both only if its service has a `row` */
    bool ran_at_drain;      /* at the latest one of the node where it began */
    uint8_t hold;           /* enum cau_hold, at that drain */
    bool primary_changed;   /* another replica has been promoted since it got its ban */
    bool skipped_writes;    /* it lagged at such a promotion, under an agent that skips those */
    bool lost_as_primary;   /* in SIM_ROLE_LOST */
    bool failed_as_primary; /* until it has stopped, since that action includes the demotion */
    bool started_alone;     /* its agent waits for the other copies, since there is no primary */
    uint8_t ban;            /* enum cau_ban, on the node where it began */
    bool outranks;          /* it has started with a higher score than the primary */
    bool had_no_score;      /* by the mark of its node: see cau_note_lacks_score() */
    bool trails;            /* it lacks the last writes of the latest primary, by its usual lag */
    bool follows_shutdown;
    bool has_lifter;       /* its node watches it, to lift its ban */
    bool promoted_lagging; /* this and the next as in sim_role_truth */
    uint8_t demotion;
    bool is_synchronous;     /* Patroni lists it as the primary or a synchronous standby */
    bool is_failsafe_member; /* it ran when Patroni's primary last reached etcd */
    bool go_home;
    bool restart;         /* is due, since a role starts that it depends on */
    bool stop_is_planned; /* for that restart, by a transition that was not aborted yet */
    bool hung;            /* it serves nobody, and its monitor fails at timer_failure */
    bool overruled;       /* its dependencies send it elsewhere than it would go alone */
    uint32_t destination; /* of a tied role: where it is to run, or NONE; see dependencies.c */
};

enum {
    COUNTS_RUNNING = 1,
    COUNTS_PROMOTED = 2,
    COUNTS_READY = 4,
    COUNTS_CURRENT = 8,
    COUNTS_SYNCED_ONLY = 16, /* in sync but never promoted: in no sum, but a change is an event */
};

/* A service with replicas or several instances, as last described to the guard. */
struct described {
    struct cau_service row;
    uint32_t coordinator; /* whose options the row has, or NONE */
    bool current;         /* no instance has changed since */
};

struct service {
    uint64_t down_at;             /* the world's `sequence` when it last went down */
    uint64_t migration_failed_at; /* likewise; 0: no failed migration is on record */
    uint32_t migration_failed_on; /* the node that has the record */
    struct cau_counts now;
    uint32_t noted;      /* in the baselines of so many nodes */
    uint32_t row;        /* in noted_counts, or NONE */
    uint32_t first_copy; /* if it is promotable: its place among the copy_records */
    uint32_t succession; /* likewise, among the successions */
    uint32_t current;    /* instances that could really serve, whatever their scores say */
    uint32_t terms;      /* promotions so far */
    uint32_t losses;     /* those of them that have lost writes */
    struct cau_primary stored_primary; /* with the lock */
    uint32_t minimum;                  /* of instances; with fewer, its clients see an outage */
    bool failed;
    bool absent;           /* deleted, or not yet added */
    bool available;        /* it is guarded, and absent or up with its minimum of instances */
    bool replicas_current; /* no instance has changed since promotion.c renewed them all */
};

/* A tied role, while its dependencies are resolved. */
struct prospect {
    uint32_t own;   /* where it would run by itself, or NONE */
    uint32_t node;  /* where it can run with what it needs */
    uint32_t chain; /* the first role of its chain, once that has been placed; else NONE */
    bool runs;      /* on the node that is being tried for its chain */
};

/* What Pacemaker knows of a service on a node. */
struct service_record {
    cau_msec last_failure; /* by the cluster's clock; 0: none is on record */
    cau_msec changed_at;   /* of a role that takes one over: its latest start or stop there; or 0 */
    cau_msec noted_last;   /* these three are the cau_failures of the node's note */
    uint32_t noted_count, noted_kind;
    uint32_t fail_count;
    uint32_t bans; /* faults that keep it off the node */
    uint32_t timer_expiry;
};

enum { START_FAILED = 1, NOTED_ABSENT = 2, NOTED_DOWN = 4, LISTED_IN_MARK = 8 };

enum op_state {
    OP_FREE,
    OP_TRAVEL,  /* the message is on its way */
    OP_WAITING, /* on the node, behind another */
    OP_RUNNING,
    OP_BLOCKED, /* in the store: the membership is not settled */
    OP_WATCHED, /* SUSPEND, RESUME: until the cluster has done it */
    OP_REPLY,   /* the result is on its way */
    OP_GONE,    /* nothing more will come of it but its deadline */
};

struct op {
    struct cau_guid owner;
    struct cau_lock expect, want; /* want: afterwards the value read */
    uint64_t epoch, id, target, boot_id, work, ticket;
    uint64_t lot; /* what tells its chances from those of others */
    sim_nsec sent_at, lost_at, deadline;
    uint32_t coordinator, node, contact;
    uint32_t note, timer_deadline;
    uint32_t chain;      /* same hash bucket, or the next free one */
    uint32_t node_next;  /* on the same node, or in the same waiting list */
    uint32_t slot;       /* progress, or NONE */
    uint32_t current;    /* INSTALL: update under way */
    uint32_t begun;      /* INSTALL: no update before this one is still to do */
    uint32_t service;    /* SUSPEND: the id of the one that `why` is about */
    uint32_t trial_node; /* SUSPEND: cau_action.target */
    int32_t error;
    uint8_t kind, plugin, mode, state, code;
    uint8_t why; /* enum cau_reason: the cause of its failure, where there is one to be told */
    uint8_t boot, soft; /* RESTART: what it began */
    bool bans_copies;   /* these two as in cau_action */
    bool others_out;
    bool clear_failures, has_marks;
    uint8_t excused;
    bool cancel, answered;
    bool stack_stopped; /* INSTALL: by this operation, which starts it again */
    bool hindered;      /* a full disk or a broken repository: this piece of work fails */
};

/* What has become of one update within one operation. */
enum { LEFT_OUT, TO_DO, DONE_OK, DONE_FAILED, DONE_CANCELED, OFFERED };

struct coord {
    uint32_t run;         /* of its latest lock write */
    cau_msec clock_start; /* its clock at the world's moment 0 */
    uint64_t lock_mark;   /* of the lock as it has last written it */
    uint64_t looked;      /* stamp of the last sample; 0: take all facts anew */
    uint64_t asked_of;    /* the state of the membership that the observers were chosen in, or 0 */
    uint64_t votes_of;    /* the state of the membership that `votes` were taken from, */
    uint32_t votes_by;    /* and whose partition it is */
    struct cau_votes votes;
    struct cau_view view; /* on its way; its nodes are in flying() */
    struct cau_view told; /* the last one that arrived */
    uint32_t observer[CAU_OBSERVERS_MAX];
    uint32_t cut;
    struct due due[TIMER_KINDS - TIMER_LOOK];
    uint64_t logged;            /* rows of progress that its lock writes renewed; the last ones: */
    uint32_t log[PROGRESS_LOG]; /* where they begin */
    uint64_t log_from;          /* before so many, all may have been renewed */
    uint32_t written;           /* version of the progress written last, or 0 */
    uint64_t recent[RECENT];    /* operations answered last, */
    uint64_t recent_highest;    /* and the highest id of any answered so far: most are higher */
    uint32_t recent_next;
    bool alive, started, known;
    bool has_copy_facts; /* some copy adds to the facts of its node */
    bool is_rival;       /* what it sends is carried out by no helper of Caucus */
    bool whole;          /* a whole view was asked for, */
    bool whole_flying;   /* and this is the one on its way */
};

struct fault_truth {
    uint32_t count;    /* times it happened */
    uint32_t active;   /* on how many nodes, or 0 and 1 */
    uint32_t cause;    /* with a probability: the node whose operation made it strike last */
    uint32_t waits_on; /* an active fault of an operation: the node that it struck last */
    bool armed;        /* waits for a state */
};

/* What was last made out of all nodes' membership, and out of which state of it. */
struct summary {
    uint64_t best_of;
    struct sim_best best;
};

/* See services/patroni.c. */
struct patroni {
    uint32_t leader; /* the role that holds the leader key, or NONE */
    uint32_t timer_key, timer_demotion;
};

struct sim_world {
    const struct scenario *scenario;
    const struct sim_ports *ports;
    struct sim_chance chance;
    struct cau_quorum_rules rules;
    struct cau_lock lock_told; /* the lock as last reported to the watch */
    sim_nsec now;
    sim_nsec due; /* the first note of any coordinator */
    uint64_t note_seq, work_seq, ring_seq;
    struct sim_counts counts;
    uint64_t stamp;      /* rises with every visible change */
    uint64_t membership; /* rises whenever a node's stack, ring, quorum or standby has changed */
    uint32_t part_count, part_free; /* partitions in use at most, and the first free one of them */
    uint32_t strongest;             /* the one that may fence, or NONE */
    uint32_t client_site;           /* see clients.c */
    uint32_t replica_free;
    uint32_t out; /* members that are not running or suspended by a run */
    uint32_t absent_count;
    uint32_t storage_bad; /* nodes whose storage is degraded or resyncing */
    size_t size, progress_max;
    size_t node_words; /* of a set of nodes */
    size_t at_quorum, at_witness, at_votes, at_part_of, at_parts, at_homes, at_site_end, at_moved,
        at_outside, at_offers, at_least_offers, at_replicas, at_slots, at_blobs, at_roles,
        at_restless, at_away, at_wishes, at_absent, at_ops, at_outcomes, at_hash, at_notes, at_heap,
        at_coords, at_flying, at_known, at_list, at_touched, at_taken, at_unmarked, at_faults,
        at_fault_nodes, at_asked, at_sites, at_mark_changes, at_installed_in, at_incidents,
        at_suspects, at_marks, at_suspect_states, at_withdrawn_at, at_have, at_tries, at_scans,
        at_updates, at_scratch, at_left, at_ids, at_services, at_promotable, at_affected,
        at_compared, at_stranded, at_supposed, at_noted_services, at_noted_nodes, at_noted_counts,
        at_noted_hosts, at_described, at_hosts, at_instances, at_planned_hosts, at_failures,
        at_records, at_summary, at_harmful, at_copies, at_earlier_records, at_copy_records,
        at_successions, at_prospects;
    uint32_t note_capacity, notes_used, note_free, note_count; /* used: at most, so far */
    struct queued front[FRONT + 1]; /* the latest first, from 1; 0 is never due */
    uint32_t front_count;           /* 0 only if the heap is empty too */
    uint32_t op_capacity, ops_used, op_free, hash_size;
    uint32_t fault_nodes;
    uint32_t harmful_count;
    uint32_t copy_count;     /* promotable roles */
    uint32_t database_count; /* promotable services */
    bool has_hazards;        /* some service may be refused [SPEC 9.26] */
    uint32_t timer_settle_soon;
    uint32_t timer_window;
    struct patroni patroni;
    sim_nsec alerts_until;          /* outside gates say "not now" until then */
    sim_nsec last_missed_at;        /* the latest `missed_at` of any node */
    sim_nsec lost_until;            /* see sim_world_lost_until */
    uint64_t unnumbered;            /* operations so far that have no id */
    uint32_t blocked, watched;      /* lists of operations */
    uint32_t request;               /* requests posted so far */
    uint32_t request_last;          /* the last of them, in the scenario */
    uint32_t services_available;    /* how many have service.available */
    uint32_t acting;                /* role actions under way */
    uint32_t fencing[FENCE_STATES]; /* nodes in each state, except FENCE_NONE */
    uint32_t failed_roles;          /* in SIM_ROLE_FAILED */
    uint32_t armed_operations;      /* faults that wait for a stop or a start */
    uint32_t place, supposed_place; /* whose primaries the scheduler wants; or NONE */
    bool fencing_has_failed;        /* at some time */
    bool stalled; /* a member was lost during the transition, and is not missed yet */
    bool aborted; /* see transition.c */
    bool quorate; /* some partition is */
    bool witness_up;
    bool ways_moved;       /* somebody can reach another one than at the last settling */
    uint32_t witness_lost; /* faults that take it away */
    uint32_t repository_broken, slow_links, maintenance; /* faults that are active */
    uint32_t obstacles; /* what can be in a coordinator's way: active faults, and nodes that do not
                           let everybody in */
    bool roles_dirty, idle, look_dirty;
    bool follows_lift;         /* the cluster has not been idle since a node lifted its ban */
    bool ahead;                /* sim_world_steps may go on to the next moment */
    struct cau_guid noted_run; /* whose baselines the nodes have, */
    bool notes_count;          /* and whether that run holds the lock or rests */
    uint64_t sequence;         /* orders baselines and outages */
    uint32_t counted_services; /* rows of noted_counts */
    uint32_t roles_nowhere;    /* OFF or LOST */
    uint32_t roles_queued;
    uint32_t installing_runs, last_installing_run; /* their number, and its tag */
    uint32_t undo_chooser; /* 1 + the last rollback's coordinator that wrote the lock, or 0 */
    uint32_t marked_nodes;
    bool has_suspects;      /* or has had them */
    bool retries_likely;    /* struct cau_retry, as of the latest scan */
    bool culprits_gone;     /* likewise */
    uint8_t retry_incident; /* 1 + its index, or 0 */
    bool score_withdrawn;   /* a replica's stop has just begun, and its agent does that first */
    bool has_replicas, has_unmanaged, any_stranded, any_migration_failed;
    bool has_service_events; /* scenario_has_service_events() */
    bool starts_can_fail;    /* or that is so: the tables `failures` and `records` exist */
    bool has_triggers;       /* a fault, request or coordinator waits for a state */
    bool faults_stopped;     /* see sim_world_stop_faults */
    sim_nsec trace_offset;   /* the time in the failure trace at which the run started */
};

/* The table that is used most follows the head, and needs no offset. */
static inline struct node *nodes(const struct sim_world *w)
{
    return (struct node *)(uintptr_t)(w + 1);
}

#define TABLE(name, type)                                                                          \
    static inline type *name(const struct sim_world *w)                                            \
    {                                                                                              \
        return (type *)(void *)((char *)(uintptr_t)w + w->at_##name);                              \
    }
TABLE(quorum, struct cau_quorum_node) /* only `quorate` is always current: use sim_quorum() */
TABLE(witness, struct cau_quorum_witness)
TABLE(votes, uint8_t)
TABLE(part_of, uint32_t) /* per node: its partition as of the last settling, or NONE */
TABLE(parts, struct part)
TABLE(homes, uint32_t)    /* per lowest site: the partition of those there that are not isolated */
TABLE(site_end, uint32_t) /* per node: the next node that is of another site */
TABLE(moved, uint64_t)    /* set of nodes whose stack came or went since the last settling */
TABLE(outside, uint64_t)  /* set of nodes that are not in the strongest partition */
TABLE(least_offers, uint32_t) /* per OFFERS_BLOCK of nodes: the least of their offers */
TABLE(offers, uint32_t)       /* per node: its load, if it may be given roles; else NONE */
TABLE(replicas, struct replica)
TABLE(slots, struct slot)
TABLE(blobs, unsigned char)
TABLE(roles, struct role)
TABLE(services, struct service)
TABLE(promotable, uint64_t) /* set of services */
TABLE(compared, uint64_t)   /* set of services that can differ from a baseline */
TABLE(affected, uint64_t)   /* set of services that the drain in question touches */
TABLE(stranded, uint64_t)   /* set of guarded services that are down, with an instance nowhere */
TABLE(supposed, uint32_t)   /* per role: its wish in a what-if; only with a placement */
TABLE(noted_services, uint64_t)                /* per node, the set of services in its baseline; */
TABLE(noted_nodes, uint64_t)                   /* the same per service */
TABLE(noted_counts, struct cau_service_note)   /* per (row of a service, node) */
TABLE(noted_hosts, struct cau_levels)          /* likewise: of all nodes */
TABLE(described, struct described)             /* per row of a service */
TABLE(hosts, struct cau_levels)                /* likewise: the levels of all nodes now */
TABLE(instances, uint8_t)                      /* per (row of a service, node): enum cau_instance */
TABLE(planned_hosts, struct cau_levels)        /* of all nodes, while a note is written */
TABLE(copies, struct cau_copy)                 /* of one service, while their records are updated */
TABLE(earlier_records, struct cau_copy_record) /* likewise */
TABLE(successions, struct cau_succession)      /* per (coordinator, promotable service) */
TABLE(copy_records, struct cau_copy_record)    /* per (coordinator, promotable role) */
TABLE(failures, uint8_t) /* per (node, service), if starts can fail: START_FAILED, .. */
TABLE(records, struct service_record) /* likewise */
TABLE(asked, bool)                    /* per request that waits for a state: it has come */
TABLE(restless, uint64_t)             /* set of roles that may want something */
TABLE(away, uint64_t)                 /* set of roles that have an `away_from` */
TABLE(wishes, uint32_t) /* per role: where the placement has it, NONE nowhere, or SIM_ANYWHERE */
TABLE(absent, uint64_t) /* set of nodes that were there at the beginning and are not now */
TABLE(prospects, struct prospect) /* per role, if any is tied; scratch space */
TABLE(ops, struct op)
TABLE(outcomes, uint8_t)
TABLE(hash, uint32_t)
TABLE(notes, struct note)
TABLE(heap, struct queued)
TABLE(coords, struct coord)
TABLE(flying, struct cau_node_facts)
TABLE(known, struct cau_node_facts)
TABLE(list, struct cau_node_facts)
TABLE(touched, uint64_t)  /* per coordinator, a set of nodes: facts to be taken at the next look; */
TABLE(taken, uint64_t)    /* taken, and not yet compared with what it knows; */
TABLE(unmarked, uint64_t) /* lock_mark to be taken at the next look at the whole */
TABLE(faults, struct fault_truth)
TABLE(fault_nodes, uint32_t)                /* one count per (fault, node): occurrences drawn */
TABLE(sites, uint32_t)                      /* lowest site that each is connected with */
TABLE(mark_changes, struct cau_mark_change) /* per (coordinator, node): of its latest lock write */
TABLE(installed_in, uint32_t)               /* per (node, update): the run */
TABLE(incidents, struct cau_incident)       /* these four are the store of incidents */
TABLE(suspects, struct cau_suspect)
TABLE(marks, struct cau_mark)
TABLE(suspect_states, uint8_t)
TABLE(withdrawn_at, sim_nsec) /* per update: when a later version appears, or SIM_NEVER */
TABLE(have, uint16_t)         /* per (node, update): HAVE_* */
TABLE(tries, uint32_t)        /* per (node, update): installations; then stagings */
TABLE(scans, uint32_t)        /* per (node, plug-in) */
TABLE(updates, struct cau_update)
TABLE(scratch, uint32_t) /* six numbers per node, one per site */
TABLE(left, uint32_t)
TABLE(ids, uint64_t)           /* 64-bit ids of the updates, by index */
TABLE(summary, struct summary) /* one */
TABLE(harmful, uint32_t)       /* the updates that break or destabilize a service */
#undef TABLE

static inline bool sim_is_patroni(const struct sim_world *w)
{
    return w->scenario->patroni.given;
}

/* The partition that a node is in, or NONE. */
static inline uint32_t sim_part(const struct sim_world *w, uint32_t node)
{
    return nodes(w)[node].fresh ? NONE : part_of(w)[node];
}

/* Members of a unanimous partition are brought up to date only when that is needed. */
static inline void sim_quorum_catch_up(const struct sim_world *w, uint32_t node)
{
    uint32_t in = sim_part(w, node);

    if (in != NONE && parts(w)[in].unanimous) {
        cau_majority_catch_up(&w->rules, &quorum(w)[node], &parts(w)[in].majority);
    }
}

/* What a node knows of quorum. */
static inline const struct cau_quorum_node *sim_quorum(const struct sim_world *w, uint32_t node)
{
    sim_quorum_catch_up(w, node);
    return &quorum(w)[node];
}

/* Its ring, or 0. */
static inline uint64_t sim_ring(const struct sim_world *w, uint32_t node)
{
    uint32_t in = sim_part(w, node);

    return in == NONE ? 0 : parts(w)[in].ring;
}

static inline uint8_t *sim_failures_of(const struct sim_world *w, uint32_t node)
{
    return failures(w) + (size_t)node * w->scenario->service_count;
}

static inline struct service_record *sim_record_of(const struct sim_world *w, uint32_t service,
                                                   uint32_t node)
{
    return records(w) + (size_t)node * w->scenario->service_count + service;
}

/* SCENARIO_INFINITY after a failed start. */
static inline uint32_t sim_fail_count(const struct sim_world *w, uint32_t service, uint32_t node)
{
    return nodes(w)[node].fail_counts > 0 ? sim_record_of(w, service, node)->fail_count : 0;
}

/* By the cluster's clock; 0 if no failure is on record. */
static inline cau_msec sim_last_failure(const struct sim_world *w, uint32_t service, uint32_t node)
{
    return nodes(w)[node].fail_counts > 0 ? sim_record_of(w, service, node)->last_failure : 0;
}

/* The worst failure on record. */
static inline enum cau_failure sim_failure_kind(const struct sim_world *w, uint32_t service,
                                                uint32_t node)
{
    if (sim_fail_count(w, service, node) == 0) {
        return CAU_FAILURE_NONE;
    }
    return sim_failures_of(w, node)[service] & START_FAILED ? CAU_FAILURE_START
                                                            : CAU_FAILURE_MONITOR;
}

static inline struct cau_failures sim_failures_on_record(const struct sim_world *w,
                                                         uint32_t service, uint32_t node)
{
    return (struct cau_failures){.last = sim_last_failure(w, service, node),
                                 .count = sim_fail_count(w, service, node),
                                 .kind = (uint8_t)sim_failure_kind(w, service, node)};
}

/* Has an administrator banned the service from the node? */
static inline bool sim_is_banned(const struct sim_world *w, uint32_t service, uint32_t node)
{
    return w->has_service_events && sim_record_of(w, service, node)->bans > 0;
}

static inline bool sim_service_exists(const struct sim_world *w, uint32_t service)
{
    return !services(w)[service].absent;
}

/* Is the service absent, banned from the node, or at its migration threshold there? */
bool sim_service_is_excluded(const struct sim_world *w, uint32_t service, uint32_t node);
/* Does a run keep the node's outdated copy of the service stopped [SPEC 9.24]? */
bool sim_copy_is_banned(const struct sim_world *w, uint32_t service, uint32_t node);

static inline bool sim_role_is_excluded(const struct sim_world *w, uint32_t role, uint32_t node)
{
    return w->has_service_events &&
           sim_service_is_excluded(w, w->scenario->roles[role].service, node);
}

static inline bool sim_is_impaired(const struct sim_world *w, uint32_t node,
                                   enum scenario_impairment kind)
{
    return (nodes(w)[node].impaired & 1u << kind) != 0;
}

/* Neither constraints, attributes nor failures keep the role off the node. */
static inline bool sim_role_allowed(const struct sim_world *w, uint32_t role, uint32_t node)
{
    const struct scenario_role *s = &w->scenario->roles[role];

    return (s->node_count == 0 || scenario_role_may_run(s, node)) &&
           (!sim_is_impaired(w, node, IMPAIRED_HOSTING) || roles(w)[role].node == node) &&
           !(nodes(w)[node].has_failures &&
             (sim_failures_of(w, node)[s->service] & START_FAILED)) &&
           !sim_role_is_excluded(w, role, node) &&
           !(nodes(w)[node].banned_copies > 0 && sim_copy_is_banned(w, s->service, node));
}

/* The promotable service whose primary the role goes with, or NONE. */
static inline uint32_t sim_role_followed(const struct sim_world *w, uint32_t role)
{
    uint32_t leader = roles(w)[role].leader;

    return leader != NONE && w->scenario->roles[leader].promotable
               ? w->scenario->roles[leader].service
               : NONE;
}

enum {
    HAVE_STAGED = 1,
    HAVE_INSTALLED = 2,
    HAVE_WANTED = 4,
    HAVE_HALF = 8,          /* installed */
    HAVE_UNFINISHED = 16,   /* the package manager reports that, and offers to finish it */
    HAVE_REPLACED = 32,     /* a later version is installed */
    HAVE_DAMAGE = 64,       /* it was rolled back, and its harm stays */
    HAVE_NO_WAY_BACK = 128, /* it cannot be rolled back */
    HAVE_UNSEEN = 256,      /* it had not appeared yet at the latest scan, so it is not staged */
    HAVE_CHOSEN = 512,      /* the world's undo_chooser undoes the run that installed it */
};

#include "sim/world/parts.h"

#endif
