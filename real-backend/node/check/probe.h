/* What `caucus check` wants to know of a node. A probe changes
 * nothing. */
#ifndef NODE_PROBE_H
#define NODE_PROBE_H

#include "real-backend/node/base/job.h"

#define PROBE_MS 30000 /* for one program */

struct probe {
    struct node_job *job;
    const char *rule;
    const char *operand; /* a node, a plug-in or a file; or "" */
};

/* Says what is wrong; or, where nodes are compared, one thing that this node has. */
void probe_say(const struct probe *probe, const char *remedy, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* What a program prints, malloc'd; NULL if it fails. */
char *probe_output(const char *const *argv);

bool probe_is_masked(const char *unit);

/* packages.c */
typedef void probe_fn(const struct probe *probe);
probe_fn probe_packages, probe_auto_updates, probe_sources, probe_proxy, probe_room,
    probe_undo_store, probe_changed_agents;

/* patroni.c */
probe_fn probe_identity, probe_patroni_setup, probe_patroni_runs, probe_etcd_unit;

/* state.c */
probe_fn probe_state;

#endif
