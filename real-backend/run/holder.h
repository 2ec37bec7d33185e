/* Who has a cluster's lock, as people want to know it: who, since when, what for, and whether that
 * one is still alive. The lock itself is a number (node/store.h). */
#ifndef RUN_HOLDER_H
#define RUN_HOLDER_H

#include "core/util/units.h"
#include "real-backend/run/command.h"
#include "real-backend/run/ends.h"

#define RUN_AGO CAU_UNIT_MAX /* bytes of run_ago's text */

/* A node in its turn, as the run last wrote it beside the lock. */
struct run_holder_node {
    char *name;
    cau_msec since; /* in its state */
    cau_msec gone;  /* out of the membership since then; 0 = it is there */
    uint8_t state;  /* enum cau_node_state */
};

/* A node that the service guard holds back, or has refused. */
struct run_holder_wait {
    char *node, *reason, *service, *message;
};

struct run_holder {
    char *who;      /* "root@node1"; "" = not known */
    char *why;      /* "" = no reason was given */
    cau_msec since; /* 0 = not known */
    long process;   /* that has it, on its machine; 0 = none: it stays until it is released */
    bool by_hand;   /* `caucus lock take`, not a run */
    /* of a run */
    char *identity;       /* of that process; see liveness.h. "" = not known */
    bool by_role;         /* the self-updating role has started it */
    cau_msec patience;    /* how long a node is waited for that is gone; 0 = not known */
    struct run_ends ends; /* when it will */
    struct run_holder_node *nodes;
    struct run_holder_wait *waits;
    uint32_t node_count, wait_count;
};

/* One that is released at the end of its block. */
#define RUN_HOLDER CAU_AT_END(run_holder_done) struct run_holder

/* Does a run hold it, rather than `caucus lock take`? */
bool run_lock_is_run(const struct cau_lock *lock);

/* Is it held or claimed by this owner? */
bool run_lock_is_owned(const struct cau_lock *lock, struct cau_guid owner);

/* Was it last written so long ago that anybody may take it? */
bool run_lock_has_expired(const struct cau_lock *lock);

/* Was its owner not heard of for longer than a living one would be? */
bool run_holder_is_silent(const struct cau_lock *lock);

/* Does a coordinator of the self-updating role hold the lock? */
bool run_holder_is_role(const struct snapshot *snapshot);

/* Has a run left its progress in the cluster, to be continued? `ret` may be NULL. */
bool run_rests(const struct snapshot *snapshot, struct cau_rest *ret);

/* The same for a run that waits until another one has ended [SPEC 4.9]. */
bool run_is_set_aside(const struct snapshot *snapshot, struct cau_rest *ret);

/* The lowest bits of a selection's digest, which scenario_selection_digest leaves clear. */
enum { RUN_SELECTION_APPROVED = 2, RUN_SELECTION_BY_ROLE = 4 };

/* Does a run of the role rest, or wait behind another? Up to 0.8.0, any run was the role's. */
bool run_rests_for_role(const struct snapshot *snapshot);

/* What the stored progress says about its run. All zero if there is none. */
struct run_progress {
    uint32_t selection; /* the digest */
    uint8_t stopping;   /* enum cau_reason */
    bool is_paused, is_rollback;
};
struct run_progress run_read_progress(const struct snapshot *snapshot);

/* What stands beside the lock: base64, malloc'd. `who` is this account here. */
char *run_holder_write(const struct run_holder *holder);

/* Of a lock that is not free. run_holder_done is due. */
struct run_holder run_holder_read(const struct snapshot *snapshot);
void run_holder_done(struct run_holder *holder);

/* The node's row, or NULL: it is not in its turn. */
const struct run_holder_node *run_holder_node(const struct run_holder *holder, const char *name);

/* What the service guard says of the node, or NULL. */
const struct run_holder_wait *run_holder_wait(const struct run_holder *holder, const char *name);

/* The host name in `who`, or "its machine". */
const char *run_holder_host(const struct run_holder *holder);

/* Adds the members Who, Why and Since to an object. */
void run_holder_put(const struct run_holder *holder, struct json_writer *json);

/* "4m10s": a time span to the second; in `buf`. */
const char *run_ago(cau_msec span, char buf[RUN_AGO]);

/* Prints, after the prefix, who holds the lock, since when and why. */
void run_holder_print(const struct run_request *request, const char *prefix,
                      const struct snapshot *snapshot);

/* Says that somebody else has the lock and what to do about it. Returns CAU_EXIT_LOCKED. */
int run_holder_refuse(const struct run_request *request, const struct snapshot *snapshot);

#endif
