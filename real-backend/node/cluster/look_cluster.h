/* One member's tools, asked about the cluster; see look.h for who wants to know. */
#ifndef NODE_LOOK_CLUSTER_H
#define NODE_LOOK_CLUSTER_H

#include "real-backend/protocol/wire.h"

/* The texts of a wire_cluster, owned: malloc'd, NULL where a tool did not answer. */
struct look_cluster {
    char *quorum, *nodelist, *cib, *mon, *simulate, *fencing;
    cau_msec read_at; /* monotonic: when mon and simulate were made */
    bool too_large;   /* the CIB exceeds NODE_OUTPUT_MAX */
};

/* Looks again: what cannot have changed since the last look is kept from it. Begins with zeroes.
 * False, and nothing is changed, if what there is to see is worth waiting for longer than `waited`
 * milliseconds, of which CAU_NEVER is enough. */
bool look_cluster_renew(struct look_cluster *cluster, cau_msec waited);
/* While a node is unclean, the history of fencing is read again every few seconds. */
bool look_cluster_fencing_is_due(const struct look_cluster *cluster);
void look_cluster_done(struct look_cluster *cluster);

/* Do two texts of `cibadmin --query` differ at most in versions and in what Caucus keeps there for
 * itself (lock, progress, requests, states), so that Pacemaker makes the same of both? */
bool look_same_but_ours(const char *a, const char *b);

/* Where a CIB names its schema, `*ret_size` long, if it is of the newest series that is installed:
 * then the tools do nothing with it but validate, while one of an older series is transformed. */
const char *look_idle_schema(const char *cib, size_t *ret_size);

/* What tells cheaply that something has changed: the CIB's first tag (versions, quorum, DC), and
 * corosync-quorumtool -s without its date. malloc'd, NULL without an answer. */
char *look_tag(void);
char *look_quorum(void);

/* When quorum became what it was told to be last, by this node's clock: it was otherwise at
 * `before` (0: nobody looked before), and so at `after`. */
struct look_change {
    cau_msec before, after;
};
struct look_change look_quorum_changed(void);

/* This member's copy of the CIB, trimmed if it is large; malloc'd, NULL: no answer. */
char *look_cib(void);

/* What Corosync calls this node, malloc'd; NULL: it does not run, or has no name for it. */
char *look_own_name(void);

/* Does Pacemaker answer on that node, as this member's copy of the CIB has it? */
bool look_is_online(const char *node);

/* These three judge a result of look_cib, which may be NULL. */
bool look_shows_online(const char *cib, const char *node);

/* Nothing is under way in the cluster and nothing would be begun. False when nobody answers. */
bool look_is_still(const char *cib);

/* The XML of crm_mon, malloc'd; NULL: no answer. */
char *look_mon(const char *cib);

/* The XML of crm_simulate for any CIB, malloc'd; NULL: no answer. */
char *look_simulate(const char *cib);

/* The lock in this member's copy of the CIB; malloc'd, NULL without an answer. */
char *look_lock(void);

/* The first tag of a CIB, as look_tag has it; malloc'd. */
char *look_tag_of(const char *cib);

#endif
