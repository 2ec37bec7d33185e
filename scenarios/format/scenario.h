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
#include "scenarios/format/types/duration.h"
#include "scenarios/format/types/expectations.h"
#include "scenarios/format/types/faults.h"
#include "scenarios/format/types/nodes.h"
#include "scenarios/format/types/services.h"
#include "scenarios/format/types/updates.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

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

#define SCENARIO_SITES_MAX   200
#define SCENARIO_ROLES_MAX   100000
/* Of two counts that multiply: nodes and updates, roles and places, points and factors. */
#define SCENARIO_PRODUCT_MAX 2000000
#define SCENARIO_DAYS_MAX    1100 /* from the start of a scenario to that of its last run */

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

enum scenario_synchronous { SYNCHRONOUS_OFF, SYNCHRONOUS_ON, SYNCHRONOUS_STRICT };

/* Patroni's dynamic configuration. Such a cluster has one service, and its votes are etcd's. */
struct scenario_patroni {
    bool given;
    sim_nsec ttl, loop_wait, retry_timeout;
    uint8_t synchronous_mode; /* enum scenario_synchronous */
    uint32_t synchronous_node_count;
    bool failsafe_mode;
};

struct scenario {
    char *name, *note, *cluster;
    char *assumed;               /* see scenario_assumptions; NULL or "": nothing */
    size_t assumed_summary_size; /* of its part before the rates that --assume has listed, or 0 */
    bool has_state_copies;       /* some role has a state_copy */
    char *check;   /* JSON: what `caucus capture` found by the rules of `caucus check`; or NULL */
    bool captured; /* `measured` is there */
    struct scenario_measured measured;
    cau_msec start_ms;
    uint64_t seed;
    bool draws_by_name; /* and not by the places in the lists; see sim/world/chance.h */
    struct scenario_patroni patroni;
    struct cau_quorum_options quorum;
    char *tie_breaker_node;  /* auto_tie_breaker_node as it was written; "": the lowest, */
    enum cau_quorum_tie tie; /* and what it means, with the nodes' tie_place */
    bool fencing;
    sim_nsec decide_after;    /* from the need for fencing to the decision */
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
    const char *const *settings; /* each "policy.NAME=VALUE", or see scenario_is_key_setting */
    size_t setting_count;
    const char *command;   /* prints notes about replaced values in this name; NULL: none */
    const char *assume;    /* one of SCENARIO_ASSUMPTIONS, or NULL */
    const char *directory; /* of the files that the scenario names; NULL: it may name none */
};

/* Does "PATH=VALUE" set a key of the scenario, as "nodes[0].boot=2m" does, rather than an option?
 * VALUE is JSON, or else a string. `nodes` is both, and means the key unless it is given names. */
bool scenario_is_key_setting(const char *setting);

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
/* Does the fault repeat by the clock, rather than at random? */
bool scenario_has_fixed_interval(const struct scenario_fault *fault);
#define SCENARIO_RATE_HINT "a rate is written as \"every\": {\"exponential\": {\"mean\": TIME}}"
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

/* Can a cluster of this scenario's kind have the fault? */
bool scenario_allows_fault(const struct scenario *scenario, enum scenario_fault_kind kind);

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
/* Returns how far a replica that is in sync is behind its primary. 0: commits wait for it. */
sim_nsec scenario_replica_lag(const struct scenario *scenario, const struct scenario_role *role);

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
