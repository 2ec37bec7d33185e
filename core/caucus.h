/* Caucus' orchestration core: a pure function of its inputs.
 *
 *     events ──► cau_step ──► actions            cau_deadline: when to wake it at the latest
 *
 * The core decides; it never waits, reads a clock, allocates, prints or fails. Its memory is one
 * block without pointers that the caller provides: a copy of the block is a checkpoint. How it
 * decides is written in SPEC.md; how a driver must treat it is in README.md beside this file. */
#ifndef CAUCUS_H
#define CAUCUS_H

#include "core/action.h"
#include "core/event.h"
#include "core/plan.h"

#include <stddef.h>

#define CAU_CORE_VERSION     49u /* rises when equal inputs may give other decisions */
#define CAU_PROGRESS_VERSION 3u  /* the earlier ones can be read too */

struct cau_core;

/* What `caucus status` and a test may ask. */
struct cau_status_node {
    cau_msec since;     /* when it entered its state; of one that never moved the run's start */
    uint8_t state;      /* enum cau_node_state */
    uint8_t status;     /* enum cau_status */
    uint8_t why;        /* enum cau_reason: why it waits, or failed */
    uint8_t standby;    /* enum cau_standby */
    uint32_t service;   /* the one that `why` is about, or 0 */
    uint32_t waits_for; /* with CAU_WHY_SITE_ORDER: the node of the earlier site */
    uint32_t attempts;
    cau_msec gone_since; /* it is down, and no restart of ours is why; 0: it is there */
    cau_msec gone_until; /* how long that is waited for; CAU_NEVER: no moment is known */
};

struct cau_status_run {
    struct cau_guid run;
    cau_msec began; /* the run, a predecessor's part included; 0 before START */
    cau_msec
        rests_until; /* it has let go of the cluster; CAU_NEVER: for another coordinator; 0: not */
    cau_msec will_rest_until; /* the same, but already while it stores its report for the rest */
    uint64_t epoch;
    uint32_t nodes_done, nodes_failed;
    uint32_t canary_count; /* with CAU_CANARY_AUTO: 0 until the first scans are over */
    uint32_t notes;        /* enum cau_note, also what came after the ClusterResult record */
    uint8_t state;         /* enum cau_run_state */
    uint8_t status;        /* enum cau_status, once ENDED */
    uint8_t why;           /* enum cau_reason */
    uint8_t rests_for;     /* enum cau_reason: WindowClosed, HandOver, or who says "not now" */
    uint8_t windows_lost;  /* in a row, to the last two of these */
    bool touched;          /* the lock was taken: something in the cluster was changed */
    bool no_witness;       /* the cluster has one, but it did not vote in the latest view */
};

/* Checks a plan. Returns NULL, or one static sentence that says what is wrong. */
const char *cau_check(const struct cau_plan *plan);

/* Bytes a core needs for a checked plan. */
size_t cau_size(const struct cau_plan *plan);

/* Makes a core in cau_size(plan) bytes at `core`, aligned as for max_align_t. The plan is copied.
 * Returns 0, or -EINVAL with the sentence of cau_check in *reterr_why. */
int cau_init(struct cau_core *core, const struct cau_plan *plan, const char **reterr_why);

/* Takes one event in and says what to do. event->at must not be before the last event's;
 * ret->count is set, at most plan.max_actions_per_step; a breach of the contract asserts. */
void cau_step(struct cau_core *core, const struct cau_event *event, struct cau_actions *ret);

/* When the core wants a TICK at the latest; CAU_NEVER when it only waits for news. */
cau_msec cau_deadline(const struct cau_core *core);

/* Returns whether the run only waits, and no time limit will end that unless the cluster changes.
 */
bool cau_is_stalled(const struct cau_core *core);

void cau_status_of_run(const struct cau_core *core, struct cau_status_run *ret);
void cau_status_of_node(const struct cau_core *core, uint32_t node, struct cau_status_node *ret);

/* What a successor needs, in a versioned form. Returns the size needed; writes when it fits. */
size_t cau_progress(const struct cau_core *core, void *buf, size_t size);

/* The same, into a buffer that may still hold what was written last, as `renewed` says, which is
 * set for the next time: then only what changed since is written. */
size_t cau_progress_again(const struct cau_core *core, void *buf, size_t size,
                          struct cau_progress_renewed *renewed);

/* Writes the changes of marks that go with a lock write: its mark_count, at most one for each node.
 * Returns how many. */
uint32_t cau_mark_changes(const struct cau_core *core, struct cau_mark_change *ret);

/* When the run began whose progress this is, ms UTC; false when it is none. */
bool cau_progress_began(const void *data, size_t size, cau_msec *ret_start);

/* Was it written by a coordinator with other options? */
bool cau_progress_policy_differs(const void *data, size_t size, uint64_t policy_digest);

/* Is it a rollback's? Only a rollback continues one [SPEC 10.6]. */
bool cau_progress_is_rollback(const void *data, size_t size);

/* Was it written while the run was paused? */
bool cau_progress_paused(const void *data, size_t size);

/* Why the run was stopping when it was written (enum cau_reason); CAU_WHY_NONE: it was not. */
uint8_t cau_progress_stopping(const void *data, size_t size);

/* Does it record that writes may have been lost? [SPEC 9.25] */
bool cau_progress_notes_loss(const void *data, size_t size);

/* Is it about these nodes? A digest of 0 is not known, and fits any. */
bool cau_progress_fits(const void *data, size_t size, uint32_t node_count, uint32_t nodes_digest);

/* Was it left by a run that rests, for the next coordinator to continue? */
struct cau_rest {
    struct cau_guid run;
    cau_msec began;   /* the run */
    uint32_t epoch;   /* of the coordinator that has stored it, or 0 */
    uint16_t number;  /* of this rest, from 1 */
    bool handed_over; /* it waits for another coordinator, not for a window */
};
bool cau_progress_resting(const void *data, size_t size, struct cau_rest *ret);

/* Returns how many of its nodes have a result, and sets `*ret_all` to the number of all. */
uint32_t cau_progress_count_done(const void *data, size_t size, uint32_t *ret_all);

/* Returns the selection_digest of the run's plan, or 0 if the record has none. */
uint32_t cau_progress_selection(const void *data, size_t size);

/* The store may have a second record behind the first: that of a resting update, which waits until
 * the first one's run has ended [SPEC 4.9]. Returns its offset, or `size` if there is none. */
size_t cau_progress_find_waiting(const void *data, size_t size);

/* Returns whether the first record is a resting update that a run with this plan sets aside. */
bool cau_progress_is_set_aside(const void *data, size_t size, const struct cau_plan *plan);

/* Upper bound of cau_progress for a plan. */
size_t cau_progress_max(const struct cau_plan *plan);

/* 64 bits over the whole state: equal states have equal digests. */
uint64_t cau_digest(const struct cau_core *core);

#endif
