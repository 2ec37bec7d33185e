/* What one look at the cluster does not tell: each node itself is asked, all at once. */
#ifndef RUN_NODES_H
#define RUN_NODES_H

#include "real-backend/coordinator/guard.h"
#include "real-backend/coordinator/real.h"
#include "scenarios/format/scenario.h"

/* A set of pairs, which owns their texts. All zero is empty. */
struct run_pairs {
    struct wire_pair *list;
    uint32_t count;
};
void run_pairs_add(struct run_pairs *pairs, const char *name, const char *value);
bool run_pairs_have(const struct run_pairs *pairs, const char *name, const char *value);
void run_pairs_done(struct run_pairs *pairs);

/* Of one node of a snapshot. */
struct run_told {
    char *stuck; /* roles that have no other place, "db web"; NULL: not asked, or not known */
    struct services drained; /* what would run with it in standby; empty: likewise */
    char *replication;       /* wire_node.replication; NULL: it did not answer */
    char *storage;           /* what is wrong with it; "" or NULL = nothing that is known */
    char *not_at_boot;       /* services of the cluster; likewise */
    char *sbd;               /* what is wrong with its SBD disks; likewise */
    char *old_kernel;        /* wire_describe_old_kernel(), or NULL */
    char *packages;          /* the plug-in of its package manager; NULL: it did not answer */
    char *failure;           /* why a member did not answer everything, or NULL */
    struct run_pairs notes;  /* of the probes */
    cau_msec ahead;          /* its clock of ours, at least; negative: behind */
    bool answered;
    bool is_up_outside; /* it is no member, but its helper runs; only run_nodes_fetch asks that */
};

/* Sets `drained` and `stuck` from the scheduler's answer to the node's drain. */
void run_nodes_parse_drain(struct run_told *told, const struct snapshot *snapshot, const char *node,
                           const char *simulate_xml);

/* Asks the members, and puts what they say into the snapshot's facts. Those that take part in a run
 * with the options `drains` (or NULL) are also asked what would become of their roles; with
 * `probes` (or NULL) all run those of `caucus check`. `own` (or NULL) has a further request for
 * each node, unless its `node` is NULL. By node of the snapshot, to be given to run_nodes_done. */
struct run_told *run_nodes_ask(const struct real_cluster *cluster, struct snapshot *snapshot,
                               const struct cau_options *drains, const struct run_pairs *probes,
                               const struct wire_request *own, cau_msec patience_ms);

/* The same without drains and probes; the notes are the copies of two files from the latest runs.
 */
struct run_told *run_nodes_fetch(const struct real_cluster *cluster, struct snapshot *snapshot,
                                 const char *file, const char *other_file, cau_msec patience_ms);

/* Describes the node's Corosync links that are down, malloc'd; or NULL. They are known after
 * run_nodes_fetch, and after the probe "links". */
char *run_nodes_describe_links(const struct run_told *told, const struct snapshot *snapshot);

/* Is it neither excluded by these options nor left out of all runs? */
bool run_takes_part(const struct snapshot_node *node, const struct cau_options *options);

/* Returns the hosts that no run updates as {Hosts, Message}; the caller deletes it. Those with
 * another cluster's Patroni are known only after the nodes have been asked. */
struct cJSON *run_list_not_covered(const struct real_answer *answer);

/* The plug-in of the package manager that the nodes of this run have, malloc'd; NULL with a
 * sentence if they have different ones. `told` may be NULL. */
char *run_nodes_plugin(const struct real_answer *answer, const struct run_told *told,
                       const struct cau_options *options, char **reterr_why);

/* The service guard, on a snapshot and the nodes' replies. It must not be copied. */
struct run_guard {
    const struct run_told *told; /* may be NULL */
    const struct snapshot *snapshot;
    struct guard_rules rules;
    struct guard guard;
};
#define RUN_GUARD CAU_AT_END(run_guard_clear) struct run_guard

void run_guard_init(struct run_guard *ret, const struct snapshot *snapshot,
                    const struct run_told *told, const struct cau_options *options);
void run_guard_clear(struct run_guard *guard);

/* Returns its verdict on draining a node of the snapshot now. */
struct guard_verdict run_guard_judge(const struct run_guard *guard, uint32_t node);

/* Which roles can leave their node is known only now. */
void run_nodes_mark_roles(struct scenario *scenario, const struct snapshot *snapshot,
                          const struct run_told *told);
void run_nodes_done(struct run_told *told, const struct snapshot *snapshot);

#endif
