/* The core's one block of memory, and who may touch which part of it. Internal to core/.
 *
 *     head | nodes | plan's nodes | order | timer heap | active list | update pool | tally
 *
 * No pointers: arrays are found by offset, lists by index, so a copy of the block is a checkpoint.
 * The plan lies before `now`; everything from `now` to the tally is state and is what cau_digest
 * covers. */
#ifndef CAU_STATE_H
#define CAU_STATE_H

#include "core/caucus.h"

#define CAU_NONE UINT32_MAX

/* How long things are waited for that have no option of their own. */
#define CAU_PREFLIGHT_MS    60000  /* for a settled, quorate view before the lock */
#define CAU_OBSERVE_MS      60000  /* without news this long, look */
#define CAU_RETRY_MS        10000  /* between two tries of something that did not answer */
#define CAU_SUSPEND_POLL_MS 30000  /* between two suspends refused for degraded storage */
#define CAU_SETTLE_LOOK_MS  500    /* between two looks whether the claim is everywhere */
#define CAU_LOCK_OP_MS      60000  /* deadline of one lock operation */
#define CAU_LOCK_GIVE_UP_MS 600000 /* for a store that does not answer with quorum */
#define CAU_REPORT_MS       120000 /* deadline of storing the report */
#define CAU_EFFECT_MS       60000  /* sent this long ago without an effect: it never arrived */
#define CAU_DOWN_MS         60000  /* after a stop: for a node that is down, from its end */
#define CAU_PROOF_MS        120000 /* from an operation's OK to the view that proves it */
#define CAU_NOT_NOW_MS      60000  /* until whoever said "not now" is asked again */
#define CAU_QUIET_MS        15000  /* a wait for a measurement that is shorter is not reported */
#define CAU_FAILOVER_MS     600000 /* at the closing look, for a failover that is under way */
#define CAU_OBSERVATION_MS  600000 /* for a service that has recovered to fail again */
#define CAU_LEFT_TRIES      6      /* resumes of a node that failed while it was out */

/* An irreversible action passes the barrier: guard, lock write, fresh view, guard again. */
enum cau_barrier { CAU_BARRIER_SHUT, CAU_BARRIER_WANTED, CAU_BARRIER_WRITING, CAU_BARRIER_OPEN };

/* What a node is about to do or did last, as a successor must know it. Part of the progress format.
 */
enum cau_intent {
    CAU_INTENT_NONE,
    CAU_INTENT_SUSPEND,
    CAU_INTENT_INSTALL,
    CAU_INTENT_RESTART,
    CAU_INTENT_RESUME,
};

/* Where an operation stands whose success (of a restart: whose failure) only views can prove. */
enum cau_phase { CAU_PHASE_READY, CAU_PHASE_SENT, CAU_PHASE_PROOF, CAU_PHASE_PAUSE };

/* The next six enumerations are part of the progress format. */

/* What the run may have done to a node in any attempt, as a set of bits. */
enum cau_work {
    CAU_WORK_DRAIN = 1 << 0, /* a suspend was sent, and is not known to have had no effect */
    CAU_WORK_INSTALL = 1 << 1,
    CAU_WORK_RESTART = 1 << 2,
};

/* Who has taken a node out of service, as far as its turn goes by that. */
enum cau_out {
    CAU_OUT_NO,
    CAU_OUT_OTHER, /* somebody else, before its attempt; it stays so */
    CAU_OUT_OURS,  /* a suspend of ours may have reached it, and it is not yet resumed */
    CAU_OUT_LEFT,  /* likewise, and it has its result */
};

/* What has become of the last restart that the run has ordered. */
enum cau_reboot {
    CAU_REBOOT_NONE,    /* there was none, or it has failed */
    CAU_REBOOT_ORDERED, /* and not yet proved */
    CAU_REBOOT_LOST,    /* the node was not back in time, nor has it been since */
    CAU_REBOOT_PROVED,
};

/* Whether a node has to restart. */
enum cau_restart_need {
    CAU_NEED_NONE,
    CAU_NEED_DUE,       /* in this attempt */
    CAU_NEED_POSTPONED, /* it is left to the next run */
};

/* Whose updates wait for that restart, as a set of bits. With none, only the policy asks for it. */
enum cau_restart_for {
    CAU_FOR_EARLIER_RUN = 1 << 0,
    CAU_FOR_THIS_RUN = 1 << 1,
};

/* The watch over a node that the run has changed [SPEC 11.1]. */
enum cau_watch {
    CAU_WATCH_OFF,     /* it is unchanged, or being worked on */
    CAU_WATCH_ON,      /* its present boot must last */
    CAU_WATCH_RESTED,  /* nobody has watched it since the last window */
    CAU_WATCH_AWAY,    /* it is watched again once it is back in service */
    CAU_WATCH_CRASHED, /* it has failed for going down, and its return is waited for */
    CAU_WATCH_LOST,    /* that wait has timed out */
};

/* Why the watch has yet to judge a node. No further node starts meanwhile [SPEC 11.1]. */
enum cau_doubt {
    CAU_DOUBT_NONE,
    CAU_DOUBT_DOWN,
    CAU_DOUBT_RETURN,
    CAU_DOUBT_SERVICES,
    CAU_DOUBT_OBSERVING, /* a service has recovered from one failure [SPEC 9.17] */
};

/* How storage holds up a node's drain [SPEC 1.3]. */
enum cau_obstacle { CAU_OBSTACLE_NONE, CAU_OBSTACLE_REPAIR, CAU_OBSTACLE_REFUSAL };

/* The steps of the closing look [SPEC 11.5]. */
enum cau_closing {
    CAU_CLOSING_NOT_BEGUN,
    CAU_CLOSING_LOOKING,
    CAU_CLOSING_JUDGING,
    CAU_CLOSING_JUDGED,
    CAU_CLOSING_JUDGING_AGAIN,
    CAU_CLOSING_LISTING,
};

/* What an update has to do with suspects, as a set of bits [SPEC 10]. */
enum cau_row_kind {
    CAU_ROW_OFFERED_SUSPECT = 1 << 0,
    CAU_ROW_OWN_SUSPECT = 1 << 1, /* these four are withheld: undone on this node, */
    CAU_ROW_ON_TRIAL = 1 << 2,    /* installed on another marked node, */
    CAU_ROW_RETRY = 1 << 3,       /* due for a try, */
    CAU_ROW_AFTER_RETRY = 1 << 4, /* or kept apart from that try */
    CAU_ROW_UNFINISHED = 1 << 5,  /* the latest scan or installation found it half installed */
};

/* Does the node get the suspects that are due for a try? [SPEC 10.9] */
enum cau_retry_phase { CAU_RETRY_NOT_BEGUN, CAU_RETRY_ACTIVE, CAU_RETRY_OVER };

struct cau_row { /* one update of one node */
    uint64_t id;
    uint32_t next;
    uint8_t plugin;
    uint8_t outcome; /* enum cau_update_outcome of its last installation; OFFERED = none yet */
    uint8_t returns; /* how often it was offered again after it had succeeded */
    bool offered;    /* by the latest scan */
    bool tried;      /* an installation was begun whose result is unknown */
    bool failed_now; /* failed in this attempt: not tried again in it */
    bool long_hint;
    bool feature;   /* changes the feature set */
    bool stack;     /* replaces the cluster stack */
    uint8_t kinds;  /* enum cau_row_kind, by the latest scan */
    bool announced; /* its UpdateInfo is written */
    bool withheld;  /* by the latest scan; it is not `offered` then */
};

/* A node's flags are grouped by lifetime, longest first. Each group is reset by one assignment, so
 * none may have padding: the digest covers every byte. check.c asserts the legal combinations. */
#pragma GCC diagnostic push
#pragma GCC diagnostic error "-Wpadded"

/* For the whole run: a successor reads them from the progress record. */
struct cau_node_stored {
#define STORED_FLAG(name, bit) bool name;
#include "core/stored_flags.def"
    uint8_t work;         /* enum cau_work */
    uint8_t out;          /* enum cau_out */
    uint8_t reboot;       /* enum cau_reboot */
    uint8_t restart_need; /* enum cau_restart_need */
    uint8_t restart_for;  /* enum cau_restart_for */
    uint8_t watch;        /* enum cau_watch */
    uint8_t checks_due;   /* enum cau_check_kind: those that `unchecked` stands for */
    uint8_t waited_for;   /* enum cau_reason: what held it up in earlier windows [SPEC 2.14], */
    uint8_t reserved[1];
    uint32_t waited_s;  /* and for how many seconds */
    uint32_t trouble_s; /* when it first failed or went down: 1 + seconds into the run, or 0 */
};

/* For as long as this coordinator, or a replay of its journal, drives the run. */
struct cau_node_local {
    bool known;             /* a view has had its facts */
    bool fenced;            /* that is why it is gone, if it is */
    bool unfenced, blocked; /* as last reported [SPEC 9.21] */
    bool details_missing;   /* of a predecessor's updates only the numbers are known */
    bool result_owed;       /* its NodeResult is still to be written */
    bool unrecovered;       /* its services did not come back in time */
    bool on_trial;          /* it was marked when the order was made [SPEC 10.3] */
    bool mark_was_deleted;  /* and the services of that mark were deleted then */
    bool installed_unseen;  /* an installation was begun whose result never came */
    bool booted;            /* it has booted since it was first worked on */
    bool fix_offered;       /* a scan has listed a later version of a likely culprit */
    bool can_complete;      /* a scan has offered to complete an unfinished package */
    bool had_further_turn;  /* for updates that were withheld in its first one */
    uint8_t retry;          /* enum cau_retry_phase */
    uint8_t allowed;        /* enum cau_allowed_suspects: the mode of its latest scan */
    uint8_t recorded;       /* cau_facts_code() of its last CAU_REC_NODE_FACTS, or 0 */
};

/* Until the lock is taken anew: after a takeover, a replay or a rest. */
struct cau_node_epoch {
    uint64_t op;                         /* the one operation in flight that is not scan or stage */
    uint64_t plugin_op[CAU_PLUGINS_MAX]; /* scans and stages in flight */
    cau_msec not_now_since;  /* a gate or script has reported "not now" since then, or CAU_NEVER */
    cau_msec deferred_until; /* it waits for a window from then on, for "not now"; or 0 */
    cau_msec repair_ms;      /* how long its next drain has waited for the repair of storage */
    cau_msec refusal_ms;     /* how long storage has refused its suspends, in all attempts */
    cau_msec doubt_since; /* the watch has been able to judge its doubt since then, or CAU_NEVER */
    cau_msec observed_ms; /* of its period of observation, before doubt_since */
    cau_msec repaired_ms; /* likewise, of the time that its services have for their repair */
    uint8_t doubt;        /* enum cau_doubt */
    uint8_t doubt_reported; /* enum cau_reason */
    uint8_t resume_tries;   /* since it was left suspended */
    bool in_turn;           /* admitted: its update is under way */
    bool scanned;           /* scanned and staged for the coming or present attempt */
    bool first_scan;        /* the run waits for its first scan and staging */
    bool to_recover;        /* it was out when its coordinator was lost: see node/recover.c */
    bool deferred;          /* it has let others go first because its drain was refused */
    bool dropped;           /* it went down in its turn, and is resumed as soon as it is back */
    bool failure_reported;  /* a service has newly failed on it */
    bool awaits_verdict;    /* it has passed its turn, and will get a further one [SPEC 10.8] */
    uint8_t reserved[5];
};
#define CAU_NEW_EPOCH                                                                              \
    ((struct cau_node_epoch){.not_now_since = CAU_NEVER, .doubt_since = CAU_NEVER})

/* Until its next attempt begins. */
struct cau_node_attempt {
    cau_msec refused_since; /* the what-if has refused its drain since then, or CAU_NEVER */
    uint32_t error_service; /* that `error` is about, or 0 */
    uint16_t suspend_tries;
    uint8_t plugins_failed; /* a bit for each plug-in with a failure */
    uint8_t plugins_broken; /* a bit for each plug-in that must not install any more */
    bool drain_unproven;    /* taken over during its drain: it is scanned once that is over */
    bool drains_first;      /* although the plug-ins install live */
    bool installed_any;     /* in this pass something may have been installed */
    bool touched;           /* an installation or a restart was begun */
    bool install_unknown;   /* an installation gave no result, so a restart may be owed */
    bool inherited;         /* and that installation was a predecessor's */
    bool watched;           /* the last canary: it stays at the gates for canary_soak */
    bool drained_before;    /* CAU_WORK_DRAIN before the suspend in flight */
    bool is_further;        /* it begins the further turn of SPEC 10.8 */
    bool gates_passed;      /* after the node's return */
    bool check_skipped;     /* its services could not be judged, or a stop has cut its soak short */
    uint8_t reserved[5];
};
#define CAU_NEW_ATTEMPT ((struct cau_node_attempt){.refused_since = CAU_NEVER})

/* Until it enters its next state. */
struct cau_node_step {
    cau_msec limit;           /* end of the present wait, or CAU_NEVER */
    cau_msec blocked_since;   /* first refusal of the present wait, or CAU_NEVER */
    cau_msec inactive_since;  /* a result or evidence is overdue since then, or CAU_NEVER */
    cau_msec unmanaged_since; /* the cluster cannot manage its services, or CAU_NEVER */
    cau_msec unmanaged_ms;    /* Resuming: how long it could not before that, in the present wait */
    cau_msec obstacle_since;  /* `obstacle` is accounted for up to then, or CAU_NEVER */
    uint8_t obstacle;         /* enum cau_obstacle */
    uint8_t barrier;          /* enum cau_barrier */
    uint8_t phase;            /* enum cau_phase */
    uint8_t failback_tries;
    bool others_were_out; /* Suspending: when the suspend was sent */
    bool refused_alone;   /* its last suspend ended with LastSpare while no other node was out */
    bool stack_stopped;   /* Installing: by the installation in flight */
    bool resume_unknown;  /* Resuming: the result is awaited, or was not OK */
    bool returned;        /* Resuming: back in service, see node/service_return.c */
    bool failback_due;    /* Resuming: the list of roles that are away has to be cleared */
    bool had_standby;     /* Resuming: somebody else has put it into standby since its return */
    uint8_t reserved[5];
};
#define CAU_NEW_STEP                                                                               \
    ((struct cau_node_step){.limit = CAU_NEVER,                                                    \
                            .blocked_since = CAU_NEVER,                                            \
                            .inactive_since = CAU_NEVER,                                           \
                            .unmanaged_since = CAU_NEVER,                                          \
                            .obstacle_since = CAU_NEVER})

/* What this coordinator's lock writes do to the node's mark. */
struct cau_node_mark {
    uint32_t service;
    uint8_t op, why, checks; /* as in cau_mark_change */
    bool inherited;          /* it is set for abandoned_run */
    bool doubtful;
    uint8_t zero[3];
};

/* What this coordinator has seen happen to the node's services [SPEC 9.17, 9.18]. */
struct cau_node_events {
    cau_msec failed_at;           /* as in the facts */
    cau_msec old_failure_at;      /* of the last one before the run worked on the node, or 0 */
    uint32_t failed_service;      /* the last one that has failed its monitor once, or 0 */
    uint32_t earlier_service;     /* the one before that, or 0 */
    uint32_t unstable_service;    /* kept failing before the run changed the node, or 0 */
    uint32_t unstartable_service; /* could not start there by then, or 0 */
    uint32_t changed_service;     /* with `change`: the last one that was reported */
    uint8_t change;
    bool observing;         /* the period of observation has yet to pass */
    bool repeated;          /* failed_service counts as failed */
    bool migration_handled; /* the node has reacted to cau_core.failed_migration */
    bool restart_reported;  /* as ColdRestart */
    bool failed_twice;      /* one service has failed more than once on this node */
    uint8_t zero[6];        /* in place of padding */
};

/* Its place in the lists of base/queue.c. */
struct cau_node_queue {
    cau_msec timer;   /* when to advance it again */
    uint32_t heap_at; /* place in the timer heap, or CAU_NONE */
    uint32_t dirty_next;
    bool dirty;
    bool yields; /* to the other nodes that are queued in this step */
    bool listed; /* in the active list */
    uint8_t reserved[5];
};

#pragma GCC diagnostic pop

struct cau_node {
    struct cau_node_facts facts;
    struct cau_node_queue queue;
    struct cau_node_step step;
    struct cau_node_attempt attempt;
    struct cau_node_epoch epoch;
    struct cau_node_events events;
    struct cau_node_mark mark;
    struct cau_node_stored stored;
    struct cau_node_local local;
    uint8_t state, status;
    cau_msec since;      /* when the present state was entered */
    cau_msec gone_since; /* not reachable or no member, or CAU_NEVER */
    cau_msec left_at;    /* when it last went down without our doing; 0: before the run, or never */
    cau_msec barrier_at;
    cau_msec score_due_at; /* a replica that has appeared may have its old score until then */
    cau_msec fenced_told;  /* the last fencing that was reported, or 0 */
    cau_msec returned_at;  /* the wait for its services began */
    cau_msec soak_since;   /* services that its drain has moved are soaked since then, or 0 */
    cau_msec idle_since;   /* the cluster has been idle after its drain or return, or CAU_NEVER */
    cau_msec suspended_at, first_suspended_at, suspended_ms;
    uint64_t boot_before;     /* the boot that must end: RESTART, or that must last */
    uint32_t rows, row_count; /* list head in the pool */
    uint32_t attempts;        /* 1 .. 1 + max_retries; 0 = none begun */
    uint32_t restarts;
    uint32_t taken_succeeded, taken_failed; /* updates counted by a predecessor */
    uint32_t feature_seen; /* its feature set when it was last seen as a member, 0 = never */
    uint32_t service;      /* that `why` is about, or 0 */
    uint8_t why;           /* why it waits now, or why it ended so */
    uint8_t error;         /* first failure of this attempt */
    uint8_t intent;        /* enum cau_intent */
    uint8_t plugin;        /* whose turn it is in serial scans, stages, installs */
    uint8_t restart_cause; /* enum cau_reason: why the command to restart failed, if known */
    uint8_t boot, soft;    /* enum cau_boot, cau_soft_boot: of the last restart */
    uint8_t refusal;       /* enum cau_reason: the what-if's last */
    uint8_t held_by;       /* enum cau_reason: who last said "not now", if not_now_since is set */
    uint8_t reserved[6];
};

enum cau_lock_step {
    CAU_LOCKS_NONE,
    CAU_LOCKS_READING,
    CAU_LOCKS_WATCHING, /* a foreign lock, until it expires */
    CAU_LOCKS_CLAIMING,
    CAU_LOCKS_SETTLING,
    CAU_LOCKS_LOOKING, /* for a quorate view after the settling */
    CAU_LOCKS_CONFIRMING,
    CAU_LOCKS_OWNED,
    CAU_LOCKS_RELEASING,
    CAU_LOCKS_RELEASED,
    CAU_LOCKS_LOST,
};

struct cau_lock_state {
    struct cau_lock value; /* what the store holds, as far as we know */
    struct cau_lock want;  /* of the write in flight */
    cau_msec at;           /* when to act next, or CAU_NEVER */
    cau_msec since;        /* when this effort began */
    cau_msec confirmed;    /* our last write that succeeded */
    cau_msec tell_at;      /* a write for `caucus status` is due then; or CAU_NEVER */
    uint64_t op;
    uint64_t epoch; /* ours, once claimed */
    uint8_t step;
    bool wanted; /* some barrier waits for a write */
    bool tell;   /* progress was made that a successor should know of */
    bool foreign_seen;
    bool took_over;     /* the progress of a predecessor was taken in */
    bool held_by_other; /* somebody else has had it since this run began to rest */
    uint8_t reserved[2];
};

/* The writes of bans: run/bans.c. */
struct cau_ban_state {
    uint64_t op;
    cau_msec ended_at;      /* of the last write */
    cau_msec retry_at;      /* after a write that has failed, or 0 */
    cau_msec reviewed_at;   /* when a view was last requested for a fresh score */
    cau_msec waiting_since; /* the end of the run, or its rest, has waited since; or CAU_NEVER */
    cau_msec wake_at;       /* or CAU_NEVER */
    uint32_t node, service; /* of the last write */
    uint32_t node_count;    /* nodes with a copy that has or needs a ban */
    bool refused;           /* the cluster has rejected a write */
    uint8_t reserved[3];
};

/* Which of our own nodes are taken for gone: those that are out now; all in their turn, as each of
 * them will be. */
enum cau_count { CAU_COUNT_OUT, CAU_COUNT_TURNS, CAU_COUNTS };

/* What is kept of all nodes together, sums over the active list among it: tally.c. */
struct cau_tally {
    uint32_t version; /* of what the list of changed nodes begins with; never 0 */
    uint32_t changed_count;
    uint32_t lost[CAU_COUNTS]; /* votes: of those that count and are members, */
    uint32_t away[CAU_COUNTS]; /* and of those that are not */
    uint32_t between[2];   /* nodes between two turns: those that are no members, and that are */
    uint32_t grouped[32];  /* nodes by conflict group */
    bool written;          /* this step wrote the lock: with the next one the list begins anew */
    uint32_t member_votes; /* of all nodes that are members, on the active list or not */
    uint32_t missing;      /* updated nodes that are gone and expected back, listed or not */
};

struct cau_tallied {  /* one of these for each node */
    uint32_t changed; /* the list's next node: at this place, not of this node */
    uint32_t version; /* of the list that this node is in */
    uint16_t votes;   /* as it is in the sums */
    uint8_t standing; /* likewise, bits: tally.c */
    uint8_t reserved[1];
};

struct cau_core {
    struct cau_plan plan; /* its `nodes` is NULL here */
    uint64_t plan_nodes_at, order_at, heap_at, active_at, pool_at, tallied_at; /* offsets */
    struct cau_tally tally;
    /* state */
    cau_msec now;
    cau_msec start;      /* the run's start, taken over from a predecessor */
    cau_msec own_start;  /* this coordinator's */
    cau_msec view_at;    /* of the newest view */
    cau_msec observe_at; /* when to look without being asked */
    cau_msec phase_limit;
    cau_msec warn_at, stop_at;
    cau_msec rest_until;        /* CAU_NEVER: until another coordinator goes on */
    cau_msec recover_at;        /* a whole view of this moment or later is awaited */
    cau_msec left_at;           /* when a member was last seen to leave, or 0 */
    cau_msec bystander_left_at; /* likewise one that was not updated, without our doing */
    cau_msec overdue_at;        /* when a restart that timed out unseen will be judged, or 0 */
    cau_msec failover_since;    /* the closing look first saw a failover then, or CAU_NEVER */
    uint64_t soaked_services;   /* cau_service_bit() of those that had a soak on an updated node */
    uint64_t next_op;
    uint64_t report_op;
    uint64_t level_op;
    cau_msec level_barrier_at;
    uint64_t request_acked; /* the newest request taken up */
    uint64_t request_owed;  /* taken up, to be acknowledged when a successor can know of it */
    uint64_t request_told;  /* the one that the write in flight tells of */
    uint64_t request_stale; /* the newest that was there before the run */
    struct cau_guid run;
    struct cau_guid abandoned_run; /* whose lock and progress this run has replaced */
    struct cau_lock_state lock;
    struct cau_ban_state bans;
    struct cau_votes votes;
    uint32_t dirty_head, dirty_tail;
    uint32_t heap_count;
    uint32_t active_count; /* nodes in their turn, and failed ones still suspended */
    uint32_t turn_count;
    uint32_t scan_count; /* nodes whose first scan and staging are not yet over */
    uint32_t done_count, failed_count, unclean_count;
    uint32_t succeeded_count; /* nodes */
    uint32_t spoiled_count;   /* nodes that lower the outcome: failed, or canceled by a stop */
    uint32_t owed_count;
    uint32_t degraded_count; /* nodes whose storage is not whole */
    uint32_t sbd_lost_count; /* members that cannot read their SBD disks */
    uint32_t unequal_count;  /* nodes that have not exactly one vote, as far as known */
    uint32_t order_next;     /* every node before this place has its result */
    uint32_t pool_free;
    uint32_t notes;
    uint32_t set_low, set_high; /* feature sets of members seen so far, 0 = none */
    uint32_t lost_count;        /* nodes that are not back from our restart */
    uint32_t failed_migration;  /* the first service whose live migration has failed, or 0 */
    uint32_t stop_service;      /* that stop_why is about, or 0 */
    uint32_t site_waiter;       /* the node that last reported SiteOrder, */
    uint32_t site_blocker;      /* and the one that it named */
    uint32_t mark_changes;      /* nodes with a mark.op */
    uint32_t doubt_count;       /* nodes with epoch.doubt */
    uint32_t closing_next;      /* the node with which the present step of the closing goes on */
    uint32_t trial_count;       /* nodes on trial; they lead the order */
    uint16_t auto_canaries;     /* how many were chosen for CAU_CANARY_AUTO; 0: none yet */
    uint16_t rests;             /* of the run, under all its coordinators */
    uint8_t state;
    uint8_t status;
    uint8_t why;
    uint8_t stop_why; /* why the run is stopping; CAU_WHY_NONE while it is not */
    uint8_t observer_count;
    bool whole_seen, settled, quorate, idle, cluster_maintenance;
    bool service_down, electing; /* as in the latest view */
    bool stop_requested;         /* also if the run was already stopping for another reason */
    bool paused;
    bool touched;
    bool started;
    bool after_replay;     /* the same coordinator goes on, after CAU_EV_TAKEOVER or a rest */
    bool some_success;     /* at least one update was installed somewhere */
    bool more;             /* the step's buffer was full: go on at once */
    bool recovered;        /* the progress taken in was made into states */
    bool feature_offered;  /* some update changes the feature set */
    bool any_unfinished;   /* some node has or had stored.unfinished */
    uint8_t taken_why;     /* stop_why of the progress taken in */
    uint8_t level_barrier; /* enum cau_barrier */
    uint8_t level_tries;
    uint8_t closing;      /* enum cau_closing */
    uint8_t closing_why;  /* enum cau_reason: why the closing look did not find a working cluster */
    uint8_t rest_why;     /* enum cau_reason */
    bool let_go;          /* of the lock, for a rest, and has not claimed it since */
    uint8_t rest_held_by; /* enum cau_reason: the "not now" behind the latest rest, if any */
    uint8_t windows_lost; /* to "not now", in a row */
    uint8_t lost_window_tag; /* of the latest of them */
    uint8_t idle_windows;    /* in a row, in which no node got any further [SPEC 2.14] */
    uint8_t idle_window_tag; /* of the latest window that was used, or counted as idle */
    bool gates_owed;         /* by some node */
    bool acquitted;          /* this coordinator has acquitted suspects */
};

/* ---- access ---- */
#define CAU_NODES_AT ((sizeof(struct cau_core) + 15u) / 16u * 16u) /* the first of the arrays */

static inline struct cau_node *cau_node_at(const struct cau_core *core, uint32_t i)
{
    return (struct cau_node *)((uintptr_t)core + CAU_NODES_AT) + i;
}
static inline const struct cau_plan_node *cau_plan_node_at(const struct cau_core *core, uint32_t i)
{
    return (const struct cau_plan_node *)((uintptr_t)core + core->plan_nodes_at) + i;
}
static inline uint32_t *cau_order(const struct cau_core *core)
{
    return (uint32_t *)((uintptr_t)core + core->order_at);
}
static inline uint32_t *cau_heap(const struct cau_core *core)
{
    return (uint32_t *)((uintptr_t)core + core->heap_at);
}
static inline uint32_t *cau_active(const struct cau_core *core)
{
    return (uint32_t *)((uintptr_t)core + core->active_at);
}
static inline struct cau_row *cau_row_at(const struct cau_core *core, uint32_t i)
{
    return (struct cau_row *)((uintptr_t)core + core->pool_at) + i;
}
static inline struct cau_tallied *cau_tallied_at(const struct cau_core *core, uint32_t i)
{
    return (struct cau_tallied *)((uintptr_t)core + core->tallied_at) + i;
}
static inline uint32_t cau_index(const struct cau_core *core, const struct cau_node *node)
{
    return (uint32_t)(node - cau_node_at(core, 0));
}
static inline bool cau_stopping(const struct cau_core *core)
{
    return core->stop_why != CAU_WHY_NONE;
}
static inline uint32_t cau_canary_count(const struct cau_core *core)
{
    uint32_t given = core->plan.policy.canary;
    return given == CAU_CANARY_AUTO ? core->auto_canaries : given;
}
/* Until when a node may be begun: from the run's start, whoever drives it now [SPEC 2.5]. */
static inline cau_msec cau_begin_until(const struct cau_core *core)
{
    return cau_msec_add(core->start, core->plan.policy.begin_until_ms);
}
static inline bool cau_was_worked_on(const struct cau_node *node)
{
    return node->stored.work != 0;
}
static inline bool cau_had_work(const struct cau_node *node, unsigned kinds)
{
    return (node->stored.work & kinds) != 0;
}
static inline bool cau_is_suspended(const struct cau_node *node)
{
    return node->stored.out >= CAU_OUT_OURS;
}
static inline bool cau_is_left_suspended(const struct cau_node *node)
{
    return node->stored.out == CAU_OUT_LEFT;
}
static inline bool cau_restart_ordered(const struct cau_node *node)
{
    return node->stored.reboot == CAU_REBOOT_ORDERED;
}
static inline bool cau_restart_lost(const struct cau_node *node)
{
    return node->stored.reboot == CAU_REBOOT_LOST;
}
static inline bool cau_restart_wanted(const struct cau_node *node)
{
    return node->stored.restart_need != CAU_NEED_NONE;
}
static inline bool cau_restart_postponed(const struct cau_node *node)
{
    return node->stored.restart_need == CAU_NEED_POSTPONED;
}
static inline bool cau_is_there(const struct cau_node *node)
{
    return node->facts.member && node->facts.clean && node->facts.reachable;
}
/* A node that is no member, but clean and reachable, may only be waiting for an election. */
static inline bool cau_facts_show_down(const struct cau_node_facts *facts)
{
    return !facts->member && !(facts->clean && facts->reachable);
}
/* Back is: in the membership, clean, start-up units up. */
static inline bool cau_is_up(const struct cau_node *node)
{
    return cau_is_there(node) && node->facts.startup_done;
}
static inline bool cau_in_sight(const struct cau_core *core, const struct cau_node *node)
{
    return core->observer_count > 0 && node->gone_since == CAU_NEVER;
}
static inline bool cau_services_in_doubt(const struct cau_node *node)
{
    return node->epoch.doubt == CAU_DOUBT_SERVICES || node->epoch.doubt == CAU_DOUBT_OBSERVING;
}
static inline bool cau_has_suspect_installed(const struct cau_node *node)
{
    return node->facts.suspects == CAU_SUSPECTS_INSTALLED ||
           node->facts.suspects == CAU_SUSPECTS_MIXED ||
           node->facts.suspects == CAU_SUSPECTS_UNDOING;
}
static inline cau_msec cau_observation_ms(const struct cau_core *core)
{
    return cau_msec_min(core->plan.policy.recover_limit_ms, CAU_OBSERVATION_MS);
}
/* Returns the service that has failed on the node in a way that stops the run, or 0. */
static inline uint32_t cau_failed_service(const struct cau_node *node)
{
    if (node->facts.service_failed != 0) {
        return node->facts.service_failed;
    }
    return node->events.repeated ? node->events.failed_service : 0;
}
static inline bool cau_lock_held(const struct cau_core *core)
{
    return core->lock.step == CAU_LOCKS_OWNED;
}

/* ---- check.c ---- */
void cau_check_node(const struct cau_core *core, const struct cau_node *node);
void cau_check_invariants(const struct cau_core *core);

#endif
