/* Decides which copies of a database are banned from promotion [SPEC 9.24].
 *
 * A copy is what one node has of a promotable service, running or not. Its ban is a constraint in
 * the cluster, which Pacemaker enforces without a coordinator. The ban is also the record that the
 * copy is outdated, so a new coordinator needs nothing from its predecessor.
 *
 *     any state    -> CURRENT      it is a primary, or its node has lifted its ban
 *     any state    -> CURRENT      it has no ban in force, and is shown to be in sync
 *     CURRENT      -> INTERRUPTED  it stops
 *     INTERRUPTED  -> OUTDATED     another copy is the primary
 *     any state    -> OUTDATED     a drain has banned it
 *     UNSEEN       -> OUTDATED     it was stopped beside a primary, and starts while none stays
 *     CURRENT      -> OUTDATED     it keeps lagging while another copy is banned
 *
 * A backend describes the copies, passes the records on as facts, and writes what CAU_ACT_SUSPEND
 * and CAU_ACT_BAN ask for. It also has each node with a ban watch its own copy, and lift that ban
 * as cau_copy_sync_delay() allows. */
#ifndef CAU_SERVICES_COPIES_H
#define CAU_SERVICES_COPIES_H

#include "core/services/services.h"

/* Views fail for a moment whenever the membership changes. A promotion, the loss of that node and
 * its fencing take longer together. */
#define CAU_BRIEF_GAP_MS 5000

/* A copy is held back if it was stopped when its node's standby began, and could start when that
 * ends. The drain's note records this, because a standby hides why a copy does not run. The copy of
 * a service that is added during the standby is held back without a primary. */
enum cau_hold {
    CAU_HOLD_NONE,
    CAU_HOLD_WITHOUT_PRIMARY, /* it may have the newest data */
    CAU_HOLD_BESIDE_PRIMARY,  /* or beside a lost node that may have had one */
};

/* What a view shows of one copy. */
struct cau_copy {
    uint32_t rank;    /* cau_replica_rank() of its score, or 0 if it has no usable one */
    uint32_t term;    /* of a primary: differs for each promotion; 0 if that is not known now */
    uint32_t follows; /* the term of the primary whose final position it has reached, or 0 */
    uint8_t instance; /* enum cau_instance; on an unclean node, the last that was known */
    uint8_t ban;      /* enum cau_ban */
    uint8_t in_sync;  /* enum cau_fact, by a measurement of its replication or storage */
    bool online;      /* its node is a clean member */
    bool in_service;  /* that, and it is in nobody's standby */
    bool suspended;   /* by a run of Caucus */
    bool drained;     /* that, and its services have to leave */

    /* It does not run, but its node has one: a drain has stopped it, or a failure or the node's
     * absence keeps it from running. */
    bool is_dormant;
    bool is_excluded;       /* an administrator has banned the service from its node */
    bool is_replica_only;   /* or only its promotion */
    uint8_t hold;           /* enum cau_hold, from the drain's note, while it is suspended */
    bool is_planned;        /* the scheduler places an instance on its node */
    bool will_be_demoted;   /* it is promoted, but the scheduler is about to end that */
    bool is_synchronous;    /* the primary acknowledges no write that this very copy lacks */
    bool follows_shutdown;  /* that position was the record of a clean shutdown */
    bool failed_as_primary; /* its monitor has failed, and it is not demoted yet; `instance` is 0 */
    bool primary_changed;   /* some copy has been promoted since its ban was written */
    bool lacks_log;         /* the primary has removed writes that this copy still needs */
    bool ban_is_legacy;     /* an earlier release wrote it, in another form */
};

enum cau_copy_state {
    CAU_COPY_UNSEEN, /* it has not run in this coordinator's sight */
    CAU_COPY_CURRENT,
    CAU_COPY_INTERRUPTED, /* it has stopped, or has no primary, and has missed no write so far */
    CAU_COPY_OUTDATED,
};

/* What a coordinator has concluded about one copy. It starts as all zero. Records are compared as
 * bytes, so it must have no padding. */
struct cau_copy_record {
    cau_msec score_fresh_at; /* it has then run beside a primary for a monitor interval; or 0 */
    cau_msec blind_since;    /* no view has had quorum since then; or 0 */
    cau_msec lag_counts_at;  /* it is then outdated if it still lags; or 0 */
    uint8_t state;           /* enum cau_copy_state */
    uint8_t ban;             /* enum cau_ban: the one that it needs */
    uint8_t wait;            /* enum cau_ban_wait */
    bool ban_is_due;         /* the cluster has another one */
    bool had_ban;            /* in force, in the previous view */
    bool was_behind;         /* when it last ran beside a primary; if UNSEEN, it was stopped then */
    bool outlived_primary;   /* it has been stopped while no primary was listed */
    uint8_t reserved[1];
};

/* All copies of one service. */
struct cau_copies {
    const struct cau_service *service;
    const struct cau_copy *list;
    uint32_t count;
};

/* Returns whether the cluster lists the copy as a primary, even if it has failed since. */
static inline bool cau_copy_is_primary(const struct cau_copy *copy)
{
    return (copy->instance & CAU_INSTANCE_PROMOTED) || copy->failed_as_primary;
}

/* Returns for how long a replica must have run beside a primary before it counts as in sync, and so
 * before its node lifts its ban. CAU_NEVER: it does not count as it is now. */
cau_msec cau_copy_sync_delay(const struct cau_service *service, const struct cau_copy *copy);

/* Returns whether the write that begins the standby of copy `drained` must ban the promotion of
 * copy `index`. `arrives`: the drain will start an instance on that copy's node. */
bool cau_drain_bans_copy(const struct cau_copies *copies, uint32_t drained, uint32_t index,
                         bool arrives);

/* Returns whether copy `index` must have all writes of copy `drained` before that standby begins,
 * because it could be its successor [SPEC 9.27]. */
bool cau_drain_hands_over_to(const struct cau_copies *copies, uint32_t drained, uint32_t index);

/* Returns what the write that begins the standby of copy `drained` must note about it. */
enum cau_hold cau_drain_holds_copy(const struct cau_copies *copies, uint32_t drained);

/* Updates the records, one for each copy, from a view that has quorum. */
void cau_copies_update(struct cau_copy_record *records, const struct cau_copies *copies,
                       cau_msec now);

/* Call this while no view has quorum, since a primary may come and go meanwhile. */
void cau_copy_lose_sight(struct cau_copy_record *record, cau_msec now);

/* Adds a copy to the facts of its node, before those of the node's note. */
void cau_facts_add_copy(struct cau_node_facts *facts, uint32_t service,
                        const struct cau_copy_record *record);

#endif
