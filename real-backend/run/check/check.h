/* `caucus check` (CAU: Test-CauSetup). Each rule says what it wants to know of the nodes, all nodes
 * are asked at once, and then each rule judges. */
#ifndef RUN_CHECK_H
#define RUN_CHECK_H

#include "real-backend/node/cluster/role.h"
#include "real-backend/run/command.h"
#include "real-backend/run/nodes.h"

#include <libxml/tree.h>

struct check;
typedef void check_step(struct check *check);

enum check_trait {
    CHECK_WARNING = 0,
    CHECK_ERROR = 1u << 0,
    CHECK_QUICK = 1u << 1,     /* a run looks at it too; never what warn.c says */
    CHECK_SEVERAL = 1u << 2,   /* only where there are several nodes */
    CHECK_WITH_ROLE = 1u << 3, /* only where the self-updating role is configured */
    CHECK_NOTE = 1u << 4, /* worth knowing of a healthy cluster: it leaves the exit code alone */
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
};

struct check {
    const struct run_request *request;
    const struct real_cluster *cluster;
    struct real_answer *answer;
    bool quick;         /* before a run */
    bool roles_options; /* the request has those of the self-updating role */
    /* the rest is check_run's */
    const struct snapshot *snapshot;
    const xmlNode *config, *role;  /* in the CIB, while the rules are at work; or NULL */
    const struct check_rule *rule; /* the one at work */
    struct run_pairs probes;
    struct run_told *told;
    struct check_finding *findings;
    uint32_t finding_count, rule_count;
};

void check_run(struct check *check);
void check_done(struct check *check);

/* The nodes that have the same finding as this one, "node1, node2", malloc'd; NULL if an earlier
 * finding has named them. */
char *check_nodes_of(const struct check *check, uint32_t index);

/* run_nodes_ask for a run: in the same breath the quick rules, whose findings become notes. */
struct run_told *check_before_run(const struct run_request *request,
                                  const struct real_cluster *cluster, struct real_answer *answer);

/* ---- for rules ---- */

void check_ask(struct check *check, const char *probe, const char *operand);

/* An empty remedy is the rule's own. */
void check_find(struct check *check, const char *node, const char *remedy, const char *format, ...)
    __attribute__((format(printf, 4, 5)));

/* "BEFORE WORD", the word quoted for a shell; malloc'd. */
char *check_command(const char *before, const char *word);

/* Would a run update this node? And has it answered as well? */
bool check_covers(const struct check *check, uint32_t node);
bool check_heard(const struct check *check, uint32_t node);

/* said.c: the nodes have said what is wrong; or what they have, which should be the same. */
check_step check_said, check_same_settings, check_same_files;

/* services.c: the state of the services. */
check_step check_services_down, check_services_degraded, check_services_unmanaged, check_bans;

/* hooks.c: gates and receivers of notices work. */
check_step check_gates, check_receivers;

/* agents.c: the traps of particular agents. */
check_step check_ask_storage_probe, check_score_only, check_hana_register, check_pgsql_switchover,
    check_ask_pgsql_lock, check_pgsql_lock, check_dlm, check_tickets;

#endif
