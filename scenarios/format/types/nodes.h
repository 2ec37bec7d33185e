/* The sites, links and nodes of a scenario. */
#ifndef SCENARIO_TYPES_NODES_H
#define SCENARIO_TYPES_NODES_H

#include "core/time.h"
#include "scenarios/format/types/duration.h"

#include <stdbool.h>

struct scenario_site {
    char *name;
    sim_nsec latency;   /* one way, inside the site */
    uint64_t bandwidth; /* bytes per second of each node's own access link */
    uint64_t uplink; /* bytes per second of the site's uplink, shared by all flows that leave it */
};

struct scenario_link {
    uint32_t site[2];
    sim_nsec latency;   /* one way, added to the sites' own */
    uint64_t bandwidth; /* bytes per second, shared by all flows between the two sites */
};

/* May the node be restarted from outside? */
enum scenario_firewall {
    FIREWALL_OPEN,
    FIREWALL_CLOSED, /* unless a run opens it */
    FIREWALL_LOCKED, /* by a policy that no run changes */
};

/* Can the node restart its kernel alone? */
enum scenario_soft_reboot {
    SOFT_REBOOT_READY,
    SOFT_REBOOT_MISSING, /* there is nothing to do it with */
    SOFT_REBOOT_OPT_OUT, /* somebody wants it to restart as a whole */
};

/* What does not work on a node. */
enum scenario_impairment {
    IMPAIRED_NONE,
    IMPAIRED_HOSTING, /* an attribute keeps all services off it */
    IMPAIRED_FENCING,
    IMPAIRED_QDEVICE,
    IMPAIRED_UNITS,
    IMPAIRED_SECOND_COPY,
    IMPAIRED_SBD_DISK,
    IMPAIRED_REPLICATION_QUERY, /* its replicas cannot be measured */
    IMPAIRED_DAEMON,
    IMPAIRED_LINK,
    SCENARIO_IMPAIRMENTS
};

/* What the fencing of a node depends on, from the weakest device to the strongest. */
enum scenario_fence_needs {
    FENCE_NEEDS_UNSTATED,   /* it is assumed to work, and verdicts name that assumption */
    FENCE_NEEDS_REPAIR,     /* there is no device */
    FENCE_NEEDS_NODE_POWER, /* and whatever the next one needs */
    FENCE_NEEDS_SITE_POWER, /* and the link to that site */
    FENCE_NEEDS_NOTHING,
};

enum scenario_mark_state { MARK_BROKEN, MARK_REPAIRED, MARK_UNDONE, MARK_UNPROVEN };
extern const struct cau_words scenario_check_words; /* by bit of enum cau_check_kind */

/* How long fence levels take to fail before one is tried that works. */
struct scenario_fence_fallback {
    sim_nsec node_power; /* while the node has no power */
    sim_nsec site_power; /* while its site has none, or is cut off */
    bool given;
};

struct scenario_node {
    char *name;
    uint32_t site;
    uint16_t votes;
    uint8_t kind;       /* enum cau_node_kind */
    bool online;        /* at the start */
    uint32_t tie_place; /* in auto_tie_breaker_node, from 1; 0: not in it */
    bool standby;       /* by somebody else, before the run */
    bool maintenance;   /* likewise */
    bool restart_needed;
    bool storage_degraded; /* at the start, until storage.resync is over */
    bool ignores_restart;  /* the command for one succeeds, and nothing happens */
    double speed;          /* of its CPU, 1.0 = the updates' reference */
    uint32_t conflict_groups;
    uint32_t feature_set;    /* as struct cau_node_facts has it */
    char *access;            /* the account that may manage it; NULL: any */
    uint8_t firewall;        /* enum scenario_firewall */
    bool updating_suspended; /* left out of all runs: suspend_node */
    bool reports_corrupt;    /* damaged reports of earlier runs are on it */
    bool unfit;              /* its packages or space are not fit for an update */
    char **configurations;   /* of scripts, that exist there besides the usual one */
    uint32_t configuration_count;
    uint8_t soft_reboot;        /* enum scenario_soft_reboot */
    double soft_reboot_failure; /* probability that it falls back to a full restart */
    uint8_t impaired;           /* enum scenario_impairment: from the start, and for good */
    uint8_t mark;               /* enum cau_reason: left by an earlier run */
    uint8_t mark_state;         /* enum scenario_mark_state */
    uint32_t mark_checks;       /* enum cau_check_kind */
    char *mark_service;
    bool mark_by_monitor, mark_has_fix;
    uint8_t fence_needs;     /* enum scenario_fence_needs; see scenario_fence_needs() */
    sim_nsec eligible_after; /* each return to service: it can host nothing for so long */
    sim_nsec fencing_delay;  /* added to the cluster's; SIM_NEVER: nothing can fence it */
    struct scenario_fence_fallback fence_fallback;
    struct scenario_dist shutdown, boot, soft_boot, startup;
    cau_msec turn_ms;     /* in no file: what sim_turns_estimate found last, */
    uint64_t turn_policy; /* and a digest of the policy and engine that it is for */
};

/* A fencing_delay of "never" is the older way to write FENCE_NEEDS_REPAIR. */
static inline enum scenario_fence_needs scenario_fence_needs(const struct scenario_node *node)
{
    return node->fencing_delay == SIM_NEVER ? FENCE_NEEDS_REPAIR : node->fence_needs;
}

#endif
