/* `caucus check` (CAU: Test-CauSetup). Each rule says what it wants to know of the nodes, all nodes
 * are asked at once, and then each rule judges. */
#ifndef RUN_CHECK_H
#define RUN_CHECK_H

#include "real-backend/node/cluster/role.h"
#include "real-backend/run/check/drains.h"
#include "real-backend/run/command.h"
#include "real-backend/run/nodes.h"

struct check;
typedef void check_step(struct check *check);

enum check_trait {
    CHECK_WARNING = 0,
    CHECK_ERROR = 1u << 0,
    CHECK_QUICK = 1u << 1,     /* a run looks at it too; never what warn.c says */
    CHECK_SEVERAL = 1u << 2,   /* only where there are several nodes */
    CHECK_WITH_ROLE = 1u << 3, /* only where the self-updating role is configured */
    CHECK_NOTE = 1u << 4,    /* worth knowing of a healthy cluster: it leaves the exit code alone */
    CHECK_RISK = 1u << 5,    /* something is not measured: the run's report records it */
    CHECK_REFUSES = 1u << 6, /* a finding keeps a run from starting */
    CHECK_MANDATORY = 1u << 7, /* a run cannot skip it */
    /* Without one of these, a rule needs the nodes and is not applied to a saved configuration. */
    CHECK_OFFLINE = 1u << 8,   /* the configuration answers it */
    CHECK_BY_STATUS = 1u << 9, /* it does if it has a status, and otherwise in part */
    CHECK_IN_PART = 1u << 10,  /* it answers a part of it */
    CHECK_WITH_CIB = 1u << 11, /* not in a Patroni cluster */
    CHECK_PATRONI = 1u << 12,  /* only there */
};

struct check_rule {
    const char *name;
    unsigned traits;
    check_step *ask, *judge; /* ask may be NULL */
    /* The usual remedy, with CLUSTER for the cluster; or NULL. */
    const char *remedy;
};
extern const struct check_rule check_rules[]; /* the last has no name */

struct check_finding {
    const struct check_rule *rule;
    const char *node; /* NULL: the cluster, or the options */
    char *text, *remedy;
    const char *service; /* of a risk or a refused drain; or NULL */
    size_t cause_at;     /* where the cause begins in `text`, after its consequence; or 0 */
    uint8_t why;         /* enum cau_reason: why a run would refuse or wait, if that is known */
};

/* What a check has in place of the nodes; see offline.h. */
struct check_offline {
    char *const *drains; /* by node: the scheduler's answer to its drain, or NULL */
    bool has_status, has_votes;
    bool for_later; /* the options of the run are not known yet */
};

struct check {
    const struct run_request *request;
    const struct real_cluster *cluster; /* NULL: the check is offline */
    struct check_offline offline;
    struct real_answer *answer;
    bool quick;         /* before a run */
    bool roles_options; /* the request has those of the self-updating role */
    /* the rest is check_run's */
    const struct snapshot *snapshot;
    const struct cib *cib;
    const struct cib_resource *role; /* the self-updating one, or NULL */
    const struct check_rule *rule;   /* the one at work */
    struct run_pairs probes;
    struct wire_request *measures; /* by node; or NULL */
    struct agent_calls *calls;     /* what they borrow */
    struct run_told *told;
    struct run_guard guard;
    struct drain_outlooks drains;
    struct check_finding *findings;
    uint32_t finding_count, rule_count;
    struct strv not_applied, partly_applied; /* rules of an offline check */
};

void check_run(struct check *check);
void check_done(struct check *check);

/* The nodes that have the same finding as this one, "node1, node2", malloc'd; NULL if an earlier
 * finding has named them. */
char *check_nodes_of(const struct check *check, uint32_t index);

/* Returns the output of --format json, malloc'd. */
char *check_render_json(const struct check *check);

/* Is it a rule that a run cannot skip? */
bool check_is_mandatory(const struct check_rule *rule);

/* Validates --skip. Returns false after a message. */
bool check_may_skip(const struct run_request *request, bool in_run);

/* ---- for rules ---- */

#define CHECK_RESOLVE       "getent hosts" /* a remedy that is run on this machine */
#define CHECK_SHOW_FAILURES "crm_mon --one-shot --inactive --failcounts"

#define EACH_NODE(i) for (uint32_t i = 0; i < check->snapshot->node_count; i++)

#define EACH_SERVICE(service)                                                                      \
    for (const struct service *service = check->snapshot->services.list;                           \
         service != NULL &&                                                                        \
         service < check->snapshot->services.list + check->snapshot->services.count;               \
         service++)

void check_ask(struct check *check, const char *probe, const char *operand);

/* Returns CLUSTER for a command in a remedy. A saved configuration does not tell it. */
const char *check_cluster(const struct check *check);

/* An empty remedy is the rule's own. */
void check_find(struct check *check, const char *node, const char *remedy, const char *format, ...)
    __attribute__((format(printf, 4, 5)));

/* "BEFORE WORD", the word quoted for a shell; malloc'd. */
char *check_command(const char *before, const char *word);

/* Returns the command that removes a constraint of `crm_resource --move` or `--ban`, malloc'd. */
char *check_clear_command(const struct cib_constraint *location);

/* Would a run update this node? And has it answered as well? */
bool check_covers(const struct check *check, uint32_t node);
bool check_heard(const struct check *check, uint32_t node);

/* Returns a ticket that the service needs and that this site does not hold, or NULL. */
const char *check_missing_ticket(const struct check *check, const struct service *service);

/* said.c: the nodes have said what is wrong; or what they have, which should be the same. */
check_step check_said, check_same_settings, check_same_files, check_same_scripts,
    check_corosync_key;

/* services.c: the state of the services. */
check_step check_services_down, check_services_degraded, check_work, check_services_unmanaged,
    check_bans, check_banned_copies, check_preferences, check_unprotected;

/* drains.c: the guard's verdict on each node. */
check_step check_qdevice, check_drains, check_drain_waits;

/* patroni.c */
check_step check_patroni_supported, check_distinct_machines, check_ask_etcd, check_etcd,
    check_ask_patroni_runs, check_shared_etcd;

/* scripts.c */
check_step check_ask_scripts;

/* memory.c */
check_step check_guest_memory;

/* capabilities.c */
check_step check_ask_capabilities, check_capabilities, check_links;

/* fencing.c */
check_step check_ask_devices, check_fencing, check_fence_devices, check_sbd_disks;
check_step check_fence_power, check_fence_race;
void check_find_unfenced(struct check *check, uint32_t node);

/* hooks.c: gates and receivers of notices work. */
check_step check_gates, check_receivers;

/* agents.c: changed agents, and the traps of particular ones. */
check_step check_ask_agent_files;
check_step check_score_only, check_sap_locks, check_unmeasured, check_peer_discovery,
    check_unused_probes, check_ask_units, check_hana_scale_out, check_hana_register,
    check_pgsql_switchover, check_ask_pgsql_lock, check_pgsql_lock, check_dlm, check_tickets;

#endif
