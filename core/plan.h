/* The plan: everything a run knows before it starts, as numbers.
 *
 * Names and texts stay outside; a node, site, plug-in or update is an index or a 64-bit id that the
 * shell interns. The plan is checked once (cau_check, cau_init) and never changes afterwards. */
#ifndef CAU_PLAN_H
#define CAU_PLAN_H

#include "core/quorum/quorum.h"
#include "core/time.h"

#include <stdbool.h>
#include <stdint.h>

#define CAU_NODES_MAX     65535u
#define CAU_PLUGINS_MAX   8u
#define CAU_RETRIES_MAX   64u
#define CAU_WINDOWS_MAX   64u        /* that one coordinator looks ahead */
#define CAU_UNORDERED     UINT32_MAX /* a node that neither NodeOrder nor the site order names */
#define CAU_NO_NODE       UINT32_MAX
#define CAU_STEP_HEADROOM 64u /* actions one node's decision can need, update records apart */

/* A value of cau_policy.canary: the core chooses the number of canaries [SPEC 2.15]. */
#define CAU_CANARY_AUTO UINT32_MAX

/* 128 random bits: a RunId or an OrchestratorGuid. All zero means "nobody". */
struct cau_guid {
    uint64_t hi, lo;
};

static inline bool cau_guid_equal(struct cau_guid a, struct cau_guid b)
{
    return a.hi == b.hi && a.lo == b.lo;
}

enum cau_failback {
    CAU_FAILBACK_IMMEDIATE,
    CAU_FAILBACK_NONE,
    CAU_FAILBACK_POLICY,
    CAU_FAILBACK_KEEP_PROMOTED, /* cancels the stickiness of roles that were not promoted here */
    CAU_FAILBACK_LATER, /* no policy: the RESUME before that, which only ends the standby [SPEC 9.6]
                         */
};

/* When Pacemaker and Corosync are stopped for an installation [SPEC 9.8]. */
enum cau_stop_stack { CAU_STOP_STACK_AUTO, CAU_STOP_STACK_ALWAYS, CAU_STOP_STACK_NEVER };

/* How a node is taken out. AUTO drains before the installation, unless every plug-in declares its
 * updates safe to install live; the other three also fix that order [CAU 2.4]. */
enum cau_pause {
    CAU_PAUSE_AUTO,
    CAU_PAUSE_NO_DRAIN,
    CAU_PAUSE_AND_DRAIN,
    CAU_PAUSE_DRAIN_AND_REBOOT,
};

/* The kind of restart that is asked for. Where the node cannot do a soft one it does a full one and
 * says so [CAU 7.8]. */
enum cau_restart {
    CAU_RESTART_FULL,
    CAU_RESTART_SOFT,   /* of the kernel alone, without the firmware */
    CAU_RESTART_CUSTOM, /* by a plug-in */
};

enum cau_mode {
    CAU_MODE_RUN,
    CAU_MODE_RECOVER, /* ForceRecovery: clear what a dead run left, update nothing [CAU 4.4] */
    CAU_MODE_WHAT_IF, /* WhatIf: look, scan, tell what would be done; no lock, no change */
};

/* What to do when somebody else holds the lock. */
enum cau_takeover {
    CAU_TAKEOVER_REFUSE,  /* end: another coordinator is at work */
    CAU_TAKEOVER_EXPIRED, /* wait until the lock has been silent for expiry_ms, then continue its
                             run */
    CAU_TAKEOVER_NOW,     /* continue its run at once: the caller knows that the owner is gone */
};

#define CAU_TYPE_SWITCH   bool
#define CAU_TYPE_CHOICE   uint8_t
#define CAU_TYPE_COUNT    uint32_t
#define CAU_TYPE_DURATION cau_msec

/* The run's options that the core knows. Each is a row in options.def. */
struct cau_policy {
/* The durations come first, to save padding. */
#define POLICY_DURATION(name, sets, help, member, ...) cau_msec member;
#include "core/options.def"
#define POLICY_DURATION(...)
#define MEMBER(type, member, journal) CAU_TYPE_##type member;
#include "core/options.def"
};

/* A time in which nodes may be out of service. */
struct cau_window {
    cau_msec opens, closes;
};

struct cau_plan_node {
    cau_msec turn_ms;         /* it is begun only while more than this is left of a window */
    uint32_t name_rank;       /* 0 .. nodes - 1, unique: the place by name, the last tie-breaker */
    uint32_t name_digest;     /* finds its row in the progress of other nodes; 0 = not known */
    uint32_t order;           /* place in NodeOrder, or CAU_UNORDERED */
    uint32_t site_order;      /* place of its site in SiteAwareUpdatingOrder, or CAU_UNORDERED */
    uint32_t conflict_groups; /* bit set: two nodes that share a bit are never out together */
    bool excluded;            /* left alone in this run; its result is Canceled, reason Excluded */
    bool coordinates; /* the coordinator runs on it, and hands the run over before its turn */
};

struct cau_plan_plugin {
    bool live; /* its updates are declared safe to install while roles still run */
};

struct cau_plan {
    struct cau_guid run; /* RunId; a take-over replaces it by that of the run it continues */
    struct cau_guid orchestrator; /* OrchestratorGuid: this coordinator's own identity */
    uint64_t policy_digest; /* of the written policy, so that a successor can tell a difference */
    uint32_t nodes_digest;  /* of the nodes' names in their order; 0 = not known */
    uint32_t selection_digest; /* of the options that choose updates and nodes; 0 = not known */
    struct cau_policy policy;
    struct cau_quorum_options quorum; /* as configured in the cluster */
    const struct cau_plan_node *nodes;
    uint32_t node_count;       /* 1 .. CAU_NODES_MAX */
    uint32_t votes_configured; /* all votes when nothing is lost: nodes, foreign voters, witness */
    uint32_t tie_breaker;      /* the node auto_tie_breaker favours, or CAU_NO_NODE */
    uint32_t plugin_count;     /* 1 .. CAU_PLUGINS_MAX */
    struct cau_plan_plugin plugins[CAU_PLUGINS_MAX];
    uint8_t mode;                               /* enum cau_mode */
    uint8_t takeover;                           /* enum cau_takeover */
    uint32_t window_count;                      /* 0: at any time */
    struct cau_window windows[CAU_WINDOWS_MAX]; /* rising */
    /* lock */
    cau_msec dead_stamp; /* CAU_TAKEOVER_NOW takes only the lock with this stamp; 0 = any lock */
    cau_msec lock_settle_ms;    /* > token + consensus + election, waited in doubt: SPEC 4.3 */
    cau_msec lock_heartbeat_ms; /* default 5 min, well below the expiry */
    cau_msec lock_expiry_ms;    /* default 1 h of silence */
    cau_msec lock_skew_ms;      /* default 60 s: a stamp further ahead than this is a refusal */
    /* bounds; beyond them the node fails with the reason, or the rest follows in the next step */
    uint32_t max_updates_per_node; /* default 4,096 */
    uint32_t max_updates_total;    /* rows in the pool that all nodes share */
    uint32_t max_actions_per_step; /* >= 2 * (max_updates_per_node + CAU_STEP_HEADROOM) */
};

#define CAU_UPDATES_PER_NODE_DEFAULT 4096u
#define CAU_LOCK_HEARTBEAT_MS        300000
#define CAU_LOCK_EXPIRY_MS           3600000
#define CAU_LOCK_SKEW_MS             60000

/* An installer may restart the cluster stack: a node that is gone this long is lost. */
#define CAU_LOST_GRACE_MS 120000

#endif
