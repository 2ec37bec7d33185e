/* The run's stream: seven types of record, as [CAU 8.3] names them, and UpdateWithheld. The report
 * is their fold.
 *
 * The core fills in numbers; the shell adds names, texts and time stamps. Lists inside NodeResult
 * and ClusterResult (InstallResults, TransientInstallErrors, NodeResults) are folded by the shell
 * from the records before. */
#ifndef CAU_RECORD_H
#define CAU_RECORD_H

#include "core/plan.h"
#include "core/reason.h"

enum cau_record_type {
    CAU_REC_ACTIVITY_ID_MAP,
    CAU_REC_CLUSTER_RESULT,
    CAU_REC_NODE_RESULT,
    CAU_REC_NODE_STATUS,
    CAU_REC_UPDATE_INFO,
    CAU_REC_UPDATE_STAGING_RESULT,
    CAU_REC_UPDATE_INSTALL_RESULT,
    /* A node's standby and whether it is down, when first seen and at each change. It is no step of
     * the node, and is written as a NodeStatusNotification that repeats its state. */
    CAU_REC_NODE_FACTS,
    CAU_REC_UPDATE_WITHHELD, /* every scan repeats it [SPEC 10.2] */
    CAU_REC_TYPES
};

/* Why an update is withheld. */
enum cau_withheld {
    CAU_WITHHELD_NO,
    CAU_WITHHELD_SUSPECT,
    CAU_WITHHELD_NEEDS_SUSPECT,
    CAU_WITHHELD_SAME_PLUGIN, /* its plug-in has a suspect, and cannot tell what needs that */
    CAU_WITHHELD_AFTER_RETRY, /* it waits until suspects have been tried again */
};

enum cau_node_state {
#define STATE(name, ...) CAU_NODE_##name,
#include "core/states.def"
    CAU_NODE_STATES
};

/* The parts of a node's update; each has one or more states. */
enum cau_part {
    CAU_PART_IDLE,
    CAU_PART_SCAN,
    CAU_PART_BEFORE, /* in its turn, and still in service */
    CAU_PART_DRAIN,
    CAU_PART_INSTALL,
    CAU_PART_RESTART,
    CAU_PART_RETURN,
    CAU_PART_AFTER, /* in its turn, and back in service */
    CAU_PART_DONE,
};

/* CAU_PART_IDLE for a number that is no state, such as -1 for an unknown identifier. */
static inline enum cau_part cau_state_part(int state)
{
    static const uint8_t parts[CAU_NODE_STATES] = {
#define STATE(name, identifier, part, ...) CAU_PART_##part,
#include "core/states.def"
    };
    return state >= 0 && state < CAU_NODE_STATES ? (enum cau_part)parts[state] : CAU_PART_IDLE;
}

/* Is it one of the states from the drain to the return? */
static inline bool cau_state_is_disruptive(int state)
{
    enum cau_part part = cau_state_part(state);
    return part >= CAU_PART_DRAIN && part <= CAU_PART_RETURN;
}

/* Does a node in this state have its result? */
static inline bool cau_final(uint8_t state)
{
    return state >= CAU_NODE_EXCLUDED;
}

enum cau_run_state {
    CAU_RUN_NEW,
    CAU_RUN_PREFLIGHT,
    CAU_RUN_LOCKING,
    CAU_RUN_RECOVERING,
    CAU_RUN_SCANNING,
    CAU_RUN_UPDATING,
    CAU_RUN_PAUSED,
    CAU_RUN_RESTING,
    CAU_RUN_STOPPING,
    CAU_RUN_REPORTING,
    CAU_RUN_UNLOCKING,
    CAU_RUN_ENDED,
    CAU_RUN_STATES
};

/* Results of nodes and runs [CAU 3.6]. */
enum cau_status {
    CAU_STATUS_NONE,
    CAU_STATUS_SUCCEEDED,
    CAU_STATUS_PARTIALLY_FAILED,
    CAU_STATUS_FAILED,
    CAU_STATUS_CANCELED,
};

/* Returns the final state of a node that has this result. */
static inline uint8_t cau_result_state(uint8_t status, uint8_t why)
{
    static const uint8_t states[] = {
        [CAU_STATUS_NONE] = CAU_NODE_EXCLUDED,
        [CAU_STATUS_SUCCEEDED] = CAU_NODE_SUCCEEDED,
        [CAU_STATUS_PARTIALLY_FAILED] = CAU_NODE_PARTIALLY_FAILED,
        [CAU_STATUS_FAILED] = CAU_NODE_FAILED,
        [CAU_STATUS_CANCELED] = CAU_NODE_CANCELED,
    };
    return why == CAU_WHY_EXCLUDED ? (uint8_t)CAU_NODE_EXCLUDED : states[status];
}

/* How a node was restarted, and what became of the wish for a soft restart [CAU 7.8]. */
enum cau_boot {
    CAU_BOOT_UNKNOWN, /* nobody heard, or there was none */
    CAU_BOOT_FULL,
    CAU_BOOT_SOFT,
    CAU_BOOT_CUSTOM,
};

enum cau_soft_boot {
    CAU_SOFT_UNKNOWN,
    CAU_SOFT_NOT_ENABLED, /* nobody asked for one */
    CAU_SOFT_ENABLED,
    CAU_SOFT_NOT_INSTALLED, /* the node has nothing to do it with */
    CAU_SOFT_BYPASSED,      /* the node does not want it, or an update needs the firmware */
};

/* Things a run says once, without effect on its course; a bit mask in ClusterResult. */
enum cau_note {
    CAU_NOTE_WARN_AFTER = 1u << 0, /* the run went on beyond WarnAfter */
    CAU_NOTE_PERMANENT_REFUSAL = 1u
                                 << 1, /* some node can never be restarted without losing quorum */
    CAU_NOTE_SINGLE_NODE = 1u << 2,    /* one node: the cluster stops while it restarts */
    CAU_NOTE_REPORT_NOT_SAVED = 1u << 3, /* no node took the report */
    CAU_NOTE_UNLOCK_FAILED = 1u << 4,    /* the lock was left behind */
    CAU_NOTE_TAKEN_OVER = 1u << 5,       /* this run was begun by another coordinator */
    CAU_NOTE_LEFT_SUSPENDED = 1u << 6,   /* at least one node is still suspended by us */
    CAU_NOTE_POLICY_DIFFERS =
        1u << 7,                  /* the successor's policy is not the one the run began with */
    CAU_NOTE_RECOVERED = 1u << 8, /* ForceRecovery cleared a lock */
    CAU_NOTE_NOTHING_TO_RECOVER = 1u << 9,
    CAU_NOTE_FEATURE_SET = 1u << 10, /* feature sets differ, or updates change them */
    CAU_NOTE_WHAT_IF = 1u << 11,     /* nothing was done */
    CAU_NOTE_LEVEL_RAISED = 1u << 12,
    CAU_NOTE_LEVEL_NOT_RAISED = 1u << 13, /* it was asked for */
    CAU_NOTE_LEVEL_UNCERTAIN = 1u << 14,  /* nobody heard whether it was raised */
    CAU_NOTE_QUORUM_LOST = 1u << 15, /* the cluster was without quorum while the run had the lock */
    CAU_NOTE_SUSPECT = 1u << 16,     /* a node is marked at the end of the run */
    CAU_NOTE_MARK_CLEARED = 1u << 17,
    CAU_NOTE_ROLLBACK = 1u << 18,
    CAU_NOTE_NOT_OBSERVED = 1u << 19,     /* the closing look did not see the cluster [SPEC 11.5] */
    CAU_NOTE_NO_QUORUM = 1u << 20,        /* it saw one without quorum */
    CAU_NOTE_UNSETTLED = 1u << 21,        /* it saw nodes that disagreed on membership or quorum */
    CAU_NOTE_ROLLBACK_DUE = 1u << 22,     /* a rollback follows by itself [SPEC 10.7] */
    CAU_NOTE_LAGGING_PROMOTED = 1u << 23, /* [SPEC 9.25] */
};

/* What the closing look has found about a node, as a set of bits [SPEC 11.5]. */
enum cau_condition {
    CAU_CONDITION_DOWN = 1u << 0, /* lost or about to be fenced, and not known to be shut down */
    CAU_CONDITION_SHUT_DOWN = 1u << 1,   /* it has left the cluster in an orderly way */
    CAU_CONDITION_UNREACHABLE = 1u << 2, /* a member that does not answer the coordinator */
    CAU_CONDITION_SUSPENDED = 1u << 3,   /* out of service by a run */
    CAU_CONDITION_STANDBY = 1u << 4,     /* by an administrator */
    CAU_CONDITION_MAINTENANCE = 1u << 5, /* the node, or the whole cluster */
    CAU_CONDITION_OLD_KERNEL = 1u << 6,
    CAU_CONDITION_RESTART_NEEDED = 1u << 7,
    CAU_CONDITION_MARKED = 1u << 8,
    CAU_CONDITION_LOCKED_OUT = 1u << 9,   /* away, and older than every member [SPEC 5.8] */
    CAU_CONDITION_UNFENCED = 1u << 10,    /* its fencing has failed [SPEC 9.21] */
    CAU_CONDITION_BLOCKED = 1u << 11,     /* a member with a failed service that awaits a cleanup */
    CAU_CONDITION_NOT_JOINED = 1u << 12,  /* its machine answers, but it is no member */
    CAU_CONDITION_LAST_WRITES = 1u << 13, /* it had a primary, whose successor has no proof */
};

/* The conditions of a node that is not in the cluster. It has at most one of them. */
#define CAU_CONDITIONS_ABSENT                                                                      \
    (CAU_CONDITION_DOWN | CAU_CONDITION_SHUT_DOWN | CAU_CONDITION_NOT_JOINED)

/* Is the node absent from the membership, other than for its restart or under its installer? */
static inline bool cau_counts_as_down(uint8_t state, bool member, bool reachable)
{
    bool restarts = state == CAU_NODE_RESTARTING || state == CAU_NODE_VERIFYING;
    return !member && !restarts && !(state == CAU_NODE_INSTALLING && reachable);
}

/* Identifies the contents of a CAU_REC_NODE_FACTS; never 0. */
static inline uint8_t cau_facts_code(uint8_t standby, bool down)
{
    return (uint8_t)(1 + 2 * standby + down);
}

struct cau_record {
    cau_msec at;
    cau_msec suspended_at; /* NODE_RESULT: first suspend, or CAU_NEVER */
    cau_msec suspended_ms; /* NODE_RESULT: time out of service, all attempts */
    cau_msec run_ms;       /* CLUSTER_RESULT: duration */
    union {
        cau_msec run_start; /* CLUSTER_RESULT */
        cau_msec marked_at; /* UPDATE_WITHHELD */
    };
    struct cau_guid run; /* ACTIVITY_ID_MAP, CLUSTER_RESULT */
    struct cau_guid orchestrator;
    uint64_t update;       /* UPDATE_* */
    uint64_t epoch;        /* ACTIVITY_ID_MAP */
    uint32_t node;         /* or CAU_NO_NODE */
    uint32_t service;      /* the one that `why` is about, or 0 */
    uint32_t waits_for;    /* with CAU_WHY_SITE_ORDER: the node of the earlier site */
    uint32_t canary_count; /* NODE_STATUS with CAU_CANARY_AUTO: as chosen so far; else 0 */
    uint32_t attempt;
    uint32_t restarts;
    uint32_t succeeded, failed; /* NODE_RESULT: updates; CLUSTER_RESULT: nodes */
    uint32_t notes;             /* CLUSTER_RESULT: enum cau_note */
    uint32_t conditions;        /* NODE_STATUS of the closing look: enum cau_condition */
    uint32_t cause_node;        /* CLUSTER_RESULT: that `cause` is about, or CAU_NO_NODE */
    uint32_t cause_service;     /* likewise, or 0 */
    int32_t error;              /* UPDATE_*: installer's code */
    uint8_t type;               /* enum cau_record_type */
    uint8_t state;              /* NODE_STATUS: enum cau_node_state now entered or waited in */
    uint8_t status;             /* NODE_RESULT, CLUSTER_RESULT: enum cau_status */
    uint8_t why;                /* enum cau_reason */
    uint8_t cause;              /* CLUSTER_RESULT: the first reason why it did not succeed */
    uint8_t plugin;
    uint8_t outcome;  /* UPDATE_*: enum cau_update_outcome */
    uint8_t withheld; /* UPDATE_WITHHELD: enum cau_withheld */
    uint8_t boot;     /* NODE_RESULT: enum cau_boot of its last restart */
    uint8_t soft;     /* NODE_RESULT: enum cau_soft_boot, likewise */
    uint8_t standby;  /* NODE_FACTS: enum cau_standby */
    bool down;        /* NODE_FACTS: cau_counts_as_down() */
    bool restart_required;
    bool long_restart_hint;
    bool feature_set;     /* UPDATE_*: it changes the cluster software's feature set */
    bool restart_pending; /* NODE_RESULT: a restart is still owed */
    bool left_suspended;  /* NODE_RESULT: still suspended by us */
    bool details_missing; /* NODE_RESULT: done by a predecessor, only the outcome is known */
    bool restarted;       /* NODE_RESULT: its last restart was proved */
    bool canary;          /* NODE_RESULT: it was one [SPEC 2.12] */
    bool revised;         /* NODE_RESULT: it replaces the node's earlier one [SPEC 11.2] */
    bool transient;       /* NODE_STATUS: `why` is an error that a retry may still repair */
    bool retry;           /* NODE_STATUS: what failed for `why` is going to be tried again */
};

#endif
