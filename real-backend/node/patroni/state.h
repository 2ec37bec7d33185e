/* The state of a Patroni cluster as a node reports it (wire_cluster.patroni), and the document that
 * Caucus keeps in etcd (wire_cluster.store). Both are JSON objects. */
#ifndef NODE_PATRONI_STATE_H
#define NODE_PATRONI_STATE_H

#include "real-backend/node/cluster/store.h"

#define PATRONI_SERVICE "postgresql" /* the only service of such a cluster */
#define PATRONI_KEY     "caucus"     /* of the document, beside Patroni's own keys */
#define PATRONI_BAN_TAG "caucus_ban" /* its value is the id of a ban */
#define PATRONI_DROP_IN "caucus-drain.conf"

/* The name of a SUSPEND or RESUME for a node that cannot use the store. Another node records it. */
#define PATRONI_RECORD_ONLY "record"

/* The argument of a SUSPEND that names the primary's successor. "" stops the primary anyway. In a
 * RESUME, it allows the failback. */
#define PATRONI_CANDIDATE "candidate"

#define PATRONI_VERSION_MIN 3

struct patroni_member {
    const char *name;
    const char *hosts;   /* see patroni_list_hosts() */
    const char *state;   /* Patroni's own word, such as "running" */
    const char *ban;     /* the value of PATRONI_BAN_TAG, or "" */
    const char *site;    /* from Patroni 5; or "" */
    uint32_t version;    /* of Patroni: its major number */
    uint32_t priority;   /* failover_priority */
    bool is_primary;     /* by its own account; it may have lost the leader key */
    bool is_synchronous; /* Patroni lists it as a synchronous standby */
    bool nofailover, nosync, nostream, noloadbalance; /* its tags */
    bool replicates_elsewhere;                        /* it has the tag replicatefrom */
    bool is_version_3_0;                              /* it cannot safely run beside version 4 */
};

/* A member of etcd. */
struct patroni_voter {
    const char *name;
    const char *hosts;
    bool is_healthy;
    bool is_learner; /* it has no vote yet */
};

/* Patroni's dynamic configuration. */
struct patroni_settings {
    uint32_t ttl, loop_wait, retry_timeout; /* in seconds */
    uint32_t synchronous_node_count;
    bool synchronous_mode, synchronous_mode_strict, failsafe_mode, pause, standby_cluster;
};

struct patroni_state {
    const char *problem; /* why the rest is missing; or NULL */
    const char *scope;
    const char *self;         /* the member that reports */
    const char *scheduled_at; /* the time of a scheduled switchover; or NULL */
    const char *slots;  /* the permanent slots of the dynamic configuration, in JSON; or NULL */
    const char *leader; /* who has the leader key, or "" */
    struct patroni_settings settings;
    struct patroni_member *members;
    struct patroni_voter *voters;
    uint32_t member_count, voter_count;
    bool uses_proxy;        /* the reporting Patroni does not connect to the voters themselves */
    bool is_unsupported;    /* the problem will not pass */
    bool is_switching;      /* a switchover or failover has been requested, and is due */
    bool primary_is_silent; /* its PostgreSQL does not answer this node */
};

extern const struct cau_fields patroni_state_fields, patroni_store_fields;

/* Parses the document; "" is an empty one. No text of the result is NULL, and all live in the pool.
 * Returns NULL, or a malloc'd message. */
char *patroni_store_parse(const char *text, struct node_store *ret, struct cau_pool *pool);

/* Returns the member or the node of that name, or NULL. */
const struct patroni_member *patroni_find_member(const struct patroni_state *state,
                                                 const char *name);
struct store_node *patroni_find_node(const struct node_store *store, const char *name);

/* A member that is starting or stopping is neither. NULL is stopped. A Patroni that has exited is
 * listed as stopped until its key expires. */
bool patroni_member_is_running(const struct patroni_member *member);
bool patroni_member_is_stopped(const struct patroni_member *member);

/* Have its owner's tags barred this replica from promotion? A ban hides that. */
bool patroni_is_replica_only(const struct patroni_member *member);

/* Would Patroni hand the primary over to this member? Its lag is not considered. */
bool patroni_may_succeed(const struct patroni_state *state, const struct patroni_member *member);

#endif
