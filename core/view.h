/* A view: facts about the cluster at one moment, as somebody reported them. Never verdicts.
 *
 * "Rebooted", "drained", "idle for good" are conclusions, and conclusions are the core's. A view
 * lists the nodes that changed since the last one. `whole`: all were looked at, and the others are
 * as they were; the first such one lists all. Its arrays belong to the backend and are valid during
 * the step only. */
#ifndef CAU_VIEW_H
#define CAU_VIEW_H

#include "core/mark.h"

enum cau_node_kind {
    CAU_KIND_MEMBER,
    CAU_KIND_REMOTE, /* Pacemaker Remote, guest, bundle: refused until supported */
};

enum cau_standby {
    CAU_STANDBY_NO,
    CAU_STANDBY_OURS,  /* suspended by a run of Caucus, in standby or (NoDrain) in maintenance */
    CAU_STANDBY_OTHER, /* by somebody else, before or beside us */
};

/* The constraint that keeps an outdated copy of a database from being promoted [SPEC 9.24]. */
enum cau_ban {
    CAU_BAN_NONE,
    CAU_BAN_PROMOTION,
    CAU_BAN_INSTANCE, /* the copy may not even run */
    CAU_BAN_WAIVED,   /* a person has accepted the loss of writes */
};

static inline bool cau_ban_is_in_force(uint8_t ban)
{
    return ban == CAU_BAN_PROMOTION || ban == CAU_BAN_INSTANCE;
}

/* What an outdated copy is waiting for. Of a node's copies, the last one in this list counts. */
enum cau_ban_wait {
    CAU_BAN_WAIT_NONE, /* it does not run */
    CAU_BAN_WAIT_PRIMARY,
    CAU_BAN_WAIT_CATCH_UP,
    CAU_BAN_WAIT_LIFT,    /* it has caught up, so its node is about to lift the ban */
    CAU_BAN_WAIT_REBUILD, /* it has skipped writes, so only a person can repair it */
    CAU_BAN_WAIT_CLONE,   /* the same, because its primary has removed the log that it needs */
};

struct cau_node_facts {
    uint64_t boot_id;   /* differs after each boot; 0 = not known */
    uint64_t lock_mark; /* cau_lock_mark of the lock in the node's own copy of the store, as of
                         * the last OBSERVE after a claim of ours; 0 = free, or not known */
    uint64_t services;  /* cau_service_bit() of each guarded service that is active on it;
                         * may be 0 unless the policy has a soak or CAU_CANARY_AUTO */
    cau_msec fenced_at; /* when the cluster last switched it off, UTC; 0 = not known to have */
    cau_msec monitor_failed_at; /* of monitor_failed, by the cluster's clock; 0 = not known */
    cau_msec second_failed_at;  /* likewise, of the service that has failed before it */
    cau_msec third_failed_at;   /* and of the one before that */
    cau_msec failing_at;        /* likewise, of the latest failure of failing_service */
    cau_msec ban_review_at;  /* a ban or `awaits_proof` may change then without any event; or 0 */
    uint32_t node;           /* index in the plan */
    uint32_t roles;          /* roles active on it */
    uint32_t roles_promoted; /* those of them in the promoted role */
    uint32_t roles_away;     /* roles drained from it by us and not yet back */
    uint32_t feature_set;    /* CRM feature set of the running cluster software, as
                              * major * 10^6 + minor * 10^3 + patch; 0 = not known */
    /* Services [SPEC 9]. Each service_* is the id of the first service of which it is true, or 0.
     * "Its note" is what the services looked like just before this run drained the node. */
    uint32_t role_fixed;       /* unmanaged or blocked, and active on it */
    uint32_t service_down;     /* in its note, and runs nowhere or has lost its promoted instance */
    uint32_t service_short;    /* has fewer running or promoted instances than in its note */
    uint32_t replica_short;    /* has fewer that could be promoted */
    uint32_t instance_lost;    /* its own instance is gone or worse than in its note */
    uint32_t service_failed;   /* since its note, has failed to start on it, or failed twice */
    uint32_t monitor_failed;   /* has failed its monitor on it once since then; the latest one */
    uint32_t also_failed;      /* another one that has, so that two in one view both count */
    uint32_t failing_service;  /* without a note: has two failed monitors on it; the latest one */
    uint32_t migration_failed; /* has failed a live migration since its note, on any node */
    uint32_t changed_service;  /* that `change` is about */
    uint32_t service_waiting;  /* is down, and would run if we ended the node's standby */
    uint32_t banned_copy;      /* its copy on it has or needs a ban [SPEC 9.24] */
    uint32_t ban_due;          /* its copy on it has another ban than `ban_wanted` */
    uint32_t awaits_primary;   /* has no primary, and an outdated copy on it [SPEC 9.24] */
    uint32_t awaits_proof;     /* had its primary on it, and has another without a proof so far */
    uint32_t unproven_change;  /* likewise, but the proof is overdue [SPEC 9.25] */
    uint32_t unprotected;      /* could lose writes if the node were updated [SPEC 9.26] */
    uint32_t service_monitored; /* promotable and in its note, with the longest monitor interval: */
    uint32_t monitor_ms;        /* its promotion scores may be this old */
    uint32_t replica_rank;      /* cau_replica_rank() of its best unpromoted replica; 0 = none */
    uint32_t replica_service;   /* of its unpromoted replicas, the one monitored least often */
    uint32_t lacks_service;     /* that `lacks` is about, or 0 */
    uint32_t refusal_service;   /* likewise */
    uint32_t mark_service;      /* as stored in its mark [SPEC 10] */
    uint32_t evidence_service;  /* that `evidence` is about, or 0 */
    uint16_t replica_monitor_s; /* the monitor interval of replica_service, in seconds */
    uint16_t replicas;          /* the number of its unpromoted replicas */
    uint16_t votes;
    uint8_t mark; /* enum cau_reason: as stored; CAU_WHY_NONE: no mark, and the next three are 0 */
    uint8_t mark_checks; /* as stored */
    uint8_t suspects;    /* enum cau_suspects */
    uint8_t evidence;    /* enum cau_mark_evidence: see services/evidence.h */
    uint8_t lacks; /* enum cau_reason: what it could do before its drain, and cannot [SPEC 9.11] */
    uint8_t daemons; /* the same for the daemons that ran before its turn [SPEC 9.22] */
    uint8_t refusal; /* enum cau_reason: in a dry run, the guard's verdict on its drain */
    uint8_t change;  /* enum cau_reason: what an administrator has done to a service [SPEC 9.18] */
    uint8_t kind;    /* enum cau_node_kind */
    uint8_t standby; /* enum cau_standby */
    uint8_t ban_wanted; /* enum cau_ban */
    uint8_t ban_wait;   /* enum cau_ban_wait: of banned_copy */
    bool reachable;     /* the coordinator can talk to the node itself */
    bool member;        /* in the membership of the reporting partition */
    bool clean;         /* not waiting to be fenced, no failed stop */
    bool startup_done;
    bool storage_ok; /* false: degraded or resyncing, a suspend now would be refused */
    bool maintenance;
    bool restart_needed;  /* installed updates wait for a restart */
    bool kernel_failed;   /* this boot is the fallback from a new kernel that did not come up */
    bool busy;            /* an installer, script or restart is under way on it, whoever began it */
    bool electing;        /* service_down waits for a late election, and a replica runs */
    bool sbd_lost;        /* sbd has disks there, and is not known to read a majority of them */
    bool still_behind;    /* a replica on it is behind, as it was before its drain */
    bool old_kernel;      /* it has booted since a newer kernel was installed, but not into that */
    bool shut_down;       /* it is known that its latest exit from the membership was orderly */
    bool still_down;      /* monitor_failed has not come up again anywhere */
    bool mark_by_monitor; /* the mark's service had started, and failed only later */
    bool mark_deleted;    /* all services that the mark is about have been deleted */
    bool fix_installed;   /* as cau_mark.has_fix */
    bool mark_doubtful;   /* as stored */
    bool monitor_repeated;   /* without a note: monitor_failed has a fail count above 1 */
    bool migration_may_fail; /* migration_failed is in may_stop */
    bool failed_at_start;    /* without a note: monitor_failed has failed its start instead */
    bool fencing_failed;     /* it is not clean, and the latest attempt to fence it has failed */
    bool blocked;            /* a service has failed on it, and Pacemaker waits for a cleanup */
    bool inhibited;          /* a program on it blocks a shutdown [SPEC 2.16] */
    bool follows_shutdown;   /* its own records show that its previous boot ended orderly */
};

/* Returns whether the node has a former primary, whose last writes may exist only there. */
static inline bool cau_facts_show_last_writes(const struct cau_node_facts *facts)
{
    return facts->unproven_change != 0 && facts->roles_promoted == 0;
}

/* Returns a service's bit in cau_node_facts.services, by its position among the guarded services.
 * Only the first 64 have one [SPEC 2.15]. */
static inline uint64_t cau_service_bit(uint32_t position)
{
    return position < 64 ? UINT64_C(1) << position : 0;
}

#define CAU_SCORE_INFINITY 1000000

/* A promotion score as a number above 0 that sorts like it. */
static inline uint32_t cau_replica_rank(int64_t score)
{
    score = score < -CAU_SCORE_INFINITY ? -CAU_SCORE_INFINITY : score;
    score = score > CAU_SCORE_INFINITY ? CAU_SCORE_INFINITY : score;
    return (uint32_t)(score + CAU_SCORE_INFINITY + 1);
}

/* Adds a running, unpromoted replica to the facts of its node. */
static inline void cau_facts_add_replica(struct cau_node_facts *facts, uint32_t service,
                                         int64_t score, cau_msec monitor_ms)
{
    uint32_t rank = cau_replica_rank(score);
    facts->replica_rank = rank > facts->replica_rank ? rank : facts->replica_rank;
    facts->replicas++;
    cau_msec seconds = cau_msec_min((monitor_ms + 999) / 1000, UINT16_MAX);
    if (seconds > facts->replica_monitor_s) {
        facts->replica_service = service;
        facts->replica_monitor_s = (uint16_t)seconds;
    }
}

/* One quorum report. Two of them that disagree make the view unsettled. */
struct cau_observer {
    uint64_t ring; /* corosync's ring id, any number that differs per membership */
    uint32_t node;
    bool quorate;
};

#define CAU_OBSERVERS_MAX 2

enum cau_request_kind { CAU_REQUEST_NONE, CAU_REQUEST_STOP, CAU_REQUEST_PAUSE, CAU_REQUEST_RESUME };

struct cau_request {
    uint64_t id;  /* rises; 0 = none */
    uint8_t kind; /* enum cau_request_kind */
};

/* Votes as the members of the first observer's partition report them (corosync-quorumtool -s, or
 * what a Windows cluster shows). They can disagree for good, so each number is the strictest of
 * those that answered; total is 0 when one of them is not quorate. The flags may differ from what
 * is configured. */
struct cau_votes {
    uint32_t expected, total, needed; /* total includes the witness's */
    uint32_t witness; /* votes the witness casts now; Windows: 1 while it answers all of them */
    uint32_t members; /* nodes in the observer's partition, foreign voters included */
    uint32_t weights; /* Windows: votes that these may be given, 0 as total is; else 0 */
    bool two_node, auto_tie_breaker, last_man_standing, allow_downscale;
};

enum cau_lock_phase { CAU_LOCK_FREE, CAU_LOCK_CLAIMED, CAU_LOCK_HELD };

/* The lock's value. A write is a compare-and-swap of the whole value. */
struct cau_lock {
    struct cau_guid owner; /* OrchestratorGuid */
    struct cau_guid run;   /* RunId */
    uint64_t epoch;        /* rises with every change of owner; never returns */
    cau_msec stamp;        /* the owner's clock at the last write */
    uint8_t phase;         /* enum cau_lock_phase */
};

/* Tells owners of the lock apart; 0 = free. */
static inline uint64_t cau_lock_mark(const struct cau_lock *lock)
{
    uint64_t mark = lock->owner.hi * UINT64_C(0x9e3779b97f4a7c15);
    mark = (mark ^ lock->owner.lo) * UINT64_C(0xc2b2ae3d27d4eb4f);
    mark = (mark ^ lock->epoch) * UINT64_C(0x165667b19e3779f9);
    return lock->phase == CAU_LOCK_FREE ? 0 : mark | 1;
}

struct cau_view {
    cau_msec seen_at;    /* when it was observed at the latest, by the coordinator's clock */
    uint64_t lock_epoch; /* of the lock in the first observer's copy of the store; 0 = not known */
    struct cau_observer observers[CAU_OBSERVERS_MAX];
    struct cau_votes votes;
    struct cau_request request; /* the newest one that is not yet acknowledged */
    const struct cau_node_facts *nodes;
    uint32_t node_count;
    uint8_t observer_count; /* 0: nobody answers; nothing else in the view means anything, and nodes
                             * that it lists count as not told */
    bool whole;
    bool cluster_maintenance;
    bool idle;         /* Pacemaker has no transition under way */
    bool service_down; /* some guarded service is down, or below its minimum of instances */
    bool electing;     /* one of those waits for a late election, and a replica of it runs */
};

/* Returns how many copies a service without min_instances keeps while other nodes are out: a
 * primary and a spare, or else a majority [SPEC 9.13]. */
static inline uint32_t cau_copies_wanted(bool one_primary, uint32_t members)
{
    return one_primary ? 2 : members / 2 + 1;
}

#endif
