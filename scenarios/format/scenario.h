/* A scenario in memory: the cluster, what is wrong with it, what shall be done, what must come out.
 *
 * One strict reader and one writer. Every field is described in keys.txt beside this file. Strings
 * and arrays belong to the scenario and go with scenario_free. Times are nanoseconds (world) unless
 * the name says _ms; a duration that may vary is a distribution. */
#ifndef SCENARIO_H
#define SCENARIO_H

#include "core/cli/options.h"
#include "core/plan.h"
#include "core/view.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef int64_t sim_nsec;
#define SIM_NEVER INT64_MAX

/* Sorts times, in any one unit, in ascending order. */
void sim_sort_times(int64_t *times, size_t count);

enum scenario_law {
    LAW_FIXED,
    LAW_UNIFORM,     /* a = min, b = max */
    LAW_EXPONENTIAL, /* a = mean */
    LAW_WEIBULL,     /* a = scale, shape */
    LAW_LOGNORMAL,   /* a = median, shape = sigma of the logarithm */
    LAW_EMPIRICAL,   /* one of `values`, each as likely as the others */
    LAW_SEQUENCE,    /* `values` in their order, and then again: a trace */
};

#define SCENARIO_SHAPE_MIN 0.01 /* of a Weibull shape or a sigma */
#define SCENARIO_SIGMA_MAX 10

struct scenario_dist {
    enum scenario_law law;
    sim_nsec a, b;
    double shape;
    const sim_nsec *values; /* `count` of them, at least one; EMPIRICAL: rising. The scenario's. */
    uint32_t count;
};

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

#define SCENARIO_INFINITY 1000000u /* Pacemaker's, as a fail count */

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
    bool probed;
    bool unmeasured;           /* it has its score while it catches up, and is not probed */
    bool stateless;            /* a replica whose writes may be lost, such as a cache */
    bool starts_alone;         /* only reported as a risk */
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
    sim_nsec stop, start, promote, demote, monitor;
    sim_nsec migrate;             /* 0: no live migration, unless it has a size */
    sim_nsec catch_up;            /* may be SIM_NEVER */
    sim_nsec timeout;             /* 0: not given; see scenario_role_timeout */
    sim_nsec client_recovery;     /* as written; -1: that of its agent */
    sim_nsec failure_timeout;     /* 0: failures do not expire */
    sim_nsec noticed_after;       /* from a hang to the failure of its monitor */
    uint32_t migration_threshold; /* 0: none */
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
    bool waits_for_copies; /* by its agent: CAU_AGENT_WAITS_FOR_COPIES */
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

struct scenario_plugin {
    char *name; /* as in CauPluginName; a duplicate is numbered "X (2)" */
    bool live;
    struct scenario_dist scan;
    double scan_failure;         /* probability that a scan throws */
    struct scenario_dist reboot; /* PluginCustomReboot: its own boot takes so long; SIM_NEVER: it
                                    cannot restart a node */
};

enum scenario_update_fate {
    FATE_SUCCEEDS,
    FATE_FAILS,
    FATE_LOOPS,
    FATE_KILLS,      /* it is installed, and the node boots no more */
    FATE_FALLS_BACK, /* likewise, but the boot loader then starts the old kernel */
    FATE_CRASHES,    /* it is installed, and some time later the node dies for good */
    FATE_ABORTS,     /* it fails too, but leaves the node as it was */
};

enum scenario_bad_kind { BAD_FAILS, BAD_BREAKS, BAD_KILLS, BAD_CRASHES, BAD_KINDS };
extern const char *const scenario_bad_phrases[BAD_KINDS]; /* "does not boot" */

struct scenario_bad_updates {
    bool given;
    double rates[BAD_KINDS]; /* for a whole run: the probability that one update is of that kind */
    double some_nodes;       /* the probability that such an update harms only some of the nodes */
    struct scenario_dist crash_delay; /* see scenario_crash_delay() */
};

enum scenario_undo { UNDO_WORKS, UNDO_UNAVAILABLE, UNDO_STAYS_BROKEN };

struct scenario_update {
    char *id; /* unique; its 64-bit id is scenario_update_id() */
    char *title, *description;
    uint32_t plugin;
    uint64_t size; /* bytes to download while staging */
    struct scenario_dist install;
    bool restart;
    bool firmware; /* its restart has to go through the firmware: never a soft one */
    bool long_restart_hint;
    bool cluster_stack;   /* it replaces Corosync or Pacemaker */
    uint32_t feature_set; /* that it brings; 0: it does not change the cluster software */
    uint8_t fate;         /* enum scenario_update_fate */
    int32_t error_code;
    double failure; /* probability that one installation fails */
    double stage_failure;
    uint32_t failures;  /* the first so many installations on each node fail, then it succeeds */
    uint32_t *requires; /* offered only once these are installed */
    uint32_t requires_count;
    uint32_t *nodes; /* wanted on these; all when count is 0 */
    uint32_t node_count;
    uint32_t *bad_on; /* the nodes that it harms if it is bad; all when count is 0 */
    uint32_t bad_on_count;
    uint32_t *breaks; /* services that no longer start where it is installed */
    uint32_t break_count;
    uint32_t *destabilizes; /* services that fail again and again where it is installed, */
    uint32_t destabilize_count;
    sim_nsec failure_interval; /* each time this long after their start */
    uint8_t impairs;           /* enum scenario_impairment: from its installation on, */
    sim_nsec impairs_for;      /* for so long; may be SIM_NEVER */
    sim_nsec appears;          /* it is offered from then on, */
    uint32_t *replaces;        /* and these no longer are */
    uint32_t replace_count;
    sim_nsec withdrawn; /* it is no longer offered from then on; may be SIM_NEVER */
    uint32_t *used_by;  /* services whose agent, programs or libraries it changes */
    uint32_t used_by_count;
    uint8_t undo;    /* enum scenario_undo */
    bool fails_gate; /* an outside gate stops the run for a node that has it */
    bool suspect;    /* of the marks that nodes have at the start */
    bool likely, former_suspect, rejected;
    uint32_t incident;      /* of a suspect: its index */
    uint32_t *installed_on; /* if this and the next are empty, mark_state decides */
    uint32_t installed_on_count;
    uint32_t *undone_on;
    uint32_t undone_on_count;
};

/* As struct cau_incident, at the start. */
struct scenario_incident {
    char *service;
    uint32_t failures;
    uint8_t reason; /* enum cau_reason */
    bool by_monitor, doubtful, narrowed, ruled_out;
};

struct scenario_script {
    bool present;
    struct scenario_dist duration;
    double failure;
    uint32_t *fails_on;
    uint32_t fails_on_count;
    uint32_t *not_now; /* the pre script says "not now" on these, */
    uint32_t not_now_count;
    sim_nsec not_now_until;      /* up to then, after the beginning, or SIM_NEVER */
    struct scenario_dist settle; /* a gate says "not now" for so long after a node is back */
};

/* What can go wrong: all there is to say of a kind is a row in faults.def. */
enum scenario_fault_kind {
#define FAULT(kind, ...) FAULT_##kind,
#include "scenarios/format/faults.def"
    SCENARIO_FAULT_KINDS
};
#define FAULT_NONE SCENARIO_FAULT_KINDS

/* Whom a kind hits, until when, and which key it has of its own; as bits. */
enum scenario_fault_trait {
    HITS_NODE = 1,
    HITS_SIDE = 2, /* sites, cut off from all others */
    HITS_PAIR = 4, /* of sites */
    HITS_CLUSTER = 8,
    HITS_COORDINATOR = 16,
    UNTIL_USED = 32, /* over at once, or with the next boot */
    UNTIL_LASTS = 64,
    UNTIL_REPAIR = 128,
    WITH_NOTHING = 0,
    WITH_DELAY = 256,
    WITH_PART = 512,
    WITH_SERVICES = 1024,
    WITH_ANY_SERVICES = 2048, /* they need not be named */
    WITH_TIMEOUT = 4096,
    WITH_OPERATION = WITH_ANY_SERVICES | WITH_TIMEOUT, /* it fails the next action of a role */
    WITH_SITE = 8192,
};
extern const uint32_t scenario_fault_traits[SCENARIO_FAULT_KINDS];

/* The words of the kinds, as scenario files have them. */
struct cau_words;
extern const struct cau_words scenario_fault_words;
extern const struct cau_words scenario_fence_needs_words;

/* The operation of a run that a fault's probability applies to. */
enum scenario_per { PER_NOTHING, PER_RESTART, PER_INSTALL, PER_DRAIN };

/* When: a time after the start, or a moment after a node enters a state (in the notification stream
 * of any coordinator), or a rate (`every` drawn again and again), or a probability for each
 * operation. */
struct scenario_when {
    sim_nsec at;       /* SIM_NEVER when triggered otherwise */
    uint32_t node;     /* CAU_NO_NODE when not by state */
    uint8_t state;     /* enum cau_node_state */
    uint8_t run_state; /* enum cau_run_state, when by_run_state */
    bool by_run_state;
    sim_nsec after;
    bool repeats; /* by a rate or by a probability */
    uint8_t per;  /* enum scenario_per; with PER_NOTHING what repeats has a rate */
    double probability;
    struct scenario_dist every; /* the rate: the time between two */
};

struct scenario_fault {
    enum scenario_fault_kind kind;
    struct scenario_when when;
    uint32_t *nodes; /* which nodes; a repeating fault draws for each on its own; none, with a
                        probability: the node of the operation */
    uint32_t node_count;
    uint32_t *sites; /* of a kind that hits sites; of others the nodes are there instead */
    uint32_t site_count;
    uint32_t *services;
    uint32_t service_count;
    bool recorded;  /* in no file: the last fault stands for the outages of the failure trace */
    bool together;  /* a repeating fault strikes all its nodes at once, for the same time */
    bool with_site; /* CRASH: the site of each node loses power too */
    uint32_t coordinator;
    uint8_t part;    /* COORDINATOR_DEATH: enum cau_turn_part after which the turn is cut */
    bool part_given; /* else it dies between two turns */
    struct scenario_dist repair;
    sim_nsec delay;             /* of a link: one way */
    sim_nsec fails_after;       /* of an operation; at its timeout at the latest */
    struct scenario_dist lasts; /* SIM_NEVER: until the end */
};

/* Does this kind wait for the next boot of its node? */
static inline bool scenario_fault_spoils_boot(enum scenario_fault_kind kind)
{
    return (scenario_fault_traits[kind] & (HITS_NODE | UNTIL_USED | WITH_ANY_SERVICES)) ==
           (HITS_NODE | UNTIL_USED);
}

/* Failed monitors that are on record at the start. */
struct scenario_fail_count {
    uint32_t *services;
    uint32_t *nodes; /* all when node_count is 0 */
    uint32_t service_count, node_count;
    uint32_t count;
    sim_nsec age; /* of the latest one */
};

/* A recorded failure: the node crashes at `start` and boots again at `end`. */
struct scenario_outage {
    uint32_t node;
    sim_nsec start, end; /* since the beginning of the trace; `end` may be SIM_NEVER */
    sim_nsec every;      /* it repeats with this period; 0: it does not */
};

struct scenario_outages {
    struct scenario_outage *list;
    uint32_t count;
};

struct scenario_state_file {
    uint32_t node;
    char *file;
};

struct scenario_trace {
    bool given;
    char *csv; /* the reader empties these three, and adds what they contain to `outages` */
    cau_msec origin;
    struct scenario_state_file *state_files;
    uint32_t state_file_count;
    struct scenario_outages outages;
    sim_nsec length; /* 0: not given */
    sim_nsec offset; /* where in the trace a run starts; SIM_NEVER: each run draws that */
    /* Derived by the reader, even if the trace is not given: */
    struct scenario_outages all; /* `outages` and those of the platform, by node */
    sim_nsec span;               /* `length`, or else the time that the outages cover */
};

/* SimGrid's names of its network models, after the value that leaves the choice to the platform. */
#define SCENARIO_NETWORK_MODELS "platform", "LV08", "CM02", "SMPI", "IB", "Constant"

/* A SimGrid platform that the user supplies. */
struct scenario_platform {
    bool given;
    char *file; /* the reader empties it, and fills `xml` */
    char *xml;  /* refers to no other file */
    char *repository;
    uint8_t network_model; /* index in SCENARIO_NETWORK_MODELS */
    double reference_gflops;
    /* Derived by the reader: */
    char *source;  /* what `file` was, for messages */
    char *loaded;  /* `xml` without what SimGrid must not act on */
    char *ignored; /* a list of the parts that have no effect, or NULL */
    char
        *traced; /* the hosts that have a trace of failures but are no nodes, one a line; or NULL */
};

struct scenario_request {
    sim_nsec at;               /* SIM_NEVER: it waits for a state, */
    struct scenario_when when; /* this one */
    uint8_t kind;              /* enum cau_request_kind */
};

/* What is expected of one node, coordinator, role or service. */
struct scenario_expect_result {
    uint32_t of;    /* its index */
    uint32_t value; /* what is said of it */
    sim_nsec span;  /* instead, where that is a duration */
};

/* What must come out; members with "not given" are not compared. */
struct scenario_expect {
    bool given;
    int exit;                                    /* -1 not given */
    uint8_t status;                              /* enum cau_status; NONE not given */
    uint8_t error;                               /* enum cau_reason of the run; NONE not given */
    struct scenario_expect_result *nodes;        /* enum cau_status */
    struct scenario_expect_result *coordinators; /* likewise; NONE: died */
    struct scenario_expect_result *attempts;     /* of nodes: how many */
    struct scenario_expect_result *errors;       /* of nodes: enum cau_reason; NONE: none */
    struct scenario_expect_result *roles;        /* the node it is on at the end, or CAU_NO_NODE */
    uint32_t node_count, coordinator_count, attempt_count, error_count, role_count, owed_count;
    struct scenario_expect_result *max_downtime; /* of services, in all */
    struct scenario_expect_result *instances;    /* of services: how many run at the end */
    uint32_t *never_drained;                     /* nodes */
    uint32_t max_downtime_count, instance_count, never_drained_count;
    uint32_t *owed; /* the nodes that owe a restart at the end; NULL: not given */
    uint32_t notes; /* enum cau_note, all that the report has; UINT32_MAX: not given */
    sim_nsec min_duration, max_duration;
    char **order; /* node names in the order in which they were suspended */
    uint32_t order_count;
    int restarts; /* of all nodes together, by the run; -1 not given */
    char *why;    /* of a per-engine expectation */
};

#define SCENARIO_DAYS_MAX 1100 /* from the start of a scenario to that of its last run */

struct scenario_coordinator {
    char *name;
    uint32_t node; /* runs on this node, or CAU_NO_NODE: on a host outside */
    uint32_t site; /* of the host outside */
    sim_nsec start;
    struct scenario_when when; /* used when start is SIM_NEVER */
    uint8_t takeover;          /* enum cau_takeover */
    bool resumes;              /* on the same host with the journal of `predecessor` */
    uint32_t predecessor;
    bool automatic; /* the rollback that follows the update of `undoes` */
    uint32_t undoes;
    sim_nsec clock_skew;
    bool plugins_outdated;      /* its plug-ins are older than the updates */
    bool cleanup;               /* the records of failures are cleared when it starts */
    struct cau_options options; /* the scenario's policy with this one's changes */
};

/* What kept runs gave to a captured scenario; 0: the usual values stay. */
struct scenario_measured {
    uint32_t runs, restarts, installs, failures; /* failures: of installs */
    sim_nsec lead;                               /* a real run takes so much longer to get going */
    double spread; /* of whole runs: standard deviation of the logarithm of their pace */
    double drift;  /* the same between those runs and later ones: assumed */
    bool install_given, restart_given; /* the user's figure stands for a measurement */
};

enum scenario_fencing_action { FENCING_REBOOT, FENCING_OFF };

/* Pacemaker's no-quorum-policy. */
enum scenario_no_quorum {
    NO_QUORUM_STOP,
    NO_QUORUM_FREEZE,
    NO_QUORUM_IGNORE,
    NO_QUORUM_DEMOTE,
    NO_QUORUM_FENCE,
};

struct scenario {
    char *name, *note, *cluster;
    char *assumed; /* see scenario_assumptions; NULL or "": nothing */
    char *check;   /* JSON: what `caucus capture` found by the rules of `caucus check`; or NULL */
    bool captured; /* `measured` is there */
    struct scenario_measured measured;
    cau_msec start_ms;
    uint64_t seed;
    struct cau_quorum_options quorum;
    char *tie_breaker_node;  /* auto_tie_breaker_node as it was written; "": the lowest, */
    enum cau_quorum_tie tie; /* and what it means, with the nodes' tie_place */
    bool fencing;
    sim_nsec fencing_delay;   /* from the decision to power off */
    sim_nsec fencing_unknown; /* if that is a guess, its timeout; else 0 */
    sim_nsec priority_delay;  /* added to it in a partition without a majority of the nodes */
    sim_nsec watchdog;        /* diskless SBD resets a node so long after it lost quorum; 0: none */
    sim_nsec confirm_after;   /* from failed fencing until a person confirms it; 0: never */
    bool serial_fencing;      /* one node after the other */
    uint32_t migration_limit; /* live migrations from and to a node at once; 0: not set */
    uint8_t fencing_action;   /* enum scenario_fencing_action */
    uint8_t no_quorum_policy; /* enum scenario_no_quorum */
    char **ignored_options;   /* "NAME=VALUE": set in the cluster, and not modeled */
    uint32_t ignored_option_count;
    sim_nsec detection; /* membership loss: token + consensus */
    bool detection_guessed;
    sim_nsec start_delay; /* added to each boot, and to each other start of the cluster stack */
    sim_nsec join;        /* boot done to membership */
    sim_nsec lock_settle;
    bool enable_soft_reboot;    /* the cluster property of that name */
    sim_nsec transport_timeout; /* a stalled flow fails after this */
    double message_loss;        /* probability that an order, or its answer, gets lost */
    bool sharing;               /* flows on one link share it; false: links are fat pipes */
    uint32_t repository_site;   /* where downloads come from */
    uint64_t repository_bandwidth;
    struct scenario_dist storage_resync; /* after each boot of a node; 0 = none */
    uint32_t witness_site;               /* where qnetd is, or CAU_NO_NODE: a site of its own */
    struct scenario_site *sites;
    struct scenario_link *links;
    struct scenario_node *nodes;
    struct scenario_role *roles;
    struct scenario_service *services;
    uint32_t *service_roles; /* what the services' `roles` point into */
    char **other_services;   /* names of resources that no role stands for */
    uint32_t service_count, other_service_count;
    bool placement_given;
    uint32_t blocked_nodes;        /* at most so many are closed to a role by other roles */
    uint8_t placement_limits;      /* enum scenario_limits */
    struct scenario_place *places; /* the first is the beginning; none: a simple rule moves roles */
    struct scenario_move *moves;
    struct scenario_order *order;
    uint32_t *place_nodes; /* what the places' `at` point into */
    struct scenario_plugin *plugins;
    struct scenario_colocation *colocations;
    struct scenario_ignored_constraint *ignored_constraints;
    uint32_t colocation_count, ignored_constraint_count;
    uint32_t *tied_roles; /* derived: those with is_tied, by name */
    uint32_t tied_count;
    uint32_t *roles_by_name; /* derived; NULL: roles act in the order in which they are listed */
    struct scenario_incident *incidents;
    uint32_t incident_count;
    struct scenario_update *updates;
    struct scenario_coordinator *coordinators; /* at least one */
    struct scenario_fault *faults;
    struct scenario_request *requests;
    struct scenario_fail_count *fail_counts;
    uint32_t fail_count_count;
    uint32_t site_count, link_count, node_count, role_count, place_count, move_count, order_count,
        plugin_count, update_count, coordinator_count, fault_count, request_count;
    struct scenario_script pre, post, gate;
    struct scenario_bad_updates bad_updates;
    struct scenario_platform platform;
    struct scenario_trace trace;
    sim_nsec repeat_after;      /* from the end of a run to the next one */
    struct cau_options options; /* of "policy" */
    sim_nsec **value_lists;     /* of distributions */
    uint32_t value_list_count;
    struct scenario_expect expect, expect_simgrid, expect_heap;
};

/* What is said over a scenario's policy, and over a coordinator's changes of it; the later wins. */
struct scenario_over {
    const char *profile;         /* the path of a file of options (profile.h), or NULL */
    const char *const *settings; /* each "policy.NAME=VALUE" */
    size_t setting_count;
    const char *command;   /* prints notes about replaced values in this name; NULL: none */
    const char *assume;    /* one of SCENARIO_ASSUMPTIONS, or NULL */
    const char *directory; /* of the files that the scenario names; NULL: it may name none */
};

/* The sets of example failure rates that can be added to a scenario. */
#define SCENARIO_ASSUMPTIONS "typical|bad-night"

/* Which of its rates are assumed: "typical rates, not measured on this cluster: ..." on one line,
 * malloc'd; NULL if none are. */
char *scenario_assumptions(const struct scenario *scenario);

/* The number of faults that a file lists, which excludes the one for the failure trace. */
uint32_t scenario_listed_faults(const struct scenario *scenario);

/* A captured update has the id NAME:VERSION, and either form names it. */
bool scenario_update_has_name(const struct scenario_update *update, const char *name);

bool scenario_update_is_bad(const struct scenario_update *update);
/* Returns whether `bad_on` leaves this node out, so that the update does no harm there. */
bool scenario_update_spares(const struct scenario_update *update, uint32_t node);
/* May chance make this update one of that kind? May it do so with any of the scenario's? */
bool scenario_can_be_bad(const struct scenario_update *update, enum scenario_bad_kind kind);
bool scenario_has_bad_kind(const struct scenario *scenario, enum scenario_bad_kind kind);
/* The sum of the rates of all kinds. */
double scenario_bad_rate(const struct scenario *scenario);
/* The time from when an update with FATE_CRASHES takes effect on a node until that node dies. */
struct scenario_dist scenario_crash_delay(const struct scenario *scenario);

/* Multiplies the rates of random faults and bad updates. Probabilities stop at 1, and times between
 * faults that are given as a list stay as they are. */
void scenario_scale_rates(struct scenario *scenario, double factor);

/* Reads a scenario. On failure returns NULL and one sentence (malloc'd) that begins with the JSON
 * path: "nodes[3].votes: must be 0..1, is 7"; one about the profile's text begins with the
 * profile's path. `over` may be NULL. */
struct scenario *scenario_read(const char *text, size_t size, const struct scenario_over *over,
                               char **reterr_why);
/* The same of a file of at most 256 MiB; a sentence about the file begins with its path. */
struct scenario *scenario_read_file(const char *path, const struct scenario_over *over,
                                    char **reterr_why);
void scenario_free(struct scenario *scenario);

/* Writes it out with every default filled in; reading that back gives the same scenario and the
 * same text. malloc'd. */
char *scenario_write(const struct scenario *scenario);

/* The same with only the values that differ from their defaults, and without secrets (write.h). */
char *scenario_write_brief(const struct scenario *scenario);

/* With up to `nodes_out` nodes out of service, could a service be left without a place in a
 * situation that the scheduler was not asked about? An answer for the same nodes from another
 * placement counts only if there is room wherever the roles are. */
bool scenario_placement_is_unasked(const struct scenario *scenario, uint32_t nodes_out);

/* Is that because some set of nodes has no answer at all? `capture --nodes-out` supplies those. */
bool scenario_placement_lacks_sets(const struct scenario *scenario, uint32_t nodes_out);

/* Is fencing on, and does some member's fencing have this dependency? */
bool scenario_has_fence_needs(const struct scenario *scenario, enum scenario_fence_needs needs);

/* Does a capture lack the token timeout, or, as those of earlier versions do, the fencing? */
bool scenario_fencing_is_unread(const struct scenario *scenario);

/* From now on one of these times (rising) is drawn, each as likely as the others; they are copied.
 */
void scenario_set_values(struct scenario *scenario, struct scenario_dist *dist,
                         const sim_nsec *values, uint32_t count);

/* FNV-1a of a text, on from `hash`, which begins as SCENARIO_HASH. */
#define SCENARIO_HASH UINT64_C(14695981039346656037)
uint64_t scenario_hash(uint64_t hash, const char *text);

/* The same id on every machine: a hash of the update's id text, never 0. */
uint64_t scenario_update_id(const char *id);

/* The first of a run's plug-ins that can restart a node by itself; NULL: none can. */
const struct scenario_plugin *scenario_restarter(const struct scenario *scenario,
                                                 const struct cau_options *options);

/* Is the service, its parent or one of its members among the names? */
bool scenario_service_is_named(const struct scenario *scenario, uint32_t service,
                               char *const *names, uint32_t count);

/* How many instances the service needs, by its roles and by the option min_instances; at least 1.
 * `ret_given`, which may be NULL, is set if the option names it. */
uint32_t scenario_service_minimum(const struct scenario *scenario, uint32_t service,
                                  const struct cau_options *options, bool *ret_given);
/* The least minimum by which downtime and spare copies are measured. No run guards it. */
uint32_t scenario_measured_minimum(const struct scenario *scenario, uint32_t service);
/* Raises the measured minimums to what `options` require. Policies that are compared must share
 * them, or a lower min_instances would look safer. */
void scenario_raise_measured_minimums(struct scenario *scenario, const struct cau_options *options);
/* Every name that may_stop and elects_late accept, some more than once: those of services, parents,
 * members and other_services. Returns their number; `ret` may be NULL. */
uint32_t scenario_service_names(const struct scenario *scenario, const char **ret);

/* Can an operation fail, is a failure on record at the start, or does an administrator ban, add or
 * delete a service? */
bool scenario_has_service_events(const struct scenario *scenario);

/* Does an update break a service, or a former primary not rejoin? */
bool scenario_starts_can_fail(const struct scenario *scenario);

/* The rollback that auto_rollback starts has a coordinator of its own, which is listed after that
 * of the update, and starts only if the core asks for it. Returns that one, or CAU_NO_NODE. */
uint32_t scenario_rollback_of(const struct scenario *scenario, uint32_t coordinator);

/* Does it have auto_rollback, but no coordinator for that yet? */
bool scenario_lacks_rollback(const struct scenario *scenario, uint32_t coordinator);

/* Returns such a coordinator. It borrows the name and the options' texts of the given one. */
struct scenario_coordinator scenario_rollback_after(const struct scenario *scenario,
                                                    uint32_t coordinator);

/* Appends all that are lacking. The reader does that. */
void scenario_add_rollbacks(struct scenario *scenario);

/* True when the engines may differ: two bulk flows can share a link, or there is a platform. */
bool scenario_contended(const struct scenario *scenario, const char **ret_why);

/* The member that breaks ties while all are there, or CAU_NO_NODE. */
uint32_t scenario_tie_breaker(const struct scenario *scenario);

#endif
