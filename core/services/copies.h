/* Tracks which copies of a database have missed writes, and keeps them from replacing the primary
 * [SPEC 9.24, 9.25].
 *
 * A copy is what one node has of a promotable service, running or not. Nothing can be measured once
 * the primary is gone, so a coordinator keeps a record of each copy, and updates it from every view
 * that has quorum. The records are not stored, but a hold shows whether its copy was seen to catch
 * up. A new coordinator starts from what the cluster shows, and takes a copy for outdated if it
 * cannot tell. */
#ifndef CAU_SERVICES_COPIES_H
#define CAU_SERVICES_COPIES_H

#include "core/services/services.h"

/* The constraint that keeps an outdated copy from being promoted. */
enum cau_ban {
    CAU_BAN_NONE,
    /* Without a primary, it must not even start: the agent mysql would forget what it lacks. */
    CAU_BAN_INSTANCE,
    CAU_BAN_PROMOTION, /* it may catch up, but a hold would not keep the primary in place */
    CAU_BAN_WAIVED,    /* a person has accepted the loss of writes */
};

static inline bool cau_ban_is_in_force(uint8_t ban)
{
    return ban == CAU_BAN_INSTANCE || ban == CAU_BAN_PROMOTION;
}

/* What is known of a copy that does not run, mostly from the note of its node's drain. */
enum cau_copy_note {
    CAU_COPY_ABSENT, /* nothing shows that the node has one */
    CAU_COPY_ALONE,  /* no other copy ran that could have gone on taking writes */
    CAU_COPY_LEFT_BEHIND,
};

/* What a view shows of one copy. */
struct cau_copy {
    uint8_t instance;      /* enum cau_instance; on an unclean node, the last that was known */
    uint8_t ban;           /* enum cau_ban */
    uint8_t note;          /* enum cau_copy_note */
    bool online;           /* its node is a clean member */
    bool in_service;       /* that, and it is in nobody's standby */
    bool suspended;        /* by a run of Caucus */
    bool drained;          /* that, and its services have to leave */
    bool noted;            /* this run has drained its node */
    bool has_hold;         /* the primary is held for it [SPEC 9.12] */
    bool unconfirmed;      /* that hold records that nobody has seen it catch up [SPEC 9.25] */
    bool left_while_held;  /* its node has left the cluster since it was held for such a copy */
    bool will_be_demoted;  /* it is promoted, but the scheduler is about to end that */
    bool strands_follower; /* it is promoted, but a service that goes with it cannot run there */

    /* Its monitor has failed after its promotion, and it is not demoted yet. `instance` is 0. */
    bool failed_as_primary;
};

enum cau_copy_state { CAU_COPY_UNKNOWN, CAU_COPY_CURRENT, CAU_COPY_OUTDATED };

/* What a coordinator has concluded about one copy. It starts as all zero. Records are compared as
 * bytes, so it must have no padding. */
struct cau_copy_record {
    /* It runs under a ban of promotion, and its score counts from this time; or 0. */
    cau_msec score_fresh_at;
    uint8_t state;       /* enum cau_copy_state */
    uint8_t ban;         /* enum cau_ban: what it needs. No standby may end while it has another. */
    bool needs_hold;     /* before its present ban is eased to that */
    bool awaits_primary; /* it is outdated, and has nothing to catch up with */
    bool promotion_waits;   /* it can catch up, and is banned from promotion until then */
    bool promoted_outdated; /* at some time */
    bool is_held;           /* the primary is held for it, or has to be when its standby ends */
    bool hold_is_stale;     /* it is current or gone, and no resume will release its hold */
    bool stopped_by_run;    /* and it has not run since */
    bool lost_sight;        /* while it was outdated, and it has not run since */
    bool outlived_quorum;   /* it was outdated at a loss of quorum, and runs without a primary */
    bool is_confirmed;      /* its hold must record that no loss is left to report */
    bool has_run;           /* seen running while not outdated, and not drained or spare since */
    bool dropped_out;       /* it became outdated outside a standby, so it returns without a hold */
    bool lacks_hold;        /* that, and there is a primary that it could displace */
    bool held_for_failure;  /* it has, or is about to get, that hold */
    bool was_replica;       /* of a primary, in the last view before its drain */
    bool keeps_hold;        /* that is the only evidence of a loss until the progress has it */
    uint8_t reserved[6];
};

/* Updates the records of all `count` copies of a service from a view that has quorum.
 * `progress_omits_loss` is the result of cau_progress_omits_loss for that view. */
void cau_copies_update(struct cau_copy_record *records, const struct cau_copy *copies,
                       uint32_t count, const struct cau_service *service, bool progress_omits_loss,
                       cau_msec now);

/* Call this instead for a view without quorum. It only notes the promotion of an outdated copy,
 * which no-quorum-policy=ignore allows there. */
void cau_copies_check_promotion(struct cau_copy_record *records, const struct cau_copy *copies,
                                uint32_t count, const struct cau_service *service);

/* Call this while no view has quorum, since a primary may come and go meanwhile. `lacks_quorum` is
 * true if a member has answered, but without quorum. */
void cau_copy_lose_sight(struct cau_copy_record *record, bool lacks_quorum);

/* Returns what a drain records of the copy on its node. */
enum cau_copy_note cau_copy_note_of(const struct cau_copy_record *record,
                                    const struct cau_service *service, uint8_t instance);

/* Adds a copy to the facts of its node, after those of the node's note. */
void cau_facts_add_copy(struct cau_node_facts *facts, uint32_t service,
                        const struct cau_copy_record *record);

#endif
