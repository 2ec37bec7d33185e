/* The snapshot of a cluster, from what its members' tools print.
 *
 * Facts only: what follows from them is the core's. */
#ifndef REAL_SNAPSHOT_H
#define REAL_SNAPSHOT_H

#include "core/event.h"
#include "real-backend/cib/cib.h"
#include "real-backend/coordinator/bans.h"
#include "real-backend/coordinator/readings.h"
#include "real-backend/coordinator/services.h"
#include "real-backend/node/patroni/state.h"
#include "real-backend/protocol/wire.h"

/* A resource or group that a location constraint can name, or an instance of a clone. */
struct snapshot_role {
    char *id;
    char *node; /* where it is active; "" = nowhere */
    char *home; /* what a failback calls it: its id, "CLONE/Promoted", or "" = nothing to bring */
    bool movable, promoted;
};

struct snapshot_node {
    char *name, *id;             /* id in the CIB */
    bool updating_suspended;     /* left out of all runs */
    char *site;                  /* node attribute "site", or "" */
    char *away;                  /* roles drained from it by us, apart by blanks; "" */
    char *note;                  /* the services before its drain, see guard_note.c; "" */
    char *mark;                  /* "caucus-by": the key of whoever suspended it; "" */
    char *node_state;            /* "caucus-state": state as the coordinator last told it; "" */
    char *failed_stop;           /* which stop has failed there and why, or NULL */
    struct readings placement;   /* the attributes that location rules and health depend on */
    struct readings found;       /* the resources that a probe found active there: MEASURE_FOUND */
    struct cau_node_facts facts; /* what only the node itself knows is zero */
    bool bypasses_soft_reboot;   /* somebody wants it to restart as a whole */
    bool undrained;              /* ours by maintenance instead of standby */
    bool rejoining; /* online but pending, as in a DC election: its resources keep running */
    bool is_dc;
    bool shutting_down; /* it has requested its shutdown */
    bool expected_down; /* after a shutdown or a fencing, or because a new DC has never met it */
    cau_msec fencing_failed_at; /* the last attempt that failed, or 0 */
    cau_msec last_action_at;    /* its newest start, stop or probe, by its own clock; or 0 */
    bool unclean;               /* the scheduler wants it fenced */
    bool fencing_pending;       /* by the fencer's history */
    bool in_corosync;           /* by its membership, which can be newer than the CIB */
    bool qdevice_votes;         /* its QDevice daemon is alive and casts its vote */
    bool unlisted;              /* a member that Corosync's nodelist lacks: it has no votes */

    /* Only in a Patroni cluster. */
    const char *copy;          /* the name of its member of Patroni; or NULL */
    char *address;             /* a host at which the others reach it; or NULL */
    const char *other_patroni; /* the other cluster whose Patroni it carries, once it has been
                                  asked; or NULL */
    bool has_etcd;             /* a member with a vote */
    bool lacks_vote;           /* that member does not answer */
    bool presence_unknown;     /* it counts as a member, but only if it can be reached */
};

struct snapshot {
    enum cluster_kind kind;
    struct cib cib; /* empty without Pacemaker; `services` and `bans` borrow from it */
    struct patroni_state patroni; /* zero in other kinds */
    struct cau_pool pool;         /* of that, and of what borrows from it */
    char *cluster_name;           /* of the CIB, else of corosync.conf, else the first node's */
    struct snapshot_node
        *nodes; /* in the CIB's order; remote and guest ones too, but no bundle's */
    struct snapshot_role *roles;
    uint32_t node_count, role_count;
    struct services services; /* as they are now */
    struct services planned;  /* as they will be when the scheduler has done what it wants to */
    struct bans bans;
    struct cau_votes votes;
    uint32_t tie_breaker;         /* by configuration; an index into `nodes`, or CAU_NO_NODE */
    struct cau_observer observer; /* its node is an index into `nodes`, or CAU_NO_NODE */
    struct cau_request request;   /* the newest one not acknowledged */
    struct cau_lock lock;
    char *lock_text, *progress; /* as the store holds them; "" */
    char *holder;               /* who has the lock: base64, or "" */
    char *marks;                /* as stored, see marks/marks.h; or "" */
    char *primaries;            /* as stored, see services/primaries.h; or NULL */
    char *absent_nodes;         /* voters in Corosync's nodelist that the CIB lacks; or NULL */
    uint32_t listed_votes;      /* of the whole nodelist */
    bool foreign_nodelist;      /* a saved corosync.conf seems to be another cluster's */
    bool maintenance, idle;
    bool has_fencing_history; /* else `fenced_at` and `fencing_pending` are unknown */
    bool has_qdevice;         /* one is configured, whether or not it runs */
    bool enable_soft_reboot;  /* cluster property */
    bool constraints_left;    /* location constraints of ours are in the CIB */
    char *with_promoted;      /* roles that must stand where a promoted one does, apart by blanks */
    char *unwell;      /* resources that have failed or should run and do not, likewise; or NULL */
    char *fail_counts; /* "RESOURCE@NODE" of those that have one, likewise */
    char *refusal;     /* why it could not be read, for people; or NULL */
};

/* Reads what one member's tools printed. Returns 0, -EAGAIN when it is not whole (a tool did not
 * answer, or the membership changed meanwhile), -ENOTSUP when Corosync there counts no votes,
 * -EFBIG with `refusal` when the CIB exceeds a limit. After any return snapshot_done is allowed. */
int snapshot_read(struct snapshot *ret, const struct wire_cluster *cluster);
void snapshot_done(struct snapshot *snapshot);

/* The same of a cluster that nobody can ask: of its configuration, and of what Pacemaker's tools
 * make of that. Votes and quorum are left out. */
int snapshot_read_file(struct snapshot *ret, const struct wire_cluster *cluster);

/* The same of a single machine's own store. It is a cluster of one, called like itself. */
int snapshot_read_machine(struct snapshot *ret, const struct wire_look *look);

/* The same of a whole look at any kind of cluster (kind.c). */
int snapshot_read_look(struct snapshot *ret, const struct wire_look *look, enum cluster_kind kind);

/* The node of that name, or NULL. */
struct snapshot_node *snapshot_find_node(const struct snapshot *snapshot, const char *name);

/* Returns whether the CIB still lists a member that Corosync has lost. */
bool snapshot_lags_behind_corosync(const struct snapshot *snapshot);

/* Is it a member of a live cluster whose QDevice does not vote for it? */
bool snapshot_lacks_qdevice(const struct snapshot *snapshot, const struct snapshot_node *node);

/* Does an administrator's constraint ban the service from that node by name? */
bool snapshot_is_banned(const struct snapshot *snapshot, const struct service *service,
                        const char *node);

/* The same for a constraint that bans only its promotion. */
bool snapshot_forbids_promotion(const struct snapshot *snapshot, const struct service *service,
                                const char *node);

/* Where crm_simulate's XML says that everything is in the end: only roles and services are filled
 * in. Returns as snapshot_read does; snapshot_done is due. */
int snapshot_then(struct snapshot *ret, const char *simulate_xml);

/* The roles of `node` that would be active nowhere, by crm_simulate's XML: apart by blanks,
 * malloc'd; "" = every one has a place; NULL: no such XML. Instances of clones do not count. */
char *snapshot_homeless(const struct snapshot *snapshot, const char *node,
                        const char *simulate_xml);

/* Of a list of drained roles those to bring back when what was promoted stays where it went;
 * malloc'd. */
char *snapshot_not_promoted(const struct snapshot *snapshot, const char *away);

/* The 64 bits of a boot id's first 16 hexadecimal digits; 0 when it is none. */
uint64_t snapshot_boot(const char *boot);

#endif
