/* What one look at the cluster does not tell: each node itself is asked, all at once. */
#ifndef RUN_NODES_H
#define RUN_NODES_H

#include "real-backend/seam/guard.h"
#include "real-backend/seam/real.h"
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
    char *packages;          /* the plug-in of its package manager; NULL: it did not answer */
    char *failure;           /* why a member did not answer everything, or NULL */
    struct run_pairs notes;  /* of the probes */
    cau_msec ahead;          /* its clock of ours, at least; negative: behind */
    bool answered;
};

/* Asks the members, and puts what they say into the snapshot's facts. Those that take part in a run
 * with the options `drains` (or NULL) are also asked what would become of their roles; with
 * `probes` (or NULL) all run those of `caucus check`. By node of the snapshot, to be given to
 * run_nodes_done. */
struct run_told *run_nodes_ask(const struct real_cluster *cluster, struct snapshot *snapshot,
                               const struct cau_options *drains, const struct run_pairs *probes,
                               cau_msec patience_ms);

/* The same without drains and probes; the notes are the copies of `file` from the latest runs. */
struct run_told *run_nodes_fetch(const struct real_cluster *cluster, struct snapshot *snapshot,
                                 const char *file, cau_msec patience_ms);

/* Is it neither excluded by these options nor left out of all runs? */
bool run_takes_part(const struct snapshot_node *node, const struct cau_options *options);

/* The plug-in of the package manager that the nodes of this run have, malloc'd; NULL with a
 * sentence if they have different ones. `told` may be NULL. */
char *run_nodes_plugin(const struct real_answer *answer, const struct run_told *told,
                       const struct cau_options *options, char **reterr_why);

/* What the service guard would say to a node's drain now. `told` may be NULL. */
struct guard_verdict run_nodes_judge(const struct snapshot *snapshot, const struct run_told *told,
                                     const struct cau_options *options,
                                     const struct snapshot_node *node);

/* Which roles can leave their node is known only now. */
void run_nodes_mark_roles(struct scenario *scenario, const struct snapshot *snapshot,
                          const struct run_told *told);
void run_nodes_done(struct run_told *told, const struct snapshot *snapshot);

#endif
